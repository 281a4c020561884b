//! Verifies an application's token for the vendor's backend: see `sdk/spec/backends.md`.

use std::collections::BTreeMap;
use std::time::SystemTime;

use trust::{ClusterId, Expectations, PermitExpectations, ProductCode, PublicKey, RootSet, UnixSeconds, VerifyError};

use crate::allowance::{explained, whole};
use crate::clock::{minute, moment, seconds, wall};
use crate::entitlements::is_on;
use crate::error::{Error, ErrorKind};
use crate::product_file::ProductFile;
use crate::seat::Entitlement;
use crate::settings::read_roots;

/// The cluster whose tokens a backend accepts.
#[derive(Debug, Clone)]
enum Trusted {
    /// A cluster that a root has certified directly.
    Id(ClusterId),
    /// The cluster that signs with this key. Only this identifies a site, because a site chooses its own id.
    Key(PublicKey),
}

impl Trusted {
    fn parse(text: &str) -> Result<Self, Error> {
        let trusted = text.parse().map(Self::Id).or_else(|_| text.parse().map(Self::Key));
        trusted.map_err(|_| {
            Error::configuration(
                "cluster is neither a cluster's id nor a public key. Pass the clu_… that `usher status` prints, \
                 or at a site the public key that `usher key show` prints.",
            )
        })
    }

    /// Refuses a verified token of another cluster. `issuer` is the token's `iss`.
    fn check(&self, token: &str, issuer: &ClusterId) -> Result<(), Error> {
        let cause = match self {
            Self::Id(id) if issuer == id => return Ok(()),
            Self::Id(id) => format!("not from {id}"),
            Self::Key(key) if is_signed_by(token, key) => return Ok(()),
            Self::Key(key) => format!("and is not signed by the key {key}"),
        };
        Err(foreign(format!("The token is from the cluster {issuer}, {cause}.")))
    }
}

fn is_signed_by(token: &str, key: &PublicKey) -> bool {
    trust::read_session_signed_by(token, key).is_ok() || trust::is_permit_signed_by(token, key)
}

fn foreign(message: impl Into<String>) -> Error {
    Error::signature(message).with_remedy("Use a license of the server that this backend trusts.")
}

/// What [`verify_token`] requires of a token. Make it once, when your backend starts.
#[derive(Debug, Clone)]
pub struct Expected {
    cluster: Trusted,
    roots: RootSet,
    product: ProductCode,
    accepts_grace: bool,
}

impl Expected {
    /// `cluster` is the id of your own cluster, which `usher status` prints. For a backend at a site, it is the site's
    /// public key, which `usher key show` prints there. `root` is the text or the path of your `vendor-root.json`, and
    /// `product` your product's code.
    pub fn new(cluster: &str, root: &str, product: &str) -> Result<Self, Error> {
        Ok(Self {
            cluster: Trusted::parse(pasted::name(cluster))?,
            roots: read_roots("root", root)?,
            product: pasted::name(product)
                .parse()
                .map_err(|error| Error::configuration(format!("product is not valid: {error}.")))?,
            accepts_grace: false,
        })
    }

    /// Takes the root and the product from the text that `usher product file` prints.
    pub fn from_product_file(cluster: &str, product_file: &str) -> Result<Self, Error> {
        let file = ProductFile::parse(product_file)?;
        Self::new(cluster, &file.root, &file.product)
    }

    /// Whether a session token is accepted until its offline grace ends. The default is `false`.
    #[must_use]
    pub const fn grace(mut self, is_accepted: bool) -> Self {
        self.accepts_grace = is_accepted;
        self
    }
}

/// What the cluster has signed about an application's seat.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct VerifiedToken {
    /// The license's id. All trials of a plan have the same one.
    pub license: String,
    /// The customer's id.
    pub customer: String,
    /// The product's code.
    pub product: String,
    /// The plan's code.
    pub plan: String,
    /// The license's features and limits.
    pub entitlements: BTreeMap<String, Entitlement>,
    /// The units and counted features that the application asked for.
    pub units: BTreeMap<String, u32>,
    /// The session's public name. A permit has none.
    pub session: Option<String>,
    /// The id of the activated machine, if the token is a permit.
    pub activation: Option<String>,
    /// Whether the token is the permit of a trial.
    pub is_trial: bool,
    /// When the cluster signed the token.
    pub issued_at: SystemTime,
    /// When [`verify_token`] begins to refuse the token. `None` for an endless permit.
    pub expires_at: Option<SystemTime>,
}

impl VerifiedToken {
    /// Whether this entitlement is present and not 0, false, no or off.
    pub fn allows(&self, name: &str) -> bool {
        self.entitlements.get(name).is_some_and(is_on)
    }
}

/// A token whose chain leads to a root, with the claims that only the checks need.
struct Genuine {
    token: VerifiedToken,
    cluster: ClusterId,
    end: Option<UnixSeconds>,
    license_end: Option<UnixSeconds>,
}

/// Verifies the token and the chain of [`Seat::token`](crate::Seat::token) that an application has sent. It needs no
/// network and no state directory.
///
/// A token stays valid until its end, even after a release, a deactivation or a revocation. For a permit, that can be
/// weeks or forever.
pub fn verify_token(token: &str, chain: &[impl AsRef<str>], expected: &Expected) -> Result<VerifiedToken, Error> {
    // A site's operator can sign any claims, and its certificate can have the id of any other cluster.
    if matches!(expected.cluster, Trusted::Id(_)) && chain.len() > 1 {
        return Err(foreign(
            "The chain has more than one certificate, as that of a site has. \
             If this backend runs at the site, set cluster to the site's public key.",
        ));
    }
    let now = whole(wall());
    let genuine = if trust::read_permit_unverified(token).is_ok() {
        permit(token, chain, expected, now)
    } else {
        session(token, chain, expected, now)
    };
    let genuine = genuine.map_err(|error| match error {
        VerifyError::CertificateExpired { .. } => explained(&error),
        _ => Error::signature(format!("The token is not valid: {error}."))
            .with_remedy("The application must send the seat's token and chain unchanged."),
    })?;
    expected.cluster.check(token, &genuine.cluster)?;
    if genuine.token.product != expected.product.as_str() {
        let (found, product) = (&genuine.token.product, &expected.product);
        let message = format!("The token is for the product {found}, not for {product}.");
        let remedy = "Enter the key of this application.";
        return Err(Error::new(ErrorKind::Signature, "WRONG_PRODUCT", message, remedy));
    }
    match genuine.end {
        Some(end) if end <= now => Err(genuine.ended(end)),
        _ => Ok(genuine.token),
    }
}

fn session(
    token: &str,
    chain: &[impl AsRef<str>],
    expected: &Expected,
    now: UnixSeconds,
) -> Result<Genuine, VerifyError> {
    let verified = trust::verify_session(token, chain, &expected.roots, &Expectations::at(now))?;
    let claims = verified.claims;
    let end = if expected.accepts_grace {
        claims.grace_ends_at
    } else {
        claims.expires_at
    };
    Ok(Genuine {
        token: VerifiedToken {
            license: claims.license.to_string(),
            customer: claims.customer.to_string(),
            product: claims.product.to_string(),
            plan: claims.plan.to_string(),
            entitlements: claims.entitlements,
            units: verified.usage.named,
            session: Some(claims.session.to_string()),
            activation: None,
            is_trial: false,
            issued_at: time(claims.issued_at),
            expires_at: Some(time(end)),
        },
        cluster: claims.cluster,
        end: Some(end),
        license_end: verified.dates.ends_at,
    })
}

fn permit(
    token: &str,
    chain: &[impl AsRef<str>],
    expected: &Expected,
    now: UnixSeconds,
) -> Result<Genuine, VerifyError> {
    let claims = trust::verify_permit(token, chain, &expected.roots, &PermitExpectations::at(now))?;
    Ok(Genuine {
        token: VerifiedToken {
            license: claims.license.to_string(),
            customer: claims.customer.to_string(),
            product: claims.product.to_string(),
            plan: claims.plan.to_string(),
            entitlements: claims.entitlements,
            units: BTreeMap::new(),
            session: None,
            activation: Some(claims.activation.to_string()),
            is_trial: claims.is_trial,
            issued_at: time(claims.issued_at),
            expires_at: claims.expires_at.map(time),
        },
        cluster: claims.cluster,
        end: claims.expires_at,
        license_end: claims.ends_at,
    })
}

fn time(claim: UnixSeconds) -> SystemTime {
    moment(seconds(claim.get()))
}

impl Genuine {
    fn ended(&self, end: UnixSeconds) -> Error {
        let at = |time: UnixSeconds| minute(seconds(time.get()));
        if let Some(license_end) = self.license_end.filter(|license_end| *license_end <= end) {
            let message = format!("The license ended at {}.", at(license_end));
            let remedy = "Renew the license, or buy one after a trial.";
            return Error::new(ErrorKind::LicenseRefused, "LICENSE_EXPIRED", message, remedy);
        }
        if self.token.activation.is_some() {
            let message = format!("The permit expired at {}.", at(end));
            let remedy = "Connect this computer to the internet once.";
            return Error::new(ErrorKind::Connection, "PERMIT_EXPIRED", message, remedy);
        }
        let message = format!("The token expired at {}.", at(end));
        let remedy = "Send the seat's current token with each request.";
        Error::new(ErrorKind::SessionEnded, "SESSION_EXPIRED", message, remedy)
    }
}

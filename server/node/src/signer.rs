//! Signs session tokens for seats whose grant is committed.
//!
//! Only the ledger's results are signed: an [`Allowance`] exists only after its command is committed. User tokens are
//! signed with the same key; only this cluster reads them.
//!
//! A site takes its certificates only from the grant in its ledger, so it never signs without the grant's limits.

use std::sync::{Arc, OnceLock, PoisonError, RwLock};

use ledger::Ledger;
use ledger::catalogue::{Entitlement, OfflineMode};
use ledger::id::{PersonId, Seq};
use ledger::merkle::Frontier;
use ledger::outcome::Allowance;
use ledger::site::Site;
use ledger::time::{At, Span};
use trust::{
    EndlessClaims, EntitlementValue, FingerprintHash, IssuerClaims, LicenseDates, NameError, PermitClaims, RootSet,
    Seconds, SessionClaims, SessionSigner, SignError, SigningKey, UnixSeconds, UserClaims, UserTokenError, VerifyError,
    sign_user, verify_chain_undated, verify_user,
};

use crate::endless::Verified;
use crate::keys::Keys;
pub use crate::keys::is_of_site;
use crate::roots;

/// Signs session tokens with the cluster's key. The certificates can be renewed at runtime.
#[derive(Debug)]
pub struct Signer {
    key: Arc<SigningKey>,
    cluster: trust::ClusterId,
    /// The key's certificates. `None` if the cluster was created without the root key and is not certified yet.
    certified: RwLock<Option<Arc<Certified>>>,
    /// Only a development server has the root key.
    pub(crate) root: OnceLock<SigningKey>,
    pub(crate) verified: Verified,
}

/// The signing key with its certificates.
#[derive(Debug)]
struct Certified {
    signer: SessionSigner,
    chain: Arc<[String]>,
    issued_at: At,
    /// At a site: the serial number of the grant that contains these certificates.
    serial: Option<u32>,
}

impl Certified {
    fn new(key: Arc<SigningKey>, chain: Vec<String>, roots: &RootSet) -> Result<Self, SignerError> {
        let verified = verify_chain_undated(&chain, roots)?;
        let dates = verified.certificates().map(|certificate| point(certificate.issued_at));
        Ok(Self {
            issued_at: dates.max().unwrap_or_default(),
            signer: SessionSigner::new(key, &verified)?,
            chain: chain.into(),
            serial: None,
        })
    }
}

/// A token and its two expiry times.
#[derive(Debug, Clone)]
pub struct Signed {
    /// The token, a compact JWS.
    pub token: String,
    /// When the token expires.
    pub expires_at: At,
    /// The end of the offline grace period; equals `expires_at` if there is none.
    pub grace_until: At,
    /// The token's lifetime, for the client's clock.
    pub life: Seconds,
}

/// Why a cluster cannot sign.
#[derive(Debug, thiserror::Error)]
pub enum SignerError {
    /// The certificates do not lead from the vendor's roots to the cluster.
    #[error("the cluster's certificates are not valid: {0}; install those from the vendor with `usher key install`")]
    Chain(#[from] VerifyError),
    /// There is no certificate yet.
    #[error("the cluster has no certificate yet")]
    Uncertified,
    /// The key does not match the certificate, or clients would reject the token.
    #[error(transparent)]
    Sign(#[from] SignError),
    /// A name in the allowance is not allowed in a token.
    #[error("a name in the grant is not allowed in a token: {0}")]
    Name(#[from] NameError),
}

impl Signer {
    /// Creates a signer from the cluster's key and its certificate chain from one of the vendor's roots.
    ///
    /// The certificates' dates are not checked here, because only this machine's clock would be available. That is
    /// safe, because a token never outlives its certificate.
    pub fn new(key: Arc<SigningKey>, chain: Vec<String>, roots: &RootSet) -> Result<Self, SignerError> {
        let certified = Certified::new(Arc::clone(&key), chain, roots)?;
        Ok(Self {
            key,
            cluster: certified.signer.certificate().cluster.clone(),
            certified: RwLock::new(Some(Arc::new(certified))),
            root: OnceLock::new(),
            verified: Verified::default(),
        })
    }

    /// The signer of a node, which may have no certificate yet.
    pub fn of(Keys { identity, secrets }: &Keys) -> Result<Self, SignerError> {
        let key = Arc::clone(&secrets.signing);
        if !secrets.chain.is_empty() && !is_of_site(&secrets.chain) {
            return Self::new(key, secrets.chain.clone(), &secrets.roots);
        }
        Ok(Self {
            key,
            cluster: identity.cluster.to_string().parse()?,
            certified: RwLock::default(),
            root: OnceLock::new(),
            verified: Verified::default(),
        })
    }

    /// Whether the signer has a certificate, valid or not.
    pub fn is_certified(&self) -> bool {
        self.certified().is_some()
    }

    /// What the operator must do, if there is no certificate yet.
    pub fn certificate_missing(&self) -> Option<String> {
        (!self.is_certified()).then(|| how_to_certify(&self.cluster, self.key.public()))
    }

    /// Replaces the key's certificates, and returns whether they have changed. A chain that does not verify is not
    /// used.
    pub fn renew(&self, chain: &[String], roots: &RootSet) -> Result<bool, SignerError> {
        if *self.chain() == *chain || is_of_site(chain) || is_of_site(&self.chain()) {
            return Ok(false);
        }
        let certified = Certified::new(Arc::clone(&self.key), chain.to_vec(), roots)?;
        *self.certified.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(certified));
        Ok(true)
    }

    /// At a site, switches to the certificates in the installed grant. A restored copy of a site has other keys, so it
    /// keeps its own certificates.
    pub fn follow_grant(&self, ledger: &Ledger, roots: &RootSet) {
        let is_new = |site: &&Site| self.certified().is_none_or(|own| own.serial < Some(site.serial));
        let Some(site) = ledger.site().filter(is_new) else {
            return;
        };
        let granted = Certified::new(Arc::clone(&self.key), chain_of(site), &roots::trusted(ledger, roots));
        let mut certified = self.certified.write().unwrap_or_else(PoisonError::into_inner);
        match granted {
            Ok(granted) => {
                let serial = Some(site.serial);
                *certified = Some(Arc::new(Certified { serial, ..granted }));
            }
            // Drop an earlier grant's certificates: they must not sign tokens for the new grant's seats.
            Err(_) => drop(certified.take_if(|own| own.serial.is_some())),
        }
    }

    /// The certificate and its claims, if it allows this cluster to certify sites.
    pub fn certificate_for_sites(&self) -> Option<(String, IssuerClaims)> {
        let certified = self.certified()?;
        let claims = certified.signer.certificate();
        (claims.limits.path.get() > 0).then_some((certified.chain.first()?.clone(), claims.clone()))
    }

    /// The signing key, for the files that a vendor and a site exchange.
    pub fn key(&self) -> &SigningKey {
        &self.key
    }

    fn certified(&self) -> Option<Arc<Certified>> {
        self.certified.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The certificates that a client needs to verify a token, starting with the one that the root signed.
    pub fn chain(&self) -> Arc<[String]> {
        self.certified()
            .map_or_default(|certified| Arc::clone(&certified.chain))
    }

    /// When the certificate expires, after which nothing can be signed. Time 0 if there is no certificate.
    pub fn certified_until(&self) -> At {
        self.certified()
            .map_or_default(|certified| point(certified.signer.certificate().limits.expires_at))
    }

    /// The date of the newest certificate in the chain.
    pub fn certified_from(&self) -> At {
        self.certified().map_or_default(|certified| certified.issued_at)
    }

    /// Returns when a token for this allowance would expire, without signing one.
    pub fn expires_at(&self, allowance: &Allowance, at: At) -> At {
        self.certified().map_or(at, |certified| {
            point(Ends::of(allowance, at, certified.signer.certificate()).token)
        })
    }

    /// The latest possible expiry of a token for `product` that is signed at `at`; `None` if the certificate does not
    /// cover the product.
    pub fn signs_until(&self, product: &str, at: At) -> Option<At> {
        let certified = self.certified()?;
        let limits = &certified.signer.certificate().limits;
        let grace = limits.grace_max.map(|grace_max| seconds(at).after(grace_max));
        let end = grace.map_or(limits.expires_at, |grace| grace.min(limits.expires_at));
        limits.covers(&product.parse().ok()?).then(|| point(end))
    }

    /// Signs the size and root of the audit tree.
    pub fn sign_tree_head(&self, tree: &Frontier, at: At) -> String {
        let head = trust::TreeHead {
            issued_at: seconds(at),
            size: tree.size(),
            root: trust::AuditHash(*tree.root().as_bytes()),
        };
        head.sign(&self.key)
    }

    /// Signs a page of an export of the audit log.
    pub fn sign_audit_page(&self, page: &trust::AuditPage) -> String {
        page.sign(&self.key)
    }

    /// Signs a user token for this person, valid for `life`. Returns it with its expiry time.
    pub fn sign_user(&self, person: PersonId, resets: u32, at: At, life: Span) -> (String, At) {
        let claims = UserClaims {
            cluster: self.cluster(),
            person: person.to_string().parse().expect("ids of people are valid in tokens"),
            issued_at: seconds(at),
            expires_at: seconds(at).after(Seconds::new(life.secs_ceil())),
            resets: std::num::NonZeroU32::new(resets),
        };
        (sign_user(&self.key, &claims), point(claims.expires_at))
    }

    /// Verifies a token from [`sign_user`](Self::sign_user), and returns its claims.
    pub fn verify_user(&self, token: &str, at: At) -> Result<UserClaims, UserTokenError> {
        verify_user(token, &self.key.public(), &self.cluster(), seconds(at))
    }

    /// The cluster's id in tokens.
    pub fn cluster(&self) -> trust::ClusterId {
        self.cluster.clone()
    }

    /// Signs a session token for an allowance. `seq` and `at` are the number and the time of the command that granted
    /// it.
    pub fn sign(&self, allowance: &Allowance, seq: Seq, at: At) -> Result<Signed, SignerError> {
        self.sign_with(allowance, seq, at, SessionSigner::sign)
    }

    /// Like [`Self::sign`], but signs the larger session token 2, for clients that support permits.
    pub fn sign_2(
        &self,
        allowance: &Allowance,
        updates_until: Option<At>,
        usage: &trust::SessionUse,
        seq: Seq,
        at: At,
    ) -> Result<Signed, SignerError> {
        let dates = LicenseDates {
            ends_at: allowance.license_until.map(seconds),
            updates_until: updates_until.map(seconds),
        };
        self.sign_with(allowance, seq, at, |signer, claims| {
            signer.sign_2(claims, &dates, usage)
        })
    }

    /// Signs a permit under the `endless` certificate if one is given, and otherwise under the cluster's chain.
    pub fn sign_permit(&self, claims: &PermitClaims, endless: Option<&EndlessClaims>) -> Result<String, SignerError> {
        let signer = &self.certified().ok_or(SignerError::Uncertified)?.signer;
        Ok(endless.map_or_else(
            || signer.sign_permit(claims),
            |endless| signer.sign_endless_permit(endless, claims),
        )?)
    }

    fn sign_with(
        &self,
        allowance: &Allowance,
        seq: Seq,
        at: At,
        sign: impl FnOnce(&SessionSigner, &SessionClaims) -> Result<String, SignError>,
    ) -> Result<Signed, SignerError> {
        let certified = self.certified().ok_or(SignerError::Uncertified)?;
        let certificate = certified.signer.certificate();
        let ends = Ends::of(allowance, at, certificate);
        let claims = SessionClaims {
            cluster: certificate.cluster.clone(),
            product: allowance.product.parse()?,
            license: allowance.license.to_string().try_into()?,
            customer: allowance.customer.to_string().try_into()?,
            plan: allowance.plan.parse()?,
            session: allowance.hash.public().to_string().try_into()?,
            seq: trust::Seq::new(seq.get()),
            issued_at: seconds(at),
            expires_at: ends.token,
            grace_ends_at: ends.grace,
            offline: offline(allowance.offline),
            heartbeat: Seconds::new(allowance.heartbeat.secs_ceil()),
            fingerprint: FingerprintHash::from_bytes(*allowance.fingerprint.as_bytes()),
            entitlements: allowance
                .entitlements
                .iter()
                .map(|(name, value)| (name.to_string(), entitlement(value)))
                .collect(),
        };
        Ok(Signed {
            token: sign(&certified.signer, &claims)?,
            expires_at: point(ends.token),
            grace_until: point(ends.grace),
            life: ends.token.since(claims.issued_at),
        })
    }
}

/// The two expiry times of a token.
struct Ends {
    token: UnixSeconds,
    grace: UnixSeconds,
}

impl Ends {
    /// Caps the allowance's times by the certificate's limits. The ledger has already capped them by the license's
    /// dates.
    fn of(allowance: &Allowance, at: At, certificate: &IssuerClaims) -> Self {
        let limits = &certificate.limits;
        let grace = limits.grace_max.map(|grace_max| seconds(at).after(grace_max));
        let bound = grace.map_or(limits.expires_at, |grace| grace.min(limits.expires_at));
        let token = seconds(allowance.token_until).min(bound);
        let grace = match allowance.offline {
            OfflineMode::Strict => token,
            OfflineMode::Lenient | OfflineMode::Reserved => seconds(allowance.grace_until).min(bound).max(token),
        };
        Self { token, grace }
    }
}

/// Rounds down to seconds, so that a token never outlives its allowance.
pub fn seconds(at: At) -> UnixSeconds {
    UnixSeconds::new(at.ms() / 1_000)
}

/// The certificates in a site's grant.
pub fn chain_of(site: &Site) -> Vec<String> {
    site.file.split_ascii_whitespace().take(2).map(str::to_owned).collect()
}

/// Whether a certificate dated `certified_from` is still in the future at `at`. Applications would reject a token that
/// is signed under it.
pub fn is_dated_after(certified_from: At, at: At) -> bool {
    seconds(certified_from) > seconds(at).after(trust::CLOCK_TOLERANCE)
}

/// What the operator of a cluster without a certificate must do.
pub fn how_to_certify(cluster: &dyn std::fmt::Display, key: trust::PublicKey) -> String {
    format!(
        "The cluster has no certificate yet, so it grants no seats. If it is a customer's site, ask the vendor for a \
         grant with `usher grant request`. If it is the vendor's, run `usher key certify --root-key vendor-root.key.json \
         --cluster {cluster} --public-key {key}` where the root key is, and install the result on one node with `usher key \
         install`."
    )
}

pub fn point(at: UnixSeconds) -> At {
    At::from_ms(at.get().saturating_mul(1_000))
}

pub const fn offline(mode: OfflineMode) -> trust::OfflineMode {
    match mode {
        OfflineMode::Strict => trust::OfflineMode::Strict,
        OfflineMode::Lenient => trust::OfflineMode::Lenient,
        OfflineMode::Reserved => trust::OfflineMode::Reserved,
    }
}

pub fn entitlement(value: &Entitlement) -> EntitlementValue {
    match value {
        Entitlement::Granted => EntitlementValue::Granted,
        Entitlement::Number(number) => EntitlementValue::Integer(*number),
        Entitlement::Text(text) => EntitlementValue::Text(text.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use ledger::id::{CustomerId, FingerprintHash, LicenseId, SessionHash, SessionNo};
    use ledger::time::Span;
    use trust::{Expectations, IssuerLimits, PathLength, issue_certificate, verify_session};
    use zeroize::Zeroizing;

    use super::*;

    const AT: At = At::from_ms(1_795_341_600_700);

    fn key(seed: u8) -> SigningKey {
        SigningKey::from_seed(Zeroizing::new([seed; 32]))
    }

    fn certified(valid: u64, grace_max: Option<u64>) -> (Signer, RootSet) {
        let (root, cluster) = (key(1), key(2));
        let claims = IssuerClaims {
            issuer: root.kid(),
            cluster: "clu_test".parse().unwrap(),
            key: cluster.public(),
            issued_at: seconds(AT),
            limits: IssuerLimits {
                expires_at: seconds(AT).after(Seconds::new(valid)),
                path: PathLength::new(0),
                products: None,
                grace_max: grace_max.map(Seconds::new),
            },
        };
        let certificate = issue_certificate(&root, None, &claims).unwrap();
        let roots = RootSet::new([root.public()]).unwrap();
        (
            Signer::new(Arc::new(cluster), vec![certificate], &roots).unwrap(),
            roots,
        )
    }

    fn allowance(offline: OfflineMode) -> Allowance {
        Allowance {
            session: SessionNo::new(7),
            hash: SessionHash::from_bytes([3; 32]),
            license: LicenseId::from_bytes([4; 16]),
            customer: CustomerId::from_bytes([5; 16]),
            product: "coditect".into(),
            plan: "pro".into(),
            plan_name: "Pro".into(),
            fingerprint: FingerprintHash::from_bytes([6; 32]),
            token_until: AT.after(Span::from_secs(350)),
            grace_until: AT.after(Span::from_secs(86_400)),
            grace: Span::from_secs(86_400),
            offline,
            heartbeat: Span::from_secs(300),
            license_until: None,
            seats: 10,
            in_use: 3,
            entitlements: Arc::new([("gpu".into(), Entitlement::Granted)].into()),
            terms: None,
        }
    }

    #[test]
    fn a_token_verifies_from_the_root_and_lives_as_long_as_granted() {
        let (signer, roots) = certified(1_000_000, None);
        let token = signer.sign(&allowance(OfflineMode::Lenient), Seq::new(7), AT).unwrap();
        let session = verify_session(&token.token, &signer.chain(), &roots, &Expectations::at(seconds(AT))).unwrap();
        assert_eq!(token.life, Seconds::new(350));
        assert_eq!(
            session.claims.expires_at.since(session.claims.issued_at),
            Seconds::new(350)
        );
        assert_eq!(
            session.claims.grace_ends_at.since(session.claims.issued_at),
            Seconds::new(86_400)
        );
        assert_eq!(session.claims.entitlements["gpu"], EntitlementValue::Granted);
    }

    #[test]
    fn a_strict_plan_gives_no_grace() {
        let (signer, _) = certified(1_000_000, None);
        let token = signer.sign(&allowance(OfflineMode::Strict), Seq::new(7), AT).unwrap();
        assert_eq!(token.grace_until, token.expires_at);
    }

    #[test]
    fn no_token_outlives_its_certificate() {
        let (signer, _) = certified(100, None);
        let token = signer.sign(&allowance(OfflineMode::Lenient), Seq::new(7), AT).unwrap();
        assert_eq!(
            (token.life, token.grace_until),
            (Seconds::new(100), signer.certified_until())
        );
    }

    #[test]
    fn the_certificate_bounds_the_grace() {
        let (signer, _) = certified(1_000_000, Some(3_600));
        let token = signer.sign(&allowance(OfflineMode::Lenient), Seq::new(7), AT).unwrap();
        assert_eq!(token.grace_until.since(AT), Span::from_ms(3_600_000 - 700));
    }

    #[test]
    fn nothing_is_signed_after_the_certificate_has_expired() {
        let (signer, _) = certified(100, None);
        let later = AT.after(Span::from_secs(200));
        let mut allowance = allowance(OfflineMode::Lenient);
        allowance.token_until = later.after(Span::from_secs(350));
        assert!(matches!(
            signer.sign(&allowance, Seq::new(8), later),
            Err(SignerError::Sign(_))
        ));
    }

    #[test]
    fn a_user_token_is_valid_for_its_cluster_until_it_expires() {
        let (signer, _) = certified(100, None);
        let person = PersonId::from_bytes([7; 16]);
        let (token, end) = signer.sign_user(person, 0, AT, Span::from_secs(60));
        assert_eq!(end, At::from_ms(AT.ms() - 700).after(Span::from_secs(60)));
        let named = signer.verify_user(&token, AT).unwrap();
        assert_eq!(named.person.as_str(), person.to_string());
        assert_eq!(signer.verify_user(&token, end), Err(UserTokenError::Expired));
        let session = signer.sign(&allowance(OfflineMode::Lenient), Seq::new(7), AT).unwrap();
        assert!(signer.verify_user(&session.token, AT).is_err());
    }

    #[test]
    fn a_renewed_certificate_replaces_the_old_one() {
        let (signer, roots) = certified(100, None);
        let (renewed, _) = certified(1_000, None);
        let before = signer.certified_until();
        assert!(!signer.renew(&signer.chain(), &roots).unwrap(), "the same certificates");
        assert!(signer.renew(&renewed.chain(), &roots).unwrap());
        assert!(signer.certified_until() > before && *signer.chain() == *renewed.chain());
        let later = AT.after(Span::from_secs(200));
        let mut allowance = allowance(OfflineMode::Lenient);
        allowance.token_until = later.after(Span::from_secs(350));
        assert!(signer.sign(&allowance, Seq::new(8), later).is_ok());
        assert!(signer.renew(&["not.a.certificate".to_owned()], &roots).is_err());
        assert!(*signer.chain() == *renewed.chain(), "an invalid one changes nothing");
    }
}

//! `usher key`: manages the vendor's root key and its certificates.

use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use clap::{Args, Subcommand};
use jiff::Timestamp;
use raft::platform::{Clock, SystemClock};
use serde_json::{Value, json};
use trust::{
    ClusterId, EndlessClaims, IssuerClaims, IssuerLimits, PathLength, ProductCode, PublicKey, Seconds, UnixSeconds,
    VerifyError, issue_certificate, issue_endless_certificate, verify_chain_undated,
};
use usher_node::keys::{KeyFile, Keys, read_chain};
use usher_node::sealing::control::{self, ClusterTime, Request};
use usher_node::vendor_root;

use super::endless;
use super::output::{Cell, Output, remark, write_new};
use super::root_key::{self, Data};
use super::verify::standard_input;
use super::{Answered, certificate_limits, hints, parse};

/// Manage the vendor's root key, and the certificates that it signs for clusters
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher key root create --out ~/vendor-root
  usher key show --data /var/lib/usher
  usher key certify --root-key vendor-root.key.json --data /var/lib/usher
  usher key install certificate --data /var/lib/usher")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Manage the root key; applications pin its public half
    #[command(after_help = "\
Example:
  usher key root create --out ~/vendor-root")]
    Root {
        #[command(subcommand)]
        verb: root_key::Verb,
    },
    /// Certify a cluster's signing key with the root key
    Certify(Box<Certify>),
    /// Show a node's signing key, to certify it, and the expiry and limits of its certificate
    #[command(after_help = "\
Example:
  usher key show --data /var/lib/usher")]
    Show(Data),
    /// Print the cluster's CA certificate, for callers of the API
    #[command(after_help = "\
Example:
  usher key ca > cluster-ca.pem")]
    Ca(Data),
    /// Install a renewed certificate on a node
    ///
    /// Its chain must lead from the vendor's root key to the cluster's own key. A running server loads it within 10
    /// seconds. The other nodes copy it if it only extends theirs; otherwise install it on each of them.
    #[command(after_help = "\
Example:
  usher key certify --root-key vendor-root.key.json --data /var/lib/usher --out certificate
  usher key install certificate --data /var/lib/usher")]
    Install {
        /// The output of `usher key certify`: one certificate per line, or JSON with a `chain`; - for standard input
        #[arg(value_name = "FILE", value_parser = parse::path())]
        file: PathBuf,

        #[command(flatten)]
        data: Data,
    },
    InstallEndless(endless::Install),
    Withdraw(endless::Withdraw),
}

/// The subject and the limits of a certificate.
#[derive(Debug, Args)]
#[command(after_help = "\
`usher init` certifies a new cluster automatically. Use this command to renew a certificate, on
the machine with the root key. `usher key show` prints a node's cluster id and public key, and
`usher key install` installs the certificate. It is one line of text, the first of a chain.

Examples:
  usher key certify --root-key vendor-root.key.json --data /var/lib/usher
  usher key certify --root-key vendor-root.key.json --cluster clu_… --public-key 11qYAY… \\
      --expires 730d --product coditect --grace-max 30d
  usher key certify --root-key vendor-root.key.json --data /var/lib/usher --endless --product studio")]
struct Certify {
    /// The vendor's private root key file
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    root_key: PathBuf,

    /// A node's data directory, to read the cluster's id and public key from
    #[arg(long, value_name = "DIR", required_unless_present = "cluster", conflicts_with_all = ["cluster", "public_key"], value_parser = parse::path())]
    data: Option<PathBuf>,

    /// The cluster's id
    #[arg(long, value_name = "ID", requires = "public_key")]
    cluster: Option<ClusterId>,

    /// The cluster's public signing key, as a JWK's `x`
    #[arg(long, value_name = "KEY", requires = "cluster", allow_hyphen_values = true)]
    public_key: Option<PublicKey>,

    /// When the certificate expires
    #[arg(long, value_name = "TIME", value_parser = parse::until, default_value = "1830d")]
    expires: Timestamp,

    /// A product that the cluster may sign for; can be repeated [default: all, or with --data as installed]
    #[arg(long, value_name = "CODE")]
    product: Vec<ProductCode>,

    /// The longest offline grace that the cluster may grant [default: any, or with --data as installed]
    #[arg(long, value_name = "TIME", value_parser = parse::seconds)]
    grace_max: Option<u64>,

    /// Allow the cluster to issue grants to sites [default with --data: if its installed certificate allows it]
    #[arg(long)]
    sites: bool,

    /// Do not allow the cluster to issue grants to sites, even if the installed certificate does
    #[arg(long, conflicts_with = "sites")]
    no_sites: bool,

    /// Make the second certificate, under which permits of the products in --product can be endless
    ///
    /// It never expires. Such a permit cannot be revoked on a computer that stays offline, and a stolen cluster key can
    /// forge permits until you ship builds with `usher key withdraw`. Install it with `usher key install-endless`.
    #[arg(long, requires = "product", conflicts_with_all = ["expires", "grace_max", "sites", "no_sites"])]
    endless: bool,

    /// Write the certificate to this new file instead of standard output
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    out: Option<PathBuf>,
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        match self.verb {
            Verb::Root { verb } => verb.run(output).await,
            Verb::Certify(certify) => certify.run(output),
            Verb::Ca(data) => {
                let ca = usher_node::pem::certificate(&KeyFile::load(&data.path()?)?.identity.authority.certificate);
                Ok(output.answer(&json!({"certificate": ca}), |_| ca)?)
            }
            Verb::InstallEndless(install) => install.run(output).await,
            Verb::Withdraw(withdraw) => withdraw.run(output),
            Verb::Show(data) => show(&data.path()?, output),
            Verb::Install { file, data } => install(&file, &data.path()?, output),
        }
    }
}

fn show(data: &Path, output: Output) -> Answered {
    let keys = KeyFile::load(data).map_err(|error| anyhow!("{error:#}\ntip: {}", hints::LICENSE_KEYS))?;
    let (cluster, key) = (keys.identity.cluster.to_string(), keys.public_key);
    let verified = (!keys.chain.is_empty())
        .then(|| verify_chain_undated(&keys.chain, &keys.roots))
        .transpose()?;
    let certificate = verified.as_ref().map(trust::VerifiedChain::leaf);
    let (by, until) = certificate.map_or_else(
        || (String::new(), "no certificate yet".to_owned()),
        |certificate| (certificate.issuer.to_string(), parse::at(certificate.limits.expires_at)),
    );
    let answer = json!({"cluster": cluster, "public_key": key.to_string(), "certificate": certificate});
    output.answer(&answer, |page| {
        let mut lines = vec![
            ("cluster", Cell::new(cluster)),
            ("public key", Cell::new(key.to_string())),
            ("certified by", Cell::new(by)),
            ("certified until", Cell::new(until)),
        ];
        let limits = certificate
            .into_iter()
            .flat_map(|it| certificate_limits::of(&it.limits));
        lines.extend(limits.map(|limit| (limit.name, Cell::new(limit.value))));
        page.details(&lines)
    })?;
    Ok(())
}

fn install(file: &Path, data: &Path, output: Output) -> Answered {
    let text = if file == Path::new("-") {
        standard_input()?
    } else {
        pasted::read_file(file)?
    };
    let chain = read_chain(&text).with_context(|| format!("{} contains no certificates", file.display()))?;
    // If the server does not answer, the system clock applies.
    let of_cluster = control::ask::<ClusterTime>(data, &Request::PrepareInstall).unwrap_or_default();
    let now = UnixSeconds::new(of_cluster.map_or_else(|| SystemClock.unix_ms(), |time| time.at.ms()) / 1_000);
    let (root, previous) = installed(&KeyFile::load(data)?)
        .map(|it| (it.issuer, it.limits))
        .unzip();
    let before = previous.as_ref().map(|limits| limits.expires_at);
    let certificate = Keys::install(data, chain, now).map_err(|error| explained(error, of_cluster))?;
    let ends = certificate.limits.expires_at;
    let answer = json!({"certificate": certificate, "data_dir": data, "certified_until_before": before});
    output.answer(&answer, |page| {
        page.details(&[("certified until", Cell::new(parse::at(ends)))])
            + "\nA running server loads it within 10 seconds. The other nodes copy the certificate if it only extends \
                the one that they have.\n"
    })?;
    if let Some(before) = before.filter(|before| before.since(ends) > EARLIER_UNREMARKED) {
        remark(&format!(
            "warning: the new certificate expires {} before the previous one, which was valid until {}. If this is not \
             intended, create another one with `usher key certify --expires`.",
            parse::seconds_text(before.since(ends).get()),
            parse::at(before)
        ));
    }
    if root.is_some_and(|root| root != certificate.issuer) {
        remark(
            "warning: the certificate is under another root key. Applications without that key now reject this node's tokens. \
             The other nodes do not copy it: install it on each of them.",
        );
    }
    if let Some(previous) = &previous {
        certificate_limits::changes(previous, &certificate.limits).for_each(|warning| remark(&warning));
    }
    Ok(())
}

/// Adds advice to an installation error: which clock the certificate's dates were checked against, or how to add a new
/// root key.
fn explained(error: anyhow::Error, of_cluster: Option<ClusterTime>) -> anyhow::Error {
    let clocks = of_cluster.map_or("this machine's clock shows", |_| "the cluster's clocks show");
    match error.downcast_ref() {
        Some(VerifyError::CertificateNotYetValid { issued_at, at, .. })
            if of_cluster.is_some_and(|it| it.is_unconfirmed) =>
        {
            anyhow!(
                "the certificate is dated {issued_at}, but the cluster clock shows {at}; nothing was changed\nnext: if \
                 the certificate has the true date, run `usher cluster clock confirm DATE` and repeat this command. \
                 Otherwise correct the system clock"
            )
        }
        Some(VerifyError::CertificateExpired { expires_at, now, .. }) => anyhow!(
            "the certificate expired at {expires_at}, and {clocks} {now}; nothing was changed\nnext: if that time is \
             right, create a new one with `usher key certify`. Otherwise correct the clock; a stopped node uses its \
             machine's clock"
        ),
        Some(VerifyError::CertificateNotYetValid { issued_at, at, .. }) => anyhow!(
            "the certificate is dated {issued_at}, but {clocks} {at}; nothing was changed\nnext: if that time is right, correct \
             the clock of the machine with the root key, and certify again. Otherwise correct the time here"
        ),
        Some(VerifyError::UnknownRoot { .. }) => {
            anyhow!("{error:#}\nnext: for a new root key of yours, first run `usher key root add vendor-root.json`")
        }
        _ => error,
    }
}

/// A new certificate may expire this much earlier than the previous one without a warning, because renewals are not
/// exact to the hour.
const EARLIER_UNREMARKED: Seconds = Seconds::new(86_400);

/// The node's certificate, if its chain leads to a root key.
fn installed(keys: &KeyFile) -> Option<IssuerClaims> {
    let verified = verify_chain_undated(&keys.chain, &keys.roots).ok()?;
    Some(verified.leaf().clone())
}

impl Certify {
    fn run(self, output: Output) -> Answered {
        let root = vendor_root::read_key(&self.root_key).context("--root-key")?;
        let (cluster, key, previous) = self.subject()?;
        if self.endless {
            let claims = EndlessClaims {
                issuer: root.key().kid(),
                cluster,
                key,
                issued_at: UnixSeconds::new(SystemClock.unix_ms() / 1_000),
                products: self.product.iter().cloned().collect(),
            };
            return self.write(output, &issue_endless_certificate(root.key(), &claims)?, &json!(claims));
        }
        if previous
            .as_ref()
            .is_some_and(|it| it.issuer != root.key().kid() && certificate_limits::allows_sites(&it.limits))
            && !self.sites
            && !self.no_sites
        {
            remark(
                "warning: the installed certificate of another root key allows sites. To allow sites in the new \
                certificate too, add --sites.",
            );
        }
        // Limits are carried over only if this root key set them, because the data directory may come from another
        // party.
        let previous = previous.filter(|it| it.issuer == root.key().kid() && it.key == key);
        let kept = previous.as_ref().map(|it| &it.limits);
        let had_sites = kept.is_some_and(certificate_limits::allows_sites);
        let products = (!self.product.is_empty()).then(|| self.product.iter().cloned().collect());
        let sites = self.sites || (had_sites && !self.no_sites);
        let now = SystemClock.unix_ms() / 1_000;
        let expires = u64::try_from(self.expires.as_second()).unwrap_or(0);
        let claims = IssuerClaims {
            issuer: root.key().kid(),
            cluster,
            key,
            issued_at: UnixSeconds::new(now),
            limits: IssuerLimits {
                expires_at: UnixSeconds::new(expires),
                path: PathLength::new(sites.into()),
                products: products.or_else(|| kept?.products.clone()),
                grace_max: self.grace_max.map(Seconds::new).or_else(|| kept?.grace_max),
            },
        };
        self.write(output, &issue_certificate(root.key(), None, &claims)?, &json!(claims))
    }

    fn write(&self, output: Output, certificate: &str, claims: &Value) -> Answered {
        if let Some(path) = parse::file_or_stdout(self.out.as_ref()) {
            write_new(path, &format!("{certificate}\n"))?;
            remark(&format!("Certificate written to {}.", path.display()));
            return Ok(());
        }
        output.answer(&json!({"certificate": certificate, "claims": claims}), |_| {
            format!("{certificate}\n")
        })?;
        Ok(())
    }

    /// The cluster and the key to certify. With `--data`, also the claims of the node's current certificate.
    fn subject(&self) -> anyhow::Result<(ClusterId, PublicKey, Option<IssuerClaims>)> {
        if let Some(data) = &self.data {
            let keys = KeyFile::load(data)?;
            return Ok((
                keys.identity.cluster.to_string().parse()?,
                keys.public_key,
                installed(&keys),
            ));
        }
        match (&self.cluster, self.public_key) {
            (Some(cluster), Some(key)) => Ok((cluster.clone(), key, None)),
            _ => bail!("specify what to certify: --data DIR, or --cluster ID and --public-key KEY"),
        }
    }
}

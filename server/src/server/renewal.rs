//! Switches to new certificates while the server runs. If a new certificate cannot be used, the old one stays in use.

use std::convert::Infallible;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use ledger::time::At;
use raft::Cluster;
use raft::platform::{Clock, SystemClock};
use tokio::signal::unix::Signal;
use tokio::time::timeout;
use trust::{IssuerClaims, IssuerLimits, verify_chain_undated};
use usher_node::keys::{KeyFile, Keys, Secrets, read_chain};
use usher_node::roots;
use usher_node::signer::{Signer, is_dated_after, is_of_site, point, seconds};
use usher_node::tls::ApiTls;
use usher_node::workers::Workers;

use super::announce;
use crate::cluster::about;

/// How often to check for new certificates. `LOOK_FOR_FIRST_EVERY` applies while the cluster has no certificate.
const LOOK_EVERY: Duration = Duration::from_secs(5);
const LOOK_FOR_FIRST_EVERY: Duration = Duration::from_millis(500);

/// The certificates of a server, and where new ones come from.
pub struct Renewal {
    pub cluster: Cluster,
    pub(super) signer: Arc<Signer>,
    pub secrets: Secrets,
    pub(super) api_tls: Option<Arc<ApiTls>>,
    pub workers: Workers,
    pub data: Option<PathBuf>,
    pub file: Option<PathBuf>,
}

/// Where a certificate was found.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    File,
    Peer,
}

impl Origin {
    /// Whether the certificate `new` should replace `old`. It must be newer.
    ///
    /// A certificate from a peer must also be a plain extension, so that a mistake on one node does not spread: it must
    /// last longer or newly allow sites, and its root and all other limits must be unchanged.
    fn replaces(self, old: &IssuerClaims, new: &IssuerClaims) -> bool {
        let expires_at = new.limits.expires_at;
        let path = new.limits.path.max(old.limits.path);
        let only_extends = expires_at >= old.limits.expires_at
            && new.issuer == old.issuer
            && new.limits != old.limits
            && new.limits
                == IssuerLimits {
                    path,
                    expires_at,
                    ..old.limits.clone()
                };
        (new.issued_at, expires_at, path) > (old.issued_at, old.limits.expires_at, old.limits.path)
            && (self == Self::File || only_extends)
    }
}

impl Renewal {
    /// Checks for new certificates periodically, and at once after SIGHUP. A persistent error is logged only once.
    pub async fn run(self, hang_up: &mut Signal) -> Infallible {
        let mut reported = Vec::new();
        loop {
            let looked = self.workers.catch("certificates", self.look()).await;
            let errors = looked.unwrap_or_default();
            for error in errors.iter().filter(|error| !reported.contains(*error)) {
                tracing::error!("{error}");
            }
            let pause = if self.signer.is_certified() {
                LOOK_EVERY
            } else {
                LOOK_FOR_FIRST_EVERY
            };
            reported = errors;
            let _ = timeout(pause, hang_up.recv()).await;
        }
    }

    /// Switches to any new certificates, and returns the errors.
    async fn look(&self) -> Vec<String> {
        self.cluster
            .ledger(|ledger| self.signer.follow_grant(ledger, &self.secrets.roots));
        let mut results = vec![self.reload_api()];
        if let Some(data) = &self.data {
            let now = self.now().await;
            let chosen = self.cluster.ledger(roots::chosen);
            let copied = chosen.map_or(Ok(()), |chosen| Keys::follow_roots(data, &chosen));
            results.push(copied.context("cannot store the root keys"));
            results.push(
                self.install_file(data, now)
                    .context("cannot use signing.certificate_file"),
            );
            results.push(
                self.copy_granted(data)
                    .context("cannot store the certificates of the grant"),
            );
            results.push(self.reload_keys(data));
            // Copy certificates from peers only if a majority's time is known, so that one wrong clock does not decide.
            let chains = match now {
                Some(_) => about::chains(&self.cluster).await,
                None => Vec::new(),
            };
            for chain in chains.into_iter().filter(|chain| !is_of_site(chain)) {
                let installed = self.install_newer(data, chain, Origin::Peer, now);
                results.push(installed.context("cannot use the certificate of another node"));
            }
        }
        self.cluster.set_certified_from(self.signer.certified_from());
        results
            .into_iter()
            .filter_map(|result| Some(format!("{:#}", result.err()?)))
            .collect()
    }

    /// The time against which certificates are checked; `None` unless the clocks of a majority are known.
    async fn now(&self) -> Option<At> {
        let status = self.cluster.status_by_leader().await;
        status.system_time.map(|_| status.latest_time())
    }

    /// Copies a site's certificates to the key file, for CLI commands that cannot read the ledger. The server ignores
    /// the copy.
    fn copy_granted(&self, data: &Path) -> Result<()> {
        let chain = self.signer.chain();
        if !is_of_site(&chain) || *KeyFile::load(data)?.chain == *chain {
            return Ok(());
        }
        KeyFile::update(data, |file| {
            file.chain = chain.to_vec();
            if let Some(chosen) = self.cluster.ledger(roots::chosen) {
                file.roots = roots::for_key_file(chosen, &file.roots, &file.chain);
            }
            Ok(())
        })
    }

    fn reload_api(&self) -> Result<()> {
        let Some(tls) = &self.api_tls else { return Ok(()) };
        announce::certify_names(&self.cluster, tls).context("cannot certify the API's names")?;
        if tls
            .reload()
            .context("cannot reload the API's certificate; the old one stays in use")?
        {
            tracing::info!("reloaded the API's certificate");
        }
        Ok(())
    }

    fn reload_keys(&self, data: &Path) -> Result<()> {
        let kept = "cannot reload the cluster's certificate; the old one stays in use";
        let KeyFile { chain, roots, .. } = KeyFile::load(data).context(kept)?;
        let secrets = Secrets {
            chain,
            roots,
            ..self.secrets.clone()
        };
        if self.signer.renew(&secrets.chain, &secrets.roots).context(kept)? {
            self.cluster.set_secrets(&secrets.to_bytes());
            tracing::info!("tokens are now signed with the renewed certificate");
        }
        Ok(())
    }

    fn install_file(&self, data: &Path, now: Option<At>) -> Result<()> {
        let Some(file) = self.file.as_ref().filter(|file| file.exists()) else {
            return Ok(());
        };
        self.install_newer(data, read_chain(&pasted::read_file(file)?)?, Origin::File, now)
    }

    fn install_newer(&self, data: &Path, chain: Vec<String>, origin: Origin, now: Option<At>) -> Result<()> {
        if chain.is_empty() || is_of_site(&self.signer.chain()) || *chain == *self.signer.chain() {
            return Ok(());
        }
        let file = KeyFile::load(data)?;
        let new = verify_chain_undated(&chain, &file.roots)?;
        // An old certificate that is dated in the future cannot sign, so any valid new certificate replaces it.
        let has_begun = |old: &IssuerClaims| now.is_none_or(|now| !is_dated_after(point(old.issued_at), now));
        let stays = |old: &IssuerClaims| has_begun(old) && !origin.replaces(old, new.leaf());
        if verify_chain_undated(&file.chain, &file.roots).is_ok_and(|old| stays(old.leaf())) {
            return Ok(());
        }
        Keys::install(
            data,
            chain,
            seconds(now.unwrap_or_else(|| At::from_ms(SystemClock.unix_ms()))),
        )?;
        self.reload_keys(data)
    }
}

#[cfg(test)]
mod tests {
    use trust::{PathLength, Seconds, SigningKey, UnixSeconds};

    use super::*;

    fn certificate(issued: u64, expires: u64, grace_max: Option<u64>) -> IssuerClaims {
        let key = SigningKey::from_seed([1; 32].into());
        IssuerClaims {
            issuer: key.kid(),
            cluster: "clu_test".parse().expect("a valid id"),
            key: key.public(),
            issued_at: UnixSeconds::new(issued),
            limits: IssuerLimits {
                expires_at: UnixSeconds::new(expires),
                path: PathLength::new(0),
                products: None,
                grace_max: grace_max.map(Seconds::new),
            },
        }
    }

    #[test]
    fn only_a_plain_extension_spreads_to_other_nodes() {
        let replaces =
            |new| [Origin::File, Origin::Peer].map(|origin| origin.replaces(&certificate(10, 100, None), &new));
        assert_eq!(replaces(certificate(20, 200, None)), [true, true]);
        assert_eq!(replaces(certificate(20, 50, None)), [true, false]);
        assert_eq!(replaces(certificate(20, 200, Some(1))), [true, false]);
        assert_eq!(replaces(certificate(5, 200, None)), [false, false]);
        let mut under_other_root = certificate(20, 200, None);
        under_other_root.issuer = SigningKey::from_seed([2; 32].into()).kid();
        assert_eq!(replaces(under_other_root), [true, false]);
        let mut for_sites = certificate(10, 100, None);
        for_sites.limits.path = PathLength::new(1);
        assert!(!Origin::Peer.replaces(&for_sites, &certificate(20, 200, None)));
        assert_eq!(replaces(for_sites), [true, true]);
    }
}

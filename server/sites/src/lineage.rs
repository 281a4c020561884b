//! Decides whether a request comes from the same copy of a site as the one before.

use anyhow::{Context, Result, ensure};
use ledger::consistency::is_consistent;
use ledger::merkle::TreeHash;
use ledger::version::{ClusterVersion, Feature};
use serde::{Deserialize, Serialize};
use trust::{GrantClaims, KeyId, PublicKey, RequestClaims, Seconds, SiteState, UnixSeconds};
use utoipa::ToSchema;

/// How long a request is valid. Without a limit, two copies of a site could renew forever with one request from before
/// the copy was made.
pub(crate) const REQUEST_VALID: Seconds = Seconds::new(30 * 86_400);

/// How far a site's clock may be ahead.
pub(crate) const AHEAD_MAX: Seconds = Seconds::new(86_400);

/// The oldest cluster version at which a site gets a grant.
pub(crate) const OLDEST_VERSION: ClusterVersion = ClusterVersion::OLDEST_SERVED;

/// What a site below [`OLDEST_VERSION`] must do.
pub(crate) const UPGRADE: &str = "upgrade the site to release 0.5.0 or later, and make a new request. With 0.5.0, run \
    `usher cluster upgrade finish` there first";

/// Returns the cluster version that a request or a grant states, unless it is below [`OLDEST_VERSION`].
pub(crate) fn supported(stated: Option<u32>) -> Option<ClusterVersion> {
    stated.map(Into::into).filter(|version| *version >= OLDEST_VERSION)
}

/// Whether a grant of this cluster version can have limited meters, and licenses that start later.
pub(crate) fn is_whole(version: Option<u32>) -> bool {
    version >= Some(Feature::WholeSites.since().get())
}

/// Why a request needs the vendor's decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Divergence {
    /// The site has a new epoch, and it is not known to be newer than the request of the last grant.
    #[error("The site was restored from a backup or recovered, and the original may still run.")]
    Restored,
    /// The site's audit log is not a continuation of the log at the last grant.
    #[error("The site was copied or reverted: its audit log does not continue the one that got the last grant.")]
    Copied,
    /// The site has a grant that the vendor does not know.
    #[error(
        "The site already has a grant, but none is known here to compare it with, or it is under a root key that is not yours."
    )]
    Unknown,
}

/// The warning for a site that cannot install a grant under this root.
pub(crate) fn root_warning(root: KeyId) -> String {
    format!(
        "At its last request, the site did not trust the root key {root}. Send it your root file. Before it installs the \
         grant, it must run `usher key root add vendor-root.json`. Its applications need that key too."
    )
}

/// A verified request.
pub(crate) struct Request {
    pub(crate) key: PublicKey,
    pub(crate) claims: RequestClaims,
    /// The site's cluster version. A grant must not contain newer settings.
    pub(crate) version: ClusterVersion,
}

impl Request {
    pub(crate) fn verify(file: &str, now: UnixSeconds) -> Result<Self> {
        let (key, claims) = trust::verify_request(&crate::file_text(file))?;
        let version = supported(claims.version())
            .with_context(|| format!("it is from a site that is too old to get a grant; {UPGRADE}"))?;
        let at = claims.state.at;
        ensure!(
            now.since(at) <= REQUEST_VALID,
            "it is older than 30 days: it is dated {at}, and the clock here shows {now}. Ask the site to check its \
             clock with `usher status`, and to make a new request"
        );
        ensure!(
            at.since(now) <= AHEAD_MAX,
            "it is dated in the future: {at}, while the clock here shows {now}. If this clock is right, ask the site \
             to correct its clock and make a new request"
        );
        Ok(Self { key, claims, version })
    }

    /// Whether the site does not trust `root`, and so cannot install a grant under it.
    pub(crate) fn lacks_root(&self, root: KeyId) -> bool {
        self.claims.trusts(root) == Some(false)
    }

    /// Compares the request with the site's last grant. `roots` are the vendor's root keys. An error means that the
    /// request cannot be answered at all.
    pub(crate) fn divergence(&self, last: Option<&GrantClaims>, roots: &[KeyId]) -> Result<Option<Divergence>> {
        let RequestClaims {
            cluster, serial, state, ..
        } = &self.claims;
        let Some(last) = last else {
            return Ok((*serial > 0).then_some(Divergence::Unknown));
        };
        ensure!(
            (cluster, self.key.kid()) == (&last.cluster, last.site_key),
            "it is not signed by {}, which got the last grant",
            last.cluster
        );
        if self.claims.has_grant_outside(roots) {
            return Ok(Some(Divergence::Unknown));
        }
        if self.is_restored_since(last) {
            return Ok(None);
        }
        if state.epoch > last.seen.epoch {
            return Ok(Some(Divergence::Restored));
        }
        if self.continues(last.seen) {
            return Ok(None);
        }
        ensure!(
            state.at > last.seen.at || (state.epoch == last.seen.epoch && state.size >= last.seen.size),
            "it is older than the request of the last grant; ask the site for a new one"
        );
        Ok(Some(Divergence::Copied))
    }

    /// Whether the site was restored after the request of its last grant. It then takes the original's place. A request
    /// that the original has made after the restore would show that both run.
    pub(crate) fn is_restored_since(&self, last: &GrantClaims) -> bool {
        let (seen, epoch) = (last.seen, self.claims.state.epoch);
        (self.claims.restored_at()).is_some_and(|at| (at, epoch) > (seen.at, seen.epoch) && at <= self.claims.state.at)
    }

    fn continues(&self, seen: SiteState) -> bool {
        let RequestClaims { state, continues, .. } = &self.claims;
        let tree = |state: &SiteState| (state.size, TreeHash::from_bytes(state.root.0));
        let proof = continues.iter().find(|earlier| earlier.size == seen.size);
        let hashes: Vec<_> = proof
            .iter()
            .flat_map(|earlier| &earlier.proof)
            .map(|hash| TreeHash::from_bytes(hash.0))
            .collect();
        *state == seen || (state.size > seen.size && is_consistent(tree(&seen), tree(state), &hashes))
    }
}

#[cfg(test)]
mod tests {
    use trust::{AuditHash, Continuation, RootSet, SigningKey, sign_request};

    use super::*;

    const DAY: u64 = 86_400;

    /// A request of day 100 whose audit log has two records.
    fn request(key: u8, first: &[u8], today: u64) -> Result<Request> {
        let second = TreeHash::leaf(b"second");
        let root = AuditHash(*TreeHash::node(TreeHash::leaf(first), second).as_bytes());
        let claims = RequestClaims {
            cluster: "clu_site".parse()?,
            serial: 1,
            state: SiteState {
                at: UnixSeconds::new(100 * DAY),
                epoch: 0,
                size: 2,
                root,
            },
            continues: vec![
                Continuation::of_site(
                    OLDEST_VERSION.get(),
                    &RootSet::new([SigningKey::from_seed([9; 32].into()).public()])?,
                    None,
                ),
                Continuation {
                    size: 1,
                    proof: vec![AuditHash(*second.as_bytes())],
                },
            ],
            counts: Vec::new(),
        };
        Request::verify(
            &sign_request(&SigningKey::from_seed([key; 32].into()), &claims)?,
            UnixSeconds::new(today * DAY),
        )
    }

    #[test]
    fn a_request_is_valid_from_the_day_before_for_30_days() {
        assert_eq!(
            [98, 99, 130, 131].map(|today| request(1, b"", today).is_ok()),
            [false, true, true, false]
        );
    }

    #[test]
    fn only_the_same_key_with_the_same_records_continues_a_grant() {
        let (own, at) = (request(1, b"first", 100).unwrap(), UnixSeconds::new(0));
        let last = GrantClaims {
            cluster: own.claims.cluster.clone(),
            site_key: own.key.kid(),
            serial: 1,
            issued_at: at,
            expires_at: at,
            customer: String::new(),
            seen: SiteState {
                at,
                epoch: 0,
                size: 1,
                root: AuditHash(*TreeHash::leaf(b"first").as_bytes()),
            },
            licenses: Vec::new(),
            version: None,
            later: Vec::new(),
            counts: Vec::new(),
        };
        let roots = [SigningKey::from_seed([9; 32].into()).public().kid()];
        let judge = |key, first: &[u8]| request(key, first, 100).unwrap().divergence(Some(&last), &roots).ok();
        assert_eq!(judge(1, b"first"), Some(None));
        assert_eq!(judge(1, b"other"), Some(Some(Divergence::Copied)));
        assert_eq!(judge(2, b"first"), None);
    }
}

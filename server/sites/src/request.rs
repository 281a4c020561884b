//! Makes a site's request from its stored audit log.
//!
//! Each request first adds a record with a random value to the log, and then describes the log up to this record. Two
//! copies of a site therefore never make the same request. Retention keeps the record, so a later request can prove
//! that its log continues this one.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use ledger::Ledger;
use ledger::audit::AuditLeaf;
use ledger::cluster::Epoch;
use ledger::document::Collection;
use ledger::id::Seq;
use ledger::merkle::TreeHash;
use raft::Cluster;
use serde::{Deserialize, Serialize};
use trust::{
    AuditHash, ClusterId, Continuation, GrantClaims, RequestClaims, RootSet, SiteState, read_grant_unverified,
};
use usher_node::documents::{self, Document, ONLY, Transaction};
use usher_node::signer::seconds;

use crate::meter_claims::counted_claims;

/// For how many earlier requests a new request includes a proof of continuation, in addition to the request of the
/// installed grant.
const EARLIER_MAX: usize = 7;

pub(crate) const INCOMPLETE: &str =
    "this node lacks a part of the audit log; wait until `usher status` shows it complete, or use another node";

/// The commands that recorded earlier requests, the newest first. The latest request's command is not listed, because
/// it is the document's revision.
#[derive(Serialize, Deserialize)]
struct Requests {
    earlier: Vec<Seq>,
}

impl Document for Requests {
    const COLLECTION: Collection = Collection::named("grant_requests");
}

/// The commands of the remembered requests, the newest first.
fn commands(ledger: &Ledger) -> Vec<Seq> {
    let stored = documents::get::<Requests>(ledger, ONLY);
    stored.map_or_else(Vec::new, |stored| {
        [vec![stored.revision], stored.value.earlier].concat()
    })
}

/// The transaction that records a new request.
pub(crate) fn record(ledger: &Ledger, random: &str) -> Transaction {
    let (mut earlier, mut transaction) = (commands(ledger), Transaction::default());
    earlier.truncate(EARLIER_MAX);
    transaction
        .put(ONLY, earlier.first().copied(), &Requests { earlier })
        .audit("request_grant", Some(random));
    transaction
}

/// The claims of the installed grant, from its installed part on.
pub(crate) fn installed(cluster: &Cluster) -> Option<GrantClaims> {
    let (file, part) = cluster.ledger(|ledger| Some((ledger.site()?.file.clone(), ledger.grant_part())))?;
    Some(read_grant_unverified(&file).ok()?.at(part.from.ms()).0)
}

/// The claims of the request that was recorded last.
pub(crate) async fn latest(cluster: &Cluster, id: ClusterId, roots: &RootSet) -> Result<RequestClaims> {
    let (mut commands, installed) = (cluster.ledger(commands), installed(cluster));
    commands.reverse();
    let (newest, history) = (commands.last().copied(), cluster.latest_history().await?);
    let mut records = history.audit_of_commands(commands).await?;
    let leaf = AuditLeaf::decode(&records.pop().context(INCOMPLETE)?.leaf)?;
    let leaf = Some(leaf.content())
        .filter(|leaf| Some(leaf.seq) == newest)
        .context(INCOMPLETE)?;
    let end = leaf.index + 1;
    let root = history.audit_hash(0..end).await?.context(INCOMPLETE)?;

    let mut sizes: BTreeSet<u64> = records.iter().map(|record| record.index + 1).collect();
    // A restore can have lost the request of the installed grant.
    sizes.extend(
        installed
            .as_ref()
            .map(|grant| grant.seen.size)
            .filter(|size| *size <= end),
    );
    let root_of_grant = cluster.ledger(|ledger| trust::root_of_grant(&ledger.site()?.file).ok());
    let of_site = Continuation::of_site(cluster.ledger(Ledger::cluster_version).get(), roots, root_of_grant);
    let restored_at = cluster.ledger(|ledger| ledger.gaps().last().map_or_default(|it| it.began_at));
    let mut continues = vec![of_site.restored_at(seconds(restored_at))];
    for size in sizes {
        let proof = history.audit_consistency(size, end).await?.context(INCOMPLETE)?;
        continues.push(Continuation {
            size,
            proof: proof.into_iter().map(claim).collect(),
        });
    }
    Ok(RequestClaims {
        cluster: id,
        serial: installed.map_or(0, |grant| grant.serial),
        state: SiteState {
            at: seconds(leaf.at),
            epoch: leaf.seq.epoch(),
            size: end,
            root: claim(root),
        },
        continues,
        counts: cluster.ledger(counted_claims),
    })
}

/// Whether this cluster's audit log once had this state, or may have had it in the time that a restore has lost.
pub(crate) async fn was_made_here(cluster: &Cluster, state: SiteState) -> Result<bool> {
    let covers = |gap: &Epoch| (seconds(gap.continues_from)..=seconds(gap.began_at)).contains(&state.at);
    if cluster.ledger(|ledger| ledger.gaps().any(covers)) {
        return Ok(true);
    }
    let history = cluster.latest_history().await?;
    let root = history.audit_hash(0..state.size).await?;
    anyhow::ensure!(root.is_some() || history.audit_missing() == 0, INCOMPLETE);
    Ok(root.map(claim) == Some(state.root))
}

const fn claim(hash: TreeHash) -> AuditHash {
    AuditHash(*hash.as_bytes())
}

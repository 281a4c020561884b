//! Checks ReplicasAgree at run time: nodes compare the digests of their ledgers at equal log positions.
//!
//! If a majority agrees and one node differs, that node has a wrong ledger and is excluded. Without such a majority,
//! the differing nodes are *suspects*: they report that they are not ready, and they do not count for the cluster's
//! health.

use std::sync::Arc;
use std::time::Duration;

use ledger::digest::Digest;
use ledger::id::NodeId;
use tokio::time::Instant;

use crate::fence::Exclusion;
use crate::fence::comparisons::Comparison;
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::wire::{Answer, Request};

/// How often nodes compare.
const COMPARE_EVERY: Duration = Duration::from_secs(10);

/// The first position at which the digests of two nodes differ.
fn difference(ours: &[(u64, Digest)], theirs: &[(u64, Digest)]) -> Option<u64> {
    ours.iter().find_map(|(index, digest)| {
        theirs
            .iter()
            .find(|(other, _)| other == index)
            .filter(|(_, other)| other != digest)
            .map(|_| *index)
    })
}

/// The last position at which the digests of two nodes are equal.
fn agreement(ours: &[(u64, Digest)], theirs: &[(u64, Digest)]) -> Option<u64> {
    ours.iter().rfind(|our| theirs.contains(our)).map(|(index, _)| *index)
}

/// Compares the digests of two nodes. Returns `None` if they have no digests for the same entry.
fn compare(ours: &[(u64, Digest)], theirs: &[(u64, Digest)]) -> Option<Comparison> {
    let different = difference(ours, theirs).map(Comparison::Different);
    different.or_else(|| agreement(ours, theirs).map(Comparison::Equal))
}

/// Compares digests until this node is excluded.
pub(crate) async fn watch(peers: Arc<Peers>, machine: Machine, raft: Raft) {
    loop {
        tokio::time::sleep(COMPARE_EVERY).await;
        if let Err(why) = compare_with_all(&peers, &machine, &raft).await {
            return peers.fence.exclude(why);
        }
    }
}

async fn compare_with_all(peers: &Arc<Peers>, machine: &Machine, raft: &Raft) -> Result<(), Exclusion> {
    // Repeat this check from the start-up: a foreign cluster's first entry may not have been applied then, because it
    // was not yet known to be committed.
    machine.ledger(|ledger| Exclusion::check_cluster(ledger, peers.cluster))?;
    let mut others = peers.members();
    others.retain(|other| *other != peers.me);
    let (mut heard, mut results) = (Vec::new(), Vec::new());
    for other in &others {
        if let Some(theirs) = ask(peers, *other).await {
            let result = compare(&machine.digests(), &theirs);
            if let Some(Comparison::Equal(index)) = result {
                tracing::debug!(node = %other, index, "two ledgers are equal");
            }
            results.extend(result.map(|result| (*other, result)));
            heard.push((*other, theirs));
        }
    }
    let voters = raft.voter_ids().map(NodeId::new).collect();
    peers.fence.compared(|known| {
        known.results.extend(results);
        known.results.retain(|node, _| others.contains(node));
        known.voters = voters;
    });
    verdict(&machine.digests(), &heard, others.len() + 1).map_or(Ok(()), Err)
}

async fn ask(peers: &Arc<Peers>, node: NodeId) -> Option<Vec<(u64, Digest)>> {
    let mut connection = peers.connect(node).await.ok()?;
    match connection
        .call(&Request::Digests, Instant::now() + Duration::from_secs(2))
        .await
    {
        Ok(Answer::Digests(digests)) => Some(digests),
        Ok(_) | Err(_) => None,
    }
}

/// Returns an exclusion if this node differs from other nodes that agree with each other and are more than half of all
/// `nodes`.
fn verdict(ours: &[(u64, Digest)], heard: &[(NodeId, Vec<(u64, Digest)>)], nodes: usize) -> Option<Exclusion> {
    let differing: Vec<_> = heard
        .iter()
        .filter_map(|(node, theirs)| Some((node, theirs, difference(ours, theirs)?)))
        .collect();
    for (node, _, index) in &differing {
        tracing::error!(%node, index, "two ledgers differ at the same entry");
    }
    let agreeing = |one: &[(u64, Digest)]| {
        let same = differing
            .iter()
            .filter(|(_, other, _)| difference(one, other).is_none());
        same.count()
    };
    let (node, _, index) = differing.iter().find(|(_, theirs, _)| agreeing(theirs) * 2 > nodes)?;
    Some(Exclusion::WrongLedger {
        from: **node,
        index: *index,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::Ledger;
    use ledger::command::{Command, Entry, Proposal};
    use ledger::time::At;

    fn digest_of(ticks: u64) -> Digest {
        let mut ledger = Ledger::new();
        for tick in 0..ticks {
            let command = Command::Tick;
            let proposal = Proposal::by_system(command);
            ledger.apply(&Entry::at(At::from_ms(tick), vec![proposal]));
        }
        ledger.digest()
    }

    #[test]
    fn a_node_that_differs_from_two_that_agree_stops() {
        let (right, wrong) = (vec![(64, digest_of(1))], vec![(64, digest_of(2))]);
        let heard = [(NodeId::new(2), right.clone()), (NodeId::new(3), right.clone())];
        assert!(verdict(&wrong, &heard, 3).is_some());
        assert!(verdict(&right, &heard, 3).is_none());
    }

    #[test]
    fn two_differing_nodes_of_five_do_not_stop_the_other_three() {
        let (right, wrong) = (vec![(64, digest_of(1))], vec![(64, digest_of(2))]);
        let heard = [
            (NodeId::new(2), wrong.clone()),
            (NodeId::new(3), wrong),
            (NodeId::new(4), right.clone()),
            (NodeId::new(5), right.clone()),
        ];
        assert!(verdict(&right, &heard, 5).is_none());
    }

    #[test]
    fn a_node_that_differs_from_only_one_continues() {
        let (right, wrong) = (vec![(64, digest_of(1))], vec![(64, digest_of(2))]);
        assert!(verdict(&right, &[(NodeId::new(2), wrong), (NodeId::new(3), right.clone())], 3).is_none());
    }

    #[test]
    fn digests_at_different_entries_are_not_compared() {
        assert!(difference(&[(64, digest_of(1))], &[(128, digest_of(2))]).is_none());
    }
}

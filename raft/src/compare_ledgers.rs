//! Checks ReplicasAgree at run time: nodes compare the digests of their ledgers at equal positions. A node that differs
//! from a majority with equal digests has a wrong ledger, and stops before it answers from it.

use std::sync::Arc;
use std::time::Duration;

use licensing::digest::Digest;
use licensing::id::NodeId;
use tokio::time::Instant;

use crate::machine::Machine;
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

/// Compares digests while the node runs. Returns the reason when this node must stop.
pub(crate) async fn watch(peers: Arc<Peers>, machine: Machine) -> String {
    loop {
        tokio::time::sleep(COMPARE_EVERY).await;
        let mut others = peers.members();
        others.retain(|other| *other != peers.me);
        let mut heard = Vec::new();
        for other in &others {
            if let Some(theirs) = ask(&peers, *other).await {
                if let Some(index) = agreement(&machine.digests(), &theirs) {
                    tracing::debug!(node = %other, index, "two ledgers are equal");
                }
                heard.push((*other, theirs));
            }
        }
        if let Some(why) = verdict(&machine.digests(), &heard, others.len() + 1) {
            return why;
        }
    }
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

/// Why this node must stop: it differs from others that agree with each other and are more than half of all `nodes`.
fn verdict(ours: &[(u64, Digest)], heard: &[(NodeId, Vec<(u64, Digest)>)], nodes: usize) -> Option<String> {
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
    Some(format!(
        "this node's ledger differs from that of node {node} and of most others at entry {index}; replace this node with \
         `usher join --replace` and an empty data directory"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use licensing::command::{Command, Entry, Proposal};
    use licensing::ledger::Ledger;
    use licensing::time::At;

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
    fn two_of_five_do_not_stop_the_others() {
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

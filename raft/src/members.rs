//! Adapts the Raft membership to the ledger. Admission and removal are commands. This loop on the leader turns them
//! into membership changes, and can be interrupted at any point.
//!
//! An admitted node becomes a learner at once. It becomes a voter when it has caught up: in place of the node that it
//! replaces, by one joint change, or while the cluster has fewer than [`VOTERS_TARGET`] voters. Otherwise it remains a
//! learner, because an erased node that returns under a new number must not increase a quorum in which its old number
//! still counts.
//!
//! A change starts only if enough of the new voters are available to complete it, because an incomplete joint change
//! would stop the cluster. The next leader completes a change that a failed leader left incomplete. A removed node
//! votes, and its requests are accepted, until the change that removes it is committed. That change may be its own last
//! act as the leader.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use ledger::command::{Command, Proposal};
use ledger::id::NodeId;
use openraft::impls::BasicNode;
use openraft::rt::WatchReceiver;
use openraft::{ChangeMembers, ServerState};
use tokio::time::timeout;

use crate::joining_snapshot::JoiningSnapshot;
use crate::leader::Leadership;
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::status::SILENT_MS;

/// A cluster grows to this many voters automatically.
pub const VOTERS_TARGET: usize = 3;

/// How often the membership is compared with the ledger.
const COMPARE_EVERY: Duration = Duration::from_millis(500);

/// How long to wait after a leadership transfer. By then it has either succeeded or failed.
const HAND_OVER_WITHIN: Duration = Duration::from_secs(2);

/// A learner that is behind by at most this many entries has caught up.
const CAUGHT_UP_LAG: u64 = 64;

/// One change to the membership.
#[derive(Debug, PartialEq, Eq)]
enum Change {
    /// Transfer leadership to this voter, because the current leader is to be removed.
    HandOver(u64),
    AddLearner(u64, String),
    SetVoters(BTreeSet<u64>),
    Forget(u64),
    Remove(NodeId),
}

/// The state from which the next change is decided.
struct Seen {
    me: u64,
    /// Whether this leader has already tried to transfer leadership.
    has_handed_over: bool,
    voters: BTreeSet<u64>,
    /// The old and the new voters of a change that a failed leader did not complete; empty if there is none.
    unfinished: Vec<BTreeSet<u64>>,
    learners: BTreeSet<u64>,
    caught_up: BTreeSet<u64>,
    /// The nodes that answered recently, including this one.
    present: BTreeSet<u64>,
    /// The ledger's nodes.
    nodes: BTreeMap<u64, Listed>,
}

/// A node as the ledger lists it.
struct Listed {
    removed: bool,
    replaces: Option<u64>,
    address: String,
}

impl Seen {
    /// The next change. Each one must be committed before the next is considered.
    fn next(&self) -> Option<Change> {
        if !self.unfinished.is_empty() {
            // Complete the change if enough of the new voters are available, revert it otherwise.
            return self
                .unfinished
                .iter()
                .rev()
                .find_map(|voters| self.vote_for(voters.clone()));
        }
        self.leadership_to_transfer()
            .or_else(|| self.replaced_to_remove())
            .or_else(|| self.voters_without_the_removed())
            .or_else(|| self.learner_to_forget())
            .or_else(|| self.learner_to_add())
            .or_else(|| self.voters_with_a_replacement())
            .or_else(|| self.voters_with_one_more())
    }

    /// A leader can remove itself, but the others would be without a leader until they notice. It tries to transfer
    /// leadership once.
    fn leadership_to_transfer(&self) -> Option<Change> {
        if self.has_handed_over || !self.is_removed(self.me) {
            return None;
        }
        let is_heir = |id: &&u64| **id != self.me && !self.is_removed(**id) && self.present.contains(id);
        let heir = self.voters.intersection(&self.caught_up).find(is_heir);
        heir.map(|id| Change::HandOver(*id))
    }

    fn voters_without_the_removed(&self) -> Option<Change> {
        let staying = self.voters.iter().copied().filter(|id| !self.is_removed(*id)).collect();
        if staying == self.voters {
            return None;
        }
        self.vote_for(staying)
    }

    fn learner_to_forget(&self) -> Option<Change> {
        let gone = self.learners.iter().find(|id| self.is_removed(**id));
        gone.map(|id| Change::Forget(*id))
    }

    /// Finds a replaced node that can be removed from the ledger. Only the replacement's vote shows that it has taken
    /// over, so this step must come before any step that could take that vote away.
    fn replaced_to_remove(&self) -> Option<Change> {
        // The ledger rejects the removal of its last node.
        self.nodes.values().filter(|node| !node.removed).nth(1)?;
        let successors = self.nodes.keys().filter(|id| self.has_taken_over(**id));
        let replaced = successors.flat_map(|id| self.predecessors(*id));
        // Remove the oldest node first, because `predecessors` stops at a removed node.
        let old = replaced.filter(|old| !self.voters.contains(old)).min();
        old.map(|old| Change::Remove(NodeId::new(old)))
    }

    /// Whether a replacement has taken over: it is a voter, or it has caught up and replaces no voter.
    fn has_taken_over(&self, id: u64) -> bool {
        let is_ready = self.caught_up.contains(&id) && !self.is_removed(id);
        self.voters.contains(&id) || (is_ready && self.voter_replaced_by(id).is_none())
    }

    /// The chain of replaced nodes: the node that `id` replaces, the node that that one replaces, and so on. The chain
    /// stops at a removed node. Each node has a lower number than its replacement.
    fn predecessors(&self, id: u64) -> impl Iterator<Item = u64> {
        let replaced = |id: &u64| self.nodes.get(id)?.replaces.filter(|old| !self.is_removed(*old));
        std::iter::successors(replaced(&id), replaced)
    }

    /// The voter whose vote `id` is to take over. If a replacement fails while still a learner, its own replacement
    /// inherits the task.
    fn voter_replaced_by(&self, id: u64) -> Option<u64> {
        self.predecessors(id).find(|old| self.voters.contains(old))
    }

    fn learner_to_add(&self) -> Option<Change> {
        let outside = |id: u64| !self.voters.contains(&id) && !self.learners.contains(&id) && !self.is_removed(id);
        let (new, node) = self.nodes.iter().find(|(id, _)| outside(**id))?;
        Some(Change::AddLearner(*new, node.address.clone()))
    }

    fn voters_with_a_replacement(&self) -> Option<Change> {
        let ready = |id: &u64| self.caught_up.contains(id) && !self.voters.contains(id);
        self.nodes.keys().filter(|id| ready(id)).find_map(|id| {
            let old = self.voter_replaced_by(*id)?;
            let staying = self.voters.iter().copied().filter(|voter| *voter != old);
            self.vote_for(staying.chain([*id]).collect())
        })
    }

    fn voters_with_one_more(&self) -> Option<Change> {
        if self.voters.len() >= VOTERS_TARGET {
            return None;
        }
        // A replacement must not be added as an extra voter. The node that it replaces would then never be removed.
        let is_ready = |id: &&u64| self.caught_up.contains(id) && self.voter_replaced_by(**id).is_none();
        let mut ready = self.learners.iter().filter(is_ready);
        // A cluster of two voters cannot lose either of them, so a single voter promotes two learners at once if it
        // can.
        let present = ready.clone().filter(|id| self.present.contains(id));
        let all: BTreeSet<u64> = self.voters.iter().chain(present).take(VOTERS_TARGET).copied().collect();
        if self.voters.len() == 1 && all.len() == VOTERS_TARGET {
            return self.vote_for(all);
        }
        ready.find_map(|id| self.vote_for(self.voters.iter().copied().chain([*id]).collect()))
    }

    /// The change to these voters, if enough of them are available to complete it.
    fn vote_for(&self, voters: BTreeSet<u64>) -> Option<Change> {
        let present = voters.intersection(&self.present).count();
        is_majority(present, voters.len()).then_some(Change::SetVoters(voters))
    }

    fn is_removed(&self, id: u64) -> bool {
        self.nodes.get(&id).is_some_and(|node| node.removed)
    }
}

/// Whether `count` of `voters` nodes are a majority. Zero of zero is not.
pub(crate) fn is_majority(count: usize, voters: usize) -> bool {
    count * 2 > voters
}

/// Adapts the membership to the ledger while the node runs.
pub(crate) async fn follow_ledger(
    raft: Raft,
    machine: Machine,
    peers: Arc<Peers>,
    leadership: Arc<Leadership>,
    snapshot: JoiningSnapshot,
) {
    let mut due = tokio::time::interval(COMPARE_EVERY);
    due.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut handed_over_in = None;
    loop {
        due.tick().await;
        let next = || look(&raft, &machine, &peers, handed_over_in)?.next();
        let mut change = next();
        if matches!(change, Some(Change::AddLearner(..))) {
            snapshot.take(&raft).await;
            // The members may have changed in the meantime.
            change = next();
        }
        let Some(change) = change else { continue };
        if matches!(change, Change::HandOver(_)) {
            handed_over_in = Some(raft.metrics().borrow_watched().current_term);
        }
        tracing::info!(?change, "the membership changes to match the ledger");
        if let Err(error) = make(&raft, &leadership, change).await {
            tracing::warn!(error, "the membership could not be changed; trying again");
        }
    }
}

fn look(raft: &Raft, machine: &Machine, peers: &Peers, handed_over_in: Option<u64>) -> Option<Seen> {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    if metrics.state != ServerState::Leader {
        return None;
    }
    let membership = metrics.membership_config.membership();
    let unfinished = match membership.get_joint_config().as_slice() {
        [_] => Vec::new(),
        joint => joint.to_vec(),
    };
    let last = metrics.last_log_index.unwrap_or(0);
    let caught_up = metrics.replication.iter().flatten().filter_map(|(id, matched)| {
        let matched = matched.as_ref().map_or(0, openraft::LogId::index);
        (matched > 0 && matched + CAUGHT_UP_LAG >= last).then_some(*id)
    });
    let now = peers.boot_ms();
    let heard = peers.heard();
    let present = heard
        .iter()
        .filter(|(_, heard)| now.saturating_sub(heard.boot_ms) <= SILENT_MS)
        .map(|(id, _)| id.get());
    Some(Seen {
        me: peers.me.get(),
        has_handed_over: handed_over_in == Some(metrics.current_term),
        unfinished,
        voters: membership.voter_ids().collect(),
        learners: membership.non_write_voter_ids().collect(),
        caught_up: caught_up.collect(),
        present: present.chain([peers.me.get()]).collect(),
        nodes: machine.ledger(|ledger| ledger.nodes().map(|node| (node.id.get(), Listed::of(node))).collect()),
    })
}

impl Listed {
    fn of(node: &ledger::cluster::Node) -> Self {
        Self {
            removed: node.removed_at.is_some(),
            replaces: node.replaces.map(NodeId::get),
            address: node.peer_address.to_string(),
        }
    }
}

async fn make(raft: &Raft, leadership: &Leadership, change: Change) -> Result<(), String> {
    let changed = match change {
        Change::HandOver(heir) => {
            let refused = |error: openraft::error::Fatal<_>| error.to_string();
            raft.trigger().transfer_leader(heir).await.map_err(refused)?;
            let taken = leadership.leads_no_more(leadership.me());
            return timeout(HAND_OVER_WITHIN, taken)
                .await
                .map_err(|_| format!("node {heir} did not become the leader"));
        }
        Change::AddLearner(id, addr) => raft.add_learner(id, BasicNode { addr }, false).await,
        Change::SetVoters(voters) => raft.change_membership(voters, false).await,
        Change::Forget(id) => {
            raft.change_membership(ChangeMembers::RemoveNodes(BTreeSet::from([id])), false)
                .await
        }
        Change::Remove(node) => {
            let command = Command::RemoveNode { node };
            let proposal = Proposal::by_system(command);
            let refusal = |refusal| format!("{refusal:?}");
            return leadership.propose(vec![proposal]).await.map(drop).map_err(refusal);
        }
    };
    changed.map(drop).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seen(voters: &[u64], learners: &[u64], caught_up: &[u64], nodes: &[(u64, bool, Option<u64>)]) -> Seen {
        Seen {
            me: 1,
            has_handed_over: false,
            unfinished: Vec::new(),
            voters: voters.iter().copied().collect(),
            learners: learners.iter().copied().collect(),
            caught_up: caught_up.iter().copied().collect(),
            present: voters.iter().chain(learners).copied().collect(),
            nodes: nodes
                .iter()
                .map(|(id, removed, replaces)| {
                    let (removed, replaces, address) = (*removed, *replaces, format!("n{id}:1"));
                    (
                        *id,
                        Listed {
                            removed,
                            replaces,
                            address,
                        },
                    )
                })
                .collect(),
        }
    }

    fn without(mut seen: Seen, silent: &[u64]) -> Seen {
        seen.present.retain(|id| !silent.contains(id));
        seen
    }

    #[test]
    fn an_admitted_node_becomes_a_learner() {
        let seen = seen(&[1], &[], &[1], &[(1, false, None), (7, false, None)]);
        assert_eq!(seen.next(), Some(Change::AddLearner(7, "n7:1".to_owned())));
    }

    #[test]
    fn a_caught_up_learner_becomes_a_voter_if_the_cluster_has_too_few() {
        let nodes = [(1, false, None), (7, false, None)];
        assert_eq!(seen(&[1], &[7], &[1], &nodes).next(), None);
        assert_eq!(
            seen(&[1], &[7], &[1, 7], &nodes).next(),
            Some(Change::SetVoters(BTreeSet::from([1, 7])))
        );
    }

    #[test]
    fn two_learners_that_are_ready_become_voters_together() {
        let nodes = [(1, false, None), (5, false, None), (7, false, None)];
        let next = seen(&[1], &[5, 7], &[1, 5, 7], &nodes).next();
        assert_eq!(next, Some(Change::SetVoters(BTreeSet::from([1, 5, 7]))));
    }

    #[test]
    fn a_fourth_node_stays_a_learner() {
        let nodes = [(1, false, None), (2, false, None), (3, false, None), (9, false, None)];
        assert_eq!(seen(&[1, 2, 3], &[9], &[1, 2, 3, 9], &nodes).next(), None);
    }

    #[test]
    fn a_replacement_takes_over_the_vote_in_one_change_before_the_old_node_is_removed() {
        let nodes = [
            (1, false, None),
            (2, false, None),
            (3, false, None),
            (9, false, Some(3)),
        ];
        let swapped = BTreeSet::from([1, 2, 9]);
        assert_eq!(
            seen(&[1, 2, 3], &[9], &[1, 2, 9], &nodes).next(),
            Some(Change::SetVoters(swapped))
        );
        assert_eq!(
            seen(&[1, 2, 9], &[], &[1, 2, 9], &nodes).next(),
            Some(Change::Remove(NodeId::new(3)))
        );
    }

    #[test]
    fn a_replaced_node_is_removed_even_if_its_replacement_was_removed_first() {
        let nodes = [(1, false, None), (2, false, None), (3, false, None), (9, true, Some(3))];
        assert_eq!(
            seen(&[1, 2, 9], &[], &[1, 2, 9], &nodes).next(),
            Some(Change::Remove(NodeId::new(3)))
        );
    }

    #[test]
    fn the_replacement_of_a_failed_replacement_takes_over_the_vote_and_both_old_nodes_are_removed() {
        let nodes = |gone: &[u64]| {
            let replaced = [(1, None), (2, None), (3, None), (7, Some(3)), (9, Some(7))];
            replaced.map(|(id, replaces)| (id, gone.contains(&id), replaces))
        };
        let swap = Change::SetVoters(BTreeSet::from([1, 2, 9]));
        assert_eq!(seen(&[1, 2, 3], &[7, 9], &[1, 2, 9], &nodes(&[])).next(), Some(swap));
        let after = |gone| seen(&[1, 2, 9], &[7], &[1, 2, 9], &nodes(gone)).next();
        assert_eq!(after(&[]), Some(Change::Remove(NodeId::new(3))));
        assert_eq!(after(&[3]), Some(Change::Remove(NodeId::new(7))));
        assert_eq!(after(&[3, 7]), Some(Change::Forget(7)));
    }

    #[test]
    fn removing_a_learner_cancels_the_replacement_of_its_voter() {
        let nodes = [(1, None), (2, None), (3, None), (7, Some(3)), (9, Some(7))].map(|(id, old)| (id, id == 7, old));
        assert_eq!(seen(&[1, 2, 3], &[9], &[1, 2, 3, 9], &nodes).next(), None);
    }

    #[test]
    fn a_replaced_learner_is_removed_once_its_replacement_has_caught_up() {
        let nodes = [(1, None), (2, None), (3, None), (7, None), (9, Some(7))].map(|(id, old)| (id, false, old));
        assert_eq!(seen(&[1, 2, 3], &[7, 9], &[1, 2, 3], &nodes).next(), None);
        assert_eq!(
            seen(&[1, 2, 3], &[7, 9], &[1, 2, 3, 9], &nodes).next(),
            Some(Change::Remove(NodeId::new(7)))
        );
    }

    #[test]
    fn a_silent_replacement_does_not_vote_beside_the_node_that_it_replaces() {
        let nodes = [(1, false, None), (2, false, None), (9, false, Some(2))];
        assert_eq!(without(seen(&[1, 2], &[9], &[1, 2, 9], &nodes), &[9]).next(), None);
    }

    #[test]
    fn a_replaced_node_is_added_again_if_all_other_nodes_were_removed() {
        let nodes = [(1, false, None), (9, true, Some(1))];
        let mut seen = seen(&[9], &[], &[9], &nodes);
        seen.me = 9;
        assert_eq!(seen.next(), Some(Change::AddLearner(1, "n1:1".to_owned())));
    }

    #[test]
    fn a_removed_node_leaves_the_voters_and_then_the_learners() {
        let nodes = [(1, false, None), (2, false, None), (3, true, None)];
        let left = BTreeSet::from([1, 2]);
        assert_eq!(
            seen(&[1, 2, 3], &[], &[1, 2], &nodes).next(),
            Some(Change::SetVoters(left))
        );
        assert_eq!(seen(&[1, 2], &[3], &[1, 2], &nodes).next(), Some(Change::Forget(3)));
    }

    #[test]
    fn a_removed_voter_stays_until_a_majority_of_the_rest_is_available() {
        let nodes = [(1, false, None), (2, true, None), (3, false, None)];
        let seen = || seen(&[1, 2, 3], &[], &[1, 2], &nodes);
        assert_eq!(without(seen(), &[3]).next(), None);
        assert_eq!(seen().next(), Some(Change::SetVoters(BTreeSet::from([1, 3]))));
    }

    #[test]
    fn removed_voters_leave_together() {
        let nodes = [(1, false, None), (2, true, None), (3, true, None)];
        let seen = without(seen(&[1, 2, 3], &[], &[1, 2], &nodes), &[3]);
        assert_eq!(seen.next(), Some(Change::SetVoters(BTreeSet::from([1]))));
    }

    #[test]
    fn a_removed_voter_that_has_to_stay_blocks_no_other_change() {
        let nodes = [(1, false, None), (2, true, None), (3, false, None), (9, false, Some(3))];
        let add = Change::AddLearner(9, "n9:1".to_owned());
        assert_eq!(without(seen(&[1, 2, 3], &[], &[1, 2], &nodes), &[3]).next(), Some(add));
        let swap = Change::SetVoters(BTreeSet::from([1, 2, 9]));
        let seen = without(seen(&[1, 2, 3], &[9], &[1, 2, 9], &nodes), &[3]);
        assert_eq!(seen.next(), Some(swap));
    }

    #[test]
    fn a_silent_learner_does_not_become_a_voter() {
        let nodes = [(1, false, None), (7, false, None)];
        assert_eq!(without(seen(&[1], &[7], &[1, 7], &nodes), &[7]).next(), None);
    }

    #[test]
    fn an_incomplete_change_is_completed_or_reverted() {
        let nodes = [(1, false, None), (2, false, None), (3, true, None), (4, false, None)];
        let (old, new) = (BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2, 4]));
        let left = |silent: &[u64]| {
            let mut seen = without(seen(&[1, 2, 3, 4], &[], &[1], &nodes), silent);
            seen.unfinished = vec![old.clone(), new.clone()];
            seen.next()
        };
        assert_eq!(left(&[]), Some(Change::SetVoters(new.clone())));
        assert_eq!(left(&[2, 4]), Some(Change::SetVoters(old.clone())));
        assert_eq!(left(&[2, 3, 4]), None);
    }

    #[test]
    fn a_removed_leader_tries_to_transfer_leadership_once_and_then_removes_itself() {
        let nodes = [(1, true, None), (2, false, None)];
        let mut seen = seen(&[1, 2], &[], &[1, 2], &nodes);
        assert_eq!(seen.next(), Some(Change::HandOver(2)));
        seen.has_handed_over = true;
        assert_eq!(seen.next(), Some(Change::SetVoters(BTreeSet::from([2]))));
    }

    #[test]
    fn the_last_voter_is_never_removed() {
        assert_eq!(seen(&[1], &[], &[1], &[(1, true, None)]).next(), None);
    }

    #[test]
    fn zero_of_zero_is_not_a_majority() {
        assert!(!is_majority(0, 0) && !is_majority(1, 2) && is_majority(1, 1) && is_majority(2, 3));
    }
}

//! The cluster as one node sees it: for `status`, health checks and metrics.

use std::collections::BTreeSet;

use ledger::id::NodeId;
use ledger::time::At;
use openraft::RaftMetrics;

use crate::batches::Proposer;
use crate::clock::majority_ms;
use crate::machine::Machine;
use crate::peers::{Peers, WALL_FRESH_MS};
use crate::types::TypeConfig;
use crate::wire::{Member, MemberList};

/// What a node knows about its cluster now.
#[derive(Debug, Clone)]
pub struct ClusterStatus {
    /// The node that answers.
    pub node: NodeId,
    /// The leader the node follows.
    pub leader: Option<NodeId>,
    /// The node's current term.
    pub term: u64,
    /// The newest entry of the node's log.
    pub last_log: u64,
    /// The newest entry that the node has applied.
    pub applied: u64,
    /// The newest entry that the node's snapshot covers.
    pub snapshot: u64,
    /// The last entry that was removed from the log.
    pub purged: u64,
    pub member_list: MemberList,
    /// The nodes whose ledger may be wrong. The node that answers can be one of them.
    pub suspects: BTreeSet<NodeId>,
    /// The ledger's time.
    pub at: At,
    /// The time that the system clocks of a majority of the voters have reached; `None` if they were not heard recently.
    /// Usually only the leader hears them.
    pub system_time: Option<At>,
    /// Proposals that are waiting on this node.
    pub proposals_waiting: usize,
    /// Heartbeats that are waiting on this node.
    pub heartbeats_waiting: usize,
    /// The counters of the log's writer.
    pub log: storage::log::LogStats,
}

/// The leader, as known by one of the nodes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownLeader {
    /// The current term of the node.
    pub term: u64,
    /// The leader that it follows.
    pub leader: Option<NodeId>,
}

impl KnownLeader {
    pub(crate) fn of(metrics: &RaftMetrics<TypeConfig>) -> Self {
        Self {
            term: metrics.current_term,
            leader: metrics.current_leader.map(NodeId::new),
        }
    }
}

/// A member that has not replied to its leader for this long may have failed.
pub(crate) const SILENT_MS: u64 = 3_000;

/// A member that is behind by more than this many entries does not keep up.
const LAG_MAX: u64 = 1_000;

impl ClusterStatus {
    pub(crate) fn of(
        me: NodeId,
        metrics: &RaftMetrics<TypeConfig>,
        peers: &Peers,
        machine: &Machine,
        log: storage::log::LogStats,
        proposer: &Proposer,
    ) -> Self {
        let (proposals_waiting, heartbeats_waiting) = proposer.waiting();
        let member_list = MemberList::of(me, metrics, peers);
        Self {
            node: me,
            leader: metrics.current_leader.map(NodeId::new),
            term: metrics.current_term,
            last_log: metrics.last_log_index.unwrap_or(0),
            applied: machine.applied(),
            snapshot: metrics.snapshot.as_ref().map_or(0, openraft::LogId::index),
            purged: metrics.purged.as_ref().map_or(0, openraft::LogId::index),
            system_time: member_list.system_time(peers),
            member_list,
            suspects: peers.fence.suspects(),
            at: machine.ledger(ledger::Ledger::at),
            proposals_waiting,
            heartbeats_waiting,
            log,
        }
    }

    /// The later of the cluster clock and the majority's system clocks. Use it to judge expiry: applications check a
    /// certificate against their own clocks, so it has expired as soon as either time says so.
    pub fn latest_time(&self) -> At {
        self.at.max(self.system_time.unwrap_or_default())
    }

    /// How many more nodes may fail before the cluster stops answering. `None` if no majority is available, or if the
    /// member list is not from the leader.
    pub fn tolerance(&self) -> Option<usize> {
        let leads = self.leader == Some(self.member_list.seen_by);
        let present = self.dependable();
        let spare = |quorum: &BTreeSet<NodeId>| quorum.intersection(&present).count().checked_sub(quorum.len() / 2 + 1);
        // During a change of voters, both the old and the new ones must agree, so the smaller value counts.
        self.member_list
            .quorums
            .iter()
            .map(spare)
            .min()
            .flatten()
            .filter(|_| leads)
    }

    /// The members that keep up, and whose ledger is not suspect.
    pub(crate) fn dependable(&self) -> BTreeSet<NodeId> {
        &self.member_list.keeping_up() - &self.suspects
    }
}

impl MemberList {
    pub(crate) fn of(me: NodeId, metrics: &RaftMetrics<TypeConfig>, peers: &Peers) -> Self {
        let (heard, now) = (peers.heard(), peers.boot_ms());
        let membership = metrics.membership_config.membership();
        let voters: BTreeSet<u64> = membership.voter_ids().collect();
        let last_log = metrics.last_log_index.unwrap_or(0);
        let lag = |id: u64| {
            let replication = metrics.replication.as_ref()?;
            if id == me.get() {
                return Some(0);
            }
            Some(last_log.saturating_sub(replication.get(&id)?.as_ref()?.index()))
        };
        let member = |id: u64| {
            let heard = heard.get(&NodeId::new(id));
            Member {
                node: NodeId::new(id),
                voter: voters.contains(&id),
                lag: lag(id),
                clock_offset_ms: heard.and_then(|heard| peers.clock_offset_ms(heard)),
                heard_ms_ago: heard.map(|heard| now.saturating_sub(heard.boot_ms)),
            }
        };
        let committed = metrics.committed_membership_config.membership();
        Self {
            seen_by: me,
            members: membership.nodes().map(|(id, _)| member(*id)).collect(),
            quorums: quorums(committed.get_joint_config(), membership.get_joint_config()),
        }
    }

    /// The time that the wall clocks of a majority of the voters have reached. The list has these clocks as offsets
    /// from the clock of the node that made the list, and `peers` knows that node's clock.
    pub(crate) fn system_time(&self, peers: &Peers) -> Option<At> {
        let ours = peers.wall_ms();
        let its_clock = if self.seen_by == peers.me {
            ours
        } else {
            let heard = peers.heard();
            ours.saturating_add_signed(peers.clock_offset_ms(heard.get(&self.seen_by)?)?)
        };
        let clock = |member: &Member| {
            if member.node == self.seen_by {
                return Some(its_clock);
            }
            let is_fresh = member.heard_ms_ago.is_some_and(|ms| ms <= WALL_FRESH_MS);
            let offset = member.clock_offset_ms.filter(|_| is_fresh)?;
            Some(its_clock.saturating_add_signed(offset))
        };
        let voters = self.members.iter().filter(|member| member.voter);
        majority_ms(voters.filter_map(clock), self.voters()).map(At::from_ms)
    }

    /// The nodes that vote.
    pub fn voters(&self) -> usize {
        self.members.iter().filter(|member| member.voter).count()
    }

    /// The members that answer and are up to date, if the list is from the leader.
    fn keeping_up(&self) -> BTreeSet<NodeId> {
        let keeps_up = |member: &&Member| {
            let answers = member.heard_ms_ago.is_some_and(|ms| ms <= SILENT_MS);
            let has_all = member.lag.is_some_and(|lag| lag <= LAG_MAX);
            member.node == self.seen_by || (answers && has_all)
        };
        self.members.iter().filter(keeps_up).map(|member| member.node).collect()
    }
}

/// The sets of voters that must each have a majority. While the newest membership is not committed, the previous one
/// counts too: if the leader fails, nodes that have not received the change still use it.
fn quorums(committed: &[BTreeSet<u64>], newest: &[BTreeSet<u64>]) -> Vec<BTreeSet<NodeId>> {
    let older = committed.iter().filter(|voters| !newest.contains(voters));
    let ids = |voters: &BTreeSet<u64>| voters.iter().copied().map(NodeId::new).collect();
    newest.iter().chain(older).map(ids).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(quorums: &[&[u64]]) -> ClusterStatus {
        let quorum = |voters: &&[u64]| voters.iter().copied().map(NodeId::new).collect();
        let quorums: Vec<BTreeSet<NodeId>> = quorums.iter().map(quorum).collect();
        let member = |node: &NodeId| Member {
            node: *node,
            voter: true,
            lag: Some(0),
            clock_offset_ms: None,
            heard_ms_ago: Some(0),
        };
        let everybody: BTreeSet<NodeId> = quorums.iter().flatten().copied().collect();
        ClusterStatus {
            node: NodeId::new(1),
            leader: Some(NodeId::new(1)),
            term: 1,
            last_log: 10,
            applied: 10,
            snapshot: 0,
            purged: 0,
            member_list: MemberList {
                seen_by: NodeId::new(1),
                members: everybody.iter().map(member).collect(),
                quorums,
            },
            suspects: BTreeSet::new(),
            at: At::default(),
            system_time: None,
            proposals_waiting: 0,
            heartbeats_waiting: 0,
            log: storage::log::LogStats::default(),
        }
    }

    #[test]
    fn until_a_change_of_voters_is_committed_the_previous_voters_count() {
        let (old, new) = (BTreeSet::from([1, 2, 3]), BTreeSet::from([1, 2, 4]));
        let both = [old, new];
        let [before, after] = [&both[..1], &both[1..]];
        assert_eq!(quorums(before, &both).len(), 2);
        assert_eq!(quorums(&both, after).len(), 2);
        assert_eq!(quorums(after, after).len(), 1);

        // Node 4 replaces the failed node 3. No other node may fail before the change is known to be committed.
        let mut status = status(&[&[1, 2, 4], &[1, 2, 3]]);
        status
            .member_list
            .members
            .retain(|member| member.node != NodeId::new(3));
        assert_eq!(status.tolerance(), Some(0));
    }

    #[test]
    fn three_voters_can_lose_one_unless_one_is_silent() {
        let mut status = status(&[&[1, 2, 3]]);
        assert_eq!(status.tolerance(), Some(1));
        status.member_list.members[2].heard_ms_ago = Some(SILENT_MS + 1);
        assert_eq!(status.tolerance(), Some(0));
        status.member_list.members[1].heard_ms_ago = None;
        assert_eq!(status.tolerance(), None);
    }

    #[test]
    fn a_voter_that_is_far_behind_counts_as_lost() {
        let mut status = status(&[&[1, 2, 3]]);
        status.member_list.members[1].lag = Some(LAG_MAX + 1);
        assert_eq!(status.tolerance(), Some(0));
        status.member_list.members[1].lag = None;
        assert_eq!(status.tolerance(), Some(0));
    }

    #[test]
    fn a_voter_whose_ledger_differs_counts_as_lost() {
        let mut status = status(&[&[1, 2, 3]]);
        status.suspects.insert(NodeId::new(3));
        assert_eq!(status.tolerance(), Some(0));
    }

    #[test]
    fn a_follower_does_not_know_how_many_nodes_may_fail() {
        let mut status = status(&[&[1, 2, 3]]);
        status.member_list.seen_by = NodeId::new(2);
        assert_eq!(status.tolerance(), None);
    }

    #[test]
    fn while_a_third_voter_is_added_none_can_be_lost() {
        assert_eq!(status(&[&[1, 2], &[1, 2, 3]]).tolerance(), Some(0));
    }
}

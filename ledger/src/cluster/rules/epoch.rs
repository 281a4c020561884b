//! Epochs: the ledger continues from a copy, with one node.

use crate::cluster::{BeginEpoch, Epoch, EpochCause, FirstNode, UNSETTLED_FOR};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{not_allowed, not_found};

impl Ledger {
    /// Begins an epoch. All nodes except one are removed. Sequence numbers get the new epoch's number, so they cannot
    /// repeat numbers that the lost nodes have used.
    pub(crate) fn begin_epoch_from(&mut self, begin: &BeginEpoch) -> Result<Outcome, Rejection> {
        if self.meta.cluster.is_none() {
            return Err(not_allowed("the ledger belongs to no cluster yet"));
        }
        if self.meta.seq.epoch().checked_add(1) != Some(begin.number) {
            return Err(not_allowed("the next epoch is one more than the one before"));
        }
        match &begin.node {
            FirstNode::Survivor(id) => {
                let known = self.members.nodes.get(*id).filter(|node| node.removed_at.is_none());
                known.ok_or(not_found(Kind::Node))?;
            }
            FirstNode::New(node) => self.check_newcomer(node)?,
        }
        self.meta.seq = self.meta.seq.in_epoch(begin.number);
        self.meta.cluster = begin.cluster.or(self.meta.cluster);
        if let EpochCause::ClockSetBack { to } = begin.cause {
            self.set_clock_back(to);
        }
        let lost = self
            .members
            .nodes
            .iter()
            .filter(|node| node.removed_at.is_none() && !begin.node.is(node));
        let lost: Vec<_> = lost.cloned().collect();
        for mut node in lost {
            node.removed_at = Some(self.meta.at);
            self.members.nodes.put(node);
        }
        let outcome = match &begin.node {
            FirstNode::Survivor(id) => Outcome::Admitted { node: *id },
            FirstNode::New(node) => self.admit(node, None),
        };
        if let Outcome::Admitted { node } = outcome {
            self.epochs.put(Epoch {
                number: begin.number,
                id: begin.id,
                cause: begin.cause,
                continues_from: begin.continues_from,
                began_at: self.meta.at,
                node,
                settles_at: self.meta.session_time.after(UNSETTLED_FOR),
            });
        }
        Ok(outcome)
    }
}

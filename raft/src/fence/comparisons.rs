//! The last result of comparing this node's ledger with that of each other member.

use std::collections::{BTreeMap, BTreeSet};

use ledger::id::NodeId;

use super::exclusion::Notice;

/// How another node's ledger compares with ours.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Comparison {
    /// The ledgers are equal after this entry.
    Equal(u64),
    /// The ledgers differ after this entry.
    Different(u64),
}

/// The latest comparison with each node. A result never expires, so that a suspect node is not trusted again merely
/// because its peers are down.
#[derive(Debug, Clone, Default)]
pub(crate) struct Comparisons {
    pub(crate) results: BTreeMap<NodeId, Comparison>,
    /// The voters at the last comparison.
    pub(crate) voters: BTreeSet<NodeId>,
}

impl Comparisons {
    fn differences(&self) -> impl Iterator<Item = (NodeId, u64)> {
        self.results.iter().filter_map(|(node, result)| match result {
            Comparison::Different(index) => Some((*node, *index)),
            Comparison::Equal(_) => None,
        })
    }

    /// Whether node `me` is confirmed: no voter differs from it, or more voters agree with it than differ. An agreement
    /// at an entry before the first difference does not count.
    fn confirms(&self, me: NodeId) -> bool {
        let differing = || self.differences().filter(|(node, _)| self.voters.contains(node));
        let Some(since) = differing().map(|(_, index)| index).min() else {
            return true;
        };
        let agrees = |voter: &&NodeId| {
            **voter == me || matches!(self.results.get(voter), Some(Comparison::Equal(index)) if *index >= since)
        };
        self.voters.iter().filter(agrees).count() > differing().count()
    }

    /// The nodes whose ledger may be wrong, as node `me` sees it.
    pub(crate) fn suspects(&self, me: NodeId) -> BTreeSet<NodeId> {
        let others = self.differences().map(|(node, _)| node);
        others.chain((!self.confirms(me)).then_some(me)).collect()
    }

    pub(super) fn notices(&self, me: NodeId) -> impl Iterator<Item = Notice> {
        self.differences().map(move |(theirs, index)| Notice::LedgersDiffer {
            ours: me,
            theirs,
            index,
            is_confirmed: self.confirms(me),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Comparison::{Different, Equal};
    use super::*;

    /// The suspects of node `me` in a cluster with the voters 1 to 3.
    fn suspects(me: u64, results: &[(u64, Comparison)]) -> Vec<u64> {
        let comparisons = Comparisons {
            results: results
                .iter()
                .map(|(node, result)| (NodeId::new(*node), *result))
                .collect(),
            voters: (1..=3).map(NodeId::new).collect(),
        };
        comparisons
            .suspects(NodeId::new(me))
            .into_iter()
            .map(NodeId::get)
            .collect()
    }

    #[test]
    fn a_node_that_differs_from_a_voter_is_suspect_until_another_voter_agrees_with_it() {
        assert_eq!(suspects(1, &[(2, Equal(64))]), [0; 0]);
        assert_eq!(suspects(1, &[(3, Different(128))]), [1, 3]);
        assert_eq!(suspects(1, &[(2, Equal(64)), (3, Different(128))]), [1, 3]);
        assert_eq!(suspects(1, &[(2, Equal(128)), (3, Different(128))]), [3]);
    }

    #[test]
    fn a_learner_neither_accuses_nor_confirms() {
        assert_eq!(suspects(1, &[(4, Different(64))]), [4]);
        assert_eq!(suspects(4, &[(1, Different(64))]), [1, 4]);
        assert_eq!(suspects(1, &[(3, Different(64)), (4, Equal(64))]), [1, 3]);
    }
}

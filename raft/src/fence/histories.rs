//! Which nodes have which audit records.

use std::collections::BTreeMap;
use std::ops::Range;

use ledger::id::NodeId;

/// The audit records that each node lacks. A silent node is not listed, and may have all records.
#[derive(Debug)]
pub(crate) struct Histories(pub(super) BTreeMap<NodeId, Vec<Range<u64>>>);

impl Histories {
    /// How many records each listed node lacks.
    pub(crate) fn missing(&self) -> BTreeMap<NodeId, u64> {
        self.0
            .keys()
            .map(|node| (*node, self.missing_on_all(&[*node])))
            .collect()
    }

    /// Whether any of `nodes` may have a record that none of `others` has.
    pub(crate) fn have_more(&self, nodes: &[NodeId], others: &[NodeId]) -> bool {
        self.missing_on_all(others) > self.missing_on_all(&[nodes, others].concat())
    }

    fn missing_on_all(&self, nodes: &[NodeId]) -> u64 {
        let gaps = nodes.iter().map(|node| self.0.get(node).cloned().unwrap_or_default());
        let common = gaps.reduce(|ours, theirs| {
            let overlaps = |our: Range<u64>| {
                theirs
                    .iter()
                    .map(move |their| our.start.max(their.start)..our.end.min(their.end))
            };
            ours.into_iter()
                .flat_map(overlaps)
                .filter(|gap| !gap.is_empty())
                .collect()
        });
        common.map_or(u64::MAX, |gaps| {
            gaps.iter().map(|gap| gap.end.saturating_sub(gap.start)).sum()
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_needed_if_it_has_the_only_copy_of_a_record_even_if_it_lacks_others() {
        let [a, b, c, silent] = [1, 2, 3, 4].map(NodeId::new);
        let histories = Histories(BTreeMap::from([
            (a, vec![0..5, 500..700]),
            (b, vec![0..5, 10..100]),
            (c, vec![0..5, 10..100]),
        ]));
        assert!(histories.have_more(&[a], &[b, c]));
        assert!(!histories.have_more(&[b], &[a, c]));
        assert!(histories.have_more(&[silent], &[a, b, c]));
        assert_eq!(histories.missing()[&a], 205);
    }
}

//! A node fetches the audit records that snapshots skipped, and then reads and deletes history like any other node.

use ledger::history::KeptFrom;
use storage::checkpoint::{Segment, StateFile};

use crate::business::{Business, history_of};
use crate::chance::{Chance, simulate};
use crate::retention::{check, drop_all, kept, moment, root_of};
use crate::snapshots::Node;

/// Copies a random part of a random gap.
async fn fill_some(from: &StateFile, to: &StateFile, chance: &Chance) {
    let gaps = to.audit_gaps();
    let first = chance.in_range(gaps[chance.index(gaps.len())].clone());
    let range = first.saturating_sub(chance.in_range(0..30))..first + chance.in_range(1..60);
    let bytes = from.audit_segment(range).await.unwrap().to_bytes();
    to.fill_audit(Segment::from_bytes(&bytes).unwrap()).await.unwrap();
}

/// Writes a checkpoint to both nodes; each deletes history up to its own limit.
async fn save(business: &mut Business, nodes: [(&Node, KeptFrom); 2]) {
    business.work();
    let mut checkpoint = business.checkpoint();
    for (node, from) in nodes {
        checkpoint.changes.kept_from = from;
        node.state.write(checkpoint.clone()).await.unwrap();
    }
}

async fn heals(seed: u64) {
    let chance = Chance::new(seed);
    let (node, behind) = (Node::fresh(seed).await, Node::fresh(seed + 1_000).await);
    let mut business = Business::found(&chance);
    let forever = KeptFrom::default();
    for round in 0..chance.in_range(1..4) {
        if round > 0 || chance.one_in(2) {
            (0..chance.in_range(10..60)).for_each(|_| business.work());
            save(&mut business, [(&node, forever), (&behind, forever)]).await;
        }
        business.work_and_save(chance.in_range(10..60), &node.state).await;
        behind.follow(&node).await;
    }
    let has = history_of(&behind.state).await.audit.len() as u64;
    assert_eq!(behind.state.audit_missing(), business.ledger.audit_size() - has);
    assert!(behind.state.audit_missing() > 0);

    let mut from = forever;
    if chance.one_in(2) {
        from.sessions = moment(&business.history, chance.in_range(10..90));
    }
    while behind.state.audit_missing() > 0 {
        fill_some(&node.state, &behind.state, &chance).await;
        let either = || if chance.one_in(3) { from } else { forever };
        save(&mut business, [(&node, either()), (&behind, either())]).await;
    }
    if from == forever {
        check(&behind.state, &business.history, 20..200, 50).await;
    }
    drop_all(&mut business, &behind.state, from).await;
    let found = history_of(&behind.state).await.audit;
    let left = kept(&business.history, from).audit;
    assert!(
        left.iter().all(|record| found.contains(record)),
        "seed {seed}: deleted too early"
    );

    business.work_and_save(60, &behind.state).await;
    from.sessions = moment(&business.history, 99);
    drop_all(&mut business, &behind.state, from).await;
    check(&behind.state, &kept(&business.history, from), 0..u64::MAX, usize::MAX).await;
    let size = business.ledger.audit_size();
    assert_eq!(root_of(&behind.state, size).await, business.ledger.audit_root());
}

#[test]
fn gaps_are_filled_in_any_order_while_both_nodes_write_and_delete() {
    (0..24).for_each(|seed| simulate(heals(seed)));
}

//! Finds the licenses whose seats or entitlements changed with their plan.

use licensing::audit::{AuditEvent, AuditLeaf, LeafV1, Topic};
use licensing::catalogue::{License, LicenseStatus, PlanTerms};
use licensing::command::{Command, CreatePlan, UpdatePlan};
use licensing::id::{LicenseId, PlanId};
use licensing::seats::SeatLimit;
use storage::checkpoint::Order;
use usher_node::outbox::Worker;

/// The number of licenses that are read together.
const CHUNK: usize = 1_000;

/// How many of a plan's earlier changes are searched for its former terms.
const CHANGES_MAX: usize = 100;

/// The licenses that an audit record changed through their plan.
pub(super) async fn changed_licenses(worker: &Worker, leaf: &LeafV1) -> Vec<LicenseId> {
    let AuditEvent::Changed {
        command: Command::UpdatePlan(UpdatePlan {
            id, terms: Some(new), ..
        }),
    } = &leaf.event
    else {
        return Vec::new();
    };
    let old = terms_before(worker, *id, leaf.index).await;
    let is_changed = |license: &License| {
        let existed = license.created_at <= leaf.at && !matches!(license.status, LicenseStatus::Revoked { .. });
        license.plan == *id && existed && old.as_ref().is_none_or(|old| differs(license, old, new))
    };
    let (mut changed, mut last) = (Vec::new(), None);
    loop {
        worker.cluster.ledger(|ledger| {
            for license in ledger.licenses(last.take()).take(CHUNK) {
                changed.extend(is_changed(license).then_some(license.id));
                last = Some(license.id);
            }
        });
        if last.is_none() {
            return changed;
        }
        tokio::task::yield_now().await;
    }
}

/// A plan's terms before a record; `None` if this node cannot find them. An event too many is harmless.
async fn terms_before(worker: &Worker, plan: PlanId, index: u64) -> Option<PlanTerms> {
    let history = worker.cluster.history();
    let records = history.audit_about(vec![Topic::Plan(plan)], 0..index, Order::NewestFirst, CHANGES_MAX);
    records.await.ok()?.into_iter().find_map(|record| {
        match AuditLeaf::decode(&record.leaf).ok()?.into_parts().0.event {
            AuditEvent::Changed {
                command:
                    Command::CreatePlan(CreatePlan { terms, .. })
                    | Command::UpdatePlan(UpdatePlan { terms: Some(terms), .. }),
            } => Some(terms),
            _ => None,
        }
    })
}

fn differs(license: &License, old: &PlanTerms, new: &PlanTerms) -> bool {
    let seats = |plan| SeatLimit::new(plan, license.seats, 0).seats();
    let mut names = old.entitlements.keys().chain(new.entitlements.keys());
    seats(old) != seats(new)
        || names.any(|name| {
            !license.entitlements.contains_key(name) && old.entitlements.get(name) != new.entitlements.get(name)
        })
}

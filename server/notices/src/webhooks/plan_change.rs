//! Finds the licenses whose seats, units or entitlements changed because their plan changed.

use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf, LeafV1, Topic};
use ledger::catalogue::{CreatePlan, License, LicenseStatus, PlanTerms, SeatLimit, UpdatePlan};
use ledger::command::Command;
use ledger::id::{LicenseId, PlanId};
use ledger::sharing::Counts;
use storage::checkpoint::Order;
use usher_licenses::licenses::unused::is_unused;
use usher_node::outbox::Worker;

/// The number of licenses that are read together.
const CHUNK: usize = 1_000;

/// How many of a plan's earlier changes are searched for its former terms.
const CHANGES_MAX: usize = 100;

/// The licenses that an audit record changed through their plan.
pub(super) async fn changed_licenses(worker: &Worker, leaf: &LeafV1) -> Vec<LicenseId> {
    match &leaf.event {
        AuditEvent::Changed {
            command: Command::UpdatePlan(UpdatePlan {
                id, terms: Some(new), ..
            }),
        } => {
            let old = earlier(worker, *id, leaf.index, terms).await;
            licenses(worker, *id, leaf, |_, license| {
                old.as_ref().is_none_or(|old| differs(license, old, new))
            })
            .await
        }
        AuditEvent::Changed {
            command: command @ Command::SetPlanUnits(set),
        } => {
            let old = earlier(worker, set.plan.id(), leaf.index, amounts)
                .await
                .unwrap_or_default();
            let new = amounts(command).unwrap_or_default();
            let is_changed = |ledger: &Ledger, license: &License| {
                let own = ledger.current_units(license.id).own;
                let of = |plan: &Counts, name| plan.get(name).map(|amount| *own.get(name).unwrap_or(amount));
                old.keys()
                    .chain(new.keys())
                    .any(|name| of(&old, name) != of(&new, name))
            };
            licenses(worker, set.plan.id(), leaf, is_changed).await
        }
        _ => Vec::new(),
    }
}

/// Returns the licenses that had this plan at the time of a record, and for which `is_changed` holds.
async fn licenses(
    worker: &Worker,
    plan: PlanId,
    leaf: &LeafV1,
    is_changed: impl Fn(&Ledger, &License) -> bool,
) -> Vec<LicenseId> {
    let is_changed = |ledger: &Ledger, license: &License| {
        let existed = license.created_at <= leaf.at && !matches!(license.status, LicenseStatus::Revoked { .. });
        license.plan == plan && existed && !is_unused(ledger, license.id) && is_changed(ledger, license)
    };
    let (mut changed, mut last) = (Vec::new(), None);
    loop {
        worker.cluster.ledger(|ledger| {
            for license in ledger.licenses(last.take()).take(CHUNK) {
                changed.extend(is_changed(ledger, license).then_some(license.id));
                last = Some(license.id);
            }
        });
        if last.is_none() {
            return changed;
        }
        tokio::task::yield_now().await;
    }
}

/// Applies `read` to a plan's last change before the record `index`. Returns `None` if this node has no such change.
/// The caller may then send an unnecessary event, which is harmless.
async fn earlier<T>(worker: &Worker, plan: PlanId, index: u64, read: fn(&Command) -> Option<T>) -> Option<T> {
    let history = worker.cluster.history();
    let records = history.audit_about(vec![Topic::Plan(plan)], 0..index, Order::NewestFirst, CHANGES_MAX);
    records.await.ok()?.into_iter().find_map(|record| {
        match AuditLeaf::decode(&record.leaf).ok()?.into_parts().0.event {
            AuditEvent::Changed { command } => read(&command),
            _ => None,
        }
    })
}

fn terms(command: &Command) -> Option<PlanTerms> {
    match command {
        Command::CreatePlan(CreatePlan { terms, .. }) | Command::UpdatePlan(UpdatePlan { terms: Some(terms), .. }) => {
            Some(terms.clone())
        }
        _ => None,
    }
}

fn amounts(command: &Command) -> Option<Counts> {
    let Command::SetPlanUnits(set) = command else {
        return None;
    };
    Some(
        set.units
            .units
            .iter()
            .map(|(name, unit)| (name.clone(), unit.amount))
            .collect(),
    )
}

fn differs(license: &License, old: &PlanTerms, new: &PlanTerms) -> bool {
    let seats = |plan| SeatLimit::new(plan, license.seats, 0).seats();
    let mut names = old.entitlements.keys().chain(new.entitlements.keys());
    seats(old) != seats(new)
        || names.any(|name| {
            !license.entitlements.contains_key(name) && old.entitlements.get(name) != new.entitlements.get(name)
        })
}

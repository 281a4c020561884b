//! The seats that a site had in each hour, with which its report compares that hour's peak.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::command::Command;
use ledger::id::{LicenseId, PlanId};
use ledger::time::At;
use trust::{GrantedAddition, GrantedLicense};
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_node::signer::seconds;

use crate::history::period_records::scan_changes;
use crate::history::sharing::plan;

/// The seats of the plans that some pools had, from each change on.
pub struct GrantedSeats(pub(super) BTreeMap<At, u32>);

impl GrantedSeats {
    /// The most seats between two times. So a reduction counts from the next hour, and more seats from their arrival.
    pub(super) fn most(&self, from: At, to: At) -> Option<u32> {
        let at_start = self.0.range(..=from).next_back();
        self.0.range(from..=to).chain(at_start).map(|(_, seats)| *seats).max()
    }
}

/// For a vendor of cluster version 5: the seats beyond those of `license` that its pools have or had since `from`.
///
/// Its reports can only say that seats ended. So each hour gets the most seats that the pools had then or later.
pub fn additions(GrantedSeats(history): &GrantedSeats, license: &GrantedLicense, from: At) -> Vec<GrantedAddition> {
    let changes = history.values().zip(history.keys().skip(1));
    let mut until: Vec<_> = changes
        .filter(|(_, end)| **end > from)
        .map(|(seats, end)| (seconds(*end), *seats))
        .collect();
    until.extend(license.additions.iter().map(|addition| {
        let lasting = license
            .additions
            .iter()
            .filter(|it| it.expires_at >= addition.expires_at);
        let seats = lasting.map(|it| it.seats).fold(license.seats, u32::saturating_add);
        (addition.expires_at, seats)
    }));
    until.sort_unstable();
    let (mut most, mut additions) = (license.seats, Vec::new());
    for (expires_at, seats) in until.into_iter().rev() {
        if seats > most {
            additions.push(GrantedAddition {
                expires_at,
                seats: seats - std::mem::replace(&mut most, seats),
                units: BTreeMap::new(),
                is_purchase: false,
            });
        }
    }
    additions
}

pub async fn read(api: &Api, pools: &[LicenseId]) -> Result<GrantedSeats, ApiError> {
    let size = api.cluster().ledger(Ledger::audit_size);
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let mut topics: Vec<Topic> = pools.iter().copied().map(Topic::License).collect();
    let mut plans = BTreeSet::new();
    let find_plans = |_, leaf: &LeafV1| {
        if let AuditEvent::Changed { command } = &leaf.event {
            plans.extend(plan(command));
        }
    };
    scan_changes(file, topics.clone(), size, find_plans).await?;
    topics.extend(plans.into_iter().map(Topic::Plan));

    let (mut seats, mut plan_of) = (BTreeMap::<PlanId, u32>::new(), BTreeMap::new());
    let mut history = BTreeMap::new();
    let follow = |_, leaf: &LeafV1| {
        let AuditEvent::Changed { command } = &leaf.event else {
            return;
        };
        match command {
            Command::CreatePlan(it) => seats.extend([(it.id, it.terms.seats)]),
            Command::UpdatePlan(it) => seats.extend(it.terms.as_ref().map(|terms| (it.id, terms.seats))),
            Command::CreateLicense(it) => plan_of.extend([(it.id, it.plan)]),
            Command::UpdateLicense(it) => plan_of.extend(it.plan.map(|plan| (it.id, plan))),
            _ => return,
        }
        let plans: BTreeSet<_> = plan_of.values().collect();
        let all = plans.into_iter().filter_map(|plan| seats.get(plan).copied());
        // All changes of one grant have the same time, so the last one counts.
        history.insert(leaf.at, all.fold(0, u32::saturating_add));
    };
    scan_changes(file, topics, size, follow).await?;
    Ok(GrantedSeats(history))
}

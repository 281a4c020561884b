//! What a team loses by a change of seats or plan.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::catalogue::{Entitlement, HolderPolicy, License, Plan};
use ledger::id::{LicenseId, PlanId};
use ledger::seat::Session;
use serde::Serialize;
use usher_api::counting::{LicenseKind, UNLIMITED, units};
use usher_api::http::page::ROWS_PER_LOCK;
use utoipa::ToSchema;

use crate::terms::seats_of;

const HOLDERS_SHOWN: usize = 50;
const UNITS_SHOWN: usize = 20;

/// What a change would take away. No session is ended, and no assignment is deleted.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct ChangeLosses {
    /// The seats that the license would have.
    seats: u32,
    seats_in_use: u32,
    /// By how many seats the current use would exceed the new limit. No seat is granted until enough have been
    /// released.
    seats_over: u32,
    /// Up to 50 users or machines that would compete for the remaining seats.
    holders: Vec<String>,
    /// By how many seats the assignments of named seats would exceed the new limit.
    assigned_over: u32,
    /// The entitlements that the new plan lacks or reduces.
    entitlements: Vec<String>,
    /// Warnings for the buyer. They name the seats and up to 20 units that the new plan reduces, and any new
    /// requirements for applications.
    warnings: Vec<String>,
}

impl ChangeLosses {
    /// Calculates the losses. `chosen` is the new number of seats, or `None` if the price buys the whole plan.
    pub(super) fn of(ledger: &Ledger, id: LicenseId, plan: PlanId, chosen: Option<u32>) -> Option<Self> {
        let license = ledger.license(id)?;
        let (from, to) = (ledger.plan(license.plan)?, ledger.plan(plan)?);
        let (old, new) = (&from.terms, &to.terms);
        let lost = old
            .entitlements
            .iter()
            .filter(|(name, value)| match (value, new.entitlements.get(*name)) {
                _ if license.entitlements.contains_key(*name) => false,
                (Entitlement::Number(old), Some(Entitlement::Number(new))) => new < old,
                (_, new) => new.is_none(),
            });
        let seats_in_use = ledger.seats_in_use(id);
        let seats = chosen.unwrap_or(new.seats);
        let seats_over = seats_in_use.saturating_sub(seats.saturating_add(new.overage_max));
        let sessions = ledger
            .sessions_of(id, None)
            .take(if seats_over > 0 { ROWS_PER_LOCK } else { 0 });
        let holders: BTreeSet<_> = sessions.filter_map(|session| holder_name(ledger, session)).collect();
        Some(Self {
            seats,
            seats_in_use,
            seats_over,
            holders: holders.into_iter().take(HOLDERS_SHOWN).map(str::to_owned).collect(),
            assigned_over: ledger.assigned(id).saturating_sub(seats),
            entitlements: lost.map(|(name, _)| name.to_string()).collect(),
            warnings: new_needs(ledger, from, to)
                .chain(reductions(ledger, license, to, chosen.is_none().then_some(seats)))
                .collect(),
        })
    }

    /// Warns a buyer who adds seats, and gets fewer because those that staff gave lapse.
    pub(super) fn with_given_seats(mut self, ledger: &Ledger, id: LicenseId, adds_seats: bool) -> Self {
        let (before, after) = (ledger.license(id).map_or(0, |it| seats_of(ledger, it)), self.seats);
        if adds_seats && after < before {
            self.warnings.push(format!(
                "The seats that the vendor gave you end with this change. You have {before}, and will have {after}."
            ));
        }
        self
    }
}

fn holder_name<'a>(ledger: &'a Ledger, session: &'a Session) -> Option<&'a str> {
    let email = ledger.user_of(session.no).and_then(|user| user.email.as_deref());
    email.or_else(|| session.client.as_ref()?.hostname())
}

/// Describes what the new plan requires of applications that the old plan did not.
fn new_needs(ledger: &Ledger, old: &Plan, new: &Plan) -> impl Iterator<Item = String> {
    use HolderPolicy::{NamedUser, User, UserAndFingerprint};
    let of_people = match (old.terms.holder, new.terms.holder) {
        (NamedUser, _) | (User | UserAndFingerprint, User | UserAndFingerprint) => None,
        (_, NamedUser) => Some(
            "This plan has named seats. A person can start the application only after you have assigned them a seat, \
             and must sign in.",
        ),
        (_, User | UserAndFingerprint) => Some("With this plan, each person must sign in to start the application."),
        _ => None,
    };
    let needs_use = |plan: &Plan| {
        ledger
            .unit_terms(plan.id)
            .is_some_and(|terms| terms.default_use.is_none())
    };
    let of_units = (needs_use(new) && !needs_use(old))
        .then_some("This plan counts units. An application that does not say how many it needs cannot start.");
    of_people.into_iter().chain(of_units).map(str::to_owned)
}

/// Describes each amount that the new plan reduces. `seats` is the new plan's seat count, or `None` if the buyer
/// chooses the seats.
fn reductions(ledger: &Ledger, license: &License, new: &Plan, seats: Option<u32>) -> Vec<String> {
    let mut sentences = Vec::new();
    let before = seats_of(ledger, license);
    if let Some(after) = seats.filter(|after| *after < before) {
        let counted = LicenseKind::of_seats(ledger, license.plan).seats();
        sentences.push(match before {
            UNLIMITED.. => format!("You have unlimited {counted}, and will have {after}."),
            _ => format!("You have {before} {counted}, and will have {after}."),
        });
    }
    let old = ledger
        .unit_terms(license.plan)
        .into_iter()
        .flat_map(|terms| &terms.units);
    let reduced = old.filter_map(|(name, unit)| {
        let after = ledger.unit_terms(new.id).and_then(|terms| terms.units.get(name));
        let (before, after) = (unit.amount, after.map_or(0, |unit| unit.amount));
        (after < before).then(|| {
            format!(
                "Your plan has {}, and this one has {after}.",
                units(before.into(), name)
            )
        })
    });
    sentences.extend(reduced.take(UNITS_SHOWN));
    sentences
}

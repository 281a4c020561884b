//! The terms that a license should have according to its payments, and which plans can be sold.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Dates, License, LicenseSetting, PutLicense};
use ledger::document::LicenseChange;
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::sale::{Purchases, Reduction};
use ledger::time::At;
use ledger::write::Write;

use crate::wanted::Block;

/// The end of a license that never ends.
pub(crate) const ENDLESS: At = At::MAX;

/// The most seats that the ledger accepts.
pub(crate) const LICENSE_SEATS_MAX: u32 = Purchases::SEATS_MAX;

/// A special seat count: the license has the seats of its plan.
pub(crate) const PLAN_SEATS: u32 = u32::MAX;

pub(crate) fn own_seats(seats: u32) -> Option<u32> {
    (seats != PLAN_SEATS).then_some(seats)
}

/// The terms that a license should have according to its payments.
#[derive(Clone, Copy)]
pub(crate) struct PaidTerms {
    pub(crate) customer: CustomerId,
    pub(crate) plan: PlanId,
    pub(crate) seats: u32,
    /// The license's end. Zero if nothing is paid.
    pub(crate) end: At,
    /// The end of updates; `None` if the license gets all updates.
    pub(crate) updates_until: Option<At>,
    pub(crate) block: Option<Block>,
    /// Whether a dispute suspends the license, also if `block` is another one.
    pub(crate) is_disputed: bool,
    /// Whether a payment is disputed or was charged back, also if the license works.
    pub(crate) has_dispute: bool,
    /// The reduction that waits.
    pub(crate) next: Option<Reduction>,
}

pub(crate) fn same_product(ledger: &Ledger, one: PlanId, other: PlanId) -> bool {
    let product = |id| ledger.plan(id).map(|plan| plan.product);
    product(one) == product(other)
}

/// Whether a plan exists and can be sold. A trial without an account cannot be sold, because its key is public.
pub(crate) fn is_sellable(ledger: &Ledger, plan: PlanId) -> bool {
    ledger.plan(plan).is_some() && ledger.activation_terms(plan).is_none_or(|terms| terms.trial.is_none())
}

/// Whether billing may move a license between two plans. Only a person may change a license's kind of seat.
pub(crate) fn can_move(ledger: &Ledger, from: PlanId, to: PlanId) -> bool {
    let is_same_kind = ledger.activation_terms(from).is_some() == ledger.activation_terms(to).is_some();
    is_same_kind && same_product(ledger, from, to) && is_sellable(ledger, from) && is_sellable(ledger, to)
}

/// Whether a purchase may continue the license that it names. A missing license is accepted, because a restore may have
/// lost it.
pub(crate) fn can_continue(ledger: &Ledger, license: LicenseId, customer: CustomerId, plan: PlanId) -> bool {
    ledger.license(license).is_none_or(|license| {
        let is_revoked = license.is_revoked();
        license.customer == customer && can_move(ledger, license.plan, plan) && !is_revoked
    })
}

pub(crate) fn seats_of(ledger: &Ledger, license: &License) -> u32 {
    let of_plan = || Some(ledger.plan(license.plan)?.terms.seats);
    license.seats.or_else(of_plan).unwrap_or_default()
}

pub(crate) fn dates_with(updates_until: Option<At>) -> Option<LicenseSetting> {
    let dates = Dates {
        updates_until,
        ..Dates::default()
    };
    updates_until.map(|_| LicenseSetting::Dates(dates))
}

/// The change that creates a license with an end of updates.
pub(crate) fn create(license: CreateLicense, updates_until: Option<At>) -> LicenseChange {
    let (license, settings) = (Write::Create(license), Vec::from_iter(dates_with(updates_until)));
    PutLicense { license, settings }.into()
}

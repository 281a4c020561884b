//! What can be bought for a license without a subscription, and for how many packs it is charged.

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::id;
use ledger::sale::Statement;
use ledger::time::At;
use serde::Serialize;
use usher_api::counting::LicenseKind;
use usher_api::free_plan::sold_end;
use usher_api::http::id::{Id, PlanId};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::archive::is_archived;
use usher_licenses::licenses::dates::calendar_days;
use usher_node::documents;
use utoipa::ToSchema;

use super::bought;
use super::connection::conflict;
use super::early_renewal::is_recurring;
use super::used_allowance::{self, AllowanceChange};
use crate::offer::{Offer, OfferKind, SEATS_MAX};
use crate::one_time::order::whole_packs;
use crate::one_time::owned::renewed;
use crate::one_time::payment::Payment;
use crate::one_time::upgrades::Chain;
use crate::price::Price;
use crate::record::{LicenseSource, Sale};
use crate::terms::{LICENSE_SEATS_MAX, can_move, is_sellable, seats_of};

/// The maximum number of additional payments for one license. Each reconciliation reads all payments of the license.
const ADDITIONS_MAX: usize = 200;

/// What a renewal of updates would cost and give now.
#[derive(Serialize, ToSchema)]
pub(crate) struct UpdatesRenewal {
    /// How many times the renewal price is charged.
    pub(super) quantity: u32,
    updates_until: Timestamp,
    #[serde(skip)]
    pub(super) days: u32,
    /// The end of updates, if a person has set one that differs from the paid end.
    #[serde(skip)]
    pub(super) from: Option<At>,
}

/// A plan to which a license can be upgraded. The license keeps its key and its computers.
#[derive(Serialize, ToSchema)]
pub(crate) struct PlanUpgrade {
    plan_id: PlanId,
    plan_name: String,
    prices: Vec<Price>,
    /// How many times the price is charged.
    pub(super) quantity: u32,
    /// The seats that the upgrade adds, if the new plan has more. 10,000,000 means unlimited.
    pub(super) seats: u32,
    /// Whether the upgrade removes the end of updates, because the new plan includes all updates.
    pub(super) all_updates: bool,
    /// The meters that the license has before or after the upgrade.
    meters: Vec<AllowanceChange>,
}

/// Whether an upgrade can lead from one plan to another.
pub(super) fn can_upgrade(ledger: &Ledger, from: id::PlanId, to: id::PlanId) -> bool {
    from != to && can_move(ledger, from, to) && LicenseKind::of(ledger, from) == LicenseKind::of(ledger, to)
}

/// Whether something is for sale for a license as soon as its first use has set its end or its end of updates.
pub(super) fn waits_for_first_use(ledger: &Ledger, id: id::LicenseId) -> bool {
    let Some(it) = Extensible::working(ledger, id).filter(|_| ledger.is_unused(id)) else {
        return false;
    };
    let has_extras = || it.can_add_seats() || it.offer.renewal_days().is_some() || !it.upgrades().is_empty();
    (ledger.waiting_updates(id).is_some() && has_extras())
        || (ledger.dates(id).waiting_term().is_some() && is_recurring(&it.offer))
}

/// Explains why an order is refused, if the license's first use would change that.
pub(super) fn check_used(ledger: &Ledger, id: id::LicenseId) -> Result<(), ApiError> {
    if waits_for_first_use(ledger, id) {
        return Err(conflict(
            "This license starts with its first use. Enter its key in the application, and then order again.",
        ));
    }
    Ok(())
}

/// A working license that was paid once, imported or made by hand.
pub(super) struct Extensible<'a> {
    ledger: &'a Ledger,
    license: &'a License,
    sale: Sale,
    /// The seats and the end of updates without what staff gave, if a one-time payment has bought anything.
    paid: Option<(u32, Option<At>)>,
    offer: Offer,
}

impl<'a> Extensible<'a> {
    pub(super) fn of(ledger: &'a Ledger, id: id::LicenseId) -> Option<Self> {
        // A purchase needs the end of updates, which the first use sets.
        Self::working(ledger, id).filter(|_| ledger.waiting_updates(id).is_none())
    }

    fn working(ledger: &'a Ledger, id: id::LicenseId) -> Option<Self> {
        let license = ledger.license(id).filter(|_| !ledger.is_redeemable(id))?;
        let sale = Sale::of(ledger, id).map_or_else(|| Sale::new(id, LicenseSource::Manual), |sale| sale.value);
        let is_owned = match sale.source() {
            LicenseSource::OneTime => Payment::of_license(ledger, id)?.is_valid(),
            LicenseSource::Manual => is_sellable(ledger, license.plan),
            LicenseSource::Free | LicenseSource::Trial | LicenseSource::Subscription => false,
        };
        let has_ended = sold_end(ledger, license).is_some_and(|end| end <= ledger.at());
        let works = license.status == LicenseStatus::Active && !has_ended && !ledger.is_at_site(id);
        (works && is_owned && sale.additions.len() < ADDITIONS_MAX).then(|| Self {
            ledger,
            license,
            paid: sale.paid(ledger),
            sale,
            offer: Offer::for_owners(ledger, license.plan),
        })
    }

    pub(super) const fn plan(&self) -> id::PlanId {
        self.license.plan
    }

    /// For a license that was not bought through usher, returns how many packs it had before its first order. Otherwise
    /// returns `None`.
    pub(super) fn base_packs(&self) -> Option<u32> {
        let seats = seats_of(self.ledger, self.license);
        // A license with unlimited seats counts as one pack, because it was not paid for by the seat.
        let first = || {
            if seats < LICENSE_SEATS_MAX {
                whole_packs(self.ledger, seats, self.license.plan)
            } else {
                1
            }
        };
        (self.sale.purchase.is_none()).then(|| self.sale.base.map_or_else(first, |base| base.packs))
    }

    /// Returns the number of packs that were bought. Seats that were added by hand and edits of the plan do not change
    /// it.
    fn packs(&self) -> u32 {
        // Unlimited seats are one pack, whatever the license had before.
        let given = seats_of(self.ledger, self.license).min(self.offer.pack(self.ledger));
        if self.paid.unwrap_or_default().0.max(given) >= LICENSE_SEATS_MAX {
            return 1;
        }
        let ids = self.sale.purchase.iter().chain(&self.sale.additions);
        let payments = ids.filter_map(|id| Payment::of(self.ledger, id));
        payments
            .filter(|payment| payment.value.is_valid())
            .map(|payment| payment.value.order.added_packs(self.ledger))
            .chain(self.base_packs())
            .fold(0, u32::saturating_add)
            .clamp(1, SEATS_MAX)
    }

    /// Returns the id of the payment that determines the license's plan: the last upgrade, or else the purchase.
    pub(super) fn last_step(&self) -> Option<String> {
        let additions = Payment::added_to(self.ledger, &self.sale);
        let purchase = Payment::of_license(self.ledger, self.license.id);
        let chain = Chain::of(purchase.as_ref(), &additions);
        let upgrade = chain.counted.last().map(|upgrade| &upgrade.id);
        upgrade.or(self.sale.purchase.as_ref()).cloned()
    }

    /// The most seats that can be added.
    pub(super) fn seats_addable(&self) -> u32 {
        self.offer.seats_max.saturating_sub(seats_of(self.ledger, self.license))
    }

    pub(super) fn can_add_seats(&self) -> bool {
        self.offer.kind == OfferKind::OneTime && self.seats_addable() >= self.offer.pack(self.ledger)
    }

    pub(super) fn renewal(&self) -> Option<UpdatesRenewal> {
        let (count, set) = (
            self.offer.renewal_days()?,
            self.ledger.dates(self.license.id).updates_until?,
        );
        let paid = self.paid.map_or(Some(set), |(_, until)| until)?;
        let (until, now) = (set.max(paid), self.ledger.at());
        // A license that ends before its updates gains nothing from more.
        if self.license.expires_at.is_some_and(|end| end <= until) {
            return None;
        }
        let days = calendar_days(until.max(now), count);
        Some(UpdatesRenewal {
            quantity: self.packs(),
            updates_until: Timestamp(renewed(until, now, days)),
            days,
            from: (set != paid).then_some(set),
        })
    }

    pub(super) fn upgrade(&self, offer: &Offer) -> Option<PlanUpgrade> {
        let (ledger, prices) = (self.ledger, offer.upgrade_prices(self.license.plan));
        if prices.is_empty() || is_archived(ledger, offer.plan) || !can_upgrade(ledger, self.license.plan, offer.plan) {
            return None;
        }
        let pack = offer.pack(ledger);
        let present = (
            seats_of(ledger, self.license),
            ledger.dates(self.license.id).updates_until,
        );
        let (owned, updates_until) = self.paid.unwrap_or(present);
        let (quantity, seats) = if pack >= LICENSE_SEATS_MAX {
            (1, LICENSE_SEATS_MAX)
        } else {
            let quantity = self.packs();
            let total = quantity.saturating_mul(pack);
            // One pack can always be bought, even if it exceeds the offer's maximum. The same rule applies to a new
            // license.
            if total > offer.seats_max.max(pack).max(owned) {
                return None;
            }
            (quantity, total.saturating_sub(owned))
        };
        let (plan, own_seats) = bought::preview(ledger, self.license.id, |present| {
            let mut purchases = present.purchases.as_deref().copied().unwrap_or_default();
            (purchases.plan, purchases.seats) = (Some(offer.plan), (purchases.seats + seats).min(LICENSE_SEATS_MAX));
            vec![
                Statement::Purchases(purchases),
                Statement::UpgradedFrom(self.license.plan),
            ]
        })?;
        Some(PlanUpgrade {
            plan_id: Id(offer.plan),
            plan_name: ledger.plan(offer.plan)?.name.to_string(),
            prices,
            quantity,
            seats,
            all_updates: updates_until.is_some() && offer.clone().with_plan(ledger).updates_days.is_none(),
            meters: used_allowance::changes(ledger, self.license.id, plan, own_seats),
        })
    }

    /// Returns the available upgrades, in the order in which the shop lists offers.
    pub(super) fn upgrades(&self) -> Vec<PlanUpgrade> {
        let mut offers: Vec<_> = documents::all::<Offer>(self.ledger).map(|offer| offer.value).collect();
        offers.sort_by_key(|offer| (offer.position, offer.prices.first().map(|price| price.unit_amount)));
        offers.iter().filter_map(|offer| self.upgrade(offer)).collect()
    }
}

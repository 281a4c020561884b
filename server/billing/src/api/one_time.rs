//! Orders that are paid once: a license, more seats for it, a renewal of its updates, an upgrade, or top-ups.

use ledger::Ledger;
use ledger::id::{CustomerId, LicenseId};
use ledger::outcome::Kind;
use usher_api::http::id::Id;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_licenses::licenses::dates::calendar_days;

use super::connection::conflict;
use super::license::check_kept;
use super::owner::{Extensible, check_used};
use super::purchase_body::NewPurchase;
use super::top_ups;
use crate::offer::Offer;
use crate::one_time::order::{Buys, Order};

/// Validates an order. Returns the order and the quantity to charge.
pub(super) fn order(
    ledger: &Ledger,
    offer: &Offer,
    customer: CustomerId,
    request: &NewPurchase,
) -> Result<(Order, u32), ApiError> {
    let (pack, license) = (offer.pack(ledger), request.license_id.map(|Id(id)| id));
    let mut order = Order {
        buys: request.buys,
        customer,
        plan: offer.plan,
        seats: 0,
        updates_days: None,
        updates_from: None,
        license,
        replaces: None,
        packs: None,
        base_packs: None,
        from_plan: None,
        all_updates: false,
        builds_on: None,
        top_up: None,
    };
    if request.seats.is_some() && matches!(request.buys, Buys::Updates | Buys::Upgrade) {
        return Err(ApiError::field(
            "seats",
            "a renewal or an upgrade covers all seats; leave it out",
        ));
    }
    match request.buys {
        Buys::TopUp if request.seats.is_some() => {
            return Err(ApiError::field(
                "seats",
                "a top-up is for the whole license; leave it out",
            ));
        }
        Buys::TopUp => {
            let (top_up, quantity) = top_ups::ordered(ledger, own_license(ledger, &order)?, request)?;
            order.top_up = Some(top_up);
            return Ok((order, quantity));
        }
        Buys::License => {
            let fewest = offer.seats_min.next_multiple_of(pack);
            order.seats = in_packs(request.seats, pack, fewest, offer.seats_max.max(fewest))?;
            order.updates_days = offer.updates_days.map(|days| calendar_days(ledger.at(), days));
            if let Some(id) = license {
                order.replaces = check_kept(ledger, id, customer, offer.plan)?;
            }
        }
        Buys::Seats => {
            let owned = extensible(ledger, &mut order)?;
            if !owned.can_add_seats() {
                return Err(conflict(
                    "This license has the most seats that can be bought. For more, ask the vendor.",
                ));
            }
            order.seats = in_packs(request.seats, pack, pack, owned.seats_addable())?;
        }
        Buys::Updates => {
            let owned = extensible(ledger, &mut order)?;
            let detail = "The updates of this license do not end, or their renewal is not for sale.";
            let renewal = owned.renewal().ok_or_else(|| conflict(detail))?;
            (order.updates_days, order.updates_from) = (Some(renewal.days), renewal.from);
            return Ok((order, renewal.quantity));
        }
        Buys::Upgrade => {
            let owned = extensible(ledger, &mut order)?;
            let detail = "No upgrade is offered from the license's plan to the chosen plan, or none for this number of \
                seats. Ask the vendor.";
            let upgrade = owned.upgrade(offer).ok_or_else(|| conflict(detail))?;
            (order.seats, order.from_plan) = (upgrade.seats, Some(owned.plan()));
            order.packs = Some(upgrade.quantity);
            // This is set even if the license already has unlimited updates, because the upgrade that added them may be
            // refunded.
            order.all_updates = offer.clone().with_plan(ledger).updates_days.is_none();
            return Ok((order, upgrade.quantity));
        }
    }
    let quantity = order.seats / pack;
    order.packs = Some(quantity);
    Ok((order, quantity))
}

/// Returns the license that an order adds to, if it is the buyer's and has the order's plan.
fn own_license(ledger: &Ledger, order: &Order) -> Result<LicenseId, ApiError> {
    let id = order
        .license
        .ok_or_else(|| ApiError::field("license_id", "missing; name the license that this is for"))?;
    let license = ledger
        .license(id)
        .filter(|license| license.customer == order.customer && !ledger.is_redeemable(id));
    if license.ok_or_else(|| not_found(Kind::License))?.plan != order.plan && order.buys != Buys::Upgrade {
        return Err(ApiError::field("plan_id", "expected the plan of the license"));
    }
    Ok(id)
}

/// Returns the license whose terms an order changes. Records in the order the license's base packs and the payment that
/// the order builds on.
fn extensible<'a>(ledger: &'a Ledger, order: &mut Order) -> Result<Extensible<'a>, ApiError> {
    let id = own_license(ledger, order)?;
    let detail = "This can be bought only for a working license that is not free, and has no subscription or site. Ask the vendor.";
    let Some(owned) = Extensible::of(ledger, id) else {
        return check_used(ledger, id).and(Err(conflict(detail)));
    };
    order.base_packs = owned.base_packs();
    order.builds_on = owned.last_step();
    Ok(owned)
}

fn in_packs(seats: Option<u32>, pack: u32, fewest: u32, most: u32) -> Result<u32, ApiError> {
    let seats = seats.unwrap_or(fewest);
    if (fewest..=most).contains(&seats) && seats.next_multiple_of(pack) == seats {
        return Ok(seats);
    }
    let problem = format!("expected a multiple of {pack} from {fewest} to {}", most / pack * pack);
    Err(ApiError::field("seats", problem))
}

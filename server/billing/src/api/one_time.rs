//! Orders that are paid once: a license, more seats for it, or a renewal of its updates.

use jiff::tz::TimeZone;
use licensing::catalogue::{License, LicenseStatus};
use licensing::id::{CustomerId, LicenseId};
use licensing::ledger::Ledger;
use licensing::outcome::Kind;
use licensing::time::At;
use serde::Serialize;
use usher_api::http::id::Id;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::time::Timestamp;
use usher_api::time_zone;
use utoipa::ToSchema;

use super::connection::conflict;
use super::purchase_body::NewPurchase;
use super::purchases::check_kept;
use crate::offer::{Offer, OfferKind, SEATS_MAX};
use crate::one_time::order::{Buys, Order};
use crate::one_time::owned::renewed;
use crate::one_time::payment::Payment;
use crate::record::Sale;
use crate::terms::seats_of;

/// Each reconciliation reads all payments of its license.
const ADDITIONS_MAX: usize = 200;

/// What a renewal of updates would cost and give now.
#[derive(Serialize, ToSchema)]
pub(crate) struct UpdatesRenewal {
    /// How many times the renewal price is charged.
    quantity: u32,
    updates_until: Timestamp,
    #[serde(skip)]
    days: u32,
}

/// The days of an offer from a time on. An offer of whole years ends on the same date, also across a leap day.
fn calendar_days(from: At, days: u32) -> u32 {
    let first = time_zone::day(from, &TimeZone::UTC);
    let by_calendar = || {
        let years = jiff::Span::new().try_years(days / 365).ok()?;
        u32::try_from(first.until(first.checked_add(years).ok()?).ok()?.get_days()).ok()
    };
    days.is_multiple_of(365).then(by_calendar).flatten().unwrap_or(days)
}

/// A license for which seats and updates can be bought.
pub(super) struct Extensible<'a> {
    ledger: &'a Ledger,
    license: &'a License,
    sale: Sale,
    offer: Offer,
}

impl<'a> Extensible<'a> {
    pub(super) fn of(ledger: &'a Ledger, id: LicenseId) -> Option<Self> {
        let (license, sale) = (ledger.license(id)?, Sale::of(ledger, id)?.value);
        let offer = Offer::of(ledger, license.plan);
        let works = license.status == LicenseStatus::Active && license.expires_at.is_none_or(|end| end > ledger.at());
        let is_paid = Payment::of_license(ledger, id)?.is_valid();
        (works && is_paid && offer.kind == OfferKind::OneTime && sale.additions.len() < ADDITIONS_MAX).then_some(Self {
            ledger,
            license,
            sale,
            offer,
        })
    }

    /// The most seats that can be added.
    fn room(&self) -> u32 {
        self.offer.seats_max.saturating_sub(seats_of(self.ledger, self.license))
    }

    pub(super) fn can_add_seats(&self) -> bool {
        self.room() >= self.offer.pack(self.ledger)
    }

    pub(super) fn renewal(&self) -> Option<UpdatesRenewal> {
        let count = self.offer.renewal_days()?;
        let (set, paid) = (
            self.ledger.dates(self.license.id).updates_until?,
            self.sale.updates_until?,
        );
        let packs = seats_of(self.ledger, self.license).div_ceil(self.offer.pack(self.ledger));
        let (until, now) = (set.max(paid), self.ledger.at());
        let days = calendar_days(until.max(now), count);
        Some(UpdatesRenewal {
            quantity: packs.clamp(1, SEATS_MAX),
            updates_until: Timestamp(renewed(until, now, days)),
            days,
        })
    }
}

/// The checked order, and how many times its price is charged.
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
    };
    match request.buys {
        Buys::License => {
            let fewest = offer.seats_min.next_multiple_of(pack);
            order.seats = in_packs(request.seats, pack, fewest, offer.seats_max.max(fewest))?;
            order.updates_days = offer.updates_days.map(|days| calendar_days(ledger.at(), days));
            if let Some(id) = license {
                order.replaces = check_kept(ledger, id, customer, offer.plan)?;
            }
        }
        Buys::Seats => {
            let owned = extensible(ledger, &order)?;
            if !owned.can_add_seats() {
                return Err(conflict(
                    "This license has the most seats that can be bought. For more, ask the vendor.",
                ));
            }
            order.seats = in_packs(request.seats, pack, pack, owned.room())?;
        }
        Buys::Updates => {
            if request.seats.is_some() {
                return Err(ApiError::field("seats", "a renewal covers all seats; leave it out"));
            }
            let owned = extensible(ledger, &order)?;
            let detail = "The updates of this license do not end, or their renewal is not for sale.";
            let renewal = owned.renewal().ok_or_else(|| conflict(detail))?;
            let set = ledger.dates(owned.license.id).updates_until;
            order.updates_days = Some(renewal.days);
            order.updates_from = set.filter(|_| set != owned.sale.updates_until);
            return Ok((order, renewal.quantity));
        }
    }
    let quantity = order.seats / pack;
    Ok((order, quantity))
}

fn extensible<'a>(ledger: &'a Ledger, order: &Order) -> Result<Extensible<'a>, ApiError> {
    let id = order
        .license
        .ok_or_else(|| ApiError::field("license_id", "missing; name the license that gets the seats or updates"))?;
    let license = ledger.license(id).filter(|license| license.customer == order.customer);
    if license.ok_or_else(|| not_found(Kind::License))?.plan != order.plan {
        return Err(ApiError::field("plan_id", "expected the plan of the license"));
    }
    let detail = "Seats and updates can be bought only for a working license that was paid once. Ask the vendor.";
    Extensible::of(ledger, id).ok_or_else(|| conflict(detail))
}

fn in_packs(seats: Option<u32>, pack: u32, fewest: u32, most: u32) -> Result<u32, ApiError> {
    let seats = seats.unwrap_or(fewest);
    if (fewest..=most).contains(&seats) && seats.next_multiple_of(pack) == seats {
        return Ok(seats);
    }
    let problem = format!("expected a multiple of {pack} from {fewest} to {}", most / pack * pack);
    Err(ApiError::field("seats", problem))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_years_of_updates_end_on_the_same_date() {
        let from = |day| usher_api::http::time::day_begins(day).unwrap();
        let days = [
            ("2026-12-29", 365),
            ("2027-12-29", 365),
            ("2026-12-29", 730),
            ("2027-12-29", 90),
        ];
        assert_eq!(
            days.map(|(day, days)| calendar_days(from(day), days)),
            [365, 366, 731, 90]
        );
    }
}

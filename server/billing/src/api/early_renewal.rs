//! The renewal of a prepaid term before its end. The subscription starts now, and its first payment is due at that
//! end, so no time is lost or paid twice. Until then nothing is charged, so the plan and the seats must stay the same.

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::time::At;
use usher_api::http::problem::ApiError;

use crate::manual::is_manual;
use crate::offer::{Offer, OfferKind};
use crate::price::Price;
use crate::record::Record;
use crate::terms::seats_of;
use crate::wanted::State;

/// A license whose term is running: that of a batch, or time that was paid after a subscription had ended. Other
/// licenses that were not sold here may still be billed elsewhere. After an ordinary cancellation a refund often follows,
/// and no refund ends a term.
pub(super) struct RunningTerm {
    offer: Offer,
    seats: u32,
    plan_seats: u32,
    now: At,
    end: At,
}

pub(super) const fn is_recurring(offer: &Offer) -> bool {
    matches!(offer.kind, OfferKind::Subscription | OfferKind::Invoice)
}

impl RunningTerm {
    pub(super) fn of(ledger: &Ledger, id: LicenseId) -> Option<Self> {
        let license = ledger.license(id)?;
        let end = match Record::of_license(ledger, id) {
            Some(old) => {
                let mut ended = old.history.iter().filter(|(_, it)| it.state == State::Ended);
                let is_paid_late = ended.any(|(_, it)| it.usable_until < old.paid_until);
                (old.paid_until).filter(|_| old.standing.state == State::Ended && is_paid_late)
            }
            None => (license.expires_at).filter(|_| ledger.first_use(id).is_some() && is_manual(ledger, id)),
        };
        let end = end.filter(|end| *end > ledger.at())?;
        let is_open = license.status == LicenseStatus::Active && !ledger.is_redeemable(id);
        let offer = Some(Offer::of(ledger, license.plan)).filter(|offer| is_open && is_recurring(offer))?;
        Some(Self {
            offer,
            seats: seats_of(ledger, license),
            plan_seats: ledger.plan(license.plan)?.terms.seats,
            now: ledger.at(),
            end,
        })
    }

    /// The prices that can renew the license now.
    pub(super) fn prices(&self) -> Vec<Price> {
        let seats = self.seats.min(self.offer.seats_max).max(self.offer.seats_min);
        let fits = |price: &&Price| self.first_payment(price, seats).is_ok();
        self.offer.prices.iter().filter(fits).cloned().collect()
    }

    /// Checks an order, and returns when its first payment is due.
    pub(super) fn first_payment(&self, price: &Price, quantity: u32) -> Result<At, ApiError> {
        let seats = if price.whole_plan { self.plan_seats } else { quantity };
        if seats != self.seats || self.offer.prices.iter().all(|own| own.id != price.id) {
            let problem = "before its end, this license renews with its own plan and seats; change them afterwards";
            return Err(ApiError::field("license_id", problem));
        }
        // Stripe defers a first payment by less than one period.
        if price.period_end(self.now).is_none_or(|latest| latest <= self.end) {
            let problem =
                "the license runs for more than one period of this price; choose a longer one, or renew later";
            return Err(ApiError::field("price", problem));
        }
        Ok(self.end)
    }
}

//! What is for sale.

use licensing::document::Collection;
use licensing::id::{DocumentId, PlanId};
use licensing::ledger::Ledger;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Transaction, id_of};
use usher_people::sign_up::shop::OFFERS;
use utoipa::ToSchema;

use crate::stripe::objects;

/// The largest quantity that Stripe sells.
pub(crate) const SEATS_MAX: u32 = 999_999;

/// How a plan is sold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum OfferKind {
    NotForSale,
    Free,
    Trial,
    Subscription,
    Invoice,
}

/// A recurring price per seat at Stripe.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Price {
    /// Its id at Stripe.
    pub id: String,
    /// The ISO code in lower case.
    pub currency: String,
    /// The amount per seat and period, in the currency's smallest unit.
    pub unit_amount: i64,
    /// `day`, `week`, `month` or `year`.
    pub interval: String,
    /// The number of intervals in a period.
    pub interval_count: u32,
}

impl Price {
    /// `None` for prices that are one-time, tiered, metered or per package.
    pub(crate) fn of(price: &objects::Price) -> Option<Self> {
        let recurring = price.recurring.as_ref()?;
        let is_per_seat = recurring.usage_type == "licensed" && price.transform_quantity.is_none();
        Some(Self {
            id: price.id.clone(),
            currency: price.currency.clone(),
            unit_amount: price.unit_amount.filter(|_| is_per_seat)?,
            interval: recurring.interval.clone(),
            interval_count: recurring.interval_count,
        })
    }

    /// The amount for one period.
    pub(crate) fn times(&self, seats: u32) -> i64 {
        self.unit_amount.saturating_mul(seats.into())
    }

    /// The amount for twelve months.
    pub(crate) fn yearly(&self, seats: u32) -> i64 {
        let intervals = match &*self.interval {
            "day" => 365,
            "week" => 52,
            "month" => 12,
            _ => 1,
        };
        self.times(seats).saturating_mul(intervals) / i64::from(self.interval_count.max(1))
    }
}

/// The conditions on which a plan is sold.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Offer {
    pub(crate) plan: PlanId,
    /// How it is sold.
    pub(crate) kind: OfferKind,
    /// The prices from which a buyer chooses.
    pub(crate) prices: Vec<Price>,
    /// The length of a trial.
    pub(crate) trial_days: Option<u32>,
    /// The time to pay an invoice.
    pub(crate) days_until_due: Option<u32>,
    /// The fewest seats that can be bought.
    pub(crate) seats_min: u32,
    /// The most seats that can be bought.
    pub(crate) seats_max: u32,
    /// A sentence for buyers.
    pub(crate) description: Option<String>,
    /// What the plan includes, for buyers.
    pub(crate) features: Vec<String>,
    /// Its place among the offers, lowest first.
    pub(crate) position: u16,
}

impl Document for Offer {
    const COLLECTION: Collection = OFFERS;
}

impl Offer {
    pub(crate) const SEATS_MAX_DEFAULT: u32 = 1_000;

    /// Anyone with a confirmed address can order by invoice, and gets the seats before paying.
    pub(crate) const SEATS_ON_CREDIT_DEFAULT: u32 = 10;

    pub(crate) const fn id(plan: PlanId) -> DocumentId {
        DocumentId::from_bytes(*plan.as_bytes())
    }

    /// The offer of a plan. By default, it is not for sale.
    pub(crate) fn of(ledger: &Ledger, plan: PlanId) -> Self {
        let none = Self {
            plan,
            kind: OfferKind::NotForSale,
            prices: Vec::new(),
            trial_days: None,
            days_until_due: None,
            seats_min: 1,
            seats_max: Self::SEATS_MAX_DEFAULT,
            description: None,
            features: Vec::new(),
            position: 0,
        };
        documents::get(ledger, Self::id(plan)).map_or(none, |stored| stored.value)
    }

    /// Only what is for sale is stored.
    pub(crate) fn store(&self, ledger: &Ledger, transaction: &mut Transaction) {
        let old = documents::get::<Self>(ledger, Self::id(self.plan));
        if self.kind != OfferKind::NotForSale {
            transaction.put(Self::id(self.plan), old.map(|old| old.revision), self);
        } else if let Some(old) = old {
            transaction.delete(&old);
        }
    }

    pub(crate) fn price(&self, id: &str) -> Option<&Price> {
        self.prices.iter().find(|price| price.id == id)
    }
}

/// The plan that a price buys, stored under the price's id. It outlives the offer, because subscriptions keep their price.
#[derive(Debug, Serialize, Deserialize)]
pub struct Mapping {
    pub plan: PlanId,
}

impl Document for Mapping {
    const COLLECTION: Collection = Collection::named("price_plans");
}

/// The plan that a price buys.
pub(crate) fn plan_of(ledger: &Ledger, price: &str) -> Option<PlanId> {
    documents::get::<Mapping>(ledger, id_of(&[price])).map(|stored| stored.value.plan)
}

//! What is for sale.

use std::ops::Not;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, PlanId};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction, id_of};
use usher_people::sign_up::shop::OFFERS;
use utoipa::ToSchema;

use crate::price::Price;
use crate::settings::Settings;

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
    OneTime,
}

/// The conditions on which a plan is sold.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Offer {
    pub(crate) plan: PlanId,
    /// How the plan is sold.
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
    /// The offer's position in lists, lowest first.
    pub(crate) position: u16,
    /// The days of updates that a one-time purchase or a renewal buys; `None` for all updates. This field and the next
    /// exist since cluster version 3.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) updates_days: Option<u32>,
    /// The prices of a renewal of updates.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) renewal_prices: Vec<Price>,
    /// The prices of upgrades from other plans to this plan. Stored since cluster version 4.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) upgrades: Vec<Upgrade>,
    /// Whether the prices belong to Stripe's live mode. Stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) live: Option<bool>,
}

/// What the owner of another plan pays for each pack.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Upgrade {
    pub(crate) from: PlanId,
    pub(crate) price: Price,
}

/// The last one-time offer of a plan that was withdrawn from sale. The plan's owners can still buy seats and updates.
#[derive(Serialize, Deserialize)]
struct Retired(Offer);

impl Document for Retired {
    const COLLECTION: Collection = Collection::named("retired_offers");
}

impl Document for Offer {
    const COLLECTION: Collection = OFFERS;
}

impl Offer {
    pub(crate) const SEATS_MAX_DEFAULT: u32 = 1_000;

    /// The default maximum of seats in an order by invoice. It is low because anyone with a confirmed e-mail address
    /// can order by invoice, and gets the seats before paying.
    pub(crate) const SEATS_ON_CREDIT_DEFAULT: u32 = 10;

    pub(crate) const fn id(plan: PlanId) -> DocumentId {
        DocumentId::from_bytes(*plan.as_bytes())
    }

    /// Returns the offer of a plan. Without a stored offer, the plan is not for sale.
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
            updates_days: None,
            renewal_prices: Vec::new(),
            upgrades: Vec::new(),
            live: None,
        };
        documents::get::<Self>(ledger, Self::id(plan)).map_or(none, |stored| stored.value.with_plan(ledger))
    }

    /// Applies the plan's `updates_days`, which takes precedence over the offer's.
    pub(crate) fn with_plan(mut self, ledger: &Ledger) -> Self {
        if self.kind == OfferKind::OneTime {
            self.updates_days = ledger.plan_settings(self.plan).updates_days.or(self.updates_days);
        }
        self
    }

    /// Returns the offer under which a plan's owners buy more seats and updates, even after the plan was withdrawn from
    /// sale.
    pub(crate) fn for_owners(ledger: &Ledger, plan: PlanId) -> Self {
        documents::get(ledger, Self::id(plan)).map_or_else(
            || Self::of(ledger, plan),
            |Stored {
                 value: Retired(offer), ..
             }| offer.with_plan(ledger),
        )
    }

    /// Returns all current offers, and the retired offers that are open only to existing owners.
    pub(crate) fn with_retired(ledger: &Ledger) -> impl Iterator<Item = Self> + use<> {
        let retired = documents::all::<Retired>(ledger).map(|stored| stored.value.0);
        documents::all::<Self>(ledger).map(|stored| stored.value).chain(retired)
    }

    /// Stores the offer. An offer that is not for sale is deleted instead, and a withdrawn one-time offer is kept as
    /// `Retired`.
    pub(crate) fn store(&self, ledger: &Ledger, transaction: &mut Transaction) {
        let id = Self::id(self.plan);
        let (old, retired) = (
            documents::get::<Self>(ledger, id),
            documents::get::<Retired>(ledger, id),
        );
        if self.kind != OfferKind::NotForSale {
            transaction.put(id, old.map(|old| old.revision), self);
            if let Some(retired) = retired {
                transaction.delete(&retired);
            }
        } else if let Some(old) = old {
            transaction.delete(&old);
            if old.value.kind == OfferKind::OneTime {
                transaction.put(id, retired.map(|retired| retired.revision), &Retired(old.value));
            }
        }
    }

    /// Whether the prices were chosen before the vendor switched between test mode and live mode.
    pub(crate) fn is_of_other_mode(&self, settings: &Settings) -> bool {
        self.live == Some(!settings.live)
    }

    /// Before the mode changes: gives the present mode to the paid offers that an earlier release stored without one.
    pub(crate) fn record_mode(ledger: &Ledger, transaction: &mut Transaction, live: bool) {
        for mut offer in documents::all::<Self>(ledger) {
            let lacks_mode = offer.value.live.is_none() && !offer.value.prices.is_empty();
            if lacks_mode && !transaction.is_half_full() {
                offer.value.live = Some(live);
                transaction.update(&offer);
            }
        }
    }

    /// The prices of an upgrade from a plan.
    pub(crate) fn upgrade_prices(&self, from: PlanId) -> Vec<Price> {
        let own = self.upgrades.iter().filter(|upgrade| upgrade.from == from);
        own.map(|upgrade| upgrade.price.clone()).collect()
    }

    pub(crate) fn price(&self, id: &str) -> Option<&Price> {
        self.prices.iter().find(|price| price.id == id)
    }

    pub(crate) fn all_prices(&self) -> impl Iterator<Item = &Price> {
        let upgrades = self.upgrades.iter().map(|upgrade| &upgrade.price);
        self.prices.iter().chain(&self.renewal_prices).chain(upgrades)
    }

    /// The seats that a one-time price buys.
    pub(crate) fn pack(&self, ledger: &Ledger) -> u32 {
        ledger.plan(self.plan).map_or(1, |plan| plan.terms.seats.max(1))
    }

    /// The days that a renewal of updates buys, if one is for sale.
    pub(crate) fn renewal_days(&self) -> Option<u32> {
        self.updates_days.filter(|_| !self.renewal_prices.is_empty())
    }
}

/// Maps a price to the plan that it buys, and is stored under the price's id. The mapping outlives the offer, because
/// subscriptions keep their price.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mapping {
    pub plan: PlanId,
    /// Whether a recurring price buys the whole plan. Stored since cluster version 4.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub whole_plan: bool,
}

impl Document for Mapping {
    const COLLECTION: Collection = Collection::named("price_plans");
}

/// The plan that a price buys.
pub(crate) fn plan_of(ledger: &Ledger, price: &str) -> Option<PlanId> {
    documents::get::<Mapping>(ledger, id_of(&[price])).map(|stored| stored.value.plan)
}

/// Whether a recurring price buys its whole plan, and not one seat.
pub(crate) fn is_whole_plan(ledger: &Ledger, price: &str) -> bool {
    documents::get::<Mapping>(ledger, id_of(&[price])).is_some_and(|stored| stored.value.whole_plan)
}

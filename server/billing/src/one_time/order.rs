//! What a one-time payment buys. It is fixed when the payment page opens, so later changes of the offer do not affect it.

use std::ops::Not;
use std::sync::Arc;

use ledger::Ledger;
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::counting::units;
use utoipa::ToSchema;

use crate::stripe::client::Form;
use crate::stripe::objects::{CLUSTER, CUSTOMER, CheckoutSession, LICENSE, Metadata, REPLACES, named};

/// The metadata keys of a payment page, in addition to the keys that subscriptions also have.
const BUYS: &str = "usher_buys";
const PLAN: &str = "usher_plan";
const SEATS: &str = "usher_seats";
const UPDATES_DAYS: &str = "usher_updates_days";
const UPDATES_FROM: &str = "usher_updates_from";
const PACKS: &str = "usher_packs";
const BASE_PACKS: &str = "usher_base_packs";
const BUILDS_ON: &str = "usher_builds_on";
const FROM_PLAN: &str = "usher_from_plan";
const ALL_UPDATES: &str = "usher_all_updates";
const METER: &str = "usher_meter";
const METER_AMOUNT: &str = "usher_meter_amount";

/// What a purchase buys: a license; a top-up; or, for a license without a subscription, more seats, further updates or
/// another plan.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Buys {
    #[default]
    License,
    Seats,
    Updates,
    Upgrade,
    TopUp,
}

impl Buys {
    const fn name(self) -> &'static str {
        match self {
            Self::License => "license",
            Self::Seats => "seats",
            Self::Updates => "updates",
            Self::Upgrade => "upgrade",
            Self::TopUp => "top_up",
        }
    }
}

/// An amount of a meter.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct TopUpContent {
    /// The meter's name.
    #[schema(value_type = String)]
    pub(crate) meter: Arc<str>,
    pub(crate) amount: u64,
}

impl TopUpContent {
    /// Returns a text such as `2,000 pages`.
    pub(crate) fn text(&self) -> String {
        units(self.amount, &self.meter)
    }
}

/// The content of a one-time purchase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    /// What the order buys.
    pub buys: Buys,
    /// The buyer.
    pub customer: CustomerId,
    /// The plan whose offer was used.
    pub plan: PlanId,
    /// The seats that the order adds.
    pub seats: u32,
    /// The days of updates that the order adds. If the order of a license has none, the license gets all updates.
    pub updates_days: Option<u32>,
    /// The end of updates that a person had set by hand. A renewal starts no earlier than this date.
    pub updates_from: Option<At>,
    /// The license that the order continues or adds to.
    pub license: Option<LicenseId>,
    /// The id of the ended subscription or returned payment that `license` had before.
    pub replaces: Option<String>,
    /// The number of packs: the quantity in which the price for seats or for an upgrade was charged. A later renewal is
    /// charged for as many packs. This field and the following ones exist since cluster version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packs: Option<u32>,
    /// For a license that was not bought through usher: how many packs it had before its first order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base_packs: Option<u32>,
    /// For an upgrade: the plan before the upgrade.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_plan: Option<PlanId>,
    /// For an upgrade: whether it removes the end of updates.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub all_updates: bool,
    /// For an order that adds to a license: the payment that determined the license's plan when the order was placed.
    /// That is the last counted upgrade, or else the purchase.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub builds_on: Option<String>,
    /// For top-ups: what they contain together. Stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub top_up: Option<TopUpContent>,
}

impl Order {
    /// Reads an order from metadata. Returns `None` if a value is missing or malformed.
    pub(crate) fn of(metadata: &Metadata) -> Option<Self> {
        let mut kinds = [Buys::License, Buys::Seats, Buys::Updates, Buys::Upgrade, Buys::TopUp].into_iter();
        let buys = kinds.find(|kind| metadata.get(BUYS).is_some_and(|name| name == kind.name()))?;
        let top_up = if buys == Buys::TopUp {
            let (meter, amount) = (metadata.get(METER)?.as_str().into(), named(metadata, METER_AMOUNT)?);
            Some(TopUpContent { meter, amount })
        } else {
            None
        };
        Some(Self {
            buys,
            top_up,
            customer: named(metadata, CUSTOMER)?,
            plan: named(metadata, PLAN)?,
            seats: named(metadata, SEATS)?,
            updates_days: named(metadata, UPDATES_DAYS),
            updates_from: named(metadata, UPDATES_FROM).map(At::from_ms),
            license: named(metadata, LICENSE),
            replaces: metadata.get(REPLACES).cloned(),
            packs: named(metadata, PACKS),
            base_packs: named(metadata, BASE_PACKS),
            from_plan: named(metadata, FROM_PLAN),
            all_updates: metadata.contains_key(ALL_UPDATES),
            builds_on: metadata.get(BUILDS_ON).cloned(),
        })
    }

    /// The plan that the license had when the order was placed.
    pub(crate) fn plan_before(&self) -> PlanId {
        self.from_plan.unwrap_or(self.plan)
    }

    /// Returns the packs of seats that the order adds. For an order from before cluster version 4, they are calculated
    /// from its seats.
    pub(crate) fn added_packs(&self, ledger: &Ledger) -> u32 {
        match self.buys {
            Buys::License | Buys::Seats => self.packs.unwrap_or_else(|| whole_packs(ledger, self.seats, self.plan)),
            Buys::Updates | Buys::Upgrade | Buys::TopUp => 0,
        }
    }

    /// Returns the metadata for the order's payment page.
    pub fn metadata(&self, ledger: &Ledger) -> Metadata {
        let members = [
            (BUYS, Some(self.buys.name().to_owned())),
            (CLUSTER, ledger.cluster_id().map(|id| id.to_string())),
            (CUSTOMER, Some(self.customer.to_string())),
            (PLAN, Some(self.plan.to_string())),
            (SEATS, Some(self.seats.to_string())),
            (UPDATES_DAYS, self.updates_days.map(|days| days.to_string())),
            (UPDATES_FROM, self.updates_from.map(|at| at.ms().to_string())),
            (LICENSE, self.license.map(|id| id.to_string())),
            (REPLACES, self.replaces.clone()),
            (PACKS, self.packs.map(|packs| packs.to_string())),
            (BASE_PACKS, self.base_packs.map(|packs| packs.to_string())),
            (BUILDS_ON, self.builds_on.clone()),
            (FROM_PLAN, self.from_plan.map(|id| id.to_string())),
            (ALL_UPDATES, self.all_updates.then(|| true.to_string())),
            (METER, self.top_up.as_ref().map(|it| it.meter.to_string())),
            (METER_AMOUNT, self.top_up.as_ref().map(|it| it.amount.to_string())),
        ];
        let given = |(key, value): (&str, Option<String>)| Some((key.to_owned(), value?));
        members.into_iter().filter_map(given).collect()
    }

    pub(crate) fn form(&self, ledger: &Ledger) -> Form {
        let add = |form: Form, (key, value): (String, String)| form.with(&format!("metadata[{key}]"), value);
        self.metadata(ledger).into_iter().fold(Form::default(), add)
    }
}

/// Converts seats to packs, rounding down to at least 1. An extra seat that the vendor gave as goodwill therefore costs
/// nothing.
pub(crate) fn whole_packs(ledger: &Ledger, seats: u32, plan: PlanId) -> u32 {
    (seats / ledger.plan(plan).map_or(1, |plan| plan.terms.seats.max(1))).max(1)
}

/// Whether a buyer has completed a page that this cluster opened for a one-time payment.
pub(crate) fn was_placed(ledger: &Ledger, page: &CheckoutSession) -> bool {
    let is_ours = |metadata: &Metadata| metadata.contains_key(BUYS) && named(metadata, CLUSTER) == ledger.cluster_id();
    page.status == "complete" && page.metadata.as_ref().is_some_and(is_ours)
}

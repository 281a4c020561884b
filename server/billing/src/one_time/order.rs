//! What a one-time payment buys. It is fixed when the payment page opens, so later changes of the offer do not affect it.

use licensing::id::{CustomerId, LicenseId, PlanId};
use licensing::ledger::Ledger;
use licensing::time::At;
use licensing::version::Feature;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::stripe::client::Form;
use crate::stripe::objects::{CLUSTER, CUSTOMER, CheckoutSession, LICENSE, Metadata, REPLACES, named};

/// The keys in the metadata of a payment page, beside those that subscriptions also have.
const BUYS: &str = "usher_buys";
const PLAN: &str = "usher_plan";
const SEATS: &str = "usher_seats";
const UPDATES_DAYS: &str = "usher_updates_days";
const UPDATES_FROM: &str = "usher_updates_from";

/// What a purchase is for: a license, or more seats or updates for one that was paid once.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Buys {
    #[default]
    License,
    Seats,
    Updates,
}

impl Buys {
    const fn name(self) -> &'static str {
        match self {
            Self::License => "license",
            Self::Seats => "seats",
            Self::Updates => "updates",
        }
    }
}

/// The content of a one-time purchase.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    /// What it is for.
    pub buys: Buys,
    /// The buyer.
    pub customer: CustomerId,
    /// The plan whose offer was used.
    pub plan: PlanId,
    /// The seats that it adds.
    pub seats: u32,
    /// The days of updates that it adds. A license without them gets all updates.
    pub updates_days: Option<u32>,
    /// The end of updates that a person had set. A renewal counts from there at the earliest.
    pub updates_from: Option<At>,
    /// The license that it continues or adds to.
    pub license: Option<LicenseId>,
    /// The ended subscription or returned payment that this license had before.
    pub replaces: Option<String>,
}

impl Order {
    /// `None` if a member is missing or malformed.
    pub(crate) fn of(metadata: &Metadata) -> Option<Self> {
        let mut kinds = [Buys::License, Buys::Seats, Buys::Updates].into_iter();
        Some(Self {
            buys: kinds.find(|kind| metadata.get(BUYS).is_some_and(|name| name == kind.name()))?,
            customer: named(metadata, CUSTOMER)?,
            plan: named(metadata, PLAN)?,
            seats: named(metadata, SEATS)?,
            updates_days: named(metadata, UPDATES_DAYS),
            updates_from: named(metadata, UPDATES_FROM).map(At::from_ms),
            license: named(metadata, LICENSE),
            replaces: metadata.get(REPLACES).cloned(),
        })
    }

    /// The metadata of its payment page.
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
        ];
        let given = |(key, value): (&str, Option<String>)| Some((key.to_owned(), value?));
        members.into_iter().filter_map(given).collect()
    }

    pub(crate) fn form(&self, ledger: &Ledger) -> Form {
        let add = |form: Form, (key, value): (String, String)| form.with(&format!("metadata[{key}]"), value);
        self.metadata(ledger).into_iter().fold(Form::default(), add)
    }
}

/// Whether a buyer has completed a page that this cluster opened for a one-time payment.
pub(crate) fn was_placed(ledger: &Ledger, page: &CheckoutSession) -> bool {
    let is_ours = |metadata: &Metadata| metadata.contains_key(BUYS) && named(metadata, CLUSTER) == ledger.cluster_id();
    page.status == "complete"
        && page.metadata.as_ref().is_some_and(is_ours)
        && ledger.supports(Feature::OneTimePurchases)
}

//! The values by which licenses are sorted, filtered and searched.

use std::borrow::Cow;

use ledger::catalogue::License;
use ledger::id::LicenseId;
use ledger::row::RowKey;
use ledger::site::AT_SITE;
use ledger::time::At;
use ledger::{Change, Ledger};
use serde::Deserialize;
use usher_api::http::sort_key::SortKey;
use usher_api::index::{Column, Outdated};
use usher_api::license_billing::{BillingLookup, Concerned};
use utoipa::ToSchema;

use super::replaced_keys;
use super::statistics::LicenseStatistics;
use crate::catalogue::license_status::Status;

/// The sort fields for licenses.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum LicenseSort {
    /// The customer's name.
    Customer,
    /// The names of the product and plan.
    Product,
    /// The number of seats in use.
    InUse,
    /// The number of free seats.
    Free,
    /// The expiry. Licenses that never expire are last.
    Ends,
    /// The creation time.
    Created,
}

impl LicenseSort {
    fn key(self, ledger: &Ledger, license: &License) -> SortKey {
        let seats = || ledger.seats_of(license);
        match self {
            Self::Customer => SortKey::text(ledger.customer(license.customer).map_or("", |customer| &customer.name)),
            Self::Product => {
                let plan = ledger.plan(license.plan);
                let product = plan.and_then(|plan| ledger.product(plan.product));
                let (product, plan) = (product.map_or("", |row| &row.name), plan.map_or("", |row| &row.name));
                SortKey::text(&format!("{product} {plan}"))
            }
            Self::InUse => SortKey::number(ledger.seats_in_use(license.id)),
            Self::Free => SortKey::number(seats().map_or(0, |seats| seats.limit.saturating_sub(seats.in_use))),
            Self::Ends => SortKey::end(license.expires_at),
            Self::Created => SortKey::number(license.created_at.ms()),
        }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum LicenseColumn {
    Sort(LicenseSort),
    Product,
    Plan,
    Status,
    StatusChangesAt,
    HasAssignments,
    UpdatesEnd,
    Billed(Billed, BillingLookup),
}

/// The columns that depend on a license's subscription.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Billed {
    State,
    StateChangesAt,
    LicenseStatistics,
    StatisticsChangeAt,
}

impl Billed {
    fn key(self, ledger: &Ledger, license: &License, billing: BillingLookup) -> Option<SortKey> {
        let time = |at: At| SortKey::number(at.ms());
        match self {
            Self::State => (billing.of)(ledger, license).map(|summary| SortKey::number(summary.state as u8)),
            Self::StateChangesAt => (billing.changes_at)(ledger, license).map(time),
            Self::LicenseStatistics => Some(LicenseStatistics::of(ledger, license, billing)?.key(ledger, license.id)),
            Self::StatisticsChangeAt => LicenseStatistics::changes_at(ledger, license, billing).map(time),
        }
    }
}

impl Column for LicenseColumn {
    type Id = LicenseId;

    fn ids(ledger: &Ledger, after: Option<LicenseId>) -> impl Iterator<Item = LicenseId> {
        ledger.licenses(after).map(|license| license.id)
    }

    fn exists(ledger: &Ledger, id: LicenseId) -> bool {
        ledger.license(id).is_some()
    }

    fn key(self, ledger: &Ledger, id: LicenseId) -> Option<SortKey> {
        let license = ledger.license(id)?;
        match self {
            Self::Sort(sort) => Some(sort.key(ledger, license)),
            Self::Product => Some(SortKey::of(ledger.plan(license.plan)?.product.as_bytes())),
            Self::Plan => Some(SortKey::of(license.plan.as_bytes())),
            Self::Status => Some(SortKey::number(Status::of(ledger, license) as u8)),
            Self::StatusChangesAt => Status::changes_at(ledger, license).map(|at| SortKey::number(at.ms())),
            Self::HasAssignments => (ledger.assigned(id) > 0).then(|| SortKey::number(true)),
            Self::UpdatesEnd => ledger.dates(id).updates_until.map(|end| SortKey::number(end.ms())),
            Self::Billed(column, billing) => column.key(ledger, license, billing),
        }
    }

    fn is_slow(self) -> bool {
        matches!(self, Self::Billed(..))
    }

    fn changes_at(self) -> Option<Self> {
        match self {
            Self::Status => Some(Self::StatusChangesAt),
            Self::Billed(Billed::State, billing) => Some(Self::Billed(Billed::StateChangesAt, billing)),
            Self::Billed(Billed::LicenseStatistics, billing) => Some(Self::Billed(Billed::StatisticsChangeAt, billing)),
            _ => None,
        }
    }

    fn texts(ledger: &Ledger, id: LicenseId, mut found: impl FnMut(&str)) {
        if let Some(license) = ledger.license(id) {
            texts(ledger, license).for_each(|text| found(&text));
        }
    }

    fn outdated_by(ledger: &Ledger, change: Change) -> Outdated<Self> {
        match change {
            Change::Sessions(id)
            | Change::Row(
                RowKey::License(id)
                | RowKey::LicenseDates(id)
                | RowKey::SettingsOfLicense(id)
                | RowKey::ExtraSeats(id)
                | RowKey::PreviousKey(id)
                | RowKey::Activation(id, _)
                | RowKey::Assignment(id, _)
                | RowKey::OfflineApp(id, _)
                | RowKey::UsageHour(id, _)
                | RowKey::LicenseUnits(id),
            ) => Outdated::One(id),
            Change::Row(RowKey::Customer(id)) => Outdated::Many(ledger.license_ids_of(id).collect()),
            Change::Row(
                RowKey::Product(_)
                | RowKey::Plan(_)
                | RowKey::PlanExtras(_)
                | RowKey::PlanUnits(_)
                | RowKey::SettingsOfPlan(_)
                | RowKey::Site,
            ) => Outdated::Columns(|column| {
                matches!(
                    column,
                    Self::Sort(LicenseSort::Product | LicenseSort::Free)
                        | Self::UpdatesEnd
                        | Self::Billed(Billed::LicenseStatistics | Billed::StatisticsChangeAt, _)
                )
            }),
            Change::Row(_) => Outdated::None,
        }
    }

    fn also_outdated_by(self, ledger: &Ledger, change: Change) -> Outdated<Self> {
        let (Self::Billed(_, billing), Change::Row(RowKey::Document(key))) = (self, change) else {
            return Outdated::None;
        };
        if key.collection == AT_SITE {
            return Outdated::One(LicenseId::from_bytes(*key.id.as_bytes()));
        }
        match (billing.concerned)(ledger, key) {
            Concerned::None => Outdated::None,
            Concerned::One(id) => Outdated::One(id),
            Concerned::Any => Outdated::Columns(|column| matches!(column, Self::Billed(..))),
        }
    }
}

/// The texts that a search looks at.
pub(super) fn texts<'a>(ledger: &'a Ledger, license: &'a License) -> impl Iterator<Item = Cow<'a, str>> {
    let customer = ledger.customer(license.customer);
    let texts = [
        customer.map(|customer| &*customer.name),
        customer.and_then(|customer| customer.reference.as_deref()),
        customer.and_then(|customer| customer.email.as_deref()),
        Some(&*license.key_hint),
        ledger.previous_key(license.id).map(|previous| &*previous.key_hint),
    ];
    let replaced = replaced_keys::of(ledger, license).into_iter().map(|key| key.key_hint);
    let owned = replaced.chain([license.id.to_string()]).map(Cow::Owned);
    texts.into_iter().flatten().map(Cow::Borrowed).chain(owned)
}

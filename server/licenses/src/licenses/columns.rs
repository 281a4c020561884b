//! The values by which licenses are sorted, filtered and searched.

use licensing::catalogue::License;
use licensing::id::LicenseId;
use licensing::ledger::{Change, Ledger};
use licensing::row::RowKey;
use serde::Deserialize;
use usher_api::http::sort_key::SortKey;
use usher_api::index::{Column, Outdated};
use utoipa::ToSchema;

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
        }
    }

    fn changes_at(self) -> Option<Self> {
        (self == Self::Status).then_some(Self::StatusChangesAt)
    }

    fn texts(ledger: &Ledger, id: LicenseId, found: impl FnMut(&str)) {
        if let Some(license) = ledger.license(id) {
            texts(ledger, license, &id.to_string()).for_each(found);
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
                | RowKey::Assignment(id, _),
            ) => Outdated::One(id),
            Change::Row(RowKey::Customer(id)) => Outdated::Many(ledger.license_ids_of(id).collect()),
            Change::Row(RowKey::Product(_) | RowKey::Plan(_)) => {
                Outdated::Columns(&[Self::Sort(LicenseSort::Product), Self::Sort(LicenseSort::Free)])
            }
            Change::Row(_) => Outdated::None,
        }
    }
}

/// The texts that a search looks at.
pub(super) fn texts<'a>(ledger: &'a Ledger, license: &'a License, id: &'a str) -> impl Iterator<Item = &'a str> {
    let customer = ledger.customer(license.customer);
    let texts = [
        customer.map(|customer| &*customer.name),
        customer.and_then(|customer| customer.reference.as_deref()),
        Some(&*license.key_hint),
        ledger.previous_key(license.id).map(|previous| &*previous.key_hint),
        Some(id),
    ];
    texts.into_iter().flatten()
}

//! The response to an import.

use serde::Serialize;
use usher_api::http::id;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

/// What a table contains, and how far its import is.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct ImportReport {
    /// What did not exist before this call.
    pub(super) new: ImportCounts,
    /// How many of these do not exist yet. Unless it is a check, repeat the call until this is 0.
    pub(super) remaining: usize,
    /// What was left out and why, for people.
    pub(super) notes: Vec<String>,
    /// The customers that did not exist before this call. Only in a check.
    pub(super) new_customers: Vec<ImportedCustomer>,
    /// The licenses in the order of the table. Only in a check, and when nothing remains.
    pub(super) licenses: Vec<ImportedLicense>,
}

/// Numbers of objects in a table.
#[derive(Default, Serialize, ToSchema)]
pub(crate) struct ImportCounts {
    pub(super) customers: usize,
    pub(super) licenses: usize,
    pub(super) named_seats: usize,
}

/// A customer of a table.
#[derive(Serialize, ToSchema)]
pub(crate) struct ImportedCustomer {
    pub(super) reference: String,
    pub(super) name: String,
    pub(super) email: Option<String>,
}

/// A license of a table. One that existed is shown with its stored seats and dates.
#[derive(Serialize, ToSchema)]
pub(crate) struct ImportedLicense {
    /// Its first row in the spreadsheet.
    pub(super) row: u64,
    pub(super) id: id::LicenseId,
    /// The customer's reference.
    pub(super) reference: String,
    /// The customer's name.
    pub(super) customer: String,
    /// The plan in the table, as `product:plan`.
    pub(super) plan: String,
    /// Its own number of seats; `null` if the plan's number applies.
    pub(super) seats: Option<u32>,
    /// `null` means the time of the import.
    pub(super) starts_at: Option<Timestamp>,
    /// `null` means never.
    pub(super) expires_at: Option<Timestamp>,
    /// The addresses of the named seats in the table.
    pub(super) users: Vec<String>,
    /// The complete key. `null` in a check, and if the license has a key that did not come from this table.
    pub(super) license_key: Option<String>,
}

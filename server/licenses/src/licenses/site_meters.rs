//! The marker of a license whose meters a site counts. The ledger checks only whether it exists.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::site::METERS_AT_SITE;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored};

/// The marker, stored under the license's id.
#[derive(Serialize, Deserialize)]
pub struct MetersAtSite {
    /// The meters that have a limit in the site's last grant.
    pub limited: Vec<String>,
}

impl Document for MetersAtSite {
    const COLLECTION: Collection = METERS_AT_SITE;
}

impl MetersAtSite {
    pub fn of(ledger: &Ledger, license: LicenseId) -> Option<Stored<Self>> {
        documents::get(ledger, DocumentId::from_bytes(*license.as_bytes()))
    }
}

/// Whether a top-up of a meter would reach the license's applications, here or with its site's next grant.
pub fn reaches_applications(ledger: &Ledger, license: LicenseId, meter: &str) -> bool {
    let is_granted = |it: Stored<MetersAtSite>| it.value.limited.iter().any(|name| name == meter);
    !ledger.is_at_site(license) || MetersAtSite::of(ledger, license).is_some_and(is_granted)
}

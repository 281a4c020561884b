//! The marker document that says a license is granted to a site. The ledger checks only whether the document exists.

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::site::AT_SITE;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored};

/// The marker of a license at a site, stored under the license's id.
#[derive(Serialize, Deserialize)]
pub struct AtSite {
    /// The site's cluster id.
    pub site: String,
}

impl Document for AtSite {
    const COLLECTION: Collection = AT_SITE;
}

pub const fn at_site_id(license: LicenseId) -> DocumentId {
    DocumentId::from_bytes(*license.as_bytes())
}

pub fn at_site(ledger: &Ledger, license: LicenseId) -> Option<Stored<AtSite>> {
    documents::get(ledger, at_site_id(license))
}

pub(super) fn site_of(ledger: &Ledger, license: LicenseId) -> Option<String> {
    Some(at_site(ledger, license)?.value.site)
}

/// The customer's other licenses of the same plan.
pub(super) fn alike(ledger: &Ledger, id: LicenseId) -> impl Iterator<Item = &License> {
    let of_customer = move |own: &License| {
        let plan = own.plan;
        ledger
            .licenses_of(own.customer)
            .filter(move |it| it.plan == plan && it.id != id)
    };
    ledger.license(id).into_iter().flat_map(of_customer)
}

/// Returns the customer's other licenses of the same plan that are active and at the same site.
pub(super) fn active_beside(ledger: &Ledger, id: LicenseId) -> impl Iterator<Item = LicenseId> {
    let site = site_of(ledger, id);
    let is_beside =
        move |it: &&License| it.status == LicenseStatus::Active && site.is_some() && site_of(ledger, it.id) == site;
    alike(ledger, id).filter(is_beside).map(|it| it.id)
}

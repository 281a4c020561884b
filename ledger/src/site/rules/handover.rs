//! Licenses that a vendor has granted to a site. The site hands out their seats, so this cluster must not.

use crate::document::{DocumentKey, WriteDocuments};
use crate::id::{DocumentId, LicenseId};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Rejection};
use crate::reject::{not_allowed, not_found};
use crate::site::AT_SITE;
use crate::version::Feature;

/// The key of the document that marks a license as granted to a site.
pub(crate) const fn at_site_key(license: LicenseId) -> DocumentKey {
    DocumentKey {
        collection: AT_SITE,
        id: DocumentId::from_bytes(*license.as_bytes()),
    }
}

impl Ledger {
    /// Whether a license is granted to a site.
    pub fn is_at_site(&self, license: LicenseId) -> bool {
        self.documents.contains(at_site_key(license))
    }

    /// Rejects a new session of a license that is unknown or granted to a site.
    pub(crate) fn check_served_here(&self, license: LicenseId) -> Result<(), Rejection> {
        let is_away = self.supports(Feature::Handover) && self.is_at_site(license);
        if is_away || !self.catalogue.licenses.contains(license) {
            return Err(not_found(Kind::License));
        }
        Ok(())
    }

    /// Whether any machine may still be running on a license's seats or units.
    pub(crate) fn may_be_running(&self, license: LicenseId) -> bool {
        self.seats_in_use(license) > 0
            || self.offline_apps.count(license) > 0
            || self.holdings_of(license).next().is_some()
    }

    /// Rejects granting a license to a site while machines may run on its seats.
    pub(crate) fn check_handovers(&self, command: &WriteDocuments) -> Result<(), Rejection> {
        let markers = command.writes.iter().filter(|write| write.key.collection == AT_SITE);
        let new = markers.filter(|write| write.if_revision.is_none() && write.body.is_some());
        let mut licenses = new.map(|write| LicenseId::from_bytes(*write.key.id.as_bytes()));
        if self.supports(Feature::Handover) && licenses.any(|license| self.may_be_running(license)) {
            return Err(not_allowed(
                "a license of the grant has seats in use on this cluster; revoke its sessions and try again",
            ));
        }
        Ok(())
    }
}

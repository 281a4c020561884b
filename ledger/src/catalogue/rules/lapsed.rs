//! Remembers extra seats and additions that have expired, and restores them if the cluster clock is set back.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::{Lapsed, LicenseSetting};
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::sharing::{ADDITIONS_MAX, Addition, ChangeUnits, UnitChange};
use crate::version::Feature;

impl Ledger {
    /// Changes a license's record of expired extra seats and additions.
    pub(crate) fn change_lapsed(&mut self, license: LicenseId, change: impl FnOnce(&mut Lapsed)) {
        let before = self.lapsed(license);
        let mut lapsed = before.clone();
        change(&mut lapsed);
        lapsed.additions.sort_by_key(|it| Reverse(it.until));
        lapsed.additions.truncate(ADDITIONS_MAX);
        if lapsed != before && self.supports(Feature::ClockCorrections) {
            let lapsed = (lapsed != Lapsed::default()).then(|| Arc::new(lapsed));
            self.change_license_settings(license, &[LicenseSetting::Lapsed(lapsed)]);
        }
    }

    /// Call this before the clock is set back. It moves expired additions that are still stored to the `Lapsed` record,
    /// so that they pass the same checks as the others before they are restored.
    pub(crate) fn collect_lapsed(&mut self) {
        let rows = self
            .sharing
            .licenses
            .iter()
            .filter(|_| self.supports(Feature::ClockCorrections));
        for license in rows.map(|row| row.license).collect::<Vec<_>>() {
            self.put_units(self.current_units(license));
        }
    }

    /// Call this after the clock was set back. It restores the extra seats and additions whose end is in the future
    /// again, as far as the plan and the site's grant allow.
    pub(crate) fn return_lapsed(&mut self) {
        let at = self.meta.at;
        for license in self.catalogue.settings.license_ids().collect::<Vec<_>>() {
            let mut early = Lapsed::default();
            self.change_lapsed(license, |lapsed| {
                early.seats = lapsed.seats.take_if(|it| it.until > at);
                early.additions = lapsed.additions.extract_if(.., |it| it.until > at).collect();
            });
            if let Some(extra) = early.seats {
                let if_version = None;
                _ = self.run(Actor::System, &Command::SetExtraSeats { extra, if_version });
            }
            for addition in early.additions {
                self.return_addition(license, addition);
            }
        }
    }

    /// Restores an expired addition. No audit record is written, because the addition's expiry had none either.
    fn return_addition(&mut self, license: LicenseId, addition: Addition) {
        let (unit, count, until) = (Arc::clone(&addition.unit), addition.count, addition.until);
        let is_known = self
            .unit_terms_of(license)
            .is_some_and(|it| it.units.contains_key(&unit));
        let command = Command::ChangeUnits(Box::new(ChangeUnits {
            license,
            if_version: None,
            change: UnitChange::Add { unit, count, until },
        }));
        let mut row = self.current_units(license);
        if is_known && row.additions.len() < ADDITIONS_MAX && self.check_grant(&command).is_ok() {
            row.additions.push(addition);
            row.additions.sort_by_key(|it| it.no);
            self.put_units(row);
        }
    }

    fn lapsed(&self, license: LicenseId) -> Lapsed {
        let lapsed = self.catalogue.settings.of_license(license).lapsed;
        lapsed.map_or_default(Arc::unwrap_or_clone)
    }
}

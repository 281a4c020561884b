//! Undoes the last change that staff made to a license.

use super::write::Change;
use crate::actor::Actor;
use crate::catalogue::UpdateLicense;
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed};
use crate::sale::LastChange;
use crate::write::Write;

impl Ledger {
    /// What a license had before its last change, if staff made that change and can undo it.
    pub fn last_change(&self, license: LicenseId) -> Option<&LastChange> {
        let version = self.license(license)?.version;
        self.sales.last_changes.get(license).filter(|it| it.version == version)
    }

    /// Whether the ledger keeps anything that a license had before a change. That can include a person's note.
    pub fn keeps_earlier_statements(&self, license: LicenseId) -> bool {
        self.sales.last_changes.contains(license)
    }

    /// Restores the earlier statements. A period that the change has closed stays closed.
    pub(crate) fn undo_change(
        &mut self,
        actor: Actor,
        id: LicenseId,
        if_version: Option<u32>,
    ) -> Result<Outcome, Rejection> {
        let license = self.standing_license(id)?;
        check_version(Kind::License, if_version, license.version)?;
        let mut last = self.last_change(id).cloned().ok_or_else(|| {
            not_allowed(
                "there is nothing to undo: only the last change of a license can be undone, if staff made it recently; \
                 set the earlier values instead",
            )
        })?;
        let update = UpdateLicense {
            entitlements: (last.entitlements != license.entitlements).then_some(last.entitlements),
            ..UpdateLicense::unchanged(id, None)
        };
        let (dates, before) = (self.catalogue.own_dates(id), self.statements(&license));
        let put = self.with_free_plan(&license, Write::Update(update).into(), &mut last.statements);
        let change = Change::new(license, dates, &put, before, last.statements, last.term);
        let mut effects = change.effects();
        if effects.is_empty() {
            let license = id;
            effects.push(Command::UndoChange { license, if_version });
        }
        self.write_with_effects(actor, change, effects, None)
    }
}

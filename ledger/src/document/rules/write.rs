//! Writing documents.

use std::collections::BTreeSet;

use crate::actor::Actor;
use crate::catalogue::Dates;
use crate::command::Command;
use crate::document::{BODY_BYTES_MAX, Document, LicenseAction, LicenseChange, WRITES_MAX, WriteDocuments};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed, not_found};
use crate::time::Span;
use crate::validate;
use crate::version::Feature;
use crate::write::Write;

impl Ledger {
    pub(crate) fn write_documents(&mut self, actor: Actor, command: &WriteDocuments) -> Result<Outcome, Rejection> {
        check_bounds(command)?;
        let revision = |key| self.documents.get(key).map(|document| document.revision);
        if command
            .writes
            .iter()
            .any(|write| revision(write.key) != write.if_revision)
        {
            return Err(Rejection::DocumentChanged);
        }
        self.check_handovers(command)?;
        // Change the license first. It is the last step that can be rejected, so a rejection leaves the documents
        // unchanged.
        if let Some(change) = command.license.clone() {
            if let LicenseChange::Act {
                license,
                if_version,
                ref action,
            } = change
            {
                // Its writer decided before the upgrade was finished, and must state its facts instead.
                if self.supports(Feature::Sales) && !matches!(action, LicenseAction::Revoke(_)) {
                    return Err(Rejection::DocumentChanged);
                }
                let version = self.license(license).ok_or(not_found(Kind::License))?.version;
                check_version(Kind::License, Some(if_version), version)?;
            }
            let command = Command::from(change);
            self.check_kind_stays(&command)?;
            // An end date from billing already includes a grace period. So it moves no period of a meter, and the
            // license's late period is removed.
            if let Command::ExtendLicense { license, expires_at } = command {
                self.run_with(actor, &command, |ledger| ledger.move_end(license, expires_at))?;
                self.put_dates(
                    license,
                    Dates {
                        late: Span::default(),
                        ..self.catalogue.own_dates(license)
                    },
                );
            } else {
                self.run(actor, &command)?;
            }
        }
        let moved = self.meters_moved_by(command);
        for license in &moved {
            self.settle_meters(*license);
        }
        for write in &command.writes {
            let (key, revision) = (write.key, self.meta.seq);
            match write.body.clone() {
                Some(body) => self.documents.put(Document { key, revision, body }),
                None => drop(self.documents.remove(key)),
            }
        }
        for license in moved {
            self.follow_calendar(license);
        }
        Ok(Outcome::Done)
    }

    /// Rejects a move to a plan with another kind of seat. Only an operator may do that, because it frees all the
    /// license's seats.
    pub(crate) fn check_kind_stays(&self, command: &Command) -> Result<(), Rejection> {
        let Some(Write::Update(update)) = command.license_write().map(|put| put.license) else {
            return Ok(());
        };
        match self
            .license(update.id)
            .zip(update.plan.and_then(|plan| self.plan(plan)))
        {
            Some((license, plan)) if !self.is_same_kind(license.plan, plan.id) => Err(not_allowed(
                "the plan has another kind of seat; only an operator can move the license to it",
            )),
            _ => Ok(()),
        }
    }
}

fn check_bounds(WriteDocuments { writes, note, .. }: &WriteDocuments) -> Result<(), Rejection> {
    let bytes: usize = writes
        .iter()
        .filter_map(|write| write.body.as_deref())
        .map(str::len)
        .sum();
    if writes.len() > WRITES_MAX || bytes > BODY_BYTES_MAX {
        return Err(not_allowed(&format!(
            "a change can have at most {WRITES_MAX} documents and {BODY_BYTES_MAX} bytes"
        )));
    }
    if writes.iter().map(|write| write.key).collect::<BTreeSet<_>>().len() < writes.len() {
        return Err(not_allowed("a change can write each document only once"));
    }
    let mut texts = note.iter().flat_map(|note| note.subject.iter().chain([&note.action]));
    texts.try_for_each(|text| validate::reason(text))
}

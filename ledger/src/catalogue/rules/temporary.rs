//! Extra seats, key changes in which the old key keeps working for a while, and the end of both.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::{ExtraSeats, KEY_REPLACED, OldKey, PreviousKey, ReplaceKey};
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed, not_found};
use crate::seat::EndCause;
use crate::validate;

impl Ledger {
    /// Sets a license's extra seats, replacing any that it had.
    pub(crate) fn set_extra_seats(&mut self, extra: ExtraSeats, if_version: Option<u32>) -> Result<Outcome, Rejection> {
        validate::extra_seats(extra.seats)?;
        validate::future("until", extra.until, self.meta.at)?;
        let license = self.standing_license(extra.license)?;
        check_version(Kind::License, if_version, license.version)?;
        self.catalogue.temporary.put_seats(extra);
        self.change_lapsed(extra.license, |lapsed| lapsed.seats = None);
        Ok(self.change_license(license))
    }

    /// Like any reduction of seats, this ends no session and removes no named seat.
    pub(crate) fn end_extra_seats(&mut self, id: LicenseId) -> Result<Outcome, Rejection> {
        let license = self.license(id).cloned().ok_or(not_found(Kind::License))?;
        let removed = self.catalogue.temporary.remove_seats(id);
        removed.ok_or_else(|| not_allowed("the license has no extra seats"))?;
        Ok(self.change_license(license))
    }

    pub(crate) fn replace_key(&mut self, actor: Actor, replace: &ReplaceKey) -> Result<Outcome, Rejection> {
        if let OldKey::WorksUntil(until) = replace.old {
            validate::future("old_key_until", until, self.meta.at)?;
        }
        let mut license = self.standing_license(replace.license)?;
        check_version(Kind::License, replace.if_version, license.version)?;
        let moves = match replace.old {
            OldKey::EndsWithSessions => self.moves_for_new_key(actor, license.id)?,
            OldKey::WorksUntil(_) => 0,
        };
        let (key, key_hint) = (license.key, Arc::clone(&license.key_hint));
        self.set_key(&mut license, replace.key, &replace.key_hint)?;
        match replace.old {
            OldKey::WorksUntil(until) => {
                let license = license.id;
                self.catalogue.temporary.put_key(PreviousKey {
                    license,
                    key,
                    key_hint,
                    until,
                });
            }
            OldKey::EndsWithSessions => {
                self.close_activations(license.id, moves);
                // Loans are not ended, because the leaked key cannot have been used to borrow a seat.
                let reason = KEY_REPLACED.into();
                self.close(actor, license.id, None, EndCause::Revoked { reason });
                self.refuse_tickets(actor, license.id, None);
            }
        }
        Ok(self.change_license(license))
    }

    /// Stops the previous key from working. Sessions that were acquired with it continue.
    pub(crate) fn end_previous_key(&mut self, id: LicenseId) -> Result<Outcome, Rejection> {
        let license = self.license(id).cloned().ok_or(not_found(Kind::License))?;
        let removed = self.catalogue.temporary.remove_key(id);
        removed.ok_or_else(|| not_allowed("the license has no previous key that still works"))?;
        Ok(self.change_license(license))
    }

    /// Ends a license's extra seats and previous key if they have expired. Each end is recorded as an ordinary command
    /// from the cluster, so that readers of the audit log need no special case.
    pub(crate) fn end_temporary(&mut self, license: LicenseId) {
        let (at, temporary) = (self.meta.at, &self.catalogue.temporary);
        let lapsed_seats = temporary.seats.get(license).filter(|row| row.until <= at).copied();
        let key_is_over = temporary.keys.get(license).is_some_and(|row| row.until <= at);
        if lapsed_seats.is_some() && self.end_extra_seats(license).is_ok() {
            self.change_lapsed(license, |lapsed| lapsed.seats = lapsed_seats);
            let command = Command::EndExtraSeats { license };
            self.record(Actor::System, AuditEvent::Changed { command });
        }
        if key_is_over && self.end_previous_key(license).is_ok() {
            let command = Command::EndPreviousKey { license };
            self.record(Actor::System, AuditEvent::Changed { command });
        }
    }
}

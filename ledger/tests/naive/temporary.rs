//! Extra seats and key changes in the model.

use ledger::catalogue::{KEY_REPLACED, OldKey};
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::{Detail, EndCause};

use super::{Model, ModelLicense};

impl Model {
    /// The seats of a license without overage.
    pub(super) fn seats(&self, id: LicenseId) -> u32 {
        let license = self.license(id);
        license.seats.unwrap_or(self.terms(id).seats) + license.extra.map_or(0, |(seats, _)| seats)
    }

    pub(super) fn names_ended_key(&self, id: LicenseId, command: &Command) -> bool {
        let (Command::AcquireWith(with), license) = (command, self.license(id)) else {
            return false;
        };
        let previous = license
            .previous_key
            .filter(|(_, until)| *until > self.at)
            .map(|(key, _)| key);
        let has_ended =
            |detail: &Detail| matches!(detail, Detail::Key(key) if *key != license.key && Some(*key) != previous);
        with.details.iter().any(has_ended)
    }

    pub(super) fn temporary(&mut self, command: &Command) -> Result<Outcome, Rejection> {
        let passed = |field: &str| Rejection::InvalidField {
            field: field.into(),
            problem: "give a date in the future".into(),
        };
        match command {
            Command::SetExtraSeats { extra, .. } if extra.until <= self.at => Err(passed("until")),
            Command::ReplaceKey(replace) if matches!(replace.old, OldKey::WorksUntil(until) if until <= self.at) => {
                Err(passed("old_key_until"))
            }
            Command::SetExtraSeats { extra, .. } => self.change(extra.license, |license| {
                license.extra = Some((extra.seats, extra.until));
                Ok(())
            }),
            Command::ReplaceKey(replace) => {
                let outcome = self.change(replace.license, |license| {
                    if license.key == replace.key {
                        return Err("the license has this key already; give it another");
                    }
                    license.previous_key = match replace.old {
                        OldKey::WorksUntil(until) => Some((license.key, until)),
                        OldKey::EndsWithSessions => None,
                    };
                    license.key = replace.key;
                    Ok(())
                })?;
                if replace.old == OldKey::EndsWithSessions {
                    while let Some(no) = self.live(replace.license).first().map(|session| session.no) {
                        let reason = KEY_REPLACED.into();
                        self.end(no, EndCause::Revoked { reason });
                    }
                }
                Ok(outcome)
            }
            Command::EndExtraSeats { license } => self.take(*license, "extra seats", |license| license.extra.take()),
            Command::EndPreviousKey { license } => self.take(*license, "previous key that still works", |license| {
                license.previous_key.take()
            }),
            other => panic!("the model does not know {other:?}"),
        }
    }

    pub(super) fn end_temporary(&mut self, id: LicenseId) {
        let license = self.licenses.iter_mut().find(|license| license.id == id).unwrap();
        license.version += u32::from(license.extra.take_if(|(_, until)| *until <= self.at).is_some());
        license.version += u32::from(license.previous_key.take_if(|(_, until)| *until <= self.at).is_some());
    }

    fn take<T>(
        &mut self,
        id: LicenseId,
        what: &str,
        take: fn(&mut ModelLicense) -> Option<T>,
    ) -> Result<Outcome, Rejection> {
        let license = self.licenses.iter_mut().find(|license| license.id == id).unwrap();
        let problem = format!("the license has no {what}").into();
        take(license).ok_or(Rejection::NotAllowed { problem })?;
        license.version += 1;
        Ok(Outcome::Changed {
            version: license.version,
        })
    }
}

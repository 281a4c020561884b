//! What a start uses if its key fails: the permit or the loan of another key.

use super::{Engine, Next, unusable};
use crate::error::{Error, ErrorKind};
use crate::permit::Keeper;
use crate::protocol::Kept;
use crate::settings::KeySource;
use crate::warnings::warning;

impl Engine {
    /// Handles a failed first acquire: starts from a spare permit or loan, or returns the error.
    pub(super) fn failed(&mut self, error: Error) -> Result<Next, Error> {
        if self.is_moving {
            return Err(error);
        }
        if let Some(error) = self.why_not_paid.take() {
            return self.finish(Err(error));
        }
        let (is_refused, is_mistyped) = (error.is_refusal(), self.start.has_mistyped_key);
        let is_final = is_refused && self.start.is_explicit();
        let why = match (is_refused, is_mistyped) {
            (true, _) => &unusable(&error),
            (_, true) => "has a typing error",
            _ => "could not be checked, because no server answered",
        };
        if !is_final && let Some(next) = self.resume_spare(why) {
            return Ok(next);
        }
        // The loan itself may fill the license, if this key has replaced its key.
        let may_use_loan = !is_final || (error.kind() == ErrorKind::LimitReached && error.machines().is_empty());
        if may_use_loan && let Some(next) = self.resume_loan(why) {
            return Ok(next);
        }
        let mistyped = (is_mistyped && self.start.source == KeySource::Given).then(|| {
            Error::configuration(format!("The license key has a mistyped character. {}", error.message()))
                .mistyped_key()
        });
        let cause = self.start.uncovered.clone().or(mistyped).filter(|_| !is_refused);
        self.finish(Err(cause.unwrap_or(error)))
    }

    /// Starts from the permit of another key, if there is one. `why` says what is wrong with this key.
    pub(super) fn resume_spare(&mut self, why: &str) -> Option<Next> {
        let spare = self.start.spare.take()?;
        let place = self
            .start
            .system_file
            .as_ref()
            .map(|file| format!(" in {}", file.display()));
        warning!(
            "The license key{} {why}. The earlier activation of this computer is used",
            place.unwrap_or_default()
        );
        // Do not store the entered key, because no server has confirmed it.
        self.start.kept_key = None;
        Some(Next::Permit(
            Keeper::resumed(&spare, &self.start, &self.exchange).into(),
        ))
    }

    /// Like `resume_spare`, with the loan of another key.
    pub(super) fn resume_loan(&mut self, why: &str) -> Option<Next> {
        let loan = Some(self.loans.as_mut()?.take_spare()?);
        warning!("The license key {why}. The borrowed seat of this computer is used");
        self.start.kept_key = None;
        Some(Next::Session(Box::new(Kept {
            loan,
            ..Kept::default()
        })))
    }
}

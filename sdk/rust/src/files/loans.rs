//! The files of borrowed seats: one with the return codes, and a state file for each token.
//!
//! A token is valid only while its code is listed as held. So one atomic write invalidates all tokens, even if a
//! running application saves a token again afterwards.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::private;
use super::store::{StateName, Store};
use crate::allowance::Verifier;
use crate::clock::Clock;
use crate::error::Error;
use crate::protocol::HeldLoan;
use crate::usage::{self, Use};

/// Error messages mention an expired loan for this long after its end.
const MENTIONED_SECONDS: f64 = 7.0 * 86_400.0;
const PREFIX_CHARS_MAX: usize = 16;
/// How many recent return codes are stored, so that they can be shown again.
const RETURNED_MAX: usize = 32;

/// This machine's return codes: of the open request, of the held loans, and of the returned loans.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Codes {
    pub(crate) requested: Option<String>,
    pub(crate) held: Vec<String>,
    pub(crate) returned: Vec<String>,
    /// For an imported key, whose prefix is arbitrary: the product's prefix, under which its loans are filed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) moved_to: Option<String>,
}

/// Keeps only the last `RETURNED_MAX` return codes.
pub(crate) fn latest_codes(mut codes: Vec<String>) -> Vec<String> {
    codes.split_off(codes.len().saturating_sub(RETURNED_MAX))
}

/// The key prefix that a product usually has.
pub(crate) fn product_prefix(product: &str) -> String {
    let letters = product
        .chars()
        .filter(char::is_ascii_alphanumeric)
        .take(PREFIX_CHARS_MAX);
    letters.collect::<String>().to_uppercase()
}

/// The loans of one product on this machine.
#[derive(Clone)]
pub(crate) struct LoanFiles {
    directory: PathBuf,
    pub(crate) prefix: String,
    verifier: Verifier,
}

impl LoanFiles {
    /// The loan files of the key's prefix, following `moved_to`. If there are none, tries the product's prefix.
    pub(crate) fn find(directory: &Path, prefix: &str, verifier: &Verifier) -> Self {
        let own = Self {
            directory: directory.to_owned(),
            prefix: prefix.to_owned(),
            verifier: verifier.clone(),
        };
        let other = match &verifier.product {
            Some(product) if !own.path().exists() => {
                Some(own.under(product_prefix(product.as_str()))).filter(|files| files.path().exists())
            }
            _ => own.codes().ok().and_then(|codes| Some(own.under(codes.moved_to?))),
        };
        other.unwrap_or(own)
    }

    /// These files, or those to which they have moved since they were found.
    fn followed(&self) -> Self {
        let moved_to = self.codes().ok().and_then(|codes| codes.moved_to);
        self.under(moved_to.unwrap_or_else(|| self.prefix.clone()))
    }

    /// This machine's files of another prefix.
    pub(crate) fn under(&self, prefix: String) -> Self {
        Self { prefix, ..self.clone() }
    }

    pub(crate) fn codes(&self) -> Result<Codes, Error> {
        private::read(&self.path()).or_else(|error| match error.kind() {
            ErrorKind::NotFound | ErrorKind::NotADirectory => Ok(Codes::default()),
            _ => Err(Error::configuration(format!(
                "{} cannot be read: {error}. If it is damaged, delete it and have its loans written off.",
                self.path().display()
            ))),
        })
    }

    /// Replaces the codes, and deletes the tokens that are no longer held.
    pub(crate) fn set_codes(&self, codes: &Codes) -> Result<(), Error> {
        let (before, path) = (self.codes()?.held, self.path());
        private::write(&path, codes).map_err(|error| private::unwritable(&path, &error))?;
        for code in before.iter().filter(|code| !codes.held.contains(code)) {
            let mut store = self.store(code);
            store.own();
            store.forget(None);
        }
        Ok(())
    }

    /// The token of a code, if it is undamaged and verifies.
    pub(crate) fn load(&self, code: &str, clock: &Clock) -> Option<HeldLoan> {
        let token = self.store(code).load(&self.verifier, clock)?.token;
        Some(HeldLoan {
            code: code.to_owned(),
            token,
        })
    }

    /// The held loans, sorted by their end, latest first.
    pub(crate) fn held(&self, clock: &Clock) -> Result<Vec<HeldLoan>, Error> {
        let mut loans: Vec<_> = self
            .codes()?
            .held
            .iter()
            .filter_map(|code| self.load(code, clock))
            .collect();
        loans.sort_by_key(|loan| std::cmp::Reverse(loan.token.allowance.claims.expires_at));
        Ok(loans)
    }

    /// Like `held`, without the loans that ended long ago. An unreadable file counts as no loan.
    pub(crate) fn recent(&self, clock: &Clock) -> Vec<HeldLoan> {
        let mut loans = self.held(clock).unwrap_or_default();
        loans.retain(|loan| loan.token.life_left(&clock.now()) > -MENTIONED_SECONDS);
        loans
    }

    /// Stores a token, unless another process is storing it at this moment.
    pub(crate) fn save(&self, loan: &HeldLoan) {
        self.store(&loan.code).save(&loan.token, "");
    }

    /// Saves the used time of a loan. Returns `false` if the loan was returned. A failed read counts as still held.
    pub(crate) fn keep(&self, loan: &HeldLoan) -> bool {
        let is_returned = self.codes().is_ok_and(|codes| !codes.held.contains(&loan.code));
        if !is_returned {
            self.save(loan);
        }
        !is_returned
    }

    fn name(&self, code: &str) -> StateName {
        StateName::new([&self.prefix, &self.verifier.hardware_id, "loan", code])
    }

    fn path(&self) -> PathBuf {
        self.directory.join(format!("loans-{}.json", self.name("").stem))
    }

    fn store(&self, code: &str) -> Store {
        Store::new(Some(&self.directory), self.name(code))
    }
}

/// The loans as one seat sees them.
pub(crate) struct SeatLoans {
    pub(crate) files: LoanFiles,
    named: Use,
    /// The code and the lock of the loan that this process uses exclusively, because its units add up.
    user: Option<(String, Store)>,
    /// Whether `latest` skipped a loan that is still valid.
    pub(crate) has_unusable: bool,
    /// The error text about the first valid loan that does not cover the requested units.
    pub(crate) other_loan: Option<String>,
}

impl SeatLoans {
    pub(crate) const fn new(files: LoanFiles, named: Use) -> Self {
        Self {
            files,
            named,
            user: None,
            has_unusable: false,
            other_loan: None,
        }
    }

    /// Returns the usable loan that ends last. A loan whose units add up is locked, so no other process gets it until
    /// `leave`.
    pub(crate) fn latest(&mut self, clock: &Clock) -> Option<HeldLoan> {
        self.files = self.files.followed();
        self.files.recent(clock).into_iter().find(|loan| {
            let (stated, left) = (&loan.token.allowance.usage, loan.token.life_left(&clock.now()));
            let covers = usage::covers(stated, &self.named);
            if !covers && left > 0.0 && self.other_loan.is_none() {
                self.other_loan = Some(usage::explain_other_loan(stated, &self.named));
            }
            let is_usable = covers && (left <= 0.0 || !stated.adds_up || self.claim(&loan.code));
            self.has_unusable |= !is_usable && left > 0.0;
            is_usable
        })
    }

    /// Locks this loan for this process, and unlocks any other loan. Returns `false` if the lock is taken.
    fn claim(&mut self, code: &str) -> bool {
        if self.user.as_ref().is_some_and(|(own, _)| own == code) {
            return true;
        }
        let mut store = self.files.store(&format!("user {code}"));
        let is_free = store.own();
        if is_free {
            self.user = Some((code.to_owned(), store));
        }
        is_free
    }

    /// Lets another process use the loan.
    pub(crate) fn leave(&mut self) {
        self.user = None;
    }
}

//! The files of borrowed seats: one with the return codes, and a state file for each token.
//!
//! A token is valid only while its code is listed as held. So one atomic write invalidates all tokens, even if a
//! running application saves a token again afterwards.
//!
//! A loan belongs to the key with which it was stored. For a start with another key, it is only a spare.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::permits::key_hash;
use super::private;
use super::store::{StateName, Store};
use crate::allowance::Verifier;
use crate::clock::{Clock, minute};
use crate::error::{Error, ErrorAction};
use crate::machine::License;
use crate::protocol::{HeldLoan, Token};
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

/// The file of the codes.
#[derive(Default, Serialize, Deserialize)]
struct CodesFile<C> {
    #[serde(flatten)]
    codes: C,
    /// The hash of each held loan's key, by its code. A loan without one serves every key.
    #[serde(default)]
    keys: BTreeMap<String, String>,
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
    /// The hash of the key whose loans are used. With `None`, all are.
    pub(crate) key: Option<String>,
    verifier: Verifier,
}

impl LoanFiles {
    /// The loan files of the key's prefix, following `moved_to`. If there are none, tries the product's prefix.
    pub(crate) fn find(directory: &Path, license: &License, verifier: &Verifier) -> Self {
        let own = Self {
            directory: directory.to_owned(),
            prefix: license.prefix().to_owned(),
            key: Some(key_hash(&license.key)),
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
        Ok(self.read()?.codes)
    }

    fn read(&self) -> Result<CodesFile<Codes>, Error> {
        private::read(&self.path()).or_else(|error| match error.kind() {
            ErrorKind::NotFound | ErrorKind::NotADirectory => Ok(CodesFile::default()),
            _ => Err(Error::configuration(format!(
                "{} cannot be read: {error}. If it is damaged, delete it and have its loans written off.",
                self.path().display()
            ))),
        })
    }

    /// Replaces the codes, and deletes the tokens that are no longer held. A new loan belongs to `key`.
    pub(crate) fn set_codes(&self, codes: &Codes) -> Result<(), Error> {
        let (stored, path) = (self.read()?, self.path());
        let (before, mut keys) = (stored.codes, stored.keys);
        keys.retain(|code, _| codes.held.contains(code));
        let added = codes.held.iter().filter(|code| !before.held.contains(code));
        keys.extend(added.filter_map(|code| Some((code.clone(), self.key.clone()?))));
        private::write(&path, &CodesFile { codes, keys }).map_err(|error| private::unwritable(&path, &error))?;
        for code in before.held.iter().filter(|code| !codes.held.contains(code)) {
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

    /// The hash of the key with which a loan was stored, if it is known.
    pub(crate) fn key_of(&self, loan: &HeldLoan) -> Option<String> {
        self.read().ok()?.keys.remove(&loan.code)
    }

    /// Whether a loan is only a spare.
    pub(crate) fn is_of_other_key(&self, loan: &HeldLoan) -> bool {
        (self.key.as_ref()).is_some_and(|own| self.key_of(loan).is_some_and(|key| key != *own))
    }

    /// The loans that have not ended, of any key.
    pub(crate) fn valid(&self, clock: &Clock) -> impl Iterator<Item = HeldLoan> {
        (self.recent(clock).into_iter()).filter(|loan| loan.token.life_left(&clock.now()) > 0.0)
    }

    /// Fails if the machine has a valid loan.
    pub(crate) fn require_none(&self, clock: &Clock) -> Result<(), Error> {
        self.valid(clock).next().map_or(Ok(()), |loan| {
            let until = minute(loan.token.allowance.expires_at());
            let words = format!("This computer has a borrowed seat until {until}. Return it first.");
            Err(Error::configuration(words.clone()).for_user(words, ErrorAction::Retry))
        })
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
    /// The result of `find_spares`.
    pub(crate) spares: Vec<HeldLoan>,
}

impl SeatLoans {
    pub(crate) const fn new(files: LoanFiles, named: Use) -> Self {
        Self {
            files,
            named,
            user: None,
            has_unusable: false,
            other_loan: None,
            spares: Vec::new(),
        }
    }

    /// Sets `spares` to the loans of other keys that could start the application.
    pub(crate) fn find_spares(&mut self, clock: &Clock, covers_build: impl Fn(&Token) -> bool) {
        let is_spare = |loan: &HeldLoan| {
            let covers_use = usage::covers(&loan.token.allowance.usage, &self.named);
            covers_use && covers_build(&loan.token) && self.files.is_of_other_key(loan)
        };
        self.spares = self.files.valid(clock).filter(is_spare).collect();
    }

    /// Returns the first of `spares` that is free, locked as in `latest`. A later call returns `None`.
    pub(crate) fn take_spare(&mut self) -> Option<HeldLoan> {
        let mut spares = std::mem::take(&mut self.spares).into_iter();
        spares.find(|loan| !loan.token.allowance.usage.adds_up || self.claim(&loan.code))
    }

    /// Returns the usable loan that ends last. A loan whose units add up is locked, so no other process gets it until
    /// `leave`. A loan of another key counts only if its license is that of `running`, as after the key was replaced.
    pub(crate) fn latest(&mut self, clock: &Clock, running: Option<&Token>) -> Option<HeldLoan> {
        self.files = self.files.followed();
        self.files.recent(clock).into_iter().find(|loan| {
            let license = &loan.token.allowance.claims.license;
            if running.is_none_or(|it| it.allowance.claims.license != *license) && self.files.is_of_other_key(loan) {
                return false;
            }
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

//! Requests, imports and returns a borrowed seat, as docs/integrate/borrowing.md describes. The same steps activate a machine
//! without a network.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use serde_json::{Value, json};
use ureq_proto::http::Method;

use crate::allowance::{Allowance, Signed};
use crate::clock::{Clock, Reading, minute, moment};
use crate::digest::{base32, base64url, hex, random, sha256};
use crate::error::{Error, ErrorAction};
use crate::files::{Codes, LoanFiles, StoredPermit, latest_codes, product_prefix};
use crate::identity::Identity;
use crate::machine::Grade;
use crate::net::{Sending, attempt_timeout};
use crate::options::Options;
use crate::permit::{HeldPermit, Permit};
use crate::product_file::Prefix;
use crate::protocol::{HeldLoan, HighWaterMark, Token};
use crate::settings::{Settings, shown};
use crate::system;

/// How far the clock may be behind at an import. An offline machine has no time server, so some drift is allowed. More
/// would extend the loan too much.
const BEHIND_SECONDS_MAX: f64 = 3600.0;
const UNREADABLE_FILE: &str = "This file cannot be read. Check its name and its folder, and open it again.";
const WRONG_FILE: &str =
    "This file does not activate this computer. Make a new request, and open the file that answers it.";

/// A borrowed seat on this machine, or an activation that came as a file.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Loan {
    /// The session's public name, or the activation's id.
    pub session: String,
    /// The product's code.
    pub product: String,
    /// The plan's code.
    pub plan: String,
    /// When the loan ends. For an endless permit, this is a date in the year 9998.
    pub until: SystemTime,
    /// Whether this is an endless permit.
    pub is_endless: bool,
    /// After [`Seat::borrow`](crate::Seat::borrow): the meters that will fail during the loan, because this computer
    /// holds nothing of them.
    pub unavailable_meters: Vec<String>,
}

impl Loan {
    pub(crate) fn of(allowance: &Allowance) -> Self {
        let claims = &allowance.claims;
        Self {
            session: claims.session.to_string(),
            product: claims.product.to_string(),
            plan: claims.plan.to_string(),
            until: moment(allowance.expires_at()),
            is_endless: false,
            unavailable_meters: Vec::new(),
        }
    }

    fn of_permit(permit: &Permit) -> Self {
        let claims = &permit.claims;
        Self {
            session: claims.activation.to_string(),
            product: claims.product.to_string(),
            plan: claims.plan.to_string(),
            until: moment(permit.expires_at()),
            is_endless: claims.expires_at.is_none(),
            unavailable_meters: Vec::new(),
        }
    }
}

/// The borrowed seat of this machine. While there is one, [`Options::acquire`] uses it and needs no network.
///
/// On an activation plan, the same request is answered with a permit, and the same methods import and return it.
pub struct Borrowing {
    pub(crate) identity: Identity,
    directory: std::path::PathBuf,
    is_for_all_accounts: bool,
    prefix: Prefix,
    clock: Clock,
}

impl Options {
    /// Opens this machine's loans. The options must be those with which the application acquires its seat.
    pub fn borrowing(&self) -> Result<Borrowing, Error> {
        self.with_settings(|settings| {
            Ok(Borrowing {
                identity: Identity::require(settings)?,
                is_for_all_accounts: self.is_for_all_accounts,
                prefix: settings.prefix.clone(),
                directory: settings.state_dir().ok_or_else(|| {
                    Error::configuration("This user has no directory to store a loan in. Set USHER_STATE_DIR.")
                })?,
                clock: settings.clock(),
            })
        })
    }

    /// Sends a return code from [`Borrowing::give_back`] to the first server that answers. Returns `false` if that
    /// server has no such loan.
    ///
    /// The return code of a permit is entered in the portal instead.
    pub fn send_return_code(&self, code: &str) -> Result<bool, Error> {
        let (mut transport, body) = (self.with_settings(Settings::transport)?, json!({"return_code": code}));
        let returned = transport.round(|transport, index, has_others| {
            let timeout = attempt_timeout(Duration::from_secs(10), has_others);
            transport.ask(
                index,
                &Sending::new(Method::POST, "/api/v1/licenses/return", Some(&body), timeout),
            )
        });
        match returned {
            Err(error) if error.code() == "SESSION_NOT_FOUND" => Ok(false),
            other => other.map(|_| true),
        }
    }
}

impl Borrowing {
    /// The machine's request. It is not secret, and stays the same until it is used or returned.
    pub fn request(&self) -> Result<String, Error> {
        if self.identity.machine.fingerprint.grade == Grade::Ephemeral {
            let message = "This machine has no lasting ids. Give it a name with USHER_FINGERPRINT.";
            return Err(Error::configuration(self.prefix.renamed(message)));
        }
        self.identity.machine.remember();
        let files = self.files();
        let mut codes = files.codes()?;
        let hash = return_hash(
            codes
                .requested
                .get_or_insert_with(|| format!("return_{}", hex(&random::<16>()))),
        );
        files.set_codes(&codes)?;
        let verifier = &self.identity.verifier;
        let mut facts = json!({
            "hardware_id": verifier.hardware_id,
            "hostname": shown(&system::host_name()),
            "system_user": shown(&system::user_name().unwrap_or_default()),
            "return_hash": hash,
            "protocol": 2,
            "hardware": verifier.parts.header(),
        });
        if let Some(candidates) = verifier.parts.candidates() {
            facts["candidates"] = candidates.into();
        }
        if self.is_for_all_accounts {
            facts["all_accounts"] = true.into();
        }
        let facts = facts.to_string();
        Ok(format!(
            "borrow_{}",
            base64url([facts.as_bytes(), &sha256(&facts)[..4]].concat())
        ))
    }

    /// Verifies and stores the token file that answers this machine's request. Importing it again changes nothing.
    pub fn import_file(&self, path: impl AsRef<Path>) -> Result<Loan, Error> {
        self.import(path.as_ref()).map_err(|error| {
            let error = self.prefix.in_error(error);
            match error.action() {
                ErrorAction::ContactSupport if !error.has_user_message() => {
                    error.for_user(WRONG_FILE, ErrorAction::Retry)
                }
                _ => error,
            }
        })
    }

    fn import(&self, path: &Path) -> Result<Loan, Error> {
        let (now, mut answer) = (self.clock.now(), read_answer(path)?);
        if !answer["permit"].is_null() {
            return self.import_permit(&answer, &now);
        }
        // A loan has no secret session id, because it makes no calls.
        answer["session_id"] = crate::allowance::BORROWED.into();
        let allowance = self.identity.verifier.verify(Signed::from_answer(&answer)?, now.wall)?;
        self.store(allowance, None)
    }

    /// The return code of a held loan.
    pub(crate) fn code_of(&self, loan: &str) -> Result<Option<String>, Error> {
        Ok(self
            .files()
            .codes()?
            .held
            .into_iter()
            .find(|code| session(code) == loan))
    }

    /// Ends the open request if it is that of this loan, and returns its return code.
    pub(crate) fn withdraw(&self, loan: &str) -> Result<Option<String>, Error> {
        let files = self.files();
        let mut codes = files.codes()?;
        let Some(code) = codes.requested.take().filter(|code| session(code) == loan) else {
            return Ok(None);
        };
        codes.returned.push(code.clone());
        codes.returned = latest_codes(codes.returned);
        files.set_codes(&codes)?;
        Ok(Some(code))
    }

    /// Stores the verified token of a loan, if it is valid now and answers the open request. Deletes the loan with the
    /// code `replaced`.
    pub(crate) fn store(&self, allowance: Allowance, replaced: Option<&str>) -> Result<Loan, Error> {
        let (now, own) = (self.clock.now(), self.files());
        let codes = own.codes()?;
        check_times(
            allowance.issued_at(),
            allowance.expires_at(),
            &now,
            "The loan",
            "Borrow a seat again.",
        )?;
        let loan = Loan::of(&allowance);
        let (running, ended): (Vec<_>, Vec<_>) = own
            .held(&self.clock)?
            .into_iter()
            .partition(|held| held.token.life_left(&self.clock.now()) > 0.0);
        if running
            .iter()
            .any(|held| held.token.allowance.claims.session == allowance.claims.session)
        {
            return Ok(loan);
        }
        if codes.held.iter().any(|code| session(code) == loan.session) {
            return Err(Error::configuration(
                "The stored token of this loan is damaged or used up. Return it, and borrow again.",
            ));
        }
        let Some(code) = codes.requested.filter(|code| session(code) == loan.session) else {
            return Err(Error::configuration(
                "The token file does not answer an open request of this user on this machine. A loan that has ended or \
                 was returned cannot be imported again: make a new request.",
            ));
        };
        // Codes of damaged tokens and of other products stay, so that they can still be returned.
        let held: Vec<String> = codes
            .held
            .into_iter()
            .filter(|code| replaced != Some(code) && ended.iter().all(|loan| loan.code != *code))
            .collect();
        let home = held.is_empty().then(|| self.home(&own, &loan.product)).flatten();
        let files = home.as_ref().unwrap_or(&own);
        let token = Token {
            high_water_mark: HighWaterMark::new(now.wall.max(allowance.issued_at()), &now),
            allowance: Arc::new(allowance),
        };
        files.save(&HeldLoan {
            code: code.clone(),
            token,
        });
        if files.load(&code, &self.clock).is_none() {
            return Err(Error::configuration(
                "The token could not be stored. Check the free space in USHER_STATE_DIR.",
            )
            .unsaved());
        }
        let mut stored = home.as_ref().map_or_else(
            || {
                Ok(Codes {
                    held,
                    ..Codes::default()
                })
            },
            LoanFiles::codes,
        )?;
        stored.held.push(code);
        stored.returned = latest_codes([stored.returned, codes.returned.clone()].concat());
        files.set_codes(&stored)?;
        if let Some(home) = home {
            // `own` may belong to another product, if an earlier loan left a `moved_to` pointer to it.
            own.set_codes(&Codes {
                returned: codes.returned,
                ..Codes::default()
            })?;
            own.under(self.identity.license.prefix().to_owned()).set_codes(&Codes {
                moved_to: Some(home.prefix),
                ..Codes::default()
            })?;
        }
        Ok(loan)
    }

    /// The loan that is valid now, if there is one. Loans of other keys come last.
    pub fn current(&self) -> Result<Option<Loan>, Error> {
        let files = self.files();
        let valid = (files.held(&self.clock)?.into_iter())
            .filter(|loan| loan.token.life_left(&self.clock.now()) > 0.0)
            .min_by_key(|loan| files.is_of_other_key(loan));
        let permit = || {
            self.imported_permits()
                .find(|stored| !stored.held.has_run_out(&self.clock.now()))
        };
        let loan = valid.map(|loan| Loan::of(&loan.token.allowance));
        Ok(loan.or_else(|| permit().map(|stored| Loan::of_permit(&stored.held.permit))))
    }

    /// Ends all loans, imported permits and the open request on this machine, and returns their return codes. If there
    /// are none, returns the most recent codes again.
    ///
    /// The seat is free once the server has the codes: see [`Options::send_return_code`]. Running applications lose the
    /// seat within 20 seconds.
    pub fn give_back(&self) -> Result<Vec<String>, Error> {
        let files = self.files();
        let Codes {
            requested,
            mut held,
            returned,
            ..
        } = files.codes()?;
        for stored in self.imported_permits() {
            stored.give_up(false)?;
            held.extend(stored.return_codes);
        }
        held.extend(requested);
        if held.is_empty() {
            return Ok(returned);
        }
        files.set_codes(&Codes {
            returned: latest_codes([returned, held.clone()].concat()),
            ..Codes::default()
        })?;
        Ok(held)
    }

    fn files(&self) -> LoanFiles {
        self.identity.loans(&self.directory)
    }

    /// For a key that was imported from another system, returns the loan files under the product's prefix. A
    /// replacement key will look for the loan there.
    fn home(&self, own: &LoanFiles, product: &str) -> Option<LoanFiles> {
        let home = product_prefix(product);
        let has_imported_key = pasted::LicenseKey::parse(&self.identity.license.key).is_err();
        (has_imported_key && home != own.prefix && self.identity.machine.remember_for(&home)).then(|| own.under(home))
    }

    /// Stores the permit of a file.
    fn import_permit(&self, answer: &Value, now: &Reading) -> Result<Loan, Error> {
        let permit = Permit::from_answer(answer, &self.identity.verifier, now.wall)?;
        if permit.claims.expires_at.is_some() {
            check_times(
                permit.issued_at(),
                permit.expires_at(),
                now,
                "The permit",
                "Make a new request.",
            )?;
        }
        let (permits, loans) = (self.identity.files.as_ref(), self.files());
        let permits = permits.ok_or_else(|| Error::signature("A permit needs the vendor's root."))?;
        let is_shared = permit.claims.is_for_all_accounts || self.is_for_all_accounts;
        if is_shared {
            permits.require_administrator()?;
        }
        let (mut codes, stored) = (loans.codes()?, permits.find(&permit));
        if let Some(stored) = stored
            .as_ref()
            .filter(|stored| !permit.is_newer_than(&stored.held.permit))
        {
            if stored.held.has_run_out(&self.clock.now()) {
                return Err(Error::configuration(
                    "The time of this file is used up. Make a new request.",
                ));
            }
            return Ok(Loan::of_permit(&stored.held.permit));
        }
        if permits.was_returned(&permit) || (stored.is_none() && codes.requested.is_none()) {
            return Err(Error::configuration(
                "The file does not answer an open request of this user on this machine. A permit that was returned \
                 cannot be imported again: make a new request.",
            ));
        }
        let loan = Loan::of_permit(&permit);
        let mut held = HeldPermit::carried(permit, now);
        held.high_water_mark = held.high_water_mark.advanced(now);
        permits
            .store(held.clone(), &self.identity.license, codes.requested.take())
            .1?;
        if is_shared {
            permits.share(&held, &self.identity.license)?;
        }
        loans.set_codes(&codes)?;
        Ok(loan)
    }

    /// The permits that were imported from files.
    fn imported_permits(&self) -> impl Iterator<Item = StoredPermit> {
        self.identity
            .read_permits()
            .into_iter()
            .filter(|stored| !stored.return_codes.is_empty())
    }
}

fn read_answer(path: &Path) -> Result<Value, Error> {
    let text = pasted::read_file(path).map_err(|error| {
        Error::configuration(format!("The token file {error}.")).for_user(UNREADABLE_FILE, ErrorAction::Retry)
    })?;
    let text = pasted::document(&text);
    // If the file was sent in an e-mail, its lines may be wrapped, quoted with `>` and surrounded by other text.
    let inner = text
        .find('{')
        .zip(text.rfind('}'))
        .and_then(|(first, last)| text.get(first..=last));
    let lines = inner.unwrap_or_default().lines();
    let joined: String = lines
        .map(|line| line.trim_start_matches(['>', ' ', '\t']).trim_end())
        .collect();
    let read = |text: &str| serde_json::from_str::<Value>(text).ok().filter(Value::is_object);
    read(&text).or_else(|| read(&joined)).ok_or_else(|| {
        let words = "This is not the file that answers the request, or it is incomplete. Copy it again.";
        Error::configuration("The token file is incomplete, or not the file of a loan. Copy it again.")
            .for_user(words, ErrorAction::Retry)
    })
}

/// Fails unless a file that is valid between these times can be imported `now`.
fn check_times(issued_at: f64, expires_at: f64, now: &Reading, what: &str, remedy: &str) -> Result<(), Error> {
    if now.wall < issued_at - BEHIND_SECONDS_MAX {
        let message = format!(
            "The file was made at {}, so this machine's clock is behind, or the server's is ahead.",
            minute(issued_at)
        );
        return Err(Error::clock(message, "Correct the clock."));
    }
    if now.wall >= expires_at {
        return Err(Error::configuration(format!(
            "{what} ended at {}. {remedy}",
            minute(expires_at)
        )));
    }
    Ok(())
}

fn return_hash(code: &str) -> String {
    base64url(sha256(code))
}

/// The public session name that the server derives from this return code.
fn session(code: &str) -> String {
    format!(
        "ses_{}",
        base32(&sha256(format!("usher loan {}", return_hash(code)))[..10])
    )
}

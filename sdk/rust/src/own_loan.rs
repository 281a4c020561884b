//! Turns the running session into a loan. `sdk/spec/idle.md` has the rules.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;

use serde_json::{Value, json};

use crate::allowance::{Allowance, BORROWED};
use crate::borrowing::{Borrowing, Loan};
use crate::clock::minute;
use crate::digest::{hex, random};
use crate::error::{Error, ErrorAction};
use crate::exchange::{Exchange, Reply, RequestIds, WantedLoan};
use crate::identity::Identity;
use crate::net::attempt_timeout;
use crate::protocol::{Call, Outcome, Request};
use crate::seat::Seat;
use crate::settings::Settings;
use crate::user_token::UserToken;

const DAYS_MAX: u32 = 365;
const MAYBE_LENT: &str = "The server may have lent the seat already: borrow again to get that loan.";
const STILL_LENT: &str = "The seat stays taken until you return the loan.";
const TOO_OLD: &str = "The license server is too old for this; its administrator can upgrade it, or lend you a seat.";

impl Seat {
    /// Borrows the seat for some days, so that the application runs without a network. The license's rules must allow
    /// that. After an error, the seat is as it was.
    pub fn borrow(&self, days: u32) -> Result<Loan, Error> {
        if !(1..=DAYS_MAX).contains(&days) {
            let error = Error::configuration(format!("days must be a whole number from 1 to {DAYS_MAX}."));
            return Err(error.for_user(format!("Choose from 1 to {DAYS_MAX} days."), ErrorAction::Retry));
        }
        let (_working, shared) = (self.block(false)?, self.shared().ok_or_else(Error::no_seat)?);
        let borrowing = self.options.borrowing()?;
        let extended = self.session().map(|running| borrowing.code_of(&running));
        let extended = extended.transpose()?.flatten();
        let report = || self.meter_names().iter().for_each(|name| _ = self.meter(name));
        self.meters.refill_for_loan(extended.clone(), report);
        let wanted_end = shared.clock.now().wall + f64::from(days) * 86_400.0;
        let running = self.standing().token.map(|token| token.allowance);
        let known_meters = running.as_ref().map(|it| it.signed.display.meters.clone());
        let lasting = running.filter(|it| extended.is_some() && it.expires_at() >= wanted_end);
        let (mut loan, meters) = if let Some(lasting) = lasting {
            (Loan::of(&lasting), lasting.signed.display.meters.clone())
        } else {
            let mut members = json!({"request": borrowing.request()?, "days": days});
            if let Some(code) = &extended {
                members["extends"] = code.as_str().into();
            }
            let instance = shared.file().instance.clone();
            let (allowance, has_replaced) = (self.options)
                .with_settings(|settings| self.ask_for_loan(settings, &borrowing.identity, &instance, members))?;
            let meters = allowance.signed.display.meters.clone();
            let granted = Loan::of(&allowance).session;
            let stored = check_clock(&allowance, shared.clock.now().wall)
                .and_then(|()| borrowing.store(allowance, extended.as_deref().filter(|_| has_replaced)))
                .map_err(|error| self.prefix.in_error(error));
            let stored = match stored {
                // After an extension, the new loan holds the seat of the running one.
                Err(error) if !has_replaced => {
                    let is_free = self.return_unused(&borrowing, &granted).is_ok();
                    shared.ask(Duration::MAX);
                    return Err(if is_free { error } else { error.followed_by(STILL_LENT) });
                }
                other => other?,
            };
            let loan = borrowing.current()?.unwrap_or(stored);
            shared.ask(Duration::MAX);
            // The running loan did not know of a change of the plan.
            if extended.is_some() && known_meters.as_ref() != Some(&meters) {
                self.meters.refill_for_loan(borrowing.code_of(&granted)?, report);
            }
            (loan, meters)
        };
        let can_spend = |name: &String| self.meter(name).is_ok_and(|balance| balance.left != Some(0));
        loan.unavailable_meters = meters.into_keys().filter(|name| !can_spend(name)).collect();
        Ok(loan)
    }

    /// Returns a loan that was not stored.
    fn return_unused(&self, borrowing: &Borrowing, loan: &str) -> Result<(), Error> {
        if let Some(code) = borrowing.withdraw(loan)? {
            self.options.send_return_code(&code)?;
        }
        Ok(())
    }

    /// Asks each server once. The request is stored, so a repetition gets the same loan. Also returns whether it has
    /// replaced the running one.
    fn ask_for_loan(
        &self,
        settings: &Settings,
        identity: &Identity,
        instance: &str,
        members: Value,
    ) -> Result<(Allowance, bool), Error> {
        let mut transport = settings.transport()?;
        transport.hardware_hash.clone_from(&identity.machine.hardware_hash);
        let (first, servers) = (transport.current(), transport.servers.len());
        let timeout = Duration::try_from_secs_f64(settings.pace(servers)?.timeout).unwrap_or(Duration::MAX);
        let mut exchange = Exchange {
            license_key: identity.license.key.clone(),
            user_token: UserToken::find(settings, &transport.servers)?,
            facts: settings.facts(instance),
            headers: settings.acquire_headers(&identity.machine)?,
            named: settings.options.named.clone(),
            verifier: identity.verifier.clone(),
            clock: settings.clock(),
            stuck: BTreeSet::new(),
            ids: RequestIds::default(),
            loan: Some(WantedLoan {
                members,
                has_replaced: Cell::default(),
            }),
            transport,
        };
        let session = self
            .standing()
            .token
            .map(|token| token.allowance.signed.session_id.clone());
        let (request_id, mut missed) = (format!("req_{}", hex(&random::<16>())), Vec::new());
        let mut maybe_sent = false;
        for asked in 1..=servers {
            let call = Call {
                request: Request::Acquire {
                    request_id: request_id.clone(),
                    replaces: session.clone().filter(|id| id != BORROWED),
                    may_wait: false,
                    resumes: false,
                },
                url: (first + asked - 1) % servers,
                timeout: attempt_timeout(timeout, asked < servers).as_secs_f64(),
            };
            match exchange.make(&call, &|_| true) {
                Reply::Session(Outcome::Granted { allowance, .. }) => {
                    return Ok((*allowance, exchange.loan.is_some_and(|loan| loan.has_replaced.get())));
                }
                Reply::Session(Outcome::Denied(refusal)) if refusal.http_status() == Some(405) => {
                    let problem = json!({"code": "LOAN_REFUSED", "detail": TOO_OLD});
                    return Err(Error::from_problem(403, problem, None));
                }
                Reply::Session(Outcome::Denied(refusal)) => return Err(refusal),
                Reply::Session(Outcome::Missed(attempt)) => {
                    maybe_sent |= attempt.maybe_sent;
                    missed.push(attempt.error);
                }
                Reply::Session(Outcome::Queued(_) | Outcome::Done) | Reply::Permit(_) => {}
            }
        }
        let last = missed
            .pop()
            .unwrap_or_else(|| Error::connection("The answer is not a loan."));
        let error = last.most_telling(&missed);
        Err(if maybe_sent {
            error.followed_by(MAYBE_LENT)
        } else {
            error
        })
    }
}

fn check_clock(granted: &Allowance, now: f64) -> Result<(), Error> {
    if now < granted.expires_at() {
        return Ok(());
    }
    let message = format!(
        "The loan would end at {}, so this machine's clock is ahead, or the server's is behind.",
        minute(granted.expires_at())
    );
    Err(Error::clock(message, "Correct the clock."))
}

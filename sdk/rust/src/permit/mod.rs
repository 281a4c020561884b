//! The permit of an activated machine, as `sdk/spec/permits.md` describes it.
//!
//! This file has the permit and its time. `schedule` calculates when to check, and `keeper` runs on the seat's thread
//! instead of the session protocol.

pub(crate) mod calls;
mod keeper;
#[cfg(test)]
pub(crate) mod lives;
mod reactivation;
mod schedule;

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;
use trust::{PermitClaims, PermitExpectations, UnixSeconds, VerifyError};

pub(crate) use self::keeper::{Held, Keeper, NotStarted};
use crate::allowance::{self, Display, EPOCH_SHIFT, Verifier};
use crate::clock::{Reading, day, minute, seconds};
use crate::digest::{hex, random};
use crate::error::{Error, ErrorKind};
use crate::protocol::HighWaterMark;
use crate::release_date::ReleaseDate;

/// The value of `Usher-Nonce` for one call.
pub(crate) fn new_nonce() -> String {
    hex(&random::<16>())
}

/// A verified permit.
pub(crate) struct Permit {
    pub(crate) claims: PermitClaims,
    pub(crate) text: String,
    pub(crate) chain: Vec<String>,
    pub(crate) display: Display,
}

/// A permit, and how much of its time is used.
#[derive(Clone)]
pub(crate) struct HeldPermit {
    pub(crate) permit: Arc<Permit>,
    pub(crate) high_water_mark: HighWaterMark,
    /// Why the server stopped the permit. A stopped permit is used only for checks.
    pub(crate) stopped: Option<Stop>,
}

/// The refusals that the vendor can undo.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Stop {
    #[serde(rename = "LICENSE_EXPIRED")]
    Expired,
    #[serde(rename = "LICENSE_SUSPENDED")]
    Suspended,
}

impl Stop {
    pub(crate) fn of(error: &Error) -> Option<Self> {
        serde_json::from_value(error.code().into())
            .ok()
            .filter(|_| error.is_refusal())
    }
}

/// The claims by which two permits of a license are ordered.
#[derive(PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Rank {
    iss: String,
    seq: u64,
    iat: u64,
}

impl Rank {
    /// A recovery begins a higher epoch and may set the cluster clock back, and a restore can return to a lower epoch.
    /// So two permits can each count as newer than the other.
    pub(crate) fn is_newer_than(&self, other: &Self) -> bool {
        let is_later = (self.iat, self.seq) > (other.iat, other.seq);
        self.iss != other.iss || is_later || self.seq >> EPOCH_SHIFT > other.seq >> EPOCH_SHIFT
    }
}

impl Permit {
    /// Verifies the permit of an answer or of an imported file at the time `now`.
    pub(crate) fn from_answer(answer: &Value, verifier: &Verifier, now: f64) -> Result<Self, Error> {
        let text = answer["permit"]
            .as_str()
            .ok_or_else(|| Error::signature("The answer has no permit."))?;
        let (chain, display) = (allowance::chain_of(answer)?, Display::from_answer(answer));
        Self::verify(text.to_owned(), chain, display, verifier, allowance::whole(now))
    }

    /// Like `from_answer`, but also checks that the permit repeats the call's `Usher-Nonce`.
    pub(crate) fn from_call(answer: &Value, verifier: &Verifier, now: f64, nonce: &str) -> Result<Self, Error> {
        let permit = Self::from_answer(answer, verifier, now)?;
        if permit.claims.nonce.as_deref() != Some(nonce) {
            return Err(Error::signature("The permit answers another request: it was replayed."));
        }
        Ok(permit)
    }

    pub(crate) fn verify(
        text: String,
        chain: Vec<String>,
        display: Display,
        verifier: &Verifier,
        now: UnixSeconds,
    ) -> Result<Self, Error> {
        let roots = verifier
            .roots()
            .ok_or_else(|| Error::signature("A permit needs the vendor's root."))?;
        let expectations = PermitExpectations {
            now,
            product: verifier.product.as_ref(),
            hardware: None,
        };
        let claims = trust::verify_permit(&text, &chain, roots, &expectations);
        let claims = claims.map_err(|error| allowance::explained(&error))?;
        if !verifier.parts.have(&claims) {
            return Err(allowance::explained(&VerifyError::WrongHardware));
        }
        Ok(Self {
            claims,
            text,
            chain,
            display,
        })
    }

    pub(crate) fn rank(&self) -> Rank {
        Rank {
            iss: self.claims.cluster.to_string(),
            seq: self.claims.seq.get(),
            iat: self.claims.issued_at.get(),
        }
    }

    pub(crate) fn is_newer_than(&self, other: &Self) -> bool {
        self.rank().is_newer_than(&other.rank())
    }

    pub(crate) fn issued_at(&self) -> f64 {
        seconds(self.claims.issued_at.get())
    }

    /// When the permit expires. Infinite for an endless permit.
    pub(crate) fn expires_at(&self) -> f64 {
        self.claims.expires_at.map_or(f64::INFINITY, |end| seconds(end.get()))
    }

    /// Whether the license's end date has passed at `reached`. A late period is not taken into account.
    pub(crate) fn has_ended_by(&self, reached: f64) -> bool {
        self.claims.ends_at.is_some_and(|end| reached >= seconds(end.get()))
    }

    pub(crate) fn check_every(&self) -> f64 {
        seconds(self.claims.check_every.get())
    }

    /// Fails unless the license's updates cover this build.
    pub(crate) fn cover(&self, released: Option<ReleaseDate>) -> Result<(), Error> {
        released.map_or(Ok(()), |date| date.check(self.claims.dates(), &self.display))
    }

    /// The error of a permit that has run out.
    pub(crate) fn run_out(&self) -> Error {
        let (ends_at, expires_at) = (self.claims.ends_at, self.claims.expires_at);
        let Some(end) = ends_at.filter(|end| Some(*end) <= expires_at) else {
            let message = format!(
                "This machine could work without the license server until {}.",
                minute(self.expires_at())
            );
            return Error::new(
                ErrorKind::Connection,
                "PERMIT_EXPIRED",
                message,
                "Connect to the license server once.",
            );
        };
        self.ended(&format!("ended on {}", day(seconds(end.get()))))
            .with_date(seconds(end.get()))
    }

    /// The error of a license or a trial that has ended.
    fn ended(&self, when: &str) -> Error {
        let (what, remedy) = if self.claims.is_trial {
            ("trial", "Buy a license")
        } else {
            ("license", "Renew the license")
        };
        let message = format!("The {what} {when}.");
        Error::new(ErrorKind::LicenseRefused, "LICENSE_EXPIRED", message, "")
            .with_renewal(remedy, self.display.renewal_url.as_deref())
    }
}

impl HeldPermit {
    /// Holds a permit that answers a request which was sent at `sent`.
    pub(crate) fn granted(permit: Permit, sent: &Reading) -> Self {
        let mut held = Self::carried(permit, sent);
        // If the wall clock is behind `iat`, count from `iat`, so that correcting the clock later uses up no time.
        held.high_water_mark.at.wall = sent.wall.max(held.high_water_mark.reached);
        held
    }

    /// Holds a permit that was issued earlier. The wall clock's time since `iat` counts as used.
    pub(crate) fn carried(permit: Permit, now: &Reading) -> Self {
        let mut high_water_mark = HighWaterMark::new(permit.issued_at(), now);
        high_water_mark.at.wall = high_water_mark.reached;
        Self {
            high_water_mark,
            permit: Arc::new(permit),
            stopped: None,
        }
    }

    /// Adjusts a granted permit that replaces `last`. If `last` counts as newer too, this permit may be a replay, so
    /// its time counts from `iat` by the wall clock.
    pub(crate) fn replacing(mut self, last: &Permit) -> Self {
        if last.is_newer_than(&self.permit) {
            self.high_water_mark = HighWaterMark::new(self.permit.issued_at(), &self.high_water_mark.at);
            self.high_water_mark.at.wall = self.high_water_mark.reached;
        }
        self
    }

    /// The high-water mark at `now`. A clock jump is forgiven only if that keeps the permit valid.
    pub(crate) fn counted(&self, now: &Reading) -> HighWaterMark {
        let (high_water_mark, end) = (self.high_water_mark.advanced(now), self.permit.expires_at());
        if high_water_mark.reached < end || self.permit.claims.is_trial {
            return high_water_mark;
        }
        high_water_mark
            .without_jump(now)
            .filter(|earlier| earlier.reached < end)
            .unwrap_or(high_water_mark)
    }

    /// Merges another process's record of the same permit. The further advanced high-water mark wins.
    pub(crate) fn join(&mut self, other: &Self, now: &Reading) {
        let order = |high_water_mark: &HighWaterMark| (high_water_mark.progress(), high_water_mark.reached_by(now));
        if order(&other.high_water_mark) > order(&self.high_water_mark) {
            self.high_water_mark = other.high_water_mark.clone();
        }
        self.stopped = self.stopped.or(other.stopped);
    }

    /// The error of a permit that was stopped or has run out.
    pub(crate) fn why_invalid(&self) -> Error {
        match self.stopped {
            None => self.permit.run_out(),
            Some(Stop::Expired) => self.permit.ended("has ended"),
            Some(Stop::Suspended) => Error::new(
                ErrorKind::LicenseRefused,
                "LICENSE_SUSPENDED",
                "The license is suspended.",
                "If the vendor has reinstated it, connect to the license server once.",
            ),
        }
    }

    pub(crate) fn age(&self, now: &Reading) -> f64 {
        self.high_water_mark.reached_by(now) - self.permit.issued_at()
    }

    pub(crate) fn life_left(&self, now: &Reading) -> f64 {
        if self.stopped.is_some() {
            return 0.0;
        }
        self.permit.expires_at() - self.counted(now).reached
    }

    pub(crate) fn has_run_out(&self, now: &Reading) -> bool {
        self.life_left(now) <= 0.0
    }

    /// Fails unless a build of this date can start from the permit.
    pub(crate) fn allow_start(&self, released: Option<ReleaseDate>, now: &Reading) -> Result<(), Error> {
        self.permit.cover(released)?;
        if !self.has_run_out(now) {
            return Ok(());
        }
        let error = self.why_invalid();
        let seems_valid = self.stopped.is_none() && now.wall < self.permit.expires_at();
        if !seems_valid || !self.high_water_mark.is_set_back(now) {
            return Err(error);
        }
        let (why, seen) = (error.message(), minute(self.high_water_mark.at.wall));
        let message = format!("{why} This machine's clock has already shown {seen}, and that time counts as used.");
        Err(Error::clock(message, "Connect to the license server once."))
    }
}

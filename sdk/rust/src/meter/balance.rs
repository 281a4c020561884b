//! A meter's balance, and the server's answers that state it.

use std::time::{SystemTime, UNIX_EPOCH};

use serde::Deserialize;
use serde_json::Value;

use super::hold::{AMOUNT_MAX, Call, Grant, Record};
use crate::clock::{moment, parse_time, seconds};
use crate::error::Error;

/// The length of the day on which summer time ends.
const DAY_SECONDS_MAX: f64 = 25.0 * 3600.0;

/// How much of a meter is used, and how much is left.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Balance {
    /// The meter's name.
    pub name: String,
    /// Whether the meter has no limit. `allowance` and `left` are then `None`.
    pub unlimited: bool,
    /// The allowance for each period.
    pub allowance: Option<u64>,
    /// What all computers have used in this period.
    pub used: u64,
    /// What this process can still spend of the allowance and the top-ups, without overage.
    pub left: Option<u64>,
    /// What other processes and open reservations hold. It is not a part of `left`.
    pub held: u64,
    /// The part of `used` that is overage.
    pub overage: u64,
    /// How much more overage is allowed; `None` if that has no limit.
    pub overage_left: Option<u64>,
    /// The end of the period, if it has one.
    pub resets_at: Option<SystemTime>,
    /// Whether a server has just stated these figures. Otherwise they are the last known ones, and `left` is what can be
    /// spent without a server.
    pub confirmed: bool,
}

/// An answer with the status 200.
#[derive(Default)]
pub(super) struct Answer {
    pub(super) hold_id: Option<String>,
    pub(super) grant: Grant,
    own: u64,
    balance: Option<Balance>,
}

impl Answer {
    /// Returns `None` unless `body` answers this call.
    pub(super) fn read(call: &Call, body: &Value) -> Option<Self> {
        let mut answer = Self::default();
        match call {
            Call::Open { .. } => {
                answer.hold_id = Some(body["hold_id"].as_str().filter(|id| !id.is_empty())?.to_owned());
            }
            Call::Read {} => answer.balance = Some(Balance::read(body)?),
            Call::Report(report) => {
                answer.grant = Grant::deserialize(body)
                    .ok()
                    .filter(|_| body["sequence"] == report.sequence || report.end.is_some())?;
                (answer.own, answer.balance) = (body["own"].as_u64()?, Some(Balance::read(&body["meter"])?));
                let is_granted = (report.ceiling..=AMOUNT_MAX).contains(&answer.grant.ceiling);
                return (is_granted || report.end.is_some()).then_some(answer);
            }
        }
        Some(answer)
    }

    /// The balance for this process, which can also spend what its own hold has.
    pub(super) fn balance(&self, call: &Call, record: &Record) -> Option<Balance> {
        let reported = if let Call::Report(report) = call {
            report.total
        } else {
            0
        };
        let taken = record.total.saturating_sub(reported).saturating_add(record.reserved);
        let mut balance = self.balance.clone()?;
        if let Some(free) = balance.left {
            let left = free.saturating_add(self.own).saturating_sub(taken);
            (balance.left, balance.held) = (Some(left), balance.held.saturating_add(free).saturating_sub(left));
        }
        Some(balance)
    }
}

impl Balance {
    /// The balance of a refusal, if it has one.
    pub(super) fn in_problem(error: &Error) -> Option<Self> {
        Self::read(&serde_json::from_str::<Value>(&error.problem()?).ok()?["meter"])
    }

    /// The next reset in a refusal, if it comes every day. The day alone then says nothing.
    pub(super) fn daily_reset(error: &Error) -> Option<f64> {
        let problem: Value = serde_json::from_str(&error.problem()?).ok()?;
        let time = |name: &str| parse_time(problem["meter"][name].as_str()?);
        let (from, until) = (time("started_at")?, time("resets_at")?);
        (until - from <= DAY_SECONDS_MAX).then_some(until)
    }

    fn read(body: &Value) -> Option<Self> {
        let amount = |name: &str| body[name].as_u64();
        Some(Self {
            name: body["name"].as_str()?.to_owned(),
            unlimited: body["unlimited"].as_bool()?,
            allowance: amount("allowance"),
            used: amount("used")?,
            left: amount("left"),
            held: amount("held")?,
            overage: amount("overage")?,
            overage_left: amount("overage_left"),
            resets_at: body["resets_at"].as_str().and_then(parse_time).map(moment),
            confirmed: true,
        })
    }

    pub(super) fn store(&self, record: &mut Record) {
        let resets_at = self.resets_at.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
        (record.allowance, record.used, record.unlimited) = (self.allowance, self.used, self.unlimited);
        record.resets_at = resets_at.map(|time| time.as_secs());
    }

    /// The balance without a server, if one is known. `last` has the figures that the file does not store.
    pub(super) fn stored(name: &str, unlimited: bool, record: &Record, last: Option<&Self>, room: u64) -> Option<Self> {
        (unlimited || record.allowance.is_some()).then(|| Self {
            name: name.to_owned(),
            unlimited,
            allowance: record.allowance.filter(|_| !unlimited),
            used: record.used,
            left: (!unlimited).then_some(room),
            held: last.map_or(room, |last| last.held),
            overage: last.map_or(0, |last| last.overage),
            overage_left: last.map_or(Some(0), |last| last.overage_left),
            resets_at: record.resets_at.map(|time| moment(seconds(time))),
            confirmed: false,
        })
    }
}

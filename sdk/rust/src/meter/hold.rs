//! One hold as a state machine: what may be spent, which call is next, and what its answer means. It has no clock, file
//! or socket.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use crate::error::{Error, ErrorKind};

pub(crate) const AMOUNT_MAX: u64 = (1 << 53) - 1;
/// A spend is reported after this time, and a hold without a spend for this time is quiet.
pub(super) const QUIET_SECONDS: f64 = 2.0;
/// The spends of this time share one entry in the list of recent spends.
const BUCKET_SECONDS: f64 = 0.1;

/// The content of a hold's file. `sdk/spec/meters.md` explains the members.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(crate) struct Record {
    pub(crate) v: u32,
    pub(crate) hold_id: Option<String>,
    pub(crate) sequence: u64,
    pub(crate) total: u64,
    pub(crate) reserved: u64,
    pub(crate) ceiling: u64,
    pub(crate) booked: u64,
    pub(crate) not_counted: u64,
    pub(crate) offline: u64,
    pub(crate) unsynced: Option<String>,
    pub(crate) allowance: Option<u64>,
    pub(crate) used: u64,
    pub(crate) resets_at: Option<u64>,
    #[serde(default)]
    pub(crate) unlimited: bool,
    pub(crate) token: Option<(u64, u64)>,
}

/// What happens to a hold.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Fate {
    #[default]
    Keep,
    Close,
    Abandon,
    /// A restore has lost the hold. Its id stays in the file until another hold replaces it.
    Replace,
}

#[derive(Clone, Serialize)]
#[serde(untagged)]
pub(super) enum Call {
    Read {},
    Open {
        #[serde(skip_serializing_if = "Option::is_none")]
        replaces: Option<String>,
    },
    Report(Report),
}

#[derive(Clone, Serialize)]
pub(super) struct Report {
    hold_id: String,
    pub(super) sequence: u64,
    pub(super) total: u64,
    pub(super) ceiling: u64,
    ahead: u64,
    pub(super) offline: bool,
    not_counted: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) end: Option<Fate>,
}

/// The ceiling and the offline amount in the answer to a report.
#[derive(Clone, Copy, Default, Deserialize)]
pub(super) struct Grant {
    pub(super) ceiling: u64,
    pub(super) offline: u64,
}

/// What the answer to a report means for those who wait.
#[derive(PartialEq, Eq)]
pub(super) enum Verdict {
    /// The total is booked. The ceiling is granted or refused.
    Booked,
    /// The hold has ended as requested.
    Ended,
    /// Another hold must be opened.
    Reopen,
    /// Nothing is known, so the report is repeated later.
    Unknown,
}

#[derive(Default)]
pub(super) struct Hold {
    pub(super) record: Record,
    pub(super) fate: Fate,
    /// Whether a report is needed although the total is booked.
    pub(super) is_requested: bool,
    /// When the next report is due, if there is something to report.
    pub(super) due: Option<f64>,
    /// When each recent amount was spent.
    recent: VecDeque<(f64, u64)>,
}

fn sum(one: u64, other: u64) -> u64 {
    one.saturating_add(other).min(AMOUNT_MAX)
}

impl Hold {
    /// Continues the hold of a process that has ended.
    pub(super) fn taken_over(mut record: Record, boot_id: &str, now: f64) -> Self {
        if record.hold_id.is_none() {
            (record.ceiling, record.booked) = (0, 0);
        }
        let may_lack_spends = record.hold_id.is_some()
            && record
                .unsynced
                .as_ref()
                .is_some_and(|id| id != boot_id || id.is_empty());
        let mut hold = Self {
            record,
            fate: if may_lack_spends { Fate::Abandon } else { Fate::Keep },
            ..Self::default()
        };
        hold.finish();
        hold.due = hold.has_news().then_some(now);
        hold
    }

    /// Counts the open reservations as used, and asks for nothing ahead any more.
    pub(super) fn finish(&mut self) {
        self.record.total = sum(self.record.total, std::mem::take(&mut self.record.reserved));
        self.stop_holding_ahead();
    }

    /// Lets the next report keep only the open reservations and the offline amount.
    pub(super) fn stop_holding_ahead(&mut self) {
        self.recent.clear();
    }

    /// How much may be spent without a call.
    pub(super) fn room(&self) -> u64 {
        let room = (self.record.ceiling).saturating_sub(sum(self.record.total, self.record.reserved));
        let is_usable = self.fate == Fate::Keep || (self.fate == Fate::Close && self.record.offline > 0);
        if is_usable { room } else { 0 }
    }

    /// Whether the server knows nothing of this hold, and needs to know nothing.
    pub(super) const fn is_blank(&self) -> bool {
        self.record.hold_id.is_none() && self.record.total == 0 && self.record.not_counted == 0
    }

    pub(super) fn has_news(&self) -> bool {
        let record = &self.record;
        let has_surplus = record.ceiling > sum(record.total, record.reserved.max(record.offline));
        self.is_requested || self.fate != Fate::Keep || record.total > record.booked || has_surplus
    }

    /// When the hold becomes quiet.
    pub(super) fn quiet_at(&self) -> f64 {
        (self.recent.back()).map_or(f64::NEG_INFINITY, |(at, _)| at + QUIET_SECONDS)
    }

    /// Asks for a report at `due` or earlier.
    pub(super) fn request(&mut self, due: f64) {
        (self.is_requested, self.due) = (true, Some(self.due.map_or(due, |other| other.min(due))));
    }

    pub(super) fn spend(&mut self, amount: u64, now: f64) {
        self.record.total = sum(self.record.total, amount);
        self.due.get_or_insert(now + QUIET_SECONDS);
        match self.recent.back_mut() {
            Some((at, spent)) if now - *at < BUCKET_SECONDS => *spent = sum(*spent, amount),
            _ => {
                self.recent.retain(|(at, _)| now - at < QUIET_SECONDS);
                self.recent.push_back((now, amount));
            }
        }
    }

    pub(super) fn reserve(&mut self, amount: u64, now: f64) {
        self.record.reserved = self.record.reserved.saturating_add(amount);
        self.spend(0, now);
    }

    /// Ends a reservation. At most twice its amount is counted.
    pub(super) fn settle(&mut self, reserved: u64, cost: u64, now: f64) {
        let counted = cost.min(2 * reserved);
        self.record.reserved = self.record.reserved.saturating_sub(reserved);
        self.record.not_counted = sum(self.record.not_counted, cost - counted);
        self.is_requested |= cost > counted;
        self.spend(counted, now);
    }

    /// Prepares one attempt, which asks for room for `wanted`. It may lower the ceiling, so the record must be saved
    /// before the call is sent. Only with `may_hold` does it ask for more than it needs.
    pub(super) fn call(&mut self, wanted: Option<u64>, may_hold: bool, now: f64) -> Call {
        let (record, is_kept) = (&mut self.record, self.fate == Fate::Keep);
        let Some(hold_id) = record.hold_id.clone().filter(|_| self.fate != Fate::Replace) else {
            let replaces = record.hold_id.clone();
            return Call::Open { replaces };
        };
        // A close can be missed. That must neither cost the offline amount, nor leave a part of the total that another
        // hold would report again. So an ordinary report comes first.
        let may_close =
            (record.offline, record.reserved) == (0, 0) && record.total <= record.ceiling.max(record.booked);
        let end = Some(self.fate).filter(|fate| *fate == Fate::Abandon || (*fate == Fate::Close && may_close));
        let may_hold = may_hold && is_kept;
        let recent = self
            .recent
            .iter()
            .filter(|(at, _)| may_hold && now - at < QUIET_SECONDS);
        let recent = recent.fold(0, |all, (_, spent)| sum(all, *spent));
        let taken = sum(record.total, record.reserved);
        let needed = wanted.filter(|_| is_kept).map(|wanted| sum(taken, wanted));
        if needed.is_some() {
            // A missed report may have raised the ceiling, so it is repeated even if its spend has failed.
            (self.is_requested, self.due) = (true, Some(now));
        } else {
            record.ceiling = record
                .ceiling
                .min(sum(taken, recent).max(sum(record.total, record.offline)));
        }
        record.sequence = sum(record.sequence, 1);
        Call::Report(Report {
            hold_id,
            sequence: record.sequence,
            total: record.total,
            ceiling: record.ceiling.max(needed.unwrap_or(record.total)),
            ahead: recent.saturating_sub(record.ceiling.saturating_sub(taken)),
            offline: may_hold,
            not_counted: record.not_counted,
            end,
        })
    }

    pub(super) fn opened(&mut self, hold_id: String) {
        let record = &mut self.record;
        (record.hold_id, record.sequence, record.ceiling, record.booked) = (Some(hold_id), 0, 0, 0);
        if self.fate == Fate::Replace {
            self.fate = Fate::Keep;
        }
    }

    pub(super) fn answered(&mut self, sent: &Report, answer: Result<Grant, &Error>, now: f64) -> Verdict {
        let record = &mut self.record;
        if (Some(&sent.hold_id), sent.sequence) != (record.hold_id.as_ref(), record.sequence) {
            return Verdict::Unknown;
        }
        let verdict = match answer.map_err(|error| (error.code(), error.kind())) {
            Ok(_) if sent.end.is_some() => self.restart(sent.total, sent),
            Err(("HOLD_NOT_FOUND" | "CONFLICT", _)) => {
                let counted = record.ceiling.max(record.booked);
                self.restart(counted, sent)
            }
            Err(("HOLD_LOST", _)) => {
                (self.fate, record.ceiling) = (Fate::Replace, 0);
                Verdict::Reopen
            }
            Err(_) if sent.end.is_some() => return Verdict::Unknown,
            Ok(grant) => {
                (record.ceiling, record.offline) = (grant.ceiling, grant.offline);
                self.book(sent)
            }
            Err(
                ("METER_LIMIT_REACHED" | "METER_NOT_FOUND" | "SEAT_LIMIT_REACHED", _) | (_, ErrorKind::LicenseRefused),
            ) => self.book(sent),
            Err(("SESSION_NOT_FOUND" | "ACTIVATION_ENDED", _)) => {
                (self.fate, record.booked) = (Fate::Close, sent.total);
                Verdict::Reopen
            }
            Err(_) => return Verdict::Unknown,
        };
        let pause = if verdict == Verdict::Booked { QUIET_SECONDS } else { 0.0 };
        self.due = self.has_news().then_some(now + pause);
        verdict
    }

    fn book(&mut self, sent: &Report) -> Verdict {
        (self.record.booked, self.is_requested) = (sent.total, self.record.not_counted > sent.not_counted);
        Verdict::Booked
    }

    /// Forgets a hold that has ended. What it has not counted goes to the next hold.
    fn restart(&mut self, counted: u64, sent: &Report) -> Verdict {
        let record = &mut self.record;
        self.is_requested |= record.offline > 0 && sent.end.is_none();
        record.total = record.total.saturating_sub(counted);
        record.not_counted = record.not_counted.saturating_sub(sent.not_counted);
        (record.hold_id, self.fate) = (None, Fate::Keep);
        (record.sequence, record.ceiling, record.booked, record.offline) = (0, 0, 0, 0);
        sent.end.map_or(Verdict::Reopen, |_| Verdict::Ended)
    }
}

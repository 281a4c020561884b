//! The term, the late period and the end of updates of a license, in requests and responses.

use jiff::tz::TimeZone;
use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Dates, License, PutLicense, Term};
use ledger::command::Command;
use ledger::id::PlanId;
use ledger::time::{At, Span};
use ledger::write::Write;
use serde::{Deserialize, Serialize};
use usher_api::clocks::today_is_unknown;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_api::{Api, time_zone};
use utoipa::ToSchema;

use crate::catalogue::license_status::Status;

pub const TERM_SECONDS_MAX: u64 = 36_600 * 86_400;

/// When a term starts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum TermFrom {
    /// At the license's start.
    #[default]
    Start,
    /// When the license's first seat is granted.
    FirstUse,
}

/// A term from first use.
#[derive(Debug, Serialize, ToSchema)]
pub struct FirstUseTerm {
    seconds: u64,
    /// When the first seat was granted. Until then it is `null`, and so is the license's `expires_at`.
    started_at: Option<Timestamp>,
}

/// The dates of a license other than its start and end. Each is omitted if it does not apply.
#[derive(Debug, Serialize, ToSchema)]
pub struct FurtherDates {
    #[serde(skip_serializing_if = "Option::is_none")]
    term: Option<FirstUseTerm>,
    /// How long the license can be used after `expires_at`.
    #[serde(skip_serializing_if = "Option::is_none")]
    late_seconds: Option<u64>,
    /// `true` while the license is in its late period.
    #[serde(skip_serializing_if = "Option::is_none")]
    overdue: Option<bool>,
    /// The end of updates: builds released later are refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    updates_until: Option<Timestamp>,
    /// How long the updates last from the first use, until that use sets `updates_until`.
    #[serde(skip_serializing_if = "Option::is_none")]
    updates_seconds: Option<u64>,
}

impl FurtherDates {
    pub fn of(ledger: &Ledger, license: &License) -> Self {
        let dates = ledger.dates(license.id);
        let has_ended = license.expires_at.is_some_and(|end| end <= ledger.at());
        Self {
            term: dates.term.map(|term| FirstUseTerm {
                seconds: term.length.secs_ceil(),
                started_at: term.started_at.map(Timestamp),
            }),
            late_seconds: Some(dates.late.secs_ceil()).filter(|seconds| *seconds > 0),
            overdue: (has_ended && Status::of(ledger, license) == Status::Active).then_some(true),
            updates_until: dates.updates_until.map(Timestamp),
            updates_seconds: ledger.waiting_updates(license.id).map(Span::secs_ceil),
        }
    }
}

/// The dates of a new license other than its start and end.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NewDates {
    pub term_seconds: Option<u64>,
    pub term_from: Option<TermFrom>,
    pub late_seconds: Option<u64>,
    pub updates_until: Option<At>,
}

impl NewDates {
    /// Returns the command that creates a license with these dates.
    pub fn command(self, api: &Api, mut create: CreateLicense) -> Result<Command, ApiError> {
        let mut dates = Dates {
            updates_until: self.updates_until,
            late: Span::from_secs(self.late_seconds.unwrap_or(0)),
            term: None,
        };
        let refuse = |problem: &str| Err(ApiError::field("term_seconds", problem));
        match (self.term_seconds, self.term_from) {
            (None, None) => {}
            (None, Some(_)) => return refuse("missing; `term_from` needs the term's length"),
            (Some(_), _) if create.expires_at.is_some() => return refuse("give a term or an end, not both"),
            (Some(seconds), _) if !(1..=TERM_SECONDS_MAX).contains(&seconds) => {
                return refuse("give 1 second to 100 years");
            }
            (Some(seconds), Some(TermFrom::FirstUse)) => {
                dates.term = Some(Term {
                    length: Span::from_secs(seconds),
                    started_at: None,
                });
            }
            (Some(seconds), _) => {
                if let (None, Some(problem)) = (
                    create.starts_at,
                    api.cluster().ledger(|ledger| today_is_unknown(api, ledger)),
                ) {
                    return refuse(problem);
                }
                let start = create.starts_at.unwrap_or_else(|| api.cluster().ledger(Ledger::at));
                (create.starts_at, create.expires_at) = (Some(start), Some(start.after(Span::from_secs(seconds))));
            }
        }
        if dates == Dates::default() {
            return Ok(Command::CreateLicense(create));
        }
        Ok(PutLicense::with_dates(Write::Create(create), dates).into())
    }
}

/// Returns the real length in days of an update period that starts at `from`. A period of whole years ends on the same
/// calendar date, so 365 becomes 366 across a leap day.
pub fn calendar_days(from: At, days: u32) -> u32 {
    let first = time_zone::day(from, &TimeZone::UTC);
    let by_calendar = || {
        let years = jiff::Span::new().try_years(days / 365).ok()?;
        u32::try_from(first.until(first.checked_add(years).ok()?).ok()?.get_days()).ok()
    };
    days.is_multiple_of(365).then(by_calendar).flatten().unwrap_or(days)
}

/// Returns the end of updates for a license of this plan that starts at `start`.
pub fn updates_of_plan(ledger: &Ledger, plan: PlanId, start: At) -> Option<At> {
    let days = calendar_days(start, ledger.plan_settings(plan).updates_days?);
    Some(start.after(Span::from_secs(u64::from(days) * 86_400)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_years_of_updates_end_on_the_same_date() {
        let from = |day| usher_api::http::time::day_begins(day).unwrap();
        let days = [
            ("2026-12-29", 365),
            ("2027-12-29", 365),
            ("2026-12-29", 730),
            ("2027-12-29", 90),
        ];
        assert_eq!(
            days.map(|(day, days)| calendar_days(from(day), days)),
            [365, 366, 731, 90]
        );
    }
}

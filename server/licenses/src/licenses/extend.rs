//! Changes the end of a license: to a date, or by a duration.

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::License as Row;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::Kind;
use ledger::sale::{PaidFor, StateLicense, Statement};
use ledger::time::At;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::free_plan::sold_end;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::Handle;
use usher_api::http::time::Timestamp;
use usher_api::time_zone::{self, End};
use utoipa::ToSchema;

use super::change::apply_to_current;
use super::view::{License, named_as_seen};
use super::{new_period, version_5};

/// A new end. Give `expires_at` or `by`.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Extension {
    /// When the license expires; `null` means never. The new end can be earlier than the current one. A date without a
    /// time means its last moment in the vendor's time zone. If billing or a shop keeps the license, this end lasts until
    /// the paid time changes.
    #[serde(default)]
    #[schema(value_type = Option<Timestamp>)]
    expires_at: Edit<End>,
    /// A duration such as `1y`, `6mo` or `30d`. It counts from the current end, or from now if that has passed. The end
    /// of a month stays the end of a month. If billing or a shop keeps the license, the time outlasts later payments.
    by: Option<Handle>,
    /// Also begin a new day, month and year of the license's meters now.
    #[serde(default)]
    new_period: bool,
    /// Refuse an `expires_at` that would shorten the license.
    #[serde(default)]
    only_later: bool,
}

/// Change when a license expires: to a later or earlier date, or by a duration.
#[utoipa::path(
    post, path = "/licenses/{id}/extend", tag = "licenses", request_body = Extension,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn extend_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: MaybeJson<Extension>,
) -> Result<Resource<License>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let command = || {
        let command = api
            .cluster()
            .ledger(|ledger| request.value.command(&api, ledger, license))?;
        Ok((command, request.value.by.is_some()))
    };
    apply_to_current(&api, caller, &request.bytes, license, command).await
}

impl Extension {
    pub(crate) fn command(&self, api: &Api, ledger: &Ledger, id: LicenseId) -> Result<Command, ApiError> {
        let license = ledger.license(id).ok_or_else(|| not_found(Kind::License))?;
        let new_period = self.new_period.then(|| new_period::statement(ledger, id)).transpose();
        let new_period = new_period.map_err(|problem| ApiError::field("new_period", problem))?;
        let (statement, if_version) = match (&self.expires_at, &self.by) {
            (Edit::Keep, None) => {
                let problem = "missing; give a date, null for no end, or `by`";
                return Err(ApiError::field("expires_at", problem));
            }
            (Edit::Keep, Some(by)) => {
                let (until, by) = renewal(api, ledger, license, by)?;
                if let Some(command) = version_5::renewal(ledger, license, until).filter(|_| !self.new_period) {
                    return Ok(command);
                }
                (Statement::Extend { until, by }, Some(license.version))
            }
            (_, Some(_)) => return Err(ApiError::field("by", "give this or `expires_at`, not both")),
            (end, None) => {
                let expires_at = end.clone().apply(None).map(|end| end.at(&time_zone::of(ledger)));
                let expires_at = expires_at.map(|end| within_grant(ledger, id, end));
                if let Some(new) = expires_at.filter(|_| self.only_later) {
                    check_later(ledger, license, new)?;
                }
                if !self.new_period {
                    return Ok(Command::ExtendLicense {
                        license: id,
                        expires_at,
                    });
                }
                (Statement::End(expires_at), None)
            }
        };
        Ok(StateLicense::new(id, if_version, [statement].into_iter().chain(new_period).collect()).into())
    }
}

/// For a pool, the last day of its grant means the grant's end. Only a pool with exactly that end follows renewals.
fn within_grant(ledger: &Ledger, pool: LicenseId, end: At) -> At {
    let (zone, allotment) = (
        time_zone::of(ledger),
        ledger.site().and_then(|it| it.allotment_of(pool)),
    );
    let is_last_day = |last: &At| end > *last && time_zone::day(end, &zone) == time_zone::day(*last, &zone);
    allotment.map(|it| it.ends_at).filter(is_last_day).unwrap_or(end)
}

/// The present end passes, so that a repeated call succeeds.
fn check_later(ledger: &Ledger, license: &Row, new: At) -> Result<(), ApiError> {
    let problem = match sold_end(ledger, license) {
        Some(end) if end <= new => return Ok(()),
        Some(end) => {
            let day = time_zone::day(end, &time_zone::of(ledger));
            format!("the license already ends later, on {day}")
        }
        None if ledger.dates(license.id).term.is_some() => "the license's term starts with its first use".to_owned(),
        None => "the license never ends".to_owned(),
    };
    Err(ApiError::field("expires_at", problem))
}

/// Returns the new end, and what kind of time leads to it.
fn renewal(api: &Api, ledger: &Ledger, license: &Row, by: &str) -> Result<(At, PaidFor), ApiError> {
    let refuse = |fault| ApiError::field("by", format!("it {fault}"));
    let by = pasted::term(by).map_err(refuse)?;
    let Some(end) = sold_end(ledger, license) else {
        let problem = match ledger.dates(license.id).term {
            Some(_) => "the license's term starts with its first use; extend it afterwards, or give it an end date",
            None => "the license never ends; to limit it, give it an end date",
        };
        return Err(ApiError::field("by", problem));
    };
    if let Some(problem) = today_is_unknown(api, ledger) {
        return Err(ApiError::field("by", problem));
    }
    let end = pasted::after(Timestamp(end.max(ledger.at())).into(), by, &time_zone::of(ledger)).map_err(refuse)?;
    Ok((Timestamp::try_from(end).map_err(ApiError::internal)?.0, paid_for(by)))
}

fn paid_for(duration: jiff::Span) -> PaidFor {
    match duration.get_months() % 12 {
        _ if !duration.years(0).months(0).is_zero() => PaidFor::Date,
        0 => PaidFor::Years,
        _ => PaidFor::Months,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_months_and_years_begin_periods() {
        use PaidFor::{Date, Months, Years};
        let kinds =
            ["1y", "12mo", "1mo", "1y 6mo", "30d", "365d", "1y 1d"].map(|by| paid_for(pasted::term(by).unwrap()));
        assert_eq!(kinds, [Years, Years, Months, Months, Date, Date, Date]);
    }
}

//! The vendor's time zone, in which the dates of licenses begin and end.

use jiff::tz::TimeZone;
use pasted::DayOrTime;
use serde_json::json;

use crate::cli::Answered;
use crate::cli::output::Output;
use crate::cli::parse::LicenseDate;
use crate::client::{CallError, Client, api};

/// Fetches the vendor's time zone.
pub(in crate::cli) async fn get(client: &Client) -> Result<TimeZone, CallError> {
    let answer = client.call(api::get_time_zone()).await?;
    Ok(usher_api::time_zone::named(&answer.time_zone()).unwrap_or(TimeZone::UTC))
}

/// Converts a date to a time in the vendor's zone.
pub(super) async fn resolve(client: &Client, date: Option<LicenseDate>) -> Result<Option<String>, CallError> {
    Ok(match date.map(|date| date.read) {
        None => None,
        Some(DayOrTime::Time(at)) => Some(at.to_string()),
        Some(day) => Some(day.in_zone(&get(client).await?).to_string()),
    })
}

/// Shows the zone, after setting it if one is given.
pub(super) async fn run(client: &Client, output: Output, new: Option<String>) -> Answered {
    let (answer, note) = match new {
        Some(name) => (
            client.call(api::set_time_zone(&json!({"time_zone": name}))).await?,
            " Existing licenses keep their start and end.",
        ),
        None => (client.call(api::get_time_zone()).await?, ""),
    };
    let zone = answer.time_zone();
    Ok(output.answer(&answer, |_| {
        format!("The dates of licenses begin and end in {zone}.{note}\n")
    })?)
}

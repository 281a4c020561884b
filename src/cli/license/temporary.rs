//! Extra seats until a date, and key rotation.

use clap::Args;
use serde_json::{Value, json};

use super::preview::{Change, Previewed};
use super::{Which, time_zone};
use crate::cli::Answered;
use crate::cli::consequence::Consent;
use crate::cli::output::Output;
use crate::cli::parse;
use crate::cli::request_body::set;
use crate::client::{CallError, Client, api};

#[derive(Debug, Args)]
pub(super) struct ExtraSeats {
    #[command(flatten)]
    pub(super) which: Which,

    /// The number of seats in addition to the license's own or its plan's
    #[arg(long, value_name = "N")]
    seats: u32,

    /// When they end: a date, a time, or a duration from now
    #[arg(long, value_name = "TIME", value_parser = parse::license_until)]
    until: parse::LicenseDate,

    #[command(flatten)]
    previewed: Previewed,
}

impl ExtraSeats {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let license = &self.which.license;
        let body = json!({"seats": self.seats, "until": time_zone::resolve(client, Some(self.until)).await?});
        let change = Change::new(
            license,
            json!({"extra_seats": body}),
            api::set_extra_seats(license, &body),
        );
        self.previewed.run(client, output, change, |_| {}).await
    }
}

#[derive(Debug, Args)]
pub(super) struct RotateKey {
    #[command(flatten)]
    pub(super) which: Which,

    /// Keep accepting the old key until a date, a time, or for a duration
    #[arg(long, value_name = "TIME", value_parser = parse::license_until)]
    pub(super) old_key_until: Option<parse::LicenseDate>,

    /// Also end all live sessions and activations except trials, because the key has leaked
    #[arg(long, conflicts_with = "old_key_until")]
    pub(super) end_sessions: bool,

    /// Also mail the new key to the customer
    #[arg(long)]
    pub(super) mail_key: bool,

    #[command(flatten)]
    pub(super) consent: Consent,
}

impl RotateKey {
    pub(super) async fn body(&self, client: &Client) -> Result<Value, CallError> {
        let mut body = json!({});
        set(
            &mut body,
            "old_key_until",
            time_zone::resolve(client, self.old_key_until).await?,
        );
        set(&mut body, "end_sessions", self.end_sessions.then_some(true));
        Ok(body)
    }
}

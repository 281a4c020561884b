//! The changes of a license that have at most one value: suspending, reinstating, revoking, a new period, and undo.

use clap::Args;
use serde_json::json;

use super::Which;
use super::preview::{Change, Previewed};
use crate::cli::Answered;
use crate::cli::output::{Output, remark};
use crate::cli::request_body::set;
use crate::client::Client;
use crate::client::api::{self, License};

#[derive(Debug, Args)]
pub(super) struct WithReason {
    #[command(flatten)]
    pub(super) which: Which,

    /// The reason, which clients can read
    #[arg(long)]
    reason: String,

    #[command(flatten)]
    previewed: Previewed,
}

impl WithReason {
    pub(super) async fn suspend(self, client: &Client, output: Output) -> Answered {
        let (license, body) = (&self.which.license, json!({"reason": self.reason}));
        let change = Change::new(license, json!({"suspend": body}), api::suspend_license(license, &body));
        self.previewed.run(client, output, change, |_| {}).await
    }

    pub(super) async fn revoke(self, client: &Client, output: Output) -> Answered {
        let (license, body) = (&self.which.license, json!({"reason": self.reason}));
        let change = Change::new(license, json!({"revoke": body}), api::revoke_license(license, &body));
        self.previewed.run(client, output, change, |_| {}).await
    }
}

#[derive(Debug, Args)]
pub(super) struct Reinstate {
    #[command(flatten)]
    pub(super) which: Which,

    /// Also override the suspensions that are not from staff, such as a paused subscription
    #[arg(long)]
    all: bool,

    #[command(flatten)]
    previewed: Previewed,
}

impl Reinstate {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let (license, mut body) = (&self.which.license, json!({}));
        set(&mut body, "all", self.all.then_some(true));
        let change = Change::new(
            license,
            json!({"reinstate": body}),
            api::reinstate_license(license, &body),
        );
        let report = |after: &License| {
            for remaining in after.suspensions().iter().filter(|it| it.overridden() == Some(false)) {
                let can_override = remaining.source() == "billing";
                let hint = if can_override {
                    " To override that, use --all."
                } else {
                    ""
                };
                remark(&format!("The license is still suspended. {}{hint}", remaining.text()));
            }
        };
        self.previewed.run(client, output, change, report).await
    }
}

#[derive(Debug, Args)]
pub(super) struct WithoutValue {
    #[command(flatten)]
    pub(super) which: Which,

    #[command(flatten)]
    previewed: Previewed,
}

impl WithoutValue {
    pub(super) async fn end_extra_seats(self, client: &Client, output: Output) -> Answered {
        let license = &self.which.license;
        let change = Change::new(license, json!({"end_extra_seats": {}}), api::end_extra_seats(license));
        self.previewed.run(client, output, change, |_| {}).await
    }

    pub(super) async fn new_period(self, client: &Client, output: Output) -> Answered {
        let (license, body) = (&self.which.license, json!({}));
        let change = Change::new(
            license,
            json!({"new_period": body}),
            api::begin_new_period(license, &body),
        );
        self.previewed.run(client, output, change, |_| {}).await
    }

    pub(super) async fn undo(self, client: &Client, output: Output) -> Answered {
        // The version keeps the command from undoing a change that is made while a person reads the question.
        let license = &self.which.license;
        let body = json!({"if_version": client.call(api::get_license(license)).await?.version()});
        let change = Change::new(license, json!({"undo": body}), api::undo_license_change(license, &body));
        self.previewed.run(client, output, change, |_| {}).await
    }
}

//! Activated computers: list, activate without a network, deactivate, and extend a trial.

use std::path::PathBuf;

use anyhow::{Context, anyhow};
use clap::{Args, Subcommand};
use jiff::Timestamp;
use serde_json::json;
use usher_node::private_files::Reserved;

use super::extend::report_end;
use super::loans::return_codes;
use super::{Which, time_zone};
use crate::cli::cells::{cell, end, minute};
use crate::cli::listing::{Paging, all_items};
use crate::cli::output::{Cell, Output, Style, remark};
use crate::cli::resource::Kind;
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, ActivatedMachine, Object};

/// How activations are shown.
const KIND: Kind<ActivatedMachine> = Kind {
    columns: &[
        ("ACTIVATION", |item| cell(item.id())),
        ("COMPUTER", |item| cell(item.name())),
        ("ACTIVATED", |item| minute(item.activated_at())),
        ("LAST SEEN", |item| minute(item.last_seen_at())),
        ("NOTE", note),
    ],
    lines: &[
        ("activation", |item| cell(item.id())),
        ("computer", |item| cell(item.name())),
        ("activated", |item| minute(item.activated_at())),
        ("permit ends by", |item| end(item.permit_until())),
        ("trial ends", |item| minute(item.trial_ends_at())),
    ],
    order: ActivatedMachine::id,
    none: "No computer is activated on this license.",
    ..Kind::DEFAULT
};

fn note(item: &ActivatedMachine) -> Cell {
    if item.is_beyond_seats() == Some(true) {
        Cell::new("beyond the seats").styled(Style::Warning)
    } else if item.trial_ends_at().exists() {
        Cell::new(format!("trial until {}", minute(item.trial_ends_at()).as_text()))
    } else {
        Cell::new(if item.by_file() == Some(true) { "by file" } else { "" })
    }
}

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// List the activated computers of a license
    #[command(after_help = "\
Examples:
  usher license activations lic_…
  usher license activations lic_… --search anns-laptop")]
    Activations {
        #[command(flatten)]
        which: Which,

        /// Only computers whose name contains this text
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Activate a computer without a network, and write its permit
    #[command(after_help = "\
Example:
  usher license activate lic_… --request laptop.request --out laptop.permit

`python -m usher_client borrow request` prints the request on the computer.")]
    Activate(Activate),
    /// Deactivate a computer; its seat is free immediately, and it stops at its next check
    #[command(after_help = "\
Examples:
  usher license deactivate lic_… act_…
  usher license deactivate lic_… return_…
  usher license deactivate lic_… --trials-since 2027-03-01T14:00:00Z")]
    Deactivate {
        #[command(flatten)]
        which: Which,

        /// The activation, as `usher license activations` lists it; or the computer's return code, or a file with it
        #[arg(value_name = "ACTIVATION|CODE", required_unless_present = "trials_since")]
        computer: Vec<String>,

        /// Instead, delete all trials that began since this time, such as those of a flood; their computers can start new ones
        #[arg(long, value_name = "TIME", value_parser = parse::past_begin, conflicts_with = "computer")]
        trials_since: Option<Timestamp>,
    },
    /// Change when one computer's trial ends
    #[command(after_help = "\
Example:
  usher license extend-trial lic_… act_… --until 2027-03-31")]
    ExtendTrial {
        #[command(flatten)]
        which: Which,

        /// The activation, as `usher license activations` lists it
        activation: String,

        /// The new end: a date, a time, or a duration from now. A duration never shortens the trial
        #[arg(long, value_name = "TIME", value_parser = parse::license_until)]
        until: parse::LicenseDate,
    },
}

#[derive(Debug, Args)]
pub(super) struct Activate {
    #[command(flatten)]
    which: Which,

    /// A file with the computer's request
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    request: PathBuf,

    /// The permit's file to write; it must not exist
    #[arg(long, value_name = "FILE", value_parser = parse::new_path())]
    out: PathBuf,
}

impl Verb {
    pub(super) const fn which(&mut self) -> &mut Which {
        let (Self::Activate(Activate { which, .. })
        | Self::Activations { which, .. }
        | Self::Deactivate { which, .. }
        | Self::ExtendTrial { which, .. }) = self;
        which
    }

    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        match self {
            Self::Activate(activate) => activate.run(client, output).await,
            Self::Activations { which, search, paging } => {
                let call = api::list_activations(&which.license).with("search", search);
                let kind = super::for_license(client, Some(&which.license), KIND).await;
                kind.list(client, output, &paging, call).await
            }
            Self::Deactivate {
                which,
                trials_since: Some(since),
                ..
            } => delete_trials(client, output, &which, since).await,
            Self::Deactivate { which, computer, .. } => {
                let body = match &computer[..] {
                    [id] if pasted::name(id).starts_with("act_") => json!({"activation": id}),
                    _ => {
                        json!({"return_code": return_codes(&computer).context("expected an activation such as act_…")?})
                    }
                };
                client.call(api::deactivate_machine(&which.license, &body)).await?;
                Ok(output.answer(&json!({"deactivated": true}), |_| {
                    "The computer is deactivated, and its seat is free.\n".to_owned()
                })?)
            }
            Self::ExtendTrial {
                which,
                activation,
                until,
            } => {
                let zone = time_zone::get(client).await?;
                let list = api::list_activations(&which.license).with("search", Some(pasted::name(&activation)));
                let listed = all_items(client, list).await?;
                let ends_at = until.read.in_zone(&zone);
                let mut named = listed.iter().filter(|item| item.id() == pasted::name(&activation));
                let present = named.find_map(|item| item.trial_ends_at().timestamp());
                if let Some(present) = present.filter(|present| until.is_from_now && ends_at < *present) {
                    let advice = "give a longer duration, or a date to shorten it";
                    return Err(anyhow!(
                        "the trial already lasts until {present:.0}; nothing was changed\nnext: {advice}"
                    )
                    .into());
                }
                let body = json!({"activation": activation, "ends_at": ends_at});
                let after = client.call(api::extend_trial(&which.license, &body)).await?;
                if let Some(before) = listed.iter().find(|item| item.id() == after.id()) {
                    report_end("the trial", [&before.trial_ends_at(), &after.trial_ends_at()], &zone);
                }
                KIND.show(output, &after)
            }
        }
    }
}

async fn delete_trials(client: &Client, output: Output, which: &Which, since: Timestamp) -> Answered {
    let client = &client.for_many_changes();
    let listed = all_items(client, api::list_activations(&which.license)).await?;
    let is_meant =
        |item: &&ActivatedMachine| item.trial_ends_at().exists() && item.activated_at().timestamp() >= Some(since);
    let trials: Vec<_> = listed.iter().filter(is_meant).collect();
    let count = trials.len();
    for (done, trial) in (1..).zip(trials) {
        let body = json!({"activation": trial.id()});
        client.call(api::deactivate_machine(&which.license, &body)).await?;
        if done % 1_000 == 0 {
            remark(&format!("Deleted {done} of {count} trials."));
        }
    }
    Ok(output.answer(&json!({"deleted": count}), |_| format!("Trials deleted: {count}.\n"))?)
}

impl Activate {
    async fn run(self, client: &Client, output: Output) -> Answered {
        let request = pasted::read_file(&self.request).context("--request")?;
        let cannot_write = || format!("--out: {} cannot be created", self.out.display());
        // The file is created first, so that a wrong path fails before a seat is used.
        let file = Reserved::new(&self.out).with_context(cannot_write)?;
        let body = json!({"request": *request});
        let activated = client.call(api::activate_machine(&self.which.license, &body)).await?;
        file.fill(activated.file().as_bytes()).with_context(cannot_write)?;
        let next = format!(
            "\nCopy {} to the computer, and run `python -m usher_client borrow import FILE` there.\n",
            self.out.display()
        );
        KIND.show_with(output, &activated.read_as(), &next)
    }
}

//! `usher backup list` and `inspect`: what is known about backups without the recovery key.

use backup::{Listed, Location, Locked, Store};
use clap::Args;
use serde_json::{Value, json};
use usher_node::backups::load;

use crate::cli::node::Settings;
use crate::cli::output::{Cell, Output, Style};
use crate::cli::resource::{cell, minute};
use crate::cli::{Answered, Failure};

/// The backup that a command reads.
#[derive(Debug, Args)]
pub(super) struct Choice {
    /// A backup, or a folder for its newest good one: a path, s3://… or gs://… [default: backup.destination]
    #[arg(value_name = "LOCATION")]
    pub(super) location: Option<Location>,
}

/// The location that was given, or else the configured destination.
pub(super) fn or_destination(given: Option<Location>, settings: &Settings) -> Result<Location, Failure> {
    if let Some(location) = given {
        return Ok(location);
    }
    let unset = || {
        Failure::Usage(
            "LOCATION: name the directory or bucket; backup.destination is not set on this machine".to_owned(),
        )
    };
    settings
        .resolve()?
        .config
        .backup
        .destination
        .get()
        .cloned()
        .ok_or_else(unset)
}

/// List the backups in a directory or bucket, the newest first
///
/// A backup is good if it was read back after writing. An unconfirmed one is being written, was interrupted, or was copied
/// without its receipt (.json).
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher backup list s3://example/usher")]
pub(super) struct List {
    /// The folder: a path, s3://… or gs://… [default: backup.destination]
    #[arg(value_name = "LOCATION")]
    location: Option<Location>,
}

impl List {
    pub(super) async fn run(self, output: Output) -> Answered {
        let folder = or_destination(self.location, &Settings::default())?;
        let item = |Listed { name, bytes, is_good }| {
            json!({
                "location": folder.join(&name.to_string()).to_string(),
                "cluster": name.cluster.to_string(),
                "at": name.at,
                "bytes": bytes,
                "good": is_good,
            })
        };
        let items: Vec<Value> = Store::open(&folder)?.list().await?.into_iter().map(item).collect();
        let row = |item: &Value| {
            let state = if item["good"] == true {
                Cell::new("good")
            } else {
                Cell::new("unconfirmed").styled(Style::Warning)
            };
            vec![minute(item, "/at"), size(item), state, cell(item, "/location")]
        };
        Ok(output.answer(&json!({"items": items}), |page| {
            if items.is_empty() {
                return format!("{folder} contains no backups.\n");
            }
            page.table(
                &["TIME", "SIZE", "STATE", "BACKUP"],
                &items.iter().map(row).collect::<Vec<_>>(),
            )
        })?)
    }
}

/// Show a backup's cluster, time and recovery key, without opening it
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher backup inspect /mnt/backups/usher")]
pub(super) struct Inspect {
    #[command(flatten)]
    choice: Choice,
}

impl Inspect {
    pub(super) async fn run(self, output: Output) -> Answered {
        let location = or_destination(self.choice.location, &Settings::default())?;
        let backup = to_json(&load::find(&location).await?);
        Ok(output.answer(&backup, |page| page.details(&details(&backup)))?)
    }
}

pub(super) fn to_json(file: &Locked) -> Value {
    let mut backup = json!(file.manifest());
    backup["location"] = json!(file.location().to_string());
    backup["bytes"] = json!(file.size());
    backup
}

pub(super) fn details(backup: &Value) -> Vec<(&'static str, Cell)> {
    let mut lines = vec![
        ("backup", cell(backup, "/location")),
        ("time", cell(backup, "/at")),
        ("size", size(backup)),
        ("cluster", cell(backup, "/cluster")),
        ("epoch", cell(backup, "/epoch")),
        ("version", cell(backup, "/version")),
        ("recovery key", cell(backup, "/recovery_key")),
        ("audit records", cell(backup, "/audit_records")),
    ];
    if backup["audit_missing"] != 0 {
        lines.push(("missing records", cell(backup, "/audit_missing").styled(Style::Warning)));
    }
    lines
}

pub(super) fn size(backup: &Value) -> Cell {
    Cell::number(match backup["bytes"].as_u64().unwrap_or(0).div_ceil(1_024) {
        kib @ ..10_240 => format!("{kib} KiB"),
        kib => format!("{} MiB", kib / 1_024),
    })
}

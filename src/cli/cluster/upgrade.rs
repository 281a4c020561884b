//! `usher cluster upgrade`: the release that each node runs, and the step that finishes an upgrade.

use clap::Subcommand;
use serde_json::{Value, json};

use crate::cli::Answered;
use crate::cli::output::{Cell, Output, Page, Style};
use crate::cli::resource::{cell, minute, number, text};
use crate::client::{Call, Client};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Show the release that each node runs, and what to do before the upgrade can be finished
    #[command(after_help = "\
Example:
  usher cluster upgrade status")]
    Status,
    /// Enable the new release's commands and rules on all nodes; this cannot be undone
    ///
    /// Run this after every node runs the new release. Until then, you can return any node to the previous release.
    /// Afterwards, the previous release refuses the nodes' data. The command changes nothing while a node does not respond
    /// or runs an earlier release. Without it, the upgrade is finished when all nodes have run the new release for a day.
    #[command(after_help = "\
Example:
  usher cluster upgrade finish")]
    Finish,
}

/// Examples for `--help`.
pub(super) const HELP: &str = "\
Examples:
  usher cluster upgrade status                       which release each node runs
  usher cluster upgrade finish                       after all nodes run the new release";

impl Verb {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let nothing = json!({});
        let call = match self {
            Self::Status => Call::get("/cluster/upgrade"),
            Self::Finish => Call::post("/cluster/upgrade/finish", &nothing),
        };
        let upgrade = client.call(call).await?;
        Ok(output.answer(&upgrade, |page| shown(*page, &upgrade))?)
    }
}

fn shown(page: Page, upgrade: &Value) -> String {
    let nodes = upgrade["nodes"].as_array().map(Vec::as_slice).unwrap_or_default();
    let row = |node: &Value| {
        let state = if node["answers"] == true {
            Cell::new("responds")
        } else {
            Cell::new("does not respond").styled(Style::Bad)
        };
        vec![
            number(node, "/id"),
            cell(node, "/name"),
            cell(node, "/version"),
            number(node, "/supported_version"),
            state,
        ]
    };
    let rows: Vec<_> = nodes.iter().map(row).collect();
    let nodes = page.table(&["NODE", "NAME", "USHER", "SUPPORTS VERSION", "STATE"], &rows);
    let version = page.details(&[("cluster version", cell(upgrade, "/cluster_version"))]);
    format!("{version}\n{nodes}\n{}", what_next(upgrade))
}

fn automatic_finish(upgrade: &Value) -> String {
    if !upgrade["finishes_at"].is_null() {
        return format!(
            "It is finished automatically at {}. To prevent this, set upgrade.finish to manual on any node.\n",
            minute(upgrade, "/finishes_at").as_text()
        );
    }
    let held_by = upgrade["held_by"].as_array().into_iter().flatten();
    let held_by: Vec<&str> = held_by.filter_map(Value::as_str).collect();
    format!(
        "It is not finished automatically, because upgrade.finish is manual on {}.\n",
        held_by.join(", ")
    )
}

fn what_next(upgrade: &Value) -> String {
    if upgrade["finished"] == true {
        return "The upgrade is finished.\n".to_owned();
    }
    let waiting_for = upgrade["waiting_for"].as_array().map(Vec::as_slice).unwrap_or_default();
    if waiting_for.is_empty() {
        let target = text(upgrade, "/target_version");
        return format!(
            "Every node supports version {target}. To finish the upgrade, run `usher cluster upgrade finish`. Until then, you \
             can return any node to its previous release.\n{}",
            automatic_finish(upgrade)
        );
    }
    let lines = waiting_for
        .iter()
        .map(|why| format!("  {}\n", why.as_str().unwrap_or_default()));
    format!(
        "To do before the upgrade can be finished:\n{}",
        lines.collect::<String>()
    )
}

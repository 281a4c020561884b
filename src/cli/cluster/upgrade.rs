//! `usher cluster upgrade`: the release that each node runs, and the step that finishes an upgrade.

use clap::Subcommand;

use crate::cli::Answered;
use crate::cli::cells::{cell, minute, number, text};
use crate::cli::output::{Cell, Output, Page, Style};
use crate::client::Client;
use crate::client::api::{self, NodeUpgrade, UpgradeView};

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
    /// or runs an earlier release. Without it, the upgrade is finished when all nodes have run the new release for a day
    /// and a current backup exists.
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
        let call = match self {
            Self::Status => api::get_upgrade(),
            Self::Finish => api::finish_upgrade(),
        };
        let upgrade = client.call(call).await?;
        Ok(output.answer(&upgrade, |page| shown(*page, &upgrade))?)
    }
}

fn shown(page: Page, upgrade: &UpgradeView) -> String {
    let nodes = upgrade.nodes();
    let row = |node: &NodeUpgrade| {
        let state = if node.answers() == Some(true) {
            Cell::new("responds")
        } else {
            Cell::new("does not respond").styled(Style::Bad)
        };
        vec![
            number(node.id()),
            cell(node.name()),
            cell(node.version()),
            number(node.supported_version()),
            state,
        ]
    };
    let rows: Vec<_> = nodes.iter().map(row).collect();
    let nodes = page.table(&["NODE", "NAME", "USHER", "SUPPORTS VERSION", "STATE"], &rows);
    let version = page.details(&[("cluster version", cell(upgrade.cluster_version()))]);
    format!("{version}\n{nodes}\n{}", what_next(upgrade))
}

fn automatic_finish(upgrade: &UpgradeView) -> String {
    if upgrade.finishes_at().exists() {
        return format!(
            "It is finished automatically at {}. To prevent this, set upgrade.finish to manual on any node.\n",
            minute(upgrade.finishes_at()).as_text()
        );
    }
    if upgrade.held_by().is_empty() {
        return "It is not finished automatically until there is a current backup; see `usher status`.\n".to_owned();
    }
    format!(
        "It is not finished automatically, because upgrade.finish is manual on {}.\n",
        upgrade.held_by().join(", ")
    )
}

fn what_next(upgrade: &UpgradeView) -> String {
    if upgrade.finished() == Some(true) {
        return "The upgrade is finished.\n".to_owned();
    }
    let waiting_for = upgrade.waiting_for();
    if waiting_for.is_empty() {
        let target = text(upgrade.target_version());
        return format!(
            "Every node supports version {target}. To finish the upgrade, run `usher cluster upgrade finish`. Until then, you \
             can return any node to usher 0.5.0.\n{}",
            automatic_finish(upgrade)
        );
    }
    let lines = waiting_for.iter().map(|why| format!("  {why}\n"));
    format!(
        "To do before the upgrade can be finished:\n{}",
        lines.collect::<String>()
    )
}

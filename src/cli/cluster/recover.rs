//! `usher cluster recover`: continues a cluster from one stopped node.

use std::fmt::Write;
use std::io::{IsTerminal, stdin};
use std::sync::Arc;

use anyhow::{anyhow, ensure};
use clap::Args;
use ledger::cluster::EpochCause;
use ledger::time::At;
use ledger::version::ClusterVersion;
use raft::platform::Platform;
use serde_json::json;
use storage::Directory;
use usher::cluster::clock::CONFIRMED_WITHIN;
use usher::recovery::{Plan, Recovery};
use usher::server::ServerConfig;
use usher_api::Timestamp;
use usher_node::keys::KeyFile;
use usher_node::signer::is_of_site;

use crate::cli::node::Settings;
use crate::cli::output::{Output, remark};
use crate::cli::server::{check_whole, explain_damage, how_to_replace};
use crate::cli::{Answered, Failure, parse};

/// Continue the cluster from this stopped node after the majority was lost, or set its clock back
///
/// Works on the node's data directory, without a token. It shows a plan and changes nothing until you type the cluster's
/// id. Then this node is the only member, and the others must join again with empty data directories. It is refused while
/// another member with data answers.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher cluster recover --dry-run                    only show the plan
  usher cluster recover --data /var/lib/usher
  usher cluster recover --clock --today 2027-03-01   the cluster clock is in the future")]
pub(super) struct Recover {
    /// Also set the cluster clock back to this machine's clock
    #[arg(long, requires = "today")]
    clock: bool,

    /// Today's date, from a reliable source; needed with --clock, and if the last entry is more than 7 days old
    #[arg(long, value_name = "DATE", value_parser = parse::now_or_today)]
    today: Option<jiff::Timestamp>,

    /// Show the plan and change nothing
    #[arg(long, conflicts_with = "confirm")]
    dry_run: bool,

    /// The cluster's id, instead of typing it at the prompt
    #[arg(long, value_name = "CLUSTER")]
    confirm: Option<String>,

    #[command(flatten)]
    settings: Settings,
}

impl Recover {
    pub(super) async fn run(self, output: Output) -> Answered {
        let config = self.settings.resolve()?.config;
        let data = config.data_dir();
        let keys = KeyFile::load(&data)?;
        let directory = Arc::new(Directory::open(&data)?);
        let platform = Platform::system(directory.clone());
        check_whole(&*platform.disk, &data, &keys)?;
        let now = || At::from_ms(platform.clock.unix_ms());
        remark("Reading the log and asking the other members…");
        let recovery = Recovery::open(&keys.identity, platform.clone(), &ServerConfig::of(&config))
            .await
            .map_err(|error| explain_damage(error, &data, &how_to_replace(&data, &keys)))?;
        recovery.check().await?;
        let plan = recovery.plan();
        self.check_time(&plan, &keys, now())?;
        let removed = plan.removed.iter().map(
            |node| json!({"id": node.id.get(), "name": node.name, "peer_address": node.peer_address, "api_url": node.api_url}),
        );
        let answer = json!({
            "recovered": !self.dry_run,
            "cluster": keys.identity.cluster.to_string(),
            "node": keys.identity.node.get(),
            "epoch": plan.epoch,
            "last_entry": plan.last_entry,
            "last_entry_at": Timestamp(plan.last_entry_at),
            "audit_missing": plan.audit_missing,
            "excluded": plan.excluded.as_ref().map(ToString::to_string),
            "removed": removed.collect::<Vec<_>>(),
        });
        let described = self.describe(&plan, &keys, now());
        if self.dry_run {
            return Ok(output.answer(&answer, |_| described)?);
        }
        remark(&described);
        self.confirm(&keys.identity.cluster.to_string())?;
        let cause = if self.clock {
            EpochCause::ClockSetBack { to: now() }
        } else {
            EpochCause::MajorityLost
        };
        if plan.cluster_version < ClusterVersion::OLDEST_SERVED {
            let folder = storage::copy::make(&directory)?;
            remark(&format!(
                "Copied the data to {} before it is migrated.",
                folder.display()
            ));
        }
        recovery.begin(cause, now()).await?;
        Ok(output.answer(&answer, |_| {
            format!(
                "Epoch {} has begun. Start this node:\n\n  {}\n\nThen add the other nodes with `usher cluster join-token` \
                 and `usher join`.\nWith [bootstrap] settings, they join automatically once their data directories are empty.\n\
                 Then follow \"After a restore\" in the manual's page on backups.\n",
                plan.epoch,
                self.settings.server_command()
            )
        })?)
    }

    fn check_time(&self, plan: &Plan, keys: &KeyFile, now: At) -> anyhow::Result<()> {
        let (shown, last) = (Timestamp(now), Timestamp(plan.last_entry_at));
        if let Some(today) = self.today {
            let apart_ms = i128::from(today.as_millisecond()).abs_diff(now.ms().into());
            ensure!(
                apart_ms <= CONFIRMED_WITHIN.ms().into(),
                "--today: this machine's clock shows {shown}; correct the clock or the date"
            );
        } else {
            ensure!(
                self.dry_run || !plan.is_far_from(now),
                "this machine's clock shows {shown}, long after the last entry at {last}; if the clock is right, confirm \
                 today's date with --today DATE"
            );
        }
        if self.clock {
            ensure!(
                now < plan.last_entry_at,
                "--clock: the cluster clock shows {last}, which is not ahead of this machine's clock ({shown})"
            );
            let certified = keys.certified()?.unwrap_or_default().start;
            ensure!(
                certified <= now || is_of_site(&keys.chain),
                "--clock: the cluster's certificate is dated {}, so it could sign nothing until then; first replace it \
                 with `usher key certify` and `usher key install`",
                Timestamp(certified)
            );
        }
        Ok(())
    }

    fn describe(&self, plan: &Plan, keys: &KeyFile, now: At) -> String {
        let starts_at = if self.clock { now } else { now.max(plan.last_entry_at) };
        let mut text = format!(
            "Node {} becomes the only member of {}, in epoch {}.\n\n\
             Its last entry is number {}, from {}. Later changes are lost,\nand what was revoked since then works again.\n\
             The cluster clock continues at {}. Check that this is the current time.\n",
            keys.identity.node,
            keys.identity.cluster,
            plan.epoch,
            plan.last_entry,
            Timestamp(plan.last_entry_at),
            Timestamp(starts_at),
        );
        if let Some(why) = &plan.excluded {
            let _ = writeln!(
                text,
                "\nWARNING: continue only if no newer data exists. This node was stopped because {why}."
            );
        }
        if plan.audit_missing > 0 {
            let _ = writeln!(
                text,
                "This node lacks {} audit records, which are lost too.",
                plan.audit_missing
            );
        }
        if !plan.removed.is_empty() {
            text += "\nThese nodes are removed. If one still has vendor-root.key.json, keep that file.\n\
                     Delete their data directories or volumes, and take their addresses\n\
                     out of load balancers and DNS until they have joined again:\n\n";
            for node in &plan.removed {
                let _ = writeln!(
                    text,
                    "  node {} ({})  {}  {}",
                    node.id, node.name, node.peer_address, node.api_url
                );
            }
            text += OLD_NODES;
        }
        if plan.cluster_version < ClusterVersion::OLDEST_SERVED {
            text += OLDER_DATA;
        }
        if self.clock {
            text += CLOCK;
        }
        if is_of_site(&keys.chain) {
            text += "\nThis is a site. Ask the vendor to issue its next grant with --allow.\n";
        }
        text
    }

    fn confirm(&self, cluster: &str) -> Answered {
        let typed = match &self.confirm {
            Some(given) => given.clone(),
            None if stdin().is_terminal() => {
                remark("This cannot be undone. To continue, type the cluster's id:");
                stdin().lines().next().transpose()?.unwrap_or_default()
            }
            None => {
                return Err(Failure::Usage(format!(
                    "nothing was changed; to continue without a terminal, add --confirm {cluster}"
                )));
            }
        };
        if pasted::name(&typed).eq_ignore_ascii_case(cluster) {
            return Ok(());
        }
        Err(anyhow!("that is not the id of this cluster, {cluster}; nothing was changed").into())
    }
}

const OLD_NODES: &str = "
If a majority of them starts with the old data and cannot reach this node, both sides grant
seats.
";

const CLOCK: &str = "
Hourly usage that is dated in the future is deleted. Audit records keep their dates.
";

const OLDER_DATA: &str = "
The data is from an older release, and is copied and then migrated. Nodes of that release
may not notice the recovery: delete their data before you start this node.
";

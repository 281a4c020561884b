//! `usher backup restore`.

use std::path::{Path, PathBuf};

use anyhow::Context;
use backup::Manifest;
use clap::Args;
use jiff::Timestamp;
use serde_json::json;
use usher_node::backups::load;
use usher_node::backups::restore::{Purpose, Restored, confirm_time, restore};
use usher_node::config::Config;
use usher_node::founding::Founding;

use super::files::{self, Choice};
use crate::cli::cells::cell;
use crate::cli::init::{announced, write_ca_file};
use crate::cli::node::Settings;
use crate::cli::output::{Output, remark};
use crate::cli::{Answered, Failure, parse, progress, seal};

/// Make the first node of a cluster from a backup, instead of `usher init`
///
/// The node replaces the lost cluster: it has the same id, keys, tokens and logins. Start it with `usher server`, and add the
/// other nodes with `usher join`. Without --now or --copy, the command only shows what a restore would mean.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher backup restore s3://example/usher --key-file recovery.key --now 2027-03-01T14:30Z
  usher backup restore s3://example/usher --key-file recovery.key --copy --data ./copy")]
pub(super) struct Restore {
    #[command(flatten)]
    choice: Choice,

    /// The file that `usher backup key` wrote
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    key_file: PathBuf,

    /// The current time from a reliable source, to confirm this machine's clock; the cluster clock starts from this
    /// machine's clock
    #[arg(long, value_name = "TIME", value_parser = parse::now_or_today)]
    now: Option<Timestamp>,

    /// Make another cluster with the same data, with a new id and signing key; only a copy may run beside the original
    #[arg(long)]
    copy: bool,

    /// The root key that certifies the copy [default: a new one, so that your applications reject the copy's tokens]
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "copy")]
    root_key: Option<PathBuf>,

    #[command(flatten)]
    settings: Settings,
}

impl Restore {
    pub(super) async fn run(self, output: Output) -> Answered {
        let config = self.settings.resolve()?.config;
        let (data, node) = (config.data_dir(), first_node(&config, self.root_key)?);
        self.now.map(confirm_time).transpose().context("--now")?;
        let location = files::or_destination(self.choice.location, &self.settings)?;
        let mut reader = load::open(&location, &self.key_file).await?;
        if let Some(warning) = missing_history(reader.file().manifest()) {
            remark(&format!("warning: {warning}\n"));
        }
        let purpose = if self.copy { Purpose::Copy } else { Purpose::Replacement };
        if purpose == Purpose::Replacement {
            remark(&consequences(reader.file().manifest()));
            let unconfirmed = "--now: nothing was restored. To continue, confirm the current time, in the form --now 2027-03-01T14:30Z";
            self.now.ok_or_else(|| Failure::Usage(unconfirmed.to_owned()))?;
        }
        let seal = seal::first_key(&config).await?;
        let restored = restore(
            &mut reader,
            &data,
            &node,
            purpose,
            seal.as_ref(),
            &mut progress::lines(remark),
        )
        .await?;
        let identity = &restored.keys.identity;
        let ca_file = write_ca_file(&data, identity)?;
        let answer = json!({
            "backup": files::to_json(reader.file()),
            "cluster": identity.cluster.to_string(),
            "node": identity.node.get(),
            "epoch": restored.epoch.number,
            "root_file": restored.root.public,
            "root_key_file": restored.root.private,
            "ca_file": ca_file,
            "data_dir": data,
            "checklist": restored.checklist,
        });
        let next = match purpose {
            Purpose::Copy => {
                "The license keys, API tokens and passwords of the original work in the copy. Give it a separate\n\
 configuration, with other ports and without the original's [acme], [backup] and [bootstrap] settings."
                    .to_owned()
            }
            Purpose::Replacement => next_steps(&restored),
        };
        Ok(output.answer(&answer, |page| {
            let details = page.details(&[
                ("backup", cell(reader.file().location().to_string())),
                ("cluster", cell(identity.cluster.to_string())),
                ("epoch", cell(restored.epoch.number.to_string())),
                ("root file", cell(restored.root.public.display().to_string())),
                ("root key", cell(restored.root.private.as_deref().map(Path::display))),
                ("CA file", cell(ca_file.display().to_string())),
            ]);
            format!(
                "{details}\nStart the node:\n\n  {}\n\n{next}\n",
                self.settings.server_command()
            )
        })?)
    }
}

pub(super) fn first_node(config: &Config, root_key: Option<PathBuf>) -> Result<Founding, Failure> {
    let (peer, api) = announced(config)?;
    Ok(Founding {
        name: config.node_name(),
        peer_address: peer.to_string(),
        api_url: api.to_string(),
        root_key,
    })
}

pub(super) fn consequences(Manifest { cluster, at, .. }: &Manifest) -> String {
    format!(
        "A restore returns {cluster} to its state of {at:.0}.\n  \
         Licenses, keys, tokens and logins that were revoked since then work again. Revoke them again.\n  \
         Everything that was created or changed since then is lost.\n  \
         Applications keep seats that they acquired since then, so for a while more may run than there are seats.\n"
    )
}

pub(super) fn missing_history(Manifest { audit_missing, .. }: &Manifest) -> Option<String> {
    (*audit_missing > 0).then(|| {
        format!(
            "This backup lacks {audit_missing} audit records that its node had not copied yet, so the history and \
             usage statistics stay incomplete. Another backup may have them: check with `usher backup inspect`."
        )
    })
}

pub(super) fn next_steps(restored: &Restored) -> String {
    let nodes = restored.former_nodes.iter();
    let nodes: Vec<_> = nodes
        .map(|node| format!("  {} ({})", node.name, node.api_url))
        .collect();
    let steps = (1..).zip(&restored.checklist);
    let steps: Vec<_> = steps.map(|(number, step)| format!("  {number}. {step}")).collect();
    format!(
        "Add the other nodes with `usher join`; with [bootstrap] settings, empty nodes join automatically.\n\
         Delete the old data of the former nodes; if they start with it and cannot reach the new ones,\n\
         they grant seats too. If one still has vendor-root.key.json, keep that file: it is in no backup.\n\n{}\n\n\
         When the cluster runs:\n\n{}\n\n\
         If you began to use a feature after the backup, see \"After a restore\" in the manual's page on backups.",
        nodes.join("\n"),
        steps.join("\n")
    )
}

//! `usher backup verify`: proves that a backup can be restored.

use std::mem::DropGuard;
use std::path::PathBuf;
use std::sync::Arc;

use anyhow::anyhow;
use clap::Args;
use raft::platform::{Entropy, SystemEntropy};
use serde_json::json;
use storage::Directory;
use tokio::signal::unix::{SignalKind, signal};
use usher_node::backups::load;

use super::files::{self, Choice};
use crate::cli::cells::cell;
use crate::cli::node::Settings;
use crate::cli::output::{Cell, Output, Style, remark};
use crate::cli::{Answered, parse, progress};

/// Check that a backup can be restored
///
/// Decrypts it, loads it into a temporary ledger, compares the ledger's digest and the audit tree, and checks the ledger's
/// invariants. This needs about as much memory and disk space as a node.
#[derive(Debug, Args)]
#[command(after_help = "\
Example:
  usher backup verify /mnt/backups/usher --key-file recovery.key")]
pub(super) struct Verify {
    #[command(flatten)]
    choice: Choice,

    /// The file that `usher backup key` wrote
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    key_file: PathBuf,

    /// Where to put the temporary ledger [default: $TMPDIR, or /tmp]
    #[arg(long, value_name = "DIR", value_parser = parse::path())]
    scratch: Option<PathBuf>,
}

impl Verify {
    pub(super) async fn run(self, output: Output) -> Answered {
        let location = files::or_destination(self.choice.location, &Settings::default())?;
        let mut reader = load::open(&location, &self.key_file).await?;
        let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
        let name = format!("usher-verify-{:016x}", SystemEntropy.next_u64());
        let disk = Directory::open(&self.scratch.unwrap_or_else(std::env::temp_dir).join(name))?;
        // The directory has decrypted data, so it is deleted however the command ends.
        let _scratch = DropGuard::new(disk.path().to_owned(), |path| {
            if let Err(error) = std::fs::remove_dir_all(&path) {
                remark(&format!("warning: {} was not deleted: {error}", path.display()));
            }
        });
        let mut progress = progress::lines(remark);
        let (_, imported) = tokio::select! {
            loaded = Box::pin(load::load(&mut reader, Arc::new(disk), &mut progress)) => loaded,
            _ = interrupt.recv() => Err(anyhow!("interrupted")),
            _ = terminate.recv() => Err(anyhow!("terminated")),
        }?;
        let (licenses, sessions) = (imported.ledger.licenses(None).count(), imported.ledger.session_count());
        let mut backup = files::to_json(reader.file());
        backup["audit_missing"] = json!(imported.audit_missing);
        backup["licenses"] = json!(licenses);
        backup["sessions"] = json!(sessions);
        let mut lines = files::details(reader.file(), imported.audit_missing);
        lines.extend([
            ("licenses", cell(licenses.to_string())),
            ("live sessions", cell(sessions.to_string())),
            ("result", Cell::new("it can be restored").styled(Style::Good)),
        ]);
        Ok(output.answer(&backup, |page| page.details(&lines))?)
    }
}

//! Commands to the server on the same machine, through a Unix socket in its data directory.
//!
//! The API cannot do this: a sealed node cannot check tokens, a passphrase should not cross a network, and an operator
//! may have lost all tokens. Only root and the server's user may connect. A connection carries one JSON request and one answer.

use std::fs::{self, File, Permissions};
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use ledger::time::At;
use raft::STEP_UNPROVEN_MAX;
use raft::platform::SystemEntropy;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{UnixListener, UnixStream};
use tokio::time::{sleep, timeout};
use zeroize::Zeroizing;

use super::keeper::Keeper;
use crate::bootstrap::admin_token;
use crate::keys::Keys;
use crate::{lost_access, roots};

const SOCKET: &str = "seal.sock";
const REQUEST_BYTES_MAX: u64 = 8 << 10;

/// The timeout for a command. It allows for several slow calls to a KMS.
const WITHIN: Duration = Duration::from_secs(90);

/// A command to the server. The answer is a [`SealStatus`](super::SealStatus), unless the variant says otherwise.
#[derive(Serialize, Deserialize)]
pub enum Request {
    /// Only asks for the status.
    Status,
    /// Unseals with this passphrase.
    Unseal(String),
    /// Seals the file with this new passphrase.
    SetPassphrase(String),
    /// Seals the file with a new data key.
    Rotate,
    /// Asks for the first admin token. That token can admit nodes, which receive all keys, so a node with sealed keys
    /// does not store it in a file.
    AdminToken,
    /// Creates an admin token. It also works on a node without sealing.
    RecoverToken,
    /// Updates the roots in the key file, and asks for the [`ClusterTime`], which is known only if a majority answers.
    /// This also works on a node without sealing.
    PrepareInstall,
    /// Asks for the root file that an owner has chosen, if any. It also works on a node without sealing.
    Roots,
}

/// The time against which a running cluster checks a certificate's validity.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct ClusterTime {
    pub at: At,
    /// Whether the cluster is a single server whose system clock is far ahead of the cluster clock. The certificate's
    /// dates may then come from that same wrong clock.
    pub is_unconfirmed: bool,
}

/// The socket's path, through the directory's file descriptor. A socket path is limited to 107 bytes, and the
/// directory's real path may be longer.
fn address(directory: &File) -> String {
    format!("/proc/self/fd/{}/{SOCKET}", directory.as_raw_fd())
}

fn bind(data: &Path) -> Result<UnixListener> {
    let path = data.join(SOCKET);
    // Remove an earlier process's socket. If that fails, `bind` reports the error.
    let _ = fs::remove_file(&path);
    let directory = File::open(data)?;
    let listener =
        UnixListener::bind(address(&directory)).with_context(|| format!("{} cannot be created", path.display()))?;
    fs::set_permissions(&path, Permissions::from_mode(0o600))?;
    Ok(listener)
}

/// Answers commands until the process ends. The caller must have locked the data directory.
pub fn listen(keeper: Arc<Keeper>) -> Result<()> {
    let listener = match bind(&keeper.data) {
        // Some file systems do not support sockets. A node without sealing can run without one.
        Err(error) if !keeper.is_used() => {
            tracing::warn!("`usher token recover` does not work on this node: {error:#}");
            return Ok(());
        }
        bound => bound?,
    };
    tokio::spawn(async move {
        loop {
            match listener.accept().await {
                Ok((stream, _)) => drop(tokio::spawn(answer(Arc::clone(&keeper), stream))),
                Err(_) => sleep(Duration::from_secs(1)).await,
            }
        }
    });
    Ok(())
}

async fn answer(keeper: Arc<Keeper>, mut stream: UnixStream) {
    let result = execute(&keeper, &mut stream)
        .await
        .map_err(|error| format!("{error:#}"));
    if let Err(why) = &result {
        tracing::warn!(why, "refused a command on {SOCKET}");
    }
    // Ignore a write error: the CLI command may have been interrupted.
    let _ = stream.write_all(json!(result).to_string().as_bytes()).await;
}

async fn execute(keeper: &Keeper, stream: &mut UnixStream) -> Result<Value> {
    let allowed = [0, rustix::process::geteuid().as_raw()];
    let uid = stream.peer_cred()?.uid();
    ensure!(allowed.contains(&uid), "run the command with sudo");
    let mut request = Zeroizing::new(Vec::new());
    timeout(WITHIN, stream.take(REQUEST_BYTES_MAX).read_to_end(&mut request)).await??;
    // Discard the parser's error message, because it could quote a passphrase.
    match serde_json::from_slice(&request)
        .ok()
        .context("the request is unknown or too long")?
    {
        Request::RecoverToken => {
            let (keys, cluster) = keeper.running()?;
            return Ok(json!(
                lost_access::recover(&cluster, &keys.secrets.lookup, &SystemEntropy, uid).await?
            ));
        }
        Request::Roots => {
            let chosen = keeper
                .running()
                .ok()
                .and_then(|(_, cluster)| cluster.ledger(roots::chosen));
            return Ok(json!(chosen.map(|roots| roots.to_json())));
        }
        Request::PrepareInstall => {
            let Ok((_, cluster)) = keeper.running() else {
                return Ok(Value::Null);
            };
            let has_majority = cluster.hears_majority().await;
            if let Some(chosen) = cluster.ledger(roots::chosen) {
                Keys::follow_roots(&keeper.data, &chosen)?;
            }
            let status = cluster.status_by_leader().await;
            let is_known = has_majority && status.system_time.is_some();
            let is_unconfirmed =
                status.member_list.voters() == 1 && status.latest_time() > status.at.after(STEP_UNPROVEN_MAX);
            let at = if is_unconfirmed {
                status.at
            } else {
                status.latest_time()
            };
            return Ok(json!(is_known.then_some(ClusterTime { at, is_unconfirmed })));
        }
        _ if !keeper.is_used() => return Ok(Value::Null),
        Request::Status => {}
        Request::Unseal(passphrase) => keeper.unseal(passphrase.into()).await?,
        Request::SetPassphrase(passphrase) => keeper.set_passphrase(passphrase.into()).await?,
        Request::Rotate => keeper.rotate().await?,
        Request::AdminToken => return Ok(json!(*admin_token(&keeper.running()?.0))),
    }
    Ok(json!(keeper.status()))
}

/// Sends a command to the server of a data directory, and blocks until it answers. `None` if no server listens, or if the
/// command needs sealing and the server does not use it.
pub fn ask<T: DeserializeOwned>(data: &Path, request: &Request) -> Result<Option<T>> {
    use std::io::ErrorKind::{ConnectionRefused, NotFound};
    let connected = File::open(data).and_then(|directory| std::os::unix::net::UnixStream::connect(address(&directory)));
    let stream = match connected {
        Err(error) if matches!(error.kind(), NotFound | ConnectionRefused) => return Ok(None),
        other => other.with_context(|| format!("{} cannot be opened; run the command with sudo", data.display()))?,
    };
    stream.set_read_timeout(Some(WITHIN))?;
    serde_json::to_writer(&stream, request)?;
    stream.shutdown(std::net::Shutdown::Write)?;
    let answer: Result<Option<T>, String> =
        serde_json::from_reader(&stream).context("the server did not answer; see its log")?;
    answer.map_err(|why| anyhow!(why))
}

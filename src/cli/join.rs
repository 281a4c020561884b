//! `usher join`: adds a node to a cluster.

use std::path::PathBuf;
use std::sync::Arc;

use anyhow::{Context, anyhow};
use clap::Args;
use ledger::id::NodeId;
use ledger::outcome::{Kind, Rejection};
use raft::platform::Platform;
use raft::{JoinError, JoinToken, Joiner};
use serde_json::json;
use storage::Directory;
use usher_node::config::Address;
use usher_node::joining::join_in;
use usher_node::keys::{KeyFile, Keys};
use usher_node::{private_files, vendor_root};

use super::init::{already, announced, write_ca_file};
use super::node::Settings;
use super::output::{Cell, Output};
use super::secret::Secret;
use super::{Answered, parse, seal};

/// Add this machine as a node to a cluster
///
/// Connects to the peer port of a node in the cluster, with a one-time token from `usher cluster join-token`. Writes
/// the data directory; afterwards, start the node with `usher server`. It catches up and joins automatically.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher join usher-1.example:4601 --token-file join-token --data /var/lib/usher
  usher join usher-1.example:4601 --token usher-join-1.… --replace usher-3     replaces that lost node")]
pub(super) struct Join {
    /// The peer port of any node of the cluster
    #[arg(value_name = "HOST:PORT", value_parser = Address::parse)]
    address: Address,

    /// The one-time join token [env: USHER_JOIN_TOKEN]
    #[arg(long, value_name = "TOKEN", conflicts_with = "token_file")]
    token: Option<String>,

    /// A file that contains the join token [env: USHER_JOIN_TOKEN_FILE]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    token_file: Option<PathBuf>,

    /// The number or the name of the node to replace, for example after a disk failure
    #[arg(long, value_name = "NODE")]
    replace: Option<String>,

    #[command(flatten)]
    settings: Settings,
}

impl Join {
    pub(super) async fn run(self, output: Output) -> Answered {
        let token = Secret {
            flag: "--token",
            variable: "USHER_JOIN_TOKEN",
            given: self.token.as_deref(),
            file: self.token_file.as_deref(),
            reader: pasted::token,
        };
        let token: JoinToken = token.required()?.parse().context("--token")?;
        let config = self.settings.resolve()?.config;
        let data = config.data_dir();
        if Keys::path(&data).exists() {
            return Err(already(&data).into());
        }
        let (peer, api) = announced(&config)?;
        let root_file = data.join(vendor_root::PUBLIC);
        if root_file.exists() {
            let why = "root files are never overwritten; move the whole directory away, or choose another one";
            return Err(anyhow!("{} already exists: {why}", root_file.display()).into());
        }
        let seal = seal::first_key(&config).await?;
        private_files::make_directory(&data)?;
        let joiner = Joiner {
            name: config.node_name(),
            peer_address: peer.to_string(),
            api_url: api.to_string(),
            replaces: self.replace.as_deref().map(node_number),
        };
        let platform = Platform::system(Arc::new(Directory::open(&data)?));
        let admitted = join_in(
            &data,
            &self.address.to_string(),
            &token,
            joiner,
            &platform,
            seal.as_ref(),
        )
        .await;
        let node = admitted.map_err(explained)?;
        let keys = KeyFile::load(&data)?;
        let ca_file = write_ca_file(&data, &keys.identity)?;
        let root_file = vendor_root::write(&data, &keys.roots, None)?.public;
        let answer = json!({
            "cluster": token.cluster.to_string(),
            "node": node.get(),
            "root_file": root_file,
            "ca_file": ca_file,
            "api_url": api.as_str(),
            "data_dir": data,
        });
        output.answer(&answer, |page| {
            let facts = page.details(&[
                ("cluster", Cell::new(token.cluster.to_string())),
                ("node", Cell::new(node.to_string())),
                ("root file", Cell::new(root_file.display().to_string())),
                ("CA file", Cell::new(ca_file.display().to_string())),
            ]);
            format!(
                "{facts}\nThe cluster has accepted the node. Start it:\n\n  {}\n",
                self.settings.server_command()
            )
        })?;
        Ok(())
    }
}

/// Reads the argument of `--replace`. An argument of digits is always a number, never a name.
fn node_number(text: &str) -> NodeId {
    let text = pasted::name(text);
    text.parse().map_or_else(|_| raft::number_for_name(text), NodeId::new)
}

/// Adds the next step to an error.
fn explained(error: anyhow::Error) -> anyhow::Error {
    let next = match error.downcast_ref::<JoinError>() {
        Some(JoinError::Unreachable { source, .. }) if is_another_port(source) => {
            "this is not a peer port; it may be an API port. The peer port is 4601, unless the node's peer.listen has \
             another one"
        }
        Some(JoinError::Refused(why)) if *why == Rejection::JoinTokenInvalid.to_string() => {
            "create a new token with `usher cluster join-token` on the cluster"
        }
        Some(JoinError::Refused(why)) if *why == (Rejection::NotFound { kind: Kind::Node }).to_string() => {
            "`usher status` on the cluster shows the numbers of its nodes. Give --replace the number or name of a lost \
             node that is listed there, or omit it if there is none. The token can still be used"
        }
        _ => return error,
    };
    anyhow!("{error}\nnext: {next}")
}

/// Whether the error shows that the address is not a peer port: the other end speaks plain HTTP, or TLS for another
/// protocol.
fn is_another_port(error: &std::io::Error) -> bool {
    let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
    matches!(
        inner,
        Some(
            rustls::Error::InvalidMessage(_)
                | rustls::Error::AlertReceived(rustls::AlertDescription::NoApplicationProtocol)
                | rustls::Error::NoApplicationProtocol
        )
    )
}

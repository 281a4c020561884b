//! What all checks need to know about the machine.

use std::path::{Path, PathBuf};

use ledger::time::At;
use raft::platform::{Clock, SystemClock};
use usher_node::config::Config;
use usher_node::keys::{KeyFile, Keys, TOKEN_FILE};
use usher_node::sealing::SealKey;

use super::server::Server;

/// The machine that is checked.
pub(in crate::cli) struct Machine {
    pub(in crate::cli) config: Config,
    /// The node's keys, or the error from reading them. `None` if the machine is not a node.
    pub(super) keys: Option<anyhow::Result<KeyFile>>,
    /// The reports of this node's server. `None` if the server does not answer.
    pub(in crate::cli) server: Option<Server>,
    /// The system time just after the server answered.
    pub(super) now: At,
}

impl Machine {
    pub(in crate::cli) async fn look(config: Config) -> Self {
        let data = config.data_dir();
        // A directory that this user cannot read may contain a node.
        let is_node = Keys::path(&data).try_exists().unwrap_or(true);
        let keys = is_node.then(|| KeyFile::load(&data));
        let is_own = |server: &Server| match (server.samples("usher_node_info").next(), &keys) {
            (Some(info), Some(Ok(KeyFile { identity, .. }))) => {
                info.label("cluster_id") == identity.cluster.to_string()
                    && info.label("node") == identity.node.to_string()
            }
            (Some(_), None) => false,
            _ => true,
        };
        Self {
            server: Server::ask(&config.ops.listen).await.filter(is_own),
            now: At::from_ms(SystemClock.unix_ms()),
            config,
            keys,
        }
    }

    /// The node's keys, if they can be read.
    pub(super) fn keys(&self) -> Option<&KeyFile> {
        self.keys.as_ref()?.as_ref().ok()
    }

    /// The files with secrets, other than the node's keys. They need not exist.
    pub(in crate::cli) fn secret_files(&self) -> Vec<PathBuf> {
        let config = &self.config;
        let settings = [
            &config.api.tls_key,
            &config.restore.key_file,
            &config.bootstrap.secret_file,
            &config.bootstrap.root_key_file,
        ];
        let named = settings
            .into_iter()
            .filter_map(|file| Some(file.get()?.as_path().to_owned()));
        // The packaged service's credentials are read at their source, because systemd's copies exist only while the
        // service runs.
        let credentials = std::fs::read_dir("/etc/usher/credentials")
            .into_iter()
            .flatten()
            .flatten();
        // A sealed node still uses its seal key after `seal.key` was removed from the configuration.
        let configured = config.seal.key.get();
        let in_use = self.keys().map(KeyFile::seal_key).filter(|key| Some(key) != configured);
        let seal_keys = configured
            .cloned()
            .into_iter()
            .chain(in_use)
            .filter_map(|key| match key {
                SealKey::File(file) => Some(file),
                _ => None,
            });
        named
            .chain(seal_keys)
            .chain(credentials.map(|file| file.path()))
            .chain([config.data_dir().join(TOKEN_FILE)])
            .collect()
    }

    /// The time against which certificates are checked: the later of the cluster clock and the majority of the system
    /// clocks. `None` unless the server has a majority.
    pub(super) fn cluster_date(&self) -> Option<At> {
        let system = self.metric("usher_cluster_system_time_seconds")?;
        Some(At::from_ms(
            system.max(self.metric("usher_cluster_time_seconds")?) * 1_000,
        ))
    }

    /// The time of [`Self::cluster_date`], or else this machine's clock.
    pub(super) fn date(&self) -> At {
        self.cluster_date().unwrap_or(self.now)
    }

    /// The server's warnings about a subject.
    pub(super) fn warnings(&self, subject: &str) -> impl Iterator<Item = &str> {
        let lines = self.server.iter().flat_map(|server| server.readiness.lines());
        lines.filter_map(move |line| line.strip_prefix(subject)?.strip_prefix(": warning: "))
    }

    /// A metric of the running server, without its fraction.
    pub(super) fn metric(&self, name: &str) -> Option<u64> {
        self.server.as_ref()?.samples(name).next()?.whole()
    }
}

/// The directory if it exists, and otherwise its nearest existing ancestor.
pub(super) fn nearest_existing(directory: &Path) -> PathBuf {
    let found = directory.ancestors().find(|place| place.exists());
    found.unwrap_or(Path::new(".")).to_owned()
}

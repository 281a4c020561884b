//! Public certificates, ordered by ACME with the challenge TLS-ALPN-01.
//!
//! The account, each order and each certificate are stored as documents. Every node can therefore answer a challenge,
//! and a new leader continues where the previous leader stopped. No failure stops a node or removes a certificate.
//!
//! Reading order: `record` is what is stored, and `failure` is why an order fails. On the leader, `worker` decides when
//! an order is due, and `order` places it through the client in `authority`. On every node, `port` and `resolver` serve
//! the certificates, and `standing` reports their status.

mod authority;
mod failure;
mod order;
mod port;
mod record;
mod resolver;
mod standing;
pub mod worker;

use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};

use ledger::time::At;
use raft::Cluster;
use raft::platform::Platform;

pub use failure::Cause;
pub use resolver::PublicTls;
pub use standing::{Problem, Standing};

/// The `[acme]` settings of a node that has public names.
#[derive(Debug, Clone)]
pub struct AcmeSettings {
    pub names: Vec<String>,
    /// The address of the public port; `None` if the API's listener serves as the public port.
    pub listen: Option<String>,
    pub directory: String,
    pub ca_file: Option<PathBuf>,
}

/// The public certificates of one node. Clones share the state.
#[derive(Clone)]
pub struct PublicCertificates(Arc<Inner>);

struct Inner {
    settings: AcmeSettings,
    cluster: Cluster,
    platform: Platform,
    started_at: At,
    /// Why the public port cannot be opened.
    port_error: Mutex<Option<String>>,
    /// Whether the public port is open. Before the first attempt to open it, this is false and `port_error` is `None`.
    is_port_open: AtomicBool,
}

impl PublicCertificates {
    pub fn new(settings: &AcmeSettings, cluster: &Cluster, platform: &Platform) -> Self {
        Self(Arc::new(Inner {
            settings: settings.clone(),
            cluster: cluster.clone(),
            platform: platform.clone(),
            started_at: At::from_ms(platform.clock.unix_ms()),
            port_error: Mutex::default(),
            is_port_open: AtomicBool::new(settings.listen.is_none()),
        }))
    }

    /// Why this node cannot open its public port, if it cannot.
    pub fn port_error(&self) -> Option<String> {
        self.0.port_error.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// The settings that must be the same on all nodes, as text.
    pub fn shared_settings(&self) -> String {
        let mut names = self.0.settings.names.clone();
        names.sort_unstable();
        format!("{} at {}", names.join(", "), self.0.settings.directory)
    }

    /// The system clock. The cluster clock is not used, because clients check certificates against the real time.
    fn now(&self) -> At {
        At::from_ms(self.0.platform.clock.unix_ms())
    }
}

//! Announces this node's configured addresses to the cluster. Also keeps the API's certificate valid for this node's
//! host name in the ledger, and for the former host names of all nodes.
//!
//! Only configured addresses are announced. A default could only be guessed from the host name, and at every start it
//! would overwrite the addresses that were given to `usher init` or `usher join`. The ledger stores those addresses, so
//! they need not be configured again.

use std::sync::Arc;
use std::time::Duration;

use ledger::command::{Command, Proposal};
use ledger::outcome::{Outcome, Rejection};
use raft::Cluster;
use raft::platform::{Entropy, Platform};
use usher_node::documents::CommitError;
use usher_node::former_names::{self, host};
use usher_node::tls::{ApiTls, TlsError};

use super::{Addresses, ApiTransport, ServerConfig};

/// How long to wait before the next attempt.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

/// The two addresses of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Known {
    peer: String,
    api: String,
}

/// Updates this node's row in the ledger from the configuration, and the certificate from the ledger.
#[derive(Clone)]
pub(super) struct Announcer {
    cluster: Cluster,
    entropy: Arc<dyn Entropy>,
    set: Addresses,
    certificate: Option<Arc<ApiTls>>,
    /// The certificate's names from the settings, if the cluster's CA signs the API's certificate.
    configured: Option<Vec<String>>,
}

/// Makes the certificate valid for this node's host in the ledger, and for the former names.
pub(super) fn certify_names(cluster: &Cluster, certificate: &ApiTls) -> Result<(), TlsError> {
    certificate.also_for(cluster.ledger(|ledger| {
        let own = ledger.node(cluster.me()).and_then(|node| host(&node.api_url));
        [Vec::from_iter(own), former_names::all(ledger)].concat()
    }))
}

impl Announcer {
    /// Returns `None` if the node has no addresses to announce.
    pub(super) fn new(
        config: &ServerConfig,
        cluster: &Cluster,
        platform: &Platform,
        certificate: Option<Arc<ApiTls>>,
    ) -> Option<Self> {
        Some(Self {
            cluster: cluster.clone(),
            entropy: Arc::clone(&platform.entropy),
            set: config.advertise.clone()?,
            certificate,
            configured: match &config.api_transport {
                ApiTransport::ByCluster { names } => Some(names.clone()),
                _ => None,
            },
        })
    }

    /// Runs until the ledger has accepted or rejected the configured addresses, and has stored the node's former host
    /// name.
    pub(super) async fn run(self) {
        loop {
            // Update the certificate before the barrier, because it must be valid for the clients' host name even
            // without a quorum.
            self.certify();
            let settled = self.cluster.barrier().await.is_ok();
            match self.known() {
                Some(known) if settled => {
                    let wanted = self.wanted(&known);
                    if wanted == known {
                        self.certify();
                        tracing::info!(
                            peer = known.peer,
                            api = known.api,
                            "this node's addresses in the cluster; change them with peer.advertise and api.advertise"
                        );
                        return;
                    }
                    let is_dropped =
                        |name: &String| self.configured.as_ref().is_some_and(|names| !names.contains(name));
                    if let Some(name) = host(&known.api).filter(|name| is_dropped(name) && wanted.api != known.api) {
                        self.keep_name(&name).await;
                    }
                    if self.refuses(wanted).await {
                        return;
                    }
                }
                _ => tokio::time::sleep(AGAIN_AFTER).await,
            }
        }
    }

    /// This node's addresses in the local copy of the ledger, which can be slightly behind.
    fn known(&self) -> Option<Known> {
        self.cluster.ledger(|ledger| {
            let node = ledger.node(self.cluster.me())?;
            Some(Known {
                peer: node.peer_address.to_string(),
                api: node.api_url.to_string(),
            })
        })
    }

    fn wanted(&self, known: &Known) -> Known {
        let Addresses { peer, api } = self.set.clone();
        Known {
            peer: peer.unwrap_or_else(|| known.peer.clone()),
            api: api.unwrap_or_else(|| known.api.clone()),
        }
    }

    pub(super) fn certify(&self) {
        if let Some(Err(error)) = self.certificate.as_ref().map(|it| certify_names(&self.cluster, it)) {
            tracing::error!(%error, "the API's certificate is not valid for the clients' host name");
        }
    }

    /// Stores a former host name.
    async fn keep_name(&self, name: &str) {
        loop {
            let Some(transaction) = self.cluster.ledger(|ledger| former_names::keep(ledger, name)) else {
                tracing::warn!(
                    name,
                    "the list of former names is full; if applications use this one, add it to api.names"
                );
                return;
            };
            match transaction.commit(&self.cluster, &*self.entropy).await {
                Err(CommitError::Rejected(Rejection::DocumentChanged) | CommitError::Unavailable(_)) => {
                    tokio::time::sleep(AGAIN_AFTER).await;
                }
                Err(error) => {
                    tracing::warn!(name, %error, "this former name is not stored; if applications use it, add it to api.names");
                    return;
                }
                Ok(()) => return,
            }
        }
    }

    /// Proposes the addresses. Returns whether the cluster rejected them.
    async fn refuses(&self, Known { peer, api }: Known) -> bool {
        let proposal = Proposal::by_system(Command::UpdateNode {
            node: self.cluster.me(),
            peer_address: peer.as_str().into(),
            api_url: api.as_str().into(),
        });
        match self.cluster.propose(proposal).await.map(|applied| applied.outcome) {
            // Do not retry: the result would be the same, and each attempt adds an entry to the log.
            Ok(Outcome::Rejected(rejection)) => {
                tracing::error!(
                    peer,
                    api,
                    "the cluster rejected this node's addresses: {rejection}; set peer.advertise and \
                     api.advertise to addresses that others can reach, and restart the node"
                );
                true
            }
            Ok(_) => false,
            Err(error) => {
                tracing::debug!(%error, "could not announce this node's new addresses yet");
                tokio::time::sleep(AGAIN_AFTER).await;
                false
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use raft::Tuning;
    use storage::MemoryDisk;
    use storage::disk::Disk;
    use tokio::time::timeout;
    use trust::UnixSeconds;
    use usher_node::founding::{Founding, found, make_keys};

    use super::*;
    use crate::server::Server;

    const SOON: Duration = Duration::from_secs(20);

    fn founding() -> Founding {
        Founding {
            name: "one".to_owned(),
            peer_address: "one.example:4601".to_owned(),
            api_url: "https://one.example:4600".to_owned(),
            root_key: None,
        }
    }

    fn config(set: Addresses) -> ServerConfig {
        let free = || "127.0.0.1:0".to_owned();
        ServerConfig {
            api_transport: ApiTransport::Plain,
            advertise: Some(set),
            ..ServerConfig::simulated(free(), free(), Tuning::default())
        }
    }

    /// Starts a new single-node cluster with these configured addresses, and waits until it has announced them.
    async fn announced(peer: Option<&str>, api: Option<&str>) -> Server {
        let platform = Platform::system(Arc::new(MemoryDisk::new().unwrap()));
        let set = Addresses {
            peer: peer.map(str::to_owned),
            api: api.map(str::to_owned),
        };
        let now = UnixSeconds::new(platform.clock.unix_ms() / 1_000);
        let (keys, _) = make_keys(&founding(), &*platform.entropy, now).unwrap();
        let mut server = Server::start(config(set), &keys, platform.clone()).await.unwrap();
        found(server.node(), &founding(), &keys, &*platform.entropy)
            .await
            .unwrap();
        timeout(SOON, server.background.one_ended()).await.unwrap();
        server
    }

    fn known(server: &Server) -> (String, String) {
        let cluster = server.node().cluster();
        cluster.ledger(|ledger| {
            let node = ledger.node(cluster.me()).unwrap();
            (node.peer_address.to_string(), node.api_url.to_string())
        })
    }

    fn addresses(peer: &str, api: &str) -> (String, String) {
        (peer.to_owned(), api.to_owned())
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn addresses_that_are_not_configured_keep_their_value_in_the_ledger() {
        let server = announced(None, None).await;
        assert_eq!(
            known(&server),
            addresses("one.example:4601", "https://one.example:4600")
        );
        server.shutdown().await;
        let server = announced(None, Some("https://uno.example:4600")).await;
        assert_eq!(
            known(&server),
            addresses("one.example:4601", "https://uno.example:4600")
        );
        server.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_rejected_address_is_announced_only_once() {
        let server = announced(Some("0.0.0.0:0"), None).await;
        assert_eq!(
            known(&server),
            addresses("one.example:4601", "https://one.example:4600")
        );
        server.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_stopped_server_announces_nothing() {
        let disk = Arc::new(MemoryDisk::new().unwrap());
        let platform = Platform::system(Arc::clone(&disk) as Arc<dyn Disk>);
        let (keys, _) = make_keys(&founding(), &*platform.entropy, UnixSeconds::new(1_800_000_000)).unwrap();
        // The cluster is never initialised, so the server would keep trying.
        let server = Server::start(config(Addresses::default()), &keys, platform)
            .await
            .unwrap();
        timeout(SOON, server.shutdown()).await.unwrap();
        let let_go = async {
            while Arc::strong_count(&disk) > 1 {
                tokio::task::yield_now().await;
            }
        };
        timeout(SOON, let_go).await.expect("the server is dropped completely");
    }
}

//! Runs a sealed node, which lacks its private keys. It votes and replicates, refuses all calls, and avoids being
//! leader.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use ledger::id::NodeId;
use raft::platform::Platform;
use raft::{Cluster, Node};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use usher_node::keys::{KeyFile, Keys};
use usher_node::listener::{Ports, ServeLimits, Transport, serve};
use usher_node::metrics::Metrics;
use usher_node::sealing::Keeper;
use usher_node::tls::ApiTls;

use super::announce::Announcer;
use super::listeners::{listen, ops_limits, until_stopped};
use super::{ApiTransport, Server, ServerConfig};
use crate::cluster::about;
use crate::ops;

/// If opening the keys takes longer than this, the node starts sealed.
const OPENS_WITHIN: Duration = Duration::from_secs(3);

/// How often a sealed leader looks for a successor.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// After unsealing, how long the sealed listeners' open connections may delay the start of the real listeners.
const DRAIN_WITHIN: Duration = Duration::from_millis(200);

impl Server {
    /// Starts a server as soon as `keeper` has opened the keys. Until then the node runs sealed, and `while_sealed` is
    /// polled. If `while_sealed` completes first, the node stops and the result is `None`.
    pub async fn unseal(
        mut config: ServerConfig,
        file: &KeyFile,
        keeper: &Arc<Keeper>,
        platform: Platform,
        while_sealed: impl Future<Output = ()>,
    ) -> Result<Option<(Self, Keys)>> {
        config.seal_problem = keeper.problem();
        if let Ok(Some(keys)) = timeout(OPENS_WITHIN, keeper.try_open()).await {
            return Ok(Some((Self::start(config, &keys, platform).await?, keys)));
        }
        let certified = file.certified()?.unwrap_or_default();
        let mut node = Node::start(config.node(&file.identity, &[]), platform.clone()).await?;
        let cluster = node.cluster().clone();
        cluster.set_certified_from(certified.start);
        let asked = Arc::clone(keeper);
        about::publish_without_api(&cluster, certified.end, move || Some(asked.why_sealed()));
        tracing::warn!("this node is sealed: it votes and replicates, but answers no calls");
        let keys = tokio::select! {
            keys = refuse_calls(&config, file, keeper, &platform, &cluster, while_sealed) => keys?,
            why = node.failed() => return Err(anyhow!("the node cannot continue: {why}")),
            (never, ()) = futures::future::join(pass_lead_on(&cluster), announce(&config, &cluster, &platform)) => match never {},
        };
        let Some(keys) = keys else {
            node.shutdown().await;
            return Ok(None);
        };
        cluster.unseal(keys.identity.authority.clone(), &keys.secrets.to_bytes());
        tracing::info!("this node is unsealed");
        Ok(Some((Self::assemble(config, &keys, platform, Some(node)).await?, keys)))
    }
}

/// Serves the sealed API and ops listeners until the keys are opened or `stop` completes, and then closes them.
async fn refuse_calls(
    config: &ServerConfig,
    file: &KeyFile,
    keeper: &Arc<Keeper>,
    platform: &Platform,
    cluster: &Cluster,
    stop: impl Future<Output = ()>,
) -> Result<Option<Keys>> {
    let (close, closed) = watch::channel(false);
    let limits = ServeLimits {
        drain_within: DRAIN_WITHIN,
        ..config.serve_limits
    };
    let listener = listen(platform, "the API", &config.api_listen).await?;
    let routes = usher_api::http::sealed::router(&*platform.entropy, config.api_limits);
    let transport = transport(&config.api_transport, file)?;
    let api = serve(
        Ports::one(listener, transport)
            .behind(&config.proxies)
            .with_public(config.public_certificates(cluster, platform).as_ref(), None),
        routes,
        limits,
        Metrics::new(),
        until_stopped(closed.clone()),
    );
    let probes = async {
        let Some(address) = &config.ops_listen else {
            return Ok(());
        };
        let listener = listen(platform, "the ops listener", address).await?;
        let asked = Arc::clone(keeper);
        let routes = ops::not_ready::sealed(cluster.clone(), move || asked.why_sealed());
        let served = serve(
            Ports::one(listener, Transport::Plain),
            routes,
            ops_limits(limits),
            Metrics::new(),
            until_stopped(closed),
        );
        served.await.context("the ops listener")
    };
    let keys = async {
        let _close = close;
        tokio::select! {
            keys = keeper.open() => Ok(Some(keys)),
            () = stop => Ok(None),
        }
    };
    let ((), (), keys) = tokio::try_join!(async { api.await.context("the API") }, probes, keys)?;
    Ok(keys)
}

fn transport(chosen: &ApiTransport, file: &KeyFile) -> Result<Transport> {
    let tls = match chosen {
        ApiTransport::Plain | ApiTransport::Simulated => return Ok(Transport::PlainOnLoopback),
        ApiTransport::Files { certificate, key } => ApiTls::from_files(certificate, key)?,
        ApiTransport::ByCluster { .. } => {
            let envelope = file.envelope().context("keys.json was changed during the start")?;
            ApiTls::stored(
                &envelope.api_certificate.0,
                &envelope.api_key.0,
                &file.identity.authority,
            )?
        }
    };
    Ok(Transport::Tls(Arc::new(tls)))
}

async fn announce(config: &ServerConfig, cluster: &Cluster, platform: &Platform) {
    if let Some(announcer) = Announcer::new(config, cluster, platform, None) {
        announcer.run().await;
    }
}

/// Hands leadership to an unsealed node. A leader needs the keys to invite new nodes, make backups and run the workers.
async fn pass_lead_on(cluster: &Cluster) -> Infallible {
    loop {
        sleep(LOOK_EVERY).await;
        if cluster.known_leader().leader != Some(cluster.me()) {
            continue;
        }
        for node in about::unsealed(cluster).await {
            if is_up_to_date(cluster, node) && cluster.transfer_lead(Some(node)).await.is_ok() {
                tracing::info!(%node, "transferred the leadership to an unsealed node");
                break;
            }
        }
    }
}

/// Whether a node has caught up enough to become leader. A transfer to a lagging node would only interrupt the cluster.
fn is_up_to_date(cluster: &Cluster, node: NodeId) -> bool {
    const LAG_MAX: u64 = 100;
    let mut members = cluster.status().member_list.members.into_iter();
    members.any(|member| member.node == node && member.lag.is_some_and(|lag| lag <= LAG_MAX))
}

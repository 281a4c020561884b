//! Notices about the memory, the disk, the connections, the erasures and the failing workers of all nodes.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use ledger::id::NodeId;
use raft::{Cluster, ClusterStatus, Member};
use tokio::time::timeout;
use usher_node::acme::Cause;
use usher_node::limits::disk;
use usher_node::limits::memory::MemoryUse;
use usher_node::workers::WorkerReport;

use super::about::{About, Asked};
use super::signers::Certificates;

/// How long to wait for each node. It is short, because the cluster's status is needed most when nodes are down.
const ANSWERS_WITHIN: Duration = Duration::from_secs(1);

/// What the nodes report about themselves.
#[derive(Default)]
pub(crate) struct OfNodes {
    /// One notice for each node with low memory or disk space or a closed public port, and one for
    /// each worker that has panicked recently.
    pub(super) notices: Vec<String>,
    /// The notices that end without a person's help: refused connections, and an unfinished erasure.
    pub(super) passing: Vec<String>,
    /// The reports of the nodes that responded.
    pub(super) reports: Vec<Asked>,
    /// The private keys that were left on nodes, each as `NODE:PATH`.
    pub(super) private_keys: Vec<String>,
    /// The certificates of the nodes that are not sealed.
    pub(crate) certificates: Vec<Certificates>,
    /// The name and the `[acme]` settings of each node.
    acme: Vec<(Arc<str>, String)>,
}

impl OfNodes {
    /// Explains that new sessions are refused, if the memory of a node is full.
    pub(super) fn full_memory(&self) -> Option<String> {
        let is_full = |node: &&Asked| {
            node.about
                .as_ref()
                .and_then(|it| it.memory)
                .is_some_and(|it| it.is_full)
        };
        let Asked { id, name, .. } = self.reports.iter().find(is_full)?;
        Some(format!(
            "the memory of node {id} ({name}) is full; new sessions are refused"
        ))
    }
}

pub(crate) async fn of_nodes(cluster: &Cluster, status: &ClusterStatus, own: &Certificates) -> OfNodes {
    let is_up = |member: &&Member| {
        let is_heard = member
            .heard_ms_ago
            .is_some_and(|ms| Duration::from_millis(ms) <= ANSWERS_WITHIN);
        is_heard || member.node == status.node || Some(member.node) == status.leader
    };
    let members = status.member_list.members.iter().filter(is_up);
    let (each, mut all) = (
        members.map(|member| of_node(cluster, member.node, own)),
        OfNodes::default(),
    );
    for one in join_all(each).await.into_iter().flatten() {
        all.notices.extend(one.notices);
        all.passing.extend(one.passing);
        all.reports.extend(one.reports);
        all.private_keys.extend(one.private_keys);
        all.acme.extend(one.acme);
        all.certificates.extend(one.certificates);
    }
    if all.certificates.iter().all(|it| it.node != own.node) {
        all.certificates.push(own.clone());
    }
    if all.acme.iter().any(|(_, settings)| *settings != all.acme[0].1) {
        let each: Vec<_> = all.acme.iter().map(|(node, has)| format!("{node} has {has}")).collect();
        all.notices.push(format!(
            "The nodes have different [acme] settings, so what is ordered depends on the leader: {}. Set the same on all.",
            each.join("; ")
        ));
    }
    all
}

async fn of_node(cluster: &Cluster, node: NodeId, own: &Certificates) -> Option<OfNodes> {
    let facts = timeout(ANSWERS_WITHIN, cluster.facts_of(node)).await.ok()??;
    let mut about = About::of(&facts)?;
    let certificates = Vec::from_iter(own.of_other(cluster, node, &about));
    let node_name = cluster.ledger(|ledger| Some(ledger.node(node)?.name.clone()))?;
    let notice = |WorkerReport { name, panics, failure }| {
        let times = if panics == 1 {
            "once".to_owned()
        } else {
            format!("{panics} times")
        };
        Some(format!(
            "On node {node} ({node_name}), the worker `{name}` has failed {times} with an internal error: {}. It \
             restarts automatically. Run `usher support-bundle` on that node, and report the error.",
            failure?.trim_end_matches('.')
        ))
    };
    let memory = about.memory.and_then(MemoryUse::warning);
    let short = memory.into_iter().chain(facts.disk_free_bytes.and_then(disk::warning));
    let erasing =
        "is still removing erased personal data from its files. Its answers and backups already leave it out.";
    let erasing = (about.is_erasing == Some(true)).then(|| erasing.to_owned());
    let passing = about.refused_connection.take().into_iter().chain(erasing);
    // Skip the responding node's own port error, which is already reported with its public certificates.
    let port = about.port_error.take().filter(|_| node != cluster.me());
    let short =
        short.chain(port.map(|error| format!("cannot open its public port {error}. {}", Cause::Listener.in_words().1)));
    let short = short.map(|warning| format!("Node {node} ({node_name}) {warning}"));
    let workers = about.failing_workers.take().into_iter().flatten().filter_map(notice);
    let private_keys = about.private_keys.take().into_iter().flatten();
    Some(OfNodes {
        notices: short.chain(workers).collect(),
        certificates,
        acme: Vec::from_iter(about.acme.take().map(|settings| (Arc::clone(&node_name), settings))),
        private_keys: private_keys.map(|path| format!("{node_name}:{path}")).collect(),
        passing: passing
            .map(|text| format!("Node {node} ({node_name}) {text}"))
            .collect(),
        reports: vec![Asked {
            id: node.get(),
            name: node_name.to_string(),
            about: Some(about),
            disk_free_bytes: facts.disk_free_bytes,
        }],
    })
}

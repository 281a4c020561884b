//! Upgrading the cluster: which release each node runs, and the step that enables the new one.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::time::Span;
use ledger::version::ClusterVersion;
use raft::{Cluster, SupportedVersion};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::about::{Asked, ask_all};
use super::backups;

/// The progress of an upgrade.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UpgradeView {
    /// The cluster version: it selects the commands and rules in use. Every node must support it.
    cluster_version: u32,
    /// The cluster version after the upgrade: the newest one that the responding node supports.
    target_version: u32,
    /// The newest cluster version that every node supports; `null` while a node does not respond.
    supported_by_all: Option<u32>,
    /// Whether the cluster uses the target version.
    finished: bool,
    /// What to do before the upgrade can be finished, one sentence for each node.
    waiting_for: Vec<String>,
    /// When the upgrade will be finished automatically, unless a node restarts before then. `null` if the upgrade is
    /// finished, is waiting for a node or a backup, or is held back by `upgrade.finish`.
    finishes_at: Option<Timestamp>,
    /// Whether the upgrade is not finished automatically because there is no current backup.
    waits_for_backup: bool,
    /// The names of the nodes whose setting `upgrade.finish` is `manual`, while the upgrade is not finished.
    held_by: Vec<String>,
    /// Every node that was not removed.
    nodes: Vec<NodeUpgrade>,
    #[serde(skip)]
    finishes_in: Option<Span>,
}

impl UpgradeView {
    /// Whether every node agrees to finish the upgrade now.
    pub(crate) fn is_due(&self) -> bool {
        self.finishes_in == Some(Span::from_ms(0))
    }
}

/// The release that a node runs.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct NodeUpgrade {
    id: u64,
    /// The node's display name.
    name: String,
    /// Whether the node responded. If not, the following members are `null`.
    answers: bool,
    /// The version of usher that the node runs.
    version: Option<String>,
    /// The newest cluster version that the node supports.
    supported_version: Option<u32>,
}

impl NodeUpgrade {
    fn of(Asked { id, name, about, .. }: Asked) -> Self {
        Self {
            id,
            name,
            answers: about.is_some(),
            supported_version: about.as_ref().map(|about| about.supports.version().get()),
            version: about.map(|about| about.version),
        }
    }

    /// What to do about this node before the cluster can use `target`; `None` if it is ready.
    fn remedy(&self, target: u32) -> Option<String> {
        let (id, name) = (self.id, &self.name);
        let (Some(supported), Some(version)) = (self.supported_version, &self.version) else {
            return Some(format!(
                "Node {id} ({name}) does not respond. Start it, or remove it if it is lost permanently."
            ));
        };
        (supported < target).then(|| {
            format!(
                "Node {id} ({name}) runs usher {version}, which supports only cluster versions up to {supported}. Install \
                 usher {} on it and restart it.",
                env!("CARGO_PKG_VERSION")
            )
        })
    }
}

/// Show the progress of an upgrade: the release that each node runs, and what to do before it can be finished.
#[utoipa::path(
    get, path = "/cluster/upgrade", tag = "cluster",
    responses((status = 200, description = "The progress of the upgrade.", body = UpgradeView)),
)]
pub(crate) async fn get_upgrade(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<UpgradeView> {
    Answer(view(api.cluster()).await)
}

pub(crate) async fn view(cluster: &Cluster) -> UpgradeView {
    let asked = ask_all(cluster).await;
    let target = ClusterVersion::NEWEST.get();
    let cluster_version = cluster.ledger(Ledger::cluster_version).get();
    let finished = cluster_version >= target;
    let (mut held_by, mut longest_wait) = (Vec::new(), None);
    for node in asked.iter().filter(|_| !finished) {
        let upgraded = node
            .about
            .as_ref()
            .filter(|about| about.supports >= SupportedVersion::OURS);
        match upgraded.map(|about| about.finishes_in) {
            Some(None) => held_by.push(node.name.clone()),
            wait => longest_wait = longest_wait.max(wait.flatten()),
        }
    }
    // After the upgrade is finished, only a backup leads back to the previous release.
    let waits_for_backup = !finished && !backups::are_current_on_any(&asked, cluster.ledger(Ledger::at));
    let nodes: Vec<_> = asked.into_iter().map(NodeUpgrade::of).collect();
    let waiting_for = nodes.iter().filter(|_| !finished);
    let waiting_for: Vec<_> = waiting_for.filter_map(|node| node.remedy(target)).collect();
    let finishes_in = longest_wait.filter(|_| waiting_for.is_empty() && held_by.is_empty() && !waits_for_backup);
    UpgradeView {
        cluster_version,
        target_version: target,
        supported_by_all: nodes.iter().map(|node| node.supported_version).min().flatten(),
        finished,
        waiting_for,
        finishes_at: finishes_in.map(|wait| Timestamp(cluster.ledger(Ledger::at).after(wait))),
        waits_for_backup,
        held_by,
        nodes,
        finishes_in,
    }
}

/// Finish an upgrade: enable the commands and rules of the new release on all nodes. This cannot be undone; earlier
/// releases then refuse the nodes' data. Refused while a node does not respond or runs an earlier release. Calling it again
/// changes nothing.
#[utoipa::path(
    post, path = "/cluster/upgrade/finish", tag = "cluster",
    responses((status = 200, description = "The upgrade is finished.", body = UpgradeView)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn finish_upgrade(
    State(api): State<Api>,
    caller: Caller,
    request: MaybeJson<Nothing>,
) -> Result<Answer<UpgradeView>, ApiError> {
    // Catch up first, because another node may have just finished the upgrade.
    api.cluster().barrier().await?;
    let before = view(api.cluster()).await;
    if before.finished {
        return Ok(Answer(before));
    }
    if !before.waiting_for.is_empty() {
        let detail = format!("The upgrade cannot be finished yet. {}", before.waiting_for.join(" "));
        return Err(ApiError::new(Code::Conflict, detail));
    }
    let version = before.target_version;
    let command = Command::RaiseClusterVersion {
        version: version.into(),
    };
    let refused = caller.decide(&api, &request.bytes, command).await?.err();
    let reached = api.cluster().ledger(Ledger::cluster_version).get();
    match refused {
        // A rejection is an error only if the version was not reached, so that two concurrent calls both succeed.
        Some(rejection) if reached < version => Err(rejection.into()),
        _ => Ok(Answer(UpgradeView {
            cluster_version: reached,
            finished: true,
            finishes_at: None,
            waits_for_backup: false,
            held_by: Vec::new(),
            ..before
        })),
    }
}

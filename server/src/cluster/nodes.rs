//! Operations on one node: showing, stopping or removing it, and making it the leader.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::NodeId;
use ledger::outcome::Kind;
use ledger::time::At;
use pasted::name;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::text::digits;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::about::About;
use super::signers;
use super::status::{ClusterView, view};

/// The target of a leadership transfer.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Transfer {
    /// The number of the new leader. Default: the most up-to-date voter.
    to: Option<u64>,
}

/// Transfer the leadership to another node. Any node accepts this call and forwards it to the leader.
#[utoipa::path(
    post, path = "/cluster/transfer", tag = "cluster", request_body = Transfer,
    responses((status = 200, description = "The cluster after the transfer.", body = ClusterView)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn transfer_lead(
    State(api): State<Api>,
    _: Caller,
    request: MaybeJson<Transfer>,
) -> Result<Answer<ClusterView>, ApiError> {
    let leader = api
        .cluster()
        .known_leader()
        .leader
        .ok_or(raft::ProposeError::NoLeader)?;
    let to = request.value.to.map(NodeId::new);
    let conflict = |why: String| ApiError::new(Code::Conflict, format!("The leadership was not transferred: {why}."));
    let asked = api.cluster().ask_to_transfer_lead(leader, to).await;
    asked.map_err(conflict)?;
    Ok(Answer(view(&api).await))
}

/// The status of a node, as reported by the node itself.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct NodeFacts {
    id: u64,
    /// Whether the node responded. If not, all other members are `null`.
    answers: bool,
    /// The usher version of the node.
    version: Option<String>,
    /// The index of the node's last log entry.
    last_log: Option<u64>,
    /// The number of entries that are not applied yet.
    lag: Option<u64>,
    /// The size of the node's log on disk.
    log_bytes: Option<u64>,
    /// The free space on the disk with the node's data.
    disk_free_bytes: Option<u64>,
    /// The node's clock minus the responding node's clock, including the network latency.
    clock_offset_ms: Option<i64>,
    /// When the node's cluster certificate expires.
    certified_until: Option<Timestamp>,
    /// Why the node is sealed and answers no calls; `null` if it is not.
    sealed: Option<String>,
    /// Why the keys of an unsealed node are not stored as `seal.key` says; `null` if they are.
    seal_problem: Option<String>,
}

/// Get the status of a node: version, disk, clock and certificate. Works without a quorum.
#[utoipa::path(
    get, path = "/cluster/nodes/{id}", tag = "cluster",
    params(("id" = u64, Path, description = "The node's number.")),
    responses((status = 200, description = "The status of the node, or that it does not respond.", body = NodeFacts)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_node(
    State(api): State<Api>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Answer<NodeFacts>, ApiError> {
    let node = member(&api, &text)?;
    let facts = api.cluster().facts_of(node).await;
    let about = facts.as_ref().and_then(About::of);
    let now = i128::from(api.unix_ms());
    let offset = |wall_ms: u64| i64::try_from(i128::from(wall_ms) - now).ok();
    let facts = facts.as_ref();
    Ok(Answer(NodeFacts {
        id: node.get(),
        answers: facts.is_some(),
        certified_until: about
            .as_ref()
            .map(|about| Timestamp(At::from_ms(about.certified_until_ms))),
        sealed: about.as_ref().and_then(|about| about.sealed.clone()),
        seal_problem: about.as_ref().and_then(|about| about.seal_problem.clone()),
        version: about.map(|about| about.version),
        last_log: facts.map(|facts| facts.last_log),
        lag: facts.map(|facts| facts.last_log.saturating_sub(facts.applied)),
        log_bytes: facts.map(|facts| facts.log_bytes),
        disk_free_bytes: facts.and_then(|facts| facts.disk_free_bytes),
        clock_offset_ms: facts.and_then(|facts| offset(facts.wall_ms)),
    }))
}

/// Parses a node number from a path, and checks that the node is a member.
fn member(api: &Api, text: &str) -> Result<NodeId, ApiError> {
    let node = NodeId::new(digits(name(text)).ok_or_else(|| not_found(Kind::Node))?);
    let is_there = |ledger: &Ledger| ledger.node(node).is_some_and(|node| node.removed_at.is_none());
    if !api.cluster().ledger(is_there) {
        return Err(not_found(Kind::Node));
    }
    Ok(node)
}

/// Whether a node can be stopped now.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct CanStop {
    can_stop: bool,
    /// A sentence that explains the result.
    reason: String,
}

/// Check whether a node can be stopped safely. Without the node, the cluster must keep its majority, its history, and
/// a node that can sign tokens.
#[utoipa::path(
    get, path = "/cluster/nodes/{id}/can-stop", tag = "cluster",
    params(("id" = u64, Path, description = "The node's number.")),
    responses((status = 200, description = "The answer, with its reason.", body = CanStop)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn can_stop_node(
    State(api): State<Api>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Answer<CanStop>, ApiError> {
    let node = member(&api, &text)?;
    let mut checked = api.cluster().check_stop(node).await.map_err(|risk| risk.to_string());
    if checked.is_ok() {
        checked = signers::check_spare(&api, node).await;
    }
    Ok(Answer(CanStop {
        can_stop: checked.is_ok(),
        reason: match checked {
            Ok(()) => format!("Node {node} can stop: the other nodes keep the majority and the history."),
            Err(risk) => format!("Do not stop node {node}: {risk}."),
        },
    }))
}

/// Remove a node permanently. Its number is never reused; to return, the node must join again and gets a new number.
/// The call is rejected if the cluster would lose its quorum, or the only node that can sign tokens.
#[utoipa::path(
    delete, path = "/cluster/nodes/{id}", tag = "cluster",
    params(("id" = u64, Path, description = "The node's number.")),
    responses((status = 200, description = "The cluster as seen by the responding node.", body = ClusterView)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn remove_node(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Answer<ClusterView>, ApiError> {
    let node = NodeId::new(digits(name(&text)).ok_or_else(|| not_found(Kind::Node))?);
    // Catch up first, because this node's membership list may be outdated.
    api.cluster().barrier().await?;
    let conflict = |why: String| ApiError::new(Code::Conflict, format!("The node was not removed: {why}."));
    let removable = api.cluster().check_removal(node).await;
    removable.map_err(|why| conflict(why.to_string()))?;
    signers::check_spare(&api, node).await.map_err(conflict)?;
    caller
        .change(&api, &request.bytes, Command::RemoveNode { node })
        .await?;
    Ok(Answer(view(&api).await))
}

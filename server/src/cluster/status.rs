//! The status of the cluster.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::cluster::Node;
use ledger::id::NodeId;
use ledger::time::At;
use raft::{ClusterStatus, Member};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::clocks::cluster_notice;
use usher_api::http::extract::NoQuery;
use usher_api::http::id::{self, Id};
use usher_api::http::middleware::FORMING;
use usher_api::http::time::Timestamp;
use usher_node::acme::PublicCertificates;
use utoipa::ToSchema;

use super::ends::{self, End};
use super::public_certificates::PublicCertificate;
use super::signers::{self, Certificates};
use super::{backups, notices, quota_warnings};

/// The cluster as seen by the responding node. Available without a quorum.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ClusterView {
    id: id::ClusterId,
    /// The responding node.
    node: u64,
    /// The usher version of the responding node.
    version: &'static str,
    /// The cluster version: it selects the commands and rules in use.
    cluster_version: u32,
    /// How often the cluster was restored or recovered.
    epoch: u16,
    /// The current leader, as seen by the responding node.
    leader: Option<u64>,
    term: u64,
    /// The number of voters.
    voters: usize,
    /// How many more nodes can fail before the cluster loses its quorum, as seen by the leader. `null` if the leader
    /// does not respond.
    tolerance: Option<usize>,
    /// The index of the last log entry on the responding node.
    last_log: u64,
    /// The index of the last entry that the responding node has applied.
    applied: u64,
    /// The number of entries that are not applied yet.
    lag: u64,
    /// The index of the last entry in the responding node's snapshot.
    snapshot: u64,
    /// Commands and heartbeats that are queued on the responding node.
    waiting: Waiting,
    /// The cluster clock.
    at: Timestamp,
    /// The latest time that the system clocks of a majority of voters have reached; `null` if it is not known.
    system_time: Option<Timestamp>,
    /// What to do if the cluster clock and the system clocks differ too much; `null` if they do not.
    clock_notice: Option<String>,
    /// Other problems that need an operator's attention, such as a node that runs twice. Each notice says what to do.
    notices: Vec<String>,
    /// Whether a person must act to prevent a loss. The reason is in `clock_notice` or `notices`, or in the warnings
    /// about backups or limits.
    needs_attention: bool,
    /// The earliest expiry of the cluster certificate among the responding nodes. A node without a valid certificate
    /// grants and renews no seats. The value is 1970-01-01 if a node has no certificate yet.
    certified_until: Timestamp,
    /// Why applications may fail to get a token that they accept, even if the cluster has a majority; `null` if nothing
    /// is wrong.
    impairment: Option<String>,
    /// Everything that expires unless a person renews it, earliest first. The warnings are also in `notices`.
    ends: Vec<End>,
    /// The former host names of nodes. The certificates that the cluster signs for its API are also valid for these
    /// names.
    former_names: Vec<String>,
    /// Whether the cluster is a site, which runs under a vendor's grant and gets its certificate from that grant.
    site: bool,
    /// Set if the cluster is meant to have one node.
    single_server: Option<SingleServer>,
    /// The certificates for the `acme.names` of the responding node.
    public_certificates: Vec<PublicCertificate>,
    /// `true` if the responding node's API has a certificate from `api.tls_cert`. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    own_api_certificate: Option<bool>,
    /// Other names that have a public certificate. They are not in the responding node's `acme.names`, so it does not
    /// serve them.
    other_public_names: Vec<String>,
    /// The root keys and recovery keys that a command has left on a node, each as `NODE:PATH`. Store them elsewhere.
    private_keys: Vec<String>,
    /// The number of audit records, and the root of their hash tree in hexadecimal.
    audit: AuditTree,
    /// Every node that was not removed.
    nodes: Vec<NodeView>,
}

/// A cluster of one node. It is healthy while its backups are current.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SingleServer {
    /// Whether the server has a good backup, and the next backup is not overdue.
    backups_current: bool,
}

impl SingleServer {
    /// Returns `Some` if the cluster is meant to have one node. The last survivor of a larger cluster does not count,
    /// unless its settings say that it is a single server.
    fn of(api: &Api, status: &ClusterStatus) -> Option<Self> {
        let is_single = |ledger: &Ledger| {
            // A single server can have had several nodes, because a restore replaces its node. They never existed at
            // the same time.
            let mut pairs = ledger.nodes().zip(ledger.nodes().skip(1));
            let was_always_alone = pairs.all(|(old, new)| old.removed_at.is_some_and(|at| at <= new.admitted_at));
            let present = ledger.nodes().filter(|node| node.removed_at.is_none());
            present.count() == 1 && (was_always_alone || api.config().installation.is_single_server)
        };
        (api.cluster().ledger(is_single) && !api.cluster().is_forming()).then(|| Self {
            backups_current: backups::are_current(api, status.at),
        })
    }
}

/// The queues of a node.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Waiting {
    proposals: usize,
    heartbeats: usize,
}

/// The state of the audit log.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AuditTree {
    size: u64,
    root: String,
}

/// A node of the cluster.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct NodeView {
    id: u64,
    /// The display name.
    name: String,
    /// The address for connections from other nodes.
    peer_address: String,
    /// The URL of the node's API.
    api_url: String,
    role: Role,
    /// The number of entries that the node has not received yet. `null` if the leader does not respond.
    lag: Option<u64>,
    /// The node's clock minus the leader's clock, at the node's last response.
    clock_offset_ms: Option<i64>,
    /// The time since the node's last response to the leader.
    heard_ms_ago: Option<u64>,
    /// The number of audit records that the node has not copied from the other nodes yet; `null` if it is not known.
    audit_missing: Option<u64>,
    admitted_at: Timestamp,
    /// The number of the node that this node replaces.
    replaces: Option<u64>,
}

/// The role of a node in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Role {
    /// The leader.
    Leader,
    /// A follower that votes.
    Voter,
    /// A follower that does not vote.
    Learner,
    /// The node was admitted, but is not a member of the Raft group yet.
    Admitted,
}

impl NodeView {
    fn of(node: &Node, status: &ClusterStatus, audit_missing: Option<u64>) -> Self {
        let mut members = status.member_list.members.iter();
        let member = members.find(|member| member.node == node.id);
        let leads = status.leader == Some(node.id);
        Self {
            id: node.id.get(),
            name: node.name.to_string(),
            peer_address: node.peer_address.to_string(),
            api_url: node.api_url.to_string(),
            role: role(member, leads),
            lag: member.and_then(|member| member.lag),
            clock_offset_ms: member.and_then(|member| member.clock_offset_ms),
            heard_ms_ago: member.and_then(|member| member.heard_ms_ago),
            audit_missing,
            admitted_at: Timestamp(node.admitted_at),
            replaces: node.replaces.map(NodeId::get),
        }
    }
}

fn role(member: Option<&Member>, leads: bool) -> Role {
    match member {
        Some(_) if leads => Role::Leader,
        Some(member) if member.voter => Role::Voter,
        Some(_) => Role::Learner,
        None => Role::Admitted,
    }
}

/// Get the status of the cluster.
#[utoipa::path(
    get, path = "/cluster", tag = "cluster",
    responses((status = 200, description = "The cluster as seen by the responding node.", body = ClusterView)),
)]
pub(crate) async fn get_cluster(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<ClusterView> {
    Answer(view(&api).await)
}

pub(super) async fn view(api: &Api) -> ClusterView {
    let status = api.cluster().status_by_leader().await;
    let of_nodes = notices::of_nodes(api.cluster(), &status, &Certificates::of_api(api)).await;
    let certificates = &of_nodes.certificates;
    let ends = api.cluster().ledger(|ledger| ends::all(ledger, certificates, &status));
    let mut of_ends = signers::warnings(certificates, &status);
    of_ends.extend(usher_api::clocks::of_single_nodes(&status));
    of_ends.extend(ends.iter().filter_map(|end| end.warning.clone()));
    of_ends.extend(api.cluster().ledger(super::overdue_loans::warning));
    let mut of_payments = Vec::from_iter(usher_billing::api::payment_warning(api).await);
    of_payments.extend(usher_billing::stopped::warning(api.cluster()));
    let of_sites = usher_sites::notices::alerts(api).await;
    let public_certificates = PublicCertificate::all(api);
    let of_names = public_certificates.iter().filter_map(|it| it.problem.clone()).collect();
    let impairment = signers::impairment(certificates, &status).or_else(|| of_nodes.full_memory());
    let clock_notice = cluster_notice(api.cluster(), &status);
    let problems = [
        problems(api),
        of_ends,
        of_sites,
        of_payments,
        of_names,
        of_nodes.notices,
    ]
    .concat();
    let needs_attention = !problems.is_empty()
        || clock_notice.is_some()
        || api.cluster().ledger(|ledger| {
            backups::need_attention(&of_nodes.reports, status.at, second_node_joined_at(ledger))
                || quota_warnings::quota(api.space(ledger)).is_some()
        });
    // These notices end without a person's help.
    let passing = of_nodes.passing.into_iter().chain(new_epoch_notice(api)).collect();
    let missing = api.cluster().audit_missing();
    let read = |ledger: &Ledger| {
        let present = ledger.nodes().filter(|node| node.removed_at.is_none());
        let nodes = present
            .map(|node| NodeView::of(node, &status, missing.get(&node.id).copied()))
            .collect();
        let audit = AuditTree {
            size: ledger.audit_size(),
            root: ledger.audit_root().to_string(),
        };
        (nodes, audit, ledger.cluster_version().get())
    };
    let (nodes, audit, cluster_version) = api.cluster().ledger(read);
    ClusterView {
        id: Id(api.config().cluster_id),
        node: status.node.get(),
        version: env!("CARGO_PKG_VERSION"),
        cluster_version,
        epoch: api.cluster().ledger(|ledger| ledger.seq().epoch()),
        leader: status.leader.map(NodeId::get),
        term: status.term,
        voters: status.member_list.voters(),
        tolerance: status.tolerance(),
        last_log: status.last_log,
        applied: status.applied,
        lag: status.last_log.saturating_sub(status.applied),
        snapshot: status.snapshot,
        waiting: Waiting {
            proposals: status.proposals_waiting,
            heartbeats: status.heartbeats_waiting,
        },
        at: Timestamp(status.at),
        system_time: status.system_time.map(Timestamp),
        clock_notice,
        notices: [problems, passing].concat(),
        needs_attention,
        single_server: SingleServer::of(api, &status),
        public_certificates,
        own_api_certificate: (api.config().api_tls.as_ref()).and_then(|tls| tls.own_until().map(|_| true)),
        other_public_names: api
            .config()
            .public_certificates
            .iter()
            .flat_map(PublicCertificates::other_names)
            .collect(),
        private_keys: of_nodes.private_keys,
        certified_until: Timestamp(certificates.iter().map(|it| it.until).min().unwrap_or_default()),
        impairment,
        ends,
        former_names: match &api.config().api_tls {
            Some(tls) if tls.own_until().is_none() => api.cluster().ledger(usher_node::former_names::all),
            _ => Vec::new(),
        },
        site: api.cluster().ledger(|ledger| ledger.site().is_some()),
        audit,
        nodes,
    }
}

fn second_node_joined_at(ledger: &Ledger) -> Option<At> {
    ledger.nodes().nth(1).map(|node| node.admitted_at)
}

/// What to check on the first day after a restore, a recovery or a correction of the clock.
fn new_epoch_notice(api: &Api) -> Option<String> {
    api.cluster().ledger(|ledger| {
        let epoch = ledger.epoch()?;
        let from = Timestamp(epoch.continues_from);
        let advice = match epoch.cause.set_back_to() {
            Some(_) => format!(
                "The cluster clock was set back from {from}. Check the dates that were set while it was wrong: `usher audit \
                 list --event changed` shows those changes with the wrong date."
            ),
            None => format!(
                "The cluster was restored or recovered from its state at {from}. Repeat the changes that were made after that; the manual has a checklist under \"After a restore\"."
            ),
        };
        let until = Timestamp(ledger.unsettled_until()?);
        Some(format!("{advice} Until {until}, applications whose license is refused keep their offline grace."))
    })
}

fn problems(api: &Api) -> Vec<String> {
    api.cluster()
        .notices()
        .iter()
        .map(ToString::to_string)
        .chain(api.cluster().is_forming().then(|| FORMING.to_owned()))
        .chain(api.signer().certificate_missing())
        .chain(super::endless::warning(api))
        .chain(api.cluster().ledger(usher_sites::notices::at_site))
        .chain(api.cluster().ledger(usher_notices::mail::health::warning))
        .chain(api.cluster().ledger(usher_notices::webhooks::warnings))
        .chain(api.cluster().ledger(usher_billing::refusal::warning))
        .chain(api.cluster().ledger(usher_billing::api::offer_warning))
        .collect()
}

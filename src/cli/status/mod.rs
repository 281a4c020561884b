//! `usher status`: the cluster's health, as text for people and as an exit code for scripts and probes.

mod backups;
mod certificate;
mod limits;
mod sealed;
mod silent;

use std::time::Duration;

use clap::Args;
use serde_json::{Value, json};

use super::Answered;
use super::cells::{cell, number};
use super::connection::Connection;
use super::failure::Failure;
use super::output::{Cell, Output, Page, Style};
use crate::client::api::{self, ClusterView, NodeView, Object};
use crate::client::{CallError, Client};
use certificate::Certificate;

pub(super) use certificate::public_certificates;

/// Show the cluster's health
///
/// Asks the leader if possible, because only the leader knows which nodes are up to date, and checks that the cluster
/// answers. A node without a leader may itself be disconnected, so the other nodes are asked too.
#[derive(Debug, Args)]
#[command(after_help = "\
Exit codes:
  0   healthy: all nodes answer, one may fail, and nothing needs a person; a single server has a current backup
  2   degraded: a node is down, no node may fail, or a warning needs a person before something is lost, as with
      missing or failing backups or a grant that ends soon. A new cluster has a day to turn on backups
  3   no quorum: no seat is granted until a majority of the nodes is back
  1   no node answered, or another failure
  64  usage error

Examples:
  usher status --url http://a:4600,http://b:4600,http://c:4600
  usher status -o json || notify-operator")]
pub(super) struct Status {
    #[command(flatten)]
    connection: Connection,
}

/// The cluster's health.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Healthy {
        tolerance: u64,
    },
    Degraded,
    /// The nodes are up, but applications may get no token that they accept.
    Impaired,
    /// The cluster has its majority, but some nodes answer no calls.
    Sealed,
    /// A public name has no valid certificate, so browsers refuse it.
    Untrusted,
    /// A node does not answer, although the leader still counts on it or does not need it.
    Silent,
    /// The nodes work, but a person must act on a warning.
    NeedsAttention,
    NoQuorum,
}

impl State {
    /// The health, as seen by the node that answered. A leader that has lost its majority may not know it yet, so
    /// `answers` says whether a request that needs a majority was answered.
    fn of(cluster: &ClusterView, answers: bool) -> Self {
        match cluster.tolerance() {
            _ if !answers || cluster.leader().is_none() => Self::NoQuorum,
            _ if cluster.impairment().is_some() => Self::Impaired,
            _ if certificate::lacks_public(cluster) => Self::Untrusted,
            None | Some(0) if cluster.single_server().backups_current() != Some(true) => Self::Degraded,
            _ if cluster.needs_attention() == Some(true) => Self::NeedsAttention,
            tolerance => Self::Healthy {
                tolerance: tolerance.unwrap_or(0),
            },
        }
    }

    const fn word(self) -> &'static str {
        match self {
            Self::Healthy { .. } => "healthy",
            Self::NoQuorum => "no_quorum",
            _ => "degraded",
        }
    }

    const fn exit_code(self) -> u8 {
        match self {
            Self::Healthy { .. } => 0,
            Self::NoQuorum => 3,
            _ => 2,
        }
    }

    fn in_words(self, cluster: &ClusterView) -> Cell {
        let single = cluster.voters() == Some(1);
        match self {
            Self::Healthy { tolerance: 0 } => {
                Cell::new("healthy: a single server with a current backup").styled(Style::Good)
            }
            Self::Healthy { tolerance: 1 } => Cell::new("healthy: one node may fail").styled(Style::Good),
            Self::Healthy { tolerance } => {
                Cell::new(format!("healthy: {tolerance} nodes may fail")).styled(Style::Good)
            }
            Self::Degraded if cluster.single_server().exists() => {
                Cell::new("degraded: a single server needs a current backup").styled(Style::Warning)
            }
            Self::Degraded if single && cluster.epoch() > Some(0) => {
                Cell::new("degraded: one node is left after a recovery or restore; add the others with `usher join`")
                    .styled(Style::Warning)
            }
            Self::Degraded if single => {
                Cell::new("degraded: only one node votes; `usher join` adds nodes").styled(Style::Warning)
            }
            Self::Impaired => {
                Cell::new(format!("degraded: {}", cluster.impairment().unwrap_or_default())).styled(Style::Bad)
            }
            Self::Untrusted => Cell::new("degraded: a public name has no valid certificate").styled(Style::Bad),
            Self::Silent => Cell::new("degraded: a node does not answer").styled(Style::Warning),
            Self::NeedsAttention => {
                Cell::new("degraded: all nodes work, but a warning needs attention").styled(Style::Warning)
            }
            Self::Sealed => Cell::new("degraded: sealed nodes answer no calls").styled(Style::Warning),
            Self::Degraded => Cell::new("degraded: no further node may fail").styled(Style::Warning),
            Self::NoQuorum => {
                Cell::new("no quorum: restart the missing nodes; if they are lost, see `usher cluster recover --help`")
                    .styled(Style::Bad)
            }
        }
    }
}

impl Status {
    pub(super) async fn run(self, output: Output) -> Answered {
        usher_node::installation::forget_moved_root_key();
        print(&self.connection.client()?, output).await
    }
}

/// Checks the cluster and prints its health. Unless it is healthy, returns the exit code as a failure.
pub(super) async fn print(client: &Client, output: Output) -> Answered {
    let mut cluster = look(client).await?;
    let answers = match client.call(api::list_products().with("limit", Some(1)).once()).await {
        Ok(_) => true,
        Err(error) if error.may_pass() => false,
        Err(error) => return Err(error.into()),
    };
    let upgrade = client.call(api::get_upgrade().once().within(ONE_NODE_WITHIN));
    let (limits, sealed, backups, upgrade) = tokio::join!(
        limits::look(client, ONE_NODE_WITHIN),
        sealed::look(client, &cluster, ONE_NODE_WITHIN),
        backups::look(client),
        async { upgrade.await.unwrap_or_default() }
    );
    let state = match State::of(&cluster, answers) {
        State::Healthy { .. } | State::NeedsAttention if sealed.is_any_sealed => State::Sealed,
        State::Healthy { .. } | State::NeedsAttention if sealed.is_any_silent => State::Silent,
        State::Healthy { .. } if !sealed.warnings.is_empty() => State::NeedsAttention,
        state => state,
    };
    if let Some(notices) = cluster.json_mut().get_mut("notices").and_then(Value::as_array_mut) {
        notices.extend(sealed.warnings.into_iter().map(Value::from));
    }
    let unfinished =
        if upgrade.waits_for_backup() == Some(true) && upgrade.waiting_for().is_empty() && upgrade.held_by().is_empty()
        {
            "\nAn upgrade is not finished; see `usher cluster upgrade status`. It waits for a current backup.\n"
        } else if upgrade.finished() == Some(false) {
            "\nAn upgrade is not finished; see `usher cluster upgrade status`.\n"
        } else {
            ""
        };
    let answer = json!({
           "state": state.word(),
           "reason": state.in_words(&cluster).as_text(),
           "exit_code": state.exit_code(),
           "cluster": cluster,
           "backups": backups,
           "limits": limits,
    "upgrade": upgrade,
       });
    output.answer(&answer, |page| {
        table(*page, &cluster, state)
            + &silent::warnings(&cluster)
            + &super::cluster::limits::warnings(&limits)
            + &backups::in_words(&backups)
            + &backups::to_do(&cluster, &backups)
            + unfinished
    })?;
    match state.exit_code() {
        0 => Ok(()),
        code => Err(Failure::Code(code)),
    }
}

/// The cluster as seen by its leader, if a node knows the leader and it can be reached; otherwise as seen by another
/// node.
pub(super) async fn look(client: &Client) -> Result<ClusterView, CallError> {
    let asked = client.call(api::get_cluster().once()).await?;
    if asked.leader().is_some() {
        return Ok(as_the_leader_sees_it(client, asked).await);
    }
    for node in client.each() {
        let seen = node.call(api::get_cluster().once().within(ONE_NODE_WITHIN)).await;
        if let Some(seen) = seen.ok().filter(|seen| seen.leader().is_some()) {
            return Ok(as_the_leader_sees_it(client, seen).await);
        }
    }
    Ok(asked)
}

/// How long to wait for each node when looking for a leader.
const ONE_NODE_WITHIN: Duration = Duration::from_secs(3);

/// The leader's view if it can be reached, otherwise the given one.
async fn as_the_leader_sees_it(client: &Client, cluster: ClusterView) -> ClusterView {
    match leader_url(&cluster) {
        Some(url) if cluster.leader() != cluster.node() => {
            client.at(&url).call(api::get_cluster().once()).await.unwrap_or(cluster)
        }
        _ => cluster,
    }
}

/// The URL of the leader's API.
pub(super) fn leader_url(cluster: &ClusterView) -> Option<String> {
    leader(cluster).as_ref().map(NodeView::api_url)
}

fn leader(cluster: &ClusterView) -> Option<NodeView> {
    let id = cluster.leader()?;
    cluster.nodes().into_iter().find(|node| node.id() == Some(id))
}

/// The cluster as text, for the demo.
pub(crate) fn overview(cluster: &ClusterView) -> String {
    table(Page::plain(), cluster, State::of(cluster, true))
}

fn table(page: Page, cluster: &ClusterView, state: State) -> String {
    let nodes = cluster.nodes();
    let leader = match cluster.leader() {
        // A node may still follow a leader that has lost its majority.
        _ if state == State::NoQuorum => "none".to_owned(),
        None => "none".to_owned(),
        Some(id) => format!("{id} ({})", leader(cluster).unwrap_or_default().name()),
    };
    let mut facts = vec![
        ("cluster", cell(cluster.id())),
        ("state", state.in_words(cluster)),
        ("leader", Cell::new(leader)),
        ("epoch", cell(cluster.epoch())),
        ("term", cell(cluster.term())),
        ("applied", cell(cluster.applied())),
        ("audit records", cell(cluster.audit().size())),
        (
            "certified until",
            Certificate::of(cluster).map_or(Cell::new(""), Certificate::in_words),
        ),
        ("version", cell(cluster.version())),
    ];
    facts.extend(public_certificates(cluster));
    let former = cluster.former_names().into_iter();
    facts.extend(former.map(|name| ("former name", cell(name))));
    let facts = page.details(&facts);
    let row = |node: &NodeView| {
        vec![
            number(node.id()),
            cell(node.name()),
            role(node, cluster, state),
            number(node.lag()),
            Cell::number(heard(node, cluster)),
            cell(node.api_url()),
        ]
    };
    let rows: Vec<Vec<Cell>> = nodes.iter().map(row).collect();
    let nodes = page.table(&["NODE", "NAME", "ROLE", "LAG", "HEARD", "API"], &rows);
    let warnings = cluster.notices().into_iter().chain(cluster.clock_notice());
    warnings.fold(format!("{facts}\n{nodes}"), |text, warning| {
        format!("{text}\nwarning: {warning}\n")
    })
}

fn role(node: &NodeView, cluster: &ClusterView, state: State) -> Cell {
    match node.role().as_str() {
        role if silent::is_silent(node, cluster) => Cell::new(format!("{role}, silent")).styled(Style::Bad),
        "leader" if state == State::NoQuorum => Cell::new("voter"),
        "leader" => Cell::new("leader").styled(Style::Good),
        role => Cell::new(role),
    }
}

fn heard(node: &NodeView, cluster: &ClusterView) -> String {
    if node.id() == cluster.node() {
        return "answers".to_owned();
    }
    match node.heard_ms_ago() {
        Some(ms @ ..2_000) => format!("{ms} ms ago"),
        Some(ms) => format!("{} ago", super::parse::seconds_text(ms / 1_000)),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exit_code_shows_the_clusters_health() {
        let code = |cluster: Value, answers| State::of(&cluster.into(), answers).exit_code();
        assert_eq!(code(json!({"leader": 1, "tolerance": 1}), true), 0);
        assert_eq!(code(json!({"leader": 1, "tolerance": 0}), true), 2);
        assert_eq!(
            code(json!({"leader": 1, "tolerance": 1, "needs_attention": true}), true),
            2
        );
        assert_eq!(code(json!({"leader": null, "tolerance": null}), true), 3);
        assert_eq!(
            code(json!({"leader": 1, "tolerance": 1}), false),
            3,
            "a leader that lost its majority"
        );
    }

    #[test]
    fn one_node_is_healthy_only_as_a_single_server_with_a_current_backup() {
        let text = |single: Value| {
            overview(&json!({"leader": 1, "tolerance": 0, "voters": 1, "epoch": 1, "single_server": single}).into())
        };
        assert!(text(json!({"backups_current": true})).contains("healthy: a single server"));
        assert!(text(json!({"backups_current": false})).contains("degraded: a single server needs"));
        assert!(text(Value::Null).contains("degraded: one node is left after a recovery"));
    }

    #[test]
    fn an_expired_certificate_degrades_a_healthy_cluster() {
        let cluster = |at: &str, impairment: Option<&str>| {
            ClusterView::from(json!({
                "leader": 1, "tolerance": 1, "voters": 3, "at": at,
                "certified_until": "2026-12-22T10:00:00.000Z", "impairment": impairment,
            }))
        };
        let health = |cluster: &ClusterView| {
            let state = State::of(cluster, true);
            (state.exit_code(), table(Page::plain(), cluster, state))
        };
        let (code, text) = health(&cluster("2026-11-01T10:00:00.000Z", None));
        assert_eq!(code, 0);
        assert!(text.contains("certified until  2026-12-22 10:00Z\n"), "{text}");
        let (code, text) = health(&cluster("2026-12-02T10:00:00.000Z", None));
        assert_eq!(code, 0, "it is still good");
        assert!(text.contains("2026-12-22 10:00Z, in 20 days\n"), "{text}");
        let expired = cluster("2026-12-22T10:00:00.000Z", Some("the certificate has expired"));
        let (code, text) = health(&expired);
        assert_eq!(code, 2);
        assert!(text.contains("degraded: the certificate has expired"), "{text}");
        assert!(text.contains("2026-12-22 10:00Z, expired\n"), "{text}");
        assert_eq!(State::of(&expired, false).exit_code(), 3);
    }

    #[test]
    fn a_node_that_does_not_respond_is_shown_as_silent() {
        let cluster = json!({"id": "clu_1", "leader": 1, "node": 1, "tolerance": 0, "voters": 3, "nodes": [
            {"id": 1, "name": "a", "role": "leader", "lag": 0, "api_url": "http://a"},
            {"id": 7, "name": "b", "role": "voter", "lag": 0, "api_url": "http://b", "heard_ms_ago": 40},
            {"id": 9, "name": "c", "role": "voter", "lag": 3, "api_url": "http://c", "heard_ms_ago": 65_000},
        ]});
        let text = overview(&cluster.into());
        assert!(text.contains("degraded: no further node may fail"), "{text}");
        assert!(text.contains("voter, silent    3   65 s ago"), "{text}");
        assert!(text.contains("   7  b     voter            0  40 ms ago"), "{text}");
    }
}

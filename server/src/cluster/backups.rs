//! The backups of the cluster: the last good backup, each node's backup status, and backups on request.

use std::collections::BTreeSet;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::time::{At, Span};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::time::Timestamp;
use usher_node::backups::report::{Ahead, BackupProgress, Good, Report};
use utoipa::ToSchema;

use super::about::{Asked, ask_all};

/// How long a backup that is due may take before it is reported as overdue.
const OVERDUE_AFTER: Span = Span::from_secs(30 * 60);

/// How long a new cluster may be without a backup before that needs attention.
const SET_UP_WITHIN: Span = Span::from_secs(86_400);

const SET_UP: &str = "Run `usher backup key`, then set backup.recovery_key and backup.destination on every node.";

/// The backups of the cluster. Available without a quorum.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BackupsView {
    /// The newest backup that was verified by reading it back; `null` if no responding node knows one.
    last_good: Option<BackupView>,
    /// What is wrong, and what to do about it.
    warnings: Vec<String>,
    /// Whether the responding node writes backups to a local disk, where they would be lost with its machine.
    on_same_machine: bool,
    /// Every node that was not removed.
    nodes: Vec<NodeBackups>,
}

/// A backup that was verified by reading it back.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BackupView {
    /// The backup's URL, or its path on the node.
    location: String,
    /// The cluster clock at the last change that the backup contains.
    at: Timestamp,
    /// The time since `at`.
    age_seconds: u64,
    bytes: u64,
}

/// A node's backup settings, and its backup activity since it started.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct NodeBackups {
    id: u64,
    /// The node's display name.
    name: String,
    /// Whether the node responded.
    answers: bool,
    /// Where the node writes backups. This and the following members are `null` if the node did not respond or has no
    /// backup settings.
    destination: Option<String>,
    /// The public key for which the node encrypts backups.
    recovery_key: Option<String>,
    /// The time between two backups while this node is the leader.
    interval_seconds: Option<u64>,
    /// The newest good backup in the node's destination.
    last_good: Option<BackupView>,
    /// The backup that the node is making.
    running: Option<BackupProgress>,
    /// Why the node's last attempt failed.
    failure: Option<String>,
    /// The number of the last backup request that the node accepted.
    requests: Option<u64>,
    /// The number of the last request that has succeeded or failed.
    requests_done: Option<u64>,
}

impl BackupView {
    fn of(good: &Good, now: At) -> Self {
        Self {
            location: good.location.clone(),
            at: Timestamp(good.at),
            age_seconds: now.since(good.at).ms() / 1_000,
            bytes: good.bytes,
        }
    }
}

impl NodeBackups {
    fn of(node: &Asked, now: At) -> Self {
        let report = report(node);
        Self {
            id: node.id,
            name: node.name.clone(),
            answers: node.about.is_some(),
            destination: report.map(|report| report.destination.clone()),
            recovery_key: report.map(|report| report.recovery_key.clone()),
            interval_seconds: report.map(|report| report.interval.secs_ceil()),
            last_good: report.and_then(|report| Some(BackupView::of(report.last_good.as_ref()?, now))),
            running: report.and_then(|report| report.running),
            failure: report.and_then(|report| Some(report.failure.clone()?.1)),
            requests: report.map(|report| report.requests),
            requests_done: report.map(|report| report.requests_done),
        }
    }
}

fn report(node: &Asked) -> Option<&Report> {
    node.about.as_ref()?.backups.as_ref()
}

/// Show the last good backup, and the backup settings and work of each node.
#[utoipa::path(
    get, path = "/cluster/backups", tag = "cluster",
    responses((status = 200, description = "The backups of the cluster.", body = BackupsView)),
)]
pub(crate) async fn get_backups(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<BackupsView> {
    let nodes = ask_all(api.cluster()).await;
    let mut now = api.cluster().ledger(Ledger::at);
    // Without a majority, use the system clock: the cluster clock stops then, just when the backup's age matters most.
    if !api.cluster().hears_majority().await {
        now = now.max(At::from_ms(api.unix_ms()));
    }
    let reports: Vec<&Report> = nodes.iter().filter_map(report).collect();
    Answer(BackupsView {
        last_good: last_good(&reports).map(|good| BackupView::of(good, now)),
        warnings: warnings(&nodes, now),
        on_same_machine: api.config().backups.report().is_some_and(|own| own.is_on_this_machine),
        nodes: nodes.iter().map(|node| NodeBackups::of(node, now)).collect(),
    })
}

pub(super) fn warnings(nodes: &[Asked], now: At) -> Vec<String> {
    let reports: Vec<&Report> = nodes.iter().filter_map(report).collect();
    let lacking = last_good(&reports).filter(|good| good.audit_missing > 0).map(|good| {
        let count = good.audit_missing;
        format!("The last backup lacks {count} audit records that its node did not have. Keep the earlier backups.")
    });
    problems(nodes, now).into_iter().chain(lacking).collect()
}

/// The warnings that a person can end.
fn problems(nodes: &[Asked], now: At) -> Vec<String> {
    let reports: Vec<&Report> = nodes.iter().filter_map(report).collect();
    let mut warnings = cluster_warnings(&reports, now);
    if !reports.is_empty() {
        warnings.extend(nodes.iter().filter_map(|node| node_warning(node, last_good(&reports))));
    }
    // Nodes that share a destination report the same backups.
    let ahead: BTreeSet<&Ahead> = nodes
        .iter()
        .filter_map(|node| node.about.as_ref()?.backups_ahead.as_ref())
        .collect();
    warnings.extend(ahead.into_iter().map(lost_changes_warning));
    warnings
}

/// Whether a warning needs a person now. On the day after a cluster got its second node, the lack of a first backup
/// does not.
pub(super) fn need_attention(nodes: &[Asked], now: At, formed_at: Option<At>) -> bool {
    let is_new = formed_at.is_some_and(|at| now.since(at) < SET_UP_WITHIN);
    let lacks_first = nodes.iter().filter_map(report).all(|it| it.last_good.is_none());
    problems(nodes, now).len() > usize::from(is_new && lacks_first)
}

fn lost_changes_warning(Ahead { count, newest }: &Ahead) -> String {
    let kept = match count {
        1 => "The backup is kept.".to_owned(),
        _ => format!("It is the newest of {count} such backups, which are all kept."),
    };
    format!(
        "The backup {newest} has changes that the cluster has lost, as after a restore or a return to \
         snapshots. {kept} To get the changes back, see /docs/runbook.html#a-backup-has-lost-changes."
    )
}

/// Whether this node knows a good backup, and the next backup is not overdue.
pub(super) fn are_current(api: &Api, now: At) -> bool {
    api.config().backups.report().is_some_and(|own| is_current(&own, now))
}

/// Like [`are_current`], for any of the nodes.
pub(super) fn are_current_on_any(nodes: &[Asked], now: At) -> bool {
    nodes.iter().filter_map(report).any(|it| is_current(it, now))
}

fn is_current(report: &Report, now: At) -> bool {
    let due = report.last_good.as_ref().map(|good| good.at.after(report.interval));
    due.is_some_and(|due| now <= due.after(OVERDUE_AFTER))
}

fn last_good<'a>(reports: &[&'a Report]) -> Option<&'a Good> {
    let seen = reports.iter().filter_map(|report| report.last_good.as_ref());
    seen.max_by_key(|good| good.at)
}

fn cluster_warnings(reports: &[&Report], now: At) -> Vec<String> {
    let Some(interval) = reports.iter().map(|report| report.interval).max() else {
        return vec![format!("No backups are made. {SET_UP}")];
    };
    let mut warnings = Vec::new();
    if reports
        .iter()
        .any(|report| report.recovery_key != reports[0].recovery_key)
    {
        warnings.push("The nodes have different values of backup.recovery_key. Set the same on all.".to_owned());
    }
    let Some(good) = last_good(reports) else {
        warnings.push("There is no good backup yet.".to_owned());
        return warnings;
    };
    let due = good.at.after(interval);
    if now > due.after(OVERDUE_AFTER) {
        warnings.push(format!(
            "A backup was due at {}. To see why it fails, run `usher backup create`.",
            Timestamp(due)
        ));
    }
    warnings
}

fn node_warning(node: &Asked, last_good: Option<&Good>) -> Option<String> {
    let what = match &node.about.as_ref().filter(|about| about.sealed.is_none())?.backups {
        None => {
            "makes no backups while it is the leader. Set backup.recovery_key and backup.destination on it.".to_owned()
        }
        Some(Report {
            failure: Some((at, why)),
            ..
        }) if last_good.is_none_or(|good| good.at <= *at) => {
            format!("could not make a backup: {why}")
        }
        Some(Report {
            no_access: Some(why), ..
        }) => format!("lacks access to backup.destination: {why}"),
        Some(Report {
            not_deleted: Some(why), ..
        }) => format!("could not delete old backups: {why}"),
        Some(_) => return None,
    };
    Some(format!("Node {} ({}) {what}", node.id, node.name))
}

/// A request for a backup that a node has accepted.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BackupRequest {
    /// The node that makes the backup.
    node: u64,
    /// The backup has succeeded or failed when the node's `requests_done` has reached this number.
    request: u64,
}

/// Start a backup on the responding node. The backup contains every change that was confirmed before this call.
/// `GET /cluster/backups` shows its progress and result. A repeated call may make another backup.
#[utoipa::path(
    post, path = "/cluster/backups", tag = "cluster",
    responses((status = 202, description = "The node has accepted the request.", body = BackupRequest)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_backup(
    State(api): State<Api>,
    _: Caller,
    _: MaybeJson<Nothing>,
) -> Result<(StatusCode, Answer<BackupRequest>), ApiError> {
    let node = api.cluster().me().get();
    let unset = || ApiError::new(Code::Conflict, format!("Node {node} has no backup settings. {SET_UP}"));
    let request = api.config().backups.request().ok_or_else(unset)?;
    Ok((StatusCode::ACCEPTED, Answer(BackupRequest { node, request })))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_without_backups_needs_attention_after_its_first_day() {
        let hour = |count: u64| At::from_ms(count * 3_600_000);
        let needs = [28, 29].map(|now| need_attention(&[], hour(now), Some(hour(5))));
        assert_eq!(needs, [false, true]);
    }

    #[test]
    fn the_newest_backup_of_any_node_decides_whether_one_is_overdue() {
        let minute = |count: u64| At::from_ms(count * 60_000);
        let [old, new] = [0, 100].map(|made| Report {
            interval: Span::from_secs(3_600),
            last_good: Some(Good {
                location: String::new(),
                at: minute(made),
                bytes: 1,
                audit_missing: 0,
            }),
            ..Report::default()
        });
        assert_eq!(cluster_warnings(&[&old, &new], minute(190)), [""; 0]);
        let late = cluster_warnings(&[&old, &new], minute(191));
        assert!(late[0].starts_with("A backup was due at 1970-01-01T02:40"), "{late:?}");
    }
}

//! The problems that `usher status` shows, by subject, for the mail to the owners.

use usher_api::Api;
use usher_api::clocks::cluster_notice;
use usher_notices::mail::owners::{Problem, Subject};

use super::about::{Asked, ask_all};
use super::ends::{self, Kind};
use super::public_certificates::PublicCertificate;
use super::signers::{self, Certificates};
use super::{backups, notices, quota_warnings};

/// Returns the current problems. Their texts name no customer and no person, because a mail is stored for weeks.
pub(crate) async fn current(api: &Api) -> Vec<Problem> {
    let cluster = api.cluster();
    let (status, nodes) = (cluster.status_by_leader().await, ask_all(cluster).await);
    let mut problems = Vec::new();
    let mut add = |subject, warnings: Vec<String>, instead: Option<&str>| {
        let instead = instead.map(|what| format!("{what} Run `usher status` for the details."));
        problems.extend(warnings.iter().map(|it| Problem::new(subject, it, instead.as_deref())));
    };
    add(Subject::Nodes, nodes.iter().filter_map(absent).collect(), None);
    let conflicts = cluster.notices().iter().map(ToString::to_string).collect();
    add(Subject::Replication, conflicts, None);
    let of_nodes = notices::of_nodes(cluster, &status, &Certificates::of_api(api)).await;
    let mut certificates = signers::warnings(&of_nodes.certificates, &status);
    certificates.extend(api.signer().certificate_missing());
    certificates.extend(super::endless::warning(api));
    add(Subject::Certificate, certificates, None);
    for end in cluster.ledger(|ledger| ends::all(ledger, &of_nodes.certificates, &status)) {
        let subject = match end.kind {
            Kind::Certificate | Kind::ApiCertificate | Kind::Grant => Subject::Certificate,
            Kind::ApiToken => Subject::ApiTokens,
        };
        add(subject, Vec::from_iter(end.warning), None);
    }
    let public = PublicCertificate::all(api).into_iter().filter_map(|it| it.problem);
    add(Subject::PublicCertificates, public.collect(), None);
    add(Subject::Backups, backups::warnings(&nodes, status.at), None);
    add(Subject::Resources, [of_nodes.notices, of_nodes.passing].concat(), None);
    // Subjects are stored, and nodes of 0.5.0 cannot read a new one.
    add(
        Subject::Resources,
        cluster.ledger(usher_notices::webhooks::warnings),
        None,
    );
    let quota = cluster.ledger(|ledger| quota_warnings::all(ledger, api.space(ledger)));
    add(
        Subject::Room,
        quota,
        Some("The room for sessions and trials is running out."),
    );
    let mut clocks = usher_api::clocks::of_single_nodes(&status);
    clocks.extend(cluster_notice(cluster, &status));
    clocks.extend(cluster.ledger(super::overdue_loans::warning));
    add(Subject::Clocks, clocks, None);
    let mut sites = usher_sites::notices::alerts(api).await;
    sites.extend(cluster.ledger(usher_sites::notices::at_site));
    add(Subject::Sites, sites, Some("A site or a grant needs your attention."));
    let refusal = Vec::from_iter(cluster.ledger(usher_billing::refusal::warning));
    add(Subject::Stripe, refusal, Some("Stripe has refused a call."));
    let stopped = Vec::from_iter(usher_billing::stopped::warning(cluster));
    add(
        Subject::Payments,
        stopped,
        Some("Stripe charges for a license that is revoked or suspended."),
    );
    problems.extend(usher_billing::api::payment_problem(api).await);
    problems
}

fn absent(Asked { id, name, about, .. }: &Asked) -> Option<String> {
    let Some(about) = about else {
        return Some(format!(
            "Node {id} ({name}) does not answer. Start it, or replace it if it is lost."
        ));
    };
    let sealed = about.sealed.as_ref().map(|why| format!("is sealed: {why}"));
    let problem = || Some(format!("has a problem with seal.key: {}", about.seal_problem.as_ref()?));
    Some(format!("Node {id} ({name}) {}", sealed.or_else(problem)?))
}

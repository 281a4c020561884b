//! Lists everything that expires unless a person renews it. The status, the probes, the log and the owners' mail all
//! use this list.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::cluster::ApiToken;
use ledger::id::ApiTokenId;
use ledger::time::{At, Span};
use raft::ClusterStatus;
use serde::Serialize;
use usher_api::auth::api_token::is_stopped;
use usher_api::{Timestamp, clocks};
use usher_sites::expiry;
use utoipa::ToSchema;

use super::signers::{Certificates, listed};

const WARNED_BEFORE: Span = Span::from_secs(30 * 86_400);

/// How long before a TLS certificate expires the warning appears. Automatic renewals usually happen 30 days before
/// the expiry, so they cause no warning.
const TLS_WARNED_BEFORE: Span = Span::from_secs(21 * 86_400);

/// An API token counts as in use for this long after its last use. This is long enough to cover a quarterly job.
const IN_USE_FOR: Span = Span::from_secs(100 * 86_400);

const TOKENS_MAX: usize = 20;

/// Something that expires unless it is renewed.
#[derive(Debug, Clone, Serialize, ToSchema)]
#[schema(as = ComingEnd)]
pub(crate) struct End {
    pub(crate) kind: Kind,
    pub(crate) at: Timestamp,
    /// The nodes that have this certificate.
    pub(crate) nodes: Vec<u64>,
    /// A warning that says what to do. It appears 30 days before the expiry, or 21 days for a TLS certificate.
    pub(crate) warning: Option<String>,
}

/// What expires: the cluster's certificate, the operator's own TLS certificate, the next license in a site's grant, or
/// an API token that is in use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = ComingEndKind)]
pub(crate) enum Kind {
    Certificate,
    ApiCertificate,
    Grant,
    ApiToken,
}

/// Returns the coming expiries of the nodes' certificates, the grant and the API tokens, earliest first.
pub(crate) fn all(ledger: &Ledger, nodes: &[Certificates], status: &ClusterStatus) -> Vec<End> {
    let now = status.latest_time();
    let grant = expiry::next_end(ledger, now).map(|at| End {
        kind: Kind::Grant,
        at: Timestamp(at),
        nodes: Vec::new(),
        warning: expiry::warning(ledger, now),
    });
    let until = |it: &Certificates| Some(it.until).filter(|end| grant.is_none() && *end != At::default());
    let mut ends = of_nodes(Kind::Certificate, nodes, until, now);
    ends.extend(of_nodes(Kind::ApiCertificate, nodes, |it| it.api_until, now));
    ends.extend(grant);
    ends.extend(of_tokens(ledger, now));
    ends.sort_by_key(|end| end.at.0);
    if let Some(doubt) = clocks::doubt(status) {
        for warning in ends.iter_mut().filter_map(|end| end.warning.as_mut()) {
            *warning = warning.replacen(". ", &format!(". {doubt} "), 1);
        }
    }
    ends
}

/// Groups the nodes by the expiry that `until` returns, and makes one entry for each date.
fn of_nodes(kind: Kind, nodes: &[Certificates], until: impl Fn(&Certificates) -> Option<At>, now: At) -> Vec<End> {
    let mut by_date: BTreeMap<At, Vec<&Certificates>> = BTreeMap::new();
    for (at, node) in nodes.iter().filter_map(|node| Some((until(node)?, node))) {
        by_date.entry(at).or_default().push(node);
    }
    let end = |(at, nodes): (At, Vec<&Certificates>)| {
        let (on, ends) = (listed(nodes.iter().copied()), in_words(at, now));
        let (before, warning) = if kind == Kind::Certificate {
            let remedy = "Create a new one with `usher key certify` where the root key is, and install it with `usher key \
                          install`";
            let effect = "Without it, a node hands out and renews no seats";
            (
                WARNED_BEFORE,
                format!("The cluster's certificate {ends}, on {on}. {effect}. {remedy}."),
            )
        } else {
            let remedy = "Without it, applications cannot connect. Replace the files of api.tls_cert and api.tls_key";
            (
                TLS_WARNED_BEFORE,
                format!("The API's TLS certificate {ends}, on {on}. {remedy}."),
            )
        };
        End {
            kind,
            at: Timestamp(at),
            nodes: nodes.iter().map(|it| it.node.get()).collect(),
            warning: (at.since(now) < before).then_some(warning),
        }
    };
    by_date.into_iter().map(end).collect()
}

/// Lists the ends of API tokens that are in use. A token that was created for 30 days or less is meant to expire, and is
/// skipped. A token that has stopped with its creator ended at its last use. An ended token stays listed for 30 days. A
/// token's name is left out, because it may name a person.
fn of_tokens(ledger: &Ledger, now: At) -> Vec<End> {
    let end_of = |token: &ApiToken| {
        let used_at = ledger.token_use(token.id)?.used_at?;
        let is_lasting = token
            .expires_at
            .is_none_or(|end| end.since(token.created_at) > WARNED_BEFORE);
        let (end, what) = if is_stopped(token, ledger) {
            (used_at, "has stopped, because its creator lost access".to_owned())
        } else {
            (token.expires_at?, in_words(token.expires_at?, now))
        };
        let is_in_use = ledger.at().since(used_at) <= IN_USE_FOR && ledger.at().since(end) < WARNED_BEFORE;
        (token.revoked_at.is_none() && is_lasting && is_in_use).then_some((end, token.id, what))
    };
    let mut tokens: Vec<_> = ledger.api_tokens(None).filter_map(end_of).collect();
    tokens.sort_by_key(|(at, ..)| *at);
    let end = |(at, id, what): (At, ApiTokenId, String)| {
        let remedy = "Find its name with `usher token list`, give its users a new one from `usher token create`";
        let warning = format!("The API token {id} {what}. {remedy}, and then run `usher token revoke {id}`.");
        End {
            kind: Kind::ApiToken,
            at: Timestamp(at),
            nodes: Vec::new(),
            warning: (at.since(now) < WARNED_BEFORE).then_some(warning),
        }
    };
    tokens.into_iter().take(TOKENS_MAX).map(end).collect()
}

fn in_words(end: At, now: At) -> String {
    format!(
        "{} at {}",
        if end <= now { "has expired" } else { "expires" },
        Timestamp(end)
    )
}

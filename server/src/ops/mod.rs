//! The ops listener: probes and metrics. It serves no secrets and changes nothing, so it needs no token. Bind it to an
//! address that only the operator's machines can reach.

mod exposition;
mod health;
pub(crate) mod not_ready;
mod pools;
mod probes;
mod scrape;
mod seats;
mod units;

use std::fmt::Write as _;
use std::sync::Arc;

use axum::Router;
use axum::extract::{RawQuery, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use raft::Cluster;
use raft::platform::Platform;
use usher_api::Api;
use usher_node::acme::PublicCertificates;
use usher_node::backups::Backups;
use usher_node::signer::Signer;
use usher_node::tls::ApiTls;

use health::Health;
use probes::{Check, LIVE, Probes, READY};

pub use usher_node::metrics::Metrics;

pub use probes::Draining;

/// The state behind the ops listener.
pub struct Ops {
    pub cluster: Cluster,
    /// The node's platform; the probes check its disk.
    pub platform: Platform,
    /// The signer of session tokens.
    pub signer: Arc<Signer>,
    /// The source of the node's counters, and of the totals of licenses.
    pub api: Api,
    /// Whether the node is shutting down.
    pub draining: Draining,
    /// The node's backups.
    pub backups: Backups,
    /// The API's certificate, if it uses TLS.
    pub api_tls: Option<Arc<ApiTls>>,
    /// The node's public certificates, if it has public names.
    pub public: Option<PublicCertificates>,
}

#[derive(Clone)]
struct Looks {
    probes: Probes,
    backups: Backups,
    api_tls: Option<Arc<ApiTls>>,
    public: Option<PublicCertificates>,
    api: Api,
}

/// The routes of the ops listener.
pub fn router(ops: Ops) -> Router {
    let Ops {
        cluster,
        platform,
        signer,
        api,
        draining,
        backups,
        api_tls,
        public,
    } = ops;
    let looks = Looks {
        backups,
        api_tls,
        public,
        probes: Probes {
            cluster,
            platform,
            signer,
            draining,
            disk: probes::DiskWatch::default(),
        },
        api,
    };
    Router::new()
        .route("/livez", get(livez))
        .route("/readyz", get(readyz))
        .route("/metrics", get(scrape))
        .with_state(looks)
}

async fn livez(State(looks): State<Looks>, RawQuery(query): RawQuery) -> Response {
    match Asked::parse(query.as_deref(), &LIVE) {
        Ok(asked) => probe(&looks.probes, &LIVE, &asked).await.into_response(),
        Err(problem) => (StatusCode::BAD_REQUEST, problem).into_response(),
    }
}

async fn readyz(State(looks): State<Looks>, RawQuery(query): RawQuery) -> Response {
    let asked = match Asked::parse(query.as_deref(), &READY) {
        Ok(asked) => asked,
        Err(problem) => return (StatusCode::BAD_REQUEST, problem).into_response(),
    };
    let (status, mut text) = probe(&looks.probes, &READY, &asked).await;
    // Warnings need calls to other nodes, so only verbose requests get them, not ordinary probes.
    if asked.verbose {
        for (subject, warning) in looks.probes.warnings().await {
            writeln!(text, "{subject}: warning: {warning}").expect("a String takes all text");
        }
    }
    (status, text).into_response()
}

async fn scrape(State(looks): State<Looks>, headers: HeaderMap) -> Response {
    let health = Health::read(&looks.probes, looks.api_tls.as_deref(), looks.public.as_ref()).await;
    match scrape::text(&looks.api, looks.backups.report(), health).await {
        Ok(text) => exposition::response(&headers, text),
        Err(error) => {
            tracing::error!(%error, "cannot encode the metrics");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

/// The query of a probe: `?verbose` lists every check, `?exclude=name` skips one and can be repeated.
struct Asked {
    verbose: bool,
    excluded: Vec<String>,
}

impl Asked {
    fn parse(query: Option<&str>, known: &[&str]) -> Result<Self, String> {
        let mut asked = Self {
            verbose: false,
            excluded: Vec::new(),
        };
        for (name, value) in form_urlencoded::parse(query.unwrap_or_default().as_bytes()) {
            match &*name {
                "verbose" => asked.verbose = true,
                "exclude" if known.contains(&&*value) => asked.excluded.push(value.into_owned()),
                "exclude" => {
                    return Err(format!("unknown check; the checks are {}\n", known.join(", ")));
                }
                _ => return Err("unknown parameter; use ?verbose or ?exclude=CHECK\n".to_owned()),
            }
        }
        Ok(asked)
    }
}

async fn probe(probes: &Probes, names: &[&str], asked: &Asked) -> (StatusCode, String) {
    let mut checks = Vec::with_capacity(names.len());
    for name in names
        .iter()
        .filter(|name| !asked.excluded.iter().any(|excluded| excluded == *name))
    {
        checks.extend(probes.check(name).await);
    }
    let well = checks.iter().all(|check| check.problem.is_none());
    let status = if well {
        StatusCode::OK
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    (status, report(&checks, asked.verbose))
}

/// One line per problem, or per check if verbose; `ok` if there is nothing to report.
fn report(checks: &[Check], verbose: bool) -> String {
    let mut text = String::new();
    for check in checks {
        match &check.problem {
            Some(problem) => writeln!(text, "{}: {problem}", check.name),
            None if verbose => writeln!(text, "{}: ok", check.name),
            None => Ok(()),
        }
        .expect("a String takes all text");
    }
    if text.is_empty() { "ok\n".to_owned() } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(name: &'static str, problem: Option<&str>) -> Check {
        Check {
            name,
            problem: problem.map(str::to_owned),
        }
    }

    #[test]
    fn a_report_lists_only_problems_unless_verbose() {
        let checks = [check("storage", None), check("leader", Some("no leader is known"))];
        assert_eq!(report(&checks[..1], false), "ok\n");
        assert_eq!(report(&checks, false), "leader: no leader is known\n");
        assert_eq!(report(&checks, true), "storage: ok\nleader: no leader is known\n");
    }

    #[test]
    fn an_unknown_check_cannot_be_excluded() {
        assert!(Asked::parse(Some("verbose&exclude=leader"), &READY).is_ok_and(|asked| asked.verbose));
        assert!(Asked::parse(Some("exclude=quorum"), &READY).is_err());
        assert!(Asked::parse(Some("foo"), &READY).is_err());
    }
}

//! The limits for customers, and who has reached them.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::time::{At, Hour, Span};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::NoQuery;
use usher_api::http::id::{self, Id};
use usher_api::http::time::Timestamp;
use usher_node::limits::disk::SHORT_COST_TIMES;
use usher_node::limits::quota::SESSION_BYTES;
use usher_node::limits::tally::{Limit, Subject};
use utoipa::ToSchema;

use super::quota_warnings;

/// The maximum length of the list.
const LISTED_MAX: usize = 100;

/// A customer counts as currently limited for this long after its last limited call.
const CURRENT_FOR: Span = Span::from_secs(600);

/// The maximum number of customers in the warnings.
const WARNED_MAX: usize = 5;

/// The limits for customers, and who has reached them.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LimitsView {
    settings: LimitSettings,
    /// The memory of all sessions, tickets, activations and rules, in typical sessions of 768 bytes.
    sessions_stored: u64,
    /// The memory that the responding node uses, if it is known.
    memory_used_bytes: Option<u64>,
    /// The memory that the responding node may use.
    memory_limit_bytes: Option<u64>,
    /// Whether the responding node refuses to store more, because its memory or another node's is nearly full.
    memory_full: bool,
    /// Who was limited in the last 24 hours, the latest first; at most 100.
    limited: Vec<Limited>,
    /// What needs an operator's attention now.
    warnings: Vec<String>,
}

/// The responding node's settings, from the section `limits` of its configuration.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LimitSettings {
    refusals_per_hour: u64,
    sessions_per_seat_hour: u64,
    sessions_per_hour_max: u64,
    sessions_stored_max: u64,
    changes_per_hour: u64,
    streams_per_customer: u64,
}

/// The calls of one customer that hit one limit.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Limited {
    customer: id::CustomerId,
    customer_name: String,
    /// The license; `null` for calls by the customer's members.
    license: Option<id::LicenseId>,
    limit: Limit,
    /// The number of calls.
    calls: u64,
    /// The time of the last limited call.
    last_at: Timestamp,
}

impl Limited {
    fn of(ledger: &Ledger, (subject, limit): (Subject, Limit), (calls, last_at): (u64, At)) -> Option<Self> {
        let (customer, license) = match subject {
            Subject::License(license) => (ledger.license(license)?.customer, Some(Id(license))),
            Subject::Customer(customer) => (customer, None),
        };
        Some(Self {
            customer: Id(customer),
            customer_name: ledger.customer(customer)?.name.to_string(),
            license,
            limit,
            calls,
            last_at: Timestamp(last_at),
        })
    }

    fn warning(&self) -> String {
        let name = &self.customer_name;
        let who = match self.license {
            Some(Id(license)) => format!("License {license} of {name}"),
            None => format!("Customer {name}"),
        };
        let what = match self.limit {
            Limit::Refusals => "was refused so often that its refusals were only counted",
            Limit::Sessions => "started too many sessions, or opened too many holds of a meter, so some calls got 429",
            Limit::Changes => "made too many changes or sign-ins, so some got 429",
            Limit::Streams => "opened too many streams, so some got 429",
            Limit::Reads => "requested too many statistics or lists, so some got 429",
            Limit::Memory => "had used up its share of the memory, so acquires that needed more got 429",
            Limit::Checks => "had a computer that checked its permit too often, so those checks got 429",
        };
        format!("{who} {what}, last at {}.", self.last_at)
    }
}

/// Show the limits for customers, and who was limited in the last 24 hours.
#[utoipa::path(
    get, path = "/cluster/limits", tag = "cluster",
    responses((status = 200, description = "The limits, and who has reached them.", body = LimitsView)),
)]
pub(crate) async fn get_limits(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<LimitsView> {
    let (now, space) = api.cluster().ledger(|ledger| (ledger.at(), api.space(ledger)));
    let limited = limited_since(&api, Hour::new(Hour::of(now).get().saturating_sub(23))).await;
    let current = limited.iter().filter(|item| now.since(item.last_at.0) < CURRENT_FOR);
    let mut warnings: Vec<String> = current.take(WARNED_MAX).map(Limited::warning).collect();
    let limits = api.limits().customers;
    warnings.extend(api.cluster().ledger(|ledger| quota_warnings::all(ledger, space)));
    if api.metrics().memory().others().is_disk_short {
        warnings.push(format!(
            "A node's disk is nearly full, so each customer's budgets allow only 1/{SHORT_COST_TIMES} of the usual \
             number of calls."
        ));
    }
    let memory = api.metrics().memory().latest();
    Answer(LimitsView {
        settings: LimitSettings {
            refusals_per_hour: limits.refusals_per_hour,
            sessions_per_seat_hour: limits.sessions_per_seat_hour,
            sessions_per_hour_max: limits.sessions_per_hour_max,
            sessions_stored_max: limits.sessions_stored_max,
            changes_per_hour: limits.changes_per_hour,
            streams_per_customer: limits.streams_per_customer,
        },
        sessions_stored: space.stored.div_ceil(SESSION_BYTES),
        memory_used_bytes: memory.map(|memory| memory.used_bytes),
        memory_limit_bytes: memory.map(|memory| memory.limit_bytes),
        memory_full: api.cluster().is_memory_full(),
        limited,
        warnings,
    })
}

async fn limited_since(api: &Api, hour: Hour) -> Vec<Limited> {
    let mut sums: BTreeMap<(Subject, Limit), (u64, At)> = BTreeMap::new();
    for day in api.tally().since(api.cluster(), hour).await {
        for count in day.counts {
            let (calls, last_at) = sums.entry((day.subject, count.limit)).or_default();
            (*calls, *last_at) = (*calls + count.calls, count.last_at.max(*last_at));
        }
    }
    let mut sums = Vec::from_iter(sums);
    sums.sort_by_key(|(_, (_, last_at))| Reverse(*last_at));
    api.cluster().ledger(|ledger| {
        let items = sums.into_iter().filter_map(|(who, sum)| Limited::of(ledger, who, sum));
        items.take(LISTED_MAX).collect()
    })
}

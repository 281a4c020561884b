//! One refusal: its reason, and who held the seats.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::State;
use licensing::audit::{AuditEvent, LeafV1};
use licensing::catalogue::PlanTerms;
use licensing::id::{HolderKey, LicenseId, SessionNo};
use licensing::ledger::Ledger;
use licensing::outcome::Rejection;
use licensing::sharing::{Counter, Counting};
use licensing::time::At;
use pasted::name;
use serde::Serialize;
use storage::checkpoint::StateFile;
use usher_analytics::history::Held;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::InPath;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::licenses::recorded_hosts::recorded_hosts;
use utoipa::ToSchema;

use super::sharing::{self, UnitNow};
use super::{Refusal, RefusalNo, Refused, SeatsNow, host, is_person, walk};
use crate::history::cache::RECORDS_MAX;
use crate::history::license_history::held_at;
use crate::history::sharing::visit_grants;

/// Why an acquire was refused, as far as the history contains it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RefusalView {
    #[serde(flatten)]
    refusal: Refusal,
    /// The explanation that the client received.
    detail: String,
    /// When the next seat would have become free at the latest.
    free_by: Option<Timestamp>,
    /// Who held the seats or the unit at that time, at most 200 holders, the oldest first. `null` if the reason has nothing
    /// to do with other holders, or if there are too many records since then.
    holders: Option<Vec<SeatHolder>>,
    /// The license's seats now.
    now: SeatsNow,
    /// The `unit` now. Missing unless too little of it was free.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit_now: Option<UnitNow>,
    /// What to do next.
    next: Vec<String>,
}

/// The holder of a seat.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatHolder {
    holder: id::HolderKey,
    /// The start of its oldest session; `null` if this node does not have the record.
    since: Option<Timestamp>,
    /// The number of its sessions at that time.
    sessions: u32,
    /// When the last of these sessions ended; `null` if one is still live.
    ended_at: Option<Timestamp>,
    /// The host name that its client reported.
    host: Option<String>,
    /// How much of the refusal's `unit` it held. Missing for seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
}

/// The maximum number of holders in an explanation.
const HOLDERS_MAX: usize = 200;

/// Explain a refusal.
#[utoipa::path(
    get, path = "/refusals/{id}", tag = "refusals", security(("api_token" = [])),
    params(("id" = String, Path, description = "The refusal's id, `ref_…`.")),
    responses((status = 200, description = "The refusal.", body = RefusalView)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_refusal(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<RefusalView>, ApiError> {
    let RefusalNo(index) = name(&text).parse().map_err(|_| not_found())?;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let found = file
        .audit(index..index.saturating_add(1), 1)
        .await
        .map_err(ApiError::internal)?;
    let record = found.first().ok_or_else(not_found)?;
    let refused = Refused::of(record)?.ok_or_else(not_found)?;
    let is_seen = |ledger: &Ledger| {
        let license = ledger.license(refused.license);
        refused.at >= ledger.kept_from().sessions && license.is_some_and(|license| caller.sees(license.customer))
    };
    if !api.cluster().ledger(is_seen) {
        return Err(not_found());
    }
    let turn = caller.turn()?;
    let row = walk::around(file, &refused).await?;
    let mut held = match row.last.rejection {
        Rejection::SeatLimitReached { .. }
        | Rejection::UnitLimitReached { .. }
        | Rejection::GhostLimitReached { .. } => {
            held_at(&api, &turn, refused.license, row.last.index, RECORDS_MAX).await?
        }
        _ => None,
    };
    let counts = match (&row.last.rejection, &mut held) {
        (
            Rejection::UnitLimitReached {
                counter: Counter::Unit(unit),
                ..
            },
            Some(held),
        ) => keep_users_of(file, unit, held).await?,
        _ => BTreeMap::new(),
    };
    let list = |ledger: &Ledger| {
        held.as_deref()
            .map(|held| holders(ledger, refused.license, held, &counts))
    };
    let mut holders = api.cluster().ledger(list);
    if let (Some(holders), Some(held)) = (&mut holders, &held) {
        add_recorded_hosts(file, holders, held).await?;
    }
    let view = |ledger: &Ledger| {
        let license = ledger.license(refused.license)?;
        let plan = ledger.plan(license.plan)?;
        let now = SeatsNow::of(ledger, refused.license)?;
        let (rejection, unit_now) = (
            &row.last.rejection,
            UnitNow::of(ledger, refused.license, &row.last.rejection),
        );
        Some(RefusalView {
            refusal: Refusal::of(ledger, &row)?,
            detail: ApiError::from(row.last.rejection.clone()).problem("").detail,
            free_by: row.last.free_by().map(Timestamp),
            holders,
            now,
            unit_now,
            next: next_for_operators(rejection, &plan.terms, Status::of(ledger, license), now, unit_now),
        })
    };
    api.cluster().ledger(view).map(Resource::plain).ok_or_else(not_found)
}

fn not_found() -> ApiError {
    ApiError::new(
        Code::NotFound,
        "This node has no refusal with this id. List the refusals to see their ids. Old refusals may have been deleted, and \
         a node that joined later does not have earlier ones.",
    )
}

/// Keeps only the sessions that were charged a unit, and returns how much of it each of their holders used.
async fn keep_users_of(
    file: &StateFile,
    unit: &str,
    held: &mut Vec<(Held, Option<At>)>,
) -> Result<BTreeMap<HolderKey, u32>, ApiError> {
    let sessions: Vec<SessionNo> = held.iter().map(|(held, _)| held.no).collect();
    let (mut users, mut counts) = (BTreeSet::new(), BTreeMap::<HolderKey, u32>::new());
    let count = |leaf: &LeafV1| {
        if let AuditEvent::Charged { no, holder, units, .. } = &leaf.event
            && let Some(used) = units.iter().find(|used| &*used.unit == unit)
        {
            users.insert(*no);
            let count = counts.entry(*holder).or_default();
            *count = match used.counting {
                Counting::Sum => count.saturating_add(used.count),
                Counting::Largest => used.count.max(*count),
            };
        }
    };
    visit_grants(file, &sessions, count).await?;
    held.retain(|(held, _)| users.contains(&held.no));
    Ok(counts)
}

/// The holders of seats, each with all its sessions.
fn holders(
    ledger: &Ledger,
    license: LicenseId,
    held: &[(Held, Option<At>)],
    counts: &BTreeMap<HolderKey, u32>,
) -> Vec<SeatHolder> {
    let mut found: BTreeMap<HolderKey, SeatHolder> = BTreeMap::new();
    for (session, ended) in held {
        let row = found.entry(session.holder).or_insert_with(|| SeatHolder {
            holder: Id(session.holder),
            since: session.since.map(Timestamp),
            sessions: 0,
            ended_at: ended.map(Timestamp),
            host: host(ledger, license, session.holder),
            count: counts.get(&session.holder).copied(),
        });
        row.sessions += 1;
        row.since = row.since.min(session.since.map(Timestamp));
        // A holder keeps its seat until its last session ends.
        row.ended_at = match (row.ended_at, ended) {
            (Some(one), Some(other)) => Some(one.max(Timestamp(*other))),
            _ => None,
        };
    }
    let mut rows: Vec<SeatHolder> = found.into_values().collect();
    rows.sort_by_key(|row| (row.since, row.holder));
    rows.truncate(HOLDERS_MAX);
    rows
}

/// Takes the host names of holders that have left from the records of their grants.
async fn add_recorded_hosts(
    file: &StateFile,
    holders: &mut [SeatHolder],
    held: &[(Held, Option<At>)],
) -> Result<(), ApiError> {
    let sessions: BTreeMap<_, _> = held.iter().map(|(held, _)| (held.holder, held.no)).collect();
    let nameless = holders.iter().filter(|row| row.host.is_none());
    let wanted = nameless
        .filter_map(|row| sessions.get(&row.holder.0).copied())
        .collect();
    let mut hosts = recorded_hosts(file, wanted).await?;
    for row in holders.iter_mut().filter(|row| row.host.is_none()) {
        row.host = hosts.remove(&row.holder.0);
    }
    Ok(())
}

/// What an operator can do.
fn next_for_operators(
    rejection: &Rejection,
    terms: &PlanTerms,
    status: Status,
    now: SeatsNow,
    unit_now: Option<UnitNow>,
) -> Vec<String> {
    let mut next: Vec<&str> = Vec::new();
    match status {
        Status::Active => {}
        Status::Suspended => next.push("The license is suspended: reinstate it when the reason is resolved."),
        Status::Revoked => next.push("The license was revoked: create a new one."),
        Status::Expired => next.push("The license has expired: extend it, or tell the customer where to renew it."),
        Status::NotStarted => {
            next.push("The license has not started yet: if it is needed now, create one that starts earlier.");
        }
    }
    if let Some(steps) = sharing::next_for_operators(rejection, unit_now.filter(|_| status == Status::Active)) {
        return next.into_iter().map(str::to_owned).chain(steps).collect();
    }
    match rejection {
        Rejection::LicenseExpired { .. }
        | Rejection::LicenseNotStarted { .. }
        | Rejection::LicenseSuspended { .. }
        | Rejection::LicenseRevoked { .. } => {
            if status == Status::Active {
                next.push("The license can be used now: the application gets a seat when it tries again.");
            }
        }
        Rejection::SeatLimitReached { .. } if status == Status::Active && now.free() > 0 => {
            next.push("A seat is free now: the application gets it when it tries again.");
            next.push("Check the license's usage, which shows how many refusals more seats would have avoided.");
        }
        Rejection::SeatLimitReached { .. } if now.limit == 0 => next.push("The license has no seats. Give it some."),
        Rejection::SeatLimitReached { .. } => {
            next.push("End a session that is not used. The seat is free at once, unless the limit of offline apps is reached.");
            next.push("Check the license's usage, which shows how many refusals more seats would have avoided.");
            next.push("Give the license more seats, or allow seats over the limit in its plan.");
        }
        Rejection::GhostLimitReached { .. } => {
            next.push("Ask a user to reconnect one of the offline machines, or wait until its grace ends.");
            next.push("Staff can stop counting one whose session the customer has ended, under Offline apps.");
            next.push("Or allow more offline apps in the plan (`--offline-apps-max`).");
        }
        Rejection::HolderLimitReached { .. } if is_person(terms.holder) => {
            next.push("Ask the user to close another copy of the application, on any machine.");
            next.push("Or allow more sessions per user in the plan (`--sessions-per-holder-max`).");
        }
        Rejection::HolderLimitReached { .. } => {
            next.push("Ask the user to close another copy of the application on this machine.");
            next.push("Or allow more sessions per machine in the plan (`--sessions-per-holder-max`).");
        }
        Rejection::SeatNotAssigned { email, seats, assigned } => {
            match email {
                Some(_) if assigned < seats => next.push("Assign a seat to this address."),
                Some(_) => {
                    next.push("Unassign a seat that is no longer needed, then assign it to this address.");
                }
                None => next.push("Ask the user for a token with a verified e-mail address, or a user token of usher."),
            }
            next.push("Or move the license to a plan without named seats.");
        }
        _ => next.push("No action is needed: the application tries again automatically."),
    }
    next.into_iter().map(str::to_owned).collect()
}

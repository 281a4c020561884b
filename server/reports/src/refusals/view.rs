//! One refusal: its reason, and who held the seats.

use std::collections::{BTreeMap, BTreeSet};

use axum::extract::State;
use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1};
use ledger::id::{HolderKey, LicenseId, SessionNo};
use ledger::outcome::Rejection;
use ledger::sharing::{Counter, Counting};
use ledger::time::At;
use pasted::name;
use serde::Serialize;
use storage::checkpoint::StateFile;
use usher_analytics::history::Held;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::InPath;
use usher_api::http::id::{self, Id};
use usher_api::http::license_refusal::worded;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::recorded_hosts::recorded_hosts;
use usher_notices::mail::portal_url;
use utoipa::ToSchema;

use super::advice::for_staff;
use super::cause::{Cause, kind_of};
use super::sharing::UnitNow;
use super::{Refusal, RefusalNo, Refused, SeatsNow, host, now, walk};
use crate::history::cache::RECORDS_MAX;
use crate::history::license_history::held_at;
use crate::history::scan::visit_grants;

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
    /// The current amounts of `unit`. Present only if the refusal was because too little of it was free.
    #[serde(skip_serializing_if = "Option::is_none")]
    unit_now: Option<UnitNow>,
    /// What to do next.
    next: Vec<String>,
}

/// The holder of a seat.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatHolder {
    holder: id::HolderKey,
    /// The start of the holder's oldest session; `null` if this node does not have the record.
    since: Option<Timestamp>,
    /// The number of the holder's sessions at the time of the refusal.
    sessions: u32,
    /// When the holder's last session from that time ended; `null` if one is still live.
    ended_at: Option<Timestamp>,
    /// The host name that the holder's client reported.
    host: Option<String>,
    /// How much of the refusal's `unit` the holder held. Omitted for seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    count: Option<u32>,
}

/// The maximum number of holders in an explanation.
const HOLDERS_MAX: usize = 200;

/// Explain a refusal.
#[utoipa::path(
    get, path = "/refusals/{id}", tag = "refusals",
    params(("id" = String, Path, description = "The refusal's id, `ref_…`, or the `request_id` in the application's error.")),
    responses((status = 200, description = "The refusal.", body = RefusalView)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_refusal(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<RefusalView>, ApiError> {
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let refused = named(&api, file, name(&text)).await?.ok_or_else(not_found)?;
    let is_seen = |ledger: &Ledger| {
        let license = ledger.license(refused.license);
        refused.at >= ledger.kept_from().sessions
            && caller.sees_users_from(ledger, refused.license) <= Some(refused.at)
            && license.is_some_and(|license| caller.sees_license(ledger, license))
    };
    if !api.cluster().ledger(is_seen) {
        return Err(not_found());
    }
    let turn = caller.turn()?;
    let row = walk::around(file, &refused).await?;
    let kind = api.cluster().ledger(|ledger| kind_of(ledger, refused.license));
    let cause = Cause::of(kind, &row.last.rejection);
    let mut held = if cause.is_of_sessions() || (cause == Cause::NoSeats && kind.has_sessions()) {
        held_at(&api, &turn, refused.license, row.last.index, RECORDS_MAX).await?
    } else {
        None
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
        let (license, rejection, refusal) = (refused.license, &row.last.rejection, Refusal::of(ledger, &row)?);
        let (unit_now, lack) = (UnitNow::of(ledger, license, rejection), &refusal.lack);
        let state = now(ledger, license, cause, unit_now.zip(lack.wanted))?;
        let error = worded(ledger, license, rejection, || portal_url(ledger, license));
        Some(RefusalView {
            next: for_staff(cause, state, lack.rule, lack.kept),
            refusal,
            detail: error.detail().to_owned(),
            free_by: row.last.free_by(kind).map(Timestamp),
            holders,
            now: SeatsNow::of(ledger, license)?,
            unit_now,
        })
    };
    api.cluster().ledger(view).map(Resource::plain).ok_or_else(not_found)
}

/// The refusal with this id, or whose error had this request id.
async fn named(api: &Api, file: &StateFile, text: &str) -> Result<Option<Refused>, ApiError> {
    let records = match (text.parse(), text.parse()) {
        (Ok(RefusalNo(index)), _) => file.audit(index..index.saturating_add(1), 1).await,
        (_, Ok(request)) => {
            let command = api.cluster().ledger(|ledger| ledger.refused_command(request));
            file.audit_of_commands(vec![command]).await
        }
        (Err(_), Err(_)) => return Ok(None),
    };
    let records = records.map_err(ApiError::internal)?;
    records
        .iter()
        .find_map(|record| Refused::of(record).transpose())
        .transpose()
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

/// Fills in the host names of holders whose sessions have ended, from the audit records of their grants.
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

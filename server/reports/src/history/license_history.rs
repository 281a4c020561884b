//! Reads a license's history from the audit log, for analytics and to find the holders of seats at a past moment.
//!
//! The audit log contains changes, so the holders at time `t` are calculated backwards: the current ones, plus those
//! whose session ended after `t`, minus those whose session was granted after `t`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::Ledger;
use ledger::audit::{AuditEvent, LeafV1, Topic};
use ledger::catalogue::{LicenseStatus, SeatLimit};
use ledger::id::{LicenseId, PlanId};
use ledger::outcome::Kind;
use ledger::time::{At, Hour, Span};
use storage::checkpoint::StateFile;
use usher_analytics::history::{Event, Held, History, Limits, Period, What};
use usher_analytics::peaks::peaks;
use usher_analytics::validity::{Validity, seats_while};
use usher_api::Api;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_node::limits::turns::Turn;
use usher_node::personal::erased_at;

use super::cache::Key;
use super::period_records::{Bounds, PeriodRecords, live, opening, scan_changes};
use super::scan::{decode, scan};
use super::sharing::plan;
use super::unconfirmed;
use crate::sites::hours;
use crate::sites::known::{self, Needs};
use crate::sites::purchases::{Others, SeatLimits};
use crate::state::ReportsApi;

/// The maximum period of a call.
pub const PERIOD_MAX: Span = Span::from_secs(366 * 86_400);

/// The default period.
const PERIOD_DEFAULT: Span = Span::from_secs(30 * 86_400);

/// A consistent snapshot of the ledger's data that is needed to read a history.
struct LedgerFacts {
    key: Key,
    at: At,
    audit_size: u64,
    created_at: At,
    limit: SeatLimit,
    validity: Validity,
    live: Vec<Held>,
}

/// Calculates statistics from a license's history, on a separate thread pool.
pub(crate) async fn calculate<T: Send + 'static>(
    api: &ReportsApi,
    turn: Arc<Turn>,
    license: LicenseId,
    from: Option<At>,
    to: Option<At>,
    make: impl FnOnce(&History) -> T + Send + 'static,
) -> Result<(Arc<History>, T), ApiError> {
    let history = with_sites(api, license, (from, to), Needs::Seats).await?;
    let shared = Arc::clone(&history);
    let calculated = tokio::task::spawn_blocking(move || (make(&shared), turn)).await;
    Ok((history, calculated.map_err(ApiError::internal)?.0))
}

/// Returns a license's history, including the usage that a site has reported. While the license is at a site, those
/// reports are the only source.
pub(crate) async fn with_sites(
    api: &ReportsApi,
    license: LicenseId,
    asked: (Option<At>, Option<At>),
    needs: Needs,
) -> Result<Arc<History>, ApiError> {
    let mut history = history(api, license, asked).await?;
    let at_site = hours::imported(api.cluster(), license);
    let reported = |ledger: &Ledger| {
        ledger
            .is_at_site(license)
            .then(|| known::periods(ledger, license, needs, &at_site))
    };
    if let Some(reported) = api.cluster().ledger(reported) {
        known::limit(Arc::make_mut(&mut history), &reported);
        let others = api.cluster().ledger(|ledger| Others::of(ledger, license));
        let mut seats = BTreeMap::new();
        for other in others.included() {
            seats.insert(other, seat_limits(api, other, history.period, SeatLimit::total).await?);
        }
        if !seats.is_empty() {
            others.add_seats(Arc::make_mut(&mut history), &seats);
        }
    }
    let gaps = api
        .cluster()
        .ledger(|ledger| known::lost(ledger, license, history.period));
    if !gaps.is_empty() {
        Arc::make_mut(&mut history).gaps = gaps;
    }
    if !at_site.is_empty() {
        hours::add_to(Arc::make_mut(&mut history), &at_site);
    }
    Ok(history)
}

async fn history(
    api: &ReportsApi,
    license: LicenseId,
    asked: (Option<At>, Option<At>),
) -> Result<Arc<History>, ApiError> {
    loop {
        let facts = ledger_facts(api, license, asked)?;
        if let Some(history) = api.histories.find(&facts.key) {
            // The cached period ends when the history was read. If the caller gave no end, it is extended to now.
            let mut history = history;
            if asked.1.is_none() {
                Arc::make_mut(&mut history).period.to = end_including(facts.at);
            }
            return Ok(history);
        }
        let mut history = read(api, &facts, asked).await?;
        let waiting = unconfirmed::waiting(api, &facts.live).await;
        // A heartbeat would change this history, but not the key of the cache.
        let is_final = waiting.is_empty();
        history.end_unconfirmed(&unconfirmed::with_ended(api, license, history.period.from, waiting).await?);
        let history = Arc::new(history);
        // The history is read again if retention has deleted something meanwhile.
        if api.cluster().ledger(|ledger| ledger.kept_from().sessions) == facts.key.kept_from {
            if is_final {
                api.histories
                    .keep(facts.key, &history, api.metrics().memory().spare_for_read());
            }
            return Ok(history);
        }
    }
}

/// The exclusive end of a period that includes the present.
fn end_including(at: At) -> At {
    at.after(Span::from_ms(1))
}

fn ledger_facts(api: &Api, license: LicenseId, asked: (Option<At>, Option<At>)) -> Result<LedgerFacts, ApiError> {
    let look = |ledger: &Ledger| {
        let row = ledger.license(license)?;
        let plan = ledger.plan(row.plan)?;
        let activity = ledger.usage_open(license).map_or((0, 0), |hour| {
            let counts = hour.grants + hour.releases + hour.expiries + hour.revocations;
            (hour.hour.get(), counts + hour.refusals.values().sum::<u64>())
        });
        let is_revoked = matches!(row.status, LicenseStatus::Revoked { .. });
        Some(LedgerFacts {
            key: Key {
                license,
                asked,
                activity,
                hour: Hour::of(ledger.at()).get(),
                versions: (row.version, plan.version),
                kept_from: ledger.kept_from().sessions,
                erased: ledger.last_erasure().map(|last| last.no),
                audit_missing: api.cluster().history().audit_missing(),
            },
            at: ledger.at(),
            audit_size: ledger.audit_size(),
            created_at: row.created_at,
            limit: ledger.seat_limit(row)?,
            validity: Validity::new(license, row.starts_at, row.expires_at, is_revoked),
            live: live(ledger, license),
        })
    };
    api.cluster().ledger(look).ok_or_else(|| not_found(Kind::License))
}

/// Fills in the missing grant times of sessions that are still live.
async fn add_starts(api: &Api, sessions: &mut [Held]) {
    for part in sessions.chunks_mut(ROWS_PER_LOCK) {
        api.cluster().ledger(|ledger| {
            for held in part {
                held.since = held.since.or_else(|| Some(ledger.session(held.no)?.granted_at));
            }
        });
        tokio::task::yield_now().await;
    }
}

async fn read(api: &Api, facts: &LedgerFacts, (from, to): (Option<At>, Option<At>)) -> Result<History, ApiError> {
    let license = facts.key.license;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let end = end_including(facts.at);
    let to = to.unwrap_or(end).min(end);
    let from = from.unwrap_or_else(|| At::from_ms(to.ms().saturating_sub(PERIOD_DEFAULT.ms())));
    if from >= to {
        return Err(ApiError::field(
            "from",
            "expected a start in the past, before the end of the period",
        ));
    }
    if to.since(from) > PERIOD_MAX {
        return Err(ApiError::field(
            "from",
            "expected a start at most 366 days before the end of the period",
        ));
    }
    // The period must not start before the license: until then there were no seats, which is different from unused
    // seats.
    let wanted = from.max(facts.created_at.min(to));
    let kept_from = facts.key.kept_from;
    let kept = Period {
        from: wanted.max(kept_from.min(to)),
        to,
    };
    let (period, has_rest) = whole(file, kept).await?;
    let erased_at = api
        .cluster()
        .ledger(|ledger| erased_at(ledger, license))
        .filter(|at| *at >= period.from);
    let complete = has_rest && kept.from == wanted && erased_at.is_none();
    let bounds = Bounds::within_bytes(api.metrics().memory().spare_for_read());
    let PeriodRecords {
        mut events,
        mut opening,
    } = PeriodRecords::read(file, license, period, (facts.audit_size, &facts.live), bounds).await?;
    add_starts(api, &mut opening).await;
    let (plans, validity) = plans_and_validity(file, facts).await?;
    let (first, changes) = limits(file, plans, period, facts).await?;
    let mut history = History {
        period,
        limit: first.seats(),
        opening: Vec::new(),
        events: changes.iter().map(|it| it.event(SeatLimit::seats)).collect(),
        complete,
        gaps: Vec::new(),
        erased_at,
        kept_from: Some(kept_from).filter(|from| *from > At::default()),
        seats_while_valid: None,
    };
    // The seats for an invoice are calculated before the overage and the many other events are added.
    let valid = validity.periods(period.from).filter(|_| complete);
    history.seats_while_valid = valid.map(|valid| seats_while(&valid, &peaks(&history)));
    events.retain(|(_, event)| event.at < period.to);
    history.limit = first.total();
    events.extend(changes.iter().map(|it| (it.index, it.event(SeatLimit::total))));
    events.sort_unstable_by_key(|(index, _)| *index);
    (history.opening, history.events) = (opening, events.into_iter().map(|(_, event)| event).collect());
    // The cache's limit counts events, so unused capacity must be released.
    history.events.shrink_to_fit();
    Ok(history)
}

/// The part of a period for which this node has the complete history, and whether that is the whole period.
pub(crate) async fn whole(file: &StateFile, period: Period) -> Result<(Period, bool), ApiError> {
    let kept = file.audit_kept().await.map_err(ApiError::internal)?;
    if kept.whole_from == 0 {
        return Ok((period, true));
    }
    let first = file
        .audit(kept.whole_from..kept.end, 1)
        .await
        .map_err(ApiError::internal)?;
    let since = match first.first() {
        Some(record) => decode(record)?.at,
        None => period.to,
    };
    let from = period.from.max(since.min(period.to));
    Ok((Period { from, ..period }, from == period.from))
}

/// All plans that the license has had, and the changes of its dates.
async fn plans_and_validity(file: &StateFile, facts: &LedgerFacts) -> Result<(BTreeSet<PlanId>, Validity), ApiError> {
    let (mut plans, mut validity) = (BTreeSet::new(), facts.validity.clone());
    let follow = |_, leaf: &LeafV1| {
        if let AuditEvent::Changed { command } = &leaf.event {
            plans.extend(plan(command));
            validity.take(leaf.at, command);
        }
    };
    scan_changes(file, vec![Topic::License(facts.key.license)], facts.audit_size, follow).await?;
    Ok((plans, validity))
}

/// A license's seats in a period. `count` says whether they include overage.
pub(crate) async fn seat_limits(
    api: &Api,
    license: LicenseId,
    period: Period,
    count: fn(SeatLimit) -> u32,
) -> Result<SeatLimits, ApiError> {
    let facts = ledger_facts(api, license, (None, None))?;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let (plans, _) = plans_and_validity(file, &facts).await?;
    let (first, changes) = limits(file, plans, period, &facts).await?;
    let events: Vec<_> = changes.iter().map(|it| it.event(count)).collect();
    Ok(SeatLimits::new(period.from, count(first), events.iter()))
}

/// A new seat limit, with the index and the time of its audit record.
struct LimitChange {
    index: u64,
    at: At,
    limit: SeatLimit,
}

impl LimitChange {
    fn event(&self, count: fn(SeatLimit) -> u32) -> Event {
        let (at, what) = (self.at, What::Limit(count(self.limit)));
        Event { at, what }
    }
}

/// The seat limit at the start of a period, and its changes during the period.
async fn limits(
    file: &StateFile,
    plans: BTreeSet<PlanId>,
    period: Period,
    facts: &LedgerFacts,
) -> Result<(SeatLimit, Vec<LimitChange>), ApiError> {
    let license = facts.key.license;
    let mut topics = BTreeSet::from([Topic::License(license)]);
    topics.extend(plans.into_iter().map(Topic::Plan));
    let (mut limits, mut before, mut changes) = (Limits::default(), None, Vec::new());
    let follow = |index, leaf: &LeafV1| {
        let AuditEvent::Changed { command } = &leaf.event else {
            return;
        };
        let Some(limit) = limits.take(license, command) else {
            return;
        };
        if leaf.at < period.from {
            before = Some(limit);
        } else if leaf.at < period.to {
            let at = leaf.at;
            changes.push(LimitChange { index, at, limit });
        }
    };
    scan_changes(file, Vec::from_iter(topics), facts.audit_size, follow).await?;
    // The first change in the period may be the creation of the license. If the history starts later, the current limit
    // is the best estimate.
    let first = changes.first().map(|change| change.limit);
    Ok((before.or(first).unwrap_or(facts.limit), changes))
}

/// Returns the holders of a license's seats at the time of a record, each with its session's end if it has ended.
/// Returns `None` if there are too many later records.
pub(crate) async fn held_at(
    api: &Api,
    _: &Turn,
    license: LicenseId,
    index: u64,
    records_max: usize,
) -> Result<Option<Vec<(Held, Option<At>)>>, ApiError> {
    let look = |ledger: &Ledger| (ledger.audit_size(), live(ledger, license));
    let (audit_size, live) = api.cluster().ledger(look);
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let mut since = Vec::new();
    let keep = |_, leaf: &LeafV1| since.extend(History::event(leaf));
    if !scan(file, vec![Topic::Seats(license)], index..audit_size, records_max, keep).await? {
        return Ok(None);
    }
    let mut held = opening(file, &since, live).await?;
    add_starts(api, &mut held).await;
    let mut held: Vec<_> = held.into_iter().map(|held| (held, None)).collect();
    for event in since {
        if let Some(no) = event.ended()
            && let Ok(place) = held.binary_search_by_key(&no, |(held, _)| held.no)
        {
            held[place].1 = Some(event.at);
        }
    }
    Ok(Some(held))
}

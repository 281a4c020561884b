//! What installing a grant would do to the pools. The grant is installed in a copy of the ledger, so the preview cannot
//! differ from the ledger's rules.

use std::fmt::Write as _;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{LicenseId, SessionNo};
use ledger::outcome::Outcome;
use ledger::sharing::listed;
use ledger::time::At;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;

use super::pools::{Pool, pool, reductions};
use crate::changes::{GrantChange, is_uncovered, names};
use crate::meters::removed_top_ups;

const TOO_LARGE: &str =
    "What the pools lose is not known, because this node has too little spare memory to try the grant.";

/// The changes, or the reason for which the ledger refuses the grant.
pub(super) type Preview = Result<Vec<GrantChange>, String>;

pub(super) async fn preview(api: &Api, install: Command, now: At) -> Result<Preview, ApiError> {
    let turn = api.read_turn(None).await?;
    // The copy takes at most what the whole node takes now.
    let memory = api.metrics().memory().latest();
    if memory.is_some_and(|it| it.used_bytes > it.spare_bytes()) {
        return Ok(Ok(vec![GrantChange::new(true, TOO_LARGE.to_owned())]));
    }
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    let tried = file.with_copy(move |copy| (run(copy, install, now), turn)).await;
    Ok(tried.map_err(ApiError::internal)?.0)
}

/// A pool before the installation.
struct Before {
    id: LicenseId,
    pool: Pool,
    is_uncovered: bool,
    seats_in_use: u32,
    sessions: usize,
    loans: Vec<(SessionNo, At)>,
}

impl Before {
    fn of(ledger: &Ledger, license: &License) -> Option<Self> {
        let loans = ledger.loans_of(license.id, None);
        let loans = loans.filter_map(|it| Some((it.session, ledger.session(it.session)?.grace_until)));
        Some(Self {
            id: license.id,
            pool: pool(ledger, license.id)?,
            is_uncovered: is_uncovered(ledger, license),
            seats_in_use: seats_in_use(ledger, license.id),
            sessions: ledger.sessions_of(license.id, None).count(),
            loans: loans.collect(),
        })
    }
}

/// Activations stay listed when their pool shrinks or is suspended, but only those within its seats get further permits.
fn seats_in_use(ledger: &Ledger, pool: LicenseId) -> u32 {
    let Some(license) = ledger.license(pool).filter(|it| !is_uncovered(ledger, it)) else {
        return 0;
    };
    let most = ledger.activation_terms(license.plan).map(|_| ledger.pooled_seats(pool));
    ledger.seats_in_use(pool).min(most.unwrap_or(u32::MAX))
}

fn run(mut ledger: Ledger, install: Command, now: At) -> Preview {
    let before: Vec<_> = ledger.licenses(None).filter_map(|it| Before::of(&ledger, it)).collect();
    let last = ledger
        .site()
        .and_then(|site| trust::read_grant_unverified(&site.file).ok());
    let entry = Entry {
        at: now,
        proposals: vec![Proposal::by_system(install)],
        session_time: ledger.session_time(),
    };
    if let Some(Outcome::Rejected(why)) = ledger.apply(&entry).pop().map(|it| it.outcome) {
        return Err(ApiError::from(why).detail().to_owned());
    }
    let mut changes = compare(&before, &ledger);
    changes.extend(last.iter().flat_map(|last| removed_top_ups(&ledger, last)));
    Ok(changes)
}

fn compare(before: &[Before], after: &Ledger) -> Vec<GrantChange> {
    let is_left_out = |it: &Before| after.license(it.id).is_some_and(|pool| is_uncovered(after, pool));
    let named = |pools: &[&Before]| {
        let licenses: Vec<_> = pools.iter().filter_map(|it| after.license(it.id)).collect();
        names(after, &licenses)
    };
    let (mut stopping, covered): (Vec<_>, Vec<_>) = before.iter().partition(|it| is_left_out(it));
    stopping.retain(|it| !it.is_uncovered);
    let returning: Vec<_> = covered.iter().copied().filter(|it| it.is_uncovered).collect();
    let mut changes = Vec::new();
    if !stopping.is_empty() {
        let (pools, ending) = (named(&stopping), ending(&stopping, after));
        let text = format!("These pools will be suspended: {pools}. Their applications get LICENSE_SUSPENDED.{ending}");
        changes.push(GrantChange::new(true, text));
    }
    if !returning.is_empty() {
        let text = format!("These pools will be covered again: {}.", named(&returning));
        changes.push(GrantChange::new(false, text));
    }
    for old in covered {
        let less: Vec<_> = (pool(after, old.id).iter())
            .flat_map(|new| reductions(&old.pool, new))
            .map(|(what, had, has)| format!("{what} from {had} to {has}"))
            .collect();
        let (name, ending) = (named(&[old]), ending(&[old], after));
        let text = match (less.is_empty(), ending.is_empty()) {
            (true, true) => continue,
            (true, false) => format!("The pool {name} uses more than the grant leaves for it.{ending}"),
            (false, _) => {
                let less = listed(less.iter().map(String::as_str));
                format!("The pool {name} will shrink: {less}.{ending}")
            }
        };
        changes.push(GrantChange::new(true, text));
    }
    changes
}

/// Sentences on the use that some pools lose, each after a space.
fn ending(pools: &[&Before], after: &Ledger) -> String {
    let (mut seats, mut sessions) = (0, 0);
    for pool in pools {
        seats += pool.seats_in_use.saturating_sub(seats_in_use(after, pool.id)) as usize;
        sessions += pool.sessions.saturating_sub(after.sessions_of(pool.id, None).count());
    }
    let loans = pools.iter().flat_map(|it| &it.loans);
    let loan_ends: Vec<_> = loans.filter(|it| after.loan(it.0).is_none()).map(|it| it.1).collect();
    let [seats, sessions] = [seats, sessions].map(|count| count.saturating_sub(loan_ends.len()));
    let mut text = String::new();
    if seats > 0 {
        let _ = write!(text, " Seats in use that end: {seats}.");
    }
    if sessions > seats {
        let _ = write!(text, " Sessions that end: {sessions}.");
    }
    if let Some(last) = loan_ends.iter().max() {
        let (count, last) = (loan_ends.len(), Timestamp(*last));
        let _ = write!(text, " Borrowed seats that go on: {count}, until {last} at the latest.");
    }
    text
}

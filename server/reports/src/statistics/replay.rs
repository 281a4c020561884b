//! Replays the recorded history with one more seat, two more, and so on; or with more of a unit.

use std::sync::Arc;

use ledger::sharing::Counter;
use ledger::time::Span;
use usher_analytics::history::History;
use usher_analytics::shared::Sharing;
use usher_analytics::shared::what_if::{Requests, Shortages};
use usher_analytics::what_if;
use usher_api::http::problem::ApiError;

use super::body::HoldIs;

/// What to replay.
pub(super) struct Question {
    /// How long a refused user would have kept a seat; `None` if the caller gave no value.
    pub(super) hold: Option<Span>,
    pub(super) rows: u32,
    /// The unit to add instead of seats.
    pub(super) unit: Option<Arc<str>>,
    /// How much of the unit each row adds.
    pub(super) step: Option<u32>,
    pub(super) spare_bytes: u64,
}

/// The results of the replays.
pub(super) struct Replayed {
    /// How long a refused user is assumed to have kept a seat.
    pub(super) hold: Span,
    /// Where `hold` comes from.
    pub(super) hold_is: HoldIs,
    pub(super) counter: Counter,
    /// The requests for which not enough was free.
    pub(super) short: Requests,
    /// Each additional amount, with the requests that it would have granted.
    pub(super) avoided: Vec<(u32, Requests)>,
}

/// The assumed duration if no session ended in the period.
const HOLD_ASSUMED: Span = Span::from_secs(3_600);

/// The memory that the ledger of a replay may need for each event.
const REPLAYED_BYTES: u64 = 600;

/// The maximum number of entries in all replays of one call.
const REPLAYED_MAX: usize = 3 * what_if::ENTRIES_MAX;

pub(super) fn replayed(history: &History, sharing: &Sharing, question: Question) -> Result<Replayed, ApiError> {
    let counter = question
        .unit
        .map_or(Counter::Seats, |unit| Counter::named(&unit.to_ascii_lowercase()));
    match &counter {
        Counter::Seats if question.step.is_some() => return Err(ApiError::field("step", "only with `unit`")),
        Counter::Unit(unit) if !sharing.has_unit(unit) => {
            return Err(ApiError::field("unit", "the license has no unit with this name"));
        }
        _ => {}
    }
    let (hold, hold_is) = match (question.hold, what_if::median_hold(history)) {
        (Some(hold), _) => (hold, HoldIs::Given),
        (None, Some(hold)) => (hold, HoldIs::Median),
        (None, None) => (HOLD_ASSUMED, HoldIs::Assumed),
    };
    let (short, avoided) = if counter == Counter::Seats && sharing.is_plain() {
        let only_refusals = |refusals| Requests { refusals, waits: 0 };
        let refusals = what_if::refusals(history);
        if refusals > 0 && (history.opening.len() + history.events.len()) as u64 * REPLAYED_BYTES > question.spare_bytes
        {
            return Err(too_much());
        }
        let avoided = with_more_seats(history, refusals, hold, question.rows)?;
        (
            only_refusals(refusals),
            (1..).zip(avoided.into_iter().map(only_refusals)).collect(),
        )
    } else {
        let shortages = Shortages::of(history, sharing, &counter, hold);
        let short = shortages.total();
        if (short.refusals + short.waits) * u64::from(question.rows) > REPLAYED_MAX as u64 {
            return Err(too_much());
        }
        let step = question.step.or_else(|| shortages.median_need()).unwrap_or(1);
        let amounts = (1..=question.rows).map_while(|row| row.checked_mul(step));
        (short, amounts.map(|more| (more, shortages.avoided(more))).collect())
    };
    Ok(Replayed {
        hold,
        hold_is,
        counter,
        short,
        avoided,
    })
}

fn too_much() -> ApiError {
    let problem = "the history since this time is too long to replay for each number of seats; choose a later \
        time, or ask for fewer seats";
    ApiError::field("from", problem)
}

/// Replays the history of plain seats with up to `seats` additional ones.
fn with_more_seats(history: &History, refusals: u64, hold: Span, seats: u32) -> Result<Vec<u64>, ApiError> {
    let entries = history.opening.len() + 2 * history.events.len();
    let mut avoided = Vec::new();
    for more in 1..=seats {
        // If all refusals are avoided, more seats change nothing. If there are none, no replay is needed.
        let best = avoided.last().copied().unwrap_or(0);
        if best == refusals {
            avoided.push(best);
            continue;
        }
        if entries > what_if::ENTRIES_MAX || entries * more as usize > REPLAYED_MAX {
            return Err(too_much());
        }
        match what_if::avoided(history, more, hold) {
            Ok(count) => avoided.push(count),
            // Missing history cannot be replayed; `complete` reports it.
            Err(_) if !history.complete => break,
            Err(error) => return Err(ApiError::internal(error)),
        }
    }
    Ok(avoided)
}

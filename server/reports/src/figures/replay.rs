//! Replays the recorded history with one more seat, two more, and so on.

use licensing::time::Span;
use usher_analytics::history::History;
use usher_analytics::what_if;
use usher_api::http::problem::ApiError;

use super::body::HoldIs;

/// The results of the replays.
pub(super) struct Replayed {
    /// How long a refused user is assumed to have kept a seat.
    pub(super) hold: Span,
    /// The source of this assumption.
    pub(super) hold_is: HoldIs,
    /// Refusals because no seat was free.
    pub(super) refusals: u64,
    /// How many are avoided with one more seat, two more, and so on.
    pub(super) avoided: Vec<u64>,
}

/// The assumed duration if no session ended in the period.
const HOLD_ASSUMED: Span = Span::from_secs(3_600);

/// The maximum number of entries in all replays of one call.
const REPLAYED_MAX: usize = 3 * what_if::ENTRIES_MAX;

/// Replays the history with up to `seats` additional seats.
pub(super) fn replayed(history: &History, given: Option<Span>, seats: u32) -> Result<Replayed, ApiError> {
    let refusals = what_if::refusals(history);
    let (hold, hold_is) = match (given, what_if::median_hold(history)) {
        (Some(hold), _) => (hold, HoldIs::Given),
        (None, Some(hold)) => (hold, HoldIs::Median),
        (None, None) => (HOLD_ASSUMED, HoldIs::Assumed),
    };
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
            let problem = "too much has happened since then to go through it so often; choose a later time, or ask for \
                           fewer seats";
            return Err(ApiError::field("from", problem));
        }
        match what_if::avoided(history, more, hold) {
            Ok(count) => avoided.push(count),
            // Missing history cannot be replayed; `complete` reports it.
            Err(_) if !history.complete => break,
            Err(error) => return Err(ApiError::internal(error)),
        }
    }
    Ok(Replayed {
        hold,
        hold_is,
        refusals,
        avoided,
    })
}

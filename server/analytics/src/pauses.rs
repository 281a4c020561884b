//! The time for which paused applications left their seats to others.

use std::collections::HashMap;

use crate::history::{History, Period, What};
use crate::steps::Holders;

/// Adds up, for each application that resumed in the period, the milliseconds since its holder last had a seat. The server
/// does not learn of an application that is closed while it is paused, so that pause is left out.
pub fn paused_ms(history: &History) -> u64 {
    let (mut holders, mut left_at) = (Holders::default(), HashMap::new());
    for held in &history.opening {
        holders.grant(held.no, held.holder);
    }
    // The last session that took a new seat, and since when its holder had none.
    let (mut newest, mut total) = (None, 0);
    for event in &history.events {
        match event.what {
            What::Granted(no, holder) => {
                let since = left_at.remove(&holder).unwrap_or(history.period.from);
                newest = (!holders.has_seat(holder)).then_some((no, since));
                holders.grant(no, holder);
            }
            What::Ended(no) => {
                left_at.extend(holders.holder_of(no).map(|holder| (holder, event.at)));
                holders.end(no);
            }
            What::Resumed(no) => {
                if let Some((_, from)) = newest.take().filter(|(granted, _)| *granted == no) {
                    let parts = Period { from, to: event.at }.without(&history.gaps);
                    total += parts.map(|part| part.to.since(part.from).ms()).sum::<u64>();
                }
            }
            What::Refused(..) | What::Limit(_) | What::AtSite { .. } => {}
        }
    }
    total
}

#[cfg(test)]
mod tests {
    use ledger::id::{HolderKey, SessionNo};
    use ledger::time::At;

    use super::*;
    use crate::history::Event;

    #[test]
    fn a_pause_counts_while_its_holder_has_no_seat() {
        let (no, ann, bob) = (
            SessionNo::new,
            HolderKey::from_bytes([1; 16]),
            HolderKey::from_bytes([2; 16]),
        );
        let events = [
            // Ann paused before the period began.
            (110, What::Granted(no(1), ann)),
            (110, What::Resumed(no(1))),
            // Her second window pauses and resumes, while the first keeps the seat.
            (120, What::Granted(no(2), ann)),
            (130, What::Ended(no(2))),
            (140, What::Granted(no(3), ann)),
            (140, What::Resumed(no(3))),
            // Bob closes his application and starts it again. Then he pauses for 200 ms.
            (150, What::Granted(no(4), bob)),
            (160, What::Ended(no(4))),
            (200, What::Granted(no(5), bob)),
            (300, What::Ended(no(5))),
            (500, What::Granted(no(6), bob)),
            (500, What::Resumed(no(6))),
        ];
        let period = |from, to| Period {
            from: At::from_ms(from),
            to: At::from_ms(to),
        };
        let mut history = History {
            period: period(100, 1_000),
            limit: 2,
            opening: Vec::new(),
            events: events
                .map(|(at, what)| Event {
                    at: At::from_ms(at),
                    what,
                })
                .into(),
            complete: true,
            gaps: Vec::new(),
            kept_from: None,
            erased_at: None,
            seats_while_valid: None,
        };
        assert_eq!(paused_ms(&history), 10 + 200);
        history.gaps = vec![period(350, 400)];
        assert_eq!(paused_ms(&history), 10 + 150);
    }
}

//! The ledger's two clocks: the cluster clock, which may step, and session time, which advances only by measured time.

use ledger::Ledger;
use ledger::command::Entry;
use ledger::time::{At, SESSION_TIME_STEP_MAX, SessionTime, Span};
use proptest::prelude::*;

fn entry(at: u64, session_time: u64) -> Entry {
    Entry {
        at: At::from_ms(at),
        proposals: Vec::new(),
        session_time: SessionTime::from_ms(session_time),
    }
}

#[test]
fn a_clock_step_advances_session_time_only_by_the_measured_time() {
    let mut ledger = Ledger::new();
    ledger.apply(&entry(1_000_000, 0));
    ledger.apply(&entry(9_000_000, 40));
    assert_eq!(ledger.at(), At::from_ms(9_000_000));
    assert_eq!(ledger.session_time(), SessionTime::from_ms(40));
}

#[test]
fn session_time_stands_still_if_a_new_leader_has_measured_less() {
    let mut ledger = Ledger::new();
    ledger.apply(&entry(1_000, 0));
    ledger.apply(&entry(2_000, 1_000));
    ledger.apply(&entry(3_000, 700));
    assert_eq!(ledger.session_time(), SessionTime::from_ms(1_000));
}

proptest! {
    /// ClockMonotone must hold for any timestamps from leaders, in any order.
    #[test]
    fn both_clocks_never_go_back_and_session_time_stays_within_its_two_limits(
        stamps in prop::collection::vec((0u64..100_000, 0u64..100_000), 1..60),
    ) {
        let mut ledger = Ledger::new();
        for (at, measured) in stamps {
            let (was_at, was) = (ledger.at(), ledger.session_time());
            ledger.apply(&entry(at, measured));
            let went = ledger.session_time().since(was);
            prop_assert!(ledger.at() >= was_at && ledger.session_time() >= was);
            prop_assert!(went <= SESSION_TIME_STEP_MAX && went <= ledger.at().since(was_at));
            prop_assert!(went == Span::from_ms(0) || ledger.session_time() <= SessionTime::from_ms(measured));
        }
    }
}

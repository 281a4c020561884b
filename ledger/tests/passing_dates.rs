//! Random scripts in which extra seats, additions, loans and permits expire while the clock is also corrected.

use ledger::version::ClusterVersion;
use proptest::prelude::*;

use crate::random::config;
use crate::script::run;

const STARTS: [&str; 4] = [
    "plan p seats=2 units=cores:4 ent=usher.borrow_days:70\nlicense main",
    "plan p activation seats=1\nlicense main term=40d late=2d",
    "plan p activation trial=14d seats=4\nlicense main",
    "plan p seats=2 units=cores:4 ent=usher.borrow_days:70\nlicense main\n\
     grant p serial=1 seats=2 units=cores:4 ent=usher.borrow_days:70 more-seats=2 more=cores:4 more-until=+9d",
];

/// Generates one line of a script. `EPOCH` is later replaced by the number of the next epoch.
fn line() -> impl Strategy<Value = String> {
    (0_u8..12, 0_u8..5, 1_u8..5, 1_u8..30).prop_map(|(kind, machine, count, days)| match kind {
        0 => format!("extra-seats main seats={count} until=+{days}d"),
        1 => format!("add-units cores count={count} until=+{days}d"),
        2 => format!("own-unit cores amount={count}"),
        3..=5 => format!("acquire m{machine} use=cores:{count} borrow=+{days}d"),
        6 | 7 => format!("activate m{machine}"),
        8 => format!("jump +{}d\ntick 1s", count * machine),
        9 => format!("clock-lags {}", if machine > 0 { "yes" } else { "no" }),
        10 => format!("step-clock {days}d"),
        _ => format!("continue EPOCH with one back={days}d"),
    })
}

proptest! {
    #![proptest_config(config(96))]

    /// The test needs no assertion, because running a script checks all invariants after each command.
    #[test]
    fn the_invariants_hold_while_dates_pass(start in prop::sample::select(&STARTS[..]), lines in prop::collection::vec(line(), 1..40)) {
        let mut script = format!("found one\nraise-version {}\n{start}\n{}", ClusterVersion::NEWEST, lines.join("\n"));
        for epoch in 1..=lines.len() {
            script = script.replacen("EPOCH", &epoch.to_string(), 1);
        }
        run(&script);
    }
}

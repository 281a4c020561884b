//! The invariants of billing, in random histories: the real decisions and the real ledger, with a model of Stripe.
//!
//! Events are lost, repeated and reordered. Reconciliations overlap, crash between steps, and commit late or twice.
//! People suspend, reinstate and revoke licenses in between. One comparison ends each history.
//!
//! `HISTORIES=10000` runs more histories, and `SEED=N HISTORIES=1` repeats one.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod history;
mod invariants;
mod model;
#[path = "../../src/splitmix.rs"]
#[allow(dead_code, reason = "the file is shared with the command line")]
mod splitmix;
mod vendor;

use std::collections::BTreeMap;

use history::History;

fn variable(name: &str, default: u64) -> u64 {
    std::env::var(name).map_or(default, |text| text.parse().unwrap())
}

#[test]
#[allow(clippy::print_stdout, reason = "the counts show what the histories reached")]
fn licenses_follow_subscriptions_whatever_is_lost_repeated_or_reordered() {
    let (first, count) = (variable("SEED", 0), variable("HISTORIES", 1_000));
    let (mut reached, mut violated) = (BTreeMap::<_, u64>::new(), BTreeMap::new());
    for seed in first..first + count {
        let history = History::run(seed);
        for invariant in history.watch.violated {
            violated.entry(invariant).or_insert(seed);
        }
        for case in history.watch.reached {
            *reached.entry(case).or_default() += 1;
        }
    }
    println!("{count} histories reached: {reached:?}");
    assert!(
        violated.is_empty(),
        "violated, with the first seed of each: {violated:?}"
    );
    assert!(count < 1_000 || reached.len() == 19, "the histories miss a case");
}

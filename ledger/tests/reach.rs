//! Shows that the random commands reach the states that the property tests are about.

use std::fmt::Debug;

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

const RUNS_MAX: usize = 256;

/// Passes random runs to `apply` until every wanted state has been reached. `apply` returns the states that are still
/// missing.
pub(crate) fn all<S: Strategy, Missing: Debug>(runs: &S, mut apply: impl FnMut(S::Value) -> Vec<Missing>) {
    let (mut runner, mut missing) = (TestRunner::deterministic(), Vec::new());
    for _ in 0..RUNS_MAX {
        missing = apply(runs.new_tree(&mut runner).unwrap().current());
        if missing.is_empty() {
            return;
        }
    }
    panic!("{RUNS_MAX} runs have not reached {missing:?}");
}

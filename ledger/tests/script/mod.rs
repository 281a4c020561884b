//! The interpreter of the golden scripts.

mod print;
mod words;
mod world;

use ledger::command::Entry;
use words::Words;
use world::World;

/// Whether a line is the output of a command.
pub(crate) fn is_output(line: &str) -> bool {
    line.starts_with("  ")
}

/// Runs a script, and returns it with the actual output of its commands.
#[allow(dead_code, reason = "the recorder of released logs needs only the entries")]
pub(crate) fn run(script: &str) -> String {
    run_with_log(script).0
}

/// Like [`run`], but also returns the script's log entries. A restore drops the entries after its backup.
pub(crate) fn run_with_log(script: &str) -> (String, Vec<Entry>) {
    let mut world = World::new();
    let mut printed = String::new();
    for line in script.lines().filter(|line| !is_output(line)) {
        printed.push_str(line);
        printed.push('\n');
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        for output in world.run(&Words::of(line)).lines() {
            printed.push_str("  ");
            printed.push_str(output);
            printed.push('\n');
        }
    }
    (printed, world.log)
}

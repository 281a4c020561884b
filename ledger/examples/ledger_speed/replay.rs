//! What a node does to recover the sessions of `make bench-many`: it replays their acquires, or loads their rows.

use std::time::Instant;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Entry, Proposal};
use ledger::id::HolderKey;
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, Detail, HardwareHash};
use ledger::sharing::Counts;
use ledger::time::At;
use ledger::version::ClusterVersion;

use super::holds::{license, sell};
use super::{World, report, resident_bytes, scattered};

const SESSIONS: u64 = 1_000_000;
const PER_ENTRY: u64 = 50;
/// The number of entries between two checkpoints.
const ENTRIES: usize = 200;

pub(super) fn measure() {
    let mut world = sell(ClusterVersion::NEWEST, &Counts::new());
    let log: Vec<_> = (0..SESSIONS / PER_ENTRY).map(|n| stored_entry(&world, n)).collect();

    let (before, clock) = (resident_bytes(), Instant::now());
    for entries in log.chunks(ENTRIES) {
        for entry in entries {
            let applied = world.ledger.apply(&postcard::from_bytes(entry).unwrap());
            assert!(applied.iter().all(|it| matches!(it.outcome, Outcome::Granted(_))));
        }
        world.ledger.take_changes();
    }
    report("replay, per session", SESSIONS, clock);
    let taken = resident_bytes().saturating_sub(before);
    println!("{:>34} {:>9} bytes", "memory per session", taken / SESSIONS);

    let clock = Instant::now();
    let loaded = Ledger::from_rows(world.ledger.rows()).unwrap();
    report("load, per session", SESSIONS, clock);
    assert_eq!(loaded.digest(), world.ledger.digest());
    println!("{:>34} {}", "digest", loaded.digest());
}

fn stored_entry(world: &World, number: u64) -> Vec<u8> {
    let acquire = |n| {
        let hardware_hash = Detail::HardwareHash(HardwareHash {
            by_machine: HolderKey::from_bytes(scattered(n ^ (1 << 53))),
            by_instance: None,
            by_user_and_machine: None,
        });
        Proposal {
            actor: Actor::Client,
            request: None,
            not_after: None,
            command: Acquirer::Machine(world.ask(n, 1, license())).with(vec![hardware_hash]),
        }
    };
    let proposals = (number * PER_ENTRY..(number + 1) * PER_ENTRY).map(acquire).collect();
    postcard::to_vec(&Entry::at(At::from_ms(world.at + number), proposals)).unwrap()
}

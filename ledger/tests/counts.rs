//! Measures what `apply` allocates for a seat call, and how much memory a session keeps. These counts are the same on
//! every machine.

use ledger::activation::ActivationTerms;
use ledger::actor::Actor;
use ledger::command::{Command, Entry};
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, ClientInfo, Detail, HardwareHash};
use ledger::time::Span;

use crate::random::proposal;
use crate::world::{World, activations, ask, for_permit, holder, terms};

/// The number of calls in one entry. It is typical for a load of 64 clients.
const WIDTH: usize = 32;

/// Enough to fill the nodes and chunks of the maps.
const CALLS: u64 = 3_200;

/// The expected values per call: allocations (in tenths), allocated bytes, and retained bytes. Update them after an
/// intended change.
const RECORDED: [(&str, [i64; 3]); 5] = [
    ("acquire", [97, 1_962, 556]),
    ("heartbeat", [10, 334, 0]),
    ("release", [63, 1_334, -307]),
    ("activation", [88, 2_075, 580]),
    ("check", [10, 240, 0]),
];

/// An acquire of a current SDK.
fn acquire(number: u64, more: Option<Detail>) -> Command {
    let mut ask = ask(number, number);
    let client = ClientInfo {
        instance: Some(format!("{number:032}").into()),
        hostname: Some(format!("desk-{number:07}").into()),
        app: Some("Studio".into()),
        version: Some("4.2.0".into()),
        os: Some("Linux".into()),
        sdk: Some("usher-python/0.4.0".into()),
    };
    ask.client = Some(client.into());
    let hardware_hash = HardwareHash {
        by_machine: holder(CALLS + number),
        by_instance: Some(holder(2 * CALLS + number)),
        by_user_and_machine: None,
    };
    Acquirer::Machine(ask).with([Detail::HardwareHash(hardware_hash)].into_iter().chain(more).collect())
}

/// Applies the commands, `width` per entry, and counts allocations. A command's texts count as retained bytes if the
/// ledger keeps them.
fn count(
    world: &mut World,
    width: usize,
    commands: impl Fn() -> Vec<Command>,
    mut see: impl FnMut(Outcome),
) -> [i64; 3] {
    let (mut allocations, mut bytes) = (0, 0);
    world.ledger.take_changes();
    let all = allocation_counter::measure(|| {
        for commands in commands().chunks(width) {
            let proposals = commands.iter().map(|it| proposal(Actor::Client, it.clone()));
            let (entry, mut applied) = (Entry::at(world.at, proposals.collect()), Vec::new());
            let heap = allocation_counter::measure(|| applied = world.ledger.apply(&entry));
            (allocations, bytes) = (allocations + heap.count_total, bytes + heap.bytes_total);
            for applied in applied {
                see(applied.outcome);
            }
        }
        world.ledger.take_changes();
    });
    let [allocations, bytes, calls] = [allocations * 10, bytes, CALLS].map(|it| i64::try_from(it).unwrap());
    [allocations, bytes, all.bytes_current].map(|sum| sum / calls)
}

fn count_sessions() -> [[i64; 3]; 3] {
    let mut world = World::new(terms(CALLS.try_into().unwrap()), &[]);
    let mut sessions = Vec::with_capacity(CALLS.try_into().unwrap());
    let commands = || (0..CALLS).map(|number| acquire(number, None)).collect();
    let acquired = count(&mut world, WIDTH, commands, |outcome| match outcome {
        Outcome::Granted(allowance) => sessions.push(allowance.session),
        other => panic!("{other:?}"),
    });
    world.wait(Span::from_secs(2));
    let heartbeats = || {
        let lists = sessions.chunks(WIDTH).map(<[_]>::to_vec);
        lists.map(|sessions| Command::Heartbeat { sessions }).collect()
    };
    let renewed = count(&mut world, 1, heartbeats, |outcome| {
        assert!(matches!(outcome, Outcome::Beats(beats) if beats.iter().all(Result::is_ok)));
    });
    let commands = || sessions.iter().map(|&session| Command::Release { session }).collect();
    let released = count(&mut world, WIDTH, commands, |outcome| {
        assert_eq!(outcome, Outcome::Released { by_this: true });
    });
    [acquired, renewed, released]
}

fn count_activations() -> [[i64; 3]; 2] {
    let settings = activations(ActivationTerms::default());
    let mut world = World::new(terms(CALLS.try_into().unwrap()), &settings);
    let mut permits = Vec::with_capacity(CALLS.try_into().unwrap());
    let activate = |number| acquire(number, Some(Detail::Permit(for_permit(number))));
    let commands = || (0..CALLS).map(activate).collect();
    let activated = count(&mut world, WIDTH, commands, |outcome| match outcome {
        Outcome::Permitted(permit) => permits.push(*permit),
        other => panic!("{other:?}"),
    });
    let checks = || permits.iter().zip(0..).map(|(it, at)| World::check(it, at)).collect();
    let checked = count(&mut world, WIDTH, checks, |outcome| {
        assert!(matches!(outcome, Outcome::Permitted(_)), "{outcome:?}");
    });
    [activated, checked]
}

#[test]
fn allocations_of_seat_calls_match_the_recorded_counts() {
    let counts = count_sessions().into_iter().chain(count_activations());
    let counted: Vec<_> = RECORDED.iter().map(|(call, _)| *call).zip(counts).collect();
    assert_eq!(counted, RECORDED);
}

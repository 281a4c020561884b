//! No command takes long, even if its license has many sessions, activations or tickets.

use ledger::activation::ActivationTerms;
use ledger::actor::Actor;
use ledger::catalogue::{OldKey, PlanSetting};
use ledger::command::Command;
use ledger::id::SessionNo;
use ledger::invariants::check_ledger;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::{Detail, ENDED_AT_ONCE_MAX};
use ledger::sharing::{COUNT_MAX, CountedFeature, Ticket};
use ledger::time::Span;
use proptest::prelude::*;
use proptest::sample::Index;

use crate::random::config;
use crate::world::{LICENSE, World, acquire, activations, for_permit, holder, terms, units};

const MANY: u64 = 2 * ENDED_AT_ONCE_MAX as u64 + 50;

impl World {
    /// Applies a command, and checks that it ends a bounded number of rows. Each ended row has an audit record, so the
    /// records are counted.
    fn apply_briefly(&mut self, actor: Actor, command: Command) -> Outcome {
        let before = self.ledger.audit_size();
        let outcome = self.apply_as(actor, command);
        let records = self.ledger.audit_size() - before;
        assert!(records <= 2 * ENDED_AT_ONCE_MAX as u64, "{records} records");
        outcome
    }

    fn beat(&mut self, session: SessionNo) -> Result<(), Rejection> {
        let sessions = vec![session];
        match self.apply_briefly(Actor::Client, Command::Heartbeat { sessions }) {
            Outcome::Beats(mut beats) => beats.remove(0).map(drop),
            other => panic!("{other:?}"),
        }
    }
}

#[derive(Debug, Clone)]
enum Act {
    Heartbeat(Index),
    Release(Index),
    /// Repeats the request of a session or an activation.
    Repeat(Index),
    Check(Index),
    Acquire,
    EndSessions,
    NewKey,
    Tick,
}

fn act() -> impl Strategy<Value = Act> {
    prop_oneof![
        4 => any::<Index>().prop_map(Act::Heartbeat),
        2 => any::<Index>().prop_map(Act::Release),
        4 => any::<Index>().prop_map(Act::Repeat),
        4 => any::<Index>().prop_map(Act::Check),
        4 => Just(Act::Acquire),
        1 => Just(Act::EndSessions),
        1 => Just(Act::NewKey),
        1 => Just(Act::Tick),
    ]
}

/// Fills a license, replaces its key together with its sessions, and sends more commands while ticks remove the rows.
/// The invariants check that no ended session or activation is renewed.
fn go_on_after_a_new_key(has_activations: bool, acts: Vec<Act>) {
    let settings = has_activations.then(|| activations(ActivationTerms::default()));
    let mut world = World::new(terms(MANY.try_into().unwrap()), &settings.unwrap_or_default());
    let request = |machine: u64| {
        let permit = (has_activations && machine.is_multiple_of(2)).then(|| Detail::Permit(for_permit(machine)));
        acquire(machine, machine, Vec::from_iter(permit))
    };
    let (mut sessions, mut permits) = (Vec::new(), Vec::new());
    for machine in 0..MANY {
        match world.apply(request(machine)) {
            Outcome::Granted(allowance) => sessions.push(allowance.session),
            Outcome::Permitted(permit) => permits.push((machine, permit)),
            other => panic!("{other:?}"),
        }
    }
    let last_old = world.ledger.seq().get();
    world.is_checked = true;
    world.apply_briefly(Actor::System, world.new_key(OldKey::EndsWithSessions));
    assert!(world.ledger.is_closing(LICENSE));
    for (machine, act) in (MANY..).zip(acts) {
        let command = match act {
            Act::Heartbeat(which) => {
                let beat = world.beat(*which.get(&sessions));
                assert!(matches!(beat, Err(Rejection::SessionRevoked { .. })), "{beat:?}");
                continue;
            }
            Act::Release(which) => Command::Release {
                session: *which.get(&sessions),
            },
            Act::Repeat(which) => request(which.index(MANY.try_into().unwrap()) as u64),
            Act::Check(_) if permits.is_empty() => continue,
            Act::Check(which) => World::check(&which.get(&permits).1, which.get(&permits).0),
            Act::Acquire => request(machine),
            Act::EndSessions => Command::EndSessions { license: LICENSE },
            Act::NewKey => world.new_key(OldKey::EndsWithSessions),
            Act::Tick => Command::Tick,
        };
        world.apply_briefly(Actor::System, command);
    }
    check_ledger(&world.ledger).unwrap();
    world.catch_up();
    assert!(world.ledger.sessions(None).all(|session| session.no.get() > last_old));
    assert!(
        world
            .ledger
            .activations_of(LICENSE, None)
            .all(|row| row.no.get() > last_old)
    );
    assert!(!world.ledger.is_closing(LICENSE));
}

proptest! {
    #![proptest_config(config(12))]

    #[test]
    fn a_new_key_ends_everything_at_once_and_removes_it_in_steps(
        has_activations in any::<bool>(),
        acts in prop::collection::vec(act(), 10..20),
    ) {
        go_on_after_a_new_key(has_activations, acts);
    }
}

#[test]
fn unassigning_ends_the_many_sessions_of_one_holder_in_steps() {
    let mut world = World::new(terms(2), &[]);
    let own: Vec<_> = (0..MANY)
        .map(|request| world.session(acquire(1, request, Vec::new())))
        .collect();
    let other = world.session(acquire(2, MANY, Vec::new()));
    let (license, holder, email) = (LICENSE, holder(1), "ann@example.com".into());
    world.apply(Command::AssignSeat { license, holder, email });
    world.is_checked = true;
    let email = "ann@example.com".into();
    assert_eq!(
        world.apply_briefly(Actor::System, Command::UnassignSeat { license, holder, email }),
        Outcome::Done
    );
    assert!(world.beat(own[own.len() - 1]).is_err() && world.beat(other).is_ok());
    world.catch_up();
    assert!(world.ledger.sessions(None).map(|session| session.no).eq([other]));
}

#[test]
fn a_command_leaves_a_backlog_of_expired_sessions_to_the_ticks_but_gets_its_seat() {
    let mut world = World::new(terms(MANY.try_into().unwrap()), &[]);
    let old: Vec<_> = (0..MANY)
        .map(|machine| world.session(acquire(machine, machine, Vec::new())))
        .collect();
    world.wait(Span::from_secs(70));
    world.is_checked = true;
    assert!(world.ledger.waits_for_ticks(&acquire(MANY, MANY, Vec::new())));
    let outcome = world.apply_briefly(Actor::Client, acquire(MANY, MANY, Vec::new()));
    assert!(matches!(outcome, Outcome::Granted(_)), "{outcome:?}");
    assert_eq!(world.beat(old[400]), Err(Rejection::SessionExpired));
    assert_eq!(
        world.apply(acquire(401, 401, Vec::new())),
        Outcome::Rejected(Rejection::SessionExpired)
    );
    assert_eq!(
        world.apply(Command::Release { session: old[402] }),
        Outcome::Released { by_this: false }
    );
    world.catch_up();
    assert_eq!(world.ledger.seats_in_use(LICENSE), 1);
}

#[test]
fn a_heartbeat_of_many_live_sessions_ends_nothing_of_a_backlog() {
    let mut world = World::new(terms(1_000), &[]);
    (0..MANY).for_each(|machine| _ = world.session(acquire(machine, machine, Vec::new())));
    world.wait(Span::from_secs(40));
    let sessions = (MANY..MANY + 300)
        .map(|machine| world.session(acquire(machine, machine, Vec::new())))
        .collect();
    world.wait(Span::from_secs(30));
    let before = world.ledger.session_count();
    world.apply(Command::Heartbeat { sessions });
    assert_eq!(world.ledger.session_count(), before);
}

fn job(machine: u64, request: u64, cores: u32) -> Command {
    acquire(
        machine,
        request,
        vec![Detail::Use([("cores".into(), cores)].into()), Detail::MayWait],
    )
}

/// Reading a ticket's charges allocates memory, so the number of allocations shows whether a command has scanned the
/// other tickets.
#[test]
fn taking_a_share_costs_the_same_beside_ten_and_a_thousand_ready_tickets() {
    for hosts in [5, 1_000] {
        let allocations = [10, 1_000].map(|jobs: u32| {
            let mut world = World::new(terms(5_000), &units(&["cores".to_owned()], jobs));
            let session = world.session(job(u64::MAX / 2, u64::MAX / 2, jobs));
            let job = |number: u64| job(number % hosts, number, 1);
            (0..jobs.into()).for_each(|number| drop(world.apply(job(number))));
            world.apply(Command::Release { session });
            assert!(world.ledger.tickets_of(LICENSE).all(Ticket::is_ready));
            (0..5).for_each(|first_of_host| _ = world.session(job(first_of_host)));
            assert_eq!(world.ledger.work(&job(7)), Some((LICENSE, 0)));
            allocation_counter::measure(|| _ = world.session(job(7))).count_total
        });
        assert!(allocations[1] < 2 * allocations[0], "{allocations:?} on {hosts} hosts");
    }
}

#[test]
fn a_cost_beyond_the_largest_number_is_refused() {
    let mut settings = units(&["points".to_owned()], COUNT_MAX);
    let [PlanSetting::Units(Some(units))] = &mut settings[..] else {
        unreachable!()
    };
    let (unit, cost) = ("points".into(), 1_000);
    units.features.insert("solver".into(), CountedFeature { unit, cost });
    let mut world = World::new(terms(5), &settings);
    let outcome = world.apply(acquire(1, 1, vec![Detail::Use([("solver".into(), COUNT_MAX)].into())]));
    let is_named = matches!(&outcome, Outcome::Rejected(Rejection::InvalidField { field, .. }) if &**field == "use");
    assert!(is_named, "{outcome:?}");
}

#[test]
fn a_tick_ends_fewer_sessions_than_a_command() {
    let mut world = World::new(terms(150), &[]);
    for machine in 0..150 {
        world.session(acquire(machine, machine, Vec::new()));
    }
    world.wait(terms(150).ttl);
    for left in [110, 70, 30, 0] {
        world.apply_as(Actor::System, Command::Tick);
        assert_eq!(world.ledger.sessions_of(LICENSE, None).count(), left);
    }
}

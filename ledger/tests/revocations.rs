//! A customer cannot get uncounted running applications by ending sessions.

use ledger::actor::Actor;
use ledger::catalogue::{OfflineMode, OldKey, PlanTerms};
use ledger::command::Command;
use ledger::id::SessionNo;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Detail;
use ledger::time::Span;

use crate::world::{ADMIN, LICENSE, World, acquire, terms, units};

const ENDS: [fn(&World, SessionNo) -> Command; 2] = [
    |_, session| Command::RevokeSession {
        session,
        reason: "left running".into(),
    },
    |world, _| world.new_key(OldKey::EndsWithSessions),
];

/// Two licenses, one with one seat and one with one core, each with the details of an acquire that uses it up.
fn worlds() -> [(World, Vec<Detail>); 2] {
    let reserved = |seats| PlanTerms {
        offline: OfflineMode::Reserved,
        ghosts_max: Some(0),
        ..terms(seats)
    };
    let core = Detail::Use([("cores".into(), 1)].into());
    [
        (World::new(reserved(1), &[]), vec![]),
        (World::new(reserved(9), &units(&["cores".into()], 1)), vec![core]),
    ]
}

/// For each case, whether a second machine gets the seat or core after `actor` has ended the first machine's session
/// and `then` has run.
fn is_free_after(actor: Actor, then: impl Fn(&mut World, SessionNo)) -> Vec<bool> {
    let cases = ENDS.into_iter().flat_map(|end| worlds().map(|world| (end, world)));
    cases
        .map(|(end, (mut world, details)): (fn(&World, SessionNo) -> Command, _)| {
            world.is_checked = true;
            let session = world.session(acquire(1, 1, details.clone()));
            let ended = world.apply_as(actor, end(&world, session));
            assert!(!matches!(ended, Outcome::Rejected(_)), "{ended:?}");
            then(&mut world, session);
            matches!(world.apply(acquire(2, 2, details)), Outcome::Granted(_))
        })
        .collect()
}

#[test]
fn a_seat_that_a_customer_frees_stays_taken_while_the_application_may_run() {
    assert_eq!(is_free_after(ADMIN, |_, _| ()), [false; 4]);
    let waits = |seconds| is_free_after(ADMIN, |world, _| world.wait(Span::from_secs(seconds)));
    assert_eq!(waits(110), [false; 4]);
    assert_eq!(waits(300), [true; 4]);
}

#[test]
fn the_seat_is_free_once_the_application_has_learned_of_the_end() {
    let beat = |world: &mut World, session| {
        let outcome = world.apply(Command::Heartbeat {
            sessions: vec![session],
        });
        let is_told =
            matches!(&outcome, Outcome::Beats(beats) if matches!(beats[..], [Err(Rejection::SessionRevoked { .. })]));
        assert!(is_told, "{outcome:?}");
    };
    assert_eq!(is_free_after(ADMIN, beat), [true; 4]);
    let release = |world: &mut World, session| drop(world.apply(Command::Release { session }));
    assert_eq!(is_free_after(ADMIN, release), [true; 4]);
}

#[test]
fn a_seat_that_staff_free_is_available_immediately() {
    assert_eq!(is_free_after(Actor::System, |_, _| ()), [true; 4]);
}

#[test]
fn staff_can_free_a_seat_that_still_counts_after_the_customer_ended_it() {
    let again = |actor| move |world: &mut World, session| drop(world.apply_as(actor, ENDS[0](world, session)));
    assert_eq!(is_free_after(ADMIN, again(ADMIN)), [false; 4]);
    assert_eq!(is_free_after(ADMIN, again(Actor::System)), [true; 4]);
}

#[test]
fn a_customer_can_free_each_reserved_seat_once_per_grace_period() {
    for (offline, granted, offline_apps) in [
        (OfflineMode::Reserved, 4, 4),
        (OfflineMode::Lenient, 9, 9),
        (OfflineMode::Strict, 9, 0),
    ] {
        let mut world = World::new(PlanTerms { offline, ..terms(2) }, &[]);
        let starts = |machine: &u64| match world.apply(acquire(*machine, *machine, vec![])) {
            Outcome::Granted(it) => world.apply_as(ADMIN, ENDS[0](&world, it.session)) == Outcome::Done,
            _ => false,
        };
        assert_eq!((0..9).filter(starts).count(), granted, "{offline:?}");
        assert_eq!(
            world.ledger.seats(LICENSE).unwrap().offline_apps,
            offline_apps,
            "{offline:?}"
        );
    }
}

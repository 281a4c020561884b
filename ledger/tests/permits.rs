//! Whatever a customer's people and applications do, the valid permits never exceed the seats plus the moves that were
//! spent.

use std::collections::BTreeMap;

use ledger::activation::{ActivationTerms, EndActivation, ForPermit, Mover, Permit};
use ledger::actor::Actor;
use ledger::catalogue::OldKey;
use ledger::command::Command;
use ledger::id::{ActivationNo, PersonId};
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Detail;
use ledger::time::{At, Span};
use proptest::prelude::*;
use proptest::sample::Index;

use crate::random::config;
use crate::world::{ADMIN, LICENSE, World, acquire, activations, for_permit, terms};

#[derive(Debug, Clone)]
enum Act {
    /// Activates a machine, optionally replacing an activation.
    Activate(u64, Option<Index>),
    /// An acquire from a client that does not support permits.
    StartSession(u64),
    Check(Index),
    End(Index, Mover, bool),
    NewKey(bool),
    /// A new key, requested by an admin whom another admin removed during the request.
    NewKeyByRemoved,
    Wait(u64),
}

fn act() -> impl Strategy<Value = Act> {
    let mover = prop::sample::select(vec![Mover::Application, Mover::Portal]);
    prop_oneof![
        8 => (0_u64..12, prop::option::of(any::<Index>())).prop_map(|(machine, old)| Act::Activate(machine, old)),
        2 => (0_u64..12).prop_map(Act::StartSession),
        3 => any::<Index>().prop_map(Act::Check),
        3 => (any::<Index>(), mover, any::<bool>()).prop_map(|(which, by, is_returned)| Act::End(which, by, is_returned)),
        4 => prop::bool::weighted(0.8).prop_map(Act::NewKey),
        1 => Just(Act::NewKeyByRemoved),
        2 => (1_u64..40).prop_map(Act::Wait),
    ]
}

fn settings() -> impl Strategy<Value = ActivationTerms> {
    (prop::option::of(4_u64..90), prop::option::of(0_u32..4), 20_u64..600).prop_map(|(offline, moves, period)| {
        ActivationTerms {
            offline_for: offline.map(Span::from_secs),
            check_every: Span::from_secs(1),
            free_after: offline.map(|seconds| Span::from_secs(seconds + 1)),
            moves,
            moves_period: Span::from_secs(period),
            ..ActivationTerms::default()
        }
    })
}

/// The permits that machines hold. Machines keep every permit that was signed for them, even after returning it.
#[derive(Default)]
struct Machines {
    permits: Vec<(u64, Box<Permit>)>,
    /// The latest activation of each machine, and until when it can run.
    runs_until: BTreeMap<u64, (ActivationNo, At)>,
}

impl Machines {
    fn keep(&mut self, world: &World, machine: u64, outcome: Outcome) {
        let (no, until) = match outcome {
            Outcome::Permitted(permit) => {
                let signed = (permit.activation, permit.until.unwrap_or(At::MAX));
                self.permits.push((machine, permit));
                signed
            }
            Outcome::Granted(allowance) => {
                let session = world.ledger.session(allowance.session).unwrap();
                (ActivationNo::of_holder(session.holder).unwrap(), allowance.grace_until)
            }
            _ => return,
        };
        let kept = self.runs_until.entry(machine).or_default();
        *kept = (no, until.max(kept.1));
    }

    fn running(&self, at: At) -> impl Iterator<Item = ActivationNo> {
        self.runs_until
            .values()
            .filter(move |(_, until)| *until > at)
            .map(|(no, _)| *no)
    }
}

fn moves_left(world: &World) -> u32 {
    let left = |by| world.ledger.moves(LICENSE, by).unwrap().left;
    left(Mover::Application) + left(Mover::Portal)
}

fn run(seats: u32, settings: ActivationTerms, acts: Vec<Act>) {
    let mut world = World::new(terms(seats), &activations(settings));
    let (mut machines, mut spent) = (Machines::default(), 0);
    world.is_checked = true;
    world.wait(Span::from_secs(2));
    for (request, act) in (0..).zip(acts) {
        let known = |which: Index| (!machines.permits.is_empty()).then(|| which.get(&machines.permits).clone());
        let (actor, machine, command) = match act {
            Act::Activate(machine, old) => {
                let permit = ForPermit {
                    replaces: old.and_then(known).map(|(_, permit)| permit.activation),
                    ..for_permit(machine)
                };
                (
                    Actor::Client,
                    machine,
                    acquire(machine, request, vec![Detail::Permit(permit)]),
                )
            }
            Act::StartSession(machine) => (Actor::Client, machine, acquire(machine, request, Vec::new())),
            Act::Check(which) => {
                let Some((machine, permit)) = known(which) else {
                    continue;
                };
                (Actor::Client, machine, World::check(&permit, machine))
            }
            Act::End(which, by, is_returned) => {
                let Some((machine, permit)) = known(which) else {
                    continue;
                };
                let end = EndActivation {
                    license: LICENSE,
                    activation: permit.activation,
                    by,
                    is_returned,
                };
                (ADMIN, machine, Command::EndActivation(end))
            }
            Act::NewKey(true) => (ADMIN, 0, world.new_key(OldKey::EndsWithSessions)),
            Act::NewKeyByRemoved => (
                Actor::Person(PersonId::from_bytes([1; 16])),
                0,
                world.new_key(OldKey::EndsWithSessions),
            ),
            Act::NewKey(false) => (
                ADMIN,
                0,
                world.new_key(OldKey::WorksUntil(world.at.after(Span::from_secs(9)))),
            ),
            Act::Wait(seconds) => {
                world.wait(Span::from_secs(seconds));
                world.catch_up();
                continue;
            }
        };
        let before = moves_left(&world);
        let outcome = world.apply_as(actor, command);
        spent += before - moves_left(&world);
        machines.keep(&world, machine, outcome);

        let running = machines.running(world.at).count();
        assert!(
            running <= (seats + spent) as usize,
            "invariant: \"PermitsWithinMoves\": {running} run on {seats} seats and {spent} moves"
        );
        let ended = machines
            .running(world.at)
            .filter(|no| world.ledger.activation(LICENSE, *no).is_none());
        assert!(
            ended.count() <= world.ledger.ended_permits(LICENSE) as usize,
            "the vendor sees too few"
        );
    }
}

proptest! {
    #![proptest_config(config(192))]

    #[test]
    fn running_permits_never_exceed_the_seats_and_the_moves_spent(
        seats in 1_u32..4,
        settings in settings(),
        acts in prop::collection::vec(act(), 1..80),
    ) {
        run(seats, settings, acts);
    }
}

#[test]
fn a_new_key_needs_a_move_for_each_running_permit_unless_staff_make_it() {
    let settings = ActivationTerms {
        moves: Some(4),
        moves_period: Span::from_secs(400),
        ..ActivationTerms::default()
    };
    let mut world = World::new(terms(3), &activations(settings));
    let activate_three = |world: &mut World| {
        let first = world.ledger.seq().get();
        for machine in first..first + 3 {
            world.apply(acquire(machine, machine, vec![Detail::Permit(for_permit(machine))]));
        }
    };
    let replace = |world: &mut World, actor| world.apply_as(actor, world.new_key(OldKey::EndsWithSessions));
    activate_three(&mut world);
    assert!(matches!(replace(&mut world, ADMIN), Outcome::Changed { .. }));

    activate_three(&mut world);
    let key = world.ledger.license(LICENSE).unwrap().key;
    let refusal = Rejection::MovesUsedUp {
        limit: 4,
        period: settings.moves_period,
        retry_after: Some(Span::from_secs(200)),
    };
    assert_eq!(replace(&mut world, ADMIN), Outcome::Rejected(refusal));
    assert_eq!(
        (
            world.ledger.license(LICENSE).unwrap().key,
            world.ledger.seats_in_use(LICENSE)
        ),
        (key, 3)
    );

    assert!(matches!(replace(&mut world, Actor::System), Outcome::Changed { .. }));
    assert_eq!(world.ledger.moves(LICENSE, Mover::Portal).unwrap().left, 1);
    assert_eq!(world.ledger.ended_permits(LICENSE), 6);
}

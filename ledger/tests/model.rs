//! Compares the ledger with a much simpler model. The runs have random commands, a clock that jumps and stops, repeated
//! and late requests, and terms that change while sessions are live.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{LicenseStatus, PlanTerms};
use ledger::command::{Entry, Proposal};
use ledger::history::UsageHour;
use ledger::id::SecretHash;
use ledger::invariants::check_ledger;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Preview;
use ledger::time::At;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use crate::naive::{Model, ModelLicense, ModelPlan};
use crate::random;
use crate::random::licenses::TEMPORARY;
use crate::random::lists::Key;
use crate::random::{
    Caller, Event, LICENSES, PLANS, PRODUCT, START, apply_checked, catalogue, commands, config, customer_id, event,
    event_with_hardware_hash, license_id, license_start, plan_code, plan_id, proposal, terms,
};

struct World {
    ledger: Ledger,
    model: Model,
    caller: Caller,
    closed: Vec<UsageHour>,
    /// Every kind of answer that was given, and how often.
    answers: BTreeMap<&'static str, u32>,
}

impl World {
    fn new(terms: [PlanTerms; PLANS as usize]) -> Self {
        let mut ledger = Ledger::new();
        let mut model = Model::default();
        model.product = PRODUCT.into();
        model.plans = (0..)
            .zip(&terms)
            .map(|(number, terms)| ModelPlan {
                id: plan_id(number),
                code: plan_code(number),
                terms: terms.clone(),
                version: 1,
            })
            .collect();
        model.licenses = (0..LICENSES)
            .map(|number| ModelLicense {
                id: license_id(number),
                customer: customer_id(),
                plan: plan_id(number % PLANS),
                seats: None,
                extra: None,
                key: SecretHash::from_bytes([number; 32]),
                previous_key: None,
                starts_at: license_start(number),
                expires_at: None,
                status: LicenseStatus::Active,
                version: 1,
            })
            .collect();
        for command in catalogue(terms) {
            let proposals = vec![proposal(Actor::System, command)];
            let applied = ledger.apply(&Entry::at(START, proposals));
            assert_eq!(applied[0].outcome, Outcome::Changed { version: 1 });
            model.seq += 1;
        }
        model.advance(START);
        Self {
            ledger,
            model,
            caller: Caller::new(),
            closed: Vec::new(),
            answers: BTreeMap::new(),
        }
    }

    fn run(&mut self, event: Event) {
        for (at, proposal) in self.caller.proposals(event, &self.ledger) {
            self.apply(at, &proposal);
        }
    }

    /// Checks that a key finds the same license in the ledger and in the model.
    fn check_key(&self, key: SecretHash) {
        let works = |(previous, until)| previous == key && until > self.model.at;
        let mut licenses = self.model.licenses.iter();
        let expected = licenses.find(|license| license.key == key || license.previous_key.is_some_and(works));
        let found = self.ledger.license_by_key(&key);
        assert_eq!(found.map(|license| license.id), expected.map(|license| license.id));
    }

    /// Applies a proposal to the ledger and to the model, and checks that they agree and that every invariant holds.
    fn apply(&mut self, at: At, proposal: &Proposal) {
        let preview = self.preview(at, proposal);
        let mut applied = apply_checked(&mut self.ledger, at, proposal);
        self.check_preview(&preview, &applied.outcome);
        if let Outcome::Granted(allowance) = &mut applied.outcome {
            // The model's plans have no dates, units or meters.
            assert_eq!(allowance.terms.take(), Some(Box::default()));
        }
        self.model.advance(at);
        assert_eq!(applied.outcome, self.model.apply(proposal), "to {proposal:?}");
        for number in 0..LICENSES {
            let license = license_id(number);
            let seats = self.ledger.seats(license).unwrap();
            assert_eq!(
                (seats.in_use, seats.sessions, seats.offline_apps),
                self.model.counts(license),
                "of {license}"
            );
            assert_eq!(seats.limit, self.model.limit(license));
            assert_eq!(self.ledger.assigned(license), self.model.assigned(license).1);
            let open = self.model.open.iter().find(|hour| hour.license == license);
            assert_eq!(self.ledger.usage_open(license), open);
        }
        self.closed.extend(self.ledger.take_changes().usage);
        self.record(&applied.outcome);
        self.caller.hear(&applied);
    }

    /// Previews a proposal on a copy of the ledger whose clock is advanced to `at`.
    fn preview(&self, at: At, proposal: &Proposal) -> Preview {
        if self.ledger.asker(&proposal.command).is_none() {
            return Preview::Undecided;
        }
        let mut copy = Ledger::from_rows(self.ledger.rows()).unwrap();
        copy.apply(&Entry::at(at, Vec::new()));
        copy.preview(proposal)
    }

    /// Checks that an answer from the preview equals the result of applying the command.
    fn check_preview(&mut self, preview: &Preview, outcome: &Outcome) {
        let kind = match (preview, outcome) {
            (Preview::Undecided, _) | (_, Outcome::Rejected(Rejection::RequestTooLate))
            // The numbers in this refusal may still include extra seats that have just expired.
            | (
                Preview::Refusal(Rejection::SeatNotAssigned { .. }),
                Outcome::Rejected(Rejection::SeatNotAssigned { .. }),
            )
            | (Preview::Heartbeat(_), Outcome::Rejected(_)) => return,
            (Preview::Refusal(rejection), _) => {
                assert_eq!(*outcome, Outcome::Rejected(rejection.clone()));
                "previewed refusal"
            }
            (Preview::Heartbeat(session), _) => {
                assert!(matches!(outcome, Outcome::Granted(allowance) if allowance.session == *session));
                "previewed heartbeat"
            }
        };
        *self.answers.entry(kind).or_insert(0) += 1;
    }

    /// Counts the kind of an answer.
    fn record(&mut self, outcome: &Outcome) {
        let answer = match outcome {
            Outcome::Rejected(rejection) => rejection.code(),
            Outcome::Granted(allowance) if allowance.session.get() == self.ledger.seq().get() => "granted",
            Outcome::Granted(_) => "granted before",
            Outcome::Released { by_this: true } => "released",
            Outcome::Released { by_this: false } => "released before",
            Outcome::Beats(beats) => {
                for beat in beats {
                    let answer = beat.as_ref().map_or_else(Rejection::code, |_| "renewed");
                    *self.answers.entry(answer).or_insert(0) += 1;
                }
                return;
            }
            _ => return,
        };
        *self.answers.entry(answer).or_insert(0) += 1;
    }
}

proptest! {
    #![proptest_config(config(192))]

    #[test]
    fn the_ledger_answers_as_the_model_does(
        terms in [terms(), terms()],
        events in prop::collection::vec(event(), 1..120),
    ) {
        let mut world = World::new(terms);
        for (number, event) in events.into_iter().enumerate() {
            world.run(event);
            if number % 8 == 0 {
                check_ledger(&world.ledger).unwrap();
            }
        }
        check_ledger(&world.ledger).unwrap();
        let by_hour = |hour: &UsageHour| (hour.license, hour.hour);
        world.closed.sort_by_key(by_hour);
        world.model.closed.sort_by_key(by_hour);
        prop_assert_eq!(world.closed, world.model.closed);
    }
}

proptest! {
    #![proptest_config(config(64))]

    #[test]
    fn extra_seats_and_previous_keys_end_as_in_the_model(
        terms in [terms(), terms()],
        events in prop::collection::vec((prop::option::weighted(0.2, commands(&[TEMPORARY])), event()), 1..100),
        names_keys: bool,
    ) {
        let mut world = World::new(terms);
        world.apply(START, &proposal(Actor::System, random::cluster::raise(if names_keys { 4 } else { 2 })));
        let mut keys = BTreeSet::new();
        for (temporary, event) in events {
            keys.extend(world.model.licenses.iter().map(|license| license.key));
            if let Some(temporary) = temporary {
                world.run(temporary);
                check_ledger(&world.ledger).unwrap();
            }
            let is_named = names_keys && matches!(event, Event::Acquire { .. });
            world.run(if is_named { Event::Listed(Key::First, event.into()) } else { event });
            for key in &keys {
                world.check_key(*key);
            }
        }
        check_ledger(&world.ledger).unwrap();
    }
}

proptest! {
    #![proptest_config(config(128))]

    #[test]
    fn machines_with_hardware_hashes_are_counted_as_in_the_model(
        terms in [terms(), terms()],
        events in prop::collection::vec(event_with_hardware_hash(), 1..160),
    ) {
        let mut world = World::new(terms);
        world.apply(START, &proposal(Actor::System, random::cluster::raise(3)));
        for event in events {
            world.run(event);
            check_ledger(&world.ledger).unwrap();
        }
    }
}

/// Checks the generator: the property tests would prove nothing if the random runs reached only trivial states.
#[test]
fn the_random_commands_reach_every_answer() {
    let mut runner = TestRunner::deterministic();
    let strategy = ([terms(), terms()], prop::collection::vec(event(), 100));
    let mut answers = BTreeMap::new();
    for _ in 0..60 {
        let (terms, events) = strategy.new_tree(&mut runner).unwrap().current();
        let mut world = World::new(terms);
        for event in events {
            world.run(event);
        }
        for (answer, count) in world.answers {
            *answers.entry(answer).or_insert(0) += count;
        }
    }
    for answer in [
        "granted",
        "granted before",
        "previewed refusal",
        "previewed heartbeat",
        "renewed",
        "released",
        "released before",
        "SEAT_LIMIT_REACHED",
        "GHOST_LIMIT_REACHED",
        "HOLDER_LIMIT_REACHED",
        "LICENSE_NOT_FOUND",
        "LICENSE_NOT_STARTED",
        "LICENSE_EXPIRED",
        "LICENSE_SUSPENDED",
        "LICENSE_REVOKED",
        "SESSION_NOT_FOUND",
        "SESSION_EXPIRED",
        "SESSION_REVOKED",
        "SESSION_RELEASED",
        "REQUEST_TOO_LATE",
        "REQUEST_ID_REUSED",
        "CONFLICT",
        "NOT_FOUND",
        "USER_REQUIRED",
        "SEAT_NOT_ASSIGNED",
        "SEATS_ALL_ASSIGNED",
    ] {
        assert!(
            answers.get(answer).is_some_and(|count| *count >= 3),
            "{answer} in {answers:?}"
        );
    }
}

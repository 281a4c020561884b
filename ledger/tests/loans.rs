//! Tests loans among random commands. The test keeps the loans' tokens, as offline machines would, and compares them
//! with the seats that the ledger counts.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{HolderPolicy, PlanTerms};
use ledger::command::{Command, Proposal};
use ledger::id::{FingerprintHash, HolderKey, SessionHash, SessionNo};
use ledger::invariants::check_ledger;
use ledger::loan::Borrow;
use ledger::outcome::{Allowance, Outcome};
use ledger::time::{At, Span};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use crate::random::cluster::raise;
use crate::random::licenses::{LOANS, grant};
use crate::random::{
    Caller, Event, START, Vouched, apply_checked, commands, config, event, lending_catalogue, license_id, proposal,
    terms,
};
use crate::reach;

type Run = ([PlanTerms; 2], Vec<Event>);

fn runs() -> impl Strategy<Value = Run> {
    let event = prop_oneof![7 => commands(&[LOANS]), 24 => event()];
    ([terms(), terms()], prop::collection::vec(event, 1..150))
}

struct World {
    ledger: Ledger,
    caller: Caller,
    /// The tokens of loans that were neither returned nor written off.
    tokens: BTreeMap<SessionNo, Box<Allowance>>,
    /// The commands that were refused because a seat was borrowed.
    refused: BTreeSet<&'static str>,
}

impl World {
    fn after((terms, events): Run) -> Self {
        let mut world = Self {
            ledger: Ledger::new(),
            caller: Caller::new(),
            tokens: BTreeMap::new(),
            refused: BTreeSet::new(),
        };
        for command in lending_catalogue(terms).into_iter().chain([raise(2)]) {
            world.apply(START, &proposal(Actor::System, command));
        }
        for event in events {
            for (at, proposal) in world.caller.proposals(event, &world.ledger) {
                world.apply(at, &proposal);
            }
            check_ledger(&world.ledger).unwrap();
        }
        world
    }

    fn apply(&mut self, at: At, proposal: &Proposal) {
        let applied = apply_checked(&mut self.ledger, at, proposal);
        self.caller.hear(&applied);
        if let Command::EndLoan { session, .. } = &proposal.command {
            self.tokens.remove(session);
        }
        if let (Command::Borrow(_), Outcome::Granted(allowance)) = (&proposal.command, &applied.outcome) {
            self.tokens.insert(allowance.session, allowance.clone());
        } else if format!("{:?}", applied.outcome).contains("the seat is borrowed") {
            self.refused.insert(proposal.command.name());
        }
        for token in self.tokens.values().filter(|token| token.grace_until > at) {
            let mut counted = self.ledger.sessions_of(token.license, None);
            assert!(
                counted.any(|session| session.no == token.session),
                "{token:?} has no seat"
            );
        }
    }
}

proptest! {
    #![proptest_config(config(96))]

    #[test]
    fn every_valid_token_of_a_loan_has_its_seat(run in runs()) {
        World::after(run);
    }
}

#[test]
fn the_random_commands_try_to_end_borrowed_sessions() {
    let mut missing = vec!["heartbeat", "release", "revoke_session"];
    reach::all(&runs(), |run| {
        let refused = World::after(run).refused;
        missing.retain(|command| !refused.contains(command));
        missing.clone()
    });
}

#[test]
fn a_smaller_grant_ends_other_sessions_before_loans() {
    let any = terms().new_tree(&mut TestRunner::deterministic()).unwrap().current();
    let with = |seats| PlanTerms {
        seats,
        overage_max: 0,
        holder: HolderPolicy::Fingerprint,
        ..any.clone()
    };
    let online = Event::Acquire {
        license: 0,
        holder: 1,
        instance: None,
        request: None,
        replaces: None,
        in_time: true,
        vouched: Vouched::Nothing,
    };
    let borrow = Borrow {
        license: license_id(0),
        session: SessionHash::from_bytes([0x80; 32]),
        by_fingerprint: HolderKey::from_bytes([2; 16]),
        by_address: None,
        fingerprint: FingerprintHash::from_bytes([2; 32]),
        client: None,
        until: START.after(Span::from_secs(100)),
    };
    let mut world = World::after(([with(2), with(2)], vec![online]));
    world.apply(START, &proposal(Actor::System, Command::Borrow(Box::new(borrow))));
    assert_eq!(world.ledger.seats_in_use(license_id(0)), 2);
    let smaller = grant(1, [(0, with(1))], START.after(Span::from_secs(1_000)));
    world.apply(START, &proposal(Actor::System, smaller));
    assert_eq!(world.ledger.seats_in_use(license_id(0)), 1);
}

//! Loans among random commands. The test keeps the tokens as machines without a network would, and compares them with
//! the seats that the ledger counts.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod random;

use std::collections::{BTreeMap, BTreeSet};

use licensing::catalogue::{Entitlement, HolderPolicy, PlanTerms};
use licensing::command::{Actor, Command, Entry, Proposal};
use licensing::id::{FingerprintHash, HolderKey, ProductId, SessionHash, SessionNo};
use licensing::invariant::{Before, Step, check_ledger, check_step};
use licensing::ledger::Ledger;
use licensing::loan::{Borrow, DAYS_ENTITLEMENT, SINCE};
use licensing::outcome::{Grant, Outcome};
use licensing::site::{GrantedTerms, InstallGrant, Named};
use licensing::time::{At, Span};
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use random::{
    Caller, Event, LICENSES, PRODUCT, START, Vouched, catalogue, config, event, license_id, plan_code, plan_id,
    proposal, terms,
};

#[derive(Debug, Clone)]
enum Action {
    Borrow {
        license: u8,
        machine: u8,
        request: u8,
        seconds: u64,
    },
    End {
        is_lost: bool,
    },
    Other(Event),
}

type Run = ([PlanTerms; 2], Vec<Action>);

fn runs() -> impl Strategy<Value = Run> {
    let seconds = prop_oneof![8 => 0_u64..200, 1 => 86_399_u64..86_403];
    let borrow = (0..LICENSES, 0_u8..5, 0_u8..30, seconds);
    let action = prop_oneof![
        6 => borrow.prop_map(|(license, machine, request, seconds)| Action::Borrow { license, machine, request, seconds }),
        1 => any::<bool>().prop_map(|is_lost| Action::End { is_lost }),
        24 => event().prop_map(Action::Other),
    ];
    ([terms(), terms()], prop::collection::vec(action, 1..150))
}

struct World {
    ledger: Ledger,
    caller: Caller,
    /// The tokens of loans that were neither returned nor written off.
    tokens: BTreeMap<SessionNo, Box<Grant>>,
    /// The commands that were refused because a seat was borrowed.
    refused: BTreeSet<&'static str>,
}

impl World {
    fn after((terms, actions): Run) -> Self {
        let mut world = Self {
            ledger: Ledger::new(),
            caller: Caller::new(),
            tokens: BTreeMap::new(),
            refused: BTreeSet::new(),
        };
        for mut command in catalogue(terms)
            .into_iter()
            .chain([Command::RaiseClusterVersion { version: SINCE }])
        {
            if let Command::CreateLicense(create) = &mut command {
                create
                    .entitlements
                    .insert(DAYS_ENTITLEMENT.into(), Entitlement::Number(1));
            }
            world.apply(START, proposal(Actor::System, command));
        }
        for action in actions {
            world.act(action);
        }
        check_ledger(&world.ledger).unwrap();
        world
    }

    fn act(&mut self, action: Action) {
        let command = match action {
            Action::Borrow {
                license,
                machine,
                request,
                seconds,
            } => Command::Borrow(Box::new(Borrow {
                license: license_id(license),
                session: SessionHash::from_bytes([0x80 + request; 32]),
                by_fingerprint: HolderKey::from_bytes([machine; 16]),
                by_address: Some(HolderKey::from_bytes([0x60 + machine % 2; 16])),
                fingerprint: FingerprintHash::from_bytes([machine; 32]),
                client: None,
                until: self.caller.now.after(Span::from_secs(seconds)),
            })),
            Action::End { is_lost } => Command::EndLoan {
                session: self.tokens.pop_last().map(|(no, _)| no).unwrap_or_default(),
                written_off: is_lost.then(|| "lost".into()),
            },
            Action::Other(event) => {
                for (at, proposal) in self.caller.proposals(event) {
                    self.apply(at, proposal);
                }
                return;
            }
        };
        self.apply(self.caller.now, proposal(Actor::System, command));
        check_ledger(&self.ledger).unwrap();
    }

    fn apply(&mut self, at: At, proposal: Proposal) {
        let before = &Before::of(&self.ledger);
        let entry = Entry::at(at, vec![proposal]);
        let applied = &self.ledger.apply(&entry).pop().unwrap();
        let (proposal, session_time, after) = (&entry.proposals[0], entry.session_time, &self.ledger);
        check_step(Step {
            before,
            at,
            session_time,
            proposal,
            applied,
            after,
        })
        .unwrap();
        self.caller.hear(applied);
        if let (Command::Borrow(_), Outcome::Granted(grant)) = (&proposal.command, &applied.outcome) {
            self.tokens.insert(grant.session, grant.clone());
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
    let mut runner = TestRunner::deterministic();
    let worlds = (0..60).map(|_| World::after(runs().new_tree(&mut runner).unwrap().current()));
    let refused: BTreeSet<_> = worlds.flat_map(|world| world.refused).collect();
    assert!(
        refused.is_superset(&["heartbeat", "release", "revoke_session"].into()),
        "{refused:?}"
    );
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
    let borrow = Action::Borrow {
        license: 0,
        machine: 2,
        request: 0,
        seconds: 100,
    };
    let mut world = World::after(([with(2), with(2)], vec![Action::Other(online), borrow]));
    assert_eq!(world.ledger.seats_in_use(license_id(0)), 2);
    let licenses = vec![GrantedTerms {
        id: license_id(9),
        product: Named {
            new_id: ProductId::from_bytes([9; 16]),
            code: PRODUCT.into(),
            name: PRODUCT.into(),
        },
        key_prefix: "KEY".into(),
        plan: Named {
            new_id: plan_id(9),
            code: plan_code(0),
            name: plan_code(0),
        },
        terms: with(1),
        ends_at: START.after(Span::from_secs(1_000)),
    }];
    let grant = InstallGrant {
        serial: 1,
        file: "grant".into(),
        licenses,
    };
    world.apply(START, proposal(Actor::System, Command::InstallGrant(grant)));
    assert_eq!(world.ledger.seats_in_use(license_id(0)), 1);
}

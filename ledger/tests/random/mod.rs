//! Generates random runs of clients, operators and passing time on a small catalogue. [`run`] generates every command
//! of the ledger except those of [`meters`]. A test of one subject mixes [`event`] with the [`commands`] that it needs.
//!
//! The recorder of releases compiles this module against a release's crate, so it may use only the public interface.

#![allow(dead_code, unused_imports, reason = "the recorder of released logs uses only a part")]

pub(crate) mod access;
pub(crate) mod activations;
mod caller;
pub(crate) mod cluster;
mod dice;
pub(crate) mod licenses;
pub(crate) mod lists;
pub(crate) mod meters;
mod sales;
pub(crate) mod sharing;
pub(crate) mod site_meters;

use std::ops::Range;
use std::sync::Arc;

use dice::Maker;
pub(crate) use dice::{Dice, Rolls};
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlements, HolderPolicy, OfflineMode, PlanTerms,
};
use ledger::command::{Command, Entry, Proposal};
use ledger::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use ledger::invariants::{Before, Step, check_step};
use ledger::outcome::Applied;
use ledger::time::{At, Span};
use proptest::prelude::*;
use proptest::test_runner::Config;

pub(crate) use caller::Caller;

pub(crate) const START: At = At::from_ms(1_795_341_600_000);
pub(crate) const PLANS: u8 = 2;
pub(crate) const LICENSES: u8 = 3;

/// There are fewer addresses than holders, so that some holders share one.
const ADDRESSES: u8 = 4;

pub(crate) const PRODUCT: &str = "p";

/// How an update changes a license's own number of seats.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Change {
    Stays,
    IsCleared,
    Becomes(u32),
}

/// What a user token has verified about a holder.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Vouched {
    Nothing,
    User,
    Address,
}

/// One event of a run. A session is identified by how recently it was granted, so that most events refer to one that
/// exists.
#[derive(Debug, Clone)]
pub(crate) enum Event {
    Acquire {
        license: u8,
        holder: u8,
        instance: Option<u8>,
        request: Option<u8>,
        replaces: Option<usize>,
        in_time: bool,
        vouched: Vouched,
    },
    /// An acquire from the machine with this hardware hash.
    WithHardwareHash(u8, Box<Event>),
    /// An event whose command has the shape of version 4.
    Listed(lists::Key, Box<Event>),
    Heartbeat(Vec<usize>),
    Release {
        session: usize,
        request: Option<u8>,
    },
    Revoke {
        session: usize,
    },
    Ticks {
        count: u8,
        ms: u64,
    },
    TimePasses {
        ms: u64,
    },
    ChangePlan {
        plan: u8,
        terms: Box<PlanTerms>,
    },
    ChangeLicense {
        license: u8,
        seats: Change,
        plan: Option<u8>,
    },
    Assign {
        license: u8,
        address: u8,
    },
    Unassign {
        license: u8,
        address: u8,
    },
    Suspend(u8),
    Reinstate(u8),
    RevokeLicense(u8),
    Extend {
        license: u8,
        seconds: Option<u64>,
    },
    Again {
        with_other_content: bool,
    },
    /// Any other command.
    Other(Maker, Rolls),
}

/// A cluster's initial commands, and the events that follow.
#[derive(Debug, Clone)]
pub(crate) struct Run {
    pub(crate) start: Vec<Command>,
    pub(crate) events: Vec<Event>,
}

/// A run with every kind of command, from any cluster version.
pub(crate) fn run(events: Range<usize>) -> impl Strategy<Value = Run> {
    lists::upgraded(
        prop_oneof![6 => floating_run(events.clone()), 2 => activations::run(events.clone()), 1 => sharing::run(events)],
    )
}

/// A run whose first licenses have floating seats.
fn floating_run(events: Range<usize>) -> impl Strategy<Value = Run> {
    let event = prop_oneof![
        50 => event_with_hardware_hash(),
        10 => commands(&[licenses::CATALOGUE, licenses::DOCUMENTS]),
        14 => commands(&[licenses::TEMPORARY, licenses::LOANS]),
        1 => commands(&[licenses::GRANTS]),
        4 => commands(&[activations::MACHINES, activations::STAFF]),
        18 => commands(&[access::PEOPLE, access::PROVIDERS, access::TOKENS]),
        7 => commands(&[cluster::CLUSTER]),
    ];
    let events = prop::collection::vec(event, events);
    (1_u32..=3, [terms(), terms()], events).prop_map(|(version, terms, events)| {
        let start = [cluster::found(), cluster::raise(version)].into_iter();
        let start = start.chain(lending_catalogue(terms)).collect();
        Run { start, events }
    })
}

/// One command of these families.
pub(crate) fn commands(families: &[&[Maker]]) -> impl Strategy<Value = Event> + use<> {
    let weighted = |maker: Maker| (0..maker.0).map(move |_| maker);
    let makers: Vec<_> = families.concat().into_iter().flat_map(weighted).collect();
    (prop::sample::select(makers), any::<Rolls>()).prop_map(|(maker, rolls)| Event::Other(maker, rolls))
}

/// Applies a proposal, and checks every invariant of the step.
pub(crate) fn apply_checked(ledger: &mut Ledger, at: At, proposal: &Proposal) -> Applied {
    let (before, entry) = (Before::of(ledger), Entry::at(at, vec![proposal.clone()]));
    let applied = ledger.apply(&entry).remove(0);
    let verdict = check_step(Step {
        before: &before,
        at,
        session_time: entry.session_time,
        proposal,
        applied: &applied,
        after: ledger,
    });
    assert!(verdict.is_ok(), "{verdict:?} after {proposal:?}");
    applied
}

pub(crate) fn terms() -> impl Strategy<Value = PlanTerms> {
    let seats = (1_u32..4, 0_u32..2, prop::option::weighted(0.5, 0_u32..2), 1_u32..4);
    let mode = prop::sample::select(vec![
        OfflineMode::Strict,
        OfflineMode::Lenient,
        OfflineMode::Lenient,
        OfflineMode::Reserved,
    ]);
    let holder = prop_oneof![
        2 => Just(HolderPolicy::Fingerprint),
        2 => Just(HolderPolicy::FingerprintAndInstance),
        1 => Just(HolderPolicy::NamedUser),
    ];
    (seats, 2_u64..30, 0_u64..120, mode, holder).prop_map(|(seats, ttl, grace, offline, holder)| PlanTerms {
        seats: seats.0,
        overage_max: seats.1,
        ttl: Span::from_secs(ttl),
        heartbeat: Span::from_ms(700),
        offline,
        grace: Span::from_secs(grace),
        ghosts_max: seats.2,
        sessions_per_holder_max: seats.3,
        holder,
        entitlements: Entitlements::new(),
    })
}

/// A short duration in milliseconds. Terms are in whole seconds, so these values often hit a deadline exactly, or miss
/// it by a millisecond.
fn moment() -> impl Strategy<Value = u64> {
    let round = prop::sample::select(vec![0, 1, 499, 500, 999, 1_000, 1_001, 1_999, 2_000, 2_001]);
    prop_oneof![3 => round, 1 => 0_u64..3_000]
}

/// Generates the events that the naive model supports: seat calls, passing time, and some changes of licenses.
pub(crate) fn event() -> impl Strategy<Value = Event> {
    let license = 0..LICENSES;
    let session = 0_usize..5;
    let request = || prop::option::weighted(0.3, 0_u8..8);
    let any_license = prop_oneof![40 => 0..LICENSES, 1 => Just(LICENSES)];
    let acquire = (any_license, 0_u8..5, prop::option::weighted(0.4, 0_u8..2), request());
    let vouched = prop_oneof![3 => Just(Vouched::Address), 1 => Just(Vouched::User), 2 => Just(Vouched::Nothing)];
    let acquire = (
        acquire,
        prop::option::weighted(0.2, session.clone()),
        prop::bool::weighted(0.97),
        vouched,
    );
    let assignment = || (0..LICENSES, 0..ADDRESSES);
    let seconds = prop_oneof![4 => Just(None), 3 => (100_u64..1_000).prop_map(Some), 1 => (0_u64..60).prop_map(Some)];
    let seats = prop_oneof![
        2 => Just(Change::Stays),
        1 => Just(Change::IsCleared),
        1 => (0_u32..4).prop_map(Change::Becomes),
    ];
    prop_oneof![
        60 => acquire.prop_map(|((license, holder, instance, request), replaces, in_time, vouched)| {
            Event::Acquire { license, holder, instance, request, replaces, in_time, vouched }
        }),
        40 => prop::collection::vec(session.clone(), 0..4).prop_map(Event::Heartbeat),
        12 => (session.clone(), request()).prop_map(|(session, request)| Event::Release { session, request }),
        3 => session.prop_map(|session| Event::Revoke { session }),
        30 => (1_u8..5, moment()).prop_map(|(count, ms)| Event::Ticks { count, ms }),
        2 => Just(Event::Ticks { count: 30, ms: 2_000 }),
        1 => Just(Event::Ticks { count: 250, ms: 2_500 }),
        12 => prop_oneof![
            20 => moment(),
            3 => 0_u64..100_000,
            1 => 0_u64..200_000_000,
        ].prop_map(|ms| Event::TimePasses { ms }),
        6 => (0..PLANS, terms()).prop_map(|(plan, terms)| Event::ChangePlan { plan, terms: Box::new(terms) }),
        4 => (license.clone(), seats, prop::option::of(0..PLANS))
            .prop_map(|(license, seats, plan)| Event::ChangeLicense { license, seats, plan }),
        12 => assignment().prop_map(|(license, address)| Event::Assign { license, address }),
        4 => assignment().prop_map(|(license, address)| Event::Unassign { license, address }),
        2 => license.clone().prop_map(Event::Suspend),
        8 => license.clone().prop_map(Event::Reinstate),
        1 => Just(Event::RevokeLicense(LICENSES - 1)),
        6 => (license, seconds).prop_map(|(license, seconds)| Event::Extend { license, seconds }),
        10 => prop::bool::weighted(0.2).prop_map(|with_other_content| Event::Again { with_other_content }),
    ]
}

/// Like [`event`], but half of the acquires have a hardware hash. Hardware hashes and hardware ids are combined freely,
/// so there are clones, and machines with several hardware ids.
pub(crate) fn event_with_hardware_hash() -> impl Strategy<Value = Event> {
    (event(), prop::option::of(0_u8..4)).prop_map(|(event, hardware_hash)| match (&event, hardware_hash) {
        (Event::Acquire { .. }, Some(hardware_hash)) => Event::WithHardwareHash(hardware_hash, Box::new(event)),
        _ => event,
    })
}

/// The commands that create the catalogue. Each license starts one second after the one before.
pub(crate) fn catalogue(terms: [PlanTerms; PLANS as usize]) -> Vec<Command> {
    let (product, customer) = (ProductId::from_bytes([1; 16]), customer_id());
    let name: Arc<str> = PRODUCT.into();
    let mut commands = vec![
        Command::CreateProduct(CreateProduct {
            id: product,
            code: name.clone(),
            name: name.clone(),
            key_prefix: "KEY".into(),
            renewal_url: None,
        }),
        Command::CreateCustomer(CreateCustomer {
            id: customer,
            name,
            email: None,
            reference: None,
        }),
    ];
    for (number, terms) in (0..).zip(terms) {
        let (id, code) = (plan_id(number), plan_code(number));
        commands.push(Command::CreatePlan(CreatePlan {
            id,
            product,
            code: code.clone(),
            name: code,
            terms,
        }));
    }
    for number in 0..LICENSES {
        commands.push(Command::CreateLicense(CreateLicense {
            id: license_id(number),
            plan: plan_id(number % PLANS),
            customer,
            key: SecretHash::from_bytes([number; 32]),
            key_hint: "HINT".into(),
            seats: None,
            starts_at: Some(license_start(number)),
            expires_at: None,
            entitlements: Entitlements::new(),
        }));
    }
    commands
}

/// Like [`catalogue`], with licenses that allow borrowing.
pub(crate) fn lending_catalogue(terms: [PlanTerms; PLANS as usize]) -> Vec<Command> {
    let mut commands = catalogue(terms);
    for command in &mut commands {
        if let Command::CreateLicense(create) = command {
            create.entitlements = licenses::borrowing();
        }
    }
    commands
}

fn email(address: u8) -> Arc<str> {
    format!("user{address}@example.com").into()
}

pub(crate) fn proposal(actor: Actor, command: Command) -> Proposal {
    Proposal {
        actor,
        request: None,
        not_after: None,
        command,
    }
}

pub(crate) const fn license_id(number: u8) -> LicenseId {
    LicenseId::from_bytes([number; 16])
}

pub(crate) const fn plan_id(number: u8) -> PlanId {
    PlanId::from_bytes([number; 16])
}

pub(crate) fn customer_id() -> CustomerId {
    CustomerId::from_bytes([1; 16])
}

pub(crate) fn plan_code(number: u8) -> Arc<str> {
    format!("plan{number}").into()
}

pub(crate) fn license_start(number: u8) -> At {
    START.after(Span::from_secs(u64::from(number)))
}

/// The proptest configuration. `cases` is enough to find frequent bugs; set `PROPTEST_CASES` for more.
pub(crate) fn config(cases: u32) -> Config {
    let asked = std::env::var("PROPTEST_CASES").ok().and_then(|text| text.parse().ok());
    Config {
        cases: asked.unwrap_or(cases),
        failure_persistence: None,
        ..Config::default()
    }
}

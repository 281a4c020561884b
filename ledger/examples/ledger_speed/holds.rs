//! Measures how long the commands of one customer can block the ledger, under the rules of version 3 and of the newest
//! version.

use std::sync::Arc;
use std::time::{Duration, Instant};

use ledger::catalogue::{
    CreateLicense, CreatePlan, OldKey, PlanSetting, PutPlan, ReplaceKey, SetPlanUnits, UpdatePlan,
};
use ledger::command::Command;
use ledger::id::{HoldId, LicenseId, PlanId, SecretHash};
use ledger::meter::{ChangeMeter, Meter, MeterChange, OpenHold, Period, Report, Spend, Spender};
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, Detail};
use ledger::sharing::{Counting, Counts, Unit, UnitTerms};
use ledger::version::ClusterVersion;
use ledger::write::Write;

use super::{World, scattered};

const JOBS: u32 = 2_000;
const SESSIONS: u64 = 40_000;

/// The measured durations of a series of commands.
#[derive(Default)]
struct Times(Vec<Duration>);

impl Times {
    fn apply(&mut self, world: &mut World, command: Command) -> Outcome {
        let clock = Instant::now();
        let outcome = world.apply(command);
        self.0.push(clock.elapsed());
        outcome
    }

    fn catch_up(mut self, world: &mut World) -> Self {
        while world.ledger.is_behind() {
            self.apply(world, Command::Tick);
        }
        self
    }
}

type Case = fn(ClusterVersion) -> Times;

pub(super) fn measure() {
    println!("{:>48}{:>24}{:>24}", "", "longest command, ms", "all commands, ms");
    println!(
        "{:>48}{:>12}{:>12}{:>12}{:>12}",
        "cluster version", 3, "newest", 3, "newest"
    );
    let cases: [(&str, Case); 6] = [
        ("2,000 jobs on 2,000 hosts take 2,000 freed cores", |at| {
            drain(at, 1, 2_000)
        }),
        ("the same on 8 hosts", |at| drain(at, 1, 8)),
        ("a full queue of jobs with 16 units", |at| drain(at, 16, 2_000)),
        ("a key with 40,000 sessions is replaced", replace_key),
        ("an acquire finds 40,000 sessions expired", expire),
        ("a spend passes 2,000 holds and 1,000 top-ups", spend),
    ];
    for (what, run) in cases {
        let times = [ClusterVersion::V3, ClusterVersion::NEWEST].map(|version| run(version).0);
        let longest = times
            .iter()
            .map(|times| times.iter().max().copied().unwrap_or_default());
        let columns = longest.chain(times.iter().map(|times| times.iter().sum()));
        let columns: Vec<_> = columns
            .map(|time| format!("{:>10}.{}", time.as_millis(), time.subsec_micros() / 100 % 10))
            .collect();
        println!("{what:>48}{}", columns.concat());
    }
}

pub(super) fn license() -> LicenseId {
    LicenseId::from_bytes(scattered(1))
}

/// A ledger with one large license.
pub(super) fn sell(version: ClusterVersion, units: &Counts) -> World {
    let mut world = World::at(version);
    let (mut like, plan) = (
        world.ledger.plans(None).next().unwrap().clone(),
        PlanId::from_bytes([4; 16]),
    );
    (like.terms.seats, like.terms.sessions_per_holder_max) = (1_000_000, 10_000);
    let (amount, counting) = (JOBS, Counting::Sum);
    world.apply(Command::SetPlanUnits(Box::new(SetPlanUnits {
        plan: Write::Create(CreatePlan {
            id: plan,
            product: like.product,
            code: "large".into(),
            name: like.name,
            terms: like.terms,
        }),
        units: UnitTerms {
            units: units
                .keys()
                .map(|name| (name.clone(), Unit { amount, counting }))
                .collect(),
            ..UnitTerms::default()
        },
    })));
    let customer = world.ledger.customers(None).next().unwrap().id;
    world.apply(Command::CreateLicense(CreateLicense {
        id: license(),
        plan,
        customer,
        key: SecretHash::from_bytes([1; 32]),
        key_hint: "7K3M9".into(),
        seats: None,
        starts_at: None,
        expires_at: None,
        entitlements: [].into(),
    }));
    world.ledger.take_changes();
    world
}

fn drain(version: ClusterVersion, units: u8, hosts: u64) -> Times {
    let each = |count| -> Counts { (0..units).map(|unit| (format!("unit-{unit}").into(), count)).collect() };
    let mut world = sell(version, &each(1));
    let job = |world: &World, host, round, count| {
        Acquirer::Machine(world.ask(host, round, license())).with(vec![Detail::Use(each(count)), Detail::MayWait])
    };
    let Outcome::Granted(large) = world.apply(job(&world, hosts, 0, JOBS)) else {
        panic!("all is free")
    };
    let jobs: Vec<_> = (0..JOBS.into()).map(|n| job(&world, n % hosts, n, 1)).collect();
    let waits = |job: &Command| matches!(world.apply(job.clone()), Outcome::Queued(_));
    let (jobs, mut times): (Vec<_>, _) = (jobs.into_iter().filter(waits).collect(), Times::default());
    times.apply(&mut world, Command::Release { session: large.session });
    for job in jobs {
        assert!(matches!(times.apply(&mut world, job), Outcome::Granted(_)));
    }
    times
}

fn with_sessions(version: ClusterVersion) -> World {
    let mut world = sell(version, &Counts::new());
    for n in 0..SESSIONS {
        assert!(matches!(
            world.apply(Command::Acquire(world.ask(n, 1, license()))),
            Outcome::Granted(_)
        ));
    }
    world.ledger.take_changes();
    world
}

fn replace_key(version: ClusterVersion) -> Times {
    let (mut world, mut times) = (with_sessions(version), Times::default());
    let replace = ReplaceKey {
        license: license(),
        if_version: None,
        key: SecretHash::from_bytes([7; 32]),
        key_hint: "7K3M9".into(),
        old: OldKey::EndsWithSessions,
    };
    times.apply(&mut world, Command::ReplaceKey(replace));
    times.catch_up(&mut world)
}

fn expire(version: ClusterVersion) -> Times {
    let (mut world, mut times) = (with_sessions(version), Times::default());
    for _ in 0..200 {
        world.at += 2_000;
        world.apply(Command::Heartbeat { sessions: Vec::new() });
    }
    let acquire = Command::Acquire(world.ask(SESSIONS, 1, license()));
    times.apply(&mut world, acquire);
    times.catch_up(&mut world)
}

/// Idle holds have the whole allowance, so each top-up that the spend takes is exchanged with two of them.
fn spend(version: ClusterVersion) -> Times {
    let (mut world, mut times) = (sell(version, &Counts::new()), Times::default());
    if version == ClusterVersion::V3 {
        return times;
    }
    let (license, meter) = (license(), Arc::<str>::from("pages"));
    let pages = Meter {
        allowance: Some(JOBS.into()),
        ..Meter::unlimited(Period::Month)
    };
    let id = world.ledger.license(license).unwrap().plan;
    let plan = Write::Update(UpdatePlan {
        id,
        if_version: None,
        name: None,
        terms: None,
    });
    let settings = vec![PlanSetting::Meters([(meter.clone(), pages)].into())];
    world.apply(PutPlan { plan, settings }.into());
    let Outcome::Granted(seat) = world.apply(Command::Acquire(world.ask(1, 1, license))) else {
        panic!("all is free")
    };
    let spender = Spender::Session(seat.session);
    for n in 0..JOBS {
        let hold = HoldId::of(&n.to_be_bytes());
        world.apply(Command::OpenHold(Box::new(OpenHold {
            license,
            spender,
            meter: meter.clone(),
            hold,
            repairs: false,
        })));
        world.apply(Command::Report(Report {
            hold,
            sequence: 1,
            total: 0,
            not_counted: 0,
            ceiling: 1,
            ahead: 0,
            offline: false,
            end: None,
        }));
        let change = MeterChange::TopUp {
            amount: 2,
            reference: (n / 2).to_string().into(),
            until: None,
        };
        world.apply(Command::ChangeMeter(Box::new(ChangeMeter {
            license,
            meter: meter.clone(),
            change,
        })));
    }
    let spend = Spend {
        license,
        spender,
        meter,
        amount: JOBS.into(),
    };
    let outcome = times.apply(&mut world, Command::Spend(Box::new(spend)));
    assert!(matches!(outcome, Outcome::Metered(it) if it.balance.of_top_ups == 0));
    times
}

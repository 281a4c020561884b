//! What was sold: whole lives of a license beside a naive model, the adoption of older licenses, and scenarios.

mod adoption;
mod free;
mod lives;
mod model;
mod scenarios;

use std::sync::LazyLock;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::catalogue::{CreateLicense, Dates, License, PlanSetting, PutLicense, PutPlan, UpdatePlan};
use ledger::command::{Command, Entry};
use ledger::id::{LicenseId, SecretHash};
use ledger::meter::{Balance, Meter, Period, Spend, Spender};
use ledger::outcome::Outcome;
use ledger::sale::{PaidFor, Payment, Sale, Seller, StateLicense, Statement, Statements};
use ledger::seat::Acquire;
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;

use crate::random::{customer_id, license_id, plan_id};
use crate::world::{ADMIN, World, ask, terms};

const ID: LicenseId = license_id(5);
const METERS: [(&str, Period); 4] = [
    ("month", Period::Month),
    ("year", Period::Year),
    ("never", Period::Never),
    ("day", Period::Day),
];

/// The start of each month from January 2026. The tests have a calendar of their own.
static MONTHS: LazyLock<Vec<At>> = LazyLock::new(|| {
    let lengths = |year: u64| {
        [
            31,
            28 + u64::from(year.is_multiple_of(4) && year != 2100),
            31,
            30,
            31,
            30,
            31,
            31,
            30,
            31,
            30,
            31,
        ]
    };
    let step = |start: &mut At, length| Some(std::mem::replace(start, start.after(days(length))));
    (2026..2200)
        .flat_map(lengths)
        .scan(At::from_ms(1_767_225_600_000), step)
        .collect()
});

const fn days(count: u64) -> Span {
    Span::from_days(count)
}

/// A day of 2027. Month 13 is the next January.
fn date(month: usize, day: u64) -> At {
    MONTHS[11 + month].after(days(day - 1))
}

/// The same day and time `count` months later, or the last day of that month.
fn add_months(at: At, count: usize) -> At {
    let month = MONTHS.partition_point(|start| *start <= at) - 1;
    let mut later = MONTHS[month + count].after(at.since(MONTHS[month]));
    while later >= MONTHS[month + count + 1] {
        later = At::from_ms(later.ms() - days(1).ms());
    }
    later
}

/// A payment for one month or year, for a week, or for a trial of ten days.
fn payment(paid_for: PaidFor, from: At) -> Payment {
    let until = match paid_for {
        PaidFor::Months => add_months(from, 1),
        PaidFor::Years => add_months(from, 12),
        PaidFor::Date => from.after(days(7)),
        PaidFor::Trial => from.after(days(10)),
    };
    Payment { paid_for, from, until }
}

/// A sale of two seats. A subscription renews, and has 15 days of grace.
fn sale(seller: Seller, paid_until: At) -> Sale {
    let renews = seller == Seller::Subscription;
    Sale {
        seller,
        plan: plan_id(0),
        seats: Some(2),
        updates_until: At::MAX,
        paid_until,
        grace_until: paid_until.after(days(if renews { 15 } else { 0 })),
        renews,
        is_returned: false,
    }
}

/// Fails in the words of the ledger's own checkers.
#[track_caller]
fn require(invariant: &str, holds: bool) {
    assert!(holds, "invariant: {invariant:?}");
}

/// What people can read of the license.
fn shown(ledger: &Ledger) -> (License, Dates, [Option<Balance>; 4]) {
    let balances = METERS.map(|(name, _)| ledger.balance(ID, &name.into()));
    (ledger.license(ID).unwrap().clone(), ledger.dates(ID), balances)
}

/// One license that staff or an import have made on 10 January 2027. Its two plans have a meter for each kind of period.
struct Life(World);

impl Life {
    fn new(version: ClusterVersion, expires_at: Option<At>, dates: Dates) -> Self {
        let mut life = Self(World::at_version(version, terms(3), &[]));
        life.go_to(date(1, 10));
        life.set_meters(&METERS);
        let create = CreateLicense {
            id: ID,
            plan: plan_id(0),
            customer: customer_id(),
            key: SecretHash::from_bytes([5; 32]),
            key_hint: "HINT".into(),
            seats: Some(2),
            starts_at: None,
            expires_at,
            entitlements: [].into(),
        };
        life.0
            .apply(PutLicense::with_dates(Write::Create(create), dates).into());
        life
    }

    /// The second plan has twice the allowances of the first.
    fn set_meters(&mut self, meters: &[(&str, Period)]) {
        for (id, allowance) in [(plan_id(0), Some(1_000)), (plan_id(1), Some(2_000))] {
            let meter = |&(name, period): &(&str, _)| {
                (
                    name.into(),
                    Meter {
                        allowance,
                        ..Meter::unlimited(period)
                    },
                )
            };
            let settings = vec![PlanSetting::Meters(meters.iter().map(meter).collect())];
            let (if_version, name, terms) = (None, None, None);
            let plan = Write::Update(UpdatePlan {
                id,
                if_version,
                name,
                terms,
            });
            self.0.apply(PutPlan { plan, settings }.into());
        }
    }

    fn go_to(&mut self, at: At) {
        self.0.at = self.0.at.max(at);
        self.0.ledger.apply(&Entry::at(self.0.at, Vec::new()));
        self.0.catch_up();
        self.0.ledger.take_changes();
    }

    fn license(&self) -> &License {
        self.0.ledger.license(ID).unwrap()
    }

    fn statements(&self) -> Statements {
        self.0.ledger.statements(self.license())
    }

    /// Applies a command with every checker of a step, and returns whether it was accepted.
    fn run(&mut self, actor: Actor, command: Command) -> bool {
        let preview = self.0.ledger.after_change(actor, ID, &command);
        self.0.is_checked = true;
        let result = match self.0.apply_as(actor, command) {
            Outcome::Rejected(rejection) => Err(rejection),
            _ => Ok(shown(&self.0.ledger)),
        };
        self.0.is_checked = false;
        require("PreviewEqualsResult", preview.map(|copy| shown(&copy)) == result);
        result.is_ok()
    }

    fn by_staff(&mut self, statement: Statement) -> bool {
        self.run(ADMIN, StateLicense::new(ID, None, vec![statement]).into())
    }

    fn by_seller(&mut self, statements: &[Statement]) {
        assert!(self.run(Actor::System, StateLicense::new(ID, None, statements.to_vec()).into()));
    }

    /// Takes a seat, and spends one from each meter. Returns whether the license works.
    fn work(&mut self) -> bool {
        let (license, request) = (ID, self.0.ledger.seq().get());
        let Outcome::Granted(seat) = self.0.apply(Command::Acquire(Acquire {
            license,
            ..ask(1, request)
        })) else {
            return false;
        };
        for (meter, _) in METERS {
            let (spender, meter, amount) = (Spender::Session(seat.session), meter.into(), 1);
            self.0.apply(Command::Spend(Box::new(Spend {
                license,
                spender,
                meter,
                amount,
            })));
        }
        self.0.apply(Command::Release { session: seat.session });
        true
    }

    /// The use and the next reset of a meter.
    fn meter(&self, name: &str) -> (u64, Option<At>) {
        let balance = self.0.ledger.balance(ID, &name.into()).unwrap();
        (balance.used, balance.until)
    }
}

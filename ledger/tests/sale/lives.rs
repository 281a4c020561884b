//! Whole lives of a license, with every writer, beside the naive model. `PROPTEST_CASES=10000` draws that many.

use ledger::catalogue::{CreateCustomer, Dates, Term};
use ledger::command::Command;
use ledger::id::CustomerId;
use ledger::invariants::check_ledger;
use ledger::sale::PaidFor::{Date, Months, Trial, Years};
use ledger::sale::{Cause, Payment, Sale, Seller, Statement};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};

use super::model::Model;
use super::{ID, Life, METERS, add_months, date, days, payment, require, sale};
use crate::random::{Dice, Rolls, config, plan_id};
use crate::world::ADMIN;

/// Consecutive payments for whole months or years, as one meter sees them.
#[derive(Clone, Copy)]
struct Paid {
    since: At,
    last: Payment,
    /// The allowances that were touched in the paid time.
    touched: usize,
}

struct Both {
    life: Life,
    model: Model,
    /// For the monthly and the yearly meter.
    paid: [Option<Paid>; 2],
    /// What the seller has stated last.
    stated: Vec<Statement>,
}

impl Both {
    /// A license of staff or an import, with or without an end, or a key of a batch with a term from first use.
    fn new(origin: u16) -> Self {
        let end = [None, None, Some(date(1, 24)), Some(date(2, 12)), Some(date(13, 10))][usize::from(origin % 5)];
        let (length, started_at) = (days(45), None);
        let term = origin.is_multiple_of(5).then_some(Term { length, started_at });
        let (updates_until, late) = (Some(date(6, 1)), Span::default());
        let life = Life::new(
            ClusterVersion::NEWEST,
            end,
            Dates {
                updates_until,
                late,
                term,
            },
        );
        let sale = Sale {
            updates_until: date(6, 1),
            ..sale(Seller::Staff, end.unwrap_or(At::MAX))
        };
        let model = Model::new(life.0.at, sale, term.map(|it| it.length));
        let (paid, stated) = ([None; 2], Vec::new());
        Self {
            life,
            model,
            paid,
            stated,
        }
    }

    fn go_to(&mut self, at: At) {
        self.life.go_to(at);
        self.model.go_to(self.life.0.at);
        // A seller that repeats itself changes nothing, however much later.
        let repeated = self.life.0.ledger.statements_after(ID, &self.stated);
        assert_eq!(repeated, Ok(self.life.statements()), "RepeatedStatement");
        self.work();
    }

    /// Uses the license, and checks the invariants of a life.
    fn work(&mut self) {
        let (works, now) = (self.life.work(), self.model.now);
        if works {
            self.model.work();
        }
        let facts = &self.model.facts;
        require(
            "PaidTimeWorks",
            works || now >= facts.paid_until() || !facts.causes().is_empty(),
        );
        require("NothingWorksBeyond", !works || now < facts.works_until());
        for (kind, months) in [1, 12].into_iter().enumerate() {
            let is_paid = |it: &&mut Paid| works && (it.since..it.last.until).contains(&now);
            let Some(paid) = self.paid[kind].as_mut().filter(is_paid) else {
                continue;
            };
            paid.touched += usize::from(paid.touched == 0 || self.life.meter(METERS[kind].0).0 == 1);
            let begun = (1..1_000).find(|count| add_months(paid.since, count * months) > now);
            require("OneAllowanceForEachPaidPeriod", paid.touched <= begun.unwrap() + 1);
        }
    }

    fn compare(&self) {
        let (facts, ledger, license, now) = (
            &self.model.facts,
            &self.life.0.ledger,
            self.life.license(),
            self.model.now,
        );
        assert_eq!(ledger.suspended_for(license), facts.causes());
        assert_eq!(
            ledger.usable_until(license).unwrap_or(At::MAX).max(now),
            facts.works_until().max(now)
        );
        assert_eq!(license.expires_at.unwrap_or(At::MAX).max(now), facts.end().max(now));
        let updates_until = ledger.dates(ID).updates_until.unwrap();
        assert_eq!((license.plan, license.seats.unwrap(), updates_until), facts.values());
        let meters = [0, 1, 2].map(|kind| self.life.meter(METERS[kind].0));
        assert_eq!(
            meters,
            [0, 1, 2].map(|kind| self.model.meter(kind)),
            "at {now:?}: {:?}",
            self.model
        );
    }

    /// Counts a payment as consecutive if it renews the last one, or changes its interval within the paid time. At the
    /// end of that time, another interval begins a year of its own.
    fn count(&mut self, last: Payment) {
        for (kind, paid) in self.paid.iter_mut().enumerate() {
            let continues = |it: &Paid| {
                let renews = last.from == it.last.until && (kind == 0 || last.paid_for == it.last.paid_for);
                renews || (it.last.from..it.last.until).contains(&last.from)
            };
            let (since, touched) = paid
                .filter(continues)
                .map_or((last.from, 0), |it| (it.since, it.touched));
            *paid = matches!(last.paid_for, Months | Years).then_some(Paid { since, last, touched });
        }
    }

    fn by_seller(&mut self, statements: Vec<Statement>) {
        let before = (self.life.statements(), self.model.facts.is_bought());
        self.life.by_seller(&statements);
        if self.life.statements() != before.0 {
            self.model.earlier = None;
        }
        for statement in &statements {
            self.model.take(statement);
            match *statement {
                Statement::Payment(paid) => {
                    self.paid = self.paid.map(|it| it.filter(|_| before.1));
                    self.count(paid);
                }
                Statement::Sale(sale) | Statement::NewSale(sale) => {
                    self.paid = self.paid.map(|it| it.filter(|it| it.last.until <= sale.paid_until));
                }
                _ => {}
            }
        }
        self.stated = statements;
    }

    fn by_staff(&mut self, statement: Statement) {
        let (earlier, now) = (self.model.facts.clone(), self.model.now);
        let is_accepted = self.model.take(&statement);
        match statement {
            Statement::Extend { until, by } if is_accepted && earlier.sale().seller == Seller::Staff => {
                self.count(Payment {
                    paid_for: by,
                    from: earlier.end().max(now),
                    until,
                });
            }
            Statement::End(_) | Statement::NewPeriod => self.paid = [None; 2],
            // An upgrade, an import and a batch are events. Their writers state them once.
            Statement::Plan(_) => self.stated.retain(|it| !matches!(it, Statement::UpgradedFrom(_))),
            Statement::Reinstate { .. } => self
                .stated
                .retain(|it| !matches!(it, Statement::Suspended(Cause::Import | Cause::Batch, _))),
            _ => {}
        }
        assert_eq!(self.life.by_staff(statement), is_accepted);
        if is_accepted {
            self.model.earlier = Some(earlier);
        }
    }

    fn undo(&mut self) {
        let (license, if_version, is_undone) = (ID, None, self.model.undo());
        assert_eq!(
            self.life.run(ADMIN, Command::UndoChange { license, if_version }),
            is_undone
        );
        self.paid = self.paid.map(|it| it.filter(|_| !is_undone));
    }

    fn move_to_new_customer(&mut self, customer: CustomerId) {
        let (id, name, email, reference) = (customer, "Buyer".into(), None, None);
        self.life.0.apply(Command::CreateCustomer(CreateCustomer {
            id,
            name,
            email,
            reference,
        }));
        let (license, if_version) = (ID, self.life.license().version);
        self.life.0.apply(Command::MoveLicense {
            license,
            if_version,
            customer,
        });
        self.model.earlier = None;
    }
}

/// What a subscription, a one-time payment or another shop states next.
fn of_seller(dice: &mut Dice<'_>, model: &Model) -> Vec<Statement> {
    let (facts, now) = (&model.facts, model.now);
    let (old, last) = (facts.sale(), facts.payments.last());
    let paid_for = [Months, Months, Months, Years, Years, Date, Trial][usize::from(dice.byte(7))];
    let with_time = |seller, paid_until| {
        let Sale {
            grace_until,
            renews,
            is_returned,
            ..
        } = sale(seller, paid_until);
        Sale {
            seller,
            paid_until,
            grace_until,
            renews,
            is_returned,
            ..old
        }
    };
    let pay = |paid: Payment| {
        vec![
            Statement::Payment(paid),
            Statement::Sale(with_time(old.seller, paid.until)),
        ]
    };
    let restate = |sale| vec![Statement::Sale(sale)];
    let is_due = old.paid_until < now.after(days(400)) && now < old.paid_until.after(days(20));
    match (
        dice.byte(16),
        last.filter(|_| old.seller != Seller::Staff && !old.is_returned),
    ) {
        // An early renewal by a subscription. Its first payment is only announced.
        (0, _)
            if is_due
                && now < old.paid_until
                && !old.renews
                && paid_for != Trial
                && last.is_none_or(|it| it.paid_for != Trial) =>
        {
            vec![
                Statement::Payment(payment(paid_for, old.paid_until)),
                Statement::NewSale(with_time(Seller::Subscription, old.paid_until)),
            ]
        }
        (0..4, Some(last)) if last.from >= now => restate(old),
        (0 | 1, _) | (_, None) => {
            let seller = [Seller::Subscription, Seller::OneTime, Seller::Shop][usize::from(dice.byte(3))];
            let paid = payment(paid_for, At::from_ms(now.ms() - 600_000 * u64::from(dice.byte(2))));
            vec![
                Statement::Payment(paid),
                Statement::NewSale(with_time(seller, paid.until)),
            ]
        }
        // A change of the interval, or a payment after a pause.
        (2 | 3, _) => pay(payment(paid_for, now)),
        // A cancellation, and a refund or a lost dispute.
        (4, _) => restate(Sale {
            grace_until: old.paid_until,
            renews: false,
            ..old
        }),
        (5, _) => restate(Sale {
            is_returned: true,
            ..Sale {
                seller: old.seller,
                ..with_time(Seller::Shop, old.paid_until.min(now))
            }
        }),
        (6, _) => restate(Sale {
            plan: plan_id(dice.byte(2)),
            seats: Some(1 + u32::from(dice.byte(4))),
            updates_until: old.updates_until.after(days(100 * u64::from(dice.byte(2)))),
            ..old
        }),
        // A renewal. A subscription is paid on the day or, after a failed card, later.
        (_, Some(last)) if is_due && (old.seller != Seller::Subscription || old.paid_until <= now) => pay(payment(
            if last.paid_for == Trial || dice.one_in(6) {
                paid_for
            } else {
                last.paid_for
            },
            old.paid_until,
        )),
        _ => restate(old),
    }
}

/// A further purchase, or a suspension by billing, a batch or an import.
fn beside_the_sale(dice: &mut Dice<'_>, model: &Model) -> Vec<Statement> {
    let mut more = model.facts.more.unwrap_or_default();
    match dice.byte(8) {
        0 => more.seats += 1,
        1 => more.updates = days(365 + more.updates.ms() / days(1).ms()),
        2 => {
            more.plan = Some(plan_id(1));
            return vec![Statement::Purchases(more), Statement::UpgradedFrom(plan_id(0))];
        }
        3 | 4 => return vec![Statement::Suspended(Cause::ALL[1 + usize::from(dice.byte(4))], true)],
        _ => {
            return [Cause::Paused, Cause::Disputed].map(|it| Statement::Suspended(it, false))
                [usize::from(dice.byte(2))..]
                .into();
        }
    }
    vec![Statement::Purchases(more)]
}

fn of_staff(dice: &mut Dice<'_>, model: &Model) -> Statement {
    let (now, end) = (model.now, model.facts.end().max(model.now));
    match dice.byte(14) {
        0..4 => {
            let by = [Months, Months, Years, Date][usize::from(dice.byte(4))];
            let from = if end < now.after(days(800)) { end } else { now };
            Statement::Extend {
                until: payment(by, from).until,
                by,
            }
        }
        4 => Statement::End((!dice.one_in(6)).then(|| now.after(days(1 + u64::from(dice.byte(70)))))),
        5 => Statement::Plan(plan_id(dice.byte(2))),
        6 => Statement::Seats(Some(1 + u32::from(dice.byte(6)))),
        7 => Statement::UpdatesUntil(Some(now.after(days(dice.below(700).into())))),
        8 => Statement::Suspend("unpaid".into()),
        9 => Statement::NewPeriod,
        10 if model.facts.sale().seller == Seller::Staff => Statement::Late(days(7 * u64::from(dice.byte(3)))),
        _ => Statement::Reinstate { all: dice.one_in(2) },
    }
}

fn live(origin: u16, steps: &[Rolls], check: fn(&Both)) {
    let (mut both, ledger) = (Both::new(origin), ledger::Ledger::new());
    for (number, rolls) in (10..).zip(steps) {
        let (now, paid_until) = (both.model.now, both.model.facts.sale().paid_until);
        let dice = &mut Dice {
            ledger: &ledger,
            now,
            rolls: rolls.iter(),
        };
        let hours = |count: u16| Span::from_secs(3_600 * u64::from(count));
        both.go_to(match dice.byte(16) {
            0..4 if paid_until < now.after(days(400)) => {
                paid_until.after(hours(36 * dice.below(3))).max(now.after(hours(1)))
            }
            0..8 => now.after(hours(1 + dice.below(72))),
            8..15 => now.after(days(1 + u64::from(dice.byte(25)))),
            _ => now.after(days(30 + u64::from(dice.below(400)))),
        });
        check(&both);
        match dice.byte(20) {
            // The first years of some licenses are only those of staff.
            0..9 if number > 10 + origin % 3 * 8 => both.by_seller(of_seller(dice, &both.model)),
            9..12 => both.by_seller(beside_the_sale(dice, &both.model)),
            12 => both.undo(),
            13 => both.move_to_new_customer(CustomerId::from_bytes([number.to_le_bytes()[0]; 16])),
            _ => both.by_staff(of_staff(dice, &both.model)),
        }
        both.go_to(both.model.now);
        check(&both);
    }
    let checked = check_ledger(&both.life.0.ledger);
    assert!(checked.is_ok(), "{checked:?}");
}

pub(super) fn seeded(cases: u32) -> Config {
    let rng_seed = RngSeed::Fixed(67);
    Config {
        rng_seed,
        ..config(cases)
    }
}

proptest! {
    #![proptest_config(seeded(100))]

    #[test]
    fn a_license_lives_as_in_the_model(origin in 0_u16..15, steps in prop::collection::vec(any::<Rolls>(), 1..60)) {
        live(origin, &steps, Both::compare);
    }

    /// The comparison would fail first, and hide whether the checkers find a bug.
    #[test]
    fn the_invariants_hold_in_a_whole_life(origin in 0_u16..15, steps in prop::collection::vec(any::<Rolls>(), 60)) {
        live(origin, &steps, |_| {});
    }
}

//! Licenses that cluster version 5 has written read the same after the raise, and after their adoption.

use ledger::actor::Actor;
use ledger::catalogue::{Dates, LicenseSetting, PutLicense, Term, UpdateLicense};
use ledger::command::Command;
use ledger::invariants::check_ledger;
use ledger::sale::PaidFor::{Months, Years};
use ledger::sale::{Adoption, Cause, Purchases, Sale, Seller, Statement};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;
use proptest::prelude::*;

use super::lives::seeded;
use super::{ID, Life, date, days, payment, sale, shown};
use crate::random::{Dice, Rolls, cluster, plan_id};

fn of_version_5(dice: &mut Dice<'_>, life: &Life) -> Command {
    let (license, now, row) = (ID, life.0.at, life.license());
    let end = row.expires_at.unwrap_or(now).max(now);
    let (unchanged, paid_for) = (
        UpdateLicense::unchanged(ID, None),
        [Months, Years][usize::from(dice.byte(2))],
    );
    let set = |setting| {
        PutLicense {
            license: Write::Update(unchanged.clone()),
            settings: vec![setting],
        }
        .into()
    };
    let cause = Cause::ALL[usize::from(dice.byte(5))];
    match dice.byte(12) {
        0 => set(LicenseSetting::PeriodsFrom(Some(now))),
        1 => set(LicenseSetting::NextPeriodsFrom(dice.maybe(|_| end))),
        2 => set(LicenseSetting::Dates(Dates {
            updates_until: dice.maybe(|_| now.after(days(200))),
            late: days(7 * u64::from(dice.byte(2))),
            term: None,
        })),
        3..6 => Command::RenewLicense {
            license,
            if_version: row.version,
            expires_at: payment(paid_for, end).until,
        },
        6 | 7 => Command::ExtendLicense {
            license,
            expires_at: Some(now.after(days(1 + u64::from(dice.byte(50))))),
        },
        8 if cause == Cause::Staff => Command::SuspendLicense {
            license,
            reason: "unpaid".into(),
        },
        8 => Command::SuspendLicense {
            license,
            reason: cause.reason().into(),
        },
        9 => Command::ReinstateLicense { license },
        _ => Command::UpdateLicense(UpdateLicense {
            plan: Some(plan_id(dice.byte(2))),
            seats: Some(dice.maybe(|dice| 1 + u32::from(dice.byte(5)))),
            ..unchanged
        }),
    }
}

/// A writer's record. Staff may have changed any value of the license since.
fn record(dice: &mut Dice<'_>, life: &Life) -> Adoption {
    let seller = [Seller::Subscription, Seller::OneTime, Seller::Shop, Seller::Staff][usize::from(dice.byte(4))];
    let paid = payment(Months, At::from_ms(life.0.at.ms() - days(dice.byte(60).into()).ms()));
    let sale = Sale {
        seats: dice.maybe(|_| 2),
        updates_until: dice.maybe(|_| date(9, 1)).unwrap_or(At::MAX),
        ..sale(
            seller,
            life.license()
                .expires_at
                .filter(|_| dice.one_in(2))
                .unwrap_or(paid.until),
        )
    };
    Adoption {
        sale,
        purchases: dice.maybe(|dice| Purchases {
            seats: dice.byte(2).into(),
            updates: days(365),
            ..Purchases::default()
        }),
        payment: Some(paid),
        bought_at: Some(paid.from),
        updates_given: dice.maybe(|_| date(11, 1)),
        suspended: dice.maybe(|_| Cause::Paused),
    }
}

fn adopt(has_term: bool, steps: &[Rolls]) {
    let (length, started_at) = (days(45), None);
    let dates = Dates {
        term: has_term.then_some(Term { length, started_at }),
        ..Dates::default()
    };
    let (mut life, ledger) = (Life::new(ClusterVersion::V5, None, dates), ledger::Ledger::new());
    let dice = |rolls| Dice {
        ledger: &ledger,
        now: At::default(),
        rolls: <[u16]>::iter(rolls),
    };
    for rolls in &steps[1..] {
        let dice = &mut dice(rolls);
        life.0.apply(of_version_5(dice, &life));
        life.go_to(life.0.at.after(Span::from_secs(3_600 * u64::from(dice.below(1_200)))));
        life.work();
    }
    let read = |life: &Life| {
        let (license, dates, balances) = shown(&life.0.ledger);
        let values = (license.status, license.expires_at, license.plan, license.seats);
        (values, dates.updates_until, dates.late, balances)
    };
    let before = read(&life);
    // A month or a year that waits follows the new rule for its start, and may begin.
    let waits = [0, 1].map(|kind| before.3[kind].as_ref().unwrap().until.is_none());
    let check = |life: &Life| {
        let mut after = read(life);
        (0..2)
            .filter(|kind| waits[*kind])
            .for_each(|kind| after.3[kind].clone_from(&before.3[kind]));
        assert_eq!(after, before);
        check_ledger(&life.0.ledger).unwrap();
    };
    life.0
        .apply_as(Actor::System, cluster::raise(ClusterVersion::NEWEST.get()));
    check(&life);
    let adoption = record(&mut dice(&steps[0]), &life);
    let (sale, adopt) = (adoption.sale, [Statement::Adopt(adoption.into())]);
    life.by_seller(&adopt);
    check(&life);
    assert_eq!(life.0.ledger.statements_after(ID, &adopt), Ok(life.statements()));
    if sale.seller != Seller::Staff {
        life.by_seller(&[Statement::Sale(sale)]);
        assert_eq!(read(&life).0, before.0);
    }
}

proptest! {
    #![proptest_config(seeded(300))]

    #[test]
    fn a_license_of_version_5_reads_the_same(has_term: bool, steps in prop::collection::vec(any::<Rolls>(), 1..16)) {
        adopt(has_term, &steps);
    }
}

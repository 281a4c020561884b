//! The calendar of meters at cluster version 5. The released logs span too little time to reach these rules.

mod renewals;
mod running_terms;

use ledger::catalogue::{LicenseSetting, PutLicense};
use ledger::command::Command;
use ledger::meter::Period::{Day, Month, Year};
use ledger::meter::{Meter, MeterEvent};
use ledger::version::ClusterVersion;
use ledger::write::Write;

use super::changes::to_plan;
use super::{days, limited};
use crate::random::plan_id;
use crate::world::{LICENSE, World};

fn metered(meter: Meter) -> World {
    World::metered_at(ClusterVersion::V5, meter)
}

#[test]
fn a_new_purchase_closes_the_period_with_its_old_terms_and_begins_one_period() {
    let mut world = metered(Meter {
        overage: 50,
        ..limited(100, Month)
    });
    let (seat, other) = (world.seat(1), world.add_plan(limited(500, Month)));
    world.spend(seat, 130).unwrap();
    world.pass(days(15));
    world.events();
    let (bought_at, mut closed) = (world.at, Vec::new());
    // Billing repeats the command.
    for amount in [400, 100] {
        let license = Write::Update(to_plan(other));
        let settings = vec![LicenseSetting::PeriodsFrom(Some(bought_at))];
        world.apply(PutLicense { license, settings }.into());
        let with_old_plan = MeterEvent::PeriodClosed { plan: plan_id(0) };
        closed.extend(world.events().into_iter().filter(|it| it.0 == with_old_plan));
        world.spend(seat, amount).unwrap();
    }
    let closed: Vec<_> = closed.iter().map(|(_, it)| (it.until, it.used, it.overage)).collect();
    assert_eq!(closed, [(Some(bought_at), 130, 30)]);
    world.pass(days(27));
    assert_eq!((world.balance().from, world.used_and_left()), (bought_at, (500, 0)));
}

#[test]
fn the_first_yearly_allowance_of_a_monthly_subscription_lasts_as_long_as_its_paid_year() {
    let mut world = metered(limited(500, Month));
    let yearly = world.add_plan(limited(6_000, Year));
    world.pass(days(200));
    let (license, expires_at) = (LICENSE, Some(world.at.after(days(20))));
    world.apply(Command::ExtendLicense { license, expires_at });
    let seat = world.seat(1);
    world.spend(seat, 100).unwrap();
    let month = world.balance().from;
    world.apply(Command::UpdateLicense(to_plan(yearly)));
    let (paid_until, balance) = (Year.around(month, world.at).1, world.balance());
    assert_eq!((balance.from, balance.until), (month, Some(paid_until)));
    assert_eq!(world.used_and_left(), (100, 5_900));
}

#[test]
fn a_license_that_is_paid_yearly_keeps_its_year_with_a_first_yearly_allowance() {
    let mut world = metered(limited(500, Month));
    let yearly = world.add_plan(limited(6_000, Year));
    let (_, paid_until) = Year.around(world.balance().from, world.at);
    let (license, expires_at) = (LICENSE, Some(paid_until));
    world.apply(Command::ExtendLicense { license, expires_at });
    world.pass(days(345));
    world.apply(Command::UpdateLicense(to_plan(yearly)));
    assert_eq!(world.balance().until, Some(paid_until));
}

#[test]
fn a_purchase_with_a_first_yearly_allowance_closes_an_ended_period_once() {
    let mut world = metered(limited(500, Day));
    let (seat, yearly) = (world.seat(1), world.add_plan(limited(6_000, Year)));
    let (license, expires_at) = (LICENSE, Some(world.at.after(days(20))));
    world.apply(Command::ExtendLicense { license, expires_at });
    world.spend(seat, 100).unwrap();
    world.pass(days(1));
    let license = Write::Update(to_plan(yearly));
    let settings = vec![LicenseSetting::PeriodsFrom(Some(world.at))];
    world.apply(PutLicense { license, settings }.into());
    assert_eq!(world.events().len(), 1);
}

#[test]
fn a_yearly_allowance_with_overage_does_not_wait_for_the_renewal() {
    let mut world = metered(Meter {
        overage: 100,
        ..limited(500, Year)
    });
    let (seat, year) = (world.seat(1), world.balance().until.unwrap());
    world.spend(seat, 500).unwrap();
    let (license, expires_at) = (LICENSE, Some(year.after(days(14))));
    world.apply(Command::ExtendLicense { license, expires_at });
    world.pass(year.since(world.at));
    assert_eq!(world.used_and_left(), (0, 500));
}

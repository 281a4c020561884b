//! How the periods of a meter follow what staff add to a term that still runs.

use ledger::catalogue::LicenseSetting;
use ledger::command::Command;
use ledger::meter::Period::{Month, Never, Year};
use ledger::meter::{MeterEvent, PeriodStarts};
use ledger::time::At;

use super::renewals::{JANUARY_31, reset};
use super::{days, limited, metered, to_plan};

#[test]
fn a_short_term_that_staff_convert_gets_one_allowance_for_each_paid_period() {
    let terms = [
        (Year, Year, 30, 24),
        (Never, Year, 60, 1),
        (Month, Year, 92, 90),
        (Month, Month, 14, 9),
        (Never, Month, 14, 2),
        (Month, Month, 21, 18),
        (Year, Year, 90, 10),
    ];
    for (trial, period, length, converted) in terms {
        for is_plan_first in [true, false] {
            let mut world = metered(limited(40, trial));
            let (paid, start) = (world.add_plan(limited(500, period)), world.at);
            let trial_end = start.after(days(length));
            world.end_at(trial_end);
            world.spend_all_until(start.after(days(converted)));
            let end = reset(period, trial_end, 1);
            for is_plan in [is_plan_first, !is_plan_first] {
                if is_plan {
                    world.apply(Command::UpdateLicense(to_plan(paid)));
                } else {
                    world.end_at(end);
                }
            }
            let case = format!("{trial:?} {period:?} {is_plan_first}");
            assert_eq!(world.balance().until, Some(end), "{case}");
            assert!((460..=500).contains(&world.spend_all_until(end)), "{case}");
        }
    }
}

#[test]
fn a_term_that_is_replaced_by_a_period_from_now_resets_with_that_period() {
    for (period, length, replaced) in [(Year, 60, 4), (Year, 180, 100), (Month, 28, 20), (Month, 30, 10)] {
        let mut world = metered(limited(500, period));
        world.end_at(world.at.after(days(length)));
        world.spend_all_until(world.at.after(days(replaced)));
        let end = reset(period, world.at, 1);
        world.end_at(end);
        assert_eq!((world.balance().until, world.used_and_left()), (Some(end), (0, 500)));
    }
}

#[test]
fn a_renewal_in_time_leaves_a_long_rest_its_allowance_and_then_has_its_own() {
    let terms = [
        (Year, 180, 100, 1),
        (Year, 330, 300, 1),
        (Year, 365, 0, 1),
        (Year, 450, 100, 2),
        (Month, 25, 0, 1),
        (Month, 28, 27, 1),
        (Month, 45, 20, 2),
    ];
    for (period, length, renewed, allowances) in terms {
        let mut world = metered(limited(500, period));
        let (seat, start) = (world.seat(1), world.balance().from);
        let old_end = start.after(days(length));
        world.end_at(old_end);
        world.spend(seat, 100).unwrap();
        world.pass(days(renewed));
        let ends = [1, 2].map(|number| reset(period, old_end, number));
        world.end_at(ends[0]);
        let case = format!("{period:?} {length}");
        assert_eq!(world.spend_all_until(old_end), allowances * 500 - 100, "{case}");
        assert_eq!(world.balance().until, Some(ends[0]), "{case}");
        world.end_at(ends[1]);
        assert_eq!(ends.map(|end| world.spend_all_until(end)), [500; 2], "{case}");
    }
}

#[test]
fn the_start_of_a_renewal_lasts_until_a_purchase_begins_other_periods() {
    let mut world = metered(limited(500, Month));
    let old_end = world.at.after(days(45));
    world.end_at(old_end);
    world.end_at(reset(Month, old_end, 12));
    world.pass(days(50));
    world.set(LicenseSetting::NextPeriodsFrom(Some(world.at.after(days(300)))));
    assert_eq!(world.balance().from, old_end);

    let mut world = metered(limited(500, Month));
    world.end_at(old_end);
    world.end_at(reset(Month, old_end, 12));
    world.pass(days(20));
    world.set(LicenseSetting::PeriodsFrom(Some(world.at)));
    assert_eq!(world.balance().until, Some(reset(Month, world.at, 1)));
}

#[test]
fn the_period_before_a_renewal_is_closed_at_the_old_end() {
    let mut world = metered(limited(500, Year));
    let (seat, old_end) = (world.seat(1), world.at.after(days(180)));
    world.end_at(old_end);
    world.pass(days(170));
    world.spend(seat, 50).unwrap();
    world.add_until(reset(Year, old_end, 1));
    world.run_for(days(11));
    let closed = world.events().pop().unwrap();
    assert!(matches!(closed.0, MeterEvent::PeriodClosed { .. }) && closed.1.until == Some(old_end));
}

#[test]
fn added_days_replace_no_paid_period_on_whatever_day_they_are_added() {
    for day in 5..25 {
        let mut world = metered(limited(500, Month));
        let old_end = world.balance().until.unwrap();
        world.end_at(old_end);
        world.pass(days(day));
        world.add_until(old_end.after(days(14)));
        assert_eq!(world.balance().until, Some(old_end), "{day}");
    }
}

#[test]
fn a_free_month_keeps_the_billing_day_of_a_subscription() {
    let mut world = metered(limited(500, Month));
    world.set(LicenseSetting::PeriodsFrom(Some(world.at)));
    world.pass(days(14));
    let paid = world.at;
    world.set(LicenseSetting::PeriodStarts(PeriodStarts {
        months: Some(paid),
        ..PeriodStarts::default()
    }));
    let with_grace = reset(Month, paid, 1).after(days(7));
    world.end_at(with_grace);
    world.add_until(reset(Month, with_grace, 1));
    world.pass(days(45));
    assert_eq!(world.balance().from, reset(Month, paid, 1));
}

#[test]
fn a_term_that_ends_with_the_last_moment_of_a_month_keeps_its_months() {
    let mut world = metered(limited(500, Month));
    let february_1 = At::from_ms(JANUARY_31.after(days(1)).day() * 86_400_000);
    world.pass_until(february_1);
    world.set(LicenseSetting::PeriodStarts(PeriodStarts {
        first_use: Some(february_1),
        ..PeriodStarts::default()
    }));
    for months in [1, 4] {
        world.end_at(At::from_ms(reset(Month, february_1, months).ms() - 1_000));
    }
    world.pass(days(70));
    assert_eq!(world.balance().from, reset(Month, february_1, 2));
}

#[test]
fn a_renewal_that_is_undone_begins_no_period() {
    let mut world = metered(limited(500, Year));
    let (old_end, usual) = (world.at.after(days(180)), world.balance().until.unwrap());
    for end in [old_end, reset(Year, old_end, 1), old_end, usual] {
        world.end_at(end);
        world.pass(days(30));
    }
    assert_eq!(world.spend_all_until(usual), 500);
}

#[test]
fn a_period_that_began_in_the_last_days_counts_against_a_renewal_in_them() {
    let mut world = metered(limited(500, Month));
    let old_end = world.balance().until.unwrap().after(days(2));
    world.end_at(old_end);
    world.set_late(days(7));
    assert_eq!(world.spend_all_until(At::from_ms(old_end.ms() - 3_600_000)), 1_000);
    let end = reset(Month, old_end, 1).after(days(2));
    world.add_until(end);
    assert_eq!(world.spend_all_until(reset(Month, old_end, 1)), 0);
}

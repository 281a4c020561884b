//! How the periods of a meter follow a license's end and its renewals.

use ledger::catalogue::{Dates, LicenseSetting, PutLicense};
use ledger::command::Command;
use ledger::meter::Period::{Month, Never, Year};
use ledger::meter::{Meter, MeterEvent, Period, PeriodStarts};
use ledger::time::{At, Span};
use ledger::write::Write;

use super::{days, limited, metered, to_plan};
use crate::random::plan_id;
use crate::world::{LICENSE, World};

/// The 31st of January 2027, at ten.
pub(super) const JANUARY_31: At = At::from_ms(1_801_389_600_000);

impl World {
    pub(super) fn end_at(&mut self, end: At) {
        let (license, expires_at) = (LICENSE, Some(end));
        self.apply(Command::ExtendLicense { license, expires_at });
    }

    /// Adds time to the license, as `extend --by` does.
    pub(super) fn add_until(&mut self, expires_at: At) {
        let (license, if_version) = (LICENSE, self.ledger.license(LICENSE).unwrap().version);
        self.apply(Command::RenewLicense {
            license,
            if_version,
            expires_at,
        });
    }

    pub(super) fn set(&mut self, setting: LicenseSetting) {
        let (license, settings) = (Write::Update(to_plan(plan_id(0))), vec![setting]);
        self.apply(PutLicense { license, settings }.into());
    }

    pub(super) fn set_late(&mut self, late: Span) {
        self.set(LicenseSetting::Dates(Dates {
            late,
            ..Dates::default()
        }));
    }

    pub(super) fn pass_until(&mut self, at: At) {
        self.pass(at.since(self.at));
    }

    /// Spends the whole allowance twice a day until `end`, and returns the sum.
    pub(super) fn spend_all_until(&mut self, end: At) -> u64 {
        let (seat, mut spent) = (self.seat(1), 0);
        while self.at < end {
            let (_, left) = self.used_and_left();
            if left > 0 && self.spend(seat, left).is_ok() {
                spent += left;
            }
            self.pass_until(end.min(self.at.after(Span::from_secs(43_200))));
        }
        spent
    }
}

/// The end of the period with this number, counted from 1.
pub(super) fn reset(period: Period, first: At, number: usize) -> At {
    (0..number).fold(first, |at, _| period.around(first, at).1)
}

#[test]
fn the_last_days_of_a_license_begin_no_period_and_its_renewal_moves_none() {
    for (period, overage, number) in [
        (Month, 0, 1),
        (Month, 50, 1),
        (Month, 0, 3),
        (Year, 0, 1),
        (Year, 50, 1),
    ] {
        let mut world = metered(Meter {
            overage,
            ..limited(500, period)
        });
        let first = world.balance().from;
        let last_reset = reset(period, first, number);
        world.end_at(reset(period, first, 1));
        world.end_at(last_reset.after(days(2)));
        let allowances = world.spend_all_until(last_reset.after(days(1))) / 500;
        assert_eq!((allowances, world.balance().until), (number as u64, None));
        let next_reset = reset(period, first, number + 1);
        world.end_at(next_reset);
        let balance = world.balance();
        assert_eq!(
            (balance.from, balance.until, balance.left),
            (last_reset, Some(next_reset), Some(500))
        );
    }
}

#[test]
fn months_from_the_31st_stay_with_a_first_yearly_allowance() {
    let mut world = metered(limited(500, Month));
    world.pass_until(JANUARY_31);
    world.set(LicenseSetting::PeriodsFrom(Some(JANUARY_31)));
    let yearly = world.add_plan(limited(6_000, Year));
    world.pass(days(35));
    world.end_at(world.at.after(days(40)));
    for plan in [yearly, plan_id(0)] {
        world.apply(Command::UpdateLicense(to_plan(plan)));
    }
    assert_eq!(world.balance().until, Some(JANUARY_31.after(days(59))));
}

#[test]
fn a_late_renewal_gives_the_allowances_of_its_own_term() {
    for (period, allowances) in [(Year, 1), (Month, 12), (Never, 0)] {
        for (late, is_by_duration) in [(5, true), (70, true), (70, false)] {
            let mut world = metered(limited(500, period));
            let end = reset(Year, world.balance().from, 1);
            world.end_at(end);
            world.spend_all_until(end);
            world.pass(days(late));
            let expires_at = reset(Year, world.at, 1);
            if is_by_duration {
                world.add_until(expires_at);
            } else {
                world.end_at(expires_at);
            }
            assert_eq!(world.spend_all_until(expires_at), allowances * 500, "{period:?} {late}");
        }
    }
}

#[test]
fn a_late_renewal_that_keeps_the_anniversary_or_is_short_moves_no_period() {
    for (period, is_short) in [(Year, false), (Month, false), (Month, true)] {
        let mut world = metered(limited(500, period));
        let first = world.balance().from;
        world.end_at(reset(Year, first, 1));
        world.pass(days(365 + 20));
        let before = world.balance();
        world.end_at(if is_short {
            world.at.after(days(20))
        } else {
            reset(Year, first, 2)
        });
        assert_eq!(world.balance(), before);
    }
}

#[test]
fn what_a_late_period_has_used_counts_against_its_renewal() {
    let mut world = metered(limited(500, Month));
    let mut end = reset(Month, world.at, 1);
    world.end_at(end);
    let mut spent = 0;
    for late in [5, 1, 6] {
        world.set_late(days(7));
        spent += world.spend_all_until(end.after(days(late)));
        end = reset(Month, world.at, 1);
        world.end_at(end);
    }
    assert_eq!(world.balance().until, Some(end));
    assert_eq!(spent + world.spend_all_until(end), 4 * 500);
}

#[test]
fn a_renewal_after_the_late_period_has_its_own_allowance() {
    let mut world = metered(limited(500, Month));
    let end = reset(Month, world.at, 1);
    world.end_at(end);
    world.set_late(days(7));
    assert_eq!(world.spend_all_until(end.after(days(6))), 1_000);
    world.pass(days(14));
    world.end_at(reset(Month, world.at, 1));
    assert_eq!(world.used_and_left(), (0, 500));
}

#[test]
fn the_use_of_a_very_short_trial_is_no_advance() {
    let mut world = metered(limited(500, Month));
    world.end_at(world.at.after(days(2)));
    world.set_late(days(14));
    world.spend_all_until(world.at.after(days(1)));
    world.pass(days(8));
    world.end_at(reset(Month, world.at, 1));
    assert_eq!(world.used_and_left(), (0, 500));
}

#[test]
fn a_new_start_of_months_ends_only_a_month_that_began_before_it() {
    for (period, days_ago, used) in [(Month, 1, 0), (Month, 20, 100), (Year, 1, 100), (Never, 1, 100)] {
        let mut world = metered(limited(500, period));
        world.pass(days(40));
        let (seat, start) = (world.seat(1), At::from_ms(world.at.ms() - days(days_ago).ms()));
        world.spend(seat, 100).unwrap();
        world.set(LicenseSetting::PeriodStarts(PeriodStarts {
            months: Some(start),
            ..PeriodStarts::default()
        }));
        let balance = world.balance();
        assert_eq!(balance.used, used, "{period:?} {days_ago}");
        assert_eq!(balance.until == Some(reset(Month, start, 1)), period == Month);
    }
}

#[test]
fn an_early_renewal_ends_the_period_with_the_term() {
    for (period, is_cancelled) in [(Month, false), (Year, false), (Never, false), (Year, true)] {
        let mut world = metered(limited(500, period));
        let (seat, usual) = (world.seat(1), world.balance().until);
        let term_end = world.at.after(days(20));
        world.spend(seat, 400).unwrap();
        world.set(LicenseSetting::NextPeriodsFrom(Some(term_end)));
        assert_eq!(world.balance().until, Some(term_end));
        if is_cancelled {
            world.set(LicenseSetting::NextPeriodsFrom(None));
            assert_eq!((world.balance().until, world.used_and_left()), (usual, (400, 100)));
            continue;
        }
        world.run_for(days(21));
        let closed = world.events().pop().unwrap();
        assert!(matches!(closed.0, MeterEvent::PeriodClosed { .. }) && closed.1.until == Some(term_end));
        world.spend(seat, 100).unwrap();
        // Billing learns of the first payment.
        world.set(LicenseSetting::PeriodsFrom(Some(term_end)));
        assert_eq!((world.balance().from, world.used_and_left()), (term_end, (100, 400)));
    }
}

#[test]
fn the_yearly_allowance_of_an_early_renewal_waits_for_its_payment() {
    let mut world = metered(limited(500, Year));
    let (seat, term_end) = (world.seat(1), world.at.after(days(20)));
    world.spend(seat, 400).unwrap();
    world.end_at(term_end.after(days(7)));
    world.set(LicenseSetting::NextPeriodsFrom(Some(term_end)));
    world.run_for(days(21));
    world.set(LicenseSetting::PeriodsFrom(Some(term_end)));
    assert_eq!(world.used_and_left(), (400, 100));
    world.end_at(term_end.after(days(372)));
    assert_eq!((world.balance().from, world.used_and_left()), (term_end, (0, 500)));
}

#[test]
fn an_early_renewal_gives_the_last_days_of_the_term_no_allowance() {
    for (period, overhang) in [(Month, 1), (Year, 1), (Year, 20)] {
        let mut world = metered(limited(500, period));
        let term_end = world.balance().until.unwrap().after(days(overhang));
        world.end_at(term_end.after(days(15)));
        world.set(LicenseSetting::NextPeriodsFrom(Some(term_end)));
        assert_eq!(world.balance().until, Some(term_end));
        assert_eq!(world.spend_all_until(term_end), 500);
    }
}

#[test]
fn a_late_renewal_by_a_month_refills_only_the_monthly_meter() {
    for (period, left) in [(Month, 500), (Year, 0)] {
        let mut world = metered(limited(500, period));
        world.set_meters([("pages", limited(500, period)), ("scans", limited(9, Month))]);
        let seat = world.seat(1);
        world.spend(seat, 500).unwrap();
        world.end_at(reset(Month, world.balance().from, 1));
        world.pass(days(36));
        world.end_at(reset(Month, world.at, 1));
        assert_eq!(world.used_and_left().1, left);
    }
}

#[test]
fn a_period_that_waits_in_vain_ends_with_the_license() {
    let mut world = metered(limited(500, Month));
    let end = world.balance().until.unwrap().after(days(1));
    world.end_at(end);
    world.spend_all_until(end);
    world.run_for(days(1));
    assert_eq!(world.events().pop().unwrap().1.until, Some(end));
}

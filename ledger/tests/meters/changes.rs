//! What a change of plan or seats means for a meter.

use ledger::catalogue::{Dates, PutLicense, UpdateLicense};
use ledger::cluster::EpochCause;
use ledger::command::Command;
use ledger::id::PlanId;
use ledger::meter::Period::{Day, Month, Year};
use ledger::meter::{AMOUNT_MAX, Meter, MeterChange, MeterEvent, OwnAllowance};
use ledger::time::Span;
use ledger::write::Write;

use super::{FULL, days, is_invalid, limited, report};
use crate::random::plan_id;
use crate::world::{LICENSE, World};

fn with_seats(seats: u32) -> Command {
    Command::UpdateLicense(UpdateLicense {
        id: LICENSE,
        if_version: None,
        plan: None,
        seats: Some(Some(seats)),
        entitlements: None,
        key: None,
    })
}

pub(super) fn to_plan(plan: PlanId) -> UpdateLicense {
    UpdateLicense {
        id: LICENSE,
        if_version: None,
        plan: Some(plan),
        seats: None,
        entitlements: None,
        key: None,
    }
}

#[test]
fn a_change_of_plan_or_seats_keeps_what_is_used() {
    let mut world = World::metered(Meter {
        overage: 50,
        ..limited(100, Month)
    });
    let seat = world.seat(1);
    world.spend(seat, 130).unwrap();
    assert_eq!(world.balance().overage, 30);
    world.set_meter(Meter {
        per_seat: true,
        ..limited(100, Year)
    });
    assert_eq!((world.used_and_left(), world.balance().overage), ((130, 900), 30));
    world.apply(with_seats(2));
    assert_eq!(world.used_and_left(), (130, 100));
    assert!(is_invalid(&world.apply(with_seats(10_000_000)), "seats"));
    world.change(MeterChange::Allowance(Some(OwnAllowance::Amount(500))));
    assert_eq!(world.used_and_left(), (130, 400));
}

#[test]
fn a_smaller_allowance_turns_no_earlier_use_into_overage() {
    let mut world = World::metered(limited(1_000, Month));
    let seat = world.seat(1);
    world.spend(seat, 800).unwrap();
    world.set_meter(Meter {
        overage: 100,
        ..limited(500, Month)
    });
    assert_eq!((world.balance().overage, world.spend(seat, 1)), (0, Err(FULL)));
}

#[test]
fn more_seats_add_their_whole_allowance_but_neither_cover_nor_renew_the_overage() {
    let mut world = World::metered(Meter {
        per_seat: true,
        overage: 500,
        ..limited(1_000, Month)
    });
    let seat = world.seat(1);
    for (seats, amount, overage) in [
        (1, 1_400, 400),
        (2, 1_000, 400),
        (2, 60, 460),
        (1, 0, 460),
        (3, 1_040, 500),
    ] {
        world.apply(with_seats(seats));
        world.spend(seat, amount).unwrap();
        assert_eq!(world.balance().overage, overage);
    }
    assert_eq!(world.spend(seat, 1), Err(FULL));
    world.set_meter(Meter::unlimited(Month));
    world.change(MeterChange::Lower {
        by: 470,
        reason: "goodwill".into(),
    });
    assert_eq!((world.balance().used, world.balance().overage), (3_030, 30));
}

#[test]
fn overage_that_waits_for_a_held_allowance_survives_a_change() {
    for (allowance, overage) in [(400, 80), (501, 79), (1_000, 0)] {
        let mut world = World::metered(Meter {
            overage: 100,
            ..limited(500, Month)
        });
        let (seat, hold) = (world.seat(1), world.hold_of(2));
        world.report(report(hold, 1, 0, 100)).unwrap();
        world.spend(seat, 480).unwrap();
        world.change(MeterChange::Allowance(Some(OwnAllowance::Amount(allowance))));
        world.report(report(hold, 2, 100, 100)).unwrap();
        assert_eq!(world.balance().overage, overage);
    }
}

#[test]
fn use_beyond_the_largest_amount_can_be_lowered() {
    let mut world = World::metered(Meter {
        overage: AMOUNT_MAX,
        ..limited(500, Month)
    });
    let seat = world.seat(1);
    world.spend(seat, AMOUNT_MAX).unwrap();
    world.change(MeterChange::Allowance(Some(OwnAllowance::Amount(1_000))));
    world.spend(seat, 100).unwrap();
    // CountedOnce does not hold for a count that has stopped at the largest amount.
    world.is_checked = false;
    for by in [AMOUNT_MAX, 100] {
        let reason = "a loop".into();
        world.change(MeterChange::Lower { by, reason });
    }
    assert_eq!(world.used_and_left(), (0, 1_000));
}

#[test]
fn what_is_added_again_after_a_restore_covers_only_the_overage_since() {
    for (is_upgrade, is_restored_twice) in [(true, false), (false, false), (false, true)] {
        let mut world = World::metered(Meter {
            per_seat: true,
            overage: 500,
            ..limited(100, Month)
        });
        world.apply(with_seats(1));
        let (seat, hold) = (world.seat(1), world.hold_of(1));
        world.spend(seat, 130).unwrap();
        world.begin_epoch(world.ledger.rows().collect(), EpochCause::Restored);
        world.pass(Span::from_secs(60));
        world.report(report(hold, 9, 70, 70)).unwrap();
        if is_restored_twice {
            world.begin_epoch(world.ledger.rows().collect(), EpochCause::Restored);
            world.pass(Span::from_secs(60));
        }
        if is_upgrade {
            world.apply(with_seats(2));
        } else {
            world.top_up(100, "order-1", None);
        }
        world.run_for(days(2));
        assert_eq!((world.used_and_left(), world.balance().overage), ((200, 30), 30));
    }
}

#[test]
fn a_small_own_allowance_keeps_its_share_when_seats_are_removed() {
    let mut world = World::metered(Meter {
        per_seat: true,
        ..limited(500, Month)
    });
    world.change(MeterChange::Allowance(Some(OwnAllowance::Amount(1_000))));
    world.apply(with_seats(7));
    assert_eq!(world.balance().allowance, Some(700));
}

#[test]
fn an_own_allowance_follows_the_seats_and_applies_only_with_its_plan() {
    let mut world = World::metered(Meter {
        per_seat: true,
        ..limited(500, Month)
    });
    world.apply(with_seats(1));
    world.change(MeterChange::Allowance(Some(OwnAllowance::Amount(800))));
    world.apply(with_seats(5));
    assert_eq!(world.balance().allowance, Some(2_800));
    let other = world.add_plan(limited(20, Day));
    world.apply(Command::UpdateLicense(to_plan(other)));
    assert_eq!(world.balance().allowance, Some(20));
}

#[test]
fn a_yearly_allowance_waits_for_the_renewal() {
    // A late period, and the grace time of a subscription, which is a part of the license's term.
    for (grace, late, is_renewed) in [(0, 14, true), (0, 14, false), (14, 0, true), (14, 0, false)] {
        let mut world = World::metered(limited(500, Year));
        let seat = world.seat(1);
        world.spend(seat, 400).unwrap();
        let (license, year) = (LICENSE, world.balance().until.unwrap());
        let extend = |end| Command::ExtendLicense {
            license,
            expires_at: Some(end),
        };
        world.apply(extend(year.after(days(grace))));
        let dates = Dates {
            late: days(late),
            ..Dates::default()
        };
        world.apply(PutLicense::with_dates(Write::Update(to_plan(plan_id(0))), dates).into());
        world.pass(year.since(world.at));
        world.run_for(days(1));
        assert_eq!([101, 90].map(|amount| world.spend(seat, amount)), [Err(FULL), Ok(())]);
        if is_renewed {
            world.apply(extend(year.after(days(31))));
            assert_eq!((world.balance().from, world.used_and_left()), (year, (0, 500)));
        }
        let mut events = world.events();
        world.run_for(days(13));
        events.extend(world.events());
        let is_closed = |(event, _): &(MeterEvent, _)| event.closes_period();
        let closed = events.into_iter().filter(is_closed);
        assert_eq!(closed.map(|(_, it)| it.used).collect::<Vec<_>>(), [490]);
    }
}

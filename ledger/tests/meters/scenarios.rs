//! What has gone wrong with other products' meters, and what simpler rules would break.

use ledger::activation::{ActivationTerms, EndActivation, Mover};
use ledger::catalogue::OldKey;
use ledger::cluster::EpochCause;
use ledger::command::Command;
use ledger::id::TopUpId;
use ledger::meter::Period::{Day, Month, Never, Year};
use ledger::meter::{AMOUNT_MAX, HoldEnd, Meter, MeterChange, MeterEvent, Report, Spender};
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::Detail;
use ledger::time::{At, Span};

use super::{FULL, days, is_invalid, limited, report, setting};
use crate::random::plan_id;
use crate::world::{LICENSE, World, acquire, activations, for_permit, terms};

fn offline(report: Report) -> Report {
    Report {
        offline: true,
        ..report
    }
}

#[test]
fn months_from_the_31st_end_on_the_last_day_of_a_shorter_month() {
    // 2028 is a leap year. This is noon on its 31st of January.
    let first = At::from_ms(1_832_932_800_000);
    let lengths = |period: ledger::meter::Period, count: u32| {
        let mut start = first;
        let next = |_| {
            let (from, until) = period.around(first, start);
            assert_eq!(
                (from, period.around(first, At::from_ms(until.ms() - 1)).1),
                (start, until)
            );
            start = until;
            until.since(from).ms() / days(1).ms()
        };
        (0..count).map(next).collect::<Vec<_>>()
    };
    assert_eq!(
        lengths(Month, 14),
        [29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31, 31, 28, 31]
    );
    assert_eq!(lengths(Year, 400).iter().sum::<u64>(), 146_097);
    assert_eq!(lengths(Day, 2), [1, 1]);
}

#[test]
fn a_reset_needs_no_job_and_touches_no_top_up() {
    let mut world = World::metered(limited(100, Month));
    let seat = world.seat(1);
    world.top_up(50, "order-1", None);
    world.spend(seat, 120).unwrap();
    assert_eq!((world.spend(seat, 31), world.used_and_left()), (Err(FULL), (120, 30)));
    world.pass(days(31));
    assert_eq!(world.used_and_left(), (0, 130));
}

#[test]
fn parallel_holds_never_get_the_same_credit() {
    let mut world = World::metered(limited(100, Month));
    let (ann, ben) = (world.hold_of(1), world.hold_of(2));
    assert_eq!(world.report(report(ann, 1, 0, 60)), Ok(60));
    assert_eq!(world.report(report(ben, 1, 0, 60)), Err(FULL));
    assert_eq!(world.report(report(ben, 1, 0, 60)), Err(FULL));
    assert_eq!(world.report(report(ann, 2, 10, 10)), Ok(10));
    assert_eq!(world.report(report(ben, 2, 0, 60)), Ok(60));
    assert_eq!(world.report(report(ann, 1, 0, 60)), Err("CONFLICT"));
    assert_eq!((world.used_and_left(), world.balance().held), ((10, 30), 60));
}

#[test]
fn a_reference_adds_a_top_up_once_even_after_it_is_spent_or_removed() {
    let mut world = World::metered(limited(0, Never));
    let seat = world.seat(1);
    world.top_up(50, "order-1", None);
    world.spend(seat, 50).unwrap();
    world.top_up(70, "order-2", None);
    world.change(MeterChange::RemoveTopUp(TopUpId::of("pages", "order-2")));
    assert_eq!(
        [world.top_up(50, "order-1", None), world.top_up(70, "order-2", None)],
        [Outcome::Done, Outcome::Done]
    );
    assert!(matches!(
        world.top_up(51, "order-1", None),
        Outcome::Rejected(Rejection::AlreadyExists { .. })
    ));
    assert_eq!(world.used_and_left(), (50, 0));
}

#[test]
fn a_hold_settles_but_gets_nothing_more_after_its_key_was_replaced() {
    let mut world = World::metered(limited(100, Month));
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 10)).unwrap();
    world.apply(world.new_key(OldKey::EndsWithSessions));
    assert_eq!(world.report(report(hold, 2, 4, 11)), Err("SESSION_NOT_FOUND"));
    assert_eq!(
        world.report(Report {
            ahead: 50,
            ..report(hold, 3, 6, 10)
        }),
        Ok(10)
    );
    assert_eq!(world.used_and_left(), (6, 90));
}

#[test]
fn a_deactivated_computer_gets_nothing_more() {
    let settings = [activations(ActivationTerms::default()), setting(limited(100, Month))].concat();
    let mut world = World::new(terms(3), &settings);
    let Outcome::Permitted(permit) = world.apply(acquire(1, 1, vec![Detail::Permit(for_permit(1))])) else {
        panic!()
    };
    let (activation, seat) = (permit.activation, Spender::Activation(permit.activation));
    let hold = world.open(seat, false).unwrap();
    assert_eq!(world.report(report(hold, 1, 0, 5)), Ok(5));
    world.apply(Command::EndActivation(EndActivation {
        license: LICENSE,
        activation,
        by: Mover::Staff,
        is_returned: false,
    }));
    assert_eq!(
        [world.report(report(hold, 2, 5, 6)).map(drop), world.spend(seat, 1)],
        [Err("ACTIVATION_ENDED"); 2]
    );
    assert_eq!(world.used_and_left(), (5, 95));
}

#[test]
fn a_cost_is_booked_up_to_twice_its_reservation_and_staff_can_lower_it() {
    let mut world = World::metered(Meter {
        overage: AMOUNT_MAX,
        ..limited(150, Month)
    });
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 100)).unwrap();
    world.report(report(hold, 2, 1 << 52, 1 << 52)).unwrap();
    world.report(report(hold, 3, (1 << 52) + 9, (1 << 52) + 9)).unwrap();
    let balance = world.balance();
    assert_eq!(
        (balance.used, balance.overage, balance.not_counted),
        (200, 50, (1 << 52) - 191)
    );
    let lower = |by| MeterChange::Lower {
        by,
        reason: "a bug".into(),
    };
    assert!(is_invalid(&world.change(lower(201)), "by"));
    world.change(lower(60));
    assert_eq!((world.used_and_left(), world.balance().overage), ((140, 10), 0));
}

#[test]
fn a_hold_of_an_ended_period_stays_good_and_takes_nothing_from_the_next() {
    let mut world = World::metered(Meter {
        offline: 100,
        ..limited(200, Day)
    });
    let hold = world.hold_of(1);
    assert_eq!(world.report(offline(report(hold, 1, 0, 0))), Ok(100));
    world.pass(days(1));
    assert_eq!(world.used_and_left(), (0, 200));
    world
        .report(Report {
            end: Some(HoldEnd::Close),
            ..report(hold, 2, 70, 70)
        })
        .unwrap();
    assert_eq!((world.used_and_left(), world.balance().held), ((70, 200), 0));
}

#[test]
fn a_computer_holds_its_offline_amount_once_and_at_most_half_of_what_is_left() {
    let mut world = World::metered(Meter {
        offline: 100,
        ..limited(250, Month)
    });
    let holds = [1, 1, 2].map(|machine| world.hold_of(machine));
    assert_eq!(
        holds.map(|hold| world.report(offline(report(hold, 1, 0, 0)))),
        [Ok(100), Ok(0), Ok(75)]
    );
}

#[test]
fn a_silent_hold_is_charged_at_its_deadline_and_is_never_overage() {
    let mut world = World::metered(Meter {
        overage: 100,
        ..limited(10, Never)
    });
    let (lost, released) = (world.hold_of(1), world.hold_of(2));
    world.report(report(lost, 1, 0, 60)).unwrap();
    world.report(report(released, 1, 0, 20)).unwrap();
    world.run_for(days(7).less(Span::from_secs(9)));
    world.change(MeterChange::ReleaseHold(released));
    assert_eq!((world.balance().held, world.balance().used), (60, 0));
    world.run_for(Span::from_secs(9));
    let balance = world.balance();
    assert_eq!(
        (balance.used, balance.charged, balance.overage, balance.overage_left),
        (60, 60, 0, Some(50))
    );
    assert_eq!(world.report(report(lost, 2, 5, 5)), Err("HOLD_NOT_FOUND"));
}

#[test]
fn the_last_period_of_a_revoked_license_is_closed_once() {
    let mut world = World::metered(Meter {
        overage: 50,
        ..limited(100, Month)
    });
    let seat = world.seat(1);
    world.spend(seat, 79).unwrap();
    assert_eq!(world.events(), []);
    for amount in [1, 1, 19, 20] {
        world.spend(seat, amount).unwrap();
    }
    world.apply(Command::RevokeLicense {
        license: LICENSE,
        reason: "left".into(),
    });
    for _ in 0..3 {
        world.pass(days(31));
        world.catch_up();
    }
    let events = world
        .events()
        .into_iter()
        .map(|(event, it)| (event, it.used, it.overage));
    let with = ledger::meter::ClosedWith {
        customer: world.ledger.license(LICENSE).unwrap().customer,
        plan: plan_id(0),
        period: Month,
        complete_at_site: None,
    };
    let reached = |percent| MeterEvent::Reached { percent };
    assert_eq!(
        events.collect::<Vec<_>>(),
        [
            (reached(80), 80, 0),
            (reached(100), 100, 0),
            (MeterEvent::PeriodClosedWith(with), 120, 20)
        ]
    );
}

#[test]
fn a_trial_can_have_only_unlimited_meters() {
    let trial = ActivationTerms {
        trial: Some(days(14)),
        ..ActivationTerms::default()
    };
    let mut world = World::new(
        terms(3),
        &[activations(trial), setting(Meter::unlimited(Month))].concat(),
    );
    assert!(is_invalid(&world.set_meter(limited(5, Month)), "meters.pages"));
    assert!(matches!(
        world.top_up(5, "order-1", None),
        Outcome::Rejected(Rejection::NotAllowed { .. })
    ));
    assert_eq!(world.ledger.plan_settings(plan_id(0)).meters["pages"].allowance, None);
}

#[test]
fn an_unlimited_meter_counts_whatever_is_reported() {
    let mut world = World::metered(Meter::unlimited(Month));
    let hold = world.hold_of(1);
    assert_eq!(world.report(report(hold, 1, 900, AMOUNT_MAX)), Ok(AMOUNT_MAX));
    world.run_for(days(8));
    let balance = world.balance();
    assert_eq!((balance.used, balance.charged, balance.left), (900, 0, None));
}

#[test]
fn a_clock_that_is_set_back_brings_the_reset_and_the_top_ups_back() {
    let mut world = World::metered(limited(100, Month));
    let (seat, now) = (world.seat(1), world.at);
    world.top_up(50, "order-1", Some(now.after(days(90))));
    let until = world.balance().until;
    world.pass(days(1_000));
    world.spend(seat, 10).unwrap();
    world.begin_epoch(world.ledger.rows().collect(), EpochCause::ClockSetBack { to: now });
    assert_eq!((world.balance().until, world.used_and_left()), (until, (10, 140)));
}

#[test]
fn a_hold_that_stays_silent_after_a_restore_is_not_charged() {
    let mut world = World::metered(limited(100, Never));
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 60)).unwrap();
    world.begin_epoch(world.ledger.rows().collect(), EpochCause::Restored);
    world.run_for(days(8));
    assert_eq!(world.used_and_left(), (0, 100));
}

#[test]
fn a_held_top_up_pays_only_if_the_allowance_is_still_taken() {
    let mut world = World::metered(limited(100, Month));
    world.top_up(100, "order-1", None);
    let (ann, ben) = (world.hold_of(1), world.hold_of(2));
    for each in [
        report(ann, 1, 0, 100),
        report(ben, 1, 0, 60),
        report(ann, 2, 0, 0),
        report(ben, 2, 60, 60),
    ] {
        world.report(each).unwrap();
    }
    assert_eq!((world.used_and_left(), world.balance().of_top_ups), ((60, 140), 0));
}

#[test]
fn overage_never_exceeds_its_limit_after_some_was_forgiven() {
    let mut world = World::metered(Meter {
        overage: 50,
        ..limited(100, Month)
    });
    let (ann, ben) = (world.hold_of(1), world.hold_of(2));
    for each in [
        report(ann, 1, 0, 100),
        report(ben, 1, 0, 50),
        report(ben, 2, 50, 50),
        report(ann, 2, 0, 0),
    ] {
        world.report(each).unwrap();
    }
    assert_eq!(world.balance().overage, 0);
    world.report(report(ben, 3, 50, 150)).unwrap();
    world.report(report(ben, 4, 200, 200)).unwrap();
    assert_eq!((world.balance().used, world.balance().overage), (200, 50));
}

#[test]
fn overage_that_was_held_before_a_reset_is_invoiced_only_if_the_new_allowance_cannot_pay() {
    // What others have used of the new allowance, whether the license has ended, and the overage of 30 more pages.
    for (by_others, has_ended, overage) in [(0, false, 0), (90, false, 20), (0, true, 30)] {
        let mut world = World::metered(Meter {
            overage: 100,
            ..limited(100, Day)
        });
        let (seat, hold) = (world.seat(1), world.hold_of(1));
        world.spend(seat, 100).unwrap();
        world.report(report(hold, 1, 0, 80)).unwrap();
        world.pass(days(1));
        world.spend(seat, by_others).unwrap();
        if has_ended {
            let (license, expires_at) = (LICENSE, Some(world.at.after(Span::from_secs(1))));
            world.apply(Command::ExtendLicense { license, expires_at });
            world.pass(Span::from_secs(1));
        }
        world.report(report(hold, 2, 30, 30)).unwrap();
        let (used, left) = (by_others + 30, 100 + overage - by_others - 30);
        assert_eq!(
            (world.used_and_left(), world.balance().overage),
            ((used, left), overage)
        );
    }
}

#[test]
fn a_ceiling_from_an_unlimited_plan_must_be_paid_once_the_meter_has_a_limit() {
    let mut world = World::metered(Meter::unlimited(Month));
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 1_000)).unwrap();
    world.set_meter(limited(10, Month));
    assert_eq!(
        [1_000, 10].map(|ceiling| world.report(report(hold, 2_000 - ceiling, 0, ceiling))),
        [Err(FULL), Ok(10)]
    );
}

#[test]
fn a_top_up_that_is_added_again_after_a_restore_pays_for_the_use_that_was_reported_meanwhile() {
    for overage in [0, AMOUNT_MAX] {
        let mut world = World::metered(Meter {
            overage,
            ..limited(100, Month)
        });
        let hold = world.hold_of(1);
        world.begin_epoch(world.ledger.rows().collect(), EpochCause::Restored);
        world.pass(Span::from_secs(60));
        world.report(report(hold, 9, 250, 250)).unwrap();
        world.top_up(200, "order-1", None);
        assert_eq!((world.used_and_left(), world.balance().overage), ((250, 50), 0));
    }
}

#[test]
fn the_allowance_pays_before_a_top_up_even_if_idle_computers_hold_it() {
    for is_backend in [false, true] {
        let mut world = World::metered(limited(500, Month));
        let idle = [1, 2, 3].map(|machine| world.hold_of(machine));
        for hold in idle {
            world.report(report(hold, 1, 0, 100)).unwrap();
        }
        world.top_up(2_000, "order-1", None);
        let (seat, busy) = (world.seat(4), world.hold_of(5));
        if is_backend {
            world.spend(seat, 450).unwrap();
        } else {
            world.report(report(busy, 1, 0, 450)).unwrap();
            world.report(report(busy, 2, 450, 450)).unwrap();
        }
        assert_eq!((world.used_and_left(), world.balance().of_top_ups), ((450, 1_750), 0));
        world.pass(days(32));
        for hold in idle {
            world.report(report(hold, 2, 0, 0)).unwrap();
        }
        assert_eq!(world.used_and_left(), (0, 2_500));
    }
}

#[test]
fn a_restored_hold_takes_the_total_of_a_client_that_has_begun_its_numbers_again() {
    let mut world = World::metered(limited(1_000, Month));
    let hold = world.hold_of(1);
    world.report(report(hold, 1, 0, 800)).unwrap();
    world.report(report(hold, 9, 800, 800)).unwrap();
    world.begin_epoch(world.ledger.rows().collect(), EpochCause::Restored);
    for (sequence, total) in [(2, 801), (3, 802)] {
        world.report(report(hold, sequence, total, total)).unwrap();
    }
    assert_eq!(world.used_and_left(), (802, 198));
}

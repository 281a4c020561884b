//! The commands of meters.

use std::ops::Range;
use std::sync::Arc;

use ledger::catalogue::{PlanSetting, PutPlan, UpdatePlan};
use ledger::command::Command;
use ledger::id::{ActivationNo, HoldId, LicenseId, TopUpId};
use ledger::meter::{ChangeMeter, HoldEnd, Meter, MeterChange, OpenHold, OwnAllowance, Period, Report, Spend, Spender};
use ledger::version::ClusterVersion;
use ledger::write::Write;
use proptest::prelude::*;

use super::dice::{Dice, Maker, Rolls};
use super::site_meters::SITE_METERS;
use super::{Event, PLANS, Run, activations, cluster, commands, floating_run, plan_id, sales};

fn name(dice: &mut Dice<'_>) -> Arc<str> {
    if dice.one_in(8) { "tokens" } else { "pages" }.into()
}

fn amount(dice: &mut Dice<'_>) -> u64 {
    dice.below(12).into()
}

fn with_meters(dice: &mut Dice<'_>, plan: u8) -> Command {
    let period = [Period::Day, Period::Day, Period::Month, Period::Never][usize::from(dice.byte(4))];
    let limited = Meter {
        allowance: Some(3 * amount(dice)),
        per_seat: dice.one_in(3),
        period,
        overage: amount(dice) / 2,
        offline: amount(dice),
    };
    let meter = if dice.one_in(5) {
        Meter::unlimited(period)
    } else {
        limited
    };
    let plan = Write::Update(UpdatePlan {
        id: plan_id(plan),
        if_version: None,
        name: None,
        terms: None,
    });
    let settings = vec![PlanSetting::Meters([(name(dice), meter)].into())];
    PutPlan { plan, settings }.into()
}

/// A seat that is mostly live.
fn seat(dice: &mut Dice<'_>) -> (LicenseId, Spender) {
    let (ledger, license) = (dice.ledger, dice.license());
    let sessions = ledger.sessions(None).map(|row| (row.license, Spender::Session(row.no)));
    let activations = ledger
        .activations_of(license, None)
        .map(|row| (license, Spender::Activation(row.no)));
    let seat = dice.one_of(sessions.chain(activations));
    seat.unwrap_or((license, Spender::Activation(ActivationNo::new(1))))
}

fn hold(dice: &mut Dice<'_>) -> HoldId {
    let ledger = dice.ledger;
    let holds = ledger
        .licenses(None)
        .flat_map(|license| ledger.holds_of(license.id, None));
    dice.one_of(holds).map_or(HoldId::of(b""), |hold| hold.id)
}

const METERS: &[Maker] = &[
    Maker(1, |dice| {
        let plan = dice.byte(PLANS);
        with_meters(dice, plan)
    }),
    Maker(3, |dice| {
        let (license, spender) = seat(dice);
        let (meter, hold, repairs) = (name(dice), HoldId::from_bytes(dice.fresh()), dice.one_in(9));
        Command::OpenHold(Box::new(OpenHold {
            license,
            spender,
            meter,
            hold,
            repairs,
        }))
    }),
    Maker(12, |dice| {
        let hold = hold(dice);
        let (sequence, total) = dice.ledger.hold(hold).map_or((0, 0), |row| (row.sequence, row.total));
        let total = total + amount(dice) / 2;
        Command::Report(Report {
            hold,
            sequence: sequence + u64::from(!dice.one_in(6)),
            total,
            not_counted: amount(dice) / 10,
            ceiling: total + amount(dice),
            ahead: amount(dice),
            offline: dice.one_in(2),
            end: [HoldEnd::Close, HoldEnd::Abandon]
                .get(usize::from(dice.byte(16)))
                .copied(),
        })
    }),
    Maker(2, |dice| {
        let (license, spender) = seat(dice);
        Command::Spend(Box::new(Spend {
            license,
            spender,
            meter: name(dice),
            amount: amount(dice),
        }))
    }),
    Maker(4, |dice| {
        let (meter, reference, hold) = (name(dice), dice.text("order-", 4), hold(dice));
        let license = dice.ledger.hold(hold).map_or(dice.license(), |row| row.license);
        let change = match dice.byte(7) {
            0 => MeterChange::Allowance(dice.maybe(|dice| OwnAllowance::Amount(amount(dice)))),
            1 => MeterChange::RemoveTopUp(TopUpId::of(&meter, &reference)),
            2 => MeterChange::Lower {
                by: amount(dice),
                reason: reference,
            },
            3 => MeterChange::ReleaseHold(hold),
            _ => MeterChange::TopUp {
                amount: 5 + amount(dice) / 8,
                reference,
                until: dice.maybe(|dice| dice.within(90)),
            },
        };
        Command::ChangeMeter(Box::new(ChangeMeter { license, meter, change }))
    }),
];

/// A run of floating seats or activations at the newest version, in which every other command is about meters.
pub(crate) fn run(events: Range<usize>) -> impl Strategy<Value = Run> {
    let halves = events.start.div_ceil(2)..events.end.div_ceil(2);
    let halves = halves.start..halves.end.max(halves.start + 1);
    let runs = prop_oneof![floating_run(halves.clone()), activations::run(halves)];
    let own = prop::collection::vec(
        commands(&[
            METERS,
            SITE_METERS,
            &[sales::STATE, sales::STATE, sales::UNDO, sales::FREE_PLAN],
        ]),
        61,
    );
    (runs, any::<[Rolls; 2]>(), own).prop_map(|(mut run, rolls, own)| {
        run.start.push(cluster::raise(ClusterVersion::NEWEST.get()));
        let plans = [
            Maker(1, |dice| with_meters(dice, 0)),
            Maker(1, |dice| with_meters(dice, 1)),
        ];
        let first = plans
            .into_iter()
            .zip(rolls)
            .map(|(maker, rolls)| Event::Other(maker, rolls));
        let mixed = run
            .events
            .into_iter()
            .zip(own.into_iter().cycle())
            .flat_map(<[Event; 2]>::from);
        run.events = first.chain(mixed).collect();
        run
    })
}

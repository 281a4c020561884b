//! Commands about activations, trials and the dates of licenses. All durations are only seconds long, so that they
//! expire during a run.

use std::ops::Range;

use ledger::Ledger;
use ledger::activation::{
    Activation, ActivationTerms, CheckPermit, EndActivation, ForPermit, Hardware, Mover, Part, Presented,
};
use ledger::catalogue::{CreatePlan, Dates, HolderPolicy, PlanTerms, SetLicense, SetPlan, Term, UpdatePlan};
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode};
use ledger::command::Command;
use ledger::document::{LicenseChange, WriteDocuments};
use ledger::id::{ActivationNo, EpochId, FingerprintHash, HolderKey, LicenseId, NodeId, ProductId, Seq, SessionHash};
use ledger::seat::{Acquire, Acquirer, Detail};
use ledger::site::{GrantedExtras, InstallGrantWith};
use ledger::time::{At, Span};
use ledger::write::Write;
use proptest::prelude::*;

use super::dice::{Dice, Maker, Rolls};
use super::{
    Event, PLANS, Run, START, cluster, commands, event_with_hardware_hash, lending_catalogue, licenses, plan_code,
    plan_id, terms,
};

pub(crate) const MACHINES: &[Maker] = &[
    Maker(8, |dice| {
        let (license, machine) = (dice.license(), dice.byte(5));
        let ask = Acquire {
            license,
            session: SessionHash::from_bytes(dice.fresh()),
            by_fingerprint: HolderKey::from_bytes([machine; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([machine; 32]),
            replaces: None,
            client: None,
        };
        let permit = ForPermit {
            hardware: hardware(dice, machine),
            is_chosen: dice.one_in(8),
            replaces: dice.maybe(|dice| number(dice, license)),
            return_hash: dice.one_in(8).then(|| part(machine)),
        };
        let released = dice.one_in(4).then(|| Detail::Released(dice.within(60)));
        Acquirer::Machine(ask).with(released.into_iter().chain([Detail::Permit(permit)]).collect())
    }),
    Maker(8, |dice| Command::CheckPermit(check(dice).into())),
    Maker(3, |dice| {
        let license = dice.license();
        Command::EndActivation(EndActivation {
            license,
            activation: number(dice, license),
            by: [Mover::Application, Mover::Portal, Mover::Staff][usize::from(dice.byte(3))],
            is_returned: dice.one_in(3),
        })
    }),
];

pub(crate) const STAFF: &[Maker] = &[
    Maker(3, |dice| {
        let id = plan_id(dice.byte(PLANS + 2));
        let is_trial = dice
            .ledger
            .activation_terms(id)
            .is_some_and(|terms| terms.trial.is_some())
            != dice.one_in(8);
        let activation = (!dice.one_in(8)).then(|| settings(dice, is_trial));
        let terms = by_machine(licenses::terms(dice));
        let plan = match dice.ledger.plan(id) {
            Some(_) => Write::Update(UpdatePlan {
                id,
                if_version: None,
                name: None,
                terms: Some(terms),
            }),
            None => Write::Create(new_plan(id.as_bytes()[0], terms)),
        };
        Command::SetPlan(SetPlan { plan, activation }.into())
    }),
    Maker(3, |dice| Command::SetLicense(set_license(dice))),
    Maker(1, |dice| {
        Command::WriteDocuments(Box::new(WriteDocuments {
            license: Some(LicenseChange::Set(set_license(dice))),
            ..WriteDocuments::default()
        }))
    }),
    Maker(4, |dice| {
        // Usually pick license 2, the only one that can be a trial from the start.
        let license = if dice.one_in(5) {
            dice.license()
        } else {
            super::license_id(2)
        };
        Command::ExtendTrial {
            license,
            activation: number(dice, license),
            ends_at: around(dice),
        }
    }),
];

pub(super) const EPOCHS: &[Maker] = &[Maker(1, |dice| {
    let to = At::from_ms(dice.now.ms() - 1_000 * u64::from(dice.below(60)));
    Command::BeginEpochFrom(BeginEpoch {
        number: dice.ledger.seq().epoch() + 1,
        id: EpochId::from_bytes(dice.fresh()),
        cause: dice
            .maybe(|_| EpochCause::ClockSetBack { to })
            .unwrap_or(EpochCause::MajorityLost),
        continues_from: dice.ledger.at(),
        node: FirstNode::Survivor(NodeId::new(1)),
        cluster: None,
    })
})];

/// Plans 0 and 3 are granted with activations, and plan 1 without.
pub(super) const GRANTS: &[Maker] = &[Maker(1, |dice| {
    let serial = dice.ledger.site().map_or(0, |site| site.serial.to_le_bytes()[0]) + 1;
    let plans = [[0, 1], [0, 1], [0, 1], [1, 0], [3, 1]][usize::from(dice.byte(5))];
    let terms = plans.map(|plan| (plan, by_machine(licenses::terms(dice))));
    let Command::InstallGrant(grant) = licenses::grant(serial, terms, dice.within(2_000)) else {
        unreachable!("it is a grant")
    };
    let extras = vec![GrantedExtras {
        id: grant.licenses[usize::from(plans[0] == 1)].id,
        activation: Some(settings(dice, false)),
        updates_until: dice.maybe(around),
    }];
    Command::InstallGrantWith(InstallGrantWith { grant, extras }.into())
})];

/// A run in which license 0 has activations, license 1 floating seats, and license 2 activations or trials.
pub(crate) fn run(events: Range<usize>) -> impl Strategy<Value = Run> {
    let event = prop_oneof![
        70 => event_with_hardware_hash(),
        70 => commands(&[MACHINES]),
        14 => commands(&[STAFF]),
        8 => commands(&[licenses::CATALOGUE, licenses::DOCUMENTS]),
        12 => commands(&[licenses::TEMPORARY, licenses::LOANS]),
        4 => commands(&[EPOCHS]),
        2 => commands(&[GRANTS]),
    ];
    let events = prop::collection::vec(event, events);
    ([terms(), terms()], any::<Rolls>(), events).prop_map(|(terms, rolls, mut events)| {
        let dice = &mut Dice {
            ledger: &Ledger::new(),
            now: START,
            rolls: rolls.iter(),
        };
        // Remove the long waits: ten minutes of ticks would end every term in these runs.
        events.retain(|event| !matches!(event, Event::Ticks { count: 250, .. }));
        Run {
            start: start(dice, terms),
            events,
        }
    })
}

fn start(dice: &mut Dice<'_>, [first, second]: [PlanTerms; 2]) -> Vec<Command> {
    let (first, has_trial) = (by_machine(first), dice.one_in(2));
    let set_plan = |dice: &mut Dice<'_>, create, is_trial| {
        let (plan, activation) = (Write::Create(create), Some(settings(dice, is_trial)));
        Command::SetPlan(SetPlan { plan, activation }.into())
    };
    let mut start = vec![cluster::found(), cluster::raise(3)];
    for command in lending_catalogue([first.clone(), second]) {
        match command {
            Command::CreatePlan(create) if create.id == plan_id(0) => {
                start.push(set_plan(dice, create, false));
                start.push(set_plan(dice, new_plan(2, first.clone()), true));
            }
            Command::CreateLicense(mut create) if has_trial && create.id == super::license_id(2) => {
                create.plan = plan_id(2);
                start.push(Command::CreateLicense(create));
            }
            Command::CreateLicense(create) => {
                let (license, dates) = (Write::Create(create), dates(dice));
                start.push(Command::SetLicense(SetLicense { license, dates }.into()));
            }
            other => start.push(other),
        }
    }
    start
}

pub(super) fn by_machine(terms: PlanTerms) -> PlanTerms {
    PlanTerms {
        holder: HolderPolicy::Fingerprint,
        ..terms
    }
}

pub(super) fn new_plan(number: u8, terms: PlanTerms) -> CreatePlan {
    CreatePlan {
        id: plan_id(number),
        product: ProductId::from_bytes([1; 16]),
        code: plan_code(number),
        name: "Plan".into(),
        terms,
    }
}

fn seconds(dice: &mut Dice<'_>, least: u64, more: u16) -> Span {
    Span::from_secs(least + u64::from(dice.below(more)))
}

/// A time shortly before or after the present.
fn around(dice: &mut Dice<'_>) -> At {
    At::from_ms(dice.within(60).ms() - 10_000)
}

pub(super) fn settings(dice: &mut Dice<'_>, is_trial: bool) -> ActivationTerms {
    let (offline, choice) = (seconds(dice, 2, 30), dice.below(240));
    let free_after = Span::from_ms(offline.ms() + seconds(dice, 1, 10).ms());
    ActivationTerms {
        offline_for: (choice % 6 > 0).then_some(offline),
        check_every: Span::from_secs(1),
        free_after: (choice % 6 > 1).then_some(free_after),
        moves: u32::from(choice / 6 % 4).checked_sub(1),
        moves_period: seconds(dice, 2, 200),
        allows_chosen_fingerprints: choice >= 120,
        lists_machines: None,
        trial: is_trial.then(|| seconds(dice, 2, 30)),
    }
}

fn dates(dice: &mut Dice<'_>) -> Dates {
    Dates {
        updates_until: dice.maybe(around),
        late: dice.maybe(|dice| seconds(dice, 1, 40)).unwrap_or_default(),
        term: dice.maybe(|dice| Term {
            length: seconds(dice, 1, 120),
            started_at: None,
        }),
    }
}

fn set_license(dice: &mut Dice<'_>) -> Box<SetLicense> {
    let license = if dice.one_in(4) {
        Write::Create(licenses::new_license(dice))
    } else {
        Write::Update(licenses::changed_license(dice))
    };
    Box::new(SetLicense {
        license,
        dates: dates(dice),
    })
}

fn part(byte: u8) -> Part {
    Part::of(HolderKey::from_bytes([byte; 16]))
}

/// A machine's parts. Some are missing, or come from another machine.
fn hardware(dice: &mut Dice<'_>, machine: u8) -> Hardware {
    let mut one = |place: u8| match dice.byte(8) {
        0 if place > 0 => None,
        1 => Some(part(0x10 * place + dice.byte(5))),
        _ => Some(part(0x10 * place + machine)),
    };
    Hardware([one(0), one(1), one(2)])
}

fn stored<'a>(dice: &mut Dice<'a>, license: LicenseId) -> Option<&'a Activation> {
    let ledger = dice.ledger;
    dice.one_of(ledger.activations_of(license, None))
}

fn number(dice: &mut Dice<'_>, license: LicenseId) -> ActivationNo {
    stored(dice, license).map_or(ActivationNo::new(1), |row| row.no)
}

/// A permit check for a stored activation, for an ended one, or for one from a lost history that used the same sequence
/// numbers.
fn check(dice: &mut Dice<'_>) -> CheckPermit {
    let (license, machine, ledger) = (dice.license(), dice.byte(5), dice.ledger);
    let row = stored(dice, license).filter(|_| !dice.one_in(3));
    let offline_app = dice.one_of(
        ledger
            .offline_apps_of(license)
            .filter_map(|offline_app| ActivationNo::of_holder(offline_app.holder)),
    );
    let near = ActivationNo::new((ledger.seq().get() + u64::from(dice.byte(12))).saturating_sub(4));
    let activation = row
        .map(|row| row.no)
        .or(offline_app.filter(|_| dice.one_in(2)))
        .unwrap_or(near);
    let measured = row
        .map(|row| row.hardware)
        .filter(|own| !own.is_empty() && !dice.one_in(6));
    CheckPermit {
        license,
        presented: Presented {
            activation,
            seq: Seq::new(activation.get()),
            activated_at: row.map_or(dice.now, |row| row.activated_at),
            until: dice.maybe(around),
            ends_at: (!dice.one_in(4)).then(|| around(dice)),
        },
        hardware: measured.unwrap_or_else(|| hardware(dice, machine)),
        fingerprint: row.map_or(part(machine), |row| row.fingerprint),
        client: None,
    }
}

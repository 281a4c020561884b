//! Plans with activations, their permits and moves, and trials.

use ledger::activation::{ActivationTerms, CheckPermit, EndActivation, ForPermit, Hardware, Mover, Part, Presented};
use ledger::actor::Actor;
use ledger::catalogue::{HolderPolicy, OldKey, SetPlan, UpdateLicense, UpdatePlan};
use ledger::command::Command;
use ledger::document::{LicenseChange, WriteDocuments};
use ledger::id::{ActivationNo, HolderKey, LicenseId, Seq};
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, Detail};
use ledger::sharing::Effect;
use ledger::time::{At, Span};
use ledger::write::Write;

use crate::asking::{LICENSE, acquire, granted, start};
use crate::catalogue::{customer, license, plan, product};
use crate::format::Log;
use crate::fourth::act_as_customer;
use crate::log::{Recording, START};
use crate::second::{UNKNOWN, borrow, lending, loan, new_key, resized, write};
use crate::sharing::{counts, rule, set_rules, set_units, units};
use crate::values::{DAY, YEAR_10000, id, terms};

pub(crate) fn record() -> Vec<Log> {
    vec![plans(), permits(), trials()]
}

pub(crate) fn set_plan(set: SetPlan) -> Command {
    Command::SetPlan(Box::new(set))
}

pub(crate) fn new_plan(number: u16, activation: ActivationTerms) -> SetPlan {
    SetPlan {
        plan: Write::Create(plan(number, &format!("plan{number}"))),
        activation: Some(activation),
    }
}

pub(crate) fn unchanged(number: u16) -> UpdatePlan {
    UpdatePlan {
        id: plan(number, "").id,
        if_version: None,
        name: None,
        terms: None,
    }
}

pub(crate) fn trial() -> ActivationTerms {
    ActivationTerms {
        trial: Some(Span::from_secs(4)),
        ..ActivationTerms::default()
    }
}

fn move_to_plan(number: u16) -> UpdateLicense {
    UpdateLicense {
        plan: Some(plan(number, "").id),
        ..resized(LICENSE, 2)
    }
}

fn plans() -> Log {
    let mut log = start("plans with activations", lending(1));
    log.refuse_each(
        &(plan(2, "desk"), ActivationTerms::default()),
        &[
            |asked| asked.1.offline_for = Some(Span::from_secs(1)),
            |asked| asked.1.check_every = Span::from_ms(999),
            |asked| asked.1.free_after = Some(Span::from_secs(3_661 * 86_400)),
            |asked| asked.1.moves_period = Span::default(),
            |asked| asked.1.trial = Some(Span::default()),
            |asked| asked.1.offline_for = None,
            |asked| asked.1.free_after = Some(DAY),
            |asked| asked.1.check_every = Span::from_secs(30 * 86_400),
            |asked| asked.1.moves = Some(10_000_001),
            |asked| asked.0.terms.holder = HolderPolicy::User,
            |asked| asked.0.code = "".into(),
            |asked| asked.0.id = plan(1, "").id,
        ],
        |(create, activation)| {
            let (plan, activation) = (Write::Create(create), Some(activation));
            set_plan(SetPlan { plan, activation })
        },
    );
    log.accept(set_plan(new_plan(2, ActivationTerms::default())));
    log.accept(set_plan(new_plan(3, trial())));
    log.accept(Command::CreatePlan(plan(4, "cores")));
    log.accept(set_units(4, units()));
    let mut by_user = terms();
    by_user.holder = HolderPolicy::User;
    // Try each way to change each kind of plan, with valid and invalid values.
    for number in [9, 1, 4, 2] {
        for (name, terms) in [
            (Some("".into()), None),
            (None, Some(by_user.clone())),
            (None, Some(lending(1))),
        ] {
            let update = UpdatePlan {
                name,
                terms,
                ..unchanged(number)
            };
            log.run(Command::UpdatePlan(update.clone()));
            for activation in [None, Some(ActivationTerms::default())] {
                let plan = Write::Update(update.clone());
                log.run(set_plan(SetPlan { plan, activation }));
            }
        }
    }
    log.refuse(set_units(2, units()));
    log.refuse(set_units(2, ledger::sharing::UnitTerms::default()));
    log.refuse(Command::CreatePlan(plan(2, "again")));
    log.refuse(Command::UpdateLicense(move_to_plan(3)));
    let session = granted(&log.accept(borrow(loan(1, 1))));
    log.accept(set_rules(vec![rule(Effect::Allow, "seats", None)]));
    log.refuse(Command::UpdateLicense(move_to_plan(2)));
    log.accept(set_rules(Vec::new()));
    log.refuse(Command::UpdateLicense(move_to_plan(2)));
    let written_off = None;
    log.accept(Command::EndLoan { session, written_off });
    log.accept(Command::Acquire(acquire(2, 1)));
    log.refuse(write(WriteDocuments {
        license: Some(LicenseChange::Update(move_to_plan(2))),
        ..WriteDocuments::default()
    }));
    log.accept(Command::UpdateLicense(move_to_plan(2)));
    log.refuse(set_rules(Vec::new()));
    log.refuse(borrow(loan(3, 1)));
    log.refuse(Acquirer::Machine(acquire(4, 1)).with(vec![Detail::Use(counts(&[("cores", 1)]))]));
    log.accept(Command::Acquire(acquire(5, 1)));
    log.accept(Command::UpdateLicense(move_to_plan(1)));
    log.finish()
}

fn hardware(machine: u16) -> Hardware {
    Hardware([100, 200, 300].map(|part| Some(Part::of(HolderKey::from_bytes(id(part + machine))))))
}

fn activate(machine: u16, is_chosen: bool, replaces: Option<ActivationNo>) -> Command {
    Acquirer::Machine(acquire(machine, machine)).with(vec![Detail::Permit(ForPermit {
        hardware: hardware(machine),
        is_chosen,
        replaces,
        return_hash: None,
    })])
}

fn activated(log: &mut Recording, machine: u16, replaces: Option<ActivationNo>) -> ActivationNo {
    match log.accept(activate(machine, false, replaces)) {
        Outcome::Permitted(permit) => permit.activation,
        other => panic!("{other:?} is no permit"),
    }
}

fn check(license: LicenseId, machine: u16, activation: ActivationNo) -> Command {
    Command::CheckPermit(Box::new(CheckPermit {
        license,
        presented: Presented {
            activation,
            seq: Seq::new(activation.get()),
            activated_at: START,
            until: Some(START.after(DAY)),
            ends_at: None,
        },
        hardware: hardware(machine),
        fingerprint: Part::of(HolderKey::from_bytes(id(machine))),
        client: None,
    }))
}

fn end(license: LicenseId, activation: ActivationNo, by: Mover) -> Command {
    Command::EndActivation(EndActivation {
        license,
        activation,
        by,
        is_returned: by == Mover::Application,
    })
}

fn permits() -> Log {
    let mut log = start("permits", terms());
    log.refuse(check(LICENSE, 1, ActivationNo::new(1_000)));
    let one_move = ActivationTerms {
        moves: Some(1),
        ..ActivationTerms::default()
    };
    log.accept(set_plan(new_plan(2, one_move)));
    log.accept(Command::UpdateLicense(move_to_plan(2)));
    log.refuse(activate(1, true, None));
    let (first, second) = (activated(&mut log, 1, None), activated(&mut log, 2, None));
    log.refuse(activate(3, false, None));
    let third = activated(&mut log, 3, Some(first));
    log.refuse(activate(4, false, Some(second)));
    log.refuse(check(UNKNOWN, 2, second));
    log.refuse(check(LICENSE, 1, first));
    log.refuse(check(LICENSE, 5, ActivationNo::new(1_000)));
    log.accept(check(LICENSE, 2, second));
    log.refuse(end(UNKNOWN, second, Mover::Staff));
    log.refuse(end(LICENSE, second, Mover::Application));
    log.accept(end(LICENSE, second, Mover::Portal));
    log.accept(end(LICENSE, second, Mover::Portal));
    log.accept(check(LICENSE, 5, ActivationNo::new(1_000)));
    log.refuse(extend_trial(third, START.after(DAY)));
    act_as_customer(&mut log);
    log.refuse(Command::ReplaceKey(new_key(2, OldKey::EndsWithSessions)));
    log.actor = Actor::System;
    log.accept(Command::ReplaceKey(new_key(2, OldKey::EndsWithSessions)));
    log.refuse(check(LICENSE, 3, third));
    log.finish()
}

fn extend_trial(activation: ActivationNo, ends_at: At) -> Command {
    Command::ExtendTrial {
        license: LICENSE,
        activation,
        ends_at,
    }
}

fn trials() -> Log {
    let mut log = Recording::start("trials");
    log.run_batch([
        Command::CreateProduct(product(1, "usher")),
        Command::CreateCustomer(customer(1)),
        set_plan(new_plan(1, trial())),
        Command::CreateLicense(license(1, 1)),
    ]);
    let (first, second) = (activated(&mut log, 1, None), activated(&mut log, 2, None));
    log.refuse(activate(3, false, None));
    log.refuse(end(LICENSE, first, Mover::Portal));
    log.refuse(extend_trial(first, YEAR_10000));
    log.refuse(extend_trial(ActivationNo::new(1_000), START));
    log.accept(extend_trial(first, START.after(DAY)));
    log.wait(Span::from_secs(6));
    log.refuse(check(LICENSE, 2, second));
    activated(&mut log, 3, None);
    log.accept(end(LICENSE, first, Mover::Staff));
    log.finish()
}

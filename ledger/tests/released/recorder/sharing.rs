//! Units, rules and queues.

use std::sync::Arc;

use ledger::activation::ActivationTerms;
use ledger::catalogue::{PlanTerms, SetPlanUnits};
use ledger::command::Command;
use ledger::id::{AdditionNo, TicketNo};
use ledger::loan::BorrowWith;
use ledger::outcome::Outcome;
use ledger::seat::{Acquirer, Detail};
use ledger::sharing::{
    ChangeUnits, CountedFeature, Counter, Counting, Counts, Effect, Facts, Group, Network, Per, Rule, Rules, Subject,
    Unit, UnitChange, UnitTerms,
};
use ledger::site::InstallGrantWithUnits;
use ledger::time::Span;
use ledger::write::Write;

use crate::activations::unchanged;
use crate::asking::{LICENSE, acquire, granted, start};
use crate::catalogue::{license, plan};
use crate::format::Log;
use crate::log::{Recording, START};
use crate::second::{UNKNOWN, lending, loan, resized};
use crate::third::granted_with;
use crate::values::{DAY, YEAR_10000, ascii, terms, text};

pub(crate) fn record() -> Vec<Log> {
    vec![plans(), amounts(), rules(), requests(), loans(), queue(), site()]
}

pub(crate) fn counts(counts: &[(&str, u32)]) -> Counts {
    counts.iter().map(|(name, count)| ((*name).into(), *count)).collect()
}

fn unit(amount: u32) -> Unit {
    let counting = Counting::Sum;
    Unit { amount, counting }
}

fn feature(unit: &str, cost: u32) -> CountedFeature {
    let unit = unit.into();
    CountedFeature { unit, cost }
}

/// Eight cores, of which a solver takes two.
pub(crate) fn units() -> UnitTerms {
    UnitTerms {
        units: [("cores".into(), unit(8))].into(),
        features: [("solver".into(), feature("cores", 2))].into(),
        default_use: None,
    }
}

pub(crate) fn set_units(plan: u16, units: UnitTerms) -> Command {
    let plan = Write::Update(unchanged(plan));
    Command::SetPlanUnits(Box::new(SetPlanUnits { plan, units }))
}

pub(crate) fn with_units(name: &'static str, terms: PlanTerms) -> Recording {
    let mut log = start(name, PlanTerms { seats: 9, ..terms });
    log.accept(set_units(1, units()));
    log
}

fn plans() -> Log {
    let mut log = start("plans with units", terms());
    log.refuse_each(
        &(1, units()),
        &[
            |asked| asked.1.units = (0..513).map(|name| (format!("u{name}").into(), unit(1))).collect(),
            |asked| {
                asked.1.features = (0..513)
                    .map(|name| (format!("f{name}").into(), feature("u", 1)))
                    .collect();
            },
            |asked| _ = asked.1.units.insert("all cores".into(), unit(1)),
            |asked| _ = asked.1.units.insert("gpus".into(), unit(u32::MAX)),
            |asked| _ = asked.1.features.insert("1 st".into(), feature("cores", 1)),
            |asked| _ = asked.1.features.insert("cores".into(), feature("cores", 1)),
            |asked| _ = asked.1.features.insert("mesh".into(), feature("disks", 1)),
            |asked| _ = asked.1.features.insert("post".into(), feature("cores", 0)),
            |asked| asked.1.default_use = Some(counts(&[("cores", 0)])),
            |asked| asked.1.default_use = Some(counts(&[("disks", 1)])),
            |asked| asked.1.default_use = Some(counts(&[("solver", 5)])),
            |asked| asked.0 = 9,
        ],
        |(plan, units)| set_units(plan, units),
    );
    let default_use = Some(Counts::new());
    log.refuse(set_units(
        1,
        UnitTerms {
            default_use,
            ..UnitTerms::default()
        },
    ));
    for code in ["", "cores"] {
        let (plan, units) = (Write::Create(plan(2, code)), units());
        log.run(Command::SetPlanUnits(Box::new(SetPlanUnits { plan, units })));
    }
    log.accept(set_units(2, UnitTerms::default()));
    log.finish()
}

fn change(change: UnitChange) -> ChangeUnits {
    ChangeUnits {
        license: LICENSE,
        if_version: None,
        change,
    }
}

fn own(unit: &str, amount: u32) -> UnitChange {
    UnitChange::Own([(unit.into(), Some(amount))].into())
}

fn add(unit: &str, count: u32, seconds: u64) -> UnitChange {
    let (unit, until) = (unit.into(), START.after(Span::from_secs(seconds)));
    UnitChange::Add { unit, count, until }
}

fn change_units(change: ChangeUnits) -> Command {
    Command::ChangeUnits(Box::new(change))
}

fn amounts() -> Log {
    let mut log = start("amounts", terms());
    log.refuse(change_units(change(own("cores", 1))));
    log.accept(set_units(1, units()));
    log.refuse_each(
        &change(own("cores", 4)),
        &[
            |asked| asked.license = UNKNOWN,
            |asked| asked.if_version = Some(9),
            |asked| asked.change = own("seats", 1),
            |asked| asked.change = own("disks", 1),
            |asked| asked.change = own("cores", u32::MAX),
            |asked| asked.change = add("disks", 1, 9),
            |asked| asked.change = add("cores", 0, 9),
            |asked| asked.change = add("cores", 1, 0),
            |asked| asked.change = add("cores", 1, YEAR_10000.ms() / 1_000),
            |asked| asked.change = UnitChange::EndAddition(AdditionNo::new(1)),
        ],
        change_units,
    );
    log.accept(change_units(change(own("cores", 4))));
    log.run_batch((0..65).map(|_| change_units(change(add("cores", 1, 2)))));
    let last = AdditionNo::new(log.ledger.seq().get() - 1);
    log.accept(change_units(change(UnitChange::EndAddition(last))));
    log.wait(Span::from_secs(2));
    log.accept(change_units(change(UnitChange::Own([("cores".into(), None)].into()))));
    log.finish()
}

pub(crate) fn rule(effect: Effect, counter: &str, project: Option<&str>) -> Rule {
    Rule {
        effect,
        counter: Counter::named(counter),
        subjects: project.map(|name| vec![Subject::Project(name.into())]),
    }
}

fn replace_rules(rules: Rules) -> Command {
    Command::SetRules {
        license: LICENSE,
        if_version: None,
        rules: Arc::new(rules),
    }
}

pub(crate) fn set_rules(rules: Vec<Rule>) -> Command {
    let (patience, groups) = (Span::from_secs(2), Vec::new());
    replace_rules(Rules {
        patience,
        groups,
        rules,
    })
}

fn group(name: &str, members: Option<Vec<Subject>>) -> Group {
    let name = name.into();
    Group { name, members }
}

fn allow(subjects: Vec<Subject>) -> Rule {
    Rule {
        subjects: Some(subjects),
        ..rule(Effect::Allow, "seats", None)
    }
}

fn rules() -> Log {
    let mut log = with_units("rules", terms());
    let valid = Rules::default();
    let large: [fn(&mut Rules); 4] = [
        |asked| asked.rules = vec![rule(Effect::Allow, "seats", None); 1_001],
        |asked| asked.groups = vec![group("g", None); 201],
        |asked| asked.rules.push(allow(vec![Subject::Host("h".into()); 5_001])),
        |asked| asked.rules.push(allow(vec![Subject::Host(ascii((128 << 10) + 1))])),
    ];
    for fault in large {
        log.refuse_each(&valid, &[fault], replace_rules);
    }
    log.refuse_each(
        &valid,
        &[
            |asked| asked.patience = Span::from_secs(8 * 86_400),
            |asked| asked.groups.insert(0, group("", None)),
            |asked| asked.groups = vec![group("twice", None); 2],
            |asked| asked.groups = vec![group("empty", Some(Vec::new()))],
            |asked| asked.groups = vec![group("outer", Some(vec![Subject::Group("inner".into())]))],
            |asked| asked.rules = vec![rule(Effect::Allow, "disks", None)],
            |asked| asked.rules = vec![rule(Effect::Maximum(0), "cores", None)],
            |asked| asked.rules = vec![rule(Effect::Priority(101), "cores", None)],
            |asked| asked.rules = vec![rule(Effect::Borrow(366), "cores", None)],
            |asked| asked.rules = vec![allow(vec![Subject::User(text(256))])],
            |asked| asked.rules = vec![allow(vec![Subject::Group("unknown".into())])],
            |asked| {
                asked.rules = vec![allow(vec![Subject::Network(Network {
                    address: 0,
                    prefix: 129,
                })])];
            },
            |asked| asked.rules = vec![allow(vec![Subject::SystemUser("*a*".into())])],
            |asked| {
                asked.rules = vec![
                    rule(Effect::Deny, "cores", Some("a*")),
                    rule(Effect::Allow, "cores", Some("ab")),
                ];
            },
            |asked| asked.rules = vec![rule(Effect::Reserve(9), "cores", Some("a"))],
        ],
        replace_rules,
    );
    for (license, if_version) in [(UNKNOWN, None), (LICENSE, Some(9))] {
        let rules = Arc::new(valid.clone());
        log.refuse(Command::SetRules {
            license,
            if_version,
            rules,
        });
    }
    log.accept(replace_rules(valid));
    log.finish()
}

fn facts(project: &str) -> Facts {
    Facts {
        project: Some(project.into()),
        ..Facts::default()
    }
}

pub(crate) fn ask((number, named, facts): (u16, Counts, Facts)) -> Command {
    Acquirer::Machine(acquire(number, number)).with(vec![Detail::Use(named), Detail::Facts(Box::new(facts))])
}

fn cores(count: u32) -> Counts {
    counts(&[("cores", count)])
}

fn requests() -> Log {
    let mut log = with_units("requests for units", terms());
    log.accept(set_rules(vec![
        rule(Effect::Deny, "cores", Some("denied")),
        rule(Effect::Reserve(2), "cores", Some("urgent")),
        rule(Effect::Maximum(3), "cores", Some("small")),
        rule(Effect::MaximumEach(7, Per::Project), "cores", None),
    ]));
    log.refuse_each(
        &(1, cores(2), facts("small")),
        &[
            |asked| asked.1 = (0..513).map(|name| (format!("u{name}").into(), 1)).collect(),
            |asked| asked.1 = counts(&[("all cores", 1)]),
            |asked| asked.1 = cores(0),
            |asked| asked.2.groups = Some(vec!["g".into(); 201]),
            |asked| asked.2.host = Some(text(256)),
            |asked| asked.1 = Counts::new(),
            |asked| asked.1 = counts(&[("disks", 1)]),
            |asked| asked.2.project = Some("denied".into()),
            |asked| asked.1 = cores(4),
        ],
        ask,
    );
    log.refuse(ask((1, cores(7), facts("other"))));
    log.accept(ask((1, cores(2), facts("small"))));
    log.refuse(ask((1, cores(1), facts("small"))));
    log.refuse(ask((2, cores(2), facts("small"))));
    log.refuse(ask((3, cores(5), facts("other"))));
    log.accept(ask((4, counts(&[("solver", 3)]), facts("urgent"))));
    log.finish()
}

fn loans() -> Log {
    let mut log = with_units("loans with units", lending(9));
    log.accept(set_rules(vec![
        rule(Effect::Borrow(0), "seats", Some("never")),
        rule(Effect::Borrow(1), "seats", Some("day")),
        rule(Effect::Borrow(2), "seats", Some("days")),
    ]));
    let mut valid = BorrowWith {
        borrow: loan(1, 1),
        named: cores(5),
        facts: facts("other"),
    };
    valid.borrow.until = START.after(Span::from_secs(3 * DAY.ms() / 1_000));
    let borrow = |with| Command::BorrowWith(Box::new(with));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.borrow.license = UNKNOWN,
            |asked| asked.named = cores(0),
            |asked| asked.borrow.until = START,
            |asked| asked.named = Counts::new(),
            |asked| asked.facts = facts("never"),
            |asked| asked.facts = facts("day"),
            |asked| asked.facts = facts("days"),
            |asked| asked.named = cores(9),
        ],
        borrow,
    );
    log.accept(borrow(valid.clone()));
    log.accept(borrow(valid.clone()));
    log.refuse(borrow(BorrowWith {
        named: cores(1),
        ..valid.clone()
    }));
    log.refuse(borrow(BorrowWith {
        borrow: loan(2, 2),
        ..valid.clone()
    }));
    // If no seat is free and the request is also too large, a loan is refused for the seat, and an acquire for its
    // size.
    log.accept(Command::UpdateLicense(resized(LICENSE, 1)));
    let (borrowed, named) = (loan(3, 3), cores(9));
    log.refuse(borrow(BorrowWith {
        borrow: borrowed,
        named,
        ..valid
    }));
    log.refuse(ask((4, cores(9), facts("other"))));
    log.finish()
}

fn wait(session: u16, holder: u16, count: u32) -> Command {
    Acquirer::Machine(acquire(session, holder)).with(vec![Detail::Use(cores(count)), Detail::MayWait])
}

fn ticket(outcome: &Outcome) -> TicketNo {
    let Outcome::Queued(place) = outcome else {
        panic!("{outcome:?} is no ticket")
    };
    place.ticket
}

fn queue() -> Log {
    let ttl = Span::from_secs(60);
    let mut log = with_units("queue", PlanTerms { ttl, ..terms() });
    log.accept(set_rules(Vec::new()));
    let session = granted(&log.accept(wait(1, 1, 6)));
    let (large, other) = (ticket(&log.accept(wait(2, 2, 7))), ticket(&log.accept(wait(3, 2, 3))));
    log.refuse(wait(4, 2, 3));
    log.refuse(wait(2, 2, 6));
    log.wait(Span::from_secs(4));
    log.refuse(ask((5, cores(1), Facts::default())));
    log.accept(Command::Release { session });
    log.accept(Command::RestartTurns);
    log.wait(Span::from_secs(12));
    log.accept(Command::KeepTicket { ticket: large });
    log.accept(Command::LeaveQueue { ticket: other });
    log.accept(Command::LeaveQueue { ticket: other });
    log.refuse(Command::KeepTicket { ticket: other });
    granted(&log.accept(wait(2, 2, 7)));
    log.finish()
}

fn activate(asked: &mut InstallGrantWithUnits) {
    asked.grant.extras[0].activation = Some(ActivationTerms::default());
    asked.grant.grant.licenses[0].plan.code = "desk".into();
}

fn site() -> Log {
    let mut log = with_units("site with units", terms());
    let granted = |serial, amount| InstallGrantWithUnits {
        grant: granted_with(serial, PlanTerms { seats: 20, ..terms() }, None),
        units: [(
            UNKNOWN,
            UnitTerms {
                units: [("cores".into(), unit(amount))].into(),
                ..units()
            },
        )]
        .into(),
    };
    let install = |grant| Command::InstallGrantWithUnits(Box::new(grant));
    log.refuse_each(
        &granted(1, 8),
        &[
            |asked| asked.grant.extras[0].updates_until = Some(YEAR_10000),
            |asked| asked.units.values_mut().for_each(|units| units.units.clear()),
            activate,
            |asked| {
                activate(asked);
                asked.units.insert(UNKNOWN, UnitTerms::default());
            },
        ],
        install,
    );
    log.accept(Command::UpdateLicense(resized(LICENSE, 9)));
    log.accept(install(granted(1, 8)));
    log.refuse(set_units(1, units()));
    log.refuse(change_units(change(add("cores", 1, 9))));
    log.refuse(change_units(change(own("cores", 9))));
    log.accept(ask((1, cores(3), Facts::default())));
    log.accept(ask((2, cores(3), Facts::default())));
    log.accept(change_units(change(own("cores", 5))));
    let mut second = license(2, 1);
    second.seats = Some(2);
    log.accept(Command::CreateLicense(second));
    log.accept(install(granted(2, 4)));
    log.finish()
}

//! Commands about units, rules and queues. Amounts are small and times are short, so that runs reach the limits and the
//! queue's `patience`.

use std::ops::Range;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{HolderPolicy, PlanSetting, PlanTerms, PutPlan, SetPlanUnits, UpdatePlan};
use ledger::command::Command;
use ledger::id::{FingerprintHash, HolderKey, LicenseId, SessionHash, SessionNo, TicketNo};
use ledger::loan::BorrowWith;
use ledger::seat::{Acquire, ClientInfo, Detail, SystemUser};
use ledger::sharing::{
    ChangeUnits, CountedFeature, Counter, Counting, Counts, Effect, Facts, Group, Network, Per, PutRules, Rule,
    RuleChanges, Rules, Subject, Ticket, Turn, Unit, UnitChange, UnitTerms,
};
use ledger::site::{GrantedAddition, PutGrant};
use ledger::time::Span;
use ledger::version::{ClusterVersion, Feature};
use ledger::write::Write;
use proptest::prelude::*;

use super::caller::{by, hardware_detail};
use super::dice::{Dice, Maker, Rolls};
use super::{
    Event, LICENSES, PLANS, Run, START, Vouched, activations, cluster, commands, event_with_hardware_hash,
    lending_catalogue, license_id, licenses, plan_id, terms,
};

/// The first byte of the session hashes that this module generates. The following bytes encode the request, so that it
/// can be repeated.
const REPEATABLE: u8 = 0xdd;

pub(crate) const ACQUIRES: &[Maker] = &[Maker(1, |dice| {
    let (license, machine) = (busy_license(dice), dice.byte(5));
    let mut hash: [u8; 32] = [REPEATABLE; 32];
    let (cores, solvers, project, hardware_hash) = (dice.byte(7), dice.byte(6), dice.byte(4), dice.byte(12));
    hash[1..7].copy_from_slice(&[machine, cores, solvers, project, hardware_hash, dice.byte(3)]);
    hash[7..23].copy_from_slice(&dice.fresh::<16>());
    let own = dice.ledger.holdings_of(license);
    let own = own.filter(|row| row.demand.requester.host == Some(host(machine)));
    let replaces = dice.one_of(own).map(|row| row.session).filter(|_| dice.one_in(3));
    acquire(dice.ledger, license, hash, replaces)
})];

const CLIENTS: &[Maker] = &[
    // A client whose turn has come, or sometimes any other, repeats its acquire.
    Maker(10, |dice| {
        let is_any = dice.one_in(5);
        let found = ticket(dice, |ticket| is_any || ticket.is_ready());
        found.map_or(Command::Tick, |it| {
            acquire(dice.ledger, it.license, *it.hash.as_bytes(), it.replaces)
        })
    }),
    Maker(5, |dice| {
        let has_missed = dice.one_in(2);
        let ticket = ticket_no(dice, |ticket| !has_missed || ticket.turn == Turn::Missed);
        Command::KeepTicket { ticket }
    }),
    Maker(1, |dice| Command::LeaveQueue {
        ticket: ticket_no(dice, |_| true),
    }),
    Maker(1, |_| Command::RestartTurns),
    Maker(10, |dice| {
        let holdings = dice.ledger.holdings_of(busy_license(dice));
        Command::Release {
            session: dice.one_of(holdings).map_or_default(|row| row.session),
        }
    }),
    Maker(2, |dice| {
        let Command::Borrow(mut borrow) = licenses::LOANS[0].1(dice) else {
            unreachable!("it is a loan")
        };
        borrow.license = busy_license(dice);
        Command::BorrowWith(Box::new(BorrowWith {
            named: named(dice.byte(4), dice.byte(6)),
            facts: facts(borrow.fingerprint.as_bytes()[0], dice.byte(4)),
            borrow: *borrow,
        }))
    }),
];

pub(crate) const UNITS: &[Maker] = &[
    Maker(1, |dice| {
        let plan = dice.byte(PLANS);
        let units = if dice.one_in(6) {
            UnitTerms::default()
        } else {
            unit_terms(dice)
        };
        set_units(plan, units)
    }),
    Maker(4, |dice| {
        let (license, unit) = (busy_license(dice), unit(dice));
        let additions = dice.ledger.current_units(license).additions;
        let change = match (dice.byte(5), dice.one_of(additions)) {
            (0, Some(addition)) => UnitChange::EndAddition(addition.no),
            (1 | 2, _) => UnitChange::Own([(unit, (!dice.one_in(4)).then(|| dice.byte(10).into()))].into()),
            _ => UnitChange::Add {
                unit,
                count: 1 + u32::from(dice.byte(4)),
                until: dice.within(15),
            },
        };
        Command::ChangeUnits(Box::new(ChangeUnits {
            license,
            if_version: None,
            change,
        }))
    }),
];

pub(super) const RULES: &[Maker] = &[Maker(1, |dice| {
    let (license, is_newest) = (busy_license(dice), dice.ledger.supports(Feature::RuleSettings));
    set_rules(dice, license, is_newest)
})];

pub(super) const LOST_CONNECTION: Maker = Maker(1, |dice| {
    if !dice.ledger.supports(Feature::JobQueue) {
        return Command::Tick;
    }
    Command::PassOverTicket {
        ticket: ticket_no(dice, |_| true),
    }
});

const GRANTS: &[Maker] = &[Maker(1, |dice| {
    let serial = dice.ledger.site().map_or(0, |site| site.serial.to_le_bytes()[0]) + 1;
    let plans = [[0, 1], [0, 1], [0, 1], [1, 0], [3, 1]][usize::from(dice.byte(5))];
    let terms = plans.map(|plan| (plan, with_spare_seats(licenses::terms(dice))));
    let Command::InstallGrant(grant) = licenses::grant(serial, terms, dice.within(2_000).after(Span::from_secs(600)))
    else {
        unreachable!("it is a grant")
    };
    let mut units = unit_terms(dice);
    units
        .units
        .values_mut()
        .for_each(|unit| unit.amount *= 1 + u32::from(dice.byte(2)));
    let mut put = PutGrant::from(&grant);
    let settings = &mut put.licenses[0].settings;
    settings.units = Some(units);
    if dice.ledger.supports(Feature::WholeGrants) {
        let mut addition = || GrantedAddition {
            until: dice.within(15),
            seats: dice.byte(3).into(),
            units: [(unit(dice), dice.byte(6).into())].into(),
            is_purchase: dice.one_in(3),
            has_ended: false,
        };
        settings.additions = vec![addition(), addition()];
    }
    put.into()
})];

/// Counts the seats of the first plan by system user, takes a unit from it, or gives a license a unit that its plan lacks.
const NEWEST: &[Maker] = &[Maker(1, |dice| {
    let plan = dice.ledger.plan(plan_id(0));
    let Some(plan) = plan.filter(|_| dice.ledger.supports(Feature::SystemUsers)) else {
        return Command::Tick;
    };
    if dice.one_in(2) {
        let (license, name) = (busy_license(dice), unit(dice));
        if dice.one_in(4) {
            let mut units = unit_terms(dice);
            (units.features, units.default_use) = Default::default();
            units.units.remove(&name);
            return set_units(0, units);
        }
        let counting = [Counting::Sum, Counting::Largest][usize::from(dice.byte(2))];
        let unit = (!dice.one_in(3)).then(|| Unit {
            amount: dice.byte(6).into(),
            counting,
        });
        let name = if dice.one_in(3) { "kit".into() } else { name };
        let change = UnitChange::Define([(name, unit)].into());
        return Command::ChangeUnits(Box::new(ChangeUnits {
            license,
            if_version: None,
            change,
        }));
    }
    let holder = [HolderPolicy::SystemUser, HolderPolicy::SystemUserAndFingerprint][usize::from(dice.one_in(3))];
    let terms = Some(PlanTerms {
        holder,
        ..plan.terms.clone()
    });
    PutPlan {
        plan: Write::Update(UpdatePlan {
            id: plan.id,
            if_version: None,
            name: None,
            terms,
        }),
        settings: vec![PlanSetting::ComputersPerUser(Some(1 + u32::from(dice.byte(2))))],
    }
    .into()
})];

/// A run in which licenses 0 and 2 have units, and license 1 only seats. Most requests are for license 0.
pub(crate) fn run(events: Range<usize>) -> impl Strategy<Value = Run> {
    run_at(events, any::<bool>())
}

/// Like [`run`], at the newest cluster version if `is_newest` yields true, and otherwise at version 3.
pub(crate) fn run_at(events: Range<usize>, is_newest: impl Strategy<Value = bool>) -> impl Strategy<Value = Run> {
    let event = prop_oneof![
        100 => commands(&[ACQUIRES]),
        110 => commands(&[CLIENTS]),
        20 => (1_u8..3, 0_u64..2_001).prop_map(|(count, ms)| Event::Ticks { count, ms }),
        3 => Just(Event::Ticks { count: 5, ms: 2_000 }),
        40 => event_with_hardware_hash(),
        10 => commands(&[UNITS]),
        6 => commands(&[RULES]),
        3 => commands(&[NEWEST]),
        3 => commands(&[&[LOST_CONNECTION]]),
        4 => commands(&[licenses::TEMPORARY, licenses::LOANS]),
        2 => commands(&[licenses::CATALOGUE, licenses::DOCUMENTS, activations::STAFF]),
        2 => commands(&[activations::EPOCHS]),
        2 => commands(&[GRANTS, GRANTS, GRANTS, activations::GRANTS]),
    ];
    let events = prop::collection::vec(event, events);
    ([terms(), terms()], any::<[Rolls; 3]>(), is_newest, events).prop_map(|(terms, rolls, is_newest, mut events)| {
        let ledger = &Ledger::new();
        let dice = |place: usize| Dice {
            ledger,
            now: START,
            rolls: rolls[place].iter(),
        };
        let version = if is_newest { ClusterVersion::NEWEST.get() } else { 3 };
        let mut start = vec![cluster::found(), cluster::raise(version)];
        start.extend(lending_catalogue(terms.map(with_spare_seats)));
        start.push(set_units(0, unit_terms(&mut dice(0))));
        start.extend([1, 2].map(|place| set_rules(&mut dice(place), license_id(u8::from(place == 2)), is_newest)));
        start.extend((0..3).map(|address| Command::AssignSeat {
            license: license_id(0),
            holder: HolderKey::from_bytes([0x60 + address; 16]),
            email: super::email(address),
        }));
        // Remove the long waits: ten minutes of ticks would empty every queue.
        events.retain(|event| !matches!(event, Event::Ticks { count: 250, .. }));
        Run { start, events }
    })
}

/// Terms with enough seats that the units run out before the seats do.
fn with_spare_seats(terms: PlanTerms) -> PlanTerms {
    let holder = match terms.holder {
        HolderPolicy::UserAndFingerprint => HolderPolicy::Fingerprint,
        other => other,
    };
    PlanTerms {
        seats: terms.seats + 1,
        sessions_per_holder_max: terms.sessions_per_holder_max + 1,
        ttl: Span::from_ms(terms.ttl.ms() + 8_000),
        holder,
        ..terms
    }
}

fn busy_license(dice: &mut Dice<'_>) -> LicenseId {
    license_id(dice.byte(LICENSES + 5).saturating_sub(5))
}

fn ticket<'a>(dice: &mut Dice<'a>, is_wanted: impl Fn(&Ticket) -> bool) -> Option<&'a Ticket> {
    let ledger = dice.ledger;
    let tickets = ledger
        .licenses_with_tickets()
        .flat_map(|license| ledger.tickets_of(license));
    dice.one_of(tickets.filter(|ticket| is_wanted(ticket)))
}

fn ticket_no(dice: &mut Dice<'_>, is_wanted: impl Fn(&Ticket) -> bool) -> TicketNo {
    ticket(dice, is_wanted).map_or_default(|ticket| ticket.no)
}

/// Rebuilds the acquire that is encoded in a session hash.
fn acquire(ledger: &Ledger, license: LicenseId, hash: [u8; 32], replaces: Option<SessionNo>) -> Command {
    let [_, machine, cores, solvers, project, hardware_hash, patience, ..] = hash;
    let ask = Acquire {
        license,
        session: SessionHash::from_bytes(hash),
        by_fingerprint: HolderKey::from_bytes([machine; 16]),
        by_instance: None,
        fingerprint: FingerprintHash::from_bytes([machine; 32]),
        replaces,
        client: Some(Arc::new(ClientInfo {
            instance: Some(format!("process{}", hardware_hash % 3).into()),
            ..ClientInfo::default()
        })),
    };
    // License 1 begins without units.
    let named = (license != license_id(1)).then_some(named(cores, solvers));
    let details = [
        named.map(Detail::Use),
        Some(Detail::Facts(facts(machine, project).into())),
        (hardware_hash < 2).then(|| hardware_detail((machine + hardware_hash) % 4, machine, None)),
        (patience > 0).then_some(Detail::MayWait),
        (ledger.supports(Feature::SystemUsers) && hardware_hash % 4 > 0).then(|| {
            let key = |kind: u8| HolderKey::from_bytes([kind + solvers % 2; 16]);
            Detail::SystemUser(SystemUser {
                by_name: key(0xc0),
                by_name_and_fingerprint: key(0xd0 + 2 * machine),
                by_name_and_machine: (hardware_hash < 2).then(|| key(0xe0 + 2 * ((machine + hardware_hash) % 4))),
            })
        }),
    ];
    by(ask, machine, Vouched::Address).with(details.into_iter().flatten().collect())
}

pub(crate) fn named(cores: u8, solvers: u8) -> Counts {
    let counts = [("cores", cores), ("solver", solvers.saturating_sub(3))].into_iter();
    let counts = counts.filter(|(_, count)| *count > 0);
    counts.map(|(name, count)| (name.into(), count.into())).collect()
}

fn host(machine: u8) -> Arc<str> {
    format!("host{machine}").into()
}

pub(crate) fn facts(machine: u8, project: u8) -> Facts {
    Facts {
        user: (machine > 0).then(|| super::email(machine % 2)),
        groups: (machine > 0).then(|| (machine > 2).then(|| "claimed".into()).into_iter().collect()),
        address: Some(machine.into()),
        system_user: None,
        host: Some(host(machine)),
        project: (project > 0).then(|| format!("project{}", project % 2).into()),
    }
}

fn unit(dice: &mut Dice<'_>) -> Arc<str> {
    if dice.one_in(3) { "credits" } else { "cores" }.into()
}

pub(crate) fn unit_terms(dice: &mut Dice<'_>) -> UnitTerms {
    let mut unit = |name: &str, largest_one_in| {
        let (amount, is_largest) = (5 + u32::from(dice.byte(6)), dice.one_in(largest_one_in));
        let counting = if is_largest { Counting::Largest } else { Counting::Sum };
        (name.into(), Unit { amount, counting })
    };
    let units = [unit("cores", 3), unit("credits", 2)].into();
    let solver = CountedFeature {
        unit: "credits".into(),
        cost: 2,
    };
    UnitTerms {
        units,
        features: [("solver".into(), solver)].into(),
        default_use: (!dice.one_in(4)).then(|| named(dice.byte(3), 0)),
    }
}

pub(crate) fn set_units(plan: u8, units: UnitTerms) -> Command {
    let plan = Write::Update(UpdatePlan {
        id: plan_id(plan),
        if_version: None,
        name: None,
        terms: None,
    });
    Command::SetPlanUnits(Box::new(SetPlanUnits { plan, units }))
}

fn set_rules(dice: &mut Dice<'_>, license: LicenseId, is_newest: bool) -> Command {
    let (combine, has_units) = (is_newest && !dice.one_in(4), license != license_id(1));
    // Often keep the rules and add one, so that running sessions are still counted under them.
    let kept = dice.ledger.rules(license).filter(|_| dice.one_in(2));
    let mut rules = kept.map_or_else(Vec::new, |row| row.rules.rules.iter().take(5).cloned().collect());
    if combine && kept.is_none() {
        rules = overlapping(&if has_units {
            Counter::Unit(unit(dice))
        } else {
            Counter::Seats
        });
    }
    let count = if kept.is_some() { 1 } else { dice.byte(5) };
    rules.extend((0..count).map(|_| rule(dice, has_units)));
    if is_newest && has_units && kept.is_none() && dice.one_in(3) {
        rules.push(Rule {
            effect: Effect::Maximum(2),
            counter: Counter::named("solver"),
            subjects: None,
        });
    }
    let rules = Arc::new(Rules {
        patience: Span::from_secs(dice.below(6).saturating_sub(2).into()),
        groups: groups(),
        rules,
    });
    put_rules(license, rules, is_newest.then_some(combine))
}

/// The command that sets rules: the version 4 command if `combine` is given, otherwise the older one.
pub(crate) fn put_rules(license: LicenseId, rules: Arc<Rules>, combine: Option<bool>) -> Command {
    let Some(combine) = combine else {
        return Command::SetRules {
            license,
            if_version: None,
            rules,
        };
    };
    Command::PutRules(Box::new(PutRules {
        license,
        if_version: None,
        rules,
        combine,
        shows_names: false,
        changes: RuleChanges::default(),
    }))
}

/// Two reservations and a maximum that many requests match at the same time.
pub(crate) fn overlapping(counter: &Counter) -> Vec<Rule> {
    let more = u32::from(*counter != Counter::Seats);
    let rule = |effect, subject| Rule {
        effect,
        counter: counter.clone(),
        subjects: Some(vec![subject]),
    };
    vec![
        rule(Effect::Reserve(1), Subject::User("user1@*".into())),
        rule(Effect::Reserve(1 + more), Subject::Project("project*".into())),
        rule(Effect::Maximum(2 + 4 * more), Subject::Host("host*".into())),
    ]
}

pub(crate) fn groups() -> Vec<Group> {
    let group = |name: &str, members| Group {
        name: name.into(),
        members,
    };
    let listed = vec![Subject::Host(host(0)), Subject::User("user1@*".into())];
    vec![group("listed", Some(listed)), group("claimed", None)]
}

pub(crate) fn rule(dice: &mut Dice<'_>, has_units: bool) -> Rule {
    let counter = if has_units && !dice.one_in(4) {
        Counter::Unit(unit(dice))
    } else {
        Counter::Seats
    };
    let (count, per) = (u32::from(dice.byte(12)), [Per::User, Per::Host, Per::Project]);
    let (reserved, most) = if counter == Counter::Seats {
        (1, 1 + count % 2)
    } else {
        (1 + count % 3, 3 + count % 4)
    };
    let effect = match dice.byte(16) {
        0 => Effect::Allow,
        1 => Effect::Deny,
        2 => Effect::Borrow(count % 2),
        3 => Effect::Priority(-1),
        4 => Effect::Priority(1),
        5..8 => Effect::Maximum(most),
        8..10 => Effect::MaximumEach(most, per[count as usize % 3]),
        _ => Effect::Reserve(reserved),
    };
    let subject = match dice.byte(8) {
        0 => None,
        1 => Some(Subject::Group("listed".into())),
        2 => Some(Subject::Group("claimed".into())),
        3 => Some(Subject::Network(Network {
            address: 2,
            prefix: 127,
        })),
        project => Some(Subject::Project(format!("project{}", project % 2).into())),
    };
    Rule {
        effect,
        counter,
        subjects: subject.map(|subject| vec![subject]),
    }
}

//! Results do not depend on the shape of a command, or on the table in which a setting is stored.

use std::collections::HashSet;
use std::mem::discriminant;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::audit::{AuditEvent, AuditLeaf, AuditRecord};
use ledger::catalogue::{License, LicenseStatus, OfflineMode, PlanSetting, PlanSettings};
use ledger::command::{Command, Entry, Proposal};
use ledger::document::LicenseChange;
use ledger::outcome::{Outcome, Rejection};
use ledger::row::Table;
use ledger::sharing::{Counting, Effect, Turn, UnitChange};
use ledger::time::At;
use ledger::version::Feature;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

use crate::examples;
use crate::random::lists::{Key, listed};
use crate::random::{Caller, START, activations, cluster, config, proposal, sharing};

/// The outcome of a proposal, and the changes that the audit log shows for it.
fn results(ledger: &mut Ledger, at: At, mut proposal: Proposal) -> (Outcome, Vec<AuditEvent>) {
    // Always leave as the client, because version 4 records another cause if an admin ends a ticket.
    if matches!(proposal.command, Command::LeaveQueue { .. }) {
        proposal.actor = Actor::Client;
    }
    let mut outcome = ledger.apply(&Entry::at(at, vec![proposal])).remove(0).outcome;
    // Cut off the name of the pool that blocks a grant, which only version 4 adds to the text.
    if let Outcome::Rejected(Rejection::NotAllowed { problem }) = &mut outcome
        && let Some((before, _)) = problem.split_once(" (plan ")
    {
        *problem = before.into();
    }
    let records = ledger.take_changes().audit.into_iter();
    let events = records.map(|record| AuditLeaf::decode(&record.leaf).unwrap().into_parts().0.event);
    // Refusals are not compared, because each shape of a command has its own name in them.
    let is_compared = |event: &AuditEvent| !matches!(event, AuditEvent::Refused { .. });
    (outcome, events.filter(is_compared).collect())
}

/// Whether version 4 is meant to decide this proposal differently. The intended differences are:
///
/// - A site's new key costs moves.
/// - A lost endless permit, and a session that a customer ends, count as offline apps.
/// - A pool can have additions, and a revoked pool frees its activations.
/// - A plan in the offline mode `Reserved` limits its offline apps.
/// - Setting the clock back restores expired extra seats and additions.
fn has_new_rule(ledger: &Ledger, Proposal { actor, command, .. }: &Proposal) -> bool {
    let is_customers = matches!(actor, Actor::Person(_) | Actor::Token(_)) && !ledger.is_staff(*actor);
    let is_revoked_pool = |id| {
        ledger.site().is_some()
            && ledger
                .license(id)
                .is_some_and(|it| matches!(it.status, LicenseStatus::Revoked { .. }))
    };
    let limits_offline_apps = |it: &License| {
        let terms = &ledger.plan(it.plan).unwrap().terms;
        (terms.offline, terms.ghosts_max) == (OfflineMode::Reserved, None)
            && ledger.offline_apps_of(it.id).next().is_some()
    };
    match command {
        _ if ledger.licenses(None).any(limits_offline_apps) => true,
        _ if ledger
            .licenses(None)
            .any(|it| is_revoked_pool(it.id) && ledger.seats_in_use(it.id) > 0) =>
        {
            true
        }
        Command::RevokeSession { .. } | Command::UnassignSeat { .. } | Command::ReplaceKey(_) if is_customers => true,
        // A customer may have ended the session through another command, and staff then stop it from counting.
        Command::RevokeSession { session, .. } if ledger.session(*session).is_none() => ledger.is_staff(*actor),
        Command::ReplaceKey(replace) => ledger.site().is_some() && ledger.running_permits(replace.license) > 0,
        Command::ChangeUnits(change) => ledger.site().is_some() && !matches!(change.change, UnitChange::Own(_)),
        Command::BeginEpochFrom(begin) => begin.cause.set_back_to().is_some(),
        Command::SetExtraSeats { .. } => ledger.site().is_some(),
        Command::RevokeLicense { license, .. } => ledger.site().is_some() && ledger.running_permits(*license) > 0,
        Command::CheckPermit(check) => {
            let is_full = ledger
                .seats(check.license)
                .is_some_and(|seats| seats.in_use >= seats.limit);
            is_full && check.presented.until.is_none() && ledger.could_recreate(check)
        }
        Command::InstallGrant(_) | Command::InstallGrantWith(_) | Command::InstallGrantWithUnits(_) => ledger
            .licenses(None)
            .any(|it| !ledger.current_units(it.id).additions.is_empty()),
        _ => false,
    }
}

/// The states of all tickets. They may differ between the versions: from version 4, fewer requests pass the blocking
/// ticket.
fn turns(ledger: &Ledger) -> Vec<Turn> {
    let tickets = ledger
        .licenses_with_tickets()
        .flat_map(|license| ledger.tickets_of(license));
    tickets.map(|ticket| ticket.turn).collect()
}

/// Whether version 4 may accept what version 3 refuses with this outcome. It limits tickets per user instead of per
/// holder. It also lets stored rules stay if they reserve more than a lowered amount, or name a removed unit.
fn is_milder_now(outcome: &Outcome) -> bool {
    match outcome {
        Outcome::Rejected(Rejection::QueueFull { .. }) => true,
        Outcome::Rejected(Rejection::InvalidField { field, problem }) if field.starts_with("rules") => {
            problem.contains("the rules reserve") || problem.contains("has no unit")
        }
        _ => false,
    }
}

/// From version 4, loans and permits end with the seats and the additions that they need.
fn ends_earlier_now(ledger: &Ledger, new: &Outcome, old: &Outcome) -> bool {
    match (new, old) {
        (Outcome::Rejected(Rejection::InvalidField { problem, .. }), _) => problem.contains("that the loan needs"),
        (Outcome::Permitted(new), Outcome::Permitted(old)) => {
            let may_lose_seat =
                ledger.extra_seats(new.license).is_some() || ledger.over_seats_for(new.license).is_some();
            may_lose_seat && new.until.unwrap_or(At::MAX) < old.until.unwrap_or(At::MAX)
        }
        _ => false,
    }
}

/// From version 4, a reservation serves only those sessions of a holder that match it.
fn has_holder_beside_reservations(ledger: &Ledger) -> bool {
    ledger.licenses(None).any(|license| {
        let rules = ledger.rules(license.id).into_iter().flat_map(|row| &row.rules.rules);
        let reserved: Vec<_> = rules
            .filter(|it| matches!(it.effect, Effect::Reserve(_)))
            .map(|it| &it.counter)
            .collect();
        let mut charges = ledger
            .holdings_of(license.id)
            .flat_map(|holding| &holding.demand.charges);
        charges.any(|it| it.counting == Counting::Largest && (it.reserve.is_some() || reserved.contains(&&it.counter)))
    })
}

proptest! {
    #![proptest_config(config(48))]

    #[test]
    fn version_4_with_the_newest_shapes_decides_and_records_like_version_3(
        run in prop_oneof![activations::run(1..200), sharing::run_at(1..200, Just(false))],
    ) {
        let (mut old, mut new, mut caller) = (Ledger::new(), Ledger::new(), Caller::new());
        for command in run.start {
            for ledger in [&mut old, &mut new] {
                results(ledger, START, proposal(Actor::System, command.clone()));
            }
        }
        results(&mut old, START, proposal(Actor::System, cluster::raise(3)));
        results(&mut new, START, proposal(Actor::System, cluster::raise(4)));
        let mut asked_before = Vec::new();
        for event in run.events {
            for (at, asked) in caller.proposals(event, &old).into_iter().take(30) {
                if has_new_rule(&old, &asked) || has_holder_beside_reservations(&old) {
                    return Ok(());
                }
                let mut newest = asked.clone();
                // Keep plain plan updates as they are. A site refuses every `PutPlan`, and real senders use that shape
                // only if there are settings.
                if !matches!(asked.command, Command::UpdatePlan(_)) {
                    newest.command = listed(newest.command, Key::Current, &new);
                }
                asked_before.push(asked.clone());
                let had_blocking_ticket = turns(&old).contains(&Turn::Blocking);

                let (expected, found) = (results(&mut old, at, asked), results(&mut new, at, newest));
                let differs = found != expected || turns(&old) != turns(&new);
                let is_meant = is_milder_now(&expected.0) || ends_earlier_now(&new, &found.0, &expected.0);
                if differs && (had_blocking_ticket || turns(&old).contains(&Turn::Blocking) || is_meant) {
                    return Ok(());
                }
                prop_assert_eq!(&found, &expected, "after {:?}", asked_before);
                caller.record(&expected.0);
            }
        }
        for plan in old.plans(None) {
            prop_assert_eq!(new.plan_settings(plan.id), old.plan_settings(plan.id));
        }
    }
}

/// The outcome of a proposal, and its audit records without the explanations of refusals.
fn whole_results(ledger: &mut Ledger, at: At, proposal: Proposal) -> (Outcome, Vec<String>) {
    let outcome = ledger.apply(&Entry::at(at, vec![proposal])).remove(0).outcome;
    let shown = |record: AuditRecord| match AuditLeaf::decode(&record.leaf).unwrap().into_parts().0.event {
        AuditEvent::Refused { command, rejection, .. } => format!("{command} {}", rejection.code()),
        event => format!("{event:?}"),
    };
    (outcome, ledger.take_changes().audit.into_iter().map(shown).collect())
}

/// Whether version 6 has other rules for this command. At a site, a grant can suspend a pool beside its staff.
fn follows_statements(ledger: &Ledger, command: &Command) -> bool {
    let suspends = matches!(
        command,
        Command::SuspendLicense { .. } | Command::ReinstateLicense { .. }
    );
    (suspends && ledger.site().is_some())
        || matches!(command, Command::RenewLicense { .. })
        || matches!(command, Command::WriteDocuments(write) if matches!(write.license, Some(LicenseChange::Act { .. })))
}

proptest! {
    #![proptest_config(config(32))]

    #[test]
    fn version_6_with_one_shape_decides_and_records_like_version_5(
        run in prop_oneof![activations::run(1..200), sharing::run_at(1..200, Just(false))],
    ) {
        let (mut old, mut new, mut caller) = (Ledger::new(), Ledger::new(), Caller::new());
        for (ledger, version) in [(&mut old, 5), (&mut new, 6)] {
            for command in run.start.iter().cloned().chain([cluster::raise(version)]) {
                results(ledger, START, proposal(Actor::System, command));
            }
        }
        for event in run.events {
            for (at, asked) in caller.proposals(event, &old).into_iter().take(30) {
                if follows_statements(&old, &asked.command) {
                    continue;
                }
                // A grant also excludes a license that is suspended already, leaves the pools no overage, and ends the
                // sessions of other pools.
                if let Command::PutGrant(put) = asked.command.clone().into_current_shape()
                    && (old.licenses(None).any(|it| matches!(it.status, LicenseStatus::Suspended { .. }))
                        || put.licenses.iter().any(|it| it.plan_terms().overage_max > 0)
                        || old.licenses(None).filter(|it| old.seats_in_use(it.id) > 0).count() > 1)
                {
                    return Ok(());
                }
                let current = Proposal { command: asked.command.clone().into_current_shape(), ..asked.clone() };
                let expected = whole_results(&mut old, at, asked.clone());
                prop_assert_eq!(&whole_results(&mut new, at, current), &expected, "to {:?}", asked);
                caller.record(&expected.0);
            }
        }
    }
}

#[test]
fn each_operation_has_one_current_shape() {
    let shapes = |commands: &mut dyn Iterator<Item = Command>| {
        commands
            .map(|command| discriminant(&command))
            .collect::<HashSet<_>>()
            .len()
    };
    let all = || examples::commands().into_iter().map(|(_, command)| command);
    // A plan, a license, a grant, a loan and an acquire have 20 shapes together.
    assert_eq!(
        shapes(&mut all()) - shapes(&mut all().map(Command::into_current_shape)),
        20 - 5
    );
}

#[test]
fn a_command_with_settings_is_converted_to_the_oldest_shape_that_can_express_it() {
    let mut replaced = 0;
    for (_, command) in examples::commands() {
        let oldest: Command = match listed(command.clone(), Key::None, &Ledger::new()) {
            Command::PutPlan(put) => (*put).into(),
            Command::PutLicense(put) => (*put).into(),
            Command::PutGrant(put) => (*put).into(),
            Command::PutLoan(put) => (*put).into(),
            _ => continue,
        };
        if command.needs() < Feature::SettingLists {
            assert_eq!(oldest.name(), command.name());
            replaced += 1;
        }
    }
    assert_eq!(replaced, 10);
}

#[test]
fn a_write_at_version_4_moves_the_settings_into_one_row() {
    let mut ledger = Ledger::new();
    let mut apply = |command| {
        ledger.apply(&Entry::at(START, vec![Proposal::by_system(command)]));
        let tables = ledger.rows().map(|row| row.key().table());
        let of_settings = |table: &Table| matches!(table, Table::PlanUnits | Table::PlanSettings);
        tables.filter(of_settings).collect::<Vec<_>>()
    };
    let run = sharing::run_at(0..1, Just(false))
        .new_tree(&mut TestRunner::deterministic())
        .unwrap()
        .current();
    let set_units = run
        .start
        .iter()
        .find(|it| matches!(it, Command::SetPlanUnits(_)))
        .cloned();
    run.start.into_iter().for_each(|command| drop(apply(command)));
    assert_eq!(apply(cluster::raise(4)), [Table::PlanUnits]);
    assert_eq!(apply(set_units.unwrap()), [Table::PlanSettings]);
}

#[test]
fn a_setting_at_its_default_is_not_stored() {
    let settings = PlanSettings::default().with(&[PlanSetting::Units(None), PlanSetting::UpdatesUntil(Some(START))]);
    assert_eq!(settings.to_list(), [PlanSetting::UpdatesUntil(Some(START))]);
}

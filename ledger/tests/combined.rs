//! Runs all commands together at every cluster version, to find bugs that need a combination of features.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Entry, Proposal};
use ledger::invariants::check_ledger;
use ledger::outcome::Outcome;
use ledger::seat::Detail;
use ledger::version::ClusterVersion;
use proptest::prelude::*;

use crate::random::{Caller, Run, START, apply_checked, config, meters, proposal, run};
use crate::{examples, reach};

/// Applies a run, checks every invariant, and returns the names of the commands and statements that were accepted.
fn check(run: Run) -> BTreeSet<String> {
    let (mut ledger, mut caller, mut accepted) = (Ledger::new(), Caller::new(), BTreeSet::new());
    let mut apply = |ledger: &mut Ledger, at, proposal: Proposal| {
        let applied = apply_checked(ledger, at, &proposal);
        if !matches!(applied.outcome, Outcome::Rejected(_)) {
            accepted.insert(proposal.command.name().to_owned());
            if let Command::StateLicense(state) = &proposal.command {
                accepted.extend(state.statements.iter().map(examples::variant_name));
            }
        }
        applied
    };
    for command in run.start {
        apply(&mut ledger, START, proposal(Actor::System, command));
    }
    for event in run.events {
        for (at, proposal) in caller.proposals(event, &ledger).into_iter().take(30) {
            caller.hear(&apply(&mut ledger, at, proposal));
        }
        check_ledger(&ledger).unwrap();
        let newer = ledger
            .rows()
            .find(|row| ledger.cluster_version() < row.key().table().since());
        assert_eq!(newer, None, "a row that an older node cannot read");
        for plan in ledger.plans(None) {
            let (settings, terms) = (ledger.plan_settings(plan.id), &plan.terms);
            let counts_copies = settings.activation.is_some() || settings.units.is_some() || terms.ghosts_max.is_some();
            let is_lenient = terms.offline == ledger::catalogue::OfflineMode::Lenient;
            assert!(
                !settings.offline_start || (is_lenient && !counts_copies),
                "{plan:?} {settings:?}"
            );
        }
    }
    accepted
}

proptest! {
    #![proptest_config(config(128))]

    #[test]
    fn every_invariant_holds_for_any_commands(run in run(1..200)) {
        check(run);
    }

    #[test]
    fn every_invariant_holds_beside_meters(run in meters::run(1..100)) {
        check(run);
    }
}

/// The examples contain every command; the tests in `frozen` ensure that.
#[test]
fn the_generator_makes_every_command() {
    let mut missing: Vec<_> = examples::commands()
        .iter()
        .map(|(_, command)| command.name().to_owned())
        .collect();
    missing.extend(examples::sales::statements().iter().map(examples::variant_name));
    let of_meters = examples::meters::commands()
        .into_iter()
        .chain(examples::site::commands_with_meters());
    let of_meters: Vec<_> = of_meters.map(|command| command.name().to_owned()).collect();
    reach::all(&meters::run(200..201), |run| {
        let accepted = check(run);
        missing.retain(|name| !accepted.contains(name));
        missing
            .iter()
            .filter(|name| of_meters.contains(name))
            .cloned()
            .collect()
    });
    reach::all(&run(200..201), |run| {
        let accepted = check(run);
        missing.retain(|name| !accepted.contains(name));
        missing.clone()
    });
}

/// The order of the variants is frozen, so each release added one contiguous range of commands.
#[test]
fn a_command_needs_the_version_of_the_release_that_added_it() {
    for (position, (_, command)) in examples::commands().into_iter().enumerate() {
        let added = match position {
            0..51 => ClusterVersion::V1,
            51..60 => ClusterVersion::V2,
            60..79 => ClusterVersion::V3,
            79..88 => ClusterVersion::V4,
            88..92 => ClusterVersion::V5,
            _ => ClusterVersion::V6,
        };
        assert_eq!(command.since(), added, "{}", command.name());
    }
}

#[test]
fn a_command_that_is_too_new_for_the_cluster_changes_nothing() {
    let too_new = |command: &Command| command.since() > ClusterVersion::V1;
    for command in examples::commands()
        .into_iter()
        .map(|(_, command)| command)
        .filter(too_new)
    {
        let mut ledger = Ledger::new();
        let applied = ledger.apply(&Entry::at(START, vec![Proposal::by_system(command)]));
        let is_unchanged = matches!(
            applied[0].outcome,
            Outcome::Rejected(_) | Outcome::Released { by_this: false }
        );
        assert!(is_unchanged && ledger.rows().count() == 1, "{applied:?}");
    }
}

#[test]
fn a_command_needs_the_version_of_its_newest_detail() {
    let who = &examples::machines::acquirers()[0];
    let since = |details: &[Detail]| who.clone().with(details.to_vec()).since();
    let details = examples::machines::details();
    assert_eq!(since(&[]), ClusterVersion::V1);
    assert_eq!(since(&details[..6]), ClusterVersion::V3);
    assert_eq!(since(&details[..details.len() - 2]), ClusterVersion::V4);
    assert_eq!(since(&details), ClusterVersion::V6);
}

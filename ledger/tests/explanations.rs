//! From cluster version 6, the English explanation of a refusal goes only to its caller.

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Entry, Proposal, Request};
use ledger::id::RequestId;
use ledger::outcome::Outcome;
use ledger::row::Table;
use ledger::time::Span;

use crate::random::{START, cluster, proposal};
use crate::world::LICENSE;

/// A request whose refusal states the length of its reason.
fn too_long(length: usize) -> Entry {
    let command = Command::RevokeLicense {
        license: LICENSE,
        reason: "x".repeat(length).into(),
    };
    let request = Some(Request {
        id: RequestId::from_bytes([1; RequestId::BYTES]),
        content: [2; 8],
    });
    let proposal = Proposal {
        request,
        ..proposal(Actor::System, command)
    };
    Entry::at(START, vec![proposal])
}

fn refused(version: u32, length: usize) -> (Ledger, Outcome) {
    let mut ledger = Ledger::new();
    let start = [cluster::found(), cluster::raise(version)].map(Proposal::by_system);
    ledger.apply(&Entry::at(START, start.into()));
    let outcome = ledger.apply(&too_long(length)).remove(0).outcome;
    assert!(
        format!("{outcome:?}").contains(&format!("this has {length}")),
        "{outcome:?}"
    );
    (ledger, outcome)
}

#[test]
fn two_wordings_of_a_refusal_give_the_same_digest_only_from_version_6() {
    // The digest includes the root of the audit log.
    let agree = |version| refused(version, 300).0.digest() == refused(version, 301).0.digest();
    assert_eq!((agree(5), agree(6)), (false, true));
}

#[test]
fn a_repeated_request_gets_the_explanation_after_a_restart_until_its_result_is_forgotten() {
    let (ledger, first) = refused(6, 300);
    let mut ledger = Ledger::from_rows(ledger.rows()).unwrap();
    assert_eq!(ledger.apply(&too_long(301)).remove(0).outcome, first);
    for second in 1..=601 {
        let tick = vec![Proposal::by_system(Command::Tick)];
        ledger.apply(&Entry::at(START.after(Span::from_secs(second)), tick));
    }
    assert!(ledger.rows().all(|row| row.key().table() != Table::Explanations));
}

//! Documents are written atomically, and only by a writer who has read their current revision.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::command::{Command, Entry, Proposal};
use ledger::document::{
    AuditNote, BODY_BYTES_MAX, Collection, DocumentKey, DocumentWrite, LicenseAction, LicenseChange, WriteDocuments,
};
use ledger::id::DocumentId;
use ledger::invariants::{Before, Step, audit_complete};
use ledger::outcome::{Outcome, Rejection};
use ledger::version::ClusterVersion;
use proptest::prelude::*;

use crate::random;

const COLLECTIONS: [Collection; 2] = [Collection::named("mail"), Collection::named("mails")];

/// One of four keys: the first and the last id of two neighboring collections.
fn key(number: usize) -> DocumentKey {
    DocumentKey {
        collection: COLLECTIONS[number / 2],
        id: DocumentId::from_bytes([[0, 0xff][number % 2]; 16]),
    }
}

fn apply(ledger: &mut Ledger, command: Command) -> Outcome {
    let before = Before::of(ledger);
    let entry = Entry::at(random::START, vec![Proposal::by_system(command)]);
    let applied = ledger.apply(&entry).pop().unwrap();
    audit_complete(Step {
        before: &before,
        at: entry.at,
        session_time: entry.session_time,
        proposal: &entry.proposals[0],
        applied: &applied,
        after: ledger,
    })
    .unwrap();
    applied.outcome
}

fn create(ledger: &mut Ledger, bodies: &[(usize, &str)]) -> Outcome {
    let write = |&(number, body): &(usize, &str)| DocumentWrite {
        key: key(number),
        if_revision: None,
        body: Some(body.into()),
    };
    let command = WriteDocuments {
        writes: bodies.iter().map(write).collect(),
        ..WriteDocuments::default()
    };
    apply(ledger, Command::WriteDocuments(Box::new(command)))
}

#[test]
fn a_write_is_refused_before_the_upgrade_and_beyond_its_limits() {
    let is_refused = |outcome| matches!(outcome, Outcome::Rejected(Rejection::NotAllowed { .. }));
    let (mut ledger, largest) = (Ledger::new(), "1".repeat(BODY_BYTES_MAX));
    assert!(is_refused(create(&mut ledger, &[(0, "1")])));
    apply(
        &mut ledger,
        Command::RaiseClusterVersion {
            version: ClusterVersion::V2,
        },
    );
    assert!(is_refused(create(&mut ledger, &[(0, "1"), (0, "2")])));
    assert!(is_refused(create(&mut ledger, &[(0, &largest), (1, "1")])));
    assert_eq!(create(&mut ledger, &[(0, &largest)]), Outcome::Done);
}

/// Generates a writer: how many steps ago it read the state, which documents it writes or deletes, whether it suspends
/// or reinstates the license, and whether its write is audited.
fn writer() -> impl Strategy<Value = (usize, BTreeMap<usize, bool>, Option<bool>, bool)> {
    (
        0_usize..4,
        prop::collection::btree_map(0_usize..4, any::<bool>(), 0..3),
        any::<Option<bool>>(),
        any::<bool>(),
    )
}

proptest! {
    #![proptest_config(random::config(64))]

    #[test]
    fn a_write_is_atomic_and_is_rejected_if_what_it_read_has_changed(
        terms in random::terms(),
        writers in prop::collection::vec(writer(), 1..40),
    ) {
        let mut ledger = Ledger::new();
        apply(&mut ledger, Command::RaiseClusterVersion { version: ClusterVersion::V2 });
        for command in random::catalogue([terms.clone(), terms]) {
            apply(&mut ledger, command);
        }
        let license = ledger.licenses(None).next().unwrap().id;
        // After each step: the revisions, and the version of the license, which is suspended in even versions.
        let mut states = vec![(BTreeMap::new(), 1)];
        for (age, keeps, suspends, is_audited) in writers {
            let (read, if_version) = states[states.len().saturating_sub(1 + age)].clone();
            let (mut revisions, mut version) = states.last().unwrap().clone();
            let writes = keeps.iter().map(|(&number, keeps)| DocumentWrite {
                key: key(number),
                if_revision: read.get(&key(number)).copied(),
                body: keeps.then(|| "private".into()),
            });
            let action = |suspends| if suspends { LicenseAction::Suspend("unpaid".into()) } else { LicenseAction::Reinstate };
            let command = WriteDocuments {
                writes: writes.collect(),
                license: suspends.map(action).map(|action| LicenseChange::Act { license, if_version, action }),
                note: is_audited.then(|| AuditNote { action: "edit".into(), subject: None }),
            };
            let succeeds = command.writes.iter().all(|write| revisions.get(&write.key) == read.get(&write.key))
                && suspends.is_none_or(|suspends| if_version == version && suspends == (version % 2 == 1));
            let outcome = apply(&mut ledger, Command::WriteDocuments(Box::new(command)));
            prop_assert_eq!(outcome == Outcome::Done, succeeds);
            if succeeds {
                version += u32::from(suspends.is_some());
                for (number, keeps) in keeps {
                    revisions.remove(&key(number));
                    revisions.extend(keeps.then(|| (key(number), ledger.seq())));
                }
            }
            let stored = COLLECTIONS.iter().flat_map(|collection| ledger.documents(*collection, None));
            prop_assert!(stored.map(|document| (&document.key, &document.revision)).eq(&revisions));
            prop_assert_eq!(ledger.license(license).unwrap().status == LicenseStatus::Active, version % 2 == 1);
            states.push((revisions, version));
        }
        prop_assert_eq!(Ledger::from_rows(ledger.rows()).unwrap().digest(), ledger.digest());
        let audit = ledger.take_changes().audit;
        prop_assert!(!audit.iter().any(|record| record.leaf.windows(7).any(|part| part == b"private")));
    }
}

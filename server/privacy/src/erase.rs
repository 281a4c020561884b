//! The steps of an erasure. Each step is idempotent, so a second call finishes an interrupted erasure.
//!
//! The ledger's rows are erased first, so that they cause no new audit records meanwhile. The data that identifies the
//! subject is erased last, because a second call needs it: the audit records about people, and the customer's
//! reference.

use std::sync::Arc;

use futures::future::try_join_all;
use ledger::Ledger;
use ledger::catalogue::{LicenseStatus, UpdateCustomer};
use ledger::command::{Command, Proposal};
use ledger::erasure::{ERASED_CUSTOMER, Erase, Personal, RECORDS_MAX};
use ledger::id::CustomerId;
use ledger::outcome::{Outcome, Rejection};
use ledger::seat::ENDED_AT_ONCE_MAX;
use ledger::sharing::{LicenseRules, Rules, Subject};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::problem::ApiError;
use usher_billing::wanted::Block;
use usher_licenses::sharing::removed_users::RemovedUser;
use usher_node::personal::{self, Whose, record_thinned};
use usher_people::sign_up;

use crate::export::notes;
use crate::records::{Records, erased_address};
use crate::rows::{Rows, is_named, team_of};

/// How many commands are proposed concurrently.
const COMMANDS_AT_ONCE: usize = 16;

/// Removes the data in `rows` and `records`, and in the documents.
pub(crate) async fn run(
    api: &Api,
    caller: &Caller,
    whose: &Whose,
    rows: Rows,
    mut records: Records<'_>,
) -> Result<(), ApiError> {
    let worker = api.worker();
    for (person, ..) in &rows.people {
        sign_up::unopened::record_leaving(api, person).await?;
    }
    let propose = |command| apply(api, caller.one_of_many(api, command));
    // Names are blanked first. The changes below end sessions, and the audit records of those ends must not contain the
    // names.
    for command in blanking(&api.cluster().ledger(|ledger| texts(ledger, &rows, &records))) {
        propose(command).await?;
    }
    for some in changes(api, whose, &rows, &records).chunks(COMMANDS_AT_ONCE) {
        try_join_all(some.iter().cloned().map(propose)).await?;
    }
    api.cluster().barrier().await?;
    sign_up::personal::erase(&worker, whose).await?;
    personal::erase::<RemovedUser>(&worker, whose).await?;
    usher_notices::personal::erase(&worker, whose).await?;
    records.read(api, |_| false).await?;
    record_thinned(&worker, &records.thinned, worker.now()).await?;
    let (last, first): (Vec<_>, Vec<_>) = records
        .indexes
        .iter()
        .partition(|index| records.identifying.contains(index));
    for command in hiding(&first).into_iter().chain(hiding(&last)) {
        propose(command).await?;
    }
    for customer in rows.customers.iter().filter(|row| row.reference.is_some()) {
        propose(nameless(customer.id, Some(None))).await?;
    }
    // The outboxes are erased a second time, because events that were queued meanwhile can contain an address or the
    // reference.
    api.cluster().barrier().await?;
    usher_notices::personal::erase(&worker, whose).await?;
    // Each node purges its Raft log up to the last `Erase` command. This empty one extends the purge over all commands
    // above.
    propose(Command::Erase(Box::default())).await?;
    api.cluster().barrier().await?;
    api.cluster()
        .latest_history()
        .await
        .map(drop)
        .map_err(ApiError::internal)
}

/// Proposes a command. A row that no longer exists is not an error, because it needs no change.
pub(crate) async fn apply(api: &Api, proposal: Proposal) -> Result<(), ApiError> {
    match api.propose(proposal).await?.outcome {
        Outcome::Rejected(Rejection::NotFound { .. }) => Ok(()),
        Outcome::Rejected(rejection) => Err(rejection.into()),
        _ => Ok(()),
    }
}

pub(crate) fn blanking(rows: &[Personal]) -> Vec<Command> {
    let erase = |rows: &[Personal]| Erase {
        rows: rows.to_vec(),
        ..Erase::default()
    };
    rows.chunks(ENDED_AT_ONCE_MAX)
        .map(|rows| Command::Erase(Box::new(erase(rows))))
        .collect()
}

pub(crate) fn hiding(indexes: &[u64]) -> Vec<Command> {
    let erase = |records: &[u64]| Erase {
        records: records.into(),
        ..Erase::default()
    };
    indexes
        .rchunks(RECORDS_MAX)
        .map(|records| Command::Erase(Box::new(erase(records))))
        .collect()
}

/// Returns the texts that no ordinary command can change, so that only an `Erase` command can remove them.
fn texts(ledger: &Ledger, rows: &Rows, records: &Records<'_>) -> Vec<Personal> {
    // Only what a person wrote can be personal.
    let reasons = rows.licenses.iter().filter(|license| {
        let is_written =
            matches!(&license.status, LicenseStatus::Revoked { reason } if &**reason != Block::Refunded.reason());
        is_written || !notes(ledger, license).is_empty() || ledger.keeps_earlier_statements(license.id)
    });
    let unused = rows.rules.iter().filter(|row| !ledger.uses_rules(row.license));
    let live = rows.sessions.iter().map(|(session, _)| session.no);
    let offline_apps = rows
        .holdings
        .iter()
        .map(|row| row.session)
        .filter(|no| ledger.session(*no).is_none());
    let ended = records
        .sessions
        .iter()
        .copied()
        .filter(|no| ledger.ended_session(*no).is_some());
    (reasons.map(|license| Personal::Reason(license.id)))
        .chain(unused.map(|row| Personal::UnusedRules(row.license)))
        .chain(live.chain(offline_apps).chain(ended).map(Personal::Session))
        .chain(
            rows.activations
                .iter()
                .map(|row| Personal::Activation(row.license, row.no)),
        )
        .chain(records.tokens.iter().copied().map(Personal::ApiToken))
        .chain(records.texts.iter().copied().map(Personal::Answers))
        .collect()
}

#[allow(clippy::option_option, reason = "as in the command")]
fn nameless(id: CustomerId, reference: Option<Option<Arc<str>>>) -> Command {
    Command::UpdateCustomer(UpdateCustomer {
        id,
        if_version: None,
        name: Some(ERASED_CUSTOMER.into()),
        email: Some(None),
        reference,
    })
}

/// Returns the ordinary commands of an erasure, which the audit log and the webhooks report.
fn changes(api: &Api, whose: &Whose, rows: &Rows, records: &Records<'_>) -> Vec<Command> {
    let customers = rows.customers.iter().map(|row| nameless(row.id, None));
    let people = rows.people.iter().map(|(row, ..)| Command::RemovePerson {
        id: row.id,
        if_version: None,
    });
    let providers = rows.providers.iter().map(|row| Command::RemoveIdentityProvider {
        id: row.id,
        if_version: None,
    });
    let seats = rows.assignments.iter().map(|row| Command::UnassignSeat {
        license: row.license,
        holder: row.holder,
        email: erased_address(0).into(),
    });
    let used = rows
        .rules
        .iter()
        .filter(|row| api.cluster().ledger(|ledger| ledger.uses_rules(row.license)));
    let rules = used.map(|row| Command::SetRules {
        license: row.license,
        if_version: Some(row.version),
        rules: Arc::new(api.cluster().ledger(|ledger| rules_without(ledger, whose, row))),
    });
    customers
        .chain(people)
        .chain(providers)
        .chain(records.tokens.iter().map(|id| Command::RevokeApiToken { id: *id }))
        .chain(
            rows.tickets
                .iter()
                .map(|(row, _)| Command::LeaveQueue { ticket: row.no }),
        )
        .chain(seats)
        .chain(rules)
        .collect()
}

/// Returns a license's rules without the subject. For a customer, all rules are removed. A person is replaced by an
/// address that matches nobody, so that the rule stays valid.
fn rules_without(ledger: &Ledger, whose: &Whose, row: &LicenseRules) -> Rules {
    if !whose.customers.is_empty() {
        return Rules::default();
    }
    let mut rules = Rules::clone(&row.rules);
    let members = rules.groups.iter_mut().map(|group| &mut group.members);
    let subjects = rules.rules.iter_mut().map(|rule| &mut rule.subjects).chain(members);
    let team = team_of(ledger, row.license);
    let named = subjects
        .flatten()
        .flatten()
        .filter(|subject| is_named(whose, subject, team));
    for (number, subject) in (u64::from(row.version) * 10_000..).zip(named) {
        // The kind of subject stays, because a rule that denies also matches requests without that kind of name.
        if let Subject::User(name) | Subject::SystemUser(name) = subject {
            *name = erased_address(number).into();
        }
    }
    rules
}

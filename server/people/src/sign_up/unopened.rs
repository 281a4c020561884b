//! Unopened customers: those that never had people. A link that is mailed to such a customer's address either opens it,
//! by creating its first admin, or moves its licenses into an existing account.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::command::Command;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId};
use ledger::outcome::Rejection;
use ledger::people::Person;
use raft::Cluster;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_licenses::catalogue::opened::{Opened, id, merged_into};
use usher_node::documents::{self, CommitError, Document, ONLY, Transaction};
use usher_node::keyed_hash::LookupKey;

use super::registered::{free_address, is_guest, is_registered};

/// The longest chain of merges that is followed. A longer chain would take several interrupted sign-ins.
const MERGES_MAX: usize = 8;

/// The marker of a license that a link has moved into an account. The document has the license's id.
#[derive(Serialize, Deserialize)]
struct Claimed {
    from: CustomerId,
}

impl Document for Claimed {
    const COLLECTION: Collection = Collection::named("claimed_licenses");
}

/// The vendor's settings for sign-in links.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct LinkSettings {
    /// Whether links also open the customers that staff have made or imported.
    pub(super) all_customers: bool,
}

impl Document for LinkSettings {
    const COLLECTION: Collection = Collection::named("link_settings");
}

impl LinkSettings {
    pub(super) fn of(ledger: &Ledger) -> Self {
        documents::get(ledger, ONLY).map_or_default(|stored| stored.value)
    }
}

fn never_had_people(ledger: &Ledger, customer: CustomerId) -> bool {
    ledger.people_of(customer).next().is_none() && !documents::exists::<Opened>(ledger, id(customer))
}

/// Whether a link can open a customer. A link never opens a customer that has its own identity provider.
pub fn is_unopened(ledger: &Ledger, customer: CustomerId) -> bool {
    never_had_people(ledger, customer)
        && ledger.providers_of(customer).next().is_none()
        && (is_guest(ledger, customer) || (!is_registered(ledger, customer) && LinkSettings::of(ledger).all_customers))
}

/// The licenses of a customer that are neither revoked nor redeemable.
pub fn licenses(ledger: &Ledger, customer: CustomerId) -> impl Iterator<Item = &License> {
    ledger
        .licenses_of(customer)
        .filter(|license| !matches!(license.status, LicenseStatus::Revoked { .. }) && !ledger.is_redeemable(license.id))
}

/// Returns the transaction that marks a person's customer as opened, so that no link can open it after the person has
/// left. It is empty if the marker exists.
fn close_behind(ledger: &Ledger, person: &Person) -> Transaction {
    let mut transaction = Transaction::default();
    let is_due = |team: &CustomerId| !documents::exists::<Opened>(ledger, id(*team));
    if let Some(team) = person.role.customer().filter(is_due) {
        transaction.put(id(team), None, &Opened { into: None });
    }
    transaction
}

/// Returns the next command in the sequence that takes an unconfirmed address away from a member.
pub(super) fn next_to_free_address(ledger: &Ledger, lookup: &LookupKey, member: &Person) -> Command {
    match close_behind(ledger, member) {
        done if done.is_empty() => free_address(ledger, lookup, member),
        due => due.command(),
    }
}

/// Marks a person's customer as opened, so that no link can open it later. Call this before the person is removed or
/// moved.
pub async fn record_leaving(api: &Api, person: &Person) -> Result<(), CommitError> {
    match api
        .worker()
        .commit(api.cluster().ledger(|ledger| close_behind(ledger, person)))
        .await
    {
        Err(CommitError::Rejected(Rejection::DocumentChanged)) => Ok(()),
        other => other,
    }
}

/// Returns the transaction that records where a license came from. Commit it before the license moves into an account.
/// It is empty if the record exists.
pub fn record_claim(ledger: &Ledger, license: LicenseId, from: CustomerId) -> Transaction {
    let (mut transaction, id) = (Transaction::default(), DocumentId::from_bytes(*license.as_bytes()));
    if !documents::exists::<Claimed>(ledger, id) {
        transaction.put(id, None, &Claimed { from });
    }
    transaction
}

/// If a link has moved a license to its current customer, returns the customer that bought it. That buyer may be a
/// stranger who knows the key.
pub fn claimed_from(ledger: &Ledger, license: &License) -> Option<CustomerId> {
    let from = documents::get::<Claimed>(ledger, DocumentId::from_bytes(*license.id.as_bytes()))?
        .value
        .from;
    (from != license.customer && present_customer(ledger, from) == license.customer).then_some(from)
}

/// Records that the licenses and payments of the unopened customer `from` belong to the customer `into`.
pub fn merge(transaction: &mut Transaction, from: CustomerId, into: CustomerId) {
    transaction.put(id(from), None, &Opened { into: Some(into) });
    transaction.audit("claim_purchase", Some(&from.to_string()));
}

/// If a transaction creates a license, makes it fail when the customer is merged first. Otherwise the license would
/// stay with the old customer.
pub fn guard_new_license(ledger: &Ledger, transaction: &mut Transaction, customer: CustomerId) {
    if transaction.new_license().is_some() && never_had_people(ledger, customer) {
        transaction.expect_absent::<Opened>(id(customer));
    }
}

fn merges(ledger: &Ledger, customer: CustomerId) -> impl Iterator<Item = CustomerId> {
    std::iter::successors(Some(customer), move |from| merged_into(ledger, *from)).take(MERGES_MAX)
}

/// The customer itself, or the one into which it was merged.
pub fn present_customer(ledger: &Ledger, customer: CustomerId) -> CustomerId {
    merges(ledger, customer).last().unwrap_or(customer)
}

/// A customer, and those that were merged into it.
pub fn with_merged(cluster: &Cluster, customer: CustomerId) -> BTreeSet<CustomerId> {
    let merged = documents::each::<Opened>(cluster, None).filter(|marker| marker.value.into.is_some());
    let merged = merged.map(|marker| CustomerId::from_bytes(*marker.id.as_bytes()));
    let is_part = |from: &CustomerId| cluster.ledger(|ledger| merges(ledger, *from).any(|into| into == customer));
    merged.filter(is_part).chain([customer]).collect()
}

//! Names for the ids in audit records, so that readers need no further calls.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::audit::{AuditEvent, AuditLeaf};
use ledger::command::Command;
use ledger::id::{ActivationNo, CustomerId, LicenseId, PlanId};
use ledger::site::NOT_GRANTED;
use serde_json::{Value, json};
use storage::checkpoint::{Order, StateFile};
use usher_api::Api;
use usher_api::http::problem::ApiError;

use super::record::Record;
use crate::refusals::cause::{Cause, kind_of};

/// The commands with which billing makes a license follow its subscription.
const BILLING_COMMANDS: [&str; 6] = [
    "create_license",
    "update_license",
    "extend_license",
    "suspend_license",
    "reinstate_license",
    "revoke_license",
];

/// How many records about its license a change by the time has at most.
const RECORDS_OF_A_CHANGE: usize = 4;

/// The indexes of the records of changes that the ledger has made by the time, such as a reduction. They have the same
/// actor as billing's. Billing names the version of the license that it has read, and the ledger does not.
pub(super) async fn timed(history: &StateFile, records: &[Record]) -> Result<BTreeSet<u64>, ApiError> {
    let mut timed = BTreeSet::new();
    for record in records {
        let is_candidate = matches!(record.command.as_deref(), Some("update_license" | "extend_license"));
        let Some(topic) = record.topic.filter(|_| is_candidate && record.actor == "system") else {
            continue;
        };
        let latest = history.audit_about(
            vec![topic],
            0..record.index + 1,
            Order::NewestFirst,
            RECORDS_OF_A_CHANGE,
        );
        for found in latest.await.map_err(ApiError::internal)? {
            let (leaf, _) = AuditLeaf::decode(&found.leaf).map_err(ApiError::internal)?.into_parts();
            if let AuditEvent::Changed { command } = &leaf.event
                && matches!(command, Command::UpdateLicense(update) if update.if_version.is_none())
                && leaf.seq.get() == record.seq
            {
                timed.insert(record.index);
            }
        }
    }
    Ok(timed)
}

/// Adds the current names. Removed objects have none.
pub(super) fn add(api: &Api, ledger: &Ledger, records: &mut [Record], timed: &BTreeSet<u64>) {
    for record in records {
        let is_by_stripe = !timed.contains(&record.index) && may_be_by_stripe(api, ledger, record);
        record.actor_name = name_of(ledger, &record.actor)
            .or_else(|| is_by_stripe.then(|| "Stripe".to_owned()))
            .or_else(|| is_by_grant(ledger, record).then(|| "A new grant".to_owned()));
        let about = record.license.as_ref().or(record.subject.as_ref());
        record.about_name = about.and_then(|id| name_of(ledger, id));
        record.title =
            (record.refused.as_ref()).map(|(id, rejection)| Cause::of(kind_of(ledger, *id), rejection).title());
        record.host = record.host.take().or_else(|| trial_computer(ledger, record));
        for change in &mut record.changes {
            // A pool that is created without an end gets the grant's end, which its record does not state.
            if change.field == "expires_at" && ledger.site().is_some() {
                change.before.take_if(|end| end.is_null());
            }
            for value in change.before.iter_mut().chain([&mut change.after]) {
                match change.field.as_str() {
                    "plan" => name_plan(ledger, value),
                    "customer" => name_customer(ledger, value),
                    _ => {}
                }
            }
        }
    }
}

/// Returns the name of the computer whose trial a record starts or extends. The computer's id is the record's subject,
/// or the first word of its reason.
fn trial_computer(ledger: &Ledger, record: &Record) -> Option<String> {
    let mut texts = [&record.subject, &record.reason].into_iter().flatten();
    let no = texts.find_map(|text| ActivationNo::from_name(text.split(' ').next()?))?;
    let license = record.license.as_ref().or(record.subject.as_ref())?.parse().ok()?;
    Some(
        ledger
            .activation(license, no)?
            .client
            .as_ref()?
            .hostname
            .as_deref()?
            .to_owned(),
    )
}

/// Whether billing can have made this change for a subscription. Billing's records have the actor `system`, so they do not name
/// Stripe.
fn may_be_by_stripe(api: &Api, ledger: &Ledger, record: &Record) -> bool {
    let license = || ledger.license(record.subject.as_ref()?.parse().ok()?);
    record.actor == "system"
        && record
            .command
            .as_deref()
            .is_some_and(|command| BILLING_COMMANDS.contains(&command))
        && license().is_some_and(|license| api.billing_of(ledger, license).is_some())
}

/// Whether the installation of a grant moved a pool's end or ended a session.
fn is_by_grant(ledger: &Ledger, record: &Record) -> bool {
    let moves_end = record.command.as_deref() == Some("extend_license");
    record.actor == "system" && ledger.site().is_some() && (moves_end || record.reason.as_deref() == Some(NOT_GRANTED))
}

/// The ids of a customer's licenses. Empty for the id of anything else.
pub(super) fn licenses_of(ledger: &Ledger, id: &str) -> BTreeSet<String> {
    let customer = id.parse::<CustomerId>().ok();
    let licenses = customer.into_iter().flat_map(|id| ledger.licenses_of(id));
    licenses.map(|license| license.id.to_string()).collect()
}

fn name_of(ledger: &Ledger, id: &str) -> Option<String> {
    let (prefix, _) = id.split_once('_')?;
    let name = match prefix {
        "lic" => return license_name(ledger, id.parse().ok()?),
        "pln" => return plan_name(ledger, id.parse().ok()?),
        "cus" => &ledger.customer(id.parse().ok()?)?.name,
        "prd" => &ledger.product(id.parse().ok()?)?.name,
        "per" => &ledger.person(id.parse().ok()?)?.name,
        "tok" => &ledger.api_token(id.parse().ok()?)?.name,
        "idp" => &ledger.identity_provider(id.parse().ok()?)?.name,
        _ => return None,
    };
    Some(name.to_string())
}

fn license_name(ledger: &Ledger, id: LicenseId) -> Option<String> {
    let license = ledger.license(id)?;
    let customer = ledger.customer(license.customer)?;
    Some(format!("{}: {}", customer.name, plan_name(ledger, license.plan)?))
}

fn plan_name(ledger: &Ledger, id: PlanId) -> Option<String> {
    let plan = ledger.plan(id)?;
    Some(format!("{} {}", ledger.product(plan.product)?.name, plan.name))
}

/// Replaces a plan's id by its codes, such as `coditect:team`, which requests accept too.
fn name_plan(ledger: &Ledger, value: &mut Value) {
    let plan = value.as_str().and_then(|id| ledger.plan(id.parse().ok()?));
    if let Some((plan, product)) = plan.and_then(|plan| Some((plan, ledger.product(plan.product)?))) {
        *value = json!(format!("{}:{}", product.code, plan.code));
    }
}

/// Replaces a customer's id by its reference, if it has one.
fn name_customer(ledger: &Ledger, value: &mut Value) {
    let customer = value.as_str().and_then(|id| ledger.customer(id.parse().ok()?));
    if let Some(reference) = customer.and_then(|customer| customer.reference.as_deref()) {
        *value = json!(reference);
    }
}

//! What a change of a plan takes from its licenses. `usher plan update` shows that before it acts.

use ledger::loan::DAYS_ENTITLEMENT;
use serde_json::Value;

use super::consequence::Consequence;
use crate::client::Client;
use crate::client::api::{self, Plan};

/// Compares a change with the plan. If the plan or its licenses cannot be read, nothing is shown.
pub(super) async fn of(client: &Client, plan: &str, change: &Value) -> Consequence {
    let licenses = api::list_licenses()
        .with("plan", Some(plan))
        .with("status", Some("active"));
    match (
        client.call(api::get_plan(plan)).await,
        client.call(licenses.with("limit", Some(1))).await,
    ) {
        (Ok(plan), Ok(licenses)) if !licenses.items().is_empty() => compare(&plan, change, licenses.total()),
        _ => Consequence::default(),
    }
}

fn compare(plan: &Plan, change: &Value, licenses: Option<u64>) -> Consequence {
    let mut consequence = Consequence::default();
    let count = licenses.map_or(String::new(), |count| format!(" ({count})"));
    let theirs = format!("The active licenses of this plan{count}");
    let replaced = |list: &str, name: &str| change[list].as_object().is_some_and(|new| !new.contains_key(name));
    let removed = |name: &str| {
        change["remove_entitlements"]
            .as_array()
            .is_some_and(|names| names.contains(&name.into()))
    };
    let stays = |name: &str| match name {
        DAYS_ENTITLEMENT => change["borrow_days"].is_number() || !removed(name),
        _ => change["set_entitlements"].get(name).is_some() || !(removed(name) || replaced("entitlements", name)),
    };
    consequence.dropped_entitlements(&format!("{theirs} lose these entitlements"), plan.entitlements(), stays);
    let changed = |name: &str| {
        let days = (name == DAYS_ENTITLEMENT).then_some(&change["borrow_days"]);
        let given = [
            change["set_entitlements"].get(name),
            change["entitlements"].get(name),
            days,
        ];
        let (old, new) = (
            &plan.entitlements()[name],
            given.into_iter().flatten().find(|new| !new.is_null()),
        );
        new.is_some_and(|new| new != old && new.as_i64().zip(old.as_i64()).is_none_or(|(new, old)| new < old))
    };
    let loses = format!("{theirs} get a lower or another value of");
    consequence.dropped(&loses, plan.entitlements().into_keys(), |name| !changed(name));
    let has_units = change["units"]
        .as_object()
        .map_or(!plan.units().is_empty(), |new| !new.is_empty());
    let has_default = change
        .get("default_use")
        .map_or(plan.has_default_use(), |new| !new.is_null());
    if has_units && !has_default && (plan.units().is_empty() || plan.has_default_use()) {
        consequence.loss(format!(
            "{theirs} refuse every start that names no units, unless you add --default-use."
        ));
    }
    if change["allow_chosen_fingerprints"] == false && plan.allow_chosen_fingerprints() != Some(false) {
        consequence.loss(format!(
            "{theirs} refuse containers, and other clients that choose their fingerprint."
        ));
    }
    if change["allow_chosen_fingerprints"] == true && plan.kind() == "trial" {
        consequence.gain("Anybody can then start one trial after another, by naming their computer in a variable.");
    }
    let counted = plan.units().into_keys().chain(plan.counted_features().into_keys());
    let stays = |name: &str| !(replaced("units", name) && replaced("counted_features", name));
    consequence.dropped(&format!("{theirs} are refused when they ask for"), counted, stays);
    let seats = ("seats".to_owned(), plan.seats(), change["seats"].as_u64());
    let units = plan.units().into_iter().map(|(name, unit)| {
        let new = change["units"][&name]["amount"].as_u64();
        (name, unit.amount(), new)
    });
    for (name, old, new) in std::iter::once(seats).chain(units) {
        if let Some((old, new)) = old.zip(new).filter(|(old, new)| new < old) {
            consequence.loss(format!(
                "{theirs} go from {old} {name} to {new}, unless they have their own number."
            ));
        }
    }
    super::meter_flags::add_losses(&mut consequence, &theirs, plan, change);
    if let Some(holder) = change["holder"].as_str().filter(|holder| *holder != plan.holder()) {
        let needs = if holder == "named_user" {
            ": new users need an assigned seat"
        } else {
            ""
        };
        consequence.loss(format!(
            "{theirs} count their seats by {}{needs}.",
            holder.replace('_', " ")
        ));
    }
    consequence
}

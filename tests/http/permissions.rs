//! Rules that the permissions of all routes follow. `probes` checks that the server enforces those permissions.

use ledger::people::Role;
use usher_api::auth::access::{ALL_ROLES, By, Rule};
use usher_api::auth::cost::Cost;
use usher_api::routes::{Access, Route};

/// The method, path and rule of each route that needs credentials.
pub(crate) fn protected_routes() -> impl Iterator<Item = (&'static str, String, Rule)> {
    let protected = |route: Route| match route.access {
        Access::Protected(rule) => Some((route.method, route.path, rule)),
        Access::Public(_) => None,
    };
    usher::routes::table().into_iter().filter_map(protected)
}

fn writes() -> impl Iterator<Item = (String, Rule)> {
    protected_routes().filter_map(|(method, path, rule)| (method != "GET").then_some((path, rule)))
}

#[test]
fn auditors_and_members_can_only_change_their_own_account() {
    let [.., auditor, _, member] = ALL_ROLES;
    // Audit checkpoints and showing a key only add an audit record. Inspecting a grant changes nothing.
    let harmless = ["/audit/checkpoints", "/licenses/{id}/show-key", "/grant/inspect"];
    for (path, rule) in writes().filter(|(path, rule)| rule.by != By::People && !harmless.contains(&path.as_str())) {
        assert!(!rule.allows(auditor) && !rule.allows(member), "{path}");
    }
}

#[test]
fn every_customer_write_except_sign_out_counts_against_the_change_budget() {
    // A preview writes nothing, and costs as much as a page.
    let exempt = ["/logins/current", "/licenses/{id}/rules/preview"];
    for (path, rule) in writes().filter(|(path, _)| !exempt.contains(&path.as_str())) {
        assert!(
            matches!(rule.cost(), None | Some(Cost::Change | Cost::LargeChange)),
            "{path}"
        );
    }
}

#[test]
fn only_owners_can_change_people_tokens_identity_providers_and_the_cluster() {
    let of_owners = ["/people", "/tokens", "/identity-providers", "/retention", "/cluster"];
    for (path, rule) in writes().filter(|(path, _)| of_owners.iter().any(|start| path.starts_with(start))) {
        assert!(!rule.allows(Role::Operator) && rule.allows(Role::Owner), "{path}");
    }
}

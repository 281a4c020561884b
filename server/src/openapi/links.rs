//! The `links` of the OpenAPI document: which values of a response can be used in which other calls. For readers, and
//! for tools that explore the API.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use utoipa::openapi::link::{Link, LinkBuilder};
use utoipa::openapi::path::Operation;
use utoipa::openapi::{OpenApi, RefOr};

use usher_api::routes::operations;

/// Where a value is used in the next call.
#[derive(Clone, Copy)]
enum Target {
    /// A path or query parameter.
    Parameter(&'static str),
    /// A member of the body.
    Member(&'static str),
    /// The only item of an array in the body.
    Item(&'static str),
}

use Target::{Item, Member, Parameter};

/// One link: the source operation, the JSON pointer to a value in its response, where that value is used, and the
/// target operations.
type Row = (&'static str, &'static str, Target, &'static [&'static str]);

const LINKS: &[Row] = &[
    (
        "create_product",
        "/id",
        Parameter("id"),
        &["get_product", "change_product"],
    ),
    ("create_product", "/id", Member("product"), &["create_plan"]),
    (
        "create_plan",
        "/id",
        Parameter("id"),
        &["get_plan", "change_plan", "preview_plan_change"],
    ),
    ("create_plan", "/id", Member("plan"), &["create_license"]),
    (
        "create_customer",
        "/id",
        Parameter("id"),
        &["get_customer", "change_customer"],
    ),
    ("create_customer", "/id", Member("customer"), &["create_license"]),
    ("create_license", "/id", Parameter("id"), LICENSE_CALLS),
    ("create_license", "/id", Parameter("license"), &["list_sessions"]),
    (
        "create_license",
        "/license_key",
        Member("license_key"),
        &["acquire_seat"],
    ),
    (
        "rotate_license_key",
        "/license_key",
        Member("license_key"),
        &["acquire_seat"],
    ),
    ("suspend_license", "/id", Parameter("id"), &["reinstate_license"]),
    ("acquire_seat", "/session_id", Member("session_id"), SEAT_CALLS),
    ("acquire_seat", "/session_id", Item("session_ids"), &["keep_seats"]),
    (
        "acquire_seat",
        "/session",
        Parameter("id"),
        &["get_session", "revoke_session"],
    ),
    ("keep_seat", "/session_id", Member("session_id"), SEAT_CALLS),
    ("create_token", "/id", Parameter("id"), &["get_token", "revoke_token"]),
    ("list_products", "/items/0/id", Parameter("id"), &["get_product"]),
    ("list_plans", "/items/0/id", Parameter("id"), &["get_plan"]),
    ("list_customers", "/items/0/id", Parameter("id"), &["get_customer"]),
    (
        "list_licenses",
        "/items/0/id",
        Parameter("id"),
        &["get_license", "get_usage"],
    ),
    ("list_sessions", "/items/0/session", Parameter("id"), &["get_session"]),
    ("list_tokens", "/items/0/id", Parameter("id"), &["get_token"]),
    ("list_audit", "/next_before", Parameter("before"), &["list_audit"]),
    ("list_audit", "/next_after", Parameter("after"), &["list_audit"]),
];

const LICENSE_CALLS: &[&str] = &[
    "get_license",
    "change_license",
    "suspend_license",
    "reinstate_license",
    "revoke_license",
    "extend_license",
    "begin_new_period",
    "undo_license_change",
    "preview_license_change",
    "move_license",
    "set_extra_seats",
    "end_extra_seats",
    "end_previous_key",
    "rotate_license_key",
    "get_usage",
];

const SEAT_CALLS: &[&str] = &["keep_seat", "release_seat", "release_seat_by_post"];

/// Adds the links to the responses of their source operations.
pub(super) fn add(document: &mut OpenApi) {
    let mut all: BTreeMap<&str, Vec<&Row>> = BTreeMap::new();
    for row in LINKS {
        all.entry(row.0).or_default().push(row);
    }
    for item in document.paths.paths.values_mut() {
        for (_, operation) in operations(item) {
            let rows = operation.operation_id.as_deref().and_then(|name| all.remove(name));
            for row in rows.into_iter().flatten() {
                add_row(operation, row);
            }
        }
    }
    assert!(all.is_empty(), "unknown source operations of links: {:?}", all.keys());
}

fn add_row(operation: &mut Operation, &(_, pointer, into, targets): &Row) {
    let success = operation
        .responses
        .responses
        .iter_mut()
        .find(|(status, _)| status.starts_with('2'));
    let Some((_, RefOr::T(response))) = success else {
        unreachable!("every operation documents its successful response");
    };
    for target in targets {
        let name = match into {
            Parameter(name) | Member(name) | Item(name) => format!("{target}_by_{name}"),
        };
        response.links.insert(name, link(target, pointer, into).into());
    }
}

fn link(target: &str, pointer: &str, into: Target) -> Link {
    let value = Value::String(format!("$response.body#{pointer}"));
    let link = LinkBuilder::new().operation_id(target);
    match into {
        Parameter(name) => link.parameter(name, value).build(),
        Member(name) => link.request_body(Some(json!({ name: value }))).build(),
        Item(name) => link.request_body(Some(json!({ name: [value] }))).build(),
    }
}

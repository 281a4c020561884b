//! The OpenAPI document: generated from the handlers, and completed with the parts that all operations share.
//!
//! It is checked in as docs/openapi.json. A test compares the two; `make reference` rewrites the file.

mod errors;
mod links;

use std::collections::BTreeMap;

use axum::body::Bytes;
use axum::http::StatusCode;
use usher_api::http::code::Code;
use usher_api::http::machine::EndReason;
use usher_api::http::page::Limit;
use usher_api::http::problem::{FieldError, Problem};
use usher_api::http::return_to::ReturnTo;
use usher_api::http::sort_key::Order;
use usher_api::http::text::Search;
use usher_api::routes::operations;
use usher_licenses::catalogue::customers::CustomerSort;
use usher_licenses::licenses::assignments::AssignmentSort;
use usher_licenses::licenses::columns::LicenseSort;
use usher_licenses::sessions::list::SessionSort;
use usher_licenses::sessions::stream::{Seconds, SessionEvents};
use usher_people::accounts::person_list::PersonSort;
use usher_reports::audit::After;
use utoipa::ToSchema;
use utoipa::openapi::path::{Operation, Parameter, ParameterBuilder, ParameterIn};
use utoipa::openapi::response::{Response, ResponseBuilder};
use utoipa::openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::openapi::tag::TagBuilder;
use utoipa::openapi::{
    Components, ContactBuilder, ContentBuilder, InfoBuilder, LicenseBuilder, ObjectBuilder, OpenApi, PathItem, Ref,
    RefOr, Required, Schema, Type,
};

use errors::{codes_schema, problem, take_codes};

/// The tags with their descriptions.
const TAGS: &[(&str, &str)] = &[
    (
        "seats",
        "Acquire, renew and release seats. These calls need no API token: the license key, and then the secret session \
         id, authorise them.",
    ),
    ("catalogue", "Products, plans and customers."),
    (
        "meters",
        "Count what applications consume, against a hard limit. An application's session or permit, and then the secret \
         hold id, authorise its calls.",
    ),
    (
        "licenses",
        "Licenses: the right to a number of seats of a plan until a date.",
    ),
    ("sessions", "Sessions for operators, identified by public names."),
    (
        "refusals",
        "Rejected acquires, and the reasons. Attempts that a holder repeats within ten minutes count as one refusal.",
    ),
    (
        "analytics",
        "Usage statistics of a license, calculated from its complete history without sampling. \
         docs/manage/analytics.md defines them.",
    ),
    (
        "billing",
        "Selling with Stripe: settings, offers, purchases and self-service.",
    ),
    (
        "mail",
        "Mail to customers: the SMTP server, the wording and the outbox.",
    ),
    ("webhooks", "Events for the vendor's own systems."),
    ("access", "API tokens."),
    (
        "people",
        "The vendor's staff and the members of customers: accounts, roles and sign-in.",
    ),
    (
        "sites",
        "Clusters that run under a vendor's grant, and the vendor's side of them.",
    ),
    ("cluster", "Nodes, the leader, join tokens, upgrades and backups."),
    (
        "audit",
        "The audit log of all changes, grants, refusals and ended sessions.",
    ),
    ("meta", "General settings, and the description of the API."),
];

const DESCRIPTION: &str = "JSON over HTTPS. Every node serves every call. Unknown members and parameters are rejected, \
                           and the error names them. Request bodies can have up to 64 KiB, even if their schema allows \
                           more. Calls that take a file, rules or a batch have a higher limit. \
                           Times are RFC 3339 timestamps from 1970 to 9999-12-29: requests can use any offset, \
                           responses are in UTC. Integers are written without a decimal point and without an \
                           exponent.\n\nErrors are RFC 9457 problem documents. Match on `code`, which is permanent; \
                           `detail` explains what happened and what to do next. Retry after NO_LEADER, OVERLOADED, \
                           OUTCOME_UNKNOWN, RATE_LIMITED, any 5xx status and a broken connection, with the same \
                           `request_id` or `Idempotency-Key`. All other responses are final.";

/// Serialises a document as JSON.
pub(crate) fn to_json(document: &OpenApi) -> String {
    let mut text = document
        .to_pretty_json()
        .expect("the document can always be serialised");
    text.push('\n');
    text
}

/// A serialised document for a server with this base path.
pub(crate) fn below(base_path: &str, document: Bytes) -> Bytes {
    if base_path.is_empty() {
        return document;
    }
    // Replaces the opening brace, so that the large document is not serialised for each request.
    let start = format!("{{\n  \"servers\": [{{\"url\": \"{base_path}\"}}],");
    [start.as_bytes(), &document[1..]].concat().into()
}

/// Adds the parts that all operations share.
pub(crate) fn complete(mut document: OpenApi) -> OpenApi {
    document.info = InfoBuilder::new()
        .title("usher")
        .version(env!("CARGO_PKG_VERSION"))
        .description(Some(DESCRIPTION))
        .contact(Some(
            ContactBuilder::new()
                .name(Some("usher"))
                .url(Some("https://usher.dev"))
                .build(),
        ))
        .license(Some(
            LicenseBuilder::new()
                .name("Apache-2.0")
                .identifier(Some("Apache-2.0"))
                .build(),
        ))
        .build();
    let tag = |(name, description)| TagBuilder::new().name(name).description(Some(description)).build();
    document.tags = Some(TAGS.iter().copied().map(tag).collect());
    let components = document.components.get_or_insert_with(Components::new);
    components.add_security_scheme("api_token", bearer());
    components.add_security_scheme("login", cookie());
    components
        .schemas
        .insert(<Code as ToSchema>::name().into(), codes_schema());
    // The derive macro collects only the schemas of bodies, not those of errors, parameters and events.
    components.schemas.extend([
        named::<Problem>(),
        named::<FieldError>(),
        named::<EndReason>(),
        named::<Limit>(),
        named::<Search>(),
        named::<ReturnTo>(),
        named::<After>(),
        named::<Seconds>(),
        named::<Order>(),
        named::<SessionEvents>(),
        named::<CustomerSort>(),
        named::<PersonSort>(),
        named::<AssignmentSort>(),
        named::<LicenseSort>(),
        named::<SessionSort>(),
    ]);
    components.schemas.extend(usher_reports::statistics::schemas());
    document
        .paths
        .paths
        .insert(format!("{}/openapi.json", usher_api::BASE), itself());
    for (path, item) in &mut document.paths.paths {
        for (method, operation) in operations(item) {
            complete_operation(path, method, operation, &mut components.responses);
        }
    }
    links::add(&mut document);
    document
}

fn named<T: ToSchema>() -> (String, RefOr<Schema>) {
    (T::name().into(), T::schema())
}

fn bearer() -> SecurityScheme {
    let description = "An API token. `usher init` prints the first one, and `POST /tokens` creates more.";
    SecurityScheme::Http(
        HttpBuilder::new()
            .scheme(HttpAuthScheme::Bearer)
            .bearer_format("usher_…")
            .description(Some(description))
            .build(),
    )
}

fn cookie() -> SecurityScheme {
    let description = "A person's login cookie, set by `POST /logins`: `__Host-usher_login` over TLS, `usher_login` \
                       over plain HTTP on loopback. Calls that change something must come from a page of this server, \
                       as shown by `Sec-Fetch-Site` or `Origin`.";
    SecurityScheme::ApiKey(ApiKey::Cookie(ApiKeyValue::with_description(
        "__Host-usher_login",
        description,
    )))
}

type Responses = BTreeMap<String, RefOr<Response>>;

/// The calls on a license that have a preview. They take the preview's version as `If-Match`.
#[rustfmt::skip]
const PREVIEWED: &[&str] = &[
    "suspend", "reinstate", "revoke", "extend", "new-period", "undo", "move", "extra-seats", "end-extra-seats",
    "add-units", "end-addition", "allowance", "top-ups", "remove-top-up", "lower-use", "billing/change",
];

fn complete_operation(path: &str, method: &'static str, operation: &mut Operation, shared: &mut Responses) {
    let guarded = operation.security.is_some();
    let parameters = operation.parameters.get_or_insert_default();
    // Heartbeats change no versioned resource and are always safe to repeat.
    let is_heartbeat = path.ends_with("/heartbeats");
    let is_change = guarded && method != "GET" && !is_heartbeat;
    if is_change {
        parameters.push(idempotency_key().into());
    }
    let without_etag = ["/sign-in/link", "/{id}/contact", "/{id}/email", "/{shop}/{id}"];
    let has_version = !is_heartbeat && !without_etag.iter().any(|end| path.ends_with(end));
    let is_previewed = (path.strip_prefix("/api/v1/licenses/{id}/")).is_some_and(|call| PREVIEWED.contains(&call));
    if (matches!(method, "PUT" | "PATCH") && has_version) || (method == "POST" && is_previewed) {
        parameters.push(if_match().into());
    }
    if parameters.is_empty() {
        operation.parameters = None;
    }
    let mut by_status: BTreeMap<u16, Vec<Code>> = BTreeMap::new();
    for code in take_codes(operation, method, is_change) {
        by_status.entry(code.status().as_u16()).or_default().push(code);
    }
    for (status, codes) in by_status {
        // The name lists the codes, so that operations with the same codes share the response.
        let name = codes.iter().map(|code| code.name()).collect::<Vec<_>>().join("-");
        let response = Ref::from_response_name(&name).into();
        shared.entry(name).or_insert_with(|| RefOr::T(problem(&codes)));
        operation.responses.responses.insert(status.to_string(), response);
    }
    // These calls read a body, even if it is optional. Errors of the whole body have their own statuses.
    if method != "GET" {
        let invalid: RefOr<Response> = Ref::from_response_name(Code::InvalidRequest.name()).into();
        for status in [
            StatusCode::REQUEST_TIMEOUT,
            StatusCode::PAYLOAD_TOO_LARGE,
            StatusCode::UNSUPPORTED_MEDIA_TYPE,
        ] {
            let status = status.as_u16().to_string();
            operation.responses.responses.insert(status, invalid.clone());
        }
    }
    if let Some(RefOr::T(body)) = &mut operation.request_body
        && MAY_BE_LEFT_OUT.contains(&&*format!("{method} {path}"))
    {
        body.required = Some(Required::False);
    }
}

/// Operations with an optional body, because all its members are optional.
const MAY_BE_LEFT_OUT: &[&str] = &[
    "POST /api/v1/grant/usage",
    "POST /api/v1/batches/{id}/keys",
    "POST /api/v1/batches/{id}/reinstate",
    "POST /api/v1/batches/{id}/suspend",
    "POST /api/v1/billing/portal",
    "POST /api/v1/billing/sync",
    "POST /api/v1/cluster/join-tokens",
    "POST /api/v1/cluster/transfer",
    "POST /api/v1/licenses/{id}/billing/preview",
    "POST /api/v1/licenses/{id}/deactivate",
    "POST /api/v1/licenses/{id}/extend",
    "POST /api/v1/licenses/{id}/meters/preview",
    "POST /api/v1/licenses/{id}/new-period",
    "POST /api/v1/licenses/{id}/preview",
    "POST /api/v1/licenses/{id}/reinstate",
    "POST /api/v1/licenses/{id}/undo",
    "POST /api/v1/licenses/{id}/rotate-key",
    "POST /api/v1/licenses/{id}/rules/test",
    "POST /api/v1/me/user-tokens",
    "POST /api/v1/plans/{id}/preview",
    "POST /api/v1/webhooks/{id}/rotate-secret",
    "PUT /api/v1/branding",
];

fn header(name: &str, description: &str) -> ParameterBuilder {
    ParameterBuilder::new()
        .name(name)
        .parameter_in(ParameterIn::Header)
        .required(Required::False)
        .description(Some(description))
}

fn idempotency_key() -> Parameter {
    let description = "Makes the call idempotent: repeating it with the same key and body changes nothing and returns \
                       the same result.";
    let text = ObjectBuilder::new()
        .schema_type(Type::String)
        .min_length(Some(1))
        .max_length(Some(128))
        .pattern(Some(r"^[!-~]([\t -~]*[!-~])?$"));
    header("Idempotency-Key", description).schema(Some(text)).build()
}

fn if_match() -> Parameter {
    let text = ObjectBuilder::new()
        .schema_type(Type::String)
        .pattern(Some(r#"^(\*|(W/)?"[0-9]{1,9}")$"#))
        .examples(["\"3\""]);
    header(
        "If-Match",
        "The expected `ETag`. If the current version differs, the change fails with a conflict.",
    )
    .schema(Some(text))
    .build()
}

/// The operation that serves the document.
fn itself() -> PathItem {
    let any = ContentBuilder::new()
        .schema(Some(ObjectBuilder::new().schema_type(Type::Object)))
        .build();
    let ok = ResponseBuilder::new()
        .description("The OpenAPI document.")
        .content("application/json", any);
    let operation = Operation::builder()
        .tag("meta")
        .operation_id(Some("get_openapi"))
        .summary(Some("This document."))
        .response("200", ok.build());
    PathItem::new(utoipa::openapi::HttpMethod::Get, operation.build())
}

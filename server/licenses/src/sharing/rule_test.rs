//! Shows which rules would apply to a request.

use axum::Json as Answer;
use axum::extract::State;
use ledger::sharing::{Effect, Facts};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{LoanText, RuleValue};
use utoipa::ToSchema;

use super::facts;
use super::rules::stored;
use crate::licenses::view::named;
use crate::sessions::codes::MachineRequest;

/// A request to test. An omitted field is treated as unknown about the request.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RuleTestRequest {
    /// The request's units and counted features. Default: the plan's default use.
    #[serde(rename = "use")]
    named: Option<CountsBody>,
    /// The e-mail address in the user's token.
    user: Option<RuleValue>,
    /// The groups in the claim of the user's token.
    #[schema(max_items = 1_000)]
    groups: Option<Vec<RuleValue>>,
    /// The client's IP address.
    address: Option<RuleValue>,
    system_user: Option<RuleValue>,
    host: Option<RuleValue>,
    project: Option<RuleValue>,
    /// A machine's request for a loan, `borrow_…`. It states the host, unless `host` is given.
    request: Option<LoanText>,
}

/// What the rules say about a request.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct RuleTestResult {
    /// Whether the request would be granted if nobody else used the license.
    allowed: bool,
    /// Why the request would be refused, in the words that its user would see.
    problem: Option<String>,
    /// The request's priority in the queue.
    priority: i8,
    /// The units that the request would be charged.
    units: CountsBody,
    /// The rules that apply to the request, in their order.
    met: Vec<MetRule>,
    /// The longest loan that the license and these rules allow the request, in days. Omitted if the license does not
    /// allow borrowing.
    #[serde(skip_serializing_if = "Option::is_none")]
    borrow_days: Option<u64>,
}

/// A rule that applies to a request.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct MetRule {
    /// The rule's position, from 1.
    rule: u32,
    /// Whether the rule matches only because the request lacks a value, such as a host.
    by_missing_fact: bool,
}

/// Show which rules would apply to a request. Nothing is changed.
#[utoipa::path(
    post, path = "/licenses/{id}/rules/test", tag = "licenses", request_body = RuleTestRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The rules that decide, and the result.", body = RuleTestResult)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn test_rules(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<RuleTestRequest>,
) -> Result<Answer<RuleTestResult>, ApiError> {
    let (license, request) = (named(&api, &caller, &text).await?, request.value);
    let rules = stored(&api, license).0;
    let fact = |text: &Option<RuleValue>| text.as_deref().and_then(facts::fact);
    let address = fact(&request.address)
        .map(|text| text.parse().map(facts::address))
        .transpose();
    let machine = request.request.as_deref().map(MachineRequest::parse).transpose()?;
    let borrower = machine.and_then(|machine| facts::fact(machine.client().hostname.as_deref()?));
    let facts = Facts {
        user: fact(&request.user),
        groups: request
            .groups
            .map(|names| facts::groups(Some(&rules), names.iter().map(|name| &**name))),
        address: address.map_err(|_| ApiError::field("address", "expected an IP address, such as 10.1.2.3"))?,
        system_user: fact(&request.system_user),
        host: fact(&request.host).or(borrower),
        project: fact(&request.project),
    };
    let named = request.named.unwrap_or_default().0;
    let outcome = api
        .cluster()
        .ledger(|ledger| ledger.test_rules(license, &rules, &named, &facts))?;
    let met = outcome.met.iter().map(|met| MetRule {
        rule: met.position,
        by_missing_fact: met.is_by_missing_fact,
    });
    let loan_limits = outcome.met.iter().filter_map(|met| match met.rule.effect {
        Effect::Borrow(days) => Some(u64::from(days)),
        _ => None,
    });
    let days = api.cluster().ledger(|ledger| ledger.borrow_days(license));
    let demand = outcome.verdict.as_ref().ok();
    Ok(Answer(RuleTestResult {
        allowed: demand.is_some(),
        priority: demand.map_or(0, |demand| demand.priority),
        units: CountsBody(demand.map_or_default(ledger::sharing::Demand::units)),
        met: met.collect(),
        borrow_days: (days > 0).then(|| loan_limits.fold(days, u64::min)),
        problem: outcome
            .verdict
            .err()
            .map(|rejection| ApiError::from(rejection).detail().to_owned()),
    }))
}

//! Borrows a seat and signs its token file.

use std::collections::BTreeSet;
use std::net::Ipv6Addr;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::loan::{Borrow, DAYS_ENTITLEMENT, PutLoan};
use ledger::outcome::{Allowance, Outcome, Rejection};
use ledger::seat::Detail;
use ledger::sharing::{Effect, Facts, REMOVED_USERS, Rules, Subject};
use ledger::time::{At, Span};
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use serde_json::json;
use trust::CLOCK_TOLERANCE;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{LoanText, RuleValue};
use usher_api::http::time::{Timestamp, until};
use usher_licenses::licenses::assignments::Target;
use usher_licenses::licenses::view::named;
use usher_licenses::sessions::codes::MachineRequest;
use usher_licenses::sharing::facts::fact;
use usher_node::keyed_hash::fingerprint_hash;
use utoipa::ToSchema;

use super::list::Loan;
use crate::headers::Protocol;
use crate::{check_certificate, meters, sign, terms_of};
use usher_api::http::activation_refusals::client_too_old;

/// A request to borrow a seat.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BorrowRequest {
    /// The machine's request, `borrow_…`, as `python -m usher_client borrow request` prints it.
    request: LoanText,
    /// When the loan ends. It must be within the license's `borrow_days`, and not after the license's end.
    #[serde(deserialize_with = "until")]
    until: Timestamp,
    /// For a license with named seats: the e-mail address whose seat is borrowed. Rules treat it as the user.
    email: Option<Email>,
    /// The units and counted features that the loan covers. Default: the plan's default use.
    #[serde(rename = "use")]
    named: Option<CountsBody>,
    /// The project, for rules and chargeback.
    project: Option<RuleValue>,
    /// The user's name in the operating system, for rules and chargeback. Default: the account that made the request.
    /// A name is required if a rule for loans names system users, or if the group `usher.removed-users` contains one.
    system_user: Option<RuleValue>,
}

/// A borrowed seat with its token.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Borrowed {
    #[serde(flatten)]
    loan: Loan,
    /// The content of the token file for the machine.
    file: String,
}

/// Borrow a seat for a machine without a network. The seat is in use until the loan ends, is returned, or is written
/// off. Repeating a machine's request returns the same loan, with its original end.
#[utoipa::path(
    post, path = "/licenses/{id}/borrow", tag = "licenses", request_body = BorrowRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The loan and its token file.", body = Borrowed)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "SEAT_LIMIT_REACHED", "GHOST_LIMIT_REACHED", "HOLDER_LIMIT_REACHED", "LICENSE_EXPIRED",
        "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED", "LICENSE_REVOKED", "CERTIFICATE_EXPIRED", "UNIT_LIMIT_REACHED",
        "RULE_LIMIT_REACHED", "DENIED_BY_RULE", "USE_TOO_LARGE",
    ]))),
)]
pub(super) async fn borrow_seat(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<BorrowRequest>,
) -> Result<Answer<Borrowed>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let machine = MachineRequest::parse(&request.value.request)?;
    let protocol = Protocol::numbered(machine.protocol);
    if protocol == Protocol::First && !api.cluster().ledger(|ledger| ledger.fits_small_token(license)) {
        return Err(client_too_old());
    }
    if protocol == Protocol::First && request.value.named.as_ref().is_some_and(|named| !named.is_empty()) {
        let problem = "the machine's request does not support units; update its SDK, or leave this out";
        return Err(ApiError::field("use", problem));
    }
    let system_user = (request.value.system_user.as_deref()).or(machine.system_user.as_deref());
    let system_user = system_user.and_then(fact);
    let borrow = Borrow {
        license,
        session: machine.session(),
        by_fingerprint: api.lookup().holder(license, &machine.hardware_id, None),
        by_address: request
            .value
            .email
            .as_ref()
            .map(|email| Target::new(&api, license, email).holder),
        fingerprint: fingerprint_hash(&machine.hardware_id),
        client: Some(machine.client()),
        until: api
            .cluster()
            .ledger(|ledger| end_of(ledger, license, request.value.until.0)),
    };
    check_possible(&api, license, borrow.until)?;
    if system_user.is_none() && api.cluster().ledger(|ledger| depends_on_system_user(ledger, license)) {
        let problem = "the license's rules for loans depend on the system user; give the borrower's account name";
        return Err(ApiError::field("system_user", problem));
    }
    let outcome = caller
        .decide(&api, &request.bytes, command(&api, borrow, &request.value, system_user))
        .await?;
    let Outcome::Granted(allowance) = outcome.map_err(refusal)? else {
        return Err(ApiError::internal("a loan was neither granted nor rejected"));
    };
    let loan = api
        .cluster()
        .ledger(|ledger| Loan::of(ledger, &caller, allowance.session));
    Ok(Answer(Borrowed {
        loan: loan.ok_or_else(has_ended)?,
        file: file(&api, protocol, &allowance)?,
    }))
}

/// Builds the command for a loan. It needs no details if it has no units, rules, project or name to record.
fn command(api: &Api, borrow: Borrow, request: &BorrowRequest, system_user: Option<Arc<str>>) -> Command {
    let (license, named) = (borrow.license, request.named.clone().unwrap_or_default().0);
    let is_shared = |ledger: &Ledger| {
        let keeps_name = ledger.supports(Feature::ReturningSeats) || ledger.keeps_system_users(license);
        let is_recorded = system_user.is_some() && keeps_name;
        is_recorded || ledger.rules(license).is_some() || ledger.unit_terms_of(license).is_some()
    };
    if named.is_empty() && request.project.is_none() && !api.cluster().ledger(is_shared) {
        return PutLoan {
            borrow,
            details: Vec::new(),
        }
        .into();
    }
    let facts = Facts {
        user: request.email.as_deref().and_then(fact),
        system_user,
        host: borrow
            .client
            .as_ref()
            .and_then(|client| fact(client.hostname.as_deref()?)),
        project: request.project.as_deref().and_then(fact),
        // The machine has no network address and no groups. Give empty values instead of `None`, because a rule can
        // match a request whose facts are unknown.
        address: Some(Ipv6Addr::UNSPECIFIED.to_bits()),
        groups: Some(Vec::new()),
    };
    let details = vec![Detail::Use(named), Detail::Facts(Box::new(facts))];
    PutLoan { borrow, details }.into()
}

/// Whether a loan request must name its system user. Rules for loans and for removed users do not match a request
/// without that name, unlike other rules. Omitting the name would therefore bypass them.
pub(super) fn depends_on_system_user(ledger: &Ledger, license: LicenseId) -> bool {
    let Some(Rules { rules, groups, .. }) = ledger.rules(license).map(|row| &*row.rules) else {
        return false;
    };
    let is_name = |subject: &Subject| matches!(subject, Subject::SystemUser(_));
    let with_names = groups.iter().filter(|it| it.members.iter().flatten().any(is_name));
    let with_names: BTreeSet<_> = with_names.map(|group| &*group.name).collect();
    let has_names = |it: &Subject| is_name(it) || matches!(it, Subject::Group(name) if with_names.contains(&**name));
    let for_loans = rules.iter().filter(|rule| matches!(rule.effect, Effect::Borrow(_)));
    with_names.contains(REMOVED_USERS) || for_loans.flat_map(|rule| &rule.subjects).flatten().any(has_names)
}

/// Returns the end of a loan, rounded down to seconds as in its token. An end that is slightly beyond the maximum is
/// clamped to the maximum, because the caller's clock may be ahead.
pub(super) fn end_of(ledger: &Ledger, license: LicenseId, asked: At) -> At {
    let latest = ledger.at().after(Span::from_secs(ledger.borrow_days(license) * 86_400));
    let is_close = asked.since(latest) <= Span::from_secs(CLOCK_TOLERANCE.get());
    let end = if is_close { asked.min(latest) } else { asked };
    At::from_ms(end.ms() / 1_000 * 1_000)
}

/// Rejects a loan before a seat is taken, if its license is at a site or its token could not be signed.
pub(super) fn check_possible(api: &Api, license: LicenseId, until: At) -> Result<(), ApiError> {
    if api.cluster().ledger(|ledger| ledger.is_at_site(license)) {
        return Err(ApiError::new(
            Code::Conflict,
            "This license is used on your organization's own server. Borrow the seat there.",
        ));
    }
    if api
        .cluster()
        .ledger(|ledger| ledger.activation_terms_of(license).is_some())
    {
        return Err(ApiError::new(
            Code::Conflict,
            "The seats of this license are activations. Activate the computer with the same request instead.",
        ));
    }
    if api.cluster().ledger(|ledger| ledger.borrow_days(license)) == 0 {
        let detail = format!(
            "The license does not allow borrowing. The vendor allows it with an entitlement such as {DAYS_ENTITLEMENT}=14."
        );
        return Err(ApiError::new(Code::Conflict, detail));
    }
    check_certificate(api)?;
    let product = |ledger: &Ledger| {
        let plan = ledger.plan(ledger.license(license)?.plan)?;
        Some((ledger.product(plan.product)?.code.clone(), ledger.at()))
    };
    match api
        .cluster()
        .ledger(product)
        .and_then(|(product, at)| api.signer().signs_until(&product, at))
    {
        Some(limit) if until <= limit => Ok(()),
        Some(limit) => {
            let problem = api.cluster().ledger(|ledger| too_long(ledger, license, limit));
            Err(ApiError::field("until", problem))
        }
        None => Err(ApiError::new(
            Code::Conflict,
            "The server's certificate does not cover this product. Install one that does.",
        )),
    }
}

/// The error text for a loan that is too long. It names the tighter limit, and prefers the license's limit if both are
/// about equal, because a site's certificate often repeats it.
fn too_long(ledger: &Ledger, license: LicenseId, signs_until: At) -> String {
    let days = ledger.borrow_days(license);
    let latest = ledger.at().after(Span::from_secs(days * 86_400));
    let limit = if latest.since(signs_until) <= Span::from_secs(CLOCK_TOLERANCE.get()) {
        format!("because the license's {DAYS_ENTITLEMENT} allows at most {days} days")
    } else {
        "the limit of the server's certificate or the site's grant".to_owned()
    };
    format!("give a date up to {}, {limit}", Timestamp(latest.min(signs_until)))
}

/// Builds the token file. It has those members of an acquire's response that clients and `usher verify` read.
pub(super) fn file(api: &Api, protocol: Protocol, allowance: &Allowance) -> Result<String, ApiError> {
    let (seq, at) = api.cluster().ledger(|ledger| (ledger.seq(), ledger.at()));
    let terms = terms_of(api, allowance);
    let signed = sign(api, protocol, allowance, &terms, (seq, at.min(allowance.token_until)))?;
    let mut file = json!({
        "signed_token": signed.token,
        "chain": api.signer().chain(),
        "expires_at": Timestamp(signed.expires_at),
        "plan": {"code": allowance.plan, "name": allowance.plan_name},
        "license": {"id": allowance.license.to_string(), "expires_at": allowance.license_until.map(Timestamp)},
    });
    if !terms.meters.is_empty() {
        file["meters"] = json!(meters::shown(&terms.meters));
    }
    if !terms.units.is_empty() {
        file["units"] = json!(CountsBody(terms.units));
    }
    Ok(format!("{file:#}\n"))
}

fn refusal(rejection: Rejection) -> ApiError {
    match rejection {
        Rejection::SessionExpired | Rejection::SessionReleased | Rejection::SessionRevoked { .. } => has_ended(),
        Rejection::UseRequired => {
            ApiError::field("use", "missing; the plan has no default use, so name the loan's units")
        }
        Rejection::RequestIdReused => ApiError::new(
            Code::RequestIdReused,
            "The machine's request was already used for a loan of another license or with other units, or the \
             Idempotency-Key was used for another call.",
        ),
        other => other.into(),
    }
}

fn has_ended() -> ApiError {
    ApiError::new(
        Code::Conflict,
        "The loan of this request has ended. Return it on the machine, and make a new request there.",
    )
}

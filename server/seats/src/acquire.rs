//! Acquires a seat.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use licensing::activation::{EndActivation, Mover};
use licensing::actor::Actor;
use licensing::command::{Command, Proposal};
use licensing::id::{ActivationNo, LicenseId, SecretHash};
use licensing::ledger::Ledger;
use licensing::outcome::{Applied, Kind, Outcome};
use licensing::version::Feature;
use pasted::{Fault, LicenseKey};
use raft::ProposeError;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::activation_refusals::{client_too_old, variables_not_allowed, wrong_product};
use usher_api::http::code::Code;
use usher_api::http::extract::FrequentJson;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::seat_text::UserToken;
use usher_api::http::sharing_refusals::for_released_client;
use usher_licenses::licenses::conversions::Conversion;
use usher_licenses::refusal_link::explanation_url;
use utoipa::ToSchema;

use crate::activations::hardware::{Parts, Reported};
use crate::activations::permit::{Asked, Permit, permit};
use crate::admission::{Admission, admit};
use crate::after_recovery::{if_empty, soften};
use crate::call::Call;
use crate::headers::{ClientHeaders, Protocol};
use crate::heartbeat::renew;
use crate::measured::{CallKind, Measured};
use crate::refusal::{for_machine, lists_machines, refused};
use crate::request::AcquireRequest;
use crate::response::respond;
use crate::state::SeatsApi;
use crate::user::user_of;
use crate::wait::{Queued, ending_ticket};
use crate::wants::Address;
use crate::{Seat, check_certificate, expired_with_grant, seat};

/// A session, or a permit for a client that takes permits.
#[derive(Debug, Serialize, ToSchema)]
#[serde(untagged)]
pub(crate) enum Acquired {
    Seat(Seat),
    Permit(Permit),
}

/// The result of an acquire that is not refused.
#[allow(clippy::large_enum_variant, reason = "the large one is the usual one")]
enum Answered {
    Acquired(Acquired),
    Queued(Queued),
}

impl From<Seat> for Answered {
    fn from(seat: Seat) -> Self {
        Self::Acquired(Acquired::Seat(seat))
    }
}

impl From<Permit> for Answered {
    fn from(permit: Permit) -> Self {
        Self::Acquired(Acquired::Permit(permit))
    }
}

/// Acquire a seat. If the license's seats are activations, this activates the machine.
#[utoipa::path(
    post,
    path = "/licenses/acquire",
    tag = "seats",
    params((
        "Usher-Machine" = Option<String>, Header, nullable = false, pattern = "^[0-9a-f]{64}$",
        description = "The machine's mark. Requests with equal marks are one holder, and with different marks two.",
    ), (
        "Usher-Protocol" = Option<String>, Header, nullable = false, pattern = "^[0-9]{1,9}$",
        description = "`2` if the client accepts permits and session token 2.",
    ), (
        "Usher-Hardware" = Option<String>, Header, nullable = false,
        pattern = "^(chosen|[0-9a-f]{32},([0-9a-f]{32})?,([0-9a-f]{32})?|,[0-9a-f]{32},([0-9a-f]{32})?|,,[0-9a-f]{32})$",
        description = "The hashes of the machine's three parts, or `chosen`. A permit needs it.",
    ), (
        "Usher-Hardware-Candidates" = Option<String>, Header, nullable = false,
        pattern = "^([0-9a-f]{32}(\\.[0-9a-f]{32}){0,3})?(,([0-9a-f]{32}(\\.[0-9a-f]{32}){0,3})?){2}$",
        description = "Up to four hashes for each part. They find an activation that the machine has already.",
    ), (
        "Usher-Product" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The code of the application's product. The key of another product is refused.",
    ), (
        "Usher-Nonce" = Option<String>, Header, nullable = false, pattern = "^[0-9a-f]{32}$",
        description = "Random digits that a permit repeats as `non`.",
    ), (
        "Usher-All-Accounts" = Option<String>, Header, nullable = false, pattern = "^(true|keep)$",
        description = "`true` if every account of the machine can read the permit. `keep` asks for that where it is allowed.",
    ), (
        "Usher-From-Variables" = Option<String>, Header, nullable = false, pattern = "^(true|false)$",
        description = "Whether a variable names the machine or the instance. A floating plan can refuse that.",
    ), (
        "Usher-Released" = Option<String>, Header, nullable = false, format = Date,
        description = "The day on which the application's build was released.",
    ), (
        "Usher-Replace" = Option<String>, Header, nullable = false, pattern = "^act_[0-9a-f]{16}$",
        description = "The activation to end if no seat is free. It costs a move.",
    ), (
        "Usher-Wait" = Option<String>, Header, nullable = false, pattern = "^(true|false)$",
        description = "`true` if the request gets a ticket when it does not fit.",
    ), (
        "Usher-User" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The user's name in the operating system, percent-encoded. It is for rules and is not verified.",
    ), (
        "Usher-Account" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The name of the process's account, or else `#` and its number, percent-encoded. Plans that count system users count it.",
    ), (
        "Usher-Project" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The project, percent-encoded. It is for rules and chargeback, and is not verified.",
    )),
    request_body = AcquireRequest,
    responses(
        (status = 200, description = "The session with its seat, or the permit.", body = Acquired),
        (status = 202, description = "The request waits. Repeat it when its ticket is ready.", body = Queued),
    ),
    extensions(("x-errors" = json!([
        "TOKEN_INVALID", "USER_REQUIRED", "LICENSE_NOT_FOUND", "SEAT_LIMIT_REACHED", "GHOST_LIMIT_REACHED",
        "HOLDER_LIMIT_REACHED", "SEAT_NOT_ASSIGNED", "LICENSE_EXPIRED", "LICENSE_NOT_STARTED", "LICENSE_SUSPENDED",
        "LICENSE_REVOKED", "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED", "REQUEST_ID_REUSED",
        "REQUEST_TOO_LATE", "RATE_LIMITED", "PROVIDER_UNAVAILABLE", "CERTIFICATE_EXPIRED", "RECENTLY_RESTORED",
        "NO_LICENSES_YET", "UPDATES_ENDED", "FINGERPRINT_NOT_ALLOWED", "MOVES_USED_UP", "FORBIDDEN",
        "UNIT_LIMIT_REACHED", "RULE_LIMIT_REACHED", "QUEUE_FULL", "DENIED_BY_RULE", "USE_TOO_LARGE", "USE_REQUIRED",
        "WRONG_PRODUCT",
    ]))),
)]
pub(crate) async fn acquire_seat(
    State(api): State<SeatsApi>,
    source: Source,
    address: Address,
    headers: HeaderMap,
    request: FrequentJson<AcquireRequest>,
) -> Result<Response, ApiError> {
    let call = Measured::begin(&api, CallKind::Acquire);
    let result = call.end(acquire(&api, (source, address), &headers, request.value).await);
    let result = result.map_err(|error| match Protocol::read(&headers) {
        Ok(Protocol::Second) => soften(&api, error),
        Ok(Protocol::First) | Err(_) => soften(&api, for_released_client(error)),
    });
    api.metrics().acquire(match &result {
        Ok(Answered::Acquired(_)) => "granted",
        Ok(Answered::Queued(_)) => "queued",
        Err(error) => error.code().name(),
    });
    result.map(|answered| match answered {
        Answered::Acquired(seat) => respond(&api, &seat),
        Answered::Queued(ticket) => (StatusCode::ACCEPTED, respond(&api, &ticket)).into_response(),
    })
}

/// Rare steps are boxed: the future of every call would be as large as the largest of them, and is copied twice.
async fn acquire(
    api: &SeatsApi,
    (source, address): (Source, Address),
    headers: &HeaderMap,
    request: AcquireRequest,
) -> Result<Answered, ApiError> {
    let key = api.lookup().license_key(request.license_key.0.reveal());
    let license = license_by_hash(api, source, &request.license_key.0, &key).await?;
    let headers = ClientHeaders::of_acquire(api, headers)?;
    check_certificate(api)?;
    if request.named.as_ref().is_some_and(|named| !named.is_empty()) {
        api.require(Feature::Units, "use")?;
    }
    let user = match request.jwt_token.as_ref().and_then(UserToken::reveal) {
        Some(token) => Box::pin(user_of(api, license, token)).await?,
        None => None,
    };
    let protocol = headers.protocol;
    api.cluster().ledger(|ledger| check_client(ledger, license, &headers))?;
    let (asked, known) = match parts_for_permit(api, license, &headers, &request.hardware_id)? {
        Some(parts) => {
            let (parts, known) = parts.or_known(api, license, &headers.candidates).await?;
            let asked = Asked {
                parts,
                nonce: headers.nonce.clone().unwrap_or_default(),
                is_for_all_accounts: headers.is_for_all_accounts,
            };
            (Some(asked), Some(known))
        }
        None => (None, None),
    };
    let marked = |error| match &known {
        Some(known) => for_machine(api, error, license, known),
        None => error,
    };
    let measured = headers
        .hardware
        .as_ref()
        .map(|reported| reported.parts(&request.hardware_id));
    let call = Call::new(api, license, user, (address, headers), request);
    let checks_key = api.cluster().ledger(|ledger| ledger.supports(Feature::KeyCheck));
    let proposal = call.proposal(
        api,
        checks_key.then_some(key),
        call.replaced(api).await?,
        asked.as_ref().map(|asked| &asked.parts),
    );
    if let Some(asked) = &asked
        && api.cluster().ledger(|ledger| ledger.is_activated(&proposal.command))
    {
        // Like a check, this is usually answered from a read, so that repeating it writes nothing.
        api.cluster().barrier().await?;
        let read = |ledger: &Ledger| {
            ledger.license_by_key(&key)?;
            Some((ledger.permitted_without_change(&proposal)?, ledger.seq(), ledger.at()))
        };
        if let Some((permitted, seq, at)) = api.cluster().ledger(read) {
            return permit(api, &permitted, asked, seq, at).map(Answered::from);
        }
    }
    let work = api.begin_work(&proposal.command).await;
    match admit(api, source, license, &proposal).await {
        Ok(Admission::Heartbeat(session)) => {
            return renew(api, protocol, &call.session, session).await.map(Answered::from);
        }
        Ok(_) => {}
        Err(refusal) => {
            drop(work);
            return Err(Box::pin(ending_ticket(api, &call.session, marked(refusal))).await);
        }
    }
    let command = proposal.command.clone();
    let applied = api.propose_begun(proposal, work).await?;
    if matches!(applied.outcome, Outcome::Granted(_) | Outcome::Permitted(_)) {
        // A follower can get the outcome before it has applied the command, and the answer is made from its ledger too.
        api.cluster().wait_for_command(applied.seq).await?;
        if !checks_key {
            Box::pin(confirm_key(api, &key, license, &applied)).await?;
        }
        if let Some(parts) = &measured {
            note_conversion(api, license, parts).await;
        }
    }
    match (&applied.outcome, asked) {
        (Outcome::Granted(allowance), _) => {
            seat(api, protocol, &call.session, allowance, (applied.seq, applied.at)).map(Answered::from)
        }
        (Outcome::Permitted(permitted), Some(asked)) => {
            permit(api, permitted, &asked, applied.seq, applied.at).map(Answered::from)
        }
        (Outcome::Queued(place), _) => Ok(Answered::Queued(Queued::of(&call.session, *place))),
        (Outcome::Rejected(rejection), _) => {
            // The key of a trial is public, so its refusals are not recorded, and show no counts.
            let refused_holder = |ledger: &Ledger| ledger.asker(&command).filter(|_| !ledger.is_trial(license));
            let holder = api.cluster().ledger(refused_holder);
            let url = holder.and_then(|holder| explanation_url(api, license, holder, &applied, rejection));
            let refusal = expired_with_grant(api, rejection, applied.at)
                .unwrap_or_else(|| marked(refused(api, rejection.clone(), |_| Some(license))).explanation_url(url));
            Err(Box::pin(ending_ticket(api, &call.session, refusal)).await)
        }
        (other, _) => Err(ApiError::internal(format!(
            "unexpected outcome of an acquire: {other:?}"
        ))),
    }
}

/// Counts a trial as converted if its computer now uses a license. A figure must not fail an acquire.
async fn note_conversion(api: &Api, license: LicenseId, parts: &Parts) {
    let found = |ledger: &Ledger| Conversion::of(ledger, license, |trial| parts.hashed(api, trial));
    if let Some(transaction) = api.cluster().ledger(found)
        && let Err(error) = Box::pin(api.worker().commit(transaction)).await
    {
        tracing::debug!(%error, "could not record a converted trial");
    }
}

/// Rejects the key of another product, and what the plan does not offer: all accounts, or a name from a variable.
fn check_client(ledger: &Ledger, license: LicenseId, headers: &ClientHeaders) -> Result<(), ApiError> {
    let Some(plan) = ledger.license(license).and_then(|license| ledger.plan(license.plan)) else {
        return Ok(());
    };
    if let Some((wanted, product)) = headers.product.as_deref().zip(ledger.product(plan.product))
        && wanted != &*product.code
    {
        return Err(wrong_product(&product.name));
    }
    if headers.needs_all_accounts
        && ledger
            .activation_terms(plan.id)
            .is_none_or(|terms| terms.trial.is_some())
    {
        let detail = "This license is a trial or has floating seats, so it cannot be activated for all accounts.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    // Of older clients, only those that send measured parts show that no variable names them.
    let is_chosen = || {
        let is_measured = matches!(headers.hardware, Some(Reported::Measured(_)));
        headers.is_from_variables.unwrap_or(!is_measured)
    };
    if ledger.plan_settings(plan.id).refuses_chosen_fingerprints && is_chosen() {
        return Err(variables_not_allowed());
    }
    Ok(())
}

/// The machine's parts if it is to get a permit. Rejects what the license does not allow this client.
fn parts_for_permit(
    api: &Api,
    license: LicenseId,
    headers: &ClientHeaders,
    hardware_id: &str,
) -> Result<Option<Parts>, ApiError> {
    api.cluster().ledger(|ledger| {
        if headers.protocol == Protocol::First {
            return if ledger.fits_small_token(license) {
                Ok(None)
            } else {
                Err(client_too_old())
            };
        }
        if ledger.activation_terms_of(license).is_none() {
            return Ok(None);
        }
        if headers.replace.is_some() && !lists_machines(ledger, license) {
            let detail =
                "Computers of this license cannot be replaced from the application. Ask the license's administrator.";
            return Err(ApiError::new(Code::Forbidden, detail));
        }
        Ok(headers.hardware.as_ref().map(|reported| reported.parts(hardware_id)))
    })
}

/// Takes back a seat whose key was replaced between the lookup and the grant. Before cluster version 4, the command names
/// only the license, so the session or the activation would outlive the key.
async fn confirm_key(api: &Api, key: &SecretHash, license: LicenseId, applied: &Applied) -> Result<(), ApiError> {
    let session = match &applied.outcome {
        Outcome::Granted(allowance) => Some(allowance.session),
        _ => None,
    };
    if api.cluster().ledger(|ledger| ledger.license_by_key(key).is_some()) {
        return Ok(());
    }
    let activation = ActivationNo::new(applied.seq.get());
    let is_new = api
        .cluster()
        .ledger(|ledger| ledger.activation(license, activation).is_some());
    let end = EndActivation {
        license,
        activation,
        by: Mover::Staff,
        is_returned: true,
    };
    let command = is_new
        .then_some(Command::EndActivation(end))
        .or(session.map(|session| Command::Release { session }));
    if let Some(command) = command {
        let undo = Proposal {
            actor: Actor::Client,
            request: None,
            not_after: Some(api.valid_until()),
            command,
        };
        api.propose(undo).await.map_err(|_| ProposeError::OutcomeUnknown)?;
    }
    Err(not_found(Kind::License))
}

pub(crate) async fn license_of(api: &Api, source: Source, key: &LicenseKey) -> Result<LicenseId, ApiError> {
    license_by_hash(api, source, key, &api.lookup().license_key(key.reveal())).await
}

async fn license_by_hash(
    api: &Api,
    source: Source,
    key: &LicenseKey,
    hash: &SecretHash,
) -> Result<LicenseId, ApiError> {
    let found = source
        .find(api, |ledger: &Ledger| {
            ledger.license_by_key(hash).map(|license| license.id)
        })
        .await?;
    if found.is_some_and(|license| api.cluster().ledger(|ledger| ledger.is_at_site(license))) {
        let detail =
            "This license is used on your organization's own server. Ask your administrator for its URL and a key.";
        return Err(ApiError::new(Code::LicenseNotFound, detail));
    }
    found.ok_or_else(|| {
        api.metrics().unknown_license_key();
        if_empty(api).unwrap_or_else(|| unknown(api, key.reveal()))
    })
}

/// The error for a key that no license has. It is an invalid request only if it looks like a damaged key of usher:
/// applications keep their offline token after that answer, which they must not do if an imported key was replaced.
fn unknown(api: &Api, key: &str) -> ApiError {
    let Err(fault) = LicenseKey::parse(key) else {
        return not_found(Kind::License);
    };
    if LicenseKey::is_doubled(key) {
        return ApiError::field("license_key", "this is the same key twice; paste it once");
    }
    let (prefix, body) = key.split_once('-').unwrap_or((key, ""));
    let is_cut_off =
        body.split('-').all(|group| group.len() <= 5) && body.rsplit('-').skip(1).all(|group| group.len() == 5);
    let is_similar = is_cut_off || matches!(fault, Fault::Mistyped | Fault::Incomplete { found: 29 | 31 });
    // If only the prefix is mistyped, the check digits match with the right one.
    let is_damaged = |known: &str| {
        (is_similar && known.eq_ignore_ascii_case(prefix))
            || (fault == Fault::Mistyped && LicenseKey::parse(&format!("{known}-{body}")).is_ok())
    };
    let is_invalid = |ledger: &Ledger| {
        // Before version 2 no key is imported, and nodes of version 0.1 refuse all other forms.
        !ledger.supports(Feature::ImportedKeys) || ledger.products(None).any(|product| is_damaged(&product.key_prefix))
    };
    if api.cluster().ledger(is_invalid) {
        return ApiError::field("license_key", fault.to_string());
    }
    let detail = "No license has this key. Copy it again, with its upper and lower case, spaces and dashes.";
    ApiError::new(Code::LicenseNotFound, detail)
}

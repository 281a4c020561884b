//! Acquire, renew and release seats. These calls need no API token: the license key, and then the secret session id,
//! authorise them.
//!
//! Reading order: `direct` passes the frequent calls to their handlers without a router; `heartbeat` is the shortest path;
//! `acquire`, `call` and `admission` are the path of an acquire.
//!
//! Before a node proposes an acquire, it asks its ledger what the command would do. It then charges the command's bytes
//! to one of the license's two budgets: refusals or sessions. Beyond the budget, the node asks again after a
//! linearizable read, and answers without a command: with the true refusal, of which only a count is stored, or with
//! 429 instead of a new session. A license whose commands are slow may have only a few in progress. The ledger's rules
//! know nothing of these limits (decision 47).

mod acquire;
pub mod activations;
mod admission;
mod after_recovery;
mod batch;
mod call;
mod check;
pub mod direct;
mod headers;
mod heartbeat;
mod license_facts;
mod license_key;
pub mod loans;
mod measured;
mod meters;
mod refusal;
mod release;
mod request;
mod response;
pub mod state;
mod user;
mod wait;
mod wants;

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{License, OfflineMode};
use ledger::id::{LicenseId, Seq, SessionHash, SessionNo};
use ledger::outcome::{Allowance, Rejection};
use ledger::seat::{SessionState, SessionTerms};
use ledger::time::{At, Span};
use serde::Serialize;
use trust::{SessionUse, SignError};
use usher_api::Api;
use usher_api::auth::access::Vendor::Operator;
use usher_api::auth::access::staff;
use usher_api::auth::cost::PublicCost;
use usher_api::http::activation_refusals::client_too_old;
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_api::routes::{Routes, routes};
use usher_licenses::catalogue::entitlements::EntitlementsBody;
use usher_licenses::catalogue::plan_terms::OfflineModeName;
use usher_node::keyed_hash::SessionId;
use usher_node::signer::{Signed, SignerError, is_dated_after, is_of_site};
use utoipa::ToSchema;

use headers::Protocol;
use meters::SeatMeter;
use state::SeatsApi;

pub(crate) use acquire::acquire_seat;
pub(crate) use heartbeat::keep_seat;
pub(crate) use release::{release_seat, release_seat_by_post};

pub fn routes() -> Routes<SeatsApi> {
    Routes::default()
        .public(routes!(acquire::acquire_seat), PublicCost::License)
        .public(routes!(loans::own::borrow_own_seat), PublicCost::License)
        .public(routes!(check::check_license_key), PublicCost::Lookup)
        .public(routes!(heartbeat::keep_seat), PublicCost::OwnRow)
        .public(routes!(wait::wait_for_turn), PublicCost::OwnRow)
        .public(routes!(release::release_seat), PublicCost::OwnRow)
        .public(routes!(release::release_seat_by_post), PublicCost::OwnRow)
        .protected(routes!(batch::keep_seats), staff(Operator).gateways().without_quorum())
}

/// An acquired seat, with all data for the client.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Seat {
    /// The session's secret id. Anyone who has it can renew and release the seat.
    pub session_id: String,
    /// The session's public name, for lists and logs.
    pub session: id::SessionName,
    /// The session token: a compact JWS, described in docs/reference/tokens.md.
    #[serde(serialize_with = "response::base64")]
    pub signed_token: String,
    /// The certificates for verifying the token, starting with the one that the root key signed.
    #[schema(value_type = Vec<String>)]
    #[serde(serialize_with = "response::each_base64")]
    pub chain: Arc<[String]>,
    /// When the token expires.
    pub expires_at: Timestamp,
    /// The token's lifetime in seconds, counted from when the request was sent.
    pub ttl_seconds: u64,
    /// How often to send a heartbeat.
    pub heartbeat_seconds: u64,
    /// What the client may do while it is disconnected.
    pub offline: Offline,
    /// The license's seats.
    pub seats: SeatsInUse,
    /// The units that the session holds. Missing if there are none.
    #[serde(skip_serializing_if = "CountsBody::is_empty")]
    pub units: CountsBody,
    /// The license's meters by name. Missing if it has none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub meters: BTreeMap<String, SeatMeter>,
    /// The license's entitlements, including those of the plan.
    pub entitlements: EntitlementsBody,
    /// The plan.
    pub plan: PlanName,
    /// The license.
    pub license: LicenseEnd,
    /// The time on the cluster clock.
    pub server_time: Timestamp,
}

/// What the client may do while it is disconnected.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Offline {
    /// What happens to the seat while the client is disconnected.
    pub mode: OfflineModeName,
    /// The plan's grace period in seconds; 0 in `strict` mode.
    pub grace_seconds: u64,
    /// The time until which this client may continue while it is disconnected.
    pub until: Timestamp,
}

/// The seats of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatsInUse {
    /// The seat limit.
    pub limit: u32,
    /// The number of seats in use.
    pub in_use: u32,
}

/// The plan of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PlanName {
    /// The short name.
    #[schema(value_type = String)]
    pub code: Arc<str>,
    /// The display name.
    #[schema(value_type = String)]
    pub name: Arc<str>,
}

/// A license with its expiry.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LicenseEnd {
    /// The license's id.
    pub id: id::LicenseId,
    /// When it expires; `null` means never.
    pub expires_at: Option<Timestamp>,
    #[serde(flatten)]
    pub owner: Owner,
}

/// The licensee and the key hint, for display in an application. Both are `null` for a trial.
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
pub(crate) struct Owner {
    /// The customer's name, unless that is an e-mail address.
    #[schema(value_type = Option<String>)]
    licensee: Option<Arc<str>>,
    /// The last characters of the license key.
    #[schema(value_type = Option<String>)]
    key_hint: Option<Arc<str>>,
}

impl Owner {
    fn of_id(ledger: &Ledger, license: LicenseId) -> Self {
        ledger
            .license(license)
            .map_or_default(|license| Self::of(ledger, license))
    }

    fn of(ledger: &Ledger, license: &License) -> Self {
        if ledger
            .activation_terms(license.plan)
            .is_some_and(|terms| terms.trial.is_some())
        {
            return Self::default();
        }
        let buyer = usher_people::sign_up::unopened::claimed_from(ledger, license).unwrap_or(license.customer);
        let name = ledger.customer(buyer).map(|customer| &customer.name);
        Self {
            licensee: name.filter(|name| !name.contains('@')).cloned(),
            key_hint: Some(Arc::clone(&license.key_hint)).filter(|hint| !hint.is_empty()),
        }
    }
}

/// `Retry-After` while the certificate is expired: an operator must install a new one first.
const CERTIFICATE_COMES_IN: Span = Span::from_secs(60);

/// Signs the committed allowance and creates the response for the client.
fn seat(
    api: &Api,
    protocol: Protocol,
    secret: &SessionId,
    (allowance, terms, owner): (&Allowance, &SessionTerms, Owner),
    (seq, at): (Seq, At),
) -> Result<Seat, ApiError> {
    let signed = sign(api, protocol, allowance, terms, (seq, at))?;
    // A trial's key is public, so report only the caller's own seat instead of the license's real counts.
    let (limit, in_use) = if terms.is_trial {
        (1, 1)
    } else {
        (allowance.seats, allowance.in_use)
    };
    let grace_seconds = match allowance.offline {
        OfflineMode::Strict => 0,
        OfflineMode::Lenient | OfflineMode::Reserved => allowance.grace.secs_ceil(),
    };
    Ok(Seat {
        session_id: secret.reveal(),
        session: Id(allowance.hash.public()),
        signed_token: signed.token,
        chain: api.signer().chain(),
        expires_at: Timestamp(signed.expires_at),
        ttl_seconds: signed.life.get(),
        heartbeat_seconds: allowance.heartbeat.secs_ceil(),
        offline: Offline {
            mode: allowance.offline.into(),
            grace_seconds,
            until: Timestamp(signed.grace_until),
        },
        seats: SeatsInUse { limit, in_use },
        units: CountsBody(terms.units.clone()),
        meters: meters::shown(&terms.meters),
        entitlements: EntitlementsBody(Arc::clone(&allowance.entitlements)),
        plan: PlanName {
            code: Arc::clone(&allowance.plan),
            name: Arc::clone(&allowance.plan_name),
        },
        license: LicenseEnd {
            id: Id(allowance.license),
            expires_at: allowance.license_until.map(Timestamp),
            owner,
        },
        server_time: Timestamp(at),
    })
}

/// The terms of a session that has just been renewed or lent. An acquire's outcome has them already.
fn terms_of(api: &Api, allowance: &Allowance) -> SessionTerms {
    api.cluster().ledger(|ledger| ledger.session_terms(allowance))
}

/// Signs a session token. The small token is used unless the session needs the larger one, so that a client can share
/// its token with older programs.
fn sign(
    api: &Api,
    protocol: Protocol,
    allowance: &Allowance,
    terms: &SessionTerms,
    (seq, at): (Seq, At),
) -> Result<Signed, ApiError> {
    let takes_large = protocol == Protocol::Second;
    let pause = terms.pause;
    let usage = SessionUse {
        idle_seconds: pause.and_then(|pause| pause.after.secs_ceil().try_into().ok()),
        resumes_offline: pause.is_some_and(|pause| pause.resumes_offline),
        named: terms
            .named
            .iter()
            .map(|(name, count)| (name.to_string(), *count))
            .collect(),
        adds_up: terms.adds_up,
        starts_offline: terms.starts_offline,
        unlimited_meters: meters::unlimited(&terms.meters),
    };
    let has_dates = terms.dates.updates_until.is_some() || terms.dates.late > Span::default();
    let needs_large = has_dates
        || !terms.units.is_empty()
        || usage.starts_offline
        || !usage.unlimited_meters.is_empty()
        || pause.is_some();
    let large = || {
        api.signer()
            .sign_2(allowance, terms.dates.updates_until, &usage, seq, at)
    };
    let signed = if takes_large && needs_large {
        large()
    } else {
        match api.signer().sign(allowance, seq, at) {
            Err(SignerError::Sign(SignError::SessionTooLong(_))) if takes_large => large(),
            Err(SignerError::Sign(SignError::SessionTooLong(_))) => return Err(client_too_old()),
            small => small,
        }
    };
    signed.map_err(|error| unsigned(api, at, &error))
}

/// The error for a failed signature. The certificate may have expired after it was checked and before the command ran.
fn unsigned(api: &Api, at: At, error: &SignerError) -> ApiError {
    certificate_expired(api, at).unwrap_or_else(|| ApiError::internal(error))
}

/// Returns the certificate error if a license was rejected as expired because its site's grant has expired. That can
/// happen after the certificate was checked and before the command ran.
fn expired_with_grant(api: &Api, rejection: &Rejection, at: At) -> Option<ApiError> {
    certificate_expired(api, at).filter(|_| matches!(rejection, Rejection::LicenseExpired { .. }))
}

/// Rejects a call that needs a signature if the certificate is not valid now, before a seat is taken.
pub(crate) fn check_certificate(api: &Api) -> Result<(), ApiError> {
    check_certificate_at(api, api.cluster().ledger(|ledger| signing_time(api, ledger)))
}

/// Returns the time to pass to [`check_certificate_at`]. At a site, also updates the signer to the newest grant.
fn signing_time(api: &Api, ledger: &Ledger) -> At {
    api.signer().follow_grant(ledger, &api.config().roots);
    ledger.at()
}

fn check_certificate_at(api: &Api, at: At) -> Result<(), ApiError> {
    let from = api.signer().certified_from();
    if is_dated_after(from, at) {
        let detail = format!(
            "The server's certificate is dated {}, but its clock shows {}. No seat can be acquired or renewed here until \
             the operator has corrected the clock or the certificate.",
            Timestamp(from),
            Timestamp(at)
        );
        // Retry soon: if a node's certificate was renewed while it was stopped, its cluster clock lags until it catches
        // up.
        return Err(ApiError::new(Code::CertificateExpired, detail).retry_after(Span::from_secs(1)));
    }
    certificate_expired(api, at).map_or(Ok(()), Err)
}

fn certificate_expired(api: &Api, at: At) -> Option<ApiError> {
    let end = api.signer().certified_until();
    let detail = || {
        if !api.signer().is_certified() {
            return "The server has no certificate yet. No seat can be acquired until the operator has installed one."
                .to_owned();
        }
        let what = if is_of_site(&api.signer().chain()) {
            "grant"
        } else {
            "certificate"
        };
        format!(
            "The server's {what} expired at {}. No seat can be acquired or renewed until the operator has \
             installed a new {what} from the vendor.",
            Timestamp(end)
        )
    };
    (at >= end).then(|| ApiError::new(Code::CertificateExpired, detail()).retry_after(CERTIFICATE_COMES_IN))
}

/// Finds a live or recently ended session by its secret id.
///
/// Failed lookups do not count towards the rate limit. The 128-bit ids cannot be guessed. Ended sessions are deleted
/// after ten minutes, so unknown ids usually come from applications that were suspended, possibly many behind one
/// address.
async fn find_session(api: &Api, hash: &SessionHash) -> Result<Option<SessionNo>, ApiError> {
    api.find(|ledger| ledger.session_by_hash(hash).map(SessionState::no))
        .await
}

/// Like [`find_session`], for heartbeats. Counts unknown sessions in the metrics.
async fn find_own_session(api: &Api, secret: &SessionId) -> Result<Option<SessionNo>, ApiError> {
    let found = find_session(api, &secret.hash()).await?;
    if found.is_none() {
        api.metrics().unknown_session();
    }
    Ok(found)
}

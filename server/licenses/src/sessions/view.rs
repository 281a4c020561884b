//! The session resource, identified by its public name.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{LicenseId, SessionName};
use ledger::outcome::Rejection;
use ledger::people::User;
use ledger::seat::{ClientInfo, EndCause, EndedSession, Session as LiveSession, SessionState};
use ledger::sharing::Tenure;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::{Caller, OwnCall};
use usher_api::http::code::Code;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::ReasonRequest;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use crate::catalogue::plan_terms::OfflineModeName;
use crate::licenses::pools;
use crate::licenses::view::{LicensedPlan, LicensedProduct, Licensee};

/// A live or recently ended session.
#[derive(Debug, Serialize, ToSchema)]
#[allow(
    clippy::struct_field_names,
    reason = "this is the name of the field everywhere in the API"
)]
pub struct Session {
    /// The public name.
    session: id::SessionName,
    /// The license whose seat the session holds or held.
    license: id::LicenseId,
    /// At a site: the name of the license as a pool. Omitted elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pool: Option<String>,
    /// The last characters of the license key.
    key_hint: String,
    /// The license's product.
    product: LicensedProduct,
    /// The license's plan.
    plan: LicensedPlan,
    /// The license's customer.
    customer: Licensee,
    /// The plan's heartbeat interval.
    heartbeat_seconds: u64,
    /// What happens to the seat while its client is disconnected.
    offline: OfflineModeName,
    /// What the seat is counted for. A keyed hash, the same for all sessions of a holder.
    holder: id::HolderKey,
    /// Whether the session is live, or how it ended.
    status: SessionStatus,
    /// Information from the client. It is not verified.
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<Client>,
    /// The user, from the token that was sent with acquire.
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<SessionUser>,
    /// The units that the session holds. An ended session keeps them until `grace_until` if its client may still be
    /// running.
    #[serde(skip_serializing_if = "Option::is_none")]
    units: Option<CountsBody>,
    /// The project that the client named. It is not verified.
    #[serde(skip_serializing_if = "Option::is_none")]
    project: Option<String>,
    /// The user's name in the operating system. It is not verified. It is recorded only if the license has units or
    /// rules, or if the request allowed waiting or named a project.
    #[serde(skip_serializing_if = "Option::is_none")]
    system_user: Option<String>,
    /// When the session was granted.
    #[serde(skip_serializing_if = "Option::is_none")]
    granted_at: Option<Timestamp>,
    /// The time of the last heartbeat.
    #[serde(skip_serializing_if = "Option::is_none")]
    beat_at: Option<Timestamp>,
    /// When the session expires without a heartbeat, in seconds from now.
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_in_seconds: Option<u64>,
    /// Until when a disconnected client may continue with its latest token.
    #[serde(skip_serializing_if = "Option::is_none")]
    grace_until: Option<Timestamp>,
    /// When the loan ends, if the seat is borrowed. Such a session has no heartbeats.
    #[serde(skip_serializing_if = "Option::is_none")]
    borrowed_until: Option<Timestamp>,
    /// When the session ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    ended_at: Option<Timestamp>,
    /// The operator's reason for the revocation.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

/// Whether a session is live, or how it ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SessionStatus {
    /// The session holds a seat.
    Live,
    /// The client released the seat.
    Released,
    /// A later session of the same holder replaced this session.
    Replaced,
    /// No heartbeat was received in time.
    Expired,
    /// An operator ended the session.
    Revoked,
    /// The license expired, or was suspended or revoked.
    LicenseEnded,
}

/// Information from the client. It is not verified.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Client {
    instance: Option<String>,
    hostname: Option<String>,
    app: Option<String>,
    version: Option<String>,
    os: Option<String>,
    sdk: Option<String>,
}

impl Client {
    fn of(client: &ClientInfo) -> Self {
        let said = |text: &Option<std::sync::Arc<str>>| text.as_deref().map(str::to_owned);
        Self {
            instance: said(&client.instance),
            hostname: said(&client.hostname),
            app: said(&client.app),
            version: said(&client.version),
            os: said(&client.os),
            sdk: said(&client.sdk),
        }
    }
}

/// A user who was authenticated with a token.
#[derive(Debug, Serialize, ToSchema)]
pub struct SessionUser {
    /// The issuer of the token.
    issuer: String,
    /// The account's id at the issuer.
    subject: String,
    /// The e-mail address in the token.
    email: Option<String>,
    /// The person on this server, if the account is linked to one.
    person: Option<id::PersonId>,
}

impl SessionUser {
    pub fn of(user: &User) -> Self {
        Self {
            issuer: user.issuer.to_string(),
            subject: user.account.to_string(),
            email: user.email.as_deref().map(str::to_owned),
            person: user.person.map(Id),
        }
    }
}

impl Session {
    /// Creates the resource for a live or ended session.
    pub fn of(ledger: &Ledger, state: SessionState<'_>) -> Option<Self> {
        let (license, hash, holder) = match state {
            SessionState::Live(session) => (session.license, session.hash, session.holder),
            SessionState::Ended(session) => (session.license, session.hash, session.holder),
        };
        let license = ledger.license(license)?;
        let plan = ledger.plan(license.plan)?;
        let bare = Self {
            session: Id(hash.public()),
            license: Id(license.id),
            pool: pools::label(ledger, license),
            key_hint: license.key_hint.to_string(),
            product: LicensedProduct::of(ledger.product(plan.product)?),
            plan: LicensedPlan::of(plan),
            customer: Licensee::of(ledger.customer(license.customer)?),
            heartbeat_seconds: plan.terms.heartbeat.secs_ceil(),
            offline: plan.terms.offline.into(),
            holder: Id(holder),
            status: SessionStatus::Live,
            client: None,
            user: None,
            units: None,
            project: None,
            system_user: None,
            granted_at: None,
            beat_at: None,
            expires_in_seconds: None,
            grace_until: None,
            borrowed_until: None,
            ended_at: None,
            reason: None,
        };
        Some(match state {
            SessionState::Live(session) => bare.live(ledger, session),
            SessionState::Ended(session) => bare.ended(ledger, session),
        })
    }

    fn live(self, ledger: &Ledger, session: &LiveSession) -> Self {
        let demand = ledger.holding(session.no).map(|holding| &holding.demand);
        Self {
            units: demand
                .map(|demand| CountsBody(demand.units()))
                .filter(|units| !units.is_empty()),
            project: demand.and_then(|it| it.requester.project.as_deref()).map(str::to_owned),
            system_user: demand
                .and_then(|it| it.requester.system_user.as_deref())
                .map(str::to_owned),
            client: session.client.as_ref().map(|client| Client::of(&client.info())),
            user: ledger.user_of(session.no).map(SessionUser::of),
            granted_at: Some(Timestamp(session.granted_at)),
            beat_at: Some(Timestamp(session.beat_at)),
            expires_in_seconds: Some(session.deadline.since(ledger.session_time()).secs_ceil()),
            grace_until: Some(Timestamp(session.grace_until)),
            borrowed_until: ledger.loan(session.no).map(|_| Timestamp(session.grace_until)),
            ..self
        }
    }

    fn ended(self, ledger: &Ledger, session: &EndedSession) -> Self {
        let (status, reason) = SessionStatus::of(&session.cause);
        let kept = ledger.holding(session.no).and_then(|holding| match holding.tenure {
            Tenure::OfflineApp { until } => Some((CountsBody(holding.demand.units()), Timestamp(until))),
            Tenure::Session | Tenure::Loan => None,
        });
        let (units, grace_until) = kept.filter(|(units, _)| !units.is_empty()).unzip();
        Self {
            units,
            grace_until,
            status,
            ended_at: Some(Timestamp(session.ended_at)),
            reason,
            ..self
        }
    }
}

impl SessionStatus {
    /// How a session ended, with the operator's reason if there is one.
    pub fn of(cause: &EndCause) -> (Self, Option<String>) {
        match cause {
            EndCause::Released => (Self::Released, None),
            EndCause::Replaced => (Self::Replaced, None),
            EndCause::Expired => (Self::Expired, None),
            EndCause::Revoked { reason } => (Self::Revoked, Some(reason.to_string())),
            EndCause::LicenseEnded => (Self::LicenseEnded, None),
        }
    }
}

/// Whether the caller may see a license and its sessions.
fn sees(caller: &Caller, ledger: &Ledger, license: LicenseId) -> bool {
    ledger
        .license(license)
        .is_some_and(|license| caller.sees_license(ledger, license))
}

/// The "not found" error for callers who can list sessions.
fn not_found() -> ApiError {
    ApiError::new(
        Code::SessionNotFound,
        "No session has this public name, or it ended long ago. List the live sessions to see their names.",
    )
}

/// The "not found" error for callers who can only end their own sessions. It does not reveal whether another user has
/// such a session.
fn not_own() -> ApiError {
    ApiError::new(
        Code::SessionNotFound,
        "You have no session with this public name, or it ended long ago. To end other users' sessions, your role must \
         permit it.",
    )
}

/// Explains why a session cannot be ended.
fn not_live(rejection: Rejection) -> ApiError {
    let (code, how) = match rejection {
        Rejection::SessionNotFound => return not_found(),
        Rejection::SessionExpired => (Code::SessionExpired, "it received no heartbeat in time".to_owned()),
        Rejection::SessionReleased => (Code::SessionReleased, "its client released it".to_owned()),
        Rejection::SessionRevoked { reason } => (Code::SessionRevoked, format!("it was revoked: {reason}")),
        other => return other.into(),
    };
    ApiError::new(code, format!("The session has already ended: {how}."))
}

/// Finds a session by its public name, if the caller may see it. Includes everything that was acknowledged before the
/// call.
pub async fn named(api: &Api, caller: &Caller, text: &str) -> Result<SessionName, ApiError> {
    let name = pasted::name(text).parse().map_err(|_| not_found())?;
    api.cluster().barrier().await?;
    let is_seen = |ledger: &Ledger| {
        let license = ledger.session_by_name(&name).map(|state| match state {
            SessionState::Live(session) => session.license,
            SessionState::Ended(session) => session.license,
        });
        license.is_some_and(|license| sees(caller, ledger, license))
    };
    api.cluster().ledger(is_seen).then_some(name).ok_or_else(not_found)
}

pub fn shown(api: &Api, name: SessionName) -> Result<Resource<Session>, ApiError> {
    let look = |ledger: &Ledger| Session::of(ledger, ledger.session_by_name(&name)?);
    api.cluster().ledger(look).map(Resource::plain).ok_or_else(not_found)
}

/// Get a session that is live or ended within the last minutes.
#[utoipa::path(
    get, path = "/sessions/{id}", tag = "sessions",
    params(("id" = String, Path, description = "The session's public name, `ses_…`.")),
    responses((status = 200, description = "The session.", body = Session)),
    extensions(("x-errors" = json!(["SESSION_NOT_FOUND"]))),
)]
pub(crate) async fn get_session(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<Session>, ApiError> {
    let name = named(&api, &caller, &text).await?;
    shown(&api, name)
}

/// Revoke a session. Its client is informed, with the reason, at its next heartbeat.
#[utoipa::path(
    post, path = "/sessions/{id}/revoke", tag = "sessions", request_body = ReasonRequest,
    params(("id" = String, Path, description = "The session's public name, `ses_…`.")),
    responses((status = 200, description = "The updated session.", body = Session)),
    extensions(("x-errors" = json!(["SESSION_NOT_FOUND", "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED"]))),
)]
pub(crate) async fn revoke_session(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<Session>, ApiError> {
    let name = named(&api, &caller, &text).await?;
    revoke(&api, &caller, name, request).await
}

/// Revoke one of your own sessions, for example of an application that is still running on another machine. A session
/// is yours if it was acquired with your user token, or with an identity provider's token for an account that is linked
/// to you.
#[utoipa::path(
    post, path = "/me/sessions/{id}/revoke", tag = "sessions", request_body = ReasonRequest,
    params(("id" = String, Path, description = "The session's public name, `ses_…`.")),
    responses((status = 200, description = "The updated session.", body = Session)),
    extensions(("x-errors" = json!(["SESSION_NOT_FOUND", "SESSION_EXPIRED", "SESSION_REVOKED", "SESSION_RELEASED"]))),
)]
pub(crate) async fn revoke_own_session(
    State(api): State<Api>,
    own: OwnCall,
    InPath(text): InPath,
    request: Json<ReasonRequest>,
) -> Result<Resource<Session>, ApiError> {
    let name = named(&api, &own.call, &text)
        .await
        .map_err(|error| match error.code() {
            Code::SessionNotFound => not_own(),
            _ => error,
        })?;
    let is_own = |ledger: &Ledger| match ledger.session_by_name(&name) {
        Some(SessionState::Live(session)) => {
            let user = ledger.user_of(session.no);
            user.is_some_and(|user| user.person == Some(own.person))
        }
        // The session has already ended. If this call is a repetition, it must get the response of the first one.
        Some(SessionState::Ended(_)) => true,
        None => false,
    };
    if !api.cluster().ledger(is_own) {
        return Err(not_own());
    }
    revoke(&api, &own.call, name, request).await
}

async fn revoke(
    api: &Api,
    caller: &Caller,
    name: SessionName,
    request: Json<ReasonRequest>,
) -> Result<Resource<Session>, ApiError> {
    let find = |ledger: &Ledger| ledger.session_by_name(&name).map(SessionState::no);
    let session = api.cluster().ledger(find).ok_or_else(not_found)?;
    let command = Command::RevokeSession {
        session,
        reason: request.value.reason.into(),
    };
    caller.decide(api, &request.bytes, command).await?.map_err(not_live)?;
    shown(api, name)
}

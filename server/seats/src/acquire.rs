//! Acquires a seat.

use std::borrow::Cow;

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::SecretHash;
use ledger::outcome::{Applied, Outcome, Rejection};
use serde::Serialize;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::extract::FrequentJson;
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::UserToken;
use usher_api::http::sharing_refusals::for_plain_client;
use usher_licenses::licenses::conversions::Conversion;
use usher_licenses::refusal_link::explanation_url;
use utoipa::ToSchema;

use crate::activations::hardware::{Known, Parts};
use crate::activations::permit::{Asked, Permit, permit};
use crate::admission::{Admission, admit};
use crate::after_recovery::soften;
use crate::call::Call;
use crate::headers::{ClientHeaders, Protocol};
use crate::heartbeat::renew;
use crate::license_facts::LicenseFacts;
use crate::license_key::read_license;
use crate::measured::{CallKind, Measured};
use crate::refusal::{for_machine, refused};
use crate::request::AcquireRequest;
use crate::response::respond;
use crate::state::SeatsApi;
use crate::user::user_of;
use crate::wait::{Queued, ending_ticket};
use crate::wants::Address;
use crate::{Seat, check_certificate_at, expired_with_grant, seat, terms_of};

/// A session, or a permit if the client supports permits.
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
        description = "The machine's hardware hash. Requests with equal hashes are one holder, and with different hashes two.",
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
        description = "Up to four hashes for each part. The server uses them to find an existing activation of the \
            machine.",
    ), (
        "Usher-Product" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The code of the application's product. The key of another product is refused.",
    ), (
        "Usher-Nonce" = Option<String>, Header, nullable = false, pattern = "^[0-9a-f]{32}$",
        description = "Random digits that a permit repeats as `non`.",
    ), (
        "Usher-All-Accounts" = Option<String>, Header, nullable = false, pattern = "^(true|keep)$",
        description = "`true` if every account of the machine can read the permit. `keep` asks for the same, but only \
            if the license allows it.",
    ), (
        "Usher-From-Variables" = Option<String>, Header, nullable = false, pattern = "^(true|false)$",
        description = "Whether an environment variable sets the fingerprint or the instance. A floating plan can \
            refuse such requests.",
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
        "Usher-Resumes" = Option<String>, Header, nullable = false, pattern = "^(true|false)$",
        description = "`true` if the application was paused until now. Usage then counts the time that the seat was free.",
    ), (
        "Usher-User" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The user's name in the operating system, percent-encoded. It is for rules and is not verified.",
    ), (
        "Usher-Account" = Option<String>, Header, nullable = false, pattern = "^([A-Za-z0-9._~-]|%[0-9A-Fa-f]{2})+$",
        description = "The name of the process's account, or else `#` and its number, percent-encoded. It identifies \
            the holder if the plan counts system users.",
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
        Ok(Protocol::First) | Err(_) => soften(&api, for_plain_client(error)),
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

/// Handles an acquire. Rare steps are boxed to keep this future small: it is as large as its largest step, and is
/// copied twice for every call.
async fn acquire(
    api: &SeatsApi,
    (source, address): (Source, Address),
    headers: &HeaderMap,
    request: AcquireRequest,
) -> Result<Answered, ApiError> {
    let attempt = Attempt::check(api, (source, address), headers, request).await?;
    let proposal = attempt.proposal().await?;
    if let Some(permit) = attempt.unchanged_permit(&proposal).await? {
        return Ok(permit.into());
    }
    let (call, work) = (&attempt.call, api.begin_work(&proposal.command).await);
    match admit(api, source, attempt.license.id, &proposal).await {
        Ok(Admission::Propose) => {}
        Ok(Admission::Heartbeat(session)) => {
            let seat = renew(api, attempt.protocol, &call.session, session).await;
            return seat.map(Answered::from);
        }
        Err(refusal) => {
            drop(work);
            return Err(Box::pin(ending_ticket(api, &call.session, attempt.with_machines(refusal))).await);
        }
    }
    let command = proposal.command.clone();
    let applied = api.propose_begun(proposal, work).await?;
    attempt.answer(&command, &applied).await
}

/// An acquire that has passed this node's checks. The ledger decides whether it gets a seat.
pub(crate) struct Attempt<'a> {
    api: &'a SeatsApi,
    key: SecretHash,
    pub(crate) license: LicenseFacts,
    protocol: Protocol,
    pub(crate) call: Call,
    /// Set if the machine will get a permit: the request's values for the permit, and all hardware ids of the machine.
    machine: Option<(Asked, Known)>,
    /// The hardware parts that the client has reported, whether or not it gets a permit.
    reported: Option<Parts>,
}

impl<'a> Attempt<'a> {
    /// Finds the license and the user, and rejects a request that the license does not allow for this client.
    pub(crate) async fn check(
        api: &'a SeatsApi,
        (source, address): (Source, Address),
        headers: &HeaderMap,
        request: AcquireRequest,
    ) -> Result<Self, ApiError> {
        let key = api.lookup().license_key(request.license_key.0.reveal());
        let protocol = Protocol::read(headers).unwrap_or_default();
        let license = read_license(api, source, (&request.license_key.0, &key), |ledger, license| {
            LicenseFacts::read(api, ledger, license, protocol)
        })
        .await?;
        let headers = ClientHeaders::read(headers)?;
        check_certificate_at(api, license.at)?;
        let user = match request.jwt_token.as_ref().and_then(UserToken::reveal) {
            Some(token) => Box::pin(user_of(api, license.id, token)).await?,
            None => None,
        };
        license.check_client(&headers)?;
        let reported = || Some(headers.hardware.as_ref()?.parts(&request.hardware_id));
        let mut machine = None;
        if license.gives_permit(&headers)
            && let Some(parts) = reported()
        {
            let (parts, known) = parts.or_known(api, license.id, &headers.candidates).await?;
            let asked = Asked {
                parts,
                nonce: headers.nonce.clone().unwrap_or_default(),
                is_for_all_accounts: headers.is_for_all_accounts,
            };
            machine = Some((asked, known));
        }
        Ok(Self {
            api,
            key,
            protocol: headers.protocol,
            machine,
            reported: reported(),
            call: Call::new(api, license.id, user, (address, headers), request),
            license,
        })
    }

    pub(crate) async fn proposal(&self) -> Result<Proposal, ApiError> {
        let replaced = self.call.replaced(self.api).await?;
        let parts = self.machine.as_ref().map(|(asked, _)| &asked.parts);
        Ok(self.call.proposal(self.api, self.key, replaced, parts))
    }

    /// Returns a permit for an already activated machine, if the acquire would change nothing. Like a permit check, it
    /// is answered from a read, so a repeated acquire writes nothing.
    async fn unchanged_permit(&self, proposal: &Proposal) -> Result<Option<Permit>, ApiError> {
        let cluster = self.api.cluster();
        let is_activated = |_: &_| cluster.ledger(|ledger| ledger.is_activated(&proposal.command));
        let Some((asked, _)) = self.machine.as_ref().filter(is_activated) else {
            return Ok(None);
        };
        cluster.barrier().await?;
        let read = |ledger: &Ledger| {
            ledger.license_by_key(&self.key)?;
            Some((ledger.permitted_without_change(proposal)?, ledger.seq(), ledger.at()))
        };
        let found = cluster.ledger(read);
        let signed = found.map(|(permitted, seq, at)| permit(self.api, &permitted, asked, seq, at));
        signed.transpose()
    }

    /// Turns the ledger's decision into the answer.
    async fn answer(&self, command: &Command, applied: &Applied) -> Result<Answered, ApiError> {
        let (api, session) = (self.api, &self.call.session);
        match (&applied.outcome, &self.machine) {
            (Outcome::Granted(allowance), _) => {
                let terms = match &allowance.terms {
                    Some(terms) => Cow::Borrowed(&**terms),
                    None => Cow::Owned(self.once_applied(applied, || terms_of(api, allowance)).await?),
                };
                self.record_conversion().await;
                let granted = (&**allowance, &*terms, self.license.owner.clone());
                seat(api, self.protocol, session, granted, (applied.seq, applied.at)).map(Answered::from)
            }
            (Outcome::Permitted(permitted), Some((asked, _))) => {
                self.record_conversion().await;
                let sign = || permit(api, permitted, asked, applied.seq, applied.at);
                self.once_applied(applied, sign).await?.map(Answered::from)
            }
            (Outcome::Queued(place), _) => Ok(Answered::Queued(Queued::of(session, *place))),
            (Outcome::Rejected(rejection), _) => {
                let refusal = self.refusal(command, applied, rejection);
                Err(Box::pin(ending_ticket(api, session, refusal)).await)
            }
            (other, _) => Err(ApiError::internal(format!(
                "unexpected outcome of an acquire: {other:?}"
            ))),
        }
    }

    /// Runs something that reads this node's ledger. A follower can get an outcome before it has applied the command.
    async fn once_applied<T>(&self, applied: &Applied, read: impl FnOnce() -> T) -> Result<T, ApiError> {
        self.api.cluster().wait_for_command(applied.seq).await?;
        Ok(read())
    }

    /// Counts a trial as converted if its computer now uses a license. If that cannot be recorded, the acquire still
    /// succeeds.
    async fn record_conversion(&self) {
        let (api, Some(parts)) = (self.api, &self.reported) else {
            return;
        };
        let found = |ledger: &Ledger| Conversion::of(ledger, self.license.id, |trial| parts.hashed(api, trial));
        if let Some(transaction) = api.cluster().ledger(found)
            && let Err(error) = Box::pin(api.worker().commit(transaction)).await
        {
            tracing::debug!(%error, "could not record a converted trial");
        }
    }

    pub(crate) fn refusal(&self, command: &Command, applied: &Applied, rejection: &Rejection) -> ApiError {
        let (api, license) = (self.api, self.license.id);
        // A trial's key is public, so a refused trial gets no explanation link: its refusals are not recorded and show
        // no counts.
        let refused_holder = |ledger: &Ledger| ledger.asker(command).filter(|_| !ledger.is_trial(license));
        let holder = api.cluster().ledger(refused_holder);
        let url = holder.and_then(|holder| explanation_url(api, license, holder, applied, rejection));
        expired_with_grant(api, rejection, applied.at).unwrap_or_else(|| {
            let refusal = refused(api, rejection.clone(), |_| Some(license));
            self.with_machines(refusal).explanation_url(url)
        })
    }

    /// Flags the requesting machine in the refusal of a permit.
    fn with_machines(&self, refusal: ApiError) -> ApiError {
        match &self.machine {
            Some((_, known)) => for_machine(self.api, refusal, self.license.id, known),
            None => refusal,
        }
    }
}

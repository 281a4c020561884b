//! Finds the seat that a call spends for, and words what it is told.

use ledger::Ledger;
use ledger::id::{ActivationNo, LicenseId, SessionName};
use ledger::meter::{self, Spender};
use ledger::outcome::{Kind, Rejection};
use ledger::seat::SessionState;
use trust::{PermitClaims, read_session_signed_by};
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::license_refusal::worded;
use usher_api::http::meter::Balance;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::seat_text::SessionSecret;
use usher_licenses::sessions::codes::loan_of;
use usher_node::signer::point;
use usher_notices::mail::portal_url;
use usher_seats::activations::own_permit;

/// A seat with its license. The ledger checks that the seat is still live.
#[derive(Clone, Copy)]
pub(crate) struct Seat {
    pub(crate) license: LicenseId,
    pub(crate) spender: Spender,
}

impl Seat {
    /// The seat of an application that calls without a backend.
    pub(crate) async fn of_application(
        api: &Api,
        session: Option<&SessionSecret>,
        permit: Option<&str>,
        loan: Option<&str>,
    ) -> Result<Self, ApiError> {
        let loan = loan.map(|code| loan_of("loan", code)).transpose()?;
        let hash = match (session, permit, loan) {
            (Some(SessionSecret(secret)), None, None) => secret.hash(),
            (None, None, Some(loan)) => loan,
            (None, Some(permit), None) => {
                let claims = own_permit(api, permit);
                return claims.and_then(|it| Self::of_permit(&it)).ok_or_else(foreign);
            }
            _ => return Err(ApiError::field("session_id", "give one of this, `permit` and `loan`")),
        };
        Self::of_session(api, |ledger| ledger.session_by_hash(&hash).and_then(Self::live)).await
    }

    /// The seat of the application whose token a backend has received. Only this cluster's own tokens count, because a
    /// site can sign any license's id.
    pub(crate) async fn of_token(api: &Api, token: &str) -> Result<Self, ApiError> {
        let check_end = |end| match end {
            Some(end) if point(end) <= api.cluster().ledger(Ledger::at) => Err(ApiError::new(
                Code::TokenInvalid,
                "The application's token has expired. The application must send its current one.",
            )),
            _ => Ok(()),
        };
        if let Some(permit) = own_permit(api, token) {
            check_end(permit.expires_at)?;
            return Self::of_permit(&permit).ok_or_else(foreign);
        }
        let claims = read_session_signed_by(token, &api.signer().key().public()).map_err(|_| foreign())?;
        check_end(Some(claims.expires_at))?;
        let name: SessionName = claims.session.as_str().parse().map_err(|_| foreign())?;
        Self::of_session(api, |ledger| ledger.session_by_name(&name).and_then(Self::live)).await
    }

    async fn of_session(api: &Api, find: impl Fn(&Ledger) -> Option<Self>) -> Result<Self, ApiError> {
        api.find(find).await?.ok_or_else(|| not_found(Kind::Session))
    }

    fn live(state: SessionState<'_>) -> Option<Self> {
        let SessionState::Live(session) = state else {
            return None;
        };
        Some(Self {
            license: session.license,
            spender: Spender::Session(session.no),
        })
    }

    fn of_permit(claims: &PermitClaims) -> Option<Self> {
        Some(Self {
            license: claims.license.as_str().parse().ok()?,
            spender: Spender::Activation(ActivationNo::from_name(claims.activation.as_str())?),
        })
    }
}

fn foreign() -> ApiError {
    ApiError::new(
        Code::TokenInvalid,
        "This server did not issue the application's token or permit.",
    )
}

pub(crate) fn refused(api: &Api, license: LicenseId, rejection: &Rejection) -> ApiError {
    (api.cluster()).ledger(|ledger| worded(ledger, license, rejection, || portal_url(ledger, license)))
}

/// The balance for an application. A trial's key is public, so it does not learn what all trials have used.
pub(crate) fn shown(api: &Api, license: LicenseId, mut balance: meter::Balance) -> Balance {
    if balance.allowance.is_none() && api.cluster().ledger(|ledger| ledger.is_trial(license)) {
        (balance.used, balance.not_counted) = (0, 0);
    }
    Balance::from(&balance)
}

//! The loans of a license.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::SessionNo;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::{Caller, actor_text};
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page, fill, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::digits;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::assignments::actor_name;
use usher_licenses::licenses::pools;
use usher_licenses::licenses::view::named;
use utoipa::{IntoParams, ToSchema};

/// A borrowed seat.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Loan {
    /// The public name of the loan's session.
    session: id::SessionName,
    /// At a site: the name of the loan's pool. Omitted elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pool: Option<String>,
    /// The user's name in the operating system, if it was recorded. It is not verified.
    #[serde(skip_serializing_if = "Option::is_none")]
    system_user: Option<String>,
    /// The host name that the machine reported. It is not verified.
    host: Option<String>,
    /// The address to which a named seat is assigned, or that of a signed-in user who has borrowed the seat.
    email: Option<String>,
    /// The units that the loan holds. Missing if there are none.
    #[serde(skip_serializing_if = "CountsBody::is_empty")]
    units: CountsBody,
    /// When the seat was borrowed.
    borrowed_at: Timestamp,
    /// The id of the person or API token that borrowed the seat, or `client` if its user did.
    borrowed_by: String,
    /// The name of the person or API token that borrowed the seat, if the caller may see it.
    borrowed_by_name: Option<String>,
    /// When the loan's token expires.
    until: Timestamp,
}

impl Loan {
    pub(super) fn of(ledger: &Ledger, caller: &Caller, no: SessionNo) -> Option<Self> {
        let (loan, session) = (ledger.loan(no)?, ledger.session(no)?);
        let host = session.client.as_ref().and_then(|client| client.hostname());
        Some(Self {
            session: Id(session.hash.public()),
            pool: pools::label(ledger, ledger.license(loan.license)?),
            system_user: (ledger.holding(no))
                .and_then(|holding| holding.demand.requester.system_user.as_deref())
                .map(str::to_owned),
            host: host.map(str::to_owned),
            email: (ledger.assignment(loan.license, session.holder).map(|seat| &seat.email))
                .or_else(|| ledger.user_of(no)?.email.as_ref())
                .map(ToString::to_string),
            units: CountsBody(ledger.holding(no).map_or_default(|holding| holding.demand.units())),
            borrowed_at: Timestamp(session.granted_at),
            borrowed_by: actor_text(loan.by),
            borrowed_by_name: actor_name(ledger, caller, loan.by),
            until: Timestamp(session.grace_until),
        })
    }
}

/// A page of loans.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct LoanQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,20}$")]
    cursor: Option<String>,
}

/// List the borrowed seats of a license, the oldest first.
#[utoipa::path(
    get, path = "/licenses/{id}/loans", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), LoanQuery),
    responses((status = 200, description = "A page of borrowed seats.", body = Page<Loan>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn list_loans(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<LoanQuery>,
) -> Result<Answer<Page<Loan>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let after = read_cursor(query.cursor.as_deref(), digits)?.map(SessionNo::new);
    let cursor = |no: SessionNo| no.get().to_string();
    let page = fill(&api, query.limit, after, cursor, |ledger, after, filling| {
        let mut sessions = ledger.loans_of(license, after).map(|loan| loan.session);
        let _ = sessions.try_for_each(|no| filling.look_at(no, Loan::of(ledger, &caller, no)));
    });
    page.await.map(Answer)
}

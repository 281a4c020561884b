//! Lists a license's activations and its remaining moves, for staff and customers.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::activation::Surplus;
use ledger::activation::{Activation as Row, Mover};
use ledger::id::ActivationNo;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Query};
use usher_api::http::machine::Machine;
use usher_api::http::page::{Limit, Page, contains, fill, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::Search;
use usher_api::http::time::Timestamp;
use usher_licenses::licenses::view::named;
use utoipa::{IntoParams, ToSchema};

/// A machine that holds a seat.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = ActivatedMachine)]
pub(crate) struct Activation {
    #[serde(flatten)]
    machine: Machine,
    /// The application that the machine reported.
    app: Option<String>,
    /// The application's version.
    version: Option<String>,
    /// When the machine's permit expires unless it is renewed; `null` if the permit never expires.
    permit_until: Option<Timestamp>,
    /// When the machine's trial ends, if the license is a trial.
    trial_ends_at: Option<Timestamp>,
    /// Whether this activation exceeds the license's seats. The newest activations are the ones that count as excess.
    is_beyond_seats: bool,
    /// Whether the machine was activated with a file, without a network.
    by_file: bool,
}

impl Activation {
    pub(super) fn of(ledger: &Ledger, row: &Row, surplus: Surplus) -> Self {
        let end_of_all = ledger.license(row.license).and_then(|it| ledger.usable_until(it));
        let client = row.client.as_deref();
        Self {
            machine: Machine::of(row),
            app: client.and_then(|client| client.app.as_deref()).map(str::to_owned),
            version: client.and_then(|client| client.version.as_deref()).map(str::to_owned),
            permit_until: (row.permit_until < At::MAX).then_some(Timestamp(row.permit_until)),
            trial_ends_at: (row.trial_ends_at).map(|end| Timestamp(end.min(end_of_all.unwrap_or(At::MAX)))),
            is_beyond_seats: surplus.contains(row),
            by_file: row.return_hash.is_some(),
        }
    }
}

/// A page of activations.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ActivationQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^act_[0-9a-f]{16}$")]
    cursor: Option<String>,
    /// Returns only machines whose name contains this text, or whose activation id equals it.
    search: Option<Search>,
}

/// Returns a filter for machines whose name contains `search`, or whose activation id equals it.
pub(super) fn matching(search: &str) -> impl Fn(&Row) -> bool {
    let searched = ActivationNo::from_name(search);
    move |row| {
        let name = row.client.as_ref().and_then(|client| client.hostname.as_deref());
        searched == Some(row.no) || contains(name.unwrap_or_default(), search)
    }
}

/// List the activated machines of a license, the oldest first.
#[utoipa::path(
    get, path = "/licenses/{id}/activations", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), ActivationQuery),
    responses((status = 200, description = "A page of activations.", body = Page<Activation>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn list_activations(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(query): Query<ActivationQuery>,
) -> Result<Answer<Page<Activation>>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let after = read_cursor(query.cursor.as_deref(), ActivationNo::from_name)?;
    let search = query.search.as_deref().unwrap_or_default();
    let matches = matching(search);
    let beyond = api.cluster().ledger(|ledger| ledger.surplus(license));
    let page = fill(
        &api,
        query.limit,
        after,
        ActivationNo::name,
        |ledger, after, filling| {
            let _ = ledger.activations_of(license, after).try_for_each(|row| {
                filling.look_at(
                    row.no,
                    Some(row)
                        .filter(|row| matches(row))
                        .map(|row| Activation::of(ledger, row, beyond)),
                )
            });
        },
    );
    page.await.map(Answer)
}

/// How many more machines a customer can deactivate in the portal. Each deactivation is a move.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Moves {
    /// The number of moves that are allowed per period.
    limit: u32,
    left: u32,
    period_seconds: u64,
    /// When the next move becomes available; `null` if no move is used.
    next_at: Option<Timestamp>,
    /// If activations exceed the seats: when the newest activations stop getting permits. While they exceed the seats,
    /// deactivating a machine costs no move.
    over_seats_until: Option<Timestamp>,
    /// The number of ended activations whose permit never expires, and so may still be in use.
    endless_ghosts: u32,
}

/// Get the remaining moves of a license whose seats are activations. These are the moves in the portal; applications
/// have a separate allowance of the same size.
#[utoipa::path(
    get, path = "/licenses/{id}/moves", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The moves.", body = Moves)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "CONFLICT"]))),
)]
pub(super) async fn get_moves(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Answer<Moves>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let shown = |ledger: &Ledger| {
        let moves = ledger.moves(license, Mover::Portal)?;
        let after = |span: Span| Timestamp(ledger.at().after(span));
        Some(Moves {
            limit: moves.limit,
            left: moves.left,
            period_seconds: moves.period.secs_ceil(),
            next_at: (moves.left < moves.limit).then(|| after(moves.next_in)),
            over_seats_until: ledger.over_seats_for(license).map(after),
            endless_ghosts: ledger.turnover(license).endless_ghosts,
        })
    };
    api.cluster().ledger(shown).map(Answer).ok_or_else(is_floating)
}

pub(super) fn is_floating() -> ApiError {
    ApiError::new(
        Code::Conflict,
        "The seats of this license are floating, so it has no activations.",
    )
}

//! Assigned (named) seats: list, assign and unassign.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::Command;
use ledger::id::{HolderKey, LicenseId};
use ledger::outcome::{Kind, Rejection};
use ledger::people::Person;
use ledger::seat::Assignment as Row;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::{Caller, actor_text};
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::ordering::Ordering;
use usher_api::http::page::{Limit, Page, ROWS_PER_LOCK, contains, fill, read_cursor, read_id};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::sort_key::{Order, SortKey};
use usher_api::http::sorted_page::{read_place_cursor, sorted_by};
use usher_api::http::text::Search;
use usher_api::http::time::Timestamp;
use utoipa::{IntoParams, ToSchema};

use super::view::named;

/// An assigned seat.
#[derive(Debug, Serialize, ToSchema)]
pub struct Assignment {
    /// The e-mail address that the seat is assigned to. Users can take the seat if their token contains this address as
    /// verified.
    email: String,
    /// The `holder` of sessions that use this seat.
    holder: id::HolderKey,
    /// The person with this address, if there is one and the caller may see them.
    person: Option<Assignee>,
    /// When the seat was assigned.
    assigned_at: Timestamp,
    /// The id of the person or API token that assigned the seat.
    assigned_by: String,
    /// The name of the person or API token that assigned the seat, if the caller may see it.
    assigned_by_name: Option<String>,
    /// The number of live sessions that use this seat. They end when the seat is unassigned.
    sessions: u32,
}

/// A person with an assigned seat.
#[derive(Debug, Serialize, ToSchema)]
pub struct Assignee {
    id: id::PersonId,
    name: String,
}

impl Assignment {
    fn of(ledger: &Ledger, caller: &Caller, row: &Row) -> Self {
        let person = person(ledger, caller, &row.email);
        let sessions = ledger
            .session_numbers_of(row.license, Some((row.holder, ledger::id::SessionNo::default())))
            .take_while(|(holder, _)| *holder == row.holder);
        Self {
            email: row.email.to_string(),
            holder: Id(row.holder),
            person: person.map(|person| Assignee {
                id: Id(person.id),
                name: person.name.to_string(),
            }),
            assigned_at: Timestamp(row.assigned_at),
            assigned_by: actor_text(row.assigned_by),
            assigned_by_name: actor_name(ledger, caller, row.assigned_by),
            sessions: u32::try_from(sessions.count()).unwrap_or(u32::MAX),
        }
    }
}

/// The person with an address, if the caller may see them.
fn person<'a>(ledger: &'a Ledger, caller: &Caller, email: &str) -> Option<&'a Person> {
    ledger
        .person_by_email(email)
        .filter(|person| caller.sees_person(person))
}

/// The name of a person or an API token, if the caller may see it.
pub fn actor_name(ledger: &Ledger, caller: &Caller, actor: Actor) -> Option<String> {
    let name = match actor {
        Actor::Person(id) => &ledger.person(id).filter(|person| caller.sees_person(person))?.name,
        Actor::Token(id) if caller.customer().is_none() => &ledger.api_token(id)?.name,
        Actor::Token(_) | Actor::System | Actor::Client => return None,
    };
    Some(name.to_string())
}

/// The user whose seat is unassigned.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct AssignmentRequest {
    /// The e-mail address. Case is ignored.
    email: Email,
}

/// Filters and order for the list of assigned seats.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct AssignmentQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^([0-9]{1,2}[ad]~)?(([0-9a-f]{2}){0,64}\\.)?hld_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// The sort field; default: holder. With `sort`, the response has a `total`.
    sort: Option<AssignmentSort>,
    /// The sort direction.
    #[serde(default)]
    order: Order,
    /// Only seats whose e-mail address or person's name contains this text.
    search: Option<Search>,
}

/// The sort fields for assigned seats.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum AssignmentSort {
    /// The e-mail address.
    Email,
}

/// List the assigned seats of a license, in holder order or sorted.
#[utoipa::path(
    get, path = "/licenses/{id}/assignments", tag = "licenses",
    params(("id" = String, Path, description = "The license's id."), AssignmentQuery),
    responses((status = 200, description = "A page of assigned seats.", body = Page<Assignment>)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn list_assignments(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath<true>,
    Query(mut query): Query<AssignmentQuery>,
) -> Result<Answer<Page<Assignment>>, ApiError> {
    let ordering = Ordering::of(query.sort.map(|sort| sort as u8), query.order, &mut query.cursor)?;
    let license = named(&api, &caller, &text).await?;
    let search = query.search.as_deref().unwrap_or_default();
    let matches = |ledger: &Ledger, row: &Row| {
        contains(&row.email, search)
            || person(ledger, &caller, &row.email).is_some_and(|person| contains(&person.name, search))
    };
    let place = query.cursor.as_deref();
    if query.sort.is_some() || query.order == Order::Desc {
        let key_of = |row: &Row| SortKey::text(query.sort.map_or("", |AssignmentSort::Email| &row.email));
        let key = |ledger: &Ledger, row: &Row| matches(ledger, row).then(|| key_of(row));
        let look = |ledger: &Ledger, after| {
            let rows = ledger.assignments_of(license, after).take(ROWS_PER_LOCK);
            rows.map(|row| (row.holder, key(ledger, row))).collect()
        };
        let show = |ledger: &Ledger, holder| {
            let row = ledger.assignment(license, holder)?;
            Some(Assignment::of(ledger, &caller, row))
        };
        let page = sorted_by(&api, query.limit, query.order, read_place_cursor(place)?, look, show).await?;
        return Ok(ordering.marked(page));
    }
    let after = read_cursor(place, read_id)?.map(|Id(holder)| holder);
    let cursor = |holder: HolderKey| holder.to_string();
    let page = fill(&api, query.limit, after, cursor, |ledger, after, filling| {
        let _ = ledger.assignments_of(license, after).try_for_each(|row| {
            let item = matches(ledger, row).then(|| Assignment::of(ledger, &caller, row));
            filling.look_at(row.holder, item)
        });
    });
    page.await.map(Answer)
}

/// Assigns a seat. `content` is the request body. The handler is in the `people` crate, because it can send a mail.
pub async fn assign(
    api: &Api,
    caller: &Caller,
    content: &[u8],
    license: LicenseId,
    email: &Email,
) -> Result<Resource<Assignment>, ApiError> {
    let Target { holder, email } = Target::new(api, license, email);
    let command = Command::AssignSeat { license, holder, email };
    caller.change(api, content, command).await?;
    let shown = |ledger: &Ledger| {
        let row = ledger.assignment(license, holder)?;
        Some(Assignment::of(ledger, caller, row))
    };
    let shown = api.cluster().ledger(shown).map(Resource::plain);
    shown.ok_or_else(|| {
        ApiError::new(
            Code::Conflict,
            "This call assigned the seat, but it has been unassigned since. To assign it again, repeat the call; with \
             an Idempotency-Key, use a new one.",
        )
    })
}

/// Unassign a seat. Sessions that use it end immediately; their clients are informed, with the reason, at their next
/// heartbeat.
#[utoipa::path(
    post, path = "/licenses/{id}/unassign", tag = "licenses", request_body = AssignmentRequest,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 204, description = "The seat is unassigned.")),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "NOT_FOUND"]))),
)]
pub(crate) async fn unassign_seat(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<AssignmentRequest>,
) -> Result<StatusCode, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let Target { holder, email } = Target::new(&api, license, &request.value.email);
    let command = Command::UnassignSeat { license, holder, email };
    match caller.decide(&api, &request.bytes, command).await? {
        Ok(_) => Ok(StatusCode::NO_CONTENT),
        Err(Rejection::NotFound { kind: Kind::Assignment }) => Err(none_to_take(&request.value.email)),
        Err(rejection) => Err(rejection.into()),
    }
}

fn none_to_take(email: &str) -> ApiError {
    let detail = format!(
        "No seat of this license is assigned to {email}. List the license's assignments to see all assigned seats."
    );
    ApiError::new(Code::NotFound, detail).missing(Kind::Assignment)
}

/// The user in a request, as stored in the ledger.
pub struct Target {
    pub holder: HolderKey,
    email: Arc<str>,
}

impl Target {
    pub fn new(api: &Api, license: LicenseId, email: &Email) -> Self {
        let holder = |email: &str| api.lookup().address_holder(license, email);
        let is_stored = |email: &str| {
            let assignment = |ledger: &Ledger| ledger.assignment(license, holder(email)).is_some();
            api.cluster().ledger(assignment)
        };
        let email = email.stored(is_stored);
        Self {
            holder: holder(email),
            email: Arc::clone(email),
        }
    }
}

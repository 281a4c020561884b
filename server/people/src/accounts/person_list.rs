//! The list of people, with its filters and order.

use axum::Json as Answer;
use axum::extract::State;
use licensing::ledger::Ledger;
use licensing::person::Person as Row;
use licensing::time::At;
use serde::Deserialize;
use usher_api::auth::caller::Caller;
use usher_api::auth::role::RoleName;
use usher_api::http::extract::Query;
use usher_api::http::page::{Limit, Page, contains};
use usher_api::http::problem::ApiError;
use usher_api::http::sorted_page::{Order, SortBy, SortKey, list_by};
use usher_api::http::text::{Handle, Search};
use usher_licenses::catalogue::customers::customer_id;
use utoipa::{IntoParams, ToSchema};

use super::person_view::Person;
use crate::state::PeopleApi;

/// Filters and order for the list of people.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PersonQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^(([0-9a-f]{2}){0,64}\\.)?per_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// The sort field; default: id. With `sort`, the response has a `total`.
    sort: Option<PersonSort>,
    /// The sort direction.
    #[serde(default)]
    order: Order,
    /// Only people with this role.
    role: Option<RoleName>,
    /// Only members of the customer with this id or reference.
    customer: Option<Handle>,
    /// Only people whose name or e-mail address contains this text.
    search: Option<Search>,
}

/// The sort fields for people.
#[derive(Debug, Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum PersonSort {
    /// The name.
    Name,
    /// The e-mail address.
    Email,
    /// The creation time.
    Created,
    /// The last sign-in. People who never signed in are first.
    SignedIn,
}

impl SortBy<Row> for PersonSort {
    fn key(self, _: &Ledger, person: &Row) -> SortKey {
        match self {
            Self::Name => SortKey::text(&person.name),
            Self::Email => SortKey::text(&person.email),
            Self::Created => SortKey::number(person.created_at.ms()),
            Self::SignedIn => SortKey::number(person.signed_in_at.map_or(0, At::ms)),
        }
    }
}

impl PersonQuery {
    fn matches(&self, ledger: &Ledger, person: &Row) -> bool {
        let search = self.search.as_deref().unwrap_or_default();
        let of_customer = |text: &Handle| {
            person
                .role
                .customer()
                .is_some_and(|id| customer_id(ledger, text) == Some(id))
        };
        self.role.is_none_or(|role| role == person.role.into())
            && self.customer.as_ref().is_none_or(of_customer)
            && (contains(&person.name, search) || contains(&person.email, search))
    }
}

/// List people, in id order or sorted.
#[utoipa::path(
    get, path = "/people", tag = "people", params(PersonQuery), security(("api_token" = [])),
    responses((status = 200, description = "A page of people.", body = Page<Person>)),
)]
pub(crate) async fn list_people(
    State(api): State<PeopleApi>,
    caller: Caller,
    Query(query): Query<PersonQuery>,
) -> Result<Answer<Page<Person>>, ApiError> {
    let matches = |ledger: &Ledger, person: &Row| caller.sees_person(person) && query.matches(ledger, person);
    let show = |ledger: &Ledger, person: &Row| Some(Person::of(ledger, person));
    let sort = query.sort.map(|sort| (sort, query.order));
    list_by(&api, query.limit, query.cursor.as_deref(), sort, matches, show).await
}

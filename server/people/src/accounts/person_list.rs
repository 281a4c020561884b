//! The list of people, with its filters and order.

use axum::Json as Answer;
use axum::extract::State;
use ledger::id::{CustomerId, PersonId};
use ledger::people::Person as Row;
use ledger::row::RowKey;
use ledger::time::At;
use ledger::{Change, Ledger};
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::auth::role::RoleName;
use usher_api::http::extract::Query;
use usher_api::http::ordering::Ordering;
use usher_api::http::page::{Limit, Page, contains};
use usher_api::http::problem::ApiError;
use usher_api::http::sort_key::{Order, SortKey};
use usher_api::http::sorted_page::{Source, list_by};
use usher_api::http::text::{Handle, Search};
use usher_api::index::{Column, Outdated};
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
    #[param(pattern = "^([0-9]{1,2}[ad]~)?(([0-9a-f]{2}){0,64}\\.)?per_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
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
#[derive(Debug, Clone, Copy, PartialEq, Deserialize, ToSchema)]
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

#[derive(Clone, Copy, PartialEq)]
enum PersonColumn {
    Sort(PersonSort),
    Role,
}

impl Column for PersonColumn {
    type Id = PersonId;

    fn ids(ledger: &Ledger, after: Option<PersonId>) -> impl Iterator<Item = PersonId> {
        ledger.people(after).map(|person| person.id)
    }

    fn exists(ledger: &Ledger, id: PersonId) -> bool {
        ledger.person(id).is_some()
    }

    fn key(self, ledger: &Ledger, id: PersonId) -> Option<SortKey> {
        let person = ledger.person(id)?;
        Some(match self {
            Self::Sort(PersonSort::Name) => SortKey::text(&person.name),
            Self::Sort(PersonSort::Email) => SortKey::text(&person.email),
            Self::Sort(PersonSort::Created) => SortKey::number(person.created_at.ms()),
            Self::Sort(PersonSort::SignedIn) => SortKey::number(person.signed_in_at.map_or(0, At::ms)),
            Self::Role => SortKey::number(RoleName::from(person.role) as u8),
        })
    }

    fn texts(ledger: &Ledger, id: PersonId, mut found: impl FnMut(&str)) {
        if let Some(person) = ledger.person(id) {
            found(&person.name);
            found(&person.email);
        }
    }

    fn outdated_by(_: &Ledger, change: Change) -> Outdated<Self> {
        match change {
            Change::Row(RowKey::Person(id)) => Outdated::One(id),
            _ => Outdated::None,
        }
    }
}

impl PersonQuery {
    /// Returns the candidates for this query. `own` is set if the caller may see only that customer's people.
    async fn source<'a>(&self, api: &'a Api, own: Option<CustomerId>) -> Source<'a, PersonColumn> {
        if own.is_none() && self.customer.is_none() {
            let role = (PersonColumn::Role, self.role.map(|role| SortKey::number(role as u8)));
            return Source::indexed(api, self.sort.is_some(), &[role], self.search.as_deref()).await;
        }
        Source::Among(api.cluster().ledger(|ledger| {
            let customer = own.or_else(|| customer_id(ledger, self.customer.as_ref()?));
            let people = customer.into_iter().flat_map(|customer| ledger.people_of(customer));
            people.map(|person| person.id).collect()
        }))
    }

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
    get, path = "/people", tag = "people", params(PersonQuery),
    responses((status = 200, description = "A page of people.", body = Page<Person>)),
)]
pub(crate) async fn list_people(
    State(api): State<PeopleApi>,
    caller: Caller,
    Query(mut query): Query<PersonQuery>,
) -> Result<Answer<Page<Person>>, ApiError> {
    let ordering = Ordering::of(query.sort.map(|sort| sort as u8), query.order, &mut query.cursor)?;
    let matches = |ledger: &Ledger, person: &Row| caller.sees_person(person) && query.matches(ledger, person);
    let show = |ledger: &Ledger, person: &Row| Some(Person::of(ledger, person));
    let sort = (query.sort.map(PersonColumn::Sort), query.order);
    let source = query.source(&api, caller.customer()).await;
    let page = list_by(&api, source, query.limit, query.cursor.as_deref(), sort, matches, show).await?;
    Ok(ordering.marked(page))
}

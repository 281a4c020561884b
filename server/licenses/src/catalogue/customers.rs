//! Customers: the organisations and people that hold licenses.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use ledger::catalogue::{CreateCustomer, Customer as Row, UpdateCustomer};
use ledger::command::Command;
use ledger::id::CustomerId;
use ledger::outcome::Kind;
use ledger::row::RowKey;
use ledger::{Change, Ledger};
use pasted::name;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::counting::{Count, Total, Totals};
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::ordering::Ordering;
use usher_api::http::page::{Limit, Page, contains};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::sort_key::{Order, SortKey};
use usher_api::http::sorted_page::{Source, list_by};
use usher_api::http::text::{Handle, Name, Reference, Search};
use usher_api::http::time::Timestamp;
use usher_api::index::{Column, Outdated};
use utoipa::{IntoParams, ToSchema};

use crate::licenses::pools;

use super::license_status::Status;
use super::opened::merged_into;
use crate::licenses::unused::is_unused;

/// The longest name that the ledger accepts.
const NAME_CHARS_MAX: usize = 200;

/// A customer: the organisation or person that holds licenses.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Customer {
    id: id::CustomerId,
    /// The display name.
    name: String,
    /// The contact address.
    email: Option<String>,
    /// The vendor's own identifier, such as a CRM id. Unique if present.
    reference: Option<String>,
    /// Totals over all of the customer's licenses.
    holding: Holding,
    created_at: Timestamp,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    version: u32,
}

/// Totals over a customer's licenses. The unused ones of a batch, and redeemable ones with no seat in use, count only
/// in `licenses`.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct Holding {
    /// The number of licenses.
    licenses: u32,
    /// The total seat limit of the active licenses.
    limit: u32,
    /// The number of seats in use.
    in_use: u32,
    /// What the customer's active licenses count, such as seats or computers, with the totals.
    totals: Vec<Total>,
}

/// The name of a customer of whom only the address is known. An address can be longer than a name.
pub fn name_from_address(email: &str) -> Arc<str> {
    email.chars().take(NAME_CHARS_MAX).collect::<String>().into()
}

impl Holding {
    fn of(ledger: &Ledger, customer: CustomerId) -> Self {
        let (mut sum, mut totals) = (Self::default(), Totals::default());
        for id in ledger.license_ids_of(customer) {
            sum.licenses += 1;
            // A reseller's stock can be large.
            let is_stock = is_unused(ledger, id) || (ledger.is_redeemable(id) && ledger.seats_in_use(id) == 0);
            let Some(license) = (!is_stock).then(|| ledger.license(id)).flatten() else {
                continue;
            };
            if let Some(seats) = ledger.seats_of(license) {
                let usable = Status::of(ledger, license) == Status::Active;
                sum.limit = sum.limit.saturating_add(if usable { seats.limit } else { 0 });
                sum.in_use = sum.in_use.saturating_add(seats.in_use);
                if usable {
                    for count in &Count::all(ledger, license) {
                        totals.add(&count.amount(), 1);
                    }
                }
            }
        }
        sum.totals = totals.list();
        sum
    }
}

impl Customer {
    fn of(ledger: &Ledger, customer: &Row) -> Self {
        Self {
            id: Id(customer.id),
            name: customer.name.to_string(),
            email: customer.email.as_deref().map(str::to_owned),
            reference: customer.reference.as_deref().map(str::to_owned),
            holding: Holding::of(ledger, customer.id),
            created_at: Timestamp(customer.created_at),
            version: customer.version,
        }
    }
}

/// A customer to create.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewCustomer {
    name: Name,
    email: Option<Email>,
    reference: Option<Reference>,
}

/// Changes to a customer. Omitted fields are not changed.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CustomerChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    if_version: Option<u32>,
    name: Option<Name>,
    /// The contact address; `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<Email>)]
    email: Edit<Email>,
    /// The vendor's own identifier; `null` removes it.
    #[serde(default)]
    #[schema(value_type = Option<Reference>)]
    reference: Edit<Reference>,
}

/// Filters and order for the list of customers.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct CustomerQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^([0-9]{1,2}[ad]~)?(([0-9a-f]{2}){0,64}\\.)?cus_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// The sort field; default: id. With `sort`, the response has a `total`.
    sort: Option<CustomerSort>,
    /// The sort direction.
    #[serde(default)]
    order: Order,
    /// Only customers whose name, e-mail address or reference contains this text.
    search: Option<Search>,
    /// Only the customer with exactly this reference.
    reference: Option<Handle>,
}

/// The sort fields for customers.
#[derive(Debug, Clone, Copy, PartialEq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum CustomerSort {
    /// The name.
    Name,
    /// The creation time.
    Created,
    /// The number of licenses.
    Licenses,
    /// The number of seats in use.
    InUse,
}

impl Column for CustomerSort {
    type Id = CustomerId;

    fn ids(ledger: &Ledger, after: Option<CustomerId>) -> impl Iterator<Item = CustomerId> {
        ledger.customers(after).map(|customer| customer.id)
    }

    fn exists(ledger: &Ledger, id: CustomerId) -> bool {
        ledger.customer(id).is_some()
    }

    fn key(self, ledger: &Ledger, id: CustomerId) -> Option<SortKey> {
        let licenses = || ledger.license_ids_of(id);
        Some(match self {
            Self::Name => SortKey::text(&ledger.customer(id)?.name),
            Self::Created => SortKey::number(ledger.customer(id)?.created_at.ms()),
            Self::Licenses => SortKey::number(licenses().count() as u64),
            Self::InUse => SortKey::number(licenses().map(|id| u64::from(ledger.seats_in_use(id))).sum::<u64>()),
        })
    }

    fn is_slow(self) -> bool {
        matches!(self, Self::Licenses | Self::InUse)
    }

    fn texts(ledger: &Ledger, id: CustomerId, found: impl FnMut(&str)) {
        ledger.customer(id).into_iter().flat_map(texts).for_each(found);
    }

    fn outdated_by(ledger: &Ledger, change: Change) -> Outdated<Self> {
        match change {
            Change::Row(RowKey::Customer(id)) => Outdated::One(id),
            Change::Sessions(id) | Change::Row(RowKey::License(id) | RowKey::Activation(id, _)) => ledger
                .license(id)
                .map_or(Outdated::None, |license| Outdated::One(license.customer)),
            Change::Row(_) => Outdated::None,
        }
    }
}

/// The texts that a search looks at.
fn texts(customer: &Row) -> impl Iterator<Item = &str> {
    [
        Some(&*customer.name),
        customer.email.as_deref(),
        customer.reference.as_deref(),
    ]
    .into_iter()
    .flatten()
}

impl CustomerQuery {
    /// Returns the candidates for this query. `own` is set if the caller may see only that customer.
    async fn source<'a>(&self, api: &'a Api, own: Option<CustomerId>) -> Source<'a, CustomerSort> {
        match (own, self.reference.as_deref()) {
            (Some(own), _) => Source::Among(vec![own]),
            (None, Some(reference)) => {
                let find = |text| {
                    api.cluster()
                        .ledger(|ledger| Some(ledger.customer_by_reference(text)?.id))
                };
                let found: BTreeSet<_> = [reference, name(reference)].into_iter().filter_map(find).collect();
                Source::Among(Vec::from_iter(found))
            }
            (None, None) => Source::indexed(api, self.sort.is_some(), &[], self.search.as_deref()).await,
        }
    }

    fn matches(&self, customer: &Row) -> bool {
        let search = self.search.as_deref().unwrap_or_default();
        let found = texts(customer).any(|text| contains(text, search));
        let has = |wanted: &Handle| {
            let reference = customer.reference.as_deref();
            reference == Some(&**wanted) || reference == Some(name(wanted))
        };
        found && self.reference.as_ref().is_none_or(has)
    }
}

/// Finds a customer by its id or reference.
pub fn customer_id(ledger: &Ledger, text: &str) -> Option<CustomerId> {
    let by_id = || name(text).parse().ok().and_then(|id| ledger.customer(id));
    // Version 0.1 stored references with surrounding white space.
    let by_reference = || {
        let exact = ledger.customer_by_reference(text);
        exact.or_else(|| ledger.customer_by_reference(name(text)))
    };
    by_id().or_else(by_reference).map(|customer| customer.id)
}

/// Returns at most 200 customers that have this contact address and pass `is_wanted`.
pub async fn with_address(
    api: &Api,
    address: &str,
    is_wanted: impl Fn(&Ledger, CustomerId) -> bool,
) -> Result<Vec<CustomerId>, ApiError> {
    let source = Source::<CustomerSort>::indexed(api, false, &[], Some(address)).await;
    let matches = |ledger: &Ledger, row: &Row| has_address(row, address) && is_wanted(ledger, row.id);
    let page = list_by(
        api,
        source,
        Limit::MAX,
        None,
        (None, Order::Asc),
        matches,
        |_, row: &Row| Some(row.id),
    );
    Ok(page.await?.0.items)
}

pub fn has_address(customer: &Row, address: &str) -> bool {
    customer
        .email
        .as_deref()
        .is_some_and(|own| own.to_lowercase() == address.to_lowercase())
}

fn shown(api: &Api, id: CustomerId) -> Result<Resource<Customer>, ApiError> {
    let look = |ledger: &Ledger| ledger.customer(id).map(|customer| Customer::of(ledger, customer));
    let customer = api.cluster().ledger(look);
    let customer = customer.ok_or_else(|| not_found(Kind::Customer))?;
    let version = customer.version;
    Ok(Resource::at_version(customer, version))
}

/// Finds a customer by its id or reference, if the caller may see it.
async fn named(api: &Api, caller: &Caller, text: &str) -> Result<CustomerId, ApiError> {
    api.cluster().barrier().await?;
    api.cluster()
        .ledger(|ledger| customer_id(ledger, text))
        .filter(|id| caller.sees(*id))
        .ok_or_else(|| not_found(Kind::Customer))
}

/// List customers, in id order or sorted. A customer whose purchases were added to another account is found only by
/// its `reference`.
#[utoipa::path(
    get, path = "/customers", tag = "catalogue", params(CustomerQuery),
    responses((status = 200, description = "A page of customers.", body = Page<Customer>)),
)]
pub(crate) async fn list_customers(
    State(api): State<Api>,
    caller: Caller,
    Query(mut query): Query<CustomerQuery>,
) -> Result<Answer<Page<Customer>>, ApiError> {
    let ordering = Ordering::of(query.sort.map(|sort| sort as u8), query.order, &mut query.cursor)?;
    let matches = |ledger: &Ledger, customer: &Row| {
        let is_listed = query.reference.is_some() || merged_into(ledger, customer.id).is_none();
        caller.sees(customer.id) && query.matches(customer) && is_listed
    };
    let show = |ledger: &Ledger, customer: &Row| Some(Customer::of(ledger, customer));
    let sort = (query.sort, query.order);
    let source = query.source(&api, caller.customer()).await;
    let page = list_by(&api, source, query.limit, query.cursor.as_deref(), sort, matches, show).await?;
    Ok(ordering.marked(page))
}

/// Create a customer.
#[utoipa::path(
    post, path = "/customers", tag = "catalogue", request_body = NewCustomer,
    responses((status = 201, description = "The customer.", body = Customer)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_customer(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewCustomer>,
) -> Result<Resource<Customer>, ApiError> {
    let id = CustomerId::from_bytes(caller.derive(&api, "id"));
    let new = request.value;
    let command = Command::CreateCustomer(CreateCustomer {
        id,
        name: new.name.into(),
        email: new.email.map(Into::into),
        reference: new.reference.map(Into::into),
    });
    caller.change(&api, &request.bytes, command).await?;
    Ok(shown(&api, id)?.created(&format!("/customers/{id}")))
}

/// Get a customer.
#[utoipa::path(
    get, path = "/customers/{id}", tag = "catalogue",
    params(("id" = String, Path, description = "The customer's id or reference.")),
    responses((status = 200, description = "The customer.", body = Customer)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(crate) async fn get_customer(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<Customer>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    shown(&api, id)
}

/// Change a customer.
#[utoipa::path(
    patch, path = "/customers/{id}", tag = "catalogue", request_body = CustomerChange,
    params(("id" = String, Path, description = "The customer's id or reference.")),
    responses((status = 200, description = "The updated customer.", body = Customer)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(crate) async fn change_customer(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<CustomerChange>,
) -> Result<Resource<Customer>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let change = request.value;
    if let Some(name) = &change.name {
        let checked = api.cluster().ledger(|ledger| pools::check_renaming(ledger, id, name));
        checked.map_err(|why| ApiError::field("name", why))?;
    }
    let command = Command::UpdateCustomer(UpdateCustomer {
        id,
        if_version: seen.or(change.if_version),
        name: change.name.map(Into::into),
        email: change.email.into_command(),
        reference: change.reference.into_command(),
    });
    caller.change(&api, &request.bytes, command).await?;
    shown(&api, id)
}

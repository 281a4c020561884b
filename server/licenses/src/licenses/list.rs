//! List, create and get licenses. `change` updates them.

use super::change::edit_end;
use super::dates::updates_of_plan;
use axum::Json as Answer;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderName};
use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Entitlements, License as Row};
use ledger::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use ledger::time::At;
use pasted::{LicenseKey, RANDOM_BYTES};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::counting::LicenseKind;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, Query, only};
use usher_api::http::ordering::Ordering;
use usher_api::http::page::{Limit, Page, contains};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Edit;
use usher_api::http::resource::Resource;
use usher_api::http::seat_text::KeyText;
use usher_api::http::sort_key::{Order, SortKey};
use usher_api::http::sorted_page::{Source, list_by};
use usher_api::http::text::{Handle, Reference, Search};
use usher_api::http::time::Timestamp;
use usher_api::index::{Index, Rows};
use usher_api::license_billing::BillingState;
use usher_api::time_zone::{self, End, Start};
use usher_node::email;
use utoipa::{IntoParams, ToSchema};

use super::columns::{Billed, LicenseColumn, LicenseSort, texts};
use super::dates::{NewDates, TermFrom};
use super::pools::{self, Naming};
use super::unused::is_unused;
use super::view::{License, created, named, shown};
use crate::catalogue::archive::require_current;
use crate::catalogue::customers::customer_id;
use crate::catalogue::entitlements::{EntitlementsBody, check_field};
use crate::catalogue::license_status::{Status, expires_by};
use crate::catalogue::plan_lookup::{plan_id, plan_of_request};
use crate::catalogue::products::product_id;
use crate::catalogue::trial_key;
use crate::sharing::removed_users;

/// A license to create.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewLicense {
    /// The plan's id, `product:plan` with both codes, or the plan's code if it is unique.
    plan: Handle,
    /// The customer's id or reference.
    customer: Handle,
    /// The license's own number of seats. Default: the plan's number.
    #[schema(maximum = 10_000_000)]
    seats: Option<u32>,
    /// The start of the license. Default: now. A date without a time means its first moment in the vendor's time zone.
    #[schema(value_type = Option<Timestamp>)]
    starts_at: Option<Start>,
    /// When the license expires. Default: never. A date without a time means its last moment in the vendor's time zone.
    #[schema(value_type = Option<Timestamp>)]
    expires_at: Option<End>,
    /// How long the license lasts, instead of `expires_at`.
    #[schema(minimum = 1, maximum = 3_162_240_000_u64)]
    term_seconds: Option<u64>,
    /// When the term of `term_seconds` starts. Default: `start`.
    term_from: Option<TermFrom>,
    /// How long the license can still be used after its end, marked as overdue. Default: 0.
    #[schema(maximum = 31_622_400)]
    late_seconds: Option<u64>,
    /// The end of updates: builds released later are refused. `null` allows all builds. Default: the start plus the
    /// plan's `updates_days`. A date without a time means its last moment in UTC.
    #[serde(default, deserialize_with = "edit_end")]
    #[schema(value_type = Option<Timestamp>)]
    updates_until: Edit<Timestamp>,
    /// Entitlements that override or extend those of the plan.
    #[serde(default)]
    entitlements: EntitlementsBody,
    /// Your own reference for the license, unique for its customer. A later call with the same reference returns the
    /// same license and key instead of creating another one. It is not stored.
    reference: Option<Reference>,
}

/// A license with its key. The key is shown only once.
#[derive(Debug, Serialize, ToSchema)]
pub struct LicenseWithKey {
    /// The complete license key. It is not stored and cannot be shown again, except when this same call is repeated.
    license_key: String,
    #[serde(flatten)]
    license: License,
}

impl LicenseWithKey {
    pub fn new(key: &LicenseKey, license: License) -> Self {
        Self {
            license_key: key.reveal().to_owned(),
            license,
        }
    }
}

/// Filters and order for the list of licenses.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct LicenseQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^([0-9]{1,2}[ad]~)?(([0-9a-f]{2}){0,64}\\.)?lic_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// The sort field; default: id. With `sort`, the response has a `total`.
    sort: Option<LicenseSort>,
    /// The sort direction.
    #[serde(default)]
    order: Order,
    /// Only licenses of the customer with this id or reference.
    customer: Option<Handle>,
    /// Only licenses for the product with this id or code.
    product: Option<Handle>,
    /// Only licenses with this plan: its id, `product:plan`, or a unique code.
    plan: Option<Handle>,
    /// Only licenses with this status.
    status: Option<Status>,
    /// Only licenses whose subscription has this state.
    billing: Option<BillingState>,
    /// Only licenses that are not revoked or expired yet, expire by this time, and are not renewed by a subscription. A
    /// date without a time means its last moment in the vendor's time zone.
    #[param(value_type = Option<Timestamp>)]
    ends_by: Option<End>,
    /// Only licenses that have this text in their id, the hint of their key or of a replaced key, or their customer's
    /// name, reference or e-mail address. A complete license key finds the license with this key, and a complete e-mail
    /// address also finds licenses with a seat assigned to it.
    search: Option<Search>,
}

/// A filter by id or code, after the lookup.
pub(crate) enum Wanted<T> {
    /// There is no filter, so everything matches.
    All,
    /// The resource that was found.
    One(T),
    /// No such resource exists, so nothing matches.
    Unknown,
}

impl<T: PartialEq> Wanted<T> {
    pub(crate) fn new(name: Option<&str>, find: impl Fn(&str) -> Option<T>) -> Self {
        name.map_or(Self::All, |name| find(name).map_or(Self::Unknown, Self::One))
    }

    pub(crate) fn is(&self, found: &T) -> bool {
        match self {
            Self::All => true,
            Self::One(wanted) => wanted == found,
            Self::Unknown => false,
        }
    }

    /// Returns the key to look up in an index. `Unknown` gives the empty key, which no row has.
    fn key(&self, bytes: impl Fn(&T) -> &[u8; 16]) -> Option<SortKey> {
        match self {
            Self::All => None,
            Self::One(id) => Some(SortKey::of(bytes(id))),
            Self::Unknown => Some(SortKey::of(&[])),
        }
    }
}

/// A query with its ids and codes resolved.
struct Filter<'a> {
    api: &'a Api,
    query: &'a LicenseQuery,
    keys: &'a WantedKeys,
    customer: Wanted<CustomerId>,
    product: Wanted<ProductId>,
    plan: Wanted<PlanId>,
    ends_by: Option<At>,
    /// The searched e-mail address.
    email: Option<String>,
}

impl<'a> Filter<'a> {
    fn new(api: &'a Api, ledger: &Ledger, query: &'a LicenseQuery, keys: &'a WantedKeys) -> Self {
        Self {
            api,
            query,
            keys,
            customer: Wanted::new(query.customer.as_deref(), |text| customer_id(ledger, text)),
            product: Wanted::new(query.product.as_deref(), |text| product_id(ledger, text)),
            plan: Wanted::new(query.plan.as_deref(), |text| plan_id(ledger, text)),
            ends_by: query.ends_by.map(|by| by.at(&time_zone::of(ledger))),
            email: query.search.as_deref().and_then(email::parse),
        }
    }

    /// Returns the candidates for this query. `own` is set if the caller may see only that customer's licenses.
    async fn source(&self, own: Option<CustomerId>) -> Source<'a, LicenseColumn> {
        if let Some(ids) = self.api.cluster().ledger(|ledger| self.named(ledger, own)) {
            return Source::Among(ids);
        }
        let (query, search) = (self.query, self.query.search.as_deref().filter(|text| !text.is_empty()));
        let billing = LicenseColumn::Billed(Billed::State, self.api.billing());
        let values = [
            (billing, query.billing.map(|state| SortKey::number(state as u8))),
            (LicenseColumn::Product, self.product.key(ProductId::as_bytes)),
            (LicenseColumn::Plan, self.plan.key(PlanId::as_bytes)),
            (
                LicenseColumn::Status,
                query.status.map(|status| SortKey::number(status as u8)),
            ),
        ];
        let is_narrowed = search.is_some() || self.ends_by.is_some();
        if query.sort.is_none() && !is_narrowed && values.iter().all(|(_, key)| key.is_none()) {
            return Source::All;
        }
        let Some(mut index) = self.api.index().await else {
            return Source::All;
        };
        let mut rows = index.with(&values).await;
        if let Some(by) = self.ends_by {
            let now = self.api.cluster().ledger(Ledger::at);
            let ends = LicenseColumn::Sort(LicenseSort::Ends);
            rows &= index.within(ends, now.ms() + 1..=by.ms()).await;
            let renewing = BillingState::RENEWING.map(|state| (billing, state as u8));
            for (column, value) in [(LicenseColumn::Status, Status::Revoked as u8)]
                .into_iter()
                .chain(renewing)
            {
                rows -= index.with(&[(column, Some(SortKey::number(value)))]).await;
            }
        }
        if let Some(search) = search {
            rows &= self.searched(&mut index, search).await;
        }
        if search.is_some() {
            Source::Candidates(index, rows)
        } else {
            Source::Matches(index, rows)
        }
    }

    /// If the call is limited to one customer or one key, returns the matching licenses.
    fn named(&self, ledger: &Ledger, own: Option<CustomerId>) -> Option<Vec<LicenseId>> {
        match (own, &self.customer) {
            (Some(customer), _) | (None, &Wanted::One(customer)) => Some(ledger.license_ids_of(customer).collect()),
            (None, Wanted::Unknown) => Some(Vec::new()),
            (None, Wanted::All) => {
                let license = ledger.license_by_key(&self.keys.header?);
                Some(Vec::from_iter(license.map(|license| license.id)))
            }
        }
    }

    async fn searched(&self, index: &mut Index<'_, LicenseColumn>, search: &str) -> Rows {
        let mut rows = index.search(search).await;
        let by_key = |ledger: &Ledger| Some(ledger.license_by_key(&self.keys.searched?)?.id);
        if let Some(license) = self.api.cluster().ledger(by_key) {
            rows |= index.with_id(license);
        }
        if self.email.is_some() {
            rows |= index
                .with(&[(LicenseColumn::HasAssignments, Some(SortKey::number(true)))])
                .await;
        }
        rows
    }

    fn matches(&self, ledger: &Ledger, license: &Row) -> bool {
        let product = ledger.plan(license.plan).map(|plan| plan.product);
        let previous = || ledger.previous_key(license.id).map(|previous| &previous.key);
        let has_key = |key: &SecretHash| *key == license.key || previous() == Some(key);
        self.customer.is(&license.customer)
            && self.plan.is(&license.plan)
            && product.is_some_and(|product| self.product.is(&product))
            && self
                .query
                .status
                .is_none_or(|wanted| wanted == Status::of(ledger, license))
            && self
                .ends_by
                .is_none_or(|by| expires_by(ledger, license, by) && !is_unused(ledger, license.id))
            && self.keys.header.as_ref().is_none_or(has_key)
            && self.query.search.as_deref().is_none_or(|search| {
                self.keys.searched.as_ref().is_some_and(has_key)
                    || texts(ledger, license).any(|text| contains(&text, search))
                    || self.is_assigned(ledger, license.id)
            })
            && self.matches_billing(ledger, license)
    }

    /// Applies the `billing` filter. It is checked last, because it has to decode documents.
    fn matches_billing(&self, ledger: &Ledger, license: &Row) -> bool {
        let state = || self.api.billing_of(ledger, license).map(|billing| billing.state);
        self.query.billing.is_none_or(|wanted| state() == Some(wanted))
            && !(self.query.ends_by.is_some() && self.api.renews(ledger, license))
    }

    /// Whether a seat of the license is assigned to the searched address.
    fn is_assigned(&self, ledger: &Ledger, license: LicenseId) -> bool {
        let holder = |email: &String| self.api.lookup().address_holder(license, email);
        self.email
            .as_ref()
            .is_some_and(|email| ledger.assigned(license) > 0 && ledger.assignment(license, holder(email)).is_some())
    }
}

/// The header for finding a license by its complete key. The key is secret, so it must not be in the URL.
const LICENSE_KEY: HeaderName = HeaderName::from_static("license-key");

/// The hashes of complete license keys in a call.
struct WantedKeys {
    /// The key from the header. Only its license matches.
    header: Option<SecretHash>,
    /// The key from the search text.
    searched: Option<SecretHash>,
}

impl WantedKeys {
    fn read(api: &Api, headers: &HeaderMap, query: &LicenseQuery) -> Result<Self, ApiError> {
        let hash = |key: LicenseKey| api.lookup().license_key(key.reveal());
        let given = only(headers, &LICENSE_KEY)?.map(|value| {
            let key = LicenseKey::parse_any(&String::from_utf8_lossy(value.as_bytes()));
            key.map_err(|fault| ApiError::field("License-Key", format!("it {fault}")))
        });
        let searched = query
            .search
            .as_deref()
            .and_then(|text| LicenseKey::parse_any(text).ok());
        Ok(Self {
            header: given.transpose()?.map(hash),
            searched: searched.map(hash),
        })
    }
}

/// List licenses, in id order or sorted.
#[utoipa::path(
    get, path = "/licenses", tag = "licenses",
    params(LicenseQuery, ("License-Key" = Option<KeyText>, Header, description = "Find a license by its complete key.")),
    responses((status = 200, description = "A page of licenses.", body = Page<License>)),
)]
pub(crate) async fn list_licenses(
    State(api): State<Api>,
    caller: Caller,
    headers: HeaderMap,
    Query(mut query): Query<LicenseQuery>,
) -> Result<Answer<Page<License>>, ApiError> {
    let ordering = Ordering::of(query.sort.map(|sort| sort as u8), query.order, &mut query.cursor)?;
    let keys = WantedKeys::read(&api, &headers, &query)?;
    let filter = api.cluster().ledger(|ledger| Filter::new(&api, ledger, &query, &keys));
    let matches =
        |ledger: &Ledger, license: &Row| caller.sees_license(ledger, license) && filter.matches(ledger, license);
    let show = |ledger: &Ledger, license: &Row| License::of(&api, ledger, license);
    let sort = (query.sort.map(LicenseColumn::Sort), query.order);
    let source = filter.source(caller.customer()).await;
    let page = list_by(&api, source, query.limit, query.cursor.as_deref(), sort, matches, show).await?;
    Ok(ordering.marked(page))
}

/// Create a license. The response contains the license key, which the server does not store.
#[utoipa::path(
    post, path = "/licenses", tag = "licenses", request_body = NewLicense,
    responses(
        (status = 201, description = "The license with its key.", body = LicenseWithKey),
        (status = 200, description = "The existing license with this `reference`.", body = LicenseWithKey),
    ),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn create_license(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewLicense>,
) -> Result<Resource<LicenseWithKey>, ApiError> {
    api.cluster().barrier().await?;
    let terms = api.cluster().ledger(|ledger| Parts::look_up(ledger, &request.value))?;
    let new = request.value;
    let (id, random) = match &new.reference {
        Some(reference) => by_reference(&api, terms.customer, reference),
        None => (caller.derive(&api, "id"), caller.derive(&api, "license key")),
    };
    let id = LicenseId::from_bytes(id);
    let key = if terms.is_trial && new.reference.is_none() {
        trial_key::after(api.lookup(), &terms.key_prefix, id, 0)
    } else {
        LicenseKey::new(&terms.key_prefix, random)
    };
    let holder = api.cluster().ledger(|ledger| Some(ledger.license(id)?.customer));
    if let Some(holder) = holder.filter(|_| new.reference.is_some()) {
        if holder != terms.customer {
            let detail =
                format!("The license with this reference, {id}, was moved to another customer. Use a new reference.");
            return Err(ApiError::new(Code::AlreadyExists, detail));
        }
        return existing(&api, id, &key);
    }
    if holder.is_none() {
        api.cluster()
            .ledger(|ledger| require_current(ledger, "plan", terms.plan))?;
    }
    check_field(&new.entitlements.0, &Entitlements::new())?;
    api.cluster().ledger(|ledger| terms.check_pool_name(ledger, id))?;
    let seats_left = || api.cluster().ledger(|ledger| pools::seats_left(ledger, terms.plan, id));
    let zone = api.time_zone();
    let starts_at = new.starts_at.map(|start| start.at(&zone));
    let of_plan = |ledger: &Ledger| updates_of_plan(ledger, terms.plan, starts_at.unwrap_or(ledger.at()));
    let of_plan = api.cluster().ledger(of_plan).filter(|_| !terms.is_trial).map(Timestamp);
    let counts_from_today = of_plan.is_some() && starts_at.is_none() && new.updates_until == Edit::Keep;
    if counts_from_today && let Some(problem) = api.cluster().ledger(|ledger| today_is_unknown(&api, ledger)) {
        return Err(ApiError::field("updates_until", problem));
    }
    let dates = NewDates {
        term_seconds: new.term_seconds,
        term_from: new.term_from,
        late_seconds: new.late_seconds,
        updates_until: new.updates_until.apply(of_plan).map(|Timestamp(at)| at),
    };
    let create = CreateLicense {
        id,
        plan: terms.plan,
        customer: terms.customer,
        key: api.lookup().license_key(key.reveal()),
        key_hint: key.hint().into(),
        seats: new.seats.or_else(seats_left),
        starts_at,
        expires_at: new.expires_at.map(|end| end.at(&zone)),
        entitlements: (*new.entitlements.0).clone(),
    };
    caller
        .change(&api, &request.bytes, dates.command(&api, create)?)
        .await?;
    removed_users::deny_in_new_pool(&api, &caller, id).await?;
    Ok(existing(&api, id, &key)?.created(&format!("/licenses/{id}")))
}

/// Derives the bytes of a license's id and key from the caller's own reference.
pub(crate) fn by_reference(api: &Api, customer: CustomerId, reference: &str) -> ([u8; 16], [u8; RANDOM_BYTES]) {
    let derived = |purpose| api.lookup().derive(purpose, customer.as_bytes(), reference);
    let (id, key) = (derived("license by reference"), derived("key by reference"));
    (std::array::from_fn(|at| id[at]), std::array::from_fn(|at| key[at]))
}

/// Returns an existing license with its key. Fails if the key was rotated since.
pub fn existing(api: &Api, id: LicenseId, key: &LicenseKey) -> Result<Resource<LicenseWithKey>, ApiError> {
    let hash = api.lookup().license_key(key.reveal());
    let has_key = |ledger: &Ledger| ledger.license(id).is_some_and(|license| license.key == hash);
    if !api.cluster().ledger(has_key) {
        let detail = format!("The license with this reference, {id}, has a new key, which cannot be shown again.");
        return Err(ApiError::new(Code::AlreadyExists, detail));
    }
    let license = created(api, id)?;
    let version = license.version();
    Ok(Resource::at_version(LicenseWithKey::new(key, license), version))
}

/// The resolved parts of a new license.
struct Parts {
    plan: PlanId,
    customer: CustomerId,
    key_prefix: String,
    is_trial: bool,
}

impl Parts {
    fn check_pool_name(&self, ledger: &Ledger, pool: LicenseId) -> Result<(), ApiError> {
        let naming = Naming {
            pool,
            name: ledger.customer(self.customer).map_or_default(|it| it.name.to_string()),
            customer: self.customer,
            plan: self.plan,
        };
        naming
            .check(ledger, &[])
            .map_err(|why| ApiError::field("customer", why))
    }

    fn look_up(ledger: &Ledger, new: &NewLicense) -> Result<Self, ApiError> {
        let plan = plan_of_request(ledger, &new.plan)?;
        let customer = customer_id(ledger, &new.customer);
        let customer = customer.ok_or_else(|| ApiError::field("customer", "no customer has this id or reference"))?;
        let product = ledger.plan(plan).and_then(|plan| ledger.product(plan.product));
        let key_prefix = product.map(|product| product.key_prefix.to_string());
        Ok(Self {
            plan,
            customer,
            is_trial: LicenseKind::of(ledger, plan) == LicenseKind::Trial,
            key_prefix: key_prefix.ok_or_else(|| ApiError::internal("a plan without a product"))?,
        })
    }
}

/// Get a license.
#[utoipa::path(
    get, path = "/licenses/{id}", tag = "licenses",
    params(("id" = String, Path, description = "The license's id. At a site, a pool's name works in every path.")),
    responses((status = 200, description = "The license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn get_license(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<License>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    shown(&api, &caller, id)
}

//! The list of live sessions, ordered by start time, by holder, or by the field in `sort`.

use std::collections::HashMap;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::{CustomerId, HolderKey, LicenseId, PlanId, SessionName, SessionNo};
use ledger::seat::{Session as Row, SessionClient, SessionState};
use serde::Deserialize;
use tokio::task::coop::consume_budget;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Query;
use usher_api::http::id::{self, Id};
use usher_api::http::ordering::Ordering;
use usher_api::http::page::{Limit, Page, ROWS_PER_LOCK, contains, fill, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::sort_key::{Order, SortKey, read_place};
use usher_api::http::sorted_page::{ids_after, sorted, sorted_among};
use usher_api::http::text::{Handle, Search, digits};
use utoipa::{IntoParams, ToSchema};

use super::view::Session;
use crate::catalogue::customers::customer_id;
use crate::catalogue::products::product_id;
use crate::licenses::list::Wanted;

/// With more sessions than this, a list can only be ordered by grant.
const SORTED_MAX: usize = 200_000;

/// Filters and order for the list of live sessions.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SessionQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(
        pattern = "^([0-9]{1,2}[ad]~)?(hld_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]\\.|([0-9a-f]{2}){0,64}\\.)?[0-9]{1,19}$"
    )]
    cursor: Option<String>,
    /// Only sessions of this license.
    #[param(value_type = Option<id::LicenseId>)]
    license: Option<id::LicenseId>,
    /// Only sessions of the customer with this id or reference.
    customer: Option<Handle>,
    /// Only sessions for the product with this id or code.
    product: Option<Handle>,
    /// Only sessions that contain this text in one of these values: user, system user, project, host name, instance,
    /// application, version, public name, key hint, customer name or reference, product name or code.
    search: Option<Search>,
    /// The sort field. Default: the order of grants; with `license`, the holder.
    sort: Option<SessionSort>,
    /// The sort direction. Without `sort`, it applies to the order of grants.
    order: Option<Order>,
}

/// The sort fields for sessions.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SessionSort {
    /// The time of the grant.
    Granted,
    /// The time of the last heartbeat.
    Beat,
    /// The host name.
    Host,
    /// The customer's name.
    Customer,
}

impl SessionSort {
    /// The sort key of a session. Most licenses have many sessions, so `known` caches the keys of their customers'
    /// names.
    fn key(self, ledger: &Ledger, session: &Row, known: &mut HashMap<LicenseId, SortKey>) -> SortKey {
        let host = || session.client.as_ref().and_then(|client| client.hostname());
        let customer = || {
            let license = ledger.license(session.license)?;
            ledger.customer(license.customer)
        };
        let name = || SortKey::text(customer().map_or("", |customer| &customer.name));
        match self {
            Self::Granted => SortKey::number(session.granted_at.ms()),
            Self::Beat => SortKey::number(session.beat_at.ms()),
            Self::Host => SortKey::text(host().unwrap_or_default()),
            Self::Customer => *known.entry(session.license).or_insert_with(name),
        }
    }
}

/// Matches sessions that the caller may see against the filters of a query.
pub(crate) struct SessionFilter<'a> {
    own: Option<CustomerId>,
    license: Option<LicenseId>,
    customer: Option<&'a str>,
    product: Option<&'a str>,
    search: &'a str,
    /// Whether every session matches.
    is_open: bool,
    /// The cached results per license, since most licenses have many sessions.
    known: HashMap<LicenseId, Verdict>,
    /// The cached results per plan.
    plans: HashMap<PlanId, Verdict>,
    /// Whether a customer's name or reference contains the search text.
    customers: HashMap<CustomerId, bool>,
    /// The id of `customer`, once it was found.
    customer_id: Option<CustomerId>,
}

/// Whether the sessions of a license match.
#[derive(Clone, Copy)]
enum Verdict {
    /// No session matches.
    None,
    /// All sessions match.
    All,
    /// A session matches if its own texts contain the search text.
    Some,
}

impl<'a> SessionFilter<'a> {
    pub(crate) fn new(
        caller: &Caller,
        license: Option<id::LicenseId>,
        customer: Option<&'a Handle>,
        product: Option<&'a Handle>,
        search: Option<&'a Search>,
    ) -> Self {
        let own = caller.customer();
        let search = search.map_or_default(|text| &**text);
        let is_named = license.is_some() || customer.is_some() || product.is_some();
        Self {
            own,
            license: license.map(|Id(license)| license),
            customer: customer.map(|text| &**text),
            product: product.map(|text| &**text),
            search,
            is_open: own.is_none() && !is_named && search.is_empty(),
            known: HashMap::new(),
            plans: HashMap::new(),
            customers: HashMap::new(),
            customer_id: None,
        }
    }

    /// If the call is limited to one license or customer, returns the numbers of its sessions in order.
    async fn numbers(&mut self, api: &Api) -> Option<Vec<SessionNo>> {
        let mut numbers = Vec::new();
        for license in api.cluster().ledger(|ledger| self.licenses(ledger))? {
            let mut after = None;
            loop {
                let read = |ledger: &Ledger| ledger.session_numbers_of(license, after).take(ROWS_PER_LOCK).collect();
                let found: Vec<OfHolder> = api.cluster().ledger(read);
                numbers.extend(found.iter().map(|(_, no)| *no));
                consume_budget().await;
                if found.len() < ROWS_PER_LOCK {
                    break;
                }
                after = found.last().copied();
            }
        }
        numbers.sort_unstable();
        Some(numbers)
    }

    fn licenses(&mut self, ledger: &Ledger) -> Option<Vec<LicenseId>> {
        if let Some(license) = self.license {
            return Some(Vec::from_iter(self.matches_license(ledger, license).then_some(license)));
        }
        let customer = match self.own {
            Some(own) => Some(own),
            None => customer_id(ledger, self.customer?),
        };
        Some(customer.into_iter().flat_map(|id| ledger.license_ids_of(id)).collect())
    }

    /// Whether sessions of this license can match.
    pub(crate) fn matches_license(&mut self, ledger: &Ledger, license: LicenseId) -> bool {
        !matches!(self.verdict(ledger, license), Verdict::None)
    }

    /// Whether a session matches.
    pub(crate) fn matches(&mut self, ledger: &Ledger, session: &Row) -> bool {
        if self.is_open {
            return true;
        }
        match self.verdict(ledger, session.license) {
            Verdict::None => false,
            Verdict::All => true,
            Verdict::Some => {
                let said = session
                    .client
                    .as_deref()
                    .is_some_and(|client| said(client, self.search));
                let said = said || is_asked_by(ledger, session.no, self.search);
                // Public names are computed for each session, so they are only compared if the search text can be one.
                said || (self.search.starts_with(SessionName::PREFIX)
                    && contains(&session.hash.public().to_string(), self.search))
            }
        }
    }

    fn verdict(&mut self, ledger: &Ledger, license: LicenseId) -> Verdict {
        if self.license.is_some_and(|wanted| wanted != license) || !self.is_of_customer(ledger, license) {
            return Verdict::None;
        }
        if let Some(known) = self.known.get(&license) {
            return *known;
        }
        let verdict = self.look_up(ledger, license).unwrap_or(Verdict::None);
        self.known.insert(license, verdict);
        verdict
    }

    /// Whether the license belongs both to the caller's customer and to the customer in the query, where those are set.
    fn is_of_customer(&mut self, ledger: &Ledger, license: LicenseId) -> bool {
        self.customer_id = self.customer_id.or_else(|| customer_id(ledger, self.customer?));
        let holds = |customer| ledger.is_license_of(customer, license);
        self.own.is_none_or(|own| holds(own) && !ledger.is_redeemable(license))
            && (self.customer.is_none() || self.customer_id.is_some_and(holds))
    }

    fn look_up(&mut self, ledger: &Ledger, license: LicenseId) -> Option<Verdict> {
        let license = ledger.license(license)?;
        let has = |text: &str| contains(text, self.search);
        let by_plan = *self.plans.entry(license.plan).or_insert_with(|| {
            let wanted = Wanted::new(self.product, |text| product_id(ledger, text));
            let product = ledger.plan(license.plan).and_then(|plan| ledger.product(plan.product));
            match product.filter(|product| wanted.is(&product.id)) {
                None => Verdict::None,
                Some(product) if has(&product.name) || has(&product.code) => Verdict::All,
                Some(_) => Verdict::Some,
            }
        });
        if !matches!(by_plan, Verdict::Some) {
            return Some(by_plan);
        }
        let by_customer = *self.customers.entry(license.customer).or_insert_with(|| {
            let customer = ledger.customer(license.customer);
            customer.is_some_and(|customer| has(&customer.name) || customer.reference.as_deref().is_some_and(has))
        });
        let found = by_customer || has(&license.key_hint);
        Some(if found { Verdict::All } else { Verdict::Some })
    }
}

fn said(client: &SessionClient, search: &str) -> bool {
    let (app, version) = (client.program.app.as_deref(), client.program.version.as_deref());
    let texts = [client.hostname(), client.instance(), app, version];
    texts.into_iter().flatten().any(|text| contains(text, search))
}

fn is_asked_by(ledger: &Ledger, session: SessionNo, search: &str) -> bool {
    let requester = ledger.holding(session).map(|holding| &holding.demand.requester);
    let claimed = requester.into_iter().flat_map(|it| [&it.system_user, &it.project]);
    let address = ledger.user_of(session).map(|user| &user.email);
    claimed.chain(address).flatten().any(|text| contains(text, search))
}

/// A position among the sessions of a license, which are ordered by holder, then by grant.
type OfHolder = (HolderKey, SessionNo);

fn of_holder(cursor: &str) -> Option<OfHolder> {
    let (holder, no) = cursor.split_once('.')?;
    Some((holder.parse().ok()?, number(no)?))
}

fn number(text: &str) -> Option<SessionNo> {
    digits(text).map(SessionNo::new)
}

fn shown(ledger: &Ledger, session: &Row) -> Option<Session> {
    Session::of(ledger, SessionState::Live(session))
}

/// List live sessions in the order of grants; with `license`, in holder order.
#[utoipa::path(
    get, path = "/sessions", tag = "sessions", params(SessionQuery),
    responses((status = 200, description = "A page of live sessions.", body = Page<Session>)),
)]
pub(crate) async fn list_sessions(
    State(api): State<Api>,
    caller: Caller,
    Query(mut query): Query<SessionQuery>,
) -> Result<Answer<Page<Session>>, ApiError> {
    let (sort, order) = (query.sort.map(|sort| sort as u8), query.order.unwrap_or_default());
    let ordering = Ordering::of(sort, order, &mut query.cursor)?;
    let filter = SessionFilter::new(
        &caller,
        query.license,
        query.customer.as_ref(),
        query.product.as_ref(),
        query.search.as_ref(),
    );
    let page = match (query.sort, query.license) {
        (None, Some(Id(license))) if query.order.is_none() => of_license(&api, &query, filter, license).await,
        (None | Some(SessionSort::Granted), None) => by_grant(&api, &query, filter).await,
        (sort, _) => in_order(&api, &query, filter, sort.unwrap_or(SessionSort::Granted)).await,
    };
    Ok(ordering.marked(page?))
}

async fn by_grant(
    api: &Api,
    query: &SessionQuery,
    mut filter: SessionFilter<'_>,
) -> Result<Answer<Page<Session>>, ApiError> {
    let after = read_cursor(query.cursor.as_deref(), number)?;
    let open = filter.is_open;
    let newest_first = query.order == Some(Order::Desc);
    let numbers = filter.numbers(api).await;
    let page = fill(
        api,
        query.limit,
        after,
        |no| no.to_string(),
        |ledger, after, filling| {
            let mut look = |session: &Row| {
                let item = filter.matches(ledger, session).then(|| shown(ledger, session));
                filling.look_at(session.no, item.flatten())
            };
            let row = |no| ledger.session(no);
            let _ = match (&numbers, newest_first) {
                (None, false) => ledger.sessions(after).try_for_each(&mut look),
                (None, true) => ledger.sessions_newest_first(after).try_for_each(&mut look),
                (Some(numbers), false) => ids_after(numbers, after).filter_map(row).try_for_each(&mut look),
                (Some(numbers), true) => {
                    let older = &numbers[..numbers.partition_point(|no| after.is_none_or(|after| *no < after))];
                    older.iter().rev().copied().filter_map(row).try_for_each(&mut look)
                }
            };
        },
    );
    let mut page = page.await?;
    page.total = open.then(|| api.cluster().ledger(Ledger::session_count) as u64);
    Ok(Answer(page))
}

async fn of_license(
    api: &Api,
    query: &SessionQuery,
    mut filter: SessionFilter<'_>,
    license: LicenseId,
) -> Result<Answer<Page<Session>>, ApiError> {
    let after: Option<OfHolder> = read_cursor(query.cursor.as_deref(), of_holder)?;
    let cursor = |(holder, no): OfHolder| format!("{holder}.{no}");
    let page = fill(api, query.limit, after, cursor, |ledger, after, filling| {
        if !filter.matches_license(ledger, license) {
            return;
        }
        let _ = ledger.sessions_of(license, after).try_for_each(|session| {
            let item = filter.matches(ledger, session).then(|| shown(ledger, session));
            filling.look_at((session.holder, session.no), item.flatten())
        });
    });
    page.await.map(Answer)
}

async fn in_order(
    api: &Api,
    query: &SessionQuery,
    mut filter: SessionFilter<'_>,
    sort: SessionSort,
) -> Result<Answer<Page<Session>>, ApiError> {
    let numbers = filter.numbers(api).await;
    let all = || api.cluster().ledger(Ledger::session_count);
    if numbers.as_ref().map_or_else(all, Vec::len) > SORTED_MAX {
        let problem = format!("with more than {SORTED_MAX} sessions, sorting is not available; leave out `sort`");
        return Err(ApiError::field("sort", problem));
    }
    let after = read_cursor(query.cursor.as_deref(), |text| read_place(text, number))?;
    let mut known = HashMap::new();
    let key = |ledger: &Ledger, session: &Row| {
        let matches = filter.matches(ledger, session);
        matches.then(|| sort.key(ledger, session, &mut known))
    };
    let order = query.order.unwrap_or_default();
    match numbers {
        Some(numbers) => sorted_among(api, &numbers, query.limit, order, after, key, shown).await,
        None => sorted(api, query.limit, order, after, key, shown).await,
    }
}

//! The prices at Stripe, and the plans that they buy.

use axum::extract::State;
use ledger::id;
use ledger::outcome::Kind;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, NoQuery, Object};
use usher_api::http::id::{Id, PlanId};
use usher_api::http::page::Page;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_api::http::text::Handle;
use usher_licenses::catalogue::plan_lookup::named;
use usher_node::documents::{self, Transaction, id_of};
use utoipa::ToSchema;

use super::account::audit_request;
use super::settings::within;
use super::state::BillingApi;
use super::top_ups::NewTopUpContent;
use crate::offer::{Mapping, Offer, SEATS_MAX, plan_of};
use crate::one_time::order::TopUpContent;
use crate::one_time::top_up::TopUpOffer;
use crate::price::Price;
use crate::record::Record;
use crate::stripe::client::{Form, Stripe, StripeError, is_id};
use crate::stripe::objects::{self, Created};
use crate::terms::is_sellable;

/// Stripe's amounts have at most eight digits.
const AMOUNT_MAX: u32 = 99_999_999;
const DISCOUNTS_MAX: usize = 10;

/// Fetches and validates a price. Returns the price and whether it is active. `field` is the request field to name in
/// errors.
pub(super) async fn fetch_price(stripe: &Stripe, field: &str, id: &str) -> Result<(Price, bool), ApiError> {
    let fetched = match stripe.price(id, None).await {
        Err(StripeError::Missing(_)) => {
            let problem = "Stripe has no such price in this mode; see `usher billing prices`";
            return Err(ApiError::field(field, problem));
        }
        other => other?,
    };
    let price = Price::of(&fetched);
    let price = price
        .ok_or_else(|| ApiError::field(field, "expected a fixed price that is neither metered nor for packages"))?;
    Ok((price, fetched.active))
}

/// Fetches a price for an offer. It must be active, and one-time or recurring as `is_once` says.
pub(super) async fn checked_price(
    api: &BillingApi,
    caller: &Caller,
    field: &str,
    id: &Handle,
    is_once: bool,
) -> Result<Price, ApiError> {
    let (price, is_active) = fetch_price(&api.stripe(caller)?, field, id).await?;
    if !is_active {
        let problem = "this price is archived; to license its subscriptions, see `usher billing adopt`";
        return Err(ApiError::field(field, problem));
    }
    if price.is_once() != is_once {
        let expected = if is_once { "one-time" } else { "recurring" };
        return Err(ApiError::field(
            field,
            format!("expected a {expected} price for this kind"),
        ));
    }
    Ok(price)
}

/// Fails if the plan cannot be sold. `field` is the request field to name in the error.
pub(crate) fn require_sellable(api: &Api, field: &str, plan: id::PlanId) -> Result<(), ApiError> {
    let problem = "a trial without an account cannot be sold, because its key is public; use another plan";
    let can_sell = api.cluster().ledger(|ledger| is_sellable(ledger, plan));
    can_sell.then_some(()).ok_or_else(|| ApiError::field(field, problem))
}

/// Maps a price to a plan. An existing mapping can change only while no subscription or offer depends on it.
pub(super) fn map_price(
    api: &Api,
    transaction: &mut Transaction,
    field: &str,
    price: &str,
    new: &Mapping,
) -> Result<(), ApiError> {
    let id = id_of(&[price]);
    let old = api.cluster().ledger(|ledger| documents::get::<Mapping>(ledger, id));
    let problem = match old.as_ref().map(|old| &old.value) {
        Some(old) if old == new => return Ok(()),
        Some(Mapping { plan, .. })
            if *plan != new.plan && (is_offered(api, *plan, price) || is_subscribed(api, price)) =>
        {
            format!("this price already belongs to the plan {plan}, in an offer or a subscription")
        }
        Some(old) if is_subscribed(api, price) => {
            let what = if old.whole_plan { "the whole plan" } else { "each seat" };
            format!("subscribers pay this price for {what}")
        }
        _ => {
            transaction.put(id, old.map(|old| old.revision), new);
            return Ok(());
        }
    };
    Err(ApiError::field(field, format!("{problem}; create another price")))
}

fn is_offered(api: &Api, plan: id::PlanId, price: &str) -> bool {
    let offer = api.cluster().ledger(|ledger| Offer::for_owners(ledger, plan));
    offer.all_prices().any(|offered| offered.id == price)
}

fn is_subscribed(api: &Api, price: &str) -> bool {
    let mut records = api.cluster().ledger(documents::all::<Record>);
    records.any(|record| record.value.license.is_some() && record.value.has_price(price))
}

/// A price of the Stripe account.
#[derive(Serialize, ToSchema)]
pub(crate) struct StripePrice {
    price: Price,
    /// The name of the price's product at Stripe.
    product_name: String,
    nickname: Option<String>,
    /// The plan that the price buys, or for which it is a top-up. If `null`, usher never touches the price's subscriptions.
    plan_id: Option<PlanId>,
}

/// List the active prices at Stripe that can buy seats, at most 1,000.
#[utoipa::path(
    get, path = "/billing/prices", tag = "billing",
    responses((status = 200, description = "The prices.", body = Page<StripePrice>)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn list_prices(
    State(api): State<BillingApi>,
    caller: Caller,
    _: NoQuery,
) -> Result<Resource<Page<StripePrice>>, ApiError> {
    let filter = Form::of("active", true)
        .with("expand[]", "data.product")
        .with("expand[]", "data.tiers");
    let prices: Vec<objects::Price> = api.stripe(&caller)?.list("prices", filter).await?;
    let top_ups = api.cluster().ledger(TopUpOffer::all_prices);
    let view = |price: objects::Price| {
        let of_top_up = top_ups
            .iter()
            .find(|(_, it)| *it.id == *price.id)
            .map(|(plan, _)| *plan);
        Some(StripePrice {
            price: Price::of(&price)?,
            product_name: price.product["name"].as_str().unwrap_or_default().to_owned(),
            plan_id: api
                .cluster()
                .ledger(|ledger| plan_of(ledger, &price.id))
                .or(of_top_up)
                .map(Id),
            nickname: price.nickname,
        })
    };
    Ok(Resource::plain(Page::whole(
        prices.into_iter().filter_map(view).collect(),
    )))
}

/// How often a price is charged.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PriceInterval {
    Day,
    Week,
    Month,
    Year,
    Once,
}

/// A price to create at Stripe. Amounts are in the currency's smallest unit.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPrice {
    /// The plan's id, or PRODUCT:PLAN. The product at Stripe is named after the plan.
    plan: Handle,
    /// An ISO code, such as `usd`.
    #[schema(pattern = "^[A-Za-z]{3}$")]
    currency: String,
    interval: PriceInterval,
    /// The amount for each seat and period. With the interval `once`, the amount for all seats of the plan.
    #[schema(minimum = 1, maximum = 99_999_999)]
    unit_amount: u32,
    /// Up to 10 other amounts for larger orders, fewest seats first.
    #[serde(default)]
    #[schema(max_items = 10)]
    volume: Vec<VolumeAmount>,
    /// Stripe's tax code for the product, such as `txcd_10202003`. Managed Payments needs one.
    tax_code: Option<Handle>,
    /// With the interval `once`: the top-up that the price buys. It gets its own product, so that receipts name it.
    #[schema(value_type = Option<NewTopUpContent>)]
    top_up: Option<Object<NewTopUpContent>>,
}

/// From this number of seats, every seat costs this amount.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct VolumeAmount {
    #[schema(minimum = 2, maximum = 999_999)]
    from_seats: u32,
    #[schema(minimum = 1, maximum = 99_999_999)]
    unit_amount: u32,
}

impl NewPrice {
    fn form(&self) -> Result<Form, ApiError> {
        if self.currency.len() != 3 || !self.currency.bytes().all(|byte| byte.is_ascii_alphabetic()) {
            return Err(ApiError::field("currency", "expected an ISO code such as usd"));
        }
        if self
            .tax_code
            .as_ref()
            .is_some_and(|code| !code.starts_with("txcd_") || !is_id(code))
        {
            return Err(ApiError::field(
                "tax_code",
                "expected a tax code of Stripe, such as txcd_10202003",
            ));
        }
        let interval = match self.interval {
            PriceInterval::Day => Some("day"),
            PriceInterval::Week => Some("week"),
            PriceInterval::Month => Some("month"),
            PriceInterval::Year => Some("year"),
            PriceInterval::Once if self.volume.is_empty() => None,
            PriceInterval::Once => return Err(ApiError::field("volume", "only for recurring prices; leave it out")),
        };
        if self.top_up.is_some() && interval.is_some() {
            return Err(ApiError::field("top_up", "only for one-time prices; leave it out"));
        }
        let form = Form::of("currency", self.currency.to_lowercase()).maybe("recurring[interval]", interval);
        let mut amount = within("unit_amount", self.unit_amount, 1, AMOUNT_MAX)?;
        if self.volume.is_empty() {
            return Ok(form.with("unit_amount", amount));
        }
        if self.volume.len() > DISCOUNTS_MAX {
            return Err(ApiError::field("volume", format!("expected at most {DISCOUNTS_MAX}")));
        }
        let tier = |form: Form, at: usize, up_to: String, amount: u32| {
            form.with(&format!("tiers[{at}][up_to]"), up_to)
                .with(&format!("tiers[{at}][unit_amount]"), amount)
        };
        let (mut form, mut from) = (form.with("billing_scheme", "tiered").with("tiers_mode", "volume"), 1);
        for (at, next) in self.volume.iter().enumerate() {
            from = within(
                &format!("volume[{at}].from_seats"),
                next.from_seats,
                from + 1,
                SEATS_MAX,
            )?;
            form = tier(form, at, (from - 1).to_string(), amount);
            amount = within(&format!("volume[{at}].unit_amount"), next.unit_amount, 1, AMOUNT_MAX)?;
        }
        Ok(tier(form, self.volume.len(), "inf".to_owned(), amount))
    }
}

/// Create a price at Stripe, and a product for its plan. The API key needs write access to prices and products. To sell
/// the price, add it to an offer.
#[utoipa::path(
    post, path = "/billing/prices", tag = "billing", request_body = NewPrice,
    responses((status = 200, description = "The price.", body = Price)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn create_price(
    State(api): State<BillingApi>,
    caller: Caller,
    request: Json<NewPrice>,
) -> Result<Resource<Price>, ApiError> {
    let form = request.value.form()?;
    let plan = named(&api, &request.value.plan).await?;
    let top_up = request.value.top_up.as_ref();
    let top_up = top_up.map(|Object(it)| it.checked(&api, plan, "top_up")).transpose()?;
    let stripe = api.stripe(&caller)?;
    audit_request(&api, &caller, "create_price", &plan.to_string(), &request.bytes).await?;
    let product = product_of(&api, &stripe, plan, top_up.as_ref()).await?;
    if let Some(code) = request.value.tax_code.as_deref() {
        let (path, form) = (format!("products/{product}"), Form::of("tax_code", code));
        stripe.post::<Created>(&path, form, &api.draw_name()).await?;
    }
    let (form, key) = (form.with("product", product), api.stripe_key(&caller, "price"));
    let created: Created = stripe.post("prices", form, &key).await?;
    Ok(Resource::plain(
        fetch_price(&stripe, "unit_amount", &created.id).await?.0,
    ))
}

/// Returns the id of a plan's product at Stripe: the product of its offered prices, or else a product with an id
/// derived from the plan's id, which is created if needed. Each top-up has its own product.
async fn product_of(
    api: &Api,
    stripe: &Stripe,
    plan: id::PlanId,
    top_up: Option<&TopUpContent>,
) -> Result<String, ApiError> {
    if top_up.is_none()
        && let Some(offered) = api.cluster().ledger(|ledger| Offer::of(ledger, plan)).prices.first()
        && let Ok(price) = stripe.get::<objects::Price>("prices", &offered.id).await
        && let Some(product) = price.product.as_str()
    {
        return Ok(product.to_owned());
    }
    let (id, suffix) = match top_up {
        Some(it) => (
            format!("usher_{plan}_{}_{}", it.meter, it.amount),
            format!(": top-up of {}", it.text()),
        ),
        None => (format!("usher_{plan}"), String::new()),
    };
    match stripe.get::<Created>("products", &id).await {
        Err(StripeError::Missing(_)) => {}
        found => return Ok(found?.id),
    }
    let name = api.cluster().ledger(|ledger| {
        let plan = ledger.plan(plan)?;
        Some(format!("{} {}{suffix}", ledger.product(plan.product)?.name, plan.name))
    });
    let form = Form::of("id", id).with("name", name.ok_or_else(|| not_found(Kind::Plan))?);
    Ok(stripe.post::<Created>("products", form, &api.draw_name()).await?.id)
}

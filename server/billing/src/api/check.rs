//! The connection test. It finds problems with Stripe before a buyer runs into them.

use axum::extract::State;
use futures::future::join_all;
use ledger::Ledger;
use ledger::id::PlanId;
use serde::Serialize;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::MaybeJson;
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_notices::branding::Links;
use utoipa::ToSchema;

use super::checkout::Checkout;
use super::endpoint::Endpoint;
use super::state::BillingApi;
use crate::offer::{Offer, OfferKind};
use crate::one_time::top_up::TopUpOffer;
use crate::price::Price;
use crate::refusal::Refusal;
use crate::settings::Settings;
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::objects::{self, Created};

/// The collections that the API key must be able to read.
const READ: [&str; 13] = [
    "prices",
    "customers",
    "subscriptions",
    "invoices",
    "invoiceitems",
    "credit_notes",
    "invoice_payments",
    "payment_intents",
    "charges",
    "refunds",
    "disputes",
    "events",
    "checkout/sessions",
];

/// The maximum number of prices that the test tries. Each price takes two calls to Stripe.
const PRICES_TRIED_MAX: usize = 50;

/// The result of a connection test.
#[derive(Serialize, ToSchema)]
pub(crate) struct StripeTest {
    /// Whether all checks passed.
    ok: bool,
    checks: Vec<StripeCheck>,
}

/// One check of the connection.
#[derive(Serialize, ToSchema)]
pub(crate) struct StripeCheck {
    name: String,
    ok: bool,
    /// What was found, or what to do.
    detail: String,
}

impl StripeCheck {
    fn new(name: impl Into<String>, result: Result<&str, impl ToString>) -> Self {
        Self {
            name: name.into(),
            ok: result.is_ok(),
            detail: result.map_or_else(|problem| problem.to_string(), str::to_owned),
        }
    }
}

/// Test the connection to Stripe. With a temporary customer, it opens and expires a payment page for each offered price.
#[utoipa::path(
    post, path = "/billing/test", tag = "billing",
    responses((status = 200, description = "The checks.", body = StripeTest)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn test_stripe(
    State(api): State<BillingApi>,
    caller: Caller,
    _: MaybeJson<Nothing>,
) -> Result<Resource<StripeTest>, ApiError> {
    let stripe = &api.stripe(&caller)?;
    let mut checks = vec![
        StripeCheck::new("read permissions", reading(stripe).await),
        StripeCheck::new("webhook secret", webhook(&api, stripe).await),
    ];
    let (settings, links) = api.cluster().ledger(|ledger| (Settings::of(ledger), Links::of(ledger)));
    if settings.require_terms {
        let remedy = "Buyers must accept your terms, but no URL is set for them. Enter the URL under Settings, \
            or with `usher branding`.";
        checks.push(StripeCheck::new(
            "terms",
            links.terms_url.map(|_| "Buyers can read the terms.").ok_or(remedy),
        ));
    }
    if settings.promotion_codes {
        let reads_coupons = stripe.has_any("coupons").await.is_ok();
        let result = stripe.has_any("promotion_codes").await.map(|_| {
            if reads_coupons {
                "Links can have a discount code."
            } else {
                "Links can have a discount code. To show the reduced price in the shop, let the key read coupons."
            }
        });
        let remedy = |error| format!("Links with a discount code need a key that can read promotion codes. {error}");
        checks.push(StripeCheck::new("discount codes", result.map_err(remedy)));
    }
    let form = Form::of("name", "usher's test of the connection");
    match stripe.post::<Created>("customers", form, &api.draw_name()).await {
        Ok(payer) => {
            checks.push(StripeCheck::new(
                "customer portal",
                portal(&api, stripe, &payer.id).await,
            ));
            checks.extend(offers(&api, stripe, &payer.id).await);
            let deleted = stripe.delete("customers", &payer.id).await;
            checks.push(StripeCheck::new(
                "customers",
                deleted.map(|()| "Buyers can be created."),
            ));
        }
        Err(error) => checks.push(StripeCheck::new("customers", Err(error))),
    }
    let ok = checks.iter().all(|check| check.ok);
    if ok {
        api.billing().commit(api.cluster().ledger(Refusal::forget)).await?;
    }
    Ok(Resource::plain(StripeTest { ok, checks }))
}

async fn reading(stripe: &Stripe) -> Result<&'static str, String> {
    let results = join_all(READ.map(|collection| stripe.has_any(collection))).await;
    let failed: Vec<_> = READ.iter().zip(results).filter(|(_, read)| read.is_err()).collect();
    let Some((_, Err(error))) = failed.first() else {
        return Ok("The key can read payments and subscriptions. Changing them is not tested.");
    };
    let names: Vec<_> = failed.iter().map(|(name, _)| name.replace(['_', '/'], " ")).collect();
    Err(format!("The key cannot read {}. {error}", names.join(", ")))
}

async fn webhook(api: &BillingApi, stripe: &Stripe) -> Result<&'static str, String> {
    if api.cluster().ledger(Settings::of).webhook_secrets.is_empty() {
        return Err(
            "Run `usher billing create-webhook`, or add an endpoint at Stripe and enter its signing secret.".to_owned(),
        );
    }
    // A missing endpoint is not an error: Stripe does not list endpoints for thin events, and the API key may lack the
    // permission to list endpoints.
    let Some(endpoint) = Endpoint::find(api, stripe).await.ok().flatten() else {
        return Ok("A signing secret is stored.");
    };
    endpoint
        .problem(&api.webhook_url())
        .map_or(Ok("The endpoint receives all events."), Err)
}

async fn portal(api: &BillingApi, stripe: &Stripe, payer: &str) -> Result<&'static str, String> {
    let form = Form::of("customer", payer).with("return_url", api.return_url("/portal/billing"));
    match stripe
        .post::<Created>("billing_portal/sessions", form, &api.draw_name())
        .await
    {
        Ok(_) => Ok("Buyers can change their card and address."),
        Err(error) => Err(format!(
            "Save the settings of the customer portal in Stripe's dashboard. {error}"
        )),
    }
}

async fn offers(api: &BillingApi, stripe: &Stripe, payer: &str) -> Vec<StripeCheck> {
    let offers: Vec<Offer> = api.cluster().ledger(Offer::with_retired).collect();
    let prices = offers
        .iter()
        .flat_map(|offer| offer.all_prices().map(move |price| (offer, price)));
    let (prices, mut checks) = (prices.take(PRICES_TRIED_MAX).collect::<Vec<_>>(), Vec::new());
    for (offer, price) in prices {
        let name = api.cluster().ledger(|ledger| name_of(ledger, offer, price));
        let result = match offer.kind {
            OfferKind::Subscription | OfferKind::OneTime => try_checkout(api, stripe, payer, offer, price).await,
            _ => try_price(stripe, price).await,
        };
        checks.push(StripeCheck::new(name.unwrap_or_default(), result));
    }
    for (plan, price) in api
        .cluster()
        .ledger(TopUpOffer::all_prices)
        .iter()
        .take(PRICES_TRIED_MAX)
    {
        let name = api
            .cluster()
            .ledger(|ledger| plan_name(ledger, *plan))
            .unwrap_or_default();
        let name = format!("{name}, {} for a top-up", price.currency.to_uppercase());
        checks.push(StripeCheck::new(name, try_price(stripe, price).await));
    }
    checks
}

fn plan_name(ledger: &Ledger, plan: PlanId) -> Option<String> {
    let plan = ledger.plan(plan)?;
    Some(format!("{} {}", ledger.product(plan.product)?.name, plan.name))
}

fn name_of(ledger: &Ledger, offer: &Offer, price: &Price) -> Option<String> {
    let (plan, currency) = (plan_name(ledger, offer.plan)?, price.currency.to_uppercase());
    let when = match offer.price(&price.id) {
        None if offer.renewal_prices.contains(price) => "for a renewal".to_owned(),
        None => "for an upgrade".to_owned(),
        Some(_) if price.is_once() => "once".to_owned(),
        Some(_) => format!("per {}", price.period()),
    };
    Some(format!("{plan}, {currency} {when}"))
}

async fn try_checkout(
    api: &BillingApi,
    stripe: &Stripe,
    payer: &str,
    offer: &Offer,
    price: &Price,
) -> Result<&'static str, StripeError> {
    let page = Checkout {
        payer: Some(payer),
        price,
        quantity: offer.seats_min,
        back: "/buy",
        order_number: None,
    };
    let form = api.checkout(stripe, Form::default(), page, None).await;
    let page: Created = stripe.post("checkout/sessions", form, &api.draw_name()).await?;
    api.close_page(stripe, &page.id).await?;
    Ok("The payment page opens.")
}

/// Checks only that the price is active. Trying an order by invoice would create a real invoice.
async fn try_price(stripe: &Stripe, price: &Price) -> Result<&'static str, StripeError> {
    if stripe.get::<objects::Price>("prices", &price.id).await?.active {
        return Ok("The price is active.");
    }
    Err(StripeError::Refused("the price is archived".to_owned()))
}

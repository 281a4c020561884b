//! Purchases without an account. usher stores nothing before the payment. Instead, the metadata of Stripe's payment
//! page holds the id of the future customer, and the hash of a secret in the buyer's browser. See
//! docs/decisions/0051-buying-without-an-account.md.

use axum::Json as Answer;
use axum::extract::{FromRequestParts, State};
use axum::http::header::SET_COOKIE;
use axum::http::request::Parts;
use axum::response::{IntoResponse, Response};
use ledger::Ledger;
use ledger::id::{CustomerId, LicenseId, decode_base32, encode_base32};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::auth::lookup_limit::Source;
use usher_api::auth::same_site;
use usher_api::counting::Count;
use usher_api::http::code::Code;
use usher_api::http::cookie::Cookie;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::id::{self, Id, PlanId};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::text::{Handle, OrderNumber};
use usher_licenses::catalogue::activation::Activation;
use usher_node::documents::Transaction;
use utoipa::ToSchema;

use super::checkout::Checkout;
use super::guest_address::is_mailed_again;
use super::one_time;
use super::order::{choice, chosen_price, is_for_guests, quantity};
use super::purchase_body::{NewPurchase, Purchase, PurchaseStatus};
use super::state::BillingApi;
use crate::offer::Offer;
use crate::one_time::order::{Buys, was_placed};
use crate::settings::Settings;
use crate::stripe::client::{Form, Stripe, StripeError};
use crate::stripe::objects::{CLUSTER, CUSTOMER, CheckoutSession, GUEST};
use crate::{days, key};

/// How long after a license's start its key is shown.
const KEY_SHOWN: Span = days(1);

/// A payment page is open for one day, and the key is shown for one more day.
const COOKIE_LIFE: Span = days(2);

const SECRET_BYTES: usize = 20;

/// The browser of a buyer.
pub(crate) struct Guest {
    source: Source,
    secret: Option<String>,
}

impl FromRequestParts<BillingApi> for Guest {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, api: &BillingApi) -> Result<Self, ApiError> {
        same_site::check_stranger(parts)?;
        let secret = Cookie::PURCHASE.read(api, &parts.headers);
        Ok(Self {
            source: Source::of(parts),
            secret: secret
                .filter(|text| decode_base32::<SECRET_BYTES>(text).is_some())
                .map(str::to_owned),
        })
    }
}

fn hash(api: &BillingApi, secret: &str) -> String {
    encode_base32(&key::derive(api.lookup(), "guest", secret))
}

/// What to buy without an account.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewGuestPurchase {
    /// The plan of an offer that is `for_guests`.
    plan_id: PlanId,
    /// The id of one of the offer's prices. Required if the offer has several.
    price: Option<Handle>,
    /// The number of seats, as in a purchase with an account.
    #[schema(minimum = 1, maximum = 999_999)]
    seats: Option<u32>,
    /// A promotion code of Stripe. It needs the setting `promotion_codes`.
    code: Option<Handle>,
    /// The buyer's own number, which is printed on the invoices. It needs an offer that `takes_order_number`.
    order_number: Option<OrderNumber>,
}

/// A purchase without an account.
#[derive(Serialize, ToSchema)]
pub(crate) struct GuestPurchase {
    /// The purchase's id at Stripe.
    id: String,
    status: PurchaseStatus,
    /// Stripe's payment page.
    checkout_url: Option<String>,
    /// The e-mail address that the buyer entered on the payment page, or its correction.
    pub(super) email: Option<String>,
    /// Whether the key is mailed to `email`. The mail may still be in the outbox.
    pub(super) mailed: bool,
    /// Whether a `pending` purchase was paid for or ordered, but cannot be delivered until the vendor acts on its alert.
    needs_vendor: bool,
    /// The license. It is shown for one day after the payment arrives, unless its key or its customer has changed.
    pub(super) license: Option<GuestLicense>,
}

/// A license that was bought without an account.
#[derive(Serialize, ToSchema)]
pub(crate) struct GuestLicense {
    pub(super) id: id::LicenseId,
    pub(super) key: String,
    product_name: String,
    plan_name: String,
    /// What the license includes, such as `3 computers`.
    includes: String,
    /// Instructions for using the key. `{key}` is a placeholder for the key.
    activation_text: String,
    download_url: Option<String>,
}

impl GuestLicense {
    fn of(ledger: &Ledger, id: LicenseId, buyer: &str, key: String) -> Option<Self> {
        let license = ledger.license(id)?;
        let plan = ledger.plan(license.plan)?;
        let product = ledger.product(plan.product)?;
        let activation = Activation::of(ledger, product.id);
        (license.customer.to_string() == buyer && ledger.at().since(license.starts_at) < KEY_SHOWN).then(|| Self {
            id: Id(id),
            key,
            product_name: product.name.to_string(),
            plan_name: plan.name.to_string(),
            includes: Count::included(ledger, license),
            activation_text: activation.text_for(product),
            download_url: activation.download_url,
        })
    }
}

/// Buy a plan without an account. Send the buyer to the returned payment page. The response sets a cookie that is
/// needed to get the key afterwards.
#[utoipa::path(
    post, path = "/shop/purchases", tag = "billing", request_body = NewGuestPurchase,
    responses((status = 200, description = "The purchase.", body = GuestPurchase)),
    extensions(("x-errors" = json!(["FORBIDDEN", "CONFLICT", "RATE_LIMITED", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED"]))),
)]
pub(crate) async fn start_guest_purchase(
    State(api): State<BillingApi>,
    guest: Guest,
    request: Json<NewGuestPurchase>,
) -> Result<Response, ApiError> {
    if !api.cluster().ledger(Settings::of).live {
        let detail =
            "This shop takes no real payments yet, so only the vendor's staff can buy without an account. Sign in.";
        return Err(ApiError::new(Code::Forbidden, detail));
    }
    start(&api, guest, request.value).await
}

/// Try a purchase without an account. Unlike the public call, this call also works in test mode, where anyone could pay
/// with a test card.
#[utoipa::path(
    post, path = "/shop/test-purchases", tag = "billing", request_body = NewGuestPurchase,
    responses((status = 200, description = "The purchase.", body = GuestPurchase)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED"]))),
)]
pub(crate) async fn start_test_purchase(
    State(api): State<BillingApi>,
    _: Caller,
    guest: Guest,
    request: Json<NewGuestPurchase>,
) -> Result<Response, ApiError> {
    start(&api, guest, request.value).await
}

async fn start(api: &BillingApi, guest: Guest, new: NewGuestPurchase) -> Result<Response, ApiError> {
    let offer = |ledger: &Ledger| Some(Offer::of(ledger, new.plan_id.0)).filter(|offer| is_for_guests(ledger, offer));
    let problem = "this plan is not for sale without an account; choose an offer that is for_guests";
    let offer = api
        .cluster()
        .ledger(offer)
        .ok_or_else(|| ApiError::field("plan_id", problem))?;
    let (price, code) = (chosen_price(&offer.prices, new.price.as_deref())?, new.code.as_deref());
    // Several tabs share one secret.
    let secret = guest
        .secret
        .unwrap_or_else(|| encode_base32(&api.draw::<SECRET_BYTES>()));
    let (customer, hash) = (CustomerId::from_bytes(api.draw()), hash(api, &secret));
    let (form, quantity) = if price.is_once() {
        let request = NewPurchase {
            plan_id: new.plan_id,
            buys: Buys::License,
            price: None,
            seats: new.seats,
            quantity: None,
            license_id: None,
            code: None,
            order_number: None,
            customer_id: None,
            accept_terms: false,
        };
        let form = |ledger: &Ledger| {
            one_time::order(ledger, &offer, customer, &request).map(|(order, packs)| (order.form(ledger), packs))
        };
        api.cluster().ledger(form)?
    } else {
        let name = |key| format!("subscription_data[metadata][{key}]");
        let form = Form::of(&name(CUSTOMER), customer).with(&name(GUEST), &hash);
        let form = form.maybe(&name(CLUSTER), api.cluster().ledger(Ledger::cluster_id));
        (
            form,
            quantity(price, new.seats, offer.seats_min, offer.seats_min..=offer.seats_max)?,
        )
    };
    let form = form
        .with(&format!("metadata[{GUEST}]"), hash)
        .with("client_reference_id", customer);
    let query = api
        .cluster()
        .ledger(|ledger| choice(ledger, offer.plan, price, new.seats, code));
    let page = Checkout {
        payer: None,
        price,
        quantity,
        back: &format!("/buy?{}", query.encoded()),
        order_number: new.order_number.as_deref(),
    };
    let stripe = api.stripe_for_guest(&api.call_limit.guest_pages, guest.source)?;
    let session = api.open_checkout(&stripe, (form, page), code, &api.draw_name()).await?;
    let purchase = GuestPurchase {
        id: session.id,
        status: PurchaseStatus::Checkout,
        checkout_url: session.url,
        email: None,
        mailed: false,
        needs_vendor: false,
        license: None,
    };
    Ok((
        [(SET_COOKIE, Cookie::PURCHASE.set(api, &secret, COOKIE_LIFE)?)],
        Answer(purchase),
    )
        .into_response())
}

/// Get the key of a purchase without an account. The call needs the cookie that was set when the purchase began. Repeat
/// the call while the purchase is `pending`.
#[utoipa::path(
    post, path = "/shop/purchases/{id}/complete", tag = "billing",
    params(("id" = String, Path, description = "The purchase's id.")),
    responses((status = 200, description = "The purchase.", body = GuestPurchase)),
    extensions(("x-errors" = json!([
        "NOT_FOUND", "FORBIDDEN", "CONFLICT", "RATE_LIMITED", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn complete_guest_purchase(
    State(api): State<BillingApi>,
    guest: Guest,
    InPath(id): InPath,
    _: MaybeJson<Nothing>,
) -> Result<Answer<GuestPurchase>, ApiError> {
    Ok(Answer(fetch(&api, guest, id).await?.0))
}

/// Returns a purchase of this browser, the client that fetched it, and the buyer's id at Stripe.
pub(super) async fn fetch(
    api: &BillingApi,
    guest: Guest,
    id: String,
) -> Result<(GuestPurchase, Stripe, Option<String>), ApiError> {
    let detail = "Only the browser that began a purchase can show its key. If you have paid, you get the key by mail.";
    let missing = || ApiError::new(Code::NotFound, detail);
    let secret = guest.secret.filter(|_| id.starts_with("cs_")).ok_or_else(missing)?;
    let stripe = api.stripe_for_guest(&api.call_limit.guest_results, guest.source)?;
    let session: CheckoutSession = match stripe.get("checkout/sessions", &id).await {
        Err(StripeError::Missing(_)) => return Err(missing()),
        other => other?,
    };
    if session.metadata.as_ref().and_then(|metadata| metadata.get(GUEST)) != Some(&hash(api, &secret)) {
        return Err(missing());
    }
    let payer = session.customer.clone();
    let mut email = session.customer_details["email"].as_str().map(str::to_owned);
    let buyer = session.client_reference_id.clone().unwrap_or_default();
    let purchase = if api.cluster().ledger(|ledger| was_placed(ledger, &session)) {
        Purchase::of_payment(api, api.billing().sync_payment(&stripe, &id).await?)
    } else if let Some(subscription) = &session.subscription {
        Purchase::of(api, id.clone(), &api.billing().sync(&stripe, subscription).await?)
    } else {
        Purchase::unpaid(session)
    };
    let sold = purchase.license_id.zip(purchase.key);
    let license =
        sold.and_then(|(Id(id), key)| api.cluster().ledger(|ledger| GuestLicense::of(ledger, id, &buyer, key)));
    let mut mailed = purchase.mailed;
    if let Some(license) = &license {
        let stored = |ledger: &Ledger| Some(ledger.customer(buyer.parse().ok()?)?.email.as_ref()?.to_string());
        email = api.cluster().ledger(stored).or(email);
        let corrected = |ledger: &Ledger| is_mailed_again(ledger, license.id.0, email.as_deref()?);
        mailed = api.cluster().ledger(corrected).unwrap_or(mailed);
        let mut transaction = Transaction::default();
        transaction.audit("show_license_key", Some(&license.id.to_string()));
        api.billing().commit(transaction).await?;
    }
    let purchase = GuestPurchase {
        id,
        status: purchase.status,
        checkout_url: purchase.checkout_url,
        email,
        mailed,
        needs_vendor: purchase.needs_vendor,
        license,
    };
    Ok((purchase, stripe, payer))
}

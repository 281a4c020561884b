//! Offers, and the prices at Stripe from which they are made.

use std::collections::BTreeMap;

use axum::extract::State;
use ledger::Ledger;
use ledger::id;
use ledger::outcome::Kind;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::counting::LicenseKind;
use usher_api::http::counts::CountsBody;
use usher_api::http::extract::{InPath, Json, Object, Query};
use usher_api::http::id::{Id, PlanId, ProductId};
use usher_api::http::page::Page;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Resource, given};
use usher_api::http::text::{Handle, Name};
use usher_licenses::catalogue::archive::is_archived;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::catalogue::plan_lookup::{named, plan_of_request};
use usher_licenses::catalogue::plan_meters::{self, PlanMeter};
use usher_licenses::catalogue::seat_kind::SeatKind;
use usher_licenses::catalogue::trial_key;
use usher_node::documents::{self, Transaction};
use utoipa::{IntoParams, ToSchema};

use super::order::is_for_guests;
use super::owner::can_upgrade;
use super::prices::{checked_price, map_price, require_sellable};
use super::settings::within;
use super::state::BillingApi;
use super::top_ups::{self, NewTopUpPrice};
use crate::offer::{Mapping, Offer, OfferKind, SEATS_MAX, Upgrade};
use crate::one_time::top_up::{TopUpOffer, TopUpPrice};
use crate::price::Price;
use crate::queue::Task;
use crate::settings::Settings;
use crate::terms::is_sellable;

const PRICES_MAX: usize = 10;
const FEATURES_MAX: usize = 20;
const DAYS_MAX: u32 = 365;
const UPDATES_DAYS_MAX: u32 = 3_650;

/// The conditions on which a plan is sold.
#[derive(Serialize, ToSchema)]
#[schema(as = Offer)]
#[allow(clippy::struct_excessive_bools, reason = "the members are independent")]
pub(crate) struct OfferView {
    plan_id: PlanId,
    plan_code: String,
    plan_name: String,
    product_id: ProductId,
    product_code: String,
    product_name: String,
    kind: OfferKind,
    prices: Vec<Price>,
    seat: SeatKind,
    /// The kind of license that the offer sells.
    license_kind: LicenseKind,
    /// The amounts of the plan's units.
    units: CountsBody,
    /// The plan's meters by name. Missing if there are none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    meters: BTreeMap<String, PlanMeter>,
    /// The top-ups that the plan's licenses can buy. Missing if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    top_ups: Vec<TopUpPrice>,
    /// How long the product can be tried without an account; `null` if it has no such trial.
    trial_seconds: Option<u64>,
    /// The seats of a free or trial license, or the seats that a one-time price buys (one pack).
    seats: u32,
    seats_min: u32,
    seats_max: u32,
    trial_days: Option<u32>,
    days_until_due: Option<u32>,
    description: Option<String>,
    features: Vec<String>,
    position: u16,
    /// The days of updates that a one-time purchase or a renewal buys; `null` if updates never end.
    updates_days: Option<u32>,
    /// The prices of a renewal of updates, for each pack of `seats` seats.
    renewal_prices: Vec<Price>,
    /// The prices of upgrades from other plans to this plan, for each pack that the owner has.
    upgrades: Vec<UpgradePrice>,
    /// Whether a purchase needs `accept_terms`. Stripe's payment page asks for acceptance itself.
    requires_terms: bool,
    /// Whether the recurring prices are for the whole plan instead of each seat.
    whole_plan: bool,
    /// Whether the plan can be bought without an account. In test mode, only the vendor's staff can do so.
    for_guests: bool,
    /// Whether payments use Stripe's test mode, in which no money is charged.
    test_mode: bool,
    /// Whether the prices belong to Stripe's other mode, as after going live. The shop hides such an offer.
    other_mode: bool,
    /// Whether a purchase can have an `order_number`.
    takes_order_number: bool,
}

/// The price of an upgrade.
#[derive(Serialize, ToSchema)]
pub(crate) struct UpgradePrice {
    from_plan: PlanId,
    price: Price,
}

/// A one-time price for the owners of another plan.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewUpgradePrice {
    /// A plan of the same product and kind: its id, or PRODUCT:PLAN.
    from_plan: Handle,
    /// The id of the price at Stripe.
    price: Handle,
}

impl OfferView {
    pub(super) fn of(api: &Api, ledger: &Ledger, offer: Offer) -> Option<Self> {
        let (plan, offer) = (ledger.plan(offer.plan)?, offer.with_plan(ledger));
        let product = ledger.product(plan.product)?;
        let stripe = Settings::of(ledger);
        let units = ledger.unit_terms(plan.id).into_iter().flat_map(|terms| &terms.units);
        let plans = ledger.plans(None).filter(|other| other.product == product.id);
        let trials = plans.filter_map(|other| {
            let trial = ledger.activation_terms(other.id)?.trial?;
            let license = trial_key::license_of(api.lookup(), ledger, other.id)?;
            (!is_archived(ledger, other.id) && Status::of(ledger, license) == Status::Active)
                .then_some((other.created_at, trial))
        });
        Some(Self {
            test_mode: !offer.prices.is_empty() && stripe.api_key.is_some() && !stripe.live,
            other_mode: offer.is_of_other_mode(&stripe),
            takes_order_number: offer.kind == OfferKind::Invoice
                || (!offer.prices.is_empty() && !stripe.managed_payments),
            whole_plan: offer.prices.iter().any(|price| price.whole_plan),
            for_guests: is_for_guests(ledger, &offer),
            plan_id: Id(plan.id),
            plan_code: plan.code.to_string(),
            plan_name: plan.name.to_string(),
            product_id: Id(product.id),
            product_code: product.code.to_string(),
            product_name: product.name.to_string(),
            kind: offer.kind,
            prices: offer.prices,
            seat: SeatKind::of(ledger, plan.id),
            license_kind: LicenseKind::of(ledger, plan.id),
            units: CountsBody(units.map(|(name, unit)| (name.clone(), unit.amount)).collect()),
            meters: plan_meters::shown(&ledger.plan_settings(plan.id).meters),
            top_ups: TopUpOffer::of(ledger, plan.id).map_or_else(Vec::new, |stored| stored.value.prices),
            trial_seconds: trials
                .max_by_key(|(created_at, _)| *created_at)
                .map(|(_, trial)| trial.secs_ceil()),
            seats: plan.terms.seats,
            seats_min: offer.seats_min,
            seats_max: offer.seats_max,
            trial_days: offer.trial_days,
            days_until_due: offer.days_until_due,
            description: offer.description,
            features: offer.features,
            position: offer.position,
            updates_days: offer.updates_days,
            renewal_prices: offer.renewal_prices,
            upgrades: (offer.upgrades.into_iter())
                .map(|Upgrade { from, price }| UpgradePrice {
                    from_plan: Id(from),
                    price,
                })
                .collect(),
            requires_terms: !matches!(offer.kind, OfferKind::Subscription | OfferKind::OneTime) && stripe.require_terms,
        })
    }

    /// Returns the sort key: the offer's position, then its lowest price for one seat and year.
    fn place(&self) -> (u16, Option<i64>, String) {
        let price = self.prices.iter().map(|price| price.yearly(1)).min();
        (self.position, price, self.plan_code.clone())
    }
}

fn shown(api: &Api, plan: id::PlanId) -> Result<Resource<OfferView>, ApiError> {
    let view = api
        .cluster()
        .ledger(|ledger| OfferView::of(api, ledger, Offer::of(ledger, plan)));
    view.map(Resource::plain).ok_or_else(|| not_found(Kind::Plan))
}

#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct OfferQuery {
    /// Only offers of the product with this code.
    product: Option<Handle>,
}

/// List what is for sale, by position and then by price. Needs no credentials.
#[utoipa::path(
    get, path = "/offers", tag = "billing", params(OfferQuery),
    responses((status = 200, description = "All offers.", body = Page<OfferView>)),
)]
pub(crate) async fn list_offers(
    State(api): State<BillingApi>,
    Query(query): Query<OfferQuery>,
) -> Resource<Page<OfferView>> {
    let offers = api.cluster().ledger(documents::all::<Offer>);
    let is_current = |ledger: &Ledger, plan| is_sellable(ledger, plan) && !is_archived(ledger, plan);
    let mut items: Vec<_> = offers
        .filter(|offer| api.cluster().ledger(|ledger| is_current(ledger, offer.value.plan)))
        .filter_map(|offer| api.cluster().ledger(|ledger| OfferView::of(&api, ledger, offer.value)))
        .filter(|offer| query.product.as_deref().is_none_or(|code| code == offer.product_code))
        .collect();
    items.sort_by_cached_key(OfferView::place);
    Resource::plain(Page::whole(items))
}

/// Returns the warning for the cluster's status if an offer cannot be bought, because its prices are of the other mode.
pub fn offer_warning(ledger: &Ledger) -> Option<String> {
    let (settings, mut offers) = (Settings::of(ledger), documents::all::<Offer>(ledger));
    let offer = offers.find(|it| it.value.is_of_other_mode(&settings) && !is_archived(ledger, it.value.plan));
    let top_ups = || documents::all::<TopUpOffer>(ledger).find(|it| it.value.live != settings.live);
    let (what, plan) = match offer {
        Some(offer) => ("", offer.value.plan),
        None => ("A top-up of ", top_ups()?.value.plan),
    };
    let plan = ledger.plan(plan)?;
    Some(format!(
        "{what}{} {} cannot be bought, because its prices do not exist in Stripe's {} mode. Create them again on the \
         product's page.",
        ledger.product(plan.product)?.name,
        plan.name,
        settings.mode(),
    ))
}

/// Get the offer of a plan.
#[utoipa::path(
    get, path = "/plans/{id}/offer", tag = "billing",
    params(("id" = String, Path, description = "The plan's id, or PRODUCT:PLAN.")),
    responses((status = 200, description = "The offer.", body = OfferView)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "CONFLICT", "ALREADY_EXISTS", "REQUEST_ID_REUSED", "REQUEST_TOO_LATE",
        "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn get_offer(
    State(api): State<BillingApi>,
    _: Caller,
    InPath(text): InPath,
) -> Result<Resource<OfferView>, ApiError> {
    shown(&api, named(&api, &text).await?)
}

/// How a plan is to be sold.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewOffer {
    kind: OfferKind,
    /// For `subscription` and `invoice`: the ids of 1 to 10 recurring prices at Stripe. For `one_time`: the ids of
    /// one-time prices, each of which buys the plan's seats.
    #[serde(default)]
    #[schema(max_items = 10)]
    prices: Vec<Handle>,
    /// For `subscription` and `invoice`: whether each price buys the whole plan, with its seats and units, instead of one seat.
    #[serde(default)]
    whole_plan: bool,
    /// For `one_time`: the days of updates that a purchase or a renewal buys, 1 to 3,650, if the plan has no `updates_days`. By
    /// default, updates never end.
    #[schema(minimum = 1, maximum = 3_650)]
    updates_days: Option<u32>,
    /// With `updates_days`: the ids of up to 10 one-time prices for a renewal, each for the seats of the plan.
    #[serde(default)]
    #[schema(max_items = 10)]
    renewal_prices: Vec<Handle>,
    /// For `one_time`: up to 10 prices of upgrades to this plan, each for a pack of the earlier plan.
    #[serde(default)]
    #[schema(max_items = 10)]
    upgrades: Vec<NewUpgradePrice>,
    /// For any kind: up to 10 top-ups that the plan's licenses can buy. If this is left out, they stay as they are.
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = Vec<NewTopUpPrice>, max_items = 10)]
    top_ups: Option<Vec<Object<NewTopUpPrice>>>,
    /// For `trial`: 1 to 365; default 14.
    #[schema(minimum = 1, maximum = 365)]
    trial_days: Option<u32>,
    /// For `invoice`: 1 to 365; default 30.
    #[schema(minimum = 1, maximum = 365)]
    days_until_due: Option<u32>,
    /// The fewest seats that can be bought; default 1.
    #[schema(minimum = 1, maximum = 999_999)]
    seats_min: Option<u32>,
    /// The most seats that can be bought; default 1,000, for `invoice` 10, and at least `seats_min`.
    #[schema(minimum = 1, maximum = 999_999)]
    seats_max: Option<u32>,
    /// A sentence for buyers.
    description: Option<Name>,
    /// Up to 20 lines that say what the plan includes.
    #[serde(default)]
    #[schema(max_items = 20)]
    features: Vec<Name>,
    /// The offer's position in lists, lowest first; default 0. Offers with the same position are ordered by price.
    #[schema(maximum = 65_535)]
    position: Option<u16>,
}

impl NewOffer {
    /// Validates the request, and returns the offer without its prices.
    fn checked(&self, plan: id::PlanId, days_of_plan: Option<u32>) -> Result<Offer, ApiError> {
        let is_paid = matches!(
            self.kind,
            OfferKind::Subscription | OfferKind::Invoice | OfferKind::OneTime
        );
        if is_paid == self.prices.is_empty() || self.prices.len() > PRICES_MAX {
            let problem = format!(
                "expected 1 to {PRICES_MAX} for the kinds subscription, invoice and one_time, and none for others"
            );
            return Err(ApiError::field("prices", problem));
        }
        if self.whole_plan && !matches!(self.kind, OfferKind::Subscription | OfferKind::Invoice) {
            return Err(ApiError::field(
                "whole_plan",
                "only for the kinds subscription and invoice; leave it out",
            ));
        }
        let has_updates = self.kind == OfferKind::OneTime && self.updates_days.or(days_of_plan).is_some();
        if self.renewal_prices.len() > if has_updates { PRICES_MAX } else { 0 } {
            let problem = format!("expected at most {PRICES_MAX} for the kind one_time, and none without updates_days");
            return Err(ApiError::field("renewal_prices", problem));
        }
        if self.upgrades.len() > if self.kind == OfferKind::OneTime { PRICES_MAX } else { 0 } {
            let problem = format!("expected at most {PRICES_MAX} for the kind one_time, and none for others");
            return Err(ApiError::field("upgrades", problem));
        }
        if self.features.len() > FEATURES_MAX {
            return Err(ApiError::field("features", format!("expected at most {FEATURES_MAX}")));
        }
        let days = |field, kind, given: Option<u32>, default| match given {
            _ if self.kind == kind => within(field, given.unwrap_or(default), 1, DAYS_MAX).map(Some),
            Some(_) => Err(ApiError::field(field, "does not apply to this kind; leave it out")),
            None => Ok(None),
        };
        let seats_min = within("seats_min", self.seats_min.unwrap_or(1), 1, SEATS_MAX)?;
        let seats_max = match self.kind {
            OfferKind::Invoice => Offer::SEATS_ON_CREDIT_DEFAULT,
            _ => Offer::SEATS_MAX_DEFAULT,
        };
        Ok(Offer {
            plan,
            kind: self.kind,
            prices: Vec::new(),
            trial_days: days("trial_days", OfferKind::Trial, self.trial_days, 14)?,
            days_until_due: days("days_until_due", OfferKind::Invoice, self.days_until_due, 30)?,
            seats_min,
            seats_max: within(
                "seats_max",
                self.seats_max.unwrap_or(seats_max.max(seats_min)),
                seats_min,
                SEATS_MAX,
            )?,
            description: self.description.as_deref().map(str::to_owned),
            features: self.features.iter().map(|feature| feature.to_string()).collect(),
            position: self.position.unwrap_or_default(),
            updates_days: self.checked_updates(days_of_plan)?,
            renewal_prices: Vec::new(),
            upgrades: Vec::new(),
            live: None,
        })
    }

    fn checked_updates(&self, of_plan: Option<u32>) -> Result<Option<u32>, ApiError> {
        match (self.updates_days, of_plan) {
            (Some(days), Some(own)) if days != own => Err(ApiError::field(
                "updates_days",
                format!("the plan has {own} days of updates; leave this out, or change the plan"),
            )),
            (Some(_), Some(_)) | (None, _) => Ok(None),
            (Some(days), None) if self.kind == OfferKind::OneTime => {
                within("updates_days", days, 1, UPDATES_DAYS_MAX).map(Some)
            }
            (Some(_), None) => Err(ApiError::field(
                "updates_days",
                "does not apply to this kind; leave it out",
            )),
        }
    }
}

/// Replace the offer of a plan. Existing subscriptions keep their prices and their licenses.
#[utoipa::path(
    put, path = "/plans/{id}/offer", tag = "billing", request_body = NewOffer,
    params(("id" = String, Path, description = "The plan's id, or PRODUCT:PLAN.")),
    responses((status = 200, description = "The offer.", body = OfferView)),
    extensions(("x-errors" = json!([
        "LICENSE_NOT_FOUND", "NOT_FOUND", "ALREADY_EXISTS", "STRIPE_UNAVAILABLE", "STRIPE_REFUSED",
    ]))),
)]
pub(crate) async fn set_offer(
    State(api): State<BillingApi>,
    caller: Caller,
    InPath(text): InPath,
    request: Json<NewOffer>,
) -> Result<Resource<OfferView>, ApiError> {
    let plan = named(&api, &text).await?;
    let days = api.cluster().ledger(|ledger| ledger.plan_settings(plan).updates_days);
    let (mut offer, whole_plan) = (request.value.checked(plan, days)?, request.value.whole_plan);
    let is_once = offer.kind == OfferKind::OneTime;
    if offer.kind != OfferKind::NotForSale {
        require_sellable(&api, "kind", plan)?;
    }
    let NewOffer {
        prices, renewal_prices, ..
    } = &request.value;
    let mut transaction = Transaction::default();
    for (at, id) in prices.iter().chain(renewal_prices).enumerate() {
        let renewal = at.checked_sub(prices.len());
        let field = renewal.map_or_else(|| format!("prices[{at}]"), |at| format!("renewal_prices[{at}]"));
        if offer.all_prices().any(|price| *price.id == **id) {
            return Err(ApiError::field(field, "given twice; send it once"));
        }
        let price = checked_price(&api, &caller, &field, id, is_once).await?;
        if whole_plan && price.tiers.is_some() {
            return Err(ApiError::field(
                field,
                "this price depends on the number of seats; an offer for the whole plan needs a fixed price",
            ));
        }
        map_price(&api, &mut transaction, &field, id, &Mapping { plan, whole_plan })?;
        let price = Price { whole_plan, ..price };
        match renewal {
            Some(_) => offer.renewal_prices.push(price),
            None => offer.prices.push(price),
        }
    }
    if !transaction.is_empty() {
        // The new prices may have subscriptions already.
        api.billing().queue(&mut transaction, Task::compare(false));
    }
    for (at, upgrade) in request.value.upgrades.iter().enumerate() {
        let from = api.cluster().ledger(|ledger| {
            let from = plan_of_request(ledger, &upgrade.from_plan).ok();
            from.filter(|from| can_upgrade(ledger, *from, plan))
        });
        let problem = "expected another plan of the same product and kind";
        let from = from.ok_or_else(|| ApiError::field(format!("upgrades[{at}].from_plan"), problem))?;
        let field = format!("upgrades[{at}].price");
        if offer
            .upgrade_prices(from)
            .iter()
            .any(|price| *price.id == *upgrade.price)
        {
            return Err(ApiError::field(field, "given twice; send it once"));
        }
        let price = checked_price(&api, &caller, &field, &upgrade.price, true).await?;
        offer.upgrades.push(Upgrade { from, price });
    }
    if let Some(wanted) = &request.value.top_ups {
        top_ups::replace(&api, &caller, &offer, wanted, &mut transaction).await?;
    }
    api.cluster().ledger(|ledger| {
        offer.live = (!offer.prices.is_empty()).then(|| Settings::of(ledger).live);
        offer.store(ledger, &mut transaction);
    });
    transaction.audit("set_offer", Some(&plan.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    shown(&api, plan)
}

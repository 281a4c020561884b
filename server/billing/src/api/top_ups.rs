//! The top-ups of an offer, and which of them a license can buy.

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::{LicenseId, PlanId};
use ledger::meter::AMOUNT_MAX;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::Object;
use usher_api::http::meter::{Amount, MeterName};
use usher_api::http::problem::ApiError;
use usher_api::http::text::Handle;
use usher_node::documents::Transaction;
use utoipa::ToSchema;

use super::connection::conflict;
use super::order::chosen_price;
use super::prices::checked_price;
use super::purchase_body::NewPurchase;
use super::settings::within;
use super::state::BillingApi;
use crate::offer::Offer;
use crate::one_time::order::TopUpContent;
use crate::one_time::top_up::{TopUpOffer, TopUpPrice, has_effect};
use crate::price::Price;
use crate::record::{LicenseSource, Record, Sale};
use crate::settings::Settings;
use crate::wanted::State;

/// The most top-ups of one plan.
const OFFERED_MAX: usize = 10;

/// The most top-ups in one order.
const QUANTITY_MAX: u32 = 100;

/// What a top-up contains.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewTopUpContent {
    meter: MeterName,
    amount: Amount,
}

impl NewTopUpContent {
    pub(super) fn checked(&self, api: &Api, plan: PlanId, field: &str) -> Result<TopUpContent, ApiError> {
        let (meter, Amount(amount)) = (self.meter.0.clone(), self.amount);
        let allowance = (api.cluster()).ledger(|ledger| ledger.plan_settings(plan).meters.get(&meter)?.allowance);
        if allowance.is_none() {
            let problem = format!("expected a limited meter of the plan, which {meter} is not");
            return Err(ApiError::field(format!("{field}.meter"), problem));
        }
        let most = AMOUNT_MAX / u64::from(QUANTITY_MAX);
        if !(1..=most).contains(&amount) {
            return Err(ApiError::field(
                format!("{field}.amount"),
                format!("expected 1 to {most}"),
            ));
        }
        Ok(TopUpContent { meter, amount })
    }
}

/// A top-up to sell.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewTopUpPrice {
    #[schema(value_type = NewTopUpContent)]
    top_up: Object<NewTopUpContent>,
    /// The id of a one-time price at Stripe.
    price: Handle,
}

/// Adds the writes that replace the top-ups of an offer.
pub(super) async fn replace(
    api: &BillingApi,
    caller: &Caller,
    offer: &Offer,
    wanted: &[Object<NewTopUpPrice>],
    transaction: &mut Transaction,
) -> Result<(), ApiError> {
    if wanted.len() > OFFERED_MAX {
        return Err(ApiError::field("top_ups", format!("expected at most {OFFERED_MAX}")));
    }
    let (plan, mut prices) = (offer.plan, Vec::<TopUpPrice>::new());
    for (at, Object(new)) in wanted.iter().enumerate() {
        let top_up = new.top_up.0.checked(api, plan, &format!("top_ups[{at}].top_up"))?;
        let field = format!("top_ups[{at}].price");
        let earlier = prices.iter().map(|it| &it.price);
        if earlier.chain(offer.all_prices()).any(|price| *price.id == *new.price) {
            return Err(ApiError::field(field, "given twice; send it once"));
        }
        let price = checked_price(api, caller, &field, &new.price, true).await?;
        prices.push(TopUpPrice { top_up, price });
    }
    let (old, live) = (api.cluster()).ledger(|ledger| (TopUpOffer::of(ledger, plan), Settings::of(ledger).live));
    if !prices.is_empty() {
        let new = TopUpOffer { plan, prices, live };
        transaction.put(Offer::id(plan), old.map(|old| old.revision), &new);
    } else if let Some(old) = old {
        transaction.delete(&old);
    }
    Ok(())
}

/// Returns the top-ups that can be bought for a license now.
pub(super) fn for_sale(ledger: &Ledger, id: LicenseId) -> Vec<TopUpPrice> {
    let is_trial = || {
        let is_trial = |source| source == LicenseSource::Trial && ledger.fallen_back(id).is_none();
        Sale::of(ledger, id).is_some_and(|sale| is_trial(sale.value.source()))
            || Record::of_license(ledger, id).is_some_and(|record| record.standing.state == State::Trial)
    };
    let working = ledger.license(id).filter(|license| {
        license.status == LicenseStatus::Active && license.expires_at.is_none_or(|end| end > ledger.at())
    });
    let offer = working.and_then(|license| TopUpOffer::of(ledger, license.plan));
    let offer =
        offer.filter(|it| it.value.live == Settings::of(ledger).live && !ledger.is_redeemable(id) && !is_trial());
    let prices = offer.into_iter().flat_map(|offer| offer.value.prices);
    prices.filter(|it| has_effect(ledger, id, &it.top_up.meter)).collect()
}

/// Whether a top-up of this meter can be bought for a license now.
pub fn sells_top_ups(ledger: &Ledger, id: LicenseId, meter: &str) -> bool {
    for_sale(ledger, id).iter().any(|it| *it.top_up.meter == *meter)
}

/// Validates an order of top-ups. Returns what they contain together, and their number.
pub(super) fn ordered(
    ledger: &Ledger,
    license: LicenseId,
    request: &NewPurchase,
) -> Result<(TopUpContent, u32), ApiError> {
    let offered = for_sale(ledger, license);
    if offered.is_empty() {
        return Err(conflict(
            "No top-up is for sale for this license. It must be working, have a limited meter, and be neither a trial \
             nor at a site. Ask the vendor.",
        ));
    }
    let mut top_up = chosen_price(&offered, request.price.as_deref())?.top_up.clone();
    let quantity = within("quantity", request.quantity.unwrap_or(1), 1, QUANTITY_MAX)?;
    top_up.amount *= u64::from(quantity);
    Ok((top_up, quantity))
}

impl AsRef<Price> for TopUpPrice {
    fn as_ref(&self) -> &Price {
        &self.price
    }
}

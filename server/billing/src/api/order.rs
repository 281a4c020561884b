//! The checks that all orders share, with or without an account.

use std::ops::RangeInclusive;

use ledger::Ledger;
use ledger::id::PlanId;
use usher_api::http::problem::ApiError;
use usher_licenses::catalogue::archive::is_archived;
use usher_notices::mail::can_send;

use super::settings::within;
use crate::offer::{Offer, OfferKind};
use crate::price::Price;
use crate::stripe::client::Form;
use crate::terms::is_sellable;

/// Whether an offer can be bought without an account. That needs mail, or the buyer could never open the portal.
pub(super) fn is_for_guests(ledger: &Ledger, offer: &Offer) -> bool {
    matches!(offer.kind, OfferKind::OneTime | OfferKind::Subscription)
        && is_sellable(ledger, offer.plan)
        && !is_archived(ledger, offer.plan)
        && can_send(ledger)
}

/// Returns the price that a request names, or else the only offered price.
pub(super) fn chosen_price<'a, T: AsRef<Price>>(offered: &'a [T], named: Option<&str>) -> Result<&'a T, ApiError> {
    let price = match (named, offered) {
        (Some(id), _) => offered.iter().find(|price| price.as_ref().id == id),
        (None, [only]) => Some(only),
        (None, _) => None,
    };
    price.ok_or_else(|| ApiError::field("price", "expected the id of one of this offer's prices"))
}

/// Returns the quantity for a recurring price: the validated number of seats, or 1 if the price buys the whole plan.
pub(super) fn quantity(
    price: &Price,
    seats: Option<u32>,
    default: u32,
    allowed: RangeInclusive<u32>,
) -> Result<u32, ApiError> {
    match seats {
        _ if !price.whole_plan => within("seats", seats.unwrap_or(default), *allowed.start(), *allowed.end()),
        None => Ok(1),
        Some(_) => Err(ApiError::field("seats", "this price buys the whole plan; leave it out")),
    }
}

/// Adds the buyer's order number to the invoice settings with the name `invoice`.
pub(super) fn with_order_number(form: Form, invoice: &str, number: Option<&str>) -> Form {
    form.maybe(
        &format!("{invoice}[custom_fields][0][name]"),
        number.map(|_| "Order number"),
    )
    .maybe(&format!("{invoice}[custom_fields][0][value]"), number)
}

/// Builds the query string that reopens the shop's page with the buyer's choices filled in.
pub(super) fn choice(ledger: &Ledger, plan: PlanId, price: &Price, seats: Option<u32>, code: Option<&str>) -> Form {
    let codes = ledger
        .plan(plan)
        .and_then(|plan| Some((&ledger.product(plan.product)?.code, &plan.code)));
    let (product, plan) = codes.unzip();
    Form::default()
        .maybe("product", product)
        .maybe("plan", plan)
        .maybe("seats", seats)
        .with("interval", price.period())
        .with("currency", &price.currency)
        .maybe("code", code)
}

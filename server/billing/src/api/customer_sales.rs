//! All that a customer has paid, in test mode and in live mode.

use std::collections::BTreeSet;

use ledger::id::CustomerId;
use serde_json::{Value, json};
use usher_api::Api;
use usher_api::http::document::matching;
use usher_api::http::sort_key::SortKey;

use super::payments::{PaymentField, PaymentView};
use super::subscriptions::{RecordField, Subscription};
use crate::one_time::payment::Payment;
use crate::record::Record;
use crate::settings::Settings;

pub(super) async fn paid_by(api: &Api, customers: &BTreeSet<CustomerId>) -> (Vec<Payment>, Vec<Record>) {
    let (mut payments, mut records) = (Vec::new(), Vec::new());
    for key in customers.iter().map(|id| Some(SortKey::customer(*id))) {
        payments.extend(matching::<Payment>(api, &[(PaymentField::Customer, key)], None).await);
        records.extend(matching::<Record>(api, &[(RecordField::Customer, key)], None).await);
    }
    (payments, records)
}

/// Returns the one-time payments and the subscriptions of `customers`, as the API shows them.
pub async fn sales_of(api: &Api, customers: &BTreeSet<CustomerId>) -> (Vec<Value>, Vec<Value>) {
    let (payments, records) = paid_by(api, customers).await;
    let payment = |payment| json!(api.cluster().ledger(|ledger| PaymentView::of(ledger, payment)));
    let record = |record| json!(api.cluster().ledger(|ledger| Subscription::of(ledger, record)));
    (
        payments.into_iter().map(payment).collect(),
        records.into_iter().map(record).collect(),
    )
}

/// Returns the ids of the subscriptions of `customers` that have not ended. Subscriptions of the other Stripe mode
/// (test or live) are left out, because usher cannot cancel them.
pub async fn running_subscriptions(api: &Api, customers: &BTreeSet<CustomerId>) -> Vec<String> {
    let (live, (_, records)) = (api.cluster().ledger(Settings::of).live, paid_by(api, customers).await);
    let running = records
        .into_iter()
        .filter(|record| record.live == live && !record.is_final());
    running.map(|record| record.id).collect()
}

//! Keys that are sold elsewhere: a [`batch`] for a reseller, and the [`sale`] that another shop states. Their licenses
//! are ordinary ones, for which owners can buy more here. `usher_people` has the redemption of a batch's key.

mod batch;
mod batch_api;
pub(crate) mod lost_redemption;
pub mod sale;
mod sale_api;
pub(crate) mod step;
mod top_up_api;

use usher_api::auth::access::Vendor::{Auditor, Operator};
use usher_api::auth::access::staff;
use usher_api::routes::{Routes, routes};

use crate::api::state::BillingApi;

#[rustfmt::skip]
pub fn routes() -> Routes<BillingApi> {
    Routes::default()
        .protected(routes!(batch_api::list_batches), staff(Auditor))
        .protected(routes!(batch_api::create_batch), staff(Operator))
        .protected(routes!(batch_api::get_batch), staff(Auditor))
        .protected(routes!(batch_api::get_batch_keys), staff(Operator))
        .protected(routes!(batch_api::suspend_batch), staff(Operator))
        .protected(routes!(batch_api::reinstate_batch), staff(Operator))
        .protected(routes!(sale_api::state_sale), staff(Operator).shops())
        .protected(routes!(top_up_api::state_top_up), staff(Operator).shops())
}

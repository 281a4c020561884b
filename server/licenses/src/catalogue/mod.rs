//! Products, plans and customers.

pub mod activation;
pub mod archive;
pub mod customers;
pub(crate) mod entitlement_edits;
pub mod entitlements;
pub mod license_status;
pub mod opened;
mod plan_change;
pub(crate) mod plan_conflicts;
pub mod plan_fields;
pub mod plan_lookup;
pub mod plan_meters;
pub mod plan_terms;
pub mod plan_units;
pub mod plans;
pub mod products;
pub mod seat_kind;
pub mod trial_key;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Operator};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::Page;
use usher_api::routes::{Routes, routes};

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(products::list_products), staff(Auditor))
        .protected(routes!(products::create_product), staff(Operator))
        .protected(routes!(products::get_product), staff(Auditor))
        .protected(routes!(products::change_product), staff(Operator))
        .protected(routes!(plans::list_plans), staff(Auditor))
        .protected(routes!(plans::create_plan), staff(Operator))
        .protected(routes!(plans::get_plan), staff(Auditor))
        .protected(routes!(plans::change_plan), staff(Operator))
        .protected(routes!(customers::list_customers), staff(Auditor).members(Page))
        .protected(routes!(customers::create_customer), staff(Operator))
        .protected(routes!(customers::get_customer), staff(Auditor).members(Page))
        .protected(routes!(customers::change_customer), staff(Operator))
}

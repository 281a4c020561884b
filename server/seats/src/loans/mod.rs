//! Loans: seats that machines without a network hold until a date.

mod borrow;
mod end;
mod list;
pub(crate) mod own;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Operator};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::{Change, Page};
use usher_api::auth::cost::PublicCost;
use usher_api::routes::{Routes, routes};

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(list::list_loans), staff(Auditor).members(Page))
        .protected(routes!(borrow::borrow_seat), staff(Operator).admins(Change))
        .public(routes!(end::return_seat), PublicCost::OwnRow)
        .protected(routes!(end::write_off_seat), staff(Operator))
}

//! The calls for meters. Applications and the vendor's backend spend; staff and customers read and change.
//!
//! Reading order: `spender` finds the seat that spends, `holds` has the calls of applications, `backend` those with an
//! API token, and `license` and `changes` those for people. `sdk/spec/meters.md` has the client's side.

mod backend;
mod changes;
mod hold_secret;
mod holds;
mod license;
mod preview;
mod spender;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Operator, Support};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::{List, Page};
use usher_api::auth::cost::PublicCost;
use usher_api::routes::{Routes, routes};
use usher_seats::direct;

/// Answers a report without the router.
pub const DIRECT_REPORT: direct::Report = |direct, request| direct.call(direct::REPORT, holds::report_use, request);

pub fn routes() -> Routes<Api> {
    Routes::default()
        .public(routes!(holds::open_hold), PublicCost::License)
        .public(routes!(holds::report_use), PublicCost::OwnRow)
        .public(routes!(holds::read_balance), PublicCost::Lookup)
        .protected(routes!(backend::open_backend_hold), staff(Operator).backends())
        .protected(routes!(backend::spend), staff(Operator).backends())
        .protected(routes!(license::list_meters), staff(Auditor).members(Page))
        .protected(routes!(license::list_top_ups), staff(Auditor).members(Page))
        .protected(routes!(license::list_holds), staff(Auditor).admins(List))
        .protected(routes!(changes::set_allowance), staff(Operator))
        .protected(routes!(changes::add_top_up), staff(Operator))
        .protected(routes!(changes::remove_top_up), staff(Operator))
        .protected(routes!(changes::lower_use), staff(Operator))
        .protected(routes!(preview::preview_meter_change), staff(Operator))
        .protected(routes!(changes::release_hold), staff(Support))
}

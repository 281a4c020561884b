//! How the users of a license share it: its units, its queue and its rules.

mod admission;
pub mod facts;
mod free;
mod import;
mod levels;
mod names;
pub mod options;
mod preview;
mod queue;
pub mod removed_users;
mod rule_test;
mod rules;
mod rules_body;
pub mod status;
pub(crate) mod units;
mod warnings;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Operator, Support};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::{Change, LargeChange, List, Page};
use usher_api::auth::cost::PublicCost;
use usher_api::routes::{Routes, routes};

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(units::get_units), staff(Auditor).members(Page))
        .protected(routes!(units::set_own_units), staff(Operator))
        .protected(routes!(units::add_units), staff(Operator))
        .protected(routes!(units::end_addition), staff(Operator))
        .protected(routes!(queue::get_queue), staff(Auditor).admins(Page))
        .protected(routes!(queue::end_ticket), staff(Support).admins(Change))
        .protected(routes!(import::translate_options), staff(Operator).admins(LargeChange))
        .protected(routes!(rules::get_rules), staff(Auditor).admins(Page))
        .protected(routes!(rules::set_rules), staff(Operator).admins(LargeChange))
        .protected(routes!(removed_users::change_removed_users), staff(Operator))
        .protected(routes!(preview::preview_rules), staff(Operator).admins(List))
        .protected(routes!(rule_test::test_rules), staff(Support).admins(Change))
        .protected(routes!(free::get_free_token), staff(Support).admins(Change))
        .public(routes!(free::count_free), PublicCost::Lookup)
}

//! Licenses: the right to a number of seats of a plan until a date.

pub mod activation_ends;
pub mod assignments;
pub mod census;
pub(crate) mod change;
pub mod columns;
pub mod conversions;
pub mod dates;
mod end_sessions;
pub(crate) mod extend;
pub(crate) mod ghosts;
pub mod list;
pub(crate) mod move_license;
pub(crate) mod new_period;
mod origins;
pub mod pools;
pub mod recorded_hosts;
mod replaced_keys;
pub(crate) mod rotate_key;
pub mod site_meters;
pub mod statistics;
pub(crate) mod status;
pub(crate) mod temporary;
mod time_zone;
pub(crate) mod undo;
pub mod unused;
pub(crate) mod version_5;
pub mod view;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Operator, Owner, Support};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::{Change, Page};
use usher_api::routes::{Routes, routes};

#[rustfmt::skip]
pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(list::list_licenses), staff(Auditor).members(Page))
        .protected(routes!(list::create_license), staff(Operator))
        .protected(routes!(list::get_license), staff(Auditor).members(Page))
        .protected(routes!(change::change_license), staff(Operator))
        .protected(routes!(status::suspend_license), staff(Operator))
        .protected(routes!(status::reinstate_license), staff(Operator))
        .protected(routes!(status::revoke_license), staff(Operator))
        .protected(routes!(extend::extend_license), staff(Operator))
        .protected(routes!(new_period::begin_new_period), staff(Operator))
        .protected(routes!(undo::undo_license_change), staff(Operator))
        .protected(routes!(move_license::move_license), staff(Operator))
        .protected(routes!(time_zone::get_time_zone), staff(Auditor).members(Page).without_quorum())
        .protected(routes!(time_zone::set_time_zone), staff(Owner))
        .protected(routes!(rotate_key::rotate_license_key), staff(Support).admins(Change))
        .protected(routes!(end_sessions::end_license_sessions), staff(Support))
        .protected(routes!(temporary::set_extra_seats), staff(Operator))
        .protected(routes!(temporary::end_extra_seats), staff(Operator))
        .protected(routes!(temporary::end_previous_key), staff(Support).admins(Change))
        .protected(routes!(assignments::list_assignments), staff(Auditor).members(Page))
        .protected(routes!(assignments::unassign_seat), staff(Operator).admins(Change))
        .protected(routes!(ghosts::list_ghosts), staff(Auditor).members(Page))
}

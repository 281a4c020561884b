//! Nodes, join tokens, upgrades, backups, branding and root keys.

pub(crate) mod about;
pub(crate) mod backups;
pub(crate) mod branding;
pub mod clock;
mod endless;
pub(crate) mod ends;
mod former_names;
mod image;
pub(crate) mod join_tokens;
pub(crate) mod limits;
mod logo;
mod nodes;
pub(crate) mod notices;
mod overdue_loans;
pub(crate) mod problems;
mod product_file;
mod public_certificates;
mod quota_warnings;
pub(crate) mod root_keys;
pub(crate) mod service_levels;
pub(crate) mod signers;
mod status;
pub(crate) mod upgrade;

use usher_api::Api;
use usher_api::auth::access::Vendor::{Auditor, Owner};
use usher_api::auth::access::staff;
use usher_api::auth::cost::Cost::Page;
use usher_api::auth::cost::PublicCost;
use usher_api::routes::{Routes, routes};

#[rustfmt::skip]
pub(crate) fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(status::get_cluster), staff(Auditor).without_quorum())
        .protected(routes!(nodes::transfer_lead), staff(Owner))
        .protected(routes!(nodes::get_node), staff(Auditor).without_quorum())
        .protected(routes!(nodes::remove_node), staff(Owner))
        .protected(routes!(nodes::can_stop_node), staff(Auditor).without_quorum())
        .protected(routes!(clock::confirm_clock), staff(Owner))
        .protected(routes!(public_certificates::retry_certificates), staff(Owner))
        .protected(routes!(upgrade::get_upgrade), staff(Auditor).without_quorum())
        .protected(routes!(upgrade::finish_upgrade), staff(Owner))
        .protected(routes!(backups::get_backups), staff(Auditor).without_quorum())
        .protected(routes!(backups::create_backup), staff(Owner))
        .protected(routes!(service_levels::get_service_levels), staff(Auditor).without_quorum())
        .protected(routes!(endless::get_endless_certificate), staff(Auditor))
        .protected(routes!(endless::install_endless_certificate), staff(Owner))
        .protected(routes!(limits::get_limits), staff(Auditor))
        .protected(routes!(join_tokens::list_join_tokens), staff(Auditor))
        .protected(routes!(join_tokens::create_join_token), staff(Owner))
        .public(routes!(branding::get_branding), PublicCost::Lookup)
        .protected(routes!(branding::set_branding), staff(Owner))
        .public(routes!(logo::get_logo), PublicCost::Lookup)
        .protected(routes!(logo::set_logo), staff(Owner))
        .protected(routes!(logo::remove_logo), staff(Owner))
        .protected(routes!(former_names::forget_former_name), staff(Owner))
        .protected(routes!(root_keys::get_root_keys), staff(Auditor).members(Page))
        .protected(routes!(root_keys::add_root_keys), staff(Owner))
        .protected(routes!(root_keys::remove_root_key), staff(Owner))
        .protected(routes!(product_file::get_product_file), staff(Auditor))
}

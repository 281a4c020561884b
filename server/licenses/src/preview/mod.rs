//! What a change would do. A preview builds the command of the real call, and applies it to a copy of the ledger.
//!
//! Reading order: [`license`], [`losses`], `continues`, `change`, `plan`.

mod change;
mod continues;
pub mod license;
pub mod losses;
mod plan;
mod plan_effects;

use usher_api::Api;
use usher_api::auth::access::Vendor::Operator;
use usher_api::auth::access::staff;
use usher_api::routes::{Routes, routes};

pub fn routes() -> Routes<Api> {
    Routes::default()
        .protected(routes!(change::preview_license_change), staff(Operator))
        .protected(routes!(plan::preview_plan_change), staff(Operator))
}

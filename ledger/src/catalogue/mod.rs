//! What a vendor sells, and to whom: products, plans, customers and licenses, with their dates and keys.

mod types {
    pub(super) mod branding;
    pub(super) mod commands;
    pub(super) mod dates;
    pub(super) mod entitlements;
    pub(super) mod lapsed;
    pub(super) mod older;
    pub(super) mod rows;
    pub(super) mod seat_limit;
    pub(super) mod settings;
    pub(super) mod temporary;
    pub(super) mod terms;
    pub(super) mod token_limits;
}

pub(crate) mod state {
    pub(crate) mod settings;
    pub(crate) mod tables;
    pub(crate) mod temporary;
}

pub(crate) mod rules {
    pub(crate) mod branding;
    pub(crate) mod customer;
    pub(crate) mod dates;
    pub(crate) mod lapsed;
    pub(crate) mod license;
    pub(crate) mod plan;
    pub(crate) mod product;
    pub(crate) mod read;
    pub(crate) mod temporary;
    pub(crate) mod usable;
    mod version_5;
}

pub(crate) mod invariants {
    pub(crate) mod dates;
    pub(crate) mod temporary;
}

pub use types::branding::{Branding, SetBranding};
pub use types::commands::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, UpdateCustomer, UpdateLicense, UpdatePlan, UpdateProduct,
};
pub use types::dates::{Dates, FirstUse, Term};
pub use types::lapsed::Lapsed;
pub use types::older::{LicenseDates, PlanExtras, PlanUnits, SetLicense, SetPlan, SetPlanUnits};
pub use types::rows::{
    Customer, Entitlement, Entitlements, HolderPolicy, License, LicenseStatus, Move, OfflineMode, Plan, PlanTerms,
    Product,
};
pub use types::seat_limit::SeatLimit;
pub use types::settings::{
    LicenseSetting, LicenseSettings, PlanSetting, PlanSettings, PutLicense, PutPlan, SettingsOfLicense, SettingsOfPlan,
};
pub use types::temporary::{ExtraSeats, KEY_REPLACED, OldKey, PreviousKey, ReplaceKey};
pub use types::terms::FALLS_BACK_WITHIN;
pub use types::token_limits::TokenLimits;

pub(crate) use types::entitlements::{json_bytes, merge};
pub(crate) use types::terms::ResolvedLicense;

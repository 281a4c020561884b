//! The commands and rows for the settings of plans and licenses in cluster version 3. Do not add anything here.

use serde::{Deserialize, Serialize};

use crate::activation::ActivationTerms;
use crate::catalogue::{CreateLicense, CreatePlan, Dates, UpdateLicense, UpdatePlan};
use crate::id::{LicenseId, PlanId};
use crate::sharing::UnitTerms;
use crate::time::At;
use crate::write::Write;

/// Create or change a plan, together with the kind of its seats.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPlan {
    pub plan: Write<CreatePlan, UpdatePlan>,
    /// `None` for floating seats.
    pub activation: Option<ActivationTerms>,
}

/// Create or change a plan with floating seats, together with its units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPlanUnits {
    pub plan: Write<CreatePlan, UpdatePlan>,
    pub units: UnitTerms,
}

/// Create or change a license, together with its dates.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetLicense {
    pub license: Write<CreateLicense, UpdateLicense>,
    pub dates: Dates,
}

/// A plan's settings other than its terms. A floating plan outside a site has no such row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanExtras {
    pub plan: PlanId,
    /// `None` if its seats are floating.
    pub activation: Option<ActivationTerms>,
    /// At a site, the end of updates that the grant sets for all pools.
    pub updates_until: Option<At>,
}

/// The row of a plan with units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanUnits {
    pub plan: PlanId,
    pub terms: UnitTerms,
}

/// The row of a license whose dates are not the default.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenseDates {
    pub license: LicenseId,
    pub dates: Dates,
}

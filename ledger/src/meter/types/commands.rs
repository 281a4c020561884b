//! Commands for meters.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{ActivationNo, HoldId, LicenseId, SessionNo, TopUpId};
use crate::meter::OwnAllowance;
use crate::time::At;

/// The seat of the application that spends.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Spender {
    Session(SessionNo),
    Activation(ActivationNo),
}

/// Open a hold. It holds nothing, so one whose answer is lost does no harm.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenHold {
    pub license: LicenseId,
    pub spender: Spender,
    pub meter: Arc<str>,
    /// The hash of the hold's secret id.
    pub hold: HoldId,
    /// Whether the client's earlier hold was lost in a restore. The client then reports that hold's total again.
    pub repairs: bool,
}

/// Book a hold's running total, and set its ceiling.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub hold: HoldId,
    /// A report whose number is not higher than the last one changes nothing.
    pub sequence: u64,
    pub total: u64,
    /// The running total of costs beyond twice their reservation.
    pub not_counted: u64,
    /// The least ceiling that the client needs. It gets all of it or a refusal.
    pub ceiling: u64,
    /// How much more the client would like to hold.
    pub ahead: u64,
    /// Whether the client wants the meter's offline amount.
    pub offline: bool,
    pub end: Option<HoldEnd>,
}

/// How a client ends its hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum HoldEnd {
    /// What is held is released.
    Close,
    /// What is held is charged, because the client may have lost the record of spending it.
    Abandon,
}

/// Count an amount without a hold, or refuse it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Spend {
    pub license: LicenseId,
    pub spender: Spender,
    pub meter: Arc<str>,
    pub amount: u64,
}

/// Change one meter of a license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeMeter {
    pub license: LicenseId,
    pub meter: Arc<str>,
    pub change: MeterChange,
}

/// What staff or a payment changes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum MeterChange {
    /// Set the license's own allowance; `None` restores the plan's.
    Allowance(Option<OwnAllowance>),
    /// Add a top-up. The same reference and amount again change nothing.
    TopUp {
        amount: u64,
        reference: Arc<str>,
        until: Option<At>,
    },
    /// Remove what is free of a top-up. What is held of it stays good.
    RemoveTopUp(TopUpId),
    /// Lower the use of the open period.
    Lower { by: u64, reason: Arc<str> },
    /// End a hold without charging it.
    ReleaseHold(HoldId),
}

impl MeterChange {
    /// The permanent name in the audit log.
    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Allowance(_) => "set_allowance",
            Self::TopUp { .. } => "add_top_up",
            Self::RemoveTopUp(_) => "remove_top_up",
            Self::Lower { .. } => "lower_use",
            Self::ReleaseHold(_) => "release_hold",
        }
    }
}

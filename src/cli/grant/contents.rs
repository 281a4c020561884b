//! The contents of a request, grant or usage file. The API document does not describe this JSON, because no operation
//! returns it: `usher_sites::view::inspect` makes it on this machine.

use serde::Deserialize;

use crate::client::api::{RequestedAt, SiteGrant, UsageSummary};

#[derive(Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(super) enum Contents {
    Grant {
        grant: SiteGrant,
    },
    Request {
        #[serde(flatten)]
        sender: Sender,
        request: RequestedAt,
        periods: Vec<MeterPeriod>,
    },
    Usage {
        #[serde(flatten)]
        sender: Sender,
        usage: UsageSummary,
        hours: Vec<Hour>,
        unit_days: Vec<UnitDay>,
        activation_days: Vec<ActivationDay>,
        periods: Vec<MeterPeriod>,
    },
}

/// The site that signed a request or a usage report.
#[derive(Deserialize)]
pub(super) struct Sender {
    pub(super) site: String,
    pub(super) public_key: String,
    /// The serial number of the grant that the site has installed.
    pub(super) serial: Option<u64>,
}

/// The use of a license's seats in one hour.
#[derive(Deserialize)]
pub(super) struct Hour {
    pub(super) license: String,
    #[serde(rename = "hour")]
    pub(super) start: String,
    pub(super) peak: Option<u64>,
    pub(super) sessions: Option<u64>,
    pub(super) refused: Option<u64>,
}

/// The use of one unit of a license on one day.
#[derive(Deserialize)]
pub(super) struct UnitDay {
    pub(super) license: String,
    pub(super) unit: String,
    pub(super) day: String,
    pub(super) peak: Option<u64>,
    pub(super) seconds: Option<u64>,
    pub(super) refused: Option<u64>,
}

/// The activations of a license on one day.
#[derive(Deserialize)]
pub(super) struct ActivationDay {
    pub(super) license: String,
    pub(super) day: String,
    pub(super) activated: Option<u64>,
    pub(super) deactivated: Option<u64>,
    pub(super) in_use: Option<u64>,
}

/// The use of a meter in one period.
#[derive(Deserialize)]
pub(super) struct MeterPeriod {
    pub(super) license: String,
    pub(super) meter: String,
    pub(super) started_at: String,
    /// `None` for the open period.
    pub(super) ended_at: Option<String>,
    pub(super) used: Option<u64>,
    pub(super) from_top_ups: Option<u64>,
    pub(super) overage: Option<u64>,
}

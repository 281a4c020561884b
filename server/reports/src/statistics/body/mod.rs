//! The statistics as the API shows them, one file each.

mod chargeback;
mod curve;
mod forecast;
mod heat;
mod idle;
mod peaks;
mod site_chargeback;
mod units;
mod versions;
mod waiting;
mod what_if;

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::time::At;
use serde::Serialize;
use usher_analytics::DAY_MS;
use usher_analytics::history::History;
use usher_api::http::gap::Gap;
use usher_api::http::id::{self, Id};
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use crate::sites::purchases::Others;

pub(super) use chargeback::{Chargeback, ChargebackBy};
pub(super) use curve::Curve;
pub(super) use forecast::ForecastBody;
pub(super) use heat::HeatMap;
pub(super) use idle::Idle;
pub(super) use peaks::Peaks;
pub use site_chargeback::with_meters;
pub(super) use site_chargeback::{ChargedPool, SiteChargeback};
pub(super) use units::UnitUsage;
pub(super) use versions::Versions;
pub(super) use waiting::WaitingTimes;
pub(super) use what_if::{HoldIs, WhatIf};

/// The fields that all statistics have.
#[derive(Debug, Clone, Serialize, ToSchema)]
pub(crate) struct AboutFigure {
    pub(super) license: id::LicenseId,
    /// `true` if the license is granted to a site; omitted otherwise. The period is then limited to what the site has
    /// reported, and is empty without a report. A site never reports waits, names or the effect of more seats.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_site: Option<bool>,
    #[serde(flatten)]
    purchases: SitePurchases,
    /// The start of the period. It is not before the start of the license or of the retained history.
    from: Timestamp,
    /// The end of the period, exclusive.
    to: Timestamp,
    /// Whether this node has the complete history of the requested period.
    complete: bool,
    /// The times whose history a restore has lost. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
    /// The start of the retained history; earlier history was deleted. `null` if nothing was deleted.
    kept_from: Option<Timestamp>,
    /// When personal data was erased, if the statistics lack sessions because of that. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    erased_at: Option<Timestamp>,
    /// Refused acquires that were counted but not recorded, because the license had used its budget of recorded refusals.
    /// The number covers the period's whole hours. The other fields do not include these acquires.
    refusals_counted: u64,
}

/// A site combines all licenses of one plan, and reports their usage under one of them. These fields name the other
/// licenses.
#[derive(Debug, Clone, Default, Serialize, ToSchema)]
pub(crate) struct SitePurchases {
    /// The other license that has the site's newest report. Missing if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    reported_under: Option<id::LicenseId>,
    /// The other licenses whose use these statistics include. Their amounts are added to the capacity. Omitted
    /// if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    together_with: Vec<id::LicenseId>,
}

impl SitePurchases {
    pub(super) fn of(ledger: &Ledger, license: LicenseId) -> Self {
        let others = Others::of(ledger, license);
        Self {
            reported_under: others.reported_under.map(Id),
            together_with: others.included().map(Id).collect(),
        }
    }
}

impl AboutFigure {
    /// The columns for tables.
    pub(super) const COLUMNS: [&str; 3] = ["from", "to", "complete"];

    /// Returns the values for `COLUMNS` as text.
    pub(super) fn cells(&self) -> [String; 3] {
        [self.from.to_string(), self.to.to_string(), self.complete.to_string()]
    }

    pub(super) fn of(ledger: &Ledger, license: LicenseId, history: &History, refusals_counted: u64) -> Self {
        Self {
            at_site: ledger.is_at_site(license).then_some(true),
            purchases: SitePurchases::of(ledger, license),
            refusals_counted,
            license: Id(license),
            from: Timestamp(history.period.from),
            to: Timestamp(history.period.to),
            complete: history.complete && history.gaps.is_empty(),
            gaps: history.gaps.iter().map(|gap| Gap::new(gap.from, gap.to)).collect(),
            kept_from: history.kept_from.map(Timestamp),
            erased_at: history.erased_at.map(Timestamp),
        }
    }
}

/// Rounds a value to four decimal places.
fn rounded(value: f64) -> f64 {
    (value * 10_000.0).round() / 10_000.0
}

/// The date of a day, by its number since 1970.
pub fn date(day: u64) -> String {
    let mut date = Timestamp(At::from_ms(day * DAY_MS)).to_string();
    date.truncate("2026-11-22".len());
    date
}

fn text(value: f64) -> String {
    rounded(value).to_string()
}

fn or_none<T: ToString>(value: Option<T>) -> String {
    value.map_or_else(String::new, |value| value.to_string())
}

//! Request, grant and usage files as the API and `usher grant inspect` show them.

use std::collections::BTreeMap;

use anyhow::{Result, bail};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use trust::{
    Artefact, GrantClaims, GrantedAddition, GrantedLicense, LicenseUsage, ReportedCount, SiteState, UsageClaims,
    UsedHour,
};
use usher_api::http::gap::Gap;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::plan_fields::SeatSettings;
use usher_licenses::catalogue::plan_terms::PlanTermsView;
use usher_licenses::catalogue::plan_units::PlanUnits;
use usher_licenses::catalogue::seat_kind::ActivationSettings;
use usher_node::signer::point;
use usher_reports::sites::hours::start_of;
use usher_reports::statistics::date;
use utoipa::ToSchema;

use crate::terms::{plan_terms, settings};
use crate::units;

pub(crate) const UNKNOWN_FILE: &str = "it is not a request, grant or usage file, or it is incomplete";

/// What a vendor allows a site to hand out.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SiteGrant {
    /// The site's cluster id.
    site: String,
    /// The customer's name.
    customer: String,
    /// Increases with each grant for this site.
    serial: u32,
    issued_at: Timestamp,
    expires_at: Timestamp,
    /// The request that the grant answers.
    request: RequestedAt,
    licenses: Vec<LicenseInGrant>,
    /// The licenses that replace these on later dates, in order. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    later: Vec<LaterLicenses>,
}

/// All licenses that a site has from a date on.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LaterLicenses {
    starts_at: Timestamp,
    licenses: Vec<LicenseInGrant>,
}

/// The state of a site when it made a request.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RequestedAt {
    at: Timestamp,
    /// Increases with each restore and recovery.
    epoch: u16,
    /// The number of audit records.
    audit_size: u64,
    /// The root of the audit log's hash tree.
    audit_root: String,
}

/// A license in a grant. Its terms apply to all pools together.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LicenseInGrant {
    /// The vendor's id of the license.
    id: String,
    /// The codes of product and plan, such as `cad:pro`.
    plan: String,
    /// The display names of product and plan.
    name: String,
    expires_at: Timestamp,
    terms: PlanTermsView,
    #[serde(flatten)]
    settings: SeatSettings,
    #[serde(flatten)]
    units: PlanUnits,
    /// The settings of activations. Missing if the seats are floating.
    #[serde(skip_serializing_if = "Option::is_none")]
    activation: Option<ActivationSettings>,
    /// The end of updates: builds released later are refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    updates_until: Option<Timestamp>,
    /// Further seats and units, which end before the license. Missing if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    additions: Vec<AdditionInGrant>,
}

/// Further seats and units of a granted license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AdditionInGrant {
    until: Timestamp,
    seats: u32,
    units: BTreeMap<String, u32>,
}

/// The totals of a usage report.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub(crate) struct UsageSummary {
    from: Timestamp,
    to: Timestamp,
    licenses: Vec<TrueUp>,
    /// The times that the site has lost by a restore. Omitted if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
}

/// The totals of one license in a usage report.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub(crate) struct TrueUp {
    /// The vendor's id of the license.
    id: String,
    /// The granted seats, without overage. The value is from the hour with the most overuse or, if there was none, from
    /// the hour of the peak.
    seats: u32,
    /// The most seats in use at the same time.
    peak: u32,
    /// How far the peak exceeded the seats.
    seats_over: u32,
    /// The number of hours whose peak exceeded the seats.
    hours_over: usize,
    /// The number of sessions that began.
    sessions: u64,
    /// The number of refused acquires.
    refused: u64,
    /// The most of each unit that was in use at the same time. Missing if the report has none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(required = false)]
    unit_peaks: BTreeMap<String, u32>,
    /// The use of each meter from the site's start until the report was made, whatever its period. Missing if the grant
    /// has no meters.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(required = false)]
    meter_totals: BTreeMap<String, u64>,
}

impl SiteGrant {
    pub(crate) fn of(claims: &GrantClaims) -> Self {
        let addition = |addition: &GrantedAddition| AdditionInGrant {
            until: Timestamp(point(addition.expires_at)),
            seats: addition.seats,
            units: addition.units.clone(),
        };
        let license = |license: &GrantedLicense| LicenseInGrant {
            id: license.id.to_string(),
            plan: format!("{}:{}", license.product, license.plan),
            name: format!("{} {}", license.product_name, license.plan_name),
            expires_at: Timestamp(point(license.expires_at)),
            terms: PlanTermsView::of(&plan_terms(license)),
            settings: SeatSettings::of(&settings(license)),
            units: license
                .units
                .as_ref()
                .map_or_default(|claims| PlanUnits::of(&units::from_claims(claims))),
            activation: settings(license).activation.as_ref().map(ActivationSettings::of),
            updates_until: license.updates_until.map(|until| Timestamp(point(until))),
            additions: license.additions.iter().map(addition).collect(),
        };
        Self {
            site: claims.cluster.to_string(),
            customer: claims.customer.clone(),
            serial: claims.serial,
            issued_at: Timestamp(point(claims.issued_at)),
            expires_at: Timestamp(point(claims.expires_at)),
            request: RequestedAt::of(claims.seen),
            licenses: claims.licenses.iter().map(license).collect(),
            later: (claims.later.iter())
                .map(|part| LaterLicenses {
                    starts_at: Timestamp(At::from_ms(part.from_ms)),
                    licenses: part.licenses.iter().map(license).collect(),
                })
                .collect(),
        }
    }
}

impl RequestedAt {
    pub(crate) fn of(state: SiteState) -> Self {
        Self {
            at: Timestamp(point(state.at)),
            epoch: state.epoch,
            audit_size: state.size,
            audit_root: state.root.to_string(),
        }
    }
}

impl UsageSummary {
    pub(crate) fn of(claims: &UsageClaims) -> Self {
        let totals = |usage: &LicenseUsage| {
            let LicenseUsage { id, hours, days, .. } = usage;
            let seats_in = |hour: &UsedHour| usage.seats_in(hour);
            let over = |hour: &trust::UsedHour| hour.peak.saturating_sub(seats_in(hour));
            let units = days.iter().flat_map(|days| &days.units);
            let unit_peaks =
                units.filter_map(|(name, days)| Some((name.clone(), days.iter().map(|it| it.peak).max()?)));
            let peak = hours.iter().map(|hour| hour.peak).max().unwrap_or(0);
            TrueUp {
                id: id.to_string(),
                seats: hours
                    .iter()
                    .max_by_key(|it| (over(it), it.peak))
                    .map_or(usage.seats, seats_in),
                peak,
                seats_over: hours.iter().map(over).max().unwrap_or(0),
                hours_over: hours.iter().filter(|hour| over(hour) > 0).count(),
                sessions: hours.iter().map(|hour| u64::from(hour.sessions)).sum(),
                refused: hours.iter().map(|hour| u64::from(hour.refused)).sum(),
                unit_peaks: unit_peaks.collect(),
                meter_totals: usage.meters.clone(),
            }
        };
        Self {
            from: Timestamp(point(claims.from)),
            to: Timestamp(point(claims.to)),
            licenses: claims.licenses.iter().map(totals).collect(),
            gaps: claims
                .gaps
                .iter()
                .map(|[from, to]| Gap::new(point(*from), point(*to)))
                .collect(),
        }
    }

    /// Keeps each meter's total of the `last` imported report where it is higher. Returns a warning for each total that
    /// this report lowers or lacks.
    pub(crate) fn keep_higher_totals(&mut self, last: &Self) -> Vec<String> {
        let mut warnings = Vec::new();
        for old in &last.licenses {
            for (name, before) in &old.meter_totals {
                let new = self.licenses.iter_mut().find(|it| it.id == old.id);
                let why = match new.map(|it| it.meter_totals.entry(name.clone()).or_default()) {
                    Some(after) if *after < *before => format!(
                        "and this one has {}. This report is older, or the site was restored or has lost the meter. The \
                         higher total is kept",
                        std::mem::replace(after, *before)
                    ),
                    None if *before > 0 => String::from(
                        "and this one lacks that license. If another one has taken over its pools, that one's total \
                         includes it. Otherwise this is its final total",
                    ),
                    _ => continue,
                };
                warnings.push(format!(
                    "The last imported report had {before} {name} for {}, {why}.",
                    old.id
                ));
            }
        }
        warnings
    }

    /// The totals for the site's record. Thousands of units would not fit there, and the statistics of the licenses have
    /// them anyway.
    pub(crate) fn for_record(mut self) -> Self {
        for license in &mut self.licenses {
            license.unit_peaks.clear();
        }
        self
    }
}

/// The contents of a request, grant or usage file. The signatures of a grant are not checked, because that needs the root.
pub fn inspect(file: &str) -> Result<Value> {
    let file = crate::file_text(file);
    Ok(match trust::site_file_kind(&file) {
        Some(Artefact::Grant) => {
            json!({"kind": "grant", "grant": SiteGrant::of(&trust::read_grant_unverified(&file)?)})
        }
        Some(Artefact::Request) => {
            let (key, claims) = trust::verify_request(&file)?;
            json!({
                "kind": "request", "site": claims.cluster, "public_key": key.to_string(), "serial": claims.serial,
                "request": RequestedAt::of(claims.state), "continues": claims.continues, "periods": periods(&claims.counts),
            })
        }
        Some(Artefact::Usage) => {
            let (key, claims) = trust::verify_usage(&file)?;
            let hours = claims
                .licenses
                .iter()
                .flat_map(|license| license.hours.iter().map(|used| hour(license, used)));
            json!({
                "kind": "usage", "site": claims.cluster, "public_key": key.to_string(), "serial": claims.serial,
                "usage": UsageSummary::of(&claims), "hours": hours.collect::<Vec<_>>(), "periods": periods(&claims.counts),
                "unit_days": claims.licenses.iter().flat_map(unit_days).collect::<Vec<_>>(),
                "activation_days": claims.licenses.iter().flat_map(activation_days).collect::<Vec<_>>(),
            })
        }
        _ => bail!(UNKNOWN_FILE),
    })
}

/// The periods of all meters in a request or report.
fn periods(counts: &[ReportedCount]) -> Vec<Value> {
    let mut rows = Vec::new();
    for meter in counts {
        let closed = meter.closed.iter().map(|it| (&it.count, true));
        rows.extend(closed.chain([(&meter.open, false)]).map(|(it, is_closed)| {
            json!({
                "license": meter.id, "meter": meter.meter, "started_at": Timestamp(At::from_ms(it.from_ms)),
                "ended_at": is_closed.then(|| Timestamp(At::from_ms(it.until_ms))),
                "used": it.used, "from_top_ups": it.from_top_ups, "overage": it.overage,
            })
        }));
    }
    rows
}

fn hour(license: &LicenseUsage, used: &UsedHour) -> Value {
    json!({
        "license": license.id, "hour": Timestamp(start_of(used)),
        "peak": used.peak, "sessions": used.sessions, "refused": used.refused, "seats": license.seats_in(used),
    })
}

fn unit_days(license: &LicenseUsage) -> impl Iterator<Item = Value> {
    let units = license.days.iter().flat_map(|days| &days.units);
    units
        .flat_map(|(name, days)| days.iter().map(move |it| (name, it)))
        .map(|(name, it)| {
            json!({
                "license": license.id, "unit": name, "day": date(it.day.into()),
                "peak": it.peak, "seconds": it.seconds, "refused": it.refused,
            })
        })
}

fn activation_days(license: &LicenseUsage) -> impl Iterator<Item = Value> {
    license.days.iter().flat_map(|days| &days.activations).map(|it| {
        json!({
            "license": license.id, "day": date(it.day.into()),
            "activated": it.activated, "deactivated": it.deactivated, "in_use": it.in_use,
        })
    })
}

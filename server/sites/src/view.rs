//! The three files as the API and `usher grant inspect` show them.

use anyhow::{Result, bail};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use trust::{Artefact, GrantClaims, GrantedLicense, LicenseUsage, SiteState, UsageClaims, UsedHour};
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::plan_terms::Terms;
use usher_licenses::catalogue::plan_units::PlanUnits;
use usher_node::signer::point;
use usher_reports::sites::hours::start_of;
use utoipa::ToSchema;

use crate::terms::{plan_terms, settings};
use crate::units;
use usher_licenses::catalogue::seat_kind::ActivationSettings;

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
    /// The request that it answers.
    request: RequestedAt,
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
    /// The root of their hash tree.
    audit_root: String,
}

/// A license in a grant. Its terms apply to all pools together.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LicenseInGrant {
    /// The vendor's id of the license.
    id: String,
    /// The codes of product and plan, such as `cad:pro`.
    plan: String,
    /// Their display names.
    name: String,
    expires_at: Timestamp,
    terms: Terms,
    /// Whether an application that has released its seat may start again without a connection.
    offline_start: bool,
    #[serde(flatten)]
    units: PlanUnits,
    /// The settings of activations. Missing if the seats are floating.
    #[serde(skip_serializing_if = "Option::is_none")]
    activation: Option<ActivationSettings>,
    /// Builds that were released later are refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    updates_until: Option<Timestamp>,
}

/// The totals of a usage report.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub(crate) struct UsageSummary {
    from: Timestamp,
    to: Timestamp,
    licenses: Vec<TrueUp>,
}

/// The totals of one license in a usage report.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
pub(crate) struct TrueUp {
    /// The vendor's id of the license.
    id: String,
    /// The granted seats, without overage.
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
}

impl SiteGrant {
    pub(crate) fn of(claims: &GrantClaims) -> Self {
        let license = |license: &GrantedLicense| LicenseInGrant {
            id: license.id.to_string(),
            plan: format!("{}:{}", license.product, license.plan),
            name: format!("{} {}", license.product_name, license.plan_name),
            expires_at: Timestamp(point(license.expires_at)),
            terms: Terms::of(&plan_terms(license)),
            offline_start: license.offline_start,
            units: license
                .units
                .as_ref()
                .map(|claims| PlanUnits::of(&units::from_claims(claims)))
                .unwrap_or_default(),
            activation: settings(license).activation.as_ref().map(ActivationSettings::of),
            updates_until: license.updates_until.map(|until| Timestamp(point(until))),
        };
        Self {
            site: claims.cluster.to_string(),
            customer: claims.customer.clone(),
            serial: claims.serial,
            issued_at: Timestamp(point(claims.issued_at)),
            expires_at: Timestamp(point(claims.expires_at)),
            request: RequestedAt::of(claims.seen),
            licenses: claims.licenses.iter().map(license).collect(),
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
        let totals = |LicenseUsage { id, seats, hours }: &LicenseUsage| {
            let peak = hours.iter().map(|hour| hour.peak).max().unwrap_or(0);
            TrueUp {
                id: id.to_string(),
                seats: *seats,
                peak,
                seats_over: peak.saturating_sub(*seats),
                hours_over: hours.iter().filter(|hour| hour.peak > *seats).count(),
                sessions: hours.iter().map(|hour| u64::from(hour.sessions)).sum(),
                refused: hours.iter().map(|hour| u64::from(hour.refused)).sum(),
            }
        };
        Self {
            from: Timestamp(point(claims.from)),
            to: Timestamp(point(claims.to)),
            licenses: claims.licenses.iter().map(totals).collect(),
        }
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
                "request": RequestedAt::of(claims.state), "continues": claims.continues,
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
                "usage": UsageSummary::of(&claims), "hours": hours.collect::<Vec<_>>(),
            })
        }
        _ => bail!(UNKNOWN_FILE),
    })
}

fn hour(license: &LicenseUsage, used: &UsedHour) -> Value {
    json!({
        "license": license.id, "hour": Timestamp(start_of(used)),
        "peak": used.peak, "sessions": used.sessions, "refused": used.refused,
    })
}

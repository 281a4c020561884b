//! The closed periods of meters, for vendors who invoice afterwards. Retention and erasure keep their audit records.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::audit::{AuditEvent, Topic};
use ledger::id::{LicenseId, PlanId};
use ledger::meter::{Balance, MeterEvent};
use serde::{Deserialize, Serialize};
use storage::checkpoint::Order;
use usher_api::Api;
use usher_api::auth::access::Vendor::Auditor;
use usher_api::auth::access::staff;
use usher_api::auth::caller::Caller;
use usher_api::auth::cost::Cost::List;
use usher_api::http::extract::Query;
use usher_api::http::id::{self, Id};
use usher_api::http::meter::MeterName;
use usher_api::http::page::{Limit, Page, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{Handle, digits};
use usher_api::http::time::{Timestamp, end};
use usher_api::routes::{Routes, routes};
use utoipa::{IntoParams, ToSchema};

use crate::history::scan::decode;
use crate::seen::seen_licenses;

/// One call reads at most this many parts of the log, each with this many records.
const PARTS_MAX: usize = 40;
const RECORDS_AT_ONCE: usize = 256;

pub fn routes() -> Routes<Api> {
    Routes::default().protected(routes!(list_meter_periods), staff(Auditor).members(List))
}

/// What a license has used of a meter in a period that has ended. The figures and the plan never change. The
/// customer is the one that has the license now.
#[derive(Serialize, ToSchema)]
struct ClosedPeriod {
    license: id::LicenseId,
    customer: id::CustomerId,
    customer_name: String,
    customer_reference: Option<String>,
    /// The product's code.
    product: String,
    /// The code of the plan with which the period ended.
    plan: String,
    meter: String,
    started_at: Timestamp,
    ended_at: Timestamp,
    /// The allowance when the period was closed; `null` if it was unlimited.
    allowance: Option<u64>,
    used: u64,
    /// The part of `used` that top-ups have paid.
    from_top_ups: u64,
    /// The part of `used` that is overage.
    overage: u64,
    /// The part of `used` that was held and never settled. It is never overage.
    charged: u64,
    /// Costs beyond twice their reservation. They are not a part of `used`.
    not_counted: u64,
}

impl ClosedPeriod {
    fn of(ledger: &Ledger, license: LicenseId, plan: PlanId, balance: &Balance) -> Option<Self> {
        let (customer, plan) = (ledger.customer(ledger.license(license)?.customer)?, ledger.plan(plan)?);
        Some(Self {
            license: Id(license),
            customer: Id(customer.id),
            customer_name: customer.name.to_string(),
            customer_reference: customer.reference.as_deref().map(str::to_owned),
            product: ledger.product(plan.product)?.code.to_string(),
            plan: plan.code.to_string(),
            meter: balance.meter.to_string(),
            started_at: Timestamp(balance.from),
            ended_at: Timestamp(balance.until?),
            allowance: balance.allowance,
            used: balance.used,
            from_top_ups: balance.of_top_ups,
            overage: balance.overage,
            charged: balance.charged,
            not_counted: balance.not_counted,
        })
    }
}

/// Filters for the list of closed periods.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
struct PeriodQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,19}$")]
    cursor: Option<String>,
    /// Only periods of this license.
    #[param(value_type = Option<id::LicenseId>)]
    license: Option<id::LicenseId>,
    /// Only periods of this customer's licenses: its id or reference.
    customer: Option<Handle>,
    /// Only periods of this meter.
    meter: Option<MeterName>,
    /// Only periods that ended at or after this time.
    #[param(value_type = Option<Timestamp>)]
    from: Option<Timestamp>,
    /// Only periods that ended before this time.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    to: Option<Timestamp>,
}

impl PeriodQuery {
    fn wants(&self, balance: &Balance) -> bool {
        let end = balance.until.map(Timestamp);
        self.meter.as_ref().is_none_or(|name| name.0 == balance.meter)
            && self.from <= end
            && (self.to.is_none() || end < self.to)
    }
}

/// List the closed periods of meters, latest first. Periods without use are left out. With a selective filter, a page
/// can be short and still have a `next_cursor`.
#[utoipa::path(
    get, path = "/meter-periods", tag = "meters", params(PeriodQuery),
    responses((status = 200, description = "A page of closed periods.", body = Page<ClosedPeriod>)),
)]
async fn list_meter_periods(
    State(api): State<Api>,
    caller: Caller,
    Query(query): Query<PeriodQuery>,
) -> Result<Answer<Page<ClosedPeriod>>, ApiError> {
    let mut before = read_cursor(query.cursor.as_deref(), digits)?.unwrap_or(i64::MAX.unsigned_abs());
    let seen = |ledger: &Ledger| seen_licenses(ledger, &caller, query.license, query.customer.as_ref());
    let topics = match api.cluster().ledger(seen) {
        Some(licenses) => licenses.into_iter().map(Topic::PeriodsOf).collect(),
        None => vec![Topic::Periods],
    };
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    // A period is recorded at its end or later.
    let start = match query.from {
        Some(Timestamp(at)) => file.audit_index_at(at).await.map_err(ApiError::internal)?,
        None => 0,
    };
    let mut page = Page::whole(Vec::new());
    'parts: for _ in 0..PARTS_MAX {
        let part = file.audit_about(topics.clone(), start..before, Order::NewestFirst, RECORDS_AT_ONCE);
        let part = part.await.map_err(ApiError::internal)?;
        for record in &part {
            if let AuditEvent::Meter {
                license,
                balance,
                event,
            } = decode(record)?.event
                && let MeterEvent::PeriodClosed { plan } = event
                && query.wants(&balance)
            {
                if page.items.len() == query.limit.get() {
                    break 'parts;
                }
                let period = |ledger: &Ledger| ClosedPeriod::of(ledger, license, plan, &balance);
                page.items.extend(api.cluster().ledger(period));
            }
            before = record.index;
        }
        if part.len() < RECORDS_AT_ONCE {
            return Ok(Answer(page));
        }
    }
    page.next_cursor = Some(before.to_string());
    Ok(Answer(page))
}

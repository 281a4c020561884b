//! The closed periods of meters, for vendors who invoice afterwards. Retention and erasure keep their audit records.

use std::time::Duration;

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::audit::{AuditEvent, Topic};
use ledger::command::{Command, Proposal};
use ledger::id::{CustomerId, LicenseId, Seq};
use ledger::meter::{Balance, ClosedWith};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use storage::checkpoint::Order;
use tokio::time::{Instant, sleep};
use usher_analytics::history::Period;
use usher_api::Api;
use usher_api::auth::access::Vendor::Auditor;
use usher_api::auth::access::staff;
use usher_api::auth::caller::Caller;
use usher_api::auth::cost::Cost::List;
use usher_api::http::code::Code;
use usher_api::http::extract::Query;
use usher_api::http::gap::{Gap, PeriodIdentity};
use usher_api::http::id::{self, Id};
use usher_api::http::meter::MeterName;
use usher_api::http::page::{Limit, Page, read_cursor};
use usher_api::http::problem::ApiError;
use usher_api::http::text::{Handle, digits};
use usher_api::http::time::{Timestamp, end};
use usher_api::routes::{Routes, routes};
use utoipa::{IntoParams, ToSchema};

use crate::history::license_history::whole;
use crate::history::scan::decode;
use crate::seen::seen_customer;

/// One call reads at most this many parts of the log, each with this many records.
const PARTS_MAX: usize = 40;
const RECORDS_AT_ONCE: usize = 256;

/// The older periods of a customer are looked up by license. With more licenses, reading all older periods is cheaper.
const LICENSES_MAX: usize = 200;

/// How long a call waits for the ticks that close the periods which have just ended.
const CLOSED_WITHIN: Duration = Duration::from_secs(8);

pub fn routes() -> Routes<Api> {
    Routes::default().protected(routes!(list_meter_periods), staff(Auditor).members(List))
}

/// What a license has used of a meter in a period that has ended. The figures, the customer and the plan never change.
#[derive(Serialize, ToSchema)]
struct ClosedPeriod {
    #[serde(flatten)]
    identity: PeriodIdentity,
    license: id::LicenseId,
    /// The customer that had the license when the period ended.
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
    /// The part of `used` that was held and never settled, or reported again after a restore. It is never overage.
    charged: u64,
    /// Costs beyond twice their reservation, and use that may belong to an earlier period. They are not a part of `used`.
    not_counted: u64,
}

impl ClosedPeriod {
    fn of(ledger: &Ledger, license: LicenseId, with: ClosedWith, balance: &Balance, by: Seq) -> Option<Self> {
        let (customer, plan) = (ledger.customer(with.customer)?, ledger.plan(with.plan)?);
        Some(Self {
            identity: PeriodIdentity::of(ledger, license, with, balance, by),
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

/// A page of closed periods.
#[derive(Serialize, ToSchema)]
#[schema(as = HistoryPageClosedPeriod)]
struct ClosedPeriods {
    #[serde(flatten)]
    page: Page<ClosedPeriod>,
    /// The times whose history a restore has lost. A period that lies within one is missing. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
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
    /// Only periods that ended with this customer: its id or reference.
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

/// Whose periods a call lists.
struct Selection {
    /// `None` for all customers.
    customer: Option<CustomerId>,
    topics: Vec<Topic>,
}

impl PeriodQuery {
    fn wants(&self, balance: &Balance) -> bool {
        let end = balance.until.map(Timestamp);
        self.meter.as_ref().is_none_or(|name| name.0 == balance.meter)
            && self.from <= end
            && (self.to.is_none() || end < self.to)
    }

    /// `None` if the caller may see nothing that matches.
    fn select(&self, ledger: &Ledger, caller: &Caller) -> Option<Selection> {
        let customer = seen_customer(ledger, caller, self.customer.as_ref())?;
        let topics = match (self.license, customer) {
            (Some(Id(license)), _) => vec![Topic::PeriodsOf(license)],
            (None, None) => vec![Topic::Periods, Topic::OlderPeriods],
            (None, Some(customer)) => {
                let licenses = ledger
                    .license_ids_of(customer)
                    .chain(ledger.former_licenses_of(customer));
                let mut topics: Vec<_> = licenses.take(LICENSES_MAX + 1).map(Topic::PeriodsOf).collect();
                if topics.len() > LICENSES_MAX {
                    topics = vec![Topic::OlderPeriods];
                }
                topics.push(Topic::PeriodsOfCustomer(customer));
                topics
            }
        };
        Some(Selection { customer, topics })
    }
}

/// Makes sure that this node has a record of every period that has ended.
async fn require_all_records(api: &Api) -> Result<(), ApiError> {
    let again = |detail| Err(ApiError::new(Code::Overloaded, detail).retry_after(Span::from_secs(5)));
    let missing = api.cluster().history().audit_missing();
    if missing > 0 && api.cluster().audit_missing().values().any(|other| *other < missing) {
        return again(
            "This node is still copying the audit log, so its list would lack periods. Try another node, or try again.",
        );
    }
    // Just after a start, the cluster clock still has the time of the last stop.
    if api
        .cluster()
        .ledger(|ledger| ledger.has_unclosed_period(At::from_ms(api.unix_ms())))
    {
        api.cluster().propose(Proposal::by_system(Command::Tick)).await?;
        api.cluster().barrier().await?;
    }
    let (now, end) = (api.cluster().ledger(Ledger::at), Instant::now() + CLOSED_WITHIN);
    while api.cluster().ledger(|ledger| ledger.has_unclosed_period(now)) {
        if Instant::now() >= end {
            return again("Many periods have just ended, and are still being closed. Try again in a minute.");
        }
        sleep(Duration::from_millis(20)).await;
    }
    Ok(())
}

/// List the closed periods of meters, latest first. The list has every period that has ended, except those without
/// use, and those that a site has not reported yet. With a selective filter, a page can be short and still have a `next_cursor`.
#[utoipa::path(
    get, path = "/meter-periods", tag = "meters", params(PeriodQuery),
    responses((status = 200, description = "A page of closed periods.", body = ClosedPeriods)),
)]
async fn list_meter_periods(
    State(api): State<Api>,
    caller: Caller,
    Query(query): Query<PeriodQuery>,
) -> Result<Answer<ClosedPeriods>, ApiError> {
    let mut before = read_cursor(query.cursor.as_deref(), digits)?.unwrap_or(i64::MAX.unsigned_abs());
    let mut page = Page::whole(Vec::new());
    let mut gaps = api.cluster().ledger(|ledger| Gap::within(ledger, query.from, query.to));
    let Some(Selection { customer, topics }) = api.cluster().ledger(|ledger| query.select(ledger, &caller)) else {
        return Ok(Answer(ClosedPeriods { page, gaps }));
    };
    require_all_records(&api).await?;
    let file = api.cluster().latest_history().await.map_err(ApiError::internal)?;
    // No node has these records any more.
    let asked = Period {
        from: query.from.map_or_default(|it| it.0),
        to: At::MAX,
    };
    if let (known, false) = whole(file, asked).await? {
        gaps.insert(0, Gap::new(asked.from, known.from));
    }
    // A period is recorded at its end or later.
    let start = match query.from {
        Some(Timestamp(at)) => file.audit_index_at(at).await.map_err(ApiError::internal)?,
        None => 0,
    };
    'parts: for _ in 0..PARTS_MAX {
        let part = file.audit_about(topics.clone(), start..before, Order::NewestFirst, RECORDS_AT_ONCE);
        let part = part.await.map_err(ApiError::internal)?;
        for record in &part {
            let leaf = decode(record)?;
            let period = |ledger: &Ledger| {
                let AuditEvent::Meter {
                    license,
                    balance,
                    event,
                } = &leaf.event
                else {
                    return None;
                };
                let with = ledger.closed_with(*license, balance, event)?;
                // The use of a redeemable license is its buyer's, and not the reseller's.
                let is_hidden = caller.customer().is_some() && ledger.is_redeemable(*license);
                (query.wants(balance) && customer.is_none_or(|it| it == with.customer) && !is_hidden)
                    .then(|| ClosedPeriod::of(ledger, *license, with, balance, leaf.seq))?
            };
            if let Some(period) = api.cluster().ledger(period) {
                if page.items.len() == query.limit.get() {
                    break 'parts;
                }
                page.items.push(period);
            }
            before = record.index;
        }
        if part.len() < RECORDS_AT_ONCE {
            return Ok(Answer(ClosedPeriods { page, gaps }));
        }
    }
    page.next_cursor = Some(before.to_string());
    Ok(Answer(ClosedPeriods { page, gaps }))
}

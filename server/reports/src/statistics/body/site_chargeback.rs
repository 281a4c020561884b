//! The use of all pools of a site in a month.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::time::At;
use serde::Serialize;
use usher_analytics::shared::chargeback::Account;
use usher_api::http::gap::Gap;
use usher_api::http::id::{self, Id};
use usher_api::http::time::Timestamp;
use usher_api::time_zone::Month;
use usher_licenses::licenses::pools;
use utoipa::ToSchema;

use super::AboutFigure;
use super::chargeback::{ChargebackBy, ChargebackRow, Columns};
use crate::statistics::report::Table;

/// The use of all pools of a site in a month.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SiteChargeback {
    /// The month, such as `2027-01`.
    month: String,
    /// The site's time zone, in which the month begins and ends.
    time_zone: String,
    /// The start of the month.
    from: Timestamp,
    /// The end of the month, exclusive. For the current month, it is the present.
    to: Timestamp,
    /// Whether this node has the complete history of every pool in the month.
    complete: bool,
    /// The times whose history a restore has lost. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    gaps: Vec<Gap>,
    by: ChargebackBy,
    items: Vec<PoolChargebackRow>,
    /// What each pool has used of the meters. That is not known by user, project or group. Omitted if there is no use.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    meters: Vec<PoolMeters>,
}

/// What one pool has used of the meters.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PoolMeters {
    #[serde(flatten)]
    pool: ChargedPool,
    /// The amounts by meter.
    used: BTreeMap<String, u64>,
}

/// The pool of a row.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
pub(crate) struct ChargedPool {
    /// The pool's current name.
    pool: String,
    /// The codes of product and plan, such as `cad:pro`.
    plan: String,
    license: id::LicenseId,
}

impl ChargedPool {
    pub(in crate::statistics) fn of(ledger: &Ledger, pool: &License) -> Self {
        Self {
            pool: pools::name(ledger, pool).to_owned(),
            plan: pools::plan_code(ledger, pool.plan),
            license: Id(pool.id),
        }
    }
}

/// The use of one pool by one user, project or group.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PoolChargebackRow {
    #[serde(flatten)]
    pool: ChargedPool,
    #[serde(flatten)]
    usage: ChargebackRow,
}

impl SiteChargeback {
    pub(in crate::statistics) fn new(month: Month, time_zone: &str, (from, to): (At, At), by: ChargebackBy) -> Self {
        Self {
            month: month.to_string(),
            time_zone: time_zone.to_owned(),
            from: Timestamp(from),
            to: Timestamp(to),
            complete: true,
            gaps: Vec::new(),
            by,
            items: Vec::new(),
            meters: Vec::new(),
        }
    }

    /// Adds the seats and units that the sessions and loans of a pool have used.
    pub(in crate::statistics) fn add_sessions(
        &mut self,
        pool: &ChargedPool,
        about: AboutFigure,
        accounts: BTreeMap<Option<Arc<str>>, Account>,
    ) {
        self.complete &= about.complete;
        self.gaps.extend(about.gaps);
        // The gap of a pool that was created during it begins later, so the widest one is kept.
        self.gaps.sort_unstable_by_key(|gap| (gap.to.0, gap.from.0));
        self.gaps.dedup_by_key(|gap| gap.to.0);
        let row = |usage| PoolChargebackRow {
            pool: pool.clone(),
            usage,
        };
        self.items.extend(ChargebackRow::all(accounts).into_iter().map(row));
    }

    /// Adds what a pool has used of the meters.
    pub(in crate::statistics) fn add_meters(&mut self, ledger: &Ledger, pool: ChargedPool, (from, to): (At, At)) {
        self.complete &= !ledger.lacks_use_since(pool.license.0, from);
        let used = ledger.use_of_pool(pool.license.0, from, to).into_iter();
        let used: BTreeMap<_, _> = used.map(|(name, used)| (name.to_string(), used)).collect();
        self.meters
            .extend((!used.is_empty()).then_some(PoolMeters { pool, used }));
    }

    /// The headings and the rows.
    fn table(&self) -> Vec<Vec<String>> {
        let columns = self.usage_columns();
        let front = |pool: &ChargedPool| [self.month.clone(), pool.pool.clone(), pool.plan.clone()];
        let period = [self.from.to_string(), self.to.to_string(), self.complete.to_string()];
        let headings = (Self::COLUMNS.iter().map(ToString::to_string))
            .chain(columns.headings())
            .chain(AboutFigure::COLUMNS.map(str::to_owned));
        let row = |PoolChargebackRow { pool, usage }: &PoolChargebackRow| {
            let cells = front(pool).into_iter().chain(columns.cells(usage));
            cells.chain(period.clone()).collect()
        };
        let table = [headings.collect()].into_iter().chain(self.items.iter().map(row));
        let meters = self.meters.iter().map(|it| (front(&it.pool), it.used.clone()));
        with_meters(table.collect(), &meters.collect::<Vec<_>>(), &period)
    }

    fn usage_columns(&self) -> Columns {
        Columns::of(self.by, &self.items.iter().map(|item| &item.usage))
    }
}

impl Table for SiteChargeback {
    const NAME: &str = "chargeback";

    const COLUMNS: &'static [&'static str] = &["month", "pool", "plan"];

    fn columns(&self) -> Vec<String> {
        self.table().remove(0)
    }

    fn rows(&self) -> Vec<Vec<String>> {
        self.table().split_off(1)
    }
}

/// Adds a column for each meter to the table of a site's chargeback, before the three of its `period`. Each pool with
/// use gets a further row, named `all`, so that every column adds up by pool. A pool is given by its first three cells.
pub fn with_meters(
    mut table: Vec<Vec<String>>,
    pools: &[([String; 3], BTreeMap<String, u64>)],
    period: &[String; 3],
) -> Vec<Vec<String>> {
    let names: BTreeSet<_> = pools.iter().flat_map(|(_, used)| used.keys()).collect();
    let before = table[0].len() - period.len();
    for (number, row) in table.iter_mut().enumerate() {
        let cell = |name: &&String| {
            if number == 0 {
                format!("{name}_used")
            } else {
                String::new()
            }
        };
        row.splice(before..before, names.iter().map(cell));
    }
    for (pool, used) in pools {
        let mut row = [&pool[..], &["all".to_owned()]].concat();
        row.resize(before, String::new());
        row.extend(names.iter().map(|name| used.get(*name).unwrap_or(&0).to_string()));
        table.push([&row[..], period].concat());
    }
    table
}

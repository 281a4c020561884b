//! The use of all pools of a site in a month.

use std::collections::BTreeMap;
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

    fn usage_columns(&self) -> Columns {
        Columns::of(self.by, &self.items.iter().map(|item| &item.usage))
    }
}

impl Table for SiteChargeback {
    const NAME: &str = "chargeback";

    const COLUMNS: &'static [&'static str] = &["month", "pool", "plan"];

    fn columns(&self) -> Vec<String> {
        let mut columns: Vec<_> = Self::COLUMNS.iter().map(ToString::to_string).collect();
        columns.extend(self.usage_columns().headings());
        columns.extend(AboutFigure::COLUMNS.map(str::to_owned));
        columns
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let columns = self.usage_columns();
        let row = |PoolChargebackRow { pool, usage }: &PoolChargebackRow| {
            let mut cells = vec![self.month.clone(), pool.pool.clone(), pool.plan.clone()];
            cells.extend(columns.cells(usage));
            cells.extend([self.from.to_string(), self.to.to_string(), self.complete.to_string()]);
            cells
        };
        self.items.iter().map(row).collect()
    }
}

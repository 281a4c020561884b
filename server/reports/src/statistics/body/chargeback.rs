//! The use by project, group or user.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::sharing::Counter;
use serde::{Deserialize, Serialize};
use usher_analytics::shared::chargeback::{Account, By};
use utoipa::ToSchema;

use super::{AboutFigure, rounded, text};
use crate::statistics::report::Table;

/// What sessions are grouped by.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum ChargebackBy {
    /// The project that the application named.
    #[default]
    Project,
    /// The first group of the license's rules that the request belonged to.
    Group,
    /// The user of the token, or else the system user.
    User,
}

impl From<ChargebackBy> for By {
    fn from(by: ChargebackBy) -> Self {
        match by {
            ChargebackBy::Project => Self::Project,
            ChargebackBy::Group => Self::Group,
            ChargebackBy::User => Self::User,
        }
    }
}

/// The use of a license by project, group or user.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Chargeback {
    #[serde(flatten)]
    about: AboutFigure,
    by: ChargebackBy,
    /// The units that were used in the period.
    units: Vec<String>,
    /// The counted features that were named in the period. Their cost is a part of the units' hours.
    features: Vec<String>,
    items: Vec<ChargebackRow>,
}

/// The use of one project, group or user. The rows add up to the use of the license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ChargebackRow {
    /// The project, group or user. `null` for sessions that have none; a CSV table shows `unknown`.
    name: Option<String>,
    /// The sessions that ran at any time of the period.
    sessions: u64,
    /// The seats used, multiplied by the hours for which they were used in the period.
    seat_hours: f64,
    /// Like `seat_hours`, for each unit that was used.
    unit_hours: BTreeMap<String, f64>,
    /// Like `seat_hours`, for each counted feature that was named.
    feature_hours: BTreeMap<String, f64>,
    /// The sessions that expired, such as those of killed jobs.
    expired_sessions: u64,
    /// For `seats` and for each unit: the part of the hours that lies between an expired session's last heartbeat and
    /// its expiry.
    expired_hours: BTreeMap<String, f64>,
}

impl ChargebackRow {
    /// The rows by name, and then the one without a name.
    pub(super) fn all(accounts: BTreeMap<Option<Arc<str>>, Account>) -> Vec<Self> {
        let shown = |hours: &BTreeMap<Arc<str>, f64>| {
            hours
                .iter()
                .map(|(name, hours)| (name.to_string(), rounded(*hours)))
                .collect()
        };
        let row = |(name, mut account): (Option<Arc<str>>, Account)| Self {
            name: name.as_deref().map(str::to_owned),
            sessions: account.sessions,
            seat_hours: rounded(account.hours.remove(Counter::SEATS).unwrap_or(0.0)),
            unit_hours: shown(&account.hours),
            feature_hours: shown(&account.feature_hours),
            expired_sessions: account.expired,
            expired_hours: shown(&account.expired_hours),
        };
        let mut items: Vec<_> = accounts.into_iter().map(row).collect();
        items.sort_by_key(|item| item.name.is_none());
        items
    }
}

impl Chargeback {
    pub(in crate::statistics) fn of(
        about: AboutFigure,
        by: ChargebackBy,
        accounts: BTreeMap<Option<Arc<str>>, Account>,
    ) -> Self {
        let items = ChargebackRow::all(accounts);
        Self {
            about,
            by,
            units: names(items.iter(), |item| &item.unit_hours),
            features: names(items.iter(), |item| &item.feature_hours),
            items,
        }
    }
}

type Hours = fn(&ChargebackRow) -> &BTreeMap<String, f64>;

fn names<'a>(items: impl Iterator<Item = &'a ChargebackRow>, of: Hours) -> Vec<String> {
    let names: BTreeSet<_> = items.flat_map(|item| of(item).keys()).collect();
    names.into_iter().cloned().collect()
}

/// The columns of a table of these rows.
pub(super) struct Columns {
    by: ChargebackBy,
    /// The columns that depend on the data: one for each unit and counted feature, and those for expired time if there
    /// is any.
    hours: Vec<(String, &'static str, Hours)>,
}

impl Columns {
    pub(super) fn of<'a>(by: ChargebackBy, items: &(impl Iterator<Item = &'a ChargebackRow> + Clone)) -> Self {
        let kinds: [(_, Hours); 3] = [
            ("hours", |item| &item.unit_hours),
            ("hours", |item| &item.feature_hours),
            ("expired_hours", |item| &item.expired_hours),
        ];
        let columns = |(suffix, of)| names(items.clone(), of).into_iter().map(move |name| (name, suffix, of));
        let hours = kinds.into_iter().flat_map(columns).collect();
        Self { by, hours }
    }

    pub(super) fn headings(&self) -> Vec<String> {
        let by = match self.by {
            ChargebackBy::Project => "project",
            ChargebackBy::Group => "group",
            ChargebackBy::User => "user",
        };
        let fixed = [by].into_iter().chain(Chargeback::COLUMNS.iter().copied());
        let further = self.hours.iter().map(|(name, suffix, _)| format!("{name}_{suffix}"));
        fixed.map(str::to_owned).chain(further).collect()
    }

    pub(super) fn cells(&self, item: &ChargebackRow) -> Vec<String> {
        let name = item.name.as_deref().unwrap_or("unknown").to_owned();
        let further = (self.hours.iter()).map(|(name, _, of)| of(item).get(name).copied().unwrap_or(0.0));
        let hours = [item.seat_hours].into_iter().chain(further).map(text);
        [name, item.sessions.to_string()].into_iter().chain(hours).collect()
    }
}

impl Table for Chargeback {
    const NAME: &str = "chargeback";

    const COLUMNS: &'static [&'static str] = &["sessions", "seat_hours"];

    fn columns(&self) -> Vec<String> {
        Columns::of(self.by, &self.items.iter()).headings()
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let columns = Columns::of(self.by, &self.items.iter());
        self.items.iter().map(|item| columns.cells(item)).collect()
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}

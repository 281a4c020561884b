//! The use by project, group or user.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use licensing::sharing::Counter;
use serde::{Deserialize, Serialize};
use usher_analytics::shared::chargeback::{Account, By};
use utoipa::ToSchema;

use super::{AboutFigure, rounded, text};
use crate::figures::report::Table;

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
    items: Vec<ChargebackRow>,
}

/// The use of one project, group or user. The rows add up to the use of the license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ChargebackRow {
    /// `null` for the sessions without one; `unknown` in a table.
    name: Option<String>,
    /// The sessions that ran at any time of the period.
    sessions: u64,
    /// Its seats multiplied by their hours in the period.
    seat_hours: f64,
    /// The same for each unit that it used.
    unit_hours: BTreeMap<String, f64>,
}

impl Chargeback {
    pub(in crate::figures) fn of(
        about: AboutFigure,
        by: ChargebackBy,
        accounts: BTreeMap<Option<Arc<str>>, Account>,
    ) -> Self {
        let row = |(name, mut account): (Option<Arc<str>>, Account)| ChargebackRow {
            name: name.as_deref().map(str::to_owned),
            sessions: account.sessions,
            seat_hours: rounded(account.hours.remove(Counter::SEATS).unwrap_or(0.0)),
            unit_hours: account
                .hours
                .iter()
                .map(|(unit, hours)| (unit.to_string(), rounded(*hours)))
                .collect(),
        };
        let mut items: Vec<_> = accounts.into_iter().map(row).collect();
        items.sort_by_key(|item| item.name.is_none());
        let units: BTreeSet<_> = items.iter().flat_map(|item| item.unit_hours.keys()).collect();
        Self {
            about,
            by,
            units: units.into_iter().cloned().collect(),
            items,
        }
    }
}

impl Table for Chargeback {
    const NAME: &str = "chargeback";

    const COLUMNS: &'static [&'static str] = &["sessions", "seat_hours"];

    fn columns(&self) -> Vec<String> {
        let by = match self.by {
            ChargebackBy::Project => "project",
            ChargebackBy::Group => "group",
            ChargebackBy::User => "user",
        };
        let fixed = [by].into_iter().chain(Self::COLUMNS.iter().copied()).map(str::to_owned);
        fixed
            .chain(self.units.iter().map(|unit| format!("{unit}_hours")))
            .collect()
    }

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |item: &ChargebackRow| {
            let name = item.name.as_deref().unwrap_or("unknown").to_owned();
            let units = self
                .units
                .iter()
                .map(|unit| item.unit_hours.get(unit).copied().unwrap_or(0.0));
            let hours = [item.seat_hours].into_iter().chain(units).map(text);
            [name, item.sessions.to_string()].into_iter().chain(hours).collect()
        };
        self.items.iter().map(row).collect()
    }

    fn period(&self) -> Option<&AboutFigure> {
        Some(&self.about)
    }
}

//! Who gains and who loses by an import.

use std::collections::BTreeSet;

use ledger::catalogue::{License, LicenseStatus};
use ledger::time::{At, Span};

use super::lists::named_rows;
use super::report::ImportEffect;

/// What an import does to a key, in the order of the report.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Effect {
    Works,
    WorksLater,
    KeepsWorking,
    LastsLonger,
    MoreSeats,
    OtherTerms,
    WorksAgainstTable,
    DoesNotWork,
    NotImported,
    EndsEarlier,
    FewerSeats,
    Stops,
}

impl Effect {
    pub(super) fn shown(self, rows: &BTreeSet<u64>) -> ImportEffect {
        let outcome = match self {
            Self::Works => "will work",
            Self::WorksLater => "will work from a later date",
            Self::KeepsWorking => "will keep working",
            Self::LastsLonger => "will work for longer",
            Self::MoreSeats => "will have more seats",
            Self::OtherTerms => "will have another plan or other entitlements",
            Self::WorksAgainstTable => "will keep working, although the table says otherwise",
            Self::DoesNotWork => "will not work (ended, blocked or without seats)",
            Self::NotImported => "will not work (not imported)",
            Self::EndsEarlier => "will end earlier",
            Self::FewerSeats => "will have fewer seats",
            Self::Stops => "will stop working",
        };
        let (count, keys) = (rows.len(), if rows.len() == 1 { "key" } else { "keys" });
        ImportEffect {
            text: format!("{count} {keys} {outcome}: {}.", named_rows(rows)),
            count,
            is_loss: self >= Self::EndsEarlier,
        }
    }
}

/// The values of a license that decide whether its key works, and for how many.
#[derive(Clone, Copy)]
pub(super) struct Access {
    pub(super) is_blocked: bool,
    pub(super) starts: Option<At>,
    /// The end, with the late period.
    pub(super) until: Option<At>,
    pub(super) seats: u32,
}

impl Access {
    pub(super) fn of(license: &License, late: Span, plan_seats: u32) -> Self {
        Self {
            is_blocked: license.status != LicenseStatus::Active,
            starts: Some(license.starts_at),
            until: license.expires_at.map(|end| end.after(late)),
            seats: license.seats.unwrap_or(plan_seats),
        }
    }

    /// The effect of creating such a license.
    pub(super) fn when_new(self, now: At) -> Effect {
        if self.is_blocked || self.seats == 0 || self.until.is_some_and(|end| end <= now) {
            Effect::DoesNotWork
        } else if self.starts.is_some_and(|start| start > now) {
            Effect::WorksLater
        } else {
            Effect::Works
        }
    }

    /// The effects of changing a stored license from `before` to `self`.
    pub(super) fn since(self, before: Self, now: At) -> Vec<Effect> {
        let kept = match (before.when_new(now), self.when_new(now)) {
            (Effect::DoesNotWork, after) => return vec![after],
            (_, Effect::DoesNotWork) => return vec![Effect::Stops],
            (_, Effect::Works) => Effect::KeepsWorking,
            (_, later) => later,
        };
        let [end_before, end] = [before, self].map(|access| access.until.map_or(u64::MAX, At::ms));
        let changes = [
            (true, kept),
            (end > end_before, Effect::LastsLonger),
            (end < end_before, Effect::EndsEarlier),
            (self.seats > before.seats, Effect::MoreSeats),
            (self.seats < before.seats, Effect::FewerSeats),
        ];
        changes
            .into_iter()
            .filter_map(|(is, effect)| is.then_some(effect))
            .collect()
    }
}

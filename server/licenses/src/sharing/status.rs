//! The current use of a license as anyone with its key can see it, similar to `lmstat`.

use ledger::Ledger;
use ledger::id::LicenseId;
use ledger::sharing::{Counter, Level};
use serde::Serialize;
use utoipa::ToSchema;

use super::levels;
use super::queue::QueueHolder;

/// The maximum number of listed sessions. It is limited because the ledger is locked meanwhile.
const HOLDERS_MAX: usize = 1_000;

/// How much of a license is used now.
#[derive(Debug, Serialize, ToSchema)]
pub struct PresentUse {
    /// The license's seats first, then its units by name.
    units: Vec<PresentLevel>,
    /// The number of tickets.
    waiting: u32,
    /// Up to 1,000 sessions; `null` unless the license is active and its rules have `show_names`.
    holders: Option<Vec<QueueHolder>>,
    /// Why less is free than the license's own use explains. Omitted if there is no such reason.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    notices: Vec<String>,
}

/// The seats or a unit of a license.
#[derive(Debug, Serialize, ToSchema)]
struct PresentLevel {
    /// The unit's name, or `seats`.
    unit: String,
    amount: u32,
    in_use: u32,
    /// The unused part of reservations.
    reserved: u32,
    /// The amount that is held for tickets in the queue.
    set_aside: u32,
    /// What a request without a reservation can get.
    free: u32,
}

impl PresentUse {
    /// Returns the cost of reading the current use, in the steps that [`Ledger::work`] counts.
    pub fn work(ledger: &Ledger, license: LicenseId) -> u32 {
        let units = ledger.unit_terms_of(license).map_or(0, |terms| terms.units.len());
        let rows = units + if ledger.shows_names(license) { HOLDERS_MAX } else { 0 };
        ledger
            .queue_work(license)
            .saturating_add(u32::try_from(10 * rows).unwrap_or(u32::MAX))
    }

    /// Returns `None` for a trial, because its key is public.
    pub fn of(ledger: &Ledger, license: LicenseId, is_active: bool) -> Option<Self> {
        let shown = |(counter, level): (Counter, Level)| PresentLevel {
            unit: counter.to_string(),
            amount: level.amount,
            in_use: level.in_use,
            reserved: level.reserved,
            set_aside: level.set_aside,
            free: level.free,
        };
        let holders = || {
            let shared = ledger.holdings_of(license).map(|row| QueueHolder::of(ledger, row));
            let sessions = ledger.sessions_of(license, None).take(2 * HOLDERS_MAX);
            let plain = sessions.filter(|session| ledger.holding(session.no).is_none());
            let all = shared.chain(plain.map(|session| QueueHolder::of_plain(ledger, session)));
            all.take(HOLDERS_MAX).collect()
        };
        let levels = (!ledger.is_trial(license)).then(|| levels::shown(ledger, license))?;
        Some(Self {
            notices: levels::notices(ledger, license, &levels),
            units: levels.into_iter().map(shown).collect(),
            waiting: ledger.asking(license),
            holders: (is_active && ledger.shows_names(license)).then(holders),
        })
    }
}

//! The invariants of seats in use, calculated from the rows.

use crate::id::{HolderKey, LicenseId};
use crate::invariants::broken::{Verdict, require};
use crate::ledger::Ledger;

use std::collections::{BTreeMap, BTreeSet};

/// The seats that may be granted or assigned now, without overage. Extra seats count only before their end.
pub(crate) fn seats_now(ledger: &Ledger, id: LicenseId) -> u32 {
    let license = ledger.license(id);
    let regular = license.and_then(|license| license.seats.or(Some(ledger.plan(license.plan)?.terms.seats)));
    let extra = ledger.extra_seats(id).filter(|extra| extra.until > ledger.at());
    regular
        .unwrap_or(0)
        .saturating_add(extra.map_or(0, |extra| extra.seats))
}

/// OneSeatPerHolder: a license's seats in use are its activations, or else its holders with a live session, each
/// counted once.
pub(crate) fn one_seat_per_holder(ledger: &Ledger) -> Verdict {
    let mut counted: BTreeMap<LicenseId, (BTreeSet<HolderKey>, usize)> = BTreeMap::new();
    for session in ledger.sessions(None) {
        let (holders, sessions) = counted.entry(session.license).or_default();
        holders.insert(session.holder);
        *sessions += 1;
    }
    for license in ledger.licenses(None) {
        let (holders, sessions) = counted
            .get(&license.id)
            .map_or((0, 0), |(holders, sessions)| (holders.len(), *sessions));
        let holders = match ledger.activation_terms(license.plan) {
            Some(_) => ledger.activations_of(license.id, None).count(),
            None => holders,
        };
        let said = ledger
            .seats(license.id)
            .map(|seats| (seats.in_use as usize, seats.sessions as usize));
        require("OneSeatPerHolder", said == Some((holders, sessions)), || {
            format!(
                "{} has {holders} holders with {sessions} sessions, the ledger says {said:?}",
                license.id
            )
        })?;
    }
    Ok(())
}

/// A holder is an offline app only while it has no live session, so that it is not counted twice.
pub(crate) fn offline_apps_hold_no_seat(ledger: &Ledger) -> Verdict {
    let holders: BTreeSet<_> = ledger
        .sessions(None)
        .map(|session| (session.license, session.holder))
        .collect();
    for license in ledger.licenses(None) {
        let mut offline_apps = 0;
        for offline_app in ledger.offline_apps_of(license.id) {
            offline_apps += 1;
            require(
                "OfflineAppsHoldNoSeat",
                !holders.contains(&(offline_app.license, offline_app.holder)),
                || {
                    format!(
                        "{} of {} is a ghost and holds a seat",
                        offline_app.holder, offline_app.license
                    )
                },
            )?;
        }
        let said = ledger.seats(license.id).map(|seats| seats.offline_apps);
        require("OfflineAppsHoldNoSeat", said == Some(offline_apps), || {
            format!("{} has {offline_apps} ghosts, the ledger says {said:?}", license.id)
        })?;
    }
    Ok(())
}

/// ReleasedOnce, for rows: a session is either live or ended, never both.
pub(crate) fn live_or_ended(ledger: &Ledger) -> Verdict {
    ledger.sessions(None).try_for_each(|session| {
        require("ReleasedOnce", ledger.ended_session(session.no).is_none(), || {
            format!("session {} is live and has ended", session.no)
        })
    })
}

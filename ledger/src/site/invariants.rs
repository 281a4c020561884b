//! The invariants of sites.

use std::collections::BTreeMap;

use crate::catalogue::{License, LicenseStatus};
use crate::command::Command;
use crate::id::LicenseId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::{Step, used_at_sites};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::sharing::invariants::holdings::units_within_grant;
use crate::site::{Allotment, GrantedAddition};
use crate::version::Feature;

/// WithinGrant: at a site, every license that is active or holds a seat is a pool of an allotment. A pool has the
/// allotment's plan and entitlements, and ends no later than the allotment. The pools together neither have nor use
/// more seats or units than the allotment.
///
/// There are two exceptions: sessions may outlast an addition, and activations may outlast a smaller grant.
/// NeverOversold and SignedWithinTerms cover these cases.
pub(crate) fn within_grant(ledger: &Ledger) -> Verdict {
    let Some(site) = ledger.site() else { return Ok(()) };
    let is_revoked = |license: &License| matches!(license.status, LicenseStatus::Revoked { .. });
    for license in ledger.licenses(None) {
        let holds = match site.allotment_of(license.id) {
            None => license.status != LicenseStatus::Active && holders(ledger, license.id) == 0,
            Some(_) if is_revoked(license) => true,
            Some(allotment) => {
                license.plan == allotment.plan
                    && license.entitlements.is_empty()
                    && license.expires_at.is_some_and(|end| end <= allotment.ends_at)
            }
        };
        require("WithinGrant", holds, || format!("{license:?} is not covered"))?;
    }
    let floating = |pool: &License| match ledger.activation_terms(pool.plan) {
        Some(_) => 0,
        None => ledger.seats_in_use(pool.id),
    };
    for allotment in &site.allotments {
        let (mut offered, mut in_use) = (0, 0);
        for license in ledger
            .licenses(None)
            .filter(|license| allotment.pools.contains(&license.id))
        {
            let standing = ledger.seats_of(license).filter(|_| !is_revoked(license));
            offered += standing.map_or(0, |seats| u64::from(seats.limit));
            in_use += u64::from(floating(license));
        }
        let (limit, ended) = (u64::from(allotment.limit), ended_additions(ledger, allotment));
        let running_on: u64 = ended.map(|it| u64::from(it.seats)).sum();
        require("WithinGrant", offered <= limit && in_use <= limit + running_on, || {
            format!("the pools have {offered} and use {in_use} seats of {allotment:?}")
        })?;
    }
    units_within_grant(ledger)
}

/// Whether a step may end sessions that exceed a site's grant: it installs a grant, or a purchase in the grant has
/// ended.
pub(crate) fn ends_beyond_grant(step: Step<'_>) -> bool {
    let allotments = step.after.site().into_iter().flat_map(|site| &site.allotments);
    let mut additions = allotments.flat_map(|it| &step.after.plan_settings(it.plan).additions);
    let command = &step.proposal.command;
    command.installs_grant() || (*command == Command::Tick && additions.any(|it| it.has_ended && it.is_purchase))
}

/// The seats to which a grant may reduce the sessions: its own, and the overage that its pools have.
pub(crate) fn least_room(ledger: &Ledger, allotment: &Allotment) -> u32 {
    if !ledger.supports(Feature::WholeSites) {
        return allotment.limit;
    }
    let seats = ledger.plan(allotment.plan).map_or(0, |plan| plan.terms.seats);
    let of_pool = |pool| {
        ledger
            .pooled_seats(pool)
            .min(ledger.catalogue.known_terms(pool).seats())
    };
    allotment.sum(of_pool).max(seats).min(allotment.limit)
}

/// Whether the sessions that a grant has left take all its seats.
pub(crate) fn is_full(ledger: &Ledger, allotment: &Allotment) -> bool {
    (least_room(ledger, allotment)..=allotment.limit).contains(&allotment.sum(|pool| holders(ledger, pool)))
}

/// The ended additions of an allotment whose sessions may still be running.
pub(crate) fn ended_additions<'a>(
    ledger: &'a Ledger,
    allotment: &Allotment,
) -> impl Iterator<Item = &'a GrantedAddition> + use<'a> {
    let additions = &ledger.plan_settings(allotment.plan).additions;
    let ended = additions.iter().rev().filter(|it| it.has_ended);
    ended.take_while(|it| !it.is_purchase)
}

/// The holders of a license that have a live session.
pub(crate) fn holders(ledger: &Ledger, license: LicenseId) -> u32 {
    ledger.sessions.seats(license)
}

/// ServedInOnePlace: from cluster version 3, a license has no seats in use and no offline apps on the vendor's cluster
/// when it is granted to a site. For a license that was granted earlier, their number never rises.
pub(crate) fn served_in_one_place(ledger: &Ledger, before: &BTreeMap<LicenseId, u32>) -> Verdict {
    for (license, used) in used_at_sites(ledger) {
        let holds = !ledger.supports(Feature::Handover) || used <= before.get(&license).copied().unwrap_or(0);
        require("ServedInOnePlace", holds, || {
            format!("{license} is at a site, and {used} machines use it here")
        })?;
    }
    Ok(())
}

/// Whether a refusal is true for all pools of an allotment together.
pub(crate) fn is_true_of_allotment(ledger: &Ledger, pool: LicenseId, rejection: &Rejection) -> bool {
    let Some(allotment) = ledger.site().and_then(|site| site.allotment_of(pool)) else {
        return false;
    };
    let held = allotment.sum(|pool| ledger.seats_in_use(pool));
    match *rejection {
        Rejection::SeatLimitReached { limit, in_use, .. } => {
            (limit, in_use) == (allotment.limit, held) && held >= limit
        }
        Rejection::GhostLimitReached {
            limit,
            in_use,
            offline_apps,
            ..
        } => {
            in_use == held
                && offline_apps <= allotment.sum(|pool| ledger.offline_apps.count(pool))
                && (allotment.limit..=held + offline_apps).contains(&limit)
        }
        _ => false,
    }
}

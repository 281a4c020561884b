//! What OneSeatPerHolder and HonestDenial mean for machines with hardware hashes.

use std::collections::{BTreeMap, BTreeSet};

use crate::catalogue::HolderPolicy;
use crate::id::{HolderKey, SessionNo};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::{SeatRequest, Session, SessionComputer};

/// OneMarkPerHolder ("mark" means hardware hash): either all sessions of a holder have the same hardware hash, or none
/// has one. No two holders of a license have the same hardware hash, whether they have a seat or are offline apps. No
/// machine row is stored without a session or an offline app.
pub(crate) fn one_hardware_hash_per_holder(ledger: &Ledger) -> Verdict {
    let (mut hardware_hashes, mut holders, mut used) = (BTreeMap::new(), BTreeMap::new(), 0);
    let live = ledger.sessions(None).map(|one| (one.license, one.holder, one.no));
    let offline_apps = ledger
        .offline_apps
        .rows
        .iter()
        .map(|one| (one.license, one.holder, one.session));
    for (license, holder, no) in live.chain(offline_apps) {
        let hardware_hash = ledger.machines.rows.get(no).map(|machine| machine.hardware_hash);
        used += usize::from(hardware_hash.is_some());
        let holds = *hardware_hashes.entry((license, holder)).or_insert(hardware_hash) == hardware_hash
            && hardware_hash
                .is_none_or(|hardware_hash| *holders.entry((license, hardware_hash)).or_insert(holder) == holder);
        require("OneMarkPerHolder", holds, || {
            format!("session {no} of {holder} has the mark {hardware_hash:?}")
        })?;
    }
    require("OneMarkPerHolder", used == ledger.machines.rows.len(), || {
        format!("{used} of {} machines are in use", ledger.machines.rows.len())
    })
}

/// OneMarkPerHolder: a new session has the hardware hash of its request, and the hardware hash of a live session never
/// changes.
pub(crate) fn hardware_hashes_are_kept(step: Step<'_>) -> Verdict {
    let hardware_hash_of = |no| step.after.machines.rows.get(no).map(|machine| machine.hardware_hash);
    for before in &step.before.machines {
        let holds = step.after.session(before.session).is_none()
            || hardware_hash_of(before.session) == Some(before.hardware_hash);
        require("OneMarkPerHolder", holds, || format!("{before:?} has changed"))?;
    }
    let (Some(request), Outcome::Granted(allowance)) = (step.proposal.command.acquire(), &step.applied.outcome) else {
        return Ok(());
    };
    let is_new = allowance.session.get() == step.applied.seq.get();
    let sent = counted_hardware_hash(step.after, &request).filter(|_| is_new);
    require(
        "OneMarkPerHolder",
        sent.is_none() || sent == hardware_hash_of(allowance.session),
        || format!("session {} does not have the mark {sent:?}", allowance.session),
    )
}

/// FewComputersPerUser: no grant raises the computers of a system user above the plan's limit.
pub(crate) fn few_computers_per_user(step: Step<'_>) -> Verdict {
    let (Some(request), Outcome::Granted(new)) = (step.proposal.command.acquire(), &step.applied.outcome) else {
        return Ok(());
    };
    let (after, is_new) = (step.after, new.session.get() == step.applied.seq.get());
    let Some((limit, holder)) = computer_limit(after, &request).filter(|_| is_new) else {
        return Ok(());
    };
    let earlier = step.before.sessions.values();
    let earlier = earlier.filter(|it| (it.license, it.holder) == (request.license, holder));
    let before = computers(earlier, &step.before.computers, None);
    let hardware_hashes: Vec<_> = after.machines.computers.iter().copied().collect();
    let now = computers(
        after
            .sessions_of(request.license, None)
            .filter(|it| it.holder == holder),
        &hardware_hashes,
        None,
    );
    let hardware_hash = request.system_user.and_then(|it| it.by_name_and_machine);
    let holds = now <= before.max(limit as usize)
        && after.machines.computers.get(new.session).map(|it| it.hardware_hash) == hardware_hash;
    require("FewComputersPerUser", holds, || format!("{new:?} makes {now}"))
}

/// Whether a request would add a computer to its system user and exceed the plan's limit, and whether that limit equals
/// `stated`.
pub(crate) fn exceeds_computers(ledger: &Ledger, request: &SeatRequest<'_>, stated: u32) -> bool {
    computer_limit(ledger, request).is_some_and(|(limit, holder)| {
        let own = || {
            ledger
                .sessions_of(request.license, None)
                .filter(|it| it.holder == holder)
        };
        let hardware_hashes: Vec<_> = ledger.machines.computers.iter().copied().collect();
        limit == stated
            && computers(own(), &hardware_hashes, Some(request))
                > computers(own(), &hardware_hashes, None).max(limit as usize)
    })
}

/// The plan's limit of computers, and the holder key of the request's system user. `None` if no limit applies.
fn computer_limit(ledger: &Ledger, request: &SeatRequest<'_>) -> Option<(u32, HolderKey)> {
    let (terms, user) = (ledger.catalogue.terms(request.license)?, request.system_user?);
    let limit = terms.settings.computers_per_user.unwrap_or(3);
    (terms.plan.terms.holder == HolderPolicy::SystemUser).then_some((limit, user.by_name))
}

/// Counts the computers of some sessions and of a request: one for each hardware hash, plus one for each fingerprint
/// without a hardware hash.
fn computers<'a>(
    sessions: impl Iterator<Item = &'a Session>,
    hardware_hashes: &[SessionComputer],
    request: Option<&SeatRequest<'_>>,
) -> usize {
    let hardware_hash = |no| {
        hardware_hashes
            .iter()
            .find(|it| it.session == no)
            .map(|it| it.hardware_hash)
    };
    let asking = request.map(|it| (*it.fingerprint, it.system_user.and_then(|it| it.by_name_and_machine)));
    let mut by_fingerprint = BTreeMap::<_, BTreeSet<_>>::new();
    for (fingerprint, hardware_hash) in sessions.map(|it| (it.fingerprint, hardware_hash(it.no))).chain(asking) {
        by_fingerprint.entry(fingerprint).or_default().extend(hardware_hash);
    }
    let hardware_hashes: BTreeSet<_> = by_fingerprint.values().flatten().collect();
    hardware_hashes.len()
        + by_fingerprint
            .values()
            .filter(|hardware_hashes| hardware_hashes.is_empty())
            .count()
}

/// Whether a request may share the seat of `holder`, or take over its offline app. `no` is a session of that holder.
/// `hardware` is the holder that the request would have without hardware hashes.
pub(crate) fn may_join(
    ledger: &Ledger,
    request: &SeatRequest<'_>,
    hardware: Option<HolderKey>,
    (holder, no): (HolderKey, SessionNo),
) -> bool {
    match (ledger.machines.rows.get(no), counted_hardware_hash(ledger, request)) {
        (None, _) => Some(holder) == hardware,
        (Some(machine), None) => Some(holder) == hardware || Some(machine.hardware) == hardware,
        (Some(machine), Some(hardware_hash)) => machine.hardware_hash == hardware_hash,
    }
}

fn counted_hardware_hash(ledger: &Ledger, request: &SeatRequest<'_>) -> Option<HolderKey> {
    let terms = ledger.catalogue.terms(request.license);
    let floating = terms.filter(|terms| terms.activation.is_none())?;
    request.counted_hardware_hash(floating.plan.terms.holder)
}

//! What OneSeatPerHolder and HonestDenial mean for machines with marks.

use std::collections::BTreeMap;

use crate::id::{HolderKey, SessionNo};
use crate::laws::broken::{Verdict, require};
use crate::laws::step::Step;
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::SeatRequest;

/// OneMarkPerHolder: all sessions of a holder have the same mark or none, and no two holders of a license, with a seat
/// or as ghosts, have the same mark. No machine is stored without a session or a ghost.
pub(crate) fn one_mark_per_holder(ledger: &Ledger) -> Verdict {
    let (mut marks, mut holders, mut used) = (BTreeMap::new(), BTreeMap::new(), 0);
    let live = ledger.sessions(None).map(|one| (one.license, one.holder, one.no));
    let ghosts = ledger
        .ghosts
        .rows
        .iter()
        .map(|one| (one.license, one.holder, one.session));
    for (license, holder, no) in live.chain(ghosts) {
        let mark = ledger.machines.rows.get(no).map(|machine| machine.mark);
        used += usize::from(mark.is_some());
        let holds = *marks.entry((license, holder)).or_insert(mark) == mark
            && mark.is_none_or(|mark| *holders.entry((license, mark)).or_insert(holder) == holder);
        require("OneMarkPerHolder", holds, || {
            format!("session {no} of {holder} has the mark {mark:?}")
        })?;
    }
    require("OneMarkPerHolder", used == ledger.machines.rows.len(), || {
        format!("{used} of {} machines are in use", ledger.machines.rows.len())
    })
}

/// OneMarkPerHolder: a new session has the mark of its request, and no live session changes or loses its mark.
pub(crate) fn marks_are_kept(step: Step<'_>) -> Verdict {
    let mark_of = |no| step.after.machines.rows.get(no).map(|machine| machine.mark);
    for before in &step.before.machines {
        let holds = step.after.session(before.session).is_none() || mark_of(before.session) == Some(before.mark);
        require("OneMarkPerHolder", holds, || format!("{before:?} has changed"))?;
    }
    let (Some(request), Outcome::Granted(allowance)) = (step.proposal.command.acquire(), &step.applied.outcome) else {
        return Ok(());
    };
    let is_new = allowance.session.get() == step.applied.seq.get();
    let sent = counted_mark(step.after, &request).filter(|_| is_new);
    require(
        "OneMarkPerHolder",
        sent.is_none() || sent == mark_of(allowance.session),
        || format!("session {} does not have the mark {sent:?}", allowance.session),
    )
}

/// Whether a request may share the seat, or take over the ghost, of this holder with this session. `hardware` is the
/// request's holder without marks.
pub(crate) fn may_join(
    ledger: &Ledger,
    request: &SeatRequest<'_>,
    hardware: Option<HolderKey>,
    (holder, no): (HolderKey, SessionNo),
) -> bool {
    match (ledger.machines.rows.get(no), counted_mark(ledger, request)) {
        (None, _) => Some(holder) == hardware,
        (Some(machine), None) => Some(holder) == hardware || Some(machine.hardware) == hardware,
        (Some(machine), Some(mark)) => machine.mark == mark,
    }
}

fn counted_mark(ledger: &Ledger, request: &SeatRequest<'_>) -> Option<HolderKey> {
    let terms = ledger.catalogue.terms(request.license);
    let floating = terms.filter(|terms| terms.activation.is_none())?;
    request.mark?.counted(floating.plan.terms.holder)
}

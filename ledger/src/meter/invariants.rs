//! The invariants of meters.

use crate::audit::{AuditEvent, AuditLeaf};
use crate::catalogue::invariants::dates::is_usable;
use crate::command::Command;
use crate::id::{ActivationNo, LicenseId, MeterId};
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::meter::{AMOUNT_MAX, Balance, Hold, MeterAccount, MeterChange, MeterEvent, Source};
use crate::outcome::Outcome;

/// What the holds of a meter hold of some sources.
fn held(ledger: &Ledger, license: LicenseId, meter: &str, counts: impl Fn(Source) -> bool) -> u64 {
    let is_own = |hold: &&Hold| &*hold.meter == meter && ledger.counted_under(hold.license) == license;
    let holds = ledger.meters.holds.iter().filter(is_own);
    let portions = holds.flat_map(|hold| &hold.portions);
    portions.filter(|it| counts(it.source)).map(|it| it.amount).sum()
}

/// HoldsArePaid: accounts and top-ups count exactly what the holds hold of them, and no top-up is overdrawn.
pub(crate) fn holds_are_paid(ledger: &Ledger) -> Verdict {
    for it in ledger.meters.accounts.iter() {
        let all = held(ledger, it.license, &it.name, |source| source != Source::Unlimited);
        let of_period = held(ledger, it.license, &it.name, |source| source.is_of_period(it.period_no));
        require("HoldsArePaid", (it.held, it.held_of_period) == (all, of_period), || {
            format!("{it:?}")
        })?;
    }
    for it in ledger.meters.top_ups.iter() {
        let all = held(ledger, it.license, &it.meter, |source| source == Source::TopUp(it.id));
        require("HoldsArePaid", it.held == all && it.used + it.held <= it.amount, || {
            format!("{it:?}")
        })?;
    }
    Ok(())
}

pub(crate) fn check_meters(step: Step<'_>) -> Verdict {
    overage_stays(step)?;
    if step.proposal.command.installs_grant() || matches!(step.proposal.command, Command::ImportUse(_)) {
        return reported_stays(step);
    }
    never_overspent(step)?;
    counted_once(step)?;
    repair_is_no_overage(step)?;
    top_ups_last(step)
}

/// ReportedStays: a file from the other side of a grant opens no earlier period, and lowers neither the use of the open
/// one nor that of a top-up.
fn reported_stays(step: Step<'_>) -> Verdict {
    for old in step.before.meters.accounts.values() {
        let new = step.after.meters.accounts.get((old.license, old.id));
        let holds = new.is_some_and(|new| (old.from, old.count().used) <= (new.from, new.count().used));
        require("ReportedStays", holds, || format!("{old:?} became {new:?}"))?;
    }
    for old in &step.before.meters.top_ups {
        let new = step.after.top_up(old.license, old.id);
        require("ReportedStays", new.is_some_and(|new| old.used <= new.used), || {
            format!("{old:?} became {new:?}")
        })?;
    }
    Ok(())
}

/// NeverOverspent: no command raises a ceiling or spends beyond what is left, or without a usable license and a seat.
fn never_overspent(step: Step<'_>) -> Verdict {
    let (before, after) = (&step.before.meters, step.after);
    for hold in after.meters.holds.iter() {
        let has_risen = hold.held() > 0
            && before
                .holds
                .get(&hold.id)
                .is_none_or(|it| hold.ceiling() > it.ceiling());
        let has_seat = || match ActivationNo::of_holder(hold.holder) {
            Some(no) => after.activation(hold.license, no).is_some(),
            None => after.sessions_of(hold.license, None).any(|it| it.holder == hold.holder),
        };
        let holds = !has_risen || (is_usable(after, hold.license) && has_seat());
        require("NeverOverspent", holds, || format!("{hold:?} rose without a seat"))?;
    }
    for it in after
        .meters
        .accounts
        .iter()
        .filter(|it| !after.only_tallies(it.license))
    {
        let earlier = before
            .accounts
            .get(&(it.license, it.id))
            .filter(|old| old.period_no == it.period_no);
        let (was_held, was_used) = earlier.map_or((0, 0), |old| (old.held_of_period, old.used.of_period));
        let has_spent = matches!(step.proposal.command, Command::Spend(_)) && it.used.of_period > was_used;
        let limit = after
            .meter(it.license, &it.name)
            .map_or(Some(0), |meter| Some(meter.allowance? + meter.overage));
        let overage_max = after.meter(it.license, &it.name).map_or(0, |meter| meter.overage);
        let overage = |account: &MeterAccount| account.used.of_overage + account.used.final_overage;
        let is_within = overage_max == AMOUNT_MAX || overage(it) <= overage_max.max(earlier.map_or(0, overage));
        require("NeverOverspent", is_within, || format!("{it:?} has too much overage"))?;
        let taken = it.used.of_period + it.used.charged_of_period + it.held_of_period;
        let holds = !(has_spent || it.held_of_period > was_held) || limit.is_none_or(|limit| taken <= limit);
        require("NeverOverspent", holds, || format!("{it:?} exceeds {limit:?}"))?;
    }
    Ok(())
}

/// CountedOnce: the use of a meter grows by exactly the growth of its clients' totals, plus the charged holds. A period
/// with use ends with one record of that use. The account that pools share grows by what theirs grow.
fn counted_once(step: Step<'_>) -> Verdict {
    let count = |it: &MeterAccount| it.used.reported + it.used.charged + it.used.not_counted;
    for it in step.after.meters.accounts.iter() {
        let before = step.before.meters.accounts.get(&(it.license, it.id));
        if step.after.granted.meters.contains(it.license) {
            let growth = |license| {
                let total = |account: Option<&MeterAccount>| account.map_or(0, |account| account.total);
                total(step.after.meters.accounts.get((license, it.id)))
                    - total(step.before.meters.accounts.get(&(license, it.id)))
            };
            let pools = step.after.licenses(None).map(|pool| pool.id);
            let pools = pools.filter(|pool| step.after.counted_under(*pool) == it.license);
            let holds = growth(it.license) == pools.map(growth).sum::<u64>() || it.total == AMOUNT_MAX;
            require("CountedOnce", holds, || format!("{it:?} differs from its pools"))?;
            continue;
        }
        let (mut was, mut is) = (before.map_or(0, count), count(it));
        for (_, balance, event) in events(step).filter(|event| event.0 == it.license && event.1.meter == it.name) {
            match event {
                MeterEvent::PeriodClosed { .. } | MeterEvent::PeriodClosedWith(_) => {
                    is += balance.used + balance.not_counted;
                }
                MeterEvent::HoldCharged { amount, .. } => was += amount,
                MeterEvent::Reached { .. } => {}
            }
        }
        let (added, lowered) = changed_by(step, it);
        let holds = was + added == is + lowered || was + added > AMOUNT_MAX;
        let keeps_order = before.is_none_or(|before| before.period_no <= it.period_no);
        require("CountedOnce", holds && keeps_order, || {
            format!("{before:?} became {it:?}")
        })?;
    }
    Ok(())
}

/// What the step's command has added to an account's use, and what it has taken off.
fn changed_by(step: Step<'_>, account: &MeterAccount) -> (u64, u64) {
    let is_own = |license, meter: &str| account.license == license && &*account.name == meter;
    match (&step.proposal.command, &step.applied.outcome) {
        _ if step.is_remembered() => (0, 0),
        (Command::Spend(spend), Outcome::Metered(_)) if is_own(spend.license, &spend.meter) => (spend.amount, 0),
        (Command::Report(report), Outcome::Metered(_)) => {
            let hold = &step.before.meters.holds[&report.hold];
            let is_new = step
                .after
                .hold(hold.id)
                .is_none_or(|after| after.sequence > hold.sequence || after.epoch > hold.epoch);
            let growth = report.total.saturating_sub(hold.total) + report.not_counted.saturating_sub(hold.not_counted);
            (growth * u64::from(is_new && is_own(hold.license, &hold.meter)), 0)
        }
        (Command::ChangeMeter(it), Outcome::Done) if is_own(it.license, &it.meter) => match it.change {
            MeterChange::Lower { by, .. } => (0, by),
            _ => (0, 0),
        },
        _ => (0, 0),
    }
}

/// OverageStays: a period's overage falls only if staff lower it, or in the first day after a restore.
fn overage_stays(step: Step<'_>) -> Verdict {
    for it in step.after.meters.accounts.iter() {
        let before = step.before.meters.accounts.get(&(it.license, it.id));
        let before = before.filter(|old| old.period_no == it.period_no && !step.after.may_lack_purchases(old));
        let (_, lowered) = changed_by(step, it);
        let holds = before.is_none_or(|old| old.overage() <= it.overage() + lowered);
        require("OverageStays", holds, || format!("{before:?} became {it:?}"))?;
    }
    Ok(())
}

/// RepairIsNoOverage: a hold's first report after a restore leaves no more overage than there was.
fn repair_is_no_overage(step: Step<'_>) -> Verdict {
    let Command::Report(report) = &step.proposal.command else {
        return Ok(());
    };
    let is_repair = |hold: &&Hold| step.after.repair_of(hold).is_some();
    let Some(hold) = step.before.meters.holds.get(&report.hold).filter(is_repair) else {
        return Ok(());
    };
    let key = (step.after.counted_under(hold.license), MeterId::of(&hold.meter));
    let (before, after) = (
        step.before.meters.accounts.get(&key),
        step.after.meters.accounts.get(key),
    );
    let holds = after.map_or(0, MeterAccount::overage) <= before.map_or(0, MeterAccount::overage);
    require("RepairIsNoOverage", holds, || format!("{before:?} became {after:?}"))
}

/// TopUpsLast: only use and a removal take from a top-up. The end of a period touches none.
fn top_ups_last(step: Step<'_>) -> Verdict {
    let is_charged = events(step).any(|(.., event)| matches!(event, MeterEvent::HoldCharged { .. }));
    let may_use = is_charged || matches!(step.applied.outcome, Outcome::Metered(_));
    let may_remove = matches!(step.proposal.command, Command::ChangeMeter(_));
    for old in &step.before.meters.top_ups {
        let holds = step.after.top_up(old.license, old.id).is_some_and(|new| {
            (new.amount, new.until) == (old.amount, old.until)
                && (new.used == old.used || (may_use && new.used > old.used))
                && (new.is_removed == old.is_removed || (may_remove && new.is_removed))
        });
        require("TopUpsLast", holds, || format!("{old:?} was changed"))?;
    }
    Ok(())
}

fn leaves(step: Step<'_>) -> impl Iterator<Item = AuditEvent> {
    let new = step.after.audit.iter().rev();
    let new = new.take_while(move |record| record.index >= step.before.audit_size);
    new.filter_map(|record| Some(AuditLeaf::decode(&record.leaf).ok()?.into_parts().0.event))
}

/// The step's audit records about meters.
pub(crate) fn events(step: Step<'_>) -> impl Iterator<Item = (LicenseId, Box<Balance>, MeterEvent)> {
    leaves(step).filter_map(|event| match event {
        AuditEvent::Meter {
            license,
            balance,
            event,
        } => Some((license, balance, event)),
        _ => None,
    })
}

/// Whether the step's change of a meter had not been made before.
pub(crate) fn is_new_change(step: Step<'_>) -> bool {
    let (Command::ChangeMeter(it), before) = (&step.proposal.command, &step.before.meters) else {
        return false;
    };
    let mut top_ups = before.top_ups.iter().filter(|row| row.license == it.license);
    match &it.change {
        MeterChange::Allowance(_) => {
            let account = before.accounts.get(&(it.license, MeterId::of(&it.meter)));
            let after = step.after.meter_account(it.license, &it.meter);
            account.and_then(|account| account.agreement) != after.and_then(|account| account.agreement)
        }
        MeterChange::TopUp { .. } => top_ups.count() < step.after.top_ups_of(it.license, None).count(),
        MeterChange::RemoveTopUp(id) => top_ups.any(|row| row.id == *id && !row.is_removed),
        MeterChange::Lower { .. } | MeterChange::ReleaseHold(_) => true,
    }
}

//! Spends the allowance before a lasting top-up, even if idle computers hold that allowance.
//!
//! Example: three computers hold 300 of 500 pages, and a fourth spends 450. The allowance pays all 450, and the three
//! then hold 250 of the top-up instead. Otherwise the top-up would be used while the allowance lapses.

use crate::id::TopUpId;
use crate::ledger::Ledger;
use crate::meter::rules::period::Draft;
use crate::meter::{Portion, Source};

/// The most holds that one command changes for each top-up. The top-up pays what they cannot exchange.
const HOLDS_MAX: usize = 64;

impl Ledger {
    /// Moves use that a command has just booked from lasting top-ups to the held allowance. No ceiling changes.
    pub(crate) fn exchange_for_allowance(&mut self, draft: &mut Draft, paid: &[Portion]) {
        let taken = draft.account.taken();
        // After a downgrade, holds can have more than the allowance.
        if (draft.meter.and_then(|meter| Some(meter.allowance? + meter.overage))).is_none_or(|limit| limit < taken) {
            return;
        }
        for portion in paid {
            let Source::TopUp(id) = portion.source else { continue };
            let row = self.top_up(draft.account.license, id).filter(|row| !row.is_removed);
            if row.is_some_and(|row| row.until.is_none_or(|until| until >= draft.account.until)) {
                self.exchange(draft, id, portion.amount);
            }
        }
    }

    fn exchange(&mut self, Draft { account, .. }: &mut Draft, top_up: TopUpId, mut rest: u64) {
        let (allowance, source) = (Source::Allowance(account.period_no), Source::TopUp(top_up));
        for _ in 0..HOLDS_MAX {
            let found = (self.spenders_of(account.license)).find_map(|it| self.meters.hold_with_allowance(it, account));
            let Some(mut hold) = found.filter(|_| rest > 0).cloned() else {
                return;
            };
            let place = hold.portions.iter().position(|it| it.source == allowance);
            let place = place.expect("the index has found it");
            let amount = hold.portions[place].amount.min(rest);
            hold.portions[place].amount -= amount;
            match hold.portions.iter_mut().find(|it| it.source == source) {
                Some(portion) => portion.amount += amount,
                None => hold.portions.insert(place + 1, Portion { source, amount }),
            }
            hold.portions.retain(|it| it.amount > 0);
            self.meters.put_hold(hold);
            self.meters.change_top_up(account.license, top_up, |row| {
                (row.used, row.held) = (row.used - amount, row.held + amount);
            });
            account.held_of_period -= amount;
            account.used.of_period += amount;
            account.used.of_top_ups = account.used.of_top_ups.saturating_sub(amount);
            rest -= amount;
        }
    }
}

//! Overage stays overage when the allowance rises. Otherwise an upgrade on a period's last day would erase its invoice.
//!
//! Example: a license has used 130 of 100 pages, then gets 1,000. Its overage stays 30, and 900 are left.

use crate::cluster::{Epoch, UNSETTLED_FOR};
use crate::ledger::Ledger;
use crate::meter::types::rows::add;
use crate::meter::{Meter, MeterAccount};

impl Ledger {
    /// Gives a stored account the allowance of these terms.
    pub(crate) fn follow_allowance(&self, account: &mut MeterAccount, meter: Option<Meter>) {
        let allowance = meter.map_or(0, |meter| meter.allowance.unwrap_or(u64::MAX));
        // The backup of a second restore can have the overage of the first one's lost purchases.
        let is_first_day =
            |it: &Epoch| it.began_at < account.changed_at && account.changed_at < it.began_at.after(UNSETTLED_FOR);
        let is_from_backup = self.epoch().is_some_and(|it| account.changed_at <= it.continues_from)
            && !self.epochs.iter().any(is_first_day);
        account.cover_overage();
        if is_from_backup || (allowance != account.allowance && !self.may_lack_purchases(account)) {
            let (overage, used) = (account.open_overage(), &mut account.used);
            add(&mut used.final_overage, overage);
            used.of_period -= overage;
            used.of_overage -= overage;
        }
        account.allowance = allowance;
        account.cover_overage();
    }

    /// Whether an account was last changed in the first day after a restore. Its new overage may then be use of a lost
    /// upgrade or top-up, which covers that use when it is added again.
    pub(crate) fn may_lack_purchases(&self, account: &MeterAccount) -> bool {
        let first_day = self.epoch().map(|it| it.began_at.after(UNSETTLED_FOR));
        self.unsettled_until().is_some() || first_day.is_some_and(|end| account.changed_at < end)
    }
}

impl MeterAccount {
    /// Overage that the allowance has room for is no overage any more. What is held may still be used, so it takes room.
    fn cover_overage(&mut self) {
        let needed = self.used.of_period + self.held_of_period;
        self.used.of_overage = self.used.of_overage.min(needed.saturating_sub(self.allowance));
    }
}

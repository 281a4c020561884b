//! What pays for use: whatever ends first among the allowance and the top-ups, and then the overage.

use crate::catalogue::rules::usable::check_usable;
use crate::ledger::Ledger;
use crate::meter::rules::period::Draft;
use crate::meter::types::rows::add;
use crate::meter::{AMOUNT_MAX, Balance, MeterAccount, Portion, Source};
use crate::time::At;

impl Ledger {
    /// What is free, in the order in which it is spent.
    pub(crate) fn free(&self, Draft { account, meter, .. }: &Draft) -> Vec<Portion> {
        let Some(meter) = meter else { return Vec::new() };
        let portion = |source, amount| Portion { source, amount };
        let Some(allowance) = meter.allowance else {
            return vec![portion(Source::Unlimited, AMOUNT_MAX)];
        };
        let taken = account.taken();
        let of_allowance = allowance.saturating_sub(taken);
        let of_overage = (allowance + meter.overage).saturating_sub(taken) - of_allowance;
        let (mut free, mut earlier) = (Vec::new(), 0);
        for top_up in self.meters.unspent(account.license, account.id, self.meta.at) {
            earlier += usize::from(top_up.until.is_some_and(|until| until < account.until));
            free.push(portion(Source::TopUp(top_up.id), top_up.left(self.meta.at)));
        }
        free.insert(earlier, portion(Source::Allowance(account.period_no), of_allowance));
        free.push(portion(Source::Overage(account.period_no), of_overage));
        free
    }

    pub(crate) fn balance_of(&self, draft: &Draft) -> Balance {
        let Draft { account, meter, .. } = draft;
        let (used, allowance) = (&account.used, meter.map_or(Some(0), |meter| meter.allowance));
        let (mut left, mut overage_left) = (0, 0);
        for Portion { source, amount } in self.free(draft) {
            add(
                if source.is_overage() {
                    &mut overage_left
                } else {
                    &mut left
                },
                amount,
            );
        }
        Balance {
            meter: account.name.clone(),
            from: account.from,
            until: Some(account.until).filter(|until| *until != At::MAX && !draft.is_waiting),
            allowance,
            used: (used.reported + used.charged).min(AMOUNT_MAX),
            charged: used.charged,
            of_top_ups: used.of_top_ups,
            overage: account.overage(),
            not_counted: used.not_counted,
            held: account.held.min(AMOUNT_MAX),
            left: allowance.map(|_| left),
            overage_left: meter
                .is_none_or(|meter| meter.overage < AMOUNT_MAX)
                .then_some(overage_left),
        }
    }

    /// Holds up to `amount` of what is free.
    pub(crate) fn take_free(&mut self, draft: &mut Draft, amount: u64) -> Vec<Portion> {
        let taken = split_off_first(&mut self.free(draft), amount);
        for portion in &taken {
            self.change_held(&mut draft.account, *portion, u64::saturating_add);
        }
        taken
    }

    /// Frees a held portion. One of an earlier period lapses.
    pub(crate) fn release_portion(&mut self, draft: &mut Draft, portion: Portion) {
        self.change_held(&mut draft.account, portion, u64::saturating_sub);
    }

    /// Books a held portion as used. Returns what has paid for it.
    pub(crate) fn book_held(&mut self, draft: &mut Draft, portion: Portion) -> Vec<Portion> {
        let mut paid = self.settle_portion(draft, portion);
        // Overage is spent last, also that of an earlier period. But a license that has ended has no new allowance.
        if matches!(portion.source, Source::Overage(no) if no < draft.account.period_no)
            && check_usable(self.catalogue.known_terms(draft.spender()), self.meta.at).is_ok()
        {
            let free = self.free(draft).into_iter().filter(|it| !it.source.is_overage());
            paid = split_off_first(&mut free.chain(paid).collect(), portion.amount);
        }
        for portion in &paid {
            self.count_reported(draft, *portion);
        }
        paid
    }

    /// Books use that nothing was held for. Returns what has paid for it.
    pub(crate) fn book(&mut self, draft: &mut Draft, amount: u64) -> Vec<Portion> {
        let paid = self.payers(draft, amount);
        for portion in &paid {
            self.count_reported(draft, *portion);
        }
        paid
    }

    /// Counts use that another account pays.
    pub(crate) fn count_unlimited(&mut self, draft: &mut Draft, reported: u64, charged: u64, not_counted: u64) {
        let [reported, charged] = [reported, charged].map(|amount| Portion {
            source: Source::Unlimited,
            amount,
        });
        self.count_reported(draft, reported);
        self.charge(draft, [charged]);
        add(&mut draft.account.used.not_counted, not_counted);
    }

    /// Counts a held portion that its client has never settled. Returns the charged amount.
    pub(crate) fn charge_held(&mut self, draft: &mut Draft, portion: Portion) -> u64 {
        if portion.source == Source::Unlimited {
            return 0;
        }
        let payers = self.settle_portion(draft, portion);
        self.charge(draft, payers);
        portion.amount
    }

    /// Counts use against the limit, and never as overage.
    pub(super) fn charge(&mut self, Draft { account, .. }: &mut Draft, payers: impl IntoIterator<Item = Portion>) {
        for paid in payers {
            add(&mut account.used.charged, paid.amount);
            if paid.source.is_of_period(account.period_no) {
                add(&mut account.used.charged_of_period, paid.amount);
            }
            self.count_use(account, paid);
        }
    }

    /// Frees a held portion that was used, and returns what pays for it. A top-up or overage that has not ended pays
    /// only if nothing before it has become free since, for example because another hold has released the allowance.
    fn settle_portion(&mut self, draft: &mut Draft, portion: Portion) -> Vec<Portion> {
        self.release_portion(draft, portion);
        let is_free_again = |free: &Portion| free.source == portion.source && free.amount > 0;
        match portion.source {
            Source::TopUp(_) if self.free(draft).iter().any(is_free_again) => self.payers(draft, portion.amount),
            Source::Overage(no) if no == draft.account.period_no => self.payers(draft, portion.amount),
            _ => vec![portion],
        }
    }

    /// What pays for an amount now. What is not free is still counted, but never as overage.
    pub(super) fn payers(&self, draft: &Draft, amount: u64) -> Vec<Portion> {
        let mut paid = split_off_first(&mut self.free(draft), amount);
        paid.push(Portion {
            source: Source::Allowance(draft.account.period_no),
            amount: amount - sum(&paid),
        });
        paid
    }

    fn count_reported(&mut self, Draft { account, meter, .. }: &mut Draft, portion: Portion) {
        let (used, is_of_period) = (&mut account.used, portion.source.is_of_period(account.period_no));
        add(&mut used.reported, portion.amount);
        if is_of_period || portion.source == Source::Unlimited {
            add(&mut used.of_period, portion.amount);
        }
        if portion.source.is_overage() && is_of_period {
            // Overage that the allowance has covered is free again, but the sum never exceeds the limit.
            let room = meter.map_or(0, |meter| meter.overage.saturating_sub(used.of_overage));
            used.of_overage += portion.amount.min(room);
        } else if portion.source.is_overage() {
            add(&mut used.late_overage, portion.amount);
        }
        self.count_use(account, portion);
    }

    fn count_use(&mut self, account: &mut MeterAccount, Portion { source, amount }: Portion) {
        if amount == 0 {
            return;
        }
        if let Source::TopUp(id) = source {
            add(&mut account.used.of_top_ups, amount);
            self.meters.change_top_up(account.license, id, |row| row.used += amount);
        }
        let today = self.meta.at.day();
        add(&mut account.total, amount);
        add(account.days.entry(today).or_default(), amount);
        account.days.retain(|day, _| day + MeterAccount::DAYS_KEPT > today);
    }

    fn change_held(&mut self, account: &mut MeterAccount, portion: Portion, change: fn(u64, u64) -> u64) {
        let Portion { source, amount } = portion;
        if source != Source::Unlimited {
            account.held = change(account.held, amount);
        }
        if source.is_of_period(account.period_no) {
            account.held_of_period = change(account.held_of_period, amount);
        }
        if let Source::TopUp(id) = source {
            self.meters
                .change_top_up(account.license, id, |row| row.held = change(row.held, amount));
        }
    }
}

impl Source {
    pub(crate) const fn is_overage(self) -> bool {
        matches!(self, Self::Overage(_))
    }

    pub(crate) const fn is_of_period(self, period_no: u64) -> bool {
        matches!(self, Self::Allowance(no) | Self::Overage(no) if no == period_no)
    }
}

pub(crate) fn sum(portions: &[Portion]) -> u64 {
    portions
        .iter()
        .fold(0, |sum, portion| sum.saturating_add(portion.amount))
}

/// Removes up to `amount` from the start of a list, and returns it. Neither list has empty portions afterwards.
pub(crate) fn split_off_first(portions: &mut Vec<Portion>, mut amount: u64) -> Vec<Portion> {
    let mut first = Vec::new();
    portions.retain_mut(|portion| {
        let taken = amount.min(portion.amount);
        if taken > 0 {
            first.push(Portion {
                amount: taken,
                ..*portion
            });
        }
        amount -= taken;
        portion.amount -= taken;
        portion.amount > 0
    });
    first
}

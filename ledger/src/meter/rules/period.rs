//! Opens and closes periods, and announces that a meter runs low.
//!
//! The open period is computed, so a reader sees the reset even before a tick has recorded it.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::id::{LicenseId, MeterId, PlanId};
use crate::ledger::Ledger;
use crate::meter::{AMOUNT_MAX, ClosedWith, Meter, MeterAccount, MeterEvent, Period, PeriodUse};
use crate::time::At;
use crate::version::Feature;

/// An account with the terms that apply to it now. A command changes this copy, and then stores it.
#[derive(Debug, Clone)]
pub(crate) struct Draft {
    pub(crate) account: MeterAccount,
    /// The license's terms, with the overage that is not final yet; `None` if its plan lacks the meter.
    pub(crate) meter: Option<Meter>,
    pub(crate) plan: PlanId,
    /// Whether the period has reached its end, and continues until the license is renewed.
    pub(crate) is_waiting: bool,
}

impl Draft {
    fn new(account: MeterAccount, mut meter: Option<Meter>, plan: PlanId) -> Self {
        if let Some(meter) = meter.as_mut().filter(|meter| meter.overage < AMOUNT_MAX) {
            meter.overage = meter.overage.saturating_sub(account.used.final_overage);
        }
        Self {
            account,
            meter,
            plan,
            is_waiting: false,
        }
    }
}

/// An account in the period that is open now, and the account as its last period has left it, if that period has ended
/// with use and is not closed yet.
pub(crate) type Drafts = (Draft, Option<Draft>);

impl Ledger {
    pub(crate) fn draft_now(&self, license: LicenseId, name: &Arc<str>) -> Drafts {
        let (at, meter) = (self.meta.at, self.meter(license, name));
        let stored = self.meters.account(license, name).cloned();
        let mut account = stored.unwrap_or_else(|| MeterAccount::new(license, name, at));
        account.period = meter.map_or(account.period, |meter| meter.period);
        self.follow_allowance(&mut account, meter);
        let plan = self.catalogue.known_terms(license).plan.id;
        let (from, until) = self.period_around(license, account.period, account.changed_at);
        account.until = until;
        if account.period_no == 0 {
            (account.period_no, account.from) = (1, from.min(at));
        }
        // A period without use does not wait, because the next one has no more allowance than is left of it.
        let may_wait = until <= at && (account.used != PeriodUse::default() || !self.supports(Feature::Sales));
        let waits_until = (meter.filter(|_| may_wait)).and_then(|meter| self.waits_until(license, meter, until));
        if let Some(end) = waits_until.filter(|end| (until..*end).contains(&at)) {
            // The time stays within the old period, so that a renewal ends that period.
            (account.until, account.changed_at) = (end, At::from_ms(until.ms() - 1));
            let mut draft = Draft::new(account, meter, plan);
            draft.is_waiting = true;
            return (draft, None);
        }
        let mut ended = None;
        if until <= at {
            account.until = waits_until.map_or(until, |end| end.max(until));
            ended = (account.used != PeriodUse::default()).then(|| Draft::new(account.clone(), meter, plan));
            (account.from, account.until) = self.period_around(license, account.period, at);
            account.begin_period();
        }
        account.changed_at = at;
        (Draft::new(account, meter, plan), ended)
    }

    /// Like [`Self::draft_now`], and closes the period that has ended. The caller must [store](Self::store) the result.
    pub(crate) fn draft(&mut self, license: LicenseId, name: &Arc<str>) -> Draft {
        let (draft, ended) = self.draft_now(license, name);
        if let Some(ended) = ended {
            self.record_closing(&ended);
        }
        draft
    }

    /// Stores an account, and announces that it has reached 80 or 100 percent.
    pub(crate) fn store(&mut self, mut draft: Draft) {
        let percent = self.percent_used(&draft);
        if percent > std::mem::replace(&mut draft.account.announced, percent) {
            self.record_meter(&draft, MeterEvent::Reached { percent });
        }
        self.meters.put_account(draft.account);
    }

    pub(crate) fn close_period(&mut self, license: LicenseId, meter: MeterId) {
        let account = self.meters.accounts.get((license, meter));
        let name = Arc::clone(&account.expect("the index has found it").name);
        let draft = self.draft(license, &name);
        self.store(draft);
    }

    /// Closes the license's periods that have ended, and stores the ends of the open ones.
    pub(crate) fn update_periods(&mut self, license: LicenseId) {
        let accounts = self.meters.accounts_of(license);
        for name in accounts.map(|it| Arc::clone(&it.name)).collect::<Vec<_>>() {
            let draft = self.draft(license, &name);
            self.store(draft);
        }
    }

    pub(crate) fn drafts_now(&self, license: LicenseId) -> Vec<Drafts> {
        let accounts = self.meters.accounts_of(license);
        accounts.map(|it| self.draft_now(license, &it.name)).collect()
    }

    /// Closes these periods now, and opens the next ones with the license's present terms.
    pub(crate) fn restart_periods(&mut self, periods: Vec<Drafts>) {
        for (mut open, earlier) in periods {
            (open.account.until, open.is_waiting) = (self.meta.at, false);
            // The command itself may have closed the earlier period.
            let stored = self.meters.account(open.account.license, &open.account.name);
            let earlier = earlier.filter(|_| stored.is_some_and(|it| it.period_no < open.account.period_no));
            for ended in earlier.iter().chain([&open]) {
                if ended.account.used != PeriodUse::default() {
                    self.record_closing(ended);
                }
            }
            let mut account = open.account;
            let meter = self.meter(account.license, &account.name);
            account.period = meter.map_or(account.period, |meter| meter.period);
            let (from, until) = self.period_around(account.license, account.period, self.meta.at);
            (account.from, account.until, account.changed_at) = (from.min(self.meta.at), until, self.meta.at);
            account.begin_period();
            self.meters.put_account(account);
        }
    }

    fn record_closing(&mut self, ended: &Draft) {
        let (Draft { account, .. }, plan) = (ended, ended.plan);
        let event = if self.supports(Feature::Past) {
            let customer = self
                .license(account.license)
                .expect("licenses are never removed")
                .customer;
            let period = account.period;
            MeterEvent::PeriodClosedWith(ClosedWith { customer, plan, period })
        } else {
            MeterEvent::PeriodClosed { plan }
        };
        self.record_meter(ended, event);
    }

    pub(crate) fn record_meter(&mut self, draft: &Draft, event: MeterEvent) {
        let (license, balance) = (draft.account.license, Box::new(self.balance_of(draft)));
        self.record(
            Actor::System,
            AuditEvent::Meter {
                event,
                license,
                balance,
            },
        );
    }

    /// Moves the open periods back with the cluster clock. They keep their numbers and their use.
    pub(crate) fn set_meters_back(&mut self, to: At) {
        let ahead = self.meters.accounts.iter().filter(|account| account.changed_at > to);
        for mut account in ahead.cloned().collect::<Vec<_>>() {
            let (from, until) = self.period_around(account.license, account.period, to);
            (account.from, account.until, account.changed_at) = (account.from.min(from), until, to);
            account.days.retain(|day, _| *day <= to.day());
            self.meters.put_account(account);
        }
    }

    /// Whether 0, 80 or 100 percent of the allowance and of the top-ups with a rest are used. What is held is not used.
    fn percent_used(&self, Draft { account, meter, .. }: &Draft) -> u8 {
        let Some(allowance) = meter.and_then(|meter| meter.allowance) else {
            return 0;
        };
        let used = &account.used;
        let (mut whole, mut rest) = (
            allowance,
            allowance.saturating_sub(used.of_period + used.charged_of_period),
        );
        for top_up in self.meters.unspent(account.license, account.id, self.meta.at) {
            whole = whole.saturating_add(top_up.amount);
            rest = rest.saturating_add(top_up.amount - top_up.used);
        }
        match rest {
            // Without use, or with nothing but overage, nothing has run out.
            _ if used.reported + used.charged == 0 || (whole == 0 && used.of_top_ups == 0) => 0,
            0 => 100,
            _ if rest <= whole / 5 => 80,
            _ => 0,
        }
    }
}

impl MeterAccount {
    /// What holds have of the earlier allowance stays good, and takes nothing from the new one.
    fn begin_period(&mut self) {
        self.period_no += 1;
        (self.used, self.held_of_period, self.announced) = (PeriodUse::default(), 0, 0);
    }

    /// An account whose first period is not open yet.
    fn new(license: LicenseId, name: &Arc<str>, at: At) -> Self {
        Self {
            license,
            id: MeterId::of(name),
            name: Arc::clone(name),
            agreement: None,
            period: Period::Never,
            allowance: 0,
            period_no: 0,
            from: at,
            until: At::MAX,
            changed_at: at,
            used: PeriodUse::default(),
            held: 0,
            held_of_period: 0,
            announced: 0,
            total: 0,
            days: BTreeMap::new(),
        }
    }
}

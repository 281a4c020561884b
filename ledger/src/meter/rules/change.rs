//! What staff and payments change: a license's own allowance, its top-ups, its count and its holds.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::command::Command;
use crate::id::{LicenseId, MeterId, TopUpId};
use crate::ledger::Ledger;
use crate::meter::rules::period::Draft;
use crate::meter::rules::terms::{TRIALS_ARE_UNLIMITED, check_amount};
use crate::meter::types::rows::add;
use crate::meter::{AMOUNT_MAX, Agreement, ChangeMeter, HoldEnd, MeterChange, OwnAllowance, TopUp};
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{already_exists, not_allowed, not_found};
use crate::time::At;
use crate::validate::{self, invalid};
use crate::version::Feature;

/// The most top-ups with a rest that one meter of a license can have. Each spend reads them.
const UNSPENT_MAX: usize = 1_000;

impl Ledger {
    /// Applies a change, and records it unless it had been made before.
    pub(crate) fn change_meter(&mut self, actor: Actor, command: &ChangeMeter) -> Result<Outcome, Rejection> {
        let ChangeMeter { license, meter, change } = command;
        self.license(*license).ok_or(not_found(Kind::License))?;
        let is_new = match change {
            MeterChange::Allowance(own) => self.set_allowance(command, *own)?,
            MeterChange::TopUp {
                amount,
                reference,
                until,
            } => self.add_top_up(command, *amount, reference, *until)?,
            MeterChange::RemoveTopUp(id) => {
                let row = self.top_up(*license, *id).filter(|row| row.meter == *meter);
                let is_new = !row.ok_or(not_found(Kind::TopUp))?.is_removed;
                self.meters.change_top_up(*license, *id, |row| row.is_removed = true);
                is_new
            }
            MeterChange::Lower { by, reason } => self.lower_use(command, *by, reason)?,
            MeterChange::ReleaseHold(id) => {
                let hold = self
                    .hold(*id)
                    .filter(|hold| hold.license == *license && hold.meter == *meter);
                hold.ok_or(not_found(Kind::Hold))?;
                self.end_hold(*id, HoldEnd::Close);
                true
            }
        };
        if is_new {
            let draft = self.draft(*license, meter);
            let command = Command::ChangeMeter(Box::new(command.clone()));
            self.record(actor, AuditEvent::Changed { command });
            self.store(draft);
        }
        Ok(Outcome::Done)
    }

    fn set_allowance(&mut self, command: &ChangeMeter, own: Option<OwnAllowance>) -> Result<bool, Rejection> {
        if let Some(OwnAllowance::Amount(amount)) = own {
            check_amount("allowance", amount)?;
        }
        self.check_may_get_more(command)?;
        let terms = self.catalogue.known_terms(command.license);
        let (plan, seats) = (terms.plan.id, terms.seats());
        let agreement = own.map(|allowance| Agreement { allowance, plan, seats });
        let mut draft = self.draft(command.license, &command.meter);
        let is_new = std::mem::replace(&mut draft.account.agreement, agreement) != agreement;
        self.meters.put_account(draft.account);
        Ok(is_new)
    }

    fn add_top_up(
        &mut self,
        command: &ChangeMeter,
        amount: u64,
        reference: &Arc<str>,
        until: Option<At>,
    ) -> Result<bool, Rejection> {
        let (license, id, at) = (command.license, TopUpId::of(&command.meter, reference), self.meta.at);
        if let Some(earlier) = self.top_up(license, id) {
            let is_same = earlier.amount == amount;
            return is_same
                .then_some(false)
                .ok_or_else(|| already_exists(Kind::TopUp, "reference"));
        }
        if !(1..=AMOUNT_MAX).contains(&amount) {
            return Err(invalid("amount", format!("give 1 to {AMOUNT_MAX}, not {amount}")));
        }
        validate::text("reference", reference)?;
        validate::optional(until.as_ref(), |until| validate::future("until", *until, at))?;
        self.check_may_get_more(command)?;
        if self.meters.unspent(license, MeterId::of(&command.meter), at).count() >= UNSPENT_MAX {
            return Err(not_allowed(&format!(
                "the meter has {UNSPENT_MAX} top-ups with a rest; replace some of them with a larger one"
            )));
        }
        let used = self.pay_for_restored_use(license, &command.meter, amount);
        self.meters.put_top_up(TopUp {
            license,
            id,
            meter: Arc::clone(&command.meter),
            reference: Arc::clone(reference),
            amount,
            added_at: at,
            until,
            is_removed: false,
            used,
            held: 0,
        });
        Ok(true)
    }

    /// In the first day after a restore, a new top-up may be one that was lost, and clients may have reported its use
    /// already. So it first pays for what the period has used beyond its allowance. Returns that amount.
    fn pay_for_restored_use(&mut self, license: LicenseId, name: &Arc<str>, most: u64) -> u64 {
        let Draft { mut account, meter, .. } = self.draft(license, name);
        let allowance = meter
            .and_then(|meter| meter.allowance)
            .filter(|_| self.unsettled_until().is_some() && !self.has_meters_at_site(license));
        let used = &mut account.used;
        let beyond = |amount: u64| allowance.map_or(0, |allowance| amount.saturating_sub(allowance).min(most));
        let reported = beyond(used.of_period);
        let repaired = used.charged_of_period * u64::from(self.supports(Feature::Past));
        let paid = beyond(used.of_period + repaired);
        used.of_period -= reported;
        used.charged_of_period -= paid - reported;
        used.of_overage = used.of_overage.min(used.of_period);
        add(&mut used.of_top_ups, paid);
        self.meters.put_account(account);
        paid
    }

    /// Lowers what the open period has paid: first its overage, then its charged holds, then the rest.
    fn lower_use(&mut self, command: &ChangeMeter, by: u64, reason: &str) -> Result<bool, Rejection> {
        validate::reason(reason)?;
        self.meter(command.license, &command.meter)
            .ok_or(not_found(Kind::Meter))?;
        if self.has_meters_at_site(command.license) {
            return Err(not_allowed("a site counts this meter; add a top-up instead"));
        }
        let used = self.draft_now(command.license, &command.meter).0.account.used;
        let most = used.late_overage + used.final_overage + used.of_period + used.charged_of_period;
        if !(1..=most).contains(&by) {
            let problem = format!(
                "give at least 1, and at most the {most} that the allowance and the overage of this period have paid; \
                 to return more, add a top-up"
            );
            return Err(invalid("by", problem));
        }
        let mut account = self.draft(command.license, &command.meter).account;
        let (used, mut rest) = (&mut account.used, by);
        let mut take_from = |counter: &mut u64| {
            let taken = rest.min(*counter);
            (*counter, rest) = (*counter - taken, rest - taken);
            taken
        };
        let apart = take_from(&mut used.late_overage) + take_from(&mut used.final_overage);
        take_from(&mut used.of_overage);
        let charged = take_from(&mut used.charged_of_period);
        used.charged -= charged;
        // The parts can add up to more than `reported`, which stops at the largest amount.
        used.reported = used.reported.saturating_sub(by - charged);
        used.of_period -= by - apart - charged;
        account.total = account.total.saturating_sub(by);
        // A wrong count most likely came on the day with the most use.
        if let Some(largest) = account.days.values_mut().max() {
            *largest = largest.saturating_sub(by);
        }
        self.meters.put_account(account);
        Ok(true)
    }

    fn check_may_get_more(&self, command: &ChangeMeter) -> Result<(), Rejection> {
        self.standing_license(command.license)?;
        self.meter(command.license, &command.meter)
            .ok_or(not_found(Kind::Meter))?;
        if self.is_trial(command.license) {
            return Err(not_allowed(TRIALS_ARE_UNLIMITED));
        }
        Ok(())
    }
}

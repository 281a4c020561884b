//! Spending: holds, and the single spend of a backend.

use std::sync::Arc;

use crate::catalogue::rules::usable::check_usable;
use crate::id::{ActivationNo, HoldId, HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::meter::rules::funds::{split_off_first, sum};
use crate::meter::rules::period::Draft;
use crate::meter::rules::terms::check_amount;
use crate::meter::types::rows::add;
use crate::meter::{AMOUNT_MAX, Hold, HoldEnd, MeterEvent, OpenHold, Portion, Report, Source, Spend, Spender};
use crate::outcome::{Kind, Outcome, Receipt, Rejection};
use crate::reject::{already_exists, not_allowed, not_found};
use crate::seat::Session;
use crate::time::{REMEMBERED_FOR, SessionTime, Span};
use crate::validate::invalid;
use crate::version::Feature;

/// A hold is charged when its client has been silent for this long, plus the time that the client may work offline.
const SILENCE_MAX: Span = Span::from_secs(7 * 86_400);
const OFFLINE_MAX: Span = Span::from_secs(90 * 86_400);

/// A trial's hold ends sooner, because anyone can open one. It holds nothing, so its client only opens another.
const SILENCE_OF_TRIAL: Span = Span::from_secs(86_400);

/// A hold gets at most this share of what is left to spend without calls, and at most that share for offline use. So
/// one process never takes everything from the others.
const AHEAD_DIVISOR: u64 = 16;
const OFFLINE_DIVISOR: u64 = 2;

const OUT_OF_DATE: &str = "the hold has had a report with this or a higher sequence number; send a higher one";

impl Ledger {
    pub(crate) fn open_hold(&mut self, open: &OpenHold) -> Result<Outcome, Rejection> {
        self.settle_sale(open.license);
        let (holder, computer) = self.check_spender(open.license, open.spender, &open.meter)?;
        if self.meters.holds.contains(open.hold) {
            return Err(already_exists(Kind::Hold, "id"));
        }
        self.meters.put_hold(Hold {
            id: open.hold,
            license: open.license,
            meter: Arc::clone(&open.meter),
            opened_by: open.spender,
            holder,
            computer,
            sequence: 0,
            total: 0,
            not_counted: 0,
            portions: Vec::new(),
            offline: 0,
            leeway: if open.repairs { AMOUNT_MAX } else { 0 },
            epoch: self.meta.seq.epoch(),
            reported_at: self.meta.at,
            deadline: self.meta.session_time.after(REMEMBERED_FOR),
        });
        Ok(Outcome::Done)
    }

    /// Books a report, and sets the ceiling. The total is booked even if the ceiling is refused.
    pub(crate) fn report(&mut self, report: &Report) -> Result<Outcome, Rejection> {
        report.validate()?;
        let mut hold = self.hold(report.hold).ok_or(not_found(Kind::Hold))?.clone();
        self.settle_sale(hold.license);
        // A restored row can have a higher number than its client, which has started again after an earlier restore.
        let is_old = report.sequence <= hold.sequence && hold.epoch == self.meta.seq.epoch();
        if is_old && report.end != Some(HoldEnd::Abandon) {
            return self.repeat_report(&hold, report);
        }
        let mut draft = self.draft_to_spend(hold.license, &hold.meter);
        let paid = self.book_total(&mut draft, &mut hold, report);
        let mut refusal = None;
        if let Some(end) = report.end {
            self.meters.remove_hold(hold.id);
            self.empty_hold(&mut draft, &mut hold, end);
        } else {
            refusal = self.set_ceiling(&mut draft, &mut hold, report).err();
            hold.reported_at = self.meta.at;
            // Without a seat, reports cannot keep an empty hold in memory.
            if hold.held() > 0 || self.check_may_raise(&draft, &hold).is_ok() {
                hold.deadline = self.next_deadline(&draft, &hold);
            }
            self.meters.put_hold(hold.clone());
        }
        self.exchange_for_allowance(&mut draft, &paid);
        let receipt = self.receipt(&draft, Some(&hold), refusal);
        self.store(draft);
        Ok(receipt)
    }

    pub(crate) fn spend(&mut self, spend: &Spend) -> Result<Outcome, Rejection> {
        check_amount("amount", spend.amount)?;
        self.settle_sale(spend.license);
        self.check_spender(spend.license, spend.spender, &spend.meter)?;
        self.check_free(&self.draft_to_read(spend.license, &spend.meter), spend.amount)?;
        let mut draft = self.draft_to_spend(spend.license, &spend.meter);
        let paid = self.book(&mut draft, spend.amount);
        self.exchange_for_allowance(&mut draft, &paid);
        let receipt = self.receipt(&draft, None, None);
        self.store(draft);
        Ok(receipt)
    }

    /// Ends a hold whose client is silent. If the last report came before a restore, the client may have settled the
    /// hold in the lost time, so nothing is charged.
    pub(crate) fn expire_hold(&mut self, id: HoldId) {
        let is_restored = self.hold(id).is_some_and(|hold| hold.epoch < self.meta.seq.epoch());
        self.end_hold(id, if is_restored { HoldEnd::Close } else { HoldEnd::Abandon });
    }

    pub(crate) fn end_hold(&mut self, id: HoldId, end: HoldEnd) {
        if let Some(hold) = self.hold(id) {
            self.end_hold_under(self.counted_under(hold.license), id, end);
        }
    }

    /// Ends a hold that the account of this license pays.
    pub(crate) fn end_hold_under(&mut self, license: LicenseId, id: HoldId, end: HoldEnd) {
        if let Some(mut hold) = self.meters.remove_hold(id).filter(|hold| hold.held() > 0) {
            let mut draft = self.draft(license, &hold.meter).spent_by(hold.license);
            self.empty_hold(&mut draft, &mut hold, end);
            self.store(draft);
        }
    }

    fn empty_hold(&mut self, draft: &mut Draft, hold: &mut Hold, end: HoldEnd) {
        let mut amount = 0;
        hold.offline = 0;
        for portion in std::mem::take(&mut hold.portions) {
            match end {
                HoldEnd::Close => self.release_portion(draft, portion),
                HoldEnd::Abandon => amount += self.charge_held(draft, portion),
            }
        }
        if amount > 0 {
            self.record_meter(draft, MeterEvent::HoldCharged { hold: hold.id, amount });
        }
    }

    /// Answers a report that is not newer than the last one, and changes nothing. Only a repetition of the last report
    /// succeeds, and only if its ceiling was granted.
    fn repeat_report(&self, hold: &Hold, report: &Report) -> Result<Outcome, Rejection> {
        let draft = self.draft_to_read(hold.license, &hold.meter);
        if (report.sequence, report.total, report.end) != (hold.sequence, hold.total, None) {
            return Err(not_allowed(OUT_OF_DATE));
        }
        let refusal = (report.ceiling > hold.ceiling()).then(|| {
            let checked = self.check_may_raise(&draft, hold);
            let checked = checked.and_then(|()| self.check_free(&draft, report.ceiling - hold.ceiling()));
            checked.err().unwrap_or_else(|| not_allowed(OUT_OF_DATE))
        });
        Ok(self.receipt(&draft, Some(hold), refusal))
    }

    /// Books the growth of the total, and returns what has paid for it.
    fn book_total(&mut self, draft: &mut Draft, hold: &mut Hold, report: &Report) -> Vec<Portion> {
        let repair = self.repair_of(hold);
        // A restore can have lost any ceiling, and the top-up or the plan that paid for it.
        if hold.epoch < self.meta.seq.epoch() {
            (hold.epoch, hold.sequence, hold.leeway) = (self.meta.seq.epoch(), 0, AMOUNT_MAX);
        }
        let growth = report.total.saturating_sub(hold.total);
        let covered = split_off_first(&mut hold.portions, growth);
        let above = growth - sum(&covered);
        let (mut paid, mut only_shown) = (Vec::new(), report.not_counted.saturating_sub(hold.not_counted));
        if let Some(repair) = repair {
            only_shown += self.book_repair(draft, repair, covered, above);
        } else {
            for portion in covered {
                paid.extend(self.book_held(draft, portion));
            }
            let booked = if draft.is_unlimited() {
                above
            } else {
                above.min(hold.leeway)
            };
            if booked > 0 {
                paid.extend(self.book(draft, booked));
            }
            only_shown += above - booked;
            hold.leeway = hold.leeway.saturating_sub(booked);
        }
        add(&mut draft.account.used.not_counted, only_shown);
        hold.total += growth;
        hold.not_counted = hold.not_counted.max(report.not_counted);
        hold.sequence = hold.sequence.max(report.sequence);
        paid
    }

    /// Gives a hold the ceiling that its client needs, and a share of what is left beyond that. The ceiling never falls
    /// below the one in the report, because the client may be spending up to it.
    fn set_ceiling(&mut self, draft: &mut Draft, hold: &mut Hold, report: &Report) -> Result<(), Rejection> {
        let may_raise = self.check_may_raise(draft, hold);
        if !draft.is_unlimited() {
            hold.portions.retain(|portion| portion.source != Source::Unlimited);
        }
        if may_raise.is_ok() {
            self.replace_earlier_overage(draft, hold);
        }
        let (before, needed) = (hold.held(), report.ceiling.saturating_sub(hold.total));
        hold.offline = hold.offline.min(before);
        if needed > before {
            may_raise.clone()?;
            self.check_free(draft, needed - before)?;
        }
        let (mut wanted, mut offline) = (needed, 0);
        if let Some(meter) = draft.meter.filter(|_| !draft.is_unlimited()) {
            let available = sum(&self.free(draft)).saturating_add(before);
            wanted += report.ahead.min((available - needed) / AHEAD_DIVISOR);
            if report.offline {
                let own = self.hold(hold.id).map_or(0, |stored| stored.offline);
                let others = self
                    .meters
                    .of_computer(hold.license, draft.account.id, hold.computer)
                    .offline
                    - own;
                offline = meter.offline.saturating_sub(others).min(available / OFFLINE_DIVISOR);
            }
        }
        let most = if may_raise.is_ok() {
            AMOUNT_MAX - hold.total
        } else {
            before
        };
        self.resize(draft, hold, wanted.max(offline).min(most));
        hold.offline = offline.min(hold.held());
        Ok(())
    }

    /// Exchanges what a hold has of an earlier period's overage for what is free now, so that new use is no overage
    /// while the new allowance is unused.
    fn replace_earlier_overage(&mut self, draft: &mut Draft, hold: &mut Hold) {
        let (before, period_no) = (hold.held(), draft.account.period_no);
        let is_earlier = |portion: &Portion| matches!(portion.source, Source::Overage(no) if no < period_no);
        if let Some(place) = hold.portions.iter().position(is_earlier)
            && hold.portions[place].amount <= sum(&self.free(draft))
        {
            self.release_portion(draft, hold.portions.remove(place));
            self.resize(draft, hold, before);
        }
    }

    /// Takes from what is free, or releases the portions that would be spent last.
    fn resize(&mut self, draft: &mut Draft, hold: &mut Hold, amount: u64) {
        let before = hold.held();
        if amount > before {
            for taken in self.take_free(draft, amount - before) {
                match hold.portions.iter_mut().find(|portion| portion.source == taken.source) {
                    Some(portion) => portion.amount += taken.amount,
                    None => hold.portions.push(taken),
                }
            }
            hold.leeway = hold.leeway.max(amount);
        } else {
            let kept = split_off_first(&mut hold.portions, amount);
            for portion in std::mem::replace(&mut hold.portions, kept) {
                self.release_portion(draft, portion);
            }
            hold.leeway = hold.leeway.saturating_sub(before - amount);
        }
    }

    /// A loan makes no calls, so the silence of its computer's holds counts from the loan's end.
    pub(crate) fn keep_holds_through_loan(&mut self, no: SessionNo) {
        let Some(loan) = self.session(no).filter(|_| self.supports(Feature::ReturningSeats)) else {
            return;
        };
        let (computer, deadline) = (computer_of(loan), loan.deadline.after(SILENCE_MAX));
        let holds = self.meters.holds_of(loan.license, None);
        let holds = holds.filter(|hold| hold.computer == computer && hold.deadline < deadline);
        for hold in holds.cloned().collect::<Vec<_>>() {
            self.meters.put_hold(Hold { deadline, ..hold });
        }
    }

    /// A hold's deadline after a report. A borrowed seat reports while it is extended, and then keeps its holds.
    fn next_deadline(&self, draft: &Draft, hold: &Hold) -> SessionTime {
        let deadline = self.meta.session_time.after(self.silence_max(draft));
        if !self.supports(Feature::ReturningSeats) || self.loans_of(hold.license, None).next().is_none() {
            return deadline;
        }
        let loans = self.borrowed_by(hold.license, hold.holder);
        let ends = loans.map(|loan| loan.deadline.after(SILENCE_MAX));
        ends.fold(deadline.max(hold.deadline), SessionTime::max)
    }

    fn silence_max(&self, draft: &Draft) -> Span {
        let terms = self.catalogue.known_terms(draft.spender());
        if terms.trial().is_some() {
            return SILENCE_OF_TRIAL;
        }
        let offline = match terms.activation {
            _ if !draft.is_unlimited() && draft.meter.is_none_or(|meter| meter.offline == 0) => Span::default(),
            Some(activation) => activation.offline_for.unwrap_or(OFFLINE_MAX),
            None => terms.plan.terms.grace,
        };
        Span::from_ms(SILENCE_MAX.ms() + offline.min(OFFLINE_MAX).ms())
    }

    fn receipt(&self, draft: &Draft, hold: Option<&Hold>, refusal: Option<Rejection>) -> Outcome {
        let portions = hold.iter().flat_map(|hold| &hold.portions);
        let own = portions.filter(|portion| !portion.source.is_overage() && portion.source != Source::Unlimited);
        Outcome::Metered(Box::new(Receipt {
            license: draft.spender(),
            ceiling: hold.map_or(0, Hold::ceiling),
            offline: hold.map_or(0, |hold| hold.offline),
            own: own.map(|portion| portion.amount).sum(),
            balance: self.balance_of(draft),
            refusal,
        }))
    }

    fn check_free(&self, draft: &Draft, wanted: u64) -> Result<(), Rejection> {
        if wanted <= sum(&self.free(draft)) {
            return Ok(());
        }
        let balance = Box::new(self.balance_of(draft));
        Err(Rejection::MeterLimitReached { wanted, balance })
    }

    /// Rejects a spender without a usable license, a live seat and the meter. Returns its holder and its computer.
    pub fn check_spender(
        &self,
        license: LicenseId,
        spender: Spender,
        meter: &str,
    ) -> Result<(HolderKey, HolderKey), Rejection> {
        self.check_served_here(license)?;
        // A command settles the license first. A read cannot, and must not refuse one that is about to fall back.
        if !self.catalogue.ends.is_due(license, self.meta.at) {
            check_usable(self.catalogue.known_terms(license), self.meta.at)?;
        }
        let (holder, computer) = match spender {
            Spender::Activation(no) => (no.holder(), no.holder()),
            Spender::Session(no) => {
                let session = self.session(no).filter(|it| it.license == license && self.is_live(no));
                let session = session.ok_or(Rejection::SessionNotFound)?;
                (session.holder, computer_of(session))
            }
        };
        self.check_has_seat(license, holder)?;
        self.meter(license, meter).ok_or(not_found(Kind::Meter))?;
        Ok((holder, computer))
    }

    fn check_may_raise(&self, draft: &Draft, hold: &Hold) -> Result<(), Rejection> {
        check_usable(self.catalogue.known_terms(hold.license), self.meta.at)?;
        self.check_has_seat(hold.license, hold.holder)?;
        draft.meter.map(drop).ok_or(not_found(Kind::Meter))
    }

    fn check_has_seat(&self, license: LicenseId, holder: HolderKey) -> Result<(), Rejection> {
        if let Some(no) = ActivationNo::of_holder(holder) {
            let row = self.activation(license, no).filter(|_| !self.is_closed(license, no));
            return self.check_may_run(
                self.catalogue.known_terms(license),
                row.ok_or(Rejection::ActivationEnded)?,
            );
        }
        // Only the newest sessions are read, because a holder can have thousands that have just ended.
        let mut newest = self.sessions.of_holder(license, holder).iter().rev().take(64);
        newest
            .any(|no| self.is_live(*no))
            .then_some(())
            .ok_or(Rejection::SessionNotFound)
    }

    fn is_live(&self, no: SessionNo) -> bool {
        let is_in_time = self.session(no).is_some_and(|it| it.deadline > self.meta.session_time);
        is_in_time && self.closing_of(no).is_none()
    }
}

/// The computer whose holds share a meter's offline amount.
fn computer_of(session: &Session) -> HolderKey {
    let fingerprint = std::array::from_fn(|at| session.fingerprint.as_bytes()[at]);
    let activation = ActivationNo::of_holder(session.holder).map(ActivationNo::holder);
    activation.unwrap_or(HolderKey::from_bytes(fingerprint))
}

impl Draft {
    pub(super) fn is_unlimited(&self) -> bool {
        self.meter.is_some_and(|meter| meter.allowance.is_none())
    }
}

impl Report {
    fn validate(&self) -> Result<(), Rejection> {
        let amounts = [
            ("total", self.total),
            ("not_counted", self.not_counted),
            ("ceiling", self.ceiling),
            ("ahead", self.ahead),
        ];
        amounts
            .into_iter()
            .try_for_each(|(field, it)| check_amount(field, it))?;
        if self.ceiling < self.total {
            return Err(invalid("ceiling", format!("give at least the total, {}", self.total)));
        }
        Ok(())
    }
}

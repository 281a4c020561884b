//! What each statement does to the others. Nothing here reads the ledger.

use std::sync::Arc;

use crate::id::PlanId;
use crate::meter::Period;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::sale::{
    Adoption, Cause, GivenUpdates, PaidFor, Payment, Purchases, Reduction, Sale, Seller, Sold, Statement, Statements,
    Suspension,
};
use crate::time::{At, Span};
use crate::validate::{self, invalid};

/// What a statement needs to know of its license.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    pub now: At,
    /// The license's start.
    pub starts_at: At,
    /// The time from which its periods count if nothing has begun others; `None` for a license that is being created.
    pub origin: Option<At>,
    /// Whether its plan has meters.
    pub has_meters: bool,
    /// The seats of a plan.
    pub seats_of: &'a dyn Fn(PlanId) -> u32,
}

impl Statements {
    /// Takes one statement. After an error, the caller must discard these statements.
    pub fn apply(&mut self, statement: &Statement, context: Context<'_>) -> Result<(), Rejection> {
        let Context { now, origin, .. } = context;
        match *statement {
            Statement::NewSale(sale) => self.begin_sale(sale.checked()?, context)?,
            Statement::Sale(sale) => self.restate_sale(sale.checked()?, context)?,
            Statement::Payment(payment) => self.periods.pay(payment.checked()?, origin, now),
            Statement::Purchases(purchases) => self.buy_more(purchases, context)?,
            Statement::UpgradedFrom(plan) => self.change_gifts(|gifts| _ = gifts.plan.take_if(|it| *it == plan)),
            Statement::Adopt(ref adoption) => self.adopt(adoption, context)?,
            Statement::Suspended(Cause::Staff, _) => return Err(invalid("reason", "staff must give one".to_owned())),
            Statement::Suspended(cause, true) => self.add_suspension(Suspension::new(cause, None)),
            Statement::Suspended(cause, false) => self.suspensions.retain(|it| it.cause != cause),
            Statement::Suspend(ref note) => self.suspend(note)?,
            Statement::Reinstate { all } => self.reinstate(all)?,
            Statement::Plan(plan) => self.set_by_staff(Sold { plan, ..self.present() }),
            Statement::Seats(seats) => self.set_by_staff(Sold {
                seats,
                ..self.present()
            }),
            Statement::UpdatesUntil(until) => self.set_by_staff(Sold {
                updates_until: until.unwrap_or(At::MAX),
                ..self.present()
            }),
            Statement::Late(late) => self.change_gifts(|gifts| gifts.late = late),
            Statement::End(end) => {
                validate::license_dates(context.starts_at, end)?;
                self.set_end(end.unwrap_or(At::MAX));
                if self.sale.seller == Seller::Staff {
                    self.periods.follow(self.sale, now);
                }
            }
            Statement::Extend { until, by } => self.extend(until, by, context)?,
            Statement::NewPeriod => self
                .periods
                .begin(&[Period::Day, Period::Month, Period::Year], now, origin, now),
            Statement::Reduction(next) => self.next = next.map(|it| it.checked(self.sale)).transpose()?.map(Box::new),
            Statement::Contested(is_contested) => self.is_contested = is_contested,
            Statement::FallBack => {}
        }
        Ok(())
    }

    /// Makes the reduction that waits a part of the sale, if its date has come.
    pub(super) fn reduce(&mut self, context: Context<'_>) {
        if let Some(next) = self.next.take_if(|next| next.at <= context.now) {
            let (plan, seats, sale) = (next.plan, next.seats, self.sale);
            self.change_sold(context, |it| {
                it.replace_sale(Sale { plan, seats, ..sale }, false, context);
            });
        }
    }

    /// The plan, the seats and the updates that the license has.
    fn present(&self) -> Sold {
        let terms = self.paid_terms();
        Sold {
            plan: terms.plan,
            seats: terms.seats,
            updates_until: terms.updates_until.unwrap_or(At::MAX),
        }
    }

    fn begin_sale(&mut self, sale: Sale, context: Context<'_>) -> Result<(), Rejection> {
        if sale.seller == Seller::Staff {
            return Err(not_allowed("staff set the values of a license one by one"));
        }
        if !self.has_sale(sale, context) {
            self.replace_sale(sale, true, context);
            (self.purchases, self.next) = (None, None);
            self.change_gifts(|gifts| (gifts.plan, gifts.seats, gifts.updates) = (None, None, None));
        }
        self.periods.follow(sale, context.now);
        Ok(())
    }

    fn restate_sale(&mut self, sale: Sale, context: Context<'_>) -> Result<(), Rejection> {
        if sale.seller != self.sale.seller || sale.seller == Seller::Staff {
            return Err(not_allowed("the license has another seller"));
        }
        if !self.has_sale(sale, context) {
            self.change_sold(context, |it| it.replace_sale(sale, false, context));
        }
        self.periods.follow(sale, context.now);
        Ok(())
    }

    /// Whether a seller only repeats its sale. Further purchases may have turned the seats of its plan into a number.
    fn has_sale(&self, sale: Sale, Context { seats_of, .. }: Context<'_>) -> bool {
        let seats = sale.seats.or(self.adds_seats().then(|| seats_of(sale.plan)));
        Sale { seats, ..sale } == self.sale
    }

    /// Whether further purchases need a number of seats to add to. An upgrade says itself how many seats it adds.
    fn adds_seats(&self) -> bool {
        (self.purchases.as_deref()).is_some_and(|it| it.seats > 0 || it.plan.is_some())
    }

    /// Replaces the base sale, and keeps what is left of the time that staff gave.
    fn replace_sale(&mut self, sale: Sale, is_new: bool, context: Context<'_>) {
        let Context {
            now, starts_at, origin, ..
        } = context;
        let (before, days_left) = (self.sale, self.days_left(now));
        // Another shop can state an end in the past. Billing never backdates one.
        let is_exact = origin.is_none() || (sale.seller == Seller::Shop && self.gifts().days == Span::default());
        let worked_until = if is_exact { At::default() } else { self.end().min(now) };
        self.worked_until = worked_until.max(starts_at.after(Span::from_ms(1)));
        self.sale = sale;
        let is_returned = sale.is_returned && !before.is_returned;
        self.change_gifts(|gifts| {
            gifts.days = if is_returned { Span::default() } else { days_left };
            gifts
                .end
                .take_if(|_| is_new || is_returned || sale.paid_until != before.paid_until);
            gifts.plan.take_if(|_| sale.plan != before.plan);
            // Billing has its own grace.
            if sale.seller != Seller::Shop && sale.grace_until != before.grace_until {
                gifts.late = Span::default();
            }
        });
    }

    fn buy_more(&mut self, purchases: Purchases, context: Context<'_>) -> Result<(), Rejection> {
        validate::seats("seats", purchases.seats)?;
        if self.purchases.is_some() || purchases != Purchases::default() {
            self.change_sold(context, |it| it.purchases = Some(Box::new(purchases)));
        }
        Ok(())
    }

    /// Changes what was sold. The seats and the updates that staff gave follow that change.
    fn change_sold(&mut self, Context { seats_of, .. }: Context<'_>, change: impl FnOnce(&mut Self)) {
        let count = |it: Sold| it.seats.unwrap_or_else(|| seats_of(it.plan));
        let (before, had, base_updates) = (self.sold(), count(self.present()), self.sale.updates_until);
        change(self);
        if self.adds_seats() {
            self.sale.seats.get_or_insert(seats_of(self.sale.plan));
        }
        let (sale, after) = (self.sale, self.sold());
        self.change_gifts(|gifts| {
            // A given plan also gives its seats, unless a number was sold.
            let has_seats = gifts.seats.is_some() || (gifts.plan.is_some() && had != count(before));
            if has_seats && (after.seats, count(after)) != (before.seats, count(before)) {
                let sum = had.saturating_add(count(after)).saturating_sub(count(before));
                gifts.seats = (sale.seller != Seller::Subscription).then_some(Some(sum.clamp(1, Purchases::SEATS_MAX)));
            }
            if let Some(GivenUpdates::Exactly(until) | GivenUpdates::AtLeast(until)) = gifts.updates
                && after.updates_until != before.updates_until
            {
                // A renewal in the portal counts from the given end itself. Another shop does not know of that end.
                let given = until.since(before.updates_until);
                gifts.updates = match until {
                    _ if sale.updates_until == base_updates => Some(until),
                    At::MAX => (before.updates_until < At::MAX).then_some(until),
                    _ => (given > Span::default()).then(|| after.updates_until.after(given)),
                }
                .map(GivenUpdates::AtLeast);
            }
        });
    }

    /// Makes the license have these values: as its base sale if only staff have sold anything, and otherwise as gifts.
    fn set_by_staff(&mut self, wanted: Sold) {
        if self.is_only_staffs() {
            (self.sale.plan, self.sale.seats) = (wanted.plan, wanted.seats);
            self.sale.updates_until = wanted.updates_until;
            return;
        }
        let (sold, present) = (self.sold(), self.present());
        self.change_gifts(|gifts| {
            if wanted.plan != present.plan {
                gifts.plan = Some(wanted.plan).filter(|it| *it != sold.plan);
            }
            if wanted.seats != present.seats {
                gifts.seats = Some(wanted.seats).filter(|it| *it != sold.seats);
            }
            if wanted.updates_until != present.updates_until {
                let until = Some(wanted.updates_until).filter(|it| *it != sold.updates_until);
                gifts.updates = until.map(GivenUpdates::Exactly);
            }
        });
    }

    fn set_end(&mut self, end: At) {
        self.worked_until = At::default();
        if self.sale.seller == Seller::Staff {
            (self.sale.paid_until, self.sale.grace_until) = (end, end);
        } else {
            let end = Some(end).filter(|end| *end != self.sale.grace_until);
            self.change_gifts(|gifts| (gifts.end, gifts.days) = (end, Span::default()));
        }
    }

    fn extend(
        &mut self,
        until: At,
        by: PaidFor,
        Context {
            now, starts_at, origin, ..
        }: Context<'_>,
    ) -> Result<(), Rejection> {
        validate::license_dates(starts_at, Some(until))?;
        let from = self.end().max(now);
        if until <= from {
            return Err(invalid("by", "it must lead to a later end".to_owned()));
        }
        if self.sale.seller == Seller::Staff {
            self.set_end(until);
            self.periods.begin(by.begins(), from, origin, now);
        } else {
            self.worked_until = self.worked_until.max(now);
            let days = until.since(self.days_from());
            self.change_gifts(|gifts| gifts.days = days);
        }
        Ok(())
    }

    fn add_suspension(&mut self, suspension: Suspension) {
        if let Err(place) = self.suspensions.binary_search_by_key(&suspension.cause, |it| it.cause) {
            self.suspensions.insert(place, suspension);
        }
    }

    fn suspend(&mut self, note: &Arc<str>) -> Result<(), Rejection> {
        validate::reason(note)?;
        if self.suspensions.iter().any(|it| it.cause == Cause::Staff) {
            return Err(not_allowed(
                "the license is suspended already; reinstate it to suspend it for another reason",
            ));
        }
        self.add_suspension(Suspension::new(Cause::Staff, Some(Arc::clone(note))));
        Ok(())
    }

    fn reinstate(&mut self, all: bool) -> Result<(), Rejection> {
        // Those of staff come first.
        let first = self.active_suspensions().next().map(|it| it.cause);
        match first {
            None => return Err(not_allowed("the license is not suspended")),
            Some(first) if !first.is_staffs() && !all => {
                return Err(not_allowed(&format!(
                    "staff have not suspended the license ({}); to let it work anyway, reinstate it with `all`",
                    first.reason()
                )));
            }
            Some(_) => self.suspensions.retain(|it| !it.cause.is_staffs()),
        }
        self.suspensions.iter_mut().for_each(|it| it.is_overridden |= all);
        Ok(())
    }

    /// Takes over a sale from before cluster version 6. The terms stay the same.
    fn adopt(&mut self, adoption: &Adoption, context: Context<'_>) -> Result<(), Rejection> {
        let (present, terms, now) = (self.present(), self.paid_terms(), context.now);
        let end = terms.expires_at.unwrap_or(At::MAX);
        self.next = None;
        (self.sale, self.given, self.worked_until) = (adoption.sale.checked()?, None, At::default());
        let purchases = adoption.purchases.or(self.purchases.as_deref().copied());
        self.buy_more(purchases.unwrap_or_default(), context)?;
        let updates = adoption.updates_given.filter(|_| !self.is_only_staffs());
        self.change_gifts(|gifts| (gifts.late, gifts.updates) = (terms.late, updates.map(GivenUpdates::AtLeast)));
        self.set_by_staff(present);
        // An end that has passed can be later than the sale's, because billing never backdated one.
        if self.sale.seller != Seller::Staff && (self.sale.grace_until..=now).contains(&end) {
            self.worked_until = end;
        } else {
            self.set_end(end);
        }
        self.sale.is_returned &= terms.late == Span::default();
        if let Some(cause) = adoption.suspended.filter(|cause| !cause.is_staffs()) {
            self.add_suspension(Suspension {
                is_overridden: true,
                ..Suspension::new(cause, None)
            });
        }
        // No renewal moved a reset before. Without meters nobody knows a reset yet, so the next one may.
        (self.periods.last, self.periods.is_shifted) = (adoption.payment, context.has_meters);
        self.periods.is_bought = adoption.bought_at.is_some();
        // Without meters, no period is open, and those of later meters count from the purchase.
        if let Some(bought_at) = adoption.bought_at.filter(|_| !context.has_meters) {
            self.periods.begin(&Period::ALL, bought_at, context.origin, now);
        }
        Ok(())
    }
}

impl Sale {
    fn checked(self) -> Result<Self, Rejection> {
        validate::optional(self.seats.as_ref(), |seats| validate::seats("seats", *seats))?;
        for (field, date) in [("expires_at", self.grace_until), ("updates_until", self.updates_until)] {
            validate::optional(date.unless_never().as_ref(), |date| validate::date(field, *date))?;
        }
        if self.grace_until < self.paid_until {
            return Err(invalid("paid_until", "it must not be after `expires_at`".to_owned()));
        }
        if self.renews && (self.is_returned || self.paid_until == At::MAX) {
            return Err(invalid(
                "renews",
                "only a running sale with an end can renew".to_owned(),
            ));
        }
        Ok(self)
    }
}

impl Reduction {
    fn checked(self, sale: Sale) -> Result<Self, Rejection> {
        validate::optional(self.seats.as_ref(), |seats| validate::seats("seats", *seats))?;
        if sale.seller != Seller::Subscription {
            return Err(not_allowed("only a reduction of a subscription can wait"));
        }
        Ok(self)
    }
}

impl Payment {
    fn checked(self) -> Result<Self, Rejection> {
        validate::date("periods_from", self.from)?;
        if self.until < self.from {
            return Err(invalid(
                "periods_from",
                "it must not be after the end of the paid time".to_owned(),
            ));
        }
        Ok(self)
    }
}

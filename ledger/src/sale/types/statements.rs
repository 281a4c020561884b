//! The statements about a license, and the terms that follow from them. An end of [`At::MAX`] means never.

use serde::{Deserialize, Serialize};

use crate::catalogue::{Dates, Entitlements, License, LicenseStatus};
use crate::id::{CustomerId, PlanId, ProductId};
use crate::sale::{PaidTime, Periods, Suspension};
use crate::time::{At, Span};

/// Who keeps the base sale of a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Seller {
    /// Staff, an import or a batch. Free and trial licenses count as theirs.
    Staff,
    /// A subscription at Stripe.
    Subscription,
    /// A one-time payment at Stripe.
    OneTime,
    /// Another shop.
    Shop,
}

/// The base sale of a license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sale {
    pub seller: Seller,
    pub plan: PlanId,
    /// `None` for the seats of the plan.
    pub seats: Option<u32>,
    pub updates_until: At,
    /// The end of the paid time; zero if nothing is paid.
    pub paid_until: At,
    /// The end of the grace after the paid time. Without a grace, it equals `paid_until`.
    pub grace_until: At,
    /// Whether a subscription will pay for the time after `paid_until`.
    pub renews: bool,
    /// Whether a refund or a lost dispute has ended the sale.
    pub is_returned: bool,
}

impl Sale {
    /// The sale by staff that gives a license its present values.
    pub(crate) fn of_row(license: &License, dates: Dates) -> Self {
        let end = license.expires_at.unwrap_or(At::MAX);
        Self {
            seller: Seller::Staff,
            plan: license.plan,
            seats: license.seats,
            updates_until: dates.updates_until.unwrap_or(At::MAX),
            paid_until: end,
            grace_until: end,
            renews: false,
            is_returned: false,
        }
    }
}

/// The plan and the seats that a subscription has from the end of its paid period.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Reduction {
    pub at: At,
    pub plan: PlanId,
    /// `None` for the seats of the plan.
    pub seats: Option<u32>,
}

/// The free plan that a license has because it has ended. The other statements stay as they are.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Free {
    pub plan: PlanId,
    /// The paid plan's `falls_back_to` that the license has followed. It differs from `plan` only if the license could
    /// not change, because its token would be too large for example.
    pub setting: Option<PlanId>,
    /// No other license of this customer and product falls back.
    pub owner: (CustomerId, ProductId),
    pub updates_until: Option<At>,
    /// The license's own entitlements. They return with its paid plan.
    pub entitlements: Entitlements,
}

/// What was bought in addition to the base sale.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Purchases {
    /// The plan to which the upgrades lead.
    pub plan: Option<PlanId>,
    /// The added seats.
    pub seats: u32,
    /// The length of all renewals of updates together.
    pub updates: Span,
    /// The earliest end of updates. It matters if a renewal was bought after the updates had ended.
    pub updates_until_min: At,
}

impl Purchases {
    /// The most seats that a license can have.
    pub const SEATS_MAX: u32 = 10_000_000;

    /// Adds a renewal of updates. It counts from their end, or from `earliest` if that is later.
    pub fn renew_updates(&mut self, earliest: At, length: Span) {
        self.updates = Span::from_ms(self.updates.ms().saturating_add(length.ms()));
        self.updates_until_min = self.updates_until_min.max(earliest).after(length);
    }

    /// What a base sale gives together with these purchases.
    pub fn on_top_of(self, base: Sold) -> Sold {
        let with_added = |seats: u32| seats.saturating_add(self.seats).min(Self::SEATS_MAX);
        Sold {
            plan: self.plan.unwrap_or(base.plan),
            seats: base.seats.map(with_added),
            updates_until: base.updates_until.after(self.updates).max(self.updates_until_min),
        }
    }
}

/// The plan, the seats and the updates that were sold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sold {
    pub plan: PlanId,
    /// `None` for the seats of the plan.
    pub seats: Option<u32>,
    pub updates_until: At,
}

/// What staff have given. Each value overrides the one that was sold.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Gifts {
    /// Time after the end. It is used up as it passes.
    pub days: Span,
    /// The end, until the paid time changes.
    pub end: Option<At>,
    /// The plan, until the base sale's plan changes.
    pub plan: Option<PlanId>,
    /// The seats; `Some(None)` for those of the plan.
    #[allow(clippy::option_option, reason = "as in `UpdateLicense`")]
    pub seats: Option<Option<u32>>,
    pub updates: Option<GivenUpdates>,
    /// The late period.
    pub late: Span,
}

/// An end of updates that staff have set.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum GivenUpdates {
    Exactly(At),
    /// The sold updates have changed since. No payment and no refund leads to an earlier end than this one.
    AtLeast(At),
}

/// All statements about a license.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Statements {
    pub sale: Sale,
    /// `None` until something was bought in addition.
    pub purchases: Option<Box<Purchases>>,
    /// `None` if staff have given nothing. [`Self::gifts`] is easier to read.
    pub given: Option<Box<Gifts>>,
    /// The license has worked until this time, so its end is never earlier, and given days never count from earlier.
    pub worked_until: At,
    /// At most one for each cause, in the order of the causes.
    pub suspensions: Vec<Suspension>,
    pub periods: Periods,
    /// The reduction that waits.
    pub next: Option<Box<Reduction>>,
    /// Whether a dispute or a revocation excludes the free plan.
    pub is_contested: bool,
    pub free: Option<Box<Free>>,
}

/// The values of a license that follow from its statements.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Terms {
    pub plan: PlanId,
    pub seats: Option<u32>,
    pub expires_at: Option<At>,
    pub late: Span,
    pub updates_until: Option<At>,
    /// Never revoked, because a revoked license takes no statement.
    pub status: LicenseStatus,
}

impl Statements {
    /// The statements of a license that has only a base sale.
    pub fn new(sale: Sale) -> Self {
        Self {
            sale,
            purchases: None,
            given: None,
            worked_until: At::default(),
            suspensions: Vec::new(),
            periods: Periods::default(),
            next: None,
            is_contested: false,
            free: None,
        }
    }

    /// Whether only staff have sold anything. Their changes then replace the base sale, and are no gifts.
    pub fn is_only_staffs(&self) -> bool {
        self.sale.seller == Seller::Staff && self.purchases.is_none()
    }

    pub fn gifts(&self) -> Gifts {
        self.given.as_deref().copied().unwrap_or_default()
    }

    pub(crate) fn change_gifts(&mut self, change: impl FnOnce(&mut Gifts)) {
        let mut gifts = self.gifts();
        change(&mut gifts);
        self.given = (gifts != Gifts::default()).then(|| Box::new(gifts));
    }

    /// What the base sale and the further purchases give together.
    pub fn sold(&self) -> Sold {
        let base = Sold {
            plan: self.sale.plan,
            seats: self.sale.seats,
            updates_until: self.sale.updates_until,
        };
        self.purchases.as_deref().map_or(base, |more| more.on_top_of(base))
    }

    /// The time from which given days count.
    pub fn days_from(&self) -> At {
        self.gifts().end.unwrap_or(self.sale.grace_until).max(self.worked_until)
    }

    /// The license's end, without its late period.
    pub fn end(&self) -> At {
        self.days_from().after(self.gifts().days)
    }

    /// The given days that have not passed.
    pub fn days_left(&self, now: At) -> Span {
        self.end().since(self.days_from().max(now))
    }

    /// The late period. A refund ends a license without one, unless staff have given time since.
    fn late(&self) -> Span {
        let gifts = self.gifts();
        let is_over = self.sale.is_returned && gifts.end.is_none() && gifts.days == Span::default();
        if is_over { Span::default() } else { gifts.late }
    }

    /// The license's end with its late period. A free plan follows then.
    pub fn works_until(&self) -> At {
        self.end().after(self.late())
    }

    /// The time that decides which periods of meters begin. An end that staff have set counts as paid.
    pub fn paid_time(&self) -> PaidTime {
        let endless = self.free.as_ref().map(|_| At::MAX);
        PaidTime {
            paid_until: endless.or(self.gifts().end).unwrap_or(self.sale.paid_until),
            works_until: endless.unwrap_or_else(|| self.works_until()),
            renews: self.sale.renews,
        }
    }

    /// The suspensions that stop the license.
    pub fn active_suspensions(&self) -> impl Iterator<Item = &Suspension> {
        self.suspensions.iter().filter(|it| !it.is_overridden)
    }

    /// Computes the license.
    pub fn terms(&self) -> Terms {
        let paid = self.paid_terms();
        match &self.free {
            None => paid,
            Some(free) => Terms {
                plan: free.plan,
                seats: None,
                expires_at: None,
                updates_until: free.updates_until,
                ..paid
            },
        }
    }

    /// Computes the license as it is without a free plan.
    pub fn paid_terms(&self) -> Terms {
        let (sold, gifts) = (self.sold(), self.gifts());
        let updates_until = match gifts.updates {
            None => sold.updates_until,
            Some(GivenUpdates::Exactly(until)) => until,
            Some(GivenUpdates::AtLeast(until)) => until.max(sold.updates_until),
        };
        let reason = self.active_suspensions().next().map(Suspension::reason);
        Terms {
            plan: gifts.plan.unwrap_or(sold.plan),
            seats: gifts.seats.unwrap_or(sold.seats),
            expires_at: self.end().unless_never(),
            late: self.late(),
            updates_until: updates_until.unless_never(),
            status: reason.map_or(LicenseStatus::Active, |reason| LicenseStatus::Suspended { reason }),
        }
    }
}

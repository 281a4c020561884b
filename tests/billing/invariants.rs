//! The six invariants of billing.

use std::collections::{BTreeMap, BTreeSet};

use ledger::catalogue::{License, LicenseStatus};
use ledger::id::LicenseId;
use ledger::outcome::Rejection;
use usher_billing::key;
use usher_billing::settings::Policy;
use usher_notices::mail::{self, Kind};

use crate::model::Model;
use crate::vendor::{PLANS, Vendor};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Invariant {
    /// A subscription has at most one license, which keeps its key and has at most one running subscription.
    OneSaleOneLicense,
    /// After a full reconciliation, a license matches the current state at Stripe.
    Convergence,
    /// A license works while it is paid and not blocked, and never after its end.
    PaidMeansUsable,
    /// Billing never changes a suspension or revocation that a person made.
    PeopleWin,
    /// A license grants the bought seats, without unpaid changes, and a change ends no session.
    Seats,
    /// Billing cancels a subscription only if a person who knows all its payments would cancel it too.
    NoGuess,
}

use Invariant::{Convergence, NoGuess, OneSaleOneLicense, PaidMeansUsable, PeopleWin, Seats};

#[derive(Default)]
pub(crate) struct Watch {
    pub(crate) policy: Policy,
    pub(crate) violated: BTreeSet<Invariant>,
    pub(crate) reached: BTreeSet<&'static str>,
    /// The first license of each subscription.
    licenses: BTreeMap<String, LicenseId>,
    /// For each license, the last subscription that paid for it.
    payers: BTreeMap<LicenseId, String>,
    /// The last status that a person set.
    decided: BTreeMap<LicenseId, LicenseStatus>,
    /// The subscriptions that had a reason for revoking their license at any time.
    revoking: BTreeSet<String>,
}

impl Watch {
    pub(crate) fn new(policy: Policy) -> Self {
        Self {
            policy,
            ..Self::default()
        }
    }

    pub(crate) fn check(&mut self, invariant: Invariant, holds: bool) {
        self.violated.extend((!holds).then_some(invariant));
    }

    pub(crate) fn reach(&mut self, case: &'static str, happened: bool) {
        self.reached.extend(happened.then_some(case));
    }

    pub(crate) fn fetched(&mut self, model: &Model) {
        self.revoking
            .extend(model.revokes(self.policy).then(|| model.id.clone()));
        let papers = &model.papers;
        self.reach("add-on", !papers.add_ons.is_empty());
        self.reach("part returned", !papers.extras.is_empty());
        self.reach("migrated", papers.is_migrated);
        self.reach("debit failed", papers.has_failed_debit);
        self.reach("collection paused", model.is_waived);
        self.reach("unused time paid back", model.was_paid_back());
    }

    pub(crate) fn canceled(&mut self, is_deserved: bool) {
        self.reach("canceled by usher", true);
        self.check(NoGuess, is_deserved);
    }

    pub(crate) fn by_person(&mut self, vendor: &Vendor, license: LicenseId) {
        self.decided
            .insert(license, vendor.ledger.license(license).unwrap().status.clone());
    }

    pub(crate) fn after_commit(&mut self, vendor: &Vendor, subscription: &str, sessions_before: usize) {
        let ledger = &vendor.ledger;
        let license = vendor.license_of(subscription);
        if let Some(license) = license.filter(|_| !self.licenses.contains_key(subscription)) {
            self.licenses.insert(subscription.to_owned(), license);
            let earlier = self.payers.insert(license, subscription.to_owned());
            self.reach("bought again", earlier.is_some());
            self.check(OneSaleOneLicense, mail::is_queued(ledger, Kind::Key, subscription, 0));
        }
        self.check(OneSaleOneLicense, self.licenses.get(subscription) == license.as_ref());
        self.check(OneSaleOneLicense, ledger.licenses(None).count() == self.payers.len());
        let stands = |(id, status): (&LicenseId, &LicenseStatus)| {
            *status == LicenseStatus::Active || ledger.license(*id).unwrap().status == *status
        };
        self.check(PeopleWin, self.decided.iter().all(stands));
        let has_expired = ledger
            .licenses(None)
            .any(|license| license.expires_at <= Some(vendor.now));
        self.check(Seats, has_expired || ledger.session_count() == sessions_before);
    }

    pub(crate) fn after_comparison(&mut self, vendor: &mut Vendor, stripe: &[Model]) {
        for model in stripe {
            self.check(Convergence, !model.deserves_cancellation() || model.has_ended());
            let Some(id) = self.licenses.get(&model.id).copied() else {
                let may_be_replaced = model.keeps.is_some() && model.has_ended();
                let is_blocked = model.suspends(self.policy) || model.revokes(self.policy);
                self.check(
                    PaidMeansUsable,
                    model.end(self.policy) <= vendor.now || is_blocked || may_be_replaced,
                );
                continue;
            };
            self.check(
                OneSaleOneLicense,
                key::current(&vendor.lookup, &vendor.ledger, id).is_some(),
            );
            let license = vendor.ledger.license(id).unwrap().clone();
            if self.payers[&id] != model.id {
                self.check(OneSaleOneLicense, model.has_ended());
            } else if matches!(license.status, LicenseStatus::Revoked { .. }) {
                self.reach("revoked", true);
                self.check(
                    PaidMeansUsable,
                    self.revoking.contains(&model.id) || self.decided.get(&id) == Some(&license.status),
                );
            } else {
                self.convergence(vendor, model, &license);
                self.use_seats(vendor, model, &license);
            }
        }
    }

    fn convergence(&mut self, vendor: &Vendor, model: &Model, license: &License) {
        self.reach(model.status, true);
        self.reach("refunded", model.reversed);
        self.reach(
            "paid time after a lost dispute",
            model.lost.is_some() && model.paid_until() > vendor.now,
        );
        let (plan, _) = model.granted(self.policy, vendor.now);
        self.reach("plan withheld", plan != model.plan);
        self.check(Convergence, license.plan == PLANS[plan].1);
        self.check(
            Convergence,
            license.expires_at.unwrap().max(vendor.now) == model.end(self.policy).max(vendor.now),
        );
        let is_active = license.status == LicenseStatus::Active;
        let is_blocked = model.suspends(self.policy) || model.revokes(self.policy);
        match self.decided.get(&license.id) {
            None => self.check(Convergence, is_active != is_blocked && !model.revokes(self.policy)),
            Some(LicenseStatus::Active) => self.check(Convergence, is_active || is_blocked),
            Some(_) => self.reach("suspended by a person", true),
        }
    }

    /// Takes seats until the ledger refuses.
    fn use_seats(&mut self, vendor: &mut Vendor, model: &Model, license: &License) {
        let held = vendor.ledger.seats_in_use(license.id);
        let refusal = (0..10).find_map(|_| vendor.acquire(license.id).err());
        let is_usable = !matches!(
            refusal,
            Some(
                Rejection::LicenseExpired { .. }
                    | Rejection::LicenseSuspended { .. }
                    | Rejection::LicenseNotStarted { .. }
            )
        );
        let is_blocked = model.suspends(self.policy)
            || self
                .decided
                .get(&license.id)
                .is_some_and(|status| *status != LicenseStatus::Active);
        if is_usable {
            self.check(PaidMeansUsable, vendor.now < model.end(self.policy));
            let (_, seats) = model.granted(self.policy, vendor.now);
            self.reach("seats withheld", seats < model.seats);
            self.check(Seats, vendor.ledger.seats_in_use(license.id) == held.max(seats));
            self.reach("more seats held than bought", held > model.seats);
        } else {
            self.check(PaidMeansUsable, is_blocked || model.paid_until() <= vendor.now);
        }
    }
}

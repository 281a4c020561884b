//! One random history of one-time payments.

use std::collections::{BTreeMap, BTreeSet};

use ledger::catalogue::{CreateCustomer, License, LicenseStatus, UpdateCustomer};
use ledger::command::Command;
use ledger::erasure::{ERASED_CUSTOMER, Erase, Personal};
use ledger::id::{CustomerId, LicenseId};
use ledger::outcome::Rejection;
use ledger::time::{At, Span};
use usher_bench::splitmix::Chance;
use usher_billing::one_time::order::{Buys, Order};
use usher_billing::one_time::payment::{Payment, PaymentState};
use usher_billing::one_time::reconcile::Run;
use usher_billing::reconcile::Step;
use usher_billing::settings::{OnDispute, OnRefund, Policy};
use usher_billing::statistics::Sales;
use usher_billing::{days, key};
use usher_node::documents::{self, Transaction};
use usher_notices::mail::{self, Kind};
use usher_people::sign_up::unopened;

use super::model::Model;
use crate::fault::Fault;
use crate::invariants::Invariant::{Convergence, NoGuess, OneSaleOneLicense, PaidMeansUsable, PeopleWin, Seats};
use crate::invariants::Watch;
use crate::vendor::{CUSTOMER, PLANS, Vendor};

const PAYMENTS_MAX: usize = 10;
const TEAM: CustomerId = CustomerId::from_bytes([9; 16]);

/// A node that is reconciling a payment.
struct Node {
    payment: usize,
    run: Run,
    decided: Option<Transaction>,
}

pub(crate) struct History {
    pub(crate) watch: Watch,
    chance: Chance,
    vendor: Vendor,
    stripe: Vec<Model>,
    nodes: Vec<Node>,
    /// The first license of each payment.
    licenses: BTreeMap<usize, LicenseId>,
    /// The last status that a person set for each license.
    decided: BTreeMap<LicenseId, LicenseStatus>,
    fetches: u64,
    fault: Option<Fault>,
}

impl History {
    pub(crate) fn run(seed: u64, fault: Option<Fault>) -> Watch {
        let mut chance = Chance(seed);
        let policy = Policy {
            on_refund: [OnRefund::End, OnRefund::Revoke, OnRefund::Keep][chance.below(3)],
            on_dispute: [OnDispute::Flag, OnDispute::Suspend][chance.below(2)],
            ..Policy::default()
        };
        let mut history = Self {
            watch: Watch::new(policy),
            chance,
            vendor: Vendor::for_seed(seed),
            stripe: Vec::new(),
            nodes: Vec::new(),
            licenses: BTreeMap::new(),
            decided: BTreeMap::new(),
            fetches: 0,
            fault,
        };
        history.buy();
        for nth in 0..40 + history.chance.below(160) as u64 {
            if nth == seed % 40 * 3 {
                history.vendor.upgrade(seed.is_multiple_of(2));
            }
            history.act();
        }
        history.compare();
        history.restore();
        history.watch
    }

    fn act(&mut self) {
        self.vendor.wait(Span::from_secs(1));
        let any = self.chance.below(self.stripe.len());
        match self.chance.below(50) {
            0..=4 if self.stripe.len() < PAYMENTS_MAX => self.buy(),
            5..=10 => self.stripe[any].change(&mut self.chance),
            11 => self.vendor.wait(days([20, 400][self.chance.below(2)])),
            12 => self.person(any),
            24 => self.erase(),
            25 => self.merge(),
            // Events are lost, repeated and reordered, so any payment may be fetched at any time.
            13..=22 => {
                let node = self.fetch(any);
                self.nodes.push(node);
            }
            23 => self.watch.reach("crash", self.nodes.pop().is_some()),
            _ if !self.nodes.is_empty() => {
                let node = self.nodes.swap_remove(self.chance.below(self.nodes.len()));
                let node = self.advance(node);
                self.nodes.extend(node);
            }
            _ => {}
        }
    }

    /// Buys an addition to a license, buys a refunded license again, or buys a new one.
    fn buy(&mut self) {
        let mut order = Order {
            buys: Buys::License,
            customer: CUSTOMER,
            plan: PLANS[self.chance.below(2)].1,
            seats: [1, 3][self.chance.below(2)],
            updates_days: [Some(365), Some(30), None][self.chance.below(3)],
            updates_from: None,
            license: None,
            replaces: None,
            packs: None,
            base_packs: None,
            from_plan: None,
            all_updates: false,
            builds_on: None,
            top_up: None,
        };
        let chosen = self.chance.below(self.stripe.len().max(1));
        if let Some(license) = self.licenses.get(&chosen).copied() {
            let (old, policy) = (&self.stripe[chosen], self.watch.policy);
            let is_continued = self
                .stripe
                .iter()
                .any(|new| new.order.replaces.as_ref() == Some(&old.id));
            let can_return = old.order.buys == Buys::License && policy.on_refund != OnRefund::Revoke;
            order.license = Some(license);
            let is_upgraded = self
                .stripe
                .iter()
                .any(|new| new.order.builds_on.as_ref() == Some(&old.id));
            if can_return && !old.is_valid(policy) && !is_continued {
                order.replaces = Some(old.id.clone());
            } else if can_return && old.order.plan != order.plan && !is_upgraded {
                (order.buys, order.updates_days, order.seats) = (Buys::Upgrade, None, 0);
                (order.from_plan, order.builds_on) = (Some(old.order.plan), Some(old.id.clone()));
            } else if self.chance.below(2) == 0 {
                (order.buys, order.updates_days) = (Buys::Seats, None);
            } else {
                (order.buys, order.seats, order.updates_days) = (Buys::Updates, 0, Some(365));
            }
        }
        let model = Model::new(self.stripe.len(), order, self.vendor.now, &mut self.chance);
        self.stripe.push(model);
    }

    fn person(&mut self, payment: usize) {
        let Some(license) = self.licenses.get(&payment).copied() else {
            return;
        };
        let reason = "abuse".into();
        let command = match self.chance.below(6) {
            0 | 1 => Command::ReinstateLicense { license },
            2 => Command::RevokeLicense { license, reason },
            _ => Command::SuspendLicense { license, reason },
        };
        if self.vendor.apply(command).is_ok() {
            let status = self.vendor.ledger.license(license).unwrap().status.clone();
            self.decided.insert(license, status);
        }
    }

    /// Erases the customer's name, and the reasons that people gave.
    fn erase(&mut self) {
        let is_by_person = |(_, status): &(&LicenseId, &LicenseStatus)| **status != LicenseStatus::Active;
        let licenses: Vec<_> = self.decided.iter().filter(is_by_person).map(|(id, _)| *id).collect();
        let erase = Erase {
            rows: licenses.iter().copied().map(Personal::Reason).collect(),
            ..Erase::default()
        };
        let rename = UpdateCustomer {
            id: CUSTOMER,
            if_version: None,
            name: Some(ERASED_CUSTOMER.into()),
            email: Some(None),
            reference: Some(None),
        };
        self.vendor.apply(Command::Erase(Box::new(erase))).unwrap();
        self.vendor.apply(Command::UpdateCustomer(rename)).unwrap();
        self.watch.reach("erased", !licenses.is_empty());
        for id in licenses {
            self.decided
                .insert(id, self.vendor.ledger.license(id).unwrap().status.clone());
        }
    }

    /// The buyer adds all purchases to an account. Stripe's metadata still name the first customer.
    fn merge(&mut self) {
        let team = CreateCustomer {
            id: TEAM,
            name: "Team".into(),
            email: None,
            reference: None,
        };
        if self.vendor.apply(Command::CreateCustomer(team)).is_ok() {
            let mut transaction = Transaction::default();
            unopened::merge(&mut transaction, CUSTOMER, TEAM);
            self.vendor.commit(transaction).unwrap();
        }
        let licenses = unopened::licenses(&self.vendor.ledger, CUSTOMER).map(|row| (row.id, row.version));
        for (license, if_version) in licenses.collect::<Vec<_>>() {
            let customer = TEAM;
            self.vendor
                .apply(Command::MoveLicense {
                    license,
                    if_version,
                    customer,
                })
                .unwrap();
            self.watch.reach("merged", true);
        }
    }

    fn fetch(&mut self, payment: usize) -> Node {
        let (model, ledger) = (&self.stripe[payment], &self.vendor.ledger);
        self.fetches += 1;
        let run = Run {
            id: self.fetches,
            began_at: Payment::of(ledger, &model.id).map(|stored| stored.revision),
            fetched: model.fetch(ledger, self.fault),
            policy: self.watch.policy,
        };
        Node {
            payment,
            run,
            decided: None,
        }
    }

    /// Runs one step of a node's reconciliation. Returns `None` when it has finished.
    fn advance(&mut self, mut node: Node) -> Option<Node> {
        if let Some(transaction) = node.decided.take() {
            let committed = self.commit(node.payment, transaction);
            return Some(if committed { node } else { self.fetch(node.payment) });
        }
        let ledger = &self.vendor.ledger;
        match node.run.step(ledger, &self.vendor.lookup) {
            Step::Commit(transaction) => node.decided = Some(*transaction),
            Step::Done(_) => return None,
            Step::Overtaken if self.fault == Some(Fault::WritesOlderData) => {
                node.run.began_at = Payment::of(ledger, &node.run.fetched.id).map(|stored| stored.revision);
            }
            Step::Overtaken => {
                self.watch.reach("overtaken", true);
                node = self.fetch(node.payment);
            }
        }
        Some(node)
    }

    fn commit(&mut self, payment: usize, transaction: Transaction) -> bool {
        let result = self.vendor.commit(transaction.clone());
        let is_conflict = matches!(
            result,
            Err(Rejection::DocumentChanged | Rejection::VersionConflict { .. })
        );
        self.watch.reach("conflict", is_conflict);
        let was_revoked = result
            .as_ref()
            .is_err_and(|why| why.to_string().contains("was revoked"));
        assert!(result.is_ok() || is_conflict || was_revoked, "{result:?}");
        assert!(self.vendor.commit(transaction).is_err(), "a step was applied twice");
        let (ledger, model) = (&self.vendor.ledger, &self.stripe[payment]);
        if let Some(license) = Payment::of(ledger, &model.id).and_then(|stored| stored.value.license) {
            let first = *self.licenses.entry(payment).or_insert(license);
            let is_mailed = model.order.buys != Buys::License || mail::is_queued(ledger, Kind::Key, &model.id, 0);
            self.watch.check(OneSaleOneLicense, first == license && is_mailed);
        }
        let stands = |(id, status): (&LicenseId, &LicenseStatus)| {
            *status == LicenseStatus::Active || ledger.license(*id).unwrap().status == *status
        };
        self.watch.check(PeopleWin, self.decided.iter().all(stands));
        result.is_ok()
    }

    /// Reconciles all payments, newest first. Then the slow nodes continue with what they fetched before.
    fn compare(&mut self) {
        for payment in (0..self.stripe.len()).rev() {
            let node = self.fetch(payment);
            self.finish(node);
        }
        while let Some(node) = self.nodes.pop() {
            self.finish(node);
        }
        self.vendor.wait(Span::from_secs(1));
        self.check();
    }

    fn finish(&mut self, node: Node) {
        let unfinished = (0..30).try_fold(node, |node, _| self.advance(node));
        assert!(unfinished.is_none(), "a reconciliation does not end");
    }

    /// Checks that a backup from before the first sale leads to the same licenses. The backup lacks manual status
    /// changes.
    fn restore(&mut self) {
        if self.decided.is_empty() {
            let (now, policy) = (self.vendor.now, self.watch.policy);
            self.vendor = Vendor::new();
            self.vendor.wait(now.since(self.vendor.now));
            self.licenses
                .retain(|payment, _| self.stripe[*payment].is_valid(policy));
            self.watch.reach("restored", true);
            self.compare();
        }
    }

    fn check(&mut self) {
        let policy = self.watch.policy;
        let (mut owned, mut seats) = (BTreeSet::new(), 0);
        for payment in 0..self.stripe.len() {
            let (model, license) = (&self.stripe[payment], self.licenses.get(&payment).copied());
            if model.order.buys == Buys::License && model.is_valid(policy) {
                self.watch
                    .reach("bought again", license.is_some() && license == model.order.license);
                self.watch
                    .reach("part returned", model.money.refunded + model.money.lost > 0);
                self.watch.check(PaidMeansUsable, license.is_some());
                if let Some(id) = license {
                    self.watch.check(OneSaleOneLicense, owned.insert(id));
                    seats += u64::from(self.check_license(payment, id));
                }
            }
        }
        let ledger = &self.vendor.ledger;
        let works = |license: &License| {
            license.status == LicenseStatus::Active && license.expires_at.is_none_or(|end| end > ledger.at())
        };
        for license in ledger.licenses(None).filter(|license| !owned.contains(&license.id)) {
            self.watch.reach("returned", true);
            self.watch.check(PaidMeansUsable, !works(license));
        }
        for model in self
            .stripe
            .iter()
            .filter(|model| model.state == PaymentState::Paid && model.money.lost == 0)
        {
            let stored = Payment::of(ledger, &model.id).unwrap().value;
            let is_in_vain = stored.license.is_none_or(|id| !owned.contains(&id));
            if is_in_vain && ledger.at().since(model.at) < days(180) {
                self.watch.reach("paid in vain", true);
                self.watch.check(NoGuess, stored.alert(ledger).is_some());
            }
        }
        let figures = Sales::at(documents::all(ledger), ledger.at(), false).one_time();
        self.watch
            .check(Convergence, (figures.licenses, figures.seats) == (owned.len(), seats));
    }

    /// Returns the seats that are paid for.
    fn check_license(&mut self, purchase: usize, id: LicenseId) -> u32 {
        let (bought, policy) = (&self.stripe[purchase], self.watch.policy);
        let mut until: Option<At> = bought.order.updates_days.map(|count| bought.at.after(days(count)));
        let (mut seats, mut is_disputed) = (bought.order.seats, bought.state == PaymentState::Disputed);
        let is_added = |model: &&Model| model.order.license == Some(id) && model.order.buys != Buys::License;
        // Each purchase has at most one upgrade here. tests/selling covers chains of upgrades.
        let mut plan = bought.order.plan;
        let is_own = |upgrade: &Model| upgrade.order.builds_on.as_ref() == Some(&bought.id);
        let upgrades = self.stripe.iter().filter(is_added);
        let upgrades = upgrades.filter(|added| added.order.from_plan == Some(bought.order.plan));
        let (valid, others): (Vec<_>, Vec<_>) = upgrades.partition(|upgrade| upgrade.is_valid(policy));
        self.watch.reach("upgrade not valid", !others.is_empty());
        if let Some(upgrade) = valid.into_iter().min_by_key(|upgrade| !is_own(upgrade)) {
            self.watch.reach(
                if is_own(upgrade) {
                    "upgraded"
                } else {
                    "upgrade carried over"
                },
                true,
            );
            plan = upgrade.order.plan;
            is_disputed |= upgrade.state == PaymentState::Disputed;
        }
        for added in self
            .stripe
            .iter()
            .filter(is_added)
            .filter(|added| added.order.buys != Buys::Upgrade)
        {
            self.watch.reach("addition returned", added.state == PaymentState::Lost);
            if added.is_valid(policy) {
                seats += added.order.seats;
                is_disputed |= added.state == PaymentState::Disputed;
                if let Some(end) = until.filter(|_| added.order.buys == Buys::Updates) {
                    let is_early = added.at < end;
                    self.watch
                        .reach(if is_early { "renewed early" } else { "renewed late" }, true);
                    until = Some(if is_early { end } else { added.at }.after(days(365)));
                }
            }
        }
        let ledger = &self.vendor.ledger;
        let Some(license) = ledger.license(id) else {
            self.watch.check(PaidMeansUsable, false);
            return seats;
        };
        self.watch.check(
            OneSaleOneLicense,
            key::current(&self.vendor.lookup, ledger, id).is_some(),
        );
        let decided = self.decided.get(&id);
        if matches!(license.status, LicenseStatus::Revoked { .. }) {
            self.watch.check(NoGuess, decided == Some(&license.status));
            return seats;
        }
        self.watch.check(PaidMeansUsable, license.expires_at.is_none());
        self.watch.check(
            OneSaleOneLicense,
            license.customer == unopened::present_customer(ledger, CUSTOMER),
        );
        self.watch.check(Seats, license.seats == Some(seats));
        self.watch.check(
            Convergence,
            license.plan == plan && ledger.dates(id).updates_until == until,
        );
        let is_blocked = is_disputed && policy.on_dispute == OnDispute::Suspend;
        self.watch.reach("suspended", is_blocked);
        self.watch.check(
            Convergence,
            decided.is_some() || is_blocked != (license.status == LicenseStatus::Active),
        );
        seats
    }
}

//! One random history.

use ledger::command::Command;
use ledger::outcome::Rejection;
use ledger::time::{At, Span};
use usher_billing::compare::needs_fetch;
use usher_billing::days;
use usher_billing::history::with_ends;
use usher_billing::reconcile::{Run, Step};
use usher_billing::record::Record;
use usher_billing::settings::{OnDispute, OnRefund, Policy};
use usher_billing::statistics::Sales;
use usher_node::documents::{self, Transaction};

use crate::fault::Fault;
use crate::invariants::Watch;
use crate::model::Model;
use crate::vendor::{PLANS, Vendor};
use usher_bench::splitmix::Chance;

const SUBSCRIPTIONS_MAX: usize = 4;

/// A node that is reconciling a subscription.
struct Node {
    subscription: usize,
    run: Run,
    /// Whether canceling the subscription would be justified in the state that the node has fetched.
    may_cancel: bool,
    /// The transaction that the node has decided on and not yet committed.
    decided: Option<Transaction>,
}

pub(crate) struct History {
    pub(crate) watch: Watch,
    chance: Chance,
    vendor: Vendor,
    stripe: Vec<Model>,
    /// The webhook events that are not delivered yet, each as the index of its subscription.
    events: Vec<usize>,
    nodes: Vec<Node>,
    fetches: u64,
    fault: Option<Fault>,
}

impl History {
    pub(crate) fn run(seed: u64, fault: Option<Fault>) -> Self {
        let mut chance = Chance(seed);
        let on_refund = [OnRefund::End, OnRefund::Revoke, OnRefund::Keep][chance.below(3)];
        let policy = Policy {
            grace_days: [1, 15][chance.below(2)],
            on_refund,
            on_dispute: [OnDispute::Flag, OnDispute::Suspend][chance.below(2)],
        };
        let mut history = Self {
            watch: Watch::new(policy),
            chance,
            vendor: Vendor::for_seed(seed),
            stripe: Vec::new(),
            events: Vec::new(),
            nodes: Vec::new(),
            fetches: 0,
            fault,
        };
        history.buy();
        history.act_for_a_while();
        history.vendor.upgrade(seed.is_multiple_of(2));
        history.act_for_a_while();
        // An entry has the time of its decision, so drop the nodes that have decided but not committed.
        history.nodes.retain(|node| node.decided.is_none());
        let halfway = history.vendor.now;
        let sales = history.sales(halfway);
        history.act_for_a_while();
        history.compare();
        history.watch.after_comparison(&mut history.vendor, &history.stripe);
        if fault.is_none() {
            history.check_daily_comparison();
            history.check_figures(halfway, &sales);
        }
        history
    }

    fn act_for_a_while(&mut self) {
        for _ in 0..10 + self.chance.below(50) {
            self.act();
        }
    }

    fn sales(&self, at: At) -> Sales {
        Sales::at(documents::all(&self.vendor.ledger), at, false)
    }

    /// Checks that the daily reconciliation fetches every running subscription at least once a week.
    fn check_daily_comparison(&mut self) {
        let running = || self.stripe.iter().filter(|model| !model.has_ended());
        let skips = |vendor: &Vendor| running().any(|model| !needs_fetch(&vendor.ledger, &model.object(), false));
        self.watch.reach("fetch saved", skips(&self.vendor));
        self.vendor.wait(days(7));
        assert!(!skips(&self.vendor));
    }

    /// The statistics match a recount, and neither later changes nor pruning alter those of the last 400 days.
    fn check_figures(&mut self, earlier: At, sales: &Sales) {
        let sold = self
            .stripe
            .iter()
            .filter(|model| model.is_sold(self.watch.policy, self.vendor.now));
        let recount: u64 = sold.map(|model| u64::from(model.seats)).sum();
        assert_eq!(self.sales(self.vendor.now).seats_sold(), recount);
        self.vendor.wait(earlier.after(days(400)).since(self.vendor.now));
        let mut pruning = Transaction::default();
        for (entry, end) in with_ends(documents::all(&self.vendor.ledger)) {
            if entry.value.is_obsolete(&self.vendor.ledger, end) {
                pruning.delete(&entry);
            }
        }
        self.watch.reach("pruned", !pruning.is_empty());
        self.vendor.commit(pruning).unwrap();
        assert_eq!(self.sales(earlier), *sales);
    }

    fn act(&mut self) {
        self.vendor.wait(Span::from_secs(1));
        match self.chance.below(50) {
            0 | 1 => self.buy(),
            2..=9 => {
                let subscription = self.chance.below(self.stripe.len());
                self.stripe[subscription].change(self.vendor.now, self.watch.policy, &mut self.chance);
                self.send(subscription);
            }
            10 | 11 => self.pass_days(),
            12 => self.person(),
            13..=16 => self.client(),
            17..=24 if !self.events.is_empty() => {
                let event = self.events.swap_remove(self.chance.below(self.events.len()));
                let node = self.fetch(event);
                self.nodes.push(node);
            }
            25 | 26 => self.watch.reach("crash", self.nodes.pop().is_some()),
            _ if !self.nodes.is_empty() => {
                let node = self.nodes.swap_remove(self.chance.below(self.nodes.len()));
                let node = self.advance(node);
                self.nodes.extend(node);
            }
            _ => {}
        }
    }

    /// Queues a webhook event for the subscription zero, one or two times, to simulate lost and repeated events.
    fn send(&mut self, subscription: usize) {
        self.events
            .extend(std::iter::repeat_n(subscription, self.chance.below(3)));
    }

    /// Buys a subscription, if possible for the license of an ended one. One license can be bought twice, as from two
    /// browser tabs.
    fn buy(&mut self) {
        if self.stripe.len() < SUBSCRIPTIONS_MAX {
            let mut ended = self.stripe.iter().rev().filter(|old| old.has_ended());
            let keeps = ended.find_map(|old| Some((self.vendor.license_of(&old.id)?, old.id.clone())));
            self.stripe
                .push(Model::buy(self.stripe.len(), keeps, self.vendor.now, &mut self.chance));
            self.send(self.stripe.len() - 1);
        }
    }

    fn pass_days(&mut self) {
        self.vendor.wait(days([2, 11, 29][self.chance.below(3)]));
        for subscription in 0..self.stripe.len() {
            if self.stripe[subscription].pass_time(self.vendor.now) {
                self.send(subscription);
            }
        }
    }

    fn person(&mut self) {
        let Some(license) = self
            .vendor
            .ledger
            .licenses(None)
            .nth(self.chance.below(2))
            .map(|license| license.id)
        else {
            return;
        };
        let (reason, choice) = ("abuse".into(), self.chance.below(6));
        // A person can also replace billing's suspension with their own.
        if choice < 4 && self.vendor.apply(Command::ReinstateLicense { license }).is_ok() {
            self.watch.by_person(&self.vendor, license);
        }
        let command = match choice {
            0 | 1 => return,
            5 => Command::RevokeLicense { license, reason },
            _ => Command::SuspendLicense { license, reason },
        };
        if self.vendor.apply(command).is_ok() {
            self.watch.by_person(&self.vendor, license);
        }
    }

    fn client(&mut self) {
        let first = self.vendor.ledger.licenses(None).next().map(|license| license.id);
        if let Some(license) = first {
            self.watch.reach("seat granted", self.vendor.acquire(license).is_ok());
        }
    }

    fn fetch(&mut self, subscription: usize) -> Node {
        let (model, policy) = (&self.stripe[subscription], self.watch.policy);
        self.fetches += 1;
        self.watch.fetched(model);
        let began_at = Record::of(&self.vendor.ledger, &model.id).map(|record| record.revision);
        let (object, mut books) = (model.object(), model.papers.books(&model.bills));
        if let Some(fault) = self.fault {
            fault.misread(&mut books);
        }
        let is_mapped = |price: &str| PLANS.iter().any(|(mapped, _)| *mapped == price);
        let may_cancel = model.deserves_cancellation();
        let mut run = Run {
            id: self.fetches,
            began_at,
            statement: Some(books.statement(&object, &object.items.data[0], is_mapped)),
            subscription: object,
            price: None,
            policy,
        };
        if let Some(fault) = self.fault {
            fault.after_fetch(&mut run, &mut self.vendor);
        }
        Node {
            subscription,
            run,
            may_cancel,
            decided: None,
        }
    }

    /// Runs one step of a node's reconciliation. Returns `None` when it has finished.
    fn advance(&mut self, mut node: Node) -> Option<Node> {
        if let Some(transaction) = node.decided.take() {
            let committed = self.commit(&node.run.subscription.id, transaction);
            return Some(if committed { node } else { self.fetch(node.subscription) });
        }
        let step = match self.fault {
            Some(fault) => fault.step(&mut node.run, &self.vendor),
            None => node.run.step(&self.vendor.ledger, &self.vendor.lookup),
        };
        match step {
            Step::Commit(transaction) => {
                return Some(Node {
                    decided: Some(*transaction),
                    ..node
                });
            }
            Step::Done(record) if node.run.must_cancel(&self.vendor.ledger, &record) => {
                self.watch.canceled(node.may_cancel);
                self.stripe[node.subscription].cancel(self.vendor.now);
            }
            Step::Done(_) => return None,
            Step::Overtaken => self.watch.reach("overtaken", true),
        }
        Some(self.fetch(node.subscription))
    }

    fn commit(&mut self, subscription: &str, transaction: Transaction) -> bool {
        let sessions = self.vendor.ledger.session_count();
        let result = self.vendor.commit(transaction.clone());
        self.watch.after_commit(&self.vendor, subscription, sessions);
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
        result.is_ok()
    }

    /// Reconciles all subscriptions, newest first. Then the slow nodes continue with what they fetched before.
    fn compare(&mut self) {
        for subscription in (0..self.stripe.len()).rev() {
            let node = self.fetch(subscription);
            self.finish(node);
        }
        while let Some(node) = self.nodes.pop() {
            self.finish(node);
        }
        self.vendor.wait(Span::from_ms(1));
    }

    fn finish(&mut self, node: Node) {
        assert!(
            (0..30).try_fold(node, |node, _| self.advance(node)).is_none(),
            "a reconciliation does not end"
        );
    }
}

//! Turns the difference between a subscription and its license into transactions, without I/O.
//!
//! Any node may reconcile at any time, and may crash after any step. Every run writes the subscription's record, on the
//! condition that no other run has written it since before this run's fetch. Older data therefore never replaces newer.

use licensing::catalogue::{License, LicenseStatus};
use licensing::command::{CreateLicense, LicenseAction, LicenseChange, UpdateLicense};
use licensing::id::{CustomerId, LicenseId, PlanId, Seq};
use licensing::ledger::Ledger;
use licensing::time::{At, Span};
use licensing::version::ClusterVersion;
use usher_node::documents::{Transaction, id_of};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail;

use crate::bill::{Bill, Payment};
use crate::history::Fact;
use crate::offer::plan_of;
use crate::price::Price;
use crate::record::{LicenseSource, Record, Sale, Standing};
use crate::settings::Policy;
use crate::statement::Statement;
use crate::stripe::objects::{CLUSTER, CUSTOMER, LICENSE, REPLACES, Subscription, Time, is_final};
use crate::wanted::{Arrears, Block, State, wanted};
use crate::{key, notices};

/// One reconciliation of a subscription.
#[derive(Debug)]
pub struct Run {
    /// A random number.
    pub id: u64,
    /// The revision of the subscription's record, read before anything was fetched.
    pub began_at: Option<Seq>,
    pub subscription: Subscription,
    /// What its invoices say. They are not fetched if no price is mapped.
    pub statement: Option<Statement>,
    /// The mapped price, if the subscription does not show what it costs: it has tiers, or another currency.
    pub price: Option<Price>,
    /// The vendor's policy.
    pub policy: Policy,
}

/// What a run must do next.
#[derive(Debug)]
pub enum Step {
    /// Commit this, and ask again.
    Commit(Box<Transaction>),
    /// The license matches the subscription.
    Done(Box<Record>),
    /// Another run has written the record. Begin again.
    Overtaken,
}

/// The license that a subscription pays for.
#[derive(Clone, Copy)]
struct Terms {
    customer: CustomerId,
    plan: PlanId,
    seats: u32,
    /// Zero if nothing is paid.
    end: At,
    block: Option<Block>,
}

impl Run {
    /// The next step. Each changes the license at most once.
    pub fn step(&self, ledger: &Ledger, lookup: &LookupKey) -> Step {
        let stored = Record::of(ledger, &self.subscription.id);
        let revision = stored.as_ref().map(|stored| stored.revision);
        let before = stored.map(|stored| stored.value).unwrap_or_default();
        let has_written = revision != self.began_at;
        if has_written && before.run != self.id {
            return Step::Overtaken;
        }
        let mut transaction = Transaction::default();
        let mut record = self.observe(ledger, &before);
        match self.terms(ledger, &mut record) {
            Ok(terms) => self.follow(ledger, lookup, &mut transaction, &mut record, terms),
            Err(state) => record.standing.state = state,
        }
        if !ledger.has_reached(ClusterVersion::V3) {
            (record.waived_until, record.concern) = (None, None);
        }
        notices::of_change(ledger, &mut transaction, &before, &record);
        let has_failed = record.standing.state == State::Ended && self.must_cancel(ledger, &record);
        if let Some(customer) = record.customer.filter(|_| has_failed) {
            mail::queue_failed_purchase(ledger, &mut transaction, customer, &record.id);
        }
        if has_written && transaction.is_empty() {
            return Step::Done(Box::new(before));
        }
        if (record.standing.seats, &record.price) != (before.standing.seats, &before.price) {
            record.item_changed_at = ledger.at();
        }
        record.extend_history();
        Fact::of(ledger, &record).append(ledger, &mut transaction);
        transaction.put(id_of(&[&record.id]), revision, &record);
        Step::Commit(Box::new(transaction))
    }

    /// Whether the subscription must be canceled at Stripe, now that `record` describes it. That cannot be undone, so it
    /// is left to a person if usher has neither sold nor licensed the subscription.
    pub fn must_cancel(&self, ledger: &Ledger, record: &Record) -> bool {
        (record.license.is_some() || self.was_sold_by(ledger)) && record.charges_for_nothing()
    }

    fn was_sold_by(&self, ledger: &Ledger) -> bool {
        let cluster = self.subscription.named(CLUSTER);
        cluster.is_some() && cluster == ledger.cluster_id()
    }

    /// Adds the next change of the subscription's license, if it has one.
    fn follow(
        &self,
        ledger: &Ledger,
        lookup: &LookupKey,
        transaction: &mut Transaction,
        record: &mut Record,
        terms: Terms,
    ) {
        let Some((mut sale, read)) = self.sale(ledger, lookup, record, terms) else {
            return;
        };
        if record.license.replace(sale.license).is_none() {
            mail::queue(
                ledger,
                transaction,
                notices::key_mail(ledger, lookup, &sale, terms.plan, terms.customer),
            );
        }
        let unchanged = sale.clone();
        if let Some(change) = next_change(ledger, lookup, &mut sale, terms) {
            transaction.license(change);
        }
        if sale != unchanged {
            transaction.put(Sale::id(sale.license), read, &sale);
        }
    }

    /// Records what Stripe says.
    fn observe(&self, ledger: &Ledger, before: &Record) -> Record {
        let subscription = &self.subscription;
        let items = &subscription.items.data;
        let item = items
            .iter()
            .find(|item| plan_of(ledger, &item.price.id).is_some())
            .or(items.first());
        let named = subscription.named(CUSTOMER).filter(|id| ledger.customer(*id).is_some());
        let is_late = matches!(&*subscription.status, "past_due" | "unpaid");
        let mut bills = self.statement.iter().flat_map(|statement| &statement.bills);
        let failed = bills.rfind(|bill| is_late && bill.payment == Payment::Open);
        let waived = item.zip(self.statement.as_ref());
        let waived = waived.and_then(|(item, statement)| statement.waived_until(subscription, item));
        Record {
            id: subscription.id.clone(),
            created: subscription.created.at(),
            live: subscription.livemode,
            payer: subscription.customer.clone(),
            customer: if before.license.is_some() {
                before.customer
            } else {
                named
            },
            item: item.map(|item| item.id.clone()).unwrap_or_default(),
            plan: item.and_then(|item| plan_of(ledger, &item.price.id)),
            price: self.price.clone().or_else(|| Price::of(&item?.price)),
            ended_at: subscription.ended_at.map(Time::at),
            by_invoice: subscription.is_by_invoice(),
            period_end: item.map(|item| item.current_period_end.at()),
            cancel_at: item.and_then(|item| subscription.cancels_at(item)),
            failure: before.failure.max(failed.map(|bill| (bill.created, bill.attempts))),
            standing: Standing {
                status: subscription.status.clone(),
                seats: item.and_then(|item| item.quantity).unwrap_or_default(),
                ..before.standing
            },
            amount_due: self.statement.as_ref().map_or(0, |statement| statement.payable),
            waived_until: before.waived_until.max(waived),
            concern: None,
            digest: Some(subscription.digest()),
            checked_at: ledger.at(),
            run: self.id,
            ..before.clone()
        }
    }

    /// Records what usher makes of it. An error is the reason why no license is touched.
    fn terms(&self, ledger: &Ledger, record: &mut Record) -> Result<Terms, State> {
        let (plan, statement) = record.plan.zip(self.statement.as_ref()).ok_or(State::UnmappedPrice)?;
        let bills = &statement.bills;
        let customer = record.customer.ok_or(State::UnknownCustomer)?;
        let mut mapped = self
            .subscription
            .items
            .data
            .iter()
            .filter(|item| plan_of(ledger, &item.price.id).is_some());
        let (Some(item), None) = (mapped.next(), mapped.next()) else {
            return Err(State::Unsupported);
        };
        let license = record.license.and_then(|id| ledger.license(id));
        if license.is_some_and(|license| !same_product(ledger, license.plan, plan)) {
            return Err(State::Unsupported);
        }
        let bought = item.quantity.ok_or(State::Unsupported)?;
        let on_refund = record.on_refund.unwrap_or(self.policy.on_refund);
        let policy = Policy {
            on_refund,
            ..self.policy
        };
        let wanted = wanted(&self.subscription, item, statement, record.waived_until, policy);
        let wanted = wanted.ok_or(State::Unsupported)?;
        let arrears = Arrears::of(&self.subscription, bills, policy, ledger.at());
        let (plan, seats) = paid_for(ledger, &arrears, plan, bought);
        record.paid_until = wanted.paid_until;
        record.has_paid = wanted.paid_until.is_some() && bills.iter().any(Bill::is_revenue);
        let lost = bills.iter().filter(|bill| bill.has_lost_dispute).count();
        let seen_at = record
            .lost
            .filter(|(known, _)| *known >= lost)
            .map_or(ledger.at(), |(_, at)| at);
        record.lost = (lost > 0).then_some((lost, seen_at));
        record.on_credit = record.by_invoice && bills.iter().any(|bill| bill.payment < Payment::Paid);
        record.change_withheld = arrears.before_change.is_some();
        record.in_arrears = arrears.overdue || record.change_withheld;
        record.on_refund = (wanted.state == State::Refunded || wanted.is_goodwill).then_some(on_refund);
        let stuck = statement.finalization_error.as_ref().filter(|_| !record.is_final());
        record.concern = stuck
            .map(|reason| format!("Stripe cannot finalize an invoice, so it is not collected: {reason}"))
            .or(wanted.doubt.map(str::to_owned));
        record.standing.state = wanted.state;
        record.standing.usable_until = wanted.usable_until;
        Ok(Terms {
            customer,
            plan,
            seats,
            end: wanted.usable_until.unwrap_or_default(),
            block: wanted.block,
        })
    }

    /// The sale that this subscription controls, with its revision. `None` before there is a reason for a license, and
    /// after another subscription has continued it.
    fn sale(&self, ledger: &Ledger, lookup: &LookupKey, record: &Record, terms: Terms) -> Option<(Sale, Option<Seq>)> {
        if let Some(license) = record.license {
            let sale = Sale::of(ledger, license).filter(|sale| sale.value.subscription.as_ref() == Some(&record.id))?;
            return Some((sale.value, Some(sale.revision)));
        }
        // With a license, usher would cancel it.
        let is_left_to_a_person = record.charges_for_nothing() && !self.was_sold_by(ledger);
        if terms.block.is_some() || terms.end <= ledger.at() || is_left_to_a_person {
            return None;
        }
        let license = self.choose_license(ledger, lookup, terms)?;
        let old = Sale::of(ledger, license);
        let first = ledger
            .license(license)
            .map_or(LicenseSource::Subscription, |_| LicenseSource::Manual);
        let sale = Sale {
            subscription: Some(record.id.clone()),
            block: old.as_ref().and_then(|old| old.value.block),
            ..Sale::new(license, old.as_ref().map_or(first, |old| old.value.origin))
        };
        Some((sale, old.map(|old| old.revision)))
    }

    /// The license that the buyer wanted to keep, or else a new one: a payment is never left without a license. After a
    /// restore, the license may be missing, or a successor of this subscription may have been seen first.
    fn choose_license(&self, ledger: &Ledger, lookup: &LookupKey, terms: Terms) -> Option<LicenseId> {
        let subscription = &self.subscription;
        let new = Some(key::license_id(lookup, &subscription.id)).filter(|id| ledger.license(*id).is_none());
        let fits = |license: &License| {
            let is_revoked = matches!(license.status, LicenseStatus::Revoked { .. });
            license.customer == terms.customer && same_product(ledger, license.plan, terms.plan) && !is_revoked
        };
        let Some(kept) = subscription
            .named(LICENSE)
            .filter(|id| ledger.license(*id).is_none_or(fits))
        else {
            return new;
        };
        match Record::of_license(ledger, kept) {
            Some(other) if other.created > subscription.created.at() && is_final(&subscription.status) => None,
            Some(other) if !other.is_final() && subscription.metadata.get(REPLACES) != Some(&other.id) => new,
            _ => Some(kept),
        }
    }
}

/// The ordered plan and seats, without the changes that were not paid for.
fn paid_for(ledger: &Ledger, arrears: &Arrears<'_>, plan: PlanId, seats: u32) -> (PlanId, u32) {
    let seats_paid = arrears.before_change.and_then(|bill| bill.seats).unwrap_or(seats);
    match arrears
        .before_new_price
        .and_then(|bill| plan_of(ledger, bill.price.as_ref()?))
    {
        Some(paid) if same_product(ledger, paid, plan) => (paid, seats_paid),
        _ => (plan, seats_paid.min(seats)),
    }
}

pub(crate) fn same_product(ledger: &Ledger, one: PlanId, other: PlanId) -> bool {
    let product = |id| ledger.plan(id).map(|plan| plan.product);
    product(one) == product(other)
}

/// The next change that brings a license closer to `terms`. It is noted in `sale`.
fn next_change(ledger: &Ledger, lookup: &LookupKey, sale: &mut Sale, terms: Terms) -> Option<LicenseChange> {
    let plan = (sale.plan != Some(terms.plan)).then_some(terms.plan);
    let seats = (sale.seats != Some(terms.seats)).then_some(terms.seats);
    (sale.plan, sale.seats) = (Some(terms.plan), Some(terms.seats));
    let Some(license) = ledger.license(sale.license) else {
        sale.end = Some(terms.end);
        let license = key::new_license(lookup, ledger, sale.license, terms.plan, terms.customer);
        return Some(LicenseChange::Create(CreateLicense {
            seats,
            starts_at: Some(ledger.at()),
            expires_at: sale.end,
            ..license
        }));
    };
    if matches!(license.status, LicenseStatus::Revoked { .. }) {
        return None;
    }
    if plan.is_some() || seats.is_some() {
        return Some(LicenseChange::Update(UpdateLicense {
            id: license.id,
            if_version: Some(license.version),
            plan,
            seats: seats.map(Some),
            entitlements: None,
            key: None,
        }));
    }
    let action =
        move_end(license, sale, terms.end, ledger.at()).or_else(|| change_block(license, sale, terms.block))?;
    Some(LicenseChange::Act {
        license: license.id,
        if_version: license.version,
        action,
    })
}

fn move_end(license: &License, sale: &mut Sale, end: At, now: At) -> Option<LicenseAction> {
    if sale.end == Some(end) {
        return None;
    }
    sale.end = Some(end);
    // An end in the past would deny that the license has worked until now.
    let worked_until = license.expires_at.unwrap_or(now).min(now);
    let earliest = worked_until.max(license.starts_at.after(Span::from_ms(1)));
    Some(LicenseAction::Extend(Some(end.max(earliest))))
}

fn change_block(license: &License, sale: &mut Sale, wanted: Option<Block>) -> Option<LicenseAction> {
    if sale.block == wanted {
        return None;
    }
    let own = sale.block.take();
    let is_suspended_by_billing = own.is_some_and(|own| license.status.is_suspended_for(own.reason()));
    let action = match (&license.status, wanted) {
        (LicenseStatus::Suspended { .. }, _) if !is_suspended_by_billing => return None,
        (_, Some(Block::Refunded)) => LicenseAction::Revoke(Block::Refunded.reason().into()),
        (LicenseStatus::Suspended { .. }, None) => LicenseAction::Reinstate,
        (LicenseStatus::Suspended { .. }, Some(_)) => {
            // The first reason stays: to change it, the license would have to work for a moment.
            sale.block = own;
            return None;
        }
        (_, block) => LicenseAction::Suspend(block?.reason().into()),
    };
    sale.block = wanted;
    Some(action)
}

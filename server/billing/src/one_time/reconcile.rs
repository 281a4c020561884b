//! Turns the difference between a payment and its license into transactions, without I/O.
//!
//! As with [subscriptions](crate::reconcile), a run writes its payment on the condition that no other run has written it
//! since before the fetch. It also writes the license's sale, so runs for two payments of one license see each other.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{LicenseId, Seq};
use ledger::meter::ChangeMeter;
use ledger::sale::Statement;
use ledger::time::At;
use ledger::version::Feature;
use usher_api::free_plan::as_sold;
use usher_node::documents::{Transaction, id_of};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::{self, Mail, Notice};
use usher_people::sign_up::unopened::{guard_new_license, present_customer};

use super::order::Buys;
use super::owned::{self, Origin};
use super::payment::{Payment, PaymentState};
use crate::history::Fact;
use crate::reconcile::Step;
use crate::record::{Base, LicenseSource, Record, Sale};
use crate::settings::Policy;
use crate::terms::{ENDLESS, PaidTerms, can_continue, is_sellable};
use crate::version_5::terms::Starts;
use crate::{key, notices, released, sold, version_5};

/// One reconciliation of a payment.
#[derive(Debug)]
pub struct Run {
    /// A random number that identifies the run.
    pub id: u64,
    /// The revision of the stored payment, read before anything was fetched.
    pub began_at: Option<Seq>,
    /// The payment as it was fetched from Stripe.
    pub fetched: Payment,
    /// The vendor's policy.
    pub policy: Policy,
}

impl Run {
    /// Returns the next step. Each step changes the license at most once.
    pub fn step(&self, ledger: &Ledger, lookup: &LookupKey) -> Step<Payment> {
        let stored = Payment::of(ledger, &self.fetched.id);
        let revision = stored.as_ref().map(|stored| stored.revision);
        let before = stored.map(|stored| stored.value);
        let has_written = revision != self.began_at;
        if has_written && before.as_ref().is_none_or(|before| before.run != self.id) {
            return Step::Overtaken;
        }
        let (mut payment, mut transaction) = (self.observe(ledger, before.as_ref()), Transaction::default());
        let (is_new, is_top_up) = (payment.license.is_none(), payment.order.buys == Buys::TopUp);
        if is_top_up {
            payment.license = payment.top_up(ledger).map(|row| row.license);
            if is_new && payment.is_valid() && ledger.supports(Feature::Sales) {
                notices::of_top_up(ledger, &mut transaction, &payment);
            }
        } else if is_new && payment.is_valid() {
            payment.license = choose_license(ledger, lookup, &payment);
        }
        let (mut has_changed, mut upgrades) = (!has_written, Vec::new());
        if let Some(license) = payment.license.filter(|_| !is_top_up) {
            if let Some(adoption) = released::transaction(ledger, license) {
                return Step::Commit(Box::new(adoption));
            }
            let (old, read) = Sale::of(ledger, license).map(|old| (old.value, old.revision)).unzip();
            let mut sale = old.clone().unwrap_or_else(|| first_sale(ledger, license, &payment));
            set_base(ledger, &mut sale, &payment);
            if is_new {
                join(&mut sale, &payment);
            }
            if !ledger.supports(Feature::Sales) {
                version_5::terms::copy_license(ledger, &mut sale, is_new.then_some(&payment.order));
            }
            let (purchase, additions) = payments_of(ledger, &sale, &payment);
            // After a restore, additions can be seen before the purchase.
            if let Some(origin) = Origin::of(ledger, purchase.as_ref(), payment.order.customer, &sale) {
                let terms = owned::terms(ledger, origin, &additions, self.policy.on_dispute);
                upgrades = owned::upgrade_seats(ledger, origin, &additions);
                if is_new || before.as_ref().is_some_and(Payment::is_valid) != payment.is_valid() {
                    report(ledger, lookup, &mut transaction, &sale, &payment, terms);
                }
                let change = if ledger.supports(Feature::Sales) {
                    let statements = statements(ledger, license, origin, &additions, is_new.then_some(&payment));
                    sold::next_change(ledger, lookup, license, terms, statements)
                } else {
                    let starts = Starts::of_purchase(purchase.as_ref().map(|it| it.paid_at));
                    version_5::terms::next_change(ledger, lookup, &mut sale, terms, starts)
                };
                if let Some(change) = change {
                    has_changed = true;
                    transaction.license(change);
                    guard_new_license(ledger, &mut transaction, terms.customer);
                }
            }
            has_changed |= old.as_ref() != Some(&sale);
            transaction.put(Sale::id(license), read, &sale);
        }
        if !has_changed {
            return Step::Done(Box::new(payment));
        }
        if !has_written {
            notices::of_payment(ledger, &mut transaction, before.as_ref(), &payment);
        }
        if payment.state == PaymentState::Failed && before.is_none_or(|before| before.state != payment.state) {
            mail::queue_failed_purchase(ledger, &mut transaction, payment.order.customer, &payment.id);
        }
        if upgrades.iter().all(|(upgrade, _)| upgrade.id != payment.id) {
            Fact::of_payment(ledger, &payment, payment.order.seats).append(ledger, &mut transaction);
        }
        for (upgrade, seats) in upgrades {
            Fact::of_payment(ledger, &upgrade, seats).append(ledger, &mut transaction);
        }
        transaction.put(id_of(&[&payment.id]), revision, &payment);
        Step::Commit(Box::new(transaction))
    }

    /// Returns the change of a meter that must be made before the first step. A transaction cannot contain it.
    pub(crate) fn meter_change(&self, ledger: &Ledger) -> Option<ChangeMeter> {
        let stored = Payment::of(ledger, &self.fetched.id);
        if stored.as_ref().map(|stored| stored.revision) != self.began_at {
            return None;
        }
        let before = stored.map(|stored| stored.value);
        self.observe(ledger, before.as_ref()).top_up_change(ledger)
    }

    /// Merges the fetched payment with the stored payment, `before`.
    fn observe(&self, ledger: &Ledger, before: Option<&Payment>) -> Payment {
        let mut payment = self.fetched.clone();
        payment.run = self.id;
        if let Some(before) = before {
            payment.lost_at = payment.lost_at.map(|now| before.lost_at.unwrap_or(now));
            if before.license.is_some() {
                (payment.license, payment.order) = (before.license, before.order.clone());
            }
        }
        payment.order.customer = present_customer(ledger, payment.order.customer);
        let first_seen = || {
            before
                .and_then(|before| before.returned_at)
                .unwrap_or_else(|| after_known_payments(ledger, &payment))
        };
        let needs_time = matches!(payment.order.buys, Buys::Upgrade | Buys::TopUp);
        payment.returned_at = (needs_time && payment.is_returned()).then(first_seen);
        let on_refund = before.and_then(|before| before.on_refund);
        payment.on_refund = payment
            .is_returned()
            .then(|| on_refund.unwrap_or(self.policy.on_refund));
        payment
    }
}

/// What the payments of a license have bought. `new` is the one that joins them now.
fn statements(
    ledger: &Ledger,
    license: LicenseId,
    origin: Origin<'_>,
    additions: &[Payment],
    new: Option<&Payment>,
) -> Vec<Statement> {
    let mut statements = Vec::new();
    if let Origin::Purchase(purchase) = origin {
        let present = ledger.license(license).map(|license| ledger.statements(license));
        let sale = origin.sale(if purchase.is_valid() { ENDLESS } else { At::default() });
        let is_new = new.is_some_and(|new| new.id == purchase.id);
        statements.push(Statement::Payment(owned::payment(purchase)));
        statements.push(sold::of_sale(present.as_ref(), sale, is_new));
    }
    statements.push(Statement::Purchases(owned::purchases(ledger, origin, additions)));
    statements.extend(new.and_then(|new| new.order.from_plan).map(Statement::UpgradedFrom));
    statements
}

/// Returns the time of the fetch, or that of the license's latest payment if it is later. Stripe's clock can be ahead
/// of the cluster's.
fn after_known_payments(ledger: &Ledger, payment: &Payment) -> At {
    let sale = payment.license.and_then(|license| Sale::of(ledger, license));
    let known = sale.iter().flat_map(|sale| Payment::added_to(ledger, &sale.value));
    known.map(|known| known.paid_at).fold(payment.checked_at, At::max)
}

/// The purchase and the additions of a sale, with `payment` in place of its stored state.
fn payments_of(ledger: &Ledger, sale: &Sale, payment: &Payment) -> (Option<Payment>, Vec<Payment>) {
    let present = |id: &String| {
        if *id == payment.id {
            return Some(payment.clone());
        }
        Some(Payment::of(ledger, id)?.value)
    };
    let additions = sale.additions.iter().filter_map(present).collect();
    (sale.purchase.as_ref().and_then(present), additions)
}

/// Returns the license that the buyer named, or else a new license if the payment buys one.
fn choose_license(ledger: &Ledger, lookup: &LookupKey, payment: &Payment) -> Option<LicenseId> {
    let order = &payment.order;
    if order.buys != Buys::License {
        return order.license;
    }
    if ledger.customer(order.customer).is_none() || !is_sellable(ledger, order.plan) {
        return None;
    }
    let is_free = |id: &LicenseId| {
        let subscription = Record::of_license(ledger, *id).filter(|record| !record.is_final());
        let purchase = Payment::of_license(ledger, *id).filter(Payment::is_valid);
        let running = subscription.map(|record| record.id).or(purchase.map(|other| other.id));
        can_continue(ledger, *id, order.customer, order.plan) && (running.is_none() || running == order.replaces)
    };
    let new = Some(key::license_id(lookup, &payment.id)).filter(|id| ledger.license(*id).is_none());
    order.license.filter(is_free).or(new)
}

fn first_sale(ledger: &Ledger, license: LicenseId, payment: &Payment) -> Sale {
    // A restore can have lost the license. Only the order for one that was not bought here has base packs.
    if ledger.license(license).is_some() || payment.order.base_packs.is_some() {
        Sale::new(license, LicenseSource::Manual)
    } else {
        Sale::new(license, LicenseSource::OneTime)
    }
}

/// Records the packs of a license that was not bought through usher, before any payment changes them.
fn set_base(ledger: &Ledger, sale: &mut Sale, payment: &Payment) {
    if let Some((license, packs)) = ledger.license(sale.license).zip(payment.order.base_packs)
        && sale.source() == LicenseSource::Manual
        && sale.base.is_none()
    {
        // A license that a restore had lost can return with a plan that its shop has stated after these payments.
        let mut first = Payment::added_to(ledger, sale)
            .into_iter()
            .filter(|it| it.order.builds_on.is_none());
        let is_moved = first.any(|it| it.order.plan_before() != as_sold(ledger, license).plan);
        sale.base = Some(Base {
            packs,
            replaced: is_moved.then_some(sale.additions.len()),
            ..Base::default()
        });
    }
}

fn join(sale: &mut Sale, payment: &Payment) {
    if payment.order.buys == Buys::License {
        *sale = Sale {
            purchase: Some(payment.id.clone()),
            ..sale.continued()
        };
    } else {
        sale.additions.push(payment.id.clone());
    }
}

/// Queues the mail for a payment that has become valid or invalid.
fn report(
    ledger: &Ledger,
    lookup: &LookupKey,
    transaction: &mut Transaction,
    sale: &Sale,
    payment: &Payment,
    terms: PaidTerms,
) {
    let is_purchase = sale.purchase.as_ref() == Some(&payment.id);
    let is_payers = ledger.is_license_of(payment.order.customer, sale.license);
    let is_revoked = ledger.license(sale.license).is_some_and(License::is_revoked);
    let notice = match (payment.order.buys, terms.updates_until) {
        _ if is_purchase && payment.is_valid() => {
            notices::key_mail(ledger, lookup, sale, (terms.plan, terms.customer), None).notice
        }
        // No mail is needed here, because the payer already gets the refund mail.
        _ if payment.state == PaymentState::Refunded && is_payers => return,
        _ if is_purchase => Notice::Ended,
        _ if !payment.is_valid() || terms.end <= ledger.at() || is_revoked => return,
        (Buys::Seats, _) => Notice::SeatsAdded,
        (Buys::Upgrade, _) if terms.plan == payment.order.plan => Notice::Upgraded,
        (Buys::Updates, Some(until)) => Notice::UpdatesRenewed { until },
        _ => return,
    };
    let mail = Mail {
        // The license may have moved since it was bought.
        customer: ledger
            .license(sale.license)
            .map_or(terms.customer, |license| license.customer),
        license: sale.license,
        object: payment.id.clone(),
        attempt: 0,
        notice,
    };
    let cause = (payment.state == PaymentState::Lost).then(|| notices::CHARGEBACK.to_owned());
    mail::queue_with_cause(ledger, transaction, mail, cause);
}

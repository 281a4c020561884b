//! A model of a one-time payment at Stripe. It records each outcome when it happens, whereas usher derives the outcome
//! from amounts, so the two are independent.

use ledger::Ledger;
use ledger::time::At;
use serde_json::json;
use usher_bench::splitmix::Chance;
use usher_billing::one_time::order::Order;
use usher_billing::one_time::payment::{Payment, PaymentState};
use usher_billing::settings::{OnRefund, Policy};
use usher_billing::statement::Payments;

use crate::fault::Fault;

const AMOUNT: i64 = 4_900;

pub(crate) struct Model {
    pub(crate) id: String,
    pub(crate) order: Order,
    pub(crate) at: At,
    pub(crate) state: PaymentState,
    pub(crate) money: Payments,
}

impl Model {
    pub(crate) fn new(number: usize, order: Order, at: At, chance: &mut Chance) -> Self {
        let kind = chance.below(8);
        Self {
            id: format!("cs_{number}"),
            order,
            at,
            state: if kind < 2 {
                PaymentState::Pending
            } else {
                PaymentState::Paid
            },
            money: Payments {
                paid: if kind == 2 { 0 } else { AMOUNT },
                ..Payments::default()
            },
        }
    }

    /// Applies a random change at Stripe.
    pub(crate) fn change(&mut self, chance: &mut Chance) {
        use PaymentState::{Disputed, Failed, Lost, Paid, Pending, Refunded};
        let money = &mut self.money;
        let left = money.paid - money.refunded - money.lost;
        // A payment of which less than a tenth is left after a lost dispute counts as lost.
        let has_parts = left > AMOUNT / 5;
        self.state = match (self.state, chance.below(6)) {
            (Pending, 0 | 1) => Failed,
            (Pending, _) => Paid,
            (Paid, 0) if has_parts => {
                money.refunded += left / 2;
                Paid
            }
            (Paid, 1 | 2) if left > 0 => {
                money.refunded += left;
                if money.lost > 0 { Lost } else { Refunded }
            }
            (Paid, part @ (3 | 4)) if left > 1 => {
                money.disputed = if part == 3 || !has_parts { left } else { left / 2 };
                Disputed
            }
            (Disputed, outcome) => {
                let disputed = std::mem::take(&mut money.disputed);
                money.lost += if outcome < 2 { 0 } else { disputed };
                if outcome >= 2 && disputed == left { Lost } else { Paid }
            }
            (state, _) => state,
        };
    }

    pub(crate) fn is_valid(&self, policy: Policy) -> bool {
        match self.state {
            PaymentState::Paid | PaymentState::Disputed => true,
            PaymentState::Refunded => policy.on_refund == OnRefund::Keep,
            _ => false,
        }
    }

    /// What usher reads from Stripe's objects.
    pub(crate) fn fetch(&self, ledger: &Ledger, fault: Option<Fault>) -> Payment {
        let (mut order, mut money) = (self.order.clone(), self.money);
        let (mut status, intent) = match self.state {
            PaymentState::Pending => ("unpaid", "processing"),
            PaymentState::Failed => ("unpaid", "requires_payment_method"),
            _ if money.paid == 0 => ("no_payment_required", ""),
            _ => ("paid", "succeeded"),
        };
        match fault {
            Some(Fault::TrustsOpenInvoices) => status = "paid",
            Some(Fault::AddsASeat) => order.seats += 1,
            Some(Fault::MissesRenewals) if order.seats == 0 => order.updates_days = None,
            Some(Fault::IgnoresAmounts) if money.refunded > 0 => money.refunded = money.paid,
            _ => {}
        }
        let created = self.at.ms() / 1_000;
        let charge = json!({
            "id": "ch_1", "created": created, "status": "succeeded", "amount": money.paid,
            "amount_refunded": money.refunded, "disputed": money.lost + money.disputed > 0,
        });
        let page = json!({
            "id": self.id, "created": created, "livemode": false, "customer": "cus_1", "metadata": order.metadata(ledger),
            "currency": "usd", "amount_total": money.paid, "payment_status": status,
            "payment_intent": (money.paid > 0).then(|| json!({"status": intent, "latest_charge": charge})),
        });
        Payment::fetched(&serde_json::from_value(page).unwrap(), &money, ledger.at()).unwrap()
    }
}

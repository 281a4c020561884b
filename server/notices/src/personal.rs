//! The personal data in the outboxes.

use ledger::id::DocumentId;
use serde_json::{Value, json};
use usher_api::Timestamp;
use usher_node::documents::CommitError;
use usher_node::outbox::Worker;
use usher_node::personal::{self, Personal, Whose};

use crate::mail::Kind;
use crate::mail::message::Message;
use crate::webhooks::delivery::Delivery;

/// The fields of an event's data that can name a person or a computer.
const NAMES: [&str; 4] = ["name", "email", "reference", "customer_reference"];

impl Personal for Message {
    fn is_about(&self, _: DocumentId, whose: &Whose) -> bool {
        let to = self.to.as_deref().unwrap_or_default();
        match self.customer {
            Some(customer) if whose.customers.contains(&customer) => true,
            // Invitations are matched by address alone: a person who has moved was invited by their former team.
            Some(customer) if self.kind != Kind::Invitation => whose.is_person(to, Some(customer)),
            _ => whose.has_address(to),
        }
    }
}

impl Delivery {
    fn event(&self) -> Value {
        serde_json::from_str(&self.payload).unwrap_or_default()
    }
}

impl Personal for Delivery {
    fn is_about(&self, _: DocumentId, whose: &Whose) -> bool {
        let data = &self.event()["data"];
        let text = |member: &str| data[member].as_str().unwrap_or_default();
        let is_theirs = |member| text(member).parse().is_ok_and(|id| whose.customers.contains(&id));
        // Only events about seats are matched by address. The address in an event about a customer is that customer's
        // contact, and stays with the customer.
        let is_their_seat =
            !text("customer").is_empty() && whose.is_person(text("email"), text("customer").parse().ok());
        is_theirs("customer") || is_theirs("id") || is_their_seat
    }

    /// Removes the personal data but keeps the delivery, so that the receiver still gets the event.
    fn erased(mut self) -> Option<Self> {
        let mut event = self.event();
        for name in NAMES {
            event["data"].get_mut(name).map(Value::take);
        }
        self.payload = event.to_string();
        // The receiver's response can quote the event.
        self.attempts.iter_mut().for_each(|attempt| attempt.detail.clear());
        Some(self)
    }
}

/// Returns the mails to `whose`, and the events about them.
pub async fn export(worker: &Worker, whose: &Whose) -> (Vec<(DocumentId, Value)>, Vec<(DocumentId, Value)>) {
    let cluster = &worker.cluster;
    let mail = |mail: Message| json!({"kind": mail.kind, "to": mail.to, "state": mail.state, "created_at": Timestamp(mail.created_at)});
    let mails = personal::find::<Message>(cluster, whose).await.into_iter();
    let deliveries = personal::find::<Delivery>(cluster, whose).await.into_iter();
    (
        mails.map(|stored| (stored.id, mail(stored.value))).collect(),
        deliveries.map(|stored| (stored.id, stored.value.event())).collect(),
    )
}

pub async fn erase(worker: &Worker, whose: &Whose) -> Result<(), CommitError> {
    personal::erase::<Message>(worker, whose).await?;
    personal::erase::<Delivery>(worker, whose).await
}

//! Events.

use ledger::id::encode_base32;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use usher_node::documents;
use utoipa::ToSchema;

/// The type of an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[schema(as = WebhookEventType)]
pub enum EventType {
    /// A license was created.
    #[serde(rename = "license.created")]
    LicenseCreated,
    /// A license's plan, seats, units, entitlements, dates or key changed.
    #[serde(rename = "license.updated")]
    LicenseUpdated,
    /// A license was suspended.
    #[serde(rename = "license.suspended")]
    LicenseSuspended,
    /// A license's suspension ended.
    #[serde(rename = "license.reinstated")]
    LicenseReinstated,
    /// A license was revoked.
    #[serde(rename = "license.revoked")]
    LicenseRevoked,
    /// A license ends in seven days.
    #[serde(rename = "license.expiring_soon")]
    LicenseExpiringSoon,
    /// A license has reached its end.
    #[serde(rename = "license.expired")]
    LicenseExpired,
    /// A user was refused because every seat was in use; at most once per license and hour.
    #[serde(rename = "license.seat_limit_reached")]
    LicenseSeatLimitReached,
    /// A customer was created or signed up.
    #[serde(rename = "customer.created")]
    CustomerCreated,
    /// A customer's name, address or reference changed.
    #[serde(rename = "customer.updated")]
    CustomerUpdated,
    /// A subscription got its license.
    #[serde(rename = "subscription.created")]
    SubscriptionCreated,
    /// A subscription changed.
    #[serde(rename = "subscription.updated")]
    SubscriptionUpdated,
    /// A payment failed.
    #[serde(rename = "subscription.payment_failed")]
    SubscriptionPaymentFailed,
    /// A subscription will not renew.
    #[serde(rename = "subscription.cancelled")]
    SubscriptionCancelled,
    /// A subscription has ended.
    #[serde(rename = "subscription.ended")]
    SubscriptionEnded,
    /// A test.
    #[serde(rename = "ping")]
    Ping,
    /// A computer was activated, or started a trial.
    #[serde(rename = "activation.created")]
    ActivationCreated,
    /// An activation has ended.
    #[serde(rename = "activation.ended")]
    ActivationEnded,
    /// All of a unit was in use, or a user was refused because too little was free; at most once per license, unit and hour.
    #[serde(rename = "license.unit_limit_reached")]
    LicenseUnitLimitReached,
    /// A named seat was assigned.
    #[serde(rename = "seat.assigned")]
    SeatAssigned,
    /// A named seat was unassigned.
    #[serde(rename = "seat.unassigned")]
    SeatUnassigned,
    /// A one-time payment has arrived.
    #[serde(rename = "payment.succeeded")]
    PaymentSucceeded,
    /// All or part of a one-time payment was returned, by a refund or a lost dispute.
    #[serde(rename = "payment.refunded")]
    PaymentRefunded,
    /// A license has used 80 or 100 % of a meter.
    #[serde(rename = "meter.low")]
    MeterLow,
    /// A meter's period with use has ended.
    #[serde(rename = "meter.period_closed")]
    MeterPeriodClosed,
    /// A license has ended, and is now on the free plan that follows.
    #[serde(rename = "license.fell_back")]
    LicenseFellBack,
}

/// An event for the vendor's systems.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub kind: EventType,
    /// The id of the object that caused the event.
    pub object: String,
    /// Distinguishes events of one type about one object.
    pub attempt: u64,
    /// The field `data` of the payload: a small object without secrets.
    pub data: Value,
}

impl Event {
    /// The header `webhook-id`, by which receivers recognise a repeated event.
    pub fn id(&self) -> String {
        let id = documents::id_of(&[&json!(self.kind).to_string(), &self.object, &self.attempt.to_string()]);
        format!("msg_{}", encode_base32(id.as_bytes()))
    }
}

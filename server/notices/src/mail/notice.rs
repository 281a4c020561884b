//! Queues mails about a license.

use std::cmp::Reverse;

use ledger::Ledger;
use ledger::id::{CustomerId, LicenseId};
use ledger::people::{Person, Role};
use ledger::time::At;
use usher_node::documents::Transaction;
use usher_node::encrypted::Encrypted;

use super::kind::Kind;
use super::message::Message;

/// The most admins who get a copy of a notice. With this limit, the copies fit into the notice's transaction.
const COPIES_MAX: usize = 10;

/// A mail to a customer about a license.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Mail {
    /// The customer who gets the mail.
    pub customer: CustomerId,
    /// The license. The same transaction may create it.
    pub license: LicenseId,
    /// The id of what caused the mail, such as an invoice.
    pub object: String,
    /// Distinguishes mails of one kind about one object.
    pub attempt: u64,
    /// What happened.
    pub notice: Notice,
}

/// What a mail reports.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Notice {
    /// The license is ready.
    Key {
        /// The license key; `None` if the customer keeps an earlier key.
        key: Option<Encrypted>,
        /// The license's end, if it is a trial.
        trial_ends_at: Option<At>,
    },
    /// The trial ends soon.
    TrialEnding {
        /// The end of the trial.
        ends_at: At,
    },
    /// The subscription renews soon.
    Renewal {
        /// The start of the next period.
        renews_at: At,
    },
    PaymentFailed {
        /// When the license ends if no payment arrives.
        usable_until: At,
    },
    /// The subscription was cancelled.
    Cancelled {
        /// The end of the license.
        ends_at: At,
    },
    /// A license without a subscription ends soon.
    Ending {
        /// The end of the license.
        ends_at: At,
    },
    /// The license has ended.
    Ended,
    /// Users were refused often.
    LicenseFull,
    /// A meter is running low.
    Meter {
        name: String,
        /// Whether nothing is left of the allowance and the top-ups.
        is_used_up: bool,
    },
    /// More seats were bought.
    SeatsAdded,
    /// A top-up was bought. The mail's cause says what it contains.
    TopUpAdded { meter: String },
    /// An upgrade was bought.
    Upgraded,
    /// A payment was refunded in full.
    Refunded {
        /// For a one-time payment: the formatted amount, and when it was paid.
        payment: Option<(String, At)>,
    },
    /// The updates end soon.
    UpdatesEnding {
        /// The end of updates.
        until: At,
    },
    /// The updates were renewed.
    UpdatesRenewed {
        /// The new end of updates.
        until: At,
    },
}

/// Adds a mail to a transaction, unless its kind is switched off or it was queued before. Returns whether it did.
pub fn queue(ledger: &Ledger, transaction: &mut Transaction, mail: Mail) -> bool {
    queue_with_cause(ledger, transaction, mail, None)
}

/// Like [`queue`], with the sentence that says why a payment is missing or a license ends.
pub fn queue_with_cause(ledger: &Ledger, transaction: &mut Transaction, mail: Mail, cause: Option<String>) -> bool {
    // The customer of a redeemable license, or of one that ends unused, is a reseller.
    let ends_unused = matches!(mail.notice, Notice::Ending { .. }) && ledger.is_unused(mail.license);
    if ends_unused || ledger.is_redeemable(mail.license) {
        return false;
    }
    let (mut amount, mut topic) = (None, String::new());
    let (kind, date, secret) = match mail.notice {
        Notice::Key { key, trial_ends_at } => (Kind::Key, trial_ends_at, key),
        Notice::TrialEnding { ends_at } => (Kind::TrialEnding, Some(ends_at), None),
        Notice::Renewal { renews_at } => (Kind::Renewal, Some(renews_at), None),
        Notice::PaymentFailed { usable_until } => (Kind::PaymentFailed, Some(usable_until), None),
        Notice::Cancelled { ends_at } => (Kind::Cancelled, Some(ends_at), None),
        Notice::Ending { ends_at } => (Kind::Ending, Some(ends_at), None),
        Notice::Ended => (Kind::Ended, None, None),
        Notice::LicenseFull => (Kind::LicenseFull, None, None),
        Notice::Meter { name, is_used_up } => {
            topic = name;
            (if is_used_up { Kind::MeterUsedUp } else { Kind::MeterLow }, None, None)
        }
        Notice::SeatsAdded => (Kind::SeatsAdded, None, None),
        Notice::TopUpAdded { meter } => {
            topic = meter;
            (Kind::TopUpAdded, None, None)
        }
        Notice::Upgraded => (Kind::Upgraded, None, None),
        Notice::Refunded { payment } => {
            let date;
            (amount, date) = payment.unzip();
            (Kind::Refunded, date, None)
        }
        Notice::UpdatesEnding { until } => (Kind::UpdatesEnding, Some(until), None),
        Notice::UpdatesRenewed { until } => (Kind::UpdatesRenewed, Some(until), None),
    };
    let path = match kind {
        Kind::Key
        | Kind::LicenseFull
        | Kind::MeterLow
        | Kind::MeterUsedUp
        | Kind::Ending
        | Kind::SeatsAdded
        | Kind::TopUpAdded
        | Kind::UpdatesRenewed
        | Kind::Upgraded => {
            format!("/portal/licenses/{}", mail.license)
        }
        Kind::Ended if ledger.fallen_back(mail.license).is_some() => format!("/portal/licenses/{}", mail.license),
        _ => "/portal/billing".to_owned(),
    };
    let message = Message {
        customer: Some(mail.customer),
        license: Some(mail.license),
        date,
        amount,
        report: cause.map(|cause| (topic, cause)),
        same_key: kind == Kind::Key && secret.is_none(),
        secret,
        ..Message::new(kind, recipient(ledger, mail.customer), &path, ledger.at())
    };
    queue_with_copies(ledger, transaction, &message, &mail.object, mail.attempt)
}

/// Queues the mail that a purchase has failed and gives no license, once for each `purchase`.
pub fn queue_failed_purchase(ledger: &Ledger, transaction: &mut Transaction, customer: CustomerId, purchase: &str) {
    let message = Message {
        customer: Some(customer),
        ..Message::new(Kind::PurchaseFailed, recipient(ledger, customer), "/buy", ledger.at())
    };
    queue_with_copies(ledger, transaction, &message, purchase, 0);
}

/// Queues a mail. If it may need an action, the customer's admins get a copy, because the contact address may belong
/// to a person who has left. Those who signed in last come first; a mere invitation does not count.
fn queue_with_copies(
    ledger: &Ledger,
    transaction: &mut Transaction,
    message: &Message,
    object: &str,
    attempt: u64,
) -> bool {
    let id = |object: &str| Message::id(message.kind, object, attempt);
    let is_queued = message.clone().queue(ledger, transaction, id(object));
    if let Some(customer) = message.customer.filter(|_| is_queued && message.kind.concerns_admins()) {
        let first = message.to.as_deref().unwrap_or_default();
        let mut admins: Vec<_> = admins(ledger, customer)
            .filter(|admin| admin.signed_in_at.is_some() && !admin.email.eq_ignore_ascii_case(first))
            .collect();
        admins.sort_by_key(|admin| Reverse(admin.signed_in_at));
        for admin in admins.into_iter().take(COPIES_MAX) {
            let copy = Message {
                to: Some(admin.email.to_string()),
                ..message.clone()
            };
            copy.queue(ledger, transaction, id(&format!("{object} {}", admin.id)));
        }
    }
    is_queued
}

fn admins(ledger: &Ledger, customer: CustomerId) -> impl Iterator<Item = &Person> {
    let people = ledger.people_of(customer);
    people.filter(move |person| person.role == Role::MemberAdmin(customer) && person.disabled_at.is_none())
}

/// Returns the customer's e-mail address, or else that of the customer's first admin.
pub(super) fn recipient(ledger: &Ledger, customer: CustomerId) -> Option<&str> {
    let first_admin = || Some(&*admins(ledger, customer).min_by_key(|person| person.created_at)?.email);
    ledger.customer(customer)?.email.as_deref().or_else(first_admin)
}

//! The history of sales, from which the sales statistics are calculated. An entry is written in the transaction that
//! causes it, and is never changed. docs/decisions/0013-history-of-sales.md says why the history is not part of the
//! audit log.

use std::ops::Range;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId, ProductId};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Stored, Transaction, id_of};

use crate::collected::Collected;
use crate::days;
use crate::one_time::order::Buys;
use crate::one_time::payment::Payment;
use crate::record::Record;
use crate::terms::LICENSE_SEATS_MAX;
use crate::wanted::State;

/// How far back statistics can be calculated.
const KEPT: Span = days(400);

/// An entry's id starts with this many bytes that identify the subject. The ledger's position follows.
const SUBJECT_BYTES: usize = 8;

/// A fact about a subject: a license, a subscription or a payment. The fact holds until the subject's next entry. The
/// entries of a subject are adjacent, oldest first.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Entry {
    /// When usher learned the fact.
    pub(crate) at: At,
    /// What usher learned.
    pub(crate) fact: Fact,
}

impl Document for Entry {
    const COLLECTION: Collection = Collection::named("sales_history");
}

/// The content of an entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Fact {
    Free(LicenseId),
    Trial {
        license: LicenseId,
        buyer: (CustomerId, ProductId),
        end: At,
    },
    Subscription(Summary),
    /// A one-time payment. Stored since cluster version 3.
    Payment(Receipt),
}

/// The data of a one-time payment that the statistics need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Receipt {
    /// The payment's id at Stripe.
    id: String,
    /// Whether the payment belongs to live mode.
    pub(crate) live: bool,
    /// What the payment buys.
    pub(crate) buys: Buys,
    /// The license to which the payment belongs.
    pub(crate) license: Option<LicenseId>,
    /// Whether the buyer has a right to what the payment buys.
    pub(crate) is_valid: bool,
    /// The customer and the product; `None` unless the vendor keeps some of the money.
    pub(crate) buyer: Option<(CustomerId, ProductId)>,
    /// The seats that the payment adds.
    pub(crate) seats: u32,
    /// When the payment was charged.
    pub(crate) paid_at: At,
    /// The currency, and the amount that the vendor keeps.
    pub(crate) kept: Option<(String, i64)>,
}

/// The data of a subscription that the statistics need.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Summary {
    /// The subscription's id at Stripe.
    pub(crate) id: String,
    /// Whether the subscription belongs to live mode.
    pub(crate) live: bool,
    pub(crate) license: Option<LicenseId>,
    /// The customer and the product; `None` if nothing was paid.
    pub(crate) buyer: Option<(CustomerId, ProductId)>,
    /// The state that usher has derived for the subscription.
    pub(crate) state: State,
    /// The subscription's quantity. For a whole-plan price, the plan's seats, unless they are unlimited.
    pub(crate) seats: u32,
    /// Whether the seats count as sold.
    pub(crate) is_sold: bool,
    /// The currency, and the list price for twelve months.
    pub(crate) yearly: Option<(String, i64)>,
    /// The license's end according to the subscription.
    pub(crate) end: Option<At>,
    /// The time range in which the subscription counts as at risk.
    pub(crate) risk: Option<Range<At>>,
    /// What the vendor keeps of the invoices. Stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) collected: Option<Collected>,
}

impl Fact {
    pub(crate) fn of(ledger: &Ledger, record: &Record) -> Self {
        let (standing, price) = (&record.standing, record.price.as_ref());
        let buyer = |id| {
            // The record's plan comes first, because a new license is created in the same transaction and is not in the
            // ledger yet.
            let plan = record.plan.or_else(|| Some(ledger.license(id)?.plan))?;
            Some((record.customer?, ledger.plan(plan)?.product))
        };
        let whole_plan = record.plan.filter(|_| price.is_some_and(|price| price.whole_plan));
        let plan_seats = whole_plan
            .and_then(|plan| ledger.plan(plan))
            .map(|plan| plan.terms.seats);
        // This state hides that the first invoice is open.
        let ends_unpaid = standing.state == State::Canceling && record.paid_until.is_none();
        let is_charged = matches!(&*standing.status, "active" | "past_due") && record.first_payment_at.is_none();
        Self::Subscription(Summary {
            id: record.id.clone(),
            live: record.live,
            license: record.license,
            buyer: record.license.filter(|_| record.has_paid).and_then(buyer),
            state: standing.state,
            seats: plan_seats
                .filter(|seats| *seats < LICENSE_SEATS_MAX)
                .unwrap_or(standing.seats),
            is_sold: standing.state.is_sold() && is_charged && !ends_unpaid,
            yearly: price.map(|price| (price.currency.clone(), price.yearly(standing.seats))),
            end: standing.usable_until,
            risk: record.risk(),
            collected: record.collected.clone(),
        })
    }

    pub(crate) fn of_payment(ledger: &Ledger, payment: &Payment, seats: u32) -> Self {
        let (order, kept) = (&payment.order, payment.amount - payment.returned);
        let has_paid = payment.is_kept() && kept > 0;
        let plan = ledger.plan(order.plan).filter(|_| has_paid);
        Self::Payment(Receipt {
            id: payment.id.clone(),
            live: payment.live,
            buys: order.buys,
            license: payment.license,
            is_valid: payment.is_valid(),
            buyer: plan.map(|plan| (order.customer, plan.product)),
            seats,
            paid_at: payment.paid_at,
            kept: has_paid.then(|| (payment.currency.clone(), kept)),
        })
    }

    /// Appends this fact to the history, unless it equals the latest fact about its subject.
    pub(crate) fn append(self, ledger: &Ledger, transaction: &mut Transaction) {
        let subject = match &self {
            Self::Free(license) | Self::Trial { license, .. } => id_of(&[&license.to_string()]),
            Self::Subscription(Summary { id, .. }) | Self::Payment(Receipt { id, .. }) => id_of(&[id]),
        };
        let id = |position: u64| {
            let mut bytes = *subject.as_bytes();
            bytes[SUBJECT_BYTES..].copy_from_slice(&position.to_be_bytes());
            DocumentId::from_bytes(bytes)
        };
        let rows = ledger.documents(Entry::COLLECTION, Some(id(0)));
        let latest = rows.take_while(|row| same_subject(row.key.id, subject)).last();
        if latest
            .and_then(Stored::<Entry>::decode)
            .is_none_or(|latest| latest.value.fact != self)
        {
            transaction.put(
                id(ledger.seq().get()),
                None,
                &Entry {
                    at: ledger.at(),
                    fact: self,
                },
            );
        }
    }
}

fn same_subject(one: DocumentId, other: DocumentId) -> bool {
    one.as_bytes()[..SUBJECT_BYTES] == other.as_bytes()[..SUBJECT_BYTES]
}

/// Pairs each entry with the time at which the subject's next entry replaced it.
pub fn with_ends(entries: impl Iterator<Item = Stored<Entry>>) -> impl Iterator<Item = (Stored<Entry>, At)> {
    let mut entries = entries.peekable();
    std::iter::from_fn(move || {
        let entry = entries.next()?;
        let next = entries.peek().filter(|next| same_subject(next.id, entry.id));
        Some((entry, next.map_or(At::MAX, |next| next.value.at)))
    })
}

/// Returns the facts that held at the time `at`, one for each subject.
pub(crate) fn facts_at(entries: impl Iterator<Item = Stored<Entry>>, at: At) -> impl Iterator<Item = Fact> {
    with_ends(entries)
        .filter(move |(entry, end)| (entry.value.at..*end).contains(&at))
        .map(|(entry, _)| entry.value.fact)
}

/// The earliest time for which the history is complete.
pub(crate) const fn kept_from(now: At) -> At {
    At::from_ms(now.ms().saturating_sub(KEPT.ms()))
}

impl Entry {
    /// Whether this entry can be deleted: it was replaced before the retention period, or it is about a subscription
    /// that never had a license and whose record was deleted.
    pub fn is_obsolete(&self, ledger: &Ledger, replaced_at: At) -> bool {
        let is_known = |id: &str| documents::exists::<Record>(ledger, id_of(&[id]));
        replaced_at <= kept_from(ledger.at()) || matches!(&self.fact, Fact::Subscription(of) if !is_known(&of.id))
    }
}

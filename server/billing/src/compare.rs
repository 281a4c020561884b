//! Decides which subscriptions in Stripe's list a comparison must fetch. A fetch costs at least three reads, and Stripe
//! allows about 500 reads per payment.

use ledger::Ledger;
use ledger::time::{At, Span};
use usher_node::documents::Document;

use crate::days;
use crate::offer::{Offer, OfferKind, plan_of};
use crate::one_time::payment::{COMPARED, Payment};
use crate::one_time::top_up::TopUpOffer;
use crate::queue::Task;
use crate::record::{FETCH_AFTER, Record};
use crate::stripe::objects::{Subscription, is_final};
use crate::wanted::State;

/// How long after its last period an ended subscription is still compared.
pub(crate) const ENDED_COMPARED: Span = days(30);

/// Whether a listed subscription must be fetched with its invoices. A `full` comparison also fetches unchanged ones.
pub fn needs_fetch(ledger: &Ledger, listed: &Subscription, full: bool) -> bool {
    let mut ends = listed.items.data.iter().map(|item| item.current_period_end.at());
    let ended_long_ago = is_final(&listed.status) && ends.all(|end| ledger.at().since(end) > ENDED_COMPARED);
    match Record::of(ledger, &listed.id).map(|stored| stored.value) {
        None => !ended_long_ago,
        Some(record) if ended_long_ago => !record.is_final(),
        Some(record) => full || may_differ(ledger, listed, &record),
    }
}

/// Returns the task that compares one-time payments, which runs after the comparison of subscriptions. Returns `None`
/// if there can be no such payments.
pub(crate) fn of_payments(ledger: &Ledger, full: bool) -> Option<Task> {
    let is_offered = || Offer::with_retired(ledger).any(|offer| offer.kind == OfferKind::OneTime);
    let has_any = |collection| ledger.documents(collection, None).next().is_some();
    let is_needed = full || has_any(Payment::COLLECTION) || has_any(TopUpOffer::COLLECTION) || is_offered();
    is_needed.then(|| Task::ComparePayments {
        since: (!full).then(|| At::from_ms(ledger.at().ms().saturating_sub(COMPARED.ms()))),
        after: None,
    })
}

fn may_differ(ledger: &Ledger, listed: &Subscription, record: &Record) -> bool {
    let plan = listed
        .items
        .data
        .iter()
        .find_map(|item| plan_of(ledger, &item.price.id));
    let is_unsettled = match record.standing.state {
        State::UnmappedPrice => plan.is_some(),
        State::Waiting | State::Disputed | State::Refunded | State::Ended => !record.is_final(),
        state => state.is_sold() && record.owes(),
    };
    is_unsettled
        || record.amount_due > 0
        || (record.plan, record.digest) != (plan, Some(listed.digest()))
        || ledger.at().since(record.checked_at) >= FETCH_AFTER
}

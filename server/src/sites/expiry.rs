//! Warnings before a grant ends.

use licensing::ledger::Ledger;
use licensing::time::{At, Span};

use crate::api::http::time::Timestamp;

/// How many days before the end a new warning is given.
const WARNING_DAYS: [u64; 4] = [0, 3, 14, 30];

/// When the first license of the grant ends, if this cluster is a site.
pub(crate) fn first_end(ledger: &Ledger) -> Option<At> {
    ledger
        .site()?
        .allotments
        .iter()
        .map(|allotment| allotment.ends_at)
        .min()
}

/// The current warning. Its text changes only when the next one is due.
pub(crate) fn warning(ledger: &Ledger) -> Option<String> {
    let end = first_end(ledger)?;
    let is_due = |days: &u64| end.since(ledger.at()) <= Span::from_secs(days * 86_400);
    let when = match WARNING_DAYS.into_iter().find(is_due)? {
        0 => "has expired".to_owned(),
        days => format!("expires within {days} days"),
    };
    let is_all = ledger
        .site()?
        .allotments
        .iter()
        .all(|allotment| allotment.ends_at == end);
    let what = if is_all { "The grant" } else { "A license of the grant" };
    Some(format!(
        "{what} {when}: its seats end at {}. Send the vendor a new request, from the console or with `usher grant renew`.",
        Timestamp(end)
    ))
}

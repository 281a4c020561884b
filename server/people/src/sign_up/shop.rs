//! Strangers may sign up only while there is something to buy.

use ledger::Ledger;
use ledger::document::Collection;

/// The documents in which billing keeps the plans that are for sale.
pub const OFFERS: Collection = Collection::named("offers");

/// Whether anything is for sale.
pub fn is_open(ledger: &Ledger) -> bool {
    ledger.documents(OFFERS, None).next().is_some()
}

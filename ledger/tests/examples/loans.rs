//! Examples of borrowing.

use ledger::actor::Actor;
use ledger::command::Command;
use ledger::loan::{Borrow, Loan};
use ledger::row::Row;

use super::{ADDRESS, FINGERPRINT, HASH, HOLDER, LATER, LICENSE, PERSON, SESSION, acquire, text};

pub(super) fn borrow() -> Command {
    Command::Borrow(Box::new(Borrow {
        license: LICENSE,
        session: HASH,
        by_fingerprint: HOLDER,
        by_address: Some(ADDRESS),
        fingerprint: FINGERPRINT,
        client: acquire().client,
        until: LATER,
    }))
}

pub(super) fn end() -> Command {
    Command::EndLoan {
        session: SESSION,
        written_off: Some(text("stolen")),
    }
}

pub(super) fn row() -> Row {
    Row::Loan(Loan {
        session: SESSION,
        license: LICENSE,
        by: Actor::Person(PERSON),
    })
}

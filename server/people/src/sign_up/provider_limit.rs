//! Limits how many customers one account at an identity provider can create. Customers are never deleted, and without a
//! limit a person could leave their team and create another customer at each sign-in.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, SubjectHash};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, Transaction};

const CUSTOMERS_MAX: usize = 3;

/// How long a sign-up counts towards the limit.
const COUNTED_FOR: Span = Span::from_secs(365 * 86_400);

/// The recent sign-ups of an account. The document's id is the start of the account's keyed hash.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct SignUps {
    times: Vec<At>,
}

impl Document for SignUps {
    const COLLECTION: Collection = Collection::named("account_sign_ups");
}

impl SignUps {
    /// The transaction that counts one more sign-up; `None` if the account has reached the limit.
    pub(crate) fn count(ledger: &Ledger, account: SubjectHash) -> Option<Transaction> {
        let id = DocumentId::from_bytes(std::array::from_fn(|at| account.as_bytes()[at]));
        let (read, stored) = documents::get::<Self>(ledger, id)
            .map(|stored| (stored.revision, stored.value))
            .unzip();
        let times: Vec<At> = stored
            .unwrap_or_default()
            .recent(ledger.at())
            .chain([ledger.at()])
            .collect();
        (times.len() <= CUSTOMERS_MAX).then(|| {
            let mut transaction = Transaction::default();
            transaction.put(id, read, &Self { times });
            transaction
        })
    }

    pub(super) fn recent(&self, now: At) -> impl Iterator<Item = At> {
        self.times
            .iter()
            .copied()
            .filter(move |at| now.since(*at) < COUNTED_FOR)
    }
}

//! Tracks whether mail works. The leader tests each revision of the settings once, and then uses the results of real
//! mails.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, Seq};
use ledger::time::At;
use serde::{Deserialize, Serialize};
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Document, ONLY, Stored, Transaction};

use super::message::{MailState, Message};
use super::settings::Settings;

/// The stored state. It exists from cluster version 3.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Health {
    /// The revision of the settings that was tested.
    settings: Seq,
    /// Why mail fails, if it does.
    pub(crate) fault: Option<Fault>,
}

/// A failure that concerns all mails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Fault {
    /// When the failure began.
    pub(crate) since: At,
    /// The failure's cause, with advice.
    pub(crate) error: String,
    /// The mail that failed; `None` if the test of the settings found the failure.
    mail: Option<DocumentId>,
}

impl Document for Health {
    const COLLECTION: Collection = Collection::named("mail_health");
}

impl Health {
    /// The state, if the current settings were tested.
    pub(crate) fn current(ledger: &Ledger) -> Option<Stored<Self>> {
        let revision = Settings::active(ledger)?.revision;
        documents::get::<Self>(ledger, ONLY).filter(|health| health.value.settings == revision)
    }

    /// Whether the current settings have not been tested yet.
    pub(crate) fn is_untested(ledger: &Ledger) -> bool {
        Settings::active(ledger).is_some() && Self::current(ledger).is_none()
    }

    pub(crate) fn fault(ledger: &Ledger) -> Option<Fault> {
        Self::current(ledger)?.value.fault
    }

    /// Records the test of a revision of the settings.
    pub(super) fn tested(ledger: &Ledger, settings: Seq, error: Option<String>) -> Transaction {
        let (since, mail) = (ledger.at(), None);
        let fault = error.map(|error| Fault { since, error, mail });
        let revision = documents::get::<Self>(ledger, ONLY).map(|stored| stored.revision);
        let mut transaction = Transaction::default();
        transaction.put(ONLY, revision, &Self { settings, fault });
        transaction
    }

    /// Records the result of an attempt to send a mail. `error` is set only if it affects all mails. The transaction is
    /// empty if nothing has changed.
    pub(super) fn attempted(ledger: &Ledger, mail: &Stored<Message>, error: Option<String>) -> Transaction {
        let mut transaction = Transaction::default();
        let Some(mut health) = Self::current(ledger) else {
            return transaction;
        };
        let before = health.value.fault.take();
        let stopped = before.as_ref().and_then(|fault| fault.mail);
        // The fault stays while the mail that hit it is still queued, even if other mails succeed. In a provider's
        // sandbox, a test mail to the vendor's own address passes while mails to buyers fail.
        let other = stopped
            .filter(|id| *id != mail.id)
            .and_then(|id| documents::get::<Message>(ledger, id));
        health.value.fault = match error {
            _ if other.is_some_and(|other| other.value.state == MailState::Queued) => before.clone(),
            Some(error) => Some(Fault {
                since: before.as_ref().map_or(ledger.at(), |fault| fault.since),
                error,
                mail: Some(mail.id),
            }),
            None if mail.value.state == MailState::Sent || stopped == Some(mail.id) => None,
            None => before.clone(),
        };
        if health.value.fault != before {
            transaction.update(&health);
        }
        transaction
    }
}

/// Returns the warning for the cluster's status while mail fails.
pub fn warning(ledger: &Ledger) -> Option<String> {
    let Fault { since, error, .. } = Health::fault(ledger)?;
    Some(format!(
        "Mail has been failing since {}: {}. Customers get no keys or links. Correct it with `usher mail connect`, or \
         check it again with `usher mail test`.",
        Timestamp(since),
        error.trim_end_matches('.'),
    ))
}

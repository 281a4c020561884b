//! A mail in the outbox, and its states.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document, ONLY, Transaction};
use usher_node::encrypted::Encrypted;
use usher_node::outbox::{Next, Scheduled, Step, pending};
use utoipa::ToSchema;

use super::failure::Failure;
use super::kind::Kind;
use super::settings::can_send;
use super::template::Template;

/// How long a mail is kept, and thus how long a duplicate is recognised.
const KEPT: Span = Span::from_secs(45 * 86_400);

/// How long a requested mail, such as a sign-up link, is kept. The time is short, because anyone can cause such a mail
/// and its link has expired by then.
const REQUESTED_KEPT: Span = Span::from_secs(86_400);

/// How long the secret of a mail that failed is kept, so that a person can send it again.
const SECRET_KEPT: Span = Span::from_secs(7 * 86_400);

/// How long a mail is retried.
const RETRIED_FOR: Span = Span::from_secs(3 * 86_400);

/// How long a requested mail is retried. The time is short, because the recipient can ask again.
const REQUESTED_RETRIED_FOR: Span = Span::from_secs(3_600);

/// The first pause between attempts. It doubles up to the maximum.
const PAUSE_MIN: Span = Span::from_secs(2);
const PAUSE_MAX: Span = Span::from_secs(900);

/// With this many pending mails, new ones fail at once. A person can send them again.
const PENDING_MAX: usize = 10_000;

/// With this many pending mails, mails for imports and reminders are held back, so that they do not block sign-ups.
const BULK_PENDING_MAX: usize = 500;

/// With this many deferred mails (see `is_deferred`), further ones fail instead of being retried.
const DEFERRED_MAX: usize = 10_000;

/// The rank of deferred mails, which are sent last.
const RETRY_RANK: u8 = 5;

/// The rank of mails that come in thousands: the keys of an import, and reminders.
const BULK_RANK: u8 = 4;

/// The rank of mails about licenses.
const LICENSE_RANK: u8 = 1;

/// The state of a mail.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MailState {
    /// The mail waits for its next attempt.
    Queued,
    /// The mail is being handed to the SMTP server.
    Sending,
    /// The SMTP server has accepted the mail.
    Sent,
    /// The SMTP server may have accepted the mail, so it is not retried.
    Unconfirmed,
    /// The SMTP server refused the mail, or was unavailable for too long.
    Failed,
    /// There was no SMTP server or no recipient.
    NotSent,
}

/// A stored mail. Its text is rendered when the mail is sent or read.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Message {
    pub kind: Kind,
    /// The recipient.
    pub to: Option<String>,
    /// The customer that the mail concerns.
    pub customer: Option<CustomerId>,
    /// The license that the mail concerns.
    pub license: Option<LicenseId>,
    /// The value of `{date}`.
    pub date: Option<At>,
    /// The amount of a refunded payment. From cluster version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub amount: Option<String>,
    /// The page that the mail's link opens.
    pub path: String,
    /// The license key, or the part of the link after the `#`.
    pub secret: Option<Encrypted>,
    /// Whether the mail is about a key that the customer already has.
    pub same_key: bool,
    /// Whether an API caller supplied the key, so that the portal cannot show it. From cluster version 3.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_manual_key: bool,
    /// The values of `{topic}` or `{meter}`, and of `{details}` or `{cause}`. From cluster version 4.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report: Option<(String, String)>,
    /// Whether the mail is a test with example data, which is not retried.
    pub is_test: bool,
    pub state: MailState,
    /// When the mail was first queued.
    pub created_at: At,
    /// When the mail was last queued.
    pub queued_at: At,
    /// The time of the next attempt, or of the last attempt if the mail is finished.
    pub attempt_at: At,
    /// The number of attempts since the mail was last queued.
    pub attempts: u32,
    /// The random id of the latest attempt that began to hand the mail to the SMTP server.
    pub claim: Option<u64>,
    /// Why the last attempt failed.
    pub error: Option<String>,
}

impl Document for Message {
    const COLLECTION: Collection = Collection::named("mails");
    const JOURNAL: Option<Collection> = Some(Collection::named("mail_journal"));
}

impl Scheduled for Message {
    const DEFERRED_RANK: Option<u8> = Some(RETRY_RANK);

    fn next(&self) -> Next {
        let (step, at) = match self.state {
            MailState::Queued | MailState::Sending => (Step::Send(ONLY), self.attempt_at),
            _ if self.kind.is_requested() => (Step::Delete, self.created_at.after(REQUESTED_KEPT)),
            _ if self.secret.is_some() => (Step::Erase, self.created_at.after(SECRET_KEPT)),
            _ => (Step::Delete, self.created_at.after(KEPT)),
        };
        Next { step, at }
    }

    /// Returns the mail's rank; lower ranks are sent first. Mails that strangers can cause must not delay a paid key,
    /// and the mails of an import must delay neither.
    fn rank(&self) -> u8 {
        match self.kind {
            _ if self.is_test => 0,
            _ if self.is_deferred() => RETRY_RANK,
            kind if self.is_manual_key || kind == Kind::Ending => BULK_RANK,
            Kind::Invitation | Kind::SeatAssigned => 2,
            kind if kind.is_requested() => 3,
            _ => LICENSE_RANK,
        }
    }

    fn finished_max(rank: u8) -> usize {
        if matches!(rank, LICENSE_RANK | BULK_RANK) {
            50_000
        } else {
            10_000
        }
    }
}

impl Message {
    pub fn id(kind: Kind, object: &str, attempt: u64) -> DocumentId {
        documents::id_of(&[kind.name(), object, &attempt.to_string()])
    }

    pub fn new(kind: Kind, to: Option<&str>, path: &str, now: At) -> Self {
        Self {
            kind,
            to: to.map(str::to_owned),
            customer: None,
            license: None,
            date: None,
            amount: None,
            path: path.to_owned(),
            secret: None,
            same_key: false,
            is_manual_key: false,
            report: None,
            is_test: false,
            state: MailState::Queued,
            created_at: now,
            queued_at: now,
            attempt_at: now,
            attempts: 0,
            claim: None,
            error: None,
        }
    }

    /// A mail with example data.
    pub fn test(kind: Kind, to: Option<&str>, now: At) -> Self {
        Self {
            is_test: true,
            ..Self::new(kind, to, "/", now)
        }
    }

    /// Adds the mail to a transaction, unless it is a duplicate or its kind is switched off. Returns whether it did.
    pub fn queue(mut self, ledger: &Ledger, transaction: &mut Transaction, id: DocumentId) -> bool {
        if documents::exists::<Self>(ledger, id)
            || transaction.writes::<Self>(id)
            || Template::of(ledger, self.kind).disabled
        {
            return false;
        }
        if !can_send(ledger) {
            self.record(Err(Failure::NO_SERVER), ledger.at());
        } else if self.to.is_none() {
            self.record(Err(Failure::NO_RECIPIENT), ledger.at());
        } else if pending::<Self>(ledger) >= PENDING_MAX {
            (self.state, self.error) = (MailState::Failed, Some("the outbox was full".to_owned()));
        }
        transaction.put(id, None, &self);
        true
    }

    /// Whether the mail's link has expired, or its recipient is no longer waiting for it.
    pub(super) fn is_outdated(&self, now: At) -> bool {
        match self.kind {
            Kind::Invitation | Kind::PasswordReset | Kind::SignIn | Kind::Redeem => {
                self.date.is_some_and(|end| end <= now)
            }
            kind => kind.is_requested() && now.since(self.created_at) >= REQUESTED_KEPT,
        }
    }

    /// Whether the mail with this id was sent or can still be sent. A mail that only refers to an earlier key does not
    /// count.
    pub fn is_mailed(ledger: &Ledger, id: DocumentId) -> bool {
        documents::get::<Self>(ledger, id).is_some_and(|mail| {
            !mail.value.same_key && !matches!(mail.value.state, MailState::Failed | MailState::NotSent)
        })
    }

    /// Whether a person can send the mail again.
    pub(crate) fn can_resend(&self) -> bool {
        let is_complete = self.is_test || self.secret.is_some() || !(self.kind.has_secret_link() || self.is_manual_key);
        is_complete && self.to.is_some()
    }

    pub(crate) fn requeue(&mut self, now: At) {
        (self.state, self.queued_at, self.attempt_at) = (MailState::Queued, now, now);
        (self.attempts, self.claim, self.error) = (0, None, None);
    }

    /// Whether the mail is deferred: it waits for a retry, and a stranger may have chosen its recipient.
    fn is_deferred(&self) -> bool {
        self.state == MailState::Queued
            && self.attempts > 0
            && (self.kind.is_requested() || matches!(self.kind, Kind::Invitation | Kind::SeatAssigned))
    }

    /// Fails a deferred mail if the outbox has too many.
    pub(super) fn limit_retries(&mut self, deferred: usize, now: At) {
        if self.is_deferred() && deferred >= DEFERRED_MAX {
            (self.state, self.attempt_at) = (MailState::Failed, now);
        }
    }

    /// Records the result of an attempt.
    pub fn record(&mut self, result: Result<(), Failure>, now: At) {
        let retried_for = if self.kind.is_requested() {
            REQUESTED_RETRIED_FOR
        } else {
            RETRIED_FOR
        };
        let is_retried = !self.is_test && now.since(self.queued_at) < retried_for;
        (self.state, self.error) = match result {
            Ok(()) => (MailState::Sent, None),
            Err(Failure::Temporary(why) | Failure::Outage(why)) if is_retried => (MailState::Queued, Some(why)),
            Err(Failure::Temporary(why) | Failure::Outage(why) | Failure::Permanent(why) | Failure::Filtered(why)) => {
                (MailState::Failed, Some(why))
            }
            Err(Failure::Unknown(why)) => (MailState::Unconfirmed, Some(why)),
            Err(Failure::Skipped(why)) => (MailState::NotSent, Some(why.to_owned())),
        };
        let pause = Span::from_ms(PAUSE_MIN.ms() << self.attempts.min(16)).min(PAUSE_MAX);
        self.attempt_at = if self.state == MailState::Queued {
            now.after(pause)
        } else {
            now
        };
        self.attempts += u32::from(self.state != MailState::NotSent);
        if matches!(self.state, MailState::Sent | MailState::NotSent) {
            self.secret = None;
        }
    }
}

/// Whether the outbox accepts more bulk mails, such as the keys of an import or reminders.
pub(super) fn accepts_bulk(ledger: &Ledger) -> bool {
    pending::<Message>(ledger) < BULK_PENDING_MAX
}

/// Whether a mail for this kind, object and attempt was queued in the last 45 days.
pub fn is_queued(ledger: &Ledger, kind: Kind, object: &str, attempt: u64) -> bool {
    documents::exists::<Message>(ledger, Message::id(kind, object, attempt))
}

#[cfg(test)]
mod tests {
    use ledger::command::{Entry, Proposal};
    use usher_node::keyed_hash::LookupKey;
    use usher_node::outbox::ledger_with_pending;

    use super::*;
    use crate::mail::settings::Settings;

    #[test]
    fn a_mail_fails_at_once_if_the_outbox_is_full() {
        let settings = r#"{"host": "127.0.0.1", "port": 1, "tls": "none", "from": "a@example.com", "version": 1}"#;
        for (pending, is_mailed) in [(PENDING_MAX - 1, true), (PENDING_MAX, false)] {
            let (mut set_up, mut queued) = (Transaction::default(), Transaction::default());
            set_up.put(ONLY, None, &serde_json::from_str::<Settings>(settings).unwrap());
            let mut ledger = ledger_with_pending::<Message>(pending, set_up);
            assert!(Message::new(Kind::Key, Some("b@example.com"), "/", ledger.at()).queue(&ledger, &mut queued, ONLY));
            ledger.apply(&Entry::at(ledger.at(), vec![Proposal::by_system(queued.command())]));
            assert_eq!(Message::is_mailed(&ledger, ONLY), is_mailed);
        }
    }

    #[test]
    fn a_sign_up_link_is_outdated_after_a_day_even_if_it_is_queued_again() {
        let (start, end) = (At::from_ms(0), At::from_ms(REQUESTED_KEPT.ms()));
        let mut message = Message::new(Kind::SignUp, None, "/", start);
        assert!(!message.is_outdated(start));
        message.requeue(end);
        assert!(message.is_outdated(end));
    }

    #[test]
    fn a_requested_mail_is_retried_for_an_hour_and_after_new_ones() {
        let new = Message::new(Kind::SignUp, Some("ann@example.com"), "/", At::from_ms(0));
        let mut message = new.clone();
        while message.state == MailState::Queued {
            assert_eq!(message.rank() > new.rank(), message.attempts > 0);
            message.record(Err(Failure::Temporary(String::new())), message.next().at);
        }
        assert_eq!(
            (message.state, message.attempt_at.ms() / 60_000),
            (MailState::Failed, 62)
        );
    }

    #[test]
    fn too_many_deferred_mails_end_the_retries_of_invitations_but_not_of_keys() {
        for (kind, deferred, state) in [
            (Kind::Invitation, DEFERRED_MAX - 1, MailState::Queued),
            (Kind::Invitation, DEFERRED_MAX, MailState::Failed),
            (Kind::Key, DEFERRED_MAX, MailState::Queued),
        ] {
            let now = At::from_ms(0);
            let mut message = Message::new(kind, Some("ann@example.com"), "/", now);
            message.record(Err(Failure::Temporary(String::new())), now);
            message.limit_retries(deferred, now);
            assert_eq!(message.state, state);
        }
    }

    #[test]
    fn a_mail_is_retried_for_three_days_and_keeps_its_secret_for_seven() {
        let start = At::from_ms(0);
        let mut message = Message::new(Kind::Invitation, Some("ann@example.com"), "/", start);
        message.secret = Some(Encrypted::new(&LookupKey::from_bytes([1; 32]), "secret"));
        while message.state == MailState::Queued {
            message.record(Err(Failure::Temporary(String::new())), message.next().at);
        }
        assert_eq!(
            (message.state, message.attempt_at.ms() / 3_600_000),
            (MailState::Failed, 72)
        );
        assert_eq!(
            (message.next().step, message.next().at),
            (Step::Erase, start.after(SECRET_KEPT))
        );
        assert!(message.can_resend());

        message.record(Ok(()), start);
        assert_eq!((message.next().step, &message.secret), (Step::Delete, &None));
        assert!(!message.can_resend());
    }
}

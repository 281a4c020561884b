//! The key mail for licenses that were created by hand or imported. usher does not store their keys, so the caller
//! supplies them.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::document::Collection;
use ledger::id::{DocumentId, encode_base32};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::seat_text::KeyText;
use usher_node::documents::{self, Document, Transaction};
use usher_node::encrypted::Encrypted;
use utoipa::ToSchema;

use super::outbox::require_server;
use crate::mail::Kind;
use crate::mail::health::Health;
use crate::mail::message::{MailState, Message, accepts_bulk};
use crate::mail::notice::recipient;
use crate::mail::template::Template;

/// The maximum number of keys in a call. Each key writes two documents in one transaction.
const KEYS_MAX: usize = 100;
const BODY_BYTES_MAX: usize = 64 * 1_024;

/// Keys to mail to their customers.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewKeyMails {
    /// The current keys of the licenses.
    #[schema(min_items = 1, max_items = 100)]
    license_keys: Vec<KeyText>,
    /// Only show what would be mailed.
    #[serde(default)]
    check: bool,
}

/// One result for each key, in their order.
#[derive(Serialize, ToSchema)]
pub(super) struct KeyMails {
    items: Vec<KeyMail>,
}

/// The mail for one key.
#[derive(Serialize, ToSchema)]
struct KeyMail {
    license: id::LicenseId,
    /// The customer's e-mail address, or else that of the customer's first admin.
    to: Option<String>,
    result: KeyMailResult,
}

/// Whether a key is mailed.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum KeyMailResult {
    /// The mail is queued. With `check`, it would be queued.
    Queued,
    /// This key was mailed to this address before.
    AlreadyMailed,
    /// The customer has no address, or the license is redeemable and has no buyer yet.
    NoRecipient,
    /// The license has expired, or is suspended or revoked.
    NotActive,
}

/// Records the last key mail of a license, under the license's id. It is kept longer than the mail, so that a repeated
/// import does not mail the key again.
#[derive(Serialize, Deserialize)]
struct Mailed {
    /// A hash of the key's hash and the recipient.
    what: DocumentId,
    /// The mail in the outbox.
    mail: DocumentId,
}

impl Document for Mailed {
    const COLLECTION: Collection = Collection::named("mailed_keys");
}

/// Mail license keys to their customers. A key is mailed to an address once, unless that mail has failed.
#[utoipa::path(
    post, path = "/mail/keys", tag = "mail", request_body = NewKeyMails,
    responses((status = 200, description = "What is mailed.", body = KeyMails)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn mail_license_keys(
    State(api): State<Api>,
    caller: Caller,
    request: Json<NewKeyMails, BODY_BYTES_MAX>,
) -> Result<Answer<KeyMails>, ApiError> {
    let NewKeyMails { license_keys, check } = request.value;
    if !(1..=KEYS_MAX).contains(&license_keys.len()) {
        return Err(ApiError::field("license_keys", "expected 1 to 100 keys"));
    }
    api.cluster().barrier().await?;
    require_server(&api)?;
    api.cluster()
        .ledger(|ledger| require_outbox(ledger, license_keys.len() > 1 && !check))?;
    let (mut transaction, mut items) = (Transaction::default(), Vec::new());
    for (nth, KeyText(key)) in (1..).zip(&license_keys) {
        let hash = api.lookup().license_key(key.reveal());
        let (secret, id) = (
            Encrypted::new(api.lookup(), key.reveal()),
            DocumentId::from_bytes(api.draw()),
        );
        let item = api.cluster().ledger(|ledger| {
            let license = ledger.license_by_key(&hash).filter(|license| license.key == hash)?;
            Some(KeyMail {
                license: Id(license.id),
                to: recipient(ledger, license.customer).map(str::to_owned),
                result: queue(ledger, &mut transaction, license, secret, id),
            })
        });
        let unknown = || ApiError::field("license_keys", format!("key {nth} is not the current key of a license"));
        items.push(item.ok_or_else(unknown)?);
    }
    if !check && !transaction.is_empty() {
        let only = items.first().filter(|_| items.len() == 1);
        transaction.audit(
            "mail_license_keys",
            only.map(|item| item.license.0.to_string()).as_deref(),
        );
        caller.commit(&api, &request.bytes, transaction).await?;
    }
    Ok(Answer(KeyMails { items }))
}

fn require_outbox(ledger: &Ledger, is_bulk: bool) -> Result<(), ApiError> {
    if Template::of(ledger, Kind::Key).disabled {
        let detail = "The key mail is switched off. Switch it on with `usher mail template key --enable`.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    if !is_bulk || accepts_bulk(ledger) {
        return Ok(());
    }
    Err(if Health::fault(ledger).is_some() {
        let detail =
            "Mail fails, and many mails are waiting. Correct that first; `usher mail settings` shows the cause.";
        ApiError::new(Code::Conflict, detail)
    } else {
        let detail = "Many mails are waiting to be sent. Try again in a few seconds.";
        ApiError::new(Code::RateLimited, detail).retry_after(Span::from_secs(2))
    })
}

fn queue(
    ledger: &Ledger,
    transaction: &mut Transaction,
    license: &License,
    key: Encrypted,
    mail: DocumentId,
) -> KeyMailResult {
    if license.status != LicenseStatus::Active || license.expires_at.is_some_and(|end| end <= ledger.at()) {
        return KeyMailResult::NotActive;
    }
    let Some(to) = recipient(ledger, license.customer).filter(|_| !ledger.is_redeemable(license.id)) else {
        return KeyMailResult::NoRecipient;
    };
    let id = DocumentId::from_bytes(*license.id.as_bytes());
    let what = documents::id_of(&[&encode_base32(license.key.as_bytes()), to]);
    let before = documents::get::<Mailed>(ledger, id);
    let has_failed = |mail| {
        let mail = documents::get::<Message>(ledger, mail);
        mail.is_some_and(|mail| matches!(mail.value.state, MailState::Failed | MailState::NotSent))
    };
    let last = before.as_ref().map(|stored| &stored.value);
    if transaction.writes::<Mailed>(id) || last.is_some_and(|last| last.what == what && !has_failed(last.mail)) {
        return KeyMailResult::AlreadyMailed;
    }
    let message = Message {
        customer: Some(license.customer),
        license: Some(license.id),
        secret: Some(key),
        is_manual_key: true,
        ..Message::new(
            Kind::Key,
            Some(to),
            &format!("/portal/licenses/{}", license.id),
            ledger.at(),
        )
    };
    message.queue(ledger, transaction, mail);
    transaction.put(id, before.map(|stored| stored.revision), &Mailed { what, mail });
    KeyMailResult::Queued
}

//! The outbox. Keys and secret links are never shown, so reading a mail gives no access to anything.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::id::{CustomerId, DocumentId};
use ledger::version::Feature;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::document::{Filtered, named, newest_first, unknown};
use usher_api::http::email_text::Email;
use usher_api::http::extract::{InPath, Json, MaybeJson, Query};
use usher_api::http::id::{self, Id};
use usher_api::http::page::{Limit, Page};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_api::http::sort_key::SortKey;
use usher_api::http::text::Handle;
use usher_api::http::time::Timestamp;
use usher_licenses::catalogue::customers::customer_id;
use usher_node::documents::{Stored, Transaction};
use utoipa::{IntoParams, ToSchema};

use crate::mail::message::{MailState, Message};
use crate::mail::render::Letter;
use crate::mail::{Kind, can_send};

/// A mail in the outbox.
#[derive(Serialize, ToSchema)]
pub(super) struct Mail {
    id: id::DocumentId,
    kind: Kind,
    to: Option<String>,
    customer: Option<id::CustomerId>,
    license: Option<id::LicenseId>,
    subject: String,
    /// The text in the current wording, without a key or secret link.
    text: String,
    state: MailState,
    /// Why the last attempt failed. Customers do not see this field.
    error: Option<String>,
    attempts: u32,
    /// The time of the next attempt if the mail is queued; otherwise that of the last attempt.
    attempt_at: Timestamp,
    /// Whether the mail can be sent again. A mail with a secret link cannot, because the link is deleted once it is
    /// sent.
    can_resend: bool,
    created_at: Timestamp,
}

/// Filters for the outbox.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(super) struct MailQuery {
    /// The maximum number of items per page.
    #[serde(default)]
    limit: Limit,
    /// The `next_cursor` of the previous page.
    #[param(pattern = "^[0-9]{1,19}\\.doc_[0-9a-hjkmnp-tv-z]{25}[048cgmrw]$")]
    cursor: Option<String>,
    /// Only mails about the customer with this id or reference.
    customer: Option<Handle>,
    /// Only mails of this kind.
    kind: Option<Kind>,
    /// Only mails in this state.
    state: Option<MailState>,
}

/// A test mail.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TestMail {
    to: Email,
    /// Default: `key`.
    kind: Option<Kind>,
}

fn view(api: &Api, caller: &Caller, Stored { id, value: mail, .. }: Stored<Message>) -> Mail {
    let letter = api.cluster().ledger(|ledger| Letter::of(ledger, &mail, None));
    Mail {
        id: Id(id),
        kind: mail.kind,
        can_resend: mail.can_resend(),
        to: mail.to,
        customer: mail.customer.map(Id),
        license: mail.license.map(Id),
        subject: letter.subject(),
        text: letter.text(),
        state: mail.state,
        error: mail.error.filter(|_| caller.customer().is_none()),
        attempts: mail.attempts,
        attempt_at: Timestamp(mail.attempt_at),
        created_at: Timestamp(mail.created_at),
    }
}

/// Whether a caller may see a mail. A customer sees its own mails, except those that its members requested, such as
/// sign-up links.
fn is_visible(own: Option<CustomerId>, mail: &Message) -> bool {
    own.is_none() || (own == mail.customer && !mail.kind.is_requested())
}

fn find(api: &Api, caller: &Caller, id: &str) -> Result<Stored<Message>, ApiError> {
    let mail = named(api, id).filter(|mail| is_visible(caller.customer(), &mail.value));
    mail.ok_or_else(|| unknown("mail"))
}

fn shown(api: &Api, caller: &Caller, id: &str) -> Result<Resource<Mail>, ApiError> {
    Ok(Resource::plain(view(api, caller, find(api, caller, id)?)))
}

pub(super) fn require_server(api: &Api) -> Result<(), ApiError> {
    let missing = || {
        ApiError::new(
            Code::Conflict,
            "No SMTP server is set up. Set one in the console or with `usher mail connect`.",
        )
    };
    api.cluster().ledger(can_send).then_some(()).ok_or_else(missing)
}

/// The order and the filters of the list of mails.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum MailField {
    Created,
    /// The customer whose people may see the mail.
    Reader,
    Customer,
    Kind,
    State,
}

impl Filtered for Message {
    type Field = MailField;

    fn value(&self, field: MailField) -> Option<SortKey> {
        match field {
            MailField::Created => Some(SortKey::number(self.created_at.ms())),
            MailField::Reader => self
                .customer
                .filter(|id| is_visible(Some(*id), self))
                .map(SortKey::customer),
            MailField::Customer => self.customer.map(SortKey::customer),
            MailField::Kind => Some(SortKey::number(self.kind as u8)),
            MailField::State => Some(SortKey::number(self.state as u8)),
        }
    }
}

/// List the mails of the last 45 days, the newest first.
#[utoipa::path(
    get, path = "/mails", tag = "mail", params(MailQuery),
    responses((status = 200, description = "A page of mails.", body = Page<Mail>)),
)]
pub(super) async fn list_mails(
    State(api): State<Api>,
    caller: Caller,
    Query(query): Query<MailQuery>,
) -> Result<Answer<Page<Mail>>, ApiError> {
    let named = query
        .customer
        .map(|text| api.cluster().ledger(|ledger| customer_id(ledger, &text)));
    if named == Some(None) {
        return Ok(Answer(Page::whole(Vec::new())));
    }
    let wanted = [
        (MailField::Reader, caller.customer().map(SortKey::customer)),
        (MailField::Customer, named.flatten().map(SortKey::customer)),
        (MailField::Kind, query.kind.map(|kind| SortKey::number(kind as u8))),
        (MailField::State, query.state.map(|state| SortKey::number(state as u8))),
    ];
    let show = |mail| view(&api, &caller, mail);
    newest_first(
        &api,
        query.limit,
        query.cursor.as_deref(),
        MailField::Created,
        &wanted,
        show,
    )
    .await
    .map(Answer)
}

/// Get a mail.
#[utoipa::path(
    get, path = "/mails/{id}", tag = "mail",
    params(("id" = String, Path, description = "The mail's id.")),
    responses((status = 200, description = "The mail.", body = Mail)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_mail(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
) -> Result<Resource<Mail>, ApiError> {
    shown(&api, &caller, &id)
}

/// Send a mail again to the same address. A queued mail is tried at once.
#[utoipa::path(
    post, path = "/mails/{id}/resend", tag = "mail",
    params(("id" = String, Path, description = "The mail's id.")),
    responses((status = 200, description = "The queued mail.", body = Mail)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn resend_mail(
    State(api): State<Api>,
    caller: Caller,
    InPath(id): InPath,
    request: MaybeJson<Nothing>,
) -> Result<Resource<Mail>, ApiError> {
    let mut mail = find(&api, &caller, &id)?;
    require_server(&api)?;
    if !mail.value.can_resend() {
        let detail =
            "This mail has no recipient, or its link or key is no longer stored. Create a new invitation or key.";
        return Err(ApiError::new(Code::Conflict, detail));
    }
    let mut transaction = Transaction::default();
    if mail.value.state != MailState::Sending {
        mail.value.requeue(api.cluster().ledger(Ledger::at));
        transaction.update(&mail);
    }
    transaction.audit("resend_mail", Some(&mail.id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    shown(&api, &caller, &id)
}

/// Queue a mail with example data. It is tried once; read it again for the result.
#[utoipa::path(
    post, path = "/mail/test", tag = "mail", request_body = TestMail,
    responses((status = 201, description = "The queued mail.", body = Mail)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn send_test_mail(
    State(api): State<Api>,
    caller: Caller,
    request: Json<TestMail>,
) -> Result<Resource<Mail>, ApiError> {
    require_server(&api)?;
    let (id, TestMail { to, kind }) = (DocumentId::from_bytes(caller.derive(&api, "id")), request.value);
    let kind = kind.unwrap_or(Kind::Key);
    if kind == Kind::TopUpAdded {
        api.require(Feature::Sales, "kind")?;
    }
    let mail = Message::test(kind, Some(&to), api.cluster().ledger(Ledger::at));
    let mut transaction = Transaction::default();
    transaction
        .put(id, None, &mail)
        .audit("send_test_mail", Some(&id.to_string()));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown(&api, &caller, &id.to_string())?.created(&format!("/mails/{id}")))
}

//! The wording of each kind of mail, and whether that kind is enabled.

use std::sync::Arc;

use axum::Json as Answer;
use axum::extract::State;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::document::expected;
use usher_api::http::extract::{InPath, Json, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::{Edit, Resource, SeenVersion, given};
use usher_api::http::text::{MailBody, MailSubject};
use usher_node::documents::Transaction;
use usher_node::outbox::read;
use utoipa::ToSchema;

use crate::mail::Kind;
use crate::mail::message::Message;
use crate::mail::render::Letter;
use crate::mail::template::{Template, check};

/// The wording of a kind of mail.
#[derive(Serialize, ToSchema)]
pub(super) struct MailTemplate {
    kind: Kind,
    /// Whether mails of this kind are queued.
    enabled: bool,
    /// Whether this kind cannot be switched off, because the recipient is waiting for the mail.
    required: bool,
    /// Whether the vendor has changed the wording.
    edited: bool,
    subject: String,
    body: String,
    /// The names that the wording can use in braces.
    variables: Vec<&'static str>,
    /// Increases with every change. Also sent as `ETag`.
    version: u32,
}

/// The wording of all kinds.
#[derive(Serialize, ToSchema)]
pub(super) struct MailTemplates {
    items: Vec<MailTemplate>,
}

/// Changes to a kind of mail. Omitted fields are not changed, and `null` restores the default wording.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MailTemplateChange {
    #[serde(default, deserialize_with = "given")]
    #[schema(value_type = bool, required = false)]
    enabled: Option<bool>,
    #[serde(default)]
    #[schema(value_type = Option<MailSubject>)]
    subject: Edit<MailSubject>,
    #[serde(default)]
    #[schema(value_type = Option<MailBody>)]
    body: Edit<MailBody>,
}

/// A wording to preview. Omitted fields are taken from the saved wording.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct MailDraft {
    kind: Kind,
    subject: Option<MailSubject>,
    body: Option<MailBody>,
}

/// A mail with example data.
#[derive(Serialize, ToSchema)]
pub(super) struct RenderedMail {
    subject: String,
    text: String,
    html: String,
}

fn view(api: &Api, kind: Kind) -> MailTemplate {
    let template = api.cluster().ledger(|ledger| Template::of(ledger, kind));
    let (subject, body, default) = (template.subject(kind), template.body(kind), kind.definition());
    MailTemplate {
        kind,
        enabled: !template.disabled,
        required: kind.is_requested(),
        edited: (subject, body) != (default.subject, default.body),
        subject: subject.to_owned(),
        body: body.to_owned(),
        variables: kind.variables().to_vec(),
        version: template.version,
    }
}

fn shown(api: &Api, kind: Kind) -> Resource<MailTemplate> {
    let template = view(api, kind);
    let version = template.version;
    Resource::at_version(template, version)
}

fn named(name: &str) -> Result<Kind, ApiError> {
    Kind::ALL.into_iter().find(|kind| kind.name() == name).ok_or_else(|| {
        let kinds = Kind::ALL.map(Kind::name).join(", ");
        ApiError::new(Code::NotFound, format!("No such kind of mail. The kinds are: {kinds}."))
    })
}

fn edit(template: &mut Template, kind: Kind, subject: Edit<MailSubject>, body: Edit<MailBody>) -> Result<(), ApiError> {
    for (field, stored, edit) in [
        ("subject", &mut template.subject, subject.into_command::<Arc<str>>()),
        ("body", &mut template.body, body.into_command()),
    ] {
        if let Some(text) = edit {
            *stored = text.map(|text| text.replace('\r', ""));
        }
        if let Some(text) = stored {
            check(kind, text).map_err(|problem| ApiError::field(field, problem))?;
        }
    }
    Ok(())
}

/// List the kinds of mail with their wording.
#[utoipa::path(
    get, path = "/mail/templates", tag = "mail",
    responses((status = 200, description = "All kinds.", body = MailTemplates)),
)]
pub(super) async fn list_mail_templates(State(api): State<Api>, _: Caller, _: NoQuery) -> Answer<MailTemplates> {
    let items = Kind::ALL.map(|kind| view(&api, kind)).into();
    Answer(MailTemplates { items })
}

/// Get the wording of a kind of mail.
#[utoipa::path(
    get, path = "/mail/templates/{id}", tag = "mail",
    params(("id" = String, Path, description = "The kind, such as `key`.")),
    responses((status = 200, description = "The wording.", body = MailTemplate)),
    extensions(("x-errors" = json!(["NOT_FOUND"]))),
)]
pub(super) async fn get_mail_template(
    State(api): State<Api>,
    _: Caller,
    InPath(name): InPath,
) -> Result<Resource<MailTemplate>, ApiError> {
    Ok(shown(&api, named(&name)?))
}

/// Change the wording of a kind of mail, or switch it on or off.
#[utoipa::path(
    patch, path = "/mail/templates/{id}", tag = "mail", request_body = MailTemplateChange,
    params(("id" = String, Path, description = "The kind, such as `key`.")),
    responses((status = 200, description = "The updated wording.", body = MailTemplate)),
    extensions(("x-errors" = json!(["NOT_FOUND", "ALREADY_EXISTS"]))),
)]
pub(super) async fn change_mail_template(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(name): InPath,
    request: Json<MailTemplateChange>,
) -> Result<Resource<MailTemplate>, ApiError> {
    let (kind, change) = (named(&name)?, request.value);
    if kind.is_requested() && change.enabled == Some(false) {
        return Err(ApiError::field(
            "enabled",
            "this mail cannot be switched off, because its recipient waits for it",
        ));
    }
    let stored = read::<Template>(api.cluster(), Template::id(kind));
    let revision = stored.as_ref().map(|stored| stored.revision);
    let mut template = stored.map_or_else(|| Template::unchanged(kind), |stored| stored.value);
    let revision = expected(seen, template.version, revision);
    let has_default_text = template.body(kind) == kind.definition().body || matches!(change.body, Edit::Clear);
    edit(&mut template, kind, change.subject, change.body)?;
    if has_default_text && template.body.is_none() && template.body(kind) != kind.definition().body {
        template.body = Some(kind.definition().body.to_owned());
    }
    template.disabled = change.enabled.map_or(template.disabled, |enabled| !enabled);
    template.version += 1;
    let mut transaction = Transaction::default();
    transaction.put(Template::id(kind), revision, &template);
    transaction.audit("update_mail_template", Some(kind.name()));
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown(&api, kind))
}

/// Preview a mail with example data. Nothing is saved or sent.
#[utoipa::path(
    post, path = "/mail/render", tag = "mail", request_body = MailDraft,
    responses((status = 200, description = "The mail.", body = RenderedMail)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn render_mail(
    State(api): State<Api>,
    _: Caller,
    request: Json<MailDraft>,
) -> Result<Answer<RenderedMail>, ApiError> {
    let MailDraft { kind, subject, body } = request.value;
    let mut letter = api
        .cluster()
        .ledger(|ledger| Letter::of(ledger, &Message::test(kind, None, ledger.at()), None));
    let (subject, body) = (
        subject.map_or(Edit::Keep, Edit::Set),
        body.map_or(Edit::Keep, Edit::Set),
    );
    edit(&mut letter.template, kind, subject, body)?;
    Ok(Answer(RenderedMail {
        subject: letter.subject(),
        text: letter.text(),
        html: letter.html(),
    }))
}

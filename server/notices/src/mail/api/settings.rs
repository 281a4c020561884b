//! The SMTP server.

use std::net::IpAddr;

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, ServerName};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::document::expected;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, MaybeJson, NoQuery};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::text::{CertificatesPem, HttpUrl, SmtpCredential, SmtpHost};
use usher_api::http::time::Timestamp;
use usher_node::documents::{ONLY, Transaction};
use usher_node::encrypted::Encrypted;
use usher_node::http_client::Address;
use usher_node::outbox::read;
use utoipa::ToSchema;

use super::oauth::{NewSmtpOAuth, SmtpOAuth};
use crate::mail::health::Health;
use crate::mail::settings::{Settings, SmtpTls};
use crate::mail::{can_send, public_url, smtp};

/// How mail is sent.
#[derive(Serialize, ToSchema)]
pub(super) struct MailSettings {
    /// Whether mails are sent. In a copy of a cluster, it is false until the settings are saved again.
    sending: bool,
    /// The base URL of links in mails.
    links_to: String,
    smtp: Option<SmtpServer>,
    /// `null` if no mails are sent.
    health: Option<MailHealth>,
}

/// Whether mail works.
#[derive(Serialize, ToSchema)]
struct MailHealth {
    state: MailHealthState,
    /// Why mail fails.
    error: Option<String>,
    /// When mail began to fail.
    since: Option<Timestamp>,
}

/// The result of testing the settings, and of the mails sent since.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
enum MailHealthState {
    /// The settings were saved, and the leader tests them. This takes up to 30 seconds.
    Testing,
    Working,
    Failing,
}

impl MailHealth {
    fn of(ledger: &Ledger) -> Option<Self> {
        let (state, fault) = match Health::current(ledger).map(|health| health.value.fault) {
            Some(None) => (MailHealthState::Working, None),
            Some(fault) => (MailHealthState::Failing, fault),
            None if Health::is_untested(ledger) => (MailHealthState::Testing, None),
            None => return None,
        };
        let (error, since) = fault.map(|fault| (fault.error, Timestamp(fault.since))).unzip();
        Some(Self { state, error, since })
    }
}

/// The SMTP server, without its password.
#[derive(Serialize, ToSchema)]
struct SmtpServer {
    host: String,
    port: u16,
    tls: SmtpTls,
    username: Option<String>,
    oauth: Option<SmtpOAuth>,
    ca_certificate: Option<String>,
    from: String,
    reply_to: Option<String>,
    public_url: Option<String>,
}

/// The SMTP server. It replaces the existing settings completely.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewSmtpServer {
    host: SmtpHost,
    /// Default: 587 for `starttls`, 465 for `tls`, 25 for `none`.
    #[schema(minimum = 1, maximum = 65_535)]
    port: Option<u16>,
    /// Default: `starttls`.
    tls: Option<SmtpTls>,
    /// Allows `tls: none` for a relay in your own network. Anyone on the network path can then read keys and links.
    #[serde(default)]
    allow_unencrypted: bool,
    /// The user name. With `oauth`, this is the mailbox, and the default is `from`.
    username: Option<SmtpCredential>,
    /// Can be left out if the host, port, TLS mode, certificate and username stay the same.
    password: Option<SmtpCredential>,
    /// Signs in to Microsoft 365, instead of a password.
    oauth: Option<NewSmtpOAuth>,
    /// The certificate authorities to trust instead of the system's, or the server's own certificate.
    ca_certificate: Option<CertificatesPem>,
    /// The sender's address. The sender's name is that of the branding.
    from: Email,
    reply_to: Option<Email>,
    /// The URL at which customers reach this server. Default: the first node's.
    public_url: Option<HttpUrl>,
}

impl NewSmtpServer {
    fn check(&self) -> Result<(), ApiError> {
        let require = |holds: bool, field, problem| holds.then_some(()).ok_or_else(|| ApiError::field(field, problem));
        let is_host = ServerName::try_from(&*self.host).is_ok();
        require(
            is_host,
            "host",
            "expected a name such as smtp.example.com, without a scheme or port",
        )?;
        require(self.port != Some(0), "port", "expected 1 to 65535")?;
        let is_loopback = &*self.host == "localhost" || self.host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        let is_private = is_loopback || self.tls != Some(SmtpTls::None);
        require(
            is_private || self.allow_unencrypted,
            "tls",
            "`none` sends keys and links unencrypted; use starttls or tls, or allow it for a relay in your own network \
             (allow_unencrypted)",
        )?;
        require(
            is_private || (self.username.is_none() && self.oauth.is_none()),
            "tls",
            "a login is never sent unencrypted; use starttls or tls, or let the relay accept this server without one",
        )?;
        let is_one_login = self.oauth.is_none() || self.password.is_none();
        require(
            is_one_login,
            "password",
            "leave it out; OAuth signs in without a password",
        )?;
        let is_paired = self.username.is_some() || self.password.is_none();
        require(is_paired, "username", "missing; a password needs a username")?;
        for (field, email) in [("from", Some(&self.from)), ("reply_to", self.reply_to.as_ref())] {
            let is_valid = email.is_none_or(|email| smtp::address(email).is_some());
            require(is_valid, field, "expected an address such as licenses@example.com")?;
        }
        let is_pem = self.ca_certificate.as_deref().is_none_or(has_only_certificates);
        require(
            is_pem,
            "ca_certificate",
            "expected certificates in PEM format, without a private key",
        )?;
        let is_base = |url: &str| Address::parse(url).is_ok() && !url.contains(['?', '#']);
        let is_url = self.public_url.as_deref().is_none_or(is_base);
        require(
            is_url,
            "public_url",
            "expected a URL such as https://licenses.example.com",
        )
    }

    fn settings(&self, api: &Api, before: Option<&Settings>) -> Result<Settings, ApiError> {
        let tls = self.tls.unwrap_or_default();
        let mut settings = Settings {
            cluster: api.cluster().ledger(Ledger::cluster_id),
            host: self.host.to_string(),
            port: self.port.unwrap_or(tls.default_port()),
            tls,
            login: None,
            oauth: None,
            ca_certificate: self.ca_certificate.as_deref().map(str::to_owned),
            from: self.from.to_string(),
            reply_to: self.reply_to.as_deref().map(str::to_owned),
            public_url: self.public_url.as_deref().map(str::to_owned),
            version: before.map_or(0, |before| before.version) + 1,
        };
        // A stored secret is reused only for the same server. Sending it to another server could reveal it.
        let before = before.filter(|before| is_same_server(before, &settings));
        if let Some(oauth) = &self.oauth {
            let mailbox = self.username.as_deref().unwrap_or(&settings.from);
            settings.oauth = Some(oauth.application(api, mailbox, before.and_then(|before| before.oauth.as_ref()))?);
        } else if let Some(username) = self.username.as_deref() {
            let given = self.password.as_deref().map(|text| Encrypted::new(api.lookup(), text));
            let kept = before
                .and_then(|before| before.login.as_ref())
                .filter(|(name, _)| name == username);
            let password = given.or_else(|| Some(kept?.1.clone()));
            let missing = || ApiError::field("password", "missing; it is required for a new server or username");
            settings.login = Some((username.to_owned(), password.ok_or_else(missing)?));
        }
        Ok(settings)
    }
}

fn is_same_server(before: &Settings, new: &Settings) -> bool {
    let [old_server, new_server] = [before, new].map(|of| (&of.host, of.port, of.tls, &of.ca_certificate));
    old_server == new_server
}

fn has_only_certificates(pem: &str) -> bool {
    let mut store = rustls::RootCertStore::empty();
    let (valid, _) =
        store.add_parsable_certificates(CertificateDer::pem_slice_iter(pem.as_bytes()).map_while(Result::ok));
    valid > 0 && valid == pem.matches("-----BEGIN").count()
}

fn shown(api: &Api) -> Resource<MailSettings> {
    let settings = read::<Settings>(api.cluster(), ONLY).map(|stored| stored.value);
    let version = settings.as_ref().map_or(0, |settings| settings.version);
    let smtp = settings.map(|settings| SmtpServer {
        host: settings.host,
        port: settings.port,
        tls: settings.tls,
        username: settings
            .login
            .map(|(name, _)| name)
            .or_else(|| Some(settings.oauth.as_ref()?.mailbox.clone())),
        oauth: settings.oauth.map(Into::into),
        ca_certificate: settings.ca_certificate,
        from: settings.from,
        reply_to: settings.reply_to,
        public_url: settings.public_url,
    });
    let (sending, links_to) = api.cluster().ledger(|ledger| (can_send(ledger), public_url(ledger)));
    Resource::at_version(
        MailSettings {
            sending,
            links_to,
            smtp,
            health: api.cluster().ledger(MailHealth::of),
        },
        version,
    )
}

/// Get the mail settings.
#[utoipa::path(
    get, path = "/mail/settings", tag = "mail",
    responses((status = 200, description = "The settings.", body = MailSettings)),
)]
pub(super) async fn get_mail_settings(State(api): State<Api>, _: Caller, _: NoQuery) -> Resource<MailSettings> {
    shown(&api)
}

/// Set the SMTP server. The leader then tests it; read the settings until `health.state` is no longer `testing`. Mails
/// that were created while no server was set are not sent.
#[utoipa::path(
    put, path = "/mail/settings", tag = "mail", request_body = NewSmtpServer,
    responses((status = 200, description = "The updated settings.", body = MailSettings)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn set_mail_settings(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    request: Json<NewSmtpServer>,
) -> Result<Resource<MailSettings>, ApiError> {
    request.value.check()?;
    let (revision, before) = read(api.cluster(), ONLY)
        .map(|stored| (stored.revision, stored.value))
        .unzip();
    let settings = request.value.settings(&api, before.as_ref())?;
    let mut transaction = Transaction::default();
    transaction.put(ONLY, expected(seen, settings.version - 1, revision), &settings);
    transaction.audit("set_mail_settings", None);
    caller.commit(&api, &request.bytes, transaction).await?;
    Ok(shown(&api))
}

/// Remove the SMTP server. No mails are sent afterwards, and sign-up with a password is off.
#[utoipa::path(
    delete, path = "/mail/settings", tag = "mail",
    responses((status = 204, description = "There is no SMTP server.")),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn remove_mail_settings(
    State(api): State<Api>,
    caller: Caller,
    request: MaybeJson<Nothing>,
) -> Result<StatusCode, ApiError> {
    if let Some(settings) = read::<Settings>(api.cluster(), ONLY) {
        let mut transaction = Transaction::default();
        transaction.delete(&settings).audit("remove_mail_settings", None);
        caller.commit(&api, &request.bytes, transaction).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

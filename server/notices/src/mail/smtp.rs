//! The conversation with an SMTP server, in two steps. Until the second one, the server cannot deliver anything, so a
//! failure is safe to retry.

use std::time::{Duration, UNIX_EPOCH};

use lettre::Address;
use lettre::address::Envelope;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, MultiPart};
use lettre::transport::smtp::Error;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailParameter};
use licensing::id::{DocumentId, encode_base32};
use tokio::time::timeout;
use usher_node::keyed_hash::LookupKey;

use super::message::{Failure, Message};
use super::render::Letter;
use super::settings::{Settings, SmtpTls};

/// The time limits: for connecting to one address, for the first step, for the second, and for the goodbye.
const CONNECT_WITHIN: Duration = Duration::from_secs(8);
const READY_WITHIN: Duration = Duration::from_secs(30);
const ACCEPTED_WITHIN: Duration = Duration::from_secs(90);
const QUIT_WITHIN: Duration = Duration::from_secs(1);

/// An address as SMTP needs it, with the domain in ASCII.
pub fn address(text: &str) -> Option<Address> {
    let (local, domain) = text.rsplit_once('@')?;
    Address::new(local, idna::domain_to_ascii(domain).ok()?).ok()
}

/// A mail in the form in which it is sent.
pub(super) struct Composed {
    from: Address,
    to: Address,
    bytes: Vec<u8>,
}

impl Composed {
    pub(super) fn new(
        settings: &Settings,
        id: DocumentId,
        message: &Message,
        letter: &Letter,
    ) -> Result<Self, Failure> {
        let invalid = |error: lettre::error::Error| Failure::Permanent(error.to_string());
        let parse = |text| address(text).ok_or_else(|| Failure::Permanent("the address is not valid for SMTP".into()));
        let from = parse(&settings.from)?;
        let to = parse(message.to.as_deref().ok_or(Failure::NO_RECIPIENT)?)?;
        // A mail that a person sends again needs a new id, or mailboxes hide it as a duplicate.
        let (id, ms) = (encode_base32(id.as_bytes()), message.queued_at.ms());
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let mut builder = lettre::Message::builder()
            .envelope(Envelope::new(Some(from.clone()), vec![to.clone()]).map_err(invalid)?)
            .from(Mailbox::new(Some(letter.vendor().to_owned()), from.clone()))
            .to(Mailbox::new(None, to.clone()))
            .subject(letter.subject())
            .date(UNIX_EPOCH + Duration::from_millis(ms))
            .message_id(Some(format!("<{id}.{ms}@{}>", from.domain())))
            .raw_header(HeaderValue::new(automatic, "auto-generated".to_owned()));
        if let Some(reply_to) = &settings.reply_to {
            builder = builder.reply_to(Mailbox::new(None, parse(reply_to)?));
        }
        let body = MultiPart::alternative_plain_html(letter.text(), letter.html());
        let bytes = builder.multipart(body).map_err(invalid)?.formatted();
        Ok(Self { from, to, bytes })
    }
}

/// A connection on which the server waits for the content of a mail. Dropping it cancels the mail.
pub(super) struct Ready(AsyncSmtpConnection);

impl Ready {
    /// The first step: connects, signs in, and names the sender and the recipient.
    pub(super) async fn open(settings: &Settings, lookup: &LookupKey, mail: &Composed) -> Result<Self, Failure> {
        let steps = Box::pin(async {
            let mut connection = connect(settings, &ClientId::Domain(mail.from.domain().to_owned())).await?;
            if let Some((username, password)) = &settings.login {
                let password = password.decrypt(lookup).unwrap_or_default();
                let credentials = Credentials::new(username.clone(), password.to_string());
                let answer = connection.auth(DEFAULT_MECHANISMS, &credentials).await;
                answer.map_err(misconfigured("could not sign in; check the username and the password"))?;
            }
            announce(&mut connection, mail).await?;
            Ok(Self(connection))
        });
        let silent = "the SMTP server did not answer in time; check the port and the TLS mode";
        timeout(READY_WITHIN, steps)
            .await
            .unwrap_or_else(|_| Err(Failure::Temporary(silent.to_owned())))
    }

    /// The second step: sends the content.
    pub(super) async fn hand_over(&mut self, mail: &Composed) -> Result<(), Failure> {
        match timeout(ACCEPTED_WITHIN, self.0.message(&mail.bytes)).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) if error.status().is_some() => Err(refused(&error)),
            Ok(Err(_)) | Err(_) => Err(Failure::Unknown("the SMTP server did not confirm the mail".to_owned())),
        }
    }

    pub(super) async fn close(mut self) {
        // The result is known, so a failure here does not matter.
        let _ = timeout(QUIT_WITHIN, self.0.abort()).await;
    }
}

async fn connect(settings: &Settings, hello: &ClientId) -> Result<AsyncSmtpConnection, Failure> {
    let (at_once, later) = match settings.tls {
        SmtpTls::Tls => (Some(tls(settings).await?), None),
        SmtpTls::Starttls => (None, Some(tls(settings).await?)),
        SmtpTls::None => (None, None),
    };
    let server = (settings.host.as_str(), settings.port);
    let mut connection = AsyncSmtpConnection::connect_tokio1(server, Some(CONNECT_WITHIN), hello, at_once, None)
        .await
        .map_err(misconfigured(
            "could not connect; check the host, the port and the TLS mode",
        ))?;
    if let Some(tls) = later {
        let started = connection.starttls(tls, hello).await;
        started.map_err(misconfigured(
            "could not start TLS; check the TLS mode and the certificate",
        ))?;
    }
    Ok(connection)
}

async fn tls(settings: &Settings) -> Result<TlsParameters, Failure> {
    let (builder, authority) = (
        TlsParameters::builder(settings.host.clone()),
        settings.ca_certificate.clone(),
    );
    // The system's certificates are read from disk.
    let built = tokio::task::spawn_blocking(move || match authority {
        Some(pem) => builder
            .certificate_store(CertificateStore::None)
            .add_root_certificate(Certificate::from_pem(pem.as_bytes())?)
            .build(),
        None => builder.build(),
    });
    let built = built.await.map_err(|error| Failure::Temporary(error.to_string()))?;
    built.map_err(misconfigured("could not load the trusted certificates"))
}

async fn announce(connection: &mut AsyncSmtpConnection, mail: &Composed) -> Result<(), Failure> {
    let mut parameters = Vec::new();
    if !(mail.from.user().is_ascii() && mail.to.user().is_ascii()) {
        if !connection.server_info().supports_feature(Extension::SmtpUtfEight) {
            return Err(Failure::Permanent(
                "the address needs SMTPUTF8, which the SMTP server lacks".to_owned(),
            ));
        }
        parameters.push(MailParameter::SmtpUtfEight);
    }
    let sender = connection.command(Mail::new(Some(mail.from.clone()), parameters)).await;
    sender.map_err(misconfigured(
        "the sender was refused; check the from address and the login",
    ))?;
    let recipient = connection.command(Rcpt::new(mail.to.clone(), Vec::new())).await;
    recipient.map_err(|error| {
        // Servers report a missing login or a refused sender only now.
        let text = error.to_string();
        if text.contains("(530)") || text.contains(" 5.7.") {
            misconfigured("the server does not relay it; check the from address and the login")(error)
        } else {
            refused(&error)
        }
    })?;
    connection
        .command(Data)
        .await
        .map(drop)
        .map_err(|error| refused(&error))
}

/// A failure that concerns all mails is retried even if the server calls it permanent: the vendor can correct it.
fn misconfigured(advice: &'static str) -> impl Fn(Error) -> Failure {
    move |error| Failure::Temporary(format!("{advice}: {error}"))
}

fn refused(error: &Error) -> Failure {
    let why = format!("the SMTP server did not accept the mail: {error}");
    if error.is_permanent() {
        Failure::Permanent(why)
    } else {
        Failure::Temporary(why)
    }
}

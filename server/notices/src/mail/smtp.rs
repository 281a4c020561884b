//! The conversation with an SMTP server, in two steps: the envelope, then the content. The server cannot deliver
//! anything before the second step, so a failure in the first is safe to retry.

use std::time::{Duration, UNIX_EPOCH};

use ledger::id::{DocumentId, encode_base32};
use lettre::Address;
use lettre::address::Envelope;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, MultiPart};
use lettre::transport::smtp::client::AsyncSmtpConnection;
use lettre::transport::smtp::commands::{Data, Mail, Rcpt};
use lettre::transport::smtp::extension::{ClientId, Extension, MailBodyParameter, MailParameter};
use tokio::time::timeout;

use super::connector::{Connector, quit};
use super::failure::Failure;
use super::message::Message;
use super::refusal::{Refusal, outage};
use super::render::Letter;
use super::settings::Settings;

/// The time limits for the first step and for the second.
const READY_WITHIN: Duration = Duration::from_secs(30);
const ACCEPTED_WITHIN: Duration = Duration::from_secs(90);

const BROKEN: &str = "the connection to the SMTP server broke";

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
    pub(super) async fn open(connector: &mut Connector, mail: &Composed) -> Result<Self, Failure> {
        in_time(async {
            let mut connection = begin(connector, &mail.from, &mail.to).await?;
            let Err(error) = connection.command(Data).await else {
                return Ok(Self(connection));
            };
            quit(connection).await;
            Err(Refusal::of(&error).map_or_else(|| outage(BROKEN)(error), |refusal| refusal.at_content()))
        })
        .await
    }

    /// The second step: sends the content.
    pub(super) async fn hand_over(&mut self, mail: &Composed) -> Result<(), Failure> {
        let unknown = || Failure::Unknown("the SMTP server did not confirm the mail".to_owned());
        match timeout(ACCEPTED_WITHIN, self.0.message(&mail.bytes)).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(Refusal::of(&error).map_or_else(unknown, |refusal| refusal.at_content())),
            Err(_) => Err(unknown()),
        }
    }

    pub(super) async fn close(self) {
        quit(self.0).await;
    }
}

/// Tests the settings: begins a mail to the sender's own address, and stops before the content. Returns the error if it
/// would block all mails.
pub(super) async fn test(connector: &mut Connector) -> Option<String> {
    let Some(from) = address(&connector.settings.from) else {
        return Some("the from address is not valid for SMTP".to_owned());
    };
    match in_time(begin(connector, &from, &from)).await {
        Ok(connection) => {
            quit(connection).await;
            None
        }
        Err(Failure::Outage(why)) => Some(why),
        // A refused recipient is fine here, because the sender's address need not have a mailbox.
        Err(_) => None,
    }
}

async fn in_time<T>(steps: impl Future<Output = Result<T, Failure>>) -> Result<T, Failure> {
    let silent = "the SMTP server did not answer in time; check the port and the TLS mode";
    timeout(READY_WITHIN, Box::pin(steps))
        .await
        .unwrap_or_else(|_| Err(Failure::Outage(silent.to_owned())))
}

/// A connection on which the sender and the recipient were accepted.
async fn begin(connector: &mut Connector, from: &Address, to: &Address) -> Result<AsyncSmtpConnection, Failure> {
    let mut connection = Box::pin(connector.open(&ClientId::Domain(from.domain().to_owned()))).await?;
    match announce(&mut connection, &connector.settings, from, to).await {
        Ok(()) => Ok(connection),
        Err(failure) => {
            quit(connection).await;
            Err(failure)
        }
    }
}

async fn announce(
    connection: &mut AsyncSmtpConnection,
    settings: &Settings,
    from: &Address,
    to: &Address,
) -> Result<(), Failure> {
    let parameters = parameters(connection, settings, to)?;
    let sender = connection.command(Mail::new(Some(from.clone()), parameters)).await;
    sender.map_err(|error| Refusal::of(&error).map_or_else(|| outage(BROKEN)(error), |refusal| refusal.of_sender()))?;
    let Err(error) = connection.command(Rcpt::new(to.clone(), Vec::new())).await else {
        return Ok(());
    };
    let refusal = Refusal::of(&error).ok_or_else(|| outage(BROKEN)(error))?;
    if let Some(failure) = refusal.at_recipient() {
        return Err(failure);
    }
    // Postfix uses the same reply for a blocked recipient and for a missing login. Trying a second recipient shows
    // which one it is. That recipient is outside the vendor's domain, because a relay may accept the vendor's domain
    // from anyone. No content follows, so nothing is sent.
    let outside = Address::new("postmaster", "example.com").expect("this is an address");
    let other = connection.command(Rcpt::new(outside, Vec::new())).await;
    // A server can refuse the test domain for other reasons, so only an acceptance proves that the sender is fine.
    Err(if other.is_ok() {
        refusal.of_recipient()
    } else {
        refusal.of_either()
    })
}

/// An address in the envelope or a header needs SMTPUTF8 unless it is ASCII before the `@` (RFC 6531).
fn parameters(
    connection: &AsyncSmtpConnection,
    settings: &Settings,
    to: &Address,
) -> Result<Vec<MailParameter>, Failure> {
    let own = [Some(&settings.from), settings.reply_to.as_ref()].into_iter().flatten();
    let is_own_ascii = own.filter_map(|text| address(text)).all(|own| own.user().is_ascii());
    if is_own_ascii && to.user().is_ascii() {
        Ok(Vec::new())
    } else if connection.server_info().supports_feature(Extension::SmtpUtfEight) {
        let body = MailParameter::Body(MailBodyParameter::EightBitMime);
        Ok(vec![MailParameter::SmtpUtfEight, body])
    } else if is_own_ascii {
        let why = "the address needs SMTPUTF8, which the SMTP server lacks";
        Err(Failure::Permanent(why.to_owned()))
    } else {
        let why = "the from or reply address needs SMTPUTF8, which the SMTP server lacks; use only ASCII before the @";
        Err(Failure::Outage(why.to_owned()))
    }
}

//! Connects to the SMTP server, and signs in.

use std::time::Duration;

use ledger::id::Seq;
use lettre::transport::smtp::authentication::{Credentials, DEFAULT_MECHANISMS, Mechanism};
use lettre::transport::smtp::client::{AsyncSmtpConnection, Certificate, CertificateStore, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject;
use tokio::time::timeout;
use usher_node::documents::Stored;
use usher_node::http_client::Outgoing;
use usher_node::keyed_hash::LookupKey;

use super::failure::Failure;
use super::oauth::Token;
use super::refusal::outage;
use super::settings::{Settings, SmtpTls};

/// The timeouts for connecting to one address, and for `QUIT`.
const CONNECT_WITHIN: Duration = Duration::from_secs(8);
const QUIT_WITHIN: Duration = Duration::from_secs(1);

/// How the server's certificate is checked.
#[derive(Clone, Copy)]
enum Trust {
    /// A certificate authority has issued the certificate for the host.
    Chain,
    /// The certificate is one of those in the settings. Its name and dates then do not matter (as in RFC 7671, 5.1).
    Exact,
}

/// Opens connections with one revision of the settings, and caches the OAuth token and the certificate check that
/// worked.
pub(super) struct Connector {
    pub(super) settings: Settings,
    pub(super) revision: Seq,
    lookup: LookupKey,
    http: Outgoing,
    token: Option<Token>,
    /// The check that the certificate passed last.
    trust: Trust,
}

impl Connector {
    pub(super) fn new(stored: Stored<Settings>, lookup: &LookupKey) -> Self {
        Self {
            settings: stored.value,
            revision: stored.revision,
            lookup: lookup.clone(),
            http: Outgoing::default(),
            token: None,
            trust: Trust::Chain,
        }
    }

    /// Opens a connection that is signed in and ready for a mail.
    pub(super) async fn open(&mut self, hello: &ClientId) -> Result<AsyncSmtpConnection, Failure> {
        let mut connection = self.connect_trusted(hello).await?;
        match self.sign_in(&mut connection).await {
            Ok(()) => Ok(connection),
            Err(failure) => {
                quit(connection).await;
                Err(failure)
            }
        }
    }

    async fn connect_trusted(&mut self, hello: &ClientId) -> Result<AsyncSmtpConnection, Failure> {
        let failure = match connect(&self.settings, hello, self.trust).await {
            Err(Failure::Outage(why)) if self.settings.ca_certificate.is_some() && why.contains("peer certificate") => {
                Failure::Outage(why)
            }
            other => return other,
        };
        let (other, result) = match self.trust {
            Trust::Chain => {
                let exact = connect(&self.settings, hello, Trust::Exact).await;
                (Trust::Exact, exact.map_err(|_| failure))
            }
            Trust::Exact => (Trust::Chain, connect(&self.settings, hello, Trust::Chain).await),
        };
        result.inspect(|_| self.trust = other)
    }

    async fn sign_in(&mut self, connection: &mut AsyncSmtpConnection) -> Result<(), Failure> {
        if let Some(application) = &self.settings.oauth {
            require_mechanism(connection, &[Mechanism::Xoauth2], "XOAUTH2; sign in with a password")?;
            // The token is taken out of the cache, so that a refused token is not used again.
            let token = match self.token.take().filter(Token::is_fresh) {
                Some(token) => token,
                None => application.token(&self.http, &self.lookup).await?,
            };
            let credentials = Credentials::new(application.mailbox.clone(), token.text.to_string());
            let answer = connection.auth(&[Mechanism::Xoauth2], &credentials).await;
            answer.map_err(outage(
                "could not sign in; check that the application has SMTP.SendAsApp and access to the mailbox",
            ))?;
            self.token = Some(token);
        } else if let Some((username, password)) = &self.settings.login {
            let remedy = "PLAIN or LOGIN; allow one of them there, or use OAuth or no login";
            require_mechanism(connection, DEFAULT_MECHANISMS, remedy)?;
            let password = password.decrypt(&self.lookup).unwrap_or_default();
            let credentials = Credentials::new(username.clone(), password.to_string());
            let answer = connection.auth(DEFAULT_MECHANISMS, &credentials).await;
            answer.map_err(|error| {
                // Microsoft's code for a tenant or mailbox that accepts no passwords.
                outage(if error.to_string().contains(" 5.7.139 ") {
                    "could not sign in; if Microsoft 365 has turned passwords off, use OAuth"
                } else {
                    "could not sign in; check the username and the password"
                })(error)
            })?;
        }
        Ok(())
    }
}

fn require_mechanism(connection: &AsyncSmtpConnection, any: &[Mechanism], remedy: &str) -> Result<(), Failure> {
    let missing = || Failure::Outage(format!("the SMTP server does not offer a login with {remedy}"));
    connection
        .server_info()
        .get_auth_mechanism(any)
        .map(drop)
        .ok_or_else(missing)
}

/// Closes a connection. The mail's result is already known, so a failure here does not matter.
pub(super) async fn quit(mut connection: AsyncSmtpConnection) {
    let _ = timeout(QUIT_WITHIN, connection.abort()).await;
}

async fn connect(settings: &Settings, hello: &ClientId, trust: Trust) -> Result<AsyncSmtpConnection, Failure> {
    let (at_once, later) = match settings.tls {
        SmtpTls::Tls => (Some(tls(settings, trust).await?), None),
        SmtpTls::Starttls => (None, Some(tls(settings, trust).await?)),
        SmtpTls::None => (None, None),
    };
    let server = (settings.host.as_str(), settings.port);
    let mut connection = AsyncSmtpConnection::connect_tokio1(server, Some(CONNECT_WITHIN), hello, at_once, None)
        .await
        .map_err(outage("could not connect; check the host, the port and the TLS mode"))?;
    if let Some(tls) = later {
        if !connection.can_starttls() {
            quit(connection).await;
            let why = "STARTTLS is not supported by this server; check the port and the TLS mode";
            return Err(Failure::Outage(why.to_owned()));
        }
        let started = connection.starttls(tls, hello).await;
        started.map_err(outage(
            "could not start TLS; if the certificate is private or self-signed, give it as the CA certificate",
        ))?;
    }
    // Comparing the certificate this late is safe: the handshake has proved that the server has the certificate's key,
    // and only the greeting has been sent.
    if matches!(trust, Trust::Exact)
        && !connection
            .peer_certificate()
            .is_ok_and(|shown| is_named(settings, &shown))
    {
        quit(connection).await;
        return Err(Failure::Outage(
            "the peer certificate is not in the settings".to_owned(),
        ));
    }
    Ok(connection)
}

fn is_named(settings: &Settings, certificate: &[u8]) -> bool {
    let pem = settings.ca_certificate.as_deref().unwrap_or_default();
    CertificateDer::pem_slice_iter(pem.as_bytes()).any(|named| named.is_ok_and(|named| *named == *certificate))
}

async fn tls(settings: &Settings, trust: Trust) -> Result<TlsParameters, Failure> {
    let is_exact = matches!(trust, Trust::Exact);
    let builder = TlsParameters::builder(settings.host.clone())
        .dangerous_accept_invalid_certs(is_exact)
        .dangerous_accept_invalid_hostnames(is_exact);
    let authority = settings.ca_certificate.clone();
    // This can block, because the system's certificates are read from disk.
    let built = tokio::task::spawn_blocking(move || match authority {
        Some(pem) => builder
            .certificate_store(CertificateStore::None)
            .add_root_certificate(Certificate::from_pem(pem.as_bytes())?)
            .build(),
        None => builder.build(),
    });
    let built = built.await.map_err(|error| Failure::Temporary(error.to_string()))?;
    built.map_err(outage("could not load the trusted certificates"))
}

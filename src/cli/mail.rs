//! `usher mail`: the SMTP server, the wording of mails, and the outbox.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, anyhow};
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use super::Answered;
use super::cells::{cell, joined, minute, text, yes};
use super::connection::Connection;
use super::consequence::{Consent, Consequence};
use super::failure::Failure;
use super::listing::Paging;
use super::output::{Output, remark};
use super::parse;
use super::poll::wait_while;
use super::request_body::{clear, set};
use super::resource::Kind;
use super::secret::{Secret, as_given};
use super::text_file::TextFile;
use crate::client::Client;
use crate::client::api::{self, Mail, MailSettings, MailTemplate, SignInLinkOptions};

/// Send mail to customers: license keys, invitations and billing notices
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher mail connect smtp.example.com --from licenses@example.com \\
      --username usher --password-file password
  usher mail test you@example.com
  usher mail list --state failed")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Set the SMTP server and test it; this replaces all earlier settings
    #[command(after_help = "\
Examples:
  usher mail connect smtp.example.com --from licenses@example.com \\
      --username usher --password-file password
  usher mail connect smtp.office365.com --from licenses@example.com \\
      --tenant example.onmicrosoft.com --client-id ID --client-secret-file secret
  usher mail connect 10.0.0.25 --from licenses@example.com --tls none --allow-unencrypted

The settings are saved even if the test fails.")]
    Connect(Box<Connect>),
    /// Remove the SMTP server
    #[command(after_help = "Example:\n  usher mail disconnect")]
    Disconnect(Consent),
    /// Show the SMTP server, and whether mail works
    #[command(after_help = "Example:\n  usher mail settings")]
    Settings,
    /// Show or choose whether a mailed link opens the portal for customers that you made or imported
    #[command(after_help = "\
Example:
  usher mail sign-in-links --all-customers true

The reader of such a customer's address then becomes its admin, if it never had people.
Buyers without an account can always ask for a link.")]
    SignInLinks {
        /// Whether these customers get links [default: false]
        #[arg(long, value_name = "BOOL")]
        all_customers: Option<bool>,
    },
    /// Send a mail with example data, and wait for the result
    #[command(after_help = "Example:\n  usher mail test you@example.com --kind payment_failed")]
    Test {
        /// The recipient
        to: String,

        /// The kind of mail, from `usher mail templates`
        #[arg(long, default_value = "key")]
        kind: String,
    },
    /// List the kinds of mail
    #[command(after_help = "Example:\n  usher mail templates")]
    Templates,
    /// Show or change the wording of a kind of mail, or switch it on or off
    #[command(after_help = "\
Examples:
  usher mail template key
  usher mail template key --subject 'Welcome to {product}' --body-file welcome.txt
  usher mail template renewal --disable")]
    Template(Template),
    /// List the mails of the last 45 days, the newest first
    #[command(after_help = "Example:\n  usher mail list --customer EXAMPLE-1")]
    List {
        /// Only mails about this customer, by id or reference
        #[arg(long)]
        customer: Option<String>,

        /// Only mails of this kind
        #[arg(long)]
        kind: Option<String>,

        /// Only mails in this state
        #[arg(long, value_parser = ["queued", "sending", "sent", "unconfirmed", "failed", "not_sent"])]
        state: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Show a mail, without its key or secret link
    #[command(after_help = "Example:\n  usher mail show doc_…")]
    Show {
        /// The mail's id (doc_…)
        id: String,
    },
    /// Send a mail again
    #[command(after_help = "Example:\n  usher mail resend doc_…")]
    Resend {
        /// The mail's id (doc_…)
        id: String,
    },
}

#[derive(Debug, Args)]
struct Connect {
    /// The SMTP server's host name
    host: String,

    /// The sender's address
    #[arg(long, value_name = "EMAIL")]
    from: String,

    /// The encryption; none needs --allow-unencrypted, except on loopback
    #[arg(long, default_value = "starttls", value_parser = ["starttls", "tls", "none"])]
    tls: String,

    /// Allow --tls none for a relay in your own network; anyone on the way can read keys and links
    #[arg(long)]
    allow_unencrypted: bool,

    /// The port [default: 587 for starttls, 465 for tls, 25 for none]
    #[arg(long)]
    port: Option<u16>,

    /// The user name at the SMTP server; with --tenant, the mailbox [default: that of --from]
    #[arg(long)]
    username: Option<String>,

    /// The password; prefer a file [env: USHER_SMTP_PASSWORD]
    #[arg(long, conflicts_with = "password_file")]
    password: Option<String>,

    /// A file that contains the password [env: USHER_SMTP_PASSWORD_FILE]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    password_file: Option<PathBuf>,

    #[command(flatten)]
    oauth: OAuth,

    /// The SMTP server's certificate or its authority, PEM [default: the authorities of the system]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    ca_certificate_file: Option<PathBuf>,

    /// The address for replies
    #[arg(long, value_name = "EMAIL")]
    reply_to: Option<String>,

    /// The URL at which customers reach usher, for links [default: the public address in the settings, or else the first node's]
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
}

#[derive(Debug, Args)]
struct OAuth {
    /// Sign in to Microsoft 365 with OAuth: the id or domain of the directory
    #[arg(long, requires = "client_id", conflicts_with_all = ["password", "password_file"])]
    tenant: Option<String>,

    /// The id of the application in Entra ID
    #[arg(long, value_name = "ID", requires = "tenant")]
    client_id: Option<String>,

    /// The application's secret; prefer a file [env: USHER_CLIENT_SECRET]
    #[arg(
        long,
        value_name = "SECRET",
        requires = "tenant",
        conflicts_with = "client_secret_file"
    )]
    client_secret: Option<String>,

    /// A file that contains the application's secret [env: USHER_CLIENT_SECRET_FILE]
    #[arg(long, value_name = "FILE", requires = "tenant", value_parser = parse::path())]
    client_secret_file: Option<PathBuf>,

    /// The sign-in service of a national cloud [default: that of the global cloud]
    #[arg(long, value_name = "URL", requires = "tenant")]
    authority: Option<String>,

    /// The scope of tokens in a national cloud [default: that of the global cloud]
    #[arg(long, requires = "tenant")]
    scope: Option<String>,
}

#[derive(Debug, Args)]
#[command(mut_arg("encoding", |flag| flag.requires("body_file")))]
struct Template {
    /// The kind of mail, from `usher mail templates`
    kind: String,

    /// The new subject
    #[arg(long)]
    subject: Option<String>,

    /// A file with the new text
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    body_file: Option<PathBuf>,

    #[command(flatten)]
    text: TextFile,

    /// Restore the default wording
    #[arg(long, conflicts_with_all = ["subject", "body_file"])]
    reset: bool,

    /// Send mails of this kind
    #[arg(long, conflicts_with = "disable")]
    enable: bool,

    /// Do not send mails of this kind
    #[arg(long)]
    disable: bool,
}

/// The command polls for the result of the server's SMTP test, which takes up to 30 seconds.
const POLL_PAUSE: Duration = Duration::from_millis(250);
const POLLS_MAX: usize = 180;

const SETTINGS: Kind<MailSettings> = Kind {
    lines: &[
        ("sending", |item| yes(item.sending())),
        ("state", |item| cell(item.health().state())),
        ("error", |item| cell(item.health().error())),
        ("host", |item| cell(item.smtp().host())),
        ("port", |item| cell(item.smtp().port())),
        ("tls", |item| cell(item.smtp().tls())),
        ("username", |item| cell(item.smtp().username())),
        ("tenant", |item| cell(item.smtp().oauth().tenant())),
        ("client id", |item| cell(item.smtp().oauth().client_id())),
        ("from", |item| cell(item.smtp().from())),
        ("reply to", |item| cell(item.smtp().reply_to())),
        ("links to", |item| cell(item.links_to())),
    ],
    ..Kind::DEFAULT
};

const TEMPLATES: Kind<MailTemplate> = Kind {
    columns: &[
        ("KIND", |item| cell(item.kind())),
        ("ENABLED", |item| yes(item.enabled())),
        ("SUBJECT", |item| cell(item.subject())),
    ],
    lines: &[
        ("kind", |item| cell(item.kind())),
        ("enabled", |item| yes(item.enabled())),
        ("variables", |item| joined(item.variables())),
        ("subject", |item| cell(item.subject())),
    ],
    ..Kind::DEFAULT
};

const MAILS: Kind<Mail> = Kind {
    columns: &[
        ("MAIL", |item| cell(item.id())),
        ("CREATED", |item| minute(item.created_at())),
        ("KIND", |item| cell(item.kind())),
        ("TO", |item| cell(item.to())),
        ("STATE", |item| cell(item.state())),
    ],
    lines: &[
        ("mail", |item| cell(item.id())),
        ("to", |item| cell(item.to())),
        ("subject", |item| cell(item.subject())),
        ("state", |item| cell(item.state())),
        ("error", |item| cell(item.error())),
        ("attempts", |item| cell(item.attempts())),
        ("created", |item| minute(item.created_at())),
    ],
    none: "There are no mails.",
    ..Kind::DEFAULT
};

const LINKS: Kind<SignInLinkOptions> = Kind {
    lines: &[
        ("links are sent", |item| cell(item.by_mail())),
        ("all customers", |item| cell(item.all_customers())),
    ],
    ..Kind::DEFAULT
};

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        match self.verb {
            Verb::Connect(connect) => connect.run(&client, output).await,
            Verb::Disconnect(consent) => {
                Consequence::of_loss("Customers no longer get keys, sign-in links or reminders by mail.")
                    .confirm(consent)?;
                client.call(api::remove_mail_settings()).await?;
                SETTINGS.show(output, &client.call(api::get_mail_settings()).await?)
            }
            Verb::SignInLinks { all_customers } => {
                let body = json!({"all_customers": all_customers});
                let call = match all_customers {
                    Some(_) => api::set_sign_in_link(&body),
                    None => api::get_sign_in_link(),
                };
                LINKS.show(output, &client.call(call).await?)
            }
            Verb::Settings => SETTINGS.show(output, &client.call(api::get_mail_settings()).await?),
            Verb::Test { to, kind } => test(&client, output, &json!({"to": to, "kind": kind})).await,
            Verb::Templates => TEMPLATES.list_whole(&client, output, api::list_mail_templates()).await,
            Verb::Template(template) => template.run(&client, output).await,
            Verb::List {
                customer,
                kind,
                state,
                paging,
            } => {
                let call = api::list_mails()
                    .with("customer", customer)
                    .with("kind", kind)
                    .with("state", state);
                MAILS.list(&client, output, &paging, call).await
            }
            Verb::Show { id } => {
                let mail = client.call(api::get_mail(&id)).await?;
                MAILS.show_with(output, &mail, &format!("\n{}", mail.text()))
            }
            Verb::Resend { id } => MAILS.show(output, &client.call(api::resend_mail(&id)).await?),
        }
    }
}

impl Connect {
    /// Saves the settings and waits for their test. A failed test is only a warning, because scripts set up mail before
    /// the SMTP server is ready.
    async fn run(self, client: &Client, output: Output) -> Answered {
        let mut settings = client.call(api::set_mail_settings(&self.body()?)).await?;
        for _ in 0..POLLS_MAX {
            if settings.health().state() != "testing" {
                break;
            }
            tokio::time::sleep(POLL_PAUSE).await;
            settings = client.call(api::get_mail_settings()).await?;
        }
        SETTINGS.show(output, &settings)?;
        remark(&match settings.health().state().as_str() {
            "failing" => format!(
                "warning: the settings are saved, but mail fails: {}",
                text(settings.health().error())
            ),
            "working" => "The server accepts the sender. Check delivery with `usher mail test ADDRESS`.".to_owned(),
            _ => "The settings are not tested yet. Check them with `usher mail test ADDRESS`.".to_owned(),
        });
        Ok(())
    }

    fn body(self) -> Result<Value, Failure> {
        let password = Secret {
            flag: "--password",
            variable: "USHER_SMTP_PASSWORD",
            given: self.password.as_deref(),
            file: self.password_file.as_deref(),
            reader: as_given,
        };
        let oauth = self.oauth.body()?;
        let password = if oauth.is_some() { None } else { password.read()? };
        Ok(json!({
            "host": self.host, "port": self.port, "tls": self.tls,
            "username": self.username, "password": password.as_deref(),
            "ca_certificate": content("--ca-certificate-file", self.ca_certificate_file.as_deref())?,
            "from": self.from, "reply_to": self.reply_to, "public_url": self.public_url,
            "oauth": oauth, "allow_unencrypted": self.allow_unencrypted,
        }))
    }
}

impl OAuth {
    fn body(&self) -> Result<Option<Value>, Failure> {
        let Some(tenant) = &self.tenant else {
            return Ok(None);
        };
        let secret = Secret {
            flag: "--client-secret",
            variable: "USHER_CLIENT_SECRET",
            given: self.client_secret.as_deref(),
            file: self.client_secret_file.as_deref(),
            reader: as_given,
        };
        Ok(Some(json!({
            "tenant": tenant, "client_id": self.client_id, "client_secret": secret.read()?.as_deref(),
            "authority": self.authority, "scope": self.scope,
        })))
    }
}

impl Template {
    async fn run(self, client: &Client, output: Output) -> Answered {
        let mut body = json!({});
        set(&mut body, "subject", self.subject);
        let text = self.body_file.map(|file| self.text.read("--body-file", &file));
        set(&mut body, "body", text.transpose()?);
        set(
            &mut body,
            "enabled",
            (self.enable || self.disable).then_some(self.enable),
        );
        clear(&mut body, "subject", self.reset);
        clear(&mut body, "body", self.reset);
        let template = if body == json!({}) {
            client.call(api::get_mail_template(&self.kind)).await?
        } else {
            client.call(api::change_mail_template(&self.kind, &body)).await?
        };
        TEMPLATES.show_with(output, &template, &format!("\n{}\n", template.body()))
    }
}

async fn test(client: &Client, output: Output, body: &Value) -> Answered {
    let queued = client.call(api::send_test_mail(body)).await?;
    let progress = |mail: &Mail| (mail.id(), mail.state());
    let mail = wait_while(client, queued, &["queued", "sending"], progress, api::get_mail).await?;
    if mail.state() != "sent" {
        return Err(anyhow!("the test failed: {}", text(mail.error())).into());
    }
    MAILS.show(output, &mail)
}

fn content(flag: &str, file: Option<&Path>) -> anyhow::Result<Option<String>> {
    let read = |file: &Path| Ok(pasted::read_file(file).context(flag.to_owned())?.to_string());
    file.map(read).transpose()
}

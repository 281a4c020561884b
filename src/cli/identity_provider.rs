//! `usher identity-provider`: manages identity providers.

use std::path::{Path, PathBuf};

use anyhow::Context;
use clap::{Args, Subcommand, ValueEnum};
use serde_json::{Value, json};
use usher_api::folded;

use super::cells::{cell, minute, yes};
use super::connection::Connection;
use super::consequence::{Consent, Consequence, listed};
use super::failure::Failure;
use super::listing::Paging;
use super::listing::all_items;
use super::output::{Cell, Output, remark};
use super::request_body::{clear, require_change, set};
use super::resource::Kind;
use super::secret::{Secret, as_given};
use super::{Answered, parse};
use crate::client::api::{self, IdentityProvider};
use crate::client::{CallError, Client};

/// Manage identity providers (OpenID Connect, Google, GitHub)
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher identity-provider create Google --kind google --client-id 4711.apps.googleusercontent.com \\
      --client-secret-file secret
  usher identity-provider create GitHub --kind github --client-id Iv1.4711 \\
      --client-secret-file secret
  usher identity-provider create Acme --kind oidc --issuer https://id.acme.example --client-id usher
  usher identity-provider update Acme --accept-on-acquire yes --audience coditect
  usher identity-provider create Plant --kind oidc --issuer https://id.plant.example \\
      --customer EXAMPLE-1 --accept-on-acquire yes --audience coditect --groups-claim groups
  usher identity-provider list

At the provider, register the redirect URL that `usher identity-provider show` prints.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Add an identity provider
    #[command(after_help = "\
Example:
  usher identity-provider create Acme --kind oidc --issuer https://id.acme.example --client-id usher")]
    Create(Create),
    /// List identity providers
    #[command(after_help = "\
Example:
  usher identity-provider list")]
    List {
        #[command(flatten)]
        paging: Paging,
    },
    /// Show an identity provider
    #[command(after_help = "\
Example:
  usher identity-provider show Acme")]
    Show {
        /// The provider's name or id
        provider: String,
    },
    /// Check that the server can fetch a provider's discovery document and keys; exits with 2 if it cannot
    #[command(after_help = "\
Example:
  usher identity-provider check Acme")]
    Check {
        /// The provider's name or id
        provider: String,
    },
    /// Change an identity provider
    #[command(after_help = "\
Example:
  usher identity-provider update Acme --accept-on-acquire yes --audience coditect")]
    Update(Update),
    /// Delete an identity provider; people who signed in with it are signed out
    #[command(after_help = "\
Example:
  usher identity-provider delete Acme")]
    Delete {
        /// The provider's name or id
        provider: String,

        #[command(flatten)]
        consent: Consent,
    },
}

/// Who can no longer sign in or take a seat without this provider.
async fn losses(client: &Client, provider: &str) -> Result<Consequence, CallError> {
    let (provider, mut consequence) = (
        client.call(api::get_identity_provider(provider)).await?,
        Consequence::default(),
    );
    let people = all_items(client, api::list_people()).await?;
    let only_way =
        |person: &&api::Person| person.identity_providers() == [provider.id()] && person.has_password() == Some(false);
    let emails: Vec<String> = people.iter().filter(only_way).map(api::Person::email).collect();
    if !emails.is_empty() {
        consequence.loss(format!(
            "These people have no password and no other provider: {}.",
            listed(&emails)
        ));
    }
    if provider.accept_on_acquire() == Some(true) {
        consequence.loss("Applications can no longer take seats with this provider's tokens.");
    }
    Ok(consequence)
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Speaks {
    Oidc,
    Google,
    Github,
}

impl Speaks {
    const fn name(self) -> &'static str {
        match self {
            Self::Oidc => "oidc",
            Self::Google => "google",
            Self::Github => "github",
        }
    }
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Switch {
    Yes,
    No,
}

impl Switch {
    const fn is_on(self) -> bool {
        matches!(self, Self::Yes)
    }
}

#[derive(Debug, Args)]
struct Create {
    /// The display name, shown on the sign-in button
    name: String,

    /// The protocol: OpenID Connect with discovery, OpenID Connect at Google, or GitHub's own
    #[arg(long, value_enum)]
    kind: Speaks,

    /// The issuer URL; not needed for Google and GitHub
    #[arg(long, value_name = "URL")]
    issuer: Option<String>,

    /// Treat the e-mail addresses of all accounts as verified, for providers that do not report whether they are.
    /// Use this only if users cannot choose their own address
    #[arg(long)]
    trust_email: bool,

    /// Accept its tokens only on the licenses of this customer, by id or reference. Such a provider signs nobody in
    #[arg(long, conflicts_with = "client_id")]
    customer: Option<String>,

    #[command(flatten)]
    given: Given,
}

#[derive(Debug, Args)]
struct Update {
    /// The provider's name or id
    provider: String,

    /// The new display name
    #[arg(long)]
    name: Option<String>,

    /// Treat the e-mail addresses of all accounts as verified. Use this only if users cannot choose their own address
    #[arg(long, value_enum, value_name = "YES|NO", num_args = 0..=1, default_missing_value = "yes")]
    trust_email: Option<Switch>,

    /// Remove the client secret
    #[arg(long, conflicts_with_all = ["client_secret", "client_secret_file"])]
    no_client_secret: bool,

    /// Remove the keys of --keys-file; the server then fetches them from the provider
    #[arg(long, conflicts_with = "keys_file")]
    no_keys: bool,

    /// Stop reading groups from its tokens
    #[arg(long, conflicts_with = "groups_claim")]
    no_groups_claim: bool,

    #[command(flatten)]
    given: Given,
}

/// The options that create and update share.
#[derive(Debug, Args)]
struct Given {
    /// The client id that the provider has assigned to this server
    #[arg(long, value_name = "ID")]
    client_id: Option<String>,

    /// The client secret; prefer a file [env: USHER_CLIENT_SECRET]
    #[arg(long, value_name = "SECRET", conflicts_with = "client_secret_file")]
    client_secret: Option<String>,

    /// A file that contains the client secret [env: USHER_CLIENT_SECRET_FILE]
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    client_secret_file: Option<PathBuf>,

    /// The scopes to request at sign-in, separated by commas [default: those that the kind needs]
    #[arg(long, value_name = "SCOPE,…")]
    scopes: Option<Vec<String>>,

    /// Create a customer account for unknown users when they sign in
    #[arg(long, value_enum, value_name = "YES|NO")]
    self_registration: Option<Switch>,

    /// Accept the provider's tokens as proof of the user when a seat is acquired
    #[arg(long, value_enum, value_name = "YES|NO")]
    accept_on_acquire: Option<Switch>,

    /// The audience that these tokens must have
    #[arg(long)]
    audience: Option<String>,

    /// The claim of these tokens that lists the user's groups, for the rules of licenses
    #[arg(long, value_name = "CLAIM")]
    groups_claim: Option<String>,

    /// A file with the provider's keys as a JSON Web Key Set, if the server cannot fetch them
    #[arg(long, value_name = "FILE", value_parser = parse::path())]
    keys_file: Option<PathBuf>,
}

impl Given {
    fn set_on(self, body: &mut Value) -> Result<(), Failure> {
        let secret = Secret {
            flag: "--client-secret",
            variable: "USHER_CLIENT_SECRET",
            given: self.client_secret.as_deref(),
            file: self.client_secret_file.as_deref(),
            reader: as_given,
        };
        set(body, "client_id", self.client_id);
        set(body, "client_secret", secret.read()?.map(|secret| secret.to_string()));
        set(body, "scopes", self.scopes);
        set(body, "self_registration", self.self_registration.map(Switch::is_on));
        set(body, "accept_on_acquire", self.accept_on_acquire.map(Switch::is_on));
        set(body, "audience", self.audience);
        set(body, "groups_claim", self.groups_claim);
        set(body, "keys", self.keys_file.as_deref().map(keys).transpose()?);
        Ok(())
    }
}

fn keys(path: &Path) -> Result<Value, Failure> {
    let text = pasted::read_file(path).context("--keys-file")?;
    let keys = serde_json::from_str(&pasted::document(&text))
        .with_context(|| format!("--keys-file: {} is not JSON", path.display()))?;
    Ok(keys)
}

/// How identity providers are shown.
const KIND: Kind<IdentityProvider> = Kind {
    columns: &[
        ("NAME", |item| cell(item.name())),
        ("KIND", |item| cell(item.kind())),
        ("ISSUER", |item| cell(item.issuer())),
        ("SIGN-IN", |item| yes(item.client_id().is_some())),
        ("ON ACQUIRE", |item| match item.customer_name() {
            Some(customer) if item.accept_on_acquire() == Some(true) => Cell::new(format!("for {customer}")),
            _ => yes(item.accept_on_acquire()),
        }),
        ("ID", |item| cell(item.id())),
    ],
    lines: &[
        ("name", |item| cell(item.name())),
        ("id", |item| cell(item.id())),
        ("kind", |item| cell(item.kind())),
        ("issuer", |item| cell(item.issuer())),
        ("client id", |item| cell(item.client_id())),
        ("client secret", |item| yes(item.has_secret())),
        ("scopes", |item| Cell::new(item.scopes().join(" "))),
        ("self-registration", |item| yes(item.self_registration())),
        ("on acquire", |item| yes(item.accept_on_acquire())),
        ("audience", |item| cell(item.audience())),
        ("only for", |item| cell(item.customer_name())),
        ("groups claim", |item| cell(item.groups_claim())),
        ("trust e-mail", |item| yes(item.trust_email())),
        ("keys", |item| {
            Cell::new(if item.keys().is_object() {
                "given"
            } else {
                "from the issuer"
            })
        }),
        ("redirect", |item| cell(item.redirect_uri())),
        ("created", |item| minute(item.created_at())),
        ("version", |item| cell(item.version())),
    ],
    order: |item| folded(&item.name()),
    none: "There are no identity providers; `usher identity-provider create` adds one.",
    ..Kind::DEFAULT
};

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        let item = match self.verb {
            Verb::List { paging } => {
                return KIND
                    .list(&client, output, &paging, api::list_identity_providers())
                    .await;
            }
            Verb::Show { provider } => client.call(api::get_identity_provider(&provider)).await?,
            Verb::Create(create) => {
                let mut body = json!({"name": create.name, "kind": create.kind.name()});
                set(&mut body, "issuer", create.issuer);
                set(&mut body, "customer", create.customer);
                set(&mut body, "trust_email", create.trust_email.then_some(true));
                create.given.set_on(&mut body)?;
                let created = client.call(api::create_identity_provider(&body)).await?;
                KIND.show(output, &created)?;
                // A failed check is ignored, because the provider was created in any case.
                let checked = client
                    .call(api::check_identity_provider(&created.id()))
                    .await
                    .unwrap_or_default();
                if let Some(problem) = checked.problem() {
                    remark(&format!(
                        "\nwarning: the provider was added, but does not work yet: {problem}"
                    ));
                }
                return Ok(());
            }
            Verb::Check { provider } => {
                let checked = client.call(api::check_identity_provider(&provider)).await?;
                let problem = checked.problem();
                output.answer(&checked, |_| {
                    format!("{}\n", problem.as_deref().unwrap_or("No problem was found."))
                })?;
                return problem.map_or(Ok(()), |_| Err(Failure::Code(2)));
            }
            Verb::Update(update) => {
                let mut body = json!({});
                set(&mut body, "name", update.name);
                set(&mut body, "trust_email", update.trust_email.map(Switch::is_on));
                update.given.set_on(&mut body)?;
                clear(&mut body, "client_secret", update.no_client_secret);
                clear(&mut body, "keys", update.no_keys);
                clear(&mut body, "groups_claim", update.no_groups_claim);
                client
                    .call(api::change_identity_provider(&update.provider, require_change(&body)?))
                    .await?
            }
            Verb::Delete { provider, consent } => {
                losses(&client, &provider).await.unwrap_or_default().confirm(consent)?;
                client.call(api::remove_identity_provider(&provider)).await?;
                let answer = json!({"deleted": provider});
                return Ok(output.answer(&answer, |_| format!("{provider} is deleted.\n"))?);
            }
        };
        KIND.show(output, &item)
    }
}

//! `usher person`: manages the people who can sign in.

use clap::{Args, Subcommand, ValueEnum};
use serde_json::{Value, json};

use super::cells::{cell, minute};
use super::connection::Connection;
use super::consequence::{Consent, Consequence};
use super::listing::{Paging, all_items};
use super::output::{Cell, Output, Style};
use super::request_body::{require_change, set};
use super::resource::Kind;
use super::{Answered, personal_data};
use crate::client::api::{self, ChangedPerson, Object, Person};
use crate::client::{CallError, Client};

/// Manage the people who can sign in, and their roles
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher person create ann@example.com Ann --role operator
  usher person create bob@example.com Bob --role member-admin --customer EXAMPLE-1
  usher person list --role owner
  usher person reset-password ann@example.com
  usher person disable ann@example.com

Roles for the vendor's staff. Each includes the permissions of the ones below it:
  owner         everything
  operator      everything except people, tokens, settings and the cluster
  support       reads everything, ends sessions, manages license keys, activated computers and trials
  auditor       reads everything
Roles for a customer's people, who can only see their own customer:
  member-admin  manages the customer's seats, computers, license keys, purchases and people
  member        reads the customer's data

PERSON is an e-mail address or an id (per_…).")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Add a person, and show the link with which they choose a password
    #[command(after_help = "\
Examples:
  usher person create ann@example.com Ann --role operator
  usher person create bob@example.com Bob --role member-admin --customer EXAMPLE-1")]
    Create(Create),
    /// List people
    #[command(after_help = "\
Example:
  usher person list --role owner")]
    List {
        /// Only people with this role
        #[arg(long, value_enum)]
        role: Option<Role>,

        /// Only the people of this customer, by id or reference
        #[arg(long)]
        customer: Option<String>,

        /// Only people whose name or e-mail address contains this text
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Show a person
    #[command(after_help = "\
Example:
  usher person show ann@example.com")]
    Show(Which),
    /// Change a person
    #[command(after_help = "\
Examples:
  usher person update ann@example.com --role auditor
  usher person update bob@exmple.com --email bob@example.com --reset-access

A new address replaces an open invitation link. A move to another customer, or between a customer
and the staff, always resets the person's access. A lower role stops those of their API tokens that
may do more.")]
    Update(Update),
    /// Disable a person: sign them out everywhere, reject new sign-ins, and stop their API tokens
    #[command(after_help = "\
Example:
  usher person disable ann@example.com")]
    Disable(Leaving),
    /// Enable a disabled person; the API tokens that their role covers work again
    #[command(after_help = "\
Example:
  usher person enable ann@example.com")]
    Enable(Which),
    /// Show a new link with which a person chooses a password; earlier links become invalid
    #[command(after_help = "\
Example:
  usher person reset-password ann@example.com")]
    ResetPassword(Which),
    /// Remove a person's second factor, for example after a lost phone
    #[command(after_help = "\
Example:
  usher person forget-totp ann@example.com")]
    ForgetTotp(Which),
    /// Unlink a person's accounts at identity providers, and sign them out
    #[command(after_help = "\
Example:
  usher person forget-identities ann@example.com")]
    ForgetIdentities(Which),
    /// Remove a person and stop their API tokens; the audit log keeps their actions
    #[command(after_help = "\
Example:
  usher person remove ann@example.com")]
    Remove(Leaving),
    /// Write everything that is stored about a person or an address, as JSON
    #[command(after_help = "\
Example:
  usher person export ann@example.com > data.json")]
    Export(Which),
    /// Remove a person, and erase their name and addresses everywhere, also in the audit log
    #[command(after_help = "\
Examples:
  usher person erase ann@example.com
  usher person erase ann@example.com --yes
  usher person erase ann --yes                   at a site: an account name in the operating system")]
    Erase {
        #[command(flatten)]
        which: Which,

        /// Erase the data; without this, the command only shows what it would erase
        #[arg(long)]
        yes: bool,
    },
}

#[derive(Debug, Args)]
struct Which {
    /// The person's e-mail address or id
    person: String,
}

#[derive(Debug, Args)]
struct Leaving {
    #[command(flatten)]
    which: Which,

    #[command(flatten)]
    consent: Consent,
}

#[derive(Debug, Args)]
struct Create {
    /// The e-mail address, with which they sign in
    email: String,

    /// The display name
    name: String,

    /// The role
    #[arg(long, value_enum)]
    role: Role,

    /// The customer of a member or member-admin, by id or reference
    #[arg(long)]
    customer: Option<String>,
}

#[derive(Debug, Args)]
struct Update {
    #[command(flatten)]
    which: Which,

    /// The new e-mail address to sign in with
    #[arg(long)]
    email: Option<String>,

    /// The new display name
    #[arg(long)]
    name: Option<String>,

    /// The new role
    #[arg(long, value_enum)]
    role: Option<Role>,

    /// The new customer of a member or member-admin, by id or reference
    #[arg(long)]
    customer: Option<String>,

    /// Remove their password, second factor, logins and links to provider accounts, revoke the tokens that they created, and
    /// show a new link. Use it if another person may have used the account
    #[arg(long)]
    reset_access: bool,

    #[command(flatten)]
    consent: Consent,
}

/// The role of a person.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Role {
    /// Everything
    Owner,
    /// Everything except people, tokens, settings and the cluster
    Operator,
    /// Reads everything, ends sessions, manages license keys, activated computers and trials
    Support,
    /// Reads everything
    Auditor,
    /// A team admin: manages the customer's seats, computers, license keys, purchases and people
    MemberAdmin,
    /// Reads the customer's data
    Member,
}

impl Role {
    fn name(self) -> Option<String> {
        self.to_possible_value().map(|value| value.get_name().to_owned())
    }
}

/// How people are shown.
const KIND: Kind<Person> = Kind {
    columns: &[
        ("EMAIL", |item| cell(item.email())),
        ("NAME", |item| cell(item.name())),
        ("ROLE", |item| cell(item.role())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("SIGNED IN", |item| minute(item.signed_in_at())),
        ("STATE", state),
    ],
    lines: &[
        ("person", |item| cell(item.name())),
        ("id", |item| cell(item.id())),
        ("email", |item| cell(item.email())),
        ("link", |item| {
            cell(item.read_as::<ChangedPerson>().link()).styled(Style::Strong)
        }),
        ("role", |item| cell(item.role())),
        ("customer", |item| cell(item.customer_name())),
        ("customer id", |item| cell(item.customer())),
        ("state", state),
        ("invited until", |item| minute(item.invited_until())),
        ("signed in", |item| minute(item.signed_in_at())),
        ("created", |item| minute(item.created_at())),
        ("version", |item| cell(item.version())),
    ],
    order: Person::email,
    none: "There are no such people; `usher person create EMAIL NAME --role ROLE` adds one.",
    ..Kind::DEFAULT
};

/// The state of the account.
fn state(item: &Person) -> Cell {
    let is = |flag| flag == Some(true);
    match (is(item.disabled()), is(item.has_password()), is(item.totp())) {
        (true, _, _) => Cell::new("disabled").styled(Style::Bad),
        (_, false, _) if !item.invited_until().exists() => Cell::new("link expired").styled(Style::Warning),
        (_, false, _) => Cell::new("invited"),
        (_, _, true) => Cell::new("active, with a second factor"),
        _ => Cell::new("active"),
    }
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        let (Which { person }, change) = match self.verb {
            Verb::List {
                role,
                customer,
                search,
                paging,
            } => {
                let role = role.and_then(Role::name);
                let call = api::list_people()
                    .with("role", role)
                    .with("customer", customer)
                    .with("search", search);
                return KIND.list(&client, output, &paging, call).await;
            }
            Verb::Show(Which { person }) => return KIND.show(output, &client.call(api::get_person(&person)).await?),
            Verb::Export(Which { person }) => return personal_data::export(&client, json!({"person": person})).await,
            Verb::Erase { which, yes } => {
                return personal_data::erase(&client, output, &json!({"person": which.person}), yes).await;
            }
            Verb::Create(create) => {
                let mut body = json!({"email": create.email, "name": create.name, "role": create.role.name()});
                set(&mut body, "customer", create.customer);
                let item = client.call(api::create_person(&body)).await?;
                return KIND.show_with(output, &item.read_as(), LINK_ONCE);
            }
            Verb::ResetPassword(Which { person }) => {
                let item = client.call(api::invite_person(&person)).await?;
                return KIND.show_with(output, &item.read_as(), LINK_ONCE);
            }
            Verb::Remove(Leaving { which, consent }) => {
                let person = which.person;
                stopping_tokens(&client, &person, None).await?.confirm(consent)?;
                client.call(api::remove_person(&person)).await?;
                let answer = json!({"removed": person});
                return Ok(output.answer(&answer, |_| format!("{person} is removed.\n"))?);
            }
            Verb::ForgetIdentities(Which { person }) => {
                client.call(api::unlink_identities(&person)).await?;
                let answer = json!({"forgotten": person});
                return Ok(output.answer(&answer, |_| {
                    format!("No identity provider account is linked to {person} any more.\n")
                })?);
            }
            Verb::Disable(Leaving { which, consent }) => {
                stopping_tokens(&client, &which.person, None).await?.confirm(consent)?;
                (which, json!({"disabled": true}))
            }
            Verb::Enable(which) => (which, json!({"disabled": false})),
            Verb::ForgetTotp(which) => (which, json!({"totp": false})),
            Verb::Update(update) => {
                if update.reset_access || update.role.is_some() {
                    let left = update.role.filter(|_| !update.reset_access);
                    let mut tokens = stopping_tokens(&client, &update.which.person, left).await?;
                    if update.reset_access {
                        tokens.gain("A reset revokes the person's API tokens permanently.");
                    }
                    tokens.confirm(update.consent)?;
                }
                let mut body = json!({});
                set(&mut body, "email", update.email);
                set(&mut body, "name", update.name);
                set(&mut body, "role", update.role.and_then(Role::name));
                set(&mut body, "customer", update.customer);
                set(&mut body, "reset_access", update.reset_access.then_some(true));
                (update.which, body)
            }
        };
        let item = client
            .call(api::change_person(&person, require_change(&change)?))
            .await?;
        KIND.show_with(output, &item.read_as(), &advice(&change, &item))
    }
}

/// Names the API tokens that stop if a person is left with the role `left`, or with none.
async fn stopping_tokens(client: &Client, person: &str, left: Option<Role>) -> Result<Consequence, CallError> {
    let mut consequence = Consequence::default();
    // A customer's people have no tokens, and their team admins may not list any.
    let person = client.call(api::get_person(person)).await?;
    if person.customer().is_some() {
        return Ok(consequence);
    }
    let call = api::list_tokens()
        .with("stops_with", Some(person.id()))
        .with("new_role", left.and_then(Role::name));
    let tokens = match all_items(client, call).await {
        // A node of 0.5.0 refuses the filter. That must not keep an owner from disabling a person during an upgrade.
        Err(error) if error.code() == Some("INVALID_REQUEST") => {
            consequence.gain("This node is too old to stop the API tokens that the person created. Revoke them with `usher token revoke`.");
            return Ok(consequence);
        }
        tokens => tokens?,
    };
    for token in &tokens {
        let (name, id, scope) = (token.name(), token.id(), token.scope());
        let used = token.used_at();
        let used = used
            .timestamp()
            .map_or("never used".to_owned(), |at| format!("last used {}", at.strftime("%F")));
        consequence.loss(format!("The API token {name} stops working ({id}, {scope}, {used})."));
    }
    if !tokens.is_empty() {
        consequence.gain("If a program needs one, an owner who stays must first create a new token in the console.");
    }
    Ok(consequence)
}

/// The advice after an update: how it affected the person's access, and which access still remains.
fn advice(change: &Value, item: &ChangedPerson) -> String {
    let is_used = item.has_password() == Some(true) || !item.identity_providers().is_empty();
    let mut advice = String::new();
    let has_link = item.link().is_some();
    if change["reset_access"] == true || (has_link && change["email"].is_null()) {
        advice += "\nThe access is reset. Running applications keep their seats; see `usher session list --all`.\n";
    }
    if has_link {
        advice += "\nEarlier links no longer work.";
        advice += LINK_ONCE;
    } else if change["disabled"] == false && !is_used && !item.invited_until().exists() {
        advice += "\nThey have no password. Create a link for them with `usher person reset-password`.\n";
    }
    if is_used && change["email"].is_string() {
        advice += "\nThe account is in use, and its password, logins and provider accounts still work. If the old address was \
                   another person's, run `usher person update` with --reset-access.\n";
    }
    advice
}

/// Printed below a person with their link.
const LINK_ONCE: &str = "\nSend the link only to this person: the first user who opens it chooses the password. It works once \
                         and cannot be shown again.\n";

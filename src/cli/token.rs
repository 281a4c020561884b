//! `usher token`: manages API tokens.

use anyhow::Context;
use clap::{Args, Subcommand, ValueEnum};
use serde_json::json;
use usher_node::lost_access::RecoveredToken;
use usher_node::sealing::control::{self, Request};

use super::Answered;
use super::cells::{cell, end, minute};
use super::connection::Connection;
use super::consequence::{Consent, Consequence};
use super::failure::Failure;
use super::listing::Paging;
use super::node::Settings;
use super::output::{Cell, Output, Style};
use super::parse::{self, End};
use super::request_body::set;
use super::resource::Kind;
use crate::client::api::{self, Object, Token, TokenWithSecret};

/// Manage API tokens for operators and programs
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher token create 'billing system' --scope operator
  usher token create gateway --scope heartbeats
  usher token create portal --scope member --customer EXAMPLE-1
  usher token revoke tok_…
  sudo usher token recover             on a node, if all admin tokens and owners are lost

A token is shown only once, when it is created.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create a token and show it
    #[command(override_usage = "usher token create [OPTIONS] --scope <SCOPE> <NAME>")]
    #[command(after_help = "\
Examples:
  usher token create 'billing system' --scope operator
  usher token create gateway --scope heartbeats --expires never
  usher token create reports --scope auditor --expires 90d
  usher token create portal --scope member --customer EXAMPLE-1
  usher token create 'Paddle handler' --scope sales --shop paddle --expires never

Except for admin, heartbeats, sales and meters, a scope has the permissions of the role with the same name.
`usher person --help` lists the roles.")]
    Create {
        /// The token's name: who or what uses it
        name: String,

        /// The permissions; choose the smallest scope that is sufficient
        #[arg(long, value_enum, value_name = SCOPES)]
        scope: Scope,

        /// The customer that a token with the scope member-admin or member can access, by id or reference
        #[arg(long)]
        customer: Option<String>,

        /// Your name for the shop whose sales a token with the scope sales can state
        #[arg(long)]
        shop: Option<String>,

        /// When the token expires [default: in one year, at the end of the day]
        #[arg(long, value_name = "TIME|never", value_parser = parse::end)]
        expires: Option<End>,
    },
    /// List tokens, including revoked ones
    #[command(after_help = "\
Example:
  usher token list")]
    List {
        #[command(flatten)]
        paging: Paging,
    },
    /// Show a token, without its secret
    #[command(after_help = "\
Example:
  usher token show tok_…")]
    Show {
        /// The token's id (tok_…)
        id: String,
    },
    /// Revoke a token immediately; the last admin token can only be revoked after another one was created
    #[command(after_help = "\
Example:
  usher token revoke tok_…")]
    Revoke {
        /// The token's id (tok_…)
        id: String,

        #[command(flatten)]
        consent: Consent,
    },
    /// Create an admin token without needing a token, if all admin tokens and owners are lost
    ///
    /// Run it on a node, as root or as the server's user, while the server runs and is unsealed. The token is valid for
    /// 24 hours, and the audit log records it.
    #[command(after_help = "\
Examples:
  sudo usher token recover
  usher token recover --data /var/lib/usher -o json")]
    Recover(Box<Settings>),
}

/// The scopes, as listed in the error for a missing --scope.
const SCOPES: &str = "admin|heartbeats|operator|support|auditor|member-admin|member|sales|meters";

/// What a token may do.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Scope {
    /// Everything, for the administrators of usher
    Admin,
    /// Only batch heartbeats, for a gateway in front of many clients
    Heartbeats,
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
    /// Only states the sales of one other shop
    Sales,
    /// Only spends from meters for applications, for your backend
    Meters,
}

/// How tokens are shown.
const KIND: Kind<Token> = Kind {
    columns: &[
        ("TOKEN", |item| cell(item.id())),
        ("NAME", |item| cell(item.name())),
        ("SCOPE", |item| cell(item.scope())),
        ("CREATOR", creator),
        ("USED", |item| minute(item.used_at())),
        ("EXPIRES", |item| end(item.expires_at())),
        ("REVOKED", |item| minute(item.revoked_at())),
    ],
    lines: &[
        ("token", |item| cell(item.id())),
        ("secret", |item| {
            cell(item.read_as::<TokenWithSecret>().token()).styled(Style::Strong)
        }),
        ("name", |item| cell(item.name())),
        ("scope", |item| cell(item.scope())),
        ("customer", |item| cell(item.customer())),
        ("shop", |item| cell(item.shop())),
        ("created by", |item| cell(item.created_by())),
        ("creator", creator),
        ("used", |item| minute(item.used_at())),
        ("created", |item| minute(item.created_at())),
        ("expires", |item| end(item.expires_at())),
        ("revoked", |item| minute(item.revoked_at())),
    ],
    order: |item| item.created_at().to_string(),
    none: "There are no tokens.",
    ..Kind::DEFAULT
};

/// The person on whom a token depends, and whether the token has stopped because of them.
fn creator(item: &Token) -> Cell {
    if item.stopped() != Some(true) || item.revoked_at().exists() {
        return cell(item.creator_email());
    }
    let person = item.creator_email().unwrap_or_else(|| "a removed person".to_owned());
    Cell::new(format!("{person}: token stopped")).styled(Style::Bad)
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = || self.connection.client();
        let item = match self.verb {
            Verb::Recover(settings) => return recover(&settings, output),
            Verb::List { paging } => return KIND.list(&client()?, output, &paging, api::list_tokens()).await,
            Verb::Show { id } => client()?.call(api::get_token(&id)).await?,
            Verb::Revoke { id, consent } => {
                let client = client()?;
                let token = client.call(api::get_token(&id)).await.unwrap_or_default();
                if token.exists() && !token.revoked_at().exists() {
                    let loss = format!("Programs that use the token `{}` lose access.", token.name());
                    Consequence::of_loss(loss).confirm(consent)?;
                }
                client.call(api::revoke_token(&id)).await?
            }
            Verb::Create {
                name,
                scope,
                customer,
                shop,
                expires,
            } => {
                let scope = scope.to_possible_value().map(|value| value.get_name().to_owned());
                let mut body =
                    json!({"name": name, "scope": scope, "expires_at": expires.map_or_else(in_a_year, Ok)?.to_json()});
                set(&mut body, "customer", customer);
                set(&mut body, "shop", shop);
                return created(output, &client()?.call(api::create_token(&body)).await?);
            }
        };
        KIND.show(output, &item)
    }
}

fn recover(settings: &Settings, output: Output) -> Answered {
    let data = settings.resolve()?.config.data_dir();
    let token: RecoveredToken = control::ask(&data, &Request::RecoverToken)?.with_context(|| {
        format!(
            "no server runs in {}. Run this command on a node while its server runs, with the server's --config or --data",
            data.display()
        )
    })?;
    let next = "\nSet USHER_TOKEN to the secret. Before it expires, create a lasting token with `usher token create`,\n\
                or an owner with `usher person create`.\n";
    KIND.show_with(output, &json!(token).into(), next)
}

/// A token's default end: in one year, at the end of the day, so that a repeated command sends the same request.
fn in_a_year() -> Result<End, Failure> {
    let then = parse::until("366d").map_err(Failure::Usage)?;
    let midnight = then.to_zoned_datetime(jiff::tz::TimeZone::UTC).start_of_day()?;
    Ok(End::At(midnight.timestamp()))
}

/// Shows a token with its secret, and when it expires. The secret is shown only this once.
fn created(output: Output, item: &TokenWithSecret) -> Answered {
    let until = if item.expires_at().exists() {
        format!("It is valid until {}.", minute(item.expires_at()).as_text())
    } else {
        format!(
            "It is valid until it is revoked with `usher token revoke {}`.",
            item.id()
        )
    };
    let remark = format!("\nSave the secret now: it is not stored and cannot be shown again.\n{until}\n");
    KIND.show_with(output, &item.read_as(), &remark)
}

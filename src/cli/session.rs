//! `usher session`: manages sessions.

use clap::{Args, Subcommand};
use serde_json::json;

use super::Answered;
use super::cells::{cell, minute, span, state, text};
use super::connection::Connection;
use super::license::which;
use super::listing::{Paging, all_items};
use super::output::{Cell, Output, remark};
use super::resource::Kind;
use super::unit_flags::counts;
use crate::client::api::{self, Session};
use crate::client::{CallError, Client};

/// Manage sessions: who holds seats now, and how sessions ended
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher session list --license lic_…
  usher session show ses_…
  usher session revoke ses_… --reason 'the laptop was stolen'

A session has a secret id, which only its client knows, and a public id (ses_…), which these commands use.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// List the live sessions
    #[command(after_help = "\
Examples:
  usher session list --license lic_…
  usher session list --search ann
  usher session list --all -o json")]
    List {
        /// Only sessions of this license or pool
        #[arg(long, value_name = "LICENSE")]
        license: Option<String>,

        /// Only sessions with this text in their user, project, host, instance or application
        #[arg(long, value_name = "TEXT")]
        search: Option<String>,

        #[command(flatten)]
        paging: Paging,
    },
    /// Show a session; ended sessions are available for a while
    #[command(after_help = "\
Example:
  usher session show ses_…")]
    Show {
        /// The session's public id
        session: String,
    },
    /// End a session; its client is notified at its next heartbeat. If staff run this, the seat is free at once, even
    /// if a customer ended the session before
    #[command(after_help = "\
Example:
  usher session revoke ses_… --reason 'the laptop was stolen'")]
    Revoke {
        /// The session's public id
        session: String,

        /// The reason, which the client can read
        #[arg(long)]
        reason: String,
    },
    /// End all sessions and tickets that a job has left behind, for a scheduler's epilog
    #[command(after_help = "\
Example:
  usher session end-job slurm-4711 --license lic_…

The job names itself with USHER_INSTANCE, which has the product's prefix if there is a product file.
It is no error if it has left nothing; such a run does not show whether the token may end sessions.
If no node answers, the command tries again until --timeout.")]
    EndJob {
        /// The job's instance
        #[arg(value_parser = instance)]
        instance: String,

        /// The license or pool that the job has used
        #[arg(long, value_name = "LICENSE")]
        license: String,
    },
}

/// Revokes a license's sessions that `search` finds and `is_meant` accepts, except loans. Returns the revoked sessions.
pub(super) async fn revoke_all(
    client: &Client,
    (license, search): (&str, &str),
    is_meant: impl Fn(&Session) -> bool,
    reason: &str,
) -> Result<Vec<Session>, CallError> {
    let call = api::list_sessions()
        .with("license", Some(license))
        .with("search", Some(search));
    let (found, body) = (all_items(client, call).await?, json!({"reason": reason}));
    let mut revoked = Vec::new();
    for session in found.iter().filter(|it| is_meant(it) && !it.borrowed_until().exists()) {
        match client.call(api::revoke_session(&session.session(), &body)).await {
            // The session has ended in the meantime.
            Err(error) if error.code().is_some_and(|code| code.starts_with("SESSION_")) => {}
            answer => revoked.push(answer?),
        }
    }
    Ok(revoked)
}

async fn end_job(client: &Client, output: Output, license: &str, instance: &str) -> Answered {
    let license = &*which::id_of(client, license).await?;
    // Tickets end first, because a freed seat could otherwise go to one of the job's tickets. If a node refuses to end
    // them, the sessions are still ended.
    let tickets = match super::license::end_tickets(client, license, instance).await {
        Err(error @ (CallError::Unreachable { .. } | CallError::Open { .. })) => return Err(error.into()),
        answered => answered,
    };
    let is_own = |session: &Session| session.client().instance().as_deref() == Some(instance);
    let ended = revoke_all(client, (license, instance), is_own, "its job has ended").await?;
    ended.iter().for_each(remark_on_units);
    let tickets = tickets?;
    let said = format!("Sessions ended: {}. Tickets ended: {}.\n", ended.len(), tickets.len());
    Ok(output.answer(&json!({"items": ended, "tickets": tickets}), |_| said)?)
}

/// Prints a remark if an ended session still holds its units, which can happen if a customer ended it.
fn remark_on_units(ended: &Session) {
    if ended.has_units() {
        let (session, until) = (ended.session(), minute(ended.grace_until()));
        remark(&format!(
            "The units of {session} stay in use until its application contacts the server, at most until {}. Staff can \
             free them with `usher session revoke`.",
            until.as_text()
        ));
    }
}

fn instance(text: &str) -> Result<String, String> {
    let is_name = (1..=128).contains(&text.chars().count()) && !text.contains(char::is_control);
    let name = is_name.then(|| text.to_owned());
    name.ok_or_else(|| "expected 1 to 128 characters without control characters".to_owned())
}

/// How sessions are shown.
const KIND: Kind<Session> = Kind {
    columns: &[
        ("SESSION", |item| cell(item.session())),
        ("LICENSE", |item| cell(item.pool().unwrap_or_else(|| item.license()))),
        ("USER", |item| cell(item.user().email().or_else(|| item.system_user()))),
        ("HOST", |item| cell(item.client().hostname())),
        ("INSTANCE", |item| cell(item.client().instance())),
        ("PROJECT", |item| cell(item.project())),
        ("UNITS", |item| counts(&item.units())),
        ("APP", |item| Cell::new(app(item))),
        ("GRANTED", |item| minute(item.granted_at())),
        ("ENDS IN", |item| span(item.expires_in_seconds())),
        ("STATUS", |item| state(item.status())),
    ],
    lines: &[
        ("session", |item| cell(item.session())),
        ("status", |item| state(item.status())),
        ("reason", |item| cell(item.reason())),
        ("license", |item| cell(item.license())),
        ("pool", |item| cell(item.pool())),
        ("user", |item| cell(item.user().email())),
        ("system user", |item| cell(item.system_user())),
        ("project", |item| cell(item.project())),
        ("units", |item| counts(&item.units())),
        ("holder", |item| cell(item.holder())),
        ("host", |item| cell(item.client().hostname())),
        ("instance", |item| cell(item.client().instance())),
        ("app", |item| Cell::new(app(item))),
        ("os", |item| cell(item.client().os())),
        ("sdk", |item| cell(item.client().sdk())),
        ("granted", |item| minute(item.granted_at())),
        ("last heartbeat", |item| minute(item.beat_at())),
        ("borrowed until", |item| minute(item.borrowed_until())),
        ("ends in", |item| span(item.expires_in_seconds())),
        ("grace until", |item| minute(item.grace_until())),
        ("ended", |item| minute(item.ended_at())),
    ],
    order: |item| item.granted_at().to_string(),
    none: "No live sessions found.",
    ..Kind::DEFAULT
};

fn app(item: &Session) -> String {
    format!("{} {}", text(item.client().app()), text(item.client().version()))
        .trim()
        .to_owned()
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        let client = self.connection.client()?;
        let item = match self.verb {
            Verb::List {
                license,
                search,
                paging,
            } => {
                let license = which::filter(&client, license).await?;
                let call = api::list_sessions()
                    .with("license", license.as_ref())
                    .with("search", search);
                let kind = super::license::for_license(&client, license.as_deref(), KIND).await;
                return kind.list(&client, output, &paging, call).await;
            }
            Verb::EndJob { instance, license } => {
                let client = client.for_many_changes().waiting_for_nodes();
                return end_job(&client, output, &license, &instance).await.inspect_err(|_| {
                    remark("The job may still hold seats or units. It is safe to run this command again.");
                });
            }
            Verb::Show { session } => client.call(api::get_session(&session)).await?,
            Verb::Revoke { session, reason } => {
                let body = json!({"reason": reason});
                let revoked = client.call(api::revoke_session(&session, &body)).await?;
                remark_on_units(&revoked);
                revoked
            }
        };
        KIND.show(output, &item)
    }
}

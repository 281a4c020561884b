//! `usher license`: manages licenses, which grant a number of seats until a date.

mod activations;
mod assignments;
mod billing;
mod change;
pub(super) mod chargeback;
mod extend;
mod loans;
mod losses;
mod meter_periods;
mod meters;
mod preview;
mod remove_user;
mod removed_users;
mod restore_user;
mod rules;
mod rules_import;
mod rules_view;
mod simple_changes;
mod status;
mod temporary;
mod tickets;
pub(super) mod time_zone;
mod units;
mod units_view;
mod usage;
mod usage_of_units;
mod usage_statistics;
mod view;
pub(super) mod which;

use clap::{Args, Subcommand, ValueEnum};
use pasted::LicenseKey;
use serde_json::json;

use super::Answered;
use super::connection::Connection;
use super::consequence::Consent;
use super::export::{self, Exportable};
use super::key_mail;
use super::output::{Output, remark};
use super::parse;
use super::resource::Kind;
use crate::client::Client;
use crate::client::api::{self, License, LicenseWithKey, Object};
use change::{Create, Update};
use simple_changes::{Reinstate, WithReason, WithoutValue};
pub(super) use tickets::end_tickets;
use view::KIND;
use which::{Which, replaced, searched_key};

/// Manage licenses: each grants a number of seats of a plan until a date
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher license create --plan coditect:pro --customer EXAMPLE-1 --seats 25 --expires 365d
  usher license list --customer EXAMPLE-1
  usher license extend lic_… --by 1y
  usher license suspend lic_… --reason 'payment is overdue'
  usher license assign lic_… ann@example.com
  usher license usage lic_… --days 90

A license key is shown only once, when the license is created or its key is rotated.")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    /// Create a license and show its key
    #[command(after_help = "\
Examples:
  usher license create --plan coditect:pro --customer EXAMPLE-1 --expires 365d
  usher license create --plan coditect:pro --customer EXAMPLE-1 --mail-key
  usher license create --plan studio:home --customer EXAMPLE-1 --updates-until 1y
  usher license create --plan studio:home --customer EXAMPLE-1 --term 1y --term-from first-use --late 14d
  usher license create --plan coditect:pro --customer EXAMPLE-1 --seats 25 --expires 2028-01-01 \\
      --entitlement gpu --entitlement projects=20")]
    Create(Create),
    /// List licenses
    #[command(after_help = "\
Examples:
  usher license list --customer EXAMPLE-1
  usher license list --ends-within 30d
  usher license list --status expired")]
    List(List),
    /// Show a license
    #[command(after_help = "\
Example:
  usher license show lic_…")]
    Show(Which),
    /// Change a license's plan, seats, entitlements, late period or end of updates
    #[command(after_help = "\
Examples:
  usher license update lic_… --seats 30
  usher license update lic_… --updates-until 2029-06-30
  usher license update lic_… --add-entitlement export")]
    Update(Update),
    /// Suspend a license; live sessions continue until their next heartbeat
    #[command(after_help = "\
Example:
  usher license suspend lic_… --reason 'payment is overdue'")]
    Suspend(WithReason),
    /// Lift the suspensions that staff have made, and name those that remain
    #[command(after_help = "\
Examples:
  usher license reinstate lic_…
  usher license reinstate lic_… --all")]
    Reinstate(Reinstate),
    /// Revoke a license permanently; live sessions continue until their next heartbeat
    #[command(after_help = "\
Example:
  usher license revoke lic_… --reason 'the order was refunded'")]
    Revoke(WithReason),
    /// Renew a license by a duration, or give it a later or an earlier end
    #[command(after_help = "\
Examples:
  usher license extend lic_… --by 1y
  usher license extend lic_… --until 2028-12-31 --dry-run

If billing or a shop keeps the license, the time from --by outlasts later payments.
An end from --until lasts only until the paid time changes.")]
    Extend(extend::Extend),
    /// Begin a new day, month and year of a license's meters now
    #[command(after_help = "\
Example:
  usher license new-period lic_…

The open periods close, and the allowances are full again.")]
    NewPeriod(WithoutValue),
    /// Undo the last change that staff made to a license
    #[command(after_help = "\
Example:
  usher license undo lic_…

It undoes update, extend, suspend and reinstate, if nothing else has changed the license since.")]
    Undo(WithoutValue),
    /// Move a license to another customer
    #[command(after_help = "\
Example:
  usher license move lic_… --customer EXAMPLE-2

The key, the seats in use, the named seats, the rules and the history go with it. To lock the
former customer out, run `usher license rotate-key --end-sessions` afterwards.")]
    Move {
        #[command(flatten)]
        which: Which,

        /// The new customer's id or reference
        #[arg(long)]
        customer: String,
    },
    /// Show or set the time zone in which the dates of all licenses begin and end
    #[command(after_help = "\
Examples:
  usher license time-zone
  usher license time-zone America/Los_Angeles")]
    TimeZone {
        /// The new zone, such as Europe/Berlin or UTC
        zone: Option<String>,
    },
    /// Give a license extra seats until a date; they replace any extra seats that it has
    #[command(after_help = "\
Example:
  usher license extra-seats lic_… --seats 10 --until 30d")]
    ExtraSeats(temporary::ExtraSeats),
    /// End a license's extra seats now; live sessions continue
    #[command(after_help = "\
Example:
  usher license end-extra-seats lic_…")]
    EndExtraSeats(WithoutValue),
    /// Give a license a new key; by default the old key is invalid immediately and live sessions continue
    #[command(after_help = "\
Examples:
  usher license rotate-key lic_…
  usher license rotate-key lic_… --old-key-until 14d
  usher license rotate-key lic_… --end-sessions")]
    RotateKey(temporary::RotateKey),
    /// Stop accepting a license's previous key now; live sessions continue
    #[command(after_help = "\
Example:
  usher license end-previous-key lic_…")]
    EndPreviousKey(Ending),
    /// End all sessions of a license to free their memory, and keep its key
    #[command(after_help = "\
Example:
  usher license end-sessions lic_…

Use it against a flood. Running applications must acquire again, and compete with waiting jobs
and new starts: one that finds no seat or no memory goes into its grace, or on a strict plan stops.
If there are many sessions, they are removed in the background. About a third of their memory stays in use
for 10 minutes, so that the server can tell each application why its session ended.
Loans and activations stay. To lock the holders of the key out, use `usher license rotate-key --end-sessions`.")]
    EndSessions(Ending),
    /// List the seats that are assigned to people, and who is using theirs
    #[command(after_help = "\
Example:
  usher license assignments lic_…")]
    Assignments(assignments::List),
    /// Assign a seat to a person by e-mail address, even before they first sign in
    #[command(after_help = "\
Example:
  usher license assign lic_… ann@example.com

Assignments take effect if the license's plan counts named users; to change that, run
`usher plan update PLAN --holder named-user`. Nobody else can then use a seat. The person gets
their seat with a token that proves their e-mail address, such as one from `usher login`.")]
    Assign(assignments::Assign),
    /// Show the usage, refusals, the effect of more seats, and when the seats will run out
    #[command(after_help = "\
Examples:
  usher license usage lic_…
  usher license usage lic_… --days 90 --seats 10

-o json includes all statistics and the peak of each hour. The forecast uses the last
91 days, or --days if that is longer.")]
    Usage(usage::Usage),
    /// Write the sessions, seat-hours and unit-hours of each project, group or user as CSV
    #[command(after_help = "\
Examples:
  usher license chargeback lic_… --from 2026-11-01 --to 2026-11-30 --out november.csv
  usher license chargeback lic_… --by user")]
    Chargeback(chargeback::Chargeback),
    /// List what licenses have used of their meters in periods that have ended, newest first
    #[command(after_help = "\
Examples:
  usher license meter-periods lic_…
  usher license meter-periods --from 2027-01-01 --to 2027-01-31 --csv")]
    MeterPeriods(meter_periods::List),
    /// Unassign a seat and end its sessions; their applications are notified
    #[command(after_help = "\
Example:
  usher license unassign lic_… ann@example.com")]
    Unassign(assignments::WithAddress),
    /// Remove a person who leaves: deny them, end their sessions, free their named seat and disable their account
    #[command(after_help = "\
Examples:
  usher license remove-user ann ann@example.com --all
  usher license remove-user ann --license lic_…

The names go into the group usher.removed-users, which the first rule denies. At a site, --all also holds for
pools that are created later. Loans stay until they are returned; the command names them.")]
    RemoveUser(removed_users::Users),
    /// Let a person back in who was removed with remove-user
    #[command(after_help = "\
Example:
  usher license restore-user ann ann@example.com --all")]
    RestoreUser(removed_users::Users),
    #[command(flatten)]
    Loan(loans::Verb),
    #[command(flatten)]
    Activation(activations::Verb),
    #[command(flatten)]
    Unit(units::Verb),
    #[command(flatten)]
    Meter(meters::Verb),
    Rules(rules::Rules),
}

/// The arguments of a command that takes something from a license.
#[derive(Debug, Args)]
struct Ending {
    #[command(flatten)]
    which: Which,

    #[command(flatten)]
    consent: Consent,
}

#[derive(Debug, Args)]
struct List {
    /// Only licenses of this customer, by id or reference
    #[arg(long)]
    customer: Option<String>,

    /// Only licenses of this product, by id or code
    #[arg(long)]
    product: Option<String>,

    /// Only licenses of this plan
    #[arg(long)]
    plan: Option<String>,

    /// Only licenses with this status
    #[arg(long, value_enum)]
    status: Option<Status>,

    /// Only licenses that expire within this time, such as 30d or 3mo, and that no subscription renews
    #[arg(long, value_name = "TIME", value_parser = parse::ends_by)]
    ends_within: Option<parse::LicenseDate>,

    /// Only licenses whose id, last key characters, customer name, reference or address contains this text; or the one
    /// with this complete key
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,

    #[command(flatten)]
    paging: Exportable,
}

/// The status of a license.
#[derive(Debug, Clone, Copy, ValueEnum)]
enum Status {
    Active,
    Suspended,
    Revoked,
    Expired,
    NotStarted,
}

impl Verb {
    /// The license that the command is about.
    fn which(&mut self) -> Option<&mut Which> {
        Some(match self {
            Self::Create(_)
            | Self::List(_)
            | Self::MeterPeriods(_)
            | Self::RemoveUser(_)
            | Self::RestoreUser(_)
            | Self::TimeZone { .. } => {
                return None;
            }
            Self::Loan(verb) => return verb.which(),
            Self::Unit(verb) => return verb.which(),
            Self::Meter(verb) => verb.which(),
            Self::Rules(rules) => rules.which(),
            Self::Activation(verb) => verb.which(),
            Self::Show(which) | Self::Move { which, .. } => which,
            Self::Reinstate(verb) => &mut verb.which,
            Self::EndExtraSeats(verb) | Self::NewPeriod(verb) | Self::Undo(verb) => &mut verb.which,
            Self::EndPreviousKey(verb) | Self::EndSessions(verb) => &mut verb.which,
            Self::Extend(extend) => &mut extend.which,
            Self::ExtraSeats(extra) => &mut extra.which,
            Self::RotateKey(rotate) => &mut rotate.which,
            Self::Update(update) => &mut update.which,
            Self::Suspend(verb) | Self::Revoke(verb) => &mut verb.which,
            Self::Assignments(list) => &mut list.which,
            Self::Assign(assignments::Assign { seat: verb, .. }) | Self::Unassign(verb) => &mut verb.which,
            Self::Usage(usage) => &mut usage.which,
            Self::Chargeback(chargeback) => &mut chargeback.which,
        })
    }
}

impl Verb {
    /// Shows what the command takes from the license's users, and asks a person. The commands with a preview do
    /// that themselves.
    async fn confirm(&self, client: &Client) -> Answered {
        let current = async |which: &Which| losses::current(client, &which.license).await;
        let (consequence, consent) = match self {
            Self::EndSessions(it) => (losses::of_ending_sessions(&current(&it.which).await), it.consent),
            Self::EndPreviousKey(it) => (losses::of_ending_previous_key(&current(&it.which).await), it.consent),
            Self::RotateKey(it) => {
                let (license, keeps_old_key) = (current(&it.which).await, it.old_key_until.is_some());
                (losses::of_new_key(&license, keeps_old_key, it.end_sessions), it.consent)
            }
            _ => return Ok(()),
        };
        consequence.confirm(consent)
    }
}

impl List {
    async fn run(self, client: &Client, output: Output) -> Answered {
        let status = self.status.and_then(|status| status.to_possible_value());
        let key = searched_key(client, self.search.as_deref().unwrap_or_default()).await?;
        if let Some(key) = &key
            && let Some(trace) = replaced(client, key).await?
        {
            remark(&format!("Note: {trace}."));
        }
        let call = api::list_licenses()
            .with("customer", self.customer)
            .with("product", self.product)
            .with("plan", self.plan)
            .with("status", status.map(|status| status.get_name().replace('-', "_")))
            .with("ends_by", time_zone::resolve(client, self.ends_within).await?)
            .with("search", key.as_ref().map(LicenseKey::hint).or(self.search.as_deref()))
            .with_license_key(key.as_ref());
        self.paging.list(client, output, &KIND, export::LICENSE, call).await
    }
}

impl Noun {
    pub(super) async fn run(mut self, output: Output) -> Answered {
        let client = self.connection.client()?;
        if let Some(which) = self.verb.which() {
            which.find(&client).await?;
        }
        self.verb.confirm(&client).await?;
        let item = match self.verb {
            Verb::List(list) => return list.run(&client, output).await,
            Verb::Assignments(list) => return list.run(&client, output).await,
            Verb::RemoveUser(users) => return remove_user::run(&client.for_many_changes(), output, &users).await,
            Verb::RestoreUser(users) => return restore_user::run(&client.for_many_changes(), output, &users).await,
            Verb::Loan(verb) => return verb.run(&client, output).await,
            Verb::Unit(verb) => return verb.run(&client, output).await,
            Verb::Meter(verb) => return verb.run(&client, output).await,
            Verb::Rules(rules) => return rules.run(&client, output).await,
            Verb::Activation(verb) => return verb.run(&client, output).await,
            Verb::Usage(usage) => return usage.run(&client, output).await,
            Verb::Chargeback(chargeback) => return chargeback.run(&client, output).await,
            Verb::MeterPeriods(list) => return list.run(&client, output).await,
            Verb::Assign(verb) => return verb.seat.assign(&client, output, verb.mail).await,
            Verb::Unassign(address) => return address.unassign(&client, output).await,
            Verb::Create(create) => return show_key(&client, output, create.mail_key, create.send(&client)).await,
            Verb::RotateKey(rotate) => {
                let rotated = async {
                    let body = rotate.body(&client).await?;
                    let license = client
                        .call(api::rotate_license_key(&rotate.which.license, &body))
                        .await?;
                    if rotate.end_sessions {
                        explain_count(&license.read_as());
                    }
                    Ok(license)
                };
                return show_key(&client, output, rotate.mail_key, rotated).await;
            }
            Verb::Show(which) => client.call(api::get_license(&which.license)).await?,
            Verb::Update(update) => return update.run(&client, output).await,
            Verb::Extend(extend) => return extend.run(&client, output).await,
            Verb::Suspend(verb) => return verb.suspend(&client, output).await,
            Verb::Reinstate(verb) => return verb.run(&client, output).await,
            Verb::Revoke(verb) => return verb.revoke(&client, output).await,
            Verb::ExtraSeats(extra) => return extra.run(&client, output).await,
            Verb::EndExtraSeats(verb) => return verb.end_extra_seats(&client, output).await,
            Verb::NewPeriod(verb) => return verb.new_period(&client, output).await,
            Verb::Undo(verb) => return verb.undo(&client, output).await,
            Verb::EndPreviousKey(Ending { which, .. }) => client.call(api::end_previous_key(&which.license)).await?,
            Verb::EndSessions(Ending { which, .. }) => client
                .call(api::end_license_sessions(&which.license))
                .await
                .inspect(explain_count)?,
            Verb::Move { which, customer } => {
                let before = client.call(api::get_license(&which.license)).await?;
                let body = json!({"customer": customer});
                let moved = client.call(api::move_license(&which.license, &body)).await?;
                let (name, id) = (before.customer().name(), before.customer().id());
                remark(&format!("The license belonged to {name} ({id}). {KEY_STAYS}"));
                if moved.rules().is_some_and(|rules| rules > 0) {
                    remark(RULES_STAY);
                }
                moved
            }
            Verb::TimeZone { zone } => return time_zone::run(&client, output, zone).await,
        };
        KIND.show(output, &item)
    }
}

/// Creates a key with `make` and shows it. The key is mailed only afterwards, so that the user has it even if mailing
/// fails.
async fn show_key(
    client: &Client,
    output: Output,
    is_mailed: bool,
    make: impl Future<Output = Result<LicenseWithKey, super::Failure>>,
) -> Answered {
    if is_mailed {
        key_mail::require_server(client, "--mail-key").await?;
    }
    let license = make.await?;
    let footer = if license.kind() == "trial" { "" } else { KEY_ONCE };
    KIND.show_with(output, &license.read_as(), footer)?;
    if is_mailed {
        key_mail::one(client, &license).await?;
    }
    Ok(())
}

/// Printed below a license with its key.
const KEY_ONCE: &str = "\nSave the license key now: it is not stored and cannot be shown again.\n";

/// Explains why a license still counts sessions after all of them were ended.
fn explain_count(license: &License) {
    if let Some(count @ 1..) = license.seats().sessions() {
        remark(&format!(
            "Sessions still counted: {count}. The server removes ended ones in the background; loans and new sessions stay. \
             For the current count, run `usher license show {}`.",
            license.id()
        ));
    }
}

/// Printed after a move.
const KEY_STAYS: &str = "Its key still works; `usher license rotate-key --end-sessions` replaces it.";
const RULES_STAY: &str = "Warning: the rules of the former customer still apply, and may refuse the new one. See `usher license rules list`.";

const AT_SITE: &str = "This license is granted to a site. Only the site knows who uses it.";

/// Whether the license is granted to a site. The result only selects a hint, so a failed call returns `false`.
async fn is_at_site(client: &Client, license: &str) -> bool {
    client
        .call(api::get_license(license))
        .await
        .is_ok_and(|it| it.at_site() == Some(true))
}

/// Adapts a list of a license's users: if the license is granted to a site, the message for an empty list says that.
pub(super) async fn for_license<T>(client: &Client, license: Option<&str>, list: Kind<T>) -> Kind<T> {
    match license {
        Some(license) if is_at_site(client, license).await => Kind { none: AT_SITE, ..list },
        _ => list,
    }
}

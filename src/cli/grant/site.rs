//! The commands of a site.

use std::path::PathBuf;

use clap::Subcommand;
use jiff::Timestamp;
use serde_json::{Value, json};

use super::app_settings::AppSettings;
use super::chargeback::Chargeback;
use super::files::{Destination, Input};
use super::{changes, tables};
use crate::cli::cells::cell;
use crate::cli::consequence::Consent;
use crate::cli::output::{Output, remark, remark_all};
use crate::cli::request_body::set;
use crate::cli::seat_kind::seats_text;
use crate::cli::{Answered, Failure, parse, unit_flags};
use crate::client::api::{self, InstalledGrant, LicenseWithKey, Object};
use crate::client::{CallError, Client, Target};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Site: create a request for a grant
    #[command(after_help = "\
Example:
  usher grant request --out site.request")]
    Request(Destination),
    /// Site: install a grant on all nodes
    ///
    /// The first grant makes the cluster a site permanently. Licenses that the grant does not cover are suspended. If it
    /// has fewer seats than the pools, they shrink in proportion, and sessions end in those above their share. The command
    /// first shows who gains and who loses.
    #[command(after_help = "\
Example:
  usher grant install site.grant")]
    Install {
        #[command(flatten)]
        grant: Input,

        #[command(flatten)]
        consent: Consent,
    },
    /// Site: show the installed grant, its meters and its pools
    #[command(after_help = "\
Example:
  usher grant status")]
    Status,
    /// Site: create a pool, which is a license with a share of the granted seats
    #[command(after_help = "\
Examples:
  usher grant pool Engineering --plan cad:pro --seats 6
  usher grant pool Simulation --plan cad:hpc --seats 20 --unit cores=48
  usher license update Engineering --seats 4          changes a pool

Every command that takes a license takes a pool's name. A department can have one pool of each plan;
then name one as in Engineering@cad:pro.")]
    Pool {
        /// The pool's name, such as that of a department
        name: String,

        /// A plan of the grant
        #[arg(long, value_name = "PRODUCT:PLAN")]
        plan: String,

        /// The pool's seats [default: what the other pools leave; for the only pool all, also after renewals]
        #[arg(long, value_name = "N|unlimited", value_parser = parse::seats)]
        seats: Option<u32>,

        /// The pool's amount of a granted unit; can be repeated [default: what the other pools leave]
        #[arg(long = "unit", value_name = "NAME=N", value_parser = unit_flags::count)]
        units: Vec<(String, Value)>,
    },
    /// Site: print what an application needs to use this site: its addresses, its CA and the key's variable
    #[command(after_help = "\
Examples:
  usher grant app-settings                      prints commands to paste into a user's shell
  usher grant app-settings cad --out settings   writes files for all accounts of a computer
  usher grant app-settings cad --out settings --system-dir 'C:\\ProgramData\\usher'")]
    AppSettings(AppSettings),
    /// Site: write the sessions, seat-hours and unit-hours of a month as CSV, by pool and user
    #[command(after_help = "\
Examples:
  usher grant chargeback --month 2027-01 --out january.csv
  usher grant chargeback --by project")]
    Chargeback(Chargeback),
    /// Site: create a request for a renewal, or fetch the renewal from the vendor and install it
    #[command(after_help = "\
Examples:
  usher grant renew --out renewal.request
  usher grant renew --from https://licenses.vendor.example")]
    Renew {
        /// The URL of the vendor's cluster; only the request is sent to it
        #[arg(long, value_name = "URL", value_parser = parse::api_urls, conflicts_with = "out")]
        from: Option<parse::Urls>,

        /// The CA certificate to trust for --from [default: the system's certificates]
        #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "from")]
        from_cacert: Option<PathBuf>,

        #[command(flatten)]
        to: Destination,

        #[command(flatten)]
        consent: Consent,
    },
    /// Site: create a signed usage report with counts and no names
    #[command(after_help = "\
Examples:
  usher grant usage --from 30d --out site.usage
  usher grant usage --from 2026-01-01 --to 2026-01-31 --out january.usage")]
    Usage {
        /// The start of the period [default: 90 days before its end]
        #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
        from: Option<Timestamp>,

        /// The end of the period [default: now]
        #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
        to: Option<Timestamp>,

        #[command(flatten)]
        destination: Destination,
    },
}

impl Verb {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let request = || client.call(api::request_grant());
        let show = |installed: InstalledGrant| -> Answered {
            Ok(output.answer(&installed, |page| tables::installed(*page, &installed))?)
        };
        match self {
            Self::Request(to) | Self::Renew { from: None, to, .. } => {
                to.check()?;
                let file = request().await?.file();
                if let Some(notice) = client.call(api::get_cluster()).await?.clock_notice() {
                    remark(&format!("warning: {notice}"));
                }
                let next = "Check that the request has today's date, and send it to the vendor within 30 days of that \
                    date.";
                to.save(&file, next, output)
            }
            Self::Renew {
                from: Some(urls),
                from_cacert,
                consent,
                ..
            } => {
                let vendor = Client::new(Target::public(parse::Urls::all(&[urls]), from_cacert))?;
                let grant = vendor.call(api::fetch_renewal(request().await?.json())).await;
                let grant = grant.map_err(about_vendor)?;
                show(install(client, &grant.file(), consent).await?)
            }
            Self::Install { grant, consent } => show(install(client, &grant.read()?, consent).await?),
            Self::Status => show(client.call(api::get_grant()).await?),
            Self::Pool {
                name,
                plan,
                seats,
                units,
            } => {
                let mut body = json!({"name": name, "plan": plan, "seats": seats});
                set(
                    &mut body,
                    "units",
                    Some(unit_flags::by_name("--unit", units)?).filter(|units| !units.is_empty()),
                );
                let pool = client.call(api::create_pool(&body)).await?;
                show_pool(output, &pool)
            }
            Self::AppSettings(settings) => settings.run(client, output).await,
            Self::Chargeback(chargeback) => chargeback.run(client, output).await,
            Self::Usage { from, to, destination } => {
                let mut body = json!({});
                set(&mut body, "from", from.map(|from| from.to_string()));
                set(&mut body, "to", to.map(|to| to.to_string()));
                let report = client.call(api::report_site_usage(&body)).await?;
                destination.save(&report.file(), "`usher grant inspect` shows everything in it.", output)
            }
        }
    }
}

fn show_pool(output: Output, pool: &LicenseWithKey) -> Answered {
    let lines = [
        ("pool", cell(pool.pool())),
        ("id", cell(pool.id())),
        ("seats", cell(seats_text(pool.seats().limit()))),
        ("license key", cell(pool.license_key())),
    ];
    let next = format!(
        "\nThe key is shown only once. `usher grant app-settings {}` prints what else an application needs.\n",
        pool.product().code()
    );
    output.answer(pool, |page| page.details(&lines) + &next)?;
    remark_all(pool.site_notices());
    Ok(())
}

async fn install(client: &Client, file: &str, consent: Consent) -> Result<InstalledGrant, Failure> {
    let inspected = changes::inspect(client, file).await;
    changes::of_answer(inspected.map(|it| it.changes()))?.confirm(consent)?;
    Ok(client.call(api::install_grant(&json!({"file": file}))).await?)
}

/// Rewords the advice for an unreachable vendor. The usual advice names `--url` and `--cacert`, which refer to the
/// site.
fn about_vendor(mut error: CallError) -> CallError {
    if let CallError::Unreachable { next, .. } = &mut error {
        *next = "check the vendor's URL in --from; if it has a private certificate authority, add --from-cacert";
    }
    error
}

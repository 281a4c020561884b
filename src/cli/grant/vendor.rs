//! The vendor's commands for its sites.

use clap::Subcommand;
use serde_json::json;

use super::files::Input;
use super::tables;
use crate::cli::cells::{cell, minute, number};
use crate::cli::consequence::{Consent, Consequence};
use crate::cli::listing::Paging;
use crate::cli::output::{Output, remark_all};
use crate::cli::resource::Kind;
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, RefusedRequest, Site, Time};

const SITES: Kind<Site> = Kind {
    columns: &[
        ("ID", |site| cell(site.id())),
        ("CUSTOMER", |site| cell(site.grant().customer())),
        ("SERIAL", |site| number(site.grant().serial())),
        ("EXPIRES", |site| minute(site.grant().expires_at())),
        ("USAGE UNTIL", |site| minute(site.usage().to())),
        ("REFUSED AS", |site| cell(site.refused().reason())),
        ("LAST REFUSAL", |site| {
            minute(site.refusals().first().map_or(Time::Missing, RefusedRequest::at))
        }),
    ],
    order: |site| site.grant().customer(),
    none: "No sites yet. `usher grant issue` answers a site's request.",
    ..Kind::DEFAULT
};

#[derive(Debug, Subcommand)]
pub(super) enum Verb {
    /// Vendor: list the sites with their last grants
    #[command(after_help = "\
Example:
  usher grant list")]
    List(Paging),
    /// Vendor: import a site's usage report into the statistics and the meters of its licenses
    #[command(after_help = "\
Example:
  usher grant import-usage site.usage")]
    ImportUsage(Input),
    /// Vendor: remove a site, so that its licenses can be used elsewhere; its grant stays valid until it expires
    #[command(after_help = "\
Example:
  usher grant remove-site clu_…")]
    RemoveSite {
        /// The site's cluster id
        id: String,

        #[command(flatten)]
        consent: Consent,
    },
    /// Vendor: free a license that a site's last grant has dropped, before the site has shown that it installed that grant
    #[command(after_help = "\
Example:
  usher grant free-license clu_… lic_…")]
    FreeLicense {
        /// The site's cluster id
        site: String,

        /// The license's id
        license: String,

        #[command(flatten)]
        consent: Consent,
    },
}

impl Verb {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        match self {
            Self::List(paging) => SITES.list(client, output, &paging, api::list_sites()).await,
            Self::ImportUsage(report) => {
                let body = json!({"file": *report.read()?});
                let site = client.call(api::import_site_usage(&body)).await?;
                remark_all(site.warnings().iter().map(|warning| format!("warning: {warning}")));
                Ok(output.answer(&site, |page| {
                    tables::usage(*page, &site.usage()) + &tables::balances(*page, &site.meters())
                })?)
            }
            Self::FreeLicense { site, license, consent } => {
                let (mut consequence, known) = (Consequence::default(), client.call(api::get_site(&site)).await?);
                for it in known.leaving().iter().filter(|it| it.id() == pasted::name(&license)) {
                    if it.until().timestamp().is_some_and(|end| end > parse::now()) {
                        consequence.loss(overlap(&it.id(), &it.until()));
                    }
                    add_balances(&mut consequence, &known, Some(&it.id()));
                }
                consequence.confirm(consent)?;
                let freed = client
                    .call(api::free_site_license(&site, &json!({"license": license})))
                    .await?;
                Ok(output.answer(&freed, |_| "The license is free.\n".to_owned())?)
            }
            Self::RemoveSite { id, consent } => {
                match client.call(api::get_site(&id)).await {
                    Ok(site) => removal(&site).confirm(consent)?,
                    // A repeated call finds no site, and must still get its first answer.
                    Err(error) if error.is_refusal() => {}
                    Err(error) => return Err(error.into()),
                }
                client.call(api::remove_site(&id)).await?;
                Ok(output.answer(&json!({"removed": id}), |_| "The site was removed.\n".to_owned())?)
            }
        }
    }
}

fn removal(site: &Site) -> Consequence {
    let (mut consequence, grant) = (Consequence::default(), site.grant());
    consequence.loss(format!(
        "The site of {} can then no longer renew or report its usage.",
        grant.customer()
    ));
    let granted = grant.licenses().into_iter();
    let granted = granted.map(|it| (format!("{} ({})", it.plan(), it.id()), it.expires_at()));
    for (license, end) in granted.chain(site.leaving().into_iter().map(|it| (it.id(), it.until()))) {
        if end.timestamp().is_some_and(|end| end > parse::now()) {
            consequence.loss(overlap(&license, &end));
        }
    }
    add_balances(&mut consequence, site, None);
    consequence
}

/// Lets a person confirm the balances with which the site's licenses return, or one of them.
fn add_balances(consequence: &mut Consequence, site: &Site, license: Option<&str>) {
    for meter in site
        .meters()
        .iter()
        .filter(|it| license.is_none_or(|id| it.license() == id))
    {
        let left = meter.left().map_or_default(|left| format!(" and {left} left"));
        consequence.loss(format!(
            "{} returns with {} {} used{left}, as the site has counted until {}. Later use is lost, unless you first \
             import a usage report.",
            meter.license(),
            meter.used().unwrap_or(0),
            meter.name(),
            meter.counted_at().timestamp().map_or_default(|at| at.to_string()),
        ));
    }
}

fn overlap(license: &str, end: &Time) -> String {
    let end = end.timestamp().map_or_default(|end| end.to_string());
    format!("{license} can then be used twice: here at once, and at the site until {end}.")
}

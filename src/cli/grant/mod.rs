//! `usher grant`: the commands of a site and of its vendor.

mod app_settings;
mod changes;
mod chargeback;
mod contents;
mod files;
mod issue;
mod site;
mod tables;
mod vendor;

use clap::{Args, Subcommand};

use super::Answered;
use super::connection::Connection;
use super::output::Output;

/// Run a cluster under a vendor's grant, or issue grants to such sites
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher grant request --out site.request                            at the site
  usher grant issue site.request --license lic_… --out site.grant   at the vendor
  usher grant install site.grant                                    at the site
  usher grant pool Engineering --plan cad:pro --seats 6")]
pub(super) struct Noun {
    #[command(subcommand)]
    verb: Verb,

    #[command(flatten)]
    connection: Connection,
}

#[derive(Debug, Subcommand)]
enum Verb {
    #[command(flatten)]
    Site(site::Verb),
    Issue(issue::Issue),
    #[command(flatten)]
    Vendor(vendor::Verb),
    #[command(flatten)]
    Files(files::Verb),
}

impl Noun {
    pub(super) async fn run(self, output: Output) -> Answered {
        match self.verb {
            Verb::Site(verb) => verb.run(&self.connection.client()?, output).await,
            Verb::Issue(issue) => issue.run(&self.connection, output).await,
            Verb::Vendor(verb) => verb.run(&self.connection.client()?, output).await,
            Verb::Files(verb) => verb.run(&self.connection, output).await,
        }
    }
}

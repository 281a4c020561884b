//! `usher grant issue`: by the vendor's cluster, or offline with the root key.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use clap::Args;
use jiff::Timestamp;
use ledger::time::At;
use raft::platform::{Clock, SystemClock};
use serde_json::json;
use usher_node::vendor_root;
use usher_sites::offline::Order;

use super::changes;
use super::files::{Destination, Input};
use crate::cli::connection::Connection;
use crate::cli::consequence::{Consent, Consequence};
use crate::cli::output::{Output, remark_all};
use crate::cli::request_body::set;
use crate::cli::text_file::TextFile;
use crate::cli::{Answered, parse};
use crate::client::api;

/// Vendor: answer a site's request file with a grant
#[derive(Debug, Args)]
#[command(after_help = r#"Examples:
  usher grant issue site.request --license lic_… --out site.grant
  usher grant issue renewal.request --out renewal.grant
  usher grant issue renewal.request --add-license lic_… --out renewal.grant      a further purchase
  usher grant issue site.request --root-key vendor-root.key.json --terms terms.json

A terms file, whose licenses can have all terms of a plan in the API:
  {"customer": "Acme", "licenses": [{"product": "cad", "plan": "pro", "seats": 10}]}"#)]
#[command(mut_arg("encoding", |flag| flag.requires("terms")))]
pub(super) struct Issue {
    #[command(flatten)]
    request: Input,

    /// A license to grant; can be repeated, may start later, and licenses of one plan add up. The list replaces the site's licenses [default: the site's active licenses]
    #[arg(long, value_name = "ID", conflicts_with = "root_key")]
    license: Vec<String>,

    /// A license to grant in addition to those that the site has; can be repeated
    #[arg(long, value_name = "ID", conflicts_with = "root_key")]
    add_license: Vec<String>,

    /// When the grant ends at the latest; a cluster gives later renewals the same duration [default: 90d at first]
    #[arg(long, value_name = "TIME", value_parser = parse::until)]
    expires: Option<Timestamp>,

    /// Issue the grant even if the request may come from a second copy of the site; every other copy can then no longer renew
    #[arg(long)]
    allow: bool,

    /// Whether the site may fetch renewals with `usher grant renew --from` [default: unchanged; false for the first grant]
    #[arg(long, value_name = "BOOL", conflicts_with = "root_key")]
    self_renewal: Option<bool>,

    /// Sign offline, with the vendor's private root key file
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "terms")]
    root_key: Option<PathBuf>,

    /// Offline: the customer and the licenses, as JSON
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "root_key")]
    terms: Option<PathBuf>,

    #[command(flatten)]
    text: TextFile,

    /// Offline: the last grant that you issued to this site
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "root_key")]
    previous: Option<PathBuf>,

    /// Offline: your root file, if --previous was issued under an earlier root key
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "previous")]
    root: Option<PathBuf>,

    #[command(flatten)]
    to: Destination,

    #[command(flatten)]
    consent: Consent,
}

impl Issue {
    pub(super) async fn run(self, connection: &Connection, output: Output) -> Answered {
        self.to.check()?;
        let request = self.request.read()?;
        let grant = if let (Some(root_key), Some(terms)) = (&self.root_key, &self.terms) {
            let (grant, consequence) = self.offline(&request, root_key, &self.text.read("--terms", terms)?)?;
            consequence.confirm(self.consent)?;
            grant
        } else {
            let mut body = json!({
                "file": *request,
                "licenses": self.license,
                "expires_at": self.expires.map(|end| end.to_string()),
                "allow": self.allow,
            });
            set(&mut body, "self_renewal", self.self_renewal);
            set(
                &mut body,
                "add_licenses",
                Some(self.add_license).filter(|ids| !ids.is_empty()),
            );
            let client = connection.client()?;
            let preview = client.call(api::preview_grant(&body).reading()).await;
            let shown: Vec<_> = preview
                .iter()
                .flat_map(api::GrantPreview::changes)
                .map(|it| it.text())
                .collect();
            changes::of_answer(preview.map(|it| it.changes()))?.confirm(self.consent)?;
            let site = client.call(api::issue_grant(&body)).await?;
            remark_all(site.notices().into_iter().filter(|it| !shown.contains(it)));
            site.file()
        };
        self.to
            .save(&grant, "The site installs it with `usher grant install`.", output)
    }

    fn offline(&self, request: &str, root_key: &Path, terms: &str) -> Result<(String, Consequence)> {
        let root = vendor_root::read_key(root_key).context("--root-key")?;
        let previous = self
            .previous
            .as_deref()
            .map(pasted::read_file)
            .transpose()
            .context("--previous")?;
        let until = self
            .expires
            .map(|end| At::from_ms(u64::try_from(end.as_millisecond()).unwrap_or(0)));
        let roots = self
            .root
            .as_deref()
            .map(vendor_root::read_public)
            .transpose()
            .context("--root")?;
        let order = Order {
            earlier_roots: roots.as_ref(),
            request,
            terms,
            previous: previous.as_deref().map(String::as_str),
            until,
            allow: self.allow,
        };
        let now = At::from_ms(SystemClock.unix_ms());
        let (grant, warning) = order.issue(root.key(), now)?;
        remark_all(warning);
        let changes = usher_sites::changes::between(order.previous, &grant, now);
        Ok((
            grant,
            changes::consequence(changes.into_iter().map(|it| (it.is_loss, it.text))),
        ))
    }
}

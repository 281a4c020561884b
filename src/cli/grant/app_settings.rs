//! `usher grant app-settings`: the variables that point a product's application at this site.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, anyhow, bail};
use clap::Args;
use serde::Serialize;
use serde_json::json;

use crate::cli::node::quoted;
use crate::cli::output::{Output, remark, write_new};
use crate::cli::product::variable_prefix;
use crate::cli::{Answered, Failure, parse};
use crate::client::Client;
use crate::client::api::{self, InstalledGrant};

/// Where the SDKs look for an administrator's settings on Linux.
const SYSTEM_DIRECTORY: &str = "/etc/usher-client";

#[derive(Debug, Args)]
pub(super) struct AppSettings {
    /// The product's code [default: the only product of the grant]
    product: Option<String>,

    /// Write the files for all accounts of a computer into this folder, instead of printing shell commands
    #[arg(long, value_name = "FOLDER", value_parser = parse::path())]
    out: Option<PathBuf>,

    /// Where those files will be on the users' computers
    #[arg(long, value_name = "FOLDER", requires = "out", default_value = SYSTEM_DIRECTORY)]
    system_dir: String,

    /// The addresses at which applications reach the site [default: its public address, or those of its nodes]
    #[arg(long, value_name = "URL,…", value_parser = parse::api_urls)]
    app_url: Option<parse::Urls>,

    /// The prefix of the application's variables, if its vendor has chosen one [default: the prefix of its keys]
    #[arg(long, value_name = "PREFIX", value_parser = variable_prefix)]
    variable_prefix: Option<String>,
}

#[derive(Serialize)]
struct Settings {
    product: String,
    variable_prefix: String,
    urls: Vec<String>,
    /// The cluster's CA in PEM, if it has signed the certificate of the API.
    ca: Option<String>,
}

impl AppSettings {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let settings = self.settings(client).await?;
        let text = match &self.out {
            Some(folder) => settings.save(folder, &self.system_dir)?,
            None => settings.shell(),
        };
        let mut answer = json!(settings);
        answer["variables"] = json!({
            "url": settings.variable("URL"), "ca_file": settings.variable("CACERT"),
            "license_key": settings.variable("LICENSE_KEY"),
        });
        output.answer(&answer, |_| text)?;
        let prefix = &settings.variable_prefix;
        remark(&format!(
            "An application without a product file reads these variables without {prefix}_."
        ));
        if settings.ca.is_some() {
            remark(&format!(
                "If a proxy with its own certificate is in front of the site, leave {prefix}_USHER_CACERT out."
            ));
        }
        Ok(())
    }

    async fn settings(&self, client: &Client) -> Result<Settings, Failure> {
        let product = match &self.product {
            Some(product) => product.clone(),
            None => only_product(&client.call(api::get_grant()).await?)?,
        };
        let file = client.call(api::get_product_file(&product)).await?;
        let cluster = client.call(api::get_cluster()).await?;
        // The variable replaces the system's CAs, so it would break a certificate of another authority.
        let is_signed_by_cluster = cluster.own_api_certificate().is_none() && cluster.public_certificates().is_empty();
        Ok(Settings {
            product: file.product(),
            variable_prefix: self.variable_prefix.clone().unwrap_or_else(|| file.variable_prefix()),
            urls: (self.app_url.clone()).map_or_else(|| file.urls(), |urls| parse::Urls::all(&[urls])),
            ca: file
                .ca()
                .filter(|_| is_signed_by_cluster)
                .map(|pem| with_line_breaks(&pem)),
        })
    }
}

fn only_product(installed: &InstalledGrant) -> anyhow::Result<String> {
    let plans = installed.grant().licenses().into_iter().map(|license| license.plan());
    let products: BTreeSet<_> = plans
        .filter_map(|plan| Some(plan.split_once(':')?.0.to_owned()))
        .collect();
    if products.len() > 1 {
        bail!(
            "PRODUCT: the grant has several; give one of {}",
            Vec::from_iter(products).join(", ")
        );
    }
    (products.into_iter().next()).ok_or_else(|| anyhow!("this cluster has no grant; see `usher grant --help`"))
}

/// A product file has its certificate on one line, but most programs that read a PEM file need short lines.
fn with_line_breaks(pem: &str) -> String {
    let (begin, end) = ("-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----");
    let digits: Vec<_> = pem.trim_start_matches(begin).trim_end_matches(end).chars().collect();
    let lines: Vec<_> = digits.chunks(64).map(String::from_iter).collect();
    format!("{begin}\n{}\n{end}\n", lines.join("\n"))
}

impl Settings {
    fn variable(&self, name: &str) -> String {
        format!("{}_USHER_{name}", self.variable_prefix)
    }

    fn ca_file(&self) -> String {
        format!("{}-usher-ca.pem", self.variable_prefix)
    }

    /// Commands for one user's shell.
    fn shell(&self) -> String {
        let ca = self.ca.as_ref().map_or_default(|pem| {
            let (path, variable) = (format!("\"$HOME/.{}\"", self.ca_file()), self.variable("CACERT"));
            format!("cat > {path} <<'END'\n{pem}END\nexport {variable}={path}\n")
        });
        format!(
            "{ca}export {}={}\n# Add the key of a pool, unless users enter it in the application:\n# export {}=\n",
            self.variable("URL"),
            quoted(&self.urls.join(",")),
            self.variable("LICENSE_KEY")
        )
    }

    /// Writes the files for a computer's system directory. Returns what to do with them.
    fn save(&self, folder: &Path, system_dir: &str) -> anyhow::Result<String> {
        let separator = if system_dir.contains('\\') { '\\' } else { '/' };
        let ca_line = self.ca.as_ref().map_or_default(|_| {
            let directory = system_dir.trim_end_matches(separator);
            format!("{}={directory}{separator}{}\n", self.variable("CACERT"), self.ca_file())
        });
        let lines = format!(
            "{}={}\n{ca_line}# Add the key of a pool, for accounts that enter none:\n# {}=\n",
            self.variable("URL"),
            self.urls.join(","),
            self.variable("LICENSE_KEY")
        );
        let mut files = vec![(format!("{}.conf", self.variable_prefix), &lines)];
        files.extend(self.ca.as_ref().map(|pem| (self.ca_file(), pem)));
        fs::create_dir_all(folder).with_context(|| format!("--out: {} cannot be created", folder.display()))?;
        for (name, text) in &files {
            write_new(&folder.join(name), text)?;
        }
        let names: Vec<_> = files.into_iter().map(|(name, _)| name).collect();
        Ok(format!(
            "Written to {}: {}.\nAs an administrator, copy that to {system_dir} on each computer.\n",
            folder.display(),
            names.join(" and ")
        ))
    }
}

//! What `usher setup --domain` adds: a public certificate, backups, and the first owner.

use std::io::{IsTerminal, stdin};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, ensure};
use backup::{Location, PublicKey};
use clap::Args;
use serde_json::json;
use usher_node::config::{ApiUrl, Config, Consent, LETS_ENCRYPT, PublicName};

use super::machine::Unfinished;
use super::plan::{Plan, Values};
use super::{handover, machine, wait};
use crate::cli::cluster::certificates;
use crate::cli::consequence::agrees;
use crate::cli::output::remark;
use crate::cli::{Failure, backup as backups, parse};
use crate::client::api::{self, ClusterView, Person};

pub(super) const AGAIN: &str = "next: correct this, and run the same command again";

/// The state of the first owner, for the final message.
pub(super) enum Owner {
    Missing,
    Invited { link: String },
    Present,
}

#[derive(Debug, Args)]
#[command(next_help_heading = "A public name")]
pub(super) struct Public {
    /// The name under which buyers reach the server; it must lead to this machine's port 443
    #[arg(long, value_name = "NAME", value_parser = PublicName::parse, conflicts_with_all = ["code", "code_file"])]
    pub(super) domain: Option<PublicName>,

    /// Accept the terms of the certificate authority; those of Let's Encrypt are at https://letsencrypt.org/repository/
    #[arg(long, requires = "domain")]
    accept_terms: bool,

    /// Create the first owner, and print the link with which they choose a password
    #[arg(long, value_name = "EMAIL", value_parser = email, requires = "domain")]
    owner: Option<String>,

    /// A directory or bucket for the hourly backups; a bucket's credentials are in /etc/usher/environment [default:
    /// /var/backups/usher]
    #[arg(long, value_name = "LOCATION", requires = "domain")]
    backups: Option<Location>,

    /// The directory of another ACME authority [default: Let's Encrypt]
    #[arg(long, value_name = "URL", value_parser = ApiUrl::parse, requires = "domain")]
    acme_directory: Option<ApiUrl>,

    /// The CA of that URL, in a place that the service can read, such as /etc/usher
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "acme_directory")]
    acme_ca_file: Option<PathBuf>,
}

fn email(text: &str) -> Result<String, &'static str> {
    usher_node::email::parse(text).ok_or("expected an e-mail address")
}

impl Public {
    /// The settings that the flags ask for, except the recovery key. `cluster` is the server's status, if it runs.
    pub(super) fn settings(&self, present: &Config, cluster: Option<&ClusterView>) -> Result<Values> {
        let Some(domain) = &self.domain else {
            return Ok(Values::new());
        };
        let directory = self.acme_directory.as_ref().unwrap_or(&present.acme.directory);
        let is_accepted =
            present.acme.accept_terms.get() == Some(&Consent::Yes) && *directory == present.acme.directory;
        if !is_accepted && !self.accept_terms {
            ask_for_consent(directory)?;
        }
        // Earlier public names are kept, because applications may use them. A name that never had a certificate is
        // dropped.
        let known = cluster.map_or_default(ClusterView::public_certificates);
        let is_unused = |name: &PublicName| {
            known
                .iter()
                .any(|it| it.name() == name.to_string() && !it.expires_at().exists())
        };
        let earlier = present
            .acme
            .names
            .all()
            .iter()
            .filter(|name| *name != domain && !is_unused(name));
        let names: Vec<_> = [domain].into_iter().chain(earlier).map(ToString::to_string).collect();
        let mut values = vec![
            ("api.advertise", format!("https://{domain}")),
            ("acme.names", names.join(", ")),
            ("acme.accept_terms", Consent::Yes.to_string()),
        ];
        if self.acme_directory.is_some() {
            let ca_file = self.acme_ca_file.as_ref().map(std::fs::canonicalize).transpose();
            let ca_file = ca_file.context("--acme-ca-file")?.unwrap_or_default();
            values.extend([
                ("acme.directory", directory.to_string()),
                ("acme.ca_file", ca_file.display().to_string()),
            ]);
        }
        if let Some(directory) = self.backups.as_ref().and_then(Location::local) {
            machine::check_backups(directory)
                .and_then(|()| machine::check_free(directory))
                .context("--backups")?;
        }
        let destination = self.backups.as_ref().or(present.backup.destination.get());
        let destination = destination.map_or_else(|| machine::BACKUPS.to_owned(), ToString::to_string);
        values.push(("backup.destination", destination));
        Ok(values.into_iter().map(|(key, value)| (key.to_owned(), value)).collect())
    }

    /// Adds the recovery key to the plan, and moves the private keys to the folder from which the operator collects
    /// them.
    pub(super) fn prepare(
        &self,
        plan: &mut Plan,
        present: &Config,
        restored_with: Option<PublicKey>,
        found_key: Option<&Path>,
    ) -> Result<()> {
        if self.domain.is_none() {
            return Ok(());
        }
        let key = restored_with.map_or_else(|| handover::recovery_key(present), Ok)?;
        plan.shared.insert("backup.recovery_key".to_owned(), key.to_string());
        found_key
            .map(|file| handover::collect_root_key(present, file))
            .transpose()?;
        if let Some(backups) = &self.backups {
            // The service is restarted, because a bucket's credentials may have been added since it started.
            Unfinished::RESTART.begin("")?;
            let earlier = present
                .backup
                .destination
                .get()
                .filter(|it| *it != backups && restored_with.is_none());
            if let Some(earlier) = earlier.filter(|_| Unfinished::MOVE_OF_BACKUPS.text().is_none())
                && machine::has_node()?
            {
                Unfinished::MOVE_OF_BACKUPS.begin(&earlier.to_string())?;
            }
            if let Some(directory) = backups.local().filter(|_| restored_with.is_some()) {
                machine::take_over_backups(directory);
            }
        }
        handover::release(present)
    }

    pub(super) async fn back_up(&self, config: &Config) -> Result<(), Failure> {
        let client = wait::client(config)?;
        backups::create::make(&client).await?;
        Unfinished::MOVE_OF_BACKUPS.end();
        let is_here = client.call(api::get_backups()).await?.on_same_machine() == Some(true);
        if let Some(backups) = self.backups.as_ref().filter(|_| is_here) {
            remark(&format!(
                "warning: {backups} is on a disk of this machine. If it should be a share, check that it is mounted."
            ));
        }
        Ok(())
    }

    /// Waits for the certificates. A failure is an error for the name of `--domain`, and a warning for other names.
    pub(super) async fn certify(&self, config: &Config) -> Result<(), Failure> {
        for (name, problem) in certificates::problems(&certificates::order(&wait::client(config)?).await?) {
            if self.domain.as_ref().is_some_and(|domain| domain.to_string() == name) {
                return Err(anyhow!("{problem}\nThe server runs.\n{AGAIN}").into());
            }
            remark(&format!("warning: {problem}"));
        }
        Ok(())
    }

    /// Invites the owner, unless they have signed in.
    pub(super) async fn owner(&self, config: &Config) -> Result<Owner, Failure> {
        let client = wait::client(config)?;
        let found = client.call(api::list_people().with("role", Some("owner"))).await?;
        let owners = found.items();
        let Some(email) = &self.owner else {
            return Ok(if owners.is_empty() {
                Owner::Missing
            } else {
                Owner::Present
            });
        };
        let is_it = |person: &&Person| person.email().eq_ignore_ascii_case(email);
        for other in owners.iter().filter(|it| !is_it(it) && !it.signed_in_at().exists()) {
            let other = other.email();
            remark(&format!(
                "warning: {other} is invited as an owner too. To undo that, run `sudo usher person remove {other}`."
            ));
        }
        let person = match owners.iter().find(is_it) {
            None => {
                let person = json!({"email": email, "name": email.split('@').next(), "role": "owner"});
                client.call(api::create_person(&person)).await?
            }
            Some(person) if !person.signed_in_at().exists() => client.call(api::invite_person(&person.id())).await?,
            Some(_) => return Ok(Owner::Present),
        };
        Ok(Owner::Invited { link: person.link() })
    }
}

/// Adds the other names that a restored server had, because applications may know them.
pub(super) fn add_earlier_names(plan: &mut Plan, cluster: &ClusterView) {
    let names = plan.shared.entry("acme.names".to_owned()).or_default();
    for name in cluster.other_public_names() {
        remark(&format!(
            "The lost server also had the name {name}. Point it at this machine, or remove it from acme.names."
        ));
        names.extend([", ", &name]);
    }
}

fn ask_for_consent(directory: &ApiUrl) -> Result<()> {
    let terms = match directory.as_str() {
        LETS_ENCRYPT => "the terms of Let's Encrypt, https://letsencrypt.org/repository/".to_owned(),
        _ => format!("the terms of the authority at {}", directory.host()),
    };
    let is_accepted = stdin().is_terminal() && agrees(&format!("Do you accept {terms}?"))?;
    ensure!(
        is_accepted,
        "--accept-terms: a certificate is ordered only if you accept {terms}; nothing was changed"
    );
    Ok(())
}

/// Makes links and product files use the new public URL. In a cluster of several nodes, each keeps its own address, so
/// that no node must restart again.
pub(super) async fn set_public_address(config: &Config, url: &str) -> Result<(), Failure> {
    let change = json!({"return_url": url});
    wait::client(config)?
        .call(api::change_billing_settings(&change))
        .await?;
    Ok(())
}

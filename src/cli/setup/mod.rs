//! `usher setup`: writes the settings of a machine with one of the packages, and starts its service.
//!
//! `plan` has the settings that all machines share, and `settings` writes them into one machine's configuration file.
//! Every step can be repeated.

mod domain;
mod handover;
mod machine;
mod peers;
mod plan;
mod restore;
mod settings;
mod wait;

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, ensure};
use clap::Args;
use serde_json::json;
use trust::RootKeyFile;
use usher_node::config::{Config, DEFAULT_FILE, host_name};
use usher_node::{installation, vendor_root};

use super::output::{Output, remark};
use super::secret::{Secret, as_given};
use super::{Answered, parse};
use domain::AGAIN;
pub(super) use machine::variables;
use machine::{ROOT_FILE, Unfinished};
use plan::{ALONE, Plan};

/// The folder for the files of a cluster without a public name, in the current directory.
const FOLDER: &str = "vendor-root";

/// Set up a single server or a cluster, on machines with one of the packages
///
/// With --domain, it makes a server with a public certificate and hourly backups. With --peers, run it on the machine whose
/// name sorts first, or on the single server that is to grow. It then prints a code for the other machines, and waits for
/// them. It writes /etc/usher/usher.toml and starts the service. It can be interrupted and repeated.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples, as root:
  usher setup --domain license.example.com --accept-terms --owner you@example.com
  usher setup --domain license.example.com --backups s3://example/usher
  usher setup --peers usher-1.example,usher-2.example,usher-3.example
  usher setup                on the other two machines; it asks for the code")]
pub(super) struct Setup {
    /// The host names of all three machines, or of the only one
    #[arg(long, value_name = "HOST,…", value_delimiter = ',')]
    peers: Vec<String>,

    /// The code that the first machine printed; sudo logs this flag [default: ask for it] [env: USHER_SETUP_CODE]
    #[arg(long, conflicts_with_all = ["peers", "code_file"])]
    code: Option<String>,

    /// A file that contains the code
    #[arg(long, value_name = "FILE", value_parser = parse::path(), conflicts_with = "peers")]
    code_file: Option<PathBuf>,

    /// Which of the peers this machine is [default: its host name]
    #[arg(long, value_name = "HOST")]
    name: Option<String>,

    /// The vendor's private root key file [default: create one in ./vendor-root]
    #[arg(long, value_name = "FILE", value_parser = parse::path(), conflicts_with_all = ["code", "code_file"])]
    root_key: Option<PathBuf>,

    /// For a customer's site: the vendor's public root file; the cluster then needs a grant
    #[arg(long, value_name = "FILE", value_parser = parse::path(), requires = "peers")]
    #[arg(conflicts_with_all = ["root_key", "code", "code_file"])]
    root: Option<PathBuf>,

    #[command(flatten)]
    public: domain::Public,

    #[command(flatten)]
    from_backup: restore::FromBackup,
}

impl Setup {
    pub(super) async fn run(self, output: Output) -> Answered {
        let name = self.name.clone().unwrap_or_else(host_name);
        if !self.peers.is_empty() || self.public.domain.is_some() {
            return Box::pin(self.first(&name, output)).await;
        }
        let code = Secret {
            flag: "--code",
            variable: "USHER_SETUP_CODE",
            given: self.code.as_deref(),
            file: self.code_file.as_deref(),
            reader: as_given,
        };
        let plan = Plan::from_code(&code.read()?.map_or_else(ask_for_code, Ok)?).context("--code")?;
        let host = plan::own_host(&plan.hosts, &name)?;
        machine::check()?;
        // The peers may change here, because the machine that printed the code has already checked their names.
        check_same_cluster(&plan, true)?;
        start(&plan, host, host)?;
        Ok(output.answer(&json!({"name": host, "config_file": DEFAULT_FILE}), |_| {
            format!("{host} has started, and joins automatically. `usher health --ready` shows its state.\n")
        })?)
    }

    async fn first(self, name: &str, output: Output) -> Answered {
        let given = (!self.peers.is_empty()).then(|| plan::hosts(&self.peers));
        let given = given.transpose().context("--peers")?;
        given.as_ref().map(|hosts| plan::own_host(hosts, name)).transpose()?;
        machine::check()?;
        let present = machine::config()?;
        let (hosts, host) = peers::hosts(given, name, &present)?;
        let cluster = wait::cluster(&present).await.ok();
        let mut shared = plan::shared(&present);
        shared.extend(self.public.settings(&present, cluster.as_ref())?);
        let name = if host == ALONE { name } else { &host };
        let url = shared.get("api.advertise").map_or("", String::as_str);
        let restored_with = self.from_backup.run(&present, name, url)?;
        let (root, key_file) = match restored_with {
            Some(_) => (None, PathBuf::new()),
            None => self.root_key(&present)?,
        };
        let mut plan = Plan {
            hosts,
            secret: machine::secret()?,
            root: public_root(root.as_ref(), self.root.as_deref())?,
            shared,
        };
        let found_key = (root.is_some() && self.root_key.is_none()).then_some(&*key_file);
        // The key that was found may be the wrong one: on a rebuilt machine, setup creates a key before it learns that
        // the peers already have a cluster.
        if let Some(file) = found_key.filter(|_| machine::is_set_up()) {
            check_found_key(&plan, file)?;
        }
        check_same_cluster(&plan, peers::may_change(&plan, &present, cluster.as_ref())?)?;
        self.public.prepare(&mut plan, &present, restored_with, found_key)?;
        found_key.map(installation::record_root_key).transpose()?;
        // A running server keeps its address in links and product files until the new address works.
        let is_new = |url: &String| cluster.is_some() && *url != present.api_url().as_str();
        let address = plan.shared.get("api.advertise").cloned().filter(is_new);
        plan.shared.retain(|key, _| address.is_none() || key != "api.advertise");
        let config = start(&plan, &host, name)?;
        peers::show_code(&plan, cluster.is_some(), &host)?;
        let keys = wait::wait(&config, root.as_ref(), self.root.is_some()).await?;
        if config.acme.names.all().is_empty() {
            return Ok(handover::print(
                &config,
                &keys,
                root.map(|_| key_file).as_deref(),
                output,
            )?);
        }
        let apply = async |plan: &Plan| wait::wait(&start(plan, &host, name)?, None, self.root.is_some()).await;
        if let Err(why) = self.public.back_up(&config).await {
            let Some(earlier) = Unfinished::MOVE_OF_BACKUPS.text() else {
                return Err(anyhow!("{why}\n{AGAIN}").into());
            };
            plan.shared.insert("backup.destination".to_owned(), earlier.clone());
            apply(&plan).await?;
            Unfinished::MOVE_OF_BACKUPS.end();
            return Err(anyhow!("{why}\nBackups still go to {earlier}.\n{AGAIN}").into());
        }
        self.public.certify(&config).await?;
        match address {
            Some(url) if plan.hosts.len() > 1 => domain::set_public_address(&config, &url).await?,
            address => plan.shared.extend(address.map(|url| ("api.advertise".to_owned(), url))),
        }
        if restored_with.is_some() {
            domain::add_earlier_names(&mut plan, &wait::cluster(&config).await?);
        }
        apply(&plan).await?;
        wait::until_backup_is_seen(&config).await;
        let owner = self.public.owner(&config).await?;
        Ok(handover::print_public(&machine::config()?, &keys, owner, output)?)
    }

    /// The private root key, if this machine has it, and the path of its file. The first run creates the key.
    fn root_key(&self, present: &Config) -> Result<(Option<RootKeyFile>, PathBuf)> {
        let folders = [PathBuf::from(FOLDER), handover::folder(present)];
        let mut found = folders
            .iter()
            .map(|it| it.join(vendor_root::PRIVATE))
            .filter(|it| it.exists());
        let folder = &folders[usize::from(self.public.domain.is_some())];
        let new_file = folder.join(vendor_root::PRIVATE);
        Ok(match self.root_key.clone().or_else(|| found.next_back()) {
            _ if self.root.is_some() => (None, new_file),
            Some(file) => (Some(vendor_root::read_key(&file).context("--root-key")?), file),
            None if machine::is_set_up() => (None, new_file),
            None => (Some(vendor_root::create(folder)?.0), new_file),
        })
    }
}

fn ask_for_code() -> std::io::Result<zeroize::Zeroizing<String>> {
    remark(
        "Paste the code that `usher setup --peers` printed on the first machine. For a single server, use --domain instead:",
    );
    pasted::read_line(std::io::stdin().lock())
}

/// The public root keys, separated by commas: that of `root`, or else those in the file of `--root`, or else those of
/// an earlier run.
fn public_root(root: Option<&RootKeyFile>, file: Option<&Path>) -> Result<String> {
    if let Some(root) = root {
        return Ok(root.key().public().to_string());
    }
    let roots = vendor_root::read_public(file.unwrap_or(Path::new(ROOT_FILE)))?;
    Ok(roots.keys().map(ToString::to_string).collect::<Vec<_>>().join(","))
}

/// Whether this machine already trusts one of the plan's root keys, from an earlier run or from its cluster.
fn has_root_of(plan: &Plan) -> Result<bool> {
    let node = usher_node::keys::KeyFile::load(&machine::config()?.data_dir());
    let written = vendor_root::read_public(Path::new(ROOT_FILE))?;
    let known = node.iter().fold(written, |known, file| known.with(&file.roots));
    Ok(plan.roots()?.keys().any(|key| known.get(key.kid()).is_some()))
}

fn check_found_key(plan: &Plan, key_file: &Path) -> Result<()> {
    ensure!(
        has_root_of(plan)?,
        "{} is not the root that this machine is set up with; nothing was changed\nnext: move its folder away, or run this \
         command in another directory",
        key_file.display()
    );
    Ok(())
}

/// Refuses the plan of another cluster on a machine that is set up.
fn check_same_cluster(plan: &Plan, may_change_peers: bool) -> Result<()> {
    if !machine::is_set_up() {
        return Ok(());
    }
    let config = machine::config()?;
    let peers = config.bootstrap.peers.to_string();
    ensure!(
        (may_change_peers || peers == plan.peers()) && machine::secret()? == plan.secret && has_root_of(plan)?,
        "this machine is set up with other peers, another secret or another root; nothing was changed. Its peers are \
         {peers}\nnext: check the names or the code. The peers change only while the service runs. If you want to \
         discard this node and begin again, run `systemctl stop usher`, and move {DEFAULT_FILE} and the contents of {} \
         away",
        config.data_dir().display()
    );
    Ok(())
}

/// Writes the settings, and starts the service with them.
fn start(plan: &Plan, host: &str, name: &str) -> Result<Config> {
    if !machine::is_set_up() {
        machine::write_secret(&plan.secret)?;
        machine::publish(Path::new(ROOT_FILE), &plan.roots()?.to_json())?;
    }
    let destination = plan.shared.get("backup.destination").map(Path::new);
    let directory = destination.filter(|it| machine::check_backups(it).is_ok());
    directory.map(machine::allow_backups).transpose().context("--backups")?;
    if plan.shared.contains_key("acme.names") {
        machine::allow_public_port()?;
    }
    settings::write(plan, host, name)?;
    machine::start()?;
    machine::config()
}

//! `usher setup`: writes the `[bootstrap]` settings of a machine with the Debian package, and starts its service.

mod plan;

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use clap::Args;
use licensing::id::encode_base32;
use raft::seams::{Clock, Entropy, SystemClock, SystemEntropy};
use serde_json::json;
use trust::{RootKeyFile, UnixSeconds};
use usher_node::config::{Config, DEFAULT_FILE, host_name};
use usher_node::keys::{KeyFile, Keys};
use usher_node::{founding, private_files, vendor_root};

use super::node::Settings;
use super::output::{Cell, Output, remark};
use super::secret::{Secret, as_given};
use super::{Answered, health, init, own_node, parse};
use crate::client::{Call, Client};
use plan::Plan;

const CREDENTIALS: &str = "/etc/usher/credentials";
const SECRET_FILE: &str = "/etc/usher/credentials/bootstrap-secret";
const ROOT_FILE: &str = "/etc/usher/vendor-root.json";

/// The folder for the files that the operator takes away.
const FOLDER: &str = "vendor-root";

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Set up a cluster on machines with the Debian package
///
/// Run it with --peers on the machine whose name sorts first. It writes /etc/usher/usher.toml, starts the service, prints
/// a code for the other machines, and waits for them. It can be interrupted and repeated.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples, as root:
  usher setup --peers usher-1.example,usher-2.example,usher-3.example
  usher setup                on the other two machines; it asks for the code")]
pub(super) struct Setup {
    /// The host names of all three machines, or of the only one
    #[arg(long, value_name = "HOST,…", value_delimiter = ',', group = "cluster")]
    peers: Vec<String>,

    /// The code that the first machine printed; sudo logs this flag [default: ask for it] [env: USHER_SETUP_CODE]
    #[arg(long, group = "cluster")]
    code: Option<String>,

    /// A file that contains the code
    #[arg(long, value_name = "FILE", value_parser = parse::path(), group = "cluster")]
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
}

impl Setup {
    pub(super) async fn run(self, output: Output) -> Answered {
        let name = self.name.clone().unwrap_or_else(host_name);
        if !self.peers.is_empty() {
            return Ok(self.first(&name, output).await?);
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
        check_machine()?;
        start(&plan, host)?;
        Ok(output.answer(&json!({"name": host, "config_file": DEFAULT_FILE}), |_| {
            format!("{host} has started, and joins automatically. `usher health --ready` shows its state.\n")
        })?)
    }

    async fn first(self, name: &str, output: Output) -> Result<()> {
        let hosts = plan::hosts(&self.peers).context("--peers")?;
        let host = plan::own_host(&hosts, name)?.to_owned();
        check_machine()?;
        let is_repeated = Path::new(DEFAULT_FILE).exists();
        ensure!(
            is_repeated || host == hosts[0],
            "--peers: run this command on {}, whose name sorts first",
            hosts[0]
        );
        let key_file = self
            .root_key
            .clone()
            .unwrap_or_else(|| Path::new(FOLDER).join(vendor_root::PRIVATE));
        let root = if self.root.is_some() {
            None
        } else if self.root_key.is_some() || key_file.exists() {
            Some(vendor_root::read_key(&key_file).context("--root-key")?)
        } else if is_repeated {
            None
        } else {
            Some(vendor_root::create(Path::new(FOLDER))?.0)
        };
        let plan = Plan {
            hosts,
            secret: secret()?,
            root: public_root(root.as_ref(), self.root.as_deref())?,
        };
        // A run on a rebuilt machine creates a key before it learns that the peers have a cluster.
        let is_found_key = is_repeated && root.is_some() && self.root_key.is_none();
        ensure!(
            !is_found_key || has_root_of(&plan)?,
            "{} is not the root that this machine is set up with; nothing was changed\nnext: move ./{FOLDER} away, or \
             run this command in another directory",
            key_file.display()
        );
        let config = start(&plan, &host)?;
        if plan.hosts.len() > 1 {
            remark(&format!(
                "On each of the other machines, run `sudo usher setup` and paste this code. Anyone who has it can join.\n\n  {}\n",
                plan.code()?
            ));
        }
        let keys = wait(&config, root.as_ref(), self.root.is_some()).await?;
        hand_over(&config, &keys, root.map(|_| key_file).as_deref(), output)
    }
}

fn ask_for_code() -> std::io::Result<zeroize::Zeroizing<String>> {
    remark("Paste the code that `usher setup --peers` printed on the first machine:");
    pasted::read_line(std::io::stdin().lock())
}

fn systemctl(arguments: &[&str]) -> Result<()> {
    let ended = Command::new("systemctl").args(arguments).output()?;
    ensure!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr).trim()
    );
    Ok(())
}

/// Checks the machine before anything is written.
fn check_machine() -> Result<()> {
    ensure!(rustix::process::geteuid().is_root(), "run this command with sudo");
    systemctl(&["cat", "usher.service"]).context(
        "this command needs systemd and the Debian package; elsewhere, use the [bootstrap] settings that `usher config init` describes",
    )?;
    let has_other_node =
        Path::new(DEFAULT_FILE).exists() || Keys::path(&Settings::default().resolve()?.config.data_dir()).exists();
    ensure!(
        !has_other_node || Path::new(SECRET_FILE).exists(),
        "this machine already has {DEFAULT_FILE} or the data of a node; move them away, or start that node with `systemctl enable --now usher`"
    );
    Ok(())
}

/// The secret of an earlier run, or a new one.
fn secret() -> Result<String> {
    if Path::new(SECRET_FILE).exists() {
        return Ok(pasted::trimmed(&pasted::read_file(Path::new(SECRET_FILE))?).to_owned());
    }
    let mut bytes = [0; 25];
    SystemEntropy.fill(&mut bytes);
    Ok(encode_base32(&bytes))
}

/// The public half of the root key, the key in the file of `--root`, or that of an earlier run.
fn public_root(root: Option<&RootKeyFile>, file: Option<&Path>) -> Result<String> {
    if let Some(root) = root {
        return Ok(root.key().public().to_string());
    }
    let roots = vendor_root::read_public(file.unwrap_or(Path::new(ROOT_FILE)))?;
    let roots: serde_json::Value = serde_json::from_str(&roots.to_json())?;
    ensure!(
        roots["keys"][1].is_null(),
        "--root: the file has several keys; keep only the one that certifies your grant"
    );
    Ok(roots["keys"][0]["x"].as_str().context(ROOT_FILE)?.to_owned())
}

/// Whether an earlier run has written the plan's root.
fn has_root_of(plan: &Plan) -> Result<bool> {
    Ok(vendor_root::read_public(Path::new(ROOT_FILE))?.to_json() == plan.roots()?.to_json())
}

/// Writes a file that every user can read, whatever the umask is.
fn publish(path: &Path, text: &str) -> Result<()> {
    private_files::write(path, text.as_bytes())
        .and_then(|()| fs::set_permissions(path, fs::Permissions::from_mode(0o644)))
        .with_context(|| format!("{} cannot be written", path.display()))
}

/// Writes the settings, unless an earlier run has, and starts the service.
fn start(plan: &Plan, host: &str) -> Result<Config> {
    let roots = plan.roots()?.to_json();
    if !Path::new(DEFAULT_FILE).exists() {
        private_files::make_directory(Path::new(CREDENTIALS))?;
        private_files::write(Path::new(SECRET_FILE), plan.secret.as_bytes()).context(SECRET_FILE)?;
        publish(Path::new(ROOT_FILE), &roots)?;
        publish(Path::new(DEFAULT_FILE), &plan.config(host))?;
    }
    let config = Settings::default().resolve()?.config;
    let peers = config.bootstrap.peers.to_string();
    ensure!(
        peers == plan.peers() && secret()? == plan.secret && has_root_of(plan)?,
        "this machine is set up with other peers, another secret or another root; nothing was changed. Its peers are \
         {peers}\nnext: check the names or the code. Only to give up this node and begin again, run `systemctl stop \
         usher`, and move {DEFAULT_FILE} and the contents of {} away",
        config.data_dir().display()
    );
    systemctl(&["enable", "--now", "usher.service"]).context("the service did not start; see `journalctl -u usher`")?;
    Ok(config)
}

/// Certifies the cluster unless it is a site, and waits until all its nodes vote. The server never gets the root key.
async fn wait(config: &Config, root: Option<&RootKeyFile>, is_site: bool) -> Result<KeyFile> {
    let (data, mut shown) = (config.data_dir(), String::new());
    loop {
        let state = match KeyFile::load(&data) {
            Ok(keys) if keys.chain.is_empty() && !is_site => {
                let root = root
                    .context("--root-key: the cluster is not certified yet; name the vendor's private root key file, or use --root for a site")?;
                let now = UnixSeconds::new(SystemClock.unix_ms() / 1_000);
                Keys::install(&data, vec![founding::certify(root, &keys, now)?], now)?;
                continue;
            }
            Ok(keys) if is_complete(config, is_site).await.unwrap_or(false) => return Ok(keys),
            Ok(_) => "waiting until all nodes vote; see `usher status`".to_owned(),
            Err(_) => health::ask(config, "readyz").await.map_or_else(
                |_| "waiting for the service; see `journalctl -u usher`".to_owned(),
                |(_, why)| why.trim().trim_start_matches("formed: ").to_owned(),
            ),
        };
        ensure!(
            !state.contains("another bootstrap secret"),
            "{state}\nnext: to join an existing cluster, run `systemctl stop usher`, delete {DEFAULT_FILE}, and run `usher setup` \
             with the code that `usher setup --peers` prints on one of its nodes. If this command created ./{FOLDER}, \
             move that folder away too: it is not the root of that cluster"
        );
        if state != shown {
            remark(&state);
            shown = state;
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

async fn is_complete(config: &Config, is_site: bool) -> Result<bool, super::Failure> {
    let cluster = Client::new(own_node::target(config)?)?
        .call(Call::get("/cluster").once())
        .await?;
    Ok(
        cluster["tolerance"] == config.bootstrap.expect.get() / 2
            && (is_site || health::ask(config, "readyz").await?.0),
    )
}

/// Writes and names the files that applications need.
fn hand_over(config: &Config, keys: &KeyFile, key_file: Option<&Path>, output: Output) -> Result<()> {
    let root_file = vendor_root::write(Path::new(FOLDER), &keys.roots, None)?.public;
    let ca_file = Path::new(FOLDER).join(init::CA_FILE);
    publish(
        &ca_file,
        &usher_node::pem::certificate(&keys.identity.authority.certificate),
    )?;
    fs::set_permissions(FOLDER, fs::Permissions::from_mode(0o755))?;
    let (cluster, url) = (keys.identity.cluster.to_string(), config.api_url().to_string());
    let answer = json!({"cluster": cluster, "api_url": url, "root_file": root_file, "ca_file": ca_file, "root_key_file": key_file});
    let file = |path: Option<&Path>, what: &str| {
        Cell::new(
            path.map(|path| format!("{}  ({what})", path.display()))
                .unwrap_or_default(),
        )
    };
    let next = if keys.chain.is_empty() {
        "The cluster runs. Unless it has a grant, request one:\n\n  sudo usher grant request --out site.request\n\n"
    } else {
        "The cluster is ready. "
    };
    Ok(output.answer(&answer, |page| {
        page.details(&[
            ("cluster", Cell::new(cluster)),
            ("console", Cell::new(url)),
            (
                "root file",
                file(Some(&root_file), "public: ship it with your applications"),
            ),
            ("CA file", file(Some(&ca_file), "public: for callers of the API")),
            ("root key", file(key_file, "private: move it offline")),
        ]) + "\n"
            + next
            + "To sign in to the console:\n\n  sudo usher person create you@example.com 'Your Name' --role owner\n"
    })?)
}

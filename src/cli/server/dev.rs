//! `usher server --dev`: a development server that can be used immediately.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, bail};
use ledger::time::At;
use raft::platform::{Clock, Entropy, Platform, SystemClock, SystemEntropy};
use serde::{Deserialize, Serialize};
use serde_json::json;
use storage::{Directory, MemoryDisk};
use trust::{RootKeyFile, UnixSeconds};
use usher::server::{Migration, ServerConfig};
use usher_node::config::{Address, Config, FileSource, Flag, Sources};
use usher_node::founding::{self, Founding};
use usher_node::keys::Keys;
use usher_node::{private_files, telemetry, vendor_root};

use super::lost_data::{explain_damage, gone};
use super::{Running, Signals, serve, stop};
use crate::cli::Answered;
use crate::cli::failure::Failure;
use crate::cli::node::Settings;
use crate::cli::output::{Cell, Output, Page, Style, remark};
use crate::client::{Client, Target};
use crate::demo::sample;

/// The file in the data directory that stores the development server's secrets.
const REMEMBERED: &str = "dev.json";

/// The file in the data directory with the development server's root key. No other server trusts that key.
const ROOT_KEY: &str = "dev-root.key.json";

/// The secrets that a development server prints. They are valid only on this server.
#[derive(Debug, Serialize, Deserialize)]
struct DevSecrets {
    admin_token: String,
    license_key: String,
}

/// The directories of the development server.
struct Place {
    data: Option<PathBuf>,
    /// Contains the root file and the product file. Removed at the end, unless it is the data directory.
    files: PathBuf,
}

pub(super) async fn run(settings: &Settings, seats: u32, output: Output) -> Answered {
    let config = resolve(settings)?;
    remark_on_variables();
    telemetry::start(config.log.level, config.log.format)?;
    let signals = Signals::catch()?;
    let place = Place::find(settings.data.as_deref())?;
    let served = run_in(&place, &config, seats, signals, output).await;
    place.leave();
    served
}

async fn run_in(place: &Place, config: &Config, seats: u32, mut signals: Signals, output: Output) -> Answered {
    let remembered = place.remembered()?;
    let (keys, root, root_file) = place.keys(remembered.is_some(), config)?;
    let mut migration = Migration::NotNeeded;
    let surroundings = match &place.data {
        Some(data) => {
            migration = Migration::of(data).await?;
            migration.check_peers(false)?;
            let disk = Directory::open(data)?;
            migration.copy_data(&disk)?;
            if remembered.is_some() {
                check_whole(&disk, data)?;
            }
            Platform::system(Arc::new(disk))
        }
        None => Platform::system(Arc::new(MemoryDisk::new()?)),
    };
    let mut server_config = ServerConfig::of(config);
    // The peer port uses any free port, and no other node needs to know it.
    server_config.advertise = None;
    // Only peers would read the end of the certificate.
    let node = (&keys.identity, At::default());
    let migrated = migration.run(&server_config, node, &surroundings, signals.stop.wait());
    if !Box::pin(migrated).await? {
        return Ok(());
    }
    let advice = "Choose another --data to start with an empty server";
    let mut server = Running::start(server_config, &keys, surroundings)
        .await
        .map_err(|error| explain_damage(error, &place.files, advice))?;
    if let Some(root) = root {
        server.signer().keep_root(root.into_key());
    }
    let url = format!("http://{}", server.api_address());
    let secrets = if let Some(secrets) = remembered {
        secrets
    } else {
        let token = founding::found(server.node(), &founding_of(&server, &url), &keys, &SystemEntropy).await?;
        let client = Client::new(Target::with_token(vec![url.clone()], &token))?;
        let license_key = sample::create(&client, seats).await?;
        let secrets = DevSecrets {
            admin_token: token.to_string(),
            license_key,
        };
        place.remember(&secrets)?;
        secrets
    };
    let product_file = place.write_product_file(&url, &root_file)?;
    let ops = server.ops_address().map(|address| format!("http://{address}"));
    let answer = json!({
        "url": url,
        "ops_url": ops,
        "admin_token": secrets.admin_token,
        "license_key": secrets.license_key,
        "product_file": product_file,
        "root_file": root_file,
        "data_dir": place.data,
        "pid": std::process::id(),
    });
    output.answer(&answer, |page| {
        welcome(*page, &url, &secrets, &product_file, &root_file, place.data.as_deref())
    })?;
    serve(&mut server, &mut signals, place.data.as_deref(), None).await?;
    stop(server, signals).await
}

/// Fails if the data directory has lost its ledger. The server would otherwise start, but reject its own license key.
fn check_whole(disk: &Directory, data: &Path) -> anyhow::Result<()> {
    if let Some(gone) = gone(disk)? {
        bail!(
            "--data: {gone} is missing from {}, and with it the licenses and sessions; restore it, or choose another \
             directory to start with an empty server",
            data.display()
        );
    }
    Ok(())
}

/// The settings of a development server: its defaults, overridden by the file of --config and by flags. The default
/// file and the environment are ignored, so that it behaves the same everywhere.
fn resolve(settings: &Settings) -> Result<Config, Failure> {
    let flag = |key: &str, value: &str| Flag {
        flag: "--dev".into(),
        key: key.into(),
        value: value.into(),
    };
    let mut flags = vec![
        flag("node.name", "dev"),
        flag("api.listen", "127.0.0.1:4600"),
        flag("api.tls", "off"),
        flag("peer.listen", "127.0.0.1:0"),
        flag("ops.listen", "127.0.0.1:4602"),
        flag("log.level", "warn"),
    ];
    flags.extend(settings.flags());
    let file = settings.config.clone().map_or(FileSource::None, FileSource::Named);
    for Flag { flag, key, value } in &flags {
        let open = Address::parse(value).is_ok_and(|address| !address.is_loopback());
        if open && key.ends_with(".listen") {
            let why = "a development server gives its secrets to anyone who asks";
            return Err(Failure::Usage(format!(
                "{flag}: {value} can be reached from other machines, but {why}"
            )));
        }
    }
    Ok(Sources {
        file,
        environment: Vec::new(),
        flags,
    }
    .resolve()?
    .config)
}

/// Warns of each setting in the environment, such as `USHER_STRIPE__API_URL`, because `--dev` ignores them.
fn remark_on_variables() {
    for name in std::env::vars_os().filter_map(|(name, _)| name.into_string().ok()) {
        if let Some((section, key)) = name.strip_prefix("USHER_").and_then(|rest| rest.split_once("__")) {
            let setting = format!("{section}.{key}").to_ascii_lowercase();
            remark(&format!("warning: --dev ignores {name}; use --set {setting}=VALUE."));
        }
    }
}

fn founding_of(server: &Running, url: &str) -> Founding {
    Founding {
        name: "dev".to_owned(),
        peer_address: server.node().peer_address().to_string(),
        api_url: url.to_owned(),
        root_key: None,
    }
}

impl Place {
    fn find(data: Option<&Path>) -> anyhow::Result<Self> {
        if let Some(data) = data {
            let own = data.join(REMEMBERED).exists();
            if Keys::path(data).exists() && !own {
                bail!(
                    "--data: {} contains a node that was not created by --dev, or not completely; choose another directory",
                    data.display()
                );
            }
            private_files::make_directory(data)?;
            return Ok(Self {
                data: Some(data.to_owned()),
                files: data.to_owned(),
            });
        }
        let name = format!("usher-dev-{:016x}", SystemEntropy.next_u64());
        let files = std::env::temp_dir().join(name);
        private_files::make_directory(&files)?;
        Ok(Self { data: None, files })
    }

    fn remembered(&self) -> anyhow::Result<Option<DevSecrets>> {
        let path = self.files.join(REMEMBERED);
        if !path.exists() {
            return Ok(None);
        }
        let text = std::fs::read(&path).with_context(|| format!("{} cannot be read", path.display()))?;
        let wrong = || {
            format!(
                "{} was not written by a development server; choose another directory",
                path.display()
            )
        };
        serde_json::from_slice(&text).map(Some).with_context(wrong)
    }

    fn remember(&self, secrets: &DevSecrets) -> anyhow::Result<()> {
        if self.data.is_some() {
            let path = self.files.join(REMEMBERED);
            let written = private_files::write(&path, &serde_json::to_vec_pretty(secrets)?);
            written.with_context(|| format!("{} cannot be written", path.display()))?;
        }
        Ok(())
    }

    /// The node's keys, new or stored, the root key for endless permits, and the root file for applications.
    fn keys(&self, remembered: bool, config: &Config) -> anyhow::Result<(Keys, Option<RootKeyFile>, PathBuf)> {
        if let (true, Some(data)) = (remembered, &self.data) {
            // Earlier releases did not keep the root key.
            let root = vendor_root::read_key(&data.join(ROOT_KEY)).ok();
            return Ok((Keys::load(data)?, root, data.join(vendor_root::PUBLIC)));
        }
        let founding = Founding {
            name: config.node_name(),
            peer_address: String::new(),
            api_url: String::new(),
            root_key: None,
        };
        let now = UnixSeconds::new(SystemClock.unix_ms() / 1_000);
        let (keys, root) = founding::make_keys(&founding, &SystemEntropy, now)?;
        let root_file = vendor_root::write(&self.files, &keys.secrets.roots, None)?.public;
        if let Some(data) = &self.data {
            keys.save(data)?;
            if let Some(root) = &root {
                private_files::write(&data.join(ROOT_KEY), root.to_json().as_bytes())?;
            }
        }
        Ok((keys, root, root_file))
    }

    /// Writes the sample product's file. It is written at each start, because the server's address may change.
    fn write_product_file(&self, url: &str, root_file: &Path) -> anyhow::Result<PathBuf> {
        let root = std::fs::read(root_file).with_context(|| format!("{} cannot be read", root_file.display()))?;
        let file = json!({
            "product": sample::PRODUCT,
            "urls": [url],
            "variable_prefix": sample::KEY_PREFIX,
            "root": serde_json::from_slice::<serde_json::Value>(&root)?,
        });
        let path = self.files.join(format!("{}.usher.json", sample::PRODUCT));
        std::fs::write(&path, format!("{file:#}\n"))
            .with_context(|| format!("{} cannot be written", path.display()))?;
        Ok(path)
    }

    /// Removes the temporary files.
    fn leave(&self) {
        if self.data.is_none()
            && let Err(error) = std::fs::remove_dir_all(&self.files)
        {
            tracing::warn!(%error, directory = %self.files.display(), "cannot remove temporary files");
        }
    }
}

fn welcome(
    page: Page,
    url: &str,
    secrets: &DevSecrets,
    product_file: &Path,
    root_file: &Path,
    data: Option<&Path>,
) -> String {
    let DevSecrets {
        admin_token,
        license_key,
    } = secrets;
    let (product, root) = (product_file.display(), root_file.display());
    let kept = data.map_or_else(
        || "All data is in memory and is lost when the server stops.".to_owned(),
        |data| format!("All data is stored in {}.", data.display()),
    );
    let facts = page.details(&[
        ("URL", Cell::new(url)),
        ("admin token", Cell::new(admin_token)),
        ("license key", Cell::new(license_key)),
        ("product file", Cell::new(product.to_string())),
        ("root file", Cell::new(root.to_string())),
    ]);
    let head = page.paint(Style::Good, "usher is ready.");
    format!(
        r#"{head} This is a development server: plain HTTP, this machine only.
{kept}

{facts}
Acquire a seat with curl:

  curl -s {url}/api/v1/licenses/acquire -H 'content-type: application/json' \
    -d '{{"license_key": "{license_key}", "hardware_id": "my-laptop"}}'

In a Python program:

  import usher_client

  PRODUCT_FILE = open("{product}").read()  # A program that you ship contains the text.
  with usher_client.seat("{license_key}", product_file=PRODUCT_FILE) as seat:
      print(seat.entitlements)

With this command line:

  export USHER_URL={url}
  export USHER_TOKEN={admin_token}
  export USHER_LICENSE_KEY={license_key}
  export USHER_ROOT={root}
  usher status
  usher session list

`usher run`, `usher verify` and `python -m usher_client doctor` use these variables too.

Press Ctrl-C to stop the server.
"#
    )
}

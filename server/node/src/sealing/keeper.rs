//! Unseals a server's keys, and keeps the key file sealed with the current seal key.

use std::convert::Infallible;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use raft::Cluster;
use serde::{Deserialize, Serialize};
use tokio::sync::{Mutex, Notify, watch};
use tokio::time::{sleep, timeout};

use super::envelope::DataKey;
use super::problem::SealProblem;
use super::seal_key::SealKey;
use super::sealer::{Passphrase, Sealer};
use crate::config::{ApiUrl, Config};
use crate::keys::{KeyFile, Keys, TOKEN_FILE};

/// How often the seal key is checked for changes, or retried after a failure.
const LOOK_EVERY: Duration = Duration::from_secs(1);

/// How often a KMS key is checked. The interval is longer, because KMS calls are billed.
const ASK_KMS_EVERY: Duration = Duration::from_secs(600);
const ASK_KMS_AGAIN_AFTER: Duration = Duration::from_secs(5);

/// Manages the sealing of one server's key file.
pub struct Keeper {
    pub data: PathBuf,
    /// Locked during each use of the seal key, so that changes happen one at a time.
    sealer: Mutex<Sealer>,
    configured: Option<SealKey>,
    /// The node's keys and cluster, once the node is unsealed.
    running: watch::Sender<Option<(Keys, Cluster)>>,
    problem: watch::Sender<Option<String>>,
    got_passphrase: Notify,
}

/// The state of a node's sealing.
#[derive(Debug, Serialize, Deserialize)]
pub struct SealStatus {
    /// The seal key that opens the key file.
    pub seal_key: SealKey,
    /// For a file or a credential: the start of the SHA-256 hash of the line that opens the key file.
    pub fingerprint: Option<String>,
    /// Whether a server has the keys in memory.
    pub unsealed: bool,
    /// Why the node is sealed, or why its file is not sealed as configured.
    pub problem: Option<String>,
}

impl Keeper {
    /// The keeper of the configured data directory.
    pub fn new(config: &Config) -> Self {
        Self {
            data: config.data_dir(),
            sealer: Mutex::new(Sealer::new(config)),
            configured: config.seal.key.get().cloned(),
            running: watch::Sender::default(),
            problem: watch::Sender::default(),
            got_passphrase: Notify::new(),
        }
    }

    fn recorded(&self) -> SealKey {
        KeyFile::load(&self.data).map_or(SealKey::Off, |file| file.seal_key())
    }

    /// The seal key with which the key file should be sealed.
    pub fn wanted(&self) -> SealKey {
        self.configured.clone().unwrap_or_else(|| self.recorded())
    }

    /// Whether the file is sealed or should be.
    pub fn is_used(&self) -> bool {
        self.wanted() != SealKey::Off || self.recorded() != SealKey::Off
    }

    /// The current state.
    pub fn status(&self) -> SealStatus {
        SealStatus {
            seal_key: self.recorded(),
            fingerprint: KeyFile::load(&self.data).ok().and_then(|file| file.seal_fingerprint()),
            unsealed: self.running.borrow().is_some(),
            problem: self.problem.borrow().clone(),
        }
    }

    pub fn problem(&self) -> SealProblem {
        SealProblem(Some(self.problem.subscribe()))
    }

    /// Why a sealed node is sealed.
    pub fn why_sealed(&self) -> String {
        let problem = self.problem.borrow().clone();
        problem.unwrap_or_else(|| "the seal key is being read".to_owned())
    }

    pub fn running(&self) -> Result<(Keys, Cluster)> {
        let running = self.running.borrow().clone();
        running.with_context(|| {
            let problem = self.problem.borrow().clone();
            let why = problem.unwrap_or_else(|| "`usher health --ready` shows what it waits for".to_owned());
            format!("this node is sealed or still starting: {why}")
        })
    }

    /// Records the outcome of an attempt for the status. A problem is logged only when it changes.
    fn record_outcome<T>(&self, result: Result<T>) -> Option<T> {
        let problem = result.as_ref().err().map(|error| format!("{error:#}"));
        if self.problem.send_replace(problem.clone()) != problem
            && let Some(problem) = problem
        {
            tracing::warn!("sealing: {problem}");
        }
        result.ok()
    }

    async fn pause(&self) {
        let is_kms = matches!(self.wanted(), SealKey::GoogleKms(_));
        let pause = if is_kms { ASK_KMS_AGAIN_AFTER } else { LOOK_EVERY };
        let _ = timeout(pause, self.got_passphrase.notified()).await;
    }

    /// Waits for the data key of a node that has no keys yet. `report` gets the reason for waiting.
    pub async fn first_key(&self, report: impl Fn(String)) -> Option<DataKey> {
        self.running.send_replace(None);
        loop {
            if let Some(key) = self.record_outcome(self.sealer.lock().await.first_key().await) {
                return key;
            }
            report(self.why_sealed());
            self.pause().await;
        }
    }

    /// Tries once to read the keys.
    pub async fn try_open(&self) -> Option<Keys> {
        let sealer = self.sealer.lock().await;
        let opened = async { sealer.open(&KeyFile::load(&self.data)?).await };
        Some(self.record_outcome(opened.await)?.keys)
    }

    /// Retries until the keys can be read.
    pub async fn open(&self) -> Keys {
        loop {
            if let Some(keys) = self.try_open().await {
                return keys;
            }
            self.pause().await;
        }
    }

    /// Accepts the passphrase that opens the file, and waits until the server is unsealed.
    pub async fn unseal(&self, passphrase: Passphrase) -> Result<()> {
        let file = KeyFile::load(&self.data)?;
        ensure!(
            file.seal_key() == SealKey::Passphrase,
            "this node has no passphrase; see `usher seal status`"
        );
        let mut sealer = self.sealer.lock().await;
        let tried = sealer.with_passphrase(passphrase);
        tried.open(&file).await?;
        *sealer = tried;
        drop(sealer);
        self.got_passphrase.notify_one();
        self.running.subscribe().wait_for(Option::is_some).await?;
        Ok(())
    }

    /// Seals the key file with a new passphrase. A node without a key file keeps the passphrase in memory until it has
    /// one.
    pub(super) async fn set_passphrase(&self, passphrase: Passphrase) -> Result<()> {
        ensure!(
            self.wanted() == SealKey::Passphrase,
            "first set seal.key to `passphrase`, and restart the server"
        );
        let mut sealer = self.sealer.lock().await;
        let new = sealer.with_passphrase(passphrase);
        if Keys::path(&self.data).exists() {
            self.reseal(&new).await?;
        } else {
            // Refuse a second passphrase, because the data key may already have been derived from the first.
            ensure!(
                sealer.first_key().await.is_err(),
                "a passphrase is already set; you can change it after the node has joined its cluster"
            );
            new.first_key().await?;
            self.problem.send_replace(None);
        }
        *sealer = new;
        self.got_passphrase.notify_one();
        Ok(())
    }

    /// Seals the file with a new data key.
    pub(super) async fn rotate(&self) -> Result<()> {
        self.reseal(&*self.sealer.lock().await).await
    }

    async fn reseal(&self, sealer: &Sealer) -> Result<()> {
        let ((keys, _), seal_key) = (self.running()?, self.wanted());
        let (key, data) = (sealer.new_key(&seal_key).await?, self.data.clone());
        let token = data.join(TOKEN_FILE);
        if key.is_some() && token.exists() {
            std::fs::remove_file(&token).with_context(|| format!("{} cannot be removed", token.display()))?;
        }
        tokio::task::spawn_blocking(move || KeyFile::update(&data, |file| file.reseal(&keys, key.as_ref()))).await??;
        self.problem.send_replace(None);
        tracing::info!(%seal_key, "stored the keys with the current seal key");
        Ok(())
    }

    /// While the unsealed server runs, reseals the key file whenever the seal key changes. A failure leaves the file
    /// unchanged.
    pub async fn maintain(&self, keys: &Keys, cluster: &Cluster) -> Infallible {
        self.running.send_replace(Some((keys.clone(), cluster.clone())));
        // Wait briefly for the log to be applied, because it may change the node's URL. Without a majority,
        // continue with the stored values.
        cluster.is_recovered(LOOK_EVERY).await;
        while self.is_used() {
            let result = self.record_outcome(self.follow(cluster).await);
            let pause = match (self.wanted(), result) {
                (SealKey::GoogleKms(_), Some(())) => ASK_KMS_EVERY,
                (SealKey::GoogleKms(_), None) => ASK_KMS_AGAIN_AFTER,
                _ => LOOK_EVERY,
            };
            sleep(pause).await;
        }
        std::future::pending().await
    }

    async fn follow(&self, cluster: &Cluster) -> Result<()> {
        let mut sealer = self.sealer.lock().await;
        let url = cluster.ledger(|ledger| ApiUrl::parse(&ledger.node(cluster.me())?.api_url).ok());
        if let (Some(hosts), Some(url)) = (&mut sealer.hosts, url)
            && !hosts.iter().any(|host| host == url.host())
        {
            hosts.push(url.host().to_owned());
        }
        let (file, wanted) = (KeyFile::load(&self.data)?, self.wanted());
        let has_names = file
            .envelope()
            .is_none_or(|envelope| envelope.api_names == sealer.api_names());
        // Check that the current seal key still opens the file before resealing. Otherwise a seal key that was
        // overwritten by mistake would become the only way to open the keys.
        let remedy = "a restart would leave this node sealed; restore the seal key, or accept a new one with `usher seal rotate`";
        let is_current = file.seal_key() == wanted
            && (wanted == SealKey::Passphrase || sealer.open(&file).await.context(remedy)?.is_newest)
            && has_names;
        if is_current { Ok(()) } else { self.reseal(&sealer).await }
    }
}

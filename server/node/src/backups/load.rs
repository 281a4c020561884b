//! Finds a backup, loads it onto an empty disk, and checks it.

use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, bail, ensure};
use backup::{Location, Locked, PrivateKey, Reader, Store};
use ledger::invariants::check_ledger;
use ledger::version::ClusterVersion;
use storage::archive::{Import, Imported};
use storage::disk::Disk;

use super::report::percent;
use super::time::system_time;
use crate::keys::Keys;
use crate::signer::Signer;

/// A progress callback. It receives the name of the current step, and the percentage of the step that is done.
pub type Progress<'a> = &'a mut dyn FnMut(&str, u64);

/// Opens the backup at `location`, or the newest good one if it is a folder.
pub async fn find(location: &Location) -> Result<Locked> {
    let (store, file) = if let Some((folder, file)) = location.as_file() {
        (Store::open(&folder)?, file)
    } else {
        let store = Store::open(location)?;
        let file = newest(&store).await?;
        (store, file)
    };
    let locked = Locked::open(&store, &file).await;
    locked.with_context(|| store.location().join(&file))
}

async fn newest(store: &Store) -> Result<String> {
    let names = store.newest(system_time()).await?;
    let folder = store.location();
    match names.as_slice() {
        [] => bail!("{folder} contains no good backup. To use a file without its receipt (.json), name the file"),
        [one] => Ok(one.to_string()),
        several => {
            let mut lines = Vec::new();
            for name in several {
                let epoch = store.receipt(*name).await?.manifest.epoch;
                lines.push(format!("  epoch {epoch}  {}", folder.join(&name.to_string())));
            }
            let what = if several.iter().all(|name| name.cluster == several[0].cluster) {
                "epochs that ran at the same time; name a file, or move away the backups of the abandoned epoch"
            } else {
                "several clusters; name a file"
            };
            bail!(
                "{folder} contains backups of {what}. The newest of each:\n{}",
                lines.join("\n")
            )
        }
    }
}

/// Like [`find`], and unlocks the backup with the private key in `key_file`.
pub async fn open(location: &Location, key_file: &Path) -> Result<Reader> {
    let text = pasted::read_file(key_file).context("the recovery key's file")?;
    let key = PrivateKey::from_file(&text).with_context(|| key_file.display().to_string())?;
    let locked = find(location).await?;
    let (manifest, file) = (locked.manifest(), locked.location());
    ensure!(
        manifest.cluster_version <= ClusterVersion::NEWEST.get(),
        "{file} has cluster version {}, which this release does not support; use usher {} or newer",
        manifest.cluster_version,
        manifest.version
    );
    locked.unlock(&key).context(file)
}

/// Loads a backup onto an empty disk. Returns the keys of the node that made it, and its ledger.
pub async fn load(reader: &mut Reader, disk: Arc<dyn Disk>, progress: Progress<'_>) -> Result<(Keys, Imported)> {
    let file = reader.file().location();
    let keys = reader.next().await.with_context(|| file.clone())?;
    let keys = Keys::parse(&zeroize::Zeroizing::new(keys.unwrap_or_default())).context("the keys in the backup")?;
    Signer::of(&keys)?;

    let unusable = |error: storage::Error| anyhow!("{file}: {}", error.in_copy("use an earlier backup"));
    let mut import = Import::begin(disk).await?;
    while let Some(part) = reader.next().await.with_context(|| file.clone())? {
        import.write(part).await.map_err(unusable)?;
        progress("loading", percent(reader.position(), reader.file().size()));
    }
    progress("checking", 0);
    let imported = Box::pin(import.finish()).await.map_err(unusable)?;
    progress("checking", 50);
    let ledger = &imported.ledger;
    ensure!(
        ledger.digest().to_string() == reader.file().manifest().digest
            && ledger.cluster_id() == Some(keys.identity.cluster),
        "{file}: its ledger does not belong to its manifest and keys; use an earlier backup"
    );
    check_ledger(ledger)
        .map_err(|broken| anyhow!("{file}: its ledger is inconsistent ({broken}); use an earlier backup"))?;
    Ok((keys, imported))
}

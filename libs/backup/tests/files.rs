//! Backups in a directory: a written backup can be read, and any change to the file is detected.
#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::fs;
use std::path::PathBuf;

use backup::{Error, Locked, Manifest, Name, PrivateKey, PublicKey, Retention, Store, Writer};
use jiff::Timestamp;
use ledger::id::ClusterId;

fn key(seed: u8) -> PrivateKey {
    PrivateKey::from_seed([seed; 32].into())
}

/// A directory, and the name of its last backup.
struct Folder {
    directory: tempfile::TempDir,
    store: Store,
    name: Name,
}

impl Folder {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(&directory.path().to_str().unwrap().parse().unwrap()).unwrap();
        let name = Name {
            at: "2027-03-01T12:00:00Z".parse().unwrap(),
            cluster: ClusterId::from_bytes([1; 16]),
            random: 7,
        };
        Self { directory, store, name }
    }

    fn path(&self) -> PathBuf {
        self.directory.path().join(self.name.to_string())
    }

    fn manifest(&self, recipient: PublicKey) -> Manifest {
        Manifest {
            cluster: self.name.cluster.to_string(),
            at: self.name.at,
            epoch: 0,
            epoch_id: None,
            epoch_since: None,
            node: 1,
            version: "0.2.0".to_owned(),
            cluster_version: 2,
            digest: "00".to_owned(),
            audit_records: 3,
            last_audit_hash: None,
            audit_missing: 0,
            recovery_key: recipient.to_string(),
        }
    }

    async fn begin(&self, recipient: PublicKey) -> Result<Writer, Error> {
        Writer::begin(&self.store, self.name, self.manifest(recipient)).await
    }

    /// Adds an empty backup of another time. An epoch is given by its number and the second at which it began.
    async fn add(&mut self, second: i64, (epoch, since): (u16, i64), audit_missing: u64) -> Name {
        self.name.at = Timestamp::from_second(second).unwrap();
        let manifest = Manifest {
            epoch,
            epoch_id: (epoch > 0).then(|| since.to_string()),
            epoch_since: (epoch > 0).then(|| Timestamp::from_second(since).unwrap()),
            audit_missing,
            ..self.manifest(key(1).public())
        };
        let mut writer = Writer::begin(&self.store, self.name, manifest).await.unwrap();
        writer.finish(|_, _| ()).await.unwrap();
        self.name
    }

    async fn write(&self, parts: &[Vec<u8>]) -> Vec<u8> {
        let mut writer = self.begin(key(1).public()).await.unwrap();
        for part in parts {
            writer.write(part).await.unwrap();
        }
        writer.finish(|_, _| ()).await.unwrap();
        fs::read(self.path()).unwrap()
    }

    async fn read(&self, key: &PrivateKey) -> Result<Vec<Vec<u8>>, Error> {
        let mut reader = Locked::open(&self.store, &self.name.to_string()).await?.unlock(key)?;
        let mut parts = Vec::new();
        while let Some(part) = reader.next().await? {
            parts.push(part);
        }
        Ok(parts)
    }
}

#[tokio::test]
async fn parts_are_compressed_and_only_their_key_opens_them() {
    let folder = Folder::new();
    let mut noise = vec![0; 5 << 20];
    aws_lc_rs::rand::fill(&mut noise).unwrap();
    let parts = [b"a secret".to_vec(), Vec::new(), noise, vec![7; 4 << 20]];
    let file = folder.write(&parts).await;
    assert!(file.len() < 6 << 20);
    assert!(!file.windows(8).any(|bytes| bytes == b"a secret"));
    assert_eq!(folder.read(&key(1)).await.unwrap(), parts);
    assert!(matches!(folder.read(&key(2)).await, Err(Error::WrongKey { .. })));
    let listed = folder.store.list().await.unwrap();
    assert_eq!(
        (listed.len(), listed[0].name, listed[0].is_good),
        (1, folder.name, true)
    );
    assert_eq!(
        folder.store.receipt(folder.name).await.unwrap().bytes,
        file.len() as u64
    );
}

#[tokio::test]
async fn every_changed_missing_added_or_moved_byte_is_noticed() {
    let folder = Folder::new();
    let file = folder.write(&[b"one".to_vec(), b"two".to_vec()]).await;
    // The two parts take 28 bytes each, and the last chunk 20.
    let mut swapped = file.clone();
    swapped[file.len() - 76..file.len() - 20].rotate_left(28);
    assert_eq!(swapped[file.len() - 76..][..4], [24, 0, 0, 0]);
    let mut damaged = vec![swapped, [&file[..], &[0]].concat()];
    for at in 0..file.len() {
        let mut changed = file.clone();
        changed[at] ^= 1;
        damaged.extend([changed, file[..at].to_vec()]);
    }
    for (case, bytes) in damaged.iter().enumerate() {
        fs::remove_file(folder.path()).unwrap();
        fs::write(folder.path(), bytes).unwrap();
        assert!(folder.read(&key(1)).await.is_err(), "case {case}");
    }
    fs::write(folder.path(), "usher backup 2\n").unwrap();
    assert!(matches!(folder.read(&key(1)).await, Err(Error::NewerFormat(2))));
}

#[tokio::test]
async fn a_backup_that_reads_back_differently_is_not_good() {
    let folder = Folder::new();
    let mut writer = folder.begin(key(1).public()).await.unwrap();
    let lose_data = |_, size| fs::write(folder.path(), vec![0; usize::try_from(size).unwrap()]).unwrap();
    assert!(matches!(writer.finish(lose_data).await, Err(Error::ReadBack(_))));
    assert!(!folder.store.list().await.unwrap()[0].is_good);
    writer.discard().await;
    assert_eq!(folder.store.list().await.unwrap(), []);
}

#[tokio::test]
async fn nothing_is_encrypted_for_the_example_key() {
    let begun = Folder::new().begin(PublicKey::EXAMPLE.parse().unwrap()).await;
    assert!(matches!(begun, Err(Error::UnusableKey)));
}

#[tokio::test]
async fn the_last_backup_before_a_gap_in_the_audit_log_is_kept() {
    let mut folder = Folder::new();
    let retention = Retention {
        last: 1.try_into().unwrap(),
        days: 0,
    };
    for (second, epoch, audit_missing, kept) in [
        (1, 0, 0, vec![1]),
        (2, 0, 0, vec![2]),
        (3, 1, 0, vec![3]),
        (4, 1, 2, vec![4, 3]),
        (5, 1, 2, vec![5, 3]),
        (6, 1, 0, vec![6, 3]),
        (7, 1, 0, vec![7]),
    ] {
        let new = folder.add(second, (epoch, 2), audit_missing).await;
        retention.apply(&folder.store, new, &[]).await.unwrap();
        let listed = folder.store.list().await.unwrap();
        let seconds: Vec<_> = listed.iter().map(|backup| backup.name.at.as_second()).collect();
        assert_eq!(seconds, kept);
    }
}

#[tokio::test]
async fn a_backup_from_before_the_clock_was_set_back_is_not_the_newest() {
    let (mut folder, now) = (Folder::new(), Timestamp::from_second(100).unwrap());
    // The last backup follows the restore of an early backup, so its epoch is lower than that of the entry before it.
    for (second, epoch) in [
        (10, (0, 0)),
        (9_000, (0, 0)),
        (20, (1, 9_000)),
        (30, (2, 25)),
        (40, (1, 35)),
    ] {
        let last = folder.add(second, epoch, 0).await;
        assert_eq!(folder.store.newest(now).await.unwrap(), [last]);
    }
}

#[tokio::test]
async fn earlier_epochs_expire_but_concurrent_ones_keep_their_backups_and_are_listed_as_newest() {
    let retention = Retention {
        last: 1.try_into().unwrap(),
        days: 0,
    };
    // Two separate recoveries of one cluster get the same epoch number.
    for (one, other, kept_at_first) in [((0, 0), (1, 15), &[20][..]), ((1, 5), (1, 15), &[20, 10])] {
        let (mut folder, now) = (Folder::new(), Timestamp::from_second(100).unwrap());
        for (second, epoch, kept, newest) in [
            (10, one, vec![10], vec![10]),
            (20, other, kept_at_first.to_vec(), vec![20]),
            (30, one, vec![30, 20], vec![30, 20]),
            (40, other, vec![40, 30], vec![40, 30]),
        ] {
            let new = folder.add(second, epoch, 0).await;
            retention.apply(&folder.store, new, &[]).await.unwrap();
            let listed = folder.store.list().await.unwrap();
            let seconds: Vec<_> = listed.iter().map(|backup| backup.name.at.as_second()).collect();
            assert_eq!(seconds, kept);
            let names = folder.store.newest(now).await.unwrap();
            assert_eq!(names.iter().map(|name| name.at.as_second()).collect::<Vec<_>>(), newest);
        }
    }
}

#[tokio::test]
async fn an_old_file_without_a_receipt_is_deleted_unless_it_is_of_another_epoch() {
    let mut folder = Folder::new();
    for (second, epoch) in [(1, (0, 0)), (2, (1, 1)), (3, (1, 1))] {
        let name = folder.add(second, epoch, 0).await;
        fs::remove_file(folder.directory.path().join(format!("{name}.json"))).unwrap();
    }
    fs::write(folder.path(), "").unwrap();
    let retention = Retention {
        last: 1.try_into().unwrap(),
        days: 0,
    };
    let new = folder.add(900_000, (1, 1), 0).await;
    retention.apply(&folder.store, new, &[]).await.unwrap();
    let listed = folder.store.list().await.unwrap();
    let seconds: Vec<_> = listed.iter().map(|backup| backup.name.at.as_second()).collect();
    assert_eq!(seconds, [900_000, 1]);
}

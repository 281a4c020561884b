//! The state file: the last token and how much of its time is used. It allows a restart without a network during the
//! grace.
//!
//! Several processes share the file. The process that holds the lock file beside it is the owner. Only the owner writes
//! the file, and takes over the session of a crashed process. On a file system without locks, every process writes.
//!
//! If the plan allows an offline start, a release renames the file instead of deleting it. The rename hides the token
//! from earlier SDK versions, which would not delete it after a refusal.

use std::cell::RefCell;
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};

use super::{canonical, private};
use crate::allowance::{CERTIFICATE_EXPIRED, Signed, Verifier};
use crate::clock::{Clock, Reading};
use crate::digest::{hex, hmac, sha256};
use crate::protocol::{Deleted, HighWaterMark, Token};
use crate::warnings::warning;

const VERSION: u32 = 1;

/// The extensions of the marker files beside the state file. They let a failed offline start explain why it has no
/// token.
const DELETED: [(Deleted, &str); 2] = [(Deleted::Released, "released"), (Deleted::Refused, REFUSED)];
const REFUSED: &str = "refused";

/// The extension of the file whose token is kept for an offline start.
const KEPT: &str = "kept";

/// The name of a state file and the key of its checksum. Both are derived from the file's scope.
#[derive(Clone)]
pub(crate) struct StateName {
    pub(crate) stem: String,
    key: [u8; 32],
}

impl StateName {
    pub(crate) fn new(scope: [&str; 4]) -> Self {
        let scope = format!("[{}]", scope.map(canonical::text).join(", "));
        Self {
            stem: hex(&sha256(&scope)[..16]),
            key: sha256(format!("usher state file v1\0{scope}")),
        }
    }

    pub(crate) fn path(&self, directory: &Path) -> PathBuf {
        directory.join(format!("{}.json", self.stem))
    }

    fn checksum(&self, body: &RawValue) -> io::Result<String> {
        let text = canonical::value(body).ok_or_else(|| io::Error::other("it is damaged"))?;
        Ok(hmac(&self.key, &text))
    }

    pub(super) fn read_at(&self, path: &Path) -> io::Result<Box<RawValue>> {
        let file: Envelope = private::read(path)?;
        if file.v != VERSION || file.mac != self.checksum(&file.body)? {
            return Err(io::Error::other("its checksum is wrong"));
        }
        Ok(file.body)
    }

    fn write(&self, directory: &Path, body: Box<RawValue>) -> io::Result<()> {
        self.write_at(&self.path(directory), body)
    }

    pub(super) fn write_at(&self, path: &Path, body: Box<RawValue>) -> io::Result<()> {
        private::write(path, &self.enveloped(body)?)
    }

    /// The content of a file with this body.
    pub(super) fn enveloped(&self, body: Box<RawValue>) -> io::Result<impl Serialize + use<>> {
        let mac = self.checksum(&body)?;
        Ok(Envelope { v: VERSION, body, mac })
    }
}

#[derive(Serialize, Deserialize)]
struct Envelope {
    v: u32,
    body: Box<RawValue>,
    mac: String,
}

#[derive(Serialize, Deserialize)]
struct Body {
    grant: Signed,
    #[serde(rename = "mark")]
    high_water_mark: StoredHighWaterMark,
    instance: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    computer: Option<String>,
}

#[derive(Serialize, Deserialize)]
pub(super) struct StoredHighWaterMark {
    reached: f64,
    unsaved: f64,
    wall: f64,
    boot: f64,
    boot_id: String,
}

impl From<StoredHighWaterMark> for HighWaterMark {
    fn from(high_water_mark: StoredHighWaterMark) -> Self {
        let at = Reading {
            wall: high_water_mark.wall,
            boot: high_water_mark.boot,
            boot_id: high_water_mark.boot_id.into(),
        };
        Self::new(high_water_mark.reached, &at).covering(high_water_mark.unsaved)
    }
}

impl From<&HighWaterMark> for StoredHighWaterMark {
    fn from(
        HighWaterMark {
            reached, at, unsaved, ..
        }: &HighWaterMark,
    ) -> Self {
        // Round down. Rounding up would gain time, and would make the boot clock seem to go back, which counts as a
        // reboot.
        let [wall, boot] = [at.wall, at.boot].map(|seconds| canonical::seconds(seconds - 0.001));
        let [reached, unsaved] = [*reached, *unsaved].map(canonical::seconds);
        Self {
            reached,
            unsaved,
            wall,
            boot,
            boot_id: at.boot_id.to_string(),
        }
    }
}

/// The content of the file.
pub(crate) struct Record {
    pub(crate) token: Token,
    pub(crate) instance: String,
    /// Whether the token's session was released, and the token is kept for an offline start.
    pub(crate) is_kept: bool,
}

/// This process's lock on the state file. The system releases it when the process ends.
enum Lock {
    /// The lock's file was not opened yet, or cannot be opened.
    Untried,
    /// Another process owns the file.
    Taken,
    Held(File),
    /// The file system has no locks.
    Unsupported,
    /// Nothing is written or deleted any more.
    Closed,
}

impl Lock {
    fn take(state_file: &Path) -> io::Result<Self> {
        private::make_parent(state_file)?;
        let file = private::open_lock(&state_file.with_extension("lock"))?;
        Ok(match file.try_lock() {
            Ok(()) => Self::Held(file),
            Err(TryLockError::WouldBlock) => Self::Taken,
            Err(TryLockError::Error(_)) => Self::Unsupported,
        })
    }
}

/// Runs `work` while holding this file's lock. If another process keeps the lock for a second, `work` runs without it.
pub(super) fn lock_briefly<T>(file: &Path, work: impl FnOnce() -> T) -> T {
    // Skip the lock if the directory is missing. Locking would create the directory, and if it is only unmounted, its
    // files would then seem deleted.
    if !file.parent().is_some_and(Path::is_dir) {
        return work();
    }
    let mut lock = Lock::take(file);
    for _ in 0..100 {
        if matches!(lock, Ok(Lock::Taken)) {
            std::thread::sleep(Duration::from_millis(10));
            lock = Lock::take(file);
        }
    }
    let result = work();
    // Unlock explicitly, because closing the file would leave it locked if a forked child has a copy.
    if let Ok(Lock::Held(file)) = lock {
        let _ = file.unlock();
    }
    result
}

/// The state file of one seat.
pub(crate) struct Store {
    /// The hardware hash, if a variable names the machine. Another computer with the same name then cannot use the
    /// token.
    pub(crate) computer: Option<String>,
    directory: Option<PathBuf>,
    name: StateName,
    lock: Lock,
    /// Whether saving is refused, because the token was forgotten.
    is_forgotten: bool,
    /// The last token that was loaded or saved. A different token is a new grant.
    token: RefCell<String>,
    has_warned: bool,
    /// Whether a token that cannot be deleted was reported.
    has_warned_of_token: bool,
}

impl Store {
    /// Creates the store without opening a file. If `directory` is `None`, nothing is stored.
    pub(crate) fn new(directory: Option<&Path>, name: StateName) -> Self {
        Self {
            computer: None,
            directory: directory.map(Path::to_owned),
            name,
            lock: Lock::Untried,
            is_forgotten: false,
            token: RefCell::default(),
            has_warned: false,
            has_warned_of_token: false,
        }
    }

    /// Tries to become the file's owner. Returns whether this process holds the lock.
    pub(crate) fn own(&mut self) -> bool {
        if let (Lock::Untried | Lock::Taken, Some(path)) = (&self.lock, self.path()) {
            match Lock::take(&path) {
                Ok(lock) => self.lock = lock,
                Err(error) => self.warn(&path, &error),
            }
        }
        matches!(self.lock, Lock::Held(_))
    }

    /// Whether another process owned the file at the last attempt to take it.
    pub(crate) const fn is_shared(&self) -> bool {
        matches!(self.lock, Lock::Taken)
    }

    /// Moves a state file of an earlier version to the current name, unless a process still uses it.
    pub(crate) fn adopt(&self, former: &[StateName]) {
        let Some(directory) = &self.directory else { return };
        let own = self.name.path(directory);
        for (ending, name) in ["json", KEPT]
            .into_iter()
            .flat_map(|ending| former.iter().map(move |name| (ending, name)))
        {
            let path = name.path(directory).with_extension(ending);
            if path.exists()
                && !["json", KEPT, REFUSED]
                    .iter()
                    .any(|ending| own.with_extension(ending).exists())
                && let Ok(Lock::Held(_lock)) = Lock::take(&path)
                && let Ok(body) = name.read_at(&path)
                && self.name.write_at(&own.with_extension(ending), body).is_ok()
            {
                let _ = fs::remove_file(path);
            }
        }
    }

    /// The stored token, or else the kept token, if its file is undamaged and the token verifies.
    pub(crate) fn load(&self, verifier: &Verifier, clock: &Clock) -> Option<Record> {
        let stored = self.path()?;
        let read = |path: &Path| {
            let Body {
                grant,
                high_water_mark,
                instance,
                computer,
            } = serde_json::from_str(self.name.read_at(path)?.get())?;
            if computer
                .zip(self.computer.as_ref())
                .is_some_and(|(its, own)| its != *own)
            {
                return Err(io::Error::other("it belongs to another computer"));
            }
            let high_water_mark = HighWaterMark::from(high_water_mark);
            // Read the clocks after the file. A high-water mark that is ahead of the boot clock would count as a
            // reboot.
            let allowance = verifier
                .verify(grant, high_water_mark.reached_by(&clock.now()))
                .map_err(io::Error::other)?;
            io::Result::Ok(Record {
                token: Token {
                    allowance: Arc::new(allowance),
                    high_water_mark,
                },
                instance,
                is_kept: path != stored,
            })
        };
        let is_emptied = |path: &Path| fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() == 0);
        // Read the state file again at the end. The owner may replace the kept file with it between the first two
        // reads.
        for path in [&stored, &stored.with_extension(KEPT), &stored] {
            match read(path) {
                Ok(record) => {
                    let allowance = &record.token.allowance;
                    self.token.replace(allowance.signed.token.clone());
                    let is_refused = allowance.starts_offline() && stored.with_extension(REFUSED).exists();
                    return (!is_refused).then_some(record);
                }
                Err(error) if error.kind() == io::ErrorKind::NotFound || is_emptied(path) => {}
                // An expired certificate is no reason to warn: a token never outlasts its certificate, so the token has
                // simply expired.
                Err(error) if error.to_string().contains(CERTIFICATE_EXPIRED) => {
                    log::info!("The state file {} is not used: {error}", path.display());
                    break;
                }
                Err(error) => {
                    warning!("The state file {} is not used: {error}", path.display());
                    break;
                }
            }
        }
        None
    }

    /// Replaces the file unless another process owns it.
    pub(crate) fn save(&mut self, token: &Token, instance: &str) {
        if self.is_forgotten {
            return;
        }
        let signed = &token.allowance.signed.token;
        if let Some(path) = self.path().filter(|_| self.token.replace(signed.clone()) != *signed) {
            mark_deleted(&path, None);
        }
        self.own();
        let (Some(directory), true) = (self.directory.clone(), self.may_write()) else {
            return;
        };
        let body = Body {
            grant: token.allowance.signed.clone(),
            high_water_mark: (&token.high_water_mark).into(),
            instance: instance.to_owned(),
            computer: self.computer.clone(),
        };
        let path = self.name.path(&directory);
        match to_raw_value(&body)
            .map_err(io::Error::from)
            .and_then(|body| self.name.write(&directory, body))
        {
            Ok(()) => drop(private::erase(&path.with_extension(KEPT))),
            Err(error) => self.warn(&path, &error),
        }
    }

    /// Keeps the token for an offline start, by renaming its file if possible. Nothing is saved after this.
    pub(crate) fn keep(&mut self) {
        let was_forgotten = std::mem::replace(&mut self.is_forgotten, true);
        if let Some(path) = self.path().filter(|_| self.may_write() && !was_forgotten) {
            let _ = private::rename(&path, &path.with_extension(KEPT));
        }
    }

    /// Deletes the stored token unless another process owns the file. Nothing is saved after this until `reopen`. Returns
    /// `false` if the token is still there.
    pub(crate) fn forget(&mut self, why: Option<Deleted>) -> bool {
        self.is_forgotten = true;
        if matches!(self.lock, Lock::Closed) {
            return !self.path().is_some_and(|path| path.exists());
        }
        let Some(path) = self.path().filter(|_| self.may_write()) else {
            return true;
        };
        self.erase(&path, why)
    }

    /// After a refusal: deletes the stored token if the lock cannot be opened, as in a read-only directory.
    pub(crate) fn forget_without_lock(&mut self) {
        if let (Lock::Untried, Some(path)) = (&self.lock, self.path()) {
            self.erase(&path, None);
        }
    }

    /// After a refusal, prevents an offline start. If another process owns the file, a marker file is enough.
    pub(crate) fn discard(&mut self, is_for_all: bool) {
        let is_concerned = !matches!(self.lock, Lock::Closed) && (is_for_all || !self.is_shared());
        let Some(path) = self.path().filter(|_| is_concerned) else {
            return;
        };
        mark_deleted(&path, Some(Deleted::Refused));
        if !self.is_shared() || !path.with_extension(REFUSED).exists() {
            self.erase(&path.with_extension(KEPT), None);
            self.erase(&path, None);
        }
    }

    /// Deletes a token file. Returns `false` if the token is still there.
    fn erase(&mut self, path: &Path, why: Option<Deleted>) -> bool {
        match private::erase(path) {
            Ok(true) if why.is_some() => mark_deleted(path, why),
            // A read-only file system also refuses to delete a file that does not exist.
            Err(error) if path.is_file() => {
                if !std::mem::replace(&mut self.has_warned_of_token, true) {
                    let path = path.display();
                    warning!("The state file {path} cannot be deleted ({error}): its token stays");
                }
                return false;
            }
            _ => {}
        }
        true
    }

    /// Why the last token was deleted, if that is known.
    pub(crate) fn why_empty(&self) -> Option<Deleted> {
        let path = self.path()?;
        let found = DELETED
            .into_iter()
            .find(|(_, ending)| path.with_extension(ending).exists());
        found.map(|(why, _)| why)
    }

    pub(crate) const fn reopen(&mut self) {
        self.is_forgotten = false;
    }

    /// After `close`: allows owning the file again.
    pub(crate) fn open_again(&mut self) {
        (self.lock, self.is_forgotten) = (Lock::Taken, false);
    }

    /// Gives up ownership, also for the copies of the lock that forked children have.
    pub(crate) fn close(&mut self) {
        if let Lock::Held(file) = std::mem::replace(&mut self.lock, Lock::Closed) {
            let _ = file.unlock();
        }
    }

    pub(crate) const fn is_closed(&self) -> bool {
        matches!(self.lock, Lock::Closed)
    }

    /// In a forked child: closes this copy of the lock, which the parent keeps.
    pub(crate) fn leave(&mut self) {
        self.lock = Lock::Closed;
    }

    fn path(&self) -> Option<PathBuf> {
        Some(self.name.path(self.directory.as_ref()?))
    }

    const fn may_write(&self) -> bool {
        matches!(self.lock, Lock::Held(_) | Lock::Unsupported)
    }

    /// Warns once that the state file cannot be written. The application keeps running, and only cannot restart
    /// offline.
    fn warn(&mut self, path: &Path, error: &io::Error) {
        if !std::mem::replace(&mut self.has_warned, true) {
            warning!(
                "The state file {} cannot be written ({error}): a restart without a network may not work",
                path.display()
            );
        }
    }
}

/// Creates the marker file for `why`, and deletes the other marker files.
fn mark_deleted(state_file: &Path, why: Option<Deleted>) {
    for (one, ending) in DELETED {
        let path = state_file.with_extension(ending);
        if Some(one) == why {
            let _ = private::options().write(true).create(true).open(path);
        } else {
            let _ = fs::remove_file(path);
        }
    }
}

impl Drop for Store {
    fn drop(&mut self) {
        self.close();
    }
}

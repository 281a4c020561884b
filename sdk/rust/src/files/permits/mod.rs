//! The files of permits. Every process of an application reads and writes them, each change under a short lock.

mod deactivated;
mod shared;
mod unverified;

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::value::to_raw_value;

pub(crate) use self::unverified::has_paid_permit;
use super::store::{StateName, StoredHighWaterMark, lock_briefly};
use super::{KeptKey, canonical, latest_codes, private};
use crate::allowance::{Display, Verifier};
use crate::clock::Reading;
use crate::digest::{hex, random};
use crate::error::Error;
use crate::machine::License;
use crate::permit::{HeldPermit, Permit, Rank, Stop};
use crate::protocol::{HighWaterMark, Jump};
use crate::warnings::warning;

/// A close waits for a check at most once in this time.
const WAIT_EVERY_SECONDS: f64 = 86_400.0;

/// The kinds of file that one permit can have. Release 0.3.0 reads only `VALID` files, and therefore ignores a
/// permit that was moved to a `STOPPED` file.
const VALID: &str = "permit";
const STOPPED: &str = "stopped";
const JUMP: &str = "jump";

#[derive(Serialize, Deserialize)]
struct Body {
    permit: String,
    chain: Vec<String>,
    display: StoredDisplay,
    #[serde(rename = "mark")]
    high_water_mark: StoredHighWaterMark,
    key: String,
    prefix: String,
    waited: Option<f64>,
    return_codes: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    stopped: Option<Stop>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    tried: Option<f64>,
}

#[derive(Serialize, Deserialize)]
struct JumpBody {
    permit: Rank,
    before: f64,
    seconds: f64,
    is_forgiven: bool,
}

#[derive(Serialize, Deserialize)]
struct StoredDisplay {
    #[serde(flatten)]
    common: Display,
    renewal_url: Option<String>,
}

/// The permits of this machine in a state directory.
#[derive(Clone)]
pub(crate) struct PermitFiles {
    directory: PathBuf,
    /// The directory for all accounts.
    system: PathBuf,
    verifier: Arc<Verifier>,
}

/// The file of one license's permit.
#[derive(Clone)]
pub(crate) struct PermitFile {
    stem: String,
    files: PermitFiles,
}

/// The content of a permit's file.
#[derive(Clone)]
pub(crate) struct StoredPermit {
    pub(crate) file: PermitFile,
    pub(crate) held: HeldPermit,
    /// The hash and the prefix of the key that last acquired or imported the permit.
    key: String,
    pub(crate) prefix: String,
    /// When a close last waited for a check, on the wall clock.
    waited: Option<f64>,
    /// The return codes of the requests that imported permit files have answered.
    pub(crate) return_codes: Vec<String>,
    /// When the last round of checks began, on the wall clock.
    pub(crate) tried: Option<f64>,
    /// Whether the permit is only in the directory for all accounts, and not yet copied to this account.
    is_shared: bool,
}

pub(super) fn key_hash(key: &str) -> String {
    StateName::new(["permit key", key, "", ""]).stem
}

fn usual_stem(permit: &Permit) -> String {
    StateName::new([
        "permit",
        permit.claims.license.as_str(),
        permit.claims.activation.as_str(),
        "",
    ])
    .stem
}

fn stems(directory: &Path) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let stems = names.filter_map(|name| {
        let (kind, stem) = name.strip_suffix(".json")?.split_once('-')?;
        [VALID, STOPPED].contains(&kind).then(|| stem.to_owned())
    });
    stems.collect::<BTreeSet<_>>().into_iter()
}

impl PermitFiles {
    pub(crate) fn new(directory: &Path, system: PathBuf, verifier: &Verifier) -> Self {
        Self {
            directory: directory.to_owned(),
            system,
            verifier: Arc::new(verifier.clone()),
        }
    }

    /// The permits that verify and have not ended, newest first. Stopped permits come last.
    pub(crate) fn all(&self) -> Vec<StoredPermit> {
        let mut permits: Vec<_> = self.own().collect();
        self.add_shared(&mut permits);
        permits.sort_by_key(|StoredPermit { held, .. }| {
            (held.stopped.is_some(), std::cmp::Reverse(held.permit.claims.issued_at))
        });
        permits
    }

    /// This account's permits that verify and have not ended.
    fn own(&self) -> impl Iterator<Item = StoredPermit> {
        let permits = stems(&self.directory).filter_map(|stem| self.file(&stem).read().ok());
        permits.filter(|stored| !self.has_ended(&stored.held.permit))
    }

    /// The file for a permit of this license.
    fn file_for(&self, permit: &Permit) -> PermitFile {
        if let Some(known) = self.own().find(|stored| stored.is_of_license(permit)) {
            return known.file;
        }
        let usual = self.file(&usual_stem(permit));
        // Accounts that share the directory must not replace each other's files.
        if usual.failure() == Some(ErrorKind::PermissionDenied) {
            self.file(&hex(&random::<16>()))
        } else {
            usual
        }
    }

    /// The key files of the permit's product, even if this program names no product.
    pub(crate) fn kept_key(&self, permit: &Permit) -> Option<KeptKey> {
        let (product, roots) = (permit.claims.product.as_str(), self.verifier.roots()?);
        Some(KeptKey::new(&self.directory, product, roots))
    }

    /// The stored permit of the same license.
    pub(crate) fn find(&self, permit: &Permit) -> Option<StoredPermit> {
        self.all().into_iter().find(|stored| stored.is_of_license(permit))
    }

    /// Stores a permit that `license` has acquired or imported, unless the file has a permit that is at least as new.
    /// Returns the file's intended content, and the result of the write.
    pub(crate) fn store(
        &self,
        held: HeldPermit,
        license: &License,
        code: Option<String>,
    ) -> (StoredPermit, Result<(), Error>) {
        let file = self.file_for(&held.permit);
        // The lock file needs the directory. If the directory cannot be created, the write below reports the error.
        let _ = private::make_parent(&file.path(VALID));
        if !held.permit.claims.is_trial {
            self.forget_deactivation();
        }
        file.locked(|found| {
            let mut stored = found.unwrap_or_else(|_| StoredPermit::new(file.clone(), held.clone(), license));
            if held.permit.is_newer_than(&stored.held.permit) {
                stored.held = held.replacing(&stored.held.permit);
            }
            if !license.key.is_empty() {
                (stored.key, stored.prefix) = (key_hash(&license.key), license.prefix().to_owned());
            }
            stored.return_codes = latest_codes(stored.return_codes.into_iter().chain(code).collect());
            let written = stored
                .write()
                .map_err(|error| private::unwritable(&file.path(VALID), &error));
            (stored, written)
        })
    }

    /// Whether this machine has returned or deactivated this permit, or a newer one of its license.
    pub(crate) fn was_returned(&self, permit: &Permit) -> bool {
        let last = self.last_ended(permit, "");
        self.has_ended(permit) || last.is_some_and(|last| !permit.rank().is_newer_than(&last))
    }

    /// Whether this permit, or a later one of its activation, was returned or was ended by the server.
    pub(crate) fn has_ended(&self, permit: &Permit) -> bool {
        let (rank, last) = (
            permit.rank(),
            self.last_ended(permit, permit.claims.activation.as_str()),
        );
        // The license's record must match exactly, because it may come from another machine that shares the directory.
        last.is_some_and(|last| !rank.is_newer_than(&last)) || self.last_ended(permit, "") == Some(rank)
    }

    fn last_ended(&self, permit: &Permit, activation: &str) -> Option<Rank> {
        private::read(&self.returned_path(&permit.claims, activation)).ok()
    }

    fn record_end(&self, permit: &Permit, activation: &str) -> Result<(), Error> {
        let path = self.returned_path(&permit.claims, activation);
        private::write(&path, &permit.rank()).map_err(|error| private::unwritable(&path, &error))
    }

    fn returned_path(&self, permit: &trust::PermitClaims, activation: &str) -> PathBuf {
        let name = StateName::new(["returned", permit.license.as_str(), activation, ""]);
        self.directory.join(format!("returned-{}.json", name.stem))
    }

    fn file(&self, stem: &str) -> PermitFile {
        PermitFile {
            stem: stem.to_owned(),
            files: self.clone(),
        }
    }
}

impl PermitFile {
    /// Calls `change` with the file's content while holding the file's lock. A deleted file gives `NotFound`.
    pub(crate) fn locked<T>(&self, change: impl FnOnce(io::Result<StoredPermit>) -> T) -> T {
        lock_briefly(&self.path(VALID), || change(self.read()))
    }

    /// Whether the file was deleted. A missing directory may be an unreachable network share, so it does not count.
    pub(crate) fn is_gone(&self) -> bool {
        self.files.directory.is_dir() && self.read().is_err_and(|error| error.kind() == ErrorKind::NotFound)
    }

    /// Deletes the file after the server has ended this permit, unless the file has a newer permit.
    pub(crate) fn delete_unless_newer(&self, ended: &Permit) {
        self.locked(|found| {
            if !found.is_ok_and(|stored| stored.held.permit.is_newer_than(ended)) {
                let recorded = self.files.record_end(ended, ended.claims.activation.as_str());
                if let Err(error) = self.erase().and(recorded) {
                    warning!("The permit cannot be deleted: {error}");
                }
            }
        });
    }

    /// Records that a close waits for a check. Returns `false` if a close has already waited within a day. Also returns
    /// `false` if the wait cannot be recorded, because otherwise every close would wait.
    pub(crate) fn claim_wait(&self, now: &Reading) -> bool {
        self.locked(|found| {
            let is_due = |stored: &StoredPermit| {
                stored
                    .waited
                    .is_none_or(|at| (now.wall - at).abs() >= WAIT_EVERY_SECONDS)
            };
            let due = found.ok().filter(is_due);
            due.is_some_and(|stored| {
                StoredPermit {
                    waited: Some(now.wall),
                    ..stored
                }
                .write()
                .is_ok()
            })
        })
    }

    /// Records that a round of checks begins, so that starts in the next minutes skip their check.
    pub(crate) fn record_attempt(&self, now: &Reading) {
        let tried = Some(now.wall);
        if let Err(error) = self.locked(|found| StoredPermit { tried, ..found? }.write()) {
            log::debug!("The time of the check is not saved: {error}");
        }
    }

    /// Why the file cannot be read.
    fn failure(&self) -> Option<ErrorKind> {
        self.body::<Body>(VALID).err().map(|error| error.kind())
    }

    fn path(&self, kind: &str) -> PathBuf {
        self.files.directory.join(format!("{kind}-{}.json", self.stem))
    }

    fn body<T: DeserializeOwned>(&self, kind: &str) -> io::Result<T> {
        let path = self.path(kind);
        // An empty file counts as deleted, because a file that cannot be deleted is emptied.
        let is_emptied = || fs::metadata(&path).is_ok_and(|file| file.len() == 0);
        match StateName::new([kind, "", "", ""]).read_at(&path) {
            Err(_) if is_emptied() => Err(ErrorKind::NotFound.into()),
            body => Ok(serde_json::from_str(body?.get())?),
        }
    }

    fn write_body(&self, kind: &str, body: &impl Serialize) -> io::Result<()> {
        StateName::new([kind, "", "", ""]).write_at(&self.path(kind), to_raw_value(body)?)
    }

    fn erase(&self) -> Result<(), Error> {
        [VALID, STOPPED, JUMP].into_iter().try_for_each(|kind| {
            let path = self.path(kind);
            private::erase(&path)
                .map(drop)
                .map_err(|error| private::unwritable(&path, &error))
        })
    }

    fn jump(&self, permit: &Permit) -> Option<Jump> {
        let body = self
            .body::<JumpBody>(JUMP)
            .ok()
            .filter(|body| body.permit == permit.rank())?;
        Some(Jump {
            before: body.before,
            seconds: body.seconds,
            is_forgiven: body.is_forgiven,
        })
    }

    fn write_jump(&self, held: &HeldPermit) -> io::Result<()> {
        let rounded = held.high_water_mark.jump.map(|jump| Jump {
            before: canonical::seconds(jump.before),
            seconds: canonical::seconds(jump.seconds),
            ..jump
        });
        let Some(jump) = rounded.filter(|_| rounded != self.jump(&held.permit)) else {
            return Ok(());
        };
        let body = JumpBody {
            permit: held.permit.rank(),
            before: jump.before,
            seconds: jump.seconds,
            is_forgiven: jump.is_forgiven,
        };
        self.write_body(JUMP, &body)
    }

    fn read(&self) -> io::Result<StoredPermit> {
        match (self.read_as(VALID), self.read_as(STOPPED)) {
            (Ok(valid), Ok(stopped)) if valid.held.permit.is_newer_than(&stopped.held.permit) => Ok(valid),
            (_, Ok(stopped)) => Ok(stopped),
            (Err(missing), damaged) if missing.kind() == ErrorKind::NotFound => damaged,
            (valid, _) => valid,
        }
    }

    fn read_as(&self, kind: &str) -> io::Result<StoredPermit> {
        let body: Body = self.body(kind)?;
        let issued_at = trust::read_permit_unverified(&body.permit)
            .map_err(io::Error::other)?
            .issued_at;
        let display = Display {
            renewal_url: body.display.renewal_url,
            ..body.display.common
        };
        let permit = Permit::verify(body.permit, body.chain, display, &self.files.verifier, issued_at);
        let permit = Arc::new(permit.map_err(io::Error::other)?);
        let high_water_mark = HighWaterMark {
            jump: self.jump(&permit),
            ..body.high_water_mark.into()
        };
        Ok(StoredPermit {
            file: self.clone(),
            held: HeldPermit {
                permit,
                high_water_mark,
                stopped: body.stopped,
            },
            key: body.key,
            prefix: body.prefix,
            waited: body.waited,
            return_codes: body.return_codes,
            tried: body.tried,
            is_shared: false,
        })
    }
}

impl StoredPermit {
    fn new(file: PermitFile, held: HeldPermit, license: &License) -> Self {
        Self {
            file,
            held,
            key: String::new(),
            prefix: license.prefix().to_owned(),
            waited: None,
            return_codes: Vec::new(),
            tried: None,
            is_shared: false,
        }
    }

    fn is_of_license(&self, permit: &Permit) -> bool {
        self.held.permit.claims.license == permit.claims.license
    }

    pub(crate) fn is_of(&self, key: &str) -> bool {
        self.key == key_hash(key)
    }

    pub(crate) fn is_trial(&self) -> bool {
        self.held.permit.claims.is_trial
    }

    fn body(&self) -> Body {
        let Permit {
            text, chain, display, ..
        } = &*self.held.permit;
        Body {
            permit: text.clone(),
            chain: chain.clone(),
            display: StoredDisplay {
                common: display.clone(),
                renewal_url: display.renewal_url.clone(),
            },
            high_water_mark: (&self.held.high_water_mark).into(),
            key: self.key.clone(),
            prefix: self.prefix.clone(),
            waited: self.waited.map(canonical::seconds),
            return_codes: self.return_codes.clone(),
            stopped: self.held.stopped,
            tried: self.tried.map(canonical::seconds),
        }
    }

    /// Replaces the file. The caller holds its lock.
    pub(crate) fn write(&self) -> io::Result<()> {
        let (file, body) = (&self.file, self.body());
        if let Err(error) = file.write_jump(&self.held) {
            log::debug!("The jump of the clock is not saved: {error}");
        }
        if self.held.stopped.is_some() {
            let written = file.write_body(STOPPED, &body);
            return private::erase(&file.path(VALID)).and(written);
        }
        file.write_body(VALID, &body)?;
        private::erase(&file.path(STOPPED)).map(drop)
    }

    /// Deletes the permit for a return or a deactivation, and records its end so that it cannot be imported again. If
    /// the server has ended the permit, it is deleted even without that record.
    ///
    /// Its kept key is deleted too, because the next start would activate this machine again.
    pub(crate) fn give_up(&self, is_ended_by_server: bool) -> Result<(), Error> {
        let (files, given_up) = (&self.file.files, &self.held.permit);
        let kept = files.kept_key(given_up);
        if let Some(kept) = kept.filter(|kept| kept.read().is_some_and(|key| self.is_of(&key))) {
            kept.give_up()?;
        }
        // The license's record is about to be replaced, and may be all that disables an earlier permit.
        let all = stems(&files.directory).filter_map(|stem| files.file(&stem).read().ok());
        all.filter(|earlier| earlier.is_of_license(given_up) && files.has_ended(&earlier.held.permit))
            .try_for_each(|earlier| earlier.file.erase())?;
        let recorded = self.file.locked(|found| {
            let permit = found.map_or_else(|_| given_up.clone(), |stored| stored.held.permit);
            let scopes = [permit.claims.activation.as_str(), ""];
            let recorded = scopes
                .into_iter()
                .try_for_each(|scope| files.record_end(&permit, scope));
            if recorded.is_err() && !is_ended_by_server {
                return recorded.map(Ok);
            }
            self.file.erase().map(|()| recorded)
        })?;
        files.unshare(given_up);
        recorded.or_else(|error| files.find(given_up).map_or(Ok(()), |_| Err(error)))
    }
}

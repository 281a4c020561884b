//! Reports the holds of the application's other licenses, which have no seat to do it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
use std::thread::Builder;
use std::time::{Duration, Instant};

use super::leftovers::Leftovers;
use crate::allowance::{BORROWED, Verifier};
use crate::clock::seconds;
use crate::files::{LoanFiles, MeteredLicense, MeteredLicenses};
use crate::protocol::{Phase, SignedTerms, Standing};
use crate::settings::Settings;
use crate::system;

const DAY: u64 = 86_400;
const REPORT_WITHIN: Duration = Duration::from_secs(5);

/// Works for one seat, in a thread that ends after one pass.
pub(super) struct OtherHolds {
    settings: Settings,
    verifier: Verifier,
    within: Duration,
    /// What the last pass began with.
    last: Mutex<Option<Due>>,
    /// The last pass drops the sender of this channel when it ends.
    done: Mutex<Option<mpsc::Receiver<()>>>,
}

/// A pass is due when one of these changes.
#[derive(Clone, PartialEq)]
struct Due {
    license: String,
    has_meters: bool,
    grace_until: u64,
    day: f64,
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl OtherHolds {
    pub(super) fn new(settings: &Settings, verifier: &Verifier, timeout: f64) -> Arc<Self> {
        Arc::new(Self {
            settings: settings.clone(),
            verifier: verifier.clone(),
            within: Duration::from_secs_f64(timeout.min(REPORT_WITHIN.as_secs_f64())),
            last: Mutex::default(),
            done: Mutex::default(),
        })
    }

    /// Begins a pass if one is due. Without meters on this computer, that opens no file and starts no thread.
    pub(super) fn prepare(self: &Arc<Self>, standing: &Standing) {
        let token = standing.token.as_ref().map(|token| &token.allowance);
        let is_held = standing.phase == Phase::Holding && token.is_none_or(|it| it.signed.session_id != BORROWED);
        let Some(terms) = SignedTerms::of(standing).filter(|_| is_held) else {
            return;
        };
        let due = Due {
            license: terms.names[0].to_owned(),
            has_meters: !terms.display.meters.is_empty(),
            grace_until: token.map_or(0, |it| (it.claims.grace_ends_at.get() / DAY + 1).saturating_mul(DAY)),
            day: (self.settings.clock().now().wall / 86_400.0).floor(),
        };
        // The lock stays until the pass can be waited for.
        let mut last = locked(&self.last);
        if last.replace(due.clone()).as_ref() == Some(&due) {
            return;
        }
        let files = (self.settings.state_dir())
            .and_then(|directory| MeteredLicenses::new(&directory, &self.verifier, terms.names[2], terms.cluster));
        if let Some(files) = files.filter(|files| due.has_meters || files.exist()) {
            let (holds, (running, done)) = (self.clone(), mpsc::channel());
            let _ = system::spawn(Builder::new().name("usher-holds".to_owned()), move || {
                holds.pass(&files, &due);
                drop(running);
            });
            *locked(&self.done) = Some(done);
        }
    }

    /// Waits for the last pass.
    pub(super) fn finish(&self, timeout: Duration) {
        let done = locked(&self.done).take();
        let _ = done.map(|done| done.recv_timeout(timeout.min(REPORT_WITHIN)));
    }

    fn pass(&self, files: &MeteredLicenses, due: &Due) {
        let (mut records, keeps_key) = (files.read(), self.settings.options.keeps_key);
        let kept = keeps_key
            .then(|| self.settings.kept_key().ok()??.stored()?.license)
            .flatten();
        let old = records.remove(&due.license);
        let new = MeteredLicense::new(
            due.grace_until.max(old.map_or(0, |old| old.grace_until)),
            keeps_key && kept.iter().all(|kept| *kept == due.license),
        );
        if due.has_meters && old != Some(new) {
            files.write(&due.license, new);
        }
        if !records.is_empty() {
            self.report(&records, kept.as_deref());
        }
    }

    /// The licenses of which the machine has a valid loan.
    fn lent(&self) -> Option<Vec<String>> {
        let (settings, clock) = (&self.settings, self.settings.clock());
        let files = LoanFiles::find(&settings.state_dir()?, &settings.license().ok()?.0, &self.verifier);
        let licenses = files
            .valid(&clock)
            .map(|loan| loan.token.allowance.claims.license.to_string());
        Some(licenses.collect())
    }

    fn report(&self, records: &BTreeMap<String, MeteredLicense>, kept: Option<&str>) {
        let (settings, deadline) = (&self.settings, Instant::now() + self.within);
        let (Ok(mut transport), Some(files)) = (settings.transport(), settings.permit_files(&self.verifier)) else {
            return;
        };
        let (permits, now) = (files.all(), settings.clock().now());
        let lent = self.lent().unwrap_or_default();
        for (license, record) in records {
            let mut all = permits.iter().map(|stored| &stored.held);
            let held = all.find(|held| held.permit.claims.license.as_str() == license);
            let can_start = now.wall < seconds(record.grace_until) || held.is_some_and(|it| !it.has_run_out(&now));
            let is_replaced = record.is_kept && kept.is_some_and(|kept| kept != license);
            let leftovers = Leftovers {
                license,
                permit: held.map(|held| &*held.permit),
                keeps_offline: lent.contains(license) || (can_start && !is_replaced),
                deadline,
            };
            leftovers.report(settings, &mut transport, &self.verifier.hardware_id);
        }
    }
}

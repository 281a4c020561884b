//! Keeps one license's slow commands from filling the command queue that all licenses share.
//!
//! A command on a license with thousands of tickets or rules takes up to a few milliseconds, and one log entry can have
//! a thousand commands. Each license may therefore have only a limited amount of work in progress. Its further calls
//! wait here, where they do not delay other licenses.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use ledger::id::LicenseId;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The [steps](ledger::Ledger::work) that one license may have under way: about 5 ms.
const STEPS_AT_ONCE: u32 = 50_000;

/// Commands with fewer steps are as fast as any other command, and are not limited.
const STEPS_MIN: u32 = 200;

/// The work that each license has in progress on this node.
#[derive(Debug, Default)]
pub struct Workloads(Mutex<BTreeMap<LicenseId, Arc<Semaphore>>>);

/// Counts as work in progress until it is dropped.
#[derive(Debug)]
pub struct Work {
    _steps: OwnedSemaphorePermit,
}

impl Workloads {
    /// Waits until the license may start `steps` more steps of work, first come, first served. Returns `None` at once
    /// if `steps` is below `STEPS_MIN`.
    pub async fn begin(&self, license: LicenseId, steps: u32) -> Option<Work> {
        if steps < STEPS_MIN {
            return None;
        }
        let steps = self.of(license).acquire_many_owned(steps.min(STEPS_AT_ONCE)).await;
        steps.ok().map(|steps| Work { _steps: steps })
    }

    fn of(&self, license: LicenseId) -> Arc<Semaphore> {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|_, own| Arc::strong_count(own) > 1);
        let new = || Arc::new(Semaphore::new(STEPS_AT_ONCE as usize));
        Arc::clone(all.entry(license).or_insert_with(new))
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[tokio::test]
    async fn only_the_slow_calls_of_the_busy_license_wait() {
        let workloads = Workloads::default();
        let [busy, other] = [1, 2].map(|number| LicenseId::from_bytes([number; 16]));
        let begins = |license, steps| workloads.begin(license, steps).now_or_never();
        let under_way = [begins(busy, STEPS_AT_ONCE / 2), begins(busy, STEPS_AT_ONCE / 2)];
        assert!(begins(busy, STEPS_MIN).is_none());
        assert!(begins(busy, STEPS_MIN - 1).is_some() && begins(other, u32::MAX).is_some());
        drop(under_way);
        assert!(begins(busy, u32::MAX).is_some());
    }
}

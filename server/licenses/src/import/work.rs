//! Proposes the changes of an import, a part in each call.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::try_join_all;
use ledger::Ledger;
use ledger::catalogue::CreateLicense;
use ledger::command::Command;
use ledger::outcome::Outcome;
use ledger::write::Write;
use raft::ProposeError;
use tokio::time::{Instant, sleep};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

use super::changes::{Changes, Stages, Step};
use super::{memory, version_5};
use crate::sharing::removed_users;

/// How many commands are proposed together. The number is small, to leave space in the queue for seat calls.
const AT_ONCE: usize = 128;

/// How long one call makes changes, so that it is answered before clients and proxies give up.
const WORKS_FOR: Duration = Duration::from_secs(2);

/// How long a node caches the remaining changes of an import for the next call.
const KEPT_FOR: Duration = Duration::from_secs(30);

/// The keyed hash of a request.
pub(super) type Digest = [u8; 32];

/// Caches the remaining changes of the latest import on this node, and when they were cached. On a cache miss, the next
/// call reads the table again.
#[derive(Clone, Default)]
pub(super) struct Unfinished(Arc<Mutex<Option<(Digest, Instant, Changes)>>>);

impl Unfinished {
    fn lock(&self) -> MutexGuard<'_, Option<(Digest, Instant, Changes)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Takes the cached changes if they belong to this request. Those of another request are dropped, because this
    /// import can make them stale.
    pub(super) fn take(&self, request: Digest) -> Option<Changes> {
        let (digest, _, changes) = self.lock().take()?;
        (digest == request).then_some(changes)
    }

    pub(super) fn keep(&self, api: &Api, request: Digest, changes: Changes) {
        *self.lock() = Some((request, Instant::now(), changes));
        let unfinished = self.clone();
        // The cache entry expires, because it contains license keys and uses much memory.
        api.metrics().workers().spawn_once("import", async move {
            sleep(KEPT_FOR).await;
            unfinished.lock().take_if(|(_, since, _)| since.elapsed() >= KEPT_FOR);
        });
    }
}

/// Proposes and removes steps until [`WORKS_FOR`] has passed. Returns the number of steps done.
pub(super) async fn advance(api: &Api, caller: &Caller, stages: &mut Stages) -> Result<usize, ApiError> {
    let (started, mut done) = (Instant::now(), 0);
    let is_new =
        |(_, command): &&Step| matches!(command.license_write().map(|put| put.license), Some(Write::Create(_)));
    memory::check_new_licenses(api, stages.iter().flatten().filter(is_new).count())?;
    for stage in stages {
        while !stage.is_empty() {
            if done > 0 && started.elapsed() >= WORKS_FOR {
                return Ok(done);
            }
            let steps: Vec<Step> = stage.drain(..AT_ONCE.min(stage.len())).collect();
            try_join_all(steps.iter().map(|step| propose(api, caller, step))).await?;
            for (_, command) in &steps {
                if let Some(Write::Create(create)) = command.license_write().map(|put| put.license) {
                    removed_users::deny_in_new_pool(api, caller, create.id).await?;
                }
            }
            done += steps.len();
        }
    }
    Ok(done)
}

async fn propose(api: &Api, caller: &Caller, (row, command): &Step) -> Result<(), ApiError> {
    // Other steps may be committed, so an error must not claim that nothing was changed.
    let applied = api.propose(caller.one_of_many(api, command.clone())).await;
    let applied = applied.map_err(|error| match error {
        ProposeError::MemoryFull => memory::stopped(),
        _ => ProposeError::OutcomeUnknown.into(),
    });
    let Outcome::Rejected(rejection) = applied?.outcome else {
        return Ok(());
    };
    // A rejection is ignored if the change already exists: an earlier attempt of this import may still be running on
    // another node.
    let is_created = |ledger: &Ledger, create: &CreateLicense| {
        ledger
            .license(create.id)
            .filter(|known| known.key == create.key)
            .map(|_| ())
    };
    let license = command.license_write().map(|put| put.license);
    let exists = |ledger: &Ledger| match (command, &license) {
        (Command::CreateCustomer(create), _) => ledger.customer(create.id).map(|_| ()),
        (_, Some(Write::Create(create))) => is_created(ledger, create),
        _ => version_5::is_suspended_already(ledger, command).then_some(()),
    };
    api.find(exists)
        .await
        .map_err(|_| ProposeError::OutcomeUnknown)?
        .ok_or_else(|| {
            let why = ApiError::from(rejection).problem("").detail;
            ApiError::new(Code::Conflict, format!("The import stopped at row {row}. {why}"))
        })
}

//! Lists the machines of a license, deactivates this one, and forgets the kept key. None of this needs a seat.

use std::time::{Duration, Instant};

use crate::activation::Activation;
use crate::error::{Error, ErrorAction};
use crate::files::{KeptKey, StoredPermit};
use crate::identity::Identity;
use crate::meter::Leftovers;
use crate::net::{Transport, attempt_timeout};
use crate::options::Options;
use crate::permit::{Permit, calls};
use crate::seat::RELEASE_WITHIN;
use crate::settings::{KeySource, Settings};

const FILES_STAY: &str = "The seat is free, but its files on this computer cannot be changed. Check the free space, and \
                          that your folders can be written.";

impl Options {
    /// The machines on which the license is activated. Fails with `FORBIDDEN` if the plan does not list them.
    pub fn machines(&self) -> Result<Vec<Activation>, Error> {
        self.with_settings(|settings| {
            let (license, KeySource::Given | KeySource::Kept) = settings.license()? else {
                return Err(settings.missing_key());
            };
            let verifier = settings
                .machine(&license)
                .and_then(|machine| settings.verifier(&license, &machine))
                .ok();
            let (mut transport, timeout) = connect(settings)?;
            let asker = (license.key.as_str(), verifier.as_ref());
            let answer = transport.round(|transport, index, has_others| {
                calls::list(transport, index, attempt_timeout(timeout, has_others), asker)
            })?;
            Ok(Activation::listed(&answer))
        })
    }

    /// Frees this machine's seat for another machine, and deletes its permits and the kept key. The server must be
    /// reachable, and the call uses one of the license's moves. Returns `false` if this machine has neither a paid
    /// permit nor a kept key. A borrowed seat must be returned first.
    ///
    /// A running [`Seat`](crate::Seat) is lost within 20 seconds, as in other processes.
    /// [`Seat::deactivate`](crate::Seat::deactivate) releases it immediately.
    pub fn deactivate(&self) -> Result<bool, Error> {
        self.with_settings(|settings| {
            let kept = settings.kept_key().ok().flatten();
            let has_key = self.keeps_key && kept.iter().any(KeptKey::has_any);
            let forget = || kept.as_ref().map_or(Ok(false), KeptKey::give_up);
            let Some(identity) = Identity::look(settings)?.filter(|found| has_key || found.has_key_or_permit()) else {
                return Ok(false);
            };
            if identity.source == KeySource::Trial && identity.bought().next().is_some() {
                return Ok(false);
            }
            // Sort the permit that a start uses first. With a given key and without `keep_key`, only that permit is
            // deactivated.
            let mut paid: Vec<&StoredPermit> = identity.bought().collect();
            paid.sort_by_key(|stored| identity.permit().is_none_or(|used| !std::ptr::eq(*stored, used)));
            if identity.source == KeySource::Given && !self.keeps_key {
                paid.truncate(1);
            }
            if paid.is_empty() && !has_key {
                return Ok(false);
            }
            if let Some(directory) = settings.state_dir() {
                identity.loans(&directory).require_none(&settings.clock())?;
            }
            let (entered, source) = settings.license()?;
            let key = matches!(source, KeySource::Given | KeySource::Kept).then_some(entered.key.as_str());
            for (at, stored) in paid.into_iter().enumerate() {
                // Skip permits for all accounts. They do not belong to this user, unless a start uses them.
                if at > 0 && stored.held.permit.claims.is_for_all_accounts {
                    continue;
                }
                end_activation(settings, &identity, &stored.held.permit, key)?;
                stored
                    .give_up(true)
                    .map_err(|error| error.for_user(FILES_STAY, ErrorAction::Retry))?;
                forget()?;
            }
            forget().map(|_| true)
        })
    }

    /// Ends the activation of a running seat whose permit could not be saved. Returns `false` if the permit has a file.
    pub(crate) fn deactivate_unsaved(&self, permit: &Permit) -> Result<bool, Error> {
        self.with_settings(|settings| {
            let is_unsaved = |identity: &Identity| identity.files.iter().all(|files| files.find(permit).is_none());
            let Some(identity) = Identity::look(settings)?.filter(is_unsaved) else {
                return Ok(false);
            };
            let is_entered = matches!(identity.source, KeySource::Given | KeySource::Kept);
            let key = is_entered.then_some(identity.license.key.as_str());
            end_activation(settings, &identity, permit, key)?;
            let kept = settings.kept_key().ok().flatten().filter(KeptKey::has_any);
            kept.map_or(Ok(false), |kept| kept.give_up()).map(|_| true)
        })
    }

    /// Deletes the key that [`keep_key`](Self::keep_key) has stored. A permit stays valid.
    pub fn forget_key(&self) -> Result<(), Error> {
        self.with_settings(|settings| settings.kept_key()?.map_or(Ok(()), |kept| kept.forget()))
    }
}

fn end_activation(settings: &Settings, identity: &Identity, permit: &Permit, key: Option<&str>) -> Result<(), Error> {
    let ((mut transport, timeout), verifier) = (connect(settings)?, &identity.verifier);
    let leftovers = Leftovers {
        license: permit.claims.license.as_str(),
        permit: Some(permit),
        keeps_offline: false,
        deadline: Instant::now() + timeout.min(RELEASE_WITHIN),
    };
    leftovers.report(settings, &mut transport, &verifier.hardware_id);
    let asker = (permit, key, verifier);
    transport.round(|transport, index, has_others| {
        calls::deactivate(transport, index, attempt_timeout(timeout, has_others), asker)
    })
}

/// The transport, and the timeout of one attempt.
fn connect(settings: &Settings) -> Result<(Transport, Duration), Error> {
    let transport = settings.transport()?;
    let timeout = Duration::from_secs_f64(settings.pace(transport.servers.len())?.timeout);
    Ok((transport, timeout))
}

//! Who asks for a seat: the key, the machine, and the permits that the application already has.

use std::path::Path;

use crate::allowance::Verifier;
use crate::error::Error;
use crate::files::{LoanFiles, PermitFiles, StoredPermit};
use crate::machine::{License, Machine};
use crate::release_date::ReleaseDate;
use crate::settings::{KeySource, Settings};

pub(crate) struct Identity {
    pub(crate) license: License,
    pub(crate) source: KeySource,
    pub(crate) machine: Machine,
    pub(crate) verifier: Verifier,
    /// The permit files. `None` without a state directory or without a root.
    pub(crate) files: Option<PermitFiles>,
    /// The application's permits, newest first.
    pub(crate) permits: Vec<StoredPermit>,
    /// Whether a kept key is ignored, because it is that of another computer.
    pub(crate) has_copied_key: bool,
    released: Option<ReleaseDate>,
}

impl Identity {
    /// Like `find`, but fails if there is neither a key nor a permit.
    pub(crate) fn require(settings: &Settings) -> Result<Self, Error> {
        Self::find(settings)?.ok_or_else(|| settings.missing_key())
    }

    /// Returns the identity, or `None` if there is neither a key nor a permit.
    pub(crate) fn find(settings: &Settings) -> Result<Option<Self>, Error> {
        Ok(Self::look(settings)?.filter(Self::has_key_or_permit))
    }

    /// Like `find`, but also returns an identity that has neither a key nor a permit. Returns `None` only if permits
    /// cannot even be searched for.
    pub(crate) fn look(settings: &Settings) -> Result<Option<Self>, Error> {
        let (license, source) = settings.license()?;
        // Return `None` instead of an error about the root, because the missing key is the more useful error.
        if source == KeySource::Missing && (license.product.is_none() || settings.signers().is_err()) {
            return Ok(None);
        }
        let mut found = Self::of(settings, license, source)?;
        if found.has_key_of_other_hardware(settings)? {
            let (license, source) = settings.license_without_kept_key()?;
            found = Self::of(settings, license, source)?;
            found.has_copied_key = true;
        }
        let now = settings.clock().now();
        let is_outdated = found.source == KeySource::Kept && found.of_key().is_some_and(|own| !found.covers(own));
        if is_outdated && found.covering().is_none() {
            let (license, source) = settings.license_without_kept_key()?;
            let tried = Self::of(settings, license, source)?;
            if source == KeySource::Trial && !tried.of_key().is_some_and(|trial| trial.held.has_run_out(&now)) {
                return Ok(Some(tried));
            }
        }
        let needs_no_key = match (found.source, found.of_key()) {
            (KeySource::Given, _) | (KeySource::Kept, None) => false,
            // The kept key may have been stored by an older version of the application, and may not cover this build.
            (KeySource::Kept, Some(own)) => !found.covers(own) && found.covering().is_some(),
            (KeySource::Trial, trial) => {
                found.covering().is_some() || trial.is_some_and(|trial| trial.held.has_run_out(&now))
            }
            (KeySource::Missing, _) => true,
        };
        let bought = found.covering().or(found.bought().next()).filter(|_| needs_no_key);
        match bought.map(|bought| found.license.without_key(&bought.prefix)) {
            Some(license) => Self::of(settings, license, KeySource::Missing).map(Some),
            None => Ok(Some(found)),
        }
    }

    pub(crate) fn has_key_or_permit(&self) -> bool {
        self.source != KeySource::Missing || self.bought().next().is_some()
    }

    /// Why an earlier activation of this computer is not used.
    pub(crate) fn why_not_activated(&self) -> Option<String> {
        let files = self.files.as_ref().filter(|_| self.bought().next().is_none())?;
        files.why_none(&self.license)
    }

    /// Whether the key has the shape of usher's own keys, but wrong check digits.
    pub(crate) fn has_mistyped_key(&self) -> bool {
        let groups: Vec<&str> = self.license.key.split('-').skip(1).collect();
        let has_form = groups.len() == 6 && (28..=32).contains(&groups.concat().len());
        has_form && pasted::LicenseKey::parse(&self.license.key).is_err()
    }

    /// Whether the key is a kept key that has activated only other hardware, and was not entered on this machine.
    fn has_key_of_other_hardware(&self, settings: &Settings) -> Result<bool, Error> {
        let (KeySource::Kept, None, Some(files)) = (self.source, self.permit(), &self.files) else {
            return Ok(false);
        };
        let is_agreed = settings
            .kept_key()?
            .is_some_and(|kept| kept.was_entered_on(&self.verifier.parts.header()));
        Ok(!is_agreed && files.is_of_other_hardware(&self.license.key))
    }

    fn of(settings: &Settings, license: License, source: KeySource) -> Result<Self, Error> {
        let machine = settings.machine(&license)?;
        let verifier = settings.verifier(&license, &machine)?;
        let files = settings.permit_files(&verifier);
        let mut identity = Self {
            license,
            source,
            machine,
            verifier,
            files,
            permits: Vec::new(),
            has_copied_key: false,
            released: settings.released().ok().flatten(),
        };
        identity.permits = identity.read_permits();
        Ok(identity)
    }

    /// Reads the application's permits from the files. If a product is named, only that product's permits verify.
    pub(crate) fn read_permits(&self) -> Vec<StoredPermit> {
        let mut permits = self.files.as_ref().map(PermitFiles::all).unwrap_or_default();
        permits.retain(|stored| self.license.product.is_some() || stored.prefix == self.license.prefix());
        permits
    }

    /// The machine's loans. Without an entered key, those of all keys are used.
    pub(crate) fn loans(&self, directory: &Path) -> LoanFiles {
        let mut files = LoanFiles::find(directory, &self.license, &self.verifier);
        files
            .key
            .take_if(|_| !matches!(self.source, KeySource::Given | KeySource::Kept));
        files
    }

    /// The permit that a start uses.
    pub(crate) fn permit(&self) -> Option<&StoredPermit> {
        match self.source {
            KeySource::Missing => self.covering().or(self.bought().next()),
            _ => self.of_key(),
        }
    }

    fn of_key(&self) -> Option<&StoredPermit> {
        self.permits.iter().find(|stored| stored.is_of(&self.license.key))
    }

    /// The latest paid permit that covers this build.
    fn covering(&self) -> Option<&StoredPermit> {
        self.bought().find(|stored| self.covers(stored))
    }

    fn covers(&self, stored: &StoredPermit) -> bool {
        stored.held.permit.cover(self.released).is_ok()
    }

    /// The paid permits.
    pub(crate) fn bought(&self) -> impl Iterator<Item = &StoredPermit> {
        self.permits.iter().filter(|stored| !stored.is_trial())
    }
}

//! Who asks for a seat: the key, the machine, and the permits that the application already has.

use crate::allowance::Verifier;
use crate::error::Error;
use crate::files::{PermitFiles, StoredPermit};
use crate::machine::{License, Machine};
use crate::settings::{KeySource, Settings};

pub(crate) struct Identity {
    pub(crate) license: License,
    pub(crate) source: KeySource,
    pub(crate) machine: Machine,
    pub(crate) verifier: Verifier,
    /// `None` without a state directory or without a root.
    pub(crate) files: Option<PermitFiles>,
    /// The application's permits, starting with the one that was issued last.
    pub(crate) permits: Vec<StoredPermit>,
}

impl Identity {
    /// Fails if there is neither a key nor a permit.
    pub(crate) fn require(settings: &Settings<'_>) -> Result<Self, Error> {
        Self::find(settings)?.ok_or_else(|| settings.missing_key())
    }

    /// `None` if there is neither a key nor a permit.
    pub(crate) fn find(settings: &Settings<'_>) -> Result<Option<Self>, Error> {
        let (license, source) = settings.license()?;
        // The missing key is the more useful error.
        if source == KeySource::Missing && (license.product.is_none() || settings.signers().is_err()) {
            return Ok(None);
        }
        let mut found = Self::of(settings, license, source)?;
        if found.has_key_of_other_hardware(settings)? {
            let (license, source) = settings.license_without_kept_key()?;
            found = Self::of(settings, license, source)?;
        }
        let prefix = found.bought().next().map(|bought| bought.prefix.clone());
        match (found.source, prefix) {
            (KeySource::Trial | KeySource::Missing, Some(prefix)) => {
                let license = found.license.without_key(&prefix);
                Self::of(settings, license, KeySource::Missing).map(Some)
            }
            (KeySource::Missing, None) => Ok(None),
            _ => Ok(Some(found)),
        }
    }

    /// Whether the key is a kept one that has activated only other hardware, and was not entered on this one.
    fn has_key_of_other_hardware(&self, settings: &Settings<'_>) -> Result<bool, Error> {
        let (KeySource::Kept, None, Some(files)) = (self.source, self.permit(), &self.files) else {
            return Ok(false);
        };
        let is_agreed = settings
            .kept_key()?
            .is_some_and(|kept| kept.was_entered_on(&self.verifier.parts.header()));
        Ok(!is_agreed && files.is_of_other_hardware(&self.license.key))
    }

    fn of(settings: &Settings<'_>, license: License, source: KeySource) -> Result<Self, Error> {
        let machine = settings.machine(&license)?;
        let verifier = settings.verifier(&license, &machine)?;
        let directory = settings.state_dir().filter(|_| verifier.roots().is_some());
        let files = directory.map(|directory| PermitFiles::new(&directory, &verifier));
        let mut identity = Self {
            license,
            source,
            machine,
            verifier,
            files,
            permits: Vec::new(),
        };
        identity.permits = identity.read_permits();
        Ok(identity)
    }

    /// The application's permits as the files have them at this moment. With a product, only its permits verify.
    pub(crate) fn read_permits(&self) -> Vec<StoredPermit> {
        let mut permits = self.files.as_ref().map(PermitFiles::all).unwrap_or_default();
        permits.retain(|stored| self.license.product.is_some() || stored.prefix == self.license.prefix());
        permits
    }

    /// The permit that a start uses.
    pub(crate) fn permit(&self) -> Option<&StoredPermit> {
        match self.source {
            KeySource::Missing => self.bought().next(),
            _ => self.permits.iter().find(|stored| stored.is_of(&self.license.key)),
        }
    }

    /// The permits that are no trial.
    pub(crate) fn bought(&self) -> impl Iterator<Item = &StoredPermit> {
        self.permits.iter().filter(|stored| !stored.is_trial())
    }
}

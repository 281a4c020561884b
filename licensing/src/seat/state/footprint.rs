//! How many sessions each license keeps in memory. No rule depends on it: nodes use it to limit their callers.

use std::collections::BTreeMap;

use crate::id::LicenseId;
use crate::seat::{ClientInfo, Session};

/// Client texts of this size take about as much memory as a session.
const TEXT_BYTES_PER_SESSION: usize = 512;

/// Live and ended sessions. A live session with long client texts counts several times.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Footprint {
    by_license: BTreeMap<LicenseId, u64>,
    total: u64,
}

impl Footprint {
    pub(crate) fn of(&self, license: LicenseId) -> u64 {
        self.by_license.get(&license).copied().unwrap_or(0)
    }

    pub(crate) const fn total(&self) -> u64 {
        self.total
    }

    pub(crate) fn add(&mut self, license: LicenseId, weight: u64) {
        *self.by_license.entry(license).or_insert(0) += weight;
        self.total += weight;
    }

    pub(crate) fn remove(&mut self, license: LicenseId, weight: u64) {
        self.total -= weight;
        match self.by_license.get_mut(&license) {
            Some(stored) if *stored > weight => *stored -= weight,
            _ => drop(self.by_license.remove(&license)),
        }
    }
}

/// How many times a live session counts.
pub(crate) fn weight(session: &Session) -> u64 {
    let bytes = session.client.as_deref().map_or(0, text_bytes);
    1 + (bytes / TEXT_BYTES_PER_SESSION) as u64
}

fn text_bytes(client: &ClientInfo) -> usize {
    let ClientInfo {
        instance,
        hostname,
        app,
        version,
        os,
        sdk,
    } = client;
    let texts = [instance, hostname, app, version, os, sdk];
    texts.into_iter().flatten().map(|text| text.len()).sum()
}

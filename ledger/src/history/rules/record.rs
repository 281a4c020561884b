//! Writes the audit log and counts usage.

use std::sync::Arc;

use crate::actor::Actor;
use crate::audit::{AuditEvent, AuditLeaf, AuditRecord, LeafV1};
use crate::history::state::Counted;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::time::Hour;
use crate::version::Feature;

impl Ledger {
    /// Appends a leaf to the audit log.
    pub(crate) fn record(&mut self, actor: Actor, event: AuditEvent) {
        self.record_with_host(actor, None, event);
    }

    /// Appends a leaf with the name of the client's computer, if it reported one.
    pub(crate) fn record_with_host(&mut self, actor: Actor, host: Option<Arc<str>>, event: AuditEvent) {
        let index = self.meta.audit.size();
        let is_nameless = match event {
            // These records get no host name. Trial statistics need them for longer than host names may be kept, and an
            // erased customer's names must not be stored again.
            AuditEvent::Activated { license, .. } | AuditEvent::Deactivated { license, .. } => {
                self.is_trial(license) || self.license(license).is_some_and(|row| self.is_erased(row.customer))
            }
            _ => false,
        };
        let host = host.filter(|_| !(is_nameless && self.supports(Feature::Erasure)));
        self.has_news |= !event.is_routine();
        let content = LeafV1 {
            index,
            seq: self.meta.seq,
            at: self.meta.at,
            actor,
            event,
        };
        let leaf = match host {
            Some(host) if self.supports(Feature::HostNames) => AuditLeaf::WithHost { content, host },
            _ => AuditLeaf::V1(content),
        };
        let leaf = leaf.encode();
        self.meta.audit.append(&leaf);
        self.audit.push(AuditRecord { index, leaf });
    }

    /// Counts an event of a license in the current hour.
    pub(crate) fn count(&mut self, license: LicenseId, what: Counted) {
        let hour = Hour::of(self.meta.at);
        if !self.hours.count(license, hour, what) {
            self.settle_hour(license);
            self.hours.count(license, hour, what);
        }
    }

    /// Closes a license's earlier usage hours, and opens the current hour with the seats that are in use. Call this
    /// before a seat is taken or freed, so that the hour's peak includes the seats that were carried over.
    pub(crate) fn settle_hour(&mut self, license: LicenseId) -> Hour {
        let hour = Hour::of(self.meta.at);
        self.hours.settle(license, hour, self.sessions.seats(license));
        hour
    }
}

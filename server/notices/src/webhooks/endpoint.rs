//! Endpoints: the vendor's URLs that receive events, with their secrets.

use std::collections::BTreeSet;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit, Mac};
use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::ClusterId;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use sha2::Sha256;
use usher_node::documents::{self, Document, Stored};
use usher_node::encrypted::Encrypted;
use usher_node::keyed_hash::LookupKey;
use utoipa::ToSchema;
use zeroize::Zeroizing;

use super::event::EventType;

/// The maximum number of endpoints.
pub(crate) const ENDPOINTS_MAX: usize = 10;

/// An endpoint is disabled after failing for this long without any success.
const FAILING_MAX: Span = Span::from_secs(3 * 86_400);

const SECRET_PREFIX: &str = "whsec_";

/// Why an endpoint is not called.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum DisabledReason {
    /// A person disabled the endpoint.
    Manual,
    /// The endpoint answered with status 410.
    Gone,
    /// Every attempt failed for three days.
    Failing,
    /// This cluster is a copy of the cluster in which the endpoint was enabled.
    Copy,
}

/// A stored endpoint.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Endpoint {
    /// The cluster in which the endpoint was enabled.
    pub(crate) cluster: Option<ClusterId>,
    /// The endpoint's URL, which may contain a secret.
    pub(crate) url: Encrypted,
    /// The event types that the endpoint receives; all if empty.
    pub(crate) events: BTreeSet<EventType>,
    /// The signing secret.
    pub(crate) secret: Encrypted,
    /// The secret before the last rotation, and until when requests are also signed with it.
    pub(crate) previous: Option<(Encrypted, At)>,
    /// Why the endpoint is disabled.
    pub(crate) disabled: Option<DisabledReason>,
    /// The first failure since the last success.
    pub(crate) failing_since: Option<At>,
    /// When the endpoint was created.
    pub(crate) created_at: At,
    /// The size of the audit log when the endpoint was created. Earlier records cause no events for this endpoint.
    pub(crate) audit_from: u64,
    /// Increases with each change by a person.
    pub(crate) version: u32,
}

impl Document for Endpoint {
    const COLLECTION: Collection = Collection::named("webhooks");
}

impl Endpoint {
    pub(crate) fn new_secret(lookup: &LookupKey, random: &[u8; 32]) -> Encrypted {
        Encrypted::new(
            lookup,
            &Zeroizing::new(format!("{SECRET_PREFIX}{}", STANDARD.encode(random))),
        )
    }

    pub(crate) fn disabled_in(&self, cluster: Option<ClusterId>) -> Option<DisabledReason> {
        self.disabled
            .or((self.cluster != cluster).then_some(DisabledReason::Copy))
    }

    pub(super) fn wants(&self, kind: EventType) -> bool {
        self.events.is_empty() || self.events.contains(&kind)
    }

    /// Returns the previous secret and its expiry, if requests are still signed with it.
    pub(crate) fn previous_at(&self, now: At) -> Option<&(Encrypted, At)> {
        self.previous.as_ref().filter(|(_, until)| now < *until)
    }

    /// The header `webhook-signature` for a content: one signature per secret.
    pub(super) fn sign(&self, lookup: &LookupKey, content: &str, now: At) -> String {
        let sign = |secret: &Encrypted| {
            let key = Zeroizing::new(
                STANDARD
                    .decode(secret.decrypt(lookup)?.strip_prefix(SECRET_PREFIX)?)
                    .ok()?,
            );
            let mac = Hmac::<Sha256>::new_from_slice(&key).ok()?.chain_update(content);
            Some(format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes())))
        };
        let secrets = [Some(&self.secret), self.previous_at(now).map(|(secret, _)| secret)];
        secrets
            .into_iter()
            .flatten()
            .filter_map(sign)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Records the status of an attempt; `None` if there was no answer.
    pub(super) fn record(&mut self, status: Option<u16>, now: At) {
        if matches!(status, Some(200..300)) {
            self.failing_since = None;
        } else if status == Some(410) {
            self.disabled.get_or_insert(DisabledReason::Gone);
        } else if now.since(*self.failing_since.get_or_insert(now)) >= FAILING_MAX {
            self.disabled.get_or_insert(DisabledReason::Failing);
        }
    }
}

/// Returns a warning for each endpoint that usher has disabled. It lacks the URL, which may contain a secret.
pub fn warnings(ledger: &Ledger) -> Vec<String> {
    let warning = |Stored { id, value, .. }: Stored<Endpoint>| {
        let cause = match value.disabled? {
            DisabledReason::Gone => "it answered with status 410",
            DisabledReason::Failing => "it failed for three days",
            DisabledReason::Manual | DisabledReason::Copy => return None,
        };
        Some(format!(
            "The webhook endpoint {id} is disabled, because {cause}. Its events are lost after 14 days. Repair the \
             receiver, then run `usher webhook enable {id}` and `usher webhook replay`. If it is not needed, remove it."
        ))
    };
    documents::all(ledger).filter_map(warning).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_is_disabled_after_three_days_without_a_success() {
        let day = |day: u64| At::from_ms(day * 86_400_000);
        let mut endpoint = Endpoint {
            cluster: None,
            url: Encrypted::new(&LookupKey::from_bytes([1; 32]), ""),
            events: BTreeSet::new(),
            secret: Endpoint::new_secret(&LookupKey::from_bytes([1; 32]), &[2; 32]),
            previous: None,
            disabled: None,
            failing_since: None,
            created_at: day(0),
            audit_from: 0,
            version: 1,
        };
        for (at, status) in [(0, None), (2, Some(204)), (3, Some(500)), (5, None)] {
            endpoint.record(status, day(at));
        }
        assert_eq!(endpoint.disabled, None);
        endpoint.record(Some(302), day(6));
        assert_eq!(endpoint.disabled, Some(DisabledReason::Failing));
    }
}

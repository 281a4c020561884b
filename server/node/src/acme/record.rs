//! The stored state of a public name, and the calculation of when its next certificate is ordered.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::DocumentId;
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};

use super::failure::{Cause, Failed};
use crate::documents::{self, Document, Stored};
use crate::encrypted::Encrypted;

/// The longest backoff. A retry that is scheduled further ahead was planned with a wrong clock, and is ignored.
const PAUSE_MAX: Span = Span::from_secs(8 * 86_400);

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) name: String,
    pub(super) issued: Option<Issued>,
    pub(super) order: Option<OpenOrder>,
    /// The last attempt, if it has failed.
    pub(super) failure: Option<Failure>,
}

impl Document for Record {
    const COLLECTION: Collection = Collection::named("acme_names");
}

/// The certificate in use.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Issued {
    pub(super) directory: String,
    /// The certificate chain, in PEM.
    pub(super) chain: String,
    pub(super) key: Encrypted,
    pub(super) received_at: At,
    pub(super) expires_at: At,
    pub(super) renew_at: At,
    /// When to next ask the authority for renewal information; `None` if the authority does not support that.
    pub(super) ask_at: Option<At>,
}

/// An order that the authority has accepted. Its private key is stored before the certificate is issued, so that the
/// certificate is still usable if the leader fails.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OpenOrder {
    pub(super) directory: String,
    pub(super) url: String,
    pub(super) key: Encrypted,
    /// The hash that the authority expects in the challenge handshake. It is not secret.
    pub(super) challenge: Option<[u8; 32]>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Failure {
    pub(super) directory: String,
    pub(super) cause: Cause,
    pub(super) detail: String,
    /// The number of consecutive failures. All causes except `Authority` are counted together.
    pub(super) count: u32,
    pub(super) retry_at: At,
}

impl Issued {
    /// Schedules the renewal after two thirds of the certificate's lifetime. The authority may suggest another time
    /// later.
    pub(super) fn new(directory: &str, chain: String, key: Encrypted, now: At, expires_at: At) -> Self {
        let mut issued = Self {
            directory: directory.to_owned(),
            chain,
            key,
            received_at: now,
            expires_at,
            renew_at: now,
            ask_at: Some(now),
        };
        issued.renew_at = now.after(issued.part(2, 3));
        issued
    }

    /// A fraction of the certificate's lifetime.
    pub(super) fn part(&self, numerator: u64, denominator: u64) -> Span {
        Span::from_ms(self.expires_at.since(self.received_at).ms() / denominator * numerator)
    }

    /// Moves the renewal to a random time in the authority's suggested window, unless it is already in that window. The
    /// time is clamped, so that a wrong window can neither let the certificate expire nor cause a loop of orders.
    pub(super) fn follow(&mut self, (start, end): (At, At), random: u64) {
        // Ignore a window that ends before the certificate was received: it shows that the local clock is ahead.
        if end >= self.received_at && !(start..=end).contains(&self.renew_at) {
            let earliest = self.received_at.after(self.part(1, 10).min(Span::from_secs(3_600)));
            let chosen = start.after(Span::from_ms(random % end.since(start).ms().max(1)));
            self.renew_at = chosen.clamp(earliest, self.received_at.after(self.part(9, 10)));
        }
    }
}

impl Record {
    pub(super) fn id(name: &str) -> DocumentId {
        documents::id_of(&[name])
    }

    pub(super) fn read(ledger: &Ledger, name: &str) -> Option<Stored<Self>> {
        documents::get(ledger, Self::id(name))
    }

    /// The last failure at this authority.
    pub(super) fn failure_at(&self, directory: &str) -> Option<&Failure> {
        self.failure.as_ref().filter(|it| it.directory == directory)
    }

    /// Returns when a new certificate from the authority `directory` is due, or time 0 if one is due now.
    ///
    /// A certificate from another authority is replaced at once, unless it was received after `started_at`, this node's
    /// start. In that case the nodes have different settings, and otherwise every change of leader would replace it.
    pub(super) fn wanted_at(&self, directory: &str, started_at: At) -> At {
        let counts = |it: &&Issued| it.directory == directory || it.received_at > started_at;
        self.issued.as_ref().filter(counts).map_or_default(|it| it.renew_at)
    }

    /// Like [`wanted_at`](Self::wanted_at), but not before the backoff from the last failure has ended.
    pub(super) fn order_at(&self, directory: &str, started_at: At, now: At) -> At {
        let retry_at = self.failure_at(directory).map(|it| it.retry_at);
        let retry_at = retry_at.filter(|at| at.since(now) <= PAUSE_MAX);
        self.wanted_at(directory, started_at).max(retry_at.unwrap_or_default())
    }

    /// Records a failure and schedules the next attempt. `asked_for` is the authority's `Retry-After`.
    pub(super) fn fail(&mut self, directory: &str, Failed { cause, detail }: Failed, asked_for: Option<Span>, now: At) {
        // Count all failed validations together, because the authority's rate limit does not distinguish their causes.
        let is_alike = |it: &&Failure| (it.cause == Cause::Authority) == (cause == Cause::Authority);
        let count = self.failure_at(directory).filter(is_alike).map_or(0, |it| it.count);
        let count = count.saturating_add(1);
        // Cap the backoff, so that even a short-lived certificate gets ten attempts in the last third of its lifetime.
        let issued = self.issued.as_ref().filter(|_| cause != Cause::Clock);
        let longest = issued.map_or(PAUSE_MAX, |it| it.part(1, 30));
        let pause = asked_for.unwrap_or_else(|| cause.pause(count).min(longest));
        // Keep the order after an outage or a rate limit, because the authority may already have issued its
        // certificate.
        self.order
            .take_if(|_| !matches!(cause, Cause::Authority | Cause::RateLimit));
        self.failure = Some(Failure {
            directory: directory.to_owned(),
            cause,
            detail,
            count,
            retry_at: now.after(pause.clamp(Span::from_secs(1), PAUSE_MAX)),
        });
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const DAY: u64 = 86_400_000;

    fn with_certificate() -> Record {
        let key = serde_json::from_str("\"\"").unwrap();
        Record {
            issued: Some(Issued::new(
                "a",
                String::new(),
                key,
                At::from_ms(DAY),
                At::from_ms(91 * DAY),
            )),
            ..Record::default()
        }
    }

    #[test]
    fn a_failure_delays_the_renewal_and_keeps_the_certificate() {
        let (mut record, now) = (with_certificate(), At::from_ms(61 * DAY));
        assert_eq!(record.order_at("a", now, now), now);
        record.fail("a", Failed::new(Cause::Dns, ""), None, now);
        record.fail("a", Failed::new(Cause::ClosedPort, ""), None, now);
        assert_eq!(record.order_at("a", now, now).since(now), Span::from_secs(300));
        record.fail(
            "a",
            Failed::new(Cause::RateLimit, ""),
            Some(Span::from_secs(7_000)),
            now,
        );
        assert_eq!(record.order_at("a", now, now).since(now), Span::from_secs(7_000));
        assert_eq!(record.issued, with_certificate().issued);
    }

    #[test]
    fn changed_authority_replaces_only_certificates_older_than_the_node_start() {
        let wanted_at = |started| with_certificate().wanted_at("b", At::from_ms(started)).ms();
        assert_eq!([wanted_at(0), wanted_at(2 * DAY)], [61 * DAY, 0]);
    }

    #[test]
    fn backoff_planned_with_a_wrong_clock_is_ignored() {
        let mut record = with_certificate();
        record.fail("a", Failed::new(Cause::Authority, ""), None, At::from_ms(9_000 * DAY));
        assert_eq!(
            record.order_at("a", At::default(), At::from_ms(2 * DAY)),
            At::from_ms(61 * DAY)
        );
    }

    proptest! {
        #[test]
        fn any_suggested_window_leaves_time_for_the_renewal(start in 0..200 * DAY, end in prop_oneof![0..DAY, 0..200 * DAY], random: u64) {
            let mut issued = with_certificate().issued.unwrap();
            issued.follow((At::from_ms(start), At::from_ms(end)), random);
            let at = issued.renew_at.ms();
            prop_assert!((DAY + 3_600_000..=82 * DAY).contains(&at));
            if end < DAY {
                prop_assert_eq!(at, 61 * DAY);
            }
            if 2 * DAY < start && start < end && end < 82 * DAY {
                prop_assert!((start..=end).contains(&at));
            }
        }
    }
}

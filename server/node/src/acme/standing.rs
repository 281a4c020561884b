//! The state of each public name, for the API and the metrics.

use ledger::time::{At, Span};

use super::PublicCertificates;
use super::failure::Cause;
use super::record::Record;
use crate::documents::{self, Transaction};

/// A due order normally begins within this time. If it does not, the leader has other settings or is busy with
/// another name.
const BEGINS_WITHIN: Span = Span::from_secs(60);
const ENDS_WITHIN: Span = Span::from_secs(900);

/// The certificate status of a public name.
#[derive(Debug, Clone)]
pub struct Standing {
    pub name: String,
    /// When the name's certificate expires; `None` before the first certificate is issued.
    pub expires_at: Option<At>,
    pub has_expired: bool,
    /// When the next order begins; `None` if it is due or in progress.
    pub order_at: Option<At>,
    pub problem: Option<Problem>,
}

/// Why a name gets no new certificate, or why this node cannot serve the certificate.
#[derive(Debug, Clone)]
pub struct Problem {
    pub cause: Cause,
    /// The error message from the authority or from the operating system.
    pub detail: Option<String>,
}

impl PublicCertificates {
    pub fn standings(&self) -> Vec<Standing> {
        self.0.settings.names.iter().map(|name| self.standing(name)).collect()
    }

    /// The names that have a certificate in the ledger, but are not in this node's settings.
    pub fn other_names(&self) -> Vec<String> {
        let records = self
            .0
            .cluster
            .ledger(documents::all::<Record>)
            .map(|stored| stored.value);
        let is_other = |it: &Record| it.issued.is_some() && !self.0.settings.names.contains(&it.name);
        records.filter(is_other).map(|it| it.name).collect()
    }

    fn standing(&self, name: &str) -> Standing {
        let (cluster, directory, now) = (&self.0.cluster, &self.0.settings.directory, self.now());
        let record = cluster.ledger(|ledger| Record::read(ledger, name));
        let record = record.map_or_default(|stored| stored.value);
        let order_at = record.order_at(directory, self.0.started_at, now);
        let is_busy = || {
            cluster
                .ledger(documents::all::<Record>)
                .any(|it| it.value.order.is_some())
        };
        let late = now.since(order_at.max(self.0.started_at));
        let is_ignored = late > ENDS_WITHIN || (late > BEGINS_WITHIN && !is_busy());
        // Hide the failure of a renewal that is not due. A wrong clock may have started it.
        let is_wanted = record.wanted_at(directory, self.0.started_at) <= now;
        let failure = record.failure_at(directory).filter(|_| is_wanted);
        let problem = match self.port_error() {
            Some(error) => Some((Cause::Listener, Some(error))),
            None if is_ignored => Some((Cause::NotOrdered, None)),
            None => failure.map(|it| (it.cause, Some(it.detail.clone()))),
        };
        Standing {
            name: name.to_owned(),
            has_expired: record.issued.as_ref().is_some_and(|it| it.expires_at <= now),
            expires_at: record.issued.map(|it| it.expires_at),
            order_at: Some(order_at).filter(|at| *at > now),
            problem: problem.map(|(cause, detail)| Problem { cause, detail }),
        }
    }

    /// Returns a transaction that ends the backoff of every failed name, except after a rate limit.
    pub fn retry(&self) -> Transaction {
        let (mut transaction, now) = (Transaction::default(), self.now());
        for name in &self.0.settings.names {
            if let Some(mut stored) = self.0.cluster.ledger(|ledger| Record::read(ledger, name))
                && let Some(failure) = &mut stored.value.failure
                && failure.cause != Cause::RateLimit
                && failure.retry_at > now
            {
                failure.retry_at = now;
                transaction.update(&stored);
            }
        }
        transaction
    }
}

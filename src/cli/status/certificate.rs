//! When the cluster's certificate expires.

use jiff::{SignedDuration, Timestamp};

use crate::cli::cells::minute;
use crate::cli::output::{Cell, Style};
use crate::cli::parse;
use crate::client::api::{ClusterView, PublicCertificate};

/// A certificate should be renewed this long before it expires.
const RENEW_WITHIN: SignedDuration = SignedDuration::from_hours(30 * 24);

/// The cluster's certificate that expires first. Its remaining time counts from the later of the cluster clock and the
/// system clocks.
#[derive(Clone, Copy)]
pub(super) struct Certificate<'a> {
    cluster: &'a ClusterView,
    left: SignedDuration,
}

impl<'a> Certificate<'a> {
    /// Reads the certificate's expiry from a node's view of the cluster.
    pub(super) fn of(cluster: &'a ClusterView) -> Option<Self> {
        let left = cluster.certified_until().timestamp()?.duration_since(now(cluster)?);
        Some(Self { cluster, left })
    }

    /// Whether the certificate has expired, so that nothing can be signed.
    fn has_expired(self) -> bool {
        self.left <= SignedDuration::ZERO
    }

    /// Whether the cluster was never certified.
    fn is_missing(self) -> bool {
        self.cluster.certified_until().to_string().starts_with("1970-")
    }

    /// The time of expiry. If that is soon, also the remaining time. The cluster's notices say how to renew it.
    pub(super) fn in_words(self) -> Cell {
        let until = minute(self.cluster.certified_until());
        let until = until.as_text();
        if self.is_missing() {
            return Cell::new("no certificate yet").styled(Style::Bad);
        }
        if self.cluster.site() == Some(true) {
            return Cell::new(format!("{until}, with the grant"));
        }
        if self.has_expired() {
            return Cell::new(format!("{until}, expired")).styled(Style::Bad);
        }
        if self.left >= RENEW_WITHIN {
            return Cell::new(until);
        }
        let left = parse::seconds_text(u64::try_from(self.left.as_secs()).unwrap_or(0));
        Cell::new(format!("{until}, in {left}")).styled(Style::Warning)
    }
}

/// A line for each public name. Problems with these names are printed with the cluster's notices.
pub(in crate::cli) fn public_certificates(cluster: &ClusterView) -> Vec<(&'static str, Cell)> {
    let line = |it: &PublicCertificate| {
        let (name, until) = (it.name(), minute(it.expires_at()));
        let line = match until.as_text() {
            _ if !it.expires_at().exists() => Cell::new(format!("{name}, no certificate yet")).styled(Style::Warning),
            until => Cell::new(format!("{name}, certified until {until}")),
        };
        ("public name", line)
    };
    cluster.public_certificates().iter().map(line).collect()
}

/// Whether an order has failed for a name without a valid certificate.
pub(super) fn lacks_public(cluster: &ClusterView) -> bool {
    let has_failed = |it: &PublicCertificate| it.cause().is_some() && it.expires_at().timestamp() <= now(cluster);
    cluster.public_certificates().iter().any(has_failed)
}

/// The later of the cluster clock and the system clocks.
fn now(cluster: &ClusterView) -> Option<Timestamp> {
    cluster.at().timestamp().max(cluster.system_time().timestamp())
}

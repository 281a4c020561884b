//! Reading the ledger's own state: its numbers, its times and its version.

use crate::command::{Command, Request};
use crate::id::{ClusterId, RequestId, Seq};
use crate::ledger::Ledger;
use crate::time::{At, SessionTime};
use crate::version::{ClusterVersion, Feature};

/// The ledger itself.
impl Ledger {
    /// The number of the last command.
    pub const fn seq(&self) -> Seq {
        self.meta.seq
    }

    /// The cluster's clock as of the last entry.
    pub const fn at(&self) -> At {
        self.meta.at
    }

    /// Session time as of the last entry.
    pub const fn session_time(&self) -> SessionTime {
        self.meta.session_time
    }

    /// The cluster's id, once it was created.
    pub const fn cluster_id(&self) -> Option<ClusterId> {
        self.meta.cluster
    }

    /// The cluster version, which selects the commands and rules in use. Every member supports it.
    pub const fn cluster_version(&self) -> ClusterVersion {
        self.meta.cluster_version
    }

    /// Whether the cluster version includes a feature. A corrected rule calls this, and keeps its old behavior if the
    /// result is false.
    pub fn supports(&self, feature: Feature) -> bool {
        self.meta.cluster_version >= feature.since()
    }

    /// The command that says most exactly what `command` changes, if that is another one. From cluster version 6, a
    /// new name and new settings arrive in the same shape, but a site allows only one, and a refusal names which it was.
    pub(crate) fn narrowest_shape(&self, command: &Command) -> Option<Command> {
        self.supports(Feature::Commands).then(|| command.oldest_shape())?
    }

    /// Whether the result of a request is stored.
    pub fn has_answered(&self, request: RequestId) -> bool {
        self.answers.get(request, self.meta.session_time).is_some()
    }

    /// Whether a result is stored for this request id, and for the same request content.
    pub fn is_repetition(&self, request: Request) -> bool {
        let stored = self.answers.get(request.id, self.meta.session_time);
        stored.is_some_and(|answer| answer.request == request)
    }
}

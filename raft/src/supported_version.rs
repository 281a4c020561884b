//! How nodes of different releases exchange which cluster versions they support.

use ledger::version::ClusterVersion;
use serde::{Deserialize, Deserializer, Serialize};

/// The newest cluster version that a node supports. A message that ends before this field is read as version 1, so that
/// even the oldest node learns why it is refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct SupportedVersion(ClusterVersion);

impl SupportedVersion {
    /// What this release supports.
    pub const OURS: Self = Self(ClusterVersion::NEWEST);

    pub const fn version(self) -> ClusterVersion {
        self.0
    }

    /// The reason why a node that supports at most this version cannot be a member of a cluster at `version`. `None` if
    /// it can.
    pub(crate) fn refusal(self, version: ClusterVersion) -> Option<String> {
        let (supported, oldest) = (self.0, ClusterVersion::OLDEST_SERVED);
        let ours = env!("CARGO_PKG_VERSION");
        if supported < oldest {
            return Some(format!(
                "the node runs a release of usher that is too old to work with usher {ours}: install usher {ours} on it. If \
                 it has data, start it with the setting upgrade.from_older"
            ));
        }
        (supported < version).then(|| {
            format!(
                "the cluster uses version {version}, but the node's release of usher supports only versions up to \
                 {supported}: install usher {ours} or newer on the node"
            )
        })
    }
}

impl<'de> Deserialize<'de> for SupportedVersion {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Ok(Self(ClusterVersion::deserialize(from).unwrap_or(ClusterVersion::V1)))
    }
}

#[cfg(test)]
mod tests {
    use ledger::id::NodeId;

    use super::*;
    use crate::wire::{Answer, Hello, PROTOCOL, Reply};

    #[test]
    fn a_node_before_0_5_0_is_refused_at_any_cluster_version() {
        // The greeting of 0.1.0, which ends before the supported version.
        let first: Hello = postcard::from_bytes(&[&[1][..], &[7; 16], &[1, 2]].concat()).unwrap();
        assert_eq!((first.protocol, first.to), (PROTOCOL, NodeId::new(2)));
        for supports in [first.supports, SupportedVersion(ClusterVersion::V4)] {
            let why = supports.refusal(ClusterVersion::V1).unwrap();
            assert!(why.contains("too old") && why.contains("upgrade.from_older"), "{why}");
        }
    }

    #[test]
    fn a_node_of_0_5_0_is_refused_once_the_upgrade_is_finished() {
        let previous = SupportedVersion(ClusterVersion::V5);
        assert_eq!(previous.refusal(ClusterVersion::V5), None);
        let why = previous.refusal(ClusterVersion::V6).unwrap();
        assert!(why.contains("uses version 6") && why.contains("up to 5"), "{why}");
    }

    #[test]
    fn a_reply_starts_with_the_bytes_of_0_5_0_and_is_read_from_them() {
        let released = [9, 6, 1, 7, 1];
        let written = postcard::to_vec(&Reply::new(9, true, Answer::ReadIndex(Some(7)))).unwrap();
        assert_eq!(written, [&released[..], &[0]].concat());
        let reply: Reply = postcard::from_bytes(&released).unwrap();
        assert_eq!((reply.wall_ms, reply.is_synchronised), (9, true));
        assert!(matches!(reply.into_answer(), Answer::ReadIndex(Some(7))));
    }
}

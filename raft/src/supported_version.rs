//! How nodes of different releases exchange which cluster versions they support.

use ledger::version::ClusterVersion;
use serde::{Deserialize, Deserializer, Serialize};

/// The newest cluster version that a node supports.
///
/// In a message, this field comes after all fields of release 0.1.0, which neither sends nor expects it. That release
/// ignores the field, because postcard does not read beyond the fields that it knows. A message without the field is
/// read as version 1.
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
        let supported = self.0;
        (supported < version).then(|| {
            format!(
                "the cluster uses version {version}, but the node's release of usher supports only versions up to \
                 {supported}: install usher {} or newer on the node",
                env!("CARGO_PKG_VERSION")
            )
        })
    }
}

impl<'de> Deserialize<'de> for SupportedVersion {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        // Decoding fails only if the message ends before this field, which means that the sender is release 0.1.0.
        Ok(Self(ClusterVersion::deserialize(from).unwrap_or(ClusterVersion::V1)))
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use ledger::id::{ClusterId, NodeId};

    use super::*;
    use crate::frame;
    use crate::wire::{Answer, Hello, JOIN_BYTES_MAX, JoinRequest, PROTOCOL, Reply, Synchronised};

    /// A greeting and a request to join, each in its frame, as commit 53e2513 wrote them.
    const FIRST_HELLO: &str = "130000000107070707070707070707070707070707 0102";
    const FIRST_JOIN_REQUEST: &str = "\
        85000000 01 01010101010101010101 02020202020202020202020202020202 0374776f 0d31302e302e302e323a34363031 \
        1368747470733a2f2f74776f2e6578616d706c65 \
        410485f587263cf40f139d420af51f07e23bde17d178acc82931c443d65fdf76e4e6685861d35254c32c05e55880ee5b4b4d1b0d1fe68dcf\
        ce3486bec36731f2a875 0101";

    fn bytes(hex: &str) -> Vec<u8> {
        let digits: Vec<u8> = hex.bytes().filter(|byte| !byte.is_ascii_whitespace()).collect();
        let byte = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16).unwrap();
        digits.chunks(2).map(byte).collect()
    }

    fn read<T: serde::de::DeserializeOwned>(mut stream: &[u8]) -> T {
        let read = frame::read(&mut stream, JOIN_BYTES_MAX).now_or_never();
        read.expect("bytes in memory are there at once").unwrap()
    }

    /// The contents of a message's frame, without the length prefix.
    fn written(message: &impl Serialize) -> Vec<u8> {
        let mut stream = Vec::new();
        let written = frame::write(&mut stream, message).now_or_never();
        written.expect("memory takes bytes at once").unwrap();
        stream.split_off(4)
    }

    #[test]
    fn a_message_from_the_first_release_reads_as_version_1() {
        let hello: Hello = read(&bytes(FIRST_HELLO));
        assert_eq!(
            (hello.protocol, hello.from, hello.to),
            (PROTOCOL, NodeId::new(1), NodeId::new(2))
        );
        assert_eq!(hello.supports.version(), ClusterVersion::V1);
        let request: JoinRequest = read(&bytes(FIRST_JOIN_REQUEST));
        assert_eq!((&*request.name, request.replaces), ("two", Some(NodeId::new(1))));
        assert_eq!(request.supports.version(), ClusterVersion::V1);
    }

    /// Release 0.1.0 reads the fields that it knows from the start of a frame, and ignores the rest.
    #[test]
    fn a_message_starts_with_the_bytes_of_the_first_release() {
        let hello = Hello {
            protocol: PROTOCOL,
            cluster: ClusterId::from_bytes([7; 16]),
            from: NodeId::new(1),
            to: NodeId::new(2),
            supports: SupportedVersion::OURS,
            greeting: None,
            address: None,
        };
        assert_eq!(written(&hello), [&bytes(FIRST_HELLO)[4..], &[5, 0, 0]].concat());
        let request: JoinRequest = read(&bytes(FIRST_JOIN_REQUEST));
        let request = JoinRequest {
            supports: SupportedVersion::OURS,
            ..request
        };
        assert_eq!(written(&request), [&bytes(FIRST_JOIN_REQUEST)[4..], &[5]].concat());
        assert_eq!(
            read::<JoinRequest>(&frame_of(&written(&request))).supports,
            SupportedVersion::OURS
        );
    }

    /// A reply to `ReadIndex`, as commit 53e2513 wrote it.
    const FIRST_REPLY: &str = "04000000 090601 07";

    #[test]
    fn the_clock_of_the_first_release_counts_as_not_synchronised() {
        let reply: Reply = read(&bytes(FIRST_REPLY));
        assert!(matches!(
            (reply.wall_ms, reply.answer, reply.synchronised),
            (9, Answer::ReadIndex(Some(7)), Synchronised(false))
        ));
        let reply = Reply {
            wall_ms: 9,
            answer: Answer::ReadIndex(Some(7)),
            synchronised: Synchronised(true),
        };
        assert_eq!(written(&reply), [&bytes(FIRST_REPLY)[4..], &[1]].concat());
        assert_eq!(
            read::<Reply>(&frame_of(&written(&reply))).synchronised,
            Synchronised(true)
        );
    }

    fn frame_of(message: &[u8]) -> Vec<u8> {
        let length = u32::try_from(message.len()).unwrap();
        [&length.to_le_bytes(), message].concat()
    }

    #[test]
    fn a_refusal_names_both_versions_and_what_to_install() {
        let first = SupportedVersion(ClusterVersion::V1);
        assert_eq!(first.refusal(ClusterVersion::V1), None);
        let why = first.refusal(ClusterVersion::V2).unwrap();
        assert!(
            why.contains("uses version 2") && why.contains("versions up to 1"),
            "{why}"
        );
        assert!(
            why.contains(&format!("install usher {}", env!("CARGO_PKG_VERSION"))),
            "{why}"
        );
    }
}

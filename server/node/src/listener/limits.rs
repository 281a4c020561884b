//! The limits of a listener, and how a node's memory and file descriptors reduce them.

use std::time::Duration;

use axum::http::header::CONNECTION;
use axum::http::{Request, StatusCode};
use axum::response::{IntoResponse, Response};

/// The memory of an idle TLS connection, rounded up.
const CONNECTION_BYTES: u64 = 32 << 10;

/// Connections may use at most 1/`MEMORY_DIVISOR` of a node's memory.
const MEMORY_DIVISOR: u64 = 8;

/// Descriptors reserved for other purposes than API connections: peers in both directions, the ops listener, files, and
/// the process itself.
const DESCRIPTORS_RESERVED: u64 = 384;

/// Limits on the resources of connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ServeLimits {
    /// The maximum duration of a TLS handshake.
    pub handshake_within: Duration,
    /// The maximum time to receive a request's headers, from the first byte.
    pub head_within: Duration,
    /// The maximum idle time of a connection.
    pub idle_max: Duration,
    /// How long requests may continue during shutdown.
    pub drain_within: Duration,
    /// The maximum number of connections.
    pub connections_max: usize,
    /// The constraint that determines `connections_max`.
    pub limited_by: LimitedBy,
    /// The maximum number of connections from one address.
    pub connections_per_source_max: usize,
    /// The maximum number of concurrent requests on one HTTP/2 connection.
    pub streams_max: u32,
    /// The maximum size of a request's headers in bytes. A connection keeps a buffer of this size, which must fit into
    /// its share of the memory.
    pub head_bytes_max: u32,
}

/// The tightest constraint on the number of connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitedBy {
    Setting,
    Memory,
    Descriptors,
    /// The fixed limit of the port for probes and metrics.
    OpsPort,
}

impl LimitedBy {
    /// Advice for the operator on how to allow more connections.
    pub const fn remedy(self) -> &'static str {
        match self {
            Self::Setting => "Raise limits.connections_max",
            Self::Memory => "Give the node more memory",
            Self::Descriptors => "Allow the node more open files (`ulimit -n`, or LimitNOFILE= of the service)",
            Self::OpsPort => "This was at ops.listen, which only probes and monitoring should reach",
        }
    }
}

impl Default for ServeLimits {
    fn default() -> Self {
        Self {
            handshake_within: Duration::from_secs(10),
            head_within: Duration::from_secs(10),
            idle_max: Duration::from_secs(75),
            drain_within: Duration::from_secs(10),
            connections_max: 16_384,
            limited_by: LimitedBy::Setting,
            connections_per_source_max: 4_096,
            streams_max: 256,
            head_bytes_max: 16 * 1024,
        }
    }
}

/// The size of a request's target and headers.
pub fn head_bytes<B>(request: &Request<B>) -> usize {
    let target = request.uri().path_and_query().map_or(0, |it| it.as_str().len());
    let headers = request.headers().iter();
    target
        + headers
            .map(|(name, value)| name.as_str().len() + value.len())
            .sum::<usize>()
}

impl ServeLimits {
    /// The answer to a request whose headers are too large. hyper checks only incomplete headers, so it accepts up to
    /// twice the limit if the rest arrives in one read.
    pub(super) fn refuse_head<B>(&self, request: &Request<B>) -> Option<Response> {
        (head_bytes(request) > self.head_bytes_max as usize)
            .then(|| (StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE, [(CONNECTION, "close")]).into_response())
    }

    /// How many requests with a body may run beside the first one of their HTTP/2 connection, on all connections
    /// together. Each takes as much memory as a connection, before any handler can refuse it.
    pub(super) const fn further_requests_max(&self) -> usize {
        self.connections_max.div_ceil(4)
    }

    /// Reduces the limits to what a node with this much memory can hold.
    #[must_use]
    pub fn within_memory(self, bytes: u64) -> Self {
        self.at_most(bytes / MEMORY_DIVISOR / CONNECTION_BYTES, LimitedBy::Memory)
    }

    /// Reduces the limits to what a process with this many descriptors can serve.
    #[must_use]
    pub fn within_descriptors(self, descriptors: u64) -> Self {
        let left = descriptors.saturating_sub(DESCRIPTORS_RESERVED).max(descriptors / 4);
        self.at_most(left, LimitedBy::Descriptors)
    }

    /// Lowers the total limit to `connections`, and the limit per address in proportion.
    fn at_most(self, connections: u64, limited_by: LimitedBy) -> Self {
        let connections_max = usize::try_from(connections).unwrap_or(usize::MAX).max(1);
        if connections_max >= self.connections_max {
            return self;
        }
        // A total above the default does not make an address's share smaller.
        let total = self
            .connections_max
            .min(Self::default().connections_max)
            .max(connections_max);
        let per_source = self.connections_per_source_max.saturating_mul(connections_max) / total;
        Self {
            connections_max,
            limited_by,
            connections_per_source_max: per_source.max(1),
            ..self
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn connections_leave_memory_and_descriptors_for_other_uses() {
        for (memory_mib, descriptors, expected) in [
            (4_096, 65_536, (16_384, 4_096, LimitedBy::Setting)),
            (1_024, 65_536, (4_096, 1_024, LimitedBy::Memory)),
            (1_024, 1_024, (640, 160, LimitedBy::Descriptors)),
            (4_096, 256, (64, 16, LimitedBy::Descriptors)),
            (4_096, 1, (1, 1, LimitedBy::Descriptors)),
        ] {
            let limits = ServeLimits::default().within_memory(memory_mib << 20);
            let limits = limits.within_descriptors(descriptors);
            let (all, of_source) = (limits.connections_max, limits.connections_per_source_max);
            assert_eq!((all, of_source, limits.limited_by), expected);
        }
        let raised = ServeLimits {
            connections_max: 200_000,
            ..ServeLimits::default()
        };
        assert_eq!(raised.within_memory(1 << 30).connections_per_source_max, 1_024);
    }
}

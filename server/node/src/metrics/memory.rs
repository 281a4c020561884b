//! The metrics of the node's memory.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::DescriptorEncoder;

use super::encode::{gauge, whole};
use crate::limits::memory::Memory;

impl Collector for Memory {
    fn encode(&self, mut encoder: DescriptorEncoder) -> fmt::Result {
        let Some(latest) = self.latest() else { return Ok(()) };
        let help = "Memory that the node uses, without cached files";
        gauge(&mut encoder, "memory_used_bytes", help, whole(latest.used_bytes))?;
        let help = "Memory that the node may use";
        gauge(&mut encoder, "memory_limit_bytes", help, whole(latest.limit_bytes))?;
        let help = "Whether the node refuses new sessions, licenses and customers because its memory is nearly full";
        gauge(&mut encoder, "memory_full", help, latest.is_full.into())
    }
}

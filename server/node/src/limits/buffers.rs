//! The memory for bodies that arrive slowly, and for large answers until their client has read them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The size on a node that knows no limit of its memory, and the largest.
const BYTES_MAX: u64 = 64 << 20;

/// The size as a part of a node's memory.
const MEMORY_DIVISOR: u64 = 24;

/// The buffers of all addresses. One address may hold only as much as stays free.
#[derive(Debug, Clone)]
pub struct Buffers(Arc<Mutex<Held>>);

#[derive(Debug)]
struct Held {
    by_source: BTreeMap<IpAddr, u64>,
    free: u64,
}

/// Bytes that are counted until this is dropped.
#[derive(Debug)]
pub struct Buffer {
    of: Buffers,
    source: IpAddr,
    bytes: u64,
}

impl Buffers {
    pub fn new(memory_bytes: Option<u64>) -> Self {
        Self(Arc::new(Mutex::new(Held {
            by_source: BTreeMap::new(),
            free: memory_bytes.map_or(BYTES_MAX, |bytes| BYTES_MAX.min(bytes / MEMORY_DIVISOR)),
        })))
    }

    /// `None` if the address has its share. Its first buffer only has to fit.
    pub fn take(&self, source: IpAddr, bytes: u64) -> Option<Buffer> {
        let mut held = self.held();
        let own = held.by_source.get(&source).copied().unwrap_or(0);
        held.free = held.free.checked_sub(bytes).filter(|free| own <= *free)?;
        held.by_source.insert(source, own + bytes);
        let of = self.clone();
        Some(Buffer { of, source, bytes })
    }

    fn held(&self) -> MutexGuard<'_, Held> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Buffer {
    fn drop(&mut self) {
        let mut held = self.of.held();
        held.free += self.bytes;
        match held.by_source.get_mut(&self.source) {
            Some(own) if *own > self.bytes => *own -= self.bytes,
            _ => drop(held.by_source.remove(&self.source)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_gets_half_of_what_the_others_leave() {
        let buffers = Buffers::new(Some(100 * MEMORY_DIVISOR));
        let all_of = |last: u8| std::iter::from_fn(|| buffers.take([10, 0, 0, last].into(), 1)).collect::<Vec<_>>();
        let held = [all_of(1), all_of(2), all_of(3)];
        assert_eq!(held.each_ref().map(Vec::len), [50, 25, 13]);
        drop(held);
        assert!(buffers.take([10, 0, 0, 1].into(), 100).is_some() && buffers.held().by_source.is_empty());
    }
}

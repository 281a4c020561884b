//! Limits the number of open streams on a node.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use ledger::id::CustomerId;

/// The maximum number of streams per node.
const STREAMS_MAX: u64 = 256;

/// The number of stream slots that are reserved for staff.
const STAFF_RESERVE: u64 = 64;

/// The number of open streams of each customer. The key `None` is the vendor's staff.
#[derive(Debug, Clone, Default)]
pub struct Streams(Arc<Mutex<BTreeMap<Option<CustomerId>, u64>>>);

/// Why a stream cannot be opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NoPlace {
    /// The customer has used its share.
    Share(CustomerId),
    /// All of the node's slots are taken.
    Node,
}

/// The slot of an open stream. Dropping it frees the slot.
#[derive(Debug)]
pub struct Place(Streams, Option<CustomerId>);

impl Streams {
    /// Takes a slot. A customer gets at most `share` slots, and at most half as many as remain free for other
    /// customers.
    pub fn open(&self, customer: Option<CustomerId>, share: u64) -> Result<Place, NoPlace> {
        let mut open = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let of = |customer| open.get(&customer).copied().unwrap_or(0);
        let (own, all) = (of(customer), open.values().sum::<u64>());
        let free = STREAMS_MAX.saturating_sub(all + STAFF_RESERVE.saturating_sub(of(None)));
        match customer {
            Some(customer) if own > 0 && own >= share.min(free / 2) => return Err(NoPlace::Share(customer)),
            Some(_) if free == 0 => return Err(NoPlace::Node),
            None if all >= STREAMS_MAX => return Err(NoPlace::Node),
            _ => {}
        }
        open.insert(customer, own + 1);
        Ok(Place(self.clone(), customer))
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let Self(Streams(open), customer) = self;
        let mut open = open.lock().unwrap_or_else(PoisonError::into_inner);
        match open.get_mut(customer) {
            Some(own) if *own > 1 => *own -= 1,
            _ => drop(open.remove(customer)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn customer_share_shrinks_as_slots_run_out_and_staff_slots_stay_reserved() {
        let streams = Streams::default();
        let take_all = |customer| std::iter::from_fn(|| streams.open(customer, 32).ok()).collect::<Vec<_>>();
        let of_customer = |number| take_all(Some(CustomerId::from_bytes([number; 16])));
        let mut places: Vec<_> = (0..100).map(of_customer).collect();
        let shares: Vec<_> = places.iter().map(Vec::len).collect();
        assert_eq!(shares[..7], [32, 32, 32, 32, 21, 14, 10]);
        assert_eq!(take_all(None).len(), 64);
        places.clear();
        assert_eq!(take_all(None).len(), 256);
    }
}

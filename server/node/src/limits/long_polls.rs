//! The places for long polls. They may use half of a node's connections, and half of those of one address.

use std::net::IpAddr;
use std::sync::Arc;

use crate::listener::ServeLimits;
use crate::listener::connection_limits::{Place, Places};

/// The long polls that a node holds.
#[derive(Debug)]
pub struct LongPolls(Arc<Places>);

/// The place of a long poll. Dropping it frees the place.
#[derive(Debug)]
pub struct LongPoll {
    _place: Place,
}

impl Default for LongPolls {
    fn default() -> Self {
        Self::new(&ServeLimits::default())
    }
}

impl LongPolls {
    pub fn new(limits: &ServeLimits) -> Self {
        Self(Places::new(
            limits.connections_max / 2,
            limits.connections_per_source_max / 2,
        ))
    }

    /// Takes a place; `None` if the client must poll instead.
    pub fn open(&self, address: IpAddr) -> Option<LongPoll> {
        self.0.take(address).ok().map(|place| LongPoll { _place: place })
    }
}

//! The commands that ask for a seat.

use serde::{Deserialize, Serialize};

use crate::activation::ForPermit;
use crate::id::{FingerprintHash, HolderKey, LicenseId, SessionHash, SessionNo};
use crate::people::User;
use crate::seat::{ClientInfo, Mark};
use crate::sharing::{Counts, Facts};
use crate::time::At;

use std::sync::Arc;

/// Take a seat, with further details of the request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquireWith {
    /// The seat, and who asks for it.
    pub who: Acquirer,
    /// At most one of each kind.
    pub details: Vec<Detail>,
}

/// An acquire, by what a token has verified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Acquirer {
    /// Nothing.
    Machine(Acquire),
    /// A user.
    User(AcquireByUser),
    /// A user and their address.
    Address(AcquireByAddress),
}

/// A detail of an acquire.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Detail {
    /// The machine's mark.
    Mark(Mark),
    /// The client takes a permit if the license's seats are activations.
    Permit(ForPermit),
    /// When the application's build was released.
    Released(At),
    /// The units and counted features that it uses.
    Use(Counts),
    /// What is known about it, for rules.
    Facts(Box<Facts>),
    /// It gets a ticket if it does not fit.
    MayWait,
}

/// Take a seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Acquire {
    pub license: LicenseId,
    /// The hash of the session id, which the API derived from license, holder and request.
    pub session: SessionHash,
    /// The holder if counted by fingerprint.
    pub by_fingerprint: HolderKey,
    /// The holder if counted by fingerprint and instance.
    pub by_instance: Option<HolderKey>,
    /// The fingerprint's hash, for tokens.
    pub fingerprint: FingerprintHash,
    /// A session of the same holder that this one replaces.
    pub replaces: Option<SessionNo>,
    /// Information that the client reported.
    pub client: Option<Arc<ClientInfo>>,
}

/// Take a seat for a user whose token was verified.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquireByUser {
    /// The seat.
    pub ask: Acquire,
    /// The holder if counted by user.
    pub by_user: HolderKey,
    /// The holder if counted by user and fingerprint.
    pub by_user_and_fingerprint: HolderKey,
    pub user: Arc<User>,
}

/// Take a seat for a user whose verified token also contains an e-mail address: that in [`User::email`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquireByAddress {
    /// The seat and the user.
    pub by_user: AcquireByUser,
    /// The holder if the license has named seats.
    pub by_address: HolderKey,
}

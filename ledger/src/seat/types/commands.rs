//! The commands that ask for a seat.

use serde::{Deserialize, Serialize};

use crate::activation::ForPermit;
use crate::id::{FingerprintHash, HolderKey, LicenseId, SecretHash, SessionHash, SessionNo};
use crate::people::User;
use crate::seat::{ClientInfo, HardwareHash, SystemUser};
use crate::sharing::{Counts, Facts};
use crate::time::At;
use crate::version::Feature;

use std::sync::Arc;

/// Take a seat, with further details of the request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquireWith {
    /// The seat, and who asks for it.
    pub who: Acquirer,
    /// The details, at most one of each kind.
    pub details: Vec<Detail>,
}

/// An acquire, by how much a user token has verified about its sender.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Acquirer {
    /// No user was verified.
    Machine(Acquire),
    /// A user was verified.
    User(AcquireByUser),
    /// A user and their e-mail address were verified.
    Address(AcquireByAddress),
}

/// A detail of an acquire or a loan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Detail {
    /// The machine's hardware hash.
    HardwareHash(HardwareHash),
    /// The client wants a permit if the license's seats are activations.
    Permit(ForPermit),
    /// When the application's build was released.
    Released(At),
    /// The units and counted features that the request uses.
    Use(Counts),
    /// The facts about the request that the license's rules can match.
    Facts(Box<Facts>),
    /// The request waits in the queue if it cannot be granted now.
    MayWait,
    /// The key by which the API found the license. The acquire is refused if that key was replaced since.
    Key(SecretHash),
    /// The account that runs the application.
    SystemUser(SystemUser),
    /// The user borrows the seat until this time.
    Loan(At),
    /// The application was paused until this request.
    Resumes,
}

impl Detail {
    /// The feature that added the detail.
    pub const fn needs(&self) -> Feature {
        match self {
            Self::HardwareHash(_) | Self::Released(_) => Feature::RequestDetails,
            Self::Permit(_) => Feature::Activations,
            Self::Use(_) => Feature::Units,
            Self::Facts(_) => Feature::Rules,
            Self::MayWait => Feature::Queue,
            Self::Key(_) => Feature::KeyCheck,
            Self::SystemUser(_) => Feature::SystemUsers,
            Self::Loan(_) | Self::Resumes => Feature::ReturningSeats,
        }
    }
}

impl AcquireWith {
    pub(crate) fn needs(&self) -> Feature {
        self.details
            .iter()
            .map(Detail::needs)
            .fold(Feature::RequestDetails, Ord::max)
    }
}

impl Acquirer {
    /// The seat that the command asks for.
    pub const fn seat(&self) -> &Acquire {
        match self {
            Self::Machine(ask) => ask,
            Self::User(by_user) => &by_user.ask,
            Self::Address(by_address) => &by_address.by_user.ask,
        }
    }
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
    /// The request for the seat.
    pub ask: Acquire,
    /// The holder if counted by user.
    pub by_user: HolderKey,
    /// The holder if counted by user and fingerprint.
    pub by_user_and_fingerprint: HolderKey,
    pub user: Arc<User>,
}

/// Take a seat for a user whose verified token also contains an e-mail address, which is in [`User::email`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct AcquireByAddress {
    /// The seat and the user.
    pub by_user: AcquireByUser,
    /// The holder if the license has named seats.
    pub by_address: HolderKey,
}

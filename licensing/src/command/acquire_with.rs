//! An acquire that can be extended without a new command. The rules of [`command`](super) apply.

use serde::{Deserialize, Serialize};

use crate::command::{Acquire, AcquireByAddress, AcquireByUser, Asked, Command, ForPermit};
use crate::machine::Mark;
use crate::sharing::Counts;
use crate::sharing::facts::Facts;
use crate::time::At;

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

impl Acquirer {
    /// The command for this acquire. Without details, it is one that every cluster version knows.
    pub fn with(self, details: Vec<Detail>) -> Command {
        match self {
            who if !details.is_empty() => Command::AcquireWith(Box::new(AcquireWith { who, details })),
            Self::Machine(ask) => Command::Acquire(ask),
            Self::User(by_user) => Command::AcquireByUser(by_user),
            Self::Address(by_address) => Command::AcquireByAddress(by_address),
        }
    }
}

impl<'a> From<&'a AcquireWith> for Asked<'a> {
    fn from(acquire: &'a AcquireWith) -> Self {
        let mut asked = match &acquire.who {
            Acquirer::Machine(ask) => Self::from(ask),
            Acquirer::User(by_user) => Self::from(by_user),
            Acquirer::Address(by_address) => Self::from(by_address),
        };
        for detail in &acquire.details {
            match detail {
                Detail::Mark(mark) => asked.mark = Some(mark),
                Detail::Permit(permit) => asked.permit = Some(permit),
                Detail::Released(at) => asked.released = Some(*at),
                Detail::Use(named) => asked.wants.named = Some(named).filter(|named| !named.is_empty()),
                Detail::Facts(facts) => asked.wants.facts = Some(facts),
                Detail::MayWait => asked.wants.may_wait = true,
            }
        }
        asked
    }
}

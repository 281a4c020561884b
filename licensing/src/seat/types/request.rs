//! A request for a seat, as the rules see it.

use std::sync::Arc;

use crate::activation::ForPermit;
use crate::catalogue::HolderPolicy;
use crate::id::HolderKey;
use crate::loan::BorrowWith;
use crate::seat::{Acquire, AcquireByAddress, AcquireByUser, AcquireWith, Acquirer, Detail, Mark};
use crate::sharing::{Counts, Facts};
use crate::time::At;

/// A requested seat, with the verified data about the user.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Asked<'a> {
    /// The seat.
    pub(crate) ask: &'a Acquire,
    /// The user, if a token verified one.
    pub(crate) user: Option<&'a AcquireByUser>,
    /// The holder for the user's address, if the token contains a verified one.
    pub(crate) by_address: Option<HolderKey>,
    /// The machine's mark, if it sent one.
    pub(crate) mark: Option<&'a Mark>,
    /// The machine's hardware, if its client takes permits.
    pub(crate) permit: Option<&'a ForPermit>,
    /// When the application's build was released, if it says so.
    pub(crate) released: Option<At>,
    /// Its units, its facts and whether it may wait.
    pub(crate) wants: Wants<'a>,
}

impl<'a> From<&'a Acquire> for Asked<'a> {
    fn from(ask: &'a Acquire) -> Self {
        Self {
            ask,
            user: None,
            by_address: None,
            mark: None,
            permit: None,
            released: None,
            wants: Wants::default(),
        }
    }
}

impl<'a> From<&'a AcquireByUser> for Asked<'a> {
    fn from(by_user: &'a AcquireByUser) -> Self {
        Self {
            user: Some(by_user),
            ..Self::from(&by_user.ask)
        }
    }
}

impl<'a> From<&'a AcquireByAddress> for Asked<'a> {
    fn from(acquire: &'a AcquireByAddress) -> Self {
        Self {
            by_address: Some(acquire.by_address),
            ..Self::from(&acquire.by_user)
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

impl Asked<'_> {
    /// The e-mail address in the token.
    pub(crate) fn email(&self) -> Option<&Arc<str>> {
        self.user.and_then(|by_user| by_user.user.email.as_ref())
    }

    /// The holder without marks; `None` if the plan counts by something that no token verified.
    pub(crate) fn holder(&self, policy: HolderPolicy) -> Option<HolderKey> {
        let Self {
            ask, user, by_address, ..
        } = self;
        match policy {
            HolderPolicy::Fingerprint => Some(ask.by_fingerprint),
            HolderPolicy::FingerprintAndInstance => Some(ask.by_instance.unwrap_or(ask.by_fingerprint)),
            HolderPolicy::User => user.map(|by_user| by_user.by_user),
            HolderPolicy::UserAndFingerprint => user.map(|by_user| by_user.by_user_and_fingerprint),
            HolderPolicy::NamedUser => *by_address,
        }
    }
}

/// The part of an acquire or a loan that concerns units, the queue and rules.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Wants<'a> {
    /// The units and counted features, if it names any.
    pub(crate) named: Option<&'a Counts>,
    pub(crate) facts: Option<&'a Facts>,
    pub(crate) may_wait: bool,
}

impl Wants<'_> {
    /// Whether it names exactly this.
    pub(crate) fn names(&self, named: &Counts) -> bool {
        self.named.map_or(named.is_empty(), |own| own == named)
    }
}

impl<'a> From<&'a BorrowWith> for Wants<'a> {
    fn from(with: &'a BorrowWith) -> Self {
        Self {
            named: Some(&with.named).filter(|named| !named.is_empty()),
            facts: Some(&with.facts),
            may_wait: false,
        }
    }
}

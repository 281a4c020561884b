//! A request for a seat in the form that the rules use. Every variant of an acquire or loan command is converted to it.

use std::sync::Arc;

use crate::activation::ForPermit;
use crate::catalogue::HolderPolicy;
use crate::id::{FingerprintHash, HolderKey, LicenseId, SecretHash, SessionHash, SessionNo};
use crate::loan::{Borrow, BorrowWith, PutLoan};
use crate::seat::{
    Acquire, AcquireByAddress, AcquireByUser, AcquireWith, Acquirer, ClientInfo, Detail, HardwareHash, SystemUser,
};
use crate::sharing::{Counts, Facts};
use crate::time::At;

/// A request for a seat.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeatRequest<'a> {
    pub(crate) license: LicenseId,
    /// The hash of the session that the request would start.
    pub(crate) session: &'a SessionHash,
    pub(crate) fingerprint: &'a FingerprintHash,
    /// The holder if counted by fingerprint.
    pub(crate) by_fingerprint: HolderKey,
    /// The holder if counted by fingerprint and instance.
    pub(crate) by_instance: Option<HolderKey>,
    /// The user, if a token verified one.
    pub(crate) user: Option<&'a AcquireByUser>,
    /// The holder for the user's address, if the token contains a verified one.
    pub(crate) by_address: Option<HolderKey>,
    /// A session of the same holder that this one replaces.
    pub(crate) replaces: Option<SessionNo>,
    pub(crate) client: Option<&'a ClientInfo>,
    /// The key by which the API found the license.
    pub(crate) key: Option<&'a SecretHash>,
    /// The machine's hardware hash, if it sent one.
    pub(crate) hardware_hash: Option<&'a HardwareHash>,
    pub(crate) system_user: Option<&'a SystemUser>,
    /// The machine's hardware, if its client supports permits.
    pub(crate) permit: Option<&'a ForPermit>,
    /// When the application's build was released, if the client reports that.
    pub(crate) released: Option<At>,
    /// The units and counted features, if the request names any.
    pub(crate) named: Option<&'a Counts>,
    pub(crate) facts: Option<&'a Facts>,
    /// Whether the request waits in the queue if it cannot be granted now.
    pub(crate) may_wait: bool,
    /// Whether the application was paused until this request.
    pub(crate) resumes: bool,
    /// The end of the loan, if the seat is to be borrowed.
    pub(crate) loan: Option<At>,
    /// The command of an administrator who lends the seat. Without it, a loan is the user's own.
    pub(crate) lent: Option<&'a Borrow>,
}

impl<'a> SeatRequest<'a> {
    /// The request of a machine about which nothing else is known.
    const fn new(
        license: LicenseId,
        session: &'a SessionHash,
        fingerprint: &'a FingerprintHash,
        by_fingerprint: HolderKey,
    ) -> Self {
        Self {
            license,
            session,
            fingerprint,
            by_fingerprint,
            by_instance: None,
            user: None,
            by_address: None,
            replaces: None,
            client: None,
            key: None,
            hardware_hash: None,
            system_user: None,
            permit: None,
            released: None,
            named: None,
            facts: None,
            may_wait: false,
            resumes: false,
            loan: None,
            lent: None,
        }
    }

    fn with(mut self, details: &'a [Detail]) -> Self {
        for detail in details {
            match detail {
                Detail::HardwareHash(hardware_hash) => self.hardware_hash = Some(hardware_hash),
                Detail::Permit(permit) => self.permit = Some(permit),
                Detail::Released(at) => self.released = Some(*at),
                Detail::Use(named) => self.named = Some(named).filter(|named| !named.is_empty()),
                Detail::Facts(facts) => self.facts = Some(facts),
                Detail::MayWait => self.may_wait = true,
                Detail::Key(key) => self.key = Some(key),
                Detail::SystemUser(user) => self.system_user = Some(user),
                Detail::Loan(until) => self.loan = self.loan.or(Some(*until)),
                Detail::Resumes => self.resumes = true,
            }
        }
        self
    }

    /// The instance, which names the client's process.
    pub(crate) fn instance(&self) -> Option<&'a str> {
        self.client?.instance.as_deref()
    }

    /// The e-mail address in the token.
    pub(crate) fn email(&self) -> Option<&Arc<str>> {
        self.user.and_then(|by_user| by_user.user.email.as_ref())
    }

    /// The holder under a policy, ignoring hardware hashes. `None` if the policy counts by user or address, and no
    /// token has verified one.
    pub(crate) fn holder(&self, policy: HolderPolicy) -> Option<HolderKey> {
        match policy {
            HolderPolicy::Fingerprint => Some(self.by_fingerprint),
            HolderPolicy::FingerprintAndInstance => Some(self.by_instance.unwrap_or(self.by_fingerprint)),
            HolderPolicy::User => self.user.map(|by_user| by_user.by_user),
            HolderPolicy::UserAndFingerprint => self.user.map(|by_user| by_user.by_user_and_fingerprint),
            HolderPolicy::NamedUser => self.by_address,
            HolderPolicy::SystemUser => Some(self.system_user.map_or(self.by_fingerprint, |it| it.by_name)),
            HolderPolicy::SystemUserAndFingerprint => Some(
                self.system_user
                    .map_or(self.by_fingerprint, |it| it.by_name_and_fingerprint),
            ),
        }
    }

    /// The holder key for the hardware hash under a policy. `None` if the request has no hardware hash, or if the
    /// policy does not count by machine.
    pub(crate) fn counted_hardware_hash(&self, policy: HolderPolicy) -> Option<HolderKey> {
        let hardware_hash = self.hardware_hash?;
        match (policy, self.system_user) {
            (HolderPolicy::User | HolderPolicy::NamedUser, _) | (HolderPolicy::SystemUser, Some(_)) => None,
            (HolderPolicy::FingerprintAndInstance, _) => {
                Some(hardware_hash.by_instance.unwrap_or(hardware_hash.by_machine))
            }
            (HolderPolicy::UserAndFingerprint, _) => hardware_hash.by_user_and_machine,
            (HolderPolicy::SystemUserAndFingerprint, Some(user)) => user.by_name_and_machine,
            (HolderPolicy::Fingerprint | HolderPolicy::SystemUser | HolderPolicy::SystemUserAndFingerprint, _) => {
                Some(hardware_hash.by_machine)
            }
        }
    }
}

impl<'a> From<&'a Acquire> for SeatRequest<'a> {
    fn from(ask: &'a Acquire) -> Self {
        Self {
            by_instance: ask.by_instance,
            replaces: ask.replaces,
            client: ask.client.as_deref(),
            ..Self::new(ask.license, &ask.session, &ask.fingerprint, ask.by_fingerprint)
        }
    }
}

impl<'a> From<&'a AcquireByUser> for SeatRequest<'a> {
    fn from(by_user: &'a AcquireByUser) -> Self {
        Self {
            user: Some(by_user),
            ..Self::from(&by_user.ask)
        }
    }
}

impl<'a> From<&'a AcquireByAddress> for SeatRequest<'a> {
    fn from(acquire: &'a AcquireByAddress) -> Self {
        Self {
            by_address: Some(acquire.by_address),
            ..Self::from(&acquire.by_user)
        }
    }
}

impl<'a> From<&'a AcquireWith> for SeatRequest<'a> {
    fn from(acquire: &'a AcquireWith) -> Self {
        let request = match &acquire.who {
            Acquirer::Machine(ask) => Self::from(ask),
            Acquirer::User(by_user) => Self::from(by_user),
            Acquirer::Address(by_address) => Self::from(by_address),
        };
        request.with(&acquire.details)
    }
}

impl<'a> From<&'a Borrow> for SeatRequest<'a> {
    fn from(borrow: &'a Borrow) -> Self {
        Self {
            client: borrow.client.as_deref(),
            loan: Some(borrow.until),
            lent: Some(borrow),
            ..Self::new(
                borrow.license,
                &borrow.session,
                &borrow.fingerprint,
                borrow.by_fingerprint,
            )
        }
    }
}

impl<'a> From<&'a BorrowWith> for SeatRequest<'a> {
    fn from(with: &'a BorrowWith) -> Self {
        Self {
            named: Some(&with.named).filter(|named| !named.is_empty()),
            facts: Some(&with.facts),
            ..Self::from(&with.borrow)
        }
    }
}

impl<'a> From<&'a PutLoan> for SeatRequest<'a> {
    fn from(put: &'a PutLoan) -> Self {
        Self::from(&put.borrow).with(&put.details)
    }
}

//! Activations, the settings of their plans, and permits.
//!
//! Clients that do not support permits get ordinary sessions, which belong to their machine's activation.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::activation::{Hardware, Part};
use crate::catalogue::Entitlements;
use crate::id::{ActivationNo, CustomerId, LicenseId, Seq};
use crate::seat::ClientInfo;
use crate::time::{At, SessionTime, Span};

const DAY: Span = Span::from_secs(86_400);

/// The grace period of a license that has more activations than seats. All its machines keep running for this long.
pub const OVER_SEATS_FOR: Span = Span::from_secs(14 * 86_400);

/// The reason for the end of a session whose activation has ended.
pub const DEACTIVATED: &str = "this computer was deactivated";

/// The reason for the end of a session whose activation is beyond the license's seats.
pub const BEYOND_SEATS: &str = "the license has fewer seats than activated computers";

/// The settings of a plan whose seats are activations.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActivationTerms {
    /// How long a machine runs after its last check; `None`: forever.
    pub offline_for: Option<Span>,
    /// How often a client renews its permit while it is online.
    pub check_every: Span,
    /// An activation is freed automatically if its machine is silent for this long; `None`: never.
    pub free_after: Option<Span>,
    /// How many activations a customer may end in a period. With `None`, the limit is the number of seats, but at least
    /// five.
    pub moves: Option<u32>,
    pub moves_period: Span,
    /// Whether a client may choose its fingerprint instead of measuring hardware.
    pub allows_chosen_fingerprints: bool,
    /// Whether applications may list and replace machines with only the license key. With `None`, they may if the
    /// license has at most ten seats.
    pub lists_machines: Option<bool>,
    /// Makes the plan a trial of this length for each machine. The seats then limit how many machines are remembered.
    pub trial: Option<Span>,
}

impl Default for ActivationTerms {
    fn default() -> Self {
        Self {
            offline_for: Some(Span::from_secs(30 * 86_400)),
            check_every: DAY,
            free_after: Some(Span::from_secs(90 * 86_400)),
            moves: None,
            moves_period: Span::from_secs(90 * 86_400),
            allows_chosen_fingerprints: false,
            lists_machines: None,
            trial: None,
        }
    }
}

impl ActivationTerms {
    /// The moves in a period for a license with this many seats.
    pub fn moves_for(&self, seats: u32) -> u32 {
        self.moves.unwrap_or(seats.max(5))
    }

    /// Whether the key of a license with this many seats may list and replace machines.
    pub fn lists_machines_for(&self, seats: u32) -> bool {
        self.trial.is_none() && self.lists_machines.unwrap_or(seats <= 10)
    }

    /// The extra time that is added to an activation's stored deadlines. Checks within this time need no write.
    pub(crate) fn slack(&self) -> Span {
        self.offline_for
            .map_or(DAY, |span| DAY.min(Span::from_ms(span.ms() / 2)))
    }
}

/// A machine that holds a seat.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Activation {
    pub license: LicenseId,
    /// The activation's number: the sequence number of the command that created it.
    pub no: ActivationNo,
    /// The fingerprint that the machine reports. Clients without permits find their activation by it.
    pub fingerprint: Part,
    /// The machine's hardware at its first measurement. Empty until a client that measures hardware has called.
    pub hardware: Hardware,
    /// Information that the machine reported.
    pub client: Option<Arc<ClientInfo>>,
    pub activated_at: At,
    /// When the machine last called. The value may be up to a day behind.
    pub seen_at: At,
    /// No permit or token of this activation is valid after this time. [`At::MAX`] if an endless permit was signed.
    pub permit_until: At,
    /// When the activation is freed automatically; [`SessionTime::MAX`]: never.
    pub frees_at: SessionTime,
    /// The end of the machine's trial.
    pub trial_ends_at: Option<At>,
    /// The hash of the return code, if the permit was carried to the machine as a file.
    pub return_hash: Option<Part>,
}

impl Activation {
    /// The memory of an activation with its index entries, without the client information.
    pub(crate) const BYTES: u64 = 480;

    pub(crate) fn bytes(&self) -> u64 {
        Self::BYTES + self.client.as_deref().map_or(0, ClientInfo::bytes)
    }
}

/// The permits of a license that their machines returned before they expired.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReturnedPermits {
    pub license: LicenseId,
    /// The expiry times of these permits, in ascending order. Past times are removed at the next return.
    pub ends: Vec<At>,
}

impl ReturnedPermits {
    /// The maximum length of `ends`. Only the latest times are kept, so that a return stays cheap.
    pub const COUNTED_MAX: usize = 1_000;
}

/// A license's state for ending activations: its moves, its grace period above the seats, and its ended permits.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Turnover {
    pub license: LicenseId,
    /// When the moves of applications have refilled completely.
    pub key_moves_full_at: SessionTime,
    /// When the moves of the portal have refilled completely.
    pub portal_moves_full_at: SessionTime,
    /// If the license has more activations than seats, the time when the newest stop getting permits.
    pub over_seats_until: Option<SessionTime>,
    /// Ended activations whose endless permit may still be in use.
    pub endless_ghosts: u32,
    /// The last command that ended all activations with a leaked key. No older permit recreates its activation.
    pub closed_by: Seq,
}

impl Turnover {
    pub(crate) fn new(license: LicenseId) -> Self {
        Self {
            license,
            key_moves_full_at: SessionTime::default(),
            portal_moves_full_at: SessionTime::default(),
            over_seats_until: None,
            endless_ghosts: 0,
            closed_by: Seq::default(),
        }
    }
}

/// Records that an activation was lost in a restore and recreated from its permit. Each permit can do that only once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recreated {
    pub license: LicenseId,
    /// The activation number in the permit.
    pub no: ActivationNo,
}

/// Who ends an activation. Applications and the portal have separate moves; staff need none.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mover {
    Application,
    Portal,
    Staff,
}

/// The moves of a license at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Moves {
    /// Moves in a period.
    pub limit: u32,
    pub period: Span,
    pub left: u32,
    /// When the next move is added; zero if none is spent.
    pub next_in: Span,
}

/// Why an activation ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Deactivation {
    /// The machine returned its permit.
    Returned,
    /// A person ended the activation.
    Ended,
    /// Another machine took the seat.
    Replaced,
    /// The machine was silent for too long.
    Unheard,
    /// The license's key was replaced together with its sessions.
    KeyReplaced,
    /// The license moved to a plan with floating seats.
    PlanChanged,
    /// The machine's trial had ended, and a new trial needed its seat.
    TrialDropped,
}

impl Deactivation {
    /// The permanent name of the cause in the audit log and in webhooks.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Returned => "returned",
            Self::Ended => "ended",
            Self::Replaced => "replaced",
            Self::Unheard => "unheard",
            Self::KeyReplaced => "key_replaced",
            Self::PlanChanged => "plan_changed",
            Self::TrialDropped => "trial_dropped",
        }
    }
}

/// What an activated machine may use, and until when: the data for its signed permit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Permit {
    pub activation: ActivationNo,
    pub activated_at: At,
    pub license: LicenseId,
    pub customer: CustomerId,
    /// The product's code.
    pub product: Arc<str>,
    /// The plan's code.
    pub plan: Arc<str>,
    pub plan_name: Arc<str>,
    /// When the machine must stop without another check; `None`: never.
    pub until: Option<At>,
    pub check_every: Span,
    /// The end of the license, or of this machine's trial.
    pub ends_at: Option<At>,
    pub updates_until: Option<At>,
    pub is_trial: bool,
    /// Seats of the license.
    pub seats: u32,
    /// The number of the license's activations, including this one.
    pub in_use: u32,
    pub entitlements: Arc<Entitlements>,
}

/// The activations of a license that exceed its seats.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Surplus {
    None,
    /// This activation, and all newer ones.
    From(ActivationNo),
    /// On a free plan that has followed another: this activation with its last contact, and all that were used earlier.
    UsedUntil((At, ActivationNo)),
}

impl Surplus {
    pub fn contains(self, row: &Activation) -> bool {
        match self {
            Self::None => false,
            Self::From(first) => first <= row.no,
            Self::UsedUntil(last) => (row.seen_at, row.no) <= last,
        }
    }
}

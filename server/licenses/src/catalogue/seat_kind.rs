//! The kind of a plan's seats and the settings of activations, in responses.

use ledger::Ledger;
use ledger::activation::ActivationTerms;
use ledger::id::PlanId;
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// The kind of a seat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum SeatKind {
    /// A seat is in use while the application runs.
    Floating,
    /// A seat belongs to one computer until it is deactivated.
    Activation,
}

impl SeatKind {
    pub fn of(ledger: &Ledger, plan: PlanId) -> Self {
        ledger
            .activation_terms(plan)
            .map_or(Self::Floating, |_| Self::Activation)
    }
}

/// The settings of a plan whose seats are activations.
#[derive(Debug, Serialize, ToSchema)]
pub struct ActivationSettings {
    /// How long a computer runs after its last check; `null` means forever.
    offline_for_seconds: Option<u64>,
    /// How often an application checks its permit while it is online.
    check_every_seconds: u64,
    /// A computer that has not checked for this long loses its activation; `null` means never.
    free_after_seconds: Option<u64>,
    /// How many computers a customer may deactivate in a period; `null` means 5, or the number of seats if that is
    /// larger.
    moves: Option<u32>,
    moves_period_seconds: u64,
    /// Whether containers and other clients with a chosen fingerprint can be activated.
    allow_chosen_fingerprints: bool,
    /// Whether applications may list and replace computers; `null` allows this for licenses with up to ten seats.
    list_machines: Option<bool>,
    /// The length of each computer's trial; `null` if the plan is not a trial.
    trial_seconds: Option<u64>,
}

impl ActivationSettings {
    pub fn of(terms: &ActivationTerms) -> Self {
        Self {
            offline_for_seconds: terms.offline_for.map(Span::secs_ceil),
            check_every_seconds: terms.check_every.secs_ceil(),
            free_after_seconds: terms.free_after.map(Span::secs_ceil),
            moves: terms.moves,
            moves_period_seconds: terms.moves_period.secs_ceil(),
            allow_chosen_fingerprints: terms.allows_chosen_fingerprints,
            list_machines: terms.lists_machines,
            trial_seconds: terms.trial.map(Span::secs_ceil),
        }
    }
}

/// The machines that a trial remembers, unless its plan says otherwise.
pub const TRIAL_MACHINES: u32 = 100_000;

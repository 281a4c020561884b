//! How the users of a floating license share it: counted units, the queue, and the administrator's rules.
//!
//! Read the files in `rules` in this order:
//!
//! 1. `demand`: what a request costs.
//! 2. `capacity`, `place` and `fit`: whether the request fits.
//! 3. `admit`: whether it gets a grant, a ticket or a refusal.
//! 4. `holding`: the start and end of what a session holds.
//! 5. `tickets` and `serve`: the queue.
//! 6. `units`, `rulebook` and `site`: the commands of operators.
//!
//! The node that receives an acquire puts its facts, such as the user's groups, into the command. `apply` matches the
//! rules, and stores beside the session what it was charged and under which rules. Indexes keep the sums, so a decision
//! reads no other session. A license without units, rules and tickets has none of these rows.
//!
//! A waiting request is a row too, so its place survives a failover. After each command that frees something, `apply`
//! sets shares aside for the tickets that fit, and each node wakes their long polls. Only the client's next acquire
//! starts the session, so none starts for a client that is gone (decision 40).

mod types {
    pub(super) mod commands;
    pub(super) mod counter;
    pub(super) mod demand;
    pub(super) mod facts;
    pub(super) mod queue;
    pub(super) mod rules;
    pub(super) mod seat_rules;
    pub(super) mod units;
}

pub(crate) mod state {
    pub(crate) mod holdings;
    pub(crate) mod queues;
    pub(crate) mod rulebooks;
    pub(crate) mod tables;
    pub(crate) mod tallies;
}

pub(crate) mod rules {
    pub(crate) mod admit;
    pub(crate) mod capacity;
    pub(crate) mod demand;
    pub(crate) mod fit;
    pub(crate) mod holding;
    pub(crate) mod place;
    pub(crate) mod read;
    pub(crate) mod rulebook;
    pub(crate) mod serve;
    pub(crate) mod shown_groups;
    pub(crate) mod site;
    pub(crate) mod tickets;
    pub(crate) mod units;
}

pub(crate) mod invariants {
    pub(crate) mod all;
    pub(crate) mod count;
    pub(crate) mod denial;
    pub(crate) mod holdings;
    pub(crate) mod queue;
    pub(crate) mod sums;
}

pub use rules::demand::{listed, listed_near};
pub use rules::read::RuleTest;
pub use rules::rulebook::hidden_by_groups;
pub use types::commands::{ChangeUnits, PutRules, PutSeatRules, RuleChanges, UnitChange};
pub use types::counter::{Counter, Counts};
pub use types::demand::{Charge, Demand, Holding, Level, Requester, Tenure, UnitUse};
pub use types::facts::{Facts, Match, Network, Subject, is_same_account, without_domain};
pub use types::queue::{
    ABSENCE, Departure, Obstacle, QUEUE_SUMS_MAX, QueuePosition, Rank, TICKETS_MAX, TICKETS_PER_HOLDER_MAX, TURN,
    Ticket, TicketInstance, Turn,
};
pub use types::rules::{
    Effect, GROUPS_MAX, Group, LicenseRules, Met, PRIORITY_MAX, Per, REMOVED_USERS, RULES_MAX, Rule, RuleKey, Rules,
    Ruling, SUBJECTS_MAX, TEXT_BYTES_MAX,
};
pub use types::seat_rules::{IDLE_MAX, SELF_BORROW_MAX, SeatRules};
pub use types::units::{
    ADDITIONS_MAX, Addition, COUNT_MAX, CountedFeature, Counting, LicenseUnits, NAME_CHARS_MAX, NAME_FORM, NAMES_MAX,
    UNITS_MAX, Unit, UnitLimits, UnitTerms, Units, is_simple_name, is_unit_name,
};

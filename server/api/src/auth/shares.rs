//! Applies the limits for customers to their people's calls, and counts who was limited.

use std::sync::Arc;

use licensing::history::Refusal;
use licensing::id::{CustomerId, HolderKey, LicenseId, PersonId};
use licensing::ledger::Ledger;
use licensing::time::Span;
use raft::ProposeError;
use usher_node::limits::budget::Budgets;
use usher_node::limits::room::Room;
use usher_node::limits::streams::{NoPlace, Place, Streams};
use usher_node::limits::tally::{Count, Limit, Subject, Tally};
use usher_node::limits::turns::{NoTurn, Turn, Turns};

use crate::Api;
use crate::http::code::Code;
use crate::http::problem::ApiError;

/// How many licenses of a customer are read to find its seats.
const LICENSES_READ_MAX: usize = 1_000;

/// `Retry-After` when a customer's share is in use.
const SHARE_FREE_IN: Span = Span::from_secs(10);

/// What each customer has used of this node.
#[derive(Debug, Default)]
pub struct Shares {
    pub refusals: Budgets<LicenseId, HolderKey>,
    pub sessions: Budgets<LicenseId, HolderKey>,
    changes: Budgets<CustomerId, PersonId>,
    streams: Streams,
    /// For reads of a whole history or collection.
    reads: Turns,
    tally: Arc<Tally>,
}

impl Api {
    /// What each customer and license has used of this node.
    pub fn shares(&self) -> &Shares {
        &self.0.shares
    }

    /// Who was limited.
    pub fn tally(&self) -> &Arc<Tally> {
        &self.0.shares.tally
    }

    /// Counts a call that a limit applied to. `reason` is that of a refusal that is not recorded.
    pub fn count_limited(&self, subject: Subject, limit: Limit, reason: Option<Refusal>) {
        self.metrics().limited(limit.name());
        let count = Count {
            limit,
            reason,
            calls: 1,
            last_at: self.cluster().ledger(Ledger::at),
        };
        self.tally().add(subject, count);
    }

    /// Counts a limited call and returns its error.
    pub fn limited(&self, subject: Subject, limit: Limit, problem: &str, wait: Span) -> ApiError {
        self.count_limited(subject, limit, None);
        let detail = format!("{problem} Try again in {} s.", wait.secs_ceil());
        ApiError::new(Code::RateLimited, detail).retry_after(wait)
    }

    /// Charges a change or a sign-in to the person's customer. Staff are not limited.
    pub fn limit_change(&self, person: PersonId) -> Result<(), ApiError> {
        let seats_of_customer = |ledger: &Ledger| {
            let customer = ledger.person(person)?.role.customer()?;
            let licenses = ledger.licenses_of(customer).take(LICENSES_READ_MAX);
            let seats = licenses.filter_map(|license| ledger.seats_of(license));
            Some((customer, seats.map(|seats| u64::from(seats.limit)).sum()))
        };
        let Some((customer, seats)) = self.cluster().ledger(seats_of_customer) else {
            return Ok(());
        };
        let (per_hour, now_ms) = (self.limits().customers.changes(seats), self.boot_ms());
        let taken = (self.0.shares.changes).take(customer, person, per_hour, Room::AMPLE, now_ms);
        taken.map_err(|exceeded| {
            let problem = if exceeded.by_user {
                "You have made too many changes or sign-ins."
            } else {
                "Your team has made too many changes or sign-ins."
            };
            self.limited(Subject::Customer(customer), Limit::Changes, problem, exceeded.wait)
        })
    }

    /// Takes a place for a stream of a customer's person, or of staff.
    pub fn stream_place(&self, customer: Option<CustomerId>) -> Result<Place, ApiError> {
        let share = self.limits().customers.streams_per_customer;
        self.0.shares.streams.open(customer, share).map_err(|why| match why {
            NoPlace::Share(customer) => {
                let problem = "Your team has too many live views open. Close one.";
                self.limited(Subject::Customer(customer), Limit::Streams, problem, SHARE_FREE_IN)
            }
            NoPlace::Node => ProposeError::Overloaded.into(),
        })
    }

    /// Waits for the turn of a customer, or of staff, at an expensive read.
    pub async fn read_turn(&self, customer: Option<CustomerId>) -> Result<Turn, ApiError> {
        self.0.shares.reads.wait(customer).await.map_err(|why| match why {
            NoTurn::Share(customer) => {
                let problem = "Your team is requesting too many figures or lists at the same time.";
                self.limited(Subject::Customer(customer), Limit::Reads, problem, SHARE_FREE_IN)
            }
            NoTurn::Node => ProposeError::Overloaded.into(),
        })
    }
}

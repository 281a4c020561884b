//! Applies the per-customer limits to the calls of a customer's members, and counts the calls that were limited.

use std::sync::Arc;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::history::Refusal;
use ledger::id::{ActivationNo, CustomerId, HolderKey, LicenseId, PersonId};
use ledger::time::Span;
use raft::ProposeError;
use usher_node::limits::budget::{Budgets, Charge, units};
use usher_node::limits::disk::SHORT_COST_TIMES;
use usher_node::limits::quota::{Quota, SESSION_BYTES, Space, seats_of};
use usher_node::limits::streams::{NoPlace, Place, Streams};
use usher_node::limits::tally::{Count, Limit, Subject, Tally};
use usher_node::limits::turns::{NoTurn, Turn, Turns};
use usher_node::limits::work::{Work, Workloads};

use crate::Api;
use crate::http::code::Code;
use crate::http::problem::ApiError;

/// The maximum number of licenses that are read to add up a customer's seats.
const LICENSES_READ_MAX: usize = 1_000;

/// `Retry-After` when all of a customer's slots for streams or reads are in use.
const SHARE_FREE_IN: Span = Span::from_secs(10);

/// `Retry-After` when a license has used up its memory quota.
pub const QUOTA_FREE_IN: Span = Span::from_secs(30);

/// The budgets and slots that each customer and license is using on this node.
#[derive(Debug, Default)]
pub struct Shares {
    pub refusals: Budgets<LicenseId, HolderKey>,
    pub sessions: Budgets<LicenseId, HolderKey>,
    pub holds: Budgets<LicenseId, HolderKey>,
    changes: Budgets<CustomerId, Actor>,
    pub checks: Budgets<(LicenseId, ActivationNo), ()>,
    workloads: Workloads,
    streams: Streams,
    /// The slots for reads of a whole history or collection.
    reads: Turns,
    lists: Turns,
    tally: Arc<Tally>,
}

impl Api {
    /// The budgets and slots that each customer and license is using on this node.
    pub fn shares(&self) -> &Shares {
        &self.0.shares
    }

    /// The counts of limited calls, by customer and license.
    pub fn tally(&self) -> &Arc<Tally> {
        &self.0.shares.tally
    }

    /// Counts a call that hit a limit. If the call was a refusal that is only counted, not recorded, `reason` is its
    /// reason.
    pub fn count_limited(&self, subject: Subject, limit: Limit, reason: Option<Refusal>) {
        self.metrics().limited(limit.name());
        let count = self.cluster().ledger(|ledger| Count {
            limit,
            reason,
            calls: 1,
            last_at: ledger.at(),
        });
        self.tally().add(subject, count);
    }

    /// Counts a limited call and returns its error.
    pub fn limited(&self, subject: Subject, limit: Limit, problem: &str, wait: Span) -> ApiError {
        self.count_limited(subject, limit, None);
        let detail = format!("{problem} Try again in {} s.", wait.secs_ceil());
        ApiError::new(Code::RateLimited, detail).retry_after(wait)
    }

    /// Returns this node's capacity for the rows of all licenses.
    pub fn space(&self, ledger: &Ledger) -> Space {
        let spare = self.metrics().memory().spare_for_rows();
        Space::of(ledger, self.limits().customers.sessions_stored_max, spare)
    }

    /// Builds a charge of `units`. The charge is multiplied while a node is low on disk space.
    pub fn charge(&self, units: u64, per_hour: u64, quota: Quota) -> Charge {
        let is_short = self.metrics().memory().others().is_disk_short;
        let units = if is_short { units * SHORT_COST_TIMES } else { units };
        Charge { units, per_hour, quota }
    }

    /// Charges a sign-in to the person's customer.
    pub fn limit_change(&self, person: PersonId) -> Result<(), ApiError> {
        self.charge_change(Actor::Person(person), 1)
    }

    /// Charges a customer's command by its weight, minus the one unit that the call has already paid. Also rejects a
    /// command whose new rows would exceed the license's memory quota.
    pub(super) fn charge_weight(&self, proposal: &Proposal) -> Result<(), ApiError> {
        let look = |ledger: &Ledger| {
            ledger.customer_of(proposal.actor)?;
            let weight = ledger.weigh(&proposal.command);
            let grown = proposal
                .command
                .about()
                .license()
                .filter(|_| ledger.would_grow(proposal));
            let lacking = grown.and_then(|license| {
                let seats = seats_of(ledger, license).unwrap_or(0);
                let quota = Quota::of_license(ledger, license, seats, self.space(ledger));
                (quota.left < weight.div_ceil(SESSION_BYTES)).then_some((license, quota))
            });
            Some((units(weight), lacking))
        };
        match self.cluster().ledger(look) {
            // If the node's memory is full, leave the error to `Cluster::propose`.
            Some((_, Some((license, quota)))) if !self.cluster().is_memory_full() => {
                if quota.is_small && quota.left == 0 {
                    return Err(ProposeError::MemoryFull.into());
                }
                let problem = "This license has used up its share of the server's memory.";
                Err(self.limited(Subject::License(license), Limit::Memory, problem, QUOTA_FREE_IN))
            }
            Some((units @ 2.., _)) => self.charge_change(proposal.actor, units - 1),
            _ => Ok(()),
        }
    }

    /// Charges the customer of a person or an API token. Staff are not limited.
    pub(super) fn charge_change(&self, actor: Actor, units: u64) -> Result<(), ApiError> {
        let seats_of_customer = |ledger: &Ledger| {
            let customer = ledger.customer_of(actor)?;
            let licenses = ledger.licenses_of(customer).take(LICENSES_READ_MAX);
            Some((
                customer,
                licenses.filter_map(|license| seats_of(ledger, license.id)).sum(),
            ))
        };
        let Some((customer, seats)) = self.cluster().ledger(seats_of_customer) else {
            return Ok(());
        };
        let charge = self.charge(units, self.limits().customers.changes(seats), Quota::AMPLE);
        let taken = (self.0.shares.changes).take(customer, actor, charge, self.boot_ms());
        taken.map_err(|exceeded| {
            let problem = if exceeded.by_user {
                "You have made too many changes or sign-ins."
            } else {
                "Your team has made too many changes or sign-ins."
            };
            self.limited(Subject::Customer(customer), Limit::Changes, problem, exceeded.wait)
        })
    }

    /// Waits until the command may start. A command waits only if its license already has much work in progress.
    pub async fn begin_work(&self, command: &Command) -> Option<Work> {
        let (license, steps) = self.cluster().ledger(|ledger| ledger.work(command))?;
        self.0.shares.workloads.begin(license, steps).await
    }

    /// Like [`begin_work`](Self::begin_work), for a read of the amounts that a license's queue has set aside.
    pub async fn begin_queue_read(&self, license: LicenseId) -> Option<Work> {
        self.begin_read(license, self.cluster().ledger(|ledger| ledger.queue_work(license)))
            .await
    }

    /// Like [`begin_work`](Self::begin_work), for a read that takes `steps` steps of work.
    pub async fn begin_read(&self, license: LicenseId, steps: u32) -> Option<Work> {
        self.0.shares.workloads.begin(license, steps).await
    }

    /// Takes a stream slot for a customer's member, or for staff if `customer` is `None`.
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

    /// Waits for a slot for an expensive read by a customer, or by staff if `customer` is `None`.
    pub async fn read_turn(&self, customer: Option<CustomerId>) -> Result<Turn, ApiError> {
        self.0
            .shares
            .reads
            .wait(customer)
            .await
            .map_err(|why| self.no_turn(why))
    }

    /// Waits until the customer's earlier list calls and large changes have finished.
    pub(super) async fn list_turn(&self, customer: CustomerId) -> Result<Turn, ApiError> {
        self.0
            .shares
            .lists
            .wait_for_own(customer)
            .await
            .map_err(|why| self.no_turn(why))
    }

    fn no_turn(&self, why: NoTurn) -> ApiError {
        match why {
            NoTurn::Share(customer) => {
                let problem = "Your team is requesting too many statistics or lists at the same time.";
                self.limited(Subject::Customer(customer), Limit::Reads, problem, SHARE_FREE_IN)
            }
            NoTurn::Node => ProposeError::Overloaded.into(),
        }
    }
}

//! Decides whether an acquire is proposed. An acquire is charged to one of its license's two budgets before it is
//! proposed, so a client cannot avoid the charge by disconnecting.

use std::time::Duration;

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::history::Refusal;
use ledger::id::{HolderKey, LicenseId, SessionNo};
use ledger::outcome::Kind;
use ledger::seat::{Detail, Preview};
use raft::ProposeError;
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::auth::shares::QUOTA_FREE_IN;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_node::limits::budget::{Exceeded, units};
use usher_node::limits::quota::{Quota, seats_of};
use usher_node::limits::tally::{Limit, Subject};

use crate::refusal::refused;

/// The most sessions on one activation. Clients without permit support get such sessions, and a deactivation must end
/// all of them in one command.
const SESSIONS_ON_ACTIVATION_MAX: usize = 1_000;

/// The most sessions on one trial. The limit is lower, because anyone can start a trial.
const SESSIONS_ON_TRIAL_MAX: usize = 32;

/// After thousands of sessions have ended at once, ticks free their seats gradually. An acquire that needs such a seat
/// sleeps for `TICK_WAIT`, at most `TICK_WAITS_MAX` times.
const TICK_WAIT: Duration = Duration::from_millis(50);
const TICK_WAITS_MAX: u32 = 60;

/// How to continue with an acquire.
pub(crate) enum Admission {
    Propose,
    /// The acquire repeats the request that created this session. Send a heartbeat instead, which has the same result
    /// and is never limited.
    Heartbeat(SessionNo),
}

/// Admits an acquire, or returns its answer: the ledger's refusal, or 429 or 503 instead of a new session.
pub(crate) async fn admit(
    api: &Api,
    source: Source,
    license: LicenseId,
    proposal: &Proposal,
) -> Result<Admission, ApiError> {
    let mut case = Case::of(api, source, license, proposal)?;
    for _ in 0..TICK_WAITS_MAX {
        if !case.waits_for_ticks {
            break;
        }
        tokio::time::sleep(TICK_WAIT).await;
        case = Case::of(api, source, license, proposal)?;
    }
    if case.is_new_trial() && (case.reuses_row || !case.is_memory_full) {
        source.new_trial(api)?;
    }
    if case.charge(api).is_ok() {
        return Ok(Admission::Propose);
    }
    // An answer from a read must include everything that was acknowledged on any node.
    api.cluster().barrier().await?;
    let case = Case::of(api, source, license, proposal)?;
    let Err(exceeded) = case.charge(api) else {
        return Ok(Admission::Propose);
    };
    let limited = |limit, problem, wait| Err(api.limited(Subject::License(license), limit, problem, wait));
    let is_node_full = case.is_memory_full || (exceeded.by_quota && case.quota.is_small);
    match case.preview {
        Preview::Heartbeat(session) => Ok(Admission::Heartbeat(session)),
        Preview::Refusal(rejection) => {
            let reason = Refusal::of(&rejection);
            // Do not count a refused trial as limited: an ended trial is not a sign of abuse. The acquire metric still
            // counts it.
            if !case.is_trial && !is_node_full {
                api.count_limited(Subject::License(license), Limit::Refusals, Some(reason));
            }
            Err(refused(api, rejection, |_| Some(license)))
        }
        Preview::Undecided if is_node_full => Err(ProposeError::MemoryFull.into()),
        Preview::Undecided if case.is_machine_full => {
            limited(Limit::Sessions, "This machine has too many sessions.", QUOTA_FREE_IN)
        }
        Preview::Undecided if exceeded.by_quota => {
            let problem = if case.is_trial {
                "The server has no room for more trials."
            } else {
                "This license has used up its share of the server's memory."
            };
            limited(Limit::Memory, problem, QUOTA_FREE_IN)
        }
        Preview::Undecided => {
            let problem = match (exceeded.by_user, case.is_trial) {
                (true, false) => "This machine or user has started too many sessions.",
                (true, true) => "Too many sessions were started from this network.",
                (false, _) => "Too many sessions were started with this license.",
            };
            limited(Limit::Sessions, problem, exceeded.wait)
        }
    }
}

/// An acquire as this node's ledger sees it.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about one request")]
struct Case {
    license: LicenseId,
    /// The budget's user: the holder, or the client's network for a trial. Heavy users are limited first when the
    /// budget is low.
    user: HolderKey,
    seats: u64,
    weight: u64,
    preview: Preview,
    quota: Quota,
    is_trial: bool,
    is_activated: bool,
    takes_permit: bool,
    reuses_row: bool,
    waits_for_ticks: bool,
    /// Whether the machine's activation has reached its maximum number of sessions.
    is_machine_full: bool,
    is_memory_full: bool,
}

impl Case {
    fn of(api: &Api, source: Source, license: LicenseId, proposal: &Proposal) -> Result<Self, ApiError> {
        let command = &proposal.command;
        let is_permit = |detail: &Detail| matches!(detail, Detail::Permit(_));
        let takes_permit = matches!(command, Command::AcquireWith(with) if with.details.iter().any(is_permit));
        let look = |ledger: &Ledger| {
            let (seats, space) = (seats_of(ledger, license)?, api.space(ledger));
            let terms = ledger.activation_terms_of(license);
            let is_trial = terms.is_some_and(|terms| terms.trial.is_some());
            let is_activated = terms.is_some() && ledger.is_activated(command);
            let (user, quota, sessions_max) = if is_trial {
                let adds_row = !is_activated && !ledger.drops_trial(license);
                let quota = Quota::of_trials(ledger, adds_row, !takes_permit, space);
                (key_of(source), quota, SESSIONS_ON_TRIAL_MAX)
            } else {
                let quota = Quota::of_license(ledger, license, seats, space);
                (ledger.asker(command)?, quota, SESSIONS_ON_ACTIVATION_MAX)
            };
            Some(Self {
                license,
                user,
                seats,
                weight: ledger.weigh(command),
                preview: ledger.preview(proposal),
                quota,
                is_trial,
                is_activated,
                takes_permit,
                waits_for_ticks: ledger.waits_for_ticks(command),
                reuses_row: ledger.reuses_row(command),
                is_machine_full: terms.is_some()
                    && !takes_permit
                    && ledger.sessions_on_activation(command) >= sessions_max,
                is_memory_full: api.cluster().is_memory_full(),
            })
        };
        api.cluster().ledger(look).ok_or_else(|| not_found(Kind::License))
    }

    fn is_new_trial(&self) -> bool {
        self.is_trial && !self.is_activated && self.preview == Preview::Undecided
    }

    fn charge(&self, api: &Api) -> Result<(), Exceeded> {
        let (limits, shares) = (&api.limits().customers, &api.shares());
        let not_stored = Err(Exceeded::default());
        let (budgets, per_hour, quota) = match self.preview {
            // A trial's key is public, so its refusals are only counted, not recorded.
            Preview::Refusal(_) if self.is_trial => return not_stored,
            // No charge for an existing row: an activation is rewritten only about once a day, and a ticket was charged
            // when it was issued.
            Preview::Undecided if self.reuses_row => return Ok(()),
            _ if self.is_memory_full => return not_stored,
            Preview::Undecided if self.is_machine_full => return not_stored,
            // A new trial was already charged to the client's address, so only check the memory quota.
            Preview::Undecided if self.takes_permit && self.is_trial => {
                let by_quota = Exceeded {
                    by_quota: true,
                    ..Exceeded::default()
                };
                return if self.quota.left > 0 { Ok(()) } else { Err(by_quota) };
            }
            Preview::Refusal(_) => (&shares.refusals, limits.refusals(self.seats), self.quota.for_refusals()),
            Preview::Heartbeat(_) | Preview::Undecided => (&shares.sessions, limits.sessions(self.seats), self.quota),
        };
        let charge = api.charge(units(self.weight), per_hour, quota);
        budgets.take(self.license, self.user, charge, api.boot_ms())
    }
}

fn key_of(source: Source) -> HolderKey {
    HolderKey::from_bytes(match source.widest() {
        std::net::IpAddr::V4(address) => address.to_ipv6_mapped().octets(),
        std::net::IpAddr::V6(address) => address.octets(),
    })
}

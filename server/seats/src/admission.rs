//! Decides whether an acquire is proposed. Each proposed acquire is charged to one of its license's two budgets first, so
//! a client that disconnects pays too.

use licensing::command::{Command, Proposal};
use licensing::history::Refusal;
use licensing::id::{HolderKey, LicenseId, SessionNo};
use licensing::ledger::Ledger;
use licensing::outcome::Kind;
use licensing::seat::{Detail, Preview};
use licensing::time::Span;
use raft::ProposeError;
use usher_api::Api;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_node::limits::budget::Exceeded;
use usher_node::limits::room::Room;
use usher_node::limits::tally::{Limit, Subject};

use crate::refusal::refused;

/// How to continue with an acquire.
pub(crate) enum Admission {
    Propose,
    /// It repeats the request of this session. A heartbeat has the same result and is never limited.
    Heartbeat(SessionNo),
}

/// Admits an acquire, or returns its answer: the ledger's refusal, or 429 or 503 instead of a new session.
pub(crate) async fn admit(
    api: &Api,
    source: Source,
    license: LicenseId,
    proposal: &Proposal,
) -> Result<Admission, ApiError> {
    let case = Case::of(api, license, proposal)?;
    if case.is_new_trial() && !case.is_memory_full {
        source.new_trial(api)?;
    }
    if case.charge(api).is_ok() {
        return Ok(Admission::Propose);
    }
    // An answer from a read must include everything that was acknowledged on any node.
    api.cluster().barrier().await?;
    let case = Case::of(api, license, proposal)?;
    let Err(exceeded) = case.charge(api) else {
        return Ok(Admission::Propose);
    };
    match case.preview {
        Preview::Heartbeat(session) => Ok(Admission::Heartbeat(session)),
        Preview::Refusal(rejection) => {
            let reason = Refusal::of(&rejection);
            // Ended trials are no sign of abuse. The metric of acquires counts them.
            if !case.is_trial && !case.is_memory_full {
                api.count_limited(Subject::License(license), Limit::Refusals, Some(reason));
            }
            Err(refused(api, rejection, |_| Some(license)))
        }
        Preview::Undecided if case.is_memory_full => Err(ProposeError::MemoryFull.into()),
        Preview::Undecided => {
            let problem = if exceeded.by_user {
                "This machine or user has started too many sessions."
            } else {
                "Too many sessions were started with this license."
            };
            Err(api.limited(Subject::License(license), Limit::Sessions, problem, exceeded.wait))
        }
    }
}

/// An acquire as this node's ledger sees it.
#[allow(clippy::struct_excessive_bools, reason = "independent facts about one request")]
struct Case {
    license: LicenseId,
    holder: HolderKey,
    seats: u64,
    preview: Preview,
    room: Room,
    is_trial: bool,
    is_activated: bool,
    takes_permit: bool,
    /// Whether a share is set aside for it.
    has_turn: bool,
    is_memory_full: bool,
}

impl Case {
    fn of(api: &Api, license: LicenseId, proposal: &Proposal) -> Result<Self, ApiError> {
        let max = api.limits().customers.sessions_stored_max;
        let look = |ledger: &Ledger| {
            Some(Self {
                license,
                holder: ledger.asker(&proposal.command)?,
                seats: ledger.seats(license)?.limit.into(),
                preview: ledger.preview(proposal),
                room: Room::of_license(ledger, license, max),
                is_trial: ledger.is_trial(license),
                is_activated: ledger.activation_terms_of(license).is_some() && ledger.is_activated(&proposal.command),
                is_memory_full: api.cluster().is_memory_full(),
                has_turn: ledger.has_turn(&proposal.command),
                takes_permit: matches!(&proposal.command, Command::AcquireWith(with) if with.details.iter().any(|detail| matches!(detail, Detail::Permit(_)))),
            })
        };
        api.cluster().ledger(look).ok_or_else(|| not_found(Kind::License))
    }

    fn is_new_trial(&self) -> bool {
        self.is_trial && !self.is_activated && self.preview == Preview::Undecided
    }

    fn charge(&self, api: &Api) -> Result<(), Exceeded> {
        let (limits, shares) = (&api.limits().customers, &api.shares());
        let not_stored = Err(Exceeded {
            by_user: false,
            wait: Span::default(),
        });
        let (budgets, per_hour, room) = match self.preview {
            // Anybody has the key of a trial, so its refusals are only counted.
            Preview::Refusal(_) if self.is_trial => return not_stored,
            // An activation's row is renewed about once a day, and a ticket was charged when it was given out.
            Preview::Undecided if (self.takes_permit && self.is_activated) || self.has_turn => return Ok(()),
            _ if self.is_memory_full => return not_stored,
            // A new trial was charged to its address.
            Preview::Undecided if self.takes_permit && self.is_trial => return Ok(()),
            Preview::Refusal(_) => (&shares.refusals, limits.refusals(self.seats), self.room.for_refusals()),
            Preview::Heartbeat(_) | Preview::Undecided => (&shares.sessions, limits.sessions(self.seats), self.room),
        };
        budgets.take(self.license, self.holder, per_hour, room, api.boot_ms())
    }
}

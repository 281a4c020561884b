//! Decides whether an acquire is proposed. Each proposed acquire is charged to one of its license's two budgets first, so
//! a client that disconnects pays too.

use licensing::command::Proposal;
use licensing::id::{HolderKey, LicenseId, SessionNo};
use licensing::ledger::{Ledger, Preview};
use licensing::outcome::Kind;
use licensing::usage::Refusal;
use usher_api::Api;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_node::limits::budget::Exceeded;
use usher_node::limits::room::Room;
use usher_node::limits::tally::{Limit, Subject};

use crate::renewal::refused;

/// How to continue with an acquire.
pub(crate) enum Admission {
    Propose,
    /// It repeats the request of this session. A heartbeat has the same result and is never limited.
    Heartbeat(SessionNo),
}

/// Admits an acquire, or returns its answer: the ledger's refusal, or 429 instead of a new session.
pub(crate) async fn admit(api: &Api, license: LicenseId, proposal: &Proposal) -> Result<Admission, ApiError> {
    if Case::of(api, license, proposal)?.charge(api).is_ok() {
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
            api.count_limited(Subject::License(license), Limit::Refusals, Some(reason));
            Err(refused(api, rejection, |_| Some(license)))
        }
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
struct Case {
    license: LicenseId,
    holder: HolderKey,
    seats: u64,
    preview: Preview,
    room: Room,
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
            })
        };
        api.cluster().ledger(look).ok_or_else(|| not_found(Kind::License))
    }

    fn charge(&self, api: &Api) -> Result<(), Exceeded> {
        let (limits, shares) = (&api.limits().customers, &api.shares());
        let (budgets, per_hour, room) = match self.preview {
            Preview::Refusal(_) => (&shares.refusals, limits.refusals(self.seats), self.room.for_refusals()),
            Preview::Heartbeat(_) | Preview::Undecided => (&shares.sessions, limits.sessions(self.seats), self.room),
        };
        budgets.take(self.license, self.holder, per_hour, room, api.boot_ms())
    }
}

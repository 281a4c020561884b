//! What a command costs the nodes: bytes, and time in the ledger. Nodes charge this to their callers; no rule depends on it.

use crate::activation::Activation;
use crate::actor::Actor;
use crate::command::{Adds, Command, Proposal};
use crate::document::WriteDocuments;
use crate::id::{LicenseId, SessionNo};
use crate::ledger::{Ledger, RESULT_BYTES};
use crate::seat::{Preview, SeatRequest, Session, SessionState};
use crate::sharing::Demand;

/// What the log stores beside a command: its actor, its request and its times.
const PROPOSAL_BYTES: u64 = 96;

/// A row such as a person, a login or a document, with its indexes and without its texts.
const ROW_BYTES: u64 = 640;

/// When a node's memory is full, one command from staff can still grow the documents by this much. That is enough to
/// change any setting.
const STAFF_DOCUMENT_BYTES: usize = 16 << 10;

impl Ledger {
    /// An upper bound of the bytes that a command costs: its log entry plus the memory that it adds. Its audit records
    /// are not counted, because they are smaller than this sum or than the rows that the command removes.
    pub fn weigh(&self, command: &Command) -> u64 {
        let encoded = postcard::serialized_size(command).unwrap_or(0) as u64;
        PROPOSAL_BYTES
            + encoded
            + match command.adds() {
                Adds::Nothing => RESULT_BYTES + encoded,
                Adds::Needed | Adds::Rows => RESULT_BYTES + ROW_BYTES + encoded,
                Adds::Seat | Adds::Loan => command.seat_request().map_or(0, |request| self.seat_bytes(&request)),
                Adds::Rules(_, rules) => RESULT_BYTES + rules.bytes(),
                Adds::Documents(it) => RESULT_BYTES + it.writes.len() as u64 * ROW_BYTES + encoded,
            }
    }

    fn seat_bytes(&self, request: &SeatRequest<'_>) -> u64 {
        let Some(terms) = self.catalogue.terms(request.license) else {
            return RESULT_BYTES;
        };
        let is_shared = terms.settings.units.is_some() || request.may_wait || request.facts.is_some();
        let units = terms.settings.units.as_ref().map_or(0, |terms| terms.units.len());
        let limits = self.sharing.rulebooks.of(request.license).limits.len();
        Session::bytes_with(request.client)
            + request.user.map_or(0, |by_user| by_user.user.bytes())
            + terms.activation.map_or(0, |_| Activation::BYTES)
            + if is_shared {
                Demand::bytes_at_most(units, limits, request.facts)
            } else {
                0
            }
    }

    /// Whether a proposal would add to the ledger's memory. A node without free memory refuses such proposals.
    pub fn would_grow(&self, proposal: &Proposal) -> bool {
        let command = &proposal.command;
        let is_repeated = proposal.request.is_some_and(|request| self.has_answered(request.id));
        !is_repeated
            && match command.adds() {
                Adds::Nothing | Adds::Needed => false,
                Adds::Rows | Adds::Loan => true,
                Adds::Seat => self.preview(proposal) == Preview::Undecided && !self.reuses_row(command),
                Adds::Rules(license, rules) => rules.bytes() > self.sharing.rulebooks.footprint().of(license),
                Adds::Documents(write) => self.grows_documents(proposal.actor, write),
            }
    }

    /// Whether an acquire needs no new row, because it replaces its ticket, its activation, or the activation of an
    /// ended trial.
    pub fn reuses_row(&self, command: &Command) -> bool {
        let takes_permit = command.acquire().filter(|request| request.permit.is_some());
        self.has_turn(command)
            || takes_permit.is_some_and(|request| self.is_activated(command) || self.drops_trial(request.license))
    }

    /// Whether a write grows the documents too much for a node with full memory. The cluster's own writes, such as the
    /// records of a payment, are always accepted.
    fn grows_documents(&self, actor: Actor, command: &WriteDocuments) -> bool {
        let (mut before, mut after) = (0, 0);
        for write in &command.writes {
            before += self.document(write.key).map_or(0, |document| document.body.len());
            after += write.body.as_deref().map_or(0, str::len);
        }
        match actor {
            Actor::System => false,
            Actor::Person(_) | Actor::Token(_) if self.is_staff(actor) => after > before + STAFF_DOCUMENT_BYTES,
            Actor::Client | Actor::Person(_) | Actor::Token(_) => after > 2 * before,
        }
    }

    /// Estimates how long a command takes, in units of about 0.1 µs. Also returns the license whose size determines
    /// that time.
    pub fn work(&self, command: &Command) -> Option<(LicenseId, u32)> {
        if let Some(request) = command.seat_request() {
            return Some((request.license, self.request_work(command, &request)));
        }
        // If no license has a queue, all other commands take constant time.
        self.licenses_with_tickets().next()?;
        let license = match command {
            Command::Release { session }
            | Command::RevokeSession { session, .. }
            | Command::EndLoan { session, .. } => self.license_of(*session)?,
            Command::KeepTicket { ticket } | Command::LeaveQueue { ticket } | Command::PassOverTicket { ticket } => {
                self.ticket(*ticket)?.license
            }
            other => other.about().license()?,
        };
        Some((license, self.queue_work(license)))
    }

    /// The work, in the units of [`Self::work`], of serving a license's queue or of reading what the queue has set
    /// aside.
    pub fn queue_work(&self, license: LicenseId) -> u32 {
        match self.sharing.queues.work(license) {
            0 => 0,
            tickets => tickets.saturating_add(u32::try_from(self.loan_count(license)).unwrap_or(u32::MAX)),
        }
    }

    fn request_work(&self, command: &Command, request: &SeatRequest<'_>) -> u32 {
        let license = request.license;
        let has_many = self
            .sessions
            .held(license)
            .is_some_and(|held| held.sessions > held.seats);
        let holder = has_many.then(|| self.asker(command)).flatten();
        let sessions = holder.map_or(0, |holder| self.sessions.of_holder(license, holder).len());
        let queue = Some(self.queue_work(license)).filter(|work| *work > 0 && !self.only_takes_its_share(request));
        let loans = (request.loan.is_some() && request.lent.is_none()).then(|| self.loan_count(license));
        (self.sharing.rulebooks.of(license).work)
            .saturating_add(queue.unwrap_or(0))
            .saturating_add(u32::try_from(sessions + loans.unwrap_or(0)).unwrap_or(u32::MAX))
    }

    fn license_of(&self, session: SessionNo) -> Option<LicenseId> {
        Some(match self.sessions.state(session, self.meta.session_time)? {
            SessionState::Live(session) => session.license,
            SessionState::Ended(session) => session.license,
        })
    }
}

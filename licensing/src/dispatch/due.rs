//! Everything that ends at a time.
//!
//! A command first *settles* its license: it ends what has expired there, so that this is not counted. Ticks end the rest,
//! a limited number at a time, so that no entry takes long when many expire together.

use crate::activation::Deactivation;
use crate::actor::Actor;
use crate::id::{ActivationNo, HolderKey, LicenseId, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::EndCause;
use crate::time::Hour;

/// What can become due.
#[derive(Debug, Clone, Copy)]
enum Kind {
    Session,
    SessionOfEndedLicense,
    Activation,
    Ghost,
    GhostUnits,
    Ticket,
    Temporary,
    Addition,
    OverSeats,
    Credential,
    UsageHour,
}

/// The order of a tick. It ends up to [`ENDED_PER_TICK_MAX`] of each group. Both orders decide the order of the audit log,
/// so they never change.
const TICK: [&[Kind]; 5] = [
    &[
        Kind::Session,
        Kind::SessionOfEndedLicense,
        Kind::Activation,
        Kind::GhostUnits,
        Kind::Ticket,
    ],
    &[Kind::Ghost],
    &[Kind::Credential],
    &[Kind::UsageHour],
    &[Kind::Temporary],
];

/// The order in which a license is settled. The other kinds are left to ticks.
const SETTLE: [Kind; 7] = [
    Kind::Temporary,
    Kind::Addition,
    Kind::OverSeats,
    Kind::Ghost,
    Kind::Session,
    Kind::GhostUnits,
    Kind::Ticket,
];

/// One thing whose time has come.
#[derive(Debug, Clone, Copy)]
enum Due {
    /// A session without a heartbeat.
    Session(SessionNo),
    SessionOfEndedLicense(SessionNo),
    /// An activation whose machine was silent for too long.
    Activation(LicenseId, ActivationNo),
    /// The end of a ghost's grace period.
    Ghost(LicenseId, HolderKey),
    /// The same, for the units that it keeps.
    GhostUnits(SessionNo),
    /// A ticket lapses, misses its turn, or has waited for the patience.
    Ticket(TicketNo),
    /// A license's extra seats or its previous key.
    Temporary(LicenseId),
    /// An addition to a unit of a license with tickets.
    Addition(LicenseId),
    /// A license's activations have begun or ceased to exceed its seats.
    OverSeats(LicenseId),
    /// The first login or link to expire.
    Credential,
    /// The oldest usage hour that has passed.
    UsageHour,
}

/// The maximum number of a group that one tick ends. Each takes about 10 µs, during which all other commands wait.
/// [`Ledger::is_behind`] asks for another tick.
const ENDED_PER_TICK_MAX: usize = 200;

/// The maximum number of ended sessions, and of stored results, that one entry deletes. It is higher than what a tick
/// ends, so that memory does not grow; each proposal adds a few.
const FORGOTTEN_PER_ENTRY_MAX: usize = 400;

impl Ledger {
    /// Ends what has expired, the oldest deadline first.
    pub(crate) fn tick(&mut self) -> Outcome {
        for group in TICK {
            at_most(ENDED_PER_TICK_MAX, || {
                let due = group.iter().find_map(|kind| self.due(*kind));
                due.map(|due| self.end(due)).is_some()
            });
        }
        self.drop_history();
        Outcome::Done
    }

    /// Whether the next tick would end something.
    pub fn is_behind(&self) -> bool {
        TICK.into_iter().flatten().any(|kind| self.due(*kind).is_some())
    }

    /// Ends everything of a license that has expired, serves its queue, and returns its seats in use.
    pub(crate) fn settle(&mut self, license: LicenseId) -> u32 {
        for kind in SETTLE {
            while let Some(due) = self.due_of(kind, license) {
                self.end(due);
            }
        }
        self.serve_queues();
        self.sessions.seats(license)
    }

    /// Whether [`Self::settle`] would end something.
    pub(crate) fn has_overdue(&self, license: LicenseId) -> bool {
        SETTLE.into_iter().any(|kind| self.due_of(kind, license).is_some())
    }

    /// The first of a kind that is due, in all licenses.
    fn due(&self, kind: Kind) -> Option<Due> {
        let (at, now) = (self.meta.at, self.meta.session_time);
        match kind {
            Kind::Session => self.sessions.overdue(now).map(Due::Session),
            Kind::SessionOfEndedLicense => self.sessions.outliving(at).map(Due::SessionOfEndedLicense),
            Kind::Activation => self
                .activations
                .overdue(now)
                .map(|(license, no)| Due::Activation(license, no)),
            Kind::Ghost => self
                .ghosts
                .over(at)
                .map(|(license, holder)| Due::Ghost(license, holder)),
            Kind::GhostUnits => self.sharing.holdings.over(at).map(Due::GhostUnits),
            Kind::Ticket => self.sharing.queues.due(now).map(Due::Ticket),
            Kind::Temporary => self.catalogue.temporary.due(at).map(Due::Temporary),
            Kind::Credential => self.people.has_expired(at).then_some(Due::Credential),
            Kind::UsageHour => self.hours.over(Hour::of(at)).map(|_| Due::UsageHour),
            // They are found only when their license is settled.
            Kind::Addition | Kind::OverSeats => None,
        }
    }

    /// The first of a kind that is due, in one license.
    #[inline]
    fn due_of(&self, kind: Kind, license: LicenseId) -> Option<Due> {
        let (at, now) = (self.meta.at, self.meta.session_time);
        match kind {
            Kind::Session => self.sessions.overdue_of(license, now).map(Due::Session),
            Kind::Ghost => self
                .ghosts
                .over_of(license, at)
                .map(|holder| Due::Ghost(license, holder)),
            Kind::GhostUnits => self.sharing.holdings.over_of(license, at).map(Due::GhostUnits),
            Kind::Ticket => self.sharing.queues.due_of(license, now).map(Due::Ticket),
            Kind::Temporary => self
                .catalogue
                .temporary
                .is_due(license, at)
                .then_some(Due::Temporary(license)),
            Kind::Addition => self.has_ended_addition(license).then_some(Due::Addition(license)),
            Kind::OverSeats => self.changed_turnover(license).map(|_| Due::OverSeats(license)),
            Kind::SessionOfEndedLicense | Kind::Activation | Kind::Credential | Kind::UsageHour => None,
        }
    }

    fn end(&mut self, due: Due) {
        let at = self.meta.at;
        match due {
            Due::Session(no) => self.end_session(Actor::System, no, EndCause::Expired),
            Due::SessionOfEndedLicense(no) => self.end_session(Actor::System, no, EndCause::LicenseEnded),
            Due::Activation(license, no) => self.deactivate(Actor::System, license, no, Deactivation::Unheard),
            Due::Ghost(license, holder) => _ = self.remove_ghost(license, holder),
            Due::GhostUnits(no) => self.end_ghost_holding(no),
            Due::Ticket(no) => self.advance_ticket(no),
            Due::Temporary(license) => self.end_temporary(license),
            Due::Addition(license) => self.end_additions(license),
            Due::OverSeats(license) => self.settle_over_seats(license),
            Due::Credential => self.people.end_one(at),
            Due::UsageHour => self
                .hours
                .close_one(Hour::of(at), |license| self.sessions.seats(license)),
        }
    }

    /// Deletes outdated sessions and results. They can no longer be found even before this; it only frees memory.
    pub(crate) fn forget(&mut self, proposals: usize) {
        let now = self.meta.session_time;
        let most = FORGOTTEN_PER_ENTRY_MAX + 2 * proposals;
        at_most(most, || self.sessions.forget_one(now));
        at_most(most, || self.answers.forget_one(now));
    }
}

/// Repeats a step until it finds nothing more to do, at most `max` times.
fn at_most(max: usize, mut step: impl FnMut() -> bool) {
    for _ in 0..max {
        if !step() {
            return;
        }
    }
}

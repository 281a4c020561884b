//! Everything that expires.
//!
//! A command first *settles* its license: it ends whatever has expired there, so that expired items are not counted.
//! Ticks end the expired items of all other licenses. Each tick ends a limited number, so that no entry takes long when
//! many items expire together.
//!
//! If a license has more expired items than one command may end, it has a *backlog*. A command then ends only a few of
//! them, plus the one that the command is about.

use crate::activation::Deactivation;
use crate::actor::Actor;
use crate::id::{ActivationNo, HoldId, HolderKey, LicenseId, MeterId, PlanId, SessionNo, TicketNo};
use crate::ledger::Ledger;
use crate::outcome::Outcome;
use crate::seat::{ENDED_AT_ONCE_MAX, EndCause};
use crate::time::Hour;
use crate::version::Feature;

/// The kinds of item that can expire.
#[derive(Debug, Clone, Copy)]
enum Kind {
    Session,
    Sale,
    SessionOfEndedLicense,
    Activation,
    OfflineApp,
    OfflineAppUnits,
    Ticket,
    Temporary,
    Addition,
    GrantedAddition,
    OverSeats,
    Credential,
    UsageHour,
    Period,
    Hold,
}

/// The most items that one tick ends in each group of [`TICK`]. Hundreds of ticks can follow each other, so this is
/// lower than the limit for a single command.
const ENDED_PER_TICK_MAX: usize = 40;

/// The order in which a tick ends items. This order and that of [`SETTLE`] determine the order of audit records, so
/// they must never change.
const TICK: [&[Kind]; 6] = [
    &[
        Kind::Session,
        Kind::Sale,
        Kind::SessionOfEndedLicense,
        Kind::Activation,
        Kind::OfflineAppUnits,
        Kind::Ticket,
    ],
    &[Kind::OfflineApp],
    &[Kind::Credential],
    &[Kind::UsageHour],
    &[Kind::Temporary, Kind::GrantedAddition],
    &[Kind::Period, Kind::Hold],
];

/// The order in which a license is settled. The other kinds are left to ticks.
const SETTLE: [Kind; 8] = [
    Kind::Sale,
    Kind::Temporary,
    Kind::Addition,
    Kind::OverSeats,
    Kind::OfflineApp,
    Kind::Session,
    Kind::OfflineAppUnits,
    Kind::Ticket,
];

/// An item that has expired.
#[derive(Debug, Clone, Copy)]
enum Due {
    /// A session that missed its heartbeat.
    Session(SessionNo),
    /// A reduction, the end of a license that a free plan follows, or a change of that free plan.
    Sale(LicenseId),
    SessionOfEndedLicense(SessionNo),
    /// An activation whose machine was silent for too long.
    Activation(LicenseId, ActivationNo),
    /// The end of an offline app's grace period.
    OfflineApp(LicenseId, HolderKey),
    /// The end of an offline app's grace period, for the units that it still holds.
    OfflineAppUnits(SessionNo),
    /// A ticket expires, misses its turn, or has waited as long as the queue's `patience`.
    Ticket(TicketNo),
    /// A license's extra seats or its previous key.
    Temporary(LicenseId),
    /// An addition to a unit of a license with tickets.
    Addition(LicenseId),
    /// An addition in the grant of a site.
    GrantedAddition(PlanId),
    /// A license has started or stopped having more activations than seats.
    OverSeats(LicenseId),
    /// The first login or link to expire.
    Credential,
    /// The oldest usage hour that has passed.
    UsageHour,
    /// A meter's period with use.
    Period(LicenseId, MeterId),
    /// A hold whose client is silent.
    Hold(HoldId),
}

/// How many items of a backlog a command ends, unless it is a heartbeat. That is usually enough to free a seat for the
/// command.
const ENDED_OF_BACKLOG: usize = 2;

/// The maximum number of ended sessions, and of stored results, that one entry deletes. Each proposal in the entry
/// raises the limit a little. It is higher than the number that a tick ends, so that memory does not grow.
const FORGOTTEN_PER_ENTRY_MAX: usize = 400;

impl Ledger {
    /// Ends expired items, the oldest deadline first. If some remain, [`Self::is_behind`] returns true, so that the
    /// leader proposes another tick.
    pub(crate) fn tick(&mut self) -> Outcome {
        let in_steps = self.supports(Feature::EndsInSteps);
        let most = if in_steps {
            ENDED_PER_TICK_MAX
        } else {
            ENDED_AT_ONCE_MAX
        };
        let closing = self.sessions.closings.iter().next().map(|closing| closing.license);
        if let Some(license) = closing {
            self.continue_closing(license, most);
        }
        for group in TICK {
            at_most(most, || {
                let due = group.iter().find_map(|kind| self.due(*kind));
                due.map(|due| self.end(due)).is_some()
            });
        }
        self.drop_history();
        Outcome::Done
    }

    /// Whether the next tick would end something.
    pub fn is_behind(&self) -> bool {
        self.sessions.closings.len() > 0 || TICK.into_iter().flatten().any(|kind| self.due(*kind).is_some())
    }

    /// Ends a license's expired items and serves its queue. Returns the number of its seats in use.
    pub(crate) fn settle(&mut self, license: LicenseId) -> u32 {
        self.end_due(license, ENDED_OF_BACKLOG);
        self.serve_queues();
        self.sessions.seats(license)
    }

    /// Like [`Self::settle`], for one of the thousands of sessions in a heartbeat batch. If the license has a backlog,
    /// nothing of it is ended, and the queue is served only at the end of the command.
    pub(crate) fn settle_for_heartbeat(&mut self, license: LicenseId) -> u32 {
        if !self.end_due(license, 0) {
            self.serve_queues();
        }
        self.sessions.seats(license)
    }

    /// Ends a license's expired items, but at most `of_backlog` of each kind that has a backlog. Returns whether the
    /// license had a backlog.
    fn end_due(&mut self, license: LicenseId, of_backlog: usize) -> bool {
        let mut has_backlog = self.is_closing(license);
        if has_backlog && of_backlog > 0 {
            self.continue_closing(license, of_backlog);
        }
        for kind in SETTLE {
            if self.due_of(kind, license).is_some() {
                let is_backlog = self.is_too_many(kind, license);
                has_backlog |= is_backlog;
                at_most(if is_backlog { of_backlog } else { usize::MAX }, || {
                    self.due_of(kind, license).map(|due| self.end(due)).is_some()
                });
            }
        }
        has_backlog
    }

    /// Whether a license still has rows of ended sessions or activations after it was settled.
    pub(crate) fn has_unsettled(&self, license: LicenseId) -> bool {
        self.is_closing(license) || self.due_of(Kind::Session, license).is_some()
    }

    /// Whether settling a license would leave something to the ticks.
    pub(crate) fn has_backlog(&self, license: LicenseId) -> bool {
        let is_backlog = |kind| self.due_of(kind, license).is_some() && self.is_too_many(kind, license);
        self.is_closing(license)
            || [Kind::Session, Kind::OfflineApp, Kind::OfflineAppUnits]
                .into_iter()
                .any(is_backlog)
    }

    /// Ends one session of a backlog.
    pub(crate) fn settle_session(&mut self, no: SessionNo) {
        self.remove_if_closed(no);
        if self
            .session(no)
            .is_some_and(|session| session.deadline <= self.meta.session_time)
        {
            self.end(Due::Session(no));
        }
    }

    /// Whether more items of a kind have expired than one command may end.
    fn is_too_many(&self, kind: Kind, license: LicenseId) -> bool {
        let (at, now) = (self.meta.at, self.meta.session_time);
        match kind {
            _ if !self.supports(Feature::EndsInSteps) => false,
            Kind::Session => (self.sessions.deadlines(license).nth(ENDED_AT_ONCE_MAX)).is_some_and(|end| end <= now),
            Kind::OfflineApp => {
                (self.offline_apps.ends_of(license).nth(ENDED_AT_ONCE_MAX)).is_some_and(|(end, _)| end <= at)
            }
            Kind::OfflineAppUnits => {
                (self.sharing.holdings.offline_app_ends(license).nth(ENDED_AT_ONCE_MAX)).is_some_and(|end| end <= at)
            }
            _ => false,
        }
    }

    /// Whether [`Self::settle`] would end something.
    pub(crate) fn has_overdue(&self, license: LicenseId) -> bool {
        self.is_closing(license) || SETTLE.into_iter().any(|kind| self.due_of(kind, license).is_some())
    }

    /// The first expired item of a kind, in any license.
    fn due(&self, kind: Kind) -> Option<Due> {
        let (at, now) = (self.meta.at, self.meta.session_time);
        match kind {
            Kind::Session => self.sessions.overdue(now).map(Due::Session),
            Kind::Sale => self.due_sale().map(Due::Sale),
            Kind::SessionOfEndedLicense => self.sessions.outliving(at).map(Due::SessionOfEndedLicense),
            Kind::Activation => self
                .activations
                .overdue(now)
                .map(|(license, no)| Due::Activation(license, no)),
            Kind::OfflineApp => self
                .offline_apps
                .over(at)
                .map(|(license, holder)| Due::OfflineApp(license, holder)),
            Kind::OfflineAppUnits => self.sharing.holdings.over(at).map(Due::OfflineAppUnits),
            Kind::Ticket => self.sharing.queues.due(now).map(Due::Ticket),
            Kind::Temporary => self.catalogue.temporary.due(at).map(Due::Temporary),
            Kind::GrantedAddition => self.due_granted_addition().map(Due::GrantedAddition),
            Kind::Credential => self.people.has_expired(at).then_some(Due::Credential),
            Kind::UsageHour => self.hours.over(Hour::of(at)).map(|_| Due::UsageHour),
            Kind::Period => self
                .meters
                .ended_period(at)
                .map(|(license, meter)| Due::Period(license, meter)),
            Kind::Hold => self.meters.overdue_hold(now).map(Due::Hold),
            // Ticks do not look for these kinds. They are handled only when their license is settled.
            Kind::Addition | Kind::OverSeats => None,
        }
    }

    /// The first expired item of a kind in one license.
    #[inline]
    fn due_of(&self, kind: Kind, license: LicenseId) -> Option<Due> {
        let (at, now) = (self.meta.at, self.meta.session_time);
        match kind {
            Kind::Session => self.sessions.overdue_of(license, now).map(Due::Session),
            Kind::Sale => self.is_sale_due(license).then_some(Due::Sale(license)),
            Kind::OfflineApp => self
                .offline_apps
                .over_of(license, at)
                .map(|holder| Due::OfflineApp(license, holder)),
            Kind::OfflineAppUnits => self.sharing.holdings.over_of(license, at).map(Due::OfflineAppUnits),
            Kind::Ticket => self.sharing.queues.due_of(license, now).map(Due::Ticket),
            Kind::Temporary => self
                .catalogue
                .temporary
                .is_due(license, at)
                .then_some(Due::Temporary(license)),
            Kind::Addition => self.has_ended_addition(license).then_some(Due::Addition(license)),
            Kind::OverSeats => self.changed_turnover(license).map(|_| Due::OverSeats(license)),
            Kind::SessionOfEndedLicense
            | Kind::Activation
            | Kind::GrantedAddition
            | Kind::Credential
            | Kind::UsageHour
            | Kind::Period
            | Kind::Hold => None,
        }
    }

    fn end(&mut self, due: Due) {
        let at = self.meta.at;
        match due {
            Due::Session(no) => self.end_session(Actor::System, no, EndCause::Expired),
            Due::Sale(license) => self.settle_sale(license),
            Due::SessionOfEndedLicense(no) => self.end_session(Actor::System, no, EndCause::LicenseEnded),
            Due::Activation(license, no) => self.deactivate(Actor::System, license, no, Deactivation::Unheard),
            Due::OfflineApp(license, holder) => _ = self.remove_offline_app(license, holder),
            Due::OfflineAppUnits(no) => self.end_offline_app_holding(no),
            Due::Ticket(no) => self.advance_ticket(no),
            Due::Temporary(license) => self.end_temporary(license),
            Due::Addition(license) => self.end_additions(license),
            Due::GrantedAddition(plan) => self.end_granted_addition(plan),
            Due::OverSeats(license) => self.settle_over_seats(license),
            Due::Credential => self.people.end_one(at),
            Due::Period(license, meter) => self.close_period(license, meter),
            Due::Hold(id) => self.expire_hold(id),
            Due::UsageHour => self
                .hours
                .close_one(Hour::of(at), |license| self.sessions.seats(license)),
        }
    }

    /// Deletes ended sessions and stored results after their retention time. This only frees memory: lookups ignore
    /// them as soon as that time has passed.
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

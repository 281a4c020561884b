//! What the checkers of a step examine.

use std::collections::{BTreeMap, BTreeSet};

use crate::activation::{Activation, Turnover};
use crate::answer::Answer;
use crate::catalogue::{Dates, ExtraSeats, FirstUse, License, PreviousKey};
use crate::cluster::ClockLag;
use crate::command::{Command, Proposal};
use crate::history::Retention;
use crate::id::{ActivationNo, HoldId, HolderKey, LicenseId, MeterId, RequestId, Seq, SessionNo};
use crate::ledger::Ledger;
use crate::meter::{Hold, MeterAccount, TopUp};
use crate::outcome::Applied;
use crate::people::Person;
use crate::sale::Statements;
use crate::seat::{Closing, Seats, Session, SessionComputer, SessionMachine, held_for};
use crate::sharing::Tenure;
use crate::sharing::invariants::count::Shares;
use crate::site::AT_SITE;
use crate::time::{At, SessionTime, Span};
use crate::version::Feature;

/// The ledger's state before a step, as far as the checkers need it.
#[derive(Debug, Clone)]
pub struct Before {
    pub(crate) at: At,
    pub(crate) session_time: SessionTime,
    pub(crate) seq: Seq,
    pub(crate) audit_size: u64,
    pub(crate) seats: BTreeMap<LicenseId, Seats>,
    pub(crate) licenses: BTreeMap<LicenseId, LicenseBefore>,
    pub(crate) activations: BTreeMap<(LicenseId, ActivationNo), Activation>,
    pub(crate) turnover: Vec<Turnover>,
    pub(crate) sessions: BTreeMap<SessionNo, Session>,
    pub(crate) loans: Vec<SessionNo>,
    pub(crate) closings: Vec<Closing>,
    pub(crate) machines: Vec<SessionMachine>,
    pub(crate) computers: Vec<SessionComputer>,
    pub(crate) ended: BTreeSet<SessionNo>,
    pub(crate) answers: BTreeMap<RequestId, Answer>,
    pub(crate) assigned: BTreeMap<LicenseId, BTreeSet<HolderKey>>,
    pub(crate) is_owned: bool,
    pub(crate) retention: Retention,
    pub(crate) clock_lag: Option<ClockLag>,
    pub(crate) links: usize,
    pub(crate) catalogue_changes: usize,
    pub(crate) used_at_sites: BTreeMap<LicenseId, u32>,
    pub(crate) extra_seats: Vec<ExtraSeats>,
    pub(crate) previous_keys: Vec<PreviousKey>,
    pub(crate) shares: BTreeMap<LicenseId, Shares>,
    pub(crate) meters: MetersBefore,
    /// When the offline apps, additions and extra seats of each license end.
    pub(crate) ends: Vec<(LicenseId, At)>,
}

/// A license before a step.
#[derive(Debug, Clone)]
pub(crate) struct LicenseBefore {
    pub(crate) row: License,
    pub(crate) statements: Statements,
    pub(crate) dates: Dates,
    pub(crate) first_use: Option<FirstUse>,
    /// Whether the license still has the updates that began with its first use, and nothing was sold for it.
    pub(crate) has_first_updates: bool,
    pub(crate) is_floating: bool,
    /// How long a session keeps its seat after a heartbeat.
    pub(crate) held_for: Span,
}

/// The rows of meters before a step.
#[derive(Debug, Clone)]
pub(crate) struct MetersBefore {
    pub(crate) accounts: BTreeMap<(LicenseId, MeterId), MeterAccount>,
    pub(crate) top_ups: Vec<TopUp>,
    pub(crate) holds: BTreeMap<HoldId, Hold>,
}

impl MetersBefore {
    fn of(ledger: &Ledger) -> Self {
        let tables = &ledger.meters;
        Self {
            accounts: tables
                .accounts
                .iter()
                .map(|it| ((it.license, it.id), it.clone()))
                .collect(),
            top_ups: tables.top_ups.iter().cloned().collect(),
            holds: tables.holds.iter().map(|it| (it.id, it.clone())).collect(),
        }
    }
}

impl Before {
    /// Captures the state from a ledger.
    pub fn of(ledger: &Ledger) -> Self {
        let licenses = ledger.licenses(None).map(|license| {
            let before = LicenseBefore {
                row: license.clone(),
                statements: ledger.statements(license),
                dates: ledger.dates(license.id),
                first_use: ledger.first_use(license.id),
                has_first_updates: (ledger.catalogue.settings.listed(license.id).first_updates_until).is_some_and(
                    |end| {
                        ledger.dates(license.id).updates_until == Some(end)
                            && ledger.statements(license).is_only_staffs()
                    },
                ),
                is_floating: ledger.activation_terms(license.plan).is_none(),
                held_for: held_for(&ledger.catalogue.known_terms(license.id).plan.terms),
            };
            (license.id, before)
        });
        let activations = ledger.activations.rows.iter();
        Self {
            licenses: licenses.collect(),
            activations: activations.map(|row| ((row.license, row.no), row.clone())).collect(),
            turnover: ledger.activations.turnover.iter().copied().collect(),
            at: ledger.at(),
            session_time: ledger.session_time(),
            seq: ledger.seq(),
            audit_size: ledger.audit_size(),
            seats: ledger
                .licenses(None)
                .filter_map(|license| Some((license.id, ledger.seats(license.id)?)))
                .collect(),
            sessions: ledger
                .sessions(None)
                .map(|session| (session.no, session.clone()))
                .collect(),
            loans: ledger.sessions.loans.rows.iter().map(|loan| loan.session).collect(),
            closings: ledger.sessions.closings.iter().cloned().collect(),
            computers: ledger.machines.computers.iter().copied().collect(),
            machines: ledger.machines.rows.iter().copied().collect(),
            ended: ledger.sessions.ended.iter().map(|ended| ended.no).collect(),
            answers: ledger
                .answers
                .rows
                .iter()
                .map(|answer| (answer.request.id, answer.clone()))
                .collect(),
            assigned: ledger
                .licenses(None)
                .map(|license| (license.id, assigned(ledger, license.id)))
                .collect(),
            is_owned: ledger.people(None).any(Person::owns),
            retention: ledger.retention(),
            clock_lag: ledger.clock_lag(),
            links: ledger.identities.links.iter().count(),
            catalogue_changes: catalogue_changes(ledger),
            used_at_sites: used_at_sites(ledger),
            extra_seats: ledger.catalogue.temporary.seats.iter().copied().collect(),
            previous_keys: ledger.catalogue.temporary.keys.iter().cloned().collect(),
            shares: Shares::of_all(ledger),
            meters: MetersBefore::of(ledger),
            ends: ends(ledger),
        }
    }
}

fn ends(ledger: &Ledger) -> Vec<(LicenseId, At)> {
    let seats = ledger
        .offline_apps
        .rows
        .iter()
        .map(|offline_app| (offline_app.license, offline_app.grace_until));
    let units = ledger.sharing.holdings.rows.iter().filter_map(|row| match row.tenure {
        Tenure::OfflineApp { until } => Some((row.license, until)),
        Tenure::Session | Tenure::Loan => None,
    });
    let additions = ledger.sharing.licenses.iter();
    let additions = additions.flat_map(|row| row.additions.iter().map(|addition| (row.license, addition.until)));
    let extra = ledger
        .catalogue
        .temporary
        .seats
        .iter()
        .map(|row| (row.license, row.until));
    seats.chain(units).chain(additions).chain(extra).collect()
}

impl Command {
    /// Whether this is one of the commands that install a site's grant.
    pub(crate) const fn installs_grant(&self) -> bool {
        matches!(
            self,
            Self::InstallGrant(_)
                | Self::InstallGrantWith(_)
                | Self::InstallGrantWithUnits(_)
                | Self::PutGrant(_)
                | Self::PutGrantPart(_)
        )
    }
}

/// The holders with a named seat of a license.
pub(crate) fn assigned(ledger: &Ledger, license: LicenseId) -> BTreeSet<HolderKey> {
    let assignments = ledger.assignments_of(license, None);
    assignments.map(|assignment| assignment.holder).collect()
}

/// A proposal and its result. An entry with several proposals is equivalent to one entry for each at the same time, and
/// is checked in that form.
#[derive(Debug, Clone, Copy)]
pub struct Step<'a> {
    /// The ledger before.
    pub before: &'a Before,
    /// The time of the entry.
    pub at: At,
    /// Session time of the entry.
    pub session_time: SessionTime,
    pub proposal: &'a Proposal,
    /// The result.
    pub applied: &'a Applied,
    pub after: &'a Ledger,
}

impl<'a> Step<'a> {
    /// The bulk end of sessions (`Closing`) that had already ended this session before the step, if any.
    pub(crate) fn closing_of(self, session: &Session) -> Option<&'a Closing> {
        let mut closings = self.before.closings.iter();
        closings.find(|closing| closing.covers(session) && !self.before.loans.contains(&session.no))
    }

    /// The time to which this step set the clock back, if it began an epoch for that.
    pub(crate) fn set_back_to(self) -> Option<At> {
        let begun = self
            .after
            .epoch()
            .filter(|epoch| epoch.number > self.before.seq.epoch());
        begun?.cause.set_back_to()
    }

    /// How far this step moves a term or trial that began at `start`: the size of the clock's step if the clock lagged
    /// at `start`, otherwise zero.
    pub(crate) fn caught_up(self, start: At) -> Span {
        let passed = self.at.since(self.before.at);
        let has_lagged = self.before.clock_lag.is_some_and(|lag| lag.since <= start);
        if has_lagged && passed > ClockLag::PAUSE_MAX {
            passed
        } else {
            Span::default()
        }
    }

    /// Whether this step sets the clock back in a way that moves a term or trial that began at `start`. It then keeps
    /// its remaining time instead of its dates.
    pub(crate) fn is_set_back_before(self, start: At) -> bool {
        self.set_back_to()
            .is_some_and(|to| to < start || !self.after.supports(Feature::ClockCorrections))
    }

    /// Whether the result is a stored one for a repeated request.
    pub(crate) fn is_remembered(self) -> bool {
        let answer = self
            .proposal
            .request
            .and_then(|request| self.before.answers.get(&request.id));
        answer.is_some_and(|answer| {
            Some(answer.request) == self.proposal.request && answer.forget_at > self.after.session_time()
        })
    }
}

/// How often products, plans and licenses were created or changed.
pub(crate) fn catalogue_changes(ledger: &Ledger) -> usize {
    let products = ledger.products(None).map(|product| product.version);
    let plans = ledger.plans(None).map(|plan| plan.version);
    let licenses = ledger.licenses(None).map(|license| license.version);
    products
        .chain(plans)
        .chain(licenses)
        .map(|version| version as usize)
        .sum()
}

/// The seats in use and offline apps of the licenses that are granted to sites.
pub(crate) fn used_at_sites(ledger: &Ledger) -> BTreeMap<LicenseId, u32> {
    let markers = ledger.documents(AT_SITE, None);
    let licenses = markers.map(|marker| LicenseId::from_bytes(*marker.key.id.as_bytes()));
    let used = |license| {
        Some((
            license,
            ledger.seats(license).map(|seats| seats.in_use + seats.offline_apps)?,
        ))
    };
    licenses.filter_map(used).collect()
}

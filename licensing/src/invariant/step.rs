//! What the checkers of a step examine.

use std::collections::{BTreeMap, BTreeSet};

use crate::activation::{Activation, Turnover};
use crate::answer::Answer;
use crate::command::{Command, Proposal};
use crate::dates::Dates;
use crate::id::{ActivationNo, HolderKey, LicenseId, RequestId, Seq, SessionNo};
use crate::invariant::sharing::Shares;
use crate::invariant::site::{catalogue_changes, used_at_sites};
use crate::ledger::{Ledger, Seats};
use crate::machine::SessionMachine;
use crate::outcome::Applied;
use crate::person::Person;
use crate::retention::Retention;
use crate::session::Session;
use crate::sharing::Tenure;
use crate::temporary::{ExtraSeats, PreviousKey};
use crate::time::{At, SessionTime};

/// The data of the ledger before a step that its checks need.
#[derive(Debug, Clone)]
pub struct Before {
    pub(super) at: At,
    pub(super) session_time: SessionTime,
    pub(super) seq: Seq,
    pub(super) audit_size: u64,
    pub(super) seats: BTreeMap<LicenseId, Seats>,
    pub(super) licenses: BTreeMap<LicenseId, LicenseBefore>,
    pub(super) activations: BTreeMap<(LicenseId, ActivationNo), Activation>,
    pub(super) turnover: Vec<Turnover>,
    pub(super) sessions: BTreeMap<SessionNo, Session>,
    pub(super) loans: Vec<SessionNo>,
    pub(super) machines: Vec<SessionMachine>,
    pub(super) ended: BTreeSet<SessionNo>,
    pub(super) answers: BTreeMap<RequestId, Answer>,
    pub(super) assigned: BTreeMap<LicenseId, BTreeSet<HolderKey>>,
    pub(super) is_owned: bool,
    pub(super) retention: Retention,
    pub(super) links: usize,
    pub(super) catalogue_changes: usize,
    pub(super) used_at_sites: BTreeMap<LicenseId, u32>,
    pub(super) extra_seats: Vec<ExtraSeats>,
    pub(super) previous_keys: Vec<PreviousKey>,
    pub(super) shares: BTreeMap<LicenseId, Shares>,
    /// When the ghosts, additions and extra seats of each license end.
    pub(super) ends: Vec<(LicenseId, At)>,
}

/// The dates and the kind of a license before a step.
#[derive(Debug, Clone, Copy)]
pub(super) struct LicenseBefore {
    pub(super) expires_at: Option<At>,
    pub(super) dates: Dates,
    pub(super) is_floating: bool,
}

impl Before {
    /// Collects it from a ledger.
    pub fn of(ledger: &Ledger) -> Self {
        let licenses = ledger.licenses(None).map(|license| {
            let before = LicenseBefore {
                expires_at: license.expires_at,
                dates: ledger.dates(license.id),
                is_floating: ledger.activation_terms(license.plan).is_none(),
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
            links: ledger.identities.links.iter().count(),
            catalogue_changes: catalogue_changes(ledger),
            used_at_sites: used_at_sites(ledger),
            extra_seats: ledger.catalogue.temporary.seats.iter().copied().collect(),
            previous_keys: ledger.catalogue.temporary.keys.iter().cloned().collect(),
            shares: Shares::of_all(ledger),
            ends: ends(ledger),
        }
    }
}

fn ends(ledger: &Ledger) -> Vec<(LicenseId, At)> {
    let seats = ledger
        .ghosts
        .rows
        .iter()
        .map(|ghost| (ghost.license, ghost.grace_until));
    let units = ledger.sharing.holdings.rows.iter().filter_map(|row| match row.tenure {
        Tenure::Ghost { until } => Some((row.license, until)),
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
    /// Whether it is any of the commands that install a site's grant.
    pub(super) const fn installs_grant(&self) -> bool {
        matches!(
            self,
            Self::InstallGrant(_) | Self::InstallGrantWith(_) | Self::InstallGrantWithUnits(_)
        )
    }
}

/// The holders with a named seat of a license.
pub(super) fn assigned(ledger: &Ledger, license: LicenseId) -> BTreeSet<HolderKey> {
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

impl Step<'_> {
    /// The time to which this step set the clock back, if it began an epoch for that.
    pub(super) fn set_back_to(self) -> Option<At> {
        let begun = self
            .after
            .epoch()
            .filter(|epoch| epoch.number > self.before.seq.epoch());
        begun?.cause.set_back_to()
    }

    /// Whether the result is a stored one for a repeated request.
    pub(super) fn is_remembered(self) -> bool {
        let answer = self
            .proposal
            .request
            .and_then(|request| self.before.answers.get(&request.id));
        answer.is_some_and(|answer| {
            Some(answer.request) == self.proposal.request && answer.forget_at > self.after.session_time()
        })
    }
}

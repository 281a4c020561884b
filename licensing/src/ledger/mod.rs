//! The replicated state and the only function that changes it.
//!
//! A ledger is a value: rows, their indexes, and the recent changes. [`Ledger::apply`] is the only function that
//! changes it. [`Ledger::take_changes`] returns changed rows for writing to disk, and [`Ledger::from_rows`] loads them.
//! Audit leaves and closed usage hours are only written, not loaded.

mod documents;
mod load;
mod loans;
mod lookup;

pub use crate::state::{LoadError, SessionState};
pub use lookup::Seats;

use crate::audit::AuditRecord;
use crate::branding::Branding;
use crate::command::{Entry, Proposal};
use crate::digest::{Digest, Sum};
use crate::document::Document;
use crate::epoch::Epoch;
use crate::meta::Meta;
use crate::outcome::Applied;
use crate::retention::{KeptFrom, Retention};
use crate::row::{self, Row, RowKey, Table};
use crate::site::Site;
use crate::state::{
    Answers, Assignments, Catalogue, Ghosts, Hours, Identities, Members, People, Rows, Sessions, Texts,
};
use crate::time::{At, SESSION_TIME_STEP_MAX, SessionTime};
use crate::usage::UsageHour;

/// The replicated state: every row, the indexes, and the recent changes.
#[derive(Debug, Default)]
pub struct Ledger {
    pub(crate) meta: Meta,
    pub(crate) catalogue: Catalogue,
    pub(crate) sessions: Sessions,
    pub(crate) ghosts: Ghosts,
    pub(crate) answers: Answers,
    pub(crate) hours: Hours,
    pub(crate) members: Members,
    pub(crate) people: People,
    pub(crate) branding: Rows<Branding>,
    pub(crate) identities: Identities,
    pub(crate) assignments: Assignments,
    pub(crate) retention: Rows<Retention>,
    pub(crate) epochs: Rows<Epoch>,
    pub(crate) documents: Rows<Document>,
    pub(crate) site: Rows<Site>,
    pub(crate) texts: Texts,
    /// Audit leaves since the last [`Ledger::take_changes`].
    pub(crate) audit: Vec<AuditRecord>,
    /// Whether an entry was applied since the last [`Ledger::take_changes`].
    applied: bool,
}

/// The changes since the last call.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Changes {
    /// Changed rows in key order, each once with its latest content. `None` is a deleted row, which may never have been
    /// stored.
    pub rows: Vec<(RowKey, Option<Row>)>,
    /// Audit leaves in order. Append them to the history; the ledger does not keep them.
    pub audit: Vec<AuditRecord>,
    /// Closed usage hours. Append them to the history; the ledger does not keep them.
    pub usage: Vec<UsageHour>,
    /// The start of the retained history. Delete what is older.
    pub kept_from: KeptFrom,
}

impl Ledger {
    /// Creates an empty ledger.
    pub fn new() -> Self {
        Self::default()
    }

    /// Applies an entry and returns one result for each proposal, in order. Every proposal gets the next sequence
    /// number, even if it is rejected.
    pub fn apply(&mut self, entry: &Entry) -> Vec<Applied> {
        self.advance(entry.at, entry.session_time);
        let applied = entry
            .proposals
            .iter()
            .map(|proposal| self.apply_proposal(proposal))
            .collect();
        self.forget(entry.proposals.len());
        self.applied = true;
        applied
    }

    /// Advances both times. The clock never goes backward, whatever the entry contains. Session time does not include
    /// clock jumps, nor time that the leader did not measure.
    fn advance(&mut self, at: At, measured: SessionTime) {
        let passed = at.since(self.meta.at);
        self.meta.at = self.meta.at.after(passed);
        let counted = passed
            .min(measured.since(self.meta.session_time))
            .min(SESSION_TIME_STEP_MAX);
        self.meta.session_time = self.meta.session_time.after(counted);
        self.note_step(passed);
    }

    fn apply_proposal(&mut self, proposal: &Proposal) -> Applied {
        self.meta.seq = self.meta.seq.next();
        let outcome = self.decide(proposal);
        // Read after the command, because one that begins an epoch has a number in that epoch.
        Applied {
            seq: self.meta.seq,
            at: self.meta.at,
            outcome,
        }
    }

    /// Returns the changes since the last call and clears them. The cost is proportional to the number of changed rows.
    pub fn take_changes(&mut self) -> Changes {
        let mut rows = Vec::with_capacity(self.changed_rows());
        if std::mem::take(&mut self.applied) {
            rows.push((RowKey::Meta, Some(Row::Meta(self.meta.clone()))));
        }
        self.catalogue.products.take_changes(&mut rows);
        self.catalogue.plans.take_changes(&mut rows);
        self.catalogue.customers.take_changes(&mut rows);
        self.catalogue.licenses.take_changes(&mut rows);
        self.sessions.live.take_changes(&mut rows);
        self.sessions.ended.take_changes(&mut rows);
        self.ghosts.rows.take_changes(&mut rows);
        self.answers.rows.take_changes(&mut rows);
        self.hours.rows.take_changes(&mut rows);
        self.members.nodes.take_changes(&mut rows);
        self.members.join_tokens.take_changes(&mut rows);
        self.members.api_tokens.take_changes(&mut rows);
        self.people.rows.take_changes(&mut rows);
        self.people.logins.take_changes(&mut rows);
        self.people.invitations.take_changes(&mut rows);
        self.members.token_uses.take_changes(&mut rows);
        self.branding.take_changes(&mut rows);
        self.identities.providers.take_changes(&mut rows);
        self.identities.links.take_changes(&mut rows);
        self.identities.users.take_changes(&mut rows);
        self.assignments.rows.take_changes(&mut rows);
        self.retention.take_changes(&mut rows);
        self.epochs.take_changes(&mut rows);
        self.catalogue.temporary.seats.take_changes(&mut rows);
        self.catalogue.temporary.keys.take_changes(&mut rows);
        self.documents.take_changes(&mut rows);
        self.site.take_changes(&mut rows);
        self.sessions.loans.rows.take_changes(&mut rows);
        Changes {
            rows,
            audit: std::mem::take(&mut self.audit),
            usage: self.hours.take_closed(),
            kept_from: self.kept_from(),
        }
    }

    /// The number of rows that [`Ledger::take_changes`] would return, or slightly more.
    pub fn changed_rows(&self) -> usize {
        usize::from(self.applied)
            + self.catalogue.products.changed()
            + self.catalogue.plans.changed()
            + self.catalogue.customers.changed()
            + self.catalogue.licenses.changed()
            + self.sessions.live.changed()
            + self.sessions.ended.changed()
            + self.ghosts.rows.changed()
            + self.answers.rows.changed()
            + self.hours.rows.changed()
            + self.members.nodes.changed()
            + self.members.join_tokens.changed()
            + self.members.api_tokens.changed()
            + self.people.rows.changed()
            + self.people.logins.changed()
            + self.people.invitations.changed()
            + self.members.token_uses.changed()
            + self.branding.changed()
            + self.identities.providers.changed()
            + self.identities.links.changed()
            + self.identities.users.changed()
            + self.assignments.rows.changed()
            + self.retention.changed()
            + self.epochs.changed()
            + self.catalogue.temporary.seats.changed()
            + self.catalogue.temporary.keys.changed()
            + self.documents.changed()
            + self.site.changed()
            + self.sessions.loans.rows.changed()
    }

    /// Whether anything was applied since the last [`Ledger::take_changes`].
    pub const fn has_changes(&self) -> bool {
        self.applied
    }

    /// Every row in key order, for checks and examples. Storage uses the changed rows instead.
    pub fn rows(&self) -> impl Iterator<Item = Row> + '_ {
        std::iter::once(Row::Meta(self.meta.clone()))
            .chain(self.catalogue.products.iter().cloned().map(Row::Product))
            .chain(self.catalogue.plans.iter().cloned().map(Row::Plan))
            .chain(self.catalogue.customers.iter().cloned().map(Row::Customer))
            .chain(self.catalogue.licenses.iter().cloned().map(Row::License))
            .chain(self.sessions.live.iter().cloned().map(Row::Session))
            .chain(self.sessions.ended.iter().cloned().map(Row::EndedSession))
            .chain(self.ghosts.rows.iter().cloned().map(Row::Ghost))
            .chain(self.answers.rows.iter().cloned().map(Row::Answer))
            .chain(self.hours.rows.iter().cloned().map(Row::UsageHour))
            .chain(self.members.nodes.iter().cloned().map(Row::Node))
            .chain(self.members.join_tokens.iter().cloned().map(Row::JoinToken))
            .chain(self.members.api_tokens.iter().cloned().map(Row::ApiToken))
            .chain(self.people.rows.iter().cloned().map(Row::Person))
            .chain(self.people.logins.iter().cloned().map(Row::Login))
            .chain(self.people.invitations.iter().cloned().map(Row::Invitation))
            .chain(self.members.token_uses.iter().cloned().map(Row::TokenUse))
            .chain(self.branding.iter().cloned().map(Row::Branding))
            .chain(self.identities.providers.iter().cloned().map(Row::IdentityProvider))
            .chain(self.identities.links.iter().cloned().map(Row::Identity))
            .chain(self.identities.users.iter().cloned().map(Row::SessionUser))
            .chain(self.assignments.rows.iter().cloned().map(Row::Assignment))
            .chain(self.retention.iter().cloned().map(Row::Retention))
            .chain(self.epochs.iter().cloned().map(Row::Epoch))
            .chain(self.catalogue.temporary.seats.iter().copied().map(Row::ExtraSeats))
            .chain(self.catalogue.temporary.keys.iter().cloned().map(Row::PreviousKey))
            .chain(self.documents.iter().cloned().map(Row::Document))
            .chain(self.site.iter().cloned().map(Row::Site))
            .chain(self.sessions.loans.rows.iter().copied().map(Row::Loan))
    }

    /// The digest of all rows: equal exactly if the rows are equal. The cost does not depend on the size of the ledger.
    pub fn digest(&self) -> Digest {
        let mut sum = Sum::of(&[&[Table::Meta.number()], &row::encode(&self.meta)]);
        for table in [
            self.catalogue.products.sum(),
            self.catalogue.plans.sum(),
            self.catalogue.customers.sum(),
            self.catalogue.licenses.sum(),
            self.sessions.live.sum(),
            self.sessions.ended.sum(),
            self.ghosts.rows.sum(),
            self.answers.rows.sum(),
            self.hours.rows.sum(),
            self.members.nodes.sum(),
            self.members.join_tokens.sum(),
            self.members.api_tokens.sum(),
            self.people.rows.sum(),
            self.people.logins.sum(),
            self.people.invitations.sum(),
            self.members.token_uses.sum(),
            self.branding.sum(),
            self.identities.providers.sum(),
            self.identities.links.sum(),
            self.identities.users.sum(),
            self.assignments.rows.sum(),
            self.retention.sum(),
            self.epochs.sum(),
            self.catalogue.temporary.seats.sum(),
            self.catalogue.temporary.keys.sum(),
            self.documents.sum(),
            self.site.sum(),
            self.sessions.loans.rows.sum(),
        ] {
            sum += table;
        }
        sum.digest()
    }
}

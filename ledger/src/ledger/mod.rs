//! The replicated state and the only function that changes it.
//!
//! A ledger is a value: rows, their indexes, and the recent changes. [`Ledger::apply`] is the only function that
//! changes it. [`Ledger::take_changes`] returns changed rows for writing to disk, and [`Ledger::from_hashed`] loads them.
//! Audit leaves and closed usage hours are only written, not loaded.

mod answers;
mod footprint;
mod load;
mod read;
mod recent;
mod records;
mod shown_id;

pub use footprint::RESULT_BYTES;
pub use load::HashedRows;
pub use recent::{Change, ChangePosition, RecentChanges};

use crate::activation::state::Activations;
use crate::audit::AuditRecord;
use crate::catalogue::Branding;
use crate::catalogue::state::tables::Catalogue;
use crate::cluster::state::Members;
use crate::cluster::{ClockLag, Epoch};
use crate::command::{Entry, Proposal};
use crate::digest::{Digest, Sum};
use crate::document::Document;
use crate::encoding::encode;
use crate::erasure::Erasure;
use crate::history::state::Hours;
use crate::history::{KeptFrom, Retention, UsageHour};
use crate::ledger::answers::Answers;
use crate::meta::Meta;
use crate::meter::state::MeterTables;
use crate::outcome::Applied;
use crate::people::state::identities::Identities;
use crate::people::state::persons::People;
use crate::row::rows::Rows;
use crate::row::tables::tables;
use crate::row::{Row, RowKey, Table};
use crate::sale::state::Sales;
use crate::seat::state::assignments::Assignments;
use crate::seat::state::machines::Machines;
use crate::seat::state::offline_apps::OfflineApps;
use crate::seat::state::sessions::Sessions;
use crate::seat::state::texts::Texts;
use crate::sharing::state::tables::Sharing;
use crate::site::Site;
use crate::site::state::SiteTables;
use crate::time::{At, SESSION_TIME_STEP_MAX, SessionTime};

/// The replicated state: every row, the indexes, and the recent changes.
#[derive(Debug, Default)]
pub struct Ledger {
    pub(crate) meta: Meta,
    pub(crate) catalogue: Catalogue,
    pub(crate) sales: Box<Sales>,
    pub(crate) sessions: Sessions,
    pub(crate) offline_apps: OfflineApps,
    pub(crate) machines: Machines,
    pub(crate) activations: Activations,
    pub(crate) sharing: Sharing,
    /// Boxed, because futures that load a ledger hold it several times.
    pub(crate) meters: Box<MeterTables>,
    pub(crate) answers: Answers,
    pub(crate) hours: Hours,
    pub(crate) members: Members,
    pub(crate) people: People,
    pub(crate) branding: Rows<Branding>,
    pub(crate) identities: Identities,
    pub(crate) assignments: Assignments,
    pub(crate) retention: Rows<Retention>,
    pub(crate) erasures: Rows<Erasure>,
    pub(crate) epochs: Rows<Epoch>,
    pub(crate) clock_lag: Rows<ClockLag>,
    pub(crate) documents: Rows<Document>,
    pub(crate) site: Rows<Site>,
    pub(crate) granted: Box<SiteTables>,
    pub(crate) texts: Texts,
    /// Audit leaves since the last [`Ledger::take_changes`].
    pub(crate) audit: Vec<AuditRecord>,
    /// See [`Ledger::has_news`].
    pub(crate) has_news: bool,
    /// Whether an entry was applied since the last [`Ledger::take_changes`].
    applied: bool,
    recent: RecentChanges,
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
        self.record_recent_changes();
        self.applied = true;
        applied
    }

    /// Advances the cluster clock and session time. The clock never goes backward, whatever the entry contains. Session
    /// time includes neither jumps of the clock nor time that the leader did not measure.
    fn advance(&mut self, at: At, measured: SessionTime) {
        let passed = at.since(self.meta.at);
        self.meta.at = self.meta.at.after(passed);
        let counted = passed
            .min(measured.since(self.meta.session_time))
            .min(SESSION_TIME_STEP_MAX);
        self.meta.session_time = self.meta.session_time.after(counted);
        self.record_step(passed);
        self.follow_step(passed);
    }

    fn apply_proposal(&mut self, proposal: &Proposal) -> Applied {
        self.meta.seq = self.meta.seq.next();
        let outcome = self.decide(proposal);
        // Read `seq` after the command has run, because a command that begins an epoch gets a number in the new epoch.
        Applied {
            seq: self.meta.seq,
            at: self.meta.at,
            outcome,
        }
    }

    /// What the latest entries have changed.
    pub const fn recent_changes(&self) -> &RecentChanges {
        &self.recent
    }

    /// Whether anything was applied since the last [`Ledger::take_changes`].
    pub const fn has_changes(&self) -> bool {
        self.applied
    }

    /// Whether the changes have an audit record other than the start or end of a session. Mails and webhooks wait for
    /// such records.
    pub const fn has_news(&self) -> bool {
        self.has_news
    }

    /// Returns the changes since the last call and clears them. The cost is proportional to the number of changed rows.
    pub fn take_changes(&mut self) -> Changes {
        let mut rows = Vec::with_capacity(self.changed_rows());
        if std::mem::take(&mut self.applied) {
            rows.push((RowKey::Meta, Some(Row::Meta(self.meta.clone()))));
        }
        self.take_changed_rows(&mut rows);
        self.has_news = false;
        Changes {
            rows,
            audit: std::mem::take(&mut self.audit),
            usage: self.hours.take_closed(),
            kept_from: self.kept_from(),
        }
    }
}

macro_rules! all_tables {
    ($(
        $number:literal $name:literal $table:ident since $since:ident: $module:ident::$row:ident $(($($key:tt)+))?
        in $($field:ident).+ $(, sum $sum:path)?;
    )+) => {
        impl Ledger {
            fn take_changed_rows(&mut self, into: &mut Vec<(RowKey, Option<Row>)>) {
                $(self.$($field).+.take_changes(into);)+
            }

            fn record_recent_changes(&mut self) {
                $(self.recent.extend(self.$($field).+.take_touched().map(Change::Row));)+
                self.sessions.touched.dedup();
                self.recent.extend(self.sessions.touched.drain(..).map(Change::Sessions));
            }

            /// The memory of all rows without their texts and indexes. It shows whether the ledger grows or shrinks.
            pub fn row_bytes(&self) -> usize {
                0 $(+ self.$($field).+.len() * size_of::<crate::$module::$row>())+
            }

            /// The number of rows that [`Ledger::take_changes`] would return, or slightly more.
            pub fn changed_rows(&self) -> usize {
                usize::from(self.applied) $(+ self.$($field).+.changed())+
            }

            /// Every row in key order, for checks and examples. Storage uses the changed rows instead.
            pub fn rows(&self) -> impl Iterator<Item = Row> + '_ {
                // The iterators are boxed, because an unboxed chain of all tables would be compiled again for each
                // caller.
                let tables: [Box<dyn Iterator<Item = Row>>; _] =
                    [$(Box::new(self.$($field).+.iter().cloned().map(Row::$row))),+];
                std::iter::once(Row::Meta(self.meta.clone())).chain(tables.into_iter().flatten())
            }

            /// The digest of all rows: equal exactly if the rows are equal. The cost does not depend on the size of the
            /// ledger.
            pub fn digest(&self) -> Digest {
                let mut sum = Sum::of(&[&[Table::Meta.number()], &encode(&self.meta)]);
                $(sum += self.$($field).+.sum();)+
                sum.digest()
            }

            /// Adds a row from disk to its table. Returns whether its key is new.
            fn load(&mut self, row: Row, sum: Sum) -> bool {
                match row {
                    Row::Meta(_) => false,
                    $(Row::$row(row) => self.$($field).+.load(row, sum),)+
                }
            }
        }
    };
}
tables!(all_tables);

//! The history for the API: audit records and closed usage hours, as of the last checkpoint. The newest may be missing.

use std::ops::Range;
use std::sync::Arc;

use ledger::audit::{AuditRecord, ClockCorrections, Topic};
use ledger::history::UsageHour;
use ledger::id::{LicenseId, Seq};
use ledger::time::{At, Hour};

use super::audit::Kept;
use super::audit_index::Order;
use super::audit_segment::Segment;
use super::pruned_hashes::Gone;
use super::view::{FILE, View};
use super::{StateFile, run};
use crate::disk::Lane;
use crate::error::Error;

impl StateFile {
    /// The audit records in a range of indexes, from its start, at most `limit`. A node that received a snapshot may lack
    /// the records before it, so the first one may have a later index than the start. Deleted records are left out.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a record is damaged or missing.
    pub async fn audit(&self, range: Range<u64>, limit: usize) -> Result<Vec<AuditRecord>, Error> {
        self.read(move |view| view.audit(range, limit)).await
    }

    /// Like [`StateFile::audit`], but returns the newest records first.
    ///
    /// # Errors
    ///
    /// As [`StateFile::audit`].
    pub async fn audit_back(&self, range: Range<u64>, limit: usize) -> Result<Vec<AuditRecord>, Error> {
        self.read(move |view| view.audit_back(range, limit)).await
    }

    /// The hashes of deleted records in a range of indexes, at most `limit`. The first may start before the range, and
    /// the last may end after it. Together with the remaining records they form the audit tree.
    ///
    /// # Errors
    ///
    /// As [`StateFile::audit`].
    pub async fn audit_gone(&self, range: Range<u64>, limit: usize) -> Result<Vec<Gone>, Error> {
        self.read(move |view| view.gone(&range, limit)).await
    }

    /// The audit records about any of these topics in a range of indexes, each once, at most `limit` of them.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a record is damaged or missing.
    pub async fn audit_about(
        &self,
        topics: Vec<Topic>,
        range: Range<u64>,
        order: Order,
        limit: usize,
    ) -> Result<Vec<AuditRecord>, Error> {
        self.read(move |view| view.about(&topics, &range, order, limit)).await
    }

    /// Counts the records that [`StateFile::audit_about`] would return, up to about `limit`. It reads only the index,
    /// so a record counts once for each of its topics.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if the index is damaged.
    pub async fn audit_count(&self, topics: Vec<Topic>, range: Range<u64>, limit: usize) -> Result<usize, Error> {
        self.read(move |view| view.count_about(&topics, &range, limit)).await
    }

    /// The index of the first audit record from this time on, or of a deleted one directly before it. If there is none,
    /// the index that the next record will get.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a record that was read is damaged.
    pub async fn audit_index_at(&self, at: At) -> Result<u64, Error> {
        self.read(move |view| view.first_at(at)).await
    }

    /// The audit records of these commands, in order. A command can have none or several.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a record that was read is damaged.
    pub async fn audit_of_commands(&self, seqs: Vec<Seq>) -> Result<Vec<AuditRecord>, Error> {
        self.read(move |view| view.of_commands(&seqs)).await
    }

    /// Which audit records exist.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if this information is damaged.
    pub async fn audit_kept(&self) -> Result<Kept, Error> {
        self.read(View::kept).await
    }

    /// The first consecutive records that this node has of a range, for a node that lacks them.
    ///
    /// # Errors
    ///
    /// As [`StateFile::audit`].
    pub async fn audit_segment(&self, range: Range<u64>) -> Result<Segment, Error> {
        self.read(move |view| view.segment(&range)).await
    }

    /// When the cluster clock was set back.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a row is damaged.
    pub async fn clock_corrections(&self) -> Result<ClockCorrections, Error> {
        self.read(View::clock_corrections).await
    }

    /// A license's closed hours in a range of hours, in order, at most `limit` of them. Hours without usage have no
    /// record.
    ///
    /// # Errors
    ///
    /// [`Error::Corrupt`] if a record is damaged or missing.
    pub async fn usage(&self, license: LicenseId, hours: Range<Hour>, limit: usize) -> Result<Vec<UsageHour>, Error> {
        self.read(move |view| view.usage(license, &hours, limit)).await
    }

    /// Like [`StateFile::usage`], for several licenses in one disk task. It stops after the license at which the total
    /// reaches `enough` hours, so the result may cover only the first licenses.
    ///
    /// # Errors
    ///
    /// As [`StateFile::usage`].
    pub async fn usage_of_each(
        &self,
        licenses: Vec<LicenseId>,
        hours: Range<Hour>,
        enough: usize,
    ) -> Result<Vec<Vec<UsageHour>>, Error> {
        self.read(move |view| {
            let (mut lists, mut found) = (Vec::new(), 0);
            for license in licenses {
                let list = view.usage(license, &hours, usize::MAX)?;
                found += list.len();
                lists.push(list);
                if found >= enough {
                    break;
                }
            }
            Ok(lists)
        })
        .await
    }

    pub(super) async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&View) -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let shared = Arc::clone(&self.shared);
        run(&self.shared.disk, Lane::Read, FILE, move || {
            read(&shared.tables.view()?)
        })
        .await
    }
}

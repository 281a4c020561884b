//! Resources that are stored as documents: lookups, versions and lists.

use ledger::document::DocumentKey;
use ledger::id::{DocumentId, Seq};
use ledger::row::RowKey;
use ledger::{Change, Ledger};
use usher_node::documents::{self, Document, Expected, Stored};
use usher_node::outbox::read;

use super::code::Code;
use super::page::{Limit, Page};
use super::problem::ApiError;
use super::resource::SeenVersion;
use super::sort_key::{Order, Place, SortKey};
use super::text::digits;
use crate::Api;
use crate::index::{Column, Index, Outdated, Rows};

/// Reads the document whose id is given in a request's path.
pub fn named<T: Document>(api: &Api, id: &str) -> Option<Stored<T>> {
    read(api.cluster(), pasted::name(id).parse().ok()?)
}

/// The error for an unknown id of this kind of resource.
pub fn unknown(what: &str) -> ApiError {
    ApiError::new(
        Code::NotFound,
        format!("No {what} has this id. It may have been deleted."),
    )
}

/// Converts the caller's `If-Match` to the precondition for writing a document. `version` and `revision` are the
/// document's current ones. If the caller saw another version, the write will be rejected.
pub fn expected(seen: SeenVersion, version: u32, revision: Option<Seq>) -> Expected {
    if seen.or(None).is_none_or(|seen| seen == version) {
        revision.into()
    } else {
        Expected::Outdated
    }
}

/// A kind of document whose lists can be filtered by field.
pub trait Filtered: Document + 'static {
    type Field: Copy + PartialEq + Send + Sync;

    fn value(&self, field: Self::Field) -> Option<SortKey>;
}

/// A filter: the value that each field must have. Fields with `None` are not filtered.
type Wanted<T> = [(<T as Filtered>::Field, Option<SortKey>)];

struct DocumentColumn<T: Filtered>(T::Field);

impl<T: Filtered> Copy for DocumentColumn<T> {}

impl<T: Filtered> Clone for DocumentColumn<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: Filtered> PartialEq for DocumentColumn<T> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<T: Filtered> Column for DocumentColumn<T> {
    type Id = DocumentId;

    const IS_ALWAYS_INDEXED: bool = true;

    fn ids(ledger: &Ledger, after: Option<DocumentId>) -> impl Iterator<Item = DocumentId> {
        ledger.documents(T::COLLECTION, after).map(|row| row.key.id)
    }

    fn exists(ledger: &Ledger, id: DocumentId) -> bool {
        let collection = T::COLLECTION;
        ledger.document(DocumentKey { collection, id }).is_some()
    }

    fn key(self, ledger: &Ledger, id: DocumentId) -> Option<SortKey> {
        documents::get::<T>(ledger, id)?.value.value(self.0)
    }

    fn outdated_by(_: &Ledger, change: Change) -> Outdated<Self> {
        match change {
            Change::Row(RowKey::Document(key)) if key.collection == T::COLLECTION => Outdated::One(key.id),
            _ => Outdated::None,
        }
    }
}

async fn select<'a, T: Filtered>(api: &'a Api, wanted: &Wanted<T>) -> (Index<'a, DocumentColumn<T>>, Rows) {
    let values: Vec<_> = wanted
        .iter()
        .map(|(field, key)| (DocumentColumn(*field), *key))
        .collect();
    let mut index = api.0.indexes.of(api.cluster()).await;
    let rows = index.with(&values).await;
    (index, rows)
}

/// Reads a document and checks the filter again, because the document may have changed since the index was read.
fn read_if_wanted<T: Filtered>(api: &Api, id: DocumentId, wanted: &Wanted<T>) -> Option<Stored<T>> {
    let stored = read::<T>(api.cluster(), id)?;
    let matches = wanted
        .iter()
        .all(|(field, key)| key.is_none() || stored.value.value(*field) == *key);
    matches.then_some(stored)
}

/// Returns the documents that match the filter, in id order. The iterator reads each document lazily.
pub async fn matching<'a, T: Filtered>(
    api: &'a Api,
    wanted: &Wanted<T>,
    after: Option<DocumentId>,
) -> Box<dyn Iterator<Item = T> + Send + 'a> {
    if wanted.iter().all(|(_, key)| key.is_none()) {
        return Box::new(documents::each(api.cluster(), after).map(|stored| stored.value));
    }
    let ((index, rows), wanted) = (select::<T>(api, wanted).await, wanted.to_vec());
    let ids = index.into_ids(&rows).into_iter().filter(move |id| Some(*id) > after);
    Box::new(ids.filter_map(move |id| Some(read_if_wanted::<T>(api, id, &wanted)?.value)))
}

/// Returns a page of the documents that match the filter, newest first. `time` is the field to sort by, in
/// milliseconds.
pub async fn newest_first<T: Filtered, V>(
    api: &Api,
    limit: Limit,
    cursor: Option<&str>,
    time: T::Field,
    wanted: &Wanted<T>,
    view: impl Fn(Stored<T>) -> V,
) -> Result<Page<V>, ApiError> {
    let invalid = || ApiError::field("cursor", "expected the next_cursor of the previous page");
    let before = cursor.map(|text| position(text).ok_or_else(invalid)).transpose()?;
    let (mut index, rows) = select::<T>(api, wanted).await;
    let mut found = index
        .first(&rows, (DocumentColumn(time), Order::Desc), before, limit.get() + 1)
        .await;
    drop(index);
    let more = found.len() > limit.get();
    found.truncate(limit.get());
    let documents = found.iter().filter_map(|(_, id)| read_if_wanted(api, *id, wanted));
    Ok(Page {
        items: documents.map(view).collect(),
        next_cursor: found
            .last()
            .filter(|_| more)
            .map(|(time, id)| format!("{}.{id}", time.parts().0)),
        total: None,
    })
}

fn position(cursor: &str) -> Option<Place<DocumentId>> {
    let (ms, id) = cursor.split_once('.')?;
    Some((SortKey::number(digits::<u64>(ms)?), id.parse().ok()?))
}

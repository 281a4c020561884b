//! Resources that are stored as documents: lookups, versions and lists.

use std::cmp::Reverse;

use licensing::document::Document as Row;
use licensing::id::{CustomerId, DocumentId, Seq};
use licensing::time::At;
use usher_node::documents::{Document, Expected, Stored};
use usher_node::outbox::{read, rows};

use super::code::Code;
use super::page::{Limit, Page};
use super::problem::ApiError;
use super::resource::SeenVersion;
use super::text::digits;
use crate::Api;

/// The document with the id in a path.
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

/// What a write expects of a document with this version and revision, given the caller's `If-Match`.
pub fn expected(seen: SeenVersion, version: u32, revision: Option<Seq>) -> Expected {
    if seen.or(None).is_none_or(|seen| seen == version) {
        revision.into()
    } else {
        Expected::Outdated
    }
}

/// A page of a collection, the newest first. `time` returns `None` for documents that do not belong in the list. With
/// a `customer`, only documents that mention it are decoded.
pub async fn newest_first<T: Document + Send + 'static, V>(
    api: &Api,
    customer: Option<CustomerId>,
    limit: Limit,
    cursor: Option<&str>,
    time: impl Fn(&T) -> Option<At> + Send + 'static,
    view: impl Fn(Stored<T>) -> V,
) -> Result<Page<V>, ApiError> {
    let invalid = || ApiError::field("cursor", "expected the next_cursor of the previous page");
    let before = cursor.map(|text| position(text).ok_or_else(invalid)).transpose()?;
    let turn = api.read_turn(customer).await?;
    let mention = customer.map(|id| serde_json::json!(id).to_string());
    let rows = rows::<T>(api.cluster()).await;
    let select = move || {
        let _turn = turn;
        let placed = |row| Some(((time(&Stored::decode(row)?.value)?, row.key.id), row));
        let may_match = |row: &&Row| mention.as_ref().is_none_or(|id| row.body.contains(id));
        let mut found: Vec<_> = rows.iter().filter(may_match).filter_map(placed).collect();
        found.retain(|(place, _)| before.is_none_or(|before| *place < before));
        found.sort_unstable_by_key(|(place, _)| Reverse(*place));
        let last = (found.len() > limit.get()).then(|| found[limit.get() - 1].0);
        let page = found
            .iter()
            .take(limit.get())
            .filter_map(|(_, row)| Stored::decode(row));
        (page.collect::<Vec<_>>(), last)
    };
    let (page, last) = tokio::task::spawn_blocking(select).await.map_err(ApiError::internal)?;
    Ok(Page {
        items: page.into_iter().map(view).collect(),
        next_cursor: last.map(|(at, id)| format!("{}.{id}", at.ms())),
        total: None,
    })
}

fn position(cursor: &str) -> Option<(At, DocumentId)> {
    let (ms, id) = cursor.split_once('.')?;
    Some((At::from_ms(digits(ms)?), id.parse().ok()?))
}

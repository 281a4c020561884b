//! Pagination with cursors.

use std::fmt::Display;
use std::ops::ControlFlow;
use std::str::FromStr;

use axum::Json as Answer;
use ledger::Ledger;
use ledger::catalogue::{Customer, License, Plan, Product};
use ledger::cluster::{ApiToken, JoinToken};
use ledger::id::{ApiTokenId, CustomerId, JoinTokenId, LicenseId, PersonId, PlanId, ProductId, SessionNo};
use ledger::people::Person;
use ledger::seat::Session;
use serde::{Deserialize, Deserializer, Serialize};
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

use super::gap::Gap;
use super::id::Id;
use super::problem::ApiError;
use super::text::{digits, read_text};
use super::time::Timestamp;
use crate::Api;

/// The most rows to read per lock of the ledger, so that a long scan does not delay commands.
pub const ROWS_PER_LOCK: usize = 500;

/// The most rows that one call scans. If few of them match, the page is returned short, with a cursor to continue.
const ROWS_PER_CALL: usize = 200_000;

/// A page of a list.
#[derive(Debug, Serialize, ToSchema)]
pub struct Page<T> {
    /// The items of this page.
    pub items: Vec<T>,
    /// Send this as `cursor` to get the next page. `null` on the last page.
    pub next_cursor: Option<String>,
    /// The total number of matching items. Only present if the request has `sort`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub total: Option<u64>,
}

impl<T> Page<T> {
    /// A list that is not split into pages.
    pub const fn whole(items: Vec<T>) -> Self {
        Self {
            items,
            next_cursor: None,
            total: None,
        }
    }
}

/// A page of history. Old history may have been deleted.
#[derive(Debug, Serialize, ToSchema)]
pub struct PastPage<T> {
    /// The items of this page.
    pub items: Vec<T>,
    /// Send this as `cursor` to get the next page. `null` on the last page.
    pub next_cursor: Option<String>,
    /// The start of the stored history; older records were deleted. `null` if nothing was deleted.
    pub kept_from: Option<Timestamp>,
    /// The times whose history a restore has lost. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    pub gaps: Vec<Gap>,
}

/// The maximum number of items per page, 1 to 200.
#[derive(Debug, Clone, Copy)]
pub struct Limit(usize);

/// The largest allowed page size.
const LIMIT_MAX: usize = 200;

impl Default for Limit {
    fn default() -> Self {
        Self(50)
    }
}

impl Limit {
    pub const MAX: Self = Self(LIMIT_MAX);

    /// The number of items.
    pub fn get(self) -> usize {
        self.0
    }
}

impl<'de> Deserialize<'de> for Limit {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            digits(text)
                .filter(|limit| (1..=LIMIT_MAX).contains(limit))
                .map(Self)
                .ok_or("expected a whole number from 1 to 200")
        })
    }
}

impl PartialSchema for Limit {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::Integer)
            .minimum(Some(1))
            .maximum(Some(LIMIT_MAX))
            .default(Some(Self::default().0.into()))
            .into()
    }
}

impl ToSchema for Limit {
    fn name() -> std::borrow::Cow<'static, str> {
        "Limit".into()
    }
}

/// A page that is being filled.
#[derive(Debug)]
pub struct Filling<K, T> {
    wanted: usize,
    looked_at: usize,
    items: Vec<(K, T)>,
    last: Option<K>,
    stopped: bool,
}

impl<K: Copy, T> Filling<K, T> {
    /// Adds the next row of the list; `item` is `None` if the row does not match. Returns `Break` when the caller must
    /// stop.
    pub fn look_at(&mut self, key: K, item: Option<T>) -> ControlFlow<()> {
        self.looked_at += 1;
        self.last = Some(key);
        self.items.extend(item.map(|item| (key, item)));
        self.stopped = self.items.len() == self.wanted || self.looked_at == ROWS_PER_LOCK;
        if self.stopped {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    }
}

/// A row of the ledger that is listed in id order.
pub trait Listed: Sized + 'static {
    type Id: Copy + Ord + Display;

    fn id(&self) -> Self::Id;

    /// Finds a row by its id.
    fn find(ledger: &Ledger, id: Self::Id) -> Option<&Self>;

    /// The rows after an id, in id order.
    fn after(ledger: &Ledger, after: Option<Self::Id>) -> impl Iterator<Item = &Self>;

    /// Prefetches data that the row stores elsewhere in memory. When this is called for many rows in a tight loop, the
    /// CPU overlaps the cache misses instead of waiting for each one.
    fn fetch(&self) {}
}

macro_rules! listed {
    ($($row:ty: $id:ty, $find:ident, $rows:ident;)+) => {$(
        impl Listed for $row {
            type Id = $id;

            fn id(&self) -> $id {
                self.id
            }

            fn find(ledger: &Ledger, id: $id) -> Option<&Self> {
                ledger.$find(id)
            }

            fn after(ledger: &Ledger, after: Option<$id>) -> impl Iterator<Item = &Self> {
                ledger.$rows(after)
            }
        }
    )+};
}

listed! {
    Product: ProductId, product, products;
    Plan: PlanId, plan, plans;
    Customer: CustomerId, customer, customers;
    License: LicenseId, license, licenses;
    Person: PersonId, person, people;
    ApiToken: ApiTokenId, api_token, api_tokens;
    JoinToken: JoinTokenId, join_token, join_tokens;
}

impl Listed for Session {
    type Id = SessionNo;

    fn id(&self) -> SessionNo {
        self.no
    }

    fn find(ledger: &Ledger, no: SessionNo) -> Option<&Self> {
        ledger.session(no)
    }

    fn after(ledger: &Ledger, after: Option<SessionNo>) -> impl Iterator<Item = &Self> {
        ledger.sessions(after)
    }

    fn fetch(&self) {
        let host = self.client.as_ref().and_then(|client| client.hostname());
        std::hint::black_box(host.and_then(|host| host.as_bytes().first().copied()));
    }
}

/// A page of rows in id order. `show` converts a row into an item, or returns `None` if the row does not match.
pub async fn list<R: Listed, T>(
    api: &Api,
    limit: Limit,
    cursor: Option<Id<R::Id>>,
    show: impl Fn(&Ledger, &R) -> Option<T>,
) -> Result<Answer<Page<T>>, ApiError> {
    let after = cursor.map(|Id(id)| id);
    let page = fill(
        api,
        limit,
        after,
        |id| id.to_string(),
        |ledger, after, filling| {
            let _ = R::after(ledger, after).try_for_each(|row| filling.look_at(row.id(), show(ledger, row)));
        },
    );
    page.await.map(Answer)
}

/// Fills a page with the rows after the key `after`. `look` must pass the ledger's rows after a given key to
/// [`Filling::look_at`], in order. The page includes every change that was acknowledged before the call, because
/// authentication has already caught up with the leader.
pub async fn fill<K: Copy, T>(
    api: &Api,
    limit: Limit,
    after: Option<K>,
    cursor: impl Fn(K) -> String,
    mut look: impl FnMut(&Ledger, Option<K>, &mut Filling<K, T>),
) -> Result<Page<T>, ApiError> {
    // One extra row shows whether there is a next page.
    let mut filling = Filling {
        wanted: limit.0 + 1,
        looked_at: 0,
        items: Vec::new(),
        last: after,
        stopped: true,
    };
    let mut looked_at = 0;
    while filling.stopped && filling.items.len() < filling.wanted && looked_at < ROWS_PER_CALL {
        (filling.stopped, filling.looked_at) = (false, 0);
        let after = filling.last;
        api.cluster().ledger(|ledger| look(ledger, after, &mut filling));
        looked_at += filling.looked_at;
        tokio::task::yield_now().await;
    }
    let more = filling.items.len() > limit.0;
    filling.items.truncate(limit.0);
    let next = match filling.items.last() {
        Some((key, _)) if more => Some(*key),
        _ => filling.last.filter(|_| filling.stopped),
    };
    Ok(Page {
        items: filling.items.into_iter().map(|(_, item)| item).collect(),
        next_cursor: next.map(cursor),
        total: None,
    })
}

/// Parses a cursor from an earlier page.
pub fn read_cursor<K>(cursor: Option<&str>, read: impl Fn(&str) -> Option<K>) -> Result<Option<K>, ApiError> {
    let problem = || ApiError::field("cursor", "not a cursor of this list; start again without a cursor");
    cursor.map(|text| read(text).ok_or_else(problem)).transpose()
}

/// Parses the id at the end of a cursor. The cursor of a sorted list starts with the sort key, which a list in id order
/// does not need.
pub fn read_id<K: FromStr>(cursor: &str) -> Option<Id<K>> {
    let id = cursor.rsplit('.').next()?;
    id.parse().ok().map(Id)
}

/// Whether `text` contains `part`, ignoring case. Most texts are ASCII; those are searched without a copy, since one
/// call can search a hundred thousand of them.
pub fn contains(text: &str, part: &str) -> bool {
    if part.is_empty() {
        return true;
    }
    if text.is_ascii() && part.is_ascii() {
        let (text, part) = (text.as_bytes(), part.as_bytes());
        let first = part[0].to_ascii_lowercase();
        // Compare the first byte before the rest. It rarely matches, so most positions are skipped quickly.
        return (0..=text.len().saturating_sub(part.len())).any(|at| {
            let rest = text.get(at..at + part.len());
            text.get(at).is_some_and(|byte| byte.to_ascii_lowercase() == first)
                && rest.is_some_and(|rest| rest.eq_ignore_ascii_case(part))
        });
    }
    text.to_lowercase().contains(&part.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_stops_when_it_is_full_or_has_read_enough_rows() {
        let mut filling = Filling {
            wanted: 2,
            looked_at: 0,
            items: Vec::new(),
            last: None,
            stopped: false,
        };
        assert_eq!(filling.look_at(1, Some("a")), ControlFlow::Continue(()));
        assert_eq!(filling.look_at(2, Some("b")), ControlFlow::Break(()));
        let mut filling: Filling<usize, &str> = Filling {
            wanted: 2,
            looked_at: 0,
            items: Vec::new(),
            last: None,
            stopped: false,
        };
        let looked = (1..=2 * ROWS_PER_LOCK)
            .find(|row| filling.look_at(*row, None).is_break())
            .unwrap();
        assert_eq!((looked, filling.last), (ROWS_PER_LOCK, Some(ROWS_PER_LOCK)));
    }

    #[test]
    fn search_ignores_case() {
        assert!(contains("Ada-Laptop.local", "LAPTOP") && contains("École des Ponts", "éCOLE"));
        assert!(contains("x", "") && !contains("x", "xx") && !contains("Ecole", "école"));
    }

    #[test]
    fn a_limit_is_from_1_to_200() {
        let read = |limit: &str| serde_json::from_value::<Limit>(limit.into()).is_ok();
        assert!(read("1") && read("200") && !read("0") && !read("201") && !read("+5"));
    }
}

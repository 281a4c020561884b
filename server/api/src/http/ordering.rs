//! Prefixes a cursor with its list's sort order. With another sort order, the same cursor would skip or repeat rows.

use axum::Json as Answer;
use ledger::version::Feature;

use super::page::Page;
use super::problem::ApiError;
use super::sort_key::Order;
use crate::Api;

/// The sort order that a call requests.
pub struct Ordering {
    /// The cursor prefix for this order, such as `2d~`. Empty for the list's default order.
    prefix: String,
    /// Whether new cursors get the prefix. They do not until the upgrade is finished, because earlier releases reject
    /// it.
    is_written: bool,
}

impl Ordering {
    /// Checks that the cursor's prefix matches the requested order, and strips it. `sort` is the number of the sort
    /// field.
    pub fn of(api: &Api, sort: Option<u8>, order: Order, cursor: &mut Option<String>) -> Result<Self, ApiError> {
        let prefix = match (sort.map_or(0, |sort| sort + 1), order) {
            (0, Order::Asc) => String::new(),
            (sort, Order::Asc) => format!("{sort}a~"),
            (sort, Order::Desc) => format!("{sort}d~"),
        };
        let is_written = api.cluster().ledger(|ledger| ledger.supports(Feature::SortedCursors));
        let is_of_other_order = |cursor: &mut String| match cursor.find('~') {
            Some(end) => cursor.drain(..=end).as_str() != prefix,
            None => is_written && !prefix.is_empty(),
        };
        if cursor.as_mut().is_some_and(is_of_other_order) {
            let problem = "not a cursor of this list in this order; send the same `sort` and `order` with each page";
            return Err(ApiError::field("cursor", problem));
        }
        Ok(Self { prefix, is_written })
    }

    pub fn marked<T>(&self, Answer(mut page): Answer<Page<T>>) -> Answer<Page<T>> {
        if let Some(cursor) = page.next_cursor.as_mut().filter(|_| self.is_written) {
            cursor.insert_str(0, &self.prefix);
        }
        Answer(page)
    }
}

//! Marks a cursor with the order of its list. In another order, the same cursor would skip rows or repeat them.

use axum::Json as Answer;
use licensing::version::Feature;

use super::page::Page;
use super::problem::ApiError;
use super::sort_key::Order;
use crate::Api;

/// The order that a call asks for.
pub struct Ordering {
    /// Such as `2d~`. Empty for a list's own order.
    mark: String,
    /// Nodes of earlier releases cannot read a mark.
    is_written: bool,
}

impl Ordering {
    /// Checks the mark of a cursor, and removes it. `sort` is the number of the sort field.
    pub fn of(api: &Api, sort: Option<u8>, order: Order, cursor: &mut Option<String>) -> Result<Self, ApiError> {
        let mark = match (sort.map_or(0, |sort| sort + 1), order) {
            (0, Order::Asc) => String::new(),
            (sort, Order::Asc) => format!("{sort}a~"),
            (sort, Order::Desc) => format!("{sort}d~"),
        };
        let is_written = api.cluster().ledger(|ledger| ledger.supports(Feature::SortedCursors));
        let is_of_other_order = |cursor: &mut String| match cursor.find('~') {
            Some(end) => cursor.drain(..=end).as_str() != mark,
            None => is_written && !mark.is_empty(),
        };
        if cursor.as_mut().is_some_and(is_of_other_order) {
            let problem = "not a cursor of this list in this order; send the same `sort` and `order` with each page";
            return Err(ApiError::field("cursor", problem));
        }
        Ok(Self { mark, is_written })
    }

    pub fn marked<T>(&self, Answer(mut page): Answer<Page<T>>) -> Answer<Page<T>> {
        if let Some(cursor) = page.next_cursor.as_mut().filter(|_| self.is_written) {
            cursor.insert_str(0, &self.mark);
        }
        Answer(page)
    }
}

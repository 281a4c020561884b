//! Prefixes a cursor with its list's sort order. With another sort order, the same cursor would skip or repeat rows.

use axum::Json as Answer;

use super::page::Page;
use super::problem::ApiError;
use super::sort_key::Order;

/// The sort order that a call requests.
pub struct Ordering {
    /// The cursor prefix for this order, such as `2d~`. Empty for the list's default order.
    prefix: String,
}

impl Ordering {
    /// Checks that the cursor's prefix matches the requested order, and strips it. `sort` is the number of the sort
    /// field.
    pub fn of(sort: Option<u8>, order: Order, cursor: &mut Option<String>) -> Result<Self, ApiError> {
        let prefix = match (sort.map_or(0, |sort| sort + 1), order) {
            (0, Order::Asc) => String::new(),
            (sort, Order::Asc) => format!("{sort}a~"),
            (sort, Order::Desc) => format!("{sort}d~"),
        };
        let is_of_other_order = |cursor: &mut String| match cursor.find('~') {
            Some(end) => cursor.drain(..=end).as_str() != prefix,
            None => !prefix.is_empty(),
        };
        if cursor.as_mut().is_some_and(is_of_other_order) {
            let problem = "not a cursor of this list in this order; send the same `sort` and `order` with each page";
            return Err(ApiError::field("cursor", problem));
        }
        Ok(Self { prefix })
    }

    pub fn marked<T>(&self, Answer(mut page): Answer<Page<T>>) -> Answer<Page<T>> {
        if let Some(cursor) = &mut page.next_cursor {
            cursor.insert_str(0, &self.prefix);
        }
        Answer(page)
    }
}

//! Prints resources: a list as a table, and one item as lines of details.

use serde_json::{Value, json};

use super::Answered;
use super::cells::minute;
use super::listing::{Listing, Paging, Parts};
use super::output::{Cell, JsonList, Output, Page, remark, remark_all};
use crate::client::api::{FromJson, Gap, List, Object, Time};
use crate::client::{Call, Client};

/// A column of a table or a line of details: its name, and the function that reads its value.
pub(super) type Column<T> = (&'static str, fn(&T) -> Cell);

/// How a kind of resource is shown.
pub(super) struct Kind<T: 'static> {
    /// The columns of a list.
    pub(super) columns: &'static [Column<T>],
    /// The lines of an item's details.
    pub(super) lines: &'static [Column<T>],
    /// The sort key for the table of a list that is read at once. The API sorts most lists by random ids.
    pub(super) order: fn(&T) -> String,
    /// The message for an empty list.
    pub(super) none: &'static str,
    /// The messages that go to standard error after an item's details.
    pub(super) notices: fn(&T) -> Vec<String>,
}

impl<T: Object + FromJson> Kind<T> {
    /// Shows nothing, and keeps the order of the API.
    pub(super) const DEFAULT: Self = Self {
        columns: &[],
        lines: &[],
        order: |_| String::new(),
        none: "",
        notices: |_| Vec::new(),
    };

    /// Fetches and writes a list.
    pub(super) async fn list(
        &self,
        client: &Client,
        output: Output,
        paging: &Paging,
        call: Call<'_, impl List<Item = T>>,
    ) -> Answered {
        self.write_parts(output, Parts::new(client, paging, call)).await
    }

    /// Writes each part of a list as soon as it is read.
    pub(super) async fn write_parts(&self, output: Output, mut parts: Parts<'_, T>) -> Answered {
        let mut json = JsonList::new("items");
        while let Some(part) = parts.next().await? {
            self.write_rows(output, &mut json, &part, parts.is_first())?;
            if parts.is_last() {
                return self.write_end(output, json, &part, parts.is_first());
            }
        }
        Ok(())
    }

    /// Fetches and writes a list that has no pages.
    pub(super) async fn list_whole(
        &self,
        client: &Client,
        output: Output,
        call: Call<'_, impl List<Item = T>>,
    ) -> Answered {
        self.write(output, &Listing::fetch_whole(client, call).await?)
    }

    /// Writes a list.
    pub(super) fn write(&self, output: Output, list: &Listing<T>) -> Answered {
        let mut json = JsonList::new("items");
        self.write_rows(output, &mut json, list, true)?;
        self.write_end(output, json, list, true)
    }

    fn write_rows(&self, output: Output, json: &mut JsonList, part: &Listing<T>, is_first: bool) -> Answered {
        if output.is_json() {
            return Ok(json.write(part.items.iter().map(T::json))?);
        }
        Ok(output.answer(&Value::Null, |page| {
            let mut items: Vec<_> = part.items.iter().collect();
            if is_first && part.next_cursor.is_none() {
                items.sort_by_cached_key(|item| (self.order)(item));
            }
            let text = table(*page, self.columns, items);
            text.split_inclusive('\n').skip(usize::from(!is_first)).collect()
        })?)
    }

    /// Writes what follows the rows. `list` is the last part.
    fn write_end(&self, output: Output, json: JsonList, list: &Listing<T>, is_first: bool) -> Answered {
        let mut rest = json!({"next_cursor": list.next_cursor});
        match &list.kept_from {
            Time::At(time) => rest["kept_from"] = json!(time),
            Time::Null => rest["kept_from"] = Value::Null,
            Time::Missing => {}
        }
        if !list.gaps.is_empty() {
            rest["gaps"] = list.gaps.iter().map(Gap::json).cloned().collect();
        }
        if output.is_json() {
            json.finish(&rest)?;
        }
        if is_first && list.items.is_empty() {
            remark(self.none);
        } else if let Some(cursor) = &list.next_cursor {
            remark(&format!(
                "There are more rows: use --all to show them, or --cursor {cursor} to continue"
            ));
        }
        if list.kept_from.exists() {
            let from = minute(list.kept_from.clone());
            remark(&format!("The history before {} was deleted.", from.as_text()));
        }
        Ok(())
    }

    /// Writes the details of an item.
    pub(super) fn show(&self, output: Output, item: &T) -> Answered {
        self.show_with(output, item, "")
    }

    /// Writes the details of an item, followed by a text that `--output json` omits.
    pub(super) fn show_with(&self, output: Output, item: &T, footer: &str) -> Answered {
        let lines = || self.lines.iter().map(|(name, read)| (*name, read(item)));
        output.answer(item, |page| page.details(&lines().collect::<Vec<_>>()) + footer)?;
        remark_all((self.notices)(item));
        Ok(())
    }
}

/// Formats a table with a row for each item.
pub(super) fn table<'a, T: 'a>(page: Page, columns: &[Column<T>], items: impl IntoIterator<Item = &'a T>) -> String {
    let headings: Vec<_> = columns.iter().map(|(heading, _)| *heading).collect();
    let row = |item| columns.iter().map(|(_, read)| read(item)).collect();
    page.table(&headings, &items.into_iter().map(row).collect::<Vec<_>>())
}

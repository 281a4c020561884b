//! Fetches lists page by page.

use std::marker::PhantomData;

use clap::Args;
use serde_json::Value;

use super::cells::gaps;
use super::output::remark;
use crate::client::api::{FromJson, Gap, List, Time};
use crate::client::{Call, CallError, Client};

/// Maximum number of rows in one page of the API.
const PAGE_ROWS_MAX: usize = 200;

/// How many rows are read before they are written. A longer list is written in parts, to bound the memory.
const PART_ROWS: usize = 5_000;

/// Which part of a list to show.
#[derive(Debug, Clone, Args)]
pub(super) struct Paging {
    /// Maximum number of rows to show
    #[arg(long, value_name = "N", default_value_t = 100, conflicts_with = "all")]
    limit: usize,

    /// Show all rows
    #[arg(long)]
    all: bool,

    /// Continue an earlier list with the cursor that it printed
    #[arg(long, value_name = "CURSOR")]
    cursor: Option<String>,
}

impl Paging {
    /// The whole list.
    pub(super) const fn all() -> Self {
        Self {
            limit: 0,
            all: true,
            cursor: None,
        }
    }
}

/// Consecutive rows of a list.
pub(super) struct Listing<T> {
    pub(super) items: Vec<T>,
    pub(super) next_cursor: Option<String>,
    /// For lists of past events: the start of the history, or null if nothing was deleted. Other lists lack it.
    pub(super) kept_from: Time,
    /// The times whose history a restore has lost.
    pub(super) gaps: Vec<Gap>,
}

/// Reads the rows that a [`Paging`] asks for, in parts.
pub(super) struct Parts<'a, T> {
    client: &'a Client,
    call: Call<'a>,
    /// The cursor's query parameter, and its member in a page.
    cursor_names: (&'a str, &'a str),
    cursor: Option<String>,
    /// How many more rows to read.
    wanted: usize,
    /// How many parts were read.
    count: usize,
    item: PhantomData<T>,
}

impl<'a, T: From<Value>> Parts<'a, T> {
    pub(super) fn new(client: &'a Client, paging: &Paging, call: Call<'a, impl List<Item = T>>) -> Self {
        Self {
            client,
            call: call.answered_by(),
            cursor_names: ("cursor", "next_cursor"),
            cursor: paging.cursor.clone(),
            wanted: if paging.all { usize::MAX } else { paging.limit },
            count: 0,
            item: PhantomData,
        }
    }

    /// Sets the cursor's query parameter and member, for a list that has other names for them.
    pub(super) fn with_cursor(self, parameter: &'a str, member: &'a str) -> Self {
        Self {
            cursor_names: (parameter, member),
            ..self
        }
    }

    /// Whether the part that was just read is the first one.
    pub(super) const fn is_first(&self) -> bool {
        self.count == 1
    }

    /// Whether the part that was just read is the last one.
    pub(super) const fn is_last(&self) -> bool {
        self.count > 0 && (self.cursor.is_none() || self.wanted == 0)
    }

    /// Reads the next part. There is at least one, even if the list is empty.
    pub(super) async fn next(&mut self) -> Result<Option<Listing<T>>, CallError> {
        if self.is_last() {
            return Ok(None);
        }
        let (cursor, wanted) = (self.cursor.take(), self.wanted.min(PART_ROWS));
        let part = fetch_pages(self.client, &self.call, self.cursor_names, cursor, wanted).await;
        if part.is_err() && self.count > 0 {
            remark("The list is incomplete.");
        }
        let part = part?;
        self.cursor.clone_from(&part.next_cursor);
        self.wanted = self.wanted.saturating_sub(part.items.len());
        self.count += 1;
        if self.is_last() && !part.gaps.is_empty() {
            remark(&format!("warning: {}", gaps(&part.gaps)));
        }
        Ok(Some(Listing {
            items: part.items.into_iter().map(T::from).collect(),
            next_cursor: part.next_cursor,
            kept_from: part.kept_from,
            gaps: part.gaps,
        }))
    }
}

impl<T: FromJson> Listing<T> {
    /// Fetches a list that has no pages.
    pub(super) async fn fetch_whole(client: &Client, call: Call<'_, impl List<Item = T>>) -> Result<Self, CallError> {
        let answer: Value = client.call(call.answered_by()).await?;
        Ok(Self {
            items: Vec::from_json(answer.get("items")),
            next_cursor: None,
            kept_from: Time::Missing,
            gaps: Vec::new(),
        })
    }
}

/// Fetches the items of all pages.
pub(super) async fn all_items<T: From<Value>>(
    client: &Client,
    call: Call<'_, impl List<Item = T>>,
) -> Result<Vec<T>, CallError> {
    let (mut parts, mut items) = (Parts::new(client, &Paging::all(), call), Vec::new());
    while let Some(part) = parts.next().await? {
        items.extend(part.items);
    }
    Ok(items)
}

/// The loop over the pages. It is not generic, so that it is compiled only once.
async fn fetch_pages<'a>(
    client: &Client,
    call: &Call<'a>,
    (parameter, member): (&'a str, &str),
    mut cursor: Option<String>,
    wanted: usize,
) -> Result<Listing<Value>, CallError> {
    let (mut items, mut kept_from) = (Vec::new(), Time::Missing);
    loop {
        let rows = PAGE_ROWS_MAX.min(wanted - items.len());
        let call = call.clone().with("limit", Some(rows)).with(parameter, cursor);
        let mut page = client.call(call).await?;
        items.extend(page["items"].as_array_mut().map_or_default(std::mem::take));
        cursor = match &page[member] {
            Value::Number(position) => Some(position.to_string()),
            other => other.as_str().filter(|text| !text.is_empty()).map(str::to_owned),
        };
        if let Some(time) = page.get("kept_from") {
            kept_from = Time::from_json(Some(time));
        }
        if cursor.is_none() || items.len() >= wanted {
            return Ok(Listing {
                items,
                next_cursor: cursor,
                kept_from,
                gaps: Vec::from_json(page.get("gaps")),
            });
        }
    }
}

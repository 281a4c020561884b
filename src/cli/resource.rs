//! What all resources share: lists with pages, the details of one item, and table cells from JSON members.

use std::time::Duration;

use anyhow::anyhow;
use clap::Args;
use serde_json::{Value, json};

use super::Answered;
use super::failure::Failure;
use super::output::{Cell, Output, Page, Style, remark};
use crate::client::{Call, CallError, Client, segment};

/// Maximum number of rows in one page of the API.
const PAGE_ROWS_MAX: usize = 200;

/// How often an item is fetched while a command waits for it, and the pause in between.
const POLLS_MAX: u32 = 600;
const POLL_PAUSE: Duration = Duration::from_millis(200);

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

/// The requested part of a list.
pub(super) struct Listing {
    pub(super) items: Vec<Value>,
    next_cursor: Option<String>,
    /// For lists of past events: the start of the history; `null` if nothing was deleted.
    kept_from: Option<Value>,
}

impl Listing {
    /// Fetches pages. `names` are the names of the cursor: in the request and in a page.
    pub(super) async fn fetch<'a>(
        client: &Client,
        paging: &Paging,
        names: (&'a str, &str),
        call: impl Fn() -> Call<'a>,
    ) -> Result<Self, CallError> {
        let wanted = if paging.all { usize::MAX } else { paging.limit };
        let (mut items, mut cursor, mut kept_from) = (Vec::new(), paging.cursor.clone(), None);
        loop {
            let rows = PAGE_ROWS_MAX.min(wanted - items.len());
            let mut page = client
                .call(call().with("limit", Some(rows)).with(names.0, cursor.take()))
                .await?;
            items.extend(page["items"].as_array_mut().map(std::mem::take).unwrap_or_default());
            cursor = Some(text(&page[names.1], "")).filter(|cursor| !cursor.is_empty());
            kept_from = page.get("kept_from").cloned().or(kept_from);
            if cursor.is_none() || items.len() >= wanted {
                break;
            }
        }
        Ok(Self {
            items,
            next_cursor: cursor,
            kept_from,
        })
    }
}

/// A column of a table: its heading, and how to read its value.
pub(super) type Column = (&'static str, fn(&Value) -> Cell);

/// A kind of resource: where the API has it, and how it is shown.
pub(super) struct Kind {
    /// The path of its list in the API, such as `/products`.
    pub(super) path: &'static str,
    /// Its columns in lists.
    pub(super) columns: &'static [Column],
    /// The lines of its details.
    pub(super) lines: &'static [Column],
    /// The sort order of a complete list for people; the API sorts by random ids.
    pub(super) order: fn(&Value) -> String,
    /// The message for an empty list.
    pub(super) none: &'static str,
}

impl Kind {
    /// The path of an item, by its id or name.
    pub(super) fn one(&self, name: &str) -> String {
        format!("{}/{}", self.path, segment(name))
    }

    /// Fetches an item.
    pub(super) async fn get(&self, client: &Client, name: &str) -> Result<Value, CallError> {
        client.call(Call::get(&self.one(name))).await
    }

    /// Creates an item.
    pub(super) async fn create(&self, client: &Client, body: &Value) -> Result<Value, CallError> {
        client.call(Call::post(self.path, body)).await
    }

    /// Updates the members in `body`. Without any, it is a usage error.
    pub(super) async fn update(&self, client: &Client, name: &str, body: &Value) -> Result<Value, Failure> {
        require_change(body)?;
        Ok(client.call(Call::patch(&self.one(name), body)).await?)
    }

    /// Performs an action on an item, such as `revoke`.
    pub(super) async fn act(&self, client: &Client, name: &str, verb: &str, body: &Value) -> Result<Value, CallError> {
        let path = format!("{}/{verb}", self.one(name));
        client.call(Call::post(&path, body)).await
    }

    /// Fetches and writes a list. `filters` are parameters of the API.
    pub(super) async fn list(
        &self,
        client: &Client,
        output: Output,
        paging: &Paging,
        filters: &[(&str, Option<String>)],
    ) -> Answered {
        let call = || {
            let filters = filters.iter();
            filters.fold(Call::get(self.path), |call, (name, value)| {
                call.with(name, value.as_ref())
            })
        };
        let list = Listing::fetch(client, paging, ("cursor", "next_cursor"), call).await?;
        self.write(output, &list)
    }

    /// Fetches and writes a list that has no pages.
    pub(super) async fn list_whole(&self, client: &Client, output: Output) -> Answered {
        let answer = client.call(Call::get(self.path)).await?;
        let list = Listing {
            items: answer["items"].as_array().cloned().unwrap_or_default(),
            next_cursor: None,
            kept_from: None,
        };
        self.write(output, &list)
    }

    /// Fetches an item again until it has left these states.
    pub(super) async fn wait_while(&self, client: &Client, mut item: Value, states: &[&str]) -> Result<Value, Failure> {
        let id = text(&item, "/id");
        for _ in 0..POLLS_MAX {
            if !states.iter().any(|state| item["state"] == *state) {
                return Ok(item);
            }
            tokio::time::sleep(POLL_PAUSE).await;
            item = self.get(client, &id).await?;
        }
        Err(anyhow!("{id} is still {}; check it again later", text(&item, "/state")).into())
    }

    /// Writes a list.
    pub(super) fn write(&self, output: Output, list: &Listing) -> Answered {
        let Listing {
            items,
            next_cursor,
            kept_from,
        } = list;
        let mut answer = json!({"items": items, "next_cursor": next_cursor});
        set(&mut answer, "kept_from", kept_from.clone());
        output.answer(&answer, |page| self.table(*page, items, next_cursor.is_none()))?;
        if items.is_empty() {
            remark(self.none);
        } else if let Some(cursor) = next_cursor {
            remark(&format!(
                "There are more rows: use --all to show them, or --cursor {cursor} to continue"
            ));
        }
        if kept_from.as_ref().is_some_and(Value::is_string) {
            let from = minute(&answer, "/kept_from");
            remark(&format!("The history before {} was deleted.", from.as_text()));
        }
        Ok(())
    }

    fn table(&self, page: Page, items: &[Value], whole: bool) -> String {
        let headings: Vec<&str> = self.columns.iter().map(|(heading, _)| *heading).collect();
        let mut items: Vec<&Value> = items.iter().collect();
        if whole {
            items.sort_by_cached_key(|item| (self.order)(item));
        }
        let row = |item| self.columns.iter().map(|(_, read)| read(item)).collect();
        page.table(&headings, &items.into_iter().map(row).collect::<Vec<_>>())
    }

    /// Writes the details of an item.
    pub(super) fn show(&self, output: Output, item: &Value) -> Answered {
        self.show_with(output, item, "")
    }

    /// Writes the details of an item, and a remark for people below them.
    pub(super) fn show_with(&self, output: Output, item: &Value, remark: &str) -> Answered {
        let lines = || self.lines.iter().map(|(name, read)| (*name, read(item)));
        output.answer(item, |page| page.details(&lines().collect::<Vec<_>>()) + remark)?;
        remark_on_sites(item);
        Ok(())
    }
}

/// Says what a license or a plan means for the sites that it is granted to.
pub(super) fn remark_on_sites(item: &Value) {
    let notices = item["site_notices"].as_array().into_iter().flatten();
    notices.filter_map(Value::as_str).for_each(super::output::remark);
}

/// A member as text; empty if it is absent or null.
pub(super) fn text(item: &Value, pointer: &str) -> String {
    match item.pointer(pointer) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Null) | None => String::new(),
        Some(other) => other.to_string(),
    }
}

/// A member as a cell of text.
pub(super) fn cell(item: &Value, pointer: &str) -> Cell {
    Cell::new(text(item, pointer))
}

/// A member as a cell that is aligned to the right.
pub(super) fn number(item: &Value, pointer: &str) -> Cell {
    Cell::number(text(item, pointer))
}

/// A boolean as a word.
pub(super) fn yes(holds: bool) -> Cell {
    Cell::new(if holds { "yes" } else { "no" })
}

/// The texts of a list with commas, or `empty`.
pub(super) fn joined(item: &Value, pointer: &str, empty: &str) -> Cell {
    let list = item.pointer(pointer).and_then(Value::as_array).into_iter().flatten();
    let texts: Vec<&str> = list.filter_map(Value::as_str).collect();
    Cell::new(if texts.is_empty() {
        empty.to_owned()
    } else {
        texts.join(", ")
    })
}

/// A duration in seconds, in a readable unit.
pub(super) fn span(item: &Value, pointer: &str) -> Cell {
    Cell::new(
        item.pointer(pointer)
            .and_then(Value::as_u64)
            .map(super::parse::seconds_text)
            .unwrap_or_default(),
    )
}

/// A time to the minute, in UTC: `2026-11-22 10:05Z`.
pub(super) fn minute(item: &Value, pointer: &str) -> Cell {
    let text = text(item, pointer);
    Cell::new(
        text.get(..16)
            .map_or_else(|| text.clone(), |minute| minute.replacen('T', " ", 1) + "Z"),
    )
}

/// The end of something: a date, or `never`.
pub(super) fn end(item: &Value, pointer: &str) -> Cell {
    match item.pointer(pointer) {
        Some(Value::Null) => Cell::new("never"),
        _ => minute(item, pointer),
    }
}

/// Entitlements as the command line writes them.
pub(super) fn entitlements(item: &Value, pointer: &str) -> Cell {
    let written = |(name, value): (&String, &Value)| match value {
        Value::Bool(true) => name.clone(),
        Value::String(text) => format!("{name}={text}"),
        other => format!("{name}={other}"),
    };
    let members = item.pointer(pointer).and_then(Value::as_object);
    Cell::new(
        members
            .map(|members| members.iter().map(written).collect::<Vec<_>>().join(", "))
            .unwrap_or_default(),
    )
}

/// A state in its colour.
pub(super) fn state(item: &Value, pointer: &str) -> Cell {
    let text = text(item, pointer);
    let style = match text.as_str() {
        "active" | "live" => Style::Good,
        "suspended" | "not_started" | "expired" => Style::Warning,
        "revoked" | "license_ended" => Style::Bad,
        _ => Style::Plain,
    };
    Cell::new(text).styled(style)
}

/// Rejects an update without any field.
pub(super) fn require_change(body: &Value) -> Answered {
    if body.as_object().is_some_and(serde_json::Map::is_empty) {
        return Err(Failure::Usage(
            "nothing to change: pass at least one option, see --help".to_owned(),
        ));
    }
    Ok(())
}

/// Sets a member to null if its flag was given.
pub(super) fn clear(body: &mut Value, member: &str, is_given: bool) {
    set(body, member, is_given.then_some(Value::Null));
}

/// Sets a member of a request's body if the flag was given.
pub(super) fn set(body: &mut Value, member: &str, value: Option<impl Into<Value>>) {
    if let Some(value) = value {
        body[member] = value.into();
    }
}

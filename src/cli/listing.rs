//! Fetches lists page by page.

use clap::Args;
use serde_json::Value;

use crate::client::api::{FromJson, List, Time};
use crate::client::{Call, CallError, Client};

/// Maximum number of rows in one page of the API.
const PAGE_ROWS_MAX: usize = 200;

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
pub(super) struct Listing<T> {
    pub(super) items: Vec<T>,
    pub(super) next_cursor: Option<String>,
    /// For lists of past events: the start of the history, or null if nothing was deleted. Other lists lack it.
    pub(super) kept_from: Time,
}

impl<T: From<Value>> Listing<T> {
    /// Fetches the pages that `paging` asks for.
    pub(super) async fn fetch(
        client: &Client,
        paging: &Paging,
        call: Call<'_, impl List<Item = T>>,
    ) -> Result<Self, CallError> {
        Self::fetch_by(client, paging, ("cursor", "next_cursor"), call).await
    }

    /// Like [`Self::fetch`], for a list whose cursor has other names. `cursor_names` are the query parameter and the
    /// member of a page.
    pub(super) async fn fetch_by<'a>(
        client: &Client,
        paging: &Paging,
        cursor_names: (&'a str, &str),
        call: Call<'a, impl List<Item = T>>,
    ) -> Result<Self, CallError> {
        let pages = fetch_pages(client, paging, cursor_names, call.answered_by()).await?;
        Ok(Self {
            items: pages.items.into_iter().map(T::from).collect(),
            next_cursor: pages.next_cursor,
            kept_from: pages.kept_from,
        })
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
        })
    }
}

/// Fetches the items of all pages.
pub(super) async fn all_items<T: From<Value>>(
    client: &Client,
    call: Call<'_, impl List<Item = T>>,
) -> Result<Vec<T>, CallError> {
    Ok(Listing::fetch(client, &Paging::all(), call).await?.items)
}

/// The loop over the pages. It is not generic, so that it is compiled only once.
async fn fetch_pages<'a>(
    client: &Client,
    paging: &Paging,
    (parameter, member): (&'a str, &str),
    call: Call<'a>,
) -> Result<Listing<Value>, CallError> {
    let wanted = if paging.all { usize::MAX } else { paging.limit };
    let (mut items, mut cursor, mut kept_from) = (Vec::new(), paging.cursor.clone(), Time::Missing);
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
            });
        }
    }
}

//! How the units, the queue and the holders of a license are shown.

use clap::Args;
use serde_json::Value;

use crate::cli::output::{Cell, Page};
use crate::cli::resource::{cell, minute, number, text};
use crate::cli::seat_kind::seats_text;
use crate::cli::unit_flags::counts;

pub(super) fn items<'a>(answer: &'a Value, member: &str) -> impl Iterator<Item = &'a Value> {
    answer[member].as_array().into_iter().flatten()
}

/// Of more units, the table leaves out those that are idle.
const ROWS_MAX: usize = 30;

/// Which units a table has. JSON has all.
#[derive(Debug, Default, Args)]
#[group(multiple = false)]
pub(super) struct Shown {
    /// Only units whose name contains this text
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,

    /// Show idle units too, even if there are more than 30 units
    #[arg(long)]
    all: bool,

    /// Those that the command has named.
    #[arg(skip)]
    pub(super) changed: Vec<String>,
}

impl Shown {
    fn has(&self, unit: &Value, is_long: bool) -> bool {
        let name = text(unit, "/unit");
        if let Some(search) = &self.search {
            return name.contains(&search.to_lowercase());
        }
        let is_busy = ["in_use", "set_aside"].iter().any(|member| unit[member] != 0);
        let has_additions = items(unit, "additions").next().is_some();
        self.all || !is_long || is_busy || has_additions || name == "seats" || self.changed.contains(&name)
    }
}

pub(super) fn units_table(page: Page, answer: &Value, shown: &Shown) -> String {
    let total = items(answer, "units").count();
    let units = || items(answer, "units").filter(|unit| shown.has(unit, total > ROWS_MAX + 1));
    let row = |unit: &Value| {
        let is_unlimited = unit["unit"] == "seats" && seats_text(unit, "/amount") == "unlimited";
        let limited = |member| {
            if is_unlimited {
                Cell::number("unlimited")
            } else {
                number(unit, member)
            }
        };
        let counts = ["/in_use", "/reserved", "/set_aside"].map(|member| number(unit, member));
        [cell(unit, "/unit"), limited("/amount")]
            .into_iter()
            .chain(counts)
            .chain([limited("/free")])
            .enumerate()
            .map(|(place, cell)| {
                if place > 1 && answer["at_site"] == true {
                    Cell::number("unknown")
                } else {
                    cell
                }
            })
            .collect()
    };
    let rows: Vec<_> = units().map(row).collect();
    let mut table = page.table(&["UNIT", "AMOUNT", "IN USE", "RESERVED", "SET ASIDE", "FREE"], &rows);
    if shown.search.is_none() && rows.len() < total {
        let hidden = total - rows.len();
        table = format!("{table}{hidden} idle units are not shown; use --all or --search.\n");
    }
    let additions = units().flat_map(|unit| {
        items(unit, "additions").map(|it| {
            vec![
                cell(it, "/id"),
                cell(unit, "/unit"),
                number(it, "/count"),
                minute(it, "/until"),
            ]
        })
    });
    match additions.collect::<Vec<_>>().as_slice() {
        [] => table,
        additions => table + "\n" + &page.table(&["ADDITION", "UNIT", "COUNT", "UNTIL"], additions),
    }
}

fn who(item: &Value) -> [Cell; 5] {
    let user = if item["user"].is_null() {
        "/system_user"
    } else {
        "/user"
    };
    [
        cell(item, user),
        cell(item, "/hostname"),
        cell(item, "/project"),
        counts(&item["units"]),
        minute(item, "/since"),
    ]
}

pub(super) fn queue_tables(page: Page, queue: &Value) -> String {
    let ticket = |item: &Value| {
        let waits_for = match item["waits_for"]["rule"].as_u64() {
            Some(rule) => Cell::new(format!("{} under rule {rule}", text(item, "/waits_for/unit"))),
            None => cell(item, "/waits_for/unit"),
        };
        let rest = [
            number(item, "/priority"),
            cell(item, "/state"),
            waits_for,
            cell(item, "/id"),
        ];
        [number(item, "/position")]
            .into_iter()
            .chain(who(item))
            .chain(rest)
            .collect()
    };
    let tickets: Vec<_> = items(queue, "tickets").map(ticket).collect();
    let headings = [
        "POSITION",
        "USER",
        "HOST",
        "PROJECT",
        "UNITS",
        "SINCE",
        "PRIORITY",
        "STATE",
        "WAITS FOR",
        "TICKET",
    ];
    page.table(&headings, &tickets) + &holders_table(page, queue)
}

/// The table after an empty line; nothing if there are no holders.
pub(super) fn holders_table(page: Page, answer: &Value) -> String {
    let holder = |item: &Value| {
        [cell(item, "/session")]
            .into_iter()
            .chain(who(item))
            .chain([cell(item, "/kind")])
            .collect()
    };
    match items(answer, "holders").map(holder).collect::<Vec<_>>().as_slice() {
        [] => String::new(),
        holders => {
            "\n".to_owned()
                + &page.table(
                    &["HELD BY", "USER", "HOST", "PROJECT", "UNITS", "SINCE", "KIND"],
                    holders,
                )
        }
    }
}

//! `--csv`: lists as tables that `usher import` reads.

use clap::Args;
use serde_json::{Value, json};

use super::Answered;
use super::cells::{first_filled, text};
use super::listing::{Paging, Parts};
use super::output::{Output, write_out};
use super::resource::Kind;
use crate::client::api::{Assignment, Customer, FromJson, License, List, Object, Time};
use crate::client::{Call, Client};

/// A value in a CSV table.
pub(super) enum Field {
    Text(String),
    Time(Time),
}

/// A column of a CSV table: its heading, and the function that reads its value.
pub(super) type Column<T> = (&'static str, fn(&T) -> Field);

pub(super) const CUSTOMER: &[Column<Customer>] = &[
    ("Reference", |item| {
        Field::Text(first_filled([text(item.reference()), item.id()]))
    }),
    ("Customer", |item| Field::Text(item.name())),
    ("E-mail", |item| Field::Text(text(item.email()))),
];

/// Users' scripts read this table, so add columns only at the end.
pub(super) const LICENSE: &[Column<License>] = &[
    ("Reference", |item| {
        Field::Text(first_filled([text(item.customer().reference()), item.customer().id()]))
    }),
    ("Customer", |item| Field::Text(item.customer().name())),
    ("Product", |item| Field::Text(item.product().code())),
    ("Plan", |item| Field::Text(item.plan().code())),
    ("Status", |item| Field::Text(item.status())),
    ("Seats", |item| Field::Text(text(item.seats().own()))),
    ("Starts", |item| Field::Time(item.starts_at())),
    ("Ends", |item| Field::Time(item.expires_at())),
    ("Entitlements", |item| {
        Field::Text(json!(item.entitlements()).to_string())
    }),
    ("Id", |item| Field::Text(item.id())),
    ("E-mail", |item| Field::Text(text(item.customer_email()))),
    ("Billing", |item| Field::Text(item.billing().state())),
    ("Renews", |item| Field::Time(item.billing().renews_at())),
    // A term that has started is exported as the license's end.
    ("First use term", |item| {
        duration(item.term().seconds().filter(|_| !item.term().started_at().exists()))
    }),
    ("Late", |item| duration(item.late_seconds())),
    ("Updates until", |item| Field::Time(item.updates_until())),
    ("Redeemable", |item| {
        Field::Text(text(item.redeemable().map(|_| "yes".to_owned())))
    }),
];

fn duration(seconds: Option<u64>) -> Field {
    Field::Text(match seconds {
        Some(seconds) if seconds.is_multiple_of(86_400) => format!("{}d", seconds / 86_400),
        Some(seconds) => format!("{seconds}s"),
        None => String::new(),
    })
}

/// Which part of a list to show, or all of it as CSV.
#[derive(Debug, Args)]
pub(super) struct Exportable {
    #[command(flatten)]
    pub(super) paging: Paging,

    /// Write all rows as CSV, for a script or `usher import`
    #[arg(long, conflicts_with_all = ["limit", "cursor"], default_value_if("spreadsheet", "true", "true"))]
    pub(super) csv: bool,

    /// Like --csv, with times that a spreadsheet can sort and calculate with
    #[arg(long, conflicts_with_all = ["limit", "cursor"])]
    spreadsheet: bool,
}

impl Exportable {
    /// Fetches a list, and writes it as `kind` shows it, or as CSV with `columns`.
    pub(super) async fn list<T: Object + FromJson>(
        &self,
        client: &Client,
        output: Output,
        kind: &Kind<T>,
        columns: &[Column<T>],
        call: Call<'_, impl List<Item = T>>,
    ) -> Answered {
        if !self.csv {
            return kind.list(client, output, &self.paging, call).await;
        }
        let parts = Parts::new(client, &Paging::all(), call);
        write(headings(columns), parts, |item| self.row(columns, item)).await
    }

    /// Writes a CSV row for each user of a license: the columns of the license, and the user's address.
    pub(super) async fn write_users(&self, license: &License, users: Parts<'_, Assignment>) -> Answered {
        let row = |user: &Assignment| [self.row(LICENSE, license), vec![user.email()]].concat();
        write([headings(LICENSE), vec!["User".to_owned()]].concat(), users, row).await
    }

    fn row<T>(&self, columns: &[Column<T>], item: &T) -> Vec<String> {
        columns.iter().map(|(_, read)| self.format(read(item))).collect()
    }

    /// A spreadsheet reads RFC 3339 as text, but `2027-06-30 23:59:59` as a time.
    fn format(&self, field: Field) -> String {
        match field {
            Field::Text(text) => text,
            Field::Time(time) => {
                let time = time.to_string();
                match time.get(..19) {
                    Some(seconds) if self.spreadsheet => seconds.replace('T', " "),
                    _ => time,
                }
            }
        }
    }
}

fn headings<T>(columns: &[Column<T>]) -> Vec<String> {
    columns.iter().map(|(heading, _)| (*heading).to_owned()).collect()
}

/// Writes the headings, and each part as soon as it is read. The rows are sorted if there is only one part.
async fn write<T: From<Value>>(
    mut headings: Vec<String>,
    mut parts: Parts<'_, T>,
    row: impl Fn(&T) -> Vec<String>,
) -> Answered {
    while let Some(part) = parts.next().await? {
        let mut rows: Vec<_> = part.items.iter().map(&row).collect();
        if parts.is_first() {
            if parts.is_last() {
                rows.sort();
            }
            rows.insert(0, std::mem::take(&mut headings));
            write_out(&spreadsheet::write(rows))?;
        } else {
            write_out(spreadsheet::write(rows).trim_start_matches('\u{feff}'))?;
        }
    }
    Ok(())
}

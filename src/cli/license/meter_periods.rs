//! `usher license meter-periods`: the closed periods of meters, for invoices.

use clap::Args;
use jiff::Timestamp;

use crate::cli::cells::{cell, minute, number, text};
use crate::cli::export::{Column, Exportable, Field};
use crate::cli::output::{Cell, Output};
use crate::cli::resource::Kind;
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, ClosedPeriod};

#[derive(Debug, Args)]
pub(super) struct List {
    /// Only periods of the license with this id
    license: Option<String>,

    /// Only periods that ended with this customer, by id or reference
    #[arg(long)]
    customer: Option<String>,

    /// Only periods of this meter
    #[arg(long)]
    meter: Option<String>,

    /// Only periods that ended from this time on: a date, a time, or an age such as 7d
    #[arg(long, value_name = "TIME", value_parser = parse::past_begin)]
    from: Option<Timestamp>,

    /// Only periods that ended before this time
    #[arg(long, value_name = "TIME", value_parser = parse::past_end)]
    to: Option<Timestamp>,

    #[command(flatten)]
    paging: Exportable,
}

const KIND: Kind<ClosedPeriod> = Kind {
    columns: &[
        ("LICENSE", |item| cell(item.license())),
        ("CUSTOMER", |item| cell(item.customer_name())),
        ("METER", |item| cell(item.meter())),
        ("ENDED", |item| minute(item.ended_at())),
        ("ALLOWANCE", |item| Cell::number(allowance(item))),
        ("USED", |item| number(item.used())),
        ("OVERAGE", |item| number(item.overage())),
        ("NOTE", |item| cell(note(item).to_owned())),
    ],
    none: "No closed periods found.",
    ..Kind::DEFAULT
};

/// Users' scripts read this table, so add columns only at the end.
const CSV: &[Column<ClosedPeriod>] = &[
    ("Reference", |item| Field::Text(text(item.customer_reference()))),
    ("Customer", |item| Field::Text(item.customer_name())),
    ("License", |item| Field::Text(item.license())),
    ("Product", |item| Field::Text(item.product())),
    ("Plan", |item| Field::Text(item.plan())),
    ("Meter", |item| Field::Text(item.meter())),
    ("Started", |item| Field::Time(item.started_at())),
    ("Ended", |item| Field::Time(item.ended_at())),
    ("Allowance", |item| Field::Text(allowance(item))),
    ("Used", |item| Field::Text(text(item.used()))),
    ("From top-ups", |item| Field::Text(text(item.from_top_ups()))),
    ("Overage", |item| Field::Text(text(item.overage()))),
    ("Charged", |item| Field::Text(text(item.charged()))),
    ("Not counted", |item| Field::Text(text(item.not_counted()))),
    ("Period", |item| Field::Text(item.id())),
    ("Note", |item| Field::Text(note(item).to_owned())),
];

/// What a restore means for a period.
fn note(item: &ClosedPeriod) -> &'static str {
    match (item.complete(), item.may_be_invoiced()) {
        (_, Some(true)) => "incomplete; may be invoiced already",
        (Some(false), _) => "incomplete",
        _ => "",
    }
}

fn allowance(item: &ClosedPeriod) -> String {
    item.allowance()
        .map_or_else(|| "unlimited".to_owned(), |it| it.to_string())
}

impl List {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let call = api::list_meter_periods()
            .with("license", super::which::filter(client, self.license).await?)
            .with("customer", self.customer)
            .with("meter", self.meter)
            .with("from", self.from)
            .with("to", self.to);
        self.paging.list(client, output, &KIND, CSV, call).await
    }
}

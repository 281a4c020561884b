//! The assigned seats of a license: list, assign and unassign them.

use clap::Args;
use serde_json::{Value, json};

use super::Which;
use crate::cli::Answered;
use crate::cli::export::{self, Exportable};
use crate::cli::output::{Cell, Output, remark};
use crate::cli::resource::{Kind, cell, minute, number, remark_on_sites, set, text};
use crate::client::{Call, Client};

/// How assigned seats are shown.
const KIND: Kind = Kind {
    // Relative to the license.
    path: "assignments",
    columns: &[
        ("EMAIL", |item| cell(item, "/email")),
        ("NAME", |item| cell(item, "/person/name")),
        ("SINCE", |item| minute(item, "/assigned_at")),
        ("BY", assigned_by),
        ("SESSIONS", |item| number(item, "/sessions")),
    ],
    lines: &[
        ("email", |item| cell(item, "/email")),
        ("name", |item| cell(item, "/person/name")),
        ("assigned", |item| minute(item, "/assigned_at")),
        ("by", assigned_by),
        ("holder", |item| cell(item, "/holder")),
        ("sessions", |item| cell(item, "/sessions")),
    ],
    order: |item| text(item, "/email"),
    none: "This license has no assigned seats; `usher license assign LICENSE EMAIL` assigns one.",
};

/// The same for a filtered list.
const FOUND: Kind = Kind {
    none: "No assigned seat matches this text.",
    ..KIND
};

fn assigned_by(item: &Value) -> Cell {
    match item["assigned_by_name"].as_str() {
        Some(name) => Cell::new(name),
        None => cell(item, "/assigned_by"),
    }
}

#[derive(Debug, Args)]
pub(super) struct List {
    #[command(flatten)]
    pub(super) which: Which,

    /// Only seats whose e-mail address or person's name contains this text
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,

    #[command(flatten)]
    paging: Exportable,
}

impl List {
    pub(super) async fn run(self, client: &Client, output: Output) -> Answered {
        let path = self.which.path(KIND.path);
        let kind = if self.search.is_some() { FOUND } else { KIND };
        let call = || {
            Call::get(&path)
                .with("sort", Some("email"))
                .with("search", self.search.as_ref())
        };
        let found = self.paging.fetch(client, call).await?;
        if !self.paging.csv {
            return kind.write(output, &found);
        }
        let license = super::KIND.get(client, &self.which.license).await?;
        let row = |seat: &Value| {
            let mut row = license.clone();
            row["user"] = seat["email"].clone();
            row
        };
        let columns = [export::LICENSE, &[("User", &["/user"])]].concat();
        self.paging
            .write(&columns, &found.items.iter().map(row).collect::<Vec<_>>())
    }
}

#[derive(Debug, Args)]
pub(super) struct WithAddress {
    #[command(flatten)]
    pub(super) which: Which,

    /// The e-mail address
    email: String,
}

#[derive(Debug, Args)]
pub(super) struct Assign {
    #[command(flatten)]
    pub(super) seat: WithAddress,

    /// Also mail the person how to start
    #[arg(long)]
    pub(super) mail: bool,
}

impl WithAddress {
    pub(super) async fn assign(self, client: &Client, output: Output, mail: bool) -> Answered {
        let mut body = json!({"email": self.email});
        set(&mut body, "mail", mail.then_some(true));
        let item = client.call(Call::post(&self.which.path("assign"), &body)).await?;
        KIND.show(output, &item)?;
        // The seat is already assigned, even if the license cannot be read.
        let Ok(license) = super::KIND.get(client, &self.which.license).await else {
            return Ok(());
        };
        remark_on_sites(&license);
        if text(&license, "/plan/holder") != "named_user" {
            remark(&format!(
                "The assignment has no effect yet, because the license's plan gives seats to anyone. To change that, run \
                 `usher plan update {} --holder named-user`.",
                super::view::plan(&license)
            ));
        }
        Ok(())
    }

    pub(super) async fn unassign(self, client: &Client, output: Output) -> Answered {
        let body = json!({"email": self.email});
        client.call(Call::post(&self.which.path("unassign"), &body)).await?;
        let answer = json!({"unassigned": self.email});
        Ok(output.answer(&answer, |_| {
            format!("No seat is assigned to {} any more.\n", self.email)
        })?)
    }
}

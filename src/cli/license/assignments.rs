//! The assigned seats of a license: list, assign and unassign them.

use clap::Args;
use serde_json::json;

use super::Which;
use crate::cli::Answered;
use crate::cli::cells::{cell, minute, number};
use crate::cli::export::Exportable;
use crate::cli::listing::{Paging, Parts};
use crate::cli::output::{Cell, Output, remark, remark_all};
use crate::cli::request_body::set;
use crate::cli::resource::Kind;
use crate::client::Client;
use crate::client::api::{self, Assignment};

/// How assigned seats are shown.
const KIND: Kind<Assignment> = Kind {
    columns: &[
        ("EMAIL", |item| cell(item.email())),
        ("NAME", |item| cell(item.person().name())),
        ("SINCE", |item| minute(item.assigned_at())),
        ("BY", assigned_by),
        ("SESSIONS", |item| number(item.sessions())),
    ],
    lines: &[
        ("email", |item| cell(item.email())),
        ("name", |item| cell(item.person().name())),
        ("assigned", |item| minute(item.assigned_at())),
        ("by", assigned_by),
        ("holder", |item| cell(item.holder())),
        ("sessions", |item| cell(item.sessions())),
    ],
    order: Assignment::email,
    none: "This license has no assigned seats; `usher license assign LICENSE EMAIL` assigns one.",
    ..Kind::DEFAULT
};

/// Like [`KIND`], with the message for a search without results.
const FOUND: Kind<Assignment> = Kind {
    none: "No assigned seat matches this text.",
    ..KIND
};

fn assigned_by(item: &Assignment) -> Cell {
    cell(item.assigned_by_name().unwrap_or_else(|| item.assigned_by()))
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
        let kind = if self.search.is_some() { FOUND } else { KIND };
        let call = api::list_assignments(&self.which.license)
            .with("sort", Some("email"))
            .with("search", self.search);
        if !self.paging.csv {
            return kind.list(client, output, &self.paging.paging, call).await;
        }
        let license = client.call(api::get_license(&self.which.license)).await?;
        let seats = Parts::new(client, &Paging::all(), call);
        self.paging.write_users(&license, seats).await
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
        let item = client.call(api::assign_seat(&self.which.license, &body)).await?;
        KIND.show(output, &item)?;
        // A failure to read the license is ignored, because the seat is already assigned.
        let Ok(license) = client.call(api::get_license(&self.which.license)).await else {
            return Ok(());
        };
        remark_all(license.site_notices());
        if license.plan().holder() != "named_user" {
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
        client.call(api::unassign_seat(&self.which.license, &body)).await?;
        let answer = json!({"unassigned": self.email});
        Ok(output.answer(&answer, |_| {
            format!("No seat is assigned to {} any more.\n", self.email)
        })?)
    }
}

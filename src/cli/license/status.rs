//! `usher license status`: what a holder of the key sees.

use std::path::PathBuf;

use anyhow::Context;
use serde_json::json;

use super::units_view::{Shown, holders_table, units_table};
use super::view::beyond_reason;
use crate::cli::cells::{cell, minute, state};
use crate::cli::failure::Failure;
use crate::cli::output::{Cell, Output, Style, remark, remark_all};
use crate::cli::{Answered, parse};
use crate::client::Client;
use crate::client::api::{self, KeyStatus, Object};

pub(super) async fn show(
    client: &Client,
    output: Output,
    (key, file): (Option<String>, Option<PathBuf>),
    shown: &Shown,
) -> Answered {
    let key = match (file, key) {
        (Some(file), _) => pasted::read_file(&file).context("--license-key-file")?.to_string(),
        (None, Some(key)) => key,
        (None, None) => {
            return Err(Failure::Usage(
                "give the key with USHER_LICENSE_KEY or --license-key-file".to_owned(),
            ));
        }
    };
    let body = json!({"license_key": key, "with_use": true});
    let answer = client.call(api::check_license_key(&body).reading()).await?;
    let used = answer.r#use();
    output.answer(&answer, |page| {
        let details = page.details(&[
            ("product", cell(answer.product())),
            ("status", status(&answer)),
            ("reason", cell(answer.reason())),
            ("suspensions", beyond_reason(&answer.suspensions())),
            ("ends", minute(answer.expires_at())),
            ("late period until", minute(answer.late_until())),
            ("renew at", cell(answer.renewal_url())),
            ("waiting", cell(used.waiting())),
        ]);
        if !used.exists() {
            return details;
        }
        details + "\n" + &units_table(*page, &used.read_as(), shown) + &holders_table(*page, &used.holders())
    })?;
    remark_all(used.notices());
    if !used.exists() {
        remark("This is the key of a trial. Usage is not shown for trials.");
    }
    Ok(())
}

fn status(answer: &KeyStatus) -> Cell {
    let end = answer.expires_at().timestamp();
    if answer.status() == "active" && answer.late_until().exists() && end.is_some_and(|end| end <= parse::now()) {
        Cell::new("active (overdue)").styled(Style::Warning)
    } else {
        state(answer.status())
    }
}

//! `usher license status`: what a holder of the key sees.

use std::path::PathBuf;

use anyhow::Context;
use serde_json::json;

use super::units_view::{Shown, holders_table, units_table};
use crate::cli::Answered;
use crate::cli::failure::Failure;
use crate::cli::output::{Output, remark};
use crate::cli::resource::{cell, minute, state};
use crate::client::{Call, Client};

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
    let answer = client.call(Call::post("/licenses/check", &body).reading()).await?;
    let used = &answer["use"];
    output.answer(&answer, |page| {
        let details = page.details(&[
            ("product", cell(&answer, "/product")),
            ("status", state(&answer, "/status")),
            ("reason", cell(&answer, "/reason")),
            ("ends", minute(&answer, "/expires_at")),
            ("late period until", minute(&answer, "/late_until")),
            ("waiting", cell(used, "/waiting")),
        ]);
        if used.is_null() {
            return details;
        }
        details + "\n" + &units_table(*page, used, shown) + &holders_table(*page, used)
    })?;
    if used.is_null() {
        remark("This is the key of a trial, which shows no use.");
    }
    Ok(())
}

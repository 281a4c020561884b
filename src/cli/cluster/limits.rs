//! `usher cluster limits`: the limits for customers, and who has reached them.

use serde_json::Value;

use crate::cli::Answered;
use crate::cli::output::{Cell, Output, Page};
use crate::cli::resource::{cell, minute, number, text};
use crate::client::{Call, Client};

pub(super) const HELP: &str = "\
Example:
  usher cluster limits

To change a limit, set it in the section `limits` of each node's configuration, and restart the nodes one at a time.

The memory shown is that of the responding node. Its limit is the smallest of the machine's memory, the limit of its
container or service, `ulimit -d` minus 96 MiB, and `limits.memory_mib`.";

pub(super) async fn run(client: &Client, output: Output) -> Answered {
    let limits = client.call(Call::get("/cluster/limits")).await?;
    Ok(output.answer(&limits, |page| {
        let (settings, limited) = (settings(*page, &limits), limited(*page, &limits));
        format!("{settings}\n{limited}{}", warnings(&limits))
    })?)
}

/// What needs attention, as `usher status` prints it too.
pub(in crate::cli) fn warnings(limits: &Value) -> String {
    let warnings = limits["warnings"].as_array().into_iter().flatten();
    let line = |warning| format!("\nwarning: {}\n", text(warning, ""));
    warnings.map(line).collect()
}

fn settings(page: Page, limits: &Value) -> String {
    let members = limits["settings"].as_object().into_iter().flatten();
    let named: Vec<_> = members
        .map(|(name, value)| (format!("limits.{name}"), cell(value, "")))
        .collect();
    let mut lines: Vec<_> = named.iter().map(|(name, value)| (&**name, value.clone())).collect();
    lines.push(("sessions stored", cell(limits, "/sessions_stored")));
    let mib = |name: &str| limits[name].as_u64().map(|bytes| bytes >> 20);
    let memory = mib("memory_used_bytes").zip(mib("memory_limit_bytes"));
    lines.extend(memory.map(|(used, limit)| ("memory", Cell::new(format!("{used} of {limit} MiB")))));
    if limits["memory_full"] == true {
        let effect = "new sessions, licenses and customers are refused; `usher status` names the node";
        lines.push(("memory full", Cell::new(effect.to_owned())));
    }
    page.details(&lines)
}

fn limited(page: Page, limits: &Value) -> String {
    let row = |item: &Value| {
        vec![
            cell(item, "/customer_name"),
            cell(item, "/license"),
            cell(item, "/limit"),
            number(item, "/calls"),
            minute(item, "/last_at"),
        ]
    };
    let rows: Vec<_> = limits["limited"].as_array().into_iter().flatten().map(row).collect();
    if rows.is_empty() {
        return "No customer was limited in the last 24 hours.\n".to_owned();
    }
    page.table(&["CUSTOMER", "LICENSE", "LIMIT", "CALLS IN 24 H", "LAST"], &rows)
}

//! `export` and `erase` of `usher customer` and `usher person`.

use std::time::Duration;

use anyhow::anyhow;
use serde_json::{Map, Value};

use super::Answered;
use super::cells::cell;
use super::output::{JsonList, Output, remark};
use super::resource::Kind;
use crate::client::Client;
use crate::client::api::{self, ErasureReport, Object};

/// The timeout of a call. It is long, because the server reads the whole audit log for each call.
const WITHIN: Duration = Duration::from_secs(3_600);

const REPORT: Kind<ErasureReport> = Kind {
    lines: &[
        ("data of", |item| cell(item.name())),
        ("id", |item| cell(item.id())),
        ("people", |item| cell(item.people())),
        ("computers", |item| cell(item.computers())),
        ("sessions", |item| cell(item.sessions())),
        ("named seats", |item| cell(item.named_seats())),
        ("rules", |item| cell(item.rules())),
        ("audit records", |item| cell(item.audit_records())),
    ],
    ..Kind::DEFAULT
};

/// Writes all pages of the export as one JSON object. `whose` is the request body, which names a customer or a person.
/// The audit records, whose number has no limit, are written as they arrive.
pub(super) async fn export(client: &Client, mut whose: Value) -> Answered {
    let (mut records, mut rest) = (JsonList::new("audit_records"), Map::new());
    for pages in 1.. {
        let mut page = client.call(api::export_personal_data(&whose).within(WITHIN)).await?;
        let next = page.next_cursor();
        // The lists are joined in the JSON, so that lists which only a newer server has are complete too.
        for (name, value) in page.json_mut().as_object_mut().map_or_default(std::mem::take) {
            match (name.as_str(), rest.get_mut(&name), value) {
                ("audit_records", _, Value::Array(items)) => records.write(&items)?,
                (_, Some(Value::Array(items)), Value::Array(more)) => items.extend(more),
                ("next_cursor", ..) | (_, Some(_), _) => {}
                (_, None, value) => drop(rest.insert(name, value)),
            }
        }
        let Some(cursor) = next else { break };
        remark(&format!("Read page {pages}."));
        whose["cursor"] = cursor.into();
    }
    Ok(records.finish(&rest.into())?)
}

pub(super) async fn erase(client: &Client, output: Output, whose: &Value, is_confirmed: bool) -> Answered {
    let call = if is_confirmed {
        api::erase_personal_data(whose)
    } else {
        api::preview_erasure(whose)
    };
    let report = client.call(call.within(WITHIN)).await?;
    let (obstacles, mut notes) = (report.obstacles(), report.notes());
    notes.insert(
        0,
        match (is_confirmed, obstacles.is_empty()) {
            (true, _) if report.id().is_none() && report.audit_records() == Some(0) => {
                "No account, seat or audit record has this address. Mails to it were removed, if there were any."
            }
            (true, _) => "The data is erased. Earlier backups still have it; see /docs/personal-data.html.",
            (false, true) => "Nothing was changed. Add --yes to erase this data; that cannot be undone.",
            (false, false) => "Nothing was changed.",
        }
        .to_owned(),
    );
    REPORT.show_with(output, &report, &format!("\n{}\n", notes.join("\n")))?;
    if obstacles.is_empty() {
        return Ok(());
    }
    Err(anyhow!("this data cannot be erased yet. {}", obstacles.join(" ")).into())
}

//! `usher license restore-user`: lets a removed person back in.

use serde_json::json;

use super::removed_users::{Reach, Users, allow, for_each};
use crate::cli::Answered;
use crate::cli::cells::cell;
use crate::cli::output::{Output, remark};
use crate::cli::resource::{Column, table};
use crate::cli::seat_kind::has_activations;
use crate::client::Client;
use crate::client::api::License;

const COLUMNS: &[Column<License>] = &[
    ("LICENSE", |item| cell(item.id())),
    ("CUSTOMER", |item| cell(item.customer().name())),
];

pub(super) async fn run(client: &Client, output: Output, users: &Users) -> Answered {
    let Reach {
        names,
        licenses,
        has_later_pools,
    } = users.begin(client, false).await?;
    let restore = async |license: &License| {
        let has_rules = !has_activations(&license.seat()) && license.status() != "revoked";
        Ok((has_rules && allow(client, &license.id(), &names).await?).then(|| license.clone()))
    };
    let restored = for_each(&licenses, restore).await?;
    let restored: Vec<License> = restored.into_iter().flatten().collect();
    let item = |it: &License| json!({"license": it.id(), "customer": it.customer().name()});
    let answer = json!({"items": restored.iter().map(item).collect::<Vec<_>>(), "later_pools": has_later_pools});
    output.answer(&answer, |page| table(*page, COLUMNS, &restored))?;
    if restored.is_empty() {
        remark("None of these licenses had removed this user.");
    }
    // An account can have been disabled for another reason, and a named seat may be another person's by now.
    if names.iter().any(|name| name.contains('@')) {
        remark(
            "If this person had an account or a named seat, run `usher person enable` or `usher license assign` too.",
        );
    }
    Ok(())
}

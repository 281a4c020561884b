//! `usher billing revoke-test-licenses`.

use crate::cli::Answered;
use crate::cli::output::Output;
use crate::cli::resource::text;
use crate::client::{Call, Client};

const PATH: &str = "/billing/test-licenses";

/// `false` also for a server of an earlier release.
pub(super) async fn exist(client: &Client) -> bool {
    let answer = client.call(Call::get(PATH)).await;
    answer.is_ok_and(|answer| answer["licenses"][0].is_string())
}

pub(super) async fn run(client: &Client, output: Output, is_confirmed: bool) -> Answered {
    let call = if is_confirmed {
        Call::delete(PATH)
    } else {
        Call::get(PATH)
    };
    let answer = client.call(call).await?;
    let ids: Vec<_> = answer["licenses"]
        .as_array()
        .into_iter()
        .flatten()
        .map(|id| text(id, "") + "\n")
        .collect();
    let result = match (ids.is_empty(), is_confirmed) {
        (true, _) => "No license from test mode works.",
        (false, true) => "\nThese licenses are revoked.",
        (false, false) => "\nNothing was changed. Add --yes to revoke these licenses; that cannot be undone.",
    };
    Ok(output.answer(&answer, |_| format!("{}{result}\n", ids.concat()))?)
}

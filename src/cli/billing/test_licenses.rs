//! `usher billing revoke-test-licenses`.

use crate::cli::Answered;
use crate::cli::output::Output;
use crate::client::{Client, api};

/// Whether a license from Stripe's test mode is left. Returns `false` if the call fails.
pub(super) async fn exist(client: &Client) -> bool {
    let answer = client.call(api::list_test_licenses()).await;
    answer.is_ok_and(|answer| !answer.licenses().is_empty())
}

pub(super) async fn run(client: &Client, output: Output, is_confirmed: bool) -> Answered {
    let call = if is_confirmed {
        api::revoke_test_licenses()
    } else {
        api::list_test_licenses()
    };
    let answer = client.call(call).await?;
    let ids: Vec<_> = answer.licenses().into_iter().map(|id| id + "\n").collect();
    let result = match (ids.is_empty(), is_confirmed) {
        (true, _) => "No license from test mode is left.",
        (false, true) => "\nThese licenses are revoked.",
        (false, false) => "\nNothing was changed. Add --yes to revoke these licenses; that cannot be undone.",
    };
    Ok(output.answer(&answer, |_| format!("{}{result}\n", ids.concat()))?)
}

//! Moves guest purchases into the account that has the buyer's e-mail address. This needs a recently mailed link.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::http::StatusCode;
use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::CustomerId;
use ledger::outcome::Outcome;
use serde::Deserialize;
use usher_api::auth::lookup_limit::Source;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_node::documents::Transaction;
use usher_people::accounts::secret_text::InvitationText;
use usher_people::sign_up::sign_in_link::Proof;
use usher_people::sign_up::unopened::{self, present_customer};
use utoipa::ToSchema;

use super::connection::conflict;
use super::customer_sales::paid_by;
use super::state::BillingApi;
use crate::queue::Task;

/// Purchases to add to an account.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PurchaseClaim {
    /// The part of the link after the `#`.
    secret: InvitationText,
    /// The ids of `purchases` in the link's preview.
    #[schema(max_items = 20)]
    purchases: Vec<id::CustomerId>,
    /// The id of `account` in the link's preview. If the preview has `opens`, the id of one of its purchases is also
    /// valid.
    account: id::CustomerId,
}

/// Add purchases to the account of a mailed link, with their licenses, payments and subscriptions. The link is not used up.
#[utoipa::path(
    post, path = "/sign-in/link/claim", tag = "people", request_body = PurchaseClaim,
    responses((status = 204, description = "The purchases belong to the account.")),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "CONFLICT", "RATE_LIMITED"]))),
)]
pub(crate) async fn claim_purchases(
    State(api): State<BillingApi>,
    source: Source,
    request: Json<PurchaseClaim>,
) -> Result<StatusCode, ApiError> {
    let PurchaseClaim {
        secret,
        purchases,
        account: Id(account),
    } = request.value;
    let proof = Proof::find(&api, source, &secret).await?.opening(account);
    let mut wanted: BTreeSet<_> = purchases.into_iter().map(|Id(id)| id).collect();
    // If the call is repeated, some purchases already belong to the account. They are skipped.
    wanted.retain(|id| api.cluster().ledger(|ledger| present_customer(ledger, *id)) != account);
    if proof.account != account || !wanted.iter().all(|id| proof.purchases.contains(id)) {
        return Err(conflict(
            "These purchases or the account have changed. Open the link again.",
        ));
    }
    for from in wanted {
        // The licenses move before the merge is recorded. If the move is interrupted, another link can then finish it.
        move_licenses(&api, from, account).await?;
        let (payments, records) = paid_by(&api, &[from].into()).await;
        let mut transaction = Transaction::default();
        unopened::merge(&mut transaction, from, account);
        // Reconciling each payment and subscription assigns it to the new customer.
        for id in payments
            .into_iter()
            .map(|payment| payment.id)
            .chain(records.into_iter().map(|record| record.id))
        {
            api.billing().queue(&mut transaction, Task::Follow(id));
            if transaction.is_half_full() {
                api.billing().commit(std::mem::take(&mut transaction)).await?;
            }
        }
        api.billing().commit(transaction).await?;
        // A bank debit may have arrived meanwhile and created another license.
        move_licenses(&api, from, account).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

async fn move_licenses(api: &BillingApi, from: CustomerId, customer: CustomerId) -> Result<(), ApiError> {
    let movable = |ledger: &Ledger| {
        unopened::licenses(ledger, from)
            .map(|row| (row.id, row.version))
            .collect::<Vec<_>>()
    };
    for (license, if_version) in api.cluster().ledger(movable) {
        let marker = api
            .cluster()
            .ledger(|ledger| unopened::record_claim(ledger, license, from));
        api.worker().commit(marker).await?;
        let command = Command::MoveLicense {
            license,
            if_version,
            customer,
        };
        if let Outcome::Rejected(why) = api.propose(Proposal::by_system(command)).await?.outcome {
            return Err(why.into());
        }
    }
    Ok(api.cluster().barrier().await.map(drop)?)
}

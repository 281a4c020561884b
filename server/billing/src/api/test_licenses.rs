//! The licenses that test cards have bought. Connecting a live key suspends them, and an owner can revoke them.

use axum::extract::State;
use futures::future::try_join_all;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{MaybeJson, NoQuery};
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::Nothing;
use usher_api::http::resource::Resource;
use usher_node::documents;
use utoipa::ToSchema;

use super::state::BillingApi;
use crate::one_time::payment::Payment;
use crate::record::{LicenseSource, Record, Sale};

const CHANGED_AT_ONCE: usize = 16;

const REASON: &str = "it was bought in test mode";

/// Licenses that were bought in Stripe's test mode.
#[derive(Serialize, ToSchema)]
pub(crate) struct TestLicenses {
    licenses: Vec<id::LicenseId>,
}

/// Whether a license has not ended, and was bought only with test payments. A license that existed before the purchase,
/// or that also has a live payment, is not a test license.
fn is_test(ledger: &Ledger, sale: &Sale) -> bool {
    let has_ended = |end: ledger::time::At| end <= ledger.at();
    let works = ledger
        .license(sale.license)
        .is_some_and(|license| !license.is_revoked() && !license.expires_at.is_some_and(has_ended));
    let payments = Payment::of_license(ledger, sale.license)
        .into_iter()
        .chain(Payment::added_to(ledger, sale));
    let subscription = Record::of_license(ledger, sale.license).map(|record| record.live);
    let modes: Vec<_> = payments.map(|payment| payment.live).chain(subscription).collect();
    works && sale.origin != LicenseSource::Manual && !modes.is_empty() && !modes.contains(&true)
}

async fn find(api: &Api) -> Vec<LicenseId> {
    let mut found = Vec::new();
    for sale in documents::each::<Sale>(api.cluster(), None).map(|sale| sale.value) {
        found.extend(
            api.cluster()
                .ledger(|ledger| is_test(ledger, &sale))
                .then_some(sale.license),
        );
        tokio::task::coop::consume_budget().await;
    }
    found
}

fn shown(licenses: Vec<LicenseId>) -> Resource<TestLicenses> {
    let licenses = licenses.into_iter().map(Id).collect();
    Resource::plain(TestLicenses { licenses })
}

/// List the licenses that were bought in test mode and have not ended.
#[utoipa::path(
    get, path = "/billing/test-licenses", tag = "billing",
    responses((status = 200, description = "The licenses.", body = TestLicenses)),
)]
pub(crate) async fn list_test_licenses(State(api): State<BillingApi>, _: Caller, _: NoQuery) -> Resource<TestLicenses> {
    shown(find(&api).await)
}

/// Revoke the licenses that were bought in test mode. This cannot be undone.
#[utoipa::path(
    delete, path = "/billing/test-licenses", tag = "billing",
    responses((status = 200, description = "The revoked licenses.", body = TestLicenses)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(crate) async fn revoke_test_licenses(
    State(api): State<BillingApi>,
    caller: Caller,
    _: MaybeJson<Nothing>,
) -> Result<Resource<TestLicenses>, ApiError> {
    let revoke = |license| Command::RevokeLicense {
        license,
        reason: REASON.into(),
    };
    Ok(shown(change_all(&api, &caller, revoke).await?))
}

/// Suspends the test licenses. The ledger refuses that for those that staff have suspended already.
pub(super) async fn suspend(api: &Api, caller: &Caller) -> Result<(), ApiError> {
    let suspend = |license| Command::SuspendLicense {
        license,
        reason: REASON.into(),
    };
    change_all(api, caller, suspend).await.map(drop)
}

async fn change_all(api: &Api, caller: &Caller, command: fn(LicenseId) -> Command) -> Result<Vec<LicenseId>, ApiError> {
    let licenses = find(api).await;
    let change = |license: &LicenseId| api.propose(caller.one_of_many(api, command(*license)));
    for some in licenses.chunks(CHANGED_AT_ONCE) {
        try_join_all(some.iter().map(change)).await?;
    }
    api.cluster().barrier().await?;
    Ok(licenses)
}

//! Moves a license to another customer.

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::Kind;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::text::Handle;
use usher_api::license_billing::BillingState;
use utoipa::ToSchema;

use super::change::apply_to_current;
use super::view::{License, named_as_seen};
use crate::catalogue::customers::customer_id;

/// The new customer of a license.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LicenseMove {
    /// The customer's id or reference.
    customer: Handle,
}

/// Move a license to another customer, with its key, its seats in use, its named seats, its rules and its history.
#[utoipa::path(
    post, path = "/licenses/{id}/move", tag = "licenses", request_body = LicenseMove,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn move_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<LicenseMove>,
) -> Result<Resource<License>, ApiError> {
    let id = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    let read = |ledger: &Ledger| Ok((request.value.command(&api, ledger, id)?, true));
    apply_to_current(&api, caller, &request.bytes, id, || api.cluster().ledger(read)).await
}

impl LicenseMove {
    pub(crate) fn command(&self, api: &Api, ledger: &Ledger, id: LicenseId) -> Result<Command, ApiError> {
        let refuse = |problem: &str| ApiError::field("customer", problem);
        let license = ledger.license(id).ok_or_else(|| not_found(Kind::License))?;
        let customer = customer_id(ledger, &self.customer);
        let customer = customer.ok_or_else(|| refuse("no customer has this id or reference"))?;
        if (api.billing_of(ledger, license)).is_some_and(|billing| billing.state != BillingState::Ended) {
            return Err(refuse(
                "the license follows a subscription that its customer pays; end the subscription first",
            ));
        }
        Ok(Command::MoveLicense {
            license: id,
            if_version: license.version,
            customer,
        })
    }
}

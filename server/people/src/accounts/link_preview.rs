//! Shows whom a set-up or invitation link is for, before the user fills in the form.

use axum::extract::State;
use ledger::Ledger;
use ledger::outcome::Rejection;
use serde::{Deserialize, Serialize};
use usher_api::auth::lookup_limit::Source;
use usher_api::http::extract::Json;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use utoipa::ToSchema;

use super::invitations::usable;
use super::secret_text::InvitationText;
use crate::state::PeopleApi;

/// A set-up or invitation link.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SetUpLink {
    /// The part of the link after the `#`.
    secret: InvitationText,
}

/// A link that can be used.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LinkPreview {
    /// The address of the invited person; `null` if the link is for the first owner.
    email: Option<String>,
}

/// Check a set-up or invitation link without using it.
#[utoipa::path(
    post, path = "/setup/preview", tag = "people", request_body = SetUpLink,
    responses((status = 200, description = "The link can be used.", body = LinkPreview)),
    extensions(("x-errors" = json!(["INVITATION_INVALID", "RATE_LIMITED"]))),
)]
pub(crate) async fn preview_link(
    State(api): State<PeopleApi>,
    source: Source,
    request: Json<SetUpLink>,
) -> Result<Resource<LinkPreview>, ApiError> {
    let secret = &request.value.secret.0;
    let hash = api.lookup().invitation(secret);
    let look = |ledger: &Ledger| {
        let person = usable(ledger, secret, &hash)?.person.and_then(|id| ledger.person(id));
        let email = person.map(|person| person.email.to_string());
        Some(LinkPreview { email })
    };
    let found = source.find_standing(&api, look).await?;
    Ok(Resource::plain(found.ok_or(Rejection::InvitationInvalid)?))
}

//! Counts how much of a unit is free, for a job scheduler.
//!
//! The scheduler's token is derived from the license and its current key. The token is not stored, works for no other
//! call, and becomes invalid with that key.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{LicenseId, SecretHash, decode_base32, prefixed_base32};
use ledger::outcome::Kind;
use ledger::sharing::{Counter, UnitTerms, listed_near};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::{Caller, FREE_TOKEN_PREFIX};
use usher_api::auth::lookup_limit::Source;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, Json, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::Nothing;
use usher_api::http::text::{Handle, RuleValue, UnitName};
use utoipa::ToSchema;

use super::facts;
use super::levels::obtainable;
use crate::licenses::view::named;

/// Derives the token: the license's id, followed by a MAC.
fn token_of(api: &Api, license: &License, key: &SecretHash) -> String {
    let mac = api
        .lookup()
        .derive("free token", key.as_bytes(), &license.id.to_string());
    let mut bytes = [0; 32];
    bytes[..16].copy_from_slice(license.id.as_bytes());
    bytes[16..].copy_from_slice(&mac[..16]);
    prefixed_base32(FREE_TOKEN_PREFIX, &bytes)
}

fn license_of<'a>(api: &Api, ledger: &'a Ledger, token: &str) -> Option<&'a License> {
    let bytes: [u8; 32] = decode_base32(token.strip_prefix(FREE_TOKEN_PREFIX)?)?;
    let license = ledger.license(LicenseId::from_bytes(*bytes.first_chunk()?))?;
    // Keyed hashes are compared instead of the tokens, so that the comparison's timing reveals nothing.
    let hash = |token: &str| api.lookup().api_token(token);
    let previous = ledger.previous_key(license.id).map(|previous| previous.key);
    let mut keys = previous.into_iter().chain([license.key]);
    keys.any(|key| hash(token) == hash(&token_of(api, license, &key)))
        .then_some(license)
}

/// A token that can only read the free counts of one license.
#[derive(Serialize, ToSchema)]
pub(super) struct FreeToken {
    /// The token. It is valid as long as the license's current key is.
    token: String,
}

/// Get the token with which a job scheduler reads a license's free seats and units.
#[utoipa::path(
    post, path = "/licenses/{id}/free-token", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The token.", body = FreeToken)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_free_token(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    _: MaybeJson<Nothing>,
) -> Result<Answer<FreeToken>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let token = api
        .cluster()
        .ledger(|ledger| ledger.license(id).map(|license| token_of(&api, license, &license.key)));
    token
        .map(|token| Answer(FreeToken { token }))
        .ok_or_else(|| not_found(Kind::License))
}

/// What to count.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct FreeRequest {
    /// The license's token, `free_…`.
    token: Handle,
    /// A unit, a counted feature, or `seats`.
    unit: UnitName,
    /// A group of the license's rules. The unused part of the group's reservations then counts as free.
    group: Option<RuleValue>,
}

/// How much is free.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Free)]
pub(super) struct FreeCount {
    unit: String,
    /// How much a request can get now, without a reservation or as a member of `group`. It is 0 while the license
    /// cannot be used or has no free seat.
    free: u32,
    /// The license's current total, including additions.
    amount: u32,
}

/// Count what is free of a unit, for a job scheduler.
#[utoipa::path(
    post, path = "/licenses/free", tag = "seats", request_body = FreeRequest,
    responses((status = 200, description = "The free count.", body = FreeCount)),
    extensions(("x-errors" = json!(["TOKEN_INVALID", "RATE_LIMITED"]))),
)]
pub(super) async fn count_free(
    State(api): State<Api>,
    source: Source,
    request: Json<FreeRequest>,
) -> Result<Answer<FreeCount>, ApiError> {
    let (token, unit) = (pasted::name(&request.value.token), request.value.unit.stored());
    let group = request.value.group.as_deref().and_then(facts::fact);
    let found = source.find_standing(&api, |ledger| license_of(&api, ledger, token).map(|license| license.id));
    let detail = "This is not the token of a license, or the license's key was replaced. Get it again with `usher \
                  license free-token`.";
    let license = found.await?.ok_or_else(|| ApiError::new(Code::TokenInvalid, detail))?;
    let _work = api.begin_queue_read(license).await;
    api.cluster()
        .ledger(|ledger| free(ledger, license, &unit, group.as_deref()))
        .map(Answer)
}

fn free(ledger: &Ledger, license: LicenseId, name: &str, group: Option<&str>) -> Result<FreeCount, ApiError> {
    let terms = ledger.unit_terms_of(license);
    let feature = terms.and_then(|terms| terms.features.get(name));
    let (unit, cost) = feature.map_or((name, 1), |feature| (&*feature.unit, feature.cost));
    let Some((level, of_group)) = ledger.level(license, &Counter::named(unit), group) else {
        let names = terms.into_iter().flat_map(UnitTerms::names);
        let known = listed_near(name, std::iter::once(Counter::SEATS).chain(names));
        return Err(ApiError::field(
            "unit",
            format!("the license has no unit `{name}`; it has {known}"),
        ));
    };
    let mut groups = ledger.rules(license).into_iter().flat_map(|row| &row.rules.groups);
    if group.is_some_and(|name| !groups.any(|group| *group.name == *name)) {
        return Err(ApiError::field("group", "the license's rules have no such group"));
    }
    // A job on another computer needs a seat too.
    let seats = ledger.level(license, &Counter::Seats, group);
    let has_seat = seats.is_none_or(|seats| obtainable(ledger, license, &Counter::Seats, seats) > 0);
    let free = if has_seat {
        let free = obtainable(ledger, license, &Counter::named(unit), (level, of_group));
        let left = |name| ledger.left_by_maxima(license, name, group).unwrap_or(u32::MAX);
        (free.min(left(unit)) / cost).min(left(name))
    } else {
        0
    };
    Ok(FreeCount {
        unit: name.to_owned(),
        free,
        amount: level.amount / cost,
    })
}

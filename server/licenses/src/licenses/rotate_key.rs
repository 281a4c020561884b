//! License key rotation. A key must never be issued twice, even if an idempotency key is reused later or for another
//! license.

use axum::extract::State;
use ledger::Ledger;
use ledger::activation::Mover;
use ledger::catalogue::{OldKey, ReplaceKey, UpdateLicense};
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::{Kind, Outcome, Rejection};
use ledger::time::Span;
use pasted::LicenseKey;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::code::Code;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::plural::count;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_api::http::time::Timestamp;
use usher_api::time_zone::End;
use utoipa::ToSchema;

use super::end_sessions::wait_for_removal;
use super::list::LicenseWithKey;
use super::replaced_keys::note_present_key;
use super::view::{named, view};
use crate::catalogue::trial_key;

/// The maximum number of attempts when the license is changed concurrently.
const TRIES_MAX: usize = 8;

/// What happens to the old key and to live sessions.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct KeyRotation {
    /// The old key keeps working until this time. A date without a time means its last moment in the vendor's time zone.
    #[schema(value_type = Option<Timestamp>)]
    old_key_until: Option<End>,
    /// Also ends all live sessions and activations of the license. Use it for a key that has leaked. It cannot be
    /// combined with `old_key_until`. If a customer does this, each activation whose permit is still valid costs one
    /// move.
    #[serde(default)]
    end_sessions: bool,
}

impl KeyRotation {
    /// Returns what happens to the old key. `None` for a plain rotation.
    fn old_key(&self, api: &Api) -> Result<Option<OldKey>, ApiError> {
        let old = match (self.old_key_until, self.end_sessions) {
            (None, false) => return Ok(None),
            (None, true) => OldKey::EndsWithSessions,
            (Some(until), false) => OldKey::WorksUntil(until.at(&api.time_zone())),
            (Some(_), true) => {
                let problem = "cannot be combined with `old_key_until`, because the old key could start the sessions \
                    again";
                return Err(ApiError::field("end_sessions", problem));
            }
        };
        Ok(Some(old))
    }
}

/// Rotate a license's key. By default, the old key stops working immediately and live sessions continue. A key from
/// before an earlier rotation always stops working.
#[utoipa::path(
    post, path = "/licenses/{id}/rotate-key", tag = "licenses",
    request_body = KeyRotation,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The license with its new key.", body = LicenseWithKey)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "MOVES_USED_UP"]))),
)]
pub(crate) async fn rotate_license_key(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<KeyRotation>,
) -> Result<Resource<LicenseWithKey>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let old = request.value.old_key(&api)?;
    if caller.stored_outcome(&api, &request.bytes).is_none() {
        note_present_key(&api, &caller, license).await?;
    }
    let mut rotation = Rotation { license, caller, old };
    for _ in 0..TRIES_MAX {
        let (version, prefix) = api
            .cluster()
            .ledger(|ledger| found(ledger, license))
            .ok_or_else(|| not_found(Kind::License))?;
        let command = rotation.command(&api, &prefix, version);
        match rotation.caller.decide(&api, &request.bytes, command).await? {
            // A repeated call gets the outcome of the first one, even if the license has changed since.
            Ok(Outcome::Changed { version }) => {
                wait_for_removal(&api, license).await;
                return rotation.answer(&api, &prefix, version);
            }
            Ok(other) => {
                return Err(ApiError::internal(format!(
                    "unexpected outcome of a key rotation: {other:?}"
                )));
            }
            Err(Rejection::VersionConflict { .. }) => rotation.caller = rotation.caller.again(),
            Err(Rejection::MovesUsedUp { retry_after, .. }) => return Err(too_few_moves(&api, license, retry_after)),
            Err(rejection) => return Err(rejection.into()),
        }
        api.cluster().barrier().await?;
    }
    let detail = "The license was changed concurrently several times. Its key was not changed. Try again.";
    Err(ApiError::new(Code::Conflict, detail))
}

fn too_few_moves(api: &Api, license: LicenseId, enough_in: Option<Span>) -> ApiError {
    let (needed, left) = api.cluster().ledger(|ledger| {
        let left = ledger.moves(license, Mover::Portal).map_or(0, |moves| moves.left);
        (ledger.running_permits(license), left)
    });
    let detail = format!(
        "Deactivating all computers takes {}, and this license has {left} left. The key was not changed. Create the new key \
         without ending anything, which stops new activations with the old one, or ask the vendor.",
        count(needed, "move"),
    );
    let error = ApiError::new(Code::MovesUsedUp, detail);
    match enough_in {
        Some(wait) => error.retry_after(wait),
        None => error,
    }
}

/// The license's version, and the prefix of its keys.
fn found(ledger: &Ledger, id: LicenseId) -> Option<(u32, String)> {
    let license = ledger.license(id)?;
    let product = ledger.product(ledger.plan(license.plan)?.product)?;
    Some((license.version, product.key_prefix.to_string()))
}

/// One request for a new key.
struct Rotation {
    license: LicenseId,
    caller: Caller,
    old: Option<OldKey>,
}

impl Rotation {
    /// Derives the new key for a rotation at `version`. Versions only increase, so a license never gets the same key
    /// twice.
    fn key(&self, api: &Api, prefix: &str, version: u32) -> LicenseKey {
        if api.cluster().ledger(|ledger| ledger.is_trial(self.license)) {
            return trial_key::after(api.lookup(), prefix, self.license, version);
        }
        let of = [&self.license.as_bytes()[..], &version.to_be_bytes()].concat();
        LicenseKey::new(prefix, self.caller.derive_of(api, "license key", &of))
    }

    /// The command for the rotation. It applies only to the version from which the key was derived.
    fn command(&self, api: &Api, prefix: &str, version: u32) -> Command {
        let key = self.key(api, prefix, version);
        let (key, key_hint) = (api.lookup().license_key(key.reveal()), key.hint().into());
        if let Some(old) = self.old {
            return Command::ReplaceKey(ReplaceKey {
                license: self.license,
                if_version: Some(version),
                key,
                key_hint,
                old,
            });
        }
        Command::UpdateLicense(UpdateLicense {
            id: self.license,
            if_version: Some(version),
            plan: None,
            seats: None,
            entitlements: None,
            key: Some((key, key_hint)),
        })
    }

    /// Builds the response for the rotation that produced version `made`. Fails if a later rotation has replaced the
    /// key.
    fn answer(&self, api: &Api, prefix: &str, made: u32) -> Result<Resource<LicenseWithKey>, ApiError> {
        let key = self.key(api, prefix, made.saturating_sub(1));
        let license = view(api, self.license)?;
        let hash = api.lookup().license_key(key.reveal());
        let current = |ledger: &Ledger| ledger.license(self.license).map(|license| license.key);
        if api.cluster().ledger(current) != Some(hash) {
            let detail = "The key from this call was replaced by a later rotation. Use the \
                          latest key, or send a new Idempotency-Key to create another.";
            return Err(ApiError::new(Code::Conflict, detail));
        }
        let version = license.version();
        Ok(Resource::at_version(LicenseWithKey::new(&key, license), version))
    }
}

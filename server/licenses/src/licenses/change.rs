//! Changes to licenses.

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{Dates, FirstUse, License as Row, LicenseSetting, PutLicense, TokenLimits, UpdateLicense};
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::{Kind, Rejection};
use ledger::time::Span;
use ledger::write::Write;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, Json};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Edit, Resource, SeenVersion};
use usher_api::http::text::{EntitlementName, Handle};
use usher_api::http::time::{Timestamp, end};
use utoipa::ToSchema;

use super::view::{License, named, shown};
use crate::catalogue::archive::require_current;
use crate::catalogue::entitlement_edits::{Edits, check_confirmed, merged};
use crate::catalogue::entitlements::EntitlementsBody;
use crate::catalogue::plan_lookup::plan_of_request;
use crate::catalogue::plans::TRIES_MAX;

/// Changes to a license. Omitted fields are not changed. Reducing the seats below the number in use ends no session,
/// but no seat is granted until enough are released.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LicenseChange {
    /// The expected version. If the current version differs, the change fails with a conflict. Same as `If-Match`.
    pub(crate) if_version: Option<u32>,
    /// Another plan of the same product. If the new plan has the other kind of seat (floating or activation), all seats
    /// are freed and applications acquire again.
    plan: Option<Handle>,
    /// The license's own number of seats. `null` uses the plan's number.
    #[serde(default)]
    #[schema(value_type = Option<u32>, maximum = 10_000_000)]
    seats: Edit<u32>,
    /// The license's own entitlements. Replaces all existing ones.
    entitlements: Option<EntitlementsBody>,
    /// The license's own entitlements to add or to change. The others stay.
    set_entitlements: Option<EntitlementsBody>,
    /// The names of the license's own entitlements to remove. The plan's values then apply again.
    #[serde(default)]
    #[schema(max_items = 256)]
    remove_entitlements: Vec<EntitlementName>,
    /// Confirms a change that makes the entitlements exceed 256 bytes. Clients that accept only small tokens are then
    /// refused.
    #[serde(default)]
    confirm_large_entitlements: bool,
    /// How long the license can still be used after its end, marked as overdue.
    #[schema(maximum = 31_622_400)]
    late_seconds: Option<u64>,
    /// The end of updates: builds released later are refused. `null` allows all builds. A date without a time means its
    /// last moment in UTC.
    #[serde(default, deserialize_with = "edit_end")]
    #[schema(value_type = Option<Timestamp>)]
    updates_until: Edit<Timestamp>,
    /// Whether any holder of the key can move the license to their own account. The customer's people then do not see it.
    redeemable: Option<bool>,
}

/// The version of a license that the caller has read.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExpectedVersion {
    /// If the current version differs, the call fails with a conflict. Same as `If-Match`.
    pub(crate) if_version: Option<u32>,
}

pub(super) fn edit_end<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Edit<Timestamp>, D::Error> {
    Ok(end(deserializer)?.map_or(Edit::Clear, Edit::Set))
}

/// Change a license's plan, seats, entitlements, late period or end of updates, or whether it is redeemable.
#[utoipa::path(
    patch, path = "/licenses/{id}", tag = "licenses", request_body = LicenseChange,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The updated license.", body = License)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn change_license(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<LicenseChange>,
) -> Result<Resource<License>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let if_version = seen.or(request.value.if_version);
    apply_to_current(&api, caller, &request.bytes, id, || {
        let (command, has_read) = request.value.command(&api, id, if_version)?;
        Ok((command, has_read && if_version.is_none()))
    })
    .await
}

/// Proposes a change that may depend on the license's current values. Such a change applies only to the version that
/// was read, so that concurrent changes are not lost. `command` also returns whether to read again and retry after a
/// conflict.
pub(super) async fn apply_to_current(
    api: &Api,
    mut caller: Caller,
    content: &[u8],
    id: LicenseId,
    command: impl Fn() -> Result<(Command, bool), ApiError>,
) -> Result<Resource<License>, ApiError> {
    let mut tries = 1;
    loop {
        let (command, reads_again) = command()?;
        let result = caller.decide(api, content, command).await?;
        if !(reads_again && matches!(result, Err(Rejection::VersionConflict { .. }))) || tries == TRIES_MAX {
            result?;
            return shown(api, &caller, id);
        }
        api.cluster().barrier().await?;
        caller = caller.again();
        tries += 1;
    }
}

impl LicenseChange {
    /// Returns the command, and whether it depends on the license's values as they were read.
    pub(crate) fn command(
        &self,
        api: &Api,
        id: LicenseId,
        if_version: Option<u32>,
    ) -> Result<(Command, bool), ApiError> {
        let read = |ledger: &Ledger| Some((ledger.license(id)?.clone(), ledger.dates(id)));
        let (license, before) = api.cluster().ledger(read).ok_or_else(|| not_found(Kind::License))?;
        let find = |plan: &Handle| api.cluster().ledger(|ledger| plan_of_request(ledger, plan));
        let plan = self.plan.as_ref().map(find).transpose()?;
        if let Some(other) = plan.filter(|plan| *plan != license.plan) {
            api.cluster().ledger(|ledger| require_current(ledger, "plan", other))?;
        }
        let edits = Edits {
            all: self.entitlements.as_ref(),
            set: self.set_entitlements.as_ref(),
            remove: &self.remove_entitlements,
        };
        let own = edits.apply(&license.entitlements)?;
        let outgrows = api.cluster().ledger(|ledger| {
            let plan = ledger.plan(plan.unwrap_or(license.plan))?;
            let after = merged(&plan.terms.entitlements, &own);
            let fits = TokenLimits::SMALL.holds(&ledger.product(plan.product)?.code, &plan.code, &after);
            Some(!fits && ledger.fits_small_token(id))
        });
        check_confirmed(usize::from(outgrows == Some(true)), self.confirm_large_entitlements)?;
        let updates_until = self.updates_until.clone().apply(before.updates_until.map(Timestamp));
        let dates = Dates {
            updates_until: updates_until.map(|Timestamp(at)| at),
            late: self.late_seconds.map_or(before.late, Span::from_secs),
            term: before.term,
        };
        let has_read = edits.is_partial() || dates != before;
        let update = UpdateLicense {
            id,
            if_version: if_version.or(has_read.then_some(license.version)),
            plan,
            seats: self.seats.clone().into_command(),
            entitlements: (edits.all.is_some() || edits.is_partial()).then_some(own),
            key: None,
        };
        let mut settings = api
            .cluster()
            .ledger(|ledger| self.resale_settings(api, ledger, &license))?;
        if dates != before {
            settings.push(LicenseSetting::Dates(dates));
        }
        if dates.late > before.late && api.cluster().ledger(|ledger| api.renews(ledger, &license)) {
            return Err(ApiError::field(
                "late_seconds",
                "a license with a subscription uses the grace period of the billing settings instead",
            ));
        }
        let license = Write::Update(update);
        Ok((PutLicense { license, settings }.into(), has_read))
    }

    fn resale_settings(&self, api: &Api, ledger: &Ledger, license: &Row) -> Result<Vec<LicenseSetting>, ApiError> {
        let is_bound = ledger.is_trial(license.id) || ledger.is_at_site(license.id) || ledger.site().is_some();
        if self.redeemable == Some(true) && (is_bound || api.renews(ledger, license)) {
            let problem = "not for a trial, a license at a site, or one with a subscription";
            return Err(ApiError::field("redeemable", problem));
        }
        let redeemable = self
            .redeemable
            .filter(|wanted| *wanted != ledger.is_redeemable(license.id));
        // What a person sets replaces the updates that wait for the first use.
        let replaces = self.updates_until != Edit::Keep && ledger.is_unused(license.id);
        let first_use = replaces.then_some(LicenseSetting::FirstUse(Some(FirstUse::Waiting { updates: None })));
        Ok(redeemable
            .map(LicenseSetting::Redeemable)
            .into_iter()
            .chain(first_use)
            .collect())
    }
}

/// Proposes a change, and returns the license.
pub(super) async fn apply(
    api: &Api,
    caller: &Caller,
    content: &[u8],
    license: LicenseId,
    command: Command,
) -> Result<Resource<License>, ApiError> {
    caller.change(api, content, command).await?;
    shown(api, caller, license)
}

//! The units of a license: how much it has and uses, its own amounts, and dated additions.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{AdditionNo, LicenseId};
use ledger::outcome::Kind;
use ledger::sharing::{ChangeUnits, Counter, Level, UnitChange, UnitTerms};
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::counts::{CountsBody, by_name};
use usher_api::http::extract::{InPath, Json, Object};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::text::{Handle, UnitName, digits};
use usher_api::http::time::Timestamp;
use usher_api::site_notices::Granted;
use usher_api::time_zone::End;
use utoipa::ToSchema;

use crate::catalogue::plan_units::{CountedFeature, Counting, PlanUnit, counted_features};
use crate::licenses::view::{named, named_as_seen};

/// The seats and units of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct LicenseUnits {
    /// The license's seats first, then its units by name.
    units: Vec<UnitLevel>,
    /// The plan's counted features by name.
    counted_features: BTreeMap<String, CountedFeature>,
    /// What an acquire is charged if it names no units or features; `null` if the plan has no units or refuses such an
    /// acquire.
    default_use: Option<CountsBody>,
    /// `true` if the license is granted to a site. Only the site then knows what is in use. Missing otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_site: Option<bool>,
    /// Notices about amounts that have not reached the site yet, or at a site this pool, and when they will. Omitted if
    /// there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    site_notices: Vec<String>,
}

/// The seats or a unit of a license, now.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct UnitLevel {
    /// The unit's name, or `seats`.
    unit: String,
    counting: Counting,
    /// The license's total, including additions.
    amount: u32,
    /// The license's own amount, or else its plan's.
    regular: u32,
    /// The license's own amount; `null` if the plan's applies.
    own: Option<u32>,
    /// `true` if only this license has the unit. Missing otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    only_here: Option<bool>,
    /// The amount that sessions and loans hold. For units, this includes offline apps.
    in_use: u32,
    /// The unused part of reservations.
    reserved: u32,
    /// The amount that is held for tickets in the queue.
    set_aside: u32,
    /// What a request without a reservation can get.
    free: u32,
    /// The additions that have not ended, the oldest first.
    additions: Vec<Addition>,
}

/// More of a unit until a date.
#[derive(Debug, Serialize, ToSchema)]
pub(super) struct Addition {
    id: String,
    count: u32,
    until: Timestamp,
}

fn view(ledger: &Ledger, id: LicenseId, mut site_notices: Vec<String>) -> Option<Resource<LicenseUnits>> {
    let (license, none) = (ledger.license(id)?, UnitTerms::default());
    let (terms, row) = (ledger.unit_terms_of(id).unwrap_or(&none), ledger.current_units(id));
    let (seats, only_here) = (ledger.seat_limit(license)?.regular, ledger.own_units(id));
    let shown = |(counter, level): (Counter, Level)| {
        let name = counter.name();
        let (counting, own, regular) = match terms.units.get(name) {
            Some(unit) => (unit.counting.into(), row.own.get(name).copied(), unit.amount),
            None => (Counting::Largest, license.seats, seats),
        };
        let additions = row.additions.iter().filter(|addition| *addition.unit == *name);
        UnitLevel {
            unit: name.to_owned(),
            counting,
            amount: level.amount,
            regular: own.unwrap_or(regular),
            own,
            only_here: only_here.contains_key(name).then_some(true),
            in_use: level.in_use,
            reserved: level.reserved,
            set_aside: level.set_aside,
            free: level.free,
            additions: additions
                .map(|it| Addition {
                    id: it.no.to_string(),
                    count: it.count,
                    until: Timestamp(it.until),
                })
                .collect(),
        }
    };
    let levels = super::levels::shown(ledger, id);
    site_notices.extend(super::levels::notices(ledger, id, &levels));
    let units = LicenseUnits {
        units: levels.into_iter().map(shown).collect(),
        counted_features: counted_features(terms),
        default_use: terms.default_use.clone().map(CountsBody),
        at_site: ledger.is_at_site(id).then_some(true),
        site_notices,
    };
    Some(Resource::at_version(units, license.version))
}

fn shown(api: &Api, caller: &Caller, license: LicenseId) -> Result<Resource<LicenseUnits>, ApiError> {
    let notices = api.site_notices(caller, Granted::License(license));
    let units = api.cluster().ledger(|ledger| view(ledger, license, notices));
    units.ok_or_else(|| not_found(Kind::License))
}

const fn command(license: LicenseId, if_version: Option<u32>, change: UnitChange) -> ChangeUnits {
    ChangeUnits {
        license,
        if_version,
        change,
    }
}

async fn change(
    api: &Api,
    caller: &Caller,
    content: &[u8],
    change: ChangeUnits,
) -> Result<Resource<LicenseUnits>, ApiError> {
    let license = change.license;
    (caller.change(api, content, Command::ChangeUnits(Box::new(change)))).await?;
    shown(api, caller, license)
}

/// Get how much of its seats and units a license has, and how much is used, reserved and free.
#[utoipa::path(
    get, path = "/licenses/{id}/units", tag = "licenses",
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The seats and units.", body = LicenseUnits)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn get_units(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
) -> Result<Resource<LicenseUnits>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let _work = api.begin_queue_read(license).await;
    shown(&api, &caller, license)
}

/// A license's own amounts.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OwnUnits {
    /// The license's expected version. If the current version differs, the change fails with a conflict.
    if_version: Option<u32>,
    /// Amounts by unit; `null` restores the plan's amount. Units that are not named stay as they are.
    #[serde(default, deserialize_with = "by_name")]
    #[schema(required = false, value_type = BTreeMap<UnitName, Option<u32>>)]
    own: BTreeMap<Arc<str>, Option<u32>>,
    /// Instead of `own`: units that the plan lacks, to add to this license only. The plan must have at least one unit.
    #[serde(default, deserialize_with = "by_name")]
    #[schema(required = false, value_type = BTreeMap<UnitName, PlanUnit>)]
    units: BTreeMap<Arc<str>, Object<PlanUnit>>,
    /// Instead of `own`: units that only this license has, to remove.
    #[serde(default)]
    #[schema(max_items = 512)]
    remove_units: Vec<UnitName>,
}

impl OwnUnits {
    pub(crate) fn command(self, api: &Api, license: LicenseId, seen: Option<u32>) -> Result<ChangeUnits, ApiError> {
        Ok(command(license, self.if_version.or(seen), self.change(api, license)?))
    }

    fn change(self, api: &Api, license: LicenseId) -> Result<UnitChange, ApiError> {
        if self.units.is_empty() && self.remove_units.is_empty() {
            let only_here = api.cluster().ledger(|ledger| ledger.own_units(license));
            let mut returned = self.own.iter().filter(|(_, amount)| amount.is_none());
            if let Some((name, _)) = returned.find(|(name, _)| only_here.contains_key(*name)) {
                let problem = "this unit is defined on the license itself; remove it from the license, and the \
                    plan's unit applies if there is one";
                return Err(ApiError::field(format!("own.{name}"), problem));
            }
            return Ok(UnitChange::Own(self.own));
        }
        if !self.own.is_empty() {
            return Err(ApiError::field(
                "own",
                "give either this, or `units` and `remove_units`",
            ));
        }
        let removed = self.remove_units.iter().map(|name| (name.stored(), None));
        let defined = self
            .units
            .into_iter()
            .map(|(name, Object(unit))| (name, Some(unit.stored())));
        Ok(UnitChange::Define(removed.chain(defined).collect()))
    }
}

/// Give a license its own amounts of units, or units that its plan lacks. A smaller amount ends no session.
#[utoipa::path(
    patch, path = "/licenses/{id}/units", tag = "licenses", request_body = OwnUnits,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The seats and units.", body = LicenseUnits)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn set_own_units(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<OwnUnits>,
) -> Result<Resource<LicenseUnits>, ApiError> {
    let license = named(&api, &caller, &text).await?;
    let own = request.value.command(&api, license, seen.or(None))?;
    change(&api, &caller, &request.bytes, own).await
}

/// More of a unit until a date.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewAddition {
    unit: UnitName,
    #[schema(minimum = 1, maximum = 1_000_000_000)]
    count: u32,
    /// When the addition ends. A date without a time means its last moment in the vendor's time zone.
    #[schema(value_type = Timestamp)]
    until: End,
}

impl NewAddition {
    pub(crate) fn command(&self, api: &Api, license: LicenseId) -> ChangeUnits {
        let (unit, count, until) = (self.unit.stored(), self.count, self.until.at(&api.time_zone()));
        command(license, None, UnitChange::Add { unit, count, until })
    }
}

/// Add to a unit of a license until a date. Several additions add up, and each ends automatically.
#[utoipa::path(
    post, path = "/licenses/{id}/add-units", tag = "licenses", request_body = NewAddition,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The seats and units.", body = LicenseUnits)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn add_units(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<NewAddition>,
) -> Result<Resource<LicenseUnits>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    change(&api, &caller, &request.bytes, request.value.command(&api, license)).await
}

/// The addition to end.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WhichAddition {
    /// The addition's id.
    id: Handle,
}

impl WhichAddition {
    pub(crate) fn command(&self, license: LicenseId) -> Result<ChangeUnits, ApiError> {
        let no = digits(&self.id);
        let no = no.ok_or_else(|| ApiError::field("id", "expected the number that the license's units show"))?;
        Ok(command(license, None, UnitChange::EndAddition(AdditionNo::new(no))))
    }
}

/// End an addition now. Live sessions continue.
#[utoipa::path(
    post, path = "/licenses/{id}/end-addition", tag = "licenses", request_body = WhichAddition,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The seats and units.", body = LicenseUnits)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(super) async fn end_addition(
    State(api): State<Api>,
    caller: Caller,
    seen: SeenVersion,
    InPath(text): InPath,
    request: Json<WhichAddition>,
) -> Result<Resource<LicenseUnits>, ApiError> {
    let license = named_as_seen(&api, &caller, &text, (seen, &request.bytes)).await?;
    change(&api, &caller, &request.bytes, request.value.command(license)?).await
}

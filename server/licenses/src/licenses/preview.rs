//! Previews a change of a license: builds the command of the real call, and applies it to a copy.

use axum::Json as Answer;
use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::outcome::Kind;
use ledger::sale::{Cause, Seller};
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::meter::Balance;
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::request_body::{Nothing, ReasonRequest};
use usher_api::http::suspension::Suspension;
use usher_api::http::time::Timestamp;
use usher_api::license_billing::BillingState;
use utoipa::ToSchema;

use super::change::{ExpectedVersion, LicenseChange};
use super::dates::FurtherDates;
use super::extend::Extension;
use super::losses::{Losses, entitlements_of};
use super::status::{self, Reinstatement};
use super::temporary::NewExtraSeats;
use super::view::{ExtraSeats, LicensedPlan, named};
use super::{new_period, undo, version_5};
use crate::catalogue::entitlements::EntitlementsBody;
use crate::catalogue::license_status::Status;

/// The change to preview. Give exactly one member, with the body of the call that makes the change.
#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PreviewedChange {
    update: Option<LicenseChange>,
    extend: Option<Extension>,
    suspend: Option<ReasonRequest>,
    reinstate: Option<Reinstatement>,
    revoke: Option<ReasonRequest>,
    extra_seats: Option<NewExtraSeats>,
    end_extra_seats: Option<Nothing>,
    new_period: Option<ExpectedVersion>,
    undo: Option<ExpectedVersion>,
}

impl PreviewedChange {
    fn command(self, api: &Api, id: LicenseId) -> Result<Command, ApiError> {
        let cluster = api.cluster();
        let commands = [
            self.update.map(|it| Ok(it.command(api, id, it.if_version)?.0)),
            (self.extend).map(|it| cluster.ledger(|ledger| it.command(api, ledger, id))),
            self.suspend.map(|it| Ok(status::suspension(id, it))),
            (self.reinstate).map(|it| Ok(cluster.ledger(|ledger| it.command(ledger, id)))),
            self.revoke.map(|it| Ok(status::revocation(id, it))),
            self.extra_seats.map(|it| Ok(it.command(api, id))),
            (self.end_extra_seats).map(|_| Ok(Command::EndExtraSeats { license: id })),
            (self.new_period).map(|it| cluster.ledger(|ledger| new_period::command(ledger, id, it.if_version))),
            self.undo.map(|it| Ok(undo::command(id, it.if_version))),
        ];
        let mut given = commands.into_iter().flatten();
        match (given.next(), given.next()) {
            (Some(command), None) => command,
            _ => Err(ApiError::field("body", "give exactly one change, such as `extend`")),
        }
    }
}

/// What a change would do to a license.
#[derive(Serialize, ToSchema)]
pub(crate) struct LicensePreview {
    /// The license's current version.
    version: u32,
    before: PreviewedLicense,
    after: PreviewedLicense,
    losses: Losses,
    /// Sentences about what billing or a shop will do afterwards.
    notes: Vec<String>,
}

/// A license before or after a change.
#[derive(Serialize, ToSchema)]
struct PreviewedLicense {
    status: Status,
    suspensions: Vec<Suspension>,
    /// When the license expires; `null` means never.
    expires_at: Option<Timestamp>,
    #[serde(flatten)]
    dates: FurtherDates,
    plan: LicensedPlan,
    /// The license's own number of seats, or else its plan's.
    seats: u32,
    extra_seats: Option<ExtraSeats>,
    /// The entitlements of the plan and of the license together.
    entitlements: EntitlementsBody,
    meters: Vec<Balance>,
}

impl PreviewedLicense {
    fn of(ledger: &Ledger, id: LicenseId) -> Option<Self> {
        let license = ledger.license(id)?;
        let balances = ledger.meters_of(id).filter_map(|(name, _)| ledger.balance(id, name));
        Some(Self {
            status: Status::of(ledger, license),
            suspensions: Suspension::all(ledger, license),
            expires_at: license.expires_at.map(Timestamp),
            dates: FurtherDates::of(ledger, license),
            plan: LicensedPlan::of(ledger.plan(license.plan)?),
            seats: ledger.seat_limit(license)?.regular,
            extra_seats: ledger.extra_seats(id).map(ExtraSeats::of),
            entitlements: EntitlementsBody(entitlements_of(ledger, license)?.into()),
            meters: balances.map(|balance| Balance::from(&balance)).collect(),
        })
    }
}

impl LicensePreview {
    fn between(api: &Api, before: &Ledger, after: &Ledger, id: LicenseId) -> Option<Self> {
        let (old, new) = (before.license(id)?, after.license(id)?);
        Some(Self {
            version: old.version,
            before: PreviewedLicense::of(before, id)?,
            after: PreviewedLicense::of(after, id)?,
            losses: Losses::between(before, after, id)?,
            notes: Vec::from_iter(note(api, (before, old), (after, new)).map(str::to_owned)),
        })
    }
}

fn note(api: &Api, (before, old): (&Ledger, &License), (after, new): (&Ledger, &License)) -> Option<&'static str> {
    let billing = api.billing_of(before, old).map(|it| it.state);
    let is_running = billing.is_some_and(|state| state != BillingState::Ended);
    let (statements, moves) = (after.statements(new), new.expires_at != old.expires_at);
    let sets_end = (statements.gifts().end).is_some_and(|end| Some(end) != before.statements(old).gifts().end);
    let is_suspended = |ledger: &Ledger, license: &License| ledger.suspended_for(license).contains(&Cause::Staff);
    if matches!(new.status, LicenseStatus::Revoked { .. }) || (is_suspended(after, new) && !is_suspended(before, old)) {
        (is_running && billing != Some(BillingState::Canceling))
            .then_some("Stripe continues to charge for the subscription until you cancel it.")
    } else if is_running && moves && version_5::replaces_each_end(before) {
        Some("This license follows a subscription. Stripe sets its end again at the next payment or cancellation.")
    } else if is_running && sets_end {
        Some(
            "This license follows a subscription. Stripe sets its end again at the next payment. To give time that \
             lasts, extend it by a duration.",
        )
    } else {
        (sets_end && statements.sale.seller == Seller::Shop).then_some(
            "The shop replaces this end when the paid time changes. To give time that lasts, extend by a duration.",
        )
    }
}

/// Show what a change would do to a license, and who would lose access. Nothing is changed.
///
/// A change that its own call would refuse is refused here in the same way.
#[utoipa::path(
    post, path = "/licenses/{id}/preview", tag = "licenses", request_body = PreviewedChange,
    params(("id" = String, Path, description = "The license's id.")),
    responses((status = 200, description = "The license before and after the change.", body = LicensePreview)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND"]))),
)]
pub(crate) async fn preview_license_change(
    State(api): State<Api>,
    caller: Caller,
    InPath(text): InPath,
    request: MaybeJson<PreviewedChange>,
) -> Result<Answer<LicensePreview>, ApiError> {
    let id = named(&api, &caller, &text).await?;
    let (suspends, actor) = (request.value.suspend.is_some(), caller.who().actor());
    let command = request.value.command(&api, id)?;
    api.cluster().ledger(|ledger| {
        if !ledger.supports(command.needs()) {
            return Err(ProposeError::NotUpgraded.into());
        }
        let first = version_5::before_suspension(ledger, id).filter(|_| suspends);
        let prepared = first.map(|first| ledger.after_change(actor, id, &first)).transpose()?;
        let after = prepared
            .as_deref()
            .unwrap_or(ledger)
            .after_change(actor, id, &command)?;
        let preview = LicensePreview::between(&api, ledger, &after, id);
        preview.map(Answer).ok_or_else(|| not_found(Kind::License))
    })
}

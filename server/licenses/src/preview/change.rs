//! The preview of a license's change by staff.

use axum::Json as Answer;
use axum::extract::State;
use ledger::command::Command;
use ledger::id::LicenseId;
use serde::Deserialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{InPath, MaybeJson};
use usher_api::http::problem::ApiError;
use usher_api::http::request_body::{Nothing, ReasonRequest, only_change};
use utoipa::ToSchema;

use super::license::LicensePreview;
use super::losses::Detail;
use crate::licenses::change::{ExpectedVersion, LicenseChange};
use crate::licenses::extend::Extension;
use crate::licenses::move_license::LicenseMove;
use crate::licenses::status::{self, Reinstatement};
use crate::licenses::temporary::NewExtraSeats;
use crate::licenses::view::named;
use crate::licenses::{new_period, undo};
use crate::sharing::units::{NewAddition, OwnUnits, WhichAddition};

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
    r#move: Option<LicenseMove>,
    units: Option<OwnUnits>,
    add_units: Option<NewAddition>,
    end_addition: Option<WhichAddition>,
}

impl PreviewedChange {
    fn command(self, api: &Api, id: LicenseId) -> Result<Command, ApiError> {
        let (cluster, of_units) = (api.cluster(), |change| Command::ChangeUnits(Box::new(change)));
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
            (self.r#move).map(|it| cluster.ledger(|ledger| it.command(api, ledger, id))),
            self.units.map(|it| it.command(api, id, None).map(of_units)),
            self.add_units.map(|it| Ok(of_units(it.command(api, id)))),
            self.end_addition.map(|it| it.command(id).map(of_units)),
        ];
        only_change(commands, "extend")?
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
    let command = request.value.command(&api, id)?;
    LicensePreview::of(&api, &caller, id, &command, Detail::All).map(Answer)
}

//! The call with which another shop's handler states a top-up for one of its sales.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use ledger::Ledger;
use ledger::command::Command;
use ledger::document::Collection;
use ledger::id::{self, TopUpId};
use ledger::meter::{ChangeMeter, MeterChange};
use ledger::outcome::{Kind, Outcome, Rejection};
use ledger::version::Feature;
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::id::{Id, LicenseId};
use usher_api::http::meter::{Amount, MeterName};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::Resource;
use usher_api::http::text::OrderNumber;
use usher_node::documents::{self, Document, Transaction, id_of};
use utoipa::ToSchema;

use super::sale::license_id;
use super::sale_api::sale_name;
use crate::api::state::BillingApi;
use crate::one_time::top_up::has_effect;

/// A top-up needs at most three commands. The others are repeated after conflicts with concurrent calls.
const STEPS_MAX: usize = 6;

/// The state of a top-up that another shop has sold.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TopUpStatement {
    /// The shop's id of the top-up's order. The same reference again adds nothing.
    reference: OrderNumber,
    meter: MeterName,
    amount: Amount,
    /// Removes what is left of the top-up, as after a refund. That is final, also if the purchase arrives later.
    #[serde(default)]
    ended: bool,
}

/// A top-up of another shop.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutsideTopUp {
    license_id: LicenseId,
    /// Whether any statement has ended the top-up.
    ended: bool,
    /// What can still be spent of it.
    left: u64,
}

/// Records that a shop has ended a top-up, which the license may not have yet.
#[derive(Serialize, Deserialize)]
struct Ended {}

impl Document for Ended {
    const COLLECTION: Collection = Collection::named("ended_top_ups");
}

impl TopUpStatement {
    /// Returns the next command, or `None` when all is done.
    fn next(&self, ledger: &Ledger, license: id::LicenseId, reference: &str) -> Result<Option<Command>, ApiError> {
        let (MeterName(meter), Amount(amount)) = (self.meter.clone(), self.amount);
        let (id, row) = (
            ended_id(license, &meter, reference),
            ledger.top_up(license, TopUpId::of(&meter, reference)),
        );
        let has_ended = documents::exists::<Ended>(ledger, id);
        let change = match row {
            Some(row) if row.amount != amount => {
                let problem = format!(
                    "this reference was stated with {}; another top-up needs its own",
                    row.amount
                );
                return Err(ApiError::field("amount", problem));
            }
            _ if self.ended && !has_ended => {
                let mut transaction = Transaction::default();
                transaction.put(id, None, &Ended {});
                return Ok(Some(transaction.command()));
            }
            Some(row) if has_ended && !row.is_removed => MeterChange::RemoveTopUp(row.id),
            None if !has_ended && has_effect(ledger, license, &meter) => MeterChange::TopUp {
                amount,
                reference: reference.into(),
                until: None,
            },
            None if !has_ended => {
                let problem = "the license must have this meter with a limit, and must not be revoked or at a site";
                return Err(ApiError::field("meter", problem));
            }
            _ => return Ok(None),
        };
        Ok(Some(Command::ChangeMeter(Box::new(ChangeMeter {
            license,
            meter,
            change,
        }))))
    }
}

fn ended_id(license: id::LicenseId, meter: &str, reference: &str) -> id::DocumentId {
    id_of(&[&license.to_string(), meter, reference])
}

/// State a top-up for a sale of another shop. Calls can be repeated, and can arrive in any order once the sale exists.
#[utoipa::path(
    post, path = "/sales/{shop}/{id}/top-ups", tag = "billing", request_body = TopUpStatement,
    params(
        ("shop" = String, Path, pattern = "^[a-z0-9-]{1,16}$", description = "Your name for the shop."),
        ("id" = String, Path, pattern = "^[!-~]{1,100}$", description = "The shop's id of the sale whose license gets the top-up."),
    ),
    responses((status = 200, description = "The top-up.", body = OutsideTopUp)),
    extensions(("x-errors" = json!(["LICENSE_NOT_FOUND", "CONFLICT"]))),
)]
pub(crate) async fn state_top_up(
    State(api): State<BillingApi>,
    caller: Caller,
    path: Result<Path<(String, String)>, PathRejection>,
    _: NoQuery,
    request: Json<TopUpStatement>,
) -> Result<Resource<OutsideTopUp>, ApiError> {
    let Path((shop, id)) = path.map_err(|_| ApiError::field("id", "the path is not valid UTF-8"))?;
    let (license, top_up) = (
        license_id(api.lookup(), &sale_name(&api, &caller, &shop, &id)?),
        request.value,
    );
    let reference = format!("{shop}/{}", &*top_up.reference);
    for _ in 0..STEPS_MAX {
        api.cluster().barrier().await?;
        let next = api.cluster().ledger(|ledger| {
            if !ledger.supports(Feature::Sales) {
                return Err(ProposeError::NotUpgraded.into());
            }
            ledger.license(license).ok_or_else(|| not_found(Kind::License))?;
            top_up.next(ledger, license, &reference)
        });
        let Some(command) = next? else {
            return Ok(Resource::plain(api.cluster().ledger(|ledger| {
                let MeterName(meter) = &top_up.meter;
                let row = ledger.top_up(license, TopUpId::of(meter, &reference));
                OutsideTopUp {
                    license_id: Id(license),
                    ended: documents::exists::<Ended>(ledger, ended_id(license, meter, &reference)),
                    left: row.map_or(0, |row| row.left(ledger.at())),
                }
            })));
        };
        match api.propose(caller.one_of_many(&api, command)).await?.outcome {
            Outcome::Rejected(why) if why != Rejection::DocumentChanged => return Err(why.into()),
            _ => {}
        }
    }
    Err(Rejection::DocumentChanged.into())
}

//! The call with which another shop's handler states a sale.

use axum::extract::rejection::PathRejection;
use axum::extract::{Path, State};
use ledger::Ledger;
use ledger::cluster::Shop;
use ledger::command::Command;
use ledger::outcome::{Outcome, Rejection};
use ledger::sale;
use ledger::time::{At, Span};
use ledger::version::Feature;
use raft::ProposeError;
use serde::{Deserialize, Serialize};
use usher_api::auth::caller::Caller;
use usher_api::clocks::today_is_unknown;
use usher_api::http::code::Code;
use usher_api::http::email_text::Email;
use usher_api::http::extract::{Json, NoQuery};
use usher_api::http::id::{CustomerId, Id, LicenseId};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::seat_text::KeyText;
use usher_api::http::text::{Handle, Name, visible};
use usher_api::http::time::{Timestamp, end};
use usher_api::time_zone::End;
use usher_licenses::catalogue::plan_lookup::plan_of_request;
use usher_node::documents::Transaction;
use usher_people::sign_up::unopened::is_unopened;
use utoipa::ToSchema;

use super::sale::{Sold, StatedTerms, Statement, follows};
use crate::api::guest_address::move_seat;
use crate::api::state::BillingApi;
use crate::api::within;
use crate::days;
use crate::queue::Task;
use crate::record::Sale;
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX};

const ID_CHARS_MAX: usize = 100;

/// How far the shop's clock may be ahead.
const CLOCK_TOLERANCE: Span = Span::from_secs(300);

/// A statement needs at most eight commands. The others are repeated after conflicts with concurrent calls.
const STEPS_MAX: usize = 24;

/// The whole state of a sale at one time. An omitted member has its default, whatever an earlier statement said.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SaleStatement {
    /// When this was true, such as the time of the shop's event. An older statement than the last one is ignored.
    as_of: Timestamp,
    /// Ends the license after a refund or a lost dispute, with the days that staff gave. The members below are then
    /// ignored. For a cancellation or a pause, send its time as `expires_at` instead.
    #[serde(default)]
    ended: bool,
    /// The buyer's address. Required unless `ended` is `true`.
    email: Option<Email>,
    /// The plan's id, `product:plan` with both codes, or the plan's code if it is unique. Required unless `ended` is `true`.
    plan: Option<Handle>,
    /// The buyer's name. Default: the address.
    name: Option<Name>,
    /// Default: the plan's number.
    #[schema(minimum = 1, maximum = 10_000_000)]
    seats: Option<u32>,
    /// Default: never. A date without a time means its last moment in the vendor's time zone.
    #[schema(value_type = Option<Timestamp>)]
    expires_at: Option<End>,
    /// Default: all updates if the sale has an end. Otherwise the days of updates of the plan or its offer.
    #[serde(default, deserialize_with = "end")]
    updates_until: Option<Timestamp>,
    /// The end of the paid time, if `expires_at` includes a grace after it. Default: `expires_at`.
    #[schema(value_type = Option<Timestamp>)]
    paid_until: Option<End>,
    /// When the time of the last payment begins. The periods of meters follow it. A later time than all stated before
    /// counts, also if `as_of` is older. An earlier time is ignored.
    periods_from: Option<Timestamp>,
    /// What the last payment was for. It needs `periods_from`. Without it, each later `periods_from` begins a month,
    /// and also a year if that much is paid.
    paid_for: Option<PaidFor>,
    /// Whether a subscription will pay for the time after `paid_until`. Default: `false`.
    #[serde(default)]
    renews: bool,
    /// The shop's own key. Without it, a new license gets a key from usher, and an existing one keeps its key.
    license_key: Option<KeyText>,
}

/// What a payment was for: a trial, whole months, whole years, or any other time.
#[derive(Clone, Copy, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum PaidFor {
    Trial,
    Months,
    Years,
    Date,
}

impl PaidFor {
    fn payment(self, from: Option<At>, until: At) -> Result<sale::Payment, ApiError> {
        let paid_for = match self {
            Self::Trial => sale::PaidFor::Trial,
            Self::Months => sale::PaidFor::Months,
            Self::Years => sale::PaidFor::Years,
            Self::Date => sale::PaidFor::Date,
        };
        let problem = "missing; `paid_for` needs the time at which the payment's time begins";
        let from = from.ok_or_else(|| ApiError::field("periods_from", problem))?;
        if until < from {
            return Err(ApiError::field("periods_from", "it is after the end of the paid time"));
        }
        // A day is left for a change to summer time, and for an end at the last moment of a day.
        if until.after(days(1)) < from.after(paid_for.length_min()) {
            let problem = "less than that is paid from `periods_from` on; say `date` for a part of a period";
            return Err(ApiError::field("paid_for", problem));
        }
        Ok(sale::Payment { paid_for, from, until })
    }
}

impl SaleStatement {
    fn checked(self, api: &BillingApi, name: String) -> Result<Statement, ApiError> {
        let as_of = self.as_of.0;
        let latest = At::from_ms(api.unix_ms()).after(CLOCK_TOLERANCE);
        let periods_from = self.periods_from.map(|Timestamp(at)| at);
        if periods_from > Some(latest) {
            return Err(ApiError::field(
                "periods_from",
                "it is in the future; send it when that time has come",
            ));
        }
        if as_of > latest {
            return Err(ApiError::field(
                "as_of",
                "it is in the future, and would block later statements",
            ));
        }
        if self.ended {
            return Ok(Statement {
                name,
                as_of,
                sold: None,
            });
        }
        let missing = |field| ApiError::field(field, "missing; only a statement with `ended` needs none");
        let plan = self.plan.ok_or_else(|| missing("plan"))?;
        let plan = api.cluster().ledger(|ledger| {
            if ledger.site().is_some() {
                return Err(ApiError::field("plan", "a site has only the pools of its grant"));
            }
            if (self.paid_for.is_some() || self.paid_until.is_some() || self.renews) && !ledger.supports(Feature::Sales)
            {
                return Err(ProposeError::NotUpgraded.into());
            }
            match today_is_unknown(api, ledger) {
                Some(problem) => Err(ApiError::new(
                    Code::Conflict,
                    format!("Send the sale again later: {problem}."),
                )),
                None => plan_of_request(ledger, &plan),
            }
        })?;
        let [expires_at, paid_until] = [self.expires_at, self.paid_until].map(|end| Some(end?.at(&api.time_zone())));
        match (expires_at, paid_until) {
            (None, None) if self.renews => return Err(ApiError::field("renews", "a sale without an end cannot renew")),
            (None, Some(_)) => {
                return Err(ApiError::field(
                    "expires_at",
                    "missing; `paid_until` needs the license's end",
                ));
            }
            _ if paid_until > expires_at => return Err(ApiError::field("paid_until", "it is after `expires_at`")),
            _ => {}
        }
        let until = paid_until.or(expires_at).unwrap_or(ENDLESS);
        let payment = match self.paid_for {
            Some(paid_for) => Some(paid_for.payment(periods_from, until)?),
            None => periods_from.map(|from| {
                let is_year = from.after(sale::PaidFor::Years.length_min()) <= until;
                let paid_for = if is_year {
                    sale::PaidFor::Years
                } else {
                    sale::PaidFor::Months
                };
                sale::Payment {
                    paid_for,
                    from,
                    until: from,
                }
            }),
        };
        let sold = Sold {
            email: self.email.ok_or_else(|| missing("email"))?.into(),
            name: self.name.map(Into::into),
            key: self.license_key.map(|KeyText(key)| key),
            payment,
            paid_until,
            renews: self.renews,
            terms: StatedTerms {
                plan,
                seats: self
                    .seats
                    .map(|seats| within("seats", seats, 1, LICENSE_SEATS_MAX))
                    .transpose()?,
                expires_at,
                updates_until: (self.updates_until.map(|Timestamp(at)| at)).or(expires_at.map(|_| ENDLESS)),
            },
        };
        Ok(Statement {
            name,
            as_of,
            sold: Some(sold),
        })
    }
}

/// A sale of another shop.
#[derive(Serialize, ToSchema)]
pub(crate) struct OutsideSale {
    /// The time of the newest statement.
    as_of: Timestamp,
    /// Whether the newest statement has ended the sale.
    ended: bool,
    /// Whether this call's terms were ignored: a newer statement had arrived, or the license was revoked or bought again here.
    ignored: bool,
    /// `null` if the sale had ended before any other statement arrived.
    license_id: Option<LicenseId>,
    customer_id: Option<CustomerId>,
    /// `null` if there is no license, if its key was replaced here, or if it has a shop's key that this call did not send.
    license_key: Option<String>,
}

/// State a sale of another shop. The first statement creates a customer and a license, and mails the key. A later one
/// replaces the last. Calls can be repeated, and can arrive in any order.
#[utoipa::path(
    put, path = "/sales/{shop}/{id}", tag = "billing", request_body = SaleStatement,
    params(
        ("shop" = String, Path, pattern = "^[a-z0-9-]{1,16}$", description = "Your name for the shop: 1 to 16 of a-z 0-9 and -."),
        ("id" = String, Path, pattern = "^[!-~]{1,100}$", description = "The shop's id of the order or subscription: up to 100 visible ASCII characters."),
    ),
    responses((status = 200, description = "The sale.", body = OutsideSale)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS", "CONFLICT"]))),
)]
pub(crate) async fn state_sale(
    State(api): State<BillingApi>,
    caller: Caller,
    path: Result<Path<(String, String)>, PathRejection>,
    _: NoQuery,
    request: Json<SaleStatement>,
) -> Result<Resource<OutsideSale>, ApiError> {
    let Path((shop, id)) = path.map_err(|_| ApiError::field("id", "the path is not valid UTF-8"))?;
    let statement = request.value.checked(&api, sale_name(&api, &caller, &shop, &id)?)?;
    apply(&api, &caller, &statement).await?;
    let license = statement.license_id(api.lookup());
    follow_waiting_payments(&api, license).await?;
    Ok(Resource::plain(api.cluster().ledger(|ledger: &Ledger| {
        let (record, license) = (statement.record(ledger).unwrap_or_default(), ledger.license(license));
        OutsideSale {
            as_of: Timestamp(record.as_of),
            ended: record.has_ended,
            ignored: statement.is_outdated(&record) || license.is_some_and(|it| !follows(ledger, it)),
            license_id: license.map(|it| Id(it.id)),
            customer_id: license.map(|it| Id(it.customer)),
            license_key: statement.key(ledger, api.lookup()),
        }
    })))
}

/// The name of a sale, if the caller may state those of its shop.
pub(super) fn sale_name(api: &BillingApi, caller: &Caller, shop: &str, id: &str) -> Result<String, ApiError> {
    let known = Shop::named(shop).ok_or_else(|| ApiError::field("shop", Shop::EXPECTED))?;
    if let Some(own) = api
        .cluster()
        .ledger(|ledger| caller.shop(ledger))
        .filter(|own| *own != known)
    {
        return Err(ApiError::new(
            Code::Forbidden,
            format!("This API token is for the shop {own}."),
        ));
    }
    if id.len() > ID_CHARS_MAX || !id.chars().all(visible) {
        return Err(ApiError::field(
            "id",
            format!("expected 1 to {ID_CHARS_MAX} visible ASCII characters"),
        ));
    }
    Ok(format!("{shop}/{id}"))
}

/// After a restore, the purchases in the portal wait until the sale has created their license again.
async fn follow_waiting_payments(api: &BillingApi, license: ledger::id::LicenseId) -> Result<(), ApiError> {
    let sale = api.cluster().ledger(|ledger| Sale::of(ledger, license));
    let mut transaction = Transaction::default();
    for payment in sale
        .filter(|it| it.value.waits_for_base())
        .into_iter()
        .flat_map(|it| it.value.additions)
    {
        api.billing().queue(&mut transaction, Task::Follow(payment));
    }
    Ok(api.billing().commit(transaction).await?)
}

async fn apply(api: &BillingApi, caller: &Caller, statement: &Statement) -> Result<(), ApiError> {
    let license = statement.license_id(api.lookup());
    for _ in 0..STEPS_MAX {
        let Some(command) = api.cluster().ledger(|ledger| statement.next(ledger, api.lookup()))? else {
            return Ok(());
        };
        // The mail is the last step, so an interrupted call still assigns the named seat.
        let record = api.cluster().ledger(|ledger| statement.record(ledger));
        if statement.sold.is_some() && record.is_some_and(|record| record.mailed.is_empty()) {
            api.billing().seat_buyer(license).await;
        }
        let wrong_address = api.cluster().ledger(|ledger| match &command {
            Command::UpdateCustomer(new) if is_unopened(ledger, new.id) => {
                let (old, new) = (ledger.customer(new.id)?.email.clone(), new.email.as_ref()?);
                old.filter(|old| Some(old) != new.as_ref())
            }
            _ => None,
        });
        // A conflict means that a concurrent call has made a step first.
        if let Outcome::Rejected(why) = api.propose(caller.one_of_many(api, command)).await?.outcome
            && !matches!(
                why,
                Rejection::DocumentChanged | Rejection::VersionConflict { .. } | Rejection::AlreadyExists { .. }
            )
        {
            return Err(why.into());
        }
        api.cluster()
            .barrier()
            .await
            .map_err(|_| ProposeError::OutcomeUnknown)?;
        move_seat(api, license, wrong_address).await?;
    }
    Err(Rejection::DocumentChanged.into())
}

//! The license resource.

use ledger::Ledger;
use ledger::catalogue::{Customer, LicenseStatus, Plan, Product};
use ledger::id::LicenseId;
use ledger::outcome::{Kind, Rejection};
use ledger::seat::Seats;
use ledger::sharing::Counter;
use pasted::{LicenseKey, name};
use serde::Serialize;
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::counting::{Count, LicenseKind};
use usher_api::free_plan::{fallen_from, free_plan_of, sold_end};
use usher_api::http::counts::CountsBody;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::rejection::not_found;
use usher_api::http::resource::{Resource, SeenVersion};
use usher_api::http::suspension::Suspension;
use usher_api::http::time::Timestamp;
use usher_api::license_billing::BillingSummary;
use usher_api::site_notices::Granted;
use utoipa::ToSchema;

use super::dates::FurtherDates;
use super::origins::Origins;
use super::pools;
use super::replaced_keys::{self, ReplacedKey};
use crate::catalogue::entitlements::EntitlementsBody;
use crate::catalogue::license_status::Status;
use crate::catalogue::plan_terms::Holder;
use crate::catalogue::seat_kind::SeatKind;

/// A license: the right to a number of seats of a plan until a date.
#[derive(Debug, Serialize, ToSchema)]
pub struct License {
    id: id::LicenseId,
    /// At a site: the pool's name, which can replace the id in a path. It ends with the plan, as in
    /// `Engineering@cad:pro`, if pools of several plans have the name. Omitted elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    pool: Option<String>,
    /// The last characters of the license key.
    key_hint: String,
    /// The key before the last rotation, while it still works.
    previous_key: Option<PreviousKey>,
    /// The last 10 keys that a rotation has replaced, the newest first. Omitted if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    replaced_keys: Vec<ReplacedKey>,
    product: LicensedProduct,
    plan: LicensedPlan,
    customer: Licensee,
    /// The customer's e-mail address. Omitted if the customer has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    customer_email: Option<String>,
    /// The current status.
    status: Status,
    /// The operator's reason for the suspension or revocation.
    reason: Option<String>,
    /// Why the license is suspended. Staff who read one license also get those that are overridden. Omitted if there
    /// are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    suspensions: Vec<Suspension>,
    /// The start of the license.
    starts_at: Timestamp,
    /// When the license expires; `null` means never.
    expires_at: Option<Timestamp>,
    /// `true` for a pool whose end is that of the site's grant. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    ends_with_grant: Option<bool>,
    #[serde(flatten)]
    dates: FurtherDates,
    kind: LicenseKind,
    /// The license's main count: its seats or, if it has units, the unit that is closest to its limit.
    count: Count,
    /// The kind of the license's seats.
    seat: SeatKind,
    /// `true` for a trial without an account: its key is public, and each computer has its own end. Missing otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    trial: Option<bool>,
    /// The subscription that the license follows. Missing if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    billing: Option<BillingSummary>,
    /// The change of seats or plan that waits for the end of the paid period. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    reduction: Option<Reduction>,
    /// The free plan that the license gets at its end. Omitted if it has no end, or would expire.
    #[serde(skip_serializing_if = "Option::is_none")]
    falls_back_to: Option<LicensedPlan>,
    /// The paid plan that has ended, if the license is now on the free plan that follows it. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    fell_back: Option<FellBack>,
    /// `true` if the license is granted to a site. Only the site then knows what is in use. Omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    at_site: Option<bool>,
    /// `true` while any holder of the key can move the license to their own account, at `/redeem`.
    #[serde(skip_serializing_if = "Option::is_none")]
    redeemable: Option<bool>,
    /// The changes of the license that its site does not have yet, and when the site gets them. For a pool: that it
    /// has no seats, or that the pools can use overage. Omitted in lists, and if there are none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    site_notices: Vec<String>,
    seats: SeatCount,
    /// The amounts of the license's units, including additions. Omitted if it has no units.
    #[serde(skip_serializing_if = "Option::is_none")]
    units: Option<CountsBody>,
    /// The names of the license's meters. Omitted if it has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[schema(required = false)]
    meters: Vec<String>,
    /// The number of tickets in the license's queue whose clients are still polling. Omitted if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    waiting: Option<u32>,
    /// The number of the license's rules. Omitted if it has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    rules: Option<usize>,
    /// The license's own entitlements. They override those of the plan.
    entitlements: EntitlementsBody,
    /// The longest loan in days, from the entitlement `usher.borrow_days`. Missing if seats cannot be borrowed.
    #[serde(skip_serializing_if = "Option::is_none")]
    borrow_days: Option<u64>,
    /// Where the end, the plan, the seats and the updates come from. Omitted in lists, and if only staff keep the license.
    #[serde(skip_serializing_if = "Option::is_none")]
    origins: Option<Origins>,
    /// Whether the last change can be undone. Omitted in lists, and for a customer's members.
    #[serde(skip_serializing_if = "Option::is_none")]
    can_undo: Option<bool>,
    created_at: Timestamp,
    /// Starts at 1 and increases with every change. Also sent as `ETag`.
    version: u32,
}

/// What a subscription's license has from a later date.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = WaitingReduction)]
pub(crate) struct Reduction {
    at: Timestamp,
    plan: LicensedPlan,
    seats: u32,
}

impl Reduction {
    fn of(ledger: &Ledger, license: LicenseId) -> Option<Self> {
        let (at, plan, seats) = ledger.after_reduction(license)?;
        let (at, plan) = (Timestamp(at), LicensedPlan::of(plan));
        Some(Self { at, plan, seats })
    }
}

/// The paid plan that a license had before its free plan, and its end.
#[derive(Debug, Serialize, ToSchema)]
pub struct FellBack {
    from: LicensedPlan,
    at: Timestamp,
}

impl FellBack {
    pub fn of(ledger: &Ledger, license: &ledger::catalogue::License) -> Option<Self> {
        let from = LicensedPlan::of(fallen_from(ledger, license)?);
        let at = Timestamp(sold_end(ledger, license)?);
        Some(Self { from, at })
    }
}

/// A key that was replaced and still works.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PreviousKey {
    /// The key's last characters.
    key_hint: String,
    /// When the key stops working.
    until: Timestamp,
}

/// Seats that a license has until a date.
#[derive(Debug, Serialize, ToSchema)]
pub struct ExtraSeats {
    /// The number of extra seats.
    seats: u32,
    /// When the extra seats end.
    until: Timestamp,
}

impl ExtraSeats {
    pub fn of(extra: &ledger::catalogue::ExtraSeats) -> Self {
        Self {
            seats: extra.seats,
            until: Timestamp(extra.until),
        }
    }
}

/// The product of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LicensedProduct {
    id: id::ProductId,
    code: String,
    name: String,
}

impl LicensedProduct {
    pub(crate) fn of(product: &Product) -> Self {
        Self {
            id: Id(product.id),
            code: product.code.to_string(),
            name: product.name.to_string(),
        }
    }
}

/// The plan of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LicensedPlan {
    id: id::PlanId,
    code: String,
    name: String,
    /// What a seat is counted for.
    holder: Holder,
}

impl LicensedPlan {
    pub(crate) fn of(plan: &Plan) -> Self {
        Self {
            id: Id(plan.id),
            code: plan.code.to_string(),
            name: plan.name.to_string(),
            holder: plan.terms.holder.into(),
        }
    }
}

/// The customer that holds a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Licensee {
    id: id::CustomerId,
    name: String,
    reference: Option<String>,
}

impl Licensee {
    pub(crate) fn of(customer: &Customer) -> Self {
        Self {
            id: Id(customer.id),
            name: customer.name.to_string(),
            reference: customer.reference.as_deref().map(str::to_owned),
        }
    }
}

/// The current seats of a license.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct SeatCount {
    /// The maximum number of seats in use, including overage and extra seats.
    limit: u32,
    /// The part of `limit` that is overage.
    overage: u32,
    /// The part of `limit` that ends on a date.
    extra: Option<ExtraSeats>,
    /// The license's own number of seats; `null` if the plan's number applies.
    own: Option<u32>,
    /// The number of seats in use: activations, or else holders with a live session.
    in_use: u32,
    /// The number of live sessions.
    sessions: u32,
    /// The number of offline apps. These are holders whose session has expired but whose client may still run in its
    /// offline grace, and ended activations whose permit may still be valid.
    ghosts: u32,
    /// The number of ended activations whose permit may still be valid. This includes those counted in `ghosts`, those
    /// with an endless permit, and those that were returned. Omitted if the seats are not activations.
    #[serde(skip_serializing_if = "Option::is_none")]
    ended_permits: Option<u32>,
    /// The number of assigned seats. They have an effect if the plan's `holder` is `named_user`.
    assigned: u32,
    /// The number of borrowed sessions. Missing if there are none.
    #[serde(skip_serializing_if = "Option::is_none")]
    loans: Option<usize>,
}

impl License {
    /// The license with its plan, product and customer.
    pub fn of(api: &Api, ledger: &Ledger, license: &ledger::catalogue::License) -> Option<Self> {
        let plan = ledger.plan(license.plan)?;
        let product = ledger.product(plan.product)?;
        let customer = ledger.customer(license.customer)?;
        let Seats {
            limit,
            overage,
            in_use,
            sessions,
            offline_apps,
        } = ledger.seats(license.id)?;
        Some(Self {
            id: Id(license.id),
            pool: pools::label(ledger, license),
            key_hint: license.key_hint.to_string(),
            previous_key: ledger.previous_key(license.id).map(|previous| PreviousKey {
                key_hint: previous.key_hint.to_string(),
                until: Timestamp(previous.until),
            }),
            replaced_keys: replaced_keys::of(ledger, license),
            product: LicensedProduct::of(product),
            plan: LicensedPlan::of(plan),
            customer: Licensee::of(customer),
            customer_email: customer.email.as_deref().map(str::to_owned),
            status: Status::of(ledger, license),
            reason: reason(&license.status),
            suspensions: Suspension::active(ledger, license),
            starts_at: Timestamp(license.starts_at),
            expires_at: license.expires_at.map(Timestamp),
            ends_with_grant: pools::ends_with_grant(ledger, license).then_some(true),
            dates: FurtherDates::of(ledger, license),
            kind: LicenseKind::of(ledger, plan.id),
            count: Count::scarcest(ledger, license),
            seat: SeatKind::of(ledger, plan.id),
            trial: ledger.is_trial(license.id).then_some(true),
            billing: api.billing_of(ledger, license),
            reduction: Reduction::of(ledger, license.id),
            falls_back_to: (license.expires_at.and_then(|_| free_plan_of(ledger, license))).map(LicensedPlan::of),
            fell_back: FellBack::of(ledger, license),
            at_site: ledger.is_at_site(license.id).then_some(true),
            redeemable: ledger.is_redeemable(license.id).then_some(true),
            site_notices: Vec::new(),
            seats: SeatCount {
                limit,
                overage,
                extra: ledger.extra_seats(license.id).map(ExtraSeats::of),
                own: license.seats,
                in_use,
                sessions,
                ghosts: offline_apps,
                ended_permits: ledger
                    .activation_terms(license.plan)
                    .map(|_| ledger.ended_permits(license.id)),
                assigned: ledger.assigned(license.id),
                loans: Some(ledger.loan_count(license.id)).filter(|count| *count > 0),
            },
            units: ledger.unit_terms_of(license.id).map(|terms| {
                let amount = |name| ledger.amount(license.id, &Counter::Unit(name));
                CountsBody(
                    terms
                        .units
                        .keys()
                        .map(|name| (name.clone(), amount(name.clone())))
                        .collect(),
                )
            }),
            meters: ledger
                .plan_settings(plan.id)
                .meters
                .keys()
                .map(ToString::to_string)
                .collect(),
            waiting: Some(ledger.asking(license.id)).filter(|count| *count > 0),
            rules: ledger
                .rules(license.id)
                .map(|row| row.rules.rules.len())
                .filter(|count| *count > 0),
            entitlements: EntitlementsBody(license.entitlements.clone().into()),
            borrow_days: Some(ledger.borrow_days(license.id)).filter(|days| *days > 0),
            origins: None,
            can_undo: None,
            created_at: Timestamp(license.created_at),
            version: license.version,
        })
    }

    pub fn version(&self) -> u32 {
        self.version
    }
}

pub fn reason(status: &LicenseStatus) -> Option<String> {
    match status {
        LicenseStatus::Active => None,
        LicenseStatus::Suspended { reason } | LicenseStatus::Revoked { reason } => Some(reason.to_string()),
    }
}

/// The license from this node's ledger.
pub(crate) fn shown(api: &Api, caller: &Caller, id: LicenseId) -> Result<Resource<License>, ApiError> {
    let read = |ledger: &Ledger| {
        let row = ledger.license(id)?;
        let mut license = License::of(api, ledger, row)?;
        license.origins = Origins::of(ledger, row);
        if caller.customer().is_none() {
            license.suspensions = Suspension::all(ledger, row);
            license.can_undo = Some(ledger.last_change(id).is_some());
            license.site_notices = pools::notices(ledger, row);
        }
        Some(license)
    };
    let mut license = api.cluster().ledger(read).ok_or_else(|| not_found(Kind::License))?;
    license
        .site_notices
        .extend(api.site_notices(caller, Granted::License(id)));
    let version = license.version;
    Ok(Resource::at_version(license, version))
}

pub(crate) fn view(api: &Api, id: LicenseId) -> Result<License, ApiError> {
    api.cluster()
        .ledger(|ledger| ledger.license(id).and_then(|license| License::of(api, ledger, license)))
        .ok_or_else(|| not_found(Kind::License))
}

/// Like [`view`], for staff who have created the license.
pub(super) fn created(api: &Api, id: LicenseId) -> Result<License, ApiError> {
    let notices = |ledger: &Ledger| ledger.license(id).map_or_default(|row| pools::notices(ledger, row));
    Ok(License {
        site_notices: api.cluster().ledger(notices),
        ..view(api, id)?
    })
}

/// Finds a license by its id, its complete key or its name as a pool, if the caller may see it. Includes everything
/// that was acknowledged before the call.
pub async fn named(api: &Api, caller: &Caller, text: &str) -> Result<LicenseId, ApiError> {
    let missing = || not_found(Kind::License);
    let id = name(text).parse().ok();
    let key = LicenseKey::parse(text)
        .ok()
        .map(|key| api.lookup().license_key(key.reveal()));
    if id.is_none() && key.is_none() && api.cluster().ledger(|ledger| ledger.site().is_none()) {
        return Err(missing());
    }
    api.cluster().barrier().await?;
    let find = |ledger: &Ledger| {
        let by_id = id.and_then(|id| ledger.license(id));
        let license = by_id.or_else(|| ledger.license_by_key(key.as_ref()?))?;
        caller.sees_license(ledger, license).then_some(license.id)
    };
    if let Some(found) = api.cluster().ledger(find) {
        return Ok(found);
    }
    let pool = api.cluster().ledger(|ledger| pools::find(ledger, caller, text.trim()));
    pool?.ok_or_else(missing)
}

/// Like [`named`], for a change that was previewed. Refuses it if the license no longer has the version of `If-Match`.
/// A repeated call passes, and gets its stored result.
pub async fn named_as_seen(
    api: &Api,
    caller: &Caller,
    text: &str,
    (seen, content): (SeenVersion, &[u8]),
) -> Result<LicenseId, ApiError> {
    let id = named(api, caller, text).await?;
    let current = api.cluster().ledger(|ledger| Some(ledger.license(id)?.version));
    match seen.or(None).zip(current) {
        Some((seen, version)) if seen != version && caller.stored_outcome(api, content).is_none() => {
            let kind = Kind::License;
            Err(Rejection::VersionConflict { kind, version }.into())
        }
        _ => Ok(id),
    }
}

//! Pools: the licenses of a site. A pool's name is the name of its customer, so a department can have members and a
//! portal.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::State;
use ledger::Ledger;
use ledger::catalogue::{CreateCustomer, CreateLicense, Entitlements, LicenseStatus};
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::outcome::Outcome;
use ledger::sharing::{ChangeUnits, Counter, Counts, UnitChange};
use pasted::LicenseKey;
use serde::{Deserialize, Serialize};
use usher_api::Api;
use usher_api::auth::caller::Caller;
use usher_api::http::counts::by_name;
use usher_api::http::extract::Json;
use usher_api::http::id::{self, Id};
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Resource;
use usher_api::http::text::{Handle, Name, UnitName};
use usher_licenses::catalogue::plan_lookup::plan_of_request;
use usher_licenses::licenses::list::{LicenseWithKey, existing};
use usher_licenses::licenses::pools::{Naming, customer_named, plan_code, seats_left};
use usher_licenses::sharing::removed_users::deny_in_new_pool;
use usher_node::documents::id_of;
use usher_reports::state::ReportsApi;
use utoipa::ToSchema;

use super::file::impossible;
use crate::changes::{count, is_uncovered};

pub(super) const NO_GRANT: &str = "this cluster has no grant; see `usher grant --help`";

/// A share of a granted license.
#[derive(Serialize, ToSchema)]
pub(crate) struct Pool {
    /// The pool's id as a license of this cluster.
    id: id::LicenseId,
    name: String,
    /// The codes of product and plan, as in the grant.
    plan: String,
    /// The seats that the pool takes from the grant.
    seats: u32,
    in_use: u32,
    /// `true` if the pool is revoked; omitted otherwise. A revoked pool is listed while it has seats in use.
    #[serde(skip_serializing_if = "Option::is_none")]
    revoked: Option<bool>,
    /// `true` if the pool is suspended; omitted otherwise.
    #[serde(skip_serializing_if = "Option::is_none")]
    suspended: Option<bool>,
    /// The pool's share of the granted units. Omitted if there are no units.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(required = false)]
    units: BTreeMap<String, PoolUnit>,
}

/// A pool's share of a granted unit.
#[derive(Serialize, ToSchema)]
pub(crate) struct PoolUnit {
    amount: u32,
    in_use: u32,
}

/// A new pool.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPool {
    /// The pool's name, such as that of a department. Only pools of different plans can share a name.
    name: Name,
    /// A plan of the grant, such as `cad:pro`.
    plan: Handle,
    /// The pool's seats. Default: the granted seats that the other pools leave, without overage. The only pool has
    /// all seats, also after renewals.
    #[schema(maximum = 10_000_000)]
    seats: Option<u32>,
    /// The pool's amounts of the granted units. Default for each unit: what the other pools leave.
    #[serde(default, deserialize_with = "by_name")]
    #[schema(required = false, value_type = BTreeMap<UnitName, u32>)]
    units: Counts,
}

/// The pools by name, without the revoked ones that hold no seat.
pub(super) fn pools(ledger: &Ledger) -> Vec<Pool> {
    let allotments = ledger.site().into_iter().flat_map(|site| &site.allotments);
    by_pool_name(ledger, allotments.flat_map(|allotment| &allotment.pools))
}

/// The pools for which the grant has no license.
pub(super) fn uncovered_pools(ledger: &Ledger) -> Vec<Pool> {
    let licenses = ledger.site().into_iter().flat_map(|_| ledger.licenses(None));
    by_pool_name(ledger, licenses.filter(|it| is_uncovered(ledger, it)).map(|it| &it.id))
}

fn by_pool_name<'a>(ledger: &Ledger, ids: impl Iterator<Item = &'a LicenseId>) -> Vec<Pool> {
    let mut pools: Vec<_> = ids.filter_map(|id| pool(ledger, *id)).collect();
    pools.sort_by(|one, other| one.name.cmp(&other.name));
    pools
}

/// `None` for a revoked pool that holds no seat.
pub(super) fn pool(ledger: &Ledger, id: LicenseId) -> Option<Pool> {
    let license = ledger.license(id)?;
    let is_revoked = matches!(license.status, LicenseStatus::Revoked { .. });
    if is_revoked && ledger.seats_in_use(id) == 0 {
        return None;
    }
    let plan = ledger.plan(license.plan)?;
    let unit = |name: &Arc<str>| {
        let (amount, in_use) = (
            ledger.pooled_units(id, name),
            ledger.units_in_use(id, &Counter::named(name)),
        );
        (name.to_string(), PoolUnit { amount, in_use })
    };
    let names = ledger
        .unit_terms(plan.id)
        .into_iter()
        .flat_map(|terms| terms.units.keys());
    Some(Pool {
        id: Id(id),
        name: ledger.customer(license.customer)?.name.to_string(),
        plan: plan_code(ledger, plan.id),
        seats: ledger.pooled_seats(id),
        in_use: ledger.seats_in_use(id),
        revoked: is_revoked.then_some(true),
        suspended: matches!(license.status, LicenseStatus::Suspended { .. }).then_some(true),
        units: names.map(unit).collect(),
    })
}

/// The seats and units of which a pool has less than before: the name, the old amount as text, and the new amount.
pub(super) fn reductions<'a>(old: &'a Pool, new: &Pool) -> Vec<(&'a str, String, u32)> {
    let seats = (new.seats < old.seats).then(|| (Counter::SEATS, count(old.seats), new.seats));
    let units = old.units.iter().filter_map(|(name, unit)| {
        let has = new.units.get(name).map_or(0, |unit| unit.amount);
        (has < unit.amount).then(|| (&**name, unit.amount.to_string(), has))
    });
    seats.into_iter().chain(units).collect()
}

/// Returns a notice for each pool that has fewer seats or less of a unit than before, or that has a new unit which it
/// must share with other pools.
pub(super) fn changes(before: &[Pool], after: &[Pool]) -> Vec<String> {
    let mut notices = Vec::new();
    for pool in after {
        let Some(old) = before.iter().find(|old| old.id.0 == pool.id.0) else {
            continue;
        };
        notices.extend(reductions(old, pool).into_iter().map(|(what, had, has)| {
            format!(
                "The grant has reduced the {what} of the pool {} from {had} to {has}.",
                pool.name
            )
        }));
        let is_shared = after
            .iter()
            .any(|other| other.plan == pool.plan && other.id.0 != pool.id.0);
        let new = (pool.units.iter()).filter(|(name, _)| is_shared && !old.units.contains_key(*name));
        notices.extend(new.map(|(name, PoolUnit { amount, .. })| {
            format!("The pool {} has got {amount} of the new unit {name}.", pool.name)
        }));
    }
    notices
}

/// A notice for each unit of which a pool's rules reserve more than it has.
pub(super) fn overbooked(ledger: &Ledger, pools: &[Pool]) -> Vec<String> {
    let of_pool = |pool: &Pool| {
        let notice = |(counter, total, amount)| {
            let name = &pool.name;
            format!(
                "The rules of the pool {name} reserve {total} {counter}, but it has {amount}. Reduce the reservations."
            )
        };
        ledger.overbooked(pool.id.0).map(notice).collect::<Vec<_>>()
    };
    pools
        .iter()
        .filter(|pool| pool.revoked.is_none())
        .flat_map(of_pool)
        .collect()
}

/// Create a pool: a license with a share of the granted seats. Change it like any other license.
#[utoipa::path(
    post, path = "/grant/pools", tag = "sites", request_body = NewPool,
    responses((status = 201, description = "The license, with its key. The key is shown only once.", body = LicenseWithKey)),
    extensions(("x-errors" = json!(["ALREADY_EXISTS"]))),
)]
pub(super) async fn create_pool(
    State(api): State<ReportsApi>,
    caller: Caller,
    body: Json<NewPool>,
) -> Result<Resource<LicenseWithKey>, ApiError> {
    let NewPool {
        name,
        plan,
        seats,
        units,
    } = body.value;
    api.cluster().barrier().await?;
    let (plan, prefix) = api.cluster().ledger(|ledger| {
        ledger.site().ok_or_else(|| impossible(NO_GRANT))?;
        let plan = plan_of_request(ledger, &plan)?;
        let product = ledger.plan(plan).and_then(|plan| ledger.product(plan.product));
        let product = product.ok_or_else(|| ApiError::internal("a plan without a product"))?;
        Ok::<_, ApiError>((plan, product.key_prefix.clone()))
    })?;
    let id = LicenseId::from_bytes(caller.derive(&api, "id"));
    let key = LicenseKey::new(&prefix, caller.derive(&api, "license key"));
    let customer = customer_of(&api, &caller, &name);
    let naming = Naming {
        pool: id,
        name: name.to_string(),
        customer,
        plan,
    };
    let checked = api.cluster().ledger(|ledger| naming.check(ledger, &[]));
    checked.map_err(|why| ApiError::field("name", why))?;
    let command = Command::CreateLicense(CreateLicense {
        id,
        plan,
        customer,
        key: api.lookup().license_key(key.reveal()),
        key_hint: key.hint().into(),
        seats: seats.or_else(|| api.cluster().ledger(|ledger| seats_left(ledger, plan, id))),
        starts_at: None,
        expires_at: None,
        entitlements: Entitlements::new(),
    });
    // The grant is checked first, so that a refused pool does not leave an unused customer behind.
    api.cluster().ledger(|ledger| ledger.check_grant(&command))?;
    api.cluster().ledger(|ledger| check_units(ledger, plan, id, &units))?;
    ensure_customer(&api, &caller, customer, &name).await?;
    caller.change(&api, &body.bytes, command).await?;
    deny_in_new_pool(&api, &caller, id).await?;
    if !units.is_empty() {
        set_units(&api, &caller, id, units).await?;
    }
    Ok(existing(&api, id, &key)?.created(&format!("/licenses/{id}")))
}

/// The customer that all pools of this name share. A new one's id follows from the name, so that concurrent calls agree,
/// unless a renamed customer has that id.
fn customer_of(api: &Api, caller: &Caller, name: &str) -> CustomerId {
    let by_name = CustomerId::from_bytes(*id_of(&[api.signer().cluster().as_str(), name]).as_bytes());
    let unused = CustomerId::from_bytes(caller.derive(api, "customer"));
    api.cluster().ledger(|ledger| {
        customer_named(ledger, name).unwrap_or_else(|| ledger.customer(by_name).map_or(by_name, |_| unused))
    })
}

/// Rejects amounts that a new pool cannot get, before it is created.
fn check_units(ledger: &Ledger, plan: PlanId, pool: LicenseId, units: &Counts) -> Result<(), ApiError> {
    let mut allotments = ledger.site().into_iter().flat_map(|site| &site.allotments);
    let allotment = allotments.find(|allotment| allotment.plan == plan);
    for (name, amount) in units {
        let granted = ledger.unit_terms(plan).and_then(|terms| terms.units.get(name));
        let Some((allotment, granted)) = allotment.zip(granted) else {
            return Err(ApiError::field(
                "units",
                format!("the grant has no unit `{name}` for this plan; `usher grant status` lists them"),
            ));
        };
        // The pool itself is not counted, because it already exists if the call is repeated.
        let others = allotment.sum(|other| {
            if other == pool {
                0
            } else {
                ledger.pooled_units(other, name)
            }
        });
        let (granted, most) = (granted.amount, granted.amount.saturating_sub(others));
        if *amount > most {
            let problem = format!(
                "the grant allows {granted} {name} and other pools have {others}, so this pool can have at most {most}"
            );
            return Err(ApiError::field(format!("units.{name}"), problem));
        }
    }
    Ok(())
}

/// Sets a new pool's units to the requested amounts. A new pool starts with everything that the other pools leave.
async fn set_units(api: &Api, caller: &Caller, license: LicenseId, units: Counts) -> Result<(), ApiError> {
    let own = units.into_iter().map(|(name, amount)| (name, Some(amount)));
    let command = Command::ChangeUnits(Box::new(ChangeUnits {
        license,
        if_version: None,
        change: UnitChange::Own(own.collect()),
    }));
    let applied = api.propose(caller.one_of_many(api, command)).await?;
    if let Outcome::Rejected(rejection) = applied.outcome {
        return Err(rejection.into());
    }
    api.cluster().wait_for_command(applied.seq).await?;
    Ok(())
}

/// Creates a pool's customer, if it is missing.
async fn ensure_customer(api: &Api, caller: &Caller, id: CustomerId, name: &str) -> Result<(), ApiError> {
    if api.cluster().ledger(|ledger| ledger.customer(id).is_none()) {
        let create = CreateCustomer {
            id,
            name: name.into(),
            email: None,
            reference: None,
        };
        // A rejection is ignored: it means that a concurrent call has already created the customer.
        api.propose(caller.one_of_many(api, Command::CreateCustomer(create)))
            .await?;
    }
    Ok(())
}

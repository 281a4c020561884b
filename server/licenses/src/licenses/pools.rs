//! The licenses of a site, which are its pools: their names, and their shares of the granted seats.
//!
//! A pool has the name of its customer, in any case. A name belongs to one customer, which can have one pool of each
//! plan. `Engineering@cad:pro` chooses among those. Revoked pools give their names up.
//!
//! No decision about a seat depends on a name, so the ledger does not check them. Duplicates can come from concurrent
//! calls, from a grant that merges two plans, and from older releases. Only their ids can tell those apart.

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::{CustomerId, LicenseId, PlanId};
use ledger::site::Allotment;
use usher_api::auth::caller::Caller;
use usher_api::counting::UNLIMITED;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;

/// All pools, also the revoked ones. There are none unless this cluster is a site.
pub fn all(ledger: &Ledger) -> impl Iterator<Item = &License> {
    ledger.site().into_iter().flat_map(|_| ledger.licenses(None))
}

/// The pools that are not revoked.
pub fn standing(ledger: &Ledger) -> impl Iterator<Item = &License> {
    all(ledger).filter(|pool| !pool.is_revoked())
}

/// The name of a pool.
pub fn name<'a>(ledger: &'a Ledger, pool: &License) -> &'a str {
    ledger.customer(pool.customer).map_or("", |customer| &customer.name)
}

/// The codes of a plan and its product, such as `cad:pro`.
pub fn plan_code(ledger: &Ledger, plan: PlanId) -> String {
    let code = || {
        let plan = ledger.plan(plan)?;
        Some(format!("{}:{}", ledger.product(plan.product)?.code, plan.code))
    };
    code().unwrap_or_default()
}

fn name_with_plan(ledger: &Ledger, pool: &License) -> String {
    format!("{}@{}", name(ledger, pool), plan_code(ledger, pool.plan))
}

/// The shortest text that names a pool in a call; `None` unless this cluster is a site.
pub fn label(ledger: &Ledger, pool: &License) -> Option<String> {
    ledger.site()?;
    let mut own = ledger.licenses_of(pool.customer);
    Some(if own.any(|other| other.plan != pool.plan && !other.is_revoked()) {
        name_with_plan(ledger, pool)
    } else {
        name(ledger, pool).to_owned()
    })
}

fn is_same(one: &str, other: &str) -> bool {
    one.to_lowercase() == other.to_lowercase()
}

/// Finds a pool that the caller may see, by its name with or without its plan. A revoked pool is found only if no other
/// has its name.
pub(super) fn find(ledger: &Ledger, caller: &Caller, text: &str) -> Result<Option<LicenseId>, ApiError> {
    let is_meant = |pool: &&License| is_same(name(ledger, pool), text) || is_same(&name_with_plan(ledger, pool), text);
    let seen = all(ledger).filter(|pool| caller.sees_license(ledger, pool));
    let mut found: Vec<_> = seen.filter(is_meant).collect();
    if found.iter().any(|pool| !pool.is_revoked()) {
        found.retain(|pool| !pool.is_revoked());
    }
    if found.len() < 2 {
        return Ok(found.first().map(|pool| pool.id));
    }
    let choice = |pool: &&License| match found.iter().filter(|other| other.plan == pool.plan).count() {
        1 => name_with_plan(ledger, pool),
        _ => format!("{} (key …{})", pool.id, pool.key_hint),
    };
    let mut choices: Vec<_> = found.iter().map(choice).collect();
    choices.sort_unstable();
    let detail = format!(
        "Several pools have this name. Give one of these: {}.",
        choices.join(", ")
    );
    Err(ApiError::new(Code::InvalidRequest, detail))
}

/// The customer that a new pool of this name belongs to, if it exists.
pub fn customer_named(ledger: &Ledger, wanted: &str) -> Option<CustomerId> {
    let with_pool = standing(ledger).find(|pool| is_same(name(ledger, pool), wanted));
    let any = || ledger.customers(None).find(|it| is_same(&it.name, wanted));
    with_pool.map(|pool| pool.customer).or_else(|| Some(any()?.id))
}

/// What decides whether two pools can be told apart.
#[derive(Debug, Clone)]
pub struct Naming {
    pub pool: LicenseId,
    pub name: String,
    pub customer: CustomerId,
    pub plan: PlanId,
}

impl Naming {
    fn of(ledger: &Ledger, pool: &License) -> Self {
        Self {
            pool: pool.id,
            name: name(ledger, pool).to_owned(),
            customer: pool.customer,
            plan: pool.plan,
        }
    }

    /// Rejects a new pool whose name is taken, by a stored pool or by one that is `planned`.
    pub fn check(&self, ledger: &Ledger, planned: &[Self]) -> Result<(), String> {
        let stored = standing(ledger).map(|pool| Self::of(ledger, pool));
        let mut others = stored.chain(planned.iter().cloned());
        let clashes = |other: &Self| {
            let is_other_share = other.customer == self.customer && other.plan != self.plan;
            other.pool != self.pool && is_same(&other.name, &self.name) && !is_other_share
        };
        others.find(clashes).map_or(Ok(()), |other| Err(other.taken(ledger)))
    }

    fn taken(&self, ledger: &Ledger) -> String {
        let (name, plan) = (&self.name, plan_code(ledger, self.plan));
        format!("the pool {name} of {plan} exists already; choose another name, or change that pool")
    }
}

/// Rejects a customer's new name if it would give its pools the name of another customer's pool.
pub(crate) fn check_renaming(ledger: &Ledger, customer: CustomerId, new: &str) -> Result<(), String> {
    let is_renamed = standing(ledger).any(|pool| pool.customer == customer && !is_same(name(ledger, pool), new));
    match standing(ledger).find(|pool| is_renamed && is_same(name(ledger, pool), new)) {
        Some(other) => Err(Naming::of(ledger, other).taken(ledger)),
        None => Ok(()),
    }
}

/// The seats of a new pool for which none were given: the granted seats that the other pools leave, without overage.
/// `None` lets the pool follow the grant, if it is the only one with seats.
pub fn seats_left(ledger: &Ledger, plan: PlanId, pool: LicenseId) -> Option<u32> {
    let allotment = ledger.site()?.allotments.iter().find(|it| it.plan == plan)?;
    // The pool itself is not counted, because it already exists if the call is repeated.
    let others = allotment.sum(|other| if other == pool { 0 } else { ledger.pooled_seats(other) });
    let granted = ledger.plan(plan)?.terms.seats;
    (others > 0 && granted < UNLIMITED).then_some(granted.saturating_sub(others))
}

/// A notice if the pools of a granted license can use its overage.
pub fn overage_notice(ledger: &Ledger, allotment: &Allotment) -> Option<String> {
    let granted = ledger.plan(allotment.plan)?.terms.seats;
    let pooled = allotment.sum(|pool| ledger.pooled_seats(pool));
    (granted < UNLIMITED && pooled > granted).then(|| {
        format!(
            "The pools of {} have {pooled} seats together, and {granted} were bought. Use above that is overage, which \
             your vendor can invoice. To avoid it, reduce a pool.",
            plan_code(ledger, allotment.plan)
        )
    })
}

/// What an administrator must know about the seats of a pool.
pub(super) fn notices(ledger: &Ledger, pool: &License) -> Vec<String> {
    let allotment = ledger.site().and_then(|site| site.allotment_of(pool.id));
    let Some(allotment) = allotment.filter(|_| !pool.is_revoked()) else {
        return Vec::new();
    };
    let empty = (ledger.pooled_seats(pool.id) == 0).then(|| {
        "This pool has no seats, so its applications are refused. If the other pools have all granted seats, reduce one \
         of them. Then give this pool seats with `usher license update`."
            .to_owned()
    });
    empty.into_iter().chain(overage_notice(ledger, allotment)).collect()
}

/// Whether a pool has the end that the grant gives it.
pub(super) fn ends_with_grant(ledger: &Ledger, pool: &License) -> bool {
    let allotment = ledger.site().and_then(|site| site.allotment_of(pool.id));
    allotment.is_some_and(|allotment| pool.expires_at == Some(allotment.ends_at))
}

//! Keeps commands at a site within its grant.

use crate::administration;
use crate::catalogue::{CreateLicense, Entitlements, LicenseStatus, SeatLimit, Terms, UpdateLicense};
use crate::command::Command;
use crate::id::{HolderKey, LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::site::{Allotment, POOLS_MAX, Site};
use crate::time::At;

type Checked = Result<(), Rejection>;

const SET_BY_GRANT: &str =
    "the grant sets the products, plans and entitlements of a site; ask the vendor for a new grant";
const NOT_COVERED: &str = "the grant does not cover this plan; `usher grant status` shows what it covers";

impl Ledger {
    /// The installed grant, if this cluster is a site.
    pub fn site(&self) -> Option<&Site> {
        self.site.get(())
    }

    /// The seats that a pool takes from its allotment. Named seats count until they are unassigned.
    pub fn pooled_seats(&self, pool: LicenseId) -> u32 {
        let terms = self.catalogue.terms(pool);
        let standing = terms.filter(|terms| !matches!(terms.license.status, LicenseStatus::Revoked { .. }));
        standing.map_or(0, |terms| terms.seats().max(self.assigned(pool)))
    }

    /// Rejects a change of the catalogue that would exceed the grant.
    pub fn check_grant(&self, command: &Command) -> Checked {
        let Some(site) = self.site() else { return Ok(()) };
        let covering = |pool| site.allotment_of(pool).ok_or_else(|| not_allowed(NOT_COVERED));
        match command {
            Command::CreateProduct(_)
            | Command::CreatePlan(_)
            | Command::SetPlan(_)
            | Command::SetPlanUnits(_)
            | Command::SetLicense(_) => Err(not_allowed(SET_BY_GRANT)),
            Command::UpdatePlan(update) => {
                let granted = self.plan(update.id).map(|plan| &plan.terms);
                require(update.terms.is_none() || update.terms.as_ref() == granted, SET_BY_GRANT)
            }
            Command::CreateLicense(create) => self.check_new_pool(site, create),
            Command::UpdateLicense(update) => self.check_changed_pool(covering(update.id)?, update),
            Command::ExtendLicense { license, expires_at } => check_end(covering(*license)?, *expires_at),
            Command::RenewLicense {
                license, expires_at, ..
            } => check_end(covering(*license)?, Some(*expires_at)),
            Command::ChangeUnits(change) => self.check_pool_units(covering(change.license)?, change),
            Command::MoveLicense { .. } => Err(not_allowed(
                "a pool of a site cannot move to another customer; create a new pool instead",
            )),
            Command::ReinstateLicense { license } => covering(*license).map(drop),
            Command::SetExtraSeats { .. } => Err(not_allowed(
                "the grant of a site has no extra seats; change the seats of the pool instead",
            )),
            // Acquires and loans are checked with their seats, and a change inside `WriteDocuments` when it runs.
            Command::Tick
            | Command::Acquire(_)
            | Command::Heartbeat { .. }
            | Command::Release { .. }
            | Command::RevokeSession { .. }
            | Command::UpdateProduct(_)
            | Command::SuspendLicense { .. }
            | Command::RevokeLicense { .. }
            | Command::AcquireByUser(_)
            | Command::AcquireByAddress(_)
            | Command::AcquireWith(_)
            | Command::AssignSeat { .. }
            | Command::UnassignSeat { .. }
            | Command::EndExtraSeats { .. }
            | Command::ReplaceKey(_)
            | Command::EndPreviousKey { .. }
            | Command::WriteDocuments(_)
            | Command::InstallGrant(_)
            | Command::Borrow(_)
            | Command::EndLoan { .. }
            | Command::CheckPermit(_)
            | Command::EndActivation(_)
            | Command::ExtendTrial { .. }
            | Command::InstallGrantWith(_)
            | Command::SetRules { .. }
            | Command::KeepTicket { .. }
            | Command::LeaveQueue { .. }
            | Command::RestartTurns
            | Command::BorrowWith(_)
            | Command::InstallGrantWithUnits(_)
            | administration!() => Ok(()),
        }
    }

    fn check_new_pool(&self, site: &Site, create: &CreateLicense) -> Checked {
        let allotment = site.allotments.iter().find(|allotment| allotment.plan == create.plan);
        let allotment = allotment.ok_or_else(|| not_allowed(NOT_COVERED))?;
        require(create.entitlements.is_empty(), SET_BY_GRANT)?;
        let too_many = format!("a license of the grant can have at most {POOLS_MAX} pools; use an existing one");
        require(allotment.pools.len() < POOLS_MAX, &too_many)?;
        check_end(allotment, create.expires_at.or(Some(allotment.ends_at)))?;
        self.check_pool_seats(allotment, create.id, create.seats)
    }

    fn check_changed_pool(&self, allotment: &Allotment, update: &UpdateLicense) -> Checked {
        require(update.plan.is_none_or(|plan| plan == allotment.plan), SET_BY_GRANT)?;
        require(
            update.entitlements.as_ref().is_none_or(Entitlements::is_empty),
            SET_BY_GRANT,
        )?;
        update
            .seats
            .map_or(Ok(()), |seats| self.check_pool_seats(allotment, update.id, seats))
    }

    fn check_pool_seats(&self, allotment: &Allotment, pool: LicenseId, seats: Option<u32>) -> Checked {
        let plan = self.plan(allotment.plan);
        let seats = plan.map_or(0, |plan| SeatLimit::new(&plan.terms, seats, 0).seats());
        let others = allotment.sum(|other| if other == pool { 0 } else { self.pooled_seats(other) });
        let current = self.catalogue.terms(pool).map_or(0, |terms| terms.seats());
        let (limit, most) = (allotment.limit, allotment.limit.saturating_sub(others).max(current));
        let problem = format!(
            "the grant allows {limit} seats and other pools have {others}, so this pool can have at most {most}; reduce \
             another pool, or ask the vendor for more seats"
        );
        require(seats <= most, &problem)
    }

    /// At a site, makes a new license a pool and returns the end of its allotment.
    pub(crate) fn add_pool(&mut self, plan: PlanId, pool: LicenseId) -> Option<At> {
        let mut site = self.site()?.clone();
        let allotment = site.allotments.iter_mut().find(|allotment| allotment.plan == plan)?;
        allotment.pools.insert(pool);
        let ends_at = allotment.ends_at;
        self.site.put(site);
        Some(ends_at)
    }

    /// Rejects a new holder if all pools together have reached a limit. A pool that was reduced or revoked keeps its
    /// sessions, so the limits of the pools alone are not enough.
    pub(crate) fn check_allotment(&self, terms: Terms<'_>, holder: HolderKey) -> Checked {
        self.check_allotment_seats(terms)?;
        let allotment = self.site().and_then(|site| site.allotment_of(terms.license.id));
        let Some((allotment, ghosts_max)) = allotment.zip(terms.plan.terms.ghosts_max) else {
            return Ok(());
        };
        let (limit, retry_after) = (allotment.limit, terms.plan.terms.ttl);
        let in_use = allotment.sum(|pool| self.seats_in_use(pool));
        let own = self.ghosts.get(terms.license.id, holder).is_some();
        let ghosts = allotment.sum(|pool| self.ghosts.count(pool)) - u32::from(own);
        let limit = limit.saturating_add(ghosts_max);
        if in_use.saturating_add(ghosts) >= limit {
            return Err(Rejection::GhostLimitReached {
                limit,
                in_use,
                ghosts,
                retry_after,
            });
        }
        Ok(())
    }

    /// Like [`Self::check_allotment`], without the limit on ghosts.
    pub(crate) fn check_allotment_seats(&self, terms: Terms<'_>) -> Checked {
        let Some(allotment) = self.site().and_then(|site| site.allotment_of(terms.license.id)) else {
            return Ok(());
        };
        let in_use = allotment.sum(|pool| self.seats_in_use(pool));
        if in_use < allotment.limit {
            return Ok(());
        }
        Err(Rejection::SeatLimitReached {
            limit: allotment.limit,
            in_use,
            retry_after: terms.plan.terms.ttl,
        })
    }
}

fn check_end(allotment: &Allotment, end: Option<At>) -> Checked {
    let problem = "a pool cannot end after the grant; choose an earlier end, or renew the grant";
    require(end.is_some_and(|end| end <= allotment.ends_at), problem)
}

fn require(holds: bool, problem: &str) -> Checked {
    if holds { Ok(()) } else { Err(not_allowed(problem)) }
}

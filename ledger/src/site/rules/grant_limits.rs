//! Keeps commands at a site within its grant.

use crate::catalogue::{CreateLicense, Entitlements, LicenseStatus, SeatLimit, UpdateLicense};
use crate::command::{AtSite, Command};
use crate::id::{LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::meter::MeterChange;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::site::{Allotment, GrantPart, POOLS_MAX, Site};
use crate::time::At;
use crate::version::Feature;

type Checked = Result<(), Rejection>;

const NOT_COVERED: &str = "the grant does not cover this plan; `usher grant status` shows what it covers";

impl Ledger {
    /// The installed grant, if this cluster is a site.
    pub fn site(&self) -> Option<&Site> {
        self.site.get(())
    }

    /// The installed part of the grant.
    pub fn grant_part(&self) -> GrantPart {
        self.granted.part.get(()).copied().unwrap_or_default()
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
        let narrowest = self.narrowest_shape(command);
        let command = narrowest.as_ref().unwrap_or(command);
        match command.at_site() {
            AtSite::Allowed => Ok(()),
            AtSite::WithinGrant => self.check_within_grant(site, command),
            AtSite::Refused(problem) => Err(not_allowed(problem)),
        }
    }

    fn check_within_grant(&self, site: &Site, command: &Command) -> Checked {
        let covering = |pool| site.allotment_of(pool).ok_or_else(|| not_allowed(NOT_COVERED));
        match command {
            Command::UpdatePlan(update) => {
                let granted = self.plan(update.id).map(|plan| &plan.terms);
                require(
                    update.terms.is_none() || update.terms.as_ref() == granted,
                    AtSite::SET_BY_GRANT,
                )
            }
            Command::CreateLicense(create) => self.check_new_pool(site, create),
            Command::UpdateLicense(update) => self.check_changed_pool(covering(update.id)?, update),
            Command::ExtendLicense { license, expires_at } => check_end(covering(*license)?, *expires_at),
            Command::RenewLicense {
                license, expires_at, ..
            } => check_end(covering(*license)?, Some(*expires_at)),
            Command::ChangeUnits(change) => self.check_pool_units(covering(change.license)?, change),
            Command::SetExtraSeats { extra, .. } => {
                let problem = "the grant of a site has no extra seats; change the seats of the pool instead";
                require(self.supports(Feature::WholeGrants), problem)?;
                let own = self.license(extra.license).and_then(|pool| pool.seats);
                self.check_pool_seats(covering(extra.license)?, extra.license, own, extra.seats)
            }
            Command::ReinstateLicense { license } => covering(*license).map(drop),
            Command::ChangeMeter(_) if !self.supports(Feature::WholeSites) => Err(not_allowed(
                "the meters of a site are unlimited, and only its grant changes them",
            )),
            Command::ChangeMeter(it) => require(
                matches!(it.change, MeterChange::ReleaseHold(_)),
                "the grant sets the allowances and top-ups of a site; ask the vendor for a top-up and a new grant",
            ),
            _ => Err(not_allowed(AtSite::SET_BY_GRANT)),
        }
    }

    fn check_new_pool(&self, site: &Site, create: &CreateLicense) -> Checked {
        let allotment = site.allotments.iter().find(|allotment| allotment.plan == create.plan);
        let allotment = allotment.ok_or_else(|| not_allowed(NOT_COVERED))?;
        require(create.entitlements.is_empty(), AtSite::SET_BY_GRANT)?;
        let too_many = format!("a license of the grant can have at most {POOLS_MAX} pools; use an existing one");
        require(allotment.pools.len() < POOLS_MAX, &too_many)?;
        check_end(allotment, create.expires_at.or(Some(allotment.ends_at)))?;
        self.check_pool_seats(allotment, create.id, create.seats, 0)
    }

    fn check_changed_pool(&self, allotment: &Allotment, update: &UpdateLicense) -> Checked {
        require(
            update.plan.is_none_or(|plan| plan == allotment.plan),
            AtSite::SET_BY_GRANT,
        )?;
        require(
            update.entitlements.as_ref().is_none_or(Entitlements::is_empty),
            AtSite::SET_BY_GRANT,
        )?;
        let extra = self.extra_seats(update.id).map_or(0, |extra| extra.seats);
        update.seats.map_or(Ok(()), |seats| {
            self.check_pool_seats(allotment, update.id, seats, extra)
        })
    }

    fn check_pool_seats(&self, allotment: &Allotment, pool: LicenseId, seats: Option<u32>, extra: u32) -> Checked {
        let plan = self.plan(allotment.plan);
        let seats = plan.map_or(0, |plan| SeatLimit::new(&plan.terms, seats, extra).seats());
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
}

fn check_end(allotment: &Allotment, end: Option<At>) -> Checked {
    let problem = "a pool cannot end after the grant; choose an earlier end, or renew the grant";
    require(end.is_some_and(|end| end <= allotment.ends_at), problem)
}

fn require(holds: bool, problem: &str) -> Checked {
    if holds { Ok(()) } else { Err(not_allowed(problem)) }
}

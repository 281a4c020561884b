//! How many more holders a license admits. Acquires, loans, tickets and activations all use this calculation.

use crate::catalogue::{OfflineMode, ResolvedLicense};
use crate::id::{HolderKey, LicenseId};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::time::Span;
use crate::version::Feature;

/// The seats that are available to a new holder, on one license or on all pools of an allotment.
///
/// Offline apps take no seat, but a plan can limit how many there are beyond the seats. With 10 seats and `ghosts_max`
/// 2, seats in use and offline apps together stay within 12. If 7 seats are in use and there are 4 offline apps, 1 more
/// holder is admitted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeatBudget {
    /// The seats, with overage.
    pub(crate) limit: u32,
    pub(crate) in_use: u32,
    /// The number of offline apps, not counting the new holder's own, and the plan's maximum. `None` if offline apps
    /// are not limited.
    offline_apps: Option<(u32, u32)>,
}

/// The limit that a new holder would exceed. `beyond` is by how much the current use is already above that limit.
#[derive(Debug, Clone, Copy)]
enum Full {
    Seats { beyond: u32 },
    OfflineApps { beyond: u32 },
}

impl SeatBudget {
    /// How many new holders the budget admits.
    pub(crate) fn free(self) -> u32 {
        let offline_apps_beyond_max = self
            .offline_apps
            .map_or(0, |(offline_apps, max)| offline_apps.saturating_sub(max));
        self.limit
            .saturating_sub(self.in_use)
            .saturating_sub(offline_apps_beyond_max)
    }

    /// Rejects a new holder if none is admitted.
    fn check(self, retry_after: impl FnOnce(Full) -> Span) -> Result<(), Rejection> {
        let Self {
            limit,
            in_use,
            offline_apps,
        } = self;
        match offline_apps {
            _ if self.free() > 0 => Ok(()),
            Some((offline_apps, max)) if in_use < limit => {
                let limit = limit.saturating_add(max);
                let beyond = in_use.saturating_add(offline_apps) - limit;
                Err(Rejection::GhostLimitReached {
                    limit,
                    in_use,
                    offline_apps,
                    retry_after: retry_after(Full::OfflineApps { beyond }),
                })
            }
            _ => Err(self.no_seat(retry_after(Full::Seats { beyond: in_use - limit }))),
        }
    }

    pub(crate) const fn no_seat(self, retry_after: Span) -> Rejection {
        Rejection::SeatLimitReached {
            limit: self.limit,
            in_use: self.in_use,
            retry_after,
        }
    }
}

impl Ledger {
    /// Rejects a new holder if its license has no free seat, or at a site if its allotment has none. `own_offline_app`
    /// is the holder whose offline app the grant would replace; that offline app is not counted.
    pub(crate) fn check_free_seat(
        &self,
        terms: ResolvedLicense<'_>,
        own_offline_app: Option<HolderKey>,
    ) -> Result<(), Rejection> {
        // If it is unknown when a seat will be free, `retry_after` is the ttl, so that clients do not retry constantly.
        let (license, ttl) = (terms.license.id, terms.plan.terms.ttl);
        self.seat_budget(terms, own_offline_app).check(|full| match full {
            Full::Seats { .. } if terms.activation.is_some() || terms.limit() == 0 => ttl,
            Full::Seats { beyond } => self.seat_frees_in(license, beyond),
            Full::OfflineApps { beyond } => self.offline_app_ends_in(license, own_offline_app, beyond),
        })?;
        self.allotment_budget(terms, own_offline_app)
            .map_or(Ok(()), |budget| budget.check(|_| ttl))
    }

    /// How many new holders [`Self::check_free_seat`] admits.
    pub(crate) fn free_seats(&self, terms: ResolvedLicense<'_>, own_offline_app: Option<HolderKey>) -> u32 {
        let at_site = self.allotment_budget(terms, own_offline_app).map(SeatBudget::free);
        self.seat_budget(terms, own_offline_app)
            .free()
            .min(at_site.unwrap_or(u32::MAX))
    }

    /// How many new holders a license admits by its seats, its limit of offline apps and a site's grant.
    pub fn admitted_holders(&self, license: LicenseId) -> u32 {
        let terms = self.catalogue.terms(license);
        terms.map_or(0, |terms| self.free_seats(terms, None))
    }

    /// The budget of the license itself.
    pub(crate) fn seat_budget(&self, terms: ResolvedLicense<'_>, own_offline_app: Option<HolderKey>) -> SeatBudget {
        let license = terms.license.id;
        SeatBudget {
            limit: terms.limit(),
            in_use: match terms.activation {
                Some(_) => self.activations.count(license),
                None => self.sessions.seats(license),
            },
            offline_apps: self.limited_offline_apps(terms, own_offline_app, || self.offline_apps.count(license)),
        }
    }

    /// The budget of all pools of an allotment together. Checking each pool's limit is not enough, because a pool that
    /// was reduced or revoked keeps its sessions.
    fn allotment_budget(&self, terms: ResolvedLicense<'_>, own_offline_app: Option<HolderKey>) -> Option<SeatBudget> {
        let allotment = self.site()?.allotment_of(terms.license.id)?;
        Some(SeatBudget {
            limit: allotment.limit,
            in_use: allotment.sum(|pool| self.seats_in_use(pool)),
            offline_apps: self.limited_offline_apps(terms, own_offline_app, || {
                allotment.sum(|pool| self.offline_apps.count(pool))
            }),
        })
    }

    /// How many offline apps a license may have beyond its seats. `None` means no limit, which is always the case for
    /// activations.
    ///
    /// In the offline mode `Reserved`, offline apps arise only when a customer ends sessions. The default there is one
    /// for each seat, so that the customer can free the seats after a crash.
    pub(crate) fn ghosts_max(&self, terms: ResolvedLicense<'_>) -> Option<u32> {
        let plan = &terms.plan.terms;
        let is_reserved = plan.offline == OfflineMode::Reserved && self.supports(Feature::CountedRevocations);
        let max = plan.ghosts_max.or_else(|| is_reserved.then(|| terms.limit()));
        max.filter(|_| terms.activation.is_none())
    }

    /// The number of offline apps of other holders, and the plan's maximum.
    fn limited_offline_apps(
        &self,
        terms: ResolvedLicense<'_>,
        own: Option<HolderKey>,
        all: impl Fn() -> u32,
    ) -> Option<(u32, u32)> {
        let max = self.ghosts_max(terms)?;
        let has_own = own.is_some_and(|holder| self.offline_apps.get(terms.license.id, holder).is_some());
        Some((all() - u32::from(has_own), max))
    }
}

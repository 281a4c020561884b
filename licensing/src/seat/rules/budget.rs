//! How many more holders a license admits. Acquires, loans, tickets and activations all ask here.

use crate::catalogue::{OfflineMode, Terms};
use crate::id::HolderKey;
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::time::Span;
use crate::version::Feature;

/// The seats of a license, or of all pools of an allotment, as a new holder finds them.
///
/// Ghosts take no seat, but a plan can limit how many there are beyond the seats. With 10 seats and `ghosts_max` 2, seats in
/// use and ghosts together stay within 12. If 7 seats are in use and there are 4 ghosts, 1 more holder is admitted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SeatBudget {
    /// The seats, with overage.
    pub(crate) limit: u32,
    pub(crate) in_use: u32,
    /// The ghosts without the new holder's own, and the plan's maximum; `None` if they are not limited.
    ghosts: Option<(u32, u32)>,
}

/// The limit that a new holder would exceed, and by how many it is exceeded already.
#[derive(Debug, Clone, Copy)]
enum Full {
    Seats { beyond: u32 },
    Ghosts { beyond: u32 },
}

impl SeatBudget {
    /// How many new holders it admits.
    pub(crate) fn free(self) -> u32 {
        let ghosts_beyond_max = self.ghosts.map_or(0, |(ghosts, max)| ghosts.saturating_sub(max));
        self.limit.saturating_sub(self.in_use).saturating_sub(ghosts_beyond_max)
    }

    /// Rejects a new holder if none is admitted.
    fn check(self, retry_after: impl FnOnce(Full) -> Span) -> Result<(), Rejection> {
        let Self { limit, in_use, ghosts } = self;
        match ghosts {
            _ if self.free() > 0 => Ok(()),
            Some((ghosts, max)) if in_use < limit => {
                let limit = limit.saturating_add(max);
                let beyond = in_use.saturating_add(ghosts) - limit;
                Err(Rejection::GhostLimitReached {
                    limit,
                    in_use,
                    ghosts,
                    retry_after: retry_after(Full::Ghosts { beyond }),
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
    /// Rejects a new holder if its license, or at a site its allotment, admits none. `own_ghost` is the holder whose ghost
    /// would end with the grant.
    pub(crate) fn check_free_seat(&self, terms: Terms<'_>, own_ghost: Option<HolderKey>) -> Result<(), Rejection> {
        // Where no end can be foreseen, the ttl keeps clients from retrying constantly.
        let (license, ttl) = (terms.license.id, terms.plan.terms.ttl);
        self.seat_budget(terms, own_ghost).check(|full| match full {
            Full::Seats { .. } if terms.activation.is_some() || terms.limit() == 0 => ttl,
            Full::Seats { beyond } => self.seat_frees_in(license, beyond),
            Full::Ghosts { beyond } => self.ghost_ends_in(license, own_ghost, beyond),
        })?;
        self.allotment_budget(terms, own_ghost)
            .map_or(Ok(()), |budget| budget.check(|_| ttl))
    }

    /// How many new holders [`Self::check_free_seat`] admits.
    pub(crate) fn free_seats(&self, terms: Terms<'_>, own_ghost: Option<HolderKey>) -> u32 {
        let at_site = self.allotment_budget(terms, own_ghost).map(SeatBudget::free);
        self.seat_budget(terms, own_ghost)
            .free()
            .min(at_site.unwrap_or(u32::MAX))
    }

    /// The budget of the license itself.
    pub(crate) fn seat_budget(&self, terms: Terms<'_>, own_ghost: Option<HolderKey>) -> SeatBudget {
        let license = terms.license.id;
        SeatBudget {
            limit: terms.limit(),
            in_use: match terms.activation {
                Some(_) => self.activations.count(license),
                None => self.sessions.seats(license),
            },
            ghosts: self.limited_ghosts(terms, own_ghost, || self.ghosts.count(license)),
        }
    }

    /// The budget of all pools together. A pool that was reduced or revoked keeps its sessions, so the limits of the
    /// pools alone are not enough.
    fn allotment_budget(&self, terms: Terms<'_>, own_ghost: Option<HolderKey>) -> Option<SeatBudget> {
        let allotment = self.site()?.allotment_of(terms.license.id)?;
        Some(SeatBudget {
            limit: allotment.limit,
            in_use: allotment.sum(|pool| self.seats_in_use(pool)),
            ghosts: self.limited_ghosts(terms, own_ghost, || allotment.sum(|pool| self.ghosts.count(pool))),
        })
    }

    /// How many ghosts a license may have beyond its seats. Those of activations are not limited.
    ///
    /// Reserved seats have ghosts only if a customer frees them. One for each seat lets it recover from a crash.
    pub(crate) fn ghosts_max(&self, terms: Terms<'_>) -> Option<u32> {
        let plan = &terms.plan.terms;
        let is_reserved = plan.offline == OfflineMode::Reserved && self.supports(Feature::CountedRevocations);
        let max = plan.ghosts_max.or_else(|| is_reserved.then(|| terms.limit()));
        max.filter(|_| terms.activation.is_none())
    }

    /// The ghosts of others, and their maximum.
    fn limited_ghosts(&self, terms: Terms<'_>, own: Option<HolderKey>, all: impl Fn() -> u32) -> Option<(u32, u32)> {
        let max = self.ghosts_max(terms)?;
        let has_own = own.is_some_and(|holder| self.ghosts.get(terms.license.id, holder).is_some());
        Some((all() - u32::from(has_own), max))
    }
}

//! Reduces the seats and sessions of pools when their allotment has become smaller.

use std::collections::{BTreeMap, BTreeSet};

use super::install::is_revoked;
use crate::actor::Actor;
use crate::catalogue::UpdateLicense;
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::seat::EndCause;
use crate::site::{Allotment, NOT_GRANTED};
use crate::version::Feature;

/// The seats beyond the granted ones that the pools of an allotment have, and that they have or use.
pub(super) struct Overage {
    pools: BTreeSet<LicenseId>,
    assigned: u32,
    running: u32,
}

/// The seats to which the pools of an allotment, and their sessions, are reduced.
pub(super) struct Room {
    pub(super) for_pools: u32,
    pub(super) for_sessions: u32,
}

impl Ledger {
    pub(super) fn overage_of(&self, allotments: &[Allotment]) -> Vec<Overage> {
        let of = |allotment: &Allotment| {
            let seats = self.granted_seats(allotment);
            let (pooled, in_use) = (
                allotment.sum(|pool| self.pooled_seats(pool)),
                allotment.sum(|pool| self.seats_in_use(pool)),
            );
            Overage {
                pools: allotment.pools.clone(),
                assigned: pooled.saturating_sub(seats),
                running: pooled.max(in_use).saturating_sub(seats),
            }
        };
        allotments.iter().filter(|it| it.limit < u32::MAX).map(of).collect()
    }

    /// Overage is billed, so the pools keep only as much of it as they had `before`. With 10 seats and an overage of 2,
    /// pools of 6 and 4 have none, and a renewal with 8 seats leaves them 8.
    pub(super) fn room_in(&self, allotment: &Allotment, before: &[Overage]) -> Room {
        let with = |overage: fn(&Overage) -> u32| {
            if allotment.limit == u32::MAX || !self.supports(Feature::WholeSites) {
                return allotment.limit;
            }
            let own = before.iter().filter(|it| !it.pools.is_disjoint(&allotment.pools));
            let seats = own
                .map(overage)
                .fold(self.granted_seats(allotment), u32::saturating_add);
            seats.min(allotment.limit)
        };
        Room {
            for_pools: with(|it| it.assigned),
            for_sessions: with(|it| it.running),
        }
    }

    fn granted_seats(&self, allotment: &Allotment) -> u32 {
        self.plan(allotment.plan).map_or(0, |plan| plan.terms.seats)
    }

    /// Reduces pools that have more than `limit` seats: first their extra seats, then all in proportion.
    pub(super) fn shrink_pools(&mut self, pools: &BTreeSet<LicenseId>, limit: u32) {
        let reductions = |ledger: &Self| {
            let seats_of = |pool: &LicenseId| (*pool, ledger.catalogue.known_terms(*pool).seats());
            let stands = |pool: &&LicenseId| !ledger.license(**pool).is_some_and(is_revoked);
            Allotment::reduced_shares(pools.iter().filter(stands).map(seats_of).collect(), limit)
        };
        let extras = pools.iter().filter_map(|pool| self.extra_seats(*pool));
        for (_, license) in extras.map(|it| (it.until, it.license)).collect::<BTreeSet<_>>() {
            if !reductions(self).is_empty() {
                self.run_for_grant(&Command::EndExtraSeats { license });
            }
        }
        for (pool, share) in reductions(self) {
            self.run_for_grant(&Command::UpdateLicense(UpdateLicense {
                seats: Some(Some(share)),
                ..UpdateLicense::unchanged(pool, None)
            }));
        }
    }

    /// Ends the sessions of all holders except `limit`. Otherwise heartbeats would keep the excess seats forever.
    ///
    /// Loans are kept first, because their machines cannot be stopped, and so are the activations that keep their
    /// seats. Then come the holders within their pool's seats, the oldest first. The other sessions of a revoked pool
    /// come last, because their next heartbeat ends them anyway.
    pub(super) fn end_seats_beyond(&mut self, limit: u32, pools: &BTreeSet<LicenseId>) {
        let within_seats = |pool: &LicenseId| {
            let terms = self.catalogue.known_terms(*pool);
            let seats = if is_revoked(terms.license) { 0 } else { terms.limit() };
            self.activations.of(*pool, None).take(seats as usize)
        };
        let activated: BTreeSet<_> = pools.iter().flat_map(within_seats).map(|row| row.no.holder()).collect();
        let sessions = pools.iter().flat_map(|pool| self.sessions_of(*pool, None));
        let mut sessions: Vec<_> = sessions
            .map(|session| {
                let can_stop = self.loan(session.no).is_none() && !activated.contains(&session.holder);
                let is_ending =
                    self.supports(Feature::SeatsInTurn) && self.license(session.license).is_some_and(is_revoked);
                let seat = (session.license, session.holder);
                ((can_stop, can_stop && is_ending, false), session.no, seat)
            })
            .collect();
        sessions.sort_unstable();
        let mut in_share = BTreeMap::<_, BTreeSet<_>>::new();
        for ((.., is_beyond_share), _, (pool, holder)) in &mut sessions {
            let holders = in_share.entry(*pool).or_default();
            if holders.len() < self.pooled_seats(*pool) as usize {
                holders.insert(*holder);
            }
            *is_beyond_share = self.supports(Feature::WholeSites) && !holders.contains(holder);
        }
        sessions.sort_unstable();
        let mut staying = BTreeSet::new();
        for (_, no, seat) in sessions {
            if staying.len() < limit as usize {
                staying.insert(seat);
            } else if !staying.contains(&seat) {
                let reason = NOT_GRANTED.into();
                self.end_session(Actor::System, no, EndCause::Revoked { reason });
            }
        }
    }
}

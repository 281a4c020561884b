//! The seats and units of a grant that end before the grant does: extra seats, additions, and purchases with an earlier
//! end.
//!
//! They are part of the site's plan until their date. Then the pools are reduced as if a smaller grant were installed.
//! As on the vendor's cluster, running sessions are ended only when a purchase ends.

use crate::catalogue::PlanTerms;
use crate::id::PlanId;
use crate::ledger::Ledger;
use crate::sharing::COUNT_MAX;
use crate::site::GrantedLicense;
use crate::time::At;
use crate::validate::SEATS_MAX;
use crate::version::Feature;

impl GrantedLicense {
    /// Adds the license's current additions to its seats and units. An addition that would exceed the maximum amount is
    /// reduced, so that its end later subtracts exactly what it added.
    #[must_use]
    pub fn with_additions(mut self, now: At) -> Self {
        let add = |total: &mut u32, count: &mut u32, most: u32| {
            *count = most.saturating_sub(*total).min(*count);
            *total += *count;
        };
        let (seats, settings) = (&mut self.terms.terms.seats, &mut self.settings);
        settings.additions.retain(|it| it.until > now && !it.has_ended);
        settings.additions.sort_by_key(|it| it.until);
        for addition in settings.additions.iter_mut().rev() {
            // Stay below `SEATS_MAX`, because that value means unlimited.
            add(seats, &mut addition.seats, SEATS_MAX - 1);
            addition.units.retain(|name, count| {
                let unit = settings.units.as_mut().and_then(|terms| terms.units.get_mut(name));
                unit.map(|unit| add(&mut unit.amount, count, COUNT_MAX)).is_some()
            });
        }
        self
    }
}

impl Ledger {
    /// A granted plan with an addition whose date has come.
    pub(crate) fn due_granted_addition(&self) -> Option<PlanId> {
        let mut plans = self.site()?.allotments.iter().map(|allotment| allotment.plan);
        plans.find(|plan| {
            let next = self.plan_settings(*plan).additions.iter().find(|it| !it.has_ended);
            next.is_some_and(|it| it.until <= self.meta.at)
        })
    }

    /// Removes the earliest addition from a granted plan, and reduces the plan's pools to fit.
    pub(crate) fn end_granted_addition(&mut self, plan: PlanId) {
        let (mut settings, row) = (self.plan_settings(plan).clone(), self.plan(plan).cloned());
        let next = settings.additions.iter_mut().find(|it| !it.has_ended);
        let Some((ended, row)) = next.zip(row) else { return };
        // Remove the site's row temporarily, so that the grant does not reject the changes below.
        let Some(mut site) = self.site.remove(()) else { return };
        let former_overage = self.overage_of(&site.allotments);
        ended.has_ended = true;
        for (name, unit) in settings.units.iter_mut().flat_map(|terms| &mut terms.units) {
            unit.amount -= ended.units.get(name).copied().unwrap_or(0);
        }
        let (seats, is_purchase, terms) = (ended.seats, ended.is_purchase, row.terms.clone());
        self.put_plan_settings(plan, settings);
        self.set_granted_terms(
            row,
            PlanTerms {
                seats: terms.seats - seats,
                ..terms
            },
        );
        for allotment in site.allotments.iter_mut().filter(|it| it.plan == plan) {
            allotment.limit -= seats;
            let room = self.room_in(allotment, &former_overage);
            self.shrink_pools(&allotment.pools, room.for_pools);
            self.shrink_pool_units(allotment);
            if is_purchase {
                self.end_units_beyond(allotment);
                self.end_seats_beyond(room.for_sessions, &allotment.pools);
            }
        }
        self.site.put(site);
        self.touch_queues(Some(plan));
    }

    /// Call this after the clock was set back. It restores the additions whose end is in the future again.
    pub(crate) fn return_granted_additions(&mut self) {
        let Some(mut site) = self
            .site()
            .filter(|_| self.supports(Feature::ClockCorrections))
            .cloned()
        else {
            return;
        };
        // Remove the site's row temporarily, so that the grant does not reject the changes below.
        self.site.remove(());
        for allotment in &mut site.allotments {
            let (mut settings, mut seats) = (self.plan_settings(allotment.plan).clone(), 0);
            let additions = settings.additions.iter_mut();
            for early in additions.filter(|it| it.has_ended && it.until > self.meta.at) {
                early.has_ended = false;
                seats += early.seats;
                for (name, unit) in settings.units.iter_mut().flat_map(|terms| &mut terms.units) {
                    unit.amount += early.units.get(name).copied().unwrap_or(0);
                }
            }
            let is_changed = settings != *self.plan_settings(allotment.plan);
            let Some(row) = self.plan(allotment.plan).filter(|_| is_changed).cloned() else {
                continue;
            };
            let mut terms = row.terms.clone();
            terms.seats += seats;
            allotment.limit += seats;
            self.put_plan_settings(allotment.plan, settings);
            self.set_granted_terms(row, terms);
            // Pools without their own amount have grown with the plan, so together they may exceed the grant.
            self.shrink_pools(&allotment.pools, allotment.limit);
            self.shrink_pool_units(allotment);
        }
        self.site.put(site);
    }
}

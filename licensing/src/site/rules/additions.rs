//! The seats and units of a grant that end before it: extra seats, additions, and purchases with an earlier end.
//!
//! They are a part of the site's plan until their date. Then the pools are fitted as for a smaller grant. As at the
//! vendor, sessions end only with a purchase.

use crate::catalogue::PlanTerms;
use crate::id::PlanId;
use crate::ledger::Ledger;
use crate::sharing::COUNT_MAX;
use crate::site::GrantedLicense;
use crate::time::At;
use crate::validate::SEATS_MAX;
use crate::version::Feature;

impl GrantedLicense {
    /// The license with its current additions counted in its seats and units. Each is reduced to what the largest
    /// amount leaves, so that its end takes away exactly what it has added.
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
            // The maximum itself means unlimited.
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

    /// Takes the earliest addition from a granted plan and from its pools.
    pub(crate) fn end_granted_addition(&mut self, plan: PlanId) {
        let (mut settings, row) = (self.plan_settings(plan).clone(), self.plan(plan).cloned());
        let next = settings.additions.iter_mut().find(|it| !it.has_ended);
        let Some((ended, row)) = next.zip(row) else { return };
        // Without the row, the grant does not restrict the changes.
        let Some(mut site) = self.site.remove(()) else { return };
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
            self.shrink_pools(allotment);
            self.shrink_pool_units(allotment);
            if is_purchase {
                self.end_units_beyond(allotment);
                self.end_seats_beyond(allotment.limit, &allotment.pools);
            }
        }
        self.site.put(site);
        self.touch_queues(Some(plan));
    }

    /// After the clock was set back: returns the additions whose date has not come to their plans.
    pub(crate) fn return_granted_additions(&mut self) {
        let Some(mut site) = self
            .site()
            .filter(|_| self.supports(Feature::ClockCorrections))
            .cloned()
        else {
            return;
        };
        // Without the row, the grant does not restrict the changes.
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
            // Pools without their own amount grow with the plan.
            self.shrink_pools(allotment);
            self.shrink_pool_units(allotment);
        }
        self.site.put(site);
    }
}

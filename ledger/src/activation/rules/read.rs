//! Reading activations.

use std::ops::Bound;

use crate::activation::{Activation, ActivationTerms, Hardware, Mover, Moves, Surplus, Turnover};
use crate::actor::Actor;
use crate::catalogue::{License, ResolvedLicense};
use crate::id::{ActivationNo, LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::time::Span;

impl Ledger {
    /// The plan's activation settings; `None` if its seats are floating.
    pub fn activation_terms(&self, plan: PlanId) -> Option<&ActivationTerms> {
        self.plan_settings(plan).activation.as_ref()
    }

    /// Like [`Self::activation_terms`], for the plan of a license.
    pub fn activation_terms_of(&self, license: LicenseId) -> Option<&ActivationTerms> {
        self.activation_terms(self.license(license)?.plan)
    }

    /// Whether a license is a trial without an account.
    pub fn is_trial(&self, license: LicenseId) -> bool {
        self.activation_terms_of(license)
            .is_some_and(|terms| terms.trial.is_some())
    }

    pub fn activation(&self, license: LicenseId, no: ActivationNo) -> Option<&Activation> {
        self.activations.get(license, no)
    }

    /// The activation of a machine: the one that its permit names, or else any with its hardware.
    pub fn activation_for(&self, license: LicenseId, named: ActivationNo, hardware: Hardware) -> Option<&Activation> {
        let named = self.activation(license, named);
        let same = named.filter(|row| row.hardware.is_same(&hardware));
        let same = same.or_else(|| {
            self.activations
                .with_hardware(license, hardware)
                .min_by_key(|row| row.no)
        });
        // A restore may have lost the hardware measurement, so the named activation also matches if it has none.
        same.or(named.filter(|row| row.hardware.is_empty()))
    }

    /// The activations of a license after `after`, the oldest first.
    pub fn activations_of(
        &self,
        license: LicenseId,
        after: Option<ActivationNo>,
    ) -> impl DoubleEndedIterator<Item = &Activation> {
        self.activations.of(license, after)
    }

    /// The activations of all licenses after `after`, by license.
    pub fn activations(&self, after: Option<(LicenseId, ActivationNo)>) -> impl Iterator<Item = &Activation> {
        let first = after.map_or(Bound::Unbounded, Bound::Excluded);
        self.activations.rows.range((first, Bound::Unbounded))
    }

    /// The number of a license's computers whose trial has not ended.
    pub fn running_trials(&self, license: LicenseId) -> u32 {
        u32::try_from(self.activations.running_trials(license, self.meta.at)).unwrap_or(u32::MAX)
    }

    /// The number of activations of all licenses, including trials.
    pub fn activation_count(&self) -> usize {
        self.activations.rows.len()
    }

    /// Whether a trial license has reached its limit of remembered machines.
    pub fn is_full_trial(&self, license: &License) -> bool {
        let terms = self.catalogue.terms_of(license);
        terms.is_some_and(|terms| terms.trial().is_some() && self.activations.count(license.id) >= terms.limit())
    }

    /// The activations that exceed the license's seats.
    pub fn surplus(&self, license: LicenseId) -> Surplus {
        let Some(terms) = self.catalogue.terms(license).filter(|terms| terms.trial().is_none()) else {
            return Surplus::None;
        };
        let Some(first) = self.first_beyond(license, terms.limit()) else {
            return Surplus::None;
        };
        if self.fallen_back(license).is_none() {
            return Surplus::From(first);
        }
        let mut uses: Vec<_> = (self.activations.of(license, None).map(|row| (row.seen_at, row.no))).collect();
        let last = uses.len() - terms.limit() as usize - 1;
        Surplus::UsedUntil(*uses.select_nth_unstable(last).1)
    }

    /// Whether [`Self::surplus`] contains an activation. For most that it contains, this reads only a few rows.
    pub(crate) fn is_surplus(&self, terms: ResolvedLicense<'_>, row: &Activation) -> bool {
        if self.fallen_back(row.license).is_none() {
            return self.surplus(row.license).contains(row);
        }
        let (all, seats) = (self.activations.of(row.license, None).rev(), terms.limit() as usize);
        let used_later = all.filter(|other| (other.seen_at, other.no) > (row.seen_at, row.no));
        used_later.take(seats).count() == seats
    }

    pub(crate) fn first_beyond(&self, license: LicenseId, seats: u32) -> Option<ActivationNo> {
        let limit = seats as usize;
        let beyond = (self.activations.count(license) as usize).checked_sub(limit + 1)?;
        let mut rows = self.activations.of(license, None);
        let first = if limit < beyond {
            rows.nth(limit)
        } else {
            rows.nth_back(beyond)
        };
        first.map(|row| row.no)
    }

    /// Counts the license's activations whose permit may still be valid. Returns 0 for a trial.
    pub fn running_permits(&self, license: LicenseId) -> u32 {
        if self.is_trial(license) {
            return 0;
        }
        let closed = ActivationNo::new(self.turnover(license).closed_by.get());
        let rows = self.activations.of(license, Some(closed));
        u32::try_from(rows.filter(|row| row.permit_until > self.meta.at).count()).unwrap_or(u32::MAX)
    }

    /// Counts the license's ended activations whose permit may still be valid: offline apps, endless permits and
    /// returned permits.
    pub fn ended_permits(&self, license: LicenseId) -> u32 {
        let ends = self
            .activations
            .returned
            .get(license)
            .into_iter()
            .flat_map(|row| &row.ends);
        let returned = u32::try_from(ends.filter(|end| **end > self.meta.at).count()).unwrap_or(u32::MAX);
        (self.offline_apps.count(license))
            .saturating_add(self.turnover(license).endless_ghosts)
            .saturating_add(returned)
    }

    /// For each license, the number of machines whose activation was lost in a restore and that then found no free
    /// seat.
    pub fn displaced_machines(&self) -> impl Iterator<Item = (LicenseId, u64)> {
        self.offline_apps.displaced()
    }

    /// Which allowance of moves an actor spends. The staff of a site count as portal users, because they are the
    /// vendor's customer.
    pub fn mover(&self, actor: Actor) -> Mover {
        if self.site().is_some() || !self.is_staff(actor) {
            Mover::Portal
        } else {
            Mover::Staff
        }
    }

    pub fn turnover(&self, license: LicenseId) -> Turnover {
        self.activations.turnover(license)
    }

    /// The moves of a license; `None` for staff, and for floating seats.
    pub fn moves(&self, license: LicenseId, by: Mover) -> Option<Moves> {
        let terms = self.catalogue.terms(license)?;
        let (activation, turnover) = (terms.activation?, self.turnover(license));
        let full_at = match by {
            Mover::Application => turnover.key_moves_full_at,
            Mover::Portal => turnover.portal_moves_full_at,
            Mover::Staff => return None,
        };
        let (limit, period) = (activation.moves_for(terms.seats()), activation.moves_period);
        let owed = full_at.since(self.meta.session_time).ms();
        let cost = Moves::cost(limit, period).ms();
        let spent = owed.div_ceil(cost).min(limit.into());
        Some(Moves {
            limit,
            period,
            left: limit - u32::try_from(spent).unwrap_or(limit),
            next_in: Span::from_ms(owed - spent.saturating_sub(1) * cost),
        })
    }
}

impl Moves {
    /// The time in which one move refills.
    pub(crate) fn cost(limit: u32, period: Span) -> Span {
        Span::from_ms((period.ms() / u64::from(limit.max(1))).max(1))
    }
}

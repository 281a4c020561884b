//! Which meters a plan can have, and what they mean for one of its licenses.

use crate::catalogue::{PlanSettings, PlanTerms};
use crate::id::{LicenseId, PlanId};
use crate::ledger::Ledger;
use crate::meter::{AMOUNT_MAX, Agreement, METER_NAME_FORM, METERS_MAX, Meter, Meters};
use crate::outcome::Rejection;
use crate::sharing::is_simple_name;
use crate::validate::{SEATS_MAX, invalid};

pub(crate) const TRIALS_ARE_UNLIMITED: &str =
    "all computers of a trial without an account share one license, so its meters must be unlimited";

pub(crate) fn check_amount(field: &str, amount: u64) -> Result<(), Rejection> {
    if amount > AMOUNT_MAX {
        return Err(invalid(field, format!("give 0 to {AMOUNT_MAX}, not {amount}")));
    }
    Ok(())
}

impl PlanSettings {
    /// Rejects meters that are invalid, or contradict the rest of their plan.
    pub(crate) fn check_meters(&self, terms: &PlanTerms) -> Result<(), Rejection> {
        if self.meters.len() > METERS_MAX {
            return Err(invalid("meters", format!("a plan can have at most {METERS_MAX}")));
        }
        let is_trial = self.activation.is_some_and(|terms| terms.trial.is_some());
        for (name, meter) in &self.meters {
            if !is_simple_name(name) {
                return Err(invalid("meters", METER_NAME_FORM.to_owned()));
            }
            let field = format!("meters.{name}");
            check_amount(
                &field,
                meter.allowance.unwrap_or(0).max(meter.overage).max(meter.offline),
            )?;
            let problem = match meter.allowance {
                None if *meter != Meter::unlimited(meter.period) => {
                    "an unlimited meter has no overage, no offline amount and no allowance for each seat"
                }
                Some(_) if is_trial => TRIALS_ARE_UNLIMITED,
                _ => continue,
            };
            return Err(invalid(&field, problem.to_owned()));
        }
        self.check_seats_for_meters("meters", terms.seats)
    }

    /// Rejects unlimited seats if an allowance is for each seat.
    pub(crate) fn check_seats_for_meters(&self, field: &str, seats: u32) -> Result<(), Rejection> {
        match self
            .meters
            .iter()
            .find(|(_, meter)| meter.per_seat && seats >= SEATS_MAX)
        {
            Some((name, _)) => Err(invalid(
                field,
                format!(
                    "the allowance of {name} is for each seat, so neither the plan nor a license of it can have unlimited seats"
                ),
            )),
            None => Ok(()),
        }
    }
}

impl Ledger {
    /// A meter as it applies to a license: its allowance is that of the whole license, or for a pool of the granted license.
    pub fn meter(&self, license: LicenseId, name: &str) -> Option<Meter> {
        let (meter, allowance) = if let Some(granted) = self.granted_meters(license) {
            let meter = *self.terms_of_meters(license)?.get(name)?;
            let seats = granted
                .plan
                .and_then(|plan| self.plan(plan))
                .map_or(0, |plan| plan.terms.seats);
            (meter, meter.allowance_for(seats))
        } else {
            let terms = self.catalogue.terms(license)?;
            let meter = *terms.settings.meters.get(name)?;
            match self.agreement(license, name, terms.plan.id) {
                Some(agreement) => (meter, agreement.allowance_for(&meter, terms.seats())),
                None => (meter, meter.allowance_for(terms.seats())),
            }
        };
        if allowance.is_none() {
            return Some(Meter::unlimited(meter.period));
        }
        Some(Meter {
            allowance,
            per_seat: false,
            ..meter
        })
    }

    /// The plan of a license, which at a site can also be a granted one.
    pub(crate) fn plan_of_meters(&self, license: LicenseId) -> Option<PlanId> {
        let own = self.license(license).map(|it| it.plan);
        own.or_else(|| self.granted.meters.get(license)?.plan)
    }

    pub(crate) fn terms_of_meters(&self, license: LicenseId) -> Option<&Meters> {
        let last = self.granted.meters.get(license).and_then(|it| it.last_terms.as_ref());
        last.or_else(|| Some(&self.plan_settings(self.plan_of_meters(license)?).meters))
    }

    /// The own allowance that a license has with this plan.
    pub fn agreement(&self, license: LicenseId, meter: &str, plan: PlanId) -> Option<Agreement> {
        let agreement = self.meters.account(license, meter)?.agreement;
        agreement.filter(|it| it.plan == plan && !self.is_trial(license))
    }

    /// Rejects the new meters of a plan if a license's own seats do not suit them.
    pub(crate) fn check_licenses_for_meters(&self, plan: PlanId, after: &PlanSettings) -> Result<(), Rejection> {
        let counts_seats = |settings: &PlanSettings| settings.meters.values().any(|meter| meter.per_seat);
        if !counts_seats(after) || counts_seats(self.plan_settings(plan)) {
            return Ok(());
        }
        let seats = self
            .licenses(None)
            .filter(|it| it.plan == plan)
            .filter_map(|it| it.seats);
        after.check_seats_for_meters("meters", seats.max().unwrap_or(0))
    }
}

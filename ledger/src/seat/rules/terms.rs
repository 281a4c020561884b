//! Reads the terms of a session.

use std::sync::Arc;

use crate::catalogue::OfflineMode;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::Allowance;
use crate::seat::{Pause, SessionMeter, SessionMeters, SessionTerms};

impl Ledger {
    /// The current terms of a session. This ledger must already have applied the session's grant.
    pub fn session_terms(&self, allowance: &Allowance) -> SessionTerms {
        let Some(license) = self.catalogue.terms(allowance.license) else {
            return SessionTerms::default();
        };
        let mut terms = SessionTerms {
            dates: license.dates,
            is_trial: license.activation.is_some_and(|activation| activation.trial.is_some()),
            ..SessionTerms::default()
        };
        if let Some(demand) = self.holding(allowance.session).map(|holding| &holding.demand) {
            (terms.named, terms.adds_up, terms.units) = (demand.named.clone(), demand.adds_up(), demand.units());
        }
        if !license.settings.meters.is_empty() {
            terms.meters = self.session_meters(allowance.license);
        }
        // Check the session's own mode too, because the plan may have changed since the session began.
        let may_run_unseen = || {
            allowance.offline == OfflineMode::Lenient
                && terms.units.is_empty()
                && self.loan(allowance.session).is_none()
        };
        terms.starts_offline = license.settings.offline_start && may_run_unseen();
        let of_plan = license.settings.idle.filter(|_| self.loan(allowance.session).is_none());
        let idle = of_plan.and_then(|idle| self.seat_rules(allowance.license).idle_time(idle));
        terms.pause = idle.map(|after| Pause {
            after,
            resumes_offline: may_run_unseen()
                && license.settings.counts_every_application(&license.plan.terms).is_none(),
        });
        terms
    }

    /// What a token or a permit says about the meters of its license.
    pub fn session_meters(&self, license: LicenseId) -> SessionMeters {
        let mut meters = SessionMeters::new();
        for (name, meter) in self.meters_of(license) {
            let (offline, is_unlimited) = (meter.offline, meter.allowance.is_none());
            meters.insert(Arc::clone(name), SessionMeter { offline, is_unlimited });
        }
        meters
    }
}

//! Applies the fields of a request to a plan's terms and settings, and defines the defaults of a new plan.

use ledger::activation::ActivationTerms;
use ledger::catalogue::{Entitlements, HolderPolicy, OfflineMode, PlanSettings, PlanTerms};
use ledger::outcome::Rejection;
use ledger::seat::heartbeat_max;
use ledger::sharing::UnitLimits;
use ledger::time::Span;
use usher_api::http::resource::Edit;

use super::plan_fields::PlanFields;
use super::plan_units::UnitsChange;
use super::seat_kind::{SeatKind, TRIAL_MACHINES};

/// All sessions of a holder share one seat, so the default is the ledger's maximum.
const SESSIONS_PER_HOLDER: u32 = 10_000;

/// By default, a silent computer keeps its seat this much longer than `offline_for`.
const KEPT_LONGER_SECONDS: u64 = 60 * 86_400;
const LONGEST_SECONDS: u64 = 316_224_000;
const TTL_SECONDS_MAX: u64 = 2_592_000;

/// The default terms of a new plan.
fn defaults() -> PlanTerms {
    PlanTerms {
        seats: 1,
        overage_max: 0,
        ttl: Span::from_secs(360),
        heartbeat: Span::from_secs(300),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(86_400),
        ghosts_max: None,
        sessions_per_holder_max: SESSIONS_PER_HOLDER,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}

/// Three quarters of the ttl in whole seconds, or less if that leaves no time for a retry.
fn fitting_heartbeat(ttl: Span) -> Span {
    let seconds = (ttl.secs_ceil().saturating_mul(3) / 4).min(heartbeat_max(ttl).ms() / 1_000);
    Span::from_secs(seconds.max(1))
}

impl PlanFields {
    /// The settings of a plan after the request.
    pub fn settings(&self, units: &UnitsChange<'_>, before: &PlanSettings) -> Result<PlanSettings, Rejection> {
        let activation = self.activation(before.activation)?;
        let units = units.apply(&before.units.clone().unwrap_or_default());
        units.validate(UnitLimits::Many)?;
        let units = Some(units).filter(|terms| !terms.units.is_empty());
        let settings = self.apply(before, activation, units);
        settings.check_units_are_floating()?;
        Ok(settings)
    }

    /// The terms of a new plan with these settings.
    pub fn new_terms(&self, settings: &PlanSettings) -> PlanTerms {
        let mut defaults = defaults();
        if let Some(ttl) = self.ttl_seconds {
            defaults.heartbeat = fitting_heartbeat(Span::from_secs(ttl)).min(defaults.heartbeat);
        } else if let Some(heartbeat) = self.heartbeat_seconds
            && Span::from_secs(heartbeat) > heartbeat_max(defaults.ttl)
        {
            defaults.ttl = Span::from_secs((heartbeat.saturating_mul(4) / 3).min(TTL_SECONDS_MAX));
        }
        let is_trial = settings.activation.is_some_and(|terms| terms.trial.is_some());
        self.terms(PlanTerms {
            seats: if is_trial { TRIAL_MACHINES } else { defaults.seats },
            offline: settings
                .units
                .as_ref()
                .map_or(defaults.offline, |_| OfflineMode::Strict),
            ..defaults
        })
    }

    /// Returns the terms of a plan after the request. If the request omits the heartbeat and the new ttl is too short
    /// for it, the heartbeat is shortened.
    pub fn terms(&self, mut terms: PlanTerms) -> PlanTerms {
        if let Some(ttl) = self.ttl_seconds.map(Span::from_secs)
            && terms.heartbeat > heartbeat_max(ttl)
        {
            terms.heartbeat = fitting_heartbeat(ttl);
        }
        PlanTerms {
            seats: self.seats.unwrap_or(terms.seats),
            overage_max: self.overage_max.unwrap_or(terms.overage_max),
            ttl: self.ttl_seconds.map_or(terms.ttl, Span::from_secs),
            heartbeat: self.heartbeat_seconds.map_or(terms.heartbeat, Span::from_secs),
            offline: self.offline.map_or(terms.offline, Into::into),
            grace: self.grace_seconds.map_or(terms.grace, Span::from_secs),
            ghosts_max: self.ghosts_max.clone().apply(terms.ghosts_max),
            sessions_per_holder_max: self.sessions_per_holder_max.unwrap_or(terms.sessions_per_holder_max),
            holder: self.holder.map_or(terms.holder, Into::into),
            entitlements: self
                .entitlements
                .as_ref()
                .map_or(terms.entitlements, |body| (*body.0).clone()),
        }
    }

    /// Whether the request has any of the terms.
    pub fn has_terms(&self) -> bool {
        let counts = [self.seats, self.overage_max, self.sessions_per_holder_max];
        let times = [self.ttl_seconds, self.heartbeat_seconds, self.grace_seconds];
        counts.iter().any(Option::is_some)
            || times.iter().any(Option::is_some)
            || self.offline.is_some()
            || self.ghosts_max != Edit::Keep
            || self.holder.is_some()
            || self.entitlements.is_some()
    }

    /// The settings of activations after the request; `None` for floating seats.
    fn activation(&self, before: Option<ActivationTerms>) -> Result<Option<ActivationTerms>, Rejection> {
        let implied = before.is_some() || self.trial_seconds.is_some();
        if !self.seat.map_or(implied, |seat| seat == SeatKind::Activation) {
            return match self.first_setting() {
                Some(field) => Err(Rejection::InvalidField {
                    field: field.into(),
                    problem: "only activations have this setting; set `seat` to activation".into(),
                }),
                None => Ok(None),
            };
        }
        let old = before.unwrap_or_default();
        let span =
            |edit: &Edit<u64>, old: Option<Span>| edit.clone().apply(old.map(Span::secs_ceil)).map(Span::from_secs);
        let offline = match before {
            Some(_) => old.offline_for,
            None => old.offline_for.map(|default| self.fitting_offline(default)),
        };
        let offline_for = span(&self.offline_for_seconds, offline);
        // If the request omits the check interval or the time to free a seat, they are adjusted so that they do not
        // contradict `offline_for`.
        let fitting_check = match offline_for {
            Some(offline) if before.is_none() || old.check_every >= offline => {
                old.check_every.min(Span::from_secs((offline.secs_ceil() / 2).max(1)))
            }
            _ => old.check_every,
        };
        let fitting_free = offline_for.and_then(|offline| {
            let longer = Span::from_secs(offline.secs_ceil().saturating_add(KEPT_LONGER_SECONDS));
            let default = ActivationTerms::default().free_after.max(Some(longer));
            let default = default.filter(|free| free.secs_ceil() <= LONGEST_SECONDS);
            let still_fits =
                before.is_some() && old.offline_for.is_some() && old.free_after.is_none_or(|free| free > offline);
            if still_fits { old.free_after } else { default }
        });
        Ok(Some(ActivationTerms {
            offline_for,
            check_every: self.check_every_seconds.map_or(fitting_check, Span::from_secs),
            free_after: span(&self.free_after_seconds, fitting_free),
            moves: self.moves.clone().apply(old.moves),
            moves_period: self.moves_period_seconds.map_or(old.moves_period, Span::from_secs),
            allows_chosen_fingerprints: self.allow_chosen_fingerprints.unwrap_or(old.allows_chosen_fingerprints),
            lists_machines: self.list_machines.clone().apply(old.lists_machines),
            trial: self.trial_seconds.map(Span::from_secs).or(old.trial),
        }))
    }

    /// Returns the `offline_for` of a new plan: `default` if it lies between the request's `check_every_seconds` and
    /// `free_after_seconds`, or else another time between those two.
    fn fitting_offline(&self, default: Span) -> Span {
        let check = self.check_every_seconds.unwrap_or(1);
        let free = self
            .free_after_seconds
            .clone()
            .apply(None)
            .unwrap_or(LONGEST_SECONDS + 1);
        if check < default.secs_ceil() && default.secs_ceil() < free {
            return default;
        }
        let between = check.midpoint(free).max(2);
        Span::from_secs(
            self.check_every_seconds
                .map_or(between, |check| between.min(check.saturating_mul(2))),
        )
    }

    /// Returns the name of the first activation setting in the request.
    fn first_setting(&self) -> Option<&'static str> {
        let given = [
            ("offline_for_seconds", self.offline_for_seconds != Edit::Keep),
            ("check_every_seconds", self.check_every_seconds.is_some()),
            ("free_after_seconds", self.free_after_seconds.is_set()),
            ("moves", self.moves.is_set()),
            ("moves_period_seconds", self.moves_period_seconds.is_some()),
            ("list_machines", self.list_machines.is_set()),
            ("trial_seconds", self.trial_seconds.is_some()),
        ];
        given
            .into_iter()
            .find(|(_, is_given)| *is_given)
            .map(|(field, _)| field)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_heartbeat_fits_into_a_short_ttl() {
        let made = |ttl_seconds, heartbeat_seconds| {
            let change = PlanFields {
                ttl_seconds,
                heartbeat_seconds,
                ..PlanFields::default()
            };
            let terms = change.new_terms(&PlanSettings::default());
            (terms.ttl.secs_ceil(), terms.heartbeat.secs_ceil())
        };
        assert_eq!(made(None, None), (360, 300));
        assert_eq!(made(Some(86_400), None), (86_400, 300));
        assert_eq!(made(Some(300), None), (300, 225));
        assert_eq!(made(Some(2), None), (2, 1));
        assert_eq!(made(Some(20), None), (20, 14));
        assert_eq!(made(Some(300), Some(20)), (300, 20));
    }

    #[test]
    fn missing_terms_are_kept_and_null_clears() {
        let change = PlanFields {
            seats: Some(5),
            ghosts_max: Edit::Clear,
            ..PlanFields::default()
        };
        let before = PlanTerms {
            ghosts_max: Some(3),
            overage_max: 2,
            ..defaults()
        };
        let after = change.terms(before);
        assert_eq!((after.seats, after.overage_max, after.ghosts_max), (5, 2, None));
    }

    const DAY: u64 = 86_400;

    fn offline_for(edit: Edit<u64>, before: Option<ActivationTerms>) -> ActivationTerms {
        let change = PlanFields {
            seat: Some(SeatKind::Activation),
            offline_for_seconds: edit,
            ..PlanFields::default()
        };
        change.activation(before).unwrap().unwrap()
    }

    #[test]
    fn check_and_free_times_adjust_to_offline_for() {
        let times = |terms: ActivationTerms| (terms.check_every.secs_ceil(), terms.free_after.map(Span::secs_ceil));
        assert_eq!(offline_for(Edit::Keep, None), ActivationTerms::default());
        assert_eq!(times(offline_for(Edit::Set(3_600), None)), (1_800, Some(90 * DAY)));
        assert_eq!(times(offline_for(Edit::Set(365 * DAY), None)), (DAY, Some(425 * DAY)));
        let endless = offline_for(Edit::Clear, Some(ActivationTerms::default()));
        assert_eq!(times(endless), (DAY, None));
        assert_eq!(
            times(offline_for(Edit::Set(7 * DAY), Some(endless))),
            (DAY, Some(90 * DAY))
        );
    }
}

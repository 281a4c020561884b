//! A license's dates other than its start and end: the end of updates, the late period, and what starts with its
//! first use.

use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::{
    CreateLicense, Dates, FirstUse, LicenseSetting, PutLicense, ResolvedLicense, Term, UpdateLicense,
};
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::time::{At, Span};
use crate::validate::{self, invalid};
use crate::version::Feature;
use crate::write::Write;

const LATE_MAX: Span = Span::from_secs(366 * 86_400);
const TERM_MAX: Span = Span::from_secs(36_600 * 86_400);

/// Rejects a build that was released after the license's updates ended.
pub(crate) fn check_released(terms: ResolvedLicense<'_>, released: Option<At>) -> Result<(), Rejection> {
    match terms.dates.updates_until.zip(released) {
        Some((updates_until, released)) if released > updates_until => Err(Rejection::UpdatesEnded {
            updates_until,
            renewal_url: terms.product.renewal_url.clone(),
        }),
        _ => Ok(()),
    }
}

impl Ledger {
    /// Rejects invalid dates, and returns those to store.
    pub(crate) fn checked_dates(
        &self,
        license: &Write<CreateLicense, UpdateLicense>,
        mut dates: Dates,
    ) -> Result<Dates, Rejection> {
        validate::optional(dates.updates_until.as_ref(), |until| {
            validate::date("updates_until", *until)
        })?;
        validate::span("late_seconds", dates.late, Span::default(), LATE_MAX)?;
        let plan = match license {
            Write::Create(create) => {
                if let Some(term) = &mut dates.term {
                    validate::span("term_seconds", term.length, Span::from_secs(1), TERM_MAX)?;
                    term.started_at = None;
                    if create.expires_at.is_some() {
                        return Err(invalid("term_seconds", "give a term or an end, not both".to_owned()));
                    }
                }
                Some(create.plan)
            }
            Write::Update(update) => {
                dates.term = self.dates(update.id).term;
                self.license(update.id).map(|license| license.plan)
            }
        };
        let activation = plan.and_then(|plan| self.activation_terms(plan));
        if activation.is_some_and(|terms| terms.trial.is_some()) && (dates.term.is_some() || dates.late.ms() > 0) {
            let field = if dates.term.is_some() {
                "term_seconds"
            } else {
                "late_seconds"
            };
            return Err(invalid(
                field,
                "each machine's trial ends as its plan says; leave this out".to_owned(),
            ));
        }
        Ok(dates)
    }

    pub(crate) fn check_first_use(
        &self,
        license: &Write<CreateLicense, UpdateLicense>,
        wanted: Option<FirstUse>,
    ) -> Result<(), Rejection> {
        let waits = matches!(license, Write::Create(_)) || self.is_unused(license.id());
        match wanted {
            Some(FirstUse::Waiting { updates }) if waits => validate::optional(updates.as_ref(), |length| {
                validate::span("updates_days", *length, Span::from_secs(1), TERM_MAX)
            }),
            _ => Err(not_allowed("only an unused license can wait for its first use")),
        }
    }

    /// Records the first use of a license, and starts its updates if they count from then.
    fn record_first_use(&mut self, license: LicenseId, updates: Option<Span>) {
        let (at, mut dates) = (self.meta.at, self.catalogue.own_dates(license));
        let updates = updates.filter(|_| dates.updates_until.is_none());
        dates.updates_until = updates.map(|length| at.after(length)).or(dates.updates_until);
        // The new version makes a change fail that was meant for an unused license.
        self.change_license(self.catalogue.known_terms(license).license.clone());
        let used = LicenseSetting::FirstUse(Some(FirstUse::At(at)));
        self.change_license_settings(license, &[LicenseSetting::Dates(dates), used]);
        if updates.is_some() {
            if self.supports(Feature::LaggingUpdates) {
                self.change_license_settings(license, &[LicenseSetting::FirstUpdatesUntil(dates.updates_until)]);
            }
            let update = UpdateLicense::unchanged(license, None);
            let command = PutLicense::with_dates(Write::Update(update), dates).into();
            self.record(Actor::System, AuditEvent::Changed { command });
        }
    }

    /// Moves the end of the updates that began with a first use since the cluster clock began to lag.
    pub(crate) fn move_first_updates(&mut self, since: At, step: Span) {
        let moved = |license| {
            let (mut dates, settings) = (
                self.catalogue.own_dates(license),
                self.catalogue.settings.listed(license),
            );
            let end = settings
                .first_updates_until
                .filter(|end| dates.updates_until == Some(*end))?;
            let has_lagged = matches!(settings.first_use, Some(FirstUse::At(used)) if used >= since);
            dates.updates_until = Some(end.after(step));
            (has_lagged && self.statements(self.license(license)?).is_only_staffs()).then_some((license, dates))
        };
        let all: Vec<_> = self.catalogue.settings.license_ids().filter_map(moved).collect();
        for (license, dates) in all {
            let first = LicenseSetting::FirstUpdatesUntil(dates.updates_until);
            self.change_license_settings(license, &[LicenseSetting::Dates(dates), first]);
        }
    }

    pub(crate) fn put_dates(&mut self, license: LicenseId, dates: Dates) {
        self.change_license_settings(license, &[LicenseSetting::Dates(dates)]);
    }

    /// The licenses whose term from first use has started, each with the term's start.
    pub(crate) fn started_terms(&self) -> Vec<(LicenseId, At)> {
        let start = |license| Some((license, self.catalogue.own_dates(license).term?.started_at?));
        self.catalogue.settings.license_ids().filter_map(start).collect()
    }

    /// Moves the start and end of a started term, because the cluster clock was wrong when the term started.
    pub(crate) fn move_term(&mut self, license: LicenseId, started_at: At, moved_end: impl FnOnce(At) -> At) {
        let mut dates = self.catalogue.own_dates(license);
        let Some(term) = &mut dates.term else { return };
        term.started_at = Some(started_at);
        let mut row = self.catalogue.known_terms(license).license.clone();
        row.expires_at = row.expires_at.map(moved_end);
        self.catalogue.licenses.put(row);
        self.put_dates(license, dates);
    }

    /// Starts what counts from a license's first use, if it has not started yet. After a restore, `known_end` is the end
    /// that a permit states for the lost term.
    pub(crate) fn start_term(&mut self, license: LicenseId, known_end: Option<At>) {
        let settings = self.catalogue.settings.of_license(license);
        let mut dates = settings.dates;
        if let Some(FirstUse::Waiting { updates }) = settings.first_use {
            self.record_first_use(license, updates);
            dates = self.catalogue.own_dates(license);
        }
        let Some(length) = dates.waiting_term() else { return };
        let mut row = self.catalogue.known_terms(license).license.clone();
        let whole = self.meta.at.after(length);
        let end = known_end.map_or(whole, |end| end.min(whole));
        let started_at = Some(At::from_ms(end.ms().saturating_sub(length.ms())));
        (dates.term, row.expires_at) = (Some(Term { length, started_at }), Some(end));
        self.change_license(row);
        self.put_dates(license, dates);
        let command = Command::ExtendLicense {
            license,
            expires_at: Some(end),
        };
        self.record(Actor::System, AuditEvent::Changed { command });
    }
}

//! Applies statements to a license: computes its terms, stores both, and begins the periods that they start.

use super::periods::OpenPeriods;
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::{
    CreateLicense, Dates, FirstUse, License, LicenseSetting, LicenseStatus, PutLicense, Term, UpdateLicense,
};
use crate::command::Command;
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed};
use crate::sale::{Cause, LastChange, STATEMENTS_MAX, Sale, Seller, StateLicense, Statement, Statements};
use crate::validate;
use crate::write::Write;

/// A change of a license whose statements are known, and which the ledger has not made yet.
pub(super) struct Change {
    /// The license before the change. For a new license, that is the row that its command describes.
    pub(super) license: License,
    pub(super) dates: Dates,
    /// The command, with the plan, the seats and the dates that follow from the statements.
    pub(super) put: PutLicense,
    pub(super) before: Statements,
    pub(super) after: Statements,
    /// The term from first use after the change.
    pub(super) term: Option<Term>,
}

impl Ledger {
    /// The rule of [`StateLicense`]. The audit log shows its effects as the commands that have the same ones.
    pub(crate) fn state_license(&mut self, actor: Actor, state: &StateLicense) -> Result<Outcome, Rejection> {
        if state.statements.len() > STATEMENTS_MAX {
            return Err(not_allowed("the command has too many statements"));
        }
        let change = self.prepare(&state.license, &state.statements)?;
        if state.statements.iter().any(Statement::is_sellers) {
            self.check_seller(&change)?;
        }
        let mut effects = change.effects();
        let (before, after) = (change.before.active_suspensions(), change.after.active_suspensions());
        let is_noted = before.ne(after) || state.statements.iter().any(Statement::is_staffs);
        if is_noted && effects.is_empty() {
            effects.push(Command::StateLicense(Box::new(state.clone())));
        }
        let last = self.last_change_for(actor, &state.license, &state.statements, &change);
        self.write_with_effects(actor, change, effects, last)
    }

    /// Applies a command of staff that the audit log shows as it is.
    pub(crate) fn change_by_staff(
        &mut self,
        actor: Actor,
        put: &PutLicense,
        statements: &[Statement],
    ) -> Result<Outcome, Rejection> {
        let change = self.prepare(put, statements)?;
        let last = self.last_change_for(actor, put, statements, &change);
        self.write(actor, change, last)
    }

    /// Like [`Self::change_by_staff`], for one statement.
    pub(crate) fn state_by_staff(
        &mut self,
        actor: Actor,
        license: LicenseId,
        if_version: Option<u32>,
        statement: Statement,
    ) -> Result<Outcome, Rejection> {
        let put = Write::Update(UpdateLicense::unchanged(license, if_version)).into();
        self.change_by_staff(actor, &put, &[statement])
    }

    fn prepare(&self, put: &PutLicense, statements: &[Statement]) -> Result<Change, Rejection> {
        let given = put.dates();
        let (license, dates, before, origin, mut by_staff) = match &put.license {
            Write::Create(create) => {
                let (license, dates) = (License::new(create.clone(), self.meta.at), given.unwrap_or_default());
                let mut before = Statements::new(Sale::of_row(&license, dates));
                before.change_gifts(|gifts| gifts.late = dates.late);
                (license, dates, before, None, Vec::new())
            }
            Write::Update(update) => {
                let license = self.standing_license(update.id)?;
                check_version(Kind::License, update.if_version, license.version)?;
                let values = [update.plan.map(Statement::Plan), update.seats.map(Statement::Seats)];
                let (before, origin) = (self.statements(&license), self.origin_of(&license));
                let dates = self.catalogue.own_dates(update.id);
                (
                    license,
                    dates,
                    before,
                    Some(origin),
                    values.into_iter().flatten().collect(),
                )
            }
        };
        if let Some(given) = given {
            by_staff.push(Statement::UpdatesUntil(given.updates_until));
            by_staff.extend((given.late != dates.late).then_some(Statement::Late(given.late)));
        }
        let mut after = before.clone();
        by_staff.extend_from_slice(statements);
        self.apply_statements(&license, origin, &mut after, &by_staff)?;
        // An end replaces a term from first use. The periods still count from that use.
        let keeps_term = after.sale.seller == Seller::Staff && !statements.iter().any(Statement::sets_end);
        if let Some(started_at) = dates.term.and_then(|term| term.started_at).filter(|_| !keeps_term) {
            after.periods.keep_origin(started_at);
        }
        let term = dates.term.filter(|_| keeps_term);
        let put = self.with_free_plan(&license, put.clone(), &mut after);
        Ok(Change::new(license, dates, &put, before, after, term))
    }

    fn check_seller(
        &self,
        Change {
            license, put, after, ..
        }: &Change,
    ) -> Result<(), Rejection> {
        if self.site().is_some() {
            return Err(not_allowed("a site has only the pools of its grant"));
        }
        let (bought, next) = (after.purchases.as_ref(), after.next.as_ref());
        let plans = [
            Some(after.sale.plan),
            bought.and_then(|it| it.plan),
            next.map(|it| it.plan),
        ];
        (plans.into_iter().flatten()).try_for_each(|plan| self.check_same_product(license.plan, plan))?;
        self.check_kind_stays(&put.clone().into())
    }

    /// What staff need to undo a change. A new key and the settings other than dates cannot be undone.
    fn last_change_for(
        &self,
        actor: Actor,
        put: &PutLicense,
        statements: &[Statement],
        change: &Change,
    ) -> Option<LastChange> {
        let is_whole = matches!(&put.license, Write::Update(update) if update.key.is_none())
            && put.settings.iter().all(|it| matches!(it, LicenseSetting::Dates(_)));
        (is_whole && actor != Actor::System && statements.iter().all(Statement::is_staffs)).then(|| LastChange {
            license: change.license.id,
            by: self.meta.seq,
            version: change.license.version + 1,
            statements: change.before.clone(),
            entitlements: change.license.entitlements.clone(),
            term: change.dates.term,
        })
    }

    /// Makes a change, if a site's grant allows its effects, and records them. Without an effect, the license keeps
    /// its version.
    pub(super) fn write_with_effects(
        &mut self,
        actor: Actor,
        change: Change,
        effects: Vec<Command>,
        last: Option<LastChange>,
    ) -> Result<Outcome, Rejection> {
        effects.iter().try_for_each(|effect| self.check_grant(effect))?;
        if effects.is_empty() {
            let version = change.license.version;
            if change.before != change.after {
                let periods = self.periods_before(&change);
                self.store_change(change, periods);
            }
            return Ok(Outcome::Changed { version });
        }
        let outcome = self.write(actor, change, last)?;
        for command in effects {
            self.record(actor, AuditEvent::Changed { command });
        }
        Ok(outcome)
    }

    fn write(&mut self, actor: Actor, change: Change, last: Option<LastChange>) -> Result<Outcome, Rejection> {
        let (id, terms, periods) = (change.license.id, change.after.terms(), self.periods_before(&change));
        if terms.expires_at != change.license.expires_at {
            validate::license_dates(change.license.starts_at, terms.expires_at)?;
        }
        // This is the last step that can be rejected.
        let outcome = self.write_license(actor, &change.put)?;
        let stored = self.catalogue.known_terms(id).license;
        let expires_at = match change.put.license {
            Write::Create(_) => stored.expires_at,
            Write::Update(_) => terms.expires_at,
        };
        if (expires_at, &terms.status) != (stored.expires_at, &stored.status) {
            let mut row = stored.clone();
            (row.expires_at, row.status) = (expires_at, terms.status);
            self.catalogue.put_license(row);
            self.sessions.move_license_end(id, self.catalogue.license_end(id));
        }
        let has_returned = change.before.free.is_some() && change.after.free.is_none();
        self.store_change(change, periods);
        self.keep_one_free(id);
        if has_returned {
            self.restart_over_seats(id);
        }
        if let Some(last) = last {
            self.sales.put_last_change(last);
        }
        Ok(outcome)
    }

    /// Stores all of a change but the license's row.
    fn store_change(&mut self, change: Change, periods: OpenPeriods) {
        let id = change.license.id;
        let mut dates = self.catalogue.own_dates(id);
        if dates.term.is_some() != change.term.is_some() {
            dates.term = change.term;
            self.put_dates(id, dates);
        }
        // What was sold replaces the updates that wait for the first use.
        if !change.after.is_only_staffs() && self.is_unused(id) {
            let waiting = Some(FirstUse::Waiting { updates: None });
            self.change_license_settings(id, &[LicenseSetting::FirstUse(waiting)]);
        }
        self.store_statements(id, change.after);
        self.continue_periods(id, periods);
    }

    /// Before a grant changes a license: its present values become a sale by staff, which the grant can override.
    pub(crate) fn forget_sale(&mut self, license: &License) {
        self.sales.last_changes.remove(license.id);
        if let Some(stored) = self.sales.stored(license.id).cloned() {
            let mut statements = Statements::new(Sale::of_row(license, Dates::default()));
            (statements.suspensions, statements.periods) = (stored.suspensions, stored.periods);
            (statements.suspensions).retain(|it| !(it.cause == Cause::NotGranted && it.is_overridden));
            self.sales.put(license.id, statements);
        }
    }

    /// Stores a license's statements, unless its row and its dates already say the same.
    fn store_statements(&mut self, license: LicenseId, statements: Statements) {
        self.forget_released_starts(license);
        self.sales.last_changes.remove(license);
        self.sales.remove(license);
        let has_cause = statements.suspensions.iter().any(|it| it.cause != Cause::Staff);
        if has_cause || statements != self.statements(self.catalogue.known_terms(license).license) {
            self.sales.put(license, statements);
        }
    }

    /// Replaces the note of a suspension, and forgets the one that an undo would restore.
    pub(crate) fn erase_note(&mut self, license: LicenseId, text: &str) {
        self.sales.last_changes.remove(license);
        if let Some(mut row) = self.sales.statements.get(license).cloned() {
            for note in row.statements.suspensions.iter_mut().flat_map(|it| &mut it.note) {
                *note = text.into();
            }
            self.sales.statements.put(row);
        }
    }
}

impl Change {
    pub(super) fn new(
        license: License,
        dates: Dates,
        put: &PutLicense,
        before: Statements,
        after: Statements,
        term: Option<Term>,
    ) -> Self {
        let terms = after.terms();
        let written = match put.license.clone() {
            Write::Create(create) => Write::Create(CreateLicense {
                plan: terms.plan,
                seats: terms.seats,
                expires_at: terms.expires_at,
                ..create
            }),
            Write::Update(update) => Write::Update(UpdateLicense {
                plan: (update.plan.is_some() || terms.plan != license.plan).then_some(terms.plan),
                seats: (update.seats.is_some() || terms.seats != license.seats).then_some(terms.seats),
                ..update
            }),
        };
        let new_dates = Dates {
            updates_until: terms.updates_until,
            late: terms.late,
            term,
        };
        let has_new_dates = put.dates().is_some() || (Dates { term, ..dates }) != new_dates;
        let others = put.settings.iter().filter(|it| !matches!(it, LicenseSetting::Dates(_)));
        let settings = has_new_dates.then_some(LicenseSetting::Dates(new_dates));
        let put = PutLicense {
            license: written,
            settings: settings.into_iter().chain(others.cloned()).collect(),
        };
        Self {
            license,
            dates,
            put,
            before,
            after,
            term,
        }
    }

    /// The commands of earlier versions that have the same effects on the license's row.
    pub(super) fn effects(&self) -> Vec<Command> {
        let (license, terms) = (self.license.id, self.after.terms());
        let is_written = match &self.put.license {
            Write::Create(_) => true,
            Write::Update(update) => *update != UpdateLicense::unchanged(license, update.if_version),
        };
        let mut effects = Vec::new();
        if is_written || !self.put.settings.is_empty() {
            effects = Command::PutLicense(Box::new(self.put.clone())).audit_records();
        }
        if matches!(self.put.license, Write::Update(_)) && terms.expires_at != self.license.expires_at {
            let expires_at = terms.expires_at;
            effects.push(Command::ExtendLicense { license, expires_at });
        }
        let new_note = self.after.suspensions.first().and_then(|it| it.note.clone());
        let new_note = new_note.filter(|_| self.before.suspensions.iter().all(|it| it.note.is_none()));
        match (&self.license.status, terms.status, new_note) {
            (_, _, Some(reason)) | (LicenseStatus::Active, LicenseStatus::Suspended { reason }, _) => {
                effects.push(Command::SuspendLicense { license, reason });
            }
            (LicenseStatus::Suspended { .. }, LicenseStatus::Active, _) => {
                effects.push(Command::ReinstateLicense { license });
            }
            _ => {}
        }
        if self.before.free.is_none() && self.after.free.is_some() {
            effects.push(StateLicense::new(license, None, vec![Statement::FallBack]).into());
        }
        effects
    }
}

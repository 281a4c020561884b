//! Compares rows with the stored customers and licenses, and makes the commands that apply the differences.

use ledger::Ledger;
use ledger::catalogue::{self, Entitlements, LicenseStatus, TokenLimits, UpdateCustomer, UpdateLicense};
use ledger::command::Command;
use ledger::id::{PlanId, SecretHash};
use ledger::sale::{Cause, StateLicense, Statement};
use ledger::time::{At, Span};
use ledger::version::Feature;
use ledger::write::Write;
use usher_api::counting::{LicenseKind, UNLIMITED};
use usher_api::http::id::Id;
use usher_api::http::problem::ApiError;
use usher_api::http::resource::Edit;
use usher_node::email;

use super::calendar::When;
use super::customers::Customer;
use super::headings::Field;
use super::questions::{KEEPS_END, NO_END};
use super::recognise::identity;
use super::report::ImportDifference;
use super::shops::Status;
use super::terms::DAY;
use super::version_5;
use super::wanted::{Context, License, LicenseName};
use crate::catalogue::entitlement_edits::merged;
use crate::catalogue::entitlements::EntitlementsBody;

/// Spreadsheets drop the seconds of a time.
const SAME_TIME: Span = Span::from_secs(60);

/// The differences of a stored customer, and the command that applies them.
pub(super) fn of_customer(
    customer: &Customer<'_>,
    stored: &catalogue::Customer,
    row: u64,
) -> (Vec<ImportDifference>, Command) {
    let said = &customer.said;
    let name = said.name.as_deref().filter(|name| **name != *stored.name);
    let stored_address = stored.email.as_deref().map(email::canonical);
    let address = said.email.as_deref().filter(|_| said.email != stored_address);
    let reference = said.reference.as_deref();
    let values = [
        (Field::Reference, stored.reference.as_deref(), reference),
        (Field::Customer, Some(&*stored.name), name),
        (Field::Email, stored.email.as_deref(), address),
    ];
    let differences = values.into_iter().filter_map(|(field, stored, file)| {
        Some(ImportDifference {
            file: file?.to_owned(),
            row,
            reference: customer.reference(),
            license: None,
            field,
            stored: stored.unwrap_or("none").to_owned(),
            obstacle: None,
        })
    });
    let update = UpdateCustomer {
        id: stored.id,
        if_version: None,
        name: name.map(Into::into),
        email: address.map(|address| Some(address.into())),
        reference: reference.map(|reference| Some(reference.into())),
    };
    (differences.collect(), Command::UpdateCustomer(update))
}

/// Compares a stored license with its row.
pub(super) struct Comparison<'a> {
    context: &'a Context<'a>,
    ledger: &'a Ledger,
    license: &'a License<'a>,
    stored: &'a catalogue::License,
    /// The statements that apply the differences of dates and status.
    statements: Vec<Statement>,
    result: Compared,
}

pub(super) struct Compared {
    /// The differences found. Their customer reference is not filled in yet.
    pub(super) differences: Vec<ImportDifference>,
    /// The license after all applicable differences are applied.
    pub(super) updated: catalogue::License,
    /// The late period after all applicable differences are applied.
    pub(super) late: Span,
    /// The commands that apply the differences. They do not depend on each other.
    pub(super) commands: Vec<Command>,
}

impl<'a> Comparison<'a> {
    /// Runs the comparison. `key` is the hash of the row's key, or of the key that the import generates.
    pub(super) fn of(
        context: &'a Context<'a>,
        ledger: &'a Ledger,
        license: &'a License<'a>,
        stored: &'a catalogue::License,
        key: SecretHash,
    ) -> Compared {
        let result = Compared {
            differences: Vec::new(),
            updated: stored.clone(),
            late: Span::default(),
            commands: Vec::new(),
        };
        let mut comparison = Self {
            context,
            ledger,
            license,
            stored,
            statements: Vec::new(),
            result,
        };
        comparison.fixed(key);
        let update = comparison.terms();
        comparison.dates();
        comparison.end();
        comparison.status();
        comparison.finish(update)
    }

    /// Makes the command. It has only the values that differ, because each would override what was sold.
    fn finish(mut self, update: UpdateLicense) -> Compared {
        if !self.ledger.supports(Feature::Sales) {
            self.result.commands = version_5::commands(self.ledger, update, &self.statements);
        } else if !self.statements.is_empty() || update != UpdateLicense::unchanged(update.id, None) {
            // The import always states its suspension. The ledger then keeps nothing to undo, so a large table does not
            // displace the changes that staff can undo.
            if !self.statements.iter().any(|it| matches!(it, Statement::Suspended(..))) {
                let is_blocked = self.ledger.suspended_for(self.stored).contains(&Cause::Import);
                self.statements.push(Statement::Suspended(Cause::Import, is_blocked));
            }
            let (license, statements) = (Write::Update(update).into(), self.statements);
            self.result.commands.push(StateLicense { license, statements }.into());
        }
        self.result
    }

    /// Records a difference, and returns whether it can be applied.
    fn differs(&mut self, field: Field, [stored, file]: [String; 2], obstacle: Option<&str>) -> bool {
        let is_billed = self.context.api.billing_of(self.ledger, self.stored).is_some();
        let obstacle = obstacle.or(self
            .is_guess()
            .then_some("the row has another key, and may be another license"));
        let obstacle = obstacle.or(self
            .stays_free(field)
            .then_some("the license has ended and is on its free plan; extend it first"));
        let obstacle = match self.stored.status {
            LicenseStatus::Revoked { .. } => Some("the license is revoked"),
            _ if is_billed && field != Field::Status => obstacle.or(Some("the license follows its subscription")),
            _ => obstacle,
        };
        self.result.differences.push(ImportDifference {
            row: self.license.row.number(),
            reference: String::new(),
            license: Some(Id(self.stored.id)),
            field,
            stored,
            file,
            obstacle: obstacle.map(str::to_owned),
        });
        obstacle.is_none()
    }

    /// Whether the license has fallen back, and the row cannot change this value. Only a row of a paid plan with an end
    /// in the future changes the terms.
    fn stays_free(&self, field: Field) -> bool {
        let Some(free) = self.ledger.fallen_back(self.stored.id) else {
            return false;
        };
        let is_free_row = self.license.plan.id == free.plan;
        let is_renewed = match self.license.terms.ends {
            Some(When::At(end)) => end > self.ledger.at(),
            end => matches!(end, Some(When::Never)),
        };
        match field {
            Field::Ends => is_free_row,
            Field::Plan | Field::Seats | Field::Entitlements | Field::UpdatesUntil => is_free_row || !is_renewed,
            _ => false,
        }
    }

    /// Whether the license was found only by the id that version 0.2.0 gave it, which does not depend on the key.
    fn is_guess(&self) -> bool {
        let (license, stored) = (self.license, self.stored);
        let has_unknown_key = matches!(license.name, LicenseName::Key(_)) && license.found.is_none();
        has_unknown_key && stored.id != identity(self.context.api, stored.customer, license).0
    }

    /// Returns the reason why a site's grant forbids a command, if it does.
    fn refusal(&self, command: &Command) -> Option<String> {
        let rejection = self.ledger.check_grant(command).err()?;
        Some(ApiError::from(rejection).problem("").detail)
    }

    /// Compares the values that an import never changes.
    fn fixed(&mut self, key: SecretHash) {
        let (terms, stored) = (&self.license.terms, self.stored);
        if let Some(own) = terms.key.as_ref().filter(|_| key != stored.key) {
            let hints = [&*stored.key_hint, own.hint()].map(|hint| format!("…{hint}"));
            self.differs(Field::Key, hints, Some("an import replaces no key"));
            if self.is_guess() {
                self.license.row.note(
                    "Some keys may have been replaced, and get no seat. For a further license, add a column License",
                );
            }
        }
        let start = terms
            .starts
            .filter(|start| !terms.is_start_assumed && distance(*start, stored.starts_at) >= DAY);
        if start.is_some() {
            let texts = [Some(stored.starts_at), start].map(|at| self.context.calendar.text(at, Field::Starts));
            self.differs(Field::Starts, texts, Some("the start of a license cannot be changed"));
        }
        let term = self.ledger.dates(stored.id).term.map(|term| term.length);
        if terms.first_use_term.is_some() && terms.first_use_term != term {
            let texts = [term, terms.first_use_term].map(|length| duration(length.unwrap_or_default()));
            self.differs(
                Field::FirstUseTerm,
                texts,
                Some("only a new license can get a term that starts with the first use"),
            );
        }
    }

    /// Compares the plan, the seats and the entitlements, and returns the change that applies their differences.
    fn terms(&mut self) -> UpdateLicense {
        let (License { plan, terms, .. }, stored) = (self.license, self.stored);
        let mut update = UpdateLicense::unchanged(stored.id, None);
        let mut plan_seats = plan.seats;
        if let Some(before) = self
            .context
            .plans
            .get(stored.plan)
            .filter(|before| before.id != plan.id)
        {
            let activates = |plan| self.ledger.activation_terms(plan).is_some();
            let obstacle = if before.product != plan.product || [before.kind, plan.kind].contains(&LicenseKind::Trial) {
                Some("a license cannot move to another product, or from or to a trial")
            } else if self.ledger.site().is_some() {
                Some("the grant sets the plans of a site")
            } else if activates(before.id) == activates(plan.id) {
                self.outgrows(plan.id, &stored.entitlements)
            } else {
                Some("another kind of seat frees all seats; change the plan with `usher license update`")
            };
            if self.differs(Field::Plan, [before, plan].map(|plan| plan.handle.clone()), obstacle) {
                (update.plan, self.result.updated.plan) = (Some(plan.id), plan.id);
            } else {
                plan_seats = before.seats;
            }
        }
        let seats = terms.seats.clone().apply(stored.seats);
        if update.plan.is_some() && stored.seats.is_some() && terms.seats == Edit::Keep {
            let note =
                "A license keeps its own number of seats when its plan changes. For those of the plan, write `plan`";
            self.license.row.note(note);
        }
        let is_as_plan = matches!(terms.seats, Edit::Set(seats) if stored.seats.is_none() && seats == plan_seats);
        if seats != stored.seats && !is_as_plan {
            let with_seats = UpdateLicense {
                seats: Some(seats),
                ..update.clone()
            };
            let obstacle = self.refusal(&Command::UpdateLicense(with_seats));
            let texts = [stored.seats, seats].map(|seats| match seats {
                None => format!("{plan_seats}, as the plan"),
                Some(UNLIMITED) => "unlimited".to_owned(),
                Some(seats) => seats.to_string(),
            });
            if self.differs(Field::Seats, texts, obstacle.as_deref()) {
                (update.seats, self.result.updated.seats) = (Some(seats), seats);
            }
        }
        if let Some(own) = terms.entitlements.as_ref().filter(|own| *own.0 != stored.entitlements) {
            let before = EntitlementsBody(stored.entitlements.clone().into());
            let texts = [&before, own].map(|own| serde_json::json!(own).to_string());
            let obstacle = self.ledger.site().map(|_| "the grant sets the entitlements of a site");
            if self.differs(
                Field::Entitlements,
                texts,
                obstacle.or(self.outgrows(self.result.updated.plan, &own.0)),
            ) {
                update.entitlements = Some((*own.0).clone());
                self.result.updated.entitlements = (*own.0).clone();
            }
        }
        update
    }

    fn outgrows(&self, plan: PlanId, own: &Entitlements) -> Option<&'static str> {
        let plan = self.ledger.plan(plan)?;
        let after = merged(&plan.terms.entitlements, own);
        let fits = TokenLimits::SMALL.holds(&self.ledger.product(plan.product)?.code, &plan.code, &after);
        (!fits && self.ledger.fits_small_token(self.stored.id)).then_some(
            "clients that accept only small tokens would be refused; confirm this with `usher license update`",
        )
    }

    /// Compares the license's additional dates.
    fn dates(&mut self) {
        let (terms, mut dates) = (&self.license.terms, self.ledger.dates(self.stored.id));
        if (self.ledger.fallen_back(self.stored.id)).is_some_and(|free| free.plan != self.stored.plan) {
            dates.updates_until = self.ledger.statements(self.stored).paid_terms().updates_until;
        }
        self.result.late = dates.late;
        let obstacle = self.ledger.site().map(|_| "the grant sets the dates of a site");
        if let Some(late) = terms.late.filter(|late| *late != dates.late)
            && self.differs(Field::Late, [dates.late, late].map(duration), obstacle)
        {
            self.result.late = late;
            self.statements.push(Statement::Late(late));
        }
        if let Some(until) = terms
            .updates_until
            .filter(|until| is_other(*until, dates.updates_until))
        {
            let texts = [dates.updates_until, until.at()].map(|at| self.context.calendar.text(at, Field::UpdatesUntil));
            if self.differs(Field::UpdatesUntil, texts, obstacle) {
                self.statements.push(Statement::UpdatesUntil(until.at()));
            }
        }
    }

    fn end(&mut self) {
        let (License { terms, row, .. }, stored) = (self.license, self.stored);
        let of_term = terms
            .term
            .and_then(|term| self.context.calendar.after(stored.starts_at, term).ok());
        let Some(end) = of_term.map(When::At).or(terms.ends) else {
            // Many shops empty the cell when a customer upgrades to a lifetime license.
            let is_running = terms.key.is_some() && terms.status.is_none_or(|status| status == Status::Active);
            if is_running && stored.expires_at.is_some() && row.sheet.has(Field::Ends) && row.get(Field::Ends).is_none()
            {
                row.ask(Field::Ends, [KEEPS_END, NO_END]);
            }
            return;
        };
        if matches!(end, When::FromNow(_)) && terms.status != Some(Status::Expired) {
            row.note(
                "An end that is written as a duration from now is not compared with the end of an existing \
                license",
            );
        }
        let exported = end
            .at()
            .zip(stored.expires_at)
            .filter(|_| row.sheet.columns.is_exported);
        let has_lost_time = exported.is_some_and(|(end, stored)| self.context.calendar.is_day_of(end, stored));
        if has_lost_time || !is_other(end, stored.expires_at) {
            return;
        }
        let (license, expires_at) = (stored.id, end.at());
        let command = Command::ExtendLicense { license, expires_at };
        let is_early = expires_at.is_some_and(|end| end <= stored.starts_at);
        let obstacle = is_early.then(|| "the end is not after the license's start".to_owned());
        let texts = [stored.expires_at, expires_at].map(|at| self.context.calendar.text(at, Field::Ends));
        if self.differs(
            Field::Ends,
            texts,
            obstacle.or_else(|| self.refusal(&command)).as_deref(),
        ) {
            if expires_at.is_some_and(|end| stored.expires_at.is_none_or(|before| end < before)) {
                row.note("The table has an earlier end than the existing license");
            }
            self.result.updated.expires_at = expires_at;
            self.statements.push(Statement::End(expires_at));
        }
    }

    /// Compares the status. An import only suspends or ends a license, which can be undone. It never revokes, and never lifts a block
    /// that a person has set.
    fn status(&mut self) {
        let texts = |stored: &str, file: &str| [stored.to_owned(), file.to_owned()];
        match (&self.stored.status, self.license.terms.status) {
            (LicenseStatus::Active, Some(Status::Cancelled)) if self.stored.expires_at.is_some() => {}
            (LicenseStatus::Active, _) if self.license.terms.is_void() => {
                if !self.differs(Field::Status, texts("active", "suspended"), None) {
                    return;
                }
                let reason = Cause::Import.reason().into();
                self.result.updated.status = LicenseStatus::Suspended { reason };
                self.statements.push(Statement::Suspended(Cause::Import, true));
            }
            (LicenseStatus::Active, Some(Status::Expired))
                if self.stored.expires_at.is_none_or(|end| end > self.ledger.at()) =>
            {
                let now = self.ledger.at();
                let obstacle = (now <= self.stored.starts_at).then_some("the license has not started");
                if self.differs(Field::Status, texts("active", "expired"), obstacle) {
                    self.result.updated.expires_at = Some(now);
                    self.statements.push(Statement::End(Some(now)));
                }
            }
            (LicenseStatus::Suspended { .. }, _) if self.license.terms.says_active => {
                let obstacle = "an import lifts only its own suspensions; use `usher license reinstate`";
                let causes = self.ledger.suspended_for(self.stored);
                let obstacle = (!causes.contains(&Cause::Import)).then_some(obstacle);
                if self.differs(Field::Status, texts("suspended", "active"), obstacle) {
                    self.statements.push(Statement::Suspended(Cause::Import, false));
                    if causes == [Cause::Import] {
                        self.result.updated.status = LicenseStatus::Active;
                    }
                }
            }
            (LicenseStatus::Revoked { .. }, Some(Status::Active)) => {
                self.differs(Field::Status, texts("revoked", "active"), None);
            }
            _ => {}
        }
    }
}

/// Whether a cell's time clearly differs from the stored time.
fn is_other(cell: When, stored: Option<At>) -> bool {
    match (cell, stored) {
        (When::FromNow(_), _) | (When::Never, None) => false,
        (When::At(at), Some(stored)) => distance(at, stored) >= SAME_TIME,
        _ => true,
    }
}

fn distance(one: At, other: At) -> Span {
    Span::from_ms(one.ms().abs_diff(other.ms()))
}

fn duration(length: Span) -> String {
    match length.secs_ceil() {
        0 => "none".to_owned(),
        seconds if seconds.is_multiple_of(86_400) => format!("{}d", seconds / 86_400),
        seconds => format!("{seconds}s"),
    }
}

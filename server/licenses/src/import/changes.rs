//! The commands that bring the ledger to what a table asks for, and the report about them.
//!
//! The ledger is locked for one license at a time, so that a large table does not delay seats.

use std::collections::VecDeque;

use ledger::Ledger;
use ledger::catalogue::{CreateCustomer, LicenseStatus, SeatLimit};
use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::time::Span;
use ledger::write::Write;
use usher_api::free_plan::as_sold;
use usher_api::http::id::Id;
use usher_api::http::time::Timestamp;

use super::access::{Access, Effect};
use super::calendar::When;
use super::customers::Customer;
use super::differences::{self, Comparison};
use super::headings::Field;
use super::new_license::NewLicenses;
use super::recognise::{identity, stored_licenses};
use super::report::{ImportReport, ImportState, ImportedCustomer, ImportedLicense};
use super::sheet::Row;
use super::shops::Status;
use super::wanted::{Context, License, Wanted};
use crate::licenses::pools;

const BLOCKED: &str = "Suspended, revoked and refunded licenses are not created";
const MOVED: &str = "Rows whose license belongs to another customer are left out. To import these rows, name the \
    license's current customer in them";
const REVOKED: &str = "Revoked licenses get no named seats";
const OTHER_KEY: &str =
    "Existing licenses keep their keys. Keys that were replaced or created elsewhere cannot be shown";

/// A command, with the number of the row that causes it.
pub(super) type Step = (u64, Command);

/// The steps for customers, for licenses and for named seats. Each stage depends on the previous one.
pub(super) type Stages = [VecDeque<Step>; 3];

#[derive(Default)]
pub(super) struct Changes {
    pub(super) stages: Stages,
    pub(super) report: ImportReport,
}

struct Builder<'a> {
    context: &'a Context<'a>,
    /// Whether differences are applied.
    updates: bool,
    new_licenses: NewLicenses,
    changes: Changes,
}

impl Changes {
    pub(super) fn of<'a>(wanted: &'a Wanted<'a>, context: &'a Context<'a>, updates: bool) -> Self {
        let mut builder = Builder {
            context,
            updates,
            new_licenses: NewLicenses::default(),
            changes: Self::default(),
        };
        for customer in &wanted.customers.all {
            if let Some(row) = customer.row {
                builder.customer(customer, row);
            }
        }
        for (license, stored) in wanted.licenses.iter().zip(stored_licenses(wanted, context)) {
            if !license.row.is_refused() {
                builder.license(&wanted.customers.all[license.customer], license, stored);
            }
        }
        let mut changes = builder.changes;
        changes.report.differences.sort_by_key(|difference| difference.row);
        changes.report.difference_count = changes.report.differences.len();
        changes.report.license_count = changes.report.licenses.len();
        changes.count();
        changes
    }

    /// Counts the steps that remain.
    pub(super) fn count(&mut self) {
        let [customers, licenses, seats] = &self.stages;
        let is_new = |(_, command): &&Step| creates(command);
        self.report.new.customers = customers.iter().filter(is_new).count();
        self.report.new.licenses = licenses.iter().filter(is_new).count();
        self.report.new.named_seats = seats.len();
        self.report.remaining = self.stages.iter().map(VecDeque::len).sum();
    }
}

impl<'a> Builder<'a> {
    fn customer(&mut self, customer: &Customer<'_>, row: Row<'_>) {
        let Changes {
            stages: [steps, ..],
            report,
        } = &mut self.changes;
        if let Some(stored) = &customer.stored {
            if let Some(name) = customer.said.name.as_deref().filter(|_| self.updates) {
                let check = |ledger: &Ledger| pools::check_renaming(ledger, stored.id, name);
                if let Err(problem) = self.context.api.cluster().ledger(check) {
                    return row.refuse(Field::Customer, problem);
                }
            }
            let (differences, command) = differences::of_customer(customer, stored, row.number());
            steps.extend((self.updates && !differences.is_empty()).then_some((row.number(), command)));
            return report.differences.extend(differences);
        }
        let (reference, name, email) = (customer.reference(), customer.name(), customer.said.email.clone());
        if customer.said.name.is_none() && email.is_none() && !row.is_refused() {
            // If the table has a column for names or users, an unknown reference without a name is probably a typo.
            let needs_name = [Field::Customer, Field::Company, Field::User]
                .into_iter()
                .any(|field| row.sheet.has(field));
            if needs_name && row.get(Field::Key).is_none() {
                let problem = format!(
                    "missing, and there is no customer {reference} yet; add the name, or correct the reference"
                );
                return row.refuse(Field::Customer, problem);
            }
            row.note("New customers with neither a name nor an address get their reference as their name");
        }
        let create = CreateCustomer {
            id: customer.id,
            name: name.as_str().into(),
            email: email.as_deref().map(Into::into),
            reference: Some(reference.as_str().into()),
        };
        steps.push_back((row.number(), Command::CreateCustomer(create)));
        report.new_customers.push(ImportedCustomer { reference, name, email });
    }

    fn license(&mut self, customer: &Customer<'_>, license: &'a License<'a>, stored: Option<LicenseId>) {
        let (api, row) = (self.context.api, license.row);
        let (id, key) = identity(api, customer.id, license);
        let hash = api.lookup().license_key(key.reveal());
        let mut shown = ImportedLicense {
            row: row.number(),
            id: Id(stored.unwrap_or(id)),
            state: ImportState::New,
            reference: customer.reference(),
            customer: customer
                .said
                .name
                .clone()
                .filter(|_| self.updates)
                .unwrap_or_else(|| customer.name()),
            plan: license.plan.handle.clone(),
            seats: None,
            starts_at: None,
            expires_at: None,
            first_use_term_seconds: license.terms.first_use_term.map(Span::secs_ceil),
            updates_until: license.terms.updates_until.and_then(When::at).map(Timestamp),
            users: license.users.keys().cloned().collect(),
            license_key: Some(key.reveal().to_owned()),
            key_hint: key.hint().to_owned(),
        };
        if stored.is_none() && license.terms.is_void() {
            row.has_effect(Effect::NotImported);
            return row.note(BLOCKED);
        }
        if stored.is_some_and(|id| !api.cluster().ledger(|ledger| ledger.is_license_of(customer.id, id))) {
            return row.note(MOVED);
        }
        api.cluster().ledger(|ledger| {
            if let Some(stored) = stored.and_then(|id| ledger.license(id)) {
                // An export has the free plan of a license that has fallen back. Other tables have what was sold.
                let sold = as_sold(ledger, stored);
                let stored = if license.plan.id == stored.plan { stored } else { &*sold };
                let compared = Comparison::of(self.context, ledger, license, stored, hash);
                self.record_effects(ledger, license, stored, &compared);
                self.existing(stored, compared, &mut shown);
                let term = ledger
                    .dates(stored.id)
                    .waiting_term()
                    .filter(|_| shown.expires_at.is_none());
                shown.first_use_term_seconds = term.map(Span::secs_ceil);
                if !matches!(shown.state, ImportState::Updated) || license.terms.updates_until.is_none() {
                    shown.updates_until = ledger.dates(stored.id).updates_until.map(Timestamp);
                }
                if stored.key != hash {
                    shown.license_key = None;
                    row.note(OTHER_KEY);
                }
            } else {
                let command = self
                    .new_licenses
                    .create(self.context, ledger, license, customer.id, hash, &mut shown);
                self.changes.stages[1].push_back((row.number(), command));
                let access = Access {
                    is_blocked: false,
                    starts: shown.starts_at.map(|start| start.0),
                    until: shown
                        .expires_at
                        .map(|end| end.0.after(license.terms.late.unwrap_or_default())),
                    seats: shown.seats.unwrap_or(license.plan.seats),
                };
                row.has_effect(access.when_new(ledger.at()));
            }
            self.named_seats(ledger, license, &shown);
        });
        if !row.is_refused() {
            self.changes.report.licenses.push(shown);
        }
    }

    fn record_effects(
        &self,
        ledger: &Ledger,
        License { row, terms, .. }: &License<'_>,
        stored: &ledger::catalogue::License,
        compared: &differences::Compared,
    ) {
        let before = (stored, ledger.dates(stored.id).late);
        let after = if self.updates {
            (&compared.updated, compared.late)
        } else {
            before
        };
        let [old, new] = [before, after].map(|(license, late)| {
            let plan_seats = self.context.plans.get(license.plan).map_or(1, |plan| plan.seats);
            Access::of(license, late, plan_seats)
        });
        let is_denied = terms.is_void() || terms.status == Some(Status::Expired);
        let has_other_status = compared.differences.iter().any(|it| it.field == Field::Status);
        for effect in new.since(old, ledger.at()) {
            row.has_effect(match effect {
                Effect::KeepsWorking if is_denied && has_other_status => Effect::WorksAgainstTable,
                effect => effect,
            });
        }
        if (after.0.plan, &after.0.entitlements) != (stored.plan, &stored.entitlements) {
            row.has_effect(Effect::OtherTerms);
        }
    }

    fn existing(
        &mut self,
        stored: &ledger::catalogue::License,
        mut compared: differences::Compared,
        shown: &mut ImportedLicense,
    ) {
        let is_updated = self.updates && !compared.commands.is_empty();
        let after = if is_updated { &compared.updated } else { stored };
        shown.state = match compared.differences[..] {
            _ if is_updated => ImportState::Updated,
            [] => ImportState::Unchanged,
            _ => ImportState::Differs,
        };
        if let Some(plan) = self.context.plans.get(after.plan) {
            shown.plan.clone_from(&plan.handle);
        }
        (shown.seats, shown.key_hint) = (after.seats, after.key_hint.to_string());
        (shown.starts_at, shown.expires_at) = (Some(Timestamp(after.starts_at)), after.expires_at.map(Timestamp));
        for difference in &mut compared.differences {
            difference.reference.clone_from(&shown.reference);
        }
        self.changes.report.differences.extend(compared.differences);
        if is_updated {
            self.changes.stages[1].extend(compared.commands.into_iter().map(|command| (shown.row, command)));
        }
    }

    fn named_seats(&mut self, ledger: &Ledger, license: &License<'_>, shown: &ImportedLicense) {
        let (Id(id), lookup) = (shown.id, self.context.api.lookup());
        let holders = license
            .users
            .iter()
            .map(|(email, row)| (*row, email, lookup.address_holder(id, email)));
        let mut users: Vec<_> = holders
            .filter(|(.., holder)| ledger.assignment(id, *holder).is_none())
            .collect();
        let stored = ledger.license(id);
        if !users.is_empty() && stored.is_some_and(|stored| matches!(stored.status, LicenseStatus::Revoked { .. })) {
            return license.row.note(REVOKED);
        }
        users.sort_by_key(|(row, ..)| row.number());
        let kept = stored.filter(|_| !matches!(shown.state, ImportState::Updated));
        let limit = kept.and_then(|stored| ledger.seat_limit(stored)).map(SeatLimit::seats);
        let seats = limit.or(shown.seats).unwrap_or(license.plan.seats);
        let free = seats.saturating_sub(ledger.assigned(id)) as usize;
        for (at, (row, email, holder)) in users.into_iter().enumerate() {
            if at < free {
                let (license, email) = (id, email.as_str().into());
                self.changes.stages[2].push_back((row.number(), Command::AssignSeat { license, holder, email }));
            } else {
                let problem =
                    format!("no seat is left for {email}: the license has {seats}; give it more, or remove the row");
                row.refuse(Field::User, problem);
            }
        }
    }
}

fn creates(command: &Command) -> bool {
    let license = command.license_write().map(|put| put.license);
    matches!(command, Command::CreateCustomer(_)) || matches!(license, Some(Write::Create(_)))
}

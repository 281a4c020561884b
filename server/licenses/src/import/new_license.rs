//! Builds the command for a new license, and checks that the ledger will accept it after the commands of the earlier
//! rows.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Dates, FirstUse, LicenseSetting, PutLicense, Term};
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId, PlanId, SecretHash};
use ledger::site::POOLS_MAX;
use ledger::time::{At, Span};
use ledger::write::Write;
use usher_api::clocks::today_is_unknown;
use usher_api::counting::LicenseKind;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;

use super::calendar::When;
use super::headings::Field;
use super::report::ImportedLicense;
use super::terms::DAY;
use super::wanted::{Context, License};
use crate::licenses::pools::Naming;

/// No grant has room for more pools, so further rows are refused anyway.
const NAMES_COMPARED_MAX: usize = 16 * POOLS_MAX;

/// The new licenses of the rows so far.
#[derive(Default)]
pub(super) struct NewLicenses {
    /// The row of each key.
    keys: BTreeMap<SecretHash, u64>,
    /// At a site, the seats of the new licenses of each plan.
    pools: BTreeMap<PlanId, BTreeMap<LicenseId, u32>>,
    /// At a site, the names of the new licenses.
    names: Vec<Naming>,
}

impl NewLicenses {
    /// Checks a license, and adds its seats and dates to `shown`.
    pub(super) fn create(
        &mut self,
        context: &Context<'_>,
        ledger: &Ledger,
        license: &License<'_>,
        customer: CustomerId,
        key: SecretHash,
        shown: &mut ImportedLicense,
    ) -> Command {
        let License { row, plan, terms, .. } = license;
        let expires_at = terms.ends.and_then(When::at);
        let past_end = expires_at.filter(|end| *end <= ledger.at());
        let starts_at = match (terms.starts, past_end) {
            (None, Some(end)) => Some(At::from_ms(end.ms().saturating_sub(DAY.ms()))),
            // The start is stored explicitly, so that a later comparison with the table counts the term from the same
            // moment.
            (None, None) => terms.term.map(|_| ledger.at()),
            (start, _) => start,
        };
        if let Some(problem) = today_is_unknown(context.api, ledger) {
            for field in terms.counted_from_today() {
                row.refuse(field, problem.to_owned());
            }
        }
        if past_end.is_some() {
            row.note("Some new licenses have ended already");
        }
        if terms.starts.is_some_and(|start| start > ledger.at()) {
            row.note("Some new licenses start in the future");
        }
        if plan.is_archived {
            row.note("Some new licenses have an archived plan");
        }
        let is_exported = row.sheet.columns.is_exported && row.get(Field::Id).is_some();
        let updates_days = ledger.plan_settings(plan.id).updates_days;
        // Redeemable keys count their updates from the first use, as those of a batch do, unless the table decides.
        let first_updates = updates_days.filter(|_| context.is_redeemable && !row.sheet.has(Field::UpdatesUntil));
        let has_period = row.sheet.has(Field::UpdatesUntil) || (updates_days.is_some() && first_updates.is_none());
        if has_period && terms.updates_until.is_none() && !row.sheet.columns.is_exported {
            row.note("New licenses without an end of updates get all updates");
        }
        if terms.ends.is_none() && terms.first_use_term.is_none() && !is_exported && ledger.site().is_none() {
            row.note("New licenses without an end in the table never end");
        }
        if row.get(Field::Ends) == Some("0") {
            row.note("New licenses whose end is 0 never end");
        }
        let create = CreateLicense {
            id: shown.id.0,
            plan: plan.id,
            customer,
            key,
            key_hint: shown.key_hint.as_str().into(),
            seats: terms.seats.clone().apply(None),
            starts_at,
            expires_at,
            entitlements: terms.entitlements.as_ref().map_or_default(|own| (*own.0).clone()),
        };
        let dates = Dates {
            updates_until: terms.updates_until.and_then(When::at),
            late: terms.late.unwrap_or_default(),
            term: terms.first_use_term.map(|length| Term {
                length,
                started_at: None,
            }),
        };
        self.check_key(ledger, license, &create);
        self.check_pool_name(ledger, license, &create, &shown.customer);
        check_dates(ledger, license, dates);
        let granted_until = self
            .check_grant(ledger, license, &create)
            .unwrap_or_else(|(field, problem)| {
                row.refuse(field, problem);
                None
            });
        (shown.seats, shown.starts_at) = (create.seats, starts_at.map(Timestamp));
        shown.expires_at = expires_at.or(granted_until).map(Timestamp);
        let mut settings = Vec::from_iter((dates != Dates::default()).then_some(LicenseSetting::Dates(dates)));
        if context.is_redeemable {
            if ledger.site().is_some() || LicenseKind::of(ledger, plan.id) == LicenseKind::Trial {
                row.refuse(Field::Plan, "a trial and a pool of a site cannot be redeemable");
            }
            row.note("Any holder of a new license's key can move that license to their own account");
            settings.push(LicenseSetting::Redeemable(true));
        }
        if let Some(days) = first_updates {
            row.note("New licenses get the updates of their plan from their first use");
            let updates = Some(Span::from_ms(DAY.ms() * u64::from(days)));
            settings.push(LicenseSetting::FirstUse(Some(FirstUse::Waiting { updates })));
        }
        let license = Write::Create(create);
        PutLicense { license, settings }.into()
    }

    fn check_key(&mut self, ledger: &Ledger, License { row, .. }: &License<'_>, create: &CreateLicense) {
        let stored = ledger.license_by_key(&create.key).filter(|other| other.id != create.id);
        let above = || {
            self.keys
                .insert(create.key, row.number())
                .map(|first| format!("row {first}"))
        };
        if let Some(other) = stored.map(|other| other.id.to_string()).or_else(above) {
            row.refuse(
                Field::Key,
                format!("{other} has the same key; each license needs its own"),
            );
        }
    }

    fn check_pool_name(&mut self, ledger: &Ledger, license: &License<'_>, create: &CreateLicense, name: &str) {
        if ledger.site().is_none() || license.row.is_refused() || self.names.len() >= NAMES_COMPARED_MAX {
            return;
        }
        let naming = Naming {
            pool: create.id,
            name: name.to_owned(),
            customer: create.customer,
            plan: create.plan,
        };
        if let Err(problem) = naming.check(ledger, &self.names) {
            license.row.refuse(Field::Customer, problem);
        }
        self.names.push(naming);
    }

    /// At a site, checks that a new license fits into the grant together with the rows above it, and returns the grant's end.
    fn check_grant(
        &mut self,
        ledger: &Ledger,
        license: &License<'_>,
        create: &CreateLicense,
    ) -> Result<Option<At>, (Field, String)> {
        let Some(site) = ledger.site() else {
            return Ok(None);
        };
        let verdict = |field| {
            let checked = ledger.check_grant(&Command::CreateLicense(create.clone()));
            checked.map_err(|rejection| (field, ApiError::from(rejection).problem("").detail))
        };
        let Some(allotment) = site.allotments.iter().find(|allotment| allotment.plan == create.plan) else {
            return verdict(Field::Plan).map(|()| None);
        };
        let new = self.pools.entry(create.plan).or_default();
        new.insert(create.id, create.seats.unwrap_or(license.plan.seats));
        // An earlier attempt of this import may have created some of the new licenses meanwhile. They must not count
        // twice.
        let stored = allotment.pools.iter().filter(|pool| !new.contains_key(pool));
        let pools: Vec<u32> = stored
            .map(|pool| ledger.pooled_seats(*pool))
            .chain(new.values().copied())
            .collect();
        if pools.len() > POOLS_MAX {
            return Err((
                Field::Plan,
                format!("a license of the grant can have at most {POOLS_MAX} pools"),
            ));
        }
        let (limit, seats) = (allotment.limit, pools.into_iter().fold(0, u32::saturating_add));
        if seats > limit {
            let problem = format!("the grant allows {limit} seats, and with this row the pools have {seats}");
            return Err((Field::Seats, problem));
        }
        if !allotment.pools.contains(&create.id) {
            verdict(if create.entitlements.is_empty() {
                Field::Ends
            } else {
                Field::Entitlements
            })?;
        }
        Ok(Some(allotment.ends_at))
    }
}

fn check_dates(ledger: &Ledger, license: &License<'_>, dates: Dates) {
    let mut fields = [Field::FirstUseTerm, Field::Late, Field::UpdatesUntil].into_iter();
    let Some(field) = fields.find(|field| dates != Dates::default() && license.row.get(*field).is_some()) else {
        return;
    };
    if ledger.site().is_some() {
        license
            .row
            .refuse(field, "the grant sets the dates of a site; leave this out");
    }
}

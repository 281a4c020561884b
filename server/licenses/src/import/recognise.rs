//! Matches each license of the table with a stored license, however that license was created.
//!
//! Licenses cannot be deleted, so duplicates must be avoided. A customer gets a second license of a plan only from a
//! row with its own key, reference or id.

use std::collections::{BTreeMap, BTreeSet};

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::{CustomerId, LicenseId, PlanId};
use pasted::LicenseKey;
use usher_api::Api;
use usher_api::counting::LicenseKind;

use super::headings::Field;
use super::plans::Plan;
use super::report::ImportOption;
use super::wanted::{Context, License, LicenseName, Wanted};
use crate::licenses::list::by_reference;

/// The id and the key that an import gives a license. They are the same on every node and in every repetition.
pub(super) fn identity(api: &Api, customer: CustomerId, license: &License<'_>) -> (LicenseId, LicenseKey) {
    let (id, made) = derived(api, customer, license.plan, &license.name);
    match (&license.name, &license.terms.key) {
        // The id is derived from the imported key and never changes. A repeated import therefore finds the license
        // after a key rotation, and does not bring the old key back.
        (LicenseName::Key(_), Some(key)) => {
            let bytes = api.lookup().derive("license by key", b"", key.reveal());
            (LicenseId::from_bytes(std::array::from_fn(|at| bytes[at])), key.clone())
        }
        (_, key) => (id, key.clone().unwrap_or(made)),
    }
}

fn derived(api: &Api, customer: CustomerId, plan: &Plan, name: &LicenseName) -> (LicenseId, LicenseKey) {
    let (id, random) = match name {
        LicenseName::Own(own) => by_reference(api, customer, &format!("{} {own}", plan.handle)),
        LicenseName::Key(_) | LicenseName::None => by_reference(api, customer, &plan.handle),
    };
    (LicenseId::from_bytes(id), LicenseKey::new(&plan.key_prefix, random))
}

/// Finds the stored license for each of [`Wanted::licenses`]. Exact matches are made first, so that a vague match
/// cannot take a license that belongs to another row.
pub(super) fn stored_licenses(wanted: &Wanted<'_>, context: &Context<'_>) -> Vec<Option<LicenseId>> {
    let mut search = Search {
        context,
        rows: BTreeMap::new(),
        unclaimed: BTreeMap::new(),
    };
    let mut found = vec![None; wanted.licenses.len()];
    for step in [Search::exact, Search::of_plan, Search::as_made, Search::of_product] {
        for (license, found) in wanted.licenses.iter().zip(&mut found) {
            if found.is_none() && !license.row.is_refused() {
                *found = step(&mut search, wanted.customers.all[license.customer].id, license);
                search.claim(*found, license);
            }
        }
        // The next step counts only what is still unclaimed.
        search.unclaimed.clear();
    }
    search.refuse_doubling(wanted, &found);
    found
}

struct Search<'a> {
    context: &'a Context<'a>,
    /// The row of each stored license that was found.
    rows: BTreeMap<LicenseId, u64>,
    /// For each customer, by plan: the licenses that no row had matched when the current step began, and whether each
    /// is revoked.
    unclaimed: BTreeMap<CustomerId, BTreeMap<PlanId, Vec<(LicenseId, bool)>>>,
}

impl Search<'_> {
    fn claim(&mut self, id: Option<LicenseId>, license: &License<'_>) {
        if let Some(first) = id.and_then(|id| self.rows.insert(id, license.row.number())) {
            let field = license.found.map_or(Field::Plan, |(_, field)| field);
            license
                .row
                .refuse(field, format!("row {first} is the same license; remove one of them"));
        }
    }

    /// Refuses a table that was imported before and has since gained a column with references or keys. Importing it
    /// would duplicate most licenses.
    fn refuse_doubling(&self, wanted: &Wanted<'_>, found: &[Option<LicenseId>]) {
        let first_of = |license: &License<'_>| {
            let customer = wanted.customers.all[license.customer].id;
            (
                customer,
                derived(self.context.api, customer, license.plan, &LicenseName::None).0,
            )
        };
        // These licenses have their own row in the table, even if another import has created them since the search.
        let unnamed = wanted.licenses.iter().filter(|it| it.name == LicenseName::None);
        let in_table: BTreeSet<_> = unnamed.map(|license| first_of(license).1).collect();
        let doubles = |license: &&License<'_>| {
            let (customer, first) = first_of(license);
            let stands = |stored: &ledger::catalogue::License| !matches!(stored.status, LicenseStatus::Revoked { .. });
            !in_table.contains(&first)
                && self.is_free(first, customer, license)
                && self.ledger(|ledger| ledger.license(first).is_some_and(stands))
        };
        let new = wanted.licenses.iter().zip(found).filter(|(_, found)| found.is_none());
        let new = new
            .map(|(license, _)| license)
            .filter(|license| !license.terms.is_void());
        let doubling: Vec<_> = new.filter(doubles).collect();
        let [first, _, ..] = doubling[..] else { return };
        if doubling.len() * 2 > wanted.licenses.len() {
            let field = if first.terms.key.is_some() {
                Field::Key
            } else {
                Field::License
            };
            let (rows, row, sheet) = (doubling.len(), first.row.number(), first.row.sheet);
            let problem = format!(
                "{rows} rows, such as row {row}, would get a second license beside one that was imported without the \
                 column {}. If the rows mean the existing licenses, ignore the column. If they are further purchases, \
                 add a row for each existing license, and leave that column empty in it",
                sheet.heading(field).unwrap_or_else(|| field.heading())
            );
            sheet.findings.borrow_mut().refuse_table(problem, ImportOption::Columns);
        }
    }

    fn ledger<T>(&self, read: impl FnOnce(&Ledger) -> T) -> T {
        self.context.api.cluster().ledger(read)
    }

    /// Matches a license by the id or key in its row, or by the id that an earlier import gave it.
    fn exact(&mut self, customer: CustomerId, license: &License<'_>) -> Option<LicenseId> {
        let own = identity(self.context.api, customer, license).0;
        let (id, field) = license.found.unwrap_or((own, Field::Key));
        let stored = self.ledger(|ledger| ledger.license(id).cloned())?;
        let is_as_imported = stored.customer == customer
            && stored.plan == license.plan.id
            && !matches!(stored.status, LicenseStatus::Revoked { .. });
        if license.name == LicenseName::None {
            // If the license was moved, changed plan or was revoked, another license may have replaced it. The later
            // steps decide.
            return is_as_imported.then_some(id);
        }
        let may_have_moved = id == own && stored.version > 1;
        if stored.customer == customer || may_have_moved {
            return Some(id);
        }
        let problem = match field {
            Field::Id => format!("{id} belongs to another customer; leave it out for a new license"),
            _ => format!(
                "{id} has the same key, and belongs to another customer; each license needs its own. If the customer \
                 has a new address or reference, update the customer in usher first. If the license has a new owner, \
                 move the license"
            ),
        };
        license.row.refuse(field, problem);
        None
    }

    /// Matches the license that an earlier import created from this row, even if it has changed since.
    fn as_made(&mut self, customer: CustomerId, license: &License<'_>) -> Option<LicenseId> {
        let id = identity(self.context.api, customer, license).0;
        self.ledger(|ledger| ledger.license(id).map(drop))?;
        let Some(other) = self.rows.get(&id) else {
            return Some(id);
        };
        let problem = format!(
            "row {other} already matches this row's license; to create a new license, give this row a \
                reference in a column `License`"
        );
        license.row.refuse(Field::Plan, problem);
        None
    }

    fn of_plan(&mut self, customer: CustomerId, license: &License<'_>) -> Option<LicenseId> {
        let api = self.context.api;
        let id = match &license.name {
            LicenseName::None => return self.only(customer, license, &[license.plan.id], true),
            // Matches a license that was created through the API with this `reference`.
            LicenseName::Own(own) => LicenseId::from_bytes(by_reference(api, customer, own).0),
            // Version 0.2.0 did not derive the id from the key, and the key may have been replaced since.
            LicenseName::Key(_) => {
                let (id, made) = derived(api, customer, license.plan, &license.name);
                let made = api.lookup().license_key(made.reveal());
                self.ledger(|ledger| {
                    ledger
                        .license(id)
                        .filter(|stored| stored.version > 1 && stored.key != made)
                        .map(|_| id)
                })?
            }
        };
        self.is_free(id, customer, license).then_some(id)
    }

    /// Matches a license that has moved to another plan of the product.
    fn of_product(&mut self, customer: CustomerId, license: &License<'_>) -> Option<LicenseId> {
        let Context { api, plans, .. } = *self.context;
        if self.unclaimed(customer).is_empty() {
            return None;
        }
        // A trial never matches a paid license, and vice versa.
        let plans = plans
            .of_product(license.plan.product)
            .filter(|plan| ![plan.kind, license.plan.kind].contains(&LicenseKind::Trial));
        let found = match &license.name {
            // A row for the refund of one plan must not suspend a paid license of another plan.
            LicenseName::None if license.terms.is_void() => None,
            LicenseName::None => self.only(customer, license, &plans.map(|plan| plan.id).collect::<Vec<_>>(), false),
            LicenseName::Own(_) => {
                let mut ids = plans.map(|plan| derived(api, customer, plan, &license.name).0);
                ids.find(|id| self.is_free(*id, customer, license))
            }
            LicenseName::Key(_) => None,
        };
        if found.is_none() && self.unclaimed(customer).contains_key(&license.plan.id) {
            license.row.note(
                "Rows with their own key or reference get a new license, although the customer already has one \
                    of the same plan",
            );
        }
        found
    }

    /// Whether a stored license belongs to the customer and the row's product, and no row has matched it yet.
    fn is_free(&self, id: LicenseId, customer: CustomerId, license: &License<'_>) -> bool {
        let product = self.ledger(|ledger| {
            let stored = ledger.license(id).filter(|stored| stored.customer == customer)?;
            Some(ledger.plan(stored.plan)?.product)
        });
        product == Some(license.plan.product) && !self.rows.contains_key(&id)
    }

    /// Returns the customer's only unmatched license of these plans. With `or_revoked`, a revoked license matches if
    /// there is no other.
    fn only(
        &mut self,
        customer: CustomerId,
        license: &License<'_>,
        plans: &[PlanId],
        or_revoked: bool,
    ) -> Option<LicenseId> {
        let unclaimed = self.unclaimed(customer);
        let mut all: Vec<_> = plans
            .iter()
            .filter_map(|plan| unclaimed.get(plan))
            .flatten()
            .copied()
            .collect();
        all.retain(|(id, is_revoked)| !self.rows.contains_key(id) && (or_revoked || !is_revoked));
        all.sort_by_key(|(_, is_revoked)| *is_revoked);
        if let [(one, false), (other, false), ..] = all[..] {
            let problem = format!(
                "this row matches several licenses of the customer, such as {one} and {other}; choose one in a column \
                 `Id`, or give a new license a reference in a column `License`"
            );
            license.row.refuse(Field::Plan, problem);
            return None;
        }
        all.first().map(|(id, _)| *id)
    }

    fn unclaimed(&mut self, customer: CustomerId) -> &BTreeMap<PlanId, Vec<(LicenseId, bool)>> {
        self.unclaimed.entry(customer).or_insert_with(|| {
            let mut by_plan: BTreeMap<_, Vec<_>> = BTreeMap::new();
            self.context.api.cluster().ledger(|ledger| {
                for stored in ledger
                    .licenses_of(customer)
                    .filter(|stored| !self.rows.contains_key(&stored.id))
                {
                    let is_revoked = matches!(stored.status, LicenseStatus::Revoked { .. });
                    by_plan.entry(stored.plan).or_default().push((stored.id, is_revoked));
                }
            });
            by_plan
        })
    }
}

//! Products, plans, customers and licenses, with indexes by code and key.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::bulk::bulk;
use crate::by_hash::ByHash;
use crate::catalogue::state::settings::Settings;
use crate::catalogue::state::temporary::Temporary;
use crate::catalogue::{
    Customer, Dates, Entitlements, FirstUse, License, LicenseStatus, Move, Plan, PlanSettings, Product,
    ResolvedLicense, SeatLimit, json_bytes, merge,
};
use crate::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use crate::row::rows::Rows;
use crate::row::{LoadError, RowKey, Table};
use crate::schedule::Schedule;
use crate::time::At;

/// Products, plans, customers and licenses.
#[derive(Debug, Default)]
pub(crate) struct Catalogue {
    pub(crate) products: Rows<Product>,
    pub(crate) plans: Rows<Plan>,
    pub(crate) customers: Rows<Customer>,
    pub(crate) licenses: Rows<License>,
    pub(crate) moves: Rows<Move>,
    pub(crate) temporary: Temporary,
    pub(crate) settings: Settings,
    index: Index,
    /// For each license that has units beyond its plan's: the plan's settings with those units merged in.
    with_units: BTreeMap<LicenseId, PlanSettings>,
    /// The ends of the licenses that a free plan may follow.
    pub(crate) ends: Schedule,
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Index {
    products: BTreeMap<Arc<str>, ProductId>,
    plans: BTreeMap<(ProductId, Arc<str>), PlanId>,
    customers: BTreeMap<Arc<str>, CustomerId>,
    licenses: ByHash<LicenseId>,
    of_customer: BTreeSet<(CustomerId, LicenseId)>,
    /// Each plan's entitlements, shared by all sessions and permits of the plan.
    of_plan: BTreeMap<PlanId, Arc<Entitlements>>,
    /// For each license that overrides entitlements: the result of merging them with the plan's.
    of_license: BTreeMap<LicenseId, Arc<Entitlements>>,
    /// The licenses that override entitlements, ordered by plan and by the bytes that the overrides add to a token.
    own_bytes: BTreeSet<(PlanId, usize, LicenseId)>,
}

impl Catalogue {
    pub(crate) fn product_by_code(&self, code: &str) -> Option<&Product> {
        self.products.get(*self.index.products.get(code)?)
    }

    pub(crate) fn plan_by_code(&self, product: ProductId, code: &str) -> Option<&Plan> {
        self.plans.get(*self.index.plans.get(&(product, Arc::from(code)))?)
    }

    /// A product's plans in the order of their codes.
    pub(crate) fn plans_of(&self, product: ProductId) -> impl Iterator<Item = &Plan> {
        let found = self.index.plans.range((product, Arc::from(""))..);
        let own = found.take_while(move |((of, _), _)| *of == product);
        own.filter_map(|(_, plan)| self.plans.get(*plan))
    }

    pub(crate) fn customer_by_reference(&self, reference: &str) -> Option<&Customer> {
        self.customers.get(*self.index.customers.get(reference)?)
    }

    pub(crate) fn license_by_key(&self, key: &SecretHash) -> Option<&License> {
        self.index.license_by_key(&self.licenses, key)
    }

    /// A customer's licenses in id order.
    pub(crate) fn licenses_of(&self, customer: CustomerId) -> impl Iterator<Item = &License> {
        self.license_ids_of(customer)
            .filter_map(|license| self.licenses.get(license))
    }

    /// The ids of a customer's licenses in order.
    pub(crate) fn license_ids_of(&self, customer: CustomerId) -> impl Iterator<Item = LicenseId> {
        let first = (customer, LicenseId::from_bytes([0; 16]));
        let last = (customer, LicenseId::from_bytes([0xff; 16]));
        let found = self.index.of_customer.range(first..=last);
        found.map(|(_, license)| *license)
    }

    pub(crate) fn is_license_of(&self, customer: CustomerId, license: LicenseId) -> bool {
        self.index.of_customer.contains(&(customer, license))
    }

    /// A license's end with its late period, if it has one.
    pub(crate) fn license_end(&self, license: LicenseId) -> Option<At> {
        self.usable_until(self.licenses.get(license)?)
    }

    /// Like `license_end`, for a row that was already found.
    pub(crate) fn usable_until(&self, license: &License) -> Option<At> {
        Some(license.expires_at?.after(self.own_dates(license.id).late))
    }

    /// The dates that are stored for a license itself.
    pub(crate) fn own_dates(&self, license: LicenseId) -> Dates {
        self.settings.dates_of(license)
    }

    /// A license with its plan and product. A license's plan and a plan's product are never removed.
    pub(crate) fn terms(&self, license: LicenseId) -> Option<ResolvedLicense<'_>> {
        self.terms_of(self.licenses.get(license)?)
    }

    /// Like `terms`, for a row that was already found.
    pub(crate) fn terms_of<'a>(&'a self, license: &'a License) -> Option<ResolvedLicense<'a>> {
        let plan = self.plans.get(license.plan)?;
        let product = self.products.get(plan.product)?;
        let own = if license.entitlements.is_empty() {
            None
        } else {
            self.index.of_license.get(&license.id)
        };
        let entitlements = own.or_else(|| self.index.of_plan.get(&plan.id))?;
        let extra = self.temporary.seats.get(license.id).map_or(0, |extra| extra.seats);
        let (settings, mut dates) = (self.settings_for(license), self.own_dates(license.id));
        dates.updates_until = settings.updates_until.or(dates.updates_until);
        Some(ResolvedLicense {
            settings,
            activation: settings.activation.as_ref(),
            dates,
            license,
            plan,
            product,
            entitlements,
            seat_limit: SeatLimit::new(&plan.terms, license.seats, extra),
        })
    }

    /// The settings of a license's plan, with the units that only the license has.
    pub(crate) fn settings_for(&self, license: &License) -> &PlanSettings {
        let merged = self.with_units.get(&license.id);
        merged.unwrap_or_else(|| self.settings.of_plan(license.plan))
    }

    /// Updates the merged units of a license after its plan or settings have changed.
    pub(crate) fn merge_units(&mut self, license: LicenseId) {
        self.with_units.remove(&license);
        self.with_units.extend(self.merged(license));
    }

    /// Updates the merged units of a plan's licenses after the plan's settings have changed.
    pub(crate) fn merge_units_of_plan(&mut self, plan: PlanId) {
        let is_of_plan = |id: &&LicenseId| self.licenses.get(**id).is_some_and(|license| license.plan == plan);
        for license in self.with_units.keys().filter(is_of_plan).copied().collect::<Vec<_>>() {
            self.merge_units(license);
        }
    }

    fn merged(&self, license: LicenseId) -> Option<(LicenseId, PlanSettings)> {
        let own = self.settings.licenses.get(license)?.settings.own_units.as_ref()?;
        Some((
            license,
            self.settings.of_plan(self.licenses.get(license)?.plan).with_units(own),
        ))
    }

    fn merged_of_rows(&self) -> BTreeMap<LicenseId, PlanSettings> {
        let rows = self.settings.licenses.iter();
        rows.filter_map(|row| self.merged(row.license)).collect()
    }

    /// Updates a license's entry in [`Self::ends`], after its row or its settings have changed.
    pub(crate) fn schedule_end(&mut self, license: LicenseId) {
        let end = self.licenses.get(license).and_then(|row| self.end_before_free(row));
        self.ends.set(license, end);
    }

    /// Builds [`Self::ends`] again, after a plan has got or lost its free plan.
    pub(crate) fn schedule_ends(&mut self) {
        self.ends = self.ends_of_rows();
    }

    fn ends_of_rows(&self) -> Schedule {
        let falls_back = |plan| self.settings.of_plan(plan).falls_back_to.is_some();
        if !self.settings.plan_ids().any(falls_back) {
            return Schedule::default();
        }
        Schedule::of((self.licenses.iter()).filter_map(|row| Some((row.id, self.end_before_free(row)?))))
    }

    fn end_before_free(&self, license: &License) -> Option<At> {
        self.settings.of_plan(license.plan).falls_back_to?;
        let is_open = license.status == LicenseStatus::Active && !self.waits_for_buyer(license.id);
        let declined = self.settings.listed(license.id).expired_at;
        (self.usable_until(license)).filter(|end| is_open && declined != Some(*end))
    }

    /// Whether a license is a key of a batch that nobody has redeemed, or whose updates have not begun.
    pub(crate) fn waits_for_buyer(&self, license: LicenseId) -> bool {
        let settings = self.settings.listed(license);
        settings.redeemable || matches!(settings.first_use, Some(FirstUse::Waiting { updates: Some(_) }))
    }

    /// Like `terms`, but panics if the license does not exist.
    pub(crate) fn known_terms(&self, license: LicenseId) -> ResolvedLicense<'_> {
        self.terms(license)
            .expect("licenses, their plans and their products are never removed")
    }

    /// The most bytes that the entitlement overrides of any of the plan's licenses add to a token.
    pub(crate) fn own_entitlement_bytes_max(&self, plan: PlanId) -> usize {
        let first = (plan, 0, LicenseId::from_bytes([0; 16]));
        let last = (plan, usize::MAX, LicenseId::from_bytes([0xff; 16]));
        self.index
            .own_bytes
            .range(first..=last)
            .next_back()
            .map_or(0, |(_, bytes, _)| *bytes)
    }

    /// Adds or replaces a product; its code stays the same.
    pub(crate) fn put_product(&mut self, product: Product) {
        self.index.add_product(&product);
        self.products.put(product);
    }

    /// Adds or replaces a plan; its product and code stay the same.
    pub(crate) fn put_plan(&mut self, plan: Plan) {
        self.index.add_plan(&plan);
        let before = self.plans.get(plan.id).map(|plan| &plan.terms.entitlements);
        if before.is_some_and(|before| *before != plan.terms.entitlements) {
            let Index {
                own_bytes, of_license, ..
            } = &mut self.index;
            let first = (plan.id, 0, LicenseId::from_bytes([0; 16]));
            let of_plan = own_bytes.range(first..).take_while(|(of, ..)| *of == plan.id);
            for license in of_plan.filter_map(|(.., id)| self.licenses.get(*id)) {
                of_license.insert(license.id, merge(&plan.terms.entitlements, &license.entitlements));
            }
        }
        self.plans.put(plan);
    }

    /// Adds or replaces a customer.
    pub(crate) fn put_customer(&mut self, customer: Customer) {
        if let Some(reference) = self
            .customers
            .get(customer.id)
            .and_then(|before| before.reference.as_ref())
        {
            self.index.customers.remove(reference);
        }
        self.index.add_customer(&customer);
        self.customers.put(customer);
    }

    /// Adds or replaces a license.
    pub(crate) fn put_license(&mut self, license: License) {
        if let Some(before) = self.licenses.get(license.id) {
            self.index.remove_license(before);
            if before.customer != license.customer {
                self.customers.touch(before.customer);
            }
        }
        self.index.add_license(&license, self.plans.get(license.plan));
        let id = license.id;
        self.licenses.put(license);
        self.merge_units(id);
        self.schedule_end(id);
    }

    /// Builds the indexes from loaded rows and checks that the rows are consistent.
    pub(crate) fn build_index(&mut self) -> Result<(), LoadError> {
        let dangling = |row, missing| Err(LoadError::Dangling { row, missing });
        for plan in self.plans.iter() {
            if !self.products.contains(plan.product) {
                return dangling(RowKey::Plan(plan.id), RowKey::Product(plan.product));
            }
        }
        for license in self.licenses.iter() {
            if !self.plans.contains(license.plan) {
                return dangling(RowKey::License(license.id), RowKey::Plan(license.plan));
            }
            if !self.customers.contains(license.customer) {
                return dangling(RowKey::License(license.id), RowKey::Customer(license.customer));
            }
        }
        self.index = self.index_of_rows();
        self.settings.build_index();
        self.with_units = self.merged_of_rows();
        self.schedule_ends();
        let references = self
            .customers
            .iter()
            .filter(|customer| customer.reference.is_some())
            .count();
        let key = |id| self.licenses.get(id).map(|license| license.key);
        for (table, field, is_unique) in [
            (
                Table::Products,
                "code",
                self.index.products.len() == self.products.len(),
            ),
            (Table::Plans, "code", self.index.plans.len() == self.plans.len()),
            (Table::Customers, "reference", self.index.customers.len() == references),
            (Table::Licenses, "key", self.index.licenses.is_unique(key)),
        ] {
            if !is_unique {
                return Err(LoadError::Clash { table, field });
            }
        }
        self.temporary
            .build_index(|key| self.index.license_by_key(&self.licenses, key).is_some())
    }

    pub(crate) fn index_follows_rows(&self) -> bool {
        self.index == self.index_of_rows()
            && self.with_units == self.merged_of_rows()
            && self.ends == self.ends_of_rows()
            && self.temporary.index_follows_rows()
            && self.settings.index_follows_rows()
    }

    fn index_of_rows(&self) -> Index {
        // A B-tree that is built in bulk has full nodes, which saves a third of its memory.
        let references = self
            .customers
            .iter()
            .filter_map(|customer| Some((customer.reference.clone()?, customer.id)));
        let mut index = Index {
            customers: bulk(references),
            licenses: ByHash::of(self.licenses.iter().map(|license| (license.key.as_bytes(), license.id))),
            of_customer: bulk(self.licenses.iter().map(|license| (license.customer, license.id))),
            ..Index::default()
        };
        self.products.iter().for_each(|product| index.add_product(product));
        self.plans.iter().for_each(|plan| index.add_plan(plan));
        self.licenses
            .iter()
            .for_each(|license| index.add_entitlements(license, self.plans.get(license.plan)));
        index
    }
}

impl Index {
    fn license_by_key<'a>(&self, rows: &'a Rows<License>, key: &SecretHash) -> Option<&'a License> {
        let all = LicenseId::from_bytes([0; 16])..=LicenseId::from_bytes([u8::MAX; 16]);
        let candidates = self.licenses.candidates(key.as_bytes(), all);
        candidates
            .filter_map(|id| rows.get(id))
            .find(|license| license.key == *key)
    }

    fn add_product(&mut self, product: &Product) {
        self.products.insert(Arc::clone(&product.code), product.id);
    }

    fn add_plan(&mut self, plan: &Plan) {
        self.plans.insert((plan.product, Arc::clone(&plan.code)), plan.id);
        let entitlements = &plan.terms.entitlements;
        if self
            .of_plan
            .get(&plan.id)
            .is_none_or(|before| **before != *entitlements)
        {
            self.of_plan.insert(plan.id, Arc::new(entitlements.clone()));
        }
    }

    fn add_customer(&mut self, customer: &Customer) {
        self.customers.extend(
            customer
                .reference
                .iter()
                .map(|reference| (Arc::clone(reference), customer.id)),
        );
    }

    fn add_license(&mut self, license: &License, plan: Option<&Plan>) {
        self.licenses.insert(license.key.as_bytes(), license.id);
        self.of_customer.insert((license.customer, license.id));
        self.add_entitlements(license, plan);
    }

    fn add_entitlements(&mut self, license: &License, plan: Option<&Plan>) {
        if let Some(plan) = plan
            && !license.entitlements.is_empty()
        {
            self.of_license
                .insert(license.id, merge(&plan.terms.entitlements, &license.entitlements));
            self.own_bytes
                .insert((plan.id, json_bytes(&license.entitlements), license.id));
        }
    }

    fn remove_license(&mut self, license: &License) {
        self.licenses.remove(license.key.as_bytes(), license.id);
        self.of_customer.remove(&(license.customer, license.id));
        self.of_license.remove(&license.id);
        self.own_bytes
            .remove(&(license.plan, json_bytes(&license.entitlements), license.id));
    }
}

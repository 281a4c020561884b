//! Reading the catalogue. Lists are in key order and start after a given key, for pagination.

use crate::catalogue::{
    Branding, Customer, Dates, ExtraSeats, FirstUse, License, Plan, PlanSettings, PreviousKey, Product, SeatLimit,
    TokenLimits,
};
use crate::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use crate::ledger::Ledger;
use crate::row::rows::rows_after;
use crate::time::{At, Span};
use crate::version::Feature;

impl Ledger {
    pub fn product(&self, id: ProductId) -> Option<&Product> {
        self.catalogue.products.get(id)
    }

    pub fn product_by_code(&self, code: &str) -> Option<&Product> {
        self.catalogue.product_by_code(code)
    }

    /// Products in id order, after `after`.
    pub fn products(&self, after: Option<ProductId>) -> impl Iterator<Item = &Product> {
        rows_after(&self.catalogue.products, after)
    }

    pub fn plan(&self, id: PlanId) -> Option<&Plan> {
        self.catalogue.plans.get(id)
    }

    pub fn plan_settings(&self, plan: PlanId) -> &PlanSettings {
        self.catalogue.settings.of_plan(plan)
    }

    /// A plan by its product and code.
    pub fn plan_by_code(&self, product: ProductId, code: &str) -> Option<&Plan> {
        self.catalogue.plan_by_code(product, code)
    }

    /// Plans in id order, after `after`.
    pub fn plans(&self, after: Option<PlanId>) -> impl Iterator<Item = &Plan> {
        rows_after(&self.catalogue.plans, after)
    }

    pub fn customer(&self, id: CustomerId) -> Option<&Customer> {
        self.catalogue.customers.get(id)
    }

    /// A customer by the vendor's reference for it.
    pub fn customer_by_reference(&self, reference: &str) -> Option<&Customer> {
        self.catalogue.customer_by_reference(reference)
    }

    /// Customers in id order, after `after`.
    pub fn customers(&self, after: Option<CustomerId>) -> impl Iterator<Item = &Customer> {
        rows_after(&self.catalogue.customers, after)
    }

    /// The vendor's branding.
    pub fn branding(&self) -> Branding {
        self.branding.get(()).cloned().unwrap_or_default()
    }
}

impl Ledger {
    pub fn license(&self, id: LicenseId) -> Option<&License> {
        self.catalogue.licenses.get(id)
    }

    /// Finds the license for a key. This is its current key, or its previous key while that still works.
    pub fn license_by_key(&self, key: &SecretHash) -> Option<&License> {
        self.catalogue.license_by_key(key).or_else(|| {
            let previous = self.catalogue.temporary.by_key(key)?;
            self.license(previous.license).filter(|_| previous.until > self.meta.at)
        })
    }

    /// Whether a key is this license's current key, or its previous key that still works.
    pub(crate) fn is_key_of(&self, license: LicenseId, key: &SecretHash) -> bool {
        self.license(license).is_some_and(|row| row.key == *key)
            || self.previous_key(license).is_some_and(|previous| previous.key == *key)
    }

    /// A license's previous key, while it works.
    pub fn previous_key(&self, license: LicenseId) -> Option<&PreviousKey> {
        let previous = self.catalogue.temporary.keys.get(license)?;
        (previous.until > self.meta.at).then_some(previous)
    }

    /// A license's extra seats. Expired ones are still returned until a command or a tick removes them, but no seat is
    /// granted from them.
    pub fn extra_seats(&self, license: LicenseId) -> Option<&ExtraSeats> {
        self.catalogue.temporary.seats.get(license)
    }

    /// Licenses in id order, after `after`.
    pub fn licenses(&self, after: Option<LicenseId>) -> impl Iterator<Item = &License> {
        rows_after(&self.catalogue.licenses, after)
    }

    /// A customer's licenses in id order.
    pub fn licenses_of(&self, customer: CustomerId) -> impl Iterator<Item = &License> {
        self.catalogue.licenses_of(customer)
    }

    /// The ids of a customer's licenses in order, without reading their rows.
    pub fn license_ids_of(&self, customer: CustomerId) -> impl Iterator<Item = LicenseId> {
        self.catalogue.license_ids_of(customer)
    }

    /// Whether a license belongs to a customer, without reading its row.
    pub fn is_license_of(&self, customer: CustomerId, license: LicenseId) -> bool {
        self.catalogue.is_license_of(customer, license)
    }

    /// The seats that a license has.
    pub fn seat_limit(&self, license: &License) -> Option<SeatLimit> {
        self.catalogue.terms_of(license).map(|terms| terms.seat_limit)
    }
}

impl Ledger {
    /// A license's end of updates, late period and term. At a site, the end of updates comes from the grant.
    pub fn dates(&self, license: LicenseId) -> Dates {
        self.catalogue.terms(license).map_or_default(|terms| terms.dates)
    }

    /// Whether and when a license was first used; `None` if it does not record that.
    pub fn first_use(&self, license: LicenseId) -> Option<FirstUse> {
        self.catalogue.settings.licenses.get(license)?.settings.first_use
    }

    /// Whether a license records its first use, and has had none.
    pub fn is_unused(&self, license: LicenseId) -> bool {
        matches!(self.first_use(license), Some(FirstUse::Waiting { .. }))
    }

    /// How long a license's updates will last, while they wait for its first use.
    pub fn waiting_updates(&self, license: LicenseId) -> Option<Span> {
        match self.first_use(license)? {
            FirstUse::Waiting { updates } => updates.filter(|_| self.dates(license).updates_until.is_none()),
            FirstUse::At(_) => None,
        }
    }

    /// Whether the holder of a license's key may move the license to their own account.
    pub fn is_redeemable(&self, license: LicenseId) -> bool {
        let row = self.catalogue.settings.licenses.get(license);
        row.is_some_and(|row| row.settings.redeemable)
    }

    /// The end of a license with its late period.
    pub fn usable_until(&self, license: &License) -> Option<At> {
        self.catalogue.usable_until(license)
    }
}

impl Ledger {
    /// Whether the license's session token is small enough for clients that do not support permits.
    pub fn fits_small_token(&self, license: LicenseId) -> bool {
        let terms = self.catalogue.terms(license);
        terms.is_none_or(|terms| TokenLimits::SMALL.holds(&terms.product.code, &terms.plan.code, terms.entitlements))
    }

    /// The token limits that apply at the current cluster version.
    pub fn token_limits(&self) -> TokenLimits {
        if self.supports(Feature::LargeEntitlements) {
            TokenLimits::LARGE
        } else {
            TokenLimits::SMALL
        }
    }
}

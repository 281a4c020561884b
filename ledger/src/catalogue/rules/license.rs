//! Licenses: creating, changing, suspending, revoking.

use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::{
    CreateLicense, Entitlements, License, LicenseSetting, LicenseStatus, Move, Plan, PutLicense, UpdateLicense,
};
use crate::id::{CustomerId, LicenseId, PlanId, SecretHash};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{already_exists, check_version, not_allowed, not_found};
use crate::sale::{PaidFor, Statement};
use crate::time::At;
use crate::validate;
use crate::version::Feature;
use crate::write::Write;

const REVOKED: &str = "the license was revoked, which is final; create a new one";

impl Ledger {
    pub(crate) fn put_license(&mut self, actor: Actor, put: &PutLicense) -> Result<Outcome, Rejection> {
        match put.license {
            _ if !self.supports(Feature::Sales) => self.put_license_at_version_5(actor, put),
            Write::Create(_) => self.write_license(actor, put),
            Write::Update(_) => self.change_by_staff(actor, put, &[]),
        }
    }

    /// Checks and stores the values of a command as they are.
    pub(crate) fn write_license(&mut self, actor: Actor, put: &PutLicense) -> Result<Outcome, Rejection> {
        let checked = |setting: &LicenseSetting| match setting {
            LicenseSetting::Dates(dates) => self.checked_dates(&put.license, *dates).map(LicenseSetting::Dates),
            LicenseSetting::CombinesRules(_)
            | LicenseSetting::ShowsNames(_)
            | LicenseSetting::ShownGroups(_)
            | LicenseSetting::SeatRules(_) => {
                Err(not_allowed("this setting changes only with the rules of the license"))
            }
            LicenseSetting::ReturnedLoans(_) => {
                Err(not_allowed("this setting changes only with the loans of the license"))
            }
            LicenseSetting::OwnUnits(_) => Err(not_allowed("this setting changes only with the units of the license")),
            LicenseSetting::Lapsed(_) | LicenseSetting::FirstUpdatesUntil(_) | LicenseSetting::ExpiredAt(_) => {
                Err(not_allowed("this setting changes only with the cluster clock"))
            }
            LicenseSetting::FirstUse(first_use) => {
                self.check_first_use(&put.license, *first_use).map(|()| setting.clone())
            }
            LicenseSetting::PeriodsFrom(_) | LicenseSetting::NextPeriodsFrom(_) | LicenseSetting::PeriodStarts(_)
                if self.supports(Feature::Sales) =>
            {
                Err(not_allowed("the periods of meters follow from payments"))
            }
            LicenseSetting::Redeemable(_)
            | LicenseSetting::PeriodsFrom(_)
            | LicenseSetting::NextPeriodsFrom(_)
            | LicenseSetting::PeriodStarts(_) => Ok(setting.clone()),
        };
        let settings = put.settings.iter().map(checked).collect::<Result<Vec<_>, _>>()?;
        let outcome = match &put.license {
            Write::Create(create) => self.create_license(create)?,
            Write::Update(update) => self.update_license(actor, update)?,
        };
        if !settings.is_empty() {
            self.change_license_settings(put.license.id(), &settings);
        }
        Ok(outcome)
    }

    /// Stores settings of a license, and updates the time at which its sessions end with the license.
    pub(crate) fn change_license_settings(&mut self, license: LicenseId, changes: &[LicenseSetting]) {
        let (in_list, stored) = (self.supports(Feature::SettingLists), &mut self.catalogue.settings);
        stored.put_license(license, stored.of_license(license).with(changes), in_list);
        self.catalogue.merge_units(license);
        self.catalogue.schedule_end(license);
        self.sessions
            .move_license_end(license, self.catalogue.license_end(license));
    }

    fn create_license(&mut self, create: &CreateLicense) -> Result<Outcome, Rejection> {
        let starts_at = create.starts_at.unwrap_or(self.meta.at);
        validate::key_hint(&create.key_hint)?;
        validate::optional(create.seats.as_ref(), |seats| validate::seats("seats", *seats))?;
        validate::license_dates(starts_at, create.expires_at)?;
        validate::entitlements(&create.entitlements, self.token_limits())?;
        let plan = self.catalogue.plans.get(create.plan).ok_or(not_found(Kind::Plan))?;
        if !self.catalogue.customers.contains(create.customer) {
            return Err(not_found(Kind::Customer));
        }
        self.check_token_text(plan, &create.entitlements)?;
        self.plan_settings(plan.id)
            .check_seats_for_meters("seats", create.seats.unwrap_or(0))?;
        if self.catalogue.licenses.contains(create.id) {
            return Err(already_exists(Kind::License, "id"));
        }
        self.check_key(&create.key)?;
        let mut license = License::new(create.clone(), self.meta.at);
        license.expires_at = license.expires_at.or(self.add_pool(create.plan, create.id));
        self.catalogue.put_license(license);
        self.limit_new_pool(create.id);
        Ok(Outcome::Changed { version: 1 })
    }

    /// Changes a license. Neither fewer seats nor a new key ends a session. If more seats are in use than the license
    /// has, nothing is granted until enough were released. A new key stops the old key at once.
    fn update_license(&mut self, actor: Actor, update: &UpdateLicense) -> Result<Outcome, Rejection> {
        validate::optional(update.seats.flatten().as_ref(), |seats| {
            validate::seats("seats", *seats)
        })?;
        validate::optional(update.entitlements.as_ref(), |own| {
            validate::entitlements(own, self.token_limits())
        })?;
        let mut license = self.standing_license(update.id)?;
        check_version(Kind::License, update.if_version, license.version)?;
        let plan_before = license.plan;
        if let Some(plan) = update.plan {
            self.check_same_product(license.plan, plan)?;
            self.check_plan_change(&license, plan)?;
            license.plan = plan;
        }
        license.seats = update.seats.unwrap_or(license.seats);
        license.entitlements = update.entitlements.clone().unwrap_or(license.entitlements);
        let plan = self.catalogue.plans.get(license.plan).ok_or(not_found(Kind::Plan))?;
        self.check_token_text(plan, &license.entitlements)?;
        self.plan_settings(plan.id)
            .check_seats_for_meters("seats", license.seats.unwrap_or(0))?;
        if let Some((key, hint)) = &update.key {
            self.set_key(&mut license, *key, hint)?;
        }
        if !self.is_same_kind(plan_before, license.plan) {
            self.leave_kind(actor, license.id);
        }
        if !self.supports(Feature::Sales) {
            self.begin_year(license.id, license.plan);
        }
        Ok(self.change_license(license))
    }

    /// Validates and sets a new key, and removes a previous key that still works. This changes the ledger, so the
    /// caller must not reject the command afterwards.
    pub(crate) fn set_key(&mut self, license: &mut License, key: SecretHash, hint: &Arc<str>) -> Result<(), Rejection> {
        validate::key_hint(hint)?;
        if license.key == key {
            return Err(not_allowed("the license has this key already; give it another"));
        }
        self.check_key(&key)?;
        (license.key, license.key_hint) = (key, Arc::clone(hint));
        self.catalogue.temporary.remove_key(license.id);
        Ok(())
    }

    /// Suspends a license. Live sessions continue until their next heartbeat, which is rejected, or until their ttl
    /// ends.
    pub(crate) fn suspend_license(
        &mut self,
        actor: Actor,
        id: LicenseId,
        reason: &Arc<str>,
    ) -> Result<Outcome, Rejection> {
        if !self.supports(Feature::Sales) {
            return self.suspend_at_version_5(id, reason);
        }
        self.state_by_staff(actor, id, None, Statement::Suspend(Arc::clone(reason)))
    }

    pub(crate) fn reinstate_license(&mut self, actor: Actor, id: LicenseId) -> Result<Outcome, Rejection> {
        if !self.supports(Feature::Sales) {
            return self.reinstate_at_version_5(id);
        }
        self.state_by_staff(actor, id, None, Statement::Reinstate { all: true })
    }

    /// Changes a license's end in either direction, even after it has passed. An earlier end applies to each session
    /// from its next heartbeat; tokens that were signed before keep their old end.
    pub(crate) fn extend_license(
        &mut self,
        actor: Actor,
        id: LicenseId,
        end: Option<At>,
    ) -> Result<Outcome, Rejection> {
        if !self.supports(Feature::Sales) {
            return self.extend_at_version_5(id, end);
        }
        self.state_by_staff(actor, id, None, Statement::End(end))
    }

    pub(crate) fn renew_license(
        &mut self,
        actor: Actor,
        id: LicenseId,
        read: u32,
        until: At,
    ) -> Result<Outcome, Rejection> {
        if !self.supports(Feature::Sales) {
            return self.renew_at_version_5(id, read, until);
        }
        let by = PaidFor::Date;
        self.state_by_staff(actor, id, Some(read), Statement::Extend { until, by })
    }

    /// Revokes a license permanently. Its sessions end in the same way as those of a suspended license.
    pub(crate) fn revoke_license(&mut self, id: LicenseId, reason: &Arc<str>) -> Result<Outcome, Rejection> {
        validate::reason(reason)?;
        let mut license = self.standing_license(id)?;
        license.status = LicenseStatus::Revoked {
            reason: Arc::clone(reason),
        };
        let outcome = self.change_license(license);
        self.sales.change_free(id, |_| None);
        self.free_with_permits(id);
        Ok(outcome)
    }

    /// Moves a license to another customer. The key, the seats in use and the named seats stay with the license.
    pub(crate) fn move_license(&mut self, id: LicenseId, read: u32, to: CustomerId) -> Result<Outcome, Rejection> {
        let mut license = self.standing_license(id)?;
        check_version(Kind::License, Some(read), license.version)?;
        if !self.catalogue.customers.contains(to) {
            return Err(not_found(Kind::Customer));
        }
        if license.customer == to {
            return Err(not_allowed("the license belongs to this customer already"));
        }
        if self.is_at_site(id) {
            return Err(not_allowed(
                "the license is granted to a site of its customer; create a new license for the other customer",
            ));
        }
        if self.supports(Feature::Past) {
            self.leave_customer(&license);
        }
        license.customer = to;
        if self.is_redeemable(id) {
            self.change_license_settings(id, &[LicenseSetting::Redeemable(false)]);
        }
        let outcome = self.change_license(license);
        self.move_free_plan(id, to);
        Ok(outcome)
    }

    /// Leaves a license's past with its present customer.
    fn leave_customer(&mut self, license: &License) {
        self.update_periods(license.id);
        if !self.is_redeemable(license.id) {
            let first_customer = self.first_customer(license);
            let (license, at) = (license.id, self.meta.at);
            self.catalogue.moves.put(Move {
                license,
                at,
                first_customer,
            });
        }
    }

    /// When the present customer got a license from another one.
    pub fn moved_at(&self, license: LicenseId) -> Option<At> {
        self.catalogue.moves.get(license).map(|row| row.at)
    }

    pub(crate) fn first_customer(&self, license: &License) -> CustomerId {
        let row = self.catalogue.moves.get(license.id);
        row.map_or(license.customer, |row| row.first_customer)
    }

    /// The licenses that have moved away from their first customer.
    pub fn former_licenses_of(&self, customer: CustomerId) -> impl Iterator<Item = LicenseId> {
        let moves = self.catalogue.moves.iter();
        moves
            .filter(move |row| row.first_customer == customer)
            .map(|row| row.license)
    }

    /// A license that was not revoked and can therefore be changed.
    pub(crate) fn standing_license(&self, id: LicenseId) -> Result<License, Rejection> {
        let license = self.catalogue.licenses.get(id).ok_or(not_found(Kind::License))?;
        match license.status {
            LicenseStatus::Revoked { .. } => Err(not_allowed(REVOKED)),
            LicenseStatus::Active | LicenseStatus::Suspended { .. } => Ok(license.clone()),
        }
    }

    pub(crate) fn change_license(&mut self, mut license: License) -> Outcome {
        license.version += 1;
        let (id, version) = (license.id, license.version);
        self.catalogue.put_license(license);
        self.settle_over_seats(id);
        self.touch_queue(id);
        Outcome::Changed { version }
    }

    fn check_key(&self, key: &SecretHash) -> Result<(), Rejection> {
        if self.catalogue.license_by_key(key).is_some() || self.catalogue.temporary.by_key(key).is_some() {
            return Err(already_exists(Kind::License, "key"));
        }
        Ok(())
    }

    pub(crate) fn check_same_product(&self, before: PlanId, after: PlanId) -> Result<(), Rejection> {
        let product = |id| self.catalogue.plans.get(id).map(|plan| plan.product);
        let after = product(after).ok_or(not_found(Kind::Plan))?;
        if product(before) == Some(after) {
            return Ok(());
        }
        let problem = "give a plan of the license's own product, or create a license of the other product";
        Err(Rejection::InvalidField {
            field: "plan".into(),
            problem: problem.into(),
        })
    }

    fn check_token_text(&self, plan: &Plan, own: &Entitlements) -> Result<(), Rejection> {
        let product = self
            .catalogue
            .products
            .get(plan.product)
            .ok_or(not_found(Kind::Product))?;
        let codes = product.code.len() + plan.code.len();
        validate::token_text(
            self.token_limits(),
            codes,
            validate::plan_bytes(&plan.terms.entitlements),
            validate::own_bytes(own),
        )
    }
}

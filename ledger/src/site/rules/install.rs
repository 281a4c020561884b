//! Installs a grant, and reduces the catalogue and the sessions to fit into it.
//!
//! Each resulting change is audited as the ordinary command with the same effect, so readers of the audit log need no
//! special case for grants.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::merging::FormerPlans;
use crate::activation::ActivationTerms;
use crate::actor::Actor;
use crate::audit::AuditEvent;
use crate::catalogue::{
    CreatePlan, CreateProduct, Dates, Entitlements, License, LicenseStatus, Plan, PlanSettings, PlanTerms, TokenLimits,
    UpdateLicense, UpdatePlan,
};
use crate::command::Command;
use crate::id::{LicenseId, PlanId, ProductId};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::reject::not_allowed;
use crate::sale::{Cause, StateLicense, Statement};
use crate::site::{
    Allotment, GrantPart, GrantedAddition, GrantedLicense, GrantedTerms, NOT_GRANTED, Named, PutGrant, PutGrantPart,
    Site,
};
use crate::time::At;
use crate::validate;
use crate::version::Feature;

impl GrantedTerms {
    /// Rejects terms that a site could not install.
    pub fn validate(&self, limits: TokenLimits) -> Result<(), Rejection> {
        let Self {
            product, plan, terms, ..
        } = self;
        validate::code(&product.code)?;
        validate::text("name", &product.name)?;
        validate::key_prefix(&self.key_prefix)?;
        validate::code(&plan.code)?;
        validate::text("name", &plan.name)?;
        validate::terms(terms, limits)?;
        validate::license_dates(At::default(), Some(self.ends_at))?;
        validate::token_text(
            limits,
            product.code.len() + plan.code.len(),
            validate::plan_bytes(&terms.entitlements),
            0,
        )
    }
}

impl GrantedLicense {
    /// Rejects settings that a site could not install, apart from the units. A limited meter needs the license's
    /// [`CarriedMeters`](crate::site::CarriedMeters).
    pub fn validate_settings(&self, carries_meters: bool) -> Result<(), Rejection> {
        let settings = &self.settings;
        validate::optional(settings.updates_until.as_ref(), |until| {
            validate::date("updates_until", *until)
        })?;
        if settings
            .activation
            .is_some_and(|terms| terms.trial.is_some() || terms.offline_for.is_none())
        {
            return Err(not_allowed("trials and endless permits cannot be granted to a site"));
        }
        if !carries_meters && settings.meters.values().any(|meter| meter.allowance.is_some()) {
            return Err(not_allowed("only unlimited meters can be granted to a site"));
        }
        if settings.additions.len() > GrantedAddition::MAX {
            let most = GrantedAddition::MAX;
            return Err(not_allowed(&format!(
                "a granted license can have at most {most} different ends"
            )));
        }
        settings.check_terms(self.plan_terms())
    }
}

impl Ledger {
    pub(crate) fn install_grant(&mut self, grant: &PutGrant) -> Result<Outcome, Rejection> {
        self.install_part(&PutGrantPart {
            grant: grant.clone(),
            part: GrantPart::default(),
            meters: Vec::new(),
            successions: Vec::new(),
        })
    }

    pub(crate) fn install_part(&mut self, put: &PutGrantPart) -> Result<Outcome, Rejection> {
        let (grant, part, meters) = (&put.grant, put.part, &put.meters);
        self.check_installable(grant, part)?;
        meters.iter().try_for_each(|it| self.check_carried(it))?;
        for granted in &grant.licenses {
            let id = granted.terms.id;
            granted.validate_settings(self.granted.meters.contains(id) || meters.iter().any(|it| it.license == id))?;
            self.check_granted_kind(&granted.terms, granted.settings.activation.as_ref())?;
            validate::optional(granted.settings.units.as_ref(), |units| {
                units.validate(self.unit_limits())
            })?;
            granted.settings.check_units_are_floating()?;
        }
        // Nothing may be rejected from here on.
        self.take_calendars(meters);
        let former = self.former_meters();
        self.fit_into(grant, &put.successions);
        self.link_meters(&former);
        for carried in meters {
            self.take_carried(carried);
        }
        self.forget_old_periods();
        if part == GrantPart::default() {
            self.granted.part.remove(());
        } else {
            self.granted.part.put(part);
        }
        Ok(Outcome::Changed { version: grant.serial })
    }

    fn fit_into(&mut self, grant: &PutGrant, successions: &[(LicenseId, LicenseId)]) {
        let former_overage = self.site().map_or_default(|site| self.overage_of(&site.allotments));
        // The site's row is removed, so that the old grant does not restrict the changes.
        let (mut old, former_plans) = (self.site.remove(()), FormerPlans::of(self));
        for allotment in old.iter_mut().flat_map(|site| &mut site.allotments) {
            let follow = |id, &(ended, next): &_| if id == ended { next } else { id };
            allotment.id = successions.iter().fold(allotment.id, follow);
        }
        let granted: Vec<_> = grant
            .licenses
            .iter()
            .map(|it| it.clone().with_additions(self.meta.at))
            .collect();
        let mut allotments: Vec<Allotment> = granted.iter().map(|it| self.allot(&it.terms)).collect();
        for (allotment, granted) in allotments.iter().zip(&granted) {
            // Keep the plan's old units for now. The new ones are set below, when the pools are known.
            let units = self.unit_terms(allotment.plan).cloned();
            self.put_plan_settings(
                allotment.plan,
                PlanSettings {
                    units,
                    ..granted.settings.clone()
                },
            );
        }
        let licenses: Vec<License> = self.licenses(None).cloned().collect();
        for license in licenses {
            self.forget_sale(&license);
            let former = old.as_ref().and_then(|old| old.allotment_of(license.id));
            if former.is_none() || is_revoked(&license) || !self.supports(Feature::WholeGrants) {
                self.run_for_grant(&Command::EndExtraSeats { license: license.id });
            }
            match self.place_of(&license, old.as_ref(), &allotments) {
                Some(place) => {
                    // Keep a pool's end only if the site chose it, which is the case if it is earlier than the old
                    // grant's end. A pool that the old grant did not cover has its end from a still older grant.
                    let is_chosen = |end: &At| old.is_none() || former.is_some_and(|former| *end < former.ends_at);
                    self.fit_pool(&license, license.expires_at.filter(is_chosen), &mut allotments[place]);
                }
                None => self.exclude(license.id),
            }
        }
        for (allotment, granted) in allotments.iter().zip(&granted) {
            self.keep_merged_seats(allotment, &former_plans);
            let room = self.room_in(allotment, &former_overage);
            self.shrink_pools(&allotment.pools, room.for_pools);
            self.put_plan_settings(allotment.plan, granted.settings.clone());
            self.keep_merged_units(allotment, &former_plans);
            // Fit the units first, because the sessions that this ends also free seats.
            self.fit_units(allotment);
            self.end_seats_beyond(room.for_sessions, &allotment.pools);
        }
        self.touch_queues(None);
        let pools: Vec<_> = allotments.iter().flat_map(|it| &it.pools).copied().collect();
        self.site.put(Site {
            serial: grant.serial,
            file: Arc::clone(&grant.file),
            allotments,
        });
        for pool in pools {
            self.free_with_permits(pool);
        }
    }

    fn check_installable(&self, grant: &PutGrant, part: GrantPart) -> Result<(), Rejection> {
        // A part that a wrong clock has started gives way to an earlier one.
        let begun = Some(self.grant_part().from).filter(|from| *from <= self.meta.at);
        let is_as_new = |site: &&Site| (site.serial, begun) >= (grant.serial, Some(part.from));
        if let Some(site) = self.site().filter(is_as_new) {
            return Err(not_allowed(&format!(
                "the grant has serial {}, but serial {} is installed; only a newer grant can replace it",
                grant.serial, site.serial
            )));
        }
        let limits = if self.supports(Feature::WholeGrants) {
            TokenLimits::LARGE
        } else {
            TokenLimits::SMALL
        };
        let all = || grant.licenses.iter().map(|license| &license.terms);
        for (place, granted) in all().enumerate() {
            granted.validate(limits)?;
            let GrantedTerms { id, product, plan, .. } = granted;
            let repeats = |other: &GrantedTerms| {
                other.id == *id
                    || other.product.new_id == product.new_id
                    || other.plan.new_id == plan.new_id
                    || (other.product.code == product.code && other.plan.code == plan.code)
            };
            let is_taken = self.product(product.new_id).is_some() || self.plan(plan.new_id).is_some();
            if is_taken || all().take(place).any(repeats) {
                return Err(not_allowed("the licenses of a grant must have different ids and plans"));
            }
        }
        Ok(())
    }

    /// Rejects a grant whose kind of seat conflicts with the site's existing plan or loans.
    fn check_granted_kind(
        &self,
        granted: &GrantedTerms,
        activation: Option<&ActivationTerms>,
    ) -> Result<(), Rejection> {
        let product = self.product_by_code(&granted.product.code);
        let plan = product.and_then(|product| self.plan_by_code(product.id, &granted.plan.code));
        if plan.is_some_and(|plan| self.changes_kind(plan.id, activation)) {
            return Err(not_allowed(&format!(
                "the plan {} has another kind of seat here; ask the vendor for a grant with another plan",
                granted.plan.code
            )));
        }
        let former = self.site().into_iter().flat_map(|site| &site.allotments);
        let former = former.filter(|old| old.id == granted.id && activation.is_some());
        let mut pools = former.flat_map(|old| &old.pools);
        let refuse = |problem: &str, pool: &LicenseId| {
            let (product, plan) = (&granted.product.code, &granted.plan.code);
            let place = self
                .supports(Feature::WholeGrants)
                .then(|| format!(" (plan {product}:{plan}, pool {pool})"));
            Err(not_allowed(&format!("{problem}{}", place.unwrap_or_default())))
        };
        if let Some(pool) = pools.clone().find(|pool| self.loan_count(**pool) > 0) {
            return refuse(
                "the grant has activations, which cannot be borrowed; return all loans first",
                pool,
            );
        }
        let stands = |pool: &LicenseId| !self.license(*pool).is_some_and(is_revoked);
        let has_rules = |pool: &LicenseId| self.rules(*pool).is_some_and(|row| !row.rules.rules.is_empty());
        if let Some(pool) = pools.find(|pool| stands(pool) && has_rules(pool)) {
            return refuse(
                "the grant has activations, to which rules do not apply; remove the rules of its pools first",
                pool,
            );
        }
        Ok(())
    }

    /// Runs and audits a command. A rejection is ignored, because it only means that there was nothing to change.
    pub(crate) fn run_for_grant(&mut self, command: &Command) {
        _ = self.run(Actor::System, command);
    }

    fn record_for_grant(&mut self, command: Command) {
        self.record(Actor::System, AuditEvent::Changed { command });
    }

    fn allot(&mut self, granted: &GrantedTerms) -> Allotment {
        let Named { new_id: id, code, name } = granted.product.clone();
        let product = self.product_by_code(&code).map_or(id, |product| product.id);
        let key_prefix = Arc::clone(&granted.key_prefix);
        self.run_for_grant(&Command::CreateProduct(CreateProduct {
            id,
            code,
            name,
            key_prefix,
            renewal_url: None,
        }));
        let PlanTerms { seats, overage_max, .. } = granted.terms;
        let is_unlimited = seats == validate::SEATS_MAX && self.supports(Feature::WholeGrants);
        Allotment {
            id: granted.id,
            plan: self.put_granted_plan(product, granted),
            limit: if is_unlimited {
                u32::MAX
            } else {
                seats.saturating_add(overage_max)
            },
            ends_at: granted.ends_at,
            pools: BTreeSet::new(),
        }
    }

    fn put_granted_plan(&mut self, product: ProductId, granted: &GrantedTerms) -> PlanId {
        let Named { new_id: id, code, name } = granted.plan.clone();
        let terms = PlanTerms {
            overage_max: 0,
            ..granted.terms.clone()
        };
        let Some(plan) = self.plan_by_code(product, &code).cloned() else {
            self.run_for_grant(&Command::CreatePlan(CreatePlan {
                id,
                product,
                code,
                name,
                terms,
            }));
            return id;
        };
        let id = plan.id;
        self.set_granted_terms(plan, terms);
        id
    }

    pub(super) fn set_granted_terms(&mut self, plan: Plan, terms: PlanTerms) {
        let (id, version) = (plan.id, plan.version + 1);
        if plan.terms != terms {
            // Store the plan directly. Running the command could fail because of entitlements that the licenses are
            // about to lose.
            self.catalogue.put_plan(Plan {
                terms: terms.clone(),
                version,
                ..plan
            });
            self.record_for_grant(Command::UpdatePlan(UpdatePlan {
                id,
                if_version: None,
                name: None,
                terms: Some(terms),
            }));
        }
    }

    /// The index of the allotment that a license belongs to under the new grant. A pool follows the vendor's license,
    /// even to another plan of the same product. Other licenses are matched by their plan.
    ///
    /// Several purchases of one plan are granted under the id of the first. If that purchase moves to another plan, a
    /// pool stays with the larger part.
    fn place_of(&self, license: &License, old: Option<&Site>, allotments: &[Allotment]) -> Option<usize> {
        // A revoked pool counts as long as machines may run on its seats.
        if is_revoked(license) && !self.may_be_running(license.id) {
            return None;
        }
        let former = old.and_then(|old| old.allotment_of(license.id));
        let product = |plan| self.plan(plan).map(|plan| plan.product);
        let follows =
            |new: &Allotment| former.is_some_and(|old| old.id == new.id && product(old.plan) == product(new.plan));
        let by_plan = || allotments.iter().position(|new| new.plan == license.plan);
        let moved = allotments.iter().position(follows);
        let is_larger_part = |place: &usize| {
            let (part, mut known) = (&allotments[*place], old.into_iter().flat_map(|old| &old.allotments));
            self.supports(Feature::WholeGrants)
                && known.all(|old| old.id != part.id)
                && moved.is_some_and(|moved| allotments[moved].limit < part.limit)
        };
        by_plan().filter(is_larger_part).or(moved).or_else(by_plan)
    }

    fn exclude(&mut self, license: LicenseId) {
        self.set_excluded(license, true);
        self.end_seats_beyond(0, &[license].into());
    }

    fn set_excluded(&mut self, license: LicenseId, is_excluded: bool) {
        let (statement, reason) = (Statement::Suspended(Cause::NotGranted, is_excluded), NOT_GRANTED.into());
        self.run_for_grant(&match is_excluded {
            _ if self.supports(Feature::Sales) => StateLicense::new(license, None, vec![statement]).into(),
            true => Command::SuspendLicense { license, reason },
            false => Command::ReinstateLicense { license },
        });
    }

    /// Makes a license a pool of an allotment. The pool keeps `chosen_end` if that is before the allotment's end.
    fn fit_pool(&mut self, pool: &License, chosen_end: Option<At>, allotment: &mut Allotment) {
        let license = pool.id;
        allotment.pools.insert(license);
        if is_revoked(pool) {
            return;
        }
        self.put_dates(license, Dates::default());
        if pool.plan != allotment.plan || !pool.entitlements.is_empty() {
            self.run_for_grant(&Command::UpdateLicense(UpdateLicense {
                plan: Some(allotment.plan),
                entitlements: Some(Entitlements::new()),
                ..UpdateLicense::unchanged(license, None)
            }));
        }
        if self
            .statements(pool)
            .suspensions
            .iter()
            .any(|it| it.cause == Cause::NotGranted)
        {
            self.set_excluded(license, false);
        }
        self.set_pool_end(
            license,
            chosen_end.map_or(allotment.ends_at, |end| end.min(allotment.ends_at)),
        );
    }

    /// Sets a pool's end. Unlike the `ExtendLicense` command, this accepts an end before the pool's start.
    fn set_pool_end(&mut self, license: LicenseId, end: At) {
        let (pool, expires_at) = (self.catalogue.known_terms(license).license.clone(), Some(end));
        if pool.expires_at != expires_at {
            self.sessions.move_license_end(license, expires_at);
            self.change_license(License { expires_at, ..pool });
            self.record_for_grant(Command::ExtendLicense { license, expires_at });
        }
    }
}

pub(super) const fn is_revoked(license: &License) -> bool {
    matches!(license.status, LicenseStatus::Revoked { .. })
}

//! Plans.

use crate::activation::rules::kind::validate_terms;
use crate::catalogue::{CreatePlan, Plan, UpdatePlan};
use crate::ledger::Ledger;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{already_exists, check_version, not_found};
use crate::validate;

impl Ledger {
    pub(crate) fn create_plan(&mut self, create: &CreatePlan) -> Result<Outcome, Rejection> {
        validate::code(&create.code)?;
        validate::text("name", &create.name)?;
        validate::terms(&create.terms, self.token_limits())?;
        let product = self
            .catalogue
            .products
            .get(create.product)
            .ok_or(not_found(Kind::Product))?;
        let codes = product.code.len() + create.code.len();
        validate::token_text(
            self.token_limits(),
            codes,
            validate::plan_bytes(&create.terms.entitlements),
            0,
        )?;
        if self.catalogue.plans.contains(create.id) {
            return Err(already_exists(Kind::Plan, "id"));
        }
        if self.catalogue.plan_by_code(create.product, &create.code).is_some() {
            return Err(already_exists(Kind::Plan, "code"));
        }
        let CreatePlan {
            id,
            product,
            code,
            name,
            terms,
        } = create.clone();
        self.catalogue.put_plan(Plan {
            id,
            product,
            code,
            name,
            terms,
            created_at: self.meta.at,
            version: 1,
        });
        Ok(Outcome::Changed { version: 1 })
    }

    pub(crate) fn update_plan(&mut self, update: &UpdatePlan) -> Result<Outcome, Rejection> {
        if let Some((activation, terms)) = self.activation_terms(update.id).zip(update.terms.as_ref()) {
            validate_terms(activation, terms)?;
        }
        self.change_plan(update)
    }

    /// New terms end no session and free no seat: they apply from each session's next heartbeat.
    pub(crate) fn change_plan(&mut self, update: &UpdatePlan) -> Result<Outcome, Rejection> {
        validate::optional(update.name.as_deref(), |name| validate::text("name", name))?;
        validate::optional(update.terms.as_ref(), |terms| {
            validate::terms(terms, self.token_limits())
        })?;
        let mut plan = self
            .catalogue
            .plans
            .get(update.id)
            .ok_or(not_found(Kind::Plan))?
            .clone();
        check_version(Kind::Plan, update.if_version, plan.version)?;
        if let Some(terms) = &update.terms {
            let product = self
                .catalogue
                .products
                .get(plan.product)
                .ok_or(not_found(Kind::Product))?;
            let codes = product.code.len() + plan.code.len();
            let own = self.catalogue.own_entitlement_bytes_max(plan.id);
            validate::token_text(
                self.token_limits(),
                codes,
                validate::plan_bytes(&terms.entitlements),
                own,
            )?;
            plan.terms = terms.clone();
        }
        plan.name = update.name.clone().unwrap_or(plan.name);
        plan.version += 1;
        let version = plan.version;
        self.touch_queues(Some(plan.id));
        self.catalogue.put_plan(plan);
        Ok(Outcome::Changed { version })
    }
}

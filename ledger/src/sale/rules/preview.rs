//! Previews a change of a license or a plan by applying its command to a copy.

use crate::actor::Actor;
use crate::catalogue::UpdateLicense;
use crate::command::Command;
use crate::document::DocumentKey;
use crate::id::{LicenseId, PlanId, TopUpId};
use crate::ledger::Ledger;
use crate::meter::MeterChange;
use crate::outcome::{Kind, Rejection};
use crate::reject::not_found;
use crate::site::rules::handover::at_site_key;
use crate::write::Write;

impl Ledger {
    /// Returns a ledger that has only this license, as the command would leave it, with its plans and its meters. It
    /// has no sessions, activations and holds.
    pub fn after_change(&self, actor: Actor, id: LicenseId, command: &Command) -> Result<Box<Self>, Rejection> {
        let before = self.license(id).ok_or(not_found(Kind::License))?;
        // The copy lacks the plans of other products, a site's other pools, and the license's rules and loans.
        if let Some(Write::Update(UpdateLicense { plan: Some(plan), .. })) =
            command.license_write().map(|it| it.license)
        {
            self.check_same_product(before.plan, plan)?;
        }
        self.check_grant(command)?;
        let mut copy = self.copy_of(before.plan, &[id])?;
        if let Command::MoveLicense { customer, .. } = *command
            && let Some(row) = self.customer(customer)
        {
            copy.catalogue.put_customer(row.clone());
            let owner = (customer, self.catalogue.known_terms(id).product.id);
            (copy.sales.free).extend(self.sales.free_of(owner).map(|(end, it)| (owner, end, it)));
        }
        // A spent top-up is not copied, but a command may name it.
        if let Command::ChangeMeter(change) = command {
            let named = match &change.change {
                MeterChange::TopUp { reference, .. } => Some(TopUpId::of(&change.meter, reference)),
                MeterChange::RemoveTopUp(top_up) => Some(*top_up),
                _ => None,
            };
            if let Some(top_up) = named.and_then(|it| self.top_up(id, it)) {
                copy.meters.put_top_up(top_up.clone());
            }
        }
        copy.run(actor, command)?;
        let after = copy.catalogue.known_terms(id).license;
        self.check_plan_change(before, after.plan)?;
        if after.seats != before.seats {
            self.check_grant(&Command::UpdateLicense(UpdateLicense {
                seats: Some(after.seats),
                ..UpdateLicense::unchanged(id, None)
            }))?;
        }
        Ok(copy)
    }

    /// Like [`Self::after_change`], for a command that changes a plan. The copy has only these licenses of its product.
    pub fn after_plan_change(
        &self,
        actor: Actor,
        plan: PlanId,
        command: &Command,
        licenses: &[LicenseId],
    ) -> Result<Box<Self>, Rejection> {
        self.check_grant(command)?;
        let mut copy = self.copy_of(plan, licenses)?;
        copy.run(actor, command)?;
        for license in licenses {
            copy.settle_sale(*license);
        }
        Ok(copy)
    }

    /// A ledger with the plans of a plan's product, and some of their licenses.
    fn copy_of(&self, plan: PlanId, licenses: &[LicenseId]) -> Result<Box<Self>, Rejection> {
        let product = self.plan(plan).and_then(|plan| self.product(plan.product));
        let (mut copy, product) = (Box::new(Self::new()), product.ok_or(not_found(Kind::Plan))?);
        copy.meta = self.meta.clone();
        self.epochs.iter().for_each(|it| copy.epochs.put(it.clone()));
        self.site.iter().for_each(|it| copy.site.put(it.clone()));
        copy.catalogue.put_product(product.clone());
        for plan in self.catalogue.plans_of(product.id) {
            copy.catalogue.put_plan(plan.clone());
            copy.put_plan_settings(plan.id, self.plan_settings(plan.id).clone());
        }
        for license in licenses {
            self.copy_license(*license, &mut copy);
        }
        Ok(copy)
    }

    fn copy_license(&self, id: LicenseId, copy: &mut Self) {
        let terms = self.catalogue.known_terms(id);
        copy.catalogue.put_license(terms.license.clone());
        copy.change_license_settings(id, &self.catalogue.settings.of_license(id).to_list());
        if let Some(extra) = self.extra_seats(id) {
            copy.catalogue.temporary.put_seats(*extra);
        }
        if let Some(row) = self.sharing.licenses.get(id) {
            copy.sharing.licenses.put(row.clone());
        }
        if let Some(statements) = self.sales.stored(id) {
            copy.sales.put(id, statements.clone());
        }
        // These decide whether the license may fall back.
        let owner = (terms.license.customer, terms.product.id);
        copy.sales
            .free
            .extend(self.sales.free_of(owner).map(|(end, it)| (owner, end, it)));
        let markers = [at_site_key(id), DocumentKey::of_meters_at_site(id)];
        for marker in markers.into_iter().filter_map(|key| self.documents.get(key)) {
            copy.documents.put(marker.clone());
        }
        if let Some(row) = self.last_change(id) {
            copy.sales.last_changes.put(row.clone());
        }
        let granted = self.granted_meters(id);
        if let Some(granted) = granted {
            copy.granted.meters.put(granted.clone());
        }
        let owners = granted.map(|it| it.license).into_iter().chain([id]);
        for account in owners.flat_map(|owner| self.meters.accounts_of(owner)) {
            copy.meters.put_account(account.clone());
            for top_up in self.meters.unspent(account.license, account.id, self.meta.at) {
                copy.meters.put_top_up(top_up.clone());
            }
        }
    }
}

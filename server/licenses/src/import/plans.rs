//! The plans that a table can name.

use ledger::Ledger;
use ledger::catalogue;
use ledger::id::{PlanId, ProductId};
use spreadsheet::letters;
use usher_api::counting::LicenseKind;

use crate::catalogue::archive::is_archived;
use crate::catalogue::entitlements::EntitlementsBody;

/// A plan with all names by which a table can refer to it.
#[derive(Debug)]
pub(super) struct Plan {
    pub(super) id: PlanId,
    pub(super) product: ProductId,
    /// `product:plan` with both codes.
    pub(super) handle: String,
    pub(super) key_prefix: String,
    pub(super) seats: u32,
    pub(super) kind: LicenseKind,
    pub(super) is_archived: bool,
    /// The space that the plan's tokens have left for a license's own entitlements.
    pub(super) entitlement_bytes_max: usize,
    /// The plan's id, code and name, in lower case.
    names: [String; 3],
    /// The product's id, code and name, in lower case.
    product_names: [String; 3],
}

/// All plans of the server.
pub(super) struct Plans(Vec<Plan>);

impl Plans {
    pub(super) fn of(ledger: &Ledger) -> Self {
        let plan = |plan: &catalogue::Plan| {
            let product = ledger.product(plan.product)?;
            let entitlements = EntitlementsBody(plan.terms.entitlements.clone().into());
            let used = product.code.len() + plan.code.len() + json_bytes(&entitlements);
            Some(Plan {
                id: plan.id,
                product: product.id,
                handle: format!("{}:{}", product.code, plan.code),
                key_prefix: product.key_prefix.to_string(),
                seats: plan.terms.seats,
                kind: LicenseKind::of(ledger, plan.id),
                is_archived: is_archived(ledger, plan.id),
                entitlement_bytes_max: ledger.token_limits().bytes.saturating_sub(used),
                names: [plan.id.to_string(), plan.code.to_string(), plan.name.to_lowercase()],
                product_names: [
                    product.id.to_string(),
                    product.code.to_string(),
                    product.name.to_lowercase(),
                ],
            })
        };
        Self(ledger.plans(None).filter_map(plan).collect())
    }

    pub(super) fn get(&self, id: PlanId) -> Option<&Plan> {
        self.0.iter().find(|plan| plan.id == id)
    }

    /// The plans of a product.
    pub(super) fn of_product(&self, product: ProductId) -> impl Iterator<Item = &Plan> {
        self.0.iter().filter(move |plan| plan.product == product)
    }

    /// The plans that a product's name can mean. In a shop, a product is often one plan: `Studio Pro`.
    pub(super) fn sold_as(&self, product: &str) -> Vec<&Plan> {
        let (name, joined) = (product.to_lowercase(), letters(product));
        let own: Vec<_> = self
            .0
            .iter()
            .filter(|plan| plan.product_names.contains(&name))
            .collect();
        if !own.is_empty() {
            return own;
        }
        let is_called = |plan: &&Plan| {
            let products = plan.product_names.iter().map(|product| letters(product));
            let mut rests = products
                .filter_map(|product| joined.strip_prefix(&product))
                .chain([&*joined]);
            rests.any(|rest| !rest.is_empty() && plan.names.iter().any(|name| letters(name) == rest))
        };
        self.0.iter().filter(is_called).collect()
    }

    /// Finds a plan by its id, code, name or `product:plan`.
    pub(super) fn find(&self, product: Option<&str>, plan: &str) -> Result<&Plan, String> {
        // Gumroad writes a variant in brackets.
        let bare = plan.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
        if let Some(Ok(found)) = bare
            .filter(|bare| !bare.starts_with('('))
            .map(|bare| self.find(product, bare.trim()))
        {
            return Ok(found);
        }
        let (name, product_name) = (plan.to_lowercase(), product.map(str::to_lowercase));
        let called = self
            .0
            .iter()
            .filter(|found| found.handle == name || found.names.contains(&name));
        let of_product = |found: &&Plan| {
            product_name
                .as_ref()
                .is_none_or(|name| found.product_names.contains(name))
        };
        let found: Vec<&Plan> = called.filter(of_product).collect();
        match found[..] {
            [one] => Ok(one),
            [] => {
                let (plan, product) = (pasted::excerpt(plan), product.map(pasted::excerpt));
                let of = product.map_or_default(|product| format!(" of {product}"));
                Err(format!(
                    "there is no plan {plan}{of}; correct the name, or create the plan first"
                ))
            }
            _ => {
                let handles: Vec<&str> = found.iter().map(|found| &*found.handle).collect();
                Err(format!(
                    "{plan} can mean {}; write the one that you mean",
                    handles.join(" or ")
                ))
            }
        }
    }
}

/// The size of entitlements in a token.
pub(super) fn json_bytes(entitlements: &EntitlementsBody) -> usize {
    serde_json::json!(entitlements).to_string().len()
}

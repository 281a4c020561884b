//! Finds the plan that a path or a request names, or explains what exists instead.

use ledger::Ledger;
use ledger::id::{PlanId, ProductId};
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::problem::ApiError;
use usher_api::http::text::Handle;

use super::products::product_id;

/// Why a plan was not found.
enum Missing {
    /// No plan matches. The message explains what exists instead.
    None(String),
    /// Several products have a plan with this code. The text names two of them.
    Several(String),
}

impl Missing {
    /// Explains that no plan matches `text`.
    fn of(ledger: &Ledger, text: &str) -> Self {
        let Some((product, code)) = text.split_once(':') else {
            let id = of_code(text);
            return Self::None(format!("there is no plan {id}; run `usher plan list` to see all plans"));
        };
        let Some(product) = product_id(ledger, product).and_then(|id| ledger.product(id)) else {
            let code = of_code(product);
            return Self::None(format!(
                "there is no product {code}; run `usher product list` to see all products"
            ));
        };
        let has = some_of(ledger.plans(None).filter(|plan| plan.product == product.id));
        let has = match has.as_str() {
            "" => format!(
                "; it has no plans yet: create one with `usher plan create {} CODE`",
                product.code
            ),
            has => format!(
                ", only {has}; run `usher plan list --product {}` to see all",
                product.code
            ),
        };
        let code = of_code(code);
        Self::None(format!("the product `{}` has no plan {code}{has}", product.code))
    }

    /// The error for a field of a request.
    fn of_request(self, field: &str) -> ApiError {
        match self {
            Self::None(message) => ApiError::field(field, message),
            Self::Several(plans) => ApiError::field(
                field,
                format!("several products have a plan with this code; specify the product too, such as {plans}"),
            ),
        }
    }
}

impl From<Missing> for ApiError {
    fn from(missing: Missing) -> Self {
        match missing {
            Missing::None(message) => Self::new(Code::NotFound, format!("{}.", with_capital(&message))),
            Missing::Several(plans) => Self::new(
                Code::Conflict,
                format!(
                    "Several products have a plan with this code. Specify it as product:plan, such as {plans}, or by \
                     its id."
                ),
            ),
        }
    }
}

/// Quotes the requested code for an error message, if the code is short and printable.
fn of_code(text: &str) -> String {
    if text.is_empty() || text.len() > 100 || text.chars().any(char::is_control) {
        return "with this id or code".to_owned();
    }
    format!("`{text}`")
}

fn with_capital(text: &str) -> String {
    let mut text = text.to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    text
}

/// How many plans an error message lists.
const NAMED_MAX: usize = 10;

/// The first plan codes, for an error message.
fn some_of<'a>(plans: impl Iterator<Item = &'a ledger::catalogue::Plan>) -> String {
    let mut codes: Vec<String> = plans.map(|plan| format!("`{}`", plan.code)).collect();
    codes.sort_unstable();
    if codes.len() > NAMED_MAX {
        codes.truncate(NAMED_MAX);
        codes.push("others".to_owned());
    }
    codes.join(", ")
}

/// Finds a plan by its id, by the codes `product:plan`, or by its code if that is unique.
pub(crate) fn plan_id(ledger: &Ledger, text: &str) -> Option<PlanId> {
    find(ledger, text).ok()
}

fn find(ledger: &Ledger, text: &str) -> Result<PlanId, Missing> {
    let text = pasted::name(text);
    let missing = || Missing::of(ledger, text);
    if let Some(plan) = text.parse().ok().and_then(|id| ledger.plan(id)) {
        return Ok(plan.id);
    }
    if let Some((product, code)) = text.split_once(':') {
        let product = product_id(ledger, product).ok_or_else(missing)?;
        return ledger
            .plan_by_code(product, code)
            .map(|plan| plan.id)
            .ok_or_else(missing);
    }
    let mut of_code = ledger.plans(None).filter(|plan| &*plan.code == text);
    let plan = of_code.next().ok_or_else(missing)?;
    let name = |plan: &ledger::catalogue::Plan| {
        let product = ledger.product(plan.product)?;
        Some(format!("{}:{}", product.code, plan.code))
    };
    match of_code.next() {
        None => Ok(plan.id),
        Some(other) => {
            let both: Vec<String> = [plan, other].into_iter().filter_map(name).collect();
            Err(Missing::Several(both.join(" or ")))
        }
    }
}

/// Finds the plan that the field `plan` of a request names.
pub fn plan_of_request(ledger: &Ledger, plan: &Handle) -> Result<PlanId, ApiError> {
    find(ledger, plan).map_err(|missing| missing.of_request("plan"))
}

/// Finds the plan that the field `falls_back_to` names. A code alone means a plan of this product.
pub(super) fn free_plan_of_request(ledger: &Ledger, product: ProductId, text: &str) -> Result<PlanId, ApiError> {
    let text = pasted::name(text);
    let found = if text.contains(':') || text.parse::<PlanId>().is_ok() {
        find(ledger, text)
    } else {
        find(ledger, &format!("{product}:{text}"))
    };
    found.map_err(|missing| missing.of_request("falls_back_to"))
}

pub async fn named(api: &Api, text: &str) -> Result<PlanId, ApiError> {
    api.cluster().barrier().await?;
    Ok(api.cluster().ledger(|ledger| find(ledger, text))?)
}

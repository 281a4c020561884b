//! Changes to the entitlements of a plan or a license.

use ledger::catalogue::{Entitlement, Entitlements, TokenLimits};
use ledger::loan::DAYS_ENTITLEMENT;
use usher_api::http::problem::ApiError;
use usher_api::http::text::EntitlementName;

use super::entitlements::{EntitlementsBody, check_field, check_reserved};

/// The fields of a request that change entitlements, in the order in which they apply.
pub(crate) struct Edits<'a> {
    pub(crate) all: Option<&'a EntitlementsBody>,
    pub(crate) set: Option<&'a EntitlementsBody>,
    pub(crate) remove: &'a [EntitlementName],
}

impl Edits<'_> {
    /// Whether the result depends on the stored entitlements.
    pub(crate) const fn is_partial(&self) -> bool {
        self.set.is_some() || !self.remove.is_empty()
    }

    /// The entitlements after the change. Removing one that is missing changes nothing.
    pub(crate) fn apply(&self, stored: &Entitlements) -> Result<Entitlements, ApiError> {
        let mut after = self.all.map_or(stored, |all| &all.0).clone();
        check_field(&after, stored)?;
        if let Some(set) = self.set {
            check_reserved(&set.0, stored).map_err(|problem| ApiError::field("set_entitlements", problem))?;
            after = merged(&after, &set.0);
        }
        let (names, most) = (self.remove, TokenLimits::LARGE.entitlements);
        let refuse = |problem: String| Err(ApiError::field("remove_entitlements", problem));
        if names.len() > most {
            return refuse(format!("give at most {most} names"));
        }
        for name in names.iter().map(|name| &**name) {
            if self.set.is_some_and(|set| set.0.contains_key(name)) {
                return refuse(format!("{name} is both set and removed"));
            }
            after.remove(name);
        }
        Ok(after)
    }
}

/// A plan's new entitlements, with its `stored` days of borrowing unless they name others. The vendor sets those days
/// apart from the product's features.
pub(crate) fn keeping_borrow_days(new: &EntitlementsBody, stored: &Entitlements) -> EntitlementsBody {
    let mut kept = stored.clone();
    kept.retain(|name, _| &**name == DAYS_ENTITLEMENT);
    EntitlementsBody(merged(&kept, &new.0).into())
}

/// Returns `base`, overridden by the values of `own`.
pub(crate) fn merged(base: &Entitlements, own: &Entitlements) -> Entitlements {
    base.clone().into_iter().chain(own.clone()).collect()
}

/// Sets the entitlement that allows borrowing, or removes it for 0 days.
pub(crate) fn with_borrow_days(mut entitlements: Entitlements, days: Option<u64>) -> Entitlements {
    match days.map(u64::cast_signed) {
        None => {}
        Some(0) => drop(entitlements.remove(DAYS_ENTITLEMENT)),
        Some(days) => drop(entitlements.insert(DAYS_ENTITLEMENT.into(), Entitlement::Number(days))),
    }
    entitlements
}

/// Requires confirmation for a change that makes entitlements too large for plain clients, which send no
/// `Usher-Protocol`. `licenses` is the number of affected licenses.
pub(crate) fn check_confirmed(licenses: usize, is_confirmed: bool) -> Result<(), ApiError> {
    if licenses == 0 || is_confirmed {
        return Ok(());
    }
    let which = if licenses == 1 {
        "1 license".to_owned()
    } else {
        format!("{licenses} licenses")
    };
    Err(ApiError::field(
        "confirm_large_entitlements",
        format!(
            "the entitlements of {which} would exceed {} bytes, so clients that accept only small tokens would be \
             refused; confirm this, or shorten the entitlements",
            TokenLimits::SMALL.bytes
        ),
    ))
}

//! The units of a granted license: what the vendor's license contributes, and its claims in the file.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::sharing::{CountedFeature, Counting, Unit, UnitTerms};
use ledger::site::GrantedAddition;
use trust::{GrantedFeature, GrantedUnit, GrantedUnits};
use usher_node::signer::{point, seconds};

/// The units of a vendor's license, with its own amounts.
pub(crate) fn of_license(ledger: &Ledger, license: &License) -> Option<UnitTerms> {
    let mut terms = ledger.unit_terms_of(license.id)?.clone();
    let own = ledger.current_units(license.id).own;
    for (name, unit) in &mut terms.units {
        unit.amount = own.get(name).copied().unwrap_or(unit.amount);
    }
    Some(terms)
}

pub(crate) fn to_claims(terms: &UnitTerms) -> GrantedUnits {
    let unit = |unit: &Unit| GrantedUnit {
        amount: unit.amount,
        adds_up: unit.counting == Counting::Sum,
    };
    let feature = |feature: &CountedFeature| GrantedFeature {
        unit: feature.unit.to_string(),
        cost: feature.cost,
    };
    GrantedUnits {
        amounts: converted(&terms.units, unit),
        features: converted(&terms.features, feature),
        default_use: terms.default_use.as_ref().map(|named| converted(named, Clone::clone)),
    }
}

pub(crate) fn from_claims(granted: &GrantedUnits) -> UnitTerms {
    let unit = |unit: &GrantedUnit| Unit {
        amount: unit.amount,
        counting: if unit.adds_up { Counting::Sum } else { Counting::Largest },
    };
    let feature = |feature: &GrantedFeature| CountedFeature {
        unit: feature.unit.as_str().into(),
        cost: feature.cost,
    };
    UnitTerms {
        units: converted(&granted.amounts, unit),
        features: converted(&granted.features, feature),
        default_use: granted.default_use.as_ref().map(|named| converted(named, Clone::clone)),
    }
}

pub(crate) fn addition_to_claims(addition: &GrantedAddition) -> trust::GrantedAddition {
    trust::GrantedAddition {
        expires_at: seconds(addition.until),
        seats: addition.seats,
        units: converted(&addition.units, Clone::clone),
        is_purchase: addition.is_purchase,
    }
}

pub(crate) fn addition_from_claims(claims: &trust::GrantedAddition) -> GrantedAddition {
    GrantedAddition {
        until: point(claims.expires_at),
        seats: claims.seats,
        units: converted(&claims.units, Clone::clone),
        is_purchase: claims.is_purchase,
        has_ended: false,
    }
}

/// Converts a map's keys to another type, and its values with `convert`.
fn converted<Name: for<'a> From<&'a str> + Ord, Old, New>(
    map: &BTreeMap<impl AsRef<str>, Old>,
    convert: impl Fn(&Old) -> New,
) -> BTreeMap<Name, New> {
    map.iter()
        .map(|(name, value)| (name.as_ref().into(), convert(value)))
        .collect()
}

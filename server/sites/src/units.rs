//! The units of a granted license: what the vendor's license contributes, and its claims in the file.

use std::collections::BTreeMap;

use licensing::catalogue::License;
use licensing::ledger::Ledger;
use licensing::sharing::{CountedFeature, Counting, Unit, UnitTerms};
use trust::{GrantedFeature, GrantedUnit, GrantedUnits};

/// The units of a vendor's license, with its own amounts. Additions are not part of them: a site could not end them.
pub(crate) fn of_license(ledger: &Ledger, license: &License) -> Option<UnitTerms> {
    let mut terms = ledger.unit_terms(license.plan)?.clone();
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

/// The same map with another type of names, and converted values.
fn converted<Name: for<'a> From<&'a str> + Ord, Old, New>(
    map: &BTreeMap<impl AsRef<str>, Old>,
    convert: impl Fn(&Old) -> New,
) -> BTreeMap<Name, New> {
    map.iter()
        .map(|(name, value)| (name.as_ref().into(), convert(value)))
        .collect()
}

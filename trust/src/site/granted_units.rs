//! The counted units of a license in a grant.

use std::collections::BTreeMap;

use serde::Serialize;

use super::claims::{by_name, exactly, members, number, text};
use crate::json::{Json, JsonError, Members};

/// The units of a license in a grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GrantedUnits {
    /// The units by name.
    pub amounts: BTreeMap<String, GrantedUnit>,
    /// The counted features by name.
    pub features: BTreeMap<String, GrantedFeature>,
    /// The use that is charged if a request names no units or features. If `None`, such a request is refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub default_use: Option<BTreeMap<String, u32>>,
}

/// A unit in a grant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct GrantedUnit {
    /// The amount for all pools together.
    pub amount: u32,
    /// `sum`: whether the uses of a holder add up. Otherwise only the largest counts.
    #[serde(rename = "sum")]
    pub adds_up: bool,
}

/// A counted feature in a grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GrantedFeature {
    /// The unit that the feature uses.
    pub unit: String,
    /// The amount of the unit that the feature costs.
    pub cost: u32,
}

impl GrantedUnits {
    pub(super) fn read(value: Json) -> Result<Self, JsonError> {
        exactly(Members::of(value, "units")?, |claims| {
            Ok(Self {
                amounts: by_name(claims, "amounts", |unit| {
                    Ok(GrantedUnit {
                        amount: number(unit, "amount")?,
                        adds_up: unit.require("sum", "`true` or `false`", Json::boolean)?,
                    })
                })?,
                features: by_name(claims, "features", |feature| {
                    Ok(GrantedFeature {
                        unit: text(feature, "unit")?,
                        cost: number(feature, "cost")?,
                    })
                })?,
                default_use: claims.optional("default_use", "an object of whole numbers of 32 bits", counts)?,
            })
        })
    }
}

pub(super) fn counts(value: Json) -> Option<BTreeMap<String, u32>> {
    let members = members(value)?.into_iter();
    members.map(|(name, count)| Some((name, count.whole()?))).collect()
}

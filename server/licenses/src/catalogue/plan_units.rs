//! The units of a plan, in requests and responses.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::sharing::{self, UnitTerms};
use serde::{Deserialize, Deserializer, Serialize};
use usher_api::http::counts::{CountsBody, by_name};
use usher_api::http::extract::Object;
use usher_api::http::resource::Edit;
use usher_api::http::text::UnitName;
use utoipa::ToSchema;

/// How the sessions of one holder combine: `sum` adds them up, and with `largest` only the largest use counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Counting {
    #[default]
    Sum,
    Largest,
}

impl From<sharing::Counting> for Counting {
    fn from(counting: sharing::Counting) -> Self {
        match counting {
            sharing::Counting::Sum => Self::Sum,
            sharing::Counting::Largest => Self::Largest,
        }
    }
}

/// A unit of a plan, such as cores.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PlanUnit {
    /// The amount for a license that does not set its own amount.
    #[schema(maximum = 1_000_000_000)]
    amount: u32,
    #[serde(default)]
    counting: Counting,
}

impl PlanUnit {
    pub(crate) const fn stored(&self) -> sharing::Unit {
        sharing::Unit {
            amount: self.amount,
            counting: match self.counting {
                Counting::Sum => sharing::Counting::Sum,
                Counting::Largest => sharing::Counting::Largest,
            },
        }
    }
}

/// A counted feature in a request.
#[derive(Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct NewCountedFeature {
    unit: UnitName,
    /// How much of the unit one use costs.
    #[schema(minimum = 1, maximum = 1_000_000_000)]
    cost: u32,
}

/// A counted feature: a name for an amount of a unit.
#[derive(Debug, Serialize, ToSchema)]
pub struct CountedFeature {
    unit: String,
    /// How much of the unit one use costs.
    cost: u32,
}

/// The counted features of a plan by name.
pub fn counted_features(terms: &UnitTerms) -> BTreeMap<String, CountedFeature> {
    let shown = |(name, feature): (&Arc<str>, &sharing::CountedFeature)| {
        (
            name.to_string(),
            CountedFeature {
                unit: feature.unit.to_string(),
                cost: feature.cost,
            },
        )
    };
    terms.features.iter().map(shown).collect()
}

/// The units of a plan. All fields are omitted if the plan has no units.
#[derive(Debug, Default, Serialize, ToSchema)]
pub struct PlanUnits {
    /// The plan's units by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    units: BTreeMap<String, PlanUnit>,
    /// The plan's counted features by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    counted_features: BTreeMap<String, CountedFeature>,
    /// What an acquire is charged if it names no units or features. Omitted if such an acquire is refused.
    #[serde(skip_serializing_if = "Option::is_none")]
    default_use: Option<CountsBody>,
}

impl PlanUnits {
    pub fn of(terms: &UnitTerms) -> Self {
        let shown = |(name, unit): (&Arc<str>, &sharing::Unit)| {
            (
                name.to_string(),
                PlanUnit {
                    amount: unit.amount,
                    counting: unit.counting.into(),
                },
            )
        };
        Self {
            units: terms.units.iter().map(shown).collect(),
            counted_features: counted_features(terms),
            default_use: terms.default_use.clone().map(CountsBody),
        }
    }
}

/// A request field that maps names to objects.
pub struct ByName<T>(BTreeMap<Arc<str>, Object<T>>);

impl<'de, T: Deserialize<'de>> Deserialize<'de> for ByName<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        by_name(deserializer).map(Self)
    }
}

impl<T> ByName<T> {
    fn map<U>(&self, convert: impl Fn(&T) -> U) -> BTreeMap<Arc<str>, U> {
        self.0
            .iter()
            .map(|(name, Object(value))| (Arc::clone(name), convert(value)))
            .collect()
    }
}

/// The unit settings in a request. Omitted fields keep their value.
pub struct UnitsChange<'a> {
    pub units: Option<&'a ByName<PlanUnit>>,
    pub counted_features: Option<&'a ByName<NewCountedFeature>>,
    pub default_use: &'a Edit<CountsBody>,
}

impl UnitsChange<'_> {
    /// Returns the unit terms after the change. Removing all units also removes the stored counted features and default
    /// use.
    pub fn apply(&self, before: &UnitTerms) -> UnitTerms {
        let feature = |it: &NewCountedFeature| sharing::CountedFeature {
            unit: it.unit.stored(),
            cost: it.cost,
        };
        let units = self
            .units
            .map_or_else(|| before.units.clone(), |units| units.map(PlanUnit::stored));
        let kept = if units.is_empty() {
            UnitTerms::default()
        } else {
            before.clone()
        };
        UnitTerms {
            units,
            features: self
                .counted_features
                .map_or(kept.features, |features| features.map(feature)),
            default_use: self
                .default_use
                .clone()
                .apply(kept.default_use.map(CountsBody))
                .map(|named| named.0),
        }
    }
}

//! Counted units, such as cores or points: what a plan defines, and what a license has of them.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::id::{AdditionNo, LicenseId};
use crate::sharing::{Counter, Counts};
use crate::time::At;

/// The maximum number of names in a request.
pub const NAMES_MAX: usize = 16;
/// The maximum number of units of a plan, and that of its counted features.
pub const UNITS_MAX: usize = 512;
/// The maximum number of current additions of a license.
pub const ADDITIONS_MAX: usize = 64;
/// The largest amount, cost and count.
pub const COUNT_MAX: u32 = 1_000_000_000;
/// The maximum length of the name of a unit or a counted feature.
pub const NAME_CHARS_MAX: usize = 40;

/// A description of the names that [`is_unit_name`] accepts, for error messages.
pub const NAME_FORM: &str =
    "a name has 1 to 40 of a-z 0-9 _ - . / and +, begins with a letter or a digit and is not `seats`, such as cores";

/// Whether a unit or a counted feature can have this name. The API writes names in lower case.
pub fn is_unit_name(name: &str) -> bool {
    let is_letter_or_digit = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit();
    name.bytes().next().is_some_and(is_letter_or_digit)
        && name.len() <= NAME_CHARS_MAX
        && name
            .bytes()
            .all(|byte| is_letter_or_digit(byte) || b"_-./+".contains(&byte))
        && name != Counter::SEATS
}

/// Whether the servers and SDKs of release 0.3.0 accept this name.
pub fn is_simple_name(name: &str) -> bool {
    is_unit_name(name)
        && name.len() <= 32
        && name.starts_with(|first: char| first.is_ascii_lowercase())
        && !name.contains(['.', '/', '+'])
}

/// The limits of a plan's units at a cluster version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnitLimits {
    /// The limits of release 0.3.0: 16 units, 64 counted features, and [simple names](is_simple_name).
    Few,
    Many,
}

/// How the uses of one holder's sessions combine.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Counting {
    /// Their uses add up.
    #[default]
    Sum,
    /// Only the largest use counts.
    Largest,
}

/// A unit of a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unit {
    /// The amount of a license that does not set its own.
    pub amount: u32,
    pub counting: Counting,
}

/// Units by name.
pub type Units = BTreeMap<Arc<str>, Unit>;

/// A counted feature: a name that costs a fixed amount of a unit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CountedFeature {
    pub unit: Arc<str>,
    pub cost: u32,
}

/// The units of a plan. The default is none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnitTerms {
    pub units: Units,
    pub features: BTreeMap<Arc<str>, CountedFeature>,
    /// What a request is charged if it names no units. With `None`, such a request is refused.
    pub default_use: Option<Counts>,
}

impl UnitTerms {
    /// The names of the units, then those of the counted features.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.units.keys().chain(self.features.keys()).map(|name| &**name)
    }

    /// Converts named units and counted features to their total cost per unit. Returns as the error the first name that
    /// the plan does not have.
    pub fn cost<'a>(&self, named: &'a Counts) -> Result<Counts, &'a str> {
        let mut cost = Counts::new();
        for (name, count) in named {
            let (unit, each) = self.features.get(name).map_or((name, 1), |it| (&it.unit, it.cost));
            let (unit, _) = self.units.get_key_value(unit).ok_or(&**name)?;
            let total = cost.entry(Arc::clone(unit)).or_default();
            *total = total.saturating_add(count.saturating_mul(each));
        }
        Ok(cost)
    }
}

/// More of a unit until a date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addition {
    pub no: AdditionNo,
    pub unit: Arc<str>,
    pub count: u32,
    /// When the addition stops counting. It is removed from the row at the row's next change, or as soon as the license
    /// has tickets.
    pub until: At,
}

/// The row of a license whose amounts differ from those of its plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct LicenseUnits {
    pub license: LicenseId,
    /// The amounts that override the plan's. An amount for a unit that the plan lacks is ignored.
    pub own: Counts,
    /// The additions, the oldest first.
    pub additions: Vec<Addition>,
}

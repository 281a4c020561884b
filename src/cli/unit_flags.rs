//! The flags for the units of a plan, and the counts that commands take and show.

use std::collections::BTreeMap;

use clap::Args;
use ledger::sharing::{NAME_FORM, is_unit_name};
use serde_json::{Map, Value, json};

use super::Answered;
use super::cells::text;
use super::failure::Failure;
use super::output::Cell;
use crate::client::api::Plan;

/// Splits `NAME=VALUE`, and checks the name.
pub(super) fn named<'a>(text: &'a str, example: &str) -> Result<(String, &'a str), String> {
    let (name, value) = pasted::name(text)
        .split_once('=')
        .ok_or_else(|| format!("expected a name and a value, such as {example}"))?;
    let name = name.trim().to_ascii_lowercase();
    if !is_unit_name(&name) {
        return Err(NAME_FORM.to_owned());
    }
    Ok((name, value.trim()))
}

pub(super) fn number(text: &str, example: &str) -> Result<u32, String> {
    text.trim()
        .parse()
        .map_err(|_| format!("expected a whole number, as in {example}"))
}

/// `cores=16`.
pub(super) fn count(text: &str) -> Result<(String, Value), String> {
    let (name, count) = named(text, "cores=16")?;
    Ok((name, number(count, "cores=16")?.into()))
}

/// `cores=64` or `cores=64:largest`.
pub(super) fn unit(text: &str) -> Result<(String, Value), String> {
    let (name, value) = named(text, "cores=64")?;
    let unit = match value.split_once(':') {
        None => json!({"amount": number(value, "cores=64")?}),
        Some((amount, counting @ ("sum" | "largest"))) => {
            json!({"amount": number(amount, "cores=64")?, "counting": counting})
        }
        Some(_) => return Err("expected sum or largest after the colon, as in cores=64:largest".to_owned()),
    };
    Ok((name, unit))
}

/// `solver=25:points`.
fn feature(text: &str) -> Result<(String, Value), String> {
    const EXAMPLE: &str = "solver=25:points";
    let (name, value) = named(text, EXAMPLE)?;
    let (cost, unit) = value
        .split_once(':')
        .ok_or_else(|| format!("expected a cost and a unit, as in {EXAMPLE}"))?;
    Ok((name, json!({"cost": number(cost, EXAMPLE)?, "unit": unit.trim()})))
}

/// `cores=1,solver=1`, `seat` or `none`.
fn default_use(text: &str) -> Result<Value, String> {
    match text.trim() {
        "none" => Ok(Value::Null),
        "seat" => Ok(json!({})),
        list => object(list.split(',').map(count).collect::<Result<_, _>>()?).map(Value::Object),
    }
}

fn object(list: Vec<(String, Value)>) -> Result<Map<String, Value>, String> {
    let mut members = Map::new();
    for (name, value) in list {
        if members.insert(name.clone(), value).is_some() {
            return Err(format!("{name} is given twice; give it once"));
        }
    }
    Ok(members)
}

/// The values of a repeated flag as an object.
pub(super) fn by_name(flag: &str, list: Vec<(String, Value)>) -> Result<Map<String, Value>, Failure> {
    object(list).map_err(|problem| Failure::Usage(format!("{flag}: {problem}")))
}

#[derive(Debug, Args)]
#[command(next_help_heading = "Counted units")]
pub(super) struct UnitFlags {
    /// A unit and its amount; can be repeated. The uses of a holder add up (:sum), or only the largest counts (:largest)
    #[arg(long = "unit", value_name = "NAME=N[:sum|:largest]", value_parser = unit)]
    units: Vec<(String, Value)>,

    /// A feature that costs so many of a unit, such as solver=25:points; can be repeated
    #[arg(long = "counted-feature", value_name = "NAME=COST:UNIT", value_parser = feature)]
    features: Vec<(String, Value)>,

    /// What a request is charged if it names nothing: counts, only a `seat`, or `none` to refuse it [default: none]
    #[arg(long, value_name = "NAME=N,…|seat|none", value_parser = default_use)]
    default_use: Option<Value>,
}

impl UnitFlags {
    /// Whether the flags change units or counted features, so that the plan's current ones must be fetched.
    pub(super) const fn edits(&self) -> bool {
        !self.units.is_empty() || !self.features.is_empty()
    }

    /// Sets the units in `body`: those of `plan`, with the changes of the flags, and without those named in `removed`.
    pub(super) fn write(self, body: &mut Value, plan: &Plan, removed: &[String]) -> Answered {
        let is_edited = self.edits() || !removed.is_empty();
        let (mut units, mut features) = (plan.units(), plan.counted_features());
        for name in removed.iter().map(|name| name.to_ascii_lowercase()) {
            if units.remove(&name).is_none() && features.remove(&name).is_none() {
                return Err(Failure::Usage(format!(
                    "--remove-unit: the plan has no unit or counted feature `{name}`"
                )));
            }
        }
        for (name, mut unit) in by_name("--unit", self.units)? {
            if let (Some(old), None) = (units.get(&name), unit.get("counting")) {
                unit["counting"] = old.counting().into();
            }
            units.insert(name, unit.into());
        }
        for (name, feature) in by_name("--counted-feature", self.features)? {
            features.insert(name, feature.into());
        }
        if is_edited {
            (body["units"], body["counted_features"]) = (json!(units), json!(features));
        }
        if let Some(default_use) = self.default_use {
            body["default_use"] = default_use;
        }
        Ok(())
    }
}

/// A list with more entries than this is shortened to its first ten.
const LISTED_MAX: usize = 16;

/// Formats a map as `name=value, …`, in the syntax of the flags.
fn listed<T>(members: &BTreeMap<String, T>, value: impl Fn(&T) -> String) -> Cell {
    let mut texts: Vec<_> = members
        .iter()
        .map(|(name, member)| format!("{name}={}", value(member)))
        .collect();
    if texts.len() > LISTED_MAX {
        let more = format!("and {} more; -o json has all", texts.drain(10..).count());
        texts.push(more);
    }
    Cell::new(texts.join(", "))
}

/// Counts by name, such as `cores=16, points=25`.
pub(super) fn counts(counts: &BTreeMap<String, u64>) -> Cell {
    listed(counts, u64::to_string)
}

pub(super) fn units(plan: &Plan) -> Cell {
    listed(&plan.units(), |unit| {
        text(unit.amount())
            + if unit.counting().as_deref() == Some("largest") {
                ":largest"
            } else {
                ""
            }
    })
}

/// A plan's units for a table column. With more than three units, only their number is shown.
pub(super) fn units_in_brief(plan: &Plan) -> Cell {
    match plan.units().len() {
        0..=3 => units(plan),
        count => Cell::new(format!("{count} units")),
    }
}

pub(super) fn features(plan: &Plan) -> Cell {
    listed(&plan.counted_features(), |feature| {
        format!("{}:{}", text(feature.cost()), feature.unit())
    })
}

pub(super) fn default_use_of(plan: &Plan) -> Cell {
    match plan.default_use() {
        _ if !plan.has_units() => Cell::new(""),
        _ if !plan.has_default_use() => Cell::new("none: a request must name its units"),
        named if named.is_empty() => Cell::new("only a seat"),
        named => counts(&named),
    }
}

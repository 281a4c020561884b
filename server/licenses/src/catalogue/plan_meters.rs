//! The meters of a plan, in requests and responses.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::Plan;
use ledger::meter::{AMOUNT_MAX, Meter, Meters, Period};
use serde::{Deserialize, Deserializer, Serialize};
use usher_api::FieldError;
use usher_api::http::counts::by_name;
use usher_api::http::extract::Object;
use usher_api::http::meter::Amount;
use utoipa::ToSchema;

use super::archive::is_archived;

/// How often a meter's allowance is renewed. Periods are in UTC, and count from the license's start.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum MeterPeriod {
    Day,
    #[default]
    Month,
    Year,
    Never,
}

impl From<Period> for MeterPeriod {
    fn from(period: Period) -> Self {
        match period {
            Period::Day => Self::Day,
            Period::Month => Self::Month,
            Period::Year => Self::Year,
            Period::Never => Self::Never,
        }
    }
}

/// A meter of a plan, such as pages.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PlanMeter {
    /// The amount for each period; `null` is unlimited.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required = true)]
    allowance: Option<Amount>,
    /// Default: `month`.
    #[serde(default)]
    period: MeterPeriod,
    /// Whether the allowance is for each seat. All seats then share the sum. Default: false.
    #[serde(default)]
    per_seat: bool,
    /// How much may be used in a period beyond the allowance and the top-ups; `null` is unlimited. Default: 0.
    #[serde(default = "no_overage")]
    overage: Option<Amount>,
    /// How much a computer may hold for offline use. Default: 0.
    #[serde(default)]
    offline: Amount,
}

#[allow(clippy::unnecessary_wraps, reason = "it is the default of an optional member")]
const fn no_overage() -> Option<Amount> {
    Some(Amount(0))
}

impl From<&Meter> for PlanMeter {
    fn from(meter: &Meter) -> Self {
        Self {
            allowance: meter.allowance.map(Amount),
            period: meter.period.into(),
            per_seat: meter.per_seat,
            overage: (meter.overage < AMOUNT_MAX).then_some(Amount(meter.overage)),
            offline: Amount(meter.offline),
        }
    }
}

impl From<PlanMeter> for Meter {
    fn from(meter: PlanMeter) -> Self {
        Self {
            allowance: meter.allowance.map(|it| it.0),
            per_seat: meter.per_seat,
            period: match meter.period {
                MeterPeriod::Day => Period::Day,
                MeterPeriod::Month => Period::Month,
                MeterPeriod::Year => Period::Year,
                MeterPeriod::Never => Period::Never,
            },
            overage: meter.overage.map_or(AMOUNT_MAX, |it| it.0),
            offline: meter.offline.0,
        }
    }
}

/// The meters in a request.
#[derive(Debug, Clone)]
pub struct MetersBody(pub Meters);

impl<'de> Deserialize<'de> for MetersBody {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let meters = by_name::<_, Object<PlanMeter>>(deserializer)?.into_iter();
        Ok(Self(meters.map(|(name, Object(meter))| (name, meter.into())).collect()))
    }
}

pub fn shown(meters: &Meters) -> BTreeMap<String, PlanMeter> {
    meters
        .iter()
        .map(|(name, meter)| (name.to_string(), meter.into()))
        .collect()
}

/// Warns where an application's `spend` fails, because this plan or another one of its product lacks a meter, and of
/// overage that no period's end ever reports.
pub(super) fn warnings(ledger: &Ledger, plan: &Plan) -> Vec<FieldError> {
    const NAMED_MAX: usize = 5;
    let own = &ledger.plan_settings(plan.id).meters;
    let is_sibling = |other: &&Plan| other.product == plan.product && !is_archived(ledger, other.id);
    let plans: Vec<_> = ledger.plans(None).filter(is_sibling).collect();
    let meters_of = |plan: &Plan| &ledger.plan_settings(plan.id).meters;
    let names: BTreeSet<&Arc<str>> = plans.iter().flat_map(|it| meters_of(it).keys()).collect();
    let lacking = names.into_iter().filter_map(|name| {
        let without = plans.iter().filter(|it| !meters_of(it).contains_key(name));
        let mut codes: Vec<_> = without
            .filter(|it| own.contains_key(name) || it.id == plan.id)
            .map(|it| &*it.code)
            .collect();
        let more = if codes.len() > NAMED_MAX { " and others" } else { "" };
        codes.truncate(NAMED_MAX);
        (!codes.is_empty()).then(|| {
            format!(
                "{name} is missing in {}{more}, so spending it fails there; add it there, with an allowance or as unlimited",
                codes.join(", ")
            )
        })
    });
    let never_closed = own
        .iter()
        .filter(|(_, meter)| meter.period == Period::Never && meter.overage > 0);
    let never_closed =
        never_closed.map(|(name, _)| format!("{name} has no period, so no webhook and no CSV row reports its overage"));
    let warning = |problem| FieldError {
        field: "meters".to_owned(),
        problem,
    };
    lacking.chain(never_closed).map(warning).collect()
}

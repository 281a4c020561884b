//! Query parameters of usage statistics: the period, the format, and the parameters of individual statistics.

use serde::{Deserialize, Deserializer};
use usher_api::http::text::{Handle, digits, read_text};
use usher_api::http::time::{Timestamp, end};
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{IntoParams, PartialSchema, ToSchema};

use super::body::ChargebackBy;
use super::report::Format;

/// The period and the format.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct PeriodQuery {
    /// The start. Default: 30 days before the end. At most 366 days before it.
    #[param(value_type = Option<Timestamp>)]
    pub(super) from: Option<Timestamp>,
    /// The end. Default: now.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    pub(super) to: Option<Timestamp>,
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
}

/// The period, the format and a time zone.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct LocalQuery {
    /// The start. Default: 30 days before the end, or 91 for a forecast. At most 366 days before it.
    #[param(value_type = Option<Timestamp>)]
    pub(super) from: Option<Timestamp>,
    /// The end. Default: now.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    pub(super) to: Option<Timestamp>,
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
    /// Minutes ahead of UTC: 60 for UTC+1. Default: 0.
    #[serde(default)]
    pub(super) utc_offset: MinutesAhead,
}

/// The period, the format, and assumptions about refused users.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct WhatIfQuery {
    /// The start. Default: 30 days before the end. At most 366 days before it.
    #[param(value_type = Option<Timestamp>)]
    pub(super) from: Option<Timestamp>,
    /// The end. Default: now.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    pub(super) to: Option<Timestamp>,
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
    /// The number of rows. For seats, this is the maximum number of additional seats.
    #[serde(default)]
    #[param(value_type = Option<MoreSeats>)]
    pub(super) seats: MoreSeats,
    /// How long a refused user would have kept a seat. Default: the median duration of the license's sessions that
    /// ended in the period.
    #[param(value_type = Option<HoldSeconds>)]
    pub(super) hold_seconds: Option<HoldSeconds>,
    /// A unit of the license, to show the effect of more of it instead of more seats.
    #[param(value_type = Option<Handle>)]
    pub(super) unit: Option<Handle>,
    /// With `unit`: how much of the unit each row adds. Default: the median amount that refused or waiting requests
    /// needed.
    #[param(value_type = Option<UnitStep>)]
    pub(super) step: Option<UnitStep>,
}

/// The period and the format, and what to group by.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct ChargebackQuery {
    /// What to group the sessions by. Default: `project`.
    #[serde(default)]
    pub(super) by: ChargebackBy,
    /// The start. Default: 30 days before the end. At most 366 days before it.
    #[param(value_type = Option<Timestamp>)]
    pub(super) from: Option<Timestamp>,
    /// The end. Default: now.
    #[serde(default, deserialize_with = "end")]
    #[param(value_type = Option<Timestamp>)]
    pub(super) to: Option<Timestamp>,
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
}

/// The month and the format, and what to group by.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct SiteChargebackQuery {
    /// What to group the sessions of each pool by. Default: `user`.
    #[param(value_type = Option<ChargebackBy>)]
    pub(super) by: Option<ChargebackBy>,
    /// The month in the site's time zone, such as `2027-01`. Default: the current month.
    #[param(pattern = "^[0-9]{4}-(0[1-9]|1[0-2])$")]
    pub(super) month: Option<String>,
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
}

/// The format, for statistics that have no period.
#[derive(Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FormatQuery {
    /// `json`, or `csv` for a table.
    #[serde(default)]
    pub(super) format: Format,
}

/// A time zone as minutes ahead of UTC.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct MinutesAhead(pub(super) i32);

/// The largest difference between any time zone and UTC.
const MINUTES_AHEAD_MAX: i32 = 14 * 60;

impl<'de> Deserialize<'de> for MinutesAhead {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            let (sign, number) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
            digits::<i32>(number)
                .filter(|minutes| *minutes <= MINUTES_AHEAD_MAX)
                .map(|minutes| Self(sign * minutes))
                .ok_or("expected a whole number of minutes from -840 to 840")
        })
    }
}

impl PartialSchema for MinutesAhead {
    fn schema() -> RefOr<Schema> {
        let schema = ObjectBuilder::new().schema_type(Type::Integer);
        let schema = schema
            .minimum(Some(-MINUTES_AHEAD_MAX))
            .maximum(Some(MINUTES_AHEAD_MAX));
        schema.default(Some(0.into())).into()
    }
}

impl ToSchema for MinutesAhead {
    fn name() -> std::borrow::Cow<'static, str> {
        "MinutesAhead".into()
    }
}

macro_rules! bounded {
    ($(#[$doc:meta])* $name:ident($type:ty), $text:literal, $min:literal..=$max:literal, $expected:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy)]
        pub(crate) struct $name(pub(super) $type);

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                read_text(deserializer, |text| {
                    digits(text).filter(|number| ($min..=$max).contains(number)).map(Self).ok_or($expected)
                })
            }
        }

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                let schema = ObjectBuilder::new().schema_type(Type::Integer);
                schema.minimum(Some($min)).maximum(Some($max)).into()
            }
        }

        impl ToSchema for $name {
            fn name() -> std::borrow::Cow<'static, str> {
                $text.into()
            }
        }
    };
}

bounded!(
    /// The maximum number of additional seats.
    MoreSeats(u32),
    "MoreSeats",
    1..=50,
    "expected a whole number from 1 to 50"
);
bounded!(
    /// How long a refused user would have kept a seat.
    HoldSeconds(u64),
    "HoldSeconds",
    1..=31_622_400,
    "expected a whole number of seconds from 1 to 31622400"
);
bounded!(
    /// How much of a unit each row adds.
    UnitStep(u32),
    "UnitStep",
    1..=1_000_000_000,
    "expected a whole number from 1 to 1000000000"
);

impl Default for MoreSeats {
    fn default() -> Self {
        Self(10)
    }
}

/// Schemas that only parameters use. The derive macro of the handlers does not collect them.
pub fn schemas() -> [(String, RefOr<Schema>); 5] {
    [
        (MinutesAhead::name().into(), MinutesAhead::schema()),
        (MoreSeats::name().into(), MoreSeats::schema()),
        (HoldSeconds::name().into(), HoldSeconds::schema()),
        (UnitStep::name().into(), UnitStep::schema()),
        (<Format as ToSchema>::name().into(), Format::schema()),
    ]
}

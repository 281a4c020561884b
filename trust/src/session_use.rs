//! The claims of a session token 2 that say what the token may be used for.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::json::{Json, JsonError, Members};

/// The units and counted features that a token covers, and whether the token stays usable after its session. The
/// default describes a seat without units.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct SessionUse {
    /// `use`: the units and counted features that the request named. Empty if the plan's default use was charged.
    #[serde(rename = "use", skip_serializing_if = "BTreeMap::is_empty")]
    pub named: BTreeMap<String, u32>,
    /// `sum`: whether the session uses a unit whose uses add up over a holder's sessions. If so, only one process at a
    /// time may use the token.
    #[serde(rename = "sum", skip_serializing_if = "std::ops::Not::not")]
    pub adds_up: bool,
    /// `ost`: whether an application that starts without a reachable server may use the token, even after the seat was
    /// released.
    #[serde(rename = "ost", skip_serializing_if = "std::ops::Not::not")]
    pub starts_offline: bool,
    /// `unl`: the license's meters that have no limit. An application may spend from them without a server.
    #[serde(rename = "unl", skip_serializing_if = "Vec::is_empty")]
    pub unlimited_meters: Vec<String>,
    /// `idl`: the seconds without work after which the application gives its seat back.
    #[serde(rename = "idl", skip_serializing_if = "Option::is_none")]
    pub idle_seconds: Option<u32>,
    /// `iof`: whether an application that has done so may continue on the token while no server answers.
    #[serde(rename = "iof", skip_serializing_if = "std::ops::Not::not")]
    pub resumes_offline: bool,
}

impl SessionUse {
    pub(crate) fn read(claims: &mut Members) -> Result<Self, JsonError> {
        let counts = |value| match value {
            Json::Object(members) => members
                .into_iter()
                .map(|(name, count)| Some((name, count.whole().filter(|count| *count > 0)?)))
                .collect(),
            _ => None,
        };
        let named = claims.optional("use", "an object of positive integers of 32 bits", counts)?;
        Ok(Self {
            named: named.unwrap_or_default(),
            adds_up: claims.flag("sum")?,
            starts_offline: claims.flag("ost")?,
            unlimited_meters: read_unlimited_meters(claims)?,
            idle_seconds: claims.optional("idl", "a whole number of at most 32 bits", Json::whole)?,
            resumes_offline: claims.flag("iof")?,
        })
    }
}

pub(crate) fn read_unlimited_meters(claims: &mut Members) -> Result<Vec<String>, JsonError> {
    let names = |value| match value {
        Json::List(names) => names.into_iter().map(Json::text).collect(),
        _ => None,
    };
    Ok(claims.optional("unl", "a list of texts", names)?.unwrap_or_default())
}

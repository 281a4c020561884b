//! A license in a grant, with everything that the site needs to create its product and plan.

use std::collections::BTreeMap;

use serde::Serialize;

use super::claims::{by_name, exactly, number, optional_objects, text, time};
use super::granted_units::{GrantedUnits, counts};
use super::meters::{MeterLimit, MeterPeriod};
use crate::json::{Json, JsonError, Members};
use crate::name::{LicenseId, PlanCode, ProductCode};
use crate::session::{EntitlementValue, OfflineMode, read_entitlements, read_offline_mode};
use crate::time::UnixSeconds;

/// A license in a grant. Its limits apply to all pools together.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GrantedLicense {
    /// The license's id at the vendor. It stays the same when the grant is renewed.
    pub id: LicenseId,
    /// The product's code.
    pub product: ProductCode,
    /// The product's display name.
    pub product_name: String,
    /// The prefix of license keys.
    pub key_prefix: String,
    /// The plan's code.
    pub plan: PlanCode,
    /// The plan's display name.
    pub plan_name: String,
    /// The seats that were bought.
    pub seats: u32,
    /// The seats that may be used beyond `seats`.
    pub overage: u32,
    /// `exp`: when the license ends.
    #[serde(rename = "exp")]
    pub expires_at: UnixSeconds,
    /// How long a session lasts without a heartbeat.
    pub ttl_ms: u64,
    /// The interval between heartbeats.
    pub heartbeat_ms: u64,
    /// `off`: what happens while a client has no contact.
    #[serde(rename = "off")]
    pub offline: OfflineMode,
    /// How long a client may continue without contact.
    pub grace_ms: u64,
    /// The maximum number of offline apps: applications without a seat that may still run on their offline grace.
    /// `None` means no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ghosts_max: Option<u32>,
    /// The maximum number of sessions on one seat.
    pub sessions_per_holder: u32,
    /// What one seat belongs to, such as a machine or a user.
    pub holder: Holder,
    /// `ent`: the entitlements.
    #[serde(rename = "ent")]
    pub entitlements: BTreeMap<String, EntitlementValue>,
    /// The activation settings, present only if the license's seats are activations. Sites before 0.3.0 refuse a grant
    /// with this claim or any of the claims below.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub activation: Option<GrantedActivation>,
    /// `upd`: builds that were released later are refused.
    #[serde(rename = "upd", skip_serializing_if = "Option::is_none")]
    pub updates_until: Option<UnixSeconds>,
    /// The counted units, if the license has any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub units: Option<GrantedUnits>,
    /// `ost`: whether applications may start offline after a release. Sites before 0.4.0 refuse a grant with this claim.
    #[serde(rename = "ost", skip_serializing_if = "std::ops::Not::not")]
    pub offline_start: bool,
    /// `rcf`: whether floating seats are refused to chosen fingerprints. Sites before 0.4.0 refuse a grant with this claim.
    #[serde(rename = "rcf", skip_serializing_if = "std::ops::Not::not")]
    pub refuses_chosen_fingerprints: bool,
    /// `add`: additional seats and units that end before the license. Sites before 0.4.0 refuse a grant with this claim
    /// or with `computers_per_user`.
    #[serde(rename = "add", skip_serializing_if = "Vec::is_empty")]
    pub additions: Vec<GrantedAddition>,
    /// On how many computers a system user may use one seat; `None` is the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub computers_per_user: Option<u32>,
    /// The license's meters, each with its period. Sites before 0.5.0 refuse a grant with this claim.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub meters: BTreeMap<String, MeterPeriod>,
    /// The limits of those meters that have one. Sites before 0.6.0 refuse a grant with this claim.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub limits: BTreeMap<String, MeterLimit>,
    /// The time without work after which an application gives its seat back. Sites before 0.6.0 refuse a grant with
    /// this claim.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub idle_ms: Option<u64>,
}

/// Seats and units that a license has in addition to its own, until a date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct GrantedAddition {
    /// `exp`: when the addition ends.
    #[serde(rename = "exp")]
    pub expires_at: UnixSeconds,
    /// The number of additional seats.
    pub seats: u32,
    /// The additional amount of each unit.
    pub units: BTreeMap<String, u32>,
    /// `lic`: whether the addition includes a whole purchased license. If so, the sessions that exceed the remaining
    /// amounts end with the addition.
    #[serde(rename = "lic", skip_serializing_if = "std::ops::Not::not")]
    pub is_purchase: bool,
}

impl GrantedAddition {
    pub(super) fn read_all(claims: &mut Members) -> Result<Vec<Self>, JsonError> {
        optional_objects(claims, "add", |claims| {
            Ok(Self {
                expires_at: time(claims, "exp")?,
                seats: number(claims, "seats")?,
                units: claims.require("units", "an object of whole numbers of 32 bits", counts)?,
                is_purchase: claims.flag("lic")?,
            })
        })
    }
}

/// The settings of activations in a grant. No permit of a site is endless.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct GrantedActivation {
    /// How long a machine runs after its last check.
    pub offline_for_ms: u64,
    /// How often a client checks.
    pub check_every_ms: u64,
    /// How long a machine may be silent before its seat is freed; `None` means never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub free_after_ms: Option<u64>,
    /// How many activations may be ended in a period; `None` is the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub moves: Option<u32>,
    /// The period in which `moves` is counted.
    pub moves_period_ms: u64,
    /// Whether clients may choose their fingerprint.
    pub chosen_fingerprints: bool,
    /// Whether applications may list and replace machines; `None` is the default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub list_machines: Option<bool>,
}

impl GrantedActivation {
    fn read(value: Json) -> Result<Self, JsonError> {
        exactly(Members::of(value, "activation")?, |claims| {
            Ok(Self {
                offline_for_ms: number(claims, "offline_for_ms")?,
                check_every_ms: number(claims, "check_every_ms")?,
                free_after_ms: claims.optional("free_after_ms", "a whole number", Json::whole)?,
                moves: claims.optional("moves", "a whole number of at most 32 bits", Json::whole)?,
                moves_period_ms: number(claims, "moves_period_ms")?,
                chosen_fingerprints: claims.require("chosen_fingerprints", "`true` or `false`", Json::boolean)?,
                list_machines: claims.optional("list_machines", "`true` or `false`", Json::boolean)?,
            })
        })
    }
}

/// What one seat belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Holder {
    /// A machine.
    Fingerprint,
    /// An instance on a machine.
    FingerprintAndInstance,
    /// A user.
    User,
    /// A user on a machine.
    UserAndFingerprint,
    /// A user with a named seat.
    NamedUser,
    /// An account of the operating system.
    SystemUser,
    /// An account of the operating system on one machine.
    SystemUserAndFingerprint,
}

impl Holder {
    fn read(value: Json) -> Option<Self> {
        match value.text()?.as_str() {
            "fingerprint" => Some(Self::Fingerprint),
            "fingerprint_and_instance" => Some(Self::FingerprintAndInstance),
            "user" => Some(Self::User),
            "user_and_fingerprint" => Some(Self::UserAndFingerprint),
            "named_user" => Some(Self::NamedUser),
            "system_user" => Some(Self::SystemUser),
            "system_user_and_fingerprint" => Some(Self::SystemUserAndFingerprint),
            _ => None,
        }
    }
}

impl GrantedLicense {
    pub(super) fn read(claims: &mut Members) -> Result<Self, JsonError> {
        Ok(Self {
            id: claims.require("id", LicenseId::EXPECTED, Json::parsed)?,
            product: claims.require("product", ProductCode::EXPECTED, Json::parsed)?,
            product_name: text(claims, "product_name")?,
            key_prefix: text(claims, "key_prefix")?,
            plan: claims.require("plan", PlanCode::EXPECTED, Json::parsed)?,
            plan_name: text(claims, "plan_name")?,
            seats: number(claims, "seats")?,
            overage: number(claims, "overage")?,
            expires_at: time(claims, "exp")?,
            ttl_ms: number(claims, "ttl_ms")?,
            heartbeat_ms: number(claims, "heartbeat_ms")?,
            offline: claims.require("off", "`strict`, `lenient` or `reserved`", read_offline_mode)?,
            grace_ms: number(claims, "grace_ms")?,
            ghosts_max: claims.optional("ghosts_max", "a whole number of at most 32 bits", Json::whole)?,
            sessions_per_holder: number(claims, "sessions_per_holder")?,
            holder: claims.require("holder", "a known way to count seats", Holder::read)?,
            entitlements: read_entitlements(claims)?,
            activation: claims.take("activation").map(GrantedActivation::read).transpose()?,
            updates_until: claims.optional("upd", UnixSeconds::EXPECTED, Json::time)?,
            units: claims.take("units").map(GrantedUnits::read).transpose()?,
            offline_start: claims.flag("ost")?,
            refuses_chosen_fingerprints: claims.flag("rcf")?,
            additions: GrantedAddition::read_all(claims)?,
            computers_per_user: claims.optional(
                "computers_per_user",
                "a whole number of at most 32 bits",
                Json::whole,
            )?,
            meters: claims
                .optional("meters", "periods by name", MeterPeriod::read_all)?
                .unwrap_or_default(),
            limits: if claims.has("limits") {
                by_name(claims, "limits", MeterLimit::read)?
            } else {
                BTreeMap::new()
            },
            idle_ms: claims.optional("idle_ms", "a whole number", Json::whole)?,
        })
    }

    /// The longest time that a client may run on one token.
    pub fn offline_ms_max(&self) -> u64 {
        let grace_ms = if self.offline == OfflineMode::Strict {
            0
        } else {
            self.grace_ms
        };
        let borrow_days = match self.entitlements.get("usher.borrow_days") {
            Some(EntitlementValue::Integer(days)) => u64::try_from(*days).unwrap_or(0),
            _ => 0,
        };
        let permit_ms = self.activation.map_or(0, |activation| activation.offline_for_ms);
        self.ttl_ms
            .max(grace_ms)
            .max(permit_ms)
            .max(borrow_days.saturating_mul(86_400_000))
    }
}

//! The terms of a plan in responses, and the names of their choices.

use std::sync::Arc;

use ledger::catalogue::{HolderPolicy, OfflineMode, PlanTerms};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::entitlements::EntitlementsBody;

/// What a seat is counted for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Holder {
    /// One seat per fingerprint, for any number of processes.
    Fingerprint,
    /// One seat per fingerprint and `client.instance`.
    FingerprintAndInstance,
    /// One seat per user, on any number of devices. Requires a `jwt_token`.
    User,
    /// One seat per user and fingerprint. Requires a `jwt_token`.
    UserAndFingerprint,
    /// One seat per e-mail address, on any number of devices. Only users with an assigned seat can acquire one.
    /// Requires a `jwt_token`.
    NamedUser,
    /// One seat per account name of the operating system, on up to `computers_per_user` computers. A request without
    /// the header `Usher-Account` is counted by its fingerprint. A name that begins with `#` takes a seat on each computer.
    SystemUser,
    /// One seat per account name and fingerprint.
    SystemUserAndFingerprint,
}

impl From<HolderPolicy> for Holder {
    fn from(policy: HolderPolicy) -> Self {
        match policy {
            HolderPolicy::Fingerprint => Self::Fingerprint,
            HolderPolicy::FingerprintAndInstance => Self::FingerprintAndInstance,
            HolderPolicy::User => Self::User,
            HolderPolicy::UserAndFingerprint => Self::UserAndFingerprint,
            HolderPolicy::NamedUser => Self::NamedUser,
            HolderPolicy::SystemUser => Self::SystemUser,
            HolderPolicy::SystemUserAndFingerprint => Self::SystemUserAndFingerprint,
        }
    }
}

impl From<Holder> for HolderPolicy {
    fn from(holder: Holder) -> Self {
        match holder {
            Holder::Fingerprint => Self::Fingerprint,
            Holder::FingerprintAndInstance => Self::FingerprintAndInstance,
            Holder::User => Self::User,
            Holder::UserAndFingerprint => Self::UserAndFingerprint,
            Holder::NamedUser => Self::NamedUser,
            Holder::SystemUser => Self::SystemUser,
            Holder::SystemUserAndFingerprint => Self::SystemUserAndFingerprint,
        }
    }
}

/// What happens to a seat while its client is disconnected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum OfflineModeName {
    /// No offline grace. The number of running, unmodified clients never exceeds the number of seats.
    Strict,
    /// The client may continue during the grace period, but its seat is freed when the ttl ends. The number of live
    /// sessions never exceeds the number of seats.
    Lenient,
    /// The client may continue during the grace period, and keeps its seat until then.
    Reserved,
}

impl From<OfflineMode> for OfflineModeName {
    fn from(mode: OfflineMode) -> Self {
        match mode {
            OfflineMode::Strict => Self::Strict,
            OfflineMode::Lenient => Self::Lenient,
            OfflineMode::Reserved => Self::Reserved,
        }
    }
}

impl From<OfflineModeName> for OfflineMode {
    fn from(mode: OfflineModeName) -> Self {
        match mode {
            OfflineModeName::Strict => Self::Strict,
            OfflineModeName::Lenient => Self::Lenient,
            OfflineModeName::Reserved => Self::Reserved,
        }
    }
}

/// The terms of a plan.
#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Terms)]
pub struct PlanTermsView {
    /// Seats of a license that does not set its own number.
    pub seats: u32,
    /// Seats that may be used in addition to the license's seats.
    pub overage_max: u32,
    /// How long a session lasts without a heartbeat.
    pub ttl_seconds: u64,
    /// How often a client should send a heartbeat.
    pub heartbeat_seconds: u64,
    /// What happens while a client is disconnected.
    pub offline: OfflineModeName,
    /// How long a disconnected client may continue. Ignored in `strict` mode.
    pub grace_seconds: u64,
    /// The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no limit,
    /// or one for each seat of a `reserved` plan.
    pub ghosts_max: Option<u32>,
    /// The maximum number of live sessions per holder.
    pub sessions_per_holder_max: u32,
    /// What a seat is counted for.
    pub holder: Holder,
    /// The entitlements of licenses with this plan. A license can override each by name.
    pub entitlements: EntitlementsBody,
}

impl PlanTermsView {
    pub fn of(terms: &PlanTerms) -> Self {
        Self {
            seats: terms.seats,
            overage_max: terms.overage_max,
            ttl_seconds: terms.ttl.secs_ceil(),
            heartbeat_seconds: terms.heartbeat.secs_ceil(),
            offline: terms.offline.into(),
            grace_seconds: terms.grace.secs_ceil(),
            ghosts_max: terms.ghosts_max,
            sessions_per_holder_max: terms.sessions_per_holder_max,
            holder: terms.holder.into(),
            entitlements: EntitlementsBody(Arc::new(terms.entitlements.clone())),
        }
    }
}

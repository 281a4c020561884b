//! Plan terms in requests and responses, and the defaults for new plans.

use std::sync::Arc;

use licensing::catalogue::{HolderPolicy, OfflineMode, PlanTerms};
use licensing::time::Span;
use serde::{Deserialize, Serialize};
use usher_api::http::resource::Edit;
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
}

impl From<HolderPolicy> for Holder {
    fn from(policy: HolderPolicy) -> Self {
        match policy {
            HolderPolicy::Fingerprint => Self::Fingerprint,
            HolderPolicy::FingerprintAndInstance => Self::FingerprintAndInstance,
            HolderPolicy::User => Self::User,
            HolderPolicy::UserAndFingerprint => Self::UserAndFingerprint,
            HolderPolicy::NamedUser => Self::NamedUser,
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
pub struct Terms {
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
    /// The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no limit.
    pub ghosts_max: Option<u32>,
    /// The maximum number of live sessions per holder.
    pub sessions_per_holder_max: u32,
    /// What a seat is counted for.
    pub holder: Holder,
    /// The entitlements of licenses with this plan. A license can override each by name.
    pub entitlements: EntitlementsBody,
}

impl Terms {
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

/// Defines a request with terms and its own fields. With serde's `flatten`, errors would not name the invalid field.
#[macro_export]
macro_rules! request_with_terms {
    (
        $(#[$meta:meta])*
        pub(crate) struct $name:ident { $($(#[$own_meta:meta])* $own:ident: $kind:ty,)* }
    ) => {
        $(#[$meta])*
        #[derive(Deserialize, ToSchema)]
        #[serde(deny_unknown_fields)]
        pub(crate) struct $name {
            $($(#[$own_meta])* $own: $kind,)*
            /// Seats of a license that does not set its own number. Default for a new plan: 1.
            #[schema(maximum = 10_000_000)]
            seats: Option<u32>,
            /// Seats that may be used in addition to the license's seats. Default for a new plan: 0.
            #[schema(maximum = 10_000_000)]
            overage_max: Option<u32>,
            /// How long a session lasts without a heartbeat, at least 2. Default for a new plan: 360.
            #[schema(minimum = 2, maximum = 2_592_000)]
            ttl_seconds: Option<u64>,
            /// How often a client should send a heartbeat. Must be shorter than the ttl, with time for a retry. Default
            /// for a new plan: 300, or three quarters of `ttl_seconds` if that is shorter.
            #[schema(minimum = 1, maximum = 2_221_658)]
            heartbeat_seconds: Option<u64>,
            /// What happens while a client is disconnected. Default for a new plan: `lenient`.
            offline: Option<OfflineModeName>,
            /// How long a disconnected client may continue. Default for a new plan: 86400.
            #[schema(maximum = 7_776_000)]
            grace_seconds: Option<u64>,
            /// The maximum number of disconnected clients in offline grace in addition to the seats. `null` means no
            /// limit, and is the default for a new plan.
            #[serde(default)]
            #[schema(value_type = Option<u32>, maximum = 10_000_000)]
            ghosts_max: Edit<u32>,
            /// The maximum number of live sessions per holder. Default for a new plan: 10,000.
            #[schema(minimum = 1, maximum = 10_000)]
            sessions_per_holder_max: Option<u32>,
            /// What a seat is counted for. Default for a new plan: `fingerprint`.
            holder: Option<Holder>,
            /// The entitlements of licenses with this plan. Replaces all existing ones.
            entitlements: Option<EntitlementsBody>,
            /// Counted units by name, at most 16. Replaces all existing ones. With units, a new plan is `strict` by
            /// default.
            #[schema(value_type = Option<BTreeMap<usher_api::http::text::UnitName, PlanUnit>>)]
            units: Option<ByName<PlanUnit>>,
            /// Counted features by name, at most 64: each costs so many of a unit. Replaces all existing ones.
            #[schema(value_type = Option<BTreeMap<usher_api::http::text::UnitName, NewCountedFeature>>)]
            counted_features: Option<ByName<NewCountedFeature>>,
            /// For a plan with units: what a request is charged if it names nothing. `{}` is only a seat. With `null`,
            /// the default, such a request is refused.
            #[serde(default)]
            #[schema(value_type = Option<CountsBody>)]
            default_use: Edit<CountsBody>,
        }

        impl $name {
            /// The units in the request.
            fn units(&self) -> UnitsChange<'_> {
                UnitsChange {
                    units: self.units.as_ref(),
                    counted_features: self.counted_features.as_ref(),
                    default_use: &self.default_use,
                }
            }

            /// The terms in the request.
            fn terms(&self) -> TermsChange {
                TermsChange {
                    seats: self.seats,
                    overage_max: self.overage_max,
                    ttl_seconds: self.ttl_seconds,
                    heartbeat_seconds: self.heartbeat_seconds,
                    offline: self.offline,
                    grace_seconds: self.grace_seconds,
                    ghosts_max: self.ghosts_max.clone(),
                    sessions_per_holder_max: self.sessions_per_holder_max,
                    holder: self.holder,
                    entitlements: self.entitlements.clone(),
                }
            }
        }
    };
}

/// The terms in a request. Missing ones keep their value, or the default for a new plan.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct TermsChange {
    pub seats: Option<u32>,
    pub overage_max: Option<u32>,
    pub ttl_seconds: Option<u64>,
    pub heartbeat_seconds: Option<u64>,
    pub offline: Option<OfflineModeName>,
    pub grace_seconds: Option<u64>,
    pub ghosts_max: Edit<u32>,
    pub sessions_per_holder_max: Option<u32>,
    pub holder: Option<Holder>,
    pub entitlements: Option<EntitlementsBody>,
}

/// All sessions of a holder share one seat, so the default is the ledger's maximum.
const SESSIONS_PER_HOLDER: u32 = 10_000;

/// The default terms of a new plan.
fn defaults() -> PlanTerms {
    PlanTerms {
        seats: 1,
        overage_max: 0,
        ttl: Span::from_secs(360),
        heartbeat: Span::from_secs(300),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(86_400),
        ghosts_max: None,
        sessions_per_holder_max: SESSIONS_PER_HOLDER,
        holder: HolderPolicy::Fingerprint,
        entitlements: licensing::catalogue::Entitlements::new(),
    }
}

impl TermsChange {
    /// The terms of a new plan. If only the ttl is set, the heartbeat interval is derived from it.
    pub fn make(&self) -> PlanTerms {
        let defaults = defaults();
        let fitting = self
            .ttl_seconds
            .map(|ttl| Span::from_secs((ttl.saturating_mul(3) / 4).max(1)));
        let heartbeat = fitting.map_or(defaults.heartbeat, |fitting| fitting.min(defaults.heartbeat));
        self.apply(PlanTerms { heartbeat, ..defaults })
    }

    /// Applies the change to existing terms.
    pub fn apply(&self, terms: PlanTerms) -> PlanTerms {
        PlanTerms {
            seats: self.seats.unwrap_or(terms.seats),
            overage_max: self.overage_max.unwrap_or(terms.overage_max),
            ttl: self.ttl_seconds.map_or(terms.ttl, Span::from_secs),
            heartbeat: self.heartbeat_seconds.map_or(terms.heartbeat, Span::from_secs),
            offline: self.offline.map_or(terms.offline, Into::into),
            grace: self.grace_seconds.map_or(terms.grace, Span::from_secs),
            ghosts_max: self.ghosts_max.clone().apply(terms.ghosts_max),
            sessions_per_holder_max: self.sessions_per_holder_max.unwrap_or(terms.sessions_per_holder_max),
            holder: self.holder.map_or(terms.holder, Into::into),
            entitlements: self
                .entitlements
                .as_ref()
                .map_or(terms.entitlements, |body| (*body.0).clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_heartbeat_fits_into_a_short_ttl() {
        let made = |ttl_seconds, heartbeat_seconds| {
            let change = TermsChange {
                ttl_seconds,
                heartbeat_seconds,
                ..TermsChange::default()
            };
            let terms = change.make();
            (terms.ttl.secs_ceil(), terms.heartbeat.secs_ceil())
        };
        assert_eq!(made(None, None), (360, 300));
        assert_eq!(made(Some(86_400), None), (86_400, 300));
        assert_eq!(made(Some(300), None), (300, 225));
        assert_eq!(made(Some(2), None), (2, 1));
        assert_eq!(made(Some(300), Some(20)), (300, 20));
    }

    #[test]
    fn missing_terms_are_kept_and_null_clears() {
        let change = TermsChange {
            seats: Some(5),
            ghosts_max: Edit::Clear,
            ..TermsChange::default()
        };
        let before = PlanTerms {
            ghosts_max: Some(3),
            overage_max: 2,
            ..defaults()
        };
        let after = change.apply(before);
        assert_eq!((after.seats, after.overage_max, after.ghosts_max), (5, 2, None));
    }
}

//! Converts the licenses of a grant between the types of the ledger and the claims of the file.

use ledger::Ledger;
use ledger::activation::ActivationTerms;
use ledger::catalogue::{Entitlement, HolderPolicy, License, LicenseStatus, OfflineMode, PlanSettings, PlanTerms};
use ledger::id::{LicenseId, PlanId, ProductId};
use ledger::site::{GrantedAddition, GrantedLicense, GrantedTerms, Named};
use ledger::time::{At, Span};
use trust::{EntitlementValue, GrantedActivation, GrantedLicense as Claims, Holder, NameError};
use usher_node::signer::{entitlement, offline, point, seconds};

use crate::{meter_claims, units};

/// The end of a license that has none, before it is limited to the grant.
pub(crate) const NEVER: At = At::from_ms(u64::MAX);

/// Returns the license if it is active now.
pub(crate) fn active(ledger: &Ledger, id: LicenseId) -> Option<&License> {
    let is_current = |it: &License| (it.starts_at..ledger.usable_until(it).unwrap_or(NEVER)).contains(&ledger.at());
    ledger
        .license(id)
        .filter(|license| license.status == LicenseStatus::Active && is_current(license))
}

/// Returns the license if it is active now or starts later.
pub(crate) fn grantable(ledger: &Ledger, id: LicenseId) -> Option<&License> {
    let is_coming = |it: &&License| it.status == LicenseStatus::Active && it.starts_at > ledger.at();
    active(ledger, id).or_else(|| ledger.license(id).filter(is_coming))
}

/// A license of the vendor, with its start.
#[derive(Clone)]
pub(crate) struct Sold {
    pub(crate) starts_at: At,
    pub(crate) license: GrantedLicense,
}

impl Sold {
    pub(crate) fn of(ledger: &Ledger, license: &License) -> Option<Self> {
        Some(Self {
            starts_at: license.starts_at,
            license: of_license(ledger, license)?,
        })
    }
}

/// The extra seats and the additions of a vendor's license, and the seats that it has until a waiting reduction.
fn additions(ledger: &Ledger, license: LicenseId, reduced: Option<(At, u32)>) -> Vec<GrantedAddition> {
    let extra = ledger.extra_seats(license).filter(|extra| extra.until > ledger.at());
    let seats = extra.map(|it| (it.until, it.seats)).into_iter().chain(reduced);
    let seats = seats.map(|(until, seats)| GrantedAddition {
        until,
        seats,
        ..GrantedAddition::default()
    });
    let units = ledger
        .current_units(license)
        .additions
        .into_iter()
        .map(|it| GrantedAddition {
            until: it.until,
            units: [(it.unit, it.count)].into(),
            ..GrantedAddition::default()
        });
    units.chain(seats).collect()
}

/// The terms of a vendor's license. Its end includes the late period.
pub(crate) fn of_license(ledger: &Ledger, license: &License) -> Option<GrantedLicense> {
    let plan = ledger.plan(license.plan)?.clone();
    let product = ledger.product(plan.product)?.clone();
    let mut terms = plan.terms;
    let reduced = ledger.seats_lost(license);
    terms.seats = ledger.seat_limit(license)?.regular - reduced.map_or(0, |(_, seats)| seats);
    terms.entitlements.extend(license.entitlements.clone());
    // The site multiplies an allowance for each seat, so that it falls when extra seats end.
    let meters = ledger.meters_of(license.id).map(|(name, whole)| {
        let of_plan = ledger.plan_settings(plan.id).meters.get(name).copied();
        let of_plan = of_plan.filter(|_| ledger.agreement(license.id, name, plan.id).is_none());
        (name.clone(), of_plan.unwrap_or(whole))
    });
    let settings = PlanSettings {
        units: units::of_license(ledger, license),
        updates_until: ledger.dates(license.id).updates_until,
        updates_days: None,
        falls_back_to: None,
        additions: additions(ledger, license.id, reduced),
        meters: meters.collect(),
        ..ledger.plan_settings(plan.id).clone()
    };
    let granted = GrantedTerms {
        id: license.id,
        product: Named {
            new_id: product.id,
            code: product.code,
            name: product.name,
        },
        key_prefix: product.key_prefix,
        plan: Named {
            new_id: plan.id,
            code: plan.code,
            name: plan.name,
        },
        terms,
        ends_at: ledger.usable_until(license).unwrap_or(NEVER),
    };
    Some(GrantedLicense {
        terms: granted,
        settings,
    })
}

pub(crate) fn to_claims(license: &GrantedLicense) -> Result<Claims, NameError> {
    let (granted, settings) = (&license.terms, &license.settings);
    let terms = &granted.terms;
    Ok(Claims {
        id: granted.id.to_string().parse()?,
        product: granted.product.code.parse()?,
        product_name: granted.product.name.to_string(),
        key_prefix: granted.key_prefix.to_string(),
        plan: granted.plan.code.parse()?,
        plan_name: granted.plan.name.to_string(),
        seats: terms.seats,
        overage: terms.overage_max,
        expires_at: seconds(granted.ends_at),
        ttl_ms: terms.ttl.ms(),
        heartbeat_ms: terms.heartbeat.ms(),
        offline: offline(terms.offline),
        grace_ms: terms.grace.ms(),
        ghosts_max: terms.ghosts_max,
        sessions_per_holder: terms.sessions_per_holder_max,
        holder: match terms.holder {
            HolderPolicy::Fingerprint => Holder::Fingerprint,
            HolderPolicy::FingerprintAndInstance => Holder::FingerprintAndInstance,
            HolderPolicy::User => Holder::User,
            HolderPolicy::UserAndFingerprint => Holder::UserAndFingerprint,
            HolderPolicy::NamedUser => Holder::NamedUser,
            HolderPolicy::SystemUser => Holder::SystemUser,
            HolderPolicy::SystemUserAndFingerprint => Holder::SystemUserAndFingerprint,
        },
        entitlements: terms
            .entitlements
            .iter()
            .map(|(name, value)| (name.to_string(), entitlement(value)))
            .collect(),
        activation: settings.activation.map(|terms| GrantedActivation {
            offline_for_ms: terms.offline_for.unwrap_or_default().ms(),
            check_every_ms: terms.check_every.ms(),
            free_after_ms: terms.free_after.map(Span::ms),
            moves: terms.moves,
            moves_period_ms: terms.moves_period.ms(),
            chosen_fingerprints: terms.allows_chosen_fingerprints,
            list_machines: terms.lists_machines,
        }),
        updates_until: settings.updates_until.map(seconds),
        units: settings.units.as_ref().map(units::to_claims),
        offline_start: settings.offline_start,
        refuses_chosen_fingerprints: settings.refuses_chosen_fingerprints,
        additions: settings.additions.iter().map(units::addition_to_claims).collect(),
        computers_per_user: settings.computers_per_user,
        meters: meter_claims::periods_claim(&settings.meters),
        limits: meter_claims::limits_claim(&settings.meters),
        idle_ms: settings.idle.map(Span::ms),
    })
}

/// Converts claims to a granted license. `new_id` is used for a product or plan that the site does not have yet.
/// Returns `None` if the license's id is malformed.
pub(crate) fn from_claims(license: &Claims, new_id: [u8; 16]) -> Option<GrantedLicense> {
    let terms = GrantedTerms {
        id: license.id.as_str().parse().ok()?,
        product: Named {
            new_id: ProductId::from_bytes(new_id),
            code: license.product.as_str().into(),
            name: license.product_name.as_str().into(),
        },
        key_prefix: license.key_prefix.as_str().into(),
        plan: Named {
            new_id: PlanId::from_bytes(new_id),
            code: license.plan.as_str().into(),
            name: license.plan_name.as_str().into(),
        },
        terms: plan_terms(license),
        ends_at: point(license.expires_at),
    };
    let settings = settings(license);
    Some(GrantedLicense { terms, settings })
}

pub(crate) fn settings(license: &Claims) -> PlanSettings {
    PlanSettings {
        activation: license.activation.map(|granted| ActivationTerms {
            offline_for: Some(Span::from_ms(granted.offline_for_ms)),
            check_every: Span::from_ms(granted.check_every_ms),
            free_after: granted.free_after_ms.map(Span::from_ms),
            moves: granted.moves,
            moves_period: Span::from_ms(granted.moves_period_ms),
            allows_chosen_fingerprints: granted.chosen_fingerprints,
            lists_machines: granted.list_machines,
            trial: None,
        }),
        units: license.units.as_ref().map(units::from_claims),
        updates_until: license.updates_until.map(point),
        updates_days: None,
        falls_back_to: None,
        offline_start: license.offline_start,
        refuses_chosen_fingerprints: license.refuses_chosen_fingerprints,
        additions: license.additions.iter().map(units::addition_from_claims).collect(),
        computers_per_user: license.computers_per_user,
        meters: meter_claims::terms(license),
        idle: license.idle_ms.map(Span::from_ms),
    }
}

pub(crate) fn plan_terms(license: &Claims) -> PlanTerms {
    let value_of = |value: &EntitlementValue| match value {
        EntitlementValue::Granted => Entitlement::Granted,
        EntitlementValue::Integer(number) => Entitlement::Number(*number),
        EntitlementValue::Text(text) => Entitlement::Text(text.as_str().into()),
    };
    PlanTerms {
        seats: license.seats,
        overage_max: license.overage,
        ttl: Span::from_ms(license.ttl_ms),
        heartbeat: Span::from_ms(license.heartbeat_ms),
        offline: match license.offline {
            trust::OfflineMode::Strict => OfflineMode::Strict,
            trust::OfflineMode::Lenient => OfflineMode::Lenient,
            trust::OfflineMode::Reserved => OfflineMode::Reserved,
        },
        grace: Span::from_ms(license.grace_ms),
        ghosts_max: license.ghosts_max,
        sessions_per_holder_max: license.sessions_per_holder,
        holder: match license.holder {
            Holder::Fingerprint => HolderPolicy::Fingerprint,
            Holder::FingerprintAndInstance => HolderPolicy::FingerprintAndInstance,
            Holder::User => HolderPolicy::User,
            Holder::UserAndFingerprint => HolderPolicy::UserAndFingerprint,
            Holder::NamedUser => HolderPolicy::NamedUser,
            Holder::SystemUser => HolderPolicy::SystemUser,
            Holder::SystemUserAndFingerprint => HolderPolicy::SystemUserAndFingerprint,
        },
        entitlements: license
            .entitlements
            .iter()
            .map(|(name, value)| (name.as_str().into(), value_of(value)))
            .collect(),
    }
}

//! What a token or a permit grants.

use std::collections::BTreeMap;

use trust::{EntitlementValue as Entitlement, LicenseDates};

use super::{HighWaterMark, Standing};
use crate::allowance::Display;

/// What a session token and a permit have in common.
pub(crate) struct SignedTerms<'a> {
    /// The license, the customer, the product and the plan.
    pub(crate) names: [&'a str; 4],
    pub(crate) cluster: &'a str,
    pub(crate) entitlements: &'a BTreeMap<String, Entitlement>,
    pub(crate) unlimited_meters: &'a [String],
    pub(crate) seq: u64,
    pub(crate) issued_at: u64,
    pub(crate) dates: LicenseDates,
    pub(crate) text: &'a str,
    pub(crate) chain: &'a [String],
    pub(crate) display: &'a Display,
    pub(crate) high_water_mark: &'a HighWaterMark,
    /// When the token or permit expires. Infinite for an endless permit.
    pub(crate) expires_at: f64,
    pub(crate) offline_until: f64,
}

impl<'a> SignedTerms<'a> {
    pub(crate) fn of(standing: &'a Standing) -> Option<Self> {
        if let Some(held) = &standing.permit {
            let (permit, claims) = (&held.permit, &held.permit.claims);
            return Some(Self {
                names: [
                    claims.license.as_str(),
                    claims.customer.as_str(),
                    claims.product.as_str(),
                    claims.plan.as_str(),
                ],
                cluster: claims.cluster.as_str(),
                entitlements: &claims.entitlements,
                unlimited_meters: &claims.unlimited_meters,
                seq: claims.seq.get(),
                issued_at: claims.issued_at.get(),
                dates: claims.dates(),
                text: &permit.text,
                chain: &permit.chain,
                display: &permit.display,
                high_water_mark: &held.high_water_mark,
                expires_at: permit.expires_at(),
                offline_until: permit.expires_at(),
            });
        }
        let token = standing.token.as_ref()?;
        let (allowance, claims) = (&token.allowance, &token.allowance.claims);
        Some(Self {
            names: [
                claims.license.as_str(),
                claims.customer.as_str(),
                claims.product.as_str(),
                claims.plan.as_str(),
            ],
            cluster: claims.cluster.as_str(),
            entitlements: &claims.entitlements,
            unlimited_meters: &allowance.usage.unlimited_meters,
            seq: claims.seq.get(),
            issued_at: claims.issued_at.get(),
            dates: allowance.dates,
            text: &allowance.signed.token,
            chain: &allowance.signed.chain,
            display: &allowance.signed.display,
            high_water_mark: &token.high_water_mark,
            expires_at: allowance.expires_at(),
            offline_until: allowance.grace_ends_at(),
        })
    }
}

/// The license's plan, entitlements and dates. The application gets an event when they change.
#[derive(PartialEq, Eq)]
pub(crate) struct Included {
    plan: String,
    entitlements: BTreeMap<String, Entitlement>,
    dates: LicenseDates,
    expires_at: Option<String>,
}

impl Included {
    pub(crate) fn of(standing: &Standing) -> Option<Self> {
        let SignedTerms {
            names: [.., plan],
            entitlements,
            dates,
            display,
            ..
        } = SignedTerms::of(standing)?;
        Some(Self {
            plan: plan.to_owned(),
            entitlements: entitlements.clone(),
            dates,
            expires_at: display.license_expires_at.clone(),
        })
    }
}

//! Signs permits, and recognises those of this cluster.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::activation::{Permit as Permitted, Presented};
use ledger::id::{ActivationNo, LicenseId, Seq};
use ledger::time::At;
use serde::Serialize;
use trust::{PermitClaims, Seconds, UnixSeconds, bound_hardware, read_permit_unverified};
use usher_api::Api;
use usher_api::http::code::Code;
use usher_api::http::id::Id;
use usher_api::http::machine::ActivationId;
use usher_api::http::problem::ApiError;
use usher_api::http::time::Timestamp;
use usher_node::signer::{SignerError, entitlement, point, seconds};
use utoipa::ToSchema;

use super::hardware::Parts;
use crate::meters::{self, SeatMeter};
use crate::{LicenseEnd, Owner, PlanName, SeatsInUse, unsigned};
use usher_notices::mail::portal_url;

/// The seat of an activated machine.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Permit {
    /// The permit: a compact JWS, described in docs/reference/tokens.md.
    #[serde(rename = "permit")]
    signed: String,
    /// The certificates for verifying the permit, starting with the one that the root key signed.
    #[schema(value_type = Vec<String>)]
    chain: Arc<[String]>,
    activation: ActivationId,
    plan: PlanName,
    /// The license. For a trial, `expires_at` is the end of this machine's trial.
    license: LicenseEnd,
    /// The license's seats; `null` for a trial.
    seats: Option<SeatsInUse>,
    /// The license's meters by name. Missing if it has none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    meters: BTreeMap<String, SeatMeter>,
    /// Where the user can buy or renew.
    renewal_url: Option<String>,
    /// The time on the cluster clock.
    server_time: Timestamp,
}

/// The values from the request that go into the permit.
pub(crate) struct Asked {
    pub(crate) parts: Parts,
    /// The client's nonce; empty if the request has none.
    pub(crate) nonce: String,
    pub(crate) is_for_all_accounts: bool,
}

/// Signs a permit. Without an endless certificate, the permit expires no later than the cluster's certificate.
pub(crate) fn permit(api: &Api, permitted: &Permitted, asked: &Asked, seq: Seq, at: At) -> Result<Permit, ApiError> {
    let endless = permitted
        .until
        .is_none()
        .then(|| api.endless_for(&permitted.product))
        .flatten();
    let signs_until = api.signer().signs_until(&permitted.product, at).unwrap_or(at);
    let until = endless
        .is_none()
        .then(|| signs_until.min(permitted.until.unwrap_or(At::MAX)));
    let (meters, renewal_url, owner) = api.cluster().ledger(|ledger| {
        let (license, product) = (permitted.license, ledger.product_by_code(&permitted.product));
        let own = product.and_then(|product| product.renewal_url.as_deref());
        let renewal_url = own.map(str::to_owned).or_else(|| portal_url(ledger, license));
        (
            ledger.session_meters(license),
            renewal_url,
            Owner::of_id(ledger, license),
        )
    });
    let signed = claims(api, permitted, asked, (seq, at), until).and_then(|claims| {
        let claims = PermitClaims {
            unlimited_meters: meters::unlimited(&meters),
            ..claims
        };
        api.signer()
            .sign_permit(&claims, endless.as_ref().map(|endless| &endless.claims))
    });
    Ok(Permit {
        signed: signed.map_err(|error| unsigned(api, at, &error))?,
        chain: endless.map_or_else(|| api.signer().chain(), |endless| [endless.certificate].into()),
        activation: ActivationId(permitted.activation),
        plan: PlanName {
            code: Arc::clone(&permitted.plan),
            name: Arc::clone(&permitted.plan_name),
        },
        license: LicenseEnd {
            id: Id(permitted.license),
            expires_at: permitted.ends_at.map(Timestamp),
            owner,
        },
        seats: (!permitted.is_trial).then_some(SeatsInUse {
            limit: permitted.seats,
            in_use: permitted.in_use,
        }),
        meters: meters::shown(&meters),
        renewal_url,
        server_time: Timestamp(at),
    })
}

fn claims(
    api: &Api,
    permitted: &Permitted,
    asked: &Asked,
    (seq, at): (Seq, At),
    until: Option<At>,
) -> Result<PermitClaims, SignerError> {
    let license = permitted.license.to_string();
    let entitlements = permitted.entitlements.iter();
    let mut claims = PermitClaims {
        cluster: api.signer().cluster(),
        product: permitted.product.parse()?,
        hardware: bound_hardware(&license, asked.parts.texts()),
        license: license.try_into()?,
        customer: permitted.customer.to_string().try_into()?,
        plan: permitted.plan.parse()?,
        activation: permitted.activation.name().parse()?,
        seq: trust::Seq::new(seq.get()),
        issued_at: seconds(at),
        since: seconds(permitted.activated_at),
        expires_at: until.map(seconds),
        check_every: Seconds::new(permitted.check_every.secs_ceil()),
        mac: String::new(),
        ends_at: permitted.ends_at.map(seconds),
        updates_until: permitted.updates_until.map(seconds),
        is_trial: permitted.is_trial,
        is_for_all_accounts: asked.is_for_all_accounts,
        nonce: Some(asked.nonce.clone()),
        unlimited_meters: Vec::new(),
        entitlements: entitlements
            .map(|(name, value)| (name.to_string(), entitlement(value)))
            .collect(),
    };
    claims.mac = format!("{:032x}", mac(api, &claims));
    Ok(claims)
}

/// Calculates a permit's MAC over every claim that the cluster later reads back. Permits last for years, so this
/// calculation must never change.
fn mac(api: &Api, claims: &PermitClaims) -> u128 {
    let time = |time: Option<UnixSeconds>| time.map_or_else(String::new, |time| time.get().to_string());
    let said = [
        claims.license.as_str(),
        claims.activation.as_str(),
        &claims.seq.get().to_string(),
        &time(Some(claims.since)),
        &time(claims.expires_at),
        &time(claims.ends_at),
        &claims.hardware.join(","),
    ];
    let all = if claims.is_for_all_accounts { "\nall" } else { "" };
    api.lookup().permit((said.join("\n") + all).as_bytes())
}

/// The claims of a permit that this cluster has issued, even an expired one. Rely only on those that the MAC covers.
pub fn own_permit(api: &Api, text: &str) -> Option<PermitClaims> {
    let claims = read_permit_unverified(text).ok()?;
    // Compare the MACs as integers, which takes constant time.
    (u128::from_str_radix(&claims.mac, 16).ok()? ^ mac(api, &claims) == 0).then_some(claims)
}

/// Parses a permit, even an expired one, and checks that this cluster issued it to the machine with these parts. The
/// returned `bool` says whether the permit is for all accounts.
pub(super) fn recognise(api: &Api, text: &str, parts: &Parts) -> Result<(LicenseId, Presented, bool), ApiError> {
    let read = || {
        let claims = own_permit(api, text).filter(|claims| claims.is_for(parts.texts()))?;
        let presented = Presented {
            activation: ActivationNo::from_name(claims.activation.as_str())?,
            seq: Seq::new(claims.seq.get()),
            activated_at: point(claims.since),
            until: claims.expires_at.map(point),
            ends_at: claims.ends_at.map(point),
        };
        Some((
            claims.license.as_str().parse().ok()?,
            presented,
            claims.is_for_all_accounts,
        ))
    };
    read().ok_or_else(|| {
        ApiError::new(
            Code::TokenInvalid,
            "This server did not issue the permit to this computer.",
        )
    })
}

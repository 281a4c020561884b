//! Words a rejection to suit the kind of license. The application's user and support staff see the same text.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::LicenseStatus;
use ledger::id::LicenseId;
use ledger::outcome::Rejection;

use super::activation_refusals::{all_activated, held_by_revoked_pool, trial_ended, trials_are_full, updates_ended};
use super::code::Code;
use super::meter::limit_reached;
use super::problem::ApiError;
use super::rejection::license_expired;
use super::suspension::Suspension;
use crate::counting::LicenseKind;
use crate::free_plan::fallen_from;
use crate::time_zone;

/// Converts a rejection to an error whose text suits the license's kind. `portal` returns the page where the user can
/// renew the license or deactivate a computer.
pub fn worded(
    ledger: &Ledger,
    license: LicenseId,
    rejection: &Rejection,
    portal: impl Fn() -> Option<String>,
) -> ApiError {
    let Some(kind) = ledger
        .license(license)
        .map(|license| LicenseKind::of(ledger, license.plan))
    else {
        return rejection.clone().into();
    };
    let or_portal = |url: Option<&str>| url.map(str::to_owned).or_else(&portal);
    let error = match *rejection {
        Rejection::LicenseExpired {
            expired_at,
            ref renewal_url,
        } => {
            let ended = if kind == LicenseKind::Trial {
                trial_ended
            } else {
                license_expired
            };
            let day = time_zone::day(expired_at, &time_zone::of(ledger));
            ended(day, or_portal(renewal_url.as_deref()).as_deref())
        }
        Rejection::MeterLimitReached { ref balance, .. } => {
            let awaits_renewal = ledger.awaits_renewal(license, &balance.meter);
            // With the query, the license's page begins with this meter.
            let has_page = kind != LicenseKind::Trial && !ledger.is_redeemable(license);
            let query = has_page.then(|| format!("?meter={}", balance.meter));
            // The portal of a site sells nothing.
            let more = portal().filter(|_| ledger.site().is_none());
            let more = more.map(|url| url + &query.unwrap_or_default());
            limit_reached(balance, awaits_renewal, &time_zone::of(ledger), more.as_deref())
        }
        Rejection::UpdatesEnded {
            updates_until,
            ref renewal_url,
        } => {
            // The query opens the dialog for renewing updates on the license's page, if a renewal is for sale.
            let query = (kind != LicenseKind::Trial).then(|| format!("?dialog=updates:{license}"));
            let renewal = || Some(portal()? + &query.unwrap_or_default());
            let url = renewal_url.as_deref().map(str::to_owned).or_else(renewal);
            updates_ended(updates_until, url.as_deref())
        }
        Rejection::SeatLimitReached {
            limit,
            in_use,
            retry_after,
        } => match kind {
            LicenseKind::Trial => trials_are_full(retry_after),
            LicenseKind::Activation if limit > 0 => match revoked_sibling(ledger, license) {
                Some(pool) if in_use > ledger.seats_in_use(license) => {
                    held_by_revoked_pool(pool, limit, in_use, retry_after)
                }
                _ => all_activated(limit, in_use, retry_after, portal().as_deref()),
            },
            LicenseKind::Activation | LicenseKind::Floating | LicenseKind::Named | LicenseKind::Units => {
                rejection.clone().into()
            }
        },
        // At a site, refer the user to the license administrator, not the vendor: the site manages its pools.
        Rejection::LicenseRevoked { ref reason, .. } if ledger.site().is_some() => {
            let detail = format!("The license was revoked: {reason}. Ask your license administrator for a new key.");
            ApiError::new(Code::LicenseRevoked, detail)
        }
        Rejection::LicenseSuspended {
            ref reason,
            ref renewal_url,
        } => match suspended(ledger, license, reason, &portal) {
            Some(detail) if ledger.site().is_some() => ApiError::new(Code::LicenseSuspended, detail),
            Some(detail) => ApiError::new(Code::LicenseSuspended, detail).renewal_url(renewal_url.as_deref()),
            None => rejection.clone().into(),
        },
        _ => rejection.clone().into(),
    };
    match way_back(ledger, license, rejection, or_portal) {
        Some(sentence) => error.and_sentence(&sentence),
        None => error,
    }
}

/// Explains a limit of the free plan that a license has fallen back to.
fn way_back(
    ledger: &Ledger,
    id: LicenseId,
    rejection: &Rejection,
    or_portal: impl Fn(Option<&str>) -> Option<String>,
) -> Option<String> {
    use Rejection::{MeterLimitReached, SeatLimitReached, UnitLimitReached};
    let is_limit = matches!(
        rejection,
        SeatLimitReached { .. } | UnitLimitReached { .. } | MeterLimitReached { .. }
    );
    let license = ledger.license(id).filter(|_| is_limit)?;
    let (paid, free) = (&fallen_from(ledger, license)?.name, ledger.plan(license.plan)?);
    let url = or_portal(ledger.product(free.product)?.renewal_url.as_deref());
    let way = url.map_or_else(|| "ask the vendor.".to_owned(), |url| format!("go to {url}"));
    Some(format!(
        "{paid} has ended, so the license is now on {}. To get a paid plan, {way}",
        free.name
    ))
}

/// Words each suspension of a license. Returns `None` for an earlier refusal, whose suspension the license no longer has.
fn suspended(ledger: &Ledger, id: LicenseId, reason: &Arc<str>, portal: impl Fn() -> Option<String>) -> Option<String> {
    let refused = LicenseStatus::Suspended { reason: reason.clone() };
    let all = Suspension::active(ledger, ledger.license(id).filter(|license| license.status == refused)?);
    let sentences = all.iter().map(|it| it.for_user(ledger.site().is_some(), &portal));
    Some(sentences.collect::<Vec<_>>().join(" "))
}

/// At a site, finds a revoked pool that still holds seats of the same allotment as `pool`. Returns its customer's name.
fn revoked_sibling(ledger: &Ledger, pool: LicenseId) -> Option<&str> {
    let pools = ledger.site()?.allotment_of(pool)?.pools.iter();
    let mut holding = pools
        .filter(|pool| ledger.seats_in_use(**pool) > 0)
        .filter_map(|pool| ledger.license(*pool));
    let revoked = holding.find(|pool| matches!(pool.status, LicenseStatus::Revoked { .. }))?;
    Some(&ledger.customer(revoked.customer)?.name)
}

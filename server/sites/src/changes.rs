//! Compares a grant with the one that it replaces, so that people see who gains and who loses before they act.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use ledger::Ledger;
use ledger::catalogue::{License, LicenseStatus};
use ledger::meter::AMOUNT_MAX;
use ledger::sharing::listed;
use ledger::time::At;
use ledger::version::Feature;
use serde::Serialize;
use trust::{
    GrantClaims, GrantedCount, GrantedLicense, GrantedUnits, UnixSeconds, read_grant_unverified, root_of_grant,
};
use usher_api::counting::UNLIMITED;
use usher_api::http::time::Timestamp;
use usher_node::signer::{point, seconds};
use utoipa::ToSchema;

use crate::fitting::{SEAM, plan_of};
use crate::{meter_claims, parts, units};

/// One consequence of issuing or installing a grant.
#[derive(Debug, Serialize, ToSchema)]
pub struct GrantChange {
    /// The consequence as a sentence.
    pub text: String,
    /// Whether something stops working, so that a person should agree first.
    pub is_loss: bool,
}

impl GrantChange {
    pub(crate) const fn new(is_loss: bool, text: String) -> Self {
        Self { text, is_loss }
    }
}

/// What the grant file `new` changes for a site that has the grant file `old`, if it is installed `now`.
pub fn between(old: Option<&str>, new: &str, now: At) -> Vec<GrantChange> {
    let (old, new) = (old.map_or_default(crate::file_text), crate::file_text(new));
    let Ok(grant) = read_grant_unverified(&new) else {
        return Vec::new();
    };
    let now = grant.issued_at.max(seconds(now));
    let from_now = |grant: GrantClaims| grant.at(point(now).after(SEAM).ms()).0;
    let (last, grant) = (read_grant_unverified(&old).ok().map(from_now), from_now(grant));
    let mut changes = Vec::new();
    if let (Ok(old), Ok(new)) = (root_of_grant(&old), root_of_grant(&new))
        && old != new
    {
        let text = format!(
            "The root key changes from {old} to {new}. Application builds without the new key get SIGNATURE_INVALID once \
             the grant is installed, and the site cannot go back. Update them first."
        );
        changes.push(GrantChange::new(true, text));
    }
    changes.extend(of_part(last.as_ref(), &grant, None, now));
    changes.extend(of_top_ups(last.as_ref(), &grant, now));
    let mut before = grant.clone();
    for (part, from_ms) in grant.later.iter().map(|it| grant.clone().at(it.from_ms)) {
        let start = At::from_ms(from_ms);
        // Just before the start, the earlier part still has what ends with it.
        let just_before = seconds(At::from_ms(from_ms.saturating_sub(2 * SEAM.ms())));
        for GrantChange { text, is_loss } in of_part(Some(&before), &part, Some(start), just_before) {
            changes.push(GrantChange::new(is_loss, format!("From {}: {text}", Timestamp(start))));
        }
        before = part;
    }
    changes
}

/// The top-ups that stay with a license whose pools go to another one.
fn left_behind(old: &GrantedLicense, before: &GrantClaims) -> Vec<GrantChange> {
    let meters = before
        .counts
        .iter()
        .filter(|it| it.id == old.id)
        .flat_map(|it| &it.meters);
    let of_meter = |(name, meter): (&String, &GrantedCount)| {
        let lasting =
            (meter.top_ups.iter()).filter(|it| it.until_ms.is_none_or(|end| end > point(old.expires_at).ms()));
        let rest = lasting
            .map(|it| it.amount.saturating_sub(it.used))
            .fold(0, u64::saturating_add);
        let text = format!(
            "{}: the rest of the top-ups of {name}, at most {rest}, stays with {}. To keep it, the vendor must add it to \
             the new license.",
            plan_of(old),
            old.id
        );
        (rest > 0).then(|| GrantChange::new(true, text))
    };
    meters.filter_map(of_meter).collect()
}

/// The top-ups that a grant adds to the `last` one.
fn of_top_ups(last: Option<&GrantClaims>, grant: &GrantClaims, now: UnixSeconds) -> Vec<GrantChange> {
    let mut changes = Vec::new();
    for counts in &grant.counts {
        let before = last.into_iter().flat_map(|it| &it.counts).find(|it| it.id == counts.id);
        let plan = grant
            .all_licenses()
            .find(|it| it.id == counts.id)
            .map_or_default(plan_of);
        let is_limited = |name| (grant.all_licenses()).any(|it| it.id == counts.id && it.limits.contains_key(name));
        for (name, meter) in counts.meters.iter().filter(|(name, _)| is_limited(*name)) {
            let had = before
                .and_then(|it| it.meters.get(name))
                .map_or(&[][..], |it| &it.top_ups);
            let new = (meter.top_ups.iter()).filter(|it| had.iter().all(|old| old.reference != it.reference));
            let lasting = new.filter(|it| it.until_ms.is_none_or(|end| end > point(now).ms()));
            if let more @ 1.. = lasting
                .map(|it| it.amount.saturating_sub(it.used))
                .fold(0, u64::saturating_add)
            {
                changes.push(GrantChange::new(
                    false,
                    format!("{plan}: the site gets {more} more {name} as top-ups."),
                ));
            }
        }
    }
    changes
}

/// What the licenses of a grant change, compared with the `last` one. A later part has a `start`.
fn of_part(last: Option<&GrantClaims>, grant: &GrantClaims, start: Option<At>, now: UnixSeconds) -> Vec<GrantChange> {
    let (mut changes, mut successors, before) = (Vec::new(), Vec::new(), last.map_or(&[][..], |it| &it.licenses));
    for old in before {
        let of_other_plan = || start.and_then(|_| parts::successor(old, before, &grant.licenses));
        let end = point(old.expires_at);
        let has_ended = start.is_some_and(|start| end.after(SEAM).after(SEAM) < start);
        if let Some(new) = successor(old, before, grant, now).or_else(of_other_plan) {
            let text = format!(
                "{}: there is a gap. The site has no seats from {} until then.",
                plan_of(old),
                Timestamp(end)
            );
            changes.extend(has_ended.then(|| GrantChange::new(true, text)));
            changes.extend(of_license(old, new, now, states_each_hour(grant)));
            changes.extend(
                last.filter(|_| old.id != new.id)
                    .into_iter()
                    .flat_map(|last| left_behind(old, last)),
            );
            successors.push(&new.id);
        } else if !has_ended {
            let mut text = format!(
                "The site loses {} ({}). Report its use first, because later reports leave it out.",
                plan_of(old),
                old.id
            );
            if let days @ 2.. = old.offline_ms_max().div_ceil(86_400_000) {
                let _ = write!(
                    text,
                    " Computers that are offline or have borrowed a seat can go on for up to {days} days."
                );
            }
            changes.push(GrantChange::new(true, text));
        }
    }
    for new in grant.licenses.iter().filter(|new| !successors.contains(&&new.id)) {
        let seats = count(amounts(new, now)["seats"]);
        let pool = if before.is_empty() {
            ""
        } else {
            " They can be used only through a pool."
        };
        let text = format!("The site gains {} ({}). Seats: {seats}.{pool}", plan_of(new), new.id);
        changes.push(GrantChange::new(false, text));
    }
    changes
}

/// The license of a grant that takes over the pools of an earlier one, as in the ledger's `place_of`: the same license,
/// or else one of the same plan. If purchases that were added up go to two plans, the pools follow the larger part.
fn successor<'a>(
    old: &GrantedLicense,
    before: &[GrantedLicense],
    grant: &'a GrantClaims,
    now: UnixSeconds,
) -> Option<&'a GrantedLicense> {
    let alike = || grant.licenses.iter().filter(|it| it.product == old.product);
    let (same, of_plan) = (
        alike().find(|it| it.id == old.id),
        alike().find(|it| it.plan == old.plan),
    );
    let limit = |it: &GrantedLicense| amounts(it, now)["seats"].saturating_add(it.overage);
    let is_larger_part = |part: &&GrantedLicense| {
        before.iter().all(|it| it.id != part.id) && same.is_some_and(|same| limit(same) < limit(part))
    };
    of_plan.filter(is_larger_part).or(same).or(of_plan)
}

/// Whether the reports under a grant state the seats of each hour, and the site's gaps. A vendor of an earlier cluster
/// version would refuse them.
pub(crate) fn states_each_hour(grant: &GrantClaims) -> bool {
    grant.version >= Some(Feature::Past.since().get())
}

fn of_license(
    old: &GrantedLicense,
    new: &GrantedLicense,
    now: UnixSeconds,
    states_each_hour: bool,
) -> Vec<GrantChange> {
    let (plan, mut changes) = (plan_of(old), Vec::new());
    let mut add = |is_loss, what: String| changes.push(GrantChange::new(is_loss, format!("{plan}: {what}.")));
    if old.plan != new.plan {
        add(false, format!("its pools move to {}", plan_of(new)));
    }
    let (before, after) = (amounts(old, now), amounts(new, now));
    let mut both: BTreeMap<&str, (u32, u32)> = before.iter().map(|(name, before)| (&**name, (*before, 0))).collect();
    for (name, after) in &after {
        both.entry(name).or_default().1 = *after;
    }
    for (is_loss, word) in [(true, "less"), (false, "more")] {
        let amounts = both
            .iter()
            .filter(|(_, (before, after))| before != after && is_loss == (after < before));
        let amounts: Vec<_> = amounts
            .map(|(name, (before, after))| format!("{name} from {} to {}", count(*before), count(*after)))
            .collect();
        if !amounts.is_empty() {
            let amounts = listed(amounts.iter().map(String::as_str));
            add(is_loss, format!("the site gets {word}: {amounts}"));
        }
    }
    if before["seats"] < after["seats"] && !states_each_hour {
        let advice =
            "a later usage report does not show the overage that the new seats cover, so report the earlier use first";
        add(false, advice.to_owned());
    }
    let has_less = |at: &UnixSeconds| {
        let (before, after) = (amounts(old, *at), amounts(new, *at));
        *at < old.expires_at && before.iter().any(|(name, amount)| after.get(name) < Some(amount))
    };
    let ends = new.additions.iter().map(|it| it.expires_at);
    if let Some(end) = ends.filter(has_less).min().filter(|_| !has_less(&now)) {
        let end = Timestamp(point(end));
        add(
            true,
            format!("from {end} on, the site has less than under its last grant"),
        );
    }
    for loss in stricter_terms(old, new) {
        add(true, loss.to_owned());
    }
    for (is_loss, one, other, verb) in [(true, old, new, "lose or change"), (false, new, old, "gain")] {
        let differing = one.entitlements.iter().filter(|(name, value)| {
            let theirs = other.entitlements.get(*name);
            theirs.is_none_or(|theirs| is_loss && theirs != *value)
        });
        let names: Vec<_> = differing.map(|(name, _)| name.as_str()).collect();
        if !names.is_empty() {
            let names = listed(names.into_iter());
            add(is_loss, format!("applications {verb} the entitlements {names}"));
        }
    }
    for (is_loss, what) in of_meters(old, new) {
        add(is_loss, what);
    }
    if let Some(end) = new
        .updates_until
        .filter(|end| old.updates_until.is_none_or(|old| *end < old))
    {
        let end = Timestamp(point(end));
        add(true, format!("application builds released after {end} are refused"));
    }
    // An end is rounded to a second, and a renewal can come within the same second.
    if new.expires_at.get() + 1 < old.expires_at.get() {
        let (new, old) = (Timestamp(point(new.expires_at)), Timestamp(point(old.expires_at)));
        add(true, format!("the seats end at {new} instead of {old}"));
    }
    changes
}

/// The changes of meters, each with whether it is a loss.
fn of_meters(old: &GrantedLicense, new: &GrantedLicense) -> Vec<(bool, String)> {
    let (kept, lost): (Vec<_>, Vec<_>) = old.meters.keys().partition(|name| new.meters.contains_key(*name));
    let lost = lost.iter().map(|name| {
        format!(
            "the site loses the meter {name}, so spending it fails; no later report has its total, so report the use first"
        )
    });
    let gained = new.meters.keys().filter(|name| !old.meters.contains_key(*name));
    let gained = gained.map(|name| format!("the site gains the meter {name}, {}", limit(new, name)));
    let changed = kept
        .iter()
        .filter(|name| limit(old, name) != limit(new, name))
        .map(|name| {
            let most = |it: &GrantedLicense| {
                let meter = meter_claims::terms(it).get(name.as_str()).copied();
                meter.and_then(|meter| Some(meter.allowance_for(it.seats)?.saturating_add(meter.overage)))
            };
            let is_loss = most(new).is_some_and(|new| most(old).is_none_or(|old| new < old));
            (
                is_loss,
                format!("{name} changes from {} to {}", limit(old, name), limit(new, name)),
            )
        });
    let moved = kept
        .iter()
        .filter(|name| old.id != new.id && !new.limits.contains_key(**name))
        .map(|name| {
            let (old, new) = (&old.id, &new.id);
            format!("from now on, the total of {name} for {new} includes that of {old}")
        });
    let others = gained.chain(moved).map(|what| (false, what));
    lost.map(|what| (true, what)).chain(changed).chain(others).collect()
}

/// The limit of a meter, as in `--meter`.
fn limit(license: &GrantedLicense, meter: &str) -> String {
    let (Some(limit), Some(period)) = (license.limits.get(meter), license.meters.get(meter)) else {
        return "unlimited".to_owned();
    };
    let overage = match limit.overage {
        0 => String::new(),
        AMOUNT_MAX.. => ",overage=unlimited".to_owned(),
        most => format!(",overage={most}"),
    };
    let (each, period) = (
        if limit.per_seat { "/seat" } else { "" },
        format!("{period:?}").to_lowercase(),
    );
    format!("{}{each}/{period}{overage}", limit.allowance)
}

/// How the `new` terms can refuse an application that the `old` ones admitted.
fn stricter_terms(old: &GrantedLicense, new: &GrantedLicense) -> impl Iterator<Item = &'static str> {
    let needs_units = |it: &GrantedLicense| it.units.as_ref().is_some_and(|it| it.default_use.is_none());
    let changes_cost = |(old, new): (&GrantedUnits, &GrantedUnits)| {
        old.features.iter().any(|(name, it)| new.features.get(name) != Some(it))
            || (old.default_use.as_ref().zip(new.default_use.as_ref())).is_some_and(|(old, new)| old != new)
    };
    let offline_for = |it: &GrantedLicense| it.activation.map_or(it.grace_ms, |it| it.offline_for_ms);
    let losses = [
        (
            old.holder != new.holder,
            "seats are counted for another kind of holder, which may need a signed-in user",
        ),
        (
            new.sessions_per_holder < old.sessions_per_holder,
            "fewer applications can share a seat",
        ),
        (
            new.refuses_chosen_fingerprints && !old.refuses_chosen_fingerprints,
            "containers, and other clients that choose their fingerprint, are refused",
        ),
        (
            old.offline != new.offline,
            "the offline mode changes, which decides whether applications go on without the server",
        ),
        (
            offline_for(new) < offline_for(old),
            "applications may work offline for a shorter time",
        ),
        (
            old.offline_start && !new.offline_start,
            "applications can no longer start offline",
        ),
        (
            old.idle_ms.is_some_and(|old| new.idle_ms.is_none_or(|new| new > old)),
            "idle applications keep their seats for longer",
        ),
        (
            needs_units(new) && !needs_units(old),
            "applications that name no units are refused, because the plan has no default use",
        ),
        (
            old.units.as_ref().zip(new.units.as_ref()).is_some_and(changes_cost),
            "a feature is removed, or jobs cost other amounts of units",
        ),
    ];
    losses.into_iter().filter_map(|(applies, loss)| applies.then_some(loss))
}

/// The seats, overage and units of a license at a time, with its additions.
fn amounts(license: &GrantedLicense, at: UnixSeconds) -> BTreeMap<String, u32> {
    let units = license.units.iter().flat_map(|it| units::from_claims(it).units);
    let mut amounts: BTreeMap<_, _> = units.map(|(name, unit)| (name.to_string(), unit.amount)).collect();
    amounts.extend([
        ("seats".into(), license.seats),
        ("overage seats".into(), license.overage),
    ]);
    for addition in license.additions.iter().filter(|it| it.expires_at > at) {
        for (name, more) in addition
            .units
            .clone()
            .into_iter()
            .chain([("seats".into(), addition.seats)])
        {
            let amount = amounts.entry(name).or_default();
            *amount = amount.saturating_add(more);
        }
    }
    amounts
}

pub(crate) fn count(amount: u32) -> String {
    if amount >= UNLIMITED {
        "unlimited".to_owned()
    } else {
        amount.to_string()
    }
}

const fn is_revoked(pool: &License) -> bool {
    matches!(pool.status, LicenseStatus::Revoked { .. })
}

/// Whether a pool is suspended because the installed grant has no license for it.
pub(crate) fn is_uncovered(ledger: &Ledger, pool: &License) -> bool {
    !is_revoked(pool) && ledger.site().is_some_and(|site| site.allotment_of(pool.id).is_none())
}

/// Lists pools as `Design (cad:pro)`.
pub(crate) fn names(ledger: &Ledger, pools: &[&License]) -> String {
    let name = |pool: &&License| {
        let (plan, customer) = (ledger.plan(pool.plan)?, ledger.customer(pool.customer)?);
        Some(format!(
            "{} ({}:{})",
            customer.name,
            ledger.product(plan.product)?.code,
            plan.code
        ))
    };
    let mut names: Vec<_> = pools.iter().filter_map(name).collect();
    names.sort();
    listed(names.iter().map(String::as_str))
}

//! Decides what a site gets of the vendor's licenses. A license that the site cannot accept, for example because it
//! makes the grant too long, never blocks the others. That license keeps its terms from the last grant, limited to its
//! current end and amounts.

use anyhow::{Result, anyhow, ensure};
use ledger::catalogue::TokenLimits;
use ledger::id::LicenseId;
use ledger::sharing::UnitLimits;
use ledger::site::{GrantedAddition, GrantedLicense};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use serde::Serialize;
use trust::{GRANT_BYTES_MAX, GrantClaims, GrantedLicense as Claims};
use usher_node::signer::seconds;

use crate::lineage::is_whole;
use crate::purchases::{add_up, check_alike, longer_updates};
use crate::terms::{Sold, from_claims, to_claims};

/// The maximum size of a grant's licenses and counts. The rest is for the header, the signature and the other claims.
pub(crate) const BYTES_MAX: usize = GRANT_BYTES_MAX - 2_000;

/// A license continues another if it starts at most this long after that one's end. An end is the last moment of a day,
/// and is rounded down to a second.
pub(crate) const SEAM: Span = Span::from_secs(1);

/// The circumstances of a grant.
pub(crate) struct Fitting<'a> {
    pub(crate) last: Option<&'a GrantClaims>,
    /// The highest cluster version that both the vendor and the site support.
    pub(crate) version: ClusterVersion,
    /// The latest end of the grant.
    pub(crate) until: At,
    /// The start of the part that is fitted.
    pub(crate) now: At,
    /// What the counts of the meters take of the grant's size.
    pub(crate) reserved_bytes: usize,
}

/// The licenses of one plan, and what the grant contains for them.
pub(crate) struct Fitted {
    pub(crate) ids: Vec<LicenseId>,
    /// The codes of product and plan, such as `cad:pro`.
    pub(crate) plan: String,
    /// The sum of these licenses as they were sold.
    pub(crate) sold: GrantedLicense,
    /// The claims for the grant. With an `obstacle`, they come from the last grant, and may be empty.
    pub(crate) claims: Vec<Claims>,
    /// Why the site cannot accept the current terms.
    pub(crate) obstacle: Option<anyhow::Error>,
    /// What the sum gives beyond what was sold.
    pub(crate) gifts: Vec<String>,
    kept: Vec<Claims>,
}

impl Fitted {
    fn keep_last(&mut self, obstacle: anyhow::Error) {
        (self.claims, self.obstacle) = (std::mem::take(&mut self.kept), Some(obstacle));
    }
}

impl Fitting<'_> {
    /// Fits those licenses that are valid `now`.
    pub(crate) fn fit(&self, sold: &[Sold]) -> Vec<Fitted> {
        let (begun, mut coming): (Vec<_>, Vec<_>) = sold.iter().partition(|it| it.starts_at <= self.now);
        coming.retain(|it| self.is_whole() && it.starts_at < self.until);
        coming.sort_by_key(|it| it.starts_at);
        let groups = self.by_plan(begun.into_iter().map(|it| self.readable(it.license.clone())).collect());
        let mut all: Vec<_> = (groups.iter()).filter_map(|it| self.fit_plan(it, &coming)).collect();
        let growth = |it: &Fitted| bytes(&it.claims).saturating_sub(bytes(&it.kept));
        let of_additions = |it: &Fitted| {
            it.claims
                .iter()
                .flat_map(|it| &it.additions)
                .map(|it| 1 + it.units.len())
                .sum::<usize>()
        };
        while all.iter().map(|it| bytes(&it.claims)).sum::<usize>() + self.reserved_bytes > BYTES_MAX {
            let most = GRANT_BYTES_MAX / 1024;
            let obstacle = anyhow!("with it the grant would exceed {most} KiB; remove units or entitlements");
            let grown = all.iter_mut().filter(|it| it.obstacle.is_none() && growth(it) > 0);
            if let Some(largest) = grown.max_by_key(|it| growth(it)) {
                largest.keep_last(obstacle);
            } else if let Some(largest) = all
                .iter_mut()
                .filter(|it| of_additions(it) > 0)
                .max_by_key(|it| of_additions(it))
            {
                // Even the terms kept from the last grant can be longer than before, because amounts that now end
                // before the grant have become additions. Those are dropped.
                largest.claims.iter_mut().for_each(|it| it.additions.clear());
                largest.obstacle.get_or_insert(obstacle);
            } else {
                break;
            }
        }
        // A grant may contain each plan only once. A license kept from the last grant may have a plan that another
        // license has now; the current license wins.
        let (current, held_back): (Vec<_>, Vec<_>) = all.iter_mut().partition(|it| it.obstacle.is_none());
        let mut plans = Vec::new();
        for claims in current.into_iter().chain(held_back).map(|it| &mut it.claims) {
            claims.retain(|it| !plans.contains(&plan_of(it)));
            plans.extend(claims.iter().map(plan_of));
        }
        all
    }

    fn is_whole(&self) -> bool {
        is_whole(Some(self.version.get()))
    }

    /// A license without the settings that the site cannot read.
    fn readable(&self, mut license: GrantedLicense) -> GrantedLicense {
        license.settings = license.settings.up_to(self.version);
        (license.settings.meters).retain(|_, meter| self.is_whole() || meter.allowance.is_none());
        license
    }

    /// Groups licenses by plan. Each group starts with a license whose id the site already knows. A license whose former
    /// plan is gone comes first, because its pools can follow only its id. The others are also found by their plan.
    fn by_plan(&self, licenses: Vec<GrantedLicense>) -> Vec<Vec<GrantedLicense>> {
        let mut groups: Vec<Vec<GrantedLicense>> = Vec::new();
        for license in licenses {
            match groups.iter_mut().find(|group| name(&group[0]) == name(&license)) {
                Some(group) => group.push(license),
                None => groups.push(vec![license]),
            }
        }
        let plans: Vec<_> = groups.iter().map(|group| name(&group[0])).collect();
        for group in &mut groups {
            group.sort_by_key(|license| {
                let last = self.last_of(license);
                (last.is_none(), last.is_some_and(|last| plans.contains(&plan_of(last))))
            });
        }
        groups
    }

    fn last_of(&self, license: &GrantedLicense) -> Option<&Claims> {
        let id = license.terms.id.to_string();
        self.last?.licenses.iter().find(|it| it.id.as_str() == id)
    }

    fn fit_plan(&self, purchases: &[GrantedLicense], coming: &[&Sold]) -> Option<Fitted> {
        let (first, others) = purchases.split_first()?;
        let sold = self.continued(add_up(first, others, self.until), coming);
        let mut fitted = Fitted {
            ids: purchases.iter().map(|it| it.terms.id).collect(),
            plan: name(first),
            claims: Vec::new(),
            obstacle: None,
            gifts: Vec::new(),
            kept: self.kept(purchases, &sold),
            sold,
        };
        match check_alike(purchases, self.is_whole()).and_then(|()| self.claims(fitted.sold.clone())) {
            Ok(claims) => (fitted.claims, fitted.gifts) = (vec![claims], longer_updates(purchases)),
            Err(obstacle) => fitted.keep_last(obstacle),
        }
        Some(fitted)
    }

    /// Lets a license last as long as the `coming` ones continue it, with the seats and units that both
    /// have. So no session, loan or offline grace ends when this year's license gives way to next year's.
    fn continued(&self, mut sum: GrantedLicense, coming: &[&Sold]) -> GrantedLicense {
        let (mut end, mut following) = (sum.terms.ends_at, Vec::new());
        let of_plan = |it: &&&Sold| name(&it.license) == name(&sum);
        // The site moves the pools to another plan only if there is no choice.
        let is_next = |it: &&&Sold| {
            let (own, settings) = (&it.license.terms, &it.license.settings);
            (own.product.code == sum.terms.product.code && it.starts_at.after(SEAM) >= sum.terms.ends_at)
                && settings.activation.is_some() == sum.settings.activation.is_some()
        };
        let is_only = coming.iter().filter(is_next).count() == 1 && !coming.iter().any(|it| of_plan(&it));
        for it in coming.iter().filter(|it| of_plan(it) || (is_only && is_next(it))) {
            if it.starts_at <= end.after(SEAM) && it.license.terms.ends_at > sum.terms.ends_at {
                end = end.max(it.license.terms.ends_at);
                following.push(it.license.clone());
            }
        }
        if following.is_empty() {
            return sum;
        }
        // At least the smallest of them is valid at any time until `end`.
        following.sort_by_key(|it| it.plan_terms().seats);
        following.truncate(1);
        following[0].terms.ends_at = end;
        following[0].settings.additions.clear();
        following[0].settings.meters.clone_from(&sum.settings.meters);
        let additions = std::mem::take(&mut sum.settings.additions);
        let mut continued = within(sum.clone(), add_up(&sum, &following, self.until));
        continued.settings.additions.splice(..0, additions);
        continued
    }

    /// Returns the claims of a license, or the reason why the site would refuse the whole grant because of it.
    fn claims(&self, license: GrantedLicense) -> Result<Claims> {
        let license = self.readable(license);
        let (terms, units) = (&license.terms, license.settings.units.as_ref());
        ensure!(
            seconds(terms.ends_at) > seconds(self.now),
            "it would already have ended; choose a later end"
        );
        terms.validate(TokenLimits::LARGE)?;
        license.validate_settings(self.is_whole())?;
        units.map_or(Ok(()), |units| units.validate(UnitLimits::Many))?;
        Ok(to_claims(&license)?)
    }

    /// Returns the claims of these licenses from the last grant, limited to their current end and amounts.
    fn kept(&self, purchases: &[GrantedLicense], sold: &GrantedLicense) -> Vec<Claims> {
        let granted = purchases
            .iter()
            .filter_map(|it| Some((self.last_of(it)?, add_up(it, &[], self.until))));
        let mut granted: Vec<_> = granted.collect();
        if granted.len() < 2 {
            let by_plan = || self.last?.licenses.iter().find(|it| plan_of(it) == name(sold));
            let last = self.last_of(sold).or_else(by_plan);
            granted = Vec::from_iter(last.map(|last| (last, sold.clone())));
        }
        let reduced = |(last, present)| {
            self.claims(within(from_claims(last, [0; 16])?.with_additions(self.now), present))
                .ok()
        };
        granted.into_iter().filter_map(reduced).collect()
    }
}

/// Lets a license that starts later wait for the end of an earlier one to which it cannot be added.
pub(crate) fn in_turn(sold: &[Sold], now: At) -> Vec<Sold> {
    let start_of = |own: &Sold| {
        let clashes = |other: &&Sold| {
            (other.starts_at < own.starts_at && other.license.terms.ends_at < own.license.terms.ends_at)
                && name(&other.license) == name(&own.license)
                && check_alike(&[other.license.clone(), own.license.clone()], true).is_err()
        };
        let earlier = sold.iter().filter(|_| own.starts_at > now).filter(clashes);
        earlier.map(|it| it.license.terms.ends_at).fold(own.starts_at, At::max)
    };
    let deferred = |it: &Sold| Sold {
        starts_at: start_of(it),
        license: it.license.clone(),
    };
    sold.iter().map(deferred).collect()
}

/// The licenses that do not end by a later part's start.
pub(crate) fn lasting(sold: &[Sold], start: At) -> Vec<Sold> {
    let lasts = |it: &&Sold| it.license.terms.ends_at > start.after(SEAM);
    sold.iter().filter(lasts).cloned().collect()
}

/// Returns the `last` granted license with the id and the end dates of the `present` one. Its seats and units never
/// exceed those of either license.
fn within(mut last: GrantedLicense, mut present: GrantedLicense) -> GrantedLicense {
    let take = |left: &mut u32, count: &mut u32| {
        *count = (*count).min(*left);
        *left -= *count;
    };
    let mut additions = std::mem::take(&mut present.settings.additions);
    let (terms, now) = (&mut last.terms.terms, present.plan_terms());
    let mut left = std::mem::replace(&mut terms.seats, now.seats);
    take(&mut left, &mut terms.seats);
    additions.iter_mut().rev().for_each(|it| take(&mut left, &mut it.seats));
    terms.overage_max = terms.overage_max.min(now.overage_max);
    for (name, unit) in last.settings.units.iter_mut().flat_map(|terms| &mut terms.units) {
        let now = present.settings.units.as_ref().and_then(|terms| terms.units.get(name));
        let mut left = std::mem::replace(&mut unit.amount, now.map_or(0, |unit| unit.amount));
        take(&mut left, &mut unit.amount);
        let added = additions.iter_mut().rev().filter_map(|it| it.units.get_mut(name));
        added.for_each(|count| take(&mut left, count));
    }
    let is_granted = |name: &str| {
        last.settings
            .units
            .as_ref()
            .is_some_and(|it| it.units.contains_key(name))
    };
    additions.retain_mut(|it| {
        it.units.retain(|name, count| *count > 0 && is_granted(name));
        it.seats > 0 || !it.units.is_empty()
    });
    additions.drain(..additions.len().saturating_sub(GrantedAddition::MAX));
    last.settings
        .meters
        .retain(|name, _| present.settings.meters.contains_key(name));
    (last.terms.id, last.terms.ends_at) = (present.terms.id, present.terms.ends_at);
    last.settings.additions = additions;
    last
}

fn name(license: &GrantedLicense) -> String {
    format!("{}:{}", license.terms.product.code, license.terms.plan.code)
}

pub(crate) fn plan_of(claims: &Claims) -> String {
    format!("{}:{}", claims.product, claims.plan)
}

/// Returns the size of these claims in a grant file, in base64.
pub(crate) fn bytes(claims: &[impl Serialize]) -> usize {
    serde_json::to_vec(claims).map_or(0, |json| json.len().div_ceil(3) * 4)
}

#[cfg(test)]
mod tests;

//! Compares the vendor's licenses with the last grants of their sites, so that the vendor learns of a problem when it
//! changes a license, and not at the next renewal.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::id::LicenseId;
use ledger::site::{CarriedMeter, CarriedTopUp};
use ledger::time::{At, Span};
use trust::{GrantClaims, GrantedLicense};
use usher_api::Api;
use usher_api::http::time::Timestamp;
use usher_api::site_notices::Granted;
use usher_node::documents::{self, Stored};
use usher_node::signer::{point, seconds};
use usher_reports::sites::at_site;

use crate::fitting::{Fitted, Fitting, SEAM, bytes, in_turn, lasting, plan_of};
use crate::leaving::Earlier;
use crate::lineage::{OLDEST_VERSION, UPGRADE, root_warning, supported};
use crate::record::{SiteRecord, site_id};
use crate::terms::Sold;
use crate::{expiry, meter_claims, meters, parts, spare_seats, terms};

/// The maximum number of notices in a response. More would crowd out the change that they are about.
const NOTICES_MAX: usize = 20;

/// How long the vendor is warned of a grant that has ended. After that, the site is probably no longer used.
const ENDED_WARNED_FOR: Span = Span::from_days(30);

/// A sentence about some licenses of a site.
pub(crate) struct Notice {
    about: Vec<LicenseId>,
    pub(crate) text: String,
    /// Whether the vendor must act, or the site will not have what was sold. `alerts` lists a site that is too old separately.
    is_alert: bool,
}

/// Returns the notices about the given licenses.
pub fn about(api: &Api, granted: Granted) -> Vec<String> {
    let is_meant = |id: &LicenseId| match granted {
        Granted::License(license) => *id == license,
        Granted::Plan(plan) => api
            .cluster()
            .ledger(|ledger| ledger.license(*id).is_some_and(|it| it.plan == plan)),
    };
    let records: Vec<Stored<SiteRecord>> = match granted {
        Granted::License(license) => {
            let own =
                |ledger: &Ledger| documents::get(ledger, site_id(&at_site::at_site(ledger, license)?.value.site)?);
            Vec::from_iter(api.cluster().ledger(own))
        }
        Granted::Plan(_) => documents::each(api.cluster(), None).collect(),
    };
    let records = records.iter().filter(|it| it.value.held().iter().any(is_meant));
    let notices = records.flat_map(|it| of_record(api, &it.value));
    let meant = notices.filter(|notice| notice.about.iter().any(is_meant));
    meant.map(|notice| notice.text).take(NOTICES_MAX).collect()
}

/// Returns the notices about all sites that are too old to renew, and about licenses that their sites cannot accept.
/// Yields to other tasks after each site.
pub async fn alerts(api: &Api) -> Vec<String> {
    let (mut texts, mut of_licenses) = (Vec::new(), Vec::new());
    for Stored { value: record, .. } in documents::each::<SiteRecord>(api.cluster(), None) {
        if let Some(last) = record.grant_at(api.cluster().ledger(Ledger::at)) {
            texts.extend(api.cluster().ledger(|ledger| too_old(ledger, &record, &last)));
            let alerts = of_site(api, &record, &last)
                .into_iter()
                .filter(|notice| notice.is_alert);
            of_licenses.extend(alerts.map(|notice| notice.text));
        }
        tokio::task::yield_now().await;
    }
    texts.extend(of_licenses.into_iter().take(NOTICES_MAX));
    texts
}

/// Returns the warning for a site that may be too old to renew. A grant states the lower of the site's and the vendor's
/// version, so the site may have been upgraded already. There is no warning once the site has nothing left to renew.
fn too_old(ledger: &Ledger, record: &SiteRecord, last: &GrantClaims) -> Option<String> {
    let is_in_use = || record.licenses.iter().any(|id| terms::active(ledger, *id).is_some());
    (supported(last.version).is_none() && is_in_use()).then(|| {
        format!(
            "The grant of {} is from before release 0.5.0. Its end is {}. A site with an earlier release cannot renew: \
             ask its administrator to {UPGRADE}.",
            site_name(last),
            Timestamp(point(last.expires_at))
        )
    })
}

fn of_record(api: &Api, record: &SiteRecord) -> Vec<Notice> {
    let last = record.grant_at(api.cluster().ledger(Ledger::at));
    last.map_or_default(|last| of_site(api, record, &last))
}

/// At a site: the notices for its status.
pub fn at_site(ledger: &Ledger) -> Vec<String> {
    let overdue = Vec::from_iter(parts::overdue(ledger));
    [
        spare_seats::urgent_notices(ledger),
        overdue,
        meters::running_low(ledger),
    ]
    .concat()
}

/// The warning for a grant that ends before its licenses do. The site is warned too, but only the vendor can answer.
fn ending(ledger: &Ledger, record: &SiteRecord, last: &GrantClaims) -> Option<String> {
    let (now, end) = (ledger.at(), point(last.expires_at));
    let outlasts = |it: &License| ledger.usable_until(it).is_none_or(|until| until > end.after(SEAM));
    let mut licenses = record.licenses.iter().filter_map(|id| terms::grantable(ledger, *id));
    let is_due = end.since(now) <= expiry::first_warning(last) && now.since(end) <= ENDED_WARNED_FOR;
    (is_due && licenses.any(outlasts)).then(|| {
        let verb = if end <= now { "has ended" } else { "ends" };
        format!(
            "The grant of {} {verb} at {}, before its licenses. Ask the site for a request, and issue a renewal.",
            site_name(last),
            Timestamp(end)
        )
    })
}

/// What the sums of licenses in a grant give beyond what was sold.
pub(crate) fn gifts(api: &Api, record: &SiteRecord, grant: &GrantClaims) -> Vec<String> {
    let fitted = fitted(api, record, grant).1;
    fitted.into_iter().flat_map(|it| it.gifts).collect()
}

/// Fits the current licenses into the period of the last grant, or into that of a new grant if the last one has ended.
fn fitted<'a>(api: &Api, record: &SiteRecord, last: &'a GrantClaims) -> (Fitting<'a>, Vec<Fitted>) {
    let now = api.cluster().ledger(Ledger::at);
    let until = wanted_end(record, last, now);
    let fitting = Fitting {
        last: Some(last),
        version: supported(last.version).unwrap_or(OLDEST_VERSION),
        until: certified_until(api)
            .filter(|end| *end > now)
            .map_or(until, |end| end.min(until))
            .max(point(last.expires_at)),
        now,
        reserved_bytes: bytes(&last.counts),
    };
    let fitted = fitting.fit(&in_turn(&sold(api, record), now));
    (fitting, fitted)
}

fn sold(api: &Api, record: &SiteRecord) -> Vec<Sold> {
    let read = |id: &LicenseId| (api.cluster()).ledger(|ledger| Sold::of(ledger, terms::grantable(ledger, *id)?));
    record.licenses.iter().filter_map(read).collect()
}

/// Notices about the licenses that the site cannot take on their start.
fn of_later_starts(sold: &[Sold], last: &GrantClaims, first: &Fitting<'_>) -> Vec<Notice> {
    let mut notices = Vec::new();
    for coming in sold
        .iter()
        .filter(|it| (first.now..first.until).contains(&it.starts_at))
    {
        let (id, now) = (coming.license.terms.id, coming.starts_at);
        let mut fitted = Fitting { now, ..*first }.fit(&lasting(sold, now)).into_iter();
        let clash = fitted.find(|it| it.ids.contains(&id) && now > first.now);
        notices.extend(clash.and_then(|it| {
            let (start, site, obstacle) = (Timestamp(now), site_name(last), it.obstacle?);
            let waits = in_turn(sold, first.now)
                .into_iter()
                .find(|it| it.license.terms.id == id && it.starts_at > now);
            let then = waits
                .as_ref()
                .map_or_default(|it| format!(" It gets it at {}.", Timestamp(it.starts_at)));
            Some(Notice {
                about: it.ids,
                text: format!("{id} starts at {start}, but {site} cannot get it then: {obstacle:#}.{then}"),
                is_alert: waits.is_none(),
            })
        }));
    }
    notices
}

fn wanted_end(record: &SiteRecord, last: &GrantClaims, now: At) -> At {
    let has_ended = last.expires_at <= seconds(now);
    if has_ended { now } else { point(last.issued_at) }.after(record.life)
}

fn certified_until(api: &Api) -> Option<At> {
    (api.signer().certificate_for_sites()).map(|(_, it)| point(it.limits.expires_at))
}

/// Says that the site lacks top-ups of a license, or spends some that were removed.
fn changed_top_ups(ledger: &Ledger, license: LicenseId, last: &GrantClaims) -> Option<String> {
    let granted = (last.counts.iter().filter_map(meter_claims::carried)).find(|it| it.license == license)?;
    let now = ledger.carried_meters(license)?;
    let differs = |(name, meter): &(&Arc<str>, &CarriedMeter)| {
        let had = granted.meters.get(*name).map_or(&[][..], |it| &it.top_ups);
        let is_new = |it: &CarriedTopUp| had.iter().all(|old| old.reference != it.reference);
        meter.top_ups.iter().any(is_new) || meters::removed_rest(ledger, license, name, had) > 0
    };
    let (name, _) = now.meters.iter().find(differs)?;
    Some(format!(
        "The top-ups of {name} for {license} differ from the last grant: {} gets the change with its next renewal. Ask \
         it for a request if that is urgent.",
        site_name(last)
    ))
}

fn leaving(ledger: &Ledger, earlier: &Earlier, last: &GrantClaims) -> Notice {
    let Earlier { license, serial, until } = *earlier;
    let (site, has_meters) = (site_name(last), ledger.has_meters_at_site(license));
    let proof =
        format!("{license} stays at {site} until a request shows that it has installed a grant after serial {serial}");
    let text = if has_meters {
        format!(
            "{proof}. That request has the last count of its meters. Without it, confirm their balance with `usher grant free-license`."
        )
    } else {
        format!(
            "{proof}, or until {}. `usher grant free-license` frees the license earlier.",
            Timestamp(until)
        )
    };
    Notice {
        about: vec![license],
        text,
        is_alert: has_meters && until <= ledger.at(),
    }
}

/// Returns the notices for one site.
pub(crate) fn of_site(api: &Api, record: &SiteRecord, last: &GrantClaims) -> Vec<Notice> {
    let ((fitting, fitted), certified) = (fitted(api, record, last), certified_until(api));
    let (has_ended, until) = (
        last.expires_at <= seconds(fitting.now),
        wanted_end(record, last, fitting.now),
    );
    let mut notices: Vec<_> = fitted.iter().flat_map(|it| of_plan(it, last, &fitting)).collect();
    for (it, granted) in fitted
        .iter()
        .flat_map(|it| it.claims.iter().map(move |granted| (it, granted)))
    {
        let texts = api
            .cluster()
            .ledger(|ledger| meters::vendor::left_out(ledger, &it.ids, granted, last));
        notices.extend(texts.into_iter().map(|text| Notice {
            about: it.ids.clone(),
            text,
            is_alert: false,
        }));
    }
    notices.extend(of_later_starts(&sold(api, record), last, &fitting));
    let too_old = api.cluster().ledger(|ledger| too_old(ledger, record, last));
    notices.extend(too_old.map(|text| Notice {
        about: record.licenses.clone(),
        text,
        is_alert: false,
    }));
    notices.extend(
        (api.cluster().ledger(|ledger| ending(ledger, record, last))).map(|text| Notice {
            about: Vec::new(),
            text,
            is_alert: true,
        }),
    );
    let lacking = trust::root_of_grant(&record.grant).ok().filter(|_| record.lacks_root);
    // With self-renewal this is an alert, because no person handles the renewal who would notice and send the site the
    // root file.
    notices.extend(lacking.map(|root| Notice {
        about: Vec::new(),
        text: if record.self_renewal {
            format!("Renewals fail at {}. {}", site_name(last), root_warning(root))
        } else {
            root_warning(root)
        },
        is_alert: record.self_renewal,
    }));
    let is_cut = |end: &At| !has_ended && *end < until && *end <= point(last.expires_at);
    notices.extend(certified.filter(is_cut).map(|end| Notice {
        about: Vec::new(),
        text: format!(
            "The grant of {} ends early, at {}, because this cluster's certificate ends then. Renew the certificate with \
             `usher key certify --sites`, and then the grant.",
            site_name(last),
            Timestamp(end)
        ),
        is_alert: false,
    }));
    api.cluster()
        .ledger(|ledger| notices.extend(record.leaving().map(|it| leaving(ledger, it, last))));
    for id in &record.licenses {
        let is_left_out = !has_ended && !fitted.iter().any(|it| it.ids.contains(id));
        let texts = api
            .cluster()
            .ledger(|ledger| staying_here(ledger, *id, last, is_left_out));
        notices.extend(texts.into_iter().map(|text| Notice {
            about: vec![*id],
            text,
            is_alert: false,
        }));
    }
    notices
}

fn of_plan(fitted: &Fitted, last: &GrantClaims, fitting: &Fitting<'_>) -> Vec<Notice> {
    let (site, plan) = (site_name(last), &fitted.plan);
    let notice = |text| Notice {
        about: fitted.ids.clone(),
        text,
        is_alert: fitted.obstacle.is_some(),
    };
    if let Some(obstacle) = &fitted.obstacle {
        let effect = if fitted.claims.is_empty() {
            "leave it out"
        } else {
            "keep its last granted terms"
        };
        return vec![notice(format!(
            "{plan} cannot be granted to {site}, so renewals {effect}: {obstacle:#}."
        ))];
    }
    let mut texts = fitted.gifts.clone();
    let granted = last.licenses.iter().find(|it| plan_of(it) == *plan);
    if !granted
        .zip(fitted.claims.first())
        .is_some_and(|(old, new)| is_same(old, new, fitting))
    {
        texts.push(format!(
            "{plan} differs from the last grant: {site} gets the change with its next renewal. Ask it for a request if that \
             is urgent."
        ));
    }
    let was_floating =
        |old: &GrantedLicense| old.id.as_str() == fitted.sold.terms.id.to_string() && old.activation.is_none();
    if fitted.sold.settings.activation.is_some() && last.licenses.iter().any(was_floating) {
        texts.push(format!(
            "{plan} has activations. Before {site} installs its next grant, it must remove the rules and end the loans of \
             this license's pools."
        ));
    }
    if let [first, _, ..] = fitted.ids[..] {
        texts.push(format!(
            "The licenses of {plan} add up at {site}, which reports their usage under {first}."
        ));
    }
    texts.into_iter().map(notice).collect()
}

/// Whether two granted licenses are equal, ignoring additions that have ended and the rounding of the end to a second.
fn is_same(old: &GrantedLicense, new: &GrantedLicense, fitting: &Fitting<'_>) -> bool {
    let mut old = old.clone();
    old.additions.retain(|it| it.expires_at > seconds(fitting.now));
    if old.expires_at.get().abs_diff(new.expires_at.get()) <= 1 {
        old.expires_at = new.expires_at;
    }
    old == *new
}

/// Returns notices about what does not reach a license's site: its new top-ups, its inactive status, its assigned
/// seats and its rules.
fn staying_here(ledger: &Ledger, id: LicenseId, last: &GrantClaims, is_left_out: bool) -> Vec<String> {
    let (site, text) = (site_name(last), id.to_string());
    let granted = last.licenses.iter().find(|it| it.id.as_str() == text);
    let running = granted.filter(|it| is_left_out && it.expires_at > seconds(ledger.at()));
    let has_rules = ledger.rules(id).is_some_and(|row| !row.rules.rules.is_empty());
    let sentences = [
        changed_top_ups(ledger, id, last),
        running.map(|it| {
            let end = Timestamp(point(it.expires_at));
            format!("{id} is not active here, but {site} can use it until its next renewal, or until {end}.")
        }),
        (ledger.assigned(id) > 0).then(|| {
            format!(
                "The seats of {id} that are assigned here do not reach {site}; its administrator assigns them there."
            )
        }),
        has_rules.then(|| format!("The rules of {id} do not reach {site}; its administrator sets rules there.")),
    ];
    sentences.into_iter().flatten().collect()
}

fn site_name(grant: &GrantClaims) -> String {
    format!("the site {} of {}", grant.cluster, grant.customer)
}

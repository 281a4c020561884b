//! Requests, grants and usage reports as tables.

use super::contents::{ActivationDay, Contents, Hour, MeterPeriod, Sender, UnitDay};
use crate::cli::cells::{cell, entitlements, gaps, minute, number, or_unlimited};
use crate::cli::meter_flags;
use crate::cli::output::{Cell, Page, Style};
use crate::cli::resource::{Column, table};
use crate::cli::seat_kind::{grace, seats_text};
use crate::cli::unit_flags::counts;
use crate::client::api::{
    AdditionInGrant, InstalledGrant, LicenseInGrant, Object, PlanUnit, Pool, PoolUnit, SiteGrant, SiteMeter, Time,
    TrueUp, UsageSummary,
};

const LICENSES: &[Column<LicenseInGrant>] = &[
    ("PLAN", |item| cell(item.plan())),
    ("SEATS", |item| Cell::number(seats_text(item.terms().seats()))),
    ("OVERAGE", |item| number(item.terms().overage_max())),
    ("EXPIRES", |item| minute(item.expires_at())),
    ("OFFLINE", |item| cell(item.terms().offline())),
    ("GRACE", |item| {
        Cell::new(grace(&item.terms().offline(), item.terms().grace_seconds()))
    }),
    ("ENTITLEMENTS", |item| entitlements(&item.terms().entitlements())),
];

const POOLS: &[Column<Pool>] = &[
    ("POOL", |item| {
        let state = match (item.revoked(), item.suspended()) {
            (Some(true), _) => " (revoked)",
            (_, Some(true)) => " (suspended)",
            _ => "",
        };
        Cell::new(item.name() + state)
    }),
    ("PLAN", |item| cell(item.plan())),
    ("SEATS", |item| Cell::number(seats_text(item.seats()))),
    ("IN USE", |item| number(item.in_use())),
    ("ID", |item| cell(item.id())),
];

/// A row is a plan, the name of a unit, and the unit.
const UNITS: &[Column<(String, String, PlanUnit)>] = &[
    ("PLAN", |(plan, ..)| Cell::new(plan)),
    ("UNIT", |(_, name, _)| Cell::new(name)),
    ("AMOUNT", |(.., unit)| number(unit.amount())),
    ("COUNTING", |(.., unit)| cell(unit.counting())),
];

/// A row is the name of a pool, the name of a unit, and the unit.
const POOL_UNITS: &[Column<(String, String, PoolUnit)>] = &[
    ("POOL", |(pool, ..)| Cell::new(pool)),
    ("UNIT", |(_, name, _)| Cell::new(name)),
    ("AMOUNT", |(.., unit)| number(unit.amount())),
    ("IN USE", |(.., unit)| number(unit.in_use())),
];

const TOTALS: &[Column<TrueUp>] = &[
    ("LICENSE", |item| cell(item.id())),
    ("SEATS", |item| Cell::number(seats_text(item.seats()))),
    ("PEAK", |item| number(item.peak())),
    ("SEATS OVER", |item| number(item.seats_over())),
    ("HOURS OVER", |item| number(item.hours_over())),
    ("REFUSED", |item| number(item.refused())),
    ("UNITS AT MOST", |item| counts(&item.unit_peaks())),
];

/// A row is a plan, and one of its meters as in `--meter`.
const METERS: &[Column<(String, String)>] = &[
    ("PLAN", |(plan, _)| Cell::new(plan)),
    ("METER", |(_, meter)| Cell::new(meter)),
];

const BALANCES: &[Column<SiteMeter>] = &[
    ("METER", |item| cell(item.name())),
    ("USED", |item| number(item.used())),
    ("HELD", |item| number(item.held())),
    ("LEFT", |item| or_unlimited(item.left())),
    ("OVERAGE", |item| number(item.overage())),
    ("RESETS", |item| minute(item.resets_at())),
    ("LICENSE", |item| cell(item.license())),
];

const PERIODS: &[Column<MeterPeriod>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("METER", |item| Cell::new(&item.meter)),
    ("FROM", |item| minute(Time::At(item.started_at.clone()))),
    ("TO", |item| {
        (item.ended_at.clone()).map_or_else(|| Cell::new("open"), |at| minute(Time::At(at)))
    }),
    ("USED", |item| number(item.used)),
    ("FROM TOP-UPS", |item| number(item.from_top_ups)),
    ("OVERAGE", |item| number(item.overage)),
];

/// A row is a license, the name of a meter, and its total.
const METER_TOTALS: &[Column<(String, String, u64)>] = &[
    ("LICENSE", |(license, ..)| Cell::new(license)),
    ("METER", |(_, name, _)| Cell::new(name)),
    ("USED SO FAR", |(.., total)| number(Some(*total))),
];

/// A row is a plan and an addition to it.
const ADDITIONS: &[Column<(String, AdditionInGrant)>] = &[
    ("PLAN", |(plan, _)| Cell::new(plan)),
    ("MORE SEATS", |(_, addition)| number(addition.seats())),
    ("MORE UNITS", |(_, addition)| counts(&addition.units())),
    ("UNTIL", |(_, addition)| minute(addition.until())),
];

const UNIT_DAYS: &[Column<UnitDay>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("UNIT", |item| Cell::new(&item.unit)),
    ("DAY", |item| Cell::new(&item.day)),
    ("PEAK", |item| number(item.peak)),
    ("SECONDS", |item| number(item.seconds)),
    ("REFUSALS", |item| number(item.refused)),
];

const ACTIVATION_DAYS: &[Column<ActivationDay>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("DAY", |item| Cell::new(&item.day)),
    ("ACTIVATED", |item| number(item.activated)),
    ("DEACTIVATED", |item| number(item.deactivated)),
    ("IN USE", |item| number(item.in_use)),
];

const HOURS: &[Column<Hour>] = &[
    ("LICENSE", |item| Cell::new(&item.license)),
    ("HOUR", |item| minute(Time::At(item.start.clone()))),
    ("PEAK", |item| number(item.peak)),
    ("SESSIONS", |item| number(item.sessions)),
    ("REFUSED", |item| number(item.refused)),
];

/// The contents of a file, without the hours of a usage report.
pub(super) fn file(page: Page, contents: &Contents) -> String {
    match contents {
        Contents::Grant { grant: granted } => grant(page, granted),
        Contents::Usage {
            sender, usage: summary, ..
        } => format!("{}\n{}", page.details(&sender_lines(sender)), usage(page, summary)),
        Contents::Request { sender, request, .. } => {
            let mut lines = sender_lines(sender);
            lines.extend([
                ("requested", minute(request.at())),
                ("epoch", cell(request.epoch())),
                ("audit records", cell(request.audit_size())),
                ("audit root", cell(request.audit_root())),
            ]);
            page.details(&lines)
        }
    }
}

fn sender_lines(sender: &Sender) -> Vec<(&'static str, Cell)> {
    vec![
        ("site", Cell::new(&sender.site)),
        ("public key", Cell::new(&sender.public_key)),
        ("installed serial", cell(sender.serial)),
    ]
}

/// The hours and days of a usage report, and the periods of meters in a report or a request.
pub(super) fn hours(page: Page, contents: &Contents) -> String {
    match contents {
        Contents::Grant { .. } => String::new(),
        Contents::Request { periods, .. } => section(page, PERIODS, periods),
        Contents::Usage {
            hours,
            unit_days,
            activation_days,
            periods,
            ..
        } => {
            section(page, HOURS, hours)
                + &section(page, UNIT_DAYS, unit_days)
                + &section(page, ACTIVATION_DAYS, activation_days)
                + &section(page, PERIODS, periods)
        }
    }
}

pub(super) fn balances(page: Page, meters: &[SiteMeter]) -> String {
    section(page, BALANCES, meters)
}

pub(super) fn usage(page: Page, usage: &UsageSummary) -> String {
    let mut meters = Vec::new();
    for license in usage.licenses() {
        meters.extend(
            license
                .meter_totals()
                .into_iter()
                .map(|(name, total)| (license.id(), name, total)),
        );
    }
    let lost = (!usage.gaps().is_empty()).then(|| gaps(&usage.gaps()));
    page.details(&[
        ("usage from", minute(usage.from())),
        ("to", minute(usage.to())),
        ("incomplete", cell(lost)),
    ]) + &section(page, TOTALS, &usage.licenses())
        + &section(page, METER_TOTALS, &meters)
}

pub(super) fn installed(page: Page, installed: &InstalledGrant) -> String {
    if !installed.grant().exists() {
        return "This cluster has no grant. To run it as a site, start with `usher grant request`.\n".to_owned();
    }
    let mut units = Vec::new();
    for pool in installed.pools() {
        units.extend(pool.units().into_iter().map(|(name, unit)| (pool.name(), name, unit)));
    }
    let mut all = installed.pools();
    all.extend(installed.uncovered_pools());
    let mut pools = section(page, POOLS, &all) + &section(page, POOL_UNITS, &units);
    if pools.is_empty() {
        pools += "\nNo pools yet. `usher grant pool` creates one, with a license key.\n";
    }
    let warnings = installed.notices().into_iter().chain(installed.warning());
    let shown = grant(page, &installed.grant()) + &balances(page, &installed.meters()) + &pools;
    warnings.fold(shown, |all, warning| {
        format!("{all}\n{}\n", page.paint(Style::Warning, &warning))
    })
}

fn grant(page: Page, grant: &SiteGrant) -> String {
    let lines = [
        ("grant for", cell(grant.customer())),
        ("site", cell(grant.site())),
        ("serial", cell(grant.serial())),
        ("expires", minute(grant.expires_at())),
    ];
    let mut text = page.details(&lines) + &licenses(page, &grant.licenses());
    for part in grant.later() {
        text = text + "\n" + &page.details(&[("from", minute(part.starts_at()))]) + &licenses(page, &part.licenses());
    }
    text
}

fn licenses(page: Page, licenses: &[LicenseInGrant]) -> String {
    let (mut units, mut additions, mut meters) = (Vec::new(), Vec::new(), Vec::new());
    for license in licenses {
        meters.extend(
            license
                .meters()
                .into_iter()
                .map(|(name, it)| (license.plan(), meter_flags::text(&name, &it))),
        );
        units.extend(
            license
                .units()
                .into_iter()
                .map(|(name, unit)| (license.plan(), name, unit)),
        );
        additions.extend(
            license
                .additions()
                .into_iter()
                .map(|addition| (license.plan(), addition)),
        );
    }
    section(page, LICENSES, licenses)
        + &section(page, UNITS, &units)
        + &section(page, ADDITIONS, &additions)
        + &section(page, METERS, &meters)
}

/// A table after an empty line, or nothing if there are no items.
fn section<T>(page: Page, columns: &[Column<T>], items: &[T]) -> String {
    if items.is_empty() {
        return String::new();
    }
    format!("\n{}", table(page, columns, items))
}

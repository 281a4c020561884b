//! Converts meters between the types of the ledger and the claims of the files.

use std::collections::BTreeMap;

use anyhow::Result;
use ledger::Ledger;
use ledger::meter::{Meter, Meters, Period, PeriodCount};
use ledger::sale::PaidTime;
use ledger::site::{Calendar, CarriedMeter, CarriedMeters, CarriedTopUp, ClosedCount, SiteUse};
use ledger::time::At;
use trust::{
    ClosedPeriod, CountedPeriod, GrantedCount, GrantedCounts, GrantedLicense, GrantedTopUp, MeterLimit, MeterPeriod,
    PeriodStart, ReportedCount,
};

/// The most closed periods in a request or a report. They take about half of the largest file.
const PERIODS_MAX: usize = 2_500;

const fn period_claim(period: Period) -> MeterPeriod {
    match period {
        Period::Day => MeterPeriod::Day,
        Period::Month => MeterPeriod::Month,
        Period::Year => MeterPeriod::Year,
        Period::Never => MeterPeriod::Never,
    }
}

const fn period(claim: MeterPeriod) -> Period {
    match claim {
        MeterPeriod::Day => Period::Day,
        MeterPeriod::Month => Period::Month,
        MeterPeriod::Year => Period::Year,
        MeterPeriod::Never => Period::Never,
    }
}

pub(crate) fn periods_claim(meters: &Meters) -> BTreeMap<String, MeterPeriod> {
    let all = meters.iter();
    all.map(|(name, it)| (name.to_string(), period_claim(it.period)))
        .collect()
}

pub(crate) fn limits_claim(meters: &Meters) -> BTreeMap<String, MeterLimit> {
    let limit = |it: &Meter| {
        it.allowance.map(|allowance| MeterLimit {
            allowance,
            per_seat: it.per_seat,
            overage: it.overage,
            offline: it.offline,
        })
    };
    let all = meters.iter();
    all.filter_map(|(name, it)| Some((name.to_string(), limit(it)?)))
        .collect()
}

pub(crate) fn terms(license: &GrantedLicense) -> Meters {
    let meter = |name: &str, period| {
        (license.limits.get(name)).map_or(Meter::unlimited(period), |limit| Meter {
            allowance: Some(limit.allowance),
            per_seat: limit.per_seat,
            period,
            overage: limit.overage,
            offline: limit.offline,
        })
    };
    let all = license.meters.iter();
    all.map(|(name, it)| (name.as_str().into(), meter(name, period(*it))))
        .collect()
}

fn count_claim(it: &PeriodCount) -> CountedPeriod {
    CountedPeriod {
        period: period_claim(it.period),
        from_ms: it.from.ms(),
        until_ms: it.until.ms(),
        allowance: it.allowance,
        used: it.used,
        from_allowance: it.of_allowance,
        from_top_ups: it.of_top_ups,
        overage: it.overage,
        charged: it.charged,
        not_counted: it.not_counted,
    }
}

const fn count(it: &CountedPeriod) -> PeriodCount {
    PeriodCount {
        period: period(it.period),
        from: At::from_ms(it.from_ms),
        until: At::from_ms(it.until_ms),
        allowance: it.allowance,
        used: it.used,
        of_allowance: it.from_allowance,
        of_top_ups: it.from_top_ups,
        overage: it.overage,
        charged: it.charged,
        not_counted: it.not_counted,
    }
}

pub(crate) fn carried_claim(carried: &CarriedMeters) -> Result<GrantedCounts> {
    let top_up = |it: &CarriedTopUp| GrantedTopUp {
        reference: it.reference.to_string(),
        amount: it.amount,
        used: it.used,
        from_ms: it.added_at.ms(),
        until_ms: it.until.map(At::ms),
    };
    let meter = |it: &CarriedMeter| GrantedCount {
        open: count_claim(&it.open),
        top_ups: it.top_ups.iter().map(top_up).collect(),
    };
    let start = |&(at, period): &(At, Period)| PeriodStart {
        period: period_claim(period),
        from_ms: at.ms(),
    };
    let Calendar { starts, paid } = &carried.calendar;
    Ok(GrantedCounts {
        id: carried.license.to_string().parse()?,
        starts: starts.iter().map(start).collect(),
        paid_until_ms: paid.paid_until.unless_never().map(At::ms),
        works_until_ms: paid.works_until.unless_never().map(At::ms),
        renews: paid.renews,
        meters: (carried.meters.iter())
            .map(|(name, it)| (name.to_string(), meter(it)))
            .collect(),
    })
}

/// `None` if the license's id is malformed.
pub(crate) fn carried(claims: &GrantedCounts) -> Option<CarriedMeters> {
    let top_up = |it: &GrantedTopUp| CarriedTopUp {
        reference: it.reference.as_str().into(),
        amount: it.amount,
        used: it.used,
        added_at: At::from_ms(it.from_ms),
        until: it.until_ms.map(At::from_ms),
    };
    let meter = |it: &GrantedCount| CarriedMeter {
        open: count(&it.open),
        top_ups: it.top_ups.iter().map(top_up).collect(),
    };
    let starts = claims
        .starts
        .iter()
        .map(|it| (At::from_ms(it.from_ms), period(it.period)));
    Some(CarriedMeters {
        license: claims.id.as_str().parse().ok()?,
        calendar: Calendar {
            starts: starts.collect(),
            paid: PaidTime {
                paid_until: claims.paid_until_ms.map_or(At::MAX, At::from_ms),
                works_until: claims.works_until_ms.map_or(At::MAX, At::from_ms),
                renews: claims.renews,
            },
        },
        meters: (claims.meters.iter())
            .map(|(name, it)| (name.as_str().into(), meter(it)))
            .collect(),
    })
}

/// What a site has counted, for a request or a usage report.
pub(crate) fn counted_claims(ledger: &Ledger) -> Vec<ReportedCount> {
    let closed = |it: &ClosedCount| ClosedPeriod {
        count: count_claim(&it.count),
        plan: (!it.plan.is_empty()).then(|| it.plan.to_string()),
        incomplete: !it.is_complete,
    };
    let claim = |it: SiteUse| {
        Some(ReportedCount {
            id: it.license.to_string().parse().ok()?,
            meter: it.meter.to_string(),
            closed: it.closed.iter().map(closed).collect(),
            open: count_claim(&it.open),
            top_ups: (it.top_ups.iter())
                .map(|(name, used)| (name.to_string(), *used))
                .collect(),
        })
    };
    ledger.site_use(PERIODS_MAX).into_iter().filter_map(claim).collect()
}

/// `None` if the license's id is malformed.
pub(crate) fn counted(claims: &ReportedCount) -> Option<SiteUse> {
    let closed = |it: &ClosedPeriod| ClosedCount {
        count: count(&it.count),
        plan: it.plan.as_deref().unwrap_or_default().into(),
        is_complete: !it.incomplete,
    };
    Some(SiteUse {
        license: claims.id.as_str().parse().ok()?,
        meter: claims.meter.as_str().into(),
        closed: claims.closed.iter().map(closed).collect(),
        open: count(&claims.open),
        top_ups: (claims.top_ups.iter())
            .map(|(name, used)| (name.as_str().into(), *used))
            .collect(),
    })
}

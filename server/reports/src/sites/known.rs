//! The periods for which a site has reported. Statistics of a license at a site cover only those periods, so that
//! unreported time is not shown as zero use.

use std::collections::BTreeMap;

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::{DocumentId, LicenseId};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use trust::UsedHour;
use usher_analytics::history::{History, Period, What};
use usher_api::http::gap::Gap;
use usher_api::http::time::Timestamp;
use usher_node::documents::{self, Document, Transaction};

use super::at_site::active_beside;
use super::hours::start_of;

/// The maximum number of stored periods. Beyond it, the oldest is dropped.
const PERIODS_MAX: usize = 256;

/// A shorter gap between two reports counts as time without use.
const GAP_MAX: Span = Span::from_secs(3_600);

/// The kind of data that a statistic needs from a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Needs {
    Seats,
    /// Units or activations, which a site before release 0.4.0 does not report.
    Days,
}

/// The reported periods of a license. Each list is in order, and its periods neither overlap nor touch.
#[derive(Default, Serialize, Deserialize)]
struct Reported {
    /// The cluster id of the site that has reported last.
    #[serde(default)]
    site: String,
    seats: Vec<(At, At)>,
    days: Vec<(At, At)>,
    /// The other licenses of the plan that were active when a report was imported, each with the end of the latest such
    /// report.
    #[serde(default)]
    together: Vec<(LicenseId, At)>,
    /// The times that the site has lost by a restore. Stored since cluster version 6.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    gaps: Vec<(At, At)>,
}

impl Document for Reported {
    const COLLECTION: Collection = Collection::named("site_periods");
}

const fn id_of(license: LicenseId) -> DocumentId {
    DocumentId::from_bytes(*license.as_bytes())
}

pub(super) fn import(
    ledger: &Ledger,
    (site, license): (&str, LicenseId),
    period: Period,
    gaps: &[Period],
    has_days: bool,
) -> Transaction {
    let stored = documents::get::<Reported>(ledger, id_of(license));
    let (revision, reported) = stored.map(|stored| (stored.revision, stored.value)).unzip();
    let (mut reported, mut transaction) = (reported.unwrap_or_default(), Transaction::default());
    site.clone_into(&mut reported.site);
    let mut together = BTreeMap::from_iter(reported.together);
    for other in active_beside(ledger, license) {
        let until = together.entry(other).or_default();
        *until = period.to.max(*until);
    }
    reported.together = together.into_iter().collect();
    // An earlier report can have what the site has lost since.
    let known: Vec<_> = (reported.seats.iter()).map(|&(from, to)| Period { from, to }).collect();
    let lost = gaps.iter().flat_map(|gap| gap.without(&known));
    let present: Vec<_> = period.without(gaps).collect();
    let before = std::mem::take(&mut reported.gaps).into_iter();
    let still_lost = before.flat_map(|(from, to)| Period { from, to }.without(&present));
    for gap in lost.chain(still_lost).filter(|gap| gap.from < gap.to) {
        add(&mut reported.gaps, gap);
    }
    add(&mut reported.seats, period);
    if has_days {
        add(&mut reported.days, period);
    }
    transaction.put(id_of(license), revision, &reported);
    transaction
}

/// The times within a period that a license's site has lost.
fn gaps(ledger: &Ledger, license: LicenseId, period: Period) -> Vec<Period> {
    let all = documents::get::<Reported>(ledger, id_of(license)).map_or_default(|it| it.value.gaps);
    let within = all
        .into_iter()
        .filter(|(from, to)| *from < period.to && period.from < *to);
    within.map(|(from, to)| Period { from, to }).collect()
}

/// The times within a period that the cluster which serves a license has lost.
pub(crate) fn lost(ledger: &Ledger, license: LicenseId, period: Period) -> Vec<Period> {
    if ledger.is_at_site(license) {
        return gaps(ledger, license, period);
    }
    let own = Gap::within(ledger, Some(Timestamp(period.from)), Some(Timestamp(period.to))).into_iter();
    own.map(|gap| Period {
        from: gap.from.0,
        to: gap.to.0,
    })
    .collect()
}

/// The periods that a site has reported under a license, in order.
pub(super) fn of_site(ledger: &Ledger, site: &str, license: LicenseId) -> Vec<(At, At)> {
    let reported = documents::get::<Reported>(ledger, id_of(license)).filter(|it| it.value.site == site);
    reported.map_or_default(|it| it.value.seats)
}

/// Returns the other licenses whose use is included in the reports for `license`, and until when.
pub(super) fn together(ledger: &Ledger, license: LicenseId) -> Vec<(LicenseId, At)> {
    documents::get::<Reported>(ledger, id_of(license)).map_or_default(|it| it.value.together)
}

fn add(periods: &mut Vec<(At, At)>, Period { from, to }: Period) {
    periods.push((from, to));
    periods.sort_unstable();
    periods.dedup_by(|next, earlier| {
        let touches = next.0 <= earlier.1;
        earlier.1 = earlier.1.max(if touches { next.1 } else { earlier.1 });
        touches
    });
    periods.drain(..periods.len().saturating_sub(PERIODS_MAX));
}

/// Returns the reported periods of a license, in order. Earlier releases stored no periods, so for their imports only
/// the `hours` with usage are known.
pub(crate) fn periods(ledger: &Ledger, license: LicenseId, needs: Needs, hours: &[UsedHour]) -> Vec<(At, At)> {
    let reported = documents::get::<Reported>(ledger, id_of(license)).map(|stored| stored.value);
    let Reported { mut seats, days, .. } = reported.unwrap_or_default();
    if needs == Needs::Days {
        return days;
    }
    let starts = hours
        .iter()
        .map(start_of)
        .map(|from| (from, from.after(Span::from_secs(3_600))));
    let earlier = starts.filter(|(_, to)| seats.first().is_none_or(|(first, _)| to <= first));
    if let Some((from, to)) = earlier.reduce(|all, one| (all.0.min(one.0), all.1.max(one.1))) {
        add(&mut seats, Period { from, to });
    }
    seats
}

/// Limits a history to the newest period without gaps for which usage is known. Usage is known from the site's reports,
/// and from this cluster's own records before the license went to the site.
pub(crate) fn limit(history: &mut History, reported: &[(At, At)]) {
    let Period { from, to } = history.period;
    let mut here = history.events.iter().filter(|it| !matches!(it.what, What::Limit(_)));
    let here = here.next_back().map(|last| (from, last.at.after(Span::from_ms(1))));
    let known = reported
        .iter()
        .map(|it| (it.0.max(from), it.1.min(to)))
        .filter(|(from, to)| from < to);
    let mut known: Vec<_> = known.chain(here).collect();
    known.sort_unstable();
    let unbroken = |all: (At, At), next: (At, At)| {
        if next.0 <= all.1.after(GAP_MAX) {
            (all.0, all.1.max(next.1))
        } else {
            next
        }
    };
    let (first, last) = known.into_iter().reduce(unbroken).unwrap_or((to, to));
    if first > from {
        history.opening.clear();
    }
    history.complete &= reported.iter().any(|it| it.0 <= from && to <= it.1);
    history.period = Period { from: first, to: last };
    for event in history.events.iter().take_while(|it| it.at < first) {
        if let What::Limit(limit) = event.what {
            history.limit = limit;
        }
    }
    history.events.retain(|it| (first..last).contains(&it.at));
}

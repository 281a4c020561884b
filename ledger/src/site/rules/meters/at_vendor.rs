//! At a vendor: the meters of a license that a site counts. Its accounts are a copy of the highest count that the site
//! has reported. Only the site ends their periods.

use std::sync::Arc;

use crate::document::{DocumentKey, WriteDocuments};
use crate::id::{DocumentId, LicenseId, MeterId, TopUpId};
use crate::ledger::Ledger;
use crate::meter::rules::period::Draft;
use crate::meter::rules::terms::check_amount;
use crate::meter::{HoldEnd, Meter, MeterAccount, Period, PeriodCount, PeriodUse};
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{not_allowed, not_found};
use crate::site::{Calendar, CarriedMeter, CarriedMeters, CarriedTopUp, ClosedCount, METERS_AT_SITE, SiteUse};
use crate::time::{At, Span};

/// How far a site's count may be ahead of the cluster clock.
const AHEAD_MAX: Span = Span::from_days(2);

/// A command closes at most one period for each day, and this many more that grants have ended early.
const SHORT_PERIODS_MAX: u64 = 4;

impl Ledger {
    /// Whether a site counts the meters of a license.
    pub fn has_meters_at_site(&self, license: LicenseId) -> bool {
        self.documents.contains(DocumentKey::of_meters_at_site(license))
    }

    /// If a site counts a meter: the time up to which its count is known here.
    pub fn counted_at_site(&self, license: LicenseId, meter: &Arc<str>) -> Option<At> {
        (self.has_meters_at_site(license)).then(|| self.draft_now(license, meter).0.account.changed_at)
    }

    /// What a grant carries of a license's meters; `None` if it has none, and never had.
    pub fn carried_meters(&self, license: LicenseId) -> Option<CarriedMeters> {
        let carried = |name: Arc<str>| {
            let unspent = self.meters.unspent(license, MeterId::of(&name), self.meta.at);
            let top_ups = unspent.take(CarriedMeter::TOP_UPS_MAX).map(|it| CarriedTopUp {
                reference: Arc::clone(&it.reference),
                amount: it.amount,
                used: it.used,
                added_at: it.added_at,
                until: it.until,
            });
            let (open, top_ups) = (self.draft_now(license, &name).0.account.count(), top_ups.collect());
            (name, CarriedMeter { open, top_ups })
        };
        let starts_of = |period| (self.period_starts_of(license, period)).map(move |start| (start, period));
        let paid = self.paid_time(self.license(license)?);
        let mut starts: Vec<_> = Period::ALL.into_iter().flat_map(starts_of).collect();
        starts.sort_unstable();
        let carried = CarriedMeters {
            license,
            calendar: Calendar { starts, paid },
            meters: self.meter_names(license).into_iter().map(carried).collect(),
        };
        (!carried.meters.is_empty()).then_some(carried)
    }

    /// The meters that a license has, or has used. A name can occur twice.
    fn meter_names(&self, license: LicenseId) -> Vec<Arc<str>> {
        let used = self.meters.accounts_of(license).map(|it| &it.name);
        self.meters_of(license).map(|it| it.0).chain(used).cloned().collect()
    }

    /// The licenses whose meters a command hands over to a site, or takes back.
    pub(crate) fn meters_moved_by(&self, command: &WriteDocuments) -> Vec<LicenseId> {
        let markers = command.writes.iter().filter(|it| it.key.collection == METERS_AT_SITE);
        let licenses = markers.map(|it| LicenseId::from_bytes(*it.key.id.as_bytes()));
        licenses.filter(|id| self.license(*id).is_some()).collect()
    }

    /// Ends a license's holds, and stores an account for each meter. Its start says which periods are the site's.
    pub(crate) fn settle_meters(&mut self, license: LicenseId) {
        for id in self.holds_of(license, None).map(|it| it.id).collect::<Vec<_>>() {
            self.end_hold(id, HoldEnd::Abandon);
        }
        for name in self.meter_names(license) {
            let draft = self.draft(license, &name);
            self.store(draft);
        }
    }

    /// Takes a site's count. A period that is closed already, and a lower count, change nothing.
    pub(crate) fn import_use(&mut self, counted: &SiteUse) -> Result<Outcome, Rejection> {
        let (license, name) = (counted.license, &counted.meter);
        let plan = self.license(license).ok_or(not_found(Kind::License))?.plan;
        let (meter, stored) = (self.meter(license, name), self.meter_account(license, name).cloned());
        let mut account = match stored {
            Some(account) => account,
            None if meter.is_some() => MeterAccount::new(license, name, At::default()),
            // A restore has lost the meter. The site's next file has its count again.
            None => return Ok(Outcome::Done),
        };
        self.check_use(counted)?;
        for (reference, used) in &counted.top_ups {
            let id = TopUpId::of(name, reference);
            if self.top_up(license, id).is_some_and(|it| it.used < *used) {
                (self.meters).change_top_up(license, id, |row| row.used = (row.amount - row.held).min(*used));
            }
        }
        let closed = counted.closed.iter().map(|it| (&it.count, Some(it)));
        for (count, closed) in closed.chain([(&counted.open, None)]) {
            if count.from < account.from {
                continue;
            }
            if count.from > account.from {
                self.close_lost_period(Draft::new(account.clone(), meter, Some(plan)), count.from);
                account.begin_period();
                (account.from, account.changed_at) = (count.from, count.from);
            }
            account.raise_to(count);
            (account.period, account.changed_at) = (count.period, account.changed_at.max(count.until));
            if let Some(closed) = closed {
                self.close_site_period(&account, closed);
                account.used = PeriodUse::default();
            }
        }
        self.meters.put_account(account);
        self.update_periods(license);
        Ok(Outcome::Done)
    }

    /// Rejects a count that no site can have.
    pub fn check_use(&self, counted: &SiteUse) -> Result<(), Rejection> {
        let known_from = (self.meter_account(counted.license, &counted.meter)).map_or_default(|it| it.from);
        let counts = || counted.closed.iter().map(|it| &it.count).chain([&counted.open]);
        counts().try_for_each(|it| check_amount("used", it.largest_amount()))?;
        let is_dated = |it: &PeriodCount| it.from <= it.until && it.until <= self.meta.at.after(AHEAD_MAX);
        if !counts().all(is_dated) || !counts().is_sorted_by(|one, next| one.from < next.from) {
            return Err(not_allowed(
                "the periods of a meter are not in order, or in the future; ask the site to check its clock",
            ));
        }
        let new: Vec<_> = counts().filter(|it| it.from >= known_from).collect();
        let days = new
            .first()
            .map_or(0, |first| counted.open.from.day() - first.from.day());
        if counted.closed.len() > SiteUse::CLOSED_MAX || new.len() as u64 > days + SHORT_PERIODS_MAX {
            return Err(not_allowed("a meter has more periods than its time can have"));
        }
        Ok(())
    }

    /// Closes a period that the site has reported before, and has lost by a restore.
    fn close_lost_period(&mut self, mut ended: Draft, next: At) {
        let account = &mut ended.account;
        if account.used != PeriodUse::default() {
            let (_, end) = self.period_around(account.license, account.period, account.changed_at);
            account.until = end.min(next);
            self.record_period(&ended, Some(false));
        }
    }

    fn close_site_period(&mut self, account: &MeterAccount, closed: &ClosedCount) {
        let present = self.catalogue.known_terms(account.license).plan;
        let plan = self.plan_by_code(present.product, &closed.plan).unwrap_or(present).id;
        let meter = Meter {
            allowance: closed.count.allowance,
            ..Meter::unlimited(closed.count.period)
        };
        let mut ended = Draft::new(account.clone(), Some(meter), Some(plan));
        ended.account.until = closed.count.until;
        self.record_period(&ended, Some(closed.is_complete));
    }
}

impl DocumentKey {
    pub(crate) const fn of_meters_at_site(license: LicenseId) -> Self {
        Self {
            collection: METERS_AT_SITE,
            id: DocumentId::from_bytes(*license.as_bytes()),
        }
    }
}

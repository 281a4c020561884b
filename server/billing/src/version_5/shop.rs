//! Applies the differences between a shop's statement and its last one to the license, one value at a time.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, Dates, License, LicenseSetting, PutLicense, UpdateLicense};
use ledger::command::Command;
use ledger::document::{LicenseAction, LicenseChange};
use ledger::id::SecretHash;
use ledger::outcome::Rejection;
use ledger::time::{At, Span};
use ledger::write::Write;
use usher_node::documents::Transaction;
use usher_node::keyed_hash::LookupKey;

use crate::elsewhere::sale::{Record, Sold, StatedTerms, Statement, follows};
use crate::elsewhere::step::Step;
use crate::one_time::order::whole_packs;
use crate::one_time::owned::{self, Origin};
use crate::one_time::payment::Payment;
use crate::record::Sale;
use crate::settings::Settings;
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX, dates_with, seats_of};

impl Sold {
    fn periods_from(&self) -> Option<At> {
        self.payment.map(|payment| payment.from)
    }

    fn periods(&self) -> Option<LicenseSetting> {
        self.periods_from().map(|from| LicenseSetting::PeriodsFrom(Some(from)))
    }
}

impl Statement {
    /// The latest start of periods wins, also from an outdated statement: a shop names it in only one of its events.
    pub(crate) fn new_period_at_version_5(&self, ledger: &Ledger, lookup: &LookupKey) -> Option<Command> {
        let license = ledger.license(self.license_id(lookup))?;
        let mut stored = Record::of(ledger, &self.name)?;
        let is_later = |sold: &&Sold| sold.periods_from() > stored.value.periods_from && follows(ledger, license);
        let sold = self.sold.as_ref().filter(is_later)?;
        stored.value.periods_from = sold.periods_from();
        let put = PutLicense {
            license: Write::Update(unchanged(license)),
            settings: vec![sold.periods()?],
        };
        let mut transaction = Transaction::default();
        transaction.license(put.into());
        transaction.update(&stored).audit("state_sale", Some(&self.name));
        Some(transaction.command())
    }
}

impl Step<'_> {
    pub(crate) fn create_at_version_5(&mut self, sold: &Sold, license: CreateLicense, starts_at: At) {
        (self.record.terms, self.record.periods_from) = (Some(sold.terms), sold.periods_from());
        let dates = dates_with(sold.terms.updates_end(self.ledger, starts_at));
        let (license, settings) = (
            Write::Create(license),
            dates.into_iter().chain(sold.periods()).collect(),
        );
        self.transaction.license(PutLicense { license, settings }.into());
    }

    pub(crate) fn follow_at_version_5(
        &mut self,
        license: &License,
        before: &Record,
    ) -> Result<Option<Command>, Rejection> {
        match &self.statement.sold {
            Some(sold) => self.update_at_version_5(sold, license, before),
            None if before.has_ended => Ok(None),
            None => Ok(self.end_at_version_5(license)),
        }
    }

    fn update_at_version_5(
        &mut self,
        sold: &Sold,
        license: &License,
        before: &Record,
    ) -> Result<Option<Command>, Rejection> {
        let (new, old) = (sold.terms, self.record.terms.unwrap_or(sold.terms));
        let key = self.checked_change(sold, license, old.plan)?;
        let with_old_end = StatedTerms {
            expires_at: old.expires_at,
            ..new
        };
        if with_old_end != old || key.is_some() {
            self.record.terms = Some(with_old_end);
            self.record.key = key.as_ref().map(|(hash, _)| *hash).or(self.record.key);
            self.change_terms(license, old, new, key.filter(|(hash, _)| *hash != license.key));
        } else if new.expires_at != old.expires_at {
            self.record.terms = Some(new);
            // Of the time that was added here, only what has not passed yet is carried over.
            let passed = self.statement.as_of.min(license.expires_at.unwrap_or(ENDLESS));
            let old_end = old.expires_at.map(|end| end.max(passed));
            self.extend(license, moved(license.expires_at, old_end, new.expires_at));
        } else if let Some(late) = self.record.late.take() {
            let dates = self.ledger.dates(license.id);
            let put = PutLicense::with_dates(Write::Update(unchanged(license)), Dates { late, ..dates });
            self.transaction.license(put.into());
        } else if !self.ledger.is_erased(license.customer) {
            return Ok(self.follow_buyer(sold, license, before));
        }
        Ok(None)
    }

    fn change_terms(
        &mut self,
        license: &License,
        old: StatedTerms,
        new: StatedTerms,
        key: Option<(SecretHash, Arc<str>)>,
    ) {
        let ledger = self.ledger;
        let [stated_before, stated] = [old, new].map(|terms| terms.seat_count(ledger));
        let (before, after) = self.move_base(license, old, new).unwrap_or((stated_before, stated));
        let seats = if (license.plan, license.seats) == (old.plan, old.seats) && before == stated_before {
            new.seats
        } else if (new.plan, new.seats) == (old.plan, old.seats) {
            license.seats
        } else {
            // Seats that were added here stay on top of the shop's.
            Some(shifted(seats_of(ledger, license), before, after))
        };
        let update = UpdateLicense {
            plan: (new.plan != old.plan).then_some(new.plan),
            seats: Some(seats),
            key,
            ..unchanged(license)
        };
        let mut dates = ledger.dates(license.id);
        let [from, to] = [old, new].map(|terms| terms.updates_end(ledger, license.starts_at));
        dates.updates_until = moved(dates.updates_until, from, to);
        let put = PutLicense::with_dates(Write::Update(update), dates);
        self.transaction.license(put.into());
    }

    /// Makes the purchases in the portal, their prices and their refunds build on the shop's new terms. Returns the
    /// seats that the shop and these purchases give together, before and after.
    fn move_base(&mut self, license: &License, old: StatedTerms, new: StatedTerms) -> Option<(u32, u32)> {
        let ledger = self.ledger;
        let mut stored = Sale::of(ledger, license.id)?;
        let sale = &mut stored.value;
        let (mut base, before, additions) = (sale.base?, sale.seats?, Payment::added_to(ledger, sale));
        let (from, to, is_moved) = (old.seat_count(ledger), new.seat_count(ledger), new.plan != old.plan);
        base.seats = Some(shifted(base.seats?, from, to));
        if (is_moved || to != from) && to < LICENSE_SEATS_MAX {
            base.packs = whole_packs(ledger, to, new.plan);
        }
        if is_moved {
            let [from, to] = [old, new].map(|terms| terms.updates_end(ledger, license.starts_at));
            base.updates_until = moved(base.updates_until, from, to);
            (base.plan, base.replaced) = (Some(new.plan), Some(additions.len()));
        }
        sale.base = Some(base);
        let origin = Origin::of(ledger, None, license.customer, sale)?;
        let paid = owned::terms(ledger, origin, &additions, Settings::of(ledger).policy.on_dispute);
        sale.seats = Some(paid.seats);
        if is_moved {
            (sale.plan, sale.updates_until) = (Some(paid.plan), paid.updates_until);
        }
        self.transaction.update(&stored);
        Some((before, paid.seats))
    }

    fn end_at_version_5(&mut self, license: &License) -> Option<Command> {
        let end = self
            .statement
            .as_of
            .min(self.ledger.at())
            .min(license.expires_at.unwrap_or(ENDLESS));
        self.record.terms.as_mut()?.expires_at = self.extend(license, Some(end));
        None
    }

    /// Sets the license's end, which must be after its start. Returns that end.
    fn extend(&mut self, license: &License, end: Option<At>) -> Option<At> {
        let end = end.map(|end| end.max(license.starts_at.after(Span::from_ms(1))));
        let late = self.ledger.dates(license.id).late;
        self.record.late = Some(late).filter(|late| *late != Span::default()).or(self.record.late);
        self.transaction.license(LicenseChange::Act {
            license: license.id,
            if_version: license.version,
            action: LicenseAction::Extend(end),
        });
        end
    }
}

/// A number of seats after a part of it has changed from `old` to `new`.
fn shifted(seats: u32, old: u32, new: u32) -> u32 {
    (seats + new).saturating_sub(old).clamp(1, LICENSE_SEATS_MAX)
}

/// An end after the shop has moved it from `old` to `new`. Time that was added here stays on top.
fn moved(current: Option<At>, old: Option<At>, new: Option<At>) -> Option<At> {
    let [current, old, new] = [current, old, new].map(|end| end.unwrap_or(ENDLESS));
    let end = match (new == old, current > old) {
        (true, _) => current,
        (false, true) if current == ENDLESS => ENDLESS,
        (false, true) => new.after(current.since(old)).min(ENDLESS),
        (false, false) => new,
    };
    Some(end).filter(|end| *end != ENDLESS)
}

const fn unchanged(license: &License) -> UpdateLicense {
    UpdateLicense::unchanged(license.id, Some(license.version))
}

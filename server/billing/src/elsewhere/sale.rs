//! Turns another shop's statement about a sale into commands, without I/O.
//!
//! Statements repeat, arrive in any order, and can be interrupted after any command. A record therefore holds the time
//! of the newest one, and the stated values that the license has got so far. Only a difference from those values
//! changes the license, so that changes by people and purchases in the portal stay.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, Dates, License, LicenseSetting, LicenseStatus, PutLicense, UpdateCustomer,
    UpdateLicense,
};
use ledger::command::Command;
use ledger::document::{Collection, LicenseAction, LicenseChange};
use ledger::id::{CustomerId, DocumentId, LicenseId, PlanId, SecretHash};
use ledger::outcome::Rejection;
use ledger::time::{At, Span};
use ledger::write::Write;
use pasted::LicenseKey;
use serde::{Deserialize, Serialize};
use usher_licenses::catalogue::customers::name_from_address;
use usher_licenses::licenses::dates::calendar_days;
use usher_node::documents::{self, Document, Transaction, id_of};
use usher_node::encrypted::Encrypted;
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::{self, Mail, Notice};
use usher_people::sign_up::registered::{is_guest, mark_guest};

use crate::manual::is_manual;
use crate::offer::Offer;
use crate::one_time::order::whole_packs;
use crate::one_time::owned::{self, Origin};
use crate::one_time::payment::Payment;
use crate::record::Sale;
use crate::settings::Settings;
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX, can_move, dates_with, is_sellable, seats_of};
use crate::{days, key};

/// What a shop says about a sale at one time.
pub struct Statement {
    /// The shop and its id of the sale, such as `paddle/txn_1`.
    pub name: String,
    pub as_of: At,
    /// `None` if the sale has ended.
    pub sold: Option<Sold>,
}

/// The content of a running sale.
pub struct Sold {
    pub email: Arc<str>,
    pub name: Option<Arc<str>>,
    /// The shop's own key.
    pub key: Option<LicenseKey>,
    pub terms: StatedTerms,
    /// When the periods of meters begin.
    pub periods_from: Option<At>,
}

impl Sold {
    fn periods(&self) -> Option<LicenseSetting> {
        self.periods_from.map(|from| LicenseSetting::PeriodsFrom(Some(from)))
    }

    fn customer_name(&self) -> Arc<str> {
        self.name.clone().unwrap_or_else(|| name_from_address(&self.email))
    }
}

/// The stated terms of a license. A missing value is the default of a new license.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct StatedTerms {
    pub plan: PlanId,
    pub seats: Option<u32>,
    pub expires_at: Option<At>,
    /// [`ENDLESS`] for all updates.
    pub updates_until: Option<At>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The time of the newest statement.
    pub as_of: At,
    pub has_ended: bool,
    /// The terms that the license has got; `None` until it exists.
    terms: Option<StatedTerms>,
    key: Option<SecretHash>,
    /// The latest stated start of periods.
    periods_from: Option<At>,
    /// The keyed hashes of the stated address and name that the customer has got; `None` while one is being changed.
    contact: [Option<DocumentId>; 2],
    /// The customer's version when that change began. It can still be committed until the version has changed.
    changing: Option<u32>,
    /// The late period that a new end has removed, until it is restored.
    late: Option<Span>,
    /// The keyed hashes of the stated addresses for which the key was mailed.
    pub(super) mailed: Vec<DocumentId>,
}

impl Document for Record {
    const COLLECTION: Collection = Collection::named("outside_sales");
}

impl Record {
    fn is_renewed_by(&self, sold: &Sold) -> bool {
        let end = |terms: StatedTerms| terms.expires_at.unwrap_or(ENDLESS);
        self.terms.is_some_and(|terms| end(sold.terms) > end(terms))
    }
}

impl Statement {
    pub fn record(&self, ledger: &Ledger) -> Option<Record> {
        documents::get(ledger, id_of(&[&self.name])).map(|stored| stored.value)
    }

    pub fn license_id(&self, lookup: &LookupKey) -> LicenseId {
        key::license_id(lookup, &format!("sale {}", self.name))
    }

    fn customer_id(&self, lookup: &LookupKey) -> CustomerId {
        CustomerId::from_bytes(key::derive(lookup, "sale customer", &self.name))
    }

    /// Whether a newer statement has arrived. Of two with the same time, an end wins.
    pub fn is_outdated(&self, record: &Record) -> bool {
        (self.as_of, self.sold.is_none()) < (record.as_of, record.has_ended)
    }

    /// The license's present key, if this statement has it or it can be derived.
    pub fn key(&self, ledger: &Ledger, lookup: &LookupKey) -> Option<String> {
        let license = ledger.license(self.license_id(lookup))?;
        let stated = self.sold.as_ref().and_then(|sold| Some(sold.key.as_ref()?.reveal()));
        let stated = stated.filter(|key| lookup.license_key(key) == license.key);
        let derived = || Some(key::current(lookup, ledger, license.id)?.reveal().to_owned());
        stated.map(str::to_owned).or_else(derived)
    }

    /// Returns the next command, or `None` when all is done. A statement that is refused has changed nothing.
    pub fn next(&self, ledger: &Ledger, lookup: &LookupKey) -> Result<Option<Command>, Rejection> {
        let change = self.next_change(ledger, lookup)?;
        // The open period must end with the terms that it had.
        Ok(self.new_period(ledger, lookup).or(change))
    }

    /// The latest start of periods wins, also from an outdated statement: a shop names it in only one of its events.
    fn new_period(&self, ledger: &Ledger, lookup: &LookupKey) -> Option<Command> {
        let license = ledger.license(self.license_id(lookup))?;
        let mut stored = documents::get::<Record>(ledger, id_of(&[&self.name]))?;
        let is_later = |sold: &&Sold| sold.periods_from > stored.value.periods_from && follows(ledger, license);
        let sold = self.sold.as_ref().filter(is_later)?;
        stored.value.periods_from = sold.periods_from;
        let put = PutLicense {
            license: Write::Update(unchanged(license)),
            settings: vec![sold.periods()?],
        };
        let mut transaction = Transaction::default();
        transaction.license(put.into());
        transaction.update(&stored).audit("state_sale", Some(&self.name));
        Some(transaction.command())
    }

    fn next_change(&self, ledger: &Ledger, lookup: &LookupKey) -> Result<Option<Command>, Rejection> {
        let id = id_of(&[&self.name]);
        let (before, read) = documents::get::<Record>(ledger, id)
            .map(|it| (it.value, it.revision))
            .unzip();
        let before = before.unwrap_or_default();
        if self.is_outdated(&before) {
            return Ok(None);
        }
        let mut step = Step {
            statement: self,
            ledger,
            lookup,
            record: Record {
                as_of: self.as_of,
                has_ended: self.sold.is_none(),
                ..before.clone()
            },
            transaction: Transaction::default(),
        };
        let license = ledger.license(self.license_id(lookup));
        let other = match (&self.sold, license) {
            (Some(sold), None) => step.create(sold)?,
            (Some(sold), Some(license)) if follows(ledger, license) => step.update(sold, license, &before)?,
            (Some(sold), Some(license)) if before.is_renewed_by(sold) && !is_manual(ledger, license.id) => {
                let problem = "the buyer has bought this license again here, and would pay twice; refund this sale";
                return Err(Rejection::NotAllowed {
                    problem: problem.into(),
                });
            }
            (None, Some(license)) if follows(ledger, license) && !before.has_ended => step.end(license),
            _ => None,
        };
        if other.is_some() || (step.record == before && step.transaction.is_empty()) {
            return Ok(other);
        }
        if step.transaction.written_license().is_some() {
            step.transaction.audit("state_sale", Some(&self.name));
        }
        step.transaction.put(id, read, &step.record);
        Ok(Some(step.transaction.command()))
    }
}

/// One transaction in the making. A method returns a command if that must run instead.
struct Step<'a> {
    statement: &'a Statement,
    ledger: &'a Ledger,
    lookup: &'a LookupKey,
    record: Record,
    transaction: Transaction,
}

impl Step<'_> {
    fn create(&mut self, sold: &Sold) -> Result<Option<Command>, Rejection> {
        let Self { ledger, lookup, .. } = *self;
        let (id, customer, terms) = (
            self.statement.license_id(lookup),
            self.statement.customer_id(lookup),
            sold.terms,
        );
        if !is_sellable(ledger, terms.plan) {
            return Err(invalid(
                "plan",
                "a trial cannot be sold, because its key is public; use another plan",
            ));
        }
        let key = self.checked_key(sold, id)?;
        if !is_guest(ledger, customer) {
            return Ok(Some(mark_guest(ledger, customer).command()));
        }
        let reference = Some(self.statement.name.as_str()).filter(|it| ledger.customer_by_reference(it).is_none());
        let Some(known) = ledger.customer(customer) else {
            return Ok(Some(Command::CreateCustomer(CreateCustomer {
                id: customer,
                name: sold.customer_name(),
                email: Some(Arc::clone(&sold.email)),
                reference: reference.map(Into::into),
            })));
        };
        // After a restore, a payment in the portal can have created the customer first.
        if let Some(reference) = reference.filter(|_| known.reference.is_none()) {
            return Ok(Some(Command::UpdateCustomer(UpdateCustomer {
                id: customer,
                if_version: Some(known.version),
                name: None,
                email: None,
                reference: Some(Some(reference.into())),
            })));
        }
        // A license must start before it ends, also if its statement arrives late.
        let latest_start = At::from_ms(terms.expires_at.unwrap_or(ENDLESS).ms().saturating_sub(1));
        let starts_at = ledger.at().min(latest_start);
        let mut license = CreateLicense {
            seats: terms.seats,
            starts_at: Some(starts_at),
            expires_at: terms.expires_at,
            ..key::new_license(lookup, ledger, id, terms.plan, customer)
        };
        (self.record.terms, self.record.key) = (Some(terms), key.as_ref().map(|(hash, _)| *hash));
        self.record.periods_from = sold.periods_from;
        if let Some(key) = key {
            (license.key, license.key_hint) = key;
        }
        let dates = dates_with(terms.updates_end(ledger, starts_at));
        let settings = dates.into_iter().chain(sold.periods()).collect();
        let license = Write::Create(license);
        self.transaction.license(PutLicense { license, settings }.into());
        Ok(None)
    }

    fn update(&mut self, sold: &Sold, license: &License, before: &Record) -> Result<Option<Command>, Rejection> {
        let (new, old) = (sold.terms, self.record.terms.unwrap_or(sold.terms));
        if new.plan != old.plan && !can_move(self.ledger, license.plan, new.plan) {
            return Err(invalid(
                "plan",
                "expected a plan of the same product and kind of seat; state a new sale instead",
            ));
        }
        let key = self.checked_key(sold, license.id)?;
        let key = key.filter(|(hash, _)| Some(*hash) != self.record.key);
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
        base.seats = shifted(base.seats, from, to);
        if (is_moved || to != from) && to < LICENSE_SEATS_MAX {
            base.packs = whole_packs(ledger, to, new.plan);
        }
        if is_moved {
            let [from, to] = [old, new].map(|terms| terms.updates_end(ledger, license.starts_at));
            base.updates_until = moved(base.updates_until, from, to);
            (base.plan, base.replaced) = (new.plan, Some(additions.len()));
        }
        let origin = Origin::Base(license.customer, base);
        let paid = owned::terms(ledger, origin, &additions, Settings::of(ledger).policy.on_dispute);
        (sale.base, sale.seats) = (Some(base), Some(paid.seats));
        if is_moved {
            (sale.plan, sale.updates_until) = (Some(paid.plan), paid.updates_until);
        }
        self.transaction.update(&stored);
        Some((before, paid.seats))
    }

    /// Gives the sale's own customer an address or a name that the shop has changed. Then mails the key, once for each
    /// address.
    fn follow_buyer(&mut self, sold: &Sold, license: &License, before: &Record) -> Option<Command> {
        let Self { ledger, lookup, .. } = *self;
        let customer = ledger
            .customer(license.customer)
            .filter(|it| it.id == self.statement.customer_id(lookup))?;
        let hash = |text: &str| DocumentId::from_bytes(key::derive(lookup, "sale contact", text));
        let name = sold.customer_name();
        let contact = [Some(hash(&sold.email)), Some(hash(&name))];
        let differs = [customer.email.as_ref() != Some(&sold.email), customer.name != name];
        let is_pending = before.changing == Some(customer.version);
        let changes = [0, 1].map(|nth| before.contact[nth] != contact[nth] && (differs[nth] || is_pending));
        if changes.contains(&true) {
            // The record comes first, so that any later statement repeats a change that was interrupted.
            self.record.contact = [0, 1].map(|nth| before.contact[nth].filter(|_| !changes[nth]));
            self.record.changing = Some(customer.version);
            return (self.record == *before).then(|| {
                Command::UpdateCustomer(UpdateCustomer {
                    id: customer.id,
                    if_version: Some(customer.version),
                    name: changes[1].then_some(name),
                    email: changes[0].then(|| Some(Arc::clone(&sold.email))),
                    reference: None,
                })
            });
        }
        self.record.contact = contact;
        let works = license.status == LicenseStatus::Active && license.expires_at.is_none_or(|end| end > ledger.at());
        let address = hash(&sold.email.to_lowercase());
        let key = self
            .statement
            .key(ledger, lookup)
            .filter(|_| works && !self.record.mailed.contains(&address))?;
        let mail = Mail {
            customer: customer.id,
            license: license.id,
            object: self.statement.name.clone(),
            attempt: self.record.mailed.len() as u64,
            notice: Notice::Key {
                key: Some(Encrypted::new(lookup, &key)),
                trial_ends_at: None,
            },
        };
        mail::queue(ledger, &mut self.transaction, mail);
        self.record.mailed.push(address);
        None
    }

    fn end(&mut self, license: &License) -> Option<Command> {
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

    /// Returns the hash and the hint of the shop's own key.
    fn checked_key(&self, sold: &Sold, own: LicenseId) -> Result<Option<(SecretHash, Arc<str>)>, Rejection> {
        let Some(key) = &sold.key else { return Ok(None) };
        let hash = self.lookup.license_key(key.reveal());
        if self.ledger.license_by_key(&hash).is_some_and(|other| other.id != own) {
            return Err(invalid(
                "license_key",
                "another license has this key; each sale needs its own",
            ));
        }
        Ok(Some((hash, key.hint().into())))
    }
}

impl StatedTerms {
    fn seat_count(self, ledger: &Ledger) -> u32 {
        let of_plan = || Some(ledger.plan(self.plan)?.terms.seats);
        self.seats.or_else(of_plan).unwrap_or_default()
    }

    fn updates_end(self, ledger: &Ledger, start: At) -> Option<At> {
        let of_plan = || {
            ledger
                .plan_settings(self.plan)
                .updates_days
                .or(Offer::of(ledger, self.plan).updates_days)
        };
        self.updates_until
            .or_else(|| Some(start.after(days(calendar_days(start, of_plan()?)))))
            .filter(|end| *end != ENDLESS)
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

pub(super) const fn unchanged(license: &License) -> UpdateLicense {
    UpdateLicense {
        id: license.id,
        if_version: Some(license.version),
        plan: None,
        seats: None,
        entitlements: None,
        key: None,
    }
}

/// A license that was revoked, or bought again here, no longer follows the shop.
pub(super) fn follows(ledger: &Ledger, license: &License) -> bool {
    !matches!(license.status, LicenseStatus::Revoked { .. }) && is_manual(ledger, license.id)
}

fn invalid(field: &str, problem: &str) -> Rejection {
    Rejection::InvalidField {
        field: field.into(),
        problem: problem.into(),
    }
}

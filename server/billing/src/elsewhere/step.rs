//! Turns another shop's statement about a sale into commands, without I/O.
//!
//! Statements repeat, arrive in any order, and can be interrupted after any command. A record therefore holds the time
//! of the newest one. The ledger keeps what people and purchases in the portal have added to the sale.

use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::{CreateCustomer, CreateLicense, License, LicenseStatus, UpdateCustomer, UpdateLicense};
use ledger::command::Command;
use ledger::id::{DocumentId, LicenseId, PlanId, SecretHash};
use ledger::outcome::Rejection;
use ledger::sale::{self, Seller, StateLicense, Statements};
use ledger::time::At;
use ledger::version::Feature;
use ledger::write::Write;
use usher_api::free_plan::sold_end;
use usher_node::documents::{self, Transaction, id_of};
use usher_node::encrypted::Encrypted;
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail::{self, Mail, Notice};
use usher_people::sign_up::registered::{is_guest, mark_guest};

use super::sale::{Record, Sold, StatedTerms, Statement, follows};
use crate::manual::is_manual;
use crate::one_time::order::whole_packs;
use crate::one_time::owned::{self, Origin};
use crate::one_time::payment::Payment;
use crate::record::Sale;
use crate::terms::{ENDLESS, LICENSE_SEATS_MAX, can_move, is_sellable};
use crate::{key, released, sold};

impl Statement {
    /// Returns the next command, or `None` when all is done. A statement that is refused has changed nothing.
    pub fn next(&self, ledger: &Ledger, lookup: &LookupKey) -> Result<Option<Command>, Rejection> {
        if let Some(adoption) = released::of_shop(ledger, lookup, &self.name) {
            return Ok(Some(adoption.command()));
        }
        let change = self.next_change(ledger, lookup)?;
        if !ledger.supports(Feature::Sales) {
            // The open period must end with the terms that it had.
            return Ok(self.new_period_at_version_5(ledger, lookup).or(change));
        }
        Ok(change.or_else(|| self.late_payment(ledger, lookup)))
    }

    /// The latest payment counts, also from an outdated statement: a shop may name it in only one of its events.
    fn late_payment(&self, ledger: &Ledger, lookup: &LookupKey) -> Option<Command> {
        let license = ledger
            .license(self.license_id(lookup))
            .filter(|it| follows(ledger, it))?;
        let (present, sold) = (ledger.statements(license), self.sold.as_ref()?);
        let mut statements = sold.payments(Some(&present));
        statements.push(sale::Statement::Sale(present.sale));
        let is_later = present.periods.last.map(|last| last.from) < sold.payment.map(|payment| payment.from);
        (is_later && sold::changes(ledger, license, &statements))
            .then(|| StateLicense::new(license.id, Some(license.version), statements).into())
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
            (_, Some(license)) if follows(ledger, license) && !ledger.supports(Feature::Sales) => {
                step.follow_at_version_5(license, &before)?
            }
            (Some(sold), Some(license)) if follows(ledger, license) => step.update(sold, license, &before)?,
            (Some(sold), Some(license)) if before.is_renewed_by(sold, self.as_of) && !is_manual(ledger, license.id) => {
                let problem = "the buyer has bought this license again here, and would pay twice; refund this sale";
                return Err(Rejection::NotAllowed {
                    problem: problem.into(),
                });
            }
            (None, Some(license)) if follows(ledger, license) && !before.has_ended => {
                step.end(license);
                None
            }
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
pub(crate) struct Step<'a> {
    pub(crate) statement: &'a Statement,
    pub(crate) ledger: &'a Ledger,
    lookup: &'a LookupKey,
    pub(crate) record: Record,
    pub(crate) transaction: Transaction,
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
        self.record.key = key.as_ref().map(|(hash, _)| *hash);
        if let Some(key) = key {
            (license.key, license.key_hint) = key;
        }
        if ledger.supports(Feature::Sales) {
            let (statements, license) = (self.statements(sold, starts_at, None), Write::Create(license).into());
            self.transaction.license(StateLicense { license, statements }.into());
        } else {
            self.create_at_version_5(sold, license, starts_at);
        }
        Ok(None)
    }

    /// What the shop has sold, for a license with the `present` statements.
    fn statements(&mut self, sold: &Sold, starts_at: At, present: Option<&Statements>) -> Vec<sale::Statement> {
        let mut sale = sold.terms.sale(self.ledger, starts_at);
        (sale.paid_until, sale.renews) = (sold.paid_until.unwrap_or(sale.grace_until), sold.renews);
        let is_default = sold.terms.updates_until.is_none();
        // The plan's days of updates apply as they were when it was sold.
        if let Some(present) =
            present.filter(|it| is_default && self.record.has_default_updates && it.sale.plan == sale.plan)
        {
            sale.updates_until = present.sale.updates_until;
        }
        (self.record.end, self.record.has_default_updates) = (Some(sale.grace_until), is_default);
        let mut statements = sold.payments(present);
        statements.push(sold::of_sale(present, sale, false));
        statements
    }

    fn update(&mut self, sold: &Sold, license: &License, before: &Record) -> Result<Option<Command>, Rejection> {
        let (ledger, present) = (self.ledger, self.ledger.statements(license));
        let key = self.checked_change(sold, license, present.sale.plan)?;
        self.record.key = key.as_ref().map(|(hash, _)| *hash).or(self.record.key);
        let update = UpdateLicense {
            key: key.filter(|(hash, _)| *hash != license.key),
            ..UpdateLicense::unchanged(license.id, Some(license.version))
        };
        let mut statements = self.statements(sold, license.starts_at, Some(&present));
        statements.extend(self.purchases(license, &present, sold.terms));
        if update.key.is_some() || sold::changes(ledger, license, &statements) {
            let license = Write::Update(update).into();
            self.transaction.license(StateLicense { license, statements }.into());
        } else if !ledger.is_erased(license.customer) {
            return Ok(self.follow_buyer(sold, license, before));
        }
        Ok(None)
    }

    /// Refuses a plan to which the license cannot move from the one that was `stated` before. Returns the shop's own
    /// key if it is a new one.
    pub(crate) fn checked_change(
        &self,
        sold: &Sold,
        license: &License,
        stated: PlanId,
    ) -> Result<Option<(SecretHash, Arc<str>)>, Rejection> {
        if sold.terms.plan != stated && !can_move(self.ledger, license.plan, sold.terms.plan) {
            return Err(invalid(
                "plan",
                "expected a plan of the same product and kind of seat; state a new sale instead",
            ));
        }
        let key = self.checked_key(sold, license.id)?;
        Ok(key.filter(|(hash, _)| Some(*hash) != self.record.key))
    }

    /// Makes the purchases in the portal, their prices and their refunds build on the shop's new plan and seats.
    fn purchases(&mut self, license: &License, present: &Statements, new: StatedTerms) -> Option<sale::Statement> {
        let ledger = self.ledger;
        let mut stored = Sale::of(ledger, license.id)?;
        let (mut base, sold) = (stored.value.base?, stored.value.base_sold(ledger)?);
        let (seats, is_moved) = (new.seat_count(ledger), new.plan != present.sale.plan);
        if (is_moved || Some(seats) != sold.seats) && seats < LICENSE_SEATS_MAX {
            base.packs = whole_packs(ledger, seats, new.plan);
        }
        let additions = Payment::added_to(ledger, &stored.value);
        base.replaced = is_moved.then_some(additions.len()).or(base.replaced);
        stored.value.base.replace(base).filter(|before| *before != base)?;
        self.transaction.update(&stored);
        let origin = Origin::Base(license.customer, base, sold);
        Some(sale::Statement::Purchases(owned::purchases(ledger, origin, &additions)))
    }

    /// Ends the sale as a refund does.
    fn end(&mut self, license: &License) {
        let present = self.ledger.statements(license);
        let end = (self.statement.as_of.min(self.ledger.at())).min(present.sale.grace_until);
        let sale = sale::Sale {
            seller: Seller::Shop,
            paid_until: present.sale.paid_until.min(end),
            grace_until: end,
            renews: false,
            is_returned: true,
            ..present.sale
        };
        self.record.end = Some(end);
        let statements = vec![sold::of_sale(Some(&present), sale, false)];
        self.transaction
            .license(StateLicense::new(license.id, Some(license.version), statements).into());
    }

    /// Gives the sale's own customer an address or a name that the shop has changed. Then mails the key, once for each
    /// address.
    pub(crate) fn follow_buyer(&mut self, sold: &Sold, license: &License, before: &Record) -> Option<Command> {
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
        let works =
            license.status == LicenseStatus::Active && sold_end(ledger, license).is_none_or(|end| end > ledger.at());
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

fn invalid(field: &str, problem: &str) -> Rejection {
    Rejection::InvalidField {
        field: field.into(),
        problem: problem.into(),
    }
}

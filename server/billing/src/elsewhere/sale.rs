//! What another shop states about a sale, and the record of its newest statement.

use std::ops::Not;
use std::sync::Arc;

use ledger::Ledger;
use ledger::catalogue::License;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId, PlanId, SecretHash};
use ledger::sale::{self, Seller, Statements};
use ledger::time::{At, Span};
use pasted::LicenseKey;
use serde::{Deserialize, Serialize};
use usher_licenses::catalogue::customers::name_from_address;
use usher_licenses::licenses::dates::calendar_days;
use usher_node::documents::{self, Document, Stored, id_of};
use usher_node::keyed_hash::LookupKey;

use crate::manual::is_manual;
use crate::offer::Offer;
use crate::terms::ENDLESS;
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
    /// The last payment. It ends at its start if the shop has not said what it was for.
    pub payment: Option<sale::Payment>,
    /// The end of the paid time, if a grace follows it.
    pub paid_until: Option<At>,
    /// Whether a subscription will pay for more.
    pub renews: bool,
}

impl Sold {
    /// The statements of the last payment. One whose time is not stated begins its periods, whatever was paid before.
    pub(super) fn payments(&self, present: Option<&Statements>) -> Vec<sale::Statement> {
        let Some(payment) = self.payment else { return Vec::new() };
        let last = present.and_then(|it| it.periods.last);
        let replaced = last.filter(|last| payment.until == payment.from && last.from < payment.from);
        let replaced = replaced.map(|last| sale::Payment {
            until: last.from,
            ..last
        });
        replaced
            .into_iter()
            .chain([payment])
            .map(sale::Statement::Payment)
            .collect()
    }

    pub(super) fn customer_name(&self) -> Arc<str> {
        self.name.clone().unwrap_or_else(|| name_from_address(&self.email))
    }
}

/// The id of the license of the sale with this name.
pub(crate) fn license_id(lookup: &LookupKey, name: &str) -> LicenseId {
    key::license_id(lookup, &format!("sale {name}"))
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
    /// Up to cluster version 5: a copy of the terms that the license has got; `None` until it exists.
    pub(crate) terms: Option<StatedTerms>,
    pub(crate) key: Option<SecretHash>,
    /// Up to cluster version 5: the latest stated start of periods.
    pub(crate) periods_from: Option<At>,
    /// The keyed hashes of the stated address and name that the customer has got; `None` while one is being changed.
    pub(super) contact: [Option<DocumentId>; 2],
    /// The customer's version when that change began. It can still be committed until the version has changed.
    pub(super) changing: Option<u32>,
    /// Up to cluster version 5: the late period that a new end has removed, until it is restored.
    pub(crate) late: Option<Span>,
    /// The keyed hashes of the stated addresses for which the key was mailed.
    pub(super) mailed: Vec<DocumentId>,
    /// The stated end. It is still needed when the license has another seller. Stored since cluster version 6.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) end: Option<At>,
    /// Whether the shop has left the end of updates to the plan. Stored since cluster version 6.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(crate) has_default_updates: bool,
}

impl Document for Record {
    const COLLECTION: Collection = Collection::named("outside_sales");
}

impl Record {
    pub(crate) fn of(ledger: &Ledger, name: &str) -> Option<Stored<Self>> {
        documents::get(ledger, id_of(&[name]))
    }

    pub(super) fn is_renewed_by(&self, sold: &Sold, as_of: At) -> bool {
        let end = |terms: StatedTerms| terms.expires_at.unwrap_or(ENDLESS);
        (self.end.or(self.terms.map(end))).is_some_and(|before| end(sold.terms) > before.max(as_of))
    }
}

impl Statement {
    pub fn record(&self, ledger: &Ledger) -> Option<Record> {
        Record::of(ledger, &self.name).map(|stored| stored.value)
    }

    pub fn license_id(&self, lookup: &LookupKey) -> LicenseId {
        license_id(lookup, &self.name)
    }

    pub(super) fn customer_id(&self, lookup: &LookupKey) -> CustomerId {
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
}

impl StatedTerms {
    pub(crate) fn seat_count(self, ledger: &Ledger) -> u32 {
        let of_plan = || Some(ledger.plan(self.plan)?.terms.seats);
        self.seats.or_else(of_plan).unwrap_or_default()
    }

    /// The sale of a license that starts at `start`, if all its time is paid.
    pub(crate) fn sale(self, ledger: &Ledger, start: At) -> sale::Sale {
        let end = self.expires_at.unwrap_or(ENDLESS);
        sale::Sale {
            seller: Seller::Shop,
            plan: self.plan,
            seats: self.seats,
            updates_until: self.updates_end(ledger, start).unwrap_or(ENDLESS),
            paid_until: end,
            grace_until: end,
            renews: false,
            is_returned: false,
        }
    }

    pub(crate) fn updates_end(self, ledger: &Ledger, start: At) -> Option<At> {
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

/// A license that was revoked, or bought again here, no longer follows the shop.
pub(crate) fn follows(ledger: &Ledger, license: &License) -> bool {
    !license.is_revoked() && is_manual(ledger, license.id)
}

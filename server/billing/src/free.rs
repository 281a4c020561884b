//! Free and trial licenses, which need no Stripe. A customer gets one per product, and so does a confirmed address.

use licensing::catalogue::{CreateLicense, Plan};
use licensing::document::Collection;
use licensing::id::{CustomerId, DocumentId, LicenseId};
use licensing::ledger::Ledger;
use serde::{Deserialize, Serialize};
use usher_licenses::licenses::dates::updates_of_plan;
use usher_node::documents::{self, Document, Transaction};
use usher_node::keyed_hash::LookupKey;
use usher_notices::mail;
use usher_people::sign_up;

use crate::history::Fact;
use crate::offer::Offer;
use crate::record::{LicenseSource, Sale};
use crate::{days, key, notices, terms};

/// An address has had its license for a product. It is stored under a keyed hash of both.
#[derive(Debug, Serialize, Deserialize)]
struct Claim {
    /// The license that it got.
    license: LicenseId,
}

impl Document for Claim {
    const COLLECTION: Collection = Collection::named("free_claims");
}

/// Whether the license of an offer has days that count from today.
pub(crate) fn counts_days(ledger: &Ledger, offer: &Offer) -> bool {
    offer.trial_days.is_some() || ledger.plan_settings(offer.plan).updates_days.is_some()
}

/// The license and the transaction that creates it, which is empty if the customer already has a working one of this
/// plan. `None` if the customer or the address has had another.
pub(crate) fn grant(
    ledger: &Ledger,
    lookup: &LookupKey,
    offer: &Offer,
    customer: CustomerId,
    email: Option<&str>,
) -> Option<(LicenseId, Transaction)> {
    let Plan { product, .. } = ledger.plan(offer.plan)?;
    let license = key::license_id(lookup, &format!("{customer} {product}"));
    let mut transaction = Transaction::default();
    if let Some(old) = ledger.license(license) {
        let is_repeat =
            old.customer == customer && old.plan == offer.plan && old.expires_at.is_none_or(|end| end > ledger.at());
        return is_repeat.then_some((license, transaction));
    }
    if let Some(mailbox) = email.map(sign_up::mailbox) {
        let id = DocumentId::from_bytes(key::derive(lookup, "claim", &format!("{product} {mailbox}")));
        if documents::exists::<Claim>(ledger, id) {
            return None;
        }
        transaction.put(id, None, &Claim { license });
    }
    let sale = Sale::new(
        license,
        offer.trial_days.map_or(LicenseSource::Free, |_| LicenseSource::Trial),
    );
    let expires_at = offer.trial_days.map(|count| ledger.at().after(days(count)));
    let buyer = (customer, *product);
    let fact = expires_at.map_or(Fact::Free(license), |end| Fact::Trial { license, buyer, end });
    fact.append(ledger, &mut transaction);
    let new = CreateLicense {
        expires_at,
        ..key::new_license(lookup, ledger, license, offer.plan, customer)
    };
    let updates_until = updates_of_plan(ledger, offer.plan, ledger.at());
    // A purchase that continues the license replaces this date.
    let sale = Sale { updates_until, ..sale };
    transaction
        .put(Sale::id(license), None, &sale)
        .license(terms::create(new, updates_until));
    let mail = notices::key_mail(ledger, lookup, &sale, (offer.plan, customer), expires_at);
    mail::queue(ledger, &mut transaction, mail);
    Some((license, transaction))
}

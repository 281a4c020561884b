//! Free and trial licenses, which need no Stripe. The limit is one per product for each customer, and for each
//! confirmed e-mail address.

use ledger::Ledger;
use ledger::catalogue::{CreateLicense, LicenseStatus, Plan};
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId};
use ledger::version::Feature;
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

/// Records that an e-mail address has had its free or trial license for a product. The document's id is a keyed hash of
/// the address and the product.
#[derive(Debug, Serialize, Deserialize)]
struct Claim {
    /// The license that the address got.
    license: LicenseId,
}

impl Document for Claim {
    const COLLECTION: Collection = Collection::named("free_claims");
}

/// Whether the offer's license has a trial or an update period that starts today.
pub(crate) fn counts_days(ledger: &Ledger, offer: &Offer) -> bool {
    offer.trial_days.is_some() || ledger.plan_settings(offer.plan).updates_days.is_some()
}

/// Returns the license's id and the transaction that creates the license. The transaction is empty if the customer
/// already has this license, unexpired and of this plan, or one that has fallen back to it. Returns `None` if the
/// customer or the address has had another free or trial license of the product.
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
    let fallen = ledger
        .free_license_of(customer, *product)
        .and_then(|id| ledger.license(id));
    if let Some(old) = fallen.filter(|old| old.plan == offer.plan && old.status == LicenseStatus::Active) {
        return Some((old.id, transaction));
    }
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
    let sale = Sale {
        updates_until: updates_until.filter(|_| !ledger.supports(Feature::Sales)),
        free: ledger.supports(Feature::Sales).then_some((offer.plan, expires_at)),
        ..sale
    };
    transaction
        .put(Sale::id(license), None, &sale)
        .license(terms::create(new, updates_until));
    let mail = notices::key_mail(ledger, lookup, &sale, (offer.plan, customer), expires_at);
    mail::queue(ledger, &mut transaction, mail);
    Some((license, transaction))
}

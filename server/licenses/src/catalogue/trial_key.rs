//! The license behind a trial plan. Its key ships in the application, so the key is derived and can be shown again.

use ledger::Ledger;
use ledger::catalogue::{CreateCustomer, CreateLicense, Entitlements, License, LicenseStatus};
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId, PlanId, ProductId};
use ledger::outcome::Rejection;
use pasted::LicenseKey;
use usher_api::auth::steps::Steps;
use usher_api::counting::LicenseKind;
use usher_api::http::problem::ApiError;
use usher_node::keyed_hash::LookupKey;

use super::archive::is_archived;

/// The name of the customer that holds the trials.
const CUSTOMER: &str = "Trials";

/// How many license versions back the search for a rotated key goes. After more changes than this, the key cannot be
/// shown again.
const CHANGES_MAX: usize = 1_000;

fn derive(lookup: &LookupKey, purpose: &str, scope: &[u8], name: &str) -> [u8; 16] {
    let bytes = lookup.derive(purpose, scope, name);
    std::array::from_fn(|at| bytes[at])
}

/// Derives the key that a trial license gets when its key is rotated at `version`. The first key uses version 0.
pub(crate) fn after(lookup: &LookupKey, prefix: &str, license: LicenseId, version: u32) -> LicenseKey {
    LicenseKey::new(
        prefix,
        derive(lookup, "trial key", license.as_bytes(), &version.to_string()),
    )
}

/// Returns the key of a trial. Returns `None` for other licenses, and for a key that an earlier release or an import
/// created.
pub fn current(lookup: &LookupKey, ledger: &Ledger, license: LicenseId) -> Option<LicenseKey> {
    let license = ledger.license(license).filter(|_| ledger.is_trial(license))?;
    let product = ledger.product(ledger.plan(license.plan)?.product)?;
    let versions = [0].into_iter().chain((1..license.version).rev().take(CHANGES_MAX));
    let mut keys = versions.map(|version| after(lookup, &product.key_prefix, license.id, version));
    keys.find(|key| lookup.license_key(key.reveal()) == license.key)
}

fn own_license(lookup: &LookupKey, plan: PlanId) -> LicenseId {
    LicenseId::from_bytes(derive(lookup, "trial license", plan.as_bytes(), ""))
}

/// Returns the unrevoked license of a trial plan. Prefers the license that was created with the plan. Otherwise returns
/// the plan's newest license that has the same customer as that license, or that has trial computers.
pub fn license_of<'a>(lookup: &LookupKey, ledger: &'a Ledger, plan: PlanId) -> Option<&'a License> {
    if LicenseKind::of(ledger, plan) != LicenseKind::Trial {
        return None;
    }
    let standing = |id| {
        let license = ledger.license(id).filter(|license| license.plan == plan)?;
        (!matches!(license.status, LicenseStatus::Revoked { .. })).then_some(license)
    };
    let own = own_license(lookup, plan);
    let others = || {
        let beside = ledger
            .license(own)
            .into_iter()
            .flat_map(|own| ledger.licenses_of(own.customer));
        let all = beside.map(|license| license.id).chain(ledger.trial_licenses());
        all.filter_map(standing).max_by_key(|license| license.created_at)
    };
    standing(own).or_else(others)
}

/// Returns the trial key for a product file: the key of the product's newest trial plan that is not archived.
pub fn of_product(lookup: &LookupKey, ledger: &Ledger, product: ProductId) -> Option<LicenseKey> {
    let plans = ledger
        .plans(None)
        .filter(|plan| plan.product == product && !is_archived(ledger, plan.id));
    let trials = plans.filter_map(|plan| Some((plan.created_at, license_of(lookup, ledger, plan.id)?)));
    current(lookup, ledger, trials.max_by_key(|(created_at, _)| *created_at)?.1.id)
}

/// Creates the license of a trial plan, unless it exists. Every change of the plan calls this, and so completes an
/// earlier call that failed halfway.
pub(crate) async fn make(steps: &Steps<'_>, plan: PlanId) -> Result<(), ApiError> {
    let (api, lookup) = (steps.api, steps.api.lookup());
    let commands = api.cluster().ledger(|ledger| {
        let is_trial = LicenseKind::of(ledger, plan) == LicenseKind::Trial;
        if !is_trial
            || ledger.license(own_license(lookup, plan)).is_some()
            || ledger.licenses(None).any(|license| license.plan == plan)
        {
            return None;
        }
        let (id, product) = (own_license(lookup, plan), ledger.product(ledger.plan(plan)?.product)?);
        let (key, customer) = (
            after(lookup, &product.key_prefix, id, 0),
            CustomerId::from_bytes(derive(lookup, "trial customer", b"", "")),
        );
        let holder = ledger.customer(customer).is_none().then(|| CreateCustomer {
            id: customer,
            name: CUSTOMER.into(),
            email: None,
            reference: None,
        });
        let license = CreateLicense {
            id,
            plan,
            customer,
            key: lookup.license_key(key.reveal()),
            key_hint: key.hint().into(),
            seats: None,
            starts_at: None,
            expires_at: None,
            entitlements: Entitlements::new(),
        };
        let holder = holder.map(|create| ("trial customer", Command::CreateCustomer(create)));
        let license = ("trial license", Command::CreateLicense(license));
        Some(holder.into_iter().chain([license]).collect::<Vec<_>>())
    });
    for (step, command) in commands.unwrap_or_default() {
        match steps.run(step, command).await? {
            Ok(_) | Err(Rejection::AlreadyExists { .. }) => {}
            Err(rejection) => return Err(rejection.into()),
        }
    }
    Ok(())
}

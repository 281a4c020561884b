//! What a person must do after a restore. docs/operate/backup.md has the same list, with the reasons.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::loan::DAYS_ENTITLEMENT;

/// Whether a cluster needs a step, as far as its backup shows.
type Applies = fn(&Ledger) -> bool;

const STEPS: [(Applies, &str); 9] = [
    (
        |_| true,
        "Repeat what was revoked, suspended or erased after the backup: licenses, keys, tokens, people and personal data.",
    ),
    (
        |_| true,
        "Within a day, repeat the other changes. Licenses that you create again by hand get new keys.",
    ),
    (
        |it| has_meters(it) && it.site().is_none(),
        "Meters: add the lost top-ups again within a day. Invoice each period id of `usher license meter-periods` once, whichever customer it names.",
    ),
    (
        |it| has(it, "batches"),
        "Batches: create the lost customers with their old reference, or else name, and run `usher batch create` again. Compare a key with the reseller's list.",
    ),
    (
        |it| has(it, "outside_sales"),
        "Other shops: let each shop send its events since the backup again.",
    ),
    (
        |it| has(it, "billing"),
        "Stripe: sales return automatically. Invite the members of returned customers, and create lost free licenses and trials again.",
    ),
    (
        has_loans,
        "Borrowed seats: enter the newer requests and return codes again.",
    ),
    (
        |it| has(it, "sites"),
        "Sites: import their newer usage reports again, and repeat their top-ups before the next grant. A site whose grant is newer than the backup may need `usher grant issue --allow`.",
    ),
    (
        |it| it.site().is_some(),
        "Your grant: install your latest grant file again. If it has meters, renew it soon: the next grant brings back the use that you had reported.",
    ),
];

fn has(ledger: &Ledger, collection: &'static str) -> bool {
    ledger.documents(Collection::named(collection), None).next().is_some()
}

fn has_meters(ledger: &Ledger) -> bool {
    ledger
        .plans(None)
        .any(|plan| !ledger.plan_settings(plan.id).meters.is_empty())
}

fn has_loans(ledger: &Ledger) -> bool {
    ledger
        .plans(None)
        .any(|plan| plan.terms.entitlements.contains_key(DAYS_ENTITLEMENT))
}

/// The steps for what a cluster uses.
pub(super) fn checklist(ledger: &Ledger) -> Vec<&'static str> {
    STEPS
        .iter()
        .filter(|(applies, _)| applies(ledger))
        .map(|(_, step)| *step)
        .collect()
}

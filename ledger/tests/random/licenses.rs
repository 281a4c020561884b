//! Operators' commands about the catalogue, loans, documents and grants.

use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlement, Entitlements, ExtraSeats, HolderPolicy,
    OfflineMode, OldKey, PlanTerms, ReplaceKey, UpdateCustomer, UpdateLicense, UpdateProduct,
};
use ledger::command::Command;
use ledger::document::{
    AuditNote, Collection, DocumentKey, DocumentWrite, LicenseAction, LicenseChange, WriteDocuments,
};
use ledger::id::{CustomerId, DocumentId, FingerprintHash, HolderKey, LicenseId, PlanId, ProductId, SessionHash};
use ledger::loan::{Borrow, DAYS_ENTITLEMENT};
use ledger::site::{GrantedTerms, InstallGrant, Named};
use ledger::time::{At, Span};

use super::dice::{Dice, Maker};
use super::{LICENSES, PLANS, PRODUCT, customer_id, license_id, plan_code, plan_id};

pub(crate) const CATALOGUE: &[Maker] = &[
    Maker(1, |dice| {
        Command::CreateProduct(CreateProduct {
            id: ProductId::from_bytes(dice.id(4)),
            code: dice.text("product", 3),
            name: "Product".into(),
            key_prefix: "KEY".into(),
            renewal_url: None,
        })
    }),
    Maker(1, |dice| {
        Command::UpdateProduct(UpdateProduct {
            id: ProductId::from_bytes(dice.id(3)),
            if_version: dice.maybe(|dice| dice.byte(3).into()),
            name: dice.maybe(|dice| dice.text("Product ", 3)),
            renewal_url: dice.maybe(|dice| dice.maybe(|dice| dice.text("https://example.com/", 2))),
        })
    }),
    Maker(1, |dice| {
        Command::CreatePlan(CreatePlan {
            id: plan_id(dice.byte(PLANS + 3)),
            product: ProductId::from_bytes(dice.id(3)),
            code: dice.text("plan", 5),
            name: "Plan".into(),
            terms: terms(dice),
        })
    }),
    Maker(1, |dice| {
        Command::CreateCustomer(CreateCustomer {
            id: CustomerId::from_bytes(dice.id(3)),
            name: "Customer".into(),
            email: None,
            reference: dice.maybe(|dice| dice.text("CRM-", 2)),
        })
    }),
    Maker(1, |dice| {
        Command::UpdateCustomer(UpdateCustomer {
            id: CustomerId::from_bytes(dice.id(3)),
            if_version: dice.maybe(|dice| dice.byte(3).into()),
            name: None,
            email: dice.maybe(|dice| dice.maybe(|_| "buyer@example.com".into())),
            reference: dice.maybe(|dice| dice.maybe(|dice| dice.text("CRM-", 2))),
        })
    }),
    Maker(2, |dice| Command::CreateLicense(new_license(dice))),
    Maker(2, |dice| Command::UpdateLicense(changed_license(dice))),
    Maker(1, |dice| {
        let (license, if_version) = read_license(dice);
        Command::RenewLicense {
            license,
            if_version,
            expires_at: dice.within(200),
        }
    }),
    Maker(2, |dice| {
        let (license, if_version) = read_license(dice);
        let customers = dice.ledger.customers(None).map(|customer| customer.id);
        let other = dice.one_of(customers.filter(|id| *id != customer_id()));
        Command::MoveLicense {
            license,
            if_version,
            customer: other.unwrap_or_else(|| CustomerId::from_bytes(dice.id(3))),
        }
    }),
];

/// A license with its version, which is sometimes outdated.
fn read_license(dice: &mut Dice<'_>) -> (LicenseId, u32) {
    let id = dice.license();
    let version = dice.ledger.license(id).map_or(1, |license| license.version);
    (id, version - u32::from(dice.one_in(5)))
}

pub(crate) const TEMPORARY: &[Maker] = &[
    Maker(5, |dice| Command::SetExtraSeats {
        extra: ExtraSeats {
            license: dice.license(),
            seats: 1 + u32::from(dice.byte(2)),
            until: dice.within(20),
        },
        if_version: None,
    }),
    Maker(2, |dice| Command::EndExtraSeats {
        license: dice.license(),
    }),
    Maker(4, |dice| {
        Command::ReplaceKey(ReplaceKey {
            license: dice.license(),
            if_version: None,
            key: dice.secret(),
            key_hint: "HINT".into(),
            old: if dice.one_in(4) {
                OldKey::EndsWithSessions
            } else {
                OldKey::WorksUntil(dice.within(20))
            },
        })
    }),
    Maker(2, |dice| Command::EndPreviousKey {
        license: dice.license(),
    }),
];

pub(crate) const LOANS: &[Maker] = &[
    Maker(6, |dice| {
        let machine = dice.byte(5);
        // Sometimes choose an end close to the limit for loans, which is one day.
        let until = if dice.one_in(9) {
            dice.within(4).after(Span::from_secs(86_398))
        } else {
            dice.within(200)
        };
        Command::Borrow(Box::new(Borrow {
            license: dice.license(),
            session: SessionHash::from_bytes([0x80 + dice.byte(30); 32]),
            by_fingerprint: HolderKey::from_bytes([machine; 16]),
            by_address: Some(HolderKey::from_bytes([0x60 + machine % 2; 16])),
            fingerprint: FingerprintHash::from_bytes([machine; 32]),
            client: None,
            until,
        }))
    }),
    Maker(1, |dice| {
        let (ledger, is_any) = (dice.ledger, dice.one_in(4));
        let sessions = ledger.sessions(None).map(|session| session.no);
        let loans = sessions.filter(|no| is_any || ledger.loan(*no).is_some());
        Command::EndLoan {
            session: dice.one_of(loans).unwrap_or_default(),
            written_off: dice.maybe(|_| "lost".into()),
        }
    }),
];

pub(crate) const DOCUMENTS: &[Maker] = &[
    Maker(3, |dice| {
        // A document in the second collection marks the license with its id as granted to a site.
        let name = if dice.one_in(3) { "site_licenses" } else { "notes" };
        let key = DocumentKey {
            collection: Collection::named(name),
            id: DocumentId::from_bytes(*dice.license().as_bytes()),
        };
        let read = dice.ledger.document(key).map(|document| document.revision);
        let write = DocumentWrite {
            key,
            if_revision: read.filter(|_| !dice.one_in(8)),
            body: dice.maybe(|_| "{}".into()),
        };
        Command::WriteDocuments(Box::new(WriteDocuments {
            writes: vec![write],
            license: dice.maybe(license_change),
            note: dice.maybe(|_| AuditNote {
                action: "write".into(),
                subject: None,
            }),
        }))
    }),
    Maker(3, |dice| {
        Command::WriteDocuments(Box::new(WriteDocuments {
            license: Some(license_change(dice)),
            ..WriteDocuments::default()
        }))
    }),
];

pub(crate) const GRANTS: &[Maker] = &[Maker(1, |dice| {
    let (serial, ends_at, chosen) = (1 + dice.byte(20), dice.within(2_000), 1 + dice.byte(7));
    let plans = (0..3).filter(|plan| chosen >> plan & 1 == 1);
    let plans: Vec<_> = plans.map(|plan| (plan, terms(dice))).collect();
    grant(serial, plans, ends_at)
})];

/// A grant of these plans. The vendor's licenses are numbered in order, so a renewal can move one to another plan.
pub(crate) fn grant(serial: u8, plans: impl IntoIterator<Item = (u8, PlanTerms)>, ends_at: At) -> Command {
    let granted = |(place, (plan, terms))| {
        let id = (u128::from(serial) << 8 | u128::from(plan)).to_be_bytes();
        GrantedTerms {
            id: license_id(place),
            product: Named {
                new_id: ProductId::from_bytes(id),
                code: PRODUCT.into(),
                name: "P".into(),
            },
            key_prefix: "KEY".into(),
            plan: Named {
                new_id: PlanId::from_bytes(id),
                code: plan_code(plan),
                name: "Plan".into(),
            },
            terms,
            ends_at,
        }
    };
    Command::InstallGrant(InstallGrant {
        serial: serial.into(),
        file: "file".into(),
        licenses: (100_u8..).zip(plans).map(granted).collect(),
    })
}

/// The entitlement for loans of one day.
pub(crate) fn borrowing() -> Entitlements {
    [(DAYS_ENTITLEMENT.into(), Entitlement::Number(1))].into()
}

pub(super) fn terms(dice: &mut Dice<'_>) -> PlanTerms {
    let (limits, policy) = (u32::from(dice.below(54)), usize::from(dice.below(30)));
    let holders = [
        HolderPolicy::Fingerprint,
        HolderPolicy::FingerprintAndInstance,
        HolderPolicy::User,
        HolderPolicy::UserAndFingerprint,
        HolderPolicy::NamedUser,
    ];
    PlanTerms {
        seats: 1 + limits % 3,
        overage_max: limits / 3 % 2,
        ghosts_max: (limits / 6 % 3).checked_sub(1),
        sessions_per_holder_max: 1 + limits / 18,
        ttl: Span::from_secs(2 + u64::from(dice.below(28))),
        heartbeat: Span::from_ms(700),
        grace: Span::from_secs(dice.below(120).into()),
        offline: [OfflineMode::Strict, OfflineMode::Lenient, OfflineMode::Reserved][policy % 3],
        holder: holders[policy / 3 % 5],
        entitlements: if policy < 15 { borrowing() } else { Entitlements::new() },
    }
}

/// A license of the catalogue, or one that may be created later.
fn any_license(dice: &mut Dice<'_>) -> LicenseId {
    license_id(dice.byte(2 * LICENSES))
}

fn entitlements(dice: &mut Dice<'_>) -> Entitlements {
    match dice.byte(6) {
        4 => borrowing(),
        5 => [("gpu".into(), Entitlement::Granted)].into(),
        _ => Entitlements::new(),
    }
}

pub(super) fn new_license(dice: &mut Dice<'_>) -> CreateLicense {
    CreateLicense {
        id: any_license(dice),
        plan: plan_id(dice.byte(PLANS)),
        customer: customer_id(),
        key: dice.secret(),
        key_hint: "HINT".into(),
        seats: dice.maybe(|dice| dice.byte(4).into()),
        starts_at: None,
        expires_at: dice.maybe(|dice| dice.within(2_000)),
        entitlements: entitlements(dice),
    }
}

pub(super) fn changed_license(dice: &mut Dice<'_>) -> UpdateLicense {
    UpdateLicense {
        id: any_license(dice),
        if_version: None,
        plan: dice.maybe(|dice| plan_id(dice.byte(PLANS))),
        seats: dice.maybe(|dice| dice.maybe(|dice| dice.byte(4).into())),
        entitlements: dice.maybe(entitlements),
        key: dice.one_in(5).then(|| (dice.secret(), "HINT".into())),
    }
}

fn license_change(dice: &mut Dice<'_>) -> LicenseChange {
    let action = match dice.byte(16) {
        0..4 => return LicenseChange::Create(new_license(dice)),
        4..8 => return LicenseChange::Update(changed_license(dice)),
        8..11 => LicenseAction::Extend(dice.maybe(|dice| dice.within(2_000))),
        11..14 => LicenseAction::Reinstate,
        14 => LicenseAction::Suspend("unpaid".into()),
        _ => LicenseAction::Revoke("refunded".into()),
    };
    let license = any_license(dice);
    LicenseChange::Act {
        license,
        if_version: dice.seen(dice.ledger.license(license).map(|license| license.version)),
        action,
    }
}

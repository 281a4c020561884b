//! Products, customers, plans and licenses: each field at its limits and beyond them.

use std::sync::Arc;

use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlement, Entitlements, UpdateCustomer, UpdateLicense,
    UpdatePlan, UpdateProduct,
};
use ledger::command::Command;
use ledger::id::{CustomerId, LicenseId, PlanId, ProductId, SecretHash};
use ledger::time::Span;

use crate::format::Log;
use crate::log::{Recording, START};
use crate::values::{DAY, YEAR_10000, ascii, email, entitlements, id, terms, text, url};

pub(crate) fn record() -> Log {
    let mut log = Recording::start("catalogue");
    products(&mut log);
    customers(&mut log);
    plans(&mut log);
    plan_terms(&mut log);
    licenses(&mut log);
    license_changes(&mut log);
    log.finish()
}

pub(crate) fn product(number: u16, code: &str) -> CreateProduct {
    CreateProduct {
        id: ProductId::from_bytes(id(number)),
        code: code.into(),
        name: "Product".into(),
        key_prefix: "KEY".into(),
        renewal_url: None,
    }
}

pub(crate) fn customer(number: u16) -> CreateCustomer {
    CreateCustomer {
        id: CustomerId::from_bytes(id(number)),
        name: "Customer".into(),
        email: None,
        reference: None,
    }
}

pub(crate) fn plan(number: u16, code: &str) -> CreatePlan {
    CreatePlan {
        id: PlanId::from_bytes(id(number)),
        product: ProductId::from_bytes(id(1)),
        code: code.into(),
        name: "Plan".into(),
        terms: terms(),
    }
}

pub(crate) fn license(number: u16, plan: u16) -> CreateLicense {
    CreateLicense {
        id: LicenseId::from_bytes(id(number)),
        plan: PlanId::from_bytes(id(plan)),
        customer: CustomerId::from_bytes(id(1)),
        key: SecretHash::from_bytes(id(number)),
        key_hint: "HINT".into(),
        seats: None,
        starts_at: None,
        expires_at: None,
        entitlements: Entitlements::new(),
    }
}

fn products(log: &mut Recording) {
    log.accept(Command::CreateProduct(product(1, "usher")));
    let valid = CreateProduct {
        code: format!("0{}-", ascii(61)).into(),
        name: text(200),
        key_prefix: "A123456789012345".into(),
        renewal_url: Some(url("https://", 200)),
        ..product(2, "")
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.code = "".into(),
            |asked| asked.code = "-a".into(),
            |asked| asked.code = "Usher".into(),
            |asked| asked.code = "a_b".into(),
            |asked| asked.code = ascii(64),
            |asked| asked.name = "".into(),
            |asked| asked.name = text(201),
            |asked| asked.name = "two\nlines".into(),
            |asked| asked.key_prefix = "A".into(),
            |asked| asked.key_prefix = "1A".into(),
            |asked| asked.key_prefix = "Aa".into(),
            |asked| asked.key_prefix = "A1234567890123456".into(),
            |asked| asked.renewal_url = Some("http://example.com".into()),
            |asked| asked.renewal_url = Some("https://".into()),
            |asked| asked.renewal_url = Some("https://-a".into()),
            |asked| asked.renewal_url = Some("https://a b".into()),
            |asked| asked.renewal_url = Some("https://é".into()),
            |asked| asked.renewal_url = Some(url("https://", 201)),
            |asked| asked.id = ProductId::from_bytes(id(1)),
            |asked| asked.code = "usher".into(),
        ],
        Command::CreateProduct,
    );
    log.accept(Command::CreateProduct(valid));
    let valid = UpdateProduct {
        id: ProductId::from_bytes(id(1)),
        if_version: Some(1),
        name: Some(text(200)),
        renewal_url: Some(Some("https://[::1]/renew".into())),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.renewal_url = Some(Some("http://example.com".into())),
            |asked| asked.id = ProductId::from_bytes(id(99)),
            |asked| asked.if_version = Some(2),
        ],
        Command::UpdateProduct,
    );
    log.accept(Command::UpdateProduct(valid.clone()));
    for (name, renewal_url) in [(None, None), (Some("Usher".into()), Some(None))] {
        log.accept(Command::UpdateProduct(UpdateProduct {
            if_version: None,
            name,
            renewal_url,
            ..valid
        }));
    }
}

fn customers(log: &mut Recording) {
    let first = CreateCustomer {
        reference: Some("4711".into()),
        ..customer(1)
    };
    log.accept(Command::CreateCustomer(first));
    let valid = CreateCustomer {
        name: text(200),
        email: Some(email(254)),
        reference: Some(text(200)),
        ..customer(2)
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = text(201),
            |asked| asked.email = Some(email(255)),
            |asked| asked.email = Some("@example.com".into()),
            |asked| asked.email = Some("ann@".into()),
            |asked| asked.email = Some("ann@example@com".into()),
            |asked| asked.email = Some("ann lee@example.com".into()),
            |asked| asked.email = Some("ann@example\u{7f}.com".into()),
            |asked| asked.email = Some("example.com".into()),
            |asked| asked.reference = Some("".into()),
            |asked| asked.reference = Some(text(201)),
            |asked| asked.reference = Some("4711".into()),
            |asked| asked.id = CustomerId::from_bytes(id(1)),
        ],
        Command::CreateCustomer,
    );
    log.accept(Command::CreateCustomer(valid));
    let valid = UpdateCustomer {
        id: CustomerId::from_bytes(id(2)),
        if_version: Some(1),
        name: Some("Ann".into()),
        email: Some(Some("Ann@Example.com".into())),
        reference: Some(Some("0815".into())),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.email = Some(Some("ann".into())),
            |asked| asked.id = CustomerId::from_bytes(id(99)),
            |asked| asked.if_version = Some(2),
            |asked| asked.reference = Some(Some(text(201))),
            |asked| asked.reference = Some(Some("4711".into())),
        ],
        Command::UpdateCustomer,
    );
    log.accept(Command::UpdateCustomer(valid.clone()));
    // Set the customer's own reference, then none, then one that another customer has just given up.
    for (number, reference) in [
        (2, Some(Some("0815".into()))),
        (1, Some(None)),
        (2, Some(Some("4711".into()))),
    ] {
        log.accept(Command::UpdateCustomer(UpdateCustomer {
            id: CustomerId::from_bytes(id(number)),
            if_version: None,
            name: None,
            email: (number == 1).then_some(None),
            reference,
        }));
    }
}

fn plans(log: &mut Recording) {
    log.accept(Command::CreatePlan(plan(1, "pro")));
    let mut valid = CreatePlan {
        code: ascii(63),
        name: text(200),
        ..plan(2, "")
    };
    valid.terms.entitlements = entitlements(4_096 - "usher".len() - 63);
    log.refuse_each(
        &valid,
        &[
            |asked| asked.code = ascii(64),
            |asked| asked.name = text(201),
            |asked| asked.terms.seats = 10_000_001,
            |asked| asked.product = ProductId::from_bytes(id(99)),
            |asked| asked.terms.entitlements = entitlements(4_096 - "usher".len() - 63 + 1),
            |asked| asked.id = PlanId::from_bytes(id(1)),
            |asked| asked.code = "pro".into(),
        ],
        Command::CreatePlan,
    );
    log.accept(Command::CreatePlan(valid));
    // A code is unique within its product only.
    log.accept(Command::CreatePlan(CreatePlan {
        product: ProductId::from_bytes(id(2)),
        ..plan(3, "pro")
    }));
    let valid = UpdatePlan {
        id: PlanId::from_bytes(id(1)),
        if_version: Some(1),
        name: Some(text(200)),
        terms: Some(terms()),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.terms.as_mut().expect("it is there").ttl = Span::default(),
            |asked| asked.id = PlanId::from_bytes(id(99)),
            |asked| asked.if_version = Some(2),
        ],
        Command::UpdatePlan,
    );
    log.accept(Command::UpdatePlan(valid));
}

fn plan_terms(log: &mut Recording) {
    let update = |terms| {
        Command::UpdatePlan(UpdatePlan {
            id: PlanId::from_bytes(id(1)),
            if_version: None,
            name: None,
            terms: Some(terms),
        })
    };
    let mut largest = terms();
    (largest.seats, largest.overage_max, largest.ghosts_max) = (10_000_000, 10_000_000, Some(10_000_000));
    largest.sessions_per_holder_max = 10_000;
    (largest.ttl, largest.grace) = (Span::from_secs(30 * 86_400), Span::from_secs(90 * 86_400));
    largest.heartbeat = Span::from_ms(2_221_658_568);
    largest.entitlements = [
        (ascii(64), Entitlement::Granted),
        ("A_z.0-9".into(), Entitlement::Number(i64::MIN)),
    ]
    .into();
    log.refuse_each(
        &largest,
        &[
            |asked| asked.seats = 10_000_001,
            |asked| asked.overage_max = 10_000_001,
            |asked| asked.ghosts_max = Some(10_000_001),
            |asked| asked.sessions_per_holder_max = 0,
            |asked| asked.sessions_per_holder_max = 10_001,
            |asked| asked.ttl = Span::from_ms(1_999),
            |asked| asked.ttl = Span::from_ms(30 * 86_400_000 + 1),
            |asked| asked.grace = Span::from_ms(90 * 86_400_000 + 10),
            |asked| asked.heartbeat = Span::from_ms(499),
            |asked| asked.heartbeat = Span::from_ms(2_221_658_569),
            |asked| asked.entitlements = numbered(257),
            |asked| asked.entitlements = [("".into(), Entitlement::Granted)].into(),
            |asked| asked.entitlements = [(ascii(65), Entitlement::Granted)].into(),
            |asked| asked.entitlements = [("a b".into(), Entitlement::Granted)].into(),
            |asked| asked.entitlements = [("t".into(), Entitlement::Text(ascii(201)))].into(),
            |asked| asked.entitlements = [("t".into(), Entitlement::Text("\t".into()))].into(),
            |asked| asked.entitlements = entitlements(4_096),
        ],
        update,
    );
    log.accept(update(largest));
    let mut smallest = terms();
    (smallest.seats, smallest.overage_max, smallest.ghosts_max) = (0, 0, Some(0));
    smallest.sessions_per_holder_max = 1;
    (smallest.ttl, smallest.grace) = (Span::from_secs(2), Span::default());
    smallest.heartbeat = Span::from_ms(500);
    smallest.entitlements = [("t".into(), Entitlement::Text(ascii(200)))].into();
    log.accept(update(smallest.clone()));
    // The longest heartbeat for the shortest ttl.
    smallest.heartbeat = Span::from_ms(1_428);
    log.accept(update(smallest.clone()));
    smallest.heartbeat = Span::from_ms(1_429);
    log.refuse(update(smallest));
    log.accept(update(terms()));
}

/// `count` entitlements, each as short as possible.
fn numbered(count: u16) -> Entitlements {
    let entitlement = |number: u16| (format!("{number}").into(), Entitlement::Number(1));
    (0..count).map(entitlement).collect()
}

fn licenses(log: &mut Recording) {
    log.accept(Command::CreateLicense(license(1, 1)));
    let valid = CreateLicense {
        key_hint: text(16),
        seats: Some(10_000_000),
        starts_at: Some(START),
        expires_at: Some(START.after(Span::from_ms(1))),
        // Of 4,096 bytes the codes take 8 and the plan's own entitlements 2.
        entitlements: entitlements(4_096 - 8 - 2),
        ..license(2, 1)
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.key_hint = text(17),
            |asked| asked.seats = Some(10_000_001),
            |asked| asked.starts_at = Some(YEAR_10000),
            |asked| asked.expires_at = Some(YEAR_10000),
            |asked| asked.expires_at = Some(START),
            |asked| asked.entitlements = numbered(257),
            |asked| asked.plan = PlanId::from_bytes(id(99)),
            |asked| asked.customer = CustomerId::from_bytes(id(99)),
            |asked| asked.entitlements = entitlements(4_096 - 8 - 2 + 1),
            |asked| asked.id = LicenseId::from_bytes(id(1)),
            |asked| asked.key = SecretHash::from_bytes(id(1)),
        ],
        Command::CreateLicense,
    );
    log.accept(Command::CreateLicense(valid));
    // The plan's entitlements cannot grow into the token space that its licenses need.
    let mut larger = terms();
    larger.entitlements = entitlements(9);
    log.refuse(Command::UpdatePlan(UpdatePlan {
        id: PlanId::from_bytes(id(1)),
        if_version: None,
        name: None,
        terms: Some(larger),
    }));
}

fn license_changes(log: &mut Recording) {
    let (first, revoked) = (LicenseId::from_bytes(id(1)), LicenseId::from_bytes(id(3)));
    log.accept(Command::CreateLicense(license(3, 1)));
    let suspend = |(license, reason): (LicenseId, Arc<str>)| Command::SuspendLicense { license, reason };
    let revoke = |(license, reason): (LicenseId, Arc<str>)| Command::RevokeLicense { license, reason };
    for command in [suspend as fn(_) -> _, revoke] {
        log.refuse_each(
            &(revoked, text(200)),
            &[
                |asked| asked.1 = text(201),
                |asked| asked.0 = LicenseId::from_bytes(id(99)),
            ],
            command,
        );
    }
    log.accept(revoke((revoked, text(200))));
    log.refuse(revoke((revoked, "again".into())));

    let valid = UpdateLicense {
        id: first,
        if_version: Some(1),
        plan: Some(PlanId::from_bytes(id(2))),
        seats: Some(Some(10_000_000)),
        entitlements: Some(Entitlements::new()),
        key: Some((SecretHash::from_bytes(id(70)), text(16))),
    };
    log.accept(Command::UpdatePlan(UpdatePlan {
        id: PlanId::from_bytes(id(2)),
        if_version: None,
        name: None,
        terms: Some(terms()),
    }));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.seats = Some(Some(10_000_001)),
            |asked| asked.entitlements = Some(numbered(257)),
            |asked| asked.id = LicenseId::from_bytes(id(99)),
            |asked| asked.id = LicenseId::from_bytes(id(3)),
            |asked| asked.if_version = Some(2),
            |asked| asked.plan = Some(PlanId::from_bytes(id(99))),
            |asked| asked.plan = Some(PlanId::from_bytes(id(3))),
            |asked| asked.entitlements = Some(entitlements(4_090)),
            |asked| asked.key = Some((SecretHash::from_bytes(id(70)), text(17))),
            |asked| asked.key = Some((SecretHash::from_bytes(id(1)), text(16))),
            |asked| asked.key = Some((SecretHash::from_bytes(id(2)), text(16))),
        ],
        Command::UpdateLicense,
    );
    log.accept(Command::UpdateLicense(valid));
    for seats in [None, Some(None)] {
        log.accept(Command::UpdateLicense(UpdateLicense {
            id: first,
            if_version: None,
            plan: None,
            seats,
            entitlements: None,
            key: None,
        }));
    }

    log.refuse(Command::ReinstateLicense { license: first });
    log.accept(suspend((first, text(200))));
    log.refuse(suspend((first, "again".into())));
    log.accept(Command::ReinstateLicense { license: first });
    log.accept(suspend((first, "for good".into())));
    log.accept(revoke((first, "for good".into())));
    for license in [first, LicenseId::from_bytes(id(99))] {
        log.refuse(Command::ReinstateLicense { license });
        log.refuse(suspend((license, "late".into())));
        log.refuse(Command::ExtendLicense {
            license,
            expires_at: None,
        });
    }
    let second = LicenseId::from_bytes(id(2));
    for (expires_at, is_valid) in [
        (Some(YEAR_10000), false),
        (Some(START), false),
        (Some(START.after(DAY)), true),
        (None, true),
    ] {
        let extend = Command::ExtendLicense {
            license: second,
            expires_at,
        };
        _ = if is_valid {
            Some(log.accept(extend))
        } else {
            log.refuse(extend);
            None
        };
    }
}

//! The commands of cluster version 2: extra seats, keys, documents, loans, grants and epochs.

use std::sync::Arc;

use ledger::catalogue::{
    CreateLicense, Entitlement, ExtraSeats, HolderPolicy, OfflineMode, OldKey, PlanTerms, ReplaceKey, UpdateLicense,
    UpdatePlan,
};
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode};
use ledger::command::Command;
use ledger::document::{
    AuditNote, BODY_BYTES_MAX, Collection, DocumentKey, DocumentWrite, LicenseAction, LicenseChange, WriteDocuments,
};
use ledger::id::{DocumentId, EpochId, LicenseId, NodeId, PlanId, ProductId, SecretHash, Seq, SessionNo};
use ledger::loan::{Borrow, DAYS_ENTITLEMENT};
use ledger::seat::{Acquire, ClientInfo};
use ledger::site::{GrantedTerms, InstallGrant, Named};
use ledger::time::{At, Span};

use crate::asking::{LICENSE, acquire, address_key, assign, granted, set_terms, start};
use crate::catalogue::{customer, license, plan, product};
use crate::cluster::{found, node};
use crate::format::Log;
use crate::log::{Recording, START};
use crate::random::cluster::raise;
use crate::values::{DAY, YEAR_10000, id, terms, text};

pub(crate) const UNKNOWN: LicenseId = LicenseId::from_bytes([99; 16]);

pub(crate) fn record() -> Vec<Log> {
    vec![
        too_early(),
        extra_seats(),
        keys(),
        documents(),
        site_markers(),
        loans(),
        site(),
        epochs(),
    ]
}

fn too_early() -> Log {
    let mut log = Recording::at_first_version("before the upgrade");
    log.accept(found(node(1)));
    for command in [
        set_extra((LICENSE, 1, START.after(DAY), None)),
        Command::EndExtraSeats { license: LICENSE },
        Command::ReplaceKey(new_key(2, OldKey::EndsWithSessions)),
        Command::EndPreviousKey { license: LICENSE },
        write(WriteDocuments::default()),
        Command::InstallGrant(grant(1, terms())),
        borrow(loan(1, 1)),
        end_loan(SessionNo::new(9), None),
        Command::BeginEpochFrom(epoch(1)),
    ] {
        log.run(command);
    }
    log.finish()
}

fn set_extra((license, seats, until, if_version): (LicenseId, u32, At, Option<u32>)) -> Command {
    let extra = ExtraSeats { license, seats, until };
    Command::SetExtraSeats { extra, if_version }
}

pub(crate) fn revoke(license: LicenseId) -> Command {
    let reason = "sold".into();
    Command::RevokeLicense { license, reason }
}

fn extra_seats() -> Log {
    let mut log = start("extra seats", terms());
    let valid = (LICENSE, 1, START.after(Span::from_secs(3)), Some(1));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.1 = 0,
            |asked| asked.1 = u32::MAX,
            |asked| asked.2 = START,
            |asked| asked.2 = YEAR_10000,
            |asked| asked.0 = UNKNOWN,
            |asked| asked.3 = Some(9),
        ],
        set_extra,
    );
    log.refuse(Command::EndExtraSeats { license: UNKNOWN });
    log.refuse(Command::EndExtraSeats { license: LICENSE });
    log.accept(set_extra(valid));
    for holder in 1..=3 {
        log.accept(Command::Acquire(acquire(holder, holder)));
    }
    // Version 2 records the names of hosts.
    let client = Some(Arc::new(ClientInfo {
        hostname: Some("desk".into()),
        ..ClientInfo::default()
    }));
    let named = |number| {
        Command::Acquire(Acquire {
            client: client.clone(),
            ..acquire(number, number)
        })
    };
    log.refuse(named(4));
    log.wait(Span::from_secs(8));
    log.accept(named(5));
    log.accept(set_extra((LICENSE, 2, START.after(DAY), None)));
    log.accept(Command::EndExtraSeats { license: LICENSE });
    log.accept(revoke(LICENSE));
    log.refuse(set_extra((LICENSE, 2, START.after(DAY), None)));
    log.finish()
}

pub(crate) fn new_key(key: u16, old: OldKey) -> ReplaceKey {
    ReplaceKey {
        license: LICENSE,
        if_version: None,
        key: SecretHash::from_bytes(id(key)),
        key_hint: "HINT".into(),
        old,
    }
}

fn keys() -> Log {
    let mut log = start("keys", terms());
    let valid = new_key(2, OldKey::WorksUntil(START.after(Span::from_secs(3))));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.old = OldKey::WorksUntil(START),
            |asked| asked.old = OldKey::WorksUntil(YEAR_10000),
            |asked| asked.license = UNKNOWN,
            |asked| asked.if_version = Some(9),
            |asked| asked.key_hint = text(200),
            |asked| asked.key = license(1, 1).key,
        ],
        Command::ReplaceKey,
    );
    log.refuse(Command::EndPreviousKey { license: UNKNOWN });
    log.refuse(Command::EndPreviousKey { license: LICENSE });
    log.accept(Command::ReplaceKey(valid));
    log.refuse(Command::CreateLicense(CreateLicense {
        key: license(1, 1).key,
        ..license(5, 1)
    }));
    log.wait(Span::from_secs(4));
    log.accept(Command::ReplaceKey(new_key(3, OldKey::WorksUntil(START.after(DAY)))));
    log.accept(Command::EndPreviousKey { license: LICENSE });
    log.accept(Command::Acquire(acquire(1, 1)));
    log.accept(Command::ReplaceKey(new_key(4, OldKey::EndsWithSessions)));
    log.refuse(Command::Acquire(acquire(1, 1)));
    log.accept(revoke(LICENSE));
    log.refuse(Command::ReplaceKey(new_key(5, OldKey::EndsWithSessions)));
    log.finish()
}

pub(crate) fn write(documents: WriteDocuments) -> Command {
    Command::WriteDocuments(Box::new(documents))
}

pub(crate) fn document(collection: &'static str, number: u16) -> DocumentWrite {
    DocumentWrite {
        key: DocumentKey {
            collection: Collection::named(collection),
            id: DocumentId::from_bytes(id(number)),
        },
        if_revision: None,
        body: Some("{}".into()),
    }
}

fn act(license: LicenseId, if_version: u32, action: LicenseAction) -> LicenseChange {
    LicenseChange::Act {
        license,
        if_version,
        action,
    }
}

fn note(subject: Arc<str>) -> AuditNote {
    AuditNote {
        action: "write".into(),
        subject: Some(subject),
    }
}

fn documents() -> Log {
    let mut log = start("documents", terms());
    let valid = WriteDocuments {
        writes: vec![document("notes", 1)],
        license: Some(act(LICENSE, 1, LicenseAction::Suspend("unpaid".into()))),
        note: Some(note("subject".into())),
    };
    log.refuse(write(WriteDocuments {
        writes: vec![DocumentWrite {
            body: Some(text(BODY_BYTES_MAX)),
            ..document("notes", 1)
        }],
        ..valid.clone()
    }));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.writes = (0..257).map(|number| document("notes", number)).collect(),
            |asked| asked.writes.push(document("notes", 1)),
            |asked| asked.note = Some(note(text(201))),
            |asked| asked.writes[0].if_revision = Some(Seq::new(1)),
            |asked| asked.license = Some(act(UNKNOWN, 1, LicenseAction::Reinstate)),
            |asked| asked.license = Some(act(LICENSE, 9, LicenseAction::Reinstate)),
            |asked| asked.license = Some(act(LICENSE, 1, LicenseAction::Reinstate)),
        ],
        write,
    );
    log.accept(write(valid));
    let deleted = DocumentWrite {
        if_revision: Some(log.ledger.seq()),
        body: None,
        ..document("notes", 1)
    };
    let mut writes = vec![deleted];
    for change in [
        act(LICENSE, 2, LicenseAction::Reinstate),
        act(LICENSE, 3, LicenseAction::Extend(Some(START.after(DAY)))),
        LicenseChange::Update(resized(LICENSE, 3)),
        act(LICENSE, 5, LicenseAction::Revoke("refunded".into())),
        LicenseChange::Create(license(2, 1)),
    ] {
        log.accept(write(WriteDocuments {
            writes: std::mem::take(&mut writes),
            license: Some(change),
            note: None,
        }));
    }
    log.finish()
}

/// A document in `site_licenses` marks a license as granted to a site.
fn site_markers() -> Log {
    let mut log = start("marks of sites", lending(1));
    let marker = write(WriteDocuments {
        writes: vec![document("site_licenses", 1)],
        ..WriteDocuments::default()
    });
    let session = granted(&log.accept(Command::Acquire(acquire(1, 1))));
    log.refuse(marker.clone());
    log.accept(Command::Release { session });
    log.accept(marker);
    log.refuse(Command::Acquire(acquire(2, 1)));
    log.refuse(borrow(loan(3, 2)));
    log.accept(Command::CreateCustomer(customer(2)));
    log.refuse(Command::MoveLicense {
        license: LICENSE,
        if_version: 1,
        customer: customer(2).id,
    });
    log.finish()
}

pub(crate) fn lending(days: i64) -> PlanTerms {
    PlanTerms {
        entitlements: [(DAYS_ENTITLEMENT.into(), Entitlement::Number(days))].into(),
        ..terms()
    }
}

pub(crate) fn loan(request: u16, machine: u16) -> Borrow {
    let ask = acquire(request, machine);
    Borrow {
        license: LICENSE,
        session: ask.session,
        by_fingerprint: ask.by_fingerprint,
        by_address: Some(address_key(1)),
        fingerprint: ask.fingerprint,
        client: None,
        until: START.after(Span::from_secs(20)),
    }
}

pub(crate) fn borrow(loan: Borrow) -> Command {
    Command::Borrow(Box::new(loan))
}

fn end_loan(session: SessionNo, written_off: Option<Arc<str>>) -> Command {
    Command::EndLoan { session, written_off }
}

fn loans() -> Log {
    let mut log = start("loans", terms());
    log.refuse(borrow(loan(1, 1)));
    log.accept(Command::ExtendLicense {
        license: LICENSE,
        expires_at: Some(START.after(Span::from_secs(3_600))),
    });
    for days in [2, 1] {
        set_terms(&mut log, lending(days));
        log.refuse_each(
            &loan(1, 1),
            &[
                |asked| asked.license = UNKNOWN,
                |asked| asked.until = START,
                |asked| asked.until = START.after(Span::from_secs(3 * 86_400)),
                |asked| asked.until = START.after(DAY),
            ],
            borrow,
        );
    }
    let session = granted(&log.accept(borrow(loan(1, 1))));
    log.accept(borrow(loan(1, 1)));
    log.refuse(borrow(loan(1, 2)));
    for request in 2..=8 {
        log.accept(borrow(loan(request, 1)));
    }
    log.refuse(borrow(loan(9, 1)));
    log.accept(Command::Heartbeat {
        sessions: vec![session],
    });
    log.refuse(Command::Release { session });
    let reason = "stolen".into();
    log.refuse(Command::RevokeSession { session, reason });
    let online = granted(&log.accept(Command::Acquire(acquire(10, 2))));
    log.refuse(borrow(loan(11, 3)));
    log.refuse(end_loan(online, None));
    log.refuse(end_loan(session, Some(text(201))));
    log.accept(end_loan(session, None));
    log.accept(end_loan(session, None));
    log.refuse(borrow(loan(1, 1)));
    let holder = HolderPolicy::NamedUser;
    set_terms(
        &mut log,
        PlanTerms {
            holder,
            seats: 5,
            ..lending(1)
        },
    );
    log.refuse(borrow(loan(12, 4)));
    log.accept(assign(1));
    let named = granted(&log.accept(borrow(loan(12, 4))));
    log.refuse(borrow(loan(13, 5)));
    log.run(crate::asking::unassign(1));
    log.accept(end_loan(named, Some("lost".into())));
    log.wait(Span::from_secs(90));
    log.finish()
}

pub(crate) fn grant(serial: u16, terms: PlanTerms) -> InstallGrant {
    let granted = GrantedTerms {
        id: UNKNOWN,
        product: Named {
            new_id: ProductId::from_bytes(id(100 + serial)),
            code: "usher".into(),
            name: "Usher".into(),
        },
        key_prefix: "KEY".into(),
        plan: Named {
            new_id: PlanId::from_bytes(id(100 + serial)),
            code: "pro".into(),
            name: "Pro".into(),
        },
        terms,
        ends_at: START.after(DAY),
    };
    InstallGrant {
        serial: serial.into(),
        file: "file".into(),
        licenses: vec![granted],
    }
}

pub(crate) fn resized(id: LicenseId, seats: u32) -> UpdateLicense {
    UpdateLicense {
        id,
        if_version: None,
        plan: None,
        seats: Some(Some(seats)),
        entitlements: None,
        key: None,
    }
}

fn site() -> Log {
    let mut log = start("site", terms());
    log.accept(Command::CreatePlan(plan(2, "other")));
    log.accept(Command::CreateLicense(license(2, 2)));
    let granted = PlanTerms {
        offline: OfflineMode::Lenient,
        ghosts_max: Some(0),
        ..terms()
    };
    log.refuse_each(
        &grant(1, granted.clone()),
        &[
            |asked| asked.licenses[0].product.code = "Not a code".into(),
            |asked| asked.licenses[0].product.name = text(201),
            |asked| asked.licenses[0].key_prefix = "not a prefix".into(),
            |asked| asked.licenses[0].plan.code = "".into(),
            |asked| asked.licenses[0].terms.ttl = Span::from_ms(1),
            |asked| asked.licenses[0].ends_at = YEAR_10000,
            |asked| asked.licenses[0].plan.new_id = PlanId::from_bytes(id(1)),
            |asked| asked.licenses.push(asked.licenses[0].clone()),
        ],
        Command::InstallGrant,
    );
    log.accept(Command::InstallGrant(grant(1, granted.clone())));
    beyond_the_grant(&mut log);
    // Two pools, of which the first keeps its sessions after it has lost its seats.
    log.accept(Command::Acquire(acquire(1, 1)));
    log.accept(Command::Acquire(acquire(2, 2)));
    log.accept(Command::UpdateLicense(resized(LICENSE, 0)));
    log.accept(Command::CreateLicense(license(3, 1)));
    let of_second_pool = |number| {
        Command::Acquire(Acquire {
            license: license(3, 1).id,
            ..acquire(number, number)
        })
    };
    log.refuse(of_second_pool(3));
    log.wait(Span::from_secs(8));
    log.refuse(of_second_pool(4));
    log.wait(Span::from_secs(30));
    log.accept(of_second_pool(5));
    log.accept(of_second_pool(6));
    log.accept(Command::InstallGrant(grant(2, PlanTerms { seats: 1, ..granted })));
    let empty = |number| {
        Command::CreateLicense(CreateLicense {
            seats: Some(0),
            ..license(number, 1)
        })
    };
    log.run_batch((10..264).map(empty));
    log.refuse(empty(264));
    log.finish()
}

fn beyond_the_grant(log: &mut Recording) {
    let (excluded, gpu) = (license(2, 2).id, [("gpu".into(), Entitlement::Granted)]);
    for command in [
        Command::InstallGrant(grant(1, terms())),
        Command::CreateProduct(product(2, "other")),
        Command::CreatePlan(plan(3, "third")),
        Command::UpdatePlan(UpdatePlan {
            id: PlanId::from_bytes(id(1)),
            if_version: None,
            name: None,
            terms: Some(lending(1)),
        }),
        Command::CreateLicense(license(3, 2)),
        Command::CreateLicense(license(3, 1)),
        Command::CreateLicense(CreateLicense {
            entitlements: gpu.clone().into(),
            ..license(3, 1)
        }),
        Command::CreateLicense(CreateLicense {
            expires_at: Some(START.after(DAY).after(DAY)),
            ..license(3, 1)
        }),
        Command::UpdateLicense(resized(excluded, 1)),
        Command::UpdateLicense(resized(LICENSE, 3)),
        Command::UpdateLicense(UpdateLicense {
            plan: Some(PlanId::from_bytes(id(2))),
            ..resized(LICENSE, 1)
        }),
        Command::UpdateLicense(UpdateLicense {
            entitlements: Some(gpu.into()),
            ..resized(LICENSE, 1)
        }),
        Command::ExtendLicense {
            license: LICENSE,
            expires_at: None,
        },
        Command::ExtendLicense {
            license: excluded,
            expires_at: None,
        },
        Command::ReinstateLicense { license: excluded },
        set_extra((LICENSE, 1, START.after(DAY), None)),
    ] {
        log.refuse(command);
    }
}

pub(crate) fn epoch(number: u16) -> BeginEpoch {
    BeginEpoch {
        number,
        id: EpochId::from_bytes(id(number)),
        cause: EpochCause::MajorityLost,
        continues_from: START,
        node: FirstNode::Survivor(NodeId::new(1)),
        cluster: None,
    }
}

fn epochs() -> Log {
    let mut log = Recording::at_first_version("epochs");
    log.run_batch([found(node(1)), raise(2)]);
    log.refuse_each(
        &epoch(1),
        &[
            |asked| asked.number = 2,
            |asked| asked.node = FirstNode::Survivor(NodeId::new(9)),
            |asked| asked.node = FirstNode::New(node(1)),
        ],
        Command::BeginEpochFrom,
    );
    log.accept(Command::BeginEpochFrom(epoch(1)));
    log.skip(DAY);
    let cause = EpochCause::ClockSetBack { to: START };
    log.accept(Command::BeginEpochFrom(BeginEpoch { cause, ..epoch(2) }));
    log.accept(Command::BeginEpochFrom(BeginEpoch {
        cause: EpochCause::Restored,
        node: FirstNode::New(node(2)),
        ..epoch(3)
    }));
    log.finish()
}

/// An epoch needs a cluster.
pub(crate) fn record_not_founded() -> Log {
    let mut log = Recording::start("epoch without a cluster");
    log.refuse(Command::BeginEpochFrom(epoch(1)));
    log.finish()
}

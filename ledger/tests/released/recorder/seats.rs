//! Seats that are granted and refused: fields, requests, limits, states of a license, assignments.

use std::sync::Arc;

use ledger::actor::Actor;
use ledger::catalogue::{CreateLicense, HolderPolicy, OfflineMode, PlanTerms};
use ledger::command::{Command, Proposal};
use ledger::id::{LicenseId, LoginId, SessionNo};
use ledger::people::User;
use ledger::seat::{Acquire, AcquireByAddress, ClientInfo};
use ledger::time::Span;

use crate::asking::{
    LICENSE, acquire, address, address_key, assign, by_address, by_user, granted, set_terms, start, unassign,
};
use crate::catalogue::{customer, license};
use crate::format::Log;
use crate::log::{Recording, request};
use crate::values::{email, id, terms, text};

pub(crate) fn record() -> Vec<Log> {
    vec![fields(), requests(), limits(), license_states(), assignments()]
}

fn client_of(asked: &mut AcquireByAddress) -> &mut ClientInfo {
    Arc::make_mut(asked.by_user.ask.client.as_mut().expect("it is there"))
}

fn user_of(asked: &mut AcquireByAddress) -> &mut User {
    Arc::make_mut(&mut asked.by_user.user)
}

/// The fields of an acquire.
fn fields() -> Log {
    let mut log = start("fields of an acquire", terms());
    let client = ClientInfo {
        instance: Some(text(128)),
        hostname: Some(text(128)),
        app: Some(text(128)),
        version: Some(text(128)),
        os: Some(text(128)),
        sdk: Some(text(128)),
    };
    let mut valid = by_address(acquire(1, 1), 1);
    valid.by_user.ask.client = Some(Arc::new(client));
    valid.by_user.user = Arc::new(User {
        issuer: text(200),
        account: text(255),
        email: Some(email(254)),
        person: None,
    });
    log.refuse_each(
        &valid,
        &[
            |asked| asked.by_user.ask.license = LicenseId::from_bytes(id(99)),
            |asked| client_of(asked).instance = Some(text(129)),
            |asked| client_of(asked).hostname = Some(text(129)),
            |asked| client_of(asked).app = Some("".into()),
            |asked| client_of(asked).version = Some("\0".into()),
            |asked| client_of(asked).os = Some(text(129)),
            |asked| client_of(asked).sdk = Some(text(129)),
            |asked| user_of(asked).issuer = text(201),
            |asked| user_of(asked).account = text(256),
            |asked| user_of(asked).email = Some(text(255)),
            |asked| user_of(asked).email = None,
            |asked| user_of(asked).email = Some("Ann@example.com".into()),
        ],
        Command::AcquireByAddress,
    );
    log.accept(Command::AcquireByAddress(valid));
    let silent = Acquire {
        client: Some(Arc::default()),
        ..acquire(2, 2)
    };
    log.accept(Command::Acquire(silent));
    log.finish()
}

/// Requests that are repeated, reuse an id, or arrive late.
fn requests() -> Log {
    let mut log = start("requests", terms());
    let unknown = Command::Release {
        session: SessionNo::new(99),
    };
    let session = granted(&log.request(1, 0, Command::Acquire(acquire(1, 1))));
    let release = Command::Release { session };
    for (name, content, command) in [
        (1, 0, Command::Acquire(acquire(1, 1))),
        (2, 0, unknown.clone()),
        (2, 0, release.clone()),
        (2, 1, unknown.clone()),
        (3, 0, release.clone()),
        (3, 0, release.clone()),
        (4, 0, Command::CreateCustomer(customer(2))),
        (4, 0, Command::CreateCustomer(customer(2))),
        (5, 0, Command::CreateCustomer(customer(2))),
        (
            6,
            0,
            Command::SignOut {
                login: LoginId::from_bytes(id(1)),
            },
        ),
    ] {
        log.request(name, content, command);
    }
    // Repeat the request of an ended session, and that of a live session from other hardware.
    log.refuse(Command::Acquire(acquire(1, 1)));
    log.accept(Command::Acquire(acquire(2, 2)));
    log.refuse(Command::Acquire(acquire(2, 3)));
    log.accept(Command::Acquire(acquire(2, 2)));
    for late in [0, 1] {
        for name in [3, 7] {
            let not_after = Some(log.at);
            log.skip(Span::from_ms(late));
            log.propose(Proposal {
                actor: Actor::Client,
                request: Some(request(name, 0)),
                not_after,
                command: unknown.clone(),
            });
        }
    }
    // Stored results and ended sessions are deleted after ten minutes of session time.
    log.wait(Span::from_ms(599_997));
    for ms in [1, 1, 1, 1] {
        log.skip(Span::from_ms(ms));
        for name in [2, 3, 4] {
            log.request(name, 2, unknown.clone());
        }
        log.run(Command::Heartbeat {
            sessions: vec![session],
        });
    }
    log.finish()
}

/// The limits of seats, holders and offline apps, and the `retry_after` of their refusals.
fn limits() -> Log {
    let mut of_three = terms();
    (of_three.seats, of_three.overage_max, of_three.sessions_per_holder_max) = (2, 1, 2);
    (of_three.offline, of_three.ghosts_max) = (OfflineMode::Lenient, Some(1));
    let mut log = start("limits", of_three.clone());
    let first = granted(&log.accept(Command::Acquire(acquire(1, 1))));
    for (session, holder) in [(2, 1), (3, 2), (4, 3)] {
        log.skip(Span::from_ms(700));
        log.accept(Command::Acquire(acquire(session, holder)));
    }
    log.refuse(Command::Acquire(acquire(5, 4)));
    log.refuse(Command::Acquire(acquire(5, 1)));
    // A holder can replace its own sessions only.
    log.refuse(Command::Acquire(Acquire {
        replaces: Some(first),
        ..acquire(5, 4)
    }));
    log.accept(Command::Acquire(Acquire {
        replaces: Some(first),
        ..acquire(5, 1)
    }));
    log.run(Command::Heartbeat { sessions: vec![first] });
    // Reduce the seats below the number in use.
    for (seats, sessions) in [(0, 1), (1, 1), (1, 2)] {
        set_terms(
            &mut log,
            PlanTerms {
                seats,
                sessions_per_holder_max: sessions,
                ..of_three.clone()
            },
        );
        log.refuse(Command::Acquire(acquire(6, 4)));
        log.refuse(Command::Acquire(acquire(6, 1)));
    }
    set_terms(
        &mut log,
        PlanTerms {
            seats: 0,
            overage_max: 0,
            ..of_three.clone()
        },
    );
    log.refuse(Command::Acquire(acquire(6, 4)));
    set_terms(&mut log, of_three.clone());
    log.wait(Span::from_secs(7));
    // Three holders are offline apps. One more new holder would exceed the limit, but each of the three can return to
    // its seat.
    for (session, holder) in [(10, 4), (11, 5), (12, 1), (13, 5)] {
        log.run(Command::Acquire(acquire(session, holder)));
    }
    set_terms(
        &mut log,
        PlanTerms {
            ghosts_max: Some(0),
            ..of_three.clone()
        },
    );
    for holder in [5, 2, 3] {
        log.run(Command::Acquire(acquire(20 + holder, holder)));
    }
    log.wait(Span::from_secs(30));
    log.accept(Command::Acquire(acquire(30, 9)));
    log.finish()
}

/// Licenses that cannot be used: outside their dates, suspended or revoked.
fn license_states() -> Log {
    let mut log = start("states of a license", terms());
    let start = log.at;
    log.accept(Command::CreateLicense(CreateLicense {
        starts_at: Some(start.after(Span::from_ms(1))),
        ..license(2, 1)
    }));
    let early = Acquire {
        license: LicenseId::from_bytes(id(2)),
        ..acquire(1, 1)
    };
    log.refuse(Command::Acquire(early.clone()));
    log.skip(Span::from_ms(1));
    log.accept(Command::Acquire(early));

    let extend = |expires_at| Command::ExtendLicense {
        license: LICENSE,
        expires_at,
    };
    let suspend = Command::SuspendLicense {
        license: LICENSE,
        reason: "unpaid".into(),
    };
    let reinstate = Command::ReinstateLicense { license: LICENSE };
    let tries = |log: &mut Recording, session: u16, held: &[SessionNo]| {
        log.run(Command::Acquire(acquire(session, 1)));
        log.run(Command::Acquire(acquire(session + 1, 1)));
        log.run(Command::Heartbeat {
            sessions: held.to_vec(),
        });
    };
    let mut session = 10;
    for (stop, go_on) in [
        (suspend.clone(), reinstate.clone()),
        (extend(Some(log.at.after(Span::from_secs(3)))), extend(None)),
    ] {
        let held = [1, 2].map(|holder| granted(&log.accept(Command::Acquire(acquire(session + holder, holder)))));
        log.accept(stop);
        tries(&mut log, session + 1, &held[..1]);
        log.wait(Span::from_secs(3));
        tries(&mut log, session + 1, &held);
        log.accept(go_on);
        tries(&mut log, session + 1, &held);
        log.wait(Span::from_secs(10));
        session += 10;
    }
    log.accept(Command::Acquire(acquire(50, 1)));
    log.accept(Command::RevokeLicense {
        license: LICENSE,
        reason: "sold".into(),
    });
    tries(&mut log, 50, &[]);
    log.finish()
}

/// Seats that are assigned by name.
fn assignments() -> Log {
    let mut named = terms();
    named.holder = HolderPolicy::NamedUser;
    let mut log = start("assignments", named.clone());
    let valid = (LICENSE, address_key(1), address(1));
    let assign_to = |(license, holder, email)| Command::AssignSeat { license, holder, email };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.2 = "User1@example.com".into(),
            |asked| asked.0 = LicenseId::from_bytes(id(99)),
        ],
        assign_to,
    );
    log.accept(assign_to(valid.clone()));
    log.accept(assign_to(valid));
    log.refuse(assign_to((LICENSE, address_key(1), address(2))));
    log.accept(assign(2));
    log.refuse(assign(3));
    let session = granted(&log.accept(Command::AcquireByAddress(by_address(acquire(1, 1), 1))));
    log.accept(Command::AcquireByAddress(by_address(acquire(2, 2), 1)));
    log.refuse(Command::AcquireByAddress(by_address(acquire(3, 3), 3)));
    log.refuse(Command::AcquireByUser(by_user(acquire(3, 3), 1)));
    log.refuse(Command::Acquire(acquire(3, 3)));
    log.accept(unassign(1));
    log.refuse(unassign(1));
    log.refuse(Command::UnassignSeat {
        license: LicenseId::from_bytes(id(99)),
        holder: address_key(1),
        email: address(1),
    });
    log.run(Command::Heartbeat {
        sessions: vec![session],
    });
    // More are assigned than the license has seats.
    log.accept(assign(3));
    set_terms(
        &mut log,
        PlanTerms {
            seats: 1,
            overage_max: 5,
            ..named
        },
    );
    log.refuse(assign(4));
    log.accept(Command::RevokeLicense {
        license: LICENSE,
        reason: "sold".into(),
    });
    log.refuse(assign(4));
    log.accept(unassign(2));
    log.finish()
}

//! People: added, changed, invited, signed in and out.

use ledger::actor::Actor;
use ledger::command::Command;
use ledger::id::{CustomerId, LoginId, PersonId, SecretHash};
use ledger::people::{
    AcceptInvitation, AllowUserToken, CreatePerson, NO_PASSWORD, NewInvitation, Role, SignIn, UpdatePerson,
    UserTokenStep,
};
use ledger::time::{At, Span};

use crate::catalogue::customer;
use crate::format::Log;
use crate::log::{Recording, START};
use crate::values::{DAY, YEAR_10000, email, id, text};

pub(crate) fn record() -> Log {
    let mut log = Recording::start("people");
    log.accept(Command::CreateCustomer(customer(1)));
    first_owner(&mut log);
    people(&mut log);
    changes(&mut log);
    invitations(&mut log);
    passwords(&mut log);
    second_factors(&mut log);
    logins(&mut log);
    many_logins(&mut log);
    user_tokens(&mut log);
    removals(&mut log);
    no_password(&mut log);
    // Every login and link expires.
    log.skip(DAY);
    log.accept(Command::Tick);
    log.finish()
}

const OWNER: PersonId = PersonId::from_bytes([0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);

fn person(number: u16) -> PersonId {
    PersonId::from_bytes(id(number))
}

fn link(secret: u16, expires_at: At) -> NewInvitation {
    NewInvitation {
        secret: SecretHash::from_bytes(id(secret)),
        expires_at,
    }
}

fn invite((person, if_version, invitation): (Option<PersonId>, Option<u32>, NewInvitation)) -> Command {
    Command::CreateInvitation {
        person,
        if_version,
        invitation,
    }
}

fn first_owner(log: &mut Recording) {
    log.refuse_each(
        &(None, None, link(1, START.after(DAY))),
        &[
            |asked| asked.2.expires_at = YEAR_10000,
            |asked| asked.2.expires_at = START,
        ],
        invite,
    );
    for secret in [1, 2] {
        log.accept(invite((None, None, link(secret, START.after(DAY)))));
    }
    log.refuse(invite((None, None, link(1, START.after(DAY)))));
    let valid = AcceptInvitation {
        secret: SecretHash::from_bytes(id(1)),
        person: OWNER,
        email: Some("owner@example.com".into()),
        name: Some(text(200)),
        password: format!("$argon2id${}", "h".repeat(246)).into(),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.password = "$argon2i$".into(),
            |asked| asked.password = "$argon2id$\n".into(),
            |asked| asked.password = format!("$argon2id${}", "h".repeat(247)).into(),
            |asked| asked.secret = SecretHash::from_bytes(id(99)),
            |asked| asked.email = None,
            |asked| asked.email = Some(email(255)),
            |asked| asked.email = Some("Owner@example.com".into()),
            |asked| asked.name = None,
        ],
        Command::AcceptInvitation,
    );
    log.accept(Command::AcceptInvitation(valid.clone()));
    log.refuse(Command::AcceptInvitation(valid.clone()));
    // The other link is for a second owner, so address and id must be new.
    let other = AcceptInvitation {
        secret: SecretHash::from_bytes(id(2)),
        ..valid
    };
    log.refuse_each(
        &other,
        &[|_| {}, |asked| asked.email = Some("other@example.com".into())],
        Command::AcceptInvitation,
    );
}

fn people(log: &mut Recording) {
    log.actor = Actor::Person(OWNER);
    let valid = CreatePerson {
        id: person(2),
        email: email(254),
        name: text(200),
        role: Role::MemberAdmin(CustomerId::from_bytes(id(1))),
        invitation: link(12, START.after(Span::from_ms(1))),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = text(201),
            |asked| asked.email = email(255),
            |asked| asked.email = "Ann@example.com".into(),
            |asked| asked.email = "owner@example.com".into(),
            |asked| asked.role = Role::Member(CustomerId::from_bytes(id(99))),
            |asked| asked.invitation.expires_at = YEAR_10000,
            |asked| asked.invitation.expires_at = START,
            |asked| asked.invitation.secret = SecretHash::from_bytes(id(2)),
            |asked| asked.id = OWNER,
        ],
        Command::CreatePerson,
    );
    log.accept(Command::CreatePerson(valid));
    let roles = [Role::Owner, Role::Operator, Role::Support, Role::Auditor];
    for (number, role) in (3..).zip(roles) {
        log.accept(Command::CreatePerson(CreatePerson {
            id: person(number),
            email: format!("person{number}@example.com").into(),
            name: "Person".into(),
            role,
            invitation: link(10 + number, START.after(DAY)),
        }));
    }
}

fn update(number: u16) -> UpdatePerson {
    UpdatePerson {
        id: person(number),
        if_version: None,
        email: None,
        name: None,
        role: None,
        disabled: None,
        forget_totp: false,
    }
}

fn changes(log: &mut Recording) {
    let valid = UpdatePerson {
        if_version: Some(1),
        email: Some("ann@example.com".into()),
        name: Some(text(200)),
        role: Some(Role::Member(CustomerId::from_bytes(id(1)))),
        ..update(2)
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.name = Some(text(201)),
            |asked| asked.email = Some("Ann@example.com".into()),
            |asked| asked.email = Some("owner@example.com".into()),
            |asked| asked.role = Some(Role::Member(CustomerId::from_bytes(id(99)))),
            |asked| asked.id = person(99),
            |asked| asked.if_version = Some(2),
        ],
        Command::UpdatePerson,
    );
    log.accept(Command::UpdatePerson(valid));
    // Person 1 is the only owner with a password. Person 3 is an owner without one.
    log.refuse_each(
        &update(1),
        &[
            |asked| asked.role = Some(Role::Operator),
            |asked| asked.disabled = Some(true),
        ],
        Command::UpdatePerson,
    );
    log.refuse(Command::RemovePerson {
        id: OWNER,
        if_version: None,
    });
    for disabled in [Some(true), Some(true), None, Some(false)] {
        log.accept(Command::UpdatePerson(UpdatePerson {
            disabled,
            forget_totp: disabled.is_none(),
            ..update(6)
        }));
    }
    log.accept(Command::UpdatePerson(UpdatePerson {
        disabled: Some(true),
        ..update(6)
    }));
}

fn accept(secret: u16) -> AcceptInvitation {
    AcceptInvitation {
        secret: SecretHash::from_bytes(id(secret)),
        person: person(98),
        email: None,
        name: None,
        password: "$argon2id$one".into(),
    }
}

fn invitations(log: &mut Recording) {
    let end = log.at.after(Span::from_secs(10));
    log.refuse_each(
        &(Some(person(2)), Some(2), link(20, end)),
        &[
            |asked| asked.2.expires_at = START,
            |asked| asked.2.secret = SecretHash::from_bytes(id(13)),
            |asked| asked.0 = Some(person(99)),
            |asked| asked.1 = Some(1),
            |asked| (asked.0, asked.1) = (Some(person(6)), None),
        ],
        invite,
    );
    // The second link takes the place of the first.
    log.accept(invite((Some(person(2)), Some(2), link(20, end))));
    log.accept(invite((Some(person(2)), None, link(21, end))));
    log.refuse(Command::AcceptInvitation(accept(20)));
    log.refuse(Command::AcceptInvitation(AcceptInvitation {
        email: Some("other@example.com".into()),
        ..accept(21)
    }));
    log.accept(Command::AcceptInvitation(AcceptInvitation {
        email: Some("ann@example.com".into()),
        name: Some("Ann".into()),
        ..accept(21)
    }));
    for number in [3, 4] {
        log.accept(Command::AcceptInvitation(accept(10 + number)));
    }
    log.accept(invite((Some(person(5)), None, link(22, end))));
    log.skip(Span::from_secs(10));
    log.refuse(Command::AcceptInvitation(accept(22)));
}

fn passwords(log: &mut Recording) {
    let set = |(person, if_version, password): (PersonId, u32, &str)| Command::SetPassword {
        person,
        if_version,
        password: password.into(),
        keep: Some(LoginId::from_bytes(id(1))),
    };
    let version = log.ledger.person(person(2)).expect("it was added").version;
    assert_eq!(version, 5);
    for login in [1, 2] {
        log.accept(Command::SignIn(sign_in(2, login, 5, log.at)));
    }
    log.refuse_each(
        &(person(2), 5, "$argon2id$two"),
        &[
            |asked| asked.2 = "two",
            |asked| asked.0 = person(99),
            |asked| asked.1 = 4,
        ],
        set,
    );
    log.accept(set((person(2), 5, "$argon2id$two")));
}

/// Setting the `NO_PASSWORD` hash removes the password.
fn no_password(log: &mut Recording) {
    let people: Vec<_> = log
        .ledger
        .people(None)
        .map(|person| (person.id, person.version))
        .collect();
    log.run_batch(people.into_iter().map(|(person, if_version)| Command::SetPassword {
        person,
        if_version,
        password: NO_PASSWORD.into(),
        keep: None,
    }));
}

fn second_factors(log: &mut Recording) {
    let set = |(person, if_version, sealed): (PersonId, u32, usize)| Command::SetTotp {
        person,
        if_version,
        totp: Some((vec![7; sealed].into(), 100)),
    };
    log.refuse_each(
        &(person(2), 6, 128),
        &[
            |asked| asked.2 = 0,
            |asked| asked.2 = 129,
            |asked| asked.0 = person(99),
            |asked| asked.1 = 5,
        ],
        set,
    );
    log.accept(set((person(2), 6, 128)));
}

fn sign_in(person: u16, login: u16, version: u32, at: At) -> SignIn {
    SignIn {
        login: LoginId::from_bytes(id(login)),
        secret: SecretHash::from_bytes(id(login)),
        person: PersonId::from_bytes(id(person)),
        version,
        totp_step: None,
        expires_at: at.after(Span::from_secs(3_600)),
        agent: None,
        address: None,
    }
}

fn logins(log: &mut Recording) {
    let valid = SignIn {
        totp_step: Some(101),
        agent: Some(text(200)),
        address: Some(text(200)),
        ..sign_in(2, 3, 7, log.at)
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.expires_at = YEAR_10000,
            |asked| asked.expires_at = START,
            |asked| asked.agent = Some(text(201)),
            |asked| asked.address = Some(text(201)),
            |asked| asked.login = LoginId::from_bytes(id(1)),
            |asked| asked.secret = SecretHash::from_bytes(id(1)),
            |asked| asked.version = 6,
            |asked| asked.person = person(99),
            |asked| asked.totp_step = None,
            |asked| asked.totp_step = Some(100),
        ],
        Command::SignIn,
    );
    log.accept(Command::SignIn(valid.clone()));
    // The same second-factor code is used again.
    log.refuse(Command::SignIn(SignIn {
        login: LoginId::from_bytes(id(4)),
        secret: SecretHash::from_bytes(id(4)),
        ..valid
    }));
    log.accept(Command::SetTotp {
        person: person(2),
        if_version: 7,
        totp: None,
    });
    // A person without a password, and a disabled one.
    for number in [5, 6] {
        let version = log.ledger.person(person(number)).expect("it was added").version;
        log.refuse(Command::SignIn(sign_in(number, 4, version, log.at)));
    }
    for ms in [0, 59_999, 1] {
        log.skip(Span::from_ms(ms));
        log.accept(Command::NoteUse {
            logins: [1, 3, 99].map(|number| LoginId::from_bytes(id(number))).to_vec(),
            tokens: Vec::new(),
        });
    }
    for login in [3, 3] {
        log.run(Command::SignOut {
            login: LoginId::from_bytes(id(login)),
        });
    }
    log.refuse(Command::SignOutEverywhere { person: person(99) });
    log.accept(Command::SignOutEverywhere { person: person(2) });
}

/// Creates more logins than a person may have. The least recently used one ends.
fn many_logins(log: &mut Recording) {
    let version = log.ledger.person(person(3)).expect("it was added").version;
    for login in 100..122 {
        log.skip(Span::from_secs(60));
        log.accept(Command::SignIn(sign_in(3, login, version, log.at)));
        log.accept(Command::NoteUse {
            logins: vec![LoginId::from_bytes(id(100))],
            tokens: Vec::new(),
        });
    }
}

fn user_tokens(log: &mut Recording) {
    let valid = AllowUserToken {
        person: person(2),
        step: UserTokenStep::Made,
        expires_at: log.at.after(Span::from_ms(1)),
        agent: Some(text(200)),
        address: Some(text(200)),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.expires_at = YEAR_10000,
            |asked| asked.expires_at = START,
            |asked| asked.agent = Some(text(201)),
            |asked| asked.address = Some(text(201)),
            |asked| asked.person = person(99),
            |asked| asked.person = person(6),
        ],
        Command::AllowUserToken,
    );
    for step in [
        UserTokenStep::Made,
        UserTokenStep::CodeGiven,
        UserTokenStep::CodeRedeemed,
    ] {
        log.accept(Command::AllowUserToken(AllowUserToken { step, ..valid.clone() }));
    }
}

fn removals(log: &mut Recording) {
    let remove = |(id, if_version): (PersonId, Option<u32>)| Command::RemovePerson { id, if_version };
    log.refuse_each(
        &(person(3), None),
        &[|asked| asked.0 = person(99), |asked| asked.1 = Some(99)],
        remove,
    );
    log.accept(remove((person(3), None)));
    log.refuse(remove((OWNER, None)));
}

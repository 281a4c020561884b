//! Identity providers, and people who sign in with them.

use ledger::command::Command;
use ledger::id::{CustomerId, LoginId, PersonId, ProviderId, SecretHash, SubjectHash};
use ledger::people::{
    CreateIdentityProvider, ProviderKind, ProviderTerms, SignInByProvider, UpdateIdentityProvider, UpdatePerson,
};
use ledger::time::Span;

use crate::catalogue::customer;
use crate::format::Log;
use crate::log::{Recording, START};
use crate::values::{YEAR_10000, ascii, email, id, text, url};

pub(crate) fn record() -> Log {
    let mut log = Recording::start("identity providers");
    log.accept(Command::CreateCustomer(customer(1)));
    providers(&mut log);
    terms_that_belong_together(&mut log);
    changes(&mut log);
    sign_ins(&mut log);
    accounts(&mut log);
    removals(&mut log);
    for number in 10..40 {
        let command = Command::CreateIdentityProvider(provider(number));
        _ = log.run(command);
    }
    log.finish()
}

pub(crate) fn provider(number: u16) -> CreateIdentityProvider {
    CreateIdentityProvider {
        id: ProviderId::from_bytes(id(number)),
        name: format!("Provider {number}").into(),
        kind: ProviderKind::Oidc,
        issuer: "https://id.example".into(),
        terms: ProviderTerms {
            client_id: Some("usher".into()),
            scopes: vec!["openid".into()],
            self_registration: false,
            accept_on_acquire: false,
            audience: None,
            keys: None,
        },
        client_secret: None,
    }
}

fn providers(log: &mut Recording) {
    log.accept(Command::CreateIdentityProvider(provider(1)));
    let valid = CreateIdentityProvider {
        name: text(200),
        issuer: url("http://", 200),
        terms: ProviderTerms {
            client_id: Some(text(200)),
            scopes: vec![ascii(128); 16],
            self_registration: true,
            accept_on_acquire: true,
            audience: Some(text(200)),
            keys: Some(ascii(32 * 1_024)),
        },
        client_secret: Some(vec![7; 1_024].into()),
        ..provider(2)
    };
    log.refuse_each(
        &provider(2),
        &[
            |asked| asked.name = text(201),
            |asked| asked.name = "Provider 1".into(),
            |asked| asked.issuer = url("https://", 201),
            |asked| asked.issuer = "id.example".into(),
            |asked| asked.terms.client_id = Some(text(201)),
            |asked| asked.terms.audience = Some(text(201)),
            |asked| asked.terms.scopes = vec!["a".into(); 17],
            |asked| asked.terms.scopes = vec!["".into()],
            |asked| asked.terms.scopes = vec![ascii(129)],
            |asked| asked.terms.scopes = vec!["a b".into()],
            |asked| asked.terms.scopes = vec!["a\"".into()],
            |asked| asked.terms.scopes = vec!["a\\".into()],
            |asked| asked.terms.keys = Some("".into()),
            |asked| asked.client_secret = Some(Vec::new().into()),
            |asked| asked.client_secret = Some(vec![7; 1_025].into()),
            |asked| asked.terms.client_id = None,
            |asked| asked.id = ProviderId::from_bytes(id(1)),
        ],
        Command::CreateIdentityProvider,
    );
    let mut long_keys = valid.clone();
    long_keys.terms.keys = Some(ascii(32 * 1_024 + 1));
    log.refuse(Command::CreateIdentityProvider(long_keys));
    log.accept(Command::CreateIdentityProvider(valid));
}

fn terms_that_belong_together(log: &mut Recording) {
    let github = CreateIdentityProvider {
        kind: ProviderKind::GitHub,
        client_secret: Some(vec![7].into()),
        ..provider(3)
    };
    log.refuse_each(
        &github,
        &[
            |asked| asked.terms.accept_on_acquire = true,
            |asked| asked.terms.keys = Some("{}".into()),
            |asked| asked.terms.client_id = None,
            |asked| asked.client_secret = None,
        ],
        Command::CreateIdentityProvider,
    );
    log.accept(Command::CreateIdentityProvider(github));
    let google = CreateIdentityProvider {
        kind: ProviderKind::Google,
        ..provider(4)
    };
    log.refuse_each(
        &google,
        &[
            |asked| asked.terms.accept_on_acquire = true,
            |asked| (asked.terms.client_id, asked.terms.self_registration) = (None, true),
            |asked| asked.terms.client_id = None,
        ],
        Command::CreateIdentityProvider,
    );
    log.accept(Command::CreateIdentityProvider(google));
    // A provider for acquiring seats only: without a client id there is no sign-in.
    let mut tokens_only = provider(5);
    tokens_only.terms.client_id = None;
    tokens_only.terms.accept_on_acquire = true;
    tokens_only.terms.audience = Some("usher".into());
    log.accept(Command::CreateIdentityProvider(tokens_only));
}

fn changes(log: &mut Recording) {
    let valid = UpdateIdentityProvider {
        id: ProviderId::from_bytes(id(4)),
        if_version: Some(1),
        name: Some(text(199)),
        terms: Some(provider(4).terms),
        client_secret: Some(Some(vec![7].into())),
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.id = ProviderId::from_bytes(id(99)),
            |asked| asked.if_version = Some(2),
            |asked| asked.name = Some(text(201)),
            |asked| asked.name = Some("Provider 1".into()),
            |asked| asked.terms.as_mut().expect("it is there").scopes = vec!["".into()],
            |asked| asked.client_secret = Some(Some(vec![7; 1_025].into())),
            |asked| asked.terms.as_mut().expect("it is there").client_id = None,
        ],
        Command::UpdateIdentityProvider,
    );
    log.accept(Command::UpdateIdentityProvider(valid.clone()));
    for client_secret in [None, Some(None)] {
        log.accept(Command::UpdateIdentityProvider(UpdateIdentityProvider {
            if_version: None,
            name: None,
            terms: None,
            client_secret,
            ..valid
        }));
    }
}

/// A sign-in by the account `subject`. If it is unknown, the person and customer with the login's number are created.
fn sign_in(log: &Recording, provider: u16, subject: u16, login: u16, email: &str) -> SignInByProvider {
    SignInByProvider {
        login: LoginId::from_bytes(id(login)),
        secret: SecretHash::from_bytes(id(login)),
        provider: ProviderId::from_bytes(id(provider)),
        subject: SubjectHash::from_bytes(id(subject)),
        account: text(255),
        email: Some(email.into()),
        name: text(200),
        newcomer: (PersonId::from_bytes(id(login)), CustomerId::from_bytes(id(login))),
        expires_at: log.at.after(Span::from_secs(3_600)),
        agent: Some(text(200)),
        address: Some(text(200)),
    }
}

fn sign_ins(log: &mut Recording) {
    let first = sign_in(log, 2, 1, 10, "ann@example.com");
    log.accept(Command::SignInByProvider(first));
    let valid = SignInByProvider {
        email: Some(email(254)),
        ..sign_in(log, 2, 2, 11, "")
    };
    log.refuse_each(
        &valid,
        &[
            |asked| asked.account = "".into(),
            |asked| asked.account = text(256),
            |asked| asked.name = text(201),
            |asked| asked.email = Some("Ann@example.com".into()),
            |asked| asked.email = Some(email(255)),
            |asked| asked.provider = ProviderId::from_bytes(id(99)),
            |asked| asked.provider = ProviderId::from_bytes(id(5)),
            |asked| asked.expires_at = YEAR_10000,
            |asked| asked.expires_at = START,
            |asked| asked.agent = Some(text(201)),
            |asked| asked.address = Some(text(201)),
            |asked| asked.login = LoginId::from_bytes(id(10)),
            |asked| asked.secret = SecretHash::from_bytes(id(10)),
            |asked| asked.email = None,
            |asked| asked.provider = ProviderId::from_bytes(id(1)),
            |asked| asked.newcomer.0 = PersonId::from_bytes(id(10)),
            |asked| asked.newcomer.1 = CustomerId::from_bytes(id(1)),
        ],
        Command::SignInByProvider,
    );
    log.accept(Command::SignInByProvider(valid));
}

fn accounts(log: &mut Recording) {
    let ann = PersonId::from_bytes(id(10));
    // The linked account is recognised with a new address. Then another account of the same provider presents the old
    // address.
    let again = sign_in(log, 2, 1, 20, "ann@new.example");
    log.accept(Command::SignInByProvider(again));
    let another = sign_in(log, 2, 3, 21, "ann@example.com");
    log.refuse(Command::SignInByProvider(another));
    let elsewhere = sign_in(log, 1, 4, 22, "ann@example.com");
    log.accept(Command::SignInByProvider(elsewhere));
    let disable = |disabled| {
        Command::UpdatePerson(UpdatePerson {
            id: ann,
            if_version: None,
            email: None,
            name: None,
            role: None,
            disabled: Some(disabled),
            forget_totp: false,
        })
    };
    log.accept(disable(true));
    for (subject, login) in [(1, 23), (5, 24)] {
        let disabled = sign_in(log, 2, subject, login, "ann@example.com");
        log.refuse(Command::SignInByProvider(disabled));
    }
    log.accept(disable(false));
    let unlink = |(person, if_version): (PersonId, Option<u32>)| Command::UnlinkIdentities { person, if_version };
    log.refuse_each(
        &(ann, Some(3)),
        &[
            |asked| asked.0 = PersonId::from_bytes(id(99)),
            |asked| asked.1 = Some(1),
        ],
        unlink,
    );
    log.accept(unlink((ann, Some(3))));
    let moved = sign_in(log, 2, 3, 25, "ann@example.com");
    log.accept(Command::SignInByProvider(moved));
}

fn removals(log: &mut Recording) {
    let remove = |(id, if_version): (ProviderId, Option<u32>)| Command::RemoveIdentityProvider { id, if_version };
    log.refuse_each(
        &(ProviderId::from_bytes(id(2)), Some(1)),
        &[
            |asked| asked.0 = ProviderId::from_bytes(id(99)),
            |asked| asked.1 = Some(2),
        ],
        remove,
    );
    log.accept(remove((ProviderId::from_bytes(id(2)), Some(1))));
    let removed = sign_in(log, 2, 3, 26, "ann@example.com");
    log.refuse(Command::SignInByProvider(removed));
}

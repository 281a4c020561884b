//! Commands about people, identity providers and API tokens.

use std::sync::Arc;

use ledger::cluster::Scope;
use ledger::command::Command;
use ledger::id::{ApiTokenId, CustomerId, LoginId, PersonId, ProviderId, SecretHash, SubjectHash};
use ledger::people::{
    AcceptInvitation, AllowUserToken, CreateIdentityProvider, CreatePerson, NO_PASSWORD, NewInvitation, ProviderKind,
    ProviderTerms, Role, SetProvider, SignIn, SignInByProvider, UpdateIdentityProvider, UpdatePerson, UserTokenStep,
};
use ledger::write::Write;

use super::dice::{Dice, Maker};

const PASSWORD: &str = "$argon2id$hash";

pub(crate) const PEOPLE: &[Maker] = &[
    Maker(4, |dice| {
        Command::CreatePerson(CreatePerson {
            id: PersonId::from_bytes(dice.id(3)),
            email: email(dice),
            name: "Ann".into(),
            role: role(dice),
            invitation: invitation(dice),
        })
    }),
    Maker(2, |dice| {
        let (id, version) = person(dice);
        Command::UpdatePerson(UpdatePerson {
            id,
            if_version: Some(version),
            email: dice.maybe(email),
            name: None,
            role: dice.maybe(role),
            disabled: dice.maybe(|dice| dice.one_in(3)),
            forget_totp: dice.one_in(3),
        })
    }),
    Maker(1, |dice| Command::RemovePerson {
        id: person(dice).0,
        if_version: None,
    }),
    Maker(2, |dice| Command::CreateInvitation {
        person: dice.maybe(|dice| person(dice).0),
        if_version: None,
        invitation: invitation(dice),
    }),
    Maker(4, |dice| {
        Command::AcceptInvitation(AcceptInvitation {
            secret: SecretHash::from_bytes(dice.id(2)),
            person: PersonId::from_bytes(dice.id(3)),
            email: dice.maybe(email),
            name: Some("Ann".into()),
            password: PASSWORD.into(),
        })
    }),
    Maker(2, |dice| {
        let (person, if_version) = person(dice);
        Command::SetPassword {
            person,
            if_version,
            password: if dice.one_in(3) { NO_PASSWORD } else { PASSWORD }.into(),
            keep: dice.maybe(login),
        }
    }),
    Maker(1, |dice| {
        let (person, if_version) = person(dice);
        Command::SetTotp {
            person,
            if_version,
            totp: dice.maybe(|dice| (Arc::from([7; 48]), dice.below(3).into())),
        }
    }),
    Maker(4, |dice| {
        let (person, version) = person(dice);
        Command::SignIn(SignIn {
            login: login(dice),
            secret: dice.secret(),
            person,
            version,
            totp_step: dice.maybe(|dice| dice.below(6).into()),
            expires_at: dice.within(2_000),
            agent: None,
            address: None,
        })
    }),
    Maker(2, |dice| Command::SignOut { login: login(dice) }),
    Maker(1, |dice| Command::SignOutEverywhere { person: person(dice).0 }),
    Maker(1, |dice| {
        Command::AllowUserToken(AllowUserToken {
            person: person(dice).0,
            step: UserTokenStep::Made,
            expires_at: dice.within(2_000),
            agent: None,
            address: None,
        })
    }),
];

pub(crate) const PROVIDERS: &[Maker] = &[
    Maker(3, |dice| {
        Command::CreateIdentityProvider(CreateIdentityProvider {
            id: provider(dice),
            name: dice.text("Provider ", 3),
            kind: [ProviderKind::Oidc, ProviderKind::OidcWithTrustedEmail][usize::from(dice.byte(2))],
            issuer: "https://id.example".into(),
            terms: provider_terms(dice),
            client_secret: None,
        })
    }),
    Maker(2, |dice| {
        let customer = dice.maybe(|dice| CustomerId::from_bytes(dice.id(2)));
        let terms = ProviderTerms {
            client_id: None,
            self_registration: false,
            accept_on_acquire: true,
            audience: Some("app".into()),
            ..provider_terms(dice)
        };
        let create = CreateIdentityProvider {
            id: provider(dice),
            name: dice.text("Provider ", 3),
            kind: ProviderKind::Oidc,
            issuer: "https://id.example".into(),
            terms,
            client_secret: None,
        };
        let update = dice.maybe(provider_update);
        Command::SetProvider(Box::new(SetProvider {
            provider: update.map_or(Write::Create(create), Write::Update),
            trust_email: dice.maybe(|dice| dice.one_in(2)),
            customer,
            groups_claim: dice.maybe(|_| "groups".into()),
        }))
    }),
    Maker(1, |dice| Command::UpdateIdentityProvider(provider_update(dice))),
    Maker(1, |dice| Command::UpdateProviderTrust {
        update: provider_update(dice),
        trust_email: dice.one_in(2),
    }),
    Maker(1, |dice| Command::RemoveIdentityProvider {
        id: provider(dice),
        if_version: None,
    }),
    Maker(4, |dice| {
        let (provider, account) = (provider(dice), dice.byte(3));
        Command::SignInByProvider(SignInByProvider {
            login: login(dice),
            secret: dice.secret(),
            provider,
            subject: SubjectHash::from_bytes([provider.as_bytes()[0] * 8 + account; SubjectHash::BYTES]),
            account: format!("account {account}").into(),
            email: (!dice.one_in(5)).then(|| email(dice)),
            name: "Ann".into(),
            newcomer: (PersonId::from_bytes(dice.fresh()), CustomerId::from_bytes(dice.fresh())),
            expires_at: dice.within(2_000),
            agent: None,
            address: None,
        })
    }),
    Maker(1, |dice| Command::UnlinkIdentities {
        person: person(dice).0,
        if_version: None,
    }),
];

pub(crate) const TOKENS: &[Maker] = &[
    Maker(1, |dice| Command::CreateApiToken {
        id: token(dice),
        name: "token".into(),
        secret: dice.secret(),
        scope: Scope::Admin,
        expires_at: dice.maybe(|dice| dice.within(100)),
    }),
    Maker(1, |dice| Command::IssueApiToken {
        id: token(dice),
        name: "token".into(),
        secret: dice.secret(),
        scope: Scope::As(role(dice)),
        expires_at: None,
    }),
    Maker(1, |dice| Command::RevokeApiToken { id: token(dice) }),
    Maker(1, |dice| Command::NoteUse {
        logins: vec![login(dice)],
        tokens: vec![token(dice)],
    }),
];

/// Picks an existing person if there is one, and the version that a caller has read.
fn person(dice: &mut Dice<'_>) -> (PersonId, u32) {
    let found = dice.one_of(dice.ledger.people(None));
    let id = found.map_or(PersonId::from_bytes([9; PersonId::BYTES]), |person| person.id);
    (id, dice.seen(found.map(|person| person.version)))
}

fn email(dice: &mut Dice<'_>) -> Arc<str> {
    super::email(dice.byte(4))
}

fn role(dice: &mut Dice<'_>) -> Role {
    let customer = CustomerId::from_bytes(dice.id(3));
    let roles = [
        Role::Owner,
        Role::Operator,
        Role::Member(customer),
        Role::MemberAdmin(customer),
    ];
    roles[usize::from(dice.byte(4))]
}

fn invitation(dice: &mut Dice<'_>) -> NewInvitation {
    NewInvitation {
        secret: SecretHash::from_bytes(dice.id(3)),
        expires_at: dice.within(2_000),
    }
}

fn login(dice: &mut Dice<'_>) -> LoginId {
    LoginId::from_bytes(dice.id(2))
}

fn token(dice: &mut Dice<'_>) -> ApiTokenId {
    ApiTokenId::from_bytes(dice.id(3))
}

fn provider(dice: &mut Dice<'_>) -> ProviderId {
    ProviderId::from_bytes(dice.id(2))
}

fn provider_update(dice: &mut Dice<'_>) -> UpdateIdentityProvider {
    UpdateIdentityProvider {
        id: provider(dice),
        if_version: None,
        name: dice.maybe(|dice| dice.text("Provider ", 3)),
        terms: dice.maybe(provider_terms),
        client_secret: None,
    }
}

fn provider_terms(dice: &mut Dice<'_>) -> ProviderTerms {
    ProviderTerms {
        client_id: Some("usher".into()),
        scopes: vec!["openid".into()],
        self_registration: dice.one_in(2),
        accept_on_acquire: false,
        audience: None,
        keys: None,
    }
}

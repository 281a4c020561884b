//! An identity provider for one customer.

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::id::{CustomerId, ProviderId};
use ledger::invariants::check_ledger;
use ledger::outcome::Outcome;
use ledger::people::{
    CreateIdentityProvider, PROVIDERS_PER_CUSTOMER_MAX, ProviderKind, ProviderTerms, SetProvider,
    UpdateIdentityProvider,
};
use ledger::write::Write;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use crate::random::{START, apply_checked, catalogue, cluster, customer_id, terms};

const PROVIDER: ProviderId = ProviderId::from_bytes([0; 16]);

fn with_customer() -> Ledger {
    let terms = [terms(), terms()].new_tree(&mut TestRunner::deterministic()).unwrap();
    let mut ledger = Ledger::new();
    for command in [cluster::raise(3)].into_iter().chain(catalogue(terms.current())) {
        run(&mut ledger, command).unwrap();
    }
    ledger
}

/// Returns the code of a rejection.
fn run(ledger: &mut Ledger, command: Command) -> Result<(), &'static str> {
    let applied = apply_checked(ledger, START, &Proposal::by_system(command));
    check_ledger(ledger).unwrap();
    match applied.outcome {
        Outcome::Rejected(rejection) => Err(rejection.code()),
        _ => Ok(()),
    }
}

fn provider_terms(signs_in: bool) -> ProviderTerms {
    ProviderTerms {
        client_id: signs_in.then(|| "usher".into()),
        scopes: vec!["openid".into()],
        self_registration: false,
        accept_on_acquire: true,
        audience: Some("app".into()),
        keys: None,
    }
}

fn set(provider: Write<CreateIdentityProvider, UpdateIdentityProvider>, customer: Option<CustomerId>) -> Command {
    Command::SetProvider(Box::new(SetProvider {
        provider,
        trust_email: None,
        customer,
        groups_claim: Some("teams".into()),
    }))
}

fn create(number: u8, customer: CustomerId, signs_in: bool) -> Command {
    let create = CreateIdentityProvider {
        id: ProviderId::from_bytes([number; 16]),
        name: format!("Provider {number}").into(),
        kind: ProviderKind::Oidc,
        issuer: "https://id.example".into(),
        terms: provider_terms(signs_in),
        client_secret: None,
    };
    set(Write::Create(create), Some(customer))
}

fn update(signs_in: bool) -> UpdateIdentityProvider {
    UpdateIdentityProvider {
        id: PROVIDER,
        if_version: None,
        name: None,
        terms: Some(provider_terms(signs_in)),
        client_secret: None,
    }
}

#[test]
fn no_command_lets_a_customers_provider_sign_people_in() {
    let ledger = &mut with_customer();
    assert_eq!(run(ledger, create(0, customer_id(), true)), Err("INVALID_REQUEST"));
    run(ledger, create(0, customer_id(), false)).unwrap();
    for command in [
        set(Write::Update(update(true)), None),
        Command::UpdateIdentityProvider(update(true)),
        Command::UpdateProviderTrust {
            update: update(true),
            trust_email: true,
        },
    ] {
        assert_eq!(run(ledger, command), Err("INVALID_REQUEST"));
    }
}

#[test]
fn a_provider_keeps_its_customer_until_it_is_removed() {
    let ledger = &mut with_customer();
    run(ledger, create(0, customer_id(), false)).unwrap();
    run(ledger, set(Write::Update(update(false)), None)).unwrap();
    assert_eq!(ledger.provider_customer(PROVIDER), Some(customer_id()));
    assert_eq!(ledger.groups_claim(PROVIDER), Some("teams"));
    assert_eq!(ledger.providers_for_everybody().count(), 0);
    run(
        ledger,
        Command::RemoveIdentityProvider {
            id: PROVIDER,
            if_version: None,
        },
    )
    .unwrap();
    assert_eq!(
        (ledger.provider_customer(PROVIDER), ledger.groups_claim(PROVIDER)),
        (None, None)
    );
}

#[test]
fn a_known_customer_has_a_limited_number_of_providers() {
    let (ledger, unknown) = (&mut with_customer(), CustomerId::from_bytes([9; 16]));
    assert_eq!(run(ledger, create(0, unknown, false)), Err("NOT_FOUND"));
    let accepted = (0..20).filter(|number| run(ledger, create(*number, customer_id(), false)).is_ok());
    assert_eq!(accepted.count(), PROVIDERS_PER_CUSTOMER_MAX);
    assert_eq!(ledger.providers_of(customer_id()).count(), PROVIDERS_PER_CUSTOMER_MAX);
}

//! The commands of cluster version 3 for licenses, sites and identity providers.

use ledger::activation::ActivationTerms;
use ledger::catalogue::{CreateLicense, Dates, PlanTerms, SetLicense, Term, UpdateLicense};
use ledger::command::Command;
use ledger::document::{LicenseChange, WriteDocuments};
use ledger::id::{CustomerId, LicenseId};
use ledger::people::{CreateIdentityProvider, ProviderKind, SetProvider, UpdateIdentityProvider};
use ledger::seat::{Acquirer, Detail};
use ledger::sharing::Effect;
use ledger::site::{GrantedExtras, InstallGrantWith};
use ledger::time::{At, Span};
use ledger::write::Write;

use crate::activations::{new_plan, set_plan, trial};
use crate::asking::{LICENSE, acquire, granted, start};
use crate::catalogue::{customer, license, plan};
use crate::cluster::{found, node};
use crate::format::Log;
use crate::log::{Recording, START};
use crate::providers::provider;
use crate::random::cluster::raise;
use crate::second::{UNKNOWN, borrow, grant, lending, loan, resized, revoke, write};
use crate::sharing::{rule, set_rules};
use crate::values::{DAY, YEAR_10000, id, terms, text};

pub(crate) fn record() -> Vec<Log> {
    vec![too_early(), dates(), renewals(), site(), providers()]
}

fn set_license(set: SetLicense) -> Command {
    Command::SetLicense(Box::new(set))
}

fn with_documents(set: SetLicense) -> Command {
    write(WriteDocuments {
        license: Some(LicenseChange::Set(Box::new(set))),
        ..WriteDocuments::default()
    })
}

fn created(license: CreateLicense, dates: Dates) -> SetLicense {
    let license = Write::Create(license);
    SetLicense { license, dates }
}

fn updated(license: UpdateLicense, dates: Dates) -> SetLicense {
    let license = Write::Update(license);
    SetLicense { license, dates }
}

fn term(length: Span) -> Term {
    let started_at = Some(START);
    Term { length, started_at }
}

fn too_early() -> Log {
    let mut log = Recording::at_first_version("before the upgrade to version 3");
    log.run_batch([found(node(1)), raise(2)]);
    for command in [
        Acquirer::Machine(acquire(1, 1)).with(vec![Detail::MayWait]),
        set_plan(new_plan(1, ActivationTerms::default())),
        set_license(created(license(1, 1), Dates::default())),
        with_documents(created(license(1, 1), Dates::default())),
        install(granted_with(1, terms(), None)),
        Command::RestartTurns,
    ] {
        log.refuse(command);
    }
    log.finish()
}

fn dates() -> Log {
    let mut log = start("further dates", terms());
    log.accept(set_plan(new_plan(2, trial())));
    let all = Dates {
        updates_until: Some(START),
        late: Span::from_secs(4),
        term: Some(term(Span::from_secs(6))),
    };
    for command in [set_license, with_documents] {
        log.refuse_each(
            &(license(2, 1), all),
            &[
                |asked| asked.1.updates_until = Some(YEAR_10000),
                |asked| asked.1.late = Span::from_secs(367 * 86_400),
                |asked| asked.1.term = Some(term(Span::from_ms(999))),
                |asked| asked.0.expires_at = Some(START.after(DAY)),
                |asked| asked.0.plan = plan(2, "").id,
                |asked| (asked.0.plan, asked.1.term) = (plan(2, "").id, None),
                |asked| asked.0.key_hint = "".into(),
                |asked| asked.0.plan = plan(9, "").id,
                |asked| asked.0.id = LICENSE,
            ],
            |(license, dates)| command(created(license, dates)),
        );
    }
    log.accept(set_license(created(license(2, 1), all)));
    log.accept(with_documents(created(license(3, 1), all)));
    log.refuse(set_license(updated(resized(UNKNOWN, 1), all)));
    log.accept(set_license(updated(resized(LICENSE, 1), all)));
    log.accept(with_documents(updated(resized(license(3, 1).id, 1), Dates::default())));
    let ask = |number, released: At| {
        let mut ask = acquire(number, 1);
        ask.license = license(2, 1).id;
        Acquirer::Machine(ask).with(vec![Detail::Released(released)])
    };
    log.refuse(ask(1, START.after(DAY)));
    log.accept(ask(2, START));
    log.wait(Span::from_secs(8));
    log.accept(ask(3, START));
    log.wait(Span::from_secs(4));
    log.refuse(ask(4, START));
    log.finish()
}

fn renewals() -> Log {
    let mut log = start("renewals and moves", terms());
    log.run_batch([
        Command::CreateCustomer(customer(2)),
        Command::CreateLicense(license(2, 1)),
        revoke(license(2, 1).id),
    ]);
    let valid = (LICENSE, 1, START.after(DAY));
    log.refuse_each(
        &valid,
        &[
            |asked| asked.0 = UNKNOWN,
            |asked| asked.0 = license(2, 1).id,
            |asked| asked.1 = 9,
            |asked| asked.2 = YEAR_10000,
            |asked| asked.2 = START,
        ],
        renew,
    );
    log.accept(renew(valid));
    let valid = (LICENSE, 2, customer(2).id);
    log.refuse_each(
        &valid,
        &[
            |asked| asked.0 = UNKNOWN,
            |asked| asked.0 = license(2, 1).id,
            |asked| asked.1 = 9,
            |asked| asked.2 = customer(9).id,
            |asked| asked.2 = customer(1).id,
        ],
        move_to,
    );
    log.accept(move_to(valid));
    log.finish()
}

fn renew((license, if_version, expires_at): (LicenseId, u32, At)) -> Command {
    Command::RenewLicense {
        license,
        if_version,
        expires_at,
    }
}

fn move_to((license, if_version, customer): (LicenseId, u32, CustomerId)) -> Command {
    Command::MoveLicense {
        license,
        if_version,
        customer,
    }
}

pub(crate) fn granted_with(serial: u16, terms: PlanTerms, activation: Option<ActivationTerms>) -> InstallGrantWith {
    let extras = GrantedExtras {
        id: UNKNOWN,
        activation,
        updates_until: Some(START),
    };
    InstallGrantWith {
        grant: grant(serial, terms),
        extras: vec![extras],
    }
}

fn install(grant: InstallGrantWith) -> Command {
    Command::InstallGrantWith(Box::new(grant))
}

fn site() -> Log {
    let mut log = start("site with activations", lending(1));
    let mut desks = granted_with(2, lending(1), Some(ActivationTerms::default()));
    desks.grant.licenses[0].plan.code = "desk".into();
    log.refuse_each(
        &desks,
        &[
            |asked| asked.grant.licenses[0].key_prefix = "".into(),
            |asked| asked.extras[0].updates_until = Some(YEAR_10000),
            |asked| asked.extras[0].activation = Some(trial()),
            |asked| {
                asked.extras[0]
                    .activation
                    .iter_mut()
                    .for_each(|it| it.offline_for = None);
            },
            |asked| {
                asked.extras[0]
                    .activation
                    .iter_mut()
                    .for_each(|it| it.moves = Some(u32::MAX));
            },
            |asked| asked.grant.licenses[0].plan.code = "pro".into(),
        ],
        install,
    );
    log.accept(install(granted_with(1, lending(1), None)));
    log.refuse(Acquirer::Machine(acquire(1, 1)).with(vec![Detail::Released(START.after(DAY))]));
    for command in [
        set_plan(new_plan(2, ActivationTerms::default())),
        set_license(updated(resized(LICENSE, 1), Dates::default())),
        with_documents(updated(resized(LICENSE, 1), Dates::default())),
        renew((LICENSE, 2, START.after(DAY).after(DAY))),
        renew((UNKNOWN, 2, START.after(DAY))),
        move_to((LICENSE, 2, customer(1).id)),
    ] {
        log.refuse(command);
    }
    let session = granted(&log.accept(borrow(loan(2, 1))));
    log.accept(set_rules(vec![rule(Effect::Allow, "seats", None)]));
    log.refuse(install(desks.clone()));
    let written_off = None;
    log.accept(Command::EndLoan { session, written_off });
    log.refuse(install(desks.clone()));
    log.accept(set_rules(Vec::new()));
    log.accept(install(desks));
    log.accept(Command::Acquire(acquire(3, 1)));
    log.finish()
}

fn providers() -> Log {
    let mut log = start("providers of one customer", terms());
    let own = |number| {
        let mut create = provider(number);
        (create.terms.client_id, create.client_secret) = (None, None);
        (create.terms.self_registration, create.terms.accept_on_acquire) = (false, true);
        create.terms.audience = Some("usher".into());
        SetProvider {
            provider: Write::Create(create),
            trust_email: None,
            customer: Some(customer(1).id),
            groups_claim: Some("groups".into()),
        }
    };
    let set = |set| Command::SetProvider(Box::new(set));
    log.refuse_each(
        &own(1),
        &[
            |asked| asked.groups_claim = Some(text(201)),
            |asked| asked.customer = Some(CustomerId::from_bytes(id(9))),
            |asked| asked.provider = Write::Create(provider(1)),
        ],
        set,
    );
    log.run_batch((1..=5).map(|number| set(own(number))));
    log.run(Command::CreateIdentityProvider(CreateIdentityProvider {
        kind: ProviderKind::Google,
        issuer: "https://accounts.google.com".into(),
        ..provider(6)
    }));
    for number in [1, 6, 9] {
        let update = UpdateIdentityProvider {
            id: provider(number).id,
            if_version: None,
            name: None,
            terms: None,
            client_secret: None,
        };
        for trust_email in [true, false] {
            let update = update.clone();
            log.run(Command::UpdateProviderTrust { update, trust_email });
        }
        for (trust_email, terms) in [(None, None), (Some(true), None), (None, Some(provider(1).terms))] {
            log.run(set(SetProvider {
                provider: Write::Update(UpdateIdentityProvider {
                    terms,
                    ..update.clone()
                }),
                trust_email,
                customer: None,
                groups_claim: None,
            }));
        }
    }
    log.finish()
}

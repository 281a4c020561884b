//! Helpers that build a license and requests for its seats.

use std::sync::Arc;

use ledger::actor::Actor;
use ledger::catalogue::{CreatePlan, CreateProduct, PlanTerms, UpdatePlan};
use ledger::command::Command;
use ledger::id::{FingerprintHash, HolderKey, LicenseId, PlanId, SessionHash, SessionNo};
use ledger::outcome::Outcome;
use ledger::people::User;
use ledger::seat::{Acquire, AcquireByAddress, AcquireByUser};

use crate::catalogue::{customer, license, plan, product};
use crate::log::Recording;
use crate::values::id;

pub(crate) const LICENSE: LicenseId = LicenseId::from_bytes([0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);

/// A ledger with one license.
pub(crate) fn start(name: &'static str, terms: PlanTerms) -> Recording {
    let mut log = Recording::start(name);
    log.run_batch([
        Command::CreateProduct(CreateProduct {
            renewal_url: Some("https://example.com/renew".into()),
            ..product(1, "usher")
        }),
        Command::CreateCustomer(customer(1)),
        Command::CreatePlan(CreatePlan {
            terms,
            ..plan(1, "pro")
        }),
        Command::CreateLicense(license(1, 1)),
    ]);
    log.actor = Actor::Client;
    log
}

pub(crate) fn set_terms(log: &mut Recording, terms: PlanTerms) {
    log.accept(Command::UpdatePlan(UpdatePlan {
        id: PlanId::from_bytes(id(1)),
        if_version: None,
        name: None,
        terms: Some(terms),
    }));
}

pub(crate) fn acquire(session: u16, holder: u16) -> Acquire {
    Acquire {
        license: LICENSE,
        session: SessionHash::from_bytes(id(session)),
        by_fingerprint: HolderKey::from_bytes(id(holder)),
        by_instance: None,
        fingerprint: FingerprintHash::from_bytes(id(holder)),
        replaces: None,
        client: None,
    }
}

pub(crate) fn by_user(ask: Acquire, user: u16) -> AcquireByUser {
    AcquireByUser {
        ask,
        by_user: HolderKey::from_bytes(id(1_000 + user)),
        by_user_and_fingerprint: HolderKey::from_bytes(id(2_000 + user)),
        user: Arc::new(User {
            issuer: "https://id.example".into(),
            account: format!("{user}").into(),
            email: Some(address(user)),
            person: None,
        }),
    }
}

pub(crate) fn by_address(ask: Acquire, user: u16) -> AcquireByAddress {
    AcquireByAddress {
        by_user: by_user(ask, user),
        by_address: address_key(user),
    }
}

pub(crate) fn address(user: u16) -> Arc<str> {
    format!("user{user}@example.com").into()
}

pub(crate) fn address_key(user: u16) -> HolderKey {
    HolderKey::from_bytes(id(3_000 + user))
}

pub(crate) fn assign(user: u16) -> Command {
    Command::AssignSeat {
        license: LICENSE,
        holder: address_key(user),
        email: address(user),
    }
}

pub(crate) fn unassign(user: u16) -> Command {
    Command::UnassignSeat {
        license: LICENSE,
        holder: address_key(user),
        email: address(user),
    }
}

pub(crate) fn granted(outcome: &Outcome) -> SessionNo {
    let Outcome::Granted(grant) = outcome else {
        panic!("{outcome:?} is no grant")
    };
    grant.session
}

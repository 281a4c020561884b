//! The invariants of people and their sign-ins.

use std::collections::BTreeMap;

use crate::id::PersonId;
use crate::invariants::broken::{Verdict, require};
use crate::invariants::step::Step;
use crate::ledger::Ledger;
use crate::people::{LOGINS_PER_PERSON_MAX, Person};

/// People with logins are enabled and have a password or a linked account, and nobody has more logins than allowed.
pub(crate) fn logins_are_of_enabled_people(ledger: &Ledger) -> Verdict {
    let mut logins: BTreeMap<PersonId, usize> = BTreeMap::new();
    for login in ledger.people.logins.iter() {
        *logins.entry(login.person).or_default() += 1;
    }
    for (person, count) in logins {
        let is_linked = ledger.identities_of(person).next().is_some();
        let may = ledger
            .person(person)
            .is_some_and(|person| person.disabled_at.is_none() && (person.password.is_some() || is_linked));
        require(
            "LoginsAreOfEnabledPeople",
            may && count <= LOGINS_PER_PERSON_MAX,
            || format!("{person} has {count} logins and is {:?}", ledger.person(person)),
        )?;
    }
    Ok(())
}

/// A provider that serves only one customer cannot be used to sign in, and none of its accounts is linked to a person.
pub(crate) fn customer_providers_sign_nobody_in(ledger: &Ledger) -> Verdict {
    let providers = ledger.identities.providers.iter();
    for provider in providers.filter(|provider| ledger.provider_customer(provider.id).is_some()) {
        let is_linked = ledger.identities.links.iter().any(|link| link.provider == provider.id);
        let holds = provider.terms.client_id.is_none() && !is_linked;
        require("CustomerProvidersSignNobodyIn", holds, || {
            format!("{} signs people in", provider.id)
        })?;
    }
    Ok(())
}

/// AnOwnerStays: once there is an owner who can sign in, there always is one.
pub(crate) fn an_owner_stays(step: Step<'_>) -> Verdict {
    let Step {
        before,
        proposal,
        after,
        ..
    } = step;
    let holds = !before.is_owned || after.people(None).any(Person::owns);
    require("AnOwnerStays", holds, || {
        format!("{:?} left nobody who owns", proposal.command)
    })
}

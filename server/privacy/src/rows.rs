//! The rows of the ledger that have the personal data of a customer or a person.

use std::collections::BTreeSet;

use ledger::Ledger;
use ledger::activation::Activation;
use ledger::catalogue::{Customer, License};
use ledger::id::{CustomerId, LicenseId};
use ledger::meter::{Balance, TopUp};
use ledger::people::{Identity, IdentityProvider, Login, Person, User};
use ledger::seat::{Assignment, Session};
use ledger::sharing::{Holding, LicenseRules, REMOVED_USERS, Requester, Rules, Subject, Ticket};
use usher_api::Api;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::text::accent_forms;
use usher_node::personal::Whose;

use crate::records::Records;

/// Copies of the subject's rows.
#[derive(Default)]
pub(crate) struct Rows {
    pub(crate) customers: Vec<Customer>,
    pub(crate) people: Vec<(Person, Vec<Login>, Vec<Identity>)>,
    pub(crate) providers: Vec<IdentityProvider>,
    pub(crate) licenses: Vec<License>,
    pub(crate) balances: Vec<(LicenseId, Balance)>,
    pub(crate) top_ups: Vec<TopUp>,
    pub(crate) activations: Vec<Activation>,
    pub(crate) sessions: Vec<(Session, Option<User>)>,
    pub(crate) holdings: Vec<Holding>,
    /// The tickets, each with its client's instance.
    pub(crate) tickets: Vec<(Ticket, Option<String>)>,
    pub(crate) assignments: Vec<Assignment>,
    /// The rules of a customer's licenses, or the rules that name a person.
    pub(crate) rules: Vec<LicenseRules>,
}

/// Reads a long list in parts, so that the ledger is locked only briefly. `after` gets the last item so far, and
/// returns the next part.
pub(crate) async fn all<T>(api: &Api, after: impl Fn(&Ledger, Option<&T>) -> Vec<T>) -> Vec<T> {
    let mut found = Vec::new();
    loop {
        let more = api.cluster().ledger(|ledger| after(ledger, found.last()));
        let is_last = more.len() < ROWS_PER_LOCK;
        found.extend(more);
        if is_last {
            return found;
        }
        tokio::task::yield_now().await;
    }
}

pub(crate) fn part<'a, T: Clone + 'a>(rows: impl Iterator<Item = &'a T>) -> Vec<T> {
    rows.take(ROWS_PER_LOCK).cloned().collect()
}

pub(crate) async fn activations(api: &Api, license: LicenseId) -> Vec<Activation> {
    all(api, |ledger, last: Option<&Activation>| {
        part(ledger.activations_of(license, last.map(|row| row.no)))
    })
    .await
}

impl Rows {
    pub(crate) async fn of(api: &Api, whose: &Whose, records: &Records<'_>) -> Self {
        let mut rows = Self::default();
        for id in &whose.customers {
            api.cluster().ledger(|ledger| {
                rows.customers.extend(ledger.customer(*id).cloned());
                rows.providers.extend(ledger.providers_of(*id).cloned());
            });
        }
        for id in &whose.people {
            rows.people.extend(api.cluster().ledger(|ledger| {
                let (logins, accounts) = (ledger.logins_of(*id).cloned(), ledger.identities_of(*id).cloned());
                Some((ledger.person(*id)?.clone(), logins.collect(), accounts.collect()))
            }));
        }
        let mut sessions = records.sessions.clone();
        for id in &whose.licenses {
            rows.add_license(api, *id).await;
            let numbers = all(api, |ledger, last| {
                ledger
                    .session_numbers_of(*id, last.copied())
                    .take(ROWS_PER_LOCK)
                    .collect()
            });
            sessions.extend(numbers.await.into_iter().map(|(_, no)| no));
            sessions.extend(
                api.cluster()
                    .ledger(|ledger| ledger.holdings_of(*id).map(|row| row.session).collect::<Vec<_>>()),
            );
        }
        for no in sessions {
            api.cluster().ledger(|ledger| {
                let session = ledger.session(no).cloned();
                rows.sessions
                    .extend(session.map(|session| (session, ledger.user_of(no).cloned())));
                rows.holdings.extend(ledger.holding(no).cloned());
            });
            tokio::task::coop::consume_budget().await;
        }
        let is_moved = |license: &LicenseId| !whose.licenses.contains(license);
        for (license, no) in records.activations.iter().filter(|(license, _)| is_moved(license)) {
            rows.activations
                .extend(api.cluster().ledger(|ledger| ledger.activation(*license, *no).cloned()));
        }
        for (license, holder) in records.seats.iter().filter(|(license, _)| is_moved(license)) {
            rows.assignments.extend(
                api.cluster()
                    .ledger(|ledger| ledger.assignment(*license, *holder).cloned()),
            );
        }
        if whose.customers.is_empty() {
            rows.add_mentions(api, whose).await;
        }
        rows
    }

    async fn add_license(&mut self, api: &Api, id: LicenseId) {
        api.cluster().ledger(|ledger| {
            self.licenses.extend(ledger.license(id).cloned());
            self.tickets
                .extend(ledger.tickets_of(id).map(|it| with_instance(ledger, it)));
            let rules = ledger.rules(id).filter(|row| *row.rules != Rules::default());
            self.rules.extend(rules.cloned());
            let balances = ledger.meters_of(id).filter_map(|(name, _)| ledger.balance(id, name));
            self.balances.extend(balances.map(|balance| (id, balance)));
        });
        self.activations.extend(activations(api, id).await);
        let assignments = all(api, |ledger, last: Option<&Assignment>| {
            part(ledger.assignments_of(id, last.map(|row| row.holder)))
        });
        self.assignments.extend(assignments.await);
        let top_ups = all(api, |ledger, last: Option<&TopUp>| {
            part(ledger.top_ups_of(id, last.map(|row| row.id)))
        });
        self.top_ups.extend(top_ups.await);
    }

    /// Searches all licenses for the person, who can have a seat, a ticket or a rule on any of them.
    async fn add_mentions(&mut self, api: &Api, whose: &Whose) {
        let licenses = all(api, |ledger, last: Option<&LicenseId>| {
            let ids = ledger.licenses(last.copied()).map(|license| license.id);
            ids.take(ROWS_PER_LOCK).collect()
        });
        for id in licenses.await {
            api.cluster().ledger(|ledger| {
                let team = team_of(ledger, id);
                let addresses = whose
                    .addresses
                    .iter()
                    .filter(|it| ledger.assigned(id) > 0 && whose.is_person(it, team));
                let holders: BTreeSet<_> = addresses.map(|it| api.lookup().address_holder(id, it)).collect();
                self.assignments.extend(
                    holders
                        .into_iter()
                        .filter_map(|holder| ledger.assignment(id, holder).cloned()),
                );
                let tickets = ledger
                    .tickets_of(id)
                    .filter(|it| names_of(&it.demand.requester).any(|name| whose.is_person(name, team)));
                self.tickets.extend(tickets.map(|it| with_instance(ledger, it)));
                let names_them =
                    |row: &&LicenseRules| row.rules.subjects().any(|subject| is_named(whose, subject, team));
                self.rules.extend(ledger.rules(id).filter(names_them).cloned());
            });
            tokio::task::coop::consume_budget().await;
        }
    }
}

pub(crate) fn team_of(ledger: &Ledger, license: LicenseId) -> Option<CustomerId> {
    Some(ledger.license(license)?.customer)
}

pub(crate) fn is_named(whose: &Whose, subject: &Subject, team: Option<CustomerId>) -> bool {
    let (Subject::User(name) | Subject::SystemUser(name)) = subject else {
        return false;
    };
    accent_forms(name).iter().any(|form| whose.is_person(form, team))
}

/// Whether a license's rules list the person as a removed user.
pub(crate) fn is_removed_by(api: &Api, whose: &Whose, row: &LicenseRules) -> bool {
    let team = api.cluster().ledger(|ledger| team_of(ledger, row.license));
    let groups = row.rules.groups.iter().filter(|group| &*group.name == REMOVED_USERS);
    let mut members = groups.flat_map(|group| &group.members).flatten();
    members.any(|member| is_named(whose, member, team))
}

/// The names by which a request identifies its user.
pub(crate) fn names_of(requester: &Requester) -> impl Iterator<Item = &str> {
    [&requester.user, &requester.system_user]
        .into_iter()
        .filter_map(Option::as_deref)
}

fn with_instance(ledger: &Ledger, ticket: &Ticket) -> (Ticket, Option<String>) {
    (ticket.clone(), ledger.instance_of_ticket(ticket.no).map(str::to_owned))
}

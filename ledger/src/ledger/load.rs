//! Builds a ledger from its rows, for restarts and snapshots.

use std::iter::repeat_with;
use std::sync::Arc;

use crate::digest::Sum;
use crate::id::LicenseId;
use crate::join::{InTurn, Join};
use crate::ledger::{Ledger, RecentChanges, records};
use crate::meta::Meta;
use crate::row::{LoadError, Row, RowKey};
use crate::sharing::Tenure;
use crate::time::Hour;

/// Rows with their parts of the digest. Hashing is the largest step of a load and needs no ledger, so another thread can
/// do it.
#[derive(Debug)]
pub struct HashedRows {
    rows: Vec<Row>,
    sums: Vec<Sum>,
}

impl HashedRows {
    /// Hashes the rows.
    pub fn new(rows: Vec<Row>) -> Self {
        let sums = rows.iter().map(records::sum).collect();
        Self { rows, sums }
    }
}

impl Ledger {
    /// Builds a ledger from all its rows, in any order, and checks that they are consistent. Without rows it creates a
    /// new ledger.
    pub fn from_rows(rows: impl IntoIterator<Item = Row>) -> Result<Self, LoadError> {
        Self::from_rows_in_turn(&mut rows.into_iter().fuse())
    }

    /// The body of [`Self::from_rows`]. It is not generic, so that it is compiled only once.
    fn from_rows_in_turn(rows: &mut dyn Iterator<Item = Row>) -> Result<Self, LoadError> {
        const CHUNK_ROWS: usize = 64;
        let chunks = repeat_with(|| HashedRows::new(rows.take(CHUNK_ROWS).collect()));
        Self::from_hashed(chunks.take_while(|chunk| !chunk.rows.is_empty()), InTurn)
    }

    /// Like [`Self::from_rows`], but can use several threads. The result is the same with any number of threads.
    pub fn from_hashed(chunks: impl IntoIterator<Item = HashedRows>, threads: impl Join) -> Result<Self, LoadError> {
        let mut ledger = Self::new();
        let (mut meta, mut count) = (None, 0);
        for chunk in chunks {
            count += chunk.rows.len();
            ledger.load_chunk(chunk, &mut meta)?;
        }
        if count > 0 {
            ledger.meta = meta.ok_or(LoadError::NoMeta)?;
        }
        ledger.recent = RecentChanges::loaded_at(ledger.meta.seq);
        ledger.build_other_indexes()?;
        let is_live = |no| ledger.sessions.live.contains(no);
        let ends_at = |license| ledger.catalogue.license_end(license);
        let ((checked, machines), sessions) = threads.join(
            || (ledger.check_rows(), ledger.machines.index_of_rows(is_live)),
            || ledger.sessions.index_of_rows(ends_at, threads),
        );
        ledger.sessions.set_index(sessions)?;
        ledger.machines.set_index(machines);
        checked.map(|()| ledger)
    }

    fn load_chunk(&mut self, chunk: HashedRows, meta: &mut Option<Meta>) -> Result<(), LoadError> {
        for (mut row, sum) in chunk.rows.into_iter().zip(chunk.sums) {
            self.share_texts(&mut row);
            let key = row.key();
            let is_first = match row {
                Row::Meta(row) => meta.replace(row).is_none(),
                row => self.load(row, sum),
            };
            if !is_first {
                return Err(LoadError::Twice { row: key });
            }
        }
        Ok(())
    }

    fn share_texts(&mut self, row: &mut Row) {
        if let Row::Session(row) = row
            && let Some(client) = row.client.as_mut().map(Arc::make_mut)
        {
            client.program = self.texts.share_program(&client.program);
        }
        if let Row::Activation(row) = row
            && let Some(client) = &mut row.client
        {
            *client = self.texts.share_client(client);
        }
    }

    /// Removes and returns all rows except those about the cluster itself, to free memory for a snapshot that will
    /// replace the ledger. No entry may be applied afterwards.
    /// Until the snapshot is installed, readers find no licenses, as on a node that has not caught up yet.
    #[must_use]
    pub fn take_all_but_the_cluster(&mut self) -> Self {
        let mut rest = std::mem::take(self);
        self.meta = rest.meta.clone();
        self.members = std::mem::take(&mut rest.members);
        self.epochs = std::mem::take(&mut rest.epochs);
        self.site = std::mem::take(&mut rest.site);
        self.retention = std::mem::take(&mut rest.retention);
        rest
    }

    /// Builds all indexes except those of sessions and their computers.
    fn build_other_indexes(&mut self) -> Result<(), LoadError> {
        self.catalogue.build_index()?;
        self.sales.build_index();
        self.sessions.loans.build_index();
        self.offline_apps.build_index();
        self.activations.build_index();
        self.sharing.build_index();
        self.meters.build_index();
        self.answers.build_index();
        self.hours.build_index()?;
        self.members.build_index()?;
        self.identities
            .build_index(|no| Some(self.sessions.live.get(no)?.license));
        self.assignments.build_index();
        self.people.build_index()
    }

    /// Whether every index matches its rows.
    pub(crate) fn indexes_follow_rows(&self) -> bool {
        self.catalogue.index_follows_rows()
            && self
                .sessions
                .index_follows_rows(|license| self.catalogue.license_end(license))
            && self.sales.index_follows_rows()
            && self.offline_apps.index_follows_rows()
            && self.machines.index_follows_rows(|no| self.sessions.live.contains(no))
            && self.activations.index_follows_rows()
            && self.sharing.index_follows_rows()
            && self.meters.index_follows_rows()
            && self.answers.index_follows_rows()
            && self.hours.index_follows_rows()
            && self.members.index_follows_rows()
            && self.people.index_follows_rows()
            && self.identities.index_follows_rows(|no| Some(self.session(no)?.license))
            && self.assignments.index_follows_rows()
    }

    /// Checks the references between rows. The catalogue's references were checked when its index was built. The
    /// indexes of sessions and their computers are not built yet, and must not be used here.
    fn check_rows(&self) -> Result<(), LoadError> {
        let impossible = |row, problem| Err(LoadError::Impossible { row, problem });
        if !self.meta.audit.is_sound() {
            return impossible(RowKey::Meta, "its audit frontier has not the subtrees of its size");
        }
        for session in self.sessions.live.iter() {
            let row = RowKey::Session(session.no);
            self.check_license(row, session.license)?;
            if session.no.get() > self.meta.seq.get() {
                return impossible(row, "its number is yet to be given out");
            }
            if self.sessions.ended.contains(session.no) {
                return impossible(row, "it is live and has ended");
            }
            if self.offline_apps.rows.contains((session.license, session.holder)) {
                return impossible(row, "its holder is also a ghost");
            }
            if self.hours.open_of(session.license).is_none() {
                return impossible(row, "its license has no open usage hour");
            }
        }
        for loan in self.sessions.loans.rows.iter() {
            if self.session(loan.session).map(|session| session.license) != Some(loan.license) {
                return impossible(RowKey::Loan(loan.session), "its license has no such session");
            }
        }
        if let Some(it) = self
            .machines
            .computers
            .iter()
            .find(|it| self.session(it.session).is_none())
        {
            return impossible(RowKey::SessionComputer(it.session), "there is no such session");
        }
        for machine in self.machines.rows.iter() {
            let (no, license, holder) = (machine.session, machine.license, machine.holder);
            let is_offline_app = self
                .offline_apps
                .get(license, holder)
                .is_some_and(|offline_app| offline_app.session == no);
            if !is_offline_app
                && self.session(no).map(|session| (session.license, session.holder)) != Some((license, holder))
            {
                return impossible(RowKey::SessionMachine(no), "its holder has no such session or ghost");
            }
        }
        for ended in self.sessions.ended.iter() {
            self.check_license(RowKey::EndedSession(ended.no), ended.license)?;
        }
        for offline_app in self.offline_apps.rows.iter() {
            self.check_license(
                RowKey::OfflineApp(offline_app.license, offline_app.holder),
                offline_app.license,
            )?;
        }
        for closing in self.sessions.closings.iter() {
            self.check_license(RowKey::Closing(closing.license, closing.by), closing.license)?;
        }
        for row in self.activations.returned.iter() {
            self.check_license(RowKey::ReturnedPermits(row.license), row.license)?;
        }
        for assignment in self.assignments.rows.iter() {
            let row = RowKey::Assignment(assignment.license, assignment.holder);
            self.check_license(row, assignment.license)?;
        }
        for row in self.sales.statements.iter() {
            self.check_license(RowKey::StatementsOfLicense(row.license), row.license)?;
        }
        for row in self.sales.last_changes.iter() {
            self.check_license(RowKey::LastChange(row.license), row.license)?;
        }
        for row in self.catalogue.moves.iter() {
            self.check_license(RowKey::Move(row.license), row.license)?;
        }
        for row in self.catalogue.temporary.seats.iter() {
            self.check_license(RowKey::ExtraSeats(row.license), row.license)?;
        }
        for row in self.catalogue.temporary.keys.iter() {
            self.check_license(RowKey::PreviousKey(row.license), row.license)?;
        }
        for hour in self.hours.rows.iter() {
            let row = RowKey::UsageHour(hour.license, hour.hour);
            self.check_license(row, hour.license)?;
            if hour.hour > Hour::of(self.meta.at) {
                return impossible(row, "its hour is yet to come");
            }
            if hour.refusals.values().any(|count| *count == 0) {
                return impossible(row, "it names a refusal that it did not count");
            }
        }
        for node in self.members.nodes.iter() {
            if node.id.get() > self.meta.seq.get() {
                return impossible(RowKey::Node(node.id), "its number is yet to be given out");
            }
        }
        self.check_settings()?;
        self.check_activations()?;
        self.check_sharing()?;
        self.check_meters()?;
        self.check_people()
    }

    /// Checks the references of activations.
    fn check_activations(&self) -> Result<(), LoadError> {
        for activation in self.activations.rows.iter() {
            if self.activation_terms_of(activation.license).is_none() {
                return Err(LoadError::Impossible {
                    row: RowKey::Activation(activation.license, activation.no),
                    problem: "it has no license whose seats are activations",
                });
            }
        }
        for row in self.activations.turnover.iter() {
            self.check_license(RowKey::Turnover(row.license), row.license)?;
        }
        for row in self.activations.recreated.iter() {
            self.check_license(RowKey::Recreated(row.license, row.no), row.license)?;
        }
        Ok(())
    }

    /// Checks that settings belong to a plan or a license.
    fn check_settings(&self) -> Result<(), LoadError> {
        let settings = &self.catalogue.settings;
        if let Some(plan) = settings.plan_ids().find(|plan| self.plan(*plan).is_none()) {
            let (row, missing) = (RowKey::SettingsOfPlan(plan), RowKey::Plan(plan));
            return Err(LoadError::Dangling { row, missing });
        }
        let mut licenses = settings.license_ids();
        licenses.try_for_each(|license| self.check_license(RowKey::SettingsOfLicense(license), license))
    }

    /// Checks the references of units, rules, holdings and tickets.
    fn check_sharing(&self) -> Result<(), LoadError> {
        let sharing = &self.sharing;
        for row in sharing.licenses.iter() {
            self.check_license(RowKey::LicenseUnits(row.license), row.license)?;
        }
        for row in sharing.rulebooks.rows.iter() {
            self.check_license(RowKey::LicenseRules(row.license), row.license)?;
        }
        for ticket in sharing.queues.rows.iter() {
            self.check_license(RowKey::Ticket(ticket.no), ticket.license)?;
        }
        let mut named = sharing.queues.instances.iter().map(|row| row.ticket);
        if let Some(no) = named.find(|no| self.ticket(*no).is_none()) {
            let (row, missing) = (RowKey::TicketInstance(no), RowKey::Ticket(no));
            return Err(LoadError::Dangling { row, missing });
        }
        for holding in sharing.holdings.rows.iter() {
            let (row, own) = (RowKey::Holding(holding.session), (holding.license, holding.holder));
            self.check_license(row, holding.license)?;
            let session = self
                .session(holding.session)
                .map(|session| (session.license, session.holder));
            if session != (!matches!(holding.tenure, Tenure::OfflineApp { .. })).then_some(own) {
                let problem = "it is a ghost with a live session, or its holder has no such session";
                return Err(LoadError::Impossible { row, problem });
            }
        }
        Ok(())
    }

    /// Checks the references of meter accounts, top-ups and holds.
    fn check_meters(&self) -> Result<(), LoadError> {
        let check_owner = |row, license| match self.granted.meters.get(license) {
            Some(_) => Ok(()),
            None => self.check_license(row, license),
        };
        for row in self.meters.accounts.iter() {
            check_owner(RowKey::MeterAccount(row.license, row.id), row.license)?;
        }
        for row in self.meters.top_ups.iter() {
            check_owner(RowKey::TopUp(row.license, row.id), row.license)?;
        }
        let mut holds = self.meters.holds.iter();
        holds.try_for_each(|row| self.check_license(RowKey::Hold(row.id), row.license))
    }

    /// Checks the references of people, logins, links, accounts, and the additional data of tokens and sessions.
    fn check_people(&self) -> Result<(), LoadError> {
        let require = |holds: bool, row, missing| {
            if holds {
                Ok(())
            } else {
                Err(LoadError::Dangling { row, missing })
            }
        };
        let knows = |person| self.people.rows.contains(person);
        for person in self.people.rows.iter() {
            if let Some(customer) = person.role.customer() {
                let (row, missing) = (RowKey::Person(person.id), RowKey::Customer(customer));
                require(self.catalogue.customers.contains(customer), row, missing)?;
            }
        }
        for login in self.people.logins.iter() {
            let (row, missing) = (RowKey::Login(login.id), RowKey::Person(login.person));
            require(knows(login.person), row, missing)?;
        }
        for invitation in self.people.invitations.iter() {
            if let Some(person) = invitation.person {
                let (row, missing) = (RowKey::Invitation(invitation.secret), RowKey::Person(person));
                require(knows(person), row, missing)?;
            }
        }
        for used in self.members.token_uses.iter() {
            let (row, missing) = (RowKey::TokenUse(used.token), RowKey::ApiToken(used.token));
            require(self.members.api_tokens.contains(used.token), row, missing)?;
        }
        for link in self.identities.links.iter() {
            let row = RowKey::Identity(link.subject);
            require(knows(link.person), row, RowKey::Person(link.person))?;
            let is_there = self.identities.providers.contains(link.provider);
            require(is_there, row, RowKey::IdentityProvider(link.provider))?;
        }
        for scope in self.identities.scopes.iter() {
            let (row, missing) = (
                RowKey::ProviderScope(scope.provider),
                RowKey::IdentityProvider(scope.provider),
            );
            require(self.identities.providers.contains(scope.provider), row, missing)?;
        }
        for held in self.identities.users.iter() {
            let (row, missing) = (RowKey::SessionUser(held.session), RowKey::Session(held.session));
            require(self.sessions.live.contains(held.session), row, missing)?;
        }
        Ok(())
    }

    fn check_license(&self, row: RowKey, license: LicenseId) -> Result<(), LoadError> {
        if self.catalogue.licenses.contains(license) {
            Ok(())
        } else {
            Err(LoadError::Dangling {
                row,
                missing: RowKey::License(license),
            })
        }
    }
}

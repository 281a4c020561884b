//! Random commands on a real ledger, and the data that must be on disk afterwards.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::activation::{ActivationTerms, CheckPermit, EndActivation, Hardware, Mover, Part, Presented};
use ledger::actor::Actor;
use ledger::audit::AuditRecord;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Dates, Entitlement, HolderPolicy, OfflineMode, PlanTerms,
    SetBranding, SetLicense, SetPlan, SetPlanUnits,
};
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode, NewNode, Scope};
use ledger::command::{Command, Entry, Proposal, Request};
use ledger::digest::Digest;
use ledger::history::{SetRetention, UsageHour};
use ledger::id::{
    ActivationNo, ApiTokenId, ClusterId, CustomerId, EpochId, FingerprintHash, HolderKey, JoinTokenId, LicenseId,
    LoginId, PersonId, PlanId, ProductId, ProviderId, RequestId, SecretHash, SessionHash, SessionNo, SubjectHash,
};
use ledger::loan::{Borrow, DAYS_ENTITLEMENT};
use ledger::people::{
    AcceptInvitation, CreateIdentityProvider, CreatePerson, NewInvitation, ProviderKind, ProviderTerms, Role,
    SetProvider, SignIn, SignInByProvider, User,
};
use ledger::row::Row;
use ledger::seat::{Acquire, AcquireByAddress, AcquireByUser, Acquirer, ClientInfo, Detail, HardwareHash, SystemUser};
use ledger::sharing::{ChangeUnits, Counting, Unit, UnitChange, UnitTerms};
use ledger::time::{At, Hour, Span};
use ledger::version::ClusterVersion;
use ledger::write::Write;
use storage::checkpoint::{Checkpoint, Loaded, StateFile};

use crate::chance::Chance;

const LICENSES: u8 = 4;

/// The ledger, its history, and the number of the last entry.
pub(crate) struct Business {
    pub(crate) ledger: Ledger,
    pub(crate) applied_index: u64,
    pub(crate) history: History,
    /// Every entry applied here, in order, with the digest that the ledger had afterwards.
    pub(crate) journal: Vec<(Entry, Digest)>,
    chance: Chance,
    at: At,
}

/// The history that the ledger does not keep in memory.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct History {
    pub(crate) audit: Vec<AuditRecord>,
    pub(crate) usage: BTreeMap<(LicenseId, Hour), UsageHour>,
}

impl Business {
    /// A new cluster with a few licenses.
    pub(crate) fn found(chance: &Chance) -> Self {
        Self::found_as(ClusterId::from_bytes([7; 16]), chance)
    }

    pub(crate) fn found_as(cluster: ClusterId, chance: &Chance) -> Self {
        let at = At::from_ms(1_800_000_000_000);
        let mut business = Self {
            ledger: Ledger::new(),
            applied_index: 0,
            history: History::default(),
            journal: Vec::new(),
            chance: chance.clone(),
            at,
        };
        let (product, plan, customer) = (
            ProductId::from_bytes([1; 16]),
            PlanId::from_bytes([2; 16]),
            CustomerId::from_bytes([3; 16]),
        );
        let mut commands = vec![
            Command::FoundCluster { cluster, node: node(1) },
            Command::CreateProduct(CreateProduct {
                id: product,
                code: "coditect".into(),
                name: "Coditect".into(),
                key_prefix: "CODITECT".into(),
                renewal_url: Some("https://vendor.example/renew".into()),
            }),
            Command::CreatePlan(CreatePlan {
                id: plan,
                product,
                code: "pro".into(),
                name: "Pro".into(),
                terms: terms(),
            }),
            Command::CreateCustomer(CreateCustomer {
                id: customer,
                name: "Acme".into(),
                email: Some("it@acme.example".into()),
                reference: Some("crm-1".into()),
            }),
        ];
        commands.extend((0..LICENSES).map(|nth| {
            Command::CreateLicense(CreateLicense {
                id: license(nth),
                plan,
                customer,
                key: SecretHash::from_bytes([nth; 32]),
                key_hint: "AB12".into(),
                seats: None,
                starts_at: None,
                expires_at: None,
                entitlements: BTreeMap::new(),
            })
        }));
        business.apply(commands.into_iter().map(|command| (None, command)).collect());
        business
    }

    /// A node that continues from data loaded from a disk.
    pub(crate) fn restarted(loaded: Loaded, history: History, chance: &Chance) -> Self {
        Self {
            at: loaded.ledger.at(),
            ledger: loaded.ledger,
            applied_index: loaded.applied_index,
            history,
            journal: Vec::new(),
            chance: chance.clone(),
        }
    }

    /// Applies one entry with random commands. Time passes, sometimes more than an hour.
    pub(crate) fn work(&mut self) {
        let chance = self.chance.clone();
        let pause = if chance.one_in(15) {
            chance.in_range(0..5_000_000)
        } else {
            chance.in_range(0..3_000)
        };
        self.at = self.at.after(Span::from_ms(pause));
        let commands = (0..chance.in_range(1..12)).map(|_| self.random_command()).collect();
        self.apply(commands);
    }

    /// Raises the cluster's version to the newest.
    pub(crate) fn raise_cluster_version(&mut self) {
        self.raise_cluster_version_to(ClusterVersion::NEWEST);
    }

    pub(crate) fn raise_cluster_version_to(&mut self, version: ClusterVersion) {
        self.apply(vec![(None, Command::RaiseClusterVersion { version })]);
    }

    /// Lets the ledger continue from here with a new node. Needs the newest cluster version.
    pub(crate) fn begin_epoch(&mut self) {
        let begin = BeginEpoch {
            number: self.ledger.seq().epoch() + 1,
            id: EpochId::from_bytes(self.id()),
            cause: EpochCause::Restored,
            continues_from: self.ledger.at(),
            node: FirstNode::New(node(7)),
            cluster: None,
        };
        self.apply(vec![(None, Command::BeginEpochFrom(begin))]);
    }

    /// Creates many customers in one entry.
    pub(crate) fn enrol(&mut self, customers: u64) {
        self.apply((0..customers).map(|_| (None, self.customer())).collect());
    }

    pub(crate) fn apply(&mut self, commands: Vec<(Option<Request>, Command)>) {
        let proposals = commands
            .into_iter()
            .map(|(request, command)| Proposal {
                actor: Actor::Client,
                request,
                not_after: None,
                command,
            })
            .collect();
        let entry = Entry::at(self.at, proposals);
        self.ledger.apply(&entry);
        self.applied_index += 1;
        self.journal.push((entry, self.ledger.digest()));
    }

    /// Takes a seat of the license of [`Self::borrow_seat`] with a hardware hash, for the machine that has borrowed it.
    pub(crate) fn acquire_with_hardware_hash(&mut self) {
        let loan = self.ledger.sessions_of(license(200), None).next().unwrap();
        let ask = Acquire {
            license: loan.license,
            by_fingerprint: loan.holder,
            ..self.ask()
        };
        let hardware_hash = Detail::HardwareHash(HardwareHash {
            by_machine: HolderKey::from_bytes(self.id()),
            by_instance: None,
            by_user_and_machine: None,
        });
        self.apply(vec![(None, Acquirer::Machine(ask).with(vec![hardware_hash]))]);
    }

    /// Takes a seat of a new license that counts system users, on a computer with a hardware hash.
    pub(crate) fn acquire_as_system_user(&mut self) {
        let (like, key) = (
            self.ledger.license(license(0)).unwrap(),
            HolderKey::from_bytes(self.id()),
        );
        let plan = CreatePlan {
            id: PlanId::from_bytes([210; 16]),
            product: self.ledger.plan(like.plan).unwrap().product,
            code: "accounts".into(),
            name: "Accounts".into(),
            terms: PlanTerms {
                holder: HolderPolicy::SystemUser,
                ..terms()
            },
        };
        let new = CreateLicense {
            id: license(210),
            plan: plan.id,
            customer: like.customer,
            key: SecretHash::from_bytes([210; 32]),
            key_hint: "HINT".into(),
            seats: None,
            starts_at: None,
            expires_at: None,
            entitlements: BTreeMap::new(),
        };
        let ask = Acquire {
            license: new.id,
            ..self.ask()
        };
        let user = SystemUser {
            by_name: key,
            by_name_and_fingerprint: key,
            by_name_and_machine: Some(key),
        };
        let acquire = Acquirer::Machine(ask).with(vec![Detail::SystemUser(user)]);
        self.apply(
            [Command::CreatePlan(plan), Command::CreateLicense(new), acquire]
                .map(|it| (None, it))
                .into(),
        );
    }

    /// Returns a permit of the license `activated`, and ends more sessions of another license than one command can
    /// remove.
    pub(crate) fn end_much(&mut self, activated: u8) {
        let row = self.ledger.activations_of(license(activated), None).next().unwrap();
        let end = EndActivation {
            license: row.license,
            activation: row.no,
            by: Mover::Portal,
            is_returned: true,
        };
        let more_seats = ledger::catalogue::UpdateLicense {
            id: license(200),
            if_version: None,
            plan: None,
            seats: Some(Some(1_000)),
            entitlements: None,
            key: None,
        };
        let acquire = |_| {
            Command::Acquire(Acquire {
                license: license(200),
                by_fingerprint: HolderKey::from_bytes(self.id()),
                ..self.ask()
            })
        };
        let commands = [Command::EndActivation(end), Command::UpdateLicense(more_seats)]
            .into_iter()
            .chain((0..=ledger::seat::ENDED_AT_ONCE_MAX).map(acquire))
            .chain([Command::EndSessions { license: license(200) }]);
        self.apply(commands.map(|command| (None, command)).collect());
    }

    /// Creates a license with three activations: one that has ended, one with a session, and one that was recreated
    /// from its permit.
    pub(crate) fn activate(&mut self, nth: u8) {
        let (like, plan) = (self.ledger.license(license(0)).unwrap(), PlanId::from_bytes([nth; 16]));
        let set_plan = SetPlan {
            plan: Write::Create(CreatePlan {
                id: plan,
                product: self.ledger.plan(like.plan).unwrap().product,
                code: format!("plan{nth}").into(),
                name: "Once".into(),
                terms: PlanTerms {
                    holder: HolderPolicy::Fingerprint,
                    ..terms()
                },
            }),
            activation: Some(ActivationTerms::default()),
        };
        let set_license = SetLicense {
            license: Write::Create(CreateLicense {
                id: license(nth),
                plan,
                customer: like.customer,
                key: SecretHash::from_bytes([nth; 32]),
                key_hint: "ONCE1".into(),
                seats: Some(2),
                starts_at: None,
                expires_at: None,
                entitlements: BTreeMap::new(),
            }),
            dates: Dates {
                late: Span::from_secs(60),
                ..Dates::default()
            },
        };
        let acquire = |business: &Self| {
            Command::Acquire(Acquire {
                license: license(nth),
                ..business.ask()
            })
        };
        let commands = [
            Command::SetPlan(set_plan.into()),
            Command::SetLicense(set_license.into()),
            acquire(self),
        ];
        self.apply(commands.map(|command| (None, command)).into());
        let end = EndActivation {
            license: license(nth),
            activation: ActivationNo::new(self.ledger.seq().get()),
            by: Mover::Portal,
            is_returned: false,
        };
        self.apply(vec![(None, Command::EndActivation(end)), (None, acquire(self))]);
        // The ledger has not reached the number in this permit, so a restore has lost its activation.
        let part = Part::of(HolderKey::from_bytes([nth; 16]));
        let check = CheckPermit {
            license: license(nth),
            presented: Presented {
                activation: ActivationNo::new(u64::MAX),
                seq: self.ledger.seq(),
                activated_at: self.at,
                until: None,
                ends_at: None,
            },
            hardware: Hardware([Some(part), None, None]),
            fingerprint: part,
            client: None,
        };
        self.apply(vec![(None, Command::CheckPermit(check.into()))]);
    }

    /// Makes a license with units, rules, a job and a ticket, and a provider for its customer.
    pub(crate) fn share(&mut self, nth: u8) {
        let (like, plan) = (self.ledger.license(license(0)).unwrap(), PlanId::from_bytes([nth; 16]));
        let cores = Unit {
            amount: 2,
            counting: Counting::Sum,
        };
        let set_plan = SetPlanUnits {
            plan: Write::Create(CreatePlan {
                id: plan,
                product: self.ledger.plan(like.plan).unwrap().product,
                code: format!("plan{nth}").into(),
                name: "Pool".into(),
                terms: terms(),
            }),
            units: UnitTerms {
                units: [("cores".into(), cores)].into(),
                features: BTreeMap::new(),
                default_use: Some([("cores".into(), 2)].into()),
            },
        };
        let create = CreateLicense {
            id: license(nth),
            plan,
            customer: like.customer,
            key: SecretHash::from_bytes([nth; 32]),
            key_hint: "POOL1".into(),
            seats: None,
            starts_at: None,
            expires_at: None,
            entitlements: BTreeMap::new(),
        };
        let own = ChangeUnits {
            license: license(nth),
            if_version: None,
            change: UnitChange::Own([("cores".into(), Some(3))].into()),
        };
        let provider = SetProvider {
            provider: Write::Create(CreateIdentityProvider {
                id: ProviderId::from_bytes(self.id()),
                name: "Works".into(),
                kind: ProviderKind::Oidc,
                issuer: "https://id.works.example".into(),
                terms: ProviderTerms {
                    client_id: None,
                    scopes: Vec::new(),
                    self_registration: false,
                    accept_on_acquire: true,
                    audience: Some("coditect".into()),
                    keys: None,
                },
                client_secret: None,
            }),
            trust_email: None,
            customer: Some(like.customer),
            groups_claim: Some("groups".into()),
        };
        let job = || {
            let ask = Acquire {
                license: license(nth),
                client: Some(Arc::new(ClientInfo {
                    instance: Some("slurm-4711".into()),
                    ..ClientInfo::default()
                })),
                ..self.ask()
            };
            Acquirer::Machine(ask).with(vec![Detail::MayWait])
        };
        let commands = [
            Command::SetPlanUnits(set_plan.into()),
            Command::CreateLicense(create),
            Command::ChangeUnits(own.into()),
            Command::SetRules {
                license: license(nth),
                if_version: None,
                rules: Arc::default(),
            },
            Command::SetProvider(provider.into()),
            job(),
            job(),
        ];
        self.apply(commands.map(|command| (None, command)).into());
    }

    /// Borrows a seat of a new license.
    pub(crate) fn borrow_seat(&mut self) {
        let (like, ask) = (self.ledger.license(license(0)).unwrap(), self.ask());
        let create = CreateLicense {
            id: license(200),
            plan: like.plan,
            customer: like.customer,
            key: SecretHash::from_bytes(self.id()),
            key_hint: "LOAN1".into(),
            seats: Some(1),
            starts_at: None,
            expires_at: None,
            entitlements: [(DAYS_ENTITLEMENT.into(), Entitlement::Number(30))].into(),
        };
        let borrow = Borrow {
            license: create.id,
            session: ask.session,
            by_fingerprint: ask.by_fingerprint,
            by_address: None,
            fingerprint: ask.fingerprint,
            client: ask.client,
            until: self.ledger.at().after(Span::from_secs(20 * 86_400)),
        };
        self.apply(vec![
            (None, Command::CreateLicense(create)),
            (None, Command::Borrow(Box::new(borrow))),
        ]);
    }

    fn random_command(&self) -> (Option<Request>, Command) {
        let chance = &self.chance;
        let request = Some(Request {
            id: RequestId::from_bytes(self.id()),
            content: [0; 8],
        });
        match chance.in_range(0..12) {
            0 => (None, Command::Tick),
            1 | 2 => (
                None,
                Command::Heartbeat {
                    sessions: (0..4).map(|_| self.some_session()).collect(),
                },
            ),
            3 => (
                None,
                Command::Release {
                    session: self.some_session(),
                },
            ),
            4 => (
                None,
                Command::RevokeSession {
                    session: self.some_session(),
                    reason: "it was shared".into(),
                },
            ),
            5 if chance.one_in(3) => (request, self.seat_by_name()),
            5 if chance.one_in(2) => (request, self.person()),
            5 => (request, self.token()),
            6 if chance.one_in(2) => (request, self.provider()),
            6 => (request, self.customer()),
            _ => (request, self.acquire()),
        }
    }

    fn customer(&self) -> Command {
        let id = CustomerId::from_bytes(self.id());
        Command::CreateCustomer(CreateCustomer {
            id,
            name: "Bolt".into(),
            email: None,
            reference: None,
        })
    }

    fn acquire(&self) -> Command {
        Command::Acquire(self.ask())
    }

    fn ask(&self) -> Acquire {
        let holder = u8::try_from(self.chance.in_range(0..40)).unwrap();
        Acquire {
            license: license(u8::try_from(self.chance.in_range(0..u64::from(LICENSES))).unwrap()),
            session: SessionHash::from_bytes(self.id()),
            by_fingerprint: HolderKey::from_bytes([holder; 16]),
            by_instance: None,
            fingerprint: FingerprintHash::from_bytes([holder; 32]),
            replaces: None,
            client: None,
        }
    }

    /// Assigns a seat, removes an assignment, or acquires an assigned seat, each for one of a few addresses.
    fn seat_by_name(&self) -> Command {
        let ask = self.ask();
        let (license, address) = (ask.license, u8::try_from(self.chance.in_range(0..6)).unwrap());
        let (holder, email) = (
            HolderKey::from_bytes([0x80 + address; 16]),
            format!("p{address}@example.com"),
        );
        let email: Arc<str> = email.into();
        match self.chance.in_range(0..4) {
            0 => Command::UnassignSeat { license, holder, email },
            1 => Command::AcquireByAddress(AcquireByAddress {
                by_user: AcquireByUser {
                    ask,
                    by_user: HolderKey::from_bytes([1; 16]),
                    by_user_and_fingerprint: HolderKey::from_bytes([2; 16]),
                    user: Arc::new(User {
                        issuer: "https://id.example".into(),
                        account: "00u1".into(),
                        email: Some(email),
                        person: None,
                    }),
                },
                by_address: holder,
            }),
            _ => Command::AssignSeat { license, holder, email },
        }
    }

    fn token(&self) -> Command {
        let expires_at = self.at.after(Span::from_secs(1_000));
        if self.chance.one_in(2) {
            let (id, secret) = (JoinTokenId::from_bytes(self.id()), SecretHash::from_bytes(self.id()));
            return Command::CreateJoinToken { id, secret, expires_at };
        }
        Command::CreateApiToken {
            id: ApiTokenId::from_bytes(self.id()),
            name: "ci".into(),
            secret: SecretHash::from_bytes(self.id()),
            scope: Scope::Heartbeats,
            expires_at: Some(expires_at),
        }
    }

    /// Invites a person, accepts an invitation, signs a person in, or creates an API token for a role.
    fn person(&self) -> Command {
        let expires_at = self.at.after(Span::from_secs(1_000));
        let secret = SecretHash::from_bytes(self.id());
        let invited = |row| {
            if let Row::Invitation(row) = row {
                Some(row)
            } else {
                None
            }
        };
        match self.chance.in_range(0..4) {
            0 => {
                if let Some(link) = self.ledger.rows().find_map(invited) {
                    return Command::AcceptInvitation(AcceptInvitation {
                        secret: link.secret,
                        person: PersonId::from_bytes(self.id()),
                        email: None,
                        name: None,
                        password: "$argon2id$v=19$m=8,t=1,p=1$c2FsdA$aGFzaA".into(),
                    });
                }
            }
            1 => {
                if let Some(person) = self.ledger.people(None).find(|person| person.password.is_some()) {
                    return Command::SignIn(SignIn {
                        login: LoginId::from_bytes(self.id()),
                        secret,
                        person: person.id,
                        version: person.version,
                        totp_step: None,
                        expires_at,
                        agent: Some("Firefox on Linux".into()),
                        address: None,
                    });
                }
            }
            2 => {
                return Command::IssueApiToken {
                    id: ApiTokenId::from_bytes(self.id()),
                    name: "portal".into(),
                    secret,
                    scope: Scope::As(Role::Auditor),
                    expires_at: None,
                };
            }
            _ => {}
        }
        Command::CreatePerson(CreatePerson {
            id: PersonId::from_bytes(self.id()),
            email: format!("p{}@example.com", self.ledger.seq().get()).into(),
            name: "Ann".into(),
            role: Role::Support,
            invitation: NewInvitation { secret, expires_at },
        })
    }

    /// Adds an identity provider, signs a person in through one, acquires a seat for its user, or sets the branding or
    /// how long history is kept.
    fn provider(&self) -> Command {
        let provider = self.ledger.identity_providers(None).next();
        match (self.chance.in_range(0..5), provider) {
            (3, _) => Command::SetRetention(SetRetention {
                if_version: None,
                session_days: Some(90),
                usage_days: None,
            }),
            (0, _) => Command::SetBranding(SetBranding {
                if_version: None,
                name: Some("Example Ltd".into()),
                colour: None,
                support: None,
            }),
            (1, Some(provider)) => Command::SignInByProvider(SignInByProvider {
                login: LoginId::from_bytes(self.id()),
                secret: SecretHash::from_bytes(self.id()),
                provider: provider.id,
                subject: SubjectHash::from_bytes(self.id()),
                account: "00u1".into(),
                email: Some(format!("u{}@example.com", self.ledger.seq().get()).into()),
                name: "Ann".into(),
                newcomer: (PersonId::from_bytes(self.id()), CustomerId::from_bytes(self.id())),
                expires_at: self.at.after(Span::from_secs(1_000)),
                agent: None,
                address: None,
            }),
            (2, Some(provider)) => Command::AcquireByUser(AcquireByUser {
                ask: self.ask(),
                by_user: HolderKey::from_bytes([1; 16]),
                by_user_and_fingerprint: HolderKey::from_bytes([2; 16]),
                user: Arc::new(User {
                    issuer: Arc::clone(&provider.issuer),
                    account: "00u1".into(),
                    email: None,
                    person: None,
                }),
            }),
            _ => Command::CreateIdentityProvider(CreateIdentityProvider {
                id: ProviderId::from_bytes(self.id()),
                name: format!("Acme {}", self.ledger.seq().get()).into(),
                kind: ProviderKind::Oidc,
                issuer: format!("https://id{}.example", self.ledger.seq().get()).into(),
                terms: ProviderTerms {
                    client_id: Some("usher".into()),
                    scopes: vec!["openid".into(), "email".into()],
                    self_registration: true,
                    accept_on_acquire: true,
                    audience: Some("coditect".into()),
                    keys: None,
                },
                client_secret: None,
            }),
        }
    }

    fn some_session(&self) -> SessionNo {
        let after = SessionNo::new(self.chance.in_range(0..self.ledger.seq().get() + 1));
        self.ledger
            .sessions(Some(after))
            .next()
            .map_or(after, |session| session.no)
    }

    fn id<const N: usize>(&self) -> [u8; N] {
        std::array::from_fn(|_| self.chance.draw().to_le_bytes()[0])
    }

    /// Takes the ledger's changes as a checkpoint, and adds them to the expected history.
    pub(crate) fn checkpoint(&mut self) -> Checkpoint {
        let changes = self.ledger.take_changes();
        self.history.audit.extend(changes.audit.iter().cloned());
        self.history.usage.extend(
            changes
                .usage
                .iter()
                .map(|hour| ((hour.license, hour.hour), hour.clone())),
        );
        Checkpoint {
            changes,
            applied_index: self.applied_index,
            applied: log_id(self.applied_index),
            membership: members(self.applied_index),
            digest: self.ledger.digest(),
        }
    }

    /// Applies some entries and writes a checkpoint.
    pub(crate) async fn work_and_save(&mut self, entries: u64, state: &StateFile) {
        (0..entries).for_each(|_| self.work());
        state.write(self.checkpoint()).await.unwrap();
    }
}

/// The log id of a checkpoint at this index.
pub(crate) fn log_id(applied_index: u64) -> Vec<u8> {
    format!("log id {applied_index}").into_bytes()
}

/// The membership at this index.
pub(crate) fn members(applied_index: u64) -> Vec<u8> {
    format!("members at {applied_index}").into_bytes()
}

/// Reads the history of a disk.
pub(crate) async fn history_of(state: &StateFile) -> History {
    let mut usage = BTreeMap::new();
    for nth in 0..LICENSES {
        let all = Hour::new(0)..Hour::new(u32::MAX);
        for hour in state.usage(license(nth), all, usize::MAX).await.unwrap() {
            usage.insert((hour.license, hour.hour), hour);
        }
    }
    History {
        audit: state.audit(0..u64::MAX, usize::MAX).await.unwrap(),
        usage,
    }
}

pub(crate) fn license(nth: u8) -> LicenseId {
    LicenseId::from_bytes([nth; 16])
}

fn node(nth: u8) -> NewNode {
    NewNode {
        name: format!("node-{nth}").into(),
        peer_address: format!("10.0.0.{nth}:7443").into(),
        api_url: format!("https://10.0.0.{nth}:8443").into(),
        spki: SecretHash::from_bytes([nth; 32]),
    }
}

fn terms() -> PlanTerms {
    PlanTerms {
        seats: 8,
        overage_max: 1,
        ttl: Span::from_secs(20),
        heartbeat: Span::from_secs(2),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(600),
        ghosts_max: None,
        sessions_per_holder_max: 3,
        holder: HolderPolicy::Fingerprint,
        entitlements: BTreeMap::new(),
    }
}

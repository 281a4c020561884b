//! Runs the commands of scripts on a ledger, and maps the scripts' names to ids.

mod activations;
mod sharing;

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::audit::AuditLeaf;
use ledger::catalogue::{
    CreateCustomer, CreateLicense, CreatePlan, CreateProduct, Entitlement, Entitlements, ExtraSeats, HolderPolicy,
    OfflineMode, OldKey, PlanTerms, ReplaceKey, UpdateCustomer, UpdateLicense, UpdatePlan, UpdateProduct,
};
use ledger::cluster::{BeginEpoch, EpochCause, FirstNode, NewNode, Scope};
use ledger::command::{Command, Entry, Proposal, Request};
use ledger::history::UsageHour;
use ledger::id::{
    ApiTokenId, ClusterId, CustomerId, EpochId, FingerprintHash, HolderKey, JoinTokenId, LicenseId, NodeId, PlanId,
    ProductId, RequestId, SecretHash, SessionHash, SessionNo,
};
use ledger::invariants::{Before, Step, check_ledger, check_step};
use ledger::loan::Borrow;
use ledger::outcome::{Allowance, Applied, Outcome, Rejection};
use ledger::people::User;
use ledger::seat::{
    Acquire, AcquireByAddress, AcquireByUser, Acquirer, ClientInfo, Detail, EndCause, HardwareHash, SessionState,
    SystemUser,
};
use ledger::time::{At, Span};
use sha2::{Digest as _, Sha256};

use super::print;
use super::words::{Words, date, span};

/// Scripts begin on a full hour.
const START: At = At::from_ms(1_795_341_600_000);

/// How far one tick moves time. It is the most that session time can advance in one entry.
const TICK: Span = Span::from_secs(2);

pub(crate) struct World {
    ledger: Ledger,
    /// The entries that were applied and checked. Of a very long series of ticks, only the last is included.
    pub(super) log: Vec<Entry>,
    now: At,
    /// Sessions by the name a script gave them.
    sessions: BTreeMap<String, SessionNo>,
    nodes: BTreeMap<String, NodeId>,
    /// The most recently created license. Commands use it if they name none.
    license: String,
    last: Option<Proposal>,
    requests: u32,
    leaves: Vec<AuditLeaf>,
    hours: Vec<UsageHour>,
    kept: activations::Kept,
    waiting: sharing::Waiting,
}

impl World {
    /// Creates a world with an empty ledger.
    pub(crate) fn new() -> Self {
        let mut world = Self {
            ledger: Ledger::new(),
            log: vec![Entry::at(START, Vec::new())],
            now: START,
            sessions: BTreeMap::new(),
            nodes: BTreeMap::new(),
            license: String::new(),
            last: None,
            requests: 0,
            leaves: Vec::new(),
            hours: Vec::new(),
            kept: activations::Kept::default(),
            waiting: sharing::Waiting::new(),
        };
        // Apply only an empty entry here, because a script that creates a cluster must do so with the first command.
        world.ledger.apply(&world.log[0]);
        world
    }

    /// Runs a command and returns its output.
    pub(crate) fn run(&mut self, words: &Words) -> String {
        let before: Vec<_> = self.live();
        let mut printed = match words.command() {
            "acquire" => self.acquire(words),
            "activate" => self.activate(words),
            "check" => self.check(words),
            "deactivate" => self.deactivate(words),
            "extend-trial" => self.extend_trial(words),
            "grant" => self.grant(words),
            "back-up" | "restore" => self.copy(words),
            "take" => self.take(words),
            "keep" | "leave" | "disconnect" | "restart-turns" => self.about_ticket(words),
            "queue" => self.queue(),
            "level" => self.level(words),
            "heartbeat" => self.heartbeat(words),
            "tick" => self.tick(span(words.plain(1))),
            "jump" => self.jump(words.plain(1)),
            "show" => self.show(words.plain(1)),
            "seats" => self.seats(words),
            "usage" => self.usage(words),
            "try-key" => {
                let found = self
                    .ledger
                    .license_by_key(&SecretHash::from_bytes(hash(words.plain(1))));
                vec![found.map_or("unknown", |_| "works").into()]
            }
            "audit" => self.audit(),
            "nodes" => self.list_nodes(),
            "ledger" => self.describe(),
            "again" => self.again(words),
            _ => self.change(words),
        };
        words.check_all_used();
        printed.extend(self.ended_since(&before));
        printed.join("\n")
    }

    fn live(&self) -> Vec<(String, SessionNo)> {
        let live = |no: &SessionNo| self.ledger.session(*no).is_some();
        self.sessions
            .iter()
            .filter(|(_, no)| live(no))
            .map(|(name, no)| (name.clone(), *no))
            .collect()
    }

    /// Describes the sessions that ended as a side effect of a command.
    fn ended_since(&self, before: &[(String, SessionNo)]) -> Vec<String> {
        let ended = before
            .iter()
            .filter_map(|(name, no)| Some((name, self.ledger.ended_session(*no)?)));
        let aside = ended.filter(|(_, ended)| !matches!(ended.cause, EndCause::Released | EndCause::Revoked { .. }));
        aside
            .map(|(name, ended)| {
                let offline_app = self
                    .ledger
                    .offline_apps_of(ended.license)
                    .find(|offline_app| offline_app.session == ended.no);
                let offline_app = offline_app.map_or(String::new(), |offline_app| {
                    format!(", a ghost until {}", print::distance(offline_app.grace_until, self.now))
                });
                format!("{name} {}{offline_app}", print::cause(&ended.cause))
            })
            .collect()
    }

    fn propose(&mut self, actor: Actor, words: &Words, command: Command) -> Outcome {
        let request = words
            .value("request")
            .map(|name| request(name, words.value("content").unwrap_or("same")));
        let not_after = words.value("before").and_then(|text| date(text, self.now));
        let proposal = Proposal {
            actor,
            request,
            not_after,
            command,
        };
        self.last = Some(proposal.clone());
        self.apply(proposal).outcome
    }

    /// Applies a proposal and checks every invariant.
    fn apply(&mut self, proposal: Proposal) -> Applied {
        let before = Before::of(&self.ledger);
        let entry = Entry::at(self.now, vec![proposal]);
        let applied = self.ledger.apply(&entry).pop().unwrap();
        let proposal = &entry.proposals[0];
        let step = Step {
            before: &before,
            at: entry.at,
            session_time: entry.session_time,
            proposal,
            applied: &applied,
            after: &self.ledger,
        };
        check_step(step).unwrap();
        check_ledger(&self.ledger).unwrap();
        self.log.push(entry);
        self.now = self.now.min(self.ledger.at());
        self.collect();
        applied
    }

    fn collect(&mut self) {
        let changes = self.ledger.take_changes();
        self.leaves.extend(
            changes
                .audit
                .iter()
                .map(|record| AuditLeaf::decode(&record.leaf).unwrap()),
        );
        self.hours.extend(changes.usage);
    }

    fn again(&mut self, words: &Words) -> Vec<String> {
        let mut proposal = self.last.clone().unwrap();
        if let Some(content) = words.value("content") {
            proposal.request = proposal.request.map(|request| Request {
                content: bytes(content),
                ..request
            });
        }
        let outcome = self.apply(proposal).outcome;
        self.outcome(&outcome)
    }

    fn outcome(&self, outcome: &Outcome) -> Vec<String> {
        vec![match outcome {
            Outcome::Done => "done".into(),
            Outcome::Granted(allowance) => self.granted(allowance),
            Outcome::Beats(beats) => return beats.iter().map(|beat| self.beat(beat)).collect(),
            Outcome::Released { by_this: true } => "released".into(),
            Outcome::Released { by_this: false } => "had ended before".into(),
            Outcome::Changed { version } => format!("version {version}"),
            Outcome::Admitted { node } => format!("node {node}"),
            Outcome::Rejected(rejection) => print::rejection(rejection),
            Outcome::Permitted(permit) => print::permit(permit, self.now),
            Outcome::Queued(place) if place.is_ready => format!("position {}, ready", place.position),
            Outcome::Queued(place) => format!("position {}", place.position),
            Outcome::Metered(receipt) => format!("{receipt:?}"),
        }]
    }

    fn beat(&self, beat: &Result<Box<Allowance>, Rejection>) -> String {
        match beat {
            Ok(allowance) => self.granted(allowance),
            Err(rejection) => print::rejection(rejection),
        }
    }

    fn granted(&self, allowance: &Allowance) -> String {
        let name = self.sessions.iter().find(|(_, no)| **no == allowance.session);
        let name = name.map_or_else(|| allowance.session.to_string(), |(name, _)| name.clone());
        let verb = if allowance.session.get() == self.ledger.seq().get() {
            "granted"
        } else {
            "renewed"
        };
        format!("{verb} {name} {}/{}", allowance.in_use, allowance.seats)
    }

    fn acquire(&mut self, words: &Words) -> Vec<String> {
        let holder = words.plain(1).to_owned();
        let license = words.after("of").map_or_else(|| self.license.clone(), str::to_owned);
        self.requests += 1;
        let request_name = words
            .value("request")
            .map_or_else(|| format!("call {}", self.requests), str::to_owned);
        let instance = words.value("instance");
        let place = format!("{license} {holder} {} {request_name}", instance.unwrap_or(""));
        let client = words.value("host").map(|host| {
            Arc::new(ClientInfo {
                hostname: Some(host.into()),
                app: Some("coditect".into()),
                ..ClientInfo::default()
            })
        });
        let ask = Acquire {
            license: LicenseId::from_bytes(bytes(&license)),
            session: SessionHash::from_bytes(hash(words.value("session").unwrap_or(&place))),
            by_fingerprint: HolderKey::from_bytes(bytes(&holder)),
            by_instance: instance.map(|instance| HolderKey::from_bytes(bytes(&format!("{holder}/{instance}")))),
            fingerprint: FingerprintHash::from_bytes(hash(&holder)),
            replaces: words.value("replaces").map(|name| self.sessions[name]),
            client,
        };
        let command = match words.value("borrow") {
            Some(until) => sharing::with_use(borrow(ask, date(until, self.now).unwrap(), words), words),
            None => by(ask, words).with(
                hardware_hash(words)
                    .into_iter()
                    .chain(account(words))
                    .chain(sharing::details(words))
                    .chain(
                        words
                            .value("own-loan")
                            .map(|until| Detail::Loan(date(until, self.now).unwrap())),
                    )
                    .collect(),
            ),
        };
        let outcome = self.propose(Actor::Client, words, command);
        if let (Some(name), Outcome::Granted(allowance)) = (words.after("as"), &outcome) {
            self.sessions.insert(name.to_owned(), allowance.session);
        }
        if let (Some(name), Outcome::Queued(place)) = (words.after("as"), &outcome) {
            self.waiting
                .insert(name.to_owned(), (place.ticket, self.last.clone().unwrap()));
        }
        let mut printed = self.outcome(&outcome);
        if let (true, Outcome::Granted(allowance)) = (words.has("details"), &outcome) {
            printed.push(print::allowance_details(allowance, self.now));
        }
        printed
    }

    fn heartbeat(&mut self, words: &Words) -> Vec<String> {
        let details = words.has("details");
        let names = words.rest(1).into_iter().filter(|name| *name != "details");
        let sessions = names.map(|name| self.session(name)).collect();
        let outcome = self.propose(Actor::Client, words, Command::Heartbeat { sessions });
        let mut printed = self.outcome(&outcome);
        if let (true, Outcome::Beats(beats)) = (details, &outcome) {
            printed.extend(
                beats
                    .iter()
                    .flatten()
                    .map(|allowance| print::allowance_details(allowance, self.now)),
            );
        }
        printed
    }

    fn session(&self, name: &str) -> SessionNo {
        if name == "unknown" {
            SessionNo::new(999_999)
        } else {
            self.sessions[name]
        }
    }

    /// Ticks until `length` has passed. If there are very many ticks, only the last is checked against the invariants.
    fn tick(&mut self, length: Span) -> Vec<String> {
        let end = self.now.after(length);
        let is_long = length.ms() > 1_000 * TICK.ms();
        loop {
            self.now = self.now.after(TICK).min(end);
            let proposal = Proposal::by_system(Command::Tick);
            if is_long && self.now < end {
                self.ledger.apply(&Entry::at(self.now, vec![proposal]));
            } else {
                self.apply(proposal);
            }
            if self.now == end {
                return Vec::new();
            }
        }
    }

    /// Moves the clock without ticks. A jump forward simulates time without a leader, and a jump back a new leader
    /// whose clock is behind.
    fn jump(&mut self, text: &str) -> Vec<String> {
        self.now = date(text, self.now).unwrap();
        Vec::new()
    }

    fn show(&self, name: &str) -> Vec<String> {
        let no = self.session(name);
        let session = self.ledger.session(no).map(SessionState::Live);
        vec![
            match session.or_else(|| self.ledger.ended_session(no).map(SessionState::Ended)) {
                Some(SessionState::Live(session)) => format!(
                    "live, ends in {}, grace {}",
                    print::length(session.deadline.since(self.ledger.session_time())),
                    print::distance(session.grace_until, self.now)
                ),
                Some(SessionState::Ended(ended)) => {
                    let forgotten = print::length(ended.forget_at.since(self.ledger.session_time()));
                    format!("{}, forgotten in {forgotten}", print::cause(&ended.cause))
                }
                None => "unknown".into(),
            },
        ]
    }

    fn seats(&self, words: &Words) -> Vec<String> {
        let license = words.maybe_plain(1).unwrap_or(&self.license);
        let seats = self.ledger.seats(LicenseId::from_bytes(bytes(license))).unwrap();
        let ledger::seat::Seats {
            limit,
            overage,
            in_use,
            sessions,
            offline_apps,
        } = seats;
        vec![format!(
            "{in_use} of {limit} held ({overage} overage), {sessions} sessions, {offline_apps} ghosts"
        )]
    }

    fn usage(&mut self, words: &Words) -> Vec<String> {
        let license = LicenseId::from_bytes(bytes(words.maybe_plain(1).unwrap_or(&self.license)));
        self.collect();
        let first = u32::try_from(START.ms() / 3_600_000).unwrap();
        let closed = self.hours.iter().filter(|hour| hour.license == license);
        let open = self
            .ledger
            .usage_open(license)
            .map(|hour| format!("open {}", print::usage(hour, first)));
        closed.map(|hour| print::usage(hour, first)).chain(open).collect()
    }

    fn audit(&mut self) -> Vec<String> {
        self.collect();
        self.leaves.drain(..).map(|leaf| print::leaf(&leaf, START)).collect()
    }

    fn list_nodes(&self) -> Vec<String> {
        let nodes = self.ledger.nodes().map(|node| {
            let removed = if node.removed_at.is_some() { ", removed" } else { "" };
            let replaces = node.replaces.map_or(String::new(), |id| format!(", replaces {id}"));
            format!(
                "{} {} at {} and {}{replaces}{removed}",
                node.id, node.name, node.peer_address, node.api_url
            )
        });
        nodes.collect()
    }

    fn describe(&self) -> Vec<String> {
        let seq = self.ledger.seq();
        let count = seq.in_epoch(0);
        vec![format!(
            "command {count} of epoch {}, cluster version {}, session time {} behind the clock's",
            seq.epoch(),
            self.ledger.cluster_version(),
            print::length(Span::from_ms(
                self.now.since(START).ms() - self.ledger.session_time().ms().saturating_sub(2_000)
            )),
        )]
    }

    fn change(&mut self, words: &Words) -> Vec<String> {
        self.ensure_catalogue(words.command());
        let actor = Actor::Token(ApiTokenId::from_bytes([7; 10]));
        let (actor, command) = match words.command() {
            "release" => (
                Actor::Client,
                Command::Release {
                    session: self.session(words.plain(1)),
                },
            ),
            "end-loan" => (
                actor,
                Command::EndLoan {
                    session: self.session(words.plain(1)),
                    written_off: words.maybe_plain(2).map(Arc::from),
                },
            ),
            "admit" => (Actor::System, self.admit(words)),
            "found" => (Actor::System, found(words)),
            "step-clock" => {
                let from = self.ledger.at();
                self.now = self.now.after(words.maybe_plain(1).map_or_default(span));
                (Actor::System, Command::StepClock { from, to: self.now })
            }
            "clock-lags" => (
                Actor::System,
                Command::NoteClockLag {
                    since: (words.plain(1) == "yes").then_some(self.now),
                },
            ),
            "extra-seats" | "end-extra-seats" | "replace-key" | "end-previous-key" => {
                (actor, temporary(words, self.now))
            }
            _ => (actor, self.admin_command(words)),
        };
        let is_creation = matches!(
            command,
            Command::SetPlan(_)
                | Command::SetPlanUnits(_)
                | Command::SetLicense(_)
                | Command::CreatePlan(_)
                | Command::CreateLicense(_)
                | Command::CreateCustomer(_)
                | Command::CreateProduct(_)
        );
        let outcome = self.propose(actor, words, command);
        let name = words.after("with").or(words.maybe_plain(1));
        if let (Some(name), Outcome::Admitted { node }) = (name, &outcome) {
            self.nodes.insert(name.to_owned(), *node);
        }
        // The set-up commands at the start of every script print nothing if they succeed.
        if is_creation && outcome == (Outcome::Changed { version: 1 }) {
            Vec::new()
        } else {
            self.outcome(&outcome)
        }
    }

    /// Creates the product `coditect` and the customer `acme` before a script's first plan or license.
    fn ensure_catalogue(&mut self, command: &str) {
        if matches!(command, "plan" | "license") && self.ledger.products(None).next().is_none() {
            self.run(&Words::of(
                "product coditect name=Coditect prefix=CODITECT url=https://coditect.example/renew",
            ));
            self.run(&Words::of("customer acme name=ACME"));
            self.leaves.clear();
        }
    }

    fn admin_command(&mut self, words: &Words) -> Command {
        match words.command() {
            "product" => Command::CreateProduct(CreateProduct {
                id: ProductId::from_bytes(bytes(words.plain(1))),
                code: words.value("code").unwrap_or(words.plain(1)).into(),
                name: words.value("name").unwrap_or(words.plain(1)).into(),
                key_prefix: words.value("prefix").unwrap_or("KEY").into(),
                renewal_url: optional(words.value("url")).flatten(),
            }),
            "update-product" => Command::UpdateProduct(UpdateProduct {
                id: ProductId::from_bytes(bytes(words.plain(1))),
                if_version: words.number("if"),
                name: words.value("name").map(Arc::from),
                renewal_url: optional(words.value("url")),
            }),
            "customer" => Command::CreateCustomer(CreateCustomer {
                id: CustomerId::from_bytes(bytes(words.plain(1))),
                name: words.value("name").unwrap_or(words.plain(1)).into(),
                email: words.value("email").map(Arc::from),
                reference: words.value("reference").map(Arc::from),
            }),
            "update-customer" => Command::UpdateCustomer(UpdateCustomer {
                id: CustomerId::from_bytes(bytes(words.plain(1))),
                if_version: words.number("if"),
                name: words.value("name").map(Arc::from),
                email: optional(words.value("email")),
                reference: optional(words.value("reference")),
            }),
            "plan" => sharing::with_units(activations::with_kind(self.plan(words), words), words),
            "own-unit" => self.own_unit(words),
            "add-units" => self.add_units(words),
            "idle" => sharing::idle(words),
            "seat-rules" => self.set_seat_rules(words),
            "rule" | "patience" => self.set_rules(words),
            "license" => activations::with_dates(self.create_license(words), words),
            "update-license" => update_license(words),
            "suspend" => Command::SuspendLicense {
                license: license(words),
                reason: words.plain(2).into(),
            },
            "reinstate" => Command::ReinstateLicense {
                license: license(words),
            },
            "revoke-license" => Command::RevokeLicense {
                license: license(words),
                reason: words.plain(2).into(),
            },
            "extend" => Command::ExtendLicense {
                license: license(words),
                expires_at: date(words.plain(2), self.now),
            },
            "assign" => Command::AssignSeat {
                license: license(words),
                holder: words.value("holder").map_or_else(|| named(words.plain(2)), named),
                email: words.plain(2).into(),
            },
            "unassign" => Command::UnassignSeat {
                license: license(words),
                holder: named(words.plain(2)),
                email: words.plain(2).into(),
            },
            "revoke" => Command::RevokeSession {
                session: self.session(words.plain(1)),
                reason: words.plain(2).into(),
            },
            _ => self.cluster_command(words),
        }
    }

    fn cluster_command(&self, words: &Words) -> Command {
        let node = || self.nodes.get(words.plain(1)).copied().unwrap_or(NodeId::new(999));
        match words.command() {
            "join-token" => Command::CreateJoinToken {
                id: JoinTokenId::from_bytes(bytes(words.plain(1))),
                secret: SecretHash::from_bytes(hash(words.plain(1))),
                expires_at: date(words.value("until").unwrap_or("+1h"), self.now).unwrap(),
            },
            "update-node" => Command::UpdateNode {
                node: node(),
                peer_address: words.value("peer").unwrap().into(),
                api_url: words.value("api").unwrap().into(),
            },
            "remove-node" => Command::RemoveNode { node: node() },
            "api-token" => Command::CreateApiToken {
                id: ApiTokenId::from_bytes(bytes(words.plain(1))),
                name: words.value("name").unwrap_or(words.plain(1)).into(),
                secret: SecretHash::from_bytes(hash(words.value("secret").unwrap_or(words.plain(1)))),
                scope: match words.value("scope") {
                    Some("heartbeats") => Scope::Heartbeats,
                    _ => Scope::Admin,
                },
                expires_at: words.value("until").and_then(|text| date(text, self.now)),
            },
            "revoke-token" => Command::RevokeApiToken {
                id: ApiTokenId::from_bytes(bytes(words.plain(1))),
            },
            "raise-version" => Command::RaiseClusterVersion {
                version: words.plain(1).parse::<u32>().unwrap().into(),
            },
            "epoch" => Command::BeginEpoch {
                epoch: words.plain(1).parse().unwrap(),
            },
            "continue" => {
                let name = words.after("with").unwrap();
                let known = self.nodes.get(name).copied();
                let new = || {
                    FirstNode::New(NewNode {
                        name: name.into(),
                        peer_address: format!("{name}.example:7443").into(),
                        api_url: format!("https://{name}.example").into(),
                        spki: SecretHash::from_bytes(hash(name)),
                    })
                };
                let back = words.value("back").map(|back| EpochCause::ClockSetBack {
                    to: At::from_ms(self.now.ms() - span(back).ms()),
                });
                Command::BeginEpochFrom(BeginEpoch {
                    number: words.plain(1).parse().unwrap(),
                    id: EpochId::from_bytes([1; 16]),
                    cause: back.unwrap_or(known.map_or(EpochCause::Restored, |_| EpochCause::MajorityLost)),
                    continues_from: self.ledger.at(),
                    node: known.map_or_else(new, FirstNode::Survivor),
                    cluster: None,
                })
            }
            other => panic!("no command {other}"),
        }
    }

    fn admit(&self, words: &Words) -> Command {
        let token = words.after("by").unwrap();
        Command::AdmitNode {
            token: JoinTokenId::from_bytes(bytes(token)),
            secret: SecretHash::from_bytes(hash(words.value("secret").unwrap_or(token))),
            node: new_node(words),
            replaces: words
                .value("replaces")
                .map(|name| self.nodes.get(name).copied().unwrap_or(NodeId::new(999))),
        }
    }

    fn plan(&self, words: &Words) -> Command {
        let name = words.plain(1);
        let id = PlanId::from_bytes(bytes(name));
        let before = self.ledger.plan(id).filter(|_| !words.has("anew"));
        let mut terms = before.map_or_else(default_terms, |plan| plan.terms.clone());
        change_terms(&mut terms, words);
        if before.is_some() {
            let name = words.value("name").map(Arc::from);
            return Command::UpdatePlan(UpdatePlan {
                id,
                if_version: words.number("if"),
                name,
                terms: Some(terms),
            });
        }
        Command::CreatePlan(CreatePlan {
            id,
            product: ProductId::from_bytes(bytes(words.value("product").unwrap_or("coditect"))),
            code: words.value("code").unwrap_or(name).into(),
            name: words.value("name").unwrap_or(name).into(),
            terms,
        })
    }

    fn create_license(&mut self, words: &Words) -> Command {
        let name = words.plain(1);
        name.clone_into(&mut self.license);
        let first_plan = self
            .ledger
            .plans(None)
            .next()
            .map_or(PlanId::from_bytes([0; 16]), |plan| plan.id);
        Command::CreateLicense(CreateLicense {
            id: LicenseId::from_bytes(bytes(name)),
            plan: words
                .value("plan")
                .map_or(first_plan, |plan| PlanId::from_bytes(bytes(plan))),
            customer: CustomerId::from_bytes(bytes(words.value("customer").unwrap_or("acme"))),
            key: SecretHash::from_bytes(hash(words.value("key").unwrap_or(name))),
            key_hint: words.value("hint").unwrap_or("7K3M9").into(),
            seats: words.number("seats"),
            starts_at: words.value("from").and_then(|text| date(text, self.now)),
            expires_at: words.value("until").and_then(|text| date(text, self.now)),
            entitlements: words.value("ent").map_or(Entitlements::new(), entitlements),
        })
    }
}

/// Wraps an acquire with what a user token has verified: the user in `user=`, and their address in `email=`.
fn by(ask: Acquire, words: &Words) -> Acquirer {
    let Some(user) = words.value("user") else {
        return Acquirer::Machine(ask);
    };
    let email = words.value("email");
    let by_user = AcquireByUser {
        ask,
        by_user: named(user),
        by_user_and_fingerprint: named(&format!("{user}/{}", words.plain(1))),
        user: Arc::new(User {
            issuer: "https://id.example".into(),
            account: user.into(),
            email: email.map(Arc::from),
            person: None,
        }),
    };
    match email {
        Some(email) => Acquirer::Address(AcquireByAddress {
            by_user,
            by_address: named(email),
        }),
        None => Acquirer::User(by_user),
    }
}

/// The machine's hardware hash, from `mark=`.
fn hardware_hash(words: &Words) -> Option<Detail> {
    let hardware_hash = words.value("mark")?;
    let with = |part| {
        words
            .value(part)
            .map(|value| named(&format!("mark {hardware_hash} {part} {value}")))
    };
    Some(Detail::HardwareHash(HardwareHash {
        by_machine: named(&format!("mark {hardware_hash}")),
        by_instance: with("instance"),
        by_user_and_machine: with("user"),
    }))
}

/// The system user, from `account=`.
fn account(words: &Words) -> Option<Detail> {
    let name = words.value("account")?;
    Some(Detail::SystemUser(SystemUser {
        by_name: named(&format!("account {name}")),
        by_name_and_fingerprint: named(&format!("account {name} on {}", words.plain(1))),
        by_name_and_machine: words
            .value("mark")
            .map(|hardware_hash| named(&format!("account {name} mark {hardware_hash}"))),
    }))
}

/// The holder key for a name of any length.
fn named(name: &str) -> HolderKey {
    HolderKey::from_bytes(hash(name)[..16].try_into().unwrap())
}

fn borrow(ask: Acquire, until: At, words: &Words) -> Command {
    Command::Borrow(Box::new(Borrow {
        license: ask.license,
        session: ask.session,
        by_fingerprint: ask.by_fingerprint,
        by_address: words.value("email").map(named),
        fingerprint: ask.fingerprint,
        client: ask.client,
        until,
    }))
}

fn license(words: &Words) -> LicenseId {
    LicenseId::from_bytes(bytes(words.plain(1)))
}

fn update_license(words: &Words) -> Command {
    Command::UpdateLicense(UpdateLicense {
        id: license(words),
        if_version: words.number("if"),
        plan: words.value("plan").map(|plan| PlanId::from_bytes(bytes(plan))),
        seats: words.value("seats").map(|seats| seats.parse().ok()),
        entitlements: words.value("ent").map(entitlements),
        key: words
            .value("key")
            .map(|key| (SecretHash::from_bytes(hash(key)), "NEW99".into())),
    })
}

fn temporary(words: &Words, now: At) -> Command {
    let (license, if_version) = (license(words), words.number("if"));
    let until = words.value("until").and_then(|text| date(text, now));
    match words.command() {
        "extra-seats" => {
            let (seats, until) = (words.number("seats").unwrap(), until.unwrap());
            let extra = ExtraSeats { license, seats, until };
            Command::SetExtraSeats { extra, if_version }
        }
        "replace-key" => Command::ReplaceKey(ReplaceKey {
            license,
            if_version,
            key: SecretHash::from_bytes(hash(words.value("key").unwrap())),
            key_hint: "NEW99".into(),
            old: until.map_or(OldKey::EndsWithSessions, OldKey::WorksUntil),
        }),
        "end-extra-seats" => Command::EndExtraSeats { license },
        _ => Command::EndPreviousKey { license },
    }
}

fn found(words: &Words) -> Command {
    Command::FoundCluster {
        cluster: ClusterId::from_bytes(bytes("cluster")),
        node: new_node(words),
    }
}

fn new_node(words: &Words) -> NewNode {
    let name = words.plain(1);
    NewNode {
        name: name.into(),
        peer_address: words
            .value("peer")
            .map_or_else(|| format!("{name}.example:7443").into(), Arc::from),
        api_url: words
            .value("api")
            .map_or_else(|| format!("https://{name}.example").into(), Arc::from),
        spki: SecretHash::from_bytes(hash(words.value("key").unwrap_or(name))),
    }
}

fn default_terms() -> PlanTerms {
    PlanTerms {
        seats: 1,
        overage_max: 0,
        ttl: Span::from_secs(360),
        heartbeat: Span::from_secs(300),
        offline: OfflineMode::Lenient,
        grace: Span::from_secs(86_400),
        ghosts_max: None,
        sessions_per_holder_max: 4,
        holder: HolderPolicy::Fingerprint,
        entitlements: Entitlements::new(),
    }
}

fn change_terms(terms: &mut PlanTerms, words: &Words) {
    terms.seats = words.number("seats").unwrap_or(terms.seats);
    terms.overage_max = words.number("overage").unwrap_or(terms.overage_max);
    terms.ttl = words.value("ttl").map_or(terms.ttl, span);
    terms.heartbeat = words.value("heartbeat").map_or(terms.heartbeat, span);
    terms.grace = words.value("grace").map_or(terms.grace, span);
    terms.ghosts_max = words.value("ghosts").map_or(terms.ghosts_max, |text| text.parse().ok());
    terms.sessions_per_holder_max = words.number("sessions").unwrap_or(terms.sessions_per_holder_max);
    terms.entitlements = words
        .value("ent")
        .map_or_else(|| terms.entitlements.clone(), entitlements);
    terms.offline = match words.value("offline") {
        Some("strict") => OfflineMode::Strict,
        Some("lenient") => OfflineMode::Lenient,
        Some("reserved") => OfflineMode::Reserved,
        Some(other) => panic!("no offline mode {other}"),
        None => terms.offline,
    };
    terms.holder = match words.value("holder") {
        Some("fingerprint") => HolderPolicy::Fingerprint,
        Some("instance") => HolderPolicy::FingerprintAndInstance,
        Some("user") => HolderPolicy::User,
        Some("user-and-fingerprint") => HolderPolicy::UserAndFingerprint,
        Some("system-user") => HolderPolicy::SystemUser,
        Some("system-user-and-fingerprint") => HolderPolicy::SystemUserAndFingerprint,
        Some("named") => HolderPolicy::NamedUser,
        Some(other) => panic!("no holder policy {other}"),
        None => terms.holder,
    };
}

/// Entitlements such as `gpu projects:20 tier:gold`.
fn entitlements(text: &str) -> Entitlements {
    let pairs = text
        .split(' ')
        .filter(|word| !word.is_empty())
        .map(|word| match word.split_once(':') {
            None => (Arc::from(word), Entitlement::Granted),
            Some((name, value)) => {
                let number = value.parse().map(Entitlement::Number);
                (
                    Arc::from(name),
                    number.unwrap_or_else(|_| Entitlement::Text(value.into())),
                )
            }
        });
    pairs.collect()
}

/// Reads an optional new value. The word `none` clears the value.
#[allow(clippy::option_option, reason = "unchanged, cleared or set")]
fn optional(value: Option<&str>) -> Option<Option<Arc<str>>> {
    value.map(|value| (value != "none").then(|| value.into()))
}

fn request(name: &str, content: &str) -> Request {
    Request {
        id: RequestId::from_bytes(bytes(name)),
        content: bytes(content),
    }
}

/// Converts a name to the bytes of an id. The bytes are the name's letters, so ids sort like names.
fn bytes<const N: usize>(name: &str) -> [u8; N] {
    let mut bytes = [0; N];
    assert!(name.len() <= N, "{name} is longer than {N} bytes");
    bytes[..name.len()].copy_from_slice(name.as_bytes());
    bytes
}

fn hash(name: &str) -> [u8; 32] {
    Sha256::digest(name).into()
}

//! Checks that the bytes which nodes charge for a command match its real memory and log size, with the largest input of
//! each command.

use std::collections::BTreeSet;
use std::sync::Arc;

use ledger::activation::{ActivationTerms, EndActivation, Mover};
use ledger::catalogue::{OldKey, PlanSetting, UpdateLicense};
use ledger::command::{Command, Entry, Proposal, Request};
use ledger::document::{Collection, DocumentKey, DocumentWrite, WriteDocuments};
use ledger::id::{DocumentId, HoldId, LoginId, PersonId, RequestId, SecretHash, SessionNo};
use ledger::meter::{ChangeMeter, Meter, MeterChange, OpenHold, Period, Spend, Spender};
use ledger::outcome::Outcome;
use ledger::people::{AcceptInvitation, CreatePerson, NewInvitation, Role, SignIn, UpdatePerson, User};
use ledger::seat::{AcquireByUser, Acquirer, ClientInfo, Detail, HardwareHash};
use ledger::sharing::{Counter, Effect, Facts, NAMES_MAX, Per, Rule, Rules, Subject};
use ledger::time::{At, Span};

use crate::examples;
use crate::random::customer_id;
use crate::world::{ADMIN, LICENSE, World, acquire, activations, ask, bytes, for_permit, holder, terms, units};

/// Enough to fill the nodes and chunks of the maps.
const TIMES: u64 = 400;

/// A text of `chars` characters that differs for each `number`. Most of its characters take four bytes.
fn text(number: u64, chars: usize) -> Arc<str> {
    format!("{number:06}{}", "𝕏".repeat(chars - 6)).into()
}

fn email(number: u64) -> Arc<str> {
    format!("{number:064}@{}example.com", "a23456789.".repeat(17)).into()
}

fn usual_client(number: u64) -> ClientInfo {
    ClientInfo {
        instance: None,
        hostname: Some(format!("laptop-{number}").into()),
        app: Some("coditect".into()),
        version: Some("1.2.3".into()),
        os: Some("linux".into()),
        sdk: Some("python/0.4.0".into()),
    }
}

fn largest_client(number: u64) -> ClientInfo {
    let [instance, hostname, app, version, os, sdk] = [0, 1, 2, 3, 4, 5].map(|at| Some(text(number * 6 + at, 128)));
    ClientInfo {
        instance,
        hostname,
        app,
        version,
        os,
        sdk,
    }
}

fn with_client(number: u64, client: ClientInfo, details: Vec<Detail>) -> Command {
    let mut ask = ask(number, number);
    ask.client = Some(client.into());
    Acquirer::Machine(ask).with(details)
}

fn unit_names() -> Vec<String> {
    (0..NAMES_MAX).map(|number| format!("u{number:031}")).collect()
}

/// An acquire with every text, a user, and all units.
fn largest_acquire(number: u64) -> Command {
    let mut ask = ask(number, number);
    ask.client = Some(largest_client(number).into());
    let by_user = AcquireByUser {
        ask,
        by_user: holder(number),
        by_user_and_fingerprint: holder(number),
        user: Arc::new(User {
            issuer: "https://id.example".into(),
            account: text(number, 255),
            email: Some(email(number)),
            person: None,
        }),
    };
    let [user, system_user, host, project] = [0, 1, 2, 3].map(|at| Some(text(number * 4 + at, 255)));
    let facts = Facts {
        user,
        system_user,
        host,
        project,
        ..Facts::default()
    };
    let named = unit_names().into_iter().map(|name| (name.into(), 1)).collect();
    Acquirer::User(by_user).with(vec![Detail::Use(named), Detail::Facts(facts.into()), Detail::MayWait])
}

fn set_rules(rules: Vec<Rule>) -> Command {
    let rules = Rules {
        rules,
        ..Rules::default()
    };
    Command::SetRules {
        license: LICENSE,
        if_version: None,
        rules: rules.into(),
    }
}

fn person(number: u64) -> PersonId {
    PersonId::from_bytes(bytes(number))
}

fn invitation(number: u64, at: At) -> NewInvitation {
    NewInvitation {
        secret: SecretHash::from_bytes(bytes(number)),
        expires_at: at.after(Span::from_secs(3_600)),
    }
}

#[derive(Default)]
struct Weighed {
    names: BTreeSet<&'static str>,
    wrong: Vec<String>,
}

/// Measures commands in one ledger.
struct Scale<'a> {
    world: World,
    weighed: &'a mut Weighed,
}

impl<'a> Scale<'a> {
    fn new(weighed: &'a mut Weighed, seats: u32, settings: &[PlanSetting]) -> Self {
        let mut world = World::new(terms(seats), settings);
        world.ledger.take_changes();
        Self { world, weighed }
    }

    /// Returns the memory that the commands really took, and by how much they changed the ledger's estimate for the
    /// license.
    fn weigh(&mut self, what: &str, times: u64, make: impl Fn(u64, &World) -> Command) -> (i64, i64) {
        let stored = |world: &World| i64::try_from(world.ledger.stored_bytes_of(LICENSE)).unwrap();
        let (stored_before, mut weight, mut log, mut history) = (stored(&self.world), 0, 0, 0);
        let mut name = "";
        let heap = allocation_counter::measure(|| {
            for number in 0..times {
                let (command, id) = (make(number, &self.world), bytes(self.world.ledger.seq().get()));
                let (ledger, request) = (
                    &mut self.world.ledger,
                    Request {
                        id: RequestId::from_bytes(id),
                        ..examples::REQUEST
                    },
                );
                (name, weight) = (command.name(), weight + ledger.weigh(&command));
                let proposal = Proposal {
                    actor: ADMIN,
                    request: Some(request),
                    not_after: None,
                    command,
                };
                let entry = Entry::at(self.world.at, vec![proposal]);
                log += postcard::serialized_size(&entry).unwrap();
                let outcome = ledger.apply(&entry).remove(0).outcome;
                assert_eq!(
                    matches!(outcome, Outcome::Rejected(_)),
                    what.contains("refused"),
                    "{what}: {outcome:?}"
                );
                history += ledger
                    .take_changes()
                    .audit
                    .iter()
                    .map(|it| it.leaf.len())
                    .sum::<usize>();
            }
        });
        self.weighed.names.insert(name);
        let taken = u64::try_from(heap.bytes_current).unwrap_or(0) + log as u64;
        // The audit record of a row's end was charged when the row was created, so the freed memory covers it.
        let freed = u64::try_from(-heap.bytes_current).unwrap_or(0);
        let is_enough = taken <= weight && history as u64 <= weight + freed;
        let is_fair = weight <= 3 * taken.max(1_024 * times) || what.contains("refused");
        let said = format!(
            "{what}: weighs {weight}, takes {} + {log}, records {history}",
            heap.bytes_current
        );
        self.weighed.wrong.extend((!is_enough || !is_fair).then_some(said));
        (heap.bytes_current, stored(&self.world) - stored_before)
    }

    /// Like `weigh`, and also checks that the license's estimated memory grows by about what the commands took.
    fn weigh_rows(&mut self, what: &str, times: u64, make: impl Fn(u64, &World) -> Command) {
        let (heap, stored) = self.weigh(what, times, make);
        let is_near = (heap * 4 / 5..=heap * 3 / 2).contains(&stored);
        self.weighed
            .wrong
            .extend((!is_near).then(|| format!("{what}: {stored} counted for {heap}")));
    }
}

fn weigh_sessions(weighed: &mut Weighed) {
    let hardware_hash = |number| {
        Detail::HardwareHash(HardwareHash {
            by_machine: holder(number),
            by_instance: None,
            by_user_and_machine: None,
        })
    };
    let usual = |number, _: &World| with_client(number, usual_client(number), vec![hardware_hash(number)]);
    Scale::new(weighed, 1_000, &[]).weigh_rows("a usual session", TIMES, usual);

    let mut scale = Scale::new(weighed, 1_000, &units(&unit_names(), TIMES.try_into().unwrap()));
    let each = |name: String| Rule {
        effect: Effect::MaximumEach(1, Per::Project),
        counter: Counter::named(&name),
        subjects: None,
    };
    scale
        .world
        .apply(set_rules(unit_names().into_iter().map(each).collect()));
    scale.weigh_rows("the largest session", TIMES, |number, _| largest_acquire(number));
    // A queue holds about this many of the largest tickets.
    let tickets = 360;
    scale.weigh_rows("the largest ticket", tickets, |number, _| {
        largest_acquire(TIMES + number)
    });
    let unknown = || vec![Detail::Use([("unknown".into(), 1)].into())];
    scale.weigh("a refused acquire", TIMES, |number, _| {
        acquire(number, 2 * TIMES + number, unknown())
    });

    let ticket = |world: &World| world.ledger.tickets_of(LICENSE).last().unwrap().no;
    scale.weigh("keeping a ticket", 20, |_, world| Command::KeepTicket {
        ticket: ticket(world),
    });
    scale.weigh("passing over a ticket", 20, |_, world| Command::PassOverTicket {
        ticket: ticket(world),
    });
    scale.weigh("leaving the queue", tickets, |_, world| Command::LeaveQueue {
        ticket: ticket(world),
    });
    let first = |world: &World| -> SessionNo { world.ledger.sessions(None).next().unwrap().no };
    scale.weigh("a heartbeat", 20, |_, world| Command::Heartbeat {
        sessions: vec![first(world)],
    });
    scale.weigh("a release", 20, |_, world| Command::Release { session: first(world) });
    scale.weigh("revoking", 20, |number, world| Command::RevokeSession {
        session: first(world),
        reason: text(number, 200),
    });
}

fn weigh_activations(weighed: &mut Weighed) {
    let mut scale = Scale::new(weighed, 1_000, &activations(ActivationTerms::default()));
    let permit = |number| vec![Detail::Permit(for_permit(number))];
    scale.weigh_rows("a usual activation", TIMES, |at, _| {
        with_client(at, usual_client(at), permit(at))
    });
    scale.weigh_rows("the largest activation", TIMES, |number, _| {
        with_client(TIMES + number, largest_client(number), permit(TIMES + number))
    });
    let Outcome::Permitted(own) = scale.world.apply(acquire(0, 0, permit(0))) else {
        panic!("it is activated")
    };
    scale.weigh("a check", 20, |_, _| World::check(&own, 0));
    scale.weigh("a deactivation", 20, |_, world| {
        Command::EndActivation(EndActivation {
            license: LICENSE,
            activation: world.ledger.activations_of(LICENSE, None).next().unwrap().no,
            by: Mover::Portal,
            is_returned: false,
        })
    });
}

fn weigh_changes(weighed: &mut Weighed) {
    let mut scale = Scale::new(weighed, 1_000, &[]);
    let rule = |number: u64| Rule {
        effect: Effect::Maximum(1),
        counter: Counter::Seats,
        subjects: Some(
            (0..5)
                .map(|at| Subject::Host(format!("{number:020}-{at}").into()))
                .collect(),
        ),
    };
    scale.weigh_rows("the largest rules", 1, |_, _| set_rules((0..1_000).map(rule).collect()));
    let license = LICENSE;
    scale.weigh("a named seat", TIMES, |at, _| Command::AssignSeat {
        license,
        holder: holder(at),
        email: email(at),
    });
    scale.weigh("unassigning", 20, |at, _| Command::UnassignSeat {
        license,
        holder: holder(at),
        email: email(at),
    });
    scale.weigh("a new key", 20, |_, world| {
        world.new_key(OldKey::WorksUntil(world.at.after(Span::from_secs(9))))
    });
    scale.weigh("ending the old key", 1, |_, _| Command::EndPreviousKey { license });
    scale.weigh("a plain new key", 20, |number, _| {
        Command::UpdateLicense(UpdateLicense {
            id: license,
            if_version: None,
            plan: None,
            seats: None,
            entitlements: None,
            key: Some((SecretHash::from_bytes(bytes(number)), "HINT".into())),
        })
    });
    for (what, count, size) in [("many documents", 256, 700), ("the largest document", 1, 192 << 10)] {
        scale.weigh(what, 4, |_, world| {
            let write = |at| DocumentWrite {
                key: DocumentKey {
                    collection: Collection::named("mails"),
                    id: DocumentId::from_bytes(bytes(world.ledger.seq().get() * 256 + at)),
                },
                if_revision: None,
                body: Some("x".repeat(size).into()),
            };
            Command::WriteDocuments(Box::new(WriteDocuments {
                writes: (0..count).map(write).collect(),
                ..WriteDocuments::default()
            }))
        });
    }
}

fn weigh_people(weighed: &mut Weighed) {
    let mut scale = Scale::new(weighed, 1, &[]);
    let version = |number, world: &World| world.ledger.person(person(number)).unwrap().version;
    let password = || format!("$argon2id${}", "x".repeat(90)).into();
    scale.weigh("a person", TIMES, |number, world| {
        Command::CreatePerson(CreatePerson {
            id: person(number),
            email: email(number),
            name: text(number, 6),
            role: Role::Member(customer_id()),
            invitation: invitation(number, world.at),
        })
    });
    scale.weigh("the longest name", TIMES, |number, _| {
        Command::UpdatePerson(UpdatePerson {
            id: person(number),
            if_version: None,
            email: None,
            name: Some(text(number, 200)),
            role: None,
            disabled: None,
            forget_totp: false,
        })
    });
    scale.weigh("an invitation", TIMES, |number, world| Command::CreateInvitation {
        person: Some(person(number)),
        if_version: None,
        invitation: invitation(TIMES + number, world.at),
    });
    scale.weigh("accepting it", TIMES, |number, world| {
        Command::AcceptInvitation(AcceptInvitation {
            secret: invitation(TIMES + number, world.at).secret,
            person: person(number),
            email: None,
            name: None,
            password: password(),
        })
    });
    scale.weigh("a password", TIMES, |number, world| Command::SetPassword {
        person: person(number),
        if_version: version(number, world),
        password: password(),
        keep: None,
    });
    scale.weigh("a sign-in", TIMES, |number, world| {
        Command::SignIn(SignIn {
            login: LoginId::from_bytes(bytes(number)),
            secret: SecretHash::from_bytes(bytes(number)),
            person: person(number),
            version: version(number, world),
            totp_step: None,
            expires_at: world.at.after(Span::from_secs(60)),
            agent: Some(text(number, 200)),
            address: Some("2001:db8::1".into()),
        })
    });
    scale.weigh("a second factor", TIMES, |number, world| Command::SetTotp {
        person: person(number),
        if_version: version(number, world),
        totp: Some((vec![7; 128].into(), 1)),
    });
}

fn weigh_meters(weighed: &mut Weighed) {
    let meter: Arc<str> = "m".repeat(32).into();
    let limited = Meter {
        allowance: Some(1_000_000),
        ..Meter::unlimited(Period::Month)
    };
    let mut scale = Scale::new(weighed, 1, &[PlanSetting::Meters([(meter.clone(), limited)].into())]);
    let spender = Spender::Session(scale.world.session(acquire(1, 1, Vec::new())));
    let hold = |number: u64| HoldId::of(&number.to_le_bytes());
    scale.weigh("a hold", TIMES, |number, _| {
        Command::OpenHold(Box::new(OpenHold {
            license: LICENSE,
            spender,
            meter: meter.as_ref().into(),
            hold: hold(number),
            repairs: false,
        }))
    });
    scale.weigh("a report", TIMES, |number, _| {
        Command::Report(crate::meters::report(hold(number), 1, 0, 10))
    });
    scale.weigh("a spend", TIMES, |_, _| {
        Command::Spend(Box::new(Spend {
            license: LICENSE,
            spender,
            meter: meter.as_ref().into(),
            amount: 1,
        }))
    });
    scale.weigh("a top-up", TIMES, |number, _| {
        Command::ChangeMeter(Box::new(ChangeMeter {
            license: LICENSE,
            meter: meter.as_ref().into(),
            change: MeterChange::TopUp {
                amount: 1,
                reference: text(number, 100),
                until: None,
            },
        }))
    });
}

/// Commands that only staff or the cluster cause.
const NOT_BY_CUSTOMERS: &str = "tick create_product update_product create_plan update_plan update_customer suspend_license
    reinstate_license revoke_license extend_license found_cluster create_join_token admit_node update_node remove_node
    create_api_token revoke_api_token issue_api_token step_clock note_clock_lag raise_cluster_version begin_epoch begin_epoch_from set_branding
    create_identity_provider update_identity_provider remove_identity_provider update_provider_trust set_provider_scope
    set_retention set_extra_seats end_extra_seats install_grant install_grant_with install_grant_with_units
    install_grant_with_settings set_kind_of_seat set_plan_units set_plan_settings set_license_dates set_license_settings
    extend_trial renew_license move_license change_units restart_turns end_sessions create_license note_use erase
    state_license undo_change install_grant_part import_use";

/// Commands that only remove rows, or store a part of what one of the weighed commands stores.
const SMALLER: &str = "acquire acquire_by_user acquire_by_address borrow_seat borrow_seat_with borrow_seat_with_details
    end_loan remove_person sign_out sign_out_everywhere unlink_identities allow_user_token sign_in_by_provider create_customer";

#[test]
fn every_command_that_a_customer_can_cause_is_charged_its_real_size() {
    let mut weighed = Weighed::default();
    for weigh in [
        weigh_sessions,
        weigh_activations,
        weigh_changes,
        weigh_people,
        weigh_meters,
    ] {
        weigh(&mut weighed);
    }
    assert!(weighed.wrong.is_empty(), "{:#?}", weighed.wrong);
    weighed
        .names
        .extend(NOT_BY_CUSTOMERS.split_whitespace().chain(SMALLER.split_whitespace()));
    let names = examples::commands().into_iter().map(|(_, command)| command.name());
    let missing: Vec<_> = names.filter(|name| !weighed.names.contains(name)).collect();
    assert!(missing.is_empty(), "weigh these above, or list them: {missing:?}");
}

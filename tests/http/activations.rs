//! Activations and trials. The conformance cases cover the machine's side.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ledger::time::Span;
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use trust::{EndlessClaims, PermitClaims, PermitExpectations, UnixSeconds, issue_endless_certificate, verify_permit};

use crate::support::{Answer, Sold, TestServer, client, leap, text, until, with_clock};

const DAY: u64 = 86_400;

/// A machine, identified by three hardware parts.
#[derive(Clone, Copy)]
pub(crate) struct Machine(pub(crate) [u32; 3]);

impl Machine {
    pub(crate) const fn number(number: u32) -> Self {
        Self([number * 3, number * 3 + 1, number * 3 + 2])
    }

    fn hardware(self) -> String {
        self.0.map(|part| format!("{part:032x}")).join(",")
    }

    fn hardware_id(self) -> String {
        format!("fingerprint-{}", self.0[0])
    }

    pub(crate) async fn post(self, server: &TestServer, path: &str, more: &[(&str, &str)], mut body: Value) -> Answer {
        body["hardware_id"] = self.hardware_id().into();
        body["client"] = json!({"hostname": format!("pc-{}", self.0[0] / 3)});
        let request = client().post(server.url(path)).json(&body);
        let request = request
            .header("Usher-Protocol", "2")
            .header("Usher-Hardware", self.hardware());
        Answer::of(
            more.iter()
                .fold(request, |request, (name, value)| request.header(*name, *value)),
        )
        .await
    }

    pub(crate) async fn acquire(self, server: &TestServer, key: &str, more: &[(&str, &str)]) -> Answer {
        self.post(server, "/licenses/acquire", more, json!({"license_key": key}))
            .await
    }

    /// The request body for an offline activation, which uses a request file.
    pub(crate) fn request_file(self, code: &str) -> Value {
        self.request_with(Some(&self.hardware()), code)
    }

    fn request_with(self, hardware: Option<&str>, code: &str) -> Value {
        let return_hash = URL_SAFE_NO_PAD.encode(Sha256::digest(code));
        let said =
            json!({"hardware_id": self.hardware_id(), "return_hash": return_hash, "hardware": hardware}).to_string();
        let bytes = [said.as_bytes(), &Sha256::digest(&said)[..4]].concat();
        json!({"request": format!("borrow_{}", URL_SAFE_NO_PAD.encode(bytes))})
    }

    pub(crate) async fn check(self, server: &TestServer, permit: &Value) -> Answer {
        self.post(server, "/activations/check", &[], json!({"permit": permit["permit"]}))
            .await
    }

    async fn deactivate(self, server: &TestServer, permit: &Value) -> Answer {
        self.post(
            server,
            "/activations/deactivate",
            &[],
            json!({"permit": permit["permit"]}),
        )
        .await
    }
}

pub(crate) fn verified(server: &TestServer, answer: &Value) -> PermitClaims {
    let chain: Vec<String> = serde_json::from_value(answer["chain"].clone()).unwrap();
    let now = PermitExpectations::at(UnixSeconds::new(server.platform.clock.unix_ms() / 1_000));
    verify_permit(&text(&answer["permit"]), &chain, &server.keys.secrets.roots, &now).unwrap()
}

fn path(sold: &Sold, name: &str) -> String {
    format!("/licenses/{}/{name}", sold.license)
}

async fn in_use(server: &TestServer, sold: &Sold) -> Value {
    server.get(&format!("/licenses/{}", sold.license)).await.expect(200)["seats"]["in_use"].clone()
}

#[tokio::test]
async fn activations_stop_at_the_seat_limit_and_a_refused_machine_can_replace_an_active_one() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 3, "seat": "activation", "moves": 1})).await;
    let asked = (0..20).map(|number| Machine::number(number).acquire(&server, &sold.key, &[]));
    let answers = futures::future::join_all(asked).await;
    let winners: Vec<_> = (0..).zip(answers).filter(|(_, answer)| answer.status == 200).collect();
    assert_eq!((winners.len(), in_use(&server, &sold).await), (3, json!(3)));
    let (dead, permit) = (Machine::number(winners[0].0), &winners[0].1.body);
    let claims = verified(&server, permit);
    assert_eq!(claims.expires_at.unwrap().since(claims.issued_at).get(), 30 * DAY);

    let new = Machine::number(30);
    let refused = new
        .acquire(&server, &sold.key, &[])
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    assert_eq!(refused["machines"].as_array().unwrap().len(), 3, "{refused}");
    let replace = [("Usher-Replace", &*text(&permit["activation"]))];
    let own = new.acquire(&server, &sold.key, &replace).await.expect(200);
    dead.check(&server, permit).await.problem(410, "ACTIVATION_ENDED");
    until("the ghost's name to be recorded", || async {
        let ghosts = server.get(&path(&sold, "ghosts")).await.expect(200);
        (ghosts["items"][0]["host"] == format!("pc-{}", winners[0].0)).then_some(())
    })
    .await;

    // The one move that applications may make is used up, but the portal has a separate allowance of moves.
    new.deactivate(&server, &own).await.problem(409, "MOVES_USED_UP");
    let admin = server
        .person("ann@acme.example", "Ann", "member-admin", Some("crm-1"))
        .await;
    let end = async |permit: &Value| {
        let body = json!({"activation": permit["activation"]});
        server.call_as(&admin, "POST", &path(&sold, "deactivate"), body).await
    };
    end(&own).await.expect(204);
    end(&own).await.expect(204);
    end(&winners[1].1.body).await.problem(409, "MOVES_USED_UP");
    assert_eq!(server.get(&path(&sold, "moves")).await.expect(200)["left"], 0);
    let by_staff = json!({"activation": winners[1].1.body["activation"]});
    server.post(&path(&sold, "deactivate"), by_staff).await.expect(204);
    assert_eq!(in_use(&server, &sold).await, 1);
}

#[tokio::test]
async fn permit_checks_are_stored_once_a_day_and_tolerate_only_one_changed_hardware_part() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let machine = Machine([1, 2, 3]);
    let permit = machine.acquire(&server, &sold.key, &[]).await.expect(200);
    let stored = || (server.rows(), server.audit_size());
    leap(&server, &clock, Duration::from_hours(20)).await;
    let before = stored();
    let later = machine.check(&server, &permit).await.expect(200);
    assert!(verified(&server, &later).expires_at > verified(&server, &permit).expires_at);
    assert_eq!(stored(), before);
    machine.acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(stored(), before);
    leap(&server, &clock, Duration::from_hours(5)).await;
    machine.check(&server, &permit).await.expect(200);
    assert_ne!(stored(), before);

    let repaired = Machine([1, 2, 4]).check(&server, &permit).await.expect(200);
    assert_eq!(repaired["activation"], permit["activation"]);
    Machine([1, 5, 6])
        .check(&server, &permit)
        .await
        .problem(401, "TOKEN_INVALID");
    let reinstalled = Machine([7, 2, 3]).acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(reinstalled["activation"], permit["activation"]);
    Machine([7, 2, 4])
        .acquire(&server, &sold.key, &[])
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
}

#[tokio::test]
async fn a_permit_with_any_changed_claim_that_the_server_reads_is_refused() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let machine = Machine::number(1);
    let permit = text(&machine.acquire(&server, &sold.key, &[]).await.expect(200)["permit"]);
    let [header, claims, signature] = permit.split('.').collect::<Vec<_>>()[..] else {
        panic!("{permit}")
    };
    let claims: Value = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).unwrap()).unwrap();
    let with = |name: &str, value: Value| {
        let mut changed = claims.clone();
        changed[name] = value;
        json!({"permit": format!("{header}.{}.{signature}", URL_SAFE_NO_PAD.encode(changed.to_string()))})
    };
    machine.check(&server, &with("plan", json!("pro"))).await.expect(200);
    for (name, value) in [
        ("lic", json!("lic_00000000000000000000000000")),
        ("act", json!("act_7fffffffffffffff")),
        ("seq", json!(1_000_000)),
        ("since", json!(4_000_000_000_u64)),
        ("exp", json!(4_000_000_000_u64)),
        ("end", json!(4_000_000_000_u64)),
        ("hw", json!([claims["hw"][0], claims["hw"][1], ""])),
    ] {
        machine
            .check(&server, &with(name, value))
            .await
            .problem(401, "TOKEN_INVALID");
    }
}

#[tokio::test]
async fn old_client_without_permit_support_gets_sessions_that_share_its_machines_activation() {
    let server = TestServer::start().await;
    let sold = server
        .sell(json!({"seat": "activation", "offline_for_seconds": 3_600}))
        .await;
    let machine = Machine::number(1);
    let seat = server.acquire(&sold.key, &machine.hardware_id()).await.expect(200);
    server.release(&text(&seat["session_id"])).await.expect(200);
    server
        .acquire(&sold.key, "another-machine")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let seat = server.acquire(&sold.key, &machine.hardware_id()).await.expect(200);
    let time = |value: &Value| text(value).parse::<jiff::Timestamp>().unwrap().as_second();
    assert_eq!(time(&seat["offline"]["until"]) - time(&seat["server_time"]), 3_600);

    let permit = machine.acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(in_use(&server, &sold).await, 1);
    assert_eq!(
        machine.deactivate(&server, &permit).await.expect(200)["deactivated"],
        true
    );
    server
        .heartbeat(&text(&seat["session_id"]))
        .await
        .problem(410, "SESSION_REVOKED");
    assert_eq!(
        machine.deactivate(&server, &permit).await.expect(200)["deactivated"],
        false
    );
}

#[tokio::test]
async fn inactive_machine_loses_its_seat_after_the_timeout_but_not_after_a_clock_jump() {
    let (server, clock) = with_clock().await;
    let terms = json!({"seat": "activation", "offline_for_seconds": 20, "free_after_seconds": 60});
    let sold = server.sell(terms).await;
    let permit = Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    leap(&server, &clock, Duration::from_secs(DAY)).await;
    assert_eq!(in_use(&server, &sold).await, 1);
    server.pass(&clock, Span::from_secs(72)).await;
    Machine::number(2).acquire(&server, &sold.key, &[]).await.expect(200);
    Machine::number(1)
        .check(&server, &permit)
        .await
        .problem(410, "ACTIVATION_ENDED");
}

#[tokio::test]
async fn permits_that_never_expire_require_the_endless_certificate() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let forever = || server.patch("/plans/pro", json!({"offline_for_seconds": null}));
    assert_eq!(
        forever().await.problem(400, "INVALID_REQUEST")["errors"][0]["field"],
        "offline_for_seconds"
    );
    let install = async |product: &str, key| {
        let root = server.root.as_ref().unwrap().key();
        let claims = EndlessClaims {
            issuer: root.kid(),
            cluster: server.server.signer().cluster(),
            key,
            issued_at: UnixSeconds::new(0),
            products: [product.parse().unwrap()].into(),
        };
        let body = json!({"certificate": issue_endless_certificate(root, &claims).unwrap()});
        Answer::of(server.request("PUT", "/cluster/endless-certificate").json(&body)).await
    };
    let own = server.keys.secrets.signing.public();
    install("coditect", server.root.as_ref().unwrap().key().public())
        .await
        .problem(400, "INVALID_REQUEST");
    install("another", own).await.expect(200);
    forever().await.problem(400, "INVALID_REQUEST");
    install("coditect", own).await.expect(200);
    assert_eq!(
        forever().await.expect(200)["activation"]["free_after_seconds"],
        Value::Null
    );
    install("another", own).await.problem(400, "INVALID_REQUEST");

    let permit = Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(verified(&server, &permit).expires_at, None);
    let end = json!({"activation": permit["activation"]});
    server.post(&path(&sold, "deactivate"), end).await.expect(204);
    assert_eq!(server.get(&path(&sold, "moves")).await.expect(200)["endless_ghosts"], 1);
    // If the license has an end date, its permits expire too.
    server
        .post(&path(&sold, "extend"), json!({"expires_at": "2999-01-01"}))
        .await
        .expect(200);
    let permit = Machine::number(2).acquire(&server, &sold.key, &[]).await.expect(200);
    assert!(verified(&server, &permit).expires_at.is_some());
}

#[tokio::test]
async fn each_machine_gets_its_own_trial_and_the_trial_key_reveals_no_other_machine() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"trial_seconds": 14 * DAY, "seats": 2})).await;
    let [first, second, third] = [1, 2, 3].map(Machine::number);
    let permit = first.acquire(&server, &sold.key, &[]).await.expect(200);
    assert!(permit["seats"].is_null() && verified(&server, &permit).is_trial);
    leap(&server, &clock, Duration::from_secs(10 * DAY)).await;
    second.acquire(&server, &sold.key, &[]).await.expect(200);
    let again = first.acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(again["license"]["expires_at"], permit["license"]["expires_at"]);
    let old_client = server.acquire(&sold.key, &second.hardware_id()).await.expect(200);
    assert_eq!(old_client["seats"], json!({"limit": 1, "in_use": 1}));

    let before = server.audit_size();
    let full = third
        .acquire(&server, &sold.key, &[])
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    assert!(full.get("in_use").or(full.get("machines")).is_none(), "{full}");
    assert_eq!(server.audit_size(), before);
    let list = json!({"license_key": sold.key});
    server
        .public("POST", "/activations/list", &list)
        .await
        .problem(403, "FORBIDDEN");
    first.deactivate(&server, &permit).await.problem(403, "FORBIDDEN");

    leap(&server, &clock, Duration::from_secs(5 * DAY)).await;
    let ended = first
        .acquire(&server, &sold.key, &[])
        .await
        .problem(403, "LICENSE_EXPIRED");
    assert!(text(&ended["detail"]).starts_with("The trial ended") && ended["renewal_url"].is_string());
    let extend = async |ends_at: &str| {
        let body = json!({"activation": permit["activation"], "ends_at": ends_at});
        server.post(&path(&sold, "extend-trial"), body).await
    };
    extend("2999-01-01").await.expect(200);
    first.check(&server, &permit).await.expect(200);
    let end_of_all = json!({"expires_at": "2998-01-01"});
    server.post(&path(&sold, "extend"), end_of_all).await.expect(200);
    let listed = server.get(&path(&sold, "activations")).await.expect(200);
    assert!(text(&listed["items"][0]["trial_ends_at"]).starts_with("2998-01-01"));
    extend("2001-01-01").await.expect(200);
    third.acquire(&server, &sold.key, &[]).await.expect(200);
    second.acquire(&server, &sold.key, &[]).await.expect(200);
}

#[tokio::test]
async fn a_trial_loses_its_host_name_90_days_after_its_end() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"trial_seconds": DAY})).await;
    let plan = json!({"product": "coditect", "code": "home", "name": "Home", "seat": "activation"});
    server.post("/plans", plan).await.expect(201);
    let license = json!({"plan": "coditect:home", "customer": "crm-1"});
    let bought = server.post("/licenses", license).await.expect(201);
    let [ended, recent, paid] = [1, 2, 3].map(Machine::number);
    ended.acquire(&server, &sold.key, &[]).await.expect(200);
    paid.acquire(&server, bought["license_key"].as_str().unwrap(), &[])
        .await
        .expect(200);
    leap(&server, &clock, Duration::from_secs(5 * DAY)).await;
    recent.acquire(&server, &sold.key, &[]).await.expect(200);
    for _ in 0..88 {
        leap(&server, &clock, Duration::from_secs(DAY)).await;
    }
    for path in ["/activations", "/audit?limit=200"] {
        let left = until("the erasure", async || {
            Some(server.get(path).await.expect(200).to_string()).filter(|left| !left.contains("pc-1"))
        })
        .await;
        assert!(left.contains("pc-2") && left.contains("pc-3"), "{left}");
    }
    let again = ended.acquire(&server, &sold.key, &[]).await;
    again.problem(403, "LICENSE_EXPIRED");
}

#[tokio::test]
async fn trial_starts_are_limited_per_ip_address_and_running_trials_continue() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"trial_seconds": DAY})).await;
    let asked = (0..210).map(|number| Machine::number(number).acquire(&server, &sold.key, &[]));
    let answers = futures::future::join_all(asked).await;
    let started: Vec<_> = (0..).zip(answers).filter(|(_, answer)| answer.status != 429).collect();
    assert!((200..210).contains(&started.len()), "{}", started.len());
    Machine::number(started[0].0)
        .acquire(&server, &sold.key, &[])
        .await
        .expect(200);
}

#[tokio::test]
async fn offline_machine_is_activated_with_a_request_file_and_a_permit_file() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let (machine, code) = (Machine::number(1), format!("return_{:032x}", 7));
    let request = |hardware: Option<String>| machine.request_with(hardware.as_deref(), &code);
    let activate = path(&sold, "activate");
    server
        .post(&activate, request(None))
        .await
        .problem(400, "INVALID_REQUEST");
    server
        .post(&activate, request(Some("chosen".into())))
        .await
        .problem(403, "FINGERPRINT_NOT_ALLOWED");
    let activated = server
        .post(&activate, request(Some(machine.hardware())))
        .await
        .expect(200);
    let file: Value = serde_json::from_str(&text(&activated["file"])).unwrap();
    assert_eq!(verified(&server, &file).activation.as_str(), activated["id"]);
    machine.check(&server, &file).await.expect(200);

    let deactivate = path(&sold, "deactivate");
    let give_up = |code: String| server.post(&deactivate, json!({"return_code": code}));
    give_up(format!("return_{:032x}", 8)).await.problem(404, "NOT_FOUND");
    give_up(code.clone()).await.expect(204);
    give_up(code.clone()).await.problem(404, "NOT_FOUND");
    let license = server.get(&format!("/licenses/{}", sold.license)).await.expect(200);
    assert_eq!(
        (&license["seats"]["in_use"], &license["seats"]["ghosts"]),
        (&json!(0), &json!(0))
    );
}

#[tokio::test]
async fn key_rotation_ends_activations_only_with_end_sessions() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation", "moves": 0})).await;
    let machine = Machine::number(1);
    let permit = machine.acquire(&server, &sold.key, &[]).await.expect(200);
    server.post(&path(&sold, "rotate-key"), json!({})).await.expect(200);
    machine.check(&server, &permit).await.expect(200);
    server
        .post(&path(&sold, "rotate-key"), json!({"end_sessions": true}))
        .await
        .expect(200);
    machine.check(&server, &permit).await.problem(410, "ACTIVATION_ENDED");
}

#[tokio::test]
async fn invalid_activation_settings_are_refused_and_the_error_names_the_field() {
    let server = TestServer::start().await;
    server.sell(json!({"seat": "activation"})).await;
    for (field, change) in [
        ("seat", json!({"seat": "floating"})),
        ("trial_seconds", json!({"trial_seconds": DAY})),
        ("holder", json!({"holder": "user"})),
        ("borrow_days", json!({"borrow_days": 7})),
        ("free_after_seconds", json!({"free_after_seconds": 30 * DAY})),
        ("check_every_seconds", json!({"check_every_seconds": 30 * DAY})),
        ("moves", json!({"seat": "floating", "moves": 3})),
    ] {
        let problem = server.patch("/plans/pro", change).await.problem(400, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], field, "{problem}");
    }
}

#[tokio::test]
async fn daily_activation_statistic_includes_activations_from_earlier_days() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"seat": "activation", "seats": 3})).await;
    let first = Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    leap(&server, &clock, Duration::from_secs(2 * DAY)).await;
    let second = Machine::number(2).acquire(&server, &sold.key, &[]).await.expect(200);
    leap(&server, &clock, Duration::from_secs(DAY)).await;
    Machine::number(1).deactivate(&server, &first).await.expect(200);
    let days = async |query: String| {
        let figure = server
            .get(&path(&sold, &format!("analytics/activations?{query}")))
            .await
            .expect(200);
        let counts = |day: &Value| ["activated", "deactivated", "in_use"].map(|name| day[name].as_u64().unwrap());
        let mut days: Vec<_> = figure["days"].as_array().unwrap().iter().map(counts).collect();
        // Remove repeated days, because a test that runs across midnight sees an extra day.
        days.dedup();
        days
    };
    assert_eq!(
        days(String::new()).await,
        [[0, 0, 0], [1, 0, 1], [0, 0, 1], [1, 0, 2], [0, 1, 1]]
    );
    assert_eq!(
        days(format!("to={}", text(&second["server_time"]))).await.last(),
        Some(&[1, 0, 2])
    );
}

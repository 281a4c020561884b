//! The most expensive calls that a key, a permit or a customer's token can make, and the limit on each.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures::{StreamExt, stream};
use ledger::Ledger;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use usher_node::keyed_hash::LookupKey;
use usher_node::limits::{ApiLimits, CustomerLimits};

use crate::activations::Machine;
use crate::fairness::with;
use crate::memory::full_and_free;
use crate::support::{Answer, Options, Sold, TestServer, client, text};

async fn with_session_capacity(sessions_stored_max: u64) -> TestServer {
    TestServer::with(with(CustomerLimits {
        sessions_stored_max,
        ..CustomerLimits::default()
    }))
    .await
}

impl TestServer {
    /// Returns a function that makes calls with an API token of the customer's admin.
    async fn as_customer(&self, sold: &Sold) -> impl AsyncFn(&str, &str, Value) -> Answer {
        let token = json!({"name": "script", "scope": "member-admin", "customer": sold.customer});
        let token = text(&self.post("/tokens", token).await.expect(201)["token"]);
        let license = self.url(&format!("/licenses/{}", sold.license));
        async move |method: &str, path: &str, body: Value| {
            let request = client().request(method.parse().unwrap(), format!("{license}/{path}"));
            Answer::of(request.bearer_auth(&token).json(&body)).await
        }
    }

    /// An acquire with a unique user and project name of the maximum length.
    async fn acquire_with_names(&self, key: &str, number: usize) -> Answer {
        let name = format!("{number:06}{}", "%F0%9D%95%8F".repeat(249));
        let request = self.client.post(self.url("/licenses/acquire"));
        let request = request.header("Usher-User", &name).header("Usher-Project", &name);
        Answer::of(request.json(&json!({"license_key": key, "hardware_id": "one-machine"}))).await
    }

    async fn warnings(&self) -> String {
        self.get("/cluster/limits").await.expect(200)["warnings"].to_string()
    }

    async fn another_customer_gets_a_seat(&self) {
        let plan = json!({"product": "coditect", "code": "other", "name": "Other"});
        self.post("/plans", plan).await.expect(201);
        let customer = self.post("/customers", json!({"name": "Bolt"})).await.expect(201);
        let license = json!({"plan": "other", "customer": customer["id"]});
        let key = text(&self.post("/licenses", license).await.expect(201)["license_key"]);
        self.acquire(&key, "paying-machine").await.expect(200);
    }
}

/// Makes calls until one gets 429. Returns how many succeeded, and the text of the 429.
async fn until_limited(most: usize, call: impl AsyncFn(usize) -> Answer) -> (usize, String) {
    for number in 0..most {
        let answer = call(number).await;
        if answer.status != 200 {
            return (number, text(&answer.problem(429, "RATE_LIMITED")["detail"]));
        }
    }
    panic!("none of {most} calls was limited");
}

#[tokio::test]
async fn trial_key_is_limited_to_a_few_sessions_per_machine_and_a_small_memory_quota() {
    let server = with_session_capacity(2_400).await;
    let sold = server
        .sell(json!({"seat": "activation", "trial_seconds": 86_400}))
        .await;
    let on_one = until_limited(100, async |_| server.acquire(&sold.key, "machine-0").await).await;
    assert!(on_one.0 == 32 && on_one.1.contains("This machine"), "{on_one:?}");
    let on_many = until_limited(150, async |at| {
        server.acquire(&sold.key, &format!("other-{:04}", at % 9)).await
    })
    .await;
    assert!(
        on_many.0 < 80 && on_many.1.contains("no room for more trials"),
        "{on_many:?}"
    );
    Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    server.another_customer_gets_a_seat().await;
}

#[tokio::test]
async fn trial_quota_error_names_the_remedy() {
    let server = with_session_capacity(400).await;
    let sold = server
        .sell(json!({"seat": "activation", "trial_seconds": 86_400}))
        .await;
    let start = async |number: usize| {
        Machine::number(number.try_into().unwrap())
            .acquire(&server, &sold.key, &[])
            .await
    };
    let (trials, _) = until_limited(150, start).await;
    start(0).await.expect(200);
    // A client without permit support, on a machine that already has a trial, still gets a session.
    server.acquire(&sold.key, "fingerprint-0").await.expect(200);
    let advice = format!("usher license update {} --seats {trials}", sold.license);
    assert!(server.warnings().await.contains(&advice), "{}", server.warnings().await);
}

#[tokio::test]
async fn memory_warning_names_no_license_when_many_small_licenses_fill_the_memory() {
    let server = with_session_capacity(600).await;
    let sold = server.sell(json!({"seats": 3})).await;
    let customer = server.as_customer(&sold).await;
    for number in 0..600 {
        let license = server.post("/licenses", json!({"plan": "pro", "customer": sold.customer}));
        let key = text(&license.await.expect(201)["license_key"]);
        for machine in 0..3 {
            let answer = server.acquire(&key, &format!("machine-{machine}")).await;
            if answer.status != 200 {
                answer.problem(503, "MEMORY_FULL");
                customer("PUT", "rules", many_hosts(0))
                    .await
                    .problem(503, "MEMORY_FULL");
                assert!(number > 50 && !server.warnings().await.contains("lic_"), "{number}");
                return;
            }
        }
    }
    panic!("the room is never full");
}

#[tokio::test]
async fn long_names_count_towards_the_memory_quota_which_staff_can_free_without_a_key_rotation() {
    let server = with_session_capacity(1_000).await;
    let sold = server.sell(json!({"seats": 25})).await;
    let first = server.acquire(&sold.key, "honest-machine").await.expect(200);
    let (sessions, why) = until_limited(300, async |number| server.acquire_with_names(&sold.key, number).await).await;
    assert!(
        (80..130).contains(&sessions) && why.contains("share of the server's memory"),
        "{sessions}: {why}"
    );
    let end = format!("usher license end-sessions {}", sold.license);
    assert!(server.warnings().await.contains(&end), "{}", server.warnings().await);
    server.another_customer_gets_a_seat().await;

    let ended = server
        .post(&format!("/licenses/{}/end-sessions", sold.license), json!({}))
        .await;
    assert_eq!(ended.expect(200)["seats"]["sessions"], 0);
    server
        .heartbeat(&text(&first["session_id"]))
        .await
        .problem(410, "SESSION_RELEASED");
    server.acquire(&sold.key, "honest-machine").await.expect(200);
}

#[tokio::test]
async fn key_rotation_by_a_customer_counts_as_a_move_for_each_permit_that_stays_valid() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1, "seat": "activation", "moves": 1})).await;
    let customer = server.as_customer(&sold).await;
    let new_key =
        async |end_sessions: bool| customer("POST", "rotate-key", json!({"end_sessions": end_sessions})).await;
    Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    let second = text(&new_key(true).await.expect(200)["license_key"]);
    let permit = Machine::number(2).acquire(&server, &second, &[]).await.expect(200);
    let refusal = text(&new_key(true).await.problem(409, "MOVES_USED_UP")["detail"]);
    assert!(
        refusal.contains("takes 1 move, and this license has 0 left"),
        "{refusal}"
    );
    new_key(false).await.expect(200);

    let returned = json!({"permit": permit["permit"]});
    Machine::number(2)
        .post(&server, "/activations/deactivate", &[], returned)
        .await
        .expect(200);
    let license = server.get(&format!("/licenses/{}", sold.license)).await.expect(200);
    assert_eq!(license["seats"]["ended_permits"], 2);
}

#[tokio::test]
async fn key_rotation_that_ends_sessions_answers_only_after_all_are_removed() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let started = stream::iter(0..450).map(async |_| server.acquire(&sold.key, "one-machine").await.expect(200));
    let seats: Vec<_> = started.buffered(32).collect().await;
    let rotate = format!("/licenses/{}/rotate-key", sold.license);
    let new = server.post(&rotate, json!({"end_sessions": true})).await.expect(200);
    assert_eq!(new["seats"]["sessions"], 0);
    server
        .heartbeat(&text(&seats[449]["session_id"]))
        .await
        .problem(410, "SESSION_REVOKED");
}

fn many_hosts(number: usize) -> Value {
    let hosts: Vec<_> = (0..510).map(|at| format!("{number:04}-{at:0248}")).collect();
    json!({"rules": [{"effect": "deny", "match": {"hosts": hosts}}]})
}

#[tokio::test]
async fn rule_changes_use_the_budget_by_size_and_unchanged_rules_are_not_stored() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let customer = server.as_customer(&sold).await;
    for _ in 0..2 {
        assert_eq!(customer("PUT", "rules", many_hosts(0)).await.expect(200)["version"], 1);
    }
    let (saved, _) = until_limited(40, async |number| {
        customer("PUT", "rules", many_hosts(1 + number)).await
    })
    .await;
    assert!(saved >= 15, "{saved}");
}

#[tokio::test]
async fn a_customer_can_upload_only_one_large_body_at_a_time() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let token = json!({"name": "first", "scope": "member-admin", "customer": sold.customer});
    let token = text(&server.post("/tokens", token).await.expect(201)["token"]);
    let customer = server.as_customer(&sold).await;
    let (translate, file) = (
        format!("/licenses/{}/rules/translate", sold.license),
        json!({"file": "GROUP g a"}),
    );

    let mut first = TcpStream::connect(server.server.api_address()).await.unwrap();
    let head = format!(
        "POST /api/v1{translate} HTTP/1.1\r\nhost: usher\r\nauthorization: Bearer {token}\r\n\
         content-type: application/json\r\ncontent-length: 65000\r\nexpect: 100-continue\r\n\r\n"
    );
    first.write_all(head.as_bytes()).await.unwrap();
    let mut status = [0; 12];
    first.read_exact(&mut status).await.unwrap();
    assert_eq!(&status, b"HTTP/1.1 100");

    let mut second = Box::pin(customer("POST", "rules/translate", file.clone()));
    assert!(
        tokio::time::timeout(Duration::from_millis(500), &mut second)
            .await
            .is_err()
    );
    server.post(&translate, file).await.expect(200);
    drop(first);
    second.await.expect(200);
}

#[tokio::test]
async fn permit_checks_over_one_activations_budget_get_429_and_other_activations_still_work() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 2, "seat": "activation"})).await;
    let [busy, calm] = [1, 2].map(Machine::number);
    let permit = busy.acquire(&server, &sold.key, &[]).await.expect(200);
    let other = calm.acquire(&server, &sold.key, &[]).await.expect(200);
    let (checks, why) = until_limited(300, async |_| busy.check(&server, &permit).await).await;
    assert!(checks >= 120 && why.contains("stays valid"), "{checks}: {why}");
    calm.check(&server, &other).await.expect(200);
}

#[tokio::test]
async fn report_too_large_for_memory_is_refused_and_reports_without_names_still_work() {
    let (full, free) = full_and_free(Options::default()).await;
    let sold = free.sell(json!({"seats": 1})).await;
    let started = stream::iter(0..1_200).map(async |at| free.acquire_with_names(&sold.key, at).await.expect(200));
    started.buffered(32).count().await;
    let statistic = |name: &str| format!("/licenses/{}/analytics/{name}", sold.license);
    let refused = full.get(&statistic("chargeback")).await.problem(400, "INVALID_REQUEST");
    assert!(text(&refused["detail"]).contains("choose a shorter one"), "{refused}");
    for name in ["chargeback?by=group", "units", "waiting", "peaks"] {
        full.get(&statistic(name)).await.expect(200);
    }
    free.get(&statistic("chargeback")).await.expect(200);
}

#[tokio::test]
async fn node_with_full_memory_refuses_new_rules_and_offline_activations() {
    let (full, free) = full_and_free(Options::default()).await;
    let sold = free.sell(json!({})).await;
    let customer = full.as_customer(&sold).await;
    customer("PUT", "rules", many_hosts(0))
        .await
        .problem(503, "MEMORY_FULL");
    let rules = format!("/licenses/{}/rules", sold.license);
    Answer::of(free.request("PUT", &rules).json(&many_hosts(0)))
        .await
        .expect(200);
    // The license now exceeds its memory quota too. The answer is still `MEMORY_FULL`, because waiting for the quota
    // would not help.
    let mut more = many_hosts(0);
    more["rules"] = json!([more["rules"][0], {"effect": "deny", "match": {"hosts": ["one-more"]}}]);
    customer("PUT", "rules", more).await.problem(503, "MEMORY_FULL");
    customer("PUT", "rules", json!({"rules": []})).await.expect(200);

    let plan = json!({"product": "coditect", "code": "home", "name": "Home", "seat": "activation"});
    free.post("/plans", plan).await.expect(201);
    let license = free
        .post("/licenses", json!({"plan": "home", "customer": "crm-1"}))
        .await
        .expect(201);
    let activate = format!("/licenses/{}/activate", text(&license["id"]));
    let request = Machine::number(1).request_file("return_1");
    full.post(&activate, request).await.problem(503, "MEMORY_FULL");
}

#[tokio::test]
async fn the_key_of_a_revoked_license_lists_no_computers() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let revoke = format!("/licenses/{}/revoke", sold.license);
    server.post(&revoke, json!({"reason": "stolen"})).await.expect(200);
    let list = server
        .public("POST", "/activations/list", &json!({"license_key": sold.key}))
        .await;
    list.problem(403, "LICENSE_REVOKED");
}

/// Forges a permit for another activation with a valid MAC, as an attacker with the lookup key could.
fn forged(lookup: &LookupKey, permit: &Value, activation: &str) -> Value {
    let permit = text(&permit["permit"]);
    let [header, claims, signature] = permit.split('.').collect::<Vec<_>>()[..] else {
        panic!("{permit}")
    };
    let mut claims: Value = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).unwrap()).unwrap();
    claims["act"] = activation.into();
    let plain = |value: &Value| value.to_string().replace(['"', '[', ']'], "").replace("null", "");
    let said = ["lic", "act", "seq", "since", "exp", "end", "hw"].map(|name| plain(&claims[name]));
    claims["mac"] = format!("{:032x}", lookup.permit(said.join("\n").as_bytes())).into();
    json!({"permit": format!("{header}.{}.{signature}", URL_SAFE_NO_PAD.encode(claims.to_string()))})
}

#[tokio::test]
async fn permit_forged_with_the_lookup_key_renews_an_activation_but_creates_none() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seat": "activation"})).await;
    let (machine, lookup) = (Machine::number(1), server.keys.secrets.lookup.clone());
    let permit = machine.acquire(&server, &sold.key, &[]).await.expect(200);
    // This activation id is from a future command number, so it looks like an activation that a restore has lost.
    let lost = forged(&lookup, &permit, "act_7fffffffffffffff");
    assert_eq!(
        machine.check(&server, &lost).await.expect(200)["activation"],
        permit["activation"]
    );

    let deactivate = format!("/licenses/{}/deactivate", sold.license);
    server
        .post(&deactivate, json!({"activation": permit["activation"]}))
        .await
        .expect(204);
    machine.check(&server, &lost).await.problem(404, "NOT_FOUND");
    assert_eq!(server.server.node().cluster().ledger(Ledger::activation_count), 0);
}

#[tokio::test]
async fn one_ip_address_cannot_fill_the_memory_with_unfinished_request_bodies() {
    let server = TestServer::with(Options {
        api_limits: ApiLimits {
            memory_bytes: Some(16 << 20),
            ..ApiLimits::default()
        },
        ..Options::default()
    })
    .await;
    let begin = async |_| {
        let mut connection = TcpStream::connect(server.server.api_address()).await.unwrap();
        let head = "POST /api/v1/licenses/acquire HTTP/1.1\r\nhost: usher\r\ncontent-type: application/json\r\n\
                    content-length: 65000\r\n\r\n{";
        connection.write_all(head.as_bytes()).await.unwrap();
        let mut status = [0; 12];
        let read = tokio::time::timeout(crate::support::SOON, connection.read_exact(&mut status)).await;
        read.map_or_default(|_| String::from_utf8_lossy(&status).into_owned())
    };
    let mut answers = stream::iter(0..12).map(begin).buffer_unordered(12);
    assert_eq!(answers.next().await.unwrap(), "HTTP/1.1 503");
    server.get("/products").await.expect(200);
}

#[tokio::test]
async fn trial_limit_per_ip_address_also_applies_when_a_full_node_replaces_ended_trials() {
    let (full, free) = full_and_free(Options::default()).await;
    let terms = json!({"seat": "activation", "trial_seconds": 86_400, "seats": 1});
    let sold = free.sell(terms).await;
    let extend = format!("/licenses/{}/extend-trial", sold.license);
    let start_and_end = async |node: &TestServer, number: usize| {
        let started = Machine::number(number.try_into().unwrap())
            .acquire(node, &sold.key, &[])
            .await;
        if started.status == 200 {
            let end = json!({"activation": started.body["activation"], "ends_at": "2020-01-01T00:00:00Z"});
            assert!(node.post(&extend, end).await.status < 300);
        }
        started
    };
    start_and_end(&free, 1_000).await.expect(200);
    full.get("/products").await.expect(200);
    let (trials, _) = until_limited(210, async |number| start_and_end(&full, number).await).await;
    assert_eq!(trials, 200);
}

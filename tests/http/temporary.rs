//! Extra seats until a date, and key changes with an overlap or with the end of all sessions.

use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use serde_json::{Value, json};

use crate::gate::Gate;
use crate::support::{Answer, Options, Sold, TestServer, free_address, leap, text, until, with_clock};

const HOUR: Duration = Duration::from_secs(3_600);

fn in_an_hour(server: &TestServer) -> String {
    let now = server.server.node().cluster().ledger(Ledger::at);
    let now = jiff::Timestamp::from_millisecond(now.ms().try_into().unwrap()).unwrap();
    format!("{:.3}", now + HOUR)
}

async fn record_of(server: &TestServer, command: &str) -> Value {
    until(command, async || {
        let page = server.get(&format!("/audit?event=changed&command={command}")).await;
        page.expect(200)["items"].get(0).cloned()
    })
    .await
}

#[tokio::test]
async fn extra_seats_expire_automatically_and_appear_in_the_history() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let path = format!("/licenses/{}", sold.license);
    let extra = json!({"seats": 2, "until": in_an_hour(&server)});
    let license = server
        .post(&format!("{path}/extra-seats"), extra.clone())
        .await
        .expect(200);
    assert_eq!(license["seats"]["limit"], 3);
    assert_eq!(license["seats"]["extra"], extra);
    server.acquire(&sold.key, "hardware-of-first").await.expect(200);
    let second = server.acquire(&sold.key, "hardware-of-second").await.expect(200);

    leap(&server, &clock, 2 * HOUR).await;
    let ended = record_of(&server, "end_extra_seats").await;
    assert_eq!(ended["actor"], "system");
    assert_eq!(
        ended["changes"],
        json!([{"field": "extra_seats", "before": extra, "after": null}])
    );
    server.heartbeat(&text(&second["session_id"])).await.expect(200);
    let third = server.acquire(&sold.key, "hardware-of-third").await;
    third.problem(409, "SEAT_LIMIT_REACHED");

    leap(&server, &clock, 2 * HOUR).await;
    let peaks = server.get(&format!("{path}/analytics/peaks")).await.expect(200);
    let hours = peaks["items"].as_array().unwrap();
    assert_eq!(hours[1]["capacity"], 3);
    assert_eq!(hours.last().unwrap()["capacity"], 1);
}

#[tokio::test]
async fn seat_total_for_invoices_excludes_overage_and_the_gap_between_expiry_and_renewal() {
    let (server, clock) = with_clock().await;
    let path = format!(
        "/licenses/{}",
        server.sell(json!({"seats": 5, "overage_max": 2})).await.license
    );
    let extend = async |end: Value| {
        let answer = server.post(&format!("{path}/extend"), json!({"expires_at": end})).await;
        answer.expect(200);
    };
    let seats = async |period: String| {
        let peaks = server.get(&format!("{path}/analytics/peaks?{period}")).await;
        peaks.expect(200)["seats_while_valid"].clone()
    };
    extend(json!(in_an_hour(&server))).await;
    leap(&server, &clock, 2 * HOUR).await;
    let from = in_an_hour(&server);
    leap(&server, &clock, 2 * HOUR).await;
    let to = in_an_hour(&server);
    leap(&server, &clock, 3 * HOUR).await;
    extend(Value::Null).await;
    assert_eq!(seats(format!("from={from}&to={to}")).await, 0);
    assert_eq!(seats(format!("from={from}")).await, 5);
    assert_eq!(seats(format!("to={to}")).await, 5);
    let peaks = server.get(&format!("{path}/analytics/peaks")).await.expect(200);
    assert_eq!(peaks["items"][1]["capacity"], 7);
}

#[tokio::test]
async fn rotated_key_works_and_is_searchable_until_its_overlap_ends() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"seats": 5})).await;
    let (path, end) = (format!("/licenses/{}/rotate-key", sold.license), in_an_hour(&server));
    let rotated = server.post(&path, json!({"old_key_until": end})).await.expect(200);
    assert_eq!(rotated["previous_key"]["until"], end);
    let seat = server.acquire(&sold.key, "hardware-of-first").await.expect(200);
    let found = server.get(&format!("/licenses?search={}", sold.key)).await.expect(200);
    assert_eq!(found["items"][0]["id"], sold.license);

    leap(&server, &clock, 2 * HOUR).await;
    assert_eq!(record_of(&server, "end_previous_key").await["subject"], sold.license);
    server
        .acquire(&sold.key, "hardware-of-second")
        .await
        .problem(404, "LICENSE_NOT_FOUND");
    server
        .acquire(&text(&rotated["license_key"]), "hardware-of-second")
        .await
        .expect(200);
    server.heartbeat(&text(&seat["session_id"])).await.expect(200);
}

#[tokio::test]
async fn rotating_a_leaked_key_can_end_all_its_sessions() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 5})).await;
    server.acquire(&sold.key, "hardware-of-first").await.expect(200);
    let path = format!("/licenses/{}/rotate-key", sold.license);
    for (body, field) in [
        (
            json!({"end_sessions": true, "old_key_until": "2099-01-01"}),
            "end_sessions",
        ),
        (json!({"old_key_until": "2020-01-01"}), "old_key_until"),
    ] {
        assert_eq!(server.post(&path, body).await.body["errors"][0]["field"], field);
    }
    let rotated = server.post(&path, json!({"end_sessions": true})).await.expect(200);
    assert_eq!(rotated["seats"]["sessions"], 0);
    server
        .acquire(&sold.key, "hardware-of-first")
        .await
        .problem(404, "LICENSE_NOT_FOUND");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn rotated_key_gets_no_seat_from_a_lagging_node() {
    let nodes = Box::pin(Lagging::start()).await;
    let sold = nodes.ahead.sell(json!({"seats": 5})).await;
    let path = format!("/licenses/{}", sold.license);
    nodes.behind.get(&path).await.expect(200);

    nodes.gate.set_open(false);
    let rotate = format!("{path}/rotate-key");
    nodes
        .ahead
        .post(&rotate, json!({"end_sessions": true}))
        .await
        .expect(200);
    let (answer, sessions) = nodes
        .meanwhile(nodes.behind.acquire(&sold.key, "hardware-of-first"), &sold)
        .await;
    answer.problem(404, "LICENSE_NOT_FOUND");
    assert_eq!(sessions, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn lagging_node_includes_the_granted_units_in_its_answer() {
    let nodes = Box::pin(Lagging::start()).await;
    let terms = json!({"units": {"cores": {"amount": 8}}, "default_use": {"cores": 2}});
    let sold = nodes.ahead.sell(terms).await;
    nodes
        .behind
        .get(&format!("/licenses/{}", sold.license))
        .await
        .expect(200);
    nodes.gate.set_open(false);
    let (answer, _) = nodes
        .meanwhile(nodes.behind.acquire(&sold.key, "hardware-of-first"), &sold)
        .await;
    assert_eq!(answer.expect(200)["units"], json!({"cores": 2}));
}

/// Three nodes, of which one gets no entries while the gate is closed.
struct Lagging {
    ahead: TestServer,
    behind: TestServer,
    gate: Arc<Gate>,
    _third: TestServer,
}

impl Lagging {
    async fn start() -> Self {
        let options = Options {
            peer_address: free_address(),
            ..Options::default()
        };
        let (ahead, gate) = (TestServer::with(options).await, Gate::open());
        let (third, behind) = (ahead.join().await, ahead.join_over(Arc::<Gate>::clone(&gate)).await);
        until("three votes", async || {
            let members = ahead.server.node().cluster().status().member_list.members;
            (members.iter().filter(|member| member.voter).count() == 3).then_some(())
        })
        .await;
        Self {
            ahead,
            behind,
            gate,
            _third: third,
        }
    }

    fn sessions(&self, sold: &Sold) -> usize {
        let license = sold.license.parse().unwrap();
        self.ahead
            .server
            .node()
            .cluster()
            .ledger(|ledger| ledger.sessions_of(license, None).count())
    }

    /// Opens the gate when the leader has decided an acquire. Returns its answer, and the sessions at that moment.
    async fn meanwhile(&self, acquire: impl Future<Output = Answer>, sold: &Sold) -> (Answer, usize) {
        let records = || self.ahead.audit_size();
        let before = records();
        let opened = async {
            until("the decision", async || (records() > before).then_some(())).await;
            let sessions = self.sessions(sold);
            self.gate.set_open(true);
            sessions
        };
        tokio::join!(acquire, opened)
    }
}

//! What statistics, refusals, the audit log and metrics show of a license with units, rules and a queue.

use std::sync::Arc;
use std::time::Duration;

use ledger::time::Span;
use serde_json::{Value, json};
use usher_reports::audit_export::{SignedTreeHead, verify};

use crate::support::{Answer, MovableClock, Sold, TestServer, leap, text, with_clock};

const HOUR: Duration = Duration::from_secs(3_600);

/// A license with 4 seats, 8 cores and 2 GPUs.
struct Pool {
    server: TestServer,
    clock: Arc<MovableClock>,
    sold: Sold,
}

impl Pool {
    async fn start() -> Self {
        let (server, clock) = with_clock().await;
        let terms = json!({
            "seats": 4, "ttl_seconds": 864_000, "heartbeat_seconds": 3_600,
            "units": {"cores": {"amount": 8}, "gpus": {"amount": 2}}, "default_use": {},
        });
        let sold = server.sell(terms).await;
        Self { server, clock, sold }
    }

    async fn acquire(&self, host: &str, cores: u32, headers: &[(&str, &str)]) -> Answer {
        let mut body = json!({"license_key": self.sold.key, "hardware_id": format!("hardware-of-{host}"), "client": {"hostname": host}});
        if cores > 0 {
            body["use"] = json!({"cores": cores});
        }
        let request = self
            .server
            .client
            .post(self.server.url("/licenses/acquire"))
            .json(&body);
        let headers = headers.iter().chain(&[("Usher-Protocol", "2")]);
        Answer::of(headers.fold(request, |request, (name, value)| request.header(*name, *value))).await
    }

    fn path(&self, rest: &str) -> String {
        format!("/licenses/{}/{rest}", self.sold.license)
    }

    async fn statistic(&self, statistic: &str) -> Value {
        self.server
            .get(&self.path(&format!("analytics/{statistic}")))
            .await
            .expect(200)
    }

    async fn set_rules(&self, rules: Value) {
        Answer::of(
            self.server
                .request("PUT", &self.path("rules"))
                .json(&json!({"rules": rules})),
        )
        .await
        .expect(200);
    }

    async fn last_refusal(&self) -> Value {
        let listed = self.server.get("/refusals").await.expect(200);
        self.server
            .get(&format!("/refusals/{}", text(&listed["items"][0]["id"])))
            .await
            .expect(200)
    }

    async fn explained(&self, problem: &Value) -> Value {
        let link = json!({"link": problem["explanation_url"]});
        self.server.public("POST", "/refusals/explain", &link).await.expect(200)
    }
}

/// Returns the values of these space-separated JSON fields as an array.
fn members(object: &Value, names: &str) -> Value {
    names.split(' ').map(|name| object[name].clone()).collect()
}

#[track_caller]
fn assert_near(found: &Value, expected: f64) {
    assert!(
        (found.as_f64().unwrap() - expected).abs() < 0.1,
        "{found} is not {expected}"
    );
}

#[tokio::test]
async fn statistics_show_the_use_of_units_by_day_and_by_project() {
    let pool = Pool::start().await;
    let first = pool
        .acquire("a", 6, &[("Usher-Project", "%3Dwing"), ("Usher-User", "ann")])
        .await
        .expect(200);
    pool.acquire("b", 2, &[]).await.expect(200);
    for _ in 0..2 {
        pool.acquire("c", 3, &[]).await.problem(409, "UNIT_LIMIT_REACHED");
    }
    leap(&pool.server, &pool.clock, HOUR).await;
    pool.server.release(&text(&first["session_id"])).await.expect(200);
    pool.server
        .patch(&pool.path("units"), json!({"own": {"cores": 12}}))
        .await
        .expect(200);
    leap(&pool.server, &pool.clock, HOUR).await;

    let units = pool.statistic("units").await["items"].clone();
    assert_eq!(
        members(&units[0], "unit amount peak refusals"),
        json!(["cores", 12, 8, 1])
    );
    assert_eq!(
        members(&units[1], "unit amount peak refusals"),
        json!(["gpus", 2, 0, 0])
    );
    assert_near(&units[0]["mean"], 5.0);
    assert!(
        text(&pool.statistic("units?format=csv").await).starts_with("unit,day,amount,peak,mean,refusals\r\ncores,")
    );

    let projects = pool.statistic("chargeback").await["items"].clone();
    for (row, (name, seat_hours, core_hours)) in [(json!("=wing"), 1.0, 6.0), (Value::Null, 2.0, 4.0)]
        .into_iter()
        .enumerate()
    {
        assert_eq!(members(&projects[row], "name sessions"), json!([name, 1]));
        assert_near(&projects[row]["seat_hours"], seat_hours);
        assert_near(&projects[row]["unit_hours"]["cores"], core_hours);
    }
    assert_eq!(pool.statistic("chargeback?by=user").await["items"][0]["name"], "ann");
    let table = text(&pool.statistic("chargeback?format=csv").await);
    assert!(
        table.starts_with("project,sessions,seat_hours,cores_hours,from,to,complete\r\n'=wing,1,"),
        "{table}"
    );
    assert!(table.contains("\r\nunknown,1,"), "{table}");

    // The chargeback for a period that begins after the sessions were granted still includes their units.
    let to: jiff::Timestamp = text(&pool.statistic("units").await["to"]).parse().unwrap();
    let late = pool.statistic(&format!("chargeback?from={}", to - HOUR / 2)).await["items"].clone();
    assert_eq!(late.as_array().unwrap().len(), 1);
    assert_near(&late[0]["unit_hours"]["cores"], 1.0);

    let what_if = pool.statistic("what-if?unit=cores&seats=2&step=2").await;
    assert_eq!(
        members(&what_if, "unit refusals items"),
        json!(["cores", 1, [{"seats": 2, "avoided": 0, "left": 1}, {"seats": 4, "avoided": 1, "left": 0}]])
    );
    assert_eq!(pool.statistic("what-if?unit=cores").await["items"][0]["seats"], 3);
    for (query, field) in [
        ("what-if?unit=disks", "unit"),
        ("what-if?step=2", "step"),
        ("chargeback?by=host", "by"),
    ] {
        let refused = pool.server.get(&pool.path(&format!("analytics/{query}"))).await;
        assert_eq!(refused.problem(400, "INVALID_REQUEST")["errors"][0]["field"], field);
    }
}

#[tokio::test]
async fn time_in_the_queue_shows_in_statistics_metrics_and_the_audit_log() {
    let pool = Pool::start().await;
    let server = &pool.server;
    pool.acquire("a", 8, &[("Usher-Project", "wing")]).await.expect(200);
    let ticket = pool
        .acquire("b", 4, &[("Usher-Wait", "true"), ("Usher-User", "bob")])
        .await
        .expect(202);
    for (metric, value) in [
        (r#"usher_units_limit{product="coditect",unit="cores"}"#, 8.0),
        (r#"usher_units_in_use{product="coditect",unit="cores"}"#, 8.0),
        (r#"usher_units_in_use{product="coditect",unit="gpus"}"#, 0.0),
        (r#"usher_tickets_waiting{product="coditect"}"#, 1.0),
    ] {
        assert_eq!(server.metric(metric).await, Some(value), "{metric}");
    }
    server.pass(&pool.clock, Span::from_secs(20)).await;
    assert_eq!(pool.statistic("waiting").await["waits"], 0);
    server.release(&text(&ticket["ticket"])).await.expect(200);

    let waiting = pool.statistic("waiting").await;
    assert_eq!(members(&waiting, "waits gave_up refused"), json!([1, 1, 0]));
    assert!(waiting["longest_seconds"].as_u64() >= Some(20), "{waiting}");
    let what_if = pool.statistic("what-if?unit=cores&seats=1").await;
    assert_eq!(
        members(&what_if, "waits items"),
        json!([1, [{"seats": 4, "avoided": 0, "left": 0, "waits_avoided": 1}]])
    );
    assert_eq!(pool.statistic("what-if").await.get("waits"), None);

    server
        .patch(&pool.path("units"), json!({"own": {"cores": 12}}))
        .await
        .expect(200);
    server
        .post(
            &pool.path("add-units"),
            json!({"unit": "gpus", "count": 2, "until": "2099-01-01T00:00:00Z"}),
        )
        .await
        .expect(200);
    pool.set_rules(json!([{"effect": "deny", "match": {"hosts": ["c"]}}]))
        .await;
    let records = async |filter: &str| server.get(&format!("/audit?{filter}")).await.expect(200)["items"].clone();
    assert_eq!(
        records("event=charged").await[0]["share"],
        json!({"use": {"cores": 8}, "units": {"cores": 8}, "project": "wing"})
    );
    let left = records("event=left_queue").await[0].clone();
    assert_eq!(members(&left, "reason host"), json!(["gave_up", "b"]));
    assert_eq!(
        members(&left["share"], "units system_user"),
        json!([{"cores": 4}, "bob"])
    );
    let changed = records("command=change_units").await;
    assert_eq!(changed[0]["changes"], json!([{"field": "units.cores", "after": 12}]));
    assert_eq!(changed[1]["reason"], "2 more gpus until 2099-01-01T00:00:00.000Z");
    assert!(
        records("command=set_plan_units").await[0]["changes"]
            .to_string()
            .contains(r#""amount":8"#)
    );
    assert_eq!(records("command=set_rules").await[0]["subject"], pool.sold.license);

    let checkpoint = server.post("/audit/checkpoints", json!({})).await.expect(200);
    let checkpoint: SignedTreeHead = serde_json::from_value(checkpoint).unwrap();
    let page = server
        .get(&format!("/audit/export?start=0&size={}", checkpoint.size))
        .await
        .expect(200);
    let export = checkpoint.line() + &text(&page["lines"]);
    verify(export.as_bytes(), &server.keys.secrets.roots, &[], drop).unwrap();
}

#[tokio::test]
async fn a_refusal_names_its_unit_and_who_held_it() {
    let pool = Pool::start().await;
    let first = pool.acquire("a", 4, &[]).await.expect(200);
    pool.acquire("a", 2, &[]).await.expect(200);
    pool.acquire("plain", 0, &[]).await.expect(200);
    let problem = pool.acquire("b", 3, &[]).await.problem(409, "UNIT_LIMIT_REACHED");
    pool.server.release(&text(&first["session_id"])).await.expect(200);
    let (refusal, explained) = (pool.last_refusal().await, pool.explained(&problem).await);
    for shown in [&refusal, &explained] {
        let expected = json!(["unit_limit_reached", "cores", 3, 8, 6, null, {"limit": 8, "in_use": 2, "free": 6}]);
        assert_eq!(
            members(shown, "reason unit wanted limit in_use free_by unit_now"),
            expected
        );
        assert!(
            text(&shown["next"][0]).starts_with("Enough cores are free now"),
            "{shown}"
        );
    }
    let holders = refusal["holders"]
        .as_array()
        .unwrap()
        .iter()
        .map(|holder| members(holder, "host sessions count"));
    assert_eq!(holders.collect::<Value>(), json!([["a", 2, 6]]));
}

#[tokio::test]
async fn a_refusal_names_its_rule_and_reserved_seats_do_not_count_as_free() {
    let pool = Pool::start().await;
    pool.set_rules(json!([
        {"effect": "deny", "match": {"hosts": ["denied"]}},
        {"effect": "maximum", "unit": "cores", "count": 4},
        {"effect": "reserve", "count": 3, "match": {"hosts": ["lab-*"]}},
    ]))
    .await;
    pool.acquire("a", 2, &[]).await.expect(200);
    for (host, cores, expected) in [
        ("denied", 1, json!(["denied_by_rule", "seats", 1, null, null])),
        ("lab-1", 3, json!(["rule_limit_reached", "cores", 2, null, null])),
        ("b", 0, json!(["seat_limit_reached", "seats", null, 3, null])),
        ("c", 0, json!(["seat_limit_reached", "seats", null, 3, null])),
    ] {
        let explained = pool.explained(&pool.acquire(host, cores, &[]).await.body).await;
        for shown in [pool.last_refusal().await, explained] {
            assert_eq!(members(&shown, "reason unit rule kept free_by"), expected);
            assert!(!shown["next"].to_string().contains("free now"), "{shown}");
        }
    }
    let denied = pool.server.get("/refusals?reason=denied_by_rule").await.expect(200);
    assert_eq!(denied["items"].as_array().unwrap().len(), 1);
    let rows = pool.statistic("what-if?seats=2").await["items"].clone();
    assert_eq!([&rows[0]["avoided"], &rows[1]["avoided"]], [1, 2]);
}

#[tokio::test]
async fn an_outage_counts_only_for_the_session_that_sends_a_heartbeat_after_it() {
    let (server, clock) = with_clock().await;
    let terms = json!({
        "seats": 3, "ttl_seconds": 60, "heartbeat_seconds": 20, "units": {"cores": {"amount": 16}}, "default_use": {},
    });
    let sold = server.sell(terms).await;
    let pool = Pool { server, clock, sold };
    pool.acquire("killed", 8, &[("Usher-Project", "killed")])
        .await
        .expect(200);
    let survivor = pool
        .acquire("alive", 2, &[("Usher-Project", "alive")])
        .await
        .expect(200);
    leap(&pool.server, &pool.clock, 72 * HOUR).await;
    let core_hours = async || {
        let rows = pool.statistic("chargeback").await["items"].clone();
        let row = |name: &str| rows.as_array().unwrap().iter().find(|row| row["name"] == name).cloned();
        ["killed", "alive"].map(|name| row(name).unwrap()["unit_hours"]["cores"].as_f64().unwrap().round())
    };
    assert_eq!(core_hours().await.map(Value::from), [0.0, 0.0]);

    // The hour of the restart has a grant, which the ledger counts on top of the dead session.
    let newcomer = pool.acquire("new", 1, &[]).await.expect(200);
    let release = json!({"session_id": newcomer["session_id"]});
    pool.server
        .public("POST", "/licenses/release", &release)
        .await
        .expect(200);
    let session = json!({"session_id": survivor["session_id"]});
    for _ in 0..2 {
        pool.server
            .public("PUT", "/licenses/heartbeat", &session)
            .await
            .expect(200);
        assert_eq!(core_hours().await.map(Value::from), [0.0, 144.0]);
        pool.server.pass(&pool.clock, Span::from_secs(40)).await;
    }
    let records = pool.server.get("/audit?event=unconfirmed").await.expect(200);
    assert_eq!(records["items"].as_array().unwrap().len(), 1, "{records}");
    assert_eq!(core_hours().await.map(Value::from), [0.0, 144.0]);
    let hours = pool.server.get(&pool.path("usage")).await.expect(200);
    for hours in [hours, pool.statistic("peaks").await] {
        let peaks = hours["items"]
            .as_array()
            .unwrap()
            .iter()
            .map(|hour| hour["peak"].as_u64().unwrap());
        // Two at the start, perhaps across the end of an hour, and two after the restart.
        let above_one: Vec<u64> = peaks.filter(|peak| *peak > 1).collect();
        assert!(above_one == [2, 2] || above_one == [2, 2, 2], "{hours}");
    }
}

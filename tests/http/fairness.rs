//! One customer cannot harm another: budgets for refusals, sessions and changes, and shares of streams.

use std::sync::Arc;
use std::time::Duration;

use ledger::row::Row;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use usher_node::limits::{ApiLimits, CustomerLimits};

use crate::people::{PASSWORD, Person};
use crate::support::{Answer, MovableClock, Options, Sold, TestServer, free_address, leap, text, until};

/// Small limits. A license with one seat gets budgets of 8 refusals, 8 changes and 44 sessions.
fn small() -> CustomerLimits {
    CustomerLimits {
        refusals_per_hour: 1,
        changes_per_hour: 1,
        sessions_per_seat_hour: 1,
        ..CustomerLimits::default()
    }
}

pub(crate) fn with(customers: CustomerLimits) -> Options {
    Options {
        api_limits: ApiLimits {
            customers,
            ..ApiLimits::default()
        },
        ..Options::default()
    }
}

impl TestServer {
    /// The key of a second customer's license.
    async fn sell_to_another(&self) -> String {
        let customer = json!({"name": "Bolt", "reference": "crm-2"});
        self.post("/customers", customer).await.expect(201);
        let license = self.post("/licenses", json!({"plan": "pro", "customer": "crm-2"}));
        text(&license.await.expect(201)["license_key"])
    }

    async fn sell_and_revoke(&self) -> Sold {
        let sold = self.sell(json!({"seats": 1})).await;
        let path = format!("/licenses/{}/revoke", sold.license);
        self.post(&path, json!({"reason": "published"})).await.expect(200);
        sold
    }

    async fn refuse(&self, revoked: &Sold, times: usize) {
        for _ in 0..times {
            let refused = self.acquire(&revoked.key, "flooding-machine").await;
            refused.problem(403, "LICENSE_REVOKED");
        }
    }

    /// Acquires and releases on the machines with these numbers until an acquire fails. Returns the number of sessions.
    async fn churn(&self, key: &str, machines: impl IntoIterator<Item = usize>) -> usize {
        for (sessions, machine) in machines.into_iter().take(500).enumerate() {
            let answer = self.acquire(key, &format!("machine-{machine}")).await;
            if answer.status != 200 {
                assert!(answer.problem(429, "RATE_LIMITED")["retry_after"].as_u64() > Some(0));
                return sessions;
            }
            self.release(&text(&answer.body["session_id"])).await.expect(200);
        }
        panic!("no acquire was limited");
    }

    /// Returns each limit that was reached, with the number of calls that it limited.
    async fn limited(&self) -> Vec<(String, u64)> {
        let limits = self.get("/cluster/limits").await.expect(200);
        let pair = |item: &Value| (text(&item["limit"]), item["calls"].as_u64().unwrap());
        limits["limited"].as_array().unwrap().iter().map(pair).collect()
    }
}

#[tokio::test]
async fn refusals_beyond_the_budget_keep_their_error_code_but_are_counted_instead_of_stored() {
    let server = TestServer::with(with(small())).await;
    let sold = server.sell_and_revoke().await;
    let before = server.audit_size();
    server.refuse(&sold, 50).await;
    let recorded = server.audit_size() - before;
    assert_eq!(recorded, 5, "half of the budget, and the holder's part of the rest");
    let is_refusal = |row: &&Row| matches!(row, Row::Answer(answer) if format!("{answer:?}").contains("Revoked"));
    assert_eq!(server.rows().iter().filter(is_refusal).count(), 5);

    let license = format!("/licenses/{}", sold.license);
    let hours = server.get(&format!("{license}/usage")).await.expect(200);
    let sum = |member: &str| -> u64 {
        let hours = hours["items"].as_array().unwrap().iter();
        hours.filter_map(|hour| hour[member]["license_revoked"].as_u64()).sum()
    };
    assert_eq!((sum("refusals"), sum("refusals_counted")), (5, 45));
    let peaks = server.get(&format!("{license}/analytics/peaks")).await.expect(200);
    assert_eq!(peaks["refusals_counted"], 45);
    assert_eq!(server.get("/summary").await.expect(200)["refusals"]["counted"], 45);
    assert_eq!(server.limited().await, [("refusals".to_owned(), 45)]);
    let warning = text(&server.get("/cluster/limits").await.expect(200)["warnings"][0]);
    assert!(warning.contains(&sold.license) && warning.contains("Acme"), "{warning}");
    let metric = server.metric("usher_limited_calls_total{limit=\"refusals\"}").await;
    assert_eq!(metric, Some(45.0));
}

#[tokio::test]
async fn flood_of_refusals_does_not_cost_other_users_their_explanation_link_or_their_seat() {
    let server = TestServer::with(with(small())).await;
    let sold = server.sell(json!({"seats": 1})).await;
    let seat = server.acquire(&sold.key, "first-machine").await.expect(200);
    let has_link = async |machine| {
        let refused = server.acquire(&sold.key, machine).await;
        refused.problem(409, "SEAT_LIMIT_REACHED")["explanation_url"].is_string()
    };
    for attempt in 0..30 {
        assert_eq!(has_link("flooding-machine").await, attempt < 5);
    }
    assert!(has_link("another-machine").await);
    server.release(&text(&seat["session_id"])).await.expect(200);
    server.acquire(&sold.key, "another-machine").await.expect(200);
}

#[tokio::test]
async fn repeating_or_reusing_a_request_id_does_not_get_around_the_budgets() {
    let server = TestServer::with(with(small())).await;
    let sold = server.sell(json!({"seats": 1})).await;
    let acquire = async |machine: &str, replaces: Option<&str>| {
        let body = json!({
            "license_key": sold.key, "hardware_id": machine, "request_id": "request-0001", "replaces": replaces,
        });
        server.public("POST", "/licenses/acquire", &body).await
    };
    let session = text(&acquire("first-machine", None).await.expect(200)["session_id"]);
    acquire("other-machine", None).await.problem(409, "SEAT_LIMIT_REACHED");
    let before = server.audit_size();
    for _ in 0..60 {
        assert_eq!(acquire("first-machine", None).await.expect(200)["session_id"], session);
        let reused = acquire("other-machine", Some(&session)).await;
        reused.problem(409, "REQUEST_ID_REUSED");
    }
    assert_eq!(server.audit_size() - before, 4);
    server.release(&session).await.expect(200);
    acquire("other-machine", None).await.problem(409, "SEAT_LIMIT_REACHED");
}

#[tokio::test]
async fn session_budget_limits_the_busiest_holder_first_then_the_license_and_never_heartbeats() {
    let clock = Arc::new(MovableClock::default());
    let server = TestServer::with(Options {
        clock: clock.clone(),
        ..with(small())
    })
    .await;
    let sold = server.sell(json!({"seats": 2})).await;
    let kept = text(&server.acquire(&sold.key, "steady-machine").await.expect(200)["session_id"]);
    let by_one = server.churn(&sold.key, std::iter::repeat(0)).await;
    let by_many = server.churn(&sold.key, 1..).await;
    assert!(by_one > 20 && by_many > 20, "{by_one} and {by_many}");
    assert_eq!(1 + by_one + by_many, 48);
    assert_eq!(server.limited().await, [("sessions".to_owned(), 2)]);

    server.heartbeat(&kept).await.expect(200);
    server.release(&kept).await.expect(200);
    let other = server.sell_to_another().await;
    server.acquire(&other, "machine-0").await.expect(200);
    let license = format!("/licenses/{}", sold.license);
    let reason = json!({"reason": "too busy"});
    server.post(&format!("{license}/suspend"), reason).await.expect(200);
    for _ in 0..30 {
        let refused = server.acquire(&sold.key, "machine-0").await;
        refused.problem(403, "LICENSE_SUSPENDED");
    }
    server
        .post(&format!("{license}/reinstate"), json!({}))
        .await
        .expect(200);
    leap(&server, &clock, Duration::from_secs(3_600)).await;
    assert_eq!(server.churn(&sold.key, 100..).await, 12);
}

#[tokio::test]
async fn one_license_cannot_fill_the_session_memory_and_long_texts_count_more() {
    let server = TestServer::with(with(CustomerLimits {
        sessions_stored_max: 180,
        ..CustomerLimits::default()
    }))
    .await;
    let sold = server.sell(json!({"seats": 1_000_000})).await;
    let long = "\u{1d518}".repeat(128);
    let client = json!({"hostname": long, "app": long, "version": long, "os": long});
    let body = json!({"license_key": sold.key, "hardware_id": "talkative", "client": client});
    server.public("POST", "/licenses/acquire", &body).await.expect(200);
    assert_eq!(server.metric("usher_sessions_stored").await, Some(4.0));
    let sessions = server.churn(&sold.key, 0..).await;
    // An ended session takes about a third of the memory of a live one.
    assert!((450..=530).contains(&sessions), "{sessions}");
    let warnings = server.get("/cluster/limits").await.expect(200)["warnings"].to_string();
    assert!(warnings.contains("has room for 180"), "{warnings}");
    let other = server.sell_to_another().await;
    server.acquire(&other, "machine-0").await.expect(200);
}

async fn rename(server: &TestServer, person: &Person, name: &str) -> Answer {
    server.call_as(person, "PATCH", "/me", json!({"name": name})).await
}

#[tokio::test]
async fn a_customers_changes_and_sign_ins_are_limited_for_the_busiest_person_first() {
    let server = TestServer::with(with(CustomerLimits {
        changes_per_hour: 4,
        ..small()
    }))
    .await;
    server.sell(json!({"seats": 1})).await;
    let ann = server.person("ann@acme.example", "Ann", "member", Some("crm-1")).await;
    let bob = server.person("bob@acme.example", "Bob", "member", Some("crm-1")).await;
    let staff = server.person("sue@vendor.example", "Sue", "support", None).await;
    let mut statuses = Vec::new();
    for number in 0..25 {
        rename(&server, &staff, &format!("Sue {number}")).await.expect(200);
        statuses.push(rename(&server, &ann, &format!("Ann {number}")).await.status);
    }
    assert_eq!(statuses, [[200; 9].as_slice(), &[429; 16]].concat());
    let before = server.audit_size();
    let token = server.call_as(&ann, "POST", "/me/user-tokens", json!({})).await;
    token.problem(429, "RATE_LIMITED");
    let sign_in = json!({"email": ann.email, "password": PASSWORD});
    let signed_in = server.public("POST", "/logins", &sign_in).await;
    signed_in.problem(429, "RATE_LIMITED");
    assert_eq!(server.audit_size(), before);
    assert_eq!(server.limited().await, [("changes".to_owned(), 18)]);

    // Rate-limited sign-ins do not count as wrong passwords, so they do not lock out others at the same IP address.
    for _ in 0..12 {
        server
            .public("POST", "/logins", &sign_in)
            .await
            .problem(429, "RATE_LIMITED");
    }
    let as_staff = json!({"email": staff.email, "password": PASSWORD});
    server.public("POST", "/logins", &as_staff).await.expect(201);

    rename(&server, &bob, "Robert").await.expect(200);
    Answer::of(server.with_cookie("GET", "/licenses", &ann.cookie))
        .await
        .expect(200);
    let signed_out = server.call_as(&ann, "DELETE", "/logins/current", json!({})).await;
    signed_out.expect(204);
}

#[tokio::test]
async fn no_op_change_of_the_own_account_writes_no_audit_record() {
    let server = TestServer::start().await;
    let ann = server.person("ann@vendor.example", "Ann", "support", None).await;
    let before = server.audit_size();
    assert_eq!(rename(&server, &ann, "Ann").await.expect(200)["name"], "Ann");
    server.call_as(&ann, "PATCH", "/me", json!({})).await.expect(200);
    assert_eq!(server.audit_size(), before);
    let outdated = server.call_as(&ann, "PATCH", "/me", json!({"if_version": 99})).await;
    outdated.problem(409, "CONFLICT");
}

#[tokio::test]
async fn one_member_cannot_use_up_the_event_streams_of_staff_or_other_customers() {
    let server = TestServer::start().await;
    server.sell(json!({"seats": 1})).await;
    server.sell_to_another().await;
    let ann = server.person("ann@acme.example", "Ann", "member", Some("crm-1")).await;
    let bob = server.person("bob@bolt.example", "Bob", "member", Some("crm-2")).await;
    let open = async |person: &Person| {
        let request = server.with_cookie("GET", "/sessions/stream", &person.cookie);
        request.send().await.unwrap()
    };
    let mut streams = Vec::new();
    for number in 0..40 {
        streams.push(open(&ann).await);
        assert_eq!(streams[number].status(), if number < 32 { 200 } else { 429 });
    }
    assert_eq!(open(&bob).await.status(), 200);
    server.get("/sessions/stream?seconds=0").await.expect(200);
    assert_eq!(server.limited().await, [("streams".to_owned(), 8)]);
    streams.clear();
    until("a free place", async || {
        (open(&ann).await.status() == 200).then_some(())
    })
    .await;
}

#[tokio::test]
async fn refusal_counts_reach_the_other_nodes_exactly_once() {
    let server = TestServer::with(Options {
        peer_address: free_address(),
        ..with(small())
    })
    .await;
    let sold = server.sell_and_revoke().await;
    server.refuse(&sold, 20).await;
    let other = server.join().await;
    for calls in [15, 25] {
        let expected = [("refusals".to_owned(), calls)];
        let has_arrived = async || {
            assert_eq!(server.limited().await, expected);
            (other.limited().await == expected).then_some(())
        };
        until("the count on the other node", has_arrived).await;
        server.refuse(&sold, 10).await;
    }
}

#[tokio::test]
async fn stored_refusal_counts_are_deleted_once_no_statistic_can_need_them() {
    let clock = Arc::new(MovableClock::default());
    let server = TestServer::with(Options {
        clock: clock.clone(),
        ..with(small())
    })
    .await;
    server.refuse(&server.sell_and_revoke().await, 20).await;
    let has_documents = || server.rows().iter().any(|row| matches!(row, Row::Document(_)));
    until("the stored count", async || has_documents().then_some(())).await;
    leap(&server, &clock, Duration::from_hours(368 * 24)).await;
    until("its deletion", async || (!has_documents()).then_some(())).await;
}

#[tokio::test]
async fn stripe_webhook_is_refused_before_its_body_is_read_if_stripe_is_not_connected() {
    let server = TestServer::start().await;
    let mut stream = TcpStream::connect(server.server.api_address()).await.unwrap();
    let head = "POST /api/v1/billing/webhook HTTP/1.1\r\nHost: a\r\nContent-Length: 1000000\r\n\r\n";
    stream.write_all(head.as_bytes()).await.unwrap();
    let mut status = [0; 12];
    stream.read_exact(&mut status).await.unwrap();
    assert_eq!(&status, b"HTTP/1.1 400");
}

#[tokio::test]
async fn paging_as_a_member_returns_exactly_the_licenses_of_their_customer() {
    let server = TestServer::start().await;
    let mut own = vec![server.sell(json!({"seats": 1})).await.license];
    server.sell_to_another().await;
    for seats in 2..6 {
        let license = json!({"plan": "pro", "customer": "crm-1", "seats": seats});
        own.push(text(&server.post("/licenses", license).await.expect(201)["id"]));
    }
    let ann = server.person("ann@acme.example", "Ann", "member", Some("crm-1")).await;
    let listed = async |query: &str| {
        let (mut ids, mut cursor) = (Vec::new(), String::new());
        loop {
            let path = format!("/licenses?limit=2{query}{cursor}");
            let page = Answer::of(server.with_cookie("GET", &path, &ann.cookie))
                .await
                .expect(200);
            ids.extend(page["items"].as_array().unwrap().iter().map(|item| text(&item["id"])));
            match page["next_cursor"].as_str() {
                Some(next) => cursor = format!("&cursor={next}"),
                None => return ids,
            }
        }
    };
    assert_eq!(listed("&sort=free").await, own);
    own.sort();
    assert_eq!(listed("").await, own);
    assert_eq!(listed("&customer=crm-2").await, [""; 0]);
}

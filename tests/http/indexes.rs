//! Lists and totals from indexes equal those from a scan, after every kind of change. A node with little memory scans.

use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::time::Span;
use serde_json::{Value, json};
use tokio::time::Instant;
use usher_api::Timestamp;

use crate::lists::walk;
use crate::memory::full_and_free;
use crate::support::{Answer, MovableClock, Options, SOON, TestServer, leap, text};

const LISTS: [&str; 25] = [
    "licenses?sort=customer",
    "licenses?sort=product&order=desc",
    "licenses?sort=in_use&order=desc",
    "licenses?sort=free",
    "licenses?sort=ends",
    "licenses?sort=created&status=active",
    "licenses?sort=created&status=expired",
    "licenses?sort=created&status=not_started",
    "licenses?status=suspended",
    "licenses?sort=ends&plan=home&product=coditect",
    "licenses?sort=ends&plan=unknown",
    "licenses?sort=ends&ends_by=2098-01-01",
    "licenses?sort=customer&search=ZÜRICH",
    "licenses?sort=customer&search=m-",
    "licenses?sort=customer&search=ann@example.com",
    "licenses?search=crm-2",
    "customers?sort=name",
    "customers?sort=created&order=desc",
    "customers?sort=licenses",
    "customers?sort=in_use",
    "customers?search=zürich",
    "people?sort=name",
    "people?sort=email&role=operator",
    "people?sort=created&search=example",
    "people?search=cleo",
];

struct Nodes {
    scanning: TestServer,
    indexed: TestServer,
}

impl Nodes {
    /// Compares a list on both nodes. Cursors contain the sort keys, so a page of one row also reveals an outdated key
    /// that has not changed the order.
    async fn compare(&self, list: &str, after: &str) -> usize {
        let (mut cursor, mut rows) = (String::new(), 0);
        loop {
            let path = format!("/{list}&limit=1{cursor}");
            let page = async |node: &TestServer| {
                let page = node.get(&path).await.expect(200);
                [&page["items"][0]["id"], &page["total"], &page["next_cursor"]].map(Value::clone)
            };
            let (found, expected) = tokio::join!(page(&self.indexed), page(&self.scanning));
            assert_eq!(found, expected, "{path} after {after}");
            rows += usize::from(!found[0].is_null());
            let Some(next) = found[2].as_str() else { return rows };
            cursor = format!("&cursor={next}");
        }
    }

    async fn compare_all(&self, after: &str) {
        futures::future::join_all(LISTS.map(|list| self.compare(list, after))).await;
        // A tick can happen between the answers of the two nodes, so retry. An outdated index would stay wrong.
        let deadline = Instant::now() + SOON / 3;
        loop {
            let (found, expected) = tokio::join!(totals(&self.indexed), totals(&self.scanning));
            if found == expected || Instant::now() > deadline {
                return assert_eq!(found, expected, "after {after}");
            }
        }
    }

    async fn change(&self, method: &str, path: &str, body: Value) -> Value {
        let request = self.indexed.request(method, path);
        let answer = Answer::of(if body.is_null() { request } else { request.json(&body) }).await;
        assert!(answer.status < 300, "{method} {path}: {}", answer.body);
        self.compare_all(&format!("{method} {path} {body}")).await;
        answer.body
    }

    async fn license(&self, new: Value) -> (String, String) {
        let license = self.change("POST", "/licenses", new).await;
        (
            format!("/licenses/{}", text(&license["id"])),
            text(&license["license_key"]),
        )
    }

    fn in_hours(&self, hours: u64) -> Timestamp {
        let now = self.scanning.server.node().cluster().ledger(Ledger::at);
        Timestamp(now.after(Span::from_secs(hours * 3_600)))
    }
}

/// The overview, and the metrics of products.
async fn totals(node: &TestServer) -> (Value, Vec<String>) {
    let mut summary = node.get("/summary").await.expect(200);
    summary["at"].take();
    let metrics = node.fetch(&node.ops_url("/metrics")).await;
    let of_products = metrics.lines().filter(|line| line.contains("{product="));
    (summary, of_products.map(str::to_owned).collect())
}

async fn with_clock() -> (Nodes, Arc<MovableClock>) {
    let clock = Arc::new(MovableClock::default());
    let options = Options {
        clock: clock.clone(),
        ..Options::default()
    };
    (nodes(options).await, clock)
}

async fn nodes(options: Options) -> Nodes {
    let (scanning, indexed) = full_and_free(options).await;
    indexed.sell(json!({"seats": 9})).await;
    let customer = json!({"name": "Bolt", "reference": "crm-2"});
    indexed.post("/customers", customer).await.expect(201);
    Nodes { scanning, indexed }
}

#[tokio::test]
async fn indexed_lists_match_a_scan_after_catalogue_changes() {
    let nodes = nodes(Options::default()).await;
    let home = json!({"product": "coditect", "code": "home", "name": "Home", "seats": 3});
    nodes.change("POST", "/plans", home).await;
    let (license, old_key) = nodes.license(json!({"plan": "pro", "customer": "crm-2"})).await;
    nodes.change("PATCH", &license, json!({"plan": "home"})).await;
    nodes
        .change("PATCH", "/customers/crm-2", json!({"name": "Aare Zürich"}))
        .await;
    nodes
        .change("PATCH", "/plans/home", json!({"name": "Villa", "seats": 4}))
        .await;
    nodes
        .change("PATCH", "/products/coditect", json!({"name": "Studio"}))
        .await;
    for (verb, body) in [
        ("extra-seats", json!({"seats": 20, "until": nodes.in_hours(1)})),
        ("end-extra-seats", json!({})),
        ("extend", json!({"expires_at": "2097-01-01"})),
        ("suspend", json!({"reason": "unpaid"})),
        ("reinstate", json!({})),
        ("move", json!({"customer": "crm-1"})),
    ] {
        nodes.change("POST", &format!("{license}/{verb}"), body).await;
    }
    let rotate = json!({"old_key_until": nodes.in_hours(1)});
    let rotated = nodes.change("POST", &format!("{license}/rotate-key"), rotate).await;
    for search in [
        old_key,
        text(&rotated["license_key"]),
        text(&rotated["key_hint"]),
        text(&rotated["id"]),
    ] {
        assert_eq!(
            nodes.compare(&format!("licenses?search={search}"), "a new key").await,
            1
        );
    }
}

#[tokio::test]
async fn indexed_lists_match_a_scan_after_seats_are_acquired_and_released() {
    let nodes = nodes(Options::default()).await;
    for plan in [
        json!({"product": "coditect", "code": "home", "name": "Home", "seats": 3, "seat": "activation"}),
        json!({"product": "coditect", "code": "team", "name": "Team", "seats": 3, "holder": "named_user"}),
    ] {
        nodes.indexed.post("/plans", plan).await.expect(201);
    }
    let mut license = String::new();
    for plan in ["pro", "home"] {
        let key;
        (license, key) = nodes.license(json!({"plan": plan, "customer": "crm-2"})).await;
        let seat = nodes.indexed.acquire(&key, "first-machine").await.expect(200);
        nodes.compare_all("an acquire").await;
        nodes.indexed.release(&text(&seat["session_id"])).await.expect(200);
        nodes.compare_all("a release").await;
    }
    let (activations, _) = walk(&nodes.indexed, &format!("{license}/activations?limit=1")).await;
    let end = json!({"activation": activations[0]["id"]});
    nodes.change("POST", &format!("{license}/deactivate"), end).await;
    let (license, _) = nodes.license(json!({"plan": "team", "customer": "crm-2"})).await;
    nodes
        .change(
            "POST",
            &format!("{license}/assign"),
            json!({"email": "ann@example.com"}),
        )
        .await;
}

#[tokio::test]
async fn indexed_lists_match_a_scan_as_time_passes() {
    let (nodes, clock) = with_clock().await;
    let (start, end) = (nodes.in_hours(1), nodes.in_hours(3));
    let new = json!({"plan": "pro", "customer": "crm-2", "starts_at": start, "expires_at": end, "late_seconds": 7_200});
    nodes.license(new).await;
    for active in [2, 2, 1] {
        leap(&nodes.scanning, &clock, Duration::from_secs(7_200)).await;
        nodes.compare_all("two hours").await;
        assert_eq!(
            nodes.compare("licenses?sort=ends&status=active", "two hours").await,
            active
        );
    }
}

#[tokio::test]
async fn indexed_totals_match_a_scan_as_licenses_approach_their_end() {
    let (nodes, clock) = with_clock().await;
    let [end, updates_end] = [100, 95].map(|days| nodes.in_hours(days * 24));
    let new = json!({"plan": "pro", "customer": "crm-2", "expires_at": end, "updates_until": updates_end});
    nodes.license(new).await;
    // Add a license that stays in the group which the other one leaves. Only then would an outdated index show.
    nodes.license(json!({"plan": "pro", "customer": "crm-2"})).await;
    for ending in [[0, 0, 1], [0, 1, 1], [1, 1, 1], [0, 0, 0]] {
        leap(&nodes.scanning, &clock, Duration::from_hours(26 * 24)).await;
        nodes.compare_all("26 days").await;
        let summary = nodes.indexed.get("/summary").await.expect(200);
        assert_eq!(
            ["days_30", "days_60", "days_90"].map(|days| &summary["ending"][days]),
            ending.each_ref()
        );
    }
}

#[tokio::test]
async fn indexed_totals_match_a_scan_for_refusals_offline_apps_and_units() {
    let (nodes, clock) = with_clock().await;
    let pool = json!({
        "product": "coditect", "code": "pool", "name": "Pool", "seats": 5, "units": {"cores": {"amount": 8}},
        "default_use": {"cores": 2}, "offline": "lenient",
    });
    let one = json!({"product": "coditect", "code": "one", "name": "One", "seats": 1});
    // The license of the plan `twin` has the same statistics as that of `one`, until the shorter offline grace ends.
    let twin = json!({"product": "coditect", "code": "twin", "name": "Twin", "seats": 1});
    let mut license = String::new();
    for (mut plan, grace) in [(one, 600), (twin, 6_000), (pool, 600)] {
        for (term, seconds) in [("ttl_seconds", 60), ("heartbeat_seconds", 20), ("grace_seconds", grace)] {
            plan[term] = json!(seconds);
        }
        nodes.change("POST", "/plans", plan.clone()).await;
        let key;
        (license, key) = nodes.license(json!({"plan": plan["code"], "customer": "crm-2"})).await;
        for machine in ["first-machine", "second-machine"] {
            let body = json!({"license_key": key, "hardware_id": machine});
            let acquire = nodes.indexed.request("POST", "/licenses/acquire").json(&body);
            let answer = Answer::of(acquire.header("Usher-Protocol", "2")).await;
            let is_refused = plan["seats"] == 1 && machine == "second-machine";
            assert_eq!(answer.status != 200, is_refused, "{}", answer.body);
            nodes.compare_all(machine).await;
        }
    }
    nodes.scanning.pass(&clock, Span::from_secs(64)).await;
    nodes.compare_all("the ends of sessions").await;
    assert_eq!(nodes.indexed.get("/summary").await.expect(200)["all"]["ghosts"], 4);
    leap(&nodes.scanning, &clock, Duration::from_secs(700)).await;
    nodes.compare_all("the ends of ghosts").await;
    let addition = json!({"unit": "cores", "count": 4, "until": nodes.in_hours(3)});
    nodes.change("POST", &format!("{license}/add-units"), addition).await;
    for _ in 0..2 {
        leap(&nodes.scanning, &clock, Duration::from_secs(7_200)).await;
        nodes.compare_all("two hours").await;
    }
}

#[tokio::test]
async fn indexed_lists_match_a_scan_after_people_are_added_and_removed() {
    let nodes = nodes(Options::default()).await;
    let invite = async |name: &str| {
        let new = json!({"email": format!("{name}@example.com"), "name": name, "role": "operator"});
        format!("/people/{}", text(&nodes.change("POST", "/people", new).await["id"]))
    };
    let (ann, ben) = (invite("ann").await, invite("ben").await);
    nodes
        .change("PATCH", &ann, json!({"name": "Cleo", "role": "auditor"}))
        .await;
    nodes.change("DELETE", &ben, Value::Null).await;
    invite("dan").await;
}

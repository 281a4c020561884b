//! System clocks that are far ahead of the cluster clock.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::{SignedDuration, Timestamp};
use ledger::Ledger;
use serde_json::{Value, json};

use crate::activations::Machine;
use crate::support::{Answer, MovableClock, Sold, TestServer, text, until, with_clock};

const DAY: Duration = Duration::from_hours(24);

/// A server with a license that expires in 30 days.
async fn with_license() -> (TestServer, Arc<MovableClock>, Sold) {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"seats": 5})).await;
    let end = json!({"expires_at": day(30)});
    server
        .post(&format!("/licenses/{}/extend", sold.license), end)
        .await
        .expect(200);
    (server, clock, sold)
}

/// The date in this many days.
fn day(days: i64) -> String {
    let at = Timestamp::now() + SignedDuration::from_hours(24 * days);
    at.strftime("%Y-%m-%d").to_string()
}

/// How many days the cluster clock is ahead of the real time.
fn days_ahead(cluster: &Value) -> i64 {
    let at: Timestamp = text(&cluster["at"]).parse().unwrap();
    at.duration_since(Timestamp::now()).as_hours() / 24
}

async fn notice(server: &TestServer) -> String {
    until("a notice about the clocks", async || {
        let cluster = server.get("/cluster").await.expect(200);
        cluster["clock_notice"].as_str().map(str::to_owned)
    })
    .await
}

#[tokio::test]
async fn unsynchronised_clocks_a_year_ahead_are_followed_only_when_an_owner_confirms_them() {
    let (server, clock, sold) = with_license().await;
    assert_eq!(server.get("/cluster").await.expect(200)["clock_notice"], Value::Null);

    clock.set_wall_ahead(400 * DAY, false);
    let notice = notice(&server).await;
    assert!(
        notice.contains("400 days ahead") && notice.contains("usher cluster clock confirm"),
        "{notice}"
    );
    let ready = server.fetch(&server.ops_url("/readyz?verbose")).await;
    assert!(
        ready.contains("leader: ok") && ready.contains(&format!("clock: warning: {}", &notice[..30])),
        "{ready}"
    );
    let time = async |name| server.metric(name).await.unwrap();
    let apart = time("usher_system_time_seconds").await - time("usher_cluster_time_seconds").await;
    assert!((apart / 86_400.0 - 400.0).abs() < 0.01, "{apart}");

    // The license is still valid.
    let seat = server.acquire(&sold.key, "laptop-fingerprint").await;
    let shown: Timestamp = seat.header("usher-time").parse().unwrap();
    assert!(shown.duration_since(Timestamp::now()).abs() < SignedDuration::from_mins(1));
    seat.expect(200);

    let confirm = async |date: String| server.post("/cluster/clock/confirm", json!({"time": date})).await;
    let problem = confirm(day(0)).await.problem(409, "CONFLICT");
    assert!(text(&problem["detail"]).contains(&day(400)), "{problem}");
    assert_eq!(days_ahead(&server.get("/cluster").await.expect(200)), 0);

    for _ in 0..2 {
        let cluster = confirm(day(400)).await.expect(200);
        assert!((399..=400).contains(&days_ahead(&cluster)), "{cluster}");
        assert_eq!(cluster["clock_notice"], Value::Null);
    }
    server
        .acquire(&sold.key, "laptop-fingerprint")
        .await
        .problem(403, "LICENSE_EXPIRED");
    let steps = until("the record of the step", async || {
        let path = "/audit?order=desc&event=changed&command=step_clock";
        let page = server.get(path).await.expect(200);
        let steps = page["items"].as_array().unwrap().clone();
        (!steps.is_empty()).then_some(steps)
    })
    .await;
    assert_eq!(steps.len(), 1, "{steps:?}");
    assert!(text(&steps[0]["actor"]).starts_with("tok_"), "{steps:?}");
}

#[tokio::test]
async fn trial_started_while_the_cluster_clock_lagged_keeps_its_length_after_the_clock_catches_up() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"trial_seconds": 14 * 86_400})).await;
    let lags = async |expected: bool| {
        let lag = || server.server.node().cluster().ledger(Ledger::clock_lag);
        until("the leader's report", async || {
            (lag().is_some() == expected).then_some(())
        })
        .await;
    };
    clock.set_wall_ahead(20 * DAY, false);
    let machine = Machine::number(1);
    let permit = machine.acquire(&server, &sold.key, &[]).await.expect(200);
    let at_once = json!({"plan": "pro", "customer": "crm-1", "term_seconds": 86_400});
    server.post("/licenses", at_once).await.expect(400);
    lags(true).await;
    let (new, extend) = (
        json!({"plan": "pro", "customer": "crm-1", "term_seconds": 86_400}),
        json!({"by": "5d"}),
    );
    let import = |heading| json!({"file": STANDARD.encode(format!("Reference,{heading}\nB,5d\n")), "plan": "pro"});
    let extension = format!("/licenses/{}/extend", sold.license);
    server
        .post(&extension, json!({"expires_at": day(90)}))
        .await
        .expect(200);
    let plan = json!({"product": "coditect", "code": "home", "name": "Home", "seat": "activation", "updates_days": 30});
    let plan = server.post("/plans", plan).await.expect(201);
    let with_updates = json!({"plan": plan["id"], "customer": "crm-1"});
    let offer = json!({"kind": "free"});
    Answer::of(server.request("PUT", "/plans/home/offer").json(&offer))
        .await
        .expect(200);
    let customer = server.get("/customers/crm-1").await.expect(200);
    let purchase = json!({"plan_id": plan["id"], "customer_id": customer["id"]});
    let problem = server.post("/billing/purchases", purchase).await.expect(409);
    assert!(problem.to_string().contains("date is wrong"), "{problem}");
    for (path, body) in [
        ("/licenses", new),
        ("/licenses", with_updates),
        (&extension, extend),
        ("/imports", import("Term")),
        ("/imports", import("Ends")),
        ("/imports", import("Starts")),
        ("/imports", import("Updates until")),
    ] {
        let problem = server.post(path, body).await.expect(400);
        assert!(problem.to_string().contains("the cluster clock lags"), "{problem}");
    }
    server
        .post("/cluster/clock/confirm", json!({"time": day(20)}))
        .await
        .expect(200);
    machine.check(&server, &permit).await.expect(200);
    lags(false).await;
}

#[tokio::test]
async fn updates_from_a_first_use_keep_their_length_when_a_lagging_clock_catches_up() {
    let (server, clock, _) = with_license().await;
    let file = "Reference,Key\nA,FROM-FIRST-USE-1\nB,WITH-OWN-DATE-2\n";
    server
        .patch("/plans/pro", json!({"updates_days": 30}))
        .await
        .expect(200);
    let import = json!({"file": STANDARD.encode(file), "plan": "pro", "redeemable": true});
    server.post("/imports", import).await.expect(200);
    clock.set_wall_ahead(20 * DAY, false);
    let cluster = server.server.node().cluster();
    until("the leader's report", async || cluster.ledger(Ledger::clock_lag)).await;
    let license = async |key: &str| server.get(&format!("/licenses?search={key}")).await.expect(200)["items"][0].take();
    let keys = ["FROM-FIRST-USE-1", "WITH-OWN-DATE-2"];
    for key in keys {
        server.acquire(key, "laptop-fingerprint").await.expect(200);
    }
    let own = format!("/licenses/{}", text(&license(keys[1]).await["id"]));
    server.patch(&own, json!({"updates_until": day(40)})).await.expect(200);
    let confirm = server.post("/cluster/clock/confirm", json!({"time": day(20)}));
    confirm.await.expect(200);
    for (key, days) in keys.into_iter().zip([50, 40]) {
        let end = text(&license(key).await["updates_until"]);
        assert!(day(days - 1) < end && end < day(days + 2), "{key}: {end}");
    }
}

#[tokio::test]
async fn cluster_clock_follows_synchronised_clocks_forward_but_never_back() {
    let (server, clock, _) = with_license().await;
    clock.set_wall_ahead(400 * DAY, true);
    until("the step", async || {
        let cluster = server.get("/cluster").await.expect(200);
        (days_ahead(&cluster) >= 399).then_some(())
    })
    .await;

    clock.set_wall_ahead(Duration::ZERO, true);
    let notice = notice(&server).await;
    assert!(notice.contains("usher cluster recover --clock"), "{notice}");
    assert!(days_ahead(&server.get("/cluster").await.expect(200)) >= 399);
}

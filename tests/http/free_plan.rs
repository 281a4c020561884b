//! The free plan that follows a license's end: what staff, applications, customers and webhooks get.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};

use crate::import::import_with;
use crate::support::{MovableClock, Options, TestServer, leap, text, until};

const DAY: Duration = Duration::from_hours(24);

/// A server with the plans Pro and Free, and a Pro license with 5 seats that ends in 10 days.
async fn start() -> (TestServer, Arc<MovableClock>, Value) {
    let clock = Arc::new(MovableClock::default());
    let options = Options {
        clock: clock.clone(),
        webhook_networks: "127.0.0.1".parse().unwrap(),
        ..Options::default()
    };
    let server = TestServer::with(options).await;
    server.sell(json!({"seats": 3})).await;
    let free = json!({"product": "coditect", "code": "free", "name": "Free"});
    server.post("/plans", free).await.expect(201);
    let license = json!({"plan": "pro", "customer": "crm-1", "seats": 5, "term_seconds": 864_000});
    let license = server.post("/licenses", license).await.expect(201);
    (server, clock, license)
}

async fn fall_back_to(server: &TestServer, plan: Value) -> Value {
    server
        .patch("/plans/pro", json!({"falls_back_to": plan}))
        .await
        .expect(200)
}

async fn fallen(server: &TestServer, path: &str) -> Value {
    until("the fall", async || {
        Some(server.get(path).await.expect(200)).filter(|it| it["plan"]["code"] == "free")
    })
    .await
}

async fn items(server: &TestServer, path: &str) -> Vec<Value> {
    until(path, async || {
        let page = server.get(path).await.expect(200);
        page["items"].as_array().filter(|items| !items.is_empty()).cloned()
    })
    .await
}

#[tokio::test]
async fn a_license_that_ends_is_on_the_free_plan_until_staff_extend_it() {
    let (server, clock, license) = start().await;
    let (path, key) = (
        format!("/licenses/{}", text(&license["id"])),
        text(&license["license_key"]),
    );
    let endpoint = json!({"url": server.url("/nowhere"), "events": ["license.fell_back", "license.expired"]});
    server.post("/webhooks", endpoint).await.expect(201);
    let plan = fall_back_to(&server, json!("free")).await;
    assert_eq!(
        server.get(&path).await.expect(200)["falls_back_to"]["id"],
        text(&plan["falls_back_to"])
    );

    leap(&server, &clock, 11 * DAY).await;
    let free = fallen(&server, &path).await;
    assert_eq!(free["fell_back"]["from"]["code"], "pro");
    assert_eq!(free["fell_back"]["at"], license["expires_at"]);
    assert!(free["falls_back_to"].is_null() && free["expires_at"].is_null());

    server.acquire(&key, "a-laptop").await.expect(200);
    let refusal = text(&server.acquire(&key, "a-desktop").await.body["detail"]);
    let way_back = "now on Free. To get a paid plan, go to https://vendor.example/renew";
    assert!(refusal.ends_with(way_back), "{refusal}");

    let mails = items(&server, "/mails?kind=ended").await;
    assert_eq!(mails.len(), 1);
    assert_eq!(mails[0]["subject"], "Your license for Coditect is now on Free");
    assert!(text(&mails[0]["text"]).contains("how to get a paid plan"));
    let deliveries = items(&server, "/webhook-deliveries").await;
    let event: Value = serde_json::from_str(&text(&deliveries[0]["payload"])).unwrap();
    assert_eq!(
        json!([
            deliveries.len(),
            event["type"],
            event["data"]["plan"],
            event["data"]["previous_plan"]
        ]),
        json!([1, "license.fell_back", "free", "pro"])
    );

    let paid = server
        .post(&format!("{path}/extend"), json!({"by": "30d"}))
        .await
        .expect(200);
    assert_eq!(
        json!([paid["plan"]["code"], paid["seats"]["own"], paid["fell_back"]]),
        json!(["pro", 5, null])
    );
}

#[tokio::test]
async fn an_ended_license_gets_the_free_plan_with_the_setting_and_no_import_changes_that() {
    let (server, clock, license) = start().await;
    let (path, key) = (
        format!("/licenses/{}", text(&license["id"])),
        text(&license["license_key"]),
    );
    leap(&server, &clock, 20 * DAY).await;
    let unknown = server
        .patch("/plans/pro", json!({"falls_back_to": "gratis"}))
        .await
        .expect(400);
    assert_eq!(unknown["errors"][0]["field"], "falls_back_to");
    let plan = fall_back_to(&server, json!("coditect:free")).await;
    assert_eq!(
        plan["warnings"][0]["problem"],
        "also gives the plan Free to any licenses that have already ended, with a mail if that was in the last three days"
    );
    fallen(&server, &path).await;

    for terms in [format!("pro,5,{}", text(&license["expires_at"])), "free,,".to_owned()] {
        let table = format!("Reference,Customer,Key,Plan,Seats,Ends\ncrm-1,Acme,{key},{terms}\n");
        let report = import_with(&server, &table, json!({"update": true})).await.expect(200);
        assert_eq!(report["licenses"][0]["state"], "unchanged", "{report}");
    }
    assert!(fall_back_to(&server, Value::Null).await["falls_back_to"].is_null());
    until("the end", async || {
        (server.get(&path).await.expect(200)["status"] == "expired").then_some(())
    })
    .await;
}

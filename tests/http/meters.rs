//! The calls for meters. The ledger's tests cover the arithmetic, and the conformance cases the client's side.

use std::time::Duration;

use serde_json::{Value, json};

use crate::activations::{Machine, verified};
use crate::support::{Answer, Sold, TestServer, client, leap, text, with_clock};

fn path(sold: &Sold, name: &str) -> String {
    format!("/licenses/{}/{name}", sold.license)
}

async fn balance(server: &TestServer, sold: &Sold) -> Value {
    server.get(&path(sold, "meters")).await.expect(200)["items"][0].clone()
}

async fn report(server: &TestServer, hold: &Value, [sequence, total, ceiling]: [u64; 3]) -> Answer {
    let body = json!({"hold_id": hold["hold_id"], "sequence": sequence, "total": total, "ceiling": ceiling});
    server.public("POST", "/meters/report", &body).await
}

/// Calls with an API token of the scope `meters`.
struct Backend<'a>(&'a TestServer, String);

impl<'a> Backend<'a> {
    async fn of(server: &'a TestServer) -> Self {
        let token = server
            .post("/tokens", json!({"name": "gateway", "scope": "meters"}))
            .await;
        Self(server, text(&token.expect(201)["token"]))
    }

    async fn post(&self, path: &str, key: &str, body: Value) -> Answer {
        let request = client().post(self.0.url(path)).bearer_auth(&self.1);
        Answer::of(request.header("Idempotency-Key", key).json(&body)).await
    }

    async fn spend(&self, key: &str, token: &Value, amount: Value) -> Answer {
        self.post(
            "/meters/spend",
            key,
            json!({"token": token, "meter": "Pages", "amount": amount}),
        )
        .await
    }
}

#[tokio::test]
async fn an_application_spends_up_to_the_limit_and_is_told_where_to_get_more() {
    let server = TestServer::start().await;
    let sold = server
        .sell(json!({"meters": {"pages": {"allowance": 10, "offline": 4}}}))
        .await;
    let seat = server.acquire(&sold.key, "laptop-1").await.expect(200);
    assert_eq!(seat["meters"], json!({"pages": {"offline": 4}}));
    let asked = |meter| json!({"session_id": seat["session_id"], "meter": meter});
    server
        .public("POST", "/meters/open", &asked("tokens"))
        .await
        .problem(403, "METER_NOT_FOUND");
    let hold = server.public("POST", "/meters/open", &asked("pages")).await.expect(200);
    let recorded = server.audit_size();
    assert_eq!(report(&server, &hold, [1, 0, 7]).await.expect(200)["meter"]["left"], 3);
    let refused = report(&server, &hold, [2, 5, 11])
        .await
        .problem(409, "METER_LIMIT_REACHED");
    assert_eq!(
        (&refused["meter"]["used"], &refused["meter"]["held"]),
        (&json!(5), &json!(2))
    );
    assert!(
        text(&refused["meter"]["resets_at"]).starts_with(&text(&refused["date"])),
        "{refused}"
    );
    let page = format!("{}?meter=pages", sold.license);
    assert!(text(&refused["renewal_url"]).ends_with(&page), "{refused}");
    assert_eq!(server.audit_size(), recorded);

    let top_up = json!({"meter": "pages", "amount": 20, "reference": "order-17"});
    for _ in 0..2 {
        assert_eq!(
            server.post(&path(&sold, "top-ups"), top_up.clone()).await.expect(200)["left"],
            20
        );
    }
    report(&server, &hold, [3, 5, 11]).await.expect(200);
    let read = server.public("POST", "/meters/read", &asked("pages")).await.expect(200);
    assert_eq!(
        (&read["left"], &balance(&server, &sold).await["days"][30]["used"]),
        (&json!(19), &json!(5))
    );

    let holds = server.get(&path(&sold, "holds")).await.expect(200);
    assert_eq!(holds["items"][0]["held"], 6);
    let release = json!({"hold": holds["items"][0]["id"]});
    server.post(&path(&sold, "release-hold"), release).await.expect(204);
    report(&server, &hold, [4, 6, 6]).await.problem(404, "HOLD_NOT_FOUND");
    assert_eq!(balance(&server, &sold).await["left"], 25);
}

#[tokio::test]
async fn ending_the_sessions_of_a_license_closes_its_empty_holds() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"meters": {"pages": {"allowance": 10}}})).await;
    let seat = server.acquire(&sold.key, "laptop-1").await.expect(200);
    let (asked, mut holds) = (json!({"session_id": seat["session_id"], "meter": "pages"}), Vec::new());
    for ceiling in [0, 3] {
        let hold = server.public("POST", "/meters/open", &asked).await.expect(200);
        report(&server, &hold, [1, 0, ceiling]).await.expect(200);
        holds.push(hold);
    }
    server.post(&path(&sold, "end-sessions"), json!({})).await.expect(200);
    report(&server, &holds[0], [2, 0, 0])
        .await
        .problem(404, "HOLD_NOT_FOUND");
    assert_eq!(
        report(&server, &holds[1], [2, 3, 3]).await.expect(200)["meter"]["used"],
        3
    );
}

#[tokio::test]
async fn a_refusal_names_no_reset_that_comes_after_the_end_of_the_license() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"meters": {"pages": {"allowance": 1}}})).await;
    let meter = balance(&server, &sold).await;
    let end = json!({"expires_at": meter["resets_at"]});
    server.post(&path(&sold, "extend"), end).await.expect(200);
    let seat = server.acquire(&sold.key, "laptop-1").await.expect(200);
    let backend = Backend::of(&server).await;
    let refused = backend.spend("one", &seat["signed_token"], json!(2)).await;
    let problem = refused.problem(409, "METER_LIMIT_REACHED");
    assert_eq!(problem["date"], Value::Null);
    assert!(text(&problem["detail"]).contains(", if the license continues"));
}

#[tokio::test]
async fn a_backend_spends_once_for_each_key_and_only_for_a_live_seat_of_this_cluster() {
    let (server, clock) = with_clock().await;
    let plan = json!({"meters": {"pages": {"allowance": 10}}});
    let (sold, backend) = (server.sell(plan.clone()).await, Backend::of(&server).await);
    let seat = server.acquire(&sold.key, "laptop-1").await.expect(200);
    let token = &seat["signed_token"];
    let spends = (0..24).map(|number| {
        let (backend, key) = (&backend, format!("call-{}", number / 2));
        async move { backend.spend(&key, token, json!(1)).await.status == 200 }
    });
    let granted = futures::future::join_all(spends)
        .await
        .into_iter()
        .filter(|it| *it)
        .count();
    assert_eq!((granted, &balance(&server, &sold).await["used"]), (20, &json!(10)));
    for amount in [json!(-1), json!(1.5), json!(1_u64 << 53)] {
        let problem = backend
            .spend("bad", token, amount)
            .await
            .problem(400, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], "amount");
    }
    let own = json!({"meter": "pages", "allowance": 50});
    backend
        .post(&path(&sold, "allowance"), "own", own.clone())
        .await
        .problem(403, "FORBIDDEN");
    server.post(&path(&sold, "allowance"), own).await.expect(200);

    let other = TestServer::start().await;
    let foreign = other.acquire(&other.sell(plan).await.key, "laptop-1").await.expect(200);
    backend
        .spend("foreign", &foreign["signed_token"], json!(1))
        .await
        .problem(401, "TOKEN_INVALID");
    let hold = backend
        .post("/meters/holds", "hold", json!({"token": token, "meter": "pages"}))
        .await
        .expect(200);
    report(&server, &hold, [1, 0, 5]).await.expect(200);
    backend.spend("last", token, json!(1)).await.expect(200);
    server.release(&text(&seat["session_id"])).await.expect(200);
    backend
        .spend("ended", token, json!(1))
        .await
        .problem(404, "SESSION_NOT_FOUND");
    report(&server, &hold, [2, 4, 6])
        .await
        .problem(404, "SESSION_NOT_FOUND");
    leap(&server, &clock, Duration::from_secs(400)).await;
    backend
        .spend("expired", token, json!(1))
        .await
        .problem(401, "TOKEN_INVALID");
    assert_eq!(backend.spend("last", token, json!(1)).await.expect(200)["used"], 11);
    assert_eq!(balance(&server, &sold).await["used"], 15);
}

#[tokio::test]
async fn a_trial_has_its_unlimited_meters_in_the_permit_and_does_not_see_the_use_of_others() {
    let server = TestServer::start().await;
    let sold = server
        .sell(json!({"trial_seconds": 600, "meters": {"pages": {"allowance": null}}}))
        .await;
    let permit = Machine::number(1).acquire(&server, &sold.key, &[]).await.expect(200);
    assert_eq!(verified(&server, &permit).unlimited_meters, ["pages"]);
    let asked = json!({"permit": permit["permit"], "meter": "pages"});
    let hold = server.public("POST", "/meters/open", &asked).await.expect(200);
    assert_eq!(
        report(&server, &hold, [1, 900, 900]).await.expect(200)["meter"]["used"],
        0
    );
    assert_eq!(balance(&server, &sold).await["used"], 900);
}

#[tokio::test]
async fn a_plan_warns_where_its_product_lacks_a_meter() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let product = server.get(&format!("/plans/{}", sold.plan)).await.expect(200)["product"].clone();
    let plan = json!({"product": product, "code": "max", "name": "Max", "meters": {"pages": {"allowance": 5}}});
    let created = server.post("/plans", plan).await.expect(201);
    assert!(
        text(&created["warnings"][0]["problem"]).starts_with("pages is missing in pro,"),
        "{created}"
    );
    let renamed = server
        .patch(&format!("/plans/{}", text(&created["id"])), json!({"seats": 3}))
        .await;
    assert_eq!(renamed.expect(200)["meters"], created["meters"]);
}

#[tokio::test]
async fn the_audit_log_shows_that_a_plan_has_lost_its_last_meter() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"meters": {"pages": {"allowance": 5}}})).await;
    let plan = format!("/plans/{}", sold.plan);
    server.patch(&plan, json!({"meters": {}})).await.expect(200);
    let records = server.get("/audit?command=set_plan_settings").await.expect(200);
    let change = &records["items"].as_array().unwrap().last().unwrap()["changes"][0];
    assert_eq!(
        (&change["before"]["pages"]["allowance"], &change["after"]),
        (&json!(5), &Value::Null)
    );
}

#[tokio::test]
async fn periods_count_from_the_first_use_also_after_the_term_has_got_another_end() {
    let server = TestServer::start().await;
    server.sell(json!({"meters": {"pages": {"allowance": 10}}})).await;
    let new = json!({
        "plan": "pro", "customer": "crm-1", "starts_at": "2020-01-01", "term_seconds": 86_400, "term_from": "first_use",
    });
    let license = server.post("/licenses", new).await.expect(201);
    server
        .acquire(&text(&license["license_key"]), "laptop-1")
        .await
        .expect(200);
    let path = |name| format!("/licenses/{}/{name}", text(&license["id"]));
    let mut before = server.get(&path("meters")).await.expect(200);
    before["items"][0]["awaits_renewal"] = json!(false);
    server
        .post(&path("extend"), json!({"expires_at": "2999-01-01"}))
        .await
        .expect(200);
    assert_eq!(server.get(&path("meters")).await.expect(200), before);
}

#[tokio::test]
async fn no_period_begins_in_the_last_three_days_of_a_term() {
    let server = TestServer::start().await;
    server.sell(json!({"meters": {"pages": {"allowance": 10}}})).await;
    let today = jiff::Timestamp::now().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
    let month_days = (today.saturating_add(jiff::Span::new().months(1)) - today).get_days();
    for days in month_days..=month_days + 3 {
        let term = days * 86_400;
        let new = json!({"plan": "pro", "customer": "crm-1", "term_seconds": term, "term_from": "first_use"});
        let license = server.post("/licenses", new).await.expect(201);
        server
            .acquire(&text(&license["license_key"]), "laptop-1")
            .await
            .expect(200);
        let path = format!("/licenses/{}", text(&license["id"]));
        let meters = server.get(&format!("{path}/meters")).await.expect(200);
        assert_eq!(meters["items"][0]["awaits_renewal"], true, "{days} days");
    }
}

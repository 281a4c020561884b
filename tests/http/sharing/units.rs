//! Counted units: all-or-nothing grants, additions, old clients, and the count for schedulers.

use std::time::Duration;

use serde_json::json;

use super::{Pool, field_of};
use crate::support::{Answer, Options, leap, text};

#[tokio::test]
async fn grant_lists_its_units_and_a_refusal_names_the_exhausted_unit() {
    let terms = json!({
        "seats": 9, "units": {"cores": {"amount": 8}, "credits": {"amount": 60}},
        "counted_features": {"solver": {"unit": "credits", "cost": 25}},
    });
    let pool = Pool::with(terms, Options::default()).await;
    let first = pool.ask("a", json!({"cores": 2, "solver": 2}), &[]).await.expect(200);
    assert_eq!(first["units"], json!({"cores": 2, "credits": 50}));

    let refused = pool.ask("b", json!({"cores": 2, "solver": 1}), &[]).await;
    let problem = refused.problem(409, "UNIT_LIMIT_REACHED");
    assert_eq!(
        json!([problem["unit"], problem["wanted"], problem["in_use"], problem["limit"]]),
        json!(["credits", 25, 50, 60])
    );
    pool.ask("c", json!({}), &[]).await.problem(403, "USE_REQUIRED");
}

#[tokio::test]
async fn a_request_that_can_never_fit_is_refused_at_once_even_if_it_would_wait() {
    let pool = Pool::of_cores().await;
    pool.job("a", 9, &[super::WAIT]).await.problem(403, "USE_TOO_LARGE");
    for (name, named) in [
        ("b", json!({"gpus": 1})),
        ("c", json!({"cores": 0})),
        ("d", json!({"cores": 1.5})),
    ] {
        let field = field_of(pool.ask(name, named, &[super::WAIT]).await);
        assert!(field.starts_with("use"), "{field}");
    }
}

#[tokio::test]
async fn temporary_unit_additions_add_up_and_expire_without_ending_a_session() {
    let mut terms = Pool::cores();
    terms["ttl_seconds"] = json!(864_000);
    let pool = Pool::with(terms, Options::default()).await;
    let add = async |count: u32, hours: i64| {
        let until = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(hours);
        let addition = json!({"unit": "cores", "count": count, "until": until.to_string()});
        pool.server.post(&pool.path("add-units"), addition).await.expect(200)
    };
    add(4, 1).await;
    let later = add(2, 9).await["units"][1]["additions"][1]["id"].clone();
    let session = pool.run("a", 14).await;

    leap(&pool.server, &pool.clock, Duration::from_hours(2)).await;
    assert_eq!(pool.level().await, [10, 14, 0, 0, 0]);
    let ended = pool.server.post(&pool.path("end-addition"), json!({"id": later})).await;
    assert_eq!(ended.expect(200)["units"][1]["amount"], 8);
    pool.server.heartbeat(&session).await.expect(200);
    pool.job("b", 1, &[]).await.problem(409, "UNIT_LIMIT_REACHED");
}

#[tokio::test]
async fn old_client_is_charged_the_default_units_and_gets_only_error_codes_that_it_knows() {
    let pool = Pool::of_cores().await;
    let old = async |name: &str| pool.server.acquire(&pool.sold.key, &format!("laptop-{name}")).await;
    let session = pool.run("a", 7).await;
    old("first").await.expect(200);
    old("second").await.problem(409, "SEAT_LIMIT_REACHED");

    pool.join("b", 7, 1).await;
    pool.server.release(&session).await.expect(200);
    assert_eq!(pool.level().await, [8, 1, 0, 7, 0]);
    old("second").await.problem(409, "SEAT_LIMIT_REACHED");

    pool.put_rules(json!({"rules": [{"effect": "deny"}]})).await.expect(200);
    old("second").await.problem(403, "SEAT_NOT_ASSIGNED");
}

#[tokio::test]
async fn scheduler_token_can_only_read_the_free_counts() {
    let pool = Pool::of_cores().await;
    let server = &pool.server;
    let token = text(&server.post(&pool.path("free-token"), json!({})).await.expect(200)["token"]);
    let as_api_token = server.client.get(server.url("/licenses")).bearer_auth(&token);
    let refused = crate::support::Answer::of(as_api_token).await.expect(401);
    assert!(text(&refused["detail"]).contains("usher license free"), "{refused}");
    let free = async |unit: &str| {
        let body = json!({"token": token, "unit": unit});
        server.public("POST", "/licenses/free", &body).await
    };
    pool.run("a", 3).await;
    assert_eq!(free("cores").await.expect(200)["free"], 5);
    assert_eq!(free("seats").await.expect(200)["free"], 99);
    assert_eq!(field_of(free("gpus").await), "unit");
    for (seats, cores) in [(1, 0), (2, 5)] {
        let license = format!("/licenses/{}", pool.sold.license);
        server.patch(&license, json!({"seats": seats})).await.expect(200);
        assert_eq!(free("cores").await.expect(200)["free"], cores);
    }

    let read = server.client.get(server.url(&pool.path("units"))).bearer_auth(&token);
    Answer::of(read).await.expect(401);
    assert_ne!(server.acquire(&token, "a-laptop").await.status, 200);

    let reason = json!({"reason": "unpaid"});
    server.post(&pool.path("suspend"), reason).await.expect(200);
    assert_eq!(free("cores").await.expect(200)["free"], 0);
    server.post(&pool.path("rotate-key"), json!({})).await.expect(200);
    free("cores").await.problem(401, "TOKEN_INVALID");
}

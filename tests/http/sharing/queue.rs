//! The queue: order, patience, long polls, and tickets that end.

use ledger::time::Span;
use serde_json::json;
use usher_node::listener::ServeLimits;

use super::{Pool, WAIT, field_of};
use crate::support::{Options, text};

#[tokio::test]
async fn freed_seat_goes_to_the_first_ticket_and_ends_its_long_poll() {
    let pool = Pool::with(json!({"seats": 1}), Options::default()).await;
    let ask = async |name, headers| pool.ask(name, json!({}), headers).await;
    let session = text(&ask("a", &[]).await.expect(200)["session_id"]);
    let first = text(&ask("b", &[WAIT]).await.expect(202)["ticket"]);
    let second = text(&ask("c", &[WAIT]).await.expect(202)["ticket"]);
    assert_eq!(ask("b", &[WAIT]).await.expect(202)["ticket"], first);

    let (turn, released) = tokio::join!(pool.poll(&first, 25), pool.server.release(&session));
    released.expect(200);
    assert_eq!(turn.expect(200), json!({"position": 1, "ready": true}));
    ask("d", &[]).await.problem(409, "SEAT_LIMIT_REACHED");
    assert_eq!(ask("c", &[WAIT]).await.expect(202)["position"], 2);

    assert_eq!(ask("b", &[WAIT]).await.expect(200)["session_id"], first);
    pool.poll(&first, 0).await.problem(404, "NOT_FOUND");
    assert_eq!(
        pool.poll(&second, 0).await.expect(200),
        json!({"position": 1, "ready": false})
    );
    assert_eq!(field_of(pool.poll(&second, 26).await), "seconds");
}

#[tokio::test]
async fn queue_shows_the_blocking_ticket_and_the_holders_that_it_waits_for() {
    let pool = Pool::of_cores().await;
    pool.put_rules(json!({"patience_seconds": 20, "rules": []}))
        .await
        .expect(200);
    pool.run("running", 4).await;
    pool.join("large", 8, 1).await;
    pool.run("small", 1).await;

    pool.server.pass(&pool.clock, Span::from_secs(22)).await;
    pool.job("late", 1, &[]).await.problem(409, "UNIT_LIMIT_REACHED");
    let queue = pool.server.get(&pool.path("queue")).await.expect(200);
    assert_eq!(queue["tickets"][0]["state"], "saving");
    assert_eq!(
        json!([queue["holders"][0]["hostname"], queue["holders"][1]["hostname"]]),
        json!(["running", "small"])
    );
}

#[tokio::test]
async fn queue_ticket_ends_if_it_is_cancelled_or_its_client_stops_polling() {
    let mut terms = Pool::cores();
    (terms["ttl_seconds"], terms["heartbeat_seconds"]) = (json!(30), json!(10));
    let pool = Pool::with(terms, Options::default()).await;
    let session = pool.run("a", 8).await;
    let given_up = pool.join("b", 1, 1).await;
    let silent = pool.join("c", 1, 2).await;
    let patient = pool.join("d", 1, 3).await;
    pool.server.release(&given_up).await.expect(200);
    for _ in 0..4 {
        pool.server.pass(&pool.clock, Span::from_secs(12)).await;
        pool.server.heartbeat(&session).await.expect(200);
        pool.poll(&patient, 0).await.expect(200);
    }
    pool.poll(&silent, 0).await.problem(404, "NOT_FOUND");
    assert_eq!(pool.poll(&patient, 0).await.expect(200)["position"], 1);
}

#[tokio::test]
async fn ticket_that_misses_its_turn_is_skipped_but_keeps_its_place() {
    let pool = Pool::of_cores().await;
    let session = pool.run("a", 8).await;
    let slow = pool.join("slow", 8, 1).await;
    let next = pool.join("next", 8, 2).await;
    pool.join("last", 8, 3).await;
    pool.server.release(&session).await.expect(200);
    pool.server.pass(&pool.clock, Span::from_secs(12)).await;

    pool.job("next", 8, &[WAIT]).await.expect(200);
    pool.poll(&slow, 0).await.problem(404, "NOT_FOUND");
    assert_eq!(pool.join("slow", 8, 1).await, slow);
    pool.server.release(&next).await.expect(200);
    pool.job("slow", 8, &[WAIT]).await.expect(200);
}

#[tokio::test]
async fn long_polls_may_use_only_half_of_an_ip_addresses_connections() {
    let options = Options {
        serve_limits: ServeLimits {
            connections_per_source_max: 8,
            ..ServeLimits::default()
        },
        ..Options::default()
    };
    let pool = Pool::with(Pool::cores(), options).await;
    let session = pool.run("a", 8).await;
    let mut tickets = Vec::new();
    for position in 1..=5 {
        tickets.push(pool.join(&format!("job-{position}"), 1, position).await);
    }
    let polls = tickets.iter().map(|ticket| Box::pin(pool.poll(ticket, 25)));
    let (first, _, held) = futures::future::select_all(polls).await;
    assert_eq!(first.expect(200)["retry_after"], 2);

    pool.server.release(&session).await.expect(200);
    for answer in futures::future::join_all(held).await {
        assert_eq!(answer.expect(200)["ready"], true);
    }
}

//! The header `Usher-Machine`, which has the hardware hash: which requests count as one holder.

use ledger::row::Row;
use serde_json::{Value, json};
use trust::{Expectations, FingerprintHash, UnixSeconds, verify_session};

use crate::support::{Answer, TestServer, client, text};

const IMAGE: &str = "fingerprint-of-an-image";

async fn send(server: &TestServer, hardware_hashes: &[&str], body: Value) -> Answer {
    let request = client().post(server.url("/licenses/acquire")).json(&body);
    Answer::of(hardware_hashes.iter().fold(request, |request, hardware_hash| {
        request.header("Usher-Machine", *hardware_hash)
    }))
    .await
}

/// Acquires a seat with a hardware hash of 64 times this digit.
async fn acquire(server: &TestServer, key: &str, hardware: &str, digit: &str) -> Answer {
    let body = json!({"license_key": key, "hardware_id": hardware});
    send(server, &[&digit.repeat(64)], body).await
}

fn stored_hardware_hashes(server: &TestServer) -> usize {
    let rows = server.rows();
    rows.iter().filter(|row| matches!(row, Row::SessionMachine(_))).count()
}

#[tokio::test]
async fn machines_with_the_same_hardware_hash_share_a_seat_but_get_tokens_for_their_own_id() {
    let server = TestServer::start().await;
    let key = server.sell(json!({"seats": 1})).await.key;
    for hardware in [IMAGE, "another-fingerprint"] {
        let seat = acquire(&server, &key, hardware, "a").await.expect(200);
        let chain: Vec<String> = serde_json::from_value(seat["chain"].clone()).unwrap();
        let expectations = Expectations {
            fingerprint: Some(FingerprintHash::of(hardware)),
            ..Expectations::at(UnixSeconds::new(server.platform.clock.unix_ms() / 1_000))
        };
        let roots = &server.keys.secrets.roots;
        verify_session(&text(&seat["signed_token"]), &chain, roots, &expectations).unwrap();
        server.acquire(&key, hardware).await.expect(200);
    }
    assert_eq!(stored_hardware_hashes(&server), 4);
}

#[tokio::test]
async fn refusal_of_a_cloned_machine_explains_the_cause() {
    let server = TestServer::start().await;
    let key = server.sell(json!({"seats": 1})).await.key;
    acquire(&server, &key, IMAGE, "a").await.expect(200);
    let refused = acquire(&server, &key, IMAGE, "b")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    assert!(refused["explanation_url"].is_string(), "{refused}");
    let refusals = server.get("/refusals").await.expect(200);
    assert_eq!(refusals["items"][0]["reason"], "seat_limit_reached");
}

#[tokio::test]
async fn acquire_can_be_retried_with_the_same_hardware_hash_or_none_but_not_with_another() {
    let server = TestServer::start().await;
    let key = server.sell(json!({"seats": 2})).await.key;
    let body = json!({"license_key": key, "hardware_id": IMAGE, "request_id": "the-first-request"});
    let (own, other) = ("a".repeat(64), "b".repeat(64));
    let first = send(&server, &[&own], body.clone()).await.expect(200);
    for hardware_hashes in [&[own.as_str()][..], &[]] {
        let again = send(&server, hardware_hashes, body.clone()).await.expect(200);
        assert_eq!(again["session_id"], first["session_id"]);
    }
    let clone = send(&server, &[&other], body).await;
    assert_eq!(clone.body["code"], "REQUEST_ID_REUSED");
}

#[tokio::test]
async fn malformed_hardware_hash_is_refused_and_the_error_names_the_header() {
    let server = TestServer::start().await;
    let body = json!({"license_key": server.sell(json!({})).await.key, "hardware_id": IMAGE});
    for hardware_hash in [
        String::new(),
        "a".repeat(63),
        "a".repeat(65),
        "A".repeat(64),
        "g".repeat(64),
    ] {
        let refused = send(&server, &[&hardware_hash], body.clone())
            .await
            .problem(400, "INVALID_REQUEST");
        assert_eq!(refused["errors"][0]["field"], "Usher-Machine", "{hardware_hash}");
    }
    let twice = send(&server, &[&"a".repeat(64), &"b".repeat(64)], body).await;
    twice.problem(400, "INVALID_REQUEST");
}

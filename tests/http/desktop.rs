//! What the server does for desktop applications. The conformance cases cover the application's side.

use std::time::Duration;

use serde_json::{Value, json};

use crate::activations::{Machine, verified};
use crate::support::{Answer, Sold, TestServer, client, text, until};

const PC: Machine = Machine::number(1);

fn part(number: u32) -> String {
    format!("{number:032x}")
}

async fn one_computer() -> (TestServer, Sold) {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1, "seat": "activation"})).await;
    (server, sold)
}

async fn acquire(server: &TestServer, sold: &Sold, headers: &[(&str, &str)]) -> Answer {
    let body = json!({"license_key": sold.key, "hardware_id": "machine-of-the-test"});
    let request = client().post(server.url("/licenses/acquire")).json(&body);
    let with = |request: reqwest::RequestBuilder, (name, value): &(&str, &str)| request.header(*name, *value);
    Answer::of(headers.iter().fold(request, with)).await
}

async fn shown(server: &TestServer, sold: &Sold) -> Value {
    server.get(&format!("/licenses/{}", sold.license)).await.expect(200)
}

#[tokio::test]
async fn key_of_another_product_is_refused_and_takes_no_seat() {
    let (server, sold) = one_computer().await;
    let refused = PC.acquire(&server, &sold.key, &[("Usher-Product", "other")]).await;
    refused.problem(403, "WRONG_PRODUCT");
    assert_eq!(shown(&server, &sold).await["seats"]["in_use"], 0);
    let own = [("Usher-Product", "coditect")];
    PC.acquire(&server, &sold.key, &own).await.expect(200);
}

#[tokio::test]
async fn refusal_offers_no_computer_while_replacing_one_would_free_no_seat() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 2, "seat": "activation"})).await;
    for number in [1, 2] {
        Machine::number(number)
            .acquire(&server, &sold.key, &[])
            .await
            .expect(200);
    }
    let path = format!("/licenses/{}", sold.license);
    server.patch(&path, json!({"seats": 1})).await.expect(200);
    let refused = Machine::number(9).acquire(&server, &sold.key, &[]).await;
    let problem = refused.problem(409, "SEAT_LIMIT_REACHED");
    assert!(text(&problem["detail"]).contains("Deactivate 2"), "{problem}");
    assert!(problem["machines"].is_null(), "{problem}");
}

#[tokio::test]
async fn computer_with_added_hardware_finds_its_activation_through_hardware_candidates() {
    let (server, sold) = one_computer().await;
    let first = PC.acquire(&server, &sold.key, &[]).await.expect(200);
    let grown = Machine([3, 90, 91]);
    let refused = grown.acquire(&server, &sold.key, &[]).await;
    let listed = refused.problem(409, "SEAT_LIMIT_REACHED");
    assert_eq!(listed["machines"][0]["probably_this"], true);
    let stranger = Machine::number(9).acquire(&server, &sold.key, &[]).await;
    assert!(stranger.body["machines"][0]["probably_this"].is_null());

    let candidates = format!(",{}.{},{}", part(90), part(4), part(91));
    let more = [("Usher-Hardware-Candidates", &*candidates)];
    let found = grown.acquire(&server, &sold.key, &more).await.expect(200);
    assert_eq!(found["activation"], first["activation"]);
    Machine([3, 4, 91]).check(&server, &found).await.expect(200);
    PC.check(&server, &first).await.expect(200);

    // A second user account on the computer finds the activation by two matching parts. Its permit also lists the
    // original network card.
    let second = Machine([3, 4, 91])
        .acquire(
            &server,
            &sold.key,
            &[("Usher-Hardware-Candidates", &format!(",,{}", part(5)))],
        )
        .await;
    assert_eq!(
        verified(&server, &second.expect(200)).hardware,
        verified(&server, &first).hardware
    );

    // The computer gets a permit while it uses a borrowed network card, and then its operating system is reinstalled.
    let borrowed = Machine([3, 4, 91]).check(&server, &first).await.expect(200);
    let candidates = format!(",,{}.{}", part(91), part(5));
    let (more, body) = (
        [("Usher-Hardware-Candidates", &*candidates)],
        json!({"permit": borrowed["permit"]}),
    );
    let reinstalled = Machine([92, 4, 91]).post(&server, "/activations/check", &more, body);
    assert_eq!(reinstalled.await.expect(200)["activation"], first["activation"]);
}

#[tokio::test]
async fn permit_echoes_the_clients_nonce_and_the_answer_names_the_licensee() {
    let (server, sold) = one_computer().await;
    let nonce = part(7);
    let answer = PC.acquire(&server, &sold.key, &[("Usher-Nonce", &nonce)]).await;
    let answer = answer.expect(200);
    assert_eq!(verified(&server, &answer).nonce, Some(nonce));
    let unasked = PC.check(&server, &answer).await.expect(200);
    assert_eq!(verified(&server, &unasked).nonce, Some(String::new()));

    let customer = shown(&server, &sold).await["customer"].clone();
    assert_eq!(answer["license"]["licensee"], customer["name"]);
    assert!(sold.key.ends_with(&text(&answer["license"]["key_hint"])));
    let path = format!("/customers/{}", text(&customer["id"]));
    server
        .patch(&path, json!({"name": "ann@example.com"}))
        .await
        .expect(200);
    assert!(PC.check(&server, &answer).await.expect(200)["license"]["licensee"].is_null());
}

#[tokio::test]
async fn deactivating_a_permit_shared_by_all_user_accounts_needs_the_license_key() {
    let (server, sold) = one_computer().await;
    let first = PC.acquire(&server, &sold.key, &[("Usher-All-Accounts", "true")]).await;
    let renewed = PC.check(&server, &first.expect(200)).await.expect(200);
    let mut body = json!({"permit": renewed["permit"]});
    let refused = PC.post(&server, "/activations/deactivate", &[], body.clone()).await;
    refused.problem(403, "FORBIDDEN");
    body["license_key"] = sold.key.clone().into();
    let ended = PC.post(&server, "/activations/deactivate", &[], body).await;
    assert_eq!(ended.expect(200)["deactivated"], true);
}

#[tokio::test]
async fn ended_activation_reports_its_reason_even_after_its_permit_has_expired() {
    let server = TestServer::start().await;
    let short = json!({"seats": 2, "seat": "activation", "offline_for_seconds": 2, "free_after_seconds": 3});
    let sold = server.sell(short).await;
    let (stolen, silent) = (Machine::number(1), Machine::number(2));
    let of_stolen = stolen.acquire(&server, &sold.key, &[]).await.expect(200);
    let end = json!({"activation": of_stolen["activation"]});
    let path = format!("/licenses/{}", sold.license);
    server.post(&format!("{path}/deactivate"), end).await.expect(204);
    let of_silent = silent.acquire(&server, &sold.key, &[]).await.expect(200);
    let is_free = async || (shown(&server, &sold).await["seats"]["in_use"] == 0).then_some(());
    until("the silent computer to free its seat", is_free).await;
    let reason = async |machine: Machine, permit: &Value| {
        tokio::time::sleep(Duration::from_millis(200)).await;
        let ended = machine.check(&server, permit).await.problem(410, "ACTIVATION_ENDED");
        ended["reason"].as_str().map(str::to_owned)
    };
    let of_both = async || Some([reason(stolen, &of_stolen).await?, reason(silent, &of_silent).await?]);
    assert_eq!(
        until("the history to have both", of_both).await,
        ["deactivated", "freed"]
    );

    let floating = json!({"product": "coditect", "code": "floating", "name": "Floating"});
    let plan = server.post("/plans", floating).await.expect(201);
    server.patch(&path, json!({"plan": plan["id"]})).await.expect(200);
    assert_eq!(reason(stolen, &of_stolen).await.unwrap(), "floating");
}

#[tokio::test]
async fn activation_ended_by_a_reverted_plan_change_is_reported_as_freed_not_deactivated() {
    let (server, sold) = one_computer().await;
    let floating = json!({"product": "coditect", "code": "floating", "name": "Floating"});
    server.post("/plans", floating).await.expect(201);
    let permit = PC.acquire(&server, &sold.key, &[]).await.expect(200);
    for plan in ["floating", "pro"] {
        let path = format!("/licenses/{}", sold.license);
        server.patch(&path, json!({"plan": plan})).await.expect(200);
    }
    let ended = PC.check(&server, &permit).await.problem(410, "ACTIVATION_ENDED");
    assert_eq!(ended["reason"], "freed");
}

#[tokio::test]
async fn floating_plan_can_refuse_fingerprints_from_environment_variables() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 9})).await;
    let (named, measured) = ([("Usher-From-Variables", "true")], [("Usher-From-Variables", "false")]);
    acquire(&server, &sold, &named).await.expect(200);
    let plan = server.patch("/plans/pro", json!({"allow_chosen_fingerprints": false}));
    assert_eq!(plan.await.expect(200)["allow_chosen_fingerprints"], false);
    for headers in [&named[..], &[("Usher-Hardware", "chosen")], &[]] {
        let refused = acquire(&server, &sold, headers).await;
        refused.problem(403, "FINGERPRINT_NOT_ALLOWED");
    }
    acquire(&server, &sold, &measured).await.expect(200);
    PC.acquire(&server, &sold.key, &[]).await.expect(200);
}

#[tokio::test]
async fn a_batch_signs_tokens_with_large_entitlements() {
    let server = TestServer::start().await;
    let names = (0..100).map(|number| (format!("feature-number-{number}"), Value::Bool(true)));
    let sold = server.sell(json!({"entitlements": names.collect::<Value>()})).await;
    let seat = acquire(&server, &sold, &[("Usher-Protocol", "2")]).await.expect(200);
    let batch = json!({"session_ids": [seat["session_id"]], "tokens": true});
    let gateway = server.post("/tokens", json!({"name": "gateway", "scope": "heartbeats"}));
    let token = text(&gateway.await.expect(201)["token"]);
    let request = client().put(server.url("/licenses/heartbeats")).bearer_auth(token);
    let results = Answer::of(request.json(&batch)).await.expect(200);
    assert!(results["results"][0]["signed_token"].is_string(), "{results}");
}

#[tokio::test]
async fn offline_activation_request_is_recognised_inside_a_quoted_mail() {
    let (server, sold) = one_computer().await;
    let request = text(&PC.request_file("code")["request"]);
    let lines: Vec<_> = request.as_bytes().chunks(60).map(String::from_utf8_lossy).collect();
    let mail = format!("Hello,\n\n> here it is:\n> {}\n> \n> Thanks, Ann", lines.join("\n> "));
    let path = format!("/licenses/{}/activate", sold.license);
    let file = text(&server.post(&path, json!({"request": mail})).await.expect(200)["file"]);
    // The permit has an empty nonce, so it cannot be replayed as the answer to an online call.
    let nonce = verified(&server, &serde_json::from_str(&file).unwrap()).nonce;
    assert_eq!(nonce, Some(String::new()));
}

#[tokio::test]
async fn the_product_file_has_what_an_application_needs() {
    let (server, _) = one_computer().await;
    let file = server.get("/products/coditect/file").await.expect(200);
    assert_eq!(file["root"], server.get("/root-keys").await.expect(200));
    assert_eq!(
        (&file["product"], &file["variable_prefix"]),
        (&json!("coditect"), &json!("CODITECT"))
    );
    let node = &server.get("/cluster").await.expect(200)["nodes"][0];
    assert_eq!(file["urls"], json!([text(&node["api_url"]).trim_end_matches('/')]));
}

//! Borrowed seats. The SDK's tests cover the machine's side and the command line.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use ledger::sharing::REMOVED_USERS;
use ledger::time::Span;
use raft::platform::{Clock, SystemClock};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::support::{Answer, TestServer, leap, text, with_clock};

fn return_code(machine: u8) -> String {
    format!("return_{machine:032x}")
}

pub(crate) fn borrow(machine: u8, days: u64) -> Value {
    borrow_with_protocol(machine, days, 1)
}

fn borrow_with_protocol(machine: u8, days: u64, protocol: u32) -> Value {
    let return_hash = URL_SAFE_NO_PAD.encode(Sha256::digest(return_code(machine)));
    let request =
        json!({"hardware_id": format!("machine-{machine}"), "return_hash": return_hash, "protocol": protocol})
            .to_string();
    let request = [request.as_bytes(), &Sha256::digest(&request)[..4]].concat();
    let until = ledger::time::At::from_ms(SystemClock.unix_ms()).after(Span::from_secs(days * 86_400));
    json!({"request": format!("borrow_{}", URL_SAFE_NO_PAD.encode(request)), "until": usher_api::Timestamp(until)})
}

#[tokio::test]
async fn only_one_machine_can_borrow_the_last_seat_and_only_its_return_code_frees_it() {
    let server = TestServer::start().await;
    let sold = server
        .sell(json!({"seats": 1, "entitlements": {"usher.borrow_days": 7}}))
        .await;
    let path = format!("/licenses/{}/borrow", sold.license);
    let answers = futures::future::join_all((0..8).map(|machine| server.post(&path, borrow(machine, 3)))).await;
    let winners: Vec<_> = (0..).zip(answers).filter(|(_, answer)| answer.status == 200).collect();
    let [(machine, loan)] = &winners[..] else {
        panic!("{} loans", winners.len())
    };
    let again = server.post(&path, borrow(*machine, 6)).await.expect(200);
    assert_eq!(
        (&again["session"], &again["until"]),
        (&loan.body["session"], &loan.body["until"])
    );

    let revoke = format!("/sessions/{}/revoke", text(&again["session"]));
    server
        .post(&revoke, json!({"reason": "needed"}))
        .await
        .problem(409, "CONFLICT");
    let give_back = async |code| {
        server
            .public("POST", "/licenses/return", &json!({"return_code": code}))
            .await
    };
    give_back(return_code(machine + 1))
        .await
        .problem(404, "SESSION_NOT_FOUND");
    server
        .acquire(&sold.key, "a-desktop")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    give_back(format!(" \"{}\"\r\n", return_code(*machine).to_uppercase()))
        .await
        .expect(200);
    give_back(return_code(*machine)).await.expect(200);
    server.post(&path, borrow(*machine, 3)).await.problem(409, "CONFLICT");
    let online = server.acquire(&sold.key, "a-desktop").await.expect(200);
    let write_off = format!("/sessions/{}/write-off", text(&online["session"]));
    server
        .post(&write_off, json!({"reason": "lost"}))
        .await
        .problem(409, "CONFLICT");
}

#[tokio::test]
async fn a_refused_loan_names_the_field_and_takes_no_seat() {
    let server = TestServer::start().await;
    let terms = json!({"seats": 1, "holder": "named_user", "entitlements": {"usher.borrow_days": 7}});
    let license = format!("/licenses/{}", server.sell(terms).await.license);
    let path = format!("{license}/borrow");
    let mut damaged = borrow(1, 1);
    damaged["request"] = json!(text(&damaged["request"]).replace("hY2hp", "iY2hp"));
    for (body, field, words) in [
        (damaged, "request", "copy it again"),
        (borrow(1, 8), "until", "at most 7 days"),
        (borrow(1, 40_000), "until", "usher.borrow_days allows at most 7 days"),
        (borrow(1, 1), "email", "is assigned"),
    ] {
        let problem = server.post(&path, body).await.problem(400, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], field);
        assert!(text(&problem["errors"][0]["problem"]).contains(words), "{problem}");
    }
    assert_eq!(server.get(&license).await.expect(200)["seats"]["in_use"], 0);
    server
        .post(&format!("{license}/assign"), json!({"email": "ann@acme.example"}))
        .await
        .expect(200);
    let mut named = borrow(1, 1);
    named["email"] = json!("Ann@acme.example");
    assert_eq!(server.post(&path, named).await.expect(200)["email"], "ann@acme.example");
}

#[tokio::test]
async fn a_user_borrows_her_own_seat_within_the_rules() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 2, "borrow_days": 7})).await;
    let license = format!("/licenses/{}", sold.license);
    let ask = async |machine: u8, account: &str, days: u64| {
        let seat = json!({"license_key": sold.key, "hardware_id": format!("machine-{machine}")});
        let body = json!({"seat": seat, "request": borrow_with_protocol(machine, 0, 2)["request"], "days": days});
        let call = server.client.post(server.url("/licenses/borrow")).json(&body);
        Answer::of(call.header("Usher-User", account)).await
    };
    let refused = async |machine, account, days, words: &str| {
        let problem = ask(machine, account, days).await.problem(403, "LOAN_REFUSED");
        assert!(text(&problem["detail"]).contains(words), "{problem}");
    };
    let set = async |rules: Value| {
        let call = server.request("PUT", &format!("{license}/rules"));
        Answer::of(call.json(&json!({"self_borrow": 1, "rules": rules})))
            .await
            .expect(200)
    };
    refused(1, "ann", 1, "its administrator can allow that").await;
    set(json!([{"effect": "deny", "match": {"networks": ["127.0.0.0/8"]}}])).await;
    ask(1, "ann", 1).await.problem(403, "DENIED_BY_RULE");
    set(json!([{"effect": "borrow", "days": 2, "match": {"system_users": ["ann"]}}])).await;
    refused(1, "ann", 8, "1 to 7 days; the vendor").await;
    refused(1, "ann@corp.example", 3, "at most 2 days").await;

    let loan = ask(1, "ann", 2).await.expect(200);
    assert_eq!(ask(1, "ann", 1).await.expect(200)["until"], loan["until"]);
    refused(2, "bob", 1, "can allow more").await;
    let loans = server.get(&format!("{license}/loans")).await.expect(200);
    let [listed] = &loans["items"].as_array().unwrap()[..] else {
        panic!("{loans}")
    };
    assert_eq!(
        (&listed["session"], &listed["system_user"]),
        (&loan["session"], &json!("ann"))
    );
}

#[tokio::test]
async fn loan_holds_its_units_and_matches_no_network_rule() {
    let server = TestServer::start().await;
    let terms = json!({"seats": 9, "units": {"cores": {"amount": 8}}, "entitlements": {"usher.borrow_days": 7}});
    let license = format!("/licenses/{}", server.sell(terms).await.license);
    let rules = json!({"rules": [
        {"effect": "deny", "match": {"networks": ["10.9.0.0/16"]}},
        {"effect": "borrow", "days": 2, "match": {"projects": ["wing"]}},
    ]});
    let set = server.request("PUT", &format!("{license}/rules")).json(&rules);
    Answer::of(set).await.expect(200);
    let ask = async |machine, project: &str| {
        let mut body = borrow_with_protocol(machine, 3, 2);
        (body["use"], body["project"]) = (json!({"cores": 5}), json!(project));
        server.post(&format!("{license}/borrow"), body).await
    };
    assert_eq!(ask(1, "wing").await.status / 100, 4);
    let file: Value = serde_json::from_str(&text(&ask(2, "tail").await.expect(200)["file"])).unwrap();
    assert_eq!(file["units"], json!({"cores": 5}));
    ask(3, "tail").await.problem(409, "UNIT_LIMIT_REACHED");
}

#[tokio::test]
async fn a_loan_cannot_avoid_a_rule_by_leaving_the_system_user_out() {
    let server = TestServer::start().await;
    let terms = json!({"seats": 9, "entitlements": {"usher.borrow_days": 7}});
    let license = format!("/licenses/{}", server.sell(terms).await.license);
    for (machine, group, rule) in [
        (
            1,
            "students",
            json!({"effect": "borrow", "days": 0, "match": {"groups": ["students"]}}),
        ),
        (
            2,
            REMOVED_USERS,
            json!({"effect": "deny", "match": {"groups": [REMOVED_USERS]}}),
        ),
    ] {
        let rules = json!({"groups": [{"name": group, "members": {"system_users": ["ann"]}}], "rules": [rule]});
        let set = server.request("PUT", &format!("{license}/rules")).json(&rules);
        Answer::of(set).await.expect(200);
        let (path, mut body) = (format!("{license}/borrow"), borrow(machine, 1));
        let refused = server.post(&path, body.clone()).await.expect(400);
        assert_eq!(refused["errors"][0]["field"], "system_user");
        body["system_user"] = json!("rob");
        server.post(&path, body).await.expect(200);
    }
}

#[tokio::test]
async fn the_status_warns_of_a_loan_that_holds_its_seat_after_its_date() {
    let (server, clock) = with_clock().await;
    let sold = server.sell(json!({"entitlements": {"usher.borrow_days": 7}})).await;
    let path = format!("/licenses/{}/borrow", sold.license);
    server.post(&path, borrow(1, 2)).await.expect(200);
    for is_overdue in [false, true] {
        leap(&server, &clock, Duration::from_hours(60)).await;
        let notices = server.get("/cluster").await.expect(200)["notices"].to_string();
        assert_eq!(notices.contains(&format!("A loan of {}", sold.license)), is_overdue);
    }
}

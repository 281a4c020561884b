//! The administrator's rules: what they do to requests, who edits them, and which ones are refused.

use serde_json::{Value, json};
use usher_node::config::ForwardedHeader;
use usher_node::listener::TrustedProxies;

use super::{Pool, WAIT, field_of};
use crate::support::{Options, text};

const ANN: (&str, &str) = ("Usher-User", "Ann");
const BOB: (&str, &str) = ("Usher-User", "bob");

#[tokio::test]
async fn reserve_maximum_and_priority_rules_apply_only_to_matching_requests() {
    let pool = Pool::of_cores().await;
    let rules = json!({
        "groups": [{"name": "cfd", "members": {"system_users": ["ann"]}}],
        "rules": [
            {"effect": "reserve", "unit": "cores", "count": 3, "match": {"groups": ["cfd"]}},
            {"effect": "maximum_each", "unit": "cores", "count": 4, "per": "system_user"},
            {"effect": "priority", "priority": 5, "match": {"hosts": ["urgent-*"]}},
        ],
    });
    pool.put_rules(rules).await.expect(200);
    pool.job("a", 5, &[BOB]).await.problem(403, "USE_TOO_LARGE");
    pool.job("b", 4, &[BOB]).await.expect(200);
    assert_eq!(
        pool.job("c", 1, &[BOB]).await.problem(409, "RULE_LIMIT_REACHED")["rule"],
        2
    );
    assert_eq!(pool.level().await, [8, 4, 3, 0, 1]);

    pool.join("d", 2, 1).await;
    pool.join("urgent-1", 2, 1).await;
    pool.job("e", 3, &[ANN, WAIT]).await.expect(200);
    assert_eq!(pool.level().await, [8, 7, 0, 0, 1]);
}

#[tokio::test]
async fn omitting_a_request_attribute_does_not_evade_a_deny_rule_and_the_rule_test_agrees() {
    let pool = Pool::of_cores().await;
    let rules = json!({"rules": [
        {"effect": "allow", "match": {"hosts": ["build"]}},
        {"effect": "deny", "match": {"system_users": ["bob"], "networks": ["192.0.2.0/24"]}},
    ]});
    pool.put_rules(rules).await.expect(200);
    pool.job("a", 1, &[ANN]).await.expect(200);
    pool.job("build", 1, &[BOB]).await.expect(200);
    for (name, headers) in [
        ("b", &[BOB][..]),
        ("c", &[]),
        ("d", &[ANN, ("X-Forwarded-For", "10.0.0.1")]),
    ] {
        let answer = pool.job(name, 1, headers).await;
        assert_eq!(answer.status, if name == "d" { 200 } else { 403 }, "{name}");
    }
    let request = json!({"address": "127.0.0.1", "host": "c"});
    let tried = pool.server.post(&pool.path("rules/test"), request).await.expect(200);
    assert_eq!(tried["allowed"], false);
    assert_eq!(tried["met"], json!([{"rule": 2, "by_missing_fact": true}]));
}

#[tokio::test]
async fn first_rules_combine_and_later_ones_keep_the_setting() {
    let pool = Pool::of_cores().await;
    let rules = json!({"rules": [{"effect": "deny", "match": {"hosts": ["n1"]}}]});
    pool.put_rules(rules.clone()).await.expect(200);
    let (path, request) = (pool.path("rules/test"), json!({"host": "n1.corp.example"}));
    let is_allowed = async || pool.server.post(&path, request.clone()).await.expect(200)["allowed"] == true;
    assert!(!is_allowed().await);
    pool.put_rules(json!({"rules": [], "combine": false})).await.expect(200);
    pool.put_rules(rules).await.expect(200);
    assert!(is_allowed().await);
}

#[tokio::test]
async fn forged_forwarding_header_does_not_evade_a_deny_rule() {
    for (header, status_of_another) in [(None, 403), (Some(ForwardedHeader::XForwardedFor), 200)] {
        let networks = "127.0.0.1".parse().unwrap();
        let options = Options {
            proxies: TrustedProxies { networks, header },
            ..Options::default()
        };
        let pool = Pool::with(Pool::cores(), options).await;
        let rules = json!({"rules": [{"effect": "deny", "match": {"networks": ["192.0.2.0/24"]}}]});
        pool.put_rules(rules).await.expect(200);
        for (address, status) in [("192.0.2.7", 403), ("198.51.100.7", status_of_another)] {
            let headers = [("X-Forwarded-For", address), ("Forwarded", "for=203.0.113.1")];
            let answer = pool.job(&address.replace('.', "-"), 1, &headers).await;
            assert_eq!(answer.status, status, "{header:?} {address}");
        }
    }
}

#[tokio::test]
async fn invalid_rule_is_refused_and_the_error_names_the_field() {
    let pool = Pool::of_cores().await;
    let ann = json!({"system_users": ["ann"]});
    let reserve = |count: u32, of: &Value| json!({"effect": "reserve", "unit": "cores", "count": count, "match": of});
    let deny_then_allow = |list: &str, first: &str, second: &str| json!([{"effect": "deny", "match": {list: [first]}}, {"effect": "allow", "match": {list: [second]}}]);
    let cases = [
        (
            json!([{"effect": "maximum", "unit": "gpus", "count": 1}]),
            "rules[0].unit",
        ),
        (json!([{"effect": "maximum", "count": 0}]), "rules[0].count"),
        (json!([{"effect": "maximum"}]), "rules[0].count"),
        (json!([{"effect": "deny", "days": 3}]), "rules[0].days"),
        (json!([{"effect": "deny", "match": {}}]), "rules[0].match"),
        (
            json!([{"effect": "deny", "match": {"groups": ["cfd"]}}]),
            "rules[0].match",
        ),
        (
            json!([{"effect": "deny", "match": {"networks": ["10.*"]}}]),
            "rules[0].match.networks[0]",
        ),
        (
            json!([{"effect": "deny"}, {"effect": "allow", "match": ann}]),
            "rules[1]",
        ),
        (json!([reserve(5, &ann), reserve(4, &json!({"hosts": ["a"]}))]), "rules"),
        (deny_then_allow("hosts", "lab-*", "Lab-1"), "rules[1]"),
        (deny_then_allow("users", "*.com", "*@acme.com"), "rules[1]"),
        (deny_then_allow("networks", "10.0.0.0/8", "10.1.0.0/16"), "rules[1]"),
        (vec![json!({"effect": "deny"}); 1_001].into(), "rules"),
    ];
    for (rules, expected) in cases {
        let field = field_of(pool.put_rules(json!({"rules": rules})).await);
        assert!(field.starts_with(expected), "{field} is not {expected}");
    }
    assert_eq!(pool.server.get(&pool.path("rules")).await.expect(200)["version"], 0);
    for rules in [
        deny_then_allow("hosts", "lab-1*", "lab-*"),
        deny_then_allow("networks", "10.0.0.0/16", "10.0.0.0/8"),
    ] {
        pool.put_rules(json!({"rules": rules})).await.expect(200);
    }
}

#[tokio::test]
async fn only_the_admin_of_the_customer_edits_rules_and_sees_who_waits() {
    let pool = Pool::of_cores().await;
    let (server, customer) = (&pool.server, Some(pool.sold.customer.as_str()));
    let other = server.post("/customers", json!({"name": "Other"})).await.expect(201);
    let admin = server.person("bea@example.com", "Bea", "member-admin", customer).await;
    let member = server.person("cy@example.com", "Cy", "member", customer).await;
    let stranger = server
        .person("di@example.com", "Di", "member-admin", other["id"].as_str())
        .await;
    let rules = json!({"if_version": 0, "rules": [{"effect": "maximum", "count": 3}]});
    for (method, path, body, statuses) in [
        ("GET", "units", Value::Null, [200, 200, 404]),
        ("GET", "queue", Value::Null, [200, 403, 404]),
        ("PUT", "rules", rules.clone(), [200, 403, 404]),
        ("PATCH", "units", json!({"own": {"cores": 99}}), [403; 3]),
    ] {
        for (person, status) in [&admin, &member, &stranger].into_iter().zip(statuses) {
            let answer = server.call_as(person, method, &pool.path(path), body.clone()).await;
            assert_eq!(answer.status, status, "{method} {path}");
        }
    }
    pool.put_rules(rules).await.problem(409, "CONFLICT");
}

#[tokio::test]
async fn a_ticket_keeps_its_place_when_its_reservation_is_edited() {
    let pool = Pool::of_cores().await;
    let reserve = |users: &[&str]| json!({"rules": [{"effect": "reserve", "unit": "cores", "count": 4, "match": {"system_users": users}}]});
    pool.put_rules(reserve(&["ann"])).await.expect(200);
    let session = pool.run("a", 4).await;
    let ticket = text(&pool.job("large", 6, &[ANN, WAIT]).await.expect(202)["ticket"]);
    pool.join("later", 4, 2).await;

    pool.put_rules(reserve(&["ann", "bob"])).await.expect(200);
    pool.poll(&ticket, 0).await.problem(404, "NOT_FOUND");
    assert_eq!(pool.job("large", 6, &[ANN, WAIT]).await.expect(202)["position"], 1);
    pool.server.release(&session).await.expect(200);
    assert_eq!(pool.poll(&ticket, 0).await.expect(200)["ready"], true);
}

#[tokio::test]
async fn old_client_is_told_that_the_license_is_full_if_all_seats_are_reserved() {
    let pool = Pool::with(json!({"seats": 2}), Options::default()).await;
    let rules = json!({"rules": [{"effect": "reserve", "count": 2, "match": {"system_users": ["ann"]}}]});
    pool.put_rules(rules).await.expect(200);
    let refused = pool.server.acquire(&pool.sold.key, "an-old-laptop").await;
    refused.problem(409, "SEAT_LIMIT_REACHED");
}

#[tokio::test]
async fn a_waiting_job_that_a_new_rule_denies_is_recorded_as_refused() {
    let pool = Pool::of_cores().await;
    pool.run("a", 8).await;
    pool.job("b", 1, &[BOB, WAIT]).await.expect(202);
    let rules = json!({"rules": [{"effect": "deny", "match": {"system_users": ["bob"]}}]});
    pool.put_rules(rules).await.expect(200);
    pool.job("b", 1, &[BOB, WAIT]).await.problem(403, "DENIED_BY_RULE");
    assert_eq!(pool.server.get(&pool.path("queue")).await.expect(200)["total"], 0);
    let left = pool.server.get("/audit?event=left_queue").await.expect(200);
    assert_eq!(left["items"][0]["reason"], "refused");
}

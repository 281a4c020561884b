//! Refusals: the list, the explanation, and the link for the refused user.

use std::time::Duration;

use ledger::time::Span;
use serde_json::{Value, json};

use crate::support::{Answer, Options, Sold, TestServer, leap, text, with_clock};

/// A machine acquires a seat with its host name.
async fn ask(server: &TestServer, key: &str, host: &str) -> Answer {
    let body = json!({
        "license_key": key, "hardware_id": format!("hardware-of-{host}"), "client": {"hostname": host, "version": "2.1"},
    });
    server.public("POST", "/licenses/acquire", &body).await
}

async fn refusals(server: &TestServer, query: &str) -> Vec<Value> {
    let page = server.get(&format!("/refusals{query}")).await.expect(200);
    page["items"].as_array().unwrap().clone()
}

async fn explain(server: &TestServer, link: &str) -> Answer {
    server.public("POST", "/refusals/explain", &json!({"link": link})).await
}

/// The part of a refusal's link after the `#`.
fn secret(problem: &Value) -> String {
    let url = text(&problem["explanation_url"]);
    let (page, secret) = url.split_once('#').unwrap();
    assert_eq!(page, "http://127.0.0.1:4600/refused");
    secret.to_owned()
}

/// One seat, held by `first`.
async fn full(server: &TestServer) -> Sold {
    let sold = server.sell(json!({"seats": 1})).await;
    ask(server, &sold.key, "first").await.expect(200);
    sold
}

#[tokio::test]
async fn refused_retries_within_ten_minutes_are_listed_as_one_refusal_and_later_ones_separately() {
    let (server, clock) = with_clock().await;
    let sold = server
        .sell(json!({"seats": 1, "ttl_seconds": 86_400, "heartbeat_seconds": 3_600}))
        .await;
    ask(&server, &sold.key, "first").await.expect(200);
    for _ in 0..3 {
        ask(&server, &sold.key, "second")
            .await
            .problem(409, "SEAT_LIMIT_REACHED");
        leap(&server, &clock, Duration::from_secs(300)).await;
    }
    ask(&server, &sold.key, "third")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    leap(&server, &clock, Duration::from_secs(700)).await;
    ask(&server, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let all = refusals(&server, "").await;
    let tries: Vec<_> = all.iter().map(|row| row["tries"].as_u64().unwrap()).collect();
    assert_eq!(tries, [1, 1, 3], "{all:?}");
    assert_eq!(
        (&all[0]["holder"], &all[0]["reason"]),
        (&all[2]["holder"], &json!("seat_limit_reached"))
    );
    assert_ne!(all[1]["holder"], all[2]["holder"]);
    assert!(all[2]["first_at"].as_str() < all[2]["at"].as_str());
    assert_eq!(
        (&all[0]["limit"], &all[0]["in_use"], &all[0]["code"]),
        (&json!(1), &json!(1), &json!("SEAT_LIMIT_REACHED"))
    );
    // Paging with one row per page returns the same rows.
    let (mut paged, mut query) = (Vec::new(), "?limit=1".to_owned());
    loop {
        let page = server.get(&format!("/refusals{query}")).await.expect(200);
        paged.extend(page["items"].as_array().unwrap().clone());
        let Some(cursor) = page["next_cursor"].as_str() else {
            break;
        };
        query = format!("?limit=1&cursor={cursor}");
    }
    assert_eq!(paged, all);
    // The id of each attempt returns the same row.
    let again = server
        .get(&format!("/refusals/{}", text(&all[2]["id"])))
        .await
        .expect(200);
    assert_eq!(
        (&again["tries"], &again["first_at"]),
        (&all[2]["tries"], &all[2]["first_at"])
    );
}

#[tokio::test]
async fn refusals_are_found_by_license_customer_reason_host_and_time() {
    let (server, clock) = with_clock().await;
    let sold = full(&server).await;
    let suspended = server
        .post("/licenses", json!({"plan": "pro", "customer": "crm-1"}))
        .await
        .expect(201);
    let other = json!({"name": "Bolt", "reference": "crm-2"});
    server.post("/customers", other).await.expect(201);
    let theirs = server
        .post("/licenses", json!({"plan": "pro", "customer": "crm-2"}))
        .await
        .expect(201);
    let path = format!("/licenses/{}/suspend", text(&suspended["id"]));
    server.post(&path, json!({"reason": "unpaid"})).await.expect(200);
    ask(&server, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    clock.put_forward(Duration::from_secs(1));
    ask(&server, &text(&suspended["license_key"]), "second")
        .await
        .problem(403, "LICENSE_SUSPENDED");
    clock.put_forward(Duration::from_secs(1));
    ask(&server, &text(&theirs["license_key"]), "theirs").await.expect(200);
    ask(&server, &text(&theirs["license_key"]), "more")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let all = refusals(&server, "").await;
    assert_eq!(all.len(), 3);
    let of = |places: &[usize]| places.iter().map(|place| all[*place].clone()).collect::<Vec<_>>();
    for (query, places) in [
        (format!("?license={}", sold.license), &[2][..]),
        ("?customer=crm-1".to_owned(), &[1, 2]),
        (format!("?customer={}", sold.customer), &[1, 2]),
        ("?customer=crm-2&reason=seat_limit_reached".to_owned(), &[0]),
        ("?customer=crm-9".to_owned(), &[]),
        (format!("?customer=crm-2&license={}", sold.license), &[]),
        ("?reason=license_suspended".to_owned(), &[1]),
        ("?host=ECON".to_owned(), &[1, 2]),
        ("?host=second&reason=seat_limit_reached".to_owned(), &[2]),
        ("?host=second&customer=crm-2".to_owned(), &[]),
        ("?host=first".to_owned(), &[]),
        ("?host=".to_owned(), &[0, 1, 2]),
        (format!("?from={}", text(&all[1]["at"])), &[0, 1]),
        (format!("?to={}", text(&all[1]["at"])), &[2]),
        (
            format!("?from={}&to={}", text(&all[1]["at"]), text(&all[0]["at"])),
            &[1],
        ),
    ] {
        assert_eq!(refusals(&server, &query).await, of(places), "{query}");
    }
    for (query, field) in [
        ("?reason=none", "reason"),
        ("?cursor=x", "cursor"),
        ("?host=a%00b", "host"),
        ("?from=monday", "from"),
        ("?why=1", "why"),
    ] {
        let problem = server
            .get(&format!("/refusals{query}"))
            .await
            .problem(400, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], field, "{query}");
    }
}

#[tokio::test]
async fn refusal_search_by_host_pages_correctly_when_the_holder_retried_under_another_host_name() {
    let (server, _clock) = with_clock().await;
    let sold = full(&server).await;
    for (machine, host) in [
        ("renamed", "lab-1"),
        ("other", "lab-2"),
        ("renamed", "office"),
        ("third", "lab-3"),
    ] {
        let body = json!({
            "license_key": sold.key, "hardware_id": format!("hardware-of-{machine}"), "client": {"hostname": host},
        });
        server
            .public("POST", "/licenses/acquire", &body)
            .await
            .problem(409, "SEAT_LIMIT_REACHED");
    }
    let (mut hosts, mut cursor) = (Vec::new(), String::new());
    loop {
        let page = server
            .get(&format!("/refusals?host=lab&limit=1{cursor}"))
            .await
            .expect(200);
        hosts.extend(page["items"].as_array().unwrap().iter().map(|row| text(&row["host"])));
        let Some(next) = page["next_cursor"].as_str() else {
            break;
        };
        cursor = format!("&cursor={next}");
    }
    assert_eq!(hosts, ["lab-3", "lab-2", "lab-1"]);
}

#[tokio::test]
async fn a_refusal_shows_who_held_the_seats_at_that_time() {
    let (server, clock) = with_clock().await;
    let sold = server
        .sell(json!({"seats": 2, "ttl_seconds": 86_400, "heartbeat_seconds": 3_600}))
        .await;
    ask(&server, &sold.key, "first").await.expect(200);
    clock.put_forward(Duration::from_secs(60));
    let second = ask(&server, &sold.key, "second").await.expect(200);
    clock.put_forward(Duration::from_secs(60));
    ask(&server, &sold.key, "third")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    // Later acquires and releases do not change whom the refusal lists as holders.
    server.release(second["session_id"].as_str().unwrap()).await.expect(200);
    ask(&server, &sold.key, "fourth").await.expect(200);
    let id = text(&refusals(&server, "").await[0]["id"]);
    let view = server.get(&format!("/refusals/{id}")).await.expect(200);
    let holders = view["holders"].as_array().unwrap();
    let hosts: Vec<_> = holders.iter().map(|holder| holder["host"].as_str()).collect();
    assert_eq!(hosts, [Some("first"), Some("second")], "{view}");
    assert!(holders[0]["since"].as_str() < holders[1]["since"].as_str());
    assert!(holders[0]["ended_at"].is_null() && holders[1]["ended_at"].is_string());
    assert_eq!(view["now"], json!({"limit": 2, "in_use": 2}));
    assert_eq!(
        (&view["limit"], &view["in_use"], &view["tries"]),
        (&json!(2), &json!(2), &json!(1))
    );
    assert!(
        view["detail"]
            .as_str()
            .unwrap()
            .starts_with("All 2 seats of this license are in use.")
    );
    assert!(view["next"].as_array().is_some_and(|next| !next.is_empty()));
    assert!(view["free_by"].as_str() > view["at"].as_str());
    for missing in ["ref_0000000000000", "ref_zzzzzzzzzzzzg", "nothing"] {
        server
            .get(&format!("/refusals/{missing}"))
            .await
            .problem(404, "NOT_FOUND");
    }
}

#[tokio::test]
async fn a_refused_user_gets_a_link_that_explains_why_and_names_nobody() {
    let server = TestServer::start().await;
    let sold = full(&server).await;
    let problem = ask(&server, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let link = secret(&problem);
    let said = explain(&server, &link).await.expect(200);
    assert_eq!(
        (&said["limit"], &said["in_use"], &said["tries"]),
        (&json!(1), &json!(1), &json!(1))
    );
    assert_eq!(
        (&said["product"], &said["plan"], &said["reason"]),
        (&json!("Coditect"), &json!("Pro"), &json!("seat_limit_reached"))
    );
    assert!(
        said["oldest_since"].is_string() && said["free_by"].as_str() > said["at"].as_str(),
        "{said}"
    );
    assert_eq!(said["now"], json!({"limit": 1, "in_use": 1}));
    assert_eq!(said["renewal_url"], "https://vendor.example/renew");
    assert_eq!(said["refusal"], refusals(&server, "").await[0]["id"]);
    // The page's buttons need the license's id. No other field of the answer may contain an id.
    let mut others = said.clone();
    let license = others.as_object_mut().unwrap().remove("license").unwrap();
    assert_eq!(license, refusals(&server, "").await[0]["license"]);
    let words = others.to_string();
    for mark in ["first", "second", "Acme", "hld_", "ses_", "lic_", "cus_", "crm-1"] {
        assert!(!words.contains(mark), "{mark} in {words}");
    }
    // The explanation also reports seats that have become free since.
    let holder = server
        .get(&format!("/sessions?license={}", sold.license))
        .await
        .expect(200);
    let path = format!("/sessions/{}/revoke", text(&holder["items"][0]["session"]));
    server.post(&path, json!({"reason": "left running"})).await.expect(200);
    let said = explain(&server, &link).await.expect(200);
    assert_eq!(said["now"], json!({"limit": 1, "in_use": 0}));
    assert!(said["next"][0].as_str().unwrap().contains("free now"), "{said}");
    let view = |said: &Value| format!("/refusals/{}", text(&said["refusal"]));
    let seen = server.get(&view(&said)).await.expect(200);
    assert!(seen["next"][0].as_str().unwrap().contains("free now"), "{seen}");
    // A suspended or revoked license has no usable seats.
    for (verb, to_user, to_operators) in [
        ("suspend", "is suspended", "reinstating lifts"),
        ("revoke", "has been revoked", "create a new one"),
    ] {
        let path = format!("/licenses/{}/{verb}", sold.license);
        server.post(&path, json!({"reason": "unpaid"})).await.expect(200);
        let said = explain(&server, &link).await.expect(200);
        let next = said["next"].to_string();
        assert!(next.contains(to_user) && !next.contains("free now"), "{said}");
        let seen = server.get(&view(&said)).await.expect(200);
        assert!(seen["next"][0].as_str().unwrap().contains(to_operators), "{seen}");
    }
}

#[tokio::test]
async fn only_refusals_caused_by_a_limit_have_an_explanation_link() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 5, "sessions_per_holder_max": 1})).await;
    ask(&server, &sold.key, "first").await.expect(200);
    let problem = ask(&server, &sold.key, "first")
        .await
        .problem(409, "HOLDER_LIMIT_REACHED");
    let said = explain(&server, &secret(&problem)).await.expect(200);
    assert_eq!(
        (&said["reason"], &said["limit"]),
        (&json!("holder_limit_reached"), &json!(1))
    );
    assert!(said["oldest_since"].is_string());
    server
        .post(
            &format!("/licenses/{}/suspend", sold.license),
            json!({"reason": "unpaid"}),
        )
        .await
        .expect(200);
    let problem = ask(&server, &sold.key, "second")
        .await
        .problem(403, "LICENSE_SUSPENDED");
    assert!(problem["explanation_url"].is_null());
}

#[tokio::test]
async fn a_repeated_request_gets_a_link_to_the_same_refusal() {
    let server = TestServer::start().await;
    let sold = full(&server).await;
    let body = json!({"license_key": sold.key, "hardware_id": "hardware-of-second", "request_id": "acquire-0001"});
    let mut named = Vec::new();
    for _ in 0..2 {
        let problem = server
            .public("POST", "/licenses/acquire", &body)
            .await
            .problem(409, "SEAT_LIMIT_REACHED");
        named.push(text(&explain(&server, &secret(&problem)).await.expect(200)["refusal"]));
        // Another user is refused in between.
        ask(&server, &sold.key, "third")
            .await
            .problem(409, "SEAT_LIMIT_REACHED");
    }
    assert_eq!(named[0], named[1]);
}

#[tokio::test]
async fn refusal_link_works_as_a_whole_url_or_as_its_fragment() {
    let server = TestServer::start().await;
    let sold = full(&server).await;
    let problem = ask(&server, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let (whole, link) = (text(&problem["explanation_url"]), secret(&problem));
    let by_link = explain(&server, &link).await.expect(200);
    for text in [
        whole,
        format!("#{link}"),
        format!("https://other.example:1/a/refused#{link}"),
    ] {
        let said = explain(&server, &text).await.expect(200);
        assert_eq!(
            (&said["refusal"], &said["at"]),
            (&by_link["refusal"], &by_link["at"]),
            "{text}"
        );
    }
}

#[tokio::test]
async fn forged_explanation_link_is_rejected_and_guessing_is_rate_limited() {
    let server = TestServer::start().await;
    let sold = full(&server).await;
    let problem = ask(&server, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let link = secret(&problem);
    let changed = format!(
        "{}{}",
        &link[..link.len() - 4],
        if link.ends_with("0000") { "1110" } else { "0000" }
    );
    explain(&server, &changed).await.problem(404, "NOT_FOUND");
    explain(&server, "why_not-a-link").await.problem(404, "NOT_FOUND");
    for wrong in [
        "",
        "ref_0000000000000",
        "https://license.example/refused",
        "https://license.example/refused#",
        "a b#why_1",
    ] {
        let problem = explain(&server, wrong).await.problem(400, "INVALID_REQUEST");
        assert_eq!(problem["errors"][0]["field"], "link", "{wrong}");
        assert!(text(&problem["detail"]).contains("/refused#why_…"), "{problem}");
    }
    let mut allowed = 2;
    loop {
        let answer = explain(&server, &link).await;
        if answer.status == 429 {
            assert_ne!(answer.header("retry-after"), "");
            answer.problem(429, "RATE_LIMITED");
            break;
        }
        answer.expect(200);
        allowed += 1;
        assert!(allowed < 200, "it never ends");
    }
    assert!(allowed >= 30, "{allowed}");
}

#[tokio::test]
async fn explanation_link_from_one_node_works_on_every_node() {
    let server = TestServer::with(Options {
        peer_address: crate::support::free_address(),
        ..Options::default()
    })
    .await;
    let sold = full(&server).await;
    let other = server.join().await;
    let problem = ask(&other, &sold.key, "second")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let url = text(&problem["explanation_url"]);
    let (page, link) = url.split_once('#').unwrap();
    assert_eq!(page, "http://127.0.0.1:4601/refused");
    let here = explain(&server, link).await.expect(200);
    let there = explain(&other, link).await.expect(200);
    assert_eq!((&here["refusal"], &here["at"]), (&there["refusal"], &there["at"]));
    assert!(here["refusal"].is_string());
}

#[tokio::test]
async fn explanation_link_is_valid_for_thirty_days() {
    let (server, clock) = with_clock().await;
    let sold = full(&server).await;
    let link = secret(
        &ask(&server, &sold.key, "second")
            .await
            .problem(409, "SEAT_LIMIT_REACHED"),
    );
    leap(&server, &clock, Duration::from_hours(29 * 24)).await;
    explain(&server, &link).await.expect(200);
    leap(&server, &clock, Duration::from_hours(48)).await;
    explain(&server, &link).await.problem(404, "NOT_FOUND");
}

#[tokio::test]
async fn refusal_names_the_refused_computer_and_holders_that_have_since_released_their_seats() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let seat = ask(&server, &sold.key, "first").await.expect(200);
    ask(&server, &sold.key, "second").await.expect(409);
    server.release(&text(&seat["session_id"])).await.expect(200);
    let listed = refusals(&server, "").await;
    assert_eq!(listed[0]["host"], "second");
    let shown = server.get(&format!("/refusals/{}", text(&listed[0]["id"]))).await;
    assert_eq!(shown.expect(200)["holders"][0]["host"], "first");
    let granted = server.get("/audit?event=granted").await.expect(200);
    assert_eq!(granted["items"][0]["host"], "first");
}

#[tokio::test]
async fn offline_apps_are_listed_with_their_computers() {
    let (server, clock) = with_clock().await;
    let sold = server
        .sell(json!({"seats": 2, "ttl_seconds": 60, "heartbeat_seconds": 1}))
        .await;
    for host in ["first", "second"] {
        ask(&server, &sold.key, host).await.expect(200);
    }
    server.pass(&clock, Span::from_secs(62)).await;
    let path = format!("/licenses/{}/ghosts?limit=1", sold.license);
    let one = server.get(&path).await.expect(200);
    let other = server
        .get(&format!("{path}&cursor={}", text(&one["next_cursor"])))
        .await
        .expect(200);
    assert_eq!(other["next_cursor"], Value::Null);
    let mut hosts = [one, other].map(|page| text(&page["items"][0]["host"]));
    hosts.sort();
    assert_eq!(hosts, ["first", "second"]);
}

#[tokio::test]
async fn refusal_on_a_license_with_zero_seats_does_not_suggest_freeing_one() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let path = format!("/licenses/{}", sold.license);
    server.patch(&path, json!({"seats": 0})).await.expect(200);
    let problem = ask(&server, &sold.key, "first")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let said = explain(&server, &secret(&problem)).await.expect(200);
    let advice = "The license has no seats. Ask your license administrator to add some.";
    assert_eq!(said["next"], json!([advice]));
    let seen = server.get(&format!("/refusals/{}", text(&said["refusal"]))).await;
    assert_eq!(
        seen.expect(200)["next"],
        json!(["The license has no seats. Give it some."])
    );
}

//! Requests contain text as people type, paste or save it. Unambiguous text is accepted; otherwise the error names the
//! cause.

use serde_json::{Value, json};

use crate::support::{Answer, TestServer, text};

#[tokio::test]
async fn a_license_key_works_however_it_was_pasted() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let key = &sold.key;
    for pasted in [
        key.replace('-', "-\r\n"),
        key.replace('-', "\t-"),
        key.replace('-', "\u{2011}"),
        key.replace('-', "\u{2013}"),
        key.replace('-', "\u{200b}-"),
        key.replace('-', "-\u{a0}"),
        format!("\"{key}\""),
        format!("USHER_LICENSE_KEY={}", key.to_lowercase()),
    ] {
        server.acquire(&pasted, "laptop-fingerprint").await.expect(200);
    }
    for (wrong, cause) in [
        (key.replace(&key[9..20], "…"), "an ellipsis"),
        ([&key[..10], &key[11..]].concat(), "not a whole license key"),
        (key[..20].to_owned(), "not a whole license key"),
        (key.replace("CODITECT", "OTHER"), "mistyped"),
    ] {
        let problem = server
            .acquire(&wrong, "laptop-fingerprint")
            .await
            .problem(400, "INVALID_REQUEST");
        let error = &problem["errors"][0];
        assert_eq!(error["field"], "license_key");
        assert!(text(&error["problem"]).contains(cause), "{wrong}: {problem}");
    }
}

#[tokio::test]
async fn a_long_host_name_does_not_prevent_a_seat() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let client = json!({"hostname": "x".repeat(200), "app": "a\nb"});
    let body = json!({"license_key": sold.key, "hardware_id": "laptop-fingerprint", "client": client});
    server.public("POST", "/licenses/acquire", &body).await.expect(200);
    let session = &server.get("/sessions").await.expect(200)["items"][0];
    assert_eq!(session["client"]["hostname"], "x".repeat(128));
    assert_eq!(session["client"]["app"], "a\u{fffd}b");
}

#[tokio::test]
async fn by_default_all_processes_of_a_machine_share_one_seat() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    for _ in 0..17 {
        server.acquire(&sold.key, "laptop-fingerprint").await.expect(200);
    }
    let license = server.get(&format!("/licenses/{}", sold.license)).await.expect(200);
    assert_eq!(
        (&license["seats"]["in_use"], &license["seats"]["sessions"]),
        (&json!(1), &json!(17))
    );
}

#[tokio::test]
async fn a_license_is_found_by_its_complete_key() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    server
        .post("/licenses", json!({"plan": "pro", "customer": "crm-1"}))
        .await
        .expect(201);
    let ids = |answer: Value| -> Vec<Value> {
        let items = answer["items"].as_array().unwrap();
        items.iter().map(|item| item["id"].clone()).collect()
    };
    let this = [json!(sold.license)];
    let query = [("search", sold.key.to_lowercase())];
    let searched = Answer::of(server.request("GET", "/licenses").query(&query)).await;
    assert_eq!(ids(searched.expect(200)), this);
    let by_header = |key: &str| Answer::of(server.request("GET", "/licenses").header("License-Key", key));
    assert_eq!(ids(by_header(&sold.key).await.expect(200)), this);
    assert_eq!(
        server.get(&format!("/licenses/{}", sold.key)).await.expect(200)["id"],
        this[0]
    );
    let former = sold.key.clone();
    server
        .post(&format!("/licenses/{}/rotate-key", sold.license), json!({}))
        .await
        .expect(200);
    assert_eq!(ids(by_header(&former).await.expect(200)), [Value::Null; 0]);
    let problem = by_header("CODI-1").await.problem(400, "INVALID_REQUEST");
    assert_eq!(problem["errors"][0]["field"], "License-Key");
}

#[tokio::test]
async fn a_date_without_a_time_is_a_day_in_utc() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let new = json!({"plan": "pro", "customer": "crm-1", "starts_at": "2099-01-01", "expires_at": "2099-12-31"});
    let license = server.post("/licenses", new).await.expect(201);
    assert_eq!(license["starts_at"], "2099-01-01T00:00:00.000Z");
    assert_eq!(license["expires_at"], "2099-12-31T23:59:59.999Z");
    let extend = format!("/licenses/{}/extend", sold.license);
    let extended = server
        .post(&extend, json!({"expires_at": "2099-12-31 18:00"}))
        .await
        .expect(200);
    assert_eq!(extended["expires_at"], "2099-12-31T18:00:00.000Z");
    let refused = server
        .post(&extend, json!({"expires_at": "3/4/2099"}))
        .await
        .problem(400, "INVALID_REQUEST");
    assert!(
        text(&refused["detail"]).contains("2099-04-03 or 2099-03-04"),
        "{refused}"
    );
}

#[tokio::test]
async fn white_space_around_a_reference_or_an_address_is_removed() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"holder": "named_user"})).await;
    let customer = json!({"name": " Größe GmbH\r\n", "reference": "CRM-77 ", "email": "Ann <ann@example.com>,"});
    let customer = server.post("/customers", customer).await.expect(201);
    assert_eq!(customer["name"], "Größe GmbH");
    assert_eq!(
        (&customer["reference"], &customer["email"]),
        (&json!("CRM-77"), &json!("ann@example.com"))
    );
    assert_eq!(
        server.get("/customers/CRM-77%20").await.expect(200)["id"],
        customer["id"]
    );
    let again = server
        .post("/customers", json!({"name": "Other", "reference": "CRM-77"}))
        .await;
    again.problem(409, "ALREADY_EXISTS");
    let assign = format!("/licenses/{}/assign", sold.license);
    let assigned = server
        .post(&assign, json!({"email": "ann@example.com."}))
        .await
        .expect(200);
    assert_eq!(assigned["email"], "ann@example.com");
    let two = server
        .post(&assign, json!({"email": "ann@example.com, bob@example.com"}))
        .await;
    let two = two.problem(400, "INVALID_REQUEST");
    assert!(text(&two["detail"]).contains("more than one address"), "{two}");
}

#[tokio::test]
async fn an_api_token_works_however_it_was_pasted() {
    let server = TestServer::start().await;
    let token = &server.token;
    let call = |value: String| {
        let request = server
            .client
            .get(server.url("/products"))
            .header("Authorization", value.into_bytes());
        Answer::of(request)
    };
    for value in [
        format!("Bearer \"{token}\""),
        format!("Bearer {token},"),
        format!("bearer  {token}"),
        token.clone(),
    ] {
        call(value).await.expect(200);
    }
    for value in ["Basic dXNlcjpwYXNz", "Bearer", "Bearer usher_…"] {
        call(value.to_owned()).await.problem(401, "UNAUTHENTICATED");
    }
}

#[tokio::test]
async fn invitation_link_still_works_after_an_attempt_with_a_wrong_email() {
    let server = TestServer::start().await;
    let ann = json!({"email": "ann@example.com", "name": "Ann", "role": "auditor"});
    let link = text(&server.post("/people", ann).await.expect(201)["link"]);
    let (_, secret) = link.split_once('#').unwrap();
    for (email, status) in [("anne@example.com", 400), ("ann@example.com", 200)] {
        let form = json!({"secret": secret, "email": email, "password": crate::people::PASSWORD});
        server.public("POST", "/setup", &form).await.expect(status);
    }
}

//! An API token works only while its creator may do all that the token can.

use serde_json::{Value, json};

use crate::people::{PASSWORD, secret_of};
use crate::support::{Answer, TestServer, text, until};

const ANN: &str = "/people/ann@example.com";

/// A server on which Ann has created the tokens `admin` and `auditor`, and `operator` with the first. Returns their
/// secrets.
async fn with_anns_tokens() -> (TestServer, [String; 3]) {
    let server = TestServer::start().await;
    server.person("ben@example.com", "Ben", "owner", None).await;
    let ann = server.person("ann@example.com", "Ann", "owner", None).await;
    let new = |scope| json!({"name": scope, "scope": scope});
    let create = async |scope| text(&server.call_as(&ann, "POST", "/tokens", new(scope)).await.expect(201)["token"]);
    let (admin, auditor) = (create("admin").await, create("auditor").await);
    let child = server.client.post(server.url("/tokens")).bearer_auth(&admin);
    let operator = text(&Answer::of(child.json(&new("operator"))).await.expect(201)["token"]);
    (server, [admin, operator, auditor])
}

async fn expect_statuses(server: &TestServer, tokens: &[String; 3], statuses: [u16; 3]) {
    for (token, status) in tokens.iter().zip(statuses) {
        let call = server.client.get(server.url("/licenses")).bearer_auth(token);
        Answer::of(call).await.expect(status);
    }
}

/// The names of the listed tokens for which `keeps` is true, in order.
async fn names(server: &TestServer, query: &str, keeps: fn(&Value) -> bool) -> Vec<String> {
    let page = server.get(&format!("/tokens?{query}")).await.expect(200);
    let items = page["items"].as_array().unwrap().iter();
    let mut names: Vec<_> = items.filter(|it| keeps(it)).map(|it| text(&it["name"])).collect();
    names.sort();
    names
}

#[tokio::test]
async fn invitation_works_only_while_its_creator_may_invite() {
    let (server, [admin, ..]) = with_anns_tokens().await;
    let new = json!({"email": "cy@example.com", "name": "Cy", "role": "owner"});
    let invite = server.client.post(server.url("/people")).bearer_auth(admin).json(&new);
    let secret = secret_of(&Answer::of(invite).await.expect(201)["link"]);
    let link = json!({"secret": secret});
    for (change, works) in [
        (json!({"role": "operator"}), false),
        (json!({"role": "owner", "disabled": true}), false),
        (json!({"disabled": false}), true),
        (json!({"reset_access": true}), false),
    ] {
        server.patch(ANN, change).await.expect(200);
        assert_eq!(
            server.public("POST", "/setup/preview", &link).await.status == 200,
            works
        );
    }
    Answer::of(server.request("DELETE", ANN)).await.expect(204);
    let set_up = async |secret: &str| {
        let body = json!({"secret": secret, "password": PASSWORD});
        server.public("POST", "/setup", &body).await
    };
    for secret in [secret.as_str(), secret.split_once("_per_").unwrap().0] {
        assert_eq!(set_up(secret).await.body["code"], "INVITATION_INVALID");
    }
    let again = server.post("/people/cy@example.com/invitation", json!({})).await;
    set_up(&secret_of(&again.expect(200)["link"])).await.expect(200);
}

#[tokio::test]
async fn tokens_stop_when_their_creator_is_demoted_disabled_or_removed() {
    let (server, tokens) = with_anns_tokens().await;
    for (change, statuses) in [
        (json!({"role": "operator"}), [401, 200, 200]),
        (json!({"role": "support"}), [401, 401, 200]),
        (json!({"disabled": true}), [401, 401, 401]),
        (json!({"disabled": false, "role": "owner"}), [200, 200, 200]),
    ] {
        server.patch(ANN, change).await.expect(200);
        expect_statuses(&server, &tokens, statuses).await;
    }
    Answer::of(server.client.delete(server.url(ANN)).bearer_auth(&tokens[0]))
        .await
        .expect(204);
    server.person("ann@example.com", "Another Ann", "owner", None).await;
    expect_statuses(&server, &tokens, [401, 401, 401]).await;
    let stopped = names(&server, "", |it| it["stopped"] == true).await;
    assert_eq!(stopped, ["admin", "auditor", "operator"]);
    let first = server.get("/me").await.expect(200);
    let revoke = format!("/tokens/{}/revoke", text(&first["id"]));
    server.post(&revoke, json!({})).await.problem(409, "CONFLICT");
    until("the warning about a stopped token that was in use", async || {
        let cluster = server.get("/cluster").await.expect(200).to_string();
        cluster.contains("its creator lost access").then_some(())
    })
    .await;
}

#[tokio::test]
async fn the_tokens_that_would_stop_are_named_before_the_change() {
    let (server, tokens) = with_anns_tokens().await;
    let all = &["admin", "auditor", "operator"][..];
    for (query, expected) in [
        ("stops_with=ann@example.com", all),
        ("stops_with=ann@example.com&new_role=member", all),
        ("stops_with=ann@example.com&new_role=operator", &["admin"]),
        ("stops_with=ann@example.com&new_role=owner", &[]),
        ("stops_with=ben@example.com", &[]),
    ] {
        assert_eq!(names(&server, query, |_| true).await, expected, "{query}");
    }
    let anns = names(&server, "", |it| it["creator_email"] == "ann@example.com").await;
    assert_eq!(anns, all);
    let alone = server.get("/tokens?new_role=owner").await;
    assert_eq!(alone.problem(400, "INVALID_REQUEST")["errors"][0]["field"], "new_role");

    server.patch(ANN, json!({"role": "operator"})).await.expect(200);
    let erase = json!({"person": "ann@example.com"});
    let preview = server.post("/personal-data/preview", erase.clone()).await.expect(200);
    assert!(preview["notes"].to_string().contains("operator"), "{preview}");
    server.post("/personal-data/erase", erase).await.expect(200);
    expect_statuses(&server, &tokens, [401, 401, 401]).await;
}

//! Identity providers for one customer, and groups from a provider's claim.

use serde_json::{Value, json};

use crate::provider::{Key, with};
use crate::support::{Answer, text};
use crate::users::World;

/// Adds an identity provider for the test's customer. It has the same issuer as the vendor's provider, but the
/// customer's key.
async fn add_own(world: &World, key: &Key) -> Value {
    let body = json!({
        "name": "Own", "kind": "oidc", "issuer": world.provider.issuer, "accept_on_acquire": true, "audience": "coditect",
        "keys": {"keys": [key.jwk()]}, "customer": "crm-1", "trust_email": true,
    });
    world.server.post("/identity-providers", body).await.expect(201)
}

#[tokio::test]
async fn customers_identity_provider_works_only_for_that_customers_licenses_and_has_separate_users() {
    let (world, key) = (World::new("user", json!({})).await, Key::new("own"));
    let (server, own) = (&world.server, add_own(&world, &key).await);
    assert_eq!(
        (text(&own["customer"]), text(&own["customer_name"])),
        (world.sold.customer.clone(), "Acme".to_owned())
    );
    server.person("ann@example.com", "Ann", "member", Some("crm-1")).await;
    let token = key.sign(&world.claims("ann"));
    world.acquire_as("laptop", "ann").await.expect(200);
    world.acquire("laptop", Some(&token)).await.expect(200);
    let sessions = server.get("/sessions").await.expect(200)["items"].clone();
    assert_ne!(sessions[0]["holder"], sessions[1]["holder"]);
    let users = [&sessions[0]["user"], &sessions[1]["user"]];
    let user = users.iter().find(|user| user["issuer"] == own["id"]).unwrap();
    assert_eq!(
        (&user["email"], &user["person"]),
        (&json!("ann@example.com"), &Value::Null)
    );

    let other = server.post("/customers", json!({"name": "Other"})).await.expect(201);
    let move_to = json!({"customer": other["id"]});
    server
        .post(&format!("/licenses/{}/move", world.sold.license), move_to)
        .await
        .expect(200);
    world
        .acquire("laptop", Some(&token))
        .await
        .problem(401, "TOKEN_INVALID");
}

#[tokio::test]
async fn customers_identity_provider_cannot_be_used_to_sign_in_to_the_console() {
    let world = World::new("user", json!({})).await;
    let (server, own) = (&world.server, add_own(&world, &Key::new("own")).await);
    let new = json!({"name": "Second", "kind": "oidc", "issuer": "https://id.acme.example", "customer": "crm-1"});
    for (answer, field) in [
        (
            server
                .patch("/identity-providers/Own", json!({"client_id": "usher"}))
                .await,
            "client_id",
        ),
        (
            server
                .patch(
                    "/identity-providers/Own",
                    json!({"client_id": "usher", "groups_claim": "groups"}),
                )
                .await,
            "client_id",
        ),
        (
            server
                .patch("/identity-providers/Own", json!({"self_registration": true}))
                .await,
            "self_registration",
        ),
        (
            server.patch("/identity-providers/Own", json!({"customer": null})).await,
            "customer",
        ),
        (
            server
                .post("/identity-providers", with(new.clone(), &json!({"client_id": "usher"})))
                .await,
            "client_id",
        ),
        (
            server
                .post("/identity-providers", with(new, &json!({"customer": "nobody"})))
                .await,
            "customer",
        ),
    ] {
        assert_eq!(answer.problem(400, "INVALID_REQUEST")["errors"][0]["field"], field);
    }
    assert_eq!(server.get("/sign-in/providers").await.expect(200)["items"], json!([]));
    let start = server.url(&format!("/sign-in/start?provider={}", text(&own["id"])));
    Answer::of(server.client.get(start)).await.problem(404, "NOT_FOUND");

    let changed = server
        .patch("/identity-providers/Own", json!({"groups_claim": "groups"}))
        .await
        .expect(200);
    assert_eq!(
        (&changed["customer"], &changed["groups_claim"]),
        (&own["customer"], &json!("groups"))
    );
    let records = server
        .get("/audit?event=changed&command=set_provider_scope")
        .await
        .expect(200)["items"]
        .clone();
    assert!(records[0]["changes"].to_string().contains("crm-1"), "{records}");
    assert_eq!(
        records[1]["changes"],
        json!([{"field": "groups_claim", "before": null, "after": "groups"}])
    );
}

#[tokio::test]
async fn rules_match_the_groups_claim_and_a_token_without_the_claim_cannot_evade_a_deny_rule() {
    let world = World::new("user", json!({"groups_claim": "groups"})).await;
    let rules = json!({
        "groups": [{"name": "interns", "members": null}], "rules": [{"effect": "deny", "match": {"groups": ["interns"]}}],
    });
    let path = format!("/licenses/{}/rules", world.sold.license);
    Answer::of(world.server.request("PUT", &path).json(&rules))
        .await
        .expect(200);
    let status = async |claims: Value| {
        let token = world.key.sign(&with(world.claims("ann"), &claims));
        world.acquire("laptop", Some(&token)).await.status
    };
    assert_eq!(status(json!({"groups": ["Staff"]})).await, 200);
    let warnings = async || world.server.get(&path).await.expect(200)["warnings"].take();
    assert_eq!(warnings().await[0]["field"], "groups[0].name");
    assert_eq!(status(json!({"groups": ["Staff", "Interns"]})).await, 403);
    assert_eq!(warnings().await, Value::Null);
    assert_eq!(status(json!({"_claim_names": {"groups": "src1"}})).await, 403);

    let renamed = world
        .server
        .patch("/identity-providers/Acme", json!({"name": "Staff"}))
        .await;
    assert_eq!(renamed.expect(200)["groups_claim"], "groups");
    let cleared = world
        .server
        .patch("/identity-providers/Staff", json!({"groups_claim": null}))
        .await;
    assert_eq!(cleared.expect(200).get("groups_claim"), None);
    assert_eq!(status(json!({"groups": ["Staff"]})).await, 403);
}

#[tokio::test]
async fn customers_identity_provider_cannot_make_the_server_call_internal_addresses() {
    let world = World::new("user", json!({"customer": "crm-1"})).await;
    // The key URL has a different loopback address than the issuer. Nothing listens there.
    world
        .provider
        .describes_itself(json!({"jwks_uri": "https://127.0.0.9:9/keys"}));
    let id = text(&world.server.get("/identity-providers").await.expect(200)["items"][0]["id"]);
    let checked = world.server.get(&format!("/identity-providers/{id}/check")).await.body;
    assert!(checked.to_string().contains("is not a public address"), "{checked}");
}

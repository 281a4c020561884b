//! Stand-ins that answer as the documentation of each identity service says: its claims, user info and errors.

use serde_json::{Value, json};

use crate::identity::{World as SignIns, error_of, login_of};
use crate::provider::with;
use crate::support::{Answer, TestServer, text};
use crate::users::World as Seats;

/// Okta's ID tokens contain the address; whether it is verified is in the user info only.
#[tokio::test]
async fn okta_sign_in_reads_email_verified_from_the_userinfo_endpoint() {
    let world = SignIns::new(json!({})).await;
    let claims = json!({
        "ver": 1, "amr": ["pwd"], "idp": "00ok1", "preferred_username": "ann@example.com", "email_verified": null,
    });
    let info = |verified: bool| json!({"sub": "ann-at-acme", "email": "ann@example.com", "email_verified": verified});
    world.provider.set_userinfo(info(false));
    assert_eq!(error_of(&world.sign_in(claims.clone()).await), "email_not_verified");
    world.provider.set_userinfo(info(true));
    login_of(&world.sign_in(claims.clone()).await, "/");
    // A person whose provider account is already linked can sign in even if the user info is unavailable.
    world.provider.set_userinfo(json!({"error": "insufficient_scope"}));
    login_of(&world.sign_in(claims).await, "/");
}

/// Entra ID never sends `email_verified`, and its user info has another `sub` in some tenants.
#[tokio::test]
async fn entra_id_verifies_an_address_with_a_custom_claim() {
    let world = SignIns::new(json!({})).await;
    let claims = json!({
        "ver": "2.0", "tid": "9188040d", "oid": "690222be", "preferred_username": "ann@example.com",
        "email_verified": null,
    });
    world
        .provider
        .set_userinfo(json!({"sub": "another", "email": "ann@example.com"}));
    assert_eq!(error_of(&world.sign_in(claims.clone()).await), "email_not_verified");
    for verified in [json!(true), json!("1")] {
        login_of(
            &world
                .sign_in(with(claims.clone(), &json!({"xms_edov": verified})))
                .await,
            "/",
        );
    }
}

/// Some providers do not say whether an address is verified: AD FS, Keycloak with a directory, and Entra ID by default.
#[tokio::test]
async fn all_email_addresses_count_as_verified_if_trust_email_is_set() {
    let world = SignIns::new(json!({"trust_email": true})).await;
    for unverified in [json!(null), json!(false)] {
        login_of(&world.sign_in(json!({"email_verified": unverified})).await, "/");
    }
    let google = json!({"name": "Google", "kind": "google", "client_id": "usher", "trust_email": true});
    let refused = world.server.post("/identity-providers", google).await;
    assert_eq!(
        refused.problem(400, "INVALID_REQUEST")["errors"][0]["field"],
        "trust_email"
    );
}

#[tokio::test]
async fn trust_email_and_other_provider_settings_are_changed_atomically() {
    let world = SignIns::new(json!({})).await;
    let change = async |body| world.server.patch("/identity-providers/Acme", body).await;
    let (ann, other) = (
        json!({"email_verified": null}),
        json!({"email_verified": null, "sub": "other"}),
    );
    change(json!({"trust_email": true, "client_id": null}))
        .await
        .problem(400, "INVALID_REQUEST");
    assert_eq!(error_of(&world.sign_in(ann.clone()).await), "email_not_verified");
    let trusted = change(json!({"trust_email": true, "audience": "app"}))
        .await
        .expect(200);
    assert_eq!((&trusted["audience"], &trusted["version"]), (&json!("app"), &json!(2)));
    login_of(&world.sign_in(ann).await, "/");
    change(json!({"trust_email": false})).await.expect(200);
    assert_eq!(error_of(&world.sign_in(other).await), "email_not_verified");
}

#[tokio::test]
async fn changing_trust_email_needs_an_oidc_provider() {
    let server = TestServer::start().await;
    crate::identity::add(&server, "http://127.0.0.1:9", json!({"kind": "google"})).await;
    let change = async |trust: bool| {
        server
            .patch("/identity-providers/Acme", json!({"trust_email": trust}))
            .await
    };
    change(true).await.expect(400);
    change(false).await.expect(200);
}

#[tokio::test]
async fn google_email_counts_as_verified_only_for_gmail_and_google_workspace() {
    let world = SignIns::new(json!({"kind": "google"})).await;
    let ben = json!({"email": "ben@gmail.com", "name": "Ben", "role": "support"});
    world.server.post("/people", ben).await.expect(201);
    // Anyone can have a Google account with the address of another company.
    assert_eq!(error_of(&world.sign_in(json!({})).await), "email_not_verified");
    login_of(&world.sign_in(json!({"hd": "example.com"})).await, "/");
    let (_, host) = world.provider.issuer.split_once("://").unwrap();
    let ben = json!({"sub": "1104", "email": "ben@gmail.com", "iss": host});
    login_of(&world.sign_in(ben).await, "/");
}

/// Auth0's issuer ends with a slash, which people leave out.
#[tokio::test]
async fn issuer_may_be_configured_without_auth0s_trailing_slash() {
    let world = SignIns::new(json!({})).await;
    let issuer = format!("{}/", world.provider.issuer);
    world.provider.describes_itself(json!({"issuer": issuer}));
    login_of(
        &world.sign_in(json!({"iss": issuer, "sub": "auth0|507f1f77"})).await,
        "/",
    );
}

#[tokio::test]
async fn provider_errors_are_distinguished_from_a_user_who_declined_to_sign_in() {
    let world = SignIns::new(json!({})).await;
    let expired = json!({
        "error": "invalid_client", "error_codes": [7_000_222],
        "error_description": "AADSTS7000222: The provided client secret keys for app 'usher' are expired.",
    });
    world.provider.refuses(401, expired);
    assert_eq!(error_of(&world.sign_in(json!({})).await), "provider");
    for (error, shown) in [
        ("access_denied", "denied"),
        ("login_required", "denied"),
        ("redirect_uri_mismatch", "provider"),
        ("temporarily_unavailable", "provider"),
    ] {
        assert_eq!(error_of(&world.come_back_with(error).await), shown, "{error}");
    }
}

/// Access tokens name the application that requested them in `azp`, and the server that they are for in `aud`.
#[tokio::test]
async fn access_token_issued_to_another_oauth_client_can_acquire_a_seat() {
    let world = Seats::new("user", json!({})).await;
    let header = |typ: &str| json!({"alg": "ES256", "typ": typ, "kid": "first"});
    for (user, typ, claims) in [
        (
            "keycloak",
            "JWT",
            json!({"typ": "Bearer", "aud": ["coditect", "account"], "azp": "coditect-desktop"}),
        ),
        (
            "auth0",
            "at+jwt",
            json!({"aud": ["coditect", "https://t.auth0.example/userinfo"], "azp": "u4XB"}),
        ),
        (
            "entra",
            "JWT",
            json!({"ver": "2.0", "azp": "6731de76", "scp": "access", "email": null}),
        ),
        (
            "google-on-android",
            "JWT",
            json!({"azp": "4711-phone.apps.googleusercontent.com"}),
        ),
    ] {
        let token = world.key.sign_under(&header(typ), &with(world.claims(user), &claims));
        let seat = world.acquire("laptop", Some(&token)).await.expect(200);
        world.server.release(&text(&seat["session_id"])).await.expect(200);
    }
}

/// Google Identity Platform and Firebase issue ID tokens and offer no sign-in page.
#[tokio::test]
async fn id_token_from_google_identity_platform_can_acquire_a_seat() {
    let world = Seats::new("named_user", json!({})).await;
    let issuer = format!("{}/coditect-prod", world.provider.issuer);
    world.provider.describes_itself(json!({
        "issuer": issuer, "authorization_endpoint": null, "token_endpoint": null, "userinfo_endpoint": null,
        "token_endpoint_auth_methods_supported": null, "response_types_supported": ["id_token"],
    }));
    let platform = json!({
        "name": "CODITECT", "kind": "oidc", "issuer": issuer, "accept_on_acquire": true, "audience": "coditect-prod",
    });
    world.server.post("/identity-providers", platform).await.expect(201);
    let assign = format!("/licenses/{}/assign", world.sold.license);
    world
        .server
        .post(&assign, json!({"email": "ann@example.com"}))
        .await
        .expect(200);
    let claims = json!({
        "iss": issuer, "aud": "coditect-prod", "user_id": "ann", "auth_time": 1_700_000_000, "email_verified": true,
        "firebase": {"identities": {"email": ["ann@example.com"]}, "sign_in_provider": "password"},
    });
    let token = |changes: Value| world.key.sign(&with(with(world.claims("ann"), &claims), &changes));
    world.acquire("laptop", Some(&token(json!({})))).await.expect(200);
    // ID tokens last an hour. With an expired one, the error says so and explains how to authenticate.
    let late = world
        .acquire("laptop", Some(&token(json!({"exp": 1_700_003_600}))))
        .await;
    assert_eq!(late.header("www-authenticate"), "Bearer realm=\"usher\"");
    let problem = late.problem(401, "TOKEN_INVALID");
    assert!(text(&problem["detail"]).contains("expired; sign in again"), "{problem}");
}

#[tokio::test]
async fn every_401_says_how_to_authenticate() {
    let server = TestServer::start().await;
    let unknown = server.client.get(server.url("/products")).bearer_auth("unknown");
    for answer in [
        server.public("GET", "/products", &Value::Null).await,
        Answer::of(unknown).await,
        server
            .public(
                "POST",
                "/logins",
                &json!({"email": "ann@example.com", "password": "a wrong password"}),
            )
            .await,
    ] {
        assert_eq!(
            (answer.status, answer.header("www-authenticate")),
            (401, "Bearer realm=\"usher\"")
        );
    }
}

#[tokio::test]
async fn provider_check_detects_a_wrong_issuer_and_a_provider_that_is_down() {
    let world = SignIns::new(json!({})).await;
    let (server, issuer) = (&world.server, &world.provider.issuer);
    let problem = async |name: &str| {
        server
            .get(&format!("/identity-providers/{name}/check"))
            .await
            .expect(200)["problem"]
            .take()
    };
    assert_eq!(problem("Acme").await, json!(null));

    let new = |issuer: String| json!({"name": "Wrong", "kind": "oidc", "issuer": issuer, "client_id": "usher"});
    let refused = server.post(
        "/identity-providers",
        new(format!("{issuer}/.well-known/openid-configuration")),
    );
    assert!(text(&refused.await.problem(400, "INVALID_REQUEST")["detail"]).contains(&format!("probably {issuer}")));
    server
        .post("/identity-providers", new(format!("{issuer}/wrong")))
        .await
        .expect(201);
    let wrong = text(&problem("Wrong").await);
    assert!(
        wrong.contains("/wrong/.well-known") && wrong.contains("Check that the issuer"),
        "{wrong}"
    );

    world.provider.go_down(true);
    assert!(text(&problem("Acme").await).contains("Check that the provider runs"));
}

#[tokio::test]
async fn rejected_sign_in_is_audited_under_the_persons_name_only_if_the_email_is_known() {
    let world = SignIns::new(json!({})).await;
    error_of(&world.sign_in(json!({"email_verified": false})).await);
    error_of(&world.sign_in(json!({"email": "nobody@example.com"})).await);
    let actors = crate::support::until("two records", || async {
        let page = world.server.get("/audit?event=refused").await.expect(200);
        let actor = |record: &serde_json::Value| text(record.get("actor_name").unwrap_or(&record["actor"]));
        let actors: std::collections::BTreeSet<_> = page["items"].as_array()?.iter().map(actor).collect();
        (actors.len() == 2).then_some(actors)
    });
    assert_eq!(Vec::from_iter(actors.await), ["Ann", "system"]);
}

//! A second product with a license of each further kind, so that the demo's console shows all five.

use serde_json::json;
use usher_api::counting::UNLIMITED;

use crate::client::{Call, CallError, Client};

/// Creates named seats and a pool for the customer, a private buyer with a computer, and a trial that runs.
pub(super) async fn create(client: &Client, customer: &str) -> Result<(), CallError> {
    let post = async |path: &str, body| client.call(Call::post(path, &body)).await;
    post(
        "/products",
        json!({"code": "sketch", "name": "Sketch", "key_prefix": "SKETCH"}),
    )
    .await?;
    let plan = async |code: &str, name: &str, mut terms: serde_json::Value| {
        (terms["product"], terms["code"], terms["name"]) = ("sketch".into(), code.into(), name.into());
        post("/plans", terms).await
    };
    let license = async |plan: &str, customer: &str| {
        post(
            "/licenses",
            json!({"plan": format!("sketch:{plan}"), "customer": customer}),
        )
        .await
    };
    let activate = async |key: &serde_json::Value, name: &str| {
        let machine = json!({"license_key": key, "hardware_id": format!("demo-{name}"), "client": {"hostname": name}});
        let seat = post("/licenses/acquire", machine).await?;
        // The activation stays.
        let release = json!({"session_id": seat["session_id"]});
        post("/licenses/release", release).await
    };

    plan("people", "People", json!({"holder": "named_user", "seats": 3})).await?;
    let named = license("people", customer).await?;
    let assign = format!("/licenses/{}/assign", named["id"].as_str().unwrap_or_default());
    post(&assign, json!({"email": "ada@example.com"})).await?;

    let pool = json!({"seats": UNLIMITED, "units": {"cores": {"amount": 64}}, "default_use": {"cores": 1}});
    plan("render", "Render", pool).await?;
    license("render", customer).await?;

    let desktop = json!({"seat": "activation", "seats": 3, "allow_chosen_fingerprints": true});
    plan("home", "Home", desktop).await?;
    let buyer = post(
        "/customers",
        json!({"name": "Example Buyer", "email": "buyer@example.com"}),
    )
    .await?;
    let home = license("home", buyer["id"].as_str().unwrap_or_default()).await?;
    activate(&home["license_key"], "buyers-laptop").await?;

    let trial = json!({"trial_seconds": 14 * 86_400, "allow_chosen_fingerprints": true});
    activate(&plan("trial", "Trial", trial).await?["trial_key"], "visitors-desktop").await?;
    Ok(())
}

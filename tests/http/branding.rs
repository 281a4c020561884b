//! What customers see of the vendor. `tests/selling` has the tests with mail and a browser.

use ledger::version::ClusterVersion;
use serde_json::json;

use crate::support::{Answer, Options, TestServer, text};

#[tokio::test]
async fn logo_links_first_steps_and_shared_keys_are_refused_until_the_cluster_upgrade_is_finished() {
    let server = TestServer::with(Options {
        cluster_version: ClusterVersion::V2,
        ..Options::default()
    })
    .await;
    let sold = server.sell(json!({"seats": 1})).await;
    let (url, share) = (
        json!("https://a.example"),
        format!("/licenses/{}/share-key", sold.license),
    );
    let send = async |method, path, body| Answer::of(server.request(method, path).json(&body)).await;
    for (method, path, field, value) in [
        ("PUT", "/branding", "terms_url", url.clone()),
        ("PUT", "/branding/logo", "file", json!("")),
        ("PATCH", "/products/coditect", "download_url", url),
        ("PATCH", "/products/coditect", "activation_text", json!("Run {key}")),
        ("POST", &share, "shared", json!(true)),
    ] {
        let problem = send(method, path, json!({field: value})).await.expect(400);
        let expected = format!("{field}: available after the upgrade");
        assert!(text(&problem["detail"]).starts_with(&expected), "{problem}");
    }
    // Null values are accepted, because the console's forms also send their empty fields.
    let (branding, product) = (json!({"name": "A", "terms_url": null}), json!({"download_url": null}));
    send("PUT", "/branding", branding).await.expect(200);
    send("PATCH", "/products/coditect", product).await.expect(200);
}

//! Google Cloud KMS over REST. It sees only data keys, never the cluster's keys.

use std::time::Duration;

use anyhow::{Context, Result, bail};
use object_store::gcp::GoogleCloudStorageBuilder;
use reqwest::redirect::Policy;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::identity::http_client::{Address, shortened};
use crate::keys::Base64;

/// The time limit for the credentials, and for the call.
const WITHIN: Duration = Duration::from_secs(10);

/// One key of the service.
pub(super) struct Kms<'a> {
    pub(super) url: &'a str,
    pub(super) key: &'a str,
}

#[derive(Deserialize)]
struct Encrypted {
    ciphertext: Base64,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Decrypted {
    pub(super) plaintext: Base64,
    /// Whether the key's primary version decrypted it. The service leaves out members that are false.
    #[serde(default)]
    pub(super) used_primary: bool,
}

impl Kms<'_> {
    pub(super) async fn encrypt(&self, plaintext: &Base64) -> Result<Base64> {
        let encrypted: Encrypted = self.call("encrypt", json!({"plaintext": plaintext})).await?;
        Ok(encrypted.ciphertext)
    }

    pub(super) async fn decrypt(&self, ciphertext: &Base64) -> Result<Decrypted> {
        self.call("decrypt", json!({"ciphertext": ciphertext})).await
    }

    async fn call<T: DeserializeOwned>(&self, method: &str, body: Value) -> Result<T> {
        let url = format!("{}/v1/{}:{method}", self.url.trim_end_matches('/'), self.key);
        let address = Address::parse(&url).context("seal.kms_url")?;
        let token = access_token().await.context(
            "no Google credentials; give this machine a service account, or set GOOGLE_APPLICATION_CREDENTIALS",
        )?;
        let client = reqwest::Client::builder().redirect(Policy::none()).timeout(WITHIN);
        let client = if address.is_here() { client.no_proxy() } else { client }.build()?;
        let sent = client
            .post(address.as_str())
            .bearer_auth(token)
            .json(&body)
            .send()
            .await;
        let answer = sent.context("Cloud KMS does not respond")?;
        let status = answer.status();
        if !status.is_success() {
            let problem: Value = answer.json().await.unwrap_or_default();
            let message = shortened(problem["error"]["message"].as_str().unwrap_or_default());
            bail!("Cloud KMS refused to {method} ({status}): {message}");
        }
        answer.json().await.context("the answer of Cloud KMS cannot be read")
    }
}

/// Credentials are found exactly as for backups. The library offers them only through a bucket, which is never called.
async fn access_token() -> Result<String> {
    let storage = GoogleCloudStorageBuilder::from_env()
        .with_bucket_name("unused")
        .build()?;
    let credential = timeout(WITHIN, storage.credentials().get_credential()).await??;
    Ok(credential.bearer.clone())
}

//! Mails the keys of new licenses to their customers.

use std::time::Duration;

use anyhow::anyhow;
use serde_json::json;

use super::Answered;
use super::cells::text;
use super::failure::Failure;
use super::output::remark;
use crate::client::Client;
use crate::client::api::{self, ImportReport, ImportedLicense, KeyMail, LicenseWithKey};

/// The number of keys in one call. This many fit into the body even if they are the longest imported keys.
const KEYS_MAX: usize = 25;

/// The timeout of a call. The server delays its answer while its outbox is long.
const WITHIN: Duration = Duration::from_secs(600);

/// Fails if the server cannot send mail. Call it before anything is created.
pub(super) async fn require_server(client: &Client, flag: &str) -> Answered {
    if client.call(api::get_mail_settings()).await?.sending() == Some(true) {
        return Ok(());
    }
    Err(anyhow!("{flag}: no SMTP server is set up; set one with `usher mail connect`").into())
}

/// Mails the new key of one license.
pub(super) async fn one(client: &Client, license: &LicenseWithKey) -> Answered {
    let mails = send(client, &[license.license_key()]).await?;
    let mail = mails.into_iter().next().unwrap_or_default();
    if let Some(why) = obstacle(&mail) {
        return Err(anyhow!("the key is not mailed: {why}").into());
    }
    remark(&format!("The key is being mailed to {}.", text(mail.to())));
    Ok(())
}

/// Mails the keys in the report of an import.
pub(super) async fn all(client: &Client, report: &ImportReport) -> Answered {
    let keys: Vec<_> = report
        .licenses()
        .iter()
        .filter_map(ImportedLicense::license_key)
        .collect();
    let (mut queued, mut earlier) = (0, 0);
    for (nth, part) in keys.chunks(KEYS_MAX).enumerate() {
        if nth > 0 && (nth * KEYS_MAX).is_multiple_of(100) {
            remark(&format!("Still to mail: {}", keys.len() - nth * KEYS_MAX));
        }
        let mails = send(client, part).await;
        for mail in mails.inspect_err(|_| remark("Repeat the command to mail the other keys. None is mailed twice."))? {
            match obstacle(&mail) {
                Some(why) => remark(&format!("The key of {} is not mailed: {why}.", mail.license())),
                None if mail.result() == "queued" => queued += 1,
                None => earlier += 1,
            }
        }
    }
    remark(&format!("Key mails queued: {queued}. Queued earlier: {earlier}."));
    Ok(())
}

async fn send(client: &Client, keys: &[String]) -> Result<Vec<KeyMail>, Failure> {
    let body = json!({"license_keys": keys});
    let call = api::mail_license_keys(&body).within(WITHIN);
    Ok(client.call(call).await?.items())
}

fn obstacle(mail: &KeyMail) -> Option<&'static str> {
    match mail.result().as_str() {
        "queued" | "already_mailed" => None,
        "no_recipient" => Some("the customer has no e-mail address, or the key is redeemable"),
        _ => Some("the license is not active"),
    }
}

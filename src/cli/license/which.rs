//! Finds the license that an argument means: by its id, its key, or its name as a pool of a site.

use anyhow::anyhow;
use clap::Args;
use pasted::LicenseKey;

use crate::cli::cells::minute;
use crate::cli::listing::all_items;
use crate::cli::{Answered, Failure};
use crate::client::api::{self, License};
use crate::client::{CallError, Client};

#[derive(Debug, Args)]
pub(super) struct Which {
    /// The license's id, its complete license key, or at a site the pool's name
    pub(super) license: String,
}

impl Which {
    /// Replaces a key or a name by the license's id.
    pub(super) async fn find(&mut self, client: &Client) -> Answered {
        self.license = id_of(client, &self.license).await?;
        Ok(())
    }
}

/// The id of a license. Proxies and servers log URLs, so a text that can be a key is put into one only if it is known
/// to name a pool.
pub(in crate::cli) async fn id_of(client: &Client, text: &str) -> Result<String, Failure> {
    if pasted::name(text).to_lowercase().starts_with("lic_") {
        return Ok(text.to_owned());
    }
    if let Ok(key) = LicenseKey::parse_any(text) {
        if let Some(found) = with_key(client, &key).await? {
            return Ok(found.id());
        }
        let pools = pool_names(client).await?;
        let wanted = text.trim().to_lowercase();
        if !pools
            .iter()
            .any(|name| wanted == *name || wanted.starts_with(&format!("{name}@")))
        {
            let trace = replaced(client, &key).await?;
            let problem = match trace {
                None if !pools.is_empty() && LicenseKey::parse(text).is_err() => {
                    anyhow!("no pool has this name, and no license has this key; `usher license list` shows the pools")
                }
                None => anyhow!("no license has this key; the key may have been rotated"),
                Some(trace) => anyhow!("no license has this key; {trace}"),
            };
            return Err(problem.into());
        }
    }
    Ok(client.call(api::get_license(text)).await?.id())
}

/// Like [`id_of`], for a filter that may be missing.
pub(in crate::cli) async fn filter(client: &Client, text: Option<String>) -> Result<Option<String>, Failure> {
    match text {
        Some(text) => id_of(client, &text).await.map(Some),
        None => Ok(None),
    }
}

/// The names of the pools that the caller may see, in lower case. There are none unless the cluster is a site.
async fn pool_names(client: &Client) -> Result<Vec<String>, CallError> {
    let first = client.call(api::list_licenses().with("limit", Some(1))).await?;
    if first.items().iter().all(|license| license.pool().is_none()) {
        return Ok(Vec::new());
    }
    let pools: Vec<License> = all_items(client, api::list_licenses()).await?;
    Ok(pools.iter().map(|pool| pool.customer().name().to_lowercase()).collect())
}

/// Names the license that had a key with the same last characters, and when it got another.
pub(super) async fn replaced(client: &Client, key: &LicenseKey) -> Result<Option<String>, CallError> {
    let hint = key.hint();
    let licenses = all_items(client, api::list_licenses().with("search", Some(hint))).await?;
    Ok(licenses.iter().find_map(|license: &License| {
        let old = license.replaced_keys().into_iter().find(|old| old.key_hint() == hint)?;
        Some(format!(
            "the key …{hint} of {} ({}) was replaced on {}",
            license.id(),
            license.customer().name(),
            minute(old.replaced_at()).as_text()
        ))
    }))
}

/// The license that has this key.
async fn with_key(client: &Client, key: &LicenseKey) -> Result<Option<License>, CallError> {
    let call = api::list_licenses()
        .with("search", Some(key.hint()))
        .with_license_key(Some(key));
    Ok(all_items(client, call).await?.pop())
}

/// Returns the search text as a license key, if it is one. A key imported from another system can look like a name, so
/// the server is asked whether a license has it.
pub(super) async fn searched_key(client: &Client, text: &str) -> Result<Option<LicenseKey>, CallError> {
    let Ok(key) = LicenseKey::parse_any(text) else {
        return Ok(None);
    };
    let is_key = LicenseKey::parse(text).is_ok() || with_key(client, &key).await?.is_some();
    Ok(is_key.then_some(key))
}

//! Versions of the application in use.

use std::collections::BTreeMap;
use std::sync::Arc;

use ledger::Ledger;
use ledger::id::{HolderKey, LicenseId};
use serde::Serialize;
use usher_api::Api;
use usher_api::http::id;
use usher_api::http::page::ROWS_PER_LOCK;
use usher_api::http::time::Timestamp;
use utoipa::ToSchema;

use super::or_none;
use crate::statistics::report::Table;

/// The versions of the application that hold seats.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Versions {
    license: id::LicenseId,
    /// The time on the cluster clock.
    at: Timestamp,
    /// The versions, most used first. If there are more than 200, the rest are combined into one entry without a name.
    items: Vec<VersionInUse>,
}

/// A version of an application.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct VersionInUse {
    /// The application, as reported by the client.
    app: Option<String>,
    /// The application's version.
    version: Option<String>,
    /// The SDK and its version.
    sdk: Option<String>,
    /// Live sessions.
    sessions: u64,
    /// Holders.
    holders: u64,
}

/// The maximum number of distinct versions, because clients choose these texts freely. Further versions are counted as
/// unknown.
const VERSIONS_MAX: usize = 200;

/// The application, its version, and the SDK.
type Said = [Option<Arc<str>>; 3];

impl Versions {
    pub(in crate::statistics) async fn of(api: &Api, license: LicenseId) -> Self {
        // For each version: the number of sessions, the number of holders, and the last holder seen. Sessions are
        // ordered by holder, so a change of holder means a new one.
        let mut found: BTreeMap<Said, (u64, u64, Option<HolderKey>)> = BTreeMap::new();
        let (mut after, mut is_done) = (None, false);
        while !is_done {
            api.cluster().ledger(|ledger| {
                is_done = true;
                for session in ledger.sessions_of(license, after).take(ROWS_PER_LOCK) {
                    let client = session.client.as_ref().map(|it| &it.program);
                    let said = client.map(|it| [&it.app, &it.version, &it.sdk].map(Option::clone));
                    let said = said.filter(|said| found.len() < VERSIONS_MAX || found.contains_key(said));
                    let (sessions, holders, last) = found.entry(said.unwrap_or_default()).or_default();
                    *sessions += 1;
                    *holders += u64::from(last.replace(session.holder) != Some(session.holder));
                    (after, is_done) = (Some((session.holder, session.no)), false);
                }
            });
            tokio::task::yield_now().await;
        }
        let item = |(said, (sessions, holders, _)): (Said, _)| {
            let [app, version, sdk] = said.map(|text| text.as_deref().map(str::to_owned));
            VersionInUse {
                app,
                version,
                sdk,
                sessions,
                holders,
            }
        };
        let mut items: Vec<VersionInUse> = found.into_iter().map(item).collect();
        items.sort_by_key(|item| std::cmp::Reverse(item.sessions));
        Self {
            license: id::Id(license),
            at: Timestamp(api.cluster().ledger(Ledger::at)),
            items,
        }
    }
}

impl Table for Versions {
    const NAME: &str = "versions";

    const COLUMNS: &'static [&'static str] = &["app", "version", "sdk", "sessions", "holders"];

    fn rows(&self) -> Vec<Vec<String>> {
        let row = |item: &VersionInUse| {
            vec![
                or_none(item.app.as_ref()),
                or_none(item.version.as_ref()),
                or_none(item.sdk.as_ref()),
                item.sessions.to_string(),
                item.holders.to_string(),
            ]
        };
        self.items.iter().map(row).collect()
    }
}

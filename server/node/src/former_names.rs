//! The former host names of renamed and removed nodes. Shipped applications may still use these names, so every node's
//! certificate includes them.

use std::collections::BTreeSet;
use std::net::IpAddr;

use ledger::Ledger;
use ledger::cluster::Node;
use ledger::document::Collection;
use serde::{Deserialize, Serialize};

use crate::config::ApiUrl;
use crate::documents::{self, Document, ONLY, Transaction};

/// The maximum number of former names. Without it, nodes that get a new address at each start would make the
/// certificate grow without bound.
const NAMES_MAX: usize = 100;

#[derive(Default, Serialize, Deserialize)]
struct Stored {
    /// The previous host names of nodes that were renamed.
    kept: Vec<String>,
    /// The host names of removed nodes that an operator has dropped from the certificates.
    forgotten: BTreeSet<String>,
}

impl Document for Stored {
    const COLLECTION: Collection = Collection::named("former_names");
}

pub fn host(url: &str) -> Option<String> {
    Some(ApiUrl::parse(url).ok()?.host().to_owned())
}

fn hosts(ledger: &Ledger, is_meant: fn(&&Node) -> bool) -> Vec<String> {
    ledger
        .nodes()
        .filter(is_meant)
        .filter_map(|node| host(&node.api_url))
        .collect()
}

pub fn all(ledger: &Ledger) -> Vec<String> {
    let Stored { kept, forgotten } = documents::get(ledger, ONLY).map_or_default(|it| it.value);
    let mut seen: BTreeSet<_> = hosts(ledger, |node| node.removed_at.is_none()).into_iter().collect();
    let is_local = |name: &String| name == "localhost" || name.parse().is_ok_and(|it: IpAddr| it.is_loopback());
    let removed = hosts(ledger, |node| node.removed_at.is_some()).into_iter().rev();
    let removed = removed.filter(|name| !forgotten.contains(name) && !is_local(name));
    let names = kept.into_iter().chain(removed).filter(|name| seen.insert(name.clone()));
    names.take(NAMES_MAX).collect()
}

/// Returns a transaction that keeps a renamed node's old name; `None` if there are already `NAMES_MAX` former names.
pub fn keep(ledger: &Ledger, name: &str) -> Option<Transaction> {
    let has_space = all(ledger).len() < NAMES_MAX;
    has_space.then(|| change(ledger, "keep_former_name", name, |it| it.kept.push(name.to_owned())))
}

pub fn forget(ledger: &Ledger, name: &str) -> Transaction {
    let removed = hosts(ledger, |node| node.removed_at.is_some()).into_iter();
    change(ledger, "forget_former_name", name, |it| {
        it.forgotten.extend(removed.filter(|host| host == name));
    })
}

/// Returns a transaction that removes `name` from `kept`, and then applies `finish` to the document.
fn change(ledger: &Ledger, action: &'static str, name: &str, finish: impl FnOnce(&mut Stored)) -> Transaction {
    let (revision, stored) = documents::get::<Stored>(ledger, ONLY)
        .map(|it| (it.revision, it.value))
        .unzip();
    let (mut stored, mut transaction) = (stored.unwrap_or_default(), Transaction::default());
    stored.kept.retain(|kept| kept != name);
    finish(&mut stored);
    transaction.put(ONLY, revision, &stored).audit(action, Some(name));
    transaction
}

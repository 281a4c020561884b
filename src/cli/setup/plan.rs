//! The settings that all machines of a cluster share, and the setup code that carries them from the first machine to
//! the others.

use std::collections::BTreeMap;

use anyhow::{Context, Result, bail, ensure};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use trust::{PublicKey, RootSet};
use usher_node::config::{Address, ApiUrl, Config, LETS_ENCRYPT};

const PREFIX: &str = "usher-setup-1.";

/// The length of the checksum, which detects a code that was not copied correctly.
const CHECK_BYTES: usize = 4;

const PEER_PORT: u16 = 4601;

/// The host of a single server. Its peer port stays closed to other machines.
pub(super) const ALONE: &str = "localhost";

/// Settings by their full names.
pub(super) type Values = BTreeMap<String, String>;

/// The settings of a cluster.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Plan {
    /// The host names, starting with the first node's.
    pub(super) hosts: Vec<String>,
    pub(super) secret: String,
    /// The vendor's public root keys, with commas between them.
    pub(super) root: String,
    /// The settings for the public name and the backups. They come last in a setup code, because earlier releases do
    /// not have them.
    #[serde(skip)]
    pub(super) shared: Values,
}

/// The settings that a machine with a public name passes on to the others.
pub(super) fn shared(config: &Config) -> Values {
    let (acme, backup) = (&config.acme, &config.backup);
    let is_public = |url: &&ApiUrl| acme.names.all().iter().any(|name| name.to_string() == url.host());
    let address = config.api.advertise.get().filter(is_public);
    let values = [
        ("api.advertise", address.map_or_default(ToString::to_string)),
        ("acme.names", acme.names.to_string()),
        ("acme.accept_terms", acme.accept_terms.to_string()),
        ("acme.directory", acme.directory.to_string()),
        ("acme.ca_file", acme.ca_file.to_string()),
        ("backup.destination", backup.destination.to_string()),
        ("backup.recovery_key", backup.recovery_key.to_string()),
    ];
    let is_set = |text: &String| !acme.names.all().is_empty() && !text.is_empty() && text != LETS_ENCRYPT;
    let values = values.into_iter().filter(|(_, text)| is_set(text));
    values.map(|(key, text)| (key.to_owned(), text)).collect()
}

pub(super) fn peer_address(host: &str) -> String {
    format!("{host}:{PEER_PORT}")
}

/// Checks host names, and sorts them as the bootstrap does.
pub(super) fn hosts(given: &[String]) -> Result<Vec<String>> {
    let mut hosts: Vec<String> = given
        .iter()
        .map(|host| pasted::name(host).to_ascii_lowercase())
        .collect();
    for host in &hosts {
        let is_host = Address::parse(&peer_address(host)).is_ok_and(|address| address.host() == host);
        ensure!(
            is_host,
            "{host:?} is not a host name; leave out the scheme and the port"
        );
    }
    hosts.sort_by_key(|host| peer_address(host));
    hosts.dedup();
    ensure!(
        hosts.len() == given.len() && matches!(hosts.len(), 1 | 3),
        "name three different machines, or one"
    );
    Ok(hosts)
}

/// The host that has this name, with or without its domain.
pub(super) fn own_host<'a>(hosts: &'a [String], name: &str) -> Result<&'a str> {
    let name = name.to_ascii_lowercase();
    let is_short_for = |short: &str, long: &str| long.split('.').next() == Some(short);
    let mut found = hosts
        .iter()
        .filter(|host| **host == name || is_short_for(&name, host) || is_short_for(host, &name));
    match (found.next(), found.next()) {
        (Some(host), None) => Ok(host),
        _ => bail!(
            "this machine is named {name}; say with --name which of {} it is",
            hosts.join(", ")
        ),
    }
}

impl Plan {
    pub(super) fn code(&self) -> Result<String> {
        let bytes = postcard::to_vec(&(self, &self.shared))?;
        let checked = [&Sha256::digest(&bytes)[..CHECK_BYTES], &bytes].concat();
        Ok(format!("{PREFIX}{}", URL_SAFE_NO_PAD.encode(checked)))
    }

    pub(super) fn from_code(text: &str) -> Result<Self> {
        let read = || {
            let unwrapped: String = text.split_whitespace().collect();
            let checked = URL_SAFE_NO_PAD.decode(unwrapped.strip_prefix(PREFIX)?).ok()?;
            let (check, bytes) = checked.split_at_checked(CHECK_BYTES)?;
            let (plan, rest) = postcard::take_from_bytes::<Self>(bytes).ok()?;
            let shared = postcard::from_bytes(rest).unwrap_or_default();
            Sha256::digest(bytes)
                .starts_with(check)
                .then_some(Self { shared, ..plan })
        };
        let plan = read().context("this is not a complete setup code; copy it again from the first machine")?;
        hosts(&plan.hosts)?;
        Ok(plan)
    }

    pub(super) fn roots(&self) -> Result<RootSet> {
        let keys: Result<Vec<PublicKey>, _> = self.root.split(',').map(str::parse).collect();
        Ok(RootSet::new(keys?)?)
    }

    pub(super) fn peers(&self) -> String {
        self.hosts
            .iter()
            .map(|host| peer_address(host))
            .collect::<Vec<_>>()
            .join(", ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(text: &str) -> Result<Vec<String>> {
        hosts(&text.split(',').map(str::to_owned).collect::<Vec<_>>())
    }

    #[test]
    fn hosts_are_checked_and_a_machine_finds_its_name() {
        let three = listed("C.example, b,a.example").unwrap();
        assert_eq!(three, ["a.example", "b", "c.example"]);
        assert_eq!(own_host(&three, "C").unwrap(), "c.example");
        assert_eq!(own_host(&three, "b.example").unwrap(), "b");
        assert!(own_host(&three, "a.other").is_err());
        for wrong in ["a,b", "a,a,a", "a,b,c:4601", "https://a", "a\"b"] {
            assert!(listed(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_code_may_be_wrapped_but_not_changed() {
        let plan = Plan {
            hosts: listed("a,b,c").unwrap(),
            secret: "s".repeat(40),
            root: "r".repeat(43),
            shared: [("acme.names".to_owned(), "a.example".to_owned())].into(),
        };
        let code = plan.code().unwrap();
        let (start, end) = code.split_at(60);
        assert!(Plan::from_code(&format!("{start}\n  {end}")).unwrap() == plan);
        assert!(Plan::from_code(start).is_err());
        assert!(Plan::from_code(&format!("{start}Z{}", &end[1..])).is_err());
    }
}

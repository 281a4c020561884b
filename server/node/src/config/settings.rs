//! The table of all settings. The typed configuration, the template and the checks are generated from it.

use std::path::PathBuf;
use std::time::Duration;

use backup::{Location, PublicKey};
use raft::Tuning;

use super::address::{Address, ApiUrl, Host, ProxyUrl, PublicName, bare};
use super::error::ConfigError;
use super::given::Given;
use super::values::{
    Consent, Count, FinishMode, ForwardedHeader, List, LogFormat, LogLevel, Maybe, Millis, NodeName, Path, Spelling,
    TlsMode, Value,
};
use crate::limits::{ApiLimits, CustomerLimits};
use crate::listener::ServeLimits;
use crate::networks::Networks;
use crate::sealing::SealKey;

/// The ACME directory URL of Let's Encrypt.
pub const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

/// A setting, as used by the template and the checks.
#[derive(Debug)]
pub(super) struct Setting {
    pub(super) section: &'static str,
    pub(super) name: &'static str,
    pub(super) doc: &'static [&'static str],
    /// Returns the default as text; empty if the setting has no default.
    pub(super) default: fn() -> String,
    pub(super) example: &'static str,
    pub(super) spelling: Spelling,
    pub(super) allowed: fn() -> String,
    /// Parses a text and formats the value again, which normalises the text.
    pub(super) normal: fn(&str) -> String,
}

impl Setting {
    /// The setting's full name, `section.name`.
    pub(super) fn key(&self) -> String {
        format!("{}.{}", self.section, self.name)
    }

    /// The name of the environment variable for this setting.
    pub(super) fn variable(&self) -> String {
        format!("USHER_{}__{}", self.section, self.name).to_ascii_uppercase()
    }
}

/// A group of settings.
#[derive(Debug)]
pub(super) struct Section {
    pub(super) name: &'static str,
    pub(super) doc: &'static [&'static str],
    pub(super) settings: &'static [Setting],
}

/// Reads one setting. An invalid value is reported and replaced by the default, so that the remaining settings are
/// checked too.
fn read<T: Value>(given: &Given, setting: &Setting, errors: &mut Vec<ConfigError>) -> T {
    if let Some((text, origin)) = given.get(&setting.key()) {
        match T::read(text) {
            Some(value) => return value,
            None => errors.push(ConfigError::bad_value(
                setting.key(),
                text,
                origin.clone(),
                T::allowed(),
            )),
        }
    }
    T::read(&(setting.default)()).expect("every default is allowed; a test reads them all")
}

// If another part of the server defines a default, the table refers to it, so that each default is defined once.
macro_rules! settings {
    ($($(#[doc = $section_doc:literal])* $section:ident: $Section:ident {
        $($(#[doc = $doc:literal])* $name:ident: $type:ty = $default:expr,)+
    })+) => {
        /// The configuration of a server.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub struct Config {
            $($(#[doc = $section_doc])* pub $section: $Section,)+
        }

        $(
            $(#[doc = $section_doc])*
            #[derive(Debug, Clone, PartialEq, Eq)]
            pub struct $Section {
                $($(#[doc = $doc])* pub $name: $type,)+
            }
        )+

        /// All settings, in the order of the template.
        pub(super) const SECTIONS: &[Section] = &[$(Section {
            name: stringify!($section),
            doc: &[$($section_doc),*],
            settings: &[$(Setting {
                section: stringify!($section),
                name: stringify!($name),
                doc: &[$($doc),*],
                default: || $default.to_string(),
                example: <$type as Value>::EXAMPLE,
                spelling: <$type as Value>::SPELLING,
                allowed: <$type as Value>::allowed,
                normal: |text| <$type as Value>::read(text).map_or_else(|| text.to_owned(), |value| value.to_string()),
            },)+],
        },)+];

        impl Config {
            /// Reads every setting, in the table's order.
            pub(super) fn read(given: &Given, errors: &mut Vec<ConfigError>) -> Self {
                let mut table = all();
                let mut next = || table.next().expect("the table has one row for each field");
                Self {
                    $($section: $Section { $($name: read(given, next(), errors),)+ },)+
                }
            }
        }
    };
}

fn ms(span: Duration) -> u128 {
    span.as_millis()
}

settings! {
    /// This node.
    node: Node {
        /// The node's name in lists and logs. Default: the host name.
        name: Maybe<NodeName> = "",
        /// Directory for the node's keys, its log and its ledger. Every node needs its own.
        data_dir: Path = "/var/lib/usher",
    }
    /// The HTTP API and the console.
    api: Api {
        /// Address on which the API listens.
        listen: Address = "0.0.0.0:4600",
        /// URL under which clients and other nodes reach this node's API. Default: `api.listen`, with the host name if
        /// it listens on all addresses. Behind a reverse proxy, it can have a path.
        advertise: Maybe<ApiUrl> = "",
        /// `on` or `off`. With `off`, the API uses plain HTTP and must listen on loopback, so that license keys are
        /// never sent unencrypted over a network.
        tls: TlsMode = "on",
        /// Certificate chain, PEM. Default: a certificate signed by the cluster's own authority.
        tls_cert: Maybe<Path> = "",
        /// Private key of the certificate, PEM.
        tls_key: Maybe<Path> = "",
        /// More host names or IP addresses for the certificate that the cluster signs, such as that of a load balancer.
        names: List<Host> = "",
        /// Reverse proxies in front of the API, such as `127.0.0.1, 10.0.0.0/8`. Their `X-Forwarded-For` or `Forwarded`
        /// headers show the clients' addresses, for which `limits` and failed sign-ins are counted.
        trusted_proxies: Maybe<Networks> = "",
        /// The one header that these proxies write: `X-Forwarded-For` or `Forwarded`. Default: both are read, and a
        /// client's address is unknown if they differ.
        forwarded_header: Maybe<ForwardedHeader> = "",
        /// How many seconds the API accepts new connections after SIGTERM. `/readyz` fails during this time, so that
        /// load balancers stop sending clients to this node.
        drain_seconds: Count<0, 3_600> = 0,
    }
    /// Public certificates from Let's Encrypt or another authority with ACME. Set the same values on every node.
    acme: Acme {
        /// Public host names. Each gets a certificate, and must lead to the nodes' port 443.
        names: List<PublicName> = "",
        /// `yes` accepts the authority's terms of service. For Let's Encrypt: https://letsencrypt.org/repository/.
        accept_terms: Maybe<Consent> = "",
        /// Address on which the API is served with the public certificates. `api.listen` keeps its own certificate,
        /// unless both have the same port.
        listen: Address = "0.0.0.0:443",
        /// URL of the authority's directory.
        directory: ApiUrl = LETS_ENCRYPT,
        /// Certificate authorities to trust for `acme.directory`, PEM. Default: those of the system.
        ca_file: Maybe<Path> = "",
    }
    /// Connections between nodes, always with TLS on both sides.
    peer: Peer {
        /// Address on which this node accepts other nodes.
        listen: Address = "0.0.0.0:4601",
        /// Address under which other nodes reach this node, preferably a host name. Default: `peer.listen`, with the
        /// host name if it listens on all addresses.
        advertise: Maybe<Address> = "",
    }
    /// Creates or joins the cluster without `usher init` and `usher join`. Set the same values on every node.
    bootstrap: Bootstrap {
        /// The `peer.advertise` of every node, including this one. Nodes whose addresses have changed also use this
        /// list to find each other.
        peers: List<Address> = "",
        /// Expected number of peers, 1 or 3. It prevents an incomplete `peers` list from creating a separate cluster.
        expect: Count<1, 3> = 3,
        /// File with a random text of at least 32 characters. Any machine that has it can join, and gets all keys.
        secret_file: Maybe<Path> = "",
        /// The vendor's public root file. The new cluster grants seats after `usher key certify`.
        root_file: Maybe<Path> = "",
        /// Alternative to `root_file`: the vendor's private root key, which certifies the new cluster. Remove the file
        /// afterwards.
        root_key_file: Maybe<Path> = "",
    }
    /// The key that signs session tokens.
    signing: Signing {
        /// The output of `usher key certify`. It is installed if it is newer than the certificate in use.
        certificate_file: Maybe<Path> = "",
    }
    /// Encryption of the cluster's private keys on this node's disk.
    seal: Seal {
        /// Where the seal key comes from: `file:/PATH`, `credential:NAME` of systemd, `passphrase`, or `gcp-kms:` and the
        /// name of a key in Google Cloud KMS. `off` decrypts the keys. Default: they stay as they are.
        key: Maybe<SealKey> = "",
        /// Address of Google Cloud KMS, for a regional or private endpoint.
        kms_url: ApiUrl = "https://cloudkms.googleapis.com",
    }
    /// Health checks and metrics: `/livez`, `/readyz` and `/metrics` over plain HTTP. Do not expose them to the
    /// internet.
    ops: Ops {
        /// Address on which health checks and metrics are served.
        listen: Address = "127.0.0.1:4602",
    }
    /// Replication. The defaults suit nodes that are at most 10 ms apart. For twice the distance, double all three
    /// times. The other nodes replace a failed leader after about `election_min_ms` + `election_max_ms`.
    raft: Raft {
        /// Interval between the leader's heartbeats to the other nodes.
        heartbeat_ms: Millis<10, 10_000> = ms(Tuning::default().heartbeat),
        /// Shortest time without a leader before a node starts an election. At least twice `heartbeat_ms`.
        election_min_ms: Millis<50, 60_000> = ms(Tuning::default().election_min),
        /// Longest time without a leader before a node starts an election. Greater than `election_min_ms`. Also how
        /// long a follower keeps waiting for a silent leader.
        election_max_ms: Millis<50, 60_000> = ms(Tuning::default().election_max),
        /// Number of log entries after which a snapshot is created.
        snapshot_entries: Count<100, 10_000_000> = Tuning::default().snapshot_entries,
        /// Number of entries before a snapshot that stay in the log, for nodes that are slightly behind.
        log_entries_kept: Count<10, 10_000_000> = Tuning::default().log_entries_kept,
    }
    /// Recovery from a lost majority without a shell, like `usher cluster recover`. All nodes can have the same values.
    recover: Recover {
        /// Name of the node from whose data the cluster continues. Other nodes ignore this section.
        node: Maybe<NodeName> = "",
        /// Number of the epoch to begin: one more than `usher status` shows. The recovery is tried only once.
        epoch: Maybe<Count<1, 65_535>> = "",
    }
    /// Backups. The leader makes them, so set the same values on every node.
    backup: Backup {
        /// Directory or bucket for the backups. Credentials come from the `AWS_…` or `GOOGLE_…` variables, or from the
        /// machine's role.
        destination: Maybe<Location> = "",
        /// Public key for which backups are encrypted. `usher backup key` creates it.
        recovery_key: Maybe<PublicKey> = "",
        /// Time between two backups. A restore loses the changes since the last one.
        interval_seconds: Count<1, 2_678_400> = 3_600,
        /// Number of newest backups that are kept. With 0, usher never deletes a backup.
        keep_last: Count<0, 10_000> = 24,
        /// In addition, the last backup of each day is kept for this many days.
        keep_days: Count<0, 10_000> = 30,
    }
    /// Restores a lost cluster when the server starts, like `usher backup restore`. Ignored if the data directory
    /// contains a node.
    restore: Restore {
        /// The backup, or a folder whose newest good backup is used.
        from: Maybe<Location> = "",
        /// File with the private recovery key.
        key_file: Maybe<Path> = "",
        /// Name of the one node that restores. Other nodes ignore this section.
        node: Maybe<NodeName> = "",
        /// The current time. It must be within an hour of the system clock, so a forgotten setting restores nothing.
        now: Maybe<jiff::Timestamp> = "",
    }
    /// Outgoing webhooks.
    webhooks: Webhooks {
        /// Internal addresses and networks that webhooks may call, also over plain HTTP, and that customers' identity providers
        /// may be in, such as `10.1.0.0/16`. Public addresses are always allowed over HTTPS.
        allowed_networks: Maybe<Networks> = "",
        /// An HTTP proxy for calls to public addresses. It resolves names itself, so it must refuse internal addresses.
        proxy: Maybe<ProxyUrl> = "",
    }
    /// Selling with Stripe. Nothing is called until an owner enters a key with `usher billing set`.
    stripe: Stripe {
        /// Address of Stripe's API. It receives the key, so change it only for tests.
        api_url: ApiUrl = "https://api.stripe.com",
    }
    /// Finishing an upgrade. Afterwards, no node can return to the previous release.
    upgrade: Upgrade {
        /// With `manual` on any node, only `usher cluster upgrade finish` or the console finishes an upgrade.
        finish: FinishMode = "automatic",
        /// How long this node must have run without a restart before the upgrade is finished automatically.
        wait_seconds: Count<1, 31_622_400> = 86_400,
        /// Lets a node with peers migrate data from before cluster version 5. Stop all nodes, then start each with `true`.
        from_older: bool = false,
    }
    /// Log messages on standard error. `USHER_LOG` can contain a more detailed filter, such as `info,usher=debug`.
    log: Log {
        /// Lowest level to write: `error`, `warn`, `info`, `debug` or `trace`.
        level: LogLevel = "info",
        /// `text` or `json`.
        format: LogFormat = "text",
    }
    /// Limits for clients of this node.
    limits: Limits {
        /// Failed lookups that one IP address may make in a burst: unknown license keys and API tokens.
        failed_lookups_burst: Count<1, 1_000_000> = ApiLimits::default().failed_lookups_burst,
        /// Failed lookups per minute after the burst. Successful calls are not limited.
        failed_lookups_per_minute: Count<1, 1_000_000> = ApiLimits::default().failed_lookups_per_minute,
        /// An unused connection is closed after this time. Set it higher than the idle timeout of your load balancer.
        idle_seconds: Count<10, 7_200> = ServeLimits::default().idle_max.as_secs(),
        /// Maximum number of connections to the API, at most 4 for each MiB of memory. At the limit, a new connection
        /// replaces an idle one.
        connections_max: Count<1, 1_000_000> = ServeLimits::default().connections_max,
        /// Maximum number of concurrent connections to the API from one IP address, unless that is a trusted proxy.
        connections_per_source_max: Count<1, 1_000_000> = ServeLimits::default().connections_per_source_max,
        /// Refusals per hour that are recorded for one license, plus one per seat. Further refusals are only counted.
        refusals_per_hour: Count<1, 100_000_000> = CustomerLimits::default().refusals_per_hour,
        /// New sessions per hour for each seat of a license. Every license counts as having ten additional seats.
        sessions_per_seat_hour: Count<1, 100_000_000> = CustomerLimits::default().sessions_per_seat_hour,
        /// Maximum of new sessions per hour for one license. A license with more seats than this gets one per seat.
        sessions_per_hour_max: Count<1, 1_000_000_000> = CustomerLimits::default().sessions_per_hour_max,
        /// Memory in MiB that this node may use, if it shares its machine. A lower limit of the system applies first.
        memory_mib: Maybe<Count<100, 16_777_216>> = "",
        /// This node's capacity for the data of all licenses, in typical sessions of 768 bytes. Default: what fits into
        /// its memory.
        sessions_stored_max: Maybe<Count<100, 1_000_000_000>> = "",
        /// Changes and sign-ins per hour by the people and tokens of one customer, plus one per seat.
        changes_per_hour: Count<1, 100_000_000> = CustomerLimits::default().changes_per_hour,
        /// Live views that the people of one customer may have open.
        streams_per_customer: Count<1, 64> = CustomerLimits::default().streams_per_customer,
    }
}

/// The environment variable of each setting.
pub fn variables() -> impl Iterator<Item = String> {
    all().map(Setting::variable)
}

/// Every setting, in the order of the template.
pub(super) fn all() -> impl Iterator<Item = &'static Setting> {
    SECTIONS.iter().flat_map(|section| section.settings)
}

impl Config {
    /// The node's name.
    pub fn node_name(&self) -> String {
        self.node.name.get().map_or_else(host_name, ToString::to_string)
    }

    /// The epoch that the `[recover]` settings ask this node to begin, if any.
    pub fn epoch_to_begin(&self) -> Option<u64> {
        (self.recover.node.get()?.to_string() == self.node_name()).then_some(self.recover.epoch.get()?.get())
    }

    /// The node's data directory.
    pub fn data_dir(&self) -> PathBuf {
        self.node.data_dir.as_path().to_owned()
    }

    /// The URL of the API for clients. Derived from the listening address if it is not set.
    pub fn api_url(&self) -> ApiUrl {
        let made = || ApiUrl::of(&reachable(&self.api.listen), self.api.tls);
        self.api.advertise.get().cloned().unwrap_or_else(made)
    }

    /// The names and addresses that the API's certificate must contain.
    pub fn api_names(&self) -> Vec<String> {
        let mut names = vec![self.api_url().host().to_owned(), host_name()];
        if !self.api.listen.is_unspecified() {
            names.push(bare(self.api.listen.host()).to_owned());
        }
        names.extend(self.api.names.all().iter().map(ToString::to_string));
        names.extend(self.acme.names.all().iter().map(ToString::to_string));
        // The command line on the node itself is an API client too.
        names.extend(["localhost", "127.0.0.1", "::1"].map(str::to_owned));
        let mut seen = std::collections::BTreeSet::new();
        names.retain(|name| seen.insert(name.clone()));
        names
    }

    /// The address of the public port; `None` if the node has no public names, or the API's listener serves as that
    /// port.
    pub fn public_listen(&self) -> Option<&Address> {
        let (api, public) = (&self.api.listen, &self.acme.listen);
        let is_same_host = api.host() == public.host() || api.is_unspecified() || public.is_unspecified();
        let is_shared = is_same_host && api.port() == public.port();
        (!is_shared && !self.acme.names.all().is_empty()).then_some(public)
    }

    /// The addresses on which the node listens, each with its setting.
    pub fn listeners(&self) -> Vec<(&'static str, &Address)> {
        let always = [
            ("api.listen", &self.api.listen),
            ("peer.listen", &self.peer.listen),
            ("ops.listen", &self.ops.listen),
        ];
        let public = self.public_listen().map(|address| ("acme.listen", address));
        always.into_iter().chain(public).collect()
    }

    /// The address of this node for its peers. Derived from the listening address if it is not set.
    pub fn peer_address(&self) -> Address {
        self.peer
            .advertise
            .get()
            .cloned()
            .unwrap_or_else(|| reachable(&self.peer.listen))
    }

    /// The address that this node announces to its peers: `peer.advertise`, or else its entry in `bootstrap.peers`.
    pub fn announced_peer_address(&self) -> Option<Address> {
        let address = self.peer_address();
        (self.peer.advertise.get().is_some() || self.bootstrap.peers.all().contains(&address)).then_some(address)
    }

    /// The Raft timeouts and limits.
    pub fn tuning(&self) -> Tuning {
        Tuning {
            heartbeat: self.raft.heartbeat_ms.duration(),
            election_min: self.raft.election_min_ms.duration(),
            election_max: self.raft.election_max_ms.duration(),
            snapshot_entries: self.raft.snapshot_entries.get(),
            log_entries_kept: self.raft.log_entries_kept.get(),
            ..Tuning::default()
        }
    }
}

/// Converts a listen address to one that others can connect to: a wildcard host becomes this machine's host name.
fn reachable(listen: &Address) -> Address {
    let named = || Address::read(&format!("{}:{}", host_name(), listen.port()));
    if listen.is_unspecified() {
        named().unwrap_or_else(|| listen.clone())
    } else {
        listen.clone()
    }
}

/// The name of this machine.
pub fn host_name() -> String {
    let name = rustix::system::uname().nodename().to_string_lossy().into_owned();
    NodeName::read(&name).map_or_else(|| "usher".to_owned(), |name| name.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_default_is_allowed_and_passes_the_checks() {
        let (given, mut errors) = (Given::default(), Vec::new());
        let config = Config::read(&given, &mut errors);
        config.check(&given, &mut errors);
        assert!(errors.is_empty(), "{errors:?}");
        assert_eq!(config.api.listen.port(), 4600);
    }

    #[test]
    fn default_settings_match_the_defaults_of_the_components() {
        let config = Config::read(&Given::default(), &mut Vec::new());
        assert_eq!(format!("{:?}", config.tuning()), format!("{:?}", Tuning::default()));
        let (serve, api) = (ServeLimits::default(), ApiLimits::default());
        let limits = config.limits;
        assert_eq!(limits.connections_max.get(), serve.connections_max as u64);
        assert_eq!(
            limits.connections_per_source_max.get(),
            serve.connections_per_source_max as u64
        );
        assert_eq!(limits.failed_lookups_burst.get(), u64::from(api.failed_lookups_burst));
        assert_eq!(
            limits.failed_lookups_per_minute.get(),
            u64::from(api.failed_lookups_per_minute)
        );
    }

    #[test]
    fn every_setting_is_documented_with_a_full_sentence() {
        for setting in all() {
            let text = setting.doc.concat();
            assert!(text.trim_end().ends_with('.'), "{}: {text}", setting.key());
        }
    }
}

//! Builds a server's settings from its configuration.

use std::num::NonZeroUsize;
use std::time::Duration;

use backup::Retention;
use ledger::time::Span;
use raft::Discovery;
use usher_node::acme::AcmeSettings;
use usher_node::backups::BackupSettings;
use usher_node::config::{Backup, Config, FinishMode, TlsMode};
use usher_node::installation::Installation;
use usher_node::limits::{ApiLimits, CustomerLimits, memory};
use usher_node::listener::{ServeLimits, descriptors};
use usher_node::sealing::SealProblem;

use super::{Addresses, ApiTransport, ServerConfig};

impl ServerConfig {
    /// Converts the configuration, without reading the files that it names.
    pub fn of(config: &Config) -> Self {
        let transport = match (config.api.tls, config.api.tls_cert.get(), config.api.tls_key.get()) {
            (TlsMode::Off, ..) => ApiTransport::Plain,
            (TlsMode::On, Some(certificate), Some(key)) => ApiTransport::Files {
                certificate: certificate.as_path().to_owned(),
                key: key.as_path().to_owned(),
            },
            (TlsMode::On, ..) => ApiTransport::ByCluster {
                names: config.api_names(),
            },
        };
        let address = config.announced_peer_address().as_ref().map(ToString::to_string);
        let limits = &config.limits;
        let count = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
        Self {
            peer_listen: config.peer.listen.to_string(),
            api_listen: config.api.listen.to_string(),
            ops_listen: Some(config.ops.listen.to_string()),
            api_transport: transport,
            acme: acme_settings(config),
            installation: Installation::of(config),
            advertise: Some(Addresses {
                peer: address.clone(),
                api: config.api.advertise.get().map(ToString::to_string),
            }),
            discovery: Discovery {
                address,
                peers: config.bootstrap.peers.all().iter().map(ToString::to_string).collect(),
                secret: None,
            },
            tuning: config.tuning(),
            api_limits: ApiLimits {
                failed_lookups_burst: count(limits.failed_lookups_burst.get()),
                failed_lookups_per_minute: count(limits.failed_lookups_per_minute.get()),
                customers: customer_limits(config),
                memory_bytes: memory_bytes(config),
                ..ApiLimits::default()
            },
            serve_limits: serve_limits(config),
            proxies: usher_node::listener::TrustedProxies {
                networks: config.api.trusted_proxies.get().cloned().unwrap_or_default(),
                header: config.api.forwarded_header.get().copied(),
            },
            webhook_networks: config.webhooks.allowed_networks.get().cloned().unwrap_or_default(),
            webhook_proxy: config.webhooks.proxy.get().map(ToString::to_string),
            drain: Duration::from_secs(config.api.drain_seconds.get()),
            backup: backup_settings(&config.backup),
            finish_upgrade_after: (config.upgrade.finish == FinishMode::Automatic)
                .then(|| Span::from_secs(config.upgrade.wait_seconds.get())),
            stripe_url: Some(config.stripe.api_url.to_string()),
            peer_tls: true,
            seal_problem: SealProblem::default(),
        }
    }
}

fn size(count: u64) -> usize {
    usize::try_from(count).unwrap_or(usize::MAX)
}

fn memory_bytes(config: &Config) -> Option<u64> {
    let set = config.limits.memory_mib.get().map(|mib| mib.get() << 20);
    set.into_iter().chain(memory::limit_bytes()).min()
}

fn customer_limits(config: &Config) -> CustomerLimits {
    let limits = &config.limits;
    let capacity = limits.sessions_stored_max.get().map(|count| count.get());
    CustomerLimits {
        refusals_per_hour: limits.refusals_per_hour.get(),
        sessions_per_seat_hour: limits.sessions_per_seat_hour.get(),
        sessions_per_hour_max: limits.sessions_per_hour_max.get(),
        sessions_stored_max: capacity
            .or_else(|| memory_bytes(config).map(memory::sessions_that_fit))
            .unwrap_or(CustomerLimits::default().sessions_stored_max),
        changes_per_hour: limits.changes_per_hour.get(),
        streams_per_customer: limits.streams_per_customer.get(),
    }
}

fn acme_settings(config: &Config) -> Option<AcmeSettings> {
    let acme = Some(&config.acme).filter(|acme| !acme.names.all().is_empty())?;
    let listen = config.public_listen().map(ToString::to_string);
    if listen.is_none() {
        tracing::warn!(
            "api.listen shows the public certificates: clients that trust only the cluster's CA must use a name outside acme.names"
        );
    }
    Some(AcmeSettings {
        names: acme.names.all().iter().map(ToString::to_string).collect(),
        listen,
        directory: acme.directory.to_string(),
        ca_file: acme.ca_file.get().map(|file| file.as_path().to_owned()),
    })
}

fn backup_settings(backup: &Backup) -> Option<BackupSettings> {
    let days = size(backup.keep_days.get());
    Some(BackupSettings {
        destination: backup.destination.get()?.clone(),
        recovery_key: *backup.recovery_key.get()?,
        interval: Span::from_secs(backup.interval_seconds.get()),
        retention: NonZeroUsize::new(size(backup.keep_last.get())).map(|last| Retention { last, days }),
    })
}

/// The configured limits, reduced to what this process's memory and file descriptors allow.
fn serve_limits(config: &Config) -> ServeLimits {
    let wanted = ServeLimits {
        connections_max: size(config.limits.connections_max.get()),
        connections_per_source_max: size(config.limits.connections_per_source_max.get()),
        idle_max: Duration::from_secs(config.limits.idle_seconds.get()),
        ..ServeLimits::default()
    };
    let descriptors = descriptors::raise();
    let fitting = memory_bytes(config).map_or(wanted, |bytes| wanted.within_memory(bytes));
    let limits = fitting.within_descriptors(descriptors);
    let counts = |limits: ServeLimits| (limits.connections_max, limits.connections_per_source_max);
    if limits != fitting {
        tracing::warn!(
            "this process can open {descriptors} files and connections, too few for {} connections \
             (limits.connections_max): the API accepts {}, {} of them from one address. Allow it more (`ulimit -n`, or \
             LimitNOFILE= of the service), or set limits.connections_max lower",
            wanted.connections_max,
            limits.connections_max,
            limits.connections_per_source_max,
        );
    } else if limits != wanted && counts(wanted) != counts(ServeLimits::default()) {
        tracing::warn!(
            "this node has too little memory for {} connections (limits.connections_max): the API accepts {}, {} of \
             them from one address. Give it more memory, or set limits.connections_max lower",
            wanted.connections_max,
            limits.connections_max,
            limits.connections_per_source_max,
        );
    }
    limits
}

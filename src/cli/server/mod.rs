//! `usher server`: runs a node.

use std::mem::replace;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow};
use clap::Args;
use raft::platform::Platform;
use storage::Directory;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::time::sleep;
use usher::recovery;
use usher::server::{Migration, Server as Running, ServerConfig, delete_copy_in_time};
use usher_node::config::Config;
use usher_node::keys::{KeyFile, Keys};
use usher_node::sealing::{Keeper, control};
use usher_node::telemetry;

use super::node::Settings;
use super::output::{Output, remark};
use super::{Answered, own_node};

mod dev;
mod empty;
mod lost_data;
mod systemd;

pub(super) use lost_data::{check_whole, explain_damage, how_to_replace};

/// After this time, a node that migrates its data counts as started, because it may wait for nodes that start later.
const MIGRATES_ALONE_WITHIN: Duration = Duration::from_secs(5);

/// Run a node of a cluster
///
/// First, prepare the data directory with `usher init` (new cluster) or `usher join` (existing cluster). With the
/// [bootstrap] settings, the server does this automatically. SIGTERM and Ctrl-C stop the node gracefully: it transfers its
/// leadership and answers pending requests. Changed certificates are loaded within 10 seconds, or at once on SIGHUP.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  usher server --dev                               a development server with its data in memory
  usher server --dev --data ./dev                  the same, with its data on disk
  usher server --config /etc/usher/usher.toml
  usher server --data /var/lib/usher --api-advertise https://usher-1.example:4600")]
pub(super) struct Server {
    /// Run a development server with a product, a plan and a license: plain HTTP, this machine only
    ///
    /// Data is kept in memory, unless --data names a directory. Settings come only from flags and from the file of
    /// --config; the default file and USHER_SECTION__KEY variables are ignored. Use --set instead.
    #[arg(long)]
    dev: bool,

    /// Number of seats of the license that --dev creates
    #[arg(long, value_name = "N", default_value_t = 10, requires = "dev")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..))]
    seats: u32,

    #[command(flatten)]
    settings: Settings,
}

impl Server {
    pub(super) async fn run(self, output: Output) -> Answered {
        if self.dev {
            return dev::run(&self.settings, self.seats, output).await;
        }
        let config = self.settings.resolve()?.config;
        telemetry::start(config.log.level, config.log.format)
            .with_context(|| format!("{} is not a valid log filter", telemetry::FILTER_VARIABLE))?;
        Box::pin(run(&config)).await
    }
}

async fn run(config: &Config) -> Answered {
    let (starting, data) = (systemd::Starting::begin(), config.data_dir());
    let mut settings = ServerConfig::of(config);
    settings.discovery.secret = empty::secret(config)?;
    super::backup::by_settings::follow(config, &settings.discovery).await?;
    let mut signals = Signals::catch()?;
    let is_automatic = settings.discovery.secret.is_some();
    if !is_automatic {
        // Fails for a directory without a node, before any file is created in it.
        KeyFile::load(&data)?;
    }
    let mut migration = Migration::of(&data).await.map_err(|error| match KeyFile::load(&data) {
        Ok(file) => explain_damage(error, &data, &how_to_replace(&data, &file)),
        Err(_) => error,
    })?;
    // A recovery has its own check that no other node runs.
    migration.check_peers(config.upgrade.from_older || config.epoch_to_begin().is_some())?;
    let directory = Directory::open(&data)?;
    migration.copy_data(&directory)?;
    let platform = Platform::system(Arc::new(directory));
    tokio::spawn(systemd::feed_watchdog(Arc::clone(&platform.disk)));
    let bootstrap = empty::bootstrap(config, &settings, &platform);
    let keeper = Arc::new(Keeper::new(config));
    control::listen(Arc::clone(&keeper))?;
    loop {
        if is_automatic && !Keys::path(&data).exists() {
            starting.finish();
            tokio::select! {
                found = empty::find_cluster(config, &bootstrap, &keeper) => found?,
                () = signals.stop.wait() => return Ok(()),
            }
        }
        let file = KeyFile::load(&data)?;
        check_whole(&*platform.disk, &data, &file)?;
        let explain = |error| explain_damage(error, &data, &how_to_replace(&data, &file));
        let is_recovered = recovery::follow_setting(config.epoch_to_begin(), &file.identity, &platform, &settings)
            .await
            .map_err(explain)?;
        migration.check_peers(config.upgrade.from_older || is_recovered)?;
        let while_migrating = async {
            // A single node is done by then, so that systemd reports its start when it answers.
            sleep(MIGRATES_ALONE_WITHIN).await;
            starting.finish();
            systemd::status("migrating older data; the log names the nodes that it waits for");
            std::future::pending::<()>().await;
        };
        let stopped = async {
            tokio::select! {
                () = while_migrating => {}
                () = signals.stop.wait() => {}
            }
        };
        let node = (&file.identity, file.certified()?.unwrap_or_default().end);
        let migrated = replace(&mut migration, Migration::NotNeeded).run(&settings, node, &platform, stopped);
        if !Box::pin(migrated).await.map_err(explain)? {
            return Ok(());
        }
        if is_automatic {
            // Clients on this machine need the CA file as soon as the node is ready.
            super::init::write_ca_file(&data, &file.identity)?;
        }
        let while_sealed = async {
            starting.finish();
            systemd::status("sealed; `usher seal status` shows why");
            signals.stop.wait().await;
        };
        let started = Running::unseal(settings.clone(), &file, &keeper, platform.clone(), while_sealed);
        let Some((mut server, keys)) = Box::pin(started).await.map_err(explain)? else {
            return Ok(());
        };
        bootstrap.initialise(server.node(), &keys).await?;
        log_start(&server, config, &keys, &data);
        starting.finish();
        systemd::status(&format!("node {} of {}", keys.identity.node, keys.identity.cluster));
        let (cluster, workers) = (server.node().cluster().clone(), server.workers().clone());
        let certificate = config
            .signing
            .certificate_file
            .get()
            .map(usher_node::config::Path::as_path);
        tokio::select! {
            ended = serve(&mut server, &mut signals, Some(&data), certificate) => {
                ended?;
                return stop(server, signals).await;
            }
            Err(error) = own_node::write_files(&data, &keys, &cluster, &keeper), if is_automatic => return Err(error.into()),
            never = workers.supervise("sealing", || keeper.maintain(&keys, &cluster)) => match never {},
            () = cluster.abandoned() => {}
        }
        tracing::warn!("the first node lost its data before the cluster had formed; this node begins again");
        server.shutdown().await;
        bootstrap.leave().await?;
    }
}

fn log_start(server: &Running, config: &Config, keys: &Keys, data: &Path) {
    tracing::info!(
        node = %keys.identity.node,
        cluster = %keys.identity.cluster,
        name = config.node_name(),
        api = %server.api_address(),
        peer = %server.node().peer_address(),
        ops = server.ops_address().map(tracing::field::display),
        data = %data.display(),
        version = env!("CARGO_PKG_VERSION"),
        "the node is up"
    );
}

/// The signals that a server handles.
struct Signals {
    hang_up: Signal,
    stop: Stop,
}

struct Stop {
    terminate: Signal,
    interrupt: Signal,
}

impl Signals {
    /// Catches the signals from now on. Called before the server reports that it is up, so that every signal stops it
    /// gracefully.
    fn catch() -> std::io::Result<Self> {
        Ok(Self {
            hang_up: signal(SignalKind::hangup())?,
            stop: Stop {
                terminate: signal(SignalKind::terminate())?,
                interrupt: signal(SignalKind::interrupt())?,
            },
        })
    }
}

impl Stop {
    async fn wait(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }
}

/// Runs until a stop signal or a fatal error. Meanwhile it loads renewed certificates from `data` and `certificate`.
async fn serve(
    server: &mut Running,
    signals: &mut Signals,
    data: Option<&Path>,
    certificate: Option<&Path>,
) -> Answered {
    let renewal = server.renewal(data.map(Path::to_owned), certificate.map(Path::to_owned));
    let cluster = server.node().cluster().clone();
    let tidy = async {
        if let Some(data) = data {
            delete_copy_in_time(data, &cluster).await;
        }
        std::future::pending::<()>().await;
    };
    tokio::select! {
        () = tidy => Ok(()),
        // Not a graceful stop: the node's disk or ledger may be damaged, and it must not answer any more requests.
        why = server.failed() => Err(anyhow!("the node cannot continue: {why}").into()),
        never = renewal.run(&mut signals.hang_up) => match never {},
        () = signals.stop.wait() => Ok(()),
    }
}

async fn stop(server: Running, mut signals: Signals) -> Answered {
    tracing::info!("stopping: transferring the leadership and answering pending requests");
    systemd::stopping();
    tokio::select! {
        () = server.shutdown() => Ok(()),
        _ = signals.stop.interrupt.recv() => {
            remark("Interrupted again: stopping immediately.");
            Err(super::Failure::Code(1))
        }
    }
}

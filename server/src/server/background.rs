//! The workers that run as long as the server. Each is supervised.

use std::sync::Arc;

use raft::platform::BoxFuture;
use tokio::task::JoinSet;
use usher_api::Api;
use usher_node::acme;
use usher_node::backups::create::Source;
use usher_node::backups::schedule;
use usher_node::limits::{memory, tally};
use usher_node::outbox::Worker;
use usher_node::workers::Workers;
use usher_notices::{mail, webhooks};
use usher_people::sign_up;

use super::announce::Announcer;
use super::{ApiTransport, Parts, clock_watch, cluster_log, owner_watch, peer_memory, session_watch, upgrade_watch};
use crate::routes::Subjects;

pub(super) struct Background {
    tasks: JoinSet<()>,
    pub(super) workers: Workers,
}

impl Background {
    pub(super) fn start_all(parts: &Parts<'_>, subjects: &Subjects) -> Self {
        let mut background = Self {
            tasks: JoinSet::new(),
            workers: parts.metrics.workers().clone(),
        };
        background.start_for_node(parts);
        background.start_backups(parts);
        background.start_for_subjects(parts, subjects);
        background
    }

    fn start_for_node(&mut self, parts: &Parts<'_>) {
        let Parts { config, cluster, .. } = parts;
        if let Some(announcer) = Announcer::new(config, cluster, &parts.platform, parts.api_tls.clone()) {
            // The certificate must contain the host name in the ledger from the first connection on.
            announcer.certify();
            self.start("addresses", &announcer, Announcer::run);
        }
        if let Some(bytes) = config.api_limits.memory_bytes {
            let own = parts.metrics.memory();
            self.start("memory", &(own.clone(), cluster.clone(), bytes), memory::watch);
            self.start("peer-memory", &(cluster.clone(), own.clone()), peer_memory::run);
        }
        let watched = (cluster.clone(), Arc::clone(&parts.signer), parts.api_tls.clone());
        self.start("clocks", &watched, clock_watch::run);
        if let Some(wait) = config.finish_upgrade_after {
            self.start("upgrade", &(cluster.clone(), wait), upgrade_watch::run);
        }
        if config.ops_listen.is_some() {
            let watched = (cluster.clone(), Arc::clone(&parts.metrics));
            self.start("cluster-log", &watched, cluster_log::run);
            self.start("session-metrics", &watched, session_watch::run);
        }
    }

    fn start_backups(&mut self, parts: &Parts<'_>) {
        let Some(settings) = parts.config.backup.clone() else {
            return;
        };
        let source = Source {
            cluster: parts.cluster.clone(),
            keys: parts.keys.clone(),
            signer: Arc::clone(&parts.signer),
            entropy: Arc::clone(&parts.platform.entropy),
            backups: parts.backups.clone(),
            workers: self.workers.clone(),
        };
        self.start(schedule::WORKER, &(source, settings), schedule::run);
    }

    fn start_for_subjects(&mut self, parts: &Parts<'_>, subjects: &Subjects) {
        let Parts { config, metrics, .. } = parts;
        let worker = Worker::new(&parts.cluster, &parts.keys.secrets.lookup, &parts.platform, metrics);
        // Mails and webhooks use the real network.
        if !matches!(config.api_transport, ApiTransport::Simulated) {
            self.start("mail", &worker, mail::sender::run);
            self.start("license-full-mail", &worker, mail::license_full::run);
            let sells_top_ups: mail::meter_low::SellsTopUps = usher_billing::api::sells_top_ups;
            self.start("meter-mail", &(worker.clone(), sells_top_ups), mail::meter_low::run);
            let is_manual: mail::ending::IsManual = usher_billing::manual::is_manual;
            self.start("ending-mail", &(worker.clone(), is_manual), mail::ending::run);
            self.start("owner-mail", &(subjects.api.clone(), worker.clone()), owner_watch::run);
            self.start("sign-up-cleanup", &worker, sign_up::prune::run);
            self.start("trial-names", &subjects.api, usher_privacy::trials::run);
            let (networks, proxy) = (config.webhook_networks.clone(), config.webhook_proxy.clone());
            self.start("webhooks", &(worker.clone(), networks, proxy), webhooks::sender::run);
        }
        if let Some(public) = parts.public.clone() {
            self.start("public-certificates", &(worker.clone(), public), acme::worker::run);
        }
        let billing = subjects.billing.billing();
        self.start("sold-licenses", billing, usher_billing::released::run);
        if billing.stripe_url.is_some() {
            let billing = (billing.clone(), Arc::clone(metrics));
            self.start("billing", &billing, usher_billing::worker::run);
        }
        self.start("site-licenses", &worker, usher_sites::leaving::run);
        self.start("grant-parts", &worker, usher_sites::parts::run);
        self.start("list-indexes", &subjects.api, Api::maintain_indexes);
        self.start("limit-counts", &(Arc::clone(subjects.api.tally()), worker), tally::run);
    }

    /// Starts `run` with a copy of `parts`, and again after each panic.
    fn start<P, F>(&mut self, name: &'static str, parts: &P, run: fn(P) -> F)
    where
        P: Clone + Send + 'static,
        F: Future<Output = ()> + Send + 'static,
    {
        let parts = parts.clone();
        self.supervise(name, Box::new(move || Box::pin(run(parts.clone()))));
    }

    /// Spawns a supervised task. This function is not generic, so that the task's code is compiled only once.
    fn supervise(&mut self, name: &'static str, start: Box<dyn FnMut() -> BoxFuture<'static, ()> + Send>) {
        let workers = self.workers.clone();
        self.tasks.spawn(async move { workers.supervise(name, start).await });
    }

    /// Waits until one of the workers has ended.
    #[cfg(test)]
    pub(super) async fn one_ended(&mut self) {
        self.tasks.join_next().await;
    }

    pub(super) async fn shutdown(&mut self) {
        self.tasks.shutdown().await;
    }
}

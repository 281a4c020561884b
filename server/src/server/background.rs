//! The workers that run as long as the server. Each is supervised.

use tokio::task::JoinSet;
use usher_node::networks::Networks;
use usher_node::outbox::Worker;
use usher_node::workers::Workers;
use usher_notices::{mail, webhooks};
use usher_people::sign_up;

pub(super) struct Background {
    tasks: JoinSet<()>,
    pub(super) workers: Workers,
}

impl Background {
    pub(super) fn new(workers: Workers) -> Self {
        Self {
            tasks: JoinSet::new(),
            workers,
        }
    }

    /// Starts `run` with a copy of `parts`, and again after each panic.
    pub(super) fn start<P, F>(&mut self, name: &'static str, parts: &P, run: fn(P) -> F)
    where
        P: Clone + Send + 'static,
        F: Future<Output = ()> + Send + 'static,
    {
        let (workers, parts) = (self.workers.clone(), parts.clone());
        self.tasks
            .spawn(async move { workers.supervise(name, move || run(parts.clone())).await });
    }

    /// Starts the leader's workers for mails and outgoing webhooks.
    pub(super) fn start_outboxes(&mut self, worker: Worker, webhook_networks: Networks, webhook_proxy: Option<String>) {
        self.start("mail", &worker, mail::sender::run);
        self.start("license-full-mail", &worker, mail::license_full::run);
        self.start("sign-up-cleanup", &worker, sign_up::prune::run);
        self.start(
            "webhooks",
            &(worker, webhook_networks, webhook_proxy),
            webhooks::sender::run,
        );
    }

    /// Waits until one worker has done its work.
    #[cfg(test)]
    pub(super) async fn one_ended(&mut self) {
        self.tasks.join_next().await;
    }

    pub(super) async fn shutdown(&mut self) {
        self.tasks.shutdown().await;
    }
}

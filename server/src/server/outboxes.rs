//! Starts the leader's tasks for mails and outgoing webhooks.

use tokio::task::JoinSet;

use crate::networks::Networks;
use crate::outbox::Worker;
use crate::{mail, sign_up, webhooks};

pub(super) fn start(tasks: &mut JoinSet<()>, worker: Worker, webhook_networks: Networks) {
    tasks.spawn(mail::sender::run(worker.clone()));
    tasks.spawn(mail::license_full::run(worker.clone()));
    tasks.spawn(sign_up::prune::run(worker.clone()));
    tasks.spawn(webhooks::sender::run(worker, webhook_networks));
}

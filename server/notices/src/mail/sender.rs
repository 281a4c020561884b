//! The leader's task that sends the mails in the outbox.
//!
//! SMTP cannot recognise a repeated mail. The task therefore commits a claim on the mail just before it sends the
//! content, and no task sends a mail that is already claimed. If the leader fails before it stores the result, the mail
//! becomes `Unconfirmed`, and a person decides whether to resend it.

use std::time::Duration;

use ledger::document::Collection;
use ledger::id::{DocumentId, Seq};
use tokio::time::Instant;
use usher_node::documents::{CommitError, Document, Stored, Transaction};
use usher_node::http_client::shortened;
use usher_node::outbox::{Schedule, Step, Worker, read, rows};
use usher_node::wakeups::Wakeups;

use super::connector::Connector;
use super::failure::Failure;
use super::health::Health;
use super::message::{MailState, Message};
use super::render::Letter;
use super::settings::Settings;
use super::smtp::{self, Composed, Ready};

const WOKEN_BY: &[Collection] = &[Schedule::<Message>::JOURNAL, Settings::COLLECTION];

/// The longest pause between two polls of the outbox.
const PAUSE: Duration = Duration::from_millis(500);

/// After sending for this long, the task checks the outbox again for more urgent mails.
const ROUND_MAX: Duration = Duration::from_secs(2);

/// How often the task tries to record a result, for example during an election.
const RECORD_TRIES: u32 = 20;

/// Runs as long as the server.
pub async fn run(worker: Worker) {
    run_polling(worker, PAUSE).await;
}

/// Like [`run`], with a custom polling interval.
pub async fn run_polling(worker: Worker, every: Duration) {
    let mut wakeups = Wakeups::new(&worker.cluster, WOKEN_BY, every);
    let (mut schedule, mut connector) = (Schedule::default(), None);
    loop {
        if !wakeups.leads_after_wait().await {
            worker.metrics.outboxes().set_mails_pending(0);
            worker.metrics.outboxes().set_mail_failing(false);
        } else if let Err(error) = round(&worker, &mut schedule, &mut connector).await {
            tracing::warn!(%error, "could not update the mail outbox");
        }
    }
}

async fn round(
    worker: &Worker,
    schedule: &mut Schedule<Message>,
    connector: &mut Option<Connector>,
) -> Result<(), CommitError> {
    if worker.cluster.ledger(Health::is_untested) && worker.is_current().await {
        test_settings(worker, connector).await?;
    }
    let is_failing = worker.cluster.ledger(Health::fault).is_some();
    worker.metrics.outboxes().set_mail_failing(is_failing);
    schedule.refresh(worker).await?;
    worker.metrics.outboxes().set_mails_pending(schedule.pending());
    let begun = Instant::now();
    for (id, step) in schedule.due(worker.now()) {
        match step {
            _ if begun.elapsed() > ROUND_MAX => break,
            Step::Send(_) if worker.is_current().await => send(worker, connector, id, schedule.deferred()).await?,
            Step::Send(_) => return Ok(()),
            Step::Erase => erase_secret(worker, id).await?,
            Step::Delete => {}
        }
    }
    schedule.prune(worker).await
}

/// The connector for the current settings.
fn current<'a>(worker: &Worker, kept: &'a mut Option<Connector>) -> Option<&'a mut Connector> {
    let settings = worker.cluster.ledger(Settings::active);
    kept.take_if(|kept| settings.as_ref().is_none_or(|now| now.revision != kept.revision));
    let settings = settings?;
    Some(kept.get_or_insert_with(|| Connector::new(settings, &worker.lookup)))
}

/// Runs `work`, and cancels it if the settings change. Otherwise an unresponsive old server would delay the use of
/// corrected settings.
async fn unless_replaced<T>(worker: &Worker, revision: Seq, work: impl Future<Output = T>) -> Option<T> {
    let replaced = async {
        while worker
            .cluster
            .ledger(Settings::active)
            .is_some_and(|now| now.revision == revision)
        {
            tokio::time::sleep(PAUSE).await;
        }
    };
    tokio::select! {
        result = work => Some(result),
        () = replaced => None,
    }
}

async fn test_settings(worker: &Worker, connector: &mut Option<Connector>) -> Result<(), CommitError> {
    let Some(connector) = current(worker, connector) else {
        return Ok(());
    };
    let revision = connector.revision;
    let Some(error) = unless_replaced(worker, revision, smtp::test(connector)).await else {
        return Ok(());
    };
    let error = error.as_deref().map(shortened);
    match &error {
        Some(error) => tracing::warn!(%error, "the test of the mail settings failed"),
        None => retry_now(worker).await?,
    }
    let transaction = worker.cluster.ledger(|ledger| Health::tested(ledger, revision, error));
    worker.commit(transaction).await
}

/// Makes all mails that wait for a retry due now.
async fn retry_now(worker: &Worker) -> Result<(), CommitError> {
    let (mut transaction, now) = (Transaction::default(), worker.now());
    let waits = |mail: &Stored<Message>| mail.value.state == MailState::Queued && mail.value.attempt_at > now;
    for row in rows::<Message>(&worker.cluster).await {
        if let Some(mut mail) = Stored::decode(&row).filter(waits) {
            mail.value.attempt_at = now;
            transaction.update(&mail);
        }
        worker.commit_if_full(&mut transaction).await?;
        tokio::task::coop::consume_budget().await;
    }
    worker.commit(transaction).await
}

async fn erase_secret(worker: &Worker, id: DocumentId) -> Result<(), CommitError> {
    match read::<Message>(&worker.cluster, id) {
        Some(mut mail) if mail.value.state != MailState::Queued => {
            mail.value.secret = None;
            store(worker, &mail).await
        }
        _ => Ok(()),
    }
}

async fn send(
    worker: &Worker,
    connector: &mut Option<Connector>,
    id: DocumentId,
    deferred: usize,
) -> Result<(), CommitError> {
    let Some(mut mail) = read::<Message>(&worker.cluster, id) else {
        return Ok(());
    };
    let secret = mail
        .value
        .secret
        .as_ref()
        .and_then(|encrypted| encrypted.decrypt(&worker.lookup));
    let (secret, claim) = (secret.as_deref().map(String::as_str), worker.random());
    let is_attempted = mail.value.state == MailState::Queued && !mail.value.is_outdated(worker.now());
    let result = match mail.value.state {
        _ if is_attempted => attempt(worker, connector, mail.clone(), secret, claim).await,
        MailState::Queued => Err(Failure::Permanent("its link has expired".to_owned())),
        MailState::Sending => Err(Failure::Unknown(
            "the leader changed while the mail was sent".to_owned(),
        )),
        _ => return Ok(()),
    };
    let alerts = result.as_ref().is_err_and(Failure::alerts);
    mail.value.record(result, worker.now());
    mail.value.limit_retries(deferred, worker.now());
    // A spam filter may quote the content in its refusal, so the secret is removed from the error.
    let hide = |error: String| secret.iter().fold(error, |error, secret| error.replace(*secret, "…"));
    mail.value.error = mail.value.error.map(|error| shortened(&hide(error)));
    report(worker, &mail);
    record_patiently(worker, &mail, claim).await?;
    if !is_attempted {
        return Ok(());
    }
    let error = mail.value.error.clone().filter(|_| alerts);
    let transaction = worker.cluster.ledger(|ledger| Health::attempted(ledger, &mail, error));
    worker.commit(transaction).await
}

async fn record_patiently(worker: &Worker, mail: &Stored<Message>, claim: u64) -> Result<(), CommitError> {
    for _ in 1..RECORD_TRIES {
        if record(worker, mail.clone(), claim).await.is_ok() {
            return Ok(());
        }
        tokio::time::sleep(PAUSE).await;
    }
    record(worker, mail.clone(), claim).await
}

async fn attempt(
    worker: &Worker,
    connector: &mut Option<Connector>,
    mut mail: Stored<Message>,
    secret: Option<&str>,
    claim: u64,
) -> Result<(), Failure> {
    let connector = current(worker, connector).ok_or(Failure::NO_SERVER)?;
    let letter = worker.cluster.ledger(|ledger| Letter::of(ledger, &mail.value, secret));
    let composed = Composed::new(&connector.settings, mail.id, &mail.value, &letter)?;
    let opened = unless_replaced(worker, connector.revision, Ready::open(connector, &composed)).await;
    let mut connection = opened.ok_or_else(|| Failure::Temporary("the settings were changed".to_owned()))??;
    (mail.value.state, mail.value.claim) = (MailState::Sending, Some(claim));
    let claimed = store(worker, &mail).await;
    claimed.map_err(|error| Failure::Temporary(error.to_string()))?;
    let result = connection.hand_over(&composed).await;
    tokio::spawn(connection.close());
    result
}

/// Stores the result of an attempt, unless another attempt has taken over the mail. A new leader may have marked the
/// mail `Unconfirmed` meanwhile. The former leader made the attempt and knows the real result, so it overwrites that
/// state.
async fn record(worker: &Worker, mut mail: Stored<Message>, claim: u64) -> Result<(), CommitError> {
    match read::<Message>(&worker.cluster, mail.id) {
        Some(now) if now.revision == mail.revision || now.value.claim == Some(claim) => {
            mail.revision = now.revision;
            store(worker, &mail).await
        }
        _ => Ok(()),
    }
}

async fn store(worker: &Worker, mail: &Stored<Message>) -> Result<(), CommitError> {
    let mut transaction = Transaction::default();
    transaction.update(mail);
    worker.commit(transaction).await
}

fn report(worker: &Worker, mail: &Stored<Message>) {
    let result = match mail.value.state {
        MailState::Sent => "sent",
        MailState::Queued => "retried",
        MailState::Failed => "failed",
        MailState::Sending | MailState::Unconfirmed => "unconfirmed",
        MailState::NotSent => return,
    };
    worker.metrics.outboxes().mail_attempt(result);
    if let Some(error) = &mail.value.error {
        tracing::warn!(mail = %mail.id, kind = mail.value.kind.name(), result, %error, "could not send a mail");
    }
}

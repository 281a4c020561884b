//! Mails an invitation's link.

use ledger::Ledger;
use ledger::id::PersonId;
use usher_api::auth::caller::Caller;
use usher_node::documents::Transaction;
use usher_node::encrypted::Encrypted;
use usher_notices::mail::Kind;
use usher_notices::mail::message::Message;

use crate::state::PeopleApi;

/// Queues the mail once per link, and returns whether it will be sent. If queueing fails, the call still succeeds,
/// because the caller gets the link too.
pub(super) async fn queue(api: &PeopleApi, caller: &Caller, person: PersonId, secret: &str) -> bool {
    let id = Message::id(Kind::Invitation, &api.lookup().invitation(secret).to_string(), 0);
    let (cluster, mut transaction) = (api.cluster(), Transaction::default());
    let add = |ledger: &Ledger| {
        let person = ledger.person(person)?;
        let message = Message {
            customer: person.role.customer(),
            date: ledger.invited_until(person.id),
            secret: Some(Encrypted::new(api.lookup(), secret)),
            ..Message::new(Kind::Invitation, Some(&person.email), "/setup", ledger.at())
        };
        Some(message.queue(ledger, &mut transaction, id))
    };
    if cluster.ledger(add) == Some(true)
        && caller.customer().is_none_or(|own| api.may_mail_invitation(own))
        && let Err(error) = api.worker().commit(transaction).await
    {
        tracing::info!(%error, "could not queue the mail of an invitation");
    }
    cluster.ledger(|ledger| Message::is_mailed(ledger, id))
}

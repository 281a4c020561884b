//! The personal data in links and confirmations: e-mail addresses.

use ledger::id::{DocumentId, PersonId};
use usher_node::documents::CommitError;
use usher_node::outbox::Worker;
use usher_node::personal::{self, Personal, Whose};

use super::confirmed::Confirmed;
use super::link::Link;
use super::sign_in_link::SignInLink;

impl Personal for Confirmed {
    fn is_about(&self, id: DocumentId, whose: &Whose) -> bool {
        whose.people.contains(&PersonId::from_bytes(*id.as_bytes()))
    }
}

impl Personal for Link {
    fn is_about(&self, _: DocumentId, whose: &Whose) -> bool {
        whose.people.contains(&self.person) || whose.has_address(&self.email)
    }
}

impl Personal for SignInLink {
    fn is_about(&self, _: DocumentId, whose: &Whose) -> bool {
        whose.people.contains(&self.person) || whose.has_address(&self.email)
    }
}

pub async fn erase(worker: &Worker, whose: &Whose) -> Result<(), CommitError> {
    personal::erase::<Confirmed>(worker, whose).await?;
    personal::erase::<Link>(worker, whose).await?;
    personal::erase::<SignInLink>(worker, whose).await
}

//! Shared texts of sessions: application names, versions, systems, SDKs.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::seat::{ClientInfo, SessionClient};

/// The maximum number of shared texts. Clients choose these texts, so their memory must be limited; beyond the limit
/// each session has its own copy.
const TEXTS_MAX: usize = 4_096;

/// Interns frequent texts, so that sessions share one copy. It is not part of the replicated state and only saves
/// memory.
#[derive(Debug, Default)]
pub(crate) struct Texts {
    texts: Shared<str>,
    /// Client information without an instance or a host name, which many sessions can share.
    clients: Shared<ClientInfo>,
}

#[derive(Debug)]
struct Shared<T: ?Sized> {
    known: BTreeSet<Arc<T>>,
    /// The number of values that could not be added because the set was full, since unused values were last dropped.
    missed: usize,
}

impl<T: ?Sized> Default for Shared<T> {
    fn default() -> Self {
        let known = BTreeSet::new();
        Self { known, missed: 0 }
    }
}

impl Texts {
    /// The client's information with shared copies of common texts. Texts that are specific to a machine are not
    /// shared.
    pub(crate) fn share_client(&mut self, client: &ClientInfo) -> Arc<ClientInfo> {
        let mut common = |text: &Option<Arc<str>>| text.as_ref().map(|text| share(&mut self.texts, text));
        let client = Arc::new(ClientInfo {
            instance: client.instance.clone(),
            hostname: client.hostname.clone(),
            app: common(&client.app),
            version: common(&client.version),
            os: common(&client.os),
            sdk: common(&client.sdk),
        });
        if client.instance.is_some() || client.hostname.is_some() {
            return client;
        }
        share(&mut self.clients, &client)
    }

    /// The shared copy of client information that has no instance and no host name.
    pub(crate) fn share_program(&mut self, program: &ClientInfo) -> Arc<ClientInfo> {
        let known = self.clients.known.get(program).cloned();
        known.unwrap_or_else(|| self.share_client(program))
    }

    /// Converts client information to the form that a session stores. Returns `None` if the information is empty.
    pub(crate) fn for_session(&mut self, client: &ClientInfo) -> Option<Arc<SessionClient>> {
        let kept = || Arc::new(SessionClient::new(client, self.share_program(&client.without_names())));
        (*client != ClientInfo::default()).then(kept)
    }
}

fn share<T: Ord + ?Sized>(shared: &mut Shared<T>, value: &Arc<T>) -> Arc<T> {
    if let Some(known) = shared.known.get(value) {
        return Arc::clone(known);
    }
    if shared.known.len() < TEXTS_MAX {
        shared.known.insert(Arc::clone(value));
    } else if shared.missed < TEXTS_MAX {
        shared.missed += 1;
    } else {
        shared.known.retain(|known| Arc::strong_count(known) > 1);
        shared.missed = 0;
    }
    Arc::clone(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_texts_are_shared_up_to_the_limit_and_unused_ones_are_evicted() {
        let mut texts = Shared::<str>::default();
        let is_shared =
            |texts: &mut Shared<str>| Arc::ptr_eq(&share(texts, &"new".into()), &share(texts, &"new".into()));
        let numbers = (0..3 * TEXTS_MAX).map(|number| Arc::from(number.to_string()));
        let used: Vec<_> = numbers.map(|text| share(&mut texts, &text)).collect();
        assert_eq!(texts.known.len(), TEXTS_MAX);
        assert!(Arc::ptr_eq(&used[0], &share(&mut texts, &"0".into())));
        assert!(!is_shared(&mut texts));
        drop(used);
        assert!((0..TEXTS_MAX).any(|_| is_shared(&mut texts)));
    }
}

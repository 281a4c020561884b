//! A feed of session changes for subscribers. It is built from the changed rows of each checkpoint, which comes once a
//! second while there are subscribers. A message has each changed session once, with its latest state.

use std::sync::Arc;

use ledger::Changes;
use ledger::row::Row;
use ledger::seat::{EndedSession, Session};
use tokio::sync::broadcast;

/// How many checkpoints a subscriber may be behind.
const BEHIND_MAX: usize = 8;

/// Sessions that changed since the last message.
#[derive(Debug, Default)]
pub struct SessionChanges {
    /// Sessions that were granted or renewed, with their current state.
    pub live: Vec<Session>,
    /// Sessions that have ended.
    pub ended: Vec<EndedSession>,
}

/// A message for subscribers.
#[derive(Debug, Clone)]
pub enum SessionUpdate {
    /// These sessions changed.
    Changes(Arc<SessionChanges>),
    /// A snapshot replaced the whole ledger; discard everything known before.
    Reload,
}

/// Sends messages to subscribers.
#[derive(Debug)]
pub(crate) struct Feed(broadcast::Sender<SessionUpdate>);

impl Default for Feed {
    fn default() -> Self {
        Self(broadcast::Sender::new(BEHIND_MAX))
    }
}

impl Feed {
    /// Subscribes.
    pub(crate) fn watch(&self) -> broadcast::Receiver<SessionUpdate> {
        self.0.subscribe()
    }

    pub(crate) fn has_subscribers(&self) -> bool {
        self.0.receiver_count() > 0
    }

    /// Sends the changes of a checkpoint. Costs nothing without subscribers.
    pub(crate) fn send_changes(&self, changes: &Changes) {
        if !self.has_subscribers() {
            return;
        }
        let mut sessions = SessionChanges::default();
        for (_, row) in &changes.rows {
            match row {
                Some(Row::Session(session)) => sessions.live.push(session.clone()),
                Some(Row::EndedSession(ended)) => sessions.ended.push(ended.clone()),
                _ => {}
            }
        }
        if !sessions.live.is_empty() || !sessions.ended.is_empty() {
            // Sending fails only if no subscriber is left, which is harmless.
            let _ = self.0.send(SessionUpdate::Changes(Arc::new(sessions)));
        }
    }

    /// Announces that the whole ledger was replaced.
    pub(crate) fn send_reload(&self) {
        let _ = self.0.send(SessionUpdate::Reload);
    }
}

//! What the ledger's lock protects, and how an entry changes it.

use std::io;

use ledger::Ledger;
use ledger::command::{Command, Proposal};
use ledger::outcome::{Applied, Outcome};
use openraft::EntryPayload;
use storage::checkpoint::Loaded;

use crate::digests::Digests;
use crate::holds::Holder;
use crate::stored::decode;
use crate::types::{Answers, LogId, Membership, Payload};

#[derive(Default)]
pub(super) struct State {
    pub(super) ledger: Ledger,
    pub(super) applied: Option<LogId>,
    pub(super) membership: Membership,
    pub(super) digests: Digests,
    /// Whether the last tick has left expired items for the next tick.
    pub(super) has_backlog: bool,
    /// The commands since the last checkpoint. Each session of a heartbeat counts as one.
    pub(super) unwritten_calls: usize,
}

impl State {
    pub(super) fn of(loaded: Loaded) -> io::Result<Self> {
        Ok(Self {
            applied: decode("the applied log id", &loaded.applied)?,
            membership: decode("the membership", &loaded.membership)?,
            ledger: loaded.ledger,
            digests: Digests::default(),
            has_backlog: false,
            unwritten_calls: 0,
        })
    }

    /// The index of the last applied entry; 0 if there is none.
    pub(super) fn index(&self) -> u64 {
        self.applied.map_or(0, |id| id.index())
    }

    pub(super) fn apply(&mut self, id: LogId, payload: Payload) -> Answers {
        let answers = match payload {
            EntryPayload::Blank => Answers::default(),
            EntryPayload::Normal(batch) => {
                let applied = self.ledger.apply(&batch.0);
                log_commands(&self.ledger, &batch.0.proposals, &applied);
                self.unwritten_calls += batch.0.proposals.iter().map(calls_in).sum::<usize>();
                if batch
                    .0
                    .proposals
                    .first()
                    .is_some_and(|it| matches!(it.command, Command::Tick))
                {
                    self.has_backlog = self.ledger.is_behind();
                }
                Answers(applied)
            }
            EntryPayload::Membership(members) => {
                self.membership = Membership::new(Some(id), members);
                Answers::default()
            }
        };
        self.applied = Some(id);
        let ledger = &self.ledger;
        self.digests.record(id.index(), || ledger.digest());
        answers
    }
}

fn calls_in(proposal: &Proposal) -> usize {
    match &proposal.command {
        Command::Heartbeat { sessions } => sessions.len(),
        _ => 1,
    }
}

/// The label under which an entry's time in the ledger's lock is recorded. Most entries contain seat calls, so the
/// first other command is preferred as the name.
pub(super) fn holder_of(payload: &Payload) -> (Holder, &'static str) {
    let EntryPayload::Normal(batch) = payload else {
        return (Holder::Commands, "raft");
    };
    let is_seat_call =
        |it: &Command| it.is_acquire() || matches!(it, Command::Heartbeat { .. } | Command::Release { .. });
    let mut commands = batch.0.proposals.iter().map(|proposal| &proposal.command);
    match commands.find(|command| !is_seat_call(command)) {
        Some(Command::Tick) => (Holder::Tick, "tick"),
        other => (Holder::Commands, other.map_or("seat calls", Command::name)),
    }
}

/// Writes a line for each command, so that a request can be followed through the logs of all nodes.
fn log_commands(ledger: &Ledger, proposals: &[Proposal], applied: &[Applied]) {
    if !tracing::enabled!(target: "requests", tracing::Level::DEBUG) {
        return;
    }
    for (proposal, applied) in proposals.iter().zip(applied) {
        if !matches!(proposal.command, Command::Tick) {
            let rejected = matches!(applied.outcome, Outcome::Rejected(_));
            let id = proposal.request.map(|request| request.id);
            let is_refusal = rejected && proposal.command.is_acquire();
            let refusal = id.filter(|_| is_refusal).map(|id| ledger.refusal_id(id, applied.seq));
            tracing::debug!(
                target: "requests",
                request_id = refusal.or(id).map(tracing::field::display),
                seq = applied.seq.get(),
                command = proposal.command.name(),
                rejected,
                "applied"
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ledger::command::Entry;
    use ledger::time::At;

    use super::*;
    use crate::types::Batch;

    #[test]
    fn lock_time_is_attributed_to_the_first_command_that_is_not_a_seat_call() {
        let holder = |other: Option<Command>| {
            let commands = [Command::Heartbeat { sessions: Vec::new() }].into_iter().chain(other);
            let entry = Entry::at(At::from_ms(1), commands.map(Proposal::by_system).collect());
            holder_of(&EntryPayload::Normal(Batch(Arc::new(entry))))
        };
        assert_eq!(holder(None), (Holder::Commands, "seat calls"));
        assert_eq!(holder(Some(Command::Tick)), (Holder::Tick, "tick"));
        assert_eq!(holder(Some(Command::RestartTurns)), (Holder::Commands, "restart_turns"));
    }
}

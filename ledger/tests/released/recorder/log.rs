//! Writes a log while it applies it.

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Entry, Proposal, Request};
use ledger::id::RequestId;
use ledger::outcome::{Applied, Outcome, Rejection};
use ledger::time::{At, Span};

use crate::format::{Log, Results, Step};
use crate::random::cluster::raise;
use crate::values::id;

/// The cluster version of the release.
pub(crate) const VERSION: u32 = 5;

pub(crate) const START: At = At::from_ms(1_795_341_600_000);

/// A log that is being recorded.
pub(crate) struct Recording {
    name: String,
    pub(crate) ledger: Ledger,
    /// The clock that entries are stamped with.
    pub(crate) at: At,
    /// The actor of the following commands.
    pub(crate) actor: Actor,
    steps: Vec<Step>,
}

impl Recording {
    /// A ledger at the release's version.
    pub(crate) fn start(name: &str) -> Self {
        let mut log = Self::at_first_version(name);
        log.accept(raise(VERSION));
        log
    }

    pub(crate) fn at_first_version(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            ledger: Ledger::new(),
            at: START,
            actor: Actor::System,
            steps: Vec::new(),
        }
    }

    pub(crate) fn finish(self) -> Log {
        Log {
            name: self.name,
            steps: self.steps,
        }
    }

    pub(crate) fn apply(&mut self, entry: &Entry) -> Vec<Applied> {
        let (results, answers, _) = Results::of(&mut self.ledger, entry);
        let entry = postcard::to_vec(entry).expect("entries are plain data, which postcard takes");
        self.steps.push(Step { entry, results });
        answers
    }

    /// Applies an entry of one proposal.
    pub(crate) fn propose(&mut self, proposal: Proposal) -> Outcome {
        let mut answers = self.apply(&Entry::at(self.at, vec![proposal]));
        answers.remove(0).outcome
    }

    pub(crate) fn run(&mut self, command: Command) -> Outcome {
        self.propose(Proposal {
            actor: self.actor,
            ..Proposal::by_system(command)
        })
    }

    /// Applies one entry with many commands.
    pub(crate) fn run_batch(&mut self, commands: impl IntoIterator<Item = Command>) -> Vec<Applied> {
        let proposals = commands.into_iter().map(Proposal::by_system).collect();
        self.apply(&Entry::at(self.at, proposals))
    }

    /// Runs a command with a request id.
    pub(crate) fn request(&mut self, name: u16, content: u8, command: Command) -> Outcome {
        self.propose(Proposal {
            actor: self.actor,
            request: Some(request(name, content)),
            ..Proposal::by_system(command)
        })
    }

    /// Runs a command that must be accepted.
    pub(crate) fn accept(&mut self, command: Command) -> Outcome {
        let text = format!("{command:?}");
        match self.run(command) {
            Outcome::Rejected(rejection) => panic!("{}: {rejection}: {text}", self.name),
            outcome => outcome,
        }
    }

    /// Runs a command that must be refused.
    pub(crate) fn refuse(&mut self, command: Command) -> Rejection {
        let text = format!("{command:?}");
        match self.run(command) {
            Outcome::Rejected(rejection) => rejection,
            outcome => panic!("{}: {outcome:?}: {text}", self.name),
        }
    }

    /// Checks that a valid command is refused with each of the `faults` alone. Then applies all faults at once and
    /// removes one at a time, which records the order of the checks. `faults` must be in that order.
    pub(crate) fn refuse_each<T: Clone>(&mut self, valid: &T, faults: &[fn(&mut T)], command: impl Fn(T) -> Command) {
        for fault in faults {
            let mut asked = valid.clone();
            fault(&mut asked);
            self.refuse(command(asked));
        }
        for first in 0..faults.len().saturating_sub(1) {
            let mut asked = valid.clone();
            // Apply the faults in reverse, so that the first one wins if several change the same field.
            faults[first..].iter().rev().for_each(|fault| fault(&mut asked));
            self.refuse(command(asked));
        }
    }

    /// Lets time pass, with enough ticks for session time to keep up.
    pub(crate) fn wait(&mut self, span: Span) {
        let end = self.at.after(span);
        while self.at < end {
            self.at = self.at.after(Span::from_secs(2)).min(end);
            self.run(Command::Tick);
        }
    }

    /// Moves the clock forward for the next entry, without a tick.
    pub(crate) fn skip(&mut self, span: Span) {
        self.at = self.at.after(span);
    }
}

pub(crate) fn request(name: u16, content: u8) -> Request {
    Request {
        id: RequestId::from_bytes(id(name)),
        content: [content; 8],
    }
}

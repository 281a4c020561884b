//! The queues in which proposals wait on a node, and the batches that they become.
//!
//! Heartbeats have a separate and much longer queue, so that they are rejected last: no client may lose its seat
//! because others are requesting seats. All waiting heartbeats become one command.
//!
//! While one batch is being sent, the next one collects proposals, so batches grow with the load. Only background
//! heartbeats ever wait for others, because a commit costs more than the heartbeat itself.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{Seq, SessionNo};
use ledger::outcome::{Allowance, Applied, Outcome, Rejection};
use ledger::seat::{Acquirer, Detail};
use ledger::time::{At, Span};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::task::yield_now;
use tokio::time::{Instant, timeout_at};

use crate::error::ProposeError;

/// The maximum number of waiting proposals on a node.
const QUEUE_MAX: usize = 16_384;

/// The maximum number of waiting heartbeat calls on a node.
const BEATS_QUEUE_MAX: usize = 262_144;

/// The maximum number of sessions with waiting heartbeats on a node.
const BEATS_SESSIONS_MAX: usize = 1_000_000;

/// The maximum number of commands in an entry. All heartbeats count as one.
const BATCH_COMMANDS_MAX: usize = 1_024;

/// The approximate maximum size of the commands in an entry, unless a single one is larger.
const BATCH_BYTES_MAX: usize = 256 << 10;

/// The maximum number of sessions in a heartbeat command, unless a single call has more.
const BATCH_SESSIONS_MAX: usize = 10_000;

/// How many times a batch yields to other tasks, so that they can add their calls to it.
const YIELDS_MAX: usize = 4;

/// Background heartbeats wait until this long after the previous batch.
const SHARED_EVERY: Duration = Duration::from_millis(50);

/// This many heartbeats do not wait for more.
const SHARED_BY_MAX: usize = 64;

/// A heartbeat that follows its session's last call sooner than this is none of an application's regular ones.
const BACKGROUND_AFTER: Span = Span::from_secs(2);

/// Whether a heartbeat may wait for others. A call with several sessions shares its commit already.
pub(crate) fn is_background(ledger: &Ledger, sessions: &[SessionNo]) -> bool {
    let is_rested = |no| (ledger.session(no)).is_some_and(|it| ledger.at().since(it.beat_at) >= BACKGROUND_AFTER);
    matches!(sessions, [no] if is_rested(*no))
}

/// The result of a session's heartbeat.
pub type Beat = Result<Box<Allowance>, Rejection>;

/// The results of a heartbeat command, with its position in the history.
#[derive(Debug)]
pub struct Beats {
    /// The number of the command.
    pub seq: Seq,
    /// When the command was applied.
    pub at: At,
    /// One result per session, in order.
    pub answers: Vec<Beat>,
}

/// The entry point for proposals. Clones share the queues.
#[derive(Clone)]
pub(crate) struct Proposer {
    commands: mpsc::Sender<Waiting>,
    beats: mpsc::Sender<WaitingBeat>,
    beating: Arc<Semaphore>,
}

struct Waiting {
    proposal: Proposal,
    answer: oneshot::Sender<Result<Applied, ProposeError>>,
}

struct WaitingBeat {
    sessions: Vec<SessionNo>,
    is_background: bool,
    answer: oneshot::Sender<Result<Beats, ProposeError>>,
    /// Semaphore permits for this call's sessions. They enforce [`BEATS_SESSIONS_MAX`].
    _places: OwnedSemaphorePermit,
}

/// The receiving end of a [`Proposer`]'s queues.
pub(crate) struct Queues {
    commands: mpsc::Receiver<Waiting>,
    beats: mpsc::Receiver<WaitingBeat>,
    /// Items that have left the queues; the next batch starts with them.
    next_command: Option<Waiting>,
    next_beats: VecDeque<WaitingBeat>,
    /// Until when background heartbeats wait.
    shared_until: Instant,
}

impl Proposer {
    pub(crate) fn new() -> (Self, Queues) {
        let (commands, commands_out) = mpsc::channel(QUEUE_MAX);
        let (beats, beats_out) = mpsc::channel(BEATS_QUEUE_MAX);
        (
            Self {
                commands,
                beats,
                beating: Arc::new(Semaphore::new(BEATS_SESSIONS_MAX)),
            },
            Queues {
                commands: commands_out,
                beats: beats_out,
                next_command: None,
                next_beats: VecDeque::new(),
                shared_until: Instant::now(),
            },
        )
    }

    /// Proposes a command and waits for its outcome, which can be a rejection.
    pub(crate) async fn propose(&self, proposal: Proposal) -> Result<Applied, ProposeError> {
        let (answer, outcome) = oneshot::channel();
        self.commands
            .try_send(Waiting { proposal, answer })
            .map_err(|error| refused(&error))?;
        outcome.await.unwrap_or(Err(ProposeError::OutcomeUnknown))
    }

    /// Sends heartbeats for `sessions`.
    pub(crate) async fn heartbeat(&self, sessions: Vec<SessionNo>, is_background: bool) -> Result<Beats, ProposeError> {
        let places = u32::try_from(sessions.len()).map_err(|_| ProposeError::Overloaded)?;
        let places = Arc::clone(&self.beating).try_acquire_many_owned(places);
        let (answer, outcome) = oneshot::channel();
        let beat = WaitingBeat {
            sessions,
            is_background,
            answer,
            _places: places.map_err(|_| ProposeError::Overloaded)?,
        };
        self.beats.try_send(beat).map_err(|error| refused(&error))?;
        outcome.await.unwrap_or(Err(ProposeError::OutcomeUnknown))
    }

    /// The numbers of waiting proposals and heartbeats.
    pub(crate) fn waiting(&self) -> (usize, usize) {
        let used = |max: usize, free: usize| max - free;
        (
            used(QUEUE_MAX, self.commands.capacity()),
            used(BEATS_QUEUE_MAX, self.beats.capacity()),
        )
    }
}

fn refused<T>(error: &mpsc::error::TrySendError<T>) -> ProposeError {
    match error {
        mpsc::error::TrySendError::Full(_) => ProposeError::Overloaded,
        mpsc::error::TrySendError::Closed(_) => ProposeError::ShuttingDown,
    }
}

/// The commands of a batch, and their callers. If there is a heartbeat command, it is the last.
pub(crate) struct Gathered {
    waiting: Vec<Waiting>,
    beats: Vec<WaitingBeat>,
}

impl Queues {
    /// Takes waiting items, at least one and at most as many as fit. Returns `None` when the node stops.
    pub(crate) async fn gather(&mut self) -> Option<Gathered> {
        if self.next_beats.is_empty() && self.next_command.is_none() {
            self.take_next().await?;
        }
        while self.may_wait() && timeout_at(self.shared_until, self.take_next()).await == Ok(Some(())) {}
        self.let_others_join().await;
        self.shared_until = Instant::now() + SHARED_EVERY;
        Some(Gathered {
            beats: self.gather_beats(),
            waiting: self.gather_commands(),
        })
    }

    async fn take_next(&mut self) -> Option<()> {
        tokio::select! { biased;
            Some(beat) = self.beats.recv() => self.next_beats.push_back(beat),
            Some(waiting) = self.commands.recv() => self.next_command = Some(waiting),
            else => return None,
        }
        Some(())
    }

    fn may_wait(&self) -> bool {
        self.next_command.is_none()
            && self.next_beats.len() < SHARED_BY_MAX
            && self.next_beats.iter().all(|beat| beat.is_background)
            && Instant::now() < self.shared_until
    }

    /// Yields, so that requests which the node has already received can reach the queues. Otherwise the first request
    /// of a burst would get its own entry, and each entry costs a sync on every node.
    async fn let_others_join(&self) {
        let waiting = || self.beats.len() + self.commands.len();
        for _ in 0..YIELDS_MAX {
            let before = waiting();
            yield_now().await;
            if waiting() == before {
                break;
            }
        }
    }

    fn gather_beats(&mut self) -> Vec<WaitingBeat> {
        let (mut beats, mut sessions) = (Vec::new(), 0);
        while let Some(beat) = self.next_beats.pop_front().or_else(|| self.beats.try_recv().ok()) {
            sessions += beat.sessions.len();
            if sessions > BATCH_SESSIONS_MAX && !beats.is_empty() {
                self.next_beats.push_front(beat);
                break;
            }
            beats.push(beat);
        }
        beats
    }

    fn gather_commands(&mut self) -> Vec<Waiting> {
        let (mut commands, mut bytes) = (Vec::new(), 0);
        while let Some(command) = self.next_command.take().or_else(|| self.commands.try_recv().ok()) {
            bytes += weight(&command.proposal.command);
            if (bytes > BATCH_BYTES_MAX || commands.len() == BATCH_COMMANDS_MAX) && !commands.is_empty() {
                self.next_command = Some(command);
                break;
            }
            commands.push(command);
        }
        commands
    }
}

/// The approximate size of a command in an entry.
fn weight(command: &Command) -> usize {
    match command {
        // These commands are frequent and have nearly constant size, so they are not measured.
        Command::Acquire(_) | Command::Release { .. } | Command::Tick => 256,
        Command::AcquireWith(with)
            if matches!((&with.who, &with.details[..]), (Acquirer::Machine(_), [Detail::Key(_)])) =>
        {
            256
        }
        other => postcard::serialized_size(other).unwrap_or(BATCH_BYTES_MAX),
    }
}

impl Gathered {
    pub(crate) fn proposals(&self) -> Vec<Proposal> {
        let mut proposals: Vec<Proposal> = self.waiting.iter().map(|waiting| waiting.proposal.clone()).collect();
        if !self.beats.is_empty() {
            let sessions = self
                .beats
                .iter()
                .flat_map(|beat| beat.sessions.iter().copied())
                .collect();
            let command = Command::Heartbeat { sessions };
            proposals.push(Proposal {
                actor: Actor::Client,
                request: None,
                not_after: None,
                command,
            });
        }
        proposals
    }

    pub(crate) fn answer(self, outcome: Result<Carried, ProposeError>) {
        match outcome {
            Ok(mut carried) => {
                let beats = if self.beats.is_empty() {
                    None
                } else {
                    carried.applied.pop()
                };
                for (waiting, applied) in self.waiting.into_iter().zip(carried.applied) {
                    // Sending fails if the caller has given up, which is harmless.
                    let _ = waiting.answer.send(said(applied, carried.repeated));
                }
                if let Some(Applied {
                    seq,
                    at,
                    outcome: Outcome::Beats(answers),
                }) = beats
                {
                    let mut answers = answers.into_iter();
                    for beat in self.beats {
                        let answers = answers.by_ref().take(beat.sessions.len()).collect();
                        let _ = beat.answer.send(Ok(Beats { seq, at, answers }));
                    }
                }
            }
            Err(error) => {
                for waiting in self.waiting {
                    let _ = waiting.answer.send(Err(error));
                }
                for beat in self.beats {
                    let _ = beat.answer.send(Err(error));
                }
            }
        }
    }
}

/// The leader's answer to a batch.
pub(crate) struct Carried {
    pub(crate) applied: Vec<Applied>,
    /// Whether an earlier attempt may have been applied too.
    pub(crate) repeated: bool,
}

/// Converts a result for its caller. If the proposal was sent more than once, `RequestTooLate` becomes an unknown
/// outcome: the clock may have stepped between two copies, so an earlier copy may have been in time.
fn said(applied: Applied, repeated: bool) -> Result<Applied, ProposeError> {
    match applied.outcome {
        Outcome::Rejected(Rejection::RequestTooLate) if repeated => Err(ProposeError::OutcomeUnknown),
        _ => Ok(applied),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn calls_that_are_ready_to_run_join_the_batch() {
        let (proposer, mut queues) = Proposer::new();
        let mut first = Box::pin(proposer.heartbeat(vec![SessionNo::new(1)], false));
        assert!(futures::FutureExt::now_or_never(&mut first).is_none());
        for number in 2..=8 {
            let proposer = proposer.clone();
            tokio::spawn(async move { proposer.heartbeat(vec![SessionNo::new(number)], false).await });
        }
        let gathered = queues.gather().await.expect("the queues are open");
        assert_eq!(gathered.beats.len(), 8);
    }

    #[derive(Debug, Clone, Copy)]
    enum Call {
        Background,
        Refresh,
        Other,
    }

    /// When the batches are sent and how many calls they have, if calls arrive at these milliseconds.
    async fn batches(calls: impl IntoIterator<Item = (u64, Call)>) -> Vec<(u128, usize)> {
        let ((proposer, mut queues), begun) = (Proposer::new(), Instant::now());
        let mut left = 0;
        for (ms, call) in calls {
            let proposer = proposer.clone();
            left += 1;
            tokio::spawn(async move {
                tokio::time::sleep(Duration::from_millis(ms)).await;
                match call {
                    Call::Other => drop(proposer.propose(Proposal::by_system(Command::Tick)).await),
                    _ => drop((proposer.heartbeat(vec![SessionNo::new(1)], matches!(call, Call::Background))).await),
                }
            });
        }
        let mut sent = Vec::new();
        while left > 0 {
            let gathered = queues.gather().await.expect("the queues are open");
            let size = gathered.beats.len() + gathered.waiting.len();
            sent.push((begun.elapsed().as_millis(), size));
            left -= size;
        }
        sent
    }

    #[tokio::test(start_paused = true)]
    async fn background_heartbeats_share_a_batch_and_the_first_after_a_quiet_time_does_not_wait() {
        let calls = [0, 10, 40, 60, 300].map(|ms| (ms, Call::Background));
        assert_eq!(batches(calls).await, [(0, 1), (50, 2), (100, 1), (300, 1)]);
    }

    #[tokio::test(start_paused = true)]
    async fn no_other_call_waits_and_neither_do_many_heartbeats() {
        let first = [(0, Call::Background), (10, Call::Background)];
        for (call, count) in [
            (Call::Refresh, 1),
            (Call::Other, 1),
            (Call::Background, SHARED_BY_MAX - 1),
        ] {
            let calls = first.into_iter().chain(vec![(20, call); count]);
            assert_eq!(batches(calls).await, [(0, 1), (20, 1 + count)], "{call:?}");
        }
    }

    #[test]
    fn too_late_is_unknown_if_an_earlier_copy_may_have_been_in_time() {
        let applied = |outcome| Applied {
            seq: Seq::new(7),
            at: At::from_ms(7),
            outcome,
        };
        let too_late = || applied(Outcome::Rejected(Rejection::RequestTooLate));
        assert!(matches!(said(too_late(), true), Err(ProposeError::OutcomeUnknown)));
        assert!(said(too_late(), false).is_ok());
        assert!(said(applied(Outcome::Done), true).is_ok());
    }
}

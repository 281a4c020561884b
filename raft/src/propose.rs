//! The path of a proposal on any node: it enters a bounded queue, joins a batch, goes to the leader, and returns with
//! its outcome.
//!
//! Heartbeats have a separate and much longer queue, so that they are rejected last: no client may lose its seat
//! because others are requesting seats. All waiting heartbeats become one command.
//!
//! While one batch is being sent, the next one collects proposals. Batches therefore grow with the load, and without
//! load nothing waits.

use std::sync::Arc;
use std::time::Duration;

use ledger::actor::Actor;
use ledger::command::{Command, Proposal};
use ledger::id::{NodeId, Seq, SessionNo};
use ledger::outcome::{Allowance, Applied, Outcome, Rejection};
use ledger::seat::{Acquirer, Detail};
use ledger::time::At;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use tokio::task::{JoinSet, yield_now};
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::error::ProposeError;
use crate::leader::Leadership;
use crate::peers::{Connection, Peers};
use crate::wire::{Answer, MemberList, ProposeRefusal, Request};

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

/// The number of batches in progress: one is sent while the previous one is written. With more, entries become smaller
/// and more numerous, which costs throughput (with eight, 5 % at 64 clients).
const BATCHES_IN_FLIGHT: usize = 2;

/// How many times a batch yields to other tasks, so that they can add their calls to it.
const YIELDS_MAX: usize = 4;

/// How long a proposal may take.
const PROPOSE_WITHIN: Duration = Duration::from_secs(5);

/// How long to wait before looking for a leader again.
const RETRY_AFTER: Duration = Duration::from_millis(25);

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
    answer: oneshot::Sender<Result<Beats, ProposeError>>,
    /// Semaphore permits for this call's sessions. They enforce [`BEATS_SESSIONS_MAX`].
    _places: OwnedSemaphorePermit,
}

/// The receiving end of a [`Proposer`]'s queues.
pub(crate) struct Queues {
    commands: mpsc::Receiver<Waiting>,
    beats: mpsc::Receiver<WaitingBeat>,
    /// Items that did not fit into the previous batch; the next one starts with them.
    next_command: Option<Waiting>,
    next_beat: Option<WaitingBeat>,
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
                next_beat: None,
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
    pub(crate) async fn heartbeat(&self, sessions: Vec<SessionNo>) -> Result<Beats, ProposeError> {
        let places = u32::try_from(sessions.len()).map_err(|_| ProposeError::Overloaded)?;
        let places = Arc::clone(&self.beating).try_acquire_many_owned(places);
        let (answer, outcome) = oneshot::channel();
        let beat = WaitingBeat {
            sessions,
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
struct Gathered {
    waiting: Vec<Waiting>,
    beats: Vec<WaitingBeat>,
}

impl Queues {
    /// Takes waiting items, at least one and at most as many as fit. Returns `None` when the node stops.
    async fn gather(&mut self) -> Option<Gathered> {
        if self.next_beat.is_none() && self.next_command.is_none() {
            tokio::select! { biased;
                Some(beat) = self.beats.recv() => self.next_beat = Some(beat),
                Some(waiting) = self.commands.recv() => self.next_command = Some(waiting),
                else => return None,
            }
        }
        self.let_others_join().await;
        Some(Gathered {
            beats: self.gather_beats(),
            waiting: self.gather_commands(),
        })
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
        while let Some(beat) = self.next_beat.take().or_else(|| self.beats.try_recv().ok()) {
            sessions += beat.sessions.len();
            if sessions > BATCH_SESSIONS_MAX && !beats.is_empty() {
                self.next_beat = Some(beat);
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
    fn proposals(&self) -> Vec<Proposal> {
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

    fn answer(self, outcome: Result<Carried, ProposeError>) {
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
struct Carried {
    applied: Vec<Applied>,
    /// Whether an earlier attempt may have been applied too.
    repeated: bool,
}

/// Converts a result for its caller. If the proposal was sent more than once, `RequestTooLate` becomes an unknown
/// outcome: the clock may have stepped between two copies, so an earlier copy may have been in time.
fn said(applied: Applied, repeated: bool) -> Result<Applied, ProposeError> {
    match applied.outcome {
        Outcome::Rejected(Rejection::RequestTooLate) if repeated => Err(ProposeError::OutcomeUnknown),
        _ => Ok(applied),
    }
}

/// Sends batches to the leader, on whichever node it is.
pub(crate) struct Carrier {
    leadership: Arc<Leadership>,
    peers: Arc<Peers>,
    idle: std::sync::Mutex<Vec<(NodeId, Connection)>>,
}

impl Carrier {
    pub(crate) fn new(leadership: Arc<Leadership>, peers: Arc<Peers>) -> Arc<Self> {
        Arc::new(Self {
            leadership,
            peers,
            idle: std::sync::Mutex::default(),
        })
    }

    /// Serves the queues while proposals can arrive.
    pub(crate) async fn run(self: Arc<Self>, mut queues: Queues) {
        let in_flight = Arc::new(Semaphore::new(BATCHES_IN_FLIGHT));
        // These tasks are cancelled when the node is dropped, so that nothing is proposed after its disk is released.
        let mut batches = JoinSet::new();
        loop {
            while batches.try_join_next().is_some() {}
            let permit = Arc::clone(&in_flight)
                .acquire_owned()
                .await
                .expect("the semaphore is never closed");
            let Some(gathered) = queues.gather().await else { return };
            let carrier = Arc::clone(&self);
            batches.spawn(async move {
                let outcome = carrier.carry(gathered.proposals()).await;
                drop(permit);
                gathered.answer(outcome);
            });
        }
    }

    /// Sends `proposals` to the leader and returns their outcomes. After an unknown outcome it retries. That is safe
    /// because each proposal is idempotent, either by nature or through its request id.
    async fn carry(&self, proposals: Vec<Proposal>) -> Result<Carried, ProposeError> {
        let by = Instant::now() + PROPOSE_WITHIN;
        let mut failure = ProposeError::NoLeader;
        loop {
            let refusal = match self.leadership.leader() {
                // While the same node leads, a slow request is not repeated: copies would make the leader even slower.
                Some(leader) => tokio::select! { biased;
                    tried = self.try_at(leader, &proposals, by) => tried,
                    () = self.leadership.leads_no_more(leader) => Err(ProposeRefusal::Unknown),
                },
                None => Err(ProposeRefusal::NotLeader),
            };
            match refusal {
                Ok(applied) if applied.len() == proposals.len() => {
                    let repeated = matches!(failure, ProposeError::OutcomeUnknown);
                    return Ok(Carried { applied, repeated });
                }
                Ok(_) | Err(ProposeRefusal::Unknown) => failure = ProposeError::OutcomeUnknown,
                Err(ProposeRefusal::NotLeader) => {}
            }
            let retry = Instant::now() + RETRY_AFTER;
            if retry >= by {
                return Err(failure);
            }
            sleep_until(retry).await;
        }
    }

    async fn try_at(
        &self,
        leader: NodeId,
        proposals: &[Proposal],
        by: Instant,
    ) -> Result<Vec<Applied>, ProposeRefusal> {
        if leader == self.peers.me {
            let tried = timeout_at(by, self.leadership.propose(proposals.to_vec())).await;
            return tried.unwrap_or(Err(ProposeRefusal::Unknown));
        }
        match self.call(leader, &Request::Propose(proposals.to_vec()), by).await? {
            Answer::Proposed(result) => result,
            _ => Err(ProposeRefusal::NotLeader),
        }
    }

    /// Proposes several commands as one entry, and waits for their outcomes.
    pub(crate) async fn propose_together(&self, proposals: Vec<Proposal>) -> Result<Vec<Applied>, ProposeError> {
        self.carry(proposals).await.map(|carried| carried.applied)
    }

    /// The index up to which this node must have applied the log for a linearizable read.
    pub(crate) async fn read_index(&self, leader: NodeId, by: Instant) -> Option<u64> {
        match self.call(leader, &Request::ReadIndex, by).await {
            Ok(Answer::ReadIndex(index)) => index,
            Ok(_) | Err(_) => None,
        }
    }

    /// The members as seen by their leader.
    pub(crate) async fn member_list(&self, leader: NodeId, by: Instant) -> Option<MemberList> {
        match self.call(leader, &Request::MemberList, by).await {
            Ok(Answer::MemberList(list)) => list,
            Ok(_) | Err(_) => None,
        }
    }

    /// Sends one request to the leader, on an idle connection or a new one.
    async fn call(&self, leader: NodeId, request: &Request, by: Instant) -> Result<Answer, ProposeRefusal> {
        let mut connection = match self.take_idle(leader) {
            Some(connection) => connection,
            None => match timeout_at(by, self.peers.connect(leader)).await {
                Ok(Ok(connection)) => connection,
                // Nothing was sent.
                Ok(Err(_)) | Err(_) => return Err(ProposeRefusal::NotLeader),
            },
        };
        let answer = connection
            .call(request, by)
            .await
            .map_err(|_| ProposeRefusal::Unknown)?;
        let mut idle = self.idle.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if idle.len() < BATCHES_IN_FLIGHT {
            idle.push((leader, connection));
        }
        Ok(answer)
    }

    fn take_idle(&self, leader: NodeId) -> Option<Connection> {
        let mut idle = self.idle.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        idle.retain(|(to, _)| *to == leader);
        idle.pop().map(|(_, connection)| connection)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn calls_that_are_ready_to_run_join_the_batch() {
        let (proposer, mut queues) = Proposer::new();
        let mut first = Box::pin(proposer.heartbeat(vec![SessionNo::new(1)]));
        assert!(futures::FutureExt::now_or_never(&mut first).is_none());
        for number in 2..=8 {
            let proposer = proposer.clone();
            tokio::spawn(async move { proposer.heartbeat(vec![SessionNo::new(number)]).await });
        }
        let gathered = queues.gather().await.expect("the queues are open");
        assert_eq!(gathered.beats.len(), 8);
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

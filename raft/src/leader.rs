//! The leader's work: stamps batches with the time, writes them to the log, and ticks.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures::future::join;
use ledger::Ledger;
use ledger::command::{Command, Entry, Proposal};
use ledger::id::NodeId;
use ledger::outcome::Applied;
use ledger::time::{At, SessionTime};
use openraft::ServerState;
use openraft::rt::WatchReceiver;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use crate::clock::{ClusterClock, Reached, Reading, Walls};
use crate::identity::Authority;
use crate::machine::{Machine, Raft};
use crate::outage::{Observed, OutagePause};
use crate::peers::Peers;
use crate::platform::Platform;
use crate::types::Batch;
use crate::wire::ProposeRefusal;

/// How often the leader writes a tick. Session time advances by at most two seconds per entry, so this keeps it in step
/// with the clock.
const TICK_EVERY: Duration = Duration::from_millis(500);

/// The shortest pause between two ticks while more sessions have expired than one tick may end.
const TICK_PAUSE_MIN: Duration = Duration::from_millis(1);

/// The longest pause between such ticks. A pause normally lasts as long as the tick before it, but a slower tick has
/// mostly waited for disks and the network.
const TICK_PAUSE_MAX: Duration = Duration::from_millis(3);

/// The leader's side of proposing. Every node has one; it refuses proposals while its node is not the leader.
pub(crate) struct Leadership {
    raft: Raft,
    machine: Machine,
    peers: Arc<Peers>,
    platform: Platform,
    /// Shows whether this node is sealed.
    authority: watch::Receiver<Authority>,
    clock: Mutex<Option<(u64, ClusterClock)>>,
    outage_pause: Mutex<OutagePause>,
    /// Held while a step of the clock is written.
    stepping: tokio::sync::Mutex<()>,
}

impl Leadership {
    pub(crate) fn new(
        raft: Raft,
        machine: Machine,
        peers: Arc<Peers>,
        platform: Platform,
        authority: watch::Receiver<Authority>,
    ) -> Arc<Self> {
        Arc::new(Self {
            outage_pause: Mutex::new(OutagePause::at_start(machine.ledger(Observed::of))),
            raft,
            machine,
            peers,
            platform,
            authority,
            clock: Mutex::new(None),
            stepping: tokio::sync::Mutex::default(),
        })
    }

    /// Writes `proposals` as one entry if this node leads, and returns one outcome for each.
    pub(crate) async fn propose(&self, mut proposals: Vec<Proposal>) -> Result<Vec<Applied>, ProposeRefusal> {
        let Some(term) = self.term_led() else {
            return Err(ProposeRefusal::NotLeader);
        };
        if let Some(to) = proposals.iter().filter_map(confirmed_time).max() {
            return self.step_as_confirmed(term, to, proposals).await;
        }
        let stamp = Stamp::of(self);
        let (at, session_time) = match self.read_clock(term, ClusterClock::read_unless_step) {
            (Some(at), session_time) => (at, session_time),
            (None, _) => self.step(term).await?,
        };
        self.move_deadlines(&mut proposals);
        let entry = Entry {
            at,
            proposals,
            session_time,
        };
        self.write(entry, stamp).await
    }

    pub(crate) fn me(&self) -> NodeId {
        self.peers.me
    }

    /// The leader as this node knows it.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        self.raft.metrics().borrow_watched().current_leader.map(NodeId::new)
    }

    /// Waits until this node no longer considers `leader` the leader.
    pub(crate) async fn leads_no_more(&self, leader: NodeId) {
        // Watch only the server metrics. The full metrics would wake every waiting batch several times for each entry.
        let mut metrics = self.raft.server_metrics();
        let leads = |now: Option<u64>| now == Some(leader.get());
        while leads(metrics.borrow_watched().current_leader) && metrics.changed().await.is_ok() {}
    }

    /// Ticks while the node runs.
    pub(crate) async fn tick(self: Arc<Self>) {
        let mut ticks = tokio::time::interval(TICK_EVERY);
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut restarted_in = None;
        loop {
            ticks.tick().await;
            let term = self.term_led();
            if term != restarted_in && self.restart_turns().await {
                restarted_in = term;
            }
            // Sessions that expire at the same time are ended in several ticks, so that other requests are served in
            // between. These ticks change rows faster than the disk can write them, so they also wait for checkpoints.
            while let Some(pause) = self.tick_once().await {
                let _late = join(sleep(pause), timeout(TICK_EVERY, self.machine.wait_for_checkpoint())).await;
            }
        }
    }

    /// Updates the pause after an outage. A sealed node records nothing: it accepts no heartbeats, so its time as a
    /// sealed node counts as an outage.
    fn look_for_outage(&self) {
        if self.is_sealed() {
            return;
        }
        let (observed, boot_ms) = (self.machine.ledger(Observed::of), self.platform.clock.boot_ms());
        let mut pause = self.outage_pause();
        let had_pause = pause.left_at(boot_ms).is_some();
        pause.observe(observed, boot_ms);
        let seconds = pause.left_at(boot_ms).map_or(0, |left| left.ms() / 1_000);
        drop(pause);
        if !had_pause && seconds > 0 && self.term_led().is_some() {
            tracing::info!(
                seconds,
                "after an outage, no session expires while the applications return"
            );
        }
    }

    fn outage_pause(&self) -> MutexGuard<'_, OutagePause> {
        self.outage_pause.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn is_sealed(&self) -> bool {
        self.authority.borrow().key.is_empty()
    }

    /// If this node leads, restarts the turn of each ticket whose share is set aside. Returns false if that failed and
    /// must be retried.
    async fn restart_turns(&self) -> bool {
        let is_needed = self.term_led().is_some() && self.machine.ledger(Ledger::has_turns);
        !is_needed
            || self
                .propose(vec![Proposal::by_system(Command::RestartTurns)])
                .await
                .is_ok()
    }

    /// Writes a tick, if this node leads. If more expired items remain, returns the pause before the next tick.
    async fn tick_once(&self) -> Option<Duration> {
        self.look_for_outage();
        let is_founded = self.machine.ledger(|ledger| ledger.cluster_id().is_some());
        self.term_led().filter(|_| is_founded)?;
        let begun = Instant::now();
        // The next tick makes up for one that failed.
        self.propose(vec![Proposal::by_system(Command::Tick)]).await.ok()?;
        // Pause between ticks, so that other requests do not queue behind them on every node. Expired sessions can
        // wait, because a command ends those of its license before it counts seats.
        let pause = begun.elapsed().clamp(TICK_PAUSE_MIN, TICK_PAUSE_MAX);
        self.machine.ledger(Ledger::is_behind).then_some(pause)
    }

    fn term_led(&self) -> Option<u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        (metrics.state == ServerState::Leader).then_some(metrics.current_term)
    }

    fn read_clock<R>(&self, term: u64, read: fn(&mut ClusterClock, u64, &Walls, Reached) -> R) -> (R, SessionTime) {
        let boot_ms = self.platform.clock.boot_ms();
        let reached = self.machine.ledger(|ledger| Reached {
            at: ledger.at(),
            session_time: ledger.session_time(),
        });
        let walls = self.peers.walls(self.raft.voter_ids().map(NodeId::new), reached.at);
        let mut clock = self.clock.lock().unwrap_or_else(PoisonError::into_inner);
        let (_, clock) = match &mut *clock {
            Some(led) if led.0 == term => led,
            slot => slot.insert((term, ClusterClock::start(reached.at, &walls, boot_ms))),
        };
        let reading = read(clock, boot_ms, &walls, reached);
        // Session time stands still while this node is sealed, and during the pause after an outage. A sealed node
        // leads only until another node is unsealed, so no heartbeat can be accepted meanwhile.
        if self.is_sealed() || self.outage_pause().left_at(boot_ms).is_some() {
            clock.lose();
            return (reading, reached.session_time);
        }
        (reading, clock.session_time())
    }

    /// Writes a batch with an owner's confirmation of the time, and steps the clock to that time.
    async fn step_as_confirmed(
        &self,
        term: u64,
        to: At,
        mut proposals: Vec<Proposal>,
    ) -> Result<Vec<Applied>, ProposeRefusal> {
        let _stepping = self.stepping.lock().await;
        let stamp = Stamp::of(self);
        let (reading, session_time) = self.read_clock(term, ClusterClock::read);
        let (Reading::Time(now) | Reading::Step { from: now, .. }) = reading;
        // Remove the deadlines that have not passed yet. Otherwise the step in this same entry would make these
        // proposals late.
        for proposal in &mut proposals {
            proposal.not_after = proposal.not_after.filter(|limit| *limit < now);
        }
        let entry = Entry {
            at: now.max(to),
            proposals,
            session_time,
        };
        let applied = self.write(entry, stamp).await?;
        self.has_stepped(term, to);
        tracing::warn!(
            from = now.ms(),
            to = to.ms(),
            "an owner confirmed the time; the cluster clock steps forward to it"
        );
        Ok(applied)
    }

    /// Steps the clock forward to the trusted time, and returns the cluster clock and session time. Concurrent requests
    /// share one step.
    async fn step(&self, term: u64) -> Result<(At, SessionTime), ProposeRefusal> {
        let _stepping = self.stepping.lock().await;
        let stamp = Stamp::of(self);
        let (from, to, session_time) = match self.read_clock(term, ClusterClock::read) {
            (Reading::Time(at), session_time) => {
                stamp.keep();
                return Ok((at, session_time));
            }
            (Reading::Step { from, to }, session_time) => (from, to, session_time),
        };
        tracing::warn!(
            from = from.ms(),
            to = to.ms(),
            "the cluster clock is behind the system clocks of most voters, or behind the date of the cluster's certificate; \
             it steps forward"
        );
        let command = Command::StepClock { from, to };
        let proposal = Proposal::by_system(command);
        let entry = Entry {
            at: to,
            proposals: vec![proposal],
            session_time,
        };
        self.write(entry, stamp).await?;
        self.has_stepped(term, to);
        Ok((to, session_time))
    }

    /// Moves deadlines that were set before the last step of the clock.
    fn move_deadlines(&self, proposals: &mut [Proposal]) {
        let clock = self.clock.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, clock)) = &*clock {
            for proposal in proposals {
                proposal.not_after = proposal.not_after.map(|deadline| clock.moved(deadline));
            }
        }
    }

    /// Adopts a committed step.
    fn has_stepped(&self, term: u64, to: At) {
        let mut clock = self.clock.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((led, clock)) = &mut *clock
            && *led == term
        {
            clock.step_to(to);
        }
    }

    async fn write(&self, entry: Entry, stamp: Stamp<'_>) -> Result<Vec<Applied>, ProposeRefusal> {
        match self.raft.client_write(Batch(Arc::new(entry))).await {
            Ok(response) => {
                stamp.keep();
                Ok(response.data.0)
            }
            // openraft also refuses when leadership was lost after the entry was appended, so a refusal does not reveal
            // the outcome. Every proposal is safe to repeat.
            Err(error) => {
                tracing::debug!(%error, "the outcome of a write is unknown");
                Err(ProposeRefusal::Unknown)
            }
        }
    }
}

/// The time that an owner confirms with this proposal. Leaders write their own steps directly, so a proposed step is always
/// a confirmation.
fn confirmed_time(proposal: &Proposal) -> Option<At> {
    match proposal.command {
        Command::StepClock { to, .. } => Some(to),
        _ => None,
    }
}

/// Guards a reading of the clock for one entry. If the guard is dropped before the entry is known to be applied, the
/// clock treats the reading as lost.
struct Stamp<'a>(Option<&'a Leadership>);

impl<'a> Stamp<'a> {
    fn of(leadership: &'a Leadership) -> Self {
        Self(Some(leadership))
    }

    /// Disarms the guard: the entry was applied, or another guard takes over.
    fn keep(mut self) {
        self.0 = None;
    }
}

impl Drop for Stamp<'_> {
    fn drop(&mut self) {
        if let Some(leadership) = self.0 {
            let mut clock = leadership.clock.lock().unwrap_or_else(PoisonError::into_inner);
            if let Some((_, clock)) = &mut *clock {
                clock.lose();
            }
        }
    }
}

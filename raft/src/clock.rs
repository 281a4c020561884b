//! The cluster clock, with which the leader stamps entries.
//!
//! A new leader starts it at the later of the ledger's time and the median of the voters' wall clocks. It then follows the
//! machine's boot clock, corrected by at most a thousandth toward the median. One wrong wall clock among three therefore
//! changes nothing, and small jumps of wall clocks are smoothed out. If the median is more than a minute ahead, the clock
//! steps forward at once; the step is an audited command.
//!
//! The clock never goes back, so a step to a wrong time would make licenses expire too early forever. A step of more than
//! [`STEP_UNPROVEN_MAX`] therefore needs proof: a majority of wall clocks that are synchronised with a time service, the
//! date of the cluster's certificate if a majority of wall clocks has reached it, or an owner's confirmation. Until then,
//! the clock continues from where it was.

use ledger::time::{At, SESSION_TIME_STEP_MAX, SessionTime, Span};

/// The slew rate: the clock runs faster or slower by at most one part in this many.
const SLEW_ONE_IN: u64 = 1_000;

/// If the median is further ahead than this, the clock steps instead of being corrected slowly.
pub(crate) const STEP_AHEAD: Span = Span::from_secs(60);

/// The longest step that a majority of wall clocks can cause if they are not synchronised with a time service.
pub const STEP_UNPROVEN_MAX: Span = Span::from_secs(7 * 86_400);

/// A leader's clock.
#[derive(Debug, Clone)]
pub(crate) struct ClusterClock {
    now_us: u64,
    boot_ms: u64,
    /// The ledger's session time after it has applied all stamped entries.
    session_time: SessionTime,
    /// Whether `session_time` may be too high, because a stamped entry may never be applied. The next reading then
    /// restarts from the ledger's value.
    is_ahead: bool,
    /// Whether the last reading asked for a step.
    is_stepping: bool,
    /// The clock's times before and after its last step.
    last_step: Option<(At, At)>,
}

/// The cluster clock and session time that the leader's ledger has reached.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Reached {
    /// The ledger's time.
    pub(crate) at: At,
    pub(crate) session_time: SessionTime,
}

/// The result of reading the clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reading {
    /// The time to stamp.
    Time(At),
    /// The true time is far ahead, so the caller must propose a step.
    Step {
        /// The clock now.
        from: At,
        /// The time to step to.
        to: At,
    },
}

/// A reading of a node's wall clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Wall {
    /// Milliseconds since 1970.
    pub ms: u64,
    /// Whether the wall clock is synchronised with a time service. A node checks this only if its clock is far ahead of
    /// the cluster clock.
    pub is_synchronised: bool,
}

/// What the leader knows about the time: the voters' wall clocks, and the date of its certificate.
#[derive(Debug, Clone, Default)]
pub(crate) struct Walls {
    /// The recently reported wall clocks, including the leader's own.
    pub heard: Vec<Wall>,
    /// How many voters there are.
    pub voters: usize,
    /// The date of the cluster's certificate.
    pub certified: At,
}

/// The latest time that the clocks of a majority of all `voters` have reached; `None` if too few clocks are known.
/// If all are known, this is the median (the lower one for an even number), so a minority cannot advance the cluster
/// clock.
pub(crate) fn majority_ms(heard: impl Iterator<Item = u64>, voters: usize) -> Option<u64> {
    let mut sorted: Vec<u64> = heard.collect();
    sorted.sort_unstable_by(|a, b| b.cmp(a));
    sorted.get(voters / 2).copied()
}

impl Walls {
    /// The time that a majority of all voters has reached; `None` if too few were heard.
    pub(crate) fn agreed_ms(&self) -> Option<u64> {
        majority_ms(self.heard.iter().map(|wall| wall.ms), self.voters)
    }

    /// The time towards which the cluster clock must move if it shows `now`. `None` if there is no trusted time, and
    /// the clock must run freely.
    fn to_follow_ms(&self, now: At) -> Option<u64> {
        let by_clocks = self
            .agreed_ms()
            .filter(|agreed| *agreed <= now.after(STEP_UNPROVEN_MAX).ms())
            .or_else(|| {
                let synchronised = self.heard.iter().filter(|wall| wall.is_synchronised);
                majority_ms(synchronised.map(|wall| wall.ms), self.voters)
            });
        // The certificate's date counts only if a majority has reached it, because a single machine with a wrong clock
        // may have issued it.
        let is_reached = self.agreed_ms().is_some_and(|agreed| agreed >= self.certified.ms());
        let by_certificate = (is_reached && self.certified > now).then_some(self.certified.ms());
        by_clocks.max(by_certificate)
    }
}

impl ClusterClock {
    /// Starts the clock of a new leader. `last` is the ledger's time. If the wall clocks are more than [`STEP_AHEAD`]
    /// ahead, the clock starts at `last`, and the first [`read`](Self::read) requests an audited step.
    pub(crate) fn start(last: At, walls: &Walls, boot_ms: u64) -> Self {
        let start_ms = match walls.agreed_ms() {
            // A new ledger has no time yet, so it takes the agreed time without a step.
            Some(agreed) if last == At::default() || agreed <= last.after(STEP_AHEAD).ms() => agreed.max(last.ms()),
            _ => last.ms(),
        };
        Self {
            now_us: start_ms.saturating_mul(1_000),
            boot_ms,
            session_time: SessionTime::default(),
            is_ahead: false,
            is_stepping: false,
            last_step: None,
        }
    }

    /// The session time for the entry of the last [`read`](Self::read). It is the value that the ledger is expected to
    /// reach, and advances by no more than the boot clock did.
    /// It must not run ahead of the ledger. Otherwise the ledger would catch up at the next step of the clock, and end
    /// sessions too early.
    pub(crate) fn session_time(&self) -> SessionTime {
        self.session_time
    }

    /// Records that the entry of the last reading may never be applied.
    pub(crate) fn lose(&mut self) {
        self.is_ahead = true;
    }

    /// Advances the clock to `boot_ms` and reads it.
    pub(crate) fn read(&mut self, boot_ms: u64, walls: &Walls, reached: Reached) -> Reading {
        let elapsed = Span::from_ms(boot_ms.saturating_sub(self.boot_ms));
        // A leader that had not applied all entries when it was elected catches up with the ledger's time here.
        // Otherwise, after a step by its predecessor, the cluster clock and session time would stand still until its
        // own clock had caught up.
        let reached_us = reached.at.ms().saturating_mul(1_000);
        if self.now_us < reached_us {
            self.now_us = reached_us;
            // The entries that this leader stamped so far did not advance the ledger's time, so its session time is too
            // high.
            self.is_ahead = true;
        }
        let before = At::from_ms(self.now_us / 1_000);
        let elapsed_us = elapsed.ms().saturating_mul(1_000);
        self.boot_ms = self.boot_ms.max(boot_ms);
        let free_us = self.now_us.saturating_add(elapsed_us);
        let slew_us = elapsed_us / SLEW_ONE_IN;
        let to_follow = walls.to_follow_ms(At::from_ms(free_us / 1_000));
        let target_us = to_follow.map_or(free_us, |ms| ms.saturating_mul(1_000));
        self.now_us = target_us.clamp(free_us - slew_us, free_us.saturating_add(slew_us));
        let now = At::from_ms(self.now_us / 1_000);
        if std::mem::take(&mut self.is_ahead) {
            self.session_time = reached.session_time;
        }
        let counted = now.since(before).min(elapsed).min(SESSION_TIME_STEP_MAX);
        self.session_time = self.session_time.after(counted).max(reached.session_time);
        let step_to = to_follow.map(At::from_ms).filter(|to| *to > now.after(STEP_AHEAD));
        self.is_stepping = step_to.is_some();
        step_to.map_or(Reading::Time(now), |to| Reading::Step { from: now, to })
    }

    /// Reads the clock, or leaves it unchanged if a step is due. A request that waits for a step writes no entry, so its
    /// reading must count no session time.
    pub(crate) fn read_unless_step(&mut self, boot_ms: u64, walls: &Walls, reached: Reached) -> Option<At> {
        let mut advanced = self.clone();
        let Reading::Time(at) = advanced.read(boot_ms, walls, reached) else {
            return None;
        };
        *self = advanced;
        Some(at)
    }

    /// Adopts a committed step.
    pub(crate) fn step_to(&mut self, to: At) {
        let from = At::from_ms(self.now_us / 1_000);
        if to > from {
            // Entries that were stamped while the step was written did not advance the ledger's time.
            self.is_ahead |= !self.is_stepping;
            self.last_step = Some((from, to));
            self.now_us = to.ms().saturating_mul(1_000);
        }
    }

    /// Adjusts a request's deadline for the last step of the clock. A deadline that the step jumped over moves forward
    /// by the size of the step. Otherwise the first requests after a long downtime would be refused as too late.
    pub(crate) fn moved(&self, deadline: At) -> At {
        match self.last_step {
            Some((from, to)) if (from..to).contains(&deadline) => deadline.after(to.since(from)),
            _ => deadline,
        }
    }
}

#[cfg(test)]
mod tests {
    use ledger::Ledger;
    use ledger::command::{Command, Entry, Proposal};
    use proptest::prelude::*;

    use super::*;

    const YEAR: u64 = 365 * 86_400_000;
    const T: u64 = 1_800_000_000_000;
    const DAY: u64 = 86_400_000;
    const NONE: Reached = Reached {
        at: At::from_ms(0),
        session_time: SessionTime::from_ms(0),
    };

    fn reached(session_ms: u64) -> Reached {
        Reached {
            session_time: SessionTime::from_ms(session_ms),
            ..NONE
        }
    }

    /// Three voters with these clocks, none of them synchronised.
    fn walls(heard: &[u64]) -> Walls {
        synchronised(&heard.iter().map(|ms| (*ms, false)).collect::<Vec<_>>())
    }

    fn synchronised(heard: &[(u64, bool)]) -> Walls {
        let wall = |(ms, is_synchronised)| Wall { ms, is_synchronised };
        Walls {
            heard: heard.iter().copied().map(wall).collect(),
            voters: 3,
            certified: At::default(),
        }
    }

    /// The time that a new leader's clock reaches if it starts at `T`, including a step.
    fn stepped(walls: &Walls) -> u64 {
        match ClusterClock::start(At::from_ms(T), walls, 0).read(0, walls, NONE) {
            Reading::Time(at) | Reading::Step { to: at, .. } => at.ms(),
        }
    }

    fn time(reading: Reading) -> u64 {
        match reading {
            Reading::Time(at) => at.ms(),
            Reading::Step { .. } => panic!("an unexpected step: {reading:?}"),
        }
    }

    #[test]
    fn a_leader_starts_at_the_median_of_the_voters() {
        let walls = walls(&[T, T + 10, T + YEAR]);
        let mut clock = ClusterClock::start(At::from_ms(T - 50), &walls, 5);
        assert_eq!(time(clock.read(5, &walls, NONE)), T + 10);
    }

    #[test]
    fn a_new_cluster_takes_its_time_from_its_voters_without_a_step() {
        let mut clock = ClusterClock::start(At::default(), &walls(&[T, T, T]), 0);
        assert_eq!(time(clock.read(0, &walls(&[T, T, T]), NONE)), T);
    }

    #[test]
    fn a_leader_never_starts_before_the_ledger() {
        let walls = walls(&[T, T, T]);
        let mut clock = ClusterClock::start(At::from_ms(T + YEAR), &walls, 5);
        assert_eq!(time(clock.read(5, &walls, NONE)), T + YEAR);
    }

    #[test]
    fn a_leader_without_a_majority_of_clocks_continues_from_the_ledgers_time() {
        let alone = walls(&[T + YEAR]);
        let mut clock = ClusterClock::start(At::from_ms(T), &alone, 0);
        assert_eq!(time(clock.read(700, &alone, NONE)), T + 700);
    }

    #[test]
    fn the_clock_is_slewed_by_a_thousandth_at_most_in_both_directions() {
        for (offset, expected) in [(30_000, T + 100_100), (-30_000_i64, T + 99_900)] {
            let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[T; 3]), 0);
            let mut last = 0;
            for boot in (1_000..=100_000).step_by(1_000) {
                last = time(clock.read(boot, &walls(&[(T + boot).saturating_add_signed(offset); 3]), NONE));
            }
            assert_eq!(last, expected);
        }
    }

    #[test]
    fn one_wrong_clock_of_three_moves_nothing() {
        for wrong in [0, T + 10 * YEAR] {
            let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[T, T, wrong]), 0);
            assert_eq!(
                time(clock.read(60_000, &walls(&[T + 60_000, T + 60_000, wrong]), NONE)),
                T + 60_000
            );
        }
    }

    #[test]
    fn a_majority_far_ahead_causes_a_step_to_the_time_that_all_of_it_has_reached() {
        let ahead = walls(&[T, T + 120_000, T + 90_000]);
        let mut clock = ClusterClock::start(At::from_ms(T), &ahead, 0);
        assert_eq!(
            clock.read(0, &ahead, NONE),
            Reading::Step {
                from: At::from_ms(T),
                to: At::from_ms(T + 90_000)
            }
        );
        clock.step_to(At::from_ms(T + 90_000));
        assert_eq!(time(clock.read(0, &ahead, NONE)), T + 90_000);
    }

    #[test]
    fn unsynchronised_clocks_are_followed_by_at_most_a_week() {
        assert_eq!(stepped(&walls(&[T + 7 * DAY; 3])), T + 7 * DAY);
        assert_eq!(stepped(&walls(&[T + 400 * DAY; 3])), T);
        let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[T + 400 * DAY; 3]), 0);
        for boot in (1_000..=100_000).step_by(1_000) {
            let now = time(clock.read(boot, &walls(&[T + 400 * DAY + boot; 3]), NONE));
            assert_eq!(now, T + boot, "at the pace of the boot clock");
        }
        assert_eq!(time(clock.read(100_000, &walls(&[T + 100_000; 3]), NONE)), T + 100_000);
    }

    #[test]
    fn a_longer_step_needs_a_majority_of_synchronised_clocks() {
        let far = T + 400 * DAY;
        for (clocks, expected) in [
            ([(far, true), (far, false), (far, false)], T),
            ([(far, true), (far + 5, true), (far, false)], far),
            ([(far, true), (far, true), (T, false)], far),
            ([(far, true), (T, true), (far, false)], T),
            // The clock follows as far as a majority agrees.
            ([(far, true), (T + 9 * DAY, true), (far, false)], T + 9 * DAY),
        ] {
            assert_eq!(stepped(&synchronised(&clocks)), expected, "{clocks:?}");
        }
    }

    #[test]
    fn a_certificate_proves_its_date_if_a_majority_of_clocks_has_reached_it() {
        let certified = |ms, heard: &[u64]| Walls {
            certified: At::from_ms(ms),
            ..walls(heard)
        };
        let date = T + 300 * DAY;
        assert_eq!(stepped(&certified(date, &[date, T, T])), T);
        assert_eq!(stepped(&certified(date, &[date + DAY; 3])), date);
        assert_eq!(stepped(&certified(date, &[date])), T);
        assert_eq!(stepped(&certified(date, &[date, date, T])), date);
        assert_eq!(stepped(&certified(T - DAY, &[T; 3])), T);
        let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[]), 0);
        assert_eq!(time(clock.read(700, &certified(T - DAY, &[]), NONE)), T + 700);
    }

    #[test]
    fn a_step_never_goes_backward() {
        let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[T; 3]), 0);
        clock.step_to(At::from_ms(T - 1_000));
        assert_eq!(time(clock.read(0, &walls(&[T; 3]), NONE)), T);
    }

    #[test]
    fn a_deadline_that_had_not_passed_moves_with_a_step() {
        let far = walls(&[T + DAY; 3]);
        let mut clock = ClusterClock::start(At::from_ms(T), &far, 0);
        let moved = |clock: &ClusterClock, ms| clock.moved(At::from_ms(ms)).ms();
        assert_eq!(moved(&clock, T + 5), T + 5);
        clock.step_to(At::from_ms(T + DAY));
        assert_eq!(moved(&clock, T - 1), T - 1, "it had passed");
        assert_eq!(moved(&clock, T + 5), T + DAY + 5);
        assert_eq!(moved(&clock, T + DAY + 5), T + DAY + 5, "it was set after the step");
    }

    #[test]
    fn an_even_number_of_voters_takes_the_lower_median() {
        let walls = Walls {
            voters: 4,
            ..walls(&[T, T + 1_000, T + 2_000, T + 3_000])
        };
        assert_eq!(walls.agreed_ms(), Some(T + 1_000));
    }

    #[test]
    fn session_time_follows_the_boot_clock_and_ignores_wall_clocks() {
        let far = synchronised(&[(T + YEAR, true); 3]);
        let mut clock = ClusterClock::start(At::from_ms(T), &far, 1_000);
        clock.read(1_000, &far, reached(50));
        clock.step_to(At::from_ms(T + YEAR));
        clock.read(1_500, &walls(&[T + YEAR + 500; 3]), reached(50));
        assert_eq!(clock.session_time(), SessionTime::from_ms(550));
    }

    #[test]
    fn a_new_leader_catches_up_with_its_predecessors_step() {
        let walls = walls(&[T; 3]);
        let mut clock = ClusterClock::start(At::from_ms(T), &walls, 0);
        let stepped = Reached {
            at: At::from_ms(T + YEAR),
            ..NONE
        };
        let now = time(clock.read(1_000, &walls, stepped));
        assert!((T + YEAR + 990..=T + YEAR + 1_000).contains(&now), "{now}");
    }

    #[test]
    fn session_time_catches_up_with_the_ledger_if_that_is_ahead() {
        let walls = walls(&[T; 3]);
        let mut clock = ClusterClock::start(At::from_ms(T), &walls, 0);
        clock.read(10, &walls, reached(900));
        clock.read(20, &walls, reached(905));
        assert_eq!(clock.session_time(), SessionTime::from_ms(910));
    }

    /// Events between two entries.
    #[derive(Debug, Clone)]
    enum Event {
        /// Time passes.
        Pass(u64),
        /// All wall clocks are set.
        Set(u64),
        /// An entry is stamped and sent.
        Stamp,
        /// The sent entry is applied.
        Apply,
        /// The sent entry is lost.
        Lose,
    }

    fn event() -> impl Strategy<Value = Event> {
        prop_oneof![
            4 => (0..3_000_u64).prop_map(Event::Pass),
            1 => (0..YEAR).prop_map(Event::Set),
            6 => Just(Event::Stamp),
            4 => Just(Event::Apply),
            1 => Just(Event::Lose),
        ]
    }

    proptest! {
        /// Whatever happens to entries and wall clocks, session time never advances by more than the time that passed
        /// on the leader.
        #[test]
        fn session_time_never_advances_faster_than_real_time(events in prop::collection::vec(event(), 1..200)) {
            let mut ledger = Ledger::new();
            let (mut boot_ms, mut offset_ms) = (0, 0);
            let at = |boot_ms, offset_ms| synchronised(&[(T + boot_ms + offset_ms, true); 3]);
            let mut clock = ClusterClock::start(At::from_ms(T), &at(0, 0), 0);
            let (mut underway, mut stepping) = (Vec::new(), None);
            let mut last = (0, SessionTime::default());
            for event in events {
                match event {
                    Event::Pass(ms) => boot_ms += ms,
                    Event::Set(ms) => offset_ms = ms,
                    Event::Stamp => {
                        let reached = Reached { at: ledger.at(), session_time: ledger.session_time() };
                        let walls = at(boot_ms, offset_ms);
                        let at = match clock.read_unless_step(boot_ms, &walls, reached) {
                            Some(at) => at,
                            // The request waits for the step that is being written.
                            None if stepping.is_some() => continue,
                            None => match clock.read(boot_ms, &walls, reached) {
                                Reading::Time(at) => at,
                                Reading::Step { to, .. } => *stepping.insert(to),
                            },
                        };
                        let tick = Proposal::by_system(Command::Tick);
                        let entry = Entry { at, proposals: vec![tick], session_time: clock.session_time() };
                        underway.push((boot_ms, entry));
                    }
                    Event::Apply => {
                        for (stamped, entry) in underway.drain(..) {
                            ledger.apply(&entry);
                            let passed = ledger.session_time().since(last.1);
                            prop_assert!(passed <= Span::from_ms(stamped - last.0), "{passed} in {} ms", stamped - last.0);
                            last = (stamped, ledger.session_time());
                        }
                        if let Some(to) = stepping.take() {
                            clock.step_to(to);
                        }
                    }
                    Event::Lose => {
                        underway.clear();
                        stepping = None;
                        clock.lose();
                    }
                }
            }
        }
    }

    #[test]
    fn time_spent_waiting_for_a_step_is_counted_with_the_next_entry() {
        for (waited_ms, counted_ms) in [(700, 700), (3_000, 2_000)] {
            let far = |boot_ms| walls(&[T + DAY + boot_ms; 3]);
            let mut clock = ClusterClock::start(At::from_ms(T), &far(0), 0);
            clock.read(0, &far(0), NONE);
            for boot_ms in [waited_ms / 2, waited_ms] {
                assert_eq!(clock.read_unless_step(boot_ms, &far(boot_ms), NONE), None);
            }
            clock.step_to(At::from_ms(T + DAY));
            assert_eq!(time(clock.read(waited_ms, &far(waited_ms), NONE)), T + DAY + waited_ms);
            assert_eq!(clock.session_time(), SessionTime::from_ms(counted_ms));
        }
    }

    #[test]
    fn session_time_of_entries_stamped_during_a_step_is_not_counted_later() {
        let mut clock = ClusterClock::start(At::from_ms(T), &walls(&[T; 3]), 0);
        clock.read(0, &walls(&[T + DAY; 3]), NONE);
        clock.read(1_500, &walls(&[T + 1_500; 3]), NONE);
        clock.step_to(At::from_ms(T + DAY));
        clock.read(1_510, &walls(&[T + DAY + 10; 3]), NONE);
        assert_eq!(clock.session_time(), SessionTime::from_ms(10));
    }

    #[test]
    fn session_time_of_lost_entries_is_not_counted_later() {
        let near = walls(&[T; 3]);
        let mut clock = ClusterClock::start(At::from_ms(T), &near, 0);
        for boot_ms in [500, 1_000, 1_500, 2_000] {
            clock.read(boot_ms, &near, reached(100));
            clock.lose();
        }
        clock.read(2_500, &near, reached(100));
        assert!(
            clock.session_time() <= SessionTime::from_ms(600),
            "{:?}",
            clock.session_time()
        );
    }
}

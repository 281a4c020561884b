//! Clock faults.

use std::sync::atomic::Ordering;
use std::time::Duration;

use ledger::time::At;
use turmoil::Sim;

use super::super::host::leader;
use super::super::surroundings::EPOCH_MS;
use super::{Faults, take_due};
use crate::history::Us;

const DAY_MS: i64 = 86_400_000;

/// A fault in progress: all disks are slow between two steps of the wall clocks.
pub(super) struct SlowStep {
    until: Us,
    /// The machine whose clock is correct.
    true_one: String,
    /// The error of the other machines' clocks after the first step.
    off_by_ms: i64,
}

/// A fault in progress: all clocks jump ahead by one day at a time, in quick succession.
pub(super) struct Days {
    left: u64,
    next: Us,
}

impl Faults {
    pub(super) fn step_clock(&mut self, _: &mut Sim<'_>, _: Us) {
        // The clock is off by up to half a second, an hour, or ten years.
        let most_ms = self.world.one_of(&[500, 3_600_000, 10 * 365 * 86_400_000]);
        let off_by = i64::try_from(self.world.below(2 * most_ms)).unwrap_or(0) - i64::try_from(*most_ms).unwrap_or(0);
        self.put_clock(&self.pick(), off_by);
    }

    /// Two machines have clocks that are wrong by hours, or by nearly two days, and the cluster follows them; then they are
    /// corrected. A step of two days or more delays the deletion of history. If the clocks are wrong by years, the cluster
    /// must not follow them.
    pub(super) fn step_most_clocks(&mut self, _: &mut Sim<'_>, now: Us) {
        if self.slow_step.is_some() {
            return;
        }
        let most_ms = *self
            .world
            .one_of(&[7_200_000, 7_200_000, 172_800_000, 10 * 365 * 86_400_000]);
        let off_by = i64::try_from(self.world.below(most_ms)).unwrap_or(0);
        let (true_one, right) = (self.pick(), self.a_while(now));
        self.set_clocks_wrong(&true_one, off_by, right);
    }

    pub(super) fn set_clocks_wrong(&mut self, true_one: &str, off_by_ms: i64, until: Us) {
        for name in self.nodes.iter().filter(|name| *name != true_one) {
            self.put_clock(name, off_by_ms);
            self.clocks_right.insert(name.clone(), until);
        }
    }

    /// Steps the clocks while slow disks make the cluster take seconds to commit the step. No election starts, because
    /// Raft heartbeats do not wait for a disk. When the clocks step again, the session time that the leader measured in
    /// between must not count.
    pub(super) fn step_slowly(&mut self, _: &mut Sim<'_>, now: Us) {
        if self.slow_step.is_some() {
            return;
        }
        let true_one = self.pick();
        let off_by_ms = i64::try_from(self.world.below(3_600_000)).unwrap_or(0);
        self.stall_disks(Duration::from_secs(4));
        self.set_clocks_wrong(&true_one, off_by_ms, Us::MAX);
        self.slow_step = Some(SlowStep {
            until: now + 2_000_000 + self.world.below(4_000_000),
            true_one,
            off_by_ms,
        });
    }

    pub(super) fn end_slow_step(&mut self, now: Us) {
        // If the fault phase ends first, `heal` ends the slow step together with the other faults.
        let Some(step) = self.slow_step.take_if(|step| now >= step.until && now < self.until) else {
            return;
        };
        self.stall_disks(Duration::ZERO);
        let right = self.a_while(now);
        self.set_clocks_wrong(&step.true_one, step.off_by_ms + 3_600_000, right);
    }

    pub(super) fn stall_disks(&self, most: Duration) {
        for machine in self.machines.borrow().values() {
            machine.disk.set_stall_max(most);
        }
    }

    pub(super) fn set_clocks_right(&mut self, now: Us) {
        for name in take_due(&mut self.clocks_right, now) {
            self.put_clock(&name, 0);
        }
    }

    pub(super) fn drift_clock(&mut self, _: &mut Sim<'_>, _: Us) {
        let drift = i64::try_from(self.world.below(1_001)).unwrap_or(0) - 500;
        self.machines.borrow()[&self.pick()].clock.drift(drift);
    }

    /// Lets a week or more pass, because history is deleted by days and a run lasts only seconds. Each step is short
    /// enough for the cluster to accept it.
    pub(super) fn begin_days(&mut self, _: &mut Sim<'_>, now: Us) {
        let left = 8 + self.world.below(8);
        self.days.get_or_insert(Days { left, next: now });
    }

    /// No node reaches another for seconds, and then the same leader usually continues. The session time that it
    /// measured in the meantime must not count when the clocks step afterwards.
    pub(super) fn days_after_outage(&mut self, sim: &mut Sim<'_>, now: Us) {
        let Some(leader) = leader(&self.machines).filter(|_| self.days.is_none()) else {
            return;
        };
        let until = now + 4_000_000 + self.world.below(3_000_000);
        for from in &self.nodes {
            for to in &self.nodes {
                // The followers reach the leader first, so that they do not elect another.
                let later = if [from, to].contains(&&leader) { 0 } else { 1_000_000 };
                self.links.cut_oneway(sim, from, to, until + later);
            }
        }
        self.begin_days(sim, until + 500_000 + self.world.below(1_000_000));
    }

    pub(super) fn let_days_pass(&mut self, now: Us) {
        let Some(days) = self.days.as_mut().filter(|days| days.next <= now && now < self.until) else {
            return;
        };
        days.left -= 1;
        days.next = now + 200_000;
        if days.left == 0 {
            self.days = None;
        }
        self.passed_ms += DAY_MS;
        for machine in self.machines.borrow().values() {
            machine.clock.off_by_ms.fetch_add(DAY_MS, Ordering::Relaxed);
        }
    }

    /// Sets a machine's wall clock to the true time plus `off_by_ms`.
    pub(super) fn put_clock(&self, name: &str, off_by_ms: i64) {
        let clock = &self.machines.borrow()[name].clock;
        clock.off_by_ms.store(self.passed_ms + off_by_ms, Ordering::Relaxed);
        clock.is_wrong.store(off_by_ms != 0, Ordering::Relaxed);
    }

    /// How far a time is ahead of the true time at `now`.
    pub(in crate::simulation) fn ahead_ms(&self, at: At, now: Us) -> i64 {
        let run_ms = i64::try_from(EPOCH_MS + now / 1_000).unwrap_or(i64::MAX);
        i64::try_from(at.ms()).unwrap_or(i64::MAX) - run_ms - self.passed_ms
    }
}

//! The steps that the disaster and bootstrap runs are made of. Each step advances the simulation until it is done.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use anyhow::{Context, Result, anyhow, bail, ensure};
use ledger::id::{ClusterId, NodeId};
use raft::{Cluster, Notice};
use storage::faulty::PowerLoss;
use turmoil::Sim;

use crate::history::{History, Told, Us};
use crate::simulation::host::{self, Ended, Machine, Machines};
use crate::simulation::operator;
use crate::simulation::world::{Trace, World};

/// The machines of the cluster.
pub(super) const NODES: [&str; 3] = ["n1", "n2", "n3"];

/// The machines of the cluster in a random order.
pub(super) type Cast = [&'static str; 3];

/// The time limit of a step.
const STEP_WITHIN: Us = 60_000_000;

/// A simulation that a script controls.
pub(super) struct Drill {
    pub(super) sim: Sim<'static>,
    pub(super) world: Arc<World>,
    pub(super) machines: Machines,
    /// What the clients saw.
    pub(super) history: Rc<RefCell<History>>,
    /// The machine that led each term of each epoch of each cluster.
    pub(super) leaders: BTreeMap<(Option<ClusterId>, u16, u64), String>,
}

/// The epoch of a granted seat.
pub(super) const fn epoch_of(told: &Told) -> Option<u16> {
    match told {
        Told::Held { seq, .. } => Some(ledger::id::Seq::new(*seq).epoch()),
        _ => None,
    }
}

impl Drill {
    pub(super) fn new(sim: Sim<'static>, world: &Arc<World>, machines: Machines) -> Self {
        Self {
            sim,
            world: Arc::clone(world),
            machines,
            history: Rc::default(),
            leaders: BTreeMap::new(),
        }
    }

    pub(super) fn now(&self) -> Us {
        Us::try_from(self.sim.elapsed().as_micros()).unwrap_or(Us::MAX)
    }

    pub(super) fn machine<T>(&self, name: &str, change: impl FnOnce(&mut Machine) -> T) -> T {
        host::change(&self.machines, name, change)
    }

    pub(super) fn cluster(&self, name: &str) -> Option<Cluster> {
        self.machine(name, |machine| machine.cluster.clone())
    }

    pub(super) fn one_in(&self, cases: u64) -> bool {
        self.world.below(cases) == 0
    }

    /// Advances the simulation until `is_reached` returns true.
    pub(super) fn until(&mut self, what: &str, is_reached: impl Fn(&Self) -> bool) -> Result<()> {
        self.world.note(Trace::Events, format!("waiting for {what}").as_bytes());
        let by = self.now() + STEP_WITHIN;
        while !is_reached(self) {
            if self.now() > by {
                let ended = NODES.map(|name| self.machine(name, |machine| machine.ended.clone()));
                bail!("waited in vain for {what}; servers that ended: {ended:?}");
            }
            self.sim
                .step()
                .map_err(|error| anyhow!("the simulation failed: {error}"))?;
            self.world.set_now(self.now());
            self.record_leaders()?;
        }
        Ok(())
    }

    fn record_leaders(&mut self) -> Result<()> {
        for (name, machine) in self.machines.borrow().iter() {
            let Some(cluster) = &machine.cluster else { continue };
            let known = cluster.known_leader();
            if known.leader != Some(cluster.me()) {
                continue;
            }
            let id = machine.keys.as_ref().map(|keys| keys.identity.cluster);
            let term = (id, cluster.ledger(|ledger| ledger.seq().epoch()), known.term);
            if let Some(first) = self.leaders.insert(term, name.clone()) {
                ensure!(first == *name, "OneLeaderPerTerm: {first} and {name} led {term:?}");
            } else {
                self.world.count("leaders");
                self.history.borrow_mut().led_anew.push(self.now());
            }
        }
        Ok(())
    }

    /// Lets a random time pass.
    pub(super) fn pass(&mut self, least_ms: u64, most_ms: u64) -> Result<()> {
        let end = self.now() + (least_ms + self.world.below(most_ms - least_ms)) * 1_000;
        self.until("time to pass", |drill| drill.now() >= end)
    }

    /// Runs an operator's work on a separate machine.
    pub(super) fn perform<T: 'static>(
        &mut self,
        what: &str,
        work: impl Future<Output = Result<T>> + 'static,
    ) -> Result<T> {
        let result = Rc::new(RefCell::new(None));
        let shared = Rc::clone(&result);
        self.sim.client(format!("operator-{}", self.now()), async move {
            shared.replace(Some(work.await));
            Ok(())
        });
        self.until(what, |_| result.borrow().is_some())?;
        result.take().context("the work has ended")?
    }

    pub(super) fn cut_power(&mut self, name: &str) {
        let mode = *self
            .world
            .one_of(&[PowerLoss::Nothing, PowerLoss::Random, PowerLoss::Everything]);
        self.machine(name, |machine| {
            machine.disk = machine.disk.power_loss(mode);
            (machine.up, machine.cluster, machine.ended) = (false, None, None);
        });
        self.sim.crash(name);
    }

    pub(super) fn start(&mut self, name: &str) {
        self.machine(name, |machine| machine.up = true);
        self.sim.bounce(name);
    }

    /// Cuts or repairs the links between a machine and the other nodes. Clients still reach it.
    pub(super) fn isolate(&mut self, name: &str, is_cut: bool) {
        for other in NODES.into_iter().filter(|other| *other != name) {
            if is_cut {
                self.sim.partition(name, other);
            } else {
                self.sim.repair(name, other);
            }
        }
    }

    /// Waits until a server exits with an error that contains one of `words`, then turns its machine off.
    pub(super) fn expect_stop(&mut self, name: &str, words: &[&str]) -> Result<()> {
        self.until(&format!("{name} to stop"), |drill| {
            drill.machine(name, |machine| machine.ended.is_some())
        })?;
        let ended = self.machine(name, |machine| machine.ended.clone());
        let is_expected = matches!(&ended, Some(Ended::Failed(why)) if words.iter().any(|words| why.contains(words)));
        ensure!(
            is_expected,
            "{name} stopped for another reason than {words:?}: {ended:?}"
        );
        self.cut_power(name);
        Ok(())
    }

    /// Waits until a node reports `notice`.
    pub(super) fn expect_notice(&mut self, name: &str, notice: &Notice) -> Result<()> {
        let reports = |drill: &Self| {
            drill
                .cluster(name)
                .is_some_and(|cluster| cluster.notices().contains(notice))
        };
        self.until(&format!("{name} to report {notice:?}"), reports)
    }

    /// Whether a call that began after `since` got a seat in this epoch.
    pub(super) fn has_granted(&self, epoch: u16, since: Us) -> bool {
        let history = self.history.borrow();
        history
            .calls
            .iter()
            .any(|call| call.begun > since && epoch_of(&call.told) == Some(epoch))
    }

    /// Waits until a client gets a seat in this epoch.
    pub(super) fn expect_seat(&mut self, epoch: u16) -> Result<()> {
        let since = self.now();
        self.until(&format!("a seat in epoch {epoch}"), |drill| {
            drill.has_granted(epoch, since)
        })
    }

    pub(super) fn node_of(&self, name: &str) -> Result<NodeId> {
        let node = self.machine(name, |machine| machine.keys.as_ref().map(|keys| keys.identity.node));
        node.context("a machine without a node")
    }

    /// Gives a machine an empty disk, and lets it join in place of its old node.
    pub(super) fn replace(&mut self, name: &'static str) -> Result<()> {
        let old = self.node_of(name)?;
        self.cut_power(name);
        self.machine(name, |machine| machine.wipe(&self.world));
        let (machines, world) = (Rc::clone(&self.machines), Arc::clone(&self.world));
        self.perform("an admission", async move {
            operator::admit(&machines, &world, name, Some(old)).await
        })?;
        self.start(name);
        Ok(())
    }

    /// Waits until three voters have applied the same entries and have the whole history.
    pub(super) fn until_whole(&mut self) -> Result<()> {
        self.until("three complete nodes", |drill| {
            let clusters: Vec<Cluster> = NODES.iter().filter_map(|name| drill.cluster(name)).collect();
            let statuses: Vec<_> = clusters.iter().map(Cluster::status).collect();
            let voters = [clusters.iter().map(Cluster::me).collect()];
            clusters.len() == NODES.len()
                && statuses
                    .iter()
                    .all(|status| status.applied == statuses[0].applied && status.member_list.quorums == voters)
                && statuses.iter().any(|status| status.tolerance() == Some(1))
                && clusters.iter().all(|cluster| cluster.history().audit_missing() == 0)
        })
    }
}

//! The setup that all kinds of run share: the seeded world, the network, and the machines.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use ledger::version::ClusterVersion;
use raft::platform::Entropy;
use raft::{Tuning, runtime};
use trust::UnixSeconds;
use turmoil::Sim;
use usher_node::founding::{self, Founding};

use super::host::{Machine, Machines, Setting, power_on};
use super::outcome::{Outcome, Traces};
use super::surroundings::{EPOCH_MS, SimulatedEntropy};
use super::world::World;

/// Runs `simulate`, which returns violations and traces, in the world of `seed`.
/// With `loud`, prints every event on standard error.
pub(super) fn seeded(
    seed: u64,
    loud: bool,
    simulate: impl FnOnce(&Arc<World>) -> Result<(Vec<String>, Traces)>,
) -> Outcome {
    align_task_ids();
    let world = World::new(seed, loud);
    let entropy: Arc<dyn Entropy> = Arc::new(SimulatedEntropy(Arc::clone(&world)));
    runtime::set_thread_entropy(Some(entropy));
    let outcome = simulate(&world);
    runtime::set_thread_entropy(None);
    let (mut broken, traces) = match outcome {
        Ok((broken, traces)) => (broken, traces),
        Err(error) => (vec![format!("{error:#}")], Vec::new()),
    };
    broken.truncate(10);
    Outcome {
        seed,
        broken,
        traces,
        counts: world.counts(),
    }
}

/// tokio assigns the tasks of a runtime to shards by a process-wide id, and drops them shard by shard when a machine
/// loses power. To repeat a run, the ids must start at the same remainder.
fn align_task_ids() {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime can be built");
    loop {
        let task = runtime.spawn(async {});
        let id: u64 = task.id().to_string().parse().expect("a task id is a number");
        if id.is_multiple_of(64) {
            return;
        }
    }
}

/// The network latency between the machines, and the timing settings that suit it.
struct Distance {
    latency_max: Duration,
    /// The time step of the simulation, short compared with the latency of a message. The cost of a run depends mainly
    /// on the number of steps.
    tick: Duration,
    tuning: Tuning,
}

impl Distance {
    fn of(world: &World) -> Self {
        let latency_ms = *world.one_of(&[3, 10, 40]);
        // The default timeouts suit latencies of up to 10 ms. With more, the operator sets them four times as long.
        let factor = if latency_ms > 10 { 4 } else { 1 };
        let tuning = Tuning::default();
        Self {
            latency_max: Duration::from_millis(latency_ms),
            tick: Duration::from_millis(latency_ms.div_ceil(10)),
            tuning: Tuning {
                heartbeat: tuning.heartbeat * factor,
                election_min: tuning.election_min * factor,
                election_max: tuning.election_max * factor,
                log_entries_kept: world.below(50),
                ..tuning
            },
        }
    }
}

fn network(seed: u64, distance: &Distance) -> Sim<'static> {
    let mut builder = turmoil::Builder::new();
    builder
        .rng_seed(seed)
        .epoch(std::time::UNIX_EPOCH + Duration::from_millis(EPOCH_MS))
        .tick_duration(distance.tick)
        .simulation_duration(Duration::from_secs(100_000))
        .min_message_latency(Duration::from_millis(1))
        .max_message_latency(distance.latency_max)
        .repair_rate(0.5)
        .tcp_capacity(4_096)
        .enable_random_order();
    builder.build()
}

/// The network without machines, and the timing that suits it.
pub(super) fn empty(seed: u64, world: &World) -> (Sim<'static>, Tuning) {
    let distance = Distance::of(world);
    (network(seed, &distance), distance.tuning)
}

/// The network with these machines. `n1` has the keys of a new cluster; the others wait for theirs.
pub(super) fn build(seed: u64, world: &Arc<World>, nodes: &[String]) -> Result<(Sim<'static>, Machines)> {
    let (mut sim, tuning) = empty(seed, world);
    let version = founded_at(seed);
    let machines = power_on_all(&mut sim, world, nodes, tuning, version);
    let first = Founding {
        name: "n1".to_owned(),
        peer_address: "n1".to_owned(),
        api_url: "n1".to_owned(),
        root_key: None,
    };
    let (keys, _) = founding::make_keys(
        &first,
        &SimulatedEntropy(Arc::clone(world)),
        UnixSeconds::new(EPOCH_MS / 1_000),
    )?;
    machines.borrow_mut().get_mut("n1").context("n1")?.keys = Some(keys);
    Ok((sim, machines))
}

/// Every third run starts with the cluster version of the previous release.
const fn founded_at(seed: u64) -> ClusterVersion {
    match seed % 12 {
        0 | 2 | 4 | 8 => ClusterVersion::OLDEST_SERVED,
        _ => ClusterVersion::NEWEST,
    }
}

fn power_on_all(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: &[String],
    tuning: Tuning,
    version: ClusterVersion,
) -> Machines {
    let machines: Machines = Rc::default();
    let setting = Setting {
        world: Arc::clone(world),
        tuning,
        version,
    };
    for name in nodes {
        machines.borrow_mut().insert(name.clone(), Machine::new(world));
        let (name, machines, setting) = (name.clone(), Rc::clone(&machines), setting.clone());
        sim.host(name.clone(), move || {
            power_on(name.clone(), Rc::clone(&machines), setting.clone())
        });
    }
    machines
}

/// Ends a run and returns its traces.
pub(super) fn end(world: &World, machines: &Machines) -> Traces {
    let mut traces: Traces = Vec::new();
    for (trace, (hash, count)) in world.hashes() {
        traces.push((format!("{trace:?} ({count})").to_lowercase(), hash));
    }
    for (name, machine) in machines.borrow_mut().iter_mut() {
        traces.push((format!("disk of {name}"), machine.disk.history()));
        // Disks fail before the nodes are dropped, because a dropped node would close its files cleanly.
        machine.disk.cut_power();
        machine.cluster = None;
    }
    traces
}

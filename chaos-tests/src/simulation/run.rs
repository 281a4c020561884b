//! One run: three machines and clients, a phase with faults, and a phase without faults in which the cluster must
//! recover.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use futures::future::join_all;
use ledger::Ledger;
use ledger::time::At;
use tokio::time::sleep;
use turmoil::Sim;

use super::borrowers::Borrowers;
use super::faults::Faults;
use super::host::{Machine, Machines};
use super::http::now;
use super::jobs::Jobs;
use super::office::Office;
use super::operator::Operator;
use super::outcome::{Outcome, Traces};
use super::owners::Owners;
use super::setup::{Made, NAMED_SEATS, Sold, set_up, sold};
use super::spenders::{Spenders, Spent};
use super::stage;
use super::workload::Workload;
use super::world::{Trace, World};
use crate::checks;
use crate::history::{History, Us};

/// The time between the creation of the cluster and the first fault.
const CALM: Us = 1_000_000;
/// The time limit for creating the cluster.
const MADE_WITHIN: Us = 60_000_000;
/// How long clients continue after the last fault.
const CLIENTS_GO_ON: Us = 3_000_000;
/// By this time after the last fault, every pending call has its answer.
const ANSWERED_AFTER: Us = 10_000_000;
/// The time limit for the recovery after the last fault.
const HEAL_WITHIN: Us = 90_000_000;

/// How far the cluster clock may be ahead of the true time. It follows clocks that are wrong by up to a week, and several
/// such steps can add up.
const CLOCK_AHEAD_MAX_MS: i64 = 30 * 86_400_000;

/// The state of a run in progress.
struct Run {
    world: Arc<World>,
    machines: Machines,
    faults: Faults,
    /// The duration of the faults.
    faults_for: Us,
    until: Until,
    leaders: BTreeSet<(u64, u64)>,
    led_anew: Vec<Us>,
    operator: Rc<RefCell<Work>>,
}

/// When the faults end. Unknown until the cluster was created.
type Until = Rc<Cell<Us>>;

/// The progress of the operator: the setup's results, and whether work is left.
#[derive(Default)]
struct Work {
    made: Option<Rc<Made>>,
    /// Whether the operator has nothing left to do.
    at_rest: bool,
    /// Whether the spenders still have holds to end.
    is_spending: bool,
    spent: Option<Spent>,
    failed: Option<String>,
}

/// Runs `seed` with `seconds` of faults. With `loud`, prints every event on standard error.
pub fn run(seed: u64, seconds: u64, loud: bool) -> Outcome {
    stage::seeded(seed, loud, |world| simulate(seed, seconds, world))
}

fn simulate(seed: u64, seconds: u64, world: &Arc<World>) -> Result<(Vec<String>, Traces)> {
    let nodes: Vec<String> = (1..=3).map(|node| format!("n{node}")).collect();
    let (mut sim, machines) = stage::build(seed, world, &nodes)?;
    let until: Until = Rc::new(Cell::new(Us::MAX));
    let sold = sold(world);
    let operator = employ(&mut sim, world, &machines, &nodes, &sold, &until);
    let (clients, histories) = let_clients_in(&mut sim, world, &nodes, &sold, &operator, &until);
    let changes = open_office(&mut sim, world, &nodes, &operator, &until);
    if seed.is_multiple_of(4) {
        let_borrowers_in(&mut sim, world, nodes.clone(), &operator, &until);
    }
    // Activations, units and meters need the newest cluster version, with which odd seeds begin.
    if !seed.is_multiple_of(2) {
        let_owners_in(&mut sim, world, nodes.clone(), &operator, &until);
        let_jobs_in(&mut sim, world, nodes.clone(), seed % 4 == 3, &operator, &until);
        let_spenders_in(&mut sim, world, nodes.clone(), &operator, &until);
    }
    let mut run = Run {
        world: Arc::clone(world),
        machines: Rc::clone(&machines),
        faults: Faults::new(world, &machines, &nodes, &clients),
        faults_for: seconds * 1_000_000,
        until,
        leaders: BTreeSet::new(),
        led_anew: Vec::new(),
        operator,
    };
    let mut broken = run.until_whole(&mut sim)?;
    broken.extend(run.disagreement());
    broken.extend(run.clock_ahead(u64::try_from(sim.elapsed().as_micros())?));
    for (history, sold) in histories.iter().zip(&sold) {
        history.borrow_mut().led_anew.clone_from(&run.led_anew);
        broken.extend(checks::all(&history.borrow(), &sold.terms));
        broken.extend(checks::linearizable(&history.borrow(), &sold.terms));
    }
    broken.extend(checks::in_order(&merged(&histories)));
    if broken.is_empty() {
        broken.extend(run.wrong_with_named_seats(&changes.borrow()));
        broken.extend(run.wrong_with_meters());
    }
    Ok((broken, stage::end(world, &machines)))
}

fn employ(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    machines: &Machines,
    nodes: &[String],
    sold: &[Sold],
    until: &Until,
) -> Rc<RefCell<Work>> {
    let state: Rc<RefCell<Work>> = Rc::default();
    let (world, machines, nodes, sold) = (Arc::clone(world), Rc::clone(machines), nodes.to_vec(), sold.to_vec());
    let (work, until) = (Rc::clone(&state), Rc::clone(until));
    sim.client("operator", async move {
        let worked = async {
            let made = set_up(&machines, &world, &sold)
                .await
                .context("the cluster could not be set up")?;
            work.borrow_mut().made = Some(Rc::clone(&made));
            let operator = Operator {
                world,
                machines,
                nodes,
                made,
            };
            operator.work(&until, |is| work.borrow_mut().at_rest = is).await
        };
        let failed: Result<Infallible> = worked.await;
        work.borrow_mut().failed = failed.err().map(|error| format!("{error:#}"));
        Ok(())
    });
    state
}

/// Starts the clients of every license, on one host per license. Returns the names of the hosts and the recorded
/// histories.
fn let_clients_in(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: &[String],
    sold: &[Sold],
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) -> (Vec<String>, Vec<Rc<RefCell<History>>>) {
    let (mut names, mut histories) = (Vec::new(), Vec::new());
    for (license, sold) in sold.iter().enumerate() {
        let (house, history) = (format!("house-{license}"), Rc::<RefCell<History>>::default());
        let (world, nodes, seen, sold) = (Arc::clone(world), nodes.to_vec(), Rc::clone(&history), *sold);
        let (operator, until) = (Rc::clone(operator), Rc::clone(until));
        sim.client(house.clone(), async move {
            let made = made(&operator).await;
            let client = |number| Workload {
                world: Arc::clone(&world),
                history: Rc::clone(&seen),
                nodes: nodes.clone(),
                name: format!("{license}-{number}"),
                holder: format!("device-{license}-{}", number % sold.devices),
                license_key: made.license_keys[license].clone(),
            };
            let go_on = || now() < until.get().saturating_add(CLIENTS_GO_ON);
            join_all((0..sold.clients).map(|number| client(number).run(go_on))).await;
            Ok(())
        });
        names.push(house);
        histories.push(history);
    }
    (names, histories)
}

/// Starts the client that assigns named seats, and returns its record.
fn open_office(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: &[String],
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) -> Rc<RefCell<Vec<checks::Change>>> {
    let changes: Rc<RefCell<Vec<checks::Change>>> = Rc::default();
    let (world, nodes, seen) = (Arc::clone(world), nodes.to_vec(), Rc::clone(&changes));
    let (operator, until) = (Rc::clone(operator), Rc::clone(until));
    sim.client("office", async move {
        let office = Office {
            world,
            nodes,
            made: made(&operator).await,
            changes: seen,
        };
        office.work(|| now() < until.get().saturating_add(CLIENTS_GO_ON)).await;
        Ok(())
    });
    changes
}

/// Starts the machines that borrow a seat. A broken guarantee ends the run.
fn let_borrowers_in(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: Vec<String>,
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) {
    let (world, operator, until) = (Arc::clone(world), Rc::clone(operator), Rc::clone(until));
    sim.client("borrowers", async move {
        let made = made(&operator).await;
        if let Err(broken) = (Borrowers { world, nodes, made }).work(|| now() < until.get()).await {
            operator.borrow_mut().failed = Some(broken.to_string());
        }
        Ok(())
    });
}

/// Starts the machines that activate licenses. A broken guarantee ends the run.
fn let_owners_in(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: Vec<String>,
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) {
    let (world, operator, until) = (Arc::clone(world), Rc::clone(operator), Rc::clone(until));
    sim.client("owners", async move {
        let made = made(&operator).await;
        if let Err(broken) = (Owners { world, nodes, made }).work(|| now() < until.get()).await {
            operator.borrow_mut().failed = Some(broken.to_string());
        }
        Ok(())
    });
}

/// Starts the jobs that share cores. A broken guarantee ends the run.
fn let_jobs_in(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: Vec<String>,
    has_queue: bool,
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) {
    let (world, operator, until) = (Arc::clone(world), Rc::clone(operator), Rc::clone(until));
    sim.client("jobs", async move {
        let jobs = Jobs {
            world,
            nodes,
            made: made(&operator).await,
            has_queue,
            seen: RefCell::default(),
        };
        if let Err(broken) = jobs.work(|| now() < until.get()).await {
            operator.borrow_mut().failed = Some(broken.to_string());
        }
        Ok(())
    });
}

/// Starts the clients of a meter. Their records are judged at the end.
fn let_spenders_in(
    sim: &mut Sim<'_>,
    world: &Arc<World>,
    nodes: Vec<String>,
    operator: &Rc<RefCell<Work>>,
    until: &Until,
) {
    let (world, operator, until) = (Arc::clone(world), Rc::clone(operator), Rc::clone(until));
    operator.borrow_mut().is_spending = true;
    sim.client("spenders", async move {
        let made = made(&operator).await;
        match (Spenders { world, nodes, made }).work(|| now() < until.get()).await {
            Ok(spent) => operator.borrow_mut().spent = spent,
            Err(broken) => operator.borrow_mut().failed = Some(broken.to_string()),
        }
        operator.borrow_mut().is_spending = false;
        Ok(())
    });
}

/// Waits until the setup is done, and returns what it created.
async fn made(operator: &RefCell<Work>) -> Rc<Made> {
    loop {
        if let Some(made) = operator.borrow().made.clone() {
            return made;
        }
        sleep(Duration::from_millis(50)).await;
    }
}

fn merged(histories: &[Rc<RefCell<History>>]) -> History {
    let calls = histories.iter().flat_map(|history| history.borrow().calls.clone());
    History {
        calls: calls.collect(),
        ..History::default()
    }
}

impl Run {
    fn until_whole(&mut self, sim: &mut Sim<'_>) -> Result<Vec<String>> {
        let mut healed = false;
        loop {
            let now = u64::try_from(sim.elapsed().as_micros())?;
            self.world.set_now(now);
            if self.until.get() == Us::MAX && self.operator.borrow().made.is_some() {
                self.until.set(now + CALM + self.faults_for);
                self.faults.begin(now + CALM, now + CALM + self.faults_for);
            }
            let until = self.until.get();
            if now >= until && !healed {
                healed = true;
                self.faults.heal(sim, now);
            }
            self.faults.happen(sim, now);
            sim.step().map_err(|error| anyhow!("the simulation failed: {error}"))?;
            self.record_leaders(now);
            self.record_clock_lag(now);
            self.faults.follow(sim, now);
            let failed = self.operator.borrow().failed.clone();
            if let Some(why) = self.faults.unexpected().or(failed) {
                return Ok(vec![why]);
            }
            let calm = healed && now > until + ANSWERED_AFTER;
            if calm && self.is_whole() {
                return Ok(Vec::new());
            }
            if now > until.saturating_add(HEAL_WITHIN) || (until == Us::MAX && now > MADE_WITHIN) {
                return Ok(vec![self.how_far_from_whole()]);
            }
        }
    }

    fn record_leaders(&mut self, now: Us) {
        for (name, machine) in self.machines.borrow().iter() {
            let Some(cluster) = &machine.cluster else { continue };
            let (known, me) = (cluster.known_leader(), cluster.me());
            if known.leader == Some(me) && self.leaders.insert((known.term, me.get())) {
                self.world.count("leaders");
                self.led_anew.push(now);
                self.world
                    .note(Trace::Events, format!("{name} leads term {}", known.term).as_bytes());
            }
        }
    }

    fn record_clock_lag(&self, now: Us) {
        let machines = self.machines.borrow();
        let mut clusters = machines.values().filter_map(|machine| machine.cluster.as_ref());
        if clusters.any(|cluster| cluster.ledger(Ledger::clock_lag).is_some()) {
            self.world.set_clock_lagged(now);
        }
    }

    /// Whether every machine serves, all have applied the same entries, and one more node may fail.
    fn is_whole(&self) -> bool {
        if !self.operator.borrow().at_rest || self.operator.borrow().is_spending {
            return false;
        }
        let machines = self.machines.borrow();
        let statuses = machines
            .values()
            .map(|machine| Some(machine.cluster.as_ref()?.status()));
        let Some(statuses) = statuses.collect::<Option<Vec<_>>>() else {
            return false;
        };
        let agree = statuses.windows(2).all(|pair| pair[0].applied == pair[1].applied);
        let same_leader = statuses.windows(2).all(|pair| pair[0].leader == pair[1].leader);
        let can_lose_one = statuses.iter().any(|status| status.tolerance() == Some(1));
        agree && same_leader && can_lose_one
    }

    fn how_far_from_whole(&self) -> String {
        let machines = self.machines.borrow();
        let state = |(name, machine): (&String, &Machine)| {
            let serving = machine.cluster.as_ref().map(|cluster| {
                let status = cluster.status();
                let member = |member: &raft::Member| (member.node.get(), member.voter, member.lag, member.heard_ms_ago);
                format!(
                    "node {} in term {} with leader {:?}, log {}, applied {}, tolerance {:?}, voters {:?}, members \
                     (voter, lag, heard ms ago) {:?}",
                    status.node,
                    status.term,
                    status.leader,
                    status.last_log,
                    status.applied,
                    status.tolerance(),
                    status.member_list.quorums,
                    status.member_list.members.iter().map(member).collect::<Vec<_>>()
                )
            });
            format!("{name}: {}", serving.unwrap_or_else(|| "not serving".to_owned()))
        };
        let states: Vec<String> = machines.iter().map(state).collect();
        format!(
            "not recovered long after the last fault ({}; the operator is {})",
            states.join("; "),
            if self.operator.borrow().at_rest {
                "at rest"
            } else {
                "at work"
            }
        )
    }

    /// Checks ReplicasAgree and OneLeaderPerTerm at the end.
    fn disagreement(&self) -> Vec<String> {
        let mut broken = Vec::new();
        let machines = self.machines.borrow();
        let digest = |cluster: &raft::Cluster| cluster.ledger(Ledger::digest);
        let clusters = machines.values().filter_map(|machine| machine.cluster.as_ref());
        let digests: Vec<_> = clusters
            .map(|cluster| (cluster.status().applied, digest(cluster)))
            .collect();
        let differ = |pair: &[(u64, _)]| pair[0].0 == pair[1].0 && pair[0].1 != pair[1].1;
        if digests.windows(2).any(differ) {
            broken.push("ReplicasAgree: ledgers differ at the same entry".to_owned());
        }
        let terms: BTreeMap<u64, u64> = self.leaders.iter().copied().collect();
        if terms.len() != self.leaders.len() {
            broken.push("OneLeaderPerTerm: two nodes led one term".to_owned());
        }
        broken
    }

    /// The cluster clock must not follow clocks that are wrong by years: licenses would expire early.
    fn clock_ahead(&self, now: Us) -> Option<String> {
        let machines = self.machines.borrow();
        let cluster = machines.values().find_map(|machine| machine.cluster.as_ref())?;
        let ahead_ms = self.faults.ahead_ms(cluster.ledger(Ledger::at), now);
        (ahead_ms > CLOCK_AHEAD_MAX_MS)
            .then(|| format!("ClockAhead: the cluster clock is {} days ahead", ahead_ms / 86_400_000))
    }

    fn wrong_with_meters(&self) -> Option<String> {
        let (machines, work) = (self.machines.borrow(), self.operator.borrow());
        let cluster = machines.values().find_map(|machine| machine.cluster.as_ref())?;
        cluster.ledger(|ledger| work.spent.as_ref()?.check(ledger))
    }

    /// Violations of the rules for named seats, checked on any node once all agree.
    fn wrong_with_named_seats(&self, changes: &[checks::Change]) -> Vec<String> {
        let machines = self.machines.borrow();
        let cluster = machines.values().find_map(|machine| machine.cluster.as_ref());
        let (Some(cluster), Some(made)) = (cluster, &self.operator.borrow().made) else {
            return Vec::new();
        };
        let (at_the_end, kept_from) = cluster.ledger(|ledger| {
            let assigned = ledger.assignments_of(made.named, None);
            let addresses = assigned.map(|assigned| assigned.email.to_string()).collect();
            (addresses, ledger.retention().kept_from)
        });
        if kept_from.sessions > At::default() {
            self.world.count("seeds that dropped history");
        }
        checks::named_seats(changes, NAMED_SEATS, &at_the_end, &History::default())
    }
}

//! Three empty nodes form a cluster while they are started, wiped and separated at random.
//!
//! OneCluster: while a voter of a cluster has its disk, no other cluster answers a call. After the faults, the cluster must
//! become complete without an operator, unless the disks of half of its voters were wiped.
//!
//! These nodes use real TLS, so a seed repeats the events of a run, but not the bytes.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use hyper::Method;
use ledger::id::{ClusterId, NodeId};
use raft::{Discovery, SharedSecret, Tuning};
use serde_json::Value;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use trust::UnixSeconds;
use usher::recovery;
use usher::server::{Server, ServerConfig};
use usher_node::bootstrap::{Bootstrap, admin_token};
use usher_node::founding::{Founding, make_keys};

use super::drill::{Drill, NODES};
use super::host::{API_PORT, Ended, Machine, Machines, PEER_PORT, STORE, change};
use super::http::http;
use super::outcome::Outcome;
use super::stage;
use super::surroundings::EPOCH_MS;
use super::world::{Trace, World};

/// The clusters that have answered a call.
type Answered = Rc<RefCell<BTreeSet<ClusterId>>>;

/// Runs the bootstrap of `seed`. With `loud`, prints every event on standard error.
pub fn bootstrap(seed: u64, loud: bool) -> Outcome {
    stage::seeded(seed, loud, |world| {
        let (mut sim, tuning) = stage::empty(seed, world);
        let (machines, answered) = (Machines::default(), Answered::default());
        for name in NODES {
            machines.borrow_mut().insert(name.to_owned(), Machine::new(world));
            sim.client(
                format!("caller-{name}"),
                call(name, Rc::clone(&machines), Rc::clone(&answered)),
            );
            let (machines, world) = (Rc::clone(&machines), Arc::clone(world));
            sim.host(name, move || {
                power_on(name, Rc::clone(&machines), Arc::clone(&world), tuning)
            });
        }
        let mut drill = Drill::new(sim, world, machines);
        let played = disturb(&mut drill).and_then(|()| calm_down(&mut drill, &answered));
        let count = answered.borrow().len();
        let two = (count > 1).then(|| format!("OneCluster: {count} clusters answered"));
        let broken = two.into_iter().chain(played.err().map(|error| format!("{error:#}")));
        let mut traces = stage::end(world, &drill.machines);
        traces.retain(|(name, _)| name.starts_with("events"));
        Ok((broken.collect(), traces))
    })
}

async fn power_on(name: &'static str, machines: Machines, world: Arc<World>, tuning: Tuning) -> turmoil::Result {
    if let Err(error) = Box::pin(serve(name, &machines, &world, tuning)).await {
        change(&machines, name, |machine| {
            machine.ended = Some(Ended::Failed(format!("{error:#}")));
        });
    }
    std::future::pending().await
}

/// Starts a node in the same way as `usher server`.
async fn serve(name: &str, machines: &Machines, world: &Arc<World>, tuning: Tuning) -> Result<()> {
    let (platform, epoch) = change(machines, name, |machine| {
        (machine.platform(world), machine.begins_epoch)
    });
    storage::identify(&*platform.disk, STORE)?;
    let address = |name: &str| format!("{name}:{PEER_PORT}");
    let config = ServerConfig {
        peer_tls: true,
        discovery: Discovery {
            address: Some(address(name)),
            peers: NODES.map(address).into(),
            secret: SharedSecret::new(&"s".repeat(SharedSecret::CHARS_MIN)),
        },
        ..ServerConfig::simulated(address("0.0.0.0"), format!("0.0.0.0:{API_PORT}"), tuning)
    };
    let bootstrap = Bootstrap {
        node: Founding {
            name: name.to_owned(),
            peer_address: address(name),
            api_url: format!("http://{name}:{API_PORT}"),
            root_key: None,
        },
        listen: config.peer_listen.clone(),
        discovery: config.discovery.clone(),
        platform: platform.clone(),
    };
    let new_keys = || {
        world.count("clusters created");
        Ok(make_keys(&bootstrap.node, &*platform.entropy, UnixSeconds::new(EPOCH_MS / 1_000))?.0)
    };
    let report = |why: String| world.note(Trace::Events, format!("{name}: {why}").as_bytes());
    loop {
        let keys = Box::pin(bootstrap.keys(new_keys, None, watch::channel(None).1, report)).await?;
        report(format!("node {} of {}", keys.identity.node, keys.identity.cluster));
        change(machines, name, |machine| machine.keys = Some(keys.clone()));
        recovery::follow_setting(epoch, &keys.identity, &platform, &config).await?;
        let mut server = Server::start(config.clone(), &keys, platform.clone()).await?;
        let cluster = server.node().cluster().clone();
        bootstrap.initialise(server.node(), &keys).await?;
        change(machines, name, |machine| machine.cluster = Some(cluster.clone()));
        tokio::select! {
            biased;
            why = server.failed() => bail!(why),
            () = cluster.abandoned() => world.count("nodes that began again"),
        }
        change(machines, name, |machine| (machine.cluster, machine.keys) = (None, None));
        server.shutdown().await;
        bootstrap.leave().await?;
    }
}

/// Calls a node until its cluster has answered. The token works only in that cluster.
async fn call(name: &'static str, machines: Machines, answered: Answered) -> turmoil::Result {
    loop {
        sleep(Duration::from_millis(100)).await;
        let keys = change(&machines, name, |machine| {
            machine.keys.clone().filter(|_| machine.cluster.is_some())
        });
        let Some(keys) = keys.filter(|keys| !answered.borrow().contains(&keys.identity.cluster)) else {
            continue;
        };
        let token = admin_token(&keys);
        let asked = http(name, Method::GET, "/api/v1/products", Some(&token), &Value::Null);
        if let Ok(Ok((true, _))) = timeout(Duration::from_secs(1), asked).await {
            answered.borrow_mut().insert(keys.identity.cluster);
        }
    }
}

/// The sets of voters that a running node knows.
fn quorums(drill: &Drill, name: &str) -> Vec<BTreeSet<NodeId>> {
    drill
        .cluster(name)
        .map_or_default(|cluster| cluster.status().member_list.quorums)
}

fn votes(drill: &Drill, name: &str) -> bool {
    drill
        .node_of(name)
        .is_ok_and(|node| quorums(drill, name).iter().any(|voters| voters.contains(&node)))
}

/// Whether a disk may be wiped: another voter remains, or no second node has ever voted.
fn is_dispensable(drill: &Drill, name: &str) -> bool {
    let is_alone = votes(drill, name) && quorums(drill, name).iter().all(|voters| voters.len() == 1);
    let others = NODES
        .iter()
        .filter(|other| **other != name && votes(drill, other))
        .count();
    // Rarely wipe a disk that the majority needs, because a run without a majority tests nothing further.
    is_alone || drill.node_of(name).is_err() || others == 2 || (others == 1 && drill.one_in(6))
}

fn wipe(drill: &mut Drill, name: &str) {
    drill.cut_power(name);
    drill.machine(name, |machine| machine.wipe(&drill.world));
    drill.start(name);
}

fn check_running(drill: &Drill) -> Result<()> {
    let ended = NODES.map(|name| drill.machine(name, |machine| machine.ended.clone()));
    ensure!(ended.iter().all(Option::is_none), "a server stopped: {ended:?}");
    Ok(())
}

/// Repairs the network and starts all machines.
fn repair(drill: &mut Drill) {
    for name in NODES {
        drill.isolate(name, false);
        if !drill.machine(name, |machine| machine.up) {
            drill.start(name);
        }
    }
}

fn disturb(drill: &mut Drill) -> Result<()> {
    for name in NODES {
        if drill.one_in(3) {
            drill.cut_power(name);
        }
    }
    for _ in 0..4 + drill.world.below(16) {
        // Most faults must hit the few seconds in which the cluster forms.
        let has_formed = NODES
            .iter()
            .any(|name| quorums(drill, name).iter().any(|voters| voters.len() > 1));
        let most_ms = if has_formed {
            *drill.world.one_of(&[100, 1_000, 2_000, 14_000])
        } else {
            1_500
        };
        drill.pass(1, most_ms)?;
        check_running(drill)?;
        let name = *drill.world.one_of(&["n1", "n1", "n2", "n3"]);
        let fault = *drill
            .world
            .one_of(&["wipes", "wipes", "power cuts", "partitions", "repairs", "repairs"]);
        match fault {
            "wipes" if is_dispensable(drill, name) => wipe(drill, name),
            "power cuts" => drill.cut_power(name),
            "partitions" => drill.isolate(name, true),
            "repairs" => repair(drill),
            _ => continue,
        }
        drill.world.count(fault);
        drill.world.note(Trace::Events, format!("{fault}: {name}").as_bytes());
    }
    Ok(())
}

fn calm_down(drill: &mut Drill, answered: &Answered) -> Result<()> {
    repair(drill);
    if let Err(error) = drill.until_whole() {
        check_running(drill)?;
        let left: BTreeSet<NodeId> = NODES.iter().filter_map(|name| drill.node_of(name).ok()).collect();
        let is_lost = |voters: &BTreeSet<NodeId>| voters.intersection(&left).count() * 2 <= voters.len();
        let newest = |name: &&str| {
            drill
                .cluster(name)
                .map(|cluster| (votes(drill, name), cluster.status().last_log))
        };
        let survivor = NODES.into_iter().max_by_key(newest).context("there are nodes")?;
        ensure!(
            votes(drill, survivor) && quorums(drill, survivor).iter().any(is_lost),
            error
        );
        recover(drill, survivor)?;
    }
    let cluster = drill.machine("n1", |machine| machine.keys.as_ref().map(|keys| keys.identity.cluster));
    drill.until("an answer", |_| {
        cluster.is_some_and(|cluster| answered.borrow().contains(&cluster))
    })
}

/// Recovers the cluster from `survivor`, as an operator does after losing the majority. The empty nodes then join
/// automatically.
fn recover(drill: &mut Drill, survivor: &str) -> Result<()> {
    drill.world.count("recoveries of a lost majority");
    for name in NODES.into_iter().filter(|name| *name != survivor) {
        wipe(drill, name);
    }
    drill.cut_power(survivor);
    drill.machine(survivor, |machine| machine.begins_epoch = Some(1));
    drill.start(survivor);
    drill.until_whole()
}

//! Mistakes of operators that must not harm a healthy cluster.

use std::rc::Rc;
use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use ledger::id::{ClusterId, NodeId};
use raft::{Discovery, Node, NodeConfig, PrepareError, Tuning};

use crate::simulation::drill::{Cast, Drill};
use crate::simulation::host::{PEER_PORT, STORE, new_node};
use crate::simulation::operator;

/// Restarts a machine with this `recover.epoch`, and checks that its node runs in the first epoch.
pub(super) fn restart_with(drill: &mut Drill, name: &str, epoch: Option<u64>) -> Result<()> {
    drill.cut_power(name);
    drill.machine(name, |machine| machine.begins_epoch = epoch);
    drill.start(name);
    drill.until(&format!("{name} to run or stop"), |drill| {
        drill.machine(name, |machine| machine.cluster.is_some() || machine.ended.is_some())
    })?;
    let epoch = drill
        .cluster(name)
        .map(|cluster| cluster.ledger(|ledger| ledger.seq().epoch()));
    ensure!(
        epoch.unwrap_or(0) == 0,
        "{name} followed a setting that must be refused"
    );
    Ok(())
}

/// A node refuses the setting `recover.epoch`, and the operator forgets to remove it. Later, the node restarts with
/// that setting while it cannot reach any other node.
pub(super) fn forget_the_setting(drill: &mut Drill, [forgotten, second, third]: Cast) -> Result<()> {
    restart_with(drill, forgotten, Some(1))?;
    drill.cut_power(forgotten);
    drill.expect_seat(0)?;
    let is_outage = drill.one_in(2);
    if is_outage {
        drill.cut_power(second);
        drill.cut_power(third);
    }
    drill.isolate(forgotten, !is_outage);
    restart_with(drill, forgotten, Some(1))?;
    drill.pass(0, 4_000)?;
    drill.isolate(forgotten, false);
    if is_outage {
        drill.start(second);
        drill.start(third);
    }
    drill.expect_seat(0)
}

/// A machine creates a different cluster, and then gets node keys of the tested cluster. Earlier releases allowed this.
pub(super) fn join_with_another_ledger(drill: &mut Drill, [name, ..]: Cast) -> Result<()> {
    let old = drill.node_of(name)?;
    drill.cut_power(name);
    create_another_cluster(drill, name)?;
    drill.cut_power(name);
    let disk = Arc::new(drill.machine(name, |machine| machine.disk.clone()));
    let prepared = drill.perform("the check of the disk", async move { Ok(raft::prepare(disk).await) })?;
    ensure!(
        matches!(prepared, Err(PrepareError::NotEmpty)),
        "a disk with another ledger may join: {prepared:?}"
    );
    drill.cut_power(name);
    let (machines, world) = (Rc::clone(&drill.machines), Arc::clone(&drill.world));
    drill.perform("an admission", async move {
        operator::admit(&machines, &world, name, Some(old)).await
    })?;
    drill.start(name);
    drill.expect_stop(name, &["belongs to another cluster"])?;
    drill.replace(name)
}

/// Does what `usher init` does, on a new disk of a machine.
fn create_another_cluster(drill: &mut Drill, name: &'static str) -> Result<()> {
    let keys = drill.machine(name, |machine| machine.keys.clone());
    let mut identity = keys.context("a machine without a node")?.identity;
    (identity.cluster, identity.node) = (ClusterId::from_bytes([1; 16]), NodeId::new(1));
    let platform = drill.machine(name, |machine| {
        machine.wipe(&drill.world);
        machine.platform(&drill.world)
    });
    let config = NodeConfig {
        identity,
        listen: format!("0.0.0.0:{PEER_PORT}"),
        tuning: Tuning::default(),
        secrets: Arc::default(),
        tls: false,
        discovery: Discovery::default(),
    };
    drill.perform("another cluster", async move {
        storage::identify(&*platform.disk, STORE)?;
        let node = Node::start(config, platform).await?;
        node.found(new_node(name, 1)).await?;
        node.shutdown().await;
        Ok(())
    })
}

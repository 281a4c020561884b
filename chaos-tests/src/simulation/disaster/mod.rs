//! Runs in which data is lost or copied while clients use the cluster. The guarantees hold within each epoch.

mod mistakes;
mod scripts;

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;

use anyhow::{Context, Result, ensure};
use futures::future::join_all;
use ledger::Ledger;
use ledger::merkle::Frontier;

use super::drill::{Drill, NODES, epoch_of};
use super::outcome::Outcome;
use super::setup::{Sold, set_up, sold};
use super::stage;
use super::workload::Workload;
use crate::checks::{self, Guarantees};
use crate::history::{Asked, Call, History};

/// Runs the disaster of `seed`. With `loud`, prints every event on standard error.
pub fn disaster(seed: u64, loud: bool) -> Outcome {
    stage::seeded(seed, loud, |world| {
        let names: Vec<String> = NODES.iter().chain([&scripts::SPARE]).map(ToString::to_string).collect();
        let (sim, machines) = stage::build(seed, world, &names)?;
        let mut drill = Drill::new(sim, world, machines);
        let broken = play(&mut drill, seed).unwrap_or_else(|error| vec![format!("{error:#}")]);
        Ok((broken, stage::end(world, &drill.machines)))
    })
}

fn play(drill: &mut Drill, seed: u64) -> Result<Vec<String>> {
    let sold = sold(&drill.world)[0];
    let clients = open(drill, sold)?;
    drill.pass(2_000, 4_000)?;
    drill.until_whole()?;
    let (name, script) = scripts::ALL[usize::try_from(seed)? % scripts::ALL.len()];
    let mut cast = NODES;
    cast.sort_by_cached_key(|_| drill.world.draw());
    drill.world.count(name);
    script(drill, cast).context(name)?;
    drill.until_whole().context(name)?;
    clients.set(false);
    drill.until("the last answers", |_| Rc::strong_count(&clients) == 1)?;
    drill.until_whole()?;
    check_nodes(drill)?;
    Ok(violations(&drill.history.borrow(), &sold.terms))
}

/// Creates the cluster and starts its clients. The clients work while the returned flag is true, and drop their
/// reference to it when they have ended.
fn open(drill: &mut Drill, sold: Sold) -> Result<Rc<Cell<bool>>> {
    let (machines, world) = (Rc::clone(&drill.machines), Arc::clone(&drill.world));
    let made = drill.perform("the setup", async move { set_up(&machines, &world, &[sold]).await })?;
    let client = |number| Workload {
        world: Arc::clone(&drill.world),
        history: Rc::clone(&drill.history),
        nodes: NODES.iter().chain([&scripts::SPARE]).map(ToString::to_string).collect(),
        name: format!("client-{number}"),
        holder: format!("device-0-{number}"),
        license_key: made.license_keys[0].clone(),
    };
    let clients: Vec<Workload> = (0..sold.clients).map(client).collect();
    let go_on = Rc::new(Cell::new(true));
    let shared = Rc::clone(&go_on);
    drill.sim.client("house", async move {
        join_all(clients.into_iter().map(|client| client.run(|| shared.get()))).await;
        Ok(())
    });
    Ok(go_on)
}

/// Checks ReplicasAgree, and AuditComplete on the disk of each node.
fn check_nodes(drill: &mut Drill) -> Result<()> {
    let clusters: Vec<_> = NODES.iter().filter_map(|name| drill.cluster(name)).collect();
    let digests: Vec<_> = clusters.iter().map(|cluster| cluster.ledger(Ledger::digest)).collect();
    ensure!(
        digests.iter().all(|digest| *digest == digests[0]),
        "ReplicasAgree: ledgers differ"
    );
    let (size, root) = clusters[0].ledger(|ledger| (ledger.audit_size(), ledger.audit_root()));
    drill.perform("the audit records", async move {
        for cluster in clusters {
            let mut tree = Frontier::default();
            for record in cluster.latest_history().await?.audit(0..size, usize::MAX).await? {
                tree.append(&record.leaf);
            }
            ensure!(
                tree.root() == root,
                "AuditComplete: node {} has {} of {size} records",
                cluster.me(),
                tree.size()
            );
        }
        Ok(())
    })
}

fn violations(history: &History, terms: &Guarantees) -> Vec<String> {
    if history.calls.iter().all(|call| epoch_of(&call.told) != Some(1)) {
        return checks::all(history, terms);
    }
    // Only a token shows which epoch has answered, so refusals cannot be judged. A release may have reached either
    // epoch.
    let of_epoch = |epoch| {
        let counts = |call: &&Call| epoch_of(&call.told) == Some(epoch) || matches!(call.asked, Asked::Release { .. });
        let history = History {
            calls: history.calls.iter().filter(counts).cloned().collect(),
            ..History::default()
        };
        [
            checks::never_oversold(&history, terms),
            checks::exactly_once(&history),
            checks::in_order(&history),
            checks::clock_monotone(&history),
        ]
        .concat()
    };
    [of_epoch(0), of_epoch(1)].concat()
}

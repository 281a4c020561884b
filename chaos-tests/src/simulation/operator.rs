//! The operator of the simulated cluster. During the faults it transfers leadership, replaces nodes with a lost disk,
//! removes and rejoins nodes, and lets a node join from a leader that may have lost the end of its log.

use std::cell::Cell;
use std::convert::Infallible;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, anyhow};
use hyper::Method;
use ledger::Ledger;
use ledger::cluster::NewNode;
use ledger::command::{Command, Proposal};
use ledger::id::{JoinTokenId, NodeId, SecretHash};
use ledger::outcome::{Kind, Outcome, Rejection};
use ledger::time::Span;
use ledger::version::ClusterVersion;
use raft::Cluster;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use super::host::{Machine, Machines, Wish, change, leader, new_node};
use super::http::{http, now};
use super::setup::Made;
use super::world::World;
use crate::history::Us;

/// The time limit for one request.
const ASKED_WITHIN: Duration = Duration::from_secs(6);

/// The simulated operator.
pub(super) struct Operator {
    /// The simulated world.
    pub(super) world: Arc<World>,
    pub(super) machines: Machines,
    /// The machines' names.
    pub(super) nodes: Vec<String>,
    /// The admin token and the licenses that the setup created.
    pub(super) made: Rc<Made>,
}

impl Operator {
    /// Performs random maintenance until the time `until`, then finishes pending operations and repairs late failures.
    /// Calls `at_rest` with whether all work is done.
    pub(super) async fn work(&self, until: &Cell<Us>, at_rest: impl Fn(bool)) -> Result<Infallible> {
        let mut due = now();
        loop {
            sleep(Duration::from_millis(500)).await;
            if let Some(name) = self.machine_that(|machine| machine.is_beyond_repair && !machine.up) {
                at_rest(false);
                self.replace(&name).await?;
            }
            if now() >= until.get() {
                // A machine may still need a new disk, and a removal without an answer may still be executed.
                let (out, is_upgraded) = (self.out(), self.is_upgraded());
                let all_serve = self.machine_that(|machine| machine.cluster.is_none()).is_none();
                at_rest(out.is_none() && all_serve && is_upgraded);
                if let Some((name, old)) = out {
                    self.join_anew(&name, old).await?;
                } else if !is_upgraded {
                    self.finish_upgrade().await;
                }
            } else if let Some(name) = self.machine_that(|machine| machine.lost_its_tail && machine.cluster.is_some()) {
                self.teach_from(&name).await?;
            } else if !self.is_upgraded() && self.world.below(8) == 0 {
                self.finish_upgrade().await;
            } else if now() >= due {
                due = now() + 2_000_000 + self.world.below(8_000_000);
                // No second disk is removed while another one may have lost data.
                let suspect = self.machine_that(|machine| machine.disk_is_suspect);
                let name = suspect.unwrap_or_else(|| self.world.one_of(&self.nodes).clone());
                match self.world.below(6) {
                    0..3 => self.transfer_lead().await,
                    3 | 4 => self.replace(&name).await?,
                    _ => self.take_out(&name).await?,
                }
            }
        }
    }

    /// Finds a machine that matches the predicate.
    fn machine_that(&self, is: impl Fn(&Machine) -> bool) -> Option<String> {
        let machines = self.machines.borrow();
        let found = machines.iter().find(|(_, machine)| is(machine));
        found.map(|(name, _)| name.clone())
    }

    async fn transfer_lead(&self) {
        let Some(leader) = leader(&self.machines) else { return };
        if self.hand_over(&leader, &json!({})).await {
            self.world.count("leadership transfers");
        }
    }

    /// Whether the cluster uses the newest version, as far as any of its nodes knows.
    fn is_upgraded(&self) -> bool {
        let reached = |(_, cluster): (String, Cluster)| cluster.ledger(Ledger::cluster_version);
        self.clusters().into_iter().map(reached).max() == Some(ClusterVersion::NEWEST)
    }

    /// Asks a node to finish the upgrade. This is refused while a node does not answer.
    async fn finish_upgrade(&self) {
        let asked: &String = self.world.one_of(&self.nodes);
        let nothing = json!({});
        let answer = self.answer(asked, Method::POST, "/api/v1/cluster/upgrade/finish", &nothing);
        if answer.await == Some(true) {
            self.world.count("upgrades finished");
        }
    }

    async fn hand_over(&self, leader: &str, to: &Value) -> bool {
        let answer = self.answer(leader, Method::POST, "/api/v1/cluster/transfer", to);
        answer.await == Some(true)
    }

    /// Transfers leadership to a machine whose log may have lost its end, and gives another machine a new disk, so that
    /// its node gets all data from this leader.
    async fn teach_from(&self, name: &str) -> Result<()> {
        change(&self.machines, name, |machine| machine.lost_its_tail = false);
        let Some(node) = self.node_of(name) else { return Ok(()) };
        let to = json!({ "to": node.get() });
        for _ in 0..10 {
            match leader(&self.machines) {
                Some(leader) if leader == name => break,
                Some(leader) => drop(self.hand_over(&leader, &to).await),
                None => {}
            }
            sleep(Duration::from_millis(200)).await;
        }
        let others_are_sound = self.machine_that(|machine| machine.disk_is_suspect).is_none();
        if others_are_sound && leader(&self.machines).as_deref() == Some(name) {
            let others: Vec<String> = self.nodes.iter().filter(|other| *other != name).cloned().collect();
            let other: &String = self.world.one_of(&others);
            self.replace(other).await?;
            self.world
                .count("nodes that joined from a leader without the end of its log");
        }
        Ok(())
    }

    /// Replaces a disk: a new node takes over the vote of the old one.
    async fn replace(&self, name: &str) -> Result<()> {
        let Some(old) = self.node_of(name) else { return Ok(()) };
        self.world.set_disk_away(true);
        self.wipe(name).await;
        admit(&self.machines, &self.world, name, Some(old)).await?;
        self.until_whole(old).await;
        self.world.set_disk_away(false);
        self.world.count("nodes replaced");
        Ok(())
    }

    /// Removes a node, then lets its machine join as a new one.
    async fn take_out(&self, name: &str) -> Result<()> {
        let Some(old) = self.node_of(name) else { return Ok(()) };
        let path = format!("/api/v1/cluster/nodes/{old}");
        self.world.set_disk_away(true);
        // Without an answer, the removal may have been executed, or may still be. Until this is known, the operator
        // does nothing else: of the two remaining voters, none could be replaced.
        let answer = loop {
            let asked: &String = self.world.one_of(&self.nodes);
            let answer = self.answer(asked, Method::DELETE, &path, &json!({})).await;
            if let Some(done) = answer.or_else(|| self.is_removed(old).then_some(true)) {
                break done;
            }
            sleep(Duration::from_millis(200)).await;
        };
        if !answer && !self.is_removed(old) {
            self.world.set_disk_away(false);
            return Ok(());
        }
        sleep(Duration::from_millis(self.world.below(3_000))).await;
        self.join_anew(name, old).await
    }

    /// Lets the machine of a removed node join as a new one.
    async fn join_anew(&self, name: &str, old: NodeId) -> Result<()> {
        self.world.set_disk_away(true);
        self.wipe(name).await;
        admit(&self.machines, &self.world, name, None).await?;
        self.until_whole(old).await;
        self.world.set_disk_away(false);
        self.world.count("nodes removed and joined again");
        Ok(())
    }

    /// Sends a request to a node. `None` if the answer does not say whether it was executed.
    async fn answer(&self, node: &str, method: Method, path: &str, body: &Value) -> Option<bool> {
        let asking = http(node, method, path, Some(&self.made.admin_token), body);
        match timeout(ASKED_WITHIN, asking).await {
            Ok(Ok((true, _))) => Some(true),
            Ok(Ok((false, problem))) => (!is_open(&problem)).then_some(false),
            Ok(Err(_)) | Err(_) => None,
        }
    }

    fn clusters(&self) -> Vec<(String, Cluster)> {
        clusters(&self.machines)
    }

    fn node_of(&self, name: &str) -> Option<NodeId> {
        self.machines.borrow()[name]
            .keys
            .as_ref()
            .map(|keys| keys.identity.node)
    }

    /// A machine whose node was removed.
    fn out(&self) -> Option<(String, NodeId)> {
        let mut running = self
            .nodes
            .iter()
            .filter_map(|name| Some((name.clone(), self.node_of(name)?)));
        running.find(|(_, node)| self.is_removed(*node))
    }

    fn is_removed(&self, node: NodeId) -> bool {
        self.clusters().iter().any(|(_, cluster)| is_removed(cluster, node))
    }

    async fn wipe(&self, name: &str) {
        while self.node_of(name).is_some() {
            // Request the wipe repeatedly, because a machine without power is wiped only after its power returns.
            change(&self.machines, name, |machine| machine.wish = Some(Wish::Wipe));
            sleep(Duration::from_millis(50)).await;
        }
    }

    /// Waits until the cluster has three voters again, without the old one. Two disks are never lost at the same time.
    async fn until_whole(&self, old: NodeId) {
        let is_whole = |cluster: &Cluster| {
            let status = cluster.status();
            let leads = status.leader == Some(status.node);
            let voters: Vec<NodeId> = status
                .member_list
                .members
                .iter()
                .filter(|member| member.voter)
                .map(|member| member.node)
                .collect();
            leads
                && status.member_list.quorums.len() == 1
                && voters.len() == 3
                && !voters.contains(&old)
                && status.tolerance() == Some(1)
        };
        // After a late removal there are only two voters until that machine joins again.
        while self.out().is_none() && !self.clusters().iter().any(|(_, cluster)| is_whole(cluster)) {
            sleep(Duration::from_millis(100)).await;
        }
    }
}

/// Whether an error leaves it unknown if the request, or an earlier copy of it, was executed.
fn is_open(problem: &Value) -> bool {
    !matches!(
        problem["code"].as_str(),
        Some("CONFLICT" | "NOT_FOUND" | "INVALID_REQUEST")
    )
}

fn clusters(machines: &Machines) -> Vec<(String, Cluster)> {
    let machines = machines.borrow();
    let running = machines.iter().filter(|(_, machine)| machine.up);
    running
        .filter_map(|(name, machine)| Some((name.clone(), machine.cluster.clone()?)))
        .collect()
}

fn is_removed(cluster: &Cluster, node: NodeId) -> bool {
    cluster.ledger(|ledger| ledger.node(node).is_some_and(|node| node.removed_at.is_some()))
}

/// Admits a machine as a new node and stores its keys. Asks one node after another until one answers.
pub(super) async fn admit(
    machines: &Machines,
    world: &Arc<World>,
    name: &str,
    mut replaces: Option<NodeId>,
) -> Result<()> {
    let node = new_node(name, world.draw());
    let id = loop {
        match ask_to_admit(machines, world, &node, replaces).await {
            Outcome::Admitted { node } => break node,
            // The cluster's clock was stepped beyond the token's expiry.
            Outcome::Rejected(Rejection::JoinTokenInvalid) => {}
            // The node was admitted before, but the answer was lost.
            Outcome::Rejected(Rejection::AlreadyExists { kind: Kind::Node, .. }) => {
                let known = |ledger: &Ledger| {
                    ledger
                        .nodes()
                        .find(|known| known.spki == node.spki)
                        .map(|known| known.id)
                };
                if let Some(id) = clusters(machines).iter().find_map(|(_, cluster)| cluster.ledger(known)) {
                    break id;
                }
            }
            // The old node was removed by an earlier request without an answer.
            Outcome::Rejected(Rejection::NotFound { kind: Kind::Node }) if replaces.is_some() => replaces = None,
            other => return Err(anyhow!("{name} was not admitted: {other:?}")),
        }
    };
    let some_keys = machines.borrow().values().find_map(|machine| machine.keys.clone());
    let mut keys = some_keys.ok_or_else(|| anyhow!("no machine has keys"))?;
    keys.identity.node = id;
    change(machines, name, |machine| machine.keys = Some(keys));
    Ok(())
}

/// Requests the admission of a node with a new token.
async fn ask_to_admit(machines: &Machines, world: &Arc<World>, node: &NewNode, replaces: Option<NodeId>) -> Outcome {
    let mut id = [0; 10];
    id[..8].copy_from_slice(&world.draw().to_le_bytes());
    let (token, secret) = (JoinTokenId::from_bytes(id), SecretHash::from_bytes([7; 32]));
    let create = |cluster: &Cluster| Command::CreateJoinToken {
        id: token,
        secret,
        expires_at: cluster.ledger(Ledger::at).after(Span::from_secs(3_600)),
    };
    let admission = |_: &Cluster| Command::AdmitNode {
        token,
        secret,
        node: node.clone(),
        replaces,
    };
    propose(machines, world, create).await;
    propose(machines, world, admission).await
}

/// Proposes a command on one node after another until the outcome is known. The command must be idempotent.
async fn propose(machines: &Machines, world: &World, command: impl Fn(&Cluster) -> Command) -> Outcome {
    loop {
        let running = clusters(machines);
        if !running.is_empty() {
            let (_, cluster) = world.one_of(&running);
            let proposal = Proposal::by_system(command(cluster));
            if let Ok(Ok(applied)) = timeout(ASKED_WITHIN, cluster.propose(proposal)).await {
                return applied.outcome;
            }
        }
        sleep(Duration::from_millis(100)).await;
    }
}

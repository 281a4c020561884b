//! The bootstrap on a node that has data: as the leader it invites empty nodes, and it tracks whether its cluster has
//! formed.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use ledger::Ledger;
use ledger::cluster::Node;
use ledger::command::{Command, Proposal};
use ledger::id::{JoinTokenId, NodeId};
use ledger::outcome::Outcome;
use ledger::time::Span;
use openraft::rt::WatchReceiver;
use tokio::time::{sleep, timeout};

use super::channel::{ANSWER_WITHIN, Asked, ask_all};
use super::forming;
use super::message::{Answer, Invitation, Question};
use crate::batches::Proposer;
use crate::join::{JoinToken, join_secret_hash};
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::platform::Platform;
use crate::reads::Reads;
use crate::status::KnownLeader;
use crate::tls::UnprovenTls;

/// A member can be replaced when the leader has not heard from it for this long.
const REPLACED_AFTER: Span = Span::from_secs(10);

/// How long the token of an invitation is valid.
const INVITATION_VALID: Span = Span::from_secs(60);

/// How often a node checks whether its cluster has formed.
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// How often a provisional node (a non-voter of a forming cluster) asks whether its cluster still exists.
const ASK_EVERY: Duration = Duration::from_secs(1);

const NO_MAJORITY: &str =
    "it has no majority. Start its other nodes; if their data is lost, see `usher cluster recover --help`";

/// The parts of a node that the bootstrap uses.
pub(crate) struct Member {
    pub(crate) platform: Platform,
    pub(crate) peers: Arc<Peers>,
    pub(crate) raft: Raft,
    pub(crate) machine: Machine,
    pub(crate) proposer: Proposer,
    pub(crate) reads: Reads,
    /// The hash of the cluster's CA, for join tokens.
    pub(crate) ca_hash: [u8; 32],
    pub(crate) is_forming: AtomicBool,
    /// The term in which this node leads, and the boot time of its first bootstrap request in that term. A member's
    /// silence is counted from then, because only a leader hears from all members.
    pub(crate) leading: Mutex<(u64, u64)>,
}

impl Member {
    pub(crate) fn is_forming(&self) -> bool {
        self.is_forming.load(Ordering::Acquire)
    }

    /// Whether the first node has written the cluster's initial commands. The last of them creates the admin token.
    fn is_initialised(&self) -> bool {
        !self.is_forming() || self.machine.ledger(|ledger| ledger.api_tokens(None).next().is_some())
    }

    /// Waits until the cluster has this many voters, and then records that it has formed.
    pub(crate) async fn form(&self, voters_needed: usize) -> Result<(), storage::Error> {
        let metrics = self.raft.metrics();
        let voters = || {
            metrics
                .borrow_watched()
                .committed_membership_config
                .membership()
                .voter_ids()
                .count()
        };
        while voters() < voters_needed || !self.is_initialised() {
            sleep(LOOK_EVERY).await;
        }
        forming::end(&self.platform.disk).await?;
        self.is_forming.store(false, Ordering::Release);
        tracing::info!("the cluster has formed");
        Ok(())
    }

    /// Whether the cluster is still forming and this node is not a voter, even according to uncommitted entries.
    async fn is_provisional(&self) -> bool {
        let me = self.peers.me.get();
        // Read the Raft state, because the metrics are empty for a moment after the start.
        let votes = self
            .raft
            .with_raft_state(move |state| state.membership_state.effective().voter_ids().any(|voter| voter == me));
        // Node 1 is never provisional: it becomes a voter as soon as it has initialised its log.
        me != 1 && self.is_forming() && votes.await.is_ok_and(|votes| !votes)
    }

    /// Returns when the cluster's first node has lost its data, so that only provisional nodes are left.
    pub(crate) async fn abandoned(&self) {
        let discovery = &self.peers.discovery;
        while self.is_provisional().await && discovery.others().count() > 0 {
            sleep(ASK_EVERY).await;
            let Ok(tls) = UnprovenTls::new() else { break };
            let answers = ask_all(&*self.platform.net, &tls, discovery, &Question::Look).await;
            let is_gone = answers.iter().all(|(_, answer)| match answer {
                Ok(Answer::Empty(_)) => true,
                Ok(Answer::Member {
                    cluster,
                    is_provisional,
                    ..
                }) => *is_provisional || *cluster != self.peers.cluster,
                Ok(Answer::Invited(_)) | Err(_) => false,
            });
            if is_gone && self.is_provisional().await {
                return;
            }
        }
        std::future::pending::<()>().await;
    }

    pub(crate) async fn answer(&self, asked: Asked) -> io::Result<()> {
        let invited = match &asked.question {
            Question::Look => Err("it has data".to_owned()),
            Question::Apply { name, address } => timeout(ANSWER_WITHIN / 2, self.invite(name, address))
                .await
                .unwrap_or_else(|_| Err(NO_MAJORITY.to_owned())),
        };
        let answer = match invited {
            Ok(invitation) => Answer::Invited(invitation),
            Err(remark) => Answer::Member {
                cluster: self.peers.cluster,
                is_forming: self.is_forming(),
                is_provisional: self.is_provisional().await,
                remark,
            },
        };
        timeout(ANSWER_WITHIN, asked.answer(&answer)).await?
    }

    async fn invite(&self, name: &str, address: &str) -> Result<Invitation, String> {
        if !self.is_initialised() {
            return Err("it is being created".to_owned());
        }
        self.reads.barrier().await.map_err(|_| NO_MAJORITY)?;
        let known = KnownLeader::of(&self.raft.metrics().borrow_watched());
        if known.leader != Some(self.peers.me) {
            return Err("another node leads".to_owned());
        }
        let replaces = self
            .prepare_replacement(name, address, self.leads_since_ms(known.term))
            .await?;
        let (mut id, mut secret) = ([0; 10], [0; 16]);
        self.platform.entropy.fill(&mut id);
        self.platform.entropy.fill(&mut secret);
        let token = JoinToken {
            cluster: self.peers.cluster,
            id: JoinTokenId::from_bytes(id),
            secret,
            ca_hash: self.ca_hash,
        };
        self.propose(Command::CreateJoinToken {
            id: token.id,
            secret: join_secret_hash(&secret),
            expires_at: self.machine.ledger(Ledger::at).after(INVITATION_VALID),
        })
        .await?;
        Ok(Invitation {
            token: token.to_string(),
            replaces,
            is_forming: self.is_forming(),
        })
    }

    fn leads_since_ms(&self, term: u64) -> u64 {
        let mut leading = self.leading.lock().unwrap_or_else(PoisonError::into_inner);
        if leading.0 != term {
            *leading = (term, self.peers.boot_ms());
        }
        leading.1
    }

    /// Prepares to replace the members that have this name or address, which must all be silent. Returns the one that
    /// is a voter. Removes the others, which are left over from interrupted joins.
    async fn prepare_replacement(
        &self,
        name: &str,
        address: &str,
        leads_since_ms: u64,
    ) -> Result<Option<NodeId>, String> {
        let is_same =
            |node: &&Node| node.removed_at.is_none() && (*node.name == *name || *node.peer_address == *address);
        let (former, now): (Vec<Node>, _) = self
            .machine
            .ledger(|ledger| (ledger.nodes().filter(is_same).cloned().collect(), ledger.at()));
        let heard = self.peers.heard();
        for node in &former {
            let since_ms = heard.get(&node.id).map_or(0, |heard| heard.boot_ms).max(leads_since_ms);
            let silence = Span::from_ms(self.peers.boot_ms().saturating_sub(since_ms)).min(now.since(node.admitted_at));
            if node.id == self.peers.me || silence < REPLACED_AFTER {
                return Err(format!(
                    "its node {} has this name or address, and is replaced after {} s of silence",
                    node.id,
                    REPLACED_AFTER.secs_ceil()
                ));
            }
        }
        let has_vote = |node: &NodeId| self.raft.voter_ids().any(|voter| voter == node.get());
        let (voters, others): (Vec<_>, Vec<_>) = former.iter().map(|node| node.id).partition(has_vote);
        for node in others.into_iter().chain(voters.iter().copied().skip(1)) {
            self.propose(Command::RemoveNode { node }).await?;
        }
        Ok(voters.first().copied())
    }

    async fn propose(&self, command: Command) -> Result<(), String> {
        let applied = self.proposer.propose(Proposal::by_system(command)).await;
        match applied.map_err(|error| error.to_string())?.outcome {
            Outcome::Rejected(rejection) => Err(rejection.to_string()),
            _ => Ok(()),
        }
    }
}

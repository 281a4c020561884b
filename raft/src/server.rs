//! The peer port: accepts connections, identifies the other end, and answers its requests one by one.
//!
//! Until the other end has presented a certificate of the cluster, only the TLS handshake and the size-limited first
//! frame of a joining or empty node are parsed. A node is rejected if it was removed from the ledger, or if its key
//! differs from the one it joined with.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use ledger::Ledger;
use ledger::id::NodeId;
use openraft::ReadPolicy;
use openraft::rt::WatchReceiver;
use storage::snapshot::Incoming;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::appends::last_of;
use crate::bootstrap::channel::Asked;
use crate::bootstrap::member::Member;
use crate::facts::Facts;
use crate::fence::standing::Greeting;
use crate::frame;
use crate::join::Admissions;
use crate::leader::Leadership;
use crate::leader_transfer::hand_over;
use crate::machine::{Machine, Raft};
use crate::peers::Peers;
use crate::pending_connections;
use crate::platform::{BoxFuture, BoxStream, Listener, Platform};
use crate::tls::{Accepted, Certificate, PeerTls};
use crate::types::Vote;
use crate::wire::{
    Answer, Appended, Candidacy, Hello, JOIN_BYTES_MAX, JoinReply, JoinRequest, MemberList, PROTOCOL, Reply, Request,
};

/// How long the other end may take to identify itself.
const GREETING_WITHIN: Duration = Duration::from_secs(5);

/// A connection is closed after this time without a request. Heartbeats are far more frequent.
const IDLE_MAX: Duration = Duration::from_secs(120);

/// While a snapshot is installed, the leader gets a reply at least this often.
const INSTALL_TELLS_EVERY: Duration = Duration::from_secs(1);

/// The maximum number of nodes that join at the same time. Others are asked to try again.
const ADMISSIONS_MAX: usize = 4;

/// The maximum length of the first frame.
pub(crate) const HELLO_BYTES_MAX: usize = 1 << 10;

/// The parts of the node that the peer port uses.
pub(crate) struct PeerPort {
    pub(crate) platform: Platform,
    pub(crate) tls: Option<PeerTls>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) raft: Raft,
    pub(crate) machine: Machine,
    pub(crate) leadership: Arc<Leadership>,
    pub(crate) admissions: Admissions,
    pub(crate) facts: Facts,
    pub(crate) member: Arc<Member>,
}

impl PeerPort {
    /// Serves `listener` while the node runs.
    pub(crate) async fn serve(self: Arc<Self>, listener: Box<dyn Listener>) {
        let admitting = Arc::new(Semaphore::new(ADMISSIONS_MAX));
        pending_connections::serve(listener, |stream, slot| {
            let (port, admitting) = (Arc::clone(&self), Arc::clone(&admitting));
            async move {
                let greeted = timeout(GREETING_WITHIN, port.greet(stream)).await??;
                drop(slot);
                match greeted {
                    Greeted::Peer(peer, stream) => port.answer(peer, stream).await,
                    Greeted::Inquirer(inquirer, stream) => port.answer_inquiries(inquirer, stream).await,
                    Greeted::Joiner(request, stream) => port.admit(&admitting, *request, stream).await,
                    Greeted::Bootstrapping(asked) => port.member.answer(asked).await,
                }
            }
        })
        .await;
    }

    /// Identifies the other end of a connection.
    async fn greet(&self, stream: BoxStream) -> io::Result<Greeted> {
        let (mut stream, certificate) = match &self.tls {
            None => (stream, None),
            Some(tls) => match tls.accept(stream).await? {
                Accepted::Peer(stream, certificate) => (stream, Some(certificate)),
                Accepted::Unproven(unproven) => {
                    let secret = self.peers.discovery.secret.as_ref();
                    return Asked::read(unproven, secret).await.map(Greeted::Bootstrapping);
                }
                Accepted::Joiner(mut stream, certificate) => {
                    let request: JoinRequest = frame::read(&mut stream, JOIN_BYTES_MAX).await?;
                    if !request.is_of(&certificate) {
                        let why = "the key in the join request is not that of the certificate";
                        return Err(io::Error::new(io::ErrorKind::PermissionDenied, why));
                    }
                    return Ok(Greeted::Joiner(Box::new(request), stream));
                }
            },
        };
        let hello: Hello = frame::read(&mut stream, HELLO_BYTES_MAX).await?;
        self.check(&hello, certificate.as_ref())
            .map_err(|why| io::Error::new(io::ErrorKind::PermissionDenied, why))?;
        Ok(match hello.greeting {
            Some(greeting) if greeting.inquires => {
                let inquirer = Inquirer {
                    node: hello.from,
                    greeting,
                    is_member: certificate.is_none_or(|certificate| self.check_member(&hello, &certificate).is_ok()),
                    address: hello.address,
                };
                Greeted::Inquirer(inquirer, stream)
            }
            _ => Greeted::Peer(hello.from, stream),
        })
    }

    async fn admit(&self, admitting: &Semaphore, request: JoinRequest, mut stream: BoxStream) -> io::Result<()> {
        let reply = match admitting.try_acquire() {
            Ok(_permit) => self.admissions.admit(request).await,
            Err(_) => JoinReply::NotNow("too many nodes are joining".to_owned()),
        };
        timeout(GREETING_WITHIN, frame::write(&mut stream, &reply)).await?
    }

    fn check(&self, hello: &Hello, certificate: Option<&Certificate>) -> Result<(), String> {
        if hello.protocol != PROTOCOL {
            return Err(format!(
                "the peer speaks protocol {}, this node {PROTOCOL}",
                hello.protocol
            ));
        }
        let inquires = hello.greeting.is_some_and(|greeting| greeting.inquires);
        if hello.cluster != self.peers.cluster || (hello.to != self.peers.me && !inquires) {
            return Err(format!("the peer looks for node {} of {}", hello.to, hello.cluster));
        }
        if certificate.is_some_and(|certificate| !certificate.is_node(hello.from)) {
            return Err(format!("the peer's certificate is not that of node {}", hello.from));
        }
        // Inquiries are accepted from any node, so that a removed node, or one of an old epoch, can learn its state.
        if inquires {
            return Ok(());
        }
        if let Some(certificate) = certificate {
            self.check_member(hello, certificate)?;
        }
        self.peers.greeted(hello.from, hello.supports)?;
        let greeting = hello.greeting.ok_or("the peer sent no greeting")?;
        self.peers.fence.check(hello.from, greeting)
    }

    fn check_member(&self, hello: &Hello, certificate: &Certificate) -> Result<(), String> {
        self.machine.ledger(|ledger| match ledger.node(hello.from) {
            Some(_) if self.is_out(ledger, hello.from) => Err(format!("node {} was removed", hello.from)),
            Some(node) if certificate.spki() != Some(node.spki) => {
                Err(format!("node {} was admitted with another key", hello.from))
            }
            // The ledger of this node may not include the peer yet, because this node has just joined or was down.
            // Until it does, the CA's signature is sufficient. The peer may be the leader that sends the ledger.
            Some(_) | None => Ok(()),
        })
    }

    /// Whether a node was removed and no longer votes. Until then its requests are accepted, because it may be the
    /// leader that has to commit its own removal.
    fn is_out(&self, ledger: &Ledger, node: NodeId) -> bool {
        let removed = ledger.node(node).is_some_and(|node| node.removed_at.is_some());
        removed && !self.raft.voter_ids().any(|voter| voter == node.get())
    }

    async fn answer_inquiries(&self, inquirer: Inquirer, mut stream: BoxStream) -> io::Result<()> {
        let Inquirer { node, greeting, .. } = inquirer;
        let mut replied_ms = 0;
        loop {
            let _: Request = timeout(IDLE_MAX, frame::read(&mut stream, HELLO_BYTES_MAX)).await??;
            self.peers.record_acknowledged();
            let standing = self.peers.fence.standing(node, greeting, replied_ms);
            // Record the address at every request, so that a copy of a node cannot permanently divert the original's
            // traffic.
            if inquirer.is_member && !standing.asker_is_twin && !standing.epoch.differs(greeting.epoch) {
                self.peers.record_address(node, inquirer.address.as_deref());
            }
            let reply = Reply::new(self.peers.wall_ms(), false, Answer::Standing(standing));
            replied_ms = self.peers.boot_ms();
            frame::write(&mut stream, &reply).await?;
        }
    }

    /// Whether this is a vote request from a candidate whose log lacks entries that it has acknowledged.
    fn is_set_back(&self, peer: NodeId, request: &Request) -> bool {
        let (Request::Vote(vote) | Request::PreVote(vote)) = request else {
            return false;
        };
        vote.last_log_id.map_or(0, |id| id.index()) < self.peers.fence.acknowledged_by(peer)
    }

    async fn answer(&self, peer: NodeId, mut stream: BoxStream) -> io::Result<()> {
        let (mut receiving, mut cluster_time) = (None, None);
        loop {
            let read = timeout(IDLE_MAX, frame::read(&mut stream, frame::FRAME_BYTES_MAX)).await?;
            let request: Request = read.inspect_err(|error| {
                if error.kind() == io::ErrorKind::InvalidData && !is_of_tls(error) {
                    // Logged as an error, because the leader will repeat this request forever while this node falls
                    // behind.
                    tracing::error!(%peer, %error, "a peer sent what this version of usher cannot read; is it newer?");
                }
            })?;
            // Skipped while the ledger is locked, because votes and heartbeats must not wait. The next request checks again.
            let seen = self
                .machine
                .try_ledger(|ledger| (self.is_out(ledger, peer), ledger.at()));
            cluster_time = seen.map(|(_, at)| at).or(cluster_time);
            if seen.is_some_and(|(is_out, _)| is_out) {
                return Err(io::Error::new(
                    io::ErrorKind::PermissionDenied,
                    format!("node {peer} was removed"),
                ));
            }
            if self.is_set_back(peer, &request) {
                return Err(io::Error::other(format!("node {peer} has lost entries")));
            }
            self.peers.forwarders.record(peer, &request);
            let answer = self.handle(request, &mut receiving).await?;
            let wall = self.peers.wall(cluster_time);
            let reply = Reply::new(wall.ms, wall.is_synchronised, answer);
            frame::write(&mut stream, &reply).await?;
        }
    }

    async fn handle(&self, request: Request, receiving: &mut Option<Receiving>) -> io::Result<Answer> {
        let raft = &self.raft;
        let for_me = |candidacy: Candidacy| candidacy.for_voter(raft.metrics().borrow_watched().vote);
        Ok(match request {
            Request::Append(request) => {
                let last = last_of(&request);
                let result = raft.append_entries(request).await;
                result.map_or(Answer::Stopped, |result| Answer::Append(Appended::of(&result, last)))
            }
            Request::Vote(request) => raft.vote(for_me(request)).await.map_or(Answer::Stopped, Answer::Vote),
            Request::PreVote(request) => raft
                .pre_vote(for_me(request))
                .await
                .map_or(Answer::Stopped, Answer::Vote),
            Request::Transfer(request) => raft
                .handle_transfer_leader(request)
                .await
                .map_or(Answer::Stopped, Answer::Transfer),
            Request::SnapshotBegin { vote } => {
                let incoming = self.machine.snapshots().receive().await.map_err(io::Error::other)?;
                tracing::info!("receiving a snapshot from the leader");
                *receiving = Some(Receiving::Chunks { vote, incoming });
                Answer::GoOn
            }
            Request::SnapshotChunk(chunk) => {
                let Some(Receiving::Chunks { incoming, .. }) = receiving else {
                    return Err(no_snapshot());
                };
                incoming.write(chunk).await.map_err(io::Error::other)?;
                Answer::GoOn
            }
            Request::SnapshotEnd => {
                let mut installing = match receiving.take().ok_or_else(no_snapshot)? {
                    Receiving::Chunks { vote, incoming } => {
                        Box::pin(install(raft.clone(), Arc::clone(&self.peers), vote, incoming))
                    }
                    Receiving::Installing(installing) => installing,
                };
                if let Ok(installed) = timeout(INSTALL_TELLS_EVERY, &mut installing).await {
                    installed?
                } else {
                    *receiving = Some(Receiving::Installing(installing));
                    Answer::GoOn
                }
            }
            Request::Propose(proposals) => Answer::Proposed(self.leadership.propose(proposals).await),
            Request::ReadIndex => {
                let read = raft.get_read_linearizer(ReadPolicy::ReadIndex).await;
                Answer::ReadIndex(read.ok().map(|linearizer| linearizer.read_log_id().index()))
            }
            Request::Digests => Answer::Digests(self.machine.digests()),
            Request::MemberList => {
                let metrics = raft.metrics();
                let metrics = metrics.borrow_watched();
                let leads = metrics.current_leader == Some(self.peers.me.get());
                Answer::MemberList(leads.then(|| MemberList::of(self.peers.me, &metrics, &self.peers)))
            }
            Request::Facts => Answer::Facts(self.facts.read(self.platform.clock.unix_ms())),
            Request::HandOver(to) => Answer::HandedOver(hand_over(raft, self.peers.me, to).await),
            Request::Audit(range) => {
                let segment = self.machine.history().audit_segment(range).await;
                Answer::Audit(segment.map_err(io::Error::other)?.to_bytes())
            }
        })
    }
}

/// The other end of a new connection.
enum Greeted {
    /// A node of the cluster.
    Peer(NodeId, BoxStream),
    /// A node of any epoch that asks for our standing.
    Inquirer(Inquirer, BoxStream),
    /// A node that wants to join, and has proved its key.
    Joiner(Box<JoinRequest>, BoxStream),
    /// A node that has proved the shared secret.
    Bootstrapping(Asked),
}

struct Inquirer {
    node: NodeId,
    greeting: Greeting,
    /// Whether the asking node has the key that it was admitted with, and was not removed.
    is_member: bool,
    address: Option<String>,
}

fn no_snapshot() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "a part of a snapshot that was not begun")
}

/// A snapshot that is being received.
enum Receiving {
    /// More chunks may follow.
    Chunks { vote: Vote, incoming: Incoming },
    /// The snapshot is complete and is being installed.
    Installing(BoxFuture<'static, io::Result<Answer>>),
}

async fn install(raft: Raft, peers: Arc<Peers>, vote: Vote, incoming: Incoming) -> io::Result<Answer> {
    tracing::info!("the snapshot has arrived; checking it");
    let snapshot = incoming.finish().await;
    let snapshot = snapshot.map_err(|error| error.in_copy("the leader will send it again"))?;
    peers
        .fence
        .before_snapshot(snapshot.applied_index())
        .await
        .map_err(io::Error::other)?;
    let installed = raft.install_full_snapshot(vote, Machine::describe(snapshot)?).await;
    Ok(installed.map_or(Answer::Stopped, Answer::Snapshot))
}

/// Whether the error comes from TLS, which means that the data was changed in transit. Such an error does not suggest
/// that the sender runs a newer version.
fn is_of_tls(error: &io::Error) -> bool {
    error
        .get_ref()
        .is_some_and(<dyn std::error::Error + Send + Sync>::is::<rustls::Error>)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_tls_error_is_not_mistaken_for_a_message_from_a_newer_version() {
        let changed = io::Error::new(io::ErrorKind::InvalidData, rustls::Error::DecryptError);
        assert!(is_of_tls(&changed));
        assert!(!is_of_tls(&io::Error::new(
            io::ErrorKind::InvalidData,
            "an unknown request"
        )));
    }
}

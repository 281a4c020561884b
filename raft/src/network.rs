//! openraft's network: one client per peer and purpose, each with its own link. Replication, heartbeats, snapshots and
//! votes do not wait for each other.
//!
//! Late answers count. openraft suggests waiting for a heartbeat's answer only until the next heartbeat, and for a vote
//! only until the next election. Overloaded nodes miss these limits every time, and would never have a leader.

use std::future::Future;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::{BoxStream, Stream, StreamExt};
use ledger::id::NodeId;
use openraft::OptionalSend;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::impls::BasicNode;
use openraft::network::v2::RaftNetworkV2;
use openraft::network::{RPCOption, RaftNetworkFactory, stream_append_sequential};
use openraft::raft::{
    AppendResult, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};
use storage::snapshot::Snapshot as SnapshotFile;

use crate::appends::{Append, Pace, last_of, when_due};
use crate::link::{CallError, Link};
use crate::machine::Machine;
use crate::peers::Peers;
use crate::types::{TypeConfig, Vote};
use crate::wire::{Answer, Appended, Request};

/// The timeout for sending entries or a vote and writing them to a peer's disk. It is long because a slow disk is not a
/// failed peer, and a timeout means that everything is sent again.
const WRITE_WITHIN: Duration = Duration::from_secs(2);

/// The shortest timeout of a heartbeat and of a transfer of leadership.
const ANSWER_WITHIN: Duration = Duration::from_millis(500);

/// How long a peer may be silent while it receives a snapshot, for each chunk and during the installation.
const SNAPSHOT_SILENCE_MAX: Duration = Duration::from_secs(10);

/// Creates clients for openraft.
pub(crate) struct Network(pub Arc<Peers>, pub Machine);

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Client;

    async fn new_client(&mut self, target: u64, _: &BasicNode) -> Client {
        Client {
            peers: Arc::clone(&self.0),
            machine: self.1.clone(),
            to: NodeId::new(target),
            link: None,
        }
    }
}

/// A client for one peer and one purpose.
pub(crate) struct Client {
    peers: Arc<Peers>,
    machine: Machine,
    to: NodeId,
    link: Option<Link>,
}

/// Keeps "unreachable" distinct from other errors, because openraft waits longer before it retries an unreachable peer.
impl From<CallError> for RPCError<TypeConfig> {
    fn from(error: CallError) -> Self {
        match error {
            CallError::Unreachable(error) => Self::Unreachable(Unreachable::new(&error)),
            CallError::Lost(error) => Self::Network(NetworkError::new(&error)),
        }
    }
}

fn unexpected(answer: &Answer) -> CallError {
    CallError::Unreachable(io::Error::new(
        io::ErrorKind::InvalidData,
        format!("unexpected answer: {answer:?}"),
    ))
}

impl Client {
    async fn call(&mut self, request: Request, within: Duration) -> Result<Answer, CallError> {
        let link = self
            .link
            .get_or_insert_with(|| Link::to(self.to, Arc::clone(&self.peers)));
        link.call(request, within).await
    }

    async fn ask_for_vote(
        &mut self,
        request: Request,
        option: &RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, CallError> {
        match self.call(request, option.soft_ttl().max(WRITE_WITHIN)).await? {
            Answer::Vote(response) => Ok(response),
            other => Err(unexpected(&other)),
        }
    }

    async fn send_snapshot(&mut self, vote: Vote, snapshot: &Snapshot) -> io::Result<SnapshotResponse<TypeConfig>> {
        self.go_on(Request::SnapshotBegin { vote }).await?;
        let bytes = snapshot.snapshot.bytes().ok();
        tracing::info!(peer = %self.to, bytes, "sending a snapshot");
        let mut reader = snapshot.snapshot.reader();
        let unreadable = |error: storage::Error| error.in_copy("restart this node, which then builds a new snapshot");
        while let Some(chunk) = reader.next().await.map_err(unreadable)? {
            self.go_on(Request::SnapshotChunk(chunk)).await?;
        }
        // Checking and installing a million rows takes seconds, and longer on a slow disk. The peer keeps answering
        // `GoOn` until it has finished.
        loop {
            match self.call(Request::SnapshotEnd, SNAPSHOT_SILENCE_MAX).await? {
                Answer::Snapshot(response) => return Ok(response),
                Answer::GoOn => {}
                other => return Err(unexpected(&other).into()),
            }
        }
    }

    async fn go_on(&mut self, request: Request) -> io::Result<()> {
        match self.call(request, SNAPSHOT_SILENCE_MAX).await? {
            Answer::GoOn => Ok(()),
            other => Err(unexpected(&other).into()),
        }
    }
}

type Snapshot = openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>;

type Acknowledgements<'s> = BoxStream<'s, Result<AppendResult<TypeConfig>, RPCError<TypeConfig>>>;

impl RaftNetworkV2<TypeConfig> for Client {
    type SnapshotData = SnapshotFile;

    async fn append_entries(
        &mut self,
        request: Append,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RPCError<TypeConfig>> {
        let within = if request.entries.is_empty() {
            option.soft_ttl().max(ANSWER_WITHIN)
        } else {
            WRITE_WITHIN
        };
        let (previous, last) = (request.prev_log_id, last_of(&request));
        let follows = previous.map(|id| id.index());
        match self.call(Request::Append(request), within).await? {
            // The peer has lost entries, which openraft assumes to be impossible. The fence stops that peer.
            Answer::Append(Appended::Conflict) if follows <= self.peers.matched(self.to) => {
                Err(CallError::Unreachable(io::Error::other("the peer lacks entries that it has acknowledged")).into())
            }
            Answer::Append(appended) => {
                let result = appended.result(previous, last);
                Ok(result.ok_or_else(|| unexpected(&Answer::Append(Appended::Conflict)))?)
            }
            other => Err(unexpected(&other).into()),
        }
    }

    fn stream_append<S>(
        &mut self,
        appends: S,
        option: RPCOption,
    ) -> BoxFuture<'_, Result<Acknowledgements<'_>, RPCError<TypeConfig>>>
    where
        S: Stream<Item = Append> + OptionalSend + Unpin + 'static,
    {
        let pace = Pace::new(self.machine.clone(), Arc::clone(&self.peers.forwarders), self.to);
        let appends = Box::pin(when_due(appends, Arc::clone(&pace)));
        let answers = stream_append_sequential(self, appends, option);
        Box::pin(async move { Ok(answers.await?.inspect(move |_| pace.record_answer()).boxed()) })
    }

    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.ask_for_vote(Request::Vote(request.into()), &option).await?)
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.ask_for_vote(Request::PreVote(request.into()), &option).await?)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        tokio::select! { biased;
            closed = cancel => Err(StreamingError::Closed(closed)),
            sent = self.send_snapshot(vote, &snapshot) => {
                sent.map_err(|error| StreamingError::Unreachable(Unreachable::new(&error)))
            }
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        let within = option.soft_ttl().max(ANSWER_WITHIN);
        match self.call(Request::Transfer(request), within).await? {
            Answer::Transfer(response) => Ok(response),
            other => Err(unexpected(&other).into()),
        }
    }
}

//! Asks the other nodes for their `Standing` (their epoch and the end of their log): once before this node votes, and
//! then every second.
//!
//! Inquiries go to the members' addresses and to the configured addresses. Each inquiry announces the address of its
//! sender, so nodes find each other even if all of them have moved.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use ledger::id::NodeId;
use tokio::time::{Instant, sleep, timeout_at};

use crate::fence::standing::Standing;
use crate::fence::{Exclusion, Notice};
use crate::frame;
use crate::peers::Peers;
use crate::platform::BoxStream;
use crate::reads::Reads;
use crate::wire::{Answer, Reply, Request};

/// How long the members may take to answer. A start is delayed by at most this time.
const ANSWERS_WITHIN: Duration = Duration::from_secs(3);

/// The pause between two inquiries.
const INQUIRE_EVERY: Duration = Duration::from_secs(1);

/// A node that sees a newer epoch stops if it has had no majority for this long. Otherwise it could form a majority
/// with the next old node that reconnects. An election takes much less time than this.
const WITHOUT_MAJORITY_MAX: Duration = Duration::from_secs(10);

/// An address, and the member that is expected there. For a configured address without a known member, this node's own
/// id is used.
type Place = (NodeId, Arc<str>);

/// Open connections.
type Streams = BTreeMap<Place, BoxStream>;

/// The addresses of these members, and the other configured ones.
fn places(peers: &Peers, members: Vec<NodeId>) -> Vec<Place> {
    let place = |member| Some((member, peers.address(member)?));
    let mut places: Vec<Place> = members.into_iter().filter_map(place).collect();
    for address in peers.discovery.others() {
        if places.iter().all(|(_, known)| **known != **address) {
            places.push((peers.me, address.as_str().into()));
        }
    }
    places
}

async fn exchange(stream: &mut BoxStream) -> io::Result<Answer> {
    // A node that does not know inquiries answers with its facts, which still show a recovery that it runs.
    frame::write(stream, &Request::Facts).await?;
    let reply: Reply = frame::read(stream, frame::FRAME_BYTES_MAX).await?;
    Ok(reply.into_answer())
}

/// Asks at the addresses of these members at the same time, and returns the answers that arrive.
async fn ask(peers: &Peers, members: Vec<NodeId>, streams: &mut Streams) -> Vec<(String, Answer)> {
    let by = Instant::now() + ANSWERS_WITHIN;
    let ask_one = |place: Place, open: Option<BoxStream>| async move {
        let mut stream = if let Some(open) = open {
            open
        } else {
            let mut stream = peers.open(place.0, &place.1, true).await?;
            // Send two requests on a new connection. Only the second, which follows a reply, proves to the peer that
            // this process is alive.
            exchange(&mut stream).await?;
            stream
        };
        io::Result::Ok((place, exchange(&mut stream).await?, stream))
    };
    let mut open = std::mem::take(streams);
    let asked = places(peers, members)
        .into_iter()
        .map(|place| timeout_at(by, ask_one(place.clone(), open.remove(&place))));
    let mut answers = Vec::new();
    for (place, answer, stream) in join_all(asked).await.into_iter().flatten().flatten() {
        answers.push((place.1.to_string(), answer));
        streams.insert(place, stream);
    }
    answers
}

fn standings(answers: Vec<(String, Answer)>) -> Vec<Standing> {
    let standing = |(_, answer)| match answer {
        Answer::Standing(standing) => Some(standing),
        _ => None,
    };
    answers.into_iter().filter_map(standing).collect()
}

/// The addresses at which a node with data answers.
pub(crate) async fn members_with_data(peers: &Peers) -> Vec<String> {
    let has_data = |(address, answer)| match answer {
        Answer::Standing(standing) if standing.log_end > 0 => Some(address),
        Answer::Facts(facts) if facts.last_log > 0 => Some(address),
        _ => None,
    };
    let answers = ask(peers, peers.members(), &mut Streams::new()).await;
    answers.into_iter().filter_map(has_data).collect()
}

/// Checks whether this node may start. Call this before the peer port is opened: any node that answers at this node's
/// address is then a twin, and nodes that start together do not wait for each other.
pub(crate) async fn before_start(peers: &Peers) -> Result<Option<Exclusion>, storage::Error> {
    let fence = &peers.fence;
    if fence.exclusion().is_none() {
        let answers = standings(ask(peers, peers.members(), &mut Streams::new()).await);
        if let Some((newer, _)) = fence.learn(&answers).await? {
            fence.exclude(left_behind_by(newer));
        }
    }
    Ok(match fence.exclusion() {
        Some(_) => Some(fence.excluded().await),
        None => None,
    })
}

/// Inquires while the node runs. Returns only after a disk error.
pub(crate) async fn watch(peers: Arc<Peers>, reads: Reads) -> String {
    let (mut streams, mut reported) = (Streams::new(), Vec::new());
    let mut alone_since = None;
    loop {
        match inquire(&peers, &reads, &mut streams).await {
            Ok(Some(why)) => {
                if alone_since.get_or_insert_with(Instant::now).elapsed() >= WITHOUT_MAJORITY_MAX {
                    peers.fence.exclude(why);
                }
            }
            Ok(None) => alone_since = None,
            Err(error) => return error.to_string(),
        }
        let notices = peers.fence.notices(&peers.members());
        for notice in notices.iter().filter(|notice| !reported.contains(*notice)) {
            if !matches!(notice, Notice::HistoryIncomplete(_)) {
                tracing::error!("{notice}");
            }
        }
        reported = notices;
        sleep(INQUIRE_EVERY).await;
    }
}

/// Asks the other members. Returns a reason to stop if there is a newer epoch and this node has no majority.
async fn inquire(peers: &Peers, reads: &Reads, streams: &mut Streams) -> Result<Option<Exclusion>, storage::Error> {
    let mut others = peers.members();
    others.retain(|member| *member != peers.me);
    let mut answers = standings(ask(peers, others, streams).await);
    // Ignore this node's own answer. It may have taken over the address of the node that it replaces.
    answers.retain(|answer| answer.node != peers.me);
    let Some((newer, id)) = peers.fence.learn(&answers).await? else {
        return Ok(None);
    };
    // A running majority never stops for another epoch. A linearizable read proves that this node is part of one.
    if reads.barrier().await.is_err() {
        return Ok(Some(left_behind_by(newer)));
    }
    peers.fence.refuse(&BTreeSet::from([id])).await?;
    Ok(None)
}

const fn left_behind_by(newer: &Standing) -> Exclusion {
    Exclusion::NewerEpoch {
        by: newer.node,
        epoch: newer.epoch.number,
    }
}

//! Fetches the audit records that this node lacks because it caught up from a snapshot. Without this, replacing every node
//! in turn would erase the history.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use ledger::id::NodeId;
use storage::checkpoint::{Segment, StateFile};
use tokio::time::{Instant, sleep};

use crate::peers::Peers;
use crate::wire::{Answer, Request};

/// The interval between checks for gaps.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// The longest pause, reached while no peer has the missing records.
const PAUSE_MAX: Duration = Duration::from_secs(8);

/// How long a peer may take to send a segment.
const SEGMENT_WITHIN: Duration = Duration::from_secs(10);

/// Fills gaps while the node runs.
pub(crate) async fn fill(peers: Arc<Peers>, history: StateFile) {
    let mut pause = LOOK_EVERY;
    loop {
        sleep(pause).await;
        let before = history.audit_missing();
        for peer in peers.fence.histories().missing().into_keys() {
            if peer != peers.me
                && history.audit_missing() > 0
                && let Err(error) = fill_from(&peers, peer, &history).await
            {
                tracing::debug!(%peer, %error, "audit records were not fetched");
            }
        }
        let missing = history.audit_missing();
        if missing < before {
            tracing::info!(
                fetched = before - missing,
                missing,
                "fetched audit records from the other nodes"
            );
        }
        let is_stuck = missing > 0 && missing == before;
        pause = if is_stuck {
            (pause * 2).min(PAUSE_MAX)
        } else {
            LOOK_EVERY
        };
    }
}

/// Fetches all missing records that a peer has. If a write fails, the state file closes, and the next checkpoint stops
/// the node.
async fn fill_from(peers: &Arc<Peers>, peer: NodeId, history: &StateFile) -> io::Result<()> {
    let mut connection = peers.connect(peer).await?;
    for mut gap in history.audit_gaps() {
        while !gap.is_empty() {
            let begun = Instant::now();
            let answer = connection
                .call(&Request::Audit(gap.clone()), begun + SEGMENT_WITHIN)
                .await?;
            let Answer::Audit(bytes) = answer else {
                return Err(io::ErrorKind::InvalidData.into());
            };
            let segment = Segment::from_bytes(&bytes).map_err(|error| error.in_copy("it will be requested again"))?;
            if segment.range().end <= gap.start {
                break;
            }
            gap.start = segment.range().end;
            history.fill_audit(segment).await.map_err(io::Error::other)?;
            // Pause for as long as the step took, so that the Raft log gets both nodes' disks at least half of the
            // time.
            sleep(begun.elapsed().min(LOOK_EVERY)).await;
        }
    }
    Ok(())
}

//! Who leads after a failure or a stop.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use ledger::outcome::{Outcome, Rejection};
use raft::Tuning;
use raft::platform::{BoxFuture, BoxStream, Listener, Net, Tcp};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use crate::{Cluster3, LICENSE, acquire, sell, wait_for};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_seat_survives_the_loss_of_the_leader_and_a_restart_of_all_nodes() {
    let mut all = Cluster3::start().await;
    sell(&all.cluster(1), 2).await;
    assert!(matches!(acquire(&all.cluster(2), 1).await, Outcome::Granted(_)));

    let leader = all.leader().unwrap();
    all.kill(leader);
    let other = (leader + 1) % 3;
    assert!(matches!(acquire(&all.cluster(other), 2).await, Outcome::Granted(_)));
    let third = acquire(&all.cluster((leader + 2) % 3), 3).await;
    assert!(
        matches!(
            third,
            Outcome::Rejected(Rejection::SeatLimitReached {
                limit: 2,
                in_use: 2,
                ..
            })
        ),
        "{third:?}"
    );

    for node in 0..3 {
        all.kill(node);
    }
    for node in 0..3 {
        all.restart(node).await;
    }
    let cluster = all.cluster(leader);
    cluster.barrier().await.unwrap();
    assert_eq!(cluster.ledger(|ledger| ledger.seats(LICENSE).unwrap().in_use), 2);
}

/// A network on which each answer is late, as those of an overloaded machine are.
struct LateAnswers(Duration);

impl Net for LateAnswers {
    fn connect<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<BoxStream>> {
        Box::pin(async move {
            let (mut answers, mut to_peer) = tokio::io::split(Tcp.connect(address).await?);
            let ((ours, relay), delay) = (tokio::io::duplex(1 << 16), self.0);
            let (mut requests, mut to_us) = tokio::io::split(relay);
            let answering = async move {
                let mut bytes = Vec::with_capacity(1 << 16);
                while answers.read_buf(&mut bytes).await? > 0 {
                    tokio::time::sleep(delay).await;
                    to_us.write_all(&bytes).await?;
                    bytes.clear();
                }
                io::Result::Ok(())
            };
            tokio::spawn(async move {
                tokio::select! {
                    _ = tokio::io::copy(&mut requests, &mut to_peer) => {}
                    _ = answering => {}
                }
            });
            Ok(Box::new(ours) as BoxStream)
        })
    }

    fn listen<'a>(&'a self, address: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Listener>>> {
        Tcp.listen(address)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_slow_nodes_elect_a_leader_that_confirms_reads() {
    let mut all = Cluster3::start().await;
    for node in 0..3 {
        all.kill(node);
    }
    // One answer takes longer than a heartbeat's interval, and one with its handshake longer than an election.
    for node in 0..2 {
        let net = LateAnswers(Duration::from_millis(85));
        all.restart_on(node, Arc::new(net)).await;
    }
    wait_for("a leader", async || all.leader().is_some()).await;
    let cluster = all.cluster(0);
    let confirmed = wait_for("a read", async || cluster.barrier().await.is_ok());
    tokio::time::timeout(Duration::from_secs(90), confirmed).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_transfers_leadership_before_it_stops() {
    // No election timeout ends within this test, so the next leader received leadership by transfer.
    let mut all = Cluster3::start_tuned(Tuning {
        election_min: Duration::from_secs(60),
        election_max: Duration::from_secs(61),
        ..Tuning::default()
    })
    .await;
    let leader = all.leader().unwrap();
    let node = all.nodes[leader].take().unwrap();
    let other = all.cluster((leader + 1) % 3);
    node.shutdown().await;
    wait_for("the next leader", async || {
        other
            .status()
            .leader
            .is_some_and(|led| led != all.identities[leader].node)
    })
    .await;
    other.barrier().await.unwrap();
}

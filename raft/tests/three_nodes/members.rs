//! Nodes that join, fail and are replaced.

use ledger::Ledger;
use ledger::id::NodeId;
use ledger::outcome::{Outcome, Rejection};
use raft::platform::Tcp;
use raft::{Cluster, JoinToken, Joiner, join};

use crate::{Cluster3, LICENSE, acquire, sell, wait_for};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_join_token_admits_one_node_to_its_own_cluster() {
    let mut all = Cluster3::start().await;
    let token = all.token().await;
    let joiner = || Joiner {
        name: "x".to_owned(),
        peer_address: "127.0.0.1:1".to_owned(),
        api_url: "https://x".to_owned(),
        replaces: None,
    };
    let forged = JoinToken {
        ca_hash: [0; 32],
        ..token.clone()
    };
    assert!(join(&Tcp, &all.addresses[0], &forged, joiner()).await.is_err());
    let cluster = all.cluster(0);
    let audited = cluster.ledger(Ledger::audit_root);
    let wrong = JoinToken {
        secret: [0; 16],
        ..token.clone()
    };
    assert!(join(&Tcp, &all.addresses[1], &wrong, joiner()).await.is_err());
    // Rejected join requests leave nothing in the log.
    assert_eq!(cluster.ledger(Ledger::audit_root), audited);
    assert!(join(&Tcp, &all.addresses[1], &token, joiner()).await.is_ok());
    assert!(join(&Tcp, &all.addresses[1], &token, joiner()).await.is_err());
    // A fourth node remains a learner, so that it does not increase the quorum.
    wait_for("the learner", async || cluster.status().member_list.members.len() == 4).await;
    assert_eq!(cluster.status().member_list.voters(), 3);
    all.kill(2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_reports_the_tolerance_as_seen_by_the_leader() {
    let mut all = Cluster3::start().await;
    let leader = all.leader().unwrap();
    let (follower, other) = (all.cluster((leader + 1) % 3), (leader + 2) % 3);
    assert_eq!(follower.status().tolerance(), None);
    let told = follower.status_by_leader().await;
    assert_eq!(told.tolerance(), Some(1));
    assert_eq!(told.member_list.seen_by, all.identities[leader].node);
    assert!(told.member_list.members.iter().all(|member| member.lag.is_some()));

    all.kill(other);
    wait_for("the loss to be noticed", async || {
        follower.status_by_leader().await.tolerance() == Some(0)
    })
    .await;

    // The last node soon hears from no leader, and does not guess one.
    all.kill(leader);
    wait_for("no leader", async || {
        follower.status_by_leader().await.tolerance().is_none()
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_replacement_gets_a_snapshot_and_the_vote_and_the_old_node_is_rejected() {
    let mut all = Cluster3::start().await;
    let cluster = all.cluster(0);
    sell(&cluster, 50).await;
    for holder in 1..=50 {
        // Two of the nodes forward the acquire, and get the session's terms from the leader.
        let outcome = acquire(&all.cluster(usize::from(holder) % 3), holder).await;
        assert!(matches!(outcome, Outcome::Granted(allowance) if allowance.terms.is_some()));
    }
    let dead = all.identities[2].node;
    all.kill(2);
    wait_for("a snapshot", async || cluster.status().snapshot > 40).await;

    let fresh = all.join(Some(dead)).await;
    let voters = |cluster: &Cluster| -> Vec<NodeId> {
        cluster
            .status()
            .member_list
            .members
            .iter()
            .filter(|member| member.voter)
            .map(|member| member.node)
            .collect()
    };
    let new = all.identities[fresh].node;
    wait_for("the swap", async || {
        voters(&cluster).contains(&new) && !voters(&cluster).contains(&dead)
    })
    .await;
    assert_eq!(voters(&cluster).len(), 3);
    wait_for("the removal", async || {
        cluster.ledger(|ledger| ledger.node(dead).unwrap().removed_at.is_some())
    })
    .await;
    let copy = all.cluster(fresh);
    copy.barrier().await.unwrap();
    assert_eq!(copy.ledger(|ledger| ledger.seats(LICENSE).unwrap().in_use), 50);

    // The removed node returns with its old disk: its requests are rejected, and it does no harm.
    all.restart(2).await;
    let returned = all.cluster(2);
    assert!(returned.barrier().await.is_err());
    assert!(matches!(
        acquire(&cluster, 51).await,
        Outcome::Rejected(Rejection::SeatLimitReached { .. })
    ));
    assert_eq!(voters(&cluster).len(), 3);
}

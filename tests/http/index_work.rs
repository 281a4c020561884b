//! How an index follows the ledger: how much it reads, and that it loses no change. `indexes` checks the lists.

use std::cell::Cell;
use std::ops::Range;
use std::pin::pin;

use futures::FutureExt;
use futures::future::join_all;
use ledger::catalogue::{CreateCustomer, UpdateCustomer};
use ledger::command::{Command, Proposal};
use ledger::id::CustomerId;
use ledger::row::RowKey;
use ledger::{Change, Ledger};
use raft::Cluster;
use usher_api::http::sort_key::SortKey;
use usher_api::index::{Column, Indexes, Outdated};

use crate::support::TestServer;

thread_local! {
    static VALUES_READ: Cell<u32> = const { Cell::new(0) };
    static CHANGES_SEEN: Cell<u32> = const { Cell::new(0) };
}

/// A test index column that holds each customer's version number.
#[derive(Clone, Copy, PartialEq)]
struct Version {
    is_slow: bool,
}

impl Column for Version {
    type Id = CustomerId;

    fn ids(ledger: &Ledger, after: Option<CustomerId>) -> impl Iterator<Item = CustomerId> {
        ledger.customers(after).map(|customer| customer.id)
    }

    fn exists(ledger: &Ledger, id: CustomerId) -> bool {
        ledger.customer(id).is_some()
    }

    fn key(self, ledger: &Ledger, id: CustomerId) -> Option<SortKey> {
        VALUES_READ.set(VALUES_READ.get() + 1);
        Some(SortKey::number(ledger.customer(id)?.version))
    }

    fn is_slow(self) -> bool {
        self.is_slow
    }

    fn outdated_by(_: &Ledger, change: Change) -> Outdated<Self> {
        let Change::Row(RowKey::Customer(id)) = change else {
            return Outdated::None;
        };
        CHANGES_SEEN.set(CHANGES_SEEN.get() + 1);
        Outdated::One(id)
    }
}

impl Version {
    /// The number of customers that were ever changed.
    async fn changed(self, indexes: &Indexes, cluster: &Cluster) -> u64 {
        self.above(1, indexes, cluster).await
    }

    async fn above(self, version: u64, indexes: &Indexes, cluster: &Cluster) -> u64 {
        let mut index = indexes.of(cluster).await;
        index.within(self, version + 1..=u64::MAX).await.len()
    }
}

async fn propose(cluster: &Cluster, customers: Range<u128>, command: impl Fn(CustomerId) -> Command) {
    let ids = customers.map(|number| CustomerId::from_bytes(number.to_be_bytes()));
    for applied in join_all(ids.map(|id| cluster.propose(Proposal::by_system(command(id))))).await {
        applied.unwrap();
    }
}

async fn with_customers(count: u128) -> TestServer {
    let server = TestServer::start().await;
    let create = |id| {
        Command::CreateCustomer(CreateCustomer {
            id,
            name: "New".into(),
            email: None,
            reference: None,
        })
    };
    propose(server.server.node().cluster(), 0..count, create).await;
    server
}

async fn rename(cluster: &Cluster, customers: Range<u128>, times: u32) {
    for time in 0..times {
        let update = |id| {
            Command::UpdateCustomer(UpdateCustomer {
                id,
                if_version: None,
                name: Some(format!("Name {time}").into()),
                email: None,
                reference: None,
            })
        };
        propose(cluster, customers.clone(), update).await;
    }
}

#[tokio::test]
async fn index_reads_an_often_changed_row_once_and_slow_columns_only_on_demand() {
    for (is_slow, read_without_call) in [(false, 1), (true, 0)] {
        let (server, indexes, column) = (with_customers(3).await, Indexes::default(), Version { is_slow });
        let cluster = server.server.node().cluster();
        assert_eq!(column.changed(&indexes, cluster).await, 0);
        assert_eq!(VALUES_READ.take(), 3);

        rename(cluster, 0..1, 5).await;
        indexes.follow(cluster, false).await;
        assert_eq!((CHANGES_SEEN.take(), VALUES_READ.get()), (1, read_without_call));
        assert_eq!(column.changed(&indexes, cluster).await, 1);
        assert_eq!(VALUES_READ.take(), 1);
    }
}

#[tokio::test]
async fn cancelled_calls_keep_their_progress_in_building_an_index() {
    let (server, indexes) = (with_customers(1_000).await, Indexes::default());
    let (cluster, column) = (server.server.node().cluster(), Version { is_slow: false });
    let attempts = (1..30).find(|_| column.changed(&indexes, cluster).now_or_never().is_some());
    assert!(attempts.is_some_and(|attempts| attempts > 1), "{attempts:?}");
    assert_eq!(VALUES_READ.take(), 1_000);
}

#[tokio::test]
async fn index_build_stays_correct_when_the_ledgers_change_buffer_overflows() {
    let (server, indexes) = (with_customers(1_500).await, Indexes::default());
    let (cluster, column) = (server.server.node().cluster(), Version { is_slow: false });
    drop(indexes.of::<Version>(cluster).await);
    let mut build = pin!(column.changed(&indexes, cluster));
    assert!(futures::poll!(&mut build).is_pending());
    // The index build has already read this customer, and the ledger will drop this change from its buffer.
    rename(cluster, 0..1, 1).await;
    let start = cluster.ledger(|ledger| ledger.recent_changes().end());
    while cluster.ledger(|ledger| ledger.recent_changes().since(start).is_some()) {
        assert!(futures::poll!(&mut build).is_pending());
        rename(cluster, 1..1_000, 11).await;
    }
    build.await;
    assert_eq!(VALUES_READ.take(), 1_500);
    assert_eq!(column.changed(&indexes, cluster).await, 1_000);
    assert_eq!(VALUES_READ.take(), 1_000);
}

#[tokio::test]
async fn an_index_that_has_missed_changes_is_built_again() {
    let (server, indexes) = (with_customers(1_500).await, Indexes::default());
    let (cluster, column) = (server.server.node().cluster(), Version { is_slow: false });
    assert_eq!(column.changed(&indexes, cluster).await, 0);
    rename(cluster, 0..1, 1).await;
    let start = cluster.ledger(|ledger| ledger.recent_changes().end());
    while cluster.ledger(|ledger| ledger.recent_changes().since(start).is_some()) {
        rename(cluster, 1..1_000, 11).await;
    }
    assert_eq!(column.changed(&indexes, cluster).await, 1_000);
    assert_eq!(VALUES_READ.take(), 2 * 1_500);
}

#[tokio::test]
async fn index_rereads_a_row_that_changes_after_it_was_read() {
    let (server, indexes) = (with_customers(1).await, Indexes::default());
    let (cluster, column) = (server.server.node().cluster(), Version { is_slow: false });
    assert_eq!(column.changed(&indexes, cluster).await, 0);
    rename(cluster, 0..1, 1).await;
    VALUES_READ.set(0);
    let mut following = pin!(indexes.follow(cluster, false));
    while VALUES_READ.get() == 0 {
        assert!(futures::poll!(&mut following).is_pending());
    }
    rename(cluster, 0..1, 2).await;
    following.await;
    assert_eq!(column.above(2, &indexes, cluster).await, 1);
}

#[tokio::test]
async fn index_changes_seen_by_a_cancelled_call_are_applied_by_the_next_call() {
    let (server, indexes) = (with_customers(1).await, Indexes::default());
    let (cluster, column) = (server.server.node().cluster(), Version { is_slow: false });
    assert_eq!(column.changed(&indexes, cluster).await, 0);
    rename(cluster, 0..1, 1).await;
    assert_eq!(column.changed(&indexes, cluster).now_or_never(), None);
    assert_eq!(
        (CHANGES_SEEN.get(), VALUES_READ.get()),
        (1, 1),
        "it has seen the change, but not read the row"
    );
    assert_eq!(column.changed(&indexes, cluster).await, 1);
}

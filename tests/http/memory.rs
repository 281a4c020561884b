//! A node whose memory is nearly full.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use raft::platform::Tcp;
use serde_json::json;
use usher_node::limits::ApiLimits;
use usher_node::limits::memory::Others;

use crate::support::{Answer, Options, TestServer, free_address, text, until};

fn with_memory(bytes: u64) -> ApiLimits {
    ApiLimits {
        memory_bytes: Some(bytes),
        ..ApiLimits::default()
    }
}

/// Starts two nodes: one whose memory limit is already exceeded, and one without a memory limit.
pub(crate) async fn full_and_free(options: Options) -> (TestServer, TestServer) {
    let api_limits = with_memory(1 << 20);
    let full = Box::pin(TestServer::with(Options {
        api_limits,
        peer_address: free_address(),
        ..options
    }))
    .await;
    let is_full = async || (full.metric("usher_memory_full").await == Some(1.0)).then_some(());
    until("the node has measured its memory", is_full).await;
    let free = Box::pin(full.join()).await;
    let answers = async || (free.get("/products").await.status == 200).then_some(());
    until("the second node answers", answers).await;
    (full, free)
}

#[tokio::test]
async fn node_with_full_memory_starts_no_session_and_serves_running_ones() {
    let (full, free) = full_and_free(Options::default()).await;
    let sold = free.sell(json!({"seats": 1})).await;
    let acquire = json!({"license_key": sold.key, "hardware_id": "running-machine", "request_id": "the-first-request"});
    let refused = full.public("POST", "/licenses/acquire", &acquire).await;
    assert_eq!(refused.problem(503, "MEMORY_FULL")["retry_after"], 30);
    let cluster = full.get("/cluster").await.expect(200);
    assert!(cluster["impairment"].to_string().contains("is full"), "{cluster}");

    let seat = free.public("POST", "/licenses/acquire", &acquire).await.expect(200);
    let repeated = full.public("POST", "/licenses/acquire", &acquire).await.expect(200);
    assert_eq!(repeated["session_id"], seat["session_id"]);
    let rows = full.rows().len();
    full.acquire(&sold.key, "another-machine")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    assert_eq!(full.rows().len(), rows);
    full.heartbeat(&text(&seat["session_id"])).await.expect(200);
    full.release(&text(&seat["session_id"])).await.expect(200);
}

#[tokio::test]
async fn node_with_full_memory_refuses_new_licenses_but_can_still_be_administered() {
    let (full, free) = full_and_free(Options::default()).await;
    let sold = free.sell(json!({})).await;
    for (path, new) in [
        ("/customers", json!({"name": "Bolt"})),
        ("/licenses", json!({"plan": "pro", "customer": "crm-1"})),
        (
            "/licenses",
            json!({"plan": "pro", "customer": "crm-1", "late_seconds": 60}),
        ),
        // The file is the base64 of "Reference\nB\n".
        ("/imports", json!({"file": "UmVmZXJlbmNlCkIK", "plan": "pro"})),
    ] {
        full.post(path, new).await.problem(503, "MEMORY_FULL");
    }
    for node in [&free, &full] {
        let create = node.request("POST", "/customers");
        let create = create
            .header("idempotency-key", "the-same-request")
            .json(&json!({"name": "Bolt"}));
        Answer::of(create).await.expect(201);
    }
    let revoke = format!("/licenses/{}/revoke", sold.license);
    full.post(&revoke, json!({"reason": "a flood"})).await.expect(200);
    let status = free.get("/cluster").await.expect(200).to_string();
    assert!(
        status.contains("of its 1 MiB of memory. The cluster refuses new sessions"),
        "{status}"
    );
}

#[tokio::test]
async fn node_with_enough_memory_also_refuses_new_data_while_another_node_is_full() {
    let api_limits = with_memory(1 << 40);
    let large = TestServer::with(Options {
        api_limits,
        peer_address: free_address(),
        ..Options::default()
    })
    .await;
    let answers =
        async |status| (large.post("/customers", json!({"name": "Bolt"})).await.status == status).then_some(());
    let _for_the_majority = large.join().await;
    let small = large.join_with(Arc::new(Tcp), with_memory(1 << 20)).await;
    until("the large node refuses", || answers(503)).await;
    assert_eq!(large.get("/cluster/limits").await.expect(200)["memory_full"], true);
    assert_eq!(large.metric("usher_memory_full").await, Some(0.0));
    let cluster = large.server.node().cluster();
    until("a node may stop", async || {
        (cluster.status().tolerance() == Some(1)).then_some(())
    })
    .await;
    small.server.shutdown().await;
    until("the large node accepts again", || answers(201)).await;
}

#[tokio::test]
async fn an_import_is_refused_before_it_starts_if_a_smaller_node_cannot_store_it() {
    let large = TestServer::with(Options {
        api_limits: with_memory(1 << 40),
        ..Options::default()
    })
    .await;
    large.sell(json!({})).await;
    let rows: Vec<String> = (0..2_000).map(|at| format!("R{at}")).collect();
    let import = json!({"file": STANDARD.encode(format!("Reference\n{}\n", rows.join("\n"))), "plan": "pro"});
    let memory = large.server.memory();
    until("the node has measured its memory", async || memory.latest()).await;
    let refused = tokio::select! {
        refused = large.post("/imports", import) => refused,
        never = async {
            loop {
                memory.set_others(Others { spare_at: Some((1 << 20, 0)), ..Others::default() });
                tokio::task::yield_now().await;
            }
        } => never,
    };
    assert!(text(&refused.problem(503, "MEMORY_FULL")["detail"]).contains("the fullest node can spare"));
    assert_eq!(
        large.get("/licenses").await.expect(200)["items"]
            .as_array()
            .unwrap()
            .len(),
        1
    );
}

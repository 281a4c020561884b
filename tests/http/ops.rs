//! Probes and metrics.

use std::time::Duration;

use serde_json::json;
use storage::disk::Lane;
use tokio::time::Instant;

use crate::support::{Answer, SOON, TestServer, until};

async fn probe(server: &TestServer, path: &str) -> (u16, String) {
    let response = server.client.get(server.ops_url(path)).send().await.unwrap();
    (response.status().as_u16(), response.text().await.unwrap())
}

#[tokio::test]
async fn a_new_node_is_alive_and_ready() {
    let server = TestServer::start().await;
    assert_eq!(probe(&server, "/livez").await, (200, "ok\n".to_owned()));
    until("readiness", async || {
        (probe(&server, "/readyz").await.0 == 200).then_some(())
    })
    .await;
    let (status, report) = probe(&server, "/readyz?verbose").await;
    assert_eq!(status, 200);
    let checks = [
        "storage",
        "draining",
        "formed",
        "leader",
        "majority",
        "recovered",
        "member",
        "ledger",
        "signer",
    ];
    assert_eq!(report, checks.map(|check| format!("{check}: ok\n")).concat());
    let (_, report) = probe(&server, "/readyz?verbose&exclude=leader&exclude=signer").await;
    assert!(!report.contains("leader") && !report.contains("signer") && report.contains("storage"));
}

#[tokio::test]
async fn a_stalled_disk_is_reported_after_five_seconds_and_no_probe_waits_for_it() {
    let server = TestServer::start().await;
    let (resume, stalled) = std::sync::mpsc::channel::<()>();
    server.platform.disk.perform(
        Lane::Log,
        Box::new(move || {
            let _ = stalled.recv();
            Box::new(|| ())
        }),
    );
    // The disk stays stalled, so a probe that waited for it would never be answered.
    let since = Instant::now();
    let report = loop {
        let (status, report) = probe(&server, "/livez").await;
        if status != 200 || since.elapsed() > SOON {
            break report;
        }
    };
    assert!(report.contains("the disk has not responded"), "{report}");
    assert!(since.elapsed() >= Duration::from_secs(5));
    drop(resume);
    until("recovery", async || {
        (probe(&server, "/livez").await.0 == 200).then_some(())
    })
    .await;
}

#[tokio::test]
async fn unknown_check_name_in_a_health_probe_is_rejected() {
    let server = TestServer::start().await;
    assert_eq!(probe(&server, "/readyz?exclude=quorum").await.0, 400);
    assert_eq!(probe(&server, "/livez?foo").await.0, 400);
    assert_eq!(probe(&server, "/nothing").await.0, 404);
}

#[tokio::test]
async fn metrics_count_events_and_contain_no_license_id() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 1})).await;
    let seat = server.acquire(&sold.key, "laptop-fingerprint").await.expect(200);
    server
        .acquire(&sold.key, "other-fingerprint")
        .await
        .problem(409, "SEAT_LIMIT_REACHED");
    let session = seat["session_id"].as_str().unwrap();
    server.heartbeat(session).await.expect(200);
    let label = r#"{product="coditect"}"#;
    for (name, value) in [
        ("usher_acquires_total{result=\"granted\"}".to_owned(), 1.0),
        ("usher_acquires_total{result=\"SEAT_LIMIT_REACHED\"}".to_owned(), 1.0),
        ("usher_heartbeats_total{result=\"renewed\"}".to_owned(), 1.0),
        (format!("usher_seats_limit{label}"), 1.0),
        (format!("usher_seats_in_use{label}"), 1.0),
        (format!("usher_sessions_live{label}"), 1.0),
        ("usher_raft_has_leader".to_owned(), 1.0),
        ("usher_raft_is_leader".to_owned(), 1.0),
        ("usher_raft_voters".to_owned(), 1.0),
    ] {
        assert_eq!(server.metric(&name).await, Some(value), "{name}");
    }
    server.release(session).await.expect(200);
    assert_eq!(server.metric("usher_releases_total").await, Some(1.0));
    assert_eq!(server.metric(&format!("usher_seats_in_use{label}")).await, Some(0.0));

    let (_, text) = probe(&server, "/metrics").await;
    for name in [
        "usher_build_info",
        "usher_storage_fsync_duration_seconds_bucket",
        "usher_http_request_duration_seconds_sum",
        "\nprocess_cpu_seconds_total ",
        "\nprocess_resident_memory_bytes ",
    ] {
        assert!(text.contains(name), "{name} is missing");
    }
    assert!(
        text.contains(r#"route="/api/v1/licenses/acquire",method="POST",code="200""#),
        "{text}"
    );
    for secret in [&sold.license, &sold.customer, &sold.key, session] {
        assert!(!text.contains(secret), "{secret}");
    }
}

#[tokio::test]
async fn limit_metrics_exclude_suspended_licenses() {
    let server = TestServer::start().await;
    let sold = server
        .sell(json!({"seats": 5, "units": {"cores": {"amount": 8}}, "default_use": {}}))
        .await;
    let limits = async || {
        let seats = server.metric(r#"usher_seats_limit{product="coditect"}"#).await;
        let cores = r#"usher_units_limit{product="coditect",unit="cores"}"#;
        seats.zip(server.metric(cores).await)
    };
    for (change, body, expected) in [
        ("suspend", json!({"reason": "unpaid"}), (0.0, 0.0)),
        ("reinstate", json!({}), (5.0, 8.0)),
    ] {
        let path = format!("/licenses/{}/{change}", sold.license);
        server.post(&path, body).await.expect(200);
        assert_eq!(limits().await, Some(expected), "{change}");
    }
}

#[tokio::test]
async fn licenses_that_expire_soon_are_counted() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({})).await;
    let name = "usher_licenses_ending{product=\"coditect\"}";
    assert_eq!(server.metric(name).await, Some(0.0));
    let now = server.server.node().cluster().ledger(ledger::Ledger::at);
    for (days, ending) in [(29, 1.0), (31, 0.0)] {
        let end = jiff::Timestamp::from_millisecond(i64::try_from(now.ms()).unwrap() + days * 86_400_000).unwrap();
        let extend = format!("/licenses/{}/extend", sold.license);
        server
            .post(&extend, json!({"expires_at": end.to_string()}))
            .await
            .expect(200);
        assert_eq!(server.metric(name).await, Some(ending), "{days}");
    }
}

#[tokio::test]
async fn every_histogram_ends_with_an_inf_bucket_that_equals_its_count() {
    let server = TestServer::start().await;
    server.get("/cluster").await.expect(200);
    let text = server.fetch(&server.ops_url("/metrics")).await;
    let histograms: Vec<_> = text
        .lines()
        .filter_map(|line| line.strip_prefix("# TYPE ")?.strip_suffix(" histogram"))
        .collect();
    assert!(histograms.len() >= 2, "{histograms:?}");
    for name in histograms {
        let sum_of = |start: String, part: &str| {
            let lines = text
                .lines()
                .filter(|line| line.starts_with(&start) && line.contains(part));
            lines
                .map(|line| line.rsplit(' ').next().unwrap().parse::<u64>().unwrap())
                .sum::<u64>()
        };
        let count = sum_of(format!("{name}_count"), "");
        assert!(count > 0, "{name}");
        assert_eq!(sum_of(format!("{name}_bucket"), "le=\"+Inf\""), count, "{name}");
    }
}

#[tokio::test]
async fn unknown_methods_and_paths_create_no_new_labels() {
    let server = TestServer::start().await;
    for n in 0..3 {
        let method = reqwest::Method::from_bytes(format!("INVENTED{n}").as_bytes()).unwrap();
        server
            .client
            .request(method, server.url(&format!("/invented/{n}")))
            .send()
            .await
            .unwrap();
    }
    let (_, text) = probe(&server, "/metrics").await;
    assert!(!text.to_lowercase().contains("invented"), "{text}");
    let name = r#"usher_http_request_duration_seconds_count{route="unknown",method="other",code="404"}"#;
    assert_eq!(server.metric(name).await, Some(3.0));
}

#[tokio::test]
async fn metrics_are_in_the_format_that_the_scraper_asks_for() {
    let server = TestServer::start().await;
    for (accept, content_type, counter) in [
        ("*/*", "text/plain; version=0.0.4", "usher_releases_total"),
        ("text/plain;version=0.0.4", "text/plain;", "usher_releases_total"),
        (
            "application/openmetrics-text;version=1.0.0,text/plain;q=0.5",
            "application/openmetrics-text;",
            "usher_releases",
        ),
    ] {
        let answer = Answer::of(server.client.get(server.ops_url("/metrics")).header("accept", accept)).await;
        assert!(answer.header("content-type").starts_with(content_type), "{accept}");
        let text = answer.body.as_str().unwrap();
        assert!(text.contains(&format!("# TYPE {counter} counter\nusher_releases_total 0\n")));
        assert!(text.contains("# TYPE usher_build_info gauge\nusher_build_info{version="));
        assert!(!text.contains(" info\n"), "{text}");
        assert_eq!(text.ends_with("# EOF\n"), accept.contains("openmetrics"));
    }
}

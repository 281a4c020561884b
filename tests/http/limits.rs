//! Limits for clients, and what happens beyond them.

use std::time::Duration;

use ledger::id::encode_base32;
use serde_json::json;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use usher_node::limits::ApiLimits;
use usher_node::listener::ServeLimits;

use crate::support::{Answer, Options, SOON, TestServer};

async fn connect(server: &TestServer) -> TcpStream {
    TcpStream::connect(server.server.api_address()).await.unwrap()
}

/// Everything that the server still sends before it closes the connection.
async fn rest(stream: &mut TcpStream) -> String {
    let mut bytes = Vec::new();
    // Ignore the read's result, because a reset also means that the server has closed the connection.
    let _ = timeout(SOON, stream.read_to_end(&mut bytes))
        .await
        .expect("the server closes the connection");
    String::from_utf8_lossy(&bytes).into_owned()
}

#[tokio::test]
async fn a_body_that_is_too_large_is_refused_before_it_is_read() {
    let server = TestServer::start().await;
    let mut stream = connect(&server).await;
    let head = "POST /api/v1/licenses/acquire HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n";
    stream
        .write_all(format!("{head}Content-Length: 1073741824\r\n\r\n").as_bytes())
        .await
        .unwrap();
    let answer = rest(&mut stream).await;
    assert!(
        answer.starts_with("HTTP/1.1 413 ") && answer.contains("INVALID_REQUEST"),
        "{answer}"
    );
}

#[tokio::test]
async fn client_that_sends_an_oversized_body_in_full_gets_the_error_and_keeps_its_connection() {
    let server = TestServer::start().await;
    let mut stream = connect(&server).await;
    // The body is larger than the kernel's socket buffers.
    let body = vec![b' '; 32 << 20];
    for call in ["POST /api/v1/licenses/acquire", "PUT /api/v1/licenses/lic_1/rules"] {
        let head = format!("{call} HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n");
        let head = format!("{head}Content-Length: {}\r\n\r\n", body.len());
        stream.write_all(&[head.as_bytes(), &body].concat()).await.unwrap();
    }
    let last = "GET /api/v1/licenses HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    stream.write_all(last.as_bytes()).await.unwrap();
    let answers = rest(&mut stream).await;
    let statuses: Vec<&str> = answers.split("HTTP/1.1 ").skip(1).map(|rest| &rest[..3]).collect();
    assert_eq!(statuses, ["413", "401", "401"], "{answers}");
}

#[tokio::test]
async fn a_body_of_unknown_length_is_rejected_at_the_limit() {
    let server = TestServer::start().await;
    let mut stream = connect(&server).await;
    let head = "POST /api/v1/licenses/acquire HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n";
    stream
        .write_all(format!("{head}Transfer-Encoding: chunked\r\n\r\n").as_bytes())
        .await
        .unwrap();
    let chunk = format!("400\r\n{}\r\n", " ".repeat(0x400));
    let mut sent = 0;
    while sent <= 64 && stream.write_all(chunk.as_bytes()).await.is_ok() {
        sent += 1;
    }
    let answer = rest(&mut stream).await;
    assert!(answer.starts_with("HTTP/1.1 413 "), "after {sent} KiB: {answer}");
}

#[tokio::test]
async fn body_at_the_size_limit_is_accepted_and_a_longer_one_is_not() {
    let server = TestServer::start().await;
    let padded = |path: &str, bytes: usize| {
        let body = format!("{{}}{}", " ".repeat(bytes - 2));
        server
            .request("PUT", path)
            .header("Content-Type", "application/json")
            .body(body)
    };
    Answer::of(padded("/licenses/heartbeat", 65_536))
        .await
        .problem(400, "INVALID_REQUEST");
    Answer::of(padded("/licenses/heartbeat", 65_537))
        .await
        .problem(413, "INVALID_REQUEST");
    Answer::of(padded("/licenses/heartbeats", 1_048_576))
        .await
        .problem(400, "INVALID_REQUEST");
    Answer::of(padded("/licenses/heartbeats", 1_048_577))
        .await
        .problem(413, "INVALID_REQUEST");
}

#[tokio::test]
async fn a_batch_has_at_most_ten_thousand_sessions() {
    let server = TestServer::start().await;
    let ids = |count: usize| json!({"session_ids": vec!["sid_00000000000000000000000000"; count]});
    let answer = Answer::of(server.request("PUT", "/licenses/heartbeats").json(&ids(10_000)))
        .await
        .expect(200);
    assert_eq!(answer["results"].as_array().unwrap().len(), 10_000);
    let problem = Answer::of(server.request("PUT", "/licenses/heartbeats").json(&ids(10_001))).await;
    assert_eq!(
        problem.problem(400, "INVALID_REQUEST")["errors"][0]["field"],
        "session_ids"
    );
}

#[tokio::test]
async fn a_body_that_does_not_arrive_times_out() {
    let limits = ApiLimits {
        body_within: Duration::from_millis(200),
        ..ApiLimits::default()
    };
    let server = TestServer::with(Options {
        api_limits: limits,
        ..Options::default()
    })
    .await;
    let mut stream = connect(&server).await;
    let head = "POST /api/v1/licenses/acquire HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n";
    stream
        .write_all(format!("{head}Content-Length: 100\r\n\r\n{{").as_bytes())
        .await
        .unwrap();
    let answer = rest(&mut stream).await;
    assert!(
        answer.starts_with("HTTP/1.1 408 ") && answer.contains("INVALID_REQUEST"),
        "{answer}"
    );
}

fn impatient() -> Options {
    let serve_limits = ServeLimits {
        head_within: Duration::from_millis(300),
        idle_max: Duration::from_millis(900),
        ..ServeLimits::default()
    };
    Options {
        serve_limits,
        ..Options::default()
    }
}

#[tokio::test]
async fn slow_request_head_times_out() {
    let server = TestServer::with(impatient()).await;
    let mut stream = connect(&server).await;
    let started = Instant::now();
    stream
        .write_all(b"GET /api/v1/products HTTP/1.1\r\nHost: a\r\n")
        .await
        .unwrap();
    while stream.write_all(b"X-Slow: 1\r\n").await.is_ok() {
        assert!(started.elapsed() < SOON, "a slow head holds its connection");
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test]
async fn a_refused_body_that_never_ends_is_cut_off() {
    let server = TestServer::with(impatient()).await;
    let mut stream = connect(&server).await;
    let head = "POST /api/v1/licenses/acquire HTTP/1.1\r\nHost: a\r\nContent-Length: 1073741824\r\n\r\n";
    let trickle = async {
        let mut next = head.as_bytes();
        while stream.write_all(next).await.is_ok() {
            next = b" ";
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(SOON, trickle).await.expect("the server closes the connection");
}

#[tokio::test]
async fn a_silent_connection_is_closed() {
    let server = TestServer::with(impatient()).await;
    let started = Instant::now();
    let mut stream = connect(&server).await;
    rest(&mut stream).await;
    assert!(
        started.elapsed() >= Duration::from_millis(800),
        "{:?}",
        started.elapsed()
    );
}

#[tokio::test]
async fn an_idle_connection_stays_open_between_requests_until_its_timeout() {
    let mut options = impatient();
    options.serve_limits.idle_max = Duration::from_secs(4);
    let server = TestServer::with(options).await;
    let mut stream = connect(&server).await;
    let mut answer = [0; 4_096];
    // Each pause is longer than the timeout for request headers, and together they are longer than the idle timeout.
    for pause_ms in [0].into_iter().chain([500; 9]) {
        tokio::time::sleep(Duration::from_millis(pause_ms)).await;
        stream
            .write_all(b"GET /api/v1/nothing HTTP/1.1\r\nHost: a\r\n\r\n")
            .await
            .unwrap();
        let read = timeout(SOON, stream.read(&mut answer)).await.unwrap().unwrap();
        assert!(answer[..read].starts_with(b"HTTP/1.1 404 "));
    }
}

#[tokio::test]
async fn oversized_request_head_is_rejected() {
    let server = TestServer::start().await;
    let mut stream = connect(&server).await;
    let head = format!(
        "GET /api/v1/products HTTP/1.1\r\nHost: a\r\nX-Long: {}\r\n\r\n",
        "x".repeat(17_000)
    );
    let _ = stream.write_all(head.as_bytes()).await;
    let answer = rest(&mut stream).await;
    assert!(answer.is_empty() || answer.starts_with("HTTP/1.1 431 "), "{answer}");
}

#[tokio::test]
async fn requests_with_unknown_license_keys_are_rate_limited_and_valid_keys_are_not() {
    let limits = ApiLimits {
        failed_lookups_burst: 3,
        failed_lookups_per_minute: 6,
        ..ApiLimits::default()
    };
    let server = TestServer::with(Options {
        api_limits: limits,
        ..Options::default()
    })
    .await;
    let sold = server.sell(json!({})).await;
    let stranger = |n: u8| pasted::LicenseKey::new("CODITECT", [n; 16]).reveal().to_owned();
    for n in 0..3 {
        server
            .acquire(&stranger(n), "laptop-fingerprint")
            .await
            .problem(404, "LICENSE_NOT_FOUND");
    }
    let answer = server.acquire(&stranger(3), "laptop-fingerprint").await;
    let retry_after: u64 = answer.header("retry-after").parse().unwrap();
    assert!((1..=10).contains(&retry_after), "{retry_after}");
    assert_eq!(answer.problem(429, "RATE_LIMITED")["retry_after"], retry_after);
    let request = server
        .client
        .get(server.url("/products"))
        .bearer_auth(format!("usher_{}", "0".repeat(32)));
    Answer::of(request).await.problem(429, "RATE_LIMITED");

    for n in 0..20 {
        let seat = server.acquire(&sold.key, "laptop-fingerprint").await;
        assert!(matches!(seat.status, 200 | 409), "{n}: {}", seat.body);
        server.get("/products").await.expect(200);
    }
}

#[tokio::test]
async fn behind_a_trusted_proxy_each_client_ip_has_its_own_rate_limit() {
    let options = |proxies: &str| Options {
        api_limits: ApiLimits {
            failed_sign_ins_burst: 2,
            ..ApiLimits::default()
        },
        proxies: usher_node::listener::TrustedProxies {
            networks: proxies.parse().unwrap(),
            header: None,
        },
        ..Options::default()
    };
    for (proxies, status_of_another) in [("127.0.0.1", 401), ("", 429)] {
        let server = TestServer::with(options(proxies)).await;
        let sign_in = async |client: &str, email: &str| {
            let body = json!({"email": email, "password": "a wrong password"});
            let call = server.client.post(server.url("/logins")).json(&body);
            // The client forges the first address of `X-Forwarded-For`.
            let call = call.header("x-forwarded-for", format!("192.0.2.99, {client}"));
            Answer::of(call).await.status
        };
        for person in ["a@example.com", "b@example.com"] {
            assert_eq!(sign_in("192.0.2.1", person).await, 401);
        }
        assert_eq!(sign_in("192.0.2.1", "c@example.com").await, 429);
        assert_eq!(
            sign_in("192.0.2.2", "c@example.com").await,
            status_of_another,
            "{proxies:?}"
        );
    }
}

#[tokio::test]
async fn laptops_that_wake_after_a_weekend_are_not_rate_limited() {
    let server = TestServer::start().await;
    server.sell(json!({})).await;
    let forgotten = |n: u128| format!("sid_{}", encode_base32(&n.to_be_bytes()));
    for n in 0..250 {
        server.heartbeat(&forgotten(n)).await.problem(404, "SESSION_NOT_FOUND");
        assert_eq!(server.release(&forgotten(n)).await.expect(200)["released"], false);
    }
}

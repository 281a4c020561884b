//! Connection limits: an idle connection must never keep a client from getting a seat.

use std::net::Ipv4Addr;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;
use usher_node::listener::{ServeLimits, TrustedProxies};

use crate::support::{Options, SOON, TestServer, until};

const REQUEST: &[u8] = b"GET /api/v1/nothing HTTP/1.1\r\nHost: a\r\n\r\n";
const PROXY: u8 = 9;
fn address(last: u8) -> Ipv4Addr {
    Ipv4Addr::new(127, 0, 0, last)
}

async fn limited(connections_max: usize, connections_per_source_max: usize) -> TestServer {
    TestServer::with(Options {
        serve_limits: ServeLimits {
            connections_max,
            connections_per_source_max,
            ..ServeLimits::default()
        },
        proxies: TrustedProxies {
            networks: address(PROXY).to_string().parse().unwrap(),
            header: None,
        },
        ..Options::default()
    })
    .await
}

async fn connect(server: &TestServer, from: u8) -> TcpStream {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind((address(from), 0).into()).unwrap();
    socket.connect(server.server.api_address()).await.unwrap()
}

/// Whether the server answers a request on this connection.
async fn answers(stream: &mut TcpStream) -> bool {
    let mut answer = [0; 4_096];
    let _ = stream.write_all(REQUEST).await;
    let read = timeout(SOON, stream.read(&mut answer)).await.unwrap();
    answer[..read.unwrap_or(0)].starts_with(b"HTTP/1.1 404 ")
}

/// Opens a connection, completes one request on it, and leaves it idle.
async fn idle(server: &TestServer, from: u8) -> TcpStream {
    let mut stream = connect(server, from).await;
    assert!(answers(&mut stream).await, "a connection from {from} was refused");
    stream
}

#[tokio::test]
async fn at_the_connection_limit_the_address_with_the_most_idle_ones_is_evicted_and_proxies_last() {
    let server = limited(6, 6).await;
    let mut open = Vec::new();
    for from in [PROXY, PROXY, PROXY, 2, 3, 3, 4, 5] {
        open.push(idle(&server, from).await);
    }
    let mut is_open = Vec::new();
    for stream in &mut open {
        is_open.push(answers(stream).await);
    }
    assert_eq!(is_open, [true, true, true, false, false, true, true, true]);
    assert_eq!(server.metric("usher_connections_evicted_total").await, Some(2.0));
}

#[tokio::test]
async fn ip_address_at_its_connection_limit_evicts_its_own_idle_connection() {
    let server = limited(100, 1).await;
    let (mut other, mut own) = (idle(&server, 2).await, idle(&server, 3).await);
    idle(&server, 3).await;
    assert_eq!((answers(&mut other).await, answers(&mut own).await), (true, false));
}

#[tokio::test]
async fn connection_with_an_incomplete_request_becomes_evictable_after_two_seconds_and_refusals_are_reported() {
    let server = limited(3, 4).await;
    let body =
        b"PUT /api/v1/licenses/heartbeat HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n{";
    let mut stalled = Vec::new();
    for sent in [&b""[..], &REQUEST[..9], body] {
        stalled.push(connect(&server, 2).await);
        stalled.last_mut().unwrap().write_all(sent).await.unwrap();
    }
    assert!(!answers(&mut connect(&server, 2).await).await);
    // Another address takes the place of the silent connection at once.
    let _other = idle(&server, 3).await;

    // The connection that asks for the metrics is not idle.
    let are_idle = async || {
        server
            .metric("usher_connections_idle")
            .await
            .filter(|idle| *idle >= 3.0)
    };
    until("idle connections", are_idle).await;
    let notices = server.get("/cluster").await.expect(200)["notices"].to_string();
    let explained = [
        "refused a connection",
        "all 3 connections",
        "Raise limits.connections_max",
    ];
    assert!(explained.iter().all(|part| notices.contains(part)), "{notices}");
}

#[tokio::test]
async fn connection_without_a_whole_request_gives_way_to_another_address_at_once() {
    let server = limited(3, 3).await;
    let mut stalled = Vec::new();
    for _ in 0..3 {
        let mut stream = connect(&server, 2).await;
        let head = "PUT /api/v1/licenses/heartbeat HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 9\r\n";
        stream
            .write_all(format!("{head}Expect: 100-continue\r\n\r\n").as_bytes())
            .await
            .unwrap();
        // The server now waits for the body.
        stream.read_exact(&mut [0; 12]).await.unwrap();
        stalled.push(stream);
    }
    idle(&server, 3).await;
}

#[tokio::test]
async fn http2_requests_with_a_body_are_limited_on_all_connections_together() {
    const HEADERS: u8 = 1;
    let frame = |kind, flags, stream, payload: &[u8]| {
        [
            &[0, 0, u8::try_from(payload.len()).unwrap(), kind, flags, 0, 0, 0, stream],
            payload,
        ]
        .concat()
    };
    // In HPACK: POST, http, the path, the host, and the type of the body.
    let head = b"\x83\x86\x04\x18/api/v1/licenses/acquire\x01\x01a\x0f\x10\x10application/json";
    let server = limited(8, 8).await;
    let mut stream = connect(&server, 2).await;
    let mut sent = [&b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"[..], &frame(4, 0, 0, &[])].concat();
    sent.extend(
        [1, 3, 5, 7]
            .into_iter()
            .flat_map(|number| frame(HEADERS, 4, number, head)),
    );
    stream.write_all(&sent).await.unwrap();
    let mut received = [0; 9];
    while received[3] != HEADERS {
        stream.read_exact(&mut vec![0; received[2].into()]).await.unwrap();
        timeout(SOON, stream.read_exact(&mut received)).await.unwrap().unwrap();
    }
    assert_eq!(received[8], 7, "the first stream that is answered");
}

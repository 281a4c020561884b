//! Counts the allocations of a node for a whole call. The node's disk threads are not counted.

use std::fmt::Write as _;

use futures::future::join_all;
use ledger::Ledger;
use ledger::time::Span;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};
use usher_api::Timestamp;

use crate::support::{TestServer, text};

/// The number of calls that are batched into one log entry. 64 concurrent clients produce about this many.
const WIDTH: usize = 32;

/// Ticks and workers allocate too, so the round with the fewest allocations counts.
const ROUNDS: usize = 6;

/// The expected number of allocations and allocated bytes for each call. Update them when a change is intended. About
/// 8 KB of each call are a new read buffer of hyper.
const RECORDED: [(&str, [u64; 2]); 4] = [
    ("acquire", [92, 27_400]),
    ("heartbeat", [37, 18_000]),
    ("release", [31, 17_600]),
    ("check", [170, 29_300]),
];

/// A server that runs only when the test drives it, so that it receives all calls of a round at once.
struct Lockstep {
    server: TestServer,
    connections: Vec<(TcpStream, Vec<u8>)>,
    runtime: Runtime,
}

impl Lockstep {
    fn start() -> Self {
        let runtime = Builder::new_current_thread().enable_all().build().unwrap();
        let server = runtime.block_on(TestServer::start());
        let connect = || runtime.block_on(TcpStream::connect(server.server.api_address()));
        let connections = (0..WIDTH).map(|_| (connect().unwrap(), Vec::with_capacity(1 << 16)));
        Self {
            connections: connections.collect(),
            server,
            runtime,
        }
    }

    /// Returns the allocations and bytes of a call, and all answers.
    fn run(&mut self, requests: &[String], width: usize) -> ([u64; 2], Vec<Value>) {
        let (mut least, mut answers) = ([u64::MAX; 2], Vec::new());
        for round in requests.chunks(width) {
            let connections = &mut self.connections[..width];
            let heap = allocation_counter::measure(|| self.runtime.block_on(exchange(connections, round)));
            least = least.min([heap.count_total, heap.bytes_total].map(|sum| sum / width as u64));
            for (_, answer) in connections {
                assert!(
                    answer.starts_with(b"HTTP/1.1 200"),
                    "{}",
                    String::from_utf8_lossy(answer)
                );
                answers.push(serde_json::from_slice(body(answer).unwrap()).unwrap());
            }
        }
        (least, answers)
    }
}

/// Sends the requests and reads the answers. This function allocates nothing itself.
async fn exchange(connections: &mut [(TcpStream, Vec<u8>)], requests: &[String]) {
    for ((stream, answer), request) in connections.iter_mut().zip(requests) {
        answer.clear();
        stream.write_all(request.as_bytes()).await.unwrap();
    }
    for (stream, answer) in connections {
        while body(answer).is_none() {
            assert_ne!(stream.read_buf(answer).await.unwrap(), 0);
        }
    }
}

/// Returns the body of an HTTP answer, or `None` if the answer is incomplete.
fn body(answer: &[u8]) -> Option<&[u8]> {
    let (head, body) = str::from_utf8(answer).ok()?.split_once("\r\n\r\n")?;
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: "))?;
    (length.parse() == Ok(body.len())).then_some(body.as_bytes())
}

fn request(call: &str, headers: &[(&str, String)], body: &Value) -> String {
    let (method, path) = call.split_once(' ').unwrap();
    let mut text = format!("{method} /api/v1{path} HTTP/1.1\r\nHost: usher\r\n");
    for (name, value) in headers {
        write!(text, "{name}: {value}\r\n").unwrap();
    }
    if body.is_null() {
        return text + "\r\n";
    }
    let body = body.to_string();
    text + &format!(
        "Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
}

/// Builds an acquire or a permit check, with the headers that a current SDK sends.
fn from_computer(call: &str, number: usize, mut body: Value) -> String {
    let part = |place: usize| format!("{:032x}", number * 4 + place);
    let headers = [
        ("Usher-Protocol", "2".to_owned()),
        ("Usher-Machine", format!("{number:064x}")),
        ("Usher-Hardware", [0, 1, 2].map(part).join(",")),
        ("Usher-Nonce", part(3)),
    ];
    body["hardware_id"] = json!(format!("{number:064}"));
    body["client"] = json!({
        "app": "Studio", "version": "4.2.0", "os": "Linux", "sdk": "usher-python/0.4.0",
        "hostname": format!("desk-{number:07}"), "instance": part(0),
    });
    request(call, &headers, &body)
}

#[test]
fn allocations_of_seat_calls_match_the_recorded_counts() {
    let mut node = Lockstep::start();
    let (key, home_key) = node.runtime.block_on(async {
        let sold = node.server.sell(json!({"seats": 1_000})).await;
        let home = json!({"product": "coditect", "code": "home", "name": "Home", "seats": 1_000, "seat": "activation"});
        node.server.post("/plans", home).await.expect(201);
        let license = json!({"plan": "home", "customer": "crm-1"});
        let license = node.server.post("/licenses", license).await.expect(201);
        (sold.key, text(&license["license_key"]))
    });
    let mut run = |make: &dyn Fn(usize) -> String| node.run(&(0..WIDTH * ROUNDS).map(make).collect::<Vec<_>>(), WIDTH);
    let acquire = |key: &str, number| {
        let body = json!({"license_key": key, "request_id": format!("req_{number:032}")});
        from_computer("POST /licenses/acquire", number, body)
    };
    let (acquired, seats) = run(&|number| acquire(&key, number));
    let session = |number: usize| json!({"session_id": seats[number]["session_id"]});
    let protocol = [("Usher-Protocol", "2".to_owned())];
    let (renewed, _) = run(&|number| request("PUT /licenses/heartbeat", &protocol, &session(number)));
    let (released, _) = run(&|number| request("POST /licenses/release", &protocol, &session(number)));
    let (_, permits) = run(&|number| acquire(&home_key, number));
    let permit = |number: usize| json!({"permit": permits[number]["permit"]});
    let (checked, _) = run(&|number| from_computer("POST /activations/check", number, permit(number)));

    let counted = [acquired, renewed, released, checked];
    let is_near = |(counted, recorded): (&u64, &u64)| counted.abs_diff(*recorded) <= 1 + recorded / 25;
    let recorded = RECORDED.iter().flat_map(|(_, counts)| counts);
    assert!(counted.iter().flatten().zip(recorded).all(is_near), "{counted:?}");
}

#[test]
fn the_overview_does_not_read_each_license() {
    let mut node = Lockstep::start();
    node.runtime.block_on(node.server.sell(json!({"seats": 5})));
    let token = [("Authorization", format!("Bearer {}", node.server.token))];
    let now = node.server.server.node().cluster().ledger(Ledger::at);
    let license =
        json!({"plan": "pro", "customer": "crm-1", "expires_at": Timestamp(now.after(Span::from_secs(86_400)))});
    let [few, many] = [20, 400].map(|added| {
        let added = (0..added).map(|_| node.server.post("/licenses", license.clone()));
        for answer in node.runtime.block_on(join_all(added)) {
            answer.expect(201);
        }
        let ([allocations, _], _) = node.run(&vec![request("GET /summary", &token, &Value::Null); ROUNDS], 1);
        allocations
    });
    assert!(many < few + 100, "{few} and {many}");
}

//! The fake server's socket and its controls.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::thread::Builder;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use super::activations::OfflineFor;
use super::clock::ManualClock;
use super::http::{Answer, Request, problem};
use super::ledger::{LICENSE_KEY, Ledger, TRIAL_KEY};
use crate::digest::{hex, random};
use crate::options::Options;
use crate::seat::Entitlement;

/// A license server in this process, with real HTTP and real signatures. It has one license of the default plan: one
/// seat, a heartbeat every five minutes, and a day of offline grace. The product is `coditect`.
pub struct FakeUsher {
    address: SocketAddr,
    state_dir: PathBuf,
    clock: ManualClock,
    served: Arc<Mutex<Served>>,
}

struct Served {
    ledger: Ledger,
    is_reachable: bool,
}

impl FakeUsher {
    /// The product's code.
    pub const PRODUCT: &str = "coditect";
    /// The key of the license.
    pub const LICENSE_KEY: &str = LICENSE_KEY;
    /// The key of a trial of 14 days, for [`Options::trial_key`].
    pub const TRIAL_KEY: &str = TRIAL_KEY;

    /// Creates keys and listens on the loopback address.
    pub fn start() -> io::Result<Self> {
        let (listener, clock) = (TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?, ManualClock::new());
        let served = Arc::new(Mutex::new(Served {
            ledger: Ledger::new(seconds(&clock)),
            is_reachable: true,
        }));
        let state_dir = std::env::temp_dir().join(format!("fake-usher-{}", hex(&random::<8>())));
        let (address, weak, theirs) = (listener.local_addr()?, Arc::downgrade(&served), clock.clone());
        crate::system::spawn(Builder::new().name("usher-fake".to_owned()), move || {
            for stream in listener.incoming().flatten() {
                if weak.strong_count() == 0 {
                    return;
                }
                // Serve each call on its own thread, because a long poll blocks.
                let (served, clock) = (weak.clone(), theirs.clone());
                let thread = Builder::new().name("usher-fake-call".to_owned());
                let _ = crate::system::spawn(thread, move || drop(serve(&stream, &served, &clock)));
            }
        })?;
        Ok(Self {
            address,
            state_dir,
            clock,
            served,
        })
    }

    /// The options for a seat of this server, with its clock and a temporary state directory.
    pub fn options(&self) -> Options {
        let options = Options::new()
            .license_key(LICENSE_KEY)
            .url(format!("http://{}", self.address));
        let options = options
            .root(&self.served().ledger.root)
            .hardware_id("machine-of-the-test");
        // The manual clock does not move while an acquire waits. The tiny timeout makes a failed acquire end after its
        // first round.
        options
            .state_dir(&self.state_dir)
            .clock(&self.clock)
            .acquire_timeout(Duration::from_millis(1))
    }

    /// The text for [`Options::product_file`]. Its variables have the prefix `FAKE`.
    pub fn product_file(&self) -> String {
        let ledger = &self.served().ledger;
        let file = serde_json::json!({
            "product": Self::PRODUCT,
            "urls": [format!("http://{}", self.address)],
            "variable_prefix": "FAKE",
            "root": ledger.root.parse::<serde_json::Value>().ok(),
            "trial_key": ledger.offline_for.map(|_| TRIAL_KEY),
        });
        file.to_string()
    }

    /// Where the server listens.
    pub const fn address(&self) -> SocketAddr {
        self.address
    }

    /// The clock of the server and its clients.
    pub const fn clock(&self) -> &ManualClock {
        &self.clock
    }

    /// Sets the number of seats.
    pub fn set_seats(&self, seats: usize) {
        self.served().ledger.pool.seats = seats;
    }

    /// Sets the amount of a unit, which adds up over sessions.
    pub fn set_unit(&self, name: &str, amount: u64) {
        self.served().ledger.pool.amounts.insert(name.to_owned(), amount);
    }

    /// Adds a meter, or changes it and keeps what is used. An `allowance` of `None` is unlimited, and `offline` is how
    /// much a process may hold for use without the server. The meter is never reset, and has no overage.
    pub fn set_meter(&self, name: &str, allowance: Option<u64>, offline: u64) {
        let mut served = self.served();
        let meter = served
            .ledger
            .meters
            .meters
            .entry(name.to_ascii_lowercase())
            .or_default();
        (meter.allowance, meter.offline) = (allowance, offline);
    }

    /// How much of a meter the clients have reported. [`Seat::meter`](crate::Seat::meter) and a release report at once.
    pub fn meter_used(&self, name: &str) -> u64 {
        let meters = &self.served().ledger.meters.meters;
        meters.get(&name.to_ascii_lowercase()).map_or(0, |meter| meter.used)
    }

    /// Switches the license from floating seats to activations, which are checked once a day.
    pub fn use_activations(&self, offline_for: OfflineFor) {
        self.served().ledger.offline_for = Some(offline_for);
    }

    /// Ends an activation, as a person does in the portal. The machine learns of it at its next check.
    pub fn end_activation(&self, id: &str) {
        self.served().ledger.machines.retain(|machine| machine.id != id);
    }

    /// Sets the end of the license's updates, from the next answer on.
    pub fn set_updates_until(&self, end: SystemTime) {
        let since_1970 = end.duration_since(UNIX_EPOCH).unwrap_or_default();
        self.served().ledger.updates_until = Some(trust::UnixSeconds::new(since_1970.as_secs()));
    }

    /// Sets the plan's idle time, from the next answer on.
    pub fn set_idle(&self, time: Duration) {
        self.served().ledger.idle_seconds = Some(time.as_secs().try_into().unwrap_or(u32::MAX));
    }

    /// Adds an entitlement, from the next answer on.
    pub fn set_entitlement(&self, name: &str, value: Entitlement) {
        self.served().ledger.entitlements.insert(name.to_owned(), value);
    }

    /// Sets whether the server is reachable. An unreachable server closes every connection without an answer.
    pub fn set_reachable(&self, is_reachable: bool) {
        self.served().is_reachable = is_reachable;
    }

    /// Refuses acquires, heartbeats and checks, as in `refuse(403, "LICENSE_EXPIRED")`, until [`allow`](Self::allow).
    pub fn refuse(&self, status: u16, code: &str) {
        self.served().ledger.refusal = Some(problem(status, code));
    }

    /// Ends [`refuse`](Self::refuse).
    pub fn allow(&self) {
        self.served().ledger.refusal = None;
    }

    /// How many seats are held or activated.
    pub fn seats_in_use(&self) -> usize {
        let ledger = &self.served().ledger;
        ledger.pool.holders(seconds(&self.clock)).len() + ledger.listed().len()
    }

    /// How many requests wait in the queue.
    pub fn waiting(&self) -> usize {
        self.served().ledger.pool.tickets.len()
    }

    fn served(&self) -> MutexGuard<'_, Served> {
        self.served.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for FakeUsher {
    fn drop(&mut self) {
        // Drop the ledger, and wake the listening thread with a last connection. The thread then finds the ledger gone
        // and ends.
        self.served = Arc::new(Mutex::new(Served {
            ledger: Ledger::new(0),
            is_reachable: false,
        }));
        let _ = TcpStream::connect(self.address);
        let _ = std::fs::remove_dir_all(&self.state_dir);
    }
}

fn seconds(clock: &ManualClock) -> u64 {
    Duration::try_from_secs_f64(clock.reading().wall)
        .unwrap_or_default()
        .as_secs()
}

/// Answers a request, or returns `None` if the server is unreachable or closed. A long poll is held until its ticket
/// changes, or until its seconds have passed on the manual or the real clock.
fn answer(request: &Request, served: &Weak<Mutex<Served>>, clock: &ManualClock) -> Option<Answer> {
    let held_for = request.body["seconds"].as_u64().unwrap_or_default();
    let (ends, begun) = (seconds(clock) + held_for, Instant::now());
    loop {
        let (status, answer) = {
            let served = served.upgrade()?;
            let mut served = served.lock().unwrap_or_else(PoisonError::into_inner);
            served
                .is_reachable
                .then(|| served.ledger.answer(request, seconds(clock)))?
        };
        let is_unchanged = answer["ready"] == false && answer["position"] == request.body["position"];
        if !is_unchanged || seconds(clock) >= ends || begun.elapsed().as_secs() >= held_for {
            return Some((status, answer));
        }
        std::thread::sleep(Duration::from_millis(5));
    }
}

fn serve(mut stream: &TcpStream, served: &Weak<Mutex<Served>>, clock: &ManualClock) -> io::Result<()> {
    stream.set_read_timeout(Some(Duration::from_secs(10)))?;
    let mut reader = BufReader::new(stream);
    let head: Vec<String> = (&mut reader)
        .lines()
        .map_while(Result::ok)
        .take_while(|line| !line.is_empty())
        .collect();
    let mut request = Request {
        head,
        body: serde_json::Value::Null,
    };
    let length = request.header("content-length").and_then(|length| length.parse().ok());
    request.body = serde_json::from_reader(reader.take(length.unwrap_or(0)))?;
    let Some((status, answer)) = answer(&request, served, clock) else {
        return Ok(());
    };
    let answer = answer.to_string();
    let headers = format!(
        "Content-Type: application/json\r\nContent-Length: {}\r\nConnection: close",
        answer.len()
    );
    stream.write_all(format!("HTTP/1.1 {status} Fake\r\n{headers}\r\n\r\n{answer}").as_bytes())
}

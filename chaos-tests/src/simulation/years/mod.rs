//! A cluster that is left alone for years: a vendor's in odd seeds, and a site in most even ones.
//!
//! Time passes in jumps of all wall clocks. At most one of them is wrong. `events` has what happens, and `invariants` what
//! must hold after each event.

mod events;
mod invariants;

use std::cell::OnceCell;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use anyhow::{Context, Result, ensure};
use futures::future::LocalBoxFuture;
use hyper::Method;
use ledger::time::At;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::time::timeout;
use trust::{RootKeyFile, UnixSeconds};
use usher_node::founding::{Founding, make_keys};

use super::drill::{Drill, NODES};
use super::http::{ASKED_WITHIN, http};
use super::outcome::Outcome;
use super::setup::{Sold, set_up};
use super::stage;
use super::surroundings::{EPOCH_MS, SimulatedEntropy};
use super::world::Trace;
use crate::checks::Guarantees;

const DAY_MS: u64 = 86_400_000;
const EVENTS: usize = 8;

/// Runs the years of `seed`. With `loud`, prints every event on standard error.
pub fn years(seed: u64, loud: bool) -> Outcome {
    stage::seeded(seed, loud, |world| {
        let (sim, machines) = stage::build(seed, world, &NODES.map(str::to_owned))?;
        // A cluster of version 1 cannot be a site.
        let is_site = seed.is_multiple_of(2);
        let mut life = Life::new(Drill::new(sim, world, machines), is_site)?;
        let broken = life.play().err().map(|error| format!("{error:#}"));
        Ok((Vec::from_iter(broken), stage::end(world, &life.drill.machines)))
    })
}

/// The cluster, and what its operator and its vendor know.
struct Life {
    drill: Drill,
    /// The queue of calls for the single client host. More hosts would slow every step of the simulation.
    calls: mpsc::UnboundedSender<LocalBoxFuture<'static, ()>>,
    root: RootKeyFile,
    is_site: bool,
    admin_token: String,
    license_key: String,
    /// How far the true time has jumped.
    jumped_ms: u64,
    /// The machine whose clock is wrong, and by how much.
    wrong_clock: Option<(&'static str, i64)>,
    /// The installed grant.
    grant: Option<String>,
    /// An API token that a simulated integration uses, and its expiry time.
    token: Option<(String, At)>,
}

impl Life {
    fn new(mut drill: Drill, is_site: bool) -> Result<Self> {
        let first = Founding {
            name: "n1".to_owned(),
            peer_address: "n1".to_owned(),
            api_url: "n1".to_owned(),
            root_key: None,
        };
        let entropy = SimulatedEntropy(Arc::clone(&drill.world));
        let (mut keys, root) = make_keys(&first, &entropy, UnixSeconds::new(EPOCH_MS / 1_000))?;
        keys.secrets.chain.retain(|_| !is_site);
        drill.machine("n1", |machine| machine.keys = Some(keys));
        let has_no_time_server = !drill.one_in(3);
        for name in NODES {
            drill.machine(name, |it| {
                it.clock.is_wrong.store(has_no_time_server, Ordering::Relaxed);
            });
        }
        let (calls, mut next) = mpsc::unbounded_channel::<LocalBoxFuture<'static, ()>>();
        drill.sim.client("caller", async move {
            while let Some(call) = next.recv().await {
                call.await;
            }
            Ok(())
        });
        Ok(Self {
            drill,
            calls,
            root: root.context("a new root key")?,
            is_site,
            admin_token: String::new(),
            license_key: String::new(),
            jumped_ms: 0,
            wrong_clock: None,
            grant: None,
            token: None,
        })
    }

    fn play(&mut self) -> Result<()> {
        self.open()?;
        for _ in 0..EVENTS {
            self.happen()?;
            self.settle()?;
            self.check_invariants()?;
        }
        self.check_way_back()
    }

    fn open(&mut self) -> Result<()> {
        let (machines, world) = (Rc::clone(&self.drill.machines), Arc::clone(&self.drill.world));
        let sold = Sold {
            terms: Guarantees {
                seats: 1,
                ttl: 30_000_000,
            },
            clients: 0,
            devices: 0,
        };
        let made = self
            .drill
            .perform("the setup", async move { set_up(&machines, &world, &[sold]).await })?;
        (self.admin_token, self.license_key) = (made.admin_token.clone(), made.license_keys[0].clone());
        self.renew(&NODES)?;
        self.settle()?;
        if self.is_site {
            let pool = self.must(Method::POST, "/grant/pools", json!({"name": "All", "plan": "cad:pro"}))?;
            pool["license_key"]
                .as_str()
                .context("a key")?
                .clone_into(&mut self.license_key);
        }
        let end = At::from_ms((self.now().ms() / DAY_MS + 35 + self.drill.world.below(30)) * DAY_MS);
        let token = json!({"name": "program", "scope": "admin", "expires_at": usher_api::Timestamp(end)});
        let made = self.must(Method::POST, "/tokens", token)?;
        self.token = Some((made["token"].as_str().context("a token")?.to_owned(), end));
        self.settle()
    }

    /// The true time.
    fn now(&self) -> At {
        At::from_ms(EPOCH_MS + self.jumped_ms + self.drill.now() / 1_000)
    }

    fn running(&self) -> Vec<&'static str> {
        NODES
            .into_iter()
            .filter(|name| self.drill.machine(name, |machine| machine.up))
            .collect()
    }

    /// Waits until the running nodes have a leader that knows their clocks. Then makes a call with the API token.
    fn settle(&mut self) -> Result<()> {
        let running = self.running();
        for attempt in 0.. {
            ensure!(attempt < 100, "the running nodes do not settle");
            self.drill.pass(500, 600)?;
            let status = self.ask(Method::GET, "/cluster", Value::Null)?.unwrap_or_default();
            if status["tolerance"] == running.len() - 2 && status["system_time"].is_string() {
                break;
            }
        }
        if let Some((token, _)) = self.token.clone() {
            self.call(running[0], Method::GET, "/products", (Some(token), Value::Null))?;
        }
        self.drill.pass(1_000, 1_100)
    }

    /// One call with this token and body; `None` unless it succeeds.
    fn call(
        &mut self,
        node: &'static str,
        method: Method,
        path: &str,
        (token, body): (Option<String>, Value),
    ) -> Result<Option<Value>> {
        let (what, path, world) = (
            format!("{method} {path} at {node}"),
            format!("/api/v1{path}"),
            Arc::clone(&self.drill.world),
        );
        let answer = Rc::new(OnceCell::new());
        let shared = Rc::clone(&answer);
        let call = async move {
            match timeout(ASKED_WITHIN, http(node, method, &path, token.as_deref(), &body)).await {
                Ok(Ok((true, answer))) => drop(shared.set(answer)),
                other => world.note(Trace::Events, format!("{other:?}").as_bytes()),
            }
        };
        ensure!(self.calls.send(Box::pin(call)).is_ok(), "the caller has ended");
        self.drill.until(&what, |_| Rc::strong_count(&answer) == 1)?;
        Ok(answer.get().cloned())
    }

    /// A call of the operator, at any running node.
    fn ask(&mut self, method: Method, path: &str, body: Value) -> Result<Option<Value>> {
        let node = *self.drill.world.one_of(&self.running());
        self.call(node, method, path, (Some(self.admin_token.clone()), body))
    }

    fn must(&mut self, method: Method, path: &str, body: Value) -> Result<Value> {
        self.ask(method, path, body)?
            .with_context(|| format!("{path} has failed"))
    }

    /// Checks that the cluster becomes healthy again after all nodes are started, the clocks are corrected, the date is
    /// confirmed and one renewal is done.
    fn check_way_back(&mut self) -> Result<()> {
        self.start_all();
        self.set_clocks(None);
        self.settle()?;
        self.confirm_date()?;
        self.renew(&NODES)?;
        self.settle()?;
        let status = self.must(Method::GET, "/cluster", Value::Null)?;
        ensure!(
            invariants::is_healthy(&status) && self.is_served()?,
            "WayBack: {status}"
        );
        Ok(())
    }
}

//! What happens to a cluster over the years.

use std::sync::atomic::Ordering;

use anyhow::{Context, Result};
use hyper::Method;
use ledger::time::{At, Span};
use serde_json::{Value, json};
use trust::{IssuerClaims, IssuerLimits, PathLength, issue_certificate};
use usher_api::Timestamp;
use usher_node::signer::seconds;
use usher_sites::offline::Order;

use super::{DAY_MS, Life};
use crate::simulation::drill::NODES;
use crate::simulation::world::Trace;

const TERMS: &str = r#"{"customer": "Acme", "licenses": [{"product": "cad", "plan": "pro", "seats": 10}]}"#;

type Event = fn(&mut Life, &'static str) -> Result<()>;

const EVENTS: [(&str, Event); 9] = [
    ("weeks", |life, _| life.pass_weeks()),
    ("weeks", |life, _| life.pass_weeks()),
    ("outages of all nodes", |life, _| life.switch_all_off()),
    ("outages of one node", Life::switch_one),
    ("wrong clocks", Life::break_clock),
    ("renewals by a wrong clock", Life::renew_by_wrong_clock),
    ("renewals on one node", |life, node| life.renew(&[node])),
    ("renewals", |life, _| life.renew(&NODES)),
    ("confirmed dates", |life, _| life.confirm_date()),
];

impl Life {
    pub(super) fn happen(&mut self) -> Result<()> {
        let world = &self.drill.world;
        let ((name, event), node) = (*world.one_of(&EVENTS), *world.one_of(&NODES));
        world.count(name);
        let now = Timestamp(self.now());
        world.note(Trace::Events, format!("{now}: {name}, {node}").as_bytes());
        event(self, node).context(name)
    }

    /// Sets all clocks to the true time, except for the wrong one.
    pub(super) fn set_clocks(&mut self, wrong: Option<(&'static str, i64)>) {
        self.wrong_clock = wrong;
        for name in NODES {
            let error = wrong.filter(|(node, _)| *node == name).map_or(0, |(_, ms)| ms);
            let offset = self.jumped_ms.cast_signed() + error;
            self.drill
                .machine(name, |it| it.clock.off_by_ms.store(offset, Ordering::Relaxed));
        }
    }

    fn jump(&mut self, ms: u64) {
        self.jumped_ms += ms;
        self.set_clocks(self.wrong_clock);
    }

    /// Lets up to a month pass. Checks the invariants every six days, so that no warning is missed.
    fn pass_weeks(&mut self) -> Result<()> {
        for _ in 0..=self.drill.world.below(5) {
            self.jump(6 * DAY_MS);
            self.settle()?;
            self.check_status()?;
        }
        Ok(())
    }

    pub(super) fn start_all(&mut self) {
        let running = self.running();
        for name in NODES.into_iter().filter(|name| !running.contains(name)) {
            self.drill.start(name);
        }
    }

    fn switch_all_off(&mut self) -> Result<()> {
        for name in self.running() {
            self.drill.cut_power(name);
        }
        let days = *self.drill.world.one_of(&[3, 14, 14, 40, 400, 2_200]);
        self.jump(days * DAY_MS);
        self.drill.pass(10, 20)?;
        self.start_all();
        Ok(())
    }

    /// Starts the stopped node if there is one, and otherwise stops `node`. Most running nodes keep a correct clock.
    fn switch_one(&mut self, node: &'static str) -> Result<()> {
        if self.running().len() < NODES.len() {
            self.start_all();
        } else {
            self.drill.cut_power(self.wrong_clock.map_or(node, |(wrong, _)| wrong));
        }
        self.drill.pass(10, 20)
    }

    /// Gives `node` a wrong clock, and makes it the leader if possible.
    fn break_clock(&mut self, node: &'static str) -> Result<()> {
        self.start_all();
        if self.wrong_clock.is_some_and(|(wrong, _)| wrong != node) {
            // A leader uses a reported clock for ten seconds, so it would otherwise know two wrong clocks.
            self.set_clocks(None);
            self.drill.pass(10_100, 10_200)?;
        }
        let days = *self.drill.world.one_of(&[-20_000, -30, 6, 30, 3_650]);
        self.set_clocks(Some((node, days * DAY_MS.cast_signed())));
        self.let_lead(node)
    }

    fn let_lead(&mut self, node: &'static str) -> Result<()> {
        self.settle()?;
        let to = self.drill.node_of(node)?.get();
        self.ask(Method::POST, "/cluster/transfer", json!({"to": to})).map(drop)
    }

    /// Renews a certificate while the clock of the machine with the root key is far ahead. The certificate is installed
    /// on a stopped node, which cannot ask other nodes for the time.
    fn renew_by_wrong_clock(&mut self, node: &'static str) -> Result<()> {
        self.start_all();
        self.settle()?;
        let days = *self.drill.world.one_of(&[1, 3_650]);
        self.renew_at(&[node], self.now().after(Span::from_ms(days * DAY_MS)))?;
        self.let_lead(node)
    }

    pub(super) fn renew(&mut self, nodes: &[&'static str]) -> Result<()> {
        self.renew_at(nodes, self.now())
    }

    fn renew_at(&mut self, nodes: &[&'static str], date: At) -> Result<()> {
        let end = At::from_ms((date.ms() / DAY_MS + 16 + self.drill.world.below(45)) * DAY_MS);
        if self.is_site {
            return self.renew_grant(date, end);
        }
        let keys = self.drill.machine("n1", |it| it.keys.clone()).context("keys")?;
        let claims = IssuerClaims {
            issuer: self.root.key().kid(),
            cluster: keys.identity.cluster.to_string().parse()?,
            key: keys.secrets.signing.public(),
            issued_at: seconds(date),
            limits: IssuerLimits {
                expires_at: seconds(end),
                path: PathLength::new(0),
                products: None,
                grace_max: None,
            },
        };
        let chain = vec![issue_certificate(self.root.key(), None, &claims)?];
        let running = self.running();
        for node in nodes {
            self.drill.machine(node, |it| {
                it.keys.as_mut().map(|keys| keys.secrets.chain.clone_from(&chain))
            });
            if running.contains(node) {
                self.drill.cut_power(node);
                self.drill.start(node);
            }
        }
        Ok(())
    }

    /// Checks OneTrip: a vendor with a correct clock can answer every grant request of the site, and the site can
    /// install the answer.
    fn renew_grant(&mut self, date: At, end: At) -> Result<()> {
        let Some(request) = self.ask(Method::POST, "/grant/requests", json!({}))? else {
            self.drill.world.count("requests that need a confirmed date");
            return Ok(());
        };
        let order = Order {
            request: request["file"].as_str().context("a request")?,
            terms: TERMS,
            previous: self.grant.as_deref(),
            until: Some(end),
            allow: false,
            earlier_roots: None,
        };
        let (is_right, issued) = (date <= self.now(), order.issue(self.root.key(), date));
        let (grant, _) = match issued {
            Err(_) if !is_right => return Ok(()),
            issued => issued.context("OneTrip: the vendor refuses the request")?,
        };
        let installed = self.ask(Method::PUT, "/grant", json!({"file": grant}))?;
        anyhow::ensure!(installed.is_some() || !is_right, "OneTrip: the site refuses the grant");
        self.grant = installed.map(|_| grant).or(self.grant.take());
        Ok(())
    }

    pub(super) fn confirm_date(&mut self) -> Result<()> {
        let today: Value = json!({"time": Timestamp(self.now())});
        self.must(Method::POST, "/cluster/clock/confirm", today).map(drop)
    }
}

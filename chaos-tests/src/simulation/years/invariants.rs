//! What must hold over the years. The true time and an application's own verification decide, not the server.

use anyhow::{Context, Result, ensure};
use hyper::Method;
use ledger::Ledger;
use ledger::time::{At, Span};
use serde_json::{Value, json};
use trust::{Expectations, RootSet};
use usher_api::Timestamp;
use usher_node::signer::{point, seconds};

use super::{DAY_MS, Life};

/// How long before an expiry its warning must appear: two weeks, plus the longest time between two checks.
const ANNOUNCED_BEFORE: Span = Span::from_ms(20 * DAY_MS);
/// A monthly grant is announced only two weeks before its end, or its site would never be without a warning.
const SHORT_GRANT: Span = Span::from_ms(45 * DAY_MS);
const SHORT_GRANT_ANNOUNCED_BEFORE: Span = Span::from_ms(13 * DAY_MS);

/// Whether the cluster can lose a node and serves applications. `usher status` also needs that, and no warning.
pub(super) fn is_healthy(status: &Value) -> bool {
    status["tolerance"].as_u64() >= Some(1) && status["impairment"].is_null()
}

impl Life {
    pub(super) fn check_invariants(&mut self) -> Result<()> {
        self.check_status()?;
        self.check_stop()
    }

    pub(super) fn check_status(&mut self) -> Result<()> {
        let now = self.now();
        for cluster in self.running().into_iter().filter_map(|name| self.drill.cluster(name)) {
            let at = cluster.ledger(Ledger::at);
            ensure!(
                at.since(now) <= Span::from_secs(60),
                "OneNodeMovesNoClock: the cluster clock shows {} at {}",
                Timestamp(at),
                Timestamp(now)
            );
        }
        let status = self.must(Method::GET, "/cluster", Value::Null)?;
        if is_healthy(&status) {
            self.drill.world.count("healthy states");
            ensure!(
                self.is_served()?,
                "HealthyServes: no token at {}: {status}",
                Timestamp(now)
            );
        }
        let notices = status["notices"].to_string();
        for end in self
            .known_ends(now)?
            .into_iter()
            .filter(|end| *end > now && end.since(now) <= ANNOUNCED_BEFORE)
        {
            self.drill.world.count("coming ends");
            let end = Timestamp(end).to_string();
            ensure!(notices.contains(&end), "EndsAreAnnounced: not {end}: {status}");
        }
        Ok(())
    }

    /// The expiry times of the API token, and of the grant or of the running nodes' certificates.
    fn known_ends(&self, now: At) -> Result<Vec<At>> {
        let mut ends = Vec::from_iter(self.token.as_ref().map(|(_, end)| *end));
        if let Some(grant) = &self.grant {
            let grant = trust::read_grant_unverified(grant)?;
            let end = point(grant.expires_at);
            let is_short = end.since(point(grant.issued_at)) <= SHORT_GRANT;
            ends.extend((!is_short || end.since(now) <= SHORT_GRANT_ANNOUNCED_BEFORE).then_some(end));
        }
        for name in self.running().into_iter().filter(|_| !self.is_site) {
            let secrets = self.drill.machine(name, |it| it.keys.clone()).context("keys")?.secrets;
            let chain = trust::verify_chain_undated(&secrets.chain, &secrets.roots)?;
            ends.push(point(chain.leaf().limits.expires_at));
        }
        Ok(ends)
    }

    /// Whether an application with a correct clock gets a token that it accepts, from at least one node.
    pub(super) fn is_served(&mut self) -> Result<bool> {
        let roots = RootSet::new([self.root.key().public()])?;
        for node in self.running() {
            let request = json!({"license_key": self.license_key, "hardware_id": "machine-of-the-years"});
            let Some(seat) = self.call(node, Method::POST, "/licenses/acquire", (None, request))? else {
                continue;
            };
            let release = json!({"session_id": seat["session_id"]});
            self.call(node, Method::POST, "/licenses/release", (None, release))?;
            let chain: Vec<String> = serde_json::from_value(seat["chain"].clone())?;
            let token = seat["signed_token"].as_str().context("a token")?;
            if trust::verify_session(token, &chain, &roots, &Expectations::at(seconds(self.now()))).is_ok() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Stops a node if `can-stop` allows it. The candidate is a random node, or the one whose certificate lasts
    /// longest.
    fn check_stop(&mut self) -> Result<()> {
        let running = self.running();
        let until = |name: &&str| {
            let secrets = self.drill.machine(name, |it| it.keys.clone())?.secrets;
            let chain = trust::verify_chain_undated(&secrets.chain, &secrets.roots).ok()?;
            Some(chain.leaf().limits.expires_at)
        };
        let longest = running.iter().copied().max_by_key(until).context("a node runs")?;
        let node = *self.drill.world.one_of(&[longest, *self.drill.world.one_of(&running)]);
        let path = format!("/cluster/nodes/{}/can-stop", self.drill.node_of(node)?);
        if !self.is_served()? || self.must(Method::GET, &path, Value::Null)?["can_stop"] != true {
            return Ok(());
        }
        self.drill.world.count("stops that were allowed");
        self.drill.cut_power(node);
        self.settle()?;
        ensure!(self.is_served()?, "StopKeepsServing: no token without {node}");
        self.drill.start(node);
        self.settle()
    }
}

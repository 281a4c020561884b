//! Programs and a backend that spend from one meter. The programs repeat old reports, and some lose their record.
//!
//! CountedOnce: the ledger counts what the clients have spent, plus the abandoned holds. NeverOverspent: that is at
//! most the allowance, if the period never ends.

use std::cell::Cell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use futures::future::{join, join_all};
use hyper::Method;
use ledger::Ledger;
use ledger::id::LicenseId;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use turmoil::net::TcpStream;

use super::host::API_PORT;
use super::http::{ASKED_WITHIN, ask, http_on};
use super::setup::Made;
use super::world::{Trace, World};
use crate::client;
use crate::history::Told;

/// The clients want more than this in most runs.
const ALLOWANCE: u64 = 400;
const PROGRAMS: u64 = 3;

/// The simulated clients of a meter.
pub(super) struct Spenders {
    /// The simulated world.
    pub(super) world: Arc<World>,
    /// The nodes' names.
    pub(super) nodes: Vec<String>,
    /// The admin token and the licenses that the setup created.
    pub(super) made: Rc<Made>,
}

/// The clients' own records.
pub(super) struct Spent {
    license: LicenseId,
    period: &'static str,
    certain: Cell<u64>,
    /// The backend's spends whose token ended before they had an answer.
    uncertain: Cell<u64>,
}

impl Spent {
    /// Compares the records with the ledger's count.
    pub(super) fn check(&self, ledger: &Ledger) -> Option<String> {
        let counted = ledger.meter_account(self.license, "pages").map_or(0, |it| it.total);
        let (certain, uncertain) = (self.certain.get(), self.uncertain.get());
        if !(certain..=certain + uncertain).contains(&counted) {
            return Some(format!(
                "CountedOnce: {counted} counted, {certain} spent and {uncertain} uncertain"
            ));
        }
        (self.period == "never" && counted > ALLOWANCE).then(|| format!("NeverOverspent: {counted} of {ALLOWANCE}"))
    }
}

impl Spenders {
    /// Spends until `goes_on` returns false, and ends every hold. Returns `None` if no license could be created.
    pub(super) async fn work(self, goes_on: impl Fn() -> bool) -> Result<Option<Spent>> {
        let period = *self.world.one_of(&["day", "never"]);
        let plan = json!({
            "product": "sim", "code": "sim-metered", "name": "Sim", "seats": PROGRAMS + 1, "ttl_seconds": 3_600,
            "sessions_per_holder_max": 1_000, "meters": {"pages": {"allowance": ALLOWANCE, "period": period}},
        });
        let plan = self.ask("/plans", plan).await;
        ensure!(plan["code"] != "INVALID_REQUEST", "the plan with a meter: {plan}");
        let customer = self.ask("/customers", json!({"name": "Print shop"})).await;
        let license = json!({"plan": "sim-metered", "customer": customer["id"]});
        let license = self.ask("/licenses", license).await;
        // Each request can fail as too late if the cluster clock jumps.
        let (Some(id), key) = (license["id"].as_str(), &license["license_key"]) else {
            return Ok(None);
        };
        let spent = Spent {
            license: id.parse()?,
            period,
            certain: Cell::new(0),
            uncertain: Cell::new(0),
        };
        let programs = (0..PROGRAMS).map(|number| self.program(number, key, &spent, &goes_on));
        let (programs, backend) = join(join_all(programs), self.backend(key, &spent, &goes_on)).await;
        programs.into_iter().chain([backend]).collect::<Result<()>>()?;
        self.world.add("pages spent", spent.certain.get());
        Ok(Some(spent))
    }

    /// Uses one hold after another.
    async fn program(&self, number: u64, key: &Value, spent: &Spent, goes_on: &impl Fn() -> bool) -> Result<()> {
        let seat = self.acquire(number, key).await?;
        while goes_on() {
            let open = json!({"session_id": seat["session_id"], "meter": "pages"});
            let opened = self.ask("/meters/open", open).await;
            let hold = opened["hold_id"].as_str().with_context(|| format!("{opened}"))?;
            let amount = self.use_hold(hold, goes_on).await?;
            spent.certain.set(spent.certain.get() + amount);
        }
        Ok(())
    }

    /// Spends from a hold for a while, and ends it. Returns the amount that the ledger must have counted.
    async fn use_hold(&self, hold: &str, goes_on: &impl Fn() -> bool) -> Result<u64> {
        let (mut total, mut ceiling, mut sent) = (0, 0, Vec::<Value>::new());
        let report = |sent: &[Value], total: u64, ceiling: u64| json!({"hold_id": hold, "sequence": sent.len() + 1, "total": total, "ceiling": ceiling});
        while goes_on() && self.world.below(20) > 0 {
            sleep(Duration::from_millis(self.world.below(600))).await;
            let amount = 1 + self.world.below(5);
            if total + amount > ceiling {
                sent.push(report(&sent, total, total + amount));
                let request = sent.last_mut().context("it was just added")?;
                request["ahead"] = self.world.below(20).into();
                let answer = self.attempt("/meters/report", request, None).await.1;
                ceiling = answer["ceiling"].as_u64().unwrap_or(ceiling);
            } else if self.world.below(4) == 0 {
                // An earlier request arrives late.
                self.attempt("/meters/report", self.world.one_of(&sent), None).await;
            }
            if total + amount <= ceiling {
                total += amount;
            }
        }
        let is_abandoned = self.world.below(3) == 0;
        let mut last = report(&sent, total, total);
        if is_abandoned {
            // An answered report first, because only its answer says how much the hold holds.
            last["ceiling"] = ceiling.into();
            let answer = self.ask("/meters/report", last.clone()).await;
            total = answer["ceiling"].as_u64().with_context(|| format!("{answer}"))?;
            self.world.count("holds abandoned");
        }
        last["end"] = if is_abandoned { "abandon" } else { "close" }.into();
        let answer = self.ask("/meters/report", last).await;
        // An earlier attempt may have ended the hold.
        ensure!(
            answer["code"].is_null() || answer["code"] == "HOLD_NOT_FOUND",
            "{answer}"
        );
        Ok(total)
    }

    /// Repeats each spend with its idempotency key until it has an answer.
    async fn backend(&self, key: &Value, spent: &Spent, goes_on: &impl Fn() -> bool) -> Result<()> {
        let mut seat = self.acquire(PROGRAMS, key).await?;
        for number in (0..u64::MAX).take_while(|_| goes_on()) {
            let amount = 1 + self.world.below(5);
            let request = json!({"token": seat["signed_token"], "meter": "pages", "amount": amount});
            let answer = loop {
                sleep(Duration::from_millis(100 + self.world.below(500))).await;
                let (success, answer) = self.attempt("/meters/spend", &request, Some(number)).await;
                if success || matches!(client::read(success, &answer), Told::Refused { .. }) {
                    break answer;
                }
            };
            match answer["code"].as_str() {
                None => spent.certain.set(spent.certain.get() + amount),
                Some("METER_LIMIT_REACHED") => self.world.count("spends refused"),
                Some("TOKEN_INVALID") => {
                    spent.uncertain.set(spent.uncertain.get() + amount);
                    seat = self.acquire(PROGRAMS, key).await?;
                }
                Some(_) => bail!("HonestDenial: the backend was told {answer}"),
            }
        }
        Ok(())
    }

    async fn acquire(&self, number: u64, key: &Value) -> Result<Value> {
        let request = json!({"license_key": key, "hardware_id": format!("printer-{number}")});
        loop {
            let (success, seat) = self.attempt("/licenses/acquire", &request, None).await;
            match client::read(success, &seat) {
                Told::Held { .. } => return Ok(seat),
                Told::Refused { .. } => bail!("HonestDenial: a spender was told {seat}"),
                _ => sleep(Duration::from_millis(200)).await,
            }
        }
    }

    /// Sends a request once, to any node. With an idempotency key, the request is the backend's.
    async fn attempt(&self, path: &str, body: &Value, idempotency_key: Option<u64>) -> (bool, Value) {
        let (node, path): (&String, _) = (self.world.one_of(&self.nodes), format!("/api/v1{path}"));
        let headers = idempotency_key.into_iter().flat_map(|key| {
            let bearer = format!("Bearer {}", self.made.admin_token);
            [("authorization", bearer), ("idempotency-key", format!("spend-{key}"))]
        });
        let asking = async {
            let stream = TcpStream::connect((node.as_str(), API_PORT)).await?;
            http_on(stream, node, Method::POST, &path, headers, body).await
        };
        let answered = timeout(ASKED_WITHIN, asking).await.ok().and_then(Result::ok);
        let (success, answer) = answered.unwrap_or_default();
        let event = format!("{path}: {success} {}", answer["code"]);
        self.world.note(Trace::Events, event.as_bytes());
        (success, answer)
    }

    async fn ask(&self, path: &str, body: Value) -> Value {
        let token = &self.made.admin_token;
        ask(&self.world, &self.nodes, token, Method::POST, path, body).await
    }
}

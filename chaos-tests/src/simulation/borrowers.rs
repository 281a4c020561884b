//! Machines that borrow the only seat of a license, one after the other, and return it or let it expire.
//!
//! NeverOversold and NeverExpiredEarly: no machine gets the seat while the token of another is valid in true time.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, ensure};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use hyper::Method;
use ledger::loan::DAYS_ENTITLEMENT;
use ledger::time::{At, Span};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use tokio::time::sleep;
use usher_api::Timestamp;

use super::http::{ask, now};
use super::setup::Made;
use super::world::{Trace, World};
use crate::history::Us;

/// The simulated machines that borrow the seat.
pub(super) struct Borrowers {
    /// The simulated world.
    pub(super) world: Arc<World>,
    /// The nodes' names.
    pub(super) nodes: Vec<String>,
    /// The admin token and the licenses that the setup created.
    pub(super) made: Rc<Made>,
}

impl Borrowers {
    /// Borrows and returns the seat until `goes_on` returns false or a guarantee is violated.
    pub(super) async fn work(self, goes_on: impl Fn() -> bool) -> Result<()> {
        let customer = self.ask(Method::POST, "/customers", json!({"name": "Field"})).await;
        let license =
            json!({"plan": "sim-0", "customer": customer["id"], "seats": 1, "entitlements": {DAYS_ENTITLEMENT: 1}});
        let license = self.ask(Method::POST, "/licenses", license).await;
        // Either request can fail as too late if the cluster clock jumps.
        let Some(license) = license["id"].as_str() else {
            return Ok(());
        };
        let mut held: Option<(u64, Us)> = None;
        for machine in (0..u64::MAX).take_while(|_| goes_on()) {
            if let Some(end) = self.borrow(license, machine).await? {
                let other = held.replace((machine, end)).filter(|(_, end)| *end > now());
                ensure!(
                    other.is_none(),
                    "NeverOversold: machine {machine} borrowed the seat of (machine, until) {other:?}"
                );
                self.world.count("seats borrowed");
            }
            if let Some((machine, _)) = held.take_if(|_| self.world.below(12) == 0) {
                self.ask(
                    Method::POST,
                    "/licenses/return",
                    json!({"return_code": return_code(machine)}),
                )
                .await;
            }
            sleep(Duration::from_millis(self.world.below(800))).await;
        }
        Ok(())
    }

    /// Borrows the seat. Returns the earliest time at which the token can expire, or `None` after a refusal.
    async fn borrow(&self, license: &str, machine: u64) -> Result<Option<Us>> {
        let at = time(&self.ask(Method::GET, "/retention", Value::Null).await["at"])?;
        let until = Timestamp(at.after(Span::from_secs(2 + self.world.below(20))));
        let (begun, body) = (now(), json!({"request": request(machine, 1), "until": until}));
        let loan = self
            .ask(Method::POST, &format!("/licenses/{license}/borrow"), body)
            .await;
        self.world.note(
            Trace::Events,
            format!("machine {machine} borrows until {}", loan["until"]).as_bytes(),
        );
        if loan["file"].is_null() {
            return Ok(None);
        }
        Ok(Some(
            begun + time(&loan["until"])?.since(time(&loan["borrowed_at"])?).ms() * 1_000,
        ))
    }

    async fn ask(&self, method: Method, path: &str, body: Value) -> Value {
        ask(&self.world, &self.nodes, &self.made.admin_token, method, path, body).await
    }
}

pub(super) fn return_code(machine: u64) -> String {
    format!("return_{machine:032x}")
}

/// Builds the borrow request of a machine whose SDK uses this protocol version.
pub(super) fn request(machine: u64, protocol: u32) -> String {
    let return_hash = URL_SAFE_NO_PAD.encode(Sha256::digest(return_code(machine)));
    let facts = json!({"hardware_id": format!("machine-{machine}"), "return_hash": return_hash, "protocol": protocol});
    let facts = facts.to_string();
    format!(
        "borrow_{}",
        URL_SAFE_NO_PAD.encode([facts.as_bytes(), &Sha256::digest(&facts)[..4]].concat())
    )
}

pub(super) fn time(value: &Value) -> Result<At> {
    Ok(serde_json::from_value::<Timestamp>(value.clone())?.0)
}

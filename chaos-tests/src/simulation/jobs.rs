//! Jobs of mixed sizes that share the cores of a license with overage, a reservation and a maximum.
//!
//! Without a queue, every refusal must have its reason in the jobs that run. With one, jobs also wait, give up and
//! borrow. Clients cannot see what is set aside, so refusals are then not recorded.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use futures::future::join_all;
use hyper::Method;
use ledger::loan::DAYS_ENTITLEMENT;
use ledger::time::Span;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};
use turmoil::net::TcpStream;
use usher_api::Timestamp;

use super::borrowers::{request, return_code, time};
use super::host::API_PORT;
use super::http::{ask, http_on, now};
use super::setup::Made;
use super::world::{Trace, World};
use crate::checks::{self, Guarantees, Job, PoolHistory, PoolTerms, Project, SeenPlace};
use crate::client::read;
use crate::history::{Asked, Call, Told, Us};

const HEARTBEAT_SECONDS: u64 = 2;

const POOL: PoolTerms = PoolTerms {
    terms: Guarantees {
        seats: 3,
        ttl: 8_000_000,
    },
    cores: 8,
    reserved: 2,
    maximum: 4,
    // Less than the ttl, because the log records a ticket's polls only once per heartbeat interval, and session time
    // can be two seconds behind.
    ticket_lives: 3_900_000,
};

/// How many jobs exist at the same time.
const AT_ONCE: u64 = 5;

/// The time limit for one call.
const CALL_WITHIN: Duration = Duration::from_secs(6);

/// The jobs of one license.
pub(super) struct Jobs {
    /// The simulated world.
    pub(super) world: Arc<World>,
    /// The nodes' names.
    pub(super) nodes: Vec<String>,
    /// The admin token and the licenses that the setup created.
    pub(super) made: Rc<Made>,
    /// Whether jobs may wait and borrow.
    pub(super) has_queue: bool,
    pub(super) seen: RefCell<PoolHistory>,
}

impl Jobs {
    /// Runs jobs until `goes_on` returns false, then checks their history.
    pub(super) async fn work(self, goes_on: impl Fn() -> bool) -> Result<()> {
        let license = self.buy().await?;
        let workers = (0..AT_ONCE).map(|_| self.run_jobs(&license, &goes_on));
        join_all(workers).await.into_iter().collect::<Result<()>>()?;
        self.world.count("pools judged");
        match checks::pool(&self.seen.borrow(), &POOL).into_iter().next() {
            Some(broken) => bail!(broken),
            None => Ok(()),
        }
    }

    async fn buy(&self) -> Result<Value> {
        let plan = json!({
            "product": "sim", "code": "sim-cores", "name": "Sim", "seats": POOL.terms.seats - 1, "overage_max": 1,
            "ttl_seconds": POOL.terms.ttl / 1_000_000, "heartbeat_seconds": HEARTBEAT_SECONDS,
            "units": {"cores": {"amount": POOL.cores, "counting": "sum"}}, "entitlements": {DAYS_ENTITLEMENT: 1},
        });
        let plan = self.admin(Method::POST, "/plans", plan).await;
        ensure!(plan["code"] != "INVALID_REQUEST", "no plan with units: {plan}");
        let customer = self.admin(Method::POST, "/customers", json!({"name": "Lab"})).await;
        let license = json!({"plan": "sim-cores", "customer": customer["id"]});
        let license = self.admin(Method::POST, "/licenses", license).await;
        let rule = |effect, count, project| json!({"effect": effect, "unit": "cores", "count": count, "match": {"projects": [name_of(project)]}});
        let rules = [
            rule("reserve", POOL.reserved, Project::Reserved),
            rule("maximum", POOL.maximum, Project::Limited),
        ];
        let rules = if self.has_queue && self.world.below(2) == 0 {
            self.world.count("pools with rules that combine");
            combined_rules()
        } else {
            json!({"patience_seconds": 2, "groups": [], "rules": rules})
        };
        let rules = self.admin(Method::PUT, &path_of(&license, "rules"), rules).await;
        ensure!(rules["version"].is_number(), "no rules for {license}: {rules}");
        Ok(license)
    }

    async fn run_jobs(&self, license: &Value, goes_on: &impl Fn() -> bool) -> Result<()> {
        while goes_on() {
            self.pause().await;
            let project = *self
                .world
                .one_of(&[Project::Reserved, Project::Limited, Project::Other]);
            let sizes = if project == Project::Limited {
                [1, 2, 2, 3]
            } else {
                [1, 1, 3, 6]
            };
            let job = Job {
                cores: *self.world.one_of(&sizes),
                project,
                begun: now(),
            };
            let number = self.seen.borrow().jobs.len() as u64;
            let holder = format!("job-{number:04}");
            self.seen.borrow_mut().jobs.insert(holder.clone(), job);
            // A loan cannot wait in the queue, so usually only the first one finds free cores.
            if self.has_queue && (number == 0 || self.world.below(8) == 0) {
                self.borrow(license, number, holder, job).await?;
            } else if let Some(session) = self.acquire(license, &holder, job, goes_on).await? {
                self.hold(session, goes_on).await;
            }
        }
        Ok(())
    }

    /// Returns the session, unless the job is refused or gives up.
    async fn acquire(
        &self,
        license: &Value,
        holder: &str,
        job: Job,
        goes_on: &impl Fn() -> bool,
    ) -> Result<Option<String>> {
        let request = format!("request-of-{holder}");
        let body = json!({
            "license_key": license["license_key"], "hardware_id": holder, "request_id": request, "use": {"cores": job.cores},
        });
        let mut headers = vec![
            ("usher-protocol", "2".to_owned()),
            ("usher-project", name_of(job.project)),
        ];
        headers.extend((self.has_queue && self.world.below(4) > 0).then(|| ("usher-wait", "true".to_owned())));
        let asked = Asked::Acquire {
            holder: holder.to_owned(),
            request,
        };
        loop {
            let (begun, answer) = self.call(Some(&asked), Method::POST, "acquire", &headers, &body).await;
            if let Some(session) = answer["session_id"].as_str() {
                let has_waited = self.seen.borrow().places.contains_key(holder);
                self.world.count(if has_waited {
                    "jobs that ran after waiting"
                } else {
                    "jobs that ran at once"
                });
                return Ok(Some(session.to_owned()));
            }
            match answer["code"].as_str() {
                None => self.record_place(holder, begun, false, &answer),
                Some("SEAT_LIMIT_REACHED" | "UNIT_LIMIT_REACHED" | "RULE_LIMIT_REACHED" | "SESSION_EXPIRED") => {
                    self.world.count("jobs refused");
                    return Ok(None);
                }
                Some(_) => bail!("HonestDenial: {holder} was told {answer}"),
            }
            if !self.wait(holder, &answer["ticket"], goes_on).await {
                self.call(
                    None,
                    Method::POST,
                    "release",
                    &[],
                    &json!({"session_id": answer["ticket"]}),
                )
                .await;
                self.world.count("tickets given up");
                return Ok(None);
            }
        }
    }

    /// Waits until the ticket is ready or gone. Returns `false` if the job gives up.
    async fn wait(&self, holder: &str, ticket: &Value, goes_on: &impl Fn() -> bool) -> bool {
        while goes_on() && self.world.below(30) > 0 {
            let first_try = now();
            let (begun, answer) = self
                .call(
                    None,
                    Method::POST,
                    "wait",
                    &[],
                    &json!({"ticket": ticket, "seconds": 1}),
                )
                .await;
            self.record_place(holder, begun, begun > first_try, &answer);
            if answer["ready"] != false {
                return true;
            }
        }
        false
    }

    fn record_place(&self, holder: &str, begun: Us, is_repeated: bool, answer: &Value) {
        let place = SeenPlace {
            begun,
            answered: now(),
            position: answer["position"].as_u64(),
            is_ready: answer["ready"] == true,
            is_repeated,
        };
        self.seen
            .borrow_mut()
            .places
            .entry(holder.to_owned())
            .or_default()
            .push(place);
    }

    async fn hold(&self, session: String, goes_on: &impl Fn() -> bool) {
        let body = json!({"session_id": session});
        for _ in 0..self.world.below(4) {
            self.pause().await;
            let asked = Asked::Heartbeat {
                session: session.clone(),
            };
            let (_, answer) = self.call(Some(&asked), Method::PUT, "heartbeat", &[], &body).await;
            if !answer["code"].is_null() || !goes_on() {
                return;
            }
        }
        // One job in twelve exits without releasing its session.
        if self.world.below(12) > 0 {
            self.call(Some(&Asked::Release { session }), Method::POST, "release", &[], &body)
                .await;
        }
    }

    /// Borrows cores for a short time. The history records the loan as a session, although a loan lasts longer.
    async fn borrow(&self, license: &Value, machine: u64, holder: String, job: Job) -> Result<()> {
        let at = time(&self.admin(Method::GET, "/retention", Value::Null).await["at"])?;
        let body = json!({
            "request": request(machine, 2), "until": Timestamp(at.after(Span::from_secs(43_200))),
            "use": {"cores": job.cores}, "project": name_of(job.project),
        });
        let (begun, session) = (now(), holder.clone());
        let loan = self.admin(Method::POST, &path_of(license, "borrow"), body).await;
        if loan["file"].is_null() {
            // Only a step of the clock can make the request invalid, and then the field is `until`.
            let field = &loan["errors"][0]["field"];
            ensure!(field.is_null() || field == "until", "no loan of cores: {loan}");
            return Ok(());
        }
        self.world.count("cores borrowed");
        let held = Told::Held {
            session: session.clone(),
            seq: 0,
            at: 0,
        };
        self.record(
            begun,
            Asked::Acquire {
                request: holder.clone(),
                holder,
            },
            held,
        );
        sleep(Duration::from_millis(self.world.below(4_000))).await;
        self.record(now(), Asked::Release { session }, Told::Unknown);
        self.admin(
            Method::POST,
            "/licenses/return",
            json!({"return_code": return_code(machine)}),
        )
        .await;
        Ok(())
    }

    /// Repeats a call until it has an answer, and records each try as `asked`. Returns when the last one began.
    async fn call(
        &self,
        asked: Option<&Asked>,
        method: Method,
        call: &str,
        headers: &[(&'static str, String)],
        body: &Value,
    ) -> (Us, Value) {
        let path = format!("/api/v1/licenses/{call}");
        loop {
            let (node, begun): (&String, _) = (self.world.one_of(&self.nodes), now());
            let asking = async {
                let stream = TcpStream::connect((node.as_str(), API_PORT)).await?;
                http_on(stream, node, method.clone(), &path, headers.to_vec(), body).await
            };
            let answered = timeout(CALL_WITHIN, asking).await.ok().and_then(Result::ok);
            let (success, answer) = answered.unwrap_or_default();
            let (told, is_queued) = (read(success, &answer), success && answer["position"].is_number());
            self.world.note(
                Trace::Events,
                format!("job {call} {asked:?}: {told:?} {}", answer["position"]).as_bytes(),
            );
            let is_answered = is_queued || !matches!(told, Told::Unknown | Told::NotDone);
            let is_at_limit = matches!(&told, Told::Refused { code } if code.ends_with("LIMIT_REACHED"));
            let is_judged = !(is_queued || is_at_limit && self.has_queue);
            if let Some(asked) = asked.filter(|_| is_judged) {
                self.record(begun, asked.clone(), told);
            }
            if is_answered {
                return (begun, answer);
            }
            sleep(Duration::from_millis(200)).await;
        }
    }

    fn record(&self, begun: Us, asked: Asked, told: Told) {
        let answered = (told != Told::Unknown).then(now);
        self.seen.borrow_mut().history.calls.push(Call {
            begun,
            answered,
            asked,
            told,
        });
    }

    async fn admin(&self, method: Method, path: &str, body: Value) -> Value {
        ask(&self.world, &self.nodes, &self.made.admin_token, method, path, body).await
    }

    async fn pause(&self) {
        sleep(Duration::from_millis(50 + self.world.below(700))).await;
    }
}

/// Expresses the same limits with overlapping rules: two reservations instead of one, and a wider maximum before the
/// real one. Freed cores stay reserved for their part, so these rules refuse slightly more.
fn combined_rules() -> Value {
    let [reserved, limited] = [Project::Reserved, Project::Limited].map(name_of);
    let rule = |effect, count, list: &str, name| json!({"effect": effect, "unit": "cores", "count": count, "match": {list: [name]}});
    let groups = [&reserved, &limited].map(|name| json!({"name": name, "members": {"projects": [name]}}));
    let rules = [
        rule("reserve", 1, "projects", &reserved),
        rule("reserve", POOL.reserved - 1, "groups", &reserved),
        rule("maximum", POOL.maximum + 2, "groups", &limited),
        rule("maximum", POOL.maximum, "projects", &limited),
    ];
    json!({"patience_seconds": 2, "combine": true, "groups": groups, "rules": rules})
}

fn name_of(project: Project) -> String {
    format!("{project:?}").to_lowercase()
}

fn path_of(license: &Value, action: &str) -> String {
    format!("/licenses/{}/{action}", license["id"].as_str().unwrap_or_default())
}

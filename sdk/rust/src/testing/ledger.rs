//! The seats of the fake server's license, and its signatures.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use trust::{
    EndlessClaims, FingerprintHash, IssuerClaims, IssuerLimits, LicenseDates, OfflineMode, PathLength, RootSet,
    Seconds, Seq, SessionClaims, SessionSigner, SigningKey, UnixSeconds,
};

use super::activations::{Activated, OfflineFor};
use crate::allowance::Display;
use crate::digest::{hex, random};
use crate::release_date::ReleaseDate;
use crate::seat::Entitlement;

pub(super) const LICENSE_KEY: &str = "CODITECT-FAKE0-TEST0-FAKE0-TEST0-FAKE0-2JXMW";
pub(super) const TRIAL_KEY: &str = "CODITECT-TRIAL-OF-THE-FAKE-SERVER";

/// The terms of the default plan, in seconds.
const TTL: u64 = 360;
const TOKEN_LIFE: u64 = 350;
const HEARTBEAT: u64 = 300;
const GRACE: u64 = 86_400;

/// An answer's status and body.
pub(super) type Answer = (u16, Value);

pub(super) struct Request {
    /// The first line and the headers.
    pub(super) head: Vec<String>,
    pub(super) body: Value,
}

impl Request {
    pub(super) fn text(&self, member: &str) -> &str {
        self.body[member].as_str().unwrap_or_default()
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        let mut headers = self.head.iter().filter_map(|line| line.split_once(':'));
        Some(headers.find(|(found, _)| found.eq_ignore_ascii_case(name))?.1.trim())
    }

    /// The last two parts of the path.
    fn call(&self) -> Option<(&str, &str)> {
        self.head
            .first()?
            .split(' ')
            .nth(1)?
            .split_once("/api/v1/")?
            .1
            .split_once('/')
    }
}

pub(super) struct Ledger {
    pub(super) root: String,
    pub(super) seats: usize,
    pub(super) entitlements: BTreeMap<String, Entitlement>,
    /// The answer to every call except a release, if there is one.
    pub(super) refusal: Option<Answer>,
    /// `None` for floating seats.
    pub(super) offline_for: Option<OfflineFor>,
    pub(super) updates_until: Option<UnixSeconds>,
    pub(super) machines: Vec<Activated>,
    pub(super) signer: SessionSigner,
    pub(super) certificate: String,
    pub(super) endless: EndlessClaims,
    pub(super) endless_certificate: String,
    /// The machine and the end of each session, by its id.
    sessions: BTreeMap<String, (String, u64)>,
    pub(super) seq: u64,
}

pub(super) fn name<T: std::str::FromStr<Err = trust::NameError>>(text: &str) -> T {
    text.parse().expect("the fake server's names are valid")
}

pub(super) fn problem(status: u16, code: &str) -> Answer {
    (
        status,
        json!({"code": code, "status": status, "title": format!("The fake server answers {code}")}),
    )
}

impl Ledger {
    pub(super) fn new(now: u64) -> Self {
        let (root, key) = (
            SigningKey::from_seed(random().into()),
            SigningKey::from_seed(random().into()),
        );
        let limits = IssuerLimits {
            expires_at: UnixSeconds::new(now + 3650 * GRACE),
            path: PathLength::new(0),
            products: None,
            grace_max: None,
        };
        let claims = IssuerClaims {
            issuer: root.kid(),
            cluster: name("clu_fake"),
            key: key.public(),
            issued_at: UnixSeconds::new(0),
            limits,
        };
        let endless = EndlessClaims {
            issuer: root.kid(),
            cluster: name("clu_fake"),
            key: key.public(),
            issued_at: UnixSeconds::new(0),
            products: [name("coditect")].into(),
        };
        let roots = RootSet::new([root.public()]).expect("there is a key");
        let certificate = trust::issue_certificate(&root, None, &claims).expect("the root may sign it");
        let chain = trust::verify_chain_undated(&[&certificate], &roots).expect("the root has signed it");
        Self {
            root: roots.to_json(),
            seats: 1,
            entitlements: BTreeMap::new(),
            refusal: None,
            offline_for: None,
            updates_until: None,
            machines: Vec::new(),
            signer: SessionSigner::new(key.into(), &chain).expect("the key is certified"),
            certificate,
            endless_certificate: trust::issue_endless_certificate(&root, &endless).expect("the root may sign it"),
            endless,
            sessions: BTreeMap::new(),
            seq: 0,
        }
    }

    /// The machines with a live session.
    pub(super) fn holders(&self, now: u64) -> BTreeSet<&str> {
        self.sessions
            .values()
            .filter(|(_, end)| now < *end)
            .map(|(machine, _)| machine.as_str())
            .collect()
    }

    const fn dates(&self) -> LicenseDates {
        LicenseDates {
            ends_at: None,
            updates_until: self.updates_until,
        }
    }

    fn covers(&self, request: &Request) -> bool {
        let released = request
            .header("usher-released")
            .and_then(|date| ReleaseDate::parse("released", date).ok());
        released.is_none_or(|date| date.check(self.dates(), &Display::default()).is_ok())
    }

    pub(super) fn answer(&mut self, request: &Request, now: u64) -> Answer {
        self.sessions.retain(|_, (_, end)| now < *end);
        let text = |member: &str| request.text(member).to_owned();
        let (group, call) = request.call().unwrap_or_default();
        match (call, &self.refusal) {
            ("release", _) => (
                200,
                json!({"released": self.sessions.remove(&text("session_id")).is_some()}),
            ),
            (_, Some(refusal)) => refusal.clone(),
            _ if group == "activations" => self.answer_machine(call, request, now),
            ("acquire", _) if text("license_key") == TRIAL_KEY => self.activate(request, now),
            ("acquire" | "check", _) if text("license_key") != LICENSE_KEY => problem(404, "LICENSE_NOT_FOUND"),
            ("check", _) => (200, json!({"status": "active"})),
            ("acquire", _) if !self.covers(request) => problem(403, "UPDATES_ENDED"),
            ("acquire", _) if self.offline_for.is_some() => self.activate(request, now),
            ("acquire", _) => {
                self.sessions.remove(&text("replaces"));
                let (machine, holders) = (text("hardware_id"), self.holders(now));
                if !holders.contains(&*machine) && holders.len() >= self.seats {
                    let (status, mut problem) = problem(409, "SEAT_LIMIT_REACHED");
                    (problem["limit"], problem["in_use"]) = (self.seats.into(), holders.len().into());
                    return (status, problem);
                }
                self.grant(format!("sid_{}", hex(&random::<13>())), machine, now)
            }
            ("heartbeat", _) => match self.sessions.remove_entry(&text("session_id")) {
                Some((id, (machine, _))) => self.grant(id, machine, now),
                None => problem(404, "SESSION_NOT_FOUND"),
            },
            _ => problem(404, "INVALID_REQUEST"),
        }
    }

    fn grant(&mut self, id: String, machine: String, now: u64) -> Answer {
        self.seq += 1;
        let claims = SessionClaims {
            cluster: name("clu_fake"),
            product: name("coditect"),
            license: name("lic_fake"),
            customer: name("cus_fake"),
            plan: name("pro"),
            session: name(&id.replace("sid_", "ses_")),
            seq: Seq::new(self.seq),
            issued_at: UnixSeconds::new(now),
            expires_at: UnixSeconds::new(now + TOKEN_LIFE),
            grace_ends_at: UnixSeconds::new(now + GRACE),
            offline: OfflineMode::Lenient,
            heartbeat: Seconds::new(HEARTBEAT),
            fingerprint: FingerprintHash::of(&machine),
            entitlements: self.entitlements.clone(),
        };
        let Ok(token) = self
            .signer
            .sign_2(&claims, &self.dates(), &trust::SessionUse::default())
        else {
            return problem(500, "INTERNAL");
        };
        let answer =
            json!({"session_id": id, "signed_token": token, "chain": [self.certificate], "plan": {"name": "Pro"}});
        self.sessions.insert(id, (machine, now + TTL));
        (200, answer)
    }
}

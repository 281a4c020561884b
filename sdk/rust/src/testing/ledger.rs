//! The seats of the fake server's license, and its signatures.

use std::collections::BTreeMap;

use serde_json::json;
use trust::{
    EndlessClaims, FingerprintHash, IssuerClaims, IssuerLimits, LicenseDates, OfflineMode, PathLength, RootSet,
    Seconds, Seq, SessionClaims, SessionSigner, SessionUse, SigningKey, UnixSeconds,
};

use super::activations::{Activated, OfflineFor};
use super::http::{Answer, Request, problem};
use super::meters::Meters;
use super::pool::{Pool, Share};
use crate::allowance::Display;
use crate::digest::random;
use crate::release_date::ReleaseDate;
use crate::seat::Entitlement;

pub(super) const LICENSE_KEY: &str = "CODITECT-FAKE0-TEST0-FAKE0-TEST0-FAKE0-2JXMW";
pub(super) const TRIAL_KEY: &str = "CODITECT-TRIAL-OF-THE-FAKE-SERVER";

/// The terms of the default plan, in seconds.
const TTL: u64 = 360;
const TOKEN_LIFE: u64 = 350;
const HEARTBEAT: u64 = 300;
const GRACE: u64 = 86_400;

pub(super) struct Ledger {
    pub(super) root: String,
    pub(super) pool: Pool,
    pub(super) meters: Meters,
    pub(super) entitlements: BTreeMap<String, Entitlement>,
    /// If set, the answer to every call except a release.
    pub(super) refusal: Option<Answer>,
    /// The offline time of activations, or `None` for floating seats.
    pub(super) offline_for: Option<OfflineFor>,
    pub(super) updates_until: Option<UnixSeconds>,
    pub(super) idle_seconds: Option<u32>,
    pub(super) machines: Vec<Activated>,
    pub(super) signer: SessionSigner,
    pub(super) certificate: String,
    pub(super) endless: EndlessClaims,
    pub(super) endless_certificate: String,
    pub(super) seq: u64,
}

pub(super) fn name<T: std::str::FromStr<Err = trust::NameError>>(text: &str) -> T {
    text.parse().expect("the fake server's names are valid")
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
            pool: Pool {
                seats: 1,
                ..Pool::default()
            },
            meters: Meters::default(),
            entitlements: BTreeMap::new(),
            refusal: None,
            offline_for: None,
            updates_until: None,
            idle_seconds: None,
            machines: Vec::new(),
            signer: SessionSigner::new(key.into(), &chain).expect("the key is certified"),
            certificate,
            endless_certificate: trust::issue_endless_certificate(&root, &endless).expect("the root may sign it"),
            endless,
            seq: 0,
        }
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
        self.pool.sessions.retain(|session| now < session.ends);
        let text = |member: &str| request.text(member).to_owned();
        let (group, call) = request.call().unwrap_or_default();
        match (call, &self.refusal) {
            ("release", _) => (
                200,
                json!({"released": self.pool.remove(&text("session_id")).is_some()}),
            ),
            _ if group == "meters" => self.meters.answer(call, &request.body, self.refusal.as_ref()),
            (_, Some(refusal)) => refusal.clone(),
            _ if group == "activations" => self.answer_machine(call, request, now),
            ("acquire", _) if text("license_key") == TRIAL_KEY => self.activate(request, now),
            ("acquire" | "check", _) if text("license_key") != LICENSE_KEY => problem(404, "LICENSE_NOT_FOUND"),
            ("check", _) => (200, json!({"status": "active"})),
            ("acquire", _) if !self.covers(request) => problem(403, "UPDATES_ENDED"),
            ("acquire", _) if self.offline_for.is_some() => self.activate(request, now),
            ("acquire", _) => match self.pool.acquire(request) {
                Ok(share) => self.grant(share, now),
                Err(answer) => answer,
            },
            ("wait", _) => self.pool.poll(request.text("ticket")),
            ("heartbeat", _) => match self.pool.remove(&text("session_id")) {
                Some(share) => self.grant(share, now),
                None => problem(404, "SESSION_NOT_FOUND"),
            },
            _ => problem(404, "INVALID_REQUEST"),
        }
    }

    fn grant(&mut self, mut share: Share, now: u64) -> Answer {
        self.seq += 1;
        let claims = SessionClaims {
            cluster: name("clu_fake"),
            product: name("coditect"),
            license: name("lic_fake"),
            customer: name("cus_fake"),
            plan: name("pro"),
            session: name(&share.id.replace("sid_", "ses_")),
            seq: Seq::new(self.seq),
            issued_at: UnixSeconds::new(now),
            expires_at: UnixSeconds::new(now + TOKEN_LIFE),
            grace_ends_at: UnixSeconds::new(now + GRACE),
            offline: OfflineMode::Lenient,
            heartbeat: Seconds::new(HEARTBEAT),
            fingerprint: FingerprintHash::of(&share.machine),
            entitlements: self.entitlements.clone(),
        };
        let usage = SessionUse {
            named: share.named.clone(),
            adds_up: !share.named.is_empty(),
            starts_offline: false,
            unlimited_meters: self.meters.unlimited(),
            idle_seconds: self.idle_seconds,
            resumes_offline: self.idle_seconds.is_some() && share.named.is_empty(),
        };
        let Ok(token) = self.signer.sign_2(&claims, &self.dates(), &usage) else {
            return problem(500, "INTERNAL");
        };
        let mut answer = json!({
            "session_id": share.id,
            "signed_token": token,
            "chain": [self.certificate],
            "plan": {"name": "Pro"},
            "units": share.named,
        });
        self.meters.name_in(&mut answer);
        share.ends = now + TTL;
        self.pool.sessions.push(share);
        (200, answer)
    }
}

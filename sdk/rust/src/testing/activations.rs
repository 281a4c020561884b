//! The activated machines of the fake server's license.

use std::time::Duration;

use jiff::Timestamp;
use serde_json::{Value, json};
use trust::{PermitClaims, Seconds, UnixSeconds};

use super::http::{Answer, Request, problem};
use super::ledger::{LICENSE_KEY, Ledger, TRIAL_KEY, name};
use crate::clock::{moment, seconds};
use crate::digest::{hex, random};

const CHECK_EVERY: u64 = 86_400;
const TRIAL: u64 = 14 * 86_400;
const LICENSE: &str = "lic_fake";
const TRIAL_LICENSE: &str = "lic_faketrial";

/// How long an activated machine works after its last check.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfflineFor {
    /// The machine works offline for this time.
    Time(Duration),
    /// The machine works offline without a limit.
    Forever,
}

#[derive(Clone)]
pub(super) struct Activated {
    pub(super) id: String,
    pub(super) is_trial: bool,
    /// The hardware at the time of the activation. For a permit, the hardware in the request is used instead.
    hardware: [String; 3],
    name: Value,
    since: u64,
}

const fn license(is_trial: bool) -> &'static str {
    if is_trial { TRIAL_LICENSE } else { LICENSE }
}

fn hardware(request: &Request, is_trial: bool) -> [String; 3] {
    let chosen = trust::chosen_part(request.text("hardware_id"));
    let mut parts = match request.header("usher-hardware") {
        None | Some("chosen") => chosen.split(','),
        Some(parts) => parts.split(','),
    };
    trust::bound_hardware(
        license(is_trial),
        [(); 3].map(|()| parts.next().filter(|part| !part.is_empty())),
    )
}

impl Ledger {
    pub(super) fn activate(&mut self, request: &Request, now: u64) -> Answer {
        let is_trial = request.text("license_key") == TRIAL_KEY;
        let hardware = hardware(request, is_trial);
        if let Some(known) = self
            .machines
            .iter()
            .find(|machine| trust::is_same_machine(&machine.hardware, &hardware))
        {
            return self.permit(
                &Activated {
                    hardware,
                    ..known.clone()
                },
                request,
                now,
            );
        }
        self.machines
            .retain(|machine| request.header("usher-replace") != Some(&machine.id));
        if !is_trial && self.listed().len() >= self.pool.seats {
            let (status, mut problem) = problem(409, "SEAT_LIMIT_REACHED");
            (problem["limit"], problem["in_use"]) = (self.pool.seats.into(), self.listed().len().into());
            problem["machines"] = self.listed().into();
            return (status, problem);
        }
        let machine = Activated {
            id: format!("act_{}", hex(&random::<8>())),
            is_trial,
            hardware,
            name: request.body["client"]["hostname"].clone(),
            since: now,
        };
        self.machines.push(machine.clone());
        self.permit(&machine, request, now)
    }

    /// Answers a call below `/activations`.
    pub(super) fn answer_machine(&mut self, call: &str, request: &Request, now: u64) -> Answer {
        let presented =
            trust::read_permit_unverified(request.text("permit")).map(|claims| claims.activation.to_string());
        let found = self.machines.iter().position(|machine| {
            presented.as_ref() == Ok(&machine.id)
                && trust::is_same_machine(&machine.hardware, &hardware(request, machine.is_trial))
        });
        match (call, found) {
            ("list", _) if request.text("license_key") == LICENSE_KEY => (200, json!({"machines": self.listed()})),
            ("check", Some(at)) => {
                let mut machine = self.machines[at].clone();
                machine.hardware = hardware(request, machine.is_trial);
                self.permit(&machine, request, now)
            }
            ("check", None) => {
                let (status, mut problem) = problem(410, "ACTIVATION_ENDED");
                problem["reason"] = "deactivated".into();
                (status, problem)
            }
            ("deactivate", None) => (200, json!({"deactivated": false})),
            ("deactivate", Some(at)) if !self.machines[at].is_trial => {
                self.machines.remove(at);
                (200, json!({"deactivated": true}))
            }
            _ => problem(403, "FORBIDDEN"),
        }
    }

    pub(super) fn listed(&self) -> Vec<Value> {
        let entry = |machine: &Activated| {
            let since = Timestamp::try_from(moment(seconds(machine.since)))
                .unwrap_or_default()
                .to_string();
            json!({"id": machine.id, "name": machine.name, "activated_at": since, "last_seen_at": since})
        };
        self.machines
            .iter()
            .filter(|machine| !machine.is_trial)
            .map(entry)
            .collect()
    }

    fn permit(&mut self, machine: &Activated, request: &Request, now: u64) -> Answer {
        let trial_end = machine.is_trial.then_some(machine.since + TRIAL);
        if trial_end.is_some_and(|end| now >= end) {
            return problem(403, "LICENSE_EXPIRED");
        }
        let offline_end = match self.offline_for {
            Some(OfflineFor::Time(time)) => Some(now.saturating_add(time.as_secs())),
            _ => None,
        };
        self.seq += 1;
        let claims = PermitClaims {
            cluster: self.endless.cluster.clone(),
            product: name("coditect"),
            license: name(license(machine.is_trial)),
            customer: name("cus_fake"),
            plan: name("pro"),
            activation: name(&machine.id),
            seq: trust::Seq::new(self.seq),
            issued_at: UnixSeconds::new(now),
            since: UnixSeconds::new(machine.since),
            expires_at: trial_end.or(offline_end).map(UnixSeconds::new),
            check_every: Seconds::new(CHECK_EVERY),
            hardware: machine.hardware.clone(),
            mac: hex(&[0; 16]),
            ends_at: trial_end.map(UnixSeconds::new),
            updates_until: self.updates_until.filter(|_| !machine.is_trial),
            is_trial: machine.is_trial,
            is_for_all_accounts: false,
            unlimited_meters: self.meters.unlimited(),
            nonce: Some(request.header("usher-nonce").unwrap_or_default().to_owned()),
            entitlements: self.entitlements.clone(),
        };
        let (permit, certificate) = match claims.expires_at {
            Some(_) => (self.signer.sign_permit(&claims), &self.certificate),
            None => (
                self.signer.sign_endless_permit(&self.endless, &claims),
                &self.endless_certificate,
            ),
        };
        let Ok(permit) = permit else {
            return problem(500, "INTERNAL");
        };
        let mut answer = json!({"permit": permit, "chain": [certificate], "plan": {"name": "Pro"},
                    "license": {"licensee": (!machine.is_trial).then_some("Example Customer")},
                    "seats": (!machine.is_trial).then(|| json!({"limit": self.pool.seats, "in_use": self.listed().len()}))});
        self.meters.name_in(&mut answer);
        (200, answer)
    }
}

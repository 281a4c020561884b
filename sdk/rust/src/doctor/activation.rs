//! What the diagnosis finds about this computer's activation. Nothing is stored.

use std::time::Duration;

use serde_json::Map;

use super::{Diagnosis, Verdict};
use crate::activation::Activation;
use crate::clock::{Clock, Reading, day, minute, seconds};
use crate::files::StoredPermit;
use crate::identity::Identity;
use crate::net::Transport;
use crate::permit::calls::{self, Check};
use crate::release_date::ReleaseDate;

impl Diagnosis {
    /// Describes the permit that a start would use.
    pub(super) fn permit(&mut self, stored: &StoredPermit, released: Option<ReleaseDate>, now: &Reading) {
        let (held, permit) = (&stored.held, &stored.held.permit);
        let what = format!(
            "{} {}",
            if stored.is_trial() { "trial" } else { "activation" },
            permit.claims.activation
        );
        if let Err(error) = held.allow_start(released, now) {
            return self.warn("permit", format!("{what}: {}", error.message()), error.remedy());
        }
        let has_end = permit.claims.expires_at.is_some();
        let until = if has_end {
            format!("until {}", minute(permit.expires_at()))
        } else {
            "without an end".to_owned()
        };
        let detail = format!("{what} works offline {until}");
        if let Some(end) = permit
            .claims
            .ends_at
            .filter(|_| permit.has_ended_by(held.counted(now).reached))
        {
            let detail = format!("the license ended on {}; {detail}", day(seconds(end.get())));
            self.warn("permit", detail, "Renew the license.");
        } else if has_end && held.age(now) >= 2.0 * permit.check_every() {
            self.warn(
                "permit",
                format!("a check is overdue; {detail}"),
                "Start the application with a network.",
            );
        } else {
            self.ok("permit", detail);
        }
    }

    /// Asks whether the server would renew the permit. Without a permit, asks whether a seat is free for this computer.
    pub(super) fn activation(
        &mut self,
        transport: &mut Transport,
        index: usize,
        timeout: Duration,
        identity: &Identity,
        clock: &Clock,
    ) {
        let verifier = &identity.verifier;
        if let Some(stored) = identity.permit() {
            let check = Check {
                last: &stored.held.permit,
                verifier,
                facts: &Map::new(),
                clock,
                may_send: &|_| true,
            };
            return match check.make(transport, index, timeout) {
                Ok(_) => self.ok("activation", "the server renews this computer's permit".to_owned()),
                Err(error) => {
                    let verdict = if error.is_refusal() {
                        Verdict::Fail
                    } else {
                        Verdict::Warn
                    };
                    self.add("activation", verdict, error.message().to_owned(), error.remedy());
                }
            };
        }
        // A floating plan or a trial has no machine list. The license finding already reports any other cause.
        let Ok(answer) = calls::list(transport, index, timeout, (&identity.license.key, Some(verifier))) else {
            return;
        };
        let (seats, machines) = (&answer["seats"], Activation::listed(&answer));
        if seats["limit"]
            .as_u64()
            .is_some_and(|limit| seats["in_use"].as_u64() >= Some(limit))
        {
            let is_known = machines.iter().any(|machine| machine.probably_this);
            let names: Vec<String> = machines.iter().map(Activation::to_string).collect();
            self.add(
                "activation",
                if is_known { Verdict::Warn } else { Verdict::Fail },
                format!("all computers of the license are in use: {}", names.join("; ")),
                "Enter the key in the application, and replace one if it asks.",
            );
        }
    }
}

//! Replays the lives of `sdk/spec/lives.py`. `sdk/spec/traces.md` has their format.

use std::fs::File;
use std::io::{BufRead, BufReader};

use serde_json::{Value, json};
use trust::{PermitClaims, Seconds, Seq, UnixSeconds};

use super::{HeldPermit, Permit};
use crate::allowance::Display;
use crate::clock::Reading;
use crate::protocol::UNSAVED_SECONDS;

fn permit(said: &Value) -> Permit {
    let time = |name: &str| said[name].as_u64().map(UnixSeconds::new);
    let claims = PermitClaims {
        cluster: "clu_a".parse().unwrap(),
        product: "p".parse().unwrap(),
        license: "lic_a".parse().unwrap(),
        customer: "cus_a".parse().unwrap(),
        plan: "p".parse().unwrap(),
        activation: "act_a".parse().unwrap(),
        seq: Seq::new(said["seq"].as_u64().unwrap()),
        issued_at: time("iat").unwrap(),
        since: time("iat").unwrap(),
        expires_at: time("exp"),
        check_every: Seconds::new(86_400),
        hardware: Default::default(),
        mac: String::new(),
        ends_at: None,
        updates_until: None,
        is_trial: said["trial"] == true,
        entitlements: [].into(),
    };
    Permit {
        claims,
        text: String::new(),
        chain: Vec::new(),
        display: Display::default(),
    }
}

fn after(step: &Value, file: Option<HeldPermit>, now: &Reading) -> Option<HeldPermit> {
    if let Some(said) = step.get("granted") {
        let new = HeldPermit::granted(permit(said), now);
        return Some(match file {
            Some(old) if new.permit.is_newer_than(&old.permit) => new.replacing(&old.permit),
            old => old.unwrap_or(new),
        });
    }
    let mut held = file.filter(|_| step.get("deleted").is_none())?;
    match step.get("stopped") {
        Some(code) => held.stopped = serde_json::from_value(code.clone()).unwrap(),
        None => held.mark = held.counted(now).covering(UNSAVED_SECONDS),
    }
    Some(held)
}

fn replay(life: &Value) {
    let mut file = None;
    for step in life["steps"].as_array().unwrap() {
        let now = Reading {
            wall: step["now"][0].as_f64().unwrap(),
            boot: step["now"][1].as_f64().unwrap(),
            boot_id: step["now"][2].as_str().unwrap().into(),
        };
        file = after(step, file, &now);
        let then = json!(file.as_ref().map(|held| {
            let may_start = held.allow_start(None, &now).is_ok();
            (held.mark.reached, held.mark.at.wall, may_start, held.has_time(&now))
        }));
        assert!(then == step["then"], "seed {}: {step}\nRust: {then}", life["seed"]);
    }
}

#[test]
#[ignore = "`make sdk-lives` gives it the lives"]
fn a_permit_counts_as_in_python() {
    let lines = BufReader::new(File::open(std::env::var("LIVES").unwrap()).unwrap()).lines();
    let count = lines
        .map(|line| replay(&serde_json::from_str(&line.unwrap()).unwrap()))
        .count();
    assert!(count > 0, "there are no lives");
}

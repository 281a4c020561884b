//! Replays the simulated permit histories of `sdk/spec/lives.py`. `sdk/spec/traces.md` has their format.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{BufRead, BufReader};

use serde_json::{Value, json};
use trust::{PermitClaims, Seconds, Seq, UnixSeconds};

use super::{HeldPermit, Permit};
use crate::allowance::Display;
use crate::clock::Reading;
use crate::machine::{PartIds, Parts};
use crate::protocol::UNSAVED_SECONDS;

pub(crate) fn permit(said: &Value) -> Permit {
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
        is_for_all_accounts: false,
        unlimited_meters: Vec::new(),
        nonce: None,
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
        None if step.get("saved").is_none() => {}
        None => held.high_water_mark = held.counted(now).covering(UNSAVED_SECONDS),
    }
    Some(held)
}

/// The header of a check, if the permit is for this hardware.
fn presented(step: &Value) -> Option<String> {
    let mut claims = permit(&json!({"seq": 0, "iat": 0})).claims;
    claims.hardware = serde_json::from_value(step["hw"].clone()).unwrap();
    let present = serde_json::from_value(step["ids"].clone()).unwrap();
    let parts = Parts::new(
        &PartIds {
            present,
            are_borrowed: false,
        },
        "",
    );
    parts.have(&claims).then(|| parts.for_permit(&claims).header())
}

fn replay(life: &Value) {
    let (mut file, mut shared, mut account, mut others) = (None, None, 0, BTreeMap::new());
    for step in life["steps"].as_array().unwrap() {
        if step.get("hw").is_some() {
            assert!(json!(presented(step)) == step["then"], "seed {}: {step}", life["seed"]);
            continue;
        }
        if let Some(next) = step["account"].as_u64() {
            others.insert(std::mem::replace(&mut account, next), file);
            file = others.get(&next).unwrap_or(&shared).clone();
        } else if step.get("shared").is_some() {
            shared.clone_from(&file);
        }
        let now = Reading {
            wall: step["now"][0].as_f64().unwrap(),
            boot: step["now"][1].as_f64().unwrap(),
            boot_id: step["now"][2].as_str().unwrap().into(),
        };
        file = after(step, file, &now);
        let then = json!(file.as_ref().map(|held| {
            let may_start = held.allow_start(None, &now).is_ok();
            (held.high_water_mark.reached, held.high_water_mark.at.wall, may_start)
        }));
        assert!(then == step["then"], "seed {}: {step}\nRust: {then}", life["seed"]);
    }
}

#[test]
#[ignore = "`make sdk-lives` gives it the lives"]
fn permit_time_is_counted_as_in_python() {
    let lines = BufReader::new(File::open(std::env::var("LIVES").unwrap()).unwrap()).lines();
    let count = lines
        .map(|line| replay(&serde_json::from_str(&line.unwrap()).unwrap()))
        .count();
    assert!(count > 0, "there are no lives");
}

//! Replays the traces of Python's state machine. `sdk/spec/traces.md` has their format.

use std::fs::File;
use std::io::{BufRead, BufReader};
use std::sync::Arc;

use serde_json::{Value, json};
use trust::{FingerprintHash, OfflineMode, Seconds, Seq, SessionClaims, UnixSeconds};

use super::{
    Action, Call, Deleted, HeldLoan, HighWaterMark, Kept, Missed, Outcome, Pace, Protocol, Queued, Request, Token,
};
use crate::allowance::{Allowance, Signed};
use crate::clock::Reading;
use crate::error::Error;

fn number(value: &Value) -> f64 {
    value.as_f64().unwrap()
}

fn index(value: &Value) -> Option<usize> {
    value.as_u64()?.try_into().ok()
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned)
}

fn reading(value: &Value) -> Reading {
    Reading {
        wall: number(&value[0]),
        boot: number(&value[1]),
        boot_id: text(&value[2]).unwrap().into(),
    }
}

pub(super) fn allowance(value: &Value) -> Allowance {
    let whole = |name: &str| value[name].as_u64().unwrap();
    let claims = SessionClaims {
        cluster: text(&value["iss"]).unwrap().parse().unwrap(),
        product: "p".parse().unwrap(),
        license: "lic_a".parse().unwrap(),
        customer: "cus_a".parse().unwrap(),
        plan: "p".parse().unwrap(),
        session: text(&value["sid"]).unwrap().parse().unwrap(),
        seq: Seq::new(whole("seq")),
        issued_at: UnixSeconds::new(whole("iat")),
        expires_at: UnixSeconds::new(whole("exp")),
        grace_ends_at: UnixSeconds::new(whole("gex")),
        offline: match value["off"].as_str() {
            Some("strict") => OfflineMode::Strict,
            Some("lenient") => OfflineMode::Lenient,
            _ => OfflineMode::Reserved,
        },
        heartbeat: Seconds::new(whole("hb")),
        fingerprint: FingerprintHash::from_bytes([0; 32]),
        entitlements: [].into(),
    };
    Allowance {
        claims,
        dates: trust::LicenseDates::default(),
        usage: trust::SessionUse {
            adds_up: value["sum"] == true,
            starts_offline: value["ost"] == true,
            idle_seconds: index(&value["idl"]).map(|seconds| seconds.try_into().unwrap()),
            resumes_offline: value["iof"] == true,
            ..trust::SessionUse::default()
        },
        signed: Signed {
            session_id: text(&value["session_id"]).unwrap(),
            ..Signed::default()
        },
    }
}

fn token(value: &Value) -> Option<Token> {
    let high_water_mark = value.get("mark")?;
    let high_water_mark = HighWaterMark::new(number(&high_water_mark[0]), &reading(&high_water_mark[2]))
        .covering(number(&high_water_mark[1]));
    Some(Token {
        allowance: Arc::new(allowance(value)),
        high_water_mark,
    })
}

fn loan(value: &Value) -> Option<HeldLoan> {
    Some(HeldLoan {
        token: token(value)?,
        code: text(&value["code"])?,
    })
}

fn outcome(step: &Value) -> Outcome {
    if let Some(claims) = step.get("granted") {
        return Outcome::Granted {
            allowance: Box::new(allowance(claims)),
            leader: index(&step["leader"]),
        };
    }
    if let Some(queued) = step.get("queued") {
        return Outcome::Queued(Queued {
            position: index(&queued["position"]).unwrap().try_into().unwrap(),
            is_ready: queued["is_ready"] == true,
            ticket: text(&queued["ticket"]),
            retry_after: queued["retry_after"].as_f64(),
        });
    }
    if let Some(status) = step["status"].as_u64() {
        return Outcome::of_problem(Error::from_problem(
            status.try_into().unwrap(),
            step["problem"].clone(),
            None,
        ));
    }
    let error = match step["missed"].as_str() {
        None => return Outcome::Done,
        Some(_) if step["unreached"] == true => Error::unreached("No."),
        Some("CONNECTION_FAILED") => Error::connection("No."),
        Some("SIGNATURE_INVALID") => Error::signature("No."),
        Some(_) => Error::configuration("No."),
    };
    Outcome::Missed(Missed {
        error,
        maybe_sent: step["maybe_sent"] == true,
        session_id: text(&step["session_id"]),
    })
}

fn written(action: &Action) -> Value {
    let high_water_mark =
        |HighWaterMark {
             reached, at, unsaved, ..
         }: &HighWaterMark| json!([reached, unsaved, [at.wall, at.boot, *at.boot_id]]);
    let call = |name: &str, Call { request, url, timeout }: &Call| match request {
        Request::Acquire {
            request_id,
            replaces,
            may_wait,
            resumes,
        } => json!([name, "acquire", url, timeout, request_id, replaces, may_wait, resumes]),
        Request::Wait {
            ticket,
            position,
            seconds,
        } => json!([name, "wait", url, timeout, ticket, position, seconds]),
        Request::Heartbeat { session_id } => json!([name, "heartbeat", url, timeout, session_id]),
        Request::Release { session_id } => json!([name, "release", url, timeout, session_id]),
    };
    match action {
        Action::Send(sent) => call("send", sent),
        Action::GiveBack(sent) => call("give_back", sent),
        Action::LeaveSession { release, keeps_token } => {
            json!(["leave_session", keeps_token, call("give_back", release)])
        }
        Action::Save(token) => json!([
            "save",
            token.allowance.claims.seq.get(),
            high_water_mark(&token.high_water_mark)
        ]),
        Action::Forget => json!(["forget"]),
        Action::Discard { is_for_all } => json!(["discard", is_for_all]),
        Action::Keep => json!(["keep"]),
        Action::CheckLoan(loan) => json!(["check_loan", loan.code, high_water_mark(&loan.token.high_water_mark)]),
        Action::Announce(change) => json!([
            "announce",
            change.previous.to_string(),
            change.state.to_string(),
            change.reason.as_ref().map(Error::code)
        ]),
        Action::Moved(position) => json!(["moved", position]),
        Action::Started => json!(["started"]),
        Action::Failed(error) => json!(["failed", error.code(), error.message()]),
        Action::Released(ending) => json!(["released", format!("{ending:?}").to_lowercase()]),
    }
}

fn replay(trace: &Value) {
    let pace = &trace["pace"];
    let pace = Pace {
        urls: index(&pace["urls"]).unwrap(),
        timeout: number(&pace["timeout"]),
        acquire_timeout: number(&pace["acquire_timeout"]),
        wait: number(&pace["wait"]),
    };
    let (mut chances, mut ids) = (trace["chances"].as_array().unwrap().clone().into_iter(), 1..);
    let chance = Box::new(move || number(&chances.next().unwrap()));
    let mut protocol = Protocol::new(pace, chance, Box::new(move || format!("req_{}", ids.next().unwrap())));
    let mut last: Option<(Action, Reading)> = None;
    for (at, step) in trace["steps"].as_array().unwrap().iter().enumerate() {
        let now = reading(&step["now"]);
        if let Some(url) = index(&step["follow"]) {
            protocol.follow(url);
        }
        let mut actions = match (step.get("start"), step["release"].as_f64(), last.take()) {
            (Some(kept), ..) => {
                let deleted = kept["deleted"].as_str().map(|why| match why {
                    "released" => Deleted::Released,
                    _ => Deleted::Refused,
                });
                protocol.start(
                    &now,
                    Kept {
                        token: token(&kept["token"]),
                        leftover: text(&kept["leftover"]),
                        loan: loan(&kept["loan"]),
                        deleted,
                        ..Kept::default()
                    },
                )
            }
            (_, Some(budget), _) => protocol.release(&now, budget),
            (.., Some((Action::Send(call), sent))) => protocol.answered(&call, &sent, &now, outcome(step)),
            (.., Some((Action::CheckLoan(held), _))) => {
                let found = &step["loan_checked"];
                protocol.loan_checked(held, &now, loan(&found["latest"]), found["is_held"] == true)
            }
            _ if step.get("idle").is_some() && protocol.is_ready_to_pause(&now) => protocol.pause(&now),
            _ if step.get("idle").or(step.get("hurry")).is_some() => protocol.hurry(&now, loan(&step["hurry"])),
            _ => protocol.woke(&now),
        };
        let then = json!({
            "actions": actions.iter().map(written).collect::<Vec<_>>(),
            "state": protocol.shown().state(&now).to_string(),
            "wake_in": protocol.wake_in(&now),
        });
        assert!(
            then == step["then"],
            "seed {}, step {at}: {step}\nRust: {then}",
            trace["seed"]
        );
        last = actions.pop().map(|action| (action, now));
    }
}

/// The variable `TRACES` can name another file or a pipe to replay.
#[test]
fn the_state_machine_acts_exactly_like_the_python_one() {
    let path =
        std::env::var("TRACES").unwrap_or(concat!(env!("CARGO_MANIFEST_DIR"), "/../spec/traces.jsonl").to_owned());
    let lines = BufReader::new(File::open(path).unwrap()).lines();
    let count = lines
        .map(|line| replay(&serde_json::from_str(&line.unwrap()).unwrap()))
        .count();
    assert!(count > 0, "there are no traces");
}

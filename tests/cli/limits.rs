//! The limits for customers: their settings, and how the command line shows who has reached them.

use serde_json::{Value, json};

use crate::usher::{Dev, directory, post, shown};

#[test]
fn cli_shows_which_license_is_rate_limited_and_how_many_refusals_exceeded_its_budget() {
    let dev = Dev::start_with("--set limits.refusals_per_hour=1 --set limits.sessions_stored_max=5000");
    let calm = dev.usher("cluster limits").expect_code(0).out;
    assert!(calm.contains("limits.sessions_stored_max     5000"), "{calm}");
    assert!(calm.contains("No customer was limited"), "{calm}");

    let licenses = dev.usher("license list -o json").expect_code(0).json();
    let license = licenses["items"][0]["id"].as_str().unwrap();
    let flood = "bench --mix refused --clients 11 --duration 60s --warmup 0s --count 200 -o json";
    let report = dev.usher(flood).expect_code(0).json();
    assert_eq!(report["runs"][0]["errors"], json!({}));
    let limits = dev.usher("cluster limits").expect_code(0).out;
    assert!(limits.contains(&format!("{license}  refusals")), "{limits}");
    assert!(limits.contains(&format!("warning: License {license} of ")), "{limits}");
    let status = dev.usher("status").expect_code(2).out;
    assert!(status.contains(&format!("warning: License {license} of ")), "{status}");
    let usage = dev.usher(&format!("license usage {license}")).expect_code(0).out;
    assert!(usage.contains("more attempts, beyond the license's budget"), "{usage}");
}

#[test]
fn deleting_recent_trials_keeps_the_others_and_a_duration_shortens_no_trial() {
    let dev = Dev::start();
    dev.usher("product create sketch --name Sketch").expect_code(0);
    for (plan, kind, left) in [("trial", "--trial 14d", 1), ("home", "--seat activation --seats 9", 4)] {
        dev.usher(&format!("plan create sketch {plan} {kind}")).expect_code(0);
        let create = format!("license create --plan sketch:{plan} --new-customer {plan} -o json");
        let license = dev.usher(&create).expect_code(0).json();
        let id = license["id"].as_str().unwrap();
        let computers = || -> Vec<Value> {
            let list = dev.usher(&format!("license activations {id} -o json"));
            list.expect_code(0).json()["items"].as_array().unwrap().clone()
        };
        let start = |machine: &str| {
            let body = json!({"license_key": license["license_key"], "hardware_id": machine});
            post(dev.fact("url"), "/api/v1/licenses/acquire", &body);
        };
        start("an-honest-machine");
        let honest = computers().remove(0);
        for machine in ["flooding-one", "flooding-two", "flooding-three"] {
            start(machine);
        }
        let of_flood = computers().into_iter().filter(|it| it["id"] != honest["id"]);
        let began = of_flood.map(|it| it["activated_at"].as_str().unwrap().to_owned());
        let delete = format!(
            "license deactivate {id} --trials-since {} --idempotency-key cli-of-one-call -o json",
            began.min().unwrap()
        );
        assert_eq!(dev.usher(&delete).expect_code(0).json()["deleted"], 4 - left);
        assert_eq!(computers().len(), left);
        assert!(computers().iter().any(|it| it["id"] == honest["id"]));
        start("flooding-one");
        assert_eq!(computers().len(), left.max(2), "a deleted trial can begin again");
        if plan == "trial" {
            let extend = format!("license extend-trial {id} {} --until", honest["id"].as_str().unwrap());
            for (until, code) in [("7d", 1), ("30d", 0), ("20d", 1), ("2020-01-01", 0)] {
                dev.usher(&format!("{extend} {until}")).expect_code(code);
            }
        }
    }
}

#[test]
fn end_sessions_says_when_a_borrowed_seat_is_still_counted() {
    const REQUEST: &str = "borrow_eyJoYXJkd2FyZV9pZCI6InRoZS1sYXB0b3AiLCJyZXR1cm5faGFzaCI6IkFBQUFBQUFBQUFBQ\
                           UFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUFBQUEifRTg9I0";
    let (dev, folder) = (Dev::start(), directory());
    let licenses = dev.usher("license list -o json").json();
    let id = licenses["items"][0]["id"].as_str().unwrap();
    let run = |verb: &str| dev.usher(&format!("license {verb} {id}")).expect_code(0).err;
    let explains = |verb: &str| run(verb).contains("still counted");
    dev.acquire("the-desktop");
    assert!(!explains("end-sessions"));

    let request = shown(&folder.path().join("request"));
    std::fs::write(&request, REQUEST).unwrap();
    run("update --entitlement usher.borrow_days=7");
    run(&format!("borrow --request {request} --until 1d --out {request}.loan"));
    assert_eq!(
        ["end-sessions", "rotate-key --end-sessions", "rotate-key"].map(explains),
        [true, true, false]
    );
    assert!(run("end-sessions").contains("still counted: 1."));
}

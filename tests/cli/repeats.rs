//! Calls without an answer are repeated safely until the timeout. After that, the outcome is reported as unknown.

use crate::proxy::{Fate, Proxy};
use crate::usher::{Dev, Ended, usher};

const CUSTOMERS: &str = "POST /api/v1/customers";

fn through(proxy: &Proxy, dev: &Dev, line: &str) -> Ended {
    let mut command = dev.command(line);
    command.env("USHER_URL", &proxy.url).output().unwrap().into()
}

fn customers(dev: &Dev, name: &str) -> usize {
    let list = dev
        .usher(&format!("customer list --search {name} -o json"))
        .expect_code(0)
        .json();
    list["items"].as_array().unwrap().len()
}

#[test]
fn a_call_without_an_answer_is_repeated_and_executed_once() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |words, before| match words {
        CUSTOMERS if before < 2 => Fate::LoseAnswer,
        _ => Fate::Pass,
    });
    through(&proxy, &dev, "customer create Ada").expect_code(0);
    assert_eq!((proxy.count(CUSTOMERS), customers(&dev, "Ada")), (3, 1));
}

#[test]
fn unknown_outcome_error_includes_the_idempotency_key_for_a_retry() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |words, _| match words {
        CUSTOMERS => Fate::LoseAnswer,
        _ => Fate::Pass,
    });
    let open = through(&proxy, &dev, "customer create Ada --timeout 1s -o json").expect_code(1);
    assert!(open.err.contains("the outcome is unknown"), "{}", open.err);
    let answer = open.json();
    assert_eq!(answer["code"], "OUTCOME_UNKNOWN");
    let key = answer["idempotency_key"].as_str().unwrap();
    assert!(open.err.contains(&format!("--idempotency-key {key}")), "{}", open.err);
    crate::usher::wait_for("the customer", || (customers(&dev, "Ada") == 1).then_some(()));
    dev.usher(&format!("customer create Ada --idempotency-key {key}"))
        .expect_code(0);
    assert_eq!(customers(&dev, "Ada"), 1);
}

#[test]
fn a_call_that_never_arrived_is_not_reported_as_an_unknown_outcome() {
    let dev = Dev::start();
    let proxy = Proxy::start(dev.fact("url"), |_, _| Fate::Lose);
    let read = through(&proxy, &dev, "customer list").expect_code(1);
    assert!(read.err.contains("no server answered"), "{}", read.err);
    let refused = usher("customer create Ada --url http://127.0.0.1:1 --token x").expect_code(1);
    assert!(refused.err.contains("no connection to any server"), "{}", refused.err);
    assert!(!refused.err.contains("--idempotency-key"), "{}", refused.err);
}

#[test]
fn one_timeout_covers_the_attempts_at_all_nodes() {
    let silent: Vec<_> = (0..16)
        .map(|_| std::net::TcpListener::bind("127.0.0.1:0").unwrap())
        .collect();
    let urls: Vec<String> = silent
        .iter()
        .map(|listener| format!("http://{}", listener.local_addr().unwrap()))
        .collect();
    let ended = usher(&format!("customer list --timeout 2s --url {}", urls.join(","))).expect_code(1);
    assert!(ended.err.contains("no answer in time"), "{}", ended.err);
    // Each node is asked after half of the remaining time, so less than a millisecond is left after eleven.
    for listener in &silent[13..] {
        listener.set_nonblocking(true).unwrap();
        assert!(listener.accept().is_err(), "a further node was called");
    }
}

#[test]
fn flags_override_the_environment() {
    let dev = Dev::start();
    let directory = crate::usher::directory();
    let file = directory.path().join("token");
    std::fs::write(&file, dev.fact("admin_token")).unwrap();
    let line = format!("customer list --token-file {}", file.display());
    let old = dev.command(&line).env("USHER_TOKEN", "usher_old").output().unwrap();
    assert!(old.status.success(), "{}", String::from_utf8_lossy(&old.stderr));
    let empty = dev.command(&line).env("USHER_TOKEN", "").output().unwrap();
    assert!(empty.status.success(), "{}", String::from_utf8_lossy(&empty.stderr));
    let nothing: Ended = dev
        .command("customer list")
        .env("USHER_TOKEN", "")
        .output()
        .unwrap()
        .into();
    assert!(nothing.expect_code(1).err.contains("pass an API token"));
}

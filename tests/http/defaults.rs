//! A default value never causes a refusal, and a setting in a request is never silently ignored.

use std::collections::BTreeSet;

use proptest::prelude::*;
use proptest::sample::select;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use serde_json::{Map, Value, json};

use crate::moving_in::lines;
use crate::support::{TestServer, text};

const DAY: u64 = 86_400;

type Settings = Map<String, Value>;

/// Generates random sets of plan settings. Each setting is valid when taken alone.
fn settings() -> impl Strategy<Value = Settings> {
    let choices = json!({
        "ttl_seconds": [2, 3, 20, 60, 359, 3_600, 30 * DAY],
        "heartbeat_seconds": [1, 2, 59, 300, 360, 3_600, 2_221_658],
        "grace_seconds": [0, 60, 90 * DAY],
        "offline": ["strict", "lenient", "reserved"],
        "offline_start": [true, false],
        "ghosts_max": [0, null],
        "holder": ["fingerprint", "named_user"],
        "units": [{"cores": {"amount": 4}}],
        "seat": ["activation", "activation", "activation", "floating"],
        "trial_seconds": [2, 14 * DAY],
        "offline_for_seconds": [2, 3_600, 100 * DAY, 3_660 * DAY],
        "check_every_seconds": [1, 7_200, 60 * DAY, 3_000 * DAY],
        "free_after_seconds": [3, 3_600, 10 * DAY, 3_660 * DAY, null],
    });
    let one = |(name, values): (&String, &Value)| {
        let (name, values) = (name.clone(), values.as_array().unwrap().clone());
        proptest::option::weighted(0.25, select(values).prop_map(move |value| (name.clone(), value)))
    };
    let all: Vec<_> = choices.as_object().unwrap().iter().map(one).collect();
    all.prop_map(|given| given.into_iter().flatten().collect())
}

/// Whether the given settings contradict each other, whatever values the other settings have.
fn contradict(given: &Settings) -> bool {
    let number = |name: &str| given.get(name).and_then(Value::as_u64);
    let is = |name: &str, value: Value| given.get(name) == Some(&value);
    let not_before = |one: &str, other: &str| number(one).zip(number(other)).is_some_and(|(one, other)| one >= other);
    let is_activation = is("seat", json!("activation")) || given.contains_key("trial_seconds");
    let of_activations = given.contains_key("offline_for_seconds")
        || given.contains_key("check_every_seconds")
        || number("free_after_seconds").is_some();
    let is_counted = is_activation
        || given.contains_key("units")
        || number("ghosts_max").is_some()
        || is("grace_seconds", json!(0))
        || given.get("offline").is_some_and(|mode| mode != "lenient");
    let too_slow = |(ttl, heartbeat)| {
        let ttl = ledger::time::Span::from_secs(ttl);
        ledger::seat::heartbeat_max(ttl).ms() / 1_000 < heartbeat
    };
    let is_squeezed = |(check, free): (u64, u64)| check.max(1) + 2 > free;
    number("ttl_seconds")
        .zip(number("heartbeat_seconds"))
        .is_some_and(too_slow)
        || (is_activation && is("seat", json!("floating")))
        || (of_activations && !is_activation)
        || (is_activation && (given.contains_key("units") || is("holder", json!("named_user"))))
        || (is("offline_start", json!(true)) && is_counted)
        || not_before("check_every_seconds", "offline_for_seconds")
        || not_before("offline_for_seconds", "free_after_seconds")
        || (number("check_every_seconds").zip(number("free_after_seconds"))).is_some_and(is_squeezed)
}

#[tokio::test]
async fn plan_is_refused_only_for_explicit_settings_and_never_because_of_a_default() {
    let server = TestServer::start().await;
    server.sell(json!({})).await;
    let (mut runner, mut outcomes) = (TestRunner::deterministic(), BTreeSet::new());
    for number in 0..400 {
        let [given, change] = [(); 2].map(|()| settings().new_tree(&mut runner).unwrap().current());
        let mut plan = Value::Object(given.clone());
        (plan["product"], plan["code"], plan["name"]) = ("coditect".into(), format!("p{number}").into(), "P".into());
        let created = server.post("/plans", plan).await;
        let is_refused = created.body.get("errors").is_some();
        assert_eq!(is_refused, contradict(&given), "{given:?}: {}", created.body);
        let (answer, named) = if is_refused {
            (created.body, &given)
        } else {
            let path = format!("/plans/p{number}");
            (server.patch(&path, Value::Object(change.clone())).await.body, &change)
        };
        let field = answer["errors"][0]["field"].as_str();
        assert!(
            field.is_none_or(|field| named.contains_key(field)),
            "{given:?}, then {change:?}: {answer}"
        );
        outcomes.insert((is_refused, field.is_some()));
    }
    assert_eq!(outcomes.len(), 3);
    let shorter = server.patch("/plans/pro", json!({"ttl_seconds": 60})).await;
    assert_eq!(shorter.expect(200)["heartbeat_seconds"], 42);
}

#[tokio::test]
async fn a_setting_without_an_effect_on_its_plan_gets_a_warning() {
    let server = TestServer::start().await;
    server.sell(json!({})).await;
    for (number, (mut plan, expected)) in [
        (json!({"grace_seconds": 60, "ghosts_max": 1}), vec![]),
        (json!({"seat": "activation", "moves": 1}), vec![]),
        (
            json!({"seat": "activation", "grace_seconds": 60}),
            vec!["grace_seconds"],
        ),
        (json!({"offline": "strict", "grace_seconds": 60}), vec!["grace_seconds"]),
        (json!({"trial_seconds": DAY, "moves": 1}), vec!["moves"]),
    ]
    .into_iter()
    .enumerate()
    {
        let change = plan.clone();
        (plan["product"], plan["code"], plan["name"]) = ("coditect".into(), format!("p{number}").into(), "P".into());
        let created = server.post("/plans", plan).await.expect(201);
        let changed = server.patch(&format!("/plans/p{number}"), change).await.expect(200);
        for answer in [created, changed] {
            let warnings = answer.get("warnings").map(|all| lines(all, &["field"]));
            assert_eq!(warnings.unwrap_or_default(), expected, "{answer}");
        }
    }
}

#[tokio::test]
async fn order_parameter_works_without_sort_and_a_cursor_from_a_different_order_is_refused() {
    let server = TestServer::start().await;
    let sold = server.sell(json!({"seats": 3})).await;
    for name in ["ann", "ben", "cy"] {
        let email = format!("{name}@example.com");
        let customer = server.post("/customers", json!({"name": name})).await.expect(201);
        let license = json!({"plan": "pro", "customer": customer["id"]});
        server.post("/licenses", license).await.expect(201);
        let person = json!({"email": email, "name": name, "role": "support"});
        server.post("/people", person).await.expect(201);
        let assign = format!("/licenses/{}/assign", sold.license);
        server.post(&assign, json!({"email": email})).await.expect(200);
        server
            .acquire(&sold.key, &format!("hardware-of-{name}"))
            .await
            .expect(200);
    }
    let assignments = format!("/licenses/{}/assignments", sold.license);
    for (path, id, sort) in [
        ("/customers", "id", "name"),
        ("/licenses", "id", "customer"),
        ("/people", "id", "name"),
        ("/sessions", "session", "host"),
        (&assignments, "holder", "email"),
    ] {
        let get = async |query: &str| server.get(&format!("{path}?{query}")).await;
        let mut expected = lines(&get("").await.expect(200)["items"], &[id]);
        expected.reverse();
        let first = get("order=desc&limit=1").await.expect(200);
        let ascending = text(&get("limit=1").await.expect(200)["next_cursor"]);
        get(&format!("order=desc&cursor={ascending}")).await.expect(400);
        let rest = get(&format!("order=desc&cursor={}", text(&first["next_cursor"]))).await;
        let pages = [first, rest.expect(200)].map(|page| lines(&page["items"], &[id]));
        assert_eq!(pages.concat(), expected, "{path}");

        let cursor = text(&get(&format!("sort={sort}&limit=1")).await.expect(200)["next_cursor"]);
        get(&format!("sort={sort}&cursor={cursor}")).await.expect(200);
        for other in [format!("sort={sort}&order=desc"), "limit=9".to_owned()] {
            let refused = get(&format!("{other}&cursor={cursor}")).await.expect(400);
            assert_eq!(refused["errors"][0]["field"], "cursor", "{path}?{other}");
        }
    }
}

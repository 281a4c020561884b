//! A license as a real server has it: many features, an options file, and several users on one host.

use std::time::Duration;

use ledger::row::Row;
use serde_json::{Map, Value, json};

use super::{Pool, WAIT, field_of};
use crate::support::{Answer, Options, text, until};

const ROB: (&str, &str) = ("Usher-User", "rob");
const ANN: (&str, &str) = ("Usher-User", "ann");

impl Pool {
    async fn import(&self, file: &str) -> Value {
        let made = self
            .server
            .post(&self.path("rules/translate"), json!({"file": file}))
            .await
            .expect(200);
        assert_eq!(made["left_out"], 0, "{}", made["notes"]);
        self.put_rules(json!({"combine": true, "groups": made["groups"], "rules": made["rules"]}))
            .await
            .expect(200)
    }

    /// Acquires cores as a process on the host `shared`.
    async fn process(&self, name: &str, request: &str, cores: u32, headers: &[(&str, &str)]) -> Answer {
        let body = json!({
            "license_key": self.sold.key, "hardware_id": "the-shared-host", "use": {"cores": cores},
            "client": {"hostname": "shared", "instance": name}, "request_id": format!("{name}-{request:_<22}"),
        });
        let call = self
            .server
            .client
            .post(self.server.url("/licenses/acquire"))
            .json(&body);
        Answer::of(
            headers
                .iter()
                .chain(&[("Usher-Protocol", "2")])
                .fold(call, |call, (name, value)| call.header(*name, *value)),
        )
        .await
    }

    async fn tickets(&self) -> Value {
        self.server.get(&self.path("queue")).await.expect(200)["tickets"].take()
    }
}

#[tokio::test]
async fn a_plan_can_have_hundreds_of_units_and_their_names_are_case_insensitive() {
    let units = |count| -> Map<_, _> {
        (0..count)
            .map(|number| (format!("{number}Geo/Info_Kit"), json!({"amount": 5})))
            .collect()
    };
    let pool = Pool::with(json!({"seats": 100, "units": units(512)}), Options::default()).await;
    let lines = (0..320).map(|number| format!("RESERVE 1 {}GEO/INFO_KIT GROUP g{}\n", number % 120, number % 29));
    let groups = (0..30).map(|number| format!("GROUP g{number} user{number}\n"));
    let rules = pool.import(&lines.chain(groups).collect::<String>()).await;
    assert_eq!(rules["rules"].as_array().unwrap().len(), 320);

    let ask = async |name, count, user| {
        pool.ask(name, json!({"7geo/INFO_kit": count}), &[("Usher-User", user)])
            .await
    };
    ask("a", 3, "user0").await.problem(403, "USE_TOO_LARGE");
    assert_eq!(
        ask("b", 3, "user7").await.expect(200)["units"],
        json!({"7geo/info_kit": 3})
    );
    let unknown = pool
        .ask("c", json!({"other": 1}), &[])
        .await
        .problem(400, "INVALID_REQUEST");
    assert!(text(&unknown["detail"]).contains("and 502 more"), "{unknown}");

    let change = pool
        .server
        .request("PATCH", &format!("/plans/{}", pool.sold.plan))
        .json(&json!({"units": units(513)}));
    assert_eq!(field_of(Answer::of(change).await), "units");
}

#[tokio::test]
async fn request_that_matches_several_rules_gets_every_reservation_and_obeys_every_maximum() {
    let pool = Pool::of_cores().await;
    pool.import("RESERVE 2 cores USER rob\nRESERVE 6 cores HOST h").await;
    pool.job("other", 3, &[ROB]).await.problem(403, "USE_TOO_LARGE");
    let all = pool.job("h", 8, &[ROB]).await.expect(200);
    assert_eq!(pool.level().await, [8, 8, 0, 0, 0]);
    pool.server.release(&text(&all["session_id"])).await.expect(200);

    pool.import("GROUP team ann rob\nMAX 2 cores USER ann\nMAX 4 cores GROUP team")
        .await;
    pool.job("a", 3, &[ANN]).await.problem(403, "USE_TOO_LARGE");
    pool.job("b", 2, &[ANN]).await.expect(200);
    pool.job("c", 3, &[ROB]).await.problem(409, "RULE_LIMIT_REACHED");

    let summary = "2 rules added, 2 rules removed, 1 group new, gone or with other members; the rules combine";
    let audit = pool.server.get("/audit?command=set_rules").await.expect(200);
    assert!(audit.to_string().contains(summary), "{audit}");
    assert_eq!(pool.put_rules(json!({"rules": []})).await.expect(200)["combine"], true);
}

#[tokio::test]
async fn with_counting_largest_a_request_uses_the_reservation_that_lets_it_fit() {
    let terms = json!({"seats": 9, "units": {"cores": {"amount": 8, "counting": "largest"}}});
    let pool = Pool::with(terms, Options::default()).await;
    pool.import("RESERVE 1 cores USER eve\nRESERVE 2 cores HOST h\nRESERVE 3 cores USER rob")
        .await;
    pool.job("h", 1, &[ANN]).await.expect(200);
    let body = json!({
        "license_key": pool.sold.key, "hardware_id": "hardware-of-h", "use": {"cores": 5}, "client": {"hostname": "h"},
    });
    let call = pool.server.client.post(pool.server.url("/licenses/acquire"));
    Answer::of(call.json(&body).header(ROB.0, ROB.1)).await.expect(200);
    assert_eq!(pool.level().await, [8, 5, 3, 0, 0]);
}

#[tokio::test]
async fn rule_can_target_a_counted_feature_and_accepts_common_spellings_of_names() {
    let mut terms = Pool::cores();
    terms["counted_features"] = json!({"solver": {"unit": "cores", "cost": 2}});
    let pool = Pool::with(terms, Options::default()).await;
    let rules = json!({"rules": [
        {"effect": "deny", "unit": "Solver", "match": {"system_users": ["eve, Jos\u{e9}"], "hosts": ["10.1.2.3"]}},
        {"effect": "maximum", "unit": "solver", "count": 1},
    ]});
    let saved = pool.put_rules(rules).await.expect(200);
    assert_eq!(saved["rules"][0]["match"]["system_users"], json!(["eve", "jos\u{e9}"]));
    assert_eq!(saved["warnings"][0]["field"], "rules[0].match.hosts");
    let mut again = saved;
    again.as_object_mut().unwrap().remove("version");
    pool.put_rules(again).await.expect(200);
    for user in ["eve", "Jos%C3%A9", "Jose%CC%81"] {
        pool.ask("a", json!({"solver": 1}), &[("Usher-User", user)])
            .await
            .problem(403, "DENIED_BY_RULE");
    }
    pool.job("b", 1, &[("Usher-User", "eve")]).await.expect(200);
    pool.ask("c", json!({"solver": 1}), &[ANN]).await.expect(200);
    pool.ask("d", json!({"solver": 1}), &[ROB])
        .await
        .problem(409, "RULE_LIMIT_REACHED");
    assert_eq!(pool.level().await, [8, 3, 0, 0, 5]);
}

#[tokio::test]
async fn rule_shadowed_through_group_membership_gets_a_warning() {
    let pool = Pool::of_cores().await;
    let (group, ann) = (json!({"groups": ["interns"]}), json!({"system_users": ["ann"]}));
    for (members, first, second, is_hidden) in [
        (json!(["ann", "rob"]), &group, &ann, true),
        (json!(["a*"]), &group, &ann, true),
        (json!(["rob"]), &group, &ann, false),
        (json!(["ann"]), &ann, &group, true),
        (json!(["ann", "rob"]), &ann, &group, false),
    ] {
        let rules = json!({
            "groups": [{"name": "interns", "members": {"system_users": members}}],
            "rules": [{"effect": "deny", "match": first}, {"effect": "allow", "match": second}],
        });
        let problem = "Rule 2 has no effect: with the present groups, rule 1 decides first";
        let expected = is_hidden.then(|| json!([{"field": "rules[1].match", "problem": problem}]));
        let saved = pool.put_rules(rules).await.expect(200);
        assert_eq!(saved["warnings"], json!(expected), "{members} {first}");
    }
}

#[tokio::test]
async fn free_count_for_schedulers_respects_maximum_rules() {
    let pool = Pool::of_cores().await;
    let maximum = |count, subjects| json!({"effect": "maximum", "unit": "cores", "count": count, "match": subjects});
    let rules = json!({
        "combine": true,
        "groups": [{"name": "cfd", "members": {"system_users": ["ann"]}}],
        "rules": [maximum(6, Value::Null), maximum(3, json!({"groups": ["cfd"]}))],
    });
    pool.put_rules(rules).await.expect(200);
    pool.job("a", 2, &[ANN]).await.expect(200);
    let token = pool.server.post(&pool.path("free-token"), json!({})).await.expect(200)["token"].take();
    for (group, free) in [(None, 4), (Some("cfd"), 1)] {
        let asked = json!({"token": token, "unit": "cores", "group": group});
        let answer = pool.server.public("POST", "/licenses/free", &asked).await;
        assert_eq!(answer.expect(200)["free"], free);
    }
}

#[tokio::test]
async fn rules_can_still_be_edited_after_the_unit_amount_fell_below_the_reservations() {
    let pool = Pool::of_cores().await;
    let reserve =
        |count| json!({"effect": "reserve", "unit": "cores", "count": count, "match": {"projects": ["wing"]}});
    pool.put_rules(json!({"rules": [reserve(6)]})).await.expect(200);
    let lower = pool
        .server
        .request("PATCH", &pool.path("units"))
        .json(&json!({"own": {"cores": 4}}));
    Answer::of(lower).await.expect(200);
    let warning = pool.server.get(&pool.path("rules")).await.expect(200)["warnings"][0]["problem"].to_string();
    assert!(warning.contains("6 cores, but the license has 4;"), "{warning}");
    let leaver = json!({"effect": "deny", "match": {"system_users": ["leaver"]}});
    pool.put_rules(json!({"rules": [leaver, reserve(6)]})).await.expect(200);
    assert_eq!(
        field_of(pool.put_rules(json!({"rules": [reserve(7)]})).await),
        "rules[0].count"
    );
}

#[tokio::test]
async fn process_with_a_session_may_pass_the_blocking_ticket_and_tickets_are_counted_per_user() {
    let mut terms = Pool::cores();
    terms["sessions_per_holder_max"] = 2.into();
    let pool = Pool::with(terms, Options::default()).await;
    pool.put_rules(json!({"patience_seconds": 0, "rules": []}))
        .await
        .expect(200);
    pool.process("window", "1", 1, &[ANN]).await.expect(200);
    pool.join("large", 8, 1).await;
    for job in ["first", "second"] {
        pool.process(job, "1", 1, &[ROB, WAIT]).await.expect(202);
    }
    assert_eq!(
        pool.process("third", "1", 1, &[ROB, WAIT]).await.body["code"],
        "QUEUE_FULL"
    );
    pool.process("colleague", "1", 1, &[ANN, WAIT]).await.expect(202);
    pool.process("window", "2", 1, &[ANN]).await.expect(200);
}

#[tokio::test]
async fn ticket_with_a_closed_connection_is_skipped_and_an_admin_can_end_it() {
    let pool = Pool::of_cores().await;
    let running = pool.run("running", 8).await;
    let dead = pool.join("dead", 8, 1).await;
    let next = pool.join("next", 8, 2).await;
    until("a poll that is cut off while the node holds it", async || {
        let _ = tokio::time::timeout(Duration::from_millis(200), pool.poll(&dead, 25)).await;
        (pool.tickets().await[0]["state"] == "missed").then_some(())
    })
    .await;
    assert_eq!(
        pool.server
            .get(&format!("/licenses/{}", pool.sold.license))
            .await
            .expect(200)["waiting"],
        1
    );
    pool.server.release(&running).await.expect(200);
    assert_eq!(pool.poll(&next, 0).await.expect(200)["ready"], true);

    let body = json!({"id": pool.tickets().await[0]["id"]});
    let end = async |key: &str| {
        let call = pool.server.request("POST", &pool.path("end-ticket"));
        Answer::of(call.header("Idempotency-Key", key).json(&body)).await
    };
    let keys = ["the-first-epilog", "the-second-epilog"];
    let (first, second) = tokio::join!(end(keys[0]), end(keys[1]));
    let (winner, lost) = if first.status == 200 { (0, second) } else { (1, first) };
    lost.problem(404, "NOT_FOUND");
    assert_eq!(end(keys[winner]).await.expect(200)["total"], 1);
    end("the-third-epilog").await.problem(404, "NOT_FOUND");
    // A reused idempotency key must also get 404. Otherwise it would reveal which ids are tickets of other customers.
    let probe = pool.server.request("POST", &pool.path("end-ticket"));
    let probe = probe
        .header("Idempotency-Key", keys[winner])
        .json(&json!({"id": "999999"}));
    Answer::of(probe).await.problem(404, "NOT_FOUND");
}

#[tokio::test]
async fn ticket_can_be_found_by_its_instance_and_ended() {
    let pool = Pool::of_cores().await;
    let running = pool.run("running", 8).await;
    let ask = async |instance: &str| {
        let body = json!({
            "license_key": pool.sold.key, "hardware_id": format!("hardware-of-{instance}"),
            "client": {"instance": instance}, "request_id": format!("{instance:_<22}"),
        });
        let call = pool.server.client.post(pool.server.url("/licenses/acquire"));
        Answer::of(call.json(&body).header(WAIT.0, WAIT.1).header("Usher-Protocol", "2")).await
    };
    for instance in ["job-10", "job-1", "job-1"] {
        ask(instance).await.expect(202);
    }
    let found = pool.server.get(&pool.path("queue?instance=job-1")).await.expect(200);
    let [ticket] = &found["tickets"].as_array().unwrap()[..] else {
        panic!("{found}")
    };
    assert_eq!((&ticket["instance"], &ticket["position"]), (&json!("job-1"), &json!(2)));

    let end = json!({"id": ticket["id"]});
    pool.server.post(&pool.path("end-ticket"), end).await.expect(200);
    pool.server.release(&running).await.expect(200);
    ask("job-10").await.expect(200);
    let rows = pool.server.rows();
    assert!(!rows.iter().any(|row| matches!(row, Row::TicketInstance(_))));
}

#[tokio::test]
async fn edited_rules_apply_to_a_waiting_job() {
    let pool = Pool::of_cores().await;
    pool.run("running", 8).await;
    pool.join("first", 1, 1).await;
    let urgent = pool.join("urgent", 1, 2).await;
    let rule = json!({"effect": "priority", "priority": 1, "match": {"hosts": ["urgent"]}});
    pool.put_rules(json!({"rules": [rule]})).await.expect(200);
    pool.poll(&urgent, 0).await.problem(404, "NOT_FOUND");
    assert_eq!(pool.join("urgent", 1, 1).await, urgent);
}

#[tokio::test]
async fn key_check_shows_usage_and_shows_names_only_if_the_rules_allow_it() {
    let pool = Pool::of_cores().await;
    pool.job("a", 8, &[ANN]).await.expect(200);
    pool.join("b", 1, 1).await;
    let body = json!({"license_key": pool.sold.key, "with_use": true});
    let status = async || pool.server.public("POST", "/licenses/check", &body).await.expect(200)["use"].take();
    let seen = status().await;
    assert_eq!(
        [&seen["units"][1]["in_use"], &seen["waiting"], &seen["holders"]],
        [&json!(8), &json!(1), &Value::Null]
    );
    pool.put_rules(json!({"show_names": true, "rules": []}))
        .await
        .expect(200);
    assert_eq!(status().await["holders"][0]["system_user"], "ann");
    pool.server
        .post(&pool.path("suspend"), json!({"reason": "unpaid"}))
        .await
        .expect(200);
    assert_eq!(status().await["holders"], Value::Null);

    let trial = Pool::with(json!({"trial_seconds": 86_400}), Options::default()).await;
    let body = json!({"license_key": trial.sold.key, "with_use": true});
    assert_eq!(
        trial
            .server
            .public("POST", "/licenses/check", &body)
            .await
            .expect(200)
            .get("use"),
        None
    );
}

#[tokio::test]
async fn scheduler_token_counts_free_units_for_a_group_and_stays_valid_while_the_old_key_works() {
    let pool = Pool::of_cores().await;
    pool.import("GROUP cfd ann\nRESERVE 3 cores GROUP cfd").await;
    let token = pool.server.post(&pool.path("free-token"), json!({})).await.expect(200)["token"].take();
    pool.server
        .post(&pool.path("rotate-key"), json!({"old_key_until": "2099-01-01"}))
        .await
        .expect(200);
    let free = async |group: Option<&str>| {
        pool.server
            .public(
                "POST",
                "/licenses/free",
                &json!({"token": token, "unit": "Cores", "group": group}),
            )
            .await
    };
    assert_eq!(
        free(None).await.expect(200),
        json!({"unit": "cores", "free": 5, "amount": 8})
    );
    assert_eq!(free(Some("CFD")).await.expect(200)["free"], 8);
    assert_eq!(field_of(free(Some("other")).await), "group");
    pool.server
        .post(&pool.path("end-previous-key"), json!({}))
        .await
        .expect(200);
    free(None).await.problem(401, "TOKEN_INVALID");
}

#[tokio::test]
async fn system_account_with_only_a_numeric_id_takes_a_seat_on_each_computer() {
    let pool = Pool::with(json!({"seats": 2, "holder": "system_user"}), Options::default()).await;
    let ask = async |host: &str| pool.ask(host, json!({}), &[("Usher-Account", "%231001")]).await;
    ask("one").await.expect(200);
    ask("two").await.expect(200);
    ask("three").await.problem(409, "SEAT_LIMIT_REACHED");
}

#[tokio::test]
async fn refusals_for_different_units_are_listed_separately() {
    let terms = json!({"seats": 9, "units": {"cores": {"amount": 8}, "gpus": {"amount": 1}}});
    let pool = Pool::with(terms, Options::default()).await;
    for named in [json!({"cores": 9}), json!({"gpus": 2})] {
        let body = json!({"license_key": pool.sold.key, "hardware_id": "the-same-host", "use": named});
        assert!(pool.server.post("/licenses/acquire", body).await.body["code"].is_string());
    }
    let refusals = pool.server.get("/refusals").await.expect(200);
    let units: Vec<_> = refusals["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| &it["unit"])
        .collect();
    assert_eq!(units, ["gpus", "cores"]);
}

#[tokio::test]
async fn system_users_are_counted_and_searchable_by_account_name() {
    let terms = json!({"seats": 2, "holder": "system_user", "computers_per_user": 1});
    let pool = Pool::with(terms, Options::default()).await;
    let ask = async |host: &str, account: &str| {
        let body = json!({"license_key": pool.sold.key, "hardware_id": format!("the-host-{host}")});
        let call = pool
            .server
            .client
            .post(pool.server.url("/licenses/acquire"))
            .json(&body);
        Answer::of(
            call.header("Usher-Account", account)
                .header("Usher-User", "from-a-variable"),
        )
        .await
    };
    for account in ["ann", "Ann", "ann@corp.example", "CORP%5Cann", "rob"] {
        ask("shared", account).await.expect(200);
    }
    ask("shared", "cy").await.problem(409, "SEAT_LIMIT_REACHED");
    let refusal = ask("desk", "ann").await.problem(409, "HOLDER_LIMIT_REACHED");
    assert!(text(&refusal["detail"]).contains("1 other computer"), "{refusal}");
    let found = pool.server.get("/sessions?search=rob").await.expect(200);
    let users: Vec<_> = found["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| &it["system_user"])
        .collect();
    assert_eq!(users, ["rob"]);
}

#[tokio::test]
async fn license_can_add_a_unit_that_its_plan_lacks_and_have_rules_for_it() {
    let pool = Pool::of_cores().await;
    let change = async |body| pool.server.patch(&pool.path("units"), body).await;
    assert_eq!(field_of(change(json!({"own": {"kit": 2}})).await), "own");
    let shown = change(json!({"units": {"Kit": {"amount": 2}}})).await.expect(200);
    assert_eq!(
        (&shown["units"][2]["amount"], &shown["units"][2]["only_here"]),
        (&json!(2), &json!(true))
    );
    pool.import("RESERVE 1 kit USER rob").await;
    pool.ask("a", json!({"kit": 2}), &[ANN])
        .await
        .problem(403, "USE_TOO_LARGE");
    pool.ask("b", json!({"kit": 2}), &[ROB]).await.expect(200);
    let statistics = pool.server.get(&pool.path("analytics/units")).await.expect(200);
    assert_eq!(
        (&statistics["items"][1]["amount"], &statistics["items"][1]["peak"]),
        (&json!(2), &json!(2))
    );
    change(json!({"remove_units": ["kit"]})).await.expect(200);
    pool.ask("c", json!({"kit": 1}), &[ROB])
        .await
        .problem(400, "INVALID_REQUEST");
}

#[tokio::test]
async fn chargeback_includes_counted_features_and_the_time_of_killed_jobs() {
    let mut terms = Pool::cores();
    terms["counted_features"] = json!({"solver": {"unit": "cores", "cost": 2}});
    (terms["ttl_seconds"], terms["heartbeat_seconds"]) = (2.into(), 1.into());
    let pool = Pool::with(terms, Options::default()).await;
    pool.ask("killed", json!({"solver": 3}), &[ANN]).await.expect(200);
    let first_row = async || {
        let all = pool.server.get(&pool.path("analytics/chargeback?by=user")).await;
        all.expect(200)["items"][0].take()
    };
    until("the expiry", async || {
        (first_row().await["expired_sessions"] == 1).then_some(())
    })
    .await;
    // The period of that answer may have ended just before the expiry.
    let row = first_row().await;
    let [cores, solver, expired] = [
        ("unit_hours", "cores"),
        ("feature_hours", "solver"),
        ("expired_hours", "cores"),
    ]
    .map(|(member, name)| row[member][name].as_f64().unwrap());
    assert!(
        (cores - 2.0 * solver).abs() < 0.000_3 && (expired - 6.0 * 2.0 / 3_600.0).abs() < 0.000_3,
        "{row}"
    );
}

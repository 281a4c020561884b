//! Previews of every change on every kind of license, and of a plan's change.

use std::collections::BTreeSet;

use ledger::sale::{Sale, Seller, Statement};
use ledger::version::ClusterVersion;
use serde_json::{Value, json};

use crate::import::import_with;
use crate::loans::borrow;
use crate::staff_changes::World;
use crate::support::{Answer, text, until};

/// A plan's code, the members of a new license, and who has sold it.
type Kind = (&'static str, Value, Option<Seller>);

fn kinds() -> Vec<Kind> {
    let dated = json!({"expires_at": "2090-02-10"});
    let ended = json!({"starts_at": "2020-01-01T00:00:00Z", "expires_at": "2021-01-01"});
    vec![
        ("pro", json!({}), None),
        ("pro", dated.clone(), None),
        (
            "pro",
            json!({"term_seconds": 31_536_000, "term_from": "first_use"}),
            None,
        ),
        ("pro", json!({"starts_at": "2088-01-01T00:00:00Z", "seats": 9}), None),
        ("pro", ended.clone(), None),
        ("pro", json!({}), Some(Seller::Subscription)),
        ("pro", json!({}), Some(Seller::OneTime)),
        ("pro", json!({}), Some(Seller::Shop)),
        ("named", dated.clone(), None),
        ("computers", json!({"updates_until": "2085-01-01"}), None),
        ("cores", dated, None),
        ("falling", ended, None),
    ]
}

fn actions() -> Vec<(&'static str, Value)> {
    vec![
        ("extend", json!({"expires_at": "2091-01-31"})),
        ("extend", json!({"expires_at": "2089-01-31", "only_later": true})),
        ("extend", json!({"expires_at": null})),
        ("extend", json!({"by": "1mo"})),
        ("update", json!({"seats": 2, "late_seconds": 60})),
        (
            "update",
            json!({"updates_until": "2080-01-01", "set_entitlements": {"gpu": 1}}),
        ),
        ("update", json!({"plan": "basic", "seats": null})),
        ("update", json!({"plan": "computers"})),
        ("extra_seats", json!({"seats": 3, "until": "2089-01-01"})),
        ("end_extra_seats", json!({})),
        ("suspend", json!({"reason": "late"})),
        ("reinstate", json!({})),
        ("units", json!({"own": {"cores": 2}})),
        ("add_units", json!({"unit": "cores", "count": 1, "until": "2089-01-01"})),
        ("top_up", json!({"meter": "pages", "amount": 7, "reference": "gift"})),
        ("allowance", json!({"meter": "pages", "allowance": 3})),
        ("lower_use", json!({"meter": "pages", "by": 1, "reason": "a loop"})),
        ("new_period", json!({})),
        ("undo", json!({})),
        ("move", json!({"customer": "other"})),
        ("revoke", json!({"reason": "fraud"})),
    ]
}

async fn world() -> World {
    let world = World::at(ClusterVersion::NEWEST).await;
    for (code, mut plan) in [
        ("named", json!({"seats": 3, "holder": "named_user"})),
        ("computers", json!({"seats": 3, "seat": "activation"})),
        ("cores", json!({"seats": 3, "units": {"cores": {"amount": 8}}})),
        ("falling", json!({"seats": 3, "falls_back_to": "basic"})),
    ] {
        (plan["product"], plan["code"], plan["name"]) = (json!("coditect"), json!(code), json!(code));
        world.server.post("/plans", plan).await.expect(201);
    }
    let other = json!({"name": "Other", "reference": "other"});
    world.server.post("/customers", other).await.expect(201);
    world
}

/// Makes a new license of a new customer the world's license.
async fn sell(world: &mut World, (plan, members, seller): &Kind) {
    let customer = world.server.post("/customers", json!({"name": "Acme"})).await;
    let mut license = members.clone();
    (license["plan"], license["customer"]) = (json!(plan), customer.expect(201)["id"].take());
    let license = world.server.post("/licenses", license).await.expect(201);
    (world.sold.license, world.sold.key) = (text(&license["id"]), text(&license["license_key"]));
    if let Some(seller) = *seller {
        let (sale, renews) = (world.sale("2090-02-10"), seller == Seller::Subscription);
        world.state(Statement::NewSale(Sale { seller, renews, ..sale })).await;
    }
    if *plan == "falling" {
        until("the fall", async || world.license().await.get("fell_back").cloned()).await;
    }
    if *plan == "pro" && license["status"] == "active" && members.get("term_from").is_none() {
        spend(world, 4).await;
    }
}

async fn spend(world: &World, amount: u64) {
    let seat = world.server.acquire(&world.sold.key, "laptop-1").await.expect(200);
    let used = json!({"token": seat["signed_token"], "meter": "pages", "amount": amount});
    world.server.post("/meters/spend", used).await.expect(200);
}

/// Without what says that a change was made, and without the seats in use: a session that has ended stays ended.
fn content(mut license: Value) -> Value {
    let members = license.as_object_mut().unwrap();
    members.retain(|name, _| !["version", "can_undo", "count"].contains(&&**name));
    license["seats"]["in_use"].take();
    license["seats"]["sessions"].take();
    license
}

#[tokio::test]
async fn every_action_on_every_kind_of_license_equals_its_preview_and_undo_restores() {
    let (mut world, mut made, mut undone) = (world().await, BTreeSet::new(), BTreeSet::new());
    for kind in kinds() {
        for (action, body) in actions() {
            sell(&mut world, &kind).await;
            let before = world.whole().await;
            if !world.try_as_previewed(action, body.clone()).await {
                continue;
            }
            made.insert(action);
            let after = world.license().await;
            // A period that has closed stays closed.
            if after["can_undo"] == true && after["version"] != before["version"] && action != "new_period" {
                assert!(world.try_as_previewed("undo", json!({})).await);
                let restored = world.whole().await;
                assert_eq!(content(restored), content(before), "{action} {body} on {kind:?}");
                undone.insert(action);
            }
        }
        sell(&mut world, &kind).await;
        for (action, body) in actions() {
            made.extend(world.try_as_previewed(action, body).await.then_some(action));
        }
    }
    assert_eq!(made, actions().iter().map(|it| it.0).collect());
    assert!(
        undone.is_superset(&["extend", "update", "suspend"].into()),
        "{undone:?}"
    );
}

#[tokio::test]
async fn a_change_is_refused_if_the_license_has_changed_since_its_preview_but_can_be_repeated() {
    let mut world = world().await;
    sell(&mut world, &kinds()[1]).await;
    let seen = format!("\"{}\"", world.license().await["version"]);
    let send = async |action, body: &Value, key: &str| {
        let call = world.call(action).header("If-Match", &seen);
        Answer::of(call.header("Idempotency-Key", key).json(body)).await
    };
    for _ in 0..2 {
        let extended = send("extend", &json!({"by": "1y"}), "the-first-change-of-all").await;
        assert!(text(&extended.expect(200)["expires_at"]).starts_with("2091-02-10"));
    }
    let before = world.whole().await;
    for (number, (action, body)) in actions().into_iter().enumerate() {
        let answer = send(action, &body, &format!("a-later-change-number-{number}")).await;
        assert!(
            text(&answer.problem(409, "CONFLICT")["detail"]).contains("version"),
            "{action}"
        );
    }
    assert_eq!(world.whole().await, before);
}

#[tokio::test]
async fn only_later_never_shortens() {
    let mut world = world().await;
    for (kind, problem) in [
        (0, "never ends"),
        (1, "already ends later, on 2090-02-10"),
        (2, "first use"),
    ] {
        sell(&mut world, &kinds()[kind]).await;
        let earlier = json!({"expires_at": "2089-01-31", "only_later": true});
        let refused = world.change("extend", earlier).await.problem(400, "INVALID_REQUEST");
        assert!(text(&refused["errors"][0]["problem"]).contains(problem), "{refused}");
    }
}

#[tokio::test]
async fn an_end_shortens_a_term_from_first_use_only_if_it_is_within_the_term() {
    let mut world = world().await;
    sell(&mut world, &kinds()[2]).await;
    let soon = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(48);
    for (end, is_earlier) in [(json!("2095-01-01"), false), (json!(soon.to_string()[..10]), true)] {
        let preview = world.preview("extend", json!({"expires_at": end})).await.expect(200);
        assert_eq!(preview["losses"]["ends_earlier"], is_earlier);
    }
}

#[tokio::test]
async fn a_preview_says_that_a_meter_becomes_empty_and_that_a_loan_continues() {
    let world = world().await;
    spend(&world, 30).await;
    let preview = world.preview("update", json!({"seats": 2})).await.expect(200);
    assert_eq!(preview["losses"]["used_up"], json!(["pages"]));
    assert!(text(&preview["losses"]["sentences"][2]).starts_with("It has no pages left until 20"));

    let borrowing = json!({"set_entitlements": {"usher.borrow_days": 7}});
    world.change("update", borrowing).await.expect(200);
    let loan = world.server.post(&world.path("/borrow"), borrow(1, 3)).await;
    let day = text(&loan.expect(200)["until"])[..10].to_owned();
    let preview = world.preview("revoke", json!({"reason": "fraud"})).await.expect(200);
    let continues = format!("1 borrowed seat will keep the old terms until {day} at the latest.");
    assert_eq!(preview["continues"][1], continues);
}

#[tokio::test]
async fn the_preview_of_a_plan_counts_each_effect_over_all_its_licenses() {
    let mut world = world().await;
    spend(&world, 30).await;
    world.server.acquire(&world.sold.key, "laptop-2").await.expect(200);
    let first = world.sold.license.clone();
    sell(&mut world, &("pro", json!({"seats": 9}), None)).await;
    sell(&mut world, &kinds()[0]).await;
    world.change("revoke", json!({"reason": "fraud"})).await.expect(200);
    let rows = (0..450).map(|number| format!("Many,many,pro,KEY-OF-AN-OLD-SYSTEM-{number:04}\n"));
    let table = format!("Customer,Reference,Plan,Key\n{}", rows.collect::<String>());
    import_with(&world.server, &table, json!({})).await.expect(200);

    let change = json!({"seats": 1, "remove_entitlements": ["export"]});
    let preview = world
        .server
        .post("/plans/pro/preview", change.clone())
        .await
        .expect(200);
    let counts = ["version", "licenses", "sessions", "losing"].map(|name| preview[name].as_u64().unwrap());
    assert_eq!(counts, [1, 452, 3, 452]);
    assert_eq!(
        preview["effects"],
        json!([
            "451 licenses will have 1 seat.",
            "1 license will keep the seats that were bought or set.",
            "1 license will be over the limit. Nobody is stopped, but nobody new gets a seat until enough are released.",
            "452 licenses will lose export, or a part of it.",
            "451 licenses will have a smaller allowance of pages, or none.",
            "1 license will have no pages left until the next reset.",
            "No live session ends. The new terms apply from the next heartbeat.",
        ])
    );
    assert_eq!(preview["examples"].as_array().unwrap().len(), 10);

    world.sold.license = first;
    assert_eq!(world.meters().await[0]["left"], 20);
    world.server.patch("/plans/pro", change).await.expect(200);
    assert_eq!(world.meters().await[0]["left"], 0);
    let refused = world
        .server
        .post("/plans/pro/preview", json!({"seat": "activation"}))
        .await;
    let real = world.server.patch("/plans/pro", json!({"seat": "activation"})).await;
    assert_eq!((refused.status, &refused.body["errors"]), (400, &real.body["errors"]));
}

#[tokio::test]
async fn the_preview_of_a_plan_says_who_gets_or_loses_the_free_plan() {
    let mut world = world().await;
    sell(&mut world, &kinds()[4]).await;
    for (free, effect, status) in [
        (json!("basic"), "1 license will get the plan Basic now.", "active"),
        (json!(null), "1 license will stop working.", "expired"),
    ] {
        let change = json!({"falls_back_to": free});
        let preview = world.server.post("/plans/pro/preview", change.clone()).await;
        assert_eq!(preview.expect(200)["effects"][0], effect);
        world.server.patch("/plans/pro", change).await.expect(200);
        until(status, async || {
            (world.license().await["status"] == status).then_some(())
        })
        .await;
    }
}

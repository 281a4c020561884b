//! What staff change on a license that a shop or billing keeps: gifts, suspensions, previews and undo.

use ledger::command::Proposal;
use ledger::outcome::Outcome;
use ledger::sale::{Cause, Purchases, Sale, Seller, StateLicense, Statement};
use ledger::time::{At, Span};
use ledger::version::ClusterVersion;
use serde_json::{Value, json};

use crate::import::{import_with, site};
use crate::support::{Answer, Options, Sold, TestServer, text};

/// A server with one license.
pub(crate) struct World {
    pub server: TestServer,
    pub sold: Sold,
}

impl World {
    pub(crate) async fn at(cluster_version: ClusterVersion) -> Self {
        let options = Options {
            cluster_version,
            ..Options::default()
        };
        let server = Box::pin(TestServer::with(options)).await;
        let meters = json!({"pages": {"allowance": 10, "period": "month", "per_seat": true}});
        let terms = json!({"seats": 5, "entitlements": {"export": true}, "meters": meters});
        let sold = server.sell(terms).await;
        let basic = json!({"product": "coditect", "code": "basic", "name": "Basic", "seats": 1});
        server.post("/plans", basic).await.expect(201);
        Self { server, sold }
    }

    /// The license has a subscription for five seats.
    async fn subscribed() -> Self {
        let world = Self::at(ClusterVersion::NEWEST).await;
        world.state(Statement::NewSale(world.sale("2090-02-10"))).await;
        world
    }

    pub(crate) fn sale(&self, day: &str) -> Sale {
        let paid_until = usher_api::http::time::day_begins(day).unwrap();
        Sale {
            seller: Seller::Subscription,
            plan: self.sold.plan.parse().unwrap(),
            seats: Some(5),
            updates_until: At::MAX,
            paid_until,
            grace_until: paid_until.after(Span::from_days(15)),
            renews: true,
            is_returned: false,
        }
    }

    pub(crate) async fn state(&self, statement: Statement) {
        let state = StateLicense::new(self.sold.license.parse().unwrap(), None, vec![statement]);
        let cluster = self.server.server.node().cluster();
        let applied = cluster.propose(Proposal::by_system(state.into())).await.unwrap();
        assert!(matches!(applied.outcome, Outcome::Changed { .. }), "{applied:?}");
    }

    pub(crate) fn path(&self, rest: &str) -> String {
        format!("/licenses/{}{rest}", self.sold.license)
    }

    pub(crate) async fn license(&self) -> Value {
        self.server.get(&self.path("")).await.expect(200)
    }

    pub(crate) async fn meters(&self) -> Value {
        self.server.get(&self.path("/meters")).await.expect(200)["items"].take()
    }

    pub(crate) async fn preview(&self, change: &str, body: Value) -> Answer {
        let of_meter = ["allowance", "lower_use", "top_up"].contains(&change);
        let path = self.path(if of_meter { "/meters/preview" } else { "/preview" });
        self.server.post(&path, json!({change: body})).await
    }

    pub(crate) async fn change(&self, change: &str, body: Value) -> Answer {
        Answer::of(self.call(change).json(&body)).await
    }

    pub(crate) fn call(&self, change: &str) -> reqwest::RequestBuilder {
        let (method, rest) = match change {
            "update" => ("PATCH", String::new()),
            "units" => ("PATCH", "/units".to_owned()),
            "top_up" => ("POST", "/top-ups".to_owned()),
            _ => ("POST", format!("/{}", change.replace('_', "-"))),
        };
        self.server.request(method, &self.path(&rest))
    }

    /// The license, with its meters, the amounts of its units, and its plan's entitlements too.
    pub(crate) async fn whole(&self) -> Value {
        let (mut license, units) = (self.license().await, self.server.get(&self.path("/units")).await);
        let units = units.expect(200)["units"].take();
        let amounts = units.as_array().unwrap()[1..].iter();
        license["units"] = amounts.map(|it| (text(&it["unit"]), it["amount"].clone())).collect();
        let plan = self
            .server
            .get(&format!("/plans/{}", text(&license["plan"]["id"])))
            .await;
        let both = [plan.expect(200), license.clone()].map(|it| it["entitlements"].as_object().unwrap().clone());
        license["entitlements"] = both.into_iter().flatten().collect();
        license["meters"] = self.meters().await;
        for meter in license["meters"].as_array_mut().unwrap() {
            // These follow the present time.
            meter["started_at"].take();
            meter["days"].take();
        }
        license
    }

    /// Makes a change, and checks that its preview has changed nothing and equals the result, or that both are refused
    /// in the same way. Returns whether the change was made.
    pub(crate) async fn try_as_previewed(&self, change: &str, body: Value) -> bool {
        let before = self.whole().await;
        let (preview, case) = (
            self.preview(change, body.clone()).await,
            format!("{change} {body} on {before}"),
        );
        assert_eq!(self.whole().await, before, "{case}");
        let version = format!("\"{}\"", before["version"]);
        let result = Answer::of(self.call(change).header("If-Match", version).json(&body)).await;
        let ending = |it: &Answer| (it.status, it.body["code"].clone(), it.body["detail"].clone());
        assert_eq!(ending(&preview), ending(&result), "{case}");
        if result.status != 200 {
            return false;
        }
        for (side, license) in [
            (&preview.body["before"], before),
            (&preview.body["after"], self.whole().await),
        ] {
            for member in [
                "status",
                "term",
                "late_seconds",
                "updates_until",
                "plan",
                "customer",
                "units",
                "entitlements",
            ] {
                assert_eq!(side[member], license[member], "{member} after {case}");
            }
            // What counts from now begins at the time of the call, so only its month is compared.
            let month = |time: &Value| time.as_str().map(|at| at[..7].to_owned());
            let [end, real] = [side, &license].map(|it| &it["expires_at"]);
            assert!(
                end == real || (body["by"].is_string() && month(end) == month(real)),
                "{case}"
            );
            assert_eq!(&side["suspensions"], license.get("suspensions").unwrap_or(&json!([])));
            assert_eq!(side["extra_seats"], license["seats"]["extra"], "{case}");
            let extra = side["extra_seats"]["seats"].as_u64().unwrap_or(0);
            assert_eq!(side["seats"].as_u64().unwrap() + extra, license["seats"]["limit"]);
            let balance = |it: &Value| json!([it["allowance"], it["left"], month(&it["resets_at"])]);
            assert_eq!(balance(&side["meters"][0]), balance(&license["meters"][0]), "{case}");
        }
        true
    }

    async fn change_as_previewed(&self, change: &str, body: Value) {
        assert!(self.try_as_previewed(change, body).await, "{change}");
    }

    async fn refusal(&self) -> String {
        let refused = self.server.acquire(&self.sold.key, "laptop-1").await;
        text(&refused.problem(403, "LICENSE_SUSPENDED")["detail"])
    }

    async fn import(&self, columns: &str, cells: &str) {
        let table = format!("Reference,Plan,Key,{columns}\ncrm-1,pro,{},{cells}", self.sold.key);
        let imported = import_with(&self.server, &table, json!({"update": true}));
        imported.await.expect(200);
    }
}

fn causes(license: &Value) -> Vec<String> {
    let all = license["suspensions"].as_array().into_iter().flatten();
    all.map(|it| text(&it["cause"])).collect()
}

/// The changes that cluster version 5 has too.
fn changes() -> [(&'static str, Value); 8] {
    [
        ("extend", json!({"expires_at": "2091-01-31"})),
        ("extend", json!({"by": "1mo"})),
        (
            "update",
            json!({"seats": 2, "late_seconds": 60, "updates_until": "2080-01-01"}),
        ),
        ("extra_seats", json!({"seats": 3, "until": "2089-01-01"})),
        ("end_extra_seats", json!({})),
        ("suspend", json!({"reason": "late"})),
        ("reinstate", json!({})),
        ("update", json!({"plan": "basic", "seats": null})),
    ]
}

#[tokio::test]
async fn cluster_version_5_has_previews_and_refuses_what_needs_version_6() {
    let world = World::at(ClusterVersion::V5).await;
    for (change, body) in [
        ("undo", json!({})),
        ("new_period", json!({})),
        ("extend", json!({"expires_at": null, "new_period": true})),
    ] {
        for answer in [
            world.preview(change, body.clone()).await,
            world.change(change, body).await,
        ] {
            assert!(text(&answer.problem(409, "CONFLICT")["detail"]).contains("upgrade is finished"));
        }
    }
    world.import("Seats,Ends,Status", "4,2088-01-01,suspended").await;
    assert_eq!(causes(&world.license().await), ["import"]);
    world.import("Status", "active").await;
    let withdrawn = json!({"reason": Cause::Batch.reason()});
    world.change("suspend", withdrawn).await.expect(200);
    world.change_as_previewed("suspend", json!({"reason": "stolen"})).await;
    world.change_as_previewed("reinstate", json!({"all": true})).await;
    for (change, body) in changes() {
        world.change_as_previewed(change, body).await;
    }
    let license = world.license().await;
    assert_eq!(
        (&license["origins"], &license["can_undo"]),
        (&json!(null), &json!(false))
    );
}

#[tokio::test]
async fn a_preview_names_who_loses_access() {
    let world = World::subscribed().await;
    for host in ["ann-laptop", "ben-laptop"] {
        let body = json!({"license_key": world.sold.key, "hardware_id": host, "client": {"hostname": host}});
        world
            .server
            .public("POST", "/licenses/acquire", &body)
            .await
            .expect(200);
    }
    let losses = async |change, body| world.preview(change, body).await.expect(200)["losses"].take();
    let smaller = losses("update", json!({"plan": "basic", "seats": 1})).await;
    assert_eq!(smaller["holders"], json!(["ann-laptop", "ben-laptop"]));
    assert_eq!(smaller["meters"], json!([{"name": "pages", "before": 50, "after": 0}]));
    assert_eq!(
        smaller["sentences"],
        json!([
            "The license of Acme for coditect:pro (2 of 5 seats) goes from 5 seats to 1.",
            "It has 2 seats in use, but the new limit is 1. They belong to ann-laptop, ben-laptop.",
            "It loses these features, or a part of them: export.",
            "It can no longer spend pages, not even from top-ups.",
        ])
    );
    let continues = world.preview("update", json!({"seats": 1})).await.expect(200)["continues"].take();
    assert_eq!(
        continues,
        json!([
            "2 running applications will continue, and get the new terms at the next contact with the server.",
            "Nobody is stopped, but nobody new gets a seat until enough are released.",
        ])
    );
    assert_eq!(
        losses("suspend", json!({"reason": "late"})).await["stops_working"],
        true
    );
    assert_eq!(
        losses("extend", json!({"expires_at": "2089-01-01"})).await["ends_earlier"],
        true
    );
    assert_eq!(losses("extend", json!({"by": "1d"})).await["sentences"], json!([]));
    world.change("suspend", json!({"reason": "late"})).await.expect(200);
    let revoked = world.preview("revoke", json!({"reason": "fraud"})).await.expect(200);
    assert!(text(&revoked["continues"][0]).starts_with("2 running applications will stop"));
}

#[tokio::test]
async fn a_preview_at_a_site_respects_the_grant() {
    let server = site().await;
    let pool = json!({"plan": "site", "customer": "crm-1", "seats": 4});
    let pool = server.post("/licenses", pool).await.expect(201);
    let path = format!("/licenses/{}", text(&pool["id"]));
    for (seats, status) in [(11, 409), (10, 200), (2, 200)] {
        let body = json!({"seats": seats});
        let preview = server.post(&format!("{path}/preview"), json!({"update": body})).await;
        let (preview, result) = (preview.expect(status), server.patch(&path, body).await.expect(status));
        assert_eq!(preview["detail"], result["detail"]);
        assert_eq!(preview["after"]["seats"], result["seats"]["limit"]);
    }

    // The grant ends in the first moment of its last day.
    let earlier = json!({"expires_at": "2090-01-01"});
    let preview = server
        .post(&format!("{path}/preview"), json!({"extend": earlier}))
        .await;
    assert!(text(&preview.expect(200)["notes"][0]).contains("keeps this end when the grant is renewed"));
    let extend = async |body| server.post(&format!("{path}/extend"), body).await;
    extend(earlier).await.expect(200);
    extend(json!({"expires_at": "2100-01-02"})).await.expect(409);
    let again = extend(json!({"expires_at": "2100-01-01"})).await.expect(200);
    assert_eq!(again["expires_at"], pool["expires_at"]);
}

#[tokio::test]
async fn reinstating_a_license_that_the_grant_leaves_out_names_the_grant() {
    let server = site().await;
    let left_out = server.get("/licenses?status=suspended").await.expect(200)["items"][0].take();
    assert_eq!(causes(&left_out), ["not_granted"]);
    let path = format!("/licenses/{}/reinstate", text(&left_out["id"]));
    for body in [json!({}), json!({"all": true})] {
        let detail = text(&server.post(&path, body).await.expect(409)["detail"]);
        assert!(detail.contains("he grant") && !detail.contains("`all`"), "{detail}");
    }
}

#[tokio::test]
async fn bad_input_names_its_field_and_changes_nothing() {
    let world = World::subscribed().await;
    world.change("update", json!({"plan": "basic"})).await.expect(200);
    let before = world.license().await;
    for (change, body, field) in [
        ("extend", json!({"by": "12m"}), "by"),
        ("extend", json!({"by": "1y", "new_period": true}), "new_period"),
        ("reinstate", json!({"all": "yes"}), "all"),
        ("undo", json!({"version": 1}), "version"),
        ("update", json!({"seats": -1}), "seats"),
    ] {
        for answer in [
            world.preview(change, body.clone()).await,
            world.change(change, body).await,
        ] {
            let problem = answer.problem(400, "INVALID_REQUEST");
            assert!(text(&problem["errors"][0]["field"]).ends_with(field), "{problem}");
        }
    }
    for body in [json!({}), json!({"undo": {}, "reinstate": {}}), json!({"move": {}})] {
        let answer = world.server.post(&world.path("/preview"), body).await;
        answer.problem(400, "INVALID_REQUEST");
    }
    world.change("new_period", json!({})).await.problem(409, "CONFLICT");
    assert_ne!(world.change("undo", json!({"if_version": 1})).await.status, 200);
    assert_eq!(world.license().await, before);
}

#[tokio::test]
async fn what_staff_give_outlasts_a_payment_and_is_shown_with_its_origin() {
    let world = World::subscribed().await;
    let seats = 2;
    world
        .state(Statement::Purchases(Purchases {
            seats,
            ..Purchases::default()
        }))
        .await;
    world.change("update", json!({"seats": 8})).await.expect(200);
    assert_eq!(
        world.change("extend", json!({"by": "30d"})).await.expect(200)["can_undo"],
        true
    );
    world.state(Statement::Sale(world.sale("2090-03-10"))).await;
    let license = world.license().await;
    assert_eq!(
        ["end", "plan", "seats", "updates"].map(|value| text(&license["origins"][value]["text"])),
        [
            "Paid until 10 Mar 2090 · 15 days of grace · 30 days given by staff",
            "Pro sold",
            "5 sold · 2 bought in the portal · 1 given by staff",
            "Sold without an end",
        ]
    );
    assert_eq!(license["origins"]["end"]["parts"][2]["until"], license["expires_at"]);
    assert_eq!(license["can_undo"], false);
    world.change("undo", json!({})).await.problem(409, "CONFLICT");

    let listed = world.server.get("/licenses").await.expect(200)["items"][0].take();
    assert!(listed["origins"].is_null() && listed["can_undo"].is_null());
    let ann = world
        .server
        .person("ann@acme.example", "Ann", "member", Some("crm-1"))
        .await;
    let seen = Answer::of(world.server.with_cookie("GET", &world.path(""), &ann.cookie)).await;
    assert_eq!(
        (&seen.body["origins"], &seen.body["can_undo"]),
        (&license["origins"], &json!(null))
    );
}

#[tokio::test]
async fn each_source_lifts_only_its_own_suspension() {
    let world = World::subscribed().await;
    world.import("Status", "suspended").await;
    world.state(Statement::Suspended(Cause::Paused, true)).await;
    let suspended = world.change("suspend", json!({"reason": "abuse"})).await.expect(200);
    assert_eq!(causes(&suspended), ["staff", "import", "paused"]);
    assert_eq!(suspended["reason"], "abuse");
    world.import("Status", "active").await;
    assert_eq!(causes(&world.license().await), ["staff", "paused"]);
    let both = "The license is suspended: abuse. Ask the vendor to reinstate it. Your subscription is paused.";
    assert!(world.refusal().await.starts_with(both));

    assert_eq!(
        causes(&world.change("reinstate", json!({})).await.expect(200)),
        ["paused"]
    );
    let refusal = world.refusal().await;
    assert!(refusal.starts_with("Your subscription is paused.") && !refusal.contains("reinstate"));
    world.change("reinstate", json!({})).await.problem(409, "CONFLICT");
    let overridden = world.change("reinstate", json!({"all": true})).await.expect(200);
    assert_eq!(overridden["suspensions"][0]["overridden"], true);
    world.server.acquire(&world.sold.key, "laptop-1").await.expect(200);
}

#[tokio::test]
async fn an_import_changes_a_license_once_and_gives_only_what_differs() {
    let world = World::subscribed().await;
    let before = world.license().await;
    let cells = format!("6,{},suspended", text(&before["expires_at"]));
    world.import("Seats,Ends,Status", &cells).await;
    let after = world.license().await;
    assert_eq!(after["version"], before["version"].as_u64().unwrap() + 1);
    assert_eq!(after["origins"]["end"], before["origins"]["end"]);
    assert_eq!(after["origins"]["seats"]["text"], "5 sold · 1 given by staff");
    world.import("Seats", "7").await;
    assert_eq!(world.license().await["can_undo"], false);
}

#[tokio::test]
async fn the_note_of_a_lifted_suspension_is_exported_and_erased() {
    let world = World::subscribed().await;
    world
        .change("suspend", json!({"reason": "Marta called"}))
        .await
        .expect(200);
    world.change("reinstate", json!({})).await.expect(200);
    let call = async |path| world.server.post(path, json!({"customer": "crm-1"})).await.expect(200);
    let exported = call("/personal-data/export").await;
    assert_eq!(exported["licenses"][0]["suspension_notes"], json!(["Marta called"]));
    call("/personal-data/erase").await;
    assert!(!format!("{:?}", world.server.rows()).contains("Marta"));
}

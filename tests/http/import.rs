//! `POST /imports`, and license keys from other systems. tests/cli/import.rs has the faults of tables.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use ledger::command::{Command, Proposal};
use ledger::id::{LicenseId, PlanId, ProductId};
use ledger::site::{GrantedTerms, InstallGrant, Named};
use ledger::time::At;
use serde_json::{Value, json};

use crate::support::{Answer, TestServer, text};

const KEY: &str = "abcD 0O1l/7+7=q2w";

async fn import(server: &TestServer, rows: &str) -> Answer {
    import_table(server, &format!("Reference,Customer,Plan,Key,User,Status\n{rows}")).await
}

async fn import_table(server: &TestServer, table: &str) -> Answer {
    import_with(server, table, json!({})).await
}

pub(crate) async fn import_with(server: &TestServer, table: &str, mut options: Value) -> Answer {
    options["file"] = STANDARD.encode(table).into();
    loop {
        let answer = server.post("/imports", options.clone()).await;
        if answer.body["remaining"].as_u64().is_none_or(|remaining| remaining == 0) {
            return answer;
        }
    }
}

async fn start() -> TestServer {
    let server = TestServer::start().await;
    server.sell(json!({"seats": 2})).await;
    server
}

#[tokio::test]
async fn imported_key_from_another_system_acquires_a_seat_and_must_match_exactly() {
    let server = start().await;
    let report = import(&server, &format!("A,Acme,pro, {KEY} ")).await.expect(200);
    let id = text(&report["licenses"][0]["id"]);
    server
        .acquire(&format!(" {KEY}\r\n"), "laptop-fingerprint")
        .await
        .expect(200);
    let with_prefix = "CODITECT-2019-0042-AB".to_owned();
    for other in [
        KEY.to_uppercase(),
        KEY.replace(' ', ""),
        KEY.replace('O', "0"),
        with_prefix,
    ] {
        server
            .acquire(&other, "laptop-fingerprint")
            .await
            .problem(404, "LICENSE_NOT_FOUND");
    }
    let list = || server.request("GET", "/licenses");
    for request in [list().header("license-key", KEY), list().query(&[("search", KEY)])] {
        let found = Answer::of(request).await.expect(200);
        assert_eq!(
            (text(&found["items"][0]["id"]), &found["items"][1]),
            (id.clone(), &Value::Null)
        );
    }
    let taken = import(&server, &format!("B,Bee,pro,{KEY}")).await.expect(400);
    assert!(
        text(&taken["detail"]).contains(&format!("row 2, column Key: {id} has the same key")),
        "{taken}"
    );
}

#[tokio::test]
async fn repeated_import_does_not_undo_key_rotations_or_revocations() {
    let server = start().await;
    let first = import(&server, &format!("A,Acme,pro,{KEY}\nB,Bee,pro\nC,Cee,pro\n"))
        .await
        .expect(200);
    let path = |at: usize, verb: &str| format!("/licenses/{}/{verb}", text(&first["licenses"][at]["id"]));
    server.post(&path(0, "rotate-key"), json!({})).await.expect(200);
    server.post(&path(1, "rotate-key"), json!({})).await.expect(200);
    server
        .post(&path(2, "revoke"), json!({"reason": "refunded"}))
        .await
        .expect(200);

    let rows = format!("A,Acme,pro,{KEY}\nB,Bee,pro\nC,Cee,pro,,c@example.com\nD,Dee,pro\nE,Eve,pro,,,Revoked");
    let second = import(&server, &rows).await.expect(200);
    let licenses = second["licenses"].as_array().unwrap().iter();
    let shown: Vec<bool> = licenses.map(|license| license["license_key"].is_string()).collect();
    assert_eq!(shown, [false, false, true, true]);
    for note in [
        "cannot be shown: rows 2, 3.",
        "no named seats: row 4.",
        "not created: row 6.",
    ] {
        assert!(second["notes"].to_string().contains(note), "{second}");
    }
    server.acquire(KEY, "laptop-fingerprint").await.expect(404);
    let key = json!({"license_key": second["licenses"][2]["license_key"]});
    let checked = server.public("POST", "/licenses/check", &key).await.expect(200);
    assert_eq!([&checked["status"], &checked["reason"]], ["revoked", "refunded"]);
}

#[tokio::test]
async fn two_imports_at_the_same_time_create_everything_once() {
    let server = start().await;
    let rows: Vec<String> = (0..200)
        .map(|at| format!("R{at},Name,pro,,u{at}@example.com"))
        .collect();
    let rows = rows.join("\n");
    let (one, other) = tokio::join!(import(&server, &rows), import(&server, &rows));
    assert_eq!(
        one.expect(200)["licenses"][199]["license_key"],
        other.expect(200)["licenses"][199]["license_key"]
    );
    for list in ["/customers?sort=created", "/licenses?sort=created"] {
        assert_eq!(server.get(list).await.expect(200)["total"], 201);
    }
}

#[tokio::test]
async fn import_can_reuse_a_customers_former_reference_for_a_new_customer() {
    let server = start().await;
    import(&server, "A,First").await.expect(200);
    server
        .patch("/customers/A", json!({"reference": "B"}))
        .await
        .expect(200);
    import(&server, "A,Second").await.expect(200);
    assert_eq!(server.get("/customers/A").await.expect(200)["name"], "Second");
}

#[tokio::test]
async fn seat_limits_from_a_console_export_do_not_become_license_overrides() {
    let server = start().await;
    let table = format!(
        "Reference,Name,Plan,Seats,Own seats,Id\nA,A,pro,9,plan\nB,B,pro,9,7\nC,C,pro,9\nD,D,,9,,cus_{}",
        "0".repeat(26)
    );
    let report = import_table(&server, &table).await.expect(200);
    let seats = [0, 1, 2].map(|at| report["licenses"][at]["seats"].as_u64());
    assert_eq!(seats, [None, Some(7), Some(9)]);
}

#[tokio::test]
async fn import_check_has_the_same_entitlement_size_limit_as_the_ledger() {
    let server = start().await;
    let mut entitlements = json!({"a": "x".repeat(129)});
    // Each of these 30 entitlements takes 128 bytes, which leaves 256 of the allowed 4,096.
    for at in 10..40 {
        entitlements[format!("c{at}")] = json!("x".repeat(119));
    }
    let plan = json!({"product": "coditect", "code": "big", "name": "Big", "entitlements": entitlements});
    server.post("/plans", plan).await.expect(201);
    for (length, imported, created) in [(100, 200, 201), (101, 400, 400)] {
        let own = json!({"b": "x".repeat(length)});
        let table = format!("Reference;Name;Plan;Entitlements\nR{length};Acme;big;{own}");
        import_table(&server, &table).await.expect(imported);
        let license = json!({"plan": "big", "customer": "R100", "entitlements": own});
        server.post("/licenses", license).await.expect(created);
    }
    server.get("/customers/R101").await.expect(404);
}

#[tokio::test]
async fn rotated_imported_key_that_looks_like_an_usher_key_is_reported_as_unknown_not_mistyped() {
    let server = start().await;
    for (at, key) in [
        "A48310-A4D1B2-4C8CA7-1E5D3F-9B3C21-7F8E90",
        "A4831-A4D1B-4C8CA-1E5D3-9B3C2-7F8E9-55AB0",
    ]
    .iter()
    .enumerate()
    {
        let report = import(&server, &format!("R{at},Acme,pro,{key}")).await.expect(200);
        let rotate = format!("/licenses/{}/rotate-key", text(&report["licenses"][0]["id"]));
        server.post(&rotate, json!({})).await.expect(200);
        let refused = server.acquire(key, "laptop-fingerprint").await;
        refused.problem(404, "LICENSE_NOT_FOUND");
    }
}

#[tokio::test]
async fn imported_row_whose_status_contradicts_its_dates_creates_no_active_license() {
    let server = start().await;
    let table = |row| format!("Reference,Customer,Plan,Status,Starts,Ends\nA,Acme,pro,{row}");
    for (row, fault) in [
        ("expired,,", "column Ends"),
        ("expired,,never", "column Ends"),
        ("Expired,2001-01-01,2999-01-01", "column Ends"),
        ("not started,,", "column Starts"),
        ("not_started,,2999-01-01", "column Starts"),
    ] {
        let refused = import_table(&server, &table(row)).await.expect(400);
        assert!(text(&refused["detail"]).contains(fault), "{row}: {refused}");
    }
    server.get("/customers/A").await.expect(404);
    // The last two rows were correct at export time, but one of their dates has passed since.
    for row in [
        "expired,2001-01-01,2002-01-01",
        "not started,2999-01-01,",
        "not_started,2001-01-01,",
        "active,2001-01-01,2002-01-01",
    ] {
        import_table(&server, &table(row)).await.expect(200);
    }
}

/// A site with a grant of ten seats of `cad:site` until 2100.
pub(crate) async fn site() -> TestServer {
    fn named<Id>(new_id: Id, code: &str) -> Named<Id> {
        let (code, name) = (code.into(), code.into());
        Named { new_id, code, name }
    }
    let server = start().await;
    let cluster = server.server.node().cluster();
    let mut terms = cluster.ledger(|ledger| ledger.plans(None).next().unwrap().terms.clone());
    terms.seats = 10;
    let grant = InstallGrant {
        serial: 1,
        file: "a.b.c".into(),
        licenses: vec![GrantedTerms {
            id: LicenseId::from_bytes([1; 16]),
            product: named(ProductId::from_bytes([2; 16]), "cad"),
            key_prefix: "CAD".into(),
            plan: named(PlanId::from_bytes([3; 16]), "site"),
            terms,
            ends_at: At::from_ms(4_102_444_800_000),
        }],
    };
    let install = Proposal::by_system(Command::InstallGrant(grant));
    cluster.propose(install).await.unwrap();
    server
}

#[tokio::test]
async fn import_at_a_site_checks_the_whole_table_against_the_grant() {
    let server = site().await;
    let table = |rows: &str| format!("Reference;Name;Plan;Seats;Ends;Entitlements\nA;A;site;4\nB;B;site;3\n{rows}");
    import_table(&server, "Reference,Name,Plan,Seats\nA,A,site,4")
        .await
        .expect(200);
    let many: Vec<String> = (0..255).map(|at| format!("R{at};Name {at};site;0")).collect();
    for (rows, fault) in [
        ("C;C;site;4", "row 4, column Seats"),
        ("C;C;site", "row 4, column Seats"),
        ("C;C;pro;1", "row 4, column Plan"),
        ("C;C;site;1;2101-01-01", "row 4, column Ends"),
        ("C;C;site;1;;{\"gpu\": true}", "row 4, column Entitlements"),
        (&many.join("\n"), "row 258, column Plan"),
    ] {
        let refused = import_table(&server, &table(rows)).await.expect(400);
        assert!(text(&refused["detail"]).contains(fault), "{fault}: {refused}");
    }
    server.get("/customers/B").await.expect(404);
    for _ in 0..2 {
        let report = import_table(&server, &table("C;C;site;3")).await.expect(200);
        assert_eq!(report["licenses"][2]["expires_at"], "2100-01-01T00:00:00.000Z");
    }
}

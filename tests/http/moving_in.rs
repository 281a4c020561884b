//! Imports of other systems' exports, and of tables about licenses that exist.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::{Value, json};

use crate::import::import_with;
use crate::support::{TestServer, text};

/// A server with the plans `pro` and `one`, and the id of the `pro` license of the customer `crm-1`.
pub(crate) async fn start() -> (TestServer, String) {
    let server = TestServer::start().await;
    let license = server.sell(json!({"seats": 2})).await.license;
    let one = json!({"product": "coditect", "code": "one", "name": "One", "seats": 1});
    server.post("/plans", one).await.expect(201);
    (server, license)
}

pub(crate) async fn preview(server: &TestServer, table: &str, mut options: Value) -> Value {
    options["file"] = STANDARD.encode(table).into();
    server.post("/imports/preview", options).await.expect(200)
}

/// Formats each item of a list as one line with the values of these JSON fields.
pub(crate) fn lines(list: &Value, members: &[&str]) -> Vec<String> {
    let line = |item: &Value| {
        let value = |member: &&str| {
            item[*member]
                .as_str()
                .map_or_else(|| item[*member].to_string(), str::to_owned)
        };
        members.iter().map(value).collect::<Vec<_>>().join(" | ")
    };
    list.as_array().unwrap().iter().map(line).collect()
}

#[tokio::test]
async fn exports_of_seven_other_systems_import_with_only_a_plan_given_and_their_keys_work() {
    let exports: [(&str, &[&str]); 7] = [
        (
            include_str!("exports/easy-digital-downloads.csv"),
            &[
                "41 | Ann Abel | 3 | 2099-12-31T23:59:59.000Z",
                "41 | Ann Abel | 10000000 | null",
                "42 | Ben Bode | 1 | 2023-01-10T23:59:59.000Z",
            ],
        ),
        (
            include_str!("exports/woocommerce.csv"),
            &[
                "7 | 7 | 3 | 2099-12-31T10:00:00.000Z",
                "order 1002 | order 1002 | 2 | 2123-12-08T00:00:00.000Z",
                "8 | 8 | 5 | null",
            ],
        ),
        (
            include_str!("exports/gumroad.csv"),
            &[
                "ann@example.com | Ann Abel | 6 | null",
                "ben@example.com | ben@example.com | 2 | 2099-12-31T23:59:59.999Z",
            ],
        ),
        (
            include_str!("exports/paddle.csv"),
            &["ann@example.com | ann@example.com | null | null"; 2],
        ),
        (
            include_str!("exports/lemon-squeezy.csv"),
            &[
                "61 | Ann Abel | 3 | 2099-12-31T10:15:00.000Z",
                "62 | Ben Bode | 5 | null",
            ],
        ),
        (
            include_str!("exports/keylight.csv"),
            &[
                "ann@example.com | Ann Abel | null | null",
                "ben@example.com | ben@example.com | null | 2099-12-31T23:59:59.999Z",
            ],
        ),
        (
            include_str!("exports/packedge.csv"),
            &[
                "ann@example.com | Ann Abel | 5 | null",
                "ben@example.com | Ben Bode | 1 | 20",
            ],
        ),
    ];
    for (table, expected) in exports {
        let (server, _) = start().await;
        let report = import_with(&server, table, json!({"plan": "pro"})).await.expect(200);
        let found = lines(&report["licenses"], &["reference", "customer", "seats", "expires_at"]);
        let is_expected = found
            .iter()
            .zip(expected)
            .all(|(found, expected)| found.starts_with(expected));
        assert!(is_expected && found.len() == expected.len(), "{found:#?}");
        for key in lines(&report["licenses"], &["license_key"]) {
            let row = table.lines().find(|row| row.contains(&key)).unwrap();
            let answer = server.acquire(&key, "laptop-fingerprint").await;
            if row.contains("expired") {
                assert_eq!(answer.body["code"], "LICENSE_EXPIRED");
            } else {
                answer.expect(200);
            }
        }
        let again = import_with(&server, table, json!({"plan": "pro", "update": true}))
            .await
            .expect(200);
        assert_eq!(
            (&again["done"], &again["differences"]),
            (&json!(0), &json!([])),
            "{table}"
        );
    }
}

#[tokio::test]
async fn imported_key_of_2048_characters_acquires_a_seat() {
    let (server, _) = start().await;
    let key = format!("key/{}.{}==", "eyJhY2NvdW50Ijp7".repeat(122), "c2ln-_0".repeat(13))[..2048].to_owned();
    let table = format!("Email,Plan,Key\nann@example.com,pro,{key}");
    let refused = import_with(&server, &format!("{table}x"), json!({})).await.expect(400);
    assert!(
        text(&refused["detail"]).contains("more than 2048 characters"),
        "{refused}"
    );
    import_with(&server, &table, json!({})).await.expect(200);
    server.acquire(&key, "laptop-fingerprint").await.expect(200);
}

#[tokio::test]
async fn import_preview_lists_the_columns_and_every_problem() {
    let (server, _) = start().await;
    let table = "Company;Contact email;Edition;Users;Ablauf;License key;Notes\n\
                 Abel;a@example.com;Pro;1,200;3/4/2099;ABEL-0001-KEY7;call\n\
                 Bode;bode;Pro;many;#N/A;not issued;\n\
                 Cole;c@example.com;Gold;2;5/6/2099;1.23457E+15;\n\
                 Dahl;d@example.com;Gold;2;never;;\n\
                 Ende;e@example.com;Pro;2";
    let first = preview(&server, table, json!({})).await;
    assert_eq!(
        lines(&first["columns"], &["field"]),
        ["company", "email", "plan", "seats", "null", "key", "ignore"]
    );
    assert_eq!(first["columns"][2]["samples"], json!(["Pro", "Gold"]));
    assert_eq!(first["problems"][0]["problem"], "these columns are unknown: Ablauf");
    assert!(!first.to_string().contains("ABEL-0001"), "{first}");

    let mut options = json!({"columns": [{"heading": "ablauf", "field": "ends"}]});
    let problems = preview(&server, table, options.clone()).await["problems"].take();
    let mut found = lines(&problems, &["row", "column", "more_rows", "option"]);
    found.sort();
    let expected = [
        "2 | Ablauf | 0 | dates",
        "3 | Ablauf | 0 | null",
        "3 | Contact email | 0 | null",
        "3 | License key | 0 | null",
        "3 | Users | 0 | null",
        "4 | Ablauf | 0 | dates",
        "4 | Edition | 1 | plan",
        "4 | License key | 0 | null",
        "6 | null | 0 | null",
    ];
    assert_eq!(found, expected, "{problems:#}");
    let refused = import_with(&server, table, options.clone()).await.expect(400);
    assert_eq!(refused["errors"].as_array().unwrap().len(), expected.len());
    server.get("/customers/d@example.com").await.expect(404);

    (options["dates"], options["plan"]) = ("mdy".into(), "one".into());
    let report = preview(&server, table, options).await["report"].take();
    assert_eq!(
        lines(&report["licenses"], &["customer", "plan", "seats", "expires_at"]),
        [
            "Abel | coditect:pro | 1200 | 2099-03-04T23:59:59.999Z",
            "Dahl | coditect:one | 2 | null"
        ]
    );
    assert!(
        report["notes"]
            .to_string()
            .contains("The plan coditect:one is used for: Gold.")
    );
}

#[tokio::test]
async fn import_warns_about_suspicious_cells() {
    let (server, _) = start().await;
    for (headings, rows, note) in [
        ("Seats", "A,pro,0", "0 seats refuses everybody"),
        ("Activation limit", "A,pro,0", "have unlimited seats"),
        ("License", "A,pro,7HQ2-KD83-PL40", "rename it to `Key`"),
        ("Key", "A,pro,1234567890123450000", "may have rounded"),
        ("Seats,Ends", "A,pro,2\nB,pro,2,never\n", "fewer cells than headings"),
        ("Seats", "crm-42,pro,1\nCRM-42,one,1", "upper and lower case"),
        ("Starts,Ends", "A,pro,2020-01-01,1y", "a column `Term`"),
        ("Key", "A,pro,TO BE SENT", "spaces and no digit"),
        ("Purchase date", "A,pro,1/15/99", "start in the future"),
        ("Ends", "A,pro,n/a", "never end: row 2."),
        ("Ends", "A,pro,0", "whose end is 0 never end: row 2."),
        ("Maintenance until", "A,pro,", "get all updates"),
        ("Seats", "A,pro,1", "never end: row 2."),
    ] {
        let found = preview(&server, &format!("Reference,Plan,{headings}\n{rows}"), json!({})).await;
        assert_eq!(found["problem_count"], 0, "{found}");
        assert!(found["report"]["notes"].to_string().contains(note), "{note}: {found}");
    }
}

#[tokio::test]
async fn end_date_of_1_january_1970_is_refused() {
    let (server, _) = start().await;
    for (end, problems) in [("1970-01-01", 1), ("1970-01-01T00:00:00Z", 1), ("1970-02-01", 0)] {
        let found = preview(&server, &format!("Reference,Plan,Ends\nA,pro,{end}"), json!({})).await;
        assert_eq!(found["problem_count"], problems, "{end}: {found}");
    }
}

#[tokio::test]
async fn imported_term_counts_from_the_start_date_and_every_word_for_no_expiry_is_understood() {
    let (server, _) = start().await;
    let mut table = "Reference,Plan,Starts,Ends,Term\nT,pro,2096-02-29,,1y\n".to_owned();
    for (at, word) in [
        "Lifetime",
        "permanent",
        "0",
        "0000-00-00 00:00:00",
        "9999-12-31",
        "1-jan-0",
    ]
    .iter()
    .enumerate()
    {
        table = format!("{table}N{at},pro,,{word},\n");
    }
    let report = import_with(&server, &table, json!({})).await.expect(200);
    let ends = lines(&report["licenses"], &["expires_at"]);
    assert_eq!(ends[0], "2097-02-28T00:00:00.000Z");
    assert_eq!(ends[1..], ["null"; 6]);
}

#[tokio::test]
async fn imported_list_of_people_is_assigned_to_the_existing_license() {
    let (server, license) = start().await;
    for table in [
        "Reference,Plan,User\ncrm-1,pro,ann@example.com",
        "Reference,User\nCRM-1,ben@example.com",
    ] {
        let report = import_with(&server, table, json!({})).await.expect(200);
        assert_eq!(report["new"], json!({"customers": 0, "licenses": 0, "named_seats": 1}));
        assert_eq!(report["licenses"][0]["id"], license);
    }
    let second = "Reference,Plan,License\ncrm-1,pro,branch";
    let report = import_with(&server, second, json!({})).await.expect(200);
    assert!(
        report["notes"].to_string().contains("already has one of the same plan"),
        "{report}"
    );
    let vague = import_with(&server, "Reference,Plan,User\ncrm-1,pro,cy@example.com", json!({})).await;
    assert!(text(&vague.expect(400)["detail"]).contains(&license));
}

#[tokio::test]
async fn import_matches_an_existing_customer_by_email_address() {
    let (server, _) = start().await;
    let customer = json!({"name": "Abel Ltd", "email": "it@abel.example"});
    let customer = server.post("/customers", customer).await.expect(201);
    let license = json!({"plan": "pro", "customer": customer["id"]});
    server.post("/licenses", license).await.expect(201);
    let with_reference = "Reference,Email,Plan\nA-1,it@abel.example,pro";
    for table in ["Email,Plan\nIT@Abel.example,pro", with_reference] {
        assert_eq!(import_with(&server, table, json!({})).await.expect(200)["done"], 0);
    }
    import_with(&server, with_reference, json!({"update": true}))
        .await
        .expect(200);
    assert_eq!(server.get("/customers/A-1").await.expect(200)["id"], customer["id"]);
}

#[tokio::test]
async fn import_lists_rows_that_differ_from_stored_data_and_applies_them_only_with_update() {
    let (server, _) = start().await;
    let table = |row| format!("License,Reference,Customer,E-mail,Plan,Seats,Ends,Late,Status\nmain,R-1,Ren Ltd,{row}");
    let first = import_with(&server, &table("a@example.com,pro,5,2097-03-31,,"), json!({})).await;
    let path = format!("/licenses/{}", text(&first.expect(200)["licenses"][0]["id"]));
    let corrected = table("b@example.com,one,10,2098-03-31,7d,suspended");
    let listed = import_with(&server, &corrected, json!({})).await.expect(200);
    assert_eq!(
        lines(&listed["differences"], &["field", "stored", "file"]),
        [
            "email | a@example.com | b@example.com",
            "plan | coditect:pro | coditect:one",
            "seats | 5 | 10",
            "late | none | 7d",
            "ends | 2097-03-31 | 2098-03-31",
            "status | active | suspended",
        ]
    );
    assert_eq!(server.get(&path).await.expect(200)["version"], 1);

    import_with(&server, &corrected, json!({"update": true}))
        .await
        .expect(200);
    let license = server.get(&path).await.expect(200);
    let members = ["customer_email", "late_seconds", "expires_at", "status"];
    assert_eq!(
        lines(&json!([license]), &members),
        ["b@example.com | 604800 | 2098-03-31T23:59:59.999Z | suspended"]
    );
    assert_eq!(
        (&license["plan"]["code"], &license["seats"]["own"]),
        (&json!("one"), &json!(10))
    );

    // Empty cells change nothing, and the import's own suspension is lifted.
    let last = import_with(&server, &table(",one,,,,active"), json!({"update": true}))
        .await
        .expect(200);
    assert_eq!(lines(&last["differences"], &["field"]), ["status"]);
    assert_eq!(
        lines(&json!([server.get(&path).await.expect(200)]), &members),
        ["b@example.com | 604800 | 2098-03-31T23:59:59.999Z | active"]
    );
}

#[tokio::test]
async fn import_does_not_restore_the_rotated_key_of_a_license_imported_by_release_0_2() {
    let (server, _) = start().await;
    let earlier = json!({"plan": "one", "customer": "crm-1", "reference": "coditect:one"});
    let earlier = server.post("/licenses", earlier).await.expect(201);
    let rotate = format!("/licenses/{}/rotate-key", text(&earlier["id"]));
    server.post(&rotate, json!({})).await.expect(200);
    let table = "Reference,Plan,Key,Seats,Status\ncrm-1,one,LEAKED-KEY-0001,9,refunded";
    let report = import_with(&server, table, json!({"update": true})).await.expect(200);
    assert_eq!(report["differences"][0]["obstacle"], "an import replaces no key");
    assert_eq!(report["done"], 0);
    server
        .acquire("LEAKED-KEY-0001", "laptop-fingerprint")
        .await
        .expect(404);
}

//! `usher import`: tables of customers, licenses and named seats.

use serde_json::Value;

use crate::usher::{Dev, at_terminal, directory, shown};

/// The customers' references with the plans and keys of their licenses.
fn keys(imported: &Value) -> Vec<(String, String)> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let licenses = imported["licenses"].as_array().unwrap();
    let pair = |license: &Value| (text(&license["reference"]), text(&license["license_key"]));
    licenses.iter().map(pair).collect()
}

#[test]
fn a_repeated_import_creates_what_is_missing_and_shows_the_same_keys() {
    let dev = Dev::start();
    let directory = directory();
    let path = directory.path().join("licenses.csv");
    let import = format!("import {} -o json", shown(&path));
    // As Excel saves it in Germany: a title, semicolons, an old encoding, an empty row.
    let table = "Kunden 2027;;;;;;\r\nReference;Customer;E-mail;Plan;Seats;Ends;User\r\n\
                 CRM-1;Gr\u{f6}\u{df}e;it@example.com;coditect:pro;25;31.12.2099;ann@example.com\r\n\
                 CRM-1;;;coditect:pro;;;Ben <ben@example.com>\r\n;;;;;;\r\nCRM-2;Acme;;;;;\r\n";
    let latin = |text: &str| {
        text.chars()
            .map(|one| u8::try_from(u32::from(one)).unwrap())
            .collect::<Vec<u8>>()
    };
    std::fs::write(&path, latin(table)).unwrap();
    let refused = dev.usher(&import).expect_code(1);
    assert!(refused.err.contains("windows-1252"), "{}", refused.err);

    let import = format!("{import} --encoding windows-1252");
    let checked = dev.usher(&format!("{import} --check")).expect_code(0).json();
    let count = |list: &Value| list.as_array().unwrap().len();
    let license = &checked["licenses"][0];
    assert_eq!((count(&checked["new_customers"]), count(&license["users"])), (2, 2));
    assert!(dev.usher("customer show CRM-2").code == 1, "a check creates nothing");
    let first = dev.usher(&import).expect_code(0).json();
    let id = first["licenses"][0]["id"].as_str().unwrap();
    let license = dev.usher(&format!("license show {id} -o json")).expect_code(0).json();
    assert_eq!(
        (
            &license["customer"]["name"],
            &license["seats"]["limit"],
            &license["expires_at"]
        ),
        (
            &"Gr\u{f6}\u{df}e".into(),
            &25.into(),
            &"2099-12-31T23:59:59.999Z".into()
        )
    );
    let assigned = dev
        .usher(&format!("license assignments {id} -o json"))
        .expect_code(0)
        .json();
    assert_eq!(assigned["items"].as_array().unwrap().len(), 2);

    let more = format!("{table}CRM-3;New;;coditect:pro;;;\r\n");
    std::fs::write(&path, latin(&more)).unwrap();
    let second = keys(&dev.usher(&import).expect_code(0).json());
    assert_eq!((second.len(), &second[..1]), (2, &keys(&first)[..]));
    let all = dev.usher("license list -o json --customer CRM-1").expect_code(0).json();
    assert_eq!(all["items"].as_array().unwrap().len(), 1);
}

#[test]
fn invalid_table_imports_nothing_and_the_error_names_row_and_column() {
    let dev = Dev::start();
    let directory = directory();
    let path = directory.path().join("licenses.csv");
    for (row, fault) in [
        (
            "B,Bee,,coditect:por,,",
            "row 3, column Plan: there is no plan coditect:por",
        ),
        (
            "B,Bee,,coditect:pro,1.000,",
            "row 3, column Seats: 1.000 is not a number",
        ),
        (
            "B,Bee,,coditect:pro,,01/02/2099",
            "row 3, column Ends: 01/02/2099 can mean",
        ),
        ("B,Bee,bee,,,", "row 3, column Email: bee is not an e-mail address"),
        (
            "B,,,coditect:pro,,",
            "row 3, column Customer: missing, and there is no customer B yet",
        ),
        ("B,Bee,,pro,,soon", "row 3, column Ends: soon is not a date"),
        ("B,Bee,,pro,,12m", "m is ambiguous"),
        ("B,Bee,,pro,,,1234", "row 3, column Key: it has fewer than 8 characters"),
        (
            "B,Bee,,pro,,,1.23457E+15",
            "row 3, column Key: the spreadsheet has rounded it",
        ),
        ("B,Bee,,pro,,,old-key-1", "row 3, column Key: row 2 has the same key"),
        (
            "B,Bee,,pro,0,,,b@example.com",
            "row 3, column User: no seat is left for b@example.com",
        ),
        ("B,Bee,,pro,,,,,paused", "row 3, column Status: paused is unknown"),
        (",Bee,,,,", "row 3, column Reference: missing"),
        (
            "B,Bee,,,5,",
            "row 3, column Plan: missing, but there is a value for Seats",
        ),
        ("A,Other,,,,", "row 3, column Customer: differs from Acme"),
        (
            "A,,,coditect:pro,7,",
            "row 3, column Plan: row 2 has a license of this customer and plan too",
        ),
    ] {
        let table = format!(
            "Reference,Customer,Email,Plan,Seats,Ends,Key,User,Status\nA,Acme,,coditect:pro,,,old-key-1\n{row}\n"
        );
        std::fs::write(&path, table).unwrap();
        let refused = dev.usher(&format!("import {}", shown(&path))).expect_code(1);
        assert!(refused.err.contains(fault), "{row}: {}", refused.err);
    }
    dev.usher("customer show A").expect_code(1);
}

#[test]
fn unknown_columns_stop_an_import_unless_they_are_accepted() {
    let dev = Dev::start();
    let directory = directory();
    let path = directory.path().join("licenses.csv");
    let import = format!("import {}", shown(&path));
    std::fs::write(
        &path,
        "Reference,Customer,Plan,Good through,Licenses\nA,Acme,pro,2099-12-31,5\n",
    )
    .unwrap();
    for line in [import.clone(), format!("{import} --check")] {
        let refused = dev.usher(&line).expect_code(1).err;
        assert!(
            refused.contains("Good through, Licenses") && refused.contains("--ignore-unknown-columns"),
            "{refused}"
        );
    }
    dev.usher("customer show A").expect_code(1);
    let accepted = dev.usher(&format!("{import} --ignore-unknown-columns")).expect_code(0);
    assert!(
        accepted.err.contains("ignored: Good through, Licenses"),
        "{}",
        accepted.err
    );

    // The console's exports have read-only columns, which an import ignores.
    let customer = dev.usher("customer show A -o json").json();
    let license = &dev.usher("license list --customer A -o json").json()["items"][0];
    for table in [
        format!(
            "Name,Reference,Licenses,Seats in use,Seats,Since,Id\nAcme,A,1,0,5,,{}\nBee,B\n",
            customer["id"]
        ),
        format!(
            "Reference,Plan,Seats in use,Ghosts,Key ends with,Id\nA,pro,0,0,ABCDE,{}\n",
            license["id"]
        ),
    ] {
        std::fs::write(&path, table).unwrap();
        dev.usher(&import).expect_code(0);
    }
}

#[test]
fn importing_an_export_changes_nothing_on_the_same_server_and_recreates_it_on_another() {
    let (here, there) = (Dev::start(), Dev::start());
    let directory = directory();
    let path = directory.path().join("list.csv");
    let import = |dev: &Dev, table: &str| {
        std::fs::write(&path, table).unwrap();
        let report = dev
            .usher(&format!("import {} -o json", shown(&path)))
            .expect_code(0)
            .json();
        ["customers", "licenses", "named_seats"].map(|kind| report["new"][kind].as_u64().unwrap())
    };
    let table = "Reference;Customer;Plan;License;Seats;Ends;Key;User;Entitlements\n\
                 A;=Größe, Ltd;pro;one;7;2099-12-31;old.Key/0001;ann@example.com;{\"gpu\": 2}\nA;;pro;two\n";
    assert_eq!(import(&here, table), [1, 2, 1]);
    here.usher("customer create Unreferenced").expect_code(0);
    for (list, new) in [
        ("customer list", [2, 0, 0]),
        ("license list --search old.Key/0001", [0, 1, 0]),
        ("license list --customer A", [0, 1, 0]),
        ("license assignments old.Key/0001", [0, 0, 1]),
    ] {
        let table = here.usher(&format!("{list} --csv")).expect_code(0).out;
        assert!(
            table.starts_with('\u{feff}') && table.contains("\"'=Größe, Ltd\""),
            "{table}"
        );
        assert_eq!((import(&here, &table), import(&there, &table)), ([0; 3], new), "{list}");
    }
    let without_ids = |dev: &Dev| -> Vec<String> {
        let table = dev.usher("license list --customer A --csv").out;
        table
            .lines()
            .map(|line| line.split(",lic_").next().unwrap().to_owned())
            .collect()
    };
    assert_eq!(without_ids(&here), without_ids(&there));
    assert!(without_ids(&there).concat().contains(r#"{""gpu"":2}"#));
}

#[test]
fn import_from_stdin_suggests_options_for_its_errors_and_check_shows_a_preview() {
    let dev = Dev::start();
    let directory = directory();
    let path = directory.path().join("kunden.csv");
    let import = |options: &str, seats: u32| {
        std::fs::write(&path, format!("Firma;Plätze;Ablauf\nAbel;{seats};3/4/2099\nBode;-1;\n")).unwrap();
        let line = format!("import - --column Firma=reference --column Plätze=seats --column ablauf=ends {options}");
        let file = std::fs::File::open(&path).unwrap();
        let ended = dev.command(&line).stdin(file).output().unwrap();
        String::from_utf8([ended.stdout, ended.stderr].concat()).unwrap()
    };
    let has = |output: String, parts: &[&str]| assert!(parts.iter().all(|part| output.contains(part)), "{output}");
    has(
        import("", 5),
        &[
            "row 2, column Ablauf",
            "row 2 and 1 more, column Plan",
            "--dates dmy",
            "--plan",
        ],
    );
    has(
        import("--plan pro --dates dmy --check", 5),
        &["2099-04-03", "unlimited", "The table is valid"],
    );
    has(import("--plan pro --dates dmy", 5), &["New customers: 2, licenses: 2"]);
    has(
        import("--plan pro --dates dmy", 7),
        &["has 5, the table has 7. Not applied without --update."],
    );
    has(
        import("--plan pro --dates dmy --update", 7),
        &["has 5, the table has 7. Applied."],
    );

    let table = dev
        .usher("license list --customer Abel --spreadsheet")
        .expect_code(0)
        .out;
    assert!(
        table.contains(",7,") && table.contains(",2099-04-03 23:59:59,"),
        "{table}"
    );
    std::fs::write(&path, table).unwrap();
    let again = dev
        .usher(&format!("import {} -o json", shown(&path)))
        .expect_code(0)
        .json();
    assert_eq!(again["licenses"][0]["state"], "unchanged");
}

#[test]
fn import_asks_a_person_about_an_ambiguous_word_and_before_a_key_stops() {
    let (dev, directory) = (Dev::start(), directory());
    let path = directory.path().join("keys.csv");
    std::fs::write(&path, "Email,Key,Status\na@a.example,OLD-KEY-0001,inactive\n").unwrap();
    let import = format!("import {} --plan coditect:pro --update", shown(&path));
    let script = dev.usher(&import).expect_code(1).err;
    assert!(script.contains(r#"--value "Status:inactive=suspended""#), "{script}");
    dev.usher("license show OLD-KEY-0001").expect_code(1);
    let script = dev.usher(&format!("{import} --yes")).expect_code(0).err;
    assert!(script.ends_with("1 key will work: row 2.\n"), "{script}");
    for (typed, code, status) in [
        ("1\n", 0, "active"),
        ("2\nn\n", 1, "active"),
        ("2\ny\n", 0, "suspended"),
    ] {
        let out = at_terminal(&dev.command(&import), typed).expect_code(code).out;
        assert_eq!(out.contains("1 key will stop working: row 2."), typed != "1\n", "{out}");
        assert_eq!(dev.usher("license show OLD-KEY-0001 -o json").json()["status"], status);
    }
}

#[test]
fn licenses_that_end_soon_are_listed() {
    let dev = Dev::start();
    let create = |expires: &str| {
        let line = format!("license create --plan coditect:pro --customer EXAMPLE-1 -o json --expires {expires}");
        dev.usher(&line).expect_code(0).json()["id"].clone()
    };
    let (soon, _late, _never) = (create("20d"), create("90d"), create("never"));
    let listed = dev
        .usher("license list --ends-within 30d -o json")
        .expect_code(0)
        .json();
    let ids: Vec<&Value> = listed["items"]
        .as_array()
        .unwrap()
        .iter()
        .map(|item| &item["id"])
        .collect();
    assert_eq!(ids, [&soon]);
    let revoke = format!("license revoke {} --reason sold", soon.as_str().unwrap());
    dev.usher(&revoke).expect_code(0);
    let listed = dev
        .usher("license list --ends-within 30d -o json")
        .expect_code(0)
        .json();
    assert_eq!(listed["items"], serde_json::json!([]));
}

#[test]
fn an_export_carries_terms_late_periods_and_updates_to_another_cluster() {
    let (from, to, directory) = (Dev::start(), Dev::start(), directory());
    from.usher("customer create Acme --reference dated").expect_code(0);
    let create = "license create --plan coditect:pro --customer dated --seats unlimited";
    let dates = "--term 1y --term-from first-use --late 14d --updates-until 2031-06-30";
    let sold = from.usher(&format!("{create} {dates} -o json")).expect_code(0).json();
    let path = directory.path().join("licenses.csv");
    let table = from.usher("license list --customer dated --csv").expect_code(0).out;
    std::fs::write(&path, table).unwrap();
    to.usher(&format!("import {}", shown(&path))).expect_code(0);
    let imported = &to.usher("license list --customer dated -o json").expect_code(0).json()["items"][0];
    assert_eq!(imported["term"]["seconds"], 365 * 86_400);
    for member in ["term", "late_seconds", "updates_until", "expires_at", "seats"] {
        assert_eq!(imported[member], sold[member], "{member}");
    }
}

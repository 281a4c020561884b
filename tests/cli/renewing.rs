//! `usher license extend`, `time-zone` and `move`.

use crate::usher::{Dev, directory, shown};

const CREATE: &str = "license create --plan coditect:pro --customer EXAMPLE-1 -o json";

#[test]
fn changing_a_license_end_prints_old_and_new_date_and_warns_if_it_is_earlier() {
    let dev = Dev::start();
    dev.usher("license time-zone America/Los_Angeles").expect_code(0);
    let created = dev
        .usher(&format!("{CREATE} --expires 2098-06-30"))
        .expect_code(0)
        .json();
    assert_eq!(created["expires_at"], "2098-07-01T06:59:59.999Z");
    let id = created["id"].as_str().unwrap();
    for (change, said, shortens) in [
        ("extend --by 6mo", "was 2098-06-30, and is now 2098-12-31.", false),
        ("extend --until 2098-12-31", "unchanged: 2098-12-31.", false),
        ("extend --until 1y", "To add it to the end, use --by.", true),
        ("extend --until never", "and is now never.", false),
        ("extend --until 2090-01-01", "was never, and is now 2090-01-01.", true),
        (
            "update --updates-until 2030-01-01",
            "updates was never, and is now 2030-01-01.",
            true,
        ),
    ] {
        let err = dev.usher(&format!("license {change} {id}")).expect_code(0).err;
        assert!(
            err.contains(said) && (err.contains("ends earlier") || err.contains("refuses builds")) == shortens,
            "{change}: {err}"
        );
    }
    dev.usher("customer create Buyer --reference B").expect_code(0);
    let moved = dev.usher(&format!("license move {id} --customer B -o json"));
    assert_eq!(moved.expect_code(0).json()["customer"]["name"], "Buyer");
}

#[test]
fn term_flag_counts_from_the_start_date_and_expires_with_a_duration_suggests_it() {
    let dev = Dev::start();
    dev.usher("license time-zone Europe/Berlin").expect_code(0);
    let term = dev
        .usher(&format!("{CREATE} --starts 2090-01-01 --term 6mo"))
        .expect_code(0);
    assert_eq!(
        (&term.json()["expires_at"], &*term.err),
        (&"2090-06-30T22:00:00.000Z".into(), "")
    );
    let from_now = dev
        .usher(&format!("{CREATE} --starts 2020-01-01 --expires 1y"))
        .expect_code(0);
    assert!(from_now.err.contains("use --term"), "{}", from_now.err);
}

#[test]
fn import_preview_shows_dates_as_they_are_written_in_the_table() {
    let (dev, directory) = (Dev::start(), directory());
    dev.usher("license time-zone America/Los_Angeles").expect_code(0);
    let path = directory.path().join("licenses.csv");
    std::fs::write(&path, "Reference,Plan,Ends\nA,pro,31-dec-2098").unwrap();
    let preview = dev.usher(&format!("import {} --check", shown(&path))).expect_code(0);
    assert!(preview.out.contains(" 2098-12-31 "), "{}", preview.out);
}

#[test]
fn a_dry_run_changes_nothing_and_a_change_can_be_undone() {
    let dev = Dev::start();
    dev.usher("plan update pro --meter pages=100/month").expect_code(0);
    let created = dev.usher(&format!("{CREATE} --seats 3 --expires 2098-06-30"));
    let id = created.expect_code(0).json()["id"].as_str().unwrap().to_owned();
    let license = |line: &str| dev.usher(&format!("license {line} {id}"));
    let before = license("show -o json").json();
    for line in [
        "update --seats 1",
        "extend --by 1y --new-period",
        "suspend --reason late",
        "revoke --reason refund",
        "extra-seats --seats 2 --until 1d",
        "new-period",
    ] {
        let out = license(&format!("{line} --dry-run")).expect_code(0).out;
        assert!(out.contains("AFTER") && out.contains("pages: next reset"), "{out}");
    }
    let preview = license("update --seats 1 --dry-run -o json").expect_code(0);
    assert_eq!(preview.json()["after"]["seats"], 1);
    assert!(preview.err.contains("goes from 3 seats to 1."), "{preview:?}");
    license("undo --dry-run").expect_code(1);
    assert_eq!(license("show -o json").json(), before);

    let extended = license("extend --by 1y").expect_code(0);
    assert!(
        extended.err.contains(&format!("usher license undo {id}")),
        "{extended:?}"
    );
    let undone = license("undo -o json").expect_code(0);
    assert_eq!(undone.json()["expires_at"], before["expires_at"]);
    assert!(
        undone.err.contains("ends earlier") && !undone.err.contains("To undo"),
        "{undone:?}"
    );
}

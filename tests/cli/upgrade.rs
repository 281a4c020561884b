//! Upgrades, on data that commit 53e2513 wrote.

use std::process::Command;

use serde_json::json;

use crate::usher::{Dev, directory, shown, wait_for};

const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat/data-53e2513.tgz");

/// Unpacks an earlier release's data directory into `place/data`.
pub(crate) fn unpack_released_data(place: &std::path::Path) {
    let unpacked = Command::new("tar").args(["-xzf", DATA, "-C", &shown(place)]).status();
    assert!(unpacked.unwrap().success());
}

#[test]
fn older_data_is_migrated_and_its_copy_is_kept_until_the_upgrade_is_finished() {
    let directory = directory();
    unpack_released_data(directory.path());
    let data = directory.path().join("data");
    let start = || Dev::start_with(&format!("--data {}", shown(&data)));
    let format = || {
        std::fs::read_to_string(data.join("FORMAT"))
            .unwrap()
            .lines()
            .nth(1)
            .map(str::to_owned)
    };

    let dev = start();
    let progress = dev.usher("cluster upgrade status -o json").expect_code(0).json();
    assert_eq!(
        (
            &progress["cluster_version"],
            &progress["finished"],
            &progress["waiting_for"]
        ),
        (&json!(5), &json!(false), &json!([]))
    );
    assert_eq!(format().as_deref(), Some("format 5"));
    let copy = data.join("before-upgrade");
    assert!(
        std::fs::read_to_string(copy.join("FORMAT"))
            .unwrap()
            .contains("format 1")
    );
    assert!(!copy.join("keys.json").exists());
    let shown = dev.usher("cluster upgrade status").expect_code(0).out;
    assert!(shown.contains("run `usher cluster upgrade finish`"), "{shown}");
    assert!(shown.contains("until there is a current backup"), "{shown}");

    // The second call changes nothing.
    for _ in 0..2 {
        let finished = dev.usher("cluster upgrade finish -o json").expect_code(0).json();
        assert_eq!(
            (&finished["cluster_version"], &finished["finished"]),
            (&json!(6), &json!(true))
        );
        assert_eq!(format().as_deref(), Some("format 6"));
    }
    wait_for("the deletion of the copy", || (!copy.exists()).then_some(()));
    let records = dev.usher("audit list -o json --all").expect_code(0).json();
    let is_raise = |record: &&serde_json::Value| record.to_string().contains("raise_cluster_version");
    assert_eq!(records["items"].as_array().unwrap().iter().filter(is_raise).count(), 2);

    drop(dev);
    let dev = start();
    let shown = dev.usher("cluster upgrade status").expect_code(0).out;
    assert!(shown.contains("The upgrade is finished."), "{shown}");
}

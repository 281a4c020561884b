//! The limits for customers: their settings, and how the command line shows who has reached them.

use crate::usher::Dev;

#[test]
fn a_limited_customer_is_named_and_its_counted_refusals_are_shown() {
    let dev = Dev::start_with("--set limits.refusals_per_hour=1 --set limits.sessions_stored_max=5000");
    let calm = dev.usher("cluster limits").expect_code(0).out;
    assert!(calm.contains("limits.sessions_stored_max     5000"), "{calm}");
    assert!(calm.contains("No customer was limited"), "{calm}");

    let licenses = dev.usher("license list -o json").expect_code(0).json();
    let license = licenses["items"][0]["id"].as_str().unwrap();
    let flood = "bench --mix refused --clients 11 --duration 60s --warmup 0s --count 200 -o json";
    let report = dev.usher(flood).expect_code(0).json();
    assert_eq!(report["runs"][0]["errors"], serde_json::json!({}));
    let limits = dev.usher("cluster limits").expect_code(0).out;
    assert!(limits.contains(&format!("{license}  refusals")), "{limits}");
    let status = dev.usher("status").expect_code(2).out;
    assert!(status.contains(&format!("warning: License {license} of ")), "{status}");
    let usage = dev.usher(&format!("license usage {license}")).expect_code(0).out;
    assert!(usage.contains("more attempts, beyond the license's budget"), "{usage}");
}

//! The text of exported records. `tests/verifiers` tests the verification with random changes.

use ledger::audit::AuditRecord;
use serde_json::json;
use sha2::{Digest, Sha256};
use trust::{AuditHash, AuditPage};
use usher_reports::audit_export::{Fault, Invalid, Page, SignedTreeHead, verify};

use crate::support::{TestServer, text};

#[tokio::test]
async fn text_of_an_exported_audit_record_cannot_be_forged_even_with_the_clusters_key() {
    let server = TestServer::start().await;
    let suspend = format!("/licenses/{}/suspend", server.sell(json!({"seats": 1})).await.license);
    server.post(&suspend, json!({"reason": "unpaid"})).await.expect(200);
    let checkpoint = server.post("/audit/checkpoints", json!({})).await.expect(200);
    let checkpoint: SignedTreeHead = serde_json::from_value(checkpoint).unwrap();
    let page = server
        .get(&format!("/audit/export?start=0&size={}", checkpoint.size))
        .await;
    let page = text(&page.expect(200)["lines"]);
    let signed_with = |reason| {
        let records = page.split_once(r#"{"page":"#).unwrap().0.replace("unpaid", reason);
        let claims = AuditPage {
            sha256: AuditHash(Sha256::digest(&records).into()),
        };
        let end = json!({"page": claims.sign(&server.keys.secrets.signing)});
        let export = format!("{}{records}{end}\n", checkpoint.line());
        verify(export.as_bytes(), &server.keys.secrets.roots, &[], drop)
    };
    signed_with("unpaid").unwrap();
    assert!(matches!(signed_with("a mistake"), Err(Invalid::Line(_, Fault::Text))));
}

/// Exports that auditors keep would no longer verify if this hash changed. New kinds of records do not change it.
#[test]
fn export_text_of_audit_records_from_earlier_releases_never_changes() {
    // Each entry has a file, how many of its lines are in a release, and the prefix that turns a line into an audit
    // event.
    let examples: [(&str, usize, &[u8]); 3] = [
        (include_str!("../../ledger/tests/frozen/audit_events.hex"), 11, &[]),
        (include_str!("../../ledger/tests/frozen/commands.hex"), 79, &[2]),
        (
            include_str!("../../ledger/tests/frozen/rejections.hex"),
            38,
            &[3, 0, 0, 0],
        ),
    ];
    // These commands never appear in an audit log. It records their effects, or an older form of the command.
    let unrecorded = [
        "acquire",
        "borrow_seat_with",
        "check_permit",
        "end_activation",
        "install_grant_with",
    ];
    let mut page = Page::default();
    for (file, released, event) in examples {
        let lines = file.lines().take(released).map(|line| line.split_once(' ').unwrap());
        for (_, hex) in lines.filter(|(name, _)| !unrecorded.iter().any(|start| name.starts_with(start))) {
            let mut leaf = [&[0; 5], event].concat();
            leaf.extend(
                (0..hex.len())
                    .step_by(2)
                    .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap()),
            );
            page.add_record(&AuditRecord { index: 0, leaf }).unwrap();
        }
    }
    let lines = page.finish(|claims| claims.sha256.to_string());
    assert!(
        lines.contains("e5dbb72aac8f85f628baaee76cdf989efe79c2e544b0c9a1fe41c225aa585c2e"),
        "{lines}"
    );
}

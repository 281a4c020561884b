//! A Gumroad membership has a row for each payment, and becomes one license.

use serde_json::{Value, json};

use crate::moving_in::{lines, preview, start};

const HEADINGS: &str = "Purchase Email,Purchase Date,Purchase Time (UTC timezone),Variants,Quantity,Recurring Charge?,\
                        License Key,License Key Enabled?,Fully Refunded?,Subscription End Date,Buyer Email,\
                        Free trial purchase?,Item Name,Recurrence";

/// Describes a preview: its problems, or else its licenses and questions.
fn outcome(preview: &Value) -> String {
    let problems = lines(&preview["problems"], &["column"]);
    if !problems.is_empty() {
        return format!("refused: {}", problems.join(", "));
    }
    let mut found = lines(&preview["report"]["licenses"], &["plan", "seats", "expires_at"]);
    found.sort();
    found.extend(lines(&preview["report"]["questions"], &["heading"]));
    found.join("; ")
}

#[tokio::test]
async fn a_membership_is_one_license_with_its_latest_terms_in_either_order() {
    let (server, _) = start().await;
    for case in include_str!("exports/gumroad-memberships.txt").split("\n\n") {
        let [claim, rows @ .., expected] = &case.lines().collect::<Vec<_>>()[..] else {
            panic!("{case}");
        };
        let mut rows: Vec<_> = rows.iter().map(|row| format!("{row},coditect,monthly\n")).collect();
        for _ in 0..2 {
            let found = preview(&server, &format!("{HEADINGS}\n{}", rows.concat()), json!({})).await;
            assert_eq!(
                format!("=> {}", outcome(&found)).trim_end(),
                *expected,
                "{claim}: {found}"
            );
            rows.reverse();
        }
    }
}

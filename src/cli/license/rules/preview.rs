//! Asks the server what new rules would drop, and whom they would newly deny or admit.

use serde_json::Value;

use crate::cli::consequence::Consequence;
use crate::cli::failure::Failure;
use crate::client::Client;
use crate::client::api::{self, RulesPreview};

pub(in crate::cli::license) async fn preview(
    client: &Client,
    license: &str,
    rules: &Value,
) -> Result<RulesPreview, Failure> {
    Ok(client.call(api::preview_rules(license, rules).reading()).await?)
}

/// `is_removal` says that the person has named what is dropped, and need not agree to that again.
pub(in crate::cli::license) fn consequence(preview: &RulesPreview, is_removal: bool) -> Consequence {
    let mut consequence = Consequence::default();
    for sentence in preview.dropped() {
        if is_removal {
            consequence.gain(sentence);
        } else {
            consequence.loss(sentence);
        }
    }
    preview.admitted().into_iter().for_each(|it| consequence.gain(it));
    preview.denied().into_iter().for_each(|it| consequence.loss(it));
    consequence
}

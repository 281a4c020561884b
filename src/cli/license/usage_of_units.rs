//! The lines of `usher license usage` about units and waiting.

use serde_json::Value;

use crate::cli::parse::seconds_text;
use crate::cli::resource::text;

/// The lines for people. There are none for a license without units on which nobody waited.
pub(super) fn lines(answer: &Value) -> Vec<(String, String)> {
    let mut lines = Vec::new();
    for item in answer["units"]["items"].as_array().into_iter().flatten() {
        let unit = text(item, "/unit");
        lines.push((unit.clone(), in_use(item)));
        lines.extend(with_more(&item["what_if"], |more| format!("with {more} more {unit}")));
    }
    if lines.is_empty() && answer["units"]["at_site"] == true {
        lines.push(("units".to_owned(), super::usage::NOT_REPORTED.to_owned()));
    }
    if answer["waiting"].is_object() {
        lines.push(("waits".to_owned(), waits(&answer["waiting"])));
    }
    lines
}

/// A line for each additional amount, until nothing is left to avoid.
pub(super) fn with_more(what_if: &Value, name: impl Fn(u64) -> String) -> Vec<(String, String)> {
    let [refusals, waits] = ["refusals", "waits"].map(|member| what_if[member].as_u64().unwrap_or(0));
    let (mut lines, mut is_left) = (Vec::new(), refusals + waits > 0);
    for row in what_if["items"].as_array().into_iter().flatten() {
        if !is_left {
            break;
        }
        let [more, avoided, left, at_once] =
            ["seats", "avoided", "left", "waits_avoided"].map(|member| row[member].as_u64().unwrap_or(0));
        let effect = match waits {
            0 => format!("{avoided} fewer, {left} left"),
            _ => format!("{avoided} of {refusals} refusals and {at_once} of {waits} waits avoided"),
        };
        lines.push((name(more), effect));
        is_left = left > 0 || at_once < waits;
    }
    lines
}

fn in_use(item: &Value) -> String {
    // A higher peak is from before the amount was reduced.
    let amount = item["amount"]
        .as_u64()
        .filter(|amount| item["peak"].as_u64() <= Some(*amount));
    let amount = amount.map(|amount| format!(" of {amount}"));
    format!(
        "at most {}{} in use, {:.1} on average; refusals: {}",
        text(item, "/peak"),
        amount.unwrap_or_default(),
        item["mean"].as_f64().unwrap_or(0.0),
        text(item, "/refusals"),
    )
}

fn waits(waiting: &Value) -> String {
    let [median, p95, longest] = ["median_seconds", "p95_seconds", "longest_seconds"]
        .map(|member| seconds_text(waiting[member].as_u64().unwrap_or(0)));
    let [waits, gave_up] = ["/waits", "/gave_up"].map(|member| text(waiting, member));
    format!("{waits}, of which {gave_up} gave up; median {median}, 95 % at most {p95}, longest {longest}")
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_peak_is_not_compared_with_an_amount_that_was_reduced_below_it() {
        for (peak, start) in [(24, "at most 24 of 24 in use"), (28, "at most 28 in use")] {
            assert!(in_use(&json!({"peak": peak, "amount": 24})).starts_with(start));
        }
    }
}

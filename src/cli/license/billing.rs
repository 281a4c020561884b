//! The subscription of a license, in words.

use serde_json::Value;

use crate::cli::output::{Cell, Style, remark};
use crate::cli::resource::{state, text};

/// Such as `renews 2027-01-26`; empty for a license without a subscription.
fn words(license: &Value) -> String {
    let day = |member| text(license, member).chars().take(10).collect::<String>();
    match text(license, "/billing/state").as_str() {
        "renews" => format!("renews {}", day("/billing/renews_at")),
        "invoice_open" => "invoice open".to_owned(),
        "payment_failed" => "payment failed".to_owned(),
        "canceling" | "ended" if license["status"] == "active" && license["expires_at"].is_string() => {
            format!("cancelled, ends {}", day("/expires_at"))
        }
        "canceling" | "ended" => "cancelled".to_owned(),
        _ => String::new(),
    }
}

fn styled(license: &Value, cell: Cell) -> Cell {
    if text(license, "/billing/state") == "payment_failed" {
        cell.styled(Style::Bad)
    } else {
        cell
    }
}

/// The line of the details.
pub(super) fn line(license: &Value) -> Cell {
    styled(license, Cell::new(words(license)))
}

/// The status in a list, such as `active (payment failed)`.
pub(super) fn status(license: &Value) -> Cell {
    let words = words(license);
    if words.is_empty() {
        return state(license, "/status");
    }
    styled(license, Cell::new(format!("{} ({words})", text(license, "/status"))))
}

/// Warns that a running subscription replaces an end that a person has set.
pub(super) fn warn_of_new_end(license: &Value) {
    if !matches!(text(license, "/billing/state").as_str(), "" | "ended") {
        remark(
            "warning: this license follows a subscription. Stripe sets its end again at the next payment or \
             cancellation. To give free time, do it in Stripe.",
        );
    }
}

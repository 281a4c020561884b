//! The subscription of a license, in words.

use crate::cli::cells::state;
use crate::cli::output::{Cell, Style};
use crate::client::api::{License, Time};

/// The state of the subscription, such as `renews 2027-01-26`; empty for a license without a subscription.
fn words(license: &License) -> String {
    let day = |time: Time| time.to_string().chars().take(10).collect::<String>();
    match license.billing().state().as_str() {
        "renews" => format!("renews {}", day(license.billing().renews_at())),
        "invoice_open" => "invoice open".to_owned(),
        "payment_failed" => "payment failed".to_owned(),
        "canceling" | "ended" if license.status() == "active" && license.expires_at().exists() => {
            format!("cancelled, ends {}", day(license.expires_at()))
        }
        "canceling" | "ended" => "cancelled".to_owned(),
        _ => String::new(),
    }
}

fn styled(license: &License, cell: Cell) -> Cell {
    if license.billing().state() == "payment_failed" {
        cell.styled(Style::Bad)
    } else {
        cell
    }
}

/// The `billing` line of a license's details.
pub(super) fn line(license: &License) -> Cell {
    styled(license, Cell::new(words(license)))
}

/// The status in a list, such as `active (payment failed)`.
pub(super) fn status(license: &License) -> Cell {
    let words = words(license);
    if words.is_empty() {
        return state(license.status());
    }
    styled(license, Cell::new(format!("{} ({words})", license.status())))
}

//! The checks of the application's arguments, and the texts of a meter's errors.

use super::balance::Balance;
use super::hold::AMOUNT_MAX;
use crate::clock::minute;
use crate::error::{Error, ErrorAction};

const NAME_BYTES_MAX: usize = 32;

/// The name in lower case.
pub(super) fn name(text: &str) -> Result<String, Error> {
    let name = text.to_ascii_lowercase();
    let is_allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-');
    if name.len() <= NAME_BYTES_MAX && matches!(name.as_bytes(), [b'a'..=b'z', ..]) && name.bytes().all(is_allowed) {
        return Ok(name);
    }
    Err(Error::configuration(
        "A meter's name has 1 to 32 of a-z, 0-9, _ and -, and begins with a letter.",
    ))
}

pub(super) fn amount(amount: u64) -> Result<u64, Error> {
    Some(amount)
        .filter(|amount| *amount <= AMOUNT_MAX)
        .ok_or_else(too_large)
}

pub(super) fn too_large() -> Error {
    Error::configuration(format!("An amount is a whole number from 0 to {AMOUNT_MAX}."))
}

pub(super) fn missed(error: &Error, name: &str, room: u64) -> Error {
    error
        .clone()
        .followed_by(&format!("Until then, {room} {name} can be used."))
}

pub(super) fn falling_total(stated: u64, total: u64) -> Error {
    Error::configuration(format!(
        "A cost is the running total, which was already {stated}; got {total}."
    ))
}

pub(super) fn paused() -> Error {
    Error::connection("A paused seat makes no calls.").with_remedy("Read the balance while the seat is working.")
}

pub(super) fn borrowed() -> Error {
    let message =
        "A borrowed seat makes no calls, so it can use only unlimited meters and what this computer already holds.";
    let error = Error::connection(message).with_remedy(
        "Return the seat, or borrow it again to get the meter's offline amount. One account of a computer can have it.",
    );
    let words = error.advice();
    error.for_user(words, ErrorAction::Retry)
}

/// Completes a server's refusal of a call about a meter.
pub(super) fn explained(error: Error, name: &str) -> Error {
    match error.code() {
        "METER_LIMIT_REACHED" => {
            let reset = error.date().map(|day| match Balance::daily_reset(&error) {
                Some(time) => format!(" The next reset is at {}.", minute(time)),
                None => format!(" The next reset is on {day}."),
            });
            let shop = error.renewal_url().map(|page| format!(" Buy more at {page}."));
            let next = reset.unwrap_or_default() + shop.as_deref().unwrap_or(" Ask the vendor for more.");
            let held = Balance::in_problem(&error).map(|it| it.held).filter(|held| *held > 0);
            let held = held.map(|held| format!(" Computers that are running or offline hold {held} {name}."));
            let words = format!(
                "Your license does not have enough {name} left.{}{next}",
                held.unwrap_or_default()
            );
            error.for_user(words, ErrorAction::Renew)
        }
        "METER_NOT_FOUND" => {
            let words = format!("Your license does not include {name}. Contact the vendor.");
            let error = error.with_message(format!("The license has no meter {name}."));
            error.for_user(words, ErrorAction::ContactSupport)
        }
        _ => error.about_permit(),
    }
}

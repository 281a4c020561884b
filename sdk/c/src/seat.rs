//! `usher_seat`.

use std::ffi::{c_char, c_int};
use std::time::Duration;

use serde_json::{Value, json};
use usher_client::{Entitlement, LicenseInfo, Seat, State, StateChange};

use crate::boundary::{ErrorOut, Out, Text, guarded, guarded_text, required, timeout, write};
use crate::error::{CError, described};
use crate::journal;
use crate::options::{COptions, read};
use crate::unix_time::seconds;

/// The value in `usher_state`.
const fn number(state: State) -> c_int {
    match state {
        State::Idle => 0,
        State::Active => 1,
        State::Degraded => 2,
        State::Grace => 3,
        State::Lost => 4,
        State::Paused => 5,
    }
}

fn entitlement(seat: Option<&Seat>, name: &Text) -> Option<Entitlement> {
    guarded(None, None, || {
        Ok(required(seat, "seat")?.entitlement(name.read("name")?))
    })
}

type Member = fn(&Seat) -> Value;

/// The members of `usher_seat_json`.
const MEMBERS: [(&str, Member); 22] = [
    ("state", |seat| seat.state().to_string().into()),
    ("reason", |seat| seat.reason().as_ref().map(described).into()),
    ("entitlements", |seat| json!(seat.entitlements())),
    ("units", |seat| json!(seat.units())),
    ("meters", |seat| seat.meter_names().into()),
    ("warnings", |seat| seat.warnings().into()),
    ("position", |seat| seat.position().into()),
    ("session", |seat| seat.session().into()),
    ("activation", |seat| seat.activation().into()),
    ("trial", |seat| seat.is_trial().into()),
    ("days_left", |seat| seat.days_left().into()),
    ("overdue", |seat| seat.is_overdue().into()),
    ("clock_set_back", |seat| seat.is_clock_set_back().into()),
    ("updates_until", |seat| seat.updates_until().map(seconds).into()),
    ("renewal_url", |seat| seat.renewal_url().into()),
    ("hardware_id", |seat| seat.hardware_id().into()),
    ("expires_at", |seat| seat.expires_at().map(seconds).into()),
    ("offline_until", |seat| seat.offline_until().map(seconds).into()),
    ("last_contact", |seat| seat.last_contact().map(seconds).into()),
    ("token", |seat| seat.token().map(|(token, _)| token).into()),
    ("chain", |seat| seat.token().map(|(_, chain)| chain).into()),
    ("license", |seat| seat.license().as_ref().map(license).into()),
];

fn license(license: &LicenseInfo) -> Value {
    json!({
        "id": license.id,
        "customer": license.customer,
        "product": license.product,
        "plan": license.plan,
        "plan_name": license.plan_name,
        "expires_at": license.expires_at.map(seconds),
        "licensee": license.licensee,
        "seats": license.seats,
        "seats_in_use": license.seats_in_use,
        "key_hint": license.key_hint,
        "updates_until": license.updates_until,
    })
}

fn details(seat: &Seat) -> Value {
    MEMBERS.iter().map(|(name, read)| (*name, read(seat))).collect()
}

#[cfg(feature = "bindings")]
pub(crate) fn member(seat: &Seat, name: &str) -> Value {
    let found = MEMBERS.iter().find(|(known, _)| *known == name);
    found.map(|(_, read)| read(seat)).into()
}

/// Returns the next state change, and whether the seat has ended.
pub(crate) fn next_change(seat: &Seat, timeout: Duration) -> (Option<StateChange>, bool) {
    let change = seat.next_event(timeout);
    // Poll again below, because the last change may have arrived between `next_event` and `has_ended`.
    let has_ended = seat.has_ended();
    (change.or_else(|| seat.next_event(Duration::ZERO)), has_ended)
}

#[unsafe(no_mangle)]
extern "C" fn usher_acquire(options: Option<&COptions>, error: ErrorOut<'_>) -> Option<Box<Seat>> {
    journal::start();
    guarded(error, None, || Ok(Some(read(options)?.acquire()?.into())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_start(options: Option<&COptions>, error: ErrorOut<'_>) -> Option<Box<Seat>> {
    journal::start();
    guarded(error, None, || Ok(Some(read(options)?.start()?.into())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_wait(seat: Option<&Seat>, timeout_ms: u32, error: ErrorOut<'_>) -> c_int {
    guarded(error, -1, || {
        required(seat, "seat")?.wait(timeout(timeout_ms)).map(c_int::from)
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_next_position(seat: Option<&Seat>, timeout_ms: u32) -> i64 {
    guarded(None, -1, || {
        let seat = required(seat, "seat")?;
        let has_result = || seat.wait(Duration::ZERO) != Ok(false);
        let position = seat.next_position(timeout(timeout_ms));
        Ok(position.map_or_else(|| -i64::from(has_result()), i64::from))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_state(seat: Option<&Seat>) -> c_int {
    number(guarded(None, State::Idle, || Ok(required(seat, "seat")?.state())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_check(seat: Option<&Seat>, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || required(seat, "seat")?.check().map(|()| true))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_refresh(seat: Option<&Seat>, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || required(seat, "seat")?.refresh().map(|()| true))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_deactivate(seat: Option<&Seat>, error: ErrorOut<'_>) -> c_int {
    guarded(error, -1, || required(seat, "seat")?.deactivate().map(c_int::from))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_next_event(
    seat: Option<&Seat>,
    timeout_ms: u32,
    previous: Out<'_, c_int>,
    state: Out<'_, c_int>,
    reason: ErrorOut<'_>,
) -> c_int {
    let (change, has_ended) = guarded(None, (None, true), || {
        Ok(next_change(required(seat, "seat")?, timeout(timeout_ms)))
    });
    write(
        reason,
        change
            .as_ref()
            .and_then(|change| change.reason.as_ref())
            .map(CError::new),
    );
    let Some(change) = change else {
        return -c_int::from(has_ended);
    };
    write(previous, number(change.previous));
    write(state, number(change.state));
    1
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_allows(seat: Option<&Seat>, name: Text) -> bool {
    guarded(None, false, || Ok(required(seat, "seat")?.allows(name.read("name")?)))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_has(seat: Option<&Seat>, name: Text) -> bool {
    entitlement(seat, &name).is_some()
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_integer(seat: Option<&Seat>, name: Text, otherwise: i64) -> i64 {
    match entitlement(seat, &name) {
        Some(Entitlement::Integer(number)) => number,
        _ => otherwise,
    }
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_text(seat: Option<&Seat>, name: Text) -> *mut c_char {
    guarded_text(None, || match entitlement(seat, &name) {
        Some(Entitlement::Text(text)) => Ok(Some(text)),
        _ => Ok(None),
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_units(seat: Option<&Seat>, unit: Text) -> u64 {
    guarded(None, 0, || {
        let units = required(seat, "seat")?.units();
        Ok(units.get(unit.read("unit")?).copied().unwrap_or_default())
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_is_trial(seat: Option<&Seat>) -> bool {
    guarded(None, false, || Ok(required(seat, "seat")?.is_trial()))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_is_overdue(seat: Option<&Seat>) -> bool {
    guarded(None, false, || Ok(required(seat, "seat")?.is_overdue()))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_days_left(seat: Option<&Seat>) -> i64 {
    let days = guarded(None, None, || Ok(required(seat, "seat")?.days_left()));
    days.and_then(|days| days.try_into().ok()).unwrap_or(-1)
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_renewal_url(seat: Option<&Seat>) -> *mut c_char {
    guarded_text(None, || Ok(required(seat, "seat")?.renewal_url()))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_covers(seat: Option<&Seat>, released: Text, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || {
        required(seat, "seat")?.covers(released.read("released")?)
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_json(seat: Option<&Seat>) -> *mut c_char {
    guarded_text(None, || Ok(seat.map(|seat| details(seat).to_string())))
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_release(seat: Option<&Seat>, timeout_ms: u32) -> bool {
    guarded(None, false, || {
        Ok(required(seat, "seat")?.release_within(timeout(timeout_ms)))
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_close(seat: Option<Box<Seat>>) {
    guarded(None, (), || {
        drop(seat);
        Ok(())
    });
}

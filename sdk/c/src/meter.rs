//! Meters, and `usher_reservation`.

use std::collections::BTreeMap;
use std::ffi::{c_char, c_void};
use std::ptr::without_provenance;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, OnceLock};

use serde_json::{Value, json};
use usher_client::{Balance, Error, Reservation, Seat};

use crate::boundary::{ErrorOut, Text, guarded, guarded_text, locked, required};
use crate::unix_time::seconds;

/// The open reservations of a process by number. A `usher_reservation *` is such a number and points to nothing, so
/// that a caller who ends a reservation twice cannot reach freed memory.
struct Table {
    process: u32,
    open: Mutex<BTreeMap<usize, Reservation>>,
    /// The child of a fork has its own table, because a thread of the parent may have held the lock.
    child: OnceLock<Box<Table>>,
}

static TABLE: OnceLock<Box<Table>> = OnceLock::new();
static NEXT: AtomicUsize = AtomicUsize::new(1);

fn open() -> MutexGuard<'static, BTreeMap<usize, Reservation>> {
    let (process, mut place) = (std::process::id(), &TABLE);
    loop {
        let table = place.get_or_init(|| {
            Box::new(Table {
                process,
                open: Mutex::default(),
                child: OnceLock::new(),
            })
        });
        if table.process == process {
            return locked(&table.open);
        }
        place = &table.child;
    }
}

pub(crate) fn ended() -> Error {
    Error::configuration("The reservation has ended. Its cost can be counted only once, and only while it is open.")
}

pub(crate) fn described(balance: &Balance) -> Value {
    json!({
        "name": balance.name,
        "unlimited": balance.unlimited,
        "allowance": balance.allowance,
        "used": balance.used,
        "left": balance.left,
        "held": balance.held,
        "overage": balance.overage,
        "overage_left": balance.overage_left,
        "resets_at": balance.resets_at.map(seconds),
        "confirmed": balance.confirmed,
    })
}

/// Unlocks the table before the reservation ends, because that may wait for a server.
fn end(mut table: MutexGuard<'_, BTreeMap<usize, Reservation>>, reservation: *const c_void) {
    let _removed = table.remove(&reservation.addr());
    drop(table);
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_spend(seat: Option<&Seat>, meter: Text, amount: u64, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || {
        required(seat, "seat")?.spend(meter.read("meter")?, amount)?;
        Ok(true)
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_reserve(seat: Option<&Seat>, meter: Text, amount: u64, error: ErrorOut<'_>) -> *const c_void {
    without_provenance(guarded(error, 0, || {
        let reservation = required(seat, "seat")?.reserve(meter.read("meter")?, amount)?;
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        open().insert(number, reservation);
        Ok(number)
    }))
}

#[unsafe(no_mangle)]
extern "C" fn usher_reservation_so_far(reservation: *const c_void, total: u64, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || {
        required((!reservation.is_null()).then_some(()), "reservation")?;
        open().get_mut(&reservation.addr()).ok_or_else(ended)?.so_far(total)?;
        Ok(true)
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_reservation_used(reservation: *const c_void, cost: u64, error: ErrorOut<'_>) -> bool {
    guarded(error, false, || {
        required((!reservation.is_null()).then_some(()), "reservation")?;
        let mut table = open();
        table.get_mut(&reservation.addr()).ok_or_else(ended)?.so_far(cost)?;
        end(table, reservation);
        Ok(true)
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_reservation_free(reservation: *const c_void) {
    guarded(None, (), || {
        end(open(), reservation);
        Ok(())
    });
}

#[unsafe(no_mangle)]
extern "C" fn usher_seat_meter(seat: Option<&Seat>, name: Text, error: ErrorOut<'_>) -> *mut c_char {
    guarded_text(error, || {
        let balance = required(seat, "seat")?.meter(name.read("name")?)?;
        Ok(Some(described(&balance).to_string()))
    })
}

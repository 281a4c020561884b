//! The calls of a seat's meters. An amount is any JSON value, so that a wrong one gets the error for amounts.

use std::sync::Mutex;
use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use usher_client::{Error, Reservation};

use super::objects::{Handle, Held, Objects};
use crate::boundary::locked;
use crate::meter::{described, ended};

/// A reservation in the table of objects. The call `free` gives it back.
type Open = Mutex<Option<Reservation>>;

#[derive(Deserialize)]
pub(super) struct Spending {
    handle: Handle,
    meter: String,
    amount: Value,
}

impl Spending {
    pub(super) fn spend(&self, objects: &Objects) -> Result<(), Error> {
        let held = objects.find::<Held>(self.handle).ok_or_else(Error::no_seat)?;
        held.seat.spend(&self.meter, amount(&self.amount))
    }

    pub(super) fn reserve(&self, objects: &Objects) -> Result<Value, Error> {
        let held = objects.find::<Held>(self.handle).ok_or_else(Error::no_seat)?;
        let reservation = held.seat.reserve(&self.meter, amount(&self.amount))?;
        Ok(json!({"handle": objects.add(Open::new(Some(reservation)))}))
    }
}

pub(super) fn so_far(objects: &Objects, handle: Handle, total: &Value) -> Result<(), Error> {
    let open = objects.find::<Open>(handle).ok_or_else(ended)?;
    locked(&open).as_mut().ok_or_else(ended)?.so_far(amount(total))
}

pub(super) fn used(objects: &Objects, handle: Handle, cost: &Value) -> Result<(), Error> {
    let open = objects.find::<Open>(handle).ok_or_else(ended)?;
    let mut reservation = locked(&open);
    reservation.as_mut().ok_or_else(ended)?.so_far(amount(cost))?;
    let _used = reservation.take();
    drop(reservation);
    objects.free(handle, Duration::ZERO);
    Ok(())
}

/// Anything but a whole number becomes an amount that the client refuses.
fn amount(value: &Value) -> u64 {
    value.as_u64().unwrap_or(u64::MAX)
}

pub(super) fn balance(objects: &Objects, handle: Handle, name: &str) -> Result<Value, Error> {
    let held = objects.find::<Held>(handle).ok_or_else(Error::no_seat)?;
    Ok(described(&held.seat.meter(name)?))
}

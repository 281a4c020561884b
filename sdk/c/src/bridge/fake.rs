//! The fake server, for the tests of an application.
//!
//! Shipped libraries include the fake server. Its manual clock cannot stop a real offline grace, because options that
//! use the clock always have the fake server's own root and state directory.

use std::collections::BTreeMap;
use std::time::{Duration, UNIX_EPOCH};

use serde::Deserialize;
use serde_json::{Value, json};
use usher_client::testing::{FakeUsher, OfflineFor};
use usher_client::{Entitlement, Error, Options};

use super::objects::Objects;

/// The options that an application cannot change for a fake server.
const FIXED: [&str; 5] = ["url", "root", "state_dir", "ca_file", "acquire_timeout"];
/// A thousand years. Longer times would overflow the server's dates.
const SECONDS_MAX: f64 = 3.2e10;

/// The methods of [`FakeUsher`]. Times are seconds.
#[derive(Deserialize)]
#[serde(tag = "control", content = "value", rename_all = "snake_case")]
pub(super) enum Control {
    Seats(usize),
    Unit(String, u64),
    /// The name, the allowance or `None` for unlimited, and the offline amount.
    Meter(String, Option<u64>, u64),
    MeterUsed(String),
    Feature(String),
    Integer(String, i64),
    Text(String, String),
    /// Switches to an activation plan with this offline time. `None` means unlimited.
    Activations(Option<f64>),
    EndActivation(String),
    UpdatesUntil(f64),
    Idle(f64),
    Reachable(bool),
    /// Refuses requests with this error code. `None` ends the refusals.
    Refuse(Option<String>),
    Advance(f64),
    SeatsInUse(()),
    Waiting(()),
}

pub(super) fn start(objects: &Objects) -> Result<Value, Error> {
    let server = FakeUsher::start().map_err(|error| Error::configuration(format!("Cannot listen: {error}.")))?;
    Ok(json!({
        "handle": objects.add(server),
        "license_key": FakeUsher::LICENSE_KEY,
        "trial_key": FakeUsher::TRIAL_KEY,
    }))
}

pub(super) fn options(server: &FakeUsher, named: &BTreeMap<String, String>) -> Result<Options, Error> {
    let mut options = server.options();
    for (name, value) in named.iter().filter(|(name, _)| !FIXED.contains(&name.as_str())) {
        match name.as_str() {
            "product" => options.set(name, FakeUsher::PRODUCT)?,
            "product_file" => options.set(name, &server.product_file())?,
            _ => options.set(name, value)?,
        }
    }
    Ok(options)
}

impl Control {
    /// Calls the method. Returns the number that it reads, and otherwise the number of seats in use.
    pub(super) fn apply(self, server: &FakeUsher) -> Value {
        let time = |seconds: f64| Duration::from_secs_f64(seconds.clamp(0.0, SECONDS_MAX));
        match self {
            Self::Seats(seats) => server.set_seats(seats),
            Self::Unit(name, amount) => server.set_unit(&name, amount),
            Self::Meter(name, allowance, offline) => server.set_meter(&name, allowance, offline),
            Self::MeterUsed(name) => return server.meter_used(&name).into(),
            Self::Feature(name) => server.set_entitlement(&name, Entitlement::Granted),
            Self::Integer(name, number) => server.set_entitlement(&name, Entitlement::Integer(number)),
            Self::Text(name, text) => server.set_entitlement(&name, Entitlement::Text(text)),
            Self::Activations(None) => server.use_activations(OfflineFor::Forever),
            Self::Activations(Some(seconds)) => server.use_activations(OfflineFor::Time(time(seconds))),
            Self::EndActivation(id) => server.end_activation(&id),
            Self::UpdatesUntil(seconds) => server.set_updates_until(UNIX_EPOCH + time(seconds)),
            Self::Idle(seconds) => server.set_idle(time(seconds)),
            Self::Reachable(is_reachable) => server.set_reachable(is_reachable),
            Self::Refuse(Some(code)) => server.refuse(403, &code),
            Self::Refuse(None) => server.allow(),
            Self::Advance(seconds) => server.clock().advance(time(seconds)),
            Self::SeatsInUse(()) => {}
            Self::Waiting(()) => return server.waiting().into(),
        }
        server.seats_in_use().into()
    }
}

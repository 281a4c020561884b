//! The calls of an activated machine, each to one server.

use std::net::TcpStream;
use std::time::Duration;

use serde_json::{Map, Value, json};
use ureq_proto::http::Method;

use super::{Permit, new_nonce};
use crate::allowance::Verifier;
use crate::clock::Clock;
use crate::error::Error;
use crate::net::{Sending, Transport};

pub(super) const NOT_NEWER: &str = "The permit is not a newer one of this license: it was replayed.";

/// A check of a permit.
pub(crate) struct Check<'a> {
    pub(crate) last: &'a Permit,
    pub(crate) verifier: &'a Verifier,
    pub(crate) facts: &'a Map<String, Value>,
    pub(crate) clock: &'a Clock,
    pub(crate) may_send: &'a dyn Fn(&TcpStream) -> bool,
}

impl Check<'_> {
    /// Asks one server for the current permit, and verifies it.
    pub(crate) fn make(&self, transport: &mut Transport, index: usize, timeout: Duration) -> Result<Permit, Error> {
        let (last, verifier, nonce) = (self.last, self.verifier, new_nonce());
        let body = json!({"permit": last.text, "hardware_id": verifier.hardware_id, "client": self.facts});
        let mut headers = verifier.parts.for_permit(&last.claims).headers();
        headers.push(("usher-nonce", nonce.clone()));
        let sending = Sending {
            headers: &headers,
            may_send: self.may_send,
            ..Sending::new(Method::POST, "/api/v1/activations/check", Some(&body), timeout)
        };
        let answer = transport.ask(index, &sending).map_err(Error::about_permit)?;
        let new = Permit::from_call(&answer, verifier, self.clock.now().wall, &nonce)?;
        // If nothing has changed, a server signs an identical permit within the same second. That is not a replay.
        let is_repeated = new.rank() == last.rank();
        if new.claims.license != last.claims.license || !(is_repeated || new.is_newer_than(last)) {
            return Err(Error::signature(NOT_NEWER));
        }
        Ok(new)
    }
}

/// Asks for the machines of a key's license.
pub(crate) fn list(
    transport: &mut Transport,
    index: usize,
    timeout: Duration,
    (key, verifier): (&str, Option<&Verifier>),
) -> Result<Value, Error> {
    let (body, headers) = (
        json!({"license_key": key}),
        verifier.map(|verifier| verifier.parts.headers()),
    );
    let sending = Sending {
        headers: &headers.unwrap_or_default(),
        ..Sending::new(Method::POST, "/api/v1/activations/list", Some(&body), timeout)
    };
    with_member(transport, index, &sending, "machines")
}

/// Ends a permit's activation, unless it has already ended. An activation for all accounts needs the key.
pub(crate) fn deactivate(
    transport: &mut Transport,
    index: usize,
    timeout: Duration,
    (permit, key, verifier): (&Permit, Option<&str>, &Verifier),
) -> Result<(), Error> {
    let mut body = json!({"permit": permit.text, "hardware_id": verifier.hardware_id});
    if let Some(key) = key.filter(|_| permit.claims.is_for_all_accounts) {
        body["license_key"] = key.into();
    }
    let sending = Sending {
        headers: &verifier.parts.for_permit(&permit.claims).headers(),
        ..Sending::new(Method::POST, "/api/v1/activations/deactivate", Some(&body), timeout)
    };
    with_member(transport, index, &sending, "deactivated")
        .map(drop)
        .map_err(Error::about_permit)
}

fn with_member(transport: &mut Transport, index: usize, sending: &Sending<'_>, member: &str) -> Result<Value, Error> {
    let answer = Some(transport.ask(index, sending)?).filter(|answer| !answer[member].is_null());
    answer.ok_or_else(|| {
        Error::connection(format!(
            "The answer of {} is not one of usher.",
            transport.servers[index]
        ))
    })
}

//! Sends the calls of meters.

use std::time::Duration;

use serde_json::Value;
use ureq_proto::http::Method;

use super::balance::Answer;
use super::hold::Call;
use crate::error::Error;
use crate::net::{Sending, Transport, attempt_timeout};

/// Sends a call to one server, and reads its answer.
pub(super) fn attempt(
    transport: &mut Transport,
    index: usize,
    has_others: bool,
    call: &Call,
    body: &Value,
    timeout: f64,
) -> Result<Answer, Error> {
    let path = match call {
        Call::Report(_) => "/api/v1/meters/report",
        Call::Open { .. } => "/api/v1/meters/open",
        Call::Read {} => "/api/v1/meters/read",
    };
    let timeout = attempt_timeout(Duration::from_secs_f64(timeout), has_others);
    let sending = Sending::new(Method::POST, path, Some(body), timeout);
    let body = transport.ask(index, &sending)?;
    let server = &transport.servers[index];
    Answer::read(call, &body).ok_or_else(|| Error::connection(format!("The answer of {server} is not one of usher.")))
}

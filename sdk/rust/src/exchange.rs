//! One call: builds the request, sends it, and decides what the answer means.
//!
//! Only an answer in usher's own format counts. A captive portal's page, a proxy's 404 or a truncated answer is a
//! missed call and never a refusal, so a hotel's Wi-Fi login page cannot end a seat.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::net::TcpStream;
use std::time::Duration;

use serde_json::{Map, Value, json};
use ureq_proto::http::Method;
use zeroize::Zeroizing;

use crate::allowance::{Allowance, BORROWED, Signed, Verifier};
use crate::clock::Clock;
use crate::error::{Error, ErrorKind};
use crate::net::{Response, Sending, Transport};
use crate::permit::{Permit, new_nonce};
use crate::protocol::{Call, Missed, Outcome, Queued, Request};
use crate::usage::{self, Use};
use crate::user_token::{Secret, UserToken};

pub(crate) struct Exchange {
    pub(crate) transport: Transport,
    pub(crate) license_key: Zeroizing<String>,
    pub(crate) user_token: UserToken,
    pub(crate) facts: Map<String, Value>,
    /// The headers that the options add to an acquire.
    pub(crate) headers: Vec<(&'static str, String)>,
    pub(crate) named: Use,
    pub(crate) verifier: Verifier,
    pub(crate) clock: Clock,
    /// The servers whose last call failed with an error that is not retryable.
    pub(crate) stuck: BTreeSet<usize>,
    pub(crate) ids: RequestIds,
    /// Set if the acquires ask for a loan. A grant then has the loan's token.
    pub(crate) loan: Option<WantedLoan>,
}

pub(crate) struct WantedLoan {
    /// The members of the request beside `seat`.
    pub(crate) members: Value,
    /// Whether the answer says that the extended loan has ended.
    pub(crate) has_replaced: Cell<bool>,
}

/// The request ids of one acquire, for each user token that it tries.
///
/// The server stores the refusal `USER_REQUIRED` under the request id, so the next user token needs a new id. In all
/// other cases the id stays the same, even for a renewed user token, because an attempt with an unknown outcome may
/// have taken a seat under that id.
#[derive(Default)]
pub(crate) struct RequestIds {
    first: String,
    refused: Vec<Option<Secret>>,
}

impl RequestIds {
    /// The request id under which this token was refused, or else the first id that has no refusal.
    fn of(&mut self, first: &str, user_token: Option<&Secret>) -> String {
        if self.first != first {
            (self.first, self.refused) = (first.to_owned(), Vec::new());
        }
        match self.number(user_token) {
            0 => first.to_owned(),
            number => format!("{first}_{number}"),
        }
    }

    /// Records that the server answered `USER_REQUIRED` to this token.
    fn refuse(&mut self, user_token: Option<&Secret>) {
        if self.number(user_token) == self.refused.len() {
            self.refused.push(user_token.cloned());
        }
    }

    fn number(&self, user_token: Option<&Secret>) -> usize {
        let found = self.refused.iter().position(|refused| refused.as_ref() == user_token);
        found.unwrap_or(self.refused.len())
    }
}

/// The result of a call. A permit ends the session protocol, so it is not one of that protocol's outcomes.
pub(crate) enum Reply {
    Session(Outcome),
    Permit(Box<Permit>),
}

impl Exchange {
    pub(crate) fn make(&mut self, call: &Call, may_send: &dyn Fn(&TcpStream) -> bool) -> Reply {
        let outcome = if call.is_acquire() {
            self.attempt_with_user(call, may_send)
        } else {
            self.attempt(call, may_send, None)
        };
        self.stuck.remove(&call.url);
        outcome.unwrap_or_else(|mut missed| {
            // One server's bad certificate must not end an acquire that another server can answer in a moment.
            if missed.error.kind() == ErrorKind::Connection && !missed.error.is_retryable() {
                self.stuck.insert(call.url);
                if self.stuck.len() < self.transport.servers.len() {
                    missed.error = missed.error.passing();
                }
            }
            Reply::Session(Outcome::Missed(missed))
        })
    }

    /// Sends an acquire, and repeats it with the next user token each time the server refuses one.
    fn attempt_with_user(&mut self, call: &Call, may_send: &dyn Fn(&TcpStream) -> bool) -> Result<Reply, Missed> {
        let now = self.clock.now().wall;
        let unsent = |error| Missed::new(error, false);
        let mut sent = self.user_token.get(now).map_err(unsent)?;
        let mut reply = self.attempt(call, may_send, sent.as_ref())?;
        if user_refusal(&reply).is_some() && self.user_token.has_another() {
            sent = self.user_token.get(now).map_err(unsent)?;
            reply = self.attempt(call, may_send, sent.as_ref())?;
        }
        let refused = sent.filter(|_| user_refusal(&reply).is_some());
        let Some(expired) = refused.and_then(|refused| self.user_token.expired(&refused, now)) else {
            return Ok(reply);
        };
        for other in &expired.others {
            reply = self.attempt(call, may_send, other.as_ref())?;
            if user_refusal(&reply).is_none() {
                break;
            }
        }
        let explained = user_refusal(&reply).map(|refusal| expired.explain(refusal.clone()));
        Ok(explained.map_or(reply, |error| Reply::Session(Outcome::Denied(error))))
    }

    fn attempt(
        &mut self,
        call: &Call,
        may_send: &dyn Fn(&TcpStream) -> bool,
        user_token: Option<&Secret>,
    ) -> Result<Reply, Missed> {
        let (method, path, body) = match &call.request {
            Request::Acquire {
                request_id, replaces, ..
            } => {
                let request_id = self.ids.of(request_id, user_token);
                let body = self.acquire(&request_id, replaces.as_deref(), user_token);
                match &self.loan {
                    Some(loan) => {
                        let mut members = loan.members.clone();
                        members["seat"] = body;
                        (Method::POST, "/api/v1/licenses/borrow", members)
                    }
                    None => (Method::POST, "/api/v1/licenses/acquire", body),
                }
            }
            Request::Wait {
                ticket,
                position,
                seconds,
            } => (
                Method::POST,
                "/api/v1/licenses/wait",
                json!({"ticket": ticket, "position": position, "seconds": seconds}),
            ),
            Request::Heartbeat { session_id } => (
                Method::PUT,
                "/api/v1/licenses/heartbeat",
                json!({"session_id": session_id}),
            ),
            Request::Release { session_id } => (
                Method::POST,
                "/api/v1/licenses/release",
                json!({"session_id": session_id}),
            ),
        };
        let timeout = Duration::try_from_secs_f64(call.timeout).unwrap_or_default();
        let (mut headers, nonce) = (Vec::from_iter(self.verifier.protocol_header()), new_nonce());
        if call.is_acquire() {
            if self.verifier.roots().is_some() {
                headers.extend(self.verifier.parts.headers());
                headers.push(("usher-nonce", nonce.clone()));
            }
            headers.extend_from_slice(&self.headers);
        }
        headers.extend(call.may_wait().then(|| ("usher-wait", "true".to_owned())));
        let resumes = matches!(call.request, Request::Acquire { resumes: true, .. });
        headers.extend(resumes.then(|| ("usher-resumes", "true".to_owned())));
        let response = self.transport.call(
            call.url,
            &Sending {
                method,
                path,
                body: Some(&body),
                headers: &headers,
                timeout,
                may_send,
            },
        )?;
        if let Some(queued) = queued(call, &response) {
            return Ok(Reply::Session(Outcome::Queued(queued)));
        }
        let is_success = response.status == 200 && response.json.is_object();
        match (&call.request, response.problem()) {
            (_, Some(error)) => {
                if call.is_acquire() && error.code() == "USER_REQUIRED" {
                    self.ids.refuse(user_token);
                }
                Ok(Reply::Session(Outcome::of_problem(error)))
            }
            (Request::Release { .. }, _) if is_success && response.json["released"].is_boolean() => {
                let refused = |code| Outcome::Denied(Error::from_problem(403, json!({"code": code}), None));
                Ok(Reply::Session(
                    response.json["refusal"].as_str().map_or(Outcome::Done, refused),
                ))
            }
            (Request::Acquire { .. }, _) if is_success && !response.json["permit"].is_null() => {
                self.permitted(call, &response, &nonce)
            }
            (Request::Acquire { .. } | Request::Heartbeat { .. }, _) if is_success => {
                self.granted(call, &response).map(Reply::Session)
            }
            _ => Err(Missed::new(self.transport.foreign(call.url, &response), true)),
        }
    }

    fn acquire(&self, request_id: &str, replaces: Option<&str>, user_token: Option<&Secret>) -> Value {
        let mut body = json!({
            "license_key": *self.license_key,
            "hardware_id": self.verifier.hardware_id,
            "request_id": request_id,
            "client": self.facts,
        });
        for (name, text) in [
            ("jwt_token", user_token.map(|token| token.as_str())),
            ("replaces", replaces),
        ] {
            if let Some(text) = text {
                body[name] = text.into();
            }
        }
        if !self.named.is_empty() {
            body["use"] = json!(self.named);
        }
        body
    }

    fn permitted(&self, call: &Call, response: &Response, nonce: &str) -> Result<Reply, Missed> {
        let permit =
            Permit::from_call(&response.json, &self.verifier, self.clock.now().wall, nonce).map_err(|error| {
                let message = format!("{}: {}", self.transport.servers[call.url], error.message());
                Missed::new(error.with_message(message), true)
            })?;
        Ok(Reply::Permit(Box::new(permit)))
    }

    /// Fails unless the token covers the requested units. Without a root nothing is checked, because the server then
    /// sends a token that does not state its units.
    fn covering(&self, allowance: Allowance) -> Result<Allowance, Error> {
        if self.verifier.roots().is_none() || usage::covers(&allowance.usage, &self.named) {
            return Ok(allowance);
        }
        Err(Error::signature(
            "The token does not cover the units of the request (use).",
        ))
    }

    fn granted(&self, call: &Call, response: &Response) -> Result<Outcome, Missed> {
        let file = self.loan.as_ref().map(|loan| {
            loan.has_replaced.set(response.json["replaced"] == true);
            loan_file(&response.json)
        });
        let verified = Signed::from_answer(file.as_ref().unwrap_or(&response.json))
            .and_then(|signed| self.verifier.verify(signed, self.clock.now().wall));
        let allowance = verified
            .and_then(|allowance| self.covering(allowance))
            .map_err(|error| {
                let message = format!("{}: {}", self.transport.servers[call.url], error.message());
                // Only the session of an acquire is reported for release. The session of a heartbeat stays held.
                let taken = response.json["session_id"]
                    .as_str()
                    .filter(|id| call.is_acquire() && !id.is_empty());
                Missed {
                    error: error.with_message(message),
                    maybe_sent: true,
                    session_id: taken.map(str::to_owned),
                }
            })?;
        let leader = response
            .header("usher-leader")
            .and_then(|url| self.transport.index_of(url));
        Ok(Outcome::Granted {
            allowance: Box::new(allowance),
            leader,
        })
    }
}

/// The token file in the answer for a loan, as the answer of an acquire.
fn loan_file(answer: &Value) -> Value {
    let mut file: Map<String, Value> =
        serde_json::from_str(answer["file"].as_str().unwrap_or_default()).unwrap_or_default();
    file.insert("session_id".to_owned(), BORROWED.into());
    file.into()
}

/// Returns the error if the server refused an acquire for an invalid or missing user token.
fn user_refusal(reply: &Reply) -> Option<&Error> {
    match reply {
        Reply::Session(Outcome::Denied(error)) if error.kind() == ErrorKind::UserRequired => Some(error),
        _ => None,
    }
}

/// The place in the queue, if the answer states one.
fn queued(call: &Call, response: &Response) -> Option<Queued> {
    let answer = &response.json;
    let ticket = match response.status {
        200 if call.is_poll() => None,
        202 if call.may_wait() => Some(
            answer["ticket"]
                .as_str()
                .filter(|ticket| !ticket.is_empty())?
                .to_owned(),
        ),
        _ => return None,
    };
    let whole = |name: &str| u32::try_from(answer[name].as_u64()?).ok();
    Some(Queued {
        position: whole("position").filter(|position| *position > 0)?,
        is_ready: answer["ready"].as_bool()?,
        ticket,
        retry_after: whole("retry_after").map(f64::from),
    })
}

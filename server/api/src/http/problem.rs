//! Problem documents (RFC 9457): errors for the client, and separately the cause for the log.
//!
//! A handler returns an [`ApiError`]. The middleware serialises it, because only the middleware knows the request id.

use std::sync::Arc;

use axum::http::StatusCode;
use axum::http::header::{CONTENT_TYPE, HeaderName, HeaderValue, RETRY_AFTER, WWW_AUTHENTICATE};
use axum::response::{IntoResponse, Response};
use jiff::civil::Date;
use ledger::outcome::Kind;
use ledger::sharing::Counter;
use ledger::time::{At, Span};
use serde::Serialize;
use utoipa::ToSchema;

use super::code::Code;
use super::machine::{EndReason, Machine};
use super::meter::Balance;
use super::time::Timestamp;

/// The content type of problems.
pub const PROBLEM_JSON: &str = "application/problem+json";

/// An error (RFC 9457).
#[derive(Debug, Clone, Serialize, ToSchema)]
pub struct Problem {
    /// A URI that identifies the code.
    #[serde(rename = "type")]
    pub uri: String,
    /// A short summary of the code, always the same for a code.
    pub title: &'static str,
    /// The HTTP status.
    pub status: u16,
    /// The permanent error code. Match on this.
    pub code: Code,
    /// What happened and what to do next, for people.
    pub detail: String,
    /// The id of this request in the server's log.
    pub request_id: String,
    /// Seconds to wait before a retry; also in the `Retry-After` header.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub retry_after: Option<u64>,
    /// The limit that was reached.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<u32>,
    /// How much of the limit is in use.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_use: Option<u32>,
    /// The unit that the refusal is about, or `seats`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// How much of `unit` the request needs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wanted: Option<u32>,
    /// The position of the rule that refused the request, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<u32>,
    /// The page where the license can be renewed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub renewal_url: Option<String>,
    /// A page that explains this refusal to the user, valid for 30 days. The part after the `#` is secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation_url: Option<String>,
    /// When the license starts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub starts_at: Option<Timestamp>,
    /// When the license's updates ended.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub updates_until: Option<Timestamp>,
    /// The day on which the license, the trial or the updates ended, or on which a meter is reset. It is the same day as in `detail`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(format = Date)]
    pub date: Option<String>,
    /// Why the activation has ended, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<EndReason>,
    /// The activated machines that hold the seats, if the plan lets applications replace one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub machines: Vec<Machine>,
    /// The balance of the meter that the refusal is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub meter: Option<Balance>,
    /// The kind of resource that was not found, such as `customer` or `api_token`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The invalid fields of the request.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub errors: Vec<FieldError>,
}

/// An error in one field.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct FieldError {
    /// The field, as a path such as `client.hostname` or `session_ids[3]`, or the name of a header or query parameter.
    pub field: String,
    /// What is wrong and what is expected.
    pub problem: String,
}

/// An error response.
#[derive(Debug, Clone)]
pub struct ApiError(Arc<Content>);

#[derive(Debug, Clone)]
struct Content {
    code: Code,
    status: StatusCode,
    detail: String,
    retry_after: Option<u64>,
    limit: Option<u32>,
    in_use: Option<u32>,
    unit: Option<String>,
    wanted: Option<u32>,
    rule: Option<u32>,
    renewal_url: Option<String>,
    explanation_url: Option<String>,
    starts_at: Option<At>,
    updates_until: Option<At>,
    date: Option<Date>,
    reason: Option<EndReason>,
    machines: Vec<Machine>,
    resource: Option<String>,
    meter: Option<Balance>,
    errors: Vec<FieldError>,
    /// The cause, for the log only; never sent.
    cause: Option<String>,
}

impl ApiError {
    /// Creates an error. `detail` explains what happened and what to do next.
    pub fn new(code: Code, detail: impl Into<String>) -> Self {
        Self(Arc::new(Content {
            code,
            status: code.status(),
            detail: detail.into(),
            retry_after: None,
            limit: None,
            in_use: None,
            unit: None,
            wanted: None,
            rule: None,
            renewal_url: None,
            explanation_url: None,
            starts_at: None,
            updates_until: None,
            date: None,
            reason: None,
            machines: Vec::new(),
            meter: None,
            resource: None,
            errors: Vec::new(),
            cause: None,
        }))
    }

    /// Creates an error about one field of the request.
    pub fn field(field: impl Into<String>, problem: impl Into<String>) -> Self {
        let (field, problem) = (field.into(), problem.into());
        let detail = format!("{field}: {problem}");
        Self::new(Code::InvalidRequest, detail).with(|content| content.errors.push(FieldError { field, problem }))
    }

    /// Adds another field error. `detail` still describes the first one.
    #[must_use]
    pub fn and_field(self, field: impl Into<String>, problem: impl Into<String>) -> Self {
        let (field, problem) = (field.into(), problem.into());
        self.with(|content| content.errors.push(FieldError { field, problem }))
    }

    /// Appends the text of `remark`, if any, to an error that says a date is too far in the past or the future.
    #[must_use]
    pub(crate) fn with_remark_on_date(self, remark: impl FnOnce() -> Option<String>) -> Self {
        let is_of_date = |error: &FieldError| {
            let words = ["in the future", "in the past", "from now"];
            words.iter().any(|words| error.problem.contains(words))
        };
        match self.0.errors.iter().any(is_of_date).then(remark).flatten() {
            Some(remark) => self.with(|content| {
                let problems = content
                    .errors
                    .iter_mut()
                    .filter(|it| is_of_date(it))
                    .map(|it| &mut it.problem);
                problems
                    .chain([&mut content.detail])
                    .for_each(|text| text.push_str(&remark));
            }),
            None => self,
        }
    }

    /// Appends a sentence to `detail`.
    #[must_use]
    pub(crate) fn and_sentence(self, sentence: &str) -> Self {
        self.with(|content| content.detail = format!("{} {sentence}", content.detail))
    }

    /// Sets a more specific status than the default of the code.
    #[must_use]
    pub fn status(self, status: StatusCode) -> Self {
        self.with(|content| content.status = status)
    }

    /// Creates an internal error. The cause is logged, not sent.
    pub fn internal(cause: impl std::fmt::Display) -> Self {
        let detail = "Internal server error. Try again. If the error persists, report it with the request_id.";
        Self::new(Code::Internal, detail).with(|content| content.cause = Some(cause.to_string()))
    }

    /// Asks the client to retry after `span`.
    #[must_use]
    pub fn retry_after(self, span: Span) -> Self {
        // Zero would mean an immediate retry, and clients could loop.
        self.with(|content| content.retry_after = Some(span.secs_ceil().max(1)))
    }

    /// Sets the limit, and how much of it is in use.
    #[must_use]
    pub fn usage(self, limit: u32, in_use: u32) -> Self {
        self.limit(limit).with(|content| content.in_use = Some(in_use))
    }

    /// Sets only the limit.
    #[must_use]
    pub fn limit(self, limit: u32) -> Self {
        self.with(|content| content.limit = Some(limit))
    }

    /// Sets the counter that a refusal is about, and how much of it the request needs.
    #[must_use]
    pub fn wanted(self, counter: &Counter, wanted: Option<u32>) -> Self {
        self.with(|content| (content.unit, content.wanted) = (Some(counter.to_string()), wanted))
    }

    /// Sets the position of the rule that refused.
    #[must_use]
    pub fn rule(self, position: Option<u32>) -> Self {
        self.with(|content| content.rule = position)
    }

    /// Replaces the code and the status.
    #[must_use]
    pub fn with_code(self, code: Code) -> Self {
        self.with(|content| (content.code, content.status) = (code, code.status()))
    }

    /// Sets the page where the license can be renewed, if the product has one.
    #[must_use]
    pub fn renewal_url(self, url: Option<&str>) -> Self {
        self.with(|content| content.renewal_url = url.map(str::to_owned))
    }

    /// Sets the page that explains the refusal to the user.
    #[must_use]
    pub fn explanation_url(self, url: Option<String>) -> Self {
        self.with(|content| content.explanation_url = url)
    }

    /// Sets when the license starts.
    #[must_use]
    pub fn starts_at(self, at: At) -> Self {
        self.with(|content| content.starts_at = Some(at))
    }

    /// Sets when the license's updates ended.
    #[must_use]
    pub fn updates_until(self, at: At) -> Self {
        self.with(|content| content.updates_until = Some(at))
    }

    /// Sets the day on which the license, the trial or the updates ended.
    #[must_use]
    pub fn date(self, day: Date) -> Self {
        self.with(|content| content.date = Some(day))
    }

    /// Sets why an activation has ended.
    #[must_use]
    pub fn reason(self, reason: EndReason) -> Self {
        self.with(|content| content.reason = Some(reason))
    }

    /// Sets the machines that hold the seats.
    #[must_use]
    pub fn machines(self, machines: Vec<Machine>) -> Self {
        self.with(|content| content.machines = machines)
    }

    /// Sets the balance of the meter that a refusal is about.
    #[must_use]
    pub fn meter(self, balance: Balance) -> Self {
        self.with(|content| content.meter = Some(balance))
    }

    /// Sets the kind of resource that was not found.
    #[must_use]
    pub fn missing(self, kind: Kind) -> Self {
        self.with(|content| content.resource = Some(kind.to_string().to_lowercase().replace([' ', '-'], "_")))
    }

    fn with(mut self, change: impl FnOnce(&mut Content)) -> Self {
        change(Arc::make_mut(&mut self.0));
        self
    }

    /// The permanent code.
    pub fn code(&self) -> Code {
        self.0.code
    }

    /// Whether the error lists machines that can be replaced.
    pub fn has_machines(&self) -> bool {
        !self.0.machines.is_empty()
    }

    /// What happened and what to do next.
    pub fn detail(&self) -> &str {
        &self.0.detail
    }

    /// What is wrong with this field, if the error is about it.
    pub fn problem_of(&self, field: &str) -> Option<&str> {
        let error = self.0.errors.iter().find(|it| it.field == field)?;
        Some(&error.problem)
    }

    /// The cause, for the log.
    pub fn cause(&self) -> Option<&str> {
        self.0.cause.as_deref()
    }

    /// The problem document with the request id.
    pub fn problem(&self, request_id: &str) -> Problem {
        let content = &*self.0;
        Problem {
            uri: content.code.uri(),
            title: content.code.title(),
            status: content.status.as_u16(),
            code: content.code,
            detail: content.detail.clone(),
            request_id: request_id.to_owned(),
            retry_after: content.retry_after,
            limit: content.limit,
            in_use: content.in_use,
            unit: content.unit.clone(),
            wanted: content.wanted,
            rule: content.rule,
            renewal_url: content.renewal_url.clone(),
            explanation_url: content.explanation_url.clone(),
            starts_at: content.starts_at.map(Timestamp),
            updates_until: content.updates_until.map(Timestamp),
            date: content.date.map(|day| day.to_string()),
            reason: content.reason,
            machines: content.machines.clone(),
            meter: content.meter.clone(),
            resource: content.resource.clone(),
            errors: content.errors.clone(),
        }
    }

    /// The complete response with the request id. `carrier` is the response that contained the error; its headers are
    /// kept.
    pub fn render(&self, request_id: &str, carrier: Response) -> Response {
        let body = serde_json::to_vec(&self.problem(request_id)).expect("texts and numbers can always be serialised");
        let (mut parts, _) = carrier.into_parts();
        parts
            .headers
            .insert(CONTENT_TYPE, HeaderValue::from_static(PROBLEM_JSON));
        parts.headers.extend(self.headers());
        Response::from_parts(parts, body.into())
    }

    fn headers(&self) -> impl Iterator<Item = (HeaderName, HeaderValue)> {
        let retry_after = self.0.retry_after.map(|seconds| (RETRY_AFTER, seconds.into()));
        // Every 401 needs a challenge (RFC 9110, section 15.5.2).
        let challenge = (self.0.status == StatusCode::UNAUTHORIZED)
            .then(|| (WWW_AUTHENTICATE, HeaderValue::from_static("Bearer realm=\"usher\"")));
        retry_after.into_iter().chain(challenge)
    }
}

impl IntoResponse for ApiError {
    /// Only attaches the error; [`ApiError::render`] writes the body when the request id is known.
    fn into_response(self) -> Response {
        let mut response = self.0.status.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

//! `usher_error`.

use std::ffi::{CString, c_char};

use serde_json::{Value, json};
use usher_client::Error;

use crate::boundary::{c_string, lent};
use crate::machines::listed;

pub(crate) struct CError {
    text: CString,
    code: CString,
    action: CString,
    user_message: CString,
    json: CString,
}

impl CError {
    #[allow(clippy::unnecessary_box_returns, reason = "C gets a pointer")]
    pub(crate) fn new(error: &Error) -> Box<Self> {
        Box::new(Self {
            text: c_string(&error.to_string()),
            code: c_string(error.code()),
            action: c_string(&error.action().to_string()),
            user_message: c_string(&error.user_message()),
            json: c_string(&described(error).to_string()),
        })
    }
}

pub(crate) fn described(error: &Error) -> Value {
    json!({
        "code": error.code(),
        "kind": format!("{:?}", error.kind()),
        "text": error.to_string(),
        "message": error.message(),
        "remedy": error.remedy(),
        "action": error.action().to_string(),
        "user_message": error.user_message(),
        "date": error.date(),
        "retryable": error.is_retryable(),
        "retry_after": error.retry_after().map(|time| time.as_secs_f64()),
        "http_status": error.http_status(),
        "request_id": error.request_id(),
        "limit": error.limit(),
        "in_use": error.in_use(),
        "unit": error.unit(),
        "wanted": error.wanted(),
        "rule": error.rule(),
        "position": error.position(),
        "explanation_url": error.explanation_url(),
        "renewal_url": error.renewal_url(),
        "machines": listed(&error.machines()),
    })
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_text(error: Option<&CError>) -> *const c_char {
    lent(error.map(|error| &error.text))
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_code(error: Option<&CError>) -> *const c_char {
    lent(error.map(|error| &error.code))
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_action(error: Option<&CError>) -> *const c_char {
    lent(error.map(|error| &error.action))
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_user_message(error: Option<&CError>) -> *const c_char {
    lent(error.map(|error| &error.user_message))
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_json(error: Option<&CError>) -> *const c_char {
    lent(error.map(|error| &error.json))
}

#[unsafe(no_mangle)]
extern "C" fn usher_error_free(_error: Option<Box<CError>>) {}

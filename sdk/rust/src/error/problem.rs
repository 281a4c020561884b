//! How the server's problem documents map to errors.

use serde_json::Value;

use super::{Error, ErrorKind};
use crate::clock::readable;

const ASK_THE_VENDOR: &str = "Contact the application's vendor and quote the code.";

/// The code, the kind and the remedy of each refusal.
#[rustfmt::skip]
const REFUSALS: &[(&str, ErrorKind, &str)] = &[
    // Written by `make reference` from sdk/spec/interface.toml.
    ("ACTIVATION_ENDED", ErrorKind::ActivationEnded, "Enter the license key to activate this machine again."),
    ("CERTIFICATE_EXPIRED", ErrorKind::Connection, "Ask the operator of the license server to renew its certificate or its grant."),
    ("DENIED_BY_RULE", ErrorKind::SeatNotAssigned, "Ask the person who manages your licenses for access."),
    ("FINGERPRINT_NOT_ALLOWED", ErrorKind::Refused, "Do not set USHER_FINGERPRINT, or ask the vendor for a plan that allows containers."),
    ("GHOST_LIMIT_REACHED", ErrorKind::LimitReached, "Connect one of the offline devices to the network, or wait until its grace ends."),
    ("HOLDER_LIMIT_REACHED", ErrorKind::LimitReached, "Close another copy of the application on this machine."),
    ("HOLD_LOST", ErrorKind::Refused, "Try again."),
    ("HOLD_NOT_FOUND", ErrorKind::Refused, "Try again."),
    ("INTERNAL", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("INVALID_REQUEST", ErrorKind::Refused, "Contact the application's vendor and quote the code."),
    ("LICENSE_EXPIRED", ErrorKind::LicenseRefused, "Renew the license, or buy one after a trial."),
    ("LICENSE_NOT_FOUND", ErrorKind::LicenseRefused, "Compare the license key with the one that you received."),
    ("LICENSE_NOT_STARTED", ErrorKind::LicenseRefused, "Wait for its first day, or ask the vendor for an earlier start."),
    ("LICENSE_REVOKED", ErrorKind::LicenseRefused, "Ask the vendor for a new license."),
    ("LICENSE_SUSPENDED", ErrorKind::LicenseRefused, "Ask the vendor how to use it again."),
    ("LOAN_REFUSED", ErrorKind::Refused, "Ask the person who manages your licenses."),
    ("METER_LIMIT_REACHED", ErrorKind::Refused, "Buy more, or wait for the next reset."),
    ("METER_NOT_FOUND", ErrorKind::Refused, "Ask the vendor for a license that includes it."),
    ("MOVES_USED_UP", ErrorKind::Refused, "Wait until a move is free, or ask the vendor."),
    ("NO_LEADER", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("OUTCOME_UNKNOWN", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("OVERLOADED", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("PROVIDER_UNAVAILABLE", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("QUEUE_FULL", ErrorKind::LimitReached, "Try again later."),
    ("RATE_LIMITED", ErrorKind::Connection, "Try again soon. If the error stays, contact the operator of the license server."),
    ("REQUEST_ID_REUSED", ErrorKind::RequestTooLate, "Try again."),
    ("REQUEST_TOO_LATE", ErrorKind::RequestTooLate, "Try again."),
    ("RULE_LIMIT_REACHED", ErrorKind::LimitReached, "Try again when another job has ended, or ask the person who manages your licenses."),
    ("SEAT_LIMIT_REACHED", ErrorKind::LimitReached, "Free a seat on another computer, or buy more seats."),
    ("SEAT_NOT_ASSIGNED", ErrorKind::SeatNotAssigned, "Ask the person who manages your licenses to assign you a seat."),
    ("SESSION_EXPIRED", ErrorKind::SessionEnded, "The application requests a new seat automatically."),
    ("SESSION_NOT_FOUND", ErrorKind::SessionEnded, "The application requests a new seat automatically."),
    ("SESSION_RELEASED", ErrorKind::SessionEnded, "The application requests a new seat automatically."),
    ("SESSION_REVOKED", ErrorKind::SessionRevoked, "Ask the operator of the license server for the reason."),
    ("TOKEN_INVALID", ErrorKind::UserRequired, "Sign in, and start again."),
    ("UNAUTHENTICATED", ErrorKind::UserRequired, "Sign in, and start again."),
    ("UNIT_LIMIT_REACHED", ErrorKind::LimitReached, "Try again when another job has ended, or run a smaller job."),
    ("UPDATES_ENDED", ErrorKind::UpdatesEnded, "Use an earlier version, or renew the updates."),
    ("USER_REQUIRED", ErrorKind::UserRequired, "Sign in, and start again."),
    ("USE_REQUIRED", ErrorKind::Refused, "Ask the vendor for a version of the application that supports this license."),
    ("USE_TOO_LARGE", ErrorKind::Refused, "Run a smaller job, or ask the person who manages your licenses for more."),
    ("WRONG_PRODUCT", ErrorKind::Signature, "Enter the key of this application."),
    // End of the generated part.
];

fn refusal(code: &str) -> (ErrorKind, &'static str) {
    let known = REFUSALS.iter().find(|(known, ..)| *known == code);
    known.map_or((ErrorKind::Refused, ASK_THE_VENDOR), |&(_, kind, remedy)| {
        (kind, remedy)
    })
}

const TRY_SOON: &str = "Try again soon. If the error stays, contact the operator of the license server.";

/// Request Timeout, Too Early, Too Many Requests.
const LATER: [u16; 3] = [408, 425, 429];

impl Error {
    /// Reads a problem document. The status decides whether the error is retryable, even for a code that a later server
    /// version adds.
    pub(crate) fn from_problem(status: u16, mut problem: Value, retry_after: Option<f64>) -> Self {
        if let Some(detail) = problem["detail"].as_str().map(readable) {
            problem["detail"] = detail.into();
        }
        let text = |name: &str| problem[name].as_str().filter(|text| !text.is_empty());
        let code = text("code").unwrap_or("UNKNOWN");
        let is_later = LATER.contains(&status) || status >= 500;
        let (kind, remedy) = if is_later {
            (ErrorKind::Connection, TRY_SOON)
        } else {
            refusal(code)
        };
        let title = text("title").map(|title| format!("{}.", title.trim_end_matches('.')));
        let message = text("detail").map(str::to_owned).or(title);
        let message = message.unwrap_or_else(|| format!("The server answered {status} with the code {code}."));
        let mut error = Self::new(kind, code, message, remedy);
        // For a missing user, append our own remedy, because the server's advice is written for developers.
        error.0.is_advised = text("detail").is_some() && kind != ErrorKind::UserRequired;
        let seconds = problem["retry_after"].as_f64().filter(|seconds| *seconds >= 0.0);
        error.0.retry_after = seconds.or(retry_after).map(|seconds| seconds.min(1e9));
        error.0.http_status = Some(status);
        let mut faults = problem["errors"].as_array().into_iter().flatten();
        if faults.any(|fault| fault["field"] == "license_key") {
            error = error.mistyped_key();
        }
        error.0.problem = problem;
        let action = if kind == ErrorKind::UpdatesEnded {
            remedy.trim_end_matches('.')
        } else {
            "Renew the license"
        };
        match error.renewal_url().map(|page| format!("{action} at {page}.")) {
            Some(remedy) => error.with_remedy(remedy),
            None => error,
        }
    }

    /// Whether this is one of usher's error codes. A gateway can send other codes in the same format.
    pub(crate) fn is_known(&self) -> bool {
        REFUSALS.iter().any(|(known, ..)| *known == self.0.code)
    }
}

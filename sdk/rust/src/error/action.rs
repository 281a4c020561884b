//! The suggested action and the end-user message for each error code.

use std::fmt;

use ErrorAction::{ChooseComputer, ContactSupport, EnterKey, Renew, Retry, SignIn};

use super::{Error, ErrorKind};

/// The action that an error dialog should offer. `Display` gives its name in the other SDKs, such as `enter_key`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ErrorAction {
    /// Ask for a license key.
    EnterKey,
    /// Offer [`Error::machines`], and start again with [`Options::replace`](crate::Options::replace).
    ChooseComputer,
    /// Offer [`Error::renewal_url`], and another key.
    Renew,
    /// Sign the user in.
    SignIn,
    /// Offer to try again.
    Retry,
    /// Show how to reach the vendor or the administrator.
    ContactSupport,
}

const MISTYPED_KEY: &str = "The license key has a typing error. Compare it with the one that you received.";
const CHOOSE_COMPUTER: &str =
    "This license is in use on all of its computers. Choose the one that this computer replaces.";
const UNSAVED: &str =
    "A license file cannot be saved on this computer. Check the free space, and that your folders can be written.";
const BLOCKED: &str =
    "The connection to the license server is blocked or not trusted. Ask your administrator for help.";

/// The action and the end-user message of each code. An empty message means that the error's own message and remedy are
/// suitable for end users.
#[rustfmt::skip]
const BY_CODE: &[(&str, ErrorAction, &str)] = &[
    // Written by `make reference` from sdk/spec/interface.toml.
    ("ACTIVATION_ENDED", EnterKey, ""),
    ("ALREADY_HELD", ContactSupport, "The application has made a mistake. Contact the vendor."),
    ("CERTIFICATE_EXPIRED", ContactSupport, "The license server needs a renewal. Ask its operator for help."),
    ("CLOCK_TAMPERED", Retry, "This computer's clock is wrong, or has been. Correct it, connect to the internet, and try again."),
    ("CONFIGURATION", ContactSupport, "A license setting or file on this computer is wrong. Contact the vendor."),
    ("CONNECTION_FAILED", Retry, "The license server cannot be reached. Check the internet connection, and try again."),
    ("DENIED_BY_RULE", ContactSupport, ""),
    ("FINGERPRINT_NOT_ALLOWED", ContactSupport, "This license does not work in a container, or under a chosen name for this computer. Contact the vendor."),
    ("GHOST_LIMIT_REACHED", Retry, ""),
    ("HOLDER_LIMIT_REACHED", Retry, ""),
    ("HOLD_LOST", Retry, "The usage could not be confirmed. Try again."),
    ("HOLD_NOT_FOUND", Retry, "The usage could not be confirmed. Try again."),
    ("INTERNAL", Retry, "The license server cannot answer now. Try again in a moment."),
    ("INVALID_REQUEST", ContactSupport, "The license server did not understand the application. Contact the vendor."),
    ("KEY_REQUIRED", EnterKey, "Enter the license key that you received with your purchase."),
    ("LICENSE_EXPIRED", Renew, ""),
    ("LICENSE_NOT_FOUND", EnterKey, "This license key is not known. Compare it with the one that you received."),
    ("LICENSE_NOT_STARTED", Retry, ""),
    ("LICENSE_REVOKED", EnterKey, ""),
    ("LICENSE_SUSPENDED", ContactSupport, ""),
    ("LOAN_REFUSED", ContactSupport, ""),
    ("LOAN_RETURNED", Retry, ""),
    ("LOGIN_REFUSED", SignIn, "The sign-in was not allowed. Sign in again."),
    ("LOGIN_TIMED_OUT", SignIn, "The sign-in took too long. Sign in again."),
    ("METER_LIMIT_REACHED", Renew, ""),
    ("METER_NOT_FOUND", ContactSupport, "Your license does not include this feature. Contact the vendor."),
    ("MOVES_USED_UP", ContactSupport, ""),
    ("NO_LEADER", Retry, "The license server cannot answer now. Try again in a moment."),
    ("OUTCOME_UNKNOWN", Retry, "The license server cannot answer now. Try again in a moment."),
    ("OVERLOADED", Retry, "The license server cannot answer now. Try again in a moment."),
    ("PERMIT_EXPIRED", Retry, "The license could not be checked for too long. Connect this computer to the internet, and try again."),
    ("PROVIDER_UNAVAILABLE", Retry, "The license server cannot answer now. Try again in a moment."),
    ("QUEUE_FULL", Retry, ""),
    ("RATE_LIMITED", Retry, "The license server cannot answer now. Try again in a moment."),
    ("REQUEST_ID_REUSED", Retry, "The license could not be confirmed. Try again."),
    ("REQUEST_TOO_LATE", Retry, "The license could not be confirmed. Try again."),
    ("RULE_LIMIT_REACHED", Retry, ""),
    ("SEAT_LIMIT_REACHED", Retry, ""),
    ("SEAT_LOST", Retry, "The license could not be confirmed. Try again."),
    ("SEAT_NOT_ASSIGNED", ContactSupport, ""),
    ("SESSION_EXPIRED", Retry, "The license could not be confirmed. Try again."),
    ("SESSION_NOT_FOUND", Retry, "The license could not be confirmed. Try again."),
    ("SESSION_RELEASED", Retry, "The license could not be confirmed. Try again."),
    ("SESSION_REVOKED", Retry, "An administrator has ended this session. Try again to get a new one."),
    ("SIGNATURE_INVALID", ContactSupport, "The answer of the license server could not be verified. Contact the vendor."),
    ("TOKEN_INVALID", SignIn, "Your sign-in has ended. Sign in again."),
    ("UNAUTHENTICATED", SignIn, "Sign in to use this license."),
    ("UNIT_LIMIT_REACHED", Retry, ""),
    ("UPDATES_ENDED", Renew, ""),
    ("USER_REQUIRED", SignIn, "Sign in to use this license."),
    ("USE_REQUIRED", ContactSupport, "This version of the application does not support your license. Contact the vendor."),
    ("USE_TOO_LARGE", ContactSupport, ""),
    ("WAIT_TIMED_OUT", Retry, ""),
    ("WRONG_PRODUCT", EnterKey, ""),
    // End of the generated part.
];

fn by_code(code: &str) -> Option<(ErrorAction, &'static str)> {
    let known = BY_CODE.iter().find(|(known, ..)| *known == code);
    known.map(|&(_, action, words)| (action, words))
}

impl Error {
    /// The action that an error dialog should offer.
    pub fn action(&self) -> ErrorAction {
        match self.0.action {
            Some(action) => action,
            None if !self.machines().is_empty() => ChooseComputer,
            None if self.kind() == ErrorKind::Connection
                && self.is_retryable()
                && self.code() != "CERTIFICATE_EXPIRED" =>
            {
                Retry
            }
            None if self.kind() == ErrorKind::Connection => ContactSupport,
            None => by_code(self.code()).map_or(ContactSupport, |(action, _)| action),
        }
    }

    /// What happened and what to do, without codes, addresses of servers or names of fields.
    pub fn user_message(&self) -> String {
        let code = match (&self.0.user_message, self.kind(), self.code()) {
            (Some(message), ..) => return message.clone(),
            _ if !self.machines().is_empty() => return CHOOSE_COMPUTER.to_owned(),
            (_, ErrorKind::Connection, _) if !self.is_retryable() => return BLOCKED.to_owned(),
            (_, ErrorKind::Connection, code)
                if !matches!(code, "CONNECTION_FAILED" | "PERMIT_EXPIRED" | "CERTIFICATE_EXPIRED") =>
            {
                "OVERLOADED"
            }
            (.., code) => code,
        };
        let words = by_code(code).map(|(_, words)| words).filter(|words| !words.is_empty());
        words.map_or_else(|| self.advice(), str::to_owned)
    }

    /// Sets the message for the end user, and the action.
    pub(crate) fn for_user(mut self, message: impl Into<String>, action: ErrorAction) -> Self {
        (self.0.user_message, self.0.action) = (Some(message.into()), Some(action));
        self
    }

    /// Appends a sentence to the message and to the end-user message.
    pub(crate) fn followed_by(self, sentence: &str) -> Self {
        let [message, words] = [self.message(), &self.user_message()].map(|text| format!("{text} {sentence}"));
        let action = self.action();
        self.with_message(message).for_user(words, action)
    }

    /// Copies the end-user message, the action, the date and the renewal page from `cause`.
    pub(crate) fn shown_as(mut self, cause: &Self) -> Self {
        for name in ["date", "renewal_url"] {
            self.0.problem[name] = cause.0.problem[name].clone();
        }
        self.for_user(cause.user_message(), cause.action())
    }

    /// Makes the error report a mistyped key, with the action `EnterKey`.
    pub(crate) fn mistyped_key(self) -> Self {
        self.for_user(MISTYPED_KEY, EnterKey)
    }

    /// Makes the end-user message say that a file could not be saved.
    pub(crate) fn unsaved(self) -> Self {
        self.for_user(UNSAVED, Retry)
    }

    /// Whether `for_user` has set the end-user message.
    pub(crate) fn has_user_message(&self) -> bool {
        self.0.user_message.is_some()
    }

    /// Prepends `note` to the messages. The note explains a cause that only the local files show.
    pub(crate) fn with_note(self, note: Option<&str>) -> Self {
        let Some(note) = note else { return self };
        let [message, words] = [self.message(), &self.user_message()].map(|text| format!("{note} {text}"));
        let action = self.action();
        self.with_message(message).for_user(words, action)
    }
}

impl fmt::Display for ErrorAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            EnterKey => "enter_key",
            ChooseComputer => "choose_computer",
            Renew => "renew",
            SignIn => "sign_in",
            Retry => "retry",
            ContactSupport => "contact_support",
        })
    }
}

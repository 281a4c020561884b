//! The permanent error codes that clients match on. A code's meaning and status never change.

use axum::http::StatusCode;
use serde::Serialize;
use utoipa::ToSchema;

macro_rules! codes {
    ($($(#[doc = $doc:literal])+ $name:ident = $wire:literal, $status:ident, $title:literal $(, $retry:ident)?;)+) => {
        /// The error code. Codes are permanent: match on them, never on texts.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
        pub enum Code {
            $($(#[doc = $doc])+ #[serde(rename = $wire)] $name,)+
        }

        impl Code {
            /// Every code, in the order of the documentation.
            pub const ALL: &[Self] = &[$(Self::$name),+];

            /// The code as clients receive it.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$name => $wire,)+ }
            }

            /// The default HTTP status.
            pub const fn status(self) -> StatusCode {
                match self { $(Self::$name => StatusCode::$status,)+ }
            }

            /// The problem's title, always the same for a code.
            pub const fn title(self) -> &'static str {
                match self { $(Self::$name => $title,)+ }
            }

            /// Whether an error with this code can have a `Retry-After` header. Such a line ends with `retry_after`.
            pub fn has_retry_after(self) -> bool {
                match self { $(Self::$name => stringify!($($retry)?) == "retry_after",)+ }
            }

            /// Meaning and remedy, for the documentation.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$name => concat!($($doc),+),)+ }
            }
        }
    };
}

codes! {
    /// The request is invalid; `errors` lists the invalid fields. Correct them and send the request again.
    InvalidRequest = "INVALID_REQUEST", BAD_REQUEST, "Invalid request";
    /// The call needs a login, or an API token in `Authorization: Bearer usher_…`. The credential is missing or
    /// invalid.
    Unauthenticated = "UNAUTHENTICATED", UNAUTHORIZED, "An API token or a login is required";
    /// The e-mail address, password or code is wrong, or the account is not allowed to sign in. All cases get the same
    /// response.
    SignInRefused = "SIGN_IN_REFUSED", UNAUTHORIZED, "Sign-in failed";
    /// The password is correct, and the account has a second factor. Sign in again with its code.
    TotpRequired = "TOTP_REQUIRED", UNAUTHORIZED, "A code is required";
    /// A token other than an API token is invalid, such as a join token or a user's `jwt_token`. `detail` explains why.
    TokenInvalid = "TOKEN_INVALID", UNAUTHORIZED, "Invalid token";
    /// The license counts seats by user, so the request needs a `jwt_token`.
    UserRequired = "USER_REQUIRED", UNAUTHORIZED, "A signed-in user is required";
    /// The API token or login is valid, but its scope or role does not permit the call, or the call came from another
    /// site's page.
    Forbidden = "FORBIDDEN", FORBIDDEN, "Permission denied";
    /// No license has this key or id.
    LicenseNotFound = "LICENSE_NOT_FOUND", NOT_FOUND, "No such license";
    /// No session has this id, or it ended long ago. Acquire a new seat.
    SessionNotFound = "SESSION_NOT_FOUND", NOT_FOUND, "No such session";
    /// No resource has this id or code.
    NotFound = "NOT_FOUND", NOT_FOUND, "Not found";
    /// Every seat is in use. Wait for `retry_after`, close or deactivate the application where it runs, or buy more seats.
    SeatLimitReached = "SEAT_LIMIT_REACHED", CONFLICT, "Every seat is in use", retry_after;
    /// Seats are free, but too many disconnected clients may still be running in their offline grace.
    GhostLimitReached = "GHOST_LIMIT_REACHED", CONFLICT, "Too many clients are offline", retry_after;
    /// The holder has reached the plan's limit of sessions.
    HolderLimitReached = "HOLDER_LIMIT_REACHED", CONFLICT, "Too many sessions for one holder", retry_after;
    /// Too little of `unit` is free. Try again later, wait in the queue, or request less.
    UnitLimitReached = "UNIT_LIMIT_REACHED", CONFLICT, "Not enough units are free";
    /// A rule's maximum is reached; `rule` is the rule's position. Try again later, or ask the license administrator.
    RuleLimitReached = "RULE_LIMIT_REACHED", CONFLICT, "A maximum is reached";
    /// The request cannot join the queue, because its holder or license has the maximum number of tickets. Try again
    /// later.
    QueueFull = "QUEUE_FULL", CONFLICT, "The queue is full";
    /// A rule of the license denies the request; `rule` is the rule's position. Ask the license administrator.
    DeniedByRule = "DENIED_BY_RULE", FORBIDDEN, "A rule denies the request";
    /// The user may not borrow this seat, or not for so long. `detail` says who can allow it.
    LoanRefused = "LOAN_REFUSED", FORBIDDEN, "The seat cannot be borrowed";
    /// The request does not fit even if nobody else uses the license. Use at most `limit` of `unit`.
    UseTooLarge = "USE_TOO_LARGE", FORBIDDEN, "The request can never fit";
    /// The plan has units and no default use, so the request needs `use`.
    UseRequired = "USE_REQUIRED", FORBIDDEN, "The request must name its units";
    /// Too little of a meter is left; `meter` has its balance. Wait for its reset, or buy more at `renewal_url`.
    MeterLimitReached = "METER_LIMIT_REACHED", CONFLICT, "Not enough is left of a meter";
    /// The license's plan has no meter of this name. Nothing was counted.
    MeterNotFound = "METER_NOT_FOUND", FORBIDDEN, "The license has no such meter";
    /// No hold has this id. It was closed, released by staff, or charged at its deadline. Open another.
    HoldNotFound = "HOLD_NOT_FOUND", NOT_FOUND, "No such hold";
    /// A restore has lost the hold and its total. Open another with `replaces`, and report the whole total again.
    HoldLost = "HOLD_LOST", GONE, "The hold was lost in a restore";
    /// The license's seats are assigned by name, and this user has none. Ask the license administrator to assign one.
    SeatNotAssigned = "SEAT_NOT_ASSIGNED", FORBIDDEN, "No seat is assigned to you";
    /// All seats of the license are assigned. Unassign one first, or add seats to the license.
    SeatsAllAssigned = "SEATS_ALL_ASSIGNED", CONFLICT, "Every seat is assigned";
    /// The license has expired. Renew it, at `renewal_url` if present.
    LicenseExpired = "LICENSE_EXPIRED", FORBIDDEN, "The license has expired";
    /// The license has not started yet.
    LicenseNotStarted = "LICENSE_NOT_STARTED", FORBIDDEN, "The license has not started";
    /// The license is suspended. Ask the vendor.
    LicenseSuspended = "LICENSE_SUSPENDED", FORBIDDEN, "The license is suspended";
    /// The license was permanently revoked. Ask the vendor.
    LicenseRevoked = "LICENSE_REVOKED", FORBIDDEN, "The license was revoked";
    /// The application's build was released after the license's updates ended. Use an earlier build, or renew updates.
    UpdatesEnded = "UPDATES_ENDED", FORBIDDEN, "The license does not cover this version";
    /// The key is for another product than the one in `Usher-Product`. Nothing was counted.
    WrongProduct = "WRONG_PRODUCT", FORBIDDEN, "The key is for another product";
    /// The plan requires a fingerprint that is measured from the hardware, but the client set a custom one.
    FingerprintNotAllowed = "FINGERPRINT_NOT_ALLOWED", FORBIDDEN, "This computer cannot be activated";
    /// The customer has deactivated as many computers as the plan allows. Wait for `retry_after`, or ask the vendor.
    MovesUsedUp = "MOVES_USED_UP", CONFLICT, "The license was moved too often";
    /// The activation of this permit has ended. Acquire again with the license key.
    ActivationEnded = "ACTIVATION_ENDED", GONE, "This computer was deactivated";
    /// The session received no heartbeat in time, and its seat was freed. Acquire a new seat.
    SessionExpired = "SESSION_EXPIRED", GONE, "The session has expired";
    /// An operator ended the session, or its license ended. Stop, and acquire again only if the user asks for it.
    SessionRevoked = "SESSION_REVOKED", GONE, "The session was revoked";
    /// The client released the session. Acquire a new seat with a new `request_id`.
    SessionReleased = "SESSION_RELEASED", GONE, "The session was released";
    /// The link for choosing a password is unknown, already used, or expired. All cases get the same response.
    InvitationInvalid = "INVITATION_INVALID", GONE, "Invalid link";
    /// The resource's state or version does not allow the change. Read it again before you retry.
    Conflict = "CONFLICT", CONFLICT, "The change conflicts with the resource's current state";
    /// Another resource already has this value, which must be unique.
    AlreadyExists = "ALREADY_EXISTS", CONFLICT, "Already exists";
    /// The request id or idempotency key was already used for a different request. Use a new one.
    RequestIdReused = "REQUEST_ID_REUSED", CONFLICT, "The request id was already used";
    /// The request took more than five minutes to arrive and was not executed. Send it again with a new request id.
    RequestTooLate = "REQUEST_TOO_LATE", CONFLICT, "The request arrived too late";
    /// Too many failed lookups or sign-ins from this address or for this account, or too many sessions, changes or
    /// streams of one license or customer. Nothing was changed. Wait for `retry_after`.
    RateLimited = "RATE_LIMITED", TOO_MANY_REQUESTS, "Too many requests", retry_after;
    /// The cluster currently has no leader. Nothing was changed. Retry, on this or another node.
    NoLeader = "NO_LEADER", SERVICE_UNAVAILABLE, "The cluster has no leader", retry_after;
    /// This node is overloaded or shutting down. Nothing was changed. Retry, on this or another node.
    Overloaded = "OVERLOADED", SERVICE_UNAVAILABLE, "The server is busy", retry_after;
    /// A node's memory is nearly full, so the cluster stores nothing new. Heartbeats and releases work. Continue in offline grace
    /// and retry; the operator must give the nodes more memory.
    MemoryFull = "MEMORY_FULL", SERVICE_UNAVAILABLE, "The server's memory is full", retry_after;
    /// This node cannot decrypt its keys yet, and answers no call. Nothing was changed. Retry on another node.
    NodeSealed = "NODE_SEALED", SERVICE_UNAVAILABLE, "The node is sealed", retry_after;
    /// The identity provider does not respond, and its keys are needed to verify the user's token. Retry later.
    ProviderUnavailable = "PROVIDER_UNAVAILABLE", SERVICE_UNAVAILABLE, "The identity provider does not respond", retry_after;
    /// Stripe does not respond. Retry with the same `Idempotency-Key`.
    StripeUnavailable = "STRIPE_UNAVAILABLE", SERVICE_UNAVAILABLE, "Stripe does not respond", retry_after;
    /// Stripe refused the call, for example because a card was declined. `detail` has its explanation.
    StripeRefused = "STRIPE_REFUSED", CONFLICT, "Stripe refused the call";
    /// The server's certificate has expired, so it cannot sign tokens. The operator must install a new one.
    CertificateExpired = "CERTIFICATE_EXPIRED", SERVICE_UNAVAILABLE, "The server's certificate has expired", retry_after;
    /// The license would be refused, but the cluster was restored or recovered less than a day ago and may lack recent
    /// changes. Continue in offline grace and retry.
    RecentlyRestored = "RECENTLY_RESTORED", SERVICE_UNAVAILABLE, "The server was restored recently", retry_after;
    /// The key is unknown, but the cluster has no license at all, so it may have lost its data. Continue in offline grace
    /// and retry.
    NoLicensesYet = "NO_LICENSES_YET", SERVICE_UNAVAILABLE, "The server has no licenses yet", retry_after;
    /// It is unknown whether the request was executed. Repeat it with the same `request_id`: this is safe.
    OutcomeUnknown = "OUTCOME_UNKNOWN", GATEWAY_TIMEOUT, "The outcome is unknown", retry_after;
    /// An unexpected error occurred in the server. Report it with the `request_id`.
    Internal = "INTERNAL", INTERNAL_SERVER_ERROR, "Internal server error";
}

impl Code {
    /// The URI that identifies the code, used as `type`.
    pub fn uri(self) -> String {
        format!(
            "https://usher.dev/problems/{}",
            self.name().to_ascii_lowercase().replace('_', "-")
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_the_same_in_json_and_in_logs() {
        for code in Code::ALL {
            assert_eq!(serde_json::to_value(code).unwrap(), code.name());
        }
    }

    #[test]
    fn problem_type_uri_ends_with_the_code_in_lower_case() {
        assert_eq!(
            Code::SeatLimitReached.uri(),
            "https://usher.dev/problems/seat-limit-reached"
        );
    }
}

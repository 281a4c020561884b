//! Converts rejections by the ledger into the problem that the client receives.

use std::fmt::Write as _;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use ledger::outcome::{Kind, Rejection};
use ledger::seat::UNASSIGNED;
use ledger::time::Span;
use usher_node::documents::CommitError;

use super::activation_refusals as wording;
use super::code::Code;
use super::plural::count;
use super::problem::ApiError;
use super::sharing_refusals as sharing;
use super::time::Timestamp;
use crate::time_zone::day;

impl From<Rejection> for ApiError {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            // With a limit of 0, waiting never frees a seat, so the error has no `retry_after`.
            Rejection::SeatLimitReached { limit: 0, in_use, .. } => {
                let detail = "This license has no seats. Ask your administrator or the vendor to add seats.";
                Self::new(Code::SeatLimitReached, detail).usage(0, in_use)
            }
            Rejection::SeatLimitReached {
                limit,
                in_use,
                retry_after,
            } => {
                let detail = format!(
                    "{} in use. Close the application on this or another computer, or ask for more seats. The seat of a \
                     disconnected device is freed in {} at the earliest.",
                    every_seat(limit),
                    wait(retry_after)
                );
                Self::new(Code::SeatLimitReached, detail)
                    .usage(limit, in_use)
                    .retry_after(retry_after)
            }
            Rejection::GhostLimitReached {
                limit,
                in_use,
                offline_apps,
                retry_after,
            } => {
                let detail = format!(
                    "{} in use, and {} that went offline may still be running. Together they reach the limit of \
                     {limit}. Reconnect one of those devices and close the application on it. Otherwise, wait until an \
                     offline device's grace ends, in {} at the earliest.",
                    count_are(in_use, "seat"),
                    count(offline_apps, "device"),
                    wait(retry_after)
                );
                Self::new(Code::GhostLimitReached, detail)
                    .usage(limit, in_use + offline_apps)
                    .retry_after(retry_after)
            }
            Rejection::HolderLimitReached {
                limit,
                in_use,
                retry_after,
            } => {
                let detail = format!(
                    "You or this device already have {in_use} of at most {}. Close another running copy of the \
                     application. The session of a copy that is no longer running expires in {} s at the earliest.",
                    count(limit, "session"),
                    retry_after.secs_ceil()
                );
                Self::new(Code::HolderLimitReached, detail)
                    .usage(limit, in_use)
                    .retry_after(retry_after)
            }
            Rejection::ComputerLimitReached { limit } => {
                let detail = format!(
                    "You already run the application on {}, which is the limit for one user. Close it on one of them.",
                    count(limit, "other computer")
                );
                Self::new(Code::HolderLimitReached, detail).usage(limit, limit)
            }
            Rejection::LicenseExpired {
                expired_at,
                renewal_url,
            } => license_expired(day(expired_at, &TimeZone::UTC), renewal_url.as_deref()),
            Rejection::LicenseNotStarted { starts_at, renewal_url } => {
                let detail = format!("The license starts at {}. Try again then.", Timestamp(starts_at));
                Self::new(Code::LicenseNotStarted, detail)
                    .starts_at(starts_at)
                    .renewal_url(renewal_url.as_deref())
            }
            Rejection::LicenseSuspended { reason, renewal_url } => {
                let detail = format!("The license is suspended: {reason}. Ask the vendor.");
                Self::new(Code::LicenseSuspended, detail).renewal_url(renewal_url.as_deref())
            }
            Rejection::LicenseRevoked { reason, renewal_url } => {
                let detail = format!("The license was revoked: {reason}. Ask the vendor for a new one.");
                Self::new(Code::LicenseRevoked, detail).renewal_url(renewal_url.as_deref())
            }
            Rejection::UpdatesEnded {
                updates_until,
                renewal_url,
            } => wording::updates_ended(updates_until, renewal_url.as_deref()),
            Rejection::FingerprintNotAllowed => wording::fingerprint_not_allowed(),
            Rejection::MovesUsedUp {
                limit,
                period,
                retry_after,
            } => wording::moves_used_up(limit, period, retry_after),
            Rejection::ActivationEnded => wording::activation_ended(),
            Rejection::UnitLimitReached {
                counter,
                wanted,
                limit,
                in_use,
                kept,
            } => sharing::unit_limit(&counter, wanted, (limit, in_use), kept),
            Rejection::RuleLimitReached {
                rule,
                counter,
                wanted,
                limit,
                in_use,
            } => sharing::rule_limit(rule, &counter, wanted, (limit, in_use)),
            Rejection::DeniedByRule { rule, counter } => sharing::denied(rule, &counter),
            Rejection::UseTooLarge {
                counter,
                wanted,
                most,
                rule,
            } => sharing::too_large(&counter, wanted, most, rule),
            Rejection::MeterLimitReached { balance, .. } => {
                super::meter::limit_reached(&balance, false, &TimeZone::UTC, None)
            }
            Rejection::UseRequired => sharing::use_required(),
            Rejection::QueueFull { limit, is_of_holder } => sharing::queue_full(limit, is_of_holder),
            Rejection::SessionNotFound => no_such_session(),
            Rejection::SessionExpired => Self::new(
                Code::SessionExpired,
                "The session received no heartbeat in time, so its seat was freed. Acquire a new seat.",
            ),
            Rejection::SessionRevoked { reason } => Self::new(
                Code::SessionRevoked,
                format!("The session was revoked: {reason}. {}", after_end(&reason)),
            ),
            Rejection::SessionReleased => Self::new(
                Code::SessionReleased,
                "The session was released. Acquire a new seat with a new request_id.",
            ),
            Rejection::RequestTooLate => Self::new(
                Code::RequestTooLate,
                "The request took more than five minutes to arrive and was not executed. Send it again with a new \
                 request id.",
            ),
            Rejection::RequestIdReused => Self::new(
                Code::RequestIdReused,
                "The request id or idempotency key was already used for a different request. Use a new one for each \
                 request, and reuse it only to repeat the same request.",
            ),
            Rejection::NotFound { kind } => not_found(kind),
            // The API derives ids from the idempotency key, so this key was already used for an earlier call.
            Rejection::AlreadyExists { kind, field } if &*field == "id" => Self::new(
                Code::AlreadyExists,
                format!(
                    "This Idempotency-Key was already used to create a {kind}. Look it up, or use a new key to create \
                     another."
                ),
            ),
            Rejection::AlreadyExists { kind: Kind::TopUp, .. } => Self::new(
                Code::AlreadyExists,
                "A top-up of this meter already has this reference, with another amount. Use a new reference for each top-up.",
            ),
            Rejection::AlreadyExists { kind, field } => Self::new(
                Code::AlreadyExists,
                format!(
                    "Another {kind} already has this {field}. Choose a different {field}, or change the other {kind}."
                ),
            ),
            Rejection::VersionConflict { kind, version } => Self::new(
                Code::Conflict,
                format!(
                    "The {kind} was changed in the meantime and now has version {version}. Read it again, then decide \
                     whether to repeat your change."
                ),
            ),
            Rejection::NotAllowed { problem } => Self::new(Code::Conflict, sentence(&problem)),
            Rejection::DocumentChanged => Self::new(
                Code::Conflict,
                "Another request changed this resource at the same \
                time. Try again.",
            ),
            Rejection::InvalidField { field, problem } => Self::field(&*field, &*problem),
            Rejection::JoinTokenInvalid => Self::new(
                Code::TokenInvalid,
                "The join token is unknown, already used, or expired. Create a new one with `usher cluster \
                 join-token`.",
            ),
            Rejection::InvitationInvalid => Self::new(
                Code::InvitationInvalid,
                "The link is unknown, already used, or expired. If you have already chosen a password with it, sign \
                 in. Otherwise, ask for a new link.",
            ),
            Rejection::SignInRefused => Self::new(
                Code::SignInRefused,
                "The e-mail address, password or code is wrong, or this account is not allowed to sign in.",
            ),
            Rejection::EmailNotVerified => Self::new(
                Code::SignInRefused,
                "The identity provider has not verified the e-mail address of this account. Verify it there, then sign \
                 in again.",
            ),
            Rejection::AccountUnknown => Self::new(
                Code::SignInRefused,
                "No account here has this e-mail address. Ask an owner to add you.",
            ),
            Rejection::AccountMoved => Self::new(
                Code::SignInRefused,
                "This e-mail address is linked to a different account at this identity provider. Sign in with that \
                 account, or ask an owner to remove the link.",
            ),
            Rejection::UserRequired => Self::new(
                Code::UserRequired,
                "This license counts seats by user. Sign in with `usher login` or an identity provider, and send the \
                 token as jwt_token.",
            ),
            Rejection::SeatNotAssigned { email, seats, assigned } => {
                Self::new(Code::SeatNotAssigned, not_assigned(email.as_deref(), seats, assigned))
            }
            Rejection::SeatsAllAssigned { seats, assigned } => Self::new(
                Code::SeatsAllAssigned,
                format!(
                    "The license has {}, and {assigned} {} assigned. Unassign a seat first, or add seats to the \
                     license.",
                    count(seats, "seat"),
                    if assigned == 1 { "is" } else { "are" }
                ),
            ),
        }
    }
}

impl From<CommitError> for ApiError {
    fn from(error: CommitError) -> Self {
        match error {
            CommitError::Rejected(rejection) => rejection.into(),
            CommitError::Unavailable(error) => error.into(),
        }
    }
}

/// The problem for a missing resource. Malformed ids get the same response as unknown ones.
pub fn not_found(kind: Kind) -> ApiError {
    let error = match kind {
        Kind::License => no_such_license(),
        Kind::Session => no_such_session(),
        Kind::Node => ApiError::new(
            Code::NotFound,
            "The cluster has no node with this number. Run `usher status` to list the nodes.",
        ),
        Kind::Ticket => ApiError::new(Code::NotFound, "The ticket is not waiting. Repeat the acquire."),
        Kind::Meter => ApiError::new(
            Code::MeterNotFound,
            "The license's plan has no meter of this name. Check the name, or ask the vendor for a plan with this meter.",
        ),
        Kind::Hold => ApiError::new(
            Code::HoldNotFound,
            "No hold has this id. It was closed, released by staff, or charged at its deadline.",
        ),
        Kind::Product
        | Kind::Plan
        | Kind::Customer
        | Kind::JoinToken
        | Kind::ApiToken
        | Kind::Person
        | Kind::Login
        | Kind::Branding
        | Kind::IdentityProvider
        | Kind::Assignment
        | Kind::Activation
        | Kind::Rules
        | Kind::TopUp
        | Kind::Retention => ApiError::new(
            Code::NotFound,
            format!("No such {kind}. Check the id, or list the existing ones."),
        ),
    };
    error.missing(kind)
}

/// Returns the advice for a user whose session was revoked for `reason`.
fn after_end(reason: &str) -> &'static str {
    if reason == UNASSIGNED {
        "Ask your license administrator to assign you a seat. If seats are assigned by name, you can acquire only a \
         seat that is assigned to you."
    } else {
        "Ask your license administrator, or acquire a new seat."
    }
}

/// The message when the user has no assigned seat. Without a verified e-mail address, assigning a seat would not help,
/// so the message asks for another token.
fn not_assigned(email: Option<&str>, seats: u32, assigned: u32) -> String {
    let seats = count(seats, "seat");
    let assigned = match assigned {
        0 => "none is assigned".to_owned(),
        1 => "1 is assigned".to_owned(),
        more => format!("{more} are assigned"),
    };
    match email {
        Some(email) => format!(
            "The seats of this license are assigned by name, and none is assigned to {email}. Ask your license \
             administrator to assign you one. Of {seats}, {assigned}."
        ),
        None => format!(
            "The seats of this license are assigned by name, and your token contains no verified e-mail address. Of \
             {seats}, {assigned}. Send a token with `email_verified`, or a user token from `usher login`. If the \
             provider sends no such claim, an administrator can set `--trust-email` for it."
        ),
    }
}

fn no_such_license() -> ApiError {
    ApiError::new(
        Code::LicenseNotFound,
        "No license has this key or id. Check that it was copied completely, and that this is the server that issued \
         it.",
    )
}

fn no_such_session() -> ApiError {
    ApiError::new(
        Code::SessionNotFound,
        "No session has this id, or it ended long ago. Acquire a new seat.",
    )
}

pub fn license_expired(day: Date, renewal_url: Option<&str>) -> ApiError {
    let detail = format!("The license expired on {day}.{}", renew(renewal_url));
    ApiError::new(Code::LicenseExpired, detail)
        .renewal_url(renewal_url)
        .date(day)
}

fn renew(url: Option<&str>) -> String {
    let mut text = " Renew it".to_owned();
    match url {
        Some(url) => write!(text, " at {url}.").expect("writing to a String cannot fail"),
        None => text.push_str(" through the vendor."),
    }
    text
}

/// Formats a waiting time in seconds, hours or days. A seat on loan or in offline grace can take days to become free.
fn wait(span: Span) -> String {
    match span.secs_ceil() {
        seconds @ 0..7_200 => format!("{seconds} s"),
        seconds @ 7_200..172_800 => format!("{} hours", seconds / 3_600),
        seconds => format!("{} days", seconds / 86_400),
    }
}

fn every_seat(limit: u32) -> String {
    match limit {
        1 => "The one seat of this license is".to_owned(),
        _ => format!("All {limit} seats of this license are"),
    }
}

fn count_are(number: u32, noun: &str) -> String {
    format!("{} {}", count(number, noun), if number == 1 { "is" } else { "are" })
}

/// Makes a sentence of a ledger text, which starts in lower case and has no full stop.
fn sentence(text: &str) -> String {
    let mut rest = text.chars();
    let first = rest.next().map(char::to_uppercase).into_iter().flatten();
    let stop = if text.ends_with('.') { "" } else { "." };
    format!("{}{}{stop}", first.collect::<String>(), rest.as_str())
}

#[cfg(test)]
mod tests {
    use super::*;
    use ledger::time::At;

    fn every_rejection() -> Vec<Rejection> {
        let retry_after = Span::from_secs(212);
        let (reason, renewal_url) = ("unpaid".into(), Some("https://vendor.example/renew".into()));
        vec![
            Rejection::SeatLimitReached {
                limit: 1,
                in_use: 1,
                retry_after,
            },
            Rejection::GhostLimitReached {
                limit: 3,
                in_use: 1,
                offline_apps: 2,
                retry_after,
            },
            Rejection::HolderLimitReached {
                limit: 16,
                in_use: 16,
                retry_after,
            },
            Rejection::LicenseExpired {
                expired_at: At::from_ms(0),
                renewal_url,
            },
            Rejection::LicenseNotStarted {
                starts_at: At::from_ms(0),
                renewal_url: None,
            },
            Rejection::LicenseSuspended {
                reason,
                renewal_url: None,
            },
            Rejection::LicenseRevoked {
                reason: "fraud".into(),
                renewal_url: None,
            },
            Rejection::SessionNotFound,
            Rejection::SessionExpired,
            Rejection::SessionRevoked { reason: "moved".into() },
            Rejection::SessionReleased,
            Rejection::RequestTooLate,
            Rejection::RequestIdReused,
            Rejection::NotFound { kind: Kind::License },
            Rejection::NotFound { kind: Kind::Plan },
            Rejection::AlreadyExists {
                kind: Kind::Product,
                field: "code".into(),
            },
            Rejection::VersionConflict {
                kind: Kind::Plan,
                version: 3,
            },
            Rejection::NotAllowed {
                problem: "the license is not suspended".into(),
            },
            Rejection::InvalidField {
                field: "seats".into(),
                problem: "at most 1000000".into(),
            },
            Rejection::JoinTokenInvalid,
            Rejection::InvitationInvalid,
            Rejection::SignInRefused,
            Rejection::EmailNotVerified,
            Rejection::AccountUnknown,
            Rejection::AccountMoved,
            Rejection::UserRequired,
            Rejection::SeatNotAssigned {
                email: None,
                seats: 1,
                assigned: 0,
            },
            Rejection::SeatNotAssigned {
                email: Some("ann@example.com".into()),
                seats: 5,
                assigned: 3,
            },
            Rejection::SeatsAllAssigned { seats: 3, assigned: 3 },
        ]
    }

    #[test]
    fn a_rejection_keeps_its_code_on_the_wire() {
        for rejection in every_rejection() {
            let code = rejection.code();
            assert_eq!(ApiError::from(rejection).code().name(), code);
        }
    }

    #[test]
    fn every_detail_has_complete_sentences() {
        for rejection in every_rejection() {
            let detail = ApiError::from(rejection.clone()).problem("req_test").detail;
            let field = matches!(rejection, Rejection::InvalidField { .. });
            let whole = detail.starts_with(char::is_uppercase) || detail.starts_with(|c: char| c.is_ascii_digit());
            assert!(field || (whole && detail.ends_with('.')), "{detail}");
        }
    }

    #[test]
    fn a_full_license_reports_its_limit_and_when_to_retry() {
        let retry_after = Span::from_ms(211_001);
        let problem = ApiError::from(Rejection::SeatLimitReached {
            limit: 1,
            in_use: 1,
            retry_after,
        })
        .problem("req_1");
        assert_eq!(
            (problem.status, problem.limit, problem.in_use, problem.retry_after),
            (409, Some(1), Some(1), Some(212))
        );
        assert!(
            problem.detail.starts_with("The one seat of this license is in use."),
            "{}",
            problem.detail
        );
    }

    #[test]
    fn a_long_wait_is_given_in_hours_or_days() {
        let waits = [360, 86_000, 1_812_732].map(|seconds| wait(Span::from_secs(seconds)));
        assert_eq!(waits, ["360 s", "23 hours", "20 days"]);
    }

    #[test]
    fn an_expired_license_reports_the_renewal_url() {
        let renewal_url = Some("https://vendor.example/renew".into());
        let problem = ApiError::from(Rejection::LicenseExpired {
            expired_at: At::from_ms(0),
            renewal_url,
        })
        .problem("r");
        assert_eq!(problem.renewal_url.as_deref(), Some("https://vendor.example/renew"));
        assert_eq!(
            problem.detail,
            "The license expired on 1970-01-01. Renew it at https://vendor.example/renew."
        );
    }
}

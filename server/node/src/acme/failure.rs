//! Why there is no new certificate, and what to do about it.

use instant_acme::{Error, Problem};
use ledger::time::Span;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Why a public certificate is not issued.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = CertificateCause)]
pub enum Cause {
    /// The name has no DNS address record.
    Dns,
    /// Another server has answered at the name's address.
    OtherServer,
    /// The authority got no answer on port 443.
    ClosedPort,
    /// The authority's rate limit for orders was reached.
    RateLimit,
    /// The authority cannot be reached, or has an error.
    Authority,
    /// This node cannot open the public port.
    Listener,
    /// The leader has not ordered the certificate, although it is due.
    NotOrdered,
    /// According to the leader's clock, a newly issued certificate has already expired.
    Clock,
    /// The authority has refused the order for another reason.
    #[serde(other)]
    Refused,
}

/// A failed attempt.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Failed {
    pub(super) cause: Cause,
    /// The authority's error message, or the connection error.
    pub(super) detail: String,
}

/// The backoff after failed validations. Let's Encrypt allows five failures per name and hour; this backoff uses four,
/// which leaves one for a manual retry.
const VALIDATION_PAUSES_SECONDS: [u64; 4] = [60, 300, 900, 3_600];

const HOURLY_FAILURES_MAX: u32 = 50;

/// The longest error detail that is stored. It must fit Let's Encrypt's link for unblocking a name.
const DETAIL_CHARS_MAX: usize = 1_200;

impl Cause {
    pub const ALL: [Self; 9] = [
        Self::Dns,
        Self::OtherServer,
        Self::ClosedPort,
        Self::RateLimit,
        Self::Authority,
        Self::Listener,
        Self::NotOrdered,
        Self::Clock,
        Self::Refused,
    ];

    /// The cause's name in the API and in metrics.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Dns => "dns",
            Self::OtherServer => "other_server",
            Self::ClosedPort => "closed_port",
            Self::RateLimit => "rate_limit",
            Self::Authority => "authority",
            Self::Listener => "listener",
            Self::NotOrdered => "not_ordered",
            Self::Clock => "clock",
            Self::Refused => "refused",
        }
    }

    /// Returns a clause that states the problem, and sentences that state the remedy.
    pub const fn in_words(self) -> (&'static str, &'static str) {
        match self {
            Self::Dns => (
                "DNS has no address for the name",
                "Add an A record with the server's public address, or remove a name that you do not use from acme.names.",
            ),
            Self::OtherServer => (
                "another server answers at that name",
                "Point its A and AAAA records at usher, without a proxy or CDN that ends TLS.",
            ),
            Self::ClosedPort => (
                "the authority cannot connect to port 443",
                "Open that port in the firewall. Check that each address of the name in DNS is that of a running node.",
            ),
            Self::RateLimit => (
                "a rate limit of the authority is reached",
                "Follow the authority's link if it names one. Otherwise wait: usher orders again when the limit allows it.",
            ),
            Self::Authority => (
                "the authority is unavailable",
                "Check acme.directory and acme.ca_file, and that the nodes can reach that address.",
            ),
            Self::Listener => (
                "the public port cannot be opened",
                "Stop the program that `ss -ltnp` shows on it, or correct acme.listen. usher needs the capability \
                 CAP_NET_BIND_SERVICE; `usher setup --domain` gives it to the packaged service.",
            ),
            Self::NotOrdered => (
                "the leader does not order it",
                "Give every node the same [acme] settings.",
            ),
            Self::Clock => ("the leader's clock is far ahead", "Correct that clock."),
            Self::Refused => (
                "the authority refuses the order",
                "Check that the name is public, and that its CAA records allow this authority.",
            ),
        }
    }

    /// The backoff after `failures` consecutive failures.
    pub(super) fn pause(self, failures: u32) -> Span {
        let before = failures.saturating_sub(1);
        Span::from_secs(match self {
            Self::Authority => (2 << before.min(9)).min(900),
            Self::RateLimit => 3_600,
            // Wait long, because each attempt makes the authority issue another certificate.
            Self::Clock => 2 * 86_400,
            // Let's Encrypt blocks a name whose validation keeps failing more than once a day for weeks.
            _ if failures > HOURLY_FAILURES_MAX => 86_400,
            _ => VALIDATION_PAUSES_SECONDS[before.min(3) as usize],
        })
    }

    /// Classifies an ACME error. Authorities use different error types for a failed validation, so the text is checked
    /// too.
    fn of(kind: &str, detail: &str) -> Self {
        let detail = detail.to_ascii_lowercase();
        let says = |words: &[&str]| words.iter().any(|word| detail.contains(word));
        match kind {
            "rateLimited" if says(&["service busy"]) => Self::Authority,
            "rateLimited" => Self::RateLimit,
            "serverInternal" | "badNonce" | "accountDoesNotExist" => Self::Authority,
            "dns" => Self::Dns,
            "malformed" | "connection" | "unauthorized" if says(&["resolv", "no valid a records"]) => Self::Dns,
            "connection" => Self::ClosedPort,
            "unauthorized" if says(&["failed to connect"]) => Self::ClosedPort,
            "tls" | "incorrectResponse" => Self::OtherServer,
            "unauthorized" if says(&["alpn", "validation certificate"]) => Self::OtherServer,
            _ => Self::Refused,
        }
    }
}

impl Failed {
    pub(super) fn new(cause: Cause, detail: impl std::fmt::Display) -> Self {
        let printable = |character| if pasted::is_readable(character) { character } else { ' ' };
        Self {
            cause,
            detail: detail
                .to_string()
                .chars()
                .map(printable)
                .take(DETAIL_CHARS_MAX)
                .collect(),
        }
    }
}

/// Returns an ACME problem's type without its URN prefix.
pub(super) fn kind(problem: &Problem) -> &str {
    let whole = problem.r#type.as_deref().unwrap_or_default();
    whole.strip_prefix("urn:ietf:params:acme:error:").unwrap_or(whole)
}

impl From<Error> for Failed {
    fn from(error: Error) -> Self {
        let Error::Api(problem) = error else {
            return Self::new(Cause::Authority, error);
        };
        let detail = problem.detail.as_deref().unwrap_or(kind(&problem));
        Self::new(Cause::of(kind(&problem), detail), detail)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lets_encrypt_errors_map_to_their_causes() {
        for (kind, detail, cause) in [
            ("dns", "DNS problem: NXDOMAIN looking up A for a.example", Cause::Dns),
            (
                "connection",
                "Timeout during connect (likely firewall problem)",
                Cause::ClosedPort,
            ),
            ("tls", "remote error: tls: no application protocol", Cause::OtherServer),
            (
                "unauthorized",
                "Cannot negotiate ALPN protocol \"acme-tls/1\"",
                Cause::OtherServer,
            ),
            (
                "unauthorized",
                "Account is not valid, has status \"deactivated\"",
                Cause::Refused,
            ),
            ("caa", "CAA record for a.example prevents issuance", Cause::Refused),
            ("rateLimited", "too many failed authorizations (5)", Cause::RateLimit),
        ] {
            assert_eq!(Cause::of(kind, detail), cause, "{detail}");
        }
    }

    #[test]
    fn backoff_allows_at_most_four_failed_validations_an_hour() {
        let pauses: Vec<_> = (1..40).map(|failures| Cause::ClosedPort.pause(failures).ms()).collect();
        assert!(pauses.windows(4).all(|four| four.iter().sum::<u64>() > 3_600_000));
        assert_eq!(Cause::Dns.pause(51), Span::from_secs(86_400));
        assert_eq!(Cause::Authority.pause(u32::MAX), Span::from_secs(900));
    }

    #[test]
    fn cause_has_the_same_name_in_metrics_and_the_api() {
        for cause in Cause::ALL {
            assert_eq!(serde_json::json!(cause), cause.name());
        }
    }
}

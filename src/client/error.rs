//! Why a call failed: what happened, why, and what to do next.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use super::problem::Problem;

/// A node's URL, and the result of calling it.
pub(crate) type Tried = (String, String);

/// Why a call failed.
#[derive(Debug)]
pub(crate) enum CallError {
    /// A server answered with a problem.
    Answered(Box<Problem>),
    /// No server answered, and nothing was changed.
    Unreachable {
        /// Whether the request was sent to a server. If not, no connection succeeded.
        asked: bool,
        /// The servers that were tried, with the results.
        tried: Vec<Tried>,
        /// What to do next.
        next: &'static str,
    },
    /// The call was sent, but no server confirmed the result.
    Open {
        /// The idempotency key with which the call can be repeated safely.
        key: String,
        /// The latest attempts, with their results.
        tried: Vec<Tried>,
        /// How long the call was tried.
        within: Duration,
    },
}

impl CallError {
    /// Converts the error for code that only reports it.
    pub(crate) fn to_anyhow(&self) -> anyhow::Error {
        anyhow::anyhow!(self.to_string())
    }

    pub(super) fn unreachable(tried: Vec<Tried>, asked: bool) -> Self {
        let next = what_helps(&tried);
        Self::Unreachable { asked, tried, next }
    }

    /// Whether another node, or a later attempt, may succeed.
    pub(crate) fn may_pass(&self) -> bool {
        match self {
            Self::Answered(problem) => problem.may_pass(),
            Self::Unreachable { .. } | Self::Open { .. } => true,
        }
    }

    /// Whether a server refused the call itself, so that a retry would not help.
    pub(crate) fn is_refusal(&self) -> bool {
        match self {
            Self::Answered(problem) => !problem.may_pass() && !problem.is_inconclusive(),
            Self::Unreachable { .. } | Self::Open { .. } => false,
        }
    }

    /// The problem's code, if a server answered.
    pub(crate) fn code(&self) -> Option<&str> {
        match self {
            Self::Answered(problem) => Some(&problem.code),
            Self::Unreachable { .. } | Self::Open { .. } => None,
        }
    }

    /// How long the server asks to wait before the next attempt.
    pub(crate) fn retry_after(&self) -> Option<Duration> {
        match self {
            Self::Answered(problem) => problem.retry_after(),
            Self::Unreachable { .. } | Self::Open { .. } => None,
        }
    }

    /// The error as JSON, for programs.
    pub(crate) fn to_json(&self) -> Value {
        let list = |tried: &[Tried]| -> Vec<Value> {
            let one = |(url, why): &Tried| json!({"url": url, "problem": why});
            tried.iter().map(one).collect()
        };
        match self {
            Self::Answered(problem) => problem.as_sent.clone(),
            Self::Unreachable { asked, tried, next } => {
                let title = if *asked {
                    "No server answered"
                } else {
                    "No connection to any server"
                };
                json!({"code": "UNREACHABLE", "title": title, "detail": next, "tried": list(tried)})
            }
            Self::Open { key, tried, .. } => json!({
                "code": "OUTCOME_UNKNOWN",
                "title": "The outcome is unknown",
                "detail": repeat(key),
                "idempotency_key": key,
                "tried": list(tried),
            }),
        }
    }
}

fn repeat(key: &str) -> String {
    format!(
        "repeat the command with --idempotency-key {key} within ten minutes: it takes effect only once, even if the \
         first attempt succeeded"
    )
}

impl fmt::Display for CallError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (head, tried, next) = match self {
            Self::Answered(problem) => return f.write_str(&problem.in_words()),
            Self::Unreachable { asked, tried, next } => {
                let head = if *asked {
                    "no server answered"
                } else {
                    "no connection to any server"
                };
                (head.to_owned(), tried, (*next).to_owned())
            }
            Self::Open { key, tried, within } => {
                let head = format!(
                    "the outcome is unknown: the call was sent, but no server confirmed it within {}",
                    in_seconds(*within)
                );
                (head, tried, repeat(key))
            }
        };
        write!(f, "{head}")?;
        for (url, why) in tried {
            write!(f, "\n  {url}: {why}")?;
        }
        write!(f, "\n  next: {next}")
    }
}

fn in_seconds(span: Duration) -> String {
    format!("{} s", span.as_secs_f64())
}

fn what_helps(tried: &[Tried]) -> &'static str {
    let any = |part: &str| tried.iter().any(|(_, why)| why.contains(part));
    let plain_http = tried.iter().any(|(url, _)| url.starts_with("http://"));
    if any("UnknownIssuer") || any("self-signed") || any("unable to get local issuer") {
        "give the certificate authority's certificate with --cacert or USHER_CACERT"
    } else if any("CorruptMessage") || any("InvalidContentType") || any("wrong version number") {
        "the node seems to speak plain HTTP: try http:// in --url"
    } else if plain_http && (any("invalid HTTP version") || any("connection closed before message completed")) {
        "the node seems to speak TLS: try https:// in --url"
    } else {
        "check that the server is running and that --url or USHER_URL is its address (`usher server --dev` starts one)"
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_lists_every_address_that_was_tried() {
        let tried = vec![
            ("http://a".into(), "refused".into()),
            ("http://b".into(), "timed out".into()),
        ];
        let error = CallError::Unreachable {
            asked: false,
            tried,
            next: "start it",
        };
        assert_eq!(
            error.to_string(),
            "no connection to any server\n  http://a: refused\n  http://b: timed out\n  next: start it"
        );
        assert_eq!(error.to_json()["tried"][1]["problem"], "timed out");
    }

    #[test]
    fn an_unknown_outcome_names_the_idempotency_key() {
        let error = CallError::Open {
            key: "cli-1".to_owned(),
            tried: vec![("http://a".into(), "no answer in time".into())],
            within: Duration::from_millis(1_500),
        };
        let text = error.to_string();
        assert!(text.starts_with("the outcome is unknown"), "{text}");
        assert!(
            text.contains("within 1.5 s") && text.contains("--idempotency-key cli-1"),
            "{text}"
        );
        assert_eq!(error.to_json()["idempotency_key"], "cli-1");
    }
}

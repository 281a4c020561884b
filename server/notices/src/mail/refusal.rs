//! Classifies the refusals of an SMTP server: about the recipient, the content, or all mails. The code's first digit
//! does not show that. Providers answer 5xx when the sender is not verified or a quota is used up, and Postfix reports
//! a refused sender only after the recipient is named.

use std::error::Error as _;
use std::fmt;

use lettre::transport::smtp::Error;

use super::failure::Failure;

/// Words that indicate a reply about the sender, its login or its quota.
const SENDER_WORDS: [&str; 11] = [
    "sender",
    "sendas",
    "submission",
    "not verified",
    "authenticat",
    "relay",
    "client host",
    "helo",
    "quota",
    "limit",
    "throttl",
];

/// A negative reply.
#[derive(Debug)]
pub(super) struct Refusal {
    code: u16,
    text: String,
}

impl Refusal {
    /// `None` if the server has not replied.
    pub(super) fn of(error: &Error) -> Option<Self> {
        Some(Self {
            code: error.status()?.into(),
            text: error.source().map_or_default(ToString::to_string),
        })
    }

    /// Classifies a refused `RCPT`. Returns `None` if it is unclear whether the reply concerns this recipient or all
    /// mails.
    pub(super) fn at_recipient(&self) -> Option<Failure> {
        match self.status() {
            Some((1, 1..=3 | 6 | 10) | (2, 1 | 2)) => Some(self.of_recipient()),
            _ if self.is_about_sender() => Some(self.of_sender()),
            _ => None,
        }
    }

    /// The result of a refused `DATA` or content. The recipient was accepted, so an unknown reply concerns all mails.
    pub(super) fn at_content(&self) -> Failure {
        match self.status() {
            Some((1, 1..=3 | 6 | 10)) => self.of_recipient(),
            _ if self.is_temporary() || self.is_about_sender() => self.of_sender(),
            _ if self.mentions(&["recipient", "illegal address", "address contains", "domain contains"]) => {
                self.of_recipient()
            }
            status if matches!(status, Some((6, _) | (3, 4))) || self.mentions(&["spam", "virus", "content"]) => {
                Failure::Filtered(format!("the SMTP server refused the content: {self}"))
            }
            _ => self.of_sender(),
        }
    }

    pub(super) fn of_recipient(&self) -> Failure {
        let why = format!("the SMTP server refused the recipient: {self}");
        if self.is_temporary() {
            Failure::Temporary(why)
        } else {
            Failure::Permanent(why)
        }
    }

    pub(super) fn of_sender(&self) -> Failure {
        let advice = if self.mentions(&["not verified"]) {
            "the provider requires verified addresses; verify the from address, and leave its sandbox"
        } else if self.status() == Some((4, 5)) || self.mentions(&["quota", "limit", "throttl"]) {
            "the provider's sending limit is reached; wait, or raise the limit"
        } else if self.is_temporary() && !self.mentions(&SENDER_WORDS) {
            "the SMTP server accepts no mail at the moment"
        } else {
            "the SMTP server refused the sender; check the from address and the login"
        };
        Failure::Outage(format!("{advice}: {self}"))
    }

    /// Classifies an unclear refusal after a test address was refused too. It counts as an outage, because a missed
    /// outage would lose the key mails of all buyers.
    pub(super) fn of_either(&self) -> Failure {
        if self.is_temporary() {
            return self.of_sender();
        }
        Failure::Outage(format!(
            "the SMTP server refused a recipient and a test address; unless it blocks only these, check the login: {self}"
        ))
    }

    const fn is_temporary(&self) -> bool {
        self.code < 500
    }

    fn is_about_sender(&self) -> bool {
        matches!(self.code, 421 | 530)
            || matches!(self.status(), Some((1, 7 | 8) | (3, 1 | 2 | 5) | (4, 5)))
            || self.mentions(&SENDER_WORDS)
    }

    /// The subject and the detail of an enhanced status code (RFC 3463).
    fn status(&self) -> Option<(u16, u16)> {
        let mut numbers = self.text.split_whitespace().next()?.split('.').map(str::parse::<u16>);
        numbers.next()?.ok()?;
        Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
    }

    /// Whether the reply contains one of `words`. Addresses and links are ignored, because replies repeat the
    /// recipient, which a stranger can choose.
    fn mentions(&self, words: &[&str]) -> bool {
        let plain = self.text.split_whitespace().filter(|word| !word.contains(['@', '/']));
        let text = plain.collect::<Vec<_>>().join(" ").to_lowercase();
        words.iter().any(|word| text.contains(word))
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.code, self.text)
    }
}

/// Returns a function that turns any error into an outage with this advice.
pub(super) fn outage(advice: &'static str) -> impl Fn(Error) -> Failure {
    move |error| {
        let cause = match (Refusal::of(&error), error.source()) {
            (Some(refusal), _) => refusal.to_string(),
            (None, Some(source)) => source.to_string(),
            (None, None) => error.to_string(),
        };
        Failure::Outage(format!("{advice}: {cause}"))
    }
}

//! The vendor's wording for a kind of mail: plain text with variables such as `{product}`.
//!
//! Keys and links are not variables. They follow the text, so no wording can omit them or put them into a subject.

use ledger::Ledger;
use ledger::document::Collection;
use ledger::id::DocumentId;
use serde::{Deserialize, Serialize};
use usher_node::documents::{self, Document};

use super::kind::Kind;

/// The default text of the key mail until 0.3.0. A vendor who wrote a custom subject for this text keeps the text. From
/// cluster version 4, a custom subject of the key mail is stored together with its text.
const EARLIER_KEY_TEXT: &str = "Your license for {product} is ready.\n\nPlan: {plan}\nSeats: {seats}\n\nAnyone who has the key can use your \
                                seats, so share it only with your team.";

/// The vendor's changes to one kind of mail.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Template {
    /// Whether mails of this kind are not queued.
    pub(crate) disabled: bool,
    /// The subject; `None` for the default.
    pub(crate) subject: Option<String>,
    /// The text; `None` for the default.
    pub(crate) body: Option<String>,
    /// Increases with each change.
    pub(crate) version: u32,
}

impl Document for Template {
    const COLLECTION: Collection = Collection::named("mail_templates");
}

impl Template {
    pub(crate) fn id(kind: Kind) -> DocumentId {
        documents::id_of(&[kind.name()])
    }

    pub(crate) fn of(ledger: &Ledger, kind: Kind) -> Self {
        documents::get(ledger, Self::id(kind)).map_or_else(|| Self::unchanged(kind), |stored| stored.value)
    }

    /// Returns the defaults for a kind. The reminder that a license ends is off by default, because the vendor may
    /// handle renewals in another way.
    pub(crate) fn unchanged(kind: Kind) -> Self {
        Self {
            disabled: kind == Kind::Ending,
            ..Self::default()
        }
    }

    pub(crate) fn subject(&self, kind: Kind) -> &str {
        self.subject.as_deref().unwrap_or(kind.definition().subject)
    }

    pub(crate) fn body(&self, kind: Kind) -> &str {
        let is_of_earlier_release = kind == Kind::Key && self.subject.is_some();
        let default = if is_of_earlier_release {
            EARLIER_KEY_TEXT
        } else {
            kind.definition().body
        };
        self.body.as_deref().unwrap_or(default)
    }
}

/// Replaces each `{name}` by its value. Values are not searched for variables.
pub(crate) fn fill<'a>(mut wording: &str, mut value: impl FnMut(&str) -> &'a str) -> String {
    let mut text = String::new();
    while let Some((before, rest)) = wording.split_once('{')
        && let Some((name, after)) = rest.split_once('}')
    {
        text.extend([before, value(name)]);
        wording = after;
    }
    text + wording
}

/// Checks that a wording has text and uses only the variables of its kind.
pub(crate) fn check(kind: Kind, wording: &str) -> Result<(), String> {
    if wording.trim().is_empty() {
        return Err("empty; write a text, or send null for the default".to_owned());
    }
    let mut unknown = None;
    fill(wording, |name| {
        if !kind.variables().contains(&name) {
            unknown.get_or_insert_with(|| name.to_owned());
        }
        ""
    });
    unknown.map_or(Ok(()), |name| {
        let known = kind.variables().join("}, {");
        Err(format!("unknown variable {{{name}}}; this mail has {{{known}}}"))
    })
}

//! Names, codes, references and ids.

use super::characters::{is_around, unquoted, without_assignment};

/// A name, code, reference or id without surrounding white space, quotes and commas.
pub fn name(text: &str) -> &str {
    unquoted(trimmed(text))
}

/// A display text without surrounding white space. Its quotes are kept.
pub fn trimmed(text: &str) -> &str {
    text.trim_matches(is_around)
}

/// The value in a variable or in a whole line such as `USHER_CACERT=ca.pem`.
pub(crate) fn value(text: &str) -> &str {
    name(without_assignment(text))
}

//! Faults in texts.

use super::characters::is_invisible;

/// Why a text cannot be read. The message follows the name of the value: `USHER_TOKEN` "is empty".
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Fault {
    /// The text is empty after cleaning.
    #[error("is empty")]
    Empty,
    /// The text is too long to be valid.
    #[error("is longer than {max} {unit}; copy it again")]
    TooLong {
        /// The maximum length.
        max: usize,
        /// The unit of the length.
        unit: &'static str,
    },
    /// The text contains an invalid character.
    #[error("contains {}; copy it again", describe(*.0))]
    Character(char),
    /// The text contains a long dash. Editors substitute it for one hyphen or for two, so the original is unknown.
    #[error("contains a long dash (U+2014), which an editor wrote in place of one hyphen or two; copy it again")]
    LongDash,
    /// The text is a complete JSON response instead of the token in it.
    #[error("is a JSON document; give the token in it, without quotes")]
    Json,
    /// The text is not a server address.
    #[error("{0}")]
    Address(String),
    /// A server's address contains a user name or a password.
    #[error("contains a user name or a password, which usher does not use; remove them")]
    Credentials,
    /// The file has a legacy encoding.
    #[error("is not saved as UTF-8; open it in an editor and save it as UTF-8")]
    NotUtf8,
    /// The file is not valid in the encoding that its byte order mark or the user names.
    #[error("is not valid {0}: it is damaged, or has another encoding; save it as UTF-8")]
    Damaged(&'static str),
    /// The file contains a zero byte.
    #[error("is not a text file, or is UTF-32, or UTF-16 without a byte order mark; save it as UTF-8")]
    Binary,
    /// A license key has fewer or more characters than usher's keys.
    #[error(
        "is not a whole license key: a key ends in six groups of five letters and digits, and this one has {found} of \
         these 30 characters; copy it again"
    )]
    Incomplete {
        /// The number of letters and digits after the prefix.
        found: usize,
    },
    /// The check digits of a license key do not match.
    #[error("has a mistyped character: the check digits of the license key do not match")]
    Mistyped,
    /// The text is not a valid date or time.
    #[error("{0}")]
    Date(String),
    /// A file has other contents than expected.
    #[error("{0}")]
    OtherContent(String),
}

impl Fault {
    /// The permanent name of the fault, the same in every SDK.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::TooLong { .. } => "too_long",
            Self::Character(_) => "character",
            Self::LongDash => "long_dash",
            Self::Json => "json",
            Self::Address(_) => "address",
            Self::Credentials => "credentials",
            Self::NotUtf8 => "not_utf8",
            Self::Damaged(_) => "damaged",
            Self::Binary => "binary",
            Self::Incomplete { .. } => "incomplete",
            Self::Mistyped => "mistyped",
            Self::Date(_) => "date",
            Self::OtherContent(_) => "content",
        }
    }
}

/// Describes a character in words, because many are invisible or look like others.
pub fn describe(character: char) -> String {
    let number = u32::from(character);
    match character {
        '\n' | '\r' => "a line break".to_owned(),
        '\t' => "a tab".to_owned(),
        ' ' => "a space".to_owned(),
        '…' => "an ellipsis (U+2026), so a part of it is missing".to_owned(),
        '\u{fffd}' => "U+FFFD, which stands for a character that was lost".to_owned(),
        _ if character.is_ascii_graphic() => format!("the character {character}"),
        _ if character.is_alphabetic() => {
            format!("the letter {character} (U+{number:04X}), which is not one of A to Z")
        }
        _ if is_invisible(character) || character.is_control() || character.is_whitespace() => {
            format!("an invisible character (U+{number:04X})")
        }
        _ => format!("the character {character} (U+{number:04X})"),
    }
}

//! Types of values. Each type describes what it allows, for error messages and the template.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use backup::{Location, PublicKey};

use crate::networks::Networks;
use crate::sealing::SealKey;

/// How a value is written in TOML.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Spelling {
    /// In quotes.
    Text,
    /// In quotes with commas, or as an array of texts.
    List,
    /// As a whole number.
    Number,
    /// As `true` or `false`.
    Boolean,
}

/// A type of setting value. Parsing its `Display` output must return the same value.
pub(super) trait Value: Sized + fmt::Display {
    /// How values of this type are written in TOML.
    const SPELLING: Spelling = Spelling::Text;
    /// An example for the template, for settings without a default.
    const EXAMPLE: &'static str;
    /// An example for the template, for a list of such values.
    const EXAMPLES: &'static str = Self::EXAMPLE;

    /// Describes the allowed values; follows the word "expected".
    fn allowed() -> String;

    /// Reads a value; `None` if it is not allowed.
    fn read(text: &str) -> Option<Self>;
}

impl Value for bool {
    const SPELLING: Spelling = Spelling::Boolean;
    const EXAMPLE: &'static str = "true";

    fn allowed() -> String {
        "true or false".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        text.to_ascii_lowercase().parse().ok()
    }
}

/// An optional setting. An empty text means that it is not set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Maybe<T>(Option<T>);

impl<T> Maybe<T> {
    /// The value, if it is set.
    pub const fn get(&self) -> Option<&T> {
        self.0.as_ref()
    }
}

impl<T: fmt::Display> fmt::Display for Maybe<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.as_ref().map_or(Ok(()), |value| value.fmt(f))
    }
}

impl<T: Value> Value for Maybe<T> {
    const SPELLING: Spelling = T::SPELLING;
    const EXAMPLE: &'static str = T::EXAMPLE;

    fn allowed() -> String {
        T::allowed()
    }

    fn read(text: &str) -> Option<Self> {
        if text.is_empty() {
            Some(Self(None))
        } else {
            T::read(text).map(|value| Self(Some(value)))
        }
    }
}

/// A list of distinct values, separated by commas or spaces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct List<T>(Vec<T>);

impl<T> List<T> {
    /// The values.
    pub fn all(&self) -> &[T] {
        &self.0
    }
}

impl<T: fmt::Display> fmt::Display for List<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
    }
}

impl<T: Value + PartialEq> Value for List<T> {
    const SPELLING: Spelling = Spelling::List;
    const EXAMPLE: &'static str = T::EXAMPLES;

    fn allowed() -> String {
        format!("different values, separated by commas, each {}", T::allowed())
    }

    fn read(text: &str) -> Option<Self> {
        let mut values = Vec::new();
        for part in text.split(',').flat_map(str::split_whitespace) {
            values.push(T::read(part).filter(|value| !values.contains(value))?);
        }
        Some(Self(values))
    }
}

/// A node's name in lists and logs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeName(String);

impl NodeName {
    /// The name.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for NodeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Value for NodeName {
    const EXAMPLE: &'static str = "usher-1";

    fn allowed() -> String {
        "1 to 64 letters, digits, dots and dashes".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        let plain = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_');
        let fits = (1..=64).contains(&text.len()) && text.bytes().all(plain);
        fits.then(|| Self(text.to_owned()))
    }
}

impl Value for Path {
    const EXAMPLE: &'static str = "/etc/usher/file.pem";

    fn allowed() -> String {
        "the path of a file or directory".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        (!text.is_empty() && !text.contains('\0')).then(|| Self(pasted::path(text)))
    }
}

/// A path in the file system.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Path(PathBuf);

impl Path {
    /// The path itself.
    pub fn as_path(&self) -> &std::path::Path {
        &self.0
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.display().fmt(f)
    }
}

/// A duration in milliseconds, from `MIN` to `MAX`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Millis<const MIN: u64, const MAX: u64>(u64);

impl<const MIN: u64, const MAX: u64> Millis<MIN, MAX> {
    /// The duration.
    pub const fn duration(self) -> Duration {
        Duration::from_millis(self.0)
    }
}

impl<const MIN: u64, const MAX: u64> fmt::Display for Millis<MIN, MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<const MIN: u64, const MAX: u64> Value for Millis<MIN, MAX> {
    const SPELLING: Spelling = Spelling::Number;
    const EXAMPLE: &'static str = "100";

    fn allowed() -> String {
        format!("a whole number of milliseconds from {MIN} to {MAX}")
    }

    fn read(text: &str) -> Option<Self> {
        text.parse()
            .ok()
            .filter(|number| (MIN..=MAX).contains(number))
            .map(Self)
    }
}

impl Value for SealKey {
    const EXAMPLE: &'static str = "credential:usher-seal";

    fn allowed() -> String {
        Self::FORMS.to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        text.to_owned().try_into().ok()
    }
}

impl Value for Networks {
    const SPELLING: Spelling = Spelling::List;
    const EXAMPLE: &'static str = "127.0.0.1, 10.0.0.0/8";

    fn allowed() -> String {
        "IP addresses and networks, separated by commas".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

impl Value for Location {
    const EXAMPLE: &'static str = "/mnt/backups/usher";

    fn allowed() -> String {
        "a path, s3://BUCKET/FOLDER or gs://BUCKET/FOLDER".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

impl Value for PublicKey {
    const EXAMPLE: &'static str = Self::EXAMPLE;

    fn allowed() -> String {
        "the public key exactly as `usher backup key` printed it".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

impl Value for jiff::Timestamp {
    const EXAMPLE: &'static str = "2020-03-01T14:30Z";

    fn allowed() -> String {
        "a time such as 2020-03-01T14:30Z".to_owned()
    }

    fn read(text: &str) -> Option<Self> {
        pasted::moment(text, pasted::Edge::Begins).ok()
    }
}

/// A whole number from `MIN` to `MAX`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Count<const MIN: u64, const MAX: u64>(u64);

impl<const MIN: u64, const MAX: u64> Count<MIN, MAX> {
    /// The number.
    pub const fn get(self) -> u64 {
        self.0
    }
}

impl<const MIN: u64, const MAX: u64> fmt::Display for Count<MIN, MAX> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<const MIN: u64, const MAX: u64> Value for Count<MIN, MAX> {
    const SPELLING: Spelling = Spelling::Number;
    const EXAMPLE: &'static str = "100";

    fn allowed() -> String {
        format!("a whole number from {MIN} to {MAX}")
    }

    fn read(text: &str) -> Option<Self> {
        text.parse()
            .ok()
            .filter(|number| (MIN..=MAX).contains(number))
            .map(Self)
    }
}

macro_rules! word {
    ($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $word:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $name {
            $($(#[$variant_doc])* $variant,)+
        }

        impl $name {
            const WORDS: &'static [&'static str] = &[$($word),+];

            /// The value as it is written in the configuration.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $word,)+
                }
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl Value for $name {
            const EXAMPLE: &'static str = Self::WORDS[0];

            fn allowed() -> String {
                format!("one of {}", Self::WORDS.join(", "))
            }

            fn read(text: &str) -> Option<Self> {
                match text {
                    $($word => Some(Self::$variant),)+
                    _ => None,
                }
            }
        }
    };
}

word!(
    /// How an upgrade is finished.
    FinishMode {
        /// After a waiting time, or on command.
        Automatic = "automatic",
        /// Only on command.
        Manual = "manual",
    }
);

word!(
    /// Whether the operator agrees.
    Consent {
        /// The operator agrees.
        Yes = "yes",
        /// The operator does not agree.
        No = "no",
    }
);

word!(
    /// A header in which a proxy names its client.
    ForwardedHeader {
        /// The header that nginx and most load balancers write.
        XForwardedFor = "X-Forwarded-For",
        /// The standard header of RFC 7239.
        Forwarded = "Forwarded",
    }
);

word!(
    /// Whether a listener uses TLS.
    TlsMode {
        /// TLS.
        On = "on",
        /// Plain HTTP.
        Off = "off",
    }
);
word!(
    /// The lowest level of log messages.
    LogLevel {
        /// An operator must act now.
        Error = "error",
        /// An operator will have to act.
        Warn = "warn",
        /// Normal operation.
        Info = "info",
        /// Details for finding a problem.
        Debug = "debug",
        /// Everything.
        Trace = "trace",
    }
);
word!(
    /// How log lines are written.
    LogFormat {
        /// Human-readable text.
        Text = "text",
        /// One JSON object per line.
        Json = "json",
    }
);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_outside_their_bounds_are_refused() {
        assert_eq!(
            Millis::<10, 20>::read("10").map(Millis::duration),
            Some(Duration::from_millis(10))
        );
        assert_eq!(Millis::<10, 20>::read("9"), None);
        assert_eq!(Count::<1, 5>::read("6"), None);
        assert_eq!(Count::<1, 5>::read("many"), None);
    }
}

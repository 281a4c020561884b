//! Ids: one newtype for each kind, formatted as a prefix and lower-case Crockford base32.
//!
//! The API generates ids, never `apply`; the ledger only compares them.

use std::cmp::Ordering;
use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// Crockford's alphabet in lower case, without `i`, `l`, `o` and `u`, so that an id can be read aloud.
const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";

/// The index of each byte in [`ALPHABET`].
const VALUES: [Option<u8>; 256] = {
    let (mut values, mut value) = ([None; 256], 0);
    while value < 32 {
        values[ALPHABET[value as usize] as usize] = Some(value);
        value += 1;
    }
    values
};

/// A text that is not an id of the expected kind.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected {prefix}_ followed by {length} characters of 0-9 a-z without i, l, o, u")]
pub struct ParseIdError {
    prefix: &'static str,
    length: usize,
}

/// Encodes `bytes` as base32, most significant bit first, with the last character padded with zero bits.
pub fn encode_base32(bytes: &[u8]) -> String {
    prefixed_base32("", bytes)
}

/// `prefix`, followed by [`encode_base32`] of `bytes`.
pub fn prefixed_base32(prefix: &str, bytes: &[u8]) -> String {
    let mut text = String::with_capacity(prefix.len() + (bytes.len() * 8).div_ceil(5));
    text.push_str(prefix);
    each_digit(bytes, |digit| text.push(char::from(digit)));
    text
}

fn each_digit(bytes: &[u8], mut put: impl FnMut(u8)) {
    let (mut window, mut bits) = (0_u32, 0_u32);
    for byte in bytes {
        window = (window << 8) | u32::from(*byte);
        bits += 8;
        while bits >= 5 {
            bits -= 5;
            put(ALPHABET[((window >> bits) & 31) as usize]);
        }
        window &= (1 << bits) - 1;
    }
    if bits > 0 {
        put(ALPHABET[((window << (5 - bits)) & 31) as usize]);
    }
}

/// Writes an id of `LENGTH` characters with one call and without allocating, because each heartbeat formats five ids.
fn write_id<const LENGTH: usize>(f: &mut fmt::Formatter<'_>, prefix: &str, bytes: &[u8]) -> fmt::Result {
    let mut text = [b'_'; LENGTH];
    text[..prefix.len()].copy_from_slice(prefix.as_bytes());
    let mut at = prefix.len();
    each_digit(bytes, |digit| {
        at += 1;
        text[at] = digit;
    });
    f.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
}

/// Decodes the result of [`encode_base32`] for exactly `N` bytes. Anything else is `None`, including non-zero padding
/// bits.
pub fn decode_base32<const N: usize>(text: &str) -> Option<[u8; N]> {
    if text.len() != (N * 8).div_ceil(5) {
        return None;
    }
    let mut bytes = [0_u8; N];
    let (mut window, mut bits, mut at) = (0_u32, 0_u32, 0_usize);
    for character in text.bytes() {
        window = (window << 5) | u32::from(VALUES[usize::from(character)]?);
        bits += 5;
        if bits >= 8 {
            bits -= 8;
            *bytes.get_mut(at)? = u8::try_from((window >> bits) & 0xff).ok()?;
            at += 1;
            window &= (1 << bits) - 1;
        }
    }
    (at == N && window == 0).then_some(bytes)
}

/// Compares the bytes of two ids. This is faster than the derived `Ord`, which calls `memcmp` at each step of a tree
/// search.
#[inline]
fn compare<const N: usize>(one: &[u8; N], other: &[u8; N]) -> Ordering {
    match (one.first_chunk(), other.first_chunk()) {
        (Some(one), Some(other)) if N == 16 => u128::from_be_bytes(*one).cmp(&u128::from_be_bytes(*other)),
        _ => one.cmp(other),
    }
}

macro_rules! id {
    ($(#[$doc:meta])* $name:ident, $prefix:literal, $bytes:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
        pub struct $name([u8; $bytes]);

        impl Ord for $name {
            #[inline]
            fn cmp(&self, other: &Self) -> Ordering {
                compare(&self.0, &other.0)
            }
        }

        impl PartialOrd for $name {
            #[inline]
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(self.cmp(other))
            }
        }

        impl $name {
            /// The part before the underscore.
            pub const PREFIX: &'static str = $prefix;

            /// The length of an id in bytes.
            pub const BYTES: usize = $bytes;

            /// Creates an id from random or hashed bytes.
            pub const fn from_bytes(bytes: [u8; $bytes]) -> Self {
                Self(bytes)
            }

            /// The id's bytes, which sort like ids.
            pub const fn as_bytes(&self) -> &[u8; $bytes] {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write_id::<{ $prefix.len() + 1 + ($bytes * 8_usize).div_ceil(5) }>(f, $prefix, &self.0)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl FromStr for $name {
            type Err = ParseIdError;

            fn from_str(text: &str) -> Result<Self, ParseIdError> {
                text.strip_prefix(concat!($prefix, "_"))
                    .and_then(decode_base32)
                    .map(Self)
                    .ok_or(ParseIdError { prefix: $prefix, length: ($bytes * 8_usize).div_ceil(5) })
            }
        }
    };
}

id!(
    /// A document within its collection.
    DocumentId,
    "doc",
    16
);
id!(
    /// A cluster: one vendor's ledger.
    ClusterId,
    "clu",
    16
);
id!(
    /// An epoch of a cluster.
    EpochId,
    "epo",
    16
);
id!(ProductId, "prd", 16);
id!(
    /// A plan of a product.
    PlanId,
    "pln",
    16
);
id!(CustomerId, "cus", 16);
id!(LicenseId, "lic", 16);
id!(
    /// An API token of an operator or a program.
    ApiTokenId,
    "tok",
    10
);
id!(
    /// A join token, without its secret.
    JoinTokenId,
    "jtk",
    10
);
id!(
    /// A person who may sign in.
    PersonId,
    "per",
    16
);
id!(
    /// A web login of a person, without its secret.
    LoginId,
    "lgn",
    10
);
id!(
    /// An identity provider.
    ProviderId,
    "idp",
    16
);
id!(
    /// A keyed hash of an identity provider and an account there.
    SubjectHash,
    "sub",
    32
);
id!(
    /// A request: the hash of the client's id for it and its resource.
    RequestId,
    "req",
    16
);
id!(
    /// A holder: a keyed hash of the fingerprint (or fingerprint and instance) under one license.
    HolderKey,
    "hld",
    16
);
id!(
    /// SHA-256 of a session's secret id. Lists, logs and the audit log show [`SessionHash::public`] instead.
    SessionHash,
    "ssh",
    32
);
id!(
    /// The public name of a session: the first 80 bits of its [`SessionHash`].
    SessionName,
    "ses",
    10
);
id!(
    /// A keyed hash of a secret: of a license key, an API token, a join token, a login or an invitation.
    SecretHash,
    "sec",
    32
);
id!(
    /// SHA-256 of the `hardware_id` text, as in session tokens.
    FingerprintHash,
    "fph",
    32
);

id!(
    /// A meter: a hash of its name.
    MeterId,
    "met",
    16
);
id!(
    /// A top-up of a license: a hash of its meter and its reference.
    TopUpId,
    "top",
    16
);
id!(
    /// The public name of a hold: a hash of its secret id.
    HoldId,
    "hol",
    16
);

impl SessionHash {
    /// The name in lists, logs and the audit log; it does not reveal the secret.
    pub fn public(&self) -> SessionName {
        let mut name = [0; 10];
        name.copy_from_slice(&self.0[..10]);
        SessionName(name)
    }
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub struct $name(u64);

        impl $name {
            /// Creates an id from the number.
            pub const fn new(number: u64) -> Self {
                Self(number)
            }

            /// The plain number, for encodings and responses.
            pub const fn get(self) -> u64 {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, f)
            }
        }
    };
}

number!(
    /// The sequence number of a command; the recovery epoch is in its top 16 bits.
    Seq
);

impl SessionNo {
    pub(crate) const ALL: std::ops::RangeInclusive<Self> = Self(0)..=Self(u64::MAX);
}

/// Bits of a [`Seq`] below the recovery epoch.
const COUNT_BITS: u32 = 48;

impl Seq {
    /// The recovery epoch: 0 until a cluster was recovered after losing its majority.
    pub const fn epoch(self) -> u16 {
        (self.0 >> COUNT_BITS) as u16
    }

    /// The number of the next command in the same epoch.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Replaces the epoch in the top bits, and keeps the counter.
    #[must_use]
    pub const fn in_epoch(self, epoch: u16) -> Self {
        Self(((epoch as u64) << COUNT_BITS) | (self.0 & ((1 << COUNT_BITS) - 1)))
    }
}

number!(
    /// A session in the ledger: the [`Seq`] of its acquire.
    SessionNo
);
number!(
    /// An activation in the ledger: the [`Seq`] of the command that made it.
    ActivationNo
);
number!(
    /// A ticket in a queue: the [`Seq`] of its first acquire.
    TicketNo
);
number!(
    /// A dated addition to a unit: the [`Seq`] of the command that made it.
    AdditionNo
);

/// The first 8 bytes of the holder key of an activation's sessions. All other holder keys are hashes.
const ACTIVATED: [u8; 8] = *b"activate";

impl ActivationNo {
    /// The holder of the sessions on top of this activation, and of its offline app.
    pub const fn holder(self) -> HolderKey {
        HolderKey((((u64::from_be_bytes(ACTIVATED) as u128) << 64) | self.0 as u128).to_be_bytes())
    }

    /// The activation that a holder stands for, if any.
    pub fn of_holder(holder: HolderKey) -> Option<Self> {
        let number = holder.0.strip_prefix(&ACTIVATED)?;
        Some(Self(u64::from_be_bytes(number.try_into().ok()?)))
    }

    /// The activation's public id.
    pub fn name(self) -> String {
        format!("act_{:016x}", self.0)
    }

    /// Reads a public id.
    pub fn from_name(name: &str) -> Option<Self> {
        let no = Self(u64::from_str_radix(name.strip_prefix("act_")?, 16).ok()?);
        (no.name() == name).then_some(no)
    }
}

number!(
    /// A node of the cluster: the [`Seq`] of its admission, never used twice. The first node is 1.
    NodeId
);

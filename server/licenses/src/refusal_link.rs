//! The link in a refusal, which opens a page that explains this refusal without an account.
//!
//! The link contains the facts of the refusal and a MAC with a key that is derived from the cluster's lookup key. Any
//! node can therefore read it immediately, nothing is stored for it, and it cannot be forged. The data is after the `#`
//! of the address, which browsers do not send to servers, so it appears in no log.

use ledger::history::Refusal as Reason;
use ledger::id::{HolderKey, LicenseId, Seq, decode_base32, encode_base32};
use ledger::outcome::{Applied, Rejection};
use ledger::time::{At, Span};
use usher_api::Api;
use usher_node::keyed_hash::LookupKey;

/// The prefix of a link's secret.
pub const PREFIX: &str = "why_";

/// The version of the data format.
const VERSION: u8 = 1;

/// The length of the data, and of the MAC after it.
const SAID: usize = 1 + 16 + 8 + 8 + 8 + 1 + 4 + 4 + 4;
const MAC: usize = 16;

/// The data in a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LinkFacts {
    /// The license of the acquire.
    pub license: LicenseId,
    /// The first bytes of the holder key.
    pub holder: [u8; 8],
    /// The number of the refused command. For a retry, this is the command that was answered with the stored refusal.
    pub seq: Seq,
    /// The time of the refusal.
    pub at: At,
    pub reason: Reason,
    /// The limit that was reached. If no seat was assigned to the user: the number of seats.
    pub limit: u32,
    /// How much of the limit was in use. If no seat was assigned to the user: the number of assigned seats.
    pub in_use: u32,
    /// The longest time until the next seat becomes free.
    pub retry_after: Span,
}

/// The first bytes of a holder key.
pub fn beginning(holder: HolderKey) -> [u8; 8] {
    holder.as_bytes()[..8].try_into().expect("8 is less than 16")
}

/// Returns the URL that explains a refusal to the refused user. `None` if the refusal was not caused by the license's
/// seats, units or rules.
pub fn explanation_url(
    api: &Api,
    license: LicenseId,
    holder: HolderKey,
    applied: &Applied,
    rejection: &Rejection,
) -> Option<String> {
    let reason = Reason::of(rejection);
    // The limit of computers is counted as `HolderLimit`, but the page could not explain it from these facts.
    if !REASONS.contains(&reason) || matches!(rejection, Rejection::ComputerLimitReached { .. }) {
        return None;
    }
    let (limit, in_use) = rejection.usage().unwrap_or_default();
    let facts = LinkFacts {
        license,
        holder: beginning(holder),
        seq: applied.seq,
        at: applied.at,
        reason,
        limit,
        in_use,
        retry_after: rejection.seat_free_in().unwrap_or_default(),
    };
    let url = api.own_url();
    let secret = facts.write(api.lookup());
    (!url.is_empty()).then(|| format!("{}/refused#{secret}", url.trim_end_matches('/')))
}

impl LinkFacts {
    /// Whether `retry_after` applies. It does not apply if seats were free but held for others.
    pub const fn has_end(&self) -> bool {
        match self.reason {
            Reason::SeatLimit => self.in_use >= self.limit,
            Reason::GhostLimit | Reason::HolderLimit => true,
            _ => false,
        }
    }

    /// The link's secret.
    pub fn write(&self, key: &LookupKey) -> String {
        let said = self.to_bytes();
        let mac = key.refusal_link(&said);
        format!("{PREFIX}{}", encode_base32(&[&said[..], &mac[..]].concat()))
    }

    /// Reads a secret; `None` if this cluster did not create it.
    pub fn read(text: &str, key: &LookupKey) -> Option<Self> {
        let bytes: [u8; SAID + MAC] = text.strip_prefix(PREFIX).and_then(decode_base32)?;
        let (said, mac) = bytes.split_at(SAID);
        key.is_refusal_link(said, mac).then(|| Self::from_bytes(said))?
    }

    fn to_bytes(self) -> [u8; SAID] {
        let seconds = u32::try_from(self.retry_after.secs_ceil()).unwrap_or(u32::MAX);
        let parts: [&[u8]; 9] = [
            &[VERSION],
            self.license.as_bytes(),
            &self.holder,
            &self.seq.get().to_be_bytes(),
            &self.at.ms().to_be_bytes(),
            &[number(self.reason)],
            &self.limit.to_be_bytes(),
            &self.in_use.to_be_bytes(),
            &seconds.to_be_bytes(),
        ];
        parts.concat().try_into().expect("the parts are as long as they are")
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let (version, rest) = bytes.split_first()?;
        let (license, rest) = rest.split_first_chunk()?;
        let (holder, rest) = rest.split_first_chunk()?;
        let (seq, rest) = rest.split_first_chunk()?;
        let (at, rest) = rest.split_first_chunk()?;
        let (reason, rest) = rest.split_first()?;
        let (limit, rest) = rest.split_first_chunk()?;
        let (in_use, rest) = rest.split_first_chunk()?;
        let seconds = rest.first_chunk()?;
        (*version == VERSION).then_some(Self {
            license: LicenseId::from_bytes(*license),
            holder: *holder,
            seq: Seq::new(u64::from_be_bytes(*seq)),
            at: At::from_ms(u64::from_be_bytes(*at)),
            reason: reason_of(*reason)?,
            limit: u32::from_be_bytes(*limit),
            in_use: u32::from_be_bytes(*in_use),
            retry_after: Span::from_secs(u64::from(u32::from_be_bytes(*seconds))),
        })
    }
}

/// The reasons for which links are created.
const REASONS: [Reason; 7] = [
    Reason::SeatLimit,
    Reason::GhostLimit,
    Reason::HolderLimit,
    Reason::NotAssigned,
    Reason::UnitLimit,
    Reason::RuleLimit,
    Reason::DeniedByRule,
];

fn number(reason: Reason) -> u8 {
    let place = REASONS.iter().position(|known| *known == reason);
    place.and_then(|place| u8::try_from(place).ok()).unwrap_or(u8::MAX)
}

fn reason_of(number: u8) -> Option<Reason> {
    REASONS.get(usize::from(number)).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn facts() -> LinkFacts {
        LinkFacts {
            license: LicenseId::from_bytes([7; 16]),
            holder: [3; 8],
            seq: Seq::new(123_456),
            at: At::from_ms(1_795_341_600_007),
            reason: Reason::GhostLimit,
            limit: 3,
            in_use: 5,
            retry_after: Span::from_secs(212),
        }
    }

    #[test]
    fn link_round_trips_only_with_the_same_key() {
        let (key, other) = (LookupKey::from_bytes([1; 32]), LookupKey::from_bytes([2; 32]));
        let text = facts().write(&key);
        assert_eq!(LinkFacts::read(&text, &key), Some(facts()));
        assert_eq!(LinkFacts::read(&text, &other), None);
        assert!(
            text.len() < 120,
            "{} characters fit into a terminal's lines",
            text.len()
        );
    }

    #[test]
    fn link_with_any_modification_is_rejected() {
        let key = LookupKey::from_bytes([1; 32]);
        let text = facts().write(&key);
        for place in PREFIX.len()..text.len() {
            let mut changed = text.clone().into_bytes();
            changed[place] = if changed[place] == b'0' { b'1' } else { b'0' };
            assert_eq!(
                LinkFacts::read(&String::from_utf8(changed).unwrap(), &key),
                None,
                "at {place}"
            );
        }
        for wrong in [
            "",
            "why_",
            "why_0",
            &text[..text.len() - 1],
            &format!("{text}0"),
            &text[4..],
        ] {
            assert_eq!(LinkFacts::read(wrong, &key), None);
        }
    }
}

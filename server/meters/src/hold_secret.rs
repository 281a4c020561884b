//! The secret id of a hold.

use std::borrow::Cow;

use ledger::Ledger;
use ledger::id::{HoldId, decode_base32, prefixed_base32};
use ledger::outcome::Applied;
use ledger::time::At;
use serde::{Deserialize, Deserializer};
use usher_api::http::text::read_text;
use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

const PREFIX: &str = "hold_";

/// Random bytes, and when the hold was opened. The time shows whether a missing hold was lost in a restore, or has ended.
/// It needs no protection: a client that claims a lost hold can only report more use for its license, which is never
/// invoiced beyond the meter's overage.
pub(crate) struct HoldSecret {
    random: [u8; 15],
    opened_at: At,
    epoch: u16,
}

impl HoldSecret {
    pub(crate) const fn new(random: [u8; 15], opened: &Applied) -> Self {
        Self {
            random,
            opened_at: opened.at,
            epoch: opened.seq.epoch(),
        }
    }

    pub(crate) fn id(&self) -> HoldId {
        HoldId::of(&self.random)
    }

    /// The random bytes, if a restore has lost the opening of the hold.
    pub(crate) fn random_if_lost(&self, ledger: &Ledger) -> Option<[u8; 15]> {
        ledger.has_lost_hold(self.opened_at, self.epoch).then_some(self.random)
    }

    pub(crate) fn reveal(&self) -> String {
        let bytes = [
            &self.random[..],
            &self.opened_at.ms().to_be_bytes(),
            &self.epoch.to_be_bytes(),
        ];
        prefixed_base32(PREFIX, &bytes.concat())
    }

    fn parse(text: &str) -> Option<Self> {
        let bytes: [u8; 25] = decode_base32(text.strip_prefix(PREFIX)?)?;
        let (random, rest) = bytes.split_first_chunk()?;
        Some(Self {
            random: *random,
            opened_at: At::from_ms(u64::from_be_bytes(*rest.first_chunk()?)),
            epoch: u16::from_be_bytes(*rest.last_chunk()?),
        })
    }
}

impl<'de> Deserialize<'de> for HoldSecret {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        read_text(deserializer, |text| {
            Self::parse(text).ok_or("expected the `hold_id` from opening the hold: hold_ and 40 characters")
        })
    }
}

impl PartialSchema for HoldSecret {
    fn schema() -> RefOr<Schema> {
        ObjectBuilder::new()
            .schema_type(Type::String)
            .description(Some("The secret id of a hold. Anyone who has it can report use."))
            .pattern(Some("^hold_[0-9a-hjkmnp-tv-z]{40}$"))
            .into()
    }
}

impl ToSchema for HoldSecret {
    fn name() -> Cow<'static, str> {
        "HoldSecret".into()
    }
}

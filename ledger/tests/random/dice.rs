//! The random choices of one command. All values come from small sets, so that different commands often affect the same
//! rows.

use std::fmt;
use std::sync::Arc;

use ledger::Ledger;
use ledger::command::Command;
use ledger::id::{LicenseId, SecretHash};
use ledger::time::{At, Span};

use super::{LICENSES, license_id};

/// The random numbers for one command. No command needs more.
pub(crate) type Rolls = [u16; 32];

/// A generator of commands, with its weight.
#[derive(Clone, Copy)]
pub(crate) struct Maker(pub(crate) u32, pub(crate) fn(&mut Dice<'_>) -> Command);

impl fmt::Debug for Maker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Maker")
    }
}

/// The input of a [`Maker`]: its random numbers, the time, and read access to the ledger.
pub(crate) struct Dice<'a> {
    pub(crate) ledger: &'a Ledger,
    pub(crate) now: At,
    pub(crate) rolls: std::slice::Iter<'a, u16>,
}

impl Dice<'_> {
    /// A number below `end`.
    pub(crate) fn below(&mut self, end: u16) -> u16 {
        self.rolls.next().expect("a command needs only a few numbers") % end
    }

    pub(crate) fn byte(&mut self, end: u8) -> u8 {
        self.below(end.into()).to_le_bytes()[0]
    }

    pub(crate) fn one_in(&mut self, times: u16) -> bool {
        self.below(times) == times - 1
    }

    pub(crate) fn maybe<T>(&mut self, make: impl FnOnce(&mut Self) -> T) -> Option<T> {
        self.one_in(2).then(|| make(self))
    }

    pub(crate) fn one_of<T>(&mut self, all: impl IntoIterator<Item = T>) -> Option<T> {
        let mut all: Vec<T> = all.into_iter().collect();
        let place = usize::from(self.below(u16::MAX)).checked_rem(all.len())?;
        Some(all.swap_remove(place))
    }

    /// The bytes of one of a few ids.
    pub(crate) fn id<const N: usize>(&mut self, few: u8) -> [u8; N] {
        [self.byte(few); N]
    }

    /// Bytes that no earlier command has used.
    pub(crate) fn fresh<const N: usize>(&mut self) -> [u8; N] {
        let mut bytes = [0xee; N];
        bytes[..8].copy_from_slice(&self.ledger.seq().get().to_be_bytes());
        bytes[8] = self.byte(u8::MAX);
        bytes
    }

    pub(crate) fn secret(&mut self) -> SecretHash {
        SecretHash::from_bytes(self.fresh())
    }

    pub(crate) fn text(&mut self, prefix: &str, few: u8) -> Arc<str> {
        format!("{prefix}{}", self.byte(few)).into()
    }

    pub(crate) fn license(&mut self) -> LicenseId {
        license_id(self.byte(LICENSES))
    }

    /// A time in the next `seconds`.
    pub(crate) fn within(&mut self, seconds: u16) -> At {
        self.now.after(Span::from_secs(1 + u64::from(self.below(seconds))))
    }

    /// The version that a caller read: usually the current one.
    pub(crate) fn seen(&mut self, current: Option<u32>) -> u32 {
        current.unwrap_or(0) + u32::from(self.one_in(10))
    }
}

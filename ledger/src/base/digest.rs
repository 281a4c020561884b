//! A digest of the whole ledger that needs one hash per change.
//!
//! It is the sum, modulo 2^256, of a SHA-256 for each row. The sum does not depend on the order of rows, and a row is
//! removed from it by subtraction. Nodes compare digests at the same applied index, and a restart compares the loaded
//! data with the stored digest. It detects errors and damaged data, but not a deliberate forgery by someone who can
//! write rows.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::sha256::sha256;

/// The digest of a ledger: equal exactly when the rows are equal.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Digest([u8; 32]);

impl Digest {
    /// Creates a digest from stored or received bytes.
    pub const fn from_bytes(bytes: [u8; 32]) -> Self {
        Self(bytes)
    }

    /// The bytes for storing or sending.
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// A number modulo 2^256, with the least significant limb first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Sum([u64; 4]);

impl Sum {
    /// The term that a row adds to the digest: the hash of its concatenated parts. Callers must ensure that different
    /// rows never produce the same bytes.
    pub(crate) fn of(parts: &[&[u8]]) -> Self {
        let hash = sha256(parts);
        let mut limbs = [0; 4];
        for (limb, bytes) in limbs.iter_mut().zip(hash.as_chunks().0) {
            *limb = u64::from_le_bytes(*bytes);
        }
        Self(limbs)
    }

    /// A number of up to four limbs, with the least significant first.
    pub(crate) const fn of_limbs(limbs: [u64; 4]) -> Self {
        Self(limbs)
    }

    /// Multiplies two numbers. A frequently changing counter adds its value times the hash of its name to the digest,
    /// so that a change needs only one short hash, whatever else the row contains.
    #[allow(
        clippy::cast_possible_truncation,
        reason = "the cast keeps one limb, and the carry has the rest"
    )]
    pub(crate) fn times(self, other: Self) -> Self {
        let mut product = [0_u64; 4];
        for (shift, factor) in other.0.into_iter().enumerate() {
            let mut carry = 0_u128;
            for (limb, place) in self.0.into_iter().zip(&mut product[shift..]) {
                carry += u128::from(limb) * u128::from(factor) + u128::from(*place);
                *place = carry as u64;
                carry >>= 64;
            }
        }
        Self(product)
    }

    pub(crate) fn digest(self) -> Digest {
        let mut bytes = [0; 32];
        for (bytes, limb) in bytes.as_chunks_mut().0.iter_mut().zip(self.0) {
            *bytes = limb.to_le_bytes();
        }
        Digest(bytes)
    }
}

impl std::ops::AddAssign for Sum {
    fn add_assign(&mut self, other: Self) {
        let mut carry = false;
        for (limb, more) in self.0.iter_mut().zip(other.0) {
            let (sum, over) = limb.overflowing_add(more);
            let (sum, over_by_carry) = sum.overflowing_add(u64::from(carry));
            *limb = sum;
            carry = over || over_by_carry;
        }
    }
}

impl std::ops::SubAssign for Sum {
    fn sub_assign(&mut self, other: Self) {
        let mut borrow = false;
        for (limb, less) in self.0.iter_mut().zip(other.0) {
            let (rest, under) = limb.overflowing_sub(less);
            let (rest, under_by_borrow) = rest.overflowing_sub(u64::from(borrow));
            *limb = rest;
            borrow = under || under_by_borrow;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subtraction_reverses_addition_across_every_carry() {
        let one = Sum([1, 0, 0, 0]);
        let mut sum = Sum([u64::MAX; 4]);
        sum += one;
        assert_eq!(sum, Sum::default(), "it counts modulo 2^256");
        sum -= one;
        assert_eq!(sum, Sum([u64::MAX; 4]));
    }

    #[test]
    fn multiplication_is_repeated_addition() {
        let part = Sum::of(&[b"a ", b"row"]);
        assert_eq!(part, Sum::of(&[b"a row"]));
        let mut sum = Sum::default();
        for n in 0..1_000 {
            assert_eq!(part.times(Sum([n, 0, 0, 0])), sum);
            sum += part;
        }
        let mut most = part.times(Sum([u64::MAX, 0, 0, 0]));
        most += part;
        assert_eq!(most, part.times(Sum([0, 1, 0, 0])), "2^64 times shifts by a limb");
        assert_eq!(most, Sum([0, part.0[0], part.0[1], part.0[2]]));
        let mut minus_one = Sum::default();
        minus_one -= Sum([1, 0, 0, 0]);
        let mut zero = part.times(minus_one);
        zero += part;
        assert_eq!(zero, Sum::default(), "a difference may be below zero");
    }

    #[test]
    fn a_digest_is_the_sum_in_little_endian_bytes() {
        let digest = Sum([0x0102, 0, 0, 0xff << 56]).digest();
        assert_eq!(digest.as_bytes()[..2], [2, 1]);
        assert_eq!(digest.to_string(), format!("0201{}ff", "00".repeat(29)));
    }
}

//! The bytes of keys. They sort like the keys, because numbers are big-endian.

use crate::document::{Collection, DocumentKey};
use crate::id::{
    ActivationNo, ApiTokenId, CustomerId, DocumentId, HoldId, HolderKey, JoinTokenId, LicenseId, LoginId, MeterId,
    NodeId, PersonId, PlanId, ProductId, ProviderId, RequestId, SecretHash, Seq, SessionNo, SubjectHash, TicketNo,
    TopUpId,
};
use crate::time::Hour;

/// The length of the longest key: a license and a holder.
const KEY_BYTES_MAX: usize = 32;

/// A key's bytes, on the stack.
#[derive(Clone, Copy, Default)]
pub struct KeyBytes {
    bytes: [u8; KEY_BYTES_MAX],
    len: usize,
}

impl KeyBytes {
    fn push(&mut self, part: &[u8]) {
        self.bytes[self.len..][..part.len()].copy_from_slice(part);
        self.len += part.len();
    }
}

impl std::ops::Deref for KeyBytes {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.bytes[..self.len]
    }
}

impl AsRef<[u8]> for KeyBytes {
    fn as_ref(&self) -> &[u8] {
        self
    }
}

/// A field of a key. It has a fixed length.
pub(super) trait KeyPart: Sized {
    fn write(&self, key: &mut KeyBytes);

    /// Takes the field from the start of `bytes`.
    fn read(bytes: &mut &[u8]) -> Option<Self>;
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (part, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*part)
}

macro_rules! key_parts {
    (ids: $($id:ty),+; numbers: $($number:ty as $integer:ty),+) => {
        $(impl KeyPart for $id {
            fn write(&self, key: &mut KeyBytes) {
                key.push(self.as_bytes());
            }

            fn read(bytes: &mut &[u8]) -> Option<Self> {
                take(bytes).map(Self::from_bytes)
            }
        })+

        $(impl KeyPart for $number {
            fn write(&self, key: &mut KeyBytes) {
                key.push(&self.get().to_be_bytes());
            }

            fn read(bytes: &mut &[u8]) -> Option<Self> {
                take(bytes).map(<$integer>::from_be_bytes).map(Self::new)
            }
        })+
    };
}

key_parts! {
    ids: ApiTokenId, CustomerId, DocumentId, HolderKey, JoinTokenId, LicenseId, LoginId, PersonId, PlanId, ProductId,
        ProviderId, RequestId, SecretHash, SubjectHash, HoldId, MeterId, TopUpId;
    numbers: ActivationNo as u64, Hour as u32, NodeId as u64, Seq as u64, SessionNo as u64, TicketNo as u64
}

impl KeyPart for u16 {
    fn write(&self, key: &mut KeyBytes) {
        key.push(&self.to_be_bytes());
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        take(bytes).map(Self::from_be_bytes)
    }
}

impl KeyPart for DocumentKey {
    fn write(&self, key: &mut KeyBytes) {
        key.push(&self.collection.0);
        self.id.write(key);
    }

    fn read(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self {
            collection: Collection(take(bytes)?),
            id: DocumentId::read(bytes)?,
        })
    }
}

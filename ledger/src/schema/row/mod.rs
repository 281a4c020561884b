//! The rows of the ledger, as in checkpoints and snapshots. `tables` lists them.
//!
//! A row is encoded as a version byte and postcard. The byte is the same for all rows, because layouts never change.

mod error;
mod key;
mod load_error;
pub(crate) mod rows;
mod table;
pub(crate) mod tables;

pub use error::RowError;
pub use key::KeyBytes;
pub use load_error::LoadError;
pub use table::Table;

use serde::de::DeserializeOwned;

use crate::document::DocumentKey;
use crate::encoding::{ROW_VERSION, encode};
use crate::id::{
    ActivationNo, ApiTokenId, CustomerId, HoldId, HolderKey, JoinTokenId, LicenseId, LoginId, MeterId, NodeId,
    PersonId, PlanId, ProductId, ProviderId, RequestId, SecretHash, Seq, SessionNo, SubjectHash, TicketNo, TopUpId,
};
use crate::meta::Meta;
use crate::row::tables::tables;
use crate::time::Hour;
use key::KeyPart;

/// A type that is stored as a row.
pub(crate) trait Keyed {
    /// The row's key; keys sort like the stored rows.
    type Key: Copy + Ord;

    fn key(&self) -> Self::Key;

    fn row_key(key: Self::Key) -> RowKey;

    fn into_row(self) -> Row;
}

macro_rules! rows {
    ($(
        $number:literal $name:literal $table:ident since $since:ident:
        $module:ident::$row:ident $(($($part:ident $(.$inner:ident)*: $type:ty),+))?
        in $($field:ident).+ $(, sum $sum:path)?;
    )+) => {
        /// A row with its content.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Row {
            /// The single row about the ledger itself.
            Meta(Meta),
            $(
                #[doc = concat!("A row of `", $name, "`.")]
                $row(crate::$module::$row),
            )+
        }

        /// The key of a row. Keys are ordered by table, then by their bytes.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum RowKey {
            /// The single row about the ledger itself.
            Meta,
            $(
                #[doc = concat!("A key in `", $name, "`.")]
                $row $(($($type),+))?,
            )+
        }

        impl Row {
            /// The row's key.
            pub fn key(&self) -> RowKey {
                match self {
                    Self::Meta(_) => RowKey::Meta,
                    $(Self::$row(row) => crate::$module::$row::row_key(row.key()),)+
                }
            }

            /// The row's encoded bytes, without its table number.
            pub fn encode(&self) -> Vec<u8> {
                match self {
                    Self::Meta(row) => encode(row),
                    $(Self::$row(row) => encode(row),)+
                }
            }

            pub fn decode(table: Table, bytes: &[u8]) -> Result<Self, RowError> {
                match table {
                    Table::Meta => decode(table, bytes).map(Self::Meta),
                    $(Table::$table => decode(table, bytes).map(Self::$row),)+
                }
            }
        }

        impl RowKey {
            /// The table the row belongs to.
            pub const fn table(&self) -> Table {
                match self {
                    Self::Meta => Table::Meta,
                    $(Self::$row { .. } => Table::$table,)+
                }
            }

            /// The key within its table.
            pub fn to_bytes(&self) -> KeyBytes {
                let mut bytes = KeyBytes::default();
                match self {
                    Self::Meta => {}
                    $(Self::$row $(($($part),+))? => { $($($part.write(&mut bytes);)+)? })+
                }
                bytes
            }

            fn read(table: Table, bytes: &mut &[u8]) -> Option<Self> {
                Some(match table {
                    Table::Meta => Self::Meta,
                    $(Table::$table => Self::$row $(($(<$type>::read(bytes)?),+))?,)+
                })
            }
        }

        $(
            #[allow(unused_parens, clippy::unused_unit, reason = "a key has none, one or two fields")]
            impl Keyed for crate::$module::$row {
                type Key = ($($($type),+)?);

                fn key(&self) -> Self::Key {
                    ($($(self.$part $(.$inner)*),+)?)
                }

                fn row_key(($($($part),+)?): Self::Key) -> RowKey {
                    RowKey::$row $(($($part),+))?
                }

                fn into_row(self) -> Row {
                    Row::$row(self)
                }
            }
        )+
    };
}
tables!(rows);

impl RowKey {
    /// Decodes the result of [`RowKey::to_bytes`] for a key of `table`.
    pub fn from_bytes(table: Table, mut bytes: &[u8]) -> Result<Self, RowError> {
        let key = Self::read(table, &mut bytes);
        key.filter(|_| bytes.is_empty()).ok_or(RowError::Key { table })
    }
}

fn decode<T: DeserializeOwned>(table: Table, bytes: &[u8]) -> Result<T, RowError> {
    let (version, body) = bytes.split_first().ok_or(RowError::Empty { table })?;
    if *version != ROW_VERSION {
        return Err(RowError::Version {
            table,
            version: *version,
        });
    }
    match postcard::take_from_bytes(body) {
        Ok((row, [])) => Ok(row),
        Ok((_, rest)) => Err(RowError::TrailingBytes {
            table,
            extra: rest.len(),
        }),
        Err(error) => Err(RowError::Malformed {
            table,
            source: error.into(),
        }),
    }
}

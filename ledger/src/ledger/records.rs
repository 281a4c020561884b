//! Makes the rows of every table part of the digest.

use crate::digest::Sum;
use crate::history::state::sum as hour_sum;
use crate::row::Row;
use crate::row::rows::Record;
use crate::row::tables::tables;
use crate::seat::state::sessions::sum as session_sum;

/// The part of the digest of a row on which nodes need not agree.
fn unhashed<R>(_: &R) -> Sum {
    Sum::default()
}

macro_rules! records {
    ($(
        $number:literal $name:literal $table:ident since $since:ident: $module:ident::$row:ident $(($($key:tt)+))?
        in $($field:ident).+ $(, sum $sum:path)?;
    )+) => {
        $(impl Record for crate::$module::$row {
            $(fn sum(&self) -> Sum {
                $sum(self)
            })?
        })+

        /// A row's contribution to its table's part of the digest. The `Meta` row is hashed separately, and contributes
        /// nothing here.
        pub(super) fn sum(row: &Row) -> Sum {
            match row {
                Row::Meta(_) => Sum::default(),
                $(Row::$row(row) => row.sum(),)+
            }
        }
    };
}
tables!(records);

//! The names, numbers and versions of tables.

use std::fmt;

use crate::row::tables::tables;
use crate::version::ClusterVersion;

macro_rules! table {
    ($(
        $number:literal $name:literal $table:ident since $since:ident: $module:ident::$row:ident $(($($key:tt)+))?
        in $($field:ident).+ $(, sum $sum:path)?;
    )+) => {
        /// A table for one kind of row.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[repr(u8)]
        pub enum Table {
            /// The table of the one row about the ledger itself.
            Meta = 0,
            $(
                #[doc = concat!("The table `", $name, "`.")]
                $table = $number,
            )+
        }

        impl Table {
            /// Every table, in the order of its numbers. Checkpoints and snapshots use this list.
            pub const ALL: [Self; 1 + [$($number),+].len()] = [Self::Meta, $(Self::$table),+];

            /// The table's name.
            pub const fn name(self) -> &'static str {
                match self {
                    Self::Meta => "meta",
                    $(Self::$table => $name,)+
                }
            }

            /// The cluster version that introduced the table. Before it is reached, the table is empty and does not exist
            /// on disk, so that earlier releases can open the data.
            pub const fn since(self) -> ClusterVersion {
                [ClusterVersion::V1, $(ClusterVersion::$since),+][self as usize]
            }
        }

        $(const _: () = assert!(Table::ALL[$number].number() == $number, "tables are numbered in order");)+
    };
}
tables!(table);

impl Table {
    /// The table's number in stored data.
    pub const fn number(self) -> u8 {
        self as u8
    }

    /// The table with a stored number.
    pub fn from_number(number: u8) -> Option<Self> {
        Self::ALL.get(usize::from(number)).copied()
    }
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Table {
    /// Whether the API's lists are sorted or filtered by this table's rows. Only such tables report their
    /// [changes](crate::ledger::Change).
    pub const fn is_listed(self) -> bool {
        matches!(
            self,
            Self::Products
                | Self::Plans
                | Self::Customers
                | Self::Licenses
                | Self::LicenseDates
                | Self::LicenseSettings
                | Self::ExtraSeats
                | Self::PreviousKeys
                | Self::Activations
                | Self::Assignments
                | Self::People
                | Self::Documents
                | Self::OfflineApps
                | Self::UsageHours
                | Self::LicenseUnits
                | Self::PlanExtras
                | Self::PlanUnits
                | Self::PlanSettings
                | Self::Site
        )
    }
}

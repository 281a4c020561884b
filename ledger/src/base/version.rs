//! The cluster version, which selects the commands, tables and rules in use, and the features that each version added.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A cluster version. It is raised only when every member supports the new one, and is also the format of the data.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ClusterVersion(u32);

impl ClusterVersion {
    /// Release 0.1.0. Every ledger starts with it; a new cluster raises it with its first entry.
    pub const V1: Self = Self(1);

    /// Release 0.2.0.
    pub const V2: Self = Self(2);

    /// Release 0.3.0.
    pub const V3: Self = Self(3);

    /// Release 0.4.0.
    pub const V4: Self = Self(4);

    /// Release 0.5.0.
    pub const V5: Self = Self(5);

    /// Release 0.6.0.
    pub const V6: Self = Self(6);

    /// The newest version that this release supports. A node stops if its ledger has a newer one.
    pub const NEWEST: Self = Self::V6;

    /// The oldest version at which this release answers calls and works with other nodes. Older data is raised to it
    /// first, so only the ledger asks for a feature up to this version.
    pub const OLDEST_SERVED: Self = Self::V5;

    /// The version's number.
    pub const fn get(self) -> u32 {
        self.0
    }
}

/// Any number converts to a version, because a later release can send one that this release does not support.
impl From<u32> for ClusterVersion {
    fn from(number: u32) -> Self {
        Self(number)
    }
}

impl fmt::Display for ClusterVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

macro_rules! features {
    ($($version:ident $feature:ident: $text:literal;)+) => {
        /// A capability that is available only from a certain cluster version on. Code asks for a feature, never for a
        /// version.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Feature {
            /// Everything that release 0.1.0 has.
            First,
            $(#[doc = $text] $feature,)+
        }

        impl Feature {
            /// The features after the first version, each with its description.
            pub const LATER: &[(Self, &str)] = &[$((Self::$feature, $text)),+];

            /// The version that added the feature.
            pub const fn since(self) -> ClusterVersion {
                match self {
                    Self::First => ClusterVersion::V1,
                    $(Self::$feature => ClusterVersion::$version,)+
                }
            }
        }
    };
}

// The features must be listed in version order, so that `max` of several features is the newest one. Those up to
// version 5 are closed: they select the rules for replaying a released log. A later version has one feature for each
// subject, and `make reference` lists those in docs/operate/upgrade.md.
features! {
    V2 Borrowing: "borrowing";
    V2 ExtraSeats: "extra seats";
    V2 KeyOverlap: "`--old-key-until` and `--end-sessions` for a new key";
    V2 Documents: "billing, sign-up, mail and webhooks";
    V2 TrustedEmail: "`--trust-email` for a new provider";
    V2 Sites: "grants";
    V2 HostNames: "host names in new records, and audit checkpoints and exports";
    V2 Epochs: "epochs";
    V3 RequestDetails: "the hardware hash, and the other headers of an acquire";
    V3 Activations: "activations, and trials without an account";
    V3 Units: "units";
    V3 Queue: "the queue";
    V3 Rules: "rules";
    V3 LicenseDates: "terms from first use, late periods and an end of updates";
    V3 Renewals: "`extend --by`";
    V3 LicenseMoves: "moves to another customer";
    V3 LargeEntitlements: "entitlements of more than 64 names or 256 bytes";
    V3 SignInLinks: "mailed sign-in links, and people without a password";
    V3 ProviderSettings: "`--trust-email` for an existing provider, a provider for one customer, and groups";
    V3 GrantSettings: "grants with activations or units";
    V3 Handover: "a license gives out no seats while it is being handed over to a site";
    V4 SettingLists: "one change of a plan can set both its kind of seat and its units";
    V4 KeyCheck: "an acquire is refused if its key is replaced at the same moment. Before, the seat was granted and then revoked";
    V4 OfflineStart: "the offline start";
    V4 MeasuredOnly: "a floating plan can refuse fingerprints and instances that are set by environment variables";
    V4 UpdatePeriods: "a plan's days of updates";
    V4 Erasure: "erasing personal data, and the host names of ended trials";
    V4 EndsInSteps: "`license end-sessions`; thousands of sessions end in batches, and a waiting job gets its units without a scan of the whole queue";
    V4 CountedPermits: "replacing a key costs the customer moves, and returned permits are counted";
    V4 CountedRevocations: "a session that a customer ends counts as an offline app until its application learns of the end";
    V4 ExactCosts: "a use that costs more than 4,294,967,294 of a unit is refused";
    V4 ManyUnits: "more than 16 units or 64 counted features, and names that SDKs of 0.3.0 cannot send";
    V4 RuleSettings: "rules that combine, rules for counted features, names in `license status`, and a summary of changed rules";
    V4 JobQueue: "while units are held for the first waiting job, only a process that already has a session may take more, not other processes on its host; tickets are limited for each user; a ticket whose client is gone is skipped; `session end-job` also ends tickets";
    V4 OwnUnits: "units that only a license has";
    V4 SystemUsers: "seats counted by system user; a reserved seat serves only requests that match its rule";
    V4 WholeGrants: "grants with additions, large entitlements and unlimited seats for each pool; reports with units and activations; a revoked pool frees its activations";
    V4 LastingSeats: "a loan or permit that needs extra seats or additions ends when these do";
    V4 ClockCorrections: "terms, trials, extra seats and additions keep their length when the cluster clock is confirmed or set back";
    V4 RepeatedRestores: "replacing a key with `--end-sessions` also ends activations from an earlier restore of the same backup";
    V5 ConfirmedUse: "reports leave out an outage for the sessions that sent no heartbeat after it";
    V5 EarlierGrants: "a license that a new grant drops stays at its site until the site has installed that grant; pools keep their amounts when a grant merges their plans";
    V5 SoldElsewhere: "batches, redeemable keys, and the sales of other shops";
    V5 Meters: "meters and top-ups";
    V5 SeatsInTurn: "a host's waiting jobs get their turn as soon as they can share its new seat; a smaller grant ends the sessions of revoked pools first";
    V6 Commands: "the explanation of a refused change goes only to its caller, and the log has one command for each operation";
    V6 Sales: "a license follows from what was sold and what staff gave: given days last, each suspension has its source, the periods of meters follow payments, changes can be undone, a reduction can wait, and a free plan can follow";
    V6 LaggingUpdates: "updates that began with a first use keep their length when a lagging cluster clock catches up";
    V6 Past: "a closed period keeps its customer, use that is reported again after a restore is not billed, the keys of a batch depend on its customer, and a site reports each hour's seats";
    V6 WholeSites: "a site has limited meters and licenses that start later; a smaller grant assigns no overage, and ends sessions in the pools that are above their share";
    V6 ReturningSeats: "an idle application gives its seat back, and users borrow seats themselves; every loan records its user; a system user is one person with and without a domain";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn features_are_in_the_order_of_their_versions() {
        assert!(Feature::LATER.is_sorted_by_key(|(feature, ..)| feature.since()));
    }
}

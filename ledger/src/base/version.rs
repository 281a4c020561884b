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

    /// The newest version that this release supports. A node stops if its ledger has a newer one.
    pub const NEWEST: Self = Self::V5;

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
    ($($version:ident $feature:ident $subject:literal: $text:literal;)+) => {
        /// A capability that is available only from a certain cluster version on. Code asks for a feature, never for a
        /// version.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Feature {
            /// Everything that release 0.1.0 has.
            First,
            $(#[doc = $text] $feature,)+
        }

        impl Feature {
            /// The features after the first version, each with its subject and its text in the manual.
            pub const LATER: &[(Self, &str, &str)] = &[$((Self::$feature, $subject, $text)),+];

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

// The features must be listed in version order, so that `max` of several features is the newest one. `make reference`
// writes the table in docs/operate/upgrade.md from these lines.
features! {
    V2 Borrowing "seats": "borrowing";
    V2 ExtraSeats "seats": "extra seats";
    V2 KeyOverlap "licenses": "`--old-key-until` and `--end-sessions` for a new key";
    V2 ImportedKeys "import": "the column `Key`";
    V2 Documents "selling and notices": "billing, sign-up, mail and webhooks";
    V2 TrustedEmail "sign-in": "`--trust-email` for a new provider";
    V2 EndedUserTokens "sign-in": "resetting a person's access also ends their user tokens";
    V2 Sites "sites": "grants";
    V2 HostNames "history": "host names in new records, and audit checkpoints and exports";
    V2 HistoryReports "cluster": "nodes report missing history, so that it can be checked before a node is stopped";
    V2 Epochs "cluster": "epochs";
    V2 Sealing "keys": "sealing an existing node";
    V3 RequestDetails "seats": "the hardware hash, and the other headers of an acquire";
    V3 Activations "seats": "activations, and trials without an account";
    V3 Units "seats": "units";
    V3 Queue "seats": "the queue";
    V3 Rules "seats": "rules";
    V3 LicenseDates "licenses": "terms from first use, late periods and an end of updates";
    V3 Renewals "licenses": "`extend --by`";
    V3 TimeZone "licenses": "the time zone";
    V3 LicenseMoves "licenses": "moves to another customer";
    V3 LargeEntitlements "licenses": "entitlements of more than 64 names or 256 bytes";
    V3 LongKeys "import": "keys of more than 256 characters";
    V3 OneTimePurchases "selling and notices": "one-time purchases and volume prices";
    V3 SellerRules "selling and notices": "rules for the seller, terms and goodwill refunds";
    V3 BillingReports "selling and notices": "reports of requests that Stripe refused";
    V3 SharedKeys "selling and notices": "showing a key to members";
    V3 MailOAuth "selling and notices": "OAuth for mail";
    V3 MailHealth "selling and notices": "the test of the mail settings, and reports of failures";
    V3 LicenseMails "selling and notices": "key mails and reminders for licenses that you create or import";
    V3 SeatEvents "selling and notices": "webhooks for activations and units";
    V3 Branding "branding": "logo, links, download link and activation text";
    V3 SignInLinks "sign-in": "mailed sign-in links, and people without a password";
    V3 ProviderSettings "sign-in": "`--trust-email` for an existing provider, a provider for one customer, and groups";
    V3 GrantSettings "sites": "grants with activations or units";
    V3 Handover "sites": "a license gives out no seats while it is being handed over to a site";
    V3 StoredRefusals "history": "[counted refusals](limits.md#refusals) are stored. Before, each node shows only its own, from memory";
    V3 EndlessPermits "keys": "endless certificates";
    V4 SettingLists "licenses": "one change of a plan can set both its kind of seat and its units";
    V4 KeyCheck "seats": "an acquire is refused if its key is replaced at the same moment. Before, the seat was granted and then revoked";
    V4 OfflineStart "seats": "the offline start";
    V4 MeasuredOnly "seats": "a floating plan can refuse fingerprints and instances that are set by environment variables";
    V4 HardwareCandidates "seats": "a computer with added hardware is matched to its activation even without its permit";
    V4 AllAccounts "seats": "ending an activation for all accounts of a computer requires the license key";
    V4 ArchivedPlans "licenses": "archived plans";
    V4 TrialConversions "licenses": "converted trials without an account are counted";
    V4 SortedCursors "licenses": "a list refuses a cursor that belongs to another sort order";
    V4 LaterPurchases "selling and notices": "paid upgrades; seats and updates for imported licenses and for plans that are not for sale; renewals by what was bought";
    V4 Guests "selling and notices": "buying without an account, and mailed links for customers without people";
    V4 WholePlans "selling and notices": "recurring prices for a whole plan";
    V4 UpdatePeriods "licenses": "a plan's days of updates";
    V4 Erasure "history": "erasing personal data, and the host names of ended trials";
    V4 PaymentNotices "selling and notices": "the mail for a refund, and the webhooks for payments";
    V4 AssignmentNotices "selling and notices": "the mail and the webhooks for assigned seats";
    V4 EndsInSteps "limits": "`license end-sessions`; thousands of sessions end in batches, and a waiting job gets its units without a scan of the whole queue";
    V4 CountedPermits "limits": "replacing a key costs the customer moves, and returned permits are counted";
    V4 CountedRevocations "limits": "a session that a customer ends counts as an offline app until its application learns of the end";
    V4 ExactCosts "limits": "a use that costs more than 4,294,967,294 of a unit is refused";
    V4 ManyUnits "pools": "more than 16 units or 64 counted features, and names that SDKs of 0.3.0 cannot send";
    V4 RuleSettings "pools": "rules that combine, rules for counted features, names in `license status`, and a summary of changed rules";
    V4 JobQueue "pools": "while units are held for the first waiting job, only a process that already has a session may take more, not other processes on its host; tickets are limited for each user; a ticket whose client is gone is skipped; `session end-job` also ends tickets";
    V4 OwnUnits "pools": "units that only a license has";
    V4 SystemUsers "pools": "seats counted by system user; a reserved seat serves only requests that match its rule";
    V4 WholeGrants "sites": "grants with additions, large entitlements and unlimited seats for each pool; reports with units and activations; a revoked pool frees its activations";
    V4 LastingSeats "seats": "a loan or permit that needs extra seats or additions ends when these do";
    V4 ClockCorrections "cluster": "terms, trials, extra seats and additions keep their length when the cluster clock is confirmed or set back";
    V4 RepeatedRestores "cluster": "replacing a key with `--end-sessions` also ends activations from an earlier restore of the same backup";
    V4 PublicCertificates "operations": "public certificates by ACME";
    V4 OwnerMails "operations": "mails to owners about problems of the cluster";
    V4 FormerNames "operations": "a node's former name stays in the API's certificate";
    V4 RootSuccessors "keys": "adding and removing root keys";
    V5 ConfirmedUse "history": "reports leave out an outage for the sessions that sent no heartbeat after it";
    V5 EarlierGrants "sites": "a license that a new grant drops stays at its site until the site has installed that grant; pools keep their amounts when a grant merges their plans";
    V5 SoldElsewhere "licenses": "batches, redeemable keys, and the sales of other shops";
    V5 SalesRecords "selling and notices": "the money received includes the invoices of subscriptions; a computer that has bought no longer counts as a running trial; the shop hides offers of Stripe's other mode";
    V5 Meters "licenses": "meters and top-ups";
    V5 SeatsInTurn "pools": "a host's waiting jobs get their turn as soon as they can share its new seat; a smaller grant ends the sessions of revoked pools first";
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn features_are_in_the_order_of_their_versions() {
        assert!(Feature::LATER.is_sorted_by_key(|(feature, ..)| feature.since()));
    }
}

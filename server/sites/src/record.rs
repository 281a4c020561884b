//! What the vendor's cluster stores about its sites. Each site has at least one license, which bounds their number.

use ledger::document::Collection;
use ledger::id::{ClusterId, DocumentId, LicenseId};
use ledger::time::{At, Span};
use serde::{Deserialize, Serialize};
use trust::GrantClaims;
use usher_node::documents::Document;

use crate::leaving::Earlier;
use crate::lineage::Divergence;
use crate::view::UsageSummary;

/// A site, stored under its cluster id.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct SiteRecord {
    /// The last grant file.
    pub(crate) grant: String,
    /// The licenses that the vendor chose. Each grant contains those that are active when it is issued.
    pub(crate) licenses: Vec<LicenseId>,
    /// Identifies the call that issued the last grant, so that a repeated call does not issue another.
    pub(crate) call: [u8; 16],
    /// How long the site's renewals last.
    pub(crate) life: Span,
    /// Whether the site may fetch renewals.
    pub(crate) self_renewal: bool,
    /// The evidence of copies: the last refused request for each reason, the newest first.
    pub(crate) refusals: Vec<Refused>,
    /// Whether the newest of `refusals` came after the vendor last issued a grant.
    pub(crate) is_undecided: bool,
    /// How many requests from a possible copy the vendor has allowed.
    pub(crate) allowed: u32,
    /// The last imported usage report.
    pub(crate) usage: Option<UsageSummary>,
    /// Whether the site did not trust the root key of the last grant when it requested that grant.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) lacks_root: bool,
    /// The licenses of earlier grants that may still be installed. It is stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) earlier: Vec<Earlier>,
    /// The licenses that grants have dropped, the newest first, because a report can arrive after its license has left.
    /// It is stored since cluster version 5.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) dropped: Vec<LicenseId>,
}

/// The longest refused request that is kept in a site's record. Only the periods of meters make one longer.
const EVIDENCE_BYTES_MAX: usize = 32 << 10;

impl SiteRecord {
    /// The last grant, from the part that applies at a time.
    pub(crate) fn grant_at(&self, at: At) -> Option<GrantClaims> {
        Some(trust::read_grant_unverified(&self.grant).ok()?.at(at.ms()).0)
    }

    /// The refused request that waits for the vendor's decision.
    pub(crate) fn undecided(&self) -> Option<&Refused> {
        self.refusals.first().filter(|_| self.is_undecided)
    }

    pub(crate) fn refuse(&mut self, refused: Refused) {
        self.refusals.retain(|earlier| earlier.divergence != refused.divergence);
        self.refusals.insert(0, refused);
        self.is_undecided = true;
    }
}

/// A request that was refused because it may come from a second copy.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Refused {
    pub(crate) divergence: Divergence,
    pub(crate) request: String,
    pub(crate) at: At,
}

impl Refused {
    /// What is kept of a request's file.
    pub(crate) fn evidence(file: &str) -> String {
        Some(crate::file_text(file))
            .filter(|it| it.len() <= EVIDENCE_BYTES_MAX)
            .unwrap_or_default()
    }
}

impl Document for SiteRecord {
    const COLLECTION: Collection = Collection::named("sites");
}

/// The id of a site's record; `None` if the text is not a cluster id.
pub(crate) fn site_id(cluster: &str) -> Option<DocumentId> {
    Some(DocumentId::from_bytes(*cluster.parse::<ClusterId>().ok()?.as_bytes()))
}

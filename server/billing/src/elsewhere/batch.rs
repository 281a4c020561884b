//! A batch: a number of licenses of one plan under one customer. Their ids and keys are derived from the batch's name,
//! its customer and their position, so the batch needs no list of them, and repeating any call gives the same keys.

use std::collections::BTreeMap;
use std::ops::Range;

use ledger::Ledger;
use ledger::catalogue::{
    CreateLicense, Customer, Dates, FirstUse, License, LicenseSetting, LicenseStatus, PutLicense, Term,
};
use ledger::command::Command;
use ledger::document::Collection;
use ledger::id::{CustomerId, DocumentId, LicenseId, PlanId};
use ledger::sale::{Cause, StateLicense, Statement};
use ledger::time::{At, Span};
use ledger::version::Feature;
use ledger::write::Write;
use serde::{Deserialize, Serialize};
use usher_api::counting::LicenseKind;
use usher_licenses::catalogue::license_status::Status;
use usher_licenses::licenses::dates::{TermFrom, calendar_days};
use usher_licenses::licenses::unused::is_unused;
use usher_node::documents::{Document, id_of};
use usher_node::keyed_hash::LookupKey;
use utoipa::ToSchema;

use crate::{days, key, version_5};

/// How many consecutive licenses have ids with the same first bytes.
const NEIGHBOURS: u32 = 500;

/// The most computers that still count as one person's.
const OWN_COMPUTERS_MAX: u32 = 5;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Batch {
    pub(super) name: String,
    pub(super) terms: BatchTerms,
    pub(super) created_at: At,
    /// While this is set, missing licenses are not created.
    #[serde(default)]
    pub(super) is_suspended: bool,
    /// The keyed hash of the customer's reference, or else its name; `None` if the keys follow from the name alone.
    /// Unlike the customer's id, both can be entered again after a restore. Stored since cluster version 6.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) holder: Option<DocumentId>,
}

/// What the keys of a batch are derived from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum KeysFrom {
    /// The batch's name, as in release 0.5.0.
    Name,
    /// The batch's name, and the customer's reference, or else its name.
    NameAndCustomer,
}

/// What the creator of a batch has chosen.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BatchTerms {
    pub(super) plan: PlanId,
    pub(super) customer: CustomerId,
    pub(super) count: u32,
    pub(super) seats: Option<u32>,
    pub(super) term: Option<Span>,
    pub(super) updates_days: Option<u32>,
    pub(super) counted_from: TermFrom,
    pub(super) is_redeemable: bool,
}

impl Document for Batch {
    const COLLECTION: Collection = Collection::named("batches");
}

/// How many licenses of a batch are in each state. Their sum is below `count` until all keys were fetched.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = BatchCounts)]
pub(super) struct Counts {
    /// No application has used them.
    unused: u32,
    /// An application has used them, but they are not redeemed.
    used: u32,
    /// They belong to another customer now.
    redeemed: u32,
    /// They are suspended or revoked, and not redeemed.
    suspended: u32,
}

/// Whether a key of a batch works. Only `unused`, `used` and `redeemed` keys do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = BatchKeyStatus)]
pub(super) enum KeyStatus {
    Unused,
    Used,
    Redeemed,
    Suspended,
    Revoked,
    Expired,
    /// The license has another key now.
    Replaced,
    /// The license does not exist until its key is fetched.
    Missing,
}

/// What the calls for a batch would do now.
#[derive(Debug, Default, Serialize, ToSchema)]
#[schema(as = BatchPreview)]
pub(super) struct Preview {
    /// The number of keys with each `status` that a key can have. A status that no key has is omitted.
    #[schema(value_type = BTreeMap<String, u32>)]
    keys: BTreeMap<KeyStatus, u32>,
    /// How many licenses suspending the batch would change.
    suspend: u32,
    /// How many licenses reinstating the batch would change.
    reinstate: u32,
}

/// Whether a change of a batch's license counts as one. A license with another suspension keeps its status.
pub(super) fn counts_as_changed(ledger: &Ledger, id: LicenseId) -> bool {
    (ledger.license(id)).is_none_or(|it| matches!(ledger.suspended_for(it)[..], [] | [Cause::Batch]))
}

/// Whether a license is for one person. Any holder of its key may then redeem it.
pub(super) fn is_personal(ledger: &Ledger, plan: PlanId, seats: Option<u32>) -> bool {
    let seats = seats.or_else(|| Some(ledger.plan(plan)?.terms.seats));
    match LicenseKind::of(ledger, plan) {
        LicenseKind::Activation => seats <= Some(OWN_COMPUTERS_MAX),
        LicenseKind::Floating | LicenseKind::Named => seats == Some(1),
        LicenseKind::Units | LicenseKind::Trial => false,
    }
}

impl Batch {
    pub(super) fn id(name: &str) -> DocumentId {
        id_of(&[name])
    }

    /// The value of [`Self::holder`] for a new batch.
    pub(super) fn holder(lookup: &LookupKey, customer: &Customer) -> DocumentId {
        let text = customer.reference.as_deref().unwrap_or(&customer.name);
        DocumentId::from_bytes(key::derive(lookup, "batch holder", text))
    }

    pub(super) const fn keys_from(&self) -> KeysFrom {
        match self.holder {
            None => KeysFrom::Name,
            Some(_) => KeysFrom::NameAndCustomer,
        }
    }

    /// The ids of the licenses at these positions. Never change how they are derived: the keys follow from them.
    pub(super) fn licenses(&self, lookup: &LookupKey, positions: Range<u32>) -> Vec<LicenseId> {
        // No name has a line break.
        let name = (self.holder).map_or_else(|| self.name.clone(), |holder| format!("{}\n{holder}", self.name));
        let id = |position: u32| {
            let mut bytes = key::derive(lookup, "batch license", &format!("{name} {position}"));
            // Ids with a common start share pages of the state file. With scattered ids, each row rewrites a page.
            let start = key::derive(lookup, "batch start", &format!("{name} {}", position / NEIGHBOURS));
            bytes[..3].copy_from_slice(&start[..3]);
            LicenseId::from_bytes(bytes)
        };
        (positions.start..positions.end.min(self.terms.count)).map(id).collect()
    }

    /// The command that creates a license, unless it exists.
    pub(super) fn creation(&self, ledger: &Ledger, lookup: &LookupKey, id: LicenseId) -> Option<Command> {
        if ledger.license(id).is_some() {
            return None;
        }
        let (terms, start) = (&self.terms, self.created_at);
        let mut create = CreateLicense {
            seats: terms.seats,
            starts_at: Some(start),
            ..key::new_license(lookup, ledger, id, terms.plan, terms.customer)
        };
        let (mut dates, mut updates) = (Dates::default(), None);
        if terms.counted_from == TermFrom::FirstUse {
            let started_at = None;
            dates.term = terms.term.map(|length| Term { length, started_at });
            updates = terms.updates_days.map(days);
        } else {
            create.expires_at = terms.term.map(|length| start.after(length));
            dates.updates_until = (terms.updates_days).map(|count| start.after(days(calendar_days(start, count))));
        }
        let settings = [
            (dates != Dates::default()).then_some(LicenseSetting::Dates(dates)),
            Some(LicenseSetting::FirstUse(Some(FirstUse::Waiting { updates }))),
            terms.is_redeemable.then_some(LicenseSetting::Redeemable(true)),
        ];
        let (license, settings) = (Write::Create(create), settings.into_iter().flatten().collect());
        Some(PutLicense { license, settings }.into())
    }

    /// The command that suspends a license if it is neither used nor redeemed. It fails if either happens first.
    pub(super) fn suspension(&self, ledger: &Ledger, id: LicenseId) -> Option<Command> {
        let license = ledger.license(id)?;
        let is_open = !license.is_revoked() && !self.is_redeemed(license);
        withdrawal(ledger, license, true).filter(|_| is_open && is_unused(ledger, id))
    }

    /// The command that undoes [`Self::suspension`]. A suspension for another reason stays.
    pub(super) fn reinstatement(ledger: &Ledger, id: LicenseId) -> Option<Command> {
        withdrawal(ledger, ledger.license(id)?, false)
    }

    pub(super) fn count(&self, ledger: &Ledger, id: LicenseId, counts: &mut Counts) {
        match ledger.license(id) {
            None => {}
            Some(license) if self.is_redeemed(license) => counts.redeemed += 1,
            Some(license) if license.status != LicenseStatus::Active => counts.suspended += 1,
            Some(_) if is_unused(ledger, id) => counts.unused += 1,
            Some(_) => counts.used += 1,
        }
    }

    pub(super) fn key_status(&self, ledger: &Ledger, lookup: &LookupKey, id: LicenseId) -> KeyStatus {
        let Some(license) = ledger.license(id) else {
            return KeyStatus::Missing;
        };
        match Status::of(ledger, license) {
            // Deriving a key takes long, and a license that never changed has its first one.
            _ if license.version > 1 && key::current(lookup, ledger, id).is_none() => KeyStatus::Replaced,
            Status::Suspended => KeyStatus::Suspended,
            Status::Revoked => KeyStatus::Revoked,
            Status::Expired => KeyStatus::Expired,
            _ if self.is_redeemed(license) => KeyStatus::Redeemed,
            _ if is_unused(ledger, id) => KeyStatus::Unused,
            Status::Active | Status::NotStarted => KeyStatus::Used,
        }
    }

    /// Adds a license to the preview, with the same rules as the calls.
    pub(super) fn preview(&self, ledger: &Ledger, lookup: &LookupKey, id: LicenseId, preview: &mut Preview) {
        *preview.keys.entry(self.key_status(ledger, lookup, id)).or_default() += 1;
        if counts_as_changed(ledger, id) {
            preview.suspend += u32::from(self.suspension(ledger, id).is_some());
            preview.reinstate += u32::from(Self::reinstatement(ledger, id).is_some());
        }
    }

    fn is_redeemed(&self, license: &License) -> bool {
        license.customer != self.terms.customer
    }
}

/// The command that adds or lifts the batch's own suspension, unless the license has that state.
fn withdrawal(ledger: &Ledger, license: &License, is_withdrawn: bool) -> Option<Command> {
    if ledger.suspended_for(license).contains(&Cause::Batch) == is_withdrawn {
        return None;
    }
    if !ledger.supports(Feature::Sales) {
        return version_5::withdrawal(license, is_withdrawn);
    }
    let statement = Statement::Suspended(Cause::Batch, is_withdrawn);
    Some(StateLicense::new(license.id, Some(license.version), vec![statement]).into())
}

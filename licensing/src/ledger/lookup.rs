//! Read access to the ledger. Lists are in key order and start after a given key, for pagination.

use std::ops::Bound;

use crate::assignment::Assignment;
use crate::branding::Branding;
use crate::catalogue::{Customer, License, Plan, Product};
use crate::cluster::{ApiToken, JoinToken, Node};
use crate::epoch::Epoch;
use crate::id::{
    ApiTokenId, ClusterId, CustomerId, HolderKey, JoinTokenId, LicenseId, NodeId, PlanId, ProductId, RequestId,
    SecretHash, Seq, SessionHash, SessionName, SessionNo,
};
use crate::ledger::Ledger;
use crate::merkle::{Frontier, TreeHash};
use crate::person::TokenUse;
use crate::retention::{KeptFrom, Retention};
use crate::seats::{SeatLimit, Seats};
use crate::session::{EndedSession, Ghost, Session};
use crate::state::{Record, Rows, SessionState};
use crate::temporary::{ExtraSeats, PreviousKey};
use crate::time::{At, Hour, SessionTime};
use crate::usage::UsageHour;
use crate::version::ClusterVersion;

/// The ledger itself.
impl Ledger {
    /// The number of the last command.
    pub const fn seq(&self) -> Seq {
        self.meta.seq
    }

    /// The cluster's clock as of the last entry.
    pub const fn at(&self) -> At {
        self.meta.at
    }

    /// Session time as of the last entry.
    pub const fn session_time(&self) -> SessionTime {
        self.meta.session_time
    }

    /// The cluster's id, once it was created.
    pub const fn cluster_id(&self) -> Option<ClusterId> {
        self.meta.cluster
    }

    /// Selects the commands and rules in use: only those that every member supports.
    pub const fn cluster_version(&self) -> ClusterVersion {
        self.meta.cluster_version
    }

    /// Returns whether every member supports what `version` introduced. A corrected rule asks this, and keeps the
    /// old behavior if it returns false.
    pub fn has_reached(&self, version: ClusterVersion) -> bool {
        self.meta.cluster_version >= version
    }

    /// Whether the result of a request is stored.
    pub fn has_answered(&self, request: RequestId) -> bool {
        self.answers.get(request, self.meta.session_time).is_some()
    }

    /// The vendor's branding.
    pub fn branding(&self) -> Branding {
        self.branding.get(()).cloned().unwrap_or_default()
    }

    /// For how long history is kept, and from when on it is there.
    pub fn retention(&self) -> Retention {
        self.retention.get(()).cloned().unwrap_or_default()
    }

    /// The start of the retained history.
    pub fn kept_from(&self) -> KeptFrom {
        self.retention.get(()).map(|row| row.kept_from).unwrap_or_default()
    }

    /// The current epoch; `None` if the cluster has always had a majority.
    pub fn epoch(&self) -> Option<&Epoch> {
        self.epochs.iter().last()
    }

    /// When the first day of the epoch ends if the cluster keeps running; `None` after it. Operators have this time to repeat
    /// lost changes.
    pub fn unsettled_until(&self) -> Option<At> {
        let (end, now) = (self.epoch()?.settles_at, self.meta.session_time);
        (now < end).then(|| self.meta.at.after(end.since(now)))
    }

    /// The number of audit leaves.
    pub const fn audit_size(&self) -> u64 {
        self.meta.audit.size()
    }

    /// The audit tree, to which later leaves can be appended.
    pub const fn audit_tree(&self) -> &Frontier {
        &self.meta.audit
    }

    pub fn audit_root(&self) -> TreeHash {
        self.meta.audit.root()
    }
}

/// Products, plans and customers.
impl Ledger {
    pub fn product(&self, id: ProductId) -> Option<&Product> {
        self.catalogue.products.get(id)
    }

    pub fn product_by_code(&self, code: &str) -> Option<&Product> {
        self.catalogue.product_by_code(code)
    }

    /// Products in id order, after `after`.
    pub fn products(&self, after: Option<ProductId>) -> impl Iterator<Item = &Product> {
        rows_after(&self.catalogue.products, after)
    }

    pub fn plan(&self, id: PlanId) -> Option<&Plan> {
        self.catalogue.plans.get(id)
    }

    /// A plan by its product and code.
    pub fn plan_by_code(&self, product: ProductId, code: &str) -> Option<&Plan> {
        self.catalogue.plan_by_code(product, code)
    }

    /// Plans in id order, after `after`.
    pub fn plans(&self, after: Option<PlanId>) -> impl Iterator<Item = &Plan> {
        rows_after(&self.catalogue.plans, after)
    }

    pub fn customer(&self, id: CustomerId) -> Option<&Customer> {
        self.catalogue.customers.get(id)
    }

    /// A customer by the vendor's reference for it.
    pub fn customer_by_reference(&self, reference: &str) -> Option<&Customer> {
        self.catalogue.customer_by_reference(reference)
    }

    /// Customers in id order, after `after`.
    pub fn customers(&self, after: Option<CustomerId>) -> impl Iterator<Item = &Customer> {
        rows_after(&self.catalogue.customers, after)
    }
}

/// Licenses and their seats.
impl Ledger {
    pub fn license(&self, id: LicenseId) -> Option<&License> {
        self.catalogue.licenses.get(id)
    }

    /// The license with a key: its current one, or the previous one during the overlap.
    pub fn license_by_key(&self, key: &SecretHash) -> Option<&License> {
        self.catalogue.license_by_key(key).or_else(|| {
            let previous = self.catalogue.temporary.by_key(key)?;
            self.license(previous.license).filter(|_| previous.until > self.meta.at)
        })
    }

    /// A license's previous key, while it works.
    pub fn previous_key(&self, license: LicenseId) -> Option<&PreviousKey> {
        let previous = self.catalogue.temporary.keys.get(license)?;
        (previous.until > self.meta.at).then_some(previous)
    }

    /// A license's extra seats. After their time they count until a command or a tick ends them, but are never granted.
    pub fn extra_seats(&self, license: LicenseId) -> Option<&ExtraSeats> {
        self.catalogue.temporary.seats.get(license)
    }

    /// Licenses in id order, after `after`.
    pub fn licenses(&self, after: Option<LicenseId>) -> impl Iterator<Item = &License> {
        rows_after(&self.catalogue.licenses, after)
    }

    /// A customer's licenses in id order.
    pub fn licenses_of(&self, customer: CustomerId) -> impl Iterator<Item = &License> {
        self.catalogue.licenses_of(customer)
    }

    /// The ids of a customer's licenses in order, without reading their rows.
    pub fn license_ids_of(&self, customer: CustomerId) -> impl Iterator<Item = LicenseId> {
        self.catalogue.license_ids_of(customer)
    }

    /// Whether a license belongs to a customer, without reading its row.
    pub fn is_license_of(&self, customer: CustomerId, license: LicenseId) -> bool {
        self.catalogue.is_license_of(customer, license)
    }

    /// A license's seats in use, without reading its row: its activations, or else its holders with a session.
    pub fn seats_in_use(&self, license: LicenseId) -> u32 {
        // Where there are activations, every session is on top of one.
        self.sessions.seats(license).max(self.activations.count(license))
    }

    /// The seats that a license has.
    pub fn seat_limit(&self, license: &License) -> Option<SeatLimit> {
        self.catalogue.terms_of(license).map(|terms| terms.seat_limit)
    }

    /// A license's seats. Expired sessions count until a command or a tick ends them.
    pub fn seats(&self, license: LicenseId) -> Option<Seats> {
        self.seats_of(self.license(license)?)
    }

    /// Like [`Self::seats`], for a row that was already found.
    pub fn seats_of(&self, license: &License) -> Option<Seats> {
        let terms = self.catalogue.terms_of(license)?;
        let held = self.sessions.held(license.id);
        Some(Seats {
            limit: terms.limit(),
            overage: terms.seat_limit.overage,
            in_use: held
                .map_or(0, |held| held.seats)
                .max(self.activations.count(license.id)),
            sessions: held.map_or(0, |held| held.sessions),
            ghosts: self.ghosts.count(license.id),
        })
    }

    /// The ghosts of a license in holder order.
    pub fn ghosts_of(&self, license: LicenseId) -> impl Iterator<Item = &Ghost> {
        self.ghosts.of(license)
    }

    /// The number of a license's named seats that are assigned.
    pub fn assigned(&self, license: LicenseId) -> u32 {
        self.assignments.count(license)
    }

    /// The named seat of a holder.
    pub fn assignment(&self, license: LicenseId, holder: HolderKey) -> Option<&Assignment> {
        self.assignments.get(license, holder)
    }

    /// The assigned seats of a license in holder order, after `after`.
    pub fn assignments_of(&self, license: LicenseId, after: Option<HolderKey>) -> impl Iterator<Item = &Assignment> {
        self.assignments.of(license, after)
    }

    /// All hours before this one are closed, for every license.
    pub fn hours_closed_to(&self) -> Hour {
        let now = Hour::of(self.meta.at);
        self.hours.over(now).map_or(now, |(hour, _)| hour)
    }

    /// The current hour of a license, or an earlier one that is not closed yet.
    pub fn usage_open(&self, license: LicenseId) -> Option<&UsageHour> {
        self.hours.open_of(license)
    }
}

/// Sessions.
impl Ledger {
    /// A live session.
    pub fn session(&self, no: SessionNo) -> Option<&Session> {
        self.sessions.live.get(no)
    }

    /// The number of live sessions.
    pub fn session_count(&self) -> usize {
        self.sessions.live.len()
    }

    /// An ended session that is still stored.
    pub fn ended_session(&self, no: SessionNo) -> Option<&EndedSession> {
        self.sessions.remembered(no, self.meta.session_time)
    }

    /// The session with the hash of this secret.
    pub fn session_by_hash(&self, hash: &SessionHash) -> Option<SessionState<'_>> {
        self.sessions.by_hash(hash, self.meta.session_time)
    }

    /// The session with this public name.
    pub fn session_by_name(&self, name: &SessionName) -> Option<SessionState<'_>> {
        self.sessions.by_name(name, self.meta.session_time)
    }

    /// Live sessions in the order of their grants, after `after`.
    pub fn sessions(&self, after: Option<SessionNo>) -> impl Iterator<Item = &Session> {
        rows_after(&self.sessions.live, after)
    }

    /// Live sessions granted before `before`, newest first.
    pub fn sessions_newest_first(&self, before: Option<SessionNo>) -> impl Iterator<Item = &Session> {
        let before = before.map_or(Bound::Unbounded, Bound::Excluded);
        self.sessions.live.range((Bound::Unbounded, before)).rev()
    }

    /// Live sessions of a license in the order of their holders and grants, after `after`.
    pub fn sessions_of(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = &Session> {
        self.sessions.of_license(license, after)
    }

    /// The holders and numbers of [`Self::sessions_of`], without reading the rows.
    pub fn session_numbers_of(
        &self,
        license: LicenseId,
        after: Option<(HolderKey, SessionNo)>,
    ) -> impl Iterator<Item = (HolderKey, SessionNo)> {
        self.sessions.numbers_of(license, after)
    }
}

/// The cluster.
impl Ledger {
    /// A node, even if it was removed.
    pub fn node(&self, id: NodeId) -> Option<&Node> {
        self.members.nodes.get(id)
    }

    /// All nodes in the order of their numbers, including removed ones.
    pub fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.members.nodes.iter()
    }

    /// A join token, even if it was used or has expired.
    pub fn join_token(&self, id: JoinTokenId) -> Option<&JoinToken> {
        self.members.join_tokens.get(id)
    }

    /// Join tokens in id order, after `after`.
    pub fn join_tokens(&self, after: Option<JoinTokenId>) -> impl Iterator<Item = &JoinToken> {
        rows_after(&self.members.join_tokens, after)
    }

    /// An API token, even if it was revoked or has expired.
    pub fn api_token(&self, id: ApiTokenId) -> Option<&ApiToken> {
        self.members.api_tokens.get(id)
    }

    /// The API token with the hash of this secret, even if it was revoked or has expired.
    pub fn api_token_by_secret(&self, secret: &SecretHash) -> Option<&ApiToken> {
        self.members.api_token_by_secret(secret)
    }

    /// API tokens in id order, after `after`.
    pub fn api_tokens(&self, after: Option<ApiTokenId>) -> impl Iterator<Item = &ApiToken> {
        rows_after(&self.members.api_tokens, after)
    }

    /// Who created an API token and when it was used, if known.
    pub fn token_use(&self, id: ApiTokenId) -> Option<&TokenUse> {
        self.members.token_uses.get(id)
    }
}

pub(super) fn rows_after<R: Record>(rows: &Rows<R>, after: Option<R::Key>) -> impl Iterator<Item = &R> {
    rows.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded))
}

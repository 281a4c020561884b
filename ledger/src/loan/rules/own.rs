//! Loans that users take themselves, with the credentials of an acquire.
//!
//! The license's rules limit their number. A loan that is returned early counts until its date, because a copy of its
//! token still works. That copy runs on the same computer only, so this computer can borrow again.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::{HolderPolicy, LicenseSetting, ResolvedLicense};
use crate::id::{FingerprintHash, HolderKey, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::Rejection;
use crate::reject::not_allowed;
use crate::seat::rules::machine::Claim;
use crate::seat::{SeatRequest, Session};
use crate::time::At;
use crate::version::Feature;

impl Ledger {
    /// Finds the holder as for an acquire, so that the loan takes the place of the user's session.
    pub(super) fn claim_for_user(
        &self,
        terms: ResolvedLicense<'_>,
        request: &SeatRequest<'_>,
    ) -> Result<Claim, Rejection> {
        let most = self.seat_rules(request.license).self_borrow;
        if most == 0 {
            return Err(not_allowed(
                "users cannot borrow seats of this license themselves; its administrator can allow that, or lend you one",
            ));
        }
        let mut claim = self.claim(terms, request)?;
        // A program that runs on a loan has no session to replace, and extends that loan, whoever it is counted for.
        if claim.replaced.is_none() && terms.plan.terms.holder != HolderPolicy::NamedUser {
            let mut lent = (self.loans_of(request.license, None)).filter_map(|loan| self.session(loan.session));
            if let Some(session) = lent.find(|session| session.fingerprint == *request.fingerprint) {
                claim.place = self.place_of_holder(request.license, session.holder);
            }
        }
        claim.replaced = (claim.replaced).or_else(|| self.extended_loan(request, claim.place.holder));
        let after = self.count_own_loans(request.license, Some((claim.place.holder, *request.fingerprint)));
        if after > most as usize {
            return Err(not_allowed(&format!(
                "users may borrow {most} of the license's seats themselves, and none of these is left; its administrator \
                 can allow more, or lend you one"
            )));
        }
        Ok(claim)
    }

    /// The loan that a request replaces. The new loan must hold all that a copy of the old token can still use.
    fn extended_loan(&self, request: &SeatRequest<'_>, holder: HolderKey) -> Option<SessionNo> {
        let mut lent = self.borrowed_by(request.license, holder);
        let old = lent.find(|session| Some(session.no) == request.replaces)?;
        (request.loan >= Some(old.grace_until) && self.was_granted_for(old.no, request.named)).then_some(old.no)
    }

    /// How many seats count as borrowed by users themselves.
    pub fn self_borrowed(&self, license: LicenseId) -> usize {
        self.count_own_loans(license, None)
    }

    fn count_own_loans(&self, license: LicenseId, new: Option<(HolderKey, FingerprintHash)>) -> usize {
        let running = self
            .loans_of(license, None)
            .filter_map(|loan| self.own_loan(loan.session));
        let running = running.map(|session| (session.holder, session.fingerprint)).chain(new);
        let (holders, computers): (BTreeSet<_>, BTreeSet<_>) = running.unzip();
        let returned = self
            .returned_loans(license)
            .filter(|(computer, _)| !computers.contains(computer));
        holders.len() + returned.count()
    }

    /// The session of a loan that its user has taken.
    fn own_loan(&self, no: SessionNo) -> Option<&Session> {
        self.loan(no).filter(|loan| loan.by == Actor::Client)?;
        self.session(no)
    }

    /// The computers with a returned token that has not expired.
    fn returned_loans(&self, license: LicenseId) -> impl Iterator<Item = (FingerprintHash, At)> {
        let stored = self.catalogue.settings.listed(license).returned_loans.iter();
        let all = stored.flat_map(|ends| ends.iter().map(|(computer, end)| (*computer, *end)));
        all.filter(|(_, end)| *end > self.meta.at)
    }

    /// Keeps counting a loan that is about to be returned, if its user has taken it.
    pub(super) fn remember_return(&mut self, no: SessionNo) {
        let Some(session) = self.own_loan(no).filter(|_| self.supports(Feature::ReturningSeats)) else {
            return;
        };
        let (license, mut ends): (_, BTreeMap<_, _>) =
            (session.license, self.returned_loans(session.license).collect());
        let end = ends.entry(session.fingerprint).or_default();
        *end = session.grace_until.max(*end);
        self.change_license_settings(license, &[LicenseSetting::ReturnedLoans(Some(Arc::new(ends)))]);
    }
}

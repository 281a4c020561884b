//! Blanks the texts of rows, and lists the erased audit records.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use crate::activation::Activation;
use crate::answer::Answer;
use crate::catalogue::{License, LicenseStatus};
use crate::cluster::ApiToken;
use crate::erasure::{ERASED, ERASED_CUSTOMER, Erase, Erasure, Personal, RECORDS_MAX, TextHash};
use crate::id::{CustomerId, LicenseId, SessionNo};
use crate::ledger::Ledger;
use crate::outcome::{Outcome, Rejection};
use crate::reject::not_allowed;
use crate::sale::Cause;
use crate::seat::{ClientInfo, ENDED_AT_ONCE_MAX, EndCause};
use crate::sharing::{LicenseRules, Requester, Rules};
use crate::version::Feature;

impl Ledger {
    pub(crate) fn erase(&mut self, Erase { rows, records }: &Erase) -> Result<Outcome, Rejection> {
        if rows.len() > ENDED_AT_ONCE_MAX || records.len() > RECORDS_MAX {
            return Err(not_allowed("the erasure has too many rows or records for one command"));
        }
        let exist = records.last().is_none_or(|last| *last < self.audit_size());
        if !exist || !records.is_sorted_by(|one, next| one < next) {
            return Err(not_allowed("an erasure lists existing audit records in order"));
        }
        let mut texts = BTreeSet::new();
        for row in rows {
            match *row {
                Personal::Reason(license) => self.erase_reason(license),
                Personal::UnusedRules(license) => self.erase_unused_rules(license),
                Personal::Session(no) => self.erase_session(no),
                Personal::Activation(license, no) => {
                    if let Some(row) = self.activation(license, no).cloned() {
                        let client = self.share_client(row.client.as_deref().map(ClientInfo::without_names).as_ref());
                        self.activations.put(Activation { client, ..row });
                    }
                }
                Personal::ApiToken(id) => {
                    if let Some(token) = self.api_token(id).cloned() {
                        let name = ERASED.into();
                        self.members.put_api_token(ApiToken { name, ..token });
                    }
                }
                Personal::Answers(text) => drop(texts.insert(text)),
            }
        }
        if !texts.is_empty() {
            self.erase_answers(&texts);
        }
        self.erasures.put(Erasure {
            no: self.meta.seq,
            at: self.meta.at,
            records: Arc::clone(records),
        });
        Ok(Outcome::Done)
    }

    fn erase_reason(&mut self, id: LicenseId) {
        let Some(license) = self.license(id).cloned() else {
            return;
        };
        let has_note = self.suspended_for(&license).first() == Some(&Cause::Staff);
        self.erase_note(id, ERASED);
        let reason = ERASED.into();
        let status = match license.status {
            LicenseStatus::Active => return,
            LicenseStatus::Suspended { .. } if !has_note && self.supports(Feature::Sales) => return,
            LicenseStatus::Suspended { .. } => LicenseStatus::Suspended { reason },
            LicenseStatus::Revoked { .. } => LicenseStatus::Revoked { reason },
        };
        let version = license.version + 1;
        self.catalogue.put_license(License {
            status,
            version,
            ..license
        });
    }

    fn erase_unused_rules(&mut self, license: LicenseId) {
        if let Some(old) = self.rules(license).filter(|_| !self.uses_rules(license)) {
            self.sharing.rulebooks.put(LicenseRules {
                license,
                rules: Arc::default(),
                version: old.version + 1,
            });
        }
    }

    fn erase_session(&mut self, no: SessionNo) {
        if let Some(session) = self.session(no).cloned() {
            let license = session.license;
            let client = session.client.and_then(|it| self.texts.for_session(&it.program));
            self.sessions
                .set_client(no, client, self.catalogue.license_end(license));
            self.identities.remove_user(license, no);
        }
        if let Some(mut ended) = self.sessions.ended.get(no).cloned()
            && let EndCause::Revoked { reason } = &mut ended.cause
        {
            *reason = ERASED.into();
            self.sessions.ended.put(ended);
        }
        if let Some(mut holding) = self.holding(no).cloned() {
            let license = holding.license;
            holding.demand.requester = Requester::default();
            holding.demand.charges.iter_mut().for_each(|charge| charge.each = None);
            self.sharing.holdings.put(holding);
            self.touch_queue(license);
        }
    }

    fn erase_answers(&mut self, texts: &BTreeSet<TextHash>) {
        let erased = |answer: &Answer| {
            let Outcome::Rejected(rejection) = &answer.outcome else {
                return None;
            };
            rejection
                .personal_text()
                .filter(|text| texts.contains(&TextHash::of(text)))?;
            let mut rejection = rejection.clone();
            match &mut rejection {
                Rejection::LicenseSuspended { reason, .. }
                | Rejection::LicenseRevoked { reason, .. }
                | Rejection::SessionRevoked { reason } => *reason = ERASED.into(),
                Rejection::SeatNotAssigned { email, .. } => *email = None,
                _ => {}
            }
            Some(Answer {
                outcome: Outcome::Rejected(rejection),
                ..answer.clone()
            })
        };
        for answer in self.answers.rows.iter().filter_map(erased).collect::<Vec<_>>() {
            self.answers.rows.put(answer);
        }
    }

    /// Whether a license can have rules, that is, whether they take effect and can be changed.
    pub fn uses_rules(&self, license: LicenseId) -> bool {
        self.validate_rules(license, &Rules::default(), false).is_ok()
    }

    /// Whether a customer was erased, and has not been given a name since.
    pub fn is_erased(&self, customer: CustomerId) -> bool {
        self.supports(Feature::Erasure)
            && self
                .customer(customer)
                .is_some_and(|row| &*row.name == ERASED_CUSTOMER && row.email.is_none())
    }

    pub fn last_erasure(&self) -> Option<&Erasure> {
        self.erasures.range(..).next_back()
    }

    /// The indexes of the erased audit records in a range.
    pub fn erased_records(&self, range: &Range<u64>) -> BTreeSet<u64> {
        self.erasures
            .iter()
            .flat_map(|row| row.within(range))
            .copied()
            .collect()
    }
}

impl Erasure {
    /// The erased record indexes that lie in a range.
    pub fn within(&self, range: &Range<u64>) -> &[u64] {
        let from_start = &self.records[self.records.partition_point(|index| *index < range.start)..];
        &from_start[..from_start.partition_point(|index| *index < range.end)]
    }
}

impl Rejection {
    /// The personal data in the rejection: an e-mail address, or a reason that a person wrote.
    pub fn personal_text(&self) -> Option<&str> {
        match self {
            Self::LicenseSuspended { reason, .. }
            | Self::LicenseRevoked { reason, .. }
            | Self::SessionRevoked { reason } => Some(reason),
            Self::SeatNotAssigned { email, .. } => email.as_deref(),
            _ => None,
        }
    }
}

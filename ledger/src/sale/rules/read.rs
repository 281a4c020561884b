//! Reading the statements of a license.

use crate::catalogue::{Dates, License, LicenseStatus};
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::outcome::{Kind, Rejection};
use crate::reject::{not_allowed, not_found};
use crate::sale::{Cause, Context, PaidTime, Sale, Seller, Statement, Statements};
use crate::time::At;

impl Ledger {
    /// The statements from which a license follows.
    pub fn statements(&self, license: &License) -> Statements {
        let dates = self.catalogue.own_dates(license.id);
        let stored = self.sales.stored(license.id).cloned();
        let mut statements = stored.unwrap_or_else(|| self.statements_of_row(license, dates));
        if statements.free.is_some() {
            return statements;
        }
        // A first use, a clock's correction and a site's grant change the row itself, so it has what staff keep.
        let present = Sale::of_row(license, dates);
        if statements.is_only_staffs() {
            (statements.sale, statements.given) = (present, None);
            statements.change_gifts(|gifts| gifts.late = dates.late);
        } else if statements.sale.seller == Seller::Staff {
            (statements.sale.paid_until, statements.sale.grace_until) = (present.paid_until, present.grace_until);
        }
        statements
    }

    /// What the statements of a license would be after further ones.
    pub fn statements_after(&self, license: LicenseId, further: &[Statement]) -> Result<Statements, Rejection> {
        let license = self.license(license).ok_or(not_found(Kind::License))?;
        let mut statements = self.statements(license);
        self.apply_statements(license, Some(self.origin_of(license)), &mut statements, further)?;
        self.follow_end(license, &mut statements, &mut license.entitlements.clone());
        Ok(statements)
    }

    /// Applies statements, and then the reduction if it is due.
    pub(super) fn apply_statements(
        &self,
        license: &License,
        origin: Option<At>,
        statements: &mut Statements,
        further: &[Statement],
    ) -> Result<(), Rejection> {
        if further.contains(&Statement::NewPeriod) && self.granted_meters(license.id).is_some() {
            return Err(not_allowed(
                "the grant sets the periods of a site's meters; ask the vendor",
            ));
        }
        let context = Context {
            now: self.meta.at,
            starts_at: license.starts_at,
            origin,
            has_meters: !self.plan_settings(license.plan).meters.is_empty(),
            seats_of: &|plan| self.plan(plan).map_or(0, |plan| plan.terms.seats),
        };
        for statement in statements.without_free_values(further)? {
            statements.apply(statement, context)?;
        }
        statements.reduce(context);
        Ok(())
    }

    /// The causes for which a license is suspended, those of staff first.
    pub fn suspended_for(&self, license: &License) -> Vec<Cause> {
        if !matches!(license.status, LicenseStatus::Suspended { .. }) {
            return Vec::new();
        }
        let statements = self.statements(license);
        statements.active_suspensions().map(|it| it.cause).collect()
    }

    /// The time from which a license's periods count, unless something has begun others.
    pub(crate) fn origin_of(&self, license: &License) -> At {
        let Dates { term, .. } = self.catalogue.own_dates(license.id);
        term.and_then(|term| term.started_at).unwrap_or(license.starts_at)
    }

    pub(crate) fn paid_time(&self, license: &License) -> PaidTime {
        let stored = self.sales.stored(license.id);
        match stored.filter(|it| it.sale.seller != Seller::Staff) {
            Some(statements) => statements.paid_time(),
            None => PaidTime {
                paid_until: license.expires_at.unwrap_or(At::MAX),
                works_until: self.usable_until(license).unwrap_or(At::MAX),
                renews: false,
            },
        }
    }
}

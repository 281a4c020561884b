//! How a license was changed up to cluster version 5, when it had one end and one suspension. Logs of those versions
//! are replayed with these rules, so they must not change. No rule of a later version calls them.

use std::sync::Arc;

use crate::actor::Actor;
use crate::catalogue::{Dates, LicenseSetting, LicenseStatus, PutLicense};
use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::meter::rules::version_5::NewEnd;
use crate::outcome::{Kind, Outcome, Rejection};
use crate::reject::{check_version, not_allowed};
use crate::time::At;
use crate::validate;

impl Ledger {
    pub(super) fn put_license_at_version_5(&mut self, actor: Actor, put: &PutLicense) -> Result<Outcome, Rejection> {
        let ended = self.periods_ended_by(put);
        let outcome = self.write_license(actor, put)?;
        self.restart_periods(ended);
        let moves_periods = |it: &_| matches!(it, LicenseSetting::NextPeriodsFrom(_) | LicenseSetting::PeriodStarts(_));
        if put.settings.iter().any(moves_periods) {
            self.update_periods(put.license.id());
        }
        Ok(outcome)
    }

    pub(super) fn suspend_at_version_5(&mut self, id: LicenseId, reason: &Arc<str>) -> Result<Outcome, Rejection> {
        validate::reason(reason)?;
        let mut license = self.standing_license(id)?;
        if license.status != LicenseStatus::Active {
            return Err(not_allowed(
                "the license is suspended already; reinstate it to suspend it for another reason",
            ));
        }
        license.status = LicenseStatus::Suspended {
            reason: Arc::clone(reason),
        };
        Ok(self.change_license(license))
    }

    pub(super) fn reinstate_at_version_5(&mut self, id: LicenseId) -> Result<Outcome, Rejection> {
        let mut license = self.standing_license(id)?;
        if license.status == LicenseStatus::Active {
            return Err(not_allowed("the license is not suspended"));
        }
        license.status = LicenseStatus::Active;
        Ok(self.change_license(license))
    }

    /// Sets an end that a person has chosen. The periods of meters can follow it.
    pub(super) fn extend_at_version_5(&mut self, id: LicenseId, expires_at: Option<At>) -> Result<Outcome, Rejection> {
        let license = self.standing_license(id)?;
        validate::license_dates(license.starts_at, expires_at)?;
        if let Some(end) = expires_at {
            self.follow_renewal(id, NewEnd::Date(end));
        }
        self.move_end(id, expires_at)
    }

    pub(crate) fn move_end(&mut self, id: LicenseId, expires_at: Option<At>) -> Result<Outcome, Rejection> {
        let mut license = self.standing_license(id)?;
        validate::license_dates(license.starts_at, expires_at)?;
        self.keep_first_use(id);
        license.expires_at = expires_at;
        let outcome = self.change_license(license);
        let dates = self.catalogue.own_dates(id);
        self.put_dates(id, Dates { term: None, ..dates });
        Ok(outcome)
    }

    pub(super) fn renew_at_version_5(
        &mut self,
        id: LicenseId,
        read: u32,
        expires_at: At,
    ) -> Result<Outcome, Rejection> {
        let license = self.standing_license(id)?;
        check_version(Kind::License, Some(read), license.version)?;
        validate::license_dates(license.starts_at, Some(expires_at))?;
        self.follow_renewal(id, NewEnd::Added(expires_at));
        self.move_end(id, Some(expires_at))
    }
}

//! When the periods of a license's meters begin and end. The license's [statements](crate::sale) decide that.

use crate::id::LicenseId;
use crate::ledger::Ledger;
use crate::meter::{Meter, Period};
use crate::sale::around;
use crate::time::At;
use crate::version::Feature;

impl Ledger {
    /// The start and the end of the license's period that contains `at`. The first period also contains all earlier times.
    pub fn period_around(&self, license: LicenseId, period: Period, at: At) -> (At, At) {
        let stored = self.sales.stored(license).map(|it| it.periods.starts_of(period));
        if let Some(starts) = stored.filter(|starts| starts.clone().next().is_some()) {
            return around(starts, period, at);
        }
        let license = self.license(license).expect("licenses are never removed");
        around(self.released_starts(license, period), period, at)
    }

    /// The license's last moment, if the allowance that is due at `reset` waits for its renewal. The old period
    /// continues until that renewal, or until that moment.
    pub(crate) fn waits_until(&self, license: LicenseId, meter: Meter, reset: At) -> Option<At> {
        meter
            .allowance
            .filter(|_| meter.period != Period::Day && reset < At::MAX)?;
        if !self.supports(Feature::Sales) {
            return self.waits_until_at_version_5(license, meter, reset);
        }
        let time = self.paid_time(self.license(license)?);
        (!time.begins(meter.period, reset)).then_some(time.works_until)
    }
}

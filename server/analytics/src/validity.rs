//! Calculates when a license was valid, and how many seats it had then. Invoices use that number of seats.

use ledger::command::Command;
use ledger::id::LicenseId;
use ledger::time::At;

use crate::HOUR_MS;
use crate::history::Period;
use crate::peaks::Peak;

/// The current dates of a license, and its earlier dates from the audit log.
#[derive(Debug, Clone)]
pub struct Validity {
    license: LicenseId,
    starts_at: At,
    expires_at: Option<At>,
    /// When the license was revoked. If retention has deleted that record, the time is 0, which precedes every history.
    revoked_at: Option<At>,
    /// Each change of the expiry, as `(time of the change, new expiry)`, oldest first.
    ends: Vec<(At, Option<At>)>,
    /// Whether the first entry of `ends` comes from the license's creation.
    has_creation: bool,
}

impl Validity {
    /// Starts with the current dates of the license.
    pub fn new(license: LicenseId, starts_at: At, expires_at: Option<At>, is_revoked: bool) -> Self {
        Self {
            license,
            starts_at,
            expires_at,
            revoked_at: is_revoked.then(At::default),
            ends: Vec::new(),
            has_creation: false,
        }
    }

    /// Adds a recorded change. Changes must be added in chronological order.
    pub fn take(&mut self, at: At, command: &Command) {
        match command {
            Command::CreateLicense(create) if create.id == self.license => {
                self.ends.push((at, create.expires_at));
                self.has_creation = true;
            }
            Command::ExtendLicense { license, expires_at } if *license == self.license => {
                self.ends.push((at, *expires_at));
            }
            Command::RevokeLicense { license, .. } if *license == self.license => self.revoked_at = Some(at),
            _ => {}
        }
    }

    /// Returns the periods in which the license had started and was neither expired nor revoked. If an expired license
    /// is renewed, the gap between the expiry and the renewal does not count as valid. Returns `None` if the expiry
    /// that the license had at `from` is no longer known.
    pub fn periods(&self, from: At) -> Option<Vec<Period>> {
        if !self.has_creation && self.ends.first().is_some_and(|(at, _)| *at >= from) {
            return None;
        }
        let period = |set_at: At, end: Option<At>, replaced_at: Option<At>| {
            let from = set_at.max(self.starts_at);
            let to = [end, replaced_at, self.revoked_at].into_iter().flatten().min();
            let to = to.unwrap_or(At::from_ms(u64::MAX)).max(from);
            Period { from, to }
        };
        let earlier = self.ends.windows(2);
        let earlier = earlier.map(|pair| period(pair[0].0, pair[0].1, Some(pair[1].0)));
        let last_set_at = self.ends.last().map_or(self.starts_at, |(at, _)| *at);
        Some(earlier.chain([period(last_set_at, self.expires_at, None)]).collect())
    }
}

/// Returns the highest seat limit among the `hours` that overlap a `valid` period. Each hour has the limit at its end.
pub fn seats_while(valid: &[Period], hours: &[Peak]) -> u32 {
    let is_valid = |hour: &&Peak| {
        let start = u64::from(hour.hour.get()) * HOUR_MS;
        let overlaps = |valid: &Period| valid.from.ms().max(start) < valid.to.ms().min(start + HOUR_MS);
        valid.iter().any(overlaps)
    };
    let capacities = hours.iter().filter(is_valid).map(|hour| hour.capacity);
    capacities.max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use ledger::time::Hour;

    use super::*;

    const LICENSE: LicenseId = LicenseId::from_bytes([1; 16]);

    /// The start of an hour. The period of these tests covers the hours 10 to 19.
    fn hour(number: u64) -> At {
        At::from_ms(number * HOUR_MS)
    }

    fn license(starts: u64, expires: Option<u64>) -> Validity {
        Validity::new(LICENSE, hour(starts), expires.map(hour), false)
    }

    fn extended(mut validity: Validity, changes: &[(u64, Option<u64>)]) -> Validity {
        for (at, end) in changes {
            let (license, expires_at) = (LICENSE, end.map(hour));
            validity.take(hour(*at), &Command::ExtendLicense { license, expires_at });
        }
        validity
    }

    /// The license has 50 seats in the first hour of the period, and 20 in the last.
    fn seats(validity: &Validity) -> Option<u32> {
        let row = |(hour, capacity)| Peak {
            hour: Hour::new(hour),
            peak: 0,
            capacity,
            refused: 0,
            refusals: 0,
        };
        Some(seats_while(
            &validity.periods(hour(10))?,
            &[(10, 50), (19, 20)].map(row),
        ))
    }

    #[test]
    fn seats_count_only_between_the_start_and_the_end() {
        assert_eq!(seats(&license(0, None)), Some(50));
        assert_eq!(seats(&license(0, Some(10))), Some(0));
        assert_eq!(seats(&license(0, Some(15))), Some(50));
        assert_eq!(seats(&license(15, None)), Some(20));
        assert_eq!(seats(&license(20, None)), Some(0));
    }

    #[test]
    fn seats_count_until_a_revocation() {
        let revoked = |license| {
            let mut validity = Validity::new(LICENSE, hour(0), None, true);
            let reason = "Refunded".into();
            validity.take(hour(15), &Command::RevokeLicense { license, reason });
            seats(&validity)
        };
        assert_eq!(revoked(LICENSE), Some(50));
        assert_eq!(revoked(LicenseId::from_bytes([2; 16])), Some(0));
    }

    #[test]
    fn gap_between_expiry_and_renewal_does_not_count() {
        let renewed_at = |at| seats(&extended(license(0, None), &[(1, Some(10)), (at, None)]));
        assert_eq!([5, 15, 20].map(renewed_at), [Some(50), Some(20), Some(0)]);
        let shortened_later = extended(license(0, Some(10)), &[(1, None), (20, Some(10))]);
        assert_eq!(seats(&shortened_later), Some(50));
    }

    #[test]
    fn seats_are_unknown_if_the_previous_expiry_is_unknown() {
        assert_eq!(seats(&extended(license(0, None), &[(20, None)])), None);
        assert_eq!(seats(&extended(license(0, None), &[(5, None)])), Some(50));
    }
}
